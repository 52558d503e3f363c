//! Tests features that only other logs' checkpoints and policies use: extension lines, and
//! signatures and keys of unsupported kinds.

use std::assert_matches;

use bailiwick_tlog::policy::PolicyFault;
use bailiwick_tlog::{
    Checkpoint, CheckpointError, LogPolicy, MAX_EXTENSION_BYTES, NotTrusted, NoteError,
    NoteSignature, NoteVerifier, SignedCheckpoint, Submission, WitnessState, cosign, cosign_note,
    verify_cosignature,
};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use ed25519_dalek::Signer as _;

use crate::support::{MapLog, ORIGIN, key, leaves};

const WITNESS: &str = "witness.example/w1";

fn log_key() -> NoteVerifier {
    NoteVerifier::ed25519(ORIGIN, key(1).verifying_key()).unwrap()
}

fn witness_key() -> NoteVerifier {
    NoteVerifier::cosigner(WITNESS, key(7).verifying_key()).unwrap()
}

/// Builds a vkey of an unsupported kind. Its key id is arbitrary, because it is never checked.
fn other_key(name: &str, kind: u8, seed: u8) -> String {
    let key = [&[kind][..], &[seed; 1_312]].concat();
    format!("{name}+0badcafe+{}", BASE64_STANDARD.encode(key))
}

fn checkpoint() -> Checkpoint {
    MapLog::from_leaves(&leaves(5)).checkpoint(5)
}

/// Returns a note with these extension lines, signed by the log, with an additional ML-DSA-44
/// signature line.
fn note_with_extension(extension: &str) -> String {
    let text = checkpoint().body().unwrap() + extension;
    let signature = key(1).sign(text.as_bytes()).to_bytes().to_vec();
    let signature = NoteSignature::new(ORIGIN, log_key().key_id(), signature).unwrap();
    let ml_dsa = NoteSignature::new(ORIGIN, 0x0bad_cafe, vec![6; 8 + 2_420]).unwrap();
    format!("{text}\n{ml_dsa}\n{signature}\n")
}

#[test]
fn extension_lines_are_signed_and_passed_over() {
    let text = note_with_extension("a line\nanother one\n");
    let mut note = SignedCheckpoint::parse(&text).unwrap();
    assert_eq!(note.checkpoint(), &checkpoint());
    assert_eq!(note.to_text(), text);

    note.verify_by(&log_key()).unwrap();

    // A cosignature must cover the extension lines, and removing one invalidates the log's
    // signature.
    let without = cosign(WITNESS, &key(7), &checkpoint(), 9).unwrap();
    let mut wrong = note.clone();
    wrong.add_signature(without).unwrap();
    verify_cosignature(&witness_key(), &wrong).unwrap_err();

    let line = cosign_note(WITNESS, &key(7), &note, 9).unwrap();
    note.add_signature(line).unwrap();
    assert_eq!(verify_cosignature(&witness_key(), &note), Ok(9));

    let cut = SignedCheckpoint::parse(&note.to_text().replace("another one\n", "")).unwrap();
    cut.verify_by(&log_key()).unwrap_err();

    // An independent implementation parses the note the same way.
    let theirs = signed_note::Note::from_bytes(text.as_bytes()).unwrap();
    assert_eq!(theirs.text(), note.body().as_bytes());

    let theirs = tlog_tiles::Checkpoint::from_bytes(theirs.text()).unwrap();
    assert_eq!((theirs.size(), theirs.hash().0), (5, checkpoint().root));

    let malformed = Err(NoteError::Checkpoint(CheckpointError::Extension));
    let long = "x".repeat(MAX_EXTENSION_BYTES - 1) + "\n";
    SignedCheckpoint::parse(&note_with_extension(&long)).unwrap();

    for extension in [format!("x{long}"), "a\tb\n".to_owned()] {
        assert_eq!(
            SignedCheckpoint::parse(&note_with_extension(&extension)),
            malformed
        );
    }
}

/// C2SP `signed-note` says "Verifiers MUST ignore signatures from unknown keys", even if such a key
/// signed twice. A witness may also cosign again later, and then both of its lines are valid.
#[test]
fn several_lines_of_one_key_are_read() {
    let other = |byte| NoteSignature::new(ORIGIN, 0x0bad_cafe, vec![byte; 8 + 2_420]).unwrap();
    let again = |time| cosign(WITNESS, &key(7), &checkpoint(), time).unwrap();
    let text = note_with_extension("") + &format!("{}\n{}\n{}\n", other(7), again(9), again(12));
    let note = SignedCheckpoint::parse(&text).unwrap();
    assert_eq!((note.signatures().len(), note.to_text()), (5, text.clone()));
    note.verify_by(&log_key()).unwrap();
    assert_eq!(verify_cosignature(&witness_key(), &note), Ok(9));
    // The note that a witness keeps has only one line per key.
    let bare = note.signed_by(&[log_key(), witness_key()]).unwrap();
    assert_eq!(bare.signatures().len(), 2);
    // An independent implementation accepts the note too.
    signed_note::Note::from_bytes(text.as_bytes()).unwrap();
}

