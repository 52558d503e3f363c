//! Tests how each approver establishes the facts of a request's order: which facts the rules get,
//! which orders are refused before review, and which lies by a vault or a clerk are detected.

mod call_backs;
mod duplicates;
mod emergencies;
mod endings;
mod endings_model;
mod enforcing;
mod european;
mod last_address;
mod lead;
mod minutes_model;
mod panel_refusals;
mod passkeys;
mod repetitions;
mod seals;
mod search;
pub(super) mod story;
mod terms;
mod unsigned_emergencies;

use std::assert_matches;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::change::AuthorityChange;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_policy::Register;
use bailiwick_policy::register::contact_digest;
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{Category, Digest, Minute, Role, Timestamp};

use super::continuation::continue_log;
use super::world::{NOON, name, pseudonym_key, seat, signing_key, subject};
use crate::assess::Judgement;
use crate::case::CaseRefusal;
use crate::checks::{PolicyRefusal, ReleaseLoggedRefusal};
use crate::refusal::ReleaseRefusal;
use crate::subjects::{OpenedOrder, SubjectRefusal};
use crate::trust::{Seat, TrustFile};
use story::{CONTACT, HOUR, ORDER, POLICY, Story, register};

fn refusing_disposition(rule: u8, code: RefusalCode) -> AssessedDisposition {
    AssessedDisposition::Refuse { rule, code }
}

const FORGED: RefusalCode = RefusalCode::Authenticity;

/// With an order, the approver evaluates all thirty rules at release, and they pass. Without an
/// order, the rules about orders fail.
#[test]
fn a_policy_with_instruments_demands_the_order() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    assert_eq!(story.assess(&case), AssessedDisposition::Review);

    story.approve(&case);
    let checks = story
        .world
        .run_checks(&case, seat(Role::Workflow, 1))
        .unwrap();
    let (_, evaluation) = &checks.policy.evaluations()[0];
    assert_eq!(evaluation.findings().len(), 30);

    story.run_release_checks(&case).unwrap();

    let mut story = Story::new();
    let mut request = story.filing(1).request;
    request = story.world.with_document(request);

    let case = story.world.submit(&request);
    story.approve(&case);
    let refused = story.run_release_checks(&case).unwrap_err();
    assert_matches!(&refused, ReleaseRefusal::Policy(PolicyRefusal::Rule { reason, .. }) if reason.contains("order"), "{refused}");
}

/// Attack: a ticket names a different officer than its order, so that the order counts against the
/// wrong person. This would evade a busy officer's limit, or the check of a new officer's first
/// order.
#[test]
fn a_ticket_of_another_officer_is_refused() {
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.officer = "officer-roux";
    filing.key = signing_key("officer-roux");

    let case = story.submit_filing(filing);
    assert_eq!(story.case_refusal(&case), CaseRefusal::Differs("officer"));
    assert_eq!(story.assess(&case), refusing_disposition(0, FORGED));

    story.approve(&case);
    assert_matches!(
        story.run_release_checks(&case),
        Err(ReleaseRefusal::Case(_))
    );

    // A colleague signs the order in the officer's name.
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.key = signing_key("officer-roux");

    let case = story.submit_filing(filing);
    assert_eq!(story.assess(&case), refusing_disposition(2, FORGED));

    // A vault logs another ticket of the same officer instead of the one that came with the order.
    let mut story = Story::new();
    let filing = story.filing(1);
    let other = story.other_case(2);
    let ((request, _), (_, ticket)) = (story.seal(filing), story.seal(other));
    let case = story.submit(request, ticket);
    assert_eq!(story.case_refusal(&case), CaseRefusal::OtherTicket);

    // A vault logs no ticket, so that the order is never counted.
    let mut story = Story::new();
    let filing = story.filing(1);
    let (request, _) = story.seal(filing);
    let case = story.world.submit(&request);
    assert_eq!(story.case_refusal(&case), CaseRefusal::NoTicket);

    // A clerk adds a ticket to a request that has no order.
    let mut story = Story::new();
    let filing = story.filing(1);
    let (request, ticket) = story.seal(filing);
    let request = story.world.with_document(request);
    let case = story.submit(request, ticket);
    assert_eq!(story.case_refusal(&case), CaseRefusal::OtherTicket);
}

