//! Tests Bailiwick's main job on real processes: records are stored sealed, and can be opened only
//! when quorums of both committees approve. The tests take turns with one cluster of thirteen
//! processes, and each uses its own subjects.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::order::{Assess, ReadOrder};
use bailiwick_client::auditor::read_log;
use bailiwick_client::case::Speaker;
use bailiwick_client::intake::Intake;
use bailiwick_client::reviewer::{ReviewError, Reviewer};
use bailiwick_devcluster::layout::{AUDITOR, INTAKE};
use bailiwick_devcluster::people;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms, ReviewQuorum};
use bailiwick_envelope::case::{OrderForMember, RequestView};
use bailiwick_envelope::leaf::{LeafContent, LeafKind};
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::order::{CaseDocument, OrderDocument, attachments_digest};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority, order_digest};
use bailiwick_envelope::{Canonical, Signature, SigningKey};
use bailiwick_policy::IntakeFindings;
use bailiwick_tests::shared::Shared;
use bailiwick_tests::{
    PATIENCE, Pause, Running, Size, eventually, failed, inside, ip, phone, window,
};
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, PeerRole, RequestId, RequestState, Role, ShardId, Slot};

mod access;
mod answers;
mod comments;
mod console;
mod found;
mod newcomer;
mod other_places;

static CLUSTER: Shared = Shared::prepared(Size::Full, console::prepare);
/// All reviewers of the workflow committee, and all of the legal-review committee.
const WORKFLOW: [&str; 3] = ["anna", "ben", "chloe"];
const LEGAL: [&str; 3] = ["dora", "emil", "fay"];
/// Exactly a quorum of reviewers from each committee.
const BOTH_QUORUMS: [&str; 4] = ["anna", "ben", "dora", "emil"];

async fn story(tell: impl AsyncFnOnce(&mut Running) -> anyhow::Result<()>) -> anyhow::Result<()> {
    CLUSTER
        .story(env!("CARGO_BIN_EXE_bailiwick-process"), tell)
        .await
}

/// Stores one IP address record for an account. `number` sets the address's last byte and the port.
async fn one_record(cluster: &Running, account: &str, number: u8) -> anyhow::Result<()> {
    let address = format!("192.0.2.{number}");
    let port = 4000 + u32::from(number);
    let record = ip(account, "FR", &address, port, &inside(window(), 2));
    cluster.put(vec![record]).await
}

/// Submits an approval that mixes three people's credentials: a TLS certificate, a slot and a
/// signing key.
async fn decide(
    cluster: &Running,
    certificate_of: &str,
    slot_of: &str,
    key_of: &str,
    view: &RequestView,
) -> anyhow::Result<Result<RequestView, ReviewError>> {
    let (section, _) = cluster
        .stage
        .profile(slot_of)
        .and_then(|profile| profile.reviewer().map(|(s, k)| (s.clone(), k)))
        .map_err(failed)?;
    let (_, key) = cluster
        .stage
        .profile(key_of)
        .map_err(failed)?
        .reviewer()
        .map_err(failed)?;
    let reach = cluster.stage.cluster(certificate_of).map_err(failed)?;
    let reviewer = Reviewer::new(reach, section.role, section.slot, key);
    Ok(reviewer.decide(view, Decision::Approve, "").await)
}

/// Checks that the shard refused a decision with this code.
fn refused_with(decided: Result<RequestView, ReviewError>, code: &str) -> anyhow::Result<()> {
    match decided {
        Err(ReviewError::Call(failure)) if failure.code() == Some(code) => Ok(()),
        Err(other) => Err(other).context(format!("refused otherwise than with {code}")),
        Ok(_) => anyhow::bail!("the decision was taken, and not refused with {code}"),
    }
}

