//! Reads the checkpoints saved in a log's folder, and checks their signatures against a policy.

use bailiwick_tlog::{ForkProof, Hash, LogPolicy, SignedCheckpoint};

use super::check::Finding;
use super::folder::{FORK, FolderError, LogFolder};

/// A saved checkpoint other than the folder's current one.
pub(super) struct Note {
    pub(super) file: String,
    pub(super) size: u64,
    pub(super) root: Hash,
    /// Whether one of the log's keys signed it.
    pub(super) is_signed: bool,
    /// Whether the checkpoint's leaves were verified here, rather than only its signature.
    pub(super) is_remembered: bool,
}

/// Reports the signatures on a checkpoint that name a key in the log policy but do not verify.
pub(super) fn false_signatures(
    file: &str,
    note: &SignedCheckpoint,
    policy: &LogPolicy,
) -> Vec<Finding> {
    policy
        .falsely_signed(note)
        .map(|key| Finding::BadSignature {
            file: file.to_owned(),
            signer: key.name().to_owned(),
        })
        .collect()
}

/// Reads all saved checkpoints, smallest first, and reports unreadable files and invalid
/// signatures.
pub(super) fn notes(
    folder: &LogFolder,
    policy: &LogPolicy,
) -> Result<(Vec<Note>, Vec<Finding>), FolderError> {
    let mut notes = Vec::new();
    let mut findings = Vec::new();
    let remembered = folder
        .remembered_files()?
        .into_iter()
        .map(|file| (file, true));

    let offered = folder
        .offered_files()?
        .into_iter()
        .map(|file| (file, false));
    for (file, is_remembered) in remembered.chain(offered) {
        let Some(note) = readable(folder, &file, &mut findings)? else {
            continue;
        };
        findings.extend(false_signatures(&file, &note, policy));
        notes.push(Note {
            file,
            size: note.checkpoint().size,
            root: note.checkpoint().root,
            is_signed: policy.is_signed(&note),
            is_remembered,
        });
    }

    notes.sort_by_key(|note| note.size);
    Ok((notes, findings))
}

/// Checks the evidence of a fork, if the folder has any.
pub(super) fn check_fork_evidence(
    folder: &LogFolder,
    policy: &LogPolicy,
) -> Result<Vec<Finding>, FolderError> {
    if !folder.path(FORK).exists() {
        return Ok(Vec::new());
    }

    let mut findings = Vec::new();
    let [held, offered] = ["held", "offered"].map(|name| format!("{FORK}/{name}"));
    let first_note = readable(folder, &held, &mut findings)?;
    let other = readable(folder, &offered, &mut findings)?;
    let (Some(first_note), Some(other)) = (first_note, other) else {
        findings.push(Finding::NoEvidence);
        return Ok(findings);
    };
    findings.extend(false_signatures(&held, &first_note, policy));
    findings.extend(false_signatures(&offered, &other, policy));

    let proof = folder
        .read(&format!("{FORK}/proof"))?
        .and_then(|bytes| ForkProof::parse(&String::from_utf8(bytes).ok()?));
    let are_signed = policy.is_signed(&first_note) && policy.is_signed(&other);

    let sizes = (first_note.checkpoint().size, other.checkpoint().size);
    let exclude = if sizes.0 == sizes.1 {
        first_note.checkpoint().root != other.checkpoint().root
    } else {
        proof.is_some_and(|proof| proof.holds(&first_note, &other))
    };

    findings.push(if exclude && are_signed {
        Finding::Forked { sizes }
    } else {
        Finding::NoEvidence
    });
    Ok(findings)
}

/// Reads a checkpoint if its file exists. A damaged file is added to `findings`.
fn readable(
    folder: &LogFolder,
    file: &str,
    findings: &mut Vec<Finding>,
) -> Result<Option<SignedCheckpoint>, FolderError> {
    match folder.note(file) {
        Err(FolderError::Damaged(file)) => {
            findings.push(Finding::Unreadable(file));
            Ok(None)
        }
        read => read,
    }
}
