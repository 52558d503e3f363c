//! What applying a command gives: a typed success, or a rejection that changed nothing.

use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::numbers::EndingOutcome;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::codec::{self, CodecError};
use bailiwick_types::{CertificateId, Digest, RequestId, SelectionId, SessionId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::rejection::Rejection;
use crate::view::RequestState;

/// A command's outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// Done; there is nothing to say. For genesis, enrolments, policy, freezes, acknowledgements,
    /// offers that complete nothing, member refusals.
    Accepted,
    /// A call for keys was registered.
    Drafted {
        /// Names the draft in the members' offers.
        draft: Digest,
    },
    /// The last offer came: the body is built and waits for signatures.
    BodyBuilt {
        /// The certificate.
        certificate: CertificateId,
    },
    /// The last signature came: the certificate is valid and logged.
    CertificateValid {
        /// The certificate.
        certificate: CertificateId,
        /// Its leaf's index.
        leaf_index: u64,
    },
    /// A session is open.
    SessionOpened {
        /// The session.
        sid: SessionId,
    },
    /// A block's records are stored.
    BlockStored(BlockStored),
    /// A request is logged with its selection.
    RequestLogged {
        /// The request.
        request: RequestId,
        /// The frozen selection.
        selection: SelectionId,
        /// How many records it has.
        count: u32,
        /// `InReview`, or `NoData` when nothing was found.
        state: RequestState,
    },
    /// A decision is logged.
    Decided {
        /// The decision's leaf.
        leaf_index: u64,
        /// The request's state afterwards.
        state: RequestState,
    },
    /// A release is logged.
    ReleaseLogged {
        /// The release's leaf.
        leaf_index: u64,
        /// The request's state afterwards.
        state: RequestState,
    },
    /// A recall or delivery is logged.
    StateChanged {
        /// The leaf.
        leaf_index: u64,
        /// The request's state afterwards.
        state: RequestState,
    },
    /// Nothing was changed, and why.
    Rejected(Rejection),
    /// A part of a request's selection is frozen and logged.
    PartFrozen {
        /// The part.
        selection: Selection,
        /// Its leaf in this group's log.
        leaf_index: u64,
    },
    /// A change waits for a second person.
    ChangeProposed {
        /// The change.
        change: Digest,
        /// When it is void.
        confirm_before: Timestamp,
    },
    /// A second person confirmed a change.
    ChangeConfirmed {
        /// When it takes effect.
        takes_effect_at: Timestamp,
    },
    /// A hold was handed in, or signed for, or linked.
    HoldChanged {
        /// Where it stands.
        phase: PreservationPhase,
        /// First instant at which nothing is kept for it.
        until: Timestamp,
    },
    /// A step of the sweep.
    Swept {
        /// Records deleted by it.
        deleted: u32,
        /// Whether there may be more to do at once.
        more: bool,
    },
    /// A subject who asked for erasure is answered: the fields of the receipt, without the subject.
    SubjectErased {
        /// When.
        at: Timestamp,
        /// Records erased.
        erased: u32,
        /// Records that a hold or a request keeps.
        held: u32,
        /// Records that a duty keeps.
        owed: u32,
        /// The receipt's salt.
        salt: [u8; 32],
        /// Whether more can be erased by the same command again.
        more: bool,
    },
    /// An update of a certificate's roster is logged.
    RosterChanged {
        /// When it comes into force.
        takes_effect_at: Timestamp,
    },
    /// What became of each ending of a phone number, in order.
    NumbersEnded(Vec<EndingOutcome>),
}

impl Outcome {
    /// The outcome's encoding, as [`crate::apply()`] returns it.
    pub fn to_bytes(&self) -> Vec<u8> {
        codec::encode(self).expect("an outcome is under 64 KiB, far below the codec's limit")
    }

    /// The outcome of an encoding.
    ///
    /// # Errors
    /// [`CodecError`] when the bytes are no outcome.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, CodecError> {
        codec::decode(bytes)
    }
}

/// A block's outcome.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockStored {
    /// Indices within the block, ascending, of records whose id was stored before; these were dropped, all others are
    /// stored. With [`CONFLICT`] where another record has the id.
    pub duplicates: Vec<u16>,
}

/// Marks a dropped record's index when the record that has its id is another one. Indices are below 4,096.
pub const CONFLICT: u16 = 1 << 15;

impl BlockStored {
    /// The dropped records that are stored already, and those whose id another record has.
    pub fn split(self) -> (Vec<u16>, Vec<u16>) {
        let (conflicts, same): (Vec<u16>, Vec<u16>) = self
            .duplicates
            .into_iter()
            .partition(|index| index & CONFLICT != 0);
        (
            same,
            conflicts
                .into_iter()
                .map(|index| index & !CONFLICT)
                .collect(),
        )
    }
}
