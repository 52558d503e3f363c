//! The rules by which a shard accepts a person's statement about a case. They depend on the variant
//! that carries the statement and on the adopted version.

use super::Feature;
use crate::command_version::CommandVersion;

/// The rules that apply to one statement. With the newest version, all of them do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StatementRules {
    /// Some people may not state that the enforcing authority has consented, and some authorities
    /// may not validate an order. Because approvers may distrust the first person who states the
    /// consent, another person may repeat it.
    pub(crate) restricts_speakers: bool,
    /// Further authorities may validate an order, because the first may not count under the
    /// approvers' policies.
    pub(crate) allows_several_validators: bool,
    /// People may repeat that the enforcing authority was notified or, until the disclosure, that
    /// it has consented.
    pub(crate) allows_repeats: bool,
}

impl StatementRules {
    /// Returns the rules for [`crate::CommandBody::StateCase`]. It ignores the later rules until
    /// [`Feature::RepeatedStatements`] makes all variants behave alike.
    pub(crate) fn for_plain_statement(adopted: CommandVersion) -> Self {
        let is_like_vouching = Feature::RepeatedStatements.is_in(adopted);
        Self {
            restricts_speakers: is_like_vouching,
            allows_several_validators: is_like_vouching,
            allows_repeats: is_like_vouching,
        }
    }

    /// Returns the rules for [`crate::CommandBody::Vouch`] and
    /// [`crate::CommandBody::StateByPasskey`].
    pub(crate) fn for_vouching(adopted: CommandVersion) -> Self {
        Self {
            restricts_speakers: true,
            allows_several_validators: Feature::SeveralValidators.is_in(adopted),
            allows_repeats: Feature::RepeatedStatements.is_in(adopted),
        }
    }

    /// Returns the rules by which a proposer checks a clearance, whatever the shard has adopted.
    pub(crate) fn for_proposer() -> Self {
        Self::for_vouching(Feature::Vouching.version())
    }
}
