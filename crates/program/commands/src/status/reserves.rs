//! Says until when new keys can be made without each approver.

use bailiwick_client::TrustFile;
use bailiwick_client::operator::Operator;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::reserve::{PeriodKind, ReserveSummary};
use bailiwick_health::days_left;
use bailiwick_types::{Jurisdiction, Name, Role, Timestamp};
use futures::future::join_all;
use serde::Serialize;
use tokio::time::timeout;

use super::MAX_ELECTION_TIME;
use super::services::JurisdictionRow;
use crate::key::reserves::find_reserve;

/// The keys that one approver has in reserve for a jurisdiction.
#[derive(Debug, Serialize)]
pub(super) struct ReserveRow {
    jurisdiction: Jurisdiction,
    approver: Name,
    is_ready: bool,
    /// The end of the reserve, or `None` if it has no keys for today that fit the policy.
    until: Option<String>,
    days_left: u64,
}

impl ReserveRow {
    /// Asks each jurisdiction. One that does not answer has no rows.
    pub(super) async fn read(
        operator: &Operator,
        trust: Option<&TrustFile>,
        jurisdictions: Vec<&JurisdictionRow>,
    ) -> Vec<Self> {
        let asked = jurisdictions.into_iter().map(|row| async move {
            let roster = &trust?.jurisdiction(row.health.jurisdiction)?.roster;
            let reading = operator.reserves(row.health.jurisdiction);
            let reserves = timeout(MAX_ELECTION_TIME, reading).await.ok()?.ok()?;
            Some(Self::list(row, roster, &reserves, bailiwick_client::now()))
        });
        join_all(asked)
            .await
            .into_iter()
            .flatten()
            .flatten()
            .collect()
    }

    fn list(
        row: &JurisdictionRow,
        roster: &TrustRoster,
        reserves: &[ReserveSummary],
        now: Timestamp,
    ) -> Vec<Self> {
        // The approvers that run have reserves of the kinds that today's policy needs.
        let kinds: Vec<PeriodKind> = reserves
            .iter()
            .max_by_key(|reserve| row.ready_approvers.contains(&reserve.member.name))
            .into_iter()
            .flat_map(|reserve| &reserve.runs)
            .filter_map(|run| run.first().map(PeriodKind::of))
            .collect();

        Role::ALL
            .iter()
            .flat_map(|role| &roster.committee(*role).members)
            .map(|member| {
                let until = find_reserve(reserves, member)
                    .and_then(|reserve| {
                        kinds
                            .iter()
                            .map(|kind| reserve.covers_until(*kind, now))
                            .min()
                    })
                    .filter(|until| *until > now);

                Self {
                    jurisdiction: row.health.jurisdiction,
                    approver: member.name.clone(),
                    is_ready: row.ready_approvers.contains(&member.name),
                    until: until.map(|until| until.to_string()),
                    days_left: until.map_or(0, |until| days_left(until, now)),
                }
            })
            .collect()
    }

    /// Returns the line for an approver that is not ready.
    pub(super) fn line(&self) -> Option<String> {
        let jurisdiction = self.jurisdiction;
        let approver = &self.approver;
        (!self.is_ready).then(|| match &self.until {
            Some(until) => format!(
                "{jurisdiction}: the keys that {approver} has in reserve run out on {until}, in {} days",
                self.days_left
            ),
            None => format!(
                "{jurisdiction}: {approver} has no keys in reserve, so no new keys can be made without it"
            ),
        })
    }
}
