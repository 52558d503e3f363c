//! The texts of the page that asks for a signature.

use bailiwick_answer::Language;

pub(crate) use crate::texts::decide::*;

/// The details of a request that a signing prompt mentions.
pub(crate) struct DecisionSummary<'a> {
    pub(crate) authority: &'a str,
    pub(crate) reference: &'a str,
    pub(crate) recipient: &'a str,
    /// The records to be disclosed, for example `2 IP address records`.
    pub(crate) records: &'a str,
    /// The number of accounts, or 0 if the approver could not read the order.
    pub(crate) accounts: usize,
}

pub(crate) fn approve(language: Language, asked: &DecisionSummary<'_>) -> String {
    approval(
        language,
        asked.records,
        asked.accounts,
        asked.recipient,
        asked.authority,
        asked.reference,
    )
}

/// Formats the prompt for approving a search.
pub(crate) fn approve_search(language: Language, asked: &DecisionSummary<'_>) -> String {
    search_approval(language, asked.recipient, asked.authority, asked.reference)
}

pub(crate) fn refuse(language: Language, asked: &DecisionSummary<'_>, reason: &str) -> String {
    refusal(language, asked.authority, asked.reference, reason)
}

/// Formats the effect of a refusal, from the approvals that the reviewer's committee still
/// needs and the number of approvers that could give one.
pub(crate) fn others(language: Language, needed: u8, left: u8) -> String {
    if left < needed {
        language.of(REFUSED_AT_ONCE).to_owned()
    } else {
        still_needed(language, needed, left)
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
