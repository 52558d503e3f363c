//! Finds the phone numbers in use that are about to be destroyed, although no policy asks for that.

use std::time::Duration;

use bailiwick_envelope::numbers::ExpiringNumbers;
use bailiwick_envelope::schedule::DAY;
use bailiwick_policy::retention::{CountsFrom, Retention};
use bailiwick_types::{Jurisdiction, PeerRole, Timestamp};
use futures::future::join_all;

use crate::caller::Caller;

/// How long before its loss a number is reported. That leaves time for a new policy and an import.
const NOTICE: Duration = Duration::from_secs(14 * DAY.as_secs());

/// Returns a line for each of these jurisdictions that is about to lose numbers in use. Only an
/// operator whose profile has the policies can tell.
pub(super) async fn problems(caller: &Caller, jurisdictions: &[Jurisdiction]) -> Vec<String> {
    if caller.cluster.tls().identity().role != PeerRole::Operator {
        return Vec::new();
    }
    let checks = jurisdictions.iter().map(|code| check(caller, *code));
    join_all(checks).await.into_iter().flatten().collect()
}

async fn check(caller: &Caller, jurisdiction: Jurisdiction) -> Option<String> {
    let retention = caller.profile.policy(jurisdiction, None).ok()?.retention();
    let operator = caller.operator();
    let expiring = operator.expiring_numbers(jurisdiction).await.ok()?;
    let loss = describe_loss(retention, &expiring, bailiwick_client::now())?;
    Some(format!(
        "{jurisdiction}: {loss}: see \"Phone numbers in use\" in docs/reviewers/policies.md"
    ))
}

fn describe_loss(
    retention: Option<Retention>,
    expiring: &[ExpiringNumbers],
    now: Timestamp,
) -> Option<String> {
    let first = expiring.iter().map(|batch| batch.lost_at).min()?;
    let cause = match retention.map(|kept| (kept.phone_counts_from, kept.phone.max_days)) {
        Some((Some(CountsFrom::Confirmation), _)) => return None,
        // These numbers are deleted by their own age, which can be long before their keys are.
        Some((None, days)) => {
            return Some(format!(
                "phone numbers in use are deleted {days} days after their confirmation, because \
                 the policy has no `phone_counts_from`"
            ));
        }
        Some((Some(CountsFrom::End), _)) => "unless they are imported again",
        None => "because the policy has no [retention]",
    };
    (first <= now.plus(NOTICE))
        .then(|| format!("phone numbers in use are lost with their keys from {first} on, {cause}"))
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::retention::RetentionPeriod;

    use super::*;

    #[test]
    fn a_loss_is_a_problem_if_it_is_near_and_the_policy_has_not_chosen_it() {
        let now = Timestamp(0).plus(DAY * 20_000);
        let period = RetentionPeriod {
            min_days: 0,
            max_days: 180,
        };
        let stated = |phone_counts_from| {
            Some(Retention {
                ip: period,
                phone: period,
                phone_counts_from,
            })
        };

        for (retention, days_left, cause) in [
            (None, 14, Some("no [retention]")),
            (None, 15, None),
            (stated(None), 100, Some("no `phone_counts_from`")),
            (stated(Some(CountsFrom::Confirmation)), 1, None),
            (stated(Some(CountsFrom::End)), 14, Some("imported again")),
            (stated(Some(CountsFrom::End)), 15, None),
        ] {
            assert_eq!(describe_loss(retention, &[], now), None);
            let expiring =
                [200, days_left].map(|days| ExpiringNumbers::new(now.plus(DAY * days), 1, false));
            let said = describe_loss(retention, &expiring, now);
            assert_eq!(said.is_some(), cause.is_some(), "{said:?}");
            assert!(
                said.zip(cause)
                    .is_none_or(|(said, cause)| said.ends_with(cause))
            );
        }
    }
}
