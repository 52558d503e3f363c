//! The list of retractions of wrong records, the page on which reviewers decide about one, and the
//! page on which a clerk tells an authority that an answer may be wrong.

use axum::extract::Query;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{
    LetterText, Nothing, OfRequest, OfRetraction, Pending, RetractionCase, RetractionProtection,
};
use bailiwick_envelope::hold::{HoldAction, SignedHoldDecision};
use bailiwick_envelope::retraction::RETRACTION_DELAY;
use bailiwick_types::{Name, Timestamp};

use super::holds::ActionForm;
use super::sheet::{Button, Form, NO_HINT, Part, Row, Sheet, link};
use super::signing::{self, BannerQuery, SignableItem, decode_canonical};
use crate::page_error::PageError;
use crate::pages::case::facts::{Fact, fact, instant};
use crate::visit::{Fields, PathParameters, Visit};
use crate::words::desk::tables;
use crate::words::office::{forms, holds, retractions as w};
use crate::words::{Text, cases};
use crate::{Serves, moments};

pub(super) fn path(case: &RetractionCase) -> String {
    format!("/retractions/{}/{}", case.jurisdiction, case.id)
}

/// Returns the name of a retraction's state, and the text that explains it.
fn state(case: &RetractionCase) -> [Text; 2] {
    match case.state.as_str() {
        "waiting" => [w::WAITING, w::WAITING_MEANS],
        "in-effect" => [w::IN_EFFECT, w::IN_EFFECT_MEANS],
        "final" => [w::FINAL, w::FINAL_MEANS],
        _ => [w::ENDED, w::ENDED_MEANS],
    }
}

/// Returns the name of a decision, and the text that explains its effect.
fn describe(offer: &SignedHoldDecision) -> [Text; 2] {
    match offer.statement.action {
        HoldAction::Place => [w::AGREE, w::AGREE_EFFECT],
        HoldAction::Refuse => [w::REFUSE, w::REFUSE_EFFECT],
        HoldAction::Extend | HoldAction::Release => [w::UNDO, w::UNDO_EFFECT],
    }
}

fn offers(case: &RetractionCase) -> Result<Vec<SignedHoldDecision>, PageError> {
    case.offers
        .iter()
        .map(|offer| decode_canonical(offer))
        .collect()
}

/// Returns whether a retraction waits for a decision that the signed-in reviewer can give.
fn is_awaited(case: &RetractionCase) -> bool {
    let is_missing = |offer: &SignedHoldDecision| match offer.statement.action {
        HoldAction::Place => true,
        HoldAction::Release => !case.opposed_by.is_empty(),
        HoldAction::Refuse | HoldAction::Extend => false,
    };
    offers(case).is_ok_and(|offers| offers.iter().any(is_missing))
}

/// Returns what the start page says about a retraction, if it lists it. Every reviewer sees a
/// recent one, so that two of them cannot have records deleted unnoticed.
pub(super) fn task(serves: Serves, case: &RetractionCase) -> Option<Text> {
    if is_awaited(case) {
        Some(w::TO_DECIDE)
    } else if serves == Serves::Desk || !case.is_recent {
        None
    } else if case.changed_at.is_some() {
        Some(w::TO_NOTICE)
    } else {
        Some(w::TO_NOTICE_WAITING)
    }
}

/// Says from when the tasks that a retraction has caused are complete, unless they all are.
fn incompleteness(visit: &Visit, case: &RetractionCase) -> Option<String> {
    let first_minute = case.corrections_complete_from?.0.minute().end();
    let from = moments::at(visit.language, first_minute);
    Some(w::complete_from(
        visit.language,
        case.jurisdiction.as_str(),
        &from,
    ))
}

/// Works like [`incompleteness`] for the to-do list, which says so for seven days after the
/// retraction's last change, or after a later restore.
pub(super) fn recent_incompleteness(
    visit: &Visit,
    case: &RetractionCase,
    now: Timestamp,
) -> Option<String> {
    let since = case.changed_at?.0.max(case.corrections_complete_from?.0);
    if since.plus(RETRACTION_DELAY) <= now {
        return None;
    }
    incompleteness(visit, case)
}

