//! Checks that the reviewers in office may decide on the records under each key certificate.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use bailiwick_types::{CertificateId, Name, Role, Timestamp};

/// Approvers, each with its reviewers who may decide. None is without a reviewer.
pub type Reviewers = BTreeMap<Name, BTreeSet<Name>>;

/// The approvers of one committee that have a seat and a reviewer under one key certificate.
#[derive(Clone, Debug)]
pub struct Staffing {
    /// The key certificate.
    pub certificate: CertificateId,
    /// The start of its validity.
    pub from: Timestamp,
    /// The committee.
    pub role: Role,
    /// The committee's quorum under that certificate.
    pub needed: usize,
    /// The approvers for a request that is entered now.
    pub approvers: Reviewers,
    /// The approvers for requests that are entered from each of these coming times, earliest first.
    pub coming: Vec<(Timestamp, Reviewers)>,
}

impl Staffing {
    /// Returns the first coming time from which a request has enough approvers.
    fn quorum_from(&self) -> Option<Timestamp> {
        self.coming
            .iter()
            .find(|(_, approvers)| approvers.len() >= self.needed)
            .map(|(from, _)| *from)
    }

    fn describe(&self, finding: &str) -> String {
        let approvers: Vec<String> = self
            .approvers
            .iter()
            .map(|(approver, people)| {
                let people: Vec<&str> = people.iter().map(Name::as_str).collect();
                format!("{approver} ({})", people.join(" or "))
            })
            .collect();
        let left = if approvers.is_empty() {
            "none".to_owned()
        } else {
            approvers.join(", ")
        };

        format!(
            "records under the keys that begin at {} {finding}. They need {} {} approvers with \
             those keys and a reviewer for them. In office: {left}",
            self.from, self.needed, self.role
        )
    }
}

/// Describes the worst shortage of reviewers in one committee, if there is any. `can_release` says
/// whether enough of a certificate's approvers with reviewers can release its records now.
pub(crate) fn find_shortage(
    staffing: &[&Staffing],
    can_release: impl Fn(&Staffing) -> bool,
) -> Option<String> {
    // The worst shortage is the one that ends last, or never.
    let worst = staffing
        .iter()
        .filter(|staff| staff.approvers.len() < staff.needed)
        .min_by_key(|staff| staff.quorum_from().map(Reverse));
    if let Some(staff) = worst {
        return Some(staff.describe(&match staff.quorum_from() {
            Some(from) => format!("can be opened only by requests entered from {from}"),
            None => "cannot be opened".to_owned(),
        }));
    }

    let waiting = staffing.iter().find(|staff| !can_release(staff))?;
    Some(waiting.describe("cannot be opened until more approvers are ready"))
}
