//! Gathers the facts from which [the gate](crate::gate) decides. The desk and the commands both
//! read them here, and the console asks the desk. Nothing here decides what may be said.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::search::search_gaps;
use bailiwick_client::{CallFailure, Cluster, now};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_policy::lead::Leads;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Jurisdiction, RequestId};
use futures::future::join;

use crate::correspondence::OrderSaid;
use crate::correspondence::accounts::subjects;
use crate::correspondence::coverage::{Coverage, pseudonyms};
use crate::declared_thefts::may_lack_records;
use crate::gate::{Facts, Notes};
use crate::losses::{self, Inquiry};
use crate::profile::Profile;
use crate::reading::wait_for_reading;
use crate::retractions::{AnswerFacts, Retractions};
use crate::same_case::{may_share_order, refusing_places, silent_places};
use crate::standing::{Cause, Obstacle, PartStanding, Standing, standing};
use crate::whole_order::{DoubtfulEvents, OrderRequest, find_whereabouts, look_up};

type Keys<'a> = BTreeMap<Jurisdiction, &'a PseudonymKey>;

/// Where the facts about one order come from.
pub struct Sources<'a> {
    /// The cluster.
    pub cluster: &'a Cluster,
    /// All policies that the caller has.
    pub policies: &'a [&'a Policy],
    /// The pseudonym key of each jurisdiction whose requests the caller can read.
    pub keys: Keys<'a>,
    /// The details of the order.
    pub order: &'a OrderSaid,
}

/// The request that a letter is about, with the facts about its order.
pub struct LetterFacts {
    /// The order's facts, without the notes and the results of its searches.
    pub facts: Facts,
    /// The request. It is the lead's if the authority may not hear about the one that was named.
    pub view: RequestView,
    /// The part of the order that it covers.
    pub coverage: Coverage,
    /// The records that it could not look at, if it is a search.
    pub gaps: Vec<SearchGap>,
}

/// The jurisdictions that a command does not look up.
#[derive(Clone, Copy, Debug, Default)]
pub struct Omissions<'a> {
    /// The one jurisdiction that the statement answers for, if the clerk has named it.
    pub only: Option<Jurisdiction>,
    /// The jurisdictions that the statement itself names as not asked.
    pub unasked: &'a [Jurisdiction],
    /// The jurisdictions that do not answer. The order may have a request there, so they cannot be
    /// left out.
    pub silent: &'a [Jurisdiction],
}

