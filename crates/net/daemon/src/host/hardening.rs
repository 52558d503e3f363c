//! Protects the memory of a service's process before it reads any secret.

use rustix::mm::{MlockAllFlags, mlockall};
use rustix::process::{
    DumpableBehavior, Resource, Rlimit, getrlimit, set_dumpable_behavior, setrlimit,
};

/// Keeps this process's memory out of core dumps, and away from other processes of the same user.
/// It permanently limits core files to 0 bytes, and marks the process as not dumpable. A crash then
/// leaves no dump, not even through a pipe to a collector, and only root may attach to the process.
///
/// # Errors
/// Returns the operating system's error. A service does not start in that case.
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

/// Locks this process's current and future memory so that it is never swapped, and returns whether
/// it did. Pages are locked when first touched, so reserved pages take no space. Nothing is locked
/// if there is a hard limit on locked memory, because a later allocation beyond it would end the
/// process.
///
/// # Errors
/// Returns the operating system's error. The memory may then be swapped.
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
