//! The recipient's side of a search (docs/explanation/cryptography.md section 14). The recipient
//! collects the approvers' shares, combines them into search tokens, and asks the vaults which
//! records have those tokens.
//!
//! Approvers do not rely on this result. Each verifies it separately before anything is disclosed.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use bailiwick_api::order::ReadOrder;
use bailiwick_api::search::{FindRecordPage, FindRecords};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::evidence::RecordOfToken;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::search::{FoundRecord, SearchEntry, SearchGap, SearchToken};
use bailiwick_threshold::{FoundToken, OpeningError, SearchedSession, SelectedRecord, find_tokens};
use bailiwick_types::{Category, Jurisdiction, RequestId, ShardId, SubjectPseudonym};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};
use crate::recipient::{ByPeriod, DiscloseError, Recipient, ReleaseMaterial, acknowledge};

/// The maximum number of search tokens sent to a vault in one call. A token finds the records of
/// one phone number or address in one session. A reply has at most 256 records, and few tokens
/// match more than two.
const TOKENS_PER_CALL: usize = 128;
/// The most records that a vault reads for one token. It keeps a lying vault from sending pages for
/// ever.
const RECORDS_PER_TOKEN: u32 = 65_536;
/// How often a list is read again because it has changed between two pages.
const RESTARTS: u32 = 3;

/// A record that contains a phone number or IP address that was searched for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The pseudonym of the number or address, as it appears in the search's scope.
    pub identifier: SubjectPseudonym,
    /// The record, with the proof that it contains this number or address.
    pub record: FoundRecord,
}

/// The result of a search.
#[derive(Debug)]
pub struct SearchResult {
    /// The search request as the vault reported it.
    pub view: RequestView,
    /// The records, in the order of their sessions.
    pub findings: Vec<Finding>,
    /// Whether every selected session could be searched.
    pub is_whole: bool,
    /// Whether one session had more records of a number or address than a vault can list, or they
    /// kept changing. If so, some subjects or ports may be missing from the result.
    pub has_more: bool,
}

impl Recipient {
    /// Finds the records of a search's numbers and addresses as soon as enough approvers have
    /// released their shares, waiting up to `patience`.
    ///
    /// # Errors
    /// [`DiscloseError`].
    pub fn search(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
        patience: Duration,
    ) -> BoxFuture<'_, Result<SearchResult, DiscloseError>> {
        Box::pin(async move {
            let (tokens, view, collected) = self
                .collect_and_combine(make_tokens, jurisdiction, request, patience, false)
                .await?;
            let mut records = Vec::new();

            let mut has_more = false;
            for (shard, indices) in collected.parts() {
                let (matches, is_cut_short) = self
                    .find_matching_records(*shard, view.id, indices, &tokens)
                    .await?;
                records.extend(matches);
                has_more |= is_cut_short;
            }

            let selected = collected.selected();
            let found = |record| finding(&view, selected, &tokens, record);
            let looked: BTreeSet<u32> = tokens.iter().map(|token| token.index).collect();
            Ok(SearchResult {
                findings: records.into_iter().filter_map(found).collect(),
                is_whole: looked.len() == selected.len(),
                has_more,
                view,
            })
        })
    }

    /// Tells the shard that a search's result was received. It reports zero records, because a
    /// search opens none.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn acknowledge_search<'a>(
        &'a self,
        result: &'a SearchResult,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        let view = &result.view;
        acknowledge(&self.cluster, view.request.jurisdiction, view.id, 0)
    }

    /// Reads the records that match the search tokens in one group, which has the selection's
    /// entries with these `indices`. Also returns whether some of a token's records could not be
    /// read. If the reply for several tokens is truncated, they are split into two
    /// smaller calls.
    async fn find_matching_records(
        &self,
        shard: ShardId,
        request: RequestId,
        indices: &Range<u32>,
        tokens: &[FoundToken],
    ) -> Result<(Vec<RecordOfToken>, bool), CallFailure> {
        // Each group numbers its own entries from zero.
        let tokens: Vec<_> = tokens
            .iter()
            .filter(|found| indices.contains(&found.index))
            .map(|found| (found.index - indices.start, found.token.0))
            .collect();

        let mut records = Vec::new();
        let mut has_more = false;
        let parts = tokens.chunks(TOKENS_PER_CALL).rev();
        let mut waiting: Vec<_> = parts.map(|part| (part, Pages::default())).collect();
        while let Some((part, mut pages)) = waiting.pop() {
            let find = FindRecords {
                shard,
                request,
                tokens: part.to_vec(),
            };
            let page = FindRecordPage::new(find, pages.skip);
            let found = self
                .cluster
                .ask_shard(shard, calls::FIND_RECORD_PAGE, &page)
                .await?;
            if found.more && part.len() > 1 {
                let (first, second) = part.split_at(part.len() / 2);
                waiting.extend([(second, Pages::default()), (first, Pages::default())]);
                continue;
            }

            let place = |record: &RecordOfToken| {
                let label = &record.label;
                (record.index, label.sid, label.block, label.index)
            };
            let (new, progress) = pages.add(found.records, found.more, place);
            records.extend(new);
            match progress {
                Progress::Unfinished => waiting.push((part, pages)),
                Progress::Incomplete => has_more = true,
                Progress::Complete => {}
            }
        }

        for record in &mut records {
            record.index = record.index.saturating_add(indices.start);
        }

        Ok((records, has_more))
    }
}

