//! `bailiwick key certify`: asks the approvers to generate keys for the coming key periods, and
//! waits until all have signed the key certificate.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_api::session::{CallForKeys, CertificateDraft, Certificates};
use bailiwick_casework::profile::Profile;
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::operator::Operator;
use bailiwick_daemon::failure::{Failure, FailureKind, WithRemedy};
use bailiwick_daemon::terminal;
use bailiwick_envelope::certificate::{CertificateBody, TrustedCommittee};
use bailiwick_envelope::offer::{CommitteePlan, PlannedMember};
use bailiwick_envelope::schedule::{self, Retention};
use bailiwick_health::MemberState;
use bailiwick_service::failure::OrFail;
use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{
    CertificateId, CommandKey, Digest, Jurisdiction, Role, ShardId, Threshold, Timestamp,
};
use clap::Args;
use futures::future::LocalBoxFuture;
use tokio::time::Instant;

use super::policy_terms::ensure_terms_stated;
use super::sealing_keys::SealingKeys;
use super::{DAY, lasting};
use crate::caller::Caller;
use crate::health::assess_one;
use crate::output;
use crate::setup::command_key;

/// `bailiwick key certify`.
#[derive(Clone, Debug, Args)]
pub struct CertifyOptions {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// How many days the keys cover, at most 39. If records are kept for more than three months,
    /// keys are weekly and cover at least 13 weeks.
    #[arg(long, default_value_t = 7)]
    pub days: u16,
    /// The first day (YYYY-MM-DD, UTC); defaults to today.
    #[arg(long, value_name = "DATE")]
    pub from: Option<String>,
    /// How many seconds to wait for the approvers. They can still sign after that.
    #[arg(long, default_value_t = 120)]
    pub wait_seconds: u64,
    /// Show who would be asked for what, and the consequences, and ask nobody.
    #[arg(long)]
    pub dry_run: bool,
}

/// The minimum number of weekly key periods in one certificate, which is a quarter of a year. A
/// certificate must be kept as long as the records of its last period, and a jurisdiction can hold
/// only 64 certificates. Monthly certificates would exceed that limit with a five-year retention.
const MIN_WEEKLY_PERIODS: usize = 13;

/// The initial interval for polling a key certificate that the approvers have yet to sign. Each
/// poll reads all certificates of the jurisdiction, and a key rotation waits for dozens of
/// certificates, so the interval grows to an eighth of the elapsed time.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The longest interval between two checks of whether the approvers have signed a key certificate.
const MAX_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Asks the committees for keys, and waits until all members have signed.
///
/// # Errors
/// [`Failure`] when the policy or trust file cannot be used, or the cluster refuses or does not
/// answer.
pub(super) async fn run(caller: &Caller, options: &CertifyOptions) -> Result<(), Failure> {
    let jurisdiction = options.code;
    let from = first_day(options.from.as_deref())?;
    let operator = caller.operator();
    let trust = caller.profile.trust_of(jurisdiction)?;
    let certificates = operator
        .certificates(jurisdiction)
        .await
        .or_fail(format!("could not read the certificates of {jurisdiction}"))?;
    let previous = SealingKeys::new(&certificates, None).lifetime();
    let plan = plan_by(&trust, &caller.profile, from, options.days, previous)?;

    let keeps_numbers = lasting::are_needed(&caller.profile, jurisdiction);
    if options.dry_run {
        let mut fields = consequences(&plan);
        if keeps_numbers {
            let said = "get keys of their own for the same time if they have none; those stay while any of their numbers is stored";
            fields.push(("phone numbers", said.to_owned()));
        }
        caller.output.fields(&fields);
        return Ok(());
    }

    ensure_terms_stated(caller, jurisdiction).await?;
    let wait = Duration::from_secs(options.wait_seconds);
    let id = certify(&operator, &plan, wait, |line| terminal::note(&line)).await?;
    if keeps_numbers {
        let time = from.max(bailiwick_client::now())..plan.not_after;
        lasting::cover(&operator, &trust, time, wait, |line| terminal::note(&line)).await?;
    }

    caller.output.fields(&[
        ("jurisdiction", jurisdiction.to_string()),
        ("certificate", id.to_string()),
        ("periods", plan.periods.len().to_string()),
        ("valid from", plan.not_before.to_string()),
        ("valid until", plan.not_after.to_string()),
    ]);
    note_lost_keys(caller, jurisdiction).await;

    Ok(())
}

