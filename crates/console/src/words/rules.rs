//! The translated plain-language descriptions of the policy rules and of their outcomes. The
//! reasons why a rule fails are in [`super::reasons`], and its limits in [`super::limits`].

use bailiwick_answer::Language;
use bailiwick_api::desk::RequestDetail;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_policy::{Disposition, OutcomeKind, RuleId};
use bailiwick_types::RequestState;

use super::{Text, codes};

/// Describes the requirement of a rule. For an unknown rule, returns the approver's own
/// description, `words`.
pub(crate) fn demand<'a>(language: Language, rule: &str, words: &'a str) -> &'a str {
    let rule: Result<RuleId, _> = rule.parse();
    rule.map_or(words, |rule| language.of(demand_text(rule)))
}

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn demand_text(rule: RuleId) -> Text {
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
            "The policy was in force when the request was entered.",
            "Les règles étaient en vigueur à la saisie de la demande.",
            "Die Regeln galten, als das Ersuchen eingetragen wurde.",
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
            "If the issuer may not issue the order alone, a competent authority has validated it. The policy may let an emergency order be validated later.",
            "Si l'auteur de l'injonction ne peut pas l'émettre seul, une autorité compétente l'a validée. Les règles peuvent admettre une validation ultérieure en cas d'urgence.",
            "Darf die erlassende Stelle nicht allein anordnen, hat eine zuständige Stelle die Anordnung bestätigt. Im Notfall können die Regeln eine spätere Bestätigung zulassen.",
        ],
        RuleId::R07 => [
            "The order is attached, unchanged and in force, and was signed with a certificate that was valid at the time.",
            "L'injonction est jointe, n'a pas été modifiée, est en vigueur et a été signée avec un certificat alors valable.",
            "Die Anordnung liegt bei, ist unverändert und in Kraft, und sie wurde mit einem damals gültigen Zertifikat unterschrieben.",
        ],
        RuleId::R08 => [
            "The order cites a legal basis that provides for this kind of order.",
            "L'injonction cite une base légale qui prévoit ce type d'injonction.",
            "Die Anordnung nennt eine Rechtsgrundlage, die diese Art von Anordnung vorsieht.",
        ],
        RuleId::R09 => [
            "The order names its case and the offence, and describes the conduct.",
            "L'injonction indique la référence de l'affaire et l'infraction, et décrit les faits.",
            "Die Anordnung nennt das Aktenzeichen und die Straftat, und sie beschreibt die Tat.",
        ],
        RuleId::R10 => [
            "The offence is serious enough for these data, or is on the list of offences for which that is not required.",
            "L'infraction est suffisamment grave pour ces données, ou figure sur la liste des infractions pour lesquelles ce n'est pas exigé.",
            "Die Straftat ist für diese Daten schwer genug, oder sie steht auf der Liste der Straftaten, bei denen das nicht erforderlich ist.",
        ],
        RuleId::R11 => [
            "Where the policy requires it, the conduct is also an offence both where the records are kept and where we are established. Listed offences are exempt.",
            "Lorsque les règles l'exigent, les faits sont aussi punissables tant là où les données sont conservées que là où nous sommes établis. Les infractions listées en sont dispensées.",
            "Soweit die Regeln es verlangen, ist die Tat sowohl am Ort der Speicherung als auch an unserem Sitz strafbar. Gelistete Straftaten sind ausgenommen.",
        ],
        RuleId::R12 => [
            "The policy does not exclude the offence. The rights panel decides cases about speech or politics, and others that the policy names.",
            "Les règles n'excluent pas l'infraction. Le collège des droits fondamentaux décide des affaires portant sur des propos ou sur la politique, et des autres affaires que les règles désignent.",
            "Die Regeln schließen die Straftat nicht aus. Über Fälle zu Äußerungen oder Politik und über weitere in den Regeln genannte Fälle entscheidet das Grundrechtsgremium.",
        ],
        RuleId::R13 => [
            "The person is a suspect, and the conduct breaches our terms of service, each where the policy requires it.",
            "La personne est suspecte, et les faits enfreignent nos conditions d'utilisation, dans la mesure où les règles l'exigent.",
            "Die Person ist beschuldigt, und die Tat verstößt gegen unsere Nutzungsbedingungen, jeweils soweit die Regeln es verlangen.",
        ],
        RuleId::R14 => [
            "The accounts are identified correctly, and each only once.",
            "Les comptes sont désignés correctement, chacun une seule fois.",
            "Die Konten sind richtig bezeichnet, jedes nur einmal.",
        ],
        RuleId::R15 => [
            "The period is over and is not too long. An IP address is public and comes with its exact time, and with its port if it is shared.",
            "La période est écoulée et n'est pas trop longue. Une adresse IP est publique et accompagnée de l'heure exacte, ainsi que du port si elle est partagée.",
            "Der Zeitraum ist abgelaufen und nicht zu lang. Eine IP-Adresse ist öffentlich und mit genauer Uhrzeit angegeben, bei geteilten Adressen auch mit Port.",
        ],
        RuleId::R16 => [
            "The request does not cover too many people or records.",
            "La demande ne vise pas trop de personnes ni trop de données.",
            "Das Ersuchen erfasst nicht zu viele Personen oder Datensätze.",
        ],
        RuleId::R17 => [
            "The policy allows the kinds of records, their purpose, and any search by phone number or IP address.",
            "Les règles autorisent les types de données, leur finalité et toute recherche par numéro de téléphone ou par adresse IP.",
            "Die Regeln lassen die Datenarten, ihren Zweck und eine etwaige Suche nach Telefonnummer oder IP-Adresse zu.",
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
            "The authority has not already had an answer to this. Reviewers judge any other request about the same order or person.",
            "L'autorité n'a pas déjà reçu de réponse à cette demande. Les comités apprécient toute autre demande visant la même injonction ou la même personne.",
            "Die Behörde hat darauf noch keine Antwort erhalten. Andere Ersuchen zu derselben Anordnung oder Person beurteilen die Ausschüsse.",
        ],
        RuleId::R21 => [
            "In an emergency, a life is in danger, a second person has called the authority back, and the officer is within the daily limit. The rights panel decides if it is the officer's first order, or has neither a signature nor a seal.",
            "En cas d'urgence, une vie est en danger, une seconde personne a rappelé l'autorité, et le signataire respecte la limite quotidienne. Le collège des droits fondamentaux décide s'il s'agit de sa première injonction, ou si elle ne porte ni signature ni cachet.",
            "In einem Notfall ist ein Leben in Gefahr, eine zweite Person hat die Behörde zurückgerufen, und die unterzeichnende Person hält die Tagesgrenze ein. Über ihre erste Anordnung, und über eine ohne Unterschrift und Siegel, entscheidet das Grundrechtsgremium.",
        ],
        RuleId::R22 => [
            "An emergency order that has to be validated later has a deadline for that, which has not passed.",
            "Une injonction d'urgence à valider ultérieurement est assortie d'un délai, qui n'est pas écoulé.",
            "Für die spätere Bestätigung einer Notfallanordnung gilt eine Frist, die noch nicht abgelaufen ist.",
        ],
        RuleId::R23 => [
            "The enforcing authority was notified and has not objected. Except in an emergency, it has agreed or its time is over.",
            "L'autorité chargée de l'exécution a été informée et ne s'est pas opposée. Sauf urgence, elle a donné son accord ou son délai est écoulé.",
            "Die Vollstreckungsbehörde wurde unterrichtet und hat keine Einwände erhoben. Außer im Notfall hat sie zugestimmt, oder ihre Frist ist abgelaufen.",
        ],
        RuleId::R24 => [
            "It is settled who informs the person, or until when that is forbidden. Such a ban is not longer than the policy allows.",
            "Il est établi qui informe la personne, ou jusqu'à quand il est interdit de le faire. Cette interdiction ne dépasse pas la durée permise.",
            "Es steht fest, wer die Person unterrichtet oder bis wann das verboten ist. Ein solches Verbot gilt nicht länger, als die Regeln erlauben.",
        ],
        RuleId::R25 => [
            "The person has no special protection, such as journalists or lawyers have. Otherwise the rights panel decides.",
            "La personne ne bénéficie pas d'une protection particulière, comme celle des journalistes ou des avocats. Sinon, le collège des droits fondamentaux décide.",
            "Die Person ist nicht besonders geschützt, wie es Journalisten oder Anwälte sind. Andernfalls entscheidet das Grundrechtsgremium.",
        ],
        RuleId::R26 => [
            "Enough reviewers of each committee have approved. No person decides twice, or on a request that they entered.",
            "Chaque comité a donné assez d'approbations. Nul ne décide deux fois, ni d'une demande qu'il a lui-même saisie.",
            "In jedem Ausschuss haben genug Personen genehmigt. Niemand entscheidet zweimal oder über ein selbst eingetragenes Ersuchen.",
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
            "The recipient and its key are on record for this authority, and for searches if the request is one.",
            "Le destinataire et sa clé sont enregistrés pour cette autorité, et pour les recherches s'il s'agit d'une recherche.",
            "Der Empfänger und sein Schlüssel sind für diese Behörde eingetragen, bei einer Suche auch für Suchen.",
        ],
    }
}

