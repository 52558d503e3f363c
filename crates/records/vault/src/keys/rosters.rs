//! Handles the calls that log and read roster updates, with which the approvers agree to replace a
//! member of a committee.

use bailiwick_api::Refusal;
use bailiwick_api::roster::{ChangeRoster, ReadRosters, RosterChanged, RosterPage};
use bailiwick_shard::{CommandBody, Outcome, rosters};
use bailiwick_types::Identity;

use crate::Vault;
use crate::proposals::{CallContext, unexpected_outcome};

/// The number of updates per page. Each takes up to 56 KiB, for a successor with 41 keys and 64
/// reviewers.
const PAGE: usize = 32;

impl Vault {
    pub(crate) async fn change_roster(
        &self,
        call: &CallContext<'_>,
        message: ChangeRoster,
    ) -> Result<RosterChanged, Refusal> {
        let body = CommandBody::ChangeRoster(message.signed);
        match self.propose(call, message.shard, body).await? {
            Outcome::RosterChanged { takes_effect_at } => Ok(RosterChanged { takes_effect_at }),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    pub(crate) async fn read_rosters(
        &self,
        peer: &Identity,
        read: ReadRosters,
    ) -> Result<RosterPage, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let updates = self
            .query(read.shard, move |store| {
                rosters::page(store, read.after, PAGE)
            })
            .await?;
        let next = updates
            .last()
            .map(|(key, _)| *key)
            .filter(|_| updates.len() == PAGE);
        let updates = updates.into_iter().map(|(_, update)| update).collect();
        Ok(RosterPage { updates, next })
    }
}
