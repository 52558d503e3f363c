//! Checks that `status` and the alerts name the same members. It stops members of every kind, alone
//! and in pairs, and gives the resulting metrics to the shipped rules under `promtool`.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::ensure;
use bailiwick_api::services::{
    ConnectedService, JurisdictionNeeds, JurisdictionReport, ServiceReport,
};
use bailiwick_daemon::CancellationToken;
use bailiwick_daemon::config::ConsoleSection;
use bailiwick_daemon::console_watch::{ConsoleWatch, send_heartbeat};
use bailiwick_envelope::key_check::{CertificateKeys, Holding, KeyCheck};
use bailiwick_envelope::{IdentityKey, SigningKey, sha256};
use bailiwick_health::{
    Approver, Assessment, Committee, Observation, Sighting, StoredPeriod, assess,
};
use bailiwick_tests::{PATIENCE, eventually};
use bailiwick_types::{CertificateId, Digest, Name, PeerRole, Role, Slot, Threshold, Timestamp};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::alert_tests::{RULES, find_promtool, run_promtool};
use super::project;

const NOW: Timestamp = Timestamp(1 << 50);
const CERTIFICATE: CertificateId = CertificateId([1; 32]);

/// What a scenario stops.
#[derive(Clone, Copy, Debug)]
enum Stop {
    Service(PeerRole),
    ConsoleOf(PeerRole),
}

const STOPS: [Stop; 8] = [
    Stop::Service(PeerRole::Vault),
    Stop::Service(PeerRole::ApproverWorkflow),
    Stop::Service(PeerRole::ApproverLegalReview),
    Stop::Service(PeerRole::Edge),
    Stop::Service(PeerRole::Intake),
    Stop::ConsoleOf(PeerRole::ApproverWorkflow),
    Stop::ConsoleOf(PeerRole::ApproverLegalReview),
    Stop::ConsoleOf(PeerRole::Intake),
];

fn key_of(name: &Name) -> SigningKey {
    SigningKey::from_bytes(&sha256(name.as_str().as_bytes()).0)
}

/// Adds connected services of one role, and returns their names.
fn connect(
    observation: &mut Observation,
    role: PeerRole,
    prefix: &str,
    count: u8,
) -> anyhow::Result<Vec<Name>> {
    let jurisdiction = observation.needs.jurisdiction;
    let mut names = Vec::new();
    for number in 1..=count {
        let name: Name = format!("{prefix}-{number}").parse()?;
        let mut report = ServiceReport::default();
        report.jurisdictions = vec![JurisdictionReport::new(jurisdiction, Digest([1; 32]))];

        let report = (role != PeerRole::Vault).then_some(report);
        let mut seen = Sighting::from(ConnectedService::new(role, name.clone(), report));
        seen.clock_offset_ms = Some(i64::from(number) * 100);

        if role.committee().is_some() {
            let keys = vec![CertificateKeys::new(CERTIFICATE, [Holding::Held])];
            let mut check = KeyCheck::new(jurisdiction, NOW, false, keys);
            check.sign(&[], &key_of(&name));
            seen.key_check = Some(check);
        }

        observation.sightings.push(seen);
        names.push(name);
    }

    Ok(names)
}

/// Returns a sound jurisdiction of a random size. Each member is of release 1.5.0 with the
/// probability `older`.
fn sound_cluster(rng: &mut StdRng, older: f64) -> anyhow::Result<Observation> {
    let needs = JurisdictionNeeds::new("FR".parse()?, Timestamp(1 << 51));
    let mut all = Observation::new(needs);
    let size: u8 = rng.random_range(3..=5);
    let needed = size / 2 + 1;
    for (role, prefix) in Role::ALL.into_iter().zip(["workflow", "legal"]) {
        let names = connect(&mut all, PeerRole::approver(role), prefix, size)?;
        let mut members = Vec::new();
        for (number, name) in (1..).zip(names) {
            members.push(Approver {
                slot: Slot::new(number)?,
                identity: IdentityKey::of(&key_of(&name)),
                name,
            });
        }

        all.committees.push(Committee {
            role,
            needed,
            members,
        });
    }

    all.vaults = connect(&mut all, PeerRole::Vault, "vault", 5)?;
    all.needs.edges = connect(&mut all, PeerRole::Edge, "edge", rng.random_range(1..=3))?;
    all.desks = connect(&mut all, PeerRole::Intake, "desk", rng.random_range(1..=2))?;
    all.periods.push(StoredPeriod {
        certificate: CERTIFICATE,
        index: 0,
        thresholds: [Threshold::new(needed, size)?; 2],
    });

    for seen in &mut all.sightings {
        if rng.random_bool(older) {
            seen.clock_offset_ms = None;
            seen.key_check = None;
        }
    }

    Ok(all)
}

