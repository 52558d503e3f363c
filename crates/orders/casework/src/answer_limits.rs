//! Finds what the answer to a request cannot cover: the records that are past their retention, and
//! those that its search could not examine. None of this depends on who has records.

use bailiwick_answer::last_address::Unasked;
use bailiwick_answer::retention::RetentionLimit;
use bailiwick_api::order::ReadOrder;
use bailiwick_client::{Cluster, calls};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_policy::order::OrderScope;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Category, Jurisdiction, RequestId, ShardId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::connections::address_span;
use crate::found::FoundFile;

/// The limits that intake passes to the recipient of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AnswerLimits {
    /// The limits of retention that can affect the request, or the search before it.
    pub(crate) retention: Vec<RetentionLimit>,
    /// The limits of a policy that states no retention. They have a field of their own, because a
    /// recipient of 1.7.0 cannot read a limit without days.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) unstated_retention: Vec<RetentionLimit>,
    /// The start of the period, if the order asks for everything on record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) unsearched_before: Option<Timestamp>,
    /// The stored records that the searches could not select.
    pub(crate) gaps: Vec<SearchGap>,
    /// Whether a search may have missed some of the records that it selected.
    pub(crate) is_search_partial: bool,
    /// The jurisdictions that could not be asked for the last addresses.
    #[serde(skip_serializing_if = "Unasked::is_empty")]
    pub(crate) unasked: Unasked,
    /// The searches whose gaps have yet to be read.
    #[serde(skip)]
    searches: Vec<RequestId>,
    /// The limit of phone numbers, if the order has no period. It can affect a repetition.
    #[serde(skip)]
    number_retention: Option<RetentionLimit>,
}

impl AnswerLimits {
    /// Finds the limits of retention for a request that is entered at `now`.
    pub(crate) fn new(
        custody: &Policy,
        request: &DisclosureRequest,
        ordered: &OrderScope,
        now: Timestamp,
    ) -> Self {
        let searched = ordered
            .subjects
            .iter()
            .filter_map(|subject| number_or_address(subject))
            .map(|(kind, _)| match kind {
                Category::Ip if ordered.is_current => (kind, address_span(ordered).0.start()),
                _ => (kind, start(Some(ordered), now)),
            });
        let starts = starts(request, Some(ordered), now).chain(searched);
        let number_retention = if ordered.is_current {
            affecting(custody, vec![(Category::Phone, Timestamp(0))], now).pop()
        } else {
            None
        };

        let (retention, mut unstated_retention): (Vec<RetentionLimit>, Vec<RetentionLimit>) =
            affecting(custody, starts.collect(), now)
                .into_iter()
                .partition(|limit| limit.days.is_some());

        // The request's id depends on these limits, and a repeated call must give the same id. No
        // answer prints this time, and a later one only keeps the reservation.
        for limit in &mut unstated_retention {
            limit.kept_from = request.not_after;
        }

        Self {
            retention,
            unstated_retention,
            number_retention: number_retention.filter(|limit| limit.days.is_some()),
            unsearched_before: ordered.unsearched_before(),
            ..Self::default()
        }
    }

    /// Notes that an order without a period asks for the phone number of an earlier time.
    pub(crate) fn add_number_at(&mut self, time: Timestamp) {
        if let Some(limit) = self.number_retention.take()
            && time < limit.kept_from
            && !self.retention.contains(&limit)
        {
            self.retention.push(limit);
        }
    }

    /// Notes a search that the request follows.
    pub fn add_search(&mut self, search: &FoundFile) {
        self.searches.push(search.request);
        self.is_search_partial |= !search.is_whole();
    }

    /// Asks the vaults for the gaps of the searches. If they do not tell, the answer says that the
    /// search may have been incomplete.
    pub(crate) async fn read_gaps(&mut self, cluster: &Cluster, jurisdiction: Jurisdiction) {
        let shard = ShardId::home(jurisdiction);
        for request in std::mem::take(&mut self.searches) {
            let read = ReadOrder { shard, request };
            match cluster.send(shard, calls::READ_SEARCH_GAPS, &read).await {
                Ok(gaps) => self.gaps.extend(gaps),
                Err(_) => self.is_search_partial = true,
            }
        }
    }
}

