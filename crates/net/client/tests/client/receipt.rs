//! Tests the facts that a disclosure's receipt proves, and that changing any byte makes it invalid.

#[path = "../../../../core/envelope/tests/passkeys/signer.rs"]
mod signer;

use std::assert_matches;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bailiwick_api::log::ReadLog;
use bailiwick_api::session::CertificateList;
use bailiwick_client::TrustFile;
use bailiwick_client::opened::{OpenedRequest, open_request};
use bailiwick_client::receipt::{
    FORMAT, Receipt, ReceiptError, ReceiptForm, ReceiptLeaf, ReceiptRequest, SUBJECT_FORMAT,
    WrongReceipt, make_receipt,
};
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision, RosterReference};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::certificate::TrustedReviewer;
use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::excerpt::RequestExcerpt;
use bailiwick_envelope::leaf::{LeafContent, LeafKind, OpenedLeaf};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::roster::Departure;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{Canonical, IdentityKey, Signature, SigningKey};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_tlog::{MerkleTree, leaf_hash};
use bailiwick_transport::Procedure;
use bailiwick_types::{
    Category, Digest, Minute, RequestState, Role, Slot, SubjectPseudonym, Timestamp, codec,
};
use tokio::net::TcpListener;

use crate::support::{Vault, World, answer, cluster, directory, france, name, slot};

const SUBJECT: [u8; 16] = [0xab; 16];

pub(crate) fn request() -> DisclosureRequest {
    DisclosureRequest {
        jurisdiction: france(),
        forum: france(),
        scope: vec![ScopeLine {
            subject: SubjectPseudonym(SUBJECT),
            categories: vec![Category::Ip],
            from: Minute(10),
            to: Minute(20),
        }],
        purpose: Purpose::History,
        legal_basis: "CPP 60-1".to_owned(),
        authority: name("parquet-paris"),
        reference: "case 4711".to_owned(),
        entered_by: name("intake-1"),
        documents: Digest([1; 32]),
        recipient: Recipient {
            name: name("desk"),
            key: DecapsulationKey::from_bytes(&[3; 32]).encapsulation_key(),
            certificate: Digest([2; 32]),
        },
        cap: 10,
        not_after: Timestamp(99),
        forum_policy: Digest([5; 32]),
        custody_policy: Digest([6; 32]),
        generation: 1,
        salt: [7; 32],
    }
}

/// Returns the signing key of a slot's reviewer.
pub(crate) fn reviewer(role: Role, number: u8) -> SigningKey {
    SigningKey::from_bytes(&[128 + role.code() * 16 + number; 32])
}

pub(crate) fn approve(world: &mut World, at: (Role, u8), key: &SigningKey) {
    let approval = Approval::sign(statement(world, at), key);
    world.log(LeafContent::Decision(Box::new(approval)));
}

pub(crate) fn statement(world: &World, (role, number): (Role, u8)) -> ApprovalStatement {
    let id = request().id();
    let certificate = world.certificate.body.id();
    let selection = Selection::of(id, [(Digest([4; 32]), Category::Ip)]);
    ApprovalStatement {
        request: id,
        selection: selection.id(),
        role,
        slot: slot(number),
        rosters: vec![RosterReference {
            certificate,
            roster: 0,
        }],
        decision: Decision::Approve,
        checklist: Digest([8; 32]),
        decided_at: Timestamp(50),
    }
}

/// Builds a log with a disclosure: `approvals` approvals from each committee, followed by two
/// releases from each.
pub(crate) fn disclosed(approvals: u8) -> World {
    disclosed_after(|world| {
        for role in Role::ALL {
            for number in 1..=approvals {
                approve(world, (role, number), &reviewer(role, number));
            }
        }
    })
}

fn disclosed_after(approvals: impl FnOnce(&mut World)) -> World {
    released_in(World::new(), approvals)
}

/// Logs the request, its selection and `approvals`, followed by the releases of two approvers of
/// each committee.
fn released_in(mut world: World, approvals: impl FnOnce(&mut World)) -> World {
    let id = request().id();
    world.log(LeafContent::Request { request: id });
    world.log(LeafContent::Selection(selection()));
    approvals(&mut world);
    for role in Role::ALL {
        for number in 1..=2 {
            release(&mut world, (role, number));
        }
    }
    world.fill(3, 9);
    world
}

