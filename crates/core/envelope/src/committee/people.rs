//! A trust file's entries for the rights panel, for the caseworkers who may make statements about a
//! case, and for the signers of commands. A person with both a key file and a passkey has one entry
//! for each.

use std::collections::BTreeSet;

use bailiwick_types::digest::parse_hex;
use bailiwick_types::{Name, Slot};
use serde::Deserialize;

use super::trusted::key_or_passkey;
use crate::keys::{EncapsulationKey, IdentityKey};
use crate::passkey::Credential;
use crate::statement::Stated;

/// A trust file's entry for a member of the rights panel: `{ seat, person, key }` or
/// `{ seat, person, passkey }`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "PanelForm")]
pub struct PanelMember {
    /// The person's seat on the panel.
    pub seat: Slot,
    /// The person's immutable id.
    pub person: Name,
    /// The key that the person signs with, or the identity of a passkey.
    pub key: IdentityKey,
    /// Whether `key` is the identity of a passkey.
    pub is_passkey: bool,
}

/// A panel member's entry as it is written in a trust file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PanelForm {
    seat: Slot,
    person: Name,
    key: Option<IdentityKey>,
    passkey: Option<Credential>,
}

impl TryFrom<PanelForm> for PanelMember {
    type Error = &'static str;

    fn try_from(form: PanelForm) -> Result<Self, Self::Error> {
        let is_passkey = form.passkey.is_some();
        Ok(Self {
            seat: form.seat,
            person: form.person,
            key: key_or_passkey(form.key, form.passkey)?,
            is_passkey,
        })
    }
}

/// The rights panel's public key, to which reviewers seal the reasons for their objections. A trust
/// file has it in hexadecimal.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
#[non_exhaustive]
pub struct PanelKey(pub EncapsulationKey);

impl TryFrom<String> for PanelKey {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        parse_hex::<{ EncapsulationKey::LENGTH }>(&text)
            .ok()
            .and_then(|bytes| EncapsulationKey::new(&bytes).ok())
            .map(Self)
            .ok_or("panel_key must be the 2,432 hexadecimal digits from `bailiwick key generate panel`")
    }
}

/// A trust file's entry for a person who may make statements about a case:
/// `{ person, key, states }` or `{ person, passkey, states }`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "CaseworkerForm")]
pub struct Caseworker {
    /// The person's immutable id.
    pub person: Name,
    /// The key that the person signs with, or the identity of a passkey.
    pub key: IdentityKey,
    /// Whether `key` is the identity of a passkey.
    pub is_passkey: bool,
    /// The kinds of statement that the person may make, as named by [`Stated::as_str`]. An empty
    /// set allows none.
    pub states: BTreeSet<String>,
}

/// A caseworker's entry as it is written in a trust file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CaseworkerForm {
    person: Name,
    key: Option<IdentityKey>,
    passkey: Option<Credential>,
    states: BTreeSet<String>,
}

impl TryFrom<CaseworkerForm> for Caseworker {
    type Error = &'static str;

    fn try_from(form: CaseworkerForm) -> Result<Self, Self::Error> {
        let is_passkey = form.passkey.is_some();
        Ok(Self {
            person: form.person,
            key: key_or_passkey(form.key, form.passkey)?,
            is_passkey,
            states: form.states,
        })
    }
}

/// A trust file's entry for an operator who may sign commands: `{ person, key }`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct TrustedOperator {
    /// The person's immutable id.
    pub person: Name,
    /// The key that the person signs with.
    pub key: IdentityKey,
}

/// A trust file's entry for an intake service that may sign commands: `{ name, key }`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct TrustedIntake {
    /// The service's id, as it is enrolled.
    pub name: Name,
    /// The key that the service signs with.
    pub key: IdentityKey,
}

impl Caseworker {
    /// Returns whether this person may make this kind of statement.
    pub fn may_state(&self, what: &Stated) -> bool {
        self.states.contains(what.permission())
    }
}
