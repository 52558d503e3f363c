//! The JSON types behind the consoles' pages for retractions of wrong records.

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::retraction::{RetractionAction, RetractionState};
use bailiwick_types::{Category, Digest, Jurisdiction, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;
use crate::schema::shapes;

shapes! {
    /// A retraction of wrong records.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct RetractionCase {
        /// The retraction.
        pub id: Digest,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// `waiting`, `in-effect`, `final`, `undone`, `refused` or `lapsed`.
        pub state: String,
        /// Why the records are wrong.
        pub reason: String,
        /// The clerk who entered it.
        pub entered_by: Name,
        /// When it was entered.
        pub entered_at: Moment,
        /// The earliest time at which its records were stored.
        pub stored_from: Moment,
        /// The latest such time.
        pub stored_until: Moment,
        /// The start of the records' own dates, if there is one.
        pub dated_from: Option<Moment>,
        /// The end of those dates, if there is one.
        pub dated_before: Option<Moment>,
        /// The kinds of record.
        pub kinds: Vec<Category>,
        /// The number of pseudonyms that it names, or 0 if it covers all accounts.
        pub accounts: u32,
        /// The number of records that it covered when it was entered.
        pub records: u32,
        /// Whether the vaults stopped counting at their limit.
        pub has_more: bool,
        /// The reviewers who have agreed.
        pub agreed_by: Vec<Name>,
        /// The reviewers who have refused it, or have signed that it be undone.
        pub opposed_by: Vec<Name>,
        /// The decisions that a reviewer can sign: canonical bytes, hexadecimal.
        pub offers: Vec<String>,
    }

    /// An answer that may be wrong because of a retraction, and whose authority has yet to be told.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct CorrectionTask {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request that was answered.
        pub request: RequestId,
        /// Its authority.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// When the letter is due.
        pub due: Moment,
    }

    /// Identifies one retraction.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfRetraction {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The retraction.
        pub retraction: Digest,
    }
}

impl RetractionCase {
    /// Describes a retraction at `now`, without any offers.
    pub fn new(state: &RetractionState, now: Timestamp) -> Self {
        let retraction = &state.retraction;
        let filter = &retraction.filter;
        let agreement = retraction.statement(RetractionAction::Agree);
        let signers = |has_agreed: bool| {
            state
                .decisions
                .iter()
                .filter(|(decision, _)| (decision.statement == agreement) == has_agreed)
                .map(|(_, person)| person.clone())
                .collect()
        };

        Self {
            id: retraction.id(),
            jurisdiction: retraction.jurisdiction,
            state: state.phase_at(now).as_str().to_owned(),
            reason: retraction.reason.clone(),
            entered_by: retraction.entered_by.clone(),
            entered_at: retraction.entered_at.into(),
            stored_from: filter.stored_from.into(),
            stored_until: filter.stored_until.into(),
            dated_from: (filter.from.0 > 0).then(|| filter.from.start().into()),
            dated_before: (filter.to.0 < u32::MAX).then(|| filter.to.start().into()),
            kinds: filter.kinds.iter().copied().collect(),
            accounts: u32::try_from(retraction.accounts.len()).unwrap_or(u32::MAX),
            records: u32::try_from(state.count.records).unwrap_or(u32::MAX),
            has_more: state.count.has_more,
            agreed_by: signers(true),
            opposed_by: signers(false),
            offers: Vec::new(),
        }
    }
}

impl CorrectionTask {
    /// Creates the task for a request's answer.
    pub fn new(view: &RequestView, due: Timestamp) -> Self {
        Self {
            jurisdiction: view.request.jurisdiction,
            request: view.id,
            authority: view.request.authority.clone(),
            reference: view.request.reference.clone(),
            due: due.into(),
        }
    }
}
