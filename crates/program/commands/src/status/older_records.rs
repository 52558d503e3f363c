//! Reads which reviewers in office may decide on the records under each key certificate whose keys
//! still exist. `bailiwick-health` judges the result.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_api::cluster::NodeStatus;
use bailiwick_client::erasure::read_erasures;
use bailiwick_client::operator::Operator;
use bailiwick_client::rosters::{read_updates, roster};
use bailiwick_client::{Cluster, JurisdictionTrust, TrustFile};
use bailiwick_envelope::certificate::{TrustRoster, VerifiedCertificate};
use bailiwick_envelope::closing::PeriodEnd;
use bailiwick_health::{KeyHistory, Staffing};
use bailiwick_types::{Jurisdiction, Name, Role, Timestamp};
use futures::StreamExt as _;
use serde::Serialize;

use super::evidence::Evidence;

/// How long to wait for one jurisdiction's certificates, which take some megabytes for each year.
const READ_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum number of jurisdictions that are read at the same time.
const CONCURRENT_READS: usize = 16;

/// The part of `bailiwick status` with the remarks on older records.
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

/// What one jurisdiction's key certificates say about the people in office.
struct KeyFindings<'a> {
    /// Both committees under each certificate that has begun, oldest first.
    staffing: Vec<Staffing>,
    /// The reviewers whom the newest certificate does not name.
    uncertified: BTreeSet<&'a Name>,
    /// The key periods of all certificates.
    periods: Vec<PeriodEnd>,
}

