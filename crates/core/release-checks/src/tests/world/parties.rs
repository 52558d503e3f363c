//! Creates the parties of the test fixture: the approvers with their keys, the trust file that
//! lists them, and their key certificate.

use std::fmt::Write as _;
use std::time::Duration;

use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Period, VerifiedCertificate,
};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SUITE, SigningKey};
use bailiwick_policy::Policy;
use bailiwick_types::{Digest, Role, Threshold};
use rand::rngs::StdRng;

use super::{MemberWorld, NOON, ORIGIN, POLICY, france, name, seat, signing_key};
use crate::keys::{DraftKeys, MemberKeys};
use crate::trust::JurisdictionTrust;

pub(super) fn members(count: u8) -> Vec<MemberWorld> {
    let mut members = Vec::new();
    for role in Role::ALL {
        for number in 1..=count {
            let seat = seat(role, number);
            let label = format!("{role}-{number}");
            let identity = signing_key(&label);
            members.push(MemberWorld {
                seat,
                keys: MemberKeys::new(name(&label), identity),
                reviewer: signing_key(&format!("{label}-reviewer")),
                person: name(&format!("person-{label}")),
            });
        }
    }
    members
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        write!(text, "{byte:02x}").unwrap();
        text
    })
}

/// Returns the text of the trust file.
pub(super) fn trust_text(
    members: &[MemberWorld],
    needed: u8,
    recipient: &EncapsulationKey,
    edge: &SigningKey,
) -> String {
    let policy = Policy::parse(POLICY).unwrap().digest();
    let mut text = format!(
        "[[jurisdictions]]\njurisdiction = \"FR\"\norigin = \"{ORIGIN}\"\n\
         budget = {{ records_per_request = 4000, records_per_day = 6000, orders = {{ \
         requests_per_authority_day = 3, requests_per_officer_day = 2, \
         subjects_per_authority_day = 3, subjects_per_officer_day = 3 }} }}\n\
         voters = [{{ name = \"vault-1\", key = \"{}\" }}, \
         {{ name = \"vault-2\", key = \"{}\" }}]\n\
         edges = [{{ name = \"edge-1\", key = \"{}\" }}]\n\
         policies = [{{ jurisdiction = \"FR\", path = \"fr.toml\", digest = \"{policy}\" }}]\n\
         recipients = [{{ name = \"desk\", key = \"{}\", certificate = \"{}\", \
         authorities = [\"tribunal-paris\", \"parquet-paris\"] }}]\n",
        IdentityKey::of(&signing_key("vault")),
        IdentityKey::of(&signing_key("vault-2")),
        IdentityKey::of(edge),
        hex(recipient.as_bytes()),
        Digest([6; 32]),
    );
    append_people(&mut text);

    for role in Role::ALL {
        write!(text, "[jurisdictions.roster.{role}]\nneeded = {needed}\n").unwrap();
        for member in members.iter().filter(|member| member.seat.role == role) {
            write!(
                text,
                "[[jurisdictions.roster.{role}.members]]\nslot = {}\nname = \"{}\"\n\
                 organisation = \"{role}-house\"\nidentity = \"{}\"\n\
                 reviewers = [{{ person = \"{}\", key = \"{}\" }}]\n",
                member.seat.slot,
                member.keys.name(),
                member.keys.identity(),
                member.person,
                IdentityKey::of(&member.reviewer),
            )
            .unwrap();
        }
    }

    text
}

/// Appends the rights panel and the caseworkers. `otto` and `clara` may make every statement, and
/// `vera` only `notified`.
fn append_people(text: &mut String) {
    let key = |person| IdentityKey::of(&signing_key(person));
    for (seat, person) in [(1, "rita"), (2, "rosa"), (3, "rolf")] {
        let key = key(person);
        write!(
            text,
            "[[jurisdictions.panel]]\nseat = {seat}\nperson = \"{person}\"\nkey = \"{key}\"\n"
        )
        .unwrap();
    }

    for (person, states) in [
        ("vera", &["notified"][..]),
        ("otto", Stated::KNOWN_WORDS),
        ("clara", Stated::KNOWN_WORDS),
    ] {
        let key = key(person);
        write!(
            text,
            "[[jurisdictions.caseworkers]]\nperson = \"{person}\"\nkey = \"{key}\"\nstates = {states:?}\n"
        )
        .unwrap();
    }
}

/// Makes a key certificate as approvers do: each offers keys, signs the assembled body, and adopts
/// its keys.
pub(super) fn certify(
    rng: &mut StdRng,
    members: &mut [MemberWorld],
    trust: &JurisdictionTrust,
) -> VerifiedCertificate {
    certify_as(rng, members, trust, |_| {})
}

/// Works like [`certify`], and lets `change` alter the body before it is signed.
pub(crate) fn certify_as(
    rng: &mut StdRng,
    members: &mut [MemberWorld],
    trust: &JurisdictionTrust,
    change: impl Fn(&mut CertificateBody),
) -> VerifiedCertificate {
    let draft = Digest([8; 32]);
    let drafts: Vec<DraftKeys> = members
        .iter()
        .map(|_| DraftKeys::generate(rng, 1))
        .collect();
    let mut body = offered_body(members, &drafts, trust, draft);
    change(&mut body);

    let signatures = members
        .iter()
        .zip(&drafts)
        .map(|(member, keys)| member.keys.sign_certificate(&body, trust, keys).unwrap())
        .collect();
    let certificate = KeyCertificate { body, signatures }
        .verify(trust.roster())
        .unwrap();

    for (member, keys) in members.iter_mut().zip(drafts) {
        member.keys.adopt(&certificate, trust, keys).unwrap();
    }

    certificate
}

pub(crate) fn offered_body(
    members: &[MemberWorld],
    drafts: &[DraftKeys],
    trust: &JurisdictionTrust,
    draft: Digest,
) -> CertificateBody {
    let offers: Vec<_> = members
        .iter()
        .zip(drafts)
        .map(|(member, keys)| member.keys.offer(draft, trust, keys).unwrap())
        .collect();

    let day = Duration::from_hours(24);
    let period = Period {
        not_before: NOON.minus(day),
        not_after: NOON.plus(day),
        erase_by: NOON.plus(30 * day),
    };

    let size = members.len() as u8 / 2;
    let committee = |role: Role| Committee {
        threshold: Threshold::new(trust.roster().committee(role).needed, size).unwrap(),
        members: offers
            .iter()
            .filter(|offer| offer.role == role)
            .map(|offer| offer.member.clone())
            .collect(),
    };

    CertificateBody {
        suite: SUITE,
        jurisdiction: france(),
        not_before: period.not_before,
        not_after: period.not_after,
        periods: vec![period],
        workflow: committee(Role::Workflow),
        legal_review: committee(Role::LegalReview),
    }
}
