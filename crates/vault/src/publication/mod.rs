//! The logs for everybody: C2SP `tlog-tiles` over plain HTTP, from what this node has applied.
//!
//! ```text
//! GET /  GET /log/FR          for browsers: what this is, and how to check it
//! GET /log/FR/checkpoint      the published checkpoint: by the log's keys, both committees, witnesses
//! GET /log/FR/tile/..         tiles of hashes and bundles of leaves under it; they never change
//! ```
//! A leaf is two salted commitments, so that nothing here is about anybody. What could still speak is how
//! many leaves there are, and when they appear: all that a period has brought is published at its end at
//! once, padded to a multiple ([`padding`]), under a checkpoint that is cosigned then. Approvers wait for
//! none of this.
//!
//! A node shows only what it has applied itself. Where the cosigned tree is another one, the leader has shown the
//! committees a log that it did not replicate: both checkpoints are kept, and nothing is published.
//! Not here: TLS, names and caches, which the public's own front door has.
//!
//! Files work with any web server, USB stick and foreign tool. Rejected: padding as leaves come, for which the committees would
//! cosign all day; proofs on request, by a service that learns who asks for what; one publisher, with whom the log would be lost.

mod padding;
mod pages;
pub(super) mod published;
mod publisher;
mod routes;
