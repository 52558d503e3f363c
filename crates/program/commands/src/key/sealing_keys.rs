//! Compares the lifetime of a jurisdiction's current keys with its policy's retention.
//!
//! A key's destruction date is fixed when the key is certified. A later policy change affects only
//! new keys, so records stored before those exist become unreadable when the old keys are
//! destroyed.

use std::fmt;
use std::time::Duration;

use bailiwick_api::session::Certificates;
use bailiwick_envelope::certificate::{CertificateBody, Period, TrustRoster};
use bailiwick_envelope::proposal::{PolicyTerms, RetentionTerms};
use bailiwick_envelope::schedule::Retention;
use bailiwick_types::{Category, Role, Timestamp};

use super::DAY;

/// The advice for resolving a [`RetentionMismatch`].
const REMEDY: &str =
    "`bailiwick key rotate` makes keys for new records once all members have this policy";

/// The key periods to which edges encrypt records. If several certificates cover the same time, the
/// newest one is used.
pub(crate) struct SealingKeys<'a> {
    /// The key certificates, oldest first.
    bodies: Vec<&'a CertificateBody>,
}

impl<'a> SealingKeys<'a> {
    /// Collects a jurisdiction's ordinary key periods from its certificates. If `roster` is given,
    /// certificates whose approvers differ from it are ignored, because edges would not use them.
    /// This happens, for example, after an approver is removed for cause.
    pub(crate) fn new(certificates: &'a Certificates, roster: Option<&TrustRoster>) -> Self {
        Self::select(certificates, roster, false)
    }

    /// Works like [`Self::new`], for the lasting periods.
    pub(crate) fn lasting(certificates: &'a Certificates, roster: Option<&TrustRoster>) -> Self {
        Self::select(certificates, roster, true)
    }

    fn select(
        certificates: &'a Certificates,
        roster: Option<&TrustRoster>,
        is_lasting: bool,
    ) -> Self {
        let current = certificates
            .valid
            .iter()
            .map(|logged| &logged.certificate)
            .filter(|certificate| certificate.body.is_lasting() == is_lasting)
            .filter(|certificate| {
                roster.is_none_or(|roster| (*certificate).clone().verify(roster).is_ok())
            });
        Self {
            bodies: current.map(|certificate| &certificate.body).collect(),
        }
    }

    /// Returns the key period in use at `instant`, and the time at which it ends or is superseded.
    pub(crate) fn at(&self, instant: Timestamp) -> Option<(&'a Period, Timestamp)> {
        let covers = |period: &&Period| period.not_before <= instant && instant < period.not_after;
        let (at, period) = self
            .bodies
            .iter()
            .enumerate()
            .rev()
            .find_map(|(at, body)| Some((at, body.periods.iter().find(covers)?)))?;
        let next = self.bodies[at + 1..]
            .iter()
            .flat_map(|body| &body.periods)
            .map(|period| period.not_before)
            .filter(|begin| *begin > instant)
            .min()
            .map_or(period.not_after, |next| next.min(period.not_after));
        Some((period, next))
    }

    /// Returns the first time, from `now` on, at which edges use a key certificate that lacks one
    /// of the reviewers in the trust file's `roster`. That reviewer cannot decide on records stored
    /// under such a certificate.
    pub(crate) fn lacks_reviewer_from(
        &self,
        now: Timestamp,
        roster: &TrustRoster,
    ) -> Option<Timestamp> {
        let lacks_reviewer = |body: &CertificateBody| {
            Role::ALL.into_iter().any(|role| {
                roster.committee(role).members.iter().any(|trusted| {
                    let member = body.committee(role).member(trusted.slot);
                    member.is_some_and(|member| {
                        trusted
                            .reviewers
                            .iter()
                            .any(|reviewer| !member.reviewers.contains(&reviewer.key))
                    })
                })
            })
        };

        let mut instant = now;
        loop {
            let (_, next) = self.at(instant)?;
            let covers =
                |period: &Period| period.not_before <= instant && instant < period.not_after;
            if lacks_reviewer(
                self.bodies
                    .iter()
                    .rfind(|body| body.periods.iter().any(covers))?,
            ) {
                return Some(instant);
            }

            instant = next;
        }
    }

    /// Returns the first time, from `now` on, that is not covered by a key period that satisfies
    /// `fit`.
    pub(crate) fn until(&self, now: Timestamp, fit: impl Fn(&Period) -> bool) -> Timestamp {
        let mut until = now;
        while let Some((_, next)) = self.at(until).filter(|(period, _)| fit(period)) {
            until = next;
        }
        until
    }

