//! Tests replacing an approver that had parts of many sessions. The other approvers send the
//! successor its part of each session through the leader, and the successor is killed halfway.

use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_client::certificates::{LiveCertificate, live_certificate};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{EDGE, INTAKE, name};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::{Canonical, SigningKey};
use bailiwick_keyholder::PartsFolder;
use bailiwick_storage::RecordStore;
use bailiwick_tests::{eventually, failed, files};
use bailiwick_threshold::{SessionParameters, open_session};
use bailiwick_types::limits::{SESSION_BLOCKS, SESSION_LIFETIME};
use bailiwick_types::store::{ReadStore, Table};
use bailiwick_types::{SessionId, ShardId, Timestamp};

use super::Story;
use super::people::{LOST, OTHERS, lose_a_machine};

/// The default number of sessions. `BAILIWICK_SESSIONS` overrides it.
const SESSIONS: usize = 300;
/// The time limit for 100,000 sessions on two cores.
const GOAL: Duration = Duration::from_mins(5);
/// The kind of the tables that hold session headers. There is one per key period.
pub(super) const HEADERS: u16 = 21;
/// The first number for the added sessions. The edge's real sessions of the day have lower ones.
const FIRST: u32 = 1_000;
/// The number of headers written in one transaction.
pub(super) const AT_ONCE: usize = 2_000;
/// The time limit for the default number of sessions, while other tests run too.
const PATIENCE: Duration = Duration::from_mins(2);

/// A session's id, and its header as a vault stores it.
pub(super) type Stored = (SessionId, Vec<u8>);

/// Creates `count` sessions as the cluster's edge would.
pub(super) fn deal(
    live: &LiveCertificate,
    edge_key: &SigningKey,
    now: Timestamp,
    count: usize,
) -> anyhow::Result<Vec<Stored>> {
    let session = |_| {
        let parameters = SessionParameters {
            certificate: &live.certificate,
            period: live.period,
            high_water: None,
            shard: ShardId::home(live.certificate.body().jurisdiction),
            edge: name(EDGE),
            edge_key,
            now,
            lifetime: SESSION_LIFETIME,
            max_block: SESSION_BLOCKS,
        };
        let (header, _) = open_session(&mut rand::rng(), parameters)?;
        Ok((header.id(), header.to_bytes()))
    };

    (0..count).map(session).collect()
}

/// Appends session headers to the current key period's table.
fn store(records: &RecordStore, sessions: &[Stored]) -> anyhow::Result<()> {
    let today: Table = records
        .read()
        .tables()?
        .into_iter()
        .filter(|table| table.kind == HEADERS)
        .max()
        .context("a day with sessions")?;

    for (part, begin) in sessions.chunks(AT_ONCE).zip((FIRST..).step_by(AT_ONCE)) {
        records.write_durably(|rows| {
            for ((_, header), number) in part.iter().zip(begin..) {
                rows.put(today, &number.to_be_bytes(), header)?;
            }
            Ok(())
        })?;
    }

    Ok(())
}

/// Writes `count` sessions directly to the vaults' disks. An edge starts at most 24 per minute, so
/// it could take days to make them.
async fn many_sessions(story: &mut Story, count: usize) -> anyhow::Result<Vec<SessionId>> {
    let trust = story
        .cluster
        .stage
        .profile(INTAKE)
        .map_err(failed)?
        .trust_file()
        .map_err(failed)?;

    let reach = story.cluster.stage.cluster(INTAKE).map_err(failed)?;
    let now = story.clocks.now();
    let live = live_certificate(&reach, &trust, home(), now).await?;
    let edge_key = read_signing_key(&story.cluster.stage.layout.key(EDGE))?;
    let half = count / 2;
    let (first_half, second_half) = thread::scope(|scope| {
        let first_half = scope.spawn(|| deal(&live, &edge_key, now, half));
        let second_half = deal(&live, &edge_key, now, count - half);
        (first_half.join().expect("no session panics"), second_half)
    });
    let sessions = [first_half?, second_half?].concat();
    story
        .change_stores(super::FRANCE, None, |records| store(records, &sessions))
        .await?;

    Ok(sessions.into_iter().map(|(sid, _)| sid).collect())
}

/// Returns how many of these sessions' parts the successor has.
fn count_parts(
    parts: &PartsFolder,
    folder: &Path,
    sessions: &[SessionId],
) -> anyhow::Result<usize> {
    let mut kept = 0;
    for file in files(folder).unwrap_or_default() {
        let found = parts.find(&file, sessions)?;
        kept += found.values().flatten().count();
    }
    Ok(kept)
}

#[tokio::test(flavor = "multi_thread")]
#[allow(clippy::print_stdout, reason = "a measurement is to be seen")]
async fn many_old_sessions_are_resupplied_through_the_leader() -> anyhow::Result<()> {
    let (count, within) = match std::env::var("BAILIWICK_SESSIONS") {
        Ok(number) => (number.parse()?, GOAL),
        Err(_) => (SESSIONS, PATIENCE),
    };

    let mut story = Story::begin(3).await?;
    let sessions = many_sessions(&mut story, count).await?;
    lose_a_machine(&mut story).await?;

    // Let the successor see the roster change in the audit log now, because its delay counts from
    // that moment.
    story.cluster.stage.start_one(LOST).map_err(failed)?;
    story.cluster.ready(LOST).await?;

    let seen = story.file(LOST, "successors-data/FR/rosters");
    let looks = || async { Ok(seen.exists().then_some(())) };
    eventually("the change in the log", Duration::from_mins(1), looks).await?;
    story.cluster.stage.stop(LOST).map_err(failed)?;

    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = story.clocks.now().plus(Duration::from_hours(25));
    story.pass(&operator, later).await?;

    // Approvers check whether the delay is over once a minute, and when they start.
    story.restart(&OTHERS).await?;

    let folder = story.file(LOST, "successors-data/FR/parts");
    let parts = PartsFolder::default();
    let begun = Instant::now();

    let until = |session: SessionId| {
        let parts = &parts;
        let folder = &folder;
        eventually("a session's part", within, move || async move {
            Ok((count_parts(parts, folder, &[session])? == 1).then_some(()))
        })
    };

    story.cluster.stage.start_one(LOST).map_err(failed)?;
    until(sessions[count / 2]).await?;
    story.cluster.stage.kill(LOST).map_err(failed)?;
    story.cluster.stage.start_one(LOST).map_err(failed)?;
    until(sessions[count - 1]).await?;

    let taken = begun.elapsed();
    println!(
        "{count} sessions re-supplied, the successor killed once: {:.1} s, {:.2} ms each",
        taken.as_secs_f64(),
        taken.as_secs_f64() * 1000.0 / count as f64
    );

    let kept = count_parts(&parts, &folder, &sessions)?;
    ensure!(kept == count, "{kept} of {count} are there");
    crate::benchmark::report("all sessions", taken, within)
}
