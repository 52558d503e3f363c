//! Publishes the audit logs in the C2SP `tlog-tiles` format over plain HTTP, from this vault's own
//! replicas.
//!
//! ```text
//! GET /  GET /log/FR          for browsers: what this is, and how to check it
//! GET /log/FR/checkpoint      the published checkpoint: by the log's keys, both committees, witnesses
//! GET /log/FR/tile/..         tiles of hashes and bundles of leaves under it; they never change
//! ```
//! A public leaf is only two salted commitments, so it reveals nothing about any person. The number
//! of leaves and their timing could still be revealing. All leaves of a publication period are
//! therefore published together at its end, padded to a multiple of a fixed size ([`padding`]),
//! under a checkpoint that is cosigned at that time. Approvers do not wait for publication.
//!
//! A vault shows only the log that it has applied itself. If the cosigned tree differs, the leader
//! has shown the committees a log that it did not replicate. Both checkpoints are then saved, and
//! nothing is published. TLS, host names and caching are left to a web server in front of the
//! vault.
//!
//! Static files were chosen because they work with any web server, USB stick or third-party tool.
//! Three alternatives were rejected. Padding as leaves arrive would make the committees cosign all
//! day. A service that gives proofs on request would learn who asks for which leaf. A single
//! publisher would take the public log with it if it were lost.

mod padding;
mod pages;
pub(super) mod published;
mod publisher;
mod routes;
