//! Reads one page of the review queue across all jurisdictions, merged by deadline. A jurisdiction
//! that does not answer is reported, and the others are still shown.

use std::fmt;
use std::str::FromStr;

use bailiwick_api::moment::Moment;
use bailiwick_api::queue::{QueueEntry, QueuePage, ReviewQueue, Seat};
use bailiwick_types::{Jurisdiction, ShardId, Timestamp};
use futures::future::{BoxFuture, join_all};

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// A position in the merged queue, from which the next page starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Bookmark {
    /// When the decision is due.
    pub due: Timestamp,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request's number within that jurisdiction.
    pub number: u32,
}

impl Bookmark {
    fn of(entry: &QueueEntry) -> Self {
        Self {
            due: entry.due.0,
            jurisdiction: entry.jurisdiction,
            number: entry.number,
        }
    }

    /// Converts this position in the merged review queue of all jurisdictions to a cursor for one
    /// jurisdiction's own queue.
    fn cursor_for_jurisdiction(self, jurisdiction: Jurisdiction) -> (Moment, u32) {
        let last = u32::MAX;
        match jurisdiction.cmp(&self.jurisdiction) {
            std::cmp::Ordering::Less => (self.due.into(), last),
            std::cmp::Ordering::Equal => (self.due.into(), self.number),
            std::cmp::Ordering::Greater => (Timestamp(self.due.0.saturating_sub(1)).into(), last),
        }
    }
}

impl fmt::Display for Bookmark {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            due,
            jurisdiction,
            number,
        } = self;
        write!(formatter, "{}-{jurisdiction}-{number}", due.0)
    }
}

/// The text is not a valid position in the review queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected the value of `next` from an earlier page")]
pub struct ParseBookmarkError;

impl FromStr for Bookmark {
    type Err = ParseBookmarkError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut parts = text.split('-');
        let mut part = || parts.next().ok_or(ParseBookmarkError);
        let due = part()?.parse().map_err(|_| ParseBookmarkError)?;
        let jurisdiction = part()?.parse().map_err(|_| ParseBookmarkError)?;
        let number = part()?.parse().map_err(|_| ParseBookmarkError)?;
        match parts.next() {
            None => Ok(Self {
                due: Timestamp(due),
                jurisdiction,
                number,
            }),
            Some(_) => Err(ParseBookmarkError),
        }
    }
}

/// Selects the part of the queue to read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueueAsk {
    /// The custody jurisdictions to include. An empty list means all.
    pub jurisdictions: Vec<Jurisdiction>,
    /// Begin after this entry.
    pub after: Option<Bookmark>,
    /// The maximum number of entries to return, from 1 to 1,000.
    pub limit: u32,
    /// If set, return only the requests that this slot's reviewer has not decided.
    pub seat: Option<Seat>,
}

/// A page of the queue over several jurisdictions.
#[derive(Clone, Debug, Default)]
pub struct Queue {
    /// The entries, the most urgent first.
    pub entries: Vec<QueueEntry>,
    /// Where the next page begins, when there is one.
    pub next: Option<Bookmark>,
    /// The number of waiting requests in all jurisdictions that answered.
    pub open: u32,
    /// The number of those waiting requests that are overdue.
    pub overdue: u32,
    /// The jurisdictions that did not answer, each with its error.
    pub missing: Vec<(Jurisdiction, CallFailure)>,
}

/// Reads a page of the queue.
///
/// # Errors
/// Returns [`CallFailure`] if the list of jurisdictions cannot be read.
pub fn review_queue<'a>(
    cluster: &'a Cluster,
    ask: &'a QueueAsk,
) -> BoxFuture<'a, Result<Queue, CallFailure>> {
    Box::pin(async move {
        let jurisdictions = if ask.jurisdictions.is_empty() {
            cluster.describe().await?.jurisdictions()
        } else {
            ask.jurisdictions.clone()
        };

        let pages = jurisdictions.into_iter().map(|jurisdiction| async move {
            let shard = ShardId::home(jurisdiction);
            let message = ReviewQueue {
                shard,
                after: ask
                    .after
                    .map(|after| after.cursor_for_jurisdiction(jurisdiction)),
                limit: ask.limit,
                seat: ask.seat,
            };
            let page = cluster
                .ask_shard(shard, calls::REVIEW_QUEUE, &message)
                .await;
            (jurisdiction, page)
        });
        Ok(merge(join_all(pages).await, ask.limit))
    })
}

fn merge(pages: Vec<(Jurisdiction, Result<QueuePage, CallFailure>)>, limit: u32) -> Queue {
    let mut queue = Queue::default();
    let mut more = false;
    for (jurisdiction, page) in pages {
        match page {
            Ok(page) => {
                queue.entries.extend(page.entries);
                queue.open += page.open;
                queue.overdue += page.overdue;
                more |= page.more;
            }
            Err(failure) => queue.missing.push((jurisdiction, failure)),
        }
    }

    queue.entries.sort_by_key(Bookmark::of);
    more |= queue.entries.len() > limit as usize;
    queue.entries.truncate(limit as usize);
    if more {
        queue.next = queue.entries.last().map(Bookmark::of);
    }

    queue
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bookmark_goes_on_behind_its_entry_everywhere() {
        let text = "1800-FR-7";
        let mark: Bookmark = text.parse().expect("a place");
        assert_eq!(mark.to_string(), text);
        let within = |jurisdiction: &str| {
            let (due, number) =
                mark.cursor_for_jurisdiction(jurisdiction.parse().expect("a state"));
            (due.0.0, number)
        };
        assert_eq!(within("DE"), (1800, u32::MAX));
        assert_eq!(within("FR"), (1800, 7));
        assert_eq!(within("US"), (1799, u32::MAX));
        for bad in ["", "1800", "1800-FR", "1800-FR-7-1", "x-FR-7", "1800-EU-7"] {
            assert_eq!(bad.parse::<Bookmark>(), Err(ParseBookmarkError), "{bad}");
        }
    }
}
