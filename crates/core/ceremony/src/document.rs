//! The kinds of signed files.

use std::fmt;

use bailiwick_types::worded_enum;

worded_enum! {
    /// The kind of a signed file.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Document {
        /// A host's or person's card.
        Card => "card",
        /// An organisation's roster.
        Roster => "roster",
        /// An organisation's bundle.
        Bundle => "bundle",
        /// A member's request for a certificate with a new TLS key.
        Renewal => "renewal",
        /// The request of a new key to succeed an organisation's key.
        Succession => "succession request",
        /// A consent to such a request.
        Consent => "consent",
    }
}

impl fmt::Display for Document {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}
