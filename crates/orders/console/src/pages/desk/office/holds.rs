//! The list of holds and the page of one hold. Reviewers agree to a hold, refuse, extend or release
//! it there. Clerks cancel it, or link it to the production order that follows.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use axum::extract::Query;
use axum::response::Response;
use bailiwick_api::desk::{HoldCase, HoldCases, HoldDetail, HoldLink, Nothing, OfHold};
use bailiwick_daemon::clock;
use bailiwick_envelope::hold::{HoldAction, HoldOrder, SignedHoldDecision};
use bailiwick_types::{Jurisdiction, RequestId, Timestamp};
use serde::Deserialize;

use super::reminders::ends_soon;
use super::sheet::{Button, Form, FormInput, Link, NO_HINT, Part, Row, Sheet, link};
use super::signing::{self, BannerQuery, SignableItem, decode_canonical, redirect_with_banner};
use crate::Serves;
use crate::page_error::PageError;
use crate::pages::case::facts::{Fact, fact, instant};
use crate::pages::desk::fields::Field;
use crate::pages::jurisdiction_sentence;
use crate::visit::{Fields, PathParameters, Visit};
use crate::words::Text;
use crate::words::desk::tables;
use crate::words::office::{forms, holds as w, retractions};
use crate::words::{codes, queue};

/// The maximum number of holds in the list.
const ROWS: usize = 100;
/// The state of a hold to which reviewers have yet to agree.
pub(super) const WAITING: &str = "received";
const ACTIONS: [HoldAction; 4] = [
    HoldAction::Place,
    HoldAction::Refuse,
    HoldAction::Extend,
    HoldAction::Release,
];

/// Returns the path of a hold's page.
pub(in crate::pages::desk) fn path(hold: &HoldDetail) -> String {
    format!("/holds/{}/{}", hold.jurisdiction, hold.id)
}

/// Returns whether a hold protects records.
pub(super) fn is_active(hold: &HoldDetail) -> bool {
    ["active", "extended", "linked"].contains(&hold.state.as_str())
}

fn state_name(hold: &HoldDetail) -> Text {
    match hold.state.as_str() {
        WAITING => w::WAITING,
        "active" => w::ACTIVE,
        "extended" => w::EXTENDED,
        "linked" => w::WITH_ORDER,
        "released" => w::RELEASED,
        "rejected" => w::REFUSED,
        "not-available" => w::NO_RECORDS,
        "cancelled" => w::WITHDRAWN,
        _ => w::EXPIRED,
    }
}

/// Returns the name of a decision, and the text that explains its effect.
fn describe(action: HoldAction) -> [Text; 2] {
    match action {
        HoldAction::Place => [w::AGREE, w::AGREE_EFFECT],
        HoldAction::Refuse => [w::REFUSE, w::REFUSE_EFFECT],
        HoldAction::Extend => [w::EXTEND, w::EXTEND_EFFECT],
        HoldAction::Release => [w::RELEASE, w::RELEASE_EFFECT],
    }
}

/// Names the authority or the moderation case for which a hold was entered.
pub(super) fn asked_by(visit: &Visit, case: &HoldCase) -> String {
    match &case.moderation_case {
        Some(reference) => format!("{} {reference}", visit.say(w::MODERATION)),
        None => visit.console.authority(&case.hold.authority),
    }
}

fn title(visit: &Visit, case: &HoldCase) -> String {
    format!("{}, {}", asked_by(visit, case), case.hold.basis)
}

