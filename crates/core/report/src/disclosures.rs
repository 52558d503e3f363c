//! Checks that a log counts every disclosure that it shows. The command that completes both
//! committees' releases also logs the disclosure's tally, so the tally must follow at once. A
//! dishonest leader could omit or lower tallies, and this check lets a reader of the full log
//! detect that.
//!
//! ```text
//! release, .., release (the quorum's last) -> [a quarter ends and the next begins] -> tally or step: disclosed
//! ```
//! A request's approvals name the certificates that its records are sealed under, and those
//! certificates say how many releases form a quorum. The reader's trust file has only a minimum.
//! After a reviewer takes a decision back, members release again and their earlier releases do not
//! count.
//!
//! This module cannot check the number of users, because the log names no subject. It also cannot
//! detect a reviewer who helps the leader to split a quorum by taking a decision back in the middle
//! of it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use bailiwick_envelope::approval::InvolvedCertificates;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::second_look::{SecondLook, SecondLookStatement};
use bailiwick_envelope::tally::CaseEvent;
use bailiwick_types::{CertificateId, RequestId, Role};

/// The reason that a log's count of its disclosures is rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DisclosuresError {
    /// The log shows a disclosure but does not count it correctly. The leader at the time is at
    /// fault.
    #[error(
        "{records} records were released for {request} by leaf {leaf}, but no tally counts them"
    )]
    Uncounted {
        /// The request.
        request: RequestId,
        /// The index of the release leaf that completed both quorums.
        leaf: u64,
        /// The number of records whose shares were released.
        records: u32,
    },
    /// A certificate was not provided, so the quorum for this request is unknown.
    #[error("{request} was approved under certificate {certificate}, which is not shown")]
    UnknownCertificate {
        /// The request.
        request: RequestId,
        /// The certificate.
        certificate: CertificateId,
    },
}

/// The leaves that the log has about one request.
#[derive(Default)]
struct LoggedSteps<'a> {
    /// The key certificates under which the request's records are sealed, as its approvals name
    /// them.
    involved: InvolvedCertificates,
    /// The members' releases, in order.
    releases: Vec<MemberRelease<'a>>,
    /// The second looks that took a decision back. A statement that is logged twice counts once.
    taken_back: Vec<&'a SecondLookStatement>,
}

/// A member's release.
struct MemberRelease<'a> {
    leaf: u64,
    /// The number of reviewers' decisions on the request that had been taken back before this
    /// release.
    round: usize,
    intent: &'a ReleaseIntent,
}

impl LoggedSteps<'_> {
    /// Returns the release that first completed a quorum of each role. Releases count together only
    /// if no decision was taken back between them.
    fn release_completing_quorum(&self, needed: &[(Role, u8)]) -> Option<&MemberRelease<'_>> {
        let mut slots = BTreeSet::new();
        self.releases.iter().find(|release| {
            slots.insert((release.round, release.intent.role, release.intent.slot));
            let of_role = |role: Role| {
                slots
                    .iter()
                    .filter(|(round, release_role, _)| {
                        (*round, *release_role) == (release.round, role)
                    })
                    .count()
            };
            needed
                .iter()
                .all(|(role, needed)| of_role(*role) >= usize::from(*needed))
        })
    }
}

