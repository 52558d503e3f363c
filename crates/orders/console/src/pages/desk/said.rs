//! Lists the content of an order draft as facts for display. They come from the finished order once
//! it is complete, and from the authority's file until then.

use bailiwick_answer::Language;
use bailiwick_order_files::{Identifier, Part, ReadError, Received};
use bailiwick_policy::Order;
use bailiwick_types::{Name, Timestamp};

use super::draft::{DraftStatus, OrderDraft, Source};
use crate::pages::case::facts::{
    Fact, Value, fact, instant, issued, law, offence, officer, period, subject_facts, written,
};
use crate::visit::Visit;
use crate::words::desk::tables;
use crate::words::reasons::LocalisedReason;
use crate::words::{case, codes, desk, errors, remarks};

/// The maximum number of unrecognised values from an authority's file that the order's page shows.
/// The command line shows all of them.
const MAX_UNREAD_VALUES: usize = 20;

/// Returns the facts of an order as far as they are known.
pub(super) fn facts(visit: &Visit, draft: &OrderDraft, status: &DraftStatus) -> Vec<Fact> {
    match (&status.order, &*draft.source) {
        (Some(Ok((order, _))), _) => order_facts(visit, order),
        (_, Source::Received(received)) => received_facts(visit.language, received),
        _ if draft.is_preservation() => preservation_facts(visit, status),
        _ => Vec::new(),
    }
}

