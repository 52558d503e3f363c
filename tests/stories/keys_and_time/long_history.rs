//! Tests the disclosure of records from ninety one-day key periods. It takes one order and one
//! approval per reviewer, and every approver sends its shares for all days.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{EDGE, INTAKE, usual_committee};
use bailiwick_envelope::record::{IpEvent, IpRecord, Plaintext, TransportProtocol};
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_tests::{eventually, failed};
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};

use super::{A_DAY, DAY, ENDS, Story, midnight, outlast_a_quarter};

/// The number of days, and so of records, because there is one per day.
const DAYS: u8 = 90;
/// The number of days that the first key certificate covers. Each later one covers `CERTIFIED`
/// days.
const FIRST_CERTIFIED: u32 = 4;
const CERTIFIED: u32 = 30;
/// The time of day of each login.
const NOON: Duration = Duration::from_secs(DAY / 2);
/// The account whose history is disclosed.
const ACCOUNT: &str = "historian";
/// A quorum of reviewers from each committee.
const APPROVING: [&str; 4] = ["anna", "ben", "dora", "emil"];

fn address(day: u8) -> IpAddr {
    Ipv4Addr::new(192, 0, 2, day + 1).into()
}

fn login(subject: SubjectPseudonym, day: u8, seen_at: Timestamp) -> RecordToSeal {
    let ip = IpRecord {
        address: address(day),
        port: Some(4001),
        transport: TransportProtocol::Tcp,
        event: IpEvent::Login,
        seen_at,
        accuracy_ms: 0,
    };
    RecordToSeal {
        record: RecordId(rand::random()),
        subject,
        plaintext: Plaintext::Ip(ip),
    }
}

/// Moves through the days, and seals one record under each day's keys.
async fn days_pass(story: &Story, today: Timestamp) -> anyhow::Result<()> {
    let subject = story.cluster.subject(ACCOUNT)?;
    let edge = ActingEdge::of(&story.cluster, story.clocks.now()).await?;
    for day in 0..DAYS {
        let noon = today.plus(A_DAY * u32::from(day) + NOON);
        story.clocks.forward_to(noon)?;
        eventually("a record of the day", ENDS, || async {
            let now = story.clocks.now();
            let mut session = edge.open(now).await?;
            let block = session.seal(&[login(subject, day, now)], now)?;
            edge.append(&block).await.map(Some)
        })
        .await
        .with_context(|| format!("day {day}"))?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_history_over_ninety_days_of_keys_opens_whole() -> anyhow::Result<()> {
    let story = Story::in_france(usual_committee(), 365, &[EDGE], outlast_a_quarter).await?;
    let today = midnight(story.clocks.now());
    for day in (FIRST_CERTIFIED..u32::from(DAYS)).step_by(CERTIFIED as usize) {
        story.certify_from(today.plus(A_DAY * day), u64::from(CERTIFIED))?;
    }

    let begin = story.ago(1);
    days_pass(&story, today).await?;

    // Get a fresh checkpoint, because an order is encrypted only to keys that such a checkpoint
    // covers.
    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = story.clocks.now().plus(Duration::from_mins(10));
    story.pass(&operator, later).await?;

    let request = story.request(ACCOUNT, &[begin, story.ago(1)], "long")?;
    story.approve(&request, &APPROVING)?;
    let opened = story
        .open(&request, "120")?
        .map_err(|failure| anyhow::anyhow!("not opened: {failure}"))?;
    let opened = opened
        .as_str()
        .map_or_else(|| opened.to_string(), str::to_owned);
    let is_missing = |day: &u8| !opened.contains(&format!("\"{}\"", address(*day)));
    let missing: BTreeSet<u8> = (0..DAYS).filter(is_missing).collect();

    let shown = story.done(INTAKE, &["request", "show", &request])?;
    ensure!(missing.is_empty(), "days {missing:?} are missing: {shown}");
    Ok(())
}
