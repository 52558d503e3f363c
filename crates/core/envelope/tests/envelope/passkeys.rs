//! Tests which decisions signed with a passkey are valid, and that the encoding of decisions signed
//! with a key file is unchanged.
#![allow(clippy::unwrap_used, reason = "a failed unwrap is a failed test")]

#[path = "../passkeys/signer.rs"]
mod signer;

use std::path::{Path, PathBuf};

use bailiwick_envelope::approval::{
    Approval, ApprovalStatement, Decision, DecisionSignature, RosterReference,
};
use bailiwick_envelope::certificate::TrustedReviewer;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::passkey::{Assertion, AssertionError, Credential, PasskeyKey};
use bailiwick_envelope::people::{Caseworker, PanelMember};
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{Canonical, Encoder, IdentityKey, Signature, SigningKey};
use bailiwick_types::{CertificateId, Digest, RequestId, Role, SelectionId, Slot, Timestamp};
use serde_json::{Value, json};
use signer::{
    Answer, answer, decide, look_again, passkey, passkey_on, wrong_decisions, wrong_signatures,
};

fn vectors_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs/vectors")
}

fn committed_vectors() -> Value {
    let text = std::fs::read_to_string(vectors_folder().join("passkey.json")).unwrap();
    serde_json::from_str(&text).unwrap()
}

fn hex_bytes(value: &Value) -> Vec<u8> {
    hex::decode(value.as_str().unwrap()).unwrap()
}

fn statement() -> ApprovalStatement {
    ApprovalStatement {
        request: RequestId([1; 32]),
        selection: SelectionId([2; 32]),
        role: Role::Workflow,
        slot: Slot::new(2).unwrap(),
        rosters: vec![RosterReference {
            certificate: CertificateId([3; 32]),
            roster: 0,
        }],
        decision: Decision::Approve,
        checklist: Digest([4; 32]),
        decided_at: Timestamp(1_797_930_000_000_000),
    }
}

/// Checks the test vectors of Web Authentication Level 3. Those without user verification, and
/// those from frames, are refused.
#[test]
fn the_specifications_assertions_are_judged() {
    let committed = committed_vectors();
    for vector in committed["assertions"].as_array().unwrap() {
        let name = vector["name"].as_str().unwrap();
        let assertion = Assertion::from_bytes(&hex_bytes(&vector["assertion"])).unwrap();
        let credential = assertion.credential().clone();
        assert_eq!(
            credential.key().as_bytes(),
            hex_bytes(&vector["public_key"])
        );

        let read = Assertion::of_browser(
            credential,
            hex_bytes(&vector["authenticator_data"]),
            vector["client_data"].as_str().unwrap().into(),
            &hex_bytes(&vector["signature"]),
        )
        .unwrap();
        assert_eq!(read, assertion, "{name}");

        let expected = match name {
            "none-es256" | "packed-eddsa" => Err(AssertionError::NotVerified),
            "none-es256-crossOrigin" | "none-es256-topOrigin" => Err(AssertionError::CrossOrigin),
            _ => Ok(()),
        };

        let challenge = Digest(hex_bytes(&vector["challenge"]).try_into().unwrap());
        assert_eq!(assertion.verify(&challenge), expected, "{name}");
        assert_eq!(vector["holds"], expected.is_ok(), "{name}");
    }
}

/// An independent script signed this decision by following docs/explanation/cryptography.md. It
/// must decode and verify here.
#[test]
fn the_committed_decision_verifies() {
    let committed = committed_vectors();
    let decision = &committed["decision"];
    let approval = Approval::from_bytes(&hex_bytes(&decision["approval"])).unwrap();
    assert_eq!(approval.statement, statement());
    assert_eq!(decision["reviewer"], approval.reviewer.to_string());
    let challenge = approval.statement.challenge().to_string();
    assert_eq!(decision["challenge"], challenge);
    approval.verify().unwrap();
    assert_eq!(approval.to_bytes(), hex_bytes(&decision["approval"]));
}

