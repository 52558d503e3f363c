//! The number of a command version. [`crate::compat`] says what each version means.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The version of a command. Every build applies all commands up to its newest version, and
/// [`Feature`](crate::Feature) lists what each version adds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CommandVersion(pub u16);

impl fmt::Display for CommandVersion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}
