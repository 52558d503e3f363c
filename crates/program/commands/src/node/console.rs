//! Writes the configuration of the console of an approver or a desk. A console needs no bundle to
//! enrol passkeys, so both `bailiwick node init` and `bailiwick node join` can set one up.

use std::path::{Path, PathBuf};

use bailiwick_ceremony::{ConsoleSettings, Kind};
use bailiwick_console::ConsoleConfig;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_daemon::joined::MemberFolder;
use serde::Deserialize;

use super::system::{self, CONFIGURATION};
use crate::org::folder::write_public;
use crate::org::read;

/// The address on which a console listens by default, for a proxy with TLS on the same machine.
const CONSOLE_LISTEN: &str = "127.0.0.1:7443";

/// The part of an organisation's `settings.toml` that concerns consoles.
#[derive(Deserialize)]
struct SettingsFile {
    console: Option<ConsoleSettings>,
}

/// Fails if a console is wanted for a role that has none.
pub(super) fn check_role(kind: Kind, origin: Option<&str>, what: &str) -> Result<(), Failure> {
    if origin.is_some() && !matches!(kind, Kind::Approver | Kind::Desk) {
        let why = "only an approver or a desk has a console";
        return Err(Failure::usage(what, why, "leave --console out"));
    }
    Ok(())
}

/// Writes the console's configuration before there is a bundle, and returns its path. `settings` is
/// a copy of the organisation's `settings.toml`.
pub(super) fn add_before_bundle(
    folder: &Path,
    origin: &str,
    settings: Option<&Path>,
) -> Result<PathBuf, Failure> {
    let settings = match settings {
        Some(path) => {
            toml::from_str::<SettingsFile>(&read(path)?)
                .for_file(path)?
                .console
        }
        None => None,
    };

    let path = write_config(&MemberFolder::open(folder)?, origin)?.config;
    if let Some(settings) = &settings {
        apply_console_settings(&path, settings)?;
    }

    let what = "the console cannot start";
    let config = ConsoleConfig::load(&path).or_usage(what, "correct [console] in the settings")?;
    if config.origin != origin.trim_end_matches('/') {
        return Err(Failure::usage(
            "the console's address was not changed",
            format!("its passkeys work only at {}", config.origin),
            format!(
                "change `origin` in {}, and enrol them again",
                path.display()
            ),
        ));
    }

    Ok(path)
}

/// Writes the console's configuration, and adds its socket to the service's configuration. Existing
/// settings are kept. Returns the path of the console's configuration.
pub(super) fn add_console(
    joined: &MemberFolder,
    config: &Path,
    origin: &str,
) -> Result<PathBuf, Failure> {
    let place = write_config(joined, origin)?;
    let mut text = read(config)?;
    if !text
        .parse::<toml::Table>()
        .for_file(config)?
        .contains_key("console")
    {
        text += &format!("\n[console]\nsocket = \"{}\"\n", place.socket);
        text.extend(place.user.map(|user| format!("user = {user}\n")));
        write_public(config, &text)?;
    }
    Ok(place.config)
}

/// Puts the organisation's `listen` and `tls` into a console's configuration, and keeps its other
/// keys. The console cannot take them from the bundle, because its user may not read that folder.
pub(super) fn apply_console_settings(
    path: &Path,
    settings: &ConsoleSettings,
) -> Result<(), Failure> {
    let before: toml::Table = read(path)?.parse().for_file(path)?;
    let mut config = before.clone();
    config.remove("tls");
    config.extend(toml::Table::try_from(settings).for_file(path)?);
    if config != before {
        write_public(path, &config.to_string())?;
    }
    Ok(())
}

/// Writes the console's configuration unless it exists, and returns the places of the console's
/// files.
fn write_config(joined: &MemberFolder, origin: &str) -> Result<system::Console, Failure> {
    let kind = joined.node.kind;
    let place = if joined.folder == Path::new(CONFIGURATION) {
        system::prepare_console(kind)?
    } else {
        system::Console {
            config: joined.folder.join("console.toml"),
            data: "console".to_owned(),
            socket: "console.sock".to_owned(),
            user: None,
        }
    };

    if !place.config.exists() {
        let name = format!("console-{}", joined.node.name);
        let settings: toml::Table = [
            ("name", name.as_str()),
            ("serves", kind.as_str()),
            ("socket", place.socket.as_str()),
            ("data", place.data.as_str()),
            ("origin", origin.trim_end_matches('/')),
            ("listen", CONSOLE_LISTEN),
        ]
        .into_iter()
        .map(|(key, value)| (key.to_owned(), value.into()))
        .collect();
        write_public(&place.config, &settings.to_string())?;

        if let Err(error) = ConsoleConfig::load(&place.config) {
            std::fs::remove_file(&place.config).for_file(&place.config)?;
            return Err(error).or_usage("no console was set up", "correct --console");
        }
    }

    Ok(place)
}
