//! The JSON messages between a clerks' console and the local service that has a recipient's key.
//! That service opens released records, and keeps the resulting answers to authorities. The two
//! talk over a local socket.

use bailiwick_types::{Jurisdiction, RequestId};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;

/// The answers to authorities that the recipient's service keeps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackageList {
    /// The answers, newest first.
    pub packages: Vec<PackageLine>,
}

/// A summary of the answer to one request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackageLine {
    /// The request.
    pub request: RequestId,
    /// The authority's case reference.
    pub reference: String,
    /// When the answer was created.
    pub made_at: Moment,
    /// When the answer will be deleted.
    pub kept_until: Moment,
    /// The subject and fingerprint of the certificate to which the answer is encrypted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encrypted_to: Option<String>,
    /// Whether the answer's PDF shows some characters as Unicode code points.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_escapes: Option<bool>,
}

/// Identifies a released request whose records are to be opened. They can be opened only once.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ToOpen {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request.
    pub request: RequestId,
    /// The order as its authority sent it, so that the answer can name the authority and the
    /// account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<String>,
    /// The output of `bailiwick request accounts`, which maps each person found to an account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<String>,
    /// The file of a certificate to encrypt the answer to, in hexadecimal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate: Option<String>,
}

/// The result of a search that the recipient's service has run.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SearchOutcome {
    /// The text of the result file, as `bailiwick disclose search` writes it.
    pub found: String,
    /// Whether more people may have used an address than the result shows.
    pub has_more: bool,
}

/// Asks the recipient's service for the one letter that answers a whole order.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct AskedAnswer {
    /// The outline that the desk wrote.
    pub outline: String,
    /// If this is given, the reply has all files of the answer instead of only the letter. These
    /// forms are among them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forms: Option<Vec<AnswerFile>>,
}

/// One file of an answer.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AnswerFile {
    /// The file's name.
    pub name: String,
    /// The file's contents, in base64.
    pub contents: String,
}

impl AnswerFile {
    /// Creates a file from its name and its contents in base64.
    pub fn new(name: String, contents: String) -> Self {
        Self { name, contents }
    }
}

/// The one letter that answers a whole order.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OrderAnswer {
    /// The PDF, in base64.
    pub file: String,
    /// Whether the PDF is encrypted to the authority's certificate.
    pub is_encrypted: bool,
    /// In place of `file`, if the call had `forms`: the letter, the signed list of files, each
    /// request's records and the forms.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<AnswerFile>,
}
