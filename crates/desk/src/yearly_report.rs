//! The desk's HTTP handler that builds the yearly sheet for the Digital Services Act, and the task
//! that keeps the order book up to date for it.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::desk::Nothing;
use bailiwick_api::request::{RequestSummary, RequestView};
use bailiwick_casework::yearly_report::{WantedYear, YearlyReport};
use bailiwick_client::intake::{find_request, list_requests};
use bailiwick_policy::Order;
use bailiwick_report::yearly::{RequestFacts, YearlySheet};
use bailiwick_service::access::Post;
use bailiwick_service::clock;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Jurisdiction, Quarter, RequestId, Timestamp};
use futures::future::try_join_all;

use super::Desk;
use super::case::Case;
use super::order_book::{PAST_YEARS, add_inbox};

/// The number of requests that are listed at a time.
const PAGE: u32 = 500;
/// The number of requests that are read from the vaults at the same time.
const PARALLEL_READS: usize = 16;
const MAX_SERVICE_CHARS: usize = 200;
const REFRESH_EVERY: Duration = Duration::from_secs(3600);

/// The requests that the vaults have.
#[derive(Default)]
struct Listing {
    summaries: Vec<RequestSummary>,
    /// The requests that the order book lacks, because they were entered elsewhere.
    new: Vec<RequestView>,
}

impl Desk {
    /// Records a request that the desk has entered.
    pub(super) async fn note_in_book(
        &self,
        view: RequestView,
        order: Order,
        arrival: Option<(Digest, Case)>,
    ) -> Result<(), Problem> {
        let book = self.order_book.clone();
        self.in_inbox(move |_| book.note_entry(&view, &order, arrival, clock::now()))
            .await
    }

    /// Adds a jurisdiction's requests to `listing`.
    async fn list_for_book(
        &self,
        place: Jurisdiction,
        listing: &mut Listing,
    ) -> Result<(), Problem> {
        let mut after = None;
        loop {
            let page = list_requests(&self.cluster, place, after, PAGE, false).await?;
            let mut unknown: Vec<RequestId> = page.requests.iter().map(|it| it.id).collect();
            after = unknown.last().copied();
            let book = self.order_book.clone();
            let unknown = self.in_inbox(move |_| {
                let known = book.lock();
                unknown.retain(|id| !known.contains_key(id));
                Ok(unknown)
            });
            for some in unknown.await?.chunks(PARALLEL_READS) {
                let reads: Vec<_> = some
                    .iter()
                    .map(|id| find_request(&self.cluster, place, *id))
                    .collect();
                listing
                    .new
                    .extend(try_join_all(reads).await?.into_iter().flatten());
            }
            listing.summaries.extend(page.requests);
            if !page.more || after.is_none() {
                return Ok(());
            }
        }
    }

    /// Brings the order book up to date from the vaults of `places`, the inbox and the sent replies.
    /// If some vaults fail, it records everything else before it returns their error.
    async fn refresh_book(&self, places: &[Jurisdiction]) -> Result<(), Problem> {
        let mut listing = Listing::default();
        let mut outcome = Ok(());
        for place in places {
            outcome = outcome.and(self.list_for_book(*place, &mut listing).await);
        }
        let book = self.order_book.clone();
        let sent = self.sent.clone();
        let now = clock::now();
        self.in_inbox(move |inbox| {
            book.change(now, |requests| {
                for view in &listing.new {
                    requests
                        .entry(view.id)
                        .or_insert_with(|| RequestFacts::new(view, now));
                }
                for summary in &listing.summaries {
                    let Some(facts) = requests.get_mut(&summary.id) else {
                        continue;
                    };
                    facts.set_state(summary.state, summary.not_after <= now);
                    // A reply that bounces was not sent, and one that is sent again keeps its time.
                    let reply = sent.get((summary.jurisdiction, summary.id));
                    let is_forgotten =
                        (facts.replied_at).is_some_and(|at| at.plus(super::sent::KEPT) <= now);
                    if !is_forgotten {
                        facts.replied_at = reply.map(|(at, _)| facts.replied_at.unwrap_or(at));
                    }
                }
                add_inbox(requests, inbox);
            })
        })
        .await?;
        outcome
    }
}

