//! The set-up of a cluster by two organisations that do not trust each other. It follows
//! docs/explanation/cryptography.md section 18, and docs/install.md shows the commands.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! card     a host's or person's public keys, signed by its owner       -> its own organisation
//! roster   the cards that an organisation vouches for                  -> the other organisation
//! bundle   both rosters, the trust file, certificates and sealed keys  -> the organisation's machines
//! ```
//!
//! The *provider* is the organisation of the workflow committee. It also runs the vaults and the
//! other services. The other organisation runs only the legal-review committee.
//!
//! This crate uses no file or socket, and only [`Bundle::check_follows`] reads the clock. TLS keys
//! and their signatures take their randomness from the TLS library, and everything else takes
//! `rng`.

pub mod authority;
#[cfg(feature = "full")]
mod backups;
mod bundle;
mod card;
mod code;
pub mod configuration;
#[cfg(feature = "full")]
mod consent;
mod continuity;
mod custody;
mod dates;
mod document;
mod error;
mod facts;
mod key_chain;
mod later_pseudonym_keys;
mod lists;
#[cfg(feature = "full")]
mod membership;
#[cfg(feature = "full")]
mod organisation;
mod other_organisation;
mod own_files;
#[cfg(feature = "full")]
mod passkey_reviewers;
mod publishing;
mod recovery_wait;
#[cfg(feature = "full")]
mod renewal;
mod roster;
mod sealed_bundle;
mod services;
mod shared_keys;
mod signed;
mod succession;
#[cfg(feature = "full")]
mod succession_request;
mod succession_rule;
#[cfg(test)]
mod tests;
mod trust;
mod validity;

#[cfg(feature = "full")]
pub use authority::Authority;
pub use bundle::{Bundle, UnpackedFile};
pub use card::{Card, EncryptionKey, Kind, Passkey};
pub use code::Code;
pub use document::Document;
pub use error::CeremonyError;
#[cfg(feature = "full")]
pub use organisation::{
    COURIER_DAYS, Courier, Organisation, OrganisationKeys, Proposal, Publication, State,
};
pub use own_files::OwnFiles;
pub use publishing::{BundleVersion, states_a_version};
pub use recovery_wait::{RECOVERY_DAYS, Wait};
#[cfg(feature = "full")]
pub use renewal::Renewal;
pub use roster::{DepartedMember, Member, PseudonymSuccessor, Roster, Rosters, ServedJurisdiction};
pub use sealed_bundle::{BundleManifest, PART_BYTES, SealedBundle};
pub use services::{
    ConsoleSettings, ConsoleTls, EarlierCustody, EdgeSettings, MetricsSettings, ServiceSettings,
    Unserved,
};
pub use signed::DOCUMENT_BYTES;
pub use succession::Succession;
#[cfg(feature = "full")]
pub use succession_request::{ConsentFile, SuccessionRequest};
pub use trust::DEFAULT_SETTINGS;
pub use validity::{CERTIFICATE_DAYS, LIST_DAYS};
