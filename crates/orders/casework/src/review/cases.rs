//! Searches the requests of several jurisdictions, and merges the results into one list with the
//! newest first.

use std::collections::BTreeMap;

use bailiwick_api::cases::{
    CASES_PAGE, CaseList, CaseSearch, FoundCases, SEARCH_WORDS, SearchCases, StateTotal,
};
use bailiwick_client::{Cluster, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_service::http::Problem;
use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{
    Jurisdiction, Name, RequestId, RequestState, ShardId, Timestamp, searchable,
};
use futures::future::join_all;
use unicode_normalization::UnicodeNormalization;

use super::{search_places, views};
pub use crate::display_name::unaccented;

/// The default number of requests in a page.
const PAGE: u32 = 50;

/// A request's position in the list.
type Position = (Timestamp, RequestId);

/// A search whose parameters have been checked.
#[derive(Debug)]
pub struct Search {
    words: Vec<String>,
    states: Vec<RequestState>,
    from: Option<Position>,
    newer: bool,
    limit: u32,
}

impl Search {
    /// Checks the parameters of a search.
    ///
    /// # Errors
    /// Returns a [`Problem`] that names the invalid parameter.
    pub fn new(asked: &CaseSearch) -> Result<Self, Problem> {
        let text = asked.q.as_deref().unwrap_or_default();
        let words: Vec<String> = text
            .split_whitespace()
            .filter(|word| word.contains(char::is_alphanumeric))
            .map(|word| word.nfc().collect())
            .collect();
        if words.len() > SEARCH_WORDS || words.concat().len() > TEXT_BYTES {
            let reason = "more than 32 words or 1,024 bytes";
            return Err(Problem::input("q", "length", reason));
        }

        let states = asked
            .states
            .iter()
            .flat_map(|states| states.split_terminator(','))
            .map(RequestState::from_word)
            .collect::<Option<Vec<_>>>()
            .ok_or_else(|| Problem::input("states", "unknown", "not the name of a state"))?;

        let from = match (&asked.after, &asked.before) {
            (None, None) => None,
            (Some(after), None) => Some(parse_position("after", after)?),
            (None, Some(before)) => Some(parse_position("before", before)?),
            (Some(_), Some(_)) => {
                let reason = "give only one of them";
                return Err(Problem::input("after, before", "malformed", reason));
            }
        };

        let limit = asked.limit.unwrap_or(PAGE);
        if !(1..=CASES_PAGE).contains(&limit) {
            return Err(Problem::input("limit", "range", "outside 1 to 200"));
        }

        Ok(Self {
            words,
            states: RequestState::ALL
                .into_iter()
                .filter(|state| states.contains(state))
                .collect(),
            from,
            newer: asked.before.is_some(),
            limit,
        })
    }

    /// Returns whether this is the first page of a search by words alone, and `text` has all the
    /// words.
    pub fn finds(&self, text: &str) -> bool {
        let text = unaccented(text);
        !self.words.is_empty()
            && self.from.is_none()
            && self.states.is_empty()
            && self
                .words
                .iter()
                .all(|word| text.contains(&unaccented(word)))
    }

    /// Runs the search in the given jurisdictions. `titles` has the authorities' display names,
    /// which vaults do not know. Of several jurisdictions, only those that have a file number get
    /// it.
    pub async fn run(
        &self,
        cluster: &Cluster,
        jurisdictions: &[Jurisdiction],
        titles: &BTreeMap<Name, String>,
    ) -> CaseList {
        let words = self.with_authorities(titles);
        let (jurisdictions, silent) = search_places::choose(cluster, jurisdictions, &words).await;
        let pages: Vec<_> = jurisdictions
            .iter()
            .map(|jurisdiction| {
                let mut ask = SearchCases::new(ShardId::home(*jurisdiction), self.limit);
                ask.words.clone_from(&words);
                ask.states.clone_from(&self.states);
                ask.from = self.from;
                ask.newer = self.newer;
                async move {
                    let found = cluster.send(ask.shard, calls::SEARCH_CASES, &ask).await;
                    (ask.shard.jurisdiction, found.ok())
                }
            })
            .collect();

        let mut pages = join_all(pages).await;
        pages.extend(silent.into_iter().map(|jurisdiction| (jurisdiction, None)));
        self.merge(pages)
    }

    /// Pairs each word with the authorities whose titles contain it.
    fn with_authorities(&self, titles: &BTreeMap<Name, String>) -> Vec<(String, Vec<Name>)> {
        self.words
            .iter()
            .map(|word| {
                let wanted = unaccented(word);
                let authorities = titles
                    .iter()
                    .filter(|(_, title)| unaccented(title).contains(&wanted))
                    // Vaults match ids themselves, and a common word would name thousands.
                    .filter(|(id, _)| !searchable(id.as_str()).contains(&searchable(word)))
                    .map(|(authority, _)| authority.clone());
                (word.clone(), authorities.collect())
            })
            .collect()
    }

    fn merge(&self, pages: Vec<(Jurisdiction, Option<FoundCases>)>) -> CaseList {
        let mut list = CaseList::default();
        let mut requests: Vec<RequestView> = Vec::new();
        let mut totals: Vec<(RequestState, u32)> = Vec::new();
        let mut passed: u32 = 0;
        for (jurisdiction, page) in pages {
            let Some(page) = page else {
                list.missing.push(jurisdiction);
                continue;
            };
            requests.extend(page.requests);
            totals.extend(page.totals);
            passed = passed.saturating_add(page.passed);
        }

        for state in RequestState::ALL {
            let count = totals
                .iter()
                .filter(|(counted, _)| *counted == state)
                .fold(0, |sum: u32, (_, count)| sum.saturating_add(*count));
            if count > 0 {
                list.totals.push(StateTotal::new(state, count));
            }
            if self.states.is_empty() || self.states.contains(&state) {
                list.total = list.total.saturating_add(count);
            }
        }

        requests.sort_by_key(|view| std::cmp::Reverse((view.logged_at, view.id)));
        let surplus = requests.len().saturating_sub(self.limit as usize);
        let page = if self.newer {
            &requests[surplus..]
        } else {
            &requests[..requests.len() - surplus]
        };

        let beyond = list
            .total
            .saturating_sub(passed)
            .saturating_sub(page.len() as u32);
        let (earlier, later) = if self.newer {
            (beyond, passed)
        } else {
            (passed, beyond)
        };

        list.offset = earlier;
        if earlier > 0 {
            list.previous = page.first().map(position_text);
        }
        if later > 0 {
            list.next = page.last().map(position_text);
        }
        list.requests = page.iter().map(views::unsignable).collect();

        list
    }
}

fn position_text(view: &RequestView) -> String {
    format!("{}-{}", view.logged_at.0, view.id)
}

fn parse_position(field: &str, text: &str) -> Result<Position, Problem> {
    let parse = || -> Option<Position> {
        let (time, id) = text.split_once('-')?;
        Some((Timestamp(time.parse().ok()?), id.parse().ok()?))
    };
    let reason = "expected the value of `next` or `previous` from another page";
    parse().ok_or_else(|| Problem::input(field, "malformed", reason))
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests::{in_review, request};

    use super::*;

    fn search(change: impl FnOnce(&mut CaseSearch)) -> Result<Search, Problem> {
        let mut asked = CaseSearch::default();
        change(&mut asked);
        Search::new(&asked)
    }

    /// Answers a search as a vault would whose requests were logged at these times.
    fn vault(search: &Search, code: &str, times: &[u64]) -> (Jurisdiction, Option<FoundCases>) {
        let (mut ahead, passed): (Vec<u64>, Vec<u64>) = times.iter().partition(|time| {
            search
                .from
                .is_none_or(|(from, _)| **time != from.0 && (**time > from.0) == search.newer)
        });
        if !search.newer {
            ahead.reverse();
        }

        let mut found = FoundCases::default();
        found.totals = vec![(RequestState::InReview, times.len() as u32)];
        found.passed = passed.len() as u32;

        for time in ahead.into_iter().take(search.limit as usize) {
            let mut view = in_review(request(code), Awaited::Recipient);
            view.logged_at = Timestamp(time);
            found.requests.push(view);
        }

        (code.parse().expect("a state"), Some(found))
    }

    fn page(after: Option<String>, before: Option<String>) -> (Vec<u64>, CaseList) {
        let search = search(|asked| {
            asked.after = after;
            asked.before = before;
            asked.limit = Some(3);
        })
        .expect("valid");
        let list = search.merge(vec![
            vault(&search, "DE", &[1, 2, 3, 7]),
            vault(&search, "FR", &[4, 5, 6]),
            ("US".parse().expect("a state"), None),
        ]);
        let times = list.requests.iter().map(|request| request.received_at.0.0);
        (times.collect(), list)
    }

    #[test]
    fn pages_of_several_jurisdictions_go_forwards_and_back() {
        let (times, first) = page(None, None);
        assert_eq!((times, first.total, first.offset), (vec![7, 6, 5], 7, 0));
        assert_eq!((&first.previous, first.missing.len()), (&None, 1));
        assert!(first.requests[0].to_sign.request.is_empty());
        let (times, second) = page(first.next.clone(), None);
        assert_eq!((times, second.offset), (vec![4, 3, 2], 3));
        let (times, last) = page(second.next.clone(), None);
        assert_eq!((times, last.offset, &last.next), (vec![1], 6, &None));
        assert_eq!(page(None, last.previous).1, second);
        assert_eq!(page(None, second.previous).1, first);
    }

    #[test]
    fn an_authority_is_found_by_its_title_without_accents() {
        let court: Name = "tj-94".parse().expect("a name");
        let titles = BTreeMap::from([(court.clone(), "Tribunal de Créteil".to_owned())]);
        let search = search(|asked| asked.q = Some("CRETEIL, – 26/7".to_owned())).expect("valid");
        assert_eq!(
            search.with_authorities(&titles),
            [
                ("CRETEIL,".to_owned(), vec![court]),
                ("26/7".to_owned(), Vec::new())
            ]
        );
        assert!(search.finds("Créteil: réquisition 26-7") && !search.finds("Créteil: 26-8"));
    }

    #[test]
    fn invalid_parameters_are_refused() {
        assert!(search(|asked| asked.q = Some("a ".repeat(33))).is_err());
        assert!(search(|asked| asked.states = Some("closed,lost".to_owned())).is_err());
        assert!(search(|asked| asked.after = Some("7".to_owned())).is_err());
        assert!(search(|asked| asked.limit = Some(0)).is_err());
    }
}
