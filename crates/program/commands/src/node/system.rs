//! The paths, users and units of a machine that runs Bailiwick under systemd, as in deploy/systemd.

use std::fs::{DirBuilder, Permissions};
use std::os::unix::fs::{DirBuilderExt, PermissionsExt, chown, lchown};
use std::path::{Path, PathBuf};
use std::process::Command;

use bailiwick_ceremony::Kind;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::create_private_folder;
use bailiwick_types::Role;

use crate::org::folder::write_public;

/// The folder of a service's configuration and keys. The service cannot write to it.
pub(super) const CONFIGURATION: &str = "/etc/bailiwick";
/// The folder that a service may write to.
pub(super) const STATE: &str = "/var/lib/bailiwick";

const APPROVER_CONSOLE: &str =
    include_str!("../../../../../deploy/systemd/bailiwick-approver-console.conf");
const DESK_CONSOLE: &str =
    include_str!("../../../../../deploy/systemd/bailiwick-desk-console.conf");

/// The places of a console's files.
pub(super) struct Console {
    pub(super) config: PathBuf,
    pub(super) data: String,
    pub(super) socket: String,
    /// The number of the console's user, if it is not the service's own.
    pub(super) user: Option<u32>,
}

/// Returns the numbers of a system user and of its group, if the user exists.
fn user(name: &str) -> Option<(u32, u32)> {
    let users = std::fs::read_to_string("/etc/passwd").ok()?;
    users.lines().find_map(|line| {
        let mut fields = line
            .strip_prefix(name)?
            .strip_prefix(':')?
            .split(':')
            .skip(1);
        Some((fields.next()?.parse().ok()?, fields.next()?.parse().ok()?))
    })
}

/// Creates a folder that all users may enter, unless it exists.
fn create_open_folder(path: &Path) -> Result<(), Failure> {
    if path.exists() {
        return Ok(());
    }
    DirBuilder::new()
        .recursive(true)
        .mode(0o755)
        .create(path)
        .and_then(|()| std::fs::set_permissions(path, Permissions::from_mode(0o755)))
        .for_file(path)
}

/// Creates the service's folders, where the package has not done so.
pub(super) fn create_folders() -> Result<(), Failure> {
    let folder = Path::new(CONFIGURATION);
    create_open_folder(folder)?;
    create_open_folder(&folder.join("tls"))?;
    create_private_folder(Path::new(STATE)).for_file(STATE)?;
    give_to_service(&[PathBuf::from(STATE)])
}

/// Makes the user `bailiwick` the owner of files, if the machine has that user.
pub(super) fn give_to_service(paths: &[PathBuf]) -> Result<(), Failure> {
    let Some(owner) = user("bailiwick") else {
        return Ok(());
    };
    paths
        .iter()
        .try_for_each(|path| change_owner(path, Path::new(STATE), owner).for_file(path))
}

/// Changes a file's owner. A link inside `state` is not followed, because the service could have
/// made it in order to get any file of the machine.
fn change_owner(path: &Path, state: &Path, (user, group): (u32, u32)) -> std::io::Result<()> {
    if path != state && path.starts_with(state) {
        lchown(path, Some(user), Some(group))
    } else {
        chown(path, Some(user), Some(group))
    }
}

/// Lets the unit of an approver or a desk answer a console, and returns the console's places.
pub(super) fn prepare_console(kind: Kind) -> Result<Console, Failure> {
    let (unit, settings) = if kind == Kind::Approver {
        ("bailiwick-approver@", APPROVER_CONSOLE)
    } else {
        ("bailiwick-desk", DESK_CONSOLE)
    };

    let (user, _) = user("bailiwick-console").ok_or_else(|| {
        Failure::usage(
            "no console was set up",
            "this machine has no user bailiwick-console",
            "install the package, or deploy/systemd/bailiwick.sysusers",
        )
    })?;

    let drop_ins = PathBuf::from(format!("/etc/systemd/system/{unit}.service.d"));
    create_open_folder(&drop_ins)?;
    write_public(&drop_ins.join("console.conf"), settings)?;

    let folder = Path::new("/etc/bailiwick-console");
    create_open_folder(folder)?;
    Ok(Console {
        config: folder.join("console.toml"),
        data: "/var/lib/bailiwick-console".to_owned(),
        socket: format!("/run/bailiwick-{kind}/console.sock"),
        user: Some(user),
    })
}

/// Returns the units that a role runs.
pub(super) fn units(kind: Kind, committee: Role) -> Vec<String> {
    match kind {
        Kind::Approver => vec![format!("bailiwick-approver@{committee}.service")],
        Kind::Operator => ["bailiwick-operator.service", "bailiwick-key-rotate.timer"]
            .map(str::to_owned)
            .into(),
        _ => vec![format!("bailiwick-{kind}.service")],
    }
}

/// Enables and starts units.
pub(super) fn start(units: &[String]) -> Result<(), Failure> {
    let status = Command::new("systemctl")
        .args(["enable", "--now", "--quiet"])
        .args(units)
        .status();
    let why = match status {
        Ok(status) if status.success() => return Ok(()),
        Ok(status) => format!("systemctl ended with {status}"),
        Err(error) => format!("cannot run systemctl: {error}"),
    };
    Err(Failure::refused(
        format!("joined, but could not start {}", units.join(", ")),
        why,
        "read the unit's journal with `journalctl -u`, and run this command again",
    ))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{MetadataExt, symlink};

    use super::*;

    #[test]
    fn a_link_in_the_services_folder_gives_it_no_other_file() -> std::io::Result<()> {
        let state = tempfile::tempdir()?;
        let own = state.path().metadata()?;
        let owner = (own.uid(), own.gid());
        // The link's target does not exist, so an attempt to follow it fails.
        let link = state.path().join("data");
        symlink("missing", &link)?;
        change_owner(&link, state.path(), owner)?;
        // Only root can make a link in place of the service's folder itself, so that is followed.
        assert!(change_owner(&link, &link, owner).is_err());
        Ok(())
    }
}
