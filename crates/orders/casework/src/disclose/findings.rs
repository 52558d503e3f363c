//! The facts that are kept with a package, from which a later letter can be written.

use bailiwick_answer::cover::Cover;
use serde::{Deserialize, Serialize};

use super::answer::Origin;

/// The file in which a package that is kept for a console has its [`Findings`].
pub(crate) const FINDINGS: &str = "findings.json";

/// The file in which a package has its records.
pub(crate) const RECORDS: &str = "records.json";

/// The facts that a package's letter states beside its records.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Findings {
    pub(crate) cover: Cover,
    /// The certificate to which the package is encrypted, in DER.
    pub(crate) certificate: Option<Vec<u8>>,
    /// The facts with which a kept package is written again after a theft.
    #[serde(default)]
    pub(crate) origin: Option<Origin>,
}
