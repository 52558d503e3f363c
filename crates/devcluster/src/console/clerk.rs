//! What the clerk of a development cluster needs: an intake desk, which answers their console, and the recipient's answers.
//!
//! ```text
//! clerk/clerk.toml      the desk's configuration; people who want a desk for their own programs start the other one
//! clerk/console.sock    where it answers the clerk's console
//! clerk/answers.sock    where `disclose serve` does
//! clerk/answers/        the packages that it has made
//! ```

use std::path::PathBuf;

use anyhow::Context;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::disclose::serve::{self, ServeOptions};
use bailiwick_commands::output;
use bailiwick_console::Serves;
use bailiwick_gateway::desk::DeskConfig;
use bailiwick_service::failure::Failure;
use bailiwick_service::{CancellationToken, files};
use futures::future::LocalBoxFuture;

use super::Asked;
use crate::create;
use crate::layout::{CLERK, COLLEAGUE, CONSOLE_SOCKET, Layout, RECIPIENT, Service, name};
use crate::people::PANEL;

/// Days for which answers are kept.
const KEEP_DAYS: u16 = 7;
/// The folder, and the name of the desk among the processes.
const FOLDER: &str = "clerk";
/// Whose consoles ask the desk: the clerk's, a colleague's, and the rights panel's.
pub(super) const PEOPLE: [&str; 5] = [CLERK, COLLEAGUE, PANEL[0].1, PANEL[1].1, PANEL[2].1];

fn folder(layout: &Layout) -> PathBuf {
    layout.root().join(FOLDER)
}

/// The services that the console of one of these people asks. Only the clerk takes answers.
pub(super) fn asked(layout: &Layout, person: &str) -> Asked {
    let folder = folder(layout);
    Asked {
        serves: Serves::Desk,
        socket: folder.join(CONSOLE_SOCKET),
        packages: (person == CLERK).then(|| folder.join("answers.sock")),
    }
}

/// The clerk's desk. Its configuration is written anew each time: folders of earlier builds have none.
///
/// # Errors
/// When the folder cannot be written.
pub fn desk(layout: &Layout) -> anyhow::Result<Service> {
    let (folder, ports) = (folder(layout), layout.ports());
    let config = DeskConfig {
        listen: create::local(ports.clerk()),
        health: create::local(ports.clerk_health()),
        callers: PEOPLE.map(name).into(),
        console: Some(create::console()),
        ..create::desk(ports)
    };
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
            output::note(&format!(
                "the clerk cannot open answers in the browser: {failure}"
            ));
        }
        std::future::pending().await
    })
}

async fn serve_answers(layout: &Layout) -> Result<(), Failure> {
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
    fn the_clerks_desk_answers_the_clerk_and_the_panel_alone() -> anyhow::Result<()> {
        let parent = tempfile::tempdir()?;
        let root = parent.path().join("cluster");
        let layout = create::create(&root, 7400, bailiwick_client::now())?;
        let service = desk(&layout)?;
        let config = DeskConfig::load(&service.config)?;
        assert_eq!(config.callers, BTreeSet::from(PEOPLE.map(name)));
        let socket = config.console.context("a console")?.socket;
        assert_eq!(socket, asked(&layout, CLERK).socket);
        let register = config.register.context("a register")?;
        assert!(register.exists() && config.trust.exists());
        // Programs have the other one, as before.
        let other = DeskConfig::load(&root.join("intake-1/intake-1.toml"))?;
        assert_ne!(other.listen, config.listen);
        assert!(other.console.is_none());
        Ok(())
    }
}
