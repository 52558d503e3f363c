//! Tests rules R15 to R25 and R27 with the order available: the cases that pass, fail, and need a
//! human.

use std::assert_matches;

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Digest, Timestamp};

use super::world::{DAY, HOUR, NOON, World, european, line, name, shipped, without_urgent_traffic};
use crate::case::{
    AttributionPoint, EarlierFact, EnforcingAnswer, HoldFact, NoticeFact, NotificationFact,
    PanelRefusal,
};
use crate::order::Validator;
use crate::vocabulary::{Conflict, IssuerKind, Priority, ProtectedSubject, SubjectRole};
use crate::{Disposition, Outcome, Reason, RuleId as R, Stage};

#[test]
fn r15_windows_and_attributions() {
    World::traffic().passes(R::R15);
    let mut long = World::traffic();
    long.request.scope = vec![line(1, 266_401)];
    long.fails(R::R15, Code::Overbroad, "window");

    let point = |address: &str, port, at, shared| {
        let address = address.parse().unwrap();
        World::changed(|w| {
            w.case.points = vec![AttributionPoint {
                address,
                port,
                at,
                shared,
            }]
        })
    };

    point("192.0.2.1", Some(443), Some(NOON), None).fails(R::R15, Code::ManifestErrors, "address");
    for private in [
        "10.1.2.3",
        "100.64.0.1",
        "127.0.0.1",
        "2001:db8::1",
        "::ffff:8.8.8.8",
        "fe80::1",
        "0.1.2.3",
        "198.18.0.1",
    ] {
        point(private, Some(443), Some(NOON), None).fails(R::R15, Code::ManifestErrors, "address");
    }

    point("8.8.8.8", Some(443), Some(NOON), Some(true)).passes(R::R15);
    point("2a00::1", None, Some(NOON), None).passes(R::R15);
    point("8.8.8.8", None, Some(NOON), Some(false)).passes(R::R15);
    point("8.8.8.8", Some(443), None, None).fails(R::R15, Code::InsufficientInformation, "instant");
    point("8.8.8.8", None, Some(NOON), Some(true)).fails(
        R::R15,
        Code::InsufficientInformation,
        "port",
    );

    point("8.8.8.8", Some(0), Some(NOON), None).fails(R::R15, Code::ManifestErrors, "port");
    point("8.8.8.8", Some(1), Some(Timestamp(NOON.0 + 1)), None).fails(
        R::R15,
        Code::ManifestErrors,
        "future",
    );
    point("8.8.8.8", None, Some(NOON), None).needs_reviewers(R::R15, "shared");
}

#[test]
fn r16_and_r17_go_by_the_instrument_too() {
    let mut many = World::traffic();
    many.request.scope = (1..=6).map(|subject| line(subject, 43_200)).collect();
    many.fails(R::R16, Code::Overbroad, "subjects");
    many.request.scope.pop();
    many.passes(R::R16);

    let text = super::world::SHIPPED[0].1.replacen(
        "purposes = [\"identify\"]\nissuers",
        "purposes = [\"history\"]\nissuers",
        2,
    );

    let world = World::new();
    let other = crate::Policy::parse(&text).unwrap();
    let found = world.evaluate_under(&other).findings()[&R::R17]
        .outcome
        .clone();
    assert_matches!(
        found,
        Outcome::Fail {
            code: Code::ServiceNotCovered,
            ..
        }
    );
    world.passes(R::R17);
}

#[test]
fn r18_reach_of_custody_and_instrument() {
    World::new().passes(R::R18);
    let text = super::world::SHIPPED[0].1;
    let under = |from: &str, to: &str| {
        let changed = text.replace(from, to);
        assert_ne!(changed, text);
        let policy = crate::Policy::parse(&changed).unwrap();
        World::changed(|w| w.policy = policy)
    };

    let mla = Code::NotReachableUseMla;
    under("reach = [\"DE\", \"FR\"]", "reach = [\"FR\"]").fails(R::R18, mla, "instrument");
    under("route = \"direct\"", "route = \"mutual-legal-assistance\"").fails(R::R18, mla, "mutual");
    under("forums = [\"DE\"]", "forums = [\"FR\"]").fails(R::R18, mla, "directly");
    under(
        "forums = [\"DE\"]\nnever = []",
        "forums = []\nnever = [\"DE\"]",
    )
    .fails(R::R18, mla, "never");
    World::changed(|w| w.case.order.instrument = name("a-letter")).is_not_about(R::R18);
}

