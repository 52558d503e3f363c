//! Searches all of a shard's requests, open or ended, by the words that a person types.
//!
//! A search reads every request's row once, and keeps only one page in memory. There is no index,
//! and a request's subjects are never compared.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::CASE_NUMBER_PART;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, RequestId, RequestState, Timestamp, searchable};

use super::requests::{MIN_ID_PREFIX_DIGITS, by_request, request_view};
use crate::cases::order_files::part_key;
use crate::state::PAGE;
use crate::state::rows::RequestRow;
use crate::state::tables::{FILES, REQUESTS};

/// Selects a page of requests, which are ordered by log time and then by id.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CaseQuery {
    /// The words that must all match, each with the authorities whose titles contain it.
    pub words: Vec<(String, Vec<Name>)>,
    /// The states to list. If it is empty, all states are listed.
    pub states: Vec<RequestState>,
    /// The position next to which the page lies, or `None` for the first page.
    pub from: Option<(Timestamp, RequestId)>,
    /// Whether the page has the requests that are newer than `from`, and not the older ones.
    pub newer: bool,
    /// The maximum number of requests to return.
    pub limit: usize,
}

/// A page of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CasePage {
    /// The requests, the newest first.
    pub requests: Vec<RequestView>,
    /// The number of requests in each state that match the words.
    pub totals: Vec<(RequestState, u32)>,
    /// The number of matching requests at the query's position or on its other side.
    pub passed: u32,
}

/// One word of a search, prepared for comparing.
struct Word<'a> {
    text: String,
    authorities: BTreeSet<&'a Name>,
    /// The word as a desk's case number, if it has that form.
    case_number: Option<[u8; 4]>,
}

impl Word<'_> {
    /// Returns whether the word matches a request. `names` has the request's reference, authority
    /// and clerk in searchable form.
    fn matches(&self, id: &RequestId, request: &DisclosureRequest, names: &[String; 3]) -> bool {
        let [reference, authority, clerk] = names;
        reference.contains(&self.text)
            || authority.contains(&self.text)
            || *clerk == self.text
            || self.authorities.contains(&request.authority)
            || (self.text.len() >= MIN_ID_PREFIX_DIGITS
                && id.to_string().to_ascii_uppercase().starts_with(&self.text))
    }
}

fn all_match(
    store: &dyn ReadStore,
    words: &[Word<'_>],
    id: &RequestId,
    request: &DisclosureRequest,
) -> Result<bool, StoreError> {
    if words.is_empty() {
        return Ok(true);
    }

    let names = [
        request.reference.as_str(),
        request.authority.as_str(),
        request.entered_by.as_str(),
    ]
    .map(searchable);
    for word in words
        .iter()
        .filter(|word| !word.matches(id, request, &names))
    {
        let Some(number) = word.case_number else {
            return Ok(false);
        };
        let stored = store.get(FILES, &part_key(id, 0, CASE_NUMBER_PART))?;
        if stored.is_none_or(|stored| stored != number) {
            return Ok(false);
        }
    }

    Ok(true)
}

/// Returns a page of the requests that match a query at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn search_cases(
    store: &dyn ReadStore,
    query: &CaseQuery,
    now: Timestamp,
) -> Result<CasePage, StoreError> {
    let words: Vec<Word<'_>> = query
        .words
        .iter()
        .map(|(text, authorities)| Word {
            text: searchable(text),
            authorities: authorities.iter().collect(),
            case_number: Some(searchable(text))
                .filter(|text| text.len() == 8)
                .and_then(|text| u32::from_str_radix(&text, 16).ok())
                .map(u32::to_be_bytes),
        })
        .collect();

    let limit = query.limit.clamp(1, PAGE);
    let mut totals: BTreeMap<&'static str, u32> = BTreeMap::new();
    let mut nearest = BTreeMap::new();
    let mut passed = 0;
    for found in by_request::<RequestRow>(store, REQUESTS) {
        let (id, row) = found?;
        if !all_match(store, &words, &id, &row.request)? {
            continue;
        }

        let state = row.state_at(now);
        *totals.entry(state.as_str()).or_default() += 1;
        if !query.states.is_empty() && !query.states.contains(&state) {
            continue;
        }

        let position = (row.logged_at, id);
        let is_passed = |from| position == from || (position > from) != query.newer;
        if query.from.is_some_and(is_passed) {
            passed += 1;
            continue;
        }

        nearest.insert(position, row);
        if nearest.len() > limit && query.newer {
            nearest.pop_last();
        } else if nearest.len() > limit {
            nearest.pop_first();
        }
    }

    Ok(CasePage {
        requests: nearest
            .into_iter()
            .rev()
            .map(|((_, id), row)| request_view(store, id, row, now))
            .collect::<Result<_, _>>()?,
        totals: RequestState::ALL
            .into_iter()
            .filter_map(|state| Some((state, *totals.get(state.as_str())?)))
            .collect(),
        passed,
    })
}
