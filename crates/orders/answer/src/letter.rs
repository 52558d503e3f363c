//! Drafts letters to an authority. They are plain text, so that the signatory can edit them first.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::search::SearchGap;

use crate::formatting::name_search;
use crate::grounds::Grounds;
use crate::heading::Heading;
use crate::language::Language;
use crate::language::Text;
use crate::texts::letter as text;
pub(crate) use crate::texts::letter::{COVERED, SHARED_ADDRESS};
use crate::unsearched;

/// The reservation in every answer whose records were selected between a theft and its declaration.
pub const MAY_LACK_RECORDS: Text = crate::texts::letter::MAY_LACK_RECORDS;
/// The sentence in every answer whose kinds and dates a retraction of wrong records concerns.
pub const RETRACTED: Text = crate::texts::letter::RETRACTED;
/// The reservation in every answer whose kinds and dates belong to a retraction that was undone
/// after the deletion of its records could begin.
pub const UNDONE_LATE: Text = crate::texts::letter::UNDONE_LATE;
/// The reservation in an answer for which a jurisdiction has not listed its losses or its
/// retractions in time.
pub const RETRACTIONS_UNCHECKED: Text = crate::texts::letter::RETRACTIONS_UNCHECKED;

/// The type and contents of a letter to an authority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Letter {
    /// The order is not carried out.
    Refusal(RefusalCode),
    /// Part of the order is not carried out.
    RefusalOfPart(RefusalCode),
    /// The order cannot be assessed until the authority answers these questions.
    Questions(Vec<String>),
    /// The order was carried out, and no records matched.
    NoData,
    /// No records matched part of the order.
    NoDataForPart,
    /// A search for the order's phone numbers and IP addresses found no subject.
    NobodyFound,
    /// Nothing matched, but a restore or a recovery may have lost records that would have.
    PossiblyLost,
    /// A search found no subject, but could not examine some stored records. Each `SearchGap`
    /// describes such records.
    NotSearched(Vec<SearchGap>),
    /// Nothing matched, but each target may be misspelt. These paragraphs say why.
    OddSpellings(Vec<String>),
    /// The answer is enclosed.
    Answer {
        /// The number of records in the answer.
        records: usize,
        /// The number of IPv4 address records whose source port is unknown.
        without_port: usize,
    },
}

impl Letter {
    /// Renders the letter as plain text in `language`.
    #[deprecated(note = "only `bailiwick_casework::gate` writes to an authority")]
    #[allow(deprecated, reason = "one writer builds on another")]
    pub fn write(&self, heading: &Heading, language: Language) -> String {
        self.write_with(heading, &Grounds::default(), language)
    }

    /// Renders the letter as plain text in `language`. A refusal states these grounds.
    #[deprecated(note = "only `bailiwick_casework::gate` writes to an authority")]
    pub fn write_with(&self, heading: &Heading, grounds: &Grounds, language: Language) -> String {
        heading.letter(
            language,
            self.subject(language),
            &self.body(grounds, language),
        )
    }

    /// Returns the letter's subject line, which also serves as the subject of a message.
    pub fn subject(&self, language: Language) -> &'static str {
        language.of(match self {
            Self::Refusal(_) => text::SUBJECT_REFUSAL,
            Self::RefusalOfPart(_) => text::SUBJECT_REFUSAL_OF_PART,
            Self::Questions(_) => text::SUBJECT_QUESTIONS,
            Self::NoData | Self::NobodyFound => text::SUBJECT_ANSWER_TO_YOUR_ORDER,
            Self::NoDataForPart => text::SUBJECT_NO_DATA_FOR_PART,
            Self::PossiblyLost => text::SUBJECT_POSSIBLY_LOST,
            Self::NotSearched(_) | Self::OddSpellings(_) => text::SUBJECT_NOT_SEARCHED,
            Self::Answer { .. } => text::SUBJECT_ANSWER,
        })
    }

    /// Returns the paragraphs of the letter's body.
    pub(crate) fn body(&self, grounds: &Grounds, language: Language) -> Vec<String> {
        let say = |texts: Text| language.of(texts).to_owned();
        let refusal = |code: RefusalCode, is_part: bool, last: &str| {
            let label = language.of(text::REASON);
            vec![
                grounds.opening(is_part, language),
                format!("{label} {}", grounds.reasons(code, language)),
                grounds.remedy(code, language),
                grounds.recourse(code, language).to_owned(),
                grounds.legal_basis(code, language),
                last.to_owned(),
            ]
        };

        let search = name_search(grounds.searched_at, language);
        match self {
            Self::Refusal(code) => {
                let disclosed = text::REFUSAL;
                refusal(*code, false, language.of(disclosed))
            }
            Self::RefusalOfPart(code) => refusal(*code, true, &grounds.about_part(language)),
            Self::Questions(questions) => {
                let asked = text::QUESTIONS_BEFORE_CAN_CARRY;
                let kept = text::QUESTIONS_UNTIL_ANSWER_WILL;
                let listed: Vec<String> = questions
                    .iter()
                    .map(|question| format!("- {question}"))
                    .collect();
                vec![say(asked), listed.join("\n"), say(kept)]
            }
            Self::NoData => vec![text::no_data(language, &search)],
            Self::NoDataForPart => {
                vec![grounds.with_promise(&text::no_data_for_part(language, &search), language)]
            }
            Self::NobodyFound => {
                let searched = text::nobody_found(language, &search);
                let covers = language.of(text::COVERED);
                let place = grounds
                    .custody
                    .map(|jurisdiction| format!("{covers} {jurisdiction}."));
                std::iter::once(searched).chain(place).collect()
            }
            Self::PossiblyLost => vec![text::possibly_lost(language, &search)],
            Self::NotSearched(gaps) => unsearched::paragraphs(gaps, language),
            Self::OddSpellings(paragraphs) => paragraphs.clone(),
            Self::Answer {
                records,
                without_port,
            } => {
                let enclosed = text::records_enclosed(language, *records);
                let checked = text::ANSWER;
                let notes = (*without_port > 0)
                    .then_some(text::SHARED_ADDRESS)
                    .into_iter()
                    .chain([checked])
                    .map(say);
                std::iter::once(enclosed).chain(notes).collect()
            }
        }
    }
}

impl Grounds {
    /// Returns the sentences which say that a letter or form concerns only part of an order.
    pub fn about_part(&self, language: Language) -> String {
        self.with_promise(language.of(text::ONLY_PART), language)
    }

    /// Adds the promise to answer the rest of the order, unless no other reply is due.
    fn with_promise(&self, sentence: &str, language: Language) -> String {
        if self.is_only_reply {
            return sentence.to_owned();
        }
        format!("{sentence} {}", language.of(text::REST_SEPARATELY))
    }
}