/// `GET /holds`: lists the holds. Open ones come first, and then the newest.
pub(super) async fn list(
    visit: Visit,
    Query(query): Query<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let mut listed: HoldCases = visit.get("/v1/preservations").await?;
    let typed = FormInput::new(query);
    let wanted = typed.text("q").to_lowercase();
    listed
        .holds
        .retain(|case| title(&visit, case).to_lowercase().contains(&wanted));
    listed.holds.sort_by_key(|case| {
        let hold = &case.hold;
        (
            hold.state != WAITING,
            !is_active(hold),
            Reverse(hold.received_at.0),
        )
    });

    let mut sheet = Sheet::new(&visit, w::HOLDS);
    sheet.text(visit.say(w::INTRO));
    if visit.is_clerk() {
        sheet.add(Part::Links(vec![
            link(&visit, "/orders", visit.say(w::FOR_AUTHORITY)),
            link(&visit, "/moderation", visit.say(w::FOR_MODERATION)),
        ]));
    }

    let search = typed.field(&visit, "q", [w::SEARCH_LABEL, NO_HINT]);
    sheet.add(Part::Form(Form {
        method: "get",
        ..Form::new(&visit, "/holds", vec![search], w::SEARCH)
    }));
    if let Some(missing) = jurisdiction_sentence(visit.language, &listed.missing, queue::missing) {
        sheet.note(missing);
    }
    if listed.holds.len() > ROWS {
        sheet.note(visit.say(w::MORE));
    }

    let row = |case: &HoldCase| Row {
        first: link(&visit, &path(&case.hold), title(&visit, case)),
        values: vec![
            case.hold.jurisdiction.as_str().into(),
            visit.say(state_name(&case.hold)).into(),
            instant(visit.language, case.hold.until.0),
        ],
    };

    let rows: Vec<Row> = listed.holds.iter().take(ROWS).map(row).collect();
    if rows.is_empty() {
        sheet.text(visit.say(w::NONE));
    } else {
        sheet.table(
            &visit,
            &[w::HOLD, forms::JURISDICTION, w::STATE, w::ENDS],
            rows,
        );
    }

    let title = visit.say(retractions::RETRACTIONS);
    sheet.add(Part::Links(vec![link(&visit, "/retractions", title)]));
    Ok(sheet.show())
}

async fn read(visit: &Visit, hold_ref: &OfHold) -> Result<HoldCase, PageError> {
    visit
        .get(&format!(
            "/v1/preservations/{}/{}",
            hold_ref.jurisdiction, hold_ref.hold
        ))
        .await
}

/// Lists a hold's terms, with `until` as its end.
fn facts(visit: &Visit, case: &HoldCase, until: Timestamp) -> Vec<Fact> {
    let hold = &case.hold;
    let language = visit.language;
    let mut facts = vec![
        fact(visit.say(w::ASKED_BY), asked_by(visit, case)),
        fact(visit.say(w::BASIS), hold.basis.as_str()),
        fact(visit.say(forms::JURISDICTION), hold.jurisdiction.as_str()),
    ];
    facts.extend(
        case.officer
            .iter()
            .map(|name| fact(visit.say(w::OFFICER), name.as_str())),
    );

    if let Ok(order) = decode_canonical::<HoldOrder>(&hold.to_sign) {
        let pseudonyms: BTreeSet<_> = order.scope.iter().map(|line| line.subject).collect();
        let keys = order.pseudonym_keys();
        let accounts = pseudonyms.len().div_ceil(usize::from(keys));
        let categories: BTreeSet<_> = order
            .scope
            .iter()
            .flat_map(|line| &line.categories)
            .collect();
        let kinds: Vec<&str> = categories
            .into_iter()
            .map(|kind| tables::kind(language, *kind))
            .collect();

        facts.push(fact(visit.say(w::ACCOUNT_COUNT), accounts.to_string()));
        let with_records = visit.say(crate::words::arrival::SUBJECTS_WITH_RECORDS);
        facts.extend(
            case.with_records
                .map(|count| fact(with_records, count.to_string())),
        );
        facts.push(fact(
            tables::field(language, "scope.kinds").unwrap_or_default(),
            kinds.join(", "),
        ));
    }

    facts.extend([
        fact(visit.say(w::ENTERED_BY), hold.entered_by.as_str()),
        fact(
            visit.say(w::RECEIVED),
            instant(language, hold.received_at.0),
        ),
        fact(visit.say(w::ENDS), instant(language, until)),
        fact(
            visit.say(w::EXTENSIONS),
            format!("{} / {}", hold.extensions, case.extensions_allowed),
        ),
        fact(visit.say(w::PERSONS), hold.persons.to_string()),
    ]);

    facts
}

/// `GET /holds/{jurisdiction}/{hold}`: shows a hold.
pub(super) async fn show(
    visit: Visit,
    PathParameters(hold_ref): PathParameters<OfHold>,
    Query(done): Query<BannerQuery>,
) -> Result<Response, PageError> {
    let case = read(&visit, &hold_ref).await?;
    let mut sheet = hold_page(&visit, &case, &FormInput::default())?;
    sheet.banner = done.banner(&visit);
    Ok(sheet.show())
}

