//! The order behind a request as each member knows it by itself: what the rules are given, what is
//! refused before anybody reads it, and what a vault or an intake cannot make a member believe.

mod call_backs;
mod enforcing;
mod passkeys;
mod seals;
mod search;
mod story;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::change::AuthorityChange;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::OrderValidation;
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_policy::Register;
use bailiwick_policy::register::contact_digest;
use bailiwick_types::limits::{CASES_KEPT, STAMP_LEAD};
use bailiwick_types::{Digest, Role, SelectionId, Timestamp};

use super::world::{Case, NOON, World, name, pseudonym_key, seat, signing_key, subject};
use crate::assess::Judgement;
use crate::case::CaseRefusal;
use crate::checks::{PolicyRefusal, ReleaseLoggedRefusal};
use crate::earlier_requests::EarlierRequests;
use crate::refusal::ReleaseRefusal;
use crate::subjects::{OpenedOrder, SubjectRefusal};
use crate::trust::{Seat, TrustFile};
use story::{CONTACT, HOUR, ORDER, POLICY, Story, register};

fn refuse(rule: u8, code: RefusalCode) -> AssessedDisposition {
    AssessedDisposition::Refuse { rule, code }
}

const FORGED: RefusalCode = RefusalCode::Authenticity;

/// All thirty rules hold at release, by the member's own evaluation; without the order none of those
/// about it does.
#[test]
fn a_policy_with_instruments_demands_the_order() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.file(filing);
    assert_eq!(story.judged(&case), AssessedDisposition::Review);
    story.approve(&case);
    let checks = story.world.checks(&case, seat(Role::Workflow, 1)).unwrap();
    let (_, evaluation) = &checks.policy.evaluations()[0];
    assert_eq!(evaluation.findings().len(), 30);
    story.releases(&case).unwrap();

    let mut story = Story::new();
    let mut request = story.filing(1).request;
    request = story.world.documented(request);
    let case = story.world.submit(&request);
    story.approve(&case);
    let refused = story.releases(&case).unwrap_err();
    assert!(
        matches!(&refused, ReleaseRefusal::Policy(PolicyRefusal::Rule { reason, .. }) if reason.contains("order")),
        "{refused}"
    );
}

/// Attack: an order whose ticket names another officer than the order, so that a busy officer's cap, or
/// a new officer's first order, is counted for somebody else.
#[test]
fn a_ticket_of_another_officer_is_refused() {
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.officer = "officer-roux";
    filing.key = signing_key("officer-roux");
    let case = story.file(filing);
    assert_eq!(story.case_refusal(&case), CaseRefusal::Differs("officer"));
    assert_eq!(story.judged(&case), refuse(0, FORGED));
    story.approve(&case);
    assert!(matches!(
        story.releases(&case),
        Err(ReleaseRefusal::Case(_))
    ));

    // Signed by a colleague in the officer's name.
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.key = signing_key("officer-roux");
    let case = story.file(filing);
    assert_eq!(story.judged(&case), refuse(2, FORGED));

    // A vault logs another ticket than was sealed, an older one of the same officer.
    let mut story = Story::new();
    let (filing, other) = (story.filing(1), story.other_case(2));
    let ((request, _), (_, ticket)) = (story.seal(filing), story.seal(other));
    let case = story.submit(request, ticket);
    assert_eq!(story.case_refusal(&case), CaseRefusal::OtherTicket);
    // Or none, so that nobody counts the order.
    let mut story = Story::new();
    let filing = story.filing(1);
    let (request, _) = story.seal(filing);
    let case = story.world.submit(&request);
    assert_eq!(story.case_refusal(&case), CaseRefusal::NoTicket);
}

