//! Runs the two services behind the clerk's console in a development cluster: the intake desk,
//! which programs call too, and the recipient's service that hands out answers.
//!
//! ```text
//! clerk/clerk.toml      the desk's configuration
//! clerk/console.sock    the desk's socket for the clerk's console
//! clerk/answers.sock    the socket of `disclose serve`
//! clerk/mail.sock       the desk's socket for the mail service
//! clerk/answers/        the answer packages that `disclose serve` has made
//! ```

use std::path::PathBuf;

use anyhow::Context;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::disclose::serve::{self, ServeOptions};
use bailiwick_console::Serves;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::{CancellationToken, files, terminal};
use bailiwick_desk::DeskConfig;
use futures::future::LocalBoxFuture;
use serde_json::json;

use super::Backends;
use crate::create;
use crate::layout::{
    BACKEND, CLERK, COLLEAGUE, CONSOLE_SOCKET, INTAKE, Layout, RECIPIENT, Service, name,
};
use crate::people::PANEL;

/// The number of days for which answers are kept.
const KEEP_DAYS: u16 = 7;
/// The name of the desk's folder, and of its process.
const FOLDER: &str = "clerk";
/// The people whose consoles use this desk: the clerk, a colleague, and the rights panel.
pub(super) const PEOPLE: [&str; 5] = [CLERK, COLLEAGUE, PANEL[0].1, PANEL[1].1, PANEL[2].1];

pub(crate) fn folder(layout: &Layout) -> PathBuf {
    layout.root().join(FOLDER)
}

/// Returns the services that the console of `person` uses. Only the clerk can fetch answers.
pub(super) fn backends(layout: &Layout, person: &str) -> Backends {
    let folder = folder(layout);
    Backends {
        serves: Serves::Desk,
        socket: folder.join(CONSOLE_SOCKET),
        packages: (person == CLERK).then(|| folder.join("answers.sock")),
    }
}

/// Adds the clerks that an earlier version did not have to the folder's trust file, as caseworkers
/// who may state nothing. A clerk who already has a passkey was removed on purpose, and stays out.
pub(super) fn add_clerks(layout: &Layout) -> anyhow::Result<()> {
    let root = layout.root();
    for person in [CLERK, COLLEAGUE] {
        if root.join(format!("keys/{person}.passkey")).exists() {
            continue;
        }

        let path = root.join("trust.toml");
        let named = || format!("cannot add {person} to {}", path.display());
        let text = std::fs::read_to_string(&path).with_context(named)?;
        let mut trust: toml::Table = toml::from_str(&text).with_context(named)?;
        let passkey = layout.passkey(person)?;
        let entry = json!({"person": person, "states": [], "passkey": passkey.credential()});
        let entry = toml::Value::try_from(entry)?;

        let jurisdictions = trust
            .get_mut("jurisdictions")
            .and_then(toml::Value::as_array_mut);
        for table in jurisdictions.with_context(named)? {
            table
                .as_table_mut()
                .with_context(named)?
                .entry("caseworkers")
                .or_insert(toml::Value::Array(Vec::new()))
                .as_array_mut()
                .with_context(named)?
                .push(entry.clone());
        }

        files::replace(&path, toml::to_string(&trust)?.as_bytes()).with_context(named)?;
    }

    Ok(())
}

/// Writes the configuration of the clerk's desk, and returns the service. The file is written on
/// every start, because folders made by earlier versions lack it.
///
/// # Errors
/// Fails if the folder cannot be written.
pub fn desk(layout: &Layout) -> anyhow::Result<Service> {
    write_desk(layout, |_| {})
}

/// Works like [`desk`], and lets `change` adapt the configuration.
pub(crate) fn write_desk(
    layout: &Layout,
    change: impl FnOnce(&mut DeskConfig),
) -> anyhow::Result<Service> {
    let folder = folder(layout);
    let ports = layout.ports();
    let mut config = DeskConfig {
        listen: create::local(ports.clerk()),
        health: create::local(ports.clerk_health()),
        callers: PEOPLE
            .into_iter()
            .chain([BACKEND, INTAKE])
            .map(name)
            .collect(),
        console: Some(create::console()),
        ..create::desk(ports)
    };

    // A development cluster made by an earlier version has no signing key for the intake service,
    // and does not require signed commands.
    if !layout.key(INTAKE).exists() {
        let inbox_key = layout.key("inbox");
        if !inbox_key.exists() {
            bailiwick_casework::keys::generate_signing_key(&inbox_key)?;
        }
        config.signing_key = None;
        config.inbox_key = Some(std::path::absolute(inbox_key)?);
    }
    change(&mut config);
    files::create_private_folder(&folder)
        .with_context(|| format!("cannot create {}", folder.display()))?;

    let path = folder.join("clerk.toml");
    files::replace(&path, toml::to_string(&config)?.as_bytes())
        .with_context(|| format!("cannot write {}", path.display()))?;
    Ok(Service {
        name: name(FOLDER),
        verb: "desk",
        config: path,
        health: ports.clerk_health(),
    })
}

