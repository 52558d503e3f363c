//! All services under one name. This crate re-exports `bailiwick-vault`, `bailiwick-approver`,
//! `bailiwick-gateway` and the parts that they share, under the paths that earlier releases
//! offered. New code should use those crates directly.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.

pub use bailiwick_approver as approver;
pub use bailiwick_approver::wrapping::{self, keys_at_rest};
pub use bailiwick_gateway::{edge, witness};
pub use bailiwick_service::{
    CancellationToken, clock, data_lock, disk_space, files, health, hide_memory, local, telemetry,
};
pub use bailiwick_vault::{self as vault, data_folder};

/// Verifying, restoring and recovering backups.
pub mod backup {
    pub use bailiwick_vault::backup::*;

    /// Reads the last known cosigned checkpoints of an audit log.
    pub mod checkpoint {
        pub use bailiwick_cli::read_approver_checkpoint as of_approver;
        pub use bailiwick_vault::backup::checkpoint::*;
    }
}

/// The configurations of the services.
pub mod config {
    pub use bailiwick_approver::config::ApproverConfig;
    pub use bailiwick_gateway::edge::config::EdgeConfig;
    pub use bailiwick_service::config::*;
}

/// The intake desk, and the entry of orders.
pub mod desk {
    pub use bailiwick_casework::{entered_before, entry, found, order_summary, search};
    pub use bailiwick_gateway::desk::*;
}

/// The HTTP servers and their OpenAPI documents.
pub mod http {
    pub use bailiwick_gateway::openapi::{Documented, openapi};
    pub use bailiwick_service::http::*;
}
