//! Tests that the witness's HTTP API gives each answer that C2SP `tlog-witness` requires, for
//! `add-checkpoint` and for the latest checkpoint.

use std::path::Path;

use axum::body::Body;
use axum::http::{HeaderMap, Request};
use bailiwick_tlog::{
    Checkpoint, Hash, MerkleTree, NoteSignature, leaf_hash, prove_consistency, root,
    verify_cosignature,
};
use ed25519_dalek::Signer as _;
use http_body_util::BodyExt as _;
use tower::ServiceExt as _;

use super::*;

const ORIGIN: &str = "log.example/j1";
const NAME: &str = "witness.example/w1";

fn key(number: u8) -> SigningKey {
    SigningKey::from_bytes(&[number; 32])
}

fn own_key() -> NoteVerifier {
    NoteVerifier::cosigner(NAME, key(7).verifying_key()).expect("a key")
}

fn log_key(number: u8) -> NoteVerifier {
    NoteVerifier::ed25519(ORIGIN, key(number).verifying_key()).expect("a key")
}

fn witness(data: &Path) -> Router {
    let log = WitnessedLog {
        origin: ORIGIN.to_owned(),
        keys: vec![log_key(1), log_key(2)],
    };
    let log = Log::open(data, &log, &own_key()).expect("opens");
    let logs = BTreeMap::from([(ORIGIN.to_owned(), log)]);
    let witness = Witness::new(own_key(), key(7), logs, &mut Registry::default()).expect("a name");
    router(Arc::new(witness))
}

/// Builds a tree of 40 leaves in which the leaf at index 5 has the content `fifth`, so that tests
/// can fork it.
fn tree(fifth: u8) -> MerkleTree {
    let leaf = |index: u8| leaf_hash(&[if index == 5 { fifth } else { index }]);
    (0..40).map(leaf).collect()
}

/// Builds a checkpoint with an extension line and a signature by each of `signers`. A signer marked
/// false signs a different text, so its signature is invalid.
fn note(tree: &MerkleTree, size: u64, signers: &[(u8, bool)]) -> String {
    let root: Hash = root(tree, size).expect("a root");
    let checkpoint = Checkpoint::new(ORIGIN, size, root).expect("valid");
    let text = checkpoint.body().expect("valid") + "an extension\n";
    let lines: String = signers
        .iter()
        .map(|(signer, is_true)| {
            let signed = if *is_true { text.as_str() } else { "another" };
            let signature = key(*signer).sign(signed.as_bytes()).to_bytes().to_vec();
            NoteSignature::new(ORIGIN, log_key(*signer).key_id(), signature)
                .expect("a line")
                .to_line()
                + "\n"
        })
        .collect();
    format!("{text}\n{lines}")
}

fn submission(tree: &MerkleTree, old: u64, note: &str) -> String {
    let size = SignedCheckpoint::parse(note)
        .expect("a note")
        .checkpoint()
        .size;
    let proof = prove_consistency(tree, old.min(size), size).expect("a proof");
    let submission = Submission {
        old_size: old,
        proof,
        checkpoint: SignedCheckpoint::parse(note).expect("a note"),
    };
    submission.to_text()
}

async fn ask(router: &Router, request: Request<Body>) -> (u16, HeaderMap, String) {
    let (head, body) = router
        .clone()
        .oneshot(request)
        .await
        .expect("an answer")
        .into_parts();
    let body = body.collect().await.expect("whole").to_bytes();
    let text = String::from_utf8(body.to_vec()).expect("text");
    (head.status.as_u16(), head.headers, text)
}

async fn add(router: &Router, body: String) -> (u16, HeaderMap, String) {
    let request = Request::post("/add-checkpoint")
        .body(Body::from(body))
        .expect("a request");
    ask(router, request).await
}

async fn last(router: &Router, origin: &str) -> (u16, String) {
    let path = format!("/{}/checkpoint", hash_of(origin));
    let request = Request::get(path).body(Body::empty()).expect("a request");
    let (status, _, text) = ask(router, request).await;
    (status, text)
}

