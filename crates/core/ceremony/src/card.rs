//! A card: the public keys of one host or person, with the role that it asks for.
//!
//! Anyone can make a card. Its signature only shows that the card is whole and that its maker has
//! the identity key. The organisation must compare the card's [code](Card::code) with its owner.

use std::fmt;

use bailiwick_envelope::passkey::Credential;
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SigningKey};
use bailiwick_threshold::hpke::check_recipient;
use bailiwick_types::{Name, PeerRole, Region, Role, worded_enum};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde::{Deserialize, Serialize};

use crate::authority::check_request;
use crate::code::{Code, labelled_digest};
use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};

/// The maximum length of an address in bytes, as the directory of vaults limits it.
const ADDRESS_BYTES: usize = 256;

/// The lines around a [bundle key](Card::bundle_key) that follows a signing request.
const BUNDLE_KEY_LINES: [&str; 2] = ["-----BEGIN BUNDLE KEY-----", "-----END BUNDLE KEY-----"];

worded_enum! {
    /// The role of a host or person.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum Kind {
        /// A vault.
        Vault => "vault",
        /// An approver of the organisation's committee.
        Approver => "approver",
        /// An edge.
        Edge => "edge",
        /// An intake desk.
        Desk => "desk",
        /// A person who decides for an approver.
        Reviewer => "reviewer",
        /// A person who runs the cluster and signs commands.
        Operator => "operator",
        /// A person who enters requests and makes statements about cases.
        Clerk => "clerk",
        /// A member of the rights panel.
        Panel => "panel",
        /// A recipient of disclosed records.
        Recipient => "recipient",
        /// A service that hands records to an edge.
        Backend => "backend",
        /// A person who reads the audit log.
        Auditor => "auditor",
    }
}

impl Kind {
    /// Returns the role in the TLS certificate that the organisation of `committee` issues.
    pub fn peer_role(self, committee: Role) -> PeerRole {
        match self {
            Self::Vault => PeerRole::Vault,
            Self::Approver => PeerRole::approver(committee),
            Self::Edge => PeerRole::Edge,
            Self::Desk | Self::Clerk => PeerRole::Intake,
            Self::Reviewer | Self::Panel => PeerRole::Reviewer,
            Self::Operator => PeerRole::Operator,
            Self::Recipient => PeerRole::Recipient,
            Self::Backend => PeerRole::Backend,
            Self::Auditor => PeerRole::Auditor,
        }
    }

    /// Returns whether this role runs as a service, and so has a configuration and not a profile.
    pub fn is_service(self) -> bool {
        matches!(self, Self::Vault | Self::Approver | Self::Edge | Self::Desk)
    }

    /// Returns whether this role gets the jurisdictions' pseudonym keys.
    pub fn has_pseudonym_keys(self) -> bool {
        matches!(
            self,
            Self::Approver | Self::Edge | Self::Desk | Self::Clerk | Self::Auditor
        )
    }

    /// Returns whether this role needs an encryption key, for shared keys or for released records.
    pub fn has_encryption_key(self) -> bool {
        self.has_pseudonym_keys() || self == Self::Recipient
    }

    /// Returns whether this role can fetch published bundles. A backend may not call the vaults.
    pub fn fetches_bundles(self) -> bool {
        self != Self::Backend
    }

