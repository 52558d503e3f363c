//! The test harness: a console with a simulated browser and passkey, in front of a mock approver or
//! a mock intake desk.

use std::sync::{Arc, Mutex};
use std::time::Instant;

use axum::Json;
use axum::body::Body;
use axum::http::{HeaderMap, Request, StatusCode};
use axum::routing::get;
use bailiwick_daemon::config::LogSection;
use bailiwick_daemon::http::local;
use bailiwick_envelope::passkey::{Assertion, Credential};
use bailiwick_envelope::{Canonical, Decoder};
use bailiwick_service::access::{AccessRole, ROLES_PATH, forbidden};
use bailiwick_types::{Digest, Name};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use http_body_util::BodyExt;
use tokio::net::UnixListener;
use tower::ServiceExt;

use crate::ceremony::SignedForm;
use crate::{Console, ConsoleConfig, EnrolledPasskey, EnrolledPerson, Serves, write_people};
use approver::Approver;
use desk::Desk;

mod approver;
pub(crate) mod desk;
mod inbox;
mod office;
#[path = "../../../core/envelope/tests/passkeys/signer.rs"]
mod signer;

pub(crate) use approver::{history, queue, request};
pub(crate) use signer::Answer;

/// The origin for which the tests' passkey signs.
pub(crate) const ORIGIN: &str = "https://decide.example.org";
/// The path of the case that the mock approver serves.
pub(crate) const CASE: &str =
    "/cases/DE/0101010101010101010101010101010101010101010101010101010101010101";

/// The written reason that the test user gives for an objection.
pub(crate) const OBJECTION: &str = "Иван is a journalist.";
/// The id of the test user's decision passkey.
pub(crate) const DECIDES: &str = "ZGVjaWRl";
/// The id of the test user's sign-in passkey.
pub(crate) const SIGNS_IN: &str = "c2lnbi1pbg";
/// The HTML that precedes the value of a form's ticket.
pub(crate) const TICKET: &str = r#"name="ticket" value"#;

/// Returns the credential of the tests' passkey for `origin`.
pub(crate) fn passkey(origin: &str) -> Credential {
    signer::passkey_on("decide.example.org", origin)
}

/// Returns the response that an honest browser and passkey would give to `challenge`.
pub(crate) fn answer(challenge: Digest) -> Answer {
    Answer {
        kind: "webauthn.get",
        challenge,
        origin: ORIGIN,
        further: r#","crossOrigin":false"#,
        rp_id: "decide.example.org",
        flags: 0x05,
        extensions: &[],
    }
}

/// Signs `answer`, and returns the form fields that the page's script would send.
pub(crate) fn signed(credential: &str, answer: Answer) -> SignedForm {
    let assertion: Assertion = answer.sign(passkey(ORIGIN));
    let bytes = assertion.to_bytes();
    let mut decoder = Decoder::new(&bytes);
    let mut part = || decoder.bytes("assertion").expect("a part").to_vec();
    let [_, data, client_data, signature] = [part(), part(), part(), part()];
    let text = |bytes: &[u8]| BASE64_URL_SAFE_NO_PAD.encode(bytes);
    SignedForm {
        credential: credential.to_owned(),
        authenticator_data: text(&data),
        client_data: text(&client_data),
        signature: text(&der(&signature)),
    }
}

/// Converts a fixed-length ECDSA signature to DER, the encoding that browsers use.
fn der(fixed: &[u8]) -> Vec<u8> {
    let number = |half: &[u8]| {
        let zeros = half.iter().take_while(|byte| **byte == 0).count();
        let half = &half[zeros.min(31)..];
        let sign: &[u8] = if half[0] >= 0x80 { &[0] } else { &[] };
        let length = (half.len() + sign.len()) as u8;
        [[0x02, length].as_slice(), sign, half].concat()
    };
    let numbers = [number(&fixed[..32]), number(&fixed[32..])].concat();
    [[0x30, numbers.len() as u8].as_slice(), &numbers].concat()
}

/// An HTTP response from the console.
pub(crate) struct Page {
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) text: String,
    pub(crate) bytes: Vec<u8>,
}

impl Page {
    /// Returns the field names of the questions that the page asks.
    pub(crate) fn questions(&self) -> Vec<String> {
        self.text
            .split("<input type=\"radio\"")
            .skip(1)
            .filter_map(|radio| radio.split_once(" name=\"")?.1.split_once('"'))
            .filter(|(_, rest)| rest.starts_with(" value=\"yes\""))
            .map(|(name, _)| name.to_owned())
            .collect()
    }

