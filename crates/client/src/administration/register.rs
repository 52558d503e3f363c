//! Calls that read the register of authorities and the policy, and that propose and confirm changes
//! to them.

use bailiwick_api::register::{
    ChangeConfirmed, ChangeProposed, ConfirmChange, ProposeChange, ReadRegister, RegisterPage,
};
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::proposal::Change;
use bailiwick_types::{Digest, Jurisdiction, Name, ShardId};
use futures::future::BoxFuture;

use super::fresh_key;
use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// Proposes a change of policy or register, which another person must confirm.
///
/// # Errors
/// [`CallFailure`].
pub fn propose_change(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    change: Change,
) -> BoxFuture<'_, Result<ChangeProposed, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let key = fresh_key();
    let action = Action::Propose(change.id());
    let message = ProposeChange { key, shard, change };
    cluster.ask_signed(shard, calls::PROPOSE_CHANGE, message, action)
}

/// Confirms a change of policy or register that another person proposed.
///
/// # Errors
/// [`CallFailure`].
pub fn confirm_change(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    change: Digest,
) -> BoxFuture<'_, Result<ChangeConfirmed, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let key = fresh_key();
    let message = ConfirmChange { key, shard, change };
    cluster.ask_signed(
        shard,
        calls::CONFIRM_CHANGE,
        message,
        Action::Confirm(change),
    )
}

/// Reads the whole register, with the policy in force and all pending changes.
///
/// # Errors
/// [`CallFailure`].
pub fn read_register(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<RegisterPage, CallFailure>> {
    Box::pin(async move {
        let mut all = Vec::new();
        let mut after = None;
        loop {
            let mut page = read_register_page(cluster, jurisdiction, after).await?;
            after = page.authorities.last().and_then(authority_name);
            all.append(&mut page.authorities);
            if !page.more || after.is_none() {
                page.authorities = all;
                return Ok(page);
            }
        }
    })
}

/// Reads up to 16 authorities whose names follow `after`, with the policy in force and all pending
/// changes.
///
/// # Errors
/// [`CallFailure`].
pub fn read_register_page(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    after: Option<Name>,
) -> BoxFuture<'_, Result<RegisterPage, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let read = ReadRegister { shard, after };
    cluster.ask_shard(shard, calls::READ_REGISTER, &read)
}

/// Reads the authority's name, which is the first field of its entry.
fn authority_name(registered: &bailiwick_api::register::RegisteredAuthority) -> Option<Name> {
    bailiwick_envelope::Decoder::new(&registered.entry)
        .parse("authority.name")
        .ok()
}
