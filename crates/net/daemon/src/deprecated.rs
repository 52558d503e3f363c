//! The earlier names of renamed methods, for programs that were written against a release.

use std::path::Path;
use std::sync::Arc;

use crate::access::TrustedPeople;
use crate::exposition::Distribution;
use crate::joined::MemberFolder;
use crate::trust_source::TrustSource;
use crate::watcher::Watcher;

impl MemberFolder {
    #[doc(hidden)]
    #[deprecated(note = "use `from_config`")]
    pub fn of_config(path: &Path) -> anyhow::Result<Option<Self>> {
        Self::from_config(path)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `watcher::set_member`")]
    pub fn watch(self) {
        Watcher::spawn(Some(self), None, None);
    }
}

impl TrustedPeople {
    #[doc(hidden)]
    #[deprecated(note = "use `from_source`")]
    pub fn of_source(source: Arc<TrustSource>) -> Self {
        Self::from_source(source)
    }
}

impl Distribution {
    #[doc(hidden)]
    #[deprecated(note = "use `from_micros`")]
    pub fn of_micros(total_us: u64, bounds_us: &[u64], counts: &[u64]) -> Self {
        Self::from_micros(total_us, bounds_us, counts)
    }
}
