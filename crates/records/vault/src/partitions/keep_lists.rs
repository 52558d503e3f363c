//! The home group leader's record of which partitions have been told about every hold. A partition
//! may delete records only if it has. This module only keeps track, and sends nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_types::{Jurisdiction, ShardId};
use tokio::time::Instant;

/// How often the home group tells a partition which records to keep, even if nothing changes. Each
/// such message lets the partition delete the other due records for twice this long.
const RESEND_PERIOD: Duration = Duration::from_hours(6);
/// The delay before telling a partition again which records to keep, after it failed to answer. It
/// is told sooner if it asks.
const RETRY_PERIOD: Duration = Duration::from_mins(1);

/// The record of when each partition was last told which records to keep. A partition that does not
/// answer deletes nothing, and does not delay the others.
#[derive(Default)]
pub(crate) struct KeepLists {
    /// The partitions that were sent the full list of records to keep and have missed no hold
    /// since, each with the policy and the time of that message.
    notified: BTreeMap<ShardId, (PolicyStatement, Instant)>,
    unanswered: BTreeMap<ShardId, Instant>,
    /// The partitions that have missed a hold since this leader last began to send them the full
    /// list of records to keep.
    missed: BTreeSet<ShardId>,
    /// The number of decisions on holds in each jurisdiction that may be committed but have not
    /// reached all partitions yet.
    deciding: BTreeMap<Jurisdiction, usize>,
}

impl KeepLists {
    /// Returns whether a partition must now be sent the full list of records to keep. If so, clears
    /// its mark of a missed hold, because the data read after this call includes every such hold.
    pub(super) fn begin(&mut self, shard: ShardId, policy: &PolicyStatement) -> bool {
        let unanswered = self.unanswered.get(&shard);
        let notified = self.notified.get(&shard);
        let is_behind = unanswered.is_none_or(|at| at.elapsed() >= RETRY_PERIOD)
            && notified.is_none_or(|(known, at)| known != policy || at.elapsed() >= RESEND_PERIOD);
        if is_behind {
            self.missed.remove(&shard);
        }
        is_behind
    }

    /// Returns whether a partition has missed a hold since [`Self::begin`].
    pub(super) fn has_missed(&self, shard: ShardId) -> bool {
        self.missed.contains(&shard)
    }

    /// Records whether a partition has received the full list of records to keep that was read
    /// after [`Self::begin`].
    pub(super) fn end(&mut self, shard: ShardId, policy: PolicyStatement, is_told: bool) {
        if is_told && !self.has_missed(shard) {
            self.notified.insert(shard, (policy, Instant::now()));
        } else {
            self.unanswered.insert(shard, Instant::now());
        }
    }

    /// Notes that a decision on a hold is about to be proposed.
    pub(super) fn begin_decision(&mut self, jurisdiction: Jurisdiction) {
        *self.deciding.entry(jurisdiction).or_default() += 1;
    }

    /// Records that a decision on a hold has finished, and which partitions it did not reach.
    pub(super) fn end_decision(&mut self, home: ShardId, unreached: &[u16]) {
        for &partition in unreached {
            let shard = ShardId { partition, ..home };
            self.notified.remove(&shard);
            self.missed.insert(shard);
        }
        let deciding = self.deciding.entry(home.jurisdiction).or_default();
        *deciding = deciding.saturating_sub(1);
    }

    /// Returns whether a partition that is asking has been told about every hold. If not, it is
    /// notified in the next round without a retry delay, because it is evidently reachable again.
    pub(super) fn confirm(&mut self, shard: ShardId) -> bool {
        self.unanswered.remove(&shard);
        let deciding = self.deciding.get(&shard.jurisdiction);
        self.notified.contains_key(&shard) && deciding.is_none_or(|count| *count == 0)
    }

    /// Forgets, when this vault stops leading, which of a jurisdiction's partitions have been told
    /// about every hold. The next leader may accept holds that they miss.
    pub(crate) fn forget(&mut self, jurisdiction: Jurisdiction) {
        let is_other = |shard: &ShardId| shard.jurisdiction != jurisdiction;
        self.notified.retain(|shard, _| is_other(shard));
        self.unanswered.retain(|shard, _| is_other(shard));
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::proposal::PolicyTerms;
    use bailiwick_types::Digest;

    use super::*;

    fn policy(version: u32) -> PolicyStatement {
        PolicyStatement {
            digest: Digest::default(),
            version,
            terms: PolicyTerms::default(),
        }
    }

    fn group(partition: u16) -> ShardId {
        ShardId {
            jurisdiction: "FR".parse().expect("a code"),
            partition,
        }
    }

    fn tell(lists: &mut KeepLists, partition: u16) {
        assert!(lists.begin(group(partition), &policy(1)));
        lists.end(group(partition), policy(1), true);
    }

    #[test]
    fn a_silent_group_holds_up_no_other() {
        let mut lists = KeepLists::default();
        tell(&mut lists, 0);
        lists.end(group(1), policy(1), false);
        let behind = |lists: &mut KeepLists, version| {
            [0, 1, 2].map(|partition| lists.begin(group(partition), &policy(version)))
        };
        assert_eq!(behind(&mut lists, 1), [false, false, true]);
        assert_eq!(behind(&mut lists, 2), [true, false, true]);
        let earlier = Instant::now().checked_sub(RETRY_PERIOD);
        lists
            .unanswered
            .insert(group(1), earlier.expect("a minute ago"));
        assert_eq!(behind(&mut lists, 1), [false, true, true]);
    }

    #[test]
    fn a_group_that_missed_a_hold_may_delete_only_once_it_was_told() {
        let mut lists = KeepLists::default();
        let confirmed = |lists: &mut KeepLists| [1, 2].map(|n| lists.confirm(group(n)));
        assert_eq!(confirmed(&mut lists), [false, false], "a new leader");

        tell(&mut lists, 1);
        tell(&mut lists, 2);
        assert_eq!(confirmed(&mut lists), [true, true]);

        lists.begin_decision(group(0).jurisdiction);
        assert_eq!(confirmed(&mut lists), [false, false], "it is on its way");
        lists.end_decision(group(0), &[2]);
        assert_eq!(confirmed(&mut lists), [true, false]);

        // The partition misses another hold while it is being told about the first.
        assert!(lists.begin(group(2), &policy(1)));
        lists.begin_decision(group(0).jurisdiction);
        lists.end_decision(group(0), &[2]);
        lists.end(group(2), policy(1), true);
        assert_eq!(confirmed(&mut lists), [true, false]);

        // Because the partition has asked, it is notified without waiting for the retry delay.
        tell(&mut lists, 2);
        assert_eq!(confirmed(&mut lists), [true, true]);

        lists.forget(group(0).jurisdiction);
        assert_eq!(confirmed(&mut lists), [false, false]);
    }
}