fn selection() -> Selection {
    Selection::of(request().id(), [(Digest([4; 32]), Category::Ip)])
}

fn release(world: &mut World, (role, number): (Role, u8)) {
    let request = request();
    let unsigned = ReleaseIntent {
        request: request.id(),
        selection: selection().id(),
        role,
        slot: slot(number),
        count: 1,
        recipient: request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    };
    let intent = ReleaseIntent::sign(unsigned, &world.members[&(role, slot(number))]);
    world.log(LeafContent::Release(intent));
}

/// Returns the world's trust file, with a different person as the reviewer of each slot.
pub(crate) fn trust(world: &World) -> TrustFile {
    let mut trust = world.trust();
    let roster = &mut trust.jurisdictions[0].roster;
    for (role, committee) in [("w", &mut roster.workflow), ("l", &mut roster.legal_review)] {
        for member in &mut committee.members {
            member.reviewers[0].person = name(&format!("{role}-{}", member.slot));
        }
    }
    trust
}

fn receipt(world: &World, form: ReceiptForm, has: impl Fn(&LeafContent) -> bool) -> Receipt {
    let tree: MerkleTree = world
        .leaves
        .iter()
        .map(|leaf| leaf_hash(&leaf.data()))
        .collect();

    let leaves = (0..)
        .zip(&world.leaves)
        .filter(|(_, leaf)| has(&leaf.content));

    let proven = |(index, leaf): (u64, &bailiwick_envelope::leaf::OpenedLeaf)| ReceiptLeaf {
        index,
        leaf: hex::encode(leaf.to_bytes()),
        proof: tree
            .prove(index)
            .expect("inside")
            .into_iter()
            .map(Digest)
            .collect(),
    };

    let leaves = leaves.map(proven).collect();

    // Keep all approvers' cosignatures, but remove the vault's own signature.
    let note = world.checkpoint(world.leaves.len());
    let own = note
        .lines()
        .find(|line| line.starts_with("\u{2014} vault-1"))
        .expect("one");

    Receipt {
        format: FORMAT.to_owned(),
        jurisdiction: france(),
        form,
        request: ReceiptRequest::Excerpt(RequestExcerpt::of(&request())),
        leaves,
        checkpoint: note.replacen(&format!("{own}\n"), "", 1),
    }
}

fn of_request(content: &LeafContent) -> bool {
    content.request().is_some() || matches!(content, LeafContent::Certificate { .. })
}

fn short(content: &LeafContent) -> bool {
    content.request().is_some() && !matches!(content, LeafContent::Decision(_))
}

#[test]
fn a_receipt_proves_a_disclosure_and_names_nobody() {
    let world = disclosed(3);
    let text = receipt(&world, ReceiptForm::Whole, of_request).to_text();
    let proven = Receipt::parse(&text)
        .and_then(|receipt| receipt.verify(&trust(&world)))
        .expect("a receipt");
    assert_eq!(proven.id, request().id());

    let policy = proven.request.map(|shown| shown.custody_policy);
    assert_eq!(policy, Some(Digest([6; 32])));
    assert_eq!((proven.approvals.len(), proven.releases.len()), (6, 4));
    assert_eq!((proven.selection.count, proven.certificates.len()), (1, 1));

    for personal in [&SUBJECT[..], b"4711", b"parquet", b"intake"] {
        let personal = hex::encode(personal);
        assert!(!text.contains(&personal), "{personal}");
    }

    // Earlier releases also used this format for subjects' receipts.
    for form in [ReceiptForm::Authority, ReceiptForm::Subject] {
        let brief = receipt(&world, form, short);
        assert!(brief.to_text().len() < text.len());
        assert_eq!(
            brief
                .verify(&trust(&world))
                .expect("a receipt")
                .releases
                .len(),
            4
        );

        let curious = receipt(&world, form, of_request).verify(&trust(&world));
        assert_eq!(
            curious,
            Err(WrongReceipt::Leaf(1)),
            "no more than is meant for them"
        );
    }
}

