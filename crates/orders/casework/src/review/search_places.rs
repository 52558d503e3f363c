//! Chooses the jurisdictions that get the words of a search, so that a court's file number does not
//! reach one that never got the order. They list their requests first, and the words are compared
//! here.
//!
//! A list has neither clerks nor case numbers. A word that may be one of them therefore keeps a
//! search from a jurisdiction only if it is part of a listed file number.

use std::collections::BTreeSet;

use bailiwick_api::request::{ListRequests, RequestSummary};
use bailiwick_client::{Cluster, calls};
use bailiwick_types::{Jurisdiction, Name, RequestId, ShardId, searchable};
use futures::future::join_all;

/// The number of requests that a jurisdiction lists at a time.
const PAGE: u32 = 1000;
/// The number of pages after which a list counts as incomplete, so that a vault cannot keep the
/// caller busy.
const PAGES: usize = 1000;
/// The number of digits in a desk's case number, and in the shortest prefix of an id.
const SHORT_DIGITS: usize = 8;

/// A word that may be part of a file number, because it has a digit.
struct NumberWord<'a> {
    text: String,
    authorities: &'a [Name],
    may_be_clerk_or_case: bool,
}

/// The words that a jurisdiction's requests match, by their positions.
#[derive(Default)]
struct Matches {
    /// The words that are part of a file number.
    in_references: BTreeSet<usize>,
    /// The sets of words that a single request matches.
    together: BTreeSet<BTreeSet<usize>>,
}

impl Matches {
    fn add(&mut self, words: &[NumberWord<'_>], summary: &RequestSummary) {
        let reference = searchable(&summary.reference);
        let authority = searchable(summary.authority.as_str());
        let id = summary.id.to_string().to_ascii_uppercase();
        let mut matched = BTreeSet::new();
        for (at, word) in words.iter().enumerate() {
            if reference.contains(&word.text) {
                self.in_references.insert(at);
                matched.insert(at);
            } else if authority.contains(&word.text)
                || word.authorities.contains(&summary.authority)
                || (word.text.len() >= SHORT_DIGITS && id.starts_with(&word.text))
            {
                matched.insert(at);
            }
        }

        self.together.insert(matched);
    }
}

/// Returns the `jurisdictions` that may get a search for these words, and those that did not list
/// their requests.
pub(super) async fn choose(
    cluster: &Cluster,
    jurisdictions: &[Jurisdiction],
    words: &[(String, Vec<Name>)],
) -> (Vec<Jurisdiction>, Vec<Jurisdiction>) {
    let words = number_words(words);
    if words.is_empty() || jurisdictions.len() < 2 {
        return (jurisdictions.to_vec(), Vec::new());
    }

    let mut listing = Vec::new();
    for jurisdiction in jurisdictions {
        listing.push(list_matches(cluster, *jurisdiction, &words));
    }
    let lists = join_all(listing).await;
    choose_among(jurisdictions, &lists, &words)
}

fn number_words(words: &[(String, Vec<Name>)]) -> Vec<NumberWord<'_>> {
    words
        .iter()
        .filter(|(word, _)| word.contains(char::is_numeric) && word.parse::<RequestId>().is_err())
        .map(|(word, authorities)| {
            let text = searchable(word);
            let is_case = text.len() == SHORT_DIGITS && u32::from_str_radix(&text, 16).is_ok();
            NumberWord {
                may_be_clerk_or_case: !word.contains('/')
                    && (is_case || text.starts_with(char::is_alphabetic)),
                text,
                authorities,
            }
        })
        .collect()
}

/// Compares the words with all of a jurisdiction's requests. Returns `None` if its list is
/// incomplete.
async fn list_matches(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    words: &[NumberWord<'_>],
) -> Option<Matches> {
    let shard = ShardId::home(jurisdiction);
    let mut list = ListRequests {
        shard,
        after: None,
        limit: PAGE,
        open_only: false,
    };

    let mut matches = Matches::default();
    for _ in 0..PAGES {
        let page = cluster
            .send(shard, calls::LIST_REQUESTS, &list)
            .await
            .ok()?;
        for summary in &page.requests {
            matches.add(words, summary);
        }

        if !page.more {
            return Some(matches);
        }

        list.after = Some(page.requests.last()?.id);
    }

    None
}

fn choose_among(
    jurisdictions: &[Jurisdiction],
    lists: &[Option<Matches>],
    words: &[NumberWord<'_>],
) -> (Vec<Jurisdiction>, Vec<Jurisdiction>) {
    let mut required: BTreeSet<usize> = words
        .iter()
        .enumerate()
        .filter_map(|(at, word)| (!word.may_be_clerk_or_case).then_some(at))
        .collect();
    for list in lists.iter().flatten() {
        required.extend(&list.in_references);
    }

    let mut chosen = Vec::new();
    let mut silent = Vec::new();
    for (jurisdiction, list) in jurisdictions.iter().zip(lists) {
        match list {
            Some(list) if list.together.iter().any(|set| set.is_superset(&required)) => {
                chosen.push(*jurisdiction);
            }
            Some(_) => {}
            None => silent.push(*jurisdiction),
        }
    }

    (chosen, silent)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{RequestState, Timestamp};

    use super::*;

    /// Returns who gets a search, if DE and FR have one request each and US does not answer.
    fn chosen(text: &str) -> String {
        let places: [Jurisdiction; 3] =
            ["DE", "FR", "US"].map(|code| code.parse().expect("a state"));
        let typed: Vec<(String, Vec<Name>)> = text
            .split(' ')
            .map(|word| (word.to_owned(), Vec::new()))
            .collect();
        let words = number_words(&typed);

        let list = |id: u8, jurisdiction: Jurisdiction, reference: &str| {
            let summary = RequestSummary {
                id: RequestId([id; 32]),
                jurisdiction,
                forum: jurisdiction,
                authority: "court-9".parse().expect("a name"),
                reference: reference.to_owned(),
                state: RequestState::InReview,
                count: 1,
                not_after: Timestamp(0),
                workflow_approvals: Vec::new(),
                legal_approvals: Vec::new(),
            };

            let mut matches = Matches::default();
            matches.add(&words, &summary);
            Some(matches)
        };

        let lists = [
            list(0x11, places[0], "1 Js 4711/26"),
            list(0x22, places[1], "PV-2026-88"),
            None,
        ];
        let (chosen, silent) = choose_among(&places, &lists, &words);
        assert_eq!(silent, [places[2]]);

        let codes: Vec<String> = chosen.iter().map(ToString::to_string).collect();
        codes.join(" ")
    }

    #[test]
    fn a_file_number_goes_only_to_jurisdictions_that_have_it() {
        assert_eq!(chosen("1 Js 4711/26"), "DE");
        assert_eq!(chosen("pv-2026-88"), "FR");
        assert_eq!(chosen("clerk-1 4711"), "DE");
        assert_eq!(chosen("2222222222"), "FR");
        assert_eq!(chosen("2026/4712"), "");
        for other in ["clerk-1", "court-9", "0a1b2c3d"] {
            assert_eq!(chosen(other), "DE FR", "{other}");
        }
    }
}
