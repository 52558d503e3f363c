//! States the grounds for a refusal: what exactly is wrong with the order, and on which provisions
//! the refusal rests. Like every text of this crate, this is a draft for a lawyer to check.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_types::{Jurisdiction, Timestamp};

use crate::failed_rule::FailedRule;
use crate::impossibility::Certificate;
use crate::language::Language;
use crate::limits::Limits;
use crate::reasons::reason;

/// The states of the European Economic Area, in which Regulation (EU) 2016/679 applies.
const EEA: [&str; 30] = [
    "AT", "BE", "BG", "CY", "CZ", "DE", "DK", "EE", "ES", "FI", "FR", "GR", "HR", "HU", "IE", "IS",
    "IT", "LI", "LT", "LU", "LV", "MT", "NL", "NO", "PL", "PT", "RO", "SE", "SI", "SK",
];

/// The number of the rule that sets a threshold for the offence.
const THRESHOLD_RULE: u8 = 10;
/// The numbers of the rules that judge the offence.
const OFFENCE_RULES: RangeInclusive<u8> = 10..=12;
/// The most characters of an offence's description that a refusal quotes.
const QUOTED_CHARACTERS: usize = 300;
/// The sentence that invites an authority to object. A refusal has it when no correction of the
/// order would help.
const OBJECT: [&str; 3] = [
    "If you disagree with this assessment, please send us your reasons in writing, quoting our reference.",
    "Si vous contestez cette appréciation, veuillez nous en indiquer les raisons par écrit, en rappelant notre référence.",
    "Wenn Sie diese Einschätzung nicht teilen, nennen Sie uns bitte schriftlich Ihre Gründe und geben Sie dabei unser Zeichen an.",
];
/// The remedy for an offence that is serious enough only for subscriber data.
const SUBSCRIBER_DATA: [&str; 3] = [
    "An order limited to subscriber data may be possible.",
    "Une injonction limitée aux données relatives aux abonnés peut être possible.",
    "Möglicherweise kommt eine Anordnung in Betracht, die auf Teilnehmerdaten beschränkt ist.",
];
/// The reason for a request that lapsed while its order may still have been valid.
const UNFINISHED: [&str; 3] = [
    "We could not obtain all the information and confirmations that we need in the time allowed.",
    "Nous n'avons pas pu obtenir, dans le délai imparti, toutes les informations et confirmations nécessaires.",
    "Wir konnten nicht alle erforderlichen Angaben und Bestätigungen fristgerecht einholen.",
];

const REGULATION: [&str; 3] = ["Regulation (EU)", "règlement (UE)", "Verordnung (EU)"];
const ARTICLE: [&str; 3] = ["Article", "article", "Artikel"];

/// An article of a regulation, and optionally its paragraph.
type Article = (u8, Option<u8>);

