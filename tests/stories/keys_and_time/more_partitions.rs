//! Tests holds, erasures, deletions and the end of keys in a jurisdiction that grows twice while an
//! import runs. `old_numbers` tests searches and answers across a growth.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::account::DeletionInput;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::request::{ListLabels, LookUp};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::calls::{self, Call};
use bailiwick_client::partitions::history;
use bailiwick_devcluster::layout::{INTAKE, OPERATOR, RECIPIENT};
use bailiwick_devcluster::policies::DRILLED as CODE;
use bailiwick_envelope::layout::{Growth, Layout};
use bailiwick_shard::CopiedLayout;
use bailiwick_tests::{PATIENCE, cluster_at, eventually, failed, ip, phone};
use bailiwick_threshold::pseudonym;
use bailiwick_transport::Procedure;
use bailiwick_types::{Minute, RejectionCode, ShardId};
use serde_json::Value;

use super::holds::{approve, begin, hold, keep_a_day, listed, open, order, sign};
use super::inflow::Inflow;
use super::{ENDS, Story, text};

const NUMBER: &str = "+4915120000001";

fn run(story: &Story, who: &str, line: &str) -> anyhow::Result<Value> {
    story.done(who, &Vec::from_iter(line.split(' ')))
}

fn grow(story: &Story, count: u16) -> anyhow::Result<Value> {
    run(
        story,
        OPERATOR,
        &format!("operator jurisdiction change {CODE} --partitions {count} --yes"),
    )
}

