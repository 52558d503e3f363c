//! The commands as the logic sees them, with one variant for each job. They are never stored:
//! [`crate::job::conversion`] derives them from the commands in the Raft log. Blocks of records
//! need no job: see [`crate::job::block_commands`].

pub(crate) mod block_commands;
pub(crate) mod conversion;
pub(crate) mod kinds;

use bailiwick_envelope::Signature;
use bailiwick_envelope::acknowledgement::SessionAcknowledgement;
use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::assessment::Assessment;
use bailiwick_envelope::certificate::{KeyCertificate, MemberSignature};
use bailiwick_envelope::consent::PasskeyConsent;
use bailiwick_envelope::continuation::Continuation;
use bailiwick_envelope::ending::Ending;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::extensions::{ExtendedRoster, RequestExtensions};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::hold::{HoldOrder, SignedHoldDecision};
use bailiwick_envelope::offer::{KeyOffer, LoggedUpdate};
use bailiwick_envelope::order::{FilePart, SealedFile};
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::partition::{HomeState, KeptScope, PartitionRoot};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::proposal::{Change, PolicyStatement};
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::reserve::{AbsentMember, KeyReserve};
use bailiwick_envelope::retraction::Retraction;
use bailiwick_envelope::retraction_review::RetractionSize;
use bailiwick_envelope::roster::SignedRosterUpdate;
use bailiwick_envelope::second_look::SecondLook;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_envelope::theft::Theft;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_types::{
    CertificateId, ClusterId, Digest, HoldId, KeyId, Minute, Name, RequestId, Role, ShardId, Slot,
    SubjectPseudonym, Timestamp,
};
use bytes::Bytes;

use crate::administration::enrolment::Kind;
use crate::command_version::CommandVersion;
use crate::compat::StatementRules;
use crate::payloads::{
    CertificatePlan, CopiedLayout, MemberRefusal, ResidencyStep, RetractionStep, SubmittedOrder,
};
use crate::period_end::Groups;
use crate::retention::subject_erasure::DeletedAt;
use crate::signatures::HomeProof;

/// The work that a command asks of a shard. The variant of [`crate::CommandBody`] with the same
/// name describes each job and its fields.
pub(crate) enum Job {
    // Administration
    Genesis {
        cluster: ClusterId,
        shard: ShardId,
        origin: String,
    },
    /// Enrols an edge, a recipient, an intake service, or a key of a member of the rights panel.
    Enrol(Kind, Enrolment),
    /// Revokes an edge, a recipient or an intake service.
    Revoke(Kind, Name),
    RevokePanel(Name),
    SetPolicy {
        digest: Digest,
        version: u32,
    },
    StatePolicy(PolicyStatement),
    ProposeChange(Box<Change>),
    ConfirmChange(Digest),
    ChangeByPasskey {
        change: Option<Box<Change>>,
        consent: Box<PasskeyConsent>,
    },
    Settle,
    Freeze {
        reason: String,
    },
    Unfreeze,
    PublishSigners(Box<ExtendedRoster>),
    ConsentToDeletion,
    Residency(ResidencyStep),
    DeclareTheft(Theft),
    DeclareLoss(Option<Timestamp>),
    Adopt(CommandVersion),

    // Keys
    CallForKeys(CertificatePlan, Vec<AbsentMember>),
    ReserveKeys(Box<KeyReserve>),
    OfferKeys(KeyOffer),
    SignCertificate(CertificateId, MemberSignature),
    ChangeRoster(Box<SignedRosterUpdate>),
    ClosePeriod(KeyId),
    RecordErasure(ErasureStep),
    ShredPeriod(KeyId, Groups),

    // Records
    OpenSession(SessionHeader),
    AcknowledgeSession(SessionAcknowledgement),
    EndNumbers {
        shard: ShardId,
        endings: Vec<(SubjectPseudonym, Minute)>,
    },
    ReportEndings {
        shard: ShardId,
        backend: Option<Name>,
        endings: Vec<Ending>,
    },
    KeepEndings {
        shard: ShardId,
        backend: Option<Name>,
        endings: Vec<Ending>,
    },
    AcceptEndings(Timestamp),
    ConfirmEndings,
    CountBlocks,
    IndexPeriods,
    LogLookups {
        case: String,
        accounts: u32,
    },