#[test]
fn every_single_field_made_wrong_is_refused() {
    let statement = statement();
    decide(&statement).verify().unwrap();
    for (description, approval) in wrong_decisions(&statement) {
        assert_eq!(approval.reviewer, passkey().identity());
        assert!(approval.verify().is_err(), "{description}");
        assert_eq!(Approval::from_bytes(&approval.to_bytes()), Ok(approval));
    }
}

/// Changing any byte of a decision, in transit or on disk, makes it invalid.
#[test]
fn no_byte_of_a_decision_can_be_changed() {
    let bytes = decide(&statement()).to_bytes();
    for offset in 0..bytes.len() {
        let mut changed = bytes.clone();
        changed[offset] ^= 1;
        let counts = Approval::from_bytes(&changed).is_ok_and(|approval| approval.verify().is_ok());
        assert!(!counts, "byte {offset} of {}", bytes.len());
    }
}

/// Returns an unsigned decision of the rights panel.
fn unsigned_panel_decision() -> PanelDecision {
    PanelDecision {
        request: RequestId([1; 32]),
        selection: SelectionId([2; 32]),
        seat: Slot::new(3).unwrap(),
        decision: Decision::Approve,
        checklist: Digest([4; 32]),
        at: Timestamp(5),
        key: IdentityKey([0; 32]),
        signature: DecisionSignature::MISSING,
    }
}

/// Returns an unsigned statement.
fn unsigned_statement(stated: Stated) -> CaseStatement {
    let by = "mila".parse().unwrap();
    CaseStatement::unsigned(RequestId([1; 32]), stated, by, Timestamp(5))
}

/// Panel decisions and statements get the same checks as approvals, and a signature of one kind is
/// not valid for the other.
#[test]
fn every_wrong_field_is_refused_of_panels_and_statements_too() {
    let log = "example.org/FR";
    let unsigned = unsigned_statement(Stated::Withdrawn);
    let undecided = unsigned_panel_decision();
    let signed = CaseStatement::by_passkey(unsigned.clone(), answer(unsigned.challenge()));
    let decided = PanelDecision::by_passkey(undecided.clone(), answer(undecided.challenge()));
    assert_eq!(
        (signed.verify_in(log), decided.verify_in(log)),
        (Ok(()), Ok(()))
    );
    assert_eq!(
        CaseStatement::from_bytes(&signed.to_bytes()),
        Ok(signed.clone())
    );
    assert_eq!(
        PanelDecision::from_bytes(&decided.to_bytes()),
        Ok(decided.clone())
    );

    let signatures = wrong_signatures(undecided.challenge())
        .into_iter()
        .chain([("a statement's", signed.signature.clone())]);
    for (description, signature) in signatures {
        let wrong = PanelDecision {
            signature,
            ..decided.clone()
        };
        assert!(wrong.verify_in(log).is_err(), "{description}");
    }

    let signatures = wrong_signatures(unsigned.challenge())
        .into_iter()
        .chain([("a decision's", decided.signature.clone())]);
    for (description, signature) in signatures {
        let wrong = CaseStatement {
            signature,
            ..signed.clone()
        };
        assert!(wrong.verify_in(log).is_err(), "{description}");
    }

    let mut other = decided;
    other.seat = Slot::new(2).unwrap();
    assert!(other.verify_in(log).is_err());

    let mut other = signed;
    other.what = Stated::EnforcingCleared;
    assert!(other.verify_in(log).is_err());
}

/// An ECDSA signature can be rewritten into a second valid form, so a statement with a different
/// signature is still a repetition.
#[test]
fn a_statement_is_the_same_whatever_its_signature() {
    let unsigned = unsigned_statement(Stated::Notified);
    let sign = || CaseStatement::by_passkey(unsigned.clone(), answer(unsigned.challenge()));
    let first = sign();
    let second = sign();
    assert_ne!(first, second, "each signature is another one");
    assert!(second.repeats(&first));
    let mut later = unsigned.clone();
    later.at = Timestamp(6);
    let later = CaseStatement::by_passkey(later.clone(), answer(later.challenge()));
    assert!(!later.repeats(&first));
}

