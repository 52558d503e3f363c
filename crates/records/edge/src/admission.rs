//! Decides which of a call's records the edge accepts, and gives each its id.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bailiwick_api::edge::{CheckedRecord, FieldError, FieldErrorCode};
use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_client::normalise::{
    NormalisedEnding, NormalisedRecord, Rules, Unserved, former_ending_anywhere,
};
use bailiwick_client::retention::{check_retention, may_be_due, replaced_numbers};
use bailiwick_client::sealing::random_record_id;
use bailiwick_daemon::clock;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_types::{Category, Jurisdiction, Name, Timestamp};

use super::Edge;
use super::config::EarlierCustody;
use super::earlier_custody::accept_if_kept;
use super::silence::Patience;
use super::time_checks::{Dated, defer_future};

/// A record whose values are valid.
pub(super) struct ValidRecord {
    /// The record. Unless it has its own id, it has a random one.
    pub(super) record: NormalisedRecord,
    /// Whether the backend gave its id. A placeholder such as `NULL` does not count.
    pub(super) has_own_id: bool,
    /// Whether it is a row of `POST /v1/numbers`, whose id is derived from its account and its
    /// time.
    pub(super) is_row: bool,
    /// The ending in the account's former jurisdiction. Few records have one.
    former_ending: Option<Box<NormalisedEnding>>,
}

impl ValidRecord {
    /// Returns whether it gets a random id, so that a retry would store it again.
    pub(super) fn lacks_id(&self) -> bool {
        !self.has_own_id && !self.is_row
    }

    fn dated(&self, terms: &BTreeMap<Jurisdiction, RetentionTerms>) -> Dated {
        let custody = self.record.custody;
        let plaintext = &self.record.plaintext;
        let category = plaintext.category();
        let at = plaintext.observed_at();
        Dated {
            custody,
            field: match category {
                Category::Phone => "phone.confirmed_at",
                Category::Ip => "ip.seen_at",
            },
            at,
            due_at: terms
                .get(&custody)
                .map(|terms| terms.due_at(category, at.minute())),
        }
    }
}

/// A valid record, or the reason that it is refused.
pub(super) type Admission = Result<ValidRecord, FieldError>;

/// Converts a record's validation result to its entry in the reply to a dry run. A random id is left
/// out, because the stored record would get another.
pub(super) fn dry_run_result(admission: Admission) -> CheckedRecord {
    let (record, has_own_id, error) = match admission {
        Ok(valid) => (Some(valid.record), valid.has_own_id, None),
        Err(error) => (None, false, Some(error)),
    };
    CheckedRecord {
        custody: record.as_ref().map(|record| record.custody),
        basis: record.as_ref().map(|record| record.basis),
        territory: record.as_ref().and_then(|record| record.territory),
        record: record.map(|record| {
            let mut input = record.to_input();
            input.id = input.id.filter(|_| has_own_id);
            input
        }),
        error,
    }
}

/// A call's records after all checks.
pub(super) struct Admissions {
    /// One entry for each input.
    pub(super) records: Vec<Admission>,
    /// The phone numbers that are refused because they are past their retention.
    pub(super) too_old: Vec<ValidRecord>,
    /// The endings in the accounts' former jurisdictions, each with its number's index in the call.
    /// A number that is too old still ends its predecessor.
    pub(super) former_endings: Vec<(usize, NormalisedEnding)>,
}

