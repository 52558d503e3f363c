//! Makes an extension of secrecy cover every arrival of its case. An order can arrive twice, for
//! example by e-mail and on paper, and the second arrival must not be a way around the extension.

use bailiwick_policy::is_same_reference;
use bailiwick_types::{Digest, Timestamp};
use serde::Deserialize;

use crate::notice::Confirmation;
use crate::{Case, Cases};

/// The maximum number of notices that the backend gets at once.
pub const NOTICES_AT_ONCE: usize = 100;

/// The fields by which an order names its case.
#[derive(Deserialize)]
struct CaseName {
    authority: String,
    #[serde(default)]
    reference: String,
}

fn case_names(case: &Case) -> impl Iterator<Item = CaseName> {
    case.entries
        .iter()
        .filter_map(|entry| serde_json::from_str(&entry.order).ok())
}

impl Cases {
    /// Returns the other arrivals with the same authority and reference that match a condition,
    /// each with the end of its extensions.
    pub(crate) fn other_arrivals(
        &self,
        id: Digest,
        is_wanted: impl Fn(&Case) -> bool,
    ) -> Vec<(Digest, Option<Timestamp>)> {
        let own: Vec<CaseName> = self.get(id).into_iter().flat_map(case_names).collect();
        let is_own = |name: CaseName| {
            own.iter().any(|own| {
                own.authority == name.authority
                    && is_same_reference(&own.reference, &name.reference)
            })
        };
        self.collect(|other, case| {
            (other != id && is_wanted(case) && case_names(case).any(is_own))
                .then(|| (other, case.notice.extended_until()))
        })
    }

    /// Returns the latest end of an extension that was recorded with another arrival of the case.
    pub fn extended_elsewhere(&self, id: Digest) -> Option<Timestamp> {
        let others = self.other_arrivals(id, |case| case.notice.extended_until().is_some());
        others.into_iter().filter_map(|(_, until)| until).max()
    }

    /// Returns the latest end of an extension that was recorded with any arrival of the case.
    pub fn extended_until(&self, id: Digest) -> Option<Timestamp> {
        self.get(id)?
            .notice
            .extended_until()
            .max(self.extended_elsewhere(id))
    }

    /// Returns all arrivals of the case, starting with `id`.
    pub fn whole_case(&self, id: Digest) -> Vec<Digest> {
        let others = self
            .other_arrivals(id, |_| true)
            .into_iter()
            .map(|(other, _)| other);
        std::iter::once(id).chain(others).collect()
    }

    /// Returns whether an unsorted e-mail replies to any arrival of the case.
    pub fn has_unread_reply(&self, id: Digest) -> bool {
        self.whole_case(id)
            .into_iter()
            .any(|id| self.has_unread_message(id))
    }

    /// Returns the time of the backup if any arrival of the case was restored, and has not been
    /// checked.
    pub fn unchecked_since(&self, id: Digest) -> Option<Timestamp> {
        let others = self.other_arrivals(id, |other| other.restored_from.is_some());
        std::iter::once(id)
            .chain(others.into_iter().map(|(other, _)| other))
            .filter_map(|id| self.get(id)?.restored_from)
            .min()
    }

    /// Returns the oldest confirmations whose notices the backend may see now.
    pub fn offered(&self, now: Timestamp) -> Vec<Confirmation> {
        let mut confirmed = self.collect(|id, case| Some((id, case.offered(now)?.clone())));
        confirmed.sort_by_key(|(_, confirmation)| confirmation.at);
        confirmed
            .into_iter()
            .filter(|(id, _)| self.extended_elsewhere(*id).is_none_or(|end| end <= now))
            .map(|(_, confirmation)| confirmation)
            .take(NOTICES_AT_ONCE)
            .collect()
    }
}
