//! Tests trust policies: one text for each kind of parse error, and which checkpoints a policy
//! accepts.

use std::assert_matches;

use bailiwick_tlog::policy::PolicyFault;
use bailiwick_tlog::{
    LogPolicy, NotTrusted, NoteVerifier, SignedCheckpoint, cosign, sign_checkpoint,
};

use crate::support::{MapLog, ORIGIN, key, leaves};

fn log_key(seed: u8) -> String {
    let key = key(seed).verifying_key();
    NoteVerifier::ed25519(ORIGIN, key).unwrap().to_vkey()
}

fn witness_key(name: &str, seed: u8) -> String {
    let key = key(seed).verifying_key();
    NoteVerifier::cosigner(name, key).unwrap().to_vkey()
}

/// Returns a policy that requires two of one organisation's three witnesses, and either of
/// another's two.
fn policy() -> String {
    let mut text = format!(
        "# whom I believe\n\nlog {} https://log.example/j1\n",
        log_key(1)
    );
    for (name, seed) in [("x1", 11), ("x2", 12), ("x3", 13), ("y1", 21), ("y2", 22)] {
        text += &format!("witness {name}\t{}\n", witness_key(name, seed));
    }
    text + "group X 2 x1 x2 x3\n  group Y any y1 y2\ngroup both all X Y\nquorum both\n"
}

fn cosigned_note(cosigned: &[(&str, u8, u64)]) -> SignedCheckpoint {
    let checkpoint = MapLog::from_leaves(&leaves(9)).checkpoint(9);
    let signature = sign_checkpoint(ORIGIN, &key(1), &checkpoint).unwrap();
    let mut note = SignedCheckpoint::new(checkpoint.clone(), signature).unwrap();
    for (name, seed, time) in cosigned {
        let signature = cosign(name, &key(*seed), &checkpoint, *time).unwrap();
        note.add_signature(signature).unwrap();
    }
    note
}

/// The returned time is the latest at or after which a full quorum cosigned. An old cosignature
/// lowers it only if the quorum needs that cosignature.
#[test]
fn a_quorum_of_groups_is_counted_with_its_time() {
    let policy = LogPolicy::parse(&policy()).unwrap();
    assert_eq!(policy.origin(), ORIGIN);
    assert_eq!(policy.logs()[0].name(), ORIGIN);

    let full = cosigned_note(&[
        ("x1", 11, 50),
        ("x2", 12, 70),
        ("x3", 13, 60),
        ("y1", 21, 65),
    ]);
    assert_eq!(policy.verify(&full, 100), Ok(Some(60)));
    assert_eq!(policy.missing(&full, 100), ["y2"]);

    let old = cosigned_note(&[("x1", 11, 50), ("x2", 12, 70), ("y1", 21, 10)]);
    assert_eq!(policy.verify(&old, 100), Ok(Some(10)));

    // The quorum is not met by one organisation alone, by a wrong key under a listed name, or by a
    // cosignature dated in the future.
    for short in [
        cosigned_note(&[("x1", 11, 50), ("x2", 12, 70), ("x3", 13, 60)]),
        cosigned_note(&[("x1", 11, 50), ("x2", 99, 70), ("y1", 21, 60)]),
        cosigned_note(&[("x1", 11, 50), ("x2", 12, 1_000), ("y1", 21, 60)]),
    ] {
        assert_matches!(policy.verify(&short, 100), Err(NotTrusted::TooFew { .. }));
    }
}

/// If the reader's clock is behind, the error says that cosignatures are ahead of it, not that they
/// are missing.
#[test]
fn future_cosignatures_are_not_reported_as_missing() {
    let policy = LogPolicy::parse(&policy()).unwrap();
    let note = cosigned_note(&[("x1", 11, 50), ("x2", 12, 1_000), ("y1", 21, 60)]);
    let error = policy.verify(&note, 100).unwrap_err();
    let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    let missing = names(&["x3", "y2"]);
    let ahead = names(&["x2"]);
    assert_eq!(error, NotTrusted::TooFew { missing, ahead });
    assert!(error.to_string().ends_with("clock: x2"), "{error}");
}

#[test]
fn another_log_and_an_unsigned_one_are_not_believed() {
    let other = policy().replace(&log_key(1), &log_key(2));
    let other = LogPolicy::parse(&other).unwrap();
    assert_eq!(
        other.verify(&cosigned_note(&[]), 100),
        Err(NotTrusted::OtherKeys)
    );
    let cosigned = cosigned_note(&[("x1", 11, 50)]);
    assert_eq!(other.verify(&cosigned, 100), Err(NotTrusted::NotSigned));
    let checkpoint = bailiwick_tlog::Checkpoint::new("log.example/j2", 3, [1; 32]).unwrap();
    let signature = sign_checkpoint(ORIGIN, &key(1), &checkpoint).unwrap();
    let foreign = SignedCheckpoint::new(checkpoint, signature).unwrap();
    let refused = LogPolicy::parse(&policy()).unwrap().verify(&foreign, 100);
    assert_matches!(refused, Err(NotTrusted::OtherOrigin { .. }));
}

