//! The page for an order whose authority waits to be registered. The order cannot be entered yet,
//! so the clerk preserves its accounts' records as a case of the provider's own, and writes to the
//! authority.

use std::collections::BTreeMap;

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_api::desk::{HoldCases, HoldDetail, Nothing, PlaceHold};
use bailiwick_casework::gate::{Ask, Facts, PlainBody, PlainHeading, say};
use bailiwick_casework::mail::Stationery;
use bailiwick_casework::standing::Obstacle;
use bailiwick_daemon::clock;
use bailiwick_envelope::sha256;
use bailiwick_policy::vocabulary::IssuerKind;
use bailiwick_types::account::{has_mark, number_or_address};
use bailiwick_types::{Digest, Jurisdiction, Name};

use super::holds;
use super::sheet::{Form, Part, Sheet, link};
use crate::moments;
use crate::page_error::PageError;
use crate::pages::case::facts::{Fact, NOT_LISTED, Value};
use crate::pages::desk::arrival;
use crate::pages::desk::authority_search::AUTHORITY_NAME;
use crate::pages::desk::draft::{DraftStatus, OrderDraft};
use crate::pages::desk::entered::entered_page;
use crate::pages::desk::letter::{Editor, EditorFields, as_mail};
use crate::pages::desk::preservation::{DAYS_FROM_PLAN, ENDED, account_id, place_everywhere};
use crate::visit::{Fields, PathParameters, Visit};
use crate::words;
use crate::words::office::holds::SEE_HOLD;
use crate::words::office::mail;
use crate::words::office::waiting as w;

/// The step of its registration for which an order's authority waits.
pub(in crate::pages::desk) enum Wait {
    /// The desk's register has no active entry for it. `is_obstacle` is false if the order may be
    /// entered all the same, because registering the authority would not change how the policy
    /// judges it.
    Desk { is_obstacle: bool },
    /// Its entry has not taken effect in these jurisdictions. `forum` is its own state.
    Cluster {
        forum: Jurisdiction,
        jurisdictions: Vec<Jurisdiction>,
    },
}

impl Wait {
    pub(in crate::pages::desk) fn for_draft(
        draft: &OrderDraft,
        status: &DraftStatus,
    ) -> Option<Self> {
        let lists = &draft.lists;
        if lists.authorities.is_empty() {
            return None;
        }

        let id = status.authority()?;
        if let Some(card) = lists.authority(Some(id)) {
            return (!card.awaited_in.is_empty()).then(|| Self::Cluster {
                forum: card.forum,
                jurisdictions: card.awaited_in.clone(),
            });
        }

        let would_be_admitted = |id: Name, kind: IssuerKind| {
            let reach = lists.policy.as_ref()?.reach();
            Some(!reach.authorities.contains(&id) && reach.admits(&id, status.forum()?, kind))
        };
        let is_admitted = status
            .whole()
            .and_then(|order| would_be_admitted(order.authority.clone(), order.issuer));
        Some(Self::Desk {
            is_obstacle: status.is_unregistered() || is_admitted == Some(true),
        })
    }

    /// Returns whether the desk's register has the authority.
    pub(in crate::pages::desk) fn is_known(&self) -> bool {
        matches!(self, Self::Cluster { .. })
    }

    /// Says why the order must not be entered in its own state or in `wanted`. Approvers would
    /// refuse it for good, and the authority would be told that it may not order this.
    pub(in crate::pages::desk) fn obstacle(
        &self,
        language: Language,
        wanted: &[Jurisdiction],
    ) -> Option<String> {
        match self {
            Self::Desk { is_obstacle } => {
                is_obstacle.then(|| language.of(w::NOT_AT_DESK).to_owned())
            }
            Self::Cluster {
                forum,
                jurisdictions,
            } => {
                let codes: Vec<&str> = jurisdictions
                    .iter()
                    .filter(|jurisdiction| *jurisdiction == forum || wanted.contains(jurisdiction))
                    .map(Jurisdiction::as_str)
                    .collect();
                (!codes.is_empty()).then(|| w::not_in_effect(language, &codes.join(", ")))
            }
        }
    }
}

/// The hold that can be placed for an order before it is entered.
struct OwnCase {
    /// The order's accounts, as it names them.
    accounts: Vec<String>,
    /// Whether the order also names a phone number or an IP address, which needs a search.
    has_others: bool,
    /// The reference of the hold. It changes with the accounts, so the letter never speaks of a
    /// hold that was placed before they were corrected.
    reference: String,
}

