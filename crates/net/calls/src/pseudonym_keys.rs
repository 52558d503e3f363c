//! Reads when the later pseudonym keys start, and checks that the caller has them. The vaults
//! check that for requests and holds, but a lookup or an erasure does not show it.

use bailiwick_api::Refusal;
use bailiwick_envelope::pseudonym_keys::ScheduledKey;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Jurisdiction, RejectionCode, ShardId};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// Reads the later keys that a jurisdiction's vaults have scheduled. None starts before its
/// earliest minute, which the rosters fix, because orders about earlier times do not cover that
/// key.
///
/// # Errors
/// [`CallFailure`].
pub fn read_schedule(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Vec<ScheduledKey>, CallFailure>> {
    Box::pin(async move {
        let home = ShardId::home(jurisdiction);
        let schedule = cluster
            .ask_shard(home, calls::READ_PSEUDONYM_KEYS, &home)
            .await?;
        Ok(schedule.into_iter().map(without_early_start).collect())
    })
}

fn without_early_start(entry: ScheduledKey) -> ScheduledKey {
    ScheduledKey::new(entry.key, entry.starts.max(entry.key.not_before))
}

/// Checks that `key` includes every later key under which records may have been stored.
///
/// # Errors
/// [`CallFailure`], which is a refusal with [`RejectionCode::PSEUDONYM_KEY_MISSING`] if one is
/// missing.
pub fn check_current<'a>(
    cluster: &'a Cluster,
    jurisdiction: Jurisdiction,
    key: &'a PseudonymKey,
) -> BoxFuture<'a, Result<(), CallFailure>> {
    Box::pin(async move {
        let schedule = read_schedule(cluster, jurisdiction).await?;
        // The check starts early, because this machine's clock may be behind those of the edges.
        let soon = crate::now().plus(bailiwick_envelope::pseudonym_keys::NOTICE);
        match key.first_missing(&schedule, soon.minute()) {
            None => Ok(()),
            Some(number) => Err(CallFailure::Refused(Refusal::Rejected {
                code: RejectionCode::PSEUDONYM_KEY_MISSING.into(),
                message: format!(
                    "this machine lacks pseudonym key {number} of {jurisdiction}, so it would miss \
                     records: give it its organisation's newest bundle"
                ),
            })),
        }
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::pseudonym_keys::{KeySuccessor, key_at};
    use bailiwick_types::Minute;

    use super::*;

    #[test]
    fn a_vault_can_delay_a_key_but_cannot_start_it_early() {
        let key = KeySuccessor::new(2, Minute(100), [7; 16]);
        for (claimed, start) in [(0, 100), (130, 130)] {
            let schedule = [without_early_start(ScheduledKey::new(key, Minute(claimed)))];
            let keys = [start - 1, start].map(|minute| key_at(&schedule, Minute(minute)));
            assert_eq!(keys, [1, 2]);
        }
    }
}
