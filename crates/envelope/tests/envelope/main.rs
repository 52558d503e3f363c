//! Signed objects of the legal process, and decisions that are signed with passkeys.

mod legal_process;
mod passkeys;
