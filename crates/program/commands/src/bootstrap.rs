//! `bailiwick operator bootstrap`: makes a cluster match the operator's bundle. It initialises the
//! cluster, creates jurisdictions, enrols and revokes services, and has keys certified.
//!
//! Every step first checks whether it is needed, or changes nothing when it is repeated. The
//! command never deletes anything: removing a vault or a jurisdiction stays a separate decision.

use std::collections::BTreeSet;
use std::mem::discriminant;
use std::path::Path;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::EnrolmentKind;
use bailiwick_ceremony::{Bundle, Kind, Member, Roster, ServedJurisdiction};
use bailiwick_client::operator::Operator;
use bailiwick_client::signing::read_root;
use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_daemon::config::is_for_production;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::joined::{MemberFolder, POLL_INTERVAL};
use bailiwick_daemon::reporting::trust_digest;
use bailiwick_daemon::terminal::note;
use bailiwick_daemon::{files, runtime};
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::{IdentityKey, sha256};
use bailiwick_service::failure::{OrFail, ToFailure};
use bailiwick_types::{Jurisdiction, Name, PeerRole, RejectionCode, ShardId, VaultNode};
use clap::Args;
use tokio::time::{Instant, sleep};

use crate::caller::Caller;
use crate::key::rotation::{RotateOptions, rotate};
use crate::options::GlobalOptions;
use crate::org::folder::refusal;
use crate::output::{listed, print_failure};
use crate::published_bundle::Subscription;

const NOT_INITIALISED: &str = "could not initialise the cluster";
/// How often to ask the cluster while waiting for it.
const ASK_INTERVAL: Duration = Duration::from_millis(100);
/// The pause before `--watch` repeats a run that failed.
const RETRY_PAUSE: Duration = Duration::from_secs(10);

/// `bailiwick operator bootstrap`.
#[derive(Clone, Debug, Args)]
pub struct BootstrapOptions {
    /// Keep running, and apply each new bundle that is published, or copied into the profile's
    /// folder.
    #[arg(long)]
    pub watch: bool,
    /// How many seconds to wait for the approvers at each step.
    #[arg(long, default_value_t = 60)]
    pub wait_seconds: u64,
}

/// The enrolments that were made from this machine, each as a digest.
type EnrolmentRecord = BTreeSet<String>;

/// Runs `bailiwick operator bootstrap`.
///
/// # Errors
/// [`Failure`] when the profile has no bundle, or the cluster refuses or does not answer.
pub fn run(options: &BootstrapOptions, global: &GlobalOptions) -> Result<(), Failure> {
    let joined = MemberFolder::from_config(&global.profile_path()?)?.ok_or_else(|| {
        Failure::usage(
            "the profile has no bundle",
            "this command takes the vaults, jurisdictions and services from a bundle",
            "use the profile that `bailiwick node join` wrote, or run `bailiwick operator init`",
        )
    })?;
    if options.watch {
        return watch(&joined, options, global);
    }

    global.with_caller(async |caller| {
        let bundle = joined.accepted()?;
        Box::pin(apply_bundle(
            caller,
            &bundle,
            &mut EnrolmentRecord::new(),
            options,
        ))
        .await
    })
}

/// Applies each new bundle until the process is stopped. An enrolment is made only once, because
/// the vaults do not remember the revocations of earlier releases.
fn watch(
    joined: &MemberFolder,
    options: &BootstrapOptions,
    global: &GlobalOptions,
) -> Result<(), Failure> {
    let path = joined.state().join("enrolled");
    let mut enrolled = read_enrolled(&path)?;
    let mut applied = None;
    let mut subscription = Subscription::default();
    loop {
        subscription.fetch_if_due(joined, &global.profile_path()?);
        let mut outcome = joined.refresh().map(drop).map_err(Failure::from);

        // Another command with the same profile may have installed the bundle.
        let stamp = std::fs::metadata(joined.accepted_path())
            .and_then(|file| file.modified())
            .ok();
        if applied.is_none() || applied != stamp {
            let before = enrolled.len();
            let run = global.profile().and_then(|profile| {
                runtime::block_on(async {
                    let caller = Caller::new(profile, global.output())?;
                    Box::pin(apply_bundle(
                        &caller,
                        &joined.accepted()?,
                        &mut enrolled,
                        options,
                    ))
                    .await
                })
            });

            if enrolled.len() > before {
                let text: String = enrolled
                    .iter()
                    .flat_map(|enrolment| [enrolment.as_str(), "\n"])
                    .collect();
                files::replace(&path, text.as_bytes()).for_file(&path)?;
            }

            applied = stamp.filter(|_| run.is_ok());
            outcome = outcome.and(run);
        }

        if let Err(failure) = outcome {
            print_failure(&failure);
            std::thread::sleep(RETRY_PAUSE);
        }

        std::thread::sleep(POLL_INTERVAL);
    }
}