/// The facts of a case from which a refusal's grounds are written. Unknown facts are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grounds {
    /// When the order was issued.
    pub issued_at: Option<Timestamp>,
    /// The law that the order cites.
    pub cited: Option<String>,
    /// The offence, in the order's words.
    pub offence: Option<String>,
    /// The type of European order, if it is one.
    pub certificate: Option<Certificate>,
    /// The jurisdiction in which the records are kept.
    pub custody: Option<Jurisdiction>,
    /// The numbers of the rules under which approvers refused the order.
    pub rules: BTreeSet<u8>,
    /// The limits of those rules.
    pub limits: Limits,
    /// Whether the order is known to ask for no more than subscriber data or a user's identity.
    pub is_for_identity: bool,
    /// Whether the request lapsed because it was not completed in time.
    pub is_unfinished: bool,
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

    fn failed_rules(&self, code: RefusalCode) -> impl Iterator<Item = FailedRule> {
        self.rules
            .iter()
            .filter_map(move |rule| FailedRule::new(*rule, code))
    }

    /// Returns whether the code's general reason is true for this order.
    fn is_general(&self, code: RefusalCode) -> bool {
        self.rules.is_empty()
            || self
                .rules
                .iter()
                .any(|rule| FailedRule::new(*rule, code).is_none_or(|failed| failed.is_general))
    }

    /// Returns whether the code's box in Annex III, and its article of Regulation (EU) 2023/1543,
    /// apply to this order. Those about the offence concern only traffic and content data.
    pub(crate) fn is_listed(&self, code: RefusalCode) -> bool {
        self.is_general(code) && !(code == RefusalCode::OffenceNotCovered && self.is_for_identity)
    }

    /// Returns the reason for a refusal, with each failed rule and its limit.
    pub(crate) fn reasons(&self, code: RefusalCode, language: Language) -> String {
        let say = |texts: [&'static str; 3]| language.of(texts).to_owned();
        if code == RefusalCode::Expired && self.is_unfinished {
            return say(UNFINISHED);
        }
        let details = self.failed_rules(code).flat_map(|failed| {
            std::iter::once(say(failed.why))
                .chain(self.limits.describe_limit(failed.rule, language))
        });
        let sentences: Vec<String> = self
            .is_general(code)
            .then(|| say(reason(code).0))
            .into_iter()
            .chain(details)
            .chain(self.quoted_offence(code, language))
            .collect();
        sentences.join(" ")
    }

    /// Returns a sentence that quotes the offence, if the refusal is about it.
    fn quoted_offence(&self, code: RefusalCode, language: Language) -> Option<String> {
        let is_about_offence = if self.rules.is_empty() {
            matches!(
                code,
                RefusalCode::OffenceNotCovered | RefusalCode::PoliticalOffence
            )
        } else {
            self.rules.iter().any(|rule| OFFENCE_RULES.contains(rule))
        };
        // Line breaks are removed, because they could turn the order's text into headings or boxes.
        let words: Vec<&str> = self.offence.as_deref()?.split_whitespace().collect();
        let mut offence = words.join(" ").trim_end_matches('.').to_owned();
        if let Some((end, _)) = offence.char_indices().nth(QUOTED_CHARACTERS) {
            offence.replace_range(end.., "…");
        }
        let sentence = language.of([
            "The order describes the offence as \"{}\".",
            "L'injonction décrit l'infraction comme suit : « {} ».",
            "Die Anordnung beschreibt die Tat als „{}“.",
        ]);
        (is_about_offence && !offence.is_empty()).then(|| sentence.replace("{}", &offence))
    }

    /// Invites the authority to object, if the refusal rests on an assessment and has no remedy.
    /// Otherwise the text is empty.
    pub(crate) fn recourse(&self, code: RefusalCode, language: Language) -> &'static str {
        let is_fact = matches!(
            code,
            RefusalCode::DataNotHeld | RefusalCode::DeFactoImpossibility
        );
        if is_fact || !self.remedy(code, language).is_empty() {
            ""
        } else {
            language.of(OBJECT)
        }
    }

    /// Says how the authority can correct its order. The text is empty if no correction would help.
    pub(crate) fn remedy(&self, code: RefusalCode, language: Language) -> String {
        let general = reason(code).1;
        let mut remedies: Vec<&str> = self
            .failed_rules(code)
            .map(|failed| match failed.rule {
                THRESHOLD_RULE if self.limits.allows_subscriber_data => SUBSCRIBER_DATA,
                _ => failed.remedy.unwrap_or(general),
            })
            .map(|texts| language.of(texts))
            .collect();
        if remedies.is_empty() {
            remedies.push(language.of(general));
        }
        remedies.retain(|remedy| !remedy.is_empty());
        remedies.dedup();
        remedies.join(" ")
    }

    /// Returns the paragraph that names the provisions on which a refusal rests.
    pub(crate) fn legal_basis(&self, code: RefusalCode, language: Language) -> String {
        let label = language.of(["Legal basis:", "Base légale :", "Rechtsgrundlage:"]);
        let basis = match self.certificate {
            Some(certificate) => european_basis(certificate, code, self.is_listed(code), language),
            None => self.national_basis(language),
        };
        format!("{label} {basis}")
    }

    fn national_basis(&self, language: Language) -> String {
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
        let cited = translate_citation(cited, language);
        format!("{duty} {examined} {}.", cited.trim_end_matches('.'))
    }
}

/// Translates the English citation of an EU regulation into `language`. Policies cite regulations in
/// English, even for orders in other languages. Other citations are returned unchanged.
pub(crate) fn translate_citation(citation: &str, language: Language) -> String {
    match citation.strip_prefix(REGULATION[0]) {
        Some(rest) => {
            let rest = rest.replace(ARTICLE[0], language.of(ARTICLE));
            format!("{}{rest}", language.of(REGULATION))
        }
        None => citation.to_owned(),
    }
}

/// Cites the article of Regulation (EU) 2023/1543 under which an addressee reports this reason, and
/// the article that the order does not meet if `is_listed` says that there is one.
fn european_basis(
    certificate: Certificate,
    code: RefusalCode,
    is_listed: bool,
    language: Language,
) -> String {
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
        .chain(unmet.filter(|_| is_listed))
        .map(|article| cite(article, language))
        .collect();
    let regulation = language.of(REGULATION);
    let with = language.of([
        " in conjunction with ",
        ", en liaison avec l'",
        " in Verbindung mit ",
    ]);
    format!("{regulation} 2023/1543, {}.", articles.join(with))
}

fn cite(article: Article, language: Language) -> String {
    let (number, paragraph) = article;
    let article = language.of(ARTICLE);
    let paragraph = paragraph.map_or_else(String::new, |paragraph| match language {
        Language::English => format!("({paragraph})"),
        Language::French => format!(", paragraphe {paragraph}"),
        Language::German => format!(" Absatz {paragraph}"),
    });
    format!("{article} {number}{paragraph}")
}
