//! An event with the time at which the edge accepted it, which decides whether the theft of its
//! backend takes it out of the outbox.

use bailiwick_daemon::clock;
use bailiwick_types::{Jurisdiction, Name, Timestamp};
use serde::{Deserialize, Serialize};

use super::endings::CopiedEnding;
use super::thefts::StolenBackends;

/// An entry of the outbox.
#[derive(Clone, Serialize, Deserialize)]
#[serde(from = "StoredEntry<T>")]
pub(super) struct TimedEvent<T> {
    /// When the edge accepted the event. The earlier format of the outbox has no time.
    pub(super) accepted_at: Option<Timestamp>,
    pub(super) event: T,
}

impl<T> TimedEvent<T> {
    /// Wraps an event of a backend's call that has not been answered yet.
    pub(super) fn now(event: T) -> Self {
        Self {
            accepted_at: Some(clock::now()),
            event,
        }
    }
}

impl<T: BackendEvent> TimedEvent<T> {
    /// Returns the event in the form in which the vaults get it, or `None` if a thief may have sent
    /// it. The vaults refuse a stolen backend's name, so its events from before the theft go
    /// without it.
    pub(super) fn to_send(&self, stolen: &StolenBackends) -> Option<T> {
        let mut event = self.event.clone();
        if let Some(since) = event
            .backend()
            .and_then(|backend| stolen.since(event.jurisdiction(), backend))
        {
            if self.accepted_at.is_none_or(|at| since <= at) {
                return None;
            }
            event.remove_backend();
        }
        Some(event)
    }
}

/// The formats of a line in the outbox.
#[derive(Deserialize)]
#[serde(untagged)]
enum StoredEntry<T> {
    WithTime {
        accepted_at: Option<Timestamp>,
        event: T,
    },
    WithoutTime(T),
}

impl<T> From<StoredEntry<T>> for TimedEvent<T> {
    fn from(stored: StoredEntry<T>) -> Self {
        match stored {
            StoredEntry::WithTime { accepted_at, event } => Self { accepted_at, event },
            StoredEntry::WithoutTime(event) => Self {
                accepted_at: None,
                event,
            },
        }
    }
}

/// An event that names the backend which has sent it.
pub(super) trait BackendEvent: Clone {
    fn backend(&self) -> Option<&Name>;

    /// Returns the jurisdiction to which the event is sent.
    fn jurisdiction(&self) -> Jurisdiction;

    fn remove_backend(&mut self);
}

impl BackendEvent for CopiedEnding {
    fn jurisdiction(&self) -> Jurisdiction {
        let ((jurisdiction, ..), _) = self;
        *jurisdiction
    }

    fn backend(&self) -> Option<&Name> {
        let ((_, backend, _), _) = self;
        backend.as_ref()
    }

    fn remove_backend(&mut self) {
        let (own, copies) = self;
        for (_, backend, _) in std::iter::once(own).chain(copies) {
            *backend = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::ending::{Ending, EndingKind};
    use bailiwick_envelope::rank::{EventTime, Rank};
    use bailiwick_testkit::parties::{france, name};
    use bailiwick_types::{Minute, SubjectPseudonym};
    use serde::de::DeserializeOwned;

    use super::*;
    use crate::endings::AddressedEnding;
    use crate::outbox::Outbox;
    use crate::propagation::PlaceUpdate;

    fn ending(backend: Option<&str>) -> AddressedEnding {
        let at = EventTime::new(Minute(1), Rank::default());
        let ending = Ending::new(SubjectPseudonym([1; 16]), at, EndingKind::AnyNumber);
        (france(), backend.map(name), ending)
    }

    /// Passes events through an outbox, and checks what is sent after `backend-1` was stolen
    /// at 100.
    fn check<T>(event: impl Fn(Option<&str>) -> T) -> anyhow::Result<()>
    where
        T: BackendEvent + Serialize + DeserializeOwned,
    {
        let folder = tempfile::tempdir()?;
        let outbox = Outbox::open(&folder.path().join("outbox"))?;
        let [robbed, other] = [Some("backend-1"), Some("backend-2")];
        outbox.push("q", &[event(robbed), event(other)], u64::MAX)?;

        let timed = [(robbed, 99), (robbed, 100), (other, 100)].map(|(backend, at)| TimedEvent {
            accepted_at: Some(Timestamp(at)),
            event: event(backend),
        });
        outbox.push("q", &timed, u64::MAX)?;

        let stolen = StolenBackends::default();

        // The earliest of several declarations counts.
        for since in [200, 100, 300] {
            stolen.insert(france(), name("backend-1"), Timestamp(since));
        }

        let (entries, _) = outbox.read::<TimedEvent<T>>("q", 0, 10)?;
        let sent: Vec<_> = entries.iter().map(|entry| entry.to_send(&stolen)).collect();
        let expected = [None, Some(other), Some(None), None, Some(other)];
        assert_eq!(
            serde_json::to_value(sent)?,
            serde_json::to_value(expected.map(|backend| backend.map(&event)))?
        );
        Ok(())
    }

    #[test]
    fn a_theft_drops_only_the_entries_that_were_accepted_since_its_time() -> anyhow::Result<()> {
        check(|backend| (ending(backend), vec![ending(backend)]))?;
        check(|backend| PlaceUpdate::Ending(ending(backend)))
    }
}
