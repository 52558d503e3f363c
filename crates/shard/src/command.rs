//! The commands of a jurisdiction's shard: what enters its Raft log, encoded with
//! [`bailiwick_types::codec`].
//!
//! Not here: what a command does ([`crate::apply()`]) and who may propose which (the node's
//! authorisation). A command carries everything that applying it may look at besides the store.

use bailiwick_envelope::acknowledgement::SessionAcknowledgement;
use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::assessment::Assessment;
use bailiwick_envelope::certificate::{KeyCertificate, MemberSignature};
use bailiwick_envelope::continuation::Continuation;
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::hold::{HoldDecision, HoldOrder};
use bailiwick_envelope::keys::{SignatureError, SigningKey, sign};
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::order::{FilePart, SealedDocument, SealedFile};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::partition::{KeptScope, PartitionRoot};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::proposal::{Change, PolicyStatement};
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::roster::SignedRosterUpdate;
use bailiwick_envelope::second_look::SecondLook;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_envelope::{
    Canonical, EncapsulationKey, Encoder, IdentityKey, Signature, SignatureTag,
};
use bailiwick_policy::register::AuthorityEntry;
use bailiwick_types::codec::{self, CodecError};
use bailiwick_types::{
    CertificateId, ClusterId, CommandKey, Digest, HoldId, Jurisdiction, KeyId, Minute, Name,
    RequestId, Role, ShardId, Slot, SubjectPseudonym, Timestamp,
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::certificate::Period as PlannedPeriod;
pub use bailiwick_envelope::offer::{CommitteePlan, PlannedMember};
pub use bailiwick_envelope::partition::HomeState;

use crate::version::CommandVersion;

/// One command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Command {
    /// Makes a retry the same command: the same key gives the first success again.
    pub key: CommandKey,
    /// 32 random bytes from the proposer, for the salts of the leaves that the command logs.
    pub salt: [u8; 32],
    /// The authenticated peer's id; `system` for what a node proposes by itself.
    pub by: Name,
    /// What to do.
    pub body: CommandBody,
}

impl Command {
    /// The command's encoding.
    ///
    /// # Errors
    /// [`CodecError`] when it is longer than the codec's limit.
    pub fn to_bytes(&self) -> Result<Vec<u8>, CodecError> {
        codec::encode(self)
    }
}

