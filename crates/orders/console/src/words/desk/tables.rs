//! The translated texts for enumerated values on an intake desk's pages: kinds of task, and the
//! fields of an order with their options.

use bailiwick_answer::Language;
use bailiwick_api::desk::TaskKind;
use bailiwick_policy::vocabulary::{Conflict, Extent, ProtectedSubject};
use bailiwick_types::Category;
use serde::de::DeserializeOwned;

use crate::texts::desk_tables::*;
use crate::texts::{arrival, typing};
use crate::words::codes;

/// Returns the short title of an entry in the clerks' to-do list.
pub(crate) fn task(language: Language, kind: TaskKind) -> &'static str {
    language.of(match kind {
        TaskKind::Transcription => TASK_TRANSCRIPTION,
        TaskKind::CallBack => TASK_CALL_BACK,
        TaskKind::Correction => TASK_CORRECTION,
        TaskKind::Signature => TASK_SIGNATURE,
        TaskKind::Notification => TASK_NOTIFICATION,
        TaskKind::Clearance => TASK_CLEARANCE,
        TaskKind::Panel => TASK_PANEL,
        TaskKind::Validation => TASK_VALIDATION,
        TaskKind::Letter => TASK_LETTER,
    })
}

/// Returns the instructions for an entry in the clerks' to-do list, without the contact to call.
pub(crate) fn how(language: Language, kind: TaskKind) -> &'static str {
    language.of(match kind {
        TaskKind::Transcription => HOW_TRANSCRIPTION,
        TaskKind::CallBack => HOW_CALL_BACK,
        TaskKind::Correction => HOW_CORRECTION,
        TaskKind::Signature => HOW_SIGNATURE,
        TaskKind::Notification => HOW_NOTIFICATION,
        TaskKind::Clearance => HOW_CLEARANCE,
        TaskKind::Panel => HOW_PANEL,
        TaskKind::Validation => HOW_VALIDATION,
        TaskKind::Letter => HOW_LETTER,
    })
}

/// Returns the to-do title that a member of the rights panel sees for a request that was referred
/// to the panel.
pub(crate) fn panel_task(language: Language, has_decided: bool) -> &'static str {
    language.of(if has_decided {
        YOU_HAVE_DECIDED
    } else {
        DECIDE_WHETHER_REQUEST_GOES
    })
}

/// Returns the instructions for a panel member, or the next step if the member has decided.
pub(crate) fn panel_how(language: Language, has_decided: bool) -> &'static str {
    language.of(if has_decided {
        REQUEST_NOW_WAITS_OTHER
    } else {
        READ_ORDER_BEFORE_ANSWER
    })
}

/// Returns the commands with which a person signs, on their own device, the result of a to-do item
/// such as a call-back. `request` holds the arguments that identify the request.
pub(crate) fn commands(kind: TaskKind, request: &str) -> Vec<String> {
    let state = |what: &str| format!("bailiwick request state {request} {what}");
    match kind {
        TaskKind::CallBack => vec![state("called-back --contact NUMBER")],
        TaskKind::Transcription => vec![state("transcribed")],
        TaskKind::Notification => vec![state("notified")],
        TaskKind::Clearance => vec![state("enforcing-cleared"), state("enforcing-objected")],
        TaskKind::Panel => vec![
            format!("bailiwick panel clear {request}"),
            format!("bailiwick panel refuse {request} --code CODE"),
        ],
        TaskKind::Validation => vec![state("validated --validation FILE")],
        TaskKind::Correction | TaskKind::Signature | TaskKind::Letter => Vec::new(),
    }
}

