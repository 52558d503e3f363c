//! The request and reply type of each call to a vault. The few calls whose messages this library
//! does not offer are in `bailiwick_service::calls` and `bailiwick_vault::calls`.

use bailiwick_api::cluster::Accepted;
use bailiwick_api::confirmations::{ConfirmationPage, LookUpConfirmations};
use bailiwick_api::coverage::{ProveBlock, ReadBlocksRoot};
use bailiwick_api::{
    account, approver, blocks, cases, cluster, erasure, evidence, hold, log, numbers, objection,
    order, partition, placement, queue, register, request, resupply, root, roster, search,
    services, session,
};
use bailiwick_envelope::case::RequestView;

use bailiwick_envelope::coverage::BlockProof;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::extensions::{ExtendedRoster, RequestExtensions};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::layout::LayoutHistory;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::loss::Loss;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::pseudonym_keys::ScheduledKey;
use bailiwick_envelope::reserve::{AbsentMember, KeyReserve, ReserveSummary};
use bailiwick_envelope::residency::ResidencyEvent;
use bailiwick_envelope::search::SearchGap;
use bailiwick_envelope::theft::{DeclaredTheft, Theft, TheftDeclaration, TheftPreview};
use bailiwick_transport::Procedure;
use bailiwick_types::{Name, RequestId, ShardId, Timestamp};
use bytes::Bytes;

use super::{Call, SignedCall};

/// Declares the calls, each as `CONSTANT = Procedure: Call<Request, Reply>`.
macro_rules! calls {
    ($($name:ident = $procedure:ident: $kind:ident<$request:ty, $reply:ty>;)*) => {
        $(
            #[doc = concat!("The call of [`Procedure::", stringify!($procedure), "`].")]
            pub const $name: $kind<$request, $reply> =
                $kind::new(Procedure::$procedure);
        )*
    };
}

