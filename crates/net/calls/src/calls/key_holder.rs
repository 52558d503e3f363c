//! The request and reply type of each call that the key holder's code names. `table.rs` has the
//! others.

use bailiwick_api::cluster::Accepted;
use bailiwick_api::coverage::{ProveBlock, ReadBlocksRoot};
use bailiwick_api::{
    approver, cluster, erasure, evidence, hold, log, objection, order, partition, request,
    resupply, root, services, session,
};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::coverage::BlockProof;
use bailiwick_envelope::evidence::{Evidence, ProvenLeaf};
use bailiwick_envelope::extensions::{ExtendedRoster, RequestExtensions};
use bailiwick_envelope::index::IndexedRecord;
use bailiwick_envelope::layout::LayoutHistory;
use bailiwick_envelope::pseudonym_keys::ScheduledKey;
use bailiwick_envelope::reserve::{KeyReserve, ReserveSummary};
use bailiwick_envelope::retraction::RetractionState;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, RequestId, ShardId};
use bytes::Bytes;

use super::Call;

calls! {
    // The cluster
    DIRECTORY = Directory: Call<(), cluster::ClusterDescription>;
    NAME_VOTERS = NameVoters: Call<approver::NameVoters, Accepted>;
    REPORT_HEALTH = ReportHealth: Call<services::TimedReport, services::ReportAnswer>;

    // Access and policy
    PUBLISH_SIGNERS = PublishSigners: Call<root::PublishSigners, Accepted>;
    READ_PSEUDONYM_KEYS = ReadPseudonymKeys: Call<ShardId, Vec<ScheduledKey>>;
    READ_THEFTS = ReadThefts: Call<ShardId, Vec<DeclaredTheft>>;
    READ_RETRACTIONS = ReadRetractions: Call<(ShardId, Option<Digest>), Vec<RetractionState>>;
    READ_RECORD_BLOCKS = ReadRecordBlocks: Call<(ShardId, Vec<IndexedRecord>), Evidence>;
    PUBLISH_EXTENDED_SIGNERS = PublishExtendedSigners: Call<(ShardId, ExtendedRoster), Accepted>;
    READ_LAYOUT = ReadLayout: Call<ShardId, LayoutHistory>;

    // Records
    ACKNOWLEDGE_SESSION = AcknowledgeSession: Call<session::AcknowledgeSession, Accepted>;
    LIST_LABELS = ListLabels: Call<request::ListLabels, request::LabelList>;
    LOOK_UP = LookUp: Call<request::LookUp, request::LabelList>;
    LOOK_UP_ACCOUNTS = LookUpAccounts: Call<request::LookUpAccounts, request::FoundAccounts>;
    LOOK_UP_PART = LookUpPart: Call<request::LookUp, request::LabelList>;
    LOOK_UP_ACCOUNTS_PART = LookUpAccountsPart: Call<request::LookUpAccounts, request::FoundAccounts>;

    // Retention
    READ_HOLDS = ReadHolds: Call<hold::ReadHolds, hold::HoldPage>;

    // Keys
    OFFER_KEYS = OfferKeys: Call<session::OfferKeys, Accepted>;
    RESERVE_KEYS = ReserveKeys: Call<(ShardId, KeyReserve), Accepted>;
    READ_RESERVES = ReadReserves: Call<ShardId, Vec<ReserveSummary>>;
    SIGN_CERTIFICATE = SignCertificate: Call<session::SignCertificate, Accepted>;
    READ_CERTIFICATE = ReadCertificate: Call<session::ReadCertificates, session::Certificates>;
    LIST_CERTIFICATES = ListCertificates: Call<session::ListCertificates, session::CertificateList>;
    RECORD_ERASURE = RecordErasure: Call<erasure::RecordErasure, Accepted>;
    READ_ERASURES = ReadErasures: Call<erasure::ReadErasures, erasure::ErasurePage>;
    READ_HELD = ReadHeld: Call<evidence::ReadHeld, evidence::Evidence>;
    CONFIRM_CLOSING = ConfirmClosing: Call<erasure::ConfirmClosing, erasure::ClosedPeriod>;
    RESUPPLY = Resupply: Call<resupply::ResupplyCall, resupply::Resupplied>;

    // The audit log
    SIGN_CONTINUATION = SignContinuation: Call<log::SignContinuation, Accepted>;

    // Entering and deciding requests
    READ_EXTENSIONS = ReadExtensions: Call<(ShardId, RequestId), Option<RequestExtensions>>;
    READ_ORDER = ReadOrder: Call<order::ReadOrder, order::OrderForMember>;
    READ_FILES = ReadFiles: Call<order::ReadFiles, Vec<order::SealedFile>>;
    READ_FILE_PART = ReadFilePart: Call<order::ReadFilePart, Option<Bytes>>;
    ASSESS = Assess: Call<order::Assess, RequestView>;
    SUBMIT_OBJECTION = SubmitObjection: Call<objection::SubmitObjection, ()>;
    READ_OBJECTION = ReadObjection: Call<objection::OfObjection, Option<Bytes>>;

    // Finding requests
    READ_REQUEST = ReadRequest: Call<request::ReadRequest, RequestView>;

    // Releasing records
    READ_EVIDENCE = ReadEvidence: Call<evidence::ReadEvidence, evidence::Evidence>;
    COMPARE_REPLICA = CompareReplica: Call<evidence::CompareReplica, evidence::OwnReplica>;
    READ_FROZEN = ReadFrozen: Call<evidence::ReadEvidence, evidence::Evidence>;
    READ_PERIOD_INDEX = ReadPeriodIndex: Call<evidence::ReadPeriodIndex, evidence::IndexPage>;
    READ_BLOCKS_ROOT = ReadBlocksRoot: Call<ReadBlocksRoot, Option<ProvenLeaf>>;
    PROVE_BLOCK = ProveBlock: Call<ProveBlock, Option<BlockProof>>;
    APPEND_RELEASE = AppendRelease: Call<evidence::AppendRelease, evidence::MemberAnswered>;
    PUT_PARTIAL = PutPartial: Call<evidence::PutPartial, Accepted>;

    // Partitions
    READ_PART = ReadPart: Call<partition::ReadPart, partition::PartPage>;
}
