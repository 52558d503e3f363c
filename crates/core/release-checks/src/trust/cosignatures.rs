//! A trust file's option to require more cosignatures on a checkpoint before a release. By default,
//! each committee must provide its threshold t, and more than half of its n approvers.
//!
//! ```text
//! [jurisdictions.cosignatures]     workflow = 3     legal-review = 3
//! ```
//! Two quorums of two out of three can share just one approver. If that approver lies in both
//! committees and the leader colludes, two histories can be cosigned, one of which lacks a recall.
//! With more than (n + t) / 2 cosignatures, every other quorum shares an honest approver. An
//! outside witness gives the same protection ([`crate::witnesses`]). The price is that an
//! unavailable approver or witness stops releases.

use bailiwick_types::Role;
use serde::Deserialize;

use crate::trust::JurisdictionTrust;

/// The number of cosignatures that a release needs from each committee, where the trust file
/// requires more than the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default, rename_all = "kebab-case")]
pub struct Cosignatures {
    workflow: u8,
    legal_review: u8,
}

impl Cosignatures {
    /// Returns the number of cosignatures required from a committee, or 0 if the default applies.
    pub fn required_from(self, role: Role) -> usize {
        usize::from(match role {
            Role::Workflow => self.workflow,
            Role::LegalReview => self.legal_review,
        })
    }
}

impl JurisdictionTrust {
    /// Returns the trust file's additional requirements for cosignatures.
    pub fn cosignatures(&self) -> Cosignatures {
        self.cosignatures
    }
}