/// Returns the limits of retention that can affect a request that was entered at `logged_at`. There
/// are none if `policies` lacks that of its jurisdiction.
pub(crate) fn retention_of(
    policies: &[&Policy],
    request: &DisclosureRequest,
    ordered: Option<&OrderScope>,
    logged_at: Timestamp,
) -> Vec<RetentionLimit> {
    let is_custody = |policy: &&&Policy| policy.jurisdiction() == request.jurisdiction;
    policies
        .iter()
        .find(is_custody)
        .map_or(Vec::new(), |policy| {
            affecting(
                policy,
                starts(request, ordered, logged_at).collect(),
                logged_at,
            )
        })
}

/// Returns the start of the order's period, which is `now` if it asks for the current number.
fn start(ordered: Option<&OrderScope>, now: Timestamp) -> Timestamp {
    ordered
        .filter(|scope| !scope.is_current)
        .map_or(now, |scope| scope.from)
}

/// Lists each kind of record that a request asks about, with the start of a period for it.
fn starts(
    request: &DisclosureRequest,
    ordered: Option<&OrderScope>,
    now: Timestamp,
) -> impl Iterator<Item = (Category, Timestamp)> {
    let ordered_from = start(ordered, now);
    request.scope.iter().flat_map(move |line| {
        line.categories.iter().map(move |kind| match kind {
            // The window of a search for a phone number is a time of storage, and not of use.
            Category::Phone if request.purpose == Purpose::Search => (*kind, ordered_from),
            // The start of this window depends on where the account has records.
            Category::Ip if request.asks_for_last_address() => (*kind, Timestamp(0)),
            _ => (*kind, line.from.start()),
        })
    })
}

fn affecting(
    policy: &Policy,
    starts: Vec<(Category, Timestamp)>,
    searched_at: Timestamp,
) -> Vec<RetentionLimit> {
    let terms = policy.statement().terms.retention;
    let limit_for = |kind: Category| {
        let from = starts
            .iter()
            .filter(|(asked, _)| *asked == kind)
            .map(|(_, from)| *from)
            .min()?;
        RetentionLimit::affecting(terms.as_ref(), kind, from, searched_at)
    };
    Category::ALL.into_iter().filter_map(limit_for).collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::schedule::DAY;
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::SubjectPseudonym;

    use super::*;

    #[test]
    fn only_a_request_that_reaches_past_the_retention_has_a_limit() {
        let text = include_str!("../../../../config/policies/FR.toml");
        let policy = Policy::parse(text).expect("a policy");
        let now = Timestamp(0).plus(DAY * 20_000);
        let kinds = |days_ago: u32, purpose| {
            let mut request = view_about(&[SubjectPseudonym([1; 16])]).request;
            request.jurisdiction = policy.jurisdiction();
            request.purpose = purpose;
            request.scope[0].categories = Category::ALL.to_vec();
            request.scope[0].from = now.minus(DAY * days_ago).minute();
            let limits = retention_of(&[&policy], &request, None, now);
            Vec::from_iter(limits.iter().filter_map(|limit| limit.days))
        };

        assert!(kinds(364, Purpose::History).is_empty());
        assert_eq!(kinds(366, Purpose::History), [365]);
        assert_eq!(kinds(2000, Purpose::History).len(), 2);
        assert_eq!(kinds(2000, Purpose::Search), [365]);
    }

    #[test]
    fn a_policy_without_retention_limits_every_answer() {
        let minimal = include_str!("../../../../config/policies/minimal.toml");
        let mut text: toml::Table = minimal.parse().expect("a table");
        text.remove("retention");
        let policy = Policy::parse(&text.to_string()).expect("a policy");
        let now = Timestamp(0).plus(DAY * 20_000);
        let mut request = view_about(&[SubjectPseudonym([1; 16])]).request;
        request.jurisdiction = policy.jurisdiction();
        request.scope[0].categories = vec![Category::Phone];
        request.scope[0].from = now.minute();

        let limits = retention_of(&[&policy], &request, None, now);
        let english = bailiwick_answer::language::Language::English;
        let said: Vec<_> = limits
            .iter()
            .map(|limit| limit.describe(policy.jurisdiction(), english))
            .collect();
        let expected = "In FR we keep a phone number only for a limited time after we have stored \
                        it. It is then deleted, even if the account still has it.";
        assert_eq!(said, [expected]);
    }
}
