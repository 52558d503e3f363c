//! Why a file is not read. The sender's to correct, or the clerk's who typed it; no value is repeated, because it may say
//! who the subject is.

/// Why a file is no order that can be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// Longer than [`crate::FILE_BYTES`].
    #[error("the file is too long: {0} bytes")]
    TooLong(usize),
    /// A PDF, which a person reads.
    #[error("this is a PDF: somebody must type what it says into a form")]
    Pdf,
    /// An e-mail, which [`crate::Mail`] takes apart and a person reads.
    #[error("this is an e-mail")]
    Mail,
    /// An order in our own form, which `bailiwick_policy::Order` reads.
    #[error("this is an order in this program's own format already")]
    Own,
    /// Neither XML, JSON nor TOML, or with something in it that is not accepted.
    #[error("{0}")]
    Unreadable(String),
    /// It can be read, and is no order to disclose or to preserve data.
    #[error("{field}: {kind}")]
    OtherKind {
        /// Where that is said.
        field: String,
        /// What it is instead.
        kind: &'static str,
    },
    /// A field is missing, unknown, or has a value that it cannot have.
    #[error("{field}: {reason}")]
    Field {
        /// The field's path in the file.
        field: String,
        /// What is wrong with it.
        reason: String,
    },
}

impl ReadError {
    pub(crate) fn other_kind(field: impl Into<String>, kind: &'static str) -> Self {
        let field = field.into();
        Self::OtherKind { field, kind }
    }

    pub(crate) fn field(field: impl Into<String>, reason: impl Into<String>) -> Self {
        Self::Field {
            field: field.into(),
            reason: reason.into(),
        }
    }
}