/// Returns the authority and the reference of an order that is not complete, as far as they are
/// known.
pub(super) fn authority_and_reference(
    visit: &Visit,
    draft: &OrderDraft,
    status: &DraftStatus,
) -> Vec<String> {
    match &*draft.source {
        Source::Received(received) => received
            .issuing
            .name
            .iter()
            .chain(&received.reference)
            .cloned()
            .collect(),
        _ if draft.is_preservation() => typed_authority(visit, status)
            .into_iter()
            .chain(status.filled.texts("reference").iter().cloned())
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns the name of the registered authority that a clerk has chosen.
fn typed_authority(visit: &Visit, status: &DraftStatus) -> Option<String> {
    if status.is_unregistered() {
        return None;
    }
    let id: Name = status.filled.value("authority")?.parse().ok()?;
    Some(visit.console.authority(&id))
}

/// Lists the fields that a clerk has typed in from a request to preserve records.
fn preservation_facts(visit: &Visit, status: &DraftStatus) -> Vec<Fact> {
    let typed = |name, key: &str| texts(name, status.filled.texts(key).to_vec());
    [
        texts(visit.say(case::AUTHORITY), typed_authority(visit, status)),
        typed(visit.say(case::REFERENCE), "reference"),
        typed(visit.say(case::LEGAL_BASIS), "legal_basis"),
        typed(visit.say(case::ACCOUNTS), "scope.subjects"),
    ]
    .into_iter()
    .filter(|fact| !fact.values.is_empty())
    .collect()
}

fn texts(name: &'static str, texts: impl IntoIterator<Item = String>) -> Fact {
    let values = texts.into_iter().map(Value::from).collect();
    Fact { name, values }
}

fn order_facts(visit: &Visit, order: &Order) -> Vec<Fact> {
    let language = visit.language;
    let scope = &order.scope;
    let mut facts = vec![
        fact(
            language.of(case::AUTHORITY),
            format!(
                "{} ({})",
                visit.console.authority(&order.authority),
                order.forum
            ),
        ),
        fact(language.of(case::REFERENCE), order.reference.as_str()),
        fact(language.of(case::LEGAL_BASIS), order.legal_basis.as_str()),
        officer(language, &order.officer),
        fact(
            language.of(case::ISSUED_BY),
            codes::issuer(language, order.issuer),
        ),
        fact(
            language.of(case::ISSUED_AT),
            issued(language, order.issued_at, order.issued_offset),
        ),
        fact(
            language.of(case::VALID_UNTIL),
            written(language, order.valid_until, order.offsets.valid_until),
        ),
    ];
    facts.extend(law(language, order));
    facts.extend(subject_facts(language, &scope.subjects));

    facts.extend([
        fact(
            language.of(case::PART),
            codes::subject(language, order.subject_role),
        ),
        fact(
            language.of(case::PURPOSE),
            codes::purpose(language, scope.purpose),
        ),
    ]);

    facts.extend(offence(language, order));
    facts.push(fact(
        language.of(case::URGENCY),
        codes::priority(language, order.priority),
    ));
    if let Some(threat) = &order.threat {
        facts.push(fact(language.of(case::THREAT), threat.statement.as_str()));
    }

    let kinds = scope.kinds.iter().map(|kind| tables::kind(language, *kind));
    facts.push(texts(
        language.of(desk::ASKED_DATA),
        kinds.map(str::to_owned),
    ));
    facts.extend(period(language, order));
    facts
}

fn received_facts(language: Language, received: &Received) -> Vec<Fact> {
    let stated = |name, text: Option<&String>| Some(fact(name, text?.as_str()));
    let known = [
        stated(language.of(case::AUTHORITY), received.issuing.name.as_ref()),
        stated(language.of(case::REFERENCE), received.reference.as_ref()),
        stated(
            language.of(case::LEGAL_BASIS),
            received.legal_basis.as_ref(),
        ),
        received.issued_at.map(|at| {
            fact(
                language.of(case::ISSUED_AT),
                issued(language, at, received.issued_offset),
            )
        }),
        received
            .valid_until
            .map(|at| fact(language.of(case::VALID_UNTIL), instant(language, at))),
        stated(language.of(case::OFFENCE), received.offence.as_ref()),
        Some(fact(
            language.of(case::URGENCY),
            codes::priority(language, received.priority),
        )),
    ];

    let part = received.parts.first();
    let asked = part.map(|part| part_facts(language, part));
    known
        .into_iter()
        .flatten()
        .chain(asked.into_iter().flatten())
        .collect()
}

fn part_facts(language: Language, part: &Part) -> Vec<Fact> {
    let at = |name, at: Option<Timestamp>| Some(fact(name, instant(language, at?)));
    let is_account = |identifier: &Identifier| matches!(identifier, Identifier::Account(_));
    let whom = if part.identifiers.iter().all(is_account) {
        language.of(case::ACCOUNTS)
    } else {
        language.of(case::WHOM)
    };

    let people = part
        .identifiers
        .iter()
        .map(|identifier| remarks::identifier(language, identifier));
    let data = part
        .data
        .iter()
        .map(|category| remarks::data(language, *category).to_owned());

    [
        Some(texts(whom, people)),
        Some(texts(language.of(desk::ASKED_DATA), data)),
        at(language.of(case::FROM), part.from),
        at(language.of(case::TO), part.to),
    ]
    .into_iter()
    .flatten()
    .filter(|fact| !fact.values.is_empty())
    .collect()
}

/// Returns remarks on parts of the file that the clerk should check.
pub(super) fn remarks(language: Language, draft: &OrderDraft) -> Vec<LocalisedReason> {
    let Source::Received(received) = &*draft.source else {
        let explain = |fault: &ReadError| {
            let explained = LocalisedReason {
                text: errors::explain_read_error(language, fault).text,
                language: language.as_str(),
            };
            [explained, remarks::in_english(&fault.to_string())]
        };
        return draft.fault.iter().flat_map(explain).collect();
    };

    let count = received.parts.len();
    let parts = (count > 1).then(|| remarks::parts(language, count));
    let doubts = received
        .doubts
        .iter()
        .map(|doubt| remarks::doubt(language, doubt));

    let unread = received
        .unread
        .iter()
        .take(MAX_UNREAD_VALUES)
        .map(|value| remarks::unread(language, value));
    parts.into_iter().chain(doubts).chain(unread).collect()
}
