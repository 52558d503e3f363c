//! The JSON types behind the consoles' pages for work other than requests: preservations, the
//! register of authorities, lists of accounts, erasures and the quarterly report.

use bailiwick_types::{Jurisdiction, Name, RequestId};
use serde::{Deserialize, Serialize};

use super::{
    AskedElsewhere, ChangeDetail, CorrectionTask, HoldDetail, NoticeTask, RetractionCase,
    redacted_debug,
};
use crate::moment::Moment;
use crate::schema::shapes;

shapes! {
    /// A hold with the details that its page shows.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct HoldCase {
        /// The hold.
        pub hold: HoldDetail,
        /// The reference of the provider's own case, if no authority asked for the hold.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub moderation_case: Option<String>,
        /// The officer who signed the authority's order, if one did.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub officer: Option<Name>,
        /// The number of extensions that the policy allows.
        pub extensions_allowed: u32,
        /// The name of the signer of each decision in `hold.signed`.
        pub signers: Vec<Name>,
        /// For a reviewer: the decisions that they can sign now, each as the canonical bytes of the
        /// unsigned decision in hexadecimal.
        pub offers: Vec<String>,
        /// For a clerk: the latest requests about the same accounts.
        pub requests: Vec<AskedElsewhere>,
        /// For a reviewer, until the hold is agreed: how many of its subjects have records.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub with_records: Option<u32>,
    }

    /// The holds of all jurisdictions in which the caller works.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct HoldCases {
        /// The holds.
        pub holds: Vec<HoldCase>,
        /// The jurisdictions that did not answer.
        pub missing: Vec<Jurisdiction>,
    }

    /// The body that links a hold to a request.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct HoldLink {
        /// The request.
        pub request: RequestId,
    }

    /// The holds and the changes of the register that may need the caller's attention.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct Pending {
        /// The most urgent of the holds that are active or waiting for agreement.
        pub holds: Vec<HoldCase>,
        /// For a member of the rights panel: the changes of a register that wait for a second
        /// person.
        pub changes: Vec<PendingChange>,
        /// For a clerk: the most urgent notices to users.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub notices: Vec<NoticeTask>,
        /// For a clerk or a reviewer: the retractions of wrong records.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub retractions: Vec<RetractionCase>,
        /// For a clerk: the sent answers that a retraction has put in doubt.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub corrections: Vec<CorrectionTask>,
        /// The jurisdictions in which the caller works.
        pub jurisdictions: Vec<Jurisdiction>,
        /// The jurisdictions whose holds or changes could not be read.
        pub missing: Vec<Jurisdiction>,
    }

    /// A change that waits for a second person.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct PendingChange {
        /// The jurisdiction whose register changes.
        pub jurisdiction: Jurisdiction,
        /// The change.
        pub change: ChangeDetail,
    }

    /// Selects a jurisdiction's register of authorities, or a part of it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct RegisterRange {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// Begin with this authority, or with the next one if there is none of this name.
        pub from: Option<Name>,
        /// The maximum number of authorities. A page may end earlier. Without `from` and `limit`,
        /// the whole register is returned.
        pub limit: Option<u32>,
    }

    /// A jurisdiction's register of authorities, or a part of it.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct RegisterDetail {
        /// The authorities, ordered by name.
        pub authorities: Vec<AuthorityRecord>,
        /// The changes of authorities that have not taken effect yet.
        pub changes: Vec<ChangeDetail>,
        /// The value of `from` for the next page, if there is one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub next: Option<Name>,
    }

    /// An authority's whole entry, with the people who vouch for it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct AuthorityRecord {
        /// The entry: canonical bytes, hexadecimal.
        pub entry: String,
        /// The person who proposed the entry.
        pub proposed_by: Name,
        /// The person who confirmed the entry.
        pub confirmed_by: Name,
        /// When the entry took effect.
        pub since: Moment,
        /// The notes of the call that verified the authority.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub call_back: Option<String>,
        /// The display name in the desk's own register file.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub title: Option<String>,
        /// The form of encryption in the desk's own register file: `oaep` or `pkcs1`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub encryption: Option<String>,
    }

    /// A user's request for erasure, which a clerk has signed with a passkey.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct SignedErasure {
        /// The account's id.
        pub account: String,
        /// The jurisdictions in which its records are to be erased.
        pub jurisdictions: Vec<Jurisdiction>,
        /// The time of signing, in minutes since 1970.
        pub signed_at: u32,
        /// The passkey's assertion: canonical bytes, hexadecimal.
        pub assertion: String,
    }

    /// The receipts of an erasure in one jurisdiction.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ErasureReceipts {
        /// Each receipt: canonical bytes, hexadecimal.
        pub receipts: Vec<String>,
        /// The provider's name and address for the letter to the user, line by line.
        #[serde(default)]
        pub letterhead: Vec<String>,
        /// The name and position of the person who signs letters.
        #[serde(default)]
        pub signatory: Vec<String>,
    }

    /// The provider's own list of accounts, in which to look for the people of one request.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct AccountList {
        /// The file in base64: one account per line, or CSV with a column `account`. It may be
        /// compressed with gzip.
        pub list: String,
    }

    /// The accounts of a request that were found in a list.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct NamedAccounts {
        /// The text of the accounts file, which only the request's recipient can decrypt.
        pub sealed: String,
        /// The number of people whose accounts are neither in the list nor in the order.
        pub missing: u32,
    }

    /// Identifies a quarter.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfQuarter {
        /// The quarter, such as `2026-Q4`.
        pub quarter: String,
    }

    /// A quarter's transparency report.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct QuarterReport {
        /// Whether the quarter is over in every jurisdiction that the report covers.
        pub closed: bool,
        /// Whether the opened leaves identify users by tags, and so must not be published.
        pub has_tags: bool,
        /// The jurisdictions that the report covers.
        pub jurisdictions: Vec<Jurisdiction>,
        /// The jurisdictions that are left out, because their logs have no counts for the quarter
        /// or the caller does not work there.
        pub left_out: Vec<Jurisdiction>,
        /// The report's files.
        pub files: Vec<ReportFile>,
    }

    /// One file of a transparency report.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ReportFile {
        /// The file's path in the report's folder.
        pub name: String,
        /// The file's contents.
        pub text: String,
    }
}

redacted_debug!(AccountList, SignedErasure, ErasureReceipts);

impl HoldCase {
    /// Creates the case of a hold, without further details.
    pub fn new(hold: HoldDetail) -> Self {
        Self {
            hold,
            moderation_case: None,
            officer: None,
            extensions_allowed: 0,
            signers: Vec::new(),
            offers: Vec::new(),
            requests: Vec::new(),
            with_records: None,
        }
    }
}

impl HoldLink {
    /// Creates the body for a request.
    pub fn new(request: RequestId) -> Self {
        Self { request }
    }
}

impl PendingChange {
    /// Creates the entry for a change in a jurisdiction.
    pub fn new(jurisdiction: Jurisdiction, change: ChangeDetail) -> Self {
        Self {
            jurisdiction,
            change,
        }
    }
}

impl AuthorityRecord {
    /// Creates a record without notes of a call.
    pub fn new(entry: String, proposed_by: Name, confirmed_by: Name, since: Moment) -> Self {
        Self {
            entry,
            proposed_by,
            confirmed_by,
            since,
            call_back: None,
            title: None,
            encryption: None,
        }
    }
}

impl ReportFile {
    /// Creates a file with its contents.
    pub fn new(name: String, text: String) -> Self {
        Self { name, text }
    }
}
