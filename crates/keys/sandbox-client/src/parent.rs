//! Starts a child, and decides whether the files or the machine are to blame if it gives no answer.

use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::process::{Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use bailiwick_types::seal::SealFailure;

use crate::UNCONFINED_VARIABLE;

/// The child is ready, and the kernel filters its system calls.
pub const FILTERED: u8 = b'+';
/// The child is ready, but has only its resource limits.
pub const UNFILTERED: u8 = b'-';
/// The exit code for a fault of the machine or the socket, and not of the files.
pub const UNAVAILABLE: i32 = 75;
/// The interval at which a child that has closed its socket is checked for having ended.
const EXIT_POLL: Duration = Duration::from_millis(2);

/// The conditions on a child.
#[derive(Clone, Copy)]
pub struct Limits {
    /// The maximum size of its answer.
    pub answer_bytes: usize,
    /// The time after which it is stopped.
    pub deadline: Duration,
    /// Whether it gets the question only if the kernel filters its system calls.
    pub needs_filter: bool,
}

/// Starts `command` without an environment, and returns its answer to `question`.
pub fn ask(command: Command, question: &[u8], limits: Limits) -> Result<Vec<u8>, SealFailure> {
    let answer = run(command, question, limits).unwrap_or_else(|error| {
        tracing::error!(%error, "cannot run the process that reads signed files");
        Err(SealFailure::Pending)
    });
    if let Err(failure @ (SealFailure::TooSlow | SealFailure::Crashed)) = &answer {
        tracing::warn!(%failure, "cannot read signed files");
    }
    answer
}

/// The outer error is a fault of the machine.
fn run(
    mut command: Command,
    question: &[u8],
    limits: Limits,
) -> io::Result<Result<Vec<u8>, SealFailure>> {
    let end = Instant::now() + limits.deadline;

    // The systemd units forbid pipes, but allow a pair of sockets.
    let (socket, childs_socket) = UnixStream::pair()?;
    let mut child = command
        .env_clear()
        .stdin(OwnedFd::from(childs_socket))
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()?;

    // The command still has the child's socket, which would hide the child's exit.
    drop(command);
    let mut socket = TimedSocket { socket, end };
    let ended = exchange(&mut socket, question, limits).and_then(|answer| {
        if answer.len() > limits.answer_bytes {
            return Ok(Err(SealFailure::Crashed));
        }

        loop {
            if let Some(status) = child.try_wait()? {
                return judge(status, answer);
            }
            socket.time_left()?;
            std::thread::sleep(EXIT_POLL);
        }
    });

    // Both calls do nothing to a child whose exit has been seen.
    child.kill().and_then(|()| child.wait())?;
    ended
}

/// Sends the question once the child is confined, and reads at most one byte too many.
fn exchange(socket: &mut TimedSocket, question: &[u8], limits: Limits) -> io::Result<Vec<u8>> {
    let mut ready = [0];
    socket.read_exact(&mut ready)?;
    if ready != [FILTERED] {
        if limits.needs_filter {
            return Err(io::Error::other(format!(
                "it cannot filter its system calls: allow the call `seccomp` for this service, or \
                 set {UNCONFINED_VARIABLE}=allow"
            )));
        }
        tracing::warn!("cannot filter the system calls of the process that reads signed files");
    }

    socket.write_all(question)?;
    socket.socket.shutdown(Shutdown::Write)?;
    let mut answer = Vec::new();
    Read::take(socket, limits.answer_bytes as u64 + 1).read_to_end(&mut answer)?;
    Ok(answer)
}

/// Blames the files only for an end that the child has brought about itself. A signal from outside,
/// such as that of the kernel when the machine is out of memory, is a fault of the machine.
fn judge(status: ExitStatus, answer: Vec<u8>) -> io::Result<Result<Vec<u8>, SealFailure>> {
    match (status.code(), status.signal()) {
        (Some(0), _) => Ok(Ok(answer)),
        (Some(code), _) if code != UNAVAILABLE => Ok(Err(SealFailure::Crashed)),
        (_, Some(libc::SIGXCPU)) => Ok(Err(SealFailure::TooSlow)),
        (_, Some(libc::SIGABRT | libc::SIGSEGV | libc::SIGILL | libc::SIGTRAP | libc::SIGFPE)) => {
            Ok(Err(SealFailure::Crashed))
        }
        _ => Err(io::Error::other(format!("it ended with {status}"))),
    }
}

/// A socket whose reads and writes all share one deadline.
struct TimedSocket {
    socket: UnixStream,
    end: Instant,
}

impl TimedSocket {
    fn time_left(&self) -> io::Result<Duration> {
        let left = self.end.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Err(io::ErrorKind::TimedOut.into());
        }
        Ok(left)
    }
}

impl Read for TimedSocket {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.socket.set_read_timeout(Some(self.time_left()?))?;
        self.socket.read(buffer)
    }
}

impl Write for TimedSocket {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.socket.set_write_timeout(Some(self.time_left()?))?;
        self.socket.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
