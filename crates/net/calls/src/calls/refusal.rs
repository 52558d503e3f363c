//! A vault's refusal, with a variant for each case that a caller must tell apart.

use bailiwick_api::Refusal;

/// The meaning of a vault's refusal. Vaults send a [`Refusal`], and the two types convert to each
/// other with `From`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum VaultRefusal {
    /// A vault is too old for the call, and nothing was done.
    #[non_exhaustive]
    TooOld {
        /// What the vault lacks, for people to read.
        lacking: String,
    },
    /// The vault does not run the group with this name at the moment, and so knows nothing about
    /// the requested item.
    GroupNotRunning(String),
    /// The item with this description does not exist.
    NotFound(String),
    /// A request matches more records than its cap allows.
    OverCap {
        /// The number of matching records. Counting can stop early, so more may exist.
        found: u32,
        /// The request's cap.
        cap: u32,
    },
    /// Any other refusal, whose variant and code say all that a program needs.
    Other(Refusal),
}
