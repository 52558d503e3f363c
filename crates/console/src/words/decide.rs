//! The texts of the page that asks for a signature.

use bailiwick_answer::Language;

use super::{Text, format_count};

pub(crate) const TITLE: Text = [
    "Sign your decision",
    "Signer votre décision",
    "Entscheidung unterschreiben",
];
pub(crate) const IS_FINAL: Text = [
    "You can take a decision back until the records are released or the case is refused. After that it is final.",
    "Vous pouvez retirer une décision jusqu'à la remise des données ou au refus du dossier. Ensuite, elle est définitive.",
    "Sie können eine Entscheidung zurücknehmen, bis die Datensätze freigegeben sind oder der Vorgang abgelehnt ist. Danach ist sie endgültig.",
];
pub(crate) const TO_PANEL: Text = [
    "The rights panel decides first whether the case goes on.",
    "Le collège des droits fondamentaux décide d'abord si le dossier suit son cours.",
    "Zuerst entscheidet das Grundrechtsgremium, ob der Vorgang weiter bearbeitet wird.",
];
pub(crate) const TAKE_BACK_TITLE: Text = [
    "Take your decision back",
    "Retirer votre décision",
    "Entscheidung zurücknehmen",
];
pub(crate) const TAKEN_BACK: Text = [
    "It then no longer counts. To make the same decision again, you need your key file (“bailiwick review”).",
    "Elle ne comptera plus. Pour prendre à nouveau la même décision, il vous faudra votre fichier de clé (« bailiwick review »).",
    "Sie zählt dann nicht mehr. Um noch einmal dasselbe zu entscheiden, brauchen Sie Ihre Schlüsseldatei („bailiwick review“).",
];
pub(crate) const ANSWERS: Text = [
    "Your answers: you sign a digest of them",
    "Vos réponses : vous en signez une somme de contrôle",
    "Ihre Antworten, deren Prüfsumme Sie unterschreiben",
];
pub(crate) const SIGN: Text = [
    "Sign with your passkey",
    "Signer avec votre clé d'accès",
    "Mit Ihrem Passkey unterschreiben",
];
pub(crate) const RULE: Text = [
    "If your security key is asked for at any other time, stop and call us.",
    "Si votre clé de sécurité vous est demandée à un autre moment, arrêtez-vous et appelez-nous.",
    "Wird Ihr Sicherheitsschlüssel zu einem anderen Zeitpunkt verlangt, brechen Sie ab und rufen Sie uns an.",
];
pub(crate) const BACK: Text = [
    "Back to the case, without signing",
    "Retour au dossier, sans signer",
    "Zurück zum Vorgang, ohne zu unterschreiben",
];

/// The details of a request that a signing prompt mentions.
pub(crate) struct DecisionSummary<'a> {
    pub(crate) authority: &'a str,
    pub(crate) reference: &'a str,
    pub(crate) recipient: &'a str,
    /// The records to be disclosed, for example `2 IP addresses`.
    pub(crate) records: &'a str,
    /// The number of accounts, or 0 if the approver could not read the order.
    pub(crate) accounts: usize,
}

pub(crate) fn approve(language: Language, asked: &DecisionSummary<'_>) -> String {
    let accounts = |one, many, unknown: &str| match asked.accounts {
        0 => unknown.to_owned(),
        count => format_count(language, count as u32, one, many),
    };
    match language {
        Language::English => {
            let accounts = accounts("account", "accounts", "the order's accounts");
            format!(
                "You approve the disclosure of {} of {accounts} to {}, as requested by {} ({}).",
                asked.records, asked.recipient, asked.authority, asked.reference
            )
        }
        Language::French => {
            let accounts = accounts("compte", "comptes", "les comptes visés");
            format!(
                "Vous approuvez la communication de {} concernant {accounts}. Destinataire : {}. Autorité requérante : {} ({}).",
                asked.records, asked.recipient, asked.authority, asked.reference
            )
        }
        Language::German => {
            let accounts = accounts("Konto", "Konten", "den genannten Konten");
            format!(
                "Sie genehmigen die Herausgabe von {} zu {accounts}. Empfänger: {}. Ersuchende Behörde: {} ({}).",
                asked.records, asked.recipient, asked.authority, asked.reference
            )
        }
    }
}

