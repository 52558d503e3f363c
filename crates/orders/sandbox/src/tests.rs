//! Tests real children. Each test starts this test program again, to run only that test as the
//! child.

use std::hint::black_box;
use std::process::Command;

use bailiwick_sandbox_client::parent::{self, Limits, UNFILTERED};
use bailiwick_sandbox_client::{DEADLINE, SEAL_ANSWER_BYTES};

use super::*;

const FORM: &[u8] = b"account-1, please";
const SEAL: &[u8] = include_bytes!("../../../core/release-checks/src/tests/case/seals/seal.der");
const CERTIFICATE: &[u8] =
    include_bytes!("../../../core/release-checks/src/tests/case/seals/certificate.der");

/// Has a child with one second of processor time answer `question` with `work`.
fn in_child(
    work: fn(&[u8]) -> Option<Vec<u8>>,
    question: &[u8],
    deadline: Duration,
) -> Result<Vec<u8>, SealFailure> {
    if std::env::args().any(|argument| argument == ARGUMENT.trim_start_matches('-')) {
        child::serve(1, work);
    }
    let thread = std::thread::current();
    let test = thread.name().expect("the test's name");
    let mut command = Command::new("/proc/self/exe");
    command.args(["--exact", test, "--skip", ARGUMENT.trim_start_matches('-')]);
    parent::ask(command, question, limits(deadline, true))
}

fn limits(deadline: Duration, needs_filter: bool) -> Limits {
    Limits {
        answer_bytes: SEAL_ANSWER_BYTES,
        deadline,
        needs_filter,
    }
}

#[test]
fn a_child_without_a_filter_gets_no_file_unless_that_is_allowed() {
    let ask_unfiltered = |needs_filter| {
        let mut echo = Command::new("/bin/sh");
        let ready = char::from(UNFILTERED);
        echo.arg("-c").arg(format!(
            "printf %s {ready} >&0; read -r question; printf %s \"$question\" >&0"
        ));
        parent::ask(echo, b"an order", limits(DEADLINE, needs_filter))
    };
    assert_eq!(ask_unfiltered(true), Err(SealFailure::Pending));
    assert_eq!(ask_unfiltered(false), Ok(b"an order".to_vec()));
}

#[test]
fn a_confined_child_verifies_seals_and_unpacks_files() {
    let signers = BTreeSet::from([bailiwick_envelope::sha256(CERTIFICATE)]);
    let at = Timestamp::from_seconds(1_798_000_000);
    for (form, is_sealed) in [(FORM, true), (&b"account-2, please"[..], false)] {
        let files = [form, SEAL];
        let question = codec::encode_file(&(FIND_SEAL, &files[..], &signers, at)).expect("short");
        let reply = in_child(answer, &question, DEADLINE).expect("an answer");
        assert_eq!(Some(reply), answer(&question));
        let seal = find_seal(&files, &signers, at, DEADLINE).expect("an answer");
        let trusted = TrustedCertificates::from_signers(signers.clone());
        assert_eq!(seal, find_signed(&files, &trusted, at));
        assert_eq!(seal.is_some(), is_sealed);
    }
    let wrapped: &[u8] = include_bytes!("../../../../tests/fuzz/seeds/cms/order.p7m");
    let document = in_child(answer, &[&[UNPACK][..], wrapped].concat(), DEADLINE);
    assert_eq!(document.ok(), bailiwick_signature::unpack(wrapped));
}

#[test]
fn a_confined_child_draws_a_fax() {
    let file = bailiwick_testkit::fax::white_pages(&[4, 4]);
    let question = [&[DRAW_FAX, 1][..], &file].concat();
    let reply = in_child(answer, &question, DEADLINE).expect("an answer");
    let fax: Fax = codec::decode_file(&reply).expect("a fax");
    assert!(fax.has_more && fax.pages[0].picture().is_some());
    assert_eq!(draw_fax(&file, 1), Some(fax));
}

#[test]
fn a_confined_child_opens_an_e_mail() {
    let file =
        b"From: a@example.org\nSubject: Order\nContent-Type: text/csv; name=a.csv\n\nj\xfcrgen";
    let question = [&[OPEN_MESSAGE][..], file].concat();
    let reply = in_child(answer, &question, DEADLINE).expect("an answer");
    assert_eq!(Some(reply), answer(&question));
    let (mail, files) = open_message(file).expect("an answer");
    assert_eq!(mail.expect("an e-mail").subject, "Order");
    assert_eq!(files[0].name, "a.csv");
    assert_eq!(files[0].contents, b"j\xfcrgen");
}

#[test]
fn a_child_has_no_environment_files_or_sockets() {
    let probe = |_: &[u8]| {
        let rights = [
            std::env::vars_os().next().is_some(),
            std::fs::File::open("/proc/self/exe").is_ok(),
            std::fs::metadata("/").is_ok(),
            std::os::unix::net::UnixStream::pair().is_ok(),
            rustix::io::write(std::io::stderr(), b"inherited").is_ok(),
        ];
        Some(rights.map(u8::from).to_vec())
    };
    assert_eq!(in_child(probe, b"", DEADLINE), Ok(vec![0; 5]));
}

#[test]
fn a_file_is_blamed_for_a_crash_or_a_stall_but_not_for_a_busy_machine() {
    let misbehave = |question: &[u8]| match question {
        b"panic" => panic!("a fault in a parser"),
        b"memory" => Some(black_box(vec![0; 2 * child::MEMORY_BYTES])[..1].to_vec()),
        b"long answer" => Some(vec![0; SEAL_ANSWER_BYTES + 1]),
        b"loop" => loop {
            black_box(question);
        },
        b"no processor" => loop {
            std::thread::park();
        },
        _ => Some(question.to_vec()),
    };

    for question in ["panic", "memory", "long answer"] {
        let ended = in_child(misbehave, question.as_bytes(), DEADLINE);
        assert_eq!(ended, Err(SealFailure::Crashed), "{question}");
    }

    let ended = in_child(misbehave, b"loop", DEADLINE);
    assert_eq!(ended, Err(SealFailure::TooSlow));
    let ended = in_child(misbehave, b"no processor", Duration::from_millis(500));
    assert_eq!(ended, Err(SealFailure::Pending));
    assert_eq!(in_child(misbehave, b"next", DEADLINE), Ok(b"next".to_vec()));
}
