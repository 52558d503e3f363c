//! The translated display texts for enumerated values, such as request states, refusal codes and
//! the fields of an order. Adding an enum variant without its texts is a compile error.

use bailiwick_answer::Language;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_api::queue::LegalCategory;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::vocabulary::{CaseType, IssuerKind, Priority, SubjectRole, VictimClass};
use bailiwick_types::{Name, RequestState, Role, Slot};

use super::{Text, capitalised};
use crate::texts::codes::*;

/// A request's state, formatted for display.
#[derive(Clone, Copy)]
pub(crate) struct State {
    pub(crate) name: &'static str,
    /// A sentence that explains the next step or the outcome.
    pub(crate) meaning: &'static str,
    /// The CSS class of the state's label.
    pub(crate) colour: &'static str,
}

/// Returns the display texts for a request's state.
pub(crate) fn state(language: Language, state: RequestState) -> State {
    let (colour, name, meaning) = texts_of(state);
    State {
        name: language.of(name),
        meaning: language.of(meaning),
        colour,
    }
}

/// Returns the display texts for the state of a request with the given purpose. Searches have their
/// own texts, because they disclose no records.
pub(crate) fn state_of(language: Language, purpose: Purpose, state: RequestState) -> State {
    let general = self::state(language, state);
    if purpose != Purpose::Search {
        return general;
    }

    let (name, meaning) = match state {
        RequestState::Disclosed => (SEARCH_STATE_DISCLOSED, SEARCH_STATE_DISCLOSED_MEANING),
        RequestState::Delivered | RequestState::Closed => {
            (SEARCH_STATE_DELIVERED, SEARCH_STATE_DELIVERED_MEANING)
        }
        RequestState::NoData => (SEARCH_STATE_NO_DATA, SEARCH_STATE_NO_DATA_MEANING),
        RequestState::Failed => ([general.name; 3], SEARCH_STATE_FAILED),
        _ => return general,
    };

    State {
        name: language.of(name),
        meaning: language.of(meaning),
        colour: general.colour,
    }
}