/// Attack (`pseudonym_checked_by_each_role`, end to end): a clerk or a vault swaps the subject. The
/// request is logged and even approved for a person whom the order does not name. Every approver of
/// both committees must refuse it, both when it assesses the request and at release.
#[test]
fn a_swapped_subject_is_refused_at_triage_and_release() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let (mut request, ticket) = story.seal(filing);
    request.scope[0].subject = subject(2);

    let case = story.submit(request, ticket);
    assert_eq!(story.assess(&case), refusing_disposition(0, FORGED));
    story.approve(&case);

    for role in Role::ALL {
        for number in [1, 2] {
            let refused = story.world.release_refusal(&case, seat(role, number));
            let expected = SubjectRefusal::NotNamed { line: 0 };
            assert_eq!(refused, ReleaseRefusal::Subjects(expected));
        }
    }

    // The clerk also lists the other account in the document, but the order does not name it.
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.accounts = vec![2];
    filing.request.scope[0].subject = subject(2);

    let case = story.submit_filing(filing);
    let beyond = CaseRefusal::Beyond("scope.subjects");
    assert_eq!(story.case_refusal(&case), beyond);
    assert_eq!(
        story.assess(&case),
        refusing_disposition(0, RefusalCode::Overbroad)
    );
}

/// A request for a different person than its order names is refused without evaluating the rules.
/// The order stays secret, and the vaults can learn that only from the approvers. The refusal must
/// therefore state when the secrecy ends, or that the order is not secret.
#[test]
fn a_mistaken_request_does_not_end_its_orders_secrecy() {
    let until = Timestamp::parse_rfc3339("2026-12-01T00:00:00Z").unwrap();
    let secret = format!("\"gag_until\": \"{until}\", \"issued_at\"");
    let open = "\"issued_at\"".to_owned();
    for (wording, expected) in [(secret, until), (open, NoticeTerms::NEVER_SECRET)] {
        let mut story = Story::new();
        let mut filing = story.filing(1);
        filing.accounts = vec![2];
        filing.request.scope[0].subject = subject(2);
        filing.order = filing.order.replace("\"issued_at\"", &wording);

        let case = story.submit_filing(filing);
        let refusal = story.case_refusal(&case);
        let request = &case.request;
        let seat = seat(Role::Workflow, 1);
        let sealed = story.world.sealed_document(request, seat);
        let keys = &story.world.member(seat).keys;
        let trust = &story.world.trust;
        let secrecy = OpenedOrder::open(keys, trust, &pseudonym_key(), request, &sealed)
            .unwrap()
            .secret_until();
        let judgement = Judgement::from_case_refusal(request.id(), &refusal).with_secrecy(secrecy);
        assert_eq!(judgement.notice().secret_until, expected);
    }
}

/// Attack: a reviewer objects, but the leader shows the request to the other reviewers as if it
/// were in normal review, to bypass the rights panel. Each approver must require the panel's
/// clearance itself.
#[test]
fn an_objection_is_not_passed_over() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    let seat = seat(Role::LegalReview, 3);
    let mut objection = story.world.statement(&case, seat);
    objection.decision = Decision::Refuse(RefusalCode::Overbroad);

    let key = story.world.member(seat).reviewer.clone();
    story.world.log_approval(objection, &key);
    story.approve(&case);

    let needed = 2;
    let waiting = |cleared| ReleaseRefusal::Policy(PolicyRefusal::Objection { cleared, needed });
    let refused = story.run_release_checks(&case).unwrap_err();
    assert!(refused.may_pass_later(), "the panel may be about to decide");
    assert_eq!(refused, waiting(0));

    story.log_panel_decision(&case, "rita", 1, Decision::Approve);
    assert_eq!(story.run_release_checks(&case), Err(waiting(1)));
    story.log_panel_decision(&case, "rosa", 2, Decision::Approve);
    story.run_release_checks(&case).unwrap();
}

