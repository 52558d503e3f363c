//! Step 2 of a release: the request's recomputed id must be in the log, and the request must not be
//! expired, refused or recalled. The member's trust file must allow its recipient to receive
//! records for its authority.

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::{Canonical, DecodeError};
use bailiwick_types::{RequestId, Timestamp};

use crate::checks::checkpoint::{CheckpointReference, FoldedCheckpoint};
use crate::facts::{LeafPlace, RequestHistory};
use crate::follower::LogFollower;
use crate::follower::ended_requests::is_over_for_good;
use crate::trust::{JurisdictionTrust, TrustedRecipient};

/// Proof that a request is logged under a checkpoint, is still live, and has a recipient from the
/// member's trust file. Only [`LoggedRequest::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct LoggedRequest {
    request: DisclosureRequest,
    id: RequestId,
    place: LeafPlace,
    checkpoint: CheckpointReference,
}

/// The reason that a request fails its check.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestRefusal {
    /// The bytes are not a canonical request.
    #[error("request: {0}")]
    Malformed(#[from] DecodeError),
    /// The request is for another custody jurisdiction.
    #[error("request.jurisdiction: differs from the log's")]
    OtherJurisdiction,
    /// No leaf of the request lies under the checkpoint: the checkpoint is older than the request,
    /// or it was never logged.
    #[error("request: not logged before leaf {size}")]
    NotIncluded {
        /// The checkpoint's size.
        size: u64,
    },
    /// The request has lapsed, or was logged so long ago that it cannot still be open.
    #[error("request.not_after: the request has expired")]
    Expired,
    /// The request was refused.
    #[error("request: refused (leaf {index})")]
    Refused {
        /// The refusal's leaf.
        index: u64,
    },
    /// The request was recalled or withdrawn.
    #[error("request: recalled (leaf {index})")]
    Recalled {
        /// The recall's leaf.
        index: u64,
    },
    /// The recipient's name, key and certificate do not match any recipient in the trust file.
    #[error(
        "request.recipient: name, key and certificate do not match a recipient in the trust file"
    )]
    Recipient,
    /// The recipient may not receive for this authority.
    #[error(
        "request.recipient: the trust file does not allow it to receive records for this authority"
    )]
    RecipientAuthority,
}

impl LoggedRequest {
    /// Verifies a request from its canonical bytes.
    ///
    /// # Errors
    /// [`RequestRefusal`] names the first check that fails.
    pub fn verify(
        bytes: &[u8],
        checkpoint: &FoldedCheckpoint,
        follower: &LogFollower,
        trust: &JurisdictionTrust,
        now: Timestamp,
    ) -> Result<Self, RequestRefusal> {
        let request = DisclosureRequest::from_bytes(bytes)?;
        let id = request.id();
        let reference = checkpoint.reference();
        if request.jurisdiction != trust.jurisdiction()
            || reference.jurisdiction != trust.jurisdiction()
            || follower.origin() != trust.origin()
        {
            return Err(RequestRefusal::OtherJurisdiction);
        }

        let size = checkpoint.size();
        let history = follower
            .facts()
            .request(id)
            .ok_or(RequestRefusal::NotIncluded { size })?;
        let place = history
            .logged()
            .filter(|place| place.index < size)
            .ok_or(RequestRefusal::NotIncluded { size })?;

        check_alive(&request, history, follower, now)?;
        check_recipient(&request, trust)?;
        Ok(Self {
            request,
            id,
            place,
            checkpoint: reference,
        })
    }

    /// Returns the request.
    pub fn request(&self) -> &DisclosureRequest {
        &self.request
    }

    /// Returns the request's recomputed id, `rd`.
    pub fn id(&self) -> RequestId {
        self.id
    }

    /// Returns the index and log time of the request's leaf.
    pub fn place(&self) -> LeafPlace {
        self.place
    }

    /// Returns the checkpoint under which the check was made.
    pub fn checkpoint(&self) -> CheckpointReference {
        self.checkpoint
    }
}

/// Checks that a request has not expired by the member's clock or by log time, and was neither
/// refused nor recalled. This uses all folded leaves, even those beyond the checkpoint.
pub(crate) fn check_alive(
    request: &DisclosureRequest,
    history: &RequestHistory,
    follower: &LogFollower,
    now: Timestamp,
) -> Result<(), RequestRefusal> {
    // Reject a request that was logged so long ago that the follower may forget it, regardless of
    // its `not_after`. Other releases from that time may be forgotten already, so the daily budgets
    // can no longer be checked.
    let is_outlived = history
        .logged()
        .is_some_and(|place| is_over_for_good(place.logged_at, follower.log_time()));
    if is_outlived || request.not_after <= now || request.not_after <= follower.log_time() {
        return Err(RequestRefusal::Expired);
    }
    if let Some((_, place)) = history.refusal() {
        return Err(RequestRefusal::Refused { index: place.index });
    }

    // A vault could log the order's end, and leave the recall out.
    let case = follower.order_history().case(request.id());
    let ending = case
        .into_iter()
        .flat_map(|case| case.statements())
        .find(|(statement, _)| matches!(statement.what, Stated::Withdrawn | Stated::Annulled))
        .map(|(_, place)| *place);

    match history.recall().or(ending) {
        Some(place) => Err(RequestRefusal::Recalled { index: place.index }),
        None => Ok(()),
    }
}

fn check_recipient(
    request: &DisclosureRequest,
    trust: &JurisdictionTrust,
) -> Result<(), RequestRefusal> {
    let requested = &request.recipient;
    let is_requested = |trusted: &&TrustedRecipient| {
        trusted.name == requested.name
            && trusted.key == requested.key
            && trusted.certificate == requested.certificate
    };
    let trusted = trust
        .recipients()
        .iter()
        .find(is_requested)
        .ok_or(RequestRefusal::Recipient)?;

    if trusted.any_authority || trusted.authorities.contains(&request.authority) {
        Ok(())
    } else {
        Err(RequestRefusal::RecipientAuthority)
    }
}