fn read_enrolled(path: &Path) -> Result<EnrolmentRecord, Failure> {
    let text = files::optional(std::fs::read_to_string(path)).for_file(path)?;
    Ok(text
        .unwrap_or_default()
        .lines()
        .map(str::to_owned)
        .collect())
}

async fn apply_bundle(
    caller: &Caller,
    bundle: &Bundle,
    enrolled: &mut EnrolmentRecord,
    options: &BootstrapOptions,
) -> Result<(), Failure> {
    let Caller {
        cluster, output, ..
    } = caller;
    let provider = bundle.rosters().provider;
    let vaults = provider.vaults();
    if let Some(refusal) = refuse_without_backups(bundle) {
        let described = cluster.describe().await.or_fail(NOT_INITIALISED)?;
        if described.cluster.is_none() {
            return Err(refusal);
        }
    }

    if initialise(cluster, vaults.clone()).await? {
        output.say(&format!(
            "initialised the cluster with {} vaults",
            vaults.len()
        ));
    } else {
        let described = cluster
            .describe()
            .await
            .or_fail("could not list the vaults")?;
        let is_new = |vault: &&VaultNode| described.nodes.iter().all(|node| node.id != vault.id);
        for VaultNode { name, .. } in vaults.iter().filter(is_new) {
            note(&format!(
                "{name} is not in the cluster yet; add it with `bailiwick operator join` or `replace`"
            ));
        }
    }

    for served in &provider.jurisdictions {
        set_up_jurisdiction(caller, provider, served, enrolled).await?;
    }

    let wait = Duration::from_secs(options.wait_seconds);
    wait_for_approvers(caller, wait).await?;
    let rotation = RotateOptions {
        codes: Vec::new(),
        ahead_days: 14,
        days: 28,
        wait_seconds: options.wait_seconds,
        dry_run: false,
    };
    Box::pin(rotate(caller, &rotation)).await?;

    for served in &provider.jurisdictions {
        wait_for_root(cluster, served.code, wait).await?;
    }

    output.say(&format!(
        "bundle version {} is in force, and commands must be signed",
        bundle.version()
    ));
    Ok(())
}

/// Returns the reason why no new cluster may start from this bundle, if a region has no backup.
pub(crate) fn refuse_without_backups(bundle: &Bundle) -> Option<Failure> {
    if !is_for_production(&bundle.own.trust_domain) {
        return None;
    }

    let region = bundle
        .own
        .vaults()
        .into_iter()
        .map(|vault| vault.region)
        .find(|region| !bundle.backups.contains_key(region))?;
    Some(Failure::refused(
        NOT_INITIALISED,
        format!("the vaults in {region} have no backup"),
        format!(
            "add [backup.{region}] to settings.toml as in docs/backup.md, hand out the new bundle, \
             and restart the vaults; a folder is enough"
        ),
    ))
}

/// Initialises the cluster unless that was done before, and returns whether it did.
///
/// # Errors
/// [`Failure`] when the vaults refuse or do not answer.
pub async fn initialise(cluster: &Cluster, nodes: Vec<VaultNode>) -> Result<bool, Failure> {
    let described = cluster.describe().await.or_fail(NOT_INITIALISED)?;
    if described.cluster.is_some() {
        return Ok(false);
    }
    match Operator::new(cluster.clone()).initialise(nodes).await {
        Ok(_) => Ok(true),
        // The response may have been lost, so check whether the cluster was initialised anyway.
        Err(error) => match cluster.describe().await {
            Ok(described) if described.cluster.is_some() => Ok(true),
            _ => Err(error.to_failure(NOT_INITIALISED)),
        },
    }
}

/// Creates a jurisdiction unless it exists, and returns whether it did.
///
/// # Errors
/// [`Failure`] when the policy is invalid, or the cluster refuses or does not answer.
pub async fn create(
    cluster: &Cluster,
    operator: &Operator,
    served: &ServedJurisdiction,
) -> Result<bool, Failure> {
    let jurisdiction = served.code;
    let what = format!("could not create {jurisdiction}");
    let described = cluster.describe().await.or_fail(&what)?;
    if described.group(ShardId::home(jurisdiction)).is_some() {
        return Ok(false);
    }

    let policy = served.parsed_policy().map_err(refusal(&what))?.digest();
    let regions = served.regions.clone();
    operator
        .create_partitioned(
            jurisdiction,
            regions,
            served.replicas,
            served.partitions,
            policy,
        )
        .await
        .or_fail(&what)?;

    Ok(true)
}

