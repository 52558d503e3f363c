//! Tests the commands that take access away, and a new jurisdiction from its creation to its
//! restore in another region than the directory's snapshot knows.

use anyhow::{Context, ensure};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{BACKEND, RECIPIENT, SECOND_OPERATOR, VAULTS};
use bailiwick_devcluster::policies::RETENTION;
use bailiwick_devcluster::ports::Ports;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::consent::{ChangeConsent, ChangeStep};
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::{Canonical, IdentityKey, SigningKey};
use bailiwick_policy::Policy;
use bailiwick_tests::desk::start_desk;
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::joiner::done_as;
use bailiwick_tests::pages::page;
use bailiwick_tests::{Running, cluster, eventually, failed, set_roster_regions};
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::{PeerRole, Timestamp};
use serde_json::{Value, json};

use super::desk::{
    Desk, QUORUMS, RETURN, config, destroy, file_of, files_of, put, renumber, vault,
};
use super::members::{hurry, votes};
use super::{binary, direct_calls, done, fails};

const SECOND_OFFICER: &str = r#"
[[authorities.officers]]
name = "officer-petit"
key = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
status = "active"
valid_from = "2026-01-01T00:00:00Z"
valid_until = "2099-01-01T00:00:00Z"
"#;

#[tokio::test(flavor = "multi_thread")]
async fn operators_revoke_access_and_manage_a_new_jurisdiction() -> anyhow::Result<()> {
    let mut cluster = cluster(binary(), &[]).await?;
    a_revoked_recipient_opens_nothing(&cluster).await?;
    direct_calls::a_vault_confirms_a_selection(&cluster).await?;
    direct_calls::a_reviewer_sees_the_connected_approvers(&cluster).await?;
    direct_calls::old_edges_get_an_answer_or_a_reason(&cluster).await?;
    a_panel_member_is_replaced(&cluster).await?;

    let mut desk = Desk::new(&cluster)?;
    create_belgium(&cluster).await?;
    an_officer_is_suspended(&cluster).await?;
    desk.set("BACKUPS", "old");
    desk.run("save")?.done()?;

    move_belgium(&cluster).await?;
    desk.set("BACKUPS", "new");
    desk.run("save")?.done()?;
    retire_belgium(&cluster).await?;
    restore_with_an_older_directory(&mut cluster, &mut desk).await?;
    a_vault_joins_under_a_given_number(&cluster).await
}

async fn a_vault_joins_under_a_given_number(cluster: &Running) -> anyhow::Result<()> {
    let port = cluster.stage.layout.ports().base() + Ports::SPAN;
    let join = format!("operator join vault-9 --region eu --address 127.0.0.1:{port}");
    fails(cluster, &format!("{join} --id 1"), "could not").await?;
    done(cluster, &format!("{join} --id 40")).await?;

    let members = done(cluster, "operator members").await?;
    ensure!(
        members[6]["name"] == "vault-9" && members[6]["node"] == 40,
        "{members}"
    );
    Ok(())
}

async fn a_revoked_recipient_opens_nothing(cluster: &Running) -> anyhow::Result<()> {
    put(cluster, "alice", 1).await?;
    let earlier = cluster.request("alice", "case-1").await?.id;
    done(
        cluster,
        &format!("operator revoke recipient FR {RECIPIENT} --yes"),
    )
    .await?;

    let refusal = cluster.request("alice", "case-2").await.err();
    let why = refusal.context("the request was entered")?.to_string();
    ensure!(why.contains("recipient"), "{why}");

    // An earlier request opens only once the recipient is enrolled again.
    cluster.approve(earlier, &QUORUMS).await?;
    let refusal = cluster.values(earlier).await.err();
    let why = format!("{:#}", refusal.context("the request has opened")?);
    ensure!(why.contains("is not enrolled in FR"), "{why}");

    let card = cluster.root().join(format!("keys/{RECIPIENT}.card.toml"));
    done(
        cluster,
        &format!("operator enrol recipient FR --card {}", card.display()),
    )
    .await?;
    ensure!(cluster.values(earlier).await? == ["192.0.2.7"]);
    direct_calls::a_recipient_reads_only_its_own_leaves(cluster, earlier).await
}

