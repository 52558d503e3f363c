//! States that an account confirmed a phone number again, which a look-up in the other
//! jurisdictions has shown (docs/cryptography.md section 15).
//!
//! The look-up proves only the minute of that confirmation. The sentences therefore never say that
//! the earlier number ended then or lasted until then, and they name no jurisdiction.

use serde::{Deserialize, Serialize};

use crate::language::Language;
use crate::package::AnswerRecord;

const CONFIRMED_AGAIN: [&str; 3] = [
    "the account confirmed a number again on {minute}",
    "le compte a de nouveau confirmé un numéro le {minute}",
    "das Konto hat am {minute} erneut eine Nummer bestätigt",
];
const MAY_BE_FORGED: [&str; 3] = [
    "{minute} (may be forged)",
    "{minute} (peut-être falsifié)",
    "{minute} (möglicherweise gefälscht)",
];
const ENDED_AT_THE_LATEST: [&str; 3] = [
    "{confirmation}; ended by {minute} at the latest",
    "{confirmation} ; fin au plus tard le {minute}",
    "{confirmation}; Ende spätestens am {minute}",
];
const PROVES_ONLY_THE_MINUTE: [&str; 3] = [
    "A later confirmation shows only that the account confirmed a number in that minute. It may have been the same number or another one.",
    "Une confirmation ultérieure montre seulement que le compte a confirmé un numéro à cette minute. Il peut s'agir du même numéro ou d'un autre.",
    "Eine spätere Bestätigung zeigt nur, dass das Konto in dieser Minute eine Nummer bestätigt hat. Es kann dieselbe oder eine andere Nummer gewesen sein.",
];
const MAY_HAVE_LOST_NUMBER: [&str; 3] = [
    "The account confirmed a number again on {minute}. It may not have had the number in your order after that.",
    "Le compte a de nouveau confirmé un numéro le {minute}. Il se peut qu'il n'ait plus eu ensuite le numéro indiqué dans votre injonction.",
    "Das Konto hat am {minute} erneut eine Nummer bestätigt. Möglicherweise hatte es die Nummer aus Ihrer Anordnung danach nicht mehr.",
];
const NOT_ASKED: [&str; 3] = [
    "We could not ask every other jurisdiction whether the account confirmed a number again.",
    "Nous n'avons pas pu demander dans tous les autres ressorts si le compte a de nouveau confirmé un numéro.",
    "Wir konnten nicht in jedem anderen Rechtsraum nachfragen, ob das Konto erneut eine Nummer bestätigt hat.",
];
/// The reservation about an account that a number led to, and whose id no opened record shows.
pub(crate) const HOLDER_NOT_CHECKED: [&str; 3] = [
    "That our search led to an account does not prove that it had this number during the period, because we could not check whether it had confirmed a number in another jurisdiction.",
    "Que notre recherche ait mené à un compte ne prouve pas qu'il avait ce numéro pendant la période, car nous n'avons pas pu vérifier s'il avait confirmé un numéro dans une autre juridiction.",
    "Dass unsere Suche zu einem Konto geführt hat, beweist nicht, dass es diese Nummer im Zeitraum hatte, denn wir konnten nicht prüfen, ob es in einem anderen Rechtsraum eine Nummer bestätigt hatte.",
];
const FORMER_HOLDER: [&str; 3] = [
    "An account had confirmed {number}, but it confirmed a number again on {minute}, before the period of your order. We therefore cannot say that it had this number during the period, and do not name it.",
    "Un compte avait confirmé le {number}, mais il a de nouveau confirmé un numéro le {minute}, avant la période visée par votre injonction. Nous ne pouvons donc pas affirmer qu'il avait ce numéro pendant cette période, et ne le désignons pas.",
    "Ein Konto hatte {number} bestätigt, hat aber am {minute}, vor dem Zeitraum Ihrer Anordnung, erneut eine Nummer bestätigt. Wir können deshalb nicht sagen, dass es diese Nummer in dem Zeitraum hatte, und nennen es nicht.",
];