    /// Returns the port on which this role listens by default, if it listens.
    pub fn port(self) -> Option<u16> {
        match self {
            Self::Vault => Some(7411),
            Self::Edge => Some(7400),
            Self::Desk => Some(7420),
            _ => None,
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

/// A public X-Wing key, which is written in base64.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct EncryptionKey(pub EncapsulationKey);

impl EncryptionKey {
    /// Returns a signing request with this key as the member's [bundle key](Card::bundle_key).
    pub fn append_to(self, request: &str) -> String {
        let [begin, end] = BUNDLE_KEY_LINES;
        format!(
            "{}\n{begin}\n{}\n{end}\n",
            request.trim_end(),
            String::from(self)
        )
    }
}

impl TryFrom<String> for EncryptionKey {
    type Error = CeremonyError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let bytes = BASE64_STANDARD.decode(text).map_err(invalid_input_error)?;
        EncapsulationKey::new(&bytes)
            .map(Self)
            .map_err(invalid_input_error)
    }
}

impl From<EncryptionKey> for String {
    fn from(key: EncryptionKey) -> Self {
        BASE64_STANDARD.encode(key.0.as_bytes())
    }
}

/// The public keys of a host or person, and the role that it asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Card {
    /// The role.
    pub kind: Kind,
    /// The id, which must be unique in both organisations.
    pub name: Name,
    /// A vault's region.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<Region>,
    /// The `host:port` at which a vault, an edge or a desk is reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The approver for which a reviewer decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approver: Option<Name>,
    /// Whether a reviewer may also make statements about cases.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub caseworker: bool,
    /// The authorities for which a recipient may receive records. If it is empty, the recipient may
    /// receive for all authorities of each policy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub authorities: Vec<Name>,
    /// Whether a recipient may receive the results of searches, where the policy allows them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub searches: bool,
    /// Whether a backend may call the desks' API.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub calls_desk: bool,
    /// Whether a backend may only store records, and cannot end numbers or delete accounts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub store_only: bool,
    /// The key that signs this card, and everything else that its owner signs. For a reviewer who
    /// [has only passkeys](Card::has_only_passkeys), it is the identity of one of them.
    pub identity: IdentityKey,
    /// The key to which shared keys or released records are encrypted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encryption: Option<EncryptionKey>,
    /// The signing request for the TLS certificate, as PEM. Only its public key is used. A
    /// [bundle key](Card::bundle_key) may follow it.
    pub request: String,
}

impl Card {
    /// Returns whether this is a reviewer without a key file, who gets no certificate and no
    /// bundle. Such a card has no signing request, and exists only in a roster.
    pub fn has_only_passkeys(&self) -> bool {
        self.kind == Kind::Reviewer && self.request.is_empty()
    }

    /// Returns the public key of the owner's key file, if the owner has one.
    pub(crate) fn file_key(&self) -> Option<IdentityKey> {
        (!self.has_only_passkeys()).then_some(self.identity)
    }

    /// Returns whether this member gets the jurisdictions' pseudonym keys. A recipient of searches
    /// needs them to look up the accounts that were found, because only it learns their ids.
    pub fn has_pseudonym_keys(&self) -> bool {
        self.kind.has_pseudonym_keys() || self.searches
    }

    /// Returns the key to which published bundles are encrypted. A role without an encryption key
    /// has it after its signing request, where a renewal can add it.
    pub fn bundle_key(&self) -> Option<EncryptionKey> {
        self.encryption.clone().or_else(|| {
            let [begin, end] = BUNDLE_KEY_LINES;
            let (encoded, _) = self.request.split_once(begin)?.1.split_once(end)?;
            let key = EncryptionKey::try_from(encoded.trim().to_owned()).ok()?;
            check_recipient(&key.0).is_ok().then_some(key)
        })
    }

    /// Creates a card with none of the optional fields.
    pub fn new(kind: Kind, name: Name, identity: IdentityKey, request: String) -> Self {
        Self {
            kind,
            name,
            region: None,
            address: None,
            approver: None,
            caseworker: false,
            authorities: Vec::new(),
            searches: false,
            calls_desk: false,
            store_only: false,
            identity,
            encryption: None,
            request,
        }
    }

    /// Returns the card's file, signed with its owner's identity key.
    ///
    /// # Errors
    /// Fails if the fields do not fit the card's role.
    pub fn sign(&self, key: &SigningKey) -> Result<String, CeremonyError> {
        self.check()?;
        Document::Card.sign(self, key)
    }

    /// Parses a card's file.
    ///
    /// # Errors
    /// Fails if the file is not a card, was changed, or has fields that do not fit its role.
    pub fn verify(text: &str) -> Result<Self, CeremonyError> {
        let card: Self = Document::Card.verify(text, |card: &Self| card.identity)?;
        card.check()?;
        Ok(card)
    }

