//! Commands that control who may act in the shard and under which rules: genesis, enrolment, the
//! register of authorities, changes that need two people, and the freeze.

pub(crate) mod authorities;
pub(crate) mod changes;
pub(crate) mod enrolment;
pub(crate) mod freeze;
pub(crate) mod genesis;