/// Says in a few words why a request was refused. If approvers refused it, this is the failure of
/// the rule that they cite, because several rules share a code.
pub(crate) fn refusal_of_request(language: Language, request: &RequestDetail) -> Option<&str> {
    let code = request.refusal.as_deref()?;
    let rule = request
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter(|said| said.code.as_deref() == Some(code))
        .filter_map(|said| said.rule.as_deref())
        .min();
    Some(refusal(language, rule, code))
}

/// Says in a few words why a rule refuses with `code`.
fn refusal<'a>(language: Language, rule: Option<&str>, code: &'a str) -> &'a str {
    rule.and_then(|rule| rule.parse::<RuleId>().ok())
        .zip(RefusalCode::from_word(code))
        .and_then(|(rule, code)| failure(rule, code))
        .map_or(codes::refusal(language, code), |texts| language.of(texts))
}

/// Describes a rule's failure, if the description of its code would be vague or untrue.
fn failure(rule: RuleId, code: RefusalCode) -> Option<Text> {
    use RefusalCode as Code;

    Some(match (rule, code) {
        (RuleId::R01, Code::InvalidIssuingAuthority) => [
            "the authority is not registered for such orders",
            "autorité non enregistrée pour de telles injonctions",
            "Behörde für solche Anordnungen nicht registriert",
        ],
        (RuleId::R04, Code::ServiceNotCovered) => [
            "this kind of order cannot ask for these data",
            "ce type d'injonction ne permet pas de demander ces données",
            "diese Art von Anordnung erfasst solche Daten nicht",
        ],
        (RuleId::R06, Code::InvalidIssuingAuthority) => [
            "no competent authority has validated it",
            "aucune autorité compétente ne l'a validée",
            "von keiner zuständigen Stelle bestätigt",
        ],
        (RuleId::R06, Code::Authenticity) => [
            "its validation could not be verified",
            "validation non vérifiée",
            "Echtheit der Bestätigung nicht erwiesen",
        ],
        (RuleId::R10, Code::OffenceNotCovered) => [
            "the offence is not serious enough",
            "infraction insuffisamment grave",
            "Straftat nicht schwer genug",
        ],
        (RuleId::R11, Code::OffenceNotCovered) => [
            "the conduct is not an offence where the records are kept, or where we are established",
            "faits non punissables là où les données sont conservées, ou là où nous sommes établis",
            "Tat am Ort der Speicherung oder an unserem Sitz nicht strafbar",
        ],
        (RuleId::R12, _) => [
            "the policy excludes this offence",
            "infraction exclue par les règles",
            "Straftat durch die Regeln ausgeschlossen",
        ],
        (RuleId::R13, Code::OffenceNotCovered) => [
            "the order shows no breach of our terms of service",
            "aucun manquement à nos conditions d'utilisation n'est établi",
            "kein Verstoß gegen unsere Nutzungsbedingungen ersichtlich",
        ],
        (RuleId::R15, Code::Overbroad) => [
            "the period is too long",
            "période trop longue",
            "Zeitraum zu lang",
        ],
        (RuleId::R17, Code::ServiceNotCovered) => [
            "the policy does not allow these data or this search",
            "données ou recherche non autorisées par les règles",
            "Daten oder Suche nach den Regeln nicht zulässig",
        ],
        (RuleId::R21, Code::Authenticity) => [
            "the emergency could not be confirmed",
            "urgence non confirmée",
            "Notfall nicht bestätigt",
        ],
        (RuleId::R22, Code::InvalidIssuingAuthority) => [
            "it was not validated in time",
            "validation non intervenue à temps",
            "nicht fristgerecht bestätigt",
        ],
        (RuleId::R29, Code::Authenticity) => [
            "its entry in the log could not be verified",
            "inscription au journal non vérifiée",
            "Eintrag im Protokoll nicht nachgewiesen",
        ],
        (RuleId::R30, Code::Authenticity) => [
            "the chosen recipient may not receive the answer",
            "le destinataire choisi ne peut pas recevoir la réponse",
            "der gewählte Empfänger darf die Antwort nicht erhalten",
        ],
        _ => return None,
    })
}