/// What a command does.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum CommandBody {
    /// The shard begins. Must be the first command of a group.
    Genesis {
        /// The cluster.
        cluster: ClusterId,
        /// The shard.
        shard: ShardId,
        /// The origin line of its transparency log.
        origin: String,
    },
    /// An edge may write to the shard. Enrolling a known edge replaces its key.
    EnrolEdge {
        /// Its id.
        edge: Name,
        /// The key that signs its headers and manifests.
        key: IdentityKey,
    },
    /// An edge may not write any more.
    RevokeEdge {
        /// Its id.
        edge: Name,
    },
    /// A recipient may be named in requests. Enrolling a known one replaces its key.
    EnrolRecipient {
        /// Its id.
        name: Name,
        /// Its X-Wing key.
        key: EncapsulationKey,
        /// SHA-256 of the certificate that vouches for the key.
        certificate: Digest,
    },
    /// A recipient may not be named in new requests.
    RevokeRecipient {
        /// Its id.
        name: Name,
    },
    /// A disclosure workflow's service may submit requests.
    EnrolIntake {
        /// Its id.
        name: Name,
    },
    /// It may not any more.
    RevokeIntake {
        /// Its id.
        name: Name,
    },
    /// The policy that new requests must pin.
    SetPolicy {
        /// Digest of the policy file.
        digest: Digest,
        /// Its version; never decreases.
        version: u32,
    },
    /// An operator plans a key certificate; the members are asked for keys.
    CallForKeys(CertificatePlan),
    /// A member offers its keys for a draft.
    OfferKeys {
        /// The signed offer.
        offer: KeyOffer,
    },
    /// A member signs the certificate that a draft became.
    SignCertificate {
        /// The certificate.
        certificate: CertificateId,
        /// The member's signature.
        signature: MemberSignature,
    },
    /// An edge opens a session.
    OpenSession {
        /// Its header.
        header: SessionHeader,
    },
    /// A member answers a session's header.
    AcknowledgeSession {
        /// The signed answer.
        acknowledgement: SessionAcknowledgement,
    },
    /// An edge appends a block of sealed records.
    AppendBlock {
        /// The block's wire form ([`bailiwick_envelope::block::SealedBlock::to_wire`]).
        block: Bytes,
    },
    /// Never written.
    Unused14(Unused),
    /// A reviewer decides.
    Decide {
        /// The signed decision.
        approval: Box<Approval>,
    },
    /// A member is about to release.
    RecordRelease {
        /// The signed intent.
        intent: ReleaseIntent,
    },
    /// A member will not release.
    RefuseRelease {
        /// What it says.
        refusal: MemberRefusal,
        /// `Sig(m, "refuse", rd, R, m, reason)`; without one the command must come from the
        /// member's own authenticated identity.
        signature: Option<Signature>,
    },
    /// Nothing more is released for a request.
    RecallRequest {
        /// The request.
        request: RequestId,
        /// Why, in a person's words; at most 1,024 bytes.
        reason: String,
    },
    /// The recipient acknowledges what it received.
    RecordDelivery {
        /// The request.
        request: RequestId,
        /// How many records it opened.
        count: u32,
    },
    /// Nothing is written, requested, granted or released until the shard is unfrozen.
    Freeze {
        /// Why, in a person's words; at most 1,024 bytes.
        reason: String,
    },
    /// The freeze is over.
    Unfreeze,
    /// In how many groups the jurisdiction's records are; only where there are several, once.
    SetPartitions {
        /// How many, 2 to 64.
        count: u16,
    },
    /// A further partition takes over the home group's state.
    MirrorHome(HomeState),
    /// A further partition takes over a certificate that the home group made valid.
    InstallCertificate {
        /// The certificate.
        certificate: Box<KeyCertificate>,
    },
    /// A partition freezes its part of a request's selection.
    FreezePart {
        /// The request.
        request: Box<DisclosureRequest>,
    },
    /// The home group logs how far further partitions have come.
    RecordRoots {
        /// At most one for each partition.
        roots: Vec<PartitionRoot>,
    },
    /// Never written.
    Unused27(Unused),
    /// Never written.
    Unused28(Unused),
    /// A member assesses a request.
    Assess {
        /// The signed assessment.
        assessment: Assessment,
        /// The turn in which the member looked.
        turn: u32,
    },
    /// A person states something about a case.
    StateCase {
        /// The signed statement.
        statement: Box<CaseStatement>,
    },
    /// A person of the rights panel decides.
    DecidePanel {
        /// The signed decision.
        decision: Box<PanelDecision>,
    },
    /// A timer of the shard is due by the command's stamp.
    PassTime,
    /// A person sits on the rights panel. Enrolling a known one replaces seat and key.
    EnrolPanel {
        /// The person's id.
        name: Name,
        /// The seat.
        seat: Slot,
        /// The key that the person signs with.
        key: IdentityKey,
    },
    /// A person leaves the rights panel.
    RevokePanel {
        /// The person's id.
        name: Name,
    },
    /// One person proposes a change that another one must confirm.
    ProposeChange(Box<Change>),
    /// Another person confirms it.
    ConfirmChange {
        /// The change's id.
        change: Digest,
    },
    /// An operator states a cluster's first policy.
    StatePolicy(PolicyStatement),
    /// Time has brought something: a change's effect, the end of a proposal or of a hold.
    Settle,
    /// Never written.
    Unused39(Unused),
    /// A person of a committee signs for a step of a hold.
    DecideHold {
        /// The signed decision.
        decision: HoldDecision,
    },
    /// Intake links a hold to a request for the same records.
    LinkHold {
        /// The hold.
        hold: HoldId,
        /// The request.
        request: RequestId,
    },
    /// Intake takes a hold back that nobody has agreed to.
    CancelHold {
        /// The hold.
        hold: HoldId,
    },
    /// Never written.
    Unused43(Unused),
    /// Intake answers a subject who asked for erasure.
    EraseSubject {
        /// The shard, so that nobody takes it for another's.
        shard: ShardId,
        /// The subject.
        subject: SubjectPseudonym,
    },
    /// Less of the log came back than was cosigned: it ends, and nothing is done until both committees
    /// have signed how it goes on. No call between processes becomes this command; an operator enters
    /// it into a stopped node.
    BeginAnew {
        /// Why, in a person's words; at most 1,024 bytes.
        reason: String,
    },
    /// A member agrees to how the log goes on.
    SignContinuation {
        /// What it has signed.
        continuation: Box<Continuation>,
        /// Its signature.
        signature: MemberSignature,
    },
    /// Intake enters something, for itself or in the name of a person whom it has authenticated.
    Enter(Entry),
    /// A member says why it does not answer a request that came without an order's ticket.
    RefuseRequest {
        /// The signed assessment; it refuses.
        assessment: Assessment,
    },
    /// A group of a partitioned jurisdiction keeps what holds and requests ask about, for two days.
    KeepRecords {
        /// The group.
        shard: ShardId,
        /// What each asks about.
        kept: Vec<KeptScope>,
    },
    /// It has heard everything that it must keep, and may delete the rest, for half a day.
    AllowDeletion {
        /// The group.
        shard: ShardId,
        /// The age of the home group's state when it was so.
        leaves: u64,
        /// The policy in force there.
        policy: PolicyStatement,
    },
    /// Counts cases for the quarterly report from now on, or closes the quarter that is over.
    OpenReportPeriod,
    /// A key period's keys are due: which live holds have records in it.
    ClosePeriod {
        /// The period.
        kid: KeyId,
    },
    /// A member is about to destroy its keys of a closed period, or has.
    RecordErasure {
        /// What it has signed.
        step: ErasureStep,
    },
    /// The next step of letting go of a period that nobody can read any more.
    ShredPeriod {
        /// The period.
        kid: KeyId,
    },
    /// A member will not release, and has signed why: a leaf.
    RecordRefusal {
        /// What it has signed.
        refusal: Box<SignedRefusal>,
    },
    /// A slot of a certificate's roster changes: its member leaves, and another may take its place.
    ChangeRoster(Box<SignedRosterUpdate>),
    /// What [`CommandBody::ShredPeriod`] is where there is one group, in every group of several: the home group finds
    /// that nobody can read the period and nothing needs it, and a further one takes its word.
    EndPeriod {
        /// The period.
        kid: KeyId,
    },
    /// A person states what others rely on: that the enforcing authority cleared a case, or that a competent
    /// authority validated its order. Not everybody is believed.
    Vouch {
        /// The signed statement.
        statement: Box<CaseStatement>,
    },
    /// The next step of the sweep that deletes what is due; the log says what went.
    SweepAndLog,
    /// From now on the log says before each selection which blocks of records the home group has stored.
    CountBlocks,
    /// From now on older commands do what they do from this version on, which every node applies.
    Adopt(CommandVersion),
    /// As [`CommandBody::FreezePart`], without the records of key periods that are spent: their keys are due, and too
    /// few members still open their records. Which these are is the home group's word; what is not due stays in.
    FreezeLivePart {
        /// The request.
        request: Box<DisclosureRequest>,
        /// The periods: those that are spent and have not ended in every group.
        spent: Vec<KeyId>,
    },
    /// Builds some more of the index of a key period that has ended.
    IndexPeriods,
    /// As [`CommandBody::AppendBlock`], and a record whose id is stored already is looked for in every key period in which
    /// it can be. With another content it is a conflict.
    AppendRecords {
        /// The block's wire form.
        block: Bytes,
        /// [`CONTENT_BYTES`](crate::CONTENT_BYTES) for each record, in order: the tag of its content.
        contents: Bytes,
    },
    /// The next step of forgetting what nobody needs any more of requests and holds that ended long ago. It also lets
    /// the log's time go on where nothing else does.
    Forget,
    /// A period of the published log is over: its size becomes a multiple of `step`, whatever happened.
    Pad {
        /// The period's end.
        end: Timestamp,
        /// In leaves.
        step: u16,
    },
    /// Who proposes it is about to learn when a person was active.
    LogLookup {
        /// For which case; empty where nobody said.
        case: String,
    },
    /// The recipient who proposes it is about to make the answer to the authority.
    LogAnswer {
        /// The request.
        request: RequestId,
        /// SHA-256 of the answer's manifest.
        manifest: Digest,
    },
    /// As [`CommandBody::Decide`], by a passkey: earlier builds cannot read such a decision, and stop at this number.
    DecideByPasskey {
        /// The signed decision.
        approval: Box<Approval>,
    },
    /// As [`CommandBody::ProposeChange`], of an authority with seals, which earlier builds cannot read either.
    ProposeSeals(Box<Change>),
    /// Intake enters an order of any generation, with files that came with it.
    EnterWithFiles(Box<OrderWithFiles>),
    /// A reviewer takes back a decision that a passkey signed, or confirms it.
    LookAgain(Box<SecondLook>),
    /// As [`CommandBody::LogLookup`], about all accounts of an order: one leaf, however many they are.
    LogLookups {
        /// For which case; empty where nobody said.
        case: String,
        /// How many accounts are looked up; so many of the day's look-ups are spent.
        accounts: u32,
    },
    /// A person of the rights panel signs with a passkey, too. Another one replaces it.
    EnrolPanelPasskey {
        /// The person's id.
        name: Name,
        /// The seat.
        seat: Slot,
        /// The passkey's identity.
        key: IdentityKey,
    },
    /// As [`CommandBody::DecidePanel`], by a passkey, which earlier builds cannot read.
    DecidePanelByPasskey {
        /// The signed decision.
        decision: Box<PanelDecision>,
    },
    /// As [`CommandBody::Vouch`], by a passkey, which earlier builds cannot read; whatever is stated.
    StateByPasskey {
        /// The signed statement.
        statement: Box<CaseStatement>,
        /// The intake service that hands it on for one of its people.
        service: Option<Name>,
    },
    /// As [`CommandBody::AppendRecords`], of records with search tokens, which earlier builds cannot read.
    AppendSearchable {
        /// The block's wire form.
        block: Bytes,
        /// As in [`CommandBody::AppendRecords`].
        contents: Bytes,
    },
    /// As [`CommandBody::EnterWithFiles`], of a search, or with the file that shows who was found. Earlier builds take
    /// neither.
    EnterSearch(Box<OrderWithFiles>),
    /// Keeps a part of a large file of an order, with the other files of its request.
    KeepFilePart {
        /// The request.
        request: RequestId,
        /// The part.
        part: FilePart,
    },
    /// As [`CommandBody::AppendSearchable`], with the tags that show whether an account confirmed the same number again.
    AppendNumbers {
        /// The block's wire form.
        block: Bytes,
        /// As in [`CommandBody::AppendRecords`].
        contents: Bytes,
        /// One tag for each record, in order.
        numbers: Vec<NumberTag>,
    },
    /// An edge ends phone numbers without giving new ones.
    EndNumbers {
        /// The group that has these subjects' records.
        shard: ShardId,
        /// Each subject with the first minute in which it no longer had its number.
        endings: Vec<(SubjectPseudonym, Minute)>,
    },
}

