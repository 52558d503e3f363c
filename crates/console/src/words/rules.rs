//! The translated plain-language descriptions of the policy rules and of their outcomes. The
//! reasons why a rule fails are in [`super::reasons`], and its limits in [`super::limits`].

use bailiwick_answer::Language;
use bailiwick_policy::RuleId;
use bailiwick_types::RequestState;

use super::codes;

/// Describes the requirement of a rule. For an unknown rule, returns the approver's own
/// description, `words`.
pub(crate) fn demand<'a>(language: Language, rule: &str, words: &'a str) -> &'a str {
    let rule: Result<RuleId, _> = rule.parse();
    rule.map_or(words, |rule| language.of(demanded(rule)))
}

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn demanded(rule: RuleId) -> [&'static str; 3] {
    match rule {
        RuleId::R01 => [
            "We know the authority, and it may send us orders.",
            "L'autorité nous est connue et peut s'adresser à nous.",
            "Wir kennen die Behörde, und sie darf sich an uns wenden.",
        ],
        RuleId::R02 => [
            "The order really comes from this authority.",
            "L'injonction émane bien de cette autorité.",
            "Die Anordnung stammt wirklich von dieser Behörde.",
        ],
        RuleId::R03 => [
            "The policy was in force when the request arrived.",
            "Les règles étaient en vigueur à la réception de la demande.",
            "Die Regeln galten, als das Ersuchen einging.",
        ],
        RuleId::R04 => [
            "This kind of order can ask for these data.",
            "Ce type d'injonction permet de demander ces données.",
            "Diese Art von Anordnung kann solche Daten verlangen.",
        ],
        RuleId::R05 => [
            "Whoever issued the order may ask for these data.",
            "L'auteur de l'injonction a le droit de demander ces données.",
            "Wer die Anordnung erlassen hat, darf solche Daten verlangen.",
        ],
        RuleId::R06 => [
            "If the issuer may not issue the order alone, a competent authority has validated it.",
            "Si l'auteur de l'injonction ne peut pas l'émettre seul, une autorité compétente l'a validée.",
            "Darf die erlassende Stelle nicht allein anordnen, hat eine zuständige Stelle die Anordnung bestätigt.",
        ],
        RuleId::R07 => [
            "The order is attached and unchanged, and was signed while it was valid.",
            "L'injonction est jointe, n'a pas été modifiée et a été signée pendant sa période de validité.",
            "Die Anordnung liegt bei, ist unverändert und wurde während ihrer Gültigkeit unterschrieben.",
        ],
        RuleId::R08 => [
            "The order cites its legal basis.",
            "L'injonction cite sa base légale.",
            "Die Anordnung nennt ihre Rechtsgrundlage.",
        ],
        RuleId::R09 => [
            "The order names its case and the offence.",
            "L'injonction indique la référence de l'affaire et l'infraction.",
            "Die Anordnung nennt das Aktenzeichen und die Straftat.",
        ],
        RuleId::R10 => [
            "The offence is serious enough.",
            "L'infraction est suffisamment grave.",
            "Die Straftat ist schwer genug.",
        ],
        RuleId::R11 => [
            "The conduct is an offence here, too, or is on the list of offences for which that is not required.",
            "Les faits sont aussi punissables ici, ou figurent sur la liste des infractions pour lesquelles ce n'est pas exigé.",
            "Die Tat ist auch hier strafbar, oder sie steht auf der Liste der Straftaten, bei denen das nicht erforderlich ist.",
        ],
        RuleId::R12 => [
            "The case is about neither speech nor politics.",
            "L'affaire ne porte ni sur des propos ni sur la politique.",
            "Es geht weder um Äußerungen noch um Politik.",
        ],
        RuleId::R13 => [
            "The person is a suspect, where the law demands that.",
            "La personne est suspecte, lorsque la loi l'exige.",
            "Die Person ist beschuldigt, soweit das Gesetz es verlangt.",
        ],
        RuleId::R14 => [
            "The accounts are identified correctly, and each only once.",
            "Les comptes sont désignés correctement, chacun une seule fois.",
            "Die Konten sind richtig bezeichnet, jedes nur einmal.",
        ],
        RuleId::R15 => [
            "The period has an end and is not too long. An IP address comes with its exact time and port.",
            "La période a une fin et n'est pas trop longue. Une adresse IP est accompagnée de l'heure exacte et du port.",
            "Der Zeitraum hat ein Ende und ist nicht zu lang. Zu einer IP-Adresse sind die genaue Uhrzeit und der Port angegeben.",
        ],
        RuleId::R16 => [
            "It does not ask about too many people.",
            "La demande ne vise pas trop de personnes.",
            "Es werden nicht zu viele Personen erfasst.",
        ],
        RuleId::R17 => [
            "It asks only for kinds of records that it may ask for.",
            "La demande ne vise que des types de données autorisés.",
            "Es werden nur zulässige Arten von Daten verlangt.",
        ],
        RuleId::R18 => [
            "This state may ask directly for records that are kept here.",
            "Cet État peut demander directement des données conservées ici.",
            "Dieser Staat darf hier gespeicherte Daten unmittelbar verlangen.",
        ],
        RuleId::R19 => [
            "No other state's law forbids the disclosure.",
            "Le droit d'aucun autre État n'interdit la communication.",
            "Kein Recht eines anderen Staates verbietet die Herausgabe.",
        ],
        RuleId::R20 => [
            "The authority has not already had an answer to this.",
            "L'autorité n'a pas déjà reçu de réponse à cette demande.",
            "Die Behörde hat darauf noch keine Antwort erhalten.",
        ],
        RuleId::R21 => [
            "An emergency is about a life in danger, and somebody has called the authority back.",
            "En cas d'urgence, une vie est en danger, et l'autorité a été rappelée.",
            "In einem Notfall ist ein Leben in Gefahr, und die Behörde wurde zurückgerufen.",
        ],
        RuleId::R22 => [
            "An order that has to be validated later has a deadline for that.",
            "Une injonction à valider ultérieurement est assortie d'un délai.",
            "Für eine spätere Bestätigung der Anordnung läuft eine Frist.",
        ],
        RuleId::R23 => [
            "The enforcing authority was notified, and has had time to object.",
            "L'autorité chargée de l'exécution a été informée et a eu le temps de s'opposer.",
            "Die Vollstreckungsbehörde wurde unterrichtet und hatte Zeit für Einwände.",
        ],
        RuleId::R24 => [
            "It is settled who informs the person, or until when nobody may.",
            "Il est établi qui informe la personne, ou jusqu'à quand il est interdit de le faire.",
            "Es steht fest, wer die Person unterrichtet oder bis wann das niemand darf.",
        ],
        RuleId::R25 => [
            "The person has no special protection, such as journalists or lawyers have.",
            "La personne ne bénéficie pas d'une protection particulière, comme celle des journalistes ou des avocats.",
            "Die Person ist nicht besonders geschützt, wie es Journalisten oder Anwälte sind.",
        ],
        RuleId::R26 => [
            "Nobody decides twice, or on a request that they entered.",
            "Nul ne décide deux fois, ni d'une demande qu'il a lui-même saisie.",
            "Niemand entscheidet zweimal oder über ein selbst eingetragenes Ersuchen.",
        ],
        RuleId::R27 => [
            "The records are protected from deletion.",
            "Les données sont protégées contre la suppression.",
            "Die Datensätze sind vor dem Löschen geschützt.",
        ],
        RuleId::R28 => [
            "The request is based on the version of the policies that we hold ourselves.",
            "La demande se fonde sur la version des règles que nous détenons nous-mêmes.",
            "Das Ersuchen beruht auf der Fassung der Regeln, die wir selbst haben.",
        ],
        RuleId::R29 => [
            "The request is in the log.",
            "La demande figure au journal.",
            "Das Ersuchen steht im Protokoll.",
        ],
        RuleId::R30 => [
            "Only the authority or our own desk can open the answer.",
            "Seule l'autorité ou notre propre bureau peut ouvrir la réponse.",
            "Nur die Behörde oder unsere eigene Stelle kann die Antwort öffnen.",
        ],
    }
}