impl Admissions {
    /// Refuses the records that are past their retention under their jurisdiction's `terms`.
    pub(super) fn new(
        mut records: Vec<Admission>,
        terms: &BTreeMap<Jurisdiction, RetentionTerms>,
        now: Timestamp,
    ) -> Self {
        let take_ending = |(index, admission): (usize, &mut Admission)| {
            Some((index, *admission.as_mut().ok()?.former_ending.take()?))
        };
        let former_endings = records
            .iter_mut()
            .enumerate()
            .filter_map(take_ending)
            .collect();
        let mut admitted = Self {
            records,
            too_old: Vec::new(),
            former_endings,
        };

        for index in 0..admitted.records.len() {
            if let Ok(ValidRecord { record, .. }) = &admitted.records[index]
                && let Some(terms) = terms.get(&record.custody)
                && let Err(error) = check_retention(&record.plaintext, (record.custody, terms), now)
            {
                admitted.refuse_as_too_old(index, error);
            }
        }

        let accepted = admitted
            .records
            .iter()
            .enumerate()
            .filter_map(|(index, admission)| Some((index, &admission.as_ref().ok()?.record)));

        for (index, error) in replaced_numbers(accepted, terms, now) {
            admitted.refuse_as_too_old(index, error);
        }

        admitted
    }

    fn refuse_as_too_old(&mut self, index: usize, error: FieldError) {
        if let Ok(valid) = std::mem::replace(&mut self.records[index], Err(error))
            && valid.record.plaintext.category() == Category::Phone
        {
            self.too_old.push(valid);
        }
    }
}

impl Edge {
    /// Validates a record or an ending under the edge's rules, and applies `store_foreign_numbers`.
    /// If a new number were refused, the account's former number would stay current.
    pub(super) fn under_rules<T>(
        &self,
        validate: impl Fn(&Rules) -> Result<T, FieldError>,
    ) -> Result<T, FieldError> {
        let stores_foreign = self.config.store_foreign_numbers && self.rules.served.len() == 1;
        validate(&self.rules).or_else(|error| {
            // The number is at fault only if there is no residence.
            let is_foreign =
                error.code == FieldErrorCode::Unserved && error.field == "phone.number";
            if !(stores_foreign && is_foreign) {
                return Err(error);
            }
            validate(&Rules {
                unserved: Unserved::Unknown,
                ..self.rules.clone()
            })
        })
    }

    /// Checks one record's values, and converts them to their canonical form. A time in the future
    /// is left to [`Edge::admit`].
    pub(super) fn validate(
        &self,
        backend: &Name,
        text: &RecordText<'_>,
        now: Timestamp,
    ) -> Admission {
        let (id, mut record) = defer_future(now, |now| {
            self.under_rules(|rules| text.validate(rules, now))
        })?;
        record.id = id.unwrap_or_else(random_record_id);
        super::accounts::check(&record.account, self.config.opaque_accounts == Some(true))?;

        let may_end = !self.config.store_only.contains(backend);
        let earlier = &self.config.earlier_custody;
        let ending = permitted_former_ending(
            &record,
            text.former_custody(),
            &self.rules,
            earlier,
            may_end,
        )?;

        Ok(ValidRecord {
            record,
            has_own_id: id.is_some(),
            is_row: false,
            former_ending: ending.map(Box::new),
        })
    }

    /// Parses and validates the body of `POST /v1/records`. The error refuses the whole call.
    pub(super) fn validate_batch(
        &self,
        backend: &Name,
        body: &[u8],
    ) -> Result<Vec<Admission>, FieldError> {
        let now = clock::now();
        Ok(RecordText::parse_batch(body)?
            .into_iter()
            .map(|text| self.validate(backend, &text?, now))
            .collect())
    }

    /// Refuses the records of a stolen backend, those in the future, and those past their retention.
    /// Retention is not checked in a jurisdiction that the call gives up.
    pub(super) async fn admit(
        self: &Arc<Self>,
        backend: &Name,
        mut records: Vec<Admission>,
        patience: &Patience<'_>,
    ) -> Admissions {
        let now = clock::now();
        for admission in &mut records {
            if let Ok(valid) = admission
                && let Err(error) = self
                    .stolen
                    .check(valid.record.custody, backend)
                    .and_then(|()| self.check_not_awaited(valid.record.custody))
            {
                *admission = Err(error);
            }
        }

        let with_old_records: BTreeSet<Jurisdiction> = records
            .iter()
            .flatten()
            .filter(|valid| may_be_due(&valid.record.plaintext, now))
            .map(|valid| valid.record.custody)
            .collect();

        let asked = with_old_records.into_iter().map(|custody| async move {
            let terms = self.custodies.get(&custody)?.retention.terms();
            Some((custody, patience.wait(custody, terms).await??))
        });
        let terms: BTreeMap<_, _> = futures::future::join_all(asked)
            .await
            .into_iter()
            .flatten()
            .collect();
        self.check_times(&mut records, now, |valid| valid.dated(&terms))
            .await;

        Admissions::new(records, &terms, now)
    }
}

