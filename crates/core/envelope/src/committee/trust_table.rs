//! The table that a trust file has for each jurisdiction. Approvers and clients both parse it with
//! [`TrustTable`], so a key that one of them accepts is never unknown to the other.

use std::collections::BTreeSet;

use bailiwick_types::{Category, Jurisdiction, Name};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::certificate::TrustRoster;
use crate::continuation::LogBefore;
use crate::departed_members::FormerMember;
use crate::people::{Caseworker, PanelKey, PanelMember, TrustedIntake, TrustedOperator};
use crate::second_look::SecondLookWait;

/// Selects the Rust types into which a program parses those TOML keys of a trust file that not
/// every program needs. An approver parses all of them strictly. A client skips most of them.
pub trait TrustReader {
    /// The value of `budget`. The key is required unless this is an `Option`.
    type Budget: DeserializeOwned;
    /// An entry of `voters`.
    type Voter: DeserializeOwned;
    /// An entry of `recipients`.
    type Recipient: DeserializeOwned;
    /// The value of `witnesses`.
    type Witnesses: DeserializeOwned + Default;
    /// The value of `cosignatures`.
    type Cosignatures: DeserializeOwned + Default;
    /// The value of `edges`.
    type Edges: DeserializeOwned + Default;
    /// The value of `policies`.
    type Policies: DeserializeOwned + Default;
    /// The value of `register`.
    type Register: DeserializeOwned + Default;
}

/// One `[[jurisdictions]]` table, before its values are checked against each other. Unknown keys
/// are refused.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, bound = "")]
#[non_exhaustive]
pub struct TrustTable<Reader: TrustReader> {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The origin, or name, of the jurisdiction's audit log.
    pub origin: String,
    /// The jurisdiction's two committees.
    pub roster: TrustRoster,
    /// An approver's limits on the records and orders that it releases.
    pub budget: Reader::Budget,
    /// The earlier log that this one continues.
    #[serde(default)]
    pub continues: Option<LogBefore>,
    /// The vaults that may lead the jurisdiction's groups.
    #[serde(default)]
    pub voters: Vec<Reader::Voter>,
    /// The recipients of released records.
    #[serde(default)]
    pub recipients: Vec<Reader::Recipient>,
    /// The outside witnesses of the audit log.
    #[serde(default)]
    pub witnesses: Reader::Witnesses,
    /// How many members must cosign a checkpoint.
    #[serde(default)]
    pub cosignatures: Reader::Cosignatures,
    /// The edges that may write records.
    #[serde(default)]
    pub edges: Reader::Edges,
    /// An approver's copies of the policies.
    #[serde(default)]
    pub policies: Reader::Policies,
    /// An approver's register of authorities.
    #[serde(default)]
    pub register: Reader::Register,
    /// The keys of the rights panel.
    #[serde(default)]
    pub panel: Vec<PanelMember>,
    /// The key to which objections are sealed for the rights panel.
    #[serde(default)]
    pub panel_key: Option<PanelKey>,
    /// The people who may make statements about a case.
    #[serde(default)]
    pub caseworkers: Vec<Caseworker>,
    /// The operators who may sign commands.
    #[serde(default)]
    pub operators: Vec<TrustedOperator>,
    /// The intake services that may sign commands.
    #[serde(default)]
    pub intakes: Vec<TrustedIntake>,
    /// The number of operators who must sign to end a freeze. The default is one.
    #[serde(default)]
    pub unfreeze_signers: Option<u8>,
    /// The clerks who are not caseworkers, and so have no key.
    #[serde(default)]
    pub clerks: BTreeSet<Name>,
    /// The members that have left their slots.
    #[serde(default)]
    pub former: Vec<FormerMember>,
    /// Approvers ignore the log's indexes below this leaf.
    #[serde(default)]
    pub indexes_from: u64,
    /// How long an approval by passkey can be taken back.
    #[serde(default)]
    pub second_look: SecondLookWait,
    /// The kinds of identifier to which edges add search tokens.
    #[serde(default)]
    pub search: BTreeSet<Category>,
}
