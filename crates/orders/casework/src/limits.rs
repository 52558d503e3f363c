//! Finds the limits that applied to a request, so that a refusal can state the one that its order
//! exceeds. Approvers report only the number of a failed rule.

use bailiwick_answer::limits::Limits;
use bailiwick_envelope::case::CaseView;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_types::Category;

/// The policies under which a request was entered.
pub(crate) struct RequestPolicies<'a> {
    forum: &'a Policy,
    custody: &'a Policy,
}

impl<'a> RequestPolicies<'a> {
    /// Finds the request's two policies by their digests. Other versions may have other limits.
    pub(crate) fn find(request: &DisclosureRequest, policies: &[&'a Policy]) -> Option<Self> {
        let with = |digest| {
            policies
                .iter()
                .copied()
                .find(|policy| policy.digest() == digest)
        };
        Some(Self {
            forum: with(request.forum_policy)?,
            custody: with(request.custody_policy)?,
        })
    }

    /// Returns the legal category of the data that a request asks for.
    pub(crate) fn category(&self, request: &DisclosureRequest) -> DataCategory {
        self.forum.category_of(request, None)
    }

    /// Returns the stricter limits of the two policies, as the rules apply them.
    pub(crate) fn limits(&self, request: &DisclosureRequest, case: Option<&CaseView>) -> Limits {
        let both = [self.forum, self.custody];

        // A search is judged by the category of its order, which the request does not show.
        if request.purpose == Purpose::Search {
            let longest = request
                .scope
                .iter()
                .filter(|line| line.categories.contains(&Category::Ip))
                .map(|line| line.to.0.saturating_sub(line.from.0))
                .max();
            return Limits {
                window_minutes: both
                    .into_iter()
                    .filter_map(|policy| Some(policy.search()?.max_minutes))
                    .min()
                    .filter(|limit| longest > Some(*limit)),
                ..Limits::default()
            };
        }

        let instrument = case
            .zip(self.forum.law())
            .and_then(|(case, law)| law.instruments.get(&case.ticket.instrument));
        let terms = instrument.and_then(|instrument| instrument.terms(self.category(request)));
        let general = both.map(Policy::limits);
        let persons = general
            .iter()
            .map(|limits| limits.max_subjects)
            .chain(terms.map(|terms| terms.max_subjects))
            .min();

        let records = general
            .iter()
            .map(|limits| limits.max_records)
            .fold(request.cap, u32::min);

        Limits {
            offence_years: terms.and_then(|terms| terms.minimum_offence_years),
            allows_subscriber_data: instrument
                .and_then(|instrument| instrument.terms(DataCategory::Subscriber))
                .is_some_and(|terms| terms.minimum_offence_years.is_none()),
            window_minutes: general
                .iter()
                .map(|limits| limits.max_window_minutes)
                .chain(terms.map(|terms| terms.max_window_minutes))
                .min(),
            persons_and_records: persons.map(|persons| (persons, records)),
        }
    }
}
