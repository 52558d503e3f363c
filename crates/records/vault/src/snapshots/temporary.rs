//! Deletes the temporary files of a snapshot however its writing ends. They would otherwise take
//! space, and keep records that are erased later.

use std::path::{Path, PathBuf};

use bailiwick_daemon::files;
use bailiwick_types::GroupId;

/// A guard that deletes some files when it is dropped, if they exist.
pub(super) struct Temporary(Vec<PathBuf>);

impl Temporary {
    /// Guards one file.
    pub(super) fn file(path: &Path) -> Self {
        Self(vec![path.to_owned()])
    }

    /// Guards the files that `Host::save_snapshot` writes for this `number`. A finished snapshot
    /// stays readable through its handle.
    pub(super) fn copy_of_group(data: &Path, group: GroupId, number: u64) -> Self {
        let path = data.join(format!("groups/{group}/saved-{number:016x}.snapshot"));
        Self(vec![path.with_extension("snapshot.part"), path])
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        for path in &self.0 {
            if let Err(error) = files::optional(std::fs::remove_file(path)) {
                tracing::error!(path = %path.display(), %error, "cannot delete a temporary snapshot file");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Bound;

    use bailiwick_storage::{OsDisk, write_snapshot};
    use bailiwick_types::store::{KeyRange, ReadStore, Row, StoreError, Table};

    use super::*;

    /// A store whose second page is damaged.
    struct Damaged;

    impl ReadStore for Damaged {
        fn get(&self, _: Table, _: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
            Ok(None)
        }

        fn scan(&self, _: Table, keys: KeyRange<'_>, _: usize) -> Result<Vec<Row>, StoreError> {
            match keys.0 {
                Bound::Unbounded => Ok(vec![(vec![1], vec![2])]),
                _ => Err(StoreError("damaged".to_owned())),
            }
        }

        fn last(&self, _: Table) -> Result<Option<Row>, StoreError> {
            Ok(None)
        }

        fn tables(&self) -> Result<Vec<Table>, StoreError> {
            Ok(vec![Table::of_period(7, 0)])
        }
    }

    #[test]
    fn a_copy_that_fails_halfway_leaves_only_the_store() {
        let folder = tempfile::tempdir().expect("a folder");
        let group = folder.path().join("groups/3");
        std::fs::create_dir_all(&group).expect("created");
        let store = group.join("records.redb");
        std::fs::write(&store, "").expect("written");
        let disk = OsDisk::new(folder.path().to_owned());
        let guard = Temporary::copy_of_group(folder.path(), GroupId(3), 10);
        let path = "groups/3/saved-000000000000000a.snapshot";
        assert!(write_snapshot(&disk, path, b"", &Damaged).is_err());
        drop(guard);
        assert_eq!(files::entries(&group).expect("listed"), [store]);
    }
}
