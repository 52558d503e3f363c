//! Learns from the vaults which backends have been declared stolen, so that the edge refuses them.
//!
//! A vault's word counts only for its own jurisdiction, whose records it could refuse anyway. A
//! theft counts in another jurisdiction only if two operators whom the trust file lists there have
//! signed it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, RwLock};
use std::time::Duration;

use bailiwick_api::edge::{FieldError, FieldErrorCode};
use bailiwick_client::{SendError, TrustFile, calls};
use bailiwick_daemon::current::Current;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft, TheftDeclaration};
use bailiwick_locks::{read_lock, write_lock};
use bailiwick_types::{Jurisdiction, Name, ShardId, Timestamp};
use futures::future::join_all;
use tokio::sync::Notify;

use super::Edge;

/// The pause between two rounds of questions. Answers mark the records of a whole minute after a
/// declaration.
const ASKED_EVERY: Duration = Duration::from_secs(10);
/// The pause after a round in which a jurisdiction did not answer.
const RETRY: Duration = Duration::from_secs(1);
/// How long after a declaration a new session may still be marked: that minute, and one for clocks
/// that differ.
const MARKED_FOR: Duration = Duration::from_mins(2);
/// The most backends whose names an edge reports.
const REPORTED_BACKENDS: usize = 256;

/// The backends that the edge knows.
#[derive(Default)]
pub(super) struct StolenBackends {
    /// For each stolen backend, the earliest time of its theft in each jurisdiction that refuses
    /// it.
    thefts: RwLock<BTreeMap<Name, BTreeMap<Jurisdiction, Timestamp>>>,
    /// The backends that have called. The vaults compare the name in a declaration with them.
    callers: RwLock<BTreeSet<Name>>,
    /// Starts the next round of questions early, so that the vaults learn of a new caller.
    new_caller: Notify,
}

impl StolenBackends {
    pub(super) fn since(&self, jurisdiction: Jurisdiction, backend: &Name) -> Option<Timestamp> {
        let thefts = read_lock(&self.thefts);
        thefts.get(backend)?.get(&jurisdiction).copied()
    }

    pub(super) fn insert(&self, jurisdiction: Jurisdiction, backend: Name, since: Timestamp) {
        let mut thefts = write_lock(&self.thefts);
        let known = thefts.entry(backend.clone()).or_default();
        if known.get(&jurisdiction).is_none_or(|known| since < *known) {
            tracing::warn!(%jurisdiction, %backend, %since, "refusing a backend that has been declared stolen");
            known.insert(jurisdiction, since);
        }
    }

    /// Refuses a stolen backend's record for one jurisdiction.
    pub(super) fn check(&self, custody: Jurisdiction, backend: &Name) -> Result<(), FieldError> {
        if self.since(custody, backend).is_none() {
            return Ok(());
        }
        let message = format!("this backend has been declared stolen in {custody}");
        Err(FieldError::new("custody", FieldErrorCode::STOLEN, &message))
    }

    /// Remembers that a backend has called.
    pub(super) fn note_caller(&self, backend: &Name) {
        let callers = read_lock(&self.callers);
        let is_new = callers.len() < REPORTED_BACKENDS && !callers.contains(backend);
        drop(callers);
        if is_new {
            let mut callers = write_lock(&self.callers);
            callers.insert(backend.clone());
            self.new_caller.notify_one();
        }
    }

    fn callers(&self) -> Vec<Name> {
        let callers = read_lock(&self.callers);
        callers.iter().cloned().collect()
    }

    /// Applies a theft that the vaults of `source` report, with the declarations that they show.
    fn learn(
        &self,
        trust: &TrustFile,
        source: Jurisdiction,
        theft: &Theft,
        declarations: &[TheftDeclaration],
    ) {
        for trusted in &trust.jurisdictions {
            let group = (trusted.origin.as_str(), ShardId::home(source));
            if trusted.jurisdiction == source
                || theft.is_signed_by_two(declarations, group, &trusted.operators)
            {
                self.insert(trusted.jurisdiction, theft.name.clone(), theft.since);
            }
        }
    }
}

