//! Sets up a development cluster once its processes run: initialises it, creates jurisdictions,
//! enrolments and key certificates, and waits until every service is ready.
//!
//! Every step first checks whether it was already done, so an interrupted setup continues where it
//! stopped.
//!
//! Some steps return a [`LocalBoxFuture`], so that they are compiled once, here, and not again in
//! each crate that awaits them. They are polled where they are made, and need not be `Send`.

use std::time::Duration;

use bailiwick_casework::profile::{Profile, read_policy};
use bailiwick_ceremony::ServedJurisdiction;
use bailiwick_client::Cluster;
use bailiwick_client::operator::Operator;
use bailiwick_commands::bootstrap;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::connect;
use bailiwick_commands::key::certify::{certify, plan_by};
use bailiwick_commands::key::{DAY, lasting};
use bailiwick_commands::setup::{NodesFile, recipient};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::probe::get;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Timestamp};
use futures::future::LocalBoxFuture;
use tokio::time::Instant;

use super::create::local;
use super::layout::{EDGE, INTAKE, Layout, OPERATOR, jurisdiction, name, slot};
use super::people::PANEL;

/// The number of days that a development cluster's key certificate covers.
const DAYS: u16 = 7;
/// How long keys are kept in a folder that 1.7.0 created. Two of its policies state no retention.
const LIFETIME_OF_1_7_0: Duration = Duration::from_secs(30 * DAY);
/// The timeout for the approvers to sign a key certificate.
const CERTIFY_TIMEOUT: Duration = Duration::from_mins(1);
/// The timeout for a service to become ready.
const READY_TIMEOUT: Duration = Duration::from_mins(1);
/// How often to poll a service's health port.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Performs the setup steps that have not been done yet, and passes a line to `tell` for each. A
/// cluster that is already set up only gets new keys, and only if no key certificate covers today.
///
/// # Errors
/// Returns the [`Failure`] of the first step that fails.
pub async fn set_up(layout: &Layout, tell: &mut dyn FnMut(String)) -> Result<(), Failure> {
    let caller = Caller::load(&layout.profile(OPERATOR))?;
    let operator = caller.operator();
    if layout.ceremony_mark().exists() {
        tell("the cluster continues with its data".to_owned());
    } else {
        initialise_cluster(layout, &caller, tell).await?;
    }

    let now = bailiwick_client::now();
    let certifying = layout
        .jurisdictions()
        .map(|(code, _, _)| certify_one(&caller.profile, &operator, jurisdiction(code), now));
    let certified: Vec<bool> = futures::future::join_all(certifying)
        .await
        .into_iter()
        .collect::<Result<_, _>>()?;
    if certified.contains(&true) {
        tell("key certificates signed by all members of both committees".to_owned());
    }

    Ok(())
}

/// Initialises the cluster, creates its jurisdictions and enrols everybody. Calling this again
/// changes nothing.
pub(super) async fn initialise_cluster(
    layout: &Layout,
    caller: &Caller,
    tell: &mut dyn FnMut(String),
) -> Result<(), Failure> {
    let cluster = &caller.cluster;
    let operator = caller.operator();
    let nodes = NodesFile::load(&layout.root().join("nodes.toml"))?.nodes;
    bootstrap::initialise(cluster, nodes).await?;
    tell("cluster initialised with 6 vault nodes".to_owned());
    for (code, region, _) in layout.jurisdictions() {
        create(layout, cluster, &operator, code, region).await?;
        enrol(layout, &operator, jurisdiction(code)).await?;
    }
    tell(
        "jurisdictions FR, DE (region eu) and US (region us) created; edge, intake and \
             recipient enrolled"
            .to_owned(),
    );
    Ok(())
}

/// Prepares an additional jurisdiction that is not in the layout: enrols all participants, and has
/// its keys certified.
///
/// # Errors
/// Returns the [`Failure`] of the first step that fails.
pub fn settle<'a>(
    layout: &'a Layout,
    operator: &'a Operator,
    jurisdiction: Jurisdiction,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        let profile = Profile::load(&layout.profile(OPERATOR))?;
        enrol(layout, operator, jurisdiction).await?;
        certify_one(&profile, operator, jurisdiction, bailiwick_client::now())
            .await
            .map(drop)
    })
}

