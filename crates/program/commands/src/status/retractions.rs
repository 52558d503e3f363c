//! Lists the retractions of wrong records that are in their first seven days, so that somebody
//! other than their signers learns of them before records are deleted. They are not problems.
//!
//! # Security
//! Operators read this, so a line has no account, count, reason or hold.

use bailiwick_casework::retractions::Retractions;
use bailiwick_client::{Cluster, now};
use bailiwick_envelope::retraction::{RETRACTION_DELAY, RetractionState};
use bailiwick_types::{Digest, Jurisdiction, Timestamp};
use futures::future::join_all;
use serde::Serialize;
use tokio::time::timeout;

use super::MAX_ELECTION_TIME;

/// A retraction that waits for its reviewers, or has taken effect recently.
#[derive(Debug, Serialize)]
pub(super) struct RetractionRow {
    jurisdiction: Jurisdiction,
    id: Digest,
    /// When the deletion of its records begins. Absent until it has taken effect.
    deleted_from: Option<String>,
}

impl RetractionRow {
    /// Asks each jurisdiction. One that does not answer has no rows.
    pub(super) async fn read(cluster: &Cluster, jurisdictions: &[Jurisdiction]) -> Vec<Self> {
        let asked = jurisdictions.iter().map(|jurisdiction| {
            timeout(MAX_ELECTION_TIME, Retractions::read(cluster, *jurisdiction))
        });

        let mut rows = Vec::new();
        for reply in join_all(asked).await {
            if let Ok(Ok(retractions)) = reply {
                rows.extend(Self::recent(&retractions.0, now()));
            }
        }
        rows
    }

    fn recent(states: &[RetractionState], now: Timestamp) -> Vec<Self> {
        let row = |state: &RetractionState| Self {
            jurisdiction: state.retraction.jurisdiction,
            id: state.retraction.id(),
            deleted_from: state
                .effective_at
                .map(|at| at.plus(RETRACTION_DELAY).to_string()),
        };
        states
            .iter()
            .filter(|state| state.is_recent(now))
            .map(row)
            .collect()
    }

    pub(super) fn line(&self) -> String {
        let name = format!("{}: retraction {}", self.jurisdiction, self.id.short());
        match &self.deleted_from {
            None => format!("{name} waits for reviewers"),
            Some(at) => format!("{name} is in effect; its records are deleted from {at}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::retraction::{
        RecordFilter, RetractedCount, Retraction, RetractionPhase,
    };

    use super::*;

    #[test]
    fn a_retraction_has_a_line_for_its_first_seven_days() {
        let day = |number: u64| Timestamp::from_seconds(number * 86_400);
        let retraction = Retraction::new(
            "FR".parse().expect("a code"),
            RecordFilter::new(day(0), day(1)),
            "a secret reason".to_owned(),
            "clerk".parse().expect("a name"),
            day(1),
        );
        let name = format!("FR: retraction {}", retraction.id().short());
        let mut state = RetractionState::new(retraction, RetractedCount::default());
        let lines = |state: &RetractionState, today| -> Vec<String> {
            let rows = RetractionRow::recent(std::slice::from_ref(state), day(today));
            rows.iter().map(RetractionRow::line).collect()
        };

        assert_eq!(lines(&state, 7), [format!("{name} waits for reviewers")]);
        assert_eq!(lines(&state, 8), [""; 0]);

        state.phase = RetractionPhase::InEffect;
        state.effective_at = Some(day(3));
        let in_effect = format!(
            "{name} is in effect; its records are deleted from {}",
            day(10)
        );
        assert_eq!(lines(&state, 9), [in_effect]);
        assert_eq!(lines(&state, 10), [""; 0]);

        state.phase = RetractionPhase::Undone;
        assert_eq!(lines(&state, 9), [""; 0]);
    }
}