/// Attack: pseudonym_checked_by_each_role, end to end. Intake or a vault swaps the subject: the request
/// is sealed, logged and even approved for somebody whom the order does not name. Every member of both
/// roles refuses it by itself, when it assesses and when it releases.
#[test]
fn a_swapped_subject_is_refused_at_triage_and_release() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let (mut request, ticket) = story.seal(filing);
    request.scope[0].subject = subject(2);
    let case = story.submit(request, ticket);
    assert_eq!(story.judged(&case), refuse(0, FORGED));
    story.approve(&case);
    for role in Role::ALL {
        for number in [1, 2] {
            let refused = story.world.refused(&case, seat(role, number));
            let expected = SubjectRefusal::NotNamed { line: 0 };
            assert_eq!(refused, ReleaseRefusal::Subjects(expected));
        }
    }
    // Intake seals the neighbour's account too, and the order does not name it.
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.accounts = vec![2];
    filing.request.scope[0].subject = subject(2);
    let case = story.file(filing);
    let beyond = CaseRefusal::Beyond("scope.subjects");
    assert_eq!(story.case_refusal(&case), beyond);
    assert_eq!(story.judged(&case), refuse(0, RefusalCode::Overbroad));
}

/// A request that asks for somebody else than its order is refused unjudged. The order is as secret as before, and vaults know
/// that from the members alone: also that a member has read the order, and nothing in it is secret.
#[test]
fn a_mistaken_request_does_not_end_its_orders_secrecy() {
    let until = Timestamp::parse_rfc3339("2026-12-01T00:00:00Z").unwrap();
    let secret = format!("\"gag_until\": \"{until}\", \"issued_at\"");
    let open = "\"issued_at\"".to_owned();
    for (said, expected) in [(secret, until), (open, NoticeTerms::NEVER_SECRET)] {
        let mut story = Story::new();
        let mut filing = story.filing(1);
        filing.accounts = vec![2];
        filing.request.scope[0].subject = subject(2);
        filing.order = filing.order.replace("\"issued_at\"", &said);
        let case = story.file(filing);
        let refusal = story.case_refusal(&case);
        let (request, at) = (&case.request, seat(Role::Workflow, 1));
        let sealed = story.world.sealed(request, at);
        let (keys, trust) = (&story.world.member(at).keys, &story.world.trust);
        let secrecy = OpenedOrder::open(keys, trust, &pseudonym_key(), request, &sealed)
            .unwrap()
            .secret_until();
        let judgement = Judgement::of_case(request.id(), &refusal).with_secrecy(secrecy);
        assert_eq!(judgement.notice().secret_until, expected);
    }
}

/// Attack: a forged emergency from a hacked mailbox. Without an enrolled officer's key it is refused
/// before anybody reads it; with a stolen one somebody rings the registered number first.
#[test]
fn a_forged_emergency_is_refused() {
    let called = |contact: &str, confirmed| Stated::CalledBack {
        contact: contact_digest(contact),
        confirmed,
    };
    let mut story = Story::new();
    let mut filing = story.emergency();
    filing.key = signing_key("mailbox");
    let case = story.file(filing);
    assert_eq!(story.judged(&case), refuse(2, FORGED));

    let waits = AssessedDisposition::Incomplete { rule: 21 };
    let mut story = Story::new();
    let filing = story.emergency();
    let case = story.file(filing);
    assert_eq!(story.judged(&case), waits);
    // Nobody whom the trust file does not name can say that somebody rang; nor who may say other things.
    story.state(&case, "mallory", called(CONTACT, true));
    story.state(&case, "vera", called(CONTACT, true));
    assert_eq!(story.judged(&case), waits);
    // A call to the number that the order itself gave is none. The registered authority knows nothing of it.
    story.state(&case, "otto", called("+33 6 66 66 66 66", true));
    assert_eq!(story.judged(&case), waits);
    story.state(&case, "otto", called(CONTACT, false));
    assert_eq!(story.judged(&case), refuse(21, FORGED));
    // A first order that is an emergency goes to the panel, even when it was confirmed.
    story.state(&case, "otto", called(CONTACT, true));
    assert_eq!(
        story.judged(&case),
        AssessedDisposition::Escalate { rule: 21 }
    );
    story.approve(&case);
    assert!(matches!(
        story.releases(&case),
        Err(ReleaseRefusal::Policy(_))
    ));
    story.panel(&case, "rita", 1, Decision::Approve);
    // Not by the same person twice, nor from another one's seat.
    story.panel(&case, "rita", 2, Decision::Approve);
    assert!(matches!(
        story.releases(&case),
        Err(ReleaseRefusal::Policy(_))
    ));
    // Nor for other records than were frozen.
    let other = SelectionId([9; 32]);
    story.panel_about(&case, other, "rosa", 2, Decision::Approve);
    assert!(matches!(
        story.releases(&case),
        Err(ReleaseRefusal::Policy(_))
    ));
    story.panel(&case, "rosa", 2, Decision::Approve);
    story.releases(&case).unwrap();
}

