//! An intake desk's view of the review queue: the tasks of its own staff, the tasks of the rights
//! panel, and the requests that it entered. One pass over the queue finds the most urgent of each.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use bailiwick_envelope::case::Awaited;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestId, Timestamp};

use super::queue::{QueueEntry, QueuePlace, visit_entries};

/// The parameters of a desk's query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OfficeQuery {
    /// The maximum number of requests to return. It applies separately to those that need the
    /// desk's staff, those that need the rights panel, and those in `entered`.
    pub limit: usize,
    /// The requests that were entered at this desk.
    pub entered: BTreeSet<RequestId>,
}

/// The result of a desk's query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfficePage {
    /// The entries, without duplicates and ordered by deadline.
    pub entries: Vec<QueueEntry>,
    /// Whether more requests need the desk's staff.
    pub more: bool,
    /// Whether more requests need the rights panel.
    pub more_panel: bool,
    /// The requests from `entered` that are in the queue.
    pub waiting: Vec<RequestId>,
}

/// The waiting requests with the earliest deadlines in one list, such as those that need the rights
/// panel.
#[derive(Default)]
struct UrgentRequests {
    entries: BTreeMap<(Timestamp, u32), QueueEntry>,
    more: bool,
}

impl UrgentRequests {
    fn consider(&mut self, due: Timestamp, entry: &QueueEntry, limit: usize) {
        let place = (due, entry.place.number);
        self.entries.insert(place, entry.clone());
        if self.entries.len() > limit {
            self.entries.pop_last();
            self.more = true;
        }
    }
}

/// Returns the deadline by which the desk's staff or the panel must act on a request whose decision
/// is due at `decide_by`. Returns `None` if another party must act.
pub fn due_at_office(awaited: &Awaited, decide_by: Timestamp) -> Option<Timestamp> {
    match awaited {
        // An emergency must be decided long before it would lapse for lack of a call-back.
        Awaited::Correction(by) => Some(decide_by.min(*by)),
        Awaited::EnforcingAuthority(by) | Awaited::Validation(by) => Some(*by),
        Awaited::Notification | Awaited::Panel(_) => Some(decide_by),
        Awaited::Assessment(..)
        | Awaited::Approvals(..)
        | Awaited::Releases(..)
        | Awaited::Recipient
        | Awaited::Notice
        | Awaited::Secrecy(_)
        | Awaited::AuthorityNotice => None,
    }
}

/// Returns a desk's view of the queue at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn office_queue(
    store: &dyn ReadStore,
    query: &OfficeQuery,
    now: Timestamp,
) -> Result<OfficePage, StoreError> {
    let [mut desk, mut panel, mut entered] = [(); 3].map(|()| UrgentRequests::default());
    let mut waiting = Vec::new();
    visit_entries(store, None, now, |entry| {
        for awaited in &entry.awaited {
            let list = match awaited {
                Awaited::Panel(_) => &mut panel,
                _ => &mut desk,
            };
            if let Some(due) = due_at_office(awaited, entry.place.due) {
                list.consider(due, &entry, query.limit);
            }
        }

        if query.entered.contains(&entry.id) {
            entered.consider(entry.lapses, &entry, query.limit);
            waiting.push(entry.id);
        }

        ControlFlow::Continue(())
    })?;

    let more = desk.more;
    let more_panel = panel.more;
    let entries: BTreeMap<QueuePlace, QueueEntry> = [desk, panel, entered]
        .into_iter()
        .flat_map(|list| list.entries.into_values())
        .map(|entry| (entry.place, entry))
        .collect();

    Ok(OfficePage {
        entries: entries.into_values().collect(),
        more,
        more_panel,
        waiting,
    })
}