/// Tests the central guarantee from end to end. It also guards against the bug of OpenBao issue
/// 3666, where omitting the approvals meant that none were needed.
#[tokio::test(flavor = "multi_thread")]
async fn a_record_opens_only_when_both_quorums_act() -> anyhow::Result<()> {
    story(async |cluster| {
        let at = |minutes| inside(window(), minutes);

        // Store both kinds of records in three jurisdictions. One of alice's records is outside the
        // order's window.
        cluster
            .put(vec![
                phone("alice", "FR", "+33612345678", &at(1)),
                ip("alice", "FR", "192.0.2.7", 4001, &at(2)),
                ip("alice", "FR", "192.0.2.8", 4002, &at(60)),
                ip("amir", "FR", "192.0.2.9", 4003, &at(2)),
                ip("carol", "DE", "192.0.2.10", 4004, &at(2)),
                phone("dan", "US", "+14155552671", &at(2)),
            ])
            .await?;

        let request = cluster.request("alice", "main-1").await?;
        let found = request.selection.count;
        ensure!(found == 2, "the window is exact: {found}");

        // Nothing opens with no approvals, with one whole committee's, or with just one more from
        // the other.
        cluster.opens_nothing(request.id).await?;
        cluster.approve(request.id, &WORKFLOW).await?;
        cluster.opens_nothing(request.id).await?;
        cluster.approve(request.id, &["dora"]).await?;
        cluster.opens_nothing(request.id).await?;

        let view = cluster.view(request.id).await?;
        ensure!(view.releases.is_empty(), "nobody released anything");

        // With both quorums, exactly the selected records come out.
        cluster.approve(request.id, &["emil"]).await?;
        let out = cluster.values(request.id).await?;
        ensure!(out == ["+33612345678", "192.0.2.7"], "{out:?}");
        the_log_shows_every_step(cluster, request.id).await
    })
    .await
}

/// Checks that every step is a leaf, and that every leaf verifies under a checkpoint that both
/// committees have cosigned.
async fn the_log_shows_every_step(cluster: &Running, request: RequestId) -> anyhow::Result<()> {
    // An approver releases only if its own reviewer approved: three of workflow, and two of legal
    // review.
    eventually("five releases", PATIENCE, || async {
        let view = cluster.view(request).await?;
        Ok((view.releases.len() == 5).then_some(()))
    })
    .await?;

    let auditor = cluster.stage.profile(AUDITOR).map_err(failed)?;
    let trust = auditor.trust_file().map_err(failed)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let count = eventually("the last release under a checkpoint", PATIENCE, || async {
        let log = read_log(&reach, &trust, home(), 0).await?;
        let mut counts = [0; 3];
        let kinds = [LeafKind::Request, LeafKind::Decision, LeafKind::Release];
        for (_, leaf) in log.leaves {
            let of_request = leaf.content.request() == Some(request);
            let kind = kinds.iter().position(|kind| *kind == leaf.content.kind());
            if let Some(kind) = kind.filter(|_| of_request) {
                counts[kind] += 1;
            }
        }

        Ok((counts[2] == 5).then_some(counts))
    })
    .await?;
    ensure!(
        count == [1, 5, 5],
        "request, decisions, releases: {count:?}"
    );
    Ok(())
}

/// The end-to-end version of `mix_two_requests_releases_nothing`. One whole committee approves one
/// request and the other committee another, so neither request has both quorums.
#[tokio::test(flavor = "multi_thread")]
async fn mix_two_requests_releases_nothing_end_to_end() -> anyhow::Result<()> {
    story(async |cluster| {
        one_record(cluster, "mixed", 21).await?;
        let first = cluster.request("mixed", "mix-1").await?.id;
        let second = cluster.request("mixed", "mix-2").await?.id;
        cluster.approve(first, &WORKFLOW).await?;
        cluster.approve(second, &LEGAL).await?;

        for request in [first, second] {
            cluster.opens_nothing(request).await?;
            let view = cluster.view(request).await?;
            ensure!(view.releases.is_empty(), "nobody released anything");
            ensure!(view.state == RequestState::InReview, "{:?}", view.state);
        }

        // Control: the missing committee's approval opens the first request, and only that one.
        cluster.approve(first, &["dora", "emil"]).await?;
        ensure!(cluster.values(first).await? == ["192.0.2.21"], "the first");
        cluster.opens_nothing(second).await
    })
    .await
}

