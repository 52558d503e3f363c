//! Tests an order that no officer signed, but whose original file carries the authority's
//! electronic seal.

use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::sha256;
use bailiwick_policy::Register;
use bailiwick_threshold::seal_file;
use bailiwick_types::{Digest, Role};

use super::super::world::{Case, seat};
use super::story::{Filing, Story, register};
use super::{FORGED, refusing_disposition};

/// Returns a form, its seal, and the SHA-256 of the seal's self-signed certificate. The seal was
/// made with `openssl cms -sign -binary -outform DER`.
pub(super) fn sealed_form() -> ([Vec<u8>; 2], Digest) {
    let files = [
        b"account-1, please".to_vec(),
        include_bytes!("seals/seal.der").to_vec(),
    ];
    (files, sha256(include_bytes!("seals/certificate.der")))
}

/// Enters an unsigned order with these attachments, and stores them as the vaults would.
fn enter_unsigned_order(story: &mut Story, files: &[Vec<u8>]) -> Case {
    let filing = story.filing(1);
    enter_with_files(story, filing, files)
}

pub(super) fn enter_with_files(story: &mut Story, mut filing: Filing, files: &[Vec<u8>]) -> Case {
    // The order must be older than its seal.
    let issued = "\"issued_at\": \"2026-11-24T08:00:00Z\"";
    filing.order = filing
        .order
        .replace(issued, "\"issued_at\": \"2020-01-01T00:00:00Z\"");
    filing.is_signed = false;
    filing.attachments = files.iter().map(|file| sha256(file)).collect();
    let case = story.submit_filing(filing);
    let world = &mut story.world;
    let document = world.documents[&case.request.documents].clone();
    let seal = |(number, file): (u8, &Vec<u8>)| {
        seal_file(&mut world.rng, &document, number, file).unwrap()
    };
    world.files = (0..).zip(files).map(seal).collect();
    case
}

/// A seal replaces an officer's signature only if the issuing state's policy allows it and the
/// approver's register lists the seal.
#[test]
fn a_seal_can_stand_for_an_officers_signature() {
    let (files, certificate) = sealed_form();
    let seals = format!("seals = [\"{certificate}\"]\ncallback_contact");
    let register_text = register().replacen("callback_contact", &seals, 1);
    let register = Register::parse(&register_text).unwrap();

    let mut story = Story::with_evidence("");
    story.world.register = register.clone();
    let case = enter_unsigned_order(&mut story, &files);
    assert_eq!(story.assess(&case), refusing_disposition(2, FORGED));

    // The order also counts as unsigned under another jurisdiction's policy, which leaves the
    // choice to the issuing state.
    let (_, known_case) = story
        .world
        .assemble_case(&case, seat(Role::Workflow, 1))
        .unwrap();
    assert_eq!(known_case.facts().unwrap().document, None);

    let mut story = Story::with_evidence("accepts_seals = true");
    let case = enter_unsigned_order(&mut story, &files);
    assert_eq!(
        story.assess(&case),
        refusing_disposition(2, FORGED),
        "anybody's seal"
    );

    story.world.register = register;
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    let files = std::mem::take(&mut story.world.files);
    assert_eq!(
        story.assess(&case),
        refusing_disposition(2, FORGED),
        "no file, no seal"
    );

    story.world.files = files;
    story.approve(&case);
    story.run_release_checks(&case).unwrap();
}

/// A verification without a result is reported as such, and not as a missing seal. Only a lasting
/// failure lets a call-back take the seal's place.
#[test]
fn a_failed_verification_is_not_taken_for_a_missing_seal() {
    use bailiwick_types::seal::SealFailure::{Crashed, Pending};

    for (accepts_calls, file, expected) in [
        (false, "crashes the verifier", Some(Crashed)),
        (false, "is being verified", Some(Pending)),
        (true, "crashes the verifier", None),
        (true, "is being verified", Some(Pending)),
    ] {
        let terms = format!("accepts_seals = true\naccepts_call_backs = {accepts_calls}");
        let mut story = Story::with_evidence(&terms);
        let case = enter_unsigned_order(&mut story, &[file.into()]);
        story.world.sync();
        let assembled = story.world.assemble_case(&case, seat(Role::Workflow, 1));
        let expected = expected.map(|failure| crate::CaseRefusal::Seal(failure).into());
        assert_eq!(assembled.err(), expected, "{file}");
    }
}
