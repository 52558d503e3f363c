//! `bailiwick key list|rotate`: shows until when each jurisdiction has keys, and requests new key
//! certificates before the keys run out.
//!
//! A timer should run `rotate` every day. It requests keys only if the current ones end within the
//! given number of days, if their lifetime differs from the policy's retention, or if their
//! certificate lacks a reviewer who is in the trust file. It also renews the keys for phone
//! numbers, if those have their own. `reserves` lets it do without absent approvers.

use std::time::Duration;

use bailiwick_api::session::Certificates;
use bailiwick_casework::profile::trusted;
use bailiwick_client::TrustFile;
use bailiwick_client::operator::Operator;
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_daemon::reporting::REPORT_PERIOD;
use bailiwick_daemon::terminal;
use bailiwick_envelope::certificate::Period;
use bailiwick_envelope::schedule::Retention;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Timestamp};
use clap::Args;
use futures::StreamExt as _;
use serde::Serialize;

use super::certify::{plan_by, progress, retention};
use super::policy_terms::ensure_terms_stated;
use super::reserves::{Renewal, find_draft};
use super::sealing_keys::{RetentionMismatch, SealingKeys};
use super::{DAY, lasting};
use crate::caller::Caller;

/// The maximum number of jurisdictions whose keys are rotated concurrently.
const MAX_CONCURRENT_ROTATIONS: usize = 32;

/// `bailiwick key rotate`.
#[derive(Clone, Debug, Args)]
pub struct RotateOptions {
    /// The jurisdictions; defaults to all in the trust file.
    pub codes: Vec<Jurisdiction>,
    /// Renew keys that end within this many days.
    #[arg(long, default_value_t = 14)]
    pub ahead_days: u16,
    /// The minimum number of days that new certificates cover.
    #[arg(long, default_value_t = 28)]
    pub days: u16,
    /// How many seconds to wait for the approvers. They can still sign after that.
    #[arg(long, default_value_t = 60)]
    pub wait_seconds: u64,
    /// Show what would be requested, and request nothing.
    #[arg(long)]
    pub dry_run: bool,
}

/// How far into the future a jurisdiction has keys, and whether their lifetime matches the policy.
struct Coverage {
    /// The first time, from now on, for which there are no keys.
    keys_until: Timestamp,
    /// The first time for which there are no keys whose lifetime matches the policy's retention.
    fitting_until: Timestamp,
    /// How the lifetime of the keys in use at `fitting_until` differs from the policy's retention,
    /// if there are keys at that time.
    mismatch: Option<RetentionMismatch>,
}

impl Coverage {
    /// Computes for how long after `now` a jurisdiction has keys, and keys whose lifetime matches
    /// the retention. If the policy sets no retention, all keys count as matching.
    fn compute(keys: &SealingKeys<'_>, retention: Option<&Retention>, now: Timestamp) -> Self {
        let mismatch = |period: &Period| RetentionMismatch::find(period, retention?);
        let fitting_until = keys.until(now, |period| mismatch(period).is_none());
        Self {
            keys_until: keys.until(now, |_| true),
            fitting_until,
            mismatch: keys
                .at(fitting_until)
                .and_then(|(period, _)| mismatch(period)),
        }
    }
}

#[derive(Serialize)]
struct Row {
    jurisdiction: String,
    keys_until: String,
    days_left: u64,
    /// How the keys differ from the policy's retention, if they do.
    #[serde(rename = "misfit")]
    mismatch: Option<String>,
    /// The draft certificates, each with the approvers that have yet to sign.
    unsigned: Vec<String>,
}

