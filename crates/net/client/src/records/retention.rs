//! Checks whether a record is already past its retention time when it is submitted. The vaults'
//! next deletion sweep would remove such a record, so it must not be reported as stored.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_api::edge::{FieldError, FieldErrorCode};
use bailiwick_api::session::ReadRetention;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::record::Plaintext;
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::{Category, Jurisdiction, ShardId, Timestamp};
use futures::future::BoxFuture;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use crate::calls;
use crate::cluster::Cluster;
use crate::normalise::NormalisedRecord;

/// How long the retention terms are cached before the vaults are asked again.
const CACHED_FOR: Duration = Duration::from_secs(1);
/// How long to wait for the retention terms. It is longer than an election, so that a change of
/// leader does not let expired records in.
const TERMS_TIMEOUT: Duration = Duration::from_secs(4);

/// A vault's answer about how long a jurisdiction keeps records, or `None` if it reports no
/// retention time.
type Answer = Option<RetentionTerms>;

/// A cache of one jurisdiction's retention terms, as its vaults last reported them.
pub struct RetentionCache {
    cluster: Cluster,
    jurisdiction: Jurisdiction,
    /// The retention times that a vault last reported, and the time of the last attempt to read
    /// them.
    known: Mutex<(Option<Answer>, Option<Instant>)>,
}

impl RetentionCache {
    /// Creates an empty cache.
    pub fn new(cluster: Cluster, jurisdiction: Jurisdiction) -> Self {
        Self {
            cluster,
            jurisdiction,
            known: Mutex::default(),
        }
    }

    /// Returns the retention terms in force, or the last known terms if no vault answers.
    ///
    /// Returns `None` if the policy sets no retention time, or if no vault has ever answered.
    pub fn terms(&self) -> BoxFuture<'_, Option<RetentionTerms>> {
        Box::pin(async move { self.answer().await.flatten() })
    }

    /// Returns the vaults' latest answer about retention times, or `None` if no vault has ever
    /// answered.
    pub(crate) fn answer(&self) -> BoxFuture<'_, Option<Answer>> {
        Box::pin(async move {
            let mut known = self.known.lock().await;
            if known.1.is_none_or(|asked| asked.elapsed() >= CACHED_FOR) {
                let shard = ShardId::home(self.jurisdiction);
                let message = ReadRetention { shard };
                let terms = self.cluster.send(shard, calls::READ_RETENTION, &message);
                if let Ok(Ok(terms)) = timeout(TERMS_TIMEOUT, terms).await {
                    known.0 = Some(terms);
                }
                known.1 = Some(Instant::now());
            }
            known.0
        })
    }
}

/// Returns whether a record could already be past its retention time under some policy. No policy
/// keeps records for less than a day, so the edge need not look up the retention time for newer
/// records.
pub fn may_be_due(plaintext: &Plaintext, now: Timestamp) -> bool {
    plaintext.observed_at().minute().start().plus(DAY) <= now
}

/// Refuses a record that is so old that the vaults would delete it immediately. A phone number that
/// stays while it is in use is never too old by itself: see [`replaced_numbers`].
///
/// # Errors
/// [`FieldError`] with the code `past_retention`. Its message is the same for all records of a kind
/// and jurisdiction.
pub fn check_retention(
    plaintext: &Plaintext,
    (custody, terms): (Jurisdiction, &RetentionTerms),
    now: Timestamp,
) -> Result<(), FieldError> {
    let category = plaintext.category();
    let stays = category == Category::Phone && terms.keeps_numbers_in_use;
    if stays || now < terms.due_at(category, plaintext.observed_at().minute()) {
        return Ok(());
    }
    let event = match category {
        Category::Phone => "confirmed",
        Category::Ip => "seen",
    };
    Err(past_retention(custody, terms, category, event))
}

/// Finds the phone numbers that a later one of `records` replaced so long ago that the vaults would
/// delete them immediately. Returns each one's index with the reason for refusing it.
///
/// # Security
/// The digits must not decide what is stored, so a repetition replaces a confirmation too.
pub fn replaced_numbers<'a>(
    records: impl IntoIterator<Item = (usize, &'a NormalisedRecord)>,
    terms: &BTreeMap<Jurisdiction, RetentionTerms>,
    now: Timestamp,
) -> Vec<(usize, FieldError)> {
    let mut accounts = BTreeMap::<_, Vec<_>>::new();
    for (index, record) in records {
        if let Plaintext::Phone(phone) = &record.plaintext
            && let Some(terms) = terms.get(&record.custody)
            && terms.keeps_numbers_in_use
            && terms.due_at(Category::Phone, phone.confirmed_at.minute()) <= now
        {
            accounts
                .entry((record.custody, record.account.as_str()))
                .or_default()
                .push((phone.confirmed_at.minute(), index));
        }
    }

    let mut refused = Vec::new();
    for ((custody, _), mut numbers) in accounts {
        numbers.sort_unstable();
        let last = numbers.last().map(|(minute, _)| *minute);
        let error = past_retention(custody, &terms[&custody], Category::Phone, "replaced");
        let replaced = numbers.iter().filter(|(minute, _)| Some(*minute) != last);
        refused.extend(replaced.map(|(_, index)| (*index, error.clone())));
    }

    refused
}