impl Sources<'_> {
    async fn facts(
        &self,
        requests: Vec<RequestView>,
        entries: Option<&[RequestId]>,
        silent: &[Jurisdiction],
    ) -> Result<Facts, CallFailure> {
        let served = self.cluster.describe().await?.jurisdictions();
        let leads = Leads::new(self.policies.iter().copied(), served);
        let mut facts = Facts {
            has_order_text: self.order.scope.is_some(),
            unrelated: unrelated(self.order, &self.keys, &requests, entries),
            ..Facts::new(&self.order.targets, requests, &leads, now())
        };

        let is_search = |view: &RequestView| view.request.purpose == Purpose::Search;
        let answer = AnswerFacts {
            sent_at: None,
            follows_search: facts.requests.iter().any(is_search),
        };
        for view in facts
            .requests
            .iter()
            .filter(|view| losses::has_result(view))
        {
            let own = view.request.jurisdiction;
            let mut retractions = Retractions::read(self.cluster, own).await?;
            let mut others = Vec::from_iter(self.accepting(view));
            others.retain(|jurisdiction| *jurisdiction != own && !silent.contains(jurisdiction));

            let inquiry = Inquiry::of_part(view, self.order);
            let (has_all_retractions, (lost, has_all_losses)) = join(
                Box::pin(retractions.add_others(self.cluster, &others)),
                Box::pin(inquiry.losses_abroad(self.cluster, &others)),
            )
            .await;
            facts.losses_abroad.insert(view.id, lost);
            if !(has_all_retractions && has_all_losses) {
                facts.with_unchecked_retractions.push(view.id);
            }
            if retractions.outdated_at(view, answer).is_some() {
                facts.outdated.push(view.id);
            }
            if retractions.must_mention(view) {
                facts.with_retractions.push(view.id);
            }
            if retractions.may_have_deleted(&view.request.scope) {
                facts.with_late_undoing.push(view.id);
            }
        }

        Ok(facts)
    }

    /// Reads the facts for a letter about `view`. It does without the `dispensable` jurisdictions
    /// and those that refuse the order, if they are silent. `entries` are the requests of its case,
    /// if it has one.
    ///
    /// # Errors
    /// Returns [`CallFailure`] if any other jurisdiction does not answer.
    pub async fn for_letter(
        &self,
        view: RequestView,
        dispensable: &[Jurisdiction],
        entries: Option<&[RequestId]>,
    ) -> Result<LetterFacts, CallFailure> {
        let named = Box::pin(self.read_letter(view, dispensable, entries)).await?;
        match named.facts.substitute(&named.view) {
            Some(lead) => Box::pin(self.read_letter(lead.clone(), dispensable, entries)).await,
            None => Ok(named),
        }
    }

    async fn read_letter(
        &self,
        view: RequestView,
        dispensable: &[Jurisdiction],
        entries: Option<&[RequestId]>,
    ) -> Result<LetterFacts, CallFailure> {
        let cluster = self.cluster;
        let (view, is_unread) = wait_for_reading(cluster, view).await;
        let mut jurisdictions: Vec<Jurisdiction> = self.keys.keys().copied().collect();
        let mut probed = refusing_places(self.policies.iter().copied(), &view);
        probed.extend(dispensable);
        probed.retain(|jurisdiction| jurisdictions.contains(jurisdiction));

        let silent = silent_places(cluster, &view, probed).await;
        jurisdictions.retain(|jurisdiction| !silent.contains(jurisdiction));
        let key = self.keys.get(&view.request.jurisdiction).copied();
        let (coverage, others) =
            Coverage::find_in_case(cluster, &view, self.order, key, &jurisdictions).await?;
        let (mut requests, namesakes): (Vec<_>, Vec<_>) = others.into_iter().partition(|other| {
            may_share_order(&view, other) && !names_others(self.order, &self.keys, other)
        });
        requests.push(view.clone());

        let mut facts = Facts {
            namesakes,
            unread: Vec::from_iter(is_unread.then_some(view.id)),
            silent: silent.clone(),
            ..self.facts(requests, entries, &silent).await?
        };
        facts.unrelated.retain(|id| *id != view.id);

        Ok(LetterFacts {
            gaps: search_gaps(cluster, &view).await?,
            facts,
            view,
            coverage,
        })
    }

    /// Reads what the letter that answers a whole order needs to know about one of its requests.
    ///
    /// # Errors
    /// Returns [`CallFailure`] if its jurisdiction does not answer.
    pub async fn request<'k>(
        &self,
        view: RequestView,
        key: &'k PseudonymKey,
        is_closed: bool,
    ) -> Result<OrderRequest<'k>, CallFailure> {
        let cluster = self.cluster;
        let (view, is_unread) = wait_for_reading(cluster, view).await;
        Ok(OrderRequest {
            key,
            gaps: search_gaps(cluster, &view).await?,
            may_lack_records: may_lack_records(cluster, &view).await?,
            losses: losses::of_result(cluster, &view).await?,
            events: DoubtfulEvents::read(cluster, &view).await?,
            is_closed,
            is_unread,
            view,
        })
    }

    /// Describes an order for the letter that answers all its `requests`. `entries` is as in
    /// [`Self::for_letter`].
    ///
    /// # Errors
    /// Returns [`CallFailure`] if the cluster does not list its jurisdictions.
    pub async fn for_answer(
        &self,
        requests: &[OrderRequest<'_>],
        entries: Option<&[RequestId]>,
    ) -> Result<Facts, CallFailure> {
        let views = requests
            .iter()
            .map(|request| request.view.clone())
            .collect();
        let mut facts = self.facts(views, entries, &[]).await?;
        let unread = requests.iter().filter(|request| request.is_unread);
        facts.unread = unread.map(|request| request.view.id).collect();
        Ok(facts)
    }

    /// Returns the jurisdictions that accept the order of `view`.
    pub fn accepting(&self, view: &RequestView) -> BTreeSet<Jurisdiction> {
        let refusing = refusing_places(self.policies.iter().copied(), view);
        let accepts =
            |jurisdiction: &Jurisdiction| view.case.is_some() && !refusing.contains(jurisdiction);
        self.keys.keys().copied().filter(accepts).collect()
    }

    /// Makes the look-ups whose results a desk would have kept, for the order of `view`. Each
    /// jurisdiction logs them. Returns the notes, in which no mail is unread, and the standing that
    /// they follow from.
    ///
    /// # Errors
    /// Returns [`Failure`] if the cluster does not answer, or a file of the profile cannot be read.
    pub async fn look_up(
        &self,
        profile: &Profile,
        facts: &Facts,
        view: &RequestView,
        omissions: Omissions<'_>,
    ) -> Result<(Notes, Standing), Failure> {
        let cluster = self.cluster;
        let order = self.order;
        let requests = &facts.requests;
        let mut whereabouts = Box::pin(find_whereabouts(profile, cluster, order, requests)).await?;

        let mut left_out = BTreeSet::new();
        if let Some(only) = omissions.only {
            let description = cluster
                .describe()
                .await
                .or_fail("could not list the jurisdictions")?;
            left_out.extend(description.jurisdictions());
            left_out.remove(&only);
        }

        whereabouts.left_out.clone_from(&left_out);
        whereabouts.left_out.extend(omissions.unasked);
        let mut parts = PartStanding::of_others(requests, &order.targets, facts.now);
        parts.extend(
            omissions
                .silent
                .iter()
                .map(|jurisdiction| PartStanding::missing(*jurisdiction, false)),
        );

        let standing = standing(&whereabouts, &parts, false);

        // A jurisdiction that refuses the order makes the result partial only if it has records.
        for policy in self.policies {
            let jurisdiction = policy.jurisdiction();
            let has_records = standing.left_out().iter().any(|part| {
                part.jurisdiction == jurisdiction && matches!(part.cause, Cause::Records)
            });
            let instrument = view.case.as_ref().map(|case| &case.ticket.instrument);
            if !has_records && !policy.reach().accepts(view.request.forum, instrument) {
                left_out.remove(&jurisdiction);
            }
        }

        if requests
            .iter()
            .all(|view| view.request.purpose == Purpose::Search)
        {
            left_out.retain(|jurisdiction| whereabouts.searchable.contains(jurisdiction));
        }

        let notes = Notes {
            missing: standing.missing().to_vec(),
            left_out,
            contradiction: None,
            has_unread_mail: false,
        };
        Ok((notes, standing))
    }

    /// Works like [`Self::look_up`] for a request that has disclosed records. A letter about it
    /// always concerns only a part, so other jurisdictions do not matter.
    ///
    /// # Errors
    /// As [`Self::look_up`].
    pub async fn look_up_answered(
        &self,
        profile: &Profile,
        view: &RequestView,
    ) -> Result<Notes, Failure> {
        let lacks_some = lacks_some(profile, self.cluster, self.order, view).await?;
        Ok(Notes {
            missing: Vec::new(),
            left_out: BTreeSet::new(),
            contradiction: (!lacks_some).then_some(Obstacle::HasRecords),
            has_unread_mail: false,
        })
    }
}

