//! A simulated browser and authenticator for tests. They sign decisions and statements as real ones
//! do, and can also produce each way in which a single field can be wrong. The tests of several
//! crates include this file.
#![allow(
    dead_code,
    unreachable_pub,
    clippy::unwrap_used,
    reason = "each crate's tests use their part; a failed unwrap is a failed test"
)]

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use bailiwick_envelope::approval::{Approval, ApprovalStatement, DecisionSignature};
use bailiwick_envelope::passkey::{Assertion, Credential, PasskeyKey};
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::{Canonical, Signature, sha256};
use bailiwick_types::Digest;
use bailiwick_types::digest::parse_hex;

/// The private key of `packed-es256` in docs/vectors/passkey.json. It is a published test key.
const PRIVATE: &str = "36ed7bea2357cefa8c4ec7e134f3312d2e6ca3058519d0bcb4c1424272010432";
const PUBLIC: &str = "041cf27f25da591208a4239c2e324f104f585525479a29edeedd830f48e77aeae5\
                      59e4b7da6c0106e206ce390c93ab98a15a5ec3887e57f0cc2bece803b920c423";

const SECOND_ORIGIN: &str = "https://decide.example.org:8443";

/// The flags of an authenticator that found the user present and verified them.
const VERIFIED: u8 = 0x05;

/// Returns the test passkey's credential for a relying party and origin.
pub fn passkey_on(rp_id: &str, origin: &str) -> Credential {
    let key = PasskeyKey::Es256(parse_hex(PUBLIC).unwrap());
    Credential::new(rp_id, origin, key).unwrap()
}

/// Returns the reviewer's passkey.
pub fn passkey() -> Credential {
    passkey_on("decide.example.org", "https://decide.example.org")
}

/// Signs a decision with the reviewer's passkey.
pub fn decide(statement: &ApprovalStatement) -> Approval {
    let assertion = Answer::to(statement).sign(passkey());
    Approval::by_passkey(statement.clone(), assertion)
}

/// Returns the credential of the same key for the same host on another port.
pub fn second_passkey() -> Credential {
    passkey_on("decide.example.org", SECOND_ORIGIN)
}

/// Signs a decision with `second_passkey`.
pub fn decide_by_second(statement: &ApprovalStatement) -> Approval {
    let answer = Answer {
        origin: SECOND_ORIGIN,
        ..Answer::to(statement)
    };
    Approval::by_passkey(statement.clone(), answer.sign(second_passkey()))
}

/// Signs a second look at a decision, with the same passkey.
pub fn look_again(decision: &Approval, action: LookAction) -> SecondLook {
    let statement = SecondLookStatement::about(decision, action, decision.statement.decided_at);
    SecondLook::by_passkey(statement, answer(statement.challenge()))
}

/// Returns the passkey's valid assertion for any challenge.
pub fn answer(challenge: Digest) -> Assertion {
    Answer::with(challenge).sign(passkey())
}

/// The fields that a browser and an authenticator put into an assertion.
#[derive(Clone, Copy)]
pub struct Answer {
    pub kind: &'static str,
    pub challenge: Digest,
    pub origin: &'static str,
    /// Further fields of `clientDataJSON`, each preceded by a comma.
    pub further: &'static str,
    pub rp_id: &'static str,
    pub flags: u8,
    pub extensions: &'static [u8],
}

impl Answer {
    /// Creates an honest answer to a decision's challenge.
    pub fn to(statement: &ApprovalStatement) -> Self {
        Self::with(statement.challenge())
    }

    /// Creates an honest answer to a challenge.
    pub fn with(challenge: Digest) -> Self {
        Self {
            kind: "webauthn.get",
            challenge,
            origin: "https://decide.example.org",
            further: r#","crossOrigin":false"#,
            rp_id: "decide.example.org",
            flags: VERIFIED,
            extensions: &[],
        }
    }

    /// Signs the answer, without checking that it is valid.
    pub fn sign(self, credential: Credential) -> Assertion {
        let kind = self.kind;
        let origin = self.origin;
        let further = self.further;
        let challenge = base64url(&self.challenge.0);
        let client_data = format!(
            r#"{{"type":"{kind}","challenge":"{challenge}","origin":"{origin}"{further}}}"#
        );

        let counter = [0, 0, 0, 9];
        let authenticator_data = [
            sha256(self.rp_id.as_bytes()).0.as_slice(),
            &[self.flags],
            &counter,
            self.extensions,
        ]
        .concat();

        let hashed = sha256(client_data.as_bytes());
        let message = [authenticator_data.as_slice(), &hashed.0].concat();
        let private = parse_hex::<32>(PRIVATE);
        let public = parse_hex::<65>(PUBLIC);
        let key = EcdsaKeyPair::from_private_key_and_public_key(
            &ECDSA_P256_SHA256_FIXED_SIGNING,
            &private.unwrap(),
            &public.unwrap(),
        )
        .unwrap();
        let signature = key.sign(&SystemRandom::new(), &message).unwrap();
        let signature = Signature(signature.as_ref().try_into().unwrap());
        let client_data = client_data.into_bytes();
        Assertion::new(credential, authenticator_data, client_data, signature).unwrap()
    }
}

