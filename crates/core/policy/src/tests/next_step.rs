//! Tests the texts that tell users what a request is waiting for.

use bailiwick_envelope::Signature;
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms, ReviewQuorum};
use bailiwick_envelope::case::{Awaited, CaseView, RequestView};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_types::{Digest, RequestId, RequestState, Role, Slot, Timestamp};

use super::world::{HOUR, NOON, World, jurisdiction, name};
use crate::next_step::{missing_finding, next_step, waits_for};

const SOON: Timestamp = Timestamp(NOON.0 + HOUR);

fn view(state: RequestState, awaited: &[Awaited]) -> RequestView {
    let mut request = World::new().request;
    request.not_after = Timestamp(NOON.0 + 9 * HOUR);
    let id = request.id();
    RequestView {
        request,
        id,
        state,
        logged_at: NOON,
        selection: Selection {
            request: id,
            count: 1,
            phones: 0,
            root: Digest([1; 32]),
        },
        rosters: Vec::new(),
        decisions: Vec::new(),
        releases: Vec::new(),
        member_refusals: Vec::new(),
        refusal: None,
        case: None,
        awaited: awaited.to_vec(),
    }
}

fn emergency(rule: u8) -> CaseView {
    CaseView {
        ticket: OrderTicket {
            forum: jurisdiction("DE"),
            instrument: name("order"),
            authority: name("court"),
            officer: name("officer"),
            order: Digest([5; 32]),
            priority: TicketPriority::Emergency,
            signature: None,
        },
        terms: None,
        assessments: vec![Assessment {
            request: RequestId([1; 32]),
            role: Role::Workflow,
            slot: Slot::new(1).unwrap(),
            disposition: AssessedDisposition::Incomplete { rule },
            findings: Digest([2; 32]),
            terms: CaseTerms::default(),
            quorum: ReviewQuorum::default(),
            notice: Default::default(),
            at: NOON,
            signature: Signature([0; 64]),
        }],
        statements: Vec::new(),
        panel: Vec::new(),
        decide_by: Some(SOON),
    }
}

/// The text must ask the provider's staff for the call-back. If it named the authority, each side
/// would wait for the other during an emergency.
#[test]
fn a_call_back_is_ours_to_make() {
    let mut view = view(RequestState::Incomplete, &[Awaited::Correction(SOON)]);
    view.case = Some(emergency(21));
    let next = next_step(&view).unwrap();
    assert_eq!(next.due, Some(SOON));
    assert!(next.is_emergency);

    let asked = format!("somebody other than {} to call", view.request.entered_by);
    assert!(next.awaited.starts_with(&asked), "{}", next.awaited);
    assert!(waits_for(&view)[0].starts_with(&asked));

    // The request lapses in days, but must be decided within hours.
    let days = Timestamp(NOON.0 + 100 * HOUR);
    view.awaited = vec![Awaited::Correction(days)];
    assert_eq!(next_step(&view).unwrap().due, Some(SOON));
    assert!(waits_for(&view)[0].ends_with(&format!("by {SOON}")));

    let key = SigningKey::from_bytes(&[1; 32]);
    let what = Stated::CalledBack {
        contact: Digest([1; 32]),
        confirmed: true,
    };
    let called = CaseStatement::sign(view.id, what, name("anna"), NOON, &key);
    let case = view.case.as_mut().unwrap();
    case.statements.push(called);

    let next = next_step(&view).unwrap();
    assert!(next.awaited.starts_with("the authority to correct it, or"));

    view.case = Some(emergency(9));
    let words = format!("the authority to correct it by {SOON}");
    assert_eq!(waits_for(&view), [words]);
}

