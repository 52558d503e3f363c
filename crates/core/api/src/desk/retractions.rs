//! The JSON types behind the consoles' pages for retractions of wrong records.

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::retraction::{RetractionAction, RetractionState};
use bailiwick_envelope::retraction_review::{Amount, Protection, RetractionSize};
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
        /// The number of records that it covered when it was entered, or an upper limit.
        pub records: u32,
        /// Whether vaults of release 1.6.0 stopped counting, so that `records` is too low.
        pub has_more: bool,
        /// Whether `records` is an upper limit. A list of retractions never says so.
        #[serde(default)]
        pub is_records_limit: bool,
        /// The number of reports that a phone number has ended, if it is known. A list of
        /// retractions never has it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub endings: Option<u32>,
        /// Whether `endings` is an upper limit.
        #[serde(default)]
        pub is_endings_limit: bool,
        /// For a reviewer who reads this one retraction: what protects its records.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub protection: Option<RetractionProtection>,
        /// Whether it waits for reviewers, or is in its first seven days of effect.
        #[serde(default)]
        pub is_recent: bool,
        /// When it took effect or, if it was undone, when that happened.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub changed_at: Option<Moment>,
        /// For a clerk: the time before which answers may be missing from the corrections, because
        /// their requests have been deleted or lost.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub corrections_complete_from: Option<Moment>,
        /// The reviewers who have agreed.
        pub agreed_by: Vec<Name>,
        /// The reviewers who have refused it, or have signed that it be undone.
        pub opposed_by: Vec<Name>,
        /// The decisions that a reviewer can sign: canonical bytes, hexadecimal.
        pub offers: Vec<String>,
    }

    /// Whether a hold or an open request covers any of a retraction's records or endings.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct RetractionProtection {
        /// Whether a hold does that is active or waits for agreement.
        pub by_hold: bool,
        /// Whether an open request does.
        pub by_request: bool,
        /// Whether some holds or requests could not be checked.
        pub is_incomplete: bool,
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
                .decisions_at(now)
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
            is_records_limit: false,
            endings: None,
            is_endings_limit: false,
            protection: None,
            is_recent: state.is_recent(now),
            changed_at: state.undone_at.or(state.effective_at).map(Moment::from),
            corrections_complete_from: None,
            agreed_by: signers(true),
            opposed_by: signers(false),
            offers: Vec::new(),
        }
    }

    /// Replaces the count from the retraction's state with its size.
    pub fn set_size(&mut self, size: RetractionSize) {
        let shorten = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
        if let Some(records) = size.records.limit() {
            self.records = shorten(records);
            self.has_more = false;
        }
        self.is_records_limit = matches!(size.records, Amount::AtMost(_));

        self.endings = size.endings.limit().map(shorten);
        self.is_endings_limit = matches!(size.endings, Amount::AtMost(_));
    }
}

impl From<Protection> for RetractionProtection {
    fn from(protection: Protection) -> Self {
        Self {
            by_hold: protection.by_hold,
            by_request: protection.by_request,
            is_incomplete: protection.is_incomplete,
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
