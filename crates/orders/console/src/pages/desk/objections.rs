//! Shows members of the rights panel why they are asked, and why reviewers objected to a request.
//! The desk opens the sealed reasons, and only for them.

use axum::http::StatusCode;
use bailiwick_answer::Language;
use bailiwick_api::console::{CaseFile, OrderSheet};
use bailiwick_api::desk::OfRequest;
use bailiwick_api::objection::OpenedObjection;
use bailiwick_api::referral::PanelFile;
use bailiwick_policy::Order;
use bailiwick_policy::checklist;
use bailiwick_types::{Name, RequestState};

use crate::page_error::PageError;
use crate::pages::case::Question;
use crate::visit::Visit;
use crate::words::referral::referral_sentences;
use crate::words::{case, cases, codes};

/// What only the rights panel reads about a request, formatted for display.
#[derive(Default)]
pub(super) struct ForPanel {
    /// The reasons for which the panel is asked. There are none once it has decided.
    pub(super) reasons: Vec<String>,
    pub(super) objections: Vec<Objection>,
}

/// A reviewer's objection, formatted for display.
pub(super) struct Objection {
    pub(super) who: String,
    /// The refusal's code, in words.
    pub(super) what: String,
    /// The paragraphs of the written reason. There are none if it did not arrive.
    pub(super) reason: Vec<String>,
    /// The questions that the reviewer answered with no or with a note, each with that answer.
    pub(super) doubts: Vec<(String, String)>,
}

/// Returns what the panel reads, or nothing if the visitor may not read it. If `file` lacks
/// the order because it was entered elsewhere, adds the copy that came with an objection.
pub(super) async fn read(
    visit: &Visit,
    request_ref: &OfRequest,
    file: &mut CaseFile,
) -> Result<ForPanel, PageError> {
    let request = &file.request;
    let is_open = request.state == RequestState::Escalated;
    let is_before_panel = is_open
        || request
            .case
            .as_ref()
            .is_some_and(|case| !case.panel.is_empty());
    if !visit.is_on_panel() || !is_before_panel {
        return Ok(ForPanel::default());
    }

    let path = format!("{}/objections", visit.upstream_path(request_ref));
    let list: PanelFile = match visit.get(&path).await {
        // The desk does not find the request, or the visitor sits on another jurisdiction's panel.
        Err(PageError::NotFound) => return Ok(ForPanel::default()),
        Err(PageError::Refused { status, .. }) if status == StatusCode::FORBIDDEN => {
            return Ok(ForPanel::default());
        }
        list => list?,
    };
    if file.order.is_none() {
        file.order = list.order.and_then(sheet);
    }

    let shown = |opened: &OpenedObjection| objection(visit.language, opened);
    let title = |id: &Name| visit.console.authority(id);
    Ok(ForPanel {
        reasons: if is_open {
            referral_sentences(visit.language, &list.referral.unwrap_or_default(), title)
        } else {
            Vec::new()
        },
        objections: list.objections.iter().map(shown).collect(),
    })
}

fn sheet(order: String) -> Option<OrderSheet> {
    Some(OrderSheet {
        accounts: Order::parse(&order).ok()?.scope.subjects,
        files: Vec::new(),
        text: Some(order),
        refusal: None,
        policies: Vec::new(),
    })
}

fn objection(language: Language, opened: &OpenedObjection) -> Objection {
    let seat = codes::seat(language, opened.role, opened.slot);
    let text = opened.answers.as_deref().unwrap_or_default();
    let doubt = |question: Question| {
        let answer = question.answer(text)?;
        let note = checklist::note(answer);
        let said = match checklist::verdict(answer) {
            Some(true) if note.is_empty() => return None,
            Some(true) => format!("{}. {note}", language.of(case::YES)),
            Some(false) => format!("{}. {note}", language.of(case::NO)),
            None => note.to_owned(),
        };
        Some((question.text(language), said))
    };

    Objection {
        who: match &opened.person {
            Some(person) => format!("{person} ({seat})"),
            None => seat,
        },
        what: cases::refused_by(language, codes::refusal(language, &opened.code)),
        reason: checklist::objection(text)
            .lines()
            .map(str::to_owned)
            .collect(),
        doubts: Question::all().filter_map(doubt).collect(),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_service::access::AccessRole;

    use crate::testing::{OBJECTION, World};

    #[tokio::test]
    async fn only_the_panel_reads_an_objection_beside_its_order() {
        let world = World::at(&Arc::default());
        let escalated = format!("/requests/DE/{}", "03".repeat(32));
        for (role, may_read) in [(AccessRole::Panel, true), (AccessRole::Clerk, false)] {
            world.give_roles(&[role]);
            let page = world.get(&escalated, &world.cookie()).await;
            assert_eq!(page.status, 200);
            for text in [OBJECTION, "No. no seal", "sold goods that never existed"] {
                assert_eq!(page.text.contains(text), may_read, "{text}: {}", page.text);
            }
        }
    }
}
