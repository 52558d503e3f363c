//! Tests of two rules for the source code: a release's checks cannot be skipped, and only a release
//! order can compute an approver's shares for a recipient.

mod compile_fail;
mod sources;