/// The end-to-end version of `recalled_request_not_released`.
#[tokio::test(flavor = "multi_thread")]
async fn a_recall_before_release_stops_it() -> anyhow::Result<()> {
    story(async |cluster| {
        one_record(cluster, "recalled", 31).await?;
        let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);

        // The request is one approval short. The recall ends it, and the last approval comes too
        // late.
        let request = cluster.request("recalled", "recall-1").await?.id;
        cluster.approve(request, &BOTH_QUORUMS[..3]).await?;

        let state = intake.recall(home(), request, "annulled").await?.state;
        ensure!(state == RequestState::Withdrawn, "{state:?}");
        let view = cluster.view(request).await?;
        let late = decide(cluster, "emil", "emil", "emil", &view).await?;
        refused_with(late, "decision-not-in-review")?;
        cluster.opens_nothing(request).await?;

        // Both quorums approve, but a freeze holds the releases back until after the recall.
        let request = cluster.request("recalled", "recall-2").await?.id;
        let operator = cluster.stage.operator().map_err(failed)?;
        operator.freeze(home(), true, "a drill").await?;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        intake.recall(home(), request, "annulled").await?;
        operator.freeze(home(), false, "over").await?;
        cluster.opens_nothing(request).await?;

        let view = cluster.view(request).await?;
        ensure!(view.releases.is_empty(), "nobody released anything");
        Ok(())
    })
    .await
}

/// A freeze is a leaf in the audit log, which every approver checks for along with recalls.
#[tokio::test(flavor = "multi_thread")]
async fn a_freeze_stops_releases_until_it_ends() -> anyhow::Result<()> {
    story(async |cluster| {
        one_record(cluster, "frozen", 41).await?;
        let request = cluster.request("frozen", "freeze-1").await?.id;
        let operator = cluster.stage.operator().map_err(failed)?;
        operator.freeze(home(), true, "a drill").await?;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        cluster.opens_nothing(request).await?;

        let view = cluster.view(request).await?;
        ensure!(view.releases.is_empty(), "nobody released anything");
        ensure!(view.state == RequestState::Approved, "both quorums stand");

        operator.freeze(home(), false, "over").await?;
        let out = cluster.values(request).await?;
        ensure!(out == ["192.0.2.41"], "{out:?}");

        // A recipient that already has its shares gets no ciphertext during a later freeze.
        let recipient = cluster.stage.cluster("desk-1").map_err(failed)?;
        operator.freeze(home(), true, "a second drill").await?;

        let withheld = bailiwick_tests::ciphertexts(&recipient, 0, request).await;
        operator.freeze(home(), false, "over").await?;
        let refused = withheld.err().context("ciphertext during a freeze")?;
        ensure!(refused.code() == Some("frozen"), "{refused}");
        ensure!(bailiwick_tests::ciphertexts(&recipient, 0, request).await? == 1);
        Ok(())
    })
    .await
}

