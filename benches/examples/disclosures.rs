//! Measures how long a disclosure takes on the development cluster: six vaults and six approvers,
//! each a process on this machine, with mutual TLS everywhere. Each request is for one subject's
//! records, and both quorums approve at once. Every leaf is logged and cosigned before an approver
//! sends a share.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example disclosures [-- COUNT]
//! ```
//! The clerk, the reviewers and the recipient keep their connections open, as a console or an
//! intake desk does. They run on the same cores as the cluster.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_benches::measured::measured_with;
use bailiwick_benches::processor::Reading;
use bailiwick_casework::profile::{Profile, recipient_key};
use bailiwick_client::certificates::live_certificate;
use bailiwick_client::intake::{Intake, seal_to_members};
use bailiwick_client::recipient::Recipient;
use bailiwick_client::reviewer::Reviewer;
use bailiwick_client::{Cluster, now};
use bailiwick_commands::connect::cluster;
use bailiwick_commands::request::new::{NewRequestOptions, make};
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT};
use bailiwick_devcluster::ports::Ports;
use bailiwick_devcluster::stage::{Stage, Window, home};
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_tests::{failed, inside, ip, phone};
use ed25519_dalek::{Signer, SigningKey};

/// The number of disclosures to measure.
const COUNT: usize = 200;
/// The number of unmeasured disclosures that run first, to open connections and fill caches.
const WARM: usize = 10;
/// The reviewers who approve: exactly a quorum of each committee.
const REVIEWERS: [&str; 4] = ["anna", "ben", "dora", "emil"];
/// The timeout for one disclosure.
const PATIENCE: Duration = Duration::from_secs(20);

fn main() -> ExitCode {
    measured_with(COUNT, measure)
}

async fn measure(count: usize) -> anyhow::Result<()> {
    let folder = tempfile::tempdir().context("make a folder")?;
    let port = (0..100)
        .map(|_| rand::random_range(10_000..30_000_u16))
        .find(|base| Ports::from_base(*base).check_free().is_ok())
        .context("no free ports on the loopback")?;

    let binary = std::env::current_exe().context("find this program")?;
    let data = Some(folder.path().join("cluster"));
    let mut stage = Stage::build(data, port, false, binary).map_err(failed)?;
    stage.start(&[]).await.map_err(failed)?;
    stage.set_up(|_| {}).await.map_err(failed)?;

    let window = bailiwick_tests::window();
    let first = inside(window, 1);
    let second = inside(window, 2);
    let records = vec![
        phone("account-1", "FR", "+33612345678", &first),
        ip("account-1", "FR", "192.0.2.7", 40_000, &second),
    ];
    stage.put(records, 1).await.map_err(failed)?;

    let people = Participants::connect(&stage, window).await?;
    for number in 0..WARM {
        people.disclose(&format!("warm-{number}")).await?;
    }

    let mut total_times = Vec::new();
    let mut last = Vec::new();
    let before = Reading::take();

    for number in 0..count {
        let (from_request, from_approval) = people.disclose(&format!("case-{number}")).await?;
        total_times.push(from_request);
        last.push(from_approval);
    }

    println!("{count} disclosures of one subject's 2 records, both quorums approving at once:");
    print_percentiles("request to plaintext", &mut total_times, 25.0, 35.0);
    print_percentiles("last approval to plaintext", &mut last, 15.0, 25.0);
    Reading::take().print_since(&before, "request to acknowledgement", (count, "disclosure"));
    println!(
        "of this machine: one core verifies an Ed25519 signature in {:.0} us",
        median_verification_time().as_secs_f64() * 1e6
    );
    stage.end();

    Ok(())
}