/// An assertion stays valid with the optional flags, extensions and fields that real authenticators
/// add.
#[test]
fn every_honest_authenticator_counts() {
    let honest = Answer::to(&statement());
    let synced = Answer {
        flags: 0x1d,
        ..honest
    };

    let extended = Answer {
        flags: 0x85,
        extensions: &[0xa1, 0x61, 0x61, 0x01],
        ..honest
    };

    let further = Answer {
        further: r#","more":{"later":[1]}"#,
        ..honest
    };
    for answer in [honest, synced, extended, further] {
        let assertion = answer.sign(passkey());
        assert_eq!(assertion.verify(&honest.challenge), Ok(()));
    }
}

/// A second look applies only to the decision that it names, and its action cannot be changed.
#[test]
fn a_second_look_is_about_one_decision() {
    let log = "example.org/FR";
    let key = SigningKey::from_bytes(&[7; 32]);
    let approval = decide(&statement());
    let mut other = statement();
    other.checklist.0[0] ^= 1;

    let by_file = SecondLookStatement::about(&approval, LookAction::Confirm, Timestamp(5));
    for look in [
        look_again(&approval, LookAction::TakeBack),
        SecondLook::sign(by_file, &key),
    ] {
        assert_eq!(look.verify_in(log), Ok(()));
        assert!(look.is_about(&approval) && look.is_allowed_for(&approval));
        assert!(!look.is_about(&decide(&other)));
        assert!(!look.is_about(&Approval::sign(statement(), &key)));
        assert_eq!(SecondLook::from_bytes(&look.to_bytes()), Ok(look.clone()));

        let mut changed = look;
        changed.statement.action = if changed.takes_back() {
            LookAction::Confirm
        } else {
            LookAction::TakeBack
        };
        assert!(changed.verify_in(log).is_err());
    }
}

/// A passkey's private key may also be stored in a file, so a confirmation by that same key proves
/// nothing.
#[test]
fn a_passkeys_own_key_confirms_nothing() {
    let [own_key, other] = [7, 8].map(|seed| SigningKey::from_bytes(&[seed; 32]));
    let key = PasskeyKey::EdDsa(IdentityKey::of(&own_key).0);
    let page = ("decide.example.org", "https://decide.example.org");
    let credential = Credential::new(page.0, page.1, key).unwrap();
    let assertion =
        Assertion::new(credential, vec![0; 37], Vec::new(), Signature([0; 64])).unwrap();
    let approval = Approval::by_passkey(statement(), assertion);
    let confirmed = SecondLookStatement::about(&approval, LookAction::Confirm, Timestamp(5));
    assert!(!SecondLook::sign(confirmed, &own_key).is_allowed_for(&approval));
    assert!(SecondLook::sign(confirmed, &other).is_allowed_for(&approval));
}

/// Logs, stores and clients of every release have decisions in this encoding, so it must not
/// change.
#[test]
fn a_key_files_decision_is_written_as_before() {
    let reviewer = IdentityKey([5; 32]);
    let signature = Signature([6; 64]);
    let mut before = Encoder::new();
    before
        .list(|e| statement().encode(e))
        .bytes(&reviewer.0)
        .bytes(&signature.0);
    let approval = Approval {
        statement: statement(),
        reviewer,
        signature: DecisionSignature::Key(signature),
    };
    assert_eq!(approval.to_bytes(), before.as_bytes());
    assert_eq!(Approval::from_bytes(before.as_bytes()), Ok(approval));
}

