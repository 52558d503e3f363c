//! The thresholds that still protect a certificate's records after members have left.

use bailiwick_types::{Role, SlotMask, Threshold};

/// One role's threshold, adjusted for members that have left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EffectiveThreshold {
    /// The role.
    pub role: Role,
    /// The certificate's threshold.
    pub threshold: Threshold,
    /// The slots in which a member was ever stolen or removed for cause.
    pub against: SlotMask,
    /// The slots that have no member.
    pub vacant: SlotMask,
    /// The committee's quorum `t`, minus the number of slots whose approver was stolen or removed
    /// for cause. An attacker must corrupt this many more approvers to get the committee's keys of
    /// old sessions.
    pub effective: u8,
}

/// The effective thresholds of both roles, as the console shows them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EffectiveThresholds {
    /// Workflow, then legal review.
    pub roles: [EffectiveThreshold; 2],
}

impl EffectiveThresholds {
    /// Returns whether new sessions need a new certificate. They do if an effective threshold is 1
    /// or less, or if a slot is vacant and so cannot receive its session keys.
    pub fn new_sessions_must_stop(&self) -> bool {
        let stops = |role: &EffectiveThreshold| role.effective <= 1 || role.vacant.count() > 0;
        self.roles.iter().any(stops)
    }

    /// Returns whether to suggest destroying the keys early. This is the case when corrupting at
    /// most one more member would reveal all of a role's session keys.
    pub fn early_destruction_is_proposed(&self) -> bool {
        self.roles.iter().any(|role| role.effective <= 1)
    }
}