calls! {
    // The cluster
    DIRECTORY = Directory: Call<(), cluster::ClusterDescription>;
    STATUS = Status: Call<(), cluster::NodeStatus>;
    READ_REPLICA_STATUS = ReadReplicaStatus: Call<(), Vec<cluster::ReplicaStatus>>;
    ADMINISTER_CLUSTER = AdministerCluster: Call<cluster::Initialise, Accepted>;
    CREATE_JURISDICTION = CreateJurisdiction: Call<cluster::CreateJurisdiction, Accepted>;
    BEGIN_NODE = BeginNode: Call<placement::BeginNode, Accepted>;
    TRANSFER_GROUP = TransferGroup: Call<placement::TransferGroup, placement::Transferred>;
    CHECK_PLACEMENT = CheckPlacement: Call<(), placement::FolderReport>;
    REPORT_COMMANDS = ReportCommands: Call<cluster::NodeCommands, Accepted>;
    READ_VERSIONS = ReadVersions: Call<(), cluster::VersionsInForce>;
    NAME_VOTERS = NameVoters: Call<approver::NameVoters, Accepted>;
    READ_FOLLOWERS = ReadFollowers: Call<(), Vec<approver::Unfollowed>>;
    READ_REFUSING_GROUPS = ReadRefusingGroups: Call<(), Vec<cluster::RefusingGroup>>;
    READ_REPLICA_FAULTS = ReadReplicaFaults: Call<(), Vec<(bailiwick_types::GroupId, String)>>;
    READ_BACKUPS = ReadBackups: Call<(), Vec<services::BackupStatus>>;
    READ_BACKUP_CHECKS = ReadBackupChecks: Call<(), Vec<services::BackupChecks>>;
    READ_CLOCK = ReadClock: Call<(), Timestamp>;
    COMPARE_REPLICAS = CompareReplicas: Call<Option<ShardId>, u64>;
    MEND_REPLICA = MendReplica: Call<placement::MendReplica, Accepted>;
    REPORT_SERVICE = ReportService: Call<services::ServiceReport, services::ReportAnswer>;
    READ_SERVICES = ReadServices: Call<(), services::Services>;

    // Access and policy
    ENROL = Enrol: SignedCall<cluster::Enrol, Accepted>;
    REVOKE = Revoke: Call<cluster::Revoke, Accepted>;
    READ_REVOKED = ReadRevoked: Call<ShardId, Vec<Enrolment>>;
    PUBLISH_SIGNERS = PublishSigners: Call<root::PublishSigners, Accepted>;
    READ_ROOT = ReadRoot: Call<ShardId, root::RootStatus>;
    DECLARE_THEFT = DeclareTheft: SignedCall<(ShardId, Theft), bool>;
    READ_PSEUDONYM_KEYS = ReadPseudonymKeys: Call<ShardId, Vec<ScheduledKey>>;
    READ_THEFTS = ReadThefts: Call<ShardId, Vec<DeclaredTheft>>;
    READ_THEFT_DECLARATIONS = ReadTheftDeclarations: Call<ShardId, Vec<TheftDeclaration>>;
    REPORT_BACKENDS = ReportBackends: Call<(ShardId, Vec<Name>), Accepted>;
    PREVIEW_THEFT = PreviewTheft: Call<(ShardId, Theft), TheftPreview>;
    PUBLISH_EXTENDED_SIGNERS = PublishExtendedSigners: Call<(ShardId, ExtendedRoster), Accepted>;
    GROW = Grow: SignedCall<(ShardId, u16), bool>;
    READ_LAYOUT = ReadLayout: Call<ShardId, LayoutHistory>;
    READ_RESIDENCY_EVENTS = ReadResidencyEvents: Call<ShardId, Vec<ResidencyEvent>>;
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
    ACKNOWLEDGE_SESSION = AcknowledgeSession: Call<session::AcknowledgeSession, Accepted>;
    CONFIRM_SESSION = ConfirmSession: Call<session::ConfirmSession, session::HeldSession>;
    APPEND_BLOCKS = AppendBlocks: Call<blocks::AppendBlocks, Vec<blocks::BlockResult>>;
    APPEND_BLOCK = AppendBlock: Call<session::AppendBlock, session::BlockStored>;
    APPEND_RECORDS = AppendRecords: Call<session::AppendRecords, session::RecordsStored>;
    APPEND_SEARCHABLE = AppendSearchable: Call<session::AppendSearchable, session::RecordsStored>;
    APPEND_NUMBERS = AppendNumbers: Call<numbers::AppendNumbers, session::RecordsStored>;
    END_NUMBERS = EndNumbers: SignedCall<numbers::EndNumbers, Vec<numbers::EndingOutcome>>;
    APPEND_RANKED = AppendRanked: Call<numbers::AppendRanked, session::RecordsStored>;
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
    LIST_LABELS = ListLabels: Call<request::ListLabels, request::LabelList>;
    LOOK_UP = LookUp: Call<request::LookUp, request::LabelList>;
    LOOK_UP_ACCOUNTS = LookUpAccounts: Call<request::LookUpAccounts, request::FoundAccounts>;
    LOOK_UP_PART = LookUpPart: Call<request::LookUp, request::LabelList>;
    LOOK_UP_ACCOUNTS_PART = LookUpAccountsPart: Call<request::LookUpAccounts, request::FoundAccounts>;
    LOOK_UP_CONFIRMATIONS = LookUpConfirmations: Call<LookUpConfirmations, ConfirmationPage>;
    LOOK_UP_LAST_ADDRESSES = LookUpLastAddresses: Call<request::LookUpAccounts, Vec<Option<bailiwick_types::Minute>>>;
    LOG_LOOKUP = LogLookup: Call<request::LogLookup, Accepted>;
    LOG_LOOKUPS = LogLookups: Call<request::LogLookups, Accepted>;

    // Retention
    READ_RETENTION = ReadRetention: Call<session::ReadRetention, Option<RetentionTerms>>;
    DELETE_ACCOUNT = DeleteAccount: SignedCall<account::DeleteAccount, Option<Timestamp>>;
    READ_ACCOUNT_DELETIONS = ReadAccountDeletions:
        Call<account::ReadAccountDeletions, Vec<account::AccountDeletions>>;
    READ_KEPT_BY_POLICY = ReadKeptByPolicy: Call<account::ReadKeptByPolicy, Vec<bool>>;
    ERASE_SUBJECT = EraseSubject: SignedCall<hold::EraseSubject, hold::Erased>;
    ERASE_SUBJECT_PART = EraseSubjectPart: SignedCall<hold::EraseSubject, hold::Erased>;
    HOLD = Hold: Call<hold::Hold, hold::HoldView>;
    DECIDE_HOLD = DecideHold: Call<hold::DecideHold, hold::HoldView>;
    DECIDE_HOLD_BY_PASSKEY = DecideHoldByPasskey: Call<hold::DecideHoldByPasskey, hold::HoldView>;
    READ_HOLDS = ReadHolds: Call<hold::ReadHolds, hold::HoldPage>;
    READ_OPEN_HOLDS = ReadOpenHolds: Call<ShardId, hold::HoldPage>;

    // Keys
    CALL_FOR_KEYS = CallForKeys: Call<session::CallForKeys, session::CallForKeysReply>;
    OFFER_KEYS = OfferKeys: Call<session::OfferKeys, Accepted>;
    RESERVE_KEYS = ReserveKeys: Call<(ShardId, KeyReserve), Accepted>;
    READ_RESERVES = ReadReserves: Call<ShardId, Vec<ReserveSummary>>;
    CALL_WITH_RESERVES = CallWithReserves:
        Call<(session::CallForKeys, Vec<AbsentMember>), session::CallForKeysReply>;
    SIGN_CERTIFICATE = SignCertificate: Call<session::SignCertificate, Accepted>;
    READ_CERTIFICATE = ReadCertificate: Call<session::ReadCertificates, session::Certificates>;
    READ_LASTING_CERTIFICATES = ReadLastingCertificates:
        Call<session::ReadCertificates, session::Certificates>;
    LIST_CERTIFICATES = ListCertificates: Call<session::ListCertificates, session::CertificateList>;
    RECORD_ERASURE = RecordErasure: Call<erasure::RecordErasure, Accepted>;
    READ_ERASURES = ReadErasures: Call<erasure::ReadErasures, erasure::ErasurePage>;
    READ_HELD = ReadHeld: Call<evidence::ReadHeld, evidence::Evidence>;
    CONFIRM_CLOSING = ConfirmClosing: Call<erasure::ConfirmClosing, erasure::ClosedPeriod>;
    CHANGE_ROSTER = ChangeRoster: Call<roster::ChangeRoster, roster::RosterChanged>;
    READ_ROSTERS = ReadRosters: Call<roster::ReadRosters, roster::RosterPage>;
    RESUPPLY = Resupply: Call<resupply::ResupplyCall, resupply::Resupplied>;

    // The audit log
    READ_LOG = ReadLog: Call<log::ReadLog, log::LogPage>;
    SIGN_CONTINUATION = SignContinuation: Call<log::SignContinuation, Accepted>;
    READ_PUBLICATION = ReadPublication: Call<log::ReadPublication, log::Publication>;

    // Entering and deciding requests
    SUBMIT_REQUEST = SubmitRequest: Call<request::SubmitRequest, RequestView>;
    SUBMIT_EXTENDED = SubmitExtended: Call<(request::SubmitWithFiles, RequestExtensions), RequestView>;
    READ_EXTENSIONS = ReadExtensions: Call<(ShardId, RequestId), Option<RequestExtensions>>;
    SUBMIT_WITH_FILES = SubmitWithFiles: Call<request::SubmitWithFiles, RequestView>;
    SUBMIT_FILE_PART = SubmitFilePart: Call<order::SubmitFilePart, ()>;
    READ_ORDER = ReadOrder: Call<order::ReadOrder, order::OrderForMember>;
    READ_FILES = ReadFiles: Call<order::ReadFiles, Vec<order::SealedFile>>;
    READ_FILE_PART = ReadFilePart: Call<order::ReadFilePart, Option<Bytes>>;
    ASSESS = Assess: Call<order::Assess, RequestView>;
    STATE_CASE = StateCase: Call<order::StateCase, RequestView>;
    DECIDE_PANEL = DecidePanel: Call<order::DecidePanel, RequestView>;
    DECIDE = Decide: Call<request::Decide, RequestView>;
    LOOK_AGAIN = LookAgain: Call<request::LookAgain, RequestView>;
    SUBMIT_OBJECTION = SubmitObjection: Call<objection::SubmitObjection, ()>;
    READ_OBJECTION = ReadObjection: Call<objection::OfObjection, Option<Bytes>>;
    RECALL_REQUEST = RecallRequest: SignedCall<request::RecallRequest, RequestView>;

    // Finding requests
    READ_REQUEST = ReadRequest: Call<request::ReadRequest, RequestView>;
    READ_OBSTACLES = ReadObstacles: Call<request::ReadRequest, services::Obstacles>;
    LIST_REQUESTS = ListRequests: Call<request::ListRequests, request::RequestList>;
    FIND_REQUESTS = FindRequests: Call<request::FindRequests, request::RequestList>;
    FIND_NAMED = FindNamed: Call<request::FindNamed, request::RequestList>;
    REVIEW_QUEUE = ReviewQueue: Call<queue::ReviewQueue, queue::QueuePage>;
    OFFICE_QUEUE = OfficeQueue: Call<queue::OfficeQueue, queue::OfficePage>;
    SEARCH_CASES = SearchCases: Call<cases::SearchCases, cases::FoundCases>;
    READ_HISTORY = ReadHistory: Call<cases::ReadHistory, Vec<OpenedLeaf>>;

    // Releasing records
    READ_EVIDENCE = ReadEvidence: Call<evidence::ReadEvidence, evidence::Evidence>;
    CONFIRM_SELECTION = ConfirmSelection:
        Call<evidence::ConfirmSelection, evidence::FrozenSelection>;
    COMPARE_REPLICA = CompareReplica: Call<evidence::CompareReplica, evidence::OwnReplica>;
    READ_FROZEN = ReadFrozen: Call<evidence::ReadEvidence, evidence::Evidence>;
    READ_PERIOD_INDEX = ReadPeriodIndex: Call<evidence::ReadPeriodIndex, evidence::IndexPage>;
    READ_BLOCKS_ROOT = ReadBlocksRoot: Call<ReadBlocksRoot, Option<ProvenLeaf>>;
    PROVE_BLOCK = ProveBlock: Call<ProveBlock, Option<BlockProof>>;
    APPEND_RELEASE = AppendRelease: Call<evidence::AppendRelease, evidence::MemberAnswered>;
    PUT_PARTIAL = PutPartial: Call<evidence::PutPartial, Accepted>;
    READ_EXTENDED_PARTIALS = ReadExtendedPartials: Call<evidence::ReadPartials, evidence::Partials>;
    READ_PARTIALS = ReadPartials: Call<evidence::ReadPartials, evidence::Partials>;
    READ_CIPHERTEXT = ReadCiphertext: Call<evidence::ReadCiphertext, evidence::Ciphertexts>;
    READ_SESSION_HEADERS = ReadSessionHeaders: Call<evidence::ReadEvidence, Vec<SessionHeader>>;
    FIND_RECORDS = FindRecords: Call<search::FindRecords, search::FoundRecords>;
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
    READ_PART = ReadPart: Call<partition::ReadPart, partition::PartPage>;
}