fn past_retention(
    custody: Jurisdiction,
    terms: &RetentionTerms,
    category: Category,
    event: &str,
) -> FieldError {
    let (field, kind) = match category {
        Category::Phone => ("phone.confirmed_at", "a phone number"),
        Category::Ip => ("ip.seen_at", "an IP address"),
    };
    let days = match terms.of(category).max {
        1 => "1 day".to_owned(),
        days => format!("{days} days"),
    };
    let message =
        format!("past its retention: {custody} keeps {kind} for {days} after it was {event}");
    FieldError::new(field, FieldErrorCode::PAST_RETENTION, &message)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::proposal::KeptDays;
    use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, TransportProtocol};

    use super::*;

    #[test]
    fn a_record_is_refused_from_the_instant_at_which_the_sweep_deletes_it() {
        let minute = Timestamp::parse_rfc3339("2026-03-01T10:00:00Z").expect("an instant");
        let at = minute.plus(Duration::from_secs(30));
        let number = Plaintext::Phone(PhoneRecord {
            digits: "4915112345611".to_owned(),
            confirmed_at: at,
        });

        let address = Plaintext::Ip(IpRecord {
            address: "192.0.2.1".parse().expect("an address"),
            port: None,
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: at,
            accuracy_ms: 0,
        });

        let terms = RetentionTerms {
            ip: KeptDays { min: 0, max: 1 },
            phone: KeptDays { min: 0, max: 180 },
            keeps_numbers_in_use: false,
        };

        let germany = "DE".parse().expect("a jurisdiction");
        for (record, days, reason) in [
            (
                number,
                180,
                "phone.confirmed_at: past its retention: DE keeps a phone number for 180 days after it was confirmed",
            ),
            (
                address,
                1,
                "ip.seen_at: past its retention: DE keeps an IP address for 1 day after it was seen",
            ),
        ] {
            let due = minute.plus(DAY * days);
            let before = due.minus(Duration::from_micros(1));
            assert_eq!(check_retention(&record, (germany, &terms), before), Ok(()));
            let refused = check_retention(&record, (germany, &terms), due).expect_err("due");
            assert_eq!(refused.to_string(), reason);
            assert!(may_be_due(&record, due) && !may_be_due(&record, at));
        }
    }

    #[test]
    fn an_old_number_is_refused_only_if_the_call_shows_that_it_was_replaced_long_ago() {
        let now = Timestamp::parse_rfc3339("2026-03-01T10:00:00Z").expect("an instant");
        let germany: Jurisdiction = "DE".parse().expect("a jurisdiction");
        let kept = KeptDays { min: 0, max: 180 };
        let terms = RetentionTerms {
            ip: kept,
            phone: kept,
            keeps_numbers_in_use: true,
        };

        let records = [
            ("one", "1", 1826),
            ("two", "3", 1000),
            ("two", "2", 1826),
            ("two", "3", 900),
            ("two", "4", 179),
        ]
        .map(|(account, digits, days)| NormalisedRecord {
            id: bailiwick_types::RecordId([0; 16]),
            account: account.to_owned().into(),
            custody: germany,
            basis: bailiwick_api::edge::CustodyBasis::Residence,
            territory: None,
            is_unplanned: false,
            plaintext: Plaintext::Phone(PhoneRecord {
                digits: digits.to_owned(),
                confirmed_at: now.minus(DAY * days),
            }),
        });
        assert_eq!(
            check_retention(&records[0].plaintext, (germany, &terms), now),
            Ok(())
        );

        let refused: Vec<_> =
            replaced_numbers(records.iter().enumerate(), &[(germany, terms)].into(), now)
                .into_iter()
                .map(|(index, error)| (index, error.to_string()))
                .collect();

        let reason = "phone.confirmed_at: past its retention: DE keeps a phone number for 180 days after it was replaced";
        assert_eq!(refused, [2, 1].map(|index| (index, reason.to_owned())));
    }
}
