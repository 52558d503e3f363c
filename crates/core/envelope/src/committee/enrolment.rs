//! The enrolment that registers an edge, an intake service, a recipient or a rights panel member
//! with a jurisdiction. Operators send it and vaults store it, and the order of the variants is
//! part of both formats.

use bailiwick_types::{Digest, Name, Slot};
use serde::{Deserialize, Serialize};

use crate::{EncapsulationKey, IdentityKey};

/// The registration of a service or a person with a jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Enrolment {
    /// An edge with the key that signs its headers and manifests.
    Edge {
        /// The edge's id.
        name: Name,
        /// The edge's public signing key.
        key: IdentityKey,
    },
    /// An intake service, which enters requests.
    Intake {
        /// The service's id.
        name: Name,
    },
    /// A recipient with its key.
    Recipient {
        /// The recipient's id.
        name: Name,
        /// The recipient's public X-Wing key, to which shares are encrypted.
        key: EncapsulationKey,
        /// The SHA-256 of the certificate that vouches for the key.
        certificate: Digest,
    },
    /// A member of the rights panel.
    Panel {
        /// The person's id.
        name: Name,
        /// The person's seat on the panel.
        seat: Slot,
        /// The key that the person signs with.
        key: IdentityKey,
    },
    /// A passkey of a rights panel member, in addition to their key file. A shard stores it as
    /// `Panel`, in a separate row.
    PanelPasskey {
        /// The person's id.
        name: Name,
        /// The person's seat on the panel.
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
