//! Keeps the facts about each request that the yearly sheet needs. The inbox and the vaults delete
//! their own copies before that sheet is due.
//!
//! ```text
//! order-book    lines of JSON: the format's version, the book's beginning, and each request
//! ```
//!
//! A later line replaces an earlier one about the same request. The file names no user, authority
//! or reference. Version 1 has the same lines, except the first.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use bailiwick_api::request::RequestView;
use bailiwick_policy::Order;
use bailiwick_report::yearly::RequestFacts;
use bailiwick_types::{Digest, Quarter, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use super::case::Case;
use super::inbox::Inbox;
use super::state_file::StateFile;

/// The number of past years for which the sheet can be built.
pub(super) const PAST_YEARS: u32 = 3;

/// The newest version of the file's format.
const VERSION: u32 = 2;

/// The facts about all requests of recent years. Its methods block on the disk.
pub(super) struct OrderBook {
    file: StateFile,
    /// The time since which the book is complete.
    pub(super) began_at: Timestamp,
    requests: Mutex<BTreeMap<RequestId, RequestFacts>>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Line {
    Version(u32),
    Began(Timestamp),
    Request(RequestId, Box<RequestFacts>),
}

impl OrderBook {
    /// Reads the book of a data folder, or begins one. A damaged book keeps its readable lines, and
    /// counts as complete only from `now` on. A book of a later release is an error, and stays as
    /// it is.
    pub(super) fn open(data: &Path, now: Timestamp) -> io::Result<Self> {
        let mut version = VERSION;
        let (file, lines) = StateFile::open(data, "order-book", |text| {
            let line = serde_json::from_str::<Line>(text).ok();
            if let Some(Line::Version(stated)) = line {
                version = stated;
            }
            // The lines of a later release are not damage.
            line.or((version > VERSION).then_some(Line::Version(version)))
        })?;
        if version > VERSION {
            return Err(io::Error::other(format!(
                "{} has format version {version}, but this program reads only versions up to \
                 {VERSION}",
                data.join("order-book").display()
            )));
        }
        let mut began_at = None;
        let mut requests = BTreeMap::new();
        for line in lines {
            match line {
                Line::Version(_) => {}
                Line::Began(at) => began_at = Some(at),
                Line::Request(id, facts) => drop(requests.insert(id, *facts)),
            }
        }
        let began_at = began_at.filter(|_| !file.was_damaged);
        let book = Self {
            file,
            began_at: began_at.unwrap_or(now),
            requests: Mutex::new(requests),
        };
        // A full disk must not stop the desk. The next change writes the whole book.
        if began_at.is_none()
            && let Err(error) = book.change(now, |_| {})
        {
            tracing::warn!(%error, "cannot write the order book");
        }
        Ok(book)
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, BTreeMap<RequestId, RequestFacts>> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns an answered request of the same case as `view` that was entered before `since`.
    pub(super) fn answered_before(
        &self,
        view: &RequestView,
        since: Timestamp,
    ) -> Option<RequestId> {
        let new = RequestFacts::new(view, since);
        self.lock()
            .iter()
            .find(|(_, facts)| facts.logged_at < since && facts.has_answered_case_of(&new))
            .map(|(id, _)| *id)
    }

    /// Records a request that the desk has entered. A repeated entry does not change its order.
    pub(super) fn note_entry(
        &self,
        view: &RequestView,
        order: &Order,
        arrival: Option<(Digest, Case)>,
        now: Timestamp,
    ) -> io::Result<()> {
        self.change(now, |requests| {
            let facts = requests
                .entry(view.id)
                .or_insert_with(|| RequestFacts::new(view, now));
            add_order(facts, order);
            if let Some((id, arrival)) = &arrival {
                add_arrival(facts, *id, arrival);
            }
        })
    }

    /// Changes the facts, deletes those that are too old for any sheet, and writes the whole book.
    pub(super) fn change(
        &self,
        now: Timestamp,
        change: impl FnOnce(&mut BTreeMap<RequestId, RequestFacts>),
    ) -> io::Result<()> {
        let mut requests = self.lock();
        change(&mut requests);
        // One more year is kept, so that a request in January still joins its order of December.
        let first_year = Quarter::of(now).year() - PAST_YEARS - 1;
        requests.retain(|_, facts| Quarter::of(facts.logged_at).year() >= first_year);
        let entries = requests
            .iter()
            .map(|(id, facts)| Line::Request(*id, Box::new(facts.clone())));
        let lines: Vec<String> = [Line::Version(VERSION), Line::Began(self.began_at)]
            .into_iter()
            .chain(entries)
            .map(|line| serde_json::to_string(&line))
            .collect::<Result<_, _>>()?;
        self.file.save(lines)
    }
}

/// Adds what the inbox knows about the requests: their orders, arrivals and e-mails.
pub(super) fn add_inbox(requests: &mut BTreeMap<RequestId, RequestFacts>, inbox: &Inbox) {
    for (id, arrival) in inbox.select(|arrival| !arrival.entries.is_empty()) {
        for entry in &arrival.entries {
            let Some(facts) = requests.get_mut(&entry.request) else {
                continue;
            };
            if facts.case_type.is_none()
                && let Ok(order) = Order::parse(&entry.order)
            {
                add_order(facts, &order);
            }
            add_arrival(facts, id, &arrival);
        }
    }
}

fn add_order(facts: &mut RequestFacts, order: &Order) {
    if facts.case_type.is_none() {
        facts.case_type = Some(order.case_type.to_string());
        facts.set_instrument(&order.instrument);
    }
}

/// If an order arrived twice, the first arrival counts. Its e-mails are read anew each time, because
/// one may have bounced.
fn add_arrival(facts: &mut RequestFacts, id: Digest, arrival: &Case) {
    facts.order_ids.insert(id);
    if facts
        .arrived_at
        .is_none_or(|known| arrival.received_at <= known)
    {
        facts.arrived_at = Some(arrival.received_at);
        facts.acknowledged_at = arrival.mail.first_sent(true);
        facts.written_at = arrival.mail.first_sent(false);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use bailiwick_service::files;
    use bailiwick_testkit::views::view_about;

    use super::*;

    const MONDAY: Timestamp = Timestamp(1_800_000_000_000_000);
    const YEAR: Duration = Duration::from_secs(366 * 24 * 3600);

    fn enter(book: &OrderBook, number: u8) -> io::Result<()> {
        let order = Order::parse(include_str!("../../../config/order.json")).expect("an order");
        let mut view = view_about(&[]);
        view.id = RequestId([number; 32]);
        view.logged_at = MONDAY;
        book.note_entry(&view, &order, None, MONDAY)
    }

    #[test]
    fn an_entry_survives_restarts_until_no_sheet_needs_it() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        enter(&OrderBook::open(data.path(), MONDAY)?, 1)?;
        for (years, count) in [(PAST_YEARS + 1, 1), (PAST_YEARS + 2, 0)] {
            let now = MONDAY.plus(YEAR * years);
            OrderBook::open(data.path(), now)?.change(now, |_| {})?;
            let book = OrderBook::open(data.path(), now)?;
            assert_eq!(book.began_at, MONDAY);
            let types: Vec<_> = book
                .lock()
                .values()
                .map(|it| it.case_type.clone())
                .collect();
            assert_eq!(types, vec![Some("fraud".to_owned()); count]);
        }
        Ok(())
    }

    #[test]
    fn a_damaged_book_keeps_its_other_lines_and_no_longer_claims_to_be_complete() -> io::Result<()>
    {
        let data = tempfile::tempdir()?;
        let book = OrderBook::open(data.path(), MONDAY)?;
        enter(&book, 2)?;
        enter(&book, 3)?;
        let path = data.path().join("order-book");
        let text = std::fs::read(&path)?;
        std::fs::write(&path, &text[..text.len() - 9])?;
        let later = MONDAY.plus(YEAR);
        for now in [later, later.plus(YEAR)] {
            let book = OrderBook::open(data.path(), now)?;
            assert_eq!(book.began_at, later);
            assert_eq!(
                Vec::from_iter(book.lock().keys().copied()),
                [RequestId([2; 32])]
            );
        }
        Ok(())
    }

    #[test]
    fn an_earlier_format_opens_and_a_later_one_is_left_alone() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let book = OrderBook::open(data.path(), MONDAY)?;
        enter(&book, 1)?;
        let path = data.path().join("order-book");
        let text = std::fs::read_to_string(&path)?;
        let unmarked = text.strip_prefix("{\"version\":2}").expect("a mark");

        files::replace(&path, unmarked.as_bytes())?;
        let earlier = OrderBook::open(data.path(), MONDAY.plus(YEAR))?;
        assert_eq!((earlier.began_at, earlier.lock().len()), (MONDAY, 1));

        let later = "\n{\"version\":3}\n{\"case\":[]}";
        files::replace(&path, later.as_bytes())?;
        let error = OrderBook::open(data.path(), MONDAY)
            .err()
            .expect("an error");
        assert!(error.to_string().contains("has format version 3"));
        assert_eq!(std::fs::read_to_string(&path)?, later);
        assert!(crate::state_file::faults(data.path()).is_empty());
        Ok(())
    }

    #[test]
    fn an_answer_from_before_a_restore_is_found_by_its_case() -> io::Result<()> {
        use bailiwick_types::{RequestState, SubjectPseudonym};
        let data = tempfile::tempdir()?;
        let [entered, restored] = [1_800_000_000, 1_800_000_060].map(Timestamp::from_seconds);
        let book = OrderBook::open(data.path(), entered)?;
        let mut view = bailiwick_testkit::views::view_about(&[SubjectPseudonym([1; 16])]);
        view.logged_at = entered;
        for (state, found) in [
            (RequestState::InReview, None),
            (RequestState::Delivered, Some(view.id)),
        ] {
            view.state = state;
            book.lock()
                .insert(view.id, RequestFacts::new(&view, entered));
            assert_eq!(book.answered_before(&view, restored), found);
        }
        assert_eq!(
            book.answered_before(&view, entered),
            None,
            "the vaults have it"
        );
        view.request.reference.push('1');
        assert_eq!(book.answered_before(&view, restored), None);
        Ok(())
    }
}
