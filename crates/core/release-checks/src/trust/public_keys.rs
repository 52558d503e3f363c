//! Checks that no two people in a trust file share a public key.
//!
//! The parsed trust file keeps only a passkey's identity, which differs for each web page. One
//! passkey could therefore be listed for two people on two pages, and have two votes. This module
//! reads the file again to compare the underlying public keys.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::passkey::Credential;
use bailiwick_policy::describe_toml_error;
use bailiwick_types::{Jurisdiction, Name};
use serde::Deserialize;

use super::TrustError;
use super::form::field_error;

/// The parts of a trust file that list people's keys. All other fields are parsed elsewhere.
#[derive(Deserialize)]
struct StatedFile {
    #[serde(default)]
    jurisdictions: Vec<StatedJurisdiction>,
}

#[derive(Deserialize)]
struct StatedJurisdiction {
    jurisdiction: Jurisdiction,
    /// The committees, keyed by name.
    roster: BTreeMap<String, StatedCommittee>,
    #[serde(default)]
    panel: Vec<StatedPerson>,
    #[serde(default)]
    caseworkers: Vec<StatedPerson>,
}

#[derive(Deserialize)]
struct StatedCommittee {
    members: Vec<StatedMember>,
}

#[derive(Deserialize)]
struct StatedMember {
    reviewers: Vec<StatedPerson>,
}

#[derive(Deserialize)]
struct StatedPerson {
    person: Name,
    key: Option<IdentityKey>,
    passkey: Option<Credential>,
}

impl StatedPerson {
    fn public_key(&self) -> Option<Vec<u8>> {
        let passkey = self
            .passkey
            .as_ref()
            .map(|passkey| passkey.key().as_bytes());
        let key = self.key.as_ref().map(|key| key.0.as_slice());
        passkey.or(key).map(<[u8]>::to_vec)
    }
}

/// Checks that each public key in a trust file belongs to only one person in each jurisdiction.
/// Returns the identities of the keys that are passkeys.
///
/// # Errors
/// Returns [`TrustError`] if the file does not parse, or two people share a key.
pub(super) fn check(text: &str) -> Result<BTreeSet<IdentityKey>, TrustError> {
    let file: StatedFile = toml::from_str(text)
        .map_err(|error| TrustError::Form(describe_toml_error(text, &error)))?;
    let mut passkeys = BTreeSet::new();
    for section in file.jurisdictions {
        let mut owners = BTreeMap::new();
        let people = section
            .roster
            .into_values()
            .flat_map(|committee| committee.members)
            .flat_map(|member| member.reviewers)
            .chain(section.panel)
            .chain(section.caseworkers);

        for entry in people {
            passkeys.extend(entry.passkey.as_ref().map(Credential::identity));
            let Some(key) = entry.public_key() else {
                continue;
            };

            let person = owners.entry(key).or_insert(entry.person.clone());
            if *person != entry.person {
                return Err(field_error(
                    section.jurisdiction,
                    "roster",
                    "a key is listed twice",
                ));
            }
        }
    }

    Ok(passkeys)
}
