//! Tests the file that publishes a request once its gag has ended. It must show no more than the
//! log proves, and nothing about any other request.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_client::opened::OpenedRequest;
use bailiwick_client::receipt::{ReceiptError, WrongReceipt};
use bailiwick_envelope::approval::{
    Approval, ApprovalStatement, Decision, DecisionSignature, RefusalCode,
};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms, ReviewQuorum};
use bailiwick_envelope::leaf::{LeafContent, LeafKind};
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::people::Caseworker;
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_types::{Category, Digest, RequestId, Role, Timestamp};

use crate::receipt::{
    approve, disclosed, opened, opened_kinds, request, reviewer, settle, statement, trust,
};
use crate::support::{World, name, slot};

#[tokio::test]
async fn a_request_is_not_opened_on_the_word_of_an_unlisted_person() {
    let mut world = disclosed(2);
    settle(&mut world);
    let mut trust = trust(&world);
    let opened = opened(world, &trust).await.expect("opened");
    for (word, is_valid) in [("notice-settled", true), ("called-back", false)] {
        trust.jurisdictions[0].caseworkers = vec![Caseworker {
            person: name("anna"),
            key: IdentityKey::of(&reviewer(Role::Workflow, 1)),
            is_passkey: false,
            states: [word.to_owned()].into(),
        }];
        assert_eq!(opened.verify(&trust).is_ok(), is_valid, "{word}");
    }
}

/// A request's leaves may be published once its gag has ended, and not before.
#[tokio::test]
async fn a_request_is_opened_once_notice_is_settled() {
    let gagged = disclosed(2);
    let mut world = disclosed(2);
    let trust = trust(&world);
    let early = opened(gagged, &trust).await;
    assert_matches!(early, Err(ReceiptError::Wrong(WrongReceipt::Missing(_))));

    settle(&mut world);
    let opened = opened(world, &trust).await.expect("opened");
    let read = OpenedRequest::parse(&opened.to_text()).expect("as it was written");

    // The leaves are the request, its selection, four approvals, four releases, and the statement.
    assert_eq!(read.verify(&trust).expect("proven").len(), 11);
    let refused = |change: fn(&mut OpenedRequest)| {
        let mut changed = opened.clone();
        change(&mut changed);
        changed.verify(&trust).is_err()
    };
    assert!(refused(|opened| drop(opened.leaves.pop())), "under the gag");
    assert!(refused(|opened| opened.leaves.swap(0, 1)));
    assert!(refused(|opened| opened.leaves[3].index += 1));
    assert!(refused(|opened| opened.request = RequestId([0; 32])));
}