    // Requests
    /// Enters an order, a correction or a search. The files' numbers must be below `file_limit`.
    EnterOrder {
        order: Box<SubmittedOrder>,
        files: Vec<SealedFile>,
        file_limit: u8,
        extensions: Option<RequestExtensions>,
    },
    /// Stores intake's note, which is `None` if it came as a file that does not decode.
    KeepNote(RequestId, Option<IntakeNote>),
    KeepFilePart(RequestId, FilePart),
    Assess {
        assessment: Assessment,
        turn: u32,
    },
    RefuseRequest(Assessment),
    /// Records a person's statement. `service` is the intake service that forwards it, if any.
    StateCase {
        statement: Box<CaseStatement>,
        service: Option<Name>,
        rules: StatementRules,
    },
    EndOrder(Box<OrderEnding>),
    DecidePanel(Box<PanelDecision>),
    Decide(Box<Approval>),
    LookAgain(Box<SecondLook>),
    KeepObjection {
        request: RequestId,
        role: Role,
        slot: Slot,
        sealed: Bytes,
    },
    RecordRelease(ReleaseIntent),
    RefuseRelease(MemberRefusal, Option<Signature>),
    RecordRefusal(Box<SignedRefusal>),
    RecallRequest {
        request: RequestId,
        reason: String,
    },
    RecordDelivery {
        request: RequestId,
        count: u32,
    },
    LogAnswer {
        request: RequestId,
        manifest: Digest,
    },
    PassTime,

    // Holds
    /// Enters a hold, which then waits for the reviewers.
    EnterHold(Box<HoldOrder>, HoldOrigin),
    DecideHold(Box<SignedHoldDecision>),
    LinkHold(HoldId, RequestId),
    CancelHold(HoldId),

    // Retention
    SweepAndLog,
    EraseSubject(ShardId, SubjectPseudonym),
    DeleteAccount {
        shard: ShardId,
        backend: Option<Name>,
        subject: SubjectPseudonym,
        at: DeletedAt,
    },
    PurgeErased,
    Retraction(RetractionStep),
    EnterRetraction(Box<Retraction>, RetractionSize),
    Forget,

    // Partitions
    SetPartitions {
        count: u16,
    },
    Grow(u16, Option<Timestamp>),
    CopyLayout(CopiedLayout),
    MirrorHome(HomeState),
    InstallCertificate(Box<KeyCertificate>),
    CopyRosterUpdate(Box<LoggedUpdate>),
    ProveHome(HomeProof),
    FreezePart {
        request: Box<DisclosureRequest>,
        spent: Vec<KeyId>,
        extensions: Option<RequestExtensions>,
    },
    RecordRoots(Vec<PartitionRoot>),
    KeepRecords(ShardId, Vec<KeptScope>),
    AllowDeletion {
        shard: ShardId,
        leaves: u64,
        policy: PolicyStatement,
    },

    // The audit log and the report
    BeginAnew {
        reason: String,
    },
    SignContinuation(Box<Continuation>, MemberSignature),
    Pad {
        end: Timestamp,
        step: u16,
    },
    OpenReportPeriod,
}

impl Job {
    /// Returns whether only the home group accepts this job. Enrolments, keys, the policy and
    /// freezes reach other partitions only as copies of the home group's state. A new job is
    /// home-only unless it is listed here.
    pub(crate) fn is_home_only(&self) -> bool {
        !matches!(
            self,
            Self::Genesis { .. }
                | Self::PublishSigners(_)
                | Self::ConsentToDeletion
                | Self::Residency(_)
                | Self::DeclareTheft(_)
                | Self::Adopt(_)
                | Self::ShredPeriod(_, Groups::Several)
                | Self::OpenSession(_)
                | Self::AcknowledgeSession(_)
                | Self::EndNumbers { .. }
                | Self::ReportEndings { .. }
                | Self::KeepEndings { .. }
                | Self::AcceptEndings(_)
                | Self::ConfirmEndings
                | Self::Decide(_)
                | Self::RecordRelease(_)
                | Self::RefuseRelease(..)
                | Self::RecallRequest { .. }
                | Self::RecordDelivery { .. }
                | Self::SweepAndLog
                | Self::EraseSubject(..)
                | Self::DeleteAccount { .. }
                | Self::PurgeErased
                | Self::Retraction(_)
                | Self::Forget
                | Self::SetPartitions { .. }
                | Self::CopyLayout(_)
                | Self::MirrorHome(_)
                | Self::InstallCertificate(_)
                | Self::CopyRosterUpdate(_)
                | Self::ProveHome(_)
                | Self::FreezePart { .. }
                | Self::RecordRoots(_)
                | Self::KeepRecords(..)
                | Self::AllowDeletion { .. }
        )
    }
}
