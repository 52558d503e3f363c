//! The commands of a shard as its Raft log stores them, encoded with [`bailiwick_types::codec`].
//! Idempotency digests and signatures are computed over this form.
//!
//! A variant's position is its number in the log, so new variants go at the end, and no variant is
//! ever changed or removed. New content for an old variant needs a new variant, because an earlier
//! build stops at an unknown variant but merely rejects other data that it cannot decode.

use bailiwick_envelope::acknowledgement::SessionAcknowledgement;
use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::assessment::Assessment;
use bailiwick_envelope::certificate::{KeyCertificate, MemberSignature};
use bailiwick_envelope::consent::PasskeyConsent;
use bailiwick_envelope::continuation::Continuation;
use bailiwick_envelope::ending::Ending;
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::extensions::{ExtendedRoster, RequestExtensions};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::hold::{HoldDecision, SignedHoldDecision};
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::offer::{KeyOffer, LoggedUpdate};
use bailiwick_envelope::order::FilePart;
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::partition::{HomeState, KeptScope, PartitionRoot};
use bailiwick_envelope::proposal::{Change, PolicyStatement};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::reserve::{AbsentMember, KeyReserve};
use bailiwick_envelope::retraction::Retraction;
use bailiwick_envelope::retraction_review::RetractionSize;
use bailiwick_envelope::roster::SignedRosterUpdate;
use bailiwick_envelope::second_look::SecondLook;
use bailiwick_envelope::signers::SignerRoster;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_envelope::theft::Theft;
use bailiwick_envelope::{Canonical, EncapsulationKey, IdentityKey, Signature};
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_policy::register::AuthorityEntry;
use bailiwick_types::codec::{self, CodecError};
use bailiwick_types::{
    CertificateId, ClusterId, CommandKey, Digest, HoldId, KeyId, Minute, Name, RequestId, Role,
    ShardId, Slot, SubjectPseudonym, Timestamp,
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::command_version::CommandVersion;
use crate::payloads::{
    CertificatePlan, CopiedLayout, Entry, ListedBlock, MemberRefusal, OrderWithFiles,
    ResidencyStep, RetractionStep, Unused,
};
use crate::signatures::{HomeProof, Proof};

/// A command for a shard, with its idempotency key and its caller.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Command {
    /// The idempotency key. A retry with the same key gets the outcome of the first success.
    pub key: CommandKey,
    /// Random bytes from the proposer, from which the salts of the command's log leaves are
    /// derived.
    pub salt: [u8; 32],
    /// The name of the authenticated caller, or `system` if a vault proposes the command itself.
    pub by: Name,
    /// The operation to perform.
    pub body: CommandBody,
}

impl Command {
    /// Encodes the command.
    ///
    /// # Errors
    /// [`CodecError`] if the encoding is longer than the codec's limit.
    pub fn to_bytes(&self) -> Result<Vec<u8>, CodecError> {
        codec::encode_exact(self)
    }
}

