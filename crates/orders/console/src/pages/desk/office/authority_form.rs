//! The form with which a member of the rights panel proposes a new or changed authority.

use std::collections::BTreeSet;
use std::str::FromStr;

use axum::extract::Query;
use axum::response::Response;
use bailiwick_casework::register::change;
use bailiwick_daemon::clock;
use bailiwick_envelope::consent::{ChangeStep, PasskeyConsent};
use bailiwick_policy::vocabulary::{AuthorityStatus, DataCategory, IssuerKind};
use bailiwick_policy::{AuthorityEntry, OfficerEntry};
use bailiwick_types::{Jurisdiction, Name, Timestamp};
use serde::Deserialize;

use super::register::{Register, add_proposal, competence, status};
use super::sheet::{Form, FormInput, NO_HINT, Part, Sheet};
use super::signing::{self, SignableItem};
use crate::page_error::PageError;
use crate::pages::case::facts::fact;
use crate::pages::desk::fields::Field;
use crate::visit::{Fields, PathParameters, Visit, parse_field};
use crate::words::Text;
use crate::words::codes;
use crate::words::office::{forms, register as w};

/// The maximum length of the contact and of the notes of the call, in characters.
const TEXT_CHARS: usize = 250;
/// The maximum number of an authority's keys, and of its seals.
const KEYS: usize = 16;

/// The query parameter that selects the authority to change.
#[derive(Deserialize)]
pub(super) struct AuthorityQuery {
    authority: Option<Name>,
}

fn officer_field(officer: &OfficerEntry) -> String {
    format!("status-{}", officer.name)
}

fn input_from_entry(entry: &AuthorityEntry) -> FormInput {
    let mut typed = FormInput::default();
    typed.set("forum", entry.forum);
    typed.set("kind", entry.kind.as_str());
    typed.set("status", entry.status.as_str());
    typed.set("contact", &entry.callback_contact);

    for category in &entry.competences {
        typed.set("competences", category.as_str());
    }

    for key in &entry.keys {
        typed.set("keys", key);
    }

    for seal in &entry.seals {
        typed.set("seals", seal);
    }

    for officer in &entry.officers {
        typed.set(&officer_field(officer), officer.status.as_str());
    }

    typed
}

fn show_form(visit: &Visit, before: Option<&AuthorityEntry>, typed: &FormInput) -> Response {
    let mut sheet = Sheet::below(
        visit,
        if before.is_some() { w::CHANGE } else { w::ADD },
        "/authorities",
    );

    let statuses = || {
        AuthorityStatus::ALL
            .iter()
            .map(|state| (state.as_str(), visit.say(status(*state))))
    };

    let kinds = IssuerKind::ALL
        .iter()
        .map(|kind| (kind.as_str(), codes::issuer(visit.language, *kind)));
    let competences = DataCategory::ALL
        .iter()
        .map(|category| (category.as_str(), visit.say(competence(*category))));

    let mut fields = Vec::new();
    let mut hidden = Vec::new();
    match before {
        None => fields.push(typed.field(visit, "name", [w::NAME, w::NAME_HINT])),
        Some(before) => {
            sheet.add(Part::Facts(vec![fact(
                visit.say(w::NAME),
                before.name.as_str(),
            )]));
            hidden = vec![
                ("name", before.name.to_string()),
                ("replaces", before.digest().to_string()),
            ];
        }
    }

    fields.extend([
        typed.field(visit, "forum", [w::FORUM, w::FORUM_HINT]),
        typed.choice(visit, "kind", [w::KIND, NO_HINT], kinds),
        Field {
            is_many: true,
            ..typed.choice(visit, "competences", [w::COMPETENCES, NO_HINT], competences)
        },
        typed.choice(visit, "status", [w::STATUS, NO_HINT], statuses()),
        typed.field(visit, "contact", [w::CONTACT, w::CONTACT_HINT]),
        typed.list(visit, "call", [w::CALL, w::CALL_HINT]),
        typed.list(visit, "keys", [w::KEYS, w::HEX_HINT]),
        typed.list(visit, "seals", [w::SEALS, w::HEX_HINT]),
    ]);

    fields.extend(
        before
            .iter()
            .flat_map(|before| &before.officers)
            .map(|officer| Field {
                hint: officer.name.to_string(),
                ..typed.choice(
                    visit,
                    &officer_field(officer),
                    [w::OFFICER_STATUS, NO_HINT],
                    statuses(),
                )
            }),
    );

    fields.extend([
        typed.field(visit, "officer", [w::OFFICER_NAME, w::OFFICER_HINT]),
        typed.field(visit, "officer_key", [w::OFFICER_KEY, NO_HINT]),
        Field {
            kind: "date",
            ..typed.field(visit, "officer_until", [w::OFFICER_UNTIL, NO_HINT])
        },
    ]);

    sheet.add(Part::Form(Form {
        hidden,
        ..Form::new(visit, &visit.path, fields, forms::CONTINUE)
    }));
    sheet.show()
}

