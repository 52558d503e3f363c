//! Builds inboxes with cases for the tests.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_case::plan::EntryPlaces;
use bailiwick_case::{Change, EnteredOrder, Entry, Event, PartChange, RequestKey};
use bailiwick_policy::Order;
use bailiwick_testkit::parties::name;
use bailiwick_testkit::views::view_about;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};

use super::Inbox;

pub(crate) const MONDAY: Timestamp = Timestamp(1_800_000_000_000_000);

pub(crate) fn open(data: &Path, key: u8) -> io::Result<Arc<Inbox>> {
    open_at(data, key, MONDAY).map(Arc::new)
}

pub(crate) fn open_at(data: &Path, key: u8, now: Timestamp) -> io::Result<Inbox> {
    let keys = vec![DecapsulationKey::from_bytes(&[key; 32])];
    Inbox::open_at(data, keys, u64::MAX, now)
}

/// Enters an order whose original is `order <number>`, and sends its reply if `is_answered`.
pub(crate) fn enter(
    inbox: &Inbox,
    number: u8,
    is_answered: bool,
) -> io::Result<(Digest, RequestKey)> {
    let text = include_str!("../../../../../config/order.json");
    let mut view = view_about(&[]);
    (view.id, view.logged_at) = (RequestId([number; 32]), MONDAY);

    let request = (view.request.jurisdiction, view.id);
    let original = format!("order {number}").into_bytes();
    let id = inbox
        .add(String::new(), MONDAY, &[original])?
        .expect("room");

    let entry = EnteredOrder {
        order_id: None,
        jurisdiction: request.0,
        request: request.1,
        order: text.to_owned(),
        typed_subjects: String::new(),
        findings: None,
        files: Vec::new(),
        is_search: false,
    };
    let entry = Entry {
        request,
        order: Some(entry),
        corrections: 0,
        is_search: false,
        is_signed: false,
        clerk: None,
        places: EntryPlaces::default(),
    };
    inbox.change(id, Change::Entered(Box::new(entry)), MONDAY)?;

    let order = Order::parse(text).expect("an order");
    inbox.note_request(&view, Some(&order), Some(id), true, MONDAY)?;
    if is_answered {
        inbox.note_sent(request, &name("mila"), MONDAY)?;
    }

    Ok((id, request))
}

impl Inbox {
    pub(crate) fn note_sent(
        &self,
        request: RequestKey,
        by: &Name,
        now: Timestamp,
    ) -> io::Result<()> {
        self.apply(Event::Part(request, PartChange::Sent(by.clone())), now)
            .map(drop)
    }

    pub(crate) fn forget_closed(&self, kept: Duration, now: Timestamp) -> io::Result<()> {
        self.apply(Event::Expired(kept), now).map(drop)
    }

    pub(crate) fn remove(&self, id: Digest) -> io::Result<()> {
        self.update(id, |case| {
            (case.mail.is_untrusted, case.mail.is_aside) = (true, true);
            case.closed_at = Some(MONDAY);
        })?;
        self.change(id, Change::Evicted, MONDAY)
    }
}