/// Stops a random member, and returns the name under which it must be reported. Returns `None` if
/// no such member runs. A service of release 1.5.0 does not watch its console.
fn stop(all: &mut Observation, what: Stop, console_line: &str, rng: &mut StdRng) -> Option<String> {
    let is_candidate = |index: &usize| {
        let seen = &all.sightings[*index];
        match what {
            Stop::Service(role) => seen.service.role == role,
            Stop::ConsoleOf(role) => seen.service.role == role && seen.clock_offset_ms.is_some(),
        }
    };

    let candidates: Vec<usize> = (0..all.sightings.len()).filter(is_candidate).collect();
    let index = *candidates.choose(rng)?;
    let service = &mut all.sightings[index].service;
    let name = service.name.to_string();

    match what {
        Stop::Service(_) => drop(all.sightings.remove(index)),
        Stop::ConsoleOf(_) => service.report.as_mut()?.degraded.push(console_line.into()),
    }

    Some(name)
}

/// Returns the line that a service reports after its console has fallen silent.
async fn line_of_a_stopped_console() -> anyhow::Result<String> {
    let folder = tempfile::tempdir()?;
    let section = ConsoleSection {
        socket: folder.path().join("console.sock"),
        user: None,
    };
    let watch = std::sync::Arc::<ConsoleWatch>::default();
    let stop = CancellationToken::new();
    let _stopped = stop.clone().drop_guard();
    watch.listen(&section, folder.path(), stop)?;
    send_heartbeat(&section.socket, None).await?;
    let later = Instant::now() + Duration::from_hours(1);
    eventually("the heartbeat", PATIENCE, async || Ok(watch.fault(later))).await
}

/// Returns the members that the problems of `status` name.
fn named_by_status(health: &Assessment) -> BTreeSet<String> {
    let words: BTreeSet<&str> = health
        .problems
        .iter()
        .flat_map(|line| line.split([' ', ':', ',']))
        .collect();
    let names = health.members.iter().map(|member| member.name.to_string());
    names.filter(|name| words.contains(name.as_str())).collect()
}

/// Returns a test for `promtool` in which the alerts must agree with `health`.
fn rule_test(title: &str, health: &Assessment) -> Value {
    let mut series = vec![json!({"series": r#"up{job="bailiwick-vault"}"#, "values": "1x8"})];
    for sample in health.samples() {
        let labels: Vec<_> = sample
            .labels
            .iter()
            .map(|(name, text)| format!("{name}={text:?}"))
            .collect();
        series.push(json!({
            "series": format!("{}{{{}}}", sample.metric, labels.join(",")),
            "values": format!("{}x8", sample.value),
        }));
    }

    // `promtool` prints the expression of a failed check, so a comment in it names the scenario.
    let expect = |label: &str, filter: &str, values: Vec<String>| {
        let sample = |value| json!({"labels": format!("{{{label}={value:?}}}"), "value": 1});
        json!({
            "expr": format!(r#"group by ({label}) (ALERTS{{alertstate="firing",{filter}}}) # {title}"#),
            "eval_time": "35m",
            "exp_samples": values.iter().map(sample).collect::<Vec<_>>(),
        })
    };

    let pages = [
        ("BailiwickRecordsNotStored", health.stores_records),
        ("BailiwickCommitteeShort", health.answers_orders),
    ];
    let pages = pages
        .iter()
        .filter(|(_, works)| !works)
        .map(|(name, _)| (*name).to_owned())
        .collect();

    let members = named_by_status(health).into_iter().collect();
    let mut checks = vec![
        expect("member", r#"member!="""#, members),
        expect("alertname", r#"severity="page""#, pages),
    ];
    if health.problems.is_empty() {
        checks.push(expect("alertname", r#"severity!="""#, Vec::new()));
    }

    json!({"interval": "5m", "input_series": series, "promql_expr_test": checks})
}

#[tokio::test]
async fn status_and_the_alerts_name_the_same_members() -> anyhow::Result<()> {
    let console_line = line_of_a_stopped_console().await?;
    let mut scenarios = vec![Vec::new()];
    for (index, first) in STOPS.into_iter().enumerate() {
        scenarios.push(vec![first]);
        scenarios.extend(STOPS[index..].iter().map(|second| vec![first, *second]));
    }

    let mut tests = Vec::new();
    let mut verdicts = BTreeSet::new();
    for (seed, older) in (1..).zip([0.0, 0.5, 1.0]) {
        let mut rng = StdRng::seed_from_u64(seed);
        for stops in &scenarios {
            let mut all = sound_cluster(&mut rng, older)?;
            let stopped: BTreeSet<String> = stops
                .iter()
                .filter_map(|what| stop(&mut all, *what, &console_line, &mut rng))
                .collect();

            let health = assess(&all, NOW);
            let title = format!("seed {seed}, {stops:?}");
            let problems = &health.problems;
            ensure!(
                named_by_status(&health) == stopped && problems.is_empty() == stopped.is_empty(),
                "{title}: {stopped:?} stopped, but status says {problems:?}"
            );

            verdicts.insert((health.stores_records, health.answers_orders));
            tests.push(rule_test(&title, &health));
        }
    }

    ensure!(verdicts.len() == 3, "a verdict was not seen: {verdicts:?}");

    let folder = tempfile::tempdir()?;
    let rules = project().join("deploy/prometheus").join(RULES);
    let file = json!({"rule_files": [rules], "evaluation_interval": "5m", "tests": tests});
    std::fs::write(folder.path().join("test.yml"), file.to_string())?;

    run_promtool(
        &find_promtool()?,
        folder.path(),
        &["test", "rules", "test.yml"],
    )
}
