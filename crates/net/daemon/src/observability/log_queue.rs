//! The queue between the code that logs and standard error.
//!
//! A full disk, a closed pipe or a stalled reader must not block a service. Lines therefore go
//! through a bounded queue to a separate thread. A line that does not fit into the queue, or cannot
//! be written, is dropped and counted.

use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::time::{Duration, Instant};

/// The capacity of the queue in lines, which is about 2 MiB at 250 bytes each.
const QUEUED_LINES: usize = 8192;
/// How often [`LogQueue::drain`] checks the queue.
const DRAIN_POLL: Duration = Duration::from_millis(2);

/// A writer that never blocks and never fails. Each `write` is one line. Clones share the queue.
#[derive(Clone)]
pub(super) struct LogQueue {
    sender: SyncSender<Vec<u8>>,
    counts: Arc<Counts>,
}

#[derive(Default)]
struct Counts {
    offered: AtomicU64,
    written: AtomicU64,
    dropped: AtomicU64,
}

impl LogQueue {
    /// Starts the thread that writes to `output`. It runs until the process ends.
    pub(super) fn new(mut output: impl Write + Send + 'static) -> Self {
        let counts = Arc::new(Counts::default());
        let (sender, lines) = sync_channel::<Vec<u8>>(QUEUED_LINES);
        let own_counts = counts.clone();
        let write_lines = move || {
            for line in lines {
                let count = match output.write_all(&line) {
                    Ok(()) => &own_counts.written,
                    Err(_) => &own_counts.dropped,
                };
                count.fetch_add(1, Ordering::Relaxed);
            }
        };

        // If the thread cannot start, the queue is closed, and every line counts as dropped.
        let _ = std::thread::Builder::new()
            .name("log".to_owned())
            .spawn(write_lines);
        Self { sender, counts }
    }

    /// Returns the number of lines that were dropped.
    pub(super) fn dropped_lines(&self) -> u64 {
        self.counts.dropped.load(Ordering::Relaxed)
    }

    /// Waits until the log messages queued so far are written or dropped, but no longer than
    /// `patience`.
    pub(super) fn drain(&self, patience: Duration) {
        let offered = self.counts.offered.load(Ordering::Relaxed);
        let until = Instant::now() + patience;
        while self.counts.written.load(Ordering::Relaxed) + self.dropped_lines() < offered
            && Instant::now() < until
        {
            std::thread::sleep(DRAIN_POLL);
        }
    }
}

impl Write for LogQueue {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.counts.offered.fetch_add(1, Ordering::Relaxed);
        if self.sender.try_send(line.to_vec()).is_err() {
            self.counts.dropped.fetch_add(1, Ordering::Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    const PATIENCE: Duration = Duration::from_secs(20);

    #[test]
    fn lines_arrive_until_the_pipe_closes_and_are_counted_afterwards() -> io::Result<()> {
        let (mut reader, writer) = io::pipe()?;
        let mut queue = LogQueue::new(writer);
        queue.write_all(b"one\n")?;
        let mut line = [0; 4];
        reader.read_exact(&mut line)?;
        assert_eq!((&line, queue.dropped_lines()), (b"one\n", 0));

        drop(reader);
        queue.write_all(b"two\n")?;
        queue.write_all(b"three\n")?;
        queue.drain(PATIENCE);
        assert_eq!(queue.dropped_lines(), 2);
        Ok(())
    }

    #[test]
    fn a_stalled_reader_holds_up_no_caller() -> io::Result<()> {
        let (_reader, writer) = io::pipe()?;
        let mut queue = LogQueue::new(writer);
        for _ in 0..3 * QUEUED_LINES {
            queue.write_all(&[b'x'; 250])?;
        }
        queue.drain(Duration::from_millis(10));
        assert!(queue.dropped_lines() > QUEUED_LINES as u64);
        Ok(())
    }
}
