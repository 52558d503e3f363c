//! Rules that hold for the source code: checks cannot be skipped, and only a release order makes a partial.

mod compile_fail;
mod sources;
