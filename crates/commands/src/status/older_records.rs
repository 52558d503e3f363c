//! Checks that the approvers and reviewers in office could open the records under every key
//! certificate whose keys still exist.
//!
//! The vaults do not report which certificates have records. Each certificate whose keys have been
//! valid, and are not due for destruction or are still held, is therefore taken to have some.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::cluster::NodeStatus;
use bailiwick_api::erasure::PeriodEnd;
use bailiwick_client::certificates::read_certificates;
use bailiwick_client::erasure::read_erasures;
use bailiwick_client::rosters::{read_updates, roster};
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_disclosure::checks::approvers_in_office;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::roster::ROSTER_DELAY;
use bailiwick_types::{Jurisdiction, Name, Role, Timestamp};
use futures::StreamExt as _;
use serde::Serialize;

use super::services::JurisdictionRow;

/// How long to wait for one jurisdiction's certificates, which take some megabytes for each year.
const READ_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum number of jurisdictions that are read at the same time.
const CONCURRENT_READS: usize = 16;

/// The part of `bailiwick status` that says whether older records can be disclosed.
#[derive(Debug, Default, Serialize)]
pub(super) struct OlderRecords {
    /// The jurisdictions that could not be checked.
    pub(super) unknown: BTreeSet<Jurisdiction>,
    /// The lines that do not fail `--check`.
    pub(super) warnings: Vec<String>,
    /// The problems that need an operator, one line each.
    #[serde(skip)]
    pub(super) problems: Vec<String>,
}

/// The approvers of one committee that could release the records under one key certificate.
struct Margin<'a> {
    role: Role,
    /// The start of the certificate's validity.
    from: Timestamp,
    needed: usize,
    /// Each approver, with its reviewers who may decide.
    approvers: Vec<(&'a Name, BTreeSet<&'a Name>)>,
}

impl OlderRecords {
    /// Checks each jurisdiction that has records and could otherwise answer orders, and corrects
    /// `answers_orders` in its row.
    pub(super) async fn read<'a>(
        cluster: &Cluster,
        trust: Option<&TrustFile>,
        nodes: &[NodeStatus],
        rows: impl Iterator<Item = &'a mut JurisdictionRow>,
    ) -> Self {
        let with_records: BTreeSet<Jurisdiction> = (nodes.iter().flat_map(|node| &node.groups))
            .filter(|group| group.records > 0)
            .filter_map(|group| Some(group.shard?.jurisdiction))
            .collect();
        let mut found = Self::default();
        let mut reads = Vec::new();
        for row in rows.filter(|row| row.answers_orders && with_records.contains(&row.jurisdiction))
        {
            let jurisdiction = row.jurisdiction;
            let Some((file, trusted)) =
                trust.and_then(|file| Some((file, file.jurisdiction(jurisdiction)?)))
            else {
                found.unknown.insert(jurisdiction);
                found.warnings.push(format!(
                    "{jurisdiction}: older records were not checked, because the profile has no trust \
                     file for this jurisdiction"
                ));
                continue;
            };
            reads.push(async move {
                let reading = read_margins(cluster, file, jurisdiction, &trusted.roster);
                let margins = tokio::time::timeout(READ_TIMEOUT, reading).await;
                (row, margins.unwrap_or_else(|elapsed| Err(elapsed.into())))
            });
        }
        let mut results = futures::stream::iter(reads).buffered(CONCURRENT_READS);
        while let Some((row, margins)) = results.next().await {
            let jurisdiction = row.jurisdiction;
            match margins {
                Ok(margins) => {
                    row.answers_orders =
                        found.evaluate(jurisdiction, &margins, &row.ready_approvers);
                }
                Err(error) => {
                    found.unknown.insert(jurisdiction);
                    found.problems.push(format!(
                        "{jurisdiction}: cannot check whether older records open: {error:#}"
                    ));
                }
            }
        }
        found
    }

    /// Adds the worst finding for each committee, and returns whether all records could be opened
    /// now. `margins` has the oldest certificate first.
    fn evaluate(
        &mut self,
        jurisdiction: Jurisdiction,
        margins: &[Margin<'_>],
        ready: &BTreeSet<Name>,
    ) -> bool {
        let known_problems = self.problems.len();
        for role in Role::ALL {
            let margins = || margins.iter().filter(|margin| margin.role == role);
            let lacks_ready = |margin: &&Margin<'_>| {
                let approvers = margin.approvers.iter();
                approvers.filter(|(name, _)| ready.contains(*name)).count() < margin.needed
            };
            if let Some(margin) = margins().find(|margin| margin.approvers.len() < margin.needed) {
                let line = margin.describe("cannot be opened");
                self.problems.push(format!("{jurisdiction}: {line}"));
            } else if let Some(margin) = margins().find(lacks_ready) {
                let line = margin.describe("cannot be opened until more approvers are ready");
                self.problems.push(format!("{jurisdiction}: {line}"));
            } else if let Some(margin) =
                margins().find(|margin| margin.approvers.len() == margin.needed)
            {
                let line = margin.describe("can lose their quorum with one more departure");
                self.warnings
                    .push(format!("warning: {jurisdiction}: {line}"));
            }
        }
        self.problems.len() == known_problems
    }
}

