//! States a reported end of a phone number that the provider does not rely on, and why.

use bailiwick_envelope::ending::{Doubt, DoubtfulEnding};
use serde::{Deserialize, Serialize};

use crate::language::Language;

/// A reported end of a phone number that is unconfirmed or may be forged. On the record of a login, it
/// concerns a number of an account that the order names by a phone number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DoubtfulEnd {
    /// The minute of the reported end, in UTC.
    pub doubtful_end: String,
    /// Why the end is doubtful.
    pub doubtful_because: Doubt,
    /// The minute by which the number had certainly ended, if a later end is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_by: Option<String>,
}

impl From<&DoubtfulEnding> for DoubtfulEnd {
    fn from(ending: &DoubtfulEnding) -> Self {
        Self {
            doubtful_end: ending.minute.to_string(),
            doubtful_because: ending.doubt,
            ended_by: ending.ended_by.map(|minute| minute.to_string()),
        }
    }
}

impl DoubtfulEnd {
    /// Returns the words that a table has in place of the number's end.
    pub fn mark(&self, language: Language) -> String {
        let doubtful = language.of(match self.doubtful_because {
            Doubt::Unconfirmed => [
                "end reported for {} (unconfirmed)",
                "fin signalée pour le {} (non confirmée)",
                "Ende gemeldet für {} (unbestätigt)",
            ],
            _ => [
                "end reported for {} (may be forged)",
                "fin signalée pour le {} (peut-être falsifiée)",
                "Ende gemeldet für {} (möglicherweise gefälscht)",
            ],
        });
        let mut mark = with_minute(doubtful, &self.doubtful_end);
        if let Some(certain) = &self.ended_by {
            let bound = language.of([
                "; ended by {} at the latest",
                " ; fin au plus tard le {}",
                "; Ende spätestens {}",
            ]);
            mark.push_str(&with_minute(bound, certain));
        }
        mark
    }

    /// Returns the sentences that stand beside the account's result.
    pub fn reservation(&self, language: Language) -> String {
        let text = language.of(match self.doubtful_because {
            Doubt::Unconfirmed => [
                "Our service reported that this account gave up a phone number at {} UTC. That report is waiting for confirmation, because unusually many such reports arrived. The account may not have had the number since then.",
                "Notre service a signalé que ce compte a abandonné un numéro de téléphone le {} UTC. Ce signalement est en attente de confirmation, car nous en avons reçu un nombre inhabituel. Il se peut que le compte n'ait plus eu ce numéro depuis lors.",
                "Unser Dienst hat gemeldet, dass dieses Konto am {} UTC eine Telefonnummer aufgegeben hat. Die Bestätigung dieser Meldung steht aus, weil ungewöhnlich viele solche Meldungen eingegangen sind. Möglicherweise hatte das Konto die Nummer seitdem nicht mehr.",
            ],
            _ => [
                "We received a report that this account gave up or replaced a phone number at {} UTC. It may be forged, because an unauthorised person may have been able to send such reports when it arrived. The account may or may not have had the number since then.",
                "Nous avons reçu un signalement selon lequel ce compte a abandonné ou remplacé un numéro de téléphone le {} UTC. Il est peut-être falsifié, car une personne non autorisée a pu être en mesure d'envoyer de tels signalements au moment de sa réception. Nous ne savons pas si le compte a eu ce numéro depuis lors.",
                "Uns wurde gemeldet, dass dieses Konto am {} UTC eine Telefonnummer aufgegeben oder ersetzt hat. Die Meldung kann gefälscht sein, weil Unbefugte bei ihrem Eingang möglicherweise solche Meldungen senden konnten. Ob das Konto die Nummer seitdem hatte, wissen wir nicht.",
            ],
        });
        with_minute(text, &self.doubtful_end)
    }
}

/// Puts an RFC 3339 minute into a text.
fn with_minute(text: &str, minute: &str) -> String {
    let time = minute.replacen('T', " ", 1);
    text.replace("{}", time.strip_suffix(":00Z").unwrap_or(&time))
}
