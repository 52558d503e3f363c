//! Chooses the questions for a case: three judgements, and one question for each open finding.

use bailiwick_api::console::{CaseFile, RuleSheet};
use bailiwick_casework::lookup::CaseReply;
use bailiwick_casework::review::earlier_owner::EarlierOwner;
use bailiwick_policy::Reason;
use bailiwick_types::RequestState;

use super::questions::{Question, Topic};
use crate::texts::judgement as text;
use crate::words::{Text, rules};

/// Returns all questions about a topic, for a reviewer who has not judged the order before.
pub(super) fn questions(reply: &CaseReply, topic: Topic) -> Vec<Question> {
    let mut questions = Vec::new();
    for (about, finding) in findings(reply) {
        // Both policies can have the same finding.
        if about == topic && !questions.contains(&finding) {
            questions.push(finding);
        }
    }

    let is_single = why_single(&reply.file).is_some();
    if is_single {
        questions.extend(topic.judgement().criteria());
    }

    // No single question asks whether the request matches the original.
    if !is_single || topic == Topic::Request {
        questions.push(topic.judgement());
    }

    questions
}

/// Returns the reason why each criterion needs its own answer, if it does.
pub(super) fn why_single(file: &CaseFile) -> Option<Text> {
    let case = file.request.case.as_ref();
    if file.request.state == RequestState::Escalated
        || case.is_some_and(|case| !case.panel.is_empty())
    {
        return Some(text::SINGLE_PANEL);
    }
    (case?.priority == "emergency").then_some(text::SINGLE_EMERGENCY)
}

/// Iterates over the results of all rules, under each policy that applies.
pub(super) fn rule_results(file: &CaseFile) -> impl Iterator<Item = &RuleSheet> {
    file.order
        .iter()
        .flat_map(|order| &order.policies)
        .flat_map(|policy| &policy.rules)
}

/// Returns the question that a rule's result adds, if any.
pub(super) fn rule_question(rule: &RuleSheet) -> Option<Question> {
    match rule.reason.as_deref().and_then(Reason::from_word) {
        _ if rules::lets_pass(&rule.outcome) => None,
        // The third judgement makes this routine comparison.
        Some(Reason::TranscriptionToCompare | Reason::SealedFilesToCompare) => None,
        Some(reason) => Some(Question::Rule(reason)),
        None => Some(Question::Finding(text::FINDING_RULE)),
    }
}

fn rule_topic(rule: &RuleSheet) -> Topic {
    match rule.rule.as_str() {
        // Its only open finding is the exception for a victim, which R11 and R13 can have too.
        "R09" => Topic::Rights,
        "R01" | "R02" | "R03" | "R06" | "R07" | "R08" | "R21" | "R22" | "R24" => Topic::Order,
        "R11" | "R12" | "R13" | "R19" | "R25" => Topic::Rights,
        _ => Topic::Request,
    }
}

fn findings(reply: &CaseReply) -> impl Iterator<Item = (Topic, Question)> {
    let mail = reply.mail;
    let doubts = &reply.doubts;
    let is_reused = reply.earlier_owner == Some(EarlierOwner::Yes);
    let has_doubt = !doubts.ends.is_empty() || doubts.has_replaced_number;
    let has_link_finding = reply.links.iter().any(|link| !link.findings().is_empty());

    let is_unknown = mail.is_unknown
        || doubts.unknown
        || reply.earlier_owner == Some(EarlierOwner::Unknown)
        || reply.is_unasked_unknown
        || !reply.unasked.is_empty()
        || !reply.earlier_missing.is_empty();

    [
        (
            mail.sender.is_doubtful(),
            Topic::Order,
            text::FINDING_SENDER,
        ),
        (mail.has_unread, Topic::Order, text::FINDING_UNREAD),
        (is_reused, Topic::Request, text::FINDING_OWNER),
        (has_doubt, Topic::Request, text::FINDING_NUMBER),
        (is_unknown, Topic::Request, text::FINDING_UNKNOWN),
    ]
    .into_iter()
    .filter(|(is_open, ..)| *is_open)
    .map(|(_, topic, finding)| (topic, Question::Finding(finding)))
    .chain(has_link_finding.then_some((Topic::Request, Question::LINKS)))
    .chain(
        rule_results(&reply.file).filter_map(|rule| Some((rule_topic(rule), rule_question(rule)?))),
    )
}