/// The encoding of panel decisions and statements that are signed with a key file must not change
/// either.
#[test]
fn key_file_panel_decisions_and_statements_keep_their_encoding() {
    let key = IdentityKey([5; 32]);
    let signature = Signature([6; 64]);
    let decided = PanelDecision {
        key,
        signature: DecisionSignature::Key(signature),
        ..unsigned_panel_decision()
    };

    let mut before = Encoder::new();
    before
        .bytes(&[1; 32])
        .bytes(&[2; 32])
        .u8(3)
        .u8(1)
        .u8(0)
        .digest(&Digest([4; 32]))
        .u64(5)
        .bytes(&key.0)
        .bytes(&signature.0);
    assert_eq!(decided.to_bytes(), before.as_bytes());
    assert_eq!(PanelDecision::from_bytes(before.as_bytes()), Ok(decided));

    let signed = CaseStatement {
        key,
        signature: DecisionSignature::Key(signature),
        ..unsigned_statement(Stated::Notified)
    };

    let mut before = Encoder::new();
    before
        .bytes(&[1; 32])
        .list(|e| Stated::Notified.encode(e))
        .text("mila")
        .u64(5)
        .bytes(&key.0)
        .bytes(&signature.0);
    assert_eq!(signed.to_bytes(), before.as_bytes());
    assert_eq!(CaseStatement::from_bytes(before.as_bytes()), Ok(signed));
}

/// An approver should not have to store assertions of a size that no browser produces.
#[test]
fn assertion_with_impossible_lengths_is_refused() {
    let assertion_with = |authenticator_data, client_data| {
        let data = vec![0; authenticator_data];
        let client_data = vec![b' '; client_data];
        Assertion::new(passkey(), data, client_data, Signature([0; 64])).map(drop)
    };
    for (authenticator_data, client_data) in [(37, 0), (256, 1024)] {
        assert_eq!(assertion_with(authenticator_data, client_data), Ok(()));
    }

    for (authenticator_data, client_data) in [(36, 0), (257, 0), (37, 1025)] {
        let refused = assertion_with(authenticator_data, client_data);
        assert_eq!(refused, Err(AssertionError::Length));
    }

    let mut long = Encoder::new();
    long.list(|e| passkey().encode(e))
        .bytes(&[0; 37])
        .bytes(&[b' '; 1025])
        .bytes(&[0; 64]);
    assert!(Assertion::from_bytes(long.as_bytes()).is_err());
}

/// Passkeys on `http` pages are for development. Their decisions count only in logs under the
/// reserved domain `.example`.
#[test]
fn a_development_passkey_decides_nothing_elsewhere() {
    let rp_id = "localhost";
    let origin = "http://localhost:7404";
    let answer = Answer {
        rp_id,
        origin,
        ..Answer::to(&statement())
    };
    let assertion = answer.sign(passkey_on(rp_id, origin));
    let local = Approval::by_passkey(statement(), assertion);
    assert!(local.verify_in("bailiwick.example/FR").is_ok());
    assert!(local.verify_in("example.org/FR").is_err());
    let other = decide(&statement());
    assert!(other.verify_in("example.org/FR").is_ok());
}

