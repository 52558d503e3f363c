//! Checks that the approvers and reviewers in office could open the records under every key
//! certificate whose keys still exist.
//!
//! The vaults do not report which certificates have records. Each certificate whose keys have been
//! valid, and are not due for destruction or are still held, is therefore taken to have some.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_api::cluster::NodeStatus;
use bailiwick_client::erasure::read_erasures;
use bailiwick_client::operator::Operator;
use bailiwick_client::rosters::{read_updates, roster};
use bailiwick_client::{Cluster, JurisdictionTrust, TrustFile, calls};
use bailiwick_disclosure::checks::{LaterReviewers, approvers_in_office};
use bailiwick_envelope::certificate::{TrustRoster, VerifiedCertificate};
use bailiwick_envelope::closing::PeriodEnd;
use bailiwick_envelope::roster::ROSTER_DELAY;
use bailiwick_types::{Jurisdiction, Name, Role, Timestamp};
use futures::StreamExt as _;
use serde::Serialize;

use super::services::JurisdictionRow;

/// How long to wait for one jurisdiction's certificates, which take some megabytes for each year.
const READ_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum number of jurisdictions that are read at the same time.
const CONCURRENT_READS: usize = 16;
/// How long the vaults may take to close a key period that is due. They usually need seconds.
const CLOSING_TIME: Duration = Duration::from_secs(600);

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
    /// The approvers for a request that is entered now.
    approvers: Approvers<'a>,
    /// The approvers for requests that are entered from each of these coming times, earliest first.
    coming: Vec<(Timestamp, Approvers<'a>)>,
}

/// Approvers, each with its reviewers who may decide.
type Approvers<'a> = Vec<(&'a Name, BTreeSet<&'a Name>)>;