/// A clerk who enters an emergency again takes nothing of what its officer may claim that day. Nor does an officer who signs it
/// again, or corrects it before anything was released. Whoever asks about somebody else claims another one.
#[test]
fn an_emergency_counts_once() {
    let mut story = Story::new();
    let urgent = |story: &Story, salt: u8, case: u8, said: &str| {
        let mut filing = story.emergency();
        let reference = format!("2026/{case}");
        filing.order = filing.order.replace("2026/1", &reference);
        filing.order = filing.order.replace("a child is missing", said);
        filing.request = story.filing(salt).request;
        filing.request.reference = reference;
        filing
    };
    let claimed = |story: &mut Story, case: &Case| {
        story.world.sync();
        let (_, known) = story.world.known(case, seat(Role::Workflow, 1)).unwrap();
        let officer = known.facts().unwrap().officer.clone();
        officer.unwrap().emergencies_today
    };
    for (salt, said) in [
        (1, "a child is missing"),
        (2, "a child is missing"),
        (3, "a girl"),
    ] {
        let filing = urgent(&story, salt, 1, said);
        story.file(filing);
    }
    let filing = urgent(&story, 4, 2, "a man is missing");
    let first = story.file(filing);
    assert_eq!(claimed(&mut story, &first), 1);

    let mut filing = urgent(&story, 5, 2, "a man of eighty is missing");
    filing.request.generation = 2;
    let mut narrower = urgent(&story, 6, 9, "a boat is missing");
    narrower.request.scope[0].to.0 -= 10;
    let other = story.file(narrower);
    assert_eq!(claimed(&mut story, &other), 2);
    story.world.log(LeafContent::Recall {
        request: first.request.id(),
        reason: "superseded".to_owned(),
        by: name("clerk"),
    });
    filing.request.scope[0].to.0 -= 10;
    let corrected = story.file(filing);
    assert_eq!(claimed(&mut story, &corrected), 2, "cases 1 and 9");
    let filing = urgent(&story, 7, 8, "a bus is missing");
    let last = story.file(filing);
    assert_eq!(claimed(&mut story, &last), 3, "cases 1, 2 and 9");
}

/// Attack: beside what each emergency is about, intake enters a part that all of the officer's orders have in common, so that a
/// member takes them for the same one.
#[test]
fn emergencies_with_a_part_in_common_are_several() {
    let story = Story::new();
    let request = |salt: u8, shorter: u32| {
        let mut request = story.filing(salt).request;
        request.scope[0].to.0 -= shorter;
        request
    };
    let mut earlier = EarlierRequests::default();
    let mut orders = Vec::new();
    for number in 1..=3 {
        let common = request(2 * number, 0);
        let own = request(2 * number + 1, number.into());
        for entered in [common, own] {
            earlier.note(&entered);
            orders.push((Digest([number; 32]), entered.id()));
        }
    }
    let follower = story.world.sources().follower;
    for own in [request(8, 8), request(9, 0)] {
        assert_eq!(earlier.count_claims(follower, &orders, &own), 3);
        orders.reverse();
    }
}

/// Attack: a reviewer objects, and a leader shows the others a request in review, so that no rights panel looks at it.
/// Each member asks for the panel by itself.
#[test]
fn an_objection_is_not_passed_over() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.file(filing);
    let at = seat(Role::LegalReview, 3);
    let mut objection = story.world.statement(&case, at);
    objection.decision = Decision::Refuse(RefusalCode::Overbroad);
    let key = story.world.member(at).reviewer.clone();
    story.world.decide(objection, &key);
    story.approve(&case);
    let needed = 2;
    let waits = |cleared| ReleaseRefusal::Policy(PolicyRefusal::Objection { cleared, needed });
    let refused = story.releases(&case).unwrap_err();
    assert!(refused.may_pass_later(), "the panel may be about to decide");
    assert_eq!(refused, waits(0));
    story.panel(&case, "rita", 1, Decision::Approve);
    assert_eq!(story.releases(&case), Err(waits(1)));
    story.panel(&case, "rosa", 2, Decision::Approve);
    story.releases(&case).unwrap();
}

