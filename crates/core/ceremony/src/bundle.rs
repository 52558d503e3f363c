//! A bundle: the one file that an organisation signs for all of its own machines. It is public.
//!
//! Each machine unpacks it into these files:
//!
//! ```text
//! tls/certificate.pem                   the machine's own certificate
//! tls/workflow.pem, legal-review.pem    the certificate authorities of both organisations
//! tls/revocations.pem                   their revocation lists
//! keys/pseudonym-<CODE>.key, record.key the shared keys, for the roles that need them
//! keys/<recipient>.card.toml            the recipients that a request may name
//! nodes.toml                            for a vault: all vaults, as a restore needs them
//! policies/<CODE>.toml, register.toml, trust.toml
//! ```

use std::collections::BTreeMap;

use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, Minute, Name, Region, Timestamp};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::card::{Card, Kind};
use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::roster::{Member, Roster, Rosters};
use crate::services::ServiceSettings;
use crate::shared_keys::SharedKeys;
use crate::succession_rule::SuccessionRule;

/// Everything that an organisation's machines need, apart from their own private keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Bundle {
    /// The text of the organisation's trust file.
    pub trust: String,
    /// How long a machine may go without a confirmation that this bundle is the newest. A bundle
    /// lacks the key while publishing is off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirm_within_seconds: Option<u64>,
    /// The text of the organisation's register of authorities.
    pub register: Option<String>,
    /// The section `[backup]` of each region's vaults, as TOML. A bundle without backups lacks the
    /// key.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub backups: BTreeMap<Region, String>,
    /// The settings for metrics, consoles and the public log. A bundle without any lacks this key
    /// too.
    #[serde(default, skip_serializing_if = "ServiceSettings::is_empty")]
    pub services: ServiceSettings,
    /// Each member's certificate, as PEM. It is empty if the organisation has its own issuer.
    pub certificates: BTreeMap<Name, String>,
    /// The shared keys of each member that needs some, sealed to that member.
    pub sealed_keys: BTreeMap<Name, String>,
    /// The organisation's own roster.
    pub own: Roster,
    /// The roster that it has accepted from the other organisation.
    pub peer: Roster,
    /// The file of that roster, with the other organisation's signature. A stored bundle may not
    /// enclose it.
    #[serde(skip)]
    pub peer_file: Option<String>,
}

/// One file of an unpacked bundle.
pub struct UnpackedFile {
    /// The path within the unpacked folder.
    pub path: String,
    /// The file's content.
    pub content: Zeroizing<String>,
}

impl Bundle {
    /// Returns the bundle's file.
    ///
    /// # Errors
    /// Fails if the file would be too large.
    pub fn sign(&self, key: &SigningKey) -> Result<String, CeremonyError> {
        Document::Bundle.sign_enclosing(self, self.peer_file.as_deref(), key)
    }

    /// Parses a bundle's file. `organisation` is the key that the machine has accepted. Without it,
    /// the caller must compare the [organisation's code](Roster::code) before it uses the bundle.
    ///
    /// # Errors
    /// Fails if the file is not a bundle or was changed, or if its key is neither `organisation`
    /// nor a new key that this one has named. For the replacement of a lost key, see
    /// [`Bundle::check_succeeds`].
    pub fn verify(text: &str, organisation: Option<IdentityKey>) -> Result<Self, CeremonyError> {
        let mut bundle: Self = Document::Bundle.verify(text, |bundle: &Self| bundle.own.key)?;
        bundle.peer_file = Document::Bundle.enclosure(text)?;
        bundle.check_enclosure()?;
        bundle.own.check_chain()?;
        if organisation.is_some_and(|key| !bundle.own.descends_from(key)) {
            return Err(CeremonyError::OtherSigner(Document::Bundle));
        }
        Ok(bundle)
    }

    /// Checks that this bundle has the key of a trusted earlier one, or a rightful replacement of
    /// it.
    ///
    /// # Errors
    /// Fails if it has another key, or if a succession lacks a consent.
    pub fn check_succeeds(&self, trusted: &Self) -> Result<(), CeremonyError> {
        SuccessionRule::for_own(&trusted.own, &trusted.peer, trusted.peer_file.as_deref())
            .check(&self.own, Document::Bundle)
    }

    /// Makes every check that compares this bundle with the one that a machine has accepted. The
    /// machine must then [wait](Bundle::check_waits) for any recovery.
    ///
    /// # Errors
    /// Fails as [`Bundle::check_continues`] and [`Bundle::check_follows`] do.
    pub fn check_replaces(&self, accepted: &Self, now: Timestamp) -> Result<(), CeremonyError> {
        self.check_continues(accepted)?;
        self.check_follows(accepted, now)
    }

    /// Checks that this bundle may replace the one that a machine has accepted.
    ///
    /// # Errors
    /// Fails if it is another bundle, and either organisation's key does not succeed, its version
    /// is not higher, or its [dates](Self::check_dates) do not fit `now`.
    pub fn check_follows(&self, accepted: &Self, now: Timestamp) -> Result<(), CeremonyError> {
        if self == accepted {
            return Ok(());
        }
        self.check_succeeds(accepted)?;
        if self.own.is_newer_than(&accepted.own) {
            self.check_keeps_peer(accepted)?;
            return self.check_dates(Some(accepted), now);
        }
        Err(CeremonyError::PlayedBack {
            document: Document::Bundle,
            version: self.version(),
            accepted: accepted.version(),
        })
    }

