//! States the grounds for a refusal: what exactly is wrong with the order, and on which provisions
//! the refusal rests. Like every text of this crate, this is a draft for a lawyer to check.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_types::{Jurisdiction, Name, Timestamp};

use crate::failed_rule::FailedRule;
use crate::formatting::name_search;
use crate::language::Language;
use crate::language::Text;
use crate::limits::Limits;
use crate::reasons::reason;
use crate::texts::grounds as text;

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

/// An article of a regulation, and optionally its paragraph.
type Article = (u8, Option<u8>);

/// The facts of a case from which a refusal's grounds are written. Unknown facts are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grounds {
    /// When the order was issued, on its authority's clock.
    pub issued_at: Option<Timestamp>,
    /// The law that the order cites.
    pub cited: Option<String>,
    /// The offence, in the order's words.
    pub offence: Option<String>,
    /// The type of European order, if it is one.
    pub certificate: Option<Certificate>,
    /// The jurisdiction in which the records are kept.
    pub custody: Option<Jurisdiction>,
    /// When the request looked for records, if it did so without opening any.
    pub searched_at: Option<Timestamp>,
    /// The numbers of the rules under which approvers refused the order.
    pub rules: BTreeSet<u8>,
    /// The codes with which reviewers and members of the rights panel refused, if they ended the
    /// request. The refusal gives all of them.
    pub voted: BTreeSet<RefusalCode>,
    /// The limits of those rules.
    pub limits: Limits,
    /// Whether the order is known to ask for no more than subscriber data or a user's identity.
    pub is_for_identity: bool,
    /// Whether the request lapsed because it was not completed in time.
    pub is_unfinished: bool,
    /// Whether no other reply is due, although the letter speaks only of a part of the order.
    pub is_only_reply: bool,
}

impl Grounds {
    /// Returns the first sentence of a refusal of the whole order, or of a part of it.
    pub(crate) fn opening(&self, is_part: bool, language: Language) -> String {
        let dated = self.issued_at.map_or_else(String::new, |at| {
            format!(
                " {} {}",
                language.of(text::ORDER_OF_DATE),
                language.date(at)
            )
        });
        if is_part {
            text::cannot_carry_out_part(language, &dated)
        } else {
            text::cannot_carry_out(language, &dated)
        }
    }

    /// Returns the codes that a refusal with `code` gives, the final ones first.
    pub(crate) fn codes(&self, code: RefusalCode) -> Vec<RefusalCode> {
        let mut codes: Vec<RefusalCode> = self.voted.iter().copied().collect();
        if codes.is_empty() {
            codes.push(code);
        }
        codes.sort_by_key(|code| !is_final(*code));
        codes
    }

