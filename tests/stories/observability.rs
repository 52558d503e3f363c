//! Tests what an operator monitors: the health codes of real services, and that the manual, alert
//! rules and dashboard mention only metrics that a real scrape has. `promtool` checks the rules and
//! runs their own tests.

#[cfg(feature = "tools")]
mod alert_tests;
#[cfg(feature = "tools")]
mod one_source;
mod running;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_daemon::health::{HealthReport, HealthState, ServiceKind};
use bailiwick_devcluster::stage::home;
use bailiwick_tests::desk::start_desk;
use bailiwick_tests::http::{ask, get};
use bailiwick_tests::joiner::operated;
use bailiwick_tests::scrape::{Scrape, promised, promised_names};
use bailiwick_tests::{
    PATIENCE, Running, eventually, failed, inside, ip, prepared_blank_cluster, rewrite, window,
};

/// The metrics that Prometheus adds itself.
const PROMETHEUS_BUILT_INS: [&str; 1] = ["up"];
/// The allowed label names. Their values are numbers, jurisdiction codes, the names of members, and
/// fixed words of the program.
const LABELS: [&str; 17] = [
    "backend",
    "bound",
    "code",
    "answered",
    "basis",
    "group",
    "jurisdiction",
    "kind",
    "le",
    "member",
    "operation",
    "partition",
    "reason",
    "role",
    "service",
    "state",
    "status",
];

fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

fn project() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn text(path: &str) -> anyhow::Result<String> {
    std::fs::read_to_string(project().join(path)).with_context(|| path.to_owned())
}

async fn health(port: u16, query: &str) -> anyhow::Result<(u16, HealthReport)> {
    let (status, body) = get(port, &format!("/v1/sys/health{query}")).await?;
    let report = serde_json::from_str(&body).with_context(|| format!("{status}: {body}"))?;
    Ok((status, report))
}

/// Checks the health of a blank cluster: the vaults are live but not initialised, and the other
/// services wait for them.
async fn before_the_ceremony(cluster: &Running) -> anyhow::Result<()> {
    // Starting a cluster waits only for its vaults.
    for name in ["workflow-1", "edge-1"] {
        eventually("a live service", PATIENCE, async || {
            Ok((cluster.get(name, "/livez").await?.0 == 200).then_some(()))
        })
        .await?;
    }

    let vault = cluster.health_port("vault-1")?;
    ensure!(get(vault, "/livez").await?.0 == 200, "it lives");
    let (status, report) = health(vault, "").await?;
    ensure!(status == 501, "{status}: {report:?}");
    ensure!(report.standing == HealthState::Uninitialised && !report.initialized);
    ensure!(health(vault, "?uninitcode=200").await?.0 == 200);

    let refused = get(vault, "/v1/sys/health?uninitcode=100").await?;
    ensure!(refused.0 == 400, "{refused:?}");
    let (status, report) = health(cluster.health_port("workflow-1")?, "").await?;
    ensure!(status == 503 && !report.missing.is_empty(), "{report:?}");

    let (status, report) = health(cluster.health_port("edge-1")?, "?sealedcode=418").await?;
    ensure!(
        status == 418 && report.standing == HealthState::NotReady,
        "{report:?}"
    );

    let ready = cluster.get("edge-1", "/readyz").await?;
    ensure!(ready.0 == 503 && !ready.1.trim().is_empty(), "{ready:?}");
    Ok(())
}

