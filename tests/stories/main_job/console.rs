//! Tests a reviewer's decision with a passkey through the socket that her approver offers to its
//! console. This covers everything except the web pages.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_api::console::{CaseFile, Prepared, SeatDetail, ToPrepare};
use bailiwick_api::desk::{QueueReply, RequestDetail, SignedObject};
use bailiwick_api::evidence::{AppendRelease, MemberAnswer, MemberAnswered};
use bailiwick_api::request::Decide;
use bailiwick_client::CallFailure;
use bailiwick_client::reviewer::{Reviewer, statement_of};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::approval::{ApprovalStatement, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::second_look::LookAction;
use bailiwick_envelope::{Canonical, Signature};
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_tests::socket::call_as;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, files, rewrite};
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, RequestId, RequestState, Role, ShardId, Slot};
use serde::de::DeserializeOwned;
use toml::{Table, Value};

use super::{BOTH_QUORUMS, one_record, refused_with};

#[path = "../../../crates/core/envelope/tests/passkeys/signer.rs"]
mod signer;

/// The approver for which anna decides.
const MEMBER: &str = "workflow-1";

/// Adds anna's passkey to every trust file, and gives her approver a console socket. Approvers then
/// wait for a second look at what the passkey signs, as they do outside development clusters.
pub(crate) fn prepare(root: &Path) -> anyhow::Result<()> {
    let trust = files(root)?.into_iter();
    for path in trust.filter(|path| path.ends_with("trust.toml")) {
        rewrite(&path, enrol)?;
    }
    rewrite(&config(root), |config| {
        let socket = [("socket".to_owned(), Value::from("console.sock"))];
        let console = config.entry("console");
        console.or_insert(Value::Table(socket.into_iter().collect()));
        Ok(())
    })
}

fn config(root: &Path) -> PathBuf {
    root.join(MEMBER).join(format!("{MEMBER}.toml"))
}

fn enrol(trust: &mut Table) -> anyhow::Result<()> {
    let jurisdictions = trust["jurisdictions"].as_array_mut().context("a list")?;
    for jurisdiction in jurisdictions {
        jurisdiction
            .as_table_mut()
            .context("a table")?
            .remove("second_look");
        let member = &mut jurisdiction["roster"]["workflow"]["members"][0];
        let reviewers = member["reviewers"].as_array_mut().context("reviewers")?;
        let entry = [
            ("person".to_owned(), Value::from("anna")),
            ("passkey".to_owned(), Value::try_from(signer::passkey())?),
        ];
        reviewers.push(Value::Table(entry.into_iter().collect()));
    }
    Ok(())
}

/// A minimal client of an approver's console socket.
struct Console {
    socket: PathBuf,
}

impl Console {
    /// Makes a call on behalf of `person`. A refusal is returned as the inner error, with the
    /// response's text.
    async fn call<T: DeserializeOwned>(
        &self,
        person: &str,
        line: &str,
        body: &str,
    ) -> anyhow::Result<Result<T, String>> {
        let (status, body) = call_as(&self.socket, person, line, body).await?;
        Ok(if status == 200 {
            Ok(serde_json::from_str(&body)?)
        } else {
            Err(body)
        })
    }

    async fn read<T: DeserializeOwned>(&self, path: &str) -> anyhow::Result<T> {
        let read = self.call("anna", &format!("GET {path}"), "").await?;
        read.map_err(|said| anyhow::anyhow!("{path}: {said}"))
    }
}

/// Has Anna read the order about janine and karim, and approve it.
pub(crate) async fn approve(cluster: &Running, request: RequestId) -> anyhow::Result<()> {
    let socket = ApproverConfig::load(&config(cluster.root()))?
        .console
        .context("it has a console")?
        .socket;
    let console = Console { socket };
    let seat: SeatDetail = console.read("/v1/seat").await?;
    let key = Digest(signer::passkey().identity().0);
    ensure!(
        seat.reviewers.iter().any(|reviewer| reviewer.key == key),
        "{seat:?}"
    );

    let case = format!("/v1/cases/{}/{request}", home());
    let file = eventually("anna's turn", PATIENCE, || async {
        let file: CaseFile = console.read(&case).await?;
        Ok((file.now.approve && file.order.is_some()).then_some(file))
    })
    .await?;
    let order = file.order.context("the order")?;
    ensure!(order.accounts == ["janine", "karim"], "the accounts");

    let mut rules = order.policies.iter().flat_map(|policy| &policy.rules);
    ensure!(rules.any(|rule| rule.outcome == "pass"), "what rules found");
    let found: u32 = file.days.iter().map(|day| day.addresses).sum();
    ensure!(found == 2, "{:?}", file.days);

    let queue: QueueReply = console.read("/v1/queue?role=workflow&slot=1").await?;
    ensure!(queue.requests.iter().any(|entry| entry.id == request));

    let asked = serde_json::to_string(&ToPrepare {
        decision: "approve".to_owned(),
        checklist: Digest([7; 32]),
    })?;
    let prepare = format!("POST {case}/prepared");
    let prepared = console
        .call::<Prepared>("anna", &prepare, &asked)
        .await?
        .map_err(anyhow::Error::msg)?;
    let statement = ApprovalStatement::from_bytes(&hex::decode(&prepared.statement)?)?;
    ensure!(statement.challenge() == prepared.challenge, "the challenge");

    let signed = serde_json::to_string(&SignedObject {
        signed: hex::encode(signer::decide(&statement).to_bytes()),
    })?;
    let decide = format!("POST {case}/decisions");
    let said = console
        .call::<RequestDetail>("ben", &decide, &signed)
        .await?
        .err()
        .context("ben reviews for another approver")?;
    ensure!(said.contains("not_allowed"), "{said}");

    // A client that has lost the response sends the same bytes again.
    for _ in 0..2 {
        let decided = console
            .call::<RequestDetail>("anna", &decide, &signed)
            .await?
            .map_err(anyhow::Error::msg)?;
        ensure!(decided.decisions.len() == 1, "{:?}", decided.decisions);
    }

    hands_on_its_own_only(cluster, request).await
}

