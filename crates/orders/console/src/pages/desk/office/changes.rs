//! What a clerk says about an e-mail: what it contains, which orders it is about, and that its
//! changes are made. `desk/changes.html` shows an open change.

use std::collections::BTreeSet;

use bailiwick_api::desk::Nothing;
use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeStatement, Content};
use bailiwick_casework::mail::messages::{Conversation, EarlierCase, MessageState};
use bailiwick_policy::Order;
use bailiwick_types::Digest;

use super::messages::conversation;
use super::sheet::FormInput;
use crate::page_error::PageError;
use crate::pages::case::facts::{Value, instant, issued};
use crate::pages::desk::tasks::has_words;
use crate::visit::{Visit, parse_field};

/// The data for `desk/changes.html`.
pub(super) struct OpenChange {
    /// The orders that it may be about, as far as they fit the `search`.
    pub(super) orders: Vec<CaseLine>,
    /// The number of those orders without a search.
    pub(super) total: usize,
    pub(super) search: String,
    /// The versions of the entered orders, which the form for *Done* sends back.
    pub(super) listed: String,
    /// The reason that the clerk has given, if *Done* was refused because the list had grown.
    pub(super) refused_reason: Option<String>,
    /// The cases that it has corrected or withdrawn.
    pub(super) changed: Vec<Digest>,
    /// Whether the e-mail also has a new order.
    pub(super) is_order: bool,
    /// Whether that order has been entered.
    pub(super) is_entered: bool,
}

/// A case that a clerk compares with the e-mail.
pub(super) struct CaseLine {
    pub(super) case: EarlierCase,
    pub(super) arrived: Value,
    /// The date of issue and the subjects of each entered version of the order.
    pub(super) orders: Vec<(Value, String)>,
    pub(super) is_changed: bool,
}

impl OpenChange {
    /// Describes the e-mail, if it is an open change.
    pub(super) fn new(visit: &Visit, mail: &Conversation, search: &str) -> Option<Self> {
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
            is_changed: mail.changed.contains(&case.id),
            case: case.clone(),
        };

        let matches_search = |case: &&EarlierCase| {
            let text = format!("{} {} {}", case.id.short(), case.name, case.subjects);
            has_words(&text, search)
        };

        is_open_change(mail).then(|| Self {
            orders: mail
                .earlier
                .iter()
                .filter(matches_search)
                .map(line)
                .collect(),
            total: mail.earlier.len(),
            search: search.trim().to_owned(),
            listed: Vec::from_iter(uncompared(mail)).join(" "),
            refused_reason: None,
            changed: mail.changed.clone(),
            is_order: is_order(mail),
            is_entered: mail.is_entered,
        })
    }

    /// Returns whether the clerk needs the list although the page begins with something else.
    pub(super) fn is_list_unfolded(&self) -> bool {
        let names_further_order = self
            .orders
            .iter()
            .any(|line| line.case.is_named && !line.is_changed);
        names_further_order || !self.search.is_empty() || self.refused_reason.is_some()
    }
}

/// Iterates over the versions of the entered orders that *Done* would release.
fn uncompared(mail: &Conversation) -> impl Iterator<Item = String> {
    mail.earlier
        .iter()
        .filter(|case| !case.is_compared)
        .filter_map(|case| Some(case.clearance?.short()))
}

/// Returns whether a form chooses *Done*, and would release an order that was entered after its
/// page had been loaded.
pub(super) fn releases_unseen_order(form: &FormInput, mail: &Conversation) -> bool {
    if form.text("changes") != "close" || !form.has("listed") {
        return false;
    }
    let listed = form.text("listed");
    let listed: BTreeSet<&str> = listed.split(' ').collect();
    uncompared(mail).any(|version| !listed.contains(version.as_str()))
}

/// Returns the path of an e-mail's page, for a clerk who comes from `case`.
pub(super) fn page_of(mail: Digest, case: Option<Digest>) -> String {
    match case {
        Some(case) => format!("/mail/{mail}?case={case}"),
        None => format!("/mail/{mail}"),
    }
}

pub(super) fn is_unread(mail: &Conversation) -> bool {
    mail.answer == Some(ChangeAnswer::Open)
}

pub(super) fn is_open_change(mail: &Conversation) -> bool {
    mail.answer.iter().any(ChangeAnswer::has_open_note)
}

pub(super) fn is_order(mail: &Conversation) -> bool {
    mail.own.state == MessageState::Order
}

/// Reads the statement in a form about `mail`, if the form has one. An upload is asked no question.
pub(super) fn parse(
    form: &FormInput,
    mail: &Conversation,
) -> Result<Option<ChangeStatement>, PageError> {
    let digests = |name| -> Result<Vec<Digest>, PageError> {
        form.lines(name).into_iter().map(parse_field).collect()
    };
    match form.text("changes").as_str() {
        "mark" => Ok(Some(ChangeStatement::Mark {
            changed: digests("changed")?,
            cleared: digests("cleared")?,
        })),
        "close" => Ok(Some(ChangeStatement::Close {
            note: form.text("changes-note"),
        })),
        "" if mail.answer.is_none() => Ok(None),
        "" => {
            let content = serde_json::from_value(form.text("action").into()).ok();
            Ok(content.map(|content| ChangeStatement::Read { content }))
        }
        _ => Err(PageError::Malformed),
    }
}

/// Records a statement about an e-mail, and returns the path of the page on which the work goes on.
/// `back` is the case from which the clerk has come.
pub(super) async fn state(
    visit: &Visit,
    id: Digest,
    back: Option<Digest>,
    statement: &ChangeStatement,
) -> Result<String, PageError> {
    let path = format!("/v1/arrivals/{id}/changes");
    let _: Nothing = visit.post(&path, statement).await?;
    let mail = conversation(visit, id).await?;
    let case_page = |case: Option<Digest>| match case {
        Some(case) => format!("/orders/{case}/case"),
        None => "/".to_owned(),
    };

    Ok(match statement {
        ChangeStatement::Read { content } => match content {
            Content::NewOrder => format!("/orders/{id}"),
            Content::Change | Content::Both => page_of(id, back),
            Content::Neither => case_page(back.or(mail.own.case)),
        },
        ChangeStatement::Mark { changed, .. } if changed.is_empty() => case_page(back),
        ChangeStatement::Mark { changed, .. } => page_of(id, changed.first().copied()),
        _ if is_order(&mail) => format!("/orders/{id}"),
        _ => case_page(mail.own.case),
    })
}