/// Shows how long the keys of each jurisdiction in the trust file last.
///
/// # Errors
/// [`Failure`] when the cluster does not answer.
pub async fn list(caller: &Caller) -> Result<(), Failure> {
    let operator = caller.operator();
    let now = bailiwick_client::now();
    let mut rows = Vec::new();
    for trust in &caller.profile.trust_file()?.jurisdictions {
        let jurisdiction = trust.jurisdiction;
        let certificates = read(&operator, jurisdiction).await?;
        let keys = SealingKeys::new(&certificates, Some(&trust.roster));

        // If the profile has no policies, the comparison with the retention is skipped.
        let coverage = Coverage::compute(
            &keys,
            retention(&caller.profile, jurisdiction)
                .ok()
                .flatten()
                .as_ref(),
            now,
        );
        let mut until = coverage.keys_until;

        let mut mismatch = coverage.mismatch.map(|mismatch| mismatch.to_string());
        if lasting::are_needed(&caller.profile, jurisdiction) {
            let numbers =
                SealingKeys::lasting(&certificates, Some(&trust.roster)).until(now, |_| true);
            if numbers == now {
                mismatch = Some("there are no keys for phone numbers".to_owned());
            } else {
                until = until.min(numbers);
            }
        }

        rows.push(Row {
            jurisdiction: jurisdiction.to_string(),
            keys_until: if until > now {
                until.to_string()
            } else {
                "no keys".to_owned()
            },
            days_left: until.since(now).as_secs() / DAY,
            mismatch,
            unsigned: certificates.drafts.iter().map(progress).collect(),
        });
    }

    caller.output.list(
        &rows,
        &[
            ("jurisdiction", |row| row.jurisdiction.clone()),
            ("keys until", |row| row.keys_until.clone()),
            ("days left", |row| row.days_left.to_string()),
            ("policy", |row| row.mismatch.clone().unwrap_or_default()),
            ("unsigned", |row| row.unsigned.join("; ")),
        ],
    );

    Ok(())
}

/// Returns the jurisdictions in `named`, or all jurisdictions in the trust file if it is empty.
fn selected_jurisdictions(trust: &TrustFile, named: &[Jurisdiction]) -> Vec<Jurisdiction> {
    if !named.is_empty() {
        return named.to_vec();
    }
    trust
        .jurisdictions
        .iter()
        .map(|section| section.jurisdiction)
        .collect()
}

async fn read(operator: &Operator, jurisdiction: Jurisdiction) -> Result<Certificates, Failure> {
    operator
        .all_certificates(jurisdiction)
        .await
        .or_fail(format!("could not read the certificates of {jurisdiction}"))
}

/// The outcome of rotating one jurisdiction's keys.
#[derive(Serialize)]
struct RotationOutcome {
    jurisdiction: String,
    keys_until: String,
    outcome: String,
    #[serde(skip)]
    failed: bool,
}

/// Requests new key certificates for the jurisdictions whose keys end soon or do not match the
/// policy.
///
/// # Errors
/// [`Failure`] when any jurisdiction that needs a new certificate did not get one. The others are
/// still rotated. Nothing is requested if the profile has no trust file.
pub async fn rotate(caller: &Caller, options: &RotateOptions) -> Result<(), Failure> {
    // Read the trust file only once, because its size grows with the number of jurisdictions.
    let trust = caller.profile.trust_file()?;
    let mut rows: Vec<RotationOutcome> =
        futures::stream::iter(selected_jurisdictions(&trust, &options.codes))
            .map(|jurisdiction| rotate_one(caller, &trust, jurisdiction, options))
            .buffer_unordered(MAX_CONCURRENT_ROTATIONS)
            .collect()
            .await;
    rows.sort_by(|a, b| a.jurisdiction.cmp(&b.jurisdiction));

    caller.output.list(
        &rows,
        &[
            ("jurisdiction", |row| row.jurisdiction.clone()),
            ("keys until", |row| row.keys_until.clone()),
            ("", |row| row.outcome.clone()),
        ],
    );

    let failed: Vec<&str> = rows
        .iter()
        .filter(|row| row.failed)
        .map(|row| row.jurisdiction.as_str())
        .collect();
    if failed.is_empty() {
        return Ok(());
    }

    Err(Failure::new(
        FailureKind::Unknown,
        format!("{} jurisdictions have no new keys yet", failed.len()),
        format!("not all members of {} have signed", failed.join(", ")),
        "`bailiwick status` shows whether these members are down or refuse; the next run continues \
         with the same requests",
    ))
}

/// Renews a jurisdiction's ordinary keys, and then its keys for phone numbers.
async fn rotate_one(
    caller: &Caller,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    options: &RotateOptions,
) -> RotationOutcome {
    let mut row = rotate_ordinary(caller, trust, jurisdiction, options).await;
    if !row.failed && lasting::are_needed(&caller.profile, jurisdiction) {
        match rotate_lasting(caller, trust, jurisdiction, options).await {
            Ok(None) => {}
            Ok(Some(_)) if options.dry_run => row.outcome += "; would get keys for phone numbers",
            Ok(Some(outcome)) => row.outcome = outcome,
            Err(failure) => {
                row.outcome = format!("no keys for phone numbers: {}", failure.why);
                row.failed = true;
            }
        }
    }
    row
}