/// The CSS class of a state's label, and its name and explanation in each language.
type StateTexts = (&'static str, Text, Text);

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn texts_of(state: RequestState) -> StateTexts {
    match state {
        RequestState::InReview => ("", STATE_IN_REVIEW, STATE_IN_REVIEW_MEANING),
        RequestState::Approved => ("yes", STATE_APPROVED, STATE_APPROVED_MEANING),
        RequestState::Releasing => ("yes", STATE_RELEASING, STATE_RELEASING_MEANING),
        RequestState::Disclosed => ("yes", STATE_DISCLOSED, STATE_DISCLOSED_MEANING),
        RequestState::Delivered => ("yes", STATE_DELIVERED, STATE_DELIVERED_MEANING),
        RequestState::NoData => ("", STATE_NO_DATA, STATE_NO_DATA_MEANING),
        RequestState::Refused => ("no", STATE_REFUSED, STATE_REFUSED_MEANING),
        RequestState::Recalled => ("no", STATE_RECALLED, STATE_RECALLED_MEANING),
        RequestState::Lapsed => ("no", STATE_LAPSED, STATE_LAPSED_MEANING),
        RequestState::Triage => ("", STATE_TRIAGE, STATE_TRIAGE_MEANING),
        RequestState::Incomplete => ("open", STATE_INCOMPLETE, STATE_INCOMPLETE_MEANING),
        RequestState::HeldForAuthority => (
            "open",
            STATE_HELD_FOR_AUTHORITY,
            STATE_HELD_FOR_AUTHORITY_MEANING,
        ),
        RequestState::Escalated => ("open", STATE_ESCALATED, STATE_ESCALATED_MEANING),
        RequestState::Withdrawn => ("no", STATE_WITHDRAWN, STATE_WITHDRAWN_MEANING),
        RequestState::Closed => ("yes", STATE_CLOSED, STATE_CLOSED_MEANING),
        RequestState::Failed => ("no", STATE_FAILED, STATE_FAILED_MEANING),
    }
}

/// Returns a short description of a refusal code.
pub fn refusal_of(language: Language, code: RefusalCode) -> &'static str {
    language.of(match code {
        RefusalCode::Authenticity => REFUSAL_AUTHENTICITY,
        RefusalCode::InvalidIssuingAuthority => REFUSAL_INVALID_ISSUING_AUTHORITY,
        RefusalCode::Incomplete => REFUSAL_INCOMPLETE,
        RefusalCode::ManifestErrors => REFUSAL_MANIFEST_ERRORS,
        RefusalCode::InsufficientInformation => REFUSAL_INSUFFICIENT_INFORMATION,
        RefusalCode::ServiceNotCovered => REFUSAL_SERVICE_NOT_COVERED,
        RefusalCode::OffenceNotCovered => REFUSAL_OFFENCE_NOT_COVERED,
        RefusalCode::Overbroad => REFUSAL_OVERBROAD,
        RefusalCode::NotReachableUseMla => REFUSAL_NOT_REACHABLE_USE_MLA,
        RefusalCode::ConflictOfLaw => REFUSAL_CONFLICT_OF_LAW,
        RefusalCode::ImmunityOrPrivilege => REFUSAL_IMMUNITY_OR_PRIVILEGE,
        RefusalCode::PressOrExpression => REFUSAL_PRESS_OR_EXPRESSION,
        RefusalCode::PoliticalOffence => REFUSAL_POLITICAL_OFFENCE,
        RefusalCode::FundamentalRights => REFUSAL_FUNDAMENTAL_RIGHTS,
        RefusalCode::NeBisInIdem => REFUSAL_NE_BIS_IN_IDEM,
        RefusalCode::NotSuspect => REFUSAL_NOT_SUSPECT,
        RefusalCode::DataNotHeld => REFUSAL_DATA_NOT_HELD,
        RefusalCode::Expired => REFUSAL_EXPIRED,
        RefusalCode::DeFactoImpossibility => REFUSAL_DE_FACTO_IMPOSSIBILITY,
        RefusalCode::EnforcingAuthority => REFUSAL_ENFORCING_AUTHORITY,
        RefusalCode::Duplicate => REFUSAL_DUPLICATE,
    })
}

/// Returns a short description of a refusal code given as a string. An unknown code is returned
/// unchanged.
pub(crate) fn refusal(language: Language, word: &str) -> &str {
    RefusalCode::from_word(word).map_or(word, |code| refusal_of(language, code))
}

/// Returns the display text for a legal category of data. A request for IP addresses may also ask
/// for phone numbers, and its category does not show that.
pub(crate) fn category(language: Language, category: LegalCategory) -> &'static str {
    language.of(match category {
        LegalCategory::Subscriber => CATEGORY_SUBSCRIBER,
        LegalCategory::Identification => CATEGORY_IDENTIFICATION,
        LegalCategory::Traffic => CATEGORY_TRAFFIC,
    })
}

/// Returns the display text for a request's purpose.
pub(crate) fn purpose(language: Language, purpose: Purpose) -> &'static str {
    language.of(match purpose {
        Purpose::Identify => PURPOSE_IDENTIFY,
        Purpose::History => PURPOSE_HISTORY,
        Purpose::Search => PURPOSE_SEARCH,
    })
}

/// Returns the text that is shown for a search in place of a number of records.
pub(crate) fn no_records(language: Language) -> &'static str {
    language.of(NONE)
}

/// Returns the display name of an instrument. European orders have an official name in each
/// language. Other names are derived from the policy's id.
pub(crate) fn instrument(language: Language, name: &Name) -> String {
    let texts = match Certificate::of(name) {
        Some(Certificate::Production) => INSTRUMENT_PRODUCTION,
        Some(Certificate::Preservation) => INSTRUMENT_PRESERVATION,
        None => return capitalised(&name.as_str().replace('-', " ")),
    };
    language.of(texts).to_owned()
}