#[tokio::test]
async fn each_answer_follows_the_specification() {
    let folder = tempfile::tempdir().expect("a folder");
    let witness = witness(folder.path());
    let honest = tree(5);
    let other = tree(99);
    let signed = |tree, size| note(tree, size, &[(1, true)]);
    assert_eq!(last(&witness, ORIGIN).await.0, 404, "nothing was cosigned");

    let first = signed(&honest, 20);
    let (status, _, line) = add(&witness, submission(&honest, 0, &first)).await;
    assert_eq!(status, 200, "{line}");

    let cosigned = SignedCheckpoint::parse(&format!("{first}{line}")).expect("a signature line");
    verify_cosignature(&own_key(), &cosigned).expect("over the extension line, too");

    let unknown = first.replace(ORIGIN, "log.example/j2");
    let stranger = note(&honest, 30, &[(9, true)]);
    let half = note(&honest, 30, &[(1, true), (2, false)]);
    for (body, expected) in [
        ("old 020\n\n".to_owned(), 400),
        (submission(&honest, 20, &unknown), 404),
        (submission(&honest, 20, &stranger), 403),
        (submission(&honest, 20, &half), 403),
        (submission(&honest, 20, &signed(&honest, 10)), 400),
        (submission(&other, 20, &signed(&other, 20)), 422),
        (submission(&other, 20, &signed(&other, 30)), 422),
    ] {
        let (status, _, text) = add(&witness, body).await;
        assert_eq!(status, expected, "{text}");
    }

    let (status, headers, size) = add(&witness, submission(&honest, 0, &first)).await;
    assert_eq!((status, size.as_str()), (409, "20\n"));
    assert_eq!(headers[CONTENT_TYPE], "text/x.tlog.size");

    let (status, _, _) = add(&witness, submission(&honest, 20, &signed(&honest, 40))).await;
    assert_eq!(status, 200);
}

/// Monitors get the latest cosigned checkpoint, even after a restart, with only the log's and the
/// witness's signatures.
#[tokio::test]
async fn the_last_checkpoint_is_shown_to_monitors() {
    let folder = tempfile::tempdir().expect("a folder");
    let tree = tree(5);
    let sent = note(&tree, 20, &[(9, true), (1, true)]);
    let (status, _, line) = add(&witness(folder.path()), submission(&tree, 0, &sent)).await;
    assert_eq!(status, 200);

    let again = witness(folder.path());
    let expected = note(&tree, 20, &[(1, true)]) + &line;
    assert_eq!(last(&again, ORIGIN).await, (200, expected));
    assert_eq!(last(&again, "log.example/j2").await.0, 404);

    // A file from an earlier release lacks the witness's cosignature. Its size still counts, but it
    // is not served to monitors.
    let path = folder.path().join(hash_of(ORIGIN));
    std::fs::write(path, &sent).expect("written");

    let old = witness(folder.path());
    assert_eq!(last(&old, ORIGIN).await.0, 404);
    let (status, _, size) = add(&old, submission(&tree, 0, &sent)).await;
    assert_eq!((status, size.as_str()), (409, "20\n"));
}

/// A log may sign with a key of an unsupported type in addition to its Ed25519 key.
#[test]
fn keys_of_unknown_kinds_are_passed_over() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("witness.toml");

    // An ML-DSA-44 key has type 6 and 1,312 bytes. Here all of those bytes are 6 too.
    let other = format!("{ORIGIN}+0badcafe+{}BgY=", "BgYG".repeat(437));
    let load = |keys: &[&str]| {
        let config = format!(
            "name = \"{NAME}\"\nkey = \"key\"\ndata = \"data\"\nlisten = \"127.0.0.1:1\"\n\
             health = \"127.0.0.1:2\"\n[[logs]]\norigin = \"{ORIGIN}\"\nkeys = {keys:?}\n"
        );
        std::fs::write(&path, config).expect("written");
        WitnessConfig::load(&path)
    };

    let config = load(&[&other, &log_key(1).to_vkey()]).expect("one key is enough");
    assert_eq!(config.logs[0].keys, [log_key(1)]);
    let refused = load(&[&other]).expect_err("no key is left").to_string();
    assert!(refused.contains("needs an Ed25519 key"), "{refused}");
    assert!(load(&["no key"]).is_err());
}

#[test]
fn a_key_name_with_a_slash_names_the_service() {
    let named = |key| service_name(key).map(|name| name.to_string()).ok();
    assert_eq!(named("witness.example").as_deref(), Some("witness.example"));
    assert_eq!(named(NAME).as_deref(), Some("witness.example-w1"));
    assert_eq!(named("//"), None);
}
