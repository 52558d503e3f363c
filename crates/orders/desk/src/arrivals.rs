//! The HTTP handlers of the desk's inbox, which keeps an order's files from the moment they arrive.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use bailiwick_api::desk::{
    ArrivalDetail, ArrivalList, ArrivalNotes, ArrivalTime, KeptOrder, NewArrival, Nothing,
    OfArrival, OfArrivalFile, OfOrderFile, OfRequest, OrderFile, RequestDetail,
};
use bailiwick_case::deadline::{due_of, due_since_entry};
use bailiwick_case::{Case, Change, Event, PartChange, Refused, RequestKey};
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::order::{ATTACHMENTS, ORIGINALS_BYTES};
use bailiwick_envelope::sha256;
use bailiwick_policy::Order;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::limits::{ORDER_BYTES, TEXT_BYTES};
use bailiwick_types::{Digest, Jurisdiction, RequestId, Timestamp};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::Desk;
use super::access::{PERSON, out_of_reach};
use super::inbox::{Inbox, not_saved, problem};

/// The maximum number of arrivals that may be waiting to be entered.
const MAX_WAITING_ARRIVALS: usize = 1000;
const HOUR: Duration = Duration::from_hours(1);

pub(super) fn no_such_arrival() -> Problem {
    problem(Refused::NO_ARRIVAL)
}

impl Desk {
    /// Runs `work` on the inbox in a blocking thread, so that disk access does not delay other
    /// calls.
    pub(super) async fn in_inbox<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Inbox) -> io::Result<T> + Send + 'static,
    ) -> Result<T, Problem> {
        let inbox = self.inbox.clone();
        let done = tokio::task::spawn_blocking(move || work(&inbox)).await;
        done.unwrap_or_else(|error| Err(io::Error::other(error)))
            .map_err(not_saved)
    }

    /// Applies an event to the case `id`.
    pub(super) async fn change(&self, id: Digest, change: Change) -> Result<(), Problem> {
        self.in_inbox(move |inbox| inbox.change(id, change, clock::now()))
            .await
    }

    /// Applies an event to a request.
    pub(super) async fn change_part(
        &self,
        request: RequestKey,
        change: PartChange,
    ) -> Result<(), Problem> {
        self.in_inbox(move |inbox| inbox.change_part(request, change))
            .await
    }

    pub(super) fn due(&self, case: &Case) -> Timestamp {
        due_of(case, self.policies.values().map(|file| &file.policy))
    }

    /// Returns the time by which a request's authority must have its answer or refusal.
    pub(super) fn reply_due(&self, detail: &RequestDetail) -> Timestamp {
        let policies = self.policies.values().map(|file| &file.policy);
        let due = due_since_entry(policies, detail);
        self.due_since_arrival(detail.jurisdiction, detail.id, due)
    }

    /// Returns the earlier of a request's deadline and its arrival's deadline. The two can differ
    /// because approvers count from the entry of a request that does not state its arrival.
    pub(super) fn due_since_arrival(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
        due: Timestamp,
    ) -> Timestamp {
        self.inbox
            .of_request(jurisdiction, request)
            .map_or(due, |(_, case, _)| due.min(self.due(&case)))
    }

    /// Returns the contact of the authority that validated a request's order, if the inbox has the
    /// order.
    pub(super) fn validator_contact(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Option<String> {
        let (_, _, entry) = self.inbox.of_request(jurisdiction, request)?;
        let order = Order::parse(&entry.order).ok()?;
        self.contact(order.forum, &order.validator?.authority)
    }

    pub(super) fn detail(&self, id: Digest, case: Case) -> ArrivalDetail {
        let due = self.due(&case).into();
        let mut detail = ArrivalDetail::new(
            id,
            case.title.clone(),
            case.version_received_at().into(),
            due,
            case.files_to_enter(),
        );

        // An entry that was stored without findings has another order for the same typed fields.
        detail.entered_order = case
            .current_entries()
            .next_back()
            .filter(|entry| entry.findings.is_some())
            .map(|entry| sha256(entry.order.as_bytes()));
        detail.sender = case.mail.sole_sender();
        detail.announced_as_urgent = case.mail.is_emergency().then_some(true);
        detail.notes = case.notes;
        detail.assignee = case.assignee;

        detail
    }

    /// Describes an arrival for a list, which omits the typed fields.
    pub(super) fn listed_detail(&self, id: Digest, case: Case) -> ArrivalDetail {
        let mut detail = self.detail(id, case);
        detail.notes.typed.clear();
        detail
    }

    fn find_detail(&self, id: Digest) -> Result<ArrivalDetail, Problem> {
        Ok(self.detail(id, self.inbox.get(id).ok_or_else(no_such_arrival)?))
    }

    async fn file(&self, id: Digest, files: &[Digest], index: u32) -> Result<OrderFile, Problem> {
        let Some(digest) = files.get(index as usize).copied() else {
            return Ok(OrderFile::new(files.len(), None));
        };
        let contents =
            self.in_inbox(move |inbox| Ok(BASE64_STANDARD.encode(inbox.file(id, &digest)?)));
        Ok(OrderFile::new(files.len(), Some(contents.await?)))
    }
}

/// Runs every hour to find the notices that have become due, to close the arrivals on which no work
/// remains, and to delete those that were closed long ago.
pub(super) async fn tidy(desk: Arc<Desk>) {
    loop {
        desk.refresh_notices().await;
        let kept = desk.config.kept_time();
        let tidied = desk.in_inbox(move |inbox| inbox.apply(Event::Expired(kept), clock::now()));
        if tidied.await.is_err() {
            tracing::warn!("the desk cannot delete old arrivals from its inbox");
        }
        tokio::time::sleep(HOUR).await;
    }
}