/// The result of asking the other jurisdictions about a record's account. Times are whole minutes
/// in UTC. An IP record has a result only if a phone number led to its account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Elsewhere {
    /// A minute in which the account confirmed a number again, which may have been the same one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmed_again: Option<String>,
    /// Whether a backend or an edge that has been declared stolen may have sent that confirmation.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub confirmed_again_suspect: bool,
    /// The end that the record's own jurisdiction knows, if it is later than that confirmation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_most_until: Option<String>,
    /// Whether some jurisdiction could not be asked.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub not_asked_elsewhere: bool,
    /// The order's numbers that led to the account, although it may no longer have had them. Only
    /// saved records have this, because a package does not link the account to those numbers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_holder: Vec<FormerHolder>,
}

impl Elsewhere {
    /// Describes the end of a phone number if the account confirmed a number again.
    pub fn end(&self, language: Language) -> Option<String> {
        let minute = self.confirmation_time(language)?;
        let confirmation = language.of(CONFIRMED_AGAIN).replace("{minute}", &minute);
        Some(match &self.at_most_until {
            None => confirmation,
            Some(end) => language
                .of(ENDED_AT_THE_LATEST)
                .replace("{minute}", &format_minute(end))
                .replace("{confirmation}", &confirmation),
        })
    }

    /// Puts the later confirmation and the end in doubt, after a theft has been declared. Returns
    /// whether that changed anything.
    pub fn doubt(&mut self) -> bool {
        let before = self.clone();
        self.confirmed_again_suspect = self.confirmed_again.is_some();
        self.at_most_until = None;
        for holder in &mut self.former_holder {
            holder.suspect = true;
        }
        *self != before
    }

    fn confirmation_time(&self, language: Language) -> Option<String> {
        let minute = self.confirmed_again.as_ref()?;
        Some(mark(minute, self.confirmed_again_suspect, language))
    }
}

/// An account that a search found by a phone number, and that confirmed a number in another
/// jurisdiction before the order's period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerHolder {
    /// The number in the order.
    pub number: String,
    /// The minute of the later confirmation, in UTC.
    pub confirmed_again: String,
    /// Whether a theft that was declared after the records were opened puts that minute in doubt.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspect: bool,
}

impl FormerHolder {
    /// Explains why the answer does not name the account.
    pub fn sentence(&self, language: Language) -> String {
        let minute = mark(&self.confirmed_again, self.suspect, language);
        language
            .of(FORMER_HOLDER)
            .replace("{minute}", &minute)
            .replace("{number}", &self.number)
    }
}

/// Returns the reservations that the look-up adds to a record.
pub fn reservations(record: &AnswerRecord, language: Language) -> Vec<String> {
    let elsewhere = &record.elsewhere;
    let confirmation = elsewhere.confirmation_time(language).map(|minute| {
        if record.is_phone() {
            language.of(PROVES_ONLY_THE_MINUTE).to_owned()
        } else {
            language
                .of(MAY_HAVE_LOST_NUMBER)
                .replace("{minute}", &minute)
        }
    });
    let not_asked = elsewhere
        .not_asked_elsewhere
        .then(|| language.of(NOT_ASKED).to_owned());
    confirmation.into_iter().chain(not_asked).collect()
}

/// A column of `records.csv`: its name, and a function that returns a record's cell.
type Column = (&'static str, fn(&Elsewhere) -> String);

/// Returns the columns that at least one of the records needs.
pub(crate) fn columns(records: &[AnswerRecord]) -> Vec<Column> {
    let all: [Column; 4] = [
        ("confirmed_again", |facts| {
            facts.confirmed_again.clone().unwrap_or_default()
        }),
        ("confirmed_again_suspect", |facts| {
            facts.confirmed_again_suspect.to_string()
        }),
        ("at_most_until", |facts| {
            facts.at_most_until.clone().unwrap_or_default()
        }),
        ("not_asked_elsewhere", |facts| {
            facts.not_asked_elsewhere.to_string()
        }),
    ];
    let is_needed = |(_, cell): &Column| {
        let usual = cell(&Elsewhere::default());
        records
            .iter()
            .any(|record| cell(&record.elsewhere) != usual)
    };
    all.into_iter().filter(is_needed).collect()
}

fn mark(minute: &str, is_suspect: bool, language: Language) -> String {
    let minute = format_minute(minute);
    if is_suspect {
        language.of(MAY_BE_FORGED).replace("{minute}", &minute)
    } else {
        minute
    }
}

/// Formats an RFC 3339 minute without its seconds, which are not known.
fn format_minute(text: &str) -> String {
    text.strip_suffix(":00Z")
        .unwrap_or(text)
        .replacen('T', " ", 1)
}
