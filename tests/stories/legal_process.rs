//! Tests the legal process from order to end on a real cluster, under five of the shipped
//! policies. Each country gets six orders:
//!
//! - one that is disclosed after a linked hold;
//! - one that is narrowed;
//! - one that the policy's rules refuse;
//! - one that the rights panel refuses;
//! - an emergency that is validated afterwards;
//! - an emergency that is not validated, and so is recalled.
//!
//! All countries share one cluster and one scenario, and `countries` lists their differences. The
//! processes' clocks are moved to let the deadline for validation pass.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::desk::OrderPackage;
use bailiwick_api::edge::RecordInput;
use bailiwick_api::hold::HoldStep;
use bailiwick_api::moment::Moment;
use bailiwick_client::holds;
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_devcluster::stage::Window;
use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_tests::{failed, inside, ip, phone, window};
use bailiwick_types::{HoldId, RequestId, RequestState};

mod countries;
mod people;
mod reading;
mod report;
mod world;

use countries::{COUNTRIES, Country};
use people::{OrderParameters, People};
use world::officer_key;

/// A number of hours that exceeds every policy's deadline for a later validation.
const LATE_HOURS: u32 = 80;
const STORIES: [&str; 6] = [
    "disclosed",
    "narrowed",
    "political",
    "speech",
    "urgent-0",
    "urgent-1",
];

/// Returns a phone number and two IP addresses for each subject, one address early and one late in
/// the window.
fn records(country: &Country, window: Window) -> Vec<RecordInput> {
    let of = |story: &&str| {
        let account = country.account(story);
        let code = country.code;
        let at = |minutes| inside(window, minutes);
        [
            phone(&account, code, "+33612345678", &at(1)),
            ip(&account, code, "192.0.2.1", 4001, &at(2)),
            ip(&account, code, "192.0.2.2", 4002, &at(40)),
        ]
    };
    STORIES.iter().flat_map(of).collect()
}

/// Returns the parameters of an ordinary order about fraud.
fn fraud(story: &'static str, window: Window) -> OrderParameters {
    OrderParameters {
        story,
        offence: "fraud",
        emergency: None,
        window,
    }
}

/// Places a hold at an authority's request, with one reviewer's agreement. Nothing is disclosed.
async fn preserved(people: &People<'_>, window: Window) -> anyhow::Result<HoldId> {
    let signed = people.order(&fraud("disclosed", window))?;
    let ticket = people.file("kept", &signed)?;
    let code = people.country.code;
    let account = people.country.account("disclosed");
    let place =
        format!("hold place --subject {account} --basis an-order-follows --ticket {ticket}");
    let place = format!("{place} --jurisdiction {code} --yes");
    let placed = people.run(INTAKE, &place).await?;
    ensure!(placed["state"] == "received", "{placed}");
    let hold = placed["hold"].as_str().context("a hold")?;
    let agree = format!("hold agree {hold} --jurisdiction {code} --yes");
    let kept = people.run("anna", &agree).await?;
    ensure!(kept["state"] == "active", "{kept}");
    Ok(hold.parse()?)
}

/// Checks that records are held at an authority's request, and disclosed for its later order.
async fn disclosed(people: &People<'_>, window: Window) -> anyhow::Result<()> {
    let hold = preserved(people, window).await?;
    let order = people.order(&fraud("disclosed", window))?;
    let request = people.enter(&order, None).await?.id;
    let step = HoldStep::Link { hold, request };
    let intake = people.cluster.stage.cluster(INTAKE).map_err(failed)?;
    let linked = holds::hold(&intake, people.code(), step).await?;
    ensure!(linked.phase == PreservationPhase::Linked && linked.request == Some(request));

    let waited = people.clear(request).await?;
    ensure!(waited == people.country.history_waits_for, "{waited:?}");
    reading::is_read(people, request, &people.country.account("disclosed")).await?;

    let values = people.disclose(request).await?;
    ensure!(
        values == ["+33612345678", "192.0.2.1", "192.0.2.2"],
        "{values:?}"
    );
    Ok(())
}

/// Checks that a narrower request replaces the earlier one, and that only its records are
/// disclosed.
async fn narrowed(people: &People<'_>, window: Window) -> anyhow::Result<()> {
    let order = people.order(&fraud("narrowed", window))?;
    let wide = people.enter(&order, None).await?.id;
    people.clear(wide).await?;
    let later = Moment(window.from.plus(Duration::from_mins(30)));
    let narrow = people.enter(&order, Some(later)).await?.id;
    people.reaches(wide, RequestState::Recalled).await?;
    let waited = people.clear(narrow).await?;
    ensure!(waited == people.country.history_waits_for, "{waited:?}");
    let values = people.disclose(narrow).await?;
    ensure!(values == ["192.0.2.2"], "{values:?}");
    ensure!(people.view(wide).await?.releases.is_empty());
    Ok(())
}

/// Checks that the approvers' rules refuse one offence before any person is asked, and that the
/// rights panel refuses another.
async fn refused(people: &People<'_>, window: Window) -> anyhow::Result<()> {
    let (offence, code) = people.country.refused;
    let order = people.order(&OrderParameters {
        offence,
        ..fraud("political", window)
    })?;
    let request = people.enter(&order, None).await?.id;
    people.is_refused(request, code).await?;

    let order = people.order(&OrderParameters {
        offence: people.country.speech,
        ..fraud("speech", window)
    })?;
    let request = people.enter(&order, None).await?.id;
    people.reaches(request, RequestState::Escalated).await?;

    let expression = RefusalCode::PressOrExpression;
    people.panel(request, Decision::Refuse(expression)).await?;
    people.is_refused(request, expression).await
}