#[test]
fn r19_conflict_of_law() {
    World::new().passes(R::R19);
    World::changed(|w| w.case.conflict = Some(Conflict::Possible))
        .needs_human(R::R19, "third country");
    let vague = Code::InsufficientInformation;
    World::changed(|w| w.case.conflict = None).fails(R::R19, vague, "nobody looked");
    World::changed(|w| w.case.conflict = Some(Conflict::Confirmed)).fails(
        R::R19,
        Code::ConflictOfLaw,
        "conflict",
    );
}

#[test]
fn r20_not_answered_before() {
    World::new().passes(R::R20);
    let earlier = |change: fn(&mut EarlierFact)| {
        World::changed(|w| {
            let mut fact = EarlierFact {
                authority: w.request.authority.clone(),
                reference: w.request.reference.clone(),
                scope: w.request.scope.clone(),
                documents: w.request.documents,
                answered: true,
                is_for_last_address: false,
                may_be_repeated: false,
                ending: None,
            };
            change(&mut fact);
            w.case.earlier = Some(vec![fact]);
        })
    };

    earlier(|_| {}).fails(R::R20, Code::Duplicate, "same authority");

    // If the earlier request was refused, withdrawn or lapsed, the authority may ask again, and the
    // reviewers are told.
    earlier(|e| e.answered = false).needs_reviewers(R::R20, "elsewhere");

    // Order shopping: another authority or case asks with the same documents or about the same
    // subject.
    earlier(|e| e.authority = name("polizei-berlin")).needs_reviewers(R::R20, "elsewhere");
    earlier(|e| (e.documents, e.reference) = (Digest([1; 32]), "2025/9".to_owned()))
        .needs_reviewers(R::R20, "subject");
    earlier(|e| {
        (e.documents, e.reference, e.scope) = (Digest([1; 32]), "x".to_owned(), vec![line(9, 5)]);
    })
    .passes(R::R20);

    // If earlier requests were not looked up, the rule fails despite the approvals.
    let vague = Code::InsufficientInformation;
    World::changed(|w| w.case.earlier = None).fails(R::R20, vague, "nobody looked");
}

/// A duplicate of an answered order is detected even if it is entered differently the second time.
#[test]
fn r20_finds_an_order_that_is_entered_in_another_way() {
    let again = |change: fn(&mut World)| {
        World::changed(|world| {
            world.request.scope = vec![line(7, 60)];
            world.case.earlier = Some(vec![EarlierFact {
                authority: world.request.authority.clone(),
                reference: "EPOC 2026/0471".to_owned(),
                scope: world.request.scope.clone(),
                documents: Digest([1; 32]),
                answered: true,
                is_for_last_address: false,
                may_be_repeated: false,
                ending: None,
            }]);
            world.request.reference = "epoc-2026-0471".to_owned();
            change(world);
        })
    };

    let repeated = |change| again(change).fails(R::R20, Code::Duplicate, "same authority");
    repeated(|_| {});
    repeated(|world| world.request.recipient.name = name("another-desk"));
    repeated(|world| world.request.scope[0].from.0 += 1);
    repeated(|world| world.request.scope[0].categories.truncate(1));

    let split = |world: &mut World, gap: u32| {
        let mut first = line(7, 60);
        let mut second = line(7, 60);
        first.to.0 -= 30;
        second.from = first.to;
        second.from.0 += gap;
        world.request.scope = vec![first, second];
    };

    let mut halves = again(|_| {});
    split(&mut halves, 0);
    halves.fails(R::R20, Code::Duplicate, "same authority");

    // Conversely, two answered windows together cover a single new one, unless there is a gap
    // between them.
    for (gap, is_repeated) in [(0, true), (1, false)] {
        let mut whole = again(|_| {});
        split(&mut whole, gap);
        let asked = std::mem::replace(&mut whole.request.scope, vec![line(7, 60)]);
        whole.case.earlier.as_mut().unwrap()[0].scope = asked;

        if is_repeated {
            whole.fails(R::R20, Code::Duplicate, "same authority")
        } else {
            whole.needs_reviewers(R::R20, "subject")
        }
    }

    let new = |change| again(change).needs_reviewers(R::R20, "subject");
    new(|world| world.request.scope[0].from.0 -= 1);
    new(|world| world.request.reference = "EPOC 2026/0472".to_owned());
    new(|world| world.request.reference = "EPOC 0471/2026".to_owned());
}