/// The clerk omitted the findings, so the text must not ask the authority for a correction.
#[test]
fn missing_findings_are_ours_to_add() {
    let mut view = view(RequestState::Incomplete, &[Awaited::Correction(SOON)]);
    for (rule, finding) in [
        (11, "dual_criminality"),
        (19, "conflict"),
        (25, "protected"),
    ] {
        view.case = Some(emergency(rule));
        let next = next_step(&view).unwrap();
        let command = "run `bailiwick order enter` again with --findings";
        assert!(next.awaited.contains(finding) && next.awaited.ends_with(command));
    }

    view.case = Some(emergency(9));
    assert_eq!(
        missing_finding(&view),
        None,
        "the authority names the offence"
    );

    view.case = Some(emergency(11));
    view.state = RequestState::Triage;
    assert_eq!(missing_finding(&view), None, "they are being looked at");
}

#[test]
fn an_unsigned_order_waits_for_its_authority() {
    let view = view(RequestState::InReview, &[Awaited::Correction(SOON)]);
    let next = next_step(&view).unwrap();
    assert!(next.awaited.starts_with("the authority to sign the order"));
    assert!(!next.is_emergency);
}

#[test]
fn one_line_names_who_is_next_and_until_when() {
    let [workflow, legal] = Role::ALL;
    let asked = [
        Awaited::Approvals(workflow, 1),
        Awaited::Approvals(legal, 2),
        Awaited::Validation(SOON),
    ];
    let mut open = view(RequestState::InReview, &asked);
    let next = next_step(&open).unwrap();

    let words = "1 workflow reviewer and 2 legal-review reviewers to approve";
    assert_eq!(next.awaited, words);
    assert_eq!(next.due, Some(open.request.not_after));

    open.case = Some(emergency(9));
    assert_eq!(next_step(&open).unwrap().due, Some(SOON));

    let slot = |number| Slot::new(number).unwrap();
    let members = [
        Awaited::Assessment(workflow, slot(1)),
        Awaited::Assessment(workflow, slot(3)),
        Awaited::Assessment(legal, slot(2)),
    ];
    let next = next_step(&view(RequestState::Triage, &members)).unwrap();
    let words = "workflow 1, 3 and legal-review 2 to check the order";
    assert_eq!(next.awaited, words);
    assert_eq!(next_step(&view(RequestState::Refused, &[])), None);

    let mut search = view(RequestState::Disclosed, &[Awaited::Recipient]);
    search.request.purpose = Purpose::Search;
    let next = next_step(&search).unwrap();
    assert!(next.awaited.ends_with("to make the search"), "{next:?}");
}

/// Validation has a deadline, after which the answer is recalled. Informing the subject has none.
#[test]
fn a_later_validation_comes_before_notice() {
    let later = [Awaited::AuthorityNotice, Awaited::Validation(SOON)];
    let next = next_step(&view(RequestState::Delivered, &later)).unwrap();
    assert!(next.awaited.ends_with("to validate the order"), "{next:?}");
    assert_eq!(next.due, Some(SOON));
    let urgent = [Awaited::Recipient, Awaited::Validation(SOON)];
    let next = next_step(&view(RequestState::Disclosed, &urgent)).unwrap();
    assert!(next.awaited.ends_with("to open the records"), "{next:?}");
}

#[test]
fn a_typed_order_waits_for_its_clerk_and_then_for_a_second_person() {
    let mut view = view(RequestState::Incomplete, &[Awaited::Correction(SOON)]);
    let clerk = view.request.entered_by.clone();
    let mut case = emergency(2);
    view.case = Some(case.clone());

    let words = waits_for(&view).concat();
    assert!(
        words.starts_with(&format!("{clerk} to sign the transcription")),
        "{words}"
    );

    let key = SigningKey::from_bytes(&[1; 32]);
    let signed = CaseStatement::sign(view.id, Stated::Transcribed, clerk.clone(), NOON, &key);
    case.statements.push(signed);
    view.case = Some(case);

    let words = waits_for(&view).concat();
    assert!(
        words.starts_with(&format!("somebody other than {clerk} to call")),
        "{words}"
    );
}
