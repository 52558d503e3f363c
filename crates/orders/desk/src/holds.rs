//! The desk's HTTP handlers for holds, which protect records from deletion for an authority or a
//! moderation case. Reviewers sign their decisions on their own devices, and the desk forwards
//! them.

use std::time::Duration;

use axum::http::StatusCode;
use bailiwick_api::Refusal;
use bailiwick_api::desk::{
    HoldCase, HoldCases, HoldDetail, HoldLink, HoldList, HoldPart, Nothing, OfHold, PlaceHold,
};
use bailiwick_api::desk::{OfJurisdiction, SignedObject};
use bailiwick_api::hold::{DecideHold, HoldStep, HoldView};
use bailiwick_case::PartChange;
use bailiwick_casework::further_parts::OrderPart;
use bailiwick_casework::holds::NewHold;
use bailiwick_casework::holds::cases::{self, Listing, detail as hold};
use bailiwick_casework::holds::found::HoldFound;
use bailiwick_casework::review::views;
use bailiwick_client::intake::find_requests;
use bailiwick_client::normalise::may_be_phone;
use bailiwick_client::normalise::target::may_be_address;
use bailiwick_client::{CallFailure, calls, holds};
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::{HoldDecision, HoldOrder};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_policy::{ErrorCause, Law};
use bailiwick_service::http::{Call, Problem, canonical, check_signature, signed};
use bailiwick_types::account::{has_mark, number_or_address};
use bailiwick_types::limits::{ACCOUNT_BYTES, SCOPE_LINES};
use bailiwick_types::{
    Category, Identity, Jurisdiction, RejectionCode, SubjectPseudonym, Timestamp,
};

use super::Desk;
use super::doubtful_accounts::not_an_account;
use super::entry_reply::read_order;
use super::found::own_files;
use super::orders::salts;

const HOUR: Duration = Duration::from_hours(1);
/// The range of a hold's duration in days. No policy may allow more.
const DAYS: std::ops::RangeInclusive<u32> = 1..=366;

pub(super) async fn list(desk: Call<Desk>, part: HoldPart) -> Result<HoldList, Problem> {
    desk.home_shard(part.jurisdiction).await?;
    let page = holds::read_hold_page(&desk.cluster, part.jurisdiction, part.after).await?;
    Ok(HoldList {
        holds: page.holds.iter().map(hold).collect(),
        more: page.more,
    })
}

pub(super) async fn read(desk: Call<Desk>, asked: OfHold) -> Result<HoldDetail, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let found = holds::read_hold(&desk.cluster, asked.jurisdiction, asked.hold).await?;
    let missing = || Problem::missing("hold", "no hold has this id");
    found.as_ref().map(hold).ok_or_else(missing)
}

pub(super) async fn list_cases(desk: Call<Desk>, _: Nothing) -> Result<HoldCases, Problem> {
    let jurisdictions = desk.jurisdictions_for(&desk.caller, Post::Clerk)?;
    Ok(cases::list(&desk.cluster, &jurisdictions, Listing::All, cases::case).await)
}

pub(super) async fn read_case(desk: Call<Desk>, asked: OfHold) -> Result<HoldCase, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let view = cases::read(&desk.cluster, jurisdiction, asked.hold).await?;
    let subjects = view.order.scope.iter().map(|line| line.subject).collect();
    let found = find_requests(&desk.cluster, jurisdiction, subjects, None).await?;
    let mut case = cases::case(&view);
    case.requests = found.requests.into_iter().map(views::elsewhere).collect();
    Ok(case)
}

pub(super) async fn link(
    desk: Call<Desk>,
    asked: OfHold,
    body: HoldLink,
) -> Result<HoldDetail, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let step = HoldStep::Link {
        hold: asked.hold,
        request: body.request,
    };
    Ok(hold(
        &holds::hold(&desk.cluster, asked.jurisdiction, step).await?,
    ))
}

pub(super) async fn cancel(
    desk: Call<Desk>,
    asked: OfHold,
    _: Nothing,
) -> Result<HoldDetail, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let step = HoldStep::Cancel { hold: asked.hold };
    Ok(hold(
        &holds::hold(&desk.cluster, asked.jurisdiction, step).await?,
    ))
}

fn origin(ask: &PlaceHold) -> Result<HoldOrigin, Problem> {
    match (&ask.ticket, &ask.case) {
        (Some(ticket), None) => {
            let ticket = canonical("ticket", ticket)?;
            Ok(HoldOrigin::Authority(Box::new(ticket)))
        }
        (None, Some(case)) => Ok(HoldOrigin::Moderation(case.clone())),
        _ => {
            let reason = "a ticket or a case, and not both";
            Err(Problem::input("ticket, case", "incomplete", reason))
        }
    }
}