/// A release and an approval still count after the approver and its reviewer have left.
#[test]
fn signatures_of_former_members_still_count() {
    let world = disclosed(2);
    let mut receipt = receipt(&world, ReceiptForm::Whole, of_request);
    let mut trust = trust(&world);
    let trusted = &mut trust.jurisdictions[0];
    let member = &mut trusted.roster.workflow.members[0];

    // The checkpoint is a current one, so the approver that left has not cosigned it.
    let own = format!("\u{2014} {} ", member.name);
    receipt.checkpoint = receipt
        .checkpoint
        .lines()
        .filter(|line| !line.starts_with(&own))
        .map(|line| format!("{line}\n"))
        .collect();

    let left = FormerMember {
        role: Role::Workflow,
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: member.reviewers.clone(),
        departure: Departure::Lost,
    };

    member.identity = IdentityKey::of(&SigningKey::from_bytes(&[9; 32]));
    member.reviewers[0].key = IdentityKey::of(&SigningKey::from_bytes(&[10; 32]));
    assert!(receipt.verify(&trust).is_err(), "nobody remembers them");

    trust.jurisdictions[0].former.push(left);
    let proven = receipt.verify(&trust).expect("a receipt");
    assert_eq!((proven.approvals.len(), proven.releases.len()), (4, 4));

    // Their signatures no longer count if their keys were stolen.
    trust.jurisdictions[0].former[0].departure = Departure::Stolen;
    let refused = receipt.verify(&trust);
    let few = matches!(refused, Err(WrongReceipt::TooFew { have: 1, .. }));
    assert!(few, "{refused:?}");

    // An entry for a reviewer who retired before the theft does not vouch for the approver's key.
    let trusted = &mut trust.jurisdictions[0];
    let earlier = FormerMember {
        departure: Departure::Retired,
        ..trusted.former[0].clone()
    };
    trusted.former.insert(0, earlier);

    let refused = receipt.verify(&trust);
    let few = matches!(refused, Err(WrongReceipt::TooFew { have: 1, .. }));
    assert!(few, "{refused:?}");
}

/// A receipt is refused no matter which of its bytes is changed.
#[test]
fn a_changed_byte_anywhere_is_refused() {
    let world = disclosed(2);
    let trust = trust(&world);
    let text = receipt(&world, ReceiptForm::Whole, of_request).to_text();
    let believed = |text: &str| Receipt::parse(text).and_then(|receipt| receipt.verify(&trust));
    assert!(believed(&text).is_ok());

    // Change every ASCII punctuation byte, and every eleventh letter or digit.
    for (at, byte) in text.bytes().enumerate() {
        if !byte.is_ascii() || (byte.is_ascii_alphanumeric() && at % 11 != 0) {
            continue;
        }

        let other = if byte == b'1' { "2" } else { "1" };
        let mut changed = text.clone();
        changed.replace_range(at..=at, other);
        assert!(
            believed(&changed).is_err(),
            "byte {at}, {}",
            char::from(byte)
        );
    }

    let upper = text.replacen("\"leaf\":\"00", "\"leaf\": \"00", 1);
    assert_eq!(believed(&upper), Err(WrongReceipt::Form(FORMAT)));
    assert_eq!(
        believed(&text.to_uppercase()),
        Err(WrongReceipt::Form(FORMAT))
    );
}

/// Verifying a receipt also verifies a decision that a passkey signed.
#[test]
fn a_passkeys_decision_stands_in_a_receipt() {
    let verified = |decide: fn(&ApprovalStatement) -> Approval| {
        let world = disclosed_after(|world| {
            let approval = decide(&statement(world, (Role::Workflow, 1)));
            world.log(LeafContent::Decision(Box::new(approval)));
            for at in [
                (Role::Workflow, 2),
                (Role::LegalReview, 1),
                (Role::LegalReview, 2),
            ] {
                approve(world, at, &reviewer(at.0, at.1));
            }
        });
        let mut trust = trust(&world);
        let member = &mut trust.jurisdictions[0].roster.workflow.members[0];
        member.reviewers[0].key = signer::passkey().identity();

        receipt(&world, ReceiptForm::Whole, of_request)
            .verify(&trust)
            .map(|proven| proven.approvals.len())
    };

    assert_eq!(verified(signer::decide), Ok(4));
    let wrong = |statement: &ApprovalStatement| signer::wrong_decisions(statement).remove(0).1;
    assert_matches!(verified(wrong), Err(WrongReceipt::Signature(_)));
}