    /// Returns the code that the card's owner and the organisation compare. It covers every field.
    pub fn code(&self) -> Code {
        Code::short_from_digest(labelled_digest("card", self))
    }

    /// Returns the host name or IP address in the card's address.
    pub fn host(&self) -> Option<&str> {
        let (host, _) = self.address.as_ref()?.rsplit_once(':')?;
        Some(host.trim_matches(['[', ']']))
    }

    /// Checks that the card has the fields that its role needs, and no others.
    ///
    /// # Errors
    /// Names the field that is missing, superfluous or invalid.
    pub fn check(&self) -> Result<(), CeremonyError> {
        self.check_fields()?;
        check_request(&self.request)
    }

    /// Checks everything but the signing request.
    pub(crate) fn check_fields(&self) -> Result<(), CeremonyError> {
        let Self { kind, name, .. } = self;
        let is_kind = |other: Kind| *kind == other;
        for (field, present, needed) in [
            ("region", self.region.is_some(), is_kind(Kind::Vault)),
            ("address", self.address.is_some(), kind.port().is_some()),
            ("approver", self.approver.is_some(), is_kind(Kind::Reviewer)),
            (
                "encryption",
                self.encryption.is_some(),
                kind.has_encryption_key(),
            ),
        ] {
            require!(present || !needed, "{kind} {name} needs `{field}`");
            require!(needed || !present, "{kind} {name} cannot have `{field}`");
        }

        for (field, present, owner) in [
            ("caseworker", self.caseworker, Kind::Reviewer),
            ("authorities", !self.authorities.is_empty(), Kind::Recipient),
            ("searches", self.searches, Kind::Recipient),
            ("calls_desk", self.calls_desk, Kind::Backend),
            ("store_only", self.store_only, Kind::Backend),
        ] {
            require!(
                is_kind(owner) || !present,
                "only a {owner} can have `{field}`"
            );
        }

        require!(
            self.address.as_deref().is_none_or(is_address),
            "the address of {name} is not HOST:PORT"
        );
        if let Some(key) = &self.encryption {
            check_recipient(&key.0)
                .map_err(|_| invalid_input_error(format!("{name} has an invalid key")))?;
        }

        Ok(())
    }
}

impl fmt::Display for Card {
    /// Describes the role and every right that the card asks for.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.kind, self.name)?;
        if let Some(region) = &self.region {
            write!(formatter, " in {region}")?;
        }
        if let Some(address) = &self.address {
            write!(formatter, " at {address}")?;
        }

        let served: Vec<&str> = self
            .approver
            .iter()
            .chain(&self.authorities)
            .map(Name::as_str)
            .collect();
        if !served.is_empty() {
            write!(formatter, " for {}", served.join(", "))?;
        }

        [
            (self.caseworker, ", also a caseworker"),
            (self.searches, ", with searches"),
            (self.calls_desk, ", may call the desk"),
            (self.store_only, ", may only store records"),
        ]
        .into_iter()
        .filter(|(holds, _)| *holds)
        .try_for_each(|(_, right)| formatter.write_str(right))
    }
}

fn is_address(text: &str) -> bool {
    let is_host = |host: &str| {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-._".contains(c);
        !host.is_empty() && host.chars().all(is_allowed)
    };
    let has_name = text
        .rsplit_once(':')
        .is_some_and(|(host, port)| is_host(host) && port.parse::<u16>().is_ok());
    text.len() <= ADDRESS_BYTES && (has_name || text.parse::<std::net::SocketAddr>().is_ok())
}

/// A passkey with which a person signs in a console, as `bailiwick review enrol --out` writes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Passkey {
    /// The person's id.
    pub person: Name,
    /// The passkey's public key and page.
    pub passkey: Credential,
}

impl fmt::Display for Passkey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let origin = self.passkey.origin();
        write!(formatter, "passkey of {} at {origin}", self.person)
    }
}
