//! The list of operations that one process can call on another, each with its code on the wire and
//! the roles that may call it.
//!
//! Codes are never reused. Related operations share the code's high byte, which leaves room for
//! more.

use std::fmt;

use bailiwick_types::PeerRole;

use crate::authorisation::{
    APPROVERS, DESKS, EDGES, LOG_READERS, OPERATORS, REQUEST_READERS, REVIEWERS, ROSTER_READERS,
    VAULT_CLIENTS, VAULTS,
};

use PeerRole::{
    ApproverLegalReview, ApproverWorkflow, Auditor, Backend, Edge, Intake, Operator, Recipient,
    Reviewer, Vault,
};

/// Declares [`Procedure`] from lines of the form `Name = code, "name", callers => serving role`.
macro_rules! procedures {
    ($($(#[$doc:meta])* $name:ident = $code:literal, $text:literal, $callers:expr => $served:ident;)*) => {
        /// An operation that one process of the cluster can call on another.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u16)]
        pub enum Procedure {
            $($(#[$doc])* $name = $code,)*
        }

        impl Procedure {
            /// All procedures.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// Returns the procedure with this wire code, or `None` if the code is unknown.
            pub fn from_code(code: u16) -> Option<Self> {
                match code {
                    $($code => Some(Self::$name),)*
                    _ => None,
                }
            }

            /// Returns the procedure's name, as used in log messages and metrics.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)*
                }
            }

            /// Returns the only roles that may call this procedure.
            pub(crate) fn callers(self) -> &'static [PeerRole] {
                match self {
                    $(Self::$name => $callers,)*
                }
            }

            /// Returns the role of the processes that serve this procedure.
            pub fn served_by(self) -> PeerRole {
                match self {
                    $(Self::$name => PeerRole::$served,)*
                }
            }
        }
    };
}

/// The codes of operations that no longer exist.
pub const RETIRED_CODES: &[u16] = &[
    0x0251, // report-service
    0x0301, // append-block
    0x0306, // append-searchable
    0x0308, // append-numbers
    0x030a, // end-numbers
    0x0310, // delete-account
    0x0320, // append-ranked
    0x0704, // read-ciphertext
    0x070b, // find-records
    0x0790, // enter-retraction
    0x0794, // count-retracted
];

procedures! {
    /// Raft: append entries, and heartbeats.
    RaftAppend = 0x0100, "raft-append", VAULTS => Vault;
    /// Raft: request a vote.
    RaftVote = 0x0101, "raft-vote", VAULTS => Vault;
    /// Raft: ask whether a vote would be granted.
    RaftPreVote = 0x0102, "raft-pre-vote", VAULTS => Vault;
    /// Raft: send a snapshot, as a stream.
    RaftSnapshot = 0x0103, "raft-snapshot", VAULTS => Vault;
    /// Raft: hand leadership to the callee.
    RaftTransfer = 0x0104, "raft-transfer", VAULTS => Vault;
    /// Ask a voter to repeat the leader's read, such as that of a checkpoint, on its own replica.
    RaftCheckpoint = 0x0105, "raft-checkpoint", VAULTS => Vault;
    /// Raft: ask for the callee's member id in a group, and its clock.
    RaftMember = 0x0106, "raft-member", VAULTS => Vault;
    /// Ask for digests of the entries that a replica has applied, to compare replicas.
    RaftDigest = 0x0107, "raft-digest", VAULTS => Vault;
    /// Describe the cluster, and find the groups' leaders.
    Directory = 0x0200, "directory", VAULT_CLIENTS => Vault;
    /// Read a vault's health, groups and replication lag.
    Status = 0x0201, "status", &[Operator, Auditor, Vault] => Vault;
    /// Initialise, add and remove nodes, place groups, hand over leaders.
    AdministerCluster = 0x0202, "administer-cluster", OPERATORS => Vault;
    /// Create a jurisdiction and its group.
    CreateJurisdiction = 0x0203, "create-jurisdiction", OPERATORS => Vault;
    /// Change a jurisdiction's policy.
    ChangePolicy = 0x0204, "change-policy", OPERATORS => Vault;
    /// Enrol an identity in a jurisdiction.
    Enrol = 0x0205, "enrol", OPERATORS => Vault;
    /// Withdraw an enrolment.
    Revoke = 0x0206, "revoke", OPERATORS => Vault;
    /// Submit an approver's signed list of the keys that may sign commands and statements.
    PublishSigners = 0x0210, "publish-signers", &[Vault, ApproverWorkflow, ApproverLegalReview] => Vault;
    /// Read a group's root, and the origin and time that a signature must name.
    ReadRoot = 0x0211, "read-root", &[Vault, Edge, Intake, Operator, Auditor] => Vault;
    /// Agree, as one of two operators, that a group is deleted with all its data.
    ConsentToDeletion = 0x0212, "consent-to-deletion", OPERATORS => Vault;
    /// Stream a snapshot of a group, to be kept elsewhere.
    SaveSnapshot = 0x0220, "save-snapshot", OPERATORS => Vault;
    /// Read the whole directory: nodes, jurisdictions, and each group's wanted and actual members.
    ReadDirectory = 0x0230, "read-directory", &[Vault, Operator, Auditor] => Vault;
    /// Change the directory's nodes, jurisdictions or wanted voters, or the settings for placing
    /// groups automatically.
    ChangeDirectory = 0x0231, "change-directory", OPERATORS => Vault;
    /// Report to the directory which disk a vault is starting with.
    BeginNode = 0x0232, "begin-node", VAULTS => Vault;
    /// Read a vault's reports on the members of the groups that it leads.
    ReportGroups = 0x0233, "report-groups", &[Vault, Operator, Auditor] => Vault;
    /// Make a group's leader carry out one step of a membership change. The directory's leader
    /// calls this.
    StepGroup = 0x0234, "step-group", VAULTS => Vault;
    /// Transfer a group's leadership to another voter.
    TransferGroup = 0x0235, "transfer-group", OPERATORS => Vault;
    /// Scan a vault's data folder for data that must not be stored there.
    CheckPlacement = 0x0236, "check-placement", &[Operator, Auditor] => Vault;
    /// Report which command versions a vault can apply.
    ReportCommands = 0x0237, "report-commands", VAULTS => Vault;
    /// Read which command version is in force, and which versions each vault can apply.
    ReadVersions = 0x0238, "read-versions", &[Vault, Intake, Operator, Auditor] => Vault;
    /// List the voters that may not lead, because too few approvers accept their checkpoints.
    ReadFollowers = 0x0239, "read-followers", &[Vault, Operator, Auditor] => Vault;
    /// Read the callee's clock.
    ReadClock = 0x023a, "read-clock", VAULT_CLIENTS => Vault;
    /// Read whether a vault's replicas agree with the other replicas of their groups.
    ReadReplicas = 0x023b, "read-replicas", &[Operator, Auditor] => Vault;
    /// Make a group's members compute and compare digests of their whole contents.
    CompareReplicas = 0x023c, "compare-replicas", OPERATORS => Vault;
    /// Declare a vault's replica the correct one, or replace its content with the leader's.
    MendReplica = 0x023d, "mend-replica", OPERATORS => Vault;
    /// Carry a connection to another vault, which the caller cannot reach directly.
    Relay = 0x0250, "relay", VAULT_CLIENTS => Vault;
    /// Read the latest service reports that this vault has received, and its own report.
    ReadServices = 0x0252, "read-services", &[Operator, Auditor] => Vault;
    /// Read the reasons that approvers gave this vault for not having released a request.
    ReadObstacles = 0x0253, "read-obstacles", REQUEST_READERS => Vault;
    /// Open a sealing session.
    OpenSession = 0x0300, "open-session", EDGES => Vault;
    /// Read the status of a sealing session.
    SessionStatus = 0x0302, "session-status", &[Edge, Operator] => Vault;
    /// Confirm, as an approver, that its part of a session can be decrypted.
    AcknowledgeSession = 0x0303, "acknowledge-session", APPROVERS => Vault;
    /// Ask any vault whether its own replica has a session or block, to check the leader's
    /// acknowledgements.
    ConfirmSession = 0x0304, "confirm-session", EDGES => Vault;
    /// Open a stream that carries the calls of `append-blocks` for several groups.
    AppendRecords = 0x0305, "append-records", EDGES => Vault;
    /// Ask whether a jurisdiction accepts records with search tokens. Only edges of release 1.7.0
    /// ask, and it always does.
    SearchSupport = 0x0307, "search-support", EDGES => Vault;
    /// Read how long a jurisdiction keeps records.
    ReadRetention = 0x0309, "read-retention", EDGES => Vault;
    /// Read which released records would still be stored if no hold or request protected them from
    /// deletion.
    ReadKeptByPolicy = 0x0311, "read-kept-by-policy", &[Recipient] => Vault;
    /// Read a shard's log time.
    ReadLogTime = 0x030f, "read-log-time", EDGES => Vault;
    /// Read the lasting key certificates, under which phone numbers in use are sealed.
    ReadLastingCertificates = 0x0330, "read-lasting-certificates", &[Edge, Operator] => Vault;
    /// Count the phone numbers that are still in use but will become unreadable when their period's
    /// keys are destroyed.
    CountExpiringNumbers = 0x0331, "count-expiring-numbers", OPERATORS => Vault;
    /// Ask the approvers for keys for the coming key periods.
    CallForKeys = 0x0400, "call-for-keys", OPERATORS => Vault;
    /// Submit an approver's public keys for the coming key periods.
    OfferKeys = 0x0401, "offer-keys", APPROVERS => Vault;
    /// Submit an approver's signature on a key certificate.
    SignCertificate = 0x0402, "sign-certificate", APPROVERS => Vault;
    /// Read the newest key certificates and their proofs.
    ReadCertificate = 0x0403, "read-certificate", VAULT_CLIENTS => Vault;
    /// Record that an approver is about to destroy, or has destroyed, its keys of a key period.
    RecordErasure = 0x0404, "record-erasure", APPROVERS => Vault;
    /// Read the progress of destroying the keys of key periods that are due.
    ReadErasures = 0x0405, "read-erasures", ROSTER_READERS => Vault;
    /// Log a signed roster update, which replaces approvers in a key certificate's slots.
    ChangeRoster = 0x0406, "change-roster", OPERATORS => Vault;
    /// Read the roster updates of key certificates.
    ReadRosters = 0x0407, "read-rosters", ROSTER_READERS => Vault;
    /// Pass approvers' key material for old sessions on to a successor, or ask for it.
    Resupply = 0x0408, "resupply", APPROVERS => Vault;
    /// Read the labels and proofs of a hold's records in a key period whose keys are due for
    /// destruction.
    ReadHeld = 0x0409, "read-held", APPROVERS => Vault;
    /// Ask any vault what its own replica has of a key period whose keys are due.
    ConfirmClosing = 0x040a, "confirm-closing", &[Vault, ApproverWorkflow, ApproverLegalReview] => Vault;
    /// Read all key certificates and their proofs, page by page.
    ListCertificates = 0x040b, "list-certificates", VAULT_CLIENTS => Vault;
    /// Submit an approver's cosignature on a checkpoint.
    Cosign = 0x0500, "cosign", APPROVERS => Vault;
    /// Read the audit log's checkpoints, tiles and proofs.
    ReadLog = 0x0501, "read-log", LOG_READERS => Vault;
    /// Report the vaults whose checkpoints an approver accepts.
    NameVoters = 0x0502, "name-voters", APPROVERS => Vault;
    /// Submit an approver's signed agreement that a log continues under a new origin.
    SignContinuation = 0x0503, "sign-continuation", APPROVERS => Vault;
    /// Between vaults: get the checkpoint to publish at the end of a publication period.
    ReadPublication = 0x0504, "read-publication", VAULTS => Vault;
    /// Open the long-lived stream of events from which an approver works.
    Attend = 0x0600, "attend", APPROVERS => Vault;
    /// Enter a request.
    SubmitRequest = 0x0601, "submit-request", &[Intake] => Vault;
    /// Submit a reviewer's signed decision on a request.
    Decide = 0x0602, "decide", REVIEWERS => Vault;
    /// Recall a request.
    RecallRequest = 0x0603, "recall-request", &[Intake, Operator] => Vault;
    /// Freeze all releases of a jurisdiction.
    Freeze = 0x0604, "freeze", OPERATORS => Vault;
    /// Read one request.
    ReadRequest = 0x0605, "read-request", REQUEST_READERS => Vault;
    /// List requests.
    ListRequests = 0x0606, "list-requests", REQUEST_READERS => Vault;
    /// Read a request's evidence: labels, headers, manifests, proofs.
    ReadEvidence = 0x0607, "read-evidence", APPROVERS => Vault;
    /// Submit a hold, link it to a request, or withdraw it.
    Hold = 0x0608, "hold", &[Intake] => Vault;
    /// Read an approver's own encrypted copy of the order behind a request.
    ReadOrder = 0x0609, "read-order", APPROVERS => Vault;
    /// Submit an approver's signed assessment of a request.
    Assess = 0x060a, "assess", APPROVERS => Vault;
    /// Submit a person's signed statement about a case.
    StateCase = 0x060b, "state-case", &[Intake, Reviewer] => Vault;
    /// Submit an order's signed ending, or its revocation.
    EndOrder = 0x0650, "end-order", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer] => Vault;
    /// Submit a signed decision of the rights panel.
    DecidePanel = 0x060c, "decide-panel", &[Intake, Reviewer] => Vault;
    /// Find the latest requests about the given subjects.
    FindRequests = 0x060d, "find-requests", REVIEWERS => Vault;
    /// Ask any vault for the selection that its own replica has fixed for a request.
    ConfirmSelection = 0x060e, "confirm-selection", APPROVERS => Vault;
    /// Works like `ConfirmSelection`, and also returns the checkpoint of that vault's own audit
    /// log.
    CompareReplica = 0x060f, "compare-replica", APPROVERS => Vault;
    /// Read, as evidence, the records that a vault's own replica has selected for a request.
    ReadFrozen = 0x0610, "read-frozen", APPROVERS => Vault;
    /// Look up a request's subjects in key periods' indexes, the logged summaries of the records
    /// that each subject has in a period.
    ReadPeriodIndex = 0x0611, "read-period-index", APPROVERS => Vault;
    /// Find requests by a prefix of their id, or by a case reference.
    FindNamed = 0x0612, "find-named", REQUEST_READERS => Vault;
    /// Enter a request with the files that came with its order.
    SubmitWithFiles = 0x0613, "submit-with-files", &[Intake] => Vault;
    /// Read, as an approver, the files that came with a request's order.
    ReadFiles = 0x0614, "read-files", APPROVERS => Vault;
    /// Submit a reviewer's signed second look at a decision.
    LookAgain = 0x0615, "look-again", &[ApproverWorkflow, ApproverLegalReview, Reviewer] => Vault;
    /// Upload one part of a large file that came with an order.
    SubmitFilePart = 0x0616, "submit-file-part", &[Intake] => Vault;
    /// Read one part of an order's large file as an approver, or of a cover note as its recipient.
    /// Intake and the recipient can also read a desk's case number.
    ReadFilePart = 0x0617, "read-file-part", &[Intake, ApproverWorkflow, ApproverLegalReview, Recipient] => Vault;
    /// Store the reason for a reviewer's objection, sealed to the rights panel.
    SubmitObjection = 0x061c, "submit-objection", &[ApproverWorkflow, ApproverLegalReview, Reviewer] => Vault;
    /// Read the sealed reason for an objection.
    ReadObjection = 0x061d, "read-objection", &[Intake, Reviewer] => Vault;
    /// Propose a change of the register of authorities or of a policy.
    ProposeChange = 0x0620, "propose-change", OPERATORS => Vault;
    /// Confirm a change of policy or register that another person proposed.
    ConfirmChange = 0x0621, "confirm-change", OPERATORS => Vault;
    /// Read the register of authorities, the policy in force, and pending changes.
    ReadRegister = 0x0622, "read-register", DESKS => Vault;
    /// Submit a reviewer's signed decision on a hold.
    DecideHold = 0x0623, "decide-hold", &[Intake, Reviewer] => Vault;
    /// Read holds.
    ReadHolds = 0x0624, "read-holds", DESKS => Vault;
    /// Erase a subject's records at the subject's request, except for those that must be kept.
    EraseSubject = 0x0625, "erase-subject", &[Intake] => Vault;
    /// Forward, from an intake desk, a person's signed proposal or confirmation of a change of
    /// policy or register.
    HandInChange = 0x0626, "hand-in-change", &[Intake] => Vault;
    /// Forward, from an approver, a reviewer's decision on a hold that is signed with a passkey.
    DecideHoldByPasskey = 0x0627, "decide-hold-by-passkey", APPROVERS => Vault;
    /// Forward, from an intake desk, a proposal or confirmation of a change of the register that is
    /// signed with a passkey.
    ChangeByPasskey = 0x0628, "change-by-passkey", &[Intake] => Vault;
    /// Read the most urgent of the holds that are active or waiting for agreement. The argument is
    /// the home shard's id.
    ReadOpenHolds = 0x0629, "read-open-holds", DESKS => Vault;
    /// Read the requests that are waiting for a person to act, ordered by deadline.
    ReviewQueue = 0x0630, "review-queue", DESKS => Vault;
    /// Read an intake desk's view of the queue of waiting requests.
    OfficeQueue = 0x0631, "office-queue", &[Intake] => Vault;
    /// Search all requests by id, case reference, authority and state.
    SearchCases = 0x063a, "search-cases", DESKS => Vault;
    /// Read the audit log's leaves about one request.
    ReadHistory = 0x063b, "read-history", DESKS => Vault;
    /// List the labels of a subject's records.
    ListLabels = 0x0700, "list-labels", &[Intake, Auditor] => Vault;
    /// Log an approver's release.
    AppendRelease = 0x0701, "append-release", APPROVERS => Vault;
    /// Store an approver's partial at the vaults until the recipient fetches it.
    PutPartial = 0x0702, "put-partial", APPROVERS => Vault;
    /// Fetch the partials of a request.
    ReadPartials = 0x0703, "read-partials", &[Recipient] => Vault;
    /// Acknowledge, as the recipient, that a request's records were received.
    AcknowledgeDelivery = 0x0705, "acknowledge-delivery", &[Recipient] => Vault;
    /// List the labels of a subject's records for a case.
    LookUp = 0x0706, "look-up", &[Intake, Auditor] => Vault;
    /// Between vaults: log that a person is listing a subject's labels.
    LogLookup = 0x0707, "log-lookup", VAULTS => Vault;
    /// Log that the recipient is producing the answer to the authority.
    LogAnswer = 0x0708, "log-answer", &[Recipient] => Vault;
    /// Ask which of an order's accounts have records.
    LookUpAccounts = 0x0709, "look-up-accounts", &[Intake, ApproverWorkflow, ApproverLegalReview, Auditor] => Vault;
    /// Between vaults: log that a person is asking which accounts have records.
    LogLookups = 0x070a, "log-lookups", VAULTS => Vault;
    /// Read the time spans in which accounts had the phone numbers that were released or found.
    ReadNumberSpans = 0x070c, "read-number-spans", &[Recipient] => Vault;
    /// List the stored records that a search cannot cover.
    ReadSearchGaps = 0x070d, "read-search-gaps", &[Intake, Recipient] => Vault;
    /// Ask whether a jurisdiction is frozen, before an answer is handed out. The argument is the
    /// home shard's id, and the reply is a `bool`.
    ReadFreeze = 0x0720, "read-freeze", &[Recipient] => Vault;
    /// Between vaults: make a partition fix the list of its own records that match a request.
    FreezePart = 0x0900, "freeze-part", VAULTS => Vault;
    /// Between vaults: read the list of records that one partition contributes to a selection.
    ReadPartInputs = 0x0901, "read-part-inputs", VAULTS => Vault;
    /// Between vaults: copy the home group's state to another partition.
    MirrorHome = 0x0902, "mirror-home", VAULTS => Vault;
    /// Between vaults: check that a request's ciphertext may be handed to a recipient.
    CheckRelease = 0x0903, "check-release", VAULTS => Vault;
    /// Read the labels and proofs of a request's selected records from a partition other than the
    /// home group.
    ReadPart = 0x0904, "read-part", APPROVERS => Vault;
    /// Between vaults: check that a partition has been told of every active hold.
    CheckNotified = 0x0905, "check-notified", VAULTS => Vault;
    /// Hand records to an edge for sealing.
    PutRecords = 0x0800, "put-records", &[Backend] => Edge;
    /// Read an edge's health and queues.
    EdgeStatus = 0x0801, "edge-status", &[Operator, Backend] => Edge;
    /// Use the intake desk's service.
    UseDesk = 0x0a00, "use-desk", &[Backend, Intake, Recipient] => Intake;

    // Add new operations below this marker.
    /// Append several blocks to one group, as one Raft entry.
    AppendBlocks = 0x0370, "append-blocks", EDGES => Vault;
    /// Store endings of phone numbers, whether or not those numbers have arrived.
    ReportEndings = 0x0321, "report-endings", EDGES => Vault;
    /// Record that a user has deleted their account, with the deletion's place in its minute.
    DeleteAccountAt = 0x0322, "delete-account-at", EDGES => Vault;
    /// Ask whether accounts that confirmed a number in another jurisdiction have one in this one.
    FindNumbers = 0x0323, "find-numbers", EDGES => Vault;
    /// Store endings that are over the daily budget, or that refused numbers imply.
    KeepEndings = 0x0360, "keep-endings", EDGES => Vault;
    /// Ask which subjects have a phone record or an ending, or have been erased.
    FindEndable = 0x0361, "find-endable", EDGES => Vault;
    /// Accept the unconfirmed endings that had arrived by a given time.
    AcceptEndings = 0x0362, "accept-endings", OPERATORS => Vault;
    /// Read how many endings wait for their confirmation.
    CountUnconfirmedEndings = 0x0363, "count-unconfirmed-endings", &[Operator, Auditor] => Vault;
    /// Read the doubtful endings of the phone numbers of a request's subjects.
    ReadDoubtfulEndings = 0x0364, "read-doubtful-endings", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Auditor] => Vault;
    /// Ask a partition for the doubtful endings of a request's subjects.
    ReadPartDoubts = 0x0365, "read-part-doubts", VAULTS => Vault;
    /// Read the acceptances of endings whose hashes the audit log has.
    ReadEndingAcceptances = 0x0366, "read-ending-acceptances", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Between vaults: fix one partition's part of the selection of a request that has carry rules.
    FreezeExtendedPart = 0x0367, "freeze-extended-part", VAULTS => Vault;
    /// Read when the ends of the phone numbers that a search has found were stored.
    ReadNumberEnds = 0x0368, "read-number-ends", &[Recipient] => Vault;
    /// Read which phone records repeat a number that is stored under an earlier pseudonym key.
    ReadNumberLinks = 0x0369, "read-number-links", &[Recipient] => Vault;
    /// Fetch the headers of the sessions in which a released selection's records were stored.
    ReadSessionHeaders = 0x070e, "read-session-headers", &[Recipient] => Vault;
    /// Read when the accounts of released records were deleted.
    ReadAccountDeletions = 0x0328, "read-account-deletions", &[Recipient] => Vault;
    /// Read when accounts with the ids of a released request were deleted before its entry.
    ReadEarlierDeletions = 0x0329, "read-earlier-deletions", &[Recipient] => Vault;
    /// Ask whether an account with any id of an open request was deleted before its entry.
    HasEarlierOwner = 0x032a, "has-earlier-owner", &[ApproverWorkflow, ApproverLegalReview, Reviewer] => Vault;
    /// Ask a partition when the accounts of some subjects were deleted.
    ReadPartDeletions = 0x032b, "read-part-deletions", VAULTS => Vault;
    /// Read which of a vault's replicas are damaged, stopped, stuck or waiting for the disk.
    ReadReplicaFaults = 0x023e, "read-replica-faults", &[Operator, Auditor] => Vault;
    /// Read the status of a vault's replicas, and whether each is damaged or leaving.
    ReadReplicaStatus = 0x023f, "read-replica-status", &[Operator, Auditor, Vault] => Vault;
    /// Read which of the groups that a vault leads refuse new records.
    ReadRefusingGroups = 0x0254, "read-refusing-groups", &[Edge, Operator, Auditor] => Vault;
    /// Report a service's health together with its clock, and an approver's checks of its keys.
    ReportHealth = 0x0255, "report-health", &[Edge, Intake, ApproverWorkflow, ApproverLegalReview] => Vault;
    /// Read from a home group's leader which members it expects, and what they have reported.
    ReadHealth = 0x0256, "read-health", &[Operator, Auditor] => Vault;
    /// Read how far behind the backups of the groups that a vault leads are.
    ReadBackups = 0x0280, "read-backups", &[Operator, Auditor] => Vault;
    /// Read when the backups of the groups that a vault leads were checked and rehearsed.
    ReadBackupChecks = 0x0281, "read-backup-checks", &[Operator, Auditor] => Vault;
    /// Make a group accept records with details.
    DetailSupport = 0x0340, "detail-support", EDGES => Vault;
    /// Fetch a page of the records that a released search has found, including those with details.
    FindRecordPage = 0x0740, "find-record-page", &[Recipient] => Vault;
    /// Fetch the ciphertexts of a released selection with their search tokens and details.
    ReadWholeRecords = 0x0741, "read-whole-records", &[Recipient] => Vault;
    /// Ask a partition which of its records a search cannot cover.
    ReadPartGaps = 0x0742, "read-part-gaps", VAULTS => Vault;
    /// Read the last leaf up to a given time that has the root of a partition's blocks.
    ReadBlocksRoot = 0x0660, "read-blocks-root", &[ApproverWorkflow, ApproverLegalReview] => Vault;
    /// Read the proof that a block is under such a root.
    ProveBlock = 0x0661, "prove-block", &[ApproverWorkflow, ApproverLegalReview] => Vault;
    /// Give a vault one part of an organisation's sealed bundle. An administrator has a reviewer's
    /// role.
    PublishBundle = 0x0290, "publish-bundle", &[Reviewer] => Vault;
    /// Read which sealed bundles a vault has, and report the version of the caller's own bundle.
    ListBundles = 0x0291, "list-bundles", VAULT_CLIENTS => Vault;
    /// Read one part of a sealed bundle.
    ReadBundlePart = 0x0292, "read-bundle-part", VAULT_CLIENTS => Vault;
    /// Read which versions of their bundles the members have reported to a vault.
    ReadBundleHolders = 0x0293, "read-bundle-holders", &[Operator, Auditor] => Vault;
    /// Read the names of the approvers that are connected to a vault, for an administrator.
    ListApprovers = 0x0294, "list-approvers", &[Reviewer] => Vault;
    /// Replace the keys that an approver has in reserve.
    ReserveKeys = 0x0410, "reserve-keys", APPROVERS => Vault;
    /// Read for which key periods each approver has keys in reserve.
    ReadReserves = 0x0411, "read-reserves", ROSTER_READERS => Vault;
    /// Ask the approvers for keys, and take those of the absent ones from their reserves.
    CallWithReserves = 0x0412, "call-with-reserves", OPERATORS => Vault;
    /// Declare that a backend or an edge has been stolen.
    DeclareTheft = 0x0260, "declare-theft", OPERATORS => Vault;
    /// Read when each successor of a jurisdiction's pseudonym key starts.
    ReadPseudonymKeys = 0x026c, "read-pseudonym-keys", &[Edge, Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Read which backends and edges have been declared stolen.
    ReadThefts = 0x0261, "read-thefts", &[Edge, Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Read each operator's declaration of a theft, with its signature.
    ReadTheftDeclarations = 0x0219, "read-theft-declarations", &[Edge, Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Tell a group's leader which backends have called an edge.
    ReportBackends = 0x021a, "report-backends", EDGES => Vault;
    /// Read which names a theft can be declared for, and how many records it would mark.
    PreviewTheft = 0x021b, "preview-theft", OPERATORS => Vault;
    /// Read the revoked enrolments whose names have not been enrolled again.
    ReadRevoked = 0x021c, "read-revoked", OPERATORS => Vault;
    /// Submit an approver's list of signers that has extensions.
    PublishExtendedSigners = 0x0218, "publish-extended-signers", APPROVERS => Vault;
    /// Enter a request with its files and its list of extensions.
    SubmitExtended = 0x0640, "submit-extended", &[Intake] => Vault;
    /// Read a request's list of extensions.
    ReadExtensions = 0x0641, "read-extensions", REQUEST_READERS => Vault;
    /// Fetch the partials of a request, as a recipient that has understood its extensions.
    ReadExtendedPartials = 0x0642, "read-extended-partials", &[Recipient] => Vault;
    /// State a request's aliases, or extend the secrecy of its order.
    NoteRequest = 0x0643, "note-request", &[Intake] => Vault;
    /// Ask whether the report counts a request or a hold. It does not count a further part.
    ReadCounted = 0x0644, "read-counted", &[Intake] => Vault;
    /// Raise the number of a jurisdiction's partitions, and ask whether the new ones are ready.
    Grow = 0x0750, "grow", OPERATORS => Vault;
    /// Read every number of partitions that a jurisdiction has had.
    ReadLayout = 0x0751, "read-layout", &[Vault, Edge, Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Change a group's regions or number of replicas, retire it, or agree to such a change.
    ChangeResidency = 0x0770, "change-residency", OPERATORS => Vault;
    /// Read those rules from a vault's own replica.
    ReadResidency = 0x0771, "read-residency", &[Vault, Operator, Auditor] => Vault;
    /// Make the directory take over the rules that a jurisdiction's groups have.
    FollowResidency = 0x0772, "follow-residency", &[Vault, Operator] => Vault;
    /// Read the latest events of those rules, whose hashes the audit log has.
    ReadResidencyEvents = 0x0773, "read-residency-events", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Tell a partition that its jurisdiction has grown.
    CopyLayout = 0x0752, "copy-layout", VAULTS => Vault;
    /// Submit a reviewer's signed decision about a retraction.
    DecideRetraction = 0x0791, "decide-retraction", &[ApproverWorkflow, ApproverLegalReview, Reviewer] => Vault;
    /// Read a page of the retractions, with their signatures.
    ReadRetractions = 0x0792, "read-retractions", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Read the signed manifests of indexed records, which say when those were stored.
    ReadRecordBlocks = 0x0793, "read-record-blocks", APPROVERS => Vault;
    /// Tell a partition of a retraction that has taken effect.
    CopyRetraction = 0x0795, "copy-retraction", VAULTS => Vault;
    /// Enter a retraction with the pseudonyms of its accounts, so that its count is exact.
    EnterNamedRetraction = 0x0796, "enter-named-retraction", &[Intake] => Vault;
    /// Read a retraction's size. A reviewer also learns whether a hold or a request covers it.
    ReviewRetraction = 0x0797, "review-retraction", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Count the records and endings of a retraction in a further partition.
    MeasureRetraction = 0x0798, "measure-retraction", VAULTS => Vault;
    /// Compare a retraction's records in a further partition with the holds and requests.
    FindProtection = 0x0799, "find-protection", VAULTS => Vault;
    /// Look up a subject in one of its several partitions. The caller asks the others too.
    LookUpPart = 0x0753, "look-up-part", &[Intake, Auditor] => Vault;
    /// Look up an order's accounts in one of their several partitions. The caller asks the others
    /// too.
    LookUpAccountsPart = 0x0754, "look-up-accounts-part", &[Intake, ApproverWorkflow, ApproverLegalReview, Auditor] => Vault;
    /// Look up in which minutes an order's accounts confirmed phone numbers, with the edges'
    /// proofs.
    LookUpConfirmations = 0x0760, "look-up-confirmations", &[Intake, Recipient] => Vault;
    /// Look up the minute in which each of an order's accounts last used an IP address.
    LookUpLastAddresses = 0x0761, "look-up-last-addresses", &[Intake] => Vault;
    /// Erase a subject's records in one of its several partitions. The caller asks the others too.
    EraseSubjectPart = 0x0755, "erase-subject-part", &[Intake] => Vault;
    /// Declare, correct or withdraw the loss of an earlier cluster's records.
    DeclareLoss = 0x026f, "declare-loss", OPERATORS => Vault;
    /// Read what operators have declared about that loss.
    ReadDeclaredLoss = 0x026e, "read-declared-loss", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
    /// Read the times for which a restore or a recovery may have lost a group's writes.
    ReadLosses = 0x0268, "read-losses", &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer, Recipient, Operator, Auditor] => Vault;
}

impl Procedure {
    /// Returns the procedure's code on the wire.
    pub fn code(self) -> u16 {
        self as u16
    }
}

impl fmt::Display for Procedure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn codes_and_names_are_unique_and_round_trip() {
        let mut names = BTreeSet::new();
        for procedure in Procedure::ALL {
            assert_eq!(Procedure::from_code(procedure.code()), Some(*procedure));
            assert!(names.insert(procedure.as_str()), "{procedure} twice");
            assert!(!RETIRED_CODES.contains(&procedure.code()), "{procedure}");
        }
        assert_eq!(Procedure::from_code(0), None);
        assert_eq!(Procedure::from_code(0xffff), None);
    }
}
