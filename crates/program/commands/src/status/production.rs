//! Lists what a cluster still lacks for production. None of it is a problem for `--check`, because
//! nothing has failed.

use bailiwick_ceremony::ServiceSettings;
use serde::Serialize;

use super::services::Overview;

/// A part of the installation guide that has not been set up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum MissingPart {
    Metrics,
    ConsoleTls,
    PublicLog,
    Register,
}

impl MissingPart {
    /// Finds the parts that the settings in the profile's bundle lack.
    pub(super) fn list(settings: &ServiceSettings) -> Vec<Self> {
        [
            (Self::Metrics, settings.metrics.is_none()),
            (Self::ConsoleTls, settings.console.is_none()),
            (Self::PublicLog, settings.public.is_none()),
        ]
        .into_iter()
        .filter_map(|(part, is_missing)| is_missing.then_some(part))
        .collect()
    }

    /// Finds the missing part on which approvers report.
    pub(super) fn reported(system: &Overview) -> Vec<Self> {
        Vec::from_iter(system.lacks_register.then_some(Self::Register))
    }

    /// Returns the part's line in the output.
    pub(super) fn describe(self) -> String {
        let (part, remedy) = match self {
            Self::Metrics => ("reachable metrics", "settings.toml has no [metrics]"),
            Self::ConsoleTls => ("TLS for consoles", "settings.toml has no [console]"),
            Self::PublicLog => ("the public log", "settings.toml has no [public]"),
            Self::Register => ("authorities", "a register has none that may ask"),
        };
        format!("missing for production: {part} ({remedy})")
    }
}

#[cfg(test)]
mod tests {
    use super::MissingPart::{ConsoleTls, Metrics, PublicLog};
    use super::*;

    #[test]
    fn each_part_is_listed_until_it_is_set_up() {
        let list = |settings: &str| MissingPart::list(&toml::from_str(settings).expect("settings"));
        assert_eq!(list(""), [Metrics, ConsoleTls, PublicLog]);

        for (settings, rest) in [
            ("metrics.listen = '::'", [ConsoleTls, PublicLog]),
            ("console.listen = '127.0.0.1:7443'", [Metrics, PublicLog]),
            ("public.listen = '0.0.0.0:7431'", [Metrics, ConsoleTls]),
        ] {
            assert_eq!(list(settings), rest);
        }
    }
}