/// Hugo leaves the rights panel, and his seat goes to a person who has only a passkey.
async fn a_panel_member_is_replaced(cluster: &Running) -> anyhow::Result<()> {
    let _desk = start_desk(cluster, binary()).await?;
    let layout = &cluster.stage.layout;
    let expected = ExpectedPeer::role(PeerRole::Intake);
    let mut desk = HttpsClient::new(layout.ports().desk(), cluster.tls(BACKEND)?, expected);

    let policy = std::fs::read_to_string(layout.policy("FR"))? + RETENTION;
    let policy = Policy::parse(&policy.replace("\nversion = 1", "\nversion = 2"))?;
    let change = Change::Policy(policy.statement());
    let now = bailiwick_client::now();

    done(cluster, "operator revoke panel FR hugo --yes").await?;
    let passkey = IdentityKey::of(&SigningKey::from_bytes(&[9; 32]));
    let enrol = |person: &str, seat: u8| {
        format!("operator enrol panel FR {person} --seat {seat} --passkey {passkey}")
    };
    done(cluster, &enrol("jade", 2)).await?;
    fails(cluster, &enrol("hugo", 2), "jade").await?;

    // Gina's key file still counts beside her new passkey.
    done(cluster, &enrol("gina", 1)).await?;
    for (person, expected) in [("hugo", 409), ("gina", 200)] {
        let key = read_signing_key(&layout.key(person))?;
        let consent = ChangeConsent::sign(home(), change.id(), ChangeStep::Propose, now, &key);
        let proposal = json!({
            "change": hex::encode(change.to_bytes()), "signed": hex::encode(consent.to_bytes()),
        });
        let (status, reply) = desk.json("POST", "/v1/changes/FR", &proposal).await?;
        ensure!(status == expected, "{person}: {status} {reply}");
    }
    Ok(())
}

/// Writes a Belgian copy of a French sample into the cluster's folder, and returns its path.
fn belgian_file(cluster: &Running, name: &str, sample: &str) -> anyhow::Result<String> {
    let path = cluster.root().join(name);
    std::fs::write(&path, sample.replace("\"FR\"", "\"BE\""))?;
    Ok(path.display().to_string())
}

/// Returns the row of BE, which is the first in the list of jurisdictions.
async fn belgium(cluster: &Running) -> anyhow::Result<Value> {
    let row = done(cluster, "operator jurisdiction list").await?[0].take();
    ensure!(row["jurisdiction"] == "BE", "{row}");
    Ok(row)
}

/// Creates BE in the wrong region. It gets no keys, so its changes take effect at once.
async fn create_belgium(cluster: &Running) -> anyhow::Result<()> {
    hurry(cluster).await?;
    set_roster_regions(cluster.root(), "BE", &["eu", "us"])?;
    let sample = page("config/policies/minimal.toml")?;
    let policy = belgian_file(cluster, "BE.toml", &sample)?;
    let create = "operator jurisdiction create BE --region us --replicas 1 --partitions 2";
    done(cluster, &format!("{create} --policy {policy}")).await?;

    let created = belgium(cluster).await?;
    ensure!(
        created["replicas"] == 1 && created["partitions"] == 2,
        "{created}"
    );

    // Two operators have read the same version, and only the first one's change is made.
    let change = format!(
        "operator jurisdiction change BE --expected-version {} --yes",
        created["version"]
    );
    done(cluster, &format!("{change} --replicas 3")).await?;
    fails(
        cluster,
        &format!("{change} --replicas 1"),
        "somebody else changed it",
    )
    .await?;
    votes(cluster, "BE", &[4, 5, 6, 4, 5, 6]).await?;

    let next = belgian_file(
        cluster,
        "next.toml",
        &sample.replace("version = 1", "version = 2"),
    )?;
    done(
        cluster,
        &format!("operator jurisdiction change BE --policy {next} --yes"),
    )
    .await?;
    let digest = Policy::parse(&std::fs::read_to_string(next)?)?.digest();
    let changed = belgium(cluster).await?;
    ensure!(changed["policy"] == digest.to_string(), "{changed}");
    Ok(())
}

