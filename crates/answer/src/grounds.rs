//! States the grounds for a refusal: what exactly is wrong with the order, and on which provisions
//! the refusal rests. Like every text of this crate, this is a draft for a lawyer to check.

use std::collections::BTreeSet;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_types::{Jurisdiction, Timestamp};

use crate::impossibility::Certificate;
use crate::language::Language;
use crate::reasons::reason;

/// The states of the European Economic Area, in which Regulation (EU) 2016/679 applies.
const EEA: [&str; 30] = [
    "AT", "BE", "BG", "CY", "CZ", "DE", "DK", "EE", "ES", "FI", "FR", "GR", "HR", "HU", "IE", "IS",
    "IT", "LI", "LT", "LU", "LV", "MT", "NL", "NO", "PL", "PT", "RO", "SE", "SI", "SK",
];

/// An article of a regulation, and optionally its paragraph.
type Article = (u8, Option<u8>);

/// The facts of a case from which a refusal's grounds are written. Unknown facts are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grounds {
    /// When the order was issued.
    pub issued_at: Option<Timestamp>,
    /// The law that the order cites.
    pub cited: Option<String>,
    /// The type of European order, if it is one.
    pub certificate: Option<Certificate>,
    /// The jurisdiction in which the records are kept.
    pub custody: Option<Jurisdiction>,
    /// The numbers of the rules under which approvers refused the order.
    pub rules: BTreeSet<u8>,
}

impl Grounds {
    /// Returns the first sentence of a refusal of the whole order, or of a part of it.
    pub(crate) fn opening(&self, is_part: bool, language: Language) -> String {
        let dated = self.issued_at.map_or_else(String::new, |at| {
            format!(
                " {} {}",
                language.of(["of", "du", "vom"]),
                language.date(at)
            )
        });
        let text = if is_part {
            [
                "We are unable to carry out part of your order{}.",
                "Nous ne sommes pas en mesure d'exécuter une partie de votre injonction{}.",
                "Einen Teil Ihrer Anordnung{} können wir nicht ausführen.",
            ]
        } else {
            [
                "We are unable to carry out your order{}.",
                "Nous ne sommes pas en mesure d'exécuter votre injonction{}.",
                "Ihre Anordnung{} können wir nicht ausführen.",
            ]
        };
        language.of(text).replace("{}", &dated)
    }

    /// Returns the reason for a refusal, followed by what the failed rules add to it.
    pub(crate) fn reasons(&self, code: RefusalCode, language: Language) -> String {
        let details = self.rules.iter().filter_map(|rule| detail(*rule, code));
        let sentences: Vec<&str> = std::iter::once(reason(code).0)
            .chain(details)
            .map(|texts| language.of(texts))
            .collect();
        sentences.join(" ")
    }

    /// Returns the paragraph that names the provisions on which a refusal rests.
    pub(crate) fn legal_basis(&self, code: RefusalCode, language: Language) -> String {
        let label = language.of(["Legal basis:", "Base légale :", "Rechtsgrundlage:"]);
        let basis = match self.certificate {
            Some(certificate) => european(certificate, code, language),
            None => self.national(language),
        };
        format!("{label} {basis}")
    }

    fn national(&self, language: Language) -> String {
        let provision = match self.custody.as_ref().map(|state| state.as_str()) {
            Some("US") => " (18 U.S.C. § 2702(a)(3))",
            Some("GB") => " (UK GDPR, Article 6(1))",
            Some(state) if EEA.contains(&state) => language.of([
                " (Regulation (EU) 2016/679, Article 6(1))",
                " (règlement (UE) 2016/679, article 6, paragraphe 1)",
                " (Verordnung (EU) 2016/679, Artikel 6 Absatz 1)",
            ]),
            _ => "",
        };
        let duty = language
            .of([
                "We may disclose personal data only as far as the law requires or permits it{}.",
                "Nous ne pouvons communiquer des données à caractère personnel que dans la mesure où la loi l'exige ou le permet{}.",
                "Personenbezogene Daten dürfen wir nur herausgeben, soweit das Gesetz es verlangt oder erlaubt{}.",
            ])
            .replace("{}", provision);
        let Some(cited) = self.cited.as_deref().filter(|cited| !cited.is_empty()) else {
            return duty;
        };
        let examined = language.of([
            "We have examined your order under the provisions that it cites:",
            "Nous avons examiné votre injonction au regard des dispositions qu'elle invoque :",
            "Geprüft haben wir Ihre Anordnung anhand der darin genannten Vorschriften:",
        ]);
        format!("{duty} {examined} {}.", cited.trim_end_matches('.'))
    }
}