impl OwnCase {
    fn new(id: Digest, status: &DraftStatus) -> Self {
        let typed = status.filled.texts("scope.subjects");
        let subjects = status
            .whole()
            .map_or(typed, |order| &order.scope.subjects[..]);
        let (accounts, others): (Vec<String>, Vec<String>) = subjects
            .iter()
            .cloned()
            .partition(|name| number_or_address(name).is_none());
        let version = sha256(format!("{id}\n{}", accounts.join("\n")).as_bytes());
        Self {
            reference: format!("{}-{}", id.short(), version.short()),
            has_others: !others.is_empty(),
            accounts,
        }
    }

    /// Returns the latest hold of this case in each jurisdiction.
    async fn holds(&self, visit: &Visit) -> Result<Vec<HoldDetail>, PageError> {
        let HoldCases { mut holds, .. } = visit.get("/v1/preservations").await?;
        holds.retain(|case| case.moderation_case.as_ref() == Some(&self.reference));
        holds.sort_by_key(|case| case.hold.received_at);
        let latest: BTreeMap<_, _> = holds
            .into_iter()
            .map(|case| (case.hold.jurisdiction, case.hold))
            .collect();
        Ok(latest.into_values().collect())
    }
}

pub(super) fn letter_path(id: Digest, status: &DraftStatus) -> String {
    let authority = status.authority().unwrap_or(NOT_LISTED);
    format!("/v1/arrivals/{id}/letter?authority={authority}")
}

/// Drafts a letter about an order that has no request. `body` says what it contains in a language.
pub(super) fn letter<'a>(
    visit: &Visit,
    id: Digest,
    draft: &OrderDraft,
    stationery: &Stationery,
    body: impl FnOnce(Language) -> PlainBody<'a>,
) -> Result<Editor, Obstacle> {
    let status = draft.status();
    let language = draft
        .lists
        .authority(status.authority())
        .and_then(|card| Language::spoken(card.language.as_deref()?))
        .or(status.forum().map(Language::of_state))
        .unwrap_or(Language::English);

    let named = if status.is_unregistered() {
        None
    } else {
        status.authority()
    };
    let addressee = match named.and_then(|name| name.parse().ok()) {
        Some(name) => visit.console.addressee(&name),
        None => draft
            .typed_text(AUTHORITY_NAME)
            .unwrap_or_default()
            .to_owned(),
    };

    let reference = status.whole().map(|order| order.reference.as_str());
    let case = id.short();
    let heading = PlainHeading {
        sender: &stationery.letterhead,
        signatory: &stationery.signatory,
        addressee: &addressee,
        reference: reference.or(status.filled.value("reference")),
        case: &case,
        written_at: clock::now(),
        language,
    };
    let text = say(&Facts::default(), Ask::Plain(heading, body(language)))?
        .into_letter()
        .text;

    Ok(Editor {
        mail: stationery
            .address
            .clone()
            .map(|to| (Digest(bailiwick_random::bytes()), to)),
        ..Editor::new(text, Some(language.to_string()))
    })
}

/// Lists the letters that were sent, and adds the heading of the next one.
pub(super) fn introduce_letter(visit: &Visit, sheet: &mut Sheet, stationery: &Stationery) {
    for sent in &stationery.sent {
        let what = mail::sent(visit.language, sent.kind, &sent.to);
        let delivery = mail::progress(visit.language, sent);
        let at = moments::at(visit.language, sent.at);
        sheet.text(format!("{at} · {what} · {delivery}"));
    }
    sheet.subheading(visit.say(w::LETTER));
    if stationery.address.is_none() {
        sheet.note(visit.say(w::NO_ADDRESS));
    }
}

