//! What a timer has done every day, where many jurisdictions need new keys at once: three vaults and both committees,
//! each a process, serve jurisdictions that have keys for a week, and one `key rotate` has those of the next month made.
//!
//! A story tells it of a few jurisdictions (`tests/stories/schedule.rs`), `benches/examples/schedule.rs` measures it for fifty.
//! Edges are left out: nothing is sealed under the new keys.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_cli::commands::operator::NodesFile;
use bailiwick_cli::dev::ceremony::{create, settle};
use bailiwick_cli::dev::layout::{EDGE, OPERATOR, REVIEWERS, VAULTS, approver};
use bailiwick_client::certificates::read_certificates;
use bailiwick_client::{Cluster, TrustFile, now};
use bailiwick_envelope::certificate::{Period, VerifiedCertificate};
use bailiwick_envelope::schedule::DAY;
use bailiwick_policy::Policy;
use bailiwick_types::Jurisdiction;
use futures::{StreamExt as _, TryStreamExt as _};
use toml::{Table, Value};

use crate::joiner::operated;
use crate::{PATIENCE, Running, eventually, failed, files, rewrite, started};

/// Vault nodes that take part: the first of the layout, which stand in one region.
const NODES: usize = 3;
/// Where they stand.
const REGION: &str = "eu";
/// Days that new certificates cover, each with keys of its own.
const DAYS: usize = 31;
/// Jurisdictions that are set up at the same time.
const AT_ONCE: usize = 8;
/// Seconds that the run waits for one certificate: a slow run is to be measured, and not to be given up.
const WAIT_SECONDS: &str = "300";
/// Seconds between two publications of a log. A development cluster has them cosigned anew every ten, others every hour.
const PUBLISHED_SECONDS: i64 = 60 * 60;

/// How long a run took, from the begin of its process.
#[derive(Debug)]
pub struct NextMonth {
    /// Until it ended: every certificate was signed by all members, and logged.
    pub logged: Duration,
    /// Until every certificate was verified as an edge does it, under a checkpoint that the members cosigned.
    pub verified: Duration,
}

/// So many assigned country codes, or all there are.
pub fn assigned(wanted: usize) -> Vec<Jurisdiction> {
    let letters = || 'A'..='Z';
    letters()
        .flat_map(|first| letters().map(move |second| format!("{first}{second}")))
        .filter_map(|code| code.parse().ok())
        .take(wanted)
        .collect()
}

/// Sets so many jurisdictions up, and has the keys of their next month made in one run.
///
/// # Errors
/// When the cluster does not come up, the run fails, or a jurisdiction has no certificate of a month with a key a day.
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
    // Members begin when there is something to serve.
    let except: Vec<&str> = absent.iter().chain(&members).map(String::as_str).collect();
    let mut cluster = started(binary, &except, |root| prepare(root, &codes)).await?;
    let measured = match settle_all(&mut cluster, &members, &codes).await {
        Ok(()) => rotate(&cluster, binary, &codes).await,
        Err(error) => Err(error.context("set the jurisdictions up")),
    };
    measured.with_context(|| cluster.where_it_was())
}

/// The scheduled run, and a look at what it has brought.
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
    for code in codes {
        has_a_month(&reach, &trust, *code).await?;
    }
    let verified = begun.elapsed();
    Ok(NextMonth { logged, verified })
}

/// Creates the jurisdictions, and has keys made for a week, as `key rotate` finds them.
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
        .map(|code| create(&layout, &reach, &operator, code.as_str(), REGION))
        .buffer_unordered(AT_ONCE);
    created.try_collect::<Vec<()>>().await.map_err(failed)?;
    for member in members {
        cluster.stage.start_one(member).map_err(failed)?;
    }
    let settled = futures::stream::iter(codes)
        .map(|code| settle(&layout, &operator, *code))
        .buffer_unordered(AT_ONCE);
    settled.try_collect::<Vec<()>>().await.map_err(failed)?;
    for member in members {
        cluster.ready(member).await?;
    }
    Ok(())
}

/// Looks for the new certificate, which counts once a checkpoint that has its leaf is cosigned.
async fn has_a_month(reach: &Cluster, trust: &TrustFile, code: Jurisdiction) -> anyhow::Result<()> {
    eventually(&format!("a month of keys in {code}"), PATIENCE, || async {
        let held = read_certificates(reach, trust, code, now()).await?;
        Ok(held.iter().any(is_of_a_month).then_some(()))
    })
    .await
}

/// Whether a certificate, which is verified to be signed by all members of the trust file, has a key for each day.
fn is_of_a_month(certificate: &VerifiedCertificate) -> bool {
    let periods = &certificate.body().periods;
    let is_a_day = |period: &Period| period.not_after == period.not_before.plus(DAY);
    periods.len() == DAYS && periods.iter().all(is_a_day)
}

/// Every jurisdiction is as the French one of the layout, with a log and a policy of its own.
fn prepare(root: &Path, codes: &[Jurisdiction]) -> anyhow::Result<()> {
    let french = std::fs::read_to_string(root.join("policies/FR.toml"))?;
    for path in files(root)? {
        if path.ends_with("policies/FR.toml") {
            for code in codes {
                let own = french.replace("\"FR\"", &format!("\"{code}\""));
                std::fs::write(path.with_file_name(format!("{code}.toml")), own)?;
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

/// Fewer nodes than the layout has, and approvers that serve all jurisdictions; one pseudonym key does for them.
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
        *served = codes.iter().map(|code| code.as_str().into()).collect();
    }
    if let Some(Value::Table(keys)) = config.get_mut("pseudonym_keys") {
        let key = keys.get("FR").context("the French key")?.clone();
        keys.extend(codes.iter().map(|code| (code.to_string(), key.clone())));
    }
    Ok(())
}

/// A trust file believes the same people in every jurisdiction as in France.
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
    for code in codes {
        let path = format!("policies/{code}.toml");
        let digest = Policy::parse(&std::fs::read_to_string(root.join(&path))?)?.digest();
        let mut own = french.clone();
        own.insert("jurisdiction".to_owned(), code.as_str().into());
        own.insert("origin".to_owned(), format!("{domain}{code}").into());
        let policy = &mut own["policies"][0];
        policy["jurisdiction"] = code.as_str().into();
        policy["path"] = path.into();
        policy["digest"] = digest.to_string().into();
        all.push(Value::Table(own));
    }
    trust.insert("jurisdictions".to_owned(), Value::Array(all));
    Ok(())
}