/// Attack: a leader logs that an officer's earlier order was answered, so that the first emergency of a
/// stolen key needs no panel.
#[test]
fn a_release_that_nobody_signed_makes_no_officer_known() {
    let mut story = Story::new();
    let filing = story.other_case(2);
    let earlier = story.file(filing);
    let filing = story.emergency();
    let case = story.file(filing);
    let at = seat(Role::Workflow, 1);
    story.world.log(LeafContent::Release(ReleaseIntent {
        request: earlier.request.id(),
        selection: earlier.selection.id(),
        role: at.role,
        slot: at.slot,
        count: earlier.selection.count,
        recipient: earlier.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    }));
    let (contact, confirmed) = (contact_digest(CONTACT), true);
    story.state(&case, "otto", Stated::CalledBack { contact, confirmed });
    assert_eq!(
        story.judged(&case),
        AssessedDisposition::Escalate { rule: 21 }
    );
}

/// Members forget an answered order some weeks later than it ceases to count. Else one who was known when an emergency was
/// assessed would be unknown at its release, which is refused for good.
#[test]
fn an_officer_is_known_for_two_years() {
    let mut story = Story::new();
    let filing = story.other_case(1);
    let answered = story.file(filing);
    story.approve(&answered);
    story.releases(&answered).unwrap();
    let mut earlier_orders = |number: u8, at: Timestamp| {
        story.world.now = at;
        let filing = story.other_case(number);
        let case = story.file(filing);
        story.world.sync();
        let (_, known) = story.world.known(&case, seat(Role::Workflow, 1)).unwrap();
        let officer = known.facts().unwrap().officer.clone();
        officer.unwrap().earlier_orders
    };
    let last = NOON.plus(HOUR * 24 * 365 * 2);
    assert_eq!(earlier_orders(2, last), 1);
    assert_eq!(earlier_orders(3, last.plus(HOUR)), 0);
    let follower = &story.world.follower;
    assert!(follower.facts().request(answered.request.id()).is_some());
}

/// Attack: approvals of a wider request are used for its next generation. Reviewers' and the panel's
/// decisions are of one request and one selection.
#[test]
fn approvals_are_void_after_narrowing() {
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.order = ORDER.replace("\"fraud\", \"label\"", "\"insult\", \"label\"");
    let wide = story.file(filing);
    let escalated = AssessedDisposition::Escalate { rule: 12 };
    assert_eq!(story.judged(&wide), escalated);
    story.panel(&wide, "rita", 1, Decision::Approve);
    story.panel(&wide, "rosa", 2, Decision::Approve);
    assert_eq!(story.judged(&wide), AssessedDisposition::Review);
    story.approve(&wide);

    let mut filing = story.filing(2);
    filing.order = ORDER.replace("\"fraud\", \"label\"", "\"insult\", \"label\"");
    filing.request.generation = 2;
    filing.request.scope[0].to.0 -= 10;
    let narrow = story.file(filing);
    // Not a duplicate of what it replaces, and to be decided anew.
    assert_eq!(story.judged(&narrow), escalated);
    let refused = story.releases(&narrow).unwrap_err();
    assert!(matches!(refused, ReleaseRefusal::Quorum(_)), "{refused}");
    story.approve(&narrow);
    let refused = story.releases(&narrow).unwrap_err();
    assert!(matches!(refused, ReleaseRefusal::Policy(_)), "{refused}");
    story.panel(&narrow, "rita", 1, Decision::Approve);
    story.panel(&narrow, "rosa", 2, Decision::Approve);
    story.releases(&narrow).unwrap();
}