    /// Returns the value of the attribute that starts with `before`, such as a hidden field's or a
    /// `data-` attribute.
    pub(crate) fn value(&self, before: &str) -> String {
        self.text
            .split(&format!("{before}=\""))
            .nth(1)
            .unwrap_or_else(|| panic!("no {before} in {}", self.text))
            .split('"')
            .next()
            .unwrap_or_default()
            .to_owned()
    }

    /// Returns the target of a redirect.
    pub(crate) fn location(&self) -> &str {
        let location = self.headers.get("location").expect("a redirect");
        location.to_str().expect("text")
    }
}

/// A running console with one user, `ada`, and a mock approver.
pub(crate) struct World {
    pub(crate) console: Arc<Console>,
    pub(crate) approver: Arc<Approver>,
    pub(crate) office: Arc<office::Office>,
    /// The roles that the mock services report for every user. At first, they are all roles.
    roles: Arc<Mutex<Vec<AccessRole>>>,
    /// The user whom the mock recipient does not let have records.
    pub(crate) barred: Arc<Mutex<&'static str>>,
    folder: tempfile::TempDir,
}

impl World {
    pub(crate) fn new() -> Self {
        Self::serving(Serves::Approver, &Arc::default())
    }

    /// Creates a console for the mock `desk`, which also provides answers.
    pub(crate) fn at(desk: &Arc<Desk>) -> Self {
        Self::serving(Serves::Desk, desk)
    }

    fn serving(serves: Serves, desk: &Arc<Desk>) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        write_people(folder.path(), &[ada()]).expect("written");
        let socket = folder.path().join("approver.sock");
        let listener = UnixListener::bind(&socket).expect("a socket");
        let approver = Arc::new(Approver::new());
        let roles = Arc::new(Mutex::new(AccessRole::ALL.to_vec()));
        let reported = roles.clone();

        let barred = Arc::new(Mutex::new(""));
        let refused = barred.clone();
        let report = move |headers: HeaderMap| {
            let mut roles = reported.lock().expect("unpoisoned").clone();
            if headers[local::PERSON] == *refused.lock().expect("unpoisoned") {
                roles.retain(|role| *role != AccessRole::AnswerClerk);
            }

            let is_known = !roles.is_empty();
            std::future::ready(
                is_known
                    .then_some(Json(roles))
                    .ok_or_else(|| forbidden("not listed")),
            )
        };

        let office: Arc<office::Office> = Arc::default();
        let router = approver
            .router()
            .merge(desk.router())
            .merge(office.router())
            .route(ROLES_PATH, get(report));
        tokio::spawn(async move { axum::serve(listener, router).await });

        let config = ConsoleConfig {
            name: name("console-1"),
            serves,
            certificates: None,
            packages: (serves == Serves::Desk).then(|| socket.clone()),
            socket,
            data: folder.path().to_owned(),
            origin: ORIGIN.to_owned(),
            listen: "127.0.0.1:0".to_owned(),
            idle_minutes: 20,
            tls: None,
            log: LogSection::default(),
            base: String::new(),
        };