/// Attack: the subject wants to learn of a secret case about themselves. With the order and the
/// policies, they test the findings with and without such a case against the digest that an
/// approver signed. Or they look for traces of an objection that the file omits.
#[tokio::test]
async fn an_opened_request_reveals_no_other_request() {
    let id = request().id();
    let mut world = disclosed(2);
    let trust = trust(&world);
    let seat = (Role::Workflow, slot(1));
    let assessment = Assessment {
        request: id,
        role: seat.0,
        slot: seat.1,
        disposition: AssessedDisposition::Review,
        findings: Digest([9; 32]),
        terms: CaseTerms::default(),
        quorum: ReviewQuorum::default(),
        notice: NoticeTerms::default(),
        at: Timestamp(45),
        signature: Signature([0; 64]),
    };

    let refusal = SignedRefusal {
        request: id,
        role: seat.0,
        slot: seat.1,
        check: "policy".to_owned(),
        reason: "the same as an earlier one".to_owned(),
        refused_at: Timestamp(55),
        signature: Signature([0; 64]),
    };

    let assessment = Assessment::sign(assessment, &world.members[&seat]);
    let refusal = refusal.sign(&world.members[&seat]);
    world.log(LeafContent::Assessment(assessment));
    world.log(LeafContent::MemberRefusal(Box::new(refusal)));

    // One reviewer objected because of another request, and one for a different reason. Both took
    // their objection back.
    for (role, code) in [
        (Role::Workflow, RefusalCode::Duplicate),
        (Role::LegalReview, RefusalCode::Overbroad),
    ] {
        let objection = ApprovalStatement {
            decision: Decision::Refuse(code),
            ..statement(&world, (role, 3))
        };
        let objection = Approval::sign(objection, &reviewer(role, 3));
        world.log(LeafContent::Decision(Box::new(objection.clone())));
        look_again(&mut world, &objection, LookAction::TakeBack);
    }

    // The rights panel allowed the request to continue.
    let decided = statement(&world, (Role::Workflow, 1));
    let key = reviewer(Role::Workflow, 1);
    let cleared = PanelDecision {
        request: id,
        selection: decided.selection,
        seat: slot(1),
        decision: Decision::Approve,
        checklist: Digest([8; 32]),
        at: Timestamp(56),
        key: IdentityKey::of(&key),
        signature: DecisionSignature::Key(Signature([0; 64])),
    };
    world.log(LeafContent::Panel(Box::new(PanelDecision::sign(
        cleared, &key,
    ))));

    // A second look at an approval reveals no objection, so it is published.
    look_again(
        &mut world,
        &Approval::sign(decided, &key),
        LookAction::Confirm,
    );
    world.log(LeafContent::Delivery {
        request: id,
        count: 1,
    });

    settle(&mut world);
    let kinds = opened_kinds(world, &trust).await;

    // The file has as many leaves as it would for a request without objections.
    assert_eq!(kinds.len(), 13);
    let expected = [
        LeafKind::Request,
        LeafKind::Selection,
        LeafKind::Decision,
        LeafKind::Release,
        LeafKind::SecondLook,
        LeafKind::Delivery,
        LeafKind::Statement,
    ];
    assert_eq!(kinds.into_iter().collect::<BTreeSet<_>>(), expected.into());
}

/// Logs a second look at `decision` by the reviewer who made it.
fn look_again(world: &mut World, decision: &Approval, action: LookAction) {
    let key = reviewer(decision.statement.role, decision.statement.slot.number());
    let look = SecondLookStatement::about(decision, action, Timestamp(57));
    world.log(LeafContent::SecondLook(Box::new(SecondLook::sign(
        look, &key,
    ))));
}

/// A refusal as a duplicate would reveal an earlier request, which may still be secret.
#[tokio::test]
async fn an_opened_duplicate_tells_of_no_earlier_request() {
    let mut world = World::new();
    let trust = trust(&world);
    let id = request().id();
    let code = RefusalCode::Duplicate;
    world.log(LeafContent::Request { request: id });
    world.log(LeafContent::Refusal { request: id, code });
    settle(&mut world);
    let kinds = opened_kinds(world, &trust).await;
    assert_eq!(kinds, [LeafKind::Request, LeafKind::Statement]);
}

/// A refused authority must not learn from the public file how many records the subject has.
#[tokio::test]
async fn an_opened_refusal_tells_nothing_of_its_subject() {
    let mut world = World::new();
    let trust = trust(&world);
    let id = request().id();
    let selection = Selection::of(id, [(Digest([4; 32]), Category::Ip)]);
    world.log(LeafContent::Request { request: id });
    world.log(LeafContent::Selection(selection));
    approve(
        &mut world,
        (Role::Workflow, 1),
        &reviewer(Role::Workflow, 1),
    );

    let code = RefusalCode::Overbroad;
    world.log(LeafContent::Refusal { request: id, code });
    let reason = "it was about Anna".to_owned();
    let by = name("intake-1");
    world.log(LeafContent::Recall {
        request: id,
        reason,
        by,
    });

    settle(&mut world);
    let kinds = opened_kinds(world, &trust).await;
    let expected = [LeafKind::Request, LeafKind::Refusal, LeafKind::Statement];
    assert_eq!(kinds, expected);
}
