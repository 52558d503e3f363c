//! Translates what the parser says about an authority's file: its remarks, and its names for
//! identifiers and kinds of data.

use bailiwick_answer::Language;
use bailiwick_order_files::{Data, Doubt, Identifier, Remark, Said};

use super::reasons::LocalisedReason;
use super::{Text, capitalised};
use crate::texts::remarks::*;

/// Translates a remark, and adds the field that it concerns.
pub(crate) fn doubt(language: Language, doubt: &Doubt) -> LocalisedReason {
    let mut sentence = match translation(language, &doubt.remark) {
        Some(text) => capitalised_reason(language, &text),
        None => in_english(&capitalised(&doubt.reason)),
    };
    sentence.text = format!("{} ({})", sentence.text, doubt.field);
    sentence
}

/// Returns the text of a remark, or `None` if it exists only in English.
fn translation(language: Language, remark: &Remark) -> Option<String> {
    let fixed = |text: Text| language.of(text).to_owned();
    Some(match remark {
        Remark::AsksForContent => fixed(ASKS_FOR_CONTENT),
        Remark::NotificationUnclear => fixed(NOTIFICATION_UNCLEAR),
        Remark::NoJudge => fixed(NO_JUDGE),
        Remark::NoOffence => fixed(NO_OFFENCE),
        Remark::IssuedBeforeValidation => fixed(ISSUED_BEFORE_VALIDATION),
        Remark::ApprovedBeforeValidation => fixed(APPROVED_BEFORE_VALIDATION),
        Remark::NoThreat => fixed(NO_THREAT),
        Remark::NoCertificate => fixed(NO_CERTIFICATE),
        Remark::EncryptedAnswer => fixed(ENCRYPTED_ANSWER),
        Remark::Test => fixed(TEST),
        Remark::UnknownObject(kind) => unknown_object(language, kind),
        Remark::OtherMessage => fixed(OTHER_MESSAGE),
        Remark::UnidentifiedAuthorisation => fixed(UNIDENTIFIED_AUTHORISATION),
        Remark::OtherState { object, message } => {
            other_state(language, object.as_str(), message.as_str())
        }
        Remark::Note(added) => note(language, added),
        Remark::Deadline(at) => deadline(language, at),
        Remark::ChecksumDiffers => fixed(CHECKSUM_DIFFERS),
        Remark::Status(value) => status(language, value),
        Remark::SeveralIdentifiers => fixed(SEVERAL_IDENTIFIERS),
        Remark::AccountType(kind) => account_type(language, kind),
        Remark::InvalidDate(_) => return None,
    })
}

fn capitalised_reason(language: Language, text: &str) -> LocalisedReason {
    LocalisedReason {
        text: capitalised(text),
        language: language.as_str(),
    }
}

/// Marks a text as English.
pub(crate) fn in_english(text: &str) -> LocalisedReason {
    LocalisedReason {
        text: text.to_owned(),
        language: Language::English.as_str(),
    }
}

/// Says that a value of the file was not understood.
pub(crate) fn unread(language: Language, said: &Said) -> LocalisedReason {
    let Said { field, value } = said;
    let text = not_understood(language, field, value);
    capitalised_reason(language, &text)
}

/// Says that the file has `count` parts, of which the page shows only the first.
pub(crate) fn parts(language: Language, count: usize) -> LocalisedReason {
    let text = several_parts(language, count);
    capitalised_reason(language, &text)
}

/// Returns the name of a category of data.
pub(crate) fn data(language: Language, data: Data) -> &'static str {
    language.of(match data {
        Data::Subscriber => DATA_SUBSCRIBER,
        Data::Identification => DATA_IDENTIFICATION,
        Data::Traffic => DATA_TRAFFIC,
        Data::Content => DATA_CONTENT,
        Data::Other => DATA_OTHER,
    })
}

/// Describes an identifier. One of a kind that Bailiwick does not store keeps the parser's name.
pub(crate) fn identifier(language: Language, identifier: &Identifier) -> String {
    let (kind, value) = match identifier {
        Identifier::Account(account) => (IDENTIFIER_ACCOUNT, account.clone()),
        Identifier::Phone(number) => (IDENTIFIER_PHONE, number.clone()),
        Identifier::Address(seen) => {
            let port = language.of(IDENTIFIER_ADDRESS_PORT);
            let parts: Vec<String> = std::iter::once(seen.address.to_string())
                .chain(seen.port.map(|number| format!("{port} {number}")))
                .chain(seen.connection().time_text())
                .collect();
            (IDENTIFIER_ADDRESS_IP_ADDRESS, parts.join(", "))
        }
        Identifier::Other { .. } => return identifier.to_string(),
    };
    format!("{} {value}", language.of(kind))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_remarks_on_a_european_form_are_translated() {
        let form = r#"
form = "epoc"
authority = { state = "DE", issuing = "Polizei Berlin", issuing_file = "2026/4711" }
identifiers = { users = ["account-4711"], from = 2026-12-01, to = 2026-12-02 }
data = { traffic = true, content = true }
deadline = { produce = "after-notification" }
issuing = { kind = "prosecutor", date = 2026-12-21, before_validation = true }
"#;
        let received = bailiwick_order_files::read(form.as_bytes()).expect("a form");
        assert!(received.doubts.len() >= 4, "{:?}", received.doubts);

        for warning in &received.doubts {
            for language in Language::ALL {
                assert_eq!(
                    doubt(language, warning).language,
                    language.as_str(),
                    "{warning:?}"
                );
            }
        }
    }

    #[test]
    fn a_remark_keeps_its_values_and_a_parsers_message_stays_in_english() {
        let [object, message] = ["FR", "DE"].map(|state| state.parse().expect("a state"));
        for (remark, expected, language) in [
            (
                Remark::OtherState { object, message },
                "Dieser Teil nennt FR, die Nachricht aber DE: Fragen Sie nach, welcher Staat sie erlassen hat (task)",
                "de",
            ),
            (
                Remark::Note("{} x".to_owned()),
                "Die Behörde ergänzt: {} x (task)",
                "de",
            ),
            (
                Remark::InvalidDate("not a date".to_owned()),
                "Not a date (task)",
                "en",
            ),
        ] {
            let shown = doubt(Language::German, &Doubt::new("task", remark));
            assert_eq!((shown.text.as_str(), shown.language), (expected, language));
        }
    }
}
