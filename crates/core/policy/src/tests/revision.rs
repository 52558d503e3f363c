//! Tests which requests may replace an earlier one, and which field the error names otherwise.

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::Digest;

use super::world::{World, line, name};
use crate::revision::{RevisionError, check_correction, check_narrowing};

#[test]
fn narrowing_must_ask_for_less() {
    let earlier = World::new().request;
    let narrow = |change: fn(&mut DisclosureRequest)| {
        let mut later = earlier.clone();
        later.generation = 2;
        change(&mut later);
        check_narrowing(&earlier, &later)
    };
    assert_eq!(narrow(|later| later.scope = vec![line(1, 10)]), Ok(()));
    assert_eq!(narrow(|later| later.cap = 10), Ok(()));
    assert_eq!(narrow(|_| {}), Err(RevisionError::Unchanged));

    let skipped = narrow(|later| later.generation = 3);
    assert_eq!(skipped, Err(RevisionError::Generation));

    let wider = |field| Err(RevisionError::Wider(field));
    assert_eq!(
        narrow(|later| later.scope = vec![line(2, 10)]),
        wider("scope")
    );
    assert_eq!(
        narrow(|later| later.scope = vec![line(1, 31)]),
        wider("scope")
    );
    assert_eq!(narrow(|later| later.cap = 51), wider("cap"));
    assert_eq!(narrow(|later| later.not_after.0 += 1), wider("not_after"));

    let differs = |field| Err(RevisionError::Differs(field));
    assert_eq!(
        narrow(|later| later.authority = name("other")),
        differs("authority")
    );
    assert_eq!(
        narrow(|later| later.reference.push('0')),
        differs("reference")
    );
    assert_eq!(
        narrow(|later| later.custody_policy = Digest([1; 32])),
        differs("policies")
    );
    assert_eq!(
        narrow(|later| later.recipient.certificate = Digest([1; 32])),
        differs("recipient")
    );
}

/// A correction may change any field except those that identify the order.
#[test]
fn a_correction_is_of_the_same_order() {
    let earlier = World::new().request;
    let mut later = earlier.clone();
    later.scope = vec![line(2, 60)];
    assert_eq!(
        check_correction(&earlier, &later),
        Err(RevisionError::Generation)
    );
    later.generation = 2;
    assert_eq!(check_correction(&earlier, &later), Ok(()));
    later.reference.push('0');
    assert_eq!(
        check_correction(&earlier, &later),
        Err(RevisionError::Differs("reference"))
    );
}