/// Checks the health of a working cluster. Its four groups have at most four leaders among six
/// vaults, so some vaults are only followers.
async fn at_work(cluster: &Running) -> anyhow::Result<()> {
    let mut seen = BTreeMap::new();
    for service in cluster.stage.layout.services() {
        // A vault may still be becoming a voter of the last jurisdiction.
        cluster.ready(service.name.as_str()).await?;
        let (status, report) = health(service.health, "").await?;
        ensure!(report.name == service.name && report.version == env!("CARGO_PKG_VERSION"));
        ensure!(get(service.health, "/readyz").await?.0 == 200, "{report:?}");
        seen.insert(service.name.to_string(), (status, report.standing));
    }

    let leader = cluster.stage.leader().await.map_err(failed)?;
    ensure!(
        seen[&leader] == (200, HealthState::Active),
        "{leader}: {seen:?}"
    );

    let (standby, _) = seen
        .iter()
        .find(|(_, seen)| **seen == (429, HealthState::Standby))
        .with_context(|| format!("nobody follows only: {seen:?}"))?;
    let standby = cluster.health_port(standby)?;
    ensure!(health(standby, "?standbyok=true").await?.0 == 200);
    ensure!(health(standby, "?standbyok=false").await?.0 == 429);

    let refused = get(standby, "/v1/sys/health?standbyok=perhaps").await?;
    ensure!(
        refused.0 == 400 && refused.1.contains("standbyok"),
        "{refused:?}"
    );
    ensure!(health(standby, "?standbycode=473").await?.0 == 473);

    let head = ask("HEAD", standby, "/v1/sys/health").await?;
    ensure!(head == (429, String::new()), "{head:?}");
    Ok(())
}

/// Gives the metrics values, by storing a record and disclosing it.
async fn work(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 3);
    cluster
        .put(vec![ip("watched", "FR", "192.0.2.9", 4000, &at)])
        .await?;

    let request = cluster.request("watched", "watch-1").await?.id;
    let people = ["anna", "ben", "chloe", "dora", "emil", "fay"];
    cluster.approve(request, &people).await?;
    ensure!(cluster.values(request).await?.len() == 1);

    // Two approvers per committee are enough to open it, and the watched one may release last.
    eventually("the watched approver's release", PATIENCE, async || {
        Ok(cluster
            .scrape("workflow-1")
            .await?
            .value("bailiwick_approver_records_released_total", &[])
            .filter(|count| *count >= 1.0))
    })
    .await?;

    Ok(())
}

/// Limits the watched approver's budget to one request per authority and day.
fn one_request_a_day(folder: &Path) -> anyhow::Result<()> {
    rewrite(&folder.join("workflow-1/trust.toml"), |trust| {
        let jurisdictions = trust["jurisdictions"]
            .as_array_mut()
            .context("jurisdictions")?;
        for jurisdiction in jurisdictions {
            jurisdiction["budget"]["orders"]["requests_per_authority_day"] = 1.into();
        }
        Ok(())
    })
}

/// Checks that the watched approver visibly holds a second request back for another day, while the
/// others release it.
async fn over_budget(cluster: &Running) -> anyhow::Result<()> {
    let request = cluster.request("watched", "watch-2").await?.id;
    let people = ["anna", "ben", "chloe", "dora", "emil", "fay"];
    cluster.approve(request, &people).await?;

    let are_waiting = async |count: f64| {
        eventually("releases that wait for a budget", PATIENCE, async || {
            let scrape = cluster.scrape("workflow-1").await?;
            let french = [("jurisdiction", "FR")];
            let waiting = scrape.value("bailiwick_approver_releases_over_budget", &french);
            let released = scrape.value("bailiwick_approver_records_released_total", &[]);
            ensure!(released == Some(1.0), "{released:?} records");
            Ok((waiting == Some(count)).then_some(()))
        })
        .await
    };

    are_waiting(1.0).await?;
    eventually("`request show` to name the member", PATIENCE, async || {
        let shown = operated(
            cluster,
            binary(),
            &["request", "show", &request.to_string()],
        )
        .await?;
        let reason = shown["held back by"].as_str().unwrap_or_default();
        Ok(reason.starts_with("workflow-1: its budget").then_some(()))
    })
    .await?;

    // Once the recipient has acknowledged the others' shares, the held-back release is no longer
    // needed.
    let (recipient, opened) = cluster
        .stage
        .open(request, PATIENCE, false)
        .await
        .map_err(failed)?;
    recipient.acknowledge(&opened?).await?;

    are_waiting(0.0).await
}

