//! Lists the content of an order draft as facts for display. They come from the finished order once
//! it is complete, and from the authority's file until then.

use bailiwick_answer::Language;
use bailiwick_intake::{Identifier, Part, ReadError, Received};
use bailiwick_policy::Order;
use bailiwick_types::{Name, Timestamp};

use super::draft::{DraftStatus, OrderDraft, Source};
use crate::pages::case::facts::{Fact, Value, fact, instant, named, officer, period};
use crate::visit::Visit;
use crate::words::desk::tables;
use crate::words::reasons::LocalisedReason;
use crate::words::{codes, errors, offences, remarks, words};

/// The maximum number of unrecognised values from an authority's file that the order's page shows.
/// The command line shows all of them.
const MAX_UNREAD_VALUES: usize = 20;

/// Returns the facts of an order as far as they are known.
pub(super) fn facts(visit: &Visit, draft: &OrderDraft, stand: &DraftStatus) -> Vec<Fact> {
    match (&stand.order, &*draft.source) {
        (Some(Ok((order, _))), _) => of_order(visit, order),
        (_, Source::Received(received)) => of_received(visit.language, received),
        _ if draft.is_preservation() => of_preservation(visit, stand),
        _ => Vec::new(),
    }
}

/// Lists the fields that a clerk has typed in from a request to preserve records.
fn of_preservation(visit: &Visit, stand: &DraftStatus) -> Vec<Fact> {
    let w = &words(visit.language).case;
    let typed = |name, key: &str| texts(name, stand.filled.texts(key).to_vec());
    let authority = stand
        .filled
        .value("authority")
        .and_then(|id| id.parse::<Name>().ok())
        .map(|id| visit.console.authority(&id));
    [
        texts(w.authority, authority),
        typed(w.reference, "reference"),
        typed(w.legal_basis, "legal_basis"),
        typed(w.accounts, "scope.subjects"),
    ]
    .into_iter()
    .filter(|fact| !fact.values.is_empty())
    .collect()
}

fn texts(name: &'static str, texts: impl IntoIterator<Item = String>) -> Fact {
    let values = texts.into_iter().map(Value::from).collect();
    Fact { name, values }
}

fn of_order(visit: &Visit, order: &Order) -> Vec<Fact> {
    let language = visit.language;
    let all = words(language);
    let scope = &order.scope;
    let w = &all.case;
    let mut facts = vec![
        fact(
            w.authority,
            format!(
                "{} ({})",
                visit.console.authority(&order.authority),
                order.forum
            ),
        ),
        fact(w.reference, order.reference.as_str()),
        fact(w.legal_basis, order.legal_basis.as_str()),
        officer(language, &order.officer),
        fact(w.issued_by, codes::issuer(language, order.issuer)),
        fact(w.issued_at, instant(language, order.issued_at)),
        fact(w.valid_until, instant(language, order.valid_until)),
    ];
    facts.extend(named(language, &scope.subjects));
    facts.extend([
        fact(w.part, codes::subject(language, order.subject_role)),
        fact(w.purpose, codes::purpose(language, scope.purpose)),
    ]);
    if let Some(offence) = &order.offence {
        let code = offence.code.as_str();
        let code = offences::translated(language, code).unwrap_or(code);
        let years = offence.maximum_years;
        facts.push(fact(w.offence, (w.offence_of)(&offence.label, code, years)));
    }
    facts.push(fact(w.urgency, codes::priority(language, order.priority)));
    if let Some(threat) = &order.threat {
        facts.push(fact(w.threat, threat.statement.as_str()));
    }
    let kinds = scope.kinds.iter().map(|kind| tables::kind(language, *kind));
    facts.push(texts(all.desk.asked_data, kinds.map(str::to_owned)));
    facts.extend(period(language, order));
    facts
}

fn of_received(language: Language, received: &Received) -> Vec<Fact> {
    let all = words(language);
    let w = &all.case;
    let stated = |name, text: Option<&String>| Some(fact(name, text?.as_str()));
    let known = [
        stated(w.authority, received.issuing.name.as_ref()),
        stated(w.reference, received.reference.as_ref()),
        stated(w.legal_basis, received.legal_basis.as_ref()),
        received
            .issued_at
            .map(|at| fact(w.issued_at, instant(language, at))),
        received
            .valid_until
            .map(|at| fact(w.valid_until, instant(language, at))),
        stated(w.offence, received.offence.as_ref()),
        Some(fact(
            w.urgency,
            codes::priority(language, received.priority),
        )),
    ];
    let part = received.parts.first();
    let asked = part.map(|part| of_part(language, part));
    known
        .into_iter()
        .flatten()
        .chain(asked.into_iter().flatten())
        .collect()
}

fn of_part(language: Language, part: &Part) -> Vec<Fact> {
    let all = words(language);
    let w = &all.case;
    let at = |name, at: Option<Timestamp>| Some(fact(name, instant(language, at?)));
    let is_account = |one: &Identifier| matches!(one, Identifier::Account(_));
    let whom = if part.identifiers.iter().all(is_account) {
        w.accounts
    } else {
        w.whom
    };
    let people = part
        .identifiers
        .iter()
        .map(|one| remarks::identifier(language, one));
    let data = part
        .data
        .iter()
        .map(|one| remarks::data(language, *one).to_owned());
    [
        Some(texts(whom, people)),
        Some(texts(all.desk.asked_data, data)),
        at(w.from, part.from),
        at(w.to, part.to),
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
                text: errors::of_file(language, fault).text,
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
        .map(|one| remarks::doubt(language, one));
    let unread = received
        .unread
        .iter()
        .take(MAX_UNREAD_VALUES)
        .map(|one| remarks::unread(language, one));
    parts.into_iter().chain(doubts).chain(unread).collect()
}
