//! The demonstration's main steps, in order. Each step checks its own result.

use std::time::{Duration, Instant};

use bailiwick_casework::disclose::opened::{contradicted, disclosed};
use bailiwick_client::auditor::read_log;
use bailiwick_client::case::Speaker;
use bailiwick_client::opened::open_request;
use bailiwick_client::recipient::{DiscloseError, Disclosure};
use bailiwick_commands::lookup::read;
use bailiwick_commands::receipt::receipt_failure;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::leaf::LeafKind;
use bailiwick_envelope::statement::Stated;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::disclosure_failure;
use bailiwick_types::{RequestId, RequestState, Role};

use super::people::{OTHER, SUBJECT, filler_records, more_records, subject};
use super::timeline::{Timeline, expect};
use crate::layout::{AUDITOR, INTAKE};
use crate::stage::{Stage, Window, home};

/// How long to wait for a release that must not happen.
const NO_RELEASE_WAIT: Duration = Duration::from_millis(700);
/// The timeout for the approvers to release their shares.
const PATIENCE: Duration = Duration::from_secs(10);
/// The reviewers of each committee.
const WORKFLOW: [&str; 3] = ["anna", "ben", "chloe"];
const LEGAL: [&str; 3] = ["dora", "emil", "fay"];
/// The legal-review approver that sends wrong shares.
const LIAR: &str = "legal-3";
/// How many connections records are sent over.
const LANES: usize = 4;

/// Runs the demonstration.
pub(super) async fn run(
    stage: &mut Stage,
    timeline: &mut Timeline,
    records: u32,
) -> Result<(), Failure> {
    start_cluster(stage, timeline).await?;
    let window = Window::recent(bailiwick_client::now());
    Box::pin(super::mailed::run(stage, timeline)).await?;
    super::orders::run(stage, timeline, window).await?;
    timeline.note("Part 3, for engineers: load, failing servers and a server that lies");
    let expected = fill(stage, timeline, window, records).await?;
    let (first, second) = ask(stage, timeline, window, expected.len()).await?;
    one_committee_opens_nothing(stage, timeline, first, second).await?;
    lose_a_leader(stage, timeline, window).await?;
    disclose(stage, timeline, first, &expected).await?;
    freeze(stage, timeline, window).await?;
    verify_log(stage, timeline, first, second).await?;
    open_to_everybody(stage, timeline, first).await
}

/// Starts the processes, sets the cluster up, and has its keys certified.
async fn start_cluster(stage: &mut Stage, timeline: &Timeline) -> Result<(), Failure> {
    stage.start(&[LIAR]).await?;
    stage.start_liar(LIAR)?;
    stage.set_up(|_| {}).await?;
    let running = stage.processes();
    expect(running == 13, "13 processes are running", || {
        format!("{running}")
    })?;
    timeline.step("13 servers are running, each with its own data and keys: 6 store records, 6 belong to the two committees, and 1 encrypts.");
    Ok(())
}

/// Stores the subject's records and the filler records. Returns the values that must be disclosed.
async fn fill(
    stage: &Stage,
    timeline: &Timeline,
    window: Window,
    records: u32,
) -> Result<Vec<String>, Failure> {
    let (known, expected) = subject(window);
    let stored = stage.put(known.clone(), 1).await?;
    expect(
        stored == known.len(),
        "the subject's records are stored",
        || stored.to_string(),
    )?;

    let begun = Instant::now();
    let stored = stage.put(filler_records(records, window), LANES).await?;
    let rate = stored as f64 / begun.elapsed().as_secs_f64();
    expect(stored == records as usize, "every record is stored", || {
        stored.to_string()
    })?;
    timeline.step(&format!(
        "{} phone and IP records in FR, DE and US, each on a quorum's disks: {rate:.0} records/s \
         from JSON",
        stored + known.len(),
    ));

    Ok(expected)
}

/// Enters two requests, and checks that the first cannot be opened without approvals.
async fn ask(
    stage: &Stage,
    timeline: &Timeline,
    window: Window,
    expected: usize,
) -> Result<(RequestId, RequestId), Failure> {
    let first = stage.request(SUBJECT, window, "case-1").await?;
    let found = first.selection.count as usize;
    expect(
        found == expected,
        "the window's records of one subject",
        || found.to_string(),
    )?;
    timeline.step(&format!(
        "request {}: one subject's phone and IPs in a window; {found} records found and frozen",
        short(first.id),
    ));
    let second = stage.request(OTHER, window, "case-2").await?;
    opens_nothing(stage, first.id).await?;
    timeline.step("opening is refused: nobody has approved");
    Ok((first.id, second.id))
}