/// A reviewer's key counts only for its own slot, and one person may decide in only one committee.
#[tokio::test(flavor = "multi_thread")]
async fn decision_of_another_slots_reviewer_is_refused() -> anyhow::Result<()> {
    story(async |cluster| {
        one_record(cluster, "seated", 51).await?;
        let view = cluster.request("seated", "seat-1").await?;

        // Anna's key is refused for Ben's slot, and for a slot of the other committee.
        let other_slot = decide(cluster, "anna", "ben", "anna", &view).await?;
        refused_with(other_slot, "decision-not-reviewer")?;

        let other_role = decide(cluster, "anna", "dora", "anna", &view).await?;
        refused_with(other_role, "decision-not-reviewer")?;

        // One person cannot decide for both committees, even with each slot's proper key.
        cluster.approve(view.id, &["anna"]).await?;
        let both = decide(cluster, "anna", "dora", "dora", &view).await?;
        refused_with(both, "decision-same-person")?;

        // A slot counts only once, whatever its second decision is.
        let again = decide(cluster, "ben", "anna", "anna", &view).await?;
        refused_with(again, "decision-slot-decided")?;

        let view = cluster.view(view.id).await?;
        ensure!(view.decisions.len() == 1, "only Anna's own decision stands");
        Ok(())
    })
    .await
}

/// The person who entered a request cannot decide on it (compare HashiCorp Vault issue 19214).
/// First the intake service's own certificate tries. Then Anna tries, after an operator has also
/// enrolled her as an intake service.
#[tokio::test(flavor = "multi_thread")]
async fn requester_cannot_approve_end_to_end() -> anyhow::Result<()> {
    story(async |cluster| {
        one_record(cluster, "asked", 61).await?;
        let view = cluster.request("asked", "own-1").await?;

        // An intake service may forward reviewers' signed decisions, but its own signature does not
        // count.
        let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
        let own_key = SigningKey::from_bytes(&rand::random());
        let decided = Reviewer::new(reach, Role::Workflow, Slot::new(1)?, own_key)
            .decide(&view, Decision::Approve, "")
            .await;
        refused_with(decided, "decision-not-reviewer")?;

        let (tls, _) = cluster.stranger(PeerRole::Intake, "anna")?;
        let name = "anna".parse()?;
        let operator = cluster.stage.operator().map_err(failed)?;
        let enrolment = bailiwick_envelope::enrolment::Enrolment::Intake { name };
        operator.enrol(home(), enrolment).await?;

        let mut request = view.request.clone();
        request.entered_by = "anna".parse()?;
        let copies = cluster.seal(&mut request, &["asked".to_owned()]).await?;
        let own = Intake::new(cluster.as_peer(tls))
            .submit(request, None, copies)
            .await?;
        let decided = decide(cluster, "anna", "anna", "anna", &own).await?;
        refused_with(decided, "decision-own-request")?;

        // Control: Ben, who did not enter the request, may approve it.
        cluster.approve(own.id, &["ben"]).await?;

        // The same applies if a person enters a request through a service: the rule goes by the
        // person.
        let mut request = view.request.clone();
        request.entered_by = "ben".parse()?;

        let copies = cluster.seal(&mut request, &["asked".to_owned()]).await?;
        let entered = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?)
            .submit(request, None, copies)
            .await?;
        let decided = decide(cluster, "ben", "ben", "ben", &entered).await?;
        refused_with(decided, "decision-own-request")?;
        cluster.approve(entered.id, &["anna"]).await
    })
    .await
}

/// Suspends all approvers, and enters a request with an order's ticket, so that none assesses it.
/// Returns the request and the pauses.
async fn ticketed(cluster: &Running, account: &str) -> anyhow::Result<(RequestView, Vec<Pause>)> {
    let mut request = cluster.request(account, "template").await?.request;
    request.reference = format!("order-{account}");
    request.salt = rand::random();

    let asleep = ["workflow", "legal"]
        .into_iter()
        .flat_map(|role| (1..=3).map(move |n| format!("{role}-{n}")))
        .map(|approver| cluster.pause(&approver))
        .collect::<anyhow::Result<Vec<_>>>()?;

    let copies = cluster.seal(&mut request, &[account.to_owned()]).await?;
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    request.not_after = bailiwick_client::now().plus(Duration::from_hours(1));

    let ticket = OrderTicket {
        forum: request.forum,
        instrument: "requisition".parse()?,
        authority: request.authority.clone(),
        officer: "officer-1".parse()?,
        order: Digest([8; 32]),
        priority: TicketPriority::Routine,
        signature: None,
    };
    let ticket = ticket.sign(&SigningKey::from_bytes(&[7; 32]), bailiwick_client::now());
    let view = intake.submit(request, Some(ticket), copies).await?;
    Ok((view, asleep))
}

