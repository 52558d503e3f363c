//! Simulates the daily scheduled `key rotate` on a day when many jurisdictions need new keys. Three
//! vaults and both committees, each server a process, serve jurisdictions that have keys for a
//! week. One run then certifies the next month's keys for all of them.
//!
//! `tests/stories/schedule.rs` tests this with a few jurisdictions, and
//! `benches/examples/schedule.rs` measures it with fifty. No edge runs, so nothing is sealed under
//! the new keys.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_client::certificates::read_certificates;
use bailiwick_client::{Cluster, TrustFile, now};
use bailiwick_commands::setup::NodesFile;
use bailiwick_devcluster::ceremony::{create, settle};
use bailiwick_devcluster::layout::{EDGE, OPERATOR, REVIEWERS, VAULTS, approver};
use bailiwick_envelope::certificate::{Period, VerifiedCertificate};
use bailiwick_envelope::schedule::DAY;
use bailiwick_policy::Policy;
use bailiwick_types::Jurisdiction;
use futures::{StreamExt as _, TryStreamExt as _};
use toml::{Table, Value};

use crate::joiner::operated;
use crate::{PATIENCE, Running, eventually, failed, files, rewrite, started};

/// The number of vaults that take part. They are the first in the layout, and share one region.
const NODES: usize = 3;
/// The region of the vaults that take part.
const REGION: &str = "eu";
/// The number of days that a new key certificate covers. Each day is a key period.
const DAYS: usize = 31;
/// The number of jurisdictions that are set up concurrently.
const AT_ONCE: usize = 8;
/// The seconds that the run waits for one certificate. The limit is high so that a slow run is
/// measured and not aborted.
const WAIT_SECONDS: &str = "300";
/// The seconds between two publications of an audit log. This is the hour that real clusters use,
/// instead of a development cluster's ten seconds.
const PUBLISHED_SECONDS: i64 = 60 * 60;

/// The times that a run of `key rotate` took, measured from the start of its process.
#[derive(Debug)]
pub struct NextMonth {
    /// The time until the process exited, with every certificate signed by all approvers and
    /// logged.
    pub logged: Duration,
    /// The time until every certificate had been verified under a cosigned checkpoint, as an edge
    /// verifies it.
    pub verified: Duration,
}

/// Returns the first `wanted` assigned country codes, or all of them if there are fewer.
pub fn assigned(wanted: usize) -> Vec<Jurisdiction> {
    let letters = || 'A'..='Z';
    letters()
        .flat_map(|first| letters().map(move |second| format!("{first}{second}")))
        .filter_map(|jurisdiction| jurisdiction.parse().ok())
        .take(wanted)
        .collect()
}

/// Sets up the given number of jurisdictions, and certifies their next month's keys in one run.
///
/// # Errors
/// Fails if the cluster does not come up, the run fails, or a jurisdiction ends up without a
/// certificate for a month of daily keys.
pub async fn next_month(binary: &str, jurisdictions: usize) -> anyhow::Result<NextMonth> {
    let codes = assigned(jurisdictions);
    let known = codes.len();
    ensure!(known == jurisdictions, "there are codes for {known}");

    let members = REVIEWERS.map(|(role, slot, _)| approver(role, slot).to_string());
    let absent: Vec<String> = VAULTS
        .iter()
        .skip(NODES)
        .map(|(number, _)| format!("vault-{number}"))
        .chain([EDGE.to_owned()])
        .collect();

    // The approvers start later, once their jurisdictions exist.
    let except: Vec<&str> = absent.iter().chain(&members).map(String::as_str).collect();
    let mut cluster = started(binary, &except, |root| prepare(root, &codes)).await?;
    let measured = match settle_all(&mut cluster, &members, &codes).await {
        Ok(()) => rotate(&cluster, binary, &codes).await,
        Err(error) => Err(error.context("set the jurisdictions up")),
    };
    measured.with_context(|| cluster.where_it_was())
}

/// Runs `key rotate`, and verifies the new certificates.
async fn rotate(
    cluster: &Running,
    binary: &str,
    codes: &[Jurisdiction],
) -> anyhow::Result<NextMonth> {
    let trust = cluster.trust(OPERATOR)?;
    let reach = cluster.stage.cluster(OPERATOR).map_err(failed)?;
    let days = DAYS.to_string();
    let wait = ["--wait-seconds", WAIT_SECONDS];
    let begun = Instant::now();
    let rotate = [&["key", "rotate", "--days", &days][..], &wait].concat();
    operated(cluster, binary, &rotate).await?;
    let logged = begun.elapsed();
    for jurisdiction in codes {
        has_a_month(&reach, &trust, *jurisdiction).await?;
    }
    let verified = begun.elapsed();
    Ok(NextMonth { logged, verified })
}

