//! What the rules of the issuing state's policy would say of an order, before it is entered. The desk has the policies; members
//! judge the order by their own.

use bailiwick_answer::Language;
use bailiwick_api::desk::PolicyText;
use bailiwick_intake::{Objection, assess, assess_order};
use bailiwick_policy::Policy;
use bailiwick_service::clock;
use bailiwick_types::Jurisdiction;

use super::draft::{DraftStatus, OrderDraft, Source};
use crate::trouble::Trouble;
use crate::visit::Visit;
use crate::words::{reasons, rules, words};

/// What was found.
pub(super) struct Tried {
    pub(super) text: String,
    pub(super) objections: Vec<Objected>,
}

/// A rule that does not simply pass.
pub(super) struct Objected {
    pub(super) name: String,
    pub(super) demand: String,
    pub(super) reason: &'static str,
    pub(super) follows: &'static str,
    pub(super) colour: &'static str,
}

/// The state whose authority has sent the order, if anybody has said it.
fn forum(draft: &OrderDraft, stand: &DraftStatus) -> Option<Jurisdiction> {
    let typed = || {
        let forum = draft.typed.iter().find(|(key, _)| key == "forum");
        forum.and_then(|(_, code)| code.trim().parse().ok())
    };
    match (&stand.order, &*draft.source) {
        (Some(Ok((order, _))), _) => Some(order.forum),
        (_, Source::Received(received)) => typed().or(received.forum),
        _ => typed(),
    }
}

/// Tries the rules. `Ok(None)`: there are none for such an order.
///
/// # Errors
/// The state whose policy the desk does not have, or [`Trouble`].
pub(super) async fn tried(
    visit: &Visit,
    draft: &OrderDraft,
    stand: &DraftStatus,
) -> Result<Option<Tried>, Untried> {
    if draft.is_preservation() {
        return Ok(None);
    }
    let w = &words(visit.language).desk;
    let Some(forum) = forum(draft, stand) else {
        return Ok(Some(Tried {
            text: w.untried.to_owned(),
            objections: Vec::new(),
        }));
    };
    let read = visit.get(&format!("/v1/policies/{forum}")).await;
    let policy: PolicyText = read.map_err(|trouble| match trouble {
        Trouble::NotFound => Untried::NoPolicy(forum),
        other => Untried::Trouble(other),
    })?;
    let policy = Policy::parse(&policy.text).map_err(|_| Untried::NoPolicy(forum))?;
    let objections = match &stand.order {
        Some(Ok((order, text))) => assess_order(order, text, &policy, clock::now()),
        Some(Err(_)) => None,
        None => assess(&stand.filled, &policy, clock::now()),
    };
    let text = match &objections {
        None => w.untried.to_owned(),
        Some(objections) if objections.is_empty() => (w.no_objection)(forum.as_str()),
        Some(_) => (w.objections)(forum.as_str()),
    };
    let objections = objections.unwrap_or_default();
    Ok(Some(Tried {
        text,
        objections: objections
            .into_iter()
            .map(|one| objected(visit.language, one))
            .collect(),
    }))
}

/// Why no rule was tried.
pub(super) enum Untried {
    /// The desk has no policy of this state.
    NoPolicy(Jurisdiction),
    /// The desk does not answer.
    Trouble(Trouble),
}

fn objected(language: Language, objection: Objection) -> Objected {
    let w = &words(language).desk;
    let (follows, colour) = match objection.code {
        Some(_) => (w.would_refuse, "no"),
        None => (w.would_ask, "open"),
    };
    Objected {
        demand: rules::demand(language, &objection.rule, "").to_owned(),
        name: objection.rule,
        reason: reasons::reason(language, objection.reason),
        follows,
        colour,
    }
}