/// Says that the new keys do not help an approver whose disk lacks older ones.
async fn note_lost_keys(caller: &Caller, jurisdiction: Jurisdiction) {
    let trust = caller.profile.trust_file().ok();
    let health = assess_one(&caller.cluster, jurisdiction, trust.as_ref()).await;
    for member in health.iter().flat_map(|health| &health.members) {
        if member.state == MemberState::LacksKeys {
            terminal::note(&format!(
                "The new keys are only for records that are stored from now on. {} still cannot open \
                 older records from its disk, and `bailiwick status` says how to repair that.",
                member.name
            ));
        }
    }
}

/// Returns the display fields of a dry run: which approvers would be asked for which keys, and the
/// consequences.
fn consequences(plan: &CallForKeys) -> Vec<(&'static str, String)> {
    let committee = |plan: &CommitteePlan| {
        let members: Vec<&str> = plan
            .members
            .iter()
            .map(|member| member.name.as_str())
            .collect();

        let needed = plan.threshold.needed();
        let all = plan.threshold.members();
        let members = members.join(", ");
        format!("{members}: all {all} must sign; {needed} of them can open a record")
    };

    let ends = |end: Option<&(Timestamp, Timestamp, Timestamp)>| {
        end.map_or_else(String::new, |(_, _, erase_by)| erase_by.to_string())
    };
    let first = ends(plan.periods.first());
    let last = ends(plan.periods.last());

    vec![
        ("jurisdiction", plan.shard.jurisdiction.to_string()),
        ("workflow", committee(&plan.workflow)),
        ("legal review", committee(&plan.legal_review)),
        ("periods", plan.periods.len().to_string()),
        ("valid from", plan.not_before.to_string()),
        ("valid until", plan.not_after.to_string()),
        (
            "keys destroyed",
            format!("from {first} until {last}; after that nobody can read that period's records"),
        ),
        (
            "afterwards",
            format!(
                "records after {} are refused until there are keys for them",
                plan.not_after
            ),
        ),
        ("asked", "nobody; this was a dry run".to_owned()),
    ]
}

fn first_day(from: Option<&str>) -> Result<Timestamp, Failure> {
    let Some(date) = from else {
        let now = bailiwick_client::now().seconds();
        return Ok(Timestamp::from_seconds(now - now % DAY));
    };
    Timestamp::parse_rfc3339(&format!("{date}T00:00:00Z")).or_usage(
        format!("invalid date: {date}"),
        "write it like this: 2026-11-24",
    )
}

/// Builds a request for keys that cover `days` days. The policy in the profile's folder sets their
/// periods and lifetime. If it states no retention, the keys are daily, and get the lifetime of the
/// `previous` ones.
///
/// # Errors
/// [`Failure`] (usage) when the policy or trust file cannot be used, or there are too many days.
pub fn plan_by(
    trust: &JurisdictionTrust,
    profile: &Profile,
    from: Timestamp,
    days: u16,
    previous: Option<Duration>,
) -> Result<CallForKeys, Failure> {
    let jurisdiction = trust.jurisdiction;
    let key = command_key()?;
    let Some(retention) = retention(profile, jurisdiction)? else {
        let lifetime = previous.ok_or_else(|| {
            Failure::usage(
                format!("no keys were requested for {jurisdiction}"),
                "its policy has no [retention], and no earlier keys show how long to keep new ones",
                "state the retention in a new version of the policy",
            )
        })?;
        return plan(trust, from, days, lifetime, key);
    };

    let length = (retention.period().as_secs() / DAY) as usize;
    let count = usize::from(days).div_ceil(length);
    let count = if length > 1 {
        count.max(MIN_WEEKLY_PERIODS)
    } else {
        count
    };

    let periods = schedule::periods(&retention, from, count).or_usage(
        format!("cannot certify {days} days"),
        "give --days within that, and certify again later",
    )?;
    let mut call = plan(trust, from, 1, retention.maximum(), key)?;
    call.not_after = periods.last().map_or(from, |last| last.not_after);
    call.periods = periods
        .iter()
        .map(|period| (period.not_before, period.not_after, period.erase_by))
        .collect();

    Ok(call)
}