    /// Returns the bundle's version, which rises with every bundle of the organisation.
    pub fn version(&self) -> u64 {
        self.own.version
    }

    /// Returns both rosters.
    pub fn rosters(&self) -> Rosters<'_> {
        Rosters::new(&self.own, &self.peer)
    }

    /// Finds a machine's own entry.
    ///
    /// # Errors
    /// Fails if the organisation has not admitted this name with this key.
    pub fn member(&self, name: &Name, identity: IdentityKey) -> Result<&Member, CeremonyError> {
        let organisation = &self.own.organisation;
        let member = self.own.member(name).ok_or_else(|| {
            invalid_input_error(format!("{name} is not in the roster of {organisation}"))
        })?;
        require!(
            member.card.identity == identity,
            "{organisation} has admitted another card with the name {name}"
        );
        Ok(member)
    }

    /// Returns the revocation lists of both organisations. TLS needs a list for every authority, so
    /// there are none unless both organisations have one.
    pub fn revocations(&self) -> Option<String> {
        let own_list = self.own.revocations.as_ref()?.trim_end();
        Some(format!("{own_list}\n{}", self.peer.revocations.as_ref()?))
    }

    /// Returns a member's files. The trust file comes last, because services reload when it
    /// changes.
    ///
    /// # Errors
    /// Fails if the member needs shared keys, and `key` does not open them.
    pub fn unpack(
        &self,
        member: &Member,
        key: Option<&DecapsulationKey>,
    ) -> Result<Vec<UnpackedFile>, CeremonyError> {
        let name = &member.card.name;
        let rosters = self.rosters();
        let mut files = Vec::new();
        let mut add = |path: &str, content: Option<String>| {
            files.extend(content.map(|content| UnpackedFile {
                path: path.to_owned(),
                content: Zeroizing::new(content),
            }));
        };

        for roster in rosters.both() {
            let path = format!("tls/{}.pem", roster.committee);
            add(&path, Some(roster.authority.clone()));
        }

        add("tls/revocations.pem", self.revocations());
        add("tls/certificate.pem", self.certificates.get(name).cloned());
        let keys = match self.sealed_keys.get(name).zip(key) {
            Some((sealed, key)) => SharedKeys::open(sealed, name, key)?,
            None => SharedKeys::default(),
        };

        // A stored bundle may have no keys for a recipient.
        let has_none = member.card.kind == Kind::Recipient && !self.sealed_keys.contains_key(name);
        let shared = rosters.shared_keys_for(&member.card);
        for (path, lines) in shared.into_iter().filter(|_| !has_none) {
            let mut text = String::with_capacity(128 * lines.len());
            for (digest, not_before) in lines {
                text += &Zeroizing::new(hex::encode(keys.key(&digest)?));
                text += &not_before.map_or("\n".to_owned(), |minute| format!(" {minute}\n"));
            }
            add(&path, Some(text));
        }

        for recipient in rosters.provider.all(Kind::Recipient) {
            let card = recipient.card.encryption.as_ref().map(|key| {
                format!(
                    "name = \"{}\"\ncertificate = \"{}\"\nkey = \"{}\"\n",
                    recipient.card.name,
                    recipient.certificate,
                    hex::encode(key.0.as_bytes())
                )
            });
            add(&format!("keys/{}.card.toml", recipient.card.name), card);
        }

        for served in &rosters.provider.jurisdictions {
            let path = format!("policies/{}.toml", served.code);
            add(&path, Some(served.policy.clone()));
        }

        if member.card.kind == Kind::Vault {
            let nodes = toml::to_string(&BTreeMap::from([("nodes", self.own.vaults())]));
            add("nodes.toml", Some(nodes.map_err(invalid_input_error)?));
        }

        add("register.toml", self.register.clone());
        add("trust.toml", Some(self.trust.clone()));
        Ok(files)
    }
}

/// One line of a shared key's file: the key's digest, and the earliest start if it is a later key.
type KeyLine = (Digest, Option<Minute>);

impl Rosters<'_> {
    /// Returns the path and the lines of each file of shared keys that a member gets.
    pub(crate) fn shared_keys_for(self, card: &Card) -> Vec<(String, Vec<KeyLine>)> {
        let provider = self.provider;
        let record = provider
            .record_key
            .filter(|_| card.kind == Kind::Edge)
            .map(|digest| ("keys/record.key".to_owned(), vec![(digest, None)]));

        provider
            .jurisdictions
            .iter()
            .filter(|_| card.has_pseudonym_keys())
            .filter_map(|served| {
                let mut lines = vec![(*provider.pseudonym_keys.get(&served.code)?, None)];
                let later = provider.pseudonym_successors_of(served.code);
                lines.extend(later.map(|key| (key.digest, Some(key.not_before))));
                Some((format!("keys/pseudonym-{}.key", served.code), lines))
            })
            .chain(record)
            .collect()
    }
}