impl Margin<'_> {
    fn describe(&self, finding: &str) -> String {
        let Self {
            role, from, needed, ..
        } = self;
        let approvers: Vec<String> = (self.approvers.iter())
            .map(|(approver, people)| {
                let people: Vec<&str> = people.iter().map(|person| person.as_str()).collect();
                format!("{approver} ({})", people.join(" or "))
            })
            .collect();
        let left = if approvers.is_empty() {
            "none".to_owned()
        } else {
            approvers.join(", ")
        };
        format!(
            "records under the keys that begin at {from} {finding}. They need {needed} {role} \
             approvers with those keys and a reviewer for them. In office: {left}"
        )
    }
}

/// Returns both committees' margins for each certificate that may have records, oldest first.
async fn read_margins<'a>(
    cluster: &Cluster,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    in_office: &'a TrustRoster,
) -> anyhow::Result<Vec<Margin<'a>>> {
    let now = bailiwick_client::now();
    let certificates = read_certificates(cluster, trust, jurisdiction, now).await?;
    let periods = read_erasures(cluster, jurisdiction).await?;
    let updates = read_updates(cluster, jurisdiction).await?;
    let kept: BTreeSet<_> = (periods.iter().filter(|period| keeps_records(period, now)))
        .map(|period| period.certificate)
        .collect();
    let newest = (certificates.last()).map(|newest| roster(newest, &updates).seated_at(now));
    Ok(certificates
        .iter()
        .filter(|certificate| {
            kept.contains(&certificate.id()) && certificate.body().not_before <= now
        })
        .flat_map(|certificate| {
            // A successor may wait one more delay for its keys after it has taken its slot.
            let seated = roster(certificate, &updates).seated_at(now.minus(ROSTER_DELAY));
            Role::ALL.map(|role| Margin {
                role,
                from: seated.body().not_before,
                needed: seated.body().committee(role).threshold.needed().into(),
                approvers: approvers_in_office(&seated, newest.as_ref(), in_office, role),
            })
        })
        .collect())
}

/// Returns whether a key period's records must still open, because they have not expired or are held.
fn keeps_records(period: &PeriodEnd, now: Timestamp) -> bool {
    period.shredded.is_none()
        && match &period.closed {
            Some(closed) => !closed.holds.is_empty() || closed.others > 0,
            None => now < period.erase_by,
        }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_envelope::closing::PeriodClosed;
    use bailiwick_types::{CertificateId, KeyId};

    use super::*;

    /// Evaluates a committee of 3 of 4, whose older certificate has `staffed` approvers left.
    fn evaluate(staffed: usize, ready: usize) -> (bool, OlderRecords) {
        let names = ["l1", "l2", "l3", "l4"].map(|name| name.parse::<Name>().unwrap());
        let person: Name = "dora".parse().unwrap();
        let margin = |from, count: usize| Margin {
            role: Role::LegalReview,
            from: Timestamp::from_seconds(from),
            needed: 3,
            approvers: (names[4 - count..].iter())
                .map(|name| (name, BTreeSet::from([&person])))
                .collect(),
        };
        let margins = [margin(0, staffed), margin(86_400, 4)];
        let ready = names[..ready].iter().cloned().collect();
        let mut found = OlderRecords::default();
        (
            found.evaluate("FR".parse().unwrap(), &margins, &ready),
            found,
        )
    }

    #[test]
    fn orders_are_answered_only_while_the_oldest_keys_have_a_ready_quorum() {
        for (staffed, ready, answers, warnings, line) in [
            (4, 3, true, 0, ""),
            (3, 4, true, 1, "one more departure"),
            (3, 3, false, 0, "until more approvers are ready"),
            (2, 4, false, 0, "In office: l3 (dora), l4 (dora)"),
        ] {
            let (opens, found) = evaluate(staffed, ready);
            assert_eq!((opens, found.problems.is_empty()), (answers, answers));
            assert_eq!(found.warnings.len(), warnings);
            let text = [found.problems, found.warnings].concat().concat();
            assert!(text.contains(line), "{text}");
        }
    }

    #[test]
    fn expired_records_count_only_while_they_are_held() {
        let kid = KeyId([1; 32]);
        let mut period = PeriodEnd {
            kid,
            certificate: CertificateId([2; 32]),
            not_after: Timestamp(10),
            erase_by: Timestamp(20),
            closed: None,
            intents: Vec::new(),
            attested: Vec::new(),
            shredded: None,
        };
        assert!(keeps_records(&period, Timestamp(19)));
        assert!(!keeps_records(&period, Timestamp(20)));
        for others in [0, 1] {
            let holds = Vec::new();
            period.closed = Some(PeriodClosed { kid, holds, others });
            assert_eq!(keeps_records(&period, Timestamp(20)), others > 0);
        }
    }
}
