//! Tests that a phone number which is never ended opens after five years, when one approver and
//! every reviewer have been replaced. An ended number and an IP address of the same day are deleted
//! on time, and an old copy of a vault's disk never opens the address.

use anyhow::{Context, ensure};
use bailiwick_casework::keys::generate_signing_key;
use bailiwick_commands::request::new::enter;
use bailiwick_devcluster::layout::{BACKEND, INTAKE, JURISDICTIONS, OPERATOR, REVIEWERS, approver};
use bailiwick_devcluster::renewal::Renewal;
use bailiwick_tests::thieves::{Keys, Loot, private_keys, steal};
use bailiwick_tests::{PATIENCE, eventually, failed, files, inside, ip, phone, rewrite, window};
use toml::{Table, Value};

use super::holds::{approve, begin, enter_order, keep_a_day_from, listed, open};
use super::people::{Departure, LOSS, LOST, OTHERS, change_hands, replace};
use super::{ENDS, Story, USUAL_MEMBERS, text};

/// The index in `JURISDICTIONS` of the one whose policy keeps numbers in use.
const PLACE: usize = 1;
const CODE: &str = JURISDICTIONS[PLACE].0;
pub(super) const FIVE_YEARS: u32 = 1826;
/// The accounts, each with its only record.
const KEPT: (&str, &str) = ("drill-00000000000000000000000000000001", "+4915120000001");
const ENDED: (&str, &str) = ("ended", "+4915120000002");
const SEEN: (&str, &str) = ("seen", "192.0.2.7");

/// Stops every process, moves the clocks `days` ahead, and starts the vaults and approvers again
/// with new TLS certificates.
pub(super) async fn restart_after(story: &mut Story, days: u32) -> anyhow::Result<()> {
    let stage = &mut story.cluster.stage;
    let services = stage.layout.services();
    for service in &services {
        if stage.is_running(service.name.as_str()) {
            stage.stop(service.name.as_str()).map_err(failed)?;
        }
    }

    story.clocks.forward(24 * days)?;
    Renewal::begin(&stage.layout, story.clocks.now())?.finish(&mut stage.layout)?;
    let needed: Vec<&str> = services
        .iter()
        .map(|service| service.name.as_str())
        .filter(|name| name.starts_with("vault-"))
        .chain(USUAL_MEMBERS)
        .collect();

    for name in &needed {
        stage.start_one(name).map_err(failed)?;
    }

    for name in needed {
        story.cluster.ready(name).await?;
    }

    Ok(())
}

/// Stores the three records and ends one number. Returns the ended number and the address as a
/// thief finds them on a vault's disk on that day.
async fn the_first_day(story: &mut Story) -> anyhow::Result<[Loot; 2]> {
    let at = inside(window(), 1);
    let records = vec![
        phone(KEPT.0, CODE, KEPT.1, &at),
        ip(SEEN.0, CODE, SEEN.1, 4001, &at),
        phone(ENDED.0, CODE, ENDED.1, &at),
    ];
    story.cluster.put(records).await?;

    // The thief's code finds records through requests. These are never approved, and soon lapse.
    let intake = story.cluster.stage.caller(INTAKE).map_err(failed)?;
    let mut requests = Vec::new();
    for account in [ENDED.0, SEEN.0] {
        let order = story.cluster.stage.order(PLACE, account, window(), account);
        requests.push(
            enter(&intake, &order, CODE.parse()?)
                .await
                .map_err(failed)?
                .id,
        );
    }

    let file = story.cluster.root().join("endings.csv");
    let ending = format!("{},{CODE},{}", ENDED.0, inside(window(), 3));
    std::fs::write(&file, format!("account,residence,ended_at\n{ending}\n"))?;
    story.done(
        BACKEND,
        &["record", "import", "--endings", &file.display().to_string()],
    )?;

    let status = story.done(OPERATOR, &["policy", "status", CODE])?;
    ensure!(
        text(&status, "phone numbers")?.contains("no stored number will be lost"),
        "{status}"
    );

    story.cluster.stage.stop("vault-1").map_err(failed)?;
    let disk = steal(
        &story.data("vault-1"),
        &story.cluster.root().join("trust.toml"),
    )?;
    story.cluster.stage.start_one("vault-1").map_err(failed)?;
    story.cluster.ready("vault-1").await?;

    let mut loot: Vec<Loot> = disk.into_iter().flat_map(|shard| shard.loot).collect();
    loot.sort_by_key(|stolen| requests.iter().position(|id| *id == stolen.request));
    loot.try_into().ok().context("two requests on the disk")
}

