//! Every operation that one process may ask of another: its code on the wire, and who may call it.
//!
//! Codes are never reused; each hundred is one family and leaves room.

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

/// Declares the operations: `Name = code, "name", who may call it => who answers it`.
macro_rules! operations {
    ($($(#[$doc:meta])* $name:ident = $code:literal, $text:literal, $callers:expr => $served:ident;)*) => {
        /// An operation of the cluster.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u16)]
        pub enum Operation {
            $($(#[$doc])* $name = $code,)*
        }

        impl Operation {
            /// All operations, by code.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// The operation of a code; `None` for an unknown one.
            pub fn from_code(code: u16) -> Option<Self> {
                match code {
                    $($code => Some(Self::$name),)*
                    _ => None,
                }
            }

            /// The name used in logs and metrics.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)*
                }
            }

            /// The roles that may call it: nobody else may.
            pub(crate) fn callers(self) -> &'static [PeerRole] {
                match self {
                    $(Self::$name => $callers,)*
                }
            }

            /// The role of the processes that answer it.
            pub fn served_by(self) -> PeerRole {
                match self {
                    $(Self::$name => PeerRole::$served,)*
                }
            }
        }
    };
}

operations! {
    /// Raft: append entries, and heartbeats.
    RaftAppend = 0x0100, "raft-append", VAULTS => Vault;
    /// Raft: request a vote.
    RaftVote = 0x0101, "raft-vote", VAULTS => Vault;
    /// Raft: ask whether a vote would be granted.
    RaftPreVote = 0x0102, "raft-pre-vote", VAULTS => Vault;
    /// Raft: a snapshot, as a stream.
    RaftSnapshot = 0x0103, "raft-snapshot", VAULTS => Vault;
    /// Raft: hand leadership to the callee.
    RaftTransfer = 0x0104, "raft-transfer", VAULTS => Vault;
    /// A voter's checkpoint signature, or its alarm over a diverging replica.
    RaftCheckpoint = 0x0105, "raft-checkpoint", VAULTS => Vault;
    /// Raft: as which member of a group the callee takes part.
    RaftMember = 0x0106, "raft-member", VAULTS => Vault;
    /// What a replica has applied, as digests that others compare with their own.
    RaftDigest = 0x0107, "raft-digest", VAULTS => Vault;
    /// Find leaders; describe the cluster.
    Directory = 0x0200, "directory", VAULT_CLIENTS => Vault;
    /// A node's health, groups and lag.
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
    /// Stream a snapshot of a group, to be kept elsewhere.
    SaveSnapshot = 0x0220, "save-snapshot", OPERATORS => Vault;
    /// The whole directory: nodes, jurisdictions, wanted and actual members.
    ReadDirectory = 0x0230, "read-directory", &[Vault, Operator, Auditor] => Vault;
    /// Change nodes, jurisdictions, wanted voters, or the autopilot's settings.
    ChangeDirectory = 0x0231, "change-directory", OPERATORS => Vault;
    /// A vault node's word that it begins with a disk.
    BeginNode = 0x0232, "begin-node", VAULTS => Vault;
    /// What a node says of the groups that it leads.
    ReportGroups = 0x0233, "report-groups", &[Vault, Operator, Auditor] => Vault;
    /// The directory's leader has a group's leader take a step.
    StepGroup = 0x0234, "step-group", VAULTS => Vault;
    /// Hand a group's leadership over.
    TransferGroup = 0x0235, "transfer-group", OPERATORS => Vault;
    /// Look through a node's data folder for what must not be there.
    CheckPlacement = 0x0236, "check-placement", &[Operator, Auditor] => Vault;
    /// A vault node's word which commands it applies.
    ReportCommands = 0x0237, "report-commands", VAULTS => Vault;
    /// Which commands are in force, and what each node applies.
    ReadVersions = 0x0238, "read-versions", &[Vault, Intake, Operator, Auditor] => Vault;
    /// Which voters too few approvers follow.
    ReadFollowers = 0x0239, "read-followers", &[Vault, Operator, Auditor] => Vault;
    /// The callee's clock.
    ReadClock = 0x023a, "read-clock", VAULT_CLIENTS => Vault;
    /// How a node's replicas compare with the others of their groups.
    ReadReplicas = 0x023b, "read-replicas", &[Operator, Auditor] => Vault;
    /// Have a group's members digest all that they have, to be compared.
    CompareReplicas = 0x023c, "compare-replicas", OPERATORS => Vault;
    /// Decide that a node's replica is the right one, or replace its content by the leader's.
    MendReplica = 0x023d, "mend-replica", OPERATORS => Vault;
    /// Carry a connection to another vault, which the caller cannot reach directly.
    Relay = 0x0250, "relay", VAULT_CLIENTS => Vault;
    /// A service's report on its own health and configuration.
    ReportService = 0x0251, "report-service", &[Edge, Intake, ApproverWorkflow, ApproverLegalReview] => Vault;
    /// The latest reports that this node has of services, and its own.
    ReadServices = 0x0252, "read-services", &[Operator, Auditor] => Vault;
    /// Why members have not released a request, as they reported it to this node.
    ReadObstacles = 0x0253, "read-obstacles", REQUEST_READERS => Vault;
    /// Open a sealing session.
    OpenSession = 0x0300, "open-session", EDGES => Vault;
    /// Append a block of sealed records.
    AppendBlock = 0x0301, "append-block", EDGES => Vault;
    /// What became of a session.
    SessionStatus = 0x0302, "session-status", &[Edge, Operator] => Vault;
    /// An approver's word that its part of a session opens.
    AcknowledgeSession = 0x0303, "acknowledge-session", APPROVERS => Vault;
    /// What this very node holds of a session.
    ConfirmSession = 0x0304, "confirm-session", EDGES => Vault;
    /// Append a block of sealed records, with tags of their contents.
    AppendRecords = 0x0305, "append-records", EDGES => Vault;
    /// Append a block of sealed records that have search tokens.
    AppendSearchable = 0x0306, "append-searchable", EDGES => Vault;
    /// Whether a jurisdiction takes records with search tokens.
    SearchSupport = 0x0307, "search-support", EDGES => Vault;
    /// Append a block with the tags of its phone numbers.
    AppendNumbers = 0x0308, "append-numbers", EDGES => Vault;
    /// Read how long a jurisdiction keeps records.
    ReadRetention = 0x0309, "read-retention", EDGES => Vault;
    /// End phone numbers.
    EndNumbers = 0x030a, "end-numbers", EDGES => Vault;
    /// Ask the approvers for keys of coming periods.
    CallForKeys = 0x0400, "call-for-keys", OPERATORS => Vault;
    /// An approver's public keys for coming periods.
    OfferKeys = 0x0401, "offer-keys", APPROVERS => Vault;
    /// An approver's signature on a key certificate.
    SignCertificate = 0x0402, "sign-certificate", APPROVERS => Vault;
    /// Read the newest key certificates and their proofs.
    ReadCertificate = 0x0403, "read-certificate", VAULT_CLIENTS => Vault;
    /// An approver's word that it destroys its keys of a period, or has.
    RecordErasure = 0x0404, "record-erasure", APPROVERS => Vault;
    /// Read how far the ends of key periods have come.
    ReadErasures = 0x0405, "read-erasures", ROSTER_READERS => Vault;
    /// Change who sits in a certificate's slots, as its members have signed.
    ChangeRoster = 0x0406, "change-roster", OPERATORS => Vault;
    /// Read the updates of certificates' rosters.
    ReadRosters = 0x0407, "read-rosters", ROSTER_READERS => Vault;
    /// Give a successor what is held of old sessions, and ask for it.
    Resupply = 0x0408, "resupply", APPROVERS => Vault;
    /// Read the evidence of a hold's records of a period whose keys are due.
    ReadHeld = 0x0409, "read-held", APPROVERS => Vault;
    /// What this very node has found of a period whose keys are due.
    ConfirmClosing = 0x040a, "confirm-closing", APPROVERS => Vault;
    /// Read all key certificates and their proofs, page by page.
    ListCertificates = 0x040b, "list-certificates", VAULT_CLIENTS => Vault;
    /// An approver's cosignature on a checkpoint.
    Cosign = 0x0500, "cosign", APPROVERS => Vault;
    /// Read the log: checkpoints, tiles, proofs.
    ReadLog = 0x0501, "read-log", LOG_READERS => Vault;
    /// An approver's word whose checkpoints it follows.
    NameVoters = 0x0502, "name-voters", APPROVERS => Vault;
    /// An approver's signature on how a log goes on under a new origin.
    SignContinuation = 0x0503, "sign-continuation", APPROVERS => Vault;
    /// Between vaults: the checkpoint at the end of a period of the published log.
    ReadPublication = 0x0504, "read-publication", VAULTS => Vault;
    /// The long stream of events that an approver works from.
    Attend = 0x0600, "attend", APPROVERS => Vault;
    /// Enter a request.
    SubmitRequest = 0x0601, "submit-request", &[Intake] => Vault;
    /// A reviewer's signed decision.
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
    /// Hand in a hold, link it to a request, or take it back.
    Hold = 0x0608, "hold", &[Intake] => Vault;
    /// An approver reads the order behind a request: its own sealed copy.
    ReadOrder = 0x0609, "read-order", APPROVERS => Vault;
    /// An approver's signed assessment of a request.
    Assess = 0x060a, "assess", APPROVERS => Vault;
    /// A person's signed statement about a case.
    StateCase = 0x060b, "state-case", &[Intake, Reviewer] => Vault;
    /// A signed decision of the rights panel.
    DecidePanel = 0x060c, "decide-panel", &[Intake, Reviewer] => Vault;
    /// The latest requests about some subjects.
    FindRequests = 0x060d, "find-requests", REVIEWERS => Vault;
    /// What this very node has frozen of a request.
    ConfirmSelection = 0x060e, "confirm-selection", APPROVERS => Vault;
    /// The same, with the checkpoint of this very node's log.
    CompareReplica = 0x060f, "compare-replica", APPROVERS => Vault;
    /// The records that this very node has frozen of a request, as evidence.
    ReadFrozen = 0x0610, "read-frozen", APPROVERS => Vault;
    /// What the log's indexes of key periods have of a request's subjects.
    ReadPeriodIndex = 0x0611, "read-period-index", APPROVERS => Vault;
    /// Find the requests that a person names by the beginning of an id, or by a case reference.
    FindNamed = 0x0612, "find-named", REQUEST_READERS => Vault;
    /// Enter a request with the files that came with its order.
    SubmitWithFiles = 0x0613, "submit-with-files", &[Intake] => Vault;
    /// An approver reads those files.
    ReadFiles = 0x0614, "read-files", APPROVERS => Vault;
    /// A reviewer's signed second look at a decision.
    LookAgain = 0x0615, "look-again", &[ApproverWorkflow, ApproverLegalReview, Reviewer] => Vault;
    /// Keep a part of a large file of an order.
    SubmitFilePart = 0x0616, "submit-file-part", &[Intake] => Vault;
    /// An approver reads such a part, or a recipient a part of its cover note.
    ReadFilePart = 0x0617, "read-file-part", &[ApproverWorkflow, ApproverLegalReview, Recipient] => Vault;
    /// Propose a change of the register of authorities or of a policy.
    ProposeChange = 0x0620, "propose-change", OPERATORS => Vault;
    /// Confirm a change that another person proposed.
    ConfirmChange = 0x0621, "confirm-change", OPERATORS => Vault;
    /// Read the register of authorities, the policy in force, and changes on their way.
    ReadRegister = 0x0622, "read-register", DESKS => Vault;
    /// A reviewer's signed decision about a hold.
    DecideHold = 0x0623, "decide-hold", &[Intake, Reviewer] => Vault;
    /// Read holds.
    ReadHolds = 0x0624, "read-holds", DESKS => Vault;
    /// Erase what a subject asks to have erased, as far as nothing stands against it.
    EraseSubject = 0x0625, "erase-subject", &[Intake] => Vault;
    /// A person's signed word for a change, handed on by a desk.
    HandInChange = 0x0626, "hand-in-change", &[Intake] => Vault;
    /// Read the requests that wait for people, by deadline.
    ReviewQueue = 0x0630, "review-queue", DESKS => Vault;
    /// Read what an intake desk's people look for in that queue.
    OfficeQueue = 0x0631, "office-queue", &[Intake] => Vault;
    /// List the labels of a subject's records.
    ListLabels = 0x0700, "list-labels", &[Intake, Auditor] => Vault;
    /// Log an approver's release.
    AppendRelease = 0x0701, "append-release", APPROVERS => Vault;
    /// Store an approver's sealed partial in the spool.
    PutPartial = 0x0702, "put-partial", APPROVERS => Vault;
    /// Fetch the partials of a request.
    ReadPartials = 0x0703, "read-partials", &[Recipient] => Vault;
    /// Fetch the ciphertext of a released selection.
    ReadCiphertext = 0x0704, "read-ciphertext", &[Recipient] => Vault;
    /// Acknowledge a delivery with the receipt.
    AcknowledgeDelivery = 0x0705, "acknowledge-delivery", &[Recipient] => Vault;
    /// List the labels of a subject's records for a case.
    LookUp = 0x0706, "look-up", &[Intake, Auditor] => Vault;
    /// Between vaults: log that somebody lists labels.
    LogLookup = 0x0707, "log-lookup", VAULTS => Vault;
    /// Log that the recipient makes the answer to the authority.
    LogAnswer = 0x0708, "log-answer", &[Recipient] => Vault;
    /// Ask of which of an order's accounts there are records.
    LookUpAccounts = 0x0709, "look-up-accounts", &[Intake, Auditor] => Vault;
    /// Between vaults: log that somebody asks so.
    LogLookups = 0x070a, "log-lookups", VAULTS => Vault;
    /// Find the records that have the search tokens of an approved search.
    FindRecords = 0x070b, "find-records", &[Recipient] => Vault;
    /// Read when accounts had the phone numbers that were released or found.
    ReadNumberSpans = 0x070c, "read-number-spans", &[Recipient] => Vault;
    /// List the stored records that a search cannot look at.
    ReadSearchGaps = 0x070d, "read-search-gaps", &[Intake, Recipient] => Vault;
    /// Between vaults: freeze a partition's part of a request's selection.
    FreezePart = 0x0900, "freeze-part", VAULTS => Vault;
    /// Between vaults: read the list of a frozen part.
    ReadPartInputs = 0x0901, "read-part-inputs", VAULTS => Vault;
    /// Between vaults: a further partition takes over its home group's state.
    MirrorHome = 0x0902, "mirror-home", VAULTS => Vault;
    /// Between vaults: whether a request's release to a recipient stands.
    CheckRelease = 0x0903, "check-release", VAULTS => Vault;
    /// Read a further partition's part of a request's evidence.
    ReadPart = 0x0904, "read-part", APPROVERS => Vault;
    /// Between vaults: whether a further partition has heard of every hold.
    CheckNotified = 0x0905, "check-notified", VAULTS => Vault;
    /// Hand records to an edge for sealing.
    PutRecords = 0x0800, "put-records", &[Backend] => Edge;
    /// An edge's health and queues.
    EdgeStatus = 0x0801, "edge-status", &[Operator, Backend] => Edge;
    /// Use the intake desk's service.
    UseDesk = 0x0a00, "use-desk", &[Backend, Intake] => Intake;
}

impl Operation {
    /// The code on the wire.
    pub fn code(self) -> u16 {
        self as u16
    }
}

impl fmt::Display for Operation {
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
        for operation in Operation::ALL {
            assert_eq!(Operation::from_code(operation.code()), Some(*operation));
            assert!(names.insert(operation.as_str()), "{operation} twice");
        }
        assert_eq!(Operation::from_code(0), None);
        assert_eq!(Operation::from_code(0xffff), None);
    }
}
