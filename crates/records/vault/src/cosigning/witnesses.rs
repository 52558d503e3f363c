//! Asks outside witnesses to cosign the leader's checkpoints (C2SP `tlog-witness`,
//! `add-checkpoint`).
//!
//! The leader does not wait for them. A checkpoint is complete once both committees have cosigned
//! it, and witnesses' signatures are added as they arrive. Approvers whose trust file requires
//! witnesses do their own waiting. A witness that is asked for every checkpoint learns when the log
//! grows, whereas the others see only published checkpoints.

use std::sync::Mutex;
use std::time::Duration;

use bailiwick_client::web::{Web, WebError};
use bailiwick_daemon::clock;
use bailiwick_service::config::WitnessSection;
use bailiwick_shard::query;
use bailiwick_tlog::cosignature::claimed_time;
use bailiwick_tlog::{
    Checkpoint, NoteSignature, NoteVerifier, SignedCheckpoint, Submission, sign_checkpoint,
};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{ShardId, Timestamp};
use futures::future::BoxFuture;

use super::pending_checkpoint::PendingCheckpoint;
use super::state::Cosigning;
use crate::queries::read_blocking;
use crate::{Vault, lock};

/// The maximum size of a witness's answer in bytes. It has a few signature lines, and a
/// post-quantum one takes 7 kB.
const ANSWER_BYTES: usize = 64 << 10;
/// The timeout for one witness.
const DEADLINE: Duration = Duration::from_secs(5);
/// The delay before asking a witness again after it failed to cosign.
const RETRY_PERIOD: Duration = Duration::from_secs(10);
/// How many times a witness may answer that it last cosigned a different size than this vault
/// assumed.
const MAX_SIZE_ATTEMPTS: usize = 3;

/// A client for one of the witnesses in the configuration.
pub(crate) struct OutsideWitness {
    web: Web,
    /// The verifier for the witness's cosignatures.
    verifier: NoteVerifier,
    /// Whether the witness is asked for every checkpoint, and not only for those that are
    /// published.
    every_checkpoint: bool,
    /// The size that the witness last cosigned for each log, by origin, as far as this vault knows.
    sizes: Mutex<std::collections::BTreeMap<String, u64>>,
}

/// The reason why a witness did not cosign.
#[derive(Debug, thiserror::Error)]
enum WitnessError {
    #[error(transparent)]
    Web(#[from] WebError),
    #[error("the witness answered {status}: {text}")]
    Refused { status: u16, text: String },
    #[error("the witness has already cosigned {0} leaves, more than this checkpoint has")]
    Ahead(u64),
    #[error("the witness has cosigned a different history of this log: {0}")]
    OtherHistory(String),
    #[error("the answer has no cosignature by the witness's key")]
    Answer,
    #[error("cannot prove consistency with what the witness has cosigned")]
    Store,
    #[error("no answer in time")]
    Deadline,
}

impl OutsideWitness {
    /// Creates a client from a witness's section of the configuration.
    ///
    /// # Errors
    /// [`WebError`] if the witness's URL is invalid.
    pub(crate) fn new(section: &WitnessSection) -> Result<Self, WebError> {
        Ok(Self {
            web: Web::new(&section.url)?,
            verifier: section.key.clone(),
            every_checkpoint: section.every_checkpoint,
            sizes: Mutex::default(),
        })
    }

    /// Returns whether a checkpoint has this witness's signature. It is not verified again, because
    /// that was done when it was added and readers verify it too.
    pub(crate) fn has_cosigned(&self, note: &SignedCheckpoint) -> bool {
        note.signature_of(&self.verifier).is_ok()
    }

    fn size(&self, origin: &str) -> u64 {
        lock(&self.sizes).get(origin).copied().unwrap_or_default()
    }

    fn note_size(&self, origin: &str, size: u64) {
        lock(&self.sizes).insert(origin.to_owned(), size);
    }

