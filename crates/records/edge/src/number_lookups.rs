//! Asks a group which subjects have phone numbers, once for all calls that want to know at the same
//! time. The calls of one block are answered together, and each question costs the group a round
//! trip to its followers.
//!
//! A call joins only a question that has not been sent yet. The answer therefore includes every
//! number that was stored before the call asked.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use anyhow::{anyhow, ensure};
use bailiwick_api::edge::BATCH_RECORDS;
use bailiwick_api::numbers::FindNumbers;
use bailiwick_client::{Cluster, calls};
use bailiwick_locks::lock;
use bailiwick_types::{ShardId, SubjectPseudonym};
use futures::future::join_all;
use tokio::sync::oneshot;

type Answers = anyhow::Result<Vec<bool>>;

/// What a question asks about each subject.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    /// Whether it has a phone record or an ending that no erasure covers.
    InUse,
    /// Whether it has one of those, or is erased. A hold may then still keep its number.
    Endable,
}

/// The group to ask, and what to ask it.
type Channel = (ShardId, Topic);

/// A question that calls can still join.
#[derive(Default)]
struct Question {
    subjects: Vec<SubjectPseudonym>,
    /// Each call's number of subjects, and the place for its answers.
    askers: Vec<(usize, oneshot::Sender<Answers>)>,
}

/// The questions that have not been sent yet. Clones share them.
#[derive(Clone, Default)]
pub(super) struct NumberLookups(Arc<Mutex<BTreeMap<Channel, Question>>>);

impl NumberLookups {
    /// Returns a group's answer for each subject.
    pub(super) async fn ask(
        &self,
        cluster: &Cluster,
        channel: Channel,
        subjects: Vec<SubjectPseudonym>,
    ) -> Answers {
        let cluster = cluster.clone();
        self.join(channel, subjects, move |all| send(cluster, channel, all))
            .await?
    }

    /// Adds subjects to a group's next question. The first call's `send` sends it, and must return
    /// one answer for each subject.
    fn join<F: Future<Output = Answers> + Send>(
        &self,
        channel: Channel,
        subjects: Vec<SubjectPseudonym>,
        send: impl FnOnce(Vec<SubjectPseudonym>) -> F + Send + 'static,
    ) -> oneshot::Receiver<Answers> {
        let (reply, answers) = oneshot::channel();
        let mut questions = self.lock();
        let question = questions.entry(channel).or_default();
        question.askers.push((subjects.len(), reply));
        question.subjects.extend(subjects);

        if question.askers.len() == 1 {
            let lookups = self.clone();
            tokio::spawn(async move {
                tokio::task::yield_now().await;
                let mut question = lookups.lock().remove(&channel).unwrap_or_default();
                let gone: Vec<_> = question
                    .askers
                    .iter_mut()
                    .map(|(_, reply)| reply.closed())
                    .collect();
                let mut all = tokio::select! {
                    all = send(question.subjects) => all.map(Vec::into_iter),
                    _ = join_all(gone) => return,
                };

                for (count, reply) in question.askers {
                    // Sending fails if the call has stopped waiting.
                    let _ = reply.send(match &mut all {
                        Ok(all) => Ok(all.take(count).collect()),
                        Err(error) => Err(anyhow!("{error:#}")),
                    });
                }
            });
        }

        answers
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<Channel, Question>> {
        lock(&self.0)
    }
}

async fn send(
    cluster: Cluster,
    (shard, topic): Channel,
    subjects: Vec<SubjectPseudonym>,
) -> Answers {
    let mut all = Vec::with_capacity(subjects.len());
    for page in subjects.chunks(BATCH_RECORDS) {
        let question = FindNumbers::new(shard, page.to_vec());
        let call = match topic {
            Topic::InUse => calls::FIND_NUMBERS,
            Topic::Endable => calls::FIND_ENDABLE,
        };

        let answers = cluster.send(shard, call, &question).await?;

        ensure!(
            answers.len() == page.len(),
            "expected one answer for each subject"
        );
        all.extend(answers);
    }

    Ok(all)
}

#[cfg(test)]
mod tests {
    use tokio::sync::{Semaphore, mpsc};

    use super::*;

    #[tokio::test]
    async fn calls_share_a_question_only_until_it_is_sent() -> anyhow::Result<()> {
        let lookups = NumberLookups::default();
        let channel = (ShardId::home("FR".parse()?), Topic::InUse);
        let (sent, mut sizes) = mpsc::unbounded_channel();
        let answerable = Arc::new(Semaphore::new(0));

        // Odd subjects have numbers, and a question about subject 0 fails.
        let ask = |subjects: &[u8]| {
            let sent = sent.clone();
            let answerable = answerable.clone();
            let subjects = subjects.iter().map(|byte| SubjectPseudonym([*byte; 16]));
            lookups.join(channel, subjects.collect(), move |all| async move {
                sent.send(all.len())?;
                drop(answerable.acquire().await?);
                ensure!(all[0].0[0] != 0, "no leader");
                Ok(all.iter().map(|subject| subject.0[0] % 2 == 1).collect())
            })
        };

        let first = ask(&[1, 2]);
        let abandoned = ask(&[3]);
        let third = ask(&[4, 5, 7]);
        drop(abandoned);
        assert_eq!(sizes.recv().await, Some(6));

        let late = [ask(&[0]), ask(&[1])];
        assert_eq!(sizes.recv().await, Some(2));
        answerable.add_permits(1);
        assert_eq!(first.await??, [true, false]);
        assert_eq!(third.await??, [false, true, true]);

        for answers in late {
            assert!(answers.await?.is_err());
        }

        Ok(())
    }
}
