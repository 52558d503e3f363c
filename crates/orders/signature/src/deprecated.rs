//! The earlier names of renamed methods, for programs that were written against a release.

use std::collections::BTreeSet;

use bailiwick_types::Digest;

use crate::TrustedCertificates;

impl TrustedCertificates {
    #[doc(hidden)]
    #[deprecated(note = "use `from_signers`")]
    pub fn of_signers(signers: BTreeSet<Digest>) -> Self {
        Self::from_signers(signers)
    }
}
