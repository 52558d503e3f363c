//! What `bailiwick status` finds out about a jurisdiction besides its leader's observation.

use bailiwick_types::Timestamp;

use crate::observation::Committee;
use crate::staffing::Staffing;

/// The facts that take further calls, a trust file or a bundle. The default has no obstacle.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Survey {
    /// Whether one of the jurisdiction's groups has no leader.
    pub lacks_leader: bool,
    /// Whether the policy accepts only the authorities in an approver's register.
    pub needs_register: bool,
    /// Whether the roster lists a stolen edge that a group has not declared.
    pub has_undeclared_theft: bool,
    /// The earliest time at which keys were due that the vaults have still not closed.
    pub unclosed_since: Option<Timestamp>,
    /// The committees of the newest key certificate, which may differ from those in office.
    pub certified: Vec<Committee>,
    /// The reviewers for each key certificate whose keys still exist, oldest first.
    pub staffing: Vec<Staffing>,
}
