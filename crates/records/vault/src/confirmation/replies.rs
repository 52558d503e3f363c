//! Decides from the other voters' replies whether the leader's result is confirmed.

use bailiwick_api::Refusal;
use bailiwick_types::Digest;
use futures::{Stream, StreamExt};
use serde::{Deserialize, Serialize};

/// A voter's result of a reading.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct VoterResult {
    pub(super) digest: Digest,
    /// The index of the last Raft entry that the voter had applied after the reading.
    pub(super) applied: u64,
}

/// What the other voters say about the leader's result.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    /// A voter has the same result.
    Confirmed,
    /// No voter has the same result, and one has another after applying this Raft entry.
    Contradicted { applied: u64 },
    /// No voter has a result.
    Unanswered,
}

/// Reads replies until one has the leader's digest, or none is left.
pub(super) async fn judge_replies(
    own: Digest,
    mut replies: impl Stream<Item = Result<VoterResult, Refusal>> + Unpin,
) -> Verdict {
    let mut verdict = Verdict::Unanswered;
    while let Some(reply) = replies.next().await {
        match reply {
            Ok(result) if result.digest == own => return Verdict::Confirmed,
            Ok(VoterResult { applied, .. }) => verdict = Verdict::Contradicted { applied },
            Err(_) => {}
        }
    }
    verdict
}

#[cfg(test)]
mod tests {
    use futures::stream;

    use super::*;

    const OWN: Digest = Digest([1; 32]);

    fn result(digest: Digest) -> Result<VoterResult, Refusal> {
        Ok(VoterResult { digest, applied: 7 })
    }

    /// The refusal of a voter that cannot repeat the reading.
    fn old() -> Result<VoterResult, Refusal> {
        let text = "operation raft-checkpoint on this node";
        Err(Refusal::NotFound(text.to_owned()))
    }

    #[tokio::test]
    async fn only_an_equal_result_confirms_and_an_old_voter_hides_no_contradiction() {
        let same = || result(OWN);
        let other = || result(Digest([2; 32]));
        let down = || Err(Refusal::Unavailable);
        let contradicted = || Verdict::Contradicted { applied: 7 };
        for (replies, verdict) in [
            ([down(), same()], Verdict::Confirmed),
            ([other(), same()], Verdict::Confirmed),
            ([old(), same()], Verdict::Confirmed),
            ([other(), down()], contradicted()),
            ([old(), other()], contradicted()),
            ([other(), old()], contradicted()),
            ([down(), old()], Verdict::Unanswered),
            ([down(), Err(Refusal::Store)], Verdict::Unanswered),
        ] {
            assert_eq!(judge_replies(OWN, stream::iter(replies)).await, verdict);
        }
    }

    #[tokio::test]
    async fn a_silent_voter_does_not_hold_up_the_verdict() {
        let replies = stream::iter([result(OWN)]).chain(stream::pending());
        assert_eq!(judge_replies(OWN, replies).await, Verdict::Confirmed);
    }
}
