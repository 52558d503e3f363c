//! The replicated state machines: one jurisdiction's shard, and the cluster's [`directory`].
//!
//! Pure: applying looks at the group's own store, the leader's stamp and the command, and at
//! nothing else, so that replicas agree byte for byte and a snapshot with its tail equals a full
//! replay. Total: a bad command is an [`Outcome::Rejected`] that changed nothing; an `Err` is the
//! disk's fault, or that of a log with commands of a newer build ([`version`]). Idempotent by the command's key. Follows docs/cryptography.md sections 4 to 8.
//!
//! Not here: opening ciphertexts (nobody at a vault can), policy (a digest only), own trust files
//! (nodes check them before they propose, approvers before they release).

mod administration;
mod apply;
pub mod audit;
pub mod command;
mod daily_budget;
pub mod directory;
mod holds;
mod keys;
mod log;
mod machine;
pub mod outcome;
pub mod ownership;
mod partitions;
mod period_end;
pub mod query;
mod records;
pub mod rejection;
mod report;
mod requests;
mod retention;
mod state;
pub mod version;
pub mod view;

pub use administration::authorities::AuthorityRow;
pub use administration::changes::{CONFIRM_WITHIN, COOL_DOWN, ChangeRow, Confirmation};
pub use apply::apply;
pub use command::{
    CertificatePlan, Command, CommandBody, CommitteePlan, Entry, FrozenParts, HomeState,
    MemberRefusal, OrderWithFiles, PartClaim, PlannedMember, PlannedPeriod, SubmittedOrder,
};
pub use holds::{HoldRow, LoggedHoldDecision};
pub use keys::rosters;
pub use log::padding::{PADDING_STEP, PaddedLog};
pub use log::tiles;
pub use outcome::{BlockStored, Outcome};
pub use period_end::OverdueKeys;
pub use records::duplicates::CONTENT_BYTES;
pub use records::lookups::LOOKUPS_A_DAY;
pub use records::numbers::endings::ENDINGS_A_DAY;
pub use rejection::Rejection;
pub use requests::{office_queue, queue};
pub use retention::RetentionView;
pub use version::CommandVersion;
pub use view::{RequestState, SessionState};
