//! Sends a country's endings also to the jurisdictions that kept its records earlier. Records never
//! move, and the edge cannot know which of them has an account's number.

use std::collections::BTreeSet;
use std::sync::Arc;

use bailiwick_api::edge::{CustodyBasis, FieldError, FieldErrorCode, RecordResult, RecordStatus};
use bailiwick_client::normalise::{NormalisedEnding, Rules, Unserved};
use bailiwick_types::{Jurisdiction, Minute, Name, Timestamp};

use super::Edge;
use super::config::EarlierCustody;
use super::endings::OverBudget;
use super::silence::Patience;

impl Edge {
    /// Stores endings in their own and their earlier custodies, and returns one result for each. If
    /// they stem from new numbers, `successors` has the custody of each, which needs no ending.
    pub(super) async fn store_wherever_kept(
        self: &Arc<Self>,
        backend: Option<&Name>,
        mut endings: Vec<Result<NormalisedEnding, FieldError>>,
        successors: &[Option<Jurisdiction>],
        over_budget: OverBudget,
        patience: Patience<'_>,
    ) -> Vec<RecordResult> {
        let count = endings.len();
        let (places, copies): (Vec<usize>, Vec<_>) =
            copies(&self.config.earlier_custody, &endings, successors)
                .into_iter()
                .unzip();
        endings.extend(copies.into_iter().map(Ok));
        let check =
            |ending: NormalisedEnding| self.check_not_awaited(ending.custody).map(|()| ending);
        let endings = endings.into_iter().map(|ending| check(ending?)).collect();
        let mut results = self
            .store_endings(backend, endings, over_budget, patience)
            .await;
        for (place, of_copy) in places.into_iter().zip(results.split_off(count)) {
            combine(&mut results[place], of_copy);
        }
        results
    }
}

/// Validates an ending that `rules` have refused with this `error` once more. A country whose
/// records are now refused may still have numbers in an earlier custody. Returns the ending with
/// its [`NormalisedEnding::kept_until`].
pub(super) fn accept_if_kept(
    error: FieldError,
    all_earlier: &[EarlierCustody],
    rules: &Rules,
    validate: impl Fn(&Rules) -> Option<NormalisedEnding>,
) -> Result<(NormalisedEnding, Option<Minute>), FieldError> {
    if error.code != FieldErrorCode::Unserved {
        return Err(error);
    }
    let validate_in = |earlier: &EarlierCustody| {
        let rules = Rules {
            unserved: Unserved::Unknown,
            unknown: Some(earlier.kept_in),
            ..rules.clone()
        };
        let ending = validate(&rules).filter(|ending| applies(earlier, ending))?;
        let until = kept_until(all_earlier, &ending, earlier.kept_in);
        Some((ending, until))
    };
    all_earlier.iter().find_map(validate_in).ok_or(error)
}

/// Returns the minute from which `keeper` no longer got the records of an ending's country, if that
/// is known.
fn kept_until(
    all_earlier: &[EarlierCustody],
    ending: &NormalisedEnding,
    keeper: Jurisdiction,
) -> Option<Minute> {
    let until = all_earlier
        .iter()
        .filter(|earlier| earlier.kept_in == keeper && applies(earlier, ending))
        .try_fold(0, |latest, earlier| Some(earlier.until?.max(latest)))?;
    Some(Timestamp::from_seconds(until.saturating_add(59)).minute())
}

fn applies(earlier: &EarlierCustody, ending: &NormalisedEnding) -> bool {
    match earlier.country {
        Some(country) => ending.country == Some(country),
        None => ending.basis == CustodyBasis::Unserved,
    }
}

/// Returns the endings for earlier custodies, each with the index of its original.
fn copies(
    all_earlier: &[EarlierCustody],
    endings: &[Result<NormalisedEnding, FieldError>],
    successors: &[Option<Jurisdiction>],
) -> Vec<(usize, NormalisedEnding)> {
    let mut copies = Vec::new();
    for (place, ending) in endings.iter().enumerate() {
        let Ok(ending) = ending else { continue };
        let successor = successors.get(place).copied().flatten();
        let keepers: BTreeSet<Jurisdiction> = all_earlier
            .iter()
            .filter(|earlier| applies(earlier, ending))
            .map(|earlier| earlier.kept_in)
            .filter(|keeper| *keeper != ending.custody && Some(*keeper) != successor)
            .collect();

        for keeper in keepers {
            let mut copy = ending.clone();
            copy.custody = keeper;

            // A new number replaces every earlier one, whatever its country was.
            copy.kept_until =
                kept_until(all_earlier, ending, keeper).filter(|_| successors.is_empty());
            copies.push((place, copy));
        }
    }

    copies
}

