//! Decides whether an event is too new or too old. A backend drops a refused event, so the edge's
//! clock alone refuses none. Unless the vaults of the event's jurisdiction come to the same result,
//! the backend is told to send it again.

use std::collections::BTreeSet;

use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordStatus};
use bailiwick_client::normalise::check_not_future;
use bailiwick_types::{Jurisdiction, Timestamp};

use super::Edge;
use super::vault_clocks::{agree, describe_difference};

/// A time that is later than that of any event.
const DISTANT: Timestamp = Timestamp(u64::MAX / 2);

/// The facts about an event that are compared with clocks.
pub(super) struct Dated {
    pub(super) custody: Jurisdiction,
    /// The field that states the event's time.
    pub(super) field: &'static str,
    pub(super) at: Timestamp,
    /// The time from which the event may be refused as too old.
    pub(super) due_at: Option<Timestamp>,
}

impl Dated {
    fn is_due(&self, now: Timestamp) -> bool {
        self.due_at.is_some_and(|due_at| due_at <= now)
    }

    fn is_doubtful(&self, now: Timestamp) -> bool {
        self.is_due(now) || check_not_future(self.field, self.at, now).is_err()
    }

    /// Checks the event against both clocks. An event that is due by both passes, because the rules
    /// of retention decide about it.
    fn check(&self, now: Timestamp, vaults: Option<Timestamp>) -> Result<(), FieldError> {
        check_future(self.field, self.at, now, vaults)?;
        if self.is_due(now) && !vaults.is_some_and(|time| self.is_due(time)) {
            return check_agreement(self.field, now, vaults);
        }
        Ok(())
    }
}

impl Edge {
    /// Replaces each event with an error if it is in the future, or if the clocks disagree about
    /// it. It asks no vault unless the edge's clock speaks against an event.
    pub(super) async fn check_times<T>(
        &self,
        events: &mut [Result<T, FieldError>],
        now: Timestamp,
        dated: impl Fn(&T) -> Dated,
    ) {
        let doubted: BTreeSet<Jurisdiction> = events
            .iter()
            .flatten()
            .map(&dated)
            .filter(|event| event.is_doubtful(now))
            .map(|event| event.custody)
            .collect();
        if doubted.is_empty() {
            return;
        }

        let times = self.vault_times(doubted).await;
        for entry in events {
            let Ok(valid) = entry else { continue };
            let event = dated(valid);
            if let Err(error) = event.check(now, times.get(&event.custody).copied()) {
                *entry = Err(error);
            }
        }
    }
}

/// Parses an event, and accepts it for now if its only fault is a time in the future. The caller
/// must check that time later.
pub(super) fn defer_future<T>(
    now: Timestamp,
    parse: impl Fn(Timestamp) -> Result<T, FieldError>,
) -> Result<T, FieldError> {
    parse(now).or_else(|error| match error.code {
        FieldErrorCode::Future => parse(DISTANT).map_err(|_| error),
        _ => Err(error),
    })
}

/// Fails if `at` is in the future by the edge's clock. The error is final only if the vaults
/// confirm it.
pub(super) fn check_future(
    field: &str,
    at: Timestamp,
    now: Timestamp,
    vaults: Option<Timestamp>,
) -> Result<(), FieldError> {
    check_not_future(field, at, now).map_err(|refusal| match vaults {
        Some(time) if check_not_future(field, at, time).is_err() => refusal,
        _ => clock_error(field, now, vaults),
    })
}

/// Fails with a temporary error unless the vaults confirm the edge's time.
pub(super) fn check_agreement(
    field: &str,
    now: Timestamp,
    vaults: Option<Timestamp>,
) -> Result<(), FieldError> {
    match vaults {
        Some(time) if agree(now, time) => Ok(()),
        _ => Err(clock_error(field, now, vaults)),
    }
}

fn clock_error(field: &str, now: Timestamp, vaults: Option<Timestamp>) -> FieldError {
    let cause = match vaults {
        Some(time) => describe_difference(now, time),
        None => "too few vaults have confirmed the edge's clock".to_owned(),
    };
    let message = format!("{cause}: send this again later");
    FieldError::new(field, FieldErrorCode::CLOCK, &message)
}

/// Returns the status of an event that has failed a check of the edge.
pub(super) fn status_after(error: &FieldError) -> RecordStatus {
    if error.code.as_str() == FieldErrorCode::CLOCK || error.code == FieldErrorCode::NoSession {
        RecordStatus::Unknown
    } else {
        RecordStatus::Refused
    }
}

#[cfg(test)]
mod tests {
    use RecordStatus::{Refused, Unknown};
    use bailiwick_testkit::parties::france;

    use super::*;

    #[test]
    fn only_both_clocks_together_refuse_an_event() {
        let minute = |number: u64| Timestamp::from_seconds(number * 60);
        let event = Dated {
            custody: france(),
            field: "ip.seen_at",
            at: minute(100),
            due_at: Some(minute(200)),
        };

        for (edge, vaults, expected) in [
            (95, None, None),
            (100, Some(500), None),
            (90, Some(100), Some(Unknown)),
            (90, None, Some(Unknown)),
            (94, Some(94), Some(Refused)),
            (10, Some(90), Some(Refused)),
            (200, Some(190), Some(Unknown)),
            (200, None, Some(Unknown)),
            (200, Some(199), None),
            (500, Some(200), None),
        ] {
            let error = event.check(minute(edge), vaults.map(minute)).err();
            assert!(error.is_none() || event.is_doubtful(minute(edge)));
            let status = error.as_ref().map(status_after);
            assert_eq!(status, expected, "edge {edge}, vaults {vaults:?}");
        }
    }
}
