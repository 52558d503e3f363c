//! Errors from reading an order file. The sender, or the clerk who typed the file, must correct
//! them. Messages never quote a value, because it could identify the subject.

/// The reason why a file cannot be read as an order.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// The file is longer than [`crate::FILE_BYTES`].
    #[error("the file is too long: {0} bytes")]
    TooLong(usize),
    /// The file is a PDF, which a person must read and type in.
    #[error("this is a PDF: somebody must type what it says into a form")]
    Pdf,
    /// The file is an e-mail. [`crate::Mail`] can extract its text and attachments for a person to
    /// read.
    #[error("this is an e-mail")]
    Mail,
    /// The file is already in Bailiwick's own format, which `bailiwick_policy::Order` parses.
    #[error("this is an order in this program's own format already")]
    Own,
    /// The file is not valid XML, JSON or TOML, or uses a feature that is not accepted.
    #[error("{0}")]
    Unreadable(String),
    /// The file is well-formed, but is not an order to disclose or preserve data.
    #[error("{field}: {kind}")]
    OtherKind {
        /// The path of the field that shows the kind of message.
        field: String,
        /// A description of the kind of message.
        kind: &'static str,
    },
    /// The file withdraws an order that the authority sent earlier.
    #[error("{field}: the authority withdraws {}", if *is_whole { "an earlier order" } else { "tasks of an earlier order" })]
    Withdrawal {
        /// The path of the object that is cancelled.
        field: String,
        /// Whether the whole order is withdrawn. Otherwise the ETSI message cancels individual
        /// demands for data (tasks), which may or may not be all of the order's.
        is_whole: bool,
    },
    /// A field is missing or unknown, or has an invalid value.
    #[error("{field}: {reason}")]
    Field {
        /// The field's path in the file.
        field: String,
        /// The problem with the field.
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