/// The operation that a command performs on a shard.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum CommandBody {
    /// Initialises the shard. This must be the first command of a group.
    Genesis {
        /// The id of the cluster.
        cluster: ClusterId,
        /// The id of the new shard.
        shard: ShardId,
        /// The origin (the name) of the shard's audit log.
        origin: String,
    },
    /// Allows an edge to write to the shard. Enrolling a known edge replaces its key.
    EnrolEdge {
        /// The edge's name.
        edge: Name,
        /// The key with which the edge signs its session headers and block manifests.
        key: IdentityKey,
    },
    /// Withdraws an edge's permission to write to the shard.
    RevokeEdge {
        /// The edge's name.
        edge: Name,
    },
    /// Allows requests to name a recipient. Enrolling a known recipient replaces its key.
    EnrolRecipient {
        /// The recipient's name.
        name: Name,
        /// The recipient's public X-Wing encryption key.
        key: EncapsulationKey,
        /// SHA-256 of the certificate that vouches for the key.
        certificate: Digest,
    },
    /// Stops new requests from naming a recipient.
    RevokeRecipient {
        /// The recipient's name.
        name: Name,
    },
    /// Allows an intake service to submit requests.
    EnrolIntake {
        /// The intake service's name.
        name: Name,
    },
    /// Withdraws an intake service's permission to submit requests.
    RevokeIntake {
        /// The intake service's name.
        name: Name,
    },
    /// Sets the policy that new requests must name by its digest.
    SetPolicy {
        /// The digest of the policy file.
        digest: Digest,
        /// The policy's version, which never decreases.
        version: u32,
    },
    /// Starts a draft of a key certificate from an operator's plan, and asks the approvers for
    /// keys.
    CallForKeys(CertificatePlan),
    /// Adds an approver's public keys to a draft of a key certificate.
    OfferKeys {
        /// The signed offer.
        offer: KeyOffer,
    },
    /// Adds an approver's signature to the key certificate that was assembled from a draft.
    SignCertificate {
        /// The id of the certificate.
        certificate: CertificateId,
        /// The approver's signature.
        signature: MemberSignature,
    },
    /// Opens an edge's session.
    OpenSession {
        /// The session's header, signed by the edge.
        header: SessionHeader,
    },
    /// Records an approver's answer to the header that starts an edge's session: either that its
    /// part of the session's keys is valid, or a complaint.
    AcknowledgeSession {
        /// The signed answer.
        acknowledgement: SessionAcknowledgement,
    },
    /// Stores a block of sealed records from an edge.
    AppendBlock {
        /// The block's wire form ([`bailiwick_envelope::block::SealedBlock::to_wire`]).
        block: Bytes,
    },
    /// A reserved command number that no release has written.
    Unused14(Unused),
    /// Records a reviewer's approval or refusal of a request.
    Decide {
        /// The signed decision.
        approval: Box<Approval>,
    },
    /// Logs that an approver is about to release its shares for a request.
    RecordRelease {
        /// The approver's signed intent to release.
        intent: ReleaseIntent,
    },
    /// Records that an approver refuses to release its shares for a request.
    RefuseRelease {
        /// The request, the approver's slot and the reason.
        refusal: MemberRefusal,
        /// The approver's signature, `Sig(m, "refuse", rd, R, m, reason)`. Without it, the command
        /// must come from the approver's own authenticated identity.
        signature: Option<Signature>,
    },
    /// Recalls a request, so that no more shares are released for it.
    RecallRequest {
        /// The id of the request.
        request: RequestId,
        /// The reason as free text of at most 1,024 bytes.
        reason: String,
    },
    /// Records that the recipient has received a request's records.
    RecordDelivery {
        /// The id of the request.
        request: RequestId,
        /// The number of records that the recipient opened.
        count: u32,
    },
    /// Freezes the shard. No records are stored and no requests are entered, approved or released
    /// until it is unfrozen.
    Freeze {
        /// The reason as free text of at most 1,024 bytes.
        reason: String,
    },
    /// Ends a freeze.
    Unfreeze,
    /// Sets the number of partitions over which the jurisdiction's records are spread. It is used
    /// once, and only if there are several.
    SetPartitions {
        /// The number of partitions, from 2 to 64.
        count: u16,
    },
    /// Copies the home group's enrolled services and freeze to another partition.
    MirrorHome(HomeState),
    /// Copies a key certificate that became valid in the home group to another partition.
    InstallCertificate {
        /// The certificate with all its signatures.
        certificate: Box<KeyCertificate>,
    },
    /// Fixes the list of a partition's records that match a request. That list is the partition's
    /// part of the selection.
    FreezePart {
        /// The request whose records are selected.
        request: Box<DisclosureRequest>,
    },
    /// Logs the current size and root hash of other partitions' logs in the home group's log.
    RecordRoots {
        /// The roots, at most one for each partition.
        roots: Vec<PartitionRoot>,
    },
    /// A reserved command number that no release has written.
    Unused27(Unused),
    /// A reserved command number that no release has written.
    Unused28(Unused),
    /// Records an approver's assessment of whether a request meets the policy's rules.
    Assess {
        /// The signed assessment.
        assessment: Assessment,
        /// The round of assessments that the approver is answering. A new round starts when the
        /// facts of the case change.
        turn: u32,
    },
    /// Records a person's statement about a case, such as a call-back to the authority.
    StateCase {
        /// The signed statement.
        statement: Box<CaseStatement>,
    },
    /// Records the decision of a member of the rights panel.
    DecidePanel {
        /// The signed decision.
        decision: Box<PanelDecision>,
    },
    /// Advances the requests whose timers are due at the command's log time.
    PassTime,
    /// Gives a person a seat on the rights panel. Enrolling a known person replaces their seat and
    /// key.
    EnrolPanel {
        /// The person's name.
        name: Name,
        /// The person's seat on the panel.
        seat: Slot,
        /// The key that the person signs with.
        key: IdentityKey,
    },
    /// Removes a person from the rights panel.
    RevokePanel {
        /// The person's name.
        name: Name,
    },
    /// Proposes a change of the policy or of an authority's entry, which a second person must
    /// confirm.
    ProposeChange(Box<Change>),
    /// Confirms a change that another person has proposed.
    ConfirmChange {
        /// The change's id.
        change: Digest,
    },
    /// Sets a jurisdiction's first policy, which a single operator may do.
    StatePolicy(PolicyStatement),
    /// Applies the effects of time: confirmed changes take effect, and proposals and holds expire.
    Settle,
    /// A reserved command number that no release has written.
    Unused39(Unused),
    /// Records a reviewer's signed decision to place, refuse, extend or release a hold.
    DecideHold {
        /// The signed decision.
        decision: HoldDecision,
    },
    /// Links a hold to a request for the same records. An intake service sends this.
    LinkHold {
        /// The id of the hold.
        hold: HoldId,
        /// The id of the request.
        request: RequestId,
    },
    /// Cancels a hold that still waits for the reviewers' agreement. An intake service sends this.
    CancelHold {
        /// The id of the hold.
        hold: HoldId,
    },
    /// A reserved command number that no release has written.
    Unused43(Unused),
    /// Erases a subject's records at the subject's own request. An intake service sends this.
    EraseSubject {
        /// The shard that has the subject's records. It is named so that the command cannot be
        /// applied to another shard by mistake.
        shard: ShardId,
        /// The subject's pseudonym.
        subject: SubjectPseudonym,
    },
    /// Closes an audit log that was restored with fewer leaves than had been cosigned. The shard
    /// then rejects all other commands until both committees have signed a continuation. No network
    /// call creates this command: an operator enters it on a stopped vault.
    BeginAnew {
        /// The reason as free text of at most 1,024 bytes.
        reason: String,
    },
    /// Adds an approver's signature to the statement that continues the audit log under a new
    /// origin.
    SignContinuation {
        /// The statement that the approver has signed.
        continuation: Box<Continuation>,
        /// The approver's signature.
        signature: MemberSignature,
    },
    /// Enters a request or a hold. An intake service sends this in its own name, or in the name of
    /// a person whom it has authenticated.
    Enter(Entry),
    /// Logs an approver's reason for not releasing a request that came without an order's ticket.
    RefuseRequest {
        /// The signed assessment, which must be a refusal.
        assessment: Assessment,
    },
    /// Tells one partition of a jurisdiction which records holds and open requests need. The
    /// partition protects those records from deletion for two days.
    KeepRecords {
        /// The partition's shard.
        shard: ShardId,
        /// The scope of each hold and request.
        kept: Vec<KeptScope>,
    },
    /// Allows a partition to delete due records for the next 12 hours, because it has been sent the
    /// scopes of all holds and open requests.
    AllowDeletion {
        /// The partition's shard.
        shard: ShardId,
        /// The age of the home group's state when the scopes were read. It grows with every leaf,
        /// so an outdated command can be ignored.
        leaves: u64,
        /// The policy in force in the home group.
        policy: PolicyStatement,
    },
    /// Starts counting cases for the quarterly report, or closes a quarter that has ended.
    OpenReportPeriod,
    /// Logs which active holds and open requests have records in a key period whose keys are due
    /// for destruction.
    ClosePeriod {
        /// The id of the key period.
        kid: KeyId,
    },
    /// Logs an approver's step in destroying its keys of a closed key period: that it keeps
    /// capsules, that it is about to destroy the keys, or that it has done so.
    RecordErasure {
        /// The approver's signed statement.
        step: ErasureStep,
    },
    /// Deletes the next batch of data of a key period whose records can no longer be decrypted.
    ShredPeriod {
        /// The id of the key period.
        kid: KeyId,
    },
    /// Logs an approver's signed refusal to release, with its reason, as a leaf.
    RecordRefusal {
        /// The signed refusal.
        refusal: Box<SignedRefusal>,
    },
    /// Removes the approver from one slot of a key certificate, and optionally names a successor.
    ChangeRoster(Box<SignedRosterUpdate>),
    /// Does the work of [`CommandBody::ShredPeriod`] in each group of a partitioned jurisdiction.
    /// The home group checks that the period is unreadable and no longer needed, and the other
    /// partitions rely on that check.
    EndPeriod {
        /// The id of the key period.
        kid: KeyId,
    },
    /// Records a statement that approvers rely on: that the enforcing authority cleared a case, or
    /// that a competent authority validated its order. The shard restricts who may make it.
    Vouch {
        /// The signed statement.
        statement: Box<CaseStatement>,
    },
    /// Runs the next step of the sweep that deletes due records, and logs how many were deleted.
    SweepAndLog,
    /// Starts logging, before each selection, the count and digest of the blocks that the home
    /// group has stored. With `Feature::BlockTree`, it also does the due work on their tree.
    CountBlocks,
    /// Switches the shard to a command version that every vault supports. Existing commands then
    /// behave as that version defines.
    Adopt(CommandVersion),
    /// Like [`CommandBody::FreezePart`], but leaves out the records of spent key periods. A period
    /// is spent if its keys are due and too few approvers can still open its records. The home
    /// group names these periods, and the partition ignores any whose keys are not due yet.
    FreezeLivePart {
        /// The request whose records are selected.
        request: Box<DisclosureRequest>,
        /// The key periods that are spent and have not yet been deleted in every group.
        spent: Vec<KeyId>,
    },
    /// Builds the next part of the record index of a key period that has ended.
    IndexPeriods,
    /// Like [`CommandBody::AppendBlock`], but looks for each record's id in every key period that
    /// could have it. A stored record with the same id and different content is reported as a
    /// conflict.
    AppendRecords {
        /// The block's wire form.
        block: Bytes,
        /// A tag of each record's content, [`CONTENT_BYTES`](crate::CONTENT_BYTES) long, in the
        /// order of the records.
        contents: Bytes,
    },
    /// Deletes the next batch of data about requests and holds that ended long ago. The command
    /// also advances the log time in a shard that has no other commands.
    Forget,
    /// Pads the audit log to a multiple of `step` leaves at the end of a publication period, so
    /// that its published size does not show the activity in that period.
    Pad {
        /// The end of the publication period.
        end: Timestamp,
        /// The number of leaves to whose next multiple the log is padded.
        step: u16,
    },
    /// Logs that the caller is about to look up when a subject was active.
    LogLookup {
        /// The case that the lookup is for, or an empty string if none was given.
        case: String,
    },
    /// Logs that the caller, a request's recipient, is about to produce the answer to the
    /// authority.
    LogAnswer {
        /// The id of the request.
        request: RequestId,
        /// SHA-256 of the answer's manifest.
        manifest: Digest,
    },
    /// Like [`CommandBody::Decide`], for a decision signed with a passkey. Earlier builds cannot
    /// decode such a decision, and this separate command number makes them stop.
    DecideByPasskey {
        /// The signed decision.
        approval: Box<Approval>,
    },
    /// Like [`CommandBody::ProposeChange`], for an authority's entry that has electronic seals.
    /// Earlier builds cannot decode such an entry.
    ProposeSeals(Box<Change>),
    /// Enters an order, or a correction of one, together with its attached files.
    EnterWithFiles(Box<OrderWithFiles>),
    /// Records a second look, in which a reviewer takes back or confirms a decision that their
    /// passkey signed.
    LookAgain(Box<SecondLook>),
    /// Like [`CommandBody::LogLookup`], for all accounts of an order. It logs one leaf regardless
    /// of the number of accounts.
    LogLookups {
        /// The case that the lookups are for, or an empty string if none was given.
        case: String,
        /// The number of accounts, which is charged to the caller's daily limit of lookups.
        accounts: u32,
    },
    /// Enrols a passkey for a member of the rights panel, in addition to their key file. It
    /// replaces their previous passkey.
    EnrolPanelPasskey {
        /// The person's name.
        name: Name,
        /// The person's seat on the panel.
        seat: Slot,
        /// The passkey's identity.
        key: IdentityKey,
    },
    /// Like [`CommandBody::DecidePanel`], for a decision signed with a passkey, which earlier
    /// builds cannot decode.
    DecidePanelByPasskey {
        /// The signed decision.
        decision: Box<PanelDecision>,
    },
    /// Like [`CommandBody::Vouch`], but records any kind of statement about a case that is signed
    /// with a passkey. Earlier builds cannot decode such a statement.
    StateByPasskey {
        /// The signed statement.
        statement: Box<CaseStatement>,
        /// The intake service that forwards the statement for one of its staff, if any.
        service: Option<Name>,
    },
    /// Stores a block like [`CommandBody::AppendRecords`]. Its records have search tokens, by which
    /// a search finds a phone number or IP address. Earlier builds cannot decode those.
    AppendSearchable {
        /// The block's wire form.
        block: Bytes,
        /// The tags of the records' contents, as in [`CommandBody::AppendRecords`].
        contents: Bytes,
    },
    /// Like [`CommandBody::EnterWithFiles`], for a search, or for a follow-up request with the file
    /// that shows which subject a search found. Earlier builds accept neither.
    EnterSearch(Box<OrderWithFiles>),
    /// Stores one part of a large file that came with an order, next to the request's other files.
    KeepFilePart {
        /// The id of the request.
        request: RequestId,
        /// The part of the file.
        part: FilePart,
    },
    /// Stores a block like [`CommandBody::AppendSearchable`], and adds keyed hashes that show
    /// whether an account confirmed the same phone number again.
    AppendNumbers {
        /// The block's wire form.
        block: Bytes,
        /// The tags of the records' contents, as in [`CommandBody::AppendRecords`].
        contents: Bytes,
        /// A keyed hash for each record, in order, by which the vaults recognise a repeated phone
        /// number.
        numbers: Vec<NumberTag>,
    },
    /// Records that subjects no longer have their phone numbers, without storing new ones. An edge
    /// sends this.
    EndNumbers {
        /// The group that has these subjects' records.
        shard: ShardId,
        /// Each subject with the first minute in which it no longer had its number.
        endings: Vec<(SubjectPseudonym, Minute)>,
    },
    /// Stores an approver's list of the keys that may sign commands and statements.
    PublishSigners(Box<SignerRoster>),
    /// Carries a command that needs a signature: see [`CommandBody::action`].
    Signed {
        /// The encoded command. It is not nested as a value, because deep nesting would overflow
        /// the decoder's stack.
        command: Bytes,
        /// The signature.
        proof: Box<Proof>,
    },
    /// Records that an operator agrees to the deletion of this group with all its data.
    ConsentToDeletion,
    /// Records that a user has deleted their account. Its records up to the minute `last` are then
    /// erased as soon as nothing keeps them, and are never stored again. An edge sends this.
    DeleteAccount {
        /// The group that has the subject's records.
        shard: ShardId,
        /// The subject's pseudonym.
        subject: SubjectPseudonym,
        /// The minute in which the account was deleted.
        last: Minute,
    },
    /// Deletes the next batch of erased subjects' records that nothing keeps any longer.
    PurgeErased,
    /// Copies a roster update from the home group's log to another partition.
    CopyRosterUpdate(Box<LoggedUpdate>),
    /// Gives another partition the signatures behind a decision of the home group.
    ProveHome(HomeProof),
    /// Records a reviewer's decision about a hold that is signed with a passkey.
    DecideHoldByPasskey(Box<SignedHoldDecision>),
    /// Proposes or confirms a change of the register, as a member of the rights panel who has
    /// signed with a passkey.
    ChangeByPasskey {
        /// The change that is proposed, or `None` for a confirmation.
        change: Option<Box<Change>>,
        /// The signed consent.
        consent: Box<PasskeyConsent>,
    },
    /// Stores the reason for a reviewer's objection, sealed to the rights panel.
    KeepObjection {
        /// The id of the request.
        request: RequestId,
        /// The committee and slot that objected.
        seat: (Role, Slot),
        /// The sealed reason.
        sealed: Bytes,
    },
    /// Stores a block like [`CommandBody::AppendNumbers`], with each record's place among its
    /// subject's events of the same minute.
    AppendRanked {
        /// The block's wire form.
        block: Bytes,
        /// The tags of the records' contents, as in [`CommandBody::AppendRecords`].
        contents: Bytes,
        /// The tags of the phone numbers, as in [`CommandBody::AppendNumbers`], or none at all.
        numbers: Vec<NumberTag>,
        /// One rank for each record, in order.
        ranks: Vec<Rank>,
    },
    /// Stores endings of phone numbers, whether or not those numbers have arrived. An edge sends
    /// this.
    ReportEndings {
        /// The group that has these subjects' records.
        shard: ShardId,
        /// The backend whose call led to the endings.
        backend: Option<Name>,
        /// The endings.
        endings: Vec<Ending>,
    },
    /// Like [`CommandBody::DeleteAccount`], but spares the later records of the same minute.
    DeleteAccountAt {
        /// The group that has the subject's records.
        shard: ShardId,
        /// The backend that reported the deletion.
        backend: Option<Name>,
        /// The subject's pseudonym.
        subject: SubjectPseudonym,
        /// The time of the deletion.
        at: EventTime,
        /// Whether stored records with a later time are erased too.
        covers_stored: bool,
    },
    /// An operator declares that a backend or an edge has been stolen. It takes two operators.
    DeclareTheft(Theft),
    /// A recovery may have lost writes. It appends this command to the stopped survivor's log.
    RecordLoss {
        /// The last log time that the survivor is known to cover.
        from: Timestamp,
    },
    /// An operator raises the number of partitions.
    Grow {
        /// The new number.
        count: u16,
        /// The time of the same growth before a restore of the home group undid it.
        first_at: Option<Timestamp>,
    },
    /// The home group tells another partition that the jurisdiction has grown.
    CopyLayout(CopiedLayout),
    /// Intake enters a request of any kind with its files and its list of extensions.
    EnterExtended(Box<(OrderWithFiles, RequestExtensions)>),
    /// Intake states a fact about a request.
    NoteRequest(RequestId, IntakeNote),
    /// Like [`CommandBody::PublishSigners`], for a list that has extensions.
    PublishExtendedSigners(Box<ExtendedRoster>),
    /// An edge stores endings that were over the daily budget, as unconfirmed, and the times of
    /// numbers that it has refused as too old.
    KeepEndings {
        /// The group that has the subjects' records.
        shard: ShardId,
        /// The backend whose call led to the endings.
        backend: Option<Name>,
        /// The endings.
        endings: Vec<Ending>,
    },
    /// An operator accepts the unconfirmed endings that had arrived by this log time. It takes two
    /// operators.
    AcceptEndings(Timestamp),
    /// Confirms the oldest unconfirmed endings, as far as they are accepted or the budget has room.
    ConfirmEndings,
    /// An approver replaces the keys that it has in reserve.
    ReserveKeys(Box<KeyReserve>),
    /// Like [`CommandBody::CallForKeys`], but takes the keys of these members from their reserves.
    CallWithReserves(CertificatePlan, Vec<AbsentMember>),
    /// Like [`CommandBody::FreezeLivePart`], for a request whose extensions have carry rules.
    FreezeExtendedPart {
        /// The request whose records are selected.
        request: Box<DisclosureRequest>,
        /// The key periods that are spent and have not yet been deleted in every group.
        spent: Vec<KeyId>,
        /// The request's list of extensions.
        extensions: RequestExtensions,
    },
    /// Stores up to [`ENTRY_BLOCKS`](bailiwick_types::limits::ENTRY_BLOCKS) blocks of one edge, in
    /// order. Each is checked and stored like a [`CommandBody::AppendRanked`], or rejected on its
    /// own.
    AppendBlocks(Vec<ListedBlock>),
    /// A step in adopting or changing the group's regions, number of replicas or retirement.
    Residency(ResidencyStep),
    /// A step in retracting wrong records.
    Retraction(RetractionStep),
    /// A clerk enters a retraction, whose records and endings the leader has counted.
    EnterRetraction(Box<Retraction>, RetractionSize),
    /// An operator declares that an earlier cluster's records since this time are lost, or that
    /// none are.
    DeclareLoss(Option<Timestamp>),
    /// A person or a service states that an order has ended, or a person that it stands.
    EndOrder(Box<OrderEnding>),
}