/// Returns the retention that the profile's copy of the policy sets, if any. A missing policy is an
/// error rather than a reason to use a default, because destroying keys too early makes their
/// records unreadable.
pub(crate) fn retention(
    profile: &Profile,
    jurisdiction: Jurisdiction,
) -> Result<Option<Retention>, Failure> {
    if profile.policies.is_none() {
        return Err(Failure::usage(
            format!("no keys were requested for {jurisdiction}"),
            "the policy says how long keys are kept, and the profile has no folder of policies",
            "add `policies` to the profile",
        ));
    }

    let terms = profile
        .policy(jurisdiction, None)?
        .statement()
        .terms
        .retention;

    terms
        .map(|terms| Retention::of_terms(&terms))
        .transpose()
        .or_usage(
            format!("cannot make keys for the policy of {jurisdiction}"),
            "correct its `retention`",
        )
}

/// Builds a request for keys for `days` daily key periods, addressed to the approvers in the
/// caller's own trust file. Each period's keys are destroyed `lifetime` after its end.
///
/// # Errors
/// [`Failure`] (usage) when there are too many or no days, or the trust file's roster is invalid.
pub fn plan(
    trust: &JurisdictionTrust,
    from: Timestamp,
    days: u16,
    lifetime: Duration,
    key: CommandKey,
) -> Result<CallForKeys, Failure> {
    if days == 0 || usize::from(days) > CERTIFICATE_PERIODS {
        return Err(Failure::usage(
            format!("cannot certify {days} days"),
            format!("one certificate has 1 to {CERTIFICATE_PERIODS} periods"),
            "give --days within that, and certify again later",
        ));
    }

    let day = |number: u64| Timestamp::from_seconds(from.seconds() + number * DAY);
    let periods = (0..u64::from(days))
        .map(|number| (day(number), day(number + 1), day(number + 1).plus(lifetime)));

    Ok(CallForKeys {
        key,
        shard: ShardId::home(trust.jurisdiction),
        workflow: committee(trust.roster.committee(Role::Workflow))?,
        legal_review: committee(trust.roster.committee(Role::LegalReview))?,
        not_before: from,
        not_after: day(u64::from(days)),
        periods: periods.collect(),
    })
}

fn committee(trusted: &TrustedCommittee) -> Result<CommitteePlan, Failure> {
    let members = u8::try_from(trusted.members.len()).unwrap_or(u8::MAX);
    let threshold = Threshold::new(trusted.needed, members)
        .or_usage("invalid committee in the trust file", "correct its roster")?;
    let member = |member: &bailiwick_envelope::certificate::TrustedMember| PlannedMember {
        slot: member.slot,
        organisation: member.organisation.clone(),
        name: member.name.clone(),
        identity: member.identity,
    };
    Ok(CommitteePlan {
        threshold,
        members: trusted.members.iter().map(member).collect(),
    })
}

/// Requests keys, and waits until their certificate is valid. Calls `tell` with a line of text
/// whenever there is progress.
///
/// # Errors
/// Returns a [`Failure`] of the kind `Unknown` on a timeout, because the request remains open and
/// approvers may still sign.
pub async fn certify(
    operator: &Operator,
    plan: &CallForKeys,
    wait: Duration,
    mut tell: impl FnMut(String),
) -> Result<CertificateId, Failure> {
    let jurisdiction = plan.shard.jurisdiction;
    let what = format!("no keys were requested for {jurisdiction}");
    let name = operator.call_for_keys(plan.clone()).await.or_fail(&what)?;
    watch(operator, plan, name, wait, &mut tell).await
}