        Self {
            console: Console::open(config, None).expect("opens"),
            approver,
            office,
            roles,
            barred,
            folder,
        }
    }

    /// Changes the roles of every user. Without any, the service refuses the user.
    pub(crate) fn give_roles(&self, roles: &[AccessRole]) {
        *self.roles.lock().expect("unpoisoned") = roles.to_vec();
    }

    /// Returns the console's data folder.
    pub(crate) fn data(&self) -> &std::path::Path {
        self.folder.path()
    }

    /// Starts a session for the test user, and returns its cookie.
    pub(crate) fn cookie(&self) -> String {
        let passkey = passkey(ORIGIN).identity();
        let token = self
            .console
            .sessions
            .begin(name("ada"), passkey, Instant::now());
        format!("__Host-session={token}")
    }

    /// Sends a request to the console unchanged.
    pub(crate) async fn send(&self, request: Request<Body>) -> Page {
        let answered = self.console.router().oneshot(request).await;
        let (head, body) = answered.expect("an answer").into_parts();
        let body = body.collect().await.expect("a whole answer").to_bytes();
        Page {
            status: head.status,
            headers: head.headers,
            text: String::from_utf8_lossy(&body).into_owned(),
            bytes: body.to_vec(),
        }
    }

    /// Requests a page with `GET`.
    pub(crate) async fn get(&self, path: &str, cookie: &str) -> Page {
        let request = Request::get(path)
            .header("host", "decide.example.org")
            .header("cookie", cookie);
        self.send(request.body(Body::empty()).expect("a request"))
            .await
    }

    /// Submits a form with the headers that a browser sends from one of the console's pages.
    pub(crate) async fn post(&self, path: &str, fields: &[(&str, &str)], cookie: &str) -> Page {
        let request = Request::post(path)
            .header("host", "decide.example.org")
            .header("cookie", cookie)
            .header("sec-fetch-site", "same-origin")
            .header("content-type", "application/x-www-form-urlencoded");
        self.send(request.body(Body::from(form(fields))).expect("a request"))
            .await
    }

    /// Uploads files to `path`.
    pub(crate) async fn drop(&self, path: &str, files: &[&[u8]], cookie: &str) -> Page {
        self.upload(path, &[], files, cookie).await
    }

    /// Submits a multipart form with fields and files.
    pub(crate) async fn upload(
        &self,
        path: &str,
        fields: &[(&str, &str)],
        files: &[&[u8]],
        cookie: &str,
    ) -> Page {
        let fields = fields
            .iter()
            .map(|(name, value)| (format!("name=\"{name}\""), value.as_bytes()));
        let files = files
            .iter()
            .map(|file| (r#"name="files"; filename="a""#.to_owned(), *file));

        let mut body = Vec::new();
        for (name, bytes) in fields.chain(files) {
            let head = format!("--edge\r\ncontent-disposition: form-data; {name}\r\n\r\n");
            body.extend_from_slice(head.as_bytes());
            body.extend_from_slice(bytes);
            body.extend_from_slice(b"\r\n");
        }

        body.extend_from_slice(b"--edge--\r\n");
        let request = Request::post(path)
            .header("host", "decide.example.org")
            .header("cookie", cookie)
            .header("sec-fetch-site", "same-origin")
            .header("content-type", "multipart/form-data; boundary=edge");
        self.send(request.body(Body::from(body)).expect("a request"))
            .await
    }

    /// Answers the first `answers` questions of a checklist with yes, and submits `decision`. `of`
    /// is the path of the case or request.
    pub(crate) async fn review(
        &self,
        of: &str,
        answers: usize,
        decision: [(&str, &str); 2],
        cookie: &str,
    ) -> Page {
        let names: Vec<String> = (1..=answers).map(|at| format!("q{at}")).collect();
        let fields: Vec<(&str, &str)> = names
            .iter()
            .map(|name| (name.as_str(), "yes"))
            .chain([("objection", OBJECTION)])
            .chain(decision)
            .collect();
        self.post(&format!("{of}/review"), &fields, cookie).await
    }

    /// Signs the statement that `page` presents, with the decision passkey.
    pub(crate) async fn sign_here(&self, of: &str, page: &Page, cookie: &str) -> Page {
        let form = signed(DECIDES, answer(challenge(page)));
        let path = format!("{of}/decide");
        self.sign(&path, &page.value(TICKET), &form, cookie).await
    }

    /// Submits a passkey's signature together with the form's ticket.
    pub(crate) async fn sign(
        &self,
        path: &str,
        ticket: &str,
        signed: &SignedForm,
        cookie: &str,
    ) -> Page {
        let fields = [
            ("ticket", ticket),
            ("credential", &signed.credential),
            ("authenticator_data", &signed.authenticator_data),
            ("client_data", &signed.client_data),
            ("signature", &signed.signature),
        ];
        self.post(path, &fields, cookie).await
    }
}

/// URL-encodes form fields.
fn form(fields: &[(&str, &str)]) -> String {
    let encoded =
        |text: &str| -> String { text.bytes().map(|byte| format!("%{byte:02x}")).collect() };
    let pairs = fields
        .iter()
        .map(|(name, value)| format!("{}={}", encoded(name), encoded(value)));
    pairs.collect::<Vec<_>>().join("&")
}

/// Extracts the passkey challenge from a page.
pub(crate) fn challenge(page: &Page) -> Digest {
    let decoded = BASE64_URL_SAFE_NO_PAD.decode(page.value("data-challenge"));
    let bytes = decoded.expect("base64url");
    Digest(bytes.try_into().expect("32 bytes"))
}

pub(crate) fn name(text: &str) -> Name {
    text.parse().expect("a name")
}

fn ada() -> EnrolledPerson {
    let enrolled = |id: &str| EnrolledPasskey {
        id: id.to_owned(),
        credential: passkey(ORIGIN),
    };
    EnrolledPerson {
        person: name("ada"),
        sign_in: vec![enrolled("c2lnbi1pbg")],
        decide: vec![enrolled(DECIDES)],
    }
}
