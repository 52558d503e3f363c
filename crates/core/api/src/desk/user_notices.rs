//! The intake desk's JSON types for telling users that their records were disclosed. Clerks work
//! with a [`NoticeCase`]. The provider's backend sees only [`UserNotice`]s.

use bailiwick_types::{Category, Digest, Jurisdiction, Name};
use serde::{Deserialize, Serialize};

use super::{OfRequest, redacted_debug};
use crate::moment::Moment;
use crate::schema::{enumerations, shapes};

/// How far the notice to the users of a case has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum NoticeStage {
    /// A request of the case is still in progress.
    #[default]
    Open,
    /// No records were disclosed to an authority.
    NotOwed,
    /// The issuing authority tells the users, and the provider must not.
    ByAuthority,
    /// The order is secret.
    Secret,
    /// A clerk has to confirm the notice.
    Due,
    /// The backend has to deliver the notice.
    Confirmed,
    /// The backend has reported on every notice, and a person has to state `notice-settled`.
    Reported,
    /// A person has stated `notice-settled` for every disclosure.
    Settled,
}

enumerations! {
    NoticeStage: [
        NoticeStage::Open,
        NoticeStage::NotOwed,
        NoticeStage::ByAuthority,
        NoticeStage::Secret,
        NoticeStage::Due,
        NoticeStage::Confirmed,
        NoticeStage::Reported,
        NoticeStage::Settled,
    ];
}