/// Creates a jurisdiction, sets its first policy, and makes its enrolments match the roster.
async fn set_up_jurisdiction(
    caller: &Caller,
    provider: &Roster,
    served: &ServedJurisdiction,
    enrolled: &mut EnrolmentRecord,
) -> Result<(), Failure> {
    let jurisdiction = served.code;
    let operator = caller.operator();
    let say = |line: String| caller.output.say(&format!("{jurisdiction}: {line}"));
    if create(&caller.cluster, &operator, served).await? {
        say(format!("created in {}", listed(&served.regions, "")));
    }

    let what = format!("could not set the policy of {jurisdiction}");

    // Once there are keys, a new policy takes two people and `bailiwick policy propose`.
    if operator
        .certificates(jurisdiction)
        .await
        .or_fail(&what)?
        .valid
        .is_empty()
    {
        let policy = served.parsed_policy().map_err(refusal(&what))?;
        operator
            .change_policy(jurisdiction, policy.statement())
            .await
            .or_fail(&what)?;
    }

    // Revoke first, so that a replacement finds its seat on the rights panel free.
    for departed in &provider.departed {
        let name = &departed.name;
        let replacement = provider
            .member(name)
            .and_then(|member| enrolment_kind(member.card.kind));
        let kind = enrolment_kind(departed.kind).filter(|kind| replacement != Some(*kind));
        if let Some(kind) = kind
            && revoke(&operator, jurisdiction, kind, name).await?
        {
            say(format!("revoked {name}"));
        }
    }

    let home = ShardId::home(jurisdiction);
    let revoked = caller
        .cluster
        .send(home, calls::READ_REVOKED, &home)
        .await
        .or_fail(format!("could not read the revocations of {jurisdiction}"))?;

    let mut names = BTreeSet::new();
    for member in &provider.members {
        let name = &member.card.name;
        let own = enrolments(provider, member);
        let namesakes: Vec<IdentityKey> = provider
            .departed
            .iter()
            .filter(|departed| departed.name == *name)
            .map(|departed| departed.identity)
            .collect();

        let is_revoked = |who: &Enrolment| {
            let was_enrolled =
                |card: &IdentityKey| enrolled.contains(&mark(jurisdiction, who, card));
            let is_new_card =
                !was_enrolled(&member.card.identity) && namesakes.iter().any(was_enrolled);
            !is_new_card && is_among(&revoked, who, !namesakes.is_empty())
        };

        if own.first().is_some_and(is_revoked) {
            note(&format!(
                "{jurisdiction}: skipped {name}, which was revoked; `bailiwick operator enrol` undoes that"
            ));
            continue;
        }

        for who in own {
            let mark = mark(jurisdiction, &who, &member.card.identity);
            if !enrolled.contains(&mark) {
                let what = format!("could not enrol {name} in {jurisdiction}");
                operator.enrol(jurisdiction, who).await.or_fail(what)?;
                enrolled.insert(mark);
                names.insert(name);
            }
        }
    }

    if !names.is_empty() {
        say(format!("enrolled {}", listed(names, "")));
    }

    Ok(())
}

/// Returns an entry of the [`EnrolmentRecord`]. A clerk's or desk's enrolment has no key, so only
/// the key of its `card` tells it from that of a former member with the same name.
fn mark(jurisdiction: Jurisdiction, who: &Enrolment, card: &IdentityKey) -> String {
    let digest = sha256(&serde_json::to_vec(&(jurisdiction, who)).unwrap_or_default());
    format!("{digest} {card}")
}

/// Returns whether a member's enrolment has been revoked. The kind and the name decide, unless a
/// former member had that name.
fn is_among(revoked: &[Enrolment], who: &Enrolment, has_namesake: bool) -> bool {
    revoked
        .iter()
        .filter(|known| discriminant(*known) == discriminant(who) && known.name() == who.name())
        .any(|known| known == who || !has_namesake)
}

fn enrolment_kind(kind: Kind) -> Option<EnrolmentKind> {
    match kind {
        Kind::Edge => Some(EnrolmentKind::Edge),
        Kind::Desk | Kind::Clerk => Some(EnrolmentKind::Intake),
        Kind::Recipient => Some(EnrolmentKind::Recipient),
        Kind::Panel => Some(EnrolmentKind::Panel),
        _ => None,
    }
}