/// Waits until a second voter has confirmed to the edge that it has the blocks that the leader
/// acknowledged.
async fn confirmed(cluster: &Running) -> anyhow::Result<()> {
    let french = [("jurisdiction", "FR")];
    eventually("another voter's confirmation", PATIENCE, async || {
        let scrape = cluster.scrape("edge-1").await?;
        let contradictions = scrape.value("bailiwick_edge_contradictions_total", &french);
        ensure!(contradictions == Some(0.0), "{contradictions:?}");
        let waits = scrape.value("bailiwick_edge_unconfirmed_seconds", &french);
        Ok((waits == Some(0.0)).then_some(()))
    })
    .await
}

/// Returns one scrape of each kind of service. The vault is the leader of the French home group.
async fn scrapes(
    cluster: &Running,
) -> anyhow::Result<BTreeMap<&'static str, (ServiceKind, Scrape)>> {
    let leader = cluster.stage.leader().await.map_err(failed)?;
    let mut scrapes = BTreeMap::new();
    let places = [
        (ServiceKind::Vault, cluster.health_port(&leader)?),
        (ServiceKind::Approver, cluster.health_port("workflow-1")?),
        (ServiceKind::Edge, cluster.health_port("edge-1")?),
        (
            ServiceKind::Desk,
            cluster.stage.layout.ports().desk_health(),
        ),
    ];

    for (kind, port) in places {
        let name = kind.as_str();
        let (status, text) = get(port, "/metrics").await?;
        ensure!(
            status == 200 && text.ends_with("# EOF\n"),
            "{name}: {status}"
        );
        scrapes.insert(kind.as_str(), (kind, Scrape::parse(&text)?));
    }

    Ok(scrapes)
}

/// Checks that every service has exactly the metrics that `metrics.txt` lists for it, with the
/// listed types.
fn check_promises(scrapes: &BTreeMap<&str, (ServiceKind, Scrape)>) -> anyhow::Result<()> {
    for (service, (_, scrape)) in scrapes {
        let mut listed = promised(service)?;
        listed.extend(promised("every service")?);
        let scraped: BTreeMap<String, String> = scrape
            .families
            .iter()
            .map(|(name, of)| match of.as_str() {
                "counter" => (format!("{name}_total"), of.clone()),
                _ => (name.clone(), of.clone()),
            })
            .collect();

        let names = |of: &BTreeMap<String, String>| of.keys().cloned().collect::<BTreeSet<_>>();
        let listed_names = names(&listed);
        let scraped_names = names(&scraped);
        let missing: Vec<_> = scraped_names.difference(&listed_names).collect();
        ensure!(
            missing.is_empty(),
            "{service}: not in metrics.txt: {missing:?}"
        );

        let gone: Vec<_> = listed_names.difference(&scraped_names).collect();
        ensure!(
            gone.is_empty(),
            "{service}: promised, not scraped: {gone:?}"
        );
        ensure!(listed == scraped, "{service}: another type");
    }

    Ok(())
}

/// Checks Prometheus's conventions for metric names, and this project's rules for labels.
fn check_names(scrape: &Scrape) -> anyhow::Result<()> {
    for (name, kind) in &scrape.families {
        let fine = |c: char| c.is_ascii_lowercase() || c == '_';
        ensure!(name.chars().all(fine), "{name}");
        let prefixed = name.starts_with("bailiwick_") || name.starts_with("process_");
        ensure!(prefixed, "{name} has no prefix of ours");
        ensure!(!name.ends_with("_total"), "{name}: {kind}");

        let parts: Vec<&str> = name.split('_').collect();
        for unit in [
            "ms",
            "us",
            "milliseconds",
            "microseconds",
            "kilobytes",
            "days",
        ] {
            ensure!(!parts.contains(&unit), "{name} is in no base unit");
        }

        ensure!(kind != "histogram" || name.ends_with("_seconds"), "{name}");
    }

    let known: BTreeSet<&str> = LABELS.into_iter().collect();
    for (name, labels, _) in &scrape.samples {
        for (label, value) in labels {
            ensure!(
                known.contains(label.as_str()) || label == "version",
                "{name}: {label}"
            );

            let word = |c: char| c.is_ascii_lowercase() || c == '-';
            let fine = match label.as_str() {
                "member" if name.starts_with("bailiwick_member_") => {
                    value.parse::<bailiwick_types::Name>().is_ok()
                }
                "backend" | "group" | "partition" | "member" => value.parse::<u64>().is_ok(),
                "code" => value
                    .chars()
                    .all(|c| word(c) || c == '_' || c.is_ascii_digit()),
                "le" => value == "+Inf" || value.parse::<f64>().is_ok(),
                "jurisdiction" => value == "directory" || value.len() == 2,
                "version" => value == env!("CARGO_PKG_VERSION"),
                _ => value.chars().all(word),
            };

            ensure!(fine, "{name}: {label}={value}");
        }
    }

    Ok(())
}