/// Returns whether a rule with this outcome lets the request pass.
pub(crate) fn lets_pass(outcome: &str) -> bool {
    matches!(outcome, "pass" | "not applicable")
}

/// Returns the display text and CSS class for a rule's outcome. An unknown outcome is shown as
/// needing the reviewer's judgement.
pub(crate) fn outcome(language: Language, outcome: &str) -> (&'static str, &'static str) {
    let (texts, colour) = match outcome {
        "pass" => (["Met", "Respecté", "Erfüllt"], "yes"),
        "not applicable" => (["Does not apply", "Sans objet", "Trifft nicht zu"], ""),
        "fail" => (["Not met", "Non respecté", "Nicht erfüllt"], "no"),
        _ => (["For you to judge", "À apprécier", "Zu beurteilen"], "open"),
    };
    (language.of(texts), colour)
}

/// Translates a policy's overall result, which the approver writes in the form
/// `refuse overbroad (R16)`.
pub(crate) fn follows(language: Language, text: &str) -> String {
    let (said, rule) = match text.split_once(" (") {
        Some((said, rule)) => (said, Some(rule.trim_end_matches(')'))),
        None => (text, None),
    };
    match said.split_once(' ') {
        Some((word, code)) => disposition(language, word, rule, Some(code)),
        None => disposition(language, said, rule, None),
    }
}