/// Attack: one person decides in two bodies, or on what they stated or entered themselves.
#[test]
fn nobody_is_in_two_roles_or_on_the_panel_too() {
    let text = Story::new().world.trust_text;
    assert!(TrustFile::parse(&text).is_ok());
    let key = |label| IdentityKey::of(&signing_key(label)).to_string();
    for (from, to, field) in [
        (
            "\"rita\"".to_owned(),
            "\"person-workflow-1\"".to_owned(),
            "panel",
        ),
        ("\"rita\"".to_owned(), "\"rosa\"".to_owned(), "panel"),
        (key("rita"), key("legal-review-1-reviewer"), "panel"),
        ("\"otto\"".to_owned(), "\"rita\"".to_owned(), "caseworkers"),
        (key("otto"), key("rita"), "caseworkers"),
        // A caseworker may review, by the key that the trust file knows of that person.
        (
            "\"otto\"".to_owned(),
            "\"person-workflow-1\"".to_owned(),
            "caseworkers",
        ),
        (
            "\"notified\"".to_owned(),
            "\"approved\"".to_owned(),
            "caseworkers.states",
        ),
        ("seat = 2".to_owned(), "seat = 1".to_owned(), "panel.seat"),
    ] {
        let changed = text.replacen(&from, &to, 1);
        assert_ne!(changed, text, "{from}");
        let error = TrustFile::parse(&changed).unwrap_err().to_string();
        assert!(error.contains(&format!("field {field}:")), "{error}");
    }
    // Who entered a request sits on the panel: that seat does not count.
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.request.entered_by = name("rita");
    filing.order = ORDER.replace("\"fraud\", \"label\"", "\"insult\", \"label\"");
    let case = story.file(filing);
    for (person, number) in [("rita", 1), ("rosa", 2), ("rolf", 3)] {
        story.panel(&case, person, number, Decision::Approve);
    }
    assert_eq!(
        story.judged(&case),
        AssessedDisposition::Escalate { rule: 12 }
    );
}

/// R20: what could not be read is no pass, another request in its place is noticed, and who asks for the
/// same person elsewhere is seen.
#[test]
fn order_shopping_is_seen() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let first = story.file(filing);
    let mut filing = story.other_case(2);
    filing.request.authority = name("parquet-paris");
    filing.officer = "officer-petit";
    filing.key = signing_key("officer-petit");
    let shopped = [
        ("tribunal-paris", "parquet-paris"),
        ("officer-martin", "officer-petit"),
        ("investigating-judge", "prosecutor"),
    ];
    for (from, to) in shopped {
        filing.order = filing.order.replace(from, to);
    }
    let second = story.file(filing);
    story.world.earlier = Default::default();
    let unread = AssessedDisposition::Incomplete { rule: 20 };
    assert_eq!(story.judged(&second), unread);
    // A vault shows another request in the place of the one that would give it away.
    let (asked, shown) = (first.request.id(), second.request.id());
    let lie = story.world.earlier.learn(asked, &second.request);
    assert_eq!(lie.unwrap_err().shown, shown);
    assert_eq!(story.judged(&second), unread);
    let place = story
        .world
        .follower
        .facts()
        .request(shown)
        .unwrap()
        .logged()
        .unwrap();
    let follower = &story.world.follower;
    assert_eq!(story.world.earlier.unread(follower, place), [asked]);
    story.world.earlier.learn(asked, &first.request).unwrap();
    assert_eq!(story.judged(&second), AssessedDisposition::Review);

    // The same authority, case and scope again.
    let filing = story.filing(3);
    story.world.earlier.learn(shown, &second.request).unwrap();
    let again = story.file(filing);
    assert_eq!(story.judged(&again), refuse(20, RefusalCode::Duplicate));
}