/// What a command holds whose number no release has ever written: nothing can. The number stays, since those after it are
/// in logs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unused {}

/// What an intake service enters. It names in whose name.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Entry {
    /// A request with the order behind it.
    Order(Box<SubmittedOrder>),
    /// A preservation.
    Hold {
        /// What is to be kept.
        order: Box<HoldOrder>,
        /// On whose word.
        origin: HoldOrigin,
    },
    /// A later generation of an order. It takes the place of earlier ones that ask about one of its subjects.
    Correction(Box<SubmittedOrder>),
}

impl Entry {
    /// Whose records it is about.
    pub(crate) fn jurisdiction(&self) -> Jurisdiction {
        match self {
            Self::Order(order) | Self::Correction(order) => order.request.jurisdiction,
            Self::Hold { order, .. } => order.jurisdiction,
        }
    }
}

/// A request with the order behind it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SubmittedOrder {
    /// The request.
    pub request: Box<DisclosureRequest>,
    /// The order's ticket. With one the request is triaged first.
    pub ticket: Option<OrderTicket>,
    /// The order's document, once for each member of one valid certificate.
    pub documents: Vec<SealedDocument>,
    /// The frozen parts of the selection; only in a jurisdiction of several partitions.
    pub parts: Option<FrozenParts>,
}