fn hold_page(visit: &Visit, case: &HoldCase, typed: &FormInput) -> Result<Sheet, PageError> {
    let hold = &case.hold;
    let mut sheet = Sheet::below(visit, w::HOLD, "/holds");
    sheet.heading = title(visit, case);

    let (colour, meaning) = match hold.state.as_str() {
        WAITING => ("open", w::WAITING_MEANS),
        _ if is_active(hold) => ("yes", w::ACTIVE_MEANS),
        _ => ("", w::ENDED_MEANS),
    };

    sheet.add(Part::State {
        colour,
        name: visit.say(state_name(hold)),
        meaning: visit.say(meaning),
    });
    if ends_soon(hold, clock::now()) {
        sheet.note(visit.say(w::ENDING_HINT));
    }
    if hold.state == WAITING && case.officer.is_none() && case.moderation_case.is_none() {
        sheet.note(visit.say(w::UNSIGNED));
    }

    sheet.add(Part::Facts(facts(visit, case, hold.until.0)));
    if let Some(request) = hold.request {
        let pages = match visit.console.config.serves {
            Serves::Approver => "cases",
            Serves::Desk => "requests",
        };

        let path = format!("/{pages}/{}/{request}", hold.jurisdiction);
        sheet.add(Part::Links(vec![link(
            visit,
            &path,
            visit.say(w::SEE_REQUEST),
        )]));
    }

    add_decisions(visit, case, &mut sheet);
    match visit.console.config.serves {
        Serves::Approver => add_reviewers_form(visit, case, &mut sheet)?,
        Serves::Desk => add_clerks_forms(visit, case, typed, &mut sheet),
    }

    Ok(sheet)
}

fn add_decisions(visit: &Visit, case: &HoldCase, sheet: &mut Sheet) {
    let rows: Vec<Row> = case
        .hold
        .signed
        .iter()
        .zip(&case.signers)
        .filter_map(|(signed, signer)| {
            let action = ACTIONS
                .into_iter()
                .find(|action| action.as_str() == signed.step)?;
            let seat = codes::seat(visit.language, signed.role, signed.slot);

            Some(Row {
                first: Link::plain(format!("{signer} ({seat})")),
                values: vec![
                    visit.say(describe(action)[0]).into(),
                    instant(visit.language, signed.until.0),
                ],
            })
        })
        .collect();
    if !rows.is_empty() {
        sheet.subheading(visit.say(w::DECISIONS));
        sheet.table(visit, &[w::REVIEWER, w::DECISION, w::ENDS], rows);
    }
}

/// Returns the decisions that the signed-in reviewer can sign now.
pub(super) fn offers(case: &HoldCase) -> Result<Vec<SignedHoldDecision>, PageError> {
    case.offers
        .iter()
        .map(|offer| decode_canonical(offer))
        .collect()
}

fn add_reviewers_form(visit: &Visit, case: &HoldCase, sheet: &mut Sheet) -> Result<(), PageError> {
    let button = |offer: &SignedHoldDecision| {
        let action = offer.statement.action;
        Button {
            text: visit.say(describe(action)[0]),
            colour: if matches!(action, HoldAction::Place | HoldAction::Extend) {
                "yes"
            } else {
                "no"
            },
            value: action.as_str(),
        }
    };

    let buttons: Vec<Button> = offers(case)?.iter().map(button).collect();
    sheet.subheading(visit.say(w::YOUR_DECISION));
    if buttons.is_empty() {
        sheet.text(visit.say(w::NO_DECISION));
    } else {
        let action = format!("{}/review", path(&case.hold));
        sheet.add(Part::Form(Form {
            buttons,
            ..Form::new(visit, &action, Vec::new(), NO_HINT)
        }));
    }

    Ok(())
}