/// A vault forgets requests that ended long ago. A member that began anew since, and has read none of them, judges new
/// orders all the same; one that the vault must still have it does not let be withheld.
#[test]
fn a_forgotten_request_stops_no_later_order() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let first = story.file(filing);
    let id = first.request.id();
    // It was still open when a member released it.
    let released_at = NOON.plus(24 * HOUR);
    story.world.now = released_at;
    let at = seat(Role::Workflow, 1);
    story.world.log(LeafContent::Release(ReleaseIntent {
        request: id,
        selection: first.selection.id(),
        role: at.role,
        slot: at.slot,
        count: first.selection.count,
        recipient: first.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    }));
    let forgotten_at = released_at.plus(CASES_KEPT);
    story.world.now = forgotten_at.minus(HOUR);
    let filing = story.filing(2);
    let again = story.file(filing).request;
    story.world.sync();
    let place = story
        .world
        .follower
        .facts()
        .request(again.id())
        .unwrap()
        .logged()
        .unwrap();

    let mut earlier = EarlierRequests::default();
    let before = |earlier: &EarlierRequests, world: &World| {
        let related = earlier.before(&world.follower, place, &again)?;
        Some(related.len())
    };
    assert!(!earlier.note_missing(&story.world.follower, id), "withheld");
    assert_eq!(earlier.unread(&story.world.follower, place), [id]);
    assert_eq!(before(&earlier, &story.world), None);

    story.world.now = forgotten_at;
    let by = name("operator");
    story.world.log(LeafContent::Unfreeze { by });
    story.world.sync();
    assert_eq!(earlier.unread(&story.world.follower, place), [id]);
    assert_eq!(before(&earlier, &story.world), None, "nobody has asked");
    assert!(earlier.note_missing(&story.world.follower, id));
    assert!(earlier.unread(&story.world.follower, place).is_empty());
    assert_eq!(before(&earlier, &story.world), Some(0));
    // A vault that still has it shows it, and it counts.
    earlier.learn(id, &first.request).unwrap();
    assert_eq!(before(&earlier, &story.world), Some(1));
}

/// A later generation of what nobody has decided is the same order. Of what was refused it is a second attempt,
/// which reviewers are shown.
#[test]
fn what_was_refused_does_not_escape_by_a_later_generation() {
    for refused in [false, true] {
        let mut story = Story::new();
        let filing = story.filing(1);
        let first = story.file(filing);
        if refused {
            let (request, code) = (first.request.id(), RefusalCode::Overbroad);
            story.world.log(LeafContent::Refusal { request, code });
        }
        let mut filing = story.filing(2);
        filing.request.generation = 2;
        let again = story.file(filing);
        // The member folds the log to its end.
        story.judged(&again);
        let again = again.request;
        let follower = &story.world.follower;
        let place = follower
            .facts()
            .request(again.id())
            .unwrap()
            .logged()
            .unwrap();
        let mut earlier = EarlierRequests::default();
        earlier.note(&first.request);
        let answered: Vec<bool> = earlier
            .before(follower, place, &again)
            .unwrap()
            .iter()
            .map(|earlier| earlier.answered)
            .collect();
        let expected: &[bool] = if refused { &[false] } else { &[] };
        assert_eq!(answered, expected);
    }
}

/// A clerk may have entered the order before its officer signed it, with the file number typed in another way. Nobody can
/// release that request; if a member did all the same, the order was answered.
#[test]
fn a_signed_order_is_no_duplicate_of_its_unsigned_version() {
    for released in [false, true] {
        let mut story = Story::new();
        let mut typed = story.filing(1).request;
        typed.reference = "2026-1".to_owned();
        let typed = story.world.documented(typed);
        let unsigned = story.world.submit(&typed);
        story.world.earlier.note(&typed);
        story.approve(&unsigned);
        assert!(story.releases(&unsigned).is_err(), "it has no order");
        if released {
            let at = seat(Role::Workflow, 2);
            story.world.log(LeafContent::Release(ReleaseIntent {
                request: typed.id(),
                selection: unsigned.selection.id(),
                role: at.role,
                slot: at.slot,
                count: unsigned.selection.count,
                recipient: typed.recipient.key.recipient_hash(),
                signature: Signature([0; 64]),
            }));
        }
        let filing = story.filing(2);
        let signed = story.file(filing);
        let expected = match released {
            false => AssessedDisposition::Review,
            true => refuse(20, RefusalCode::Duplicate),
        };
        assert_eq!(story.judged(&signed), expected);
        // Signed twice, it is one order.
        let filing = story.filing(3);
        let again = story.file(filing);
        assert_eq!(story.judged(&again), refuse(20, RefusalCode::Duplicate));
    }
}