/// Cites the article of Regulation (EU) 2023/1543 under which an addressee reports this reason, and
/// the article that the order does not meet.
fn european(certificate: Certificate, code: RefusalCode, language: Language) -> String {
    use RefusalCode as Code;

    // Article 10(5) to (8) and Article 11(4) to (7) list the same cases in the same order.
    let (execution, first, conditions) = match certificate {
        Certificate::Production => (10, 5, 5),
        Certificate::Preservation => (11, 4, 6),
    };
    let reported: Article = match code {
        Code::ConflictOfLaw if certificate == Certificate::Production => (17, None),
        Code::ImmunityOrPrivilege | Code::PressOrExpression => (execution, Some(first)),
        Code::Incomplete | Code::ManifestErrors | Code::InsufficientInformation => {
            (execution, Some(first + 1))
        }
        Code::DataNotHeld | Code::DeFactoImpossibility => (execution, Some(first + 2)),
        _ => (execution, Some(first + 3)),
    };
    let unmet: Option<Article> = match code {
        Code::ServiceNotCovered => Some((2, None)),
        Code::InvalidIssuingAuthority => Some((4, None)),
        Code::Overbroad => Some((conditions, Some(2))),
        Code::OffenceNotCovered => Some((conditions, None)),
        Code::EnforcingAuthority if certificate == Certificate::Production => Some((12, None)),
        _ => None,
    };
    let articles: Vec<String> = std::iter::once(reported)
        .chain(unmet)
        .map(|article| cite(article, language))
        .collect();
    let regulation = language.of(["Regulation (EU)", "règlement (UE)", "Verordnung (EU)"]);
    let with = language.of([
        " in conjunction with ",
        ", en liaison avec l'",
        " in Verbindung mit ",
    ]);
    format!("{regulation} 2023/1543, {}.", articles.join(with))
}

fn cite((number, paragraph): Article, language: Language) -> String {
    let article = language.of(["Article", "article", "Artikel"]);
    let paragraph = paragraph.map_or_else(String::new, |paragraph| match language {
        Language::English => format!("({paragraph})"),
        Language::French => format!(", paragraphe {paragraph}"),
        Language::German => format!(" Absatz {paragraph}"),
    });
    format!("{article} {number}{paragraph}")
}

/// Says what a failed rule adds to the general reason for its code.
fn detail(rule: u8, code: RefusalCode) -> Option<[&'static str; 3]> {
    Some(match (rule, code) {
        (2, RefusalCode::Authenticity) => [
            "It does not bear a valid signature of an officer who is registered with us.",
            "Elle ne porte pas la signature valable d'une personne enregistrée auprès de nous.",
            "Sie trägt keine gültige Unterschrift einer bei uns registrierten Person.",
        ],
        (10, RefusalCode::OffenceNotCovered) => [
            "The offence does not reach the seriousness that the law requires.",
            "L'infraction n'atteint pas le seuil de gravité exigé par la loi.",
            "Die Straftat erreicht nicht die gesetzlich verlangte Schwere.",
        ],
        (11, RefusalCode::OffenceNotCovered) => [
            "The conduct is not an offence where the data are kept or where we are established.",
            "Les faits ne constituent pas une infraction au lieu de conservation des données ou à celui de notre établissement.",
            "Das Verhalten ist am Ort der Speicherung oder an unserem Sitz nicht strafbar.",
        ],
        (15, RefusalCode::Overbroad) => [
            "The period that it covers is too long, or has not ended yet.",
            "La période qu'elle couvre est trop longue ou n'est pas encore écoulée.",
            "Der erfasste Zeitraum ist zu lang oder noch nicht abgelaufen.",
        ],
        (16, RefusalCode::Overbroad) => [
            "It concerns too many persons or records, or does not name the persons individually.",
            "Elle vise trop de personnes ou de données, ou ne désigne pas les personnes individuellement.",
            "Sie betrifft zu viele Personen oder Datensätze oder bezeichnet die Personen nicht einzeln.",
        ],
        _ => return None,
    })
}