/// Returns the label of an order's field, or `None` if the field never appears in a form.
#[allow(clippy::too_many_lines, reason = "a table of texts")]
pub(crate) fn field(language: Language, key: &str) -> Option<&'static str> {
    let texts = match key {
        "forum" => FIELD_FORUM,
        "instrument" => FIELD_INSTRUMENT,
        "legal_basis" => FIELD_LEGAL_BASIS,
        "law" => FIELD_LAW,
        "answer_by" => FIELD_ANSWER_BY,
        "gag_until" => arrival::GAG,
        "authority" => FIELD_AUTHORITY,
        "officer" => FIELD_OFFICER,
        "issuer" => FIELD_ISSUER,
        "validator.kind" => FIELD_VALIDATOR_KIND,
        "validator.authority" => FIELD_VALIDATOR_AUTHORITY,
        "reference" => FIELD_REFERENCE,
        "offence.code" => FIELD_OFFENCE_CODE,
        "offence.label" => FIELD_OFFENCE_LABEL,
        "offence.maximum_years" => FIELD_OFFENCE_MAXIMUM_YEARS,
        "case_type" => FIELD_CASE_TYPE,
        "subject_role" => FIELD_SUBJECT_ROLE,
        "terms_violation" => FIELD_TERMS_VIOLATION,
        "priority" => FIELD_PRIORITY,
        "threat.victim" => FIELD_THREAT_VICTIM,
        "threat.statement" => FIELD_THREAT_STATEMENT,
        "issued_at" => FIELD_ISSUED_AT,
        "valid_from" => FIELD_VALID_FROM,
        "valid_until" => FIELD_VALID_UNTIL,
        "scope.subjects" | "scope.connections" => FIELD_SCOPE_SUBJECTS,
        "scope.kinds" => FIELD_SCOPE_KINDS,
        "scope.purpose" => FIELD_SCOPE_PURPOSE,
        "scope.last_address" | "scope.day_end" => FIELD_SCOPE_LAST_ADDRESS,
        "scope.extent" => FIELD_SCOPE_EXTENT,
        "scope.from" => FIELD_SCOPE_FROM,
        "scope.to" => FIELD_SCOPE_TO,
        _ => return None,
    };

    Some(language.of(texts))
}

/// Returns the label of a time field for a form on which the clerk chooses the time zone.
pub(crate) fn local_time_label(language: Language, key: &str) -> Option<&'static str> {
    let label = match key {
        "issued_at" => arrival::LOCAL_ISSUED_AT,
        "valid_from" => arrival::LOCAL_VALID_FROM,
        "valid_until" => arrival::LOCAL_VALID_UNTIL,
        "scope.from" => arrival::LOCAL_SCOPE_FROM,
        "scope.to" => arrival::LOCAL_SCOPE_TO,
        "answer_by" => typing::LOCAL_ANSWER_BY,
        "gag_until" => arrival::LOCAL_GAG,
        _ => return None,
    };
    Some(language.of(label))
}

/// Returns the label of one option of a field. An unknown option is returned unchanged.
pub(crate) fn option(language: Language, key: &str, word: &'static str) -> &'static str {
    /// Parses `word` as a `T`, and returns its translated text.
    fn text_of<T: DeserializeOwned>(
        language: Language,
        word: &str,
        text: fn(Language, T) -> &'static str,
    ) -> Option<&'static str> {
        let value = serde_json::from_value(word.into()).ok()?;
        Some(text(language, value))
    }

    let text = match key {
        "issuer" | "validator.kind" => text_of(language, word, codes::issuer),
        "case_type" => text_of(language, word, codes::case_type),
        "subject_role" => text_of(language, word, codes::subject),
        "priority" => text_of(language, word, codes::priority),
        "threat.victim" => text_of(language, word, codes::victim),
        "scope.kinds" => text_of(language, word, kind),
        "scope.purpose" => text_of(language, word, codes::purpose),
        "scope.extent" => text_of(language, word, extent),
        "scope.last_address" if word == "true" => Some(language.of(OPTION_LAST_ADDRESS)),
        "scope.last_address" => Some(language.of(OPTION_LAST_ADDRESS_NO)),
        "terms_violation" if word == "true" => Some(language.of(OPTION_TERMS_VIOLATION)),
        "terms_violation" => Some(language.of(OPTION_TERMS_VIOLATION_NO)),
        _ => None,
    };

    text.unwrap_or(word)
}

