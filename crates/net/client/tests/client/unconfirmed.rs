//! Tests the defence against a vault that claims to be the leader and acknowledges data that it
//! does not store. The edge checks each acknowledgement with a second voter, and sends any missing
//! blocks again.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{ConfirmSession, HeldSession, OpenSession};
use bailiwick_client::Cluster;
use bailiwick_client::sealing::{MemoryHighWater, Sealed, Sealing};
use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::session_state::SessionState;
use bailiwick_testkit::stalls::undisturbed;
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, NodeId, RejectionCode, SessionId, codec};
use bytes::Bytes;
use tokio::net::TcpListener;

use crate::sealing::{identity, record};
use crate::support::{
    Answer, Vault, World, answer, cluster, directory, home, only_block, put, rejected, stored,
};

/// The deadline of a call, which is also how long another voter may lag.
const DEADLINE: Duration = Duration::from_secs(2);
/// A timeout that only a failing test reaches.
const PATIENCE: Duration = Duration::from_mins(1);
/// How long the edge pauses between two checks.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How long the edge waits for a voter's answer.
const VOTER_TIMEOUT: Duration = Duration::from_secs(2);

/// The sessions and blocks that a mock group has stored.
#[derive(Default)]
struct Group {
    sessions: BTreeSet<SessionId>,
    blocks: BTreeMap<(SessionId, u16), Digest>,
}

impl Group {
    fn answer(&mut self, operation: Procedure, payload: &Bytes) -> Answer {
        match operation {
            Procedure::OpenSession => {
                let message: OpenSession = codec::decode(payload).expect("a header");
                self.sessions.insert(message.header.id());
                answer(&Accepted)
            }
            Procedure::SessionStatus => answer(&SessionState::Confirmed),
            Procedure::AppendBlocks => {
                let block = SealedBlock::from_wire(&only_block(payload)).expect("a block");
                let place = (block.manifest.sid, block.manifest.block);
                if place.1 > 0 && !self.blocks.contains_key(&(place.0, place.1 - 1)) {
                    return rejected(RejectionCode::BlockOutOfOrder.as_str());
                }

                self.blocks.insert(place, block.manifest.hash());
                stored()
            }
            Procedure::ConfirmSession => {
                let asked: ConfirmSession = codec::decode(payload).expect("a question");
                let is_open = self.sessions.contains(&asked.sid);
                let held = match asked.block {
                    Some(block) => self
                        .blocks
                        .get(&(asked.sid, block))
                        .copied()
                        .map(HeldSession::Block),
                    None => is_open.then_some(HeldSession::Open),
                };
                answer(&held.unwrap_or(HeldSession::Nothing))
            }
            other => panic!("{other} is nothing that an edge asks"),
        }
    }
}

fn names_block(question: &[u8]) -> bool {
    codec::decode::<ConfirmSession>(question).is_ok_and(|asked| asked.block.is_some())
}

/// Two mock voters, of which the first claims to be the leader.
struct Voters {
    first: Vault,
    second: Vault,
    group: Arc<Mutex<Group>>,
    cluster: Cluster,
    sealing: Sealing,
}

/// Starts to seal under a trust file in which the first voter has this key.
fn seal_with(cluster: &Cluster, first_key: &str) -> Sealing {
    let identity = identity(&World::new(), Arc::new(MemoryHighWater::default()));
    let mut identity = Arc::into_inner(identity).expect("not shared");
    let voters = serde_json::json!([
        {"name": "vault-1", "key": first_key},
        {"name": "vault-2", "key": "second"},
    ]);
    identity.trust.jurisdictions[0].voters = serde_json::from_value(voters).expect("voters");
    Sealing::start(cluster.clone(), home(), Arc::new(identity), 1)
}

impl Voters {
    /// Starts the voters. The first acknowledges the `swallowed` operations without storing
    /// anything. The second lags for the first `behind` queries about blocks.
    async fn start(swallowed: &'static [Procedure], behind: usize, deadline: Duration) -> Self {
        let world = World::new();
        let mut listeners = Vec::new();
        let mut addresses = Vec::new();
        for _ in 0..2 {
            let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
            addresses.push(listener.local_addr().expect("bound").to_string());
            listeners.push(listener);
        }

        let led_by = |leader: u64| {
            let mut description = directory(&addresses);
            description
                .groups
                .iter_mut()
                .for_each(|group| group.leader = Some(NodeId(leader)));
            (description, world.certificates())
        };

        let group = Arc::new(Mutex::new(Group::default()));
        let second = listeners.pop().expect("two");
        let first = listeners.pop().expect("two");

        let (described, certificates) = led_by(1);
        let stored = group.clone();
        let nowhere = Mutex::new(Group::default());
        let first = Vault::on(first, move |operation, payload| match operation {
            Procedure::Directory => answer(&described),
            Procedure::ReadCertificate => answer(&certificates),
            _ => {
                let reached = if swallowed.contains(&operation) {
                    &nowhere
                } else {
                    &*stored
                };

                reached
                    .lock()
                    .expect("not poisoned")
                    .answer(operation, payload)
            }
        });

        let (described, certificates) = led_by(2);
        let questions = AtomicUsize::new(0);
        let stored = group.clone();
        let second = Vault::of("vault-2", second, move |operation, payload| {
            let asks_for_block = operation == Procedure::ConfirmSession && names_block(payload);
            match operation {
                Procedure::Directory => answer(&described),
                Procedure::ReadCertificate => answer(&certificates),
                _ if asks_for_block && questions.fetch_add(1, Ordering::SeqCst) < behind => {
                    answer(&HeldSession::Nothing)
                }
                _ => stored
                    .lock()
                    .expect("not poisoned")
                    .answer(operation, payload),
            }
        });

        // The edge has only the first voter as a seed, and learns of the second from it.
        let cluster = cluster(&[&first], "edge", deadline);
        Self {
            first,
            second,
            group,
            sealing: seal_with(&cluster, "first"),
            cluster,
        }
    }

