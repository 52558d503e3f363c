//! Relays the re-supply of old sessions. An approver that succeeds another needs its part of each
//! old session. The leader forwards its request to the members that it names as *holders*, and
//! returns their messages. Nothing is stored, because the successor asks a new leader again from
//! where its own file ends.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::resupply::{
    PAGE_SESSIONS, Resupplied, ResupplyCall, ResupplyStep, ResupplyTask, SessionPage, Wanted,
};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::resupply::Resupply;
use bailiwick_shard::rosters;
use bailiwick_types::{Identity, RejectionCode, Role, ShardId, Slot};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::proposals::refuse_unless;
use crate::{Vault, lock};

/// The longest time for which an approver's call waits during a re-supply, whether it asks for
/// session parts or offers to provide them.
const WAIT: Duration = Duration::from_secs(5);

/// The successors' open requests in one shard. Each slot has at most one, for one page of sessions.
#[derive(Default)]
pub(crate) struct ResupplyQueue {
    tasks: Mutex<Tasks>,
    news: watch::Sender<u64>,
}

#[derive(Default)]
struct Tasks {
    last: u64,
    open: BTreeMap<(Role, Slot), Task>,
    /// For each approver that re-supplies successors, the number of the successor's request that it
    /// was last given.
    last_assigned: BTreeMap<(Role, Slot), u64>,
}

struct Task {
    number: u64,
    wanted: Wanted,
    /// The number of the last session in the page that a successor asked for. It fixes the page, so
    /// that all re-supplying approvers answer about the same sessions even if more are started
    /// meanwhile.
    last: u32,
    answered_by: BTreeMap<Slot, Vec<Resupply>>,
}

impl ResupplyQueue {
    fn tasks(&self) -> MutexGuard<'_, Tasks> {
        lock(&self.tasks)
    }

    fn notify(&self) {
        self.news.send_modify(|count| *count += 1);
    }

    /// Queues a successor's request for one page of old sessions. If that page is already queued,
    /// only updates the request, because the successor may now be asking more approvers.
    fn open_task(&self, successor: (Role, Slot), wanted: Wanted, last: u32) {
        let mut tasks = self.tasks();
        let known = tasks.open.get_mut(&successor).filter(|task| {
            let known = &task.wanted;
            let same = (known.update, known.kid) == (wanted.update, wanted.kid);
            same && (known.after, task.last) == (wanted.after, last)
        });
        if let Some(task) = known {
            task.wanted = wanted;
        } else {
            tasks.last += 1;
            let task = Task {
                number: tasks.last,
                wanted,
                last,
                answered_by: BTreeMap::new(),
            };
            tasks.open.insert(successor, task);
        }

        drop(tasks);
        self.notify();
    }

    fn close_task(&self, successor: (Role, Slot)) {
        self.tasks().open.remove(&successor);
    }

    /// Returns the approvers that have answered a successor's request for re-supply, and their
    /// messages. If `whole` is true, returns `None` until all have answered.
    fn answers(&self, successor: (Role, Slot), whole: bool) -> Option<(Vec<Slot>, Vec<Resupply>)> {
        let tasks = self.tasks();
        let task = tasks.open.get(&successor)?;
        let all_answered = task
            .wanted
            .holders
            .iter()
            .all(|holder| task.answered_by.contains_key(holder));
        if whole && !all_answered {
            return None;
        }
        let messages = task.answered_by.values().flatten().cloned().collect();
        Some((task.answered_by.keys().copied().collect(), messages))
    }

    /// Returns the next re-supply request for the approver in slot `holder` to answer, with its
    /// number and the number of the last session that it covers.
    fn next_task(&self, role: Role, holder: Slot) -> Option<(u64, Wanted, u32)> {
        let mut tasks = self.tasks();

        // Hand out the successors' requests round-robin, so that one which this approver cannot
        // answer does not block the others.
        let before = tasks
            .last_assigned
            .get(&(role, holder))
            .copied()
            .unwrap_or(0);
        let next = tasks
            .open
            .iter()
            .filter(|((of, _), task)| {
                let is_asked = task.wanted.holders.contains(&holder);
                *of == role && is_asked && !task.answered_by.contains_key(&holder)
            })
            .min_by_key(|(_, task)| (task.number <= before, task.number))
            .map(|(_, task)| (task.number, task.wanted.clone(), task.last))?;
        tasks.last_assigned.insert((role, holder), next.0);

        Some(next)
    }

    fn answer_task(&self, (role, holder): (Role, Slot), number: u64, messages: Vec<Resupply>) {
        let mut tasks = self.tasks();
        let task = tasks
            .open
            .iter_mut()
            .find(|((of, _), task)| *of == role && task.number == number);
        if let Some((_, task)) = task
            && task.wanted.holders.contains(&holder)
        {
            task.answered_by.insert(holder, messages);
        }
        drop(tasks);
        self.notify();
    }
}