/// Attack: a member of the rights panel votes to refuse, and the leader lets the request leave the
/// panel because the objection that sent it there no longer counts.
#[test]
fn a_vote_to_refuse_is_not_passed_over() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    let refusal = Decision::Refuse(RefusalCode::PressOrExpression);
    story.log_panel_decision(&case, "rita", 1, refusal);
    story.approve(&case);

    let needed = 2;
    let waiting = |cleared| ReleaseRefusal::Policy(PolicyRefusal::Objection { cleared, needed });
    assert_eq!(story.run_release_checks(&case), Err(waiting(0)));
    story.log_panel_decision(&case, "rosa", 2, Decision::Approve);
    assert_eq!(story.run_release_checks(&case), Err(waiting(1)));
}

/// Attack: a leader logs a fake release of an officer's earlier order, so that the first emergency
/// order signed with a stolen key bypasses the rights panel.
#[test]
fn unsigned_release_does_not_make_an_officer_known() {
    let mut story = Story::new();
    let filing = story.other_case(2);
    let earlier = story.submit_filing(filing);
    let filing = story.emergency_filing();
    let case = story.submit_filing(filing);
    let seat = seat(Role::Workflow, 1);
    story.world.log_leaf(LeafContent::Release(ReleaseIntent {
        request: earlier.request.id(),
        selection: earlier.selection.id(),
        role: seat.role,
        slot: seat.slot,
        count: earlier.selection.count,
        recipient: earlier.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    }));

    let contact = contact_digest(CONTACT);
    let confirmed = true;
    story.log_statement(&case, "otto", Stated::CalledBack { contact, confirmed });
    assert_eq!(
        story.assess(&case),
        AssessedDisposition::Escalate { rule: 21 }
    );
}

/// An answered order makes its officer known for two years, but approvers remember it some weeks
/// longer. Otherwise an officer who was known when an emergency was assessed could be unknown at
/// its release, and the release would be refused for good.
#[test]
fn an_officer_is_known_for_two_years() {
    let mut story = Story::new();
    let filing = story.other_case(1);
    let answered = story.submit_filing(filing);
    story.approve(&answered);
    story.run_release_checks(&answered).unwrap();

    let mut earlier_orders = |number: u8, at: Timestamp| {
        story.world.now = at;
        let filing = story.other_case(number);
        let case = story.submit_filing(filing);
        story.world.sync();

        let (_, known_case) = story
            .world
            .assemble_case(&case, seat(Role::Workflow, 1))
            .unwrap();
        let officer = known_case.facts().unwrap().officer.clone();
        officer.unwrap().earlier_orders
    };

    let last = NOON.plus(HOUR * 24 * 365 * 2);
    assert_eq!(earlier_orders(2, last), 1);
    assert_eq!(earlier_orders(3, last.plus(HOUR)), 0);

    let follower = &story.world.follower;
    assert!(follower.facts().request(answered.request.id()).is_some());
}

/// Attack: the approvals of a request are reused for its narrowed next generation. Decisions by
/// reviewers and by the rights panel apply only to one request and one selection.
#[test]
fn approvals_are_void_after_narrowing() {
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.order = ORDER.replace("\"fraud\", \"label\"", "\"insult\", \"label\"");

    let wide = story.submit_filing(filing);
    let escalated = AssessedDisposition::Escalate { rule: 12 };
    assert_eq!(story.assess(&wide), escalated);

    story.log_panel_decision(&wide, "rita", 1, Decision::Approve);
    story.log_panel_decision(&wide, "rosa", 2, Decision::Approve);
    assert_eq!(story.assess(&wide), AssessedDisposition::Review);

    story.approve(&wide);

    let mut filing = story.filing(2);
    filing.order = ORDER.replace("\"fraud\", \"label\"", "\"insult\", \"label\"");
    filing.request.generation = 2;
    filing.request.scope[0].to.0 -= 10;

    let narrow = story.submit_filing(filing);

    // The new generation is not a duplicate of the one it replaces, but needs new decisions.
    assert_eq!(story.assess(&narrow), escalated);
    let refused = story.run_release_checks(&narrow).unwrap_err();
    assert_matches!(refused, ReleaseRefusal::Quorum(_), "{refused}");

    story.approve(&narrow);
    let refused = story.run_release_checks(&narrow).unwrap_err();
    assert_matches!(refused, ReleaseRefusal::Policy(_), "{refused}");

    story.log_panel_decision(&narrow, "rita", 1, Decision::Approve);
    story.log_panel_decision(&narrow, "rosa", 2, Decision::Approve);
    story.run_release_checks(&narrow).unwrap();
}