/// Attack: an order is entered once more in the name of another state, whose policy may ask for no order, or as its next
/// generation, which no vault recalls then. Both would be answered.
#[test]
fn a_request_of_another_forum_is_no_earlier_version() {
    for generation in [1, 2] {
        let mut story = Story::new();
        let mut elsewhere = story.filing(1).request;
        elsewhere.forum = "DE".parse().unwrap();
        let elsewhere = story.world.documented(elsewhere);
        story.world.submit(&elsewhere);
        story.world.earlier.note(&elsewhere);
        let mut filing = story.filing(2);
        filing.request.generation = generation;
        let signed = story.file(filing);
        let expected = refuse(20, RefusalCode::Duplicate);
        assert_eq!(story.judged(&signed), expected, "{generation}");
    }
}

/// A change of the register by two persons counts at once: until the own file says the same, the
/// authority may not act.
#[test]
fn a_logged_change_suspends_an_authority() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.file(filing);
    let authority = name("tribunal-paris");
    let entry = story.world.register.authority(&authority).unwrap().clone();
    let logged = |digest| {
        LeafContent::AuthorityChange(AuthorityChange {
            authority: authority.clone(),
            digest,
        })
    };
    story.world.log(logged(entry.digest()));
    assert_eq!(story.judged(&case), AssessedDisposition::Review);
    story.world.log(logged(Digest([1; 32])));
    let invalid = RefusalCode::InvalidIssuingAuthority;
    assert_eq!(story.judged(&case), refuse(1, invalid));
    story.approve(&case);
    assert!(matches!(
        story.releases(&case),
        Err(ReleaseRefusal::Policy(_))
    ));
}

/// Attack: outside witnesses are kept silent from the checks on. Before they return two persons suspend the authority,
/// or its order ends.
#[test]
fn what_changes_between_the_checks_and_the_values_counts() {
    let (at, paris) = (seat(Role::Workflow, 1), name("tribunal-paris"));
    for is_suspended in [true, false] {
        let mut story = Story::new();
        let mut filing = story.filing(1);
        filing.order = ORDER.replace("2026-12-24T08:00:00Z", "2026-11-24T13:00:00Z");
        let case = story.file(filing);
        story.approve(&case);
        let approvable = story.world.approvable(&case, at).unwrap();
        story.world.log(LeafContent::Release(*approvable.intent()));
        assert!(story.world.release_logged(&approvable).is_ok());
        if is_suspended {
            let (authority, digest) = (paris.clone(), Digest([1; 32]));
            let change = AuthorityChange { authority, digest };
            story.world.log(LeafContent::AuthorityChange(change));
        } else {
            story.world.now = NOON.plus(HOUR);
        }
        let refused = story.world.release_logged(&approvable).unwrap_err();
        let outdated = ReleaseLoggedRefusal::Outdated;
        assert_eq!(refused, ReleaseRefusal::Logged(outdated));
        let refused = story.releases(&case).unwrap_err();
        assert!(matches!(refused, ReleaseRefusal::Policy(_)), "{refused}");
    }
}

/// Attack: an authority of another state names the custody jurisdiction as its forum, so that neither its
/// own state's law nor the table of who reaches whom is looked at.
#[test]
fn an_authority_orders_in_its_own_forum_only() {
    let mut story = Story::new();
    let abroad = register().replace("forum = \"FR\"", "forum = \"DE\"");
    story.world.register = Register::parse(&abroad).unwrap();
    let filing = story.filing(1);
    let case = story.file(filing);
    let invalid = RefusalCode::InvalidIssuingAuthority;
    assert_eq!(story.judged(&case), refuse(1, invalid));
    story.approve(&case);
    assert!(matches!(
        story.releases(&case),
        Err(ReleaseRefusal::Policy(_))
    ));
}

