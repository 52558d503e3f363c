//! Keeps the signatures behind an unfreeze and a new policy, so that further partitions can check
//! them in [`crate::partitions::proofs`].

use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::proposal::Change;
use bailiwick_types::Digest;
use bailiwick_types::store::StoreError;

use super::changes::ChangeRow;
use crate::compat::{Feature, has_feature};
use crate::machine::Machine;
use crate::partitioning::count;
use crate::signatures::Proof;
use crate::state::rows::{read, write};
use crate::state::tables::{CHANGES, HOME_PROOFS};

/// The key prefix of each operator's latest signature on an unfreeze.
pub(crate) const UNFREEZE: &[u8] = b"u";

/// The key prefix of the signature that proposed a policy.
pub(crate) const PROPOSED: &[u8] = b"p";

/// The key prefix of the signature that confirmed a policy.
pub(crate) const CONFIRMED: &[u8] = b"c";

/// Keeps the signature of a command that the home group has applied, if partitions will need it.
pub(crate) fn remember(
    machine: &mut Machine<'_>,
    action: &Action,
    proof: &Proof,
) -> Result<(), StoreError> {
    let store = machine.reader();
    if !has_feature(store, Feature::HomeProofs)? || count(store)? == 1 {
        return Ok(());
    }

    let is_policy = |id: &Digest| -> Result<bool, StoreError> {
        let row: Option<ChangeRow> = read(store, CHANGES, &id.0)?;
        Ok(row.is_some_and(|row| matches!(row.change, Change::Policy(_))))
    };
    let key = match action {
        Action::Unfreeze => [UNFREEZE, machine.by.as_str().as_bytes()].concat(),
        Action::Propose(id) if is_policy(id)? => [PROPOSED, &id.0].concat(),
        Action::Confirm(id) if is_policy(id)? => [CONFIRMED, &id.0].concat(),
        _ => return Ok(()),
    };

    // Partitions count the cool-down from the confirmation, so a repeated one must not restart it.
    if key.starts_with(CONFIRMED) && store.get(HOME_PROOFS, &key)?.is_some() {
        return Ok(());
    }

    write(machine.store, HOME_PROOFS, &key, proof)
}