impl Edge {
    /// Returns whether every served jurisdiction refuses a backend.
    pub(super) fn is_stolen_everywhere(&self, backend: &Name) -> bool {
        let is_stolen = |code: &Jurisdiction| self.stolen.since(*code, backend).is_some();
        !self.custodies.is_empty() && self.custodies.keys().all(is_stolen)
    }
}

/// Keeps the edge's list up to date.
pub(super) async fn follow(current: Arc<Current<Edge>>) {
    loop {
        let edge = current.get();
        let questions: Vec<_> = edge
            .custodies
            .keys()
            .map(|jurisdiction| ask(&edge, *jurisdiction))
            .collect();
        let is_complete = !join_all(questions).await.contains(&false);
        let stolen = edge.stolen.clone();
        drop(edge);
        let pause = if is_complete { ASKED_EVERY } else { RETRY };
        let _ = tokio::time::timeout(pause, stolen.new_caller.notified()).await;
    }
}

/// Adds one jurisdiction's stolen backends to the list, without waiting for any other jurisdiction.
/// Returns whether it answered.
async fn ask(edge: &Edge, jurisdiction: Jurisdiction) -> bool {
    exchange(edge, ShardId::home(jurisdiction)).await.is_ok()
}

async fn exchange(edge: &Edge, home: ShardId) -> Result<(), SendError> {
    let cluster = &edge.cluster;
    let trust = &edge.identity.trust;
    let mut thefts = cluster.send(home, calls::READ_THEFTS, &home).await?;
    thefts.retain(|declared| declared.theft.sender == Sender::Backend);

    let learn = |declarations: &[TheftDeclaration]| {
        for declared in &thefts {
            edge.stolen
                .learn(trust, home.jurisdiction, &declared.theft, declarations);
        }
    };

    // The thefts must count even if a further call fails.
    learn(&[]);
    if !thefts.is_empty() {
        let call = calls::READ_THEFT_DECLARATIONS;
        learn(&cluster.send(home, call, &home).await?);
    }

    let callers = (home, edge.stolen.callers());
    let reported = cluster.send(home, calls::REPORT_BACKENDS, &callers).await;
    if !thefts.is_empty() {
        renew_marked_sessions(edge, home.jurisdiction).await?;
    }

    reported.map(drop)
}

/// Ends the sessions whose records answers would mark as possibly forged. Each partition has its
/// own time of declaration.
async fn renew_marked_sessions(edge: &Edge, jurisdiction: Jurisdiction) -> Result<(), SendError> {
    let custody = edge.custodies.get(&jurisdiction);
    let mut partition = 0;
    while let Some(sealing) = custody.and_then(|custody| custody.sealing.of(partition)) {
        let shard = sealing.shard();
        let thefts = edge.cluster.send(shard, calls::READ_THEFTS, &shard).await?;
        sealing.renew_sessions_after(end_of_marks(&thefts));
        partition += 1;
    }
    Ok(())
}

/// Returns the time after which the theft of a backend marks no newly opened session.
fn end_of_marks(thefts: &[DeclaredTheft]) -> Timestamp {
    let of_backends = thefts
        .iter()
        .filter(|declared| declared.theft.sender == Sender::Backend);
    let ends = of_backends.map(|declared| declared.declared_at.plus(MARKED_FOR));
    ends.max().unwrap_or_default()
}

