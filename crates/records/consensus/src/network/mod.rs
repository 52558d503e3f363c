//! Raft messages between vault nodes: how they are encoded, sent and served.

pub(crate) mod ceiling;
pub(crate) mod client;
mod empty_appends;
mod file_sender;
pub(crate) mod links;
pub(crate) mod regions;
pub(crate) mod server;
mod snapshot_receiver;
pub(crate) mod snapshot_sender;
pub(crate) mod wire;
