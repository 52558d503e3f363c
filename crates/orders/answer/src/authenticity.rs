//! The statements of the certificate of authenticity, and the text that a state adds to them.
//!
//! A state's text can only add. It never replaces a statement that is derived from the records, and
//! its clauses about how records were made cover only those that were stored promptly.

use bailiwick_types::Jurisdiction;

pub use crate::cover::CertificateText;
use crate::cover::Cover;
use crate::language::Language;
use crate::language::Text;
use crate::record::AnswerRecord;
use crate::storage;
use crate::texts::authenticity as text;

/// The first statements of every certificate. Rules of evidence require them for business records.
const CERTIFIED: [Text; 3] = [text::CERTIFIED_1, text::CERTIFIED_2, text::CERTIFIED_3];

const US_STATEMENTS: [Text; 2] = [text::US_STATEMENT_1, text::US_STATEMENT_2];

/// The four conditions of 18 U.S.C. § 3505(a)(1). Rule 803(6) has the first three.
const US_PROMPT_RECORDS: [Text; 4] = [
    text::US_PROMPT_RECORDS_1,
    text::US_PROMPT_RECORDS_2,
    text::US_PROMPT_RECORDS_3,
    text::US_PROMPT_RECORDS_4,
];

/// The penalty that 18 U.S.C. § 3505(c)(2) requires, and the declaration of 28 U.S.C. § 1746. The
/// penalty depends on the law of the place of signing, so the signatory has to fill it in.
const US_DECLARATION: [Text; 2] = [text::US_DECLARATION_1, text::US_DECLARATION_2];

impl CertificateText {
    /// Returns the provider's own text for an answer, or else the built-in one for the state that
    /// issued the order. For most states, that adds nothing.
    pub(crate) fn for_answer(cover: &Cover, language: Language) -> Self {
        if let Some(own) = &cover.certificate_text {
            return own.clone();
        }

        let say = |texts: &[Text]| {
            let translated = texts.iter().map(|text| language.of(*text).to_owned());
            translated.collect()
        };
        match cover.forum.as_ref().map(Jurisdiction::as_str) {
            Some("US") => Self {
                title: None,
                statements: say(&US_STATEMENTS),
                prompt_records: say(&US_PROMPT_RECORDS),
                declaration: say(&US_DECLARATION),
            },
            _ => Self::default(),
        }
    }

    /// Returns the certificate's statements about the signatory and the records. They are to be
    /// numbered from 1.
    pub(crate) fn statements_about(
        &self,
        records: &[AnswerRecord],
        language: Language,
    ) -> Vec<String> {
        let mut statements: Vec<String> = CERTIFIED
            .iter()
            .map(|statement| language.of(*statement).to_owned())
            .chain(self.statements.iter().cloned())
            .collect();
        let prompt_number = statements.len() + 1;
        statements.extend(storage::statements(records, language));
        if !self.prompt_records.is_empty() && records.iter().any(storage::is_prompt) {
            let opening = text::only_prompt(language, prompt_number);
            let clauses = self.prompt_records.join("\n    ");
            statements.insert(prompt_number, format!("{opening}\n    {clauses}"));
        }
        statements
    }
}
