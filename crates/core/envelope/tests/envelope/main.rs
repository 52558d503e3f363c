//! Tests of the signed objects of committees, edges, holds and the legal process, and of decisions
//! that are signed with passkeys.

mod committees;
mod holds;
mod legal_process;
mod parties;
mod passkeys;
mod sessions;
mod signatures;