/// `GET /register/{jurisdiction}`: shows the form.
pub(super) async fn show(
    visit: Visit,
    PathParameters(jurisdiction): PathParameters<Jurisdiction>,
    Query(editing): Query<AuthorityQuery>,
) -> Result<Response, PageError> {
    let register = Register::read(&visit, jurisdiction, editing.authority.as_ref()).await?;
    let Some(name) = editing.authority else {
        let mut typed = FormInput::default();
        typed.set("forum", jurisdiction);
        typed.set("status", AuthorityStatus::Active.as_str());
        return Ok(show_form(&visit, None, &typed));
    };
    let before = register.entry(&name).ok_or(PageError::NotFound)?;
    Ok(show_form(&visit, Some(before), &input_from_entry(before)))
}

/// Parses a field, and notes `error` in `typed` if it is invalid.
fn parse_value<T: FromStr>(typed: &mut FormInput, name: &str, error: Text) -> Option<T> {
    typed.check(name, error, |text| text.parse().ok())
}

fn chosen_status(typed: &mut FormInput, name: &str) -> Option<AuthorityStatus> {
    typed.check(name, w::STATUS_ERROR, |word| {
        AuthorityStatus::from_word(&word)
    })
}

/// Parses a field with one key or fingerprint on each line. Certificate viewers show a fingerprint
/// in capitals and with separators.
fn hex_lines<T: FromStr + Ord>(
    typed: &mut FormInput,
    name: &str,
    error: Text,
) -> Option<BTreeSet<T>> {
    let lines = typed.lines(name);
    let values: Option<BTreeSet<T>> = lines
        .iter()
        .map(|line| line.replace([':', ' '], "").to_lowercase().parse().ok())
        .collect();
    typed.check(name, error, |_| {
        values.filter(|values| values.len() <= KEYS)
    })
}

fn short_text(text: String) -> Option<String> {
    (1..=TEXT_CHARS)
        .contains(&text.chars().count())
        .then_some(text)
}

/// Returns the officers with their chosen status, and the new officer if there is one. Invalid
/// fields are noted in `typed`.
fn parse_officers(
    typed: &mut FormInput,
    before: Option<&AuthorityEntry>,
    now: Timestamp,
) -> Vec<OfficerEntry> {
    let mut officers = before
        .map(|before| before.officers.clone())
        .unwrap_or_default();
    for officer in &mut officers {
        officer.status = chosen_status(typed, &officer_field(officer)).unwrap_or(officer.status);
    }

    if ["officer", "officer_key", "officer_until"]
        .iter()
        .all(|name| typed.text(name).is_empty())
    {
        return officers;
    }

    let name: Option<Name> = parse_value(typed, "officer", w::NAME_ERROR);
    let key = parse_value(typed, "officer_key", w::OFFICER_KEY_ERROR);
    let until = typed.check("officer_until", w::OFFICER_UNTIL_ERROR, |day| {
        Timestamp::parse_rfc3339(&format!("{day}T00:00:00Z"))
            .ok()
            .filter(|until| *until > now)
    });

    if officers
        .iter()
        .any(|officer| Some(&officer.name) == name.as_ref())
    {
        typed.reject("officer", w::NAME_TAKEN);
    } else if let (Some(name), Some(key), Some(valid_until)) = (name, key, until) {
        let valid_from = Timestamp::from_seconds(now.seconds());
        officers.push(OfficerEntry {
            name,
            key,
            status: AuthorityStatus::Active,
            valid_from,
            valid_until,
        });
        officers.sort_by(|a, b| a.name.cmp(&b.name));
    }

    officers
}