/// Returns the requests that may be for another order. Unsigned ones are matched by their file
/// number, which a second order can use again. Without a case, only the latest of a jurisdiction
/// counts.
fn unrelated(
    order: &OrderSaid,
    keys: &Keys<'_>,
    requests: &[RequestView],
    entries: Option<&[RequestId]>,
) -> Vec<RequestId> {
    let kind = |view: &RequestView| {
        (
            view.request.jurisdiction,
            view.request.purpose == Purpose::Search,
        )
    };
    let has_later = |view: &RequestView| {
        requests
            .iter()
            .any(|other| kind(other) == kind(view) && other.logged_at > view.logged_at)
    };

    requests
        .iter()
        .filter(|view| is_unsigned(view))
        .filter(|view| match entries {
            Some(entries) => !entries.contains(&view.id),
            None => has_later(view) || names_others(order, keys, view),
        })
        .map(|view| view.id)
        .collect()
}

/// Returns whether an unsigned request is known to name none of the order's targets. One that
/// follows a search names the people found instead.
fn names_others(order: &OrderSaid, keys: &Keys<'_>, view: &RequestView) -> bool {
    let targets = &order.targets;
    let subjects = subjects(view);
    let may_follow_search = view.request.purpose != Purpose::Search
        && targets.iter().any(|name| number_or_address(name).is_some());
    let key = keys.get(&view.request.jurisdiction);
    key.is_some_and(|key| {
        let mut named = targets.iter().flat_map(|target| pseudonyms(key, target));
        is_unsigned(view)
            && !targets.is_empty()
            && !may_follow_search
            && !named.any(|subject| subjects.contains(&subject))
    })
}

