//! HTTP on a Unix socket, for the console that stands beside a service. The system says which user's process calls, and
//! the console which person it has signed in: nobody decides anything by that alone.
//!
//! ```text
//! [console]
//! socket = "/run/bailiwick-approver/console.sock"    of mode 0660: its folder's group may connect
//! user = 991                                         the console's system user, by number
//! ```
//! Paths of sockets have at most 108 bytes, and folders may lie deep: both sides go through the folder's descriptor.
//!
//! A service in a user namespace of its own (systemd's `PrivateUsers=yes`) cannot tell other users apart, and answers none.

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
use super::body::discard;
use super::problem::refuse;
use super::server::{aged, serve_router};
use crate::files::optional;

/// Connections at once; a console needs one for each page that it is making.
const CONNECTIONS: usize = 32;
/// Names the person whom the console has signed in.
const PERSON: &str = "bailiwick-person";
/// Its owner and its group may connect.
const MODE: u32 = 0o660;
/// What the system calls every user that has no number in the service's namespace.
const OVERFLOW_USER: u32 = 65_534;

/// `[console]`: where a service answers the console beside it.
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

/// Whom handlers see as their caller, but for the person's id.
#[derive(Clone, Debug)]
pub struct LocalCaller {
    /// The role.
    pub role: PeerRole,
    /// The trust domain of all certificates.
    pub trust_domain: Name,
}

/// Where a socket is reached, however long its path is. Keeps its folder open.
#[derive(Debug)]
pub struct LocalAddress {
    path: PathBuf,
    _folder: File,
}

impl LocalAddress {
    /// The path to bind or to connect to.
    pub fn path(&self) -> &Path {
        &self.path
    }
}

/// The address of a socket.
///
/// # Errors
/// When the path names no file, or its folder cannot be opened.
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

/// Answers the console on its socket until `stop`. Returns as soon as it listens. Handlers find who calls as an extension:
/// `Arc<Identity>`.
///
/// # Errors
/// When the socket cannot be made, or `user` could be anybody.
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
    let listener = listen(&section.socket)?;
    let own = || rustix::process::geteuid().as_raw();
    let user = section.user.unwrap_or_else(own);
    let router = router.layer(from_fn_with_state(caller, identified));
    Ok(tokio::spawn(async move {
        let serve = |stream: UnixStream| {
            let (router, stop) = (router.clone(), stop.clone());
            async move {
                if is_of(&stream, user) {
                    serve_router(stream, router, aged(stop)).await;
                }
            }
        };
        accept_connections(listener, CONNECTIONS, &stop, serve).await;
    }))
}

/// Listens under another name first: whoever finds the socket finds it with its mode.
fn listen(socket: &Path) -> io::Result<UnixListener> {
    let address = address(socket)?;
    // A name that was mistyped may be that of a key.
    if fs::symlink_metadata(address.path()).is_ok_and(|file| !file.file_type().is_socket()) {
        return Err(io::Error::other(
            "there is a file with that name, and it is not a socket",
        ));
    }
    let beside = address.path().with_added_extension("new");
    optional(fs::remove_file(&beside))?;
    let listener = std::os::unix::net::UnixListener::bind(&beside)?;
    fs::set_permissions(&beside, Permissions::from_mode(MODE))?;
    fs::rename(&beside, address.path())?;
    listener.set_nonblocking(true)?;
    UnixListener::from_std(listener)
}

impl Listener for UnixListener {
    type Stream = UnixStream;

    async fn next(&self) -> io::Result<UnixStream> {
        self.accept().await.map(|(stream, _)| stream)
    }
}