/// Describes an approver's automatic assessment of a request, with the rule behind it and any
/// refusal code.
pub(crate) fn disposition(
    language: Language,
    word: &str,
    rule: Option<&str>,
    code: Option<&str>,
) -> String {
    let text = match word {
        "review" => language.of([
            "The committees can decide.",
            "Les comités peuvent décider.",
            "Die Ausschüsse können entscheiden.",
        ]),
        "escalate" => language.of([
            "The rights panel decides first.",
            "Le collège des droits fondamentaux décide d'abord.",
            "Zuerst entscheidet das Grundrechtsgremium.",
        ]),
        "hold" | "hold-for-authority" => {
            codes::state(language, RequestState::HeldForAuthority).meaning
        }
        "incomplete" => codes::state(language, RequestState::Incomplete).meaning,
        "refuse" => language.of([
            "The request must be refused.",
            "La demande doit être refusée.",
            "Das Ersuchen muss abgelehnt werden.",
        ]),
        "deny" => language.of([
            "The policy is not complete, and permits nothing.",
            "Les règles sont incomplètes et ne permettent rien.",
            "Die Regeln sind unvollständig und erlauben nichts.",
        ]),
        other => return other.to_owned(),
    };
    let reasons: Vec<&str> = code
        .map(|code| codes::refusal(language, code))
        .into_iter()
        .chain(rule)
        .collect();
    if reasons.is_empty() {
        text.to_owned()
    } else {
        format!("{} ({}).", text.trim_end_matches('.'), reasons.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::approval::RefusalCode;
    use bailiwick_policy::Disposition;

    use super::*;

    #[test]
    fn every_rule_has_words_in_each_language() {
        for rule in RuleId::ALL {
            let said = Language::ALL.map(|language| demand(language, rule.as_str(), "unknown"));
            let [english, french, german] = said;
            assert!(english != french && english != german && french != german);
            assert_ne!(english, "unknown");
        }
        assert_eq!(demand(Language::French, "R99", "as it is"), "as it is");
    }

    /// The inputs are formatted by `bailiwick-policy` itself, so this test notices a change of that
    /// format.
    #[test]
    fn what_follows_is_read_from_the_approvers_words() {
        let rule = RuleId::R16;
        let code = RefusalCode::Overbroad;
        for (said, words) in [
            (Disposition::Review, "The committees can decide."),
            (
                Disposition::Escalate { rule },
                "The rights panel decides first (R16).",
            ),
            (
                Disposition::HoldForAuthority,
                "The enforcing authority can still object.",
            ),
            (
                Disposition::Incomplete { rule },
                "Something must be added or corrected, or the authority called back (R16).",
            ),
            (
                Disposition::Refuse { rule, code },
                "The request must be refused (it asks for too much, R16).",
            ),
            (
                Disposition::Deny,
                "The policy is not complete, and permits nothing.",
            ),
        ] {
            assert_eq!(follows(Language::English, &said.to_string()), words);
        }
    }
}
