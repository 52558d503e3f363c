//! The request and reply type of each call that is not in `key_holder.rs`. The few calls whose
//! messages this library does not offer are in `bailiwick_service::calls` and
//! `bailiwick_vault::calls`.

use std::collections::BTreeSet;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::confirmations::{ConfirmationPage, LookUpConfirmations};
use bailiwick_api::{
    account, approver, blocks, cases, cluster, evidence, hold, log, numbers, order, partition,
    placement, queue, register, request, root, roster, search, services, session,
};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::declared_loss::DeclaredLoss;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::extensions::RequestExtensions;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::loss::Loss;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::reserve::AbsentMember;
use bailiwick_envelope::residency::ResidencyEvent;
use bailiwick_envelope::retraction::{Retraction, RetractionState};
use bailiwick_envelope::retraction_review::RetractionReview;
use bailiwick_envelope::search::SearchGap;
use bailiwick_envelope::theft::{Theft, TheftDeclaration, TheftPreview};
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, Minute, Name, ShardId, SubjectPseudonym, Timestamp};

use super::{Call, SignedCall};

calls! {
    // The cluster
    STATUS = Status: Call<(), cluster::NodeStatus>;
    READ_REPLICA_STATUS = ReadReplicaStatus: Call<(), Vec<cluster::ReplicaStatus>>;
    ADMINISTER_CLUSTER = AdministerCluster: Call<cluster::Initialise, Accepted>;
    CREATE_JURISDICTION = CreateJurisdiction: Call<cluster::CreateJurisdiction, Accepted>;
    BEGIN_NODE = BeginNode: Call<placement::BeginNode, Accepted>;
    TRANSFER_GROUP = TransferGroup: Call<placement::TransferGroup, placement::Transferred>;
    CHECK_PLACEMENT = CheckPlacement: Call<(), placement::FolderReport>;
    REPORT_COMMANDS = ReportCommands: Call<cluster::NodeCommands, Accepted>;
    READ_VERSIONS = ReadVersions: Call<(), cluster::VersionsInForce>;
    READ_FOLLOWERS = ReadFollowers: Call<(), Vec<approver::Unfollowed>>;
    READ_REFUSING_GROUPS = ReadRefusingGroups: Call<(), Vec<cluster::RefusingGroup>>;
    READ_REPLICA_FAULTS = ReadReplicaFaults: Call<(), Vec<(bailiwick_types::GroupId, String)>>;
    READ_BACKUPS = ReadBackups: Call<(), Vec<services::BackupStatus>>;
    READ_BACKUP_CHECKS = ReadBackupChecks: Call<(), Vec<services::BackupChecks>>;
    READ_CLOCK = ReadClock: Call<(), Timestamp>;
    COMPARE_REPLICAS = CompareReplicas: Call<Option<ShardId>, u64>;
    MEND_REPLICA = MendReplica: Call<placement::MendReplica, Accepted>;
    READ_SERVICES = ReadServices: Call<(), services::Services>;

    // Access and policy
    ENROL = Enrol: SignedCall<cluster::Enrol, Accepted>;
    REVOKE = Revoke: Call<cluster::Revoke, Accepted>;
    READ_REVOKED = ReadRevoked: Call<ShardId, Vec<Enrolment>>;
    READ_ROOT = ReadRoot: Call<ShardId, root::RootStatus>;
    DECLARE_THEFT = DeclareTheft: SignedCall<(ShardId, Theft), bool>;
    READ_THEFT_DECLARATIONS = ReadTheftDeclarations: Call<ShardId, Vec<TheftDeclaration>>;
    REPORT_BACKENDS = ReportBackends: Call<(ShardId, Vec<Name>), Accepted>;
    DECIDE_RETRACTION = DecideRetraction: Call<(ShardId, SignedHoldDecision), RetractionState>;
    ENTER_NAMED_RETRACTION = EnterNamedRetraction: Call<(ShardId, Retraction, BTreeSet<SubjectPseudonym>), RetractionState>;
    REVIEW_RETRACTION = ReviewRetraction: Call<(ShardId, Digest, Option<SignedHoldDecision>), RetractionReview>;
    PREVIEW_THEFT = PreviewTheft: Call<(ShardId, Theft), TheftPreview>;
    GROW = Grow: SignedCall<(ShardId, u16), bool>;
    READ_RESIDENCY_EVENTS = ReadResidencyEvents: Call<ShardId, Vec<ResidencyEvent>>;
    DECLARE_LOSS = DeclareLoss: SignedCall<(ShardId, Option<Timestamp>), DeclaredLoss>;
    READ_DECLARED_LOSS = ReadDeclaredLoss: Call<ShardId, DeclaredLoss>;
    READ_LOSSES = ReadLosses: Call<ShardId, Vec<Loss>>;
    CONSENT_TO_DELETION = ConsentToDeletion: SignedCall<root::ConsentToDeletion, Accepted>;
    CHANGE_POLICY = ChangePolicy: Call<cluster::ChangePolicy, Accepted>;
    PROPOSE_CHANGE = ProposeChange: SignedCall<register::ProposeChange, register::ChangeProposed>;
    CONFIRM_CHANGE = ConfirmChange: SignedCall<register::ConfirmChange, register::ChangeConfirmed>;
    HAND_IN_CHANGE = HandInChange: Call<register::HandInChange, Timestamp>;
    CHANGE_BY_PASSKEY = ChangeByPasskey: Call<register::ChangeByPasskey, Timestamp>;
    READ_REGISTER = ReadRegister: Call<register::ReadRegister, register::RegisterPage>;
    FREEZE = Freeze: SignedCall<request::Freeze, Accepted>;
    READ_FREEZE = ReadFreeze: Call<ShardId, bool>;

    // Records
    OPEN_SESSION = OpenSession: Call<session::OpenSession, Accepted>;
    SESSION_STATUS = SessionStatus: Call<session::ReadSession, session::SessionState>;
    CONFIRM_SESSION = ConfirmSession: Call<session::ConfirmSession, session::HeldSession>;
    APPEND_BLOCKS = AppendBlocks: Call<blocks::AppendBlocks, Vec<blocks::BlockResult>>;
    REPORT_ENDINGS = ReportEndings: SignedCall<numbers::ReportEndings, Vec<numbers::EndingReceipt>>;
    FIND_NUMBERS = FindNumbers: Call<numbers::FindNumbers, Vec<bool>>;
    KEEP_ENDINGS = KeepEndings:
        SignedCall<numbers::ReportEndings, Vec<Option<numbers::WaitingEnding>>>;
    FIND_ENDABLE = FindEndable: Call<numbers::FindNumbers, Vec<bool>>;
    ACCEPT_ENDINGS = AcceptEndings: SignedCall<(ShardId, Timestamp), numbers::UnconfirmedEndings>;
    COUNT_UNCONFIRMED_ENDINGS = CountUnconfirmedEndings: Call<ShardId, numbers::UnconfirmedEndings>;
    READ_ENDING_ACCEPTANCES = ReadEndingAcceptances: Call<ShardId, Vec<numbers::EndingAcceptance>>;
    READ_DOUBTFUL_ENDINGS = ReadDoubtfulEndings: Call<order::ReadOrder, Vec<numbers::DoubtfulEnding>>;
    READ_PART_DOUBTS = ReadPartDoubts: Call<numbers::ReadPartDoubts, Vec<numbers::DoubtfulEnding>>;
    DELETE_ACCOUNT_AT = DeleteAccountAt: SignedCall<account::DeleteAccountAt, Option<Timestamp>>;
    COUNT_EXPIRING_NUMBERS = CountExpiringNumbers:
        Call<numbers::CountExpiringNumbers, Vec<numbers::ExpiringNumbers>>;
    SEARCH_SUPPORT = SearchSupport: Call<session::ReadSearchSupport, session::SearchSupport>;
    DETAIL_SUPPORT = DetailSupport: Call<session::ReadSearchSupport, session::SearchSupport>;
    READ_LOG_TIME = ReadLogTime: Call<ShardId, Timestamp>;
    LOOK_UP_CONFIRMATIONS = LookUpConfirmations: Call<LookUpConfirmations, ConfirmationPage>;
    LOOK_UP_LAST_ADDRESSES = LookUpLastAddresses: Call<request::LookUpAccounts, Vec<Option<bailiwick_types::Minute>>>;
    LOG_LOOKUP = LogLookup: Call<request::LogLookup, Accepted>;
    LOG_LOOKUPS = LogLookups: Call<request::LogLookups, Accepted>;

    // Retention
    READ_RETENTION = ReadRetention: Call<session::ReadRetention, Option<RetentionTerms>>;
    READ_ACCOUNT_DELETIONS = ReadAccountDeletions:
        Call<account::ReadAccountDeletions, Vec<account::AccountDeletions>>;
    READ_EARLIER_DELETIONS = ReadEarlierDeletions: Call<order::ReadOrder, Vec<(SubjectPseudonym, Minute)>>;
    HAS_EARLIER_OWNER = HasEarlierOwner: Call<order::ReadOrder, bool>;
    READ_PART_DELETIONS = ReadPartDeletions:
        Call<(ShardId, Vec<SubjectPseudonym>), Vec<(SubjectPseudonym, Minute)>>;
    READ_KEPT_BY_POLICY = ReadKeptByPolicy: Call<account::ReadKeptByPolicy, Vec<bool>>;
    ERASE_SUBJECT = EraseSubject: SignedCall<hold::EraseSubject, hold::Erased>;
    ERASE_SUBJECT_PART = EraseSubjectPart: SignedCall<hold::EraseSubject, hold::Erased>;
    HOLD = Hold: Call<hold::Hold, hold::HoldView>;
    DECIDE_HOLD = DecideHold: Call<hold::DecideHold, hold::HoldView>;
    DECIDE_HOLD_BY_PASSKEY = DecideHoldByPasskey: Call<hold::DecideHoldByPasskey, hold::HoldView>;
    READ_OPEN_HOLDS = ReadOpenHolds: Call<ShardId, hold::HoldPage>;

    // Keys
    CALL_FOR_KEYS = CallForKeys: Call<session::CallForKeys, session::CallForKeysReply>;
    CALL_WITH_RESERVES = CallWithReserves:
        Call<(session::CallForKeys, Vec<AbsentMember>), session::CallForKeysReply>;
    READ_LASTING_CERTIFICATES = ReadLastingCertificates:
        Call<session::ReadCertificates, session::Certificates>;
    CHANGE_ROSTER = ChangeRoster: Call<roster::ChangeRoster, roster::RosterChanged>;
    READ_ROSTERS = ReadRosters: Call<roster::ReadRosters, roster::RosterPage>;

    // The audit log
    READ_LOG = ReadLog: Call<log::ReadLog, log::LogPage>;
    READ_PUBLICATION = ReadPublication: Call<log::ReadPublication, log::Publication>;

    // Entering and deciding requests
    SUBMIT_REQUEST = SubmitRequest: Call<request::SubmitRequest, RequestView>;
    SUBMIT_EXTENDED = SubmitExtended: Call<(request::SubmitWithFiles, RequestExtensions), RequestView>;
    SUBMIT_WITH_FILES = SubmitWithFiles: Call<request::SubmitWithFiles, RequestView>;
    SUBMIT_FILE_PART = SubmitFilePart: Call<order::SubmitFilePart, ()>;
    STATE_CASE = StateCase: Call<order::StateCase, RequestView>;
    END_ORDER = EndOrder: Call<order::EndOrder, ()>;
    DECIDE_PANEL = DecidePanel: Call<order::DecidePanel, RequestView>;
    DECIDE = Decide: Call<request::Decide, RequestView>;
    LOOK_AGAIN = LookAgain: Call<request::LookAgain, RequestView>;
    RECALL_REQUEST = RecallRequest: SignedCall<request::RecallRequest, RequestView>;

    // Finding requests
    READ_OBSTACLES = ReadObstacles: Call<request::ReadRequest, services::Obstacles>;
    LIST_REQUESTS = ListRequests: Call<request::ListRequests, request::RequestList>;
    FIND_REQUESTS = FindRequests: Call<request::FindRequests, request::RequestList>;
    FIND_NAMED = FindNamed: Call<request::FindNamed, request::RequestList>;
    REVIEW_QUEUE = ReviewQueue: Call<queue::ReviewQueue, queue::QueuePage>;
    OFFICE_QUEUE = OfficeQueue: Call<queue::OfficeQueue, queue::OfficePage>;
    SEARCH_CASES = SearchCases: Call<cases::SearchCases, cases::FoundCases>;
    READ_HISTORY = ReadHistory: Call<cases::ReadHistory, Vec<OpenedLeaf>>;

    // Releasing records
    CONFIRM_SELECTION = ConfirmSelection:
        Call<evidence::ConfirmSelection, evidence::FrozenSelection>;
    READ_EXTENDED_PARTIALS = ReadExtendedPartials: Call<evidence::ReadPartials, evidence::Partials>;
    READ_PARTIALS = ReadPartials: Call<evidence::ReadPartials, evidence::Partials>;
    READ_SESSION_HEADERS = ReadSessionHeaders: Call<evidence::ReadEvidence, Vec<SessionHeader>>;
    FIND_RECORD_PAGE = FindRecordPage: Call<search::FindRecordPage, search::FoundRecords>;
    READ_WHOLE_RECORDS = ReadWholeRecords: Call<evidence::ReadCiphertext, evidence::Ciphertexts>;
    READ_PART_GAPS = ReadPartGaps: Call<search::ReadPartGaps, Vec<SearchGap>>;
    READ_SEARCH_GAPS = ReadSearchGaps: Call<order::ReadOrder, Vec<SearchGap>>;
    READ_NUMBER_SPANS = ReadNumberSpans:
        Call<numbers::ReadNumberSpans, Vec<Option<numbers::NumberSpan>>>;
    READ_NUMBER_ENDS = ReadNumberEnds: Call<numbers::ReadNumberSpans, Vec<Vec<numbers::StoredEnd>>>;
    READ_NUMBER_LINKS = ReadNumberLinks: Call<numbers::ReadNumberLinks, Vec<numbers::NumberLink>>;
    ACKNOWLEDGE_DELIVERY = AcknowledgeDelivery: Call<request::AcknowledgeDelivery, Accepted>;
    LOG_ANSWER = LogAnswer: Call<request::LogAnswer, Accepted>;

    // Partitions
    FREEZE_PART = FreezePart: Call<partition::FreezePart, partition::FrozenPart>;
    FREEZE_EXTENDED_PART = FreezeExtendedPart:
        Call<(partition::FreezePart, partition::PartRules), partition::FrozenPart>;
    READ_PART_INPUTS = ReadPartInputs: Call<partition::ReadPartInputs, partition::PartInputs>;
    MIRROR_HOME = MirrorHome: Call<partition::MirrorHome, partition::Mirrored>;
    CHECK_RELEASE = CheckRelease: Call<partition::CheckRelease, Accepted>;
    CHECK_NOTIFIED = CheckNotified: Call<partition::CheckNotified, Accepted>;
}