/// Checks that an approver's certificate cannot submit the decision of another approver's reviewer.
async fn hands_on_its_own_only(cluster: &Running, request: RequestId) -> anyhow::Result<()> {
    let profile = cluster.stage.profile("dora").map_err(failed)?;
    let (section, key) = profile.reviewer().map_err(failed)?;
    let member = cluster.as_peer(cluster.tls(MEMBER)?);
    let dora = Reviewer::new(member, section.role, section.slot, key);
    let view = cluster.view(request).await?;
    let decided = dora.decide(&view, Decision::Approve, "").await;
    refused_with(decided, "other_seat")
}

/// Checks taking an approval back after a release. Ben's approver does not wait for the second
/// look, and has already released when anna takes back her passkey's approval. Once she approves
/// again with her key file, all approvers release.
pub(crate) async fn taken_back(cluster: &Running) -> anyhow::Result<()> {
    one_record(cluster, "nadia", 91).await?;
    let view = cluster.request("nadia", "look-1").await?;
    let id = view.id;
    let shard = ShardId::home(home());
    let profile = cluster.stage.profile("anna").map_err(failed)?;
    let (section, key) = profile.reviewer().map_err(failed)?;
    let seat = (section.role, section.slot);
    let at = bailiwick_client::now();
    let statement = statement_of(id, &view, seat, Decision::Approve, Digest([7; 32]), at)?;
    let approval = signer::decide(&statement);

    let reach = cluster.stage.cluster("anna").map_err(failed)?;
    let message = Decide {
        shard,
        approval: approval.clone(),
    };
    let _: RequestView = reach.call(Some(shard), Procedure::Decide, &message).await?;
    cluster.approve(id, &BOTH_QUORUMS[1..]).await?;
    release_early(cluster, &view).await?;

    let state = cluster.view(id).await?.state;
    ensure!(state == RequestState::Releasing, "{state:?}");

    let anna = Reviewer::new(reach, section.role, section.slot, key);
    let take_back = || anna.look_again(home(), &approval, LookAction::TakeBack);
    let state = take_back().await?.state;
    ensure!(state == RequestState::InReview, "{state:?}");

    cluster.approve(id, &["anna"]).await?;
    eventually("four releases", PATIENCE, || async {
        let view = cluster.view(id).await?;
        Ok((view.releases.len() == 4).then_some(()))
    })
    .await?;

    // Repeating the take-back does not affect the recipient.
    take_back().await?;
    let out = cluster.values(id).await?;
    ensure!(out == ["192.0.2.91"], "{out:?}");
    Ok(())
}

/// Logs the release of ben's approver early, using its certificate and key. Checks that another
/// approver cannot do that.
async fn release_early(cluster: &Running, view: &RequestView) -> anyhow::Result<()> {
    let shard = ShardId::home(home());
    let member = "workflow-2";
    let key = bailiwick_daemon::files::read_signing_key(&cluster.stage.layout.key(member))?;
    let unsigned = ReleaseIntent {
        request: view.id,
        selection: view.selection.id(),
        role: Role::Workflow,
        slot: Slot::new(2)?,
        count: view.selection.count,
        recipient: view.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    };

    let message = AppendRelease {
        shard,
        answer: MemberAnswer::Release(ReleaseIntent::sign(unsigned, &key)),
    };
    let log = async |by: &str| -> anyhow::Result<Result<MemberAnswered, CallFailure>> {
        let reach = cluster.as_peer(cluster.tls(by)?);
        let operation = Procedure::AppendRelease;
        Ok(reach.call(Some(shard), operation, &message).await)
    };
    let refused = log("legal-1")
        .await?
        .err()
        .context("another member logged it")?;
    ensure!(refused.code() == Some("other_seat"), "{refused}");

    log(member).await??;
    Ok(())
}
