//! `bailiwick log answers`: lets an auditor check a reviewer's checklist answers against the digest
//! in the logged decision.

use std::path::Path;

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_envelope::approval::checklist_digest;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::{Digest, Jurisdiction};

use super::{leaf_lines, print, read_whole};
use crate::caller::Caller;

/// Shows the decisions in the verified log that have the digest of the answers in `file`.
pub(super) async fn run(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    file: &Path,
) -> Result<(), Failure> {
    let digests = digests(&std::fs::read_to_string(file).for_file(file)?);
    let trust = caller.profile.trust_file()?;
    let mut leaves = read_whole(caller, &trust, jurisdiction).await?.leaves;
    leaves.retain(|(_, leaf)| match &leaf.content {
        LeafContent::Decision(approval) => digests.contains(&approval.statement.checklist),
        LeafContent::Panel(decision) => digests.contains(&decision.checklist),
        _ => false,
    });

    if leaves.is_empty() {
        return Err(Failure::refused(
            "the answers do not match the log",
            format!(
                "no decision in the log of {jurisdiction} has the digest of {}",
                file.display()
            ),
            "check the jurisdiction, and that the file is unchanged and ends with its salt",
        ));
    }

    print(&leaf_lines(&leaves), caller.output);
    Ok(())
}

/// Returns the digests of a text as it is, and with the line ends that it had before it was copied
/// from a page or saved on Windows.
fn digests(text: &str) -> [Digest; 2] {
    let lines: Vec<&str> = text.trim_start_matches('\u{feff}').trim().lines().collect();
    [text, &(lines.join("\n") + "\n")].map(checklist_digest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_line_ends_match_and_other_answers_do_not() {
        let signed = checklist_digest("Is it? yes\nSalt: 01\n");
        assert!(digests("\u{feff}Is it? yes\r\nSalt: 01").contains(&signed));
        assert!(!digests("Is it? no\nSalt: 01\n").contains(&signed));
    }
}