fn check_subjects(ask: &PlaceHold, people_found: usize) -> Result<(), Problem> {
    let is_account = |subject: &String| (1..=ACCOUNT_BYTES).contains(&subject.len());
    if !(1..=SCOPE_LINES).contains(&(ask.subjects.len() + people_found))
        || !ask.subjects.iter().all(is_account)
    {
        let reason = "1 to 256 accounts of 1 to 128 bytes";
        return Err(Problem::input("subjects", "length", reason).because(ErrorCause::AccountCount));
    }
    if DAYS.contains(&ask.days) {
        Ok(())
    } else {
        Err(Problem::input("days", "range", "outside 1 to 366"))
    }
}

impl Desk {
    /// Refuses a subject that looks like a phone number, an IP address or an order's `account(ID)`,
    /// and has no records as an account in any of the caller's jurisdictions, because a hold on it
    /// would preserve nothing.
    async fn check_accounts(
        &self,
        caller: &Identity,
        jurisdiction: Jurisdiction,
        ask: &PlaceHold,
    ) -> Result<(), Problem> {
        let is_doubtful = |subject: &&String| {
            may_be_phone(subject)
                || may_be_address(subject)
                || number_or_address(subject).is_some()
                || has_mark(subject)
        };
        let doubtful: Vec<&String> = ask.subjects.iter().filter(is_doubtful).collect();
        let case = ask.case.as_ref().unwrap_or(&ask.basis);
        if self
            .all_have_records(caller, jurisdiction, &doubtful, case)
            .await?
        {
            return Ok(());
        }

        if ask.subjects.iter().any(|subject| has_mark(subject)) {
            let reason = "only orders use the mark account(ID): give the id alone, or set \
                          accounts_as_written if this really is the id";
            return Err(Problem::input("subjects", "ambiguous", reason));
        }

        let named = ask
            .subjects
            .iter()
            .find_map(|subject| number_or_address(subject));
        let kind = match named {
            Some((kind, _)) => kind,
            None if doubtful.iter().any(|subject| may_be_address(subject)) => Category::Ip,
            None => Category::Phone,
        };
        Err(not_an_account("subjects", kind))
    }

    /// Builds a hold's order. Its time is rounded down to the hour, so repeating the call within
    /// that hour gives the same hold. The hold also covers records from the rest of that hour.
    fn hold_order(
        &self,
        caller: &Identity,
        jurisdiction: Jurisdiction,
        ask: &PlaceHold,
        origin: &HoldOrigin,
        people: &[SubjectPseudonym],
    ) -> Result<HoldOrder, Problem> {
        let custody = self.custody(jurisdiction)?;
        let hour = HOUR.as_secs();
        let placed_at = Timestamp::from_seconds(clock::now().seconds() / hour * hour);
        let hold = NewHold {
            accounts: &ask.subjects,
            kinds: ask.kinds.as_deref().unwrap_or_default(),
            from: Timestamp(0),
            to: placed_at.plus(HOUR),
            origin,
            service: &self.config.name,
            basis: &ask.basis,
            entered_by: &caller.id,
            placed_at,
            days: ask.days,
        };

        // Whether the subjects were checked makes no difference to the hold.
        let terms = PlaceHold {
            accounts_as_written: None,
            ..ask.clone()
        };

        Ok(hold.order_with(
            jurisdiction,
            &custody.pseudonyms,
            people,
            salts(custody, caller, &terms)?[0],
        ))
    }
}

pub(super) async fn place(
    desk: Call<Desk>,
    asked: OfJurisdiction,
    ask: PlaceHold,
) -> Result<HoldDetail, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    place_with(&desk, asked.jurisdiction, ask, &[]).await
}

/// Places a hold that also covers everybody whom the searches found.
pub(super) async fn place_found(
    desk: Call<Desk>,
    asked: OfJurisdiction,
    ask: HoldFound,
) -> Result<HoldDetail, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let (order, _) = read_order(&ask.searches.package)?;
    let key = &desk.custody(jurisdiction)?.pseudonyms;
    let searches = own_files(&desk.found_files(&ask.searches.found)?, jurisdiction)?;

    let mut people = Vec::new();
    for file in &searches {
        for (_, result) in file.people_of(&order, key)? {
            let candidates = result.people.iter().chain(&result.rivals);
            people.extend(candidates.map(|person| person.subject));
        }
    }

    let placed = place_with(&desk, jurisdiction, ask.hold, &people).await?;

    // The hold has answered the request, so its searches need no letter of their own.
    for search in searches {
        desk.change_part((jurisdiction, search.request), PartChange::Settled)
            .await?;
    }

    Ok(placed)
}