/// Formats the prompt for approving a search.
pub(crate) fn approve_search(language: Language, asked: &DecisionSummary<'_>) -> String {
    match language {
        Language::English => {
            format!(
                "You approve that {} finds out who used the phone numbers and IP addresses in the order from {} ({}). No records are disclosed.",
                asked.recipient, asked.authority, asked.reference
            )
        }
        Language::French => {
            format!(
                "Vous approuvez que {} recherche à qui appartiennent les numéros de téléphone et les adresses IP visés par la demande {} ({}). Aucune donnée n'est communiquée.",
                asked.recipient, asked.reference, asked.authority
            )
        }
        Language::German => {
            format!(
                "Sie genehmigen, dass {} feststellt, wem die Telefonnummern und IP-Adressen im Ersuchen {} ({}) gehören. Es werden keine Datensätze herausgegeben.",
                asked.recipient, asked.reference, asked.authority
            )
        }
    }
}

pub(crate) fn refuse(language: Language, asked: &DecisionSummary<'_>, reason: &str) -> String {
    match language {
        Language::English => {
            let authority = asked.authority;
            let reference = asked.reference;
            format!("You refuse the request from {authority} ({reference}). Your reason: {reason}.")
        }
        Language::French => {
            let authority = asked.authority;
            let reference = asked.reference;
            format!("Vous refusez la demande {reference} ({authority}). Votre motif : {reason}.")
        }
        Language::German => {
            let authority = asked.authority;
            let reference = asked.reference;
            format!("Sie lehnen das Ersuchen {reference} ({authority}) ab. Ihr Grund: {reason}.")
        }
    }
}

/// Formats the effect of a refusal, from the approvals that the reviewer's committee still
/// needs and the number of approvers that could give one.
pub(crate) fn others(language: Language, needed: u8, left: u8) -> String {
    match language {
        Language::English => {
            if left < needed {
                "Your committee can then no longer approve the case: it is refused at once."
                    .to_owned()
            } else {
                let more = format_count(language, needed.into(), "more approval", "more approvals");
                let members = format_count(language, left.into(), "member", "members");
                format!("Your committee then needs {more}. {members} can still give one.")
            }
        }
        Language::French => {
            if left < needed {
                "Votre comité ne pourra plus approuver le dossier : il sera refusé aussitôt."
                    .to_owned()
            } else {
                let more = format_count(language, needed.into(), "approbation", "approbations");
                let members = format_count(language, left.into(), "membre peut", "membres peuvent");
                format!("Il faudra encore {more} de votre comité, où {members} en donner une.")
            }
        }
        Language::German => {
            if left < needed {
                "Ihr Ausschuss kann den Vorgang dann nicht mehr genehmigen: Er wird sofort abgelehnt."
                .to_owned()
            } else {
                let more = format_count(language, needed.into(), "Genehmigung", "Genehmigungen");
                let members =
                    format_count(language, left.into(), "Mitglied kann", "Mitglieder können");
                format!("Ihr Ausschuss braucht dann noch {more}. {members} eine erteilen.")
            }
        }
    }
}

/// Formats the prompt for taking a decision back, from the authority and its reference.
pub(crate) fn take_back(language: Language, authority: &str, reference: &str) -> String {
    match language {
        Language::English => {
            format!("You take back your decision on the request from {authority} ({reference}).")
        }
        Language::French => {
            format!("Vous retirez votre décision sur la demande {reference} ({authority}).")
        }
        Language::German => {
            format!(
                "Sie nehmen Ihre Entscheidung über das Ersuchen {reference} ({authority}) zurück."
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_order_that_cannot_be_read_is_not_said_to_have_no_accounts() {
        let asked = DecisionSummary {
            authority: "a court",
            reference: "26/1",
            recipient: "answers",
            records: "1 phone number",
            accounts: 0,
        };
        let sentence = approve(Language::English, &asked);
        assert!(sentence.contains("of the order's accounts"), "{sentence}");
    }
}