fn extent(language: Language, extent: Extent) -> &'static str {
    language.of(match extent {
        Extent::Stated => EXTENT_STATED,
        Extent::ToDate => EXTENT_TO_DATE,
        Extent::All => EXTENT_ALL,
        Extent::Other => EXTENT_OTHER,
    })
}

/// Returns the display text for a kind of record.
pub(crate) fn kind(language: Language, category: Category) -> &'static str {
    language.of(match category {
        Category::Phone => KIND_PHONE,
        Category::Ip => KIND_IP,
    })
}

/// The possible findings on dual criminality, each with its form value. The two flags say whether
/// the conduct is an offence where the records are kept, and where the provider is established.
pub(crate) const DUAL: [((bool, bool), &str); 4] = [
    ((true, true), "both"),
    ((true, false), "custody"),
    ((false, true), "establishment"),
    ((false, false), "neither"),
];

/// Returns the display text for the clerk's finding on dual criminality: whether the conduct is
/// also an offence where the records are kept, and where the provider is established.
pub(crate) fn dual(language: Language, custody: bool, establishment: bool) -> &'static str {
    language.of(match (custody, establishment) {
        (true, true) => DUAL_WHERE_RECORDS_WHERE,
        (true, false) => DUAL_ONLY_WHERE_RECORDS,
        (false, true) => DUAL_ONLY_WHERE_WE_ARE,
        (false, false) => DUAL_NOWHERE_ELSE,
    })
}

/// Returns the display text for a finding on whether the order conflicts with a third state's law.
pub(crate) fn conflict(language: Language, conflict: Conflict) -> &'static str {
    language.of(match conflict {
        Conflict::None => NO,
        Conflict::Possible => CONFLICT_POSSIBLE,
        Conflict::Confirmed => CONFLICT_CONFIRMED,
    })
}

/// Returns the display text for a class of specially protected people.
pub(crate) fn protected(language: Language, subject: ProtectedSubject) -> &'static str {
    language.of(match subject {
        ProtectedSubject::Journalist => PROTECTED_JOURNALIST,
        ProtectedSubject::Lawyer => PROTECTED_LAWYER,
        ProtectedSubject::MemberOfParliament => PROTECTED_MEMBER_OF_PARLIAMENT,
        ProtectedSubject::Refugee => PROTECTED_REFUGEE,
        ProtectedSubject::NonGovernmental => PROTECTED_NON_GOVERNMENTAL,
    })
}

/// Returns the text of the option with which a clerk states that they checked and found no
/// protected person.
pub(crate) fn unprotected(language: Language) -> &'static str {
    language.of(I_HAVE_CHECKED)
}

#[cfg(test)]
mod tests {
    use bailiwick_order_files::{Draft, Input, input};

    use super::*;

    /// A clerk who uses German or French must not be shown English labels.
    #[test]
    fn every_field_and_word_of_an_order_is_translated() {
        let mut urgent = Draft::default();
        urgent.set("priority", "emergency").expect("a word");
        urgent.set("validator.kind", "court").expect("a word");

        for key in urgent
            .missing()
            .into_iter()
            .map(|missing| missing.field)
            .chain(["priority", "validator.kind"])
        {
            // Documents are uploaded rather than typed, so they have no label.
            if key == "documents" {
                continue;
            }

            let names = Language::ALL.map(|language| field(language, key));
            assert!(names[0].is_some(), "{key}");
            assert!(names[0] != names[1] && names[0] != names[2], "{names:?}");

            let Some(Input::Choice(words) | Input::Choices(words)) = input(key) else {
                continue;
            };

            for word in words {
                let texts = Language::ALL.map(|language| option(language, key, word));
                assert!(texts[0] != texts[1] && texts[0] != texts[2], "{texts:?}");
            }
        }
    }

    #[test]
    fn every_task_is_translated() {
        for kind in TaskKind::ALL {
            for texts in [
                Language::ALL.map(|language| task(language, kind)),
                Language::ALL.map(|language| how(language, kind)),
            ] {
                let [english, french, german] = texts;
                assert!(english != french && english != german && french != german);
            }
        }
    }
}