/// Returns the display text for the role in which an order was issued.
pub(crate) fn issuer(language: Language, issuer: IssuerKind) -> &'static str {
    language.of(match issuer {
        IssuerKind::Judge => ISSUER_JUDGE,
        IssuerKind::Court => ISSUER_COURT,
        IssuerKind::InvestigatingJudge => ISSUER_INVESTIGATING_JUDGE,
        IssuerKind::Prosecutor => ISSUER_PROSECUTOR,
        IssuerKind::Police => ISSUER_POLICE,
        IssuerKind::Agency => ISSUER_AGENCY,
        IssuerKind::GrandJury => ISSUER_GRAND_JURY,
        IssuerKind::IndependentAuthoriser => ISSUER_INDEPENDENT_AUTHORISER,
        IssuerKind::CentralAuthority => ISSUER_CENTRAL_AUTHORITY,
    })
}

/// Returns the display text for an order's priority.
pub(crate) fn priority(language: Language, priority: Priority) -> &'static str {
    language.of(match priority {
        Priority::Routine => PRIORITY_ROUTINE,
        Priority::High => PRIORITY_HIGH,
        Priority::Emergency => PRIORITY_EMERGENCY,
    })
}

/// Returns the display text for the subject's role in the case, such as suspect or witness.
pub(crate) fn subject(language: Language, role: SubjectRole) -> &'static str {
    language.of(match role {
        SubjectRole::Suspect => SUBJECT_SUSPECT,
        SubjectRole::Accused => SUBJECT_ACCUSED,
        SubjectRole::Convicted => SUBJECT_CONVICTED,
        SubjectRole::Victim => SUBJECT_VICTIM,
        SubjectRole::Witness => SUBJECT_WITNESS,
        SubjectRole::Unstated => SUBJECT_UNSTATED,
    })
}

/// Returns the display text for the kind of person whose life is in danger.
pub(crate) fn victim(language: Language, victim: VictimClass) -> &'static str {
    language.of(match victim {
        VictimClass::Child => VICTIM_CHILD,
        VictimClass::KnownPerson => VICTIM_KNOWN_PERSON,
        VictimClass::Public => VICTIM_PUBLIC,
        VictimClass::Subject => VICTIM_SUBJECT,
    })
}

/// Returns the display text for a type of case.
pub(crate) fn case_type(language: Language, case: CaseType) -> &'static str {
    language.of(match case {
        CaseType::ChildExploitation => CASE_TYPE_CHILD_EXPLOITATION,
        CaseType::Corruption => CASE_TYPE_CORRUPTION,
        CaseType::Cybercrime => CASE_TYPE_CYBERCRIME,
        CaseType::Defamation => CASE_TYPE_DEFAMATION,
        CaseType::Drugs => CASE_TYPE_DRUGS,
        CaseType::Harassment => CASE_TYPE_HARASSMENT,
        CaseType::HateSpeech => CASE_TYPE_HATE_SPEECH,
        CaseType::HumanTrafficking => CASE_TYPE_HUMAN_TRAFFICKING,
        CaseType::MissingPerson => CASE_TYPE_MISSING_PERSON,
        CaseType::MoneyLaundering => CASE_TYPE_MONEY_LAUNDERING,
        CaseType::Fraud => CASE_TYPE_FRAUD,
        CaseType::SexualAbuse => CASE_TYPE_SEXUAL_ABUSE,
        CaseType::Theft => CASE_TYPE_THEFT,
        CaseType::Terrorism => CASE_TYPE_TERRORISM,
        CaseType::Violence => CASE_TYPE_VIOLENCE,
        CaseType::Other => CASE_TYPE_OTHER,
        CaseType::NotSpecified => CASE_TYPE_NOT_SPECIFIED,
    })
}

/// Returns the display name of a committee.
pub(crate) fn committee(language: Language, role: Role) -> &'static str {
    language.of(match role {
        Role::Workflow => COMMITTEE_WORKFLOW,
        Role::LegalReview => COMMITTEE_LEGAL_REVIEW,
    })
}

