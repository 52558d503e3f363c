//! The question whether an e-mail changes any order, and the note and the list of cases that follow a Yes.
//! `desk/changes.html` shows them on the e-mail's page, and `desk/change_choice.html` asks in the order's form.

use bailiwick_api::desk::Nothing;
use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeStatement};
use bailiwick_casework::mail::messages::{Conversation, EarlierCase};
use bailiwick_policy::Order;
use bailiwick_types::Digest;

use super::messages::conversation;
use crate::page_error::PageError;
use crate::pages::case::facts::{Value, instant, issued};
use crate::visit::Visit;

/// The name of the field or button that has the kind of statement.
const CHANGES: &str = "changes";
const NOTE: &str = "changes-note";

/// The data for `desk/changes.html`.
pub(super) struct Changes {
    /// The URL to which statements are posted.
    pub(super) action: String,
    pub(super) answer: ChangeAnswer,
    /// The open cases that the note holds back.
    pub(super) held: Vec<CaseLine>,
    /// The authority's cleared and answered cases.
    pub(super) others: Vec<CaseLine>,
}

/// A case that a clerk compares with the note.
pub(super) struct CaseLine {
    pub(super) case: EarlierCase,
    pub(super) arrived: Value,
    /// The date of issue and the targets of each entered version of the order.
    pub(super) orders: Vec<(Value, String)>,
}

impl Changes {
    /// Describes the e-mail's question, if it has one. `back` is the case from which the clerk has come.
    pub(super) fn new(visit: &Visit, mail: &Conversation, back: Option<Digest>) -> Option<Self> {
        let language = visit.language;
        let describe = |order: Order| {
            let date = issued(language, order.issued_at, order.issued_offset);
            (date, order.scope.subjects.join(", "))
        };
        let line = |case: &EarlierCase| CaseLine {
            arrived: instant(language, case.at),
            orders: case
                .orders
                .iter()
                .filter_map(|json| Order::parse(json).ok().map(describe))
                .collect(),
            case: case.clone(),
        };
        let answer = mail.answer.clone()?;
        let cases = mail.earlier.iter().filter(|_| answer.note().is_some());
        let (held, others): (Vec<_>, Vec<_>) =
            cases.map(line).partition(|line| is_held(&line.case));
        Some(Self {
            action: visit.console.address(&page_of(mail.own.id, back)),
            answer,
            held,
            others,
        })
    }

    /// Returns whether the list would clear cases although no reference leads to the note's order.
    pub(super) fn would_clear_without_match(&self) -> bool {
        let mut listed = self.held.iter().chain(&self.others);
        self.held.iter().any(|line| line.case.clearance.is_some())
            && !listed.any(|line| line.case.is_named)
    }
}

fn is_held(case: &EarlierCase) -> bool {
    case.is_open && !case.is_compared
}

/// Returns the path of an e-mail's page, for a clerk who comes from `case`.
pub(super) fn page_of(mail: Digest, case: Option<Digest>) -> String {
    format!("/mail/{mail}?") + &case.map(|case| format!("case={case}")).unwrap_or_default()
}

/// Returns whether an e-mail waits for its answer. One that was compared in an earlier release waits
/// only while it holds a case back.
pub(super) fn is_asked(mail: &Conversation) -> bool {
    mail.answer == Some(ChangeAnswer::Open)
        && (mail.own.is_unexplained || mail.earlier.iter().any(is_held))
}

pub(super) fn has_open_note(mail: &Conversation) -> bool {
    mail.answer.iter().any(ChangeAnswer::has_open_note)
}

/// Reads the statement in a form, if the form has one.
pub(in crate::pages::desk) fn parse(
    fields: &[(String, String)],
) -> Result<Option<ChangeStatement>, PageError> {
    let values = |wanted: &'static str| {
        let named = fields.iter().filter(move |(name, _)| name == wanted);
        named.map(|(_, value)| value.as_str())
    };
    let digests = |name| -> Result<Vec<Digest>, PageError> {
        let parse = |text: &str| text.parse().map_err(|_| PageError::Malformed);
        values(name).map(parse).collect()
    };
    let note = values(NOTE).next().unwrap_or_default().trim().to_owned();
    Ok(Some(match values(CHANGES).next() {
        None => return Ok(None),
        Some("no") => ChangeStatement::No,
        Some("yes") => ChangeStatement::Yes { note },
        Some("mark") => ChangeStatement::Mark {
            changed: digests("changed")?,
            cleared: digests("cleared")?,
        },
        Some("close") => ChangeStatement::Close { note },
        Some("give-up") => ChangeStatement::GiveUp,
        Some(_) => return Err(PageError::Malformed),
    }))
}

async fn post(visit: &Visit, id: Digest, statement: &ChangeStatement) -> Result<(), PageError> {
    let path = format!("/v1/arrivals/{id}/changes");
    visit.post(&path, statement).await.map(|_: Nothing| ())
}

/// Records the answer in an order's form. Returns the path of the page that asks for a missing note.
pub(in crate::pages::desk) async fn answer_in_form(
    visit: &Visit,
    id: Digest,
    statement: Option<ChangeStatement>,
) -> Result<Option<String>, PageError> {
    match statement {
        Some(ChangeStatement::Yes { note }) if note.is_empty() => Ok(Some(page_of(id, Some(id)))),
        Some(statement) => post(visit, id, &statement).await.map(|()| None),
        None => Ok(None),
    }
}

/// Records a statement on an e-mail's page, and returns the path of the page on which the work goes on.
/// Once the e-mail is dealt with, that is the next one for which the case `back` waits, or else that case.
pub(super) async fn state(
    visit: &Visit,
    id: Digest,
    back: Option<Digest>,
    statement: &ChangeStatement,
) -> Result<String, PageError> {
    post(visit, id, statement).await?;
    let unread_in = conversation(visit, id).await?.unread_in;
    let case = match (statement, unread_in.first(), back) {
        (ChangeStatement::Yes { .. }, ..) | (_, None, None) => return Ok(page_of(id, back)),
        (_, Some(case), _) => return Ok(page_of(id, Some(*case))),
        (_, None, Some(case)) => case,
    };
    let later = conversation(visit, case).await?.later;
    Ok(
        match later.first().filter(|next| next.is_holding && case != id) {
            Some(next) => page_of(next.id, back),
            None => format!("/orders/{case}/case"),
        },
    )
}
