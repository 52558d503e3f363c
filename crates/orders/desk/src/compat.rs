//! Says what a cluster can do, given its command version. This crate does not depend on the shard,
//! which has the table of features.

use bailiwick_api::cluster::VersionsInForce;

/// Returns whether the vaults accept passkey signatures on statements and panel decisions.
pub(crate) fn has_passkey_statements(versions: &VersionsInForce) -> bool {
    versions.commands >= 10
}
