//! Gathers what a clerk or a reviewer is told about one retraction, for the consoles and the
//! commands alike.

use std::time::Duration;

use bailiwick_api::desk::RetractionCase;
use bailiwick_client::{Cluster, calls};
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::retraction::RetractionState;
use bailiwick_envelope::retraction_review::{Protection, RetractionReview, RetractionSize};
use bailiwick_types::ShardId;
use tokio::time::timeout;

/// How long a reader waits for the vaults. This allows for a second attempt.
const REVIEW_TIMEOUT: Duration = Duration::from_secs(10);

/// The person who reads about a retraction.
#[derive(Clone, Debug)]
pub enum Reader {
    /// Anybody who is not a reviewer.
    Other,
    /// A reviewer who asks through her approver.
    Console,
    /// A reviewer who has signed the retraction's enquiry with her own key.
    Reviewer(Box<SignedHoldDecision>),
}

/// The facts about a retraction that its state lacks.
#[derive(Clone, Copy, Debug)]
pub struct Review {
    /// How much it covers.
    pub size: RetractionSize,
    /// What protects its records, if the reader is a reviewer.
    pub protection: Option<Protection>,
}

impl Review {
    /// Asks the vaults. If they refuse or do not answer, the result says what is not known, because
    /// reviewers must still be able to refuse or undo the retraction.
    pub async fn read(cluster: &Cluster, state: &RetractionState, reader: Reader) -> Self {
        let is_reviewer = !matches!(reader, Reader::Other);
        let enquiry = match reader {
            Reader::Reviewer(enquiry) => Some(*enquiry),
            Reader::Other | Reader::Console => None,
        };

        let home = ShardId::home(state.retraction.jurisdiction);
        let message = (home, state.retraction.id(), enquiry);
        let asked = cluster.send(home, calls::REVIEW_RETRACTION, &message);
        let reply = match timeout(REVIEW_TIMEOUT, asked).await {
            Ok(Ok(reply)) => reply,
            _ => RetractionReview::default(),
        };

        Self {
            size: reply.size.unwrap_or_else(|| state.count.into()),
            protection: is_reviewer.then(|| reply.protection.unwrap_or(Protection::UNCHECKED)),
        }
    }

    /// Adds the facts to the description of the retraction.
    pub fn add_to(self, case: &mut RetractionCase) {
        case.set_size(self.size);
        case.protection = self.protection.map(Into::into);
    }
}