pub(super) async fn add(
    desk: Call<Desk>,
    _: Nothing,
    new: NewArrival,
) -> Result<ArrivalDetail, Problem> {
    if new.title.len() > TEXT_BYTES {
        return Err(Problem::input("title", "length", "longer than 1,024 bytes"));
    }

    let files = new
        .files
        .iter()
        .map(|file| BASE64_STANDARD.decode(file))
        .collect::<Result<Vec<_>, _>>()
        .map_err(|_| Problem::input("files", "malformed", "not base64"))?;
    let length: usize = files.iter().map(Vec::len).sum();

    if !(1..=ATTACHMENTS).contains(&files.len()) || length > ORIGINALS_BYTES {
        return Err(Problem::input(
            "files",
            "length",
            "1 to 64 files, with at most 32 MiB in all",
        ));
    }

    if desk.inbox.measure(Case::is_waiting).0 >= MAX_WAITING_ARRIVALS {
        let reason = "1,000 arrivals are waiting: enter or close some of them first";
        return Err(Problem::new(
            StatusCode::CONFLICT,
            "files",
            "inbox_full",
            reason,
        ));
    }

    let now = clock::now();
    let received_at = new.received_at.map_or(now, |at| at.0.min(now));
    let finished = desk.case_to_repeat(&files).await;
    let id = desk
        .in_inbox(move |inbox| inbox.add_after(finished, new.title, received_at, &files))
        .await?
        .ok_or_else(|| {
            tracing::warn!("the inbox is full, and refuses new orders: raise inbox_gib");
            problem(Refused::INBOX_FULL)
        })?;
    desk.find_detail(id)
}

pub(super) async fn list(desk: Call<Desk>, _: Nothing) -> Result<ArrivalList, Problem> {
    let mut list = ArrivalList::default();
    for (id, case) in desk.inbox.select(Case::is_waiting) {
        list.arrivals.push(desk.listed_detail(id, case));
    }
    list.arrivals.sort_by_key(|detail| detail.due);
    Ok(list)
}

pub(super) async fn read(desk: Call<Desk>, asked: OfArrival) -> Result<ArrivalDetail, Problem> {
    desk.find_detail(asked.arrival)
}

pub(super) async fn note(
    desk: Call<Desk>,
    asked: OfArrival,
    notes: ArrivalNotes,
) -> Result<ArrivalDetail, Problem> {
    let length: usize = notes
        .typed
        .iter()
        .map(|field| field.name.len() + field.value.len() + 1)
        .sum();
    if length > ORDER_BYTES {
        return Err(Problem::input("typed", "length", "more than 128 KiB"));
    }
    desk.change(asked.arrival, Change::Typed(notes)).await?;
    desk.find_detail(asked.arrival)
}

/// Corrects the time of an arrival. That is no longer possible once a request has been entered,
/// because the approvers have then received the time.
pub(super) async fn correct_time(
    desk: Call<Desk>,
    asked: OfArrival,
    time: ArrivalTime,
) -> Result<ArrivalDetail, Problem> {
    desk.change(asked.arrival, Change::Dated(time.received_at.0))
        .await?;
    desk.find_detail(asked.arrival)
}

pub(super) async fn close(
    desk: Call<Desk>,
    asked: OfArrival,
    _: Nothing,
) -> Result<Nothing, Problem> {
    let case = desk.inbox.get(asked.arrival).ok_or_else(no_such_arrival)?;
    let reach = desk.reach(&desk.caller, Post::Clerk)?;
    let is_foreign = |jurisdiction| !reach.covers(jurisdiction);
    if (case.mail.versions.is_reopened
        && case
            .entries
            .iter()
            .any(|entry| is_foreign(entry.jurisdiction)))
        || case.planned().any(|step| is_foreign(step.jurisdiction))
    {
        return Err(out_of_reach());
    }

    desk.change(asked.arrival, Change::Closed(desk.caller.id.clone()))
        .await?;
    tracing::info!(by = %desk.caller.id, "an arrival was closed without a request");
    Ok(Nothing {})
}

pub(super) async fn file(desk: Call<Desk>, asked: OfArrivalFile) -> Result<OrderFile, Problem> {
    let case = desk.inbox.get(asked.arrival).ok_or_else(no_such_arrival)?;
    desk.file(asked.arrival, &case.files_to_enter(), asked.file)
        .await
}

pub(super) async fn order(desk: Call<Desk>, asked: OfRequest) -> Result<KeptOrder, Problem> {
    desk.check_order_reader(&desk.caller, asked.jurisdiction, asked.request)
        .await?;
    let (id, case, entry) = desk
        .inbox
        .of_request(asked.jurisdiction, asked.request)
        .ok_or_else(no_such_arrival)?;
    let mut kept = KeptOrder::new(entry.order, id);
    if desk.caller.role != PERSON && !case.searches.is_empty() {
        let json = serde_json::to_string(&case.searches).expect("a result's keys are text");
        kept.searches = Some(json);
    }
    kept.has_unread_mail = Some(desk.inbox.look(|cases| cases.is_held_by_mail(id)));
    kept.findings = entry.findings;
    kept.restored_from = desk
        .inbox
        .look(|cases| cases.unchecked_since(id))
        .map(Into::into);
    Ok(kept)
}

pub(super) async fn order_file(desk: Call<Desk>, asked: OfOrderFile) -> Result<OrderFile, Problem> {
    desk.check_order_reader(&desk.caller, asked.jurisdiction, asked.request)
        .await?;
    let (id, _, entry) = desk
        .inbox
        .of_request(asked.jurisdiction, asked.request)
        .ok_or_else(no_such_arrival)?;
    desk.file(id, &entry.files, asked.file).await
}
