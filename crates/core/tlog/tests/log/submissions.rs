//! Tests the `add-checkpoint` request: the text that a log sends to a witness, and each response
//! that the specification requires.

use std::assert_matches;

use bailiwick_tlog::{
    Hash, NotAdded, NoteVerifier, Submission, SubmissionError, WitnessState, sign_checkpoint,
};

use crate::support::{MapLog, ORIGIN, key, keys, leaves, submission};

#[test]
fn a_submission_is_read_as_it_was_written() {
    let log = MapLog::from_leaves(&leaves(30));
    let sent = submission(&log, 7, 30);
    let text = sent.to_text();
    assert!(text.starts_with("old 7\n"));
    assert_eq!(Submission::parse(&text), Ok(sent));

    let hash = format!("{}\n", "A".repeat(43) + "=");
    let many = text.replacen('\n', &format!("\n{}", hash.repeat(64)), 1);
    for (wrong, error) in [
        (
            text.replacen("old 7", "old 07", 1),
            SubmissionError::OldSize,
        ),
        (text.replacen("old 7", "new 7", 1), SubmissionError::OldSize),
        (
            text.replacen("old 7\n", "old 7\nxyz\n", 1),
            SubmissionError::Proof,
        ),
        (many, SubmissionError::Proof),
        ("old 7\n".to_owned(), SubmissionError::Proof),
    ] {
        assert_eq!(Submission::parse(&wrong), Err(error), "{wrong}");
    }

    assert_matches!(
        Submission::parse("old 0\n\nx"),
        Err(SubmissionError::Note(_))
    );
}

#[test]
fn each_refusal_has_the_status_of_the_specification() {
    let honest = MapLog::from_leaves(&leaves(40));
    let mut other: Vec<Hash> = leaves(40);
    other[3] = [9; 32];

    let other = MapLog::from_leaves(&other);
    let state = WitnessState::unseen(ORIGIN)
        .add(&keys(), &submission(&honest, 0, 20))
        .unwrap();
    assert_eq!((state.size, state.root), (20, honest.checkpoint(20).root));

    let refused = |sent: &Submission| {
        let error = state.add(&keys(), sent).unwrap_err();
        (error.status(), error)
    };
    let stranger = [NoteVerifier::ed25519(ORIGIN, key(2).verifying_key()).unwrap()];
    let unsigned = state
        .add(&stranger, &submission(&honest, 20, 30))
        .unwrap_err();
    assert_eq!((unsigned.status(), unsigned), (403, NotAdded::NotSigned));
    assert_eq!(
        refused(&submission(&honest, 25, 24)),
        (400, NotAdded::OldSize)
    );

    let conflict = (409, NotAdded::OtherSize { size: 20 });
    assert_eq!(refused(&submission(&honest, 0, 30)), conflict);
    assert_eq!(refused(&submission(&honest, 10, 15)), conflict);
    assert_eq!(
        refused(&submission(&other, 20, 20)),
        (422, NotAdded::Forked { size: 20 })
    );

    // An invalid signature from a known key invalidates the note, even if another key's signature
    // is valid.
    let mut spoilt = submission(&honest, 20, 30);
    let both = [keys(), stranger.to_vec()].concat();
    let line = sign_checkpoint(ORIGIN, &key(2), &honest.checkpoint(29)).unwrap();
    spoilt.checkpoint.add_signature(line).unwrap();
    assert!(state.add(&keys(), &spoilt).is_ok(), "a stranger's line");

    let error = state.add(&both, &spoilt).unwrap_err();
    assert_eq!((error.status(), error), (403, NotAdded::BadSignature));

    // A checkpoint of size 0 whose root is not the empty tree's is refused.
    let empty = submission(&honest, 0, 0).to_text();
    let before = empty.split("\n0\n").next().unwrap();
    let root = "A".repeat(43);
    let lines = empty.rsplit("\n\n").next().unwrap();
    let wrong = Submission::parse(&format!("{before}\n0\n{root}=\n\n{lines}")).unwrap_err();
    assert_eq!(wrong.status(), 422);

    let malformed = Submission::parse("old 07\n").unwrap_err();
    assert_eq!(malformed.status(), 400);
    let cut = submission(&honest, 20, 20).to_text();
    let cut = Submission::parse(&format!("{}\n", &cut[..cut.len() - 3])).unwrap_err();
    assert_eq!(cut.status(), 403);
    assert_eq!(refused(&submission(&other, 20, 30)), (422, NotAdded::Proof));

    // The same checkpoint is accepted again, so that it can get a fresh cosignature, and so is a
    // larger one.
    assert_eq!(
        state.add(&keys(), &submission(&honest, 20, 20)).as_ref(),
        Ok(&state)
    );
    assert_eq!(
        state
            .add(&keys(), &submission(&honest, 20, 40))
            .unwrap()
            .size,
        40
    );
}