/// Adds a copy's result to that of its ending, which is acknowledged only if both are stored.
pub(super) fn combine(own: &mut RecordResult, of_copy: RecordResult) {
    let is_done = |result: &RecordResult| {
        matches!(
            result.status,
            RecordStatus::Stored | RecordStatus::Duplicate
        ) || result
            .error
            .iter()
            .any(|error| error.code.as_str() == FieldErrorCode::NO_NUMBER)
    };
    if !is_done(&of_copy) && (is_done(own) || of_copy.status == RecordStatus::Unknown) {
        (own.status, own.error) = (of_copy.status, of_copy.error);
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_client::normalise::{Rules, Unserved, normalise_ending, parse_ending};

    use super::*;

    #[test]
    fn only_the_countries_that_were_kept_elsewhere_send_their_endings_there() -> anyhow::Result<()>
    {
        let rules = Rules {
            served: BTreeSet::from(["FR".parse()?, "BE".parse()?, "DE".parse()?, "US".parse()?]),
            unknown: Some("DE".parse()?),
            unserved: Unserved::Unknown,
            territories: [("PR".parse()?, "US".parse()?)].into(),
            ..Rules::default()
        };

        let kept_in = "FR".parse()?;
        let all_earlier =
            [Some("BE".parse()?), Some("PR".parse()?), None].map(|country| EarlierCustody {
                country,
                kept_in,
                until: Some(601),
            });

        for (fields, successor, is_copied) in [
            (r#""residence":"BE""#, None, true),
            (r#""number":"+32470123456""#, None, true),
            (r#""residence":"PR""#, None, true),
            (r#""residence":"ES""#, None, true),
            (r#""residence":"BE""#, Some("US".parse()?), true),
            (r#""residence":"BE""#, Some(kept_in), false),
            (r#""residence":"US""#, None, false),
            (r#""residence":"DE","number":"+32470123456""#, None, false),
            (r#""residence":"FR""#, None, false),
        ] {
            let text = format!(r#"{{"account":"a",{fields},"ended_at":1795503600}}"#);
            let now = Timestamp::from_seconds(1_800_000_000);
            let ending = normalise_ending(parse_ending(text.as_bytes())?, &rules, now)?;
            let expected = (1, kept_in, ending.at, ending.digits.clone());

            for (successors, until) in [(&[][..], Some(Minute(11))), (&[None][..], None)] {
                let found = copies(&all_earlier, &[Ok(ending.clone())], successors);
                assert!(
                    found.iter().all(|(_, copy)| copy.kept_until == until),
                    "{text}"
                );
            }

            let invalid = FieldError::new("account", FieldErrorCode::Syntax, "invalid");
            let found: Vec<_> = copies(
                &all_earlier,
                &[Err(invalid), Ok(ending)],
                &[None, successor],
            )
            .into_iter()
            .map(|(place, copy)| (place, copy.custody, copy.at, copy.digits))
            .collect();
            assert!(
                found == Vec::from_iter(is_copied.then_some(expected)),
                "{text}"
            );
        }

        Ok(())
    }

    #[test]
    fn a_refused_country_can_still_end_the_numbers_that_were_kept() -> anyhow::Result<()> {
        let kept_in = "FR".parse()?;
        let rules = Rules {
            served: BTreeSet::from([kept_in, "DE".parse()?]),
            unknown: Some("DE".parse()?),
            ..Rules::default()
        };

        let input = parse_ending(br#"{"account":"a","residence":"ES","ended_at":1795503600}"#)?;
        let now = Timestamp::from_seconds(1_800_000_000);
        let validate = |rules: &Rules| normalise_ending(input.clone(), rules, now);
        let Err(error) = validate(&rules) else {
            anyhow::bail!("the country is not refused");
        };

        for (country, expected) in [
            (None, Some(kept_in)),
            (Some("ES".parse()?), Some(kept_in)),
            (Some("RE".parse()?), None),
        ] {
            let earlier = [EarlierCustody {
                country,
                kept_in,
                until: Some(601),
            }];
            let kept = accept_if_kept(error.clone(), &earlier, &rules, |rules| {
                validate(rules).ok()
            });
            let found = kept.ok().map(|(ending, until)| (ending.custody, until));
            assert_eq!(found, expected.map(|keeper| (keeper, Some(Minute(11)))));
        }

        Ok(())
    }

    #[test]
    fn an_ending_is_acknowledged_only_once_its_copy_is_stored() {
        use RecordStatus::{Duplicate, Refused, Stored, Unknown};

        let result = |status| RecordResult {
            id: None,
            status,
            custody: None,
            basis: None,
            territory: None,
            error: None,
        };

        for (own, of_copy, expected) in [
            (Stored, Duplicate, Stored),
            (Duplicate, Stored, Duplicate),
            (Stored, Unknown, Unknown),
            (Duplicate, Refused, Refused),
            (Unknown, Refused, Unknown),
            (Refused, Unknown, Unknown),
            (Unknown, Stored, Unknown),
        ] {
            let mut combined = result(own);
            combine(&mut combined, result(of_copy));
            assert_eq!(combined.status, expected, "{own:?} and {of_copy:?}");
        }
    }
}