/// A reviewer's entry in a trust file has either a key or a passkey.
#[test]
fn a_reviewers_entry_has_a_key_or_a_passkey() {
    let read = |entry: Value| serde_json::from_value::<TrustedReviewer>(entry).ok();
    let key = IdentityKey([7; 32]);
    let parsed = read(json!({ "person": "ada", "key": key }));
    assert_eq!(parsed.map(|reviewer| reviewer.key), Some(key));

    let passkey = passkey();
    let parsed = read(json!({ "person": "ada", "passkey": passkey }));
    assert_eq!(
        parsed.map(|reviewer| reviewer.key),
        Some(passkey.identity())
    );

    let form = json!({
        "rp_id": "decide.example.org", "origin": "https://decide.example.org",
        "algorithm": "ES256", "public_key": hex::encode(passkey.key().as_bytes()),
    });
    let parsed: Credential = serde_json::from_value(form.clone()).unwrap();
    assert_eq!(parsed, passkey);

    for (field, value) in [
        ("rp_id", "example.com"),
        ("origin", "https://decide.example.org/"),
        ("algorithm", "EdDSA"),
        ("algorithm", "RS256"),
        ("public_key", "04"),
        ("counter", "1"),
    ] {
        let mut changed = form.clone();
        changed[field] = value.into();
        assert_eq!(read(json!({ "person": "ada", "passkey": changed })), None);
    }

    assert_eq!(read(json!({ "person": "ada" })), None);
    let both = json!({ "person": "ada", "key": key, "passkey": passkey });
    assert_eq!(read(both), None);

    // The same holds for panel members and caseworkers.
    let entry = json!({ "person": "iris", "seat": 3, "passkey": passkey });
    let iris: PanelMember = serde_json::from_value(entry).unwrap();
    assert_eq!((iris.key, iris.is_passkey), (passkey.identity(), true));

    let entry = json!({ "person": "jonas", "states": ["notified"], "key": key });
    let jonas: Caseworker = serde_json::from_value(entry).unwrap();
    assert_eq!((jonas.key, jonas.is_passkey), (key, false));
    assert!(jonas.may_state(&Stated::Notified) && !jonas.may_state(&Stated::Annulled));
}

/// Windows Hello makes RSA keys. The key passes through a browser, a trust file and the log.
#[test]
fn an_rsa_passkey_signs() {
    use aws_lc_rs::encoding::{AsDer, PublicKeyX509Der};
    use aws_lc_rs::rsa::{KeyPair, KeySize};
    use aws_lc_rs::signature::{KeyPair as _, RSA_PKCS1_SHA256};
    use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};

    let pair = KeyPair::generate(KeySize::Rsa2048).unwrap();
    let spki: PublicKeyX509Der<'_> = pair.public_key().as_der().unwrap();
    let spki: &[u8] = spki.as_ref();
    let key = PasskeyKey::from_spki(spki).unwrap();
    assert_eq!(key.to_spki(), spki);

    let mut other_exponent = spki.to_vec();
    *other_exponent.last_mut().unwrap() = 3;
    assert!(PasskeyKey::from_spki(&other_exponent).is_err());

    let credential = Credential::new("example.org", "https://example.org", key).unwrap();
    let written = serde_json::to_string(&credential).unwrap();
    assert_eq!(
        serde_json::from_str::<Credential>(&written).unwrap(),
        credential
    );

    let challenge = bailiwick_types::Digest([7; 32]);
    let client_data = format!(
        r#"{{"type":"webauthn.get","challenge":"{}","origin":"https://example.org"}}"#,
        BASE64_URL_SAFE_NO_PAD.encode(challenge.0)
    );

    let hash = |text: &str| bailiwick_envelope::sha256(text.as_bytes()).0;
    let data = [&hash("example.org")[..], &[5, 0, 0, 0, 1]].concat();
    let message = [&data[..], &hash(&client_data)].concat();
    let mut signature = [0; 256];
    let random = aws_lc_rs::rand::SystemRandom::new();
    pair.sign(&RSA_PKCS1_SHA256, &random, &message, &mut signature)
        .unwrap();

    let answer = |signature: &[u8]| {
        let client_data = client_data.clone().into_bytes();
        Assertion::of_browser(credential.clone(), data.clone(), client_data, signature)
    };
    let logged = Assertion::from_bytes(&answer(&signature).unwrap().to_bytes()).unwrap();
    assert_eq!(logged.verify(&challenge), Ok(()));
    assert!(logged.needs_version_15());
    assert_eq!(answer(&signature[..64]), Err(AssertionError::SignatureForm));

    signature[9] ^= 1;
    let changed = answer(&signature).unwrap().verify(&challenge);
    assert_eq!(changed, Err(AssertionError::Signature));
}
