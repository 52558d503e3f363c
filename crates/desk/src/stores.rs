//! Everything that the desk knows about its cases. If one list is damaged, it is rebuilt from the others.

use std::io;
use std::path::Path;
use std::sync::Arc;

use bailiwick_types::{Name, Timestamp};

use super::inbox::Inbox;
use super::letters_due::LettersDue;
use super::order_book::OrderBook;
use super::sent::SentReplies;

/// The inbox and the lists of one data folder.
#[derive(Clone)]
pub(super) struct Stores {
    pub(super) inbox: Arc<Inbox>,
    pub(super) letters: Arc<LettersDue>,
    pub(super) sent: Arc<SentReplies>,
    pub(super) order_book: Arc<OrderBook>,
}

impl Stores {
    /// Opens the lists beside an inbox.
    pub(super) fn open(data: &Path, inbox: Inbox, now: Timestamp) -> io::Result<Self> {
        let stores = Self {
            inbox: inbox.into(),
            letters: LettersDue::open(data)?.into(),
            sent: SentReplies::open(data)?.into(),
            order_book: OrderBook::open(data, now)?.into(),
        };
        if stores.sent.file.was_damaged {
            stores.rebuild_sent()?;
        }
        if stores.letters.file.was_damaged {
            stores.rebuild_letters()?;
        }
        Ok(stores)
    }

    /// The order book knows when each reply was sent, but not by whom.
    fn rebuild_sent(&self) -> io::Result<()> {
        let unknown: Name = "unknown".parse().expect("a valid name");
        let book = self.order_book.lock();
        self.sent.add_missing(book.iter().filter_map(|(id, facts)| {
            Some(((facts.custody, *id), (facts.replied_at?, unknown.clone())))
        }))
    }

    /// Every request in the inbox counts as due unless its reply is known to be sent. A clerk can
    /// end a task that is not needed, but cannot notice one that is missing.
    fn rebuild_letters(&self) -> io::Result<()> {
        let unanswered = self
            .inbox
            .select(|_| true)
            .into_iter()
            .flat_map(|(_, arrival)| arrival.entries)
            .map(|entry| (entry.jurisdiction, entry.request))
            .filter(|request| self.sent.get(*request).is_none());
        self.letters.add_missing(unanswered.collect())
    }
}

#[cfg(test)]
pub(super) mod tests {
    use bailiwick_policy::Order;
    use bailiwick_testkit::parties::name;
    use bailiwick_testkit::views::view_about;
    use bailiwick_threshold::DecapsulationKey;
    use bailiwick_types::{Digest, RequestId};

    use super::*;
    use crate::case::EnteredOrder;
    use crate::letters_due::RequestKey;

    pub(crate) const MONDAY: Timestamp = Timestamp(1_800_000_000_000_000);

    pub(crate) fn open(data: &Path, key: u8) -> io::Result<Stores> {
        let keys = vec![DecapsulationKey::from_bytes(&[key; 32])];
        Stores::open(data, Inbox::open(data, keys, u64::MAX)?, MONDAY)
    }

    /// Enters an order whose original is `order <number>`, and sends its reply if `is_answered`.
    pub(crate) fn enter(
        stores: &Stores,
        number: u8,
        is_answered: bool,
    ) -> io::Result<(Digest, RequestKey)> {
        let text = include_str!("../../../config/order.json");
        let mut view = view_about(&[]);
        (view.id, view.logged_at) = (RequestId([number; 32]), MONDAY);
        let request = (view.request.jurisdiction, view.id);
        let original = format!("order {number}").into_bytes();
        let id = stores
            .inbox
            .add(String::new(), MONDAY, &[original])?
            .expect("room");
        let entry = EnteredOrder {
            jurisdiction: request.0,
            request: request.1,
            order: text.to_owned(),
            typed_subjects: String::new(),
            findings: None,
            files: Vec::new(),
        };
        stores
            .inbox
            .update(id, |arrival| arrival.note_entry(Some(entry), MONDAY))?;
        let order = Order::parse(text).expect("an order");
        stores.order_book.note_entry(&view, &order, None, MONDAY)?;
        if is_answered {
            stores.sent.note(request, &name("mila"), MONDAY)?;
            stores.order_book.change(MONDAY, |book| {
                book.get_mut(&view.id).expect("its facts").replied_at = Some(MONDAY);
            })?;
        } else {
            stores.letters.note(request.0, request.1)?;
        }
        Ok((id, request))
    }

    #[test]
    fn damaged_lists_forget_no_duty_and_no_reply() -> io::Result<()> {
        let folder = tempfile::tempdir()?;
        let data = folder.path();
        let stores = open(data, 1)?;
        let (_, due) = enter(&stores, 1, false)?;
        let (_, answered) = enter(&stores, 2, true)?;
        std::fs::write(data.join("letters"), "")?;
        std::fs::remove_file(data.join("sent"))?;
        for _ in 0..2 {
            let stores = open(data, 1)?;
            assert_eq!(stores.letters.still_open(), [due].into());
            assert_eq!(stores.sent.get(answered).map(|(at, _)| at), Some(MONDAY));
            assert_eq!(crate::state_file::faults(data).len(), 2);
        }
        Ok(())
    }
}
