//! A vault's disk for the three-year simulation. It has a write-ahead log and a record store in
//! real files, and receives every command that was applied in memory. Raft is left out, because it
//! only adds a few bytes to each command.

use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::{Arc, mpsc};
use std::thread::JoinHandle;

use bailiwick_shard::apply;
use bailiwick_storage::{
    Completion, Disk, LogRecord, OsDisk, RecordStore, RecordStoreOptions, SnapshotReader,
    StoreView, Wal, WalOptions, write_snapshot,
};
use bailiwick_types::{GroupId, NodeId, Timestamp};
use bytes::Bytes;
use tempfile::TempDir;

use crate::crashes::layout;

const GROUP: GroupId = GroupId(1);
/// The unit in which file systems report allocated space.
const BLOCK_BYTES: u64 = 512;

pub struct VaultDisk {
    node: NodeId,
    records: RecordStore,
    log: Wal,
    /// The index of the write-ahead log's next entry.
    next: u64,
    disk: Arc<dyn Disk>,
    /// The temporary folder. It is the last field, so that it is removed after the files are
    /// closed.
    folder: TempDir,
}

impl VaultDisk {
    pub fn blank(node: NodeId) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.path().to_owned()));
        let records =
            RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default()).unwrap();
        records.use_files(&layout()).unwrap();
        Self {
            node,
            records,
            log: Wal::open(disk.clone(), WalOptions::new(node)).unwrap(),
            next: 1,
            disk,
            folder,
        }
    }

    /// Creates the disk of a replacement machine, which starts from a snapshot of this one.
    pub fn replaced(&self) -> Self {
        let successor = Self::blank(NodeId(self.node.0 + 1));
        write_snapshot(&*self.disk, "snapshot", b"", &self.view()).unwrap();
        let snapshot = SnapshotReader::open(&*self.disk, "snapshot").unwrap();
        snapshot.load_into(&successor.records).unwrap();
        Self {
            next: self.next,
            ..successor
        }
    }

    /// Appends a day's commands to the write-ahead log, and then applies them to the store in one
    /// transaction.
    pub fn take(&mut self, commands: &[(Timestamp, Vec<u8>)]) {
        let entries: Vec<LogRecord> = (self.next..)
            .zip(commands)
            .map(|(index, (_, command))| LogRecord {
                index,
                payload: Bytes::copy_from_slice(command),
            })
            .collect();
        durably(|done| self.log.group(GROUP).append(entries, done));
        self.next += commands.len() as u64;

        self.records
            .write(|rows| {
                for (stamp, command) in commands {
                    apply(rows, *stamp, command)?;
                }
                Ok(())
            })
            .unwrap();
    }

    /// Writes the store's rows to its file, and truncates the write-ahead log up to that point.
    pub fn checkpoint(&self) {
        self.records.checkpoint().unwrap();
        while self.records.maintain().unwrap() {}
        let last = self.next - 1;
        durably(|done| self.log.group(GROUP).purge(last, Bytes::new(), done));
    }

    /// Purges deleted data from the files, as vaults do after each deletion.
    pub fn forget(&self) {
        self.checkpoint();
        durably(|done| self.log.forget_purged(done));
        self.records.rewrite().unwrap();
    }

    pub fn view(&self) -> StoreView {
        self.records.read()
    }

    /// Returns the number of bytes that the file system has allocated for the folder.
    pub fn bytes(&self) -> u64 {
        bytes_of(self.folder.path())
    }
}

type Job = Box<dyn FnOnce(&mut VaultDisk) + Send>;

/// A vault's disk on a thread of its own, so that it works while the simulation goes on in memory.
pub struct DiskThread {
    jobs: mpsc::Sender<Job>,
    thread: JoinHandle<VaultDisk>,
}

impl DiskThread {
    pub fn start(mut disk: VaultDisk) -> Self {
        let (jobs, queued) = mpsc::channel::<Job>();
        let thread = std::thread::spawn(move || {
            queued.iter().for_each(|job| job(&mut disk));
            disk
        });
        Self { jobs, thread }
    }

    /// Queues a job behind all earlier ones, and returns the channel on which its result arrives.
    pub fn queue<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut VaultDisk) -> T + Send + 'static,
    ) -> mpsc::Receiver<T> {
        let (sender, result) = mpsc::channel();
        let job: Job = Box::new(move |disk| drop(sender.send(job(disk))));
        self.jobs.send(job).expect("no earlier job has failed");
        result
    }

    /// Waits for all jobs, and returns the disk.
    pub fn finish(self) -> VaultDisk {
        drop(self.jobs);
        self.thread.join().expect("no job has failed")
    }
}

fn bytes_of(folder: &Path) -> u64 {
    let mut bytes = 0;
    for entry in std::fs::read_dir(folder).unwrap() {
        let entry = entry.unwrap();
        // The write-ahead log may have removed the file in the meantime.
        let Ok(metadata) = entry.metadata() else {
            continue;
        };
        bytes += if metadata.is_dir() {
            bytes_of(&entry.path())
        } else {
            metadata.blocks() * BLOCK_BYTES
        };
    }
    bytes
}

/// Runs an operation on the write-ahead log, and waits until its result is on disk.
fn durably(call: impl FnOnce(Completion)) {
    let (sender, receiver) = mpsc::channel();
    call(Box::new(move |result| {
        let _ = sender.send(result);
    }));
    receiver.recv().unwrap().unwrap();
}