    /// Asks the witness to cosign a checkpoint. `submission` builds the request, with a consistency
    /// proof from the size that the witness last cosigned. If the witness answers with a different
    /// size, the request is rebuilt and sent again.
    async fn cosign<'a>(
        &self,
        checkpoint: &Checkpoint,
        submission: &(dyn Fn(u64) -> SubmissionFuture<'a> + Sync),
    ) -> Result<NoteSignature, WitnessError> {
        let origin = checkpoint.origin.as_str();
        for _ in 0..MAX_SIZE_ATTEMPTS {
            let old_size = self.size(origin);
            if old_size > checkpoint.size {
                return Err(WitnessError::Ahead(old_size));
            }

            let text = submission(old_size).await?.to_text().into();
            let (status, answer) = self.web.post("add-checkpoint", text, ANSWER_BYTES).await?;
            let text = String::from_utf8_lossy(&answer);
            let size = text.trim_end().parse().ok();
            match (status, size) {
                (200, _) => {
                    self.note_size(origin, checkpoint.size);
                    // Signatures of other keys or unsupported kinds are skipped.
                    return text
                        .lines()
                        .flat_map(NoteSignature::parse)
                        .find(|line| line.claims(&self.verifier))
                        .ok_or(WitnessError::Answer);
                }
                (409, Some(size)) if size != old_size => self.note_size(origin, size),
                (422, _) => return Err(WitnessError::OtherHistory(text.trim().to_owned())),
                _ => {
                    let text = text.trim().to_owned();
                    return Err(WitnessError::Refused { status, text });
                }
            }
        }

        Err(WitnessError::Deadline)
    }
}

/// A future that builds the request to a witness.
type SubmissionFuture<'a> = BoxFuture<'a, Result<Submission, WitnessError>>;

impl Cosigning {
    /// Returns each witness whose signature is still missing, with the checkpoint to send it.
    fn missing_witnesses<'w>(
        &self,
        witnesses: &'w [OutsideWitness],
    ) -> Vec<(SignedCheckpoint, &'w OutsideWitness)> {
        // Verify first, because the checkpoint may lack a quorum once invalid signatures are
        // removed.
        self.verify();

        let mut state = self.state();
        let is_publishing = state.publishing;
        let published = state
            .rounds
            .publication()
            .map(|note| note.verified().clone());

        let latest = state
            .rounds
            .verified_round()
            .map(PendingCheckpoint::verified);

        witnesses
            .iter()
            .filter_map(|witness| {
                // Send the checkpoint to be published first, because a witness never signs a
                // smaller tree after a larger one.
                let published = published.as_ref().filter(|note| {
                    let checkpoint = note.checkpoint();
                    !witness.has_cosigned(note)
                        && witness.size(&checkpoint.origin) <= checkpoint.size
                });

                let sees_latest = witness.every_checkpoint || is_publishing;
                let latest = latest.filter(|note| sees_latest && !witness.has_cosigned(note));
                Some((published.or(latest)?.clone(), witness))
            })
            .collect()
    }

    /// Adds a witness's signature to the cosigned checkpoint, if that is still the latest one.
    fn add_witness_signature(&self, size: u64, witness: &NoteVerifier, line: NoteSignature) {
        // A wrong date would block publication, because a checkpoint counts as being as old as its
        // oldest signature.
        let time = claimed_time(&line).map(Timestamp::from_seconds);
        let now = clock::now();
        let is_present = |time: &Timestamp| now.since(*time).max(time.since(now)) <= STAMP_LEAD;
        if !time.as_ref().is_some_and(is_present) {
            let witness = witness.name();
            let time = time.map(|time| time.to_string());
            tracing::warn!(
                witness,
                time,
                "ignoring a witness's cosignature with a wrong date: check the witness's clock"
            );
            return;
        }

        let mut state = self.state();
        let joined = state.rounds.add_witness_signature(size, witness, line);
        drop(state);

        match joined {
            Some(true) => self.notify(),
            Some(false) => {
                let witness = witness.name();
                tracing::warn!(witness, "invalid cosignature from a witness");
            }
            None => {}
        }
    }
}

impl Vault {
    /// Asks witnesses to sign cosigned checkpoints, as long as this node leads the group.
    pub(crate) async fn collect_witness_signatures(&self, cosigning: &Cosigning, shard: ShardId) {
        if self.witnesses.is_empty() || shard.partition != 0 {
            return std::future::pending().await;
        }

        let mut news = cosigning.subscribe();
        loop {
            news.borrow_and_update();
            let due = cosigning.missing_witnesses(&self.witnesses);
            let asked = due.iter().map(|(note, witness)| async {
                let asked = tokio::time::timeout(DEADLINE, self.ask_witness(witness, note, shard))
                    .await
                    .unwrap_or(Err(WitnessError::Deadline));
                match asked {
                    Ok(line) => cosigning.add_witness_signature(
                        note.checkpoint().size,
                        &witness.verifier,
                        line,
                    ),
                    Err(error) => {
                        let name = witness.verifier.name();
                        tracing::warn!(%shard, witness = name, %error, "a witness did not cosign");
                    }
                }
            });
            futures::future::join_all(asked).await;

            tokio::select! {
                _ = news.changed() => {}
                () = tokio::time::sleep(RETRY_PERIOD) => {}
            }
        }
    }

    async fn ask_witness(
        &self,
        witness: &OutsideWitness,
        note: &SignedCheckpoint,
        shard: ShardId,
    ) -> Result<NoteSignature, WitnessError> {
        let submission =
            |old_size| -> SubmissionFuture<'_> { Box::pin(self.submission(note, old_size, shard)) };
        witness.cosign(note.checkpoint(), &submission).await
    }

