//! The description of a vault node: its number, name, region and address.

use serde::{Deserialize, Serialize};

use crate::{Name, NodeId, Region};

/// A vault node, as the directory lists it and as clients see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VaultNode {
    /// The node's number, from 1. Numbers are never reused.
    pub id: NodeId,
    /// The node's id, as it appears in the name of its certificate.
    pub name: Name,
    /// The node's region.
    pub region: Region,
    /// The address at which the node listens for frames: `host:port`, at most 256 bytes.
    pub address: String,
}
