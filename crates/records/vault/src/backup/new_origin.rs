//! Continues an audit log that has lost cosigned leaves under a new origin
//! (docs/decisions/0013-new-log-origin.md). It builds the command that ends the old log in a
//! stopped vault, and the lines that people must add to their trust files.

use bailiwick_envelope::continuation::{Continuation, LogBefore, TreeHead, next_origin};
use bailiwick_envelope::{HashTag, hash};
use bailiwick_shard::{Command, CommandBody, Outcome, apply, query};
use bailiwick_tlog::Checkpoint;
use bailiwick_types::store::{StoreError, WriteStore};
use bailiwick_types::{CommandKey, Digest, Jurisdiction, Name, Timestamp};

/// The author named in the freeze leaf that ends the old log.
const BY: &str = "operator";

/// Describes the new log that continues an old one, of which `cosigned` was signed but only `kept`
/// remains.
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

/// Encodes the command that ends the old log. It is deterministic, so every restored vault gets the
/// same bytes.
///
/// # Errors
/// [`StoreError`] if the command cannot be encoded, which cannot happen with the reasons that this
/// crate writes.
pub(super) fn command(continuation: &Continuation) -> Result<Vec<u8>, StoreError> {
    let digest = hash(HashTag::CommandKey, |e| {
        e.text("begin anew").text(&continuation.origin);
    });
    let reason = continuation.before.reason.clone();
    operator_command(digest, CommandBody::BeginAnew { reason })
}

/// Encodes a command that the operator gives to a stopped vault. Its key comes from `digest`.
pub(super) fn operator_command(digest: Digest, body: CommandBody) -> Result<Vec<u8>, StoreError> {
    let failed = |error: &dyn std::fmt::Display| StoreError(error.to_string());
    let (key, _) = digest.0.split_first_chunk::<16>().expect("32 bytes");
    let by: Name = BY.parse().map_err(|error| failed(&error))?;
    let command = Command {
        key: CommandKey(*key),
        // No salt is needed, because the command logs no leaf with content to hide.
        salt: [0; 32],
        by,
        body,
    };
    command.to_bytes().map_err(|error| failed(&error))
}

/// Ends the log in freshly restored rows, after checking that they have the log root that the file
/// stated.
///
/// # Errors
/// [`StoreError`] if the root differs, or the shard rejects the command.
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

/// Returns the TOML lines that replace the `origin` line in every trust file.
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