    /// Returns how long the newest keys are kept after their period ends.
    pub(crate) fn lifetime(&self) -> Option<Duration> {
        self.bodies.last()?.periods.last().map(lifetime)
    }
}

/// Returns how long a period's keys are kept after the period ends.
fn lifetime(period: &Period) -> Duration {
    period.erase_by.since(period.not_after)
}

/// A difference between the lifetime of keys and the policy's maximum retention, both in days.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RetentionMismatch {
    key_days: u64,
    record_days: u64,
}

impl RetentionMismatch {
    /// Compares a period's key lifetime with the maximum retention. Returns `None` if they are
    /// equal.
    pub(crate) fn find(period: &Period, retention: &Retention) -> Option<Self> {
        let keys = lifetime(period);
        let records = retention.maximum();
        let days = |duration: Duration| duration.as_secs() / DAY;
        (keys != records).then(|| Self {
            key_days: days(keys),
            record_days: days(records),
        })
    }

    fn is_early(self) -> bool {
        self.key_days < self.record_days
    }
}

impl fmt::Display for RetentionMismatch {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            key_days,
            record_days,
        } = self;
        if self.is_early() {
            write!(
                formatter,
                "the keys live for only {key_days} days, but the policy keeps records for up to \
                 {record_days}, so records are lost early"
            )
        } else {
            write!(
                formatter,
                "the keys live for {key_days} days, longer than the policy keeps records \
                 ({record_days})"
            )
        }
    }
}

/// Describes how long a record that is stored now will remain readable.
pub(crate) fn fate_of_new_records(
    keys: &SealingKeys<'_>,
    terms: Option<&RetentionTerms>,
    now: Timestamp,
) -> String {
    let Some((period, _)) = keys.at(now) else {
        return "nothing can be stored: there are no current keys".to_owned();
    };

    let end = period.erase_by;
    match terms.map(Retention::of_terms) {
        None => {
            format!("opens until {end}; then its keys are destroyed, and nobody can open it again")
        }
        Some(Err(error)) => format!("opens until {end}; no further keys can be made: {error}"),
        Some(Ok(retention)) => match RetentionMismatch::find(period, &retention) {
            None => format!("is kept as the policy says; its keys are destroyed on {end}"),
            Some(mismatch) if mismatch.is_early() => {
                format!("OPENS ONLY UNTIL {end}: {mismatch}. {REMEDY}")
            }
            Some(mismatch) => {
                format!("is deleted on time; its keys last until {end}: {mismatch}. {REMEDY}")
            }
        },
    }
}

/// Describes how replacing a policy's terms affects records, given the current keys. Returns one
/// sentence for each effect.
pub(crate) fn policy_effects(
    before: &PolicyTerms,
    after: &PolicyTerms,
    keys: &SealingKeys<'_>,
    now: Timestamp,
) -> Vec<String> {
    let most = |terms: &PolicyTerms, category| terms.retention.map(|kept| kept.of(category).max);
    let mut effects: Vec<String> = Category::ALL
        .into_iter()
        .filter_map(|category| {
            let old = most(before, category);
            let new = most(after, category)?;
            old.is_none_or(|old| new < old).then(|| match category {
                Category::Phone if after.keeps_numbers_in_use() => {
                    format!("phone numbers that ended more than {new} days ago are deleted then")
                }
                _ => format!("{category} records older than {new} days are deleted then"),
            })
        })
        .collect();

    match (before.keeps_numbers_in_use(), after.keeps_numbers_in_use()) {
        (true, false) => effects.extend(most(after, Category::Phone).map(|days| {
            format!("EVERY PHONE NUMBER that was confirmed more than {days} days ago is deleted then, even if it is in use")
        })),
        (false, true) => effects.push(
            "no phone number can be stored from then until all members have this policy and `bailiwick key rotate` has run".to_owned(),
        ),
        _ => {}
    }

    let Some((period, _)) = keys.at(now) else {
        return effects;
    };

    match after.retention.as_ref().map(Retention::of_terms) {
        None => effects.push("records can be opened until their keys are destroyed".to_owned()),
        Some(Ok(retention)) => {
            effects.extend(RetentionMismatch::find(period, &retention).map(|mismatch| {
                let end = period.erase_by;
                format!(
                    "records that are stored before there are new keys stay with the current keys \
                     (today's last until {end}): {mismatch}; {REMEDY}"
                )
            }))
        }
        Some(Err(_)) => {}
    }

    effects
}

#[cfg(test)]
mod tests {
    use bailiwick_api::session::LoggedCertificate;
    use bailiwick_envelope::certificate::{Committee, KeyCertificate};
    use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
    use bailiwick_envelope::proposal::KeptDays;
    use bailiwick_types::Threshold;

    use super::*;