#[test]
fn r21_emergencies() {
    World::new().is_not_about(R::R21);
    World::emergency().passes(R::R21);
    let fails = |change: fn(&mut World), code, field| {
        let mut world = World::emergency();
        change(&mut world);
        world.fails(R::R21, code, field);
    };

    let forged = Code::Authenticity;
    fails(
        |w| w.case.order.threat = None,
        Code::InsufficientInformation,
        "threat",
    );
    fails(|w| w.case.callback = None, forged, "callback");
    fails(
        |w| w.case.callback.as_mut().unwrap().by = name("clerk"),
        forged,
        "entered",
    );

    fails(
        |w| w.case.callback.as_mut().unwrap().contact = Digest([1; 32]),
        forged,
        "registered",
    );
    fails(
        |w| w.case.callback.as_mut().unwrap().confirmed = false,
        forged,
        "confirm",
    );

    fails(
        |w| w.case.officer.as_mut().unwrap().emergencies_today = 2,
        forged,
        "more emergencies",
    );
    fails(|w| w.case.officer = None, forged, "register");
    fails(
        |w| {
            w.request.purpose = Purpose::History;
            w.policy = without_urgent_traffic();
        },
        Code::ManifestErrors,
        "no emergency",
    );

    // At intake there is still time to make a correct call-back, so the request is incomplete
    // rather than refused.
    let early = |change: fn(&mut World), code, field| {
        let mut world = World::emergency();
        world.stage = crate::Stage::Intake;
        change(&mut world);
        world.fails(R::R21, code, field);
    };
    early(
        |w| w.case.callback = None,
        Code::Incomplete,
        "none was made yet",
    );

    early(
        |w| w.case.callback.as_mut().unwrap().contact = Digest([1; 32]),
        Code::Incomplete,
        "registered",
    );
    early(
        |w| w.case.callback.as_mut().unwrap().by = name("clerk"),
        Code::Incomplete,
        "entered",
    );

    early(
        |w| w.case.callback.as_mut().unwrap().confirmed = false,
        forged,
        "confirm",
    );

    let mut new = World::emergency();
    new.case.officer.as_mut().unwrap().earlier_orders = 0;
    new.needs_human(R::R21, "first order");
    assert_matches!(
        new.evaluate().disposition(),
        Disposition::Escalate { rule: R::R21 }
    );

    // An emergency never lowers the policy's quorums.
    let mut hasty = World::emergency();
    hasty.decisions.truncate(2);
    hasty.fails(R::R26, Code::Authenticity, "quorum");
}

#[test]
fn r22_validation_is_timed() {
    World::new().is_not_about(R::R22);
    World::emergency().is_not_about(R::R22);
    let police = |due: Option<Timestamp>| {
        let mut world = World::emergency();
        world.set_issuer(IssuerKind::Police);
        world.case.validate_by = due;
        world
    };

    let received = NOON.0 - HOUR;
    police(Some(Timestamp(received + 48 * HOUR))).passes(R::R22);
    police(None).fails(R::R22, Code::InsufficientInformation, "timer");
    police(Some(Timestamp(received + 48 * HOUR + 1))).fails(R::R22, Code::ManifestErrors, "later");

    let mut overdue = police(Some(NOON));
    overdue.fails(R::R22, Code::InvalidIssuingAuthority, "passed");

    // A later validation counts only if it comes from an authority that could have issued the
    // order, and not from another police force.
    let mut validated_by = |kind| {
        let document = overdue.case.document.as_mut().unwrap();
        let authority = name("staatsanwaltschaft-berlin");
        document.validated_by = Some(Validator { kind, authority });
        overdue.outcome(R::R22)
    };
    assert_eq!(validated_by(IssuerKind::Prosecutor), Outcome::NotApplicable);
    assert_ne!(validated_by(IssuerKind::Police), Outcome::NotApplicable);
}