/// In a policy with several logs, the checkpoint's origin selects the log, and the other logs' keys
/// do not count.
#[test]
fn origin_selects_one_of_several_logs() {
    let elsewhere = |seed| {
        let key = key(seed).verifying_key();
        NoteVerifier::ed25519("log.example/j2", key).unwrap()
    };
    let log = format!("log {}\n", log_key(1));
    let several = LogPolicy::parse(&format!("log {}\n{}", elsewhere(3), policy())).unwrap();
    let cosigned = cosigned_note(&[("x1", 11, 50), ("x2", 12, 70), ("y1", 21, 60)]);
    assert_eq!(several.verify(&cosigned, 100), Ok(Some(50)));

    let single_log = several.of_log(ORIGIN);
    assert_eq!((single_log.logs().len(), single_log.origin()), (1, ORIGIN));
    assert_eq!(single_log.verify(&cosigned, 100), Ok(Some(50)));

    // A signature by the other log's key is refused, under either log's name.
    let checkpoint = MapLog::from_leaves(&leaves(9)).checkpoint(9);
    for name in [ORIGIN, "log.example/j2"] {
        let signature = sign_checkpoint(name, &key(3), &checkpoint).unwrap();
        let false_note = SignedCheckpoint::new(checkpoint.clone(), signature).unwrap();
        assert!(!several.is_signed(&false_note));
        assert!(several.verify(&false_note, 100).is_err());
    }

    // If the policy has no such log, the error lists the logs that it does have.
    let checkpoint = bailiwick_tlog::Checkpoint::new("log.example/j3", 3, [1; 32]).unwrap();
    let signature = sign_checkpoint("log.example/j3", &key(4), &checkpoint).unwrap();
    let unknown = SignedCheckpoint::new(checkpoint, signature).unwrap();
    let refused = several.of_log("log.example/j3").verify(&unknown, 100);
    assert_eq!(
        refused.unwrap_err().to_string(),
        "the checkpoint belongs to log \"log.example/j3\", but the policy is for \
         \"log.example/j1\", \"log.example/j2\""
    );

    // One key for two logs is a duplicate.
    let refused =
        LogPolicy::parse(&format!("{log}log {}\nquorum none\n", elsewhere(1))).unwrap_err();
    assert_eq!(refused.reason, PolicyFault::DuplicateKey);
}

#[test]
fn every_fault_names_its_line() {
    let good = policy();
    let fault = |text: &str| LogPolicy::parse(text).map(|_| ()).unwrap_err();
    let log = format!("log {}\n", log_key(1));
    let witness = format!("witness w {}\n", witness_key("w", 5));
    for (text, line, reason) in [
        (String::new(), 0, PolicyFault::Missing),
        ("quorum none\n".to_owned(), 0, PolicyFault::Missing),
        (log.clone(), 0, PolicyFault::Missing),
        (
            format!("{log}quorum none\nquorum none\n"),
            3,
            PolicyFault::Missing,
        ),
        (format!("{log}trust everybody\n"), 2, PolicyFault::Form),
        (format!("{log}group g 1\n"), 2, PolicyFault::Form),
        (format!("{log}\u{7}\n"), 2, PolicyFault::Character),
        (format!("{log}{log}"), 2, PolicyFault::DuplicateKey),
        (
            format!("{log}witness w {}\n", log_key(5)),
            2,
            PolicyFault::KeyType,
        ),
        (
            format!("{log}{witness}witness w {}\n", witness_key("v", 6)),
            3,
            PolicyFault::Name,
        ),
        (
            format!("{log}{witness}group none all w\n"),
            3,
            PolicyFault::Name,
        ),
        (
            format!("{log}{witness}group g 2 w\n"),
            3,
            PolicyFault::Needed,
        ),
        (
            format!("{log}{witness}group g 0 w\n"),
            3,
            PolicyFault::Needed,
        ),
        (
            format!("{log}{witness}group g all w w\n"),
            3,
            PolicyFault::Member("w".to_owned()),
        ),
        (
            format!("{log}quorum w\n{witness}"),
            2,
            PolicyFault::Member("w".to_owned()),
        ),
    ] {
        let actual = fault(&text);
        assert_eq!((actual.line, actual.reason), (line, reason), "{text}");
    }

    assert!(LogPolicy::parse(&good.replace("quorum both", "quorum none")).is_ok());
}
