//! The causes that tell apart errors with the same code and field, so that a program need not read
//! an error's message.
//!
//! The HTTP APIs send these words in the field `cause`. Never change or reuse a word.

use bailiwick_types::account::AccountError;

use crate::vocabulary::words;

words! {
    /// The specific cause of an error about an order, a hold or an answer.
    ErrorCause {
        /// A required field of the order is missing or empty.
        Missing = "missing",
        /// A period ends before it starts.
        EndBeforeStart = "end_before_start",
        /// A period has no end.
        NoEnd = "no_end",
        /// The period of a search by IP address is longer than the policy allows.
        SearchTooLong = "search_too_long",
        /// A request asks for a subject or a time that its order does not cover.
        BeyondOrder = "beyond_order",
        /// No account is named, or more accounts than one call may name.
        AccountCount = "account_count",
        /// A subject is named twice.
        DuplicateSubject = "duplicate_subject",
        /// A subject is a wildcard or a range.
        WildcardOrRange = "wildcard_or_range",
        /// A subject is a phone number or an IP address where an account is required.
        NotAnAccount = "not_an_account",
        /// An account id is empty, is too long, or has an invisible character.
        InvalidAccount = "invalid_account",
        /// The order needs its officer's signature, and has none.
        Unsigned = "unsigned",
        /// The register does not have the key that signed the order.
        UnregisteredKey = "unregistered_key",
        /// A list of accounts is a table without a column for the account.
        NoAccountColumn = "no_account_column",
        /// The answer must be encrypted, and no certificate of the authority can be used for that.
        UnusableCertificate = "unusable_certificate",
        /// Some of a request's records do not open, although no more shares are on their way.
        UnreadableRecords = "unreadable_records",
    }
}

impl From<AccountError> for ErrorCause {
    fn from(error: AccountError) -> Self {
        match error {
            AccountError::Wildcard | AccountError::Range => Self::WildcardOrRange,
            AccountError::Number | AccountError::Address => Self::NotAnAccount,
            AccountError::Empty
            | AccountError::TooLong
            | AccountError::ControlCharacter
            | AccountError::Invisible => Self::InvalidAccount,
        }
    }
}