shapes! {
    /// The notice to the users of a case, as clerks see it.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct NoticeCase {
        /// How far the notice has come.
        pub stage: NoticeStage,
        /// The authority's name.
        pub authority: String,
        /// The authority's case reference.
        pub reference: String,
        /// The clerk who has taken the case.
        pub assignee: Option<Name>,
        /// The time by which the users should be told, if that is still to be done.
        pub due: Option<Moment>,
        /// The first time at which the order is no longer secret, with its extensions.
        pub secret_until: Option<Moment>,
        /// The extensions of the secrecy, the oldest first.
        pub extensions: Vec<SecrecyExtension>,
        /// Whether a clerk can confirm the notice now.
        pub can_confirm: bool,
        /// The accounts that the order names, and whose users would be told.
        pub accounts: Vec<String>,
        /// The number of further users, whom a search has found. Confirming needs a list with their
        /// accounts.
        pub unnamed: u32,
        /// The text that the users would get, with every kind of record that was disclosed for any
        /// of them.
        pub texts: Vec<NoticeText>,
        /// The clerk who has confirmed the notice.
        pub confirmed_by: Option<Name>,
        /// When the notice was confirmed.
        pub confirmed_at: Option<Moment>,
        /// The number of notices on which the backend has yet to report.
        pub waiting: u32,
        /// The number of notices that the backend has delivered.
        pub delivered: u32,
        /// The number of notices that the backend could not deliver.
        pub undeliverable: u32,
        /// The number of users who get no notice, because the list lacked their accounts.
        pub skipped: u32,
        /// The number of confirmed notices that an extension or a further request has stopped. The
        /// backend may have fetched them before.
        pub stopped: u32,
        /// The disclosures for which `notice-settled` has not been stated.
        pub unsettled: Vec<OfRequest>,
        /// The unsettled disclosures that a restore has lost. They are not in `unsettled`, and need
        /// `settle_lost`.
        #[serde(default)]
        pub lost: Vec<OfRequest>,
        /// When the desk deletes the case's files. Absent while they are still needed.
        pub kept_until: Option<Moment>,
        /// The time of the backup from which the case was restored. Nothing goes out until a clerk
        /// has checked it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub restored_from: Option<Moment>,
    }

    /// A notice on the clerks' list of things to do.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct NoticeTask {
        /// The arrival of the order.
        pub arrival: Digest,
        /// The jurisdiction of the order's first request.
        pub jurisdiction: Jurisdiction,
        /// How far the notice has come.
        pub stage: NoticeStage,
        /// The authority.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The clerk who has taken the case.
        pub assignee: Option<Name>,
        /// The time by which the users should be told.
        pub due: Moment,
    }

    /// A recorded extension of an order's secrecy.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct SecrecyExtension {
        /// The first time at which the order is no longer secret.
        pub until: Moment,
        /// The decision that extends the secrecy.
        pub basis: String,
        /// The caller who recorded the extension.
        pub by: Name,
        /// When the extension was recorded.
        pub at: Moment,
        /// The second clerk who has cancelled the extension.
        pub cancelled_by: Option<Name>,
    }

    /// The body that extends an order's secrecy.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct ExtendSecrecy {
        /// The first time at which the order is no longer secret, at most ten years ahead.
        pub until: Moment,
        /// The decision that extends the secrecy, in 1 to 1,024 bytes.
        pub basis: String,
    }

    /// The body that cancels an extension which was recorded in error or has been lifted.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct CancelExtension {
        /// The extension's place in the case's list, from 0.
        pub extension: u32,
    }

    /// The body with which a clerk confirms a notice.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct ConfirmNotice {
        /// A list of accounts in base64, in which the desk looks for the users whom a search has
        /// found.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub list: Option<String>,
        /// Whether to confirm although some of those users are not in the list.
        #[serde(default)]
        pub skip_unknown: bool,
        /// Whether to record that the users of the lost disclosures have been told. No notice is
        /// then sent.
        #[serde(default)]
        pub settle_lost: bool,
    }

    /// A notice's text in one language.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct NoticeText {
        /// The language's ISO 639-1 code.
        pub language: String,
        /// The subject line.
        pub subject: String,
        /// Plain text, with an empty line between paragraphs. It quotes the order, so escape it in
        /// HTML.
        pub text: String,
    }

    /// A notice that the backend is to deliver to one user.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct UserNotice {
        /// The notice's id. It never changes, so that a backend can discard duplicates.
        pub id: Digest,
        /// The user's account.
        pub account: String,
        /// The authority's name.
        pub authority: String,
        /// The code of the state that issued the order.
        pub forum: String,
        /// The authority's case reference.
        pub reference: String,
        /// The law that the order cites.
        pub legal_basis: String,
        /// The kinds of record whose release was approved.
        pub kinds: Vec<Category>,
        /// The text in each available language, English first.
        pub texts: Vec<NoticeText>,
    }

    /// The notices that wait for the backend.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct UserNotices {
        /// Up to 100 notices, those that were confirmed first at the front.
        pub notices: Vec<UserNotice>,
    }

    /// Identifies a notice.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfUserNotice {
        /// The notice's id.
        pub notice: Digest,
    }

    /// The backend's report on a notice.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct NoticeDelivery {
        /// False if the user can never be reached, for example because the account was deleted.
        pub delivered: bool,
    }
}

redacted_debug!(NoticeCase, ConfirmNotice, UserNotice);

impl NoticeTask {
    /// Creates the task of confirming a notice, for a case that no clerk has taken.
    pub fn new(
        arrival: Digest,
        jurisdiction: Jurisdiction,
        authority: Name,
        reference: String,
        due: Moment,
    ) -> Self {
        Self {
            arrival,
            jurisdiction,
            stage: NoticeStage::Due,
            authority,
            reference,
            assignee: None,
            due,
        }
    }
}

impl ExtendSecrecy {
    /// Creates the body for an extension.
    pub fn new(until: Moment, basis: String) -> Self {
        Self { until, basis }
    }
}

impl SecrecyExtension {
    /// Creates the record of an extension that is in force.
    pub fn new(asked: ExtendSecrecy, by: Name, at: Moment) -> Self {
        Self {
            until: asked.until,
            basis: asked.basis,
            by,
            at,
            cancelled_by: None,
        }
    }
}
