//! The desk's HTTP handlers that search all cases, read several requests at once, and read the
//! history of one. They show no order, and leave out the jurisdictions that the caller may not see.

use bailiwick_api::cases::{
    CaseEvent, CaseHistory, CaseList, CaseSearch, REQUESTS_AT_ONCE, ReadRequests, WantedRequests,
};
use bailiwick_api::desk::{ArrivalDetail, Nothing, OfRequest, RequestDetail};
use bailiwick_case::Case;
use bailiwick_casework::review::cases::Search;
use bailiwick_casework::review::history::{self, Signers};
use bailiwick_casework::review::views;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::access::Post;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Jurisdiction};
use futures::future::join_all;

use super::Desk;

/// The maximum number of waiting arrivals, and of closed ones, that a search returns.
const MAX_ARRIVALS: usize = 50;
/// The number of requests that are read from the vaults at the same time.
const PARALLEL_READS: usize = 50;

impl Desk {
    /// Adds the facts that only the desk knows to a request: its deadline since the order arrived,
    /// whether its reply has been sent, and an extension of its secrecy.
    pub(super) fn add_own_facts(&self, detail: &mut RequestDetail) {
        self.add_reply_facts(detail);
        self.add_extension(detail);
    }

    /// Adds only the deadline, and whether the reply has been sent. This needs no search of the
    /// inbox.
    pub(super) fn add_reply_facts(&self, detail: &mut RequestDetail) {
        let jurisdiction = detail.jurisdiction;
        let request = detail.id;
        let due = self.reply_due(detail).into();
        detail.reply_due = Some(due);
        if let Some(case) = &mut detail.case {
            case.due = case.due.map(|_| due);
        }
        detail.unsent = if self.inbox.is_due((jurisdiction, request)) {
            Some(true)
        } else {
            self.inbox.sent((jurisdiction, request)).map(|_| false)
        };
    }

    /// Returns the newest arrivals without a request whose number, title, or typed reference or
    /// authority matches a search.
    fn arrivals_found(&self, search: &Search, words: &str, is_waiting: bool) -> Vec<ArrivalDetail> {
        let matches_search = |id: Digest, case: &Case| {
            let typed = case
                .notes
                .typed
                .iter()
                .filter(|field| matches!(field.name.as_str(), "reference" | "authority"));
            let text = typed.fold(case.title.clone(), |text, field| text + &field.value);
            search.finds(&text) || id.short().eq_ignore_ascii_case(words.trim())
        };

        let mut found = self.inbox.collect(|id, case| {
            let is_wanted = case.entries.is_empty()
                && !case.is_unsorted()
                && case.is_waiting() == is_waiting
                && matches_search(id, case);
            is_wanted.then(|| (id, case.clone()))
        });
        found.sort_by_key(|(_, case)| std::cmp::Reverse(case.received_at));

        found
            .into_iter()
            .take(MAX_ARRIVALS)
            .map(|(id, case)| self.listed_detail(id, case))
            .collect()
    }
}

pub(super) async fn search(desk: Call<Desk>, asked: CaseSearch) -> Result<CaseList, Problem> {
    let words = asked.q.clone().unwrap_or_default();
    let search = Search::new(&desk.resolve_case_number(asked))?;
    let as_clerk = desk.reach(&desk.caller, Post::Clerk)?;
    let mut jurisdictions: Vec<Jurisdiction> = desk.cluster.describe().await?.jurisdictions();
    jurisdictions.retain(|jurisdiction| {
        as_clerk.covers(*jurisdiction) && desk.custodies.contains_key(jurisdiction)
    });

    let register = desk.register.get();
    let mut list = search
        .run(&desk.cluster, &jurisdictions, register.titles())
        .await;
    for detail in &mut list.requests {
        desk.add_own_facts(detail);
    }

    list.parts = desk.order_parts(&as_clerk, &list.requests);
    list.arrivals = desk.arrivals_of(&as_clerk, &list.requests);
    list.waiting_arrivals = desk.arrivals_found(&search, &words, true);
    list.closed_arrivals = desk.arrivals_found(&search, &words, false);
    Ok(list)
}

pub(super) async fn read_several(
    desk: Call<Desk>,
    _: Nothing,
    wanted: WantedRequests,
) -> Result<ReadRequests, Problem> {
    let mut wanted = wanted.requests;
    if wanted.len() > REQUESTS_AT_ONCE {
        return Err(Problem::input("requests", "length", "more than 400"));
    }

    let as_clerk = desk.reach(&desk.caller, Post::Clerk)?;
    let on_panel = desk.reach(&desk.caller, Post::Panel)?;
    let served = desk.cluster.describe().await?.jurisdictions();
    wanted.retain(|asked| {
        let jurisdiction = asked.jurisdiction;
        served.contains(&jurisdiction)
            && (as_clerk.covers(jurisdiction) || on_panel.covers(jurisdiction))
    });

    let mut read = ReadRequests::default();
    for batch in wanted.chunks(PARALLEL_READS) {
        let reads: Vec<_> = batch
            .iter()
            .map(|asked| read_request(&desk.cluster, asked.jurisdiction, asked.request))
            .collect();
        for view in join_all(reads).await.into_iter().flatten() {
            let mut detail = views::unsignable(&view);
            desk.add_own_facts(&mut detail);
            read.requests.push(detail);
        }
    }

    read.parts = desk.order_parts(&as_clerk, &read.requests);
    read.arrivals = desk.arrivals_of(&as_clerk, &read.requests);
    read.assigned = desk.assigned_requests(&read.requests);
    Ok(read)
}

pub(super) async fn read_history(
    desk: Call<Desk>,
    asked: OfRequest,
) -> Result<CaseHistory, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let signers = desk
        .trust
        .jurisdiction(jurisdiction)
        .map(|trust| Signers::new(&trust.roster, &trust.panel))
        .unwrap_or_default();
    let logged = history::events(&desk.cluster, asked, &signers).await?;

    let arrived = desk
        .inbox
        .of_request(jurisdiction, asked.request)
        .map(|(_, case, _)| CaseEvent::new(case.received_at, "arrived", None));
    let sent = desk
        .inbox
        .sent((jurisdiction, asked.request))
        .map(|(at, by)| CaseEvent::new(at, "sent", Some(by)));

    let typed = desk
        .inbox
        .part((jurisdiction, asked.request))
        .typed_by
        .zip(logged.first())
        .map(|(program, entry)| CaseEvent::new(entry.at.0, "typed", Some(program)));

    let mut history = CaseHistory::default();
    history.events = arrived
        .into_iter()
        .chain(typed)
        .chain(logged)
        .chain(sent)
        .collect();
    history.events.sort_by_key(|event| event.at);

    Ok(history)
}