impl OlderRecords {
    /// Completes the survey of each jurisdiction that has records and could otherwise answer
    /// orders.
    pub(super) async fn read(
        cluster: &Cluster,
        trust: Option<&TrustFile>,
        nodes: &[NodeStatus],
        evidence: &mut [Evidence],
        now: Timestamp,
    ) -> Self {
        let with_records: BTreeSet<Jurisdiction> = nodes
            .iter()
            .flat_map(|node| &node.groups)
            .filter(|group| group.records > 0)
            .filter_map(|group| Some(group.shard?.jurisdiction))
            .collect();

        let mut found = Self::default();
        let mut reads = Vec::new();
        for entry in evidence {
            let jurisdiction = entry.jurisdiction();
            if !with_records.contains(&jurisdiction) || !entry.assess(now).answers_orders {
                continue;
            }

            let Some(trusted) = trust.and_then(|file| file.jurisdiction(jurisdiction)) else {
                found.unknown.insert(jurisdiction);
                found.warnings.push(format!(
                    "{jurisdiction}: older records were not checked, because the profile has no trust \
                     file for this jurisdiction"
                ));
                continue;
            };

            reads.push(async move {
                let reading = read_history(cluster, trusted);
                let history = tokio::time::timeout(READ_TIMEOUT, reading).await;
                (entry, history.unwrap_or_else(|elapsed| Err(elapsed.into())))
            });
        }

        let mut results = futures::stream::iter(reads).buffered(CONCURRENT_READS);
        while let Some((entry, history)) = results.next().await {
            let jurisdiction = entry.jurisdiction();
            match history {
                Ok(history) => {
                    let survey = &mut entry.survey;
                    survey.add_records(&history.periods, history.staffing, now);
                    found.note_new_reviewers(jurisdiction, &survey.staffing, &history.uncertified);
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

    /// Adds a line for each reviewer who cannot decide on all records yet.
    fn note_new_reviewers(
        &mut self,
        jurisdiction: Jurisdiction,
        staffing: &[Staffing],
        uncertified: &BTreeSet<&Name>,
    ) {
        let mut starts: BTreeMap<&Name, Timestamp> = BTreeMap::new();
        for (person, from) in staffing.iter().flat_map(new_reviewers) {
            let start = starts.entry(person).or_insert(from);
            *start = from.max(*start);
        }

        self.warnings.extend(starts.iter().map(|(person, from)| {
            format!(
                "{jurisdiction}: {person} can decide on older records in requests that are entered \
                 from {from}"
            )
        }));
        self.warnings.extend(uncertified.iter().map(|person| {
            format!(
                "warning: {jurisdiction}: the newest key certificate lacks a key of the reviewer \
                 {person}; run `bailiwick key rotate`"
            )
        }));
    }
}

/// Returns the reviewers who do not count yet, each with the time from which they do.
fn new_reviewers(staff: &Staffing) -> BTreeMap<&Name, Timestamp> {
    let counts = |person: &Name| staff.approvers.values().any(|now| now.contains(person));
    let mut starts = BTreeMap::new();
    for (from, approvers) in &staff.coming {
        for person in approvers.values().flatten() {
            if !counts(person) {
                starts.entry(person).or_insert(*from);
            }
        }
    }
    starts
}

/// Reads a jurisdiction's certificates, and compares them with the trust file.
async fn read_history<'a>(
    cluster: &Cluster,
    trust: &'a JurisdictionTrust,
) -> anyhow::Result<KeyFindings<'a>> {
    let now = bailiwick_client::now();
    let jurisdiction = trust.jurisdiction;
    let in_office = &trust.roster;
    let operator = Operator::new(cluster.clone());
    let logged = operator.all_certificates(jurisdiction).await?.valid;
    let periods = read_erasures(cluster, jurisdiction).await?;
    let updates = read_updates(cluster, jurisdiction).await?;

    let mut history = KeyHistory::new(now);
    for entry in logged {
        let certificate = entry.certificate.verify_past(in_office, &trust.former)?;
        history.add(&roster(&certificate, &updates), entry.leaf.logged_at);
    }

    Ok(KeyFindings {
        staffing: history.staffing(in_office, true),
        uncertified: history
            .newest()
            .into_iter()
            .flat_map(|newest| uncertified_reviewers(newest, in_office))
            .collect(),
        periods,
    })
}

/// Returns the reviewers in `in_office` who have a key that a certificate does not name.
fn uncertified_reviewers<'a>(
    certificate: &VerifiedCertificate,
    in_office: &'a TrustRoster,
) -> Vec<&'a Name> {
    let is_named = |key| {
        certificate
            .body()
            .members()
            .any(|(_, member)| member.reviewers.contains(key))
    };
    Role::ALL
        .into_iter()
        .flat_map(|role| &in_office.committee(role).members)
        .flat_map(|approver| &approver.reviewers)
        .filter(|reviewer| !is_named(&reviewer.key))
        .map(|reviewer| &reviewer.person)
        .collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_health::Reviewers;
    use bailiwick_types::CertificateId;

    use super::*;

    #[test]
    fn during_the_delay_status_says_when_new_reviewers_count() {
        let names = ["l1", "l2", "l3", "fay", "gus", "hana", "ida"];
        let names = names.map(|name| name.parse::<Name>().unwrap());
        let first = |count: usize| -> Reviewers {
            (0..count)
                .map(|slot| (names[slot].clone(), [names[3 + slot].clone()].into()))
                .collect()
        };

        let [noon, night] = [43_200, 80_000].map(Timestamp::from_seconds);
        let staffing = [Staffing {
            certificate: CertificateId([2; 32]),
            from: Timestamp(0),
            role: Role::LegalReview,
            needed: 3,
            approvers: first(1),
            coming: vec![(noon, first(2)), (night, first(3))],
        }];
        let mut found = OlderRecords::default();
        found.note_new_reviewers("FR".parse().unwrap(), &staffing, &[&names[6]].into());

        let line = "can decide on older records in requests that are entered from";
        assert_eq!(found.warnings.len(), 3);
        assert_eq!(found.warnings[0], format!("FR: gus {line} {noon}"));
        assert_eq!(found.warnings[1], format!("FR: hana {line} {night}"));
        assert!(found.warnings[2].contains("reviewer ida; run"));
    }
}