/// Attack: one person decides in two bodies, or decides on a request that they entered or made a
/// statement about.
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
        // A caseworker may also review, but only with the same key in both roles.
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

    // The person who entered the request is on the rights panel, so their seat does not count.
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.request.entered_by = name("rita");
    filing.order = ORDER.replace("\"fraud\", \"label\"", "\"insult\", \"label\"");

    let case = story.submit_filing(filing);
    for (person, number) in [("rita", 1), ("rosa", 2), ("rolf", 3)] {
        story.log_panel_decision(&case, person, number, Decision::Approve);
    }

    assert_eq!(
        story.assess(&case),
        AssessedDisposition::Escalate { rule: 12 }
    );
}

/// A logged change of the register, made by two people, takes effect at once. The authority is
/// suspended until the approver's own register has the same entry.
#[test]
fn a_logged_change_suspends_an_authority() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    let authority = name("tribunal-paris");
    let entry = story.world.register.authority(&authority).unwrap().clone();

    let logged = |digest| {
        LeafContent::AuthorityChange(AuthorityChange {
            authority: authority.clone(),
            digest,
        })
    };
    story.world.log_leaf(logged(entry.digest()));
    assert_eq!(story.assess(&case), AssessedDisposition::Review);

    story.world.log_leaf(logged(Digest([1; 32])));
    let invalid = RefusalCode::InvalidIssuingAuthority;
    assert_eq!(story.assess(&case), refusing_disposition(1, invalid));

    story.approve(&case);
    assert_matches!(
        story.run_release_checks(&case),
        Err(ReleaseRefusal::Policy(_))
    );
}

/// Attack: one administrator adds an authority to an approver's register, or the vaults alone log
/// one. A policy that admits its kind accepts it only if both have the same entry.
#[test]
fn an_admitted_authority_needs_the_log_and_the_own_register() {
    let invalid = refusing_disposition(1, RefusalCode::InvalidIssuingAuthority);
    let mut story = Story::new();
    story.world.use_policy(|_| {
        POLICY
            .replace("[\"tribunal-paris\", ", "[")
            .replace("# registered =", "registered =")
    });

    let recipient = &mut story.world.trust.recipients[0];
    (recipient.authorities, recipient.any_authority) = (Vec::new(), true);
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    assert_eq!(story.assess(&case), invalid);

    let authority = name("tribunal-paris");
    let digest = story.world.register.authority(&authority).unwrap().digest();
    let change = AuthorityChange { authority, digest };
    story.world.log_leaf(LeafContent::AuthorityChange(change));

    let own = std::mem::take(&mut story.world.register);
    assert_eq!(story.assess(&case), invalid);
    let abroad = register().replace("forum = \"FR\"", "forum = \"DE\"");
    story.world.register = Register::parse(&abroad).unwrap();
    assert_eq!(story.assess(&case), invalid);

    story.world.register = own;
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    story.approve(&case);
    story.run_release_checks(&case).unwrap();
    story.world.trust.recipients[0].any_authority = false;
    assert!(story.run_release_checks(&case).is_err());
}

