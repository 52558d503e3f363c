//! Lets a reviewer judge an order once. A further request of the unchanged order leaves out the
//! judgements that the same reviewer has signed, and cites those approvals. Any doubt brings all
//! questions back.
//!
//! # Security
//! An order's lead must not learn of its other parts. Neither its page nor its signed answers depend
//! on a review in another jurisdiction.

use std::collections::BTreeSet;

use bailiwick_api::cases::CaseHistory;
use bailiwick_api::console::CaseFile;
use bailiwick_api::desk::OfRequest;
use bailiwick_casework::lookup::CaseReply;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::sha256;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Digest, Jurisdiction, SubjectPseudonym};
use futures::future::join_all;

use super::questions::{CITATION, Question, Topic};
use super::{agenda, facts};
use crate::session::Review;
use crate::visit::Visit;

/// The questions that one reviewer must answer to approve a request.
pub(in crate::pages) struct Questionnaire {
    /// The questions about each of [`Topic::ALL`]. A topic that was judged before has only its
    /// findings.
    pub(super) topics: [Vec<Question>; 3],
    /// The requests for which the reviewer has judged those topics.
    pub(super) earlier: Vec<OfRequest>,
}

impl Questionnaire {
    pub(in crate::pages) async fn new(visit: &Visit, reply: &CaseReply, draft: &str) -> Self {
        let full = Self {
            topics: Topic::ALL.map(|topic| agenda::questions(reply, topic)),
            earlier: Vec::new(),
        };
        let Some(reviews) = standing_reviews(visit, reply).await else {
            return full;
        };

        let [mut order, mut rights, mut request] = full.topics.clone();

        // The same finding can have a new cause, such as another unread message.
        order.retain(|question| question.is_finding());
        if !has_new_people(&reply.file, &reviews) {
            rights.retain(|question| question.is_finding());
        }

        request.retain(|question| *question != Question::Matches);
        request.push(Question::Stands);
        let short = Self {
            topics: [order, rights, request],
            earlier: reviews.iter().map(|review| review.request_ref).collect(),
        };

        // An answer that the reviewer has already given for this request must not disappear.
        let kept = short.questions();
        let is_lost =
            |question: &Question| !kept.contains(question) && question.answer(draft).is_some();
        if full.questions().iter().any(is_lost) {
            full
        } else {
            short
        }
    }

    pub(in crate::pages) fn questions(&self) -> Vec<Question> {
        self.topics.concat()
    }

    /// Returns the lines with which a signed approval cites the earlier ones.
    pub(in crate::pages) fn citations(&self) -> String {
        let line = |request_ref: &OfRequest| {
            format!(
                "{CITATION} {} {}\n",
                request_ref.jurisdiction, request_ref.request
            )
        };
        self.earlier.iter().map(line).collect()
    }
}

/// Records the case for which the visitor is about to sign a decision.
pub(in crate::pages) fn note(visit: &Visit, request_ref: OfRequest, reply: &CaseReply) {
    if let Some(order) = order_digest(&reply.file) {
        visit.session.note_review(Review {
            request_ref,
            order,
            questions: order_questions(reply).map(Question::key).collect(),
            common_questions: common_questions(reply),
            is_search: reply.file.request.purpose == Purpose::Search,
            subjects: subjects(&reply.file).unwrap_or_default(),
        });
    }
}

