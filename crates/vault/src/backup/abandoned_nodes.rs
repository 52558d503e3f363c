//! Which nodes this one went on without: a recovery gave them up for lost.
//!
//! If they were only cut off, they go on with another history of the same groups, and two committed
//! histories must not meet. So this node neither dials nor hears them, whatever the directory says. The file
//! is never shortened: numbers of nodes do not come back, and a node that does gets a new one.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use bailiwick_service::files;
use bailiwick_types::NodeId;

/// The file in the data folder: a JSON list of numbers. Without it there are none.
pub(crate) const ABANDONED: &str = "severed.json";

/// The nodes that the vault of a data folder is without.
///
/// # Errors
/// The disk's error, and when the file is no list of numbers: the node must not start then.
pub fn abandoned_nodes(data: &Path) -> io::Result<BTreeSet<NodeId>> {
    match files::optional(std::fs::read(data.join(ABANDONED)))? {
        Some(bytes) => Ok(serde_json::from_slice(&bytes)?),
        None => Ok(BTreeSet::new()),
    }
}

/// Adds nodes to them, durably.
pub(super) fn abandon(data: &Path, lost: &[NodeId]) -> io::Result<()> {
    let mut all = abandoned_nodes(data)?;
    all.extend(lost);
    files::replace(&data.join(ABANDONED), &serde_json::to_vec(&all)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_was_given_up_stays_given_up() {
        let folder = tempfile::tempdir().expect("a folder");
        let data = folder.path();
        let now = || abandoned_nodes(data).expect("read");
        assert_eq!(now(), BTreeSet::new());
        abandon(data, &[NodeId(2), NodeId(1)]).expect("noted");
        abandon(data, &[NodeId(2), NodeId(4)]).expect("noted");
        assert_eq!(now(), [1, 2, 4].map(NodeId).into());
        std::fs::write(data.join(ABANDONED), "[1, 2").expect("written");
        abandoned_nodes(data).expect_err("half a list is not taken for none");
    }
}