/// If the issuing authority notifies the enforcing authority with the order, the ten days run from
/// receipt, and only the release waits.
#[test]
fn r23_notified_with_the_order() {
    World::new().is_not_about(R::R23);
    let with = |days: u64, answer: Option<EnforcingAnswer>| {
        let mut world = World::traffic();
        world.now = Timestamp(NOON.0 - HOUR + days * DAY);
        world.case.notification = answer.map(|answer| NotificationFact {
            notified_at: world.now,
            answer,
        });
        world
    };

    for silent in [None, Some(EnforcingAnswer::None)] {
        let mut open = with(9, silent);
        open.needs_human(R::R23, "open");
        assert_eq!(open.evaluate().disposition(), Disposition::HoldForAuthority);

        open.stage = crate::Stage::Intake;
        open.is_not_about(R::R23);
        assert_eq!(open.evaluate().disposition(), Disposition::Review);

        with(10, silent).passes(R::R23);
        let mut urgent = with(0, silent);
        urgent.case.order.priority = Priority::Emergency;
        urgent.passes(R::R23);
    }

    with(1, Some(EnforcingAnswer::Cleared)).passes(R::R23);
    let mut objected = with(11, Some(EnforcingAnswer::Objected));
    objected.fails(R::R23, Code::EnforcingAuthority, "objects");
    objected.stage = crate::Stage::Intake;
    objected.fails(R::R23, Code::EnforcingAuthority, "objects");
}

#[test]
fn r23_notified_by_the_provider() {
    let with = |fact: Option<(u64, EnforcingAnswer)>| {
        let mut world = World::traffic();
        world.policy = european("by = \"issuing-authority\"", "by = \"provider\"");
        world.case.notification = fact.map(|(ago, answer)| NotificationFact {
            notified_at: Timestamp(NOON.0 - ago),
            answer,
        });
        world
    };
    with(None).needs_human(R::R23, "not notified");
    with(Some((HOUR, EnforcingAnswer::None))).needs_human(R::R23, "open");
    assert_eq!(
        with(Some((HOUR, EnforcingAnswer::None)))
            .evaluate()
            .disposition(),
        Disposition::HoldForAuthority
    );

    with(Some((240 * HOUR, EnforcingAnswer::None))).passes(R::R23);
    with(Some((HOUR, EnforcingAnswer::Objected))).fails(
        R::R23,
        Code::EnforcingAuthority,
        "objects",
    );

    // An emergency does not wait.
    let mut urgent = with(Some((HOUR, EnforcingAnswer::None)));
    urgent.case.order.priority = Priority::Emergency;
    urgent.passes(R::R23);
}

#[test]
fn r24_notice_or_gag() {
    World::new().passes(R::R24);
    let gag = |recorded: u64, ordered: Option<u64>| {
        World::changed(|w| {
            w.case.order.gag_until = ordered.map(|days| Timestamp(NOON.0 + days * DAY));
            let until = Timestamp(NOON.0 + recorded * DAY);
            w.case.notice = Some(NoticeFact::Gagged { until });
        })
    };
    gag(90, Some(90)).passes(R::R24);
    gag(90, Some(91)).fails(R::R24, Code::ManifestErrors, "not the order's");
    gag(90, None).fails(R::R24, Code::ManifestErrors, "gag");
    gag(400, Some(400)).fails(R::R24, Code::ManifestErrors, "longer");
    World::changed(|w| w.case.notice = None).fails(R::R24, Code::Incomplete, "notice");

    World::changed(|w| w.case.notice = Some(NoticeFact::ProviderInforms)).fails(
        R::R24,
        Code::ManifestErrors,
        "provider",
    );

    let mut us = World::under(
        shipped("US"),
        "subpoena",
        "18 USC 2703(c)(2)",
        "fbi",
        IssuerKind::Agency,
    );
    us.case.notice = Some(NoticeFact::ProviderInforms);
    us.passes(R::R24);
    us.case.order.gag_until = Some(Timestamp(NOON.0 + DAY));
    us.fails(R::R24, Code::ManifestErrors, "gag");
}

