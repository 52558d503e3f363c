//! The child process. It gives up its rights before it reads the first byte of a question.
//!
//! ```text
//! child    one byte: FILTERED or UNFILTERED
//! parent   the question, and then the end of its half of the socket
//! child    the answer, and then exit code 0
//! ```

use std::collections::BTreeMap;
use std::error::Error;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsFd, AsRawFd};
use std::process::exit;

use bailiwick_sandbox_client::parent::{FILTERED, UNAVAILABLE, UNFILTERED};
use rustix::process::{
    DumpableBehavior, Resource, Rlimit, getrlimit, set_dumpable_behavior, setrlimit,
};
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule, TargetArch,
};

/// The child's memory. The largest file has 40 MiB, and is copied a few times while it is unpacked.
pub(crate) const MEMORY_BYTES: usize = 256 << 20;

/// Confines this process, answers the question on its standard input with `work`, and exits.
pub(crate) fn serve(processor_seconds: u64, work: fn(&[u8]) -> Option<Vec<u8>>) -> ! {
    exit(answer_confined(processor_seconds, work).unwrap_or(UNAVAILABLE))
}

/// Returns the exit code.
fn answer_confined(processor_seconds: u64, work: fn(&[u8]) -> Option<Vec<u8>>) -> io::Result<i32> {
    let mut socket = File::from(io::stdin().as_fd().try_clone_to_owned()?);

    // If the machine is short of memory, fail now, so that the files are not blamed later.
    let mut room = Vec::<u8>::new();
    room.try_reserve_exact(MEMORY_BYTES)?;
    drop(std::hint::black_box(room));
    set_dumpable_behavior(DumpableBehavior::NotDumpable)?;

    // The kernel sends SIGXCPU at the soft limit, which tells the parent why the child ended.
    limit(Resource::Cpu, processor_seconds, processor_seconds + 5)?;
    limit(Resource::Data, MEMORY_BYTES as u64, MEMORY_BYTES as u64)?;

    // Even without the filter, the child can then open no file or socket, and start no process.
    for resource in [Resource::Core, Resource::Nofile, Resource::Nproc] {
        limit(resource, 0, 0)?;
    }

    let is_filtered = filter_system_calls(&socket).is_ok();
    socket.write_all(&[if is_filtered { FILTERED } else { UNFILTERED }])?;
    let mut question = Vec::new();
    socket.read_to_end(&mut question)?;

    let Some(answer) = work(&question) else {
        return Ok(1);
    };
    socket.write_all(&answer)?;
    Ok(0)
}

/// Sets a resource limit, but not above the one that the process has inherited.
fn limit(resource: Resource, soft: u64, hard: u64) -> io::Result<()> {
    let inherited = getrlimit(resource).maximum.unwrap_or(u64::MAX);
    let limit = Rlimit {
        current: Some(soft.min(inherited)),
        maximum: Some(hard.min(inherited)),
    };
    Ok(setrlimit(resource, limit)?)
}

/// Allows only the calls for computing, for exiting, and for using `socket`. A descriptor that a
/// library of the parent has left open is therefore useless too.
fn filter_system_calls(socket: &File) -> Result<(), Box<dyn Error>> {
    let only_if = |argument: u8, comparison: SeccompCmpOp, value: u64| {
        SeccompCondition::new(argument, SeccompCmpArgLen::Dword, comparison, value)
            .and_then(|condition| SeccompRule::new(vec![condition]))
            .map(|rule| vec![rule])
    };

    let socket = u64::try_from(socket.as_raw_fd())?;
    let anonymous = u64::try_from(libc::MAP_ANONYMOUS)?;
    let mut rules = BTreeMap::from([
        (libc::SYS_read, only_if(0, SeccompCmpOp::Eq, socket)?),
        (libc::SYS_write, only_if(0, SeccompCmpOp::Eq, socket)?),
        (
            libc::SYS_mmap,
            only_if(3, SeccompCmpOp::MaskedEq(anonymous), anonymous)?,
        ),
    ]);

    let always = [
        libc::SYS_brk,
        libc::SYS_exit,
        libc::SYS_exit_group,
        libc::SYS_futex,
        libc::SYS_getrandom,
        libc::SYS_madvise,
        libc::SYS_mprotect,
        libc::SYS_mremap,
        libc::SYS_munmap,
        libc::SYS_rt_sigaction,
        libc::SYS_rt_sigprocmask,
        libc::SYS_rt_sigreturn,
        libc::SYS_sigaltstack,
    ];
    rules.extend(always.map(|call| (call, Vec::new())));

    // Other calls fail instead of ending the child, because a library may try one and do without.
    let refused = SeccompAction::Errno(u32::try_from(libc::EPERM)?);
    let architecture = TargetArch::try_from(std::env::consts::ARCH)?;
    let filter = SeccompFilter::new(rules, refused, SeccompAction::Allow, architecture)?;
    Ok(seccompiler::apply_filter(&BpfProgram::try_from(filter)?)?)
}