fn add_clerks_forms(visit: &Visit, case: &HoldCase, typed: &FormInput, sheet: &mut Sheet) {
    let hold = &case.hold;
    if hold.state == WAITING {
        sheet.subheading(visit.say(w::CANCEL));
        sheet.text(visit.say(w::CANCEL_HINT));
        let mut form = Form::new(
            visit,
            &format!("{}/cancel", path(hold)),
            Vec::new(),
            w::CANCEL,
        );
        form.buttons[0].colour = "no";
        sheet.add(Part::Form(form));
    }

    if !is_active(hold) {
        return;
    }

    sheet.text(visit.say(w::BY_REVIEWERS));
    if hold.request.is_some() {
        return;
    }

    sheet.subheading(visit.say(w::PRODUCTION));
    let files = Field {
        kind: "file",
        ..typed.field(visit, "files", [w::PRODUCTION_FILES, w::PRODUCTION_HINT])
    };
    sheet.add(Part::Form(Form {
        hidden: vec![
            ("hold_jurisdiction", hold.jurisdiction.to_string()),
            ("hold", hold.id.to_string()),
        ],
        ..Form::new(visit, "/orders", vec![files], forms::CONTINUE)
    }));

    let requests = case
        .requests
        .iter()
        .filter(|request| request.state.is_open())
        .map(|request| {
            (
                request.id,
                format!(
                    "{}, {}",
                    visit.console.authority(&request.authority),
                    request.reference
                ),
            )
        });

    let field = typed.choice(
        visit,
        "request",
        [w::ENTERED_ORDER, w::ENTERED_ORDER_HINT],
        requests,
    );
    if !field.options.is_empty() {
        sheet.add(Part::Form(Form::new(
            visit,
            &format!("{}/link", path(hold)),
            vec![field],
            w::LINK,
        )));
    }
}

/// The button that a reviewer has pressed.
#[derive(Deserialize)]
pub(super) struct ActionForm {
    pub(super) action: String,
}

/// `POST /holds/{jurisdiction}/{hold}/review`: describes a decision, and asks for the signature.
pub(super) async fn review(
    visit: Visit,
    PathParameters(hold_ref): PathParameters<OfHold>,
    Fields(chosen): Fields<ActionForm>,
) -> Result<Response, PageError> {
    let case = read(&visit, &hold_ref).await?;
    let offer = offers(&case)?
        .into_iter()
        .find(|offer| {
            offer.statement.hold == hold_ref.hold
                && offer.statement.action.as_str() == chosen.action
        })
        .ok_or(PageError::Expired)?;
    let [name, effect] = describe(offer.statement.action);
    let mut sheet = Sheet::below(&visit, name, &visit.path);
    sheet.text(visit.say(effect));
    sheet.add(Part::Facts(facts(&visit, &case, offer.statement.until)));

    Ok(signing::ask(
        &visit,
        sheet,
        SignableItem::Hold(hold_ref.jurisdiction, offer),
    ))
}

async fn post_link(
    visit: &Visit,
    hold_ref: &OfHold,
    request: RequestId,
) -> Result<HoldDetail, PageError> {
    let path = format!("/v1/holds/{}/{}/link", hold_ref.jurisdiction, hold_ref.hold);
    visit.post(&path, &HoldLink::new(request)).await
}

/// Links a hold to a request that has just been entered, if both are in the same jurisdiction.
/// Returns the sentence that tells the clerk the outcome.
pub(in crate::pages::desk) async fn link_entered(
    visit: &Visit,
    hold_ref: &OfHold,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> Option<String> {
    if jurisdiction != hold_ref.jurisdiction {
        return None;
    }
    let outcome = post_link(visit, hold_ref, request)
        .await
        .map_or(w::NOT_LINKED, |_| w::LINKED);
    Some(visit.say(outcome).to_owned())
}

/// `POST /holds/{jurisdiction}/{hold}/link`: links a hold to a request that was entered earlier.
pub(super) async fn link_request(
    visit: Visit,
    PathParameters(hold_ref): PathParameters<OfHold>,
    Fields(values): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let mut typed = FormInput::new(values);
    let Some(request) = typed.check("request", w::CHOOSE_REQUEST, |text| text.parse().ok()) else {
        return Ok(hold_page(&visit, &read(&visit, &hold_ref).await?, &typed)?.show());
    };
    post_link(&visit, &hold_ref, request).await?;
    Ok(redirect_with_banner(
        &visit,
        &visit.path,
        [w::LINKED, NO_HINT],
    ))
}

/// `POST /holds/{jurisdiction}/{hold}/cancel`: cancels a hold that has not started.
pub(super) async fn cancel(
    visit: Visit,
    PathParameters(hold_ref): PathParameters<OfHold>,
) -> Result<Response, PageError> {
    let path = format!(
        "/v1/holds/{}/{}/cancellation",
        hold_ref.jurisdiction, hold_ref.hold
    );
    let _: HoldDetail = visit.post(&path, &Nothing {}).await?;
    Ok(redirect_with_banner(
        &visit,
        &visit.path,
        [w::CANCELLED, NO_HINT],
    ))
}
