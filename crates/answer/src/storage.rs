//! States when the records of an answer were stored.
//!
//! The service chooses the time in a record, and can send the record years later. The certificate
//! of authenticity therefore calls a record contemporaneous only if its time of storage shows that.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_types::Timestamp;

use crate::cover::Period;
use crate::language::Language;
use crate::package::AnswerRecord;
use crate::readable::format_minute;

/// The longest delay that the certificate calls "at or near the time". A time of storage is known
/// only to within an edge's session, which lasts up to an hour, so a shorter limit would exclude
/// records that were stored at once. [`Timeliness::statement`] gives the limit in words.
const MAX_PROMPT_DELAY: Duration = Duration::from_secs(2 * 3600);

/// How soon after its login or confirmation a record was stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Timeliness {
    Prompt,
    Late,
    Unknown,
    /// A thief may have sent the record, so its time of storage proves nothing.
    Suspect,
}

impl Timeliness {
    fn of_record(record: &AnswerRecord) -> Self {
        if record.suspect {
            return Self::Suspect;
        }
        let (Some(stored), Ok(at)) = (storage_period(record), Timestamp::parse_rfc3339(&record.at))
        else {
            return Self::Unknown;
        };
        if stored.to.since(at) <= MAX_PROMPT_DELAY {
            Self::Prompt
        } else if at < stored.from {
            Self::Late
        } else {
            Self::Unknown
        }
    }

    /// Returns the certificate's statement about such records, with `{}` for their number.
    fn statement(self) -> [&'static str; 3] {
        match self {
            Self::Prompt => [
                "Records that the provider's systems stored at or near the time of the login or confirmation, that is, within two hours: {}.",
                "Données que les systèmes du fournisseur ont stockées au moment de la connexion ou de la confirmation ou peu après, c'est-à-dire dans les deux heures : {}.",
                "Datensätze, die die Systeme des Anbieters zur Zeit der Anmeldung oder Bestätigung oder kurz danach gespeichert haben, das heißt binnen zwei Stunden: {}.",
            ],
            Self::Late => [
                "Records that were stored later, for example by an import from another system: {}. The tables mark them \"stored later\". Their times are those that the provider's service gave when it delivered them, and I do not certify that they were recorded at those times.",
                "Données stockées ultérieurement, par exemple lors d'une importation depuis un autre système : {}. Elles portent la mention « stocké plus tard » dans les tableaux. Leurs dates sont celles que le service du fournisseur a indiquées en les transmettant, et je n'atteste pas qu'elles ont été enregistrées à ces dates.",
                "Datensätze, die erst später gespeichert wurden, etwa durch einen Import aus einem anderen System: {}. Die Tabellen kennzeichnen sie mit „später gespeichert“. Ihre Zeiten hat der Dienst des Anbieters bei der Übergabe angegeben. Ich bescheinige nicht, dass sie zu diesen Zeiten aufgezeichnet wurden.",
            ],
            Self::Suspect => [
                "Records that may have been stored while an unauthorised person was able to add records: {}. The tables mark them \"may be forged\". I do not certify that they come from the provider's service.",
                "Données qui ont pu être stockées alors qu'une personne non autorisée était en mesure d'en ajouter : {}. Elles portent la mention « peut-être falsifié » dans les tableaux. Je n'atteste pas qu'elles proviennent du service du fournisseur.",
                "Datensätze, die möglicherweise gespeichert wurden, als Unbefugte Datensätze hinzufügen konnten: {}. Die Tabellen kennzeichnen sie mit „möglicherweise gefälscht“. Ich bescheinige nicht, dass sie vom Dienst des Anbieters stammen.",
            ],
            Self::Unknown => [
                "Records for which this answer does not show how soon they were stored: {}. I do not certify that they were recorded at the times that they state.",
                "Données pour lesquelles cette réponse n'établit pas dans quel délai elles ont été stockées : {}. Je n'atteste pas qu'elles ont été enregistrées aux dates qu'elles indiquent.",
                "Datensätze, bei denen diese Antwort nicht zeigt, wie bald sie gespeichert wurden: {}. Ich bescheinige nicht, dass sie zu den angegebenen Zeiten aufgezeichnet wurden.",
            ],
        }
    }
}

/// Formats the period in which a record was stored for a table, and marks a late or suspect one.
pub(crate) fn format_storage(record: &AnswerRecord, language: Language) -> String {
    let period = match storage_period(record) {
        None => language.of(["unknown", "inconnu", "unbekannt"]).to_owned(),
        Some(stored) => {
            let [from, to] = [stored.from, stored.to].map(format_minute);
            match to.split_once(' ') {
                Some((date, time)) if from.starts_with(date) => format!("{from} – {time}"),
                _ => format!("{from} – {to}"),
            }
        }
    };
    let mark = match Timeliness::of_record(record) {
        Timeliness::Late => ["stored later", "stocké plus tard", "später gespeichert"],
        Timeliness::Suspect => [
            "may be forged",
            "peut-être falsifié",
            "möglicherweise gefälscht",
        ],
        Timeliness::Prompt | Timeliness::Unknown => return period,
    };
    format!("{period} ({})", language.of(mark))
}

/// Returns whether the certificate says that a record was stored at or near the time of its event.
pub(crate) fn is_prompt(record: &AnswerRecord) -> bool {
    Timeliness::of_record(record) == Timeliness::Prompt
}

/// Returns what the certificate of authenticity says about when these records were stored. If any
/// were stored promptly, the first statement counts those.
pub(crate) fn statements(records: &[AnswerRecord], language: Language) -> Vec<String> {
    let mut counts = BTreeMap::<Timeliness, usize>::new();
    for record in records {
        *counts.entry(Timeliness::of_record(record)).or_default() += 1;
    }
    let about_periods = language.of([
        "The start, the last confirmation and the end of a phone number can come from other reports of the provider's service. I do not certify when those were made.",
        "Le début, la dernière confirmation et la fin d'un numéro de téléphone peuvent provenir d'autres signalements du service du fournisseur. Je n'atteste pas la date à laquelle ceux-ci ont été faits.",
        "Beginn, letzte Bestätigung und Ende einer Telefonnummer können aus anderen Meldungen des Dienstes stammen. Ich bescheinige nicht, wann diese erfolgt sind.",
    ]);
    let has_periods = records.iter().any(|record| record.from.is_some());
    counts
        .into_iter()
        .map(|(timeliness, count)| {
            language
                .of(timeliness.statement())
                .replace("{}", &count.to_string())
        })
        .chain(has_periods.then(|| about_periods.to_owned()))
        .collect()
}

fn storage_period(record: &AnswerRecord) -> Option<Period> {
    let parse = |text: &Option<String>| Timestamp::parse_rfc3339(text.as_deref()?).ok();
    Some(Period {
        from: parse(&record.stored_from)?,
        to: parse(&record.stored_until)?,
    })
}