/// Returns whether one partition still counts endings that another has taken back. The edge must
/// then copy no event from `source` to `destination`, because a copy does not name the thief.
pub(super) fn lacks_theft(source: &[DeclaredTheft], destination: &[DeclaredTheft]) -> bool {
    !destination.iter().all(|DeclaredTheft { theft, .. }| {
        source.iter().any(|known| {
            known.theft.concerns(theft.sender, &theft.name) && known.theft.since <= theft.since
        })
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::authorisation::{Action, Authorisation};
    use bailiwick_envelope::{IdentityKey, SigningKey};
    use bailiwick_testkit::parties::name;

    use super::*;

    fn code(text: &str) -> Jurisdiction {
        text.parse().expect("a jurisdiction")
    }

    fn key(number: u8) -> SigningKey {
        SigningKey::from_bytes(&[number; 32])
    }

    /// The keys 1 and 2 are operators in DE and US, and 3 is the first one's second key. FR has 1
    /// and 4.
    fn trust() -> TrustFile {
        let table = |jurisdiction: &str, operators: &[(&str, u8)]| {
            let committee = serde_json::json!({"needed": 2, "members": []});
            let operators: Vec<_> = operators
                .iter()
                .map(|(person, number)| serde_json::json!({"person": person, "key": IdentityKey::of(&key(*number))}))
                .collect();

            serde_json::json!({
                "jurisdiction": jurisdiction,
                "origin": format!("example.org/{jurisdiction}"),
                "roster": {"workflow": committee, "legal-review": committee},
                "operators": operators,
            })
        };

        let both = [("olga", 1), ("omar", 2), ("olga", 3)];
        let french = [("olga", 1), ("fanny", 4)];
        let tables = [table("DE", &both), table("FR", &french), table("US", &both)];
        let text = serde_json::json!({"jurisdictions": tables}).to_string();
        serde_json::from_str(&text).expect("a trust file")
    }

    fn theft(backend: &str) -> Theft {
        Theft::new(Sender::Backend, name(backend), Timestamp(5))
    }

    /// Returns a declaration about `backend-1`, with a signature on the theft of `signed`.
    fn declaration(signer: u8, signed: &str, origin: &str) -> TheftDeclaration {
        let group = (origin, ShardId::home(code("US")));
        let action = Action::DeclareTheft(theft(signed));
        let mut declaration =
            TheftDeclaration::new(theft("backend-1"), name("anyone"), origin.to_owned());
        declaration.signature = Some(Authorisation::sign(
            group,
            &action,
            Timestamp(9),
            [0; 16],
            &key(signer),
        ));
        declaration
    }

    /// Returns the jurisdictions that refuse `backend-1` after the American vaults have reported
    /// it.
    fn refusing(declarations: &[TheftDeclaration]) -> Vec<&'static str> {
        let stolen = StolenBackends::default();
        stolen.learn(&trust(), code("US"), &theft("backend-1"), declarations);
        assert!(stolen.check(code("US"), &name("backend-2")).is_ok());
        ["DE", "FR", "US"]
            .into_iter()
            .filter(|text| stolen.check(code(text), &name("backend-1")).is_err())
            .collect()
    }

    #[test]
    fn a_partition_is_late_until_it_has_each_theft_from_as_early() {
        let declared = |backend, since| {
            let theft = Theft::new(Sender::Backend, name(backend), Timestamp(since));
            vec![DeclaredTheft::new(theft, Timestamp(100))]
        };
        for (source, is_late) in [
            (Vec::new(), true),
            (declared("backend-2", 5), true),
            (declared("backend-1", 6), true),
            (declared("backend-1", 5), false),
            (declared("backend-1", 4), false),
        ] {
            assert_eq!(lacks_theft(&source, &declared("backend-1", 5)), is_late);
            assert!(!lacks_theft(&source, &[]));
        }
    }

    #[test]
    fn sessions_are_renewed_once_the_last_theft_no_longer_marks_them() {
        let declared = |at| DeclaredTheft::new(theft("backend-1"), Timestamp::from_seconds(at));
        let thefts = [declared(2000), declared(1000)];
        let is_marked = |opened_at: Timestamp| {
            let from = opened_at.minus(bailiwick_types::limits::HEADER_CLOCK_SKEW);
            thefts[0].may_have_stored(&name("edge-1"), from, opened_at)
        };
        let end = end_of_marks(&thefts);
        assert!(is_marked(end) && !is_marked(Timestamp(end.0 + 1)));
    }

    #[test]
    fn only_two_operators_signatures_stop_a_backend_in_another_jurisdiction() {
        let origin = "example.org/US";
        let first = declaration(1, "backend-1", origin);
        assert_eq!(refusing(&[]), ["US"]);

        for (second, why) in [
            (first.clone(), "the same signature"),
            (declaration(3, "backend-1", origin), "the same person"),
            (declaration(9, "backend-1", origin), "an unknown key"),
            (declaration(2, "backend-2", origin), "another theft"),
            (
                declaration(2, "backend-1", "example.com/US"),
                "another cluster",
            ),
        ] {
            assert_eq!(refusing(&[first.clone(), second]), ["US"], "{why}");
        }

        let second = declaration(2, "backend-1", origin);
        assert_eq!(refusing(&[first, second]), ["DE", "US"]);
    }
}
