//! Steps that call the vaults directly, as a recipient's own program or a service of an earlier
//! release does. They run on the cluster of another story.

use std::time::Duration;

use anyhow::ensure;
use bailiwick_api::account::DeleteAccount;
use bailiwick_api::evidence::ConfirmSelection;
use bailiwick_api::log::ReadLog;
use bailiwick_api::numbers::{EndNumbers, FindNumbers};
use bailiwick_client::{Cluster, calls};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{AUDITOR, EDGE, INTAKE, RECIPIENT, name};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::numbers::EndingOutcome;
use bailiwick_envelope::retraction::{AccountHash, RecordFilter, Retraction, RetractionPhase};
use bailiwick_service::calls::LIST_APPROVERS;
use bailiwick_tests::{Running, eventually, failed, inside, phone, window};
use bailiwick_types::{PeerRole, RequestId, ShardId};

use super::desk::{RETURN, labels, put};

fn france() -> ShardId {
    ShardId::home(home())
}

/// Checks the log while `request` is the recipient's only request.
pub(super) async fn a_recipient_reads_only_its_own_leaves(
    cluster: &Running,
    request: RequestId,
) -> anyhow::Result<()> {
    let read = async |reader: &str| {
        let message = ReadLog {
            shard: france(),
            from: 0,
            limit: 1000,
        };
        let peer = cluster.as_peer(cluster.tls(reader)?);
        anyhow::Ok(peer.send(france(), calls::READ_LOG, &message).await?)
    };

    let (whole, own) = eventually("two pages under one checkpoint", RETURN, || async {
        let (whole, own) = (read(AUDITOR).await?, read(RECIPIENT).await?);
        Ok((whole.checkpoint == own.checkpoint).then_some((whole.leaves, own.leaves)))
    })
    .await?;

    let expected: Vec<u64> = whole
        .iter()
        .filter(|proven| proven.leaf.content.request() == Some(request))
        .map(|proven| proven.index)
        .collect();
    ensure!((1..whole.len()).contains(&expected.len()), "{expected:?}");

    let shown: Vec<u64> = own.iter().map(|proven| proven.index).collect();
    ensure!(shown == expected, "{shown:?} instead of {expected:?}");
    Ok(())
}

pub(super) async fn a_vault_confirms_a_selection(cluster: &Running) -> anyhow::Result<()> {
    put(cluster, "bruno", 2).await?;
    let view = cluster.request("bruno", "case-3").await?;
    let message = ConfirmSelection {
        shard: france(),
        request: view.id,
    };

    let approver = cluster.as_peer(cluster.tls("workflow-1")?);
    let frozen = approver
        .send(france(), calls::CONFIRM_SELECTION, &message)
        .await?;
    ensure!(frozen.selection == Some(view.selection.id()), "{frozen:?}");
    Ok(())
}

pub(super) async fn a_reviewer_sees_the_connected_approvers(
    cluster: &Running,
) -> anyhow::Result<()> {
    let reviewer = cluster.as_peer(cluster.tls("anna")?);
    let mut connected = Vec::new();
    for address in cluster.vaults() {
        let listed = reviewer.send_to_node_within(&address, LIST_APPROVERS, &(), RETURN);
        connected.extend(listed.await?);
    }

    let roles = [PeerRole::ApproverWorkflow, PeerRole::ApproverLegalReview];
    ensure!(
        connected.iter().all(|(role, _)| roles.contains(role)),
        "{connected:?}"
    );
    for role in roles {
        ensure!(
            connected.iter().any(|(other, _)| *other == role),
            "{connected:?}"
        );
    }
    Ok(())
}

/// An earlier clerk sends only the hashes of the accounts. The retraction stays undecided.
pub(super) async fn an_earlier_clerk_enters_a_retraction(cluster: &Running) -> anyhow::Result<()> {
    put(cluster, "dieter", 3).await?;
    let now = bailiwick_client::now();
    let filter = RecordFilter::new(window().from, now);
    let reason = "wrong addresses".to_owned();
    let mut retraction = Retraction::new(home(), filter, reason, name(INTAKE), now);
    retraction.accounts = [AccountHash::of(&cluster.subject("dieter")?)]
        .into_iter()
        .collect();

    let clerk = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let message = (france(), retraction);
    let state = clerk
        .send(france(), calls::ENTER_RETRACTION, &message)
        .await?;
    ensure!(state.phase == RetractionPhase::Waiting, "{state:?}");
    ensure!(
        state.count.records == 3 && !state.count.has_more,
        "{state:?}"
    );
    Ok(())
}

fn edge(cluster: &Running) -> anyhow::Result<Cluster> {
    let key = read_signing_key(&cluster.stage.layout.key(EDGE))?;
    Ok(cluster.as_peer(cluster.tls(EDGE)?).with_signing_key(key))
}

/// An earlier edge names only the minute of an ending, so it must not hear that a number has ended
/// if the account has another from that minute. It first asks which accounts have a number.
pub(super) async fn an_earlier_edge_ends_numbers(cluster: &Running) -> anyhow::Result<()> {
    let number =
        |account, number, minutes| phone(account, "FR", number, &inside(window(), minutes));
    cluster
        .put(vec![
            number("erik", "+33612345601", 5),
            number("frida", "+33612345602", 5),
            number("frida", "+33612345603", 10),
        ])
        .await?;

    let subjects = vec![cluster.subject("erik")?, cluster.subject("stranger")?];
    let question = FindNumbers::new(france(), subjects);
    let found = edge(cluster)?
        .send(france(), calls::FIND_NUMBERS, &question)
        .await?;
    ensure!(found == [true, false], "{found:?}");

    let minute = window().from.plus(Duration::from_secs(10 * 60)).minute();
    for (account, expected) in [
        ("erik", EndingOutcome::Ended),
        ("erik", EndingOutcome::Repeated),
        ("frida", EndingOutcome::NoNumber),
        ("stranger", EndingOutcome::NoNumber),
    ] {
        let endings = vec![(cluster.subject(account)?, minute)];
        let action = Action::EndNumbers(endings.clone());
        let message = EndNumbers {
            shard: france(),
            endings,
        };
        let outcomes = edge(cluster)?
            .send_signed(france(), calls::END_NUMBERS, message, action)
            .await?;
        ensure!(outcomes == [expected], "{account}: {outcomes:?}");
    }
    Ok(())
}

/// The development policy has no duty to keep records, so they go at once.
pub(super) async fn an_earlier_edge_deletes_an_account(cluster: &Running) -> anyhow::Result<()> {
    put(cluster, "carla", 1).await?;
    ensure!(labels(cluster, "carla").await? == 1);

    let subject = cluster.subject("carla")?;
    let last = bailiwick_client::now().minute();
    let message = DeleteAccount::new(france(), subject, last);
    let action = Action::DeleteAccount(subject, last);
    let kept_until = edge(cluster)?
        .send_signed(france(), calls::DELETE_ACCOUNT, message, action)
        .await?;
    ensure!(kept_until.is_none(), "{kept_until:?}");

    eventually("the records to be gone", RETURN, || async {
        Ok((labels(cluster, "carla").await? == 0).then_some(()))
    })
    .await
}