/// A change that makes one field of an answer wrong.
type Change = fn(&mut Answer);

const CHANGES: [(&str, Change); 13] = [
    ("kind", |answer| answer.kind = "webauthn.create"),
    ("challenge", |answer| answer.challenge.0[0] ^= 1),
    ("origin", |answer| {
        answer.origin = "https://decide.example.org:8443"
    }),
    ("frame", |answer| answer.further = r#","crossOrigin":true"#),
    ("frame's page", |answer| {
        answer.further = r#","topOrigin":"https://decide.example.org""#;
    }),
    ("field twice", |answer| {
        answer.further = r#","type":"webauthn.get""#
    }),
    ("relying party", |answer| answer.rp_id = "example.org"),
    ("nobody present", |answer| answer.flags = 0x04),
    ("nobody verified", |answer| answer.flags = 0x01),
    ("new passkey", |answer| answer.flags |= 0x40),
    ("backup", |answer| answer.flags |= 0x10),
    ("missing extension", |answer| answer.flags |= 0x80),
    ("hidden extension", |answer| answer.extensions = &[0xa0]),
];

/// Returns variants of [`answer`] that each have one fault, with the fault's name.
pub fn wrong_signatures(challenge: Digest) -> Vec<(&'static str, DecisionSignature)> {
    let honest = Answer::with(challenge);
    let by_passkey = |assertion| DecisionSignature::Passkey(Box::new(assertion));
    let mut wrong: Vec<(&'static str, DecisionSignature)> = Vec::new();
    for (description, change) in CHANGES {
        let mut answer = honest;
        change(&mut answer);
        wrong.push((description, by_passkey(answer.sign(passkey()))));
    }

    // The same key signs on another page for which it is enrolled.
    let mut answer = honest;
    (answer.rp_id, answer.origin) = ("example.com", "https://example.com");

    let elsewhere = passkey_on(answer.rp_id, answer.origin);
    wrong.push(("page", by_passkey(answer.sign(elsewhere))));

    // The same signature is presented with a different passkey for the same page.
    let rp_id = "decide.example.org";
    let origin = "https://decide.example.org";
    let mut point: [u8; 65] = parse_hex(PUBLIC).unwrap();
    point[64] ^= 1;

    let number: [u8; 32] = point[1..33].try_into().unwrap();
    for (description, key) in [
        ("key", PasskeyKey::Es256(point)),
        ("algorithm", PasskeyKey::EdDsa(number)),
    ] {
        let other = Credential::new(rp_id, origin, key).unwrap();
        wrong.push((description, by_passkey(honest.sign(other))));
    }

    // The counter's value is not checked, but the signature covers it.
    let mut bytes = honest.sign(passkey()).to_bytes();
    let counted = [VERIFIED, 0, 0, 0, 9];
    let offset = bytes.windows(5).position(|five| five == counted).unwrap();
    bytes[offset + 4] ^= 1;
    wrong.push((
        "counter",
        by_passkey(Assertion::from_bytes(&bytes).unwrap()),
    ));

    let mut bytes = honest.sign(passkey()).to_bytes();
    let last = bytes.len() - 1;
    bytes[last] ^= 1;
    wrong.push((
        "signature",
        by_passkey(Assertion::from_bytes(&bytes).unwrap()),
    ));

    // The bare signature is presented as if a key file had made it.
    bytes[last] ^= 1;
    let signature = bytes[bytes.len() - 64..].try_into().unwrap();
    wrong.push(("form", DecisionSignature::Key(Signature(signature))));
    wrong
}

/// Returns decisions by [`passkey`] that each have one fault, with the fault's name.
pub fn wrong_decisions(statement: &ApprovalStatement) -> Vec<(&'static str, Approval)> {
    let mut other = decide(statement);
    other.statement.checklist.0[0] ^= 1;
    let to_approval = |(description, signature)| {
        let approval = Approval {
            signature,
            ..decide(statement)
        };
        (description, approval)
    };
    wrong_signatures(statement.challenge())
        .into_iter()
        .map(to_approval)
        .chain([("statement", other)])
        .collect()
}

fn base64url(bytes: &[u8]) -> String {
    const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    bytes
        .chunks(3)
        .flat_map(|chunk| {
            let mut three = [0; 4];
            three[1..=chunk.len()].copy_from_slice(chunk);
            let bits = u32::from_be_bytes(three);
            (0..=chunk.len())
                .map(move |index| char::from(DIGITS[(bits >> (18 - 6 * index)) as usize & 63]))
        })
        .collect()
}