/// Updates the order book for as long as the desk runs.
pub(super) async fn keep_book(desk: Arc<Desk>) {
    let places: Vec<Jurisdiction> = desk.custodies.keys().copied().collect();
    loop {
        if desk.refresh_book(&places).await.is_err() {
            tracing::info!("the order book is not up to date, and is updated again in an hour");
        }
        tokio::time::sleep(REFRESH_EVERY).await;
    }
}

fn check(wanted: &WantedYear, now: Timestamp) -> Result<(), Problem> {
    let this_year = Quarter::of(now).year();
    let first_year = this_year - PAST_YEARS;
    if !(first_year..=this_year).contains(&wanted.year) {
        let reason = format!("expected a year from {first_year} to {this_year}");
        return Err(Problem::input("year", "range", &reason));
    }
    let service = wanted.service.trim();
    if !(1..=MAX_SERVICE_CHARS).contains(&service.chars().count())
        || service.contains(char::is_control)
    {
        let reason = "expected one line of 1 to 200 characters";
        return Err(Problem::input("service", "length", reason));
    }
    Ok(())
}

/// Returns the sentences that tell the sheet's readers which orders it may lack.
fn reservations(report: &YearlyReport) -> Vec<String> {
    let mut sentences = Vec::new();
    if let Some(day) = &report.complete_since {
        sentences.push(format!("Orders from before {day} may be missing."));
    }
    if !report.left_out.is_empty() {
        let codes: Vec<&str> = report.left_out.iter().map(Jurisdiction::as_str).collect();
        let codes = codes.join(", ");
        sentences.push(format!(
            "Orders for records that are kept in {codes} are not included."
        ));
    }
    if report.waiting > 0 {
        let count = report.waiting;
        sentences.push(format!(
            "Messages that may be further orders, and have not been processed yet: {count}."
        ));
    }
    sentences
}

pub(super) async fn build(
    desk: Call<Desk>,
    _: Nothing,
    wanted: WantedYear,
) -> Result<YearlyReport, Problem> {
    let now = clock::now();
    check(&wanted, now)?;
    let year = wanted.year;
    let year_of = |at: Timestamp| Quarter::of(at).year();
    let places = desk.places(&desk.caller, Post::Clerk)?;
    // A jurisdiction that has left the cluster has its orders only in the book.
    let served = desk.cluster.describe().await?.jurisdictions();
    let (reachable, mut left_out): (Vec<_>, Vec<_>) =
        served.into_iter().partition(|place| places.contains(place));
    desk.refresh_book(&reachable).await?;
    let reach = desk.reach(&desk.caller, Post::Clerk)?;
    let book = desk.order_book.clone();
    let (sheet, left_out) = desk
        .in_inbox(move |_| {
            let requests = book.lock();
            let custodies = requests.values().map(|facts| facts.custody);
            left_out.extend(custodies.filter(|place| !reach.covers(*place)));
            left_out.sort_unstable();
            left_out.dedup();
            let covered = requests
                .values()
                .filter(|facts| !left_out.contains(&facts.custody));
            Ok((YearlySheet::new(year, covered), left_out))
        })
        .await?;
    let (waiting, _) = desk.inbox.measure(|arrival| {
        arrival.is_waiting() && !arrival.notes.preservation && year_of(arrival.received_at) == year
    });
    let began_at = desk.order_book.began_at;
    let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    let mut report = YearlyReport {
        closed: year < year_of(now),
        orders: number(sheet.orders()),
        without_case_type: number(sheet.orders_without_case_type()),
        waiting: number(waiting),
        complete_since: (year <= year_of(began_at)).then(|| began_at.to_string()[..10].to_owned()),
        left_out,
        csv: String::new(),
    };
    report.csv = sheet.csv(wanted.service.trim(), now, &reservations(&report));
    Ok(report)
}
