//! Handles the calls with which people search all requests, and read the history of one.

use bailiwick_api::Refusal;
use bailiwick_api::cases::{CASES_PAGE, FoundCases, ReadHistory, SEARCH_WORDS, SearchCases};
use bailiwick_daemon::clock;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_shard::query::{self, CaseQuery};
use bailiwick_types::Identity;
use bailiwick_types::limits::TEXT_BYTES;

use crate::Vault;

/// The maximum number of authorities and states in a search, which bounds the work for each
/// request.
const MAX_NAMES: usize = 16_384;

impl Vault {
    pub(crate) async fn search_cases(
        &self,
        peer: &Identity,
        ask: SearchCases,
    ) -> Result<FoundCases, Refusal> {
        self.check_enrolled(peer, ask.shard).await?;
        let bytes: usize = ask.words.iter().map(|(word, _)| word.len()).sum();
        let authorities: usize = ask.words.iter().map(|(_, named)| named.len()).sum();
        let names = authorities + ask.states.len();
        if ask.words.len() > SEARCH_WORDS || bytes > TEXT_BYTES || names > MAX_NAMES {
            return Err(Refusal::Malformed(format!(
                "a search may have {SEARCH_WORDS} words, {TEXT_BYTES} bytes and {MAX_NAMES} authorities"
            )));
        }

        let asked = CaseQuery {
            words: ask.words,
            states: ask.states,
            from: ask.from,
            newer: ask.newer,
            limit: ask.limit.min(CASES_PAGE) as usize,
        };

        let now = clock::now();
        let page = self
            .query(ask.shard, move |store| {
                query::search_cases(store, &asked, now)
            })
            .await?;
        self.confirm_empty_requests(ask.shard, &page.requests)
            .await?;

        let mut found = FoundCases::default();
        found.requests = page.requests;
        found.totals = page.totals;
        found.passed = page.passed;
        Ok(found)
    }

    pub(crate) async fn read_history(
        &self,
        peer: &Identity,
        ask: ReadHistory,
    ) -> Result<Vec<OpenedLeaf>, Refusal> {
        self.check_enrolled(peer, ask.shard).await?;
        self.query(ask.shard, move |store| query::history(store, ask.request))
            .await?
            .ok_or_else(|| Refusal::NotFound(format!("request {}", ask.request)))
    }
}
