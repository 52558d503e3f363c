//! Serves a router on the Unix socket of a console. `bailiwick_daemon::http::local` describes the
//! socket.

use std::io;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use bailiwick_daemon::http::local::{ConsoleSection, PERSON, person_from_headers, serve_socket};
use bailiwick_daemon::http::wait_for_max_age_or_stop;
use bailiwick_types::{Identity, Name, PeerRole};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::body::discard_body;
use super::problem::refuse;
use super::server::serve_router;

/// The identity that handlers see for a console's calls. The person's id is added from each call's
/// header.
#[derive(Clone, Debug)]
pub struct LocalCaller {
    /// The role that the console's users have.
    pub role: PeerRole,
    /// The trust domain of all certificates.
    pub trust_domain: Name,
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
    let router = router.layer(from_fn_with_state(caller, attach_caller_identity));
    let ends = stop.clone();
    serve_socket(section, stop, move |stream| {
        serve_router(
            stream,
            router.clone(),
            wait_for_max_age_or_stop(ends.clone()),
        )
    })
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

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;
    use std::path::Path;

    use axum::Extension;
    use axum::routing::get;
    use bailiwick_daemon::http::local::address;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::UnixStream;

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
        assert!(serve(&own_socket, Some(65_534), &stop).is_err());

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
        assert_eq!(mode & 0o777, 0o660);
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
}
