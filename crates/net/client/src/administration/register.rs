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

/// Reads up to 256 authorities whose names follow `after`, with the policy in force and all pending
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

/// Reads the page that begins with the authority `first`, or with the next one if the register does
/// not have it.
///
/// # Errors
/// [`CallFailure`].
pub fn read_register_from<'a>(
    cluster: &'a Cluster,
    jurisdiction: Jurisdiction,
    first: &Name,
) -> BoxFuture<'a, Result<RegisterPage, CallFailure>> {
    read_register_page(cluster, jurisdiction, predecessor(first))
}

/// Returns the greatest name that sorts before `name`, if there is one.
fn predecessor(name: &Name) -> Option<Name> {
    const CHARACTERS: &str = "-.0123456789_abcdefghijklmnopqrstuvwxyz";
    let mut text = name.to_string();
    let last = text.pop()?;
    let is_allowed = |letter: &char| !text.is_empty() || letter.is_ascii_alphanumeric();
    if let Some(lower) = CHARACTERS
        .chars()
        .filter(is_allowed)
        .rfind(|letter| *letter < last)
    {
        text.push(lower);
        text += &"z".repeat(Name::LIMIT - text.len());
    }
    text.parse().ok()
}

/// Reads the authority's name, which is the first field of its entry.
fn authority_name(registered: &bailiwick_api::register::RegisteredAuthority) -> Option<Name> {
    bailiwick_envelope::Decoder::new(&registered.entry)
        .parse("authority.name")
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_name_lies_between_a_name_and_its_predecessor() {
        let letters = || (0..=127u8).map(char::from);
        let mut names: Vec<Name> = letters()
            .flat_map(|first| letters().map(move |second| [first, second]))
            .flat_map(|[first, second]| {
                let pair = format!("{first}{second}");
                [first.to_string(), format!("{pair:z<64}"), pair]
            })
            .filter_map(|text| text.parse().ok())
            .collect();
        names.sort();
        names.dedup();
        assert_eq!(predecessor(&names[0]), None);

        for pair in names.windows(2) {
            let before = predecessor(&pair[1]).expect("an earlier name");
            assert!(pair[0] <= before && before < pair[1], "{pair:?}");
        }
    }
}
