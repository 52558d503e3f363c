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
use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, StatusCode};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use bailiwick_types::{Identity, Name, PeerRole};
use serde::{Deserialize, Serialize};
use tokio::net::{UnixListener, UnixStream};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::admission::{Listener, accept_connections};
use super::body::discard_body;
use super::problem::refuse;
use super::server::{serve_router, wait_for_max_age_or_stop};
use crate::files::optional;

/// The maximum number of concurrent connections. A console needs one for each page that it is
/// rendering.
const CONNECTIONS: usize = 32;
/// The HTTP header that names the person whom the console has signed in.
const PERSON: &str = "bailiwick-person";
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
    /// The number of the console's system user. No other user is answered, not even root. The default is the service's
    /// own user, which suits only development.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<u32>,
}

/// The identity that handlers see for a console's calls. The person's id is added from each call's
/// header.
#[derive(Clone, Debug)]
pub struct LocalCaller {
    /// The role that the console's users have.
    pub role: PeerRole,
    /// The trust domain of all certificates.
    pub trust_domain: Name,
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

/// Serves the console on its socket until `stop`, and returns as soon as it is listening. Handlers
/// get the caller as an `Arc<Identity>` extension.
///
/// # Errors
/// Returns an error if the socket cannot be created, or if `user` is the id that stands for all
/// unmapped users.
pub fn serve_local(
    section: &ConsoleSection,
    caller: LocalCaller,
    router: Router,
    stop: CancellationToken,
) -> io::Result<JoinHandle<()>> {
    if section.user == Some(OVERFLOW_USER) {
        let reason = "user 65534 stands for every user that a service with PrivateUsers= cannot \
                      tell apart: remove PrivateUsers= from the unit, and give the number of the \
                      console's own user";
        return Err(io::Error::other(reason));
    }
    let listener = bind_socket(&section.socket)?;
    let own_user = || rustix::process::geteuid().as_raw();
    let user = section.user.unwrap_or_else(own_user);
    let router = router.layer(from_fn_with_state(caller, attach_caller_identity));
    Ok(tokio::spawn(async move {
        let serve = |stream: UnixStream| {
            let router = router.clone();
            let stop = stop.clone();
            async move {
                if is_peer_user(&stream, user) {
                    serve_router(stream, router, wait_for_max_age_or_stop(stop)).await;
                }
            }
        };
        accept_connections(listener, CONNECTIONS, &stop, serve).await;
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

/// Adds the identity of the person whom the console has signed in to a request, and passes it on.
async fn attach_caller_identity(
    State(caller): State<LocalCaller>,
    mut call: Request,
    next: Next,
) -> Response {
    let Some(id) = person_from_headers(call.headers()) else {
        discard_body(call.into_body()).await;
        let reason = "name the person who signed in, exactly once";
        return refuse(StatusCode::BAD_REQUEST, PERSON, "malformed", reason);
    };
    call.extensions_mut().insert(Arc::new(Identity {
        trust_domain: caller.trust_domain,
        role: caller.role,
        region: None,
        id,
    }));
    next.run(call).await
}

fn person_from_headers(headers: &HeaderMap) -> Option<Name> {
    let mut values = headers.get_all(PERSON).iter();
    match (values.next(), values.next()) {
        (Some(value), None) => value.to_str().ok()?.parse().ok(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use axum::Extension;
    use axum::routing::get;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    /// Serves a socket that answers with the caller's identity.
    fn serve(
        socket: &Path,
        user: Option<u32>,
        stop: &CancellationToken,
    ) -> io::Result<JoinHandle<()>> {
        let echo_caller =
            |Extension(caller): Extension<Arc<Identity>>| async move { caller.to_string() };
        let section = ConsoleSection {
            socket: socket.to_owned(),
            user,
        };
        let caller = LocalCaller {
            role: PeerRole::Reviewer,
            trust_domain: "bailiwick.example".parse().expect("a name"),
        };
        let router = Router::new().route("/who", get(echo_caller));
        serve_local(&section, caller, router, stop.clone())
    }

    /// Makes a call, and returns the whole response. It is empty if the server closes the
    /// connection first.
    async fn send_request(socket: &Path, headers: &str) -> String {
        let address = address(socket).expect("a folder");
        let mut stream = UnixStream::connect(address.path()).await.expect("connects");
        let call =
            format!("GET /who HTTP/1.1\r\nhost: console\r\nconnection: close\r\n{headers}\r\n");
        // The write fails if the server has already closed the connection.
        let _ = stream.write_all(call.as_bytes()).await;
        let mut answer = Vec::new();
        let _ = stream.read_to_end(&mut answer).await;
        String::from_utf8(answer).expect("text")
    }

    #[tokio::test]
    async fn only_the_consoles_user_is_answered() {
        let stop = CancellationToken::new();
        let folder = tempfile::tempdir().expect("a folder");
        let _stopped = stop.clone().drop_guard();
        let [own_socket, other] = ["own.sock", "other.sock"].map(|name| folder.path().join(name));
        let user = rustix::process::geteuid().as_raw();
        assert!(serve(&own_socket, Some(OVERFLOW_USER), &stop).is_err());
        serve(&own_socket, Some(user), &stop).expect("it listens");
        serve(&other, Some(user + 1), &stop).expect("it listens");
        let ada = "bailiwick-person: ada\r\n";
        let answer = send_request(&own_socket, ada).await;
        assert!(
            answer.ends_with("spiffe://bailiwick.example/reviewer/ada"),
            "{answer}"
        );
        assert_eq!(send_request(&other, ada).await, "");
        let mode = fs::metadata(&own_socket)
            .expect("a socket")
            .permissions()
            .mode();
        assert_eq!(mode & 0o777, MODE);
    }

    #[tokio::test]
    async fn a_call_names_one_person() {
        let stop = CancellationToken::new();
        let folder = tempfile::tempdir().expect("a folder");
        let _stopped = stop.clone().drop_guard();
        let socket = folder.path().join("console.sock");
        serve(&socket, None, &stop).expect("it listens");
        for headers in [
            "",
            "bailiwick-person: Ada!\r\n",
            "bailiwick-person: ada\r\nbailiwick-person: ben\r\n",
        ] {
            let answer = send_request(&socket, headers).await;
            let is_refused = answer.starts_with("HTTP/1.1 400") && answer.contains(PERSON);
            assert!(is_refused, "{headers}: {answer}");
        }
    }

    /// A socket's path is limited to 108 bytes, and a restarted service finds its old socket still
    /// in place.
    #[tokio::test]
    async fn a_long_path_is_bound_again_and_again() {
        let stop = CancellationToken::new();
        let folder = tempfile::tempdir().expect("a folder");
        let _stopped = stop.clone().drop_guard();
        let deep = folder.path().join("a".repeat(100)).join("b".repeat(100));
        fs::create_dir_all(&deep).expect("made");
        let socket = deep.join("console.sock");
        for _ in 0..2 {
            serve(&socket, None, &stop).expect("it listens");
            let answer = send_request(&socket, "bailiwick-person: ada\r\n").await;
            assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
        }
    }

    #[tokio::test]
    async fn another_file_is_not_replaced() {
        let folder = tempfile::tempdir().expect("a folder");
        let key = folder.path().join("identity.key");
        fs::write(&key, "secret").expect("written");
        assert!(bind_socket(&key).is_err());
        assert_eq!(fs::read(&key).expect("there"), b"secret");
    }
}