/// Whether a process of this user has connected.
fn is_of(stream: &UnixStream, user: u32) -> bool {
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

/// Hands on a call in the name of the person whom the console has signed in.
async fn identified(State(caller): State<LocalCaller>, mut call: Request, next: Next) -> Response {
    let Some(id) = person(call.headers()) else {
        discard(call.into_body()).await;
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

fn person(headers: &HeaderMap) -> Option<Name> {
    let mut named = headers.get_all(PERSON).iter();
    match (named.next(), named.next()) {
        (Some(one), None) => one.to_str().ok()?.parse().ok(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use axum::Extension;
    use axum::routing::get;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    /// A socket that answers with the name of the caller.
    fn serve(
        socket: &Path,
        user: Option<u32>,
        stop: &CancellationToken,
    ) -> io::Result<JoinHandle<()>> {
        let who = |Extension(caller): Extension<Arc<Identity>>| async move { caller.to_string() };
        let section = ConsoleSection {
            socket: socket.to_owned(),
            user,
        };
        let caller = LocalCaller {
            role: PeerRole::Reviewer,
            trust_domain: "bailiwick.example".parse().expect("a name"),
        };
        let router = Router::new().route("/who", get(who));
        serve_local(&section, caller, router, stop.clone())
    }

    /// All that is answered; nothing when the connection is closed before.
    async fn ask(socket: &Path, headers: &str) -> String {
        let address = address(socket).expect("a folder");
        let mut stream = UnixStream::connect(address.path()).await.expect("connects");
        let call =
            format!("GET /who HTTP/1.1\r\nhost: console\r\nconnection: close\r\n{headers}\r\n");
        // A socket that closes at once may be gone by then.
        let _ = stream.write_all(call.as_bytes()).await;
        let mut answer = Vec::new();
        let _ = stream.read_to_end(&mut answer).await;
        String::from_utf8(answer).expect("text")
    }

    #[tokio::test]
    async fn only_the_consoles_user_is_answered() {
        let (stop, folder) = (
            CancellationToken::new(),
            tempfile::tempdir().expect("a folder"),
        );
        let _stopped = stop.clone().drop_guard();
        let [own, other] = ["own.sock", "other.sock"].map(|name| folder.path().join(name));
        let user = rustix::process::geteuid().as_raw();
        assert!(serve(&own, Some(OVERFLOW_USER), &stop).is_err());
        serve(&own, Some(user), &stop).expect("it listens");
        serve(&other, Some(user + 1), &stop).expect("it listens");
        let ada = "bailiwick-person: ada\r\n";
        let answer = ask(&own, ada).await;
        assert!(
            answer.ends_with("spiffe://bailiwick.example/reviewer/ada"),
            "{answer}"
        );
        assert_eq!(ask(&other, ada).await, "");
        let mode = fs::metadata(&own).expect("a socket").permissions().mode();
        assert_eq!(mode & 0o777, MODE);
    }

    #[tokio::test]
    async fn a_call_names_one_person() {
        let (stop, folder) = (
            CancellationToken::new(),
            tempfile::tempdir().expect("a folder"),
        );
        let _stopped = stop.clone().drop_guard();
        let socket = folder.path().join("console.sock");
        serve(&socket, None, &stop).expect("it listens");
        for headers in [
            "",
            "bailiwick-person: Ada!\r\n",
            "bailiwick-person: ada\r\nbailiwick-person: ben\r\n",
        ] {
            let answer = ask(&socket, headers).await;
            let is_refused = answer.starts_with("HTTP/1.1 400") && answer.contains(PERSON);
            assert!(is_refused, "{headers}: {answer}");
        }
    }

    /// The system takes 108 bytes. And whoever starts again finds the socket of before.
    #[tokio::test]
    async fn a_long_path_is_bound_again_and_again() {
        let (stop, folder) = (
            CancellationToken::new(),
            tempfile::tempdir().expect("a folder"),
        );
        let _stopped = stop.clone().drop_guard();
        let deep = folder.path().join("a".repeat(100)).join("b".repeat(100));
        fs::create_dir_all(&deep).expect("made");
        let socket = deep.join("console.sock");
        for _ in 0..2 {
            serve(&socket, None, &stop).expect("it listens");
            let answer = ask(&socket, "bailiwick-person: ada\r\n").await;
            assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
        }
    }

    #[tokio::test]
    async fn another_file_is_not_replaced() {
        let folder = tempfile::tempdir().expect("a folder");
        let key = folder.path().join("identity.key");
        fs::write(&key, "secret").expect("written");
        assert!(listen(&key).is_err());
        assert_eq!(fs::read(&key).expect("there"), b"secret");
    }
}