/// Waits until all approvers have signed a requested key certificate.
///
/// # Errors
/// As [`certify`].
pub(crate) fn watch<'a>(
    operator: &'a Operator,
    plan: &'a CallForKeys,
    name: Digest,
    wait: Duration,
    tell: &'a mut dyn FnMut(String),
) -> LocalBoxFuture<'a, Result<CertificateId, Failure>> {
    Box::pin(async move {
        let jurisdiction = plan.shard.jurisdiction;
        let what = format!("could not read the certificates of {jurisdiction}");
        let begun = Instant::now();
        let mut told = String::new();
        loop {
            let read = if plan
                .periods
                .iter()
                .any(|period| period.2 == schedule::LASTING)
            {
                operator.lasting_certificates(jurisdiction)
            } else {
                operator.certificates(jurisdiction)
            };

            let certificates = read.await.or_fail(&what)?;
            let draft = certificates.drafts.iter().find(|draft| draft.draft == name);

            // Look for the finished key certificate only once the vaults no longer list it as an
            // unsigned draft. Before that, a match would be an earlier certificate with the same
            // periods.
            if draft.is_none()
                && let Some(id) = find_valid(&certificates, plan)
            {
                return Ok(id);
            }

            let line = draft.map_or_else(|| "waiting for the draft".to_owned(), progress);
            if line != told {
                tell(format!("{jurisdiction}: {line}"));
                told = line;
            }

            if begun.elapsed() >= wait {
                let refusals = refusals(operator, jurisdiction).await;
                if !refusals.is_empty() {
                    return Err(Failure::new(
                        FailureKind::Unknown,
                        format!("the certificate of {jurisdiction} is not valid yet"),
                        format!("{told}; {}", refusals.join("; ")),
                        "make the members' trust files and policies agree; `bailiwick status` shows which differ",
                    ));
                }

                return Err(Failure::new(
                    FailureKind::Unknown,
                    format!("the certificate of {jurisdiction} is not valid yet"),
                    format!("{told}; the missing members have not answered"),
                    "make sure that they run, or use their reserves with `bailiwick key rotate`; \
                     `bailiwick key show` shows when all have signed. If a committee has lost its \
                     quorum for good, see docs/operators/lost-quorum.md",
                ));
            }

            tokio::time::sleep((begun.elapsed() / 8).clamp(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL))
                .await;
        }
    })
}

/// Lists the approvers that report a refusal to sign, with one line for each reason.
async fn refusals(operator: &Operator, jurisdiction: Jurisdiction) -> Vec<String> {
    let services = operator.services().await.unwrap_or_default();
    let mut by_reason: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for member in &services.connected {
        if let Some(reason) = member
            .in_jurisdiction(jurisdiction)
            .and_then(|report| report.refused_keys.as_deref())
        {
            by_reason
                .entry(reason)
                .or_default()
                .push(member.name.as_str());
        }
    }

    by_reason
        .iter()
        .map(|(reason, names)| {
            format!(
                "refused by {}: {}",
                names.join(", "),
                output::printable(reason)
            )
        })
        .collect()
}

/// Finds the newest valid certificate with the start time and key periods of `plan`.
fn find_valid(certificates: &Certificates, plan: &CallForKeys) -> Option<CertificateId> {
    let periods = plan.certificate_periods();
    let fits =
        |body: &CertificateBody| body.periods == periods && body.not_before == plan.not_before;
    certificates
        .valid
        .iter()
        .rfind(|logged| fits(&logged.certificate.body))
        .map(|logged| logged.certificate.body.id())
}

/// Returns the approvers whose offer or signature an unfinished key certificate waits for.
pub(super) fn missing_members(draft: &CertificateDraft) -> Vec<(Role, &PlannedMember)> {
    let answered = if draft.body.is_some() {
        &draft.signed
    } else {
        &draft.offered
    };
    let committees = [
        (Role::Workflow, &draft.call.workflow),
        (Role::LegalReview, &draft.call.legal_review),
    ];
    committees
        .into_iter()
        .flat_map(|(role, plan)| plan.members.iter().map(move |member| (role, member)))
        .filter(|(role, member)| !answered.contains(&(*role, member.slot)))
        .collect()
}