    const NOW: Timestamp = Timestamp(1_800_000_000 * 1_000_000);

    fn day(number: u32) -> Timestamp {
        NOW.plus(Duration::from_secs(DAY) * number)
    }

    /// Builds a certificate with daily periods from day `from` to day `to`, whose keys are kept for
    /// `key_days` after each period.
    fn certificate(from: u32, to: u32, key_days: u32) -> LoggedCertificate {
        let threshold = Threshold::new(2, 3).expect("a threshold");
        let nobody = Committee {
            threshold,
            members: Vec::new(),
        };

        let period = |number| Period {
            not_before: day(number),
            not_after: day(number + 1),
            erase_by: day(number + 1 + key_days),
        };
        let body = CertificateBody {
            suite: bailiwick_envelope::SUITE,
            jurisdiction: "FR".parse().expect("a code"),
            not_before: day(from),
            not_after: day(to),
            periods: (from..to).map(period).collect(),
            workflow: nobody.clone(),
            legal_review: nobody,
        };

        let content = LeafContent::Certificate {
            certificate: body.id(),
        };
        LoggedCertificate {
            certificate: KeyCertificate {
                body,
                signatures: Vec::new(),
            },
            leaf: OpenedLeaf::new(NOW, content, &[0; 32], 0),
            leaf_index: 0,
            proof: Vec::new(),
        }
    }

    fn certificates(valid: Vec<LoggedCertificate>) -> Certificates {
        Certificates {
            valid,
            drafts: Vec::new(),
            checkpoint: None,
        }
    }

    fn terms(min: u32, max: u32) -> PolicyTerms {
        let kept = KeptDays { min, max };
        PolicyTerms {
            preservation: None,
            retention: Some(RetentionTerms {
                ip: kept,
                phone: kept,
                keeps_numbers_in_use: false,
            }),
        }
    }

    fn retention(max: u32) -> Retention {
        let terms = terms(1, max).retention.expect("stated");
        Retention::of_terms(&terms).expect("a retention")
    }

    #[test]
    fn the_newest_certificate_seals_and_only_its_keys_have_to_fit() {
        let all = certificates(vec![certificate(0, 9, 5), certificate(3, 6, 90)]);
        let keys = SealingKeys::new(&all, None);
        assert_eq!(keys.until(day(0), |_| true), day(9));
        let fits =
            |max| move |period: &Period| RetentionMismatch::find(period, &retention(max)).is_none();
        assert_eq!(keys.until(day(0), fits(5)), day(3));
        assert_eq!(keys.until(day(0), fits(90)), day(0));
        assert_eq!(keys.until(day(3), fits(90)), day(6));
        assert_eq!(keys.until(day(6), fits(5)), day(9));
        assert_eq!(keys.until(day(9), |_| true), day(9), "there are none");
    }

    #[test]
    fn lifetime_of_new_records_follows_the_current_keys() {
        let all = certificates(vec![certificate(0, 9, 5)]);
        let keys = SealingKeys::new(&all, None);
        let told =
            |terms: &PolicyTerms| fate_of_new_records(&keys, terms.retention.as_ref(), day(1));
        let end = day(7).to_string();
        let early = told(&terms(90, 180));
        assert!(
            early.starts_with(&format!("OPENS ONLY UNTIL {end}")),
            "{early}"
        );
        assert!(
            early.contains("5 days") && early.contains("up to 180"),
            "{early}"
        );
        assert!(told(&terms(1, 5)).starts_with("is kept as the policy says"));

        let long = told(&terms(1, 2));
        assert!(
            long.contains(&end) && long.contains("longer than"),
            "{long}"
        );

        let without = told(&PolicyTerms::default());
        assert!(
            without.contains(&end) && without.contains("destroyed"),
            "{without}"
        );
    }

    #[test]
    fn a_change_says_what_is_lost_and_what_stays() {
        let all = certificates(vec![certificate(0, 9, 30)]);
        let keys = SealingKeys::new(&all, None);
        let said = |before, after| policy_effects(&before, &after, &keys, day(1)).join("; ");
        let raised = said(terms(5, 30), terms(90, 180));
        assert!(
            raised.contains("lost early") && !raised.contains("deleted"),
            "{raised}"
        );

        let lowered = said(terms(5, 30), terms(1, 7));
        assert!(
            lowered.contains("ip records older than 7 days are deleted"),
            "{lowered}"
        );
        assert!(
            lowered.contains("longer than the policy keeps records (7)"),
            "{lowered}"
        );
        assert_eq!(said(terms(5, 30), terms(6, 30)), "");

        let none = said(terms(5, 30), PolicyTerms::default());
        assert!(none.contains("until their keys are destroyed"), "{none}");
    }
}
