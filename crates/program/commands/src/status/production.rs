//! Lists what a cluster still lacks for production. None of it is a problem for `--check`, because
//! nothing has failed.

use bailiwick_ceremony::ServiceSettings;
use serde::Serialize;

use super::backups::BackupRow;
use super::services::Overview;

/// A part of the installation guide that has not been set up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum MissingPart {
    Backups,
    Metrics,
    ConsoleTls,
    PublicLog,
    Register,
    DeskBackup,
}

impl MissingPart {
    /// Finds the missing parts. The vaults report on their backups, and the rest is judged by the
    /// settings in the profile's bundle.
    pub(super) fn list(settings: &ServiceSettings, backups: &[BackupRow]) -> Vec<Self> {
        [
            (Self::Backups, backups.iter().any(|row| !row.configured)),
            (Self::Metrics, settings.metrics.is_none()),
            (Self::ConsoleTls, settings.console.is_none()),
            (Self::PublicLog, settings.public.is_none()),
        ]
        .into_iter()
        .filter_map(|(part, is_missing)| is_missing.then_some(part))
        .collect()
    }

    /// Finds the missing parts on which approvers and desks report.
    pub(super) fn reported(system: &Overview) -> Vec<Self> {
        let register = system.lacks_register.then_some(Self::Register);
        let backup = system.lacks_desk_backup.then_some(Self::DeskBackup);
        register.into_iter().chain(backup).collect()
    }

    /// Returns the part's line in the output.
    pub(super) fn describe(self) -> String {
        let (part, remedy) = match self {
            Self::Backups => ("backups", "a leading vault has no [backup]"),
            Self::Metrics => ("reachable metrics", "settings.toml has no [metrics]"),
            Self::ConsoleTls => ("TLS for consoles", "settings.toml has no [console]"),
            Self::PublicLog => ("the public log", "settings.toml has no [public]"),
            Self::Register => ("authorities", "a register has none that may ask"),
            Self::DeskBackup => ("the backup of cases", "a desk has no [backup]"),
        };
        format!("missing for production: {part} ({remedy})")
    }
}

#[cfg(test)]
mod tests {
    use super::MissingPart::{Backups, ConsoleTls, Metrics, PublicLog};
    use super::*;

    #[test]
    fn each_part_is_listed_until_it_is_set_up() {
        let list = |settings: &str, configured: [bool; 2]| {
            let rows = configured.map(|configured| BackupRow {
                configured,
                ..BackupRow::default()
            });
            MissingPart::list(&toml::from_str(settings).expect("settings"), &rows)
        };

        assert_eq!(
            list("", [true, false]),
            [Backups, Metrics, ConsoleTls, PublicLog]
        );

        for (settings, rest) in [
            ("metrics.listen = '::'", [ConsoleTls, PublicLog]),
            ("console.listen = '127.0.0.1:7443'", [Metrics, PublicLog]),
            ("public.listen = '0.0.0.0:7431'", [Metrics, ConsoleTls]),
        ] {
            assert_eq!(list(settings, [true, true]), rest);
        }
    }
}
