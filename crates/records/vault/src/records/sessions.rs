//! Handles edges' sessions. An edge opens a session here, and waits until the approvers have
//! acknowledged it.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{OpenSession, ReadSession};
use bailiwick_daemon::clock;
use bailiwick_envelope::session_state::SessionState;
use bailiwick_shard::{CommandBody, query};
use bailiwick_storage::StoreView;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RejectionCode, Role, SessionId, ShardId, Slot, Timestamp};
use tokio::time::Instant;

use crate::Vault;
use crate::proposals::{CallContext, refuse_unless};
use crate::queries::{read_inline, wait_deadline};

impl Vault {
    pub(crate) async fn open_session(
        &self,
        call: &CallContext<'_>,
        OpenSession { shard, header }: OpenSession,
    ) -> Result<Accepted, Refusal> {
        self.check_has_room(shard).await?;
        let body = CommandBody::OpenSession { header };
        self.propose(call, shard, body).await.map(|_| Accepted)
    }

    /// Refuses a new session if the group is full. Refusing sessions instead of blocks makes edges
    /// of any version tell their backends to retry later, and still lets an acknowledged block be
    /// sent again.
    async fn check_has_room(&self, shard: ShardId) -> Result<(), Refusal> {
        let view = self.leader_view(shard).await?;
        let limit = self.config.group_records_limit();
        // If the jurisdiction is frozen or retired, let the proposal fail with that more useful
        // reason.
        let is_full = read_inline(|| query::shard_info(&view))?
            .is_some_and(|info| info.records >= limit && info.frozen.is_none())
            && !self.retired.load().contains(&shard.jurisdiction);
        refuse_unless(!is_full, RejectionCode::GroupFull, || {
            format!(
                "group {shard} is full (max_group_records is {limit}); it takes new records once old ones are deleted or the limit is raised"
            )
        })
    }

    pub(crate) async fn read_session(&self, message: ReadSession) -> Result<SessionState, Refusal> {
        let until = wait_deadline(message.wait_ms);
        let mut applied = self.watch_shard(message.shard)?;
        loop {
            applied.borrow_and_update();
            let sid = message.sid;
            let now = clock::now();
            let read = move |store: &StoreView| {
                Ok((query::session(store, sid, now)?, has_quorum(store, sid)?))
            };

            let connected = |role| {
                self.services
                    .count_approvers(message.shard.jurisdiction, role)
            };
            let state = match self.query(message.shard, read).await? {
                (None, _) => SessionState::Unknown,
                (Some(session), true)
                    if session.state == SessionState::Pending
                        && have_all_accepted(&session.oks, connected) =>
                {
                    SessionState::Degraded
                }
                (Some(session), _) => session.state,
            };

            // A pending session can also change state through time alone, so check again within a
            // second.
            let step = until.min(Instant::now() + Duration::from_secs(1));
            if state != SessionState::Pending || Instant::now() >= until {
                return Ok(state);
            }

            let _ = tokio::time::timeout_at(step, applied.changed()).await;
        }
    }
}

/// Returns whether a quorum of each committee has accepted a session, so that it can never fail.
pub(crate) fn has_quorum(store: &dyn ReadStore, sid: SessionId) -> Result<bool, StoreError> {
    let in_the_end = query::session(store, sid, Timestamp(u64::MAX))?.map(|session| session.state);
    Ok(matches!(
        in_the_end,
        Some(SessionState::Confirmed | SessionState::Degraded)
    ))
}

/// Returns whether as many approvers have accepted a session as are `connected`. A session then
/// gains nothing by waiting for a spare one.
fn have_all_accepted(oks: &[(Role, Slot)], connected: impl Fn(Role) -> usize) -> bool {
    let accepted = |role| oks.iter().filter(|(of, _)| *of == role).count();
    Role::ALL
        .into_iter()
        .all(|role| accepted(role) >= connected(role))
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Threshold;

    use super::*;

    #[test]
    fn a_session_waits_only_for_connected_approvers() {
        let slots = || Threshold::new(3, 4).expect("a threshold").slots();
        let workflow = slots().map(|slot| (Role::Workflow, slot));
        let legal = slots().take(3).map(|slot| (Role::LegalReview, slot));
        let oks: Vec<_> = workflow.chain(legal).collect();
        assert!(!have_all_accepted(&oks, |_| 4));
        let one_is_down = |role| if role == Role::Workflow { 4 } else { 3 };
        assert!(have_all_accepted(&oks, one_is_down));
        assert!(!have_all_accepted(&oks[1..], one_is_down));
    }
}