/// Returns the words of a text that look like metric names.
fn words(text: &str) -> BTreeSet<String> {
    let part = |c: char| !(c.is_ascii_alphanumeric() || c == '_' || c == ':');
    text.split(part)
        .filter(|word| {
            word.starts_with("bailiwick_")
                || word.starts_with("bailiwick:")
                || word.starts_with("process_")
                || PROMETHEUS_BUILT_INS.contains(word)
        })
        .map(str::to_owned)
        .collect()
}

/// Returns the value of every line in `rules` that has this YAML key.
fn keyed<'a>(rules: &'a str, key: &'a str) -> impl Iterator<Item = &'a str> {
    rules
        .lines()
        .map(|line| line.trim().trim_start_matches("- "))
        .filter_map(move |line| line.strip_prefix(key)?.strip_prefix(": "))
}

/// Collects all query expressions of a dashboard.
fn expressions(value: &serde_json::Value, found: &mut Vec<String>) {
    match value {
        serde_json::Value::Object(map) => {
            for (key, inner) in map {
                match inner {
                    serde_json::Value::String(text) if key == "expr" || key == "query" => {
                        found.push(text.clone());
                    }
                    inner => expressions(inner, found),
                }
            }
        }
        serde_json::Value::Array(values) => {
            values.iter().for_each(|value| expressions(value, found))
        }
        _ => {}
    }
}

/// Checks that every metric in the alert rules and the dashboard has a sample in the scrapes, or
/// comes from a recording rule.
fn check_uses(scrapes: &BTreeMap<&str, (ServiceKind, Scrape)>) -> anyhow::Result<()> {
    let rules = text("deploy/prometheus/bailiwick.rules.yml")?;
    let mut known: BTreeSet<String> = keyed(&rules, "record").map(str::to_owned).collect();
    for (_, scrape) in scrapes.values() {
        known.extend(scrape.names().into_iter().map(str::to_owned));
        // These timestamps have no sample before a log is published, or in a service without
        // revocation lists.
        let dates = scrape.families.keys().filter(|name| {
            name.contains("public_checkpoint") || name.contains("revocations_expiry")
        });
        known.extend(dates.cloned());
    }

    known.extend(PROMETHEUS_BUILT_INS.map(str::to_owned));

    // These metrics come from processes that this cluster lacks: an outside monitor and witness,
    // and the drill's file. Other tests check them.
    for other in ["log monitor", "witness", "drill"] {
        known.extend(promised(other)?.into_keys());
    }

    // An expression that continued on another line would not be checked.
    for expression in keyed(&rules, "expr") {
        ensure!(!words(expression).is_empty(), "no metric in {expression}");
    }

    let named = words(&keyed(&rules, "expr").collect::<Vec<_>>().join(" "));
    ensure!(named.len() > 20, "the rules name metrics: {named:?}");
    let unknown: Vec<_> = named.difference(&known).collect();
    ensure!(unknown.is_empty(), "the rules name {unknown:?}");

    let dashboard = serde_json::from_str(&text("deploy/grafana/bailiwick.json")?)?;
    let mut found = Vec::new();
    expressions(&dashboard, &mut found);

    let named = words(&found.join(" "));
    ensure!(named.len() > 20, "the dashboard names metrics: {named:?}");
    let unknown: Vec<_> = named.difference(&known).collect();
    ensure!(unknown.is_empty(), "the dashboard names {unknown:?}");
    Ok(())
}

