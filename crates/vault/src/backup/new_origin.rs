//! A log of which less is left than was cosigned, and how it goes on (docs/decisions/0013-new-log-origin.md):
//! the command that ends it in a stopped node, and what people are told.

use bailiwick_envelope::continuation::{Continuation, LogBefore, TreeHead, next_origin};
use bailiwick_envelope::{HashTag, hash};
use bailiwick_shard::{Command, CommandBody, Outcome, apply, query};
use bailiwick_tlog::Checkpoint;
use bailiwick_types::store::{StoreError, WriteStore};
use bailiwick_types::{CommandKey, Digest, Jurisdiction, Name, Timestamp};

/// Who ends a log, as the leaf of its freeze has it.
const BY: &str = "operator";

/// How a log goes on of which `kept` is left and `cosigned` is known.
pub(super) fn continuation(
    jurisdiction: Jurisdiction,
    cosigned: &Checkpoint,
    kept: TreeHead,
    reason: String,
) -> Continuation {
    Continuation {
        jurisdiction,
        origin: next_origin(&cosigned.origin),
        before: LogBefore {
            origin: cosigned.origin.clone(),
            reason,
            cosigned: TreeHead {
                leaves: cosigned.size,
                root: Digest(cosigned.root),
            },
            kept,
        },
    }
}

/// The command that ends the log: the same bytes on every node that is restored.
///
/// # Errors
/// [`StoreError`] when it does not encode, which cannot happen to a reason of ours.
pub(super) fn command(continuation: &Continuation) -> Result<Vec<u8>, StoreError> {
    let failed = |error: &dyn std::fmt::Display| StoreError(error.to_string());
    let digest = hash(HashTag::CommandKey, |e| {
        e.text("begin anew").text(&continuation.origin);
    });
    let (key, _) = digest.0.split_first_chunk::<16>().expect("32 bytes");
    let by: Name = BY.parse().map_err(|error| failed(&error))?;
    let command = Command {
        key: CommandKey(*key),
        // It logs no leaf that a salt could hide.
        salt: [0; 32],
        by,
        body: CommandBody::BeginAnew {
            reason: continuation.before.reason.clone(),
        },
    };
    command.to_bytes().map_err(|error| failed(&error))
}

/// Ends the log in rows that were just restored, if they are what the file said.
///
/// # Errors
/// [`StoreError`] when they are not, or the shard refuses.
pub(super) fn end(
    rows: &mut dyn WriteStore,
    continuation: &Continuation,
) -> Result<(), StoreError> {
    let kept = continuation.before.kept;
    if query::log_root(&*rows, kept.leaves)?.map(Digest) != Some(kept.root) {
        return Err(StoreError(
            "the restored log differs from the one in the file".to_owned(),
        ));
    }
    let outcome = apply(rows, Timestamp::default(), &command(continuation)?)?;
    match Outcome::from_bytes(&outcome) {
        Ok(Outcome::Accepted) => Ok(()),
        Ok(Outcome::Rejected(rejection)) => Err(StoreError(rejection.to_string())),
        _ => Err(StoreError("could not end the old log".to_owned())),
    }
}

/// What everybody who has a trust file puts there, in place of the line with the origin.
pub fn trust_lines(continuation: &Continuation) -> String {
    let LogBefore {
        origin,
        reason,
        cosigned,
        kept,
    } = &continuation.before;
    let head =
        |head: &TreeHead| format!("{{ leaves = {}, root = \"{}\" }}", head.leaves, head.root);
    format!(
        "origin = \"{}\"\ncontinues = {{ origin = \"{origin}\", reason = \"{reason}\", cosigned = {}, \
         kept = {} }}\n",
        continuation.origin,
        head(cosigned),
        head(kept)
    )
}