impl CommandBody {
    /// Wraps a reviewer's decision in the right variant. A decision by passkey gets its own
    /// variant, so that older builds can tell that they cannot decode it.
    pub fn decide(approval: Approval) -> Self {
        let approval = Box::new(approval);
        if approval.is_by_passkey() {
            Self::DecideByPasskey { approval }
        } else {
            Self::Decide { approval }
        }
    }

    /// Wraps a decision of the rights panel in the right variant, depending on whether a passkey
    /// signed it.
    pub fn decide_panel(decision: PanelDecision) -> Self {
        let decision = Box::new(decision);
        if decision.is_by_passkey() {
            Self::DecidePanelByPasskey { decision }
        } else {
            Self::DecidePanel { decision }
        }
    }

    /// Wraps a proposed change in the right variant, depending on whether it has an authority's
    /// seals.
    pub fn propose_change(change: Change) -> Self {
        if has_seals(&change) {
            Self::ProposeSeals(Box::new(change))
        } else {
            Self::ProposeChange(Box::new(change))
        }
    }

    /// Returns whether the command stores blocks of records, in any of the variants for that.
    pub fn is_block(&self) -> bool {
        matches!(
            self,
            Self::AppendBlock { .. }
                | Self::AppendRecords { .. }
                | Self::AppendSearchable { .. }
                | Self::AppendNumbers { .. }
                | Self::AppendRanked { .. }
                | Self::AppendBlocks(_)
        )
    }
}

/// Returns whether a change enters an authority that has electronic seals.
pub(crate) fn has_seals(change: &Change) -> bool {
    let Change::Authority(statement) = change else {
        return false;
    };
    AuthorityEntry::from_bytes(&statement.entry).is_ok_and(|entry| !entry.seals.is_empty())
}
