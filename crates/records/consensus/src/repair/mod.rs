//! Finds damage on this node's disk, and repairs it from the other nodes without an operator. Only
//! a node's own reads can declare its files damaged.
//!
//! The model is Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST
//! 2018), which treats the log and the state differently:
//!
//! - **A damaged record store** stops one replica. It serves nothing and sends no snapshot. Its log
//!   is intact, so it still votes and stores entries, but it skips them instead of applying them.
//!   [`tables`] fetches the rows of its lost pages, and it then applies the skipped entries. If
//!   that is impossible, the leader's snapshot replaces the store once a second voter has the same
//!   content.
//! - **A damaged write-ahead log** is salvaged when the node starts, and [`entries`] fetches the
//!   entries that a group then lacks.
//! - **A log that has lost its end** still has a valid beginning, and the leader sends the rest
//!   again. [`inquiry`] keeps its replicas from voting for a shorter log meanwhile.
//!
//! Some steps rest on one voter's word. A log takes the only copy of an entry if all voters have
//! answered and none has a different one, and it takes the entries of a [`handover`]. Their sender
//! could also claim to lead and send them. A replica also believes a leader's report that its log
//! has lost entries, but waits only for a limited time because of it.

pub(crate) mod dropped_entries;
pub(crate) mod entries;
pub(crate) mod faults;
pub(crate) mod former_store;
pub(crate) mod handover;
pub(crate) mod inquiry;
pub(crate) mod log;
pub(crate) mod lost_entries;
pub(crate) mod member_calls;
pub(crate) mod memory;
pub(crate) mod past_states;
pub(crate) mod ranges;
pub(crate) mod refused_leader;
pub(crate) mod reversion;
pub(crate) mod scrub;
pub(crate) mod store;
pub(crate) mod tables;
#[cfg(test)]
mod traffic;
pub(crate) mod watch;