/// Returns the private keys that are on all approvers' disks now.
fn all_keys(story: &Story) -> anyhow::Result<Keys> {
    REVIEWERS
        .iter()
        .map(|(role, slot, _)| {
            let data = story.data(approver(*role, *slot).as_str());
            Ok(((*role, *slot), private_keys(&data, CODE.parse()?, None)?))
        })
        .collect()
}

/// Gives every slot a reviewer with a new key, and lists the old keys under `former`.
fn replace_every_reviewer(story: &Story) -> anyhow::Result<()> {
    let trust_files: Vec<_> = files(story.cluster.root())?
        .into_iter()
        .filter(|file| file.ends_with("trust.toml"))
        .collect();
    for (role, slot, person) in REVIEWERS {
        let path = story.cluster.stage.layout.key(person);
        std::fs::remove_file(&path)?;
        let reviewer = Table::from_iter([
            ("person".to_owned(), person.into()),
            (
                "key".to_owned(),
                generate_signing_key(&path)?.to_string().into(),
            ),
        ]);

        for file in &trust_files {
            rewrite(file, |trust| {
                let entry = trust["jurisdictions"][PLACE].as_table_mut().context(CODE)?;
                let member =
                    &mut entry["roster"][role.to_string()]["members"][usize::from(slot) - 1];
                let mut before = member.as_table().context("a member")?.clone();
                before.insert("role".to_owned(), role.to_string().into());
                before.insert("departure".to_owned(), "retired".into());
                member["reviewers"] = vec![reviewer.clone()].into();

                // The development cluster's reviewers are caseworkers too.
                entry["caseworkers"]
                    .as_array_mut()
                    .context("a list")?
                    .retain(|caseworker| caseworker["person"].as_str() != Some(person));

                let former = entry.entry("former").or_insert(Value::Array(Vec::new()));
                former.as_array_mut().context("a list")?.push(before.into());
                Ok(())
            })?;
        }
    }

    Ok(())
}

/// Runs `key rotate` as the daily timer does. It is repeated while the cluster catches up with a
/// jump of the clocks.
pub(super) async fn rotate(story: &Story) -> anyhow::Result<()> {
    eventually("new keys", PATIENCE, || async {
        story
            .done(
                OPERATOR,
                &["key", "rotate", CODE, "--days", "4", "--ahead-days", "2"],
            )
            .map(Some)
    })
    .await
    .map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_number_in_use_opens_after_five_years() -> anyhow::Result<()> {
    let mut story = begin(|root| keep_a_day_from("end", root)).await?;
    let [ended, address] = the_first_day(&mut story).await?;
    ensure!(address.opens(&all_keys(&story)?)? == [SEEN.1]);

    story.clocks.forward(49)?;
    eventually(
        "the deletions and the end of the first day's keys",
        ENDS,
        || async {
            ensure!(listed(&story, ENDED.0)? + listed(&story, SEEN.0)? == 0);
            let keys = all_keys(&story)?;
            Ok(address.derive(&keys)?.is_empty().then_some(keys))
        },
    )
    .await
    .and_then(|keys| {
        address.opens_nothing(&keys)?;
        // This is the loss that the threat model states.
        ensure!(ended.opens(&keys)? == [ENDED.1]);
        Ok(())
    })?;

    restart_after(&mut story, FIVE_YEARS).await?;
    rotate(&story).await?;
    story.cluster.stage.kill(LOST).map_err(failed)?;
    std::fs::remove_dir_all(story.data(LOST))?;

    let loss = Departure {
        place: PLACE,
        ..LOSS
    };
    replace_every_reviewer(&story)?;
    replace(&story, &loss, Table::new())?;
    story.restart(&OTHERS).await?;
    change_hands(&story, &loss)?;
    story.cluster.stage.start_one(LOST).map_err(failed)?;
    story.cluster.ready(LOST).await?;
    rotate(&story).await?;

    story.clocks.forward(24 * FIVE_YEARS + 25)?;
    let window = [story.ago(10), story.ago(1)];
    let request = eventually("an order", ENDS, || async {
        enter_order(&story, KEPT.0, &window).map(Some)
    })
    .await?;

    // Only the command line runs under the moved clock, which the new TLS certificates need.
    let show = [
        "request",
        "show",
        &request.to_string(),
        "--jurisdiction",
        CODE,
    ];
    eventually("the review", PATIENCE, || async {
        let shown = story.done(INTAKE, &show)?;
        ensure!(shown["state"] == "in-review", "{shown}");
        Ok(Some(()))
    })
    .await?;

    // The second workflow slot approves and the third does not, so the successor has to release.
    approve(&story, request)?;
    let opened = open(&story, request, 90)?.map_err(anyhow::Error::msg)?;
    ensure!(opened["value"] == KEPT.1, "{opened}");
    Ok(())
}