    /// Returns the usual remedy for a code. A person who asks for more information has judged the
    /// order's text, and the remedy then says what that lacks.
    fn general_remedy(&self, code: RefusalCode) -> Text {
        let is_voted = self.voted.contains(&code);
        match code {
            RefusalCode::InsufficientInformation if is_voted => text::MISSING_FACTS,
            RefusalCode::Incomplete if is_voted => text::MISSING_FORMALITIES,
            _ => reason(code).1,
        }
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

    /// Returns the reasons for a refusal, with each failed rule and its limit.
    pub(crate) fn reasons(&self, code: RefusalCode, language: Language) -> String {
        let reason = |code| self.reason_for(code, language);
        let reasons: Vec<String> = self.codes(code).into_iter().map(reason).collect();
        reasons.join(" ")
    }

    fn reason_for(&self, code: RefusalCode, language: Language) -> String {
        let say = |texts: Text| language.of(texts).to_owned();
        if code == RefusalCode::Expired && self.is_unfinished {
            return say(text::UNFINISHED);
        }
        if code == RefusalCode::DataNotHeld && self.searched_at.is_some() {
            let search = name_search(self.searched_at, language);
            return crate::texts::reasons::not_found(language, &search);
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

        (is_about_offence && !offence.is_empty()).then(|| text::quoted_offence(language, &offence))
    }

    /// Invites the authority to object, if the refusal rests on an assessment and has no remedy.
    /// Otherwise the text is empty.
    pub(crate) fn recourse(&self, code: RefusalCode, language: Language) -> &'static str {
        let is_fact = self.codes(code).iter().all(|code| {
            matches!(
                code,
                RefusalCode::DataNotHeld | RefusalCode::DeFactoImpossibility
            )
        });
        if is_fact || !self.remedy(code, language).is_empty() {
            ""
        } else {
            language.of(text::OBJECT)
        }
    }

    /// Says how the authority can correct its order. The text is empty if no correction would help.
    pub(crate) fn remedy(&self, code: RefusalCode, language: Language) -> String {
        let remedy = |code| self.remedy_for(code, language);
        let remedies: Vec<String> = self.codes(code).into_iter().map(remedy).collect();
        if remedies.iter().any(String::is_empty) {
            return String::new();
        }
        remedies.join(" ")
    }

    fn remedy_for(&self, code: RefusalCode, language: Language) -> String {
        let general = self.general_remedy(code);
        let mut remedies: Vec<&str> = self
            .failed_rules(code)
            .map(|failed| match failed.rule {
                THRESHOLD_RULE if self.limits.allows_subscriber_data => text::SUBSCRIBER_DATA,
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
        let label = language.of(text::LEGAL_BASIS);
        let basis = match self.certificate {
            Some(certificate) => {
                let mut bases = Vec::new();
                for code in self.codes(code) {
                    let basis = european_basis(certificate, code, self.is_listed(code), language);
                    if !bases.contains(&basis) {
                        bases.push(basis);
                    }
                }
                bases.join(" ")
            }
            None => self.national_basis(language),
        };
        format!("{label} {basis}")
    }

    fn national_basis(&self, language: Language) -> String {
        let provision = match self.custody.as_ref().map(|state| state.as_str()) {
            Some("US") => " (18 U.S.C. § 2702(a)(3))",
            Some("GB") => " (UK GDPR, Article 6(1))",
            Some(state) if EEA.contains(&state) => language.of(text::REGULATION_EU_2016_679),
            _ => "",
        };
        let duty = text::duty_of_secrecy(language, provision);
        let Some(cited) = self.cited.as_deref().filter(|cited| !cited.is_empty()) else {
            return duty;
        };
        let examined = language.of(text::EXAMINED_ORDER_UNDER_PROVISIONS);
        let cited = translate_citation(cited, language);
        format!("{duty} {examined} {}.", cited.trim_end_matches('.'))
    }
}

/// Returns whether no correction of the order can overcome a refusal with this code.
fn is_final(code: RefusalCode) -> bool {
    Language::English.of(reason(code).1).is_empty()
}

/// The type of European order that a form responds to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Certificate {
    /// A European Production Order (EPOC).
    Production,
    /// A European Preservation Order (EPOC-PR).
    Preservation,
}

impl Certificate {
    /// Returns the certificate type for an instrument, given its name in policies. Returns `None`
    /// for any other instrument.
    pub fn of(instrument: &Name) -> Option<Self> {
        match instrument.as_str() {
            "european-production-order" => Some(Self::Production),
            "european-preservation-order" => Some(Self::Preservation),
            _ => None,
        }
    }
}

/// Translates the English citation of an EU regulation into `language`. Policies cite regulations
/// in English, even for orders in other languages. Other citations are returned unchanged.
pub(crate) fn translate_citation(citation: &str, language: Language) -> String {
    match citation.strip_prefix("Regulation (EU)") {
        Some(rest) => {
            let rest = rest.replace("Article", language.of(text::ARTICLE));
            format!("{}{rest}", language.of(text::REGULATION))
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
    let regulation = language.of(text::REGULATION);
    let with = language.of(text::IN_CONJUNCTION_WITH);
    format!("{regulation} 2023/1543, {}.", articles.join(with))
}

fn cite(article: Article, language: Language) -> String {
    let (number, paragraph) = article;
    let article = language.of(text::ARTICLE);
    let paragraph = paragraph.map_or_else(String::new, |paragraph| {
        text::cited_paragraph(language, paragraph)
    });
    format!("{article} {number}{paragraph}")
}