/// Checks that every disclosure in a quarter is counted. `log` must start at the log's first leaf,
/// and `quarter` is the range of the quarter's leaf indices.
///
/// - `needed` returns a role's threshold in a certificate, or `None` for an unknown certificate.
/// - `is_signed` says whether a release is signed by a member of its slot, and `is_reviewers`
///   whether a second look is signed by a reviewer of its slot. A leader can log leaves that are
///   not.
/// - `is_search` says whether a request is only a search, which is not a disclosure. The log alone
///   does not prove this.
///
/// # Errors
/// [`DisclosuresError`] names the first disclosure that is not counted, or a certificate that is
/// missing.
pub fn check_disclosures(
    log: &[OpenedLeaf],
    quarter: &Range<u64>,
    needed: impl Fn(CertificateId, Role) -> Option<u8>,
    is_signed: impl Fn(&ReleaseIntent) -> bool,
    is_reviewers: impl Fn(&SecondLook) -> bool,
    is_search: impl Fn(&RequestId) -> bool,
) -> Result<(), DisclosuresError> {
    let mut uncounted = BTreeMap::new();
    for (request, mut steps) in steps_by_request(log, is_reviewers) {
        steps.releases.retain(|release| is_signed(release.intent));
        let is_in_quarter = |release: &MemberRelease<'_>| quarter.contains(&release.leaf);
        if is_search(&request) || !steps.releases.iter().any(is_in_quarter) {
            continue;
        }

        let mut quorum = Vec::new();
        for role in Role::ALL {
            let of_role = steps
                .involved
                .needed(|certificate| needed(certificate, role))
                .map_err(|certificate| DisclosuresError::UnknownCertificate {
                    request,
                    certificate,
                })?
                .unwrap_or(u8::MAX);
            quorum.push((role, of_role));
        }

        if let Some(last) = steps
            .release_completing_quorum(&quorum)
            .filter(|last| is_in_quarter(last))
            && !is_counted(&log[last.leaf as usize + 1..], last.intent.count)
        {
            uncounted.insert(last.leaf, (request, last.intent.count));
        }
    }

    match uncounted.pop_first() {
        Some((leaf, (request, records))) => Err(DisclosuresError::Uncounted {
            request,
            leaf,
            records,
        }),
        None => Ok(()),
    }
}

/// Collects the leaves of each request. Requests from before counting began are in no report, and
/// are skipped.
fn steps_by_request(
    log: &[OpenedLeaf],
    is_reviewers: impl Fn(&SecondLook) -> bool,
) -> BTreeMap<RequestId, LoggedSteps<'_>> {
    let mut requests: BTreeMap<RequestId, LoggedSteps<'_>> = BTreeMap::new();
    let mut is_counting = false;
    for (index, leaf) in (0..).zip(log) {
        match &leaf.content {
            LeafContent::ReportPeriod(_) => is_counting = true,
            LeafContent::Request { request } if is_counting => {
                requests.entry(*request).or_default();
            }
            LeafContent::Decision(approval) => {
                let statement = &approval.statement;
                if let Some(steps) = requests.get_mut(&statement.request) {
                    steps.involved.take(statement);
                }
            }
            // A release of no records is a denial, which is not counted as a disclosure.
            LeafContent::Release(intent) if intent.count > 0 => {
                if let Some(steps) = requests.get_mut(&intent.request) {
                    steps.releases.push(MemberRelease {
                        leaf: index,
                        round: steps.taken_back.len(),
                        intent,
                    });
                }
            }
            LeafContent::SecondLook(look) if look.takes_back() && is_reviewers(look) => {
                if let Some(steps) = requests.get_mut(&look.statement.request)
                    && !steps.taken_back.contains(&&look.statement)
                {
                    steps.taken_back.push(&look.statement);
                }
            }
            _ => {}
        }
    }

    requests
}

/// Returns whether the first leaf after a release counts a disclosure of `records` records for the
/// public report. Leaves that end a quarter and begin the next are skipped.
fn is_counted(after: &[OpenedLeaf], records: u32) -> bool {
    let begins_quarter = |leaf: &&OpenedLeaf| {
        matches!(
            leaf.content,
            LeafContent::QuarterTotal(_) | LeafContent::ReportPeriod(_) | LeafContent::Carried(_)
        )
    };

    after
        .iter()
        .find(|leaf| !begins_quarter(leaf))
        .is_some_and(|leaf| {
            let (events, counted, users) = match &leaf.content {
                LeafContent::Tally(tally) => (tally.events, tally.records, tally.users.len()),
                LeafContent::CaseStep(step) => {
                    (step.counted.events, step.records, step.users as usize)
                }
                _ => return false,
            };
            events.contains(CaseEvent::Disclosed) && counted == records && users > 0
        })
}