/// Creates the jurisdictions and certifies keys for a week, which is the state before `key rotate`.
async fn settle_all(
    cluster: &mut Running,
    members: &[String],
    codes: &[Jurisdiction],
) -> anyhow::Result<()> {
    let operator = cluster.stage.operator().map_err(failed)?;
    let nodes = NodesFile::load(&cluster.root().join("nodes.toml")).map_err(failed)?;
    operator.initialise(nodes.nodes).await?;

    let reach = cluster.stage.cluster(OPERATOR).map_err(failed)?;
    let layout = cluster.stage.layout.clone();
    let created = futures::stream::iter(codes)
        .map(|jurisdiction| create(&layout, &reach, &operator, jurisdiction.as_str(), REGION))
        .buffer_unordered(AT_ONCE);
    created.try_collect::<Vec<()>>().await.map_err(failed)?;

    for member in members {
        cluster.stage.start_one(member).map_err(failed)?;
    }

    let settled = futures::stream::iter(codes)
        .map(|jurisdiction| settle(&layout, &operator, *jurisdiction))
        .buffer_unordered(AT_ONCE);
    settled.try_collect::<Vec<()>>().await.map_err(failed)?;

    for member in members {
        cluster.ready(member).await?;
    }

    Ok(())
}

/// Waits for the new certificate, which becomes valid once a checkpoint with its leaf is cosigned.
async fn has_a_month(
    reach: &Cluster,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
) -> anyhow::Result<()> {
    eventually(
        &format!("a month of keys in {jurisdiction}"),
        PATIENCE,
        || async {
            let held = read_certificates(reach, trust, jurisdiction, now()).await?;
            Ok(held.iter().any(is_of_a_month).then_some(()))
        },
    )
    .await
}

/// Returns whether a verified certificate has one key period for each of `DAYS` days.
fn is_of_a_month(certificate: &VerifiedCertificate) -> bool {
    let periods = &certificate.body().periods;
    let is_a_day = |period: &Period| period.not_after == period.not_before.plus(DAY);
    periods.len() == DAYS && periods.iter().all(is_a_day)
}

/// Configures every jurisdiction as a copy of the layout's French one, with its own log and policy.
fn prepare(root: &Path, codes: &[Jurisdiction]) -> anyhow::Result<()> {
    crate::set_roster_regions(root, "US", &[REGION])?;
    let french = std::fs::read_to_string(root.join("policies/FR.toml"))?;
    for path in files(root)? {
        if path.ends_with("policies/FR.toml") {
            for jurisdiction in codes {
                let own = french.replace("\"FR\"", &format!("\"{jurisdiction}\""));
                std::fs::write(path.with_file_name(format!("{jurisdiction}.toml")), own)?;
            }
        }
    }

    for path in files(root)? {
        if path.ends_with("trust.toml") {
            rewrite(&path, |trust| believe(trust, root, codes))?;
        } else if path.extension().is_some_and(|end| end == "toml") {
            rewrite(&path, |config| serve(config, codes))?;
        }
    }

    Ok(())
}

/// Reduces a configuration to `NODES` vaults, and makes it serve all of `codes` with the same
/// pseudonym key.
fn serve(config: &mut Table, codes: &[Jurisdiction]) -> anyhow::Result<()> {
    for listed in ["seeds", "nodes"] {
        if let Some(Value::Array(nodes)) = config.get_mut(listed) {
            nodes.truncate(NODES);
        }
    }

    if let Some(Value::Table(public)) = config.get_mut("public") {
        public.insert("period_seconds".to_owned(), PUBLISHED_SECONDS.into());
    }

    if let Some(Value::Array(served)) = config.get_mut("jurisdictions") {
        *served = codes
            .iter()
            .map(|jurisdiction| jurisdiction.as_str().into())
            .collect();
    }

    if let Some(Value::Table(keys)) = config.get_mut("pseudonym_keys") {
        let key = keys.get("FR").context("the French key")?.clone();
        keys.extend(
            codes
                .iter()
                .map(|jurisdiction| (jurisdiction.to_string(), key.clone())),
        );
    }

    Ok(())
}

/// Rewrites a trust file so that each of `codes` trusts the same keys as France does.
fn believe(trust: &mut Table, root: &Path, codes: &[Jurisdiction]) -> anyhow::Result<()> {
    let listed = trust["jurisdictions"].as_array().context("a list")?;
    let french = listed
        .first()
        .and_then(Value::as_table)
        .context("France")?
        .clone();
    let domain = french["origin"]
        .as_str()
        .context("an origin")?
        .strip_suffix("FR")
        .context("a French log")?;

    let mut all = Vec::new();
    for jurisdiction in codes {
        let path = format!("policies/{jurisdiction}.toml");
        let digest = Policy::parse(&std::fs::read_to_string(root.join(&path))?)?.digest();
        let mut own = french.clone();
        own.insert("jurisdiction".to_owned(), jurisdiction.as_str().into());
        own.insert(
            "origin".to_owned(),
            format!("{domain}{jurisdiction}").into(),
        );

        let policy = &mut own["policies"][0];
        policy["jurisdiction"] = jurisdiction.as_str().into();
        policy["path"] = path.into();
        policy["digest"] = digest.to_string().into();
        all.push(Value::Table(own));
    }

    trust.insert("jurisdictions".to_owned(), Value::Array(all));
    Ok(())
}
