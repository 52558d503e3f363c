//! The checks that an approver must make before it releases its shares
//! (docs/explanation/cryptography.md section 8). In this crate an approver is usually called a
//! *member* of its committee, its shares are its *values*, and a signed, encrypted message with
//! values is a *partial*.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! An approver follows each of its jurisdictions' logs in full ([`LogFollower`]). It *folds* every
//! leaf, which means that it applies the leaf to its own state and recomputes the log's root. It
//! therefore knows about inclusion, recalls, freezes and consistency without trusting a vault.
//!
//! Each check of section 8 is a function in [`checks`] that returns a proof value with private
//! fields. [`ApprovableRelease`] consumes all of these values and yields the release leaf, which
//! must be logged first. Together with [`checks::ReleaseLogged`] it becomes a [`ReleaseOrder`], and
//! [`ReleaseOrder::execute`] is the only function that makes partials. Code that skips a check does
//! not compile.
//!
//! ```text
//! FoldedCheckpoint -> LoggedRequest -> QuorumCertificate, NotFrozen -> OwnReviewerApproved
//!   -> SubjectsConfirmed -> KnownCase -> PolicyPassed -> VerifiedLabels -> VerifiedSelection ->
//!   ApprovableRelease -> (leaf) -> CosignedCheckpoint -> ReleaseLogged -> ReleaseOrder -> SealedRelease -> sealed partials
//! ```
//! A request without records becomes a [`ClearedDenial`] after `PolicyPassed` instead.
//! [`ReleaseState`] tracks the progress of each release, and tells the *driver* what to do next.
//! The driver is the approver service, which does all persistence and networking.
//!
//! The modules are [`follower`] for the state folded from the log, [`case`] for a member's
//! knowledge of an order, [`checks`] for the checks, [`release`] for the release itself, [`keys`]
//! for the member's keys and their erasure, and [`trust`] for its trust file.
//!
//! This crate is pure: it uses no clock, socket, file or source of randomness. The cryptographic
//! construction is in `bailiwick-threshold`, and the rules are in `bailiwick-policy`.

pub mod case;
pub mod checks;
pub mod follower;
pub mod keys;
pub mod release;
pub mod trust;

#[cfg(test)]
mod tests;

pub use case::{assess, earlier_requests, found, links, subjects};
pub use follower::{
    continuation, facts, key_lifecycle, logged_capsules, logged_indexes, order_history, partitions,
    second_looks,
};
pub use keys::{capsules, erasure, held, resupply, succession};
pub use release::{accounting, evidence, refusal, release_state, sealed};
pub use trust::{cosignatures, voucher, witnesses};

pub use assess::{Judgement, evaluate_case};
pub use capsules::KeptCapsules;
pub use case::{CaseRefusal, CaseSources, KnownCase};
pub use continuation::{AcceptedContinuation, ContinuationRefusal};
pub use cosignatures::Cosignatures;
pub use earlier_requests::{EarlierRequests, OtherRequestError};
pub use erasure::{ErasureAction, ErasureError, OwnErasures, UnverifiedKeys};
pub use evidence::{EvidenceBlock, EvidencePage};
pub use facts::{LeafPlace, LogFacts, RequestHistory};
pub use follower::ended_requests::EndedRequests;
pub use follower::{AgreedTree, CosignError, FollowError, LogFollower, PersistedFollower};
pub use found::{SearchResultRefusal, SearchResultSources};
pub use held::{HeldRecords, HeldRefusal, LoggedHold, PeriodCapsules};
pub use key_lifecycle::{KeptPeriods, KeyLifecycle};
pub use keys::{DraftKeys, KeysError, MemberKeys};
pub use logged_capsules::LoggedCapsules;
pub use logged_indexes::LoggedIndexes;
pub use order_history::{CaseHistory, OrderHistory};
pub use partitions::PartitionFacts;
pub use refusal::ReleaseRefusal;
pub use release::denial::{ClearedDenial, DenialChecks};
pub use release::{
    ApprovableRelease, Checks, MismatchError, PredecessorSession, ReleaseError, ReleaseOrder,
    StoredMaterial,
};
pub use release_state::{
    DestroyedSecret, DueRelease, LogSizes, Outbox, ReleaseAction, ReleaseEvent, ReleaseNews,
    ReleaseState, RequestEnd,
};
pub use sealed::SealedRelease;
pub use second_looks::{SecondLookEffect, SecondLooks};
pub use subjects::{OpenedOrder, SubjectRefusal, SubjectsConfirmed};
pub use succession::SeenUpdates;
pub use trust::{
    Budget, JurisdictionTrust, OrderBudget, PolicyCopies, PolicyCopyError, PolicyReference, Seat,
    TrustError, TrustFile, TrustedRecipient,
};
pub use voucher::{ForkEvidence, VouchedCheckpoint};
pub use witnesses::OutsideWitnesses;
