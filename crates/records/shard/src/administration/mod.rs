//! Commands that control who may act in the shard and under which rules: genesis, enrolment, the
//! register of authorities, changes that need two people, the freeze, and the root that lists the
//! signers of commands.

pub(crate) mod authorities;
pub(crate) mod changes;
pub(crate) mod consents;
pub(crate) mod enrolment;
pub(crate) mod freeze;
pub(crate) mod genesis;
pub(crate) mod kept_signatures;
pub(crate) mod passkey_changes;
pub(crate) mod pseudonym_keys;
pub(crate) mod residency;
pub(crate) mod retention_terms;
pub(crate) mod root;
pub(crate) mod signed;
pub(crate) mod theft_preview;
pub(crate) mod thefts;
