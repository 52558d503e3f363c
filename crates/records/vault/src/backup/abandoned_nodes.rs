//! Records the vaults that a recovery on this vault has given up as lost.
//!
//! If they were only cut off, they may continue the same groups with a different history, and two
//! committed histories must never meet. This vault therefore neither connects to them nor accepts
//! their messages, whatever the directory says. Entries are never removed, because node numbers are
//! not reused and a returning vault gets a new one.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use bailiwick_daemon::files;
use bailiwick_types::NodeId;

/// The name of the file in the data folder, which has a JSON list of node numbers. A missing file
/// means an empty list.
pub(crate) const ABANDONED: &str = "severed.json";

/// Reads the nodes that the vault in this data folder has given up as lost.
///
/// # Errors
/// Fails if the file cannot be read, or is not a list of numbers. The vault must not start in that
/// case.
pub fn abandoned_nodes(data: &Path) -> io::Result<BTreeSet<NodeId>> {
    let path = data.join(ABANDONED);
    let read = files::read_checked(&path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    files::optional(read)
        .map(Option::unwrap_or_default)
        .map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", path.display())))
}

/// Durably adds nodes to the list of abandoned nodes.
pub(super) fn abandon(data: &Path, lost: &[NodeId]) -> io::Result<()> {
    let mut all = abandoned_nodes(data)?;
    all.extend(lost);
    files::replace_checked(&data.join(ABANDONED), &serde_json::to_vec(&all)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn abandoned_nodes_are_never_forgotten() {
        let folder = tempfile::tempdir().expect("a folder");
        let data = folder.path();
        let now = || abandoned_nodes(data).expect("read");
        assert_eq!(now(), BTreeSet::new());
        abandon(data, &[NodeId(2), NodeId(1)]).expect("noted");
        abandon(data, &[NodeId(2), NodeId(4)]).expect("noted");
        assert_eq!(now(), [1, 2, 4].map(NodeId).into());
        std::fs::write(data.join(ABANDONED), "[1,3,4]").expect("written");
        let error = abandoned_nodes(data).expect_err("one bit has changed");
        assert!(error.to_string().contains(ABANDONED), "{error}");
        files::replace(&data.join(ABANDONED), b"[1, 2").expect("written");
        abandoned_nodes(data).expect_err("half a list is not taken for none");
    }
}