/// What one jurisdiction's key certificates say about the people in office.
struct Margins<'a> {
    /// Both committees' margins for each certificate that may have records, oldest first.
    margins: Vec<Margin<'a>>,
    /// The reviewers whom the newest certificate does not name.
    uncertified: BTreeSet<&'a Name>,
    /// The earliest time at which keys were due that the vaults have still not closed.
    unclosed_since: Option<Timestamp>,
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
        let with_records: BTreeSet<Jurisdiction> = nodes
            .iter()
            .flat_map(|node| &node.groups)
            .filter(|group| group.records > 0)
            .filter_map(|group| Some(group.shard?.jurisdiction))
            .collect();

        let mut found = Self::default();
        let mut reads = Vec::new();
        for row in rows.filter(|row| {
            row.health.answers_orders && with_records.contains(&row.health.jurisdiction)
        }) {
            let jurisdiction = row.health.jurisdiction;
            let Some(trusted) = trust.and_then(|file| file.jurisdiction(jurisdiction)) else {
                found.unknown.insert(jurisdiction);
                found.warnings.push(format!(
                    "{jurisdiction}: older records were not checked, because the profile has no trust \
                     file for this jurisdiction"
                ));
                continue;
            };

            reads.push(async move {
                let reading = read_margins(cluster, trusted);
                let margins = tokio::time::timeout(READ_TIMEOUT, reading).await;
                (row, margins.unwrap_or_else(|elapsed| Err(elapsed.into())))
            });
        }

        let mut results = futures::stream::iter(reads).buffered(CONCURRENT_READS);
        while let Some((row, margins)) = results.next().await {
            let jurisdiction = row.health.jurisdiction;
            match margins {
                Ok(Margins {
                    margins,
                    uncertified,
                    unclosed_since,
                }) => {
                    found.note_new_reviewers(jurisdiction, &margins, &uncertified);
                    row.health.answers_orders =
                        found.evaluate(jurisdiction, &margins, &row.ready_approvers);

                    if let Some(due) = unclosed_since {
                        row.health.answers_orders = false;
                        found.problems.push(format!(
                            "{jurisdiction}: an order waits if it covers a record whose keys are \
                             due, because the vaults have not begun to destroy those due since \
                             {due}. After a jump of the clocks or a long outage, they wait for a day"
                        ));
                    }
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
        margins: &[Margin<'_>],
        uncertified: &BTreeSet<&Name>,
    ) {
        let mut starts: BTreeMap<&Name, Timestamp> = BTreeMap::new();
        for (person, from) in margins.iter().flat_map(Margin::new_reviewers) {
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
                margin
                    .approvers
                    .iter()
                    .filter(|(name, _)| ready.contains(*name))
                    .count()
                    < margin.needed
            };

            // The worst margin is the one whose quorum returns last, or never.
            let worst = margins()
                .filter(|margin| margin.approvers.len() < margin.needed)
                .min_by_key(|margin| margin.quorum_from().map(std::cmp::Reverse));
            if let Some(margin) = worst {
                let line = margin.describe(&match margin.quorum_from() {
                    Some(from) => format!("can be opened only by requests entered from {from}"),
                    None => "cannot be opened".to_owned(),
                });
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

impl<'a> Margin<'a> {
    /// Returns the first coming time from which a request has enough approvers.
    fn quorum_from(&self) -> Option<Timestamp> {
        self.coming
            .iter()
            .find(|(_, approvers)| approvers.len() >= self.needed)
            .map(|(from, _)| *from)
    }

    /// Returns the reviewers who do not count yet, each with the time from which they do.
    fn new_reviewers(&self) -> BTreeMap<&'a Name, Timestamp> {
        let counts = |person: &Name| self.approvers.iter().any(|(_, now)| now.contains(person));
        let mut starts = BTreeMap::new();
        for (from, approvers) in &self.coming {
            let people = approvers.iter().flat_map(|(_, people)| people);
            for person in people.filter(|person| !counts(person)) {
                starts.entry(*person).or_insert(*from);
            }
        }
        starts
    }

    fn describe(&self, finding: &str) -> String {
        let Self {
            role, from, needed, ..
        } = self;
        let approvers: Vec<String> = self
            .approvers
            .iter()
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

/// Reads a jurisdiction's certificates, and compares them with the trust file.
async fn read_margins<'a>(
    cluster: &Cluster,
    trust: &'a JurisdictionTrust,
) -> anyhow::Result<Margins<'a>> {
    let now = bailiwick_client::now();
    let jurisdiction = trust.jurisdiction;
    let in_office = &trust.roster;
    let operator = Operator::new(cluster.clone());
    let logged = operator.all_certificates(jurisdiction).await?.valid;
    let periods = read_erasures(cluster, jurisdiction).await?;
    let updates = read_updates(cluster, jurisdiction).await?;
    let versions = cluster.send(None, calls::READ_VERSIONS, &()).await?;

    let kept: BTreeSet<_> = periods
        .iter()
        .filter(|period| keeps_records(period, now))
        .map(|period| period.certificate)
        .collect();

    // Each certificate, with the time at which it is a day old.
    let mut certificates = Vec::new();
    for entry in logged {
        let certificate = entry.certificate.verify_past(in_office, &trust.former)?;
        certificates.push((entry.leaf.logged_at.plus(ROSTER_DELAY), certificate));
    }

    let seated_now = |certificate| roster(certificate, &updates).seated_at(now);
    let newest = certificates.last().map(|(_, newest)| seated_now(newest));
    let admitting = certificates
        .iter()
        .filter(|_| crate::compat::has_later_reviewers(&versions));
    let day_old = admitting
        .clone()
        .rfind(|(from, _)| *from <= now)
        .map(|(_, certificate)| seated_now(certificate));

    let younger: Vec<_> = admitting
        .filter(|(from, _)| *from > now)
        .map(|(from, certificate)| (*from, seated_now(certificate)))
        .collect();
    let margins = certificates
        .iter()
        .map(|(_, certificate)| certificate)
        .filter(|certificate| {
            kept.contains(&certificate.id()) && certificate.body().not_before <= now
        })
        .flat_map(|certificate| {
            // A successor may wait one more delay for its keys after it has taken its slot.
            let seated = roster(certificate, &updates).seated_at(now.minus(ROSTER_DELAY));
            let approvers = |role, day_old: Option<&VerifiedCertificate>| {
                let later = LaterReviewers::new(newest.as_ref(), day_old, in_office);
                approvers_in_office(&seated, later, in_office, role)
            };

            Role::ALL.map(|role| Margin {
                role,
                from: seated.body().not_before,
                needed: seated.body().committee(role).threshold.needed().into(),
                approvers: approvers(role, day_old.as_ref()),
                coming: younger
                    .iter()
                    .map(|(from, later)| (*from, approvers(role, Some(later))))
                    .collect(),
            })
        })
        .collect();

    Ok(Margins {
        margins,
        uncertified: newest
            .iter()
            .flat_map(|newest| uncertified_reviewers(newest, in_office))
            .collect(),
        unclosed_since: unclosed_since(&periods, now),
    })
}

/// Returns the earliest `erase_by` of the key periods that the vaults should have closed by now. A
/// request selects the records of such a period, but approvers release none of that request's
/// records until a closing says that it keeps the keys.
fn unclosed_since(periods: &[PeriodEnd], now: Timestamp) -> Option<Timestamp> {
    periods
        .iter()
        .filter(|period| period.closed.is_none() && period.shredded.is_none())
        .map(|period| period.erase_by)
        .filter(|due| now.since(*due) > CLOSING_TIME)
        .min()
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
            .any(|(_, it)| it.reviewers.contains(key))
    };
    Role::ALL
        .into_iter()
        .flat_map(|role| &in_office.committee(role).members)
        .flat_map(|approver| &approver.reviewers)
        .filter(|reviewer| !is_named(&reviewer.key))
        .map(|reviewer| &reviewer.person)
        .collect()
}

/// Returns whether a key period's records must still open, because they have not expired or are
/// held.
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
    use bailiwick_envelope::schedule::LASTING;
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
            approvers: names[4 - count..]
                .iter()
                .map(|name| (name, BTreeSet::from([&person])))
                .collect(),
            coming: Vec::new(),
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
    fn during_the_delay_status_says_when_new_reviewers_count() {
        let names = ["l1", "l2", "l3", "fay", "gus", "hana", "ida"];
        let names = names.map(|name| name.parse::<Name>().unwrap());
        let first = |count: usize| -> Approvers<'_> {
            (0..count)
                .map(|slot| (&names[slot], BTreeSet::from([&names[3 + slot]])))
                .collect()
        };

        let [noon, night] = [43_200, 80_000].map(Timestamp::from_seconds);
        let margin = |coming| Margin {
            role: Role::LegalReview,
            from: Timestamp(0),
            needed: 3,
            approvers: first(1),
            coming,
        };

        let france = "FR".parse().unwrap();
        let ready = names.iter().cloned().collect();
        let mut margins = vec![margin(vec![(noon, first(2)), (night, first(3))])];
        let mut found = OlderRecords::default();
        found.note_new_reviewers(france, &margins, &BTreeSet::from([&names[6]]));
        assert!(!found.evaluate(france, &margins, &ready));
        assert!(found.problems[0].contains(&format!("only by requests entered from {night}")));

        let line = "can decide on older records in requests that are entered from";
        assert_eq!(found.warnings.len(), 3);
        assert_eq!(found.warnings[0], format!("FR: gus {line} {noon}"));
        assert_eq!(found.warnings[1], format!("FR: hana {line} {night}"));
        assert!(found.warnings[2].contains("reviewer ida; run"));

        // Records whose quorum never returns are reported first.
        margins.push(margin(Vec::new()));
        assert!(!found.evaluate(france, &margins, &ready));
        assert!(found.problems[1].contains("cannot be opened."));
    }

    fn open_period(erase_by: Timestamp) -> PeriodEnd {
        PeriodEnd {
            kid: KeyId([1; 32]),
            certificate: CertificateId([2; 32]),
            not_after: Timestamp(10),
            erase_by,
            closed: None,
            intents: Vec::new(),
            attested: Vec::new(),
            shredded: None,
        }
    }

    #[test]
    fn orders_wait_while_due_keys_are_not_closed() {
        let [first, second] = [1000, 2000].map(Timestamp::from_seconds);
        let mut periods = [LASTING, second, first].map(open_period);
        let late = Timestamp::from_seconds(9000);
        assert_eq!(unclosed_since(&periods, first.plus(CLOSING_TIME)), None);
        assert_eq!(unclosed_since(&periods, late), Some(first));
        for (index, next) in [(2, Some(second)), (1, None)] {
            periods[index].closed = Some(PeriodClosed {
                kid: periods[index].kid,
                holds: Vec::new(),
                others: 0,
            });
            assert_eq!(unclosed_since(&periods, late), next);
        }
    }

    #[test]
    fn expired_records_count_only_while_they_are_held() {
        let mut period = open_period(Timestamp(20));
        let kid = period.kid;
        assert!(keeps_records(&period, Timestamp(19)));
        assert!(!keeps_records(&period, Timestamp(20)));
        for others in [0, 1] {
            let holds = Vec::new();
            period.closed = Some(PeriodClosed { kid, holds, others });
            assert_eq!(keeps_records(&period, Timestamp(20)), others > 0);
        }
    }
}