/// Renews the keys for phone numbers if they end soon, and then returns the outcome.
async fn rotate_lasting(
    caller: &Caller,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    options: &RotateOptions,
) -> Result<Option<String>, Failure> {
    let trust = trusted(trust, jurisdiction)?;
    let operator = caller.operator();
    let now = bailiwick_client::now();
    let enough = now.plus(Duration::from_secs(DAY) * u32::from(options.ahead_days));
    if options.dry_run {
        let certificates = read(&operator, jurisdiction).await?;
        let keys = SealingKeys::lasting(&certificates, Some(&trust.roster));
        return Ok((keys.until(now, |_| true) < enough).then(String::new));
    }

    let wait = Duration::from_secs(options.wait_seconds);
    let mut renewal = Renewal::new(&operator, trust, wait);
    let mut from = now;
    while let Some((call, _)) = lasting::next_call(&operator, trust, from..enough).await? {
        terminal::note(&lasting::announcement(&call));
        from = Box::pin(renewal.obtain(&call, call.not_before..enough)).await?;
    }

    Ok((from > now).then(|| renewal.outcome()))
}

async fn rotate_ordinary(
    caller: &Caller,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    options: &RotateOptions,
) -> RotationOutcome {
    let row = |until: Option<Timestamp>, outcome: String, failed: bool| RotationOutcome {
        jurisdiction: jurisdiction.to_string(),
        keys_until: until.map_or_else(String::new, |until| until.to_string()),
        outcome,
        failed,
    };

    let operator = &caller.operator();
    let now = bailiwick_client::now();
    let trust = match trusted(trust, jurisdiction) {
        Ok(trust) => trust,
        Err(failure) => return row(None, failure.what, true),
    };

    let certificates = match read(operator, jurisdiction).await {
        Ok(certificates) => certificates,
        Err(failure) => return row(None, failure.what, true),
    };

    let keys = SealingKeys::new(&certificates, Some(&trust.roster));

    // An unreadable policy is reported later, and only if new keys are needed.
    let retention = retention(&caller.profile, jurisdiction);
    let stated = retention.as_ref().ok().and_then(Option::as_ref);
    let Coverage {
        keys_until,
        fitting_until,
        mismatch,
    } = Coverage::compute(&keys, stated, now);
    let lacks_reviewer = keys
        .lacks_reviewer_from(now, &trust.roster)
        .filter(|from| *from < fitting_until);
    let until = lacks_reviewer.unwrap_or(fitting_until);

    let wait = Duration::from_secs(options.wait_seconds);
    let enough = now.plus(Duration::from_secs(DAY) * u32::from(options.ahead_days));
    if until >= enough {
        return row(Some(until), "enough".to_owned(), false);
    }

    // The new keys start at the beginning of the first day that is not fully covered.
    let from = Timestamp::from_seconds(until.seconds() - until.seconds() % DAY);

    // If the policy sets no retention, new keys get the lifetime of the previous ones, regardless
    // of which approvers signed those.
    let previous = SealingKeys::new(&certificates, None).lifetime();
    let call = match plan_by(trust, &caller.profile, from, options.days, previous) {
        Ok(call) => call,
        Err(failure) => return row(Some(keys_until), failure.why, true),
    };

    if let Err(failure) = ensure_terms_stated(caller, jurisdiction).await {
        let said = format!("{}: {}", failure.why, failure.remedy);
        return row(Some(keys_until), said, true);
    }

    let tell = |line: String| terminal::note(&line);
    if lacks_reviewer.is_some() {
        tell(format!(
            "{jurisdiction}: the keys from {until} on were certified without a reviewer of the trust file; they are being replaced"
        ));
    } else if let Some(mismatch) = mismatch.filter(|_| until < keys_until) {
        tell(format!(
            "{jurisdiction}: from {until} on {mismatch}; they are being replaced"
        ));
    }

    if options.dry_run {
        let said = find_draft(&certificates, &call).map_or_else(
            || format!("would get keys until {}", call.not_after),
            progress,
        );
        return row(Some(keys_until), said, false);
    }

    let mut renewal = Renewal::new(operator, trust, wait);
    let certified = Box::pin(renewal.obtain(&call, until..enough)).await;
    if certified.is_ok() && lacks_reviewer == Some(now) {
        // Wait for the edges to switch to the new key certificate. An edge learns of it when it
        // next reports its status to the vaults, and has fetched it by the end of the following
        // report.
        tokio::time::sleep(3 * REPORT_PERIOD).await;
    }

    match certified {
        Ok(until) => row(Some(until), renewal.outcome(), false),
        Err(failure) => row(Some(keys_until), failure.why, true),
    }
}
