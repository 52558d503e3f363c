//! What the machine with a recipient's key tells the console of an intake desk: which answers there are. JSON over a local
//! socket.

use bailiwick_types::{Jurisdiction, RequestId};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;

/// The answers that are kept there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackageList {
    /// The newest first.
    pub packages: Vec<PackageLine>,
}

/// The answer to one request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackageLine {
    /// The request.
    pub request: RequestId,
    /// The authority's case reference.
    pub reference: String,
    /// When it was made.
    pub made_at: Moment,
    /// When it is deleted.
    pub kept_until: Moment,
    /// The subject and fingerprint of the certificate to which it is encrypted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encrypted_to: Option<String>,
    /// Whether its PDF shows some characters as Unicode code points.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_escapes: Option<bool>,
}

/// A released request whose records shall be opened. They open once.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ToOpen {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request.
    pub request: RequestId,
    /// The order as its authority sent it, so that the answer has the authority's name and the account's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<String>,
    /// What `bailiwick request accounts` has written: whose account each person's is. Earlier releases refuse it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<String>,
    /// The file of a certificate to encrypt the answer to, in hexadecimal. Earlier releases refuse it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate: Option<String>,
}
