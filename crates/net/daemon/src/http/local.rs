//! Serves HTTP on a Unix socket for the console that runs next to a service. The operating system
//! identifies the calling process's user, and the console names the signed-in person. That name
//! alone never authorises a decision.
//!
//! ```text
//! [console]
//! socket = "/run/bailiwick-approver/console.sock"    mode 0660: its folder's group may connect
//! user = 991                                         the console's numeric user id
//! ```
//!
//! A socket's path may have at most 108 bytes. Both sides therefore reach it through a file
//! descriptor of its folder, which allows deep folders.
//!
//! A service in its own user namespace (systemd's `PrivateUsers=yes`) cannot tell other users
//! apart, and answers none of them.

use std::fs::{self, File, Permissions};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::{FileTypeExt, PermissionsExt};
use std::path::{Path, PathBuf};

use bailiwick_types::Name;
use hyper::HeaderMap;
use serde::{Deserialize, Serialize};
use tokio::net::{UnixListener, UnixStream};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::admission::{Listener, accept_connections};
use crate::files::optional;

/// The maximum number of concurrent connections. A console needs one for each page that it is
/// rendering.
const CONNECTIONS: usize = 32;
/// The HTTP header that names the person whom the console has signed in.
pub const PERSON: &str = "bailiwick-person";
/// The socket's mode, which lets its owner and its group connect.
const MODE: u32 = 0o660;
/// The user id that Linux reports for every user that is not mapped in the service's user
/// namespace.
const OVERFLOW_USER: u32 = 65_534;

/// The `[console]` section, which configures the socket on which a service answers its console.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConsoleSection {
    /// The path of the Unix socket.
    pub socket: PathBuf,
    /// The number of the console's system user. No other user is answered, not even root. The
    /// default is the service's own user, which suits only development.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<u32>,
}

/// A short path to a socket, valid however long its real path is. It keeps the socket's folder
/// open.
#[derive(Debug)]
pub struct LocalAddress {
    path: PathBuf,
    _folder: File,
}

impl LocalAddress {
    /// Returns the path to bind or connect to.
    pub fn path(&self) -> &Path {
        &self.path
    }
}

/// Returns a short address for the socket at `socket`.
///
/// # Errors
/// Returns an error if the path has no file name, or if its folder cannot be opened.
pub fn address(socket: &Path) -> io::Result<LocalAddress> {
    let name = socket.file_name().ok_or(io::ErrorKind::InvalidInput)?;
    let parent = socket.parent().filter(|path| !path.as_os_str().is_empty());
    let folder = File::open(parent.unwrap_or(Path::new(".")))?;
    let descriptor = format!("/proc/self/fd/{}", folder.as_raw_fd());
    Ok(LocalAddress {
        path: PathBuf::from(descriptor).join(name),
        _folder: folder,
    })
}

/// Passes each connection of the console's user to `serve` until `stop`, and returns as soon as it
/// is listening.
///
/// # Errors
/// Returns an error if the socket cannot be created, or if `user` is the id that stands for all
/// unmapped users.
pub fn serve_socket<Served>(
    section: &ConsoleSection,
    stop: CancellationToken,
    serve: impl Fn(UnixStream) -> Served + Send + Sync + 'static,
) -> io::Result<JoinHandle<()>>
where
    Served: Future<Output = ()> + Send + 'static,
{
    if section.user == Some(OVERFLOW_USER) {
        let reason = "user 65534 stands for every user that a service with PrivateUsers= cannot \
                      tell apart: remove PrivateUsers= from the unit, and give the number of the \
                      console's own user";
        return Err(io::Error::other(reason));
    }

    let listener = bind_socket(&section.socket)?;
    let own_user = || rustix::process::geteuid().as_raw();
    let user = section.user.unwrap_or_else(own_user);
    Ok(tokio::spawn(async move {
        let accept = |stream: UnixStream| {
            let served = is_peer_user(&stream, user).then(|| serve(stream));
            async move {
                if let Some(served) = served {
                    served.await;
                }
            }
        };
        accept_connections(listener, CONNECTIONS, &stop, accept).await;
    }))
}

/// Binds the socket under a temporary name and then renames it, so that it never appears without
/// the right mode.
fn bind_socket(socket: &Path) -> io::Result<UnixListener> {
    let address = address(socket)?;
    // Replace only a socket, because a mistyped path may be that of a key file.
    if fs::symlink_metadata(address.path()).is_ok_and(|file| !file.file_type().is_socket()) {
        return Err(io::Error::other(
            "there is a file with that name, and it is not a socket",
        ));
    }
    let temporary = address.path().with_added_extension("new");
    optional(fs::remove_file(&temporary))?;
    let listener = std::os::unix::net::UnixListener::bind(&temporary)?;
    fs::set_permissions(&temporary, Permissions::from_mode(MODE))?;
    fs::rename(&temporary, address.path())?;
    listener.set_nonblocking(true)?;
    UnixListener::from_std(listener)
}

impl Listener for UnixListener {
    type Stream = UnixStream;

    async fn next(&self) -> io::Result<UnixStream> {
        self.accept().await.map(|(stream, _)| stream)
    }
}

/// Returns whether the connected process runs as `user`.
fn is_peer_user(stream: &UnixStream, user: u32) -> bool {
    match stream.peer_cred() {
        Ok(peer) if peer.uid() == user => true,
        Ok(peer) => {
            let uid = peer.uid();
            tracing::warn!(
                uid,
                user,
                "refusing a process that does not run as the console's user"
            );
            false
        }
        Err(error) => {
            tracing::warn!(%error, "refusing a process whose user is unknown");
            false
        }
    }
}

/// Returns the person whom a call names, if it names exactly one.
pub fn person_from_headers(headers: &HeaderMap) -> Option<Name> {
    let mut values = headers.get_all(PERSON).iter();
    match (values.next(), values.next()) {
        (Some(value), None) => value.to_str().ok()?.parse().ok(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn another_file_is_not_replaced() {
        let folder = tempfile::tempdir().expect("a folder");
        let key = folder.path().join("identity.key");
        fs::write(&key, "secret").expect("written");
        assert!(bind_socket(&key).is_err());
        assert_eq!(fs::read(&key).expect("there"), b"secret");
    }
}