/// `GET /retractions`: lists the retractions.
pub(super) async fn list(visit: Visit) -> Result<Response, PageError> {
    let pending: Pending = visit.get("/v1/pending").await?;
    let mut sheet = Sheet::below(&visit, w::RETRACTIONS, "/holds");
    sheet.text(visit.say(w::INTRO));
    if !pending.missing.is_empty() {
        sheet.note(visit.say(cases::NO_REMINDERS));
    }

    let row = |case: &RetractionCase| Row {
        first: link(&visit, &path(case), case.reason.clone()),
        values: vec![
            case.jurisdiction.as_str().into(),
            visit.say(state(case)[0]).into(),
            instant(visit.language, case.entered_at.0),
        ],
    };

    let rows: Vec<Row> = pending.retractions.iter().rev().map(row).collect();
    if !rows.is_empty() {
        let columns = [
            w::REASON,
            forms::JURISDICTION,
            holds::STATE,
            holds::RECEIVED,
        ];
        sheet.table(&visit, &columns, rows);
    }

    Ok(sheet.show())
}

async fn read(visit: &Visit, retraction_ref: &OfRetraction) -> Result<RetractionCase, PageError> {
    let route = format!(
        "/v1/retractions/{}/{}",
        retraction_ref.jurisdiction, retraction_ref.retraction
    );
    let case: RetractionCase = visit.get(&route).await?;
    if case.id != retraction_ref.retraction {
        return Err(PageError::NotFound);
    }
    Ok(case)
}

/// Formats a number of records or endings.
fn amount(visit: &Visit, number: Option<u32>, is_limit: bool) -> String {
    match number {
        None => visit.say(w::NOT_KNOWN).to_owned(),
        Some(number) if is_limit => w::at_most(visit.language, &number.to_string()),
        Some(number) => number.to_string(),
    }
}

/// Tells a reviewer whether a hold or an open request covers any of the records.
fn add_protection(sheet: &mut Sheet, visit: &Visit, protection: RetractionProtection) {
    let mut is_unprotected = true;
    for (applies, text) in [
        (protection.by_hold, w::BY_HOLD),
        (protection.by_request, w::BY_REQUEST),
        (protection.is_incomplete, w::UNCHECKED),
    ] {
        if applies {
            sheet.note(visit.say(text));
            is_unprotected = false;
        }
    }

    if is_unprotected {
        sheet.text(visit.say(w::UNPROTECTED));
    }
}

/// Adds all that is known about a retraction.
fn add_details(sheet: &mut Sheet, visit: &Visit, case: &RetractionCase) {
    if let Some(protection) = case.protection {
        add_protection(sheet, visit, protection);
    }
    if let Some(note) = incompleteness(visit, case) {
        sheet.note(note);
    }
    sheet.add(Part::Facts(facts(visit, case)));
}

fn facts(visit: &Visit, case: &RetractionCase) -> Vec<Fact> {
    let language = visit.language;
    let kinds: Vec<&str> = case
        .kinds
        .iter()
        .map(|kind| tables::kind(language, *kind))
        .collect();

    // A count that stopped early would make a large retraction look small.
    let records = if case.has_more {
        None
    } else {
        Some(case.records)
    };
    let accounts = match case.accounts {
        0 => visit.say(w::ALL_ACCOUNTS).to_owned(),
        count => count.to_string(),
    };

    let mut facts = vec![
        fact(visit.say(w::REASON), case.reason.as_str()),
        fact(visit.say(forms::JURISDICTION), case.jurisdiction.as_str()),
        fact(
            visit.say(w::RECORDS),
            amount(visit, records, case.is_records_limit),
        ),
        fact(
            visit.say(w::ENDINGS),
            amount(visit, case.endings, case.is_endings_limit),
        ),
        fact(visit.say(w::ACCOUNTS), accounts),
        fact(
            tables::field(language, "scope.kinds").unwrap_or_default(),
            kinds.join(", "),
        ),
    ];

    for (name, moment) in [
        (w::STORED_FROM, Some(case.stored_from)),
        (w::STORED_UNTIL, Some(case.stored_until)),
        (w::DATED_FROM, case.dated_from),
        (w::DATED_BEFORE, case.dated_before),
    ] {
        facts.extend(moment.map(|at| fact(visit.say(name), instant(language, at.0))));
    }

    for (name, people) in [
        (holds::ENTERED_BY, std::slice::from_ref(&case.entered_by)),
        (w::AGREED_BY, &case.agreed_by[..]),
        (w::OPPOSED_BY, &case.opposed_by[..]),
    ] {
        let names: Vec<&str> = people.iter().map(Name::as_str).collect();
        if !names.is_empty() {
            facts.push(fact(visit.say(name), names.join(", ")));
        }
    }

    facts
}