/// Returns the display name of an approver's slot in its committee.
pub(crate) fn seat(language: Language, role: Role, slot: Slot) -> String {
    let seat = language.of(SEAT_SEAT);
    format!("{}, {seat} {slot}", committee(language, role))
}

/// Describes a logged statement, given its code. An unknown code is returned unchanged.
pub(crate) fn statement(language: Language, word: &str) -> &str {
    language.of(match word {
        "called-back" => STATEMENT_CALLED_BACK,
        "transcribed" => STATEMENT_TRANSCRIBED,
        "notified" => STATEMENT_NOTIFIED,
        "enforcing-cleared" => STATEMENT_ENFORCING_CLEARED,
        "enforcing-objected" => STATEMENT_ENFORCING_OBJECTED,
        "validated" => STATEMENT_VALIDATED,
        "annulled" => STATEMENT_ANNULLED,
        "notice-settled" => STATEMENT_NOTICE_SETTLED,
        "withdrawn" => STATEMENT_WITHDRAWN,
        "reinstated" => STATEMENT_REINSTATED,
        "mailbox-checked" => STATEMENT_MAILBOX_CHECKED,
        _ => return word,
    })
}

/// Explains why a reviewer cannot decide on a case, given the approver's code for the reason.
pub(crate) fn obstacle(language: Language, word: &str) -> &'static str {
    language.of(match word {
        "decided" => OBSTACLE_DECIDED,
        "own-request" => OBSTACLE_OWN_REQUEST,
        "key-too-new" => OBSTACLE_KEY_TOO_NEW,
        "no-key" => OBSTACLE_NO_KEY,
        "no-passkey" => OBSTACLE_NO_PASSKEY,
        "taken-back" => OBSTACLE_TAKEN_BACK,
        // This covers `not-in-review` and unknown codes. The case's state gives the details.
        _ => OBSTACLE_OTHER,
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::statement::Stated;

    use super::*;

    /// Asserts that each text differs between all three languages.
    fn assert_distinct(texts: &[[&str; 3]]) {
        for [english, french, german] in texts {
            let is_translated = english != french && english != german && french != german;
            assert!(is_translated, "{english}, {french}, {german}");
        }
    }

    #[test]
    fn every_code_is_translated() {
        let all = |text: &dyn Fn(Language) -> &'static str| Language::ALL.map(text);
        for state in RequestState::ALL {
            let (_, name, meaning) = texts_of(state);
            assert_distinct(&[name, meaning]);
            let of_search = |language| state_of(language, Purpose::Search, state).meaning;
            assert_distinct(&[all(&of_search)]);
            let opens = of_search(Language::English).contains("open");
            assert!(!opens, "{state}: a search opens no records");
        }

        for code in RefusalCode::ALL {
            assert_distinct(&[all(&|language| refusal_of(language, code))]);
        }

        for kind in IssuerKind::ALL {
            assert_distinct(&[all(&|language| issuer(language, *kind))]);
        }

        for kind in CaseType::ALL {
            assert_distinct(&[all(&|language| case_type(language, *kind))]);
        }

        for &word in Stated::KNOWN_WORDS {
            let said = Language::ALL.map(|language| statement(language, word));
            assert_distinct(&[said]);
        }
    }

    #[test]
    fn an_order_is_called_as_its_law_calls_it() {
        let called = |name: &str| instrument(Language::German, &name.parse().expect("a name"));
        let european = called("european-production-order");
        assert_eq!(european, "Europäische Herausgabeanordnung");
        assert_eq!(called("part-3-authorisation"), "Part 3 authorisation");
    }

    #[test]
    fn a_word_that_is_new_stays_as_it_is() {
        assert_eq!(refusal(Language::German, "moonlight"), "moonlight");
        assert_eq!(refusal(Language::German, "overbroad"), "zu weit gefasst");
        assert_eq!(statement(Language::French, "moonlight"), "moonlight");
    }
}