#[test]
fn a_submission_with_foreign_lines_is_cosigned() {
    let text = format!("old 0\n\n{}", note_with_extension("a line\n"));
    let submission = Submission::parse(&text).unwrap();
    let state = WitnessState::unseen(ORIGIN)
        .add(&[log_key()], &submission)
        .unwrap();
    assert_eq!(state.size, 5);
}

/// A witness with an unsupported kind of key never counts, and a policy that depends on such a
/// witness fails to parse.
#[test]
fn unsupported_keys_of_a_policy_are_passed_over() {
    let ours = format!("log {}\nwitness a {}\n", log_key(), witness_key());
    let theirs = format!(
        "log {}\nwitness b {}\nwitness c {}\n",
        other_key(ORIGIN, 6, 1),
        other_key("w2.example", 6, 2),
        other_key("w3.example", 0xff, 3)
    );
    let parse = |quorum: &str| LogPolicy::parse(&format!("{ours}{theirs}{quorum}"));
    let policy = parse("group any-one any a b c\nquorum any-one\n").unwrap();
    assert_eq!(policy.unsupported(), ["b", "c"]);
    assert_eq!((policy.logs().len(), policy.witnesses().len()), (1, 1));

    let mut note = SignedCheckpoint::parse(&note_with_extension("")).unwrap();
    assert_matches!(policy.verify(&note, 10), Err(NotTrusted::TooFew { .. }));

    note.add_signature(cosign(WITNESS, &key(7), &checkpoint(), 9).unwrap())
        .unwrap();
    assert_eq!(policy.verify(&note, 10), Ok(Some(9)));
    assert!(policy.missing(&note, 10).is_empty());

    for quorum in ["quorum b\n", "group g 2 a b c\nquorum g\n"] {
        let refused = parse(quorum).unwrap_err().reason;
        assert_eq!(refused, PolicyFault::Unsupported("the quorum"), "{quorum}");
    }

    let refused = LogPolicy::parse(&format!("{theirs}quorum none\n")).unwrap_err();
    assert_eq!(refused.reason, PolicyFault::Unsupported("the log"));
    let twice = format!("{ours}{theirs}witness d {}\n", other_key("x", 6, 2));
    let refused = LogPolicy::parse(&twice).unwrap_err();
    assert_eq!(
        (refused.line, refused.reason),
        (6, PolicyFault::DuplicateKey)
    );
}

/// A log may sign with a cosigner key, and that key may also count as a witness. Listing the same
/// public key again under another type is a duplicate.
#[test]
fn a_log_may_sign_with_a_cosigners_key() {
    let log = NoteVerifier::cosigner(ORIGIN, key(3).verifying_key()).unwrap();
    let parse =
        |more: &str| LogPolicy::parse(&format!("log {log}\nwitness own {log}\n{more}quorum own\n"));
    let line = cosign(ORIGIN, &key(3), &checkpoint(), 9).unwrap();
    let note = SignedCheckpoint::new(checkpoint(), line).unwrap();
    assert_eq!(parse("").unwrap().verify(&note, 10), Ok(Some(9)));
    let plain = NoteVerifier::ed25519(ORIGIN, key(3).verifying_key()).unwrap();
    let refused = parse(&format!("log {plain}\n")).unwrap_err();
    assert_eq!(
        (refused.line, refused.reason),
        (3, PolicyFault::DuplicateKey)
    );
}

/// An invalid signature is reported separately from a missing one, even if the policy is otherwise
/// satisfied.
#[test]
fn false_signatures_are_named() {
    let policy = format!(
        "log {}\nwitness a {}\nquorum none\n",
        log_key(),
        witness_key()
    );
    let policy = LogPolicy::parse(&policy).unwrap();
    let mut note = SignedCheckpoint::parse(&note_with_extension("")).unwrap();
    assert_eq!(policy.falsely_signed(&note).count(), 0);

    let other = MapLog::from_leaves(&leaves(4)).checkpoint(4);
    note.add_signature(cosign(WITNESS, &key(7), &other, 9).unwrap())
        .unwrap();

    let names: Vec<&str> = policy
        .falsely_signed(&note)
        .map(NoteVerifier::name)
        .collect();
    assert_eq!(names, [WITNESS]);
    assert_eq!(policy.verify(&note, 10), Ok(None));
}
