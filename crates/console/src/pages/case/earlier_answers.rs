//! Fills in the answers that a reviewer has signed for a search, when a further request for the same
//! order comes before them. Only the answers about the order itself carry over.

use bailiwick_api::console::CaseFile;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::sha256;
use bailiwick_policy::checklist::{self, LINK_QUESTIONS, QUESTIONS};
use bailiwick_types::Digest;

use crate::visit::Visit;

/// The questions on authenticity, competence, legal basis and date.
const CARRIED: [&str; 4] = [QUESTIONS[0], QUESTIONS[1], QUESTIONS[2], LINK_QUESTIONS[0]];

/// Returns a digest of the order's text and files, as the reviewer's own approver has opened them.
fn order_digest(file: &CaseFile) -> Option<Digest> {
    let order = file.order.as_ref()?;
    let files = attachments_digest(&order.files);
    Some(sha256(
        &[&files.0[..], order.text.as_ref()?.as_bytes()].concat(),
    ))
}

/// Records the decision that the visitor is about to sign, or `None` if they take theirs back.
pub(in crate::pages) fn note(visit: &Visit, file: &CaseFile, decision: Option<Decision>) {
    if file.request.purpose == Purpose::Search
        && let Some(order) = order_digest(file)
    {
        let search = (decision == Some(Decision::Approve)).then_some(file.request.id);
        visit.session.note_search(order, search);
    }
}

/// Returns the answers that carry over to this request, as a checklist text.
pub(super) fn find(visit: &Visit, file: &CaseFile) -> Option<String> {
    let search = visit.session.search_for(order_digest(file)?);
    let search = search.filter(|search| *search != file.request.id)?;
    let signed = visit.session.signed_answers(search)?;
    let line = |question: &str| {
        let answer = checklist::answer(&signed, question)?;
        Some(format!("{question} {answer}\n"))
    };
    CARRIED.into_iter().map(line).collect()
}