    async fn put(&self, number: u16) {
        let results = put(&self.sealing, vec![record(number)])
            .await
            .expect("sealed");
        assert_eq!(results, [Sealed::Stored]);
    }

    async fn until(&self, what: &str, is_so: impl Fn(&Self) -> bool) {
        let begun = Instant::now();
        while !is_so(self) {
            assert!(begun.elapsed() < PATIENCE, "{what}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

#[tokio::test]
async fn blocks_that_a_vault_swallows_are_sent_again_through_another() {
    undisturbed(async || {
        let voters = Voters::start(&[Procedure::AppendBlocks], 0, DEADLINE).await;
        voters.put(1).await;
        voters.put(2).await;

        let swallowed = voters.first.asked(Procedure::AppendBlocks);
        assert_eq!(swallowed.len(), 2, "the liar was believed");
        let sent_again = |voters: &Voters| voters.second.asked(Procedure::AppendBlocks);
        voters
            .until("they are sent again", |voters| {
                sent_again(voters).len() == 2
            })
            .await;
        assert_eq!(sent_again(&voters), swallowed, "the same bytes, in order");
        assert_eq!(voters.sealing.contradictions(), 1);

        // From now on the edge sends nothing to the lying vault, even though it still claims to
        // lead.
        voters.put(3).await;
        assert_eq!(sent_again(&voters).len(), 3);
        assert_eq!(voters.first.asked(Procedure::AppendBlocks).len(), 2);
    })
    .await;
}

#[tokio::test]
async fn nothing_is_sealed_under_a_session_that_one_vault_alone_calls_open() {
    undisturbed(async || {
        let swallowed = &[Procedure::OpenSession, Procedure::AppendBlocks];
        let voters = Voters::start(swallowed, 0, DEADLINE).await;
        voters.put(1).await;
        assert!(voters.first.asked(Procedure::AppendBlocks).is_empty());
        assert_eq!(voters.second.asked(Procedure::AppendBlocks).len(), 1);
        assert_eq!(voters.sealing.contradictions(), 1);
    })
    .await;
}

#[tokio::test]
async fn a_voter_that_is_behind_is_asked_again_and_raises_no_alarm() {
    undisturbed(async || {
        let voters = Voters::start(&[], 1, PATIENCE).await;
        let begun = Instant::now();
        voters.put(1).await;
        assert!(voters.sealing.unconfirmed() > Duration::ZERO);

        voters
            .until("the second voter has it", |voters| {
                voters.sealing.unconfirmed().is_zero()
            })
            .await;

        // The second voter was asked once about the session, and twice about its block. Each
        // timeout for which there was time can have lost or repeated one question.
        let spare = begun.elapsed().saturating_sub(CHECK_INTERVAL);
        let timeouts = spare.as_secs() / VOTER_TIMEOUT.as_secs();
        let questions = voters.second.asked(Procedure::ConfirmSession);
        let count = questions.len() as u64;
        assert!(count.abs_diff(3) <= timeouts, "{count} questions");

        let about_block = questions.iter().filter(|question| names_block(question));
        assert!(about_block.count() >= 2, "it was asked again");
        assert_eq!(voters.sealing.contradictions(), 0);
        assert!(voters.second.asked(Procedure::AppendBlocks).is_empty());
    })
    .await;
}

#[tokio::test]
async fn a_new_vault_is_not_avoided_for_the_blocks_of_an_old_one_of_its_name() {
    undisturbed(async || {
        let voters = Voters::start(&[], 1, DEADLINE).await;
        voters.put(1).await;

        // The group is restored without the block, and the edge gets a new trust file.
        voters.group.lock().expect("not poisoned").blocks.clear();
        let reloaded = seal_with(&voters.cluster, "successor");
        voters
            .until("the block is stored again", |voters| {
                voters.sealing.unconfirmed().is_zero()
            })
            .await;
        assert_eq!(voters.first.asked(Procedure::AppendBlocks).len(), 2);
        assert!(voters.second.asked(Procedure::AppendBlocks).is_empty());
        assert_eq!(reloaded.contradictions(), 1, "the loss raises the alarm");
    })
    .await;
}

#[tokio::test]
async fn the_loss_of_a_confirmed_block_raises_the_alarm() {
    undisturbed(async || {
        let voters = Voters::start(&[], 0, PATIENCE).await;
        voters.put(1).await;
        voters
            .until("the second voter has it", |voters| {
                voters.sealing.unconfirmed().is_zero()
            })
            .await;
        voters.group.lock().expect("not poisoned").blocks.clear();
        voters.put(2).await;
        assert_eq!(voters.sealing.contradictions(), 1);
    })
    .await;
}