/// The pages that have been read of one list of matches.
///
/// A vault makes the list anew for each page, so a deletion moves later records forward. Each page
/// therefore begins with the last record of the one before. If it begins with an unknown record
/// instead, some may have been skipped, and the list is read again.
struct Pages<Place> {
    /// The number of records to leave out of the next page.
    skip: u32,
    seen: BTreeSet<Place>,
    restarts: u32,
}

/// How far a list of matches has been read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    /// Another page must be read.
    Unfinished,
    Complete,
    /// Some records cannot be read.
    Incomplete,
}

impl<Place> Default for Pages<Place> {
    fn default() -> Self {
        Self {
            skip: 0,
            seen: BTreeSet::new(),
            restarts: 0,
        }
    }
}

impl<Place: Ord> Pages<Place> {
    /// Takes the page that starts at `self.skip`, and returns its new records. `more` is whether
    /// the vault has left any out, and `place` identifies a record.
    fn add<Record>(
        &mut self,
        mut page: Vec<Record>,
        more: bool,
        place: impl Fn(&Record) -> Place,
    ) -> (Vec<Record>, Progress) {
        let is_known = |record: &Record| self.seen.contains(&place(record));
        if self.skip > 0 && !page.first().is_some_and(is_known) {
            if self.restarts == RESTARTS {
                return (Vec::new(), Progress::Incomplete);
            }
            self.restarts += 1;
            self.skip = 0;
            return (Vec::new(), Progress::Unfinished);
        }

        let read = self.skip + page.len() as u32;
        let progress = if !more {
            Progress::Complete
        } else if page.len() > 1 && read < RECORDS_PER_TOKEN {
            self.skip = read - 1;
            Progress::Unfinished
        } else {
            Progress::Incomplete
        };
        page.retain(|record| self.seen.insert(place(record)));
        (page, progress)
    }
}

/// Lists the stored records that a search cannot cover. The list is empty for other kinds of
/// request.
///
/// # Errors
/// [`CallFailure`].
pub fn search_gaps<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
) -> BoxFuture<'a, Result<Vec<SearchGap>, CallFailure>> {
    Box::pin(async move {
        if view.request.purpose != Purpose::Search {
            return Ok(Vec::new());
        }
        let shard = ShardId::home(view.request.jurisdiction);
        let message = ReadOrder {
            shard,
            request: view.id,
        };
        cluster
            .ask_shard(shard, calls::READ_SEARCH_GAPS, &message)
            .await
    })
}

/// Combines the approvers' shares into search tokens, the keyed hashes that find a phone number or
/// address in each selected session. Also returns whether every session has a token.
fn make_tokens(
    request: RequestId,
    by_period: &ByPeriod<'_>,
    view: &RequestView,
    collected: &ReleaseMaterial,
) -> Result<(Vec<FoundToken>, bool), OpeningError> {
    let session = |entry: &SelectedRecord| SearchedSession {
        sid: entry.label.sid,
        kid: entry.kid,
        category: entry.label.category,
        identifier: entry.label.subject,
    };
    let sessions: Vec<SearchedSession> = collected.selected().iter().map(session).collect();
    let selection = &view.selection;
    let partials = collected.partials();
    let tokens = find_tokens(by_period, request, selection, &sessions, partials)?;
    let looked: BTreeSet<u32> = tokens.iter().map(|token| token.index).collect();
    let is_whole = looked.len() == sessions.len();
    Ok((tokens, is_whole))
}