async fn place_with(
    desk: &Call<Desk>,
    jurisdiction: Jurisdiction,
    ask: PlaceHold,
    people: &[SubjectPseudonym],
) -> Result<HoldDetail, Problem> {
    check_subjects(&ask, people.len())?;
    if ask.accounts_as_written != Some(true) {
        desk.check_accounts(&desk.caller, jurisdiction, &ask)
            .await?;
    }

    let origin = origin(&ask)?;
    let is_unsigned =
        matches!(&origin, HoldOrigin::Authority(ticket) if ticket.signature.is_none());
    let law = desk
        .policies
        .get(&jurisdiction)
        .and_then(|file| file.policy.law());
    if is_unsigned && !law.is_some_and(Law::accepts_call_backs) {
        let reason = "no officer signed it, and no instrument of the policy has accepts_call_backs";
        return Err(Problem::input("ticket", "authenticity", reason).because(ErrorCause::Unsigned));
    }

    let order = desk.hold_order(&desk.caller, jurisdiction, &ask, &origin, people)?;
    if order.scope.len() > SCOPE_LINES {
        let reason = "more than 256 accounts, if a UUID counts once for each letter case and an account once for each pseudonym key: place the hold in parts";
        return Err(Problem::input("subjects", "length", reason).because(ErrorCause::AccountCount));
    }

    // Check that a vault will be able to decode the hold, so that a failure is reported as the
    // caller's input error.
    let wrong = |error: bailiwick_envelope::DecodeError| {
        Problem::input("hold", "malformed", &error.to_string())
    };
    HoldOrder::from_bytes(&order.to_bytes()).map_err(wrong)?;
    HoldOrigin::from_bytes(&origin.to_bytes()).map_err(wrong)?;

    let step = HoldStep::Place {
        order: Box::new(order.clone()),
        origin: origin.clone(),
    };
    let placed = holds::hold(&desk.cluster, jurisdiction, step).await;
    let is_replayed = matches!(
        &placed,
        Err(CallFailure::Refused(Refusal::Rejected { code, .. })) if *code == RejectionCode::HoldReplayed
    );

    if is_replayed {
        let known = holds::read_holds(&desk.cluster, jurisdiction).await?;
        if !known
            .iter()
            .any(|hold| preserves(hold, &origin, &order.scope))
        {
            // The console places the corrected hold next, under another digest.
            desk.note_hold(&origin).await?;
            let reason =
                "the order has a hold already, which has ended or covers other accounts or kinds";
            let code = RejectionCode::HoldReplayed;
            return Err(Problem::new(
                StatusCode::CONFLICT,
                "subjects",
                code.as_str(),
                reason,
            ));
        }
    }

    let placed = placed?;
    desk.note_hold(&origin).await?;
    desk.list_hold(&placed).await?;

    let detail = hold(&placed);
    desk.count_order_once(OrderPart::Hold(Box::new(placed)), None)
        .await;
    Ok(detail)
}

/// Returns whether `earlier` is an open hold for the same order, with every subject and kind of
/// `scope`.
fn preserves(earlier: &HoldView, origin: &HoldOrigin, scope: &[ScopeLine]) -> bool {
    let is_same_order = matches!(
        (&earlier.origin, origin),
        (HoldOrigin::Authority(first), HoldOrigin::Authority(second)) if first.order == second.order
    );
    let is_open = earlier.phase == PreservationPhase::Received || earlier.phase.holds();
    let is_covered = |line: &ScopeLine| {
        earlier.order.scope.iter().any(|held| {
            held.subject == line.subject
                && line
                    .categories
                    .iter()
                    .all(|kind| held.categories.contains(kind))
        })
    };
    is_same_order && is_open && scope.iter().all(is_covered)
}

pub(super) async fn decide(
    desk: Call<Desk>,
    asked: OfHold,
    body: SignedObject,
) -> Result<HoldDetail, Problem> {
    let decision: HoldDecision = signed(&body)?;
    let is_same = decision.statement.hold == asked.hold;
    check_signature(is_same, "signed.hold", decision.verify())?;
    let shard = desk.home_shard(asked.jurisdiction).await?;

    let known = holds::read_hold(&desk.cluster, asked.jurisdiction, asked.hold)
        .await?
        .ok_or_else(|| Problem::missing("hold", "no hold has this id"))?;
    let entered_by = &known.order.entered_by;
    desk.refuse_own_decision(asked.jurisdiction, &decision.reviewer, entered_by)?;

    let message = DecideHold { shard, decision };
    let decided = desk.cluster.send(shard, calls::DECIDE_HOLD, &message);
    Ok(hold(&decided.await?))
}
