//! The enrolment of an identity in a jurisdiction, as an operator sends it and as a shard stores it. The order of the
//! variants is part of both formats.

use bailiwick_types::{Digest, Name, Slot};
use serde::{Deserialize, Serialize};

use crate::{EncapsulationKey, IdentityKey};

/// An identity's enrolment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Enrolment {
    /// An edge with the key that signs its headers and manifests.
    Edge {
        /// Its id.
        name: Name,
        /// Its key.
        key: IdentityKey,
    },
    /// A disclosure workflow's service.
    Intake {
        /// Its id.
        name: Name,
    },
    /// A recipient with its key.
    Recipient {
        /// Its id.
        name: Name,
        /// Its X-Wing key.
        key: EncapsulationKey,
        /// SHA-256 of the certificate that vouches for the key.
        certificate: Digest,
    },
    /// A person of the rights panel.
    Panel {
        /// The person's id.
        name: Name,
        /// The seat.
        seat: Slot,
        /// The key that the person signs with.
        key: IdentityKey,
    },
    /// The same by a passkey, beside the key file. Nodes of earlier builds cannot read it, and refuse it. A
    /// shard stores it as `Panel`, in a row of its own.
    PanelPasskey {
        /// The person's id.
        name: Name,
        /// The seat.
        seat: Slot,
        /// The passkey's identity.
        key: IdentityKey,
    },
}

impl Enrolment {
    /// Returns the id of the enrolled identity.
    pub fn name(&self) -> &Name {
        match self {
            Self::Edge { name, .. }
            | Self::Intake { name }
            | Self::Recipient { name, .. }
            | Self::Panel { name, .. }
            | Self::PanelPasskey { name, .. } => name,
        }
    }
}