/// Lists the accounts, and then links to their holds or offers to place them.
fn add_hold_section(visit: &Visit, sheet: &mut Sheet, own: &OwnCase, entered: &[HoldDetail]) {
    // If the hold has ended in any jurisdiction, the clerk must be able to place it again.
    let has_ended = entered
        .iter()
        .any(|hold| ENDED.contains(&hold.state.as_str()));
    let placed: &[HoldDetail] = if has_ended { &[] } else { entered };

    sheet.subheading(visit.say(w::PRESERVE));
    if own.has_others {
        sheet.note(visit.say(w::ONLY_ACCOUNTS));
    }

    if own.accounts.is_empty() {
        sheet.text(visit.say(w::NO_ACCOUNTS));
    } else {
        sheet.add(Part::Facts(vec![Fact {
            name: visit.say(words::case::ACCOUNTS),
            values: own.accounts.iter().cloned().map(Value::from).collect(),
        }]));
        sheet.text(visit.say(if placed.is_empty() {
            w::PRESERVE_HINT
        } else {
            w::PLACED
        }));
    }

    let see = |hold: &HoldDetail| {
        let text = format!("{} ({})", visit.say(SEE_HOLD), hold.jurisdiction);
        link(visit, &holds::path(hold), text)
    };
    if !placed.is_empty() {
        sheet.add(Part::Links(placed.iter().map(see).collect()));
    } else if !own.accounts.is_empty() {
        let mut form = Form::new(visit, &visit.path, Vec::new(), w::PRESERVE);
        form.hidden = vec![("case", own.reference.clone())];
        sheet.add(Part::Form(form));
    }
}

/// `GET /orders/{order}/waiting`: offers the hold, and shows the draft of the letter.
pub(super) async fn show(
    mut visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let draft = arrival::load(&visit, id).await?;
    let status = draft.status();
    let order = visit.path.clone();
    if Wait::for_draft(&draft, &status).is_none() {
        return Ok(Redirect::to(&visit.console.address(&order)).into_response());
    }

    // The letter's form is posted below the path of its page.
    visit.path = format!("{order}/waiting");
    let own = OwnCase::new(id, &status);
    let entered = own.holds(&visit).await?;
    let stationery: Stationery = visit.get(&letter_path(id, &status)).await?;

    let mut sheet = Sheet::below(&visit, w::TITLE, &order);
    sheet.text(visit.say(w::INTRO));
    add_hold_section(&visit, &mut sheet, &own, &entered);

    // The letter says only that a hold was entered, so one that has ended counts too. What became
    // of it could show the authority whether there are records.
    let was_hold_entered = !entered.is_empty();
    introduce_letter(&visit, &mut sheet, &stationery);
    let body = |_| PlainBody::Interim {
        has_hold: was_hold_entered,
        needs_search: own.has_others,
    };
    let editor = letter(&visit, id, &draft, &stationery, body);
    sheet.add(Part::Letter(editor.map_err(|_| PageError::NotFound)?));

    Ok(sheet.show())
}

/// `POST /orders/{order}/waiting`: enters the hold in each jurisdiction whose policy allows holds.
/// The order stays on the task list.
pub(super) async fn preserve(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let draft = arrival::load(&visit, id).await?;
    let own = OwnCase::new(id, &draft.status());
    let page = visit.console.address(&format!("{}/waiting", visit.path));
    let has_same_accounts = form
        .iter()
        .any(|(key, value)| key == "case" && *value == own.reference);
    if !has_same_accounts || own.accounts.is_empty() {
        return Ok(Redirect::to(&page).into_response());
    }

    let are_marked = own.accounts.iter().all(|name| has_mark(name));
    let hold = PlaceHold {
        subjects: own.accounts.iter().map(|name| account_id(name)).collect(),
        kinds: None,
        basis: visit.say(w::BASIS).to_owned(),
        days: DAYS_FROM_PLAN,
        ticket: None,
        case: Some(own.reference),
        accounts_as_written: (are_marked && draft.typed_text("scope.subjects").is_some())
            .then_some(true),
    };

    let placement = place_everywhere(&visit, hold).await?;
    if placement.is_accepted {
        return Ok(Redirect::to(&page).into_response());
    }
    let title = visit.say(words::arrival::NOT_PRESERVED);
    Ok(entered_page(&visit, title, placement.results))
}

/// `POST /orders/{order}/waiting/mail`: has the desk e-mail the edited letter.
pub(super) async fn send(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(edited): Fields<EditorFields>,
) -> Result<Response, PageError> {
    send_from(visit, id, edited, "waiting").await
}

/// Has the desk e-mail a letter, and returns to `page` below the order's path.
pub(super) async fn send_from(
    visit: Visit,
    id: Digest,
    edited: EditorFields,
    page: &str,
) -> Result<Response, PageError> {
    let new = match as_mail(&visit, edited, Vec::new()).await? {
        Ok(new) => new,
        Err(warning) => return Ok(warning),
    };
    let path = letter_path(id, &arrival::load(&visit, id).await?.status());
    let _: Nothing = visit.post(&path, &new).await?;
    let page = visit.console.address(&format!("{}/{page}", visit.path));
    Ok(Redirect::to(&page).into_response())
}