/// Checks that the metrics reflect the work that was done.
fn check_figures(scrapes: &BTreeMap<&str, (ServiceKind, Scrape)>) -> anyhow::Result<()> {
    let french = [("jurisdiction", "FR")];
    let (_, vault) = &scrapes["vault"];
    let at_least = |scrape: &Scrape, name: &str, labels: &[(&str, &str)], least: f64| {
        let value = scrape.value(name, labels);
        ensure!(
            value.is_some_and(|value| value >= least),
            "{name} is {value:?}"
        );
        Ok(())
    };
    at_least(vault, "bailiwick_group_leading", &french, 1.0)?;
    at_least(vault, "bailiwick_group_commit_seconds_count", &french, 5.0)?;
    at_least(vault, "bailiwick_group_apply_seconds_count", &french, 5.0)?;
    at_least(vault, "bailiwick_wal_fsync_seconds_count", &[], 5.0)?;
    at_least(vault, "bailiwick_jurisdiction_store_bytes", &french, 1.0)?;
    at_least(vault, "bailiwick_group_records", &french, 1.0)?;
    at_least(vault, "bailiwick_key_periods_ahead", &french, 3.0)?;
    at_least(vault, "bailiwick_attending_approvers", &french, 3.0)?;
    at_least(vault, "bailiwick_committee_threshold", &french, 2.0)?;

    let contact = vault.value("bailiwick_group_last_contact_seconds", &french);
    ensure!(contact.is_some_and(|seconds| seconds < 2.0), "{contact:?}");
    let saved = vault.value("bailiwick_snapshot_last_success_timestamp_seconds", &french);
    ensure!(
        saved == Some(0.0),
        "this cluster has no snapshot: {saved:?}"
    );

    let violations = vault.value("bailiwick_placement_violations", &[]);
    ensure!(violations == Some(0.0), "{violations:?}");
    let now = bailiwick_client::now().seconds() as f64;
    let end = "bailiwick_tls_certificate_expiry_timestamp_seconds";
    at_least(vault, end, &[], now + 86_400.0)?;

    let (_, edge) = &scrapes["edge"];
    at_least(
        edge,
        "bailiwick_edge_records_total",
        &[("status", "stored")],
        1.0,
    )?;
    at_least(edge, "bailiwick_edge_put_seconds_count", &[], 1.0)?;

    let (_, approver) = &scrapes["approver"];
    at_least(approver, "bailiwick_approver_followed_leaves", &french, 5.0)?;
    at_least(approver, "bailiwick_approver_cosigned_total", &[], 1.0)?;
    at_least(
        approver,
        "bailiwick_approver_records_released_total",
        &[],
        1.0,
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn health_and_metrics_match_a_real_cluster() -> anyhow::Result<()> {
    let mut cluster = prepared_blank_cluster(binary(), one_request_a_day).await?;
    eventually("the directory's leader", PATIENCE, async || {
        let ready = cluster.get("vault-1", "/readyz").await?;
        Ok((ready.0 == 200).then_some(()))
    })
    .await?;
    before_the_ceremony(&cluster).await?;
    cluster.stage.set_up(|_| {}).await.map_err(failed)?;
    at_work(&cluster).await?;
    work(&cluster).await?;
    over_budget(&cluster).await?;
    confirmed(&cluster).await?;
    ensure!(home().as_str() == "FR", "the stage's home");

    let _desk = start_desk(&cluster, binary()).await?;

    // Some figures are about the last seconds, such as the leader's contact with its followers.
    let scrapes = eventually("the figures of a calm cluster", PATIENCE, async || {
        let scrapes = scrapes(&cluster).await?;
        check_figures(&scrapes)?;
        Ok(Some(scrapes))
    })
    .await?;
    check_promises(&scrapes)?;

    for (_, scrape) in scrapes.values() {
        check_names(scrape)?;
    }

    check_uses(&scrapes)?;
    running::status_shows_a_healthy_system(&cluster).await?;
    running::sighup_reloads(&cluster).await?;
    running::a_vault_relays_only_to_vaults(&cluster).await?;
    running::status_names_what_is_wrong(&mut cluster).await
}

#[test]
fn pages_name_metrics_that_exist() -> anyhow::Result<()> {
    let mut known = promised_names();
    known.extend(PROMETHEUS_BUILT_INS);
    let mut named = 0;
    for page in [
        "docs/reference/metrics.md",
        "docs/runbooks.md",
        "docs/operators/status.md",
        "docs/operators/replace-a-vault.md",
        "docs/operators/wrong-clock.md",
    ] {
        let words = words(&text(page)?);
        let unknown: Vec<_> = words
            .iter()
            .filter(|word| !known.contains(word.as_str()))
            .collect();
        ensure!(unknown.is_empty(), "{page} names {unknown:?}");
        named += words.len();
    }

    ensure!(named > 10, "{named} metrics were found");
    Ok(())
}

/// Every alert has a runbook, a severity, and at least two test cases: one in which it fires and
/// one in which it does not.
#[test]
fn every_alert_has_a_runbook_and_tests() -> anyhow::Result<()> {
    let rules = text("deploy/prometheus/bailiwick.rules.yml")?;
    let alerts: Vec<&str> = keyed(&rules, "alert").collect();
    ensure!(alerts.len() >= 20, "{alerts:?}");

    let runbooks: BTreeSet<&str> = keyed(&rules, "runbook_url").collect();
    let document = text("docs/runbooks.md")?;
    let sections: BTreeSet<&str> = document
        .lines()
        .filter_map(|line| line.strip_prefix("## alert-"))
        .collect();

    let tests = text("deploy/prometheus/bailiwick.test.yml")?;
    let tested: Vec<&str> = keyed(&tests, "alertname").collect();
    for alert in &alerts {
        let runbook = format!("docs/runbooks.md#alert-{alert}");
        ensure!(
            runbooks.contains(runbook.as_str()),
            "{alert} links no runbook"
        );
        ensure!(sections.contains(alert), "docs/runbooks.md lacks {alert}");

        let cases = tested.iter().filter(|tested| *tested == alert).count();
        ensure!(cases >= 2, "{alert} has {cases} tests");
    }

    let severe = keyed(&rules, "labels")
        .filter(|labels| ["{severity: page}", "{severity: ticket}"].contains(labels));
    ensure!(severe.count() == alerts.len(), "each alert has a severity");

    let others: Vec<&str> = sections
        .into_iter()
        .filter(|name| !alerts.contains(name))
        .collect();
    ensure!(others.is_empty(), "runbooks of no alert: {others:?}");
    Ok(())
}

/// The Rust types with which a label could hold arbitrary text.
const TEXTUAL: [&str; 6] = ["String", "&str", "Cow", "Box<str>", "Arc<str>", "Name"];

/// No metric label may have a type that can hold text from outside, either as a field of a label
/// set or as a `Family`'s key. For metrics that are collected at scrape time, the compiler enforces
/// the same rule.
#[test]
fn no_label_can_carry_text() -> anyhow::Result<()> {
    let mut labels = 0;
    let mut folders = [
        "daemon",
        "service",
        "vault",
        "keyholder",
        "edge",
        "desk",
        "witness",
    ]
    .map(bailiwick_testkit::workspace::source_folder)
    .to_vec();

    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(&folder)? {
            let path = entry?.path();
            if path.is_dir() {
                folders.push(path);
                continue;
            }

            let source = std::fs::read_to_string(&path)?;
            for (begin, end) in [("EncodeLabelSet)]", '}'), (": Family<", '\n')] {
                for after in source.split(begin).skip(1) {
                    let labelled = after
                        .split_once(end)
                        .map_or(after, |(labelled, _)| labelled);
                    let textual = TEXTUAL.iter().find(|word| labelled.contains(*word));
                    ensure!(
                        textual.is_none(),
                        "{}: a label of {textual:?}",
                        path.display()
                    );
                    labels += 1;
                }
            }
        }
    }

    ensure!(labels >= 20, "{labels} labels were looked at");
    Ok(())
}
