//! Finds damage on this node's disk, and repairs it from the other nodes without an operator. Only
//! a node's own reads can declare its files damaged. The model is Alagappan et al., "Protocol-Aware
//! Recovery for Consensus-Based Storage" (FAST 2018), which treats the log and the state differently:
//!
//! - **A damaged record store** stops one replica. It serves nothing, sends no snapshot and does not
//!   lead. Its log is intact, so it still votes and stores entries, but it skips them instead of
//!   applying them. Once a second voter has the same content digest as the leader, the leader's
//!   snapshot replaces the store. The damaged files stay until then.
//! - **A damaged write-ahead log** may have lost votes and entries of any group. The node sets it
//!   aside when it starts, and rejoins its groups under new member ids, with the stores that it has.
//! - **A log that has lost its end** still has a valid beginning, and the leader sends the rest
//!   again. [`inquiry`] keeps its replicas from voting for a shorter log meanwhile.

pub(crate) mod faults;
pub(crate) mod former_store;
pub(crate) mod inquiry;
pub(crate) mod log;
pub(crate) mod lost_entries;
pub(crate) mod member_calls;
pub(crate) mod memory;
pub(crate) mod reversion;
pub(crate) mod scrub;
pub(crate) mod store;
pub(crate) mod watch;