/// Grows to four partitions from the state that a restore of the home group leaves: the fourth
/// group knows of a growth that the home group lacks.
async fn repeat_a_lost_growth(story: &Story, home: ShardId) -> anyhow::Result<()> {
    // A growth that is refused leaves unused groups, which do no harm.
    run(
        story,
        OPERATOR,
        &format!("operator freeze {CODE} --reason test --yes"),
    )?;
    ensure!(grow(story, 4).is_err_and(|error| error.to_string().contains("frozen")));

    run(
        story,
        OPERATOR,
        &format!("operator unfreeze {CODE} --reason test --yes"),
    )?;
    listed(story, "nobody")?;

    let vault = cluster_at(story.cluster.vaults(), story.cluster.tls("vault-1")?);
    let mut history = history(&vault, home.jurisdiction).await?;
    let now = story.clocks.now();
    history.growths.push(Growth::new(4, now, now));

    let copied = CopiedLayout {
        history,
        thefts: Vec::new(),
        erasures_a_day: 0,
    };

    let fourth = ShardId {
        partition: 3,
        ..home
    };
    let Accepted = vault
        .send(fourth, Call::new(Procedure::CopyLayout), &(fourth, copied))
        .await?;

    let refusal = listed(story, "nobody")
        .err()
        .context("an incomplete list")?;
    ensure!(refusal.to_string().contains("was restored"), "{refusal}");
    grow(story, 4).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn holds_erasures_and_the_end_of_keys_work_across_growths() -> anyhow::Result<()> {
    let story = begin(keep_a_day).await?;
    let home = ShardId::home(CODE.parse()?);
    let profile = story.cluster.stage.profile(INTAKE).map_err(failed)?;
    let key = pseudonym_key(&profile, home.jurisdiction).map_err(failed)?;
    let layout = [3, 4]
        .into_iter()
        .try_fold(Layout::new(1), Layout::grown_to)
        .context("a layout")?;
    let accounts: Vec<String> = (0..)
        .map(|number| format!("drill-{number:032x}"))
        .filter(|account| layout.of_subject(&pseudonym(&key, account)).eq([0, 2, 3]))
        .take(5)
        .collect();

    let [held, erased, deleted, asked, probe] = &accounts[..] else {
        unreachable!("five accounts")
    };

    let addresses = |accounts: &[String]| {
        accounts
            .iter()
            .map(|account| ip(account, CODE, "192.0.2.7", 4001, &story.ago(1)))
            .collect()
    };
    story.cluster.put(addresses(&accounts)).await?;
    story
        .cluster
        .put(vec![phone(asked, CODE, NUMBER, &story.ago(5))])
        .await?;

    let request = order(&story, asked, &[story.ago(10), story.ago(1)]).await?;

    let mut inflow = Inflow::begin(&story, CODE, Duration::from_mins(1)).await?;

    // No look-up fails while the new partitions learn who is enrolled.
    let grown = std::thread::scope(|scope| {
        let growth = scope.spawn(|| grow(&story, 3));
        while !growth.is_finished() {
            ensure!(listed(&story, held)? == 1);
        }
        growth.join().expect("no panic")
    })?;
    ensure!(grown["partitions"] == "3");

    inflow.goes_on(&story, 1).await?;
    inflow.is_there(&story, 0).await?;
    inflow.end().await?;
    ensure!(grow(&story, 2).is_err_and(|error| error.to_string().contains("above 3")));

    grow(&story, 3)?;
    repeat_a_lost_growth(&story, home).await?;
    approve(&story, request)?;
    ensure!(open(&story, request, 60)?.map_err(anyhow::Error::msg)?["value"] == NUMBER);

    // An answer keeps its keys until the recipient has saved it.
    let saved = story.cluster.root().join("answer.ndjson");
    let saved = saved.display();
    let save = format!("disclose open {request} --jurisdiction {CODE} --out {saved}");
    run(&story, RECIPIENT, &save)?;

    // The edge sends addresses to the fourth partition without a restart.
    story.clocks.forward(1)?;
    let intake = story.cluster.stage.cluster(INTAKE).map_err(failed)?;

    let list = |partition| ListLabels {
        shard: ShardId { partition, ..home },
        subject: pseudonym(&key, probe),
        from: Minute(0),
        to: Minute(u32::MAX),
        limit: 10,
    };

    eventually("an address in the fourth partition", PATIENCE, || async {
        story.cluster.put(addresses(&accounts[4..])).await?;
        let message = LookUp {
            list: list(3),
            case: String::new(),
        };

        Ok(intake
            .send(message.list.shard, calls::LOOK_UP_PART, &message)
            .await?
            .labels
            .pop())
    })
    .await?;

    story.cluster.put(addresses(&accounts[..3])).await?;
    ensure!(listed(&story, deleted)? == 2);
    let earlier_release = intake.send(home, calls::LIST_LABELS, &list(0)).await;
    ensure!(
        earlier_release
            .is_err_and(|error| error.rejection_code() == Some(&RejectionCode::UpgradeFirst))
    );

    let placed = hold(&story, held)?;
    for (account, left) in [(held, 2), (erased, 0)] {
        run(
            &story,
            INTAKE,
            &format!("erase request --subject {account} --jurisdiction {CODE} --yes"),
        )?;
        ensure!(listed(&story, account)? == left);
    }

    let deletion = DeletionInput::new(deleted, story.clocks.now());
    let reply = story
        .cluster
        .edge_client()?
        .delete_account(&deletion)
        .await?;
    ensure!(reply.error.is_none(), "{reply:?}");

    eventually("the deletion", ENDS, || async {
        Ok((listed(&story, deleted)? == 0).then_some(()))
    })
    .await?;

    for person in ["anna", "dora"] {
        sign(&story, person, "release", &placed)?;
    }

    // The last address was stored an hour ahead, which may be the next day.
    story.clocks.forward(1 + 48)?;
    eventually(
        "the end of the first day's keys and records",
        ENDS,
        || async {
            let ends = run(
                &story,
                OPERATOR,
                &format!("erase status --jurisdiction {CODE}"),
            )?;
            ensure!(text(&ends[0], "state")?.starts_with("shredded"), "{ends}");
            Ok((listed(&story, probe)? == 0).then_some(()))
        },
    )
    .await
}
