//! Opens a group's record store, or a stand-in for it if its redb file is damaged or does not fit
//! the log.

use std::io;

use bailiwick_storage::{GroupLog, RecordStore, StoreFault};

use crate::raft::{LogId, decode, entry, index_or_zero};
use crate::repair::memory::noted_damage;
use crate::storage::group_machine::{AppliedState, MachineOptions};

/// The two ends of a group's Raft log.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LogEnds {
    /// The last entry that was removed because the store had made it durable.
    purged: Option<LogId>,
    /// The last entry that the log has.
    last: Option<LogId>,
}

impl LogEnds {
    /// Reads the ends of a log. Blocks the thread.
    pub(crate) fn read(log: &GroupLog) -> io::Result<Self> {
        let purged = log.state().purged.map(|(_, marker)| decode(&marker));
        let last = log
            .last_record()
            .map_err(io::Error::other)?
            .map(|record| entry(&record.payload))
            .transpose()?;
        Ok(Self {
            purged: purged.transpose()?,
            last: last.map(|entry| entry.log_id),
        })
    }

    /// Returns the last entry that the log has or has purged.
    pub(crate) fn end(self) -> Option<LogId> {
        self.last.or(self.purged)
    }

    /// Says why the log cannot continue a store whose last applied entry is `applied`, if it
    /// cannot.
    pub(crate) fn mismatch(self, applied: Option<LogId>) -> Option<String> {
        let index = |id: Option<LogId>| id.map(|id| id.index);
        let applied_index = index_or_zero(applied);
        if index(applied) < index(self.purged) {
            planted!(StaleStore => return None);
            let purged = index_or_zero(self.purged);
            Some(format!(
                "it ends at entry {applied_index}, but once had entry {purged}"
            ))
        } else if applied > self.last && index(applied) <= index(self.last) {
            Some(format!(
                "its entry {applied_index} is not the one in the write-ahead log"
            ))
        } else {
            None
        }
    }
}

/// Opens a group's store, and returns it with its position in the log. The stand-in for a damaged
/// store is at the start of the log, and knows no members. Blocks the thread.
pub(crate) fn open_store(options: &MachineOptions) -> io::Result<(RecordStore, AppliedState)> {
    let path = format!("{}/records.redb", options.directory);
    let damage = match RecordStore::try_open(&options.disk, &path, &options.store) {
        Ok(store) => {
            // The store notes a missing segment file, which can be mended.
            if let Err(error) = store.check_files()
                && !store.is_damaged()
            {
                return Err(io::Error::other(error));
            }

            match AppliedState::load(&store.read()) {
                Ok(applied) => match options.log.mismatch(applied.last) {
                    None => {
                        if let Some(damage) = noted_damage(&*options.disk, &options.directory)? {
                            store.suspect_files(&damage);
                        }
                        return Ok((store, applied));
                    }
                    Some(mismatch) => format!("{path} is damaged: {mismatch}"),
                },
                Err(error) => store.damage().ok_or(error)?,
            }
        }
        Err(StoreFault::Damaged(damage)) => damage,
        Err(error) => return Err(io::Error::other(error)),
    };

    let store = RecordStore::open_damaged(&options.disk, &path, &options.store, &damage);
    let mut applied = AppliedState::default();
    applied.last = options.log.purged;
    Ok((store.map_err(io::Error::other)?, applied))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::log_id;

    #[test]
    fn a_store_must_reach_the_start_of_its_log() {
        let log = LogEnds {
            purged: Some(log_id(2, 10)),
            last: Some(log_id(2, 20)),
        };
        let fits = |term, index| log.mismatch(Some(log_id(term, index))).is_none();
        assert!(fits(2, 10) && fits(2, 20));
        assert!(fits(3, 21), "a snapshot was installed just before a crash");
        assert!(!fits(2, 9), "the store has lost a commit");
        assert!(!fits(3, 20), "the log has lost a truncation");
        assert!(log.mismatch(None).is_some(), "the store is gone");
        assert_eq!(LogEnds::default().mismatch(None), None);
    }
}