/// Returns the ending that a record's former custody implies, if its sender `may_end` numbers.
fn permitted_former_ending(
    record: &NormalisedRecord,
    former_custody: Option<&str>,
    rules: &Rules,
    all_earlier: &[EarlierCustody],
    may_end: bool,
) -> Result<Option<NormalisedEnding>, FieldError> {
    let former = former_custody.unwrap_or_default();
    let validate = |rules: &Rules| former_ending_anywhere(record, former, rules);
    let ending = validate(rules)
        .or_else(|error| {
            accept_if_kept(error, all_earlier, rules, |rules| validate(rules).ok()?)
                .map(|(ending, _)| Some(ending))
        })?
        .filter(|ending| ending.custody != record.custody);

    if ending.is_some() && !may_end {
        let message = "this certificate may only store records, and a former custody ends a number: \
                       send it with one that is not in the edge's `store_only`";
        return Err(FieldError::new(
            "former_custody",
            FieldErrorCode::NOT_ALLOWED,
            message,
        ));
    }

    Ok(ending)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_former_custody_is_an_ending_that_names_no_number_and_that_a_shipper_cannot_send()
    -> anyhow::Result<()> {
        let rules = Rules {
            served: BTreeSet::from(["DE".parse()?, "US".parse()?]),
            ..Rules::default()
        };

        let mut earlier = Vec::new();
        for (country, kept_in) in [("ES", "US"), ("IT", "DE")] {
            earlier.push(EarlierCustody {
                country: Some(country.parse()?),
                kept_in: kept_in.parse()?,
                until: Some(1_700_000_000),
            });
        }

        let now = bailiwick_types::Timestamp::from_seconds(1_800_000_000);
        let phone = r#""phone":{"number":"+493023125010","confirmed_at":1795503600}"#;
        let login = r#""ip":{"address":"8.8.8.8","seen_at":1795503600}"#;
        for (content, former, may_end, expected) in [
            (phone, "us", true, Ok(Some("US"))),
            (phone, "DE", false, Ok(None)),
            (phone, "", false, Ok(None)),
            (phone, "US", false, Err("not_allowed")),
            (phone, "FR", true, Err("unserved")),
            (phone, "ES", true, Ok(Some("US"))),
            (phone, "ES", false, Err("not_allowed")),
            (phone, "IT", false, Ok(None)),
            (login, "US", true, Err("form")),
        ] {
            let text = format!(
                r#"{{"account":"a","residence":"DE",{content},"former_custody":"{former}"}}"#
            );
            let input = RecordText::parse(text.as_bytes())?;
            let (_, record) = input.validate(&rules, now)?;
            match permitted_former_ending(
                &record,
                input.former_custody(),
                &rules,
                &earlier,
                may_end,
            ) {
                Ok(None) => assert_eq!(expected, Ok(None), "{text}"),
                Ok(Some(ending)) => {
                    assert_eq!(expected, Ok(Some(ending.custody.as_str())), "{text}");
                    assert_eq!(ending.at, record.plaintext.observed_at());
                    assert!(ending.digits.is_none() && ending.record.is_none());
                    assert_eq!(ending.kept_until, None);
                }
                Err(error) => {
                    assert_eq!(error.field, "former_custody");
                    assert_eq!(expected, Err(error.code.as_str()), "{text}");
                }
            }
        }

        Ok(())
    }
}
