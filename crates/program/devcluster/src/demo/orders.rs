//! The demonstration's second part: two orders that must be refused under the shipped European
//! policy. One is genuine, but the alleged offence is speech. The other is forged, and claims an
//! emergency.

use std::time::{Duration, Instant};

use bailiwick_client::case::PanelPerson;
use bailiwick_commands::lookup::read;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::calls::review_failure;
use bailiwick_types::{RequestId, RequestState};
use serde_json::{Value, json};

use super::people::{SPEAKER, speaker};
use super::timeline::{Timeline, expect};
use crate::court::{self, FORUM};
use crate::layout::INTAKE;
use crate::people::{PANEL, officer};
use crate::stage::{Stage, Window};

/// The timeout for the approvers to log their assessments of an order.
const PATIENCE: Duration = Duration::from_secs(10);
/// How often the request is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The name of an officer who is not in the register.
const FORGER: &str = "officer-nobody-knows";

/// Runs the part of the demonstration in which two orders are refused.
pub(super) async fn run(stage: &Stage, timeline: &Timeline, window: Window) -> Result<(), Failure> {
    timeline.note("Part 2: two orders that must not be answered");
    stage.put(vec![speaker(window)], 1).await?;
    enter_speech_order(stage, timeline, window).await?;
    forged(stage, timeline, window).await
}

/// Enters a genuine court order whose alleged offence is speech. Only the rights panel may let such
/// an order continue, and here it refuses.
async fn enter_speech_order(
    stage: &Stage,
    timeline: &Timeline,
    window: Window,
) -> Result<(), Failure> {
    let signer = officer(FORUM.1);
    let mut order = order(signer.as_str(), window);
    order["offence"] =
        json!({"code": "insult", "label": "called the mayor a fool", "maximum_years": 1});

    let key = stage.layout.key(signer.as_str());
    let key = read_signing_key(&key).for_file(&key)?;
    let request = court::enter(&stage.layout, &order, &key).await?.id;
    wait_for_state(stage, request, RequestState::Escalated).await?;
    timeline.step(
        "A court asks who called the mayor a fool. Its signature is genuine, but the offence is speech, so the \
         order goes to the rights panel before any reviewer can approve it.",
    );

    let code = RefusalCode::PressOrExpression;
    for (_, person) in PANEL.iter().take(2) {
        let profile = stage.profile(person)?;
        let cluster = stage.cluster(person)?;
        let (seat, key) = profile.panel()?;
        let view = view(stage, request).await?;
        let person = PanelPerson::new(cluster, seat, key);
        person
            .decide(&view, Decision::Refuse(code), "read")
            .await
            .map_err(|error| review_failure(&error))?;
    }

    is_refused(stage, request, code).await?;
    timeline.step("Two members of the panel refuse it to protect freedom of expression. Their reason is logged, and nothing is disclosed.");
    Ok(())
}

/// Enters an emergency order that is signed by an unknown officer, and checks that it is refused.
async fn forged(stage: &Stage, timeline: &Timeline, window: Window) -> Result<(), Failure> {
    let mut order = order(FORGER, window);
    order["offence"] =
        json!({"code": "abduction", "label": "a child was taken", "maximum_years": 10});
    order["priority"] = json!("emergency");
    order["threat"] = json!({"victim": "child", "statement": "no time for questions"});

    let begun = Instant::now();
    let key = SigningKey::from_bytes(&bailiwick_random::bytes());
    let request = court::enter(&stage.layout, &order, &key).await?;
    let code = RefusalCode::Authenticity;
    is_refused(stage, request.id, code).await?;
    timeline.step(&format!(
        "A forged emergency order says that a child's life leaves no time for questions. Its signer is not in our \
         register, so it is refused after {:.1} seconds, before any person has to read it.",
        begun.elapsed().as_secs_f64(),
    ));

    Ok(())
}

/// Returns an order for the phone number of one account. The demonstration's two refused orders are
/// built from it.
fn order(officer: &str, window: Window) -> Value {
    court::order(officer, SPEAKER, &format!("case of {officer}"), window)
}

async fn view(stage: &Stage, request: RequestId) -> Result<RequestView, Failure> {
    read(&stage.cluster(INTAKE)?, court::jurisdiction(), request).await
}

pub(super) async fn wait_for_state(
    stage: &Stage,
    request: RequestId,
    state: RequestState,
) -> Result<RequestView, Failure> {
    let until = Instant::now() + PATIENCE;
    loop {
        let view = view(stage, request).await?;
        if view.state == state {
            return Ok(view);
        }
        expect(Instant::now() < until, state.as_str(), || {
            format!("{}, {:?}", view.state.as_str(), view.refusal)
        })?;
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Checks that a request was refused with this code, without a decision or a release.
async fn is_refused(stage: &Stage, request: RequestId, code: RefusalCode) -> Result<(), Failure> {
    let view = wait_for_state(stage, request, RequestState::Refused).await?;
    let untouched = view.decisions.is_empty() && view.releases.is_empty();
    expect(
        view.refusal == Some(code) && untouched,
        "refused with its code, without a reviewer or a release",
        || format!("{:?}, {} decisions", view.refusal, view.decisions.len()),
    )
}