/// Opens answers for the clerk's console, for as long as the cluster runs.
pub fn hand_out_answers(layout: &Layout) -> LocalBoxFuture<'_, ()> {
    Box::pin(async move {
        if let Err(failure) = serve_answers(layout).await {
            terminal::note(&format!(
                "the clerk cannot open answers in the browser: {failure}"
            ));
        }
        std::future::pending().await
    })
}

/// Names the clerk's desk in a person's profile, so that their commands answer no order that an
/// e-mail holds back. A profile that already names a desk stays as it is.
fn name_desk(layout: &Layout, person: &str) -> anyhow::Result<()> {
    let path = layout.profile(person);
    let named = || format!("cannot name the desk in {}", path.display());
    let text = std::fs::read_to_string(&path).with_context(named)?;
    let profile: toml::Table = toml::from_str(&text).with_context(named)?;
    if profile.contains_key("desk") {
        return Ok(());
    }

    let address = create::local(layout.ports().clerk());
    let text = format!("desk = \"https://{address}\"\n{text}");
    files::replace(&path, text.as_bytes()).with_context(named)
}

async fn serve_answers(layout: &Layout) -> Result<(), Failure> {
    name_desk(layout, RECIPIENT)?;
    name_desk(layout, INTAKE)?;
    let recipient = Caller::load(&layout.profile(RECIPIENT))?;
    let folder = folder(layout);
    let options = ServeOptions {
        socket: folder.join("answers.sock"),
        user: None,
        people: vec![name(CLERK)],
        folder: folder.join("answers"),
        keep_days: KEEP_DAYS,
        exit_with_parent: false,
    };
    Box::pin(serve::run(&recipient, &options, CancellationToken::new())).await
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_folder_of_an_earlier_version_gets_its_missing_clerk() -> anyhow::Result<()> {
        let parent = tempfile::tempdir()?;
        let root = parent.path().join("cluster");
        let layout = create::create(&root, 7400, bailiwick_client::now())?;
        let path = root.join("trust.toml");
        let without = std::fs::read_to_string(&path)?.replace("\"noah\"", "\"nora\"");
        std::fs::write(&path, &without)?;
        add_clerks(&layout)?;
        assert_eq!(std::fs::read_to_string(&path)?, without, "he was removed");

        std::fs::remove_file(root.join("keys/noah.passkey"))?;
        add_clerks(&layout)?;
        let trust = bailiwick_casework::profile::read_trust(&path)?;
        for section in &trust.jurisdictions {
            let mut caseworkers = section.caseworkers.iter();
            assert!(caseworkers.any(|caseworker| caseworker.person == name(COLLEAGUE)));
        }

        Ok(())
    }

    #[test]
    fn programs_and_clerks_share_a_desk() -> anyhow::Result<()> {
        let parent = tempfile::tempdir()?;
        let root = parent.path().join("cluster");
        let layout = create::create(&root, 7400, bailiwick_client::now())?;
        let service = desk(&layout)?;
        let config = DeskConfig::load(&service.config)?;
        let callers = [
            "mila",
            "noah",
            "gina",
            "hugo",
            "iris",
            "backend-1",
            "intake-1",
        ];
        assert_eq!(config.callers, BTreeSet::from(callers.map(name)));

        let socket = config.console.context("a console")?.socket;
        assert_eq!(socket, backends(&layout, CLERK).socket);
        let register = config.register.context("a register")?;
        assert!(register.exists() && config.trust.exists());

        // The second desk can run beside it.
        let other = DeskConfig::load(&root.join("intake-1/intake-1.toml"))?;
        assert_ne!(other.listen, config.listen);
        assert!(other.console.is_none());
        Ok(())
    }
}