/// Describes the progress of an unfinished key certificate: how many approvers have offered keys or
/// signed, and which are missing.
pub(crate) fn progress(draft: &CertificateDraft) -> String {
    let step = if draft.body.is_some() {
        "signed"
    } else {
        "offered"
    };

    let all = draft.call.workflow.members.len() + draft.call.legal_review.members.len();
    let missing: Vec<&str> = missing_members(draft)
        .into_iter()
        .map(|(_, member)| member.name.as_str())
        .collect();
    let count = format!("{} of {all} {step}", all - missing.len());
    if missing.is_empty() {
        count
    } else {
        format!("{count}, missing {}", missing.join(", "))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::path::Path;

    use super::*;

    #[test]
    fn a_week_of_daily_periods_from_the_sample_trust_file() {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config/trust.toml");
        let trust = std::fs::read_to_string(path).unwrap();
        let trust: bailiwick_client::TrustFile = toml::from_str(&trust).unwrap();
        let trust = &trust.jurisdictions[0];
        let from = first_day(Some("2026-11-24")).unwrap();
        let plan = plan(trust, from, 7, schedule::DAY * 30, CommandKey([1; 16])).unwrap();
        assert_eq!(plan.periods.len(), 7);
        let (begin, end, erase) = plan.periods[0];
        assert_eq!((begin, end.seconds() - begin.seconds()), (from, DAY));
        assert_eq!(erase.seconds() - end.seconds(), 30 * DAY);
        assert_eq!(plan.periods[6].1, plan.not_after);
        assert_eq!(plan.workflow.members.len(), 3);
        assert!(self::plan(trust, from, 41, schedule::DAY, CommandKey([1; 16])).is_err());
    }

    /// Builds an operator's profile with the sample trust file. `policies` is an optional extra
    /// line of TOML that names the policy folder.
    fn profile(policies: &str) -> Profile {
        let text = format!(
            "name = \"operator-1\"\ntrust_domain = \"bailiwick.example\"\nseeds = []\n\
             trust = \"trust.toml\"\n{policies}\n\
             [tls]\ncertificate = \"a\"\nkey = \"b\"\nauthorities = \"c\"\n"
        );
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config");
        Profile::parse(&text, &folder).unwrap()
    }

    fn french_plan(policies: &str, previous: Option<Duration>) -> Result<CallForKeys, Failure> {
        let profile = profile(policies);
        let trust = profile.trust_of("FR".parse().unwrap())?;
        plan_by(
            &trust,
            &profile,
            first_day(Some("2026-11-24"))?,
            28,
            previous,
        )
    }

    /// The French policy keeps IP addresses for a year and phone numbers for five. Numbers have
    /// keys of their own, so they do not prolong those of addresses.
    #[test]
    fn weekly_keys_stay_within_the_certificate_limit() {
        let plan = french_plan("policies = \"policies\"", None).unwrap();
        assert_eq!(plan.periods.len(), 13);
        let lives = (plan.periods[12].2.seconds() - plan.not_before.seconds()) / DAY;
        assert_eq!(lives, 13 * 7 + 365);
        assert!(lives.div_ceil(13 * 7) < bailiwick_types::limits::LIVE_CERTIFICATES as u64);
    }

    #[test]
    fn how_long_keys_are_kept_is_not_guessed() {
        let previous = Some(schedule::DAY * 60);
        let refused = french_plan("", previous).unwrap_err();
        assert!(refused.remedy.contains("`policies`"), "{refused}");

        let minimal = include_str!("../../../../../config/policies/minimal.toml");
        let mut policy: toml::Table = minimal.parse().unwrap();
        policy.remove("retention").unwrap();
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("FR.toml"), policy.to_string()).unwrap();
        let policies = format!("policies = '{}'", folder.path().display());

        let refused = french_plan(&policies, None).unwrap_err();
        assert!(refused.why.contains("no [retention]"), "{refused}");
        let (_, end, erase_by) = french_plan(&policies, previous).unwrap().periods[0];
        assert_eq!(erase_by.seconds() - end.seconds(), 60 * DAY);
    }
}