#[test]
fn r25_protected_subjects_go_to_the_panel() {
    World::new().passes(R::R25);
    for protected in ProtectedSubject::ALL {
        let mut world = World::changed(|w| w.case.protected = Some([*protected].into()));
        world.needs_human(R::R25, "protected");
        assert_matches!(
            world.evaluate().disposition(),
            Disposition::Escalate { rule: R::R25 }
        );
        world.case.panel = vec![name("rita"), name("rosa")];
        world.passes(R::R25);
    }
    let vague = Code::InsufficientInformation;
    World::changed(|w| w.case.protected = None).fails(R::R25, vague, "nobody looked");
}

#[test]
fn r25_the_panel_decides_again_and_the_reviewers_read_that_it_refused() {
    let escalated = Disposition::Escalate { rule: R::R25 };
    for mut world in [World::new(), World::emergency()] {
        world.case.panel_refusal = Some(PanelRefusal::BeforeApproval);
        for stage in [Stage::Release, Stage::Intake] {
            world.stage = stage;
            let reason = Reason::PanelRefusedBefore;
            assert_eq!(world.outcome(R::R25), Outcome::NeedsHuman { reason });
            assert_eq!(world.evaluate().disposition(), escalated);
        }

        world.case.panel = vec![name("rita"), name("rosa")];
        assert_eq!(world.evaluate().disposition(), Disposition::Review);
        world.needs_reviewers(R::R25, "the rights panel refused");
    }

    let mut world = World::changed(|w| w.case.panel_refusal = Some(PanelRefusal::AfterApproval));
    world.passes(R::R25);
    world.stage = Stage::Intake;
    assert_eq!(world.evaluate().disposition(), escalated);
}

#[test]
fn r27_hold_before_review() {
    World::new().passes(R::R27);
    let hold =
        |placed_at, until| World::changed(|w| w.case.hold = Some(HoldFact { placed_at, until }));
    World::changed(|w| w.case.hold = None).fails(R::R27, Code::Incomplete, "none");
    hold(Timestamp(NOON.0 + 1), Timestamp(u64::MAX)).fails(R::R27, Code::Incomplete, "not placed");
    hold(Timestamp(0), NOON).fails(R::R27, Code::Incomplete, "ended");
}

/// Findings are logged, so they must not name a subject, person, authority or address.
#[test]
fn findings_name_nobody() {
    let mut world = World::changed(|w| {
        w.case.officer = None;
        w.case.points = vec![AttributionPoint {
            address: "10.20.30.40".parse().unwrap(),
            port: None,
            at: None,
            shared: None,
        }];
        w.case.protected = Some([ProtectedSubject::Journalist].into());
    });
    world.case.order.subject_role = SubjectRole::Witness;

    let text = format!("{:?}", world.evaluate());
    for secret in [
        "weber",
        "berlin",
        "10.20",
        "ournalist",
        "clerk",
        "phones that",
    ] {
        assert!(!text.contains(secret), "{secret}: {text}");
    }
}

#[test]
fn all_rules_permit_the_largest_scope() {
    let mut world = World::new();
    world.request.scope = (0..256).map(|n| line(1 + (n % 10) as u8, 60)).collect();
    let lines = world.request.scope.iter_mut().enumerate();
    for (index, line) in lines {
        line.to.0 -= index as u32;
        line.from.0 = line.to.0 - 1;
    }
    assert!(world.evaluate().permits());
    super::request::benchmark(|| world.evaluate());
}