/// Checks that nothing opens when one whole committee approves one request, and the other whole
/// committee approves another.
async fn one_committee_opens_nothing(
    stage: &Stage,
    timeline: &Timeline,
    first: RequestId,
    second: RequestId,
) -> Result<(), Failure> {
    for person in WORKFLOW {
        stage.approve(person, first).await?;
    }

    opens_nothing(stage, first).await?;
    timeline.step("opening is refused: all 3 workflow approvals, no legal review");
    for person in LEGAL {
        stage.approve(person, second).await?;
    }

    opens_nothing(stage, second).await?;
    timeline
        .step("opening is refused: all 3 legal-review approvals of another request, no workflow");
    opens_nothing(stage, first).await?;

    for request in [first, second] {
        let view = view(stage, request).await?;
        expect(view.releases.is_empty(), "nobody released anything", || {
            format!("{} releases", view.releases.len())
        })?;
    }

    timeline.step("one role for one request and the other for another: nobody released anything");
    Ok(())
}

/// Kills the leader and stops an approver, and checks that records can still be stored.
async fn lose_a_leader(
    stage: &mut Stage,
    timeline: &Timeline,
    window: Window,
) -> Result<(), Failure> {
    let leader = stage.leader().await?;
    stage.kill(&leader)?;
    let killed = Instant::now();
    let stored = stage.put(more_records(1, window), 1).await?;
    let gap = killed.elapsed();
    expect(stored == 1, "records are still stored", || {
        stored.to_string()
    })?;

    stage.stop("workflow-3")?;
    let stored = stage.put(more_records(1000, window), 1).await?;
    expect(stored == 1000, "records are still stored", || {
        stored.to_string()
    })?;
    timeline.step(&format!(
        "the leader {leader} is killed (SIGKILL): next record stored after {:.2} s; approver \
         workflow-3 is stopped; 1,001 more records stored",
        gap.as_secs_f64(),
    ));

    Ok(())
}

/// Completes both quorums and opens the records. Checks that the other approvers' shares expose the
/// approver that lies.
async fn disclose(
    stage: &Stage,
    timeline: &Timeline,
    request: RequestId,
    expected: &[String],
) -> Result<(), Failure> {
    for person in LEGAL {
        stage.approve(person, request).await?;
    }

    let approved = Instant::now();
    let quick = open_as_recipient(stage, request, false).await?;
    let quorum = approved.elapsed();
    compare(&quick, expected)?;
    timeline.step(&format!(
        "both quorums: plaintext at the desk {:.0} ms after the last approval; equal to what went \
         in, and only the selection",
        quorum.as_secs_f64() * 1000.0,
    ));

    for record in disclosed(&quick.opening) {
        timeline.detail(&format!(
            "{:5}  {:16}  {}",
            record.kind, record.value, record.at
        ));
    }

    wait_for_releases(stage, request, 5).await?;
    let all = open_as_recipient(stage, request, true).await?;
    compare(&all, expected)?;

    let is_liar_alone = matches!(
        &contradicted(&all.opening)[..],
        [(Role::LegalReview, slot, _)] if slot.number() == 3
    );
    expect(
        is_liar_alone,
        "legal-review slot 3, and nobody else, is contradicted",
        || format!("{:?}", all.opening.contradicted),
    )?;

    timeline.step(&format!(
        "{LIAR} returned wrong values: contradicted by {} others, and survived",
        all.members.len() - 1,
    ));

    let (recipient, _) = stage.open(request, NO_RELEASE_WAIT, false).await?;
    recipient
        .acknowledge(&all)
        .await
        .or_fail("could not acknowledge the delivery")
}

/// Checks that a freeze blocks releases until it is lifted.
async fn freeze(stage: &Stage, timeline: &Timeline, window: Window) -> Result<(), Failure> {
    let third = stage.request(OTHER, window, "case-3").await?.id;
    let operator = stage.operator()?;
    operator
        .freeze(home(), true, "the demonstration")
        .await
        .or_fail("could not freeze the jurisdiction")?;

    for person in WORKFLOW.iter().chain(&LEGAL).take(5) {
        stage.approve(person, third).await?;
    }

    opens_nothing(stage, third).await?;
    operator
        .freeze(home(), false, "the demonstration")
        .await
        .or_fail("could not unfreeze the jurisdiction")?;

    let disclosure = open_as_recipient(stage, third, false).await?;
    expect(
        disclosure.opening.records.len() == 1,
        "one record after the freeze",
        || disclosure.opening.records.len().to_string(),
    )?;
    timeline.step(
        "a frozen jurisdiction released nothing, although both quorums had approved; once \
             unfrozen, it did",
    );

    Ok(())
}

