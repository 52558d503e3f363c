//! Builds the line of `bailiwick policy status` that says whether phone numbers really stay stored
//! while they are in use. A number does not stay if it was stored before the policy had that rule,
//! or if there are no keys for lasting periods.

use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::numbers::ExpiringNumbers;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;

use crate::caller::Caller;
use crate::key::sealing_keys::SealingKeys;

/// Describes what happens to the numbers of a jurisdiction whose policy keeps them while in use.
pub(super) async fn status(caller: &Caller, jurisdiction: Jurisdiction) -> Result<String, Failure> {
    let what = format!("could not read the phone numbers of {jurisdiction}");
    let operator = caller.operator();
    let certificates = operator
        .lasting_certificates(jurisdiction)
        .await
        .or_fail(&what)?;

    let expiring = operator
        .expiring_numbers(jurisdiction)
        .await
        .or_fail(&what)?;
    let roster = caller
        .profile
        .trust_of(jurisdiction)
        .ok()
        .map(|trust| trust.roster);
    let has_keys = SealingKeys::lasting(&certificates, roster.as_ref())
        .at(bailiwick_client::now())
        .is_some();
    Ok(describe(has_keys, &expiring))
}

fn describe(has_keys: bool, expiring: &[ExpiringNumbers]) -> String {
    let new = if has_keys {
        "new numbers stay while they are in use"
    } else {
        "NONE CAN BE STORED until `bailiwick key rotate` has made keys for them"
    };

    let times = || expiring.iter().map(|batch| batch.lost_at);
    let Some((first, last)) = times().min().zip(times().max()) else {
        return format!("{new}; no stored number will be lost with its keys");
    };

    let count: u64 = expiring.iter().map(|batch| batch.count).sum();
    let about = if expiring.iter().any(|batch| batch.is_estimate) {
        "about "
    } else {
        ""
    };

    let when = if first == last {
        format!("on {first}")
    } else {
        format!("between {first} and {last}")
    };

    format!(
        "{new}; numbers in use that were stored earlier and WILL BE LOST with their keys {when}: {about}{count}. \
         Importing them again, each with its latest confirmation, saves them"
    )
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn the_status_says_how_many_numbers_are_lost_and_when() {
        let lost = |day: u64, count, is_estimate| {
            ExpiringNumbers::new(Timestamp::from_seconds(day * 86_400), count, is_estimate)
        };
        let said = describe(true, &[lost(9, 40, true), lost(2, 2, false)]);
        let expected = "between 1970-01-03T00:00:00Z and 1970-01-10T00:00:00Z: about 42. Importing";
        assert!(said.contains(expected), "{said}");
        assert!(describe(false, &[]).starts_with("NONE CAN BE STORED"));
    }
}