/// A release before both quorums approved is not a valid disclosure, so its receipt must not
/// verify.
#[test]
fn a_release_without_both_quorums_before_it_has_no_receipt() {
    let world = disclosed(1);
    let refused = receipt(&world, ReceiptForm::Whole, of_request).verify(&trust(&world));
    assert_matches!(
        refused,
        Err(WrongReceipt::TooFew {
            role: Role::Workflow,
            have: 1,
            need: 2,
            ..
        })
    );
}

/// Attack: two reviewers of the same slot try to count as two slots.
#[test]
fn two_reviewers_of_one_slot_count_once() {
    let second = SigningKey::from_bytes(&[7; 32]);
    let world = disclosed_after(|world| {
        approve(world, (Role::Workflow, 1), &reviewer(Role::Workflow, 1));
        approve(world, (Role::Workflow, 1), &second);
        for number in 1..=2 {
            let role = Role::LegalReview;
            approve(world, (role, number), &reviewer(role, number));
        }
    });
    let mut trust = trust(&world);
    let reviewers = &mut trust.jurisdictions[0].roster.workflow.members[0].reviewers;
    reviewers.push(TrustedReviewer {
        person: name("w-other"),
        key: IdentityKey::of(&second),
    });

    let refused = receipt(&world, ReceiptForm::Whole, of_request).verify(&trust);
    assert_matches!(
        refused,
        Err(WrongReceipt::TooFew {
            role: Role::Workflow,
            have: 1,
            need: 2,
            ..
        })
    );
}

/// Starts a mock vault that serves the world's log, and reports the request with this state and
/// these releases.
async fn vault(world: World, state: RequestState, releases: Vec<(Role, Slot, u64)>) -> Vault {
    lagging_vault(world, state, releases, 0).await
}

/// Works like [`vault`], but the first read of the log lacks its last `lag` leaves.
async fn lagging_vault(
    world: World,
    state: RequestState,
    releases: Vec<(Role, Slot, u64)>,
    lag: usize,
) -> Vault {
    let lag = AtomicUsize::new(lag);
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let request = request();
    let view = RequestView {
        id: request.id(),
        selection: Selection::of(request.id(), [(Digest([4; 32]), Category::Ip)]),
        request,
        state,
        logged_at: Timestamp(40),
        rosters: Vec::new(),
        decisions: Vec::new(),
        releases,
        member_refusals: Vec::new(),
        refusal: None,
        case: None,
        awaited: Vec::new(),
    };

    Vault::on(listener, move |operation, payload| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadRequest => answer(&view),
        Procedure::ListCertificates => {
            let shown = world.certificates();
            answer(&CertificateList {
                valid: shown.valid,
                checkpoint: shown.checkpoint,
                last: 1,
                more: false,
            })
        }
        _ => {
            let read: ReadLog = codec::decode(payload).expect("a read");
            let size = world.leaves.len() - lag.swap(0, Ordering::Relaxed);
            answer(&world.page(&read, size))
        }
    })
}

/// A script may ask for the subject's receipt before the approvers have cosigned the notice.
#[tokio::test]
async fn a_subjects_receipt_waits_for_the_notice_to_be_cosigned() {
    let id = request().id();
    let count = 1;
    let mut world = disclosed(2);
    let trust = trust(&world);
    world.log(LeafContent::Delivery { request: id, count });
    settle(&mut world);
    let vault = lagging_vault(world, RequestState::Closed, Vec::new(), 1).await;
    let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
    let made = make_receipt(&cluster, &trust, (france(), id), ReceiptForm::Subject).await;
    assert!(made.is_ok(), "{made:?}");
}