/// Creates a jurisdiction from its policy file in the layout, unless it already exists.
///
/// # Errors
/// Returns a [`Failure`] if the policy cannot be read, or the cluster refuses or does not answer.
pub fn create<'a>(
    layout: &'a Layout,
    cluster: &'a Cluster,
    operator: &'a Operator,
    code: &'a str,
    region: &'a str,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        let path = layout.policy(code);
        read_policy(&path, jurisdiction(code))?;
        let served = ServedJurisdiction {
            code: jurisdiction(code),
            regions: vec![name(region)],
            replicas: 3,
            partitions: 1,
            policy: std::fs::read_to_string(&path).for_file(&path)?,
        };
        bootstrap::create(cluster, operator, &served)
            .await
            .map(drop)
    })
}

/// Enrols the layout's edge, intake service, recipient and rights panel in a jurisdiction, and sets
/// its policy. Calling this again changes nothing.
///
/// # Errors
/// Returns the [`Failure`] of the first step that fails.
pub fn enrol<'a>(
    layout: &'a Layout,
    operator: &'a Operator,
    jurisdiction: Jurisdiction,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        let key = bailiwick_daemon::files::read_signing_key(&layout.key(EDGE))
            .for_file(layout.key(EDGE))?;
        let everybody = [
            Enrolment::Edge {
                name: name(EDGE),
                key: IdentityKey::of(&key),
            },
            Enrolment::Intake { name: name(INTAKE) },
            recipient(&layout.recipient_card())?,
        ];
        let what = format!("could not enrol everybody in {jurisdiction}");

        let mut panel = Vec::new();
        for (number, person) in PANEL {
            let path = layout.key(person);
            let key = bailiwick_daemon::files::read_signing_key(&path).for_file(&path)?;
            let passkey = layout.passkey(person)?.credential().identity();
            let name = name(person);
            let seat = slot(number);
            panel.push(Enrolment::Panel {
                name: name.clone(),
                seat,
                key: IdentityKey::of(&key),
            });

            panel.push(Enrolment::PanelPasskey {
                name,
                seat,
                key: passkey,
            });
        }

        for who in everybody.into_iter().chain(panel) {
            operator.enrol(jurisdiction, who).await.or_fail(&what)?;
        }

        let policy = read_policy(&layout.policy(jurisdiction.as_str()), jurisdiction)?;
        operator
            .change_policy(jurisdiction, policy.statement())
            .await
            .or_fail(format!("could not set the policy of {jurisdiction}"))
    })
}

/// Certifies keys for a week, unless a key certificate already covers today. Returns whether it
/// made a new certificate.
async fn certify_one(
    profile: &Profile,
    operator: &Operator,
    jurisdiction: Jurisdiction,
    now: Timestamp,
) -> Result<bool, Failure> {
    let covers = operator
        .certificates(jurisdiction)
        .await
        .or_fail(format!("could not read the certificates of {jurisdiction}"))?
        .valid
        .iter()
        .flat_map(|logged| &logged.certificate.body.periods)
        .any(|period| period.not_before <= now && now < period.not_after);

    let trust = profile.trust_of(jurisdiction)?;
    if !covers {
        let today = Timestamp::from_seconds(now.seconds() - now.seconds() % DAY);
        let plan = plan_by(&trust, profile, today, DAYS, Some(LIFETIME_OF_1_7_0))?;
        certify(operator, &plan, CERTIFY_TIMEOUT, |_| {}).await?;
        bootstrap::wait_for_root(&connect::cluster(profile)?, jurisdiction, CERTIFY_TIMEOUT)
            .await?;
    }

    if !lasting::are_needed(profile, jurisdiction) {
        return Ok(!covers);
    }

    let time = now..now.plus(Duration::from_secs(DAY));
    Ok(lasting::cover(operator, &trust, time, CERTIFY_TIMEOUT, |_| {}).await? || !covers)
}

/// Waits until a service's health port answers `path` with status 200.
///
/// # Errors
/// Fails after a timeout, with the service's last response or the connection error.
pub fn wait_ready<'a>(
    name: &'a str,
    port: u16,
    path: &'a str,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        let until = Instant::now() + READY_TIMEOUT;
        let address = local(port);
        loop {
            let last = match get(&address, path).await {
                Ok((200, _)) => return Ok(()),
                Ok((status, body)) => format!("{status}: {}", body.trim().replace('\n', "; ")),
                Err(error) => format!("{error:#}"),
            };

            if Instant::now() >= until {
                return Err(Failure::refused(
                    format!("{name} is not ready"),
                    format!("its health port {port} says {last}"),
                    format!("read its log, logs/{name}.log"),
                ));
            }

            tokio::time::sleep(POLL_INTERVAL).await;
        }
    })
}