/// A request with the order behind it, and the files that came with that.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OrderWithFiles {
    /// The request, and the order.
    pub order: SubmittedOrder,
    /// The files, ascending by number.
    pub files: Vec<SealedFile>,
}

/// The parts of a request's selection, as further partitions froze them.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FrozenParts {
    /// The selection over all parts, in order of the partition.
    pub selection: Selection,
    /// The part of each partition that the scope touches, ascending.
    pub parts: Vec<PartClaim>,
    /// How far the further ones among them have come.
    pub roots: Vec<PartitionRoot>,
}

/// A partition's part of a selection, as it says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartClaim {
    /// The partition.
    pub partition: u16,
    /// The part.
    pub selection: Selection,
    /// The index of its leaf in the partition's log.
    pub leaf_index: u64,
    /// The key periods of its records.
    pub kids: Vec<KeyId>,
}

impl CommandBody {
    /// A reviewer's decision, under the number by which every build knows whether it can read it.
    pub fn decide(approval: Approval) -> Self {
        let approval = Box::new(approval);
        match approval.is_by_passkey() {
            true => Self::DecideByPasskey { approval },
            false => Self::Decide { approval },
        }
    }

    /// A decision of the rights panel, in the same way.
    pub fn decide_panel(decision: PanelDecision) -> Self {
        let decision = Box::new(decision);
        match decision.is_by_passkey() {
            true => Self::DecidePanelByPasskey { decision },
            false => Self::DecidePanel { decision },
        }
    }