/// Returns the median time of a thousand signature verifications, as a measure of the processor's
/// speed.
///
/// Processors differ by more than a typical optimisation gains, so two runs are comparable only if
/// this figure is the same.
fn median_verification_time() -> Duration {
    let key = SigningKey::from_bytes(&[1; 32]);
    let public = key.verifying_key();
    let signature = key.sign(&[2; 32]);
    let mut durations: Vec<Duration> = (0..1000)
        .map(|_| {
            let started_at = Instant::now();
            public
                .verify_strict(&[2; 32], &signature)
                .expect("its own signature");
            started_at.elapsed()
        })
        .collect();
    durations.sort();
    durations[durations.len() / 2]
}

/// Prints the median and the 95th percentile in milliseconds, next to their goals.
fn print_percentiles(label: &str, durations: &mut [Duration], median: f64, p95: f64) {
    durations.sort();
    let percentile = |share: f64| {
        let index = (durations.len() as f64 * share) as usize;
        durations
            .get(index.min(durations.len() - 1))
            .map_or(0.0, |duration| duration.as_secs_f64() * 1000.0)
    };
    println!(
        "{label}: p50 {:.1} ms (at most {median} ms are wanted), p95 {:.1} ms (at most {p95} ms)",
        percentile(0.5),
        percentile(0.95)
    );
}

/// The clerk, reviewers and recipient of a disclosure, each with their own connections.
struct Participants {
    intake: (Cluster, Profile),
    certificate: VerifiedCertificate,
    reviewers: Vec<Reviewer>,
    recipient: Recipient,
    order: NewRequestOptions,
}

impl Participants {
    async fn connect(stage: &Stage, window: Window) -> anyhow::Result<Self> {
        let profile = stage.profile(INTAKE).map_err(failed)?;
        let intake = cluster(&profile).map_err(failed)?;
        let trust = profile.trust_file().map_err(failed)?;
        let live = live_certificate(&intake, &trust, home(), now()).await?;

        let mut reviewers = Vec::new();
        for person in REVIEWERS {
            let profile = stage.profile(person).map_err(failed)?;
            let (section, key) = profile.reviewer().map_err(failed)?;
            let cluster = cluster(&profile).map_err(failed)?;
            reviewers.push(Reviewer::new(cluster, section.role, section.slot, key));
        }

        let desk = stage.profile(RECIPIENT).map_err(failed)?;
        let key = recipient_key(&desk).map_err(failed)?;
        let trust = desk.trust_file().map_err(failed)?;
        Ok(Self {
            order: stage.order(0, "account-1", window, ""),
            recipient: Recipient::new(cluster(&desk).map_err(failed)?, trust, key),
            intake: (intake, profile),
            certificate: live.certificate,
            reviewers,
        })
    }

    /// Runs one disclosure. Returns the time until the records were opened, measured from the
    /// request and from the acknowledgement of the last approval.
    async fn disclose(&self, reference: &str) -> anyhow::Result<(Duration, Duration)> {
        let (cluster, profile) = &self.intake;
        let order = NewRequestOptions {
            reference: reference.to_owned(),
            ..self.order.clone()
        };
        let (request, document) = make(profile, &order, home()).map_err(failed)?;
        let started_at = Instant::now();
        let sealed = seal_to_members(&self.certificate, &document)?;
        let view = Intake::new(cluster.clone())
            .submit(request, None, sealed)
            .await?;

        let mut decisions = Vec::new();
        for reviewer in &self.reviewers {
            decisions.push(reviewer.decide(&view, Decision::Approve, "an example"));
        }

        let approvals = async {
            futures::future::try_join_all(decisions).await?;
            anyhow::Ok(Instant::now())
        };
        let opening = async {
            let opened = self
                .recipient
                .open(home(), view.id, PATIENCE, false)
                .await?;
            anyhow::Ok((Instant::now(), opened))
        };
        let (approved, (opened, disclosure)) = tokio::try_join!(approvals, opening)?;
        ensure!(
            disclosure.opening.records.len() == 2,
            "{:?}",
            disclosure.opening
        );

        self.recipient.acknowledge(&disclosure).await?;
        Ok((
            opened - started_at,
            opened.saturating_duration_since(approved),
        ))
    }
}
