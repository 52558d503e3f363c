//! Shows where the provider's bundle has the edges store records that have no jurisdiction of their
//! own.

use bailiwick_ceremony::{Bundle, EarlierCustody};
use bailiwick_types::Jurisdiction;
use serde::Serialize;

/// The bundle's rules for such records.
#[derive(Debug, Serialize)]
pub(super) struct CustodyRules {
    default_jurisdiction: Jurisdiction,
    keeps_other_countries: bool,
    earlier_custody: Vec<EarlierCustody>,
}

impl CustodyRules {
    pub(super) fn of(bundle: &Bundle) -> Option<Self> {
        Some(Self {
            default_jurisdiction: bundle.default_jurisdiction()?,
            keeps_other_countries: bundle.keeps_other_countries(),
            earlier_custody: bundle.earlier_custodies(),
        })
    }

    pub(super) fn lines(&self) -> Vec<String> {
        let others = if self.keeps_other_countries {
            "it also keeps the records of countries without a policy"
        } else {
            "residents of countries without a policy are refused"
        };
        let default = self.default_jurisdiction;
        std::iter::once(format!("default jurisdiction: {default}; {others}"))
            .chain(self.earlier_custody.iter().map(ToString::to_string))
            .collect()
    }
}