    /// The proposal of a change, in the same way.
    pub fn propose_change(change: Change) -> Self {
        match has_seals(&change) {
            true => Self::ProposeSeals(Box::new(change)),
            false => Self::ProposeChange(Box::new(change)),
        }
    }

    /// Whether the command is for the home group only, whatever it says: who may act, keys, policy
    /// and freezes reach a further partition as the home group's state. A new command is, unless it is named here.
    pub(crate) fn is_of_home(&self) -> bool {
        !matches!(
            self,
            Self::Genesis { .. }
                | Self::OpenSession { .. }
                | Self::AcknowledgeSession { .. }
                | Self::AppendBlock { .. }
                | Self::Decide { .. }
                | Self::RecordRelease { .. }
                | Self::RefuseRelease { .. }
                | Self::RecallRequest { .. }
                | Self::RecordDelivery { .. }
                | Self::SetPartitions { .. }
                | Self::MirrorHome(_)
                | Self::InstallCertificate { .. }
                | Self::FreezePart { .. }
                | Self::RecordRoots { .. }
                | Self::EraseSubject { .. }
                | Self::KeepRecords { .. }
                | Self::AllowDeletion { .. }
                | Self::EndPeriod { .. }
                | Self::SweepAndLog
                | Self::Adopt(_)
                | Self::FreezeLivePart { .. }
                | Self::AppendRecords { .. }
                | Self::Forget
                | Self::DecideByPasskey { .. }
                | Self::AppendSearchable { .. }
                | Self::AppendNumbers { .. }
                | Self::EndNumbers { .. }
        )
    }

    /// Whether it has a search, or what a person around the committees signed with a passkey, under the number of a command that
    /// takes none. Earlier builds cannot read it, and refuse it whatever else stands against it: so does this one.
    pub(crate) fn is_unread_before(&self) -> bool {
        let is_search = |request: &DisclosureRequest| request.purpose == Purpose::Search;
        match self {
            Self::Enter(Entry::Order(order) | Entry::Correction(order)) => {
                is_search(&order.request)
            }
            Self::EnterWithFiles(with) => is_search(&with.order.request),
            Self::FreezePart { request } | Self::FreezeLivePart { request, .. } => {
                is_search(request)
            }
            Self::DecidePanel { decision } => decision.is_by_passkey(),
            Self::StateCase { statement } | Self::Vouch { statement } => statement.is_by_passkey(),
            _ => false,
        }
    }
}

/// Whether a change enters an authority with seals.
pub(crate) fn has_seals(change: &Change) -> bool {
    let Change::Authority(statement) = change else {
        return false;
    };
    AuthorityEntry::from_bytes(&statement.entry).is_ok_and(|entry| !entry.seals.is_empty())
}

/// A key certificate as an operator plans it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificatePlan {
    /// The workflow committee.
    pub workflow: CommitteePlan,
    /// The legal-review committee.
    pub legal_review: CommitteePlan,
    /// Begin of validity, inclusive.
    pub not_before: Timestamp,
    /// End of validity, exclusive.
    pub not_after: Timestamp,
    /// The periods, in order.
    pub periods: Vec<PlannedPeriod>,
}

impl CertificatePlan {
    /// A role's plan.
    pub fn committee(&self, role: Role) -> &CommitteePlan {
        match role {
            Role::Workflow => &self.workflow,
            Role::LegalReview => &self.legal_review,
        }
    }
}

/// A member's word that it will not release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberRefusal {
    /// The request.
    pub request: RequestId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// Which check failed, in words; at most 1,024 bytes.
    pub reason: String,
}

impl MemberRefusal {
    /// `Sig(m, "refuse", rd, R, m, reason)`.
    pub fn sign(&self, key: &SigningKey) -> Signature {
        sign(key, SignatureTag::Refuse, |e| self.fields(e))
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this refusal.
    pub fn verify(
        &self,
        member: &IdentityKey,
        signature: &Signature,
    ) -> Result<(), SignatureError> {
        member.verify(SignatureTag::Refuse, |e| self.fields(e), signature)
    }

    fn fields(&self, encoder: &mut Encoder) {
        encoder
            .bytes(&self.request.0)
            .u8(self.role.code())
            .u8(self.slot.number())
            .text(&self.reason);
    }
}