/// Builds the entry from the form. Returns `None` if a field is invalid, after noting every error.
fn parse_entry(
    typed: &mut FormInput,
    register: &Register,
    before: Option<&AuthorityEntry>,
) -> Option<AuthorityEntry> {
    let name: Option<Name> = parse_value(typed, "name", w::NAME_ERROR);
    if before.is_none()
        && name
            .as_ref()
            .is_some_and(|name| register.entry(name).is_some())
    {
        typed.reject("name", w::NAME_TAKEN);
    }

    let forum = typed.check("forum", w::FORUM_ERROR, |text| {
        text.to_uppercase().parse().ok()
    });
    let kind = typed.check("kind", w::KIND_ERROR, |word| IssuerKind::from_word(&word));
    let status = chosen_status(typed, "status");
    let contact = typed.check("contact", w::CONTACT_ERROR, short_text);
    let keys = hex_lines(typed, "keys", w::KEYS_ERROR);
    let seals = hex_lines(typed, "seals", w::SEALS_ERROR);

    let officers = parse_officers(typed, before, clock::now());
    Some(AuthorityEntry {
        name: name?,
        forum: forum?,
        kind: kind?,
        competences: typed
            .lines("competences")
            .into_iter()
            .filter_map(DataCategory::from_word)
            .collect(),
        status: status?,
        keys: keys?,
        callback_contact: contact?,
        officers,
        seals: seals?,
    })
}

/// `POST /register/{jurisdiction}`: checks the form, and asks for the proposer's signature.
pub(super) async fn review(
    visit: Visit,
    PathParameters(jurisdiction): PathParameters<Jurisdiction>,
    Fields(values): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let mut typed = FormInput::new(values);
    let name: Option<Name> = typed.text("name").parse().ok();
    let register = Register::read(&visit, jurisdiction, name.as_ref()).await?;
    let before = match typed.text("replaces").as_str() {
        "" => None,
        // If the entry has changed since the form was shown, the form would undo that change.
        shown => Some(
            register
                .entry(&parse_field(&typed.text("name"))?)
                .filter(|entry| entry.digest().to_string() == shown)
                .ok_or(PageError::Expired)?,
        ),
    };

    let entry = parse_entry(&mut typed, &register, before);
    let needs_call = match (&entry, before) {
        (Some(entry), Some(before)) => !entry.restricts(before),
        _ => before.is_none(),
    };

    let has_call = !typed.text("call").is_empty();
    let call = if needs_call || has_call {
        typed.check("call", w::CALL_ERROR, short_text)
    } else {
        None
    };

    if entry.is_some() && entry.as_ref() == before && typed.is_valid() {
        typed.reject("status", w::UNCHANGED);
    }
    let entry = match entry {
        Some(entry) if typed.is_valid() => entry,
        _ => return Ok(show_form(&visit, before, &typed)),
    };

    let mut sheet = Sheet::below(&visit, w::PROPOSE, "/authorities");
    sheet.text(visit.say(w::PROPOSE_EFFECT));
    sheet.add(Part::Facts(vec![fact(
        visit.say(forms::JURISDICTION),
        jurisdiction.as_str(),
    )]));
    add_proposal(&visit, &mut sheet, &entry, before, call.as_deref());

    let now = clock::now();
    let change = change(
        &entry,
        before,
        call.map(|notes| (visit.person.clone(), now, notes)),
    );
    let consent = PasskeyConsent::unsigned(jurisdiction, change.id(), ChangeStep::Propose, now);

    Ok(signing::ask(
        &visit,
        sheet,
        SignableItem::Proposal(change, consent),
    ))
}