/// Attack: outside witnesses are silenced after the checks, which delays the release. Meanwhile the
/// authority is suspended, or its order expires.
#[test]
fn change_after_the_checks_stops_the_release() {
    let seat = seat(Role::Workflow, 1);
    let paris = name("tribunal-paris");
    for is_suspended in [true, false] {
        let mut story = Story::new();
        let mut filing = story.filing(1);
        filing.order = ORDER.replace("2026-12-24T08:00:00Z", "2026-11-24T13:00:00Z");

        let case = story.submit_filing(filing);
        story.approve(&case);
        let approvable = story.world.approvable(&case, seat).unwrap();
        story
            .world
            .log_leaf(LeafContent::Release(*approvable.intent()));
        assert!(story.world.release_logged(&approvable).is_ok());

        if is_suspended {
            let authority = paris.clone();
            let digest = Digest([1; 32]);
            let change = AuthorityChange { authority, digest };
            story.world.log_leaf(LeafContent::AuthorityChange(change));
        } else {
            story.world.now = NOON.plus(HOUR);
        }

        let refused = story.world.release_logged(&approvable).unwrap_err();
        let outdated = ReleaseLoggedRefusal::Outdated;
        assert_eq!(refused, ReleaseRefusal::Logged(outdated));

        let refused = story.run_release_checks(&case).unwrap_err();
        assert_matches!(refused, ReleaseRefusal::Policy(_), "{refused}");
    }
}

/// Attack: an authority of another state claims that its order was issued in the jurisdiction that
/// keeps the records. This would bypass both its own state's law and the rule on which states may
/// ask directly.
#[test]
fn an_authority_orders_in_its_own_forum_only() {
    let mut story = Story::new();
    let abroad = register().replace("forum = \"FR\"", "forum = \"DE\"");
    story.world.register = Register::parse(&abroad).unwrap();
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    let invalid = RefusalCode::InvalidIssuingAuthority;
    assert_eq!(story.assess(&case), refusing_disposition(1, invalid));
    story.approve(&case);
    assert_matches!(
        story.run_release_checks(&case),
        Err(ReleaseRefusal::Policy(_))
    );
}

/// Attack: one authority or officer sends many small orders, each lawful by itself. Each approver
/// counts the day's total from its own releases.
#[test]
fn an_officers_day_is_counted_by_each_member() {
    let mut story = Story::new();
    for number in 1..=2 {
        let filing = story.other_case(number);
        let case = story.submit_filing(filing);
        story.approve(&case);
        story.run_release_checks(&case).unwrap();
    }

    let filing = story.other_case(3);
    let case = story.submit_filing(filing);
    story.approve(&case);

    let refused = story.run_release_checks(&case).unwrap_err();
    let over = matches!(
        &refused,
        ReleaseRefusal::Policy(PolicyRefusal::OrderBudget { what, used: 2, .. }) if what.contains("officer")
    );
    assert!(over && refused.may_pass_later(), "{refused}");

    // A trust file without budgets for orders allows no order.
    story.world.trust.budget.orders = Default::default();
    assert!(story.run_release_checks(&case).is_err());

    // Other approvers keep their own count, and the budget is new on the next day.
    story.world.trust = Story::new().world.trust;
    story.world.use_policy(|_| POLICY.to_owned());

    let other: Seat = seat(Role::LegalReview, 1);
    assert!(story.world.approvable(&case, other).is_ok());
    story.world.now = NOON.plus(13 * HOUR);
    story.run_release_checks(&case).unwrap();
}

#[test]
fn every_subject_of_an_order_counts_against_its_officer() {
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.order = ORDER.replace("\"account-1\"", "\"account-1\", \"account-2\"");
    filing.accounts = vec![1, 2];
    let mut line = filing.request.scope[0].clone();
    line.subject = subject(2);
    filing.request.scope.push(line);
    filing.request.scope.sort();

    let case = story.submit_filing(filing);
    story.approve(&case);

    story.world.trust.budget.orders.subjects_per_officer_day = 1;
    let expected = PolicyRefusal::OrderBudget {
        what: "subjects of the officer",
        used: 0,
        more: 2,
        budget: 1,
    };
    assert_eq!(story.run_release_checks(&case), Err(expected.into()));

    story.world.trust.budget.orders.subjects_per_officer_day = 2;
    assert_eq!(story.run_release_checks(&case), Ok(()));
}

