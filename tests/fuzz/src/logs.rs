//! Reads the stored files that are read from start to end: a snapshot, or else the segments of a
//! write-ahead log with `<part>` between them. An input has zeros in place of correct checksums.

use bailiwick_storage::{
    Disk, LogRecord, LogWriter, SimulatedDisk, SnapshotReader, Wal, WalOptions, inspect_entries,
};
use bailiwick_types::NodeId;
use crc32c::{crc32c, crc32c_append};

use crate::{fill_in, number_at};

const HEADER_BYTES: usize = 32;
const RECORD_HEADER_BYTES: usize = 21;
const CHUNK_HEADER_BYTES: usize = 9;

/// Returns whether the input is a sound snapshot, or a sound log that has entries.
pub fn accepts(input: &[u8]) -> bool {
    let disk = SimulatedDisk::new(0);
    if input.starts_with(b"BWKSNAP\n") {
        let mut file = input.to_vec();
        fill_in_snapshot(&mut file);
        write(&disk, "snapshot", &file);
        return SnapshotReader::open(&disk, "snapshot").is_ok_and(|file| file.check().is_ok());
    }

    disk.create_directory("wal").expect("a directory");
    for (number, part) in (1..5).zip(crate::parts(input)) {
        let mut segment = part.to_vec();
        fill_in_segment(&mut segment);
        inspect_entries(&segment, |_, _| {});
        write(&disk, &format!("wal/{number:016x}.wal"), &segment);
    }

    let options = WalOptions {
        reserve_bytes: 0,
        ..WalOptions::new(NodeId(1))
    };
    match Wal::open_stepwise(disk.fork().shared(), options.clone()) {
        Ok(log) => read_and_append(log) > 0,
        Err(_) => {
            let _ = Wal::salvage_stepwise(disk.shared(), options).map(read_and_append);
            false
        }
    }
}

/// Uses an open log as a vault does, and returns the number of entries that it had.
fn read_and_append((log, mut writer): (Wal, LogWriter)) -> usize {
    let mut entries = 0;
    for group in log.groups() {
        let group = log.group(group);
        let read = group.read(0..u64::MAX, usize::MAX);
        entries += read.expect("an open log can be read").len();
        let index = group.state().last.map_or(1, |last| last.saturating_add(1));
        let payload = "entry".into();
        group.append(vec![LogRecord { index, payload }], Box::new(drop));
    }
    writer.write();
    writer.maintain();
    entries
}

pub(crate) fn write(disk: &SimulatedDisk, path: &str, bytes: &[u8]) {
    let file = disk.create(path).expect("a file");
    file.write_at(0, bytes).expect("the disk has room");
}

fn fill_in_segment(file: &mut [u8]) -> Option<()> {
    fill_in(file, 28, crc32c(file.get(..28)?));
    let mut rest = file.get_mut(HEADER_BYTES..)?;
    loop {
        let length = RECORD_HEADER_BYTES + number_at(rest, 0)?;
        let record = rest.split_off_mut(..length)?;
        // A record of no kind stays as it is, so that a file can have sectors of zeros.
        if record[12] != 0 {
            fill_in(record, 4, crc32c_append(crc32c(&record[..4]), &record[8..]));
        }
    }
}

fn fill_in_snapshot(file: &mut [u8]) -> Option<()> {
    let end = 16 + number_at(file, 12)?;
    fill_in(file, end, crc32c(file.get(..end)?));
    let mut rest = file.get_mut(end + 4..)?;
    for position in 0_u64.. {
        let length = CHUNK_HEADER_BYTES + number_at(rest, 1)?;
        let chunk = rest.split_off_mut(..length)?;
        let start = crc32c_append(crc32c(&position.to_le_bytes()), &chunk[..1]);
        fill_in(chunk, 5, crc32c_append(start, &chunk[CHUNK_HEADER_BYTES..]));
    }
    None
}