fn enrolments(provider: &Roster, member: &Member) -> Vec<Enrolment> {
    let card = &member.card;
    let name = card.name.clone();
    let key = card.identity;
    match (enrolment_kind(card.kind), &card.encryption, member.slot) {
        (Some(EnrolmentKind::Edge), ..) => vec![Enrolment::Edge { name, key }],
        (Some(EnrolmentKind::Intake), ..) => vec![Enrolment::Intake { name }],
        (Some(EnrolmentKind::Recipient), Some(key), _) => vec![Enrolment::Recipient {
            name,
            key: key.0.clone(),
            certificate: member.certificate,
        }],
        (Some(EnrolmentKind::Panel), _, Some(seat)) => {
            // The vaults keep one passkey for each person, so the newest is enrolled.
            let passkey =
                provider
                    .passkeys_of(&card.name)
                    .last()
                    .map(|key| Enrolment::PanelPasskey {
                        name: name.clone(),
                        seat,
                        key: key.passkey.identity(),
                    });
            std::iter::once(Enrolment::Panel { name, seat, key })
                .chain(passkey)
                .collect()
        }
        _ => Vec::new(),
    }
}

/// Ends an enrolment, and returns whether there was one.
async fn revoke(
    operator: &Operator,
    jurisdiction: Jurisdiction,
    kind: EnrolmentKind,
    name: &Name,
) -> Result<bool, Failure> {
    match operator.revoke(jurisdiction, kind, name.clone()).await {
        Ok(()) => Ok(true),
        Err(CallFailure::Refused(Refusal::Rejected {
            code: RejectionCode::EnrolmentUnknown,
            ..
        })) => Ok(false),
        Err(error) => Err(error.to_failure(&format!("could not revoke {name} in {jurisdiction}"))),
    }
}

/// Waits until no approver reports other committees than the profile's trust file. An approver with
/// an older bundle would refuse to sign keys that name a new reviewer.
async fn wait_for_approvers(caller: &Caller, wait: Duration) -> Result<(), Failure> {
    let trust = caller.profile.trust_file()?;
    let until = Instant::now() + wait;
    loop {
        let services = caller.operator().services().await.unwrap_or_default();
        let behind: Vec<&Name> = services
            .connected
            .iter()
            .filter(|service| PeerRole::committee(service.role).is_some())
            .filter(|service| {
                trust.jurisdictions.iter().any(|own| {
                    service
                        .in_jurisdiction(own.jurisdiction)
                        .is_some_and(|served| {
                            served.trust != trust_digest(&own.origin, &own.roster)
                        })
                })
            })
            .map(|service| &service.name)
            .collect();
        if behind.is_empty() {
            return Ok(());
        }

        if Instant::now() >= until {
            return Err(Failure::refused(
                "no new keys were requested",
                format!("{} have another trust file", listed(behind, "")),
                "have both organisations accept the newest rosters and hand out their bundles",
            ));
        }

        sleep(5 * ASK_INTERVAL).await;
    }
}

/// Waits until the approvers have told the vaults who may sign commands and statements.
///
/// # Errors
/// [`Failure`] when the cluster does not answer, or the time is up.
pub async fn wait_for_root(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    wait: Duration,
) -> Result<(), Failure> {
    let until = Instant::now() + wait;
    let what = format!("could not read the signers of {jurisdiction}");
    loop {
        let status = read_root(cluster, ShardId::home(jurisdiction))
            .await
            .or_fail(&what)?;
        if status.root.is_some() {
            return Ok(());
        }
        if Instant::now() >= until {
            let why = "too few approvers have sent their rosters";
            return Err(Failure::refused(what, why, "read the approvers' logs"));
        }

        sleep(ASK_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::parties::name;

    use super::*;

    #[test]
    fn only_a_successor_with_another_key_escapes_a_revocation() {
        let edge = |id, key| Enrolment::Edge {
            name: name(id),
            key: IdentityKey([key; 32]),
        };
        let desk = |id| Enrolment::Intake { name: name(id) };
        let revoked = [edge("edge-1", 1), desk("desk-1")];
        for (who, has_namesake, is_revoked) in [
            (edge("edge-1", 1), true, true),
            (edge("edge-1", 2), false, true),
            (edge("edge-1", 2), true, false),
            (edge("edge-2", 2), false, false),
            (desk("desk-1"), true, true),
            (desk("edge-1"), false, false),
        ] {
            assert_eq!(
                is_among(&revoked, &who, has_namesake),
                is_revoked,
                "{who:?}"
            );
        }
    }
}