#[test]
fn an_approvers_clock_alone_does_not_refuse_an_order_as_expired() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    let signed_at = |story: &mut Story, now: Timestamp| {
        let world = &mut story.world;
        world.sync();
        let (_, known) = world.assemble_case(&case, seat(Role::Workflow, 1)).unwrap();
        Judgement::evaluate_to_sign(&known, &case.request, &world.case_sources(), now)
            .unwrap()
            .map(|judgement| judgement.disposition())
    };

    let expired = Timestamp::parse_rfc3339("2026-12-24T08:00:00Z").unwrap();
    assert_eq!(signed_at(&mut story, expired), None);
    assert_eq!(
        signed_at(&mut story, NOON),
        Some(AssessedDisposition::Review)
    );

    // Further leaves move the log's time.
    story.world.now = expired;
    story.approve(&case);

    let refusal = refusing_disposition(7, RefusalCode::Expired);
    assert_eq!(signed_at(&mut story, expired), Some(refusal));
}

/// A leader's clock may be ten seconds ahead of an approver's. A request that it has only just
/// logged is still released.
#[test]
fn a_leaf_from_a_clock_that_is_ahead_delays_no_release() {
    let mut story = Story::new();
    story.world.now = NOON.plus(STAMP_LEAD);
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    story.approve(&case);
    story.world.now = NOON;
    let seat = seat(Role::Workflow, 1);
    assert!(story.world.approvable(&case, seat).is_ok());
}

#[test]
fn a_request_that_is_dated_far_ahead_counts_as_logged_now() {
    let mut story = Story::new();
    story.world.now = NOON.plus(5 * HOUR);
    let filing = story.filing(1);
    let case = story.submit_filing(filing);
    story.world.now = NOON;
    story.world.folded_checkpoint();

    let history = story.world.follower.facts().request(case.request.id());
    let logged = history.unwrap().logged().unwrap();
    assert_eq!(logged.logged_at, NOON.plus(STAMP_LEAD));
}

/// Attack: an order without a period is entered for an earlier time, to get a number that the
/// account has replaced since the order was issued.
#[test]
fn an_order_without_a_period_covers_only_the_current_number() {
    for (minutes_ago, is_current) in [(0, true), (10, true), (20, false), (200, false)] {
        let mut story = Story::new();
        let mut filing = story.filing(1);
        let (head, _) = ORDER.split_once("\"scope\"").unwrap();
        let scope = r#"{"subjects": ["account-1"], "kinds": ["phone"], "purpose": "identify"}"#;
        filing.order = format!("{head}\"scope\": {scope}}}");

        let now = story.world.now.minute().0;
        let line = &mut filing.request.scope[0];
        line.categories = vec![Category::Phone];
        line.from = Minute(now - minutes_ago);
        line.to = Minute(now + 1);

        let case = story.submit_filing(filing);
        if is_current {
            story.world.sync();
            story
                .world
                .assemble_case(&case, seat(Role::Workflow, 1))
                .unwrap();
        } else {
            let beyond = CaseRefusal::Beyond("scope.window");
            assert_eq!(story.case_refusal(&case), beyond, "{minutes_ago}");
        }
    }
}

/// Attack: the vaults are rolled back in order to reset an officer's daily budget, or to lift an
/// authority's suspension.
#[test]
fn continued_log_keeps_officer_budgets_and_suspensions() {
    let authority = name("parquet-paris");
    let digest = Digest([1; 32]);
    let mut story = Story::new();
    story.world.trust.budget.orders.requests_per_officer_day = 1;
    story
        .world
        .log_leaf(LeafContent::AuthorityChange(AuthorityChange {
            authority: authority.clone(),
            digest,
        }));

    let released = story.submit_filing(story.filing(1));
    story.approve(&released);
    story.run_release_checks(&released).unwrap();

    continue_log(&mut story.world, 3);
    let again = story.submit_filing(story.other_case(3));
    story.approve(&again);

    let expected = PolicyRefusal::OrderBudget {
        what: "orders of the officer",
        used: 1,
        more: 1,
        budget: 1,
    };
    assert_eq!(
        story.run_release_checks(&again),
        Err(ReleaseRefusal::Policy(expected))
    );
    assert_eq!(
        story.world.follower.order_history().authority(&authority),
        Some(digest)
    );
}