    /// Builds the request to a witness: the checkpoint signed under the log's origin, and a
    /// consistency proof from `old_size`.
    async fn submission(
        &self,
        note: &SignedCheckpoint,
        old_size: u64,
        shard: ShardId,
    ) -> Result<Submission, WitnessError> {
        let size = note.checkpoint().size;
        let store = self.local_view(shard).map_err(|_| WitnessError::Store)?;
        let proof = read_blocking(move || query::prove_consistency(&store, old_size, size))
            .await
            .ok()
            .flatten()
            .ok_or(WitnessError::Store)?;

        let checkpoint = note.checkpoint().clone();
        let signature = sign_checkpoint(&checkpoint.origin, &self.note_key, &checkpoint)
            .map_err(|_| WitnessError::Store)?;
        let checkpoint =
            SignedCheckpoint::new(checkpoint, signature).map_err(|_| WitnessError::Store)?;

        Ok(Submission {
            old_size,
            proof,
            checkpoint,
        })
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::time::Duration;

    use axum::http::StatusCode;
    use bailiwick_tlog::cosign;
    use bailiwick_types::Role;

    use super::*;
    use crate::cosigning::test_cosigners::{cosigners, key, line, slot};

    const SIZE: u64 = 3;

    /// Attack: a witness dates its signature far in the past or future. If it were added, the
    /// checkpoint could look stale, and no vault would publish it.
    #[test]
    fn witness_signature_with_a_wrong_date_is_ignored() {
        let checkpoint = Checkpoint::new("example/FR", SIZE, [9; 32]).expect("valid");
        let name = "vault-1".parse().expect("a name");
        let pending = PendingCheckpoint::sign(&name, &key(7), checkpoint.clone()).expect("signs");
        let cosigning = Cosigning::default();
        let now = clock::now();
        cosigning.state().rounds.open(pending, cosigners());

        let members = Role::ALL.map(|role| [(role, 1), (role, 2)]);
        for (role, number) in members.into_iter().flatten() {
            let line = line(role, number, &checkpoint, now);
            cosigning.add_cosignature(role, slot(number), SIZE, &line);
        }

        let shown = || {
            cosigning
                .cosigned()
                .expect("both committees have cosigned")
                .1
        };
        let without = shown();
        let signer = key(99);
        let verifier = NoteVerifier::cosigner("outsider", signer.verifying_key()).expect("a key");
        let witness = |at: Timestamp| {
            let line = cosign("outsider", &signer, &checkpoint, at.seconds()).expect("signs");
            cosigning.add_witness_signature(SIZE, &verifier, line);
            shown()
        };

        let wrong = STAMP_LEAD + Duration::from_mins(1);
        for at in [now.minus(wrong), now.plus(wrong)] {
            assert_eq!(witness(at), without, "{at}");
        }

        let with = witness(now);
        assert!(
            with.starts_with(&without) && with.contains("outsider"),
            "{with}"
        );
    }
    /// Simulates a third-party witness that first answers with its own size, and that also signs
    /// with an unsupported kind of key.
    #[tokio::test]
    async fn a_witness_is_asked_again_from_the_size_that_it_says() {
        let checkpoint = Checkpoint::new("example/FR", SIZE, [9; 32]).expect("valid");
        let verifier =
            NoteVerifier::cosigner("outsider/w1", key(99).verifying_key()).expect("a key");
        let line = cosign("outsider/w1", &key(99), &checkpoint, 7).expect("signs");
        let other = NoteSignature::new("outsider/w1", 5, vec![6; 2_428]).expect("a line");
        let lines = format!("{other}\n{line}\n");
        let answer = move |body: String| {
            let (status, text) = match body.split('\n').next() {
                Some("old 2") => (StatusCode::OK, lines.clone()),
                Some("old 0") => (StatusCode::CONFLICT, "2\n".to_owned()),
                _ => (
                    StatusCode::UNPROCESSABLE_ENTITY,
                    "another root\n".to_owned(),
                ),
            };
            std::future::ready((status, text))
        };

        let listener = tokio::net::TcpListener::bind("127.0.0.1:0")
            .await
            .expect("binds");
        let url = format!("http://{}", listener.local_addr().expect("bound"));
        let router = axum::Router::new().route("/add-checkpoint", axum::routing::post(answer));
        tokio::spawn(async move { axum::serve(listener, router).await });

        let section = WitnessSection {
            url,
            key: verifier,
            every_checkpoint: false,
        };
        let witness = OutsideWitness::new(&section).expect("an address");

        let submission = |old_size| -> SubmissionFuture<'_> {
            let signature = sign_checkpoint("example/FR", &key(7), &checkpoint).expect("signs");
            let note = SignedCheckpoint::new(checkpoint.clone(), signature).expect("a note");
            let proof = Vec::new();
            let submission = Submission {
                old_size,
                proof,
                checkpoint: note,
            };
            Box::pin(async { Ok(submission) })
        };

        let cosigned = witness
            .cosign(&checkpoint, &submission)
            .await
            .expect("cosigned");
        assert_eq!(cosigned, line);

        // The witness now has the checkpoint's size, and refuses a different tree of that size.
        let refused = witness.cosign(&checkpoint, &submission).await;
        assert_matches!(refused, Err(WitnessError::OtherHistory(_)));

        let smaller = Checkpoint::new("example/FR", SIZE - 1, [9; 32]).expect("valid");
        let refused = witness.cosign(&smaller, &submission).await;
        assert_matches!(refused, Err(WitnessError::Ahead(SIZE)));
    }
}
