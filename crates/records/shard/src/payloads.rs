//! The larger values that a shard's commands carry. They are stored in the Raft log, and some also
//! in rows, so their encoding must not change.

use bailiwick_envelope::certificate::Period;
use bailiwick_envelope::hold::{HoldOrder, SignedHoldDecision};
use bailiwick_envelope::keys::{SignatureError, SigningKey, sign};
use bailiwick_envelope::layout::LayoutHistory;
use bailiwick_envelope::offer::CommitteePlan;
use bailiwick_envelope::order::{SealedDocument, SealedFile};
use bailiwick_envelope::partition::PartitionRoot;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::residency::Residency;
use bailiwick_envelope::retraction::{RetractedCount, Retraction, RetractionState};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_envelope::{Encoder, IdentityKey, Signature, SignatureTag};
use bailiwick_types::{Jurisdiction, KeyId, Region, RequestId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

/// A request or hold that an intake service enters. Each names the person on whose behalf it is
/// entered.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Entry {
    /// A request together with its order.
    Order(Box<SubmittedOrder>),
    /// A hold, which protects records from deletion.
    Hold {
        /// The hold's subjects, time windows and expiry.
        order: Box<HoldOrder>,
        /// The basis of the hold: an authority's order or a moderation case.
        origin: HoldOrigin,
    },
    /// A corrected version (a later generation) of an order. It replaces earlier versions that ask
    /// about one of its subjects.
    Correction(Box<SubmittedOrder>),
}

impl Entry {
    /// Returns the jurisdiction whose records the entry is about.
    pub(crate) fn jurisdiction(&self) -> Jurisdiction {
        match self {
            Self::Order(order) | Self::Correction(order) => order.request.jurisdiction,
            Self::Hold { order, .. } => order.jurisdiction,
        }
    }
}

/// A request together with the order that it is based on.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SubmittedOrder {
    /// The request.
    pub request: Box<DisclosureRequest>,
    /// The order's ticket. If there is one, the approvers assess the request before it goes to the
    /// reviewers.
    pub ticket: Option<OrderTicket>,
    /// The order's document, encrypted separately to each approver of one valid key certificate.
    pub documents: Vec<SealedDocument>,
    /// The partitions' parts of the selection. Only a jurisdiction with several partitions has
    /// them.
    pub parts: Option<FrozenParts>,
}

/// A request with its order and the files that came with the order.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OrderWithFiles {
    /// The request and its order.
    pub order: SubmittedOrder,
    /// The encrypted files, in ascending order of their numbers.
    pub files: Vec<SealedFile>,
}

/// A request's selection in a partitioned jurisdiction, made up of the parts that the partitions
/// have fixed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FrozenParts {
    /// The whole selection, which joins the parts in the order of their partitions.
    pub selection: Selection,
    /// One part for each partition that has a subject of the request, ordered by partition.
    pub parts: Vec<PartClaim>,
    /// The log roots of those partitions, except for the home group.
    pub roots: Vec<PartitionRoot>,
}

/// A partition's report of its part of a selection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartClaim {
    /// The partition's number.
    pub partition: u16,
    /// The summary of the records that the partition selected.
    pub selection: Selection,
    /// The index of the leaf that logs this part in the partition's own log.
    pub leaf_index: u64,
    /// The key periods of the selected records. If a search selects nothing in the partition, they
    /// are the periods whose records it had to skip.
    pub kids: Vec<KeyId>,
}

/// An operator's plan for a key certificate: its approvers, validity and key periods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificatePlan {
    /// The workflow committee.
    pub workflow: CommitteePlan,
    /// The legal-review committee.
    pub legal_review: CommitteePlan,
    /// The start of the certificate's validity, inclusive.
    pub not_before: Timestamp,
    /// The end of the certificate's validity, exclusive.
    pub not_after: Timestamp,
    /// The key periods, in order.
    pub periods: Vec<Period>,
}

impl CertificatePlan {
    /// Returns the plan for one of the two committees.
    pub fn committee(&self, role: Role) -> &CommitteePlan {
        match role {
            Role::Workflow => &self.workflow,
            Role::LegalReview => &self.legal_review,
        }
    }
}

/// An approver's refusal to release its shares for a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberRefusal {
    /// The id of the request.
    pub request: RequestId,
    /// The approver's committee.
    pub role: Role,
    /// The approver's slot in its committee.
    pub slot: Slot,
    /// A description of the check that failed, at most 1,024 bytes long.
    pub reason: String,
}

impl MemberRefusal {
    /// Signs the refusal as `Sig(m, "refuse", rd, R, m, reason)`.
    pub fn sign(&self, key: &SigningKey) -> Signature {
        sign(key, SignatureTag::Refuse, |e| self.encode_fields(e))
    }

    /// Verifies the approver's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this refusal.
    pub fn verify(
        &self,
        member: &IdentityKey,
        signature: &Signature,
    ) -> Result<(), SignatureError> {
        member.verify(SignatureTag::Refuse, |e| self.encode_fields(e), signature)
    }

    fn encode_fields(&self, encoder: &mut Encoder) {
        encoder
            .bytes(&self.request.0)
            .u8(self.role.code())
            .u8(self.slot.number())
            .text(&self.reason);
    }
}

/// The empty payload of a command number that no release has ever written. The number stays
/// reserved because the commands after it are in existing Raft logs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unused {}

/// A block in [`crate::CommandBody::AppendBlocks`], with the tags of its records in their order.
/// `B` is the type of the byte strings, so that a replica can read them in place.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ListedBlock<B = bytes::Bytes> {
    /// The block's wire form, with its manifest and signature.
    pub wire: B,
    /// The tags of the records' contents, as in [`crate::CommandBody::AppendRecords`].
    pub contents: B,
    /// The four bytes of each record's number tag, or none at all.
    pub numbers: B,
    /// The 15 bytes of each record's rank, or none at all. Zeros mean that a record has no rank.
    pub ranks: B,
}

/// A command about a retraction. New variants need a new command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum RetractionStep {
    /// A clerk enters a retraction, whose records the leader has counted.
    Enter(Box<Retraction>, RetractedCount),
    /// A reviewer agrees to a retraction, refuses it, or undoes it.
    Decide(Box<SignedHoldDecision>),
    /// A further partition learns the home group's state of a retraction.
    Copy(Box<RetractionState>),
    /// The leader deletes the next records of a retraction whose seven days are over.
    Delete,
}

/// A command about a group's rules. New variants need a new command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResidencyStep {
    /// The leader sets the first rules, with the regions that are being left.
    Adopt(Residency, Vec<Region>),
    /// An operator removes regions or adds replicas.
    Restrict(Residency),
    /// An operator signs a change.
    Consent(Residency),
    /// The leader puts a confirmed change into effect, if its time has come.
    Settle,
    /// The leader says that no replica is left in the former regions.
    Complete,
    /// Like `Adopt`, but the rules are the binding ones of the home group.
    Inherit(Residency, Vec<Region>),
}

/// A grown jurisdiction's layout, with the state that a new partition starts with.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CopiedLayout {
    /// The numbers of partitions.
    pub history: LayoutHistory,
    /// The thefts that have been declared in the home group.
    pub thefts: Vec<DeclaredTheft>,
    /// One partition's share of the jurisdiction's daily budget for erasures. A new partition has
    /// many accounts from its first day on, so its own size would give too small a budget.
    pub erasures_a_day: u32,
}