/// Verifies every leaf of the demonstration under a cosigned checkpoint.
async fn verify_log(
    stage: &Stage,
    timeline: &Timeline,
    first: RequestId,
    second: RequestId,
) -> Result<(), Failure> {
    let trust = stage.profile(AUDITOR)?.trust_file()?;
    let log = read_log(&stage.cluster(AUDITOR)?, &trust, home(), 0)
        .await
        .or_fail("could not read the log")?;
    let count = |request: RequestId, kind: LeafKind| {
        log.leaves
            .iter()
            .filter(|(_, leaf)| leaf.content.request() == Some(request))
            .filter(|(_, leaf)| leaf.content.kind() == kind)
            .count()
    };

    let seen = (
        count(first, LeafKind::Decision),
        count(first, LeafKind::Release),
        count(first, LeafKind::Delivery),
        count(second, LeafKind::Decision),
        count(second, LeafKind::Release),
    );
    expect(
        seen == (6, 5, 1, 3, 0),
        "6 decisions, 5 releases, 1 delivery; 3 decisions, 0 releases",
        || format!("{seen:?}"),
    )?;

    timeline.step(&format!(
        "the log of {}: {} leaves, inclusion of each verified under one checkpoint cosigned by \
         both committees",
        home(),
        log.leaves.len(),
    ));

    for (index, leaf) in log
        .leaves
        .iter()
        .filter(|(_, leaf)| leaf.content.request() == Some(first))
    {
        timeline.detail(&format!(
            "leaf {index:3}  {:9}  {}",
            leaf.content.kind().as_str(),
            leaf.logged_at
        ));
    }

    Ok(())
}

/// Ends the ban on telling the subject about the order, and checks that the content of the
/// disclosure's leaves can then be revealed for public verification.
async fn open_to_everybody(
    stage: &Stage,
    timeline: &Timeline,
    request: RequestId,
) -> Result<(), Failure> {
    let person = stage.profile(WORKFLOW[0])?;
    let cluster = stage.cluster(WORKFLOW[0])?;
    let speaker = Speaker::new(cluster, person.name.clone(), person.statement_key()?);
    speaker
        .state(home(), request, Stated::NoticeSettled)
        .await
        .or_fail("could not submit the statement")?;

    let auditor = stage.profile(AUDITOR)?;
    let cluster = stage.cluster(AUDITOR)?;
    let leaves = open_request(&cluster, &auditor.trust_file()?, (home(), request))
        .await
        .map_err(|error| receipt_failure(&error))?
        .leaves
        .len();

    // The request, its selection, 6 decisions, 5 releases, the delivery, and the statement that
    // notice is settled.
    expect(leaves >= 15, "all that the log says of it", || {
        format!("{leaves} leaves")
    })?;
    timeline.step(&format!(
        "the subject was informed, and the gag order has ended: {leaves} leaves about the \
         request are opened, and anybody can check them against the published log",
    ));

    Ok(())
}

async fn view(stage: &Stage, request: RequestId) -> Result<RequestView, Failure> {
    read(&stage.cluster(INTAKE)?, home(), request).await
}

/// Checks that opening fails because releases are missing, and for no other reason.
async fn opens_nothing(stage: &Stage, request: RequestId) -> Result<(), Failure> {
    match stage.open(request, NO_RELEASE_WAIT, false).await?.1 {
        Err(DiscloseError::NotReleased {
            workflow: 0,
            legal_review: 0,
            ..
        }) => Ok(()),
        Err(other) => Err(disclosure_failure(&other)),
        Ok(disclosure) => expect(false, "nothing opens", || {
            format!("{} records", disclosure.opening.records.len())
        }),
    }
}

async fn open_as_recipient(
    stage: &Stage,
    request: RequestId,
    everybody: bool,
) -> Result<Disclosure, Failure> {
    let (_, opened) = stage.open(request, PATIENCE, everybody).await?;
    opened.map_err(|error| disclosure_failure(&error))
}

async fn wait_for_releases(stage: &Stage, request: RequestId, count: usize) -> Result<(), Failure> {
    let until = Instant::now() + PATIENCE;
    loop {
        let view = view(stage, request).await?;
        if view.releases.len() >= count && view.state >= RequestState::Disclosed {
            return Ok(());
        }

        expect(
            Instant::now() < until,
            "all members that run release",
            || {
                format!(
                    "{} releases; refused: {:?}",
                    view.releases.len(),
                    view.member_refusals
                )
            },
        )?;
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Checks that exactly the stored values were opened.
fn compare(disclosure: &Disclosure, expected: &[String]) -> Result<(), Failure> {
    let mut values: Vec<String> = disclosed(&disclosure.opening)
        .into_iter()
        .map(|record| record.value)
        .collect();
    let mut expected = expected.to_vec();
    values.sort();
    expected.sort();
    expect(
        values == expected,
        "exactly the selection, as it went in",
        || values.join(", "),
    )
}

fn short(request: RequestId) -> String {
    request.to_string()[..8].to_owned()
}