/// `GET /retractions/{jurisdiction}/{retraction}`: shows a retraction.
pub(super) async fn show(
    visit: Visit,
    PathParameters(retraction_ref): PathParameters<OfRetraction>,
    Query(done): Query<BannerQuery>,
) -> Result<Response, PageError> {
    let case = read(&visit, &retraction_ref).await?;
    let mut sheet = Sheet::below(&visit, w::RETRACTION, "/retractions");
    sheet.banner = done.banner(&visit);

    let [name, meaning] = state(&case).map(|text| visit.say(text));
    let colour = if case.state == "waiting" { "open" } else { "" };
    sheet.add(Part::State {
        colour,
        name,
        meaning,
    });
    add_details(&mut sheet, &visit, &case);

    let button = |offer: &SignedHoldDecision| Button {
        text: visit.say(describe(offer)[0]),
        colour: if offer.statement.action == HoldAction::Place {
            "yes"
        } else {
            "no"
        },
        value: offer.statement.action.as_str(),
    };

    let buttons: Vec<Button> = offers(&case)?.iter().map(button).collect();
    if !buttons.is_empty() {
        sheet.subheading(visit.say(holds::YOUR_DECISION));
        let action = format!("{}/review", path(&case));
        sheet.add(Part::Form(Form {
            buttons,
            ..Form::new(&visit, &action, Vec::new(), NO_HINT)
        }));
    }

    Ok(sheet.show())
}

/// `POST /retractions/{jurisdiction}/{retraction}/review`: describes a decision, and asks for the
/// signature.
pub(super) async fn review(
    visit: Visit,
    PathParameters(retraction_ref): PathParameters<OfRetraction>,
    Fields(chosen): Fields<ActionForm>,
) -> Result<Response, PageError> {
    let case = read(&visit, &retraction_ref).await?;
    let offer = offers(&case)?
        .into_iter()
        .find(|offer| {
            offer.statement.root == case.id && offer.statement.action.as_str() == chosen.action
        })
        .ok_or(PageError::Expired)?;
    let [name, effect] = describe(&offer);
    let mut sheet = Sheet::below(&visit, name, &visit.path);
    sheet.text(visit.say(effect));
    add_details(&mut sheet, &visit, &case);
    let unsigned = SignableItem::Retraction(case.jurisdiction, offer);
    Ok(signing::ask(&visit, sheet, unsigned))
}

/// `GET /corrections/{jurisdiction}/{request}`: shows the letter which says that an answer may be
/// wrong.
pub(super) async fn show_correction(
    visit: Visit,
    PathParameters(request_ref): PathParameters<OfRequest>,
) -> Result<Response, PageError> {
    let route = format!(
        "/v1/corrections/{}/{}",
        request_ref.jurisdiction, request_ref.request
    );
    let letter: LetterText = visit.get(&route).await?;
    let mut sheet = Sheet::below(&visit, w::TO_CORRECT, "/");
    sheet.note(visit.say(w::CORRECTION_HINT));
    for line in letter.text.lines().filter(|line| !line.trim().is_empty()) {
        sheet.text(line);
    }
    let action = format!(
        "/corrections/{}/{}/sent",
        request_ref.jurisdiction, request_ref.request
    );
    sheet.add(Part::Form(Form::new(
        &visit,
        &action,
        Vec::new(),
        w::MARK_SENT,
    )));
    Ok(sheet.show())
}

/// `POST /corrections/{jurisdiction}/{request}/sent`: records that the letter was sent.
pub(super) async fn mark_corrected(
    visit: Visit,
    PathParameters(request_ref): PathParameters<OfRequest>,
) -> Result<Response, PageError> {
    let route = format!(
        "/v1/corrections/{}/{}/sent",
        request_ref.jurisdiction, request_ref.request
    );
    let _: Nothing = visit.post(&route, &Nothing {}).await?;
    Ok(Redirect::to(&visit.console.address("/")).into_response())
}