/// Returns whether a rule with this outcome lets the request pass.
pub(crate) fn lets_pass(outcome: &str) -> bool {
    matches!(
        OutcomeKind::from_word(outcome),
        Some(OutcomeKind::Pass | OutcomeKind::NotApplicable)
    )
}

/// Returns the display text and CSS class for a rule's outcome. An unknown outcome is shown as
/// needing the reviewer's judgement.
pub(crate) fn outcome(language: Language, outcome: &str) -> (&'static str, &'static str) {
    let (texts, colour) = match OutcomeKind::from_word(outcome) {
        Some(OutcomeKind::Pass) => (["Met", "Respecté", "Erfüllt"], "yes"),
        Some(OutcomeKind::NotApplicable) => {
            (["Does not apply", "Sans objet", "Trifft nicht zu"], "")
        }
        Some(OutcomeKind::Fail) => (["Not met", "Non respecté", "Nicht erfüllt"], "no"),
        Some(OutcomeKind::NeedsHuman) | None => {
            (["For you to judge", "À apprécier", "Zu beurteilen"], "open")
        }
    };
    (language.of(texts), colour)
}

/// Translates a policy's overall result, as the approver reports it. An unknown result stays in
/// English.
pub(crate) fn follows(language: Language, text: &str) -> String {
    let (word, rule, code) = match Disposition::parse(text) {
        Some(Disposition::Review) => ("review", None, None),
        Some(Disposition::Escalate { rule }) => ("escalate", Some(rule), None),
        Some(Disposition::HoldForAuthority) => ("hold-for-authority", None, None),
        Some(Disposition::Incomplete { rule }) => ("incomplete", Some(rule), None),
        Some(Disposition::Refuse { rule, code }) => ("refuse", Some(rule), Some(code.as_str())),
        Some(Disposition::Deny) => ("deny", None, None),
        None => return text.to_owned(),
    };
    disposition(language, word, rule.map(RuleId::as_str), code)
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
        "hold-for-authority" => codes::state(language, RequestState::HeldForAuthority).meaning,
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
        .map(|code| refusal(language, rule, code))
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

    #[test]
    fn a_refusal_is_described_by_the_rule_that_failed() {
        use bailiwick_api::desk::AssessmentDetail;
        use bailiwick_types::{Role, Slot};

        let offence = "offence_not_covered";
        for (rule, code, said) in [
            (None, offence, "does not justify"),
            (Some("R10"), offence, "not serious enough"),
            (Some("R11"), offence, "where the records are kept"),
            (Some("R13"), offence, "terms of service"),
            (Some("R30"), "authenticity", "recipient"),
        ] {
            let mut request = crate::testing::request();
            request.refusal = Some(code.to_owned());
            let case = request.case.as_mut().expect("a ticket");
            case.assessments.push(AssessmentDetail {
                role: Role::Workflow,
                slot: Slot::new(1).expect("a slot"),
                disposition: "refuse".to_owned(),
                rule: rule.map(str::to_owned),
                demand: None,
                code: Some(code.to_owned()),
            });
            let text = refusal_of_request(Language::English, &request).expect("a reason");
            assert!(text.contains(said), "{rule:?}: {text}");
        }
    }

    #[test]
    fn a_rules_explanation_names_each_of_its_conditions() {
        for (rule, words) in [
            ("R07", ["in force", "en vigueur", "in Kraft"]),
            ("R11", ["established", "établis", "Sitz"]),
            (
                "R13",
                [
                    "terms of service",
                    "conditions d'utilisation",
                    "Nutzungsbedingungen",
                ],
            ),
            ("R16", ["records", "données", "Datensätze"]),
            ("R21", ["daily limit", "limite quotidienne", "Tagesgrenze"]),
        ] {
            for language in Language::ALL {
                let said = demand(language, rule, "");
                assert!(said.contains(language.of(words)), "{said}");
            }
        }
    }
}
