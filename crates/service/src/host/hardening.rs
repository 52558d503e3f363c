//! What a service does to its own process before it reads a secret.

use rustix::mm::{MlockAllFlags, mlockall};
use rustix::process::{
    DumpableBehavior, Resource, Rlimit, getrlimit, set_dumpable_behavior, setrlimit,
};

/// Keeps the memory of this process out of core dumps and from other processes of the same user:
/// the limit of a core file becomes 0 bytes for good, and the process is no longer dumpable, so a
/// crash leaves no file, not even through a pipe to a collector, and only root may attach to it.
///
/// # Errors
/// The operating system's error when it refuses; a service that meets it does not start.
pub fn hide_memory() -> std::io::Result<()> {
    setrlimit(
        Resource::Core,
        Rlimit {
            current: Some(0),
            maximum: Some(0),
        },
    )?;
    set_dumpable_behavior(DumpableBehavior::NotDumpable)?;
    Ok(())
}

/// Keeps the memory of this process, present and future, out of the swap; says whether it is. Pages are locked
/// as they are touched, so that reserved ones take no room. Under a hard limit nothing is locked: an
/// allocation beyond it would end the process later.
///
/// # Errors
/// The operating system's error; the memory may be swapped then.
pub fn lock_memory() -> std::io::Result<bool> {
    let limit = getrlimit(Resource::Memlock);
    if limit.maximum.is_some() {
        return Ok(false);
    }
    if limit.current.is_some() {
        let endless = Rlimit {
            current: None,
            maximum: None,
        };
        setrlimit(Resource::Memlock, endless)?;
    }
    mlockall(MlockAllFlags::CURRENT | MlockAllFlags::FUTURE | MlockAllFlags::ONFAULT)?;
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::process::dumpable_behavior;

    #[test]
    fn memory_is_locked_where_nothing_limits_it() -> std::io::Result<()> {
        let endless = getrlimit(Resource::Memlock).maximum.is_none();
        assert_eq!(lock_memory()?, endless);
        let status = std::fs::read_to_string("/proc/self/status")?;
        let locked = status
            .lines()
            .find_map(|line| line.strip_prefix("VmLck:"))
            .is_some_and(|size| size.trim() != "0 kB");
        assert_eq!(locked, endless);
        Ok(())
    }

    #[test]
    fn a_service_leaves_no_core_dump() -> std::io::Result<()> {
        assert_ne!(dumpable_behavior()?, DumpableBehavior::NotDumpable);
        hide_memory()?;
        assert_eq!(dumpable_behavior()?, DumpableBehavior::NotDumpable);
        assert_eq!(getrlimit(Resource::Core).maximum, Some(0));
        Ok(())
    }
}
