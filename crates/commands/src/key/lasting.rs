//! Certifies the lasting key periods under which phone numbers are sealed if they stay while they
//! are in use (docs/explanation/cryptography.md section 16). `key certify` and `key rotate` do this after they
//! have certified the ordinary periods.

use std::ops::Range;
use std::time::Duration;

use bailiwick_api::session::{CallForKeys, CertificateDraft};
use bailiwick_casework::profile::Profile;
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::operator::Operator;
use bailiwick_envelope::certificate::Period;
use bailiwick_service::failure::{Failure, OrFail};
use bailiwick_types::{Jurisdiction, Timestamp};

use super::DAY;
use super::certify::{certify, plan, retention, watch};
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
    let jurisdiction = trust.jurisdiction;
    let mut from = time.start;
    let mut was_missing = false;
    loop {
        let certificates = operator
            .lasting_certificates(jurisdiction)
            .await
            .or_fail(format!(
                "could not read the keys for phone numbers of {jurisdiction}"
            ))?;
        from = SealingKeys::lasting(&certificates, Some(&trust.roster)).until(from, |_| true);
        if from >= time.end {
            return Ok(was_missing);
        }
        let period = Period::lasting(Timestamp::from_seconds(
            from.seconds() - from.seconds() % DAY,
        ));
        let call = CallForKeys {
            not_after: period.not_after,
            periods: vec![(period.not_before, period.not_after, period.erase_by)],
            ..plan(trust, period.not_before, 1, 1, command_key()?)?
        };
        tell(format!(
            "{jurisdiction}: certifying keys for phone numbers until {}",
            period.not_after
        ));
        // An earlier run may have requested the same keys, and the approvers may still sign.
        let same = |draft: &&CertificateDraft| {
            let key = draft.call.key;
            CallForKeys {
                key,
                ..call.clone()
            } == draft.call
        };
        match certificates.drafts.iter().find(same) {
            Some(draft) => watch(operator, &call, draft.draft, wait, &mut tell).await?,
            None => certify(operator, &call, wait, &mut tell).await?,
        };
        from = period.not_after;
        was_missing = true;
    }
}