/// An order that is annulled after its disclosure was still answered, so there is a receipt for it.
#[tokio::test]
async fn a_recalled_disclosure_has_its_receipt() {
    let whose = (france(), request().id());
    for (state, releases, proves) in [
        (
            RequestState::Recalled,
            vec![(Role::Workflow, slot(1), 6)],
            true,
        ),
        (RequestState::Recalled, vec![], false),
        (RequestState::Withdrawn, vec![], false),
    ] {
        let world = disclosed(2);
        let trust = trust(&world);
        let vault = vault(world, state, releases).await;
        let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
        let made = make_receipt(&cluster, &trust, whose, ReceiptForm::Authority).await;
        match made {
            Ok(receipt) => assert!(proves && receipt.verify(&trust).is_ok()),
            Err(ReceiptError::NotDisclosed(_)) => assert!(!proves, "{state:?}"),
            Err(other) => panic!("{other}"),
        }
    }
}

/// Attack: the subject is told of a disclosure that never happened, and learns how many records
/// exist. Some approvers released before a decision was taken back and another one afterwards,
/// which does not add up to a quorum.
#[tokio::test]
async fn releases_around_a_take_back_are_no_disclosure() {
    let id = request().id();
    let recalled = || {
        let mut world = World::new();
        world.log(LeafContent::Request { request: id });
        world.log(LeafContent::Selection(selection()));

        for number in 1..=2 {
            release(&mut world, (Role::Workflow, number));
        }

        release(&mut world, (Role::LegalReview, 1));
        let approval = signer::decide(&statement(&world, (Role::Workflow, 1)));
        let look = signer::look_again(&approval, LookAction::TakeBack);
        world.log(LeafContent::SecondLook(Box::new(look)));
        release(&mut world, (Role::LegalReview, 2));
        settle(&mut world);
        world
    };

    let world = recalled();
    let trust = trust(&recalled());
    let releases = vec![(Role::LegalReview, slot(2), 6)];
    let vault = vault(world, RequestState::Recalled, releases).await;
    let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
    let made = make_receipt(&cluster, &trust, (france(), id), ReceiptForm::Subject).await;
    assert_matches!(made, Err(ReceiptError::NotDisclosed(_)));

    let kinds = opened_kinds(recalled(), &trust).await;
    assert_eq!(kinds, [LeafKind::Request, LeafKind::Statement]);
}

/// Attack: the subject is told of a disclosure that never happened, because the certificate's
/// quorum is higher than the trust file's minimum. Only two of the three required approvers
/// released before the request ended.
#[tokio::test]
async fn too_few_releases_for_the_certificate_are_no_disclosure() {
    let half = || {
        let mut world = released_in(World::strict(), |world| {
            for role in Role::ALL {
                for number in 1..=3 {
                    approve(world, (role, number), &reviewer(role, number));
                }
            }
        });
        settle(&mut world);

        world
    };

    let trust = trust(&half());
    let kinds = opened_kinds(half(), &trust).await;
    assert_eq!(kinds, [LeafKind::Request, LeafKind::Statement]);

    let releases = vec![(Role::Workflow, slot(1), 10)];
    let vault = vault(half(), RequestState::Recalled, releases).await;
    let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
    let whose = (france(), request().id());
    let made = make_receipt(&cluster, &trust, whose, ReceiptForm::Subject).await;
    assert_matches!(made, Err(ReceiptError::NotDisclosed(_)));
}

/// A receipt omits an approval that was taken back, and any release that relied on it. Here the
/// reviewer has approved again with a key file.
#[tokio::test]
async fn receipts_omit_decisions_that_were_taken_back() {
    let seat = (Role::Workflow, 1);
    let own = reviewer(Role::Workflow, 1);
    let world = disclosed_after(|world| {
        let approval = signer::decide(&statement(world, seat));
        world.log(LeafContent::Decision(Box::new(approval.clone())));
        for at in [
            (Role::Workflow, 2),
            (Role::LegalReview, 1),
            (Role::LegalReview, 2),
        ] {
            approve(world, at, &reviewer(at.0, at.1));
        }

        release(world, (Role::Workflow, 2));
        let look = SecondLookStatement::about(&approval, LookAction::TakeBack, Timestamp(51));
        let look = SecondLook::sign(look, &own);
        world.log(LeafContent::SecondLook(Box::new(look)));
        approve(world, seat, &own);
    });

    let mut trust = trust(&world);
    let reviewers = &mut trust.jurisdictions[0].roster.workflow.members[0].reviewers;
    let person = reviewers[0].person.clone();
    let key = signer::passkey().identity();
    reviewers.push(TrustedReviewer { person, key });

    let vault = vault(world, RequestState::Disclosed, Vec::new()).await;
    let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
    let whose = (france(), request().id());
    let proven = make_receipt(&cluster, &trust, whose, ReceiptForm::Whole)
        .await
        .expect("a receipt")
        .verify(&trust)
        .expect("proven");
    assert_eq!((proven.approvals.len(), proven.releases.len()), (4, 4));
}

