//! Puts each fact of a case beside the judgement that depends on it.

use bailiwick_answer::Language;
use bailiwick_api::console::CaseFile;
use bailiwick_casework::lookup::CaseReply;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::OutcomeKind;

use super::agenda::{rule_question, rule_results};
use super::facts::{self, Fact, Section, fact};
use super::questions::Topic;
use super::{addresses, doubts, links};
use crate::pages::desk::lookup::{describe_account, describe_loss};
use crate::pages::jurisdiction_sentence;
use crate::texts::judgement as text;
use crate::words::{self, Text, case, codes, reasons};

/// Returns the evidence for a topic, and removes it from `sections`, which are folded away.
pub(super) fn take(
    language: Language,
    reply: &CaseReply,
    topic: Topic,
    sections: &mut Vec<Section>,
) -> Vec<Fact> {
    let mut evidence = Vec::new();
    let request = &reply.file.request;
    let is_large = request.purpose != Purpose::Search && case::is_unusually_large(request.count);
    let count = (topic == Topic::Request && is_large).then_some(&case::FOUND);
    for name in labels(topic).iter().chain(count) {
        for section in sections.iter_mut() {
            evidence.extend(
                section
                    .facts
                    .extract_if(.., |fact| fact.name == language.of(*name)),
            );
        }
    }

    sections.retain(|section| !section.facts.is_empty());
    let file = &reply.file;
    match topic {
        Topic::Order => evidence.extend([confirmation(language, file), statements(language, file)]),
        Topic::Rights => evidence.extend([
            fact(language.of(text::STATE), file.request.forum.as_str()),
            clerks_findings(language, file),
        ]),
        Topic::Request => {
            evidence.extend(scope(language, file));
            evidence.extend(lookups(language, reply));
        }
    }

    evidence.retain(|fact| !fact.values.is_empty());
    evidence
}

/// Adds to the folded `sections` where each account has records.
pub(super) fn fold_results(language: Language, reply: &CaseReply, sections: &mut [Section]) {
    let accounts = reply
        .records
        .iter()
        .map(|account| describe_account(language, account));
    let results = list(language.of(words::desk::FOUND), accounts);
    if let Some(last) = sections.last_mut().filter(|_| !results.values.is_empty()) {
        last.facts.push(results);
    }
}

fn labels(topic: Topic) -> &'static [Text] {
    match topic {
        Topic::Order => &[
            case::AUTHORITY,
            case::REFERENCE,
            case::ISSUED_AT,
            case::ISSUED_BY,
            case::VALIDATED_BY,
            case::SIGNATURE,
            case::LEGAL_BASIS,
            case::LAW,
            case::THREAT,
            case::SECRET,
        ],
        Topic::Rights => &[case::OFFENCE, case::CASE_TYPE, case::PART],
        Topic::Request => &[
            case::ACCOUNTS,
            case::NUMBERS,
            case::REQUEST_PERIOD,
            case::ORDER_PERIOD,
            case::PURPOSE,
        ],
    }
}

fn list(name: &'static str, values: impl IntoIterator<Item = String>) -> Fact {
    let values = values.into_iter().map(Into::into).collect();
    Fact { name, values }
}

/// Says whether a seal or a call-back takes the place of the officer's signature. This routine
/// finding has no question of its own.
fn confirmation(language: Language, file: &CaseFile) -> Fact {
    let reason = rule_results(file)
        .filter(|rule| rule.rule == "R02" && rule_question(rule).is_none())
        .find_map(|rule| rule.reason.as_deref());
    list(
        language.of(case::SIGNATURE),
        reason.map(|reason| reasons::translate(language, reason).text),
    )
}

/// Says who has signed which statement, such as the call-back.
fn statements(language: Language, file: &CaseFile) -> Fact {
    let signed = file.request.case.iter().flat_map(|case| &case.statements);
    list(
        language.of(text::STATEMENTS),
        signed.map(|statement| {
            format!(
                "{} {}",
                statement.by,
                codes::statement(language, &statement.what)
            )
        }),
    )
}

/// Lists the clerk's findings that the rules' results prove. A rule also passes if the rights panel
/// has cleared its finding, so the results prove nothing after a decision of the panel.
fn clerks_findings(language: Language, file: &CaseFile) -> Fact {
    let has_passed = |id: &str| {
        file.request.case.iter().all(|case| case.panel.is_empty())
            && rule_results(file).any(|rule| {
                rule.rule == id && OutcomeKind::from_word(&rule.outcome) == Some(OutcomeKind::Pass)
            })
    };
    let findings = [
        ("R11", text::DUAL),
        ("R19", text::NO_CONFLICT),
        ("R25", text::UNPROTECTED),
    ]
    .into_iter()
    .filter(|(rule, _)| has_passed(rule))
    .map(|(_, finding)| language.of(finding).to_owned());
    list(language.of(text::CLERK), findings)
}

/// Lists the order's kinds of records, and its targets that this request leaves out.
fn scope(language: Language, file: &CaseFile) -> Vec<Fact> {
    let (Some(order), Some(sheet)) = (facts::order(file), &file.order) else {
        return Vec::new();
    };

    let kinds = order
        .scope
        .kinds
        .iter()
        .map(|kind| words::desk::tables::kind(language, *kind).to_owned());

    let others = order
        .scope
        .subjects
        .iter()
        .filter(|target| !sheet.accounts.contains(target));

    vec![
        list(language.of(text::KINDS), kinds),
        list(language.of(text::OTHER_TARGETS), others.cloned()),
    ]
}

/// Lists the results of the approver's look-ups about the request's targets.
fn lookups(language: Language, reply: &CaseReply) -> Vec<Fact> {
    let unasked = jurisdiction_sentence(language, &reply.unasked, case::unasked).or_else(|| {
        reply
            .is_unasked_unknown
            .then(|| language.of(case::UNASKED_UNKNOWN).to_owned())
    });

    let loss = reply
        .may_be_lost
        .then(|| describe_loss(language, &[reply.file.request.jurisdiction]));

    let mut found = addresses::facts(language, &reply.file, &reply.matches);
    found.push(list(language.of(words::desk::FOUND), loss));
    found.push(list(language.of(case::LAST_ADDRESS), unasked));
    found.extend(links::fact(language, &reply.links));
    found.extend(doubts::fact(language, &reply.doubts));
    found.extend(
        reply
            .earlier_owner
            .map(|answer| doubts::earlier_owner(language, answer)),
    );

    found
}
