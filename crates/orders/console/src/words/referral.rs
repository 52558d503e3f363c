//! The sentences that tell the rights panel why it is asked, on its page and in its command.

use bailiwick_answer::Language;
use bailiwick_api::cases::CaseEvent;
use bailiwick_api::referral::{EarlierEnding, EarlierRefusal, Referral};
use bailiwick_policy::vocabulary::ProtectedSubject;
use bailiwick_policy::{Reason, RuleId};
use bailiwick_types::Name;

use super::desk::tables;
use super::{codes, reasons};
use crate::moments;
pub(crate) use crate::texts::referral::*;

/// Returns a sentence for each reason, and then says whether any may be missing. `title` gives the
/// name of an authority.
pub fn referral_sentences(
    language: Language,
    referral: &Referral,
    title: impl Fn(&Name) -> String,
) -> Vec<String> {
    let mut sentences = Vec::new();
    for words in &referral.reasons {
        match Reason::from_word(words) {
            Some(Reason::PanelRefusedBefore) if !referral.refusals.is_empty() => {
                let describe = |refusal| describe_refusal(language, refusal, &title);
                sentences.extend(referral.refusals.iter().map(describe));
            }
            Some(Reason::SubjectMayBeProtected) if !referral.protected.is_empty() => {
                let describe = |group: &String| describe_group(language, group);
                sentences.extend(referral.protected.iter().map(describe));
            }
            Some(Reason::SpeechOffence) => {
                let reason = reasons::reason(language, Reason::SpeechOffence);
                sentences.push(match &referral.conduct {
                    Some(label) => format!("{reason} {}", conduct(language, label)),
                    None => reason.to_owned(),
                });
            }
            Some(Reason::OtherOrderEnded) => {
                sentences.push(describe_endings(language, &referral.endings))
            }
            Some(reason) => sentences.push(reasons::reason(language, reason).to_owned()),
            None => sentences.push(describe_rule(language, words).to_owned()),
        }
    }

    sentences.extend(describe_objections(language, &referral.events));
    for (applies, text) in [
        (sentences.is_empty(), UNKNOWN),
        (referral.lacks_order, LACKS_ORDER),
        (referral.lacks_requests, LACKS_REQUESTS),
    ] {
        if applies {
            sentences.push(language.of(text).to_owned());
        }
    }
    sentences
}

fn describe_refusal(
    language: Language,
    refusal: &EarlierRefusal,
    title: &impl Fn(&Name) -> String,
) -> String {
    let reasons: Vec<&str> = refusal
        .codes
        .iter()
        .map(|code| codes::refusal(language, code))
        .collect();
    refused(
        language,
        &moments::day(language, refusal.at.0),
        &title(&refusal.authority),
        &refusal.reference,
        &reasons.join("; "),
    )
}

/// Says that an order in the case has ended, and which one if it has a request here.
fn describe_endings(language: Language, endings: &[EarlierEnding]) -> String {
    let mut sentences = vec![language.of(ENDED).to_owned()];
    sentences.extend(endings.iter().map(|ending| {
        ended_order(
            language,
            &moments::at(language, ending.entered_at.0),
            ending.by.as_str(),
            codes::statement(language, &ending.what),
            &moments::at(language, ending.at.0),
        )
    }));
    sentences.dedup();
    sentences.join(" ")
}

fn describe_group(language: Language, word: &str) -> String {
    let group =
        ProtectedSubject::from_word(word).map_or(word, |group| tables::protected(language, group));
    protected(language, group)
}

/// Describes a rule whose exact reason is not known. Other words are returned unchanged.
fn describe_rule(language: Language, words: &str) -> &str {
    match words.parse() {
        Ok(RuleId::R12) => language.of(OFFENCE),
        Ok(RuleId::R21) => language.of(EMERGENCY),
        Ok(RuleId::R25) => language.of(PERSON),
        _ => words,
    }
}

/// Describes the objections. The panel's own votes are a reason only once one was taken back.
fn describe_objections(language: Language, events: &[CaseEvent]) -> Vec<String> {
    let has_taken_back = events.iter().any(|event| event.what == "taken-back");
    let describe = |event: &CaseEvent| {
        let outcome = event.outcome.as_deref().unwrap_or_default();
        let reason = codes::refusal(language, outcome);
        let who = match &event.by {
            Some(person) => Some(person.to_string()),
            None => event
                .role
                .zip(event.slot)
                .map(|(role, slot)| codes::seat(language, role, slot)),
        };

        match event.what.as_str() {
            "decided" => Some(objected(language, &who?, reason)),
            "taken-back" => Some(taken_back(language, &who?)),
            _ if has_taken_back && outcome != "approve" => Some(vote(language, reason)),
            _ => None,
        }
    };
    events.iter().filter_map(describe).collect()
}