/// Pairs a record with the proof of which number or address it contains. Returns `None` if the
/// vault returned a record that was not asked for, or an address that was seen outside the search's
/// time window.
fn finding(
    view: &RequestView,
    selected: &[SelectedRecord],
    tokens: &[FoundToken],
    record: RecordOfToken,
) -> Option<Finding> {
    let entry = &selected.get(record.index as usize)?.label;
    let token = SearchToken::behind(record.label.category, &record.ciphertext)?;
    let is_asked = |found: &&FoundToken| found.index == record.index && found.token == token;
    let Some(found) = tokens.iter().find(is_asked) else {
        tracing::warn!(
            index = record.index,
            "the vault showed a record with another search token"
        );
        return None;
    };

    let label = &record.label;
    let is_same = (label.sid, label.category) == (entry.sid, entry.category);
    let line = SearchEntry::line(&view.request.scope, entry.index)?;
    let is_meant = label.category == Category::Phone
        || line.covers(&line.subject, label.category, label.minute);

    (is_same && is_meant).then(|| Finding {
        identifier: line.subject,
        record: FoundRecord {
            header: record.header,
            manifest: record.manifest,
            signature: record.signature,
            label: record.label,
            alpha: record.alpha,
            ciphertext: record.ciphertext.to_vec(),
            proof: record.proof,
            values: found.values.clone(),
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: usize = 256;

    /// Reads a list that `change` may alter before each page, given the page's number. With
    /// `is_cut`, the vault always says that it has left records out.
    fn read(
        mut list: Vec<u32>,
        is_cut: bool,
        mut change: impl FnMut(usize, &mut Vec<u32>),
    ) -> (Vec<u32>, Progress) {
        let mut pages = Pages::default();
        let mut records = Vec::new();
        let mut progress = Progress::Unfinished;
        let mut number = 0;
        while progress == Progress::Unfinished {
            change(number, &mut list);
            number += 1;
            let rest = list.get(pages.skip as usize..).unwrap_or_default();
            let page = rest[..rest.len().min(PAGE)].to_vec();
            let new;
            (new, progress) = pages.add(page, is_cut || rest.len() > PAGE, |record| *record);
            records.extend(new);
        }
        (records, progress)
    }

    #[test]
    fn every_match_is_read_once() {
        for count in [0, 1, 256, 257, 511, 512, 4000, RECORDS_PER_TOKEN - 1] {
            let list = Vec::from_iter(0..count);
            let read = read(list.clone(), false, |_, _| ());
            assert!(read == (list, Progress::Complete), "{count} records");
        }
    }

    #[test]
    fn a_change_between_two_pages_hides_no_other_match() {
        let changes: [fn(&mut Vec<u32>); 4] = [
            |list| list.retain(|record| *record != 5),
            |list| list.retain(|record| *record >= 10),
            |list| list.retain(|record| *record >= 500),
            |list| list.insert(0, 0),
        ];
        for (case, change) in changes.into_iter().enumerate() {
            let list = Vec::from_iter(1..600);
            let (mut records, progress) = read(list.clone(), false, |page, list| {
                if page == 2 {
                    change(list);
                }
            });
            records.sort_unstable();
            assert_eq!((records, progress), (list, Progress::Complete), "{case}");
        }
    }

    #[test]
    fn a_list_that_cannot_be_read_to_its_end_is_incomplete() {
        let list = Vec::from_iter(0..4000);
        let cut = read(list.clone(), true, |_, _| ());
        assert_eq!(cut, (list.clone(), Progress::Incomplete));

        let shrinking = read(list, false, |_, list| {
            list.remove(0);
        });
        assert_eq!(shrinking.1, Progress::Incomplete);

        let endless = read(Vec::from_iter(0..2 * RECORDS_PER_TOKEN), false, |_, _| ());
        assert_eq!(endless.1, Progress::Incomplete);
    }
}
