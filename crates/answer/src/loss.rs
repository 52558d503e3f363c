//! Tells an authority that a restore or a recovery may have lost data that concern its order.
//!
//! Every function takes the times of storage whose data may be lost, and says nothing if there are
//! none.

use crate::cover::Period;
use crate::language::Language;
use crate::readable::format_minute;

/// The reservation of every result, with `{}` for the times.
const LOST: [&str; 3] = [
    "After a failure of our systems, we may have lost data that they stored {} (UTC). Those data can also concern earlier dates. This answer may therefore be incomplete. Where it says that we hold or found no data, that does not prove that there were none.",
    "À la suite d'une défaillance de nos systèmes, nous avons peut-être perdu des données qu'ils ont stockées {} (UTC). Ces données peuvent aussi concerner des dates antérieures. Cette réponse peut donc être incomplète. Lorsqu'elle indique que nous ne détenons ou n'avons trouvé aucune donnée, cela ne prouve pas qu'il n'en a existé aucune.",
    "Nach einem Ausfall unserer Systeme sind möglicherweise Daten verloren gegangen, die {} (UTC) gespeichert wurden. Diese Daten können auch frühere Zeiten betreffen. Diese Antwort kann deshalb unvollständig sein. Wo sie erklärt, dass keine Daten gespeichert sind oder gefunden wurden, beweist das nicht, dass es keine gab.",
];

const DELETIONS: [&str; 3] = [
    "A deletion may have been lost too, so this answer may contain records that had been deleted.",
    "Une suppression a également pu être perdue, de sorte que cette réponse peut contenir des données qui avaient été supprimées.",
    "Auch eine Löschung kann verloren gegangen sein, sodass diese Antwort bereits gelöschte Datensätze enthalten kann.",
];

const NUMBERS: [&str; 3] = [
    "A new phone number, or the end of one, may be among the lost data. The start and the end of a number are therefore uncertain, and the account may no longer have had a number that is shown.",
    "Un nouveau numéro de téléphone, ou la fin d'un numéro, peut figurer parmi les données perdues. Le début et la fin d'un numéro sont donc incertains, et le compte n'avait peut-être plus un numéro indiqué.",
    "Unter den verlorenen Daten kann eine neue Telefonnummer oder das Ende einer Nummer sein. Beginn und Ende einer Nummer sind deshalb unsicher, und das Konto hatte eine genannte Nummer möglicherweise nicht mehr.",
];

const SEARCHES: [&str; 3] = [
    "Our search for a phone number or an IP address may have missed an account, or led to the wrong one.",
    "Notre recherche d'un numéro de téléphone ou d'une adresse IP a pu manquer un compte, ou aboutir au mauvais compte.",
    "Unsere Suche nach einer Telefonnummer oder IP-Adresse kann ein Konto übersehen oder zum falschen Konto geführt haben.",
];

/// The further statements of a document that a loss can make false.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Statements {
    /// The document has records.
    pub(crate) has_records: bool,
    /// It says when an account had a phone number.
    pub(crate) has_numbers: bool,
    /// It says who used a phone number or an IP address.
    pub(crate) has_search: bool,
}

/// Returns the reservation of a letter which says that nothing was found.
pub fn reservation(losses: &[Period], language: Language) -> Option<String> {
    let mut losses = losses.to_vec();
    losses.sort();
    // The partitions of a jurisdiction each have their own record of one failure.
    losses.dedup_by(|later, earlier| {
        let overlaps = later.from <= earlier.to;
        if overlaps {
            earlier.to = earlier.to.max(later.to);
        }
        overlaps
    });
    let [between, and] =
        [["between", "entre", "zwischen"], ["and", "et", "und"]].map(|word| language.of(word));
    let describe = |loss: &Period| {
        let [from, to] = [loss.from, loss.to].map(format_minute);
        format!("{between} {from} {and} {to}")
    };
    let times: Vec<String> = losses.iter().map(describe).collect();
    (!times.is_empty()).then(|| language.of(LOST).replace("{}", &times.join(", ")))
}

/// Returns the reservation of a document that also makes `statements`.
pub(crate) fn full_reservation(
    losses: &[Period],
    statements: Statements,
    language: Language,
) -> Option<String> {
    let further = [
        (statements.has_numbers, NUMBERS),
        (statements.has_search, SEARCHES),
        (statements.has_records, DELETIONS),
    ];
    let further = further
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, texts)| language.of(texts));
    let first = reservation(losses, language)?;
    Some(further.fold(first, |text, sentence| format!("{text} {sentence}")))
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn overlapping_losses_are_named_once() {
        let at = |hour: u64| Timestamp::from_seconds(hour * 3600);
        let losses = [(8, 9), (2, 4), (1, 3)].map(|(from, to)| Period {
            from: at(from),
            to: at(to),
        });
        let text = reservation(&losses, Language::English).expect("a reservation");
        let times = "stored between 1970-01-01 01:00 and 1970-01-01 04:00, \
                     between 1970-01-01 08:00 and 1970-01-01 09:00 (UTC)";
        assert!(text.contains(times), "{text}");
        assert_eq!(reservation(&[], Language::English), None);
    }
}