async fn an_officer_is_suspended(cluster: &Running) -> anyhow::Result<()> {
    let agree_on = async |line: &str| {
        let proposed = done(cluster, line).await?;
        let change = proposed["change"].as_str().context("a change")?;
        let confirm = ["authority", "confirm", "BE", change, "--yes"];
        done_as(cluster, binary(), SECOND_OPERATOR, &confirm).await?;
        done(cluster, "authority show BE tribunal-paris").await
    };

    let sample = page("config/register.toml")?;
    let sample = sample.replacen(
        "[[authorities.officers]]",
        &format!("{SECOND_OFFICER}\n[[authorities.officers]]"),
        1,
    );
    let register = belgian_file(cluster, "belgian-register.toml", &sample)?;
    let yesterday = Timestamp::from_seconds(bailiwick_client::now().seconds() - 86_400);
    let shown = agree_on(&format!(
        "authority propose BE {register} --name tribunal-paris --called-back registrar \
         --called-back-at {yesterday} --yes"
    ))
    .await?;
    ensure!(
        shown["call-back"] == format!("operator-1 at {yesterday}: registrar"),
        "{shown}"
    );
    ensure!(shown["confirmed by"] == SECOND_OPERATOR, "{shown}");

    let shown =
        agree_on("authority suspend BE tribunal-paris --officer officer-petit --yes").await?;
    let officers = shown["officers"].as_str().context("officers")?;
    ensure!(shown["state"] == "active", "{shown}");
    ensure!(officers.contains("officer-petit (suspended"), "{officers}");
    ensure!(officers.contains("officer-martin (active"), "{officers}");
    Ok(())
}

async fn move_belgium(cluster: &Running) -> anyhow::Result<()> {
    done(cluster, "operator jurisdiction change BE --region eu --yes").await?;
    votes(cluster, "BE", &[1, 2, 3, 1, 2, 3]).await?;
    eventually("BE to have left", RETURN, || async {
        Ok((belgium(cluster).await?["leaving"] == json!([])).then_some(()))
    })
    .await
}

async fn retire_belgium(cluster: &Running) -> anyhow::Result<()> {
    let retire = "operator jurisdiction retire BE --yes --expected-version";
    fails(cluster, &format!("{retire} 1"), "somebody else changed it").await?;
    let serving = belgium(cluster).await?;
    ensure!(serving["state"] == "serving", "{serving}");

    done(cluster, &format!("{retire} {}", serving["version"])).await?;
    let retired = belgium(cluster).await?;
    ensure!(retired["state"] == "retired", "{retired}");
    Ok(())
}

/// All vaults are lost, and the directory's snapshot still places BE in the United States. The
/// operator follows the refusal's advice.
async fn restore_with_an_older_directory(
    cluster: &mut Running,
    desk: &mut Desk,
) -> anyhow::Result<()> {
    let [old, new] = ["old", "new"].map(|name| desk.folder.join(name));
    std::fs::copy(file_of(&old, "directory")?, file_of(&new, "directory")?)?;
    let belgian = [file_of(&new, "BE")?, file_of(&new, "BE-1")?];
    let belgian = belgian.map(|file| file.display().to_string()).join(" ");

    destroy(cluster)?;
    desk.set("NODES", renumber(cluster, 10)?.display());
    let restore = "bailiwick operator snapshot restore --config $CONFIG --nodes $NODES \
                   --without-checkpoint --yes $FILES";
    for (number, region) in VAULTS {
        desk.set("CONFIG", config(cluster, number).display());
        let files = files_of(&new, region)?;
        if region == "eu" {
            desk.set("FILES", format!("{files} {belgian}"));
            desk.shell(restore)?.refused("give --region CODE=REGION")?;
        } else {
            desk.set("FILES", files);
        }

        desk.shell(&format!("{restore} --region BE=eu"))?.done()?;
        cluster.stage.start_one(&vault(number)).map_err(failed)?;
    }

    votes(cluster, "BE", &[11, 12, 13, 11, 12, 13]).await?;
    let shown = done(cluster, "authority show BE tribunal-paris").await?;
    ensure!(shown["confirmed by"] == SECOND_OPERATOR, "{shown}");
    Ok(())
}