fn is_unsigned(view: &RequestView) -> bool {
    view.case.iter().any(|case| case.ticket.signature.is_none())
}

/// Returns whether an answered request has found no records of one of its accounts or kinds.
/// Without the order's accounts, only a request for one kind of one subject is known to lack
/// nothing.
async fn lacks_some(
    profile: &Profile,
    cluster: &Cluster,
    order: &OrderSaid,
    view: &RequestView,
) -> Result<bool, Failure> {
    let request = &view.request;
    let Some(line) = request.scope.first() else {
        return Ok(false);
    };

    if order.accounts.is_empty() {
        let has_kinds = request
            .scope
            .iter()
            .any(|other| other.categories.len() > 1 || other.categories != line.categories);
        return Ok(has_kinds || request.subject_count().max(order.targets.len()) > 1);
    }

    let mut lines = Vec::new();
    for line in &request.scope {
        for kind in &line.categories {
            if lines
                .iter()
                .all(|known: &ScopeLine| known.categories != [*kind])
            {
                lines.push(ScopeLine {
                    categories: vec![*kind],
                    ..line.clone()
                });
            }
        }
    }

    for line in &lines {
        let asked = AskedAccounts {
            accounts: &order.accounts,
            line,
            case: &request.reference,
        };

        let here = [request.jurisdiction];
        let holdings = look_up(profile, cluster, asked, &here).await?;
        let found = holdings.looked.get(&request.jurisdiction);
        if found.is_some_and(|found| found.len() < order.accounts.len()) {
            return Ok(true);
        }
    }

    Ok(false)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{RequestState, Timestamp};

    use super::*;
    use crate::standing::tests::{key, order, request};

    #[test]
    fn an_earlier_order_with_the_same_file_number_is_unrelated() {
        let key = key();
        let de = "DE".parse().expect("a state");
        let keys = Keys::from([(de, &key)]);
        let numbered = |number: u8, account| RequestView {
            id: RequestId([number; 32]),
            logged_at: Timestamp(number.into()),
            ..request(de, account, RequestState::NoData)
        };
        let [ada, bob, again] = [numbered(1, "ada"), numbered(2, "bob"), numbered(3, "ada")];
        let first = ada.id;

        let second = bob.id;
        let case = [first];
        for (requests, entries, expected) in [
            (vec![ada.clone()], None, vec![]),
            (vec![bob.clone()], None, vec![second]),
            (vec![ada.clone(), again], None, vec![first]),
            (vec![ada, bob], Some(&case[..]), vec![second]),
        ] {
            assert_eq!(
                unrelated(&order("ada"), &keys, &requests, entries),
                expected
            );
        }
    }
}