/// Enters a request that expires after `lives`, with a signed order that the approvers accept.
async fn expiring(
    cluster: &Running,
    account: &str,
    lives: Duration,
) -> anyhow::Result<RequestView> {
    let mut request = cluster.request(account, "template").await?.request;
    request.reference = format!("expiring-{account}");
    let officer = people::officer(request.authority.as_str());
    let line = &request.scope[0];
    let order = serde_json::json!({
        "forum": "FR", "instrument": "requisition", "legal_basis": request.legal_basis,
        "authority": request.authority.as_str(), "officer": officer.as_str(),
        "issuer": "court", "reference": request.reference,
        "offence": {"code": "fraud", "label": "sold phones that never existed", "maximum_years": 5},
        "case_type": "fraud", "subject_role": "suspect", "terms_violation": true,
        "priority": "routine", "issued_at": "2026-01-02T00:00:00Z",
        "valid_from": "2026-01-02T00:00:00Z", "valid_until": "2036-01-01T00:00:00Z",
        "documents": attachments_digest(&[]),
        "scope": {"subjects": [account], "kinds": ["phone", "ip"], "purpose": "history",
            "from": line.from.start().to_string(), "to": line.to.start().to_string()},
    });

    let order = order.to_string().into_bytes();
    let order_salt = rand::random();
    let key = cluster.root().join("keys").join(format!("{officer}.key"));
    let key = bailiwick_daemon::files::read_signing_key(&key)?;
    let unsigned = OrderTicket {
        forum: request.forum,
        instrument: "requisition".parse()?,
        authority: request.authority.clone(),
        officer,
        order: order_digest(&order, &order_salt),
        priority: TicketPriority::Routine,
        signature: None,
    };

    let ticket = unsigned.sign(&key, bailiwick_client::now());
    let document = OrderDocument {
        reference: request.reference.clone(),
        pseudonym_version: 1,
        accounts: vec![account.to_owned()],
        attachments: Vec::new(),
        salt: rand::random(),
        case: Some(CaseDocument {
            order,
            order_salt,
            ticket: ticket.clone(),
            validation: None,
            findings: IntakeFindings::default().to_bytes(),
        }),
    };
    (request.documents, request.salt) = (document.digest(), rand::random());

    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    let profile = cluster.stage.profile(INTAKE).map_err(failed)?;
    let trust = profile.trust_file().map_err(failed)?;
    let copies = intake.seal(&trust, request.jurisdiction, &document).await?;

    // Set the expiry as late as possible, because the steps above take time.
    request.not_after = bailiwick_client::now().plus(lives);
    Ok(intake.submit(request, Some(ticket), copies).await?)
}

/// Acts as the approver `who`, with its certificate and key: reads its copy of the order, and
/// submits an assessment.
async fn assess(cluster: &Running, who: &str, id: RequestId) -> anyhow::Result<RequestView> {
    let reach = cluster.as_peer(cluster.tls(who)?);
    let shard = ShardId::home(home());
    let read = ReadOrder { shard, request: id };
    let order: OrderForMember = reach.call(Some(shard), Procedure::ReadOrder, &read).await?;
    let key = bailiwick_daemon::files::read_signing_key(&cluster.stage.layout.key(who))?;

    let unsigned = Assessment {
        request: order.request.id(),
        role: order.sealed.role,
        slot: order.sealed.slot,
        disposition: AssessedDisposition::Review,
        findings: Digest([0; 32]),
        terms: CaseTerms::default(),
        quorum: ReviewQuorum::default(),
        notice: NoticeTerms::default(),
        at: bailiwick_client::now(),
        signature: Signature([0; 64]),
    };

    let message = Assess {
        shard,
        assessment: Assessment::sign(unsigned, &key),
        turn: order.turn,
    };
    Ok(reach.call(Some(shard), Procedure::Assess, &message).await?)
}

