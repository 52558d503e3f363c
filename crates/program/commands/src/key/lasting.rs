//! Certifies the lasting key periods under which phone numbers are sealed if they stay while they
//! are in use (docs/explanation/cryptography.md section 16). `key certify` and `key rotate` do this
//! after they have certified the ordinary periods.

use std::ops::Range;
use std::time::Duration;

use bailiwick_api::session::{CallForKeys, Certificates};
use bailiwick_casework::profile::Profile;
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::operator::Operator;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::certificate::Period;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Timestamp};

use super::DAY;
use super::certify::{certify, plan, retention, watch};
use super::reserves::find_draft;
use super::sealing_keys::SealingKeys;
use crate::setup::command_key;

/// Returns whether the profile has a policy for a jurisdiction that keeps numbers in use.
pub fn are_needed(profile: &Profile, jurisdiction: Jurisdiction) -> bool {
    retention(profile, jurisdiction)
        .is_ok_and(|kept| kept.is_some_and(|kept| kept.has_lasting_periods()))
}

/// Certifies lasting periods until they cover `time`, and returns whether any was missing.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer, or not all members sign within `wait`.
pub async fn cover(
    operator: &Operator,
    trust: &JurisdictionTrust,
    time: Range<Timestamp>,
    wait: Duration,
    mut tell: impl FnMut(String),
) -> Result<bool, Failure> {
    let mut from = time.start;
    let mut was_missing = false;
    while let Some((call, certificates)) = next_call(operator, trust, from..time.end).await? {
        tell(announcement(&call));
        // An earlier run may have requested the same keys, and the approvers may still sign.
        match find_draft(&certificates, &call) {
            Some(draft) => watch(operator, &call, draft.draft, wait, &mut tell).await?,
            None => certify(operator, &call, wait, &mut tell).await?,
        };
        from = call.not_after;
        was_missing = true;
    }
    Ok(was_missing)
}

/// Returns the request for the first lasting period that `time` lacks, with the certificates that
/// exist.
pub(super) async fn next_call(
    operator: &Operator,
    trust: &JurisdictionTrust,
    time: Range<Timestamp>,
) -> Result<Option<(CallForKeys, Certificates)>, Failure> {
    let jurisdiction = trust.jurisdiction;
    let certificates = operator
        .lasting_certificates(jurisdiction)
        .await
        .or_fail(format!(
            "could not read the keys for phone numbers of {jurisdiction}"
        ))?;
    let from = SealingKeys::lasting(&certificates, Some(&trust.roster)).until(time.start, |_| true);
    if from >= time.end {
        return Ok(None);
    }

    let period = Period::lasting(Timestamp::from_seconds(
        from.seconds() - from.seconds() % DAY,
    ));
    let call = CallForKeys {
        not_after: period.not_after,
        periods: vec![(period.not_before, period.not_after, period.erase_by)],
        ..plan(trust, period.not_before, 1, Duration::ZERO, command_key()?)?
    };
    Ok(Some((call, certificates)))
}

/// Returns the line that announces a request for a lasting period.
pub(super) fn announcement(call: &CallForKeys) -> String {
    format!(
        "{}: certifying keys for phone numbers until {}",
        call.shard.jurisdiction, call.not_after
    )
}