/// Returns the visitor's last full review of this order, and the later ones that judged further
/// people. Returns `None` unless all their decisions on it are approvals that still stand.
async fn standing_reviews(visit: &Visit, reply: &CaseReply) -> Option<Vec<Review>> {
    let file = &reply.file;
    if file.taken_back || !file.now.approve || file.order.as_ref()?.refusal.is_some() {
        return None;
    }

    let all = visit.session.signed_reviews(order_digest(file)?);
    let mut signed = all.clone();
    signed.retain(|(review, _)| may_cite(file, review));
    let last_full = signed
        .iter()
        .rposition(|(_, answers)| Question::Genuine.answer(answers).is_some())?;

    // Another jurisdiction has its own rules, whose findings are asked in any case.
    let is_here = |review: &Review| review.request_ref.jurisdiction == file.request.jurisdiction;
    let questions: BTreeSet<String> = order_questions(reply).map(Question::key).collect();
    let common = common_questions(reply);
    let differs = |review: &Review| {
        review.common_questions != common || (is_here(review) && review.questions != questions)
    };
    if signed[last_full..]
        .iter()
        .any(|(review, _)| differs(review) || review.request_ref.request == file.request.id)
    {
        return None;
    }

    let may_be_lead = signed.iter().all(|(review, _)| is_here(review));
    let relevant = if may_be_lead { &signed } else { &all };
    let checks: Vec<_> = relevant
        .iter()
        .map(|(review, _)| is_standing(visit, review.request_ref))
        .collect();
    if join_all(checks).await.contains(&false) {
        return None;
    }

    let about_people = signed
        .into_iter()
        .skip(last_full)
        .filter(|(_, answers)| Question::Rights.answer(answers).is_some());
    Some(about_people.map(|(review, _)| review).collect())
}

/// Returns whether a review is of this request's jurisdiction, or of one that ranks before it in the
/// choice of the order's lead. In the second case, this request cannot be the lead.
fn may_cite(file: &CaseFile, review: &Review) -> bool {
    let request = &file.request;
    let other = review.request_ref.jurisdiction;
    let rank = |place: Jurisdiction| (place != request.forum, place);

    // A jurisdiction that allows no search cannot lead one.
    let could_lead = review.is_search || request.purpose != Purpose::Search;
    other == request.jurisdiction || (could_lead && rank(other) < rank(request.jurisdiction))
}

/// Returns whether the visitor's approval is logged, and nobody has refused the request or taken a
/// decision back. The console cannot know that itself, because a second look uses another device.
async fn is_standing(visit: &Visit, request_ref: OfRequest) -> bool {
    let path = format!("{}/history", visit.upstream_path(&request_ref));
    let Ok(history) = visit.get::<CaseHistory>(&path).await else {
        return false;
    };
    let mut is_logged = false;
    for event in &history.events {
        match (event.what.as_str(), event.outcome.as_deref()) {
            ("decided", Some("approve")) => is_logged |= event.by.as_ref() == Some(&visit.person),
            ("decided" | "taken-back" | "refused", _) => return false,
            _ => {}
        }
    }
    is_logged
}

/// Returns a digest of the order's text and files, as the reviewer's own approver has opened them.
fn order_digest(file: &CaseFile) -> Option<Digest> {
    let order = file.order.as_ref()?;
    let files = attachments_digest(&order.files);
    Some(sha256(
        &[&files.0[..], order.text.as_ref()?.as_bytes()].concat(),
    ))
}

/// Iterates over the questions under the first two judgements. They change with the findings.
fn order_questions(reply: &CaseReply) -> impl Iterator<Item = Question> {
    [Topic::Order, Topic::Rights]
        .into_iter()
        .flat_map(move |topic| agenda::questions(reply, topic))
}

fn common_questions(reply: &CaseReply) -> BTreeSet<String> {
    order_questions(reply)
        .filter(|question| !matches!(question, Question::Rule(_)))
        .map(Question::key)
        .collect()
}

fn subjects(file: &CaseFile) -> Option<BTreeSet<SubjectPseudonym>> {
    let request = facts::request(file)?;
    Some(request.scope.iter().map(|line| line.subject).collect())
}

/// Returns whether the request follows a search, and is about a person whom `reviews` did not
/// cover.
fn has_new_people(file: &CaseFile, reviews: &[Review]) -> bool {
    let is_judged = |subject: &SubjectPseudonym| {
        reviews
            .iter()
            .any(|review| review.subjects.contains(subject))
    };
    let mut targets = file.order.iter().flat_map(|order| &order.accounts);
    file.request.purpose != Purpose::Search
        && targets.any(|target| number_or_address(target).is_some())
        && !subjects(file).is_some_and(|subjects| subjects.iter().all(is_judged))
}