/// Checks that the panel's refusal sends an ordinary order about the same account to the panel,
/// although that order had already reached the reviewers.
async fn refusal_lasts(people: &People<'_>, window: Window) -> anyhow::Result<()> {
    let to = window.from.plus(Duration::from_mins(30));
    let order = people.order(&OrderParameters {
        offence: people.country.speech,
        ..fraud("political", Window { to, ..window })
    })?;
    let refused = people.enter(&order, None).await?.id;
    people.reaches(refused, RequestState::Escalated).await?;

    let order = people.order(&fraud("political", window))?;
    let meanwhile = people.enter(&order, None).await?.id;
    people.reaches(meanwhile, RequestState::InReview).await?;

    let expression = RefusalCode::PressOrExpression;
    people.panel(refused, Decision::Refuse(expression)).await?;
    people.reaches(meanwhile, RequestState::Escalated).await?;
    people.clear(meanwhile).await?;

    let values = people.disclose(meanwhile).await?;
    ensure!(values.len() == 3, "{values:?}");
    Ok(())
}

/// Checks that an emergency order is answered after a call-back, with both quorums. An officer's
/// first emergency also needs the rights panel's consent.
async fn emergency(
    people: &People<'_>,
    window: Window,
    turn: usize,
) -> anyhow::Result<(RequestId, OrderPackage)> {
    let order = people.order(&OrderParameters {
        emergency: Some(turn),
        ..fraud(["urgent-0", "urgent-1"][turn], window)
    })?;
    let request = people.enter(&order, None).await?.id;
    let waited = people.clear(request).await?;
    let mut expected = vec![RequestState::Incomplete];
    match turn {
        0 => expected.push(RequestState::Escalated),
        _ => expected.extend(people.country.identify_waits_for),
    }
    ensure!(waited == expected, "{waited:?}");
    let values = people.disclose(request).await?;
    ensure!(values == ["192.0.2.1", "192.0.2.2"], "{values:?}");
    Ok((request, order))
}

/// Has another authority sign its validation of an emergency order, and a caseworker submit it.
async fn validate(
    people: &People<'_>,
    request: RequestId,
    order: &OrderPackage,
) -> anyhow::Result<()> {
    let validator = &people.country.validator;
    let order = people.file("urgent", order)?;
    let code = people.country.code;
    let name = validator.name;
    let key = officer_key(people.cluster.root(), validator.name);
    let signed = format!("--key {} --out {order}.validated", key.display());
    let validate = format!("order validate {order} --authority {name} {signed}");
    people.run("dora", &validate).await?;
    let with = format!("--validation {order}.validated --jurisdiction {code} --yes");
    let state = format!("request state {request} validated {with}");
    people.run("dora", &state).await?;
    Ok(())
}

/// Runs two emergencies, of which a competent authority validates only the first. Returns both
/// requests.
async fn emergencies(people: &People<'_>, window: Window) -> anyhow::Result<[RequestId; 2]> {
    let (validated, order) = emergency(people, window, 0).await?;
    validate(people, validated, &order).await?;
    let (other, _) = emergency(people, window, 1).await?;
    Ok([validated, other])
}

async fn tell(people: &People<'_>, window: Window) -> anyhow::Result<[RequestId; 2]> {
    let country = people.country.file;
    let about = |story: &'static str| move || format!("{country}: {story}");
    disclosed(people, window)
        .await
        .with_context(about("disclosed"))?;
    narrowed(people, window)
        .await
        .with_context(about("narrowed"))?;
    refused(people, window)
        .await
        .with_context(about("refused"))?;
    emergencies(people, window)
        .await
        .with_context(about("emergencies"))
}

#[tokio::test(flavor = "multi_thread")]
async fn every_shipped_policy_from_order_to_end() -> anyhow::Result<()> {
    bailiwick_tests::reporting::avoid_end_of_quarter().await;
    let (cluster, clocks) = world::start(env!("CARGO_BIN_EXE_bailiwick-process")).await?;
    let window = window();
    let all: Vec<People<'_>> = COUNTRIES
        .iter()
        .map(|country| People {
            cluster: &cluster,
            country,
        })
        .collect();
    let known = all
        .iter()
        .flat_map(|people| records(people.country, window));
    cluster.put(known.collect()).await?;

    let told = all.iter().map(|people| tell(people, window));
    let urgent = futures::future::try_join_all(told).await?;
    report::counts(&cluster).await?;
    refusal_lasts(&all[0], window).await?;
    reading::is_in_no_log(&cluster)?;

    clocks.forward(LATE_HOURS)?;
    for (people, [validated, other]) in all.iter().zip(urgent) {
        let country = people.country.file;
        people
            .reaches(other, RequestState::Recalled)
            .await
            .with_context(|| format!("{country}: not validated in time"))?;
        let state = people.view(validated).await?.state;
        ensure!(state == RequestState::Disclosed, "{country}: {state:?}");
    }

    Ok(())
}