/// A request with an order's ticket must be assessed by the approvers before reviewers can decide.
/// A withdrawn request accepts no more decisions. An undecided request expires by the log time,
/// which is logged as a leaf.
#[tokio::test(flavor = "multi_thread")]
async fn an_order_is_assessed_before_it_is_reviewed() -> anyhow::Result<()> {
    story(async |cluster| {
        one_record(cluster, "ordered", 71).await?;
        let (view, asleep) = ticketed(cluster, "ordered").await?;
        let id = view.id;
        ensure!(view.state == RequestState::Triage, "{:?}", view.state);
        ensure!(view.awaited.len() == 6, "{:?}", view.awaited);

        let early = decide(cluster, "anna", "anna", "anna", &view).await?;
        refused_with(early, "decision-not-in-review")?;
        for who in ["workflow-1", "workflow-3", "legal-1"] {
            let view = assess(cluster, who, id).await?;
            ensure!(view.state == RequestState::Triage, "after {who}");
        }

        let view = assess(cluster, "legal-2", id).await?;
        ensure!(view.state == RequestState::InReview, "{:?}", view.state);
        cluster.approve(id, &["anna"]).await?;

        // Only a person whom the trust files list as a caseworker can end the case.
        let withdraw = async |person: &str| -> anyhow::Result<_> {
            let key = bailiwick_daemon::files::read_signing_key(&cluster.stage.layout.key(person))?;
            let reach = cluster.stage.cluster(person).map_err(failed)?;
            let speaker = Speaker::new(reach, person.parse()?, key);
            Ok(speaker.state(home(), id, Stated::Withdrawn).await)
        };

        for person in ["gina", INTAKE] {
            let refused = withdraw(person).await?.err().context("accepted")?;
            ensure!(
                refused.to_string().contains("under `caseworkers`"),
                "{refused}"
            );
        }

        let view = withdraw("ben").await??;
        ensure!(view.state == RequestState::Withdrawn, "{:?}", view.state);
        let late = decide(cluster, "dora", "dora", "dora", &view).await?;
        refused_with(late, "decision-not-in-review")?;
        drop(asleep);

        let lives = Duration::from_secs(10);
        let view = expiring(cluster, "ordered", lives).await?;

        // The approvers run, and the request must expire whether or not they have assessed it yet.
        let end = eventually("its expiry", lives + PATIENCE, || async {
            let state = cluster.view(view.id).await?.state;
            Ok((!state.is_open()).then_some(state))
        })
        .await?;
        ensure!(end == RequestState::Lapsed, "{end:?}");

        let auditor = cluster.stage.profile(AUDITOR).map_err(failed)?;
        let trust = auditor.trust_file().map_err(failed)?;
        let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
        eventually("the leaf of its end", lives + PATIENCE, || async {
            let log = read_log(&reach, &trust, home(), 0).await?;
            let ends = |content: &LeafContent| {
                matches!(content, LeafContent::Recall { request, .. } if *request == view.id)
            };
            let ended = log.leaves.iter().any(|(_, leaf)| ends(&leaf.content));
            Ok(ended.then_some(()))
        })
        .await
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_approval_is_taken_back_when_a_member_has_released() -> anyhow::Result<()> {
    story(async |cluster| console::taken_back(cluster).await).await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_authority_gets_an_answer_or_a_letter() -> anyhow::Result<()> {
    story(async |cluster| {
        answers::answered(cluster).await?;
        answers::refused(cluster).await
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_about_a_phone_number_is_entered_through_the_desk() -> anyhow::Result<()> {
    story(async |cluster| found::entered(cluster).await).await
}