/// Attack: the subject tests every recipient in a trust file against their receipt, to identify the
/// authority. The receipt must contain no recipient's key, and no hash or signature over one.
#[tokio::test]
async fn a_subjects_receipt_leads_to_no_recipient() {
    let id = request().id();
    let count = 1;
    let mut world = disclosed(2);
    let trust = trust(&world);
    world.log(LeafContent::Delivery { request: id, count });
    settle(&mut world);

    let vault = vault(world, RequestState::Closed, Vec::new()).await;
    let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
    let receipt = make_receipt(&cluster, &trust, (france(), id), ReceiptForm::Subject)
        .await
        .expect("a receipt");

    let recipient = request().recipient;
    let text = receipt.to_text();
    assert_eq!(Receipt::parse(&text), Ok(receipt.clone()));

    let proven = receipt.verify(&trust).expect("it holds");
    assert_eq!((proven.id, proven.selection.count), (id, 1));
    let delivered = proven.delivered.map(|(_, records)| records);
    assert_eq!((delivered, proven.releases.len()), (Some(1), 0));

    // Other forms of receipt contain the end of the key, and its hash in each release.
    let key = recipient.key.as_bytes();
    for trace in [
        &key[key.len() - 32..],
        &recipient.key.recipient_hash().0,
        &recipient.certificate.0,
    ] {
        assert!(!text.contains(&hex::encode(trace)));
    }

    let leaf = |proven: &ReceiptLeaf| {
        let bytes = hex::decode(&proven.leaf).expect("digits");
        OpenedLeaf::from_bytes(&bytes).expect("a leaf")
    };
    let kinds = receipt
        .leaves
        .iter()
        .map(|proven| leaf(proven).content.kind());

    let expected = [LeafKind::Request, LeafKind::Selection, LeafKind::Delivery];
    assert!(kinds.eq(expected));

    // The subject's receipt is also invalid if it is relabelled with another form or format.
    let mut other = receipt.clone();
    other.form = ReceiptForm::Authority;
    assert_eq!(other.verify(&trust), Err(WrongReceipt::Missing("request")));

    let earlier = text.replacen(SUBJECT_FORMAT, FORMAT, 1);
    assert_eq!(Receipt::parse(&earlier), Err(WrongReceipt::Form(FORMAT)));
}

/// Creates the public file for the test request from the world's log, as an auditor would.
pub(crate) async fn opened(world: World, trust: &TrustFile) -> Result<OpenedRequest, ReceiptError> {
    let vault = vault(world, RequestState::Closed, Vec::new()).await;
    let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
    open_request(&cluster, trust, (france(), request().id())).await
}

/// Returns the kinds of the leaves in the request's public file, in log order.
pub(crate) async fn opened_kinds(world: World, trust: &TrustFile) -> Vec<LeafKind> {
    opened(world, trust)
        .await
        .expect("opened")
        .verify(trust)
        .expect("proven")
        .iter()
        .map(|(_, leaf)| leaf.content.kind())
        .collect()
}

/// Logs a statement that notice to the subject is settled.
pub(crate) fn settle(world: &mut World) {
    let by = name("anna");
    let key = reviewer(Role::Workflow, 1);
    let id = request().id();
    let at = Timestamp(60);
    let settled = CaseStatement::sign(id, Stated::NoticeSettled, by, at, &key);
    world.log(LeafContent::Statement(Box::new(settled)));
}

/// The receipt is consistent, but its signers are not in the reader's trust file.
#[test]
fn a_receipt_of_strangers_is_refused() {
    let world = disclosed(2);
    let strangers = World::of_strangers();
    let refused = receipt(&world, ReceiptForm::Whole, of_request).verify(&trust(&strangers));
    assert_matches!(refused, Err(WrongReceipt::Checkpoint(_)));
}