/// Attack: many small orders of one authority or officer, each of them lawful.
/// The day is counted by each member from its own releases.
#[test]
fn an_officers_day_is_counted_by_each_member() {
    let mut story = Story::new();
    for number in 1..=2 {
        let filing = story.other_case(number);
        let case = story.file(filing);
        story.approve(&case);
        story.releases(&case).unwrap();
    }
    let filing = story.other_case(3);
    let case = story.file(filing);
    story.approve(&case);
    let refused = story.releases(&case).unwrap_err();
    let over = matches!(
        &refused,
        ReleaseRefusal::Policy(PolicyRefusal::OrderBudget { what, used: 2, .. }) if what.contains("officer")
    );
    assert!(over && refused.may_pass_later(), "{refused}");
    // A trust file that says nothing of orders answers none.
    story.world.trust.budget.orders = Default::default();
    assert!(story.releases(&case).is_err());
    // Other members have their own count, and tomorrow is another day.
    story.world.trust = Story::new().world.trust;
    story.world.use_policy(|_| POLICY.to_owned());
    let other: Seat = seat(Role::LegalReview, 1);
    assert!(story.world.approvable(&case, other).is_ok());
    story.world.now = NOON.plus(13 * HOUR);
    story.releases(&case).unwrap();
}

/// A leader's clock may be ten seconds ahead of a member's. What it logged a moment ago is released all the same.
#[test]
fn a_leaf_from_a_clock_that_is_ahead_delays_no_release() {
    let mut story = Story::new();
    story.world.now = NOON.plus(STAMP_LEAD);
    let filing = story.filing(1);
    let case = story.file(filing);
    story.approve(&case);
    story.world.now = NOON;
    let at = seat(Role::Workflow, 1);
    assert!(story.world.approvable(&case, at).is_ok());
}

/// An emergency that nobody competent validated waits for it until its timer has passed.
#[test]
fn a_police_emergency_is_validated_in_time_or_not_released() {
    let police = |story: &mut Story| {
        let text = register().replace("\"investigating-judge\"", "\"police\"");
        story.world.register = Register::parse(&text).unwrap();
        let mut filing = story.emergency();
        filing.request.not_after = NOON.plus(80 * HOUR);
        filing.order = filing.order.replace("investigating-judge", "police");
        let case = story.file(filing);
        let contact = contact_digest(CONTACT);
        let confirmed = true;
        story.state(&case, "otto", Stated::CalledBack { contact, confirmed });
        story.panel(&case, "rita", 1, Decision::Approve);
        story.panel(&case, "rosa", 2, Decision::Approve);
        case
    };
    let mut story = Story::new();
    let case = police(&mut story);
    assert_eq!(story.judged(&case), AssessedDisposition::Review);
    story.world.now = NOON.plus(49 * HOUR);
    let invalid = RefusalCode::InvalidIssuingAuthority;
    assert_eq!(story.judged(&case), refuse(22, invalid));
    let ticket = story.world.documents[&case.request.documents].case.clone();
    let order = ticket.unwrap().ticket.order;
    let signed = |authority: &str, key: &str, at: Timestamp| {
        let validation = OrderValidation::sign(name(authority), order, at, &signing_key(key));
        Stated::Validated(Box::new(validation))
    };
    // By nobody's key, and by the police themselves.
    story.state(&case, "otto", signed("parquet-paris", "mailbox", NOON));
    story.state(
        &case,
        "otto",
        signed("tribunal-paris", "officer-martin", NOON),
    );
    assert_eq!(story.judged(&case), refuse(22, invalid));
    let mut story = Story::new();
    let case = police(&mut story);
    // The police come first, and hide nobody who counts.
    for (authority, officer) in [
        ("tribunal-paris", "officer-martin"),
        ("parquet-paris", "officer-petit"),
    ] {
        story.state(&case, "otto", signed(authority, officer, NOON));
    }
    story.world.now = NOON.plus(49 * HOUR);
    assert_eq!(story.judged(&case), AssessedDisposition::Review);
    // Another state's prosecutor cannot.
    let register = register().replace("\"investigating-judge\"", "\"police\"");
    let home = "\"parquet-paris\"\nforum = \"FR\"";
    let abroad = home.replace("FR", "DE");
    assert!(register.contains(home));
    story.world.register = Register::parse(&register.replace(home, &abroad)).unwrap();
    assert_eq!(story.judged(&case), refuse(22, invalid));
}