impl Vault {
    pub(crate) async fn resupply(
        &self,
        peer: &Identity,
        call: ResupplyCall,
    ) -> Result<Resupplied, Refusal> {
        let shard = call.shard;
        let place = (call.role, call.slot);
        self.check_leads(shard)?;

        let has_certified_role = peer.role.committee() == Some(call.role);
        refuse_unless(has_certified_role, RejectionCode::OtherRole, || {
            "resupply.role: does not match the role in the certificate".to_owned()
        })?;
        self.check_seat(peer, shard, call.role, call.slot).await?;

        match call.step {
            ResupplyStep::Want(wanted) => self.resupply_successor(shard, place, wanted).await,
            ResupplyStep::Asked => self.task_for_holder(shard, place).await,
            ResupplyStep::Give { task, messages } => {
                check_messages(place, &messages)?;
                self.cosigning(shard)
                    .resupply
                    .answer_task(place, task, messages);
                Ok(Resupplied::Taken)
            }
        }
    }

    async fn resupply_successor(
        &self,
        shard: ShardId,
        place: (Role, Slot),
        wanted: Wanted,
    ) -> Result<Resupplied, Refusal> {
        let cosigning = self.cosigning(shard);
        let sessions = self.old_sessions(shard, &wanted).await?;
        let Some(last) = sessions.last().map(|(number, _)| *number) else {
            cosigning.resupply.close_task(place);
            return Ok(Resupplied::Page(SessionPage::default()));
        };

        let mut news = cosigning.resupply.news.subscribe();
        let until = Instant::now() + WAIT;
        cosigning.resupply.open_task(place, wanted, last);

        let mut answers = None;
        while answers.is_none() {
            news.borrow_and_update();
            answers = cosigning.resupply.answers(place, true);
            if answers.is_none()
                && tokio::time::timeout_at(until, news.changed())
                    .await
                    .is_err()
            {
                answers = cosigning.resupply.answers(place, false);
                break;
            }
        }

        let (answered, messages) = answers.unwrap_or_default();
        Ok(Resupplied::Page(SessionPage {
            sessions,
            answered,
            messages,
        }))
    }

    async fn task_for_holder(
        &self,
        shard: ShardId,
        (role, slot): (Role, Slot),
    ) -> Result<Resupplied, Refusal> {
        let cosigning = self.cosigning(shard);
        let mut news = cosigning.resupply.news.subscribe();
        let until = Instant::now() + WAIT;
        loop {
            news.borrow_and_update();
            if let Some((task, wanted, last)) = cosigning.resupply.next_task(role, slot) {
                let sessions = self
                    .old_sessions(shard, &wanted)
                    .await?
                    .into_iter()
                    .take_while(|(number, _)| *number <= last)
                    .map(|(_, header)| header)
                    .collect();
                return Ok(Resupplied::Task(Some(ResupplyTask {
                    task,
                    update: wanted.update,
                    sessions,
                })));
            }

            if tokio::time::timeout_at(until, news.changed())
                .await
                .is_err()
            {
                return Ok(Resupplied::Task(None));
            }
        }
    }

    async fn old_sessions(
        &self,
        shard: ShardId,
        wanted: &Wanted,
    ) -> Result<Vec<(u32, SessionHeader)>, Refusal> {
        let kid = wanted.kid;
        let after = wanted.after;
        self.query(shard, move |store| {
            rosters::sessions_after(store, kid, after, PAGE_SESSIONS)
        })
        .await
    }
}

/// Checks that an approver that re-supplies a successor answers only for itself, and at most once
/// for each session.
fn check_messages((role, slot): (Role, Slot), messages: &[Resupply]) -> Result<(), Refusal> {
    let own = messages
        .iter()
        .all(|message| (message.place.role, message.place.holder) == (role, slot));
    let sessions: BTreeSet<_> = messages.iter().map(|message| message.place.sid).collect();
    let valid = own && sessions.len() == messages.len() && messages.len() <= PAGE_SESSIONS;
    refuse_unless(valid, RejectionCode::ResupplyMessages, || {
        "resupply.messages: too many, repeated, or from another holder".to_owned()
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Digest, KeyId};

    use super::*;

    /// A task that a holder cannot answer for one successor does not keep it from answering
    /// another.
    #[test]
    fn a_holder_is_asked_in_turns() {
        let slot = |number| Slot::new(number).expect("1 to 7");
        let role = Role::Workflow;
        let holder = slot(3);
        let queue = ResupplyQueue::default();
        let want = |successor| {
            let wanted = Wanted {
                update: Digest([successor; 32]),
                kid: KeyId([1; 32]),
                after: 0,
                holders: vec![holder],
            };
            queue.open_task((role, slot(successor)), wanted, 64);
        };

        let next = || {
            queue
                .next_task(role, holder)
                .map(|(number, wanted, _)| (number, wanted.update.0[0]))
        };
        want(1);
        want(2);
        assert_eq!([next(), next()], [Some((1, 1)), Some((2, 2))]);
        assert_eq!(next(), Some((1, 1)), "it may have something by now");
        assert_eq!(queue.next_task(role, slot(4)), None, "nobody asked it");
        assert_eq!(queue.next_task(Role::LegalReview, holder), None);

        queue.answer_task((role, holder), 1, Vec::new());
        assert_eq!([next(), next()], [Some((2, 2)), Some((2, 2))]);
    }
}
