//! Finds out what weakens a search's links, for the accounts of which no package says it because
//! they have no records.

use std::collections::BTreeSet;

use bailiwick_answer::link_doubts::LinkDoubts;
use bailiwick_client::numbers::doubtful_endings;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_types::{Category, RequestState, SubjectPseudonym};

use super::{OrderRequest, SearchSummary, Target, WholeOrder};
use crate::declared_thefts::ask_partitions;

/// The facts from the vaults that can put a link in doubt.
#[derive(Clone, Debug, Default)]
pub struct DoubtfulEvents {
    /// For a search, the declared thefts.
    pub(super) thefts: Vec<DeclaredTheft>,
    /// For another request, the subjects that have a doubtful ending before the end of its period.
    pub(super) ended: BTreeSet<SubjectPseudonym>,
}

impl DoubtfulEvents {
    /// Asks the vaults about a request, if it has a result.
    ///
    /// # Errors
    /// [`CallFailure`] when the vaults do not answer.
    pub async fn read(cluster: &Cluster, view: &RequestView) -> Result<Self, CallFailure> {
        let mut events = Self::default();
        if view.state != RequestState::NoData && !view.state.is_disclosed() {
            return Ok(events);
        }

        let request = &view.request;
        if request.purpose == Purpose::Search {
            events.thefts = ask_partitions(cluster, view).await?;
        } else {
            // A phone record that was opened has its own doubtful end.
            let last_end = request
                .scope
                .iter()
                .filter(|line| line.categories == [Category::Ip])
                .map(|line| line.to)
                .max();
            if let Some(end) = last_end {
                let endings = doubtful_endings(cluster, request.jurisdiction, view.id).await?;
                events.ended = endings
                    .iter()
                    .filter(|ending| ending.minute < end)
                    .map(|ending| ending.subject)
                    .collect();
            }
        }

        Ok(events)
    }
}

impl WholeOrder<'_> {
    /// Returns the doubts about the people whom `search` has found for a target.
    pub(super) fn link_doubts(
        &self,
        search: &OrderRequest<'_>,
        summary: &SearchSummary,
        target: &Target,
    ) -> LinkDoubts {
        let Some((people, matches)) = summary.people.get(&target.name) else {
            return LinkDoubts::default();
        };

        let origins = || summary.origins.get(&target.name).into_iter().flatten();
        let mut pseudonyms = people
            .iter()
            .flat_map(|person| search.key.all_pseudonyms(*person));
        let has_ended = |subject| {
            self.requests
                .iter()
                .any(|request| request.events.ended.contains(&subject))
        };

        LinkDoubts {
            late_links: origins()
                .filter(|origin| self.order.issued_at.is_some_and(|at| origin.is_after(at)))
                .count(),
            suspect_links: origins()
                .filter(|origin| origin.is_suspect(&search.events.thefts))
                .count(),
            has_doubtful_end: target.kind == Some(Category::Phone) && pseudonyms.any(has_ended),
            ..matches.doubts
        }
    }
}
