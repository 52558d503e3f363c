//! Serves the web pages of a development cluster: a start page for newcomers, and a console for
//! each reviewer, the clerk, and each member of the rights panel.
//!
//! ```text
//! http://localhost:7404/          the start page: one order, from the court's e-mail to the answer
//! http://localhost:7404/anna/..   anna's console, which talks only to anna's approver
//! http://localhost:7404/mila/..   the clerk's console, which talks to an intake desk
//! http://localhost:7404/gina/..   a panel member's console, which talks to the same desk
//! ```
//! All of them run inside the `bailiwick dev` process. In a real cluster, each `bailiwick console`
//! process serves one approver's reviewers, or one intake desk.

pub mod clerk;
mod entered;
pub mod example;
mod page;
mod site;
pub mod steps;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use axum::Router;
use bailiwick_casework::profile::read_trust;
use bailiwick_client::TrustFile;
use bailiwick_console::{Console, ConsoleConfig, EnrolledPerson, Serves, write_people};
use bailiwick_daemon::config::LogSection;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::files;
use bailiwick_review_routes::console::KeyHolder;
use futures::future::LocalBoxFuture;
use tokio::net::TcpListener;

use super::layout::{CONSOLE_SOCKET, Layout, approver, name, reviewers};
use super::passkeys::DevelopmentPasskey;
use page::Surroundings;
use site::Site;
use steps::Steps;

/// The minutes after which an idle person is signed out. This is the maximum that a console allows.
const IDLE_MINUTES: u16 = 480;

/// Serves the start page and all consoles for as long as the runtime lives. Call this before the
/// approvers start. The caller must run the returned `Steps`, which perform the start page's
/// actions.
///
/// # Errors
/// Returns a [`Failure`] if the folder cannot be read or written, or the port is taken.
pub fn serve(layout: &Layout) -> LocalBoxFuture<'_, Result<Steps<'_>, Failure>> {
    Box::pin(async move {
        add_sockets(layout)?;
        clerk::add_clerks(layout)?;
        let trust = read_trust(&layout.root().join("trust.toml"))?;
        let mut consoles = BTreeMap::new();

        let mut can_decide = true;
        for (role, slot, person) in reviewers(layout.committee()) {
            let passkey = layout.passkey(person)?;
            can_decide &= is_trusted(&trust, &passkey);
            let approver = layout.root().join(approver(role, slot).as_str());
            let asked = Backends {
                serves: Serves::Approver,
                socket: approver.join(CONSOLE_SOCKET),
                packages: None,
            };
            consoles.insert(person, console(layout, asked, passkey)?);
        }

        for person in clerk::PEOPLE {
            let passkey = layout.passkey(person)?;
            let asked = clerk::backends(layout, person);
            consoles.insert(person, console(layout, asked, passkey)?);
        }

        let (steps, asking) = Steps::new(layout);
        let site = Site {
            origin: layout.ports().console_origin(),
            consoles,
            around: Surroundings::from_layout(layout, can_decide),
            asking,
        };

        let address = (Ipv4Addr::LOCALHOST, layout.ports().console());
        let listener = TcpListener::bind(address)
            .await
            .with_context(|| format!("cannot listen on port {}", address.1))?;
        tokio::spawn(async move { axum::serve(listener, site.router()).await });
        Ok(steps)
    })
}

/// Adds a console socket to each approver's configuration, if an earlier version made it without
/// one.
fn add_sockets(layout: &Layout) -> anyhow::Result<()> {
    let approvers = layout
        .services()
        .into_iter()
        .filter(|service| service.verb == "approver");
    for service in approvers {
        let path = &service.config;
        let text = std::fs::read_to_string(path)
            .with_context(|| format!("cannot read {}", path.display()))?;
        let config: toml::Table =
            toml::from_str(&text).with_context(|| format!("cannot parse {}", path.display()))?;
        if !config.contains_key("console") {
            let text = format!("{text}\n[console]\nsocket = \"{CONSOLE_SOCKET}\"\n");
            files::replace(path, text.as_bytes())
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
    }

    Ok(())
}

/// Returns whether every jurisdiction trusts this passkey as a reviewer's. Trust files made by
/// earlier versions list only key files.
fn is_trusted(trust: &TrustFile, passkey: &DevelopmentPasskey) -> bool {
    let identity = passkey.credential().identity();
    trust
        .jurisdictions
        .iter()
        .all(|section| section.reviewer(&identity).is_some())
}

/// The backend services to which a console connects.
struct Backends {
    serves: Serves,
    socket: PathBuf,
    packages: Option<PathBuf>,
}

/// Builds the router for one person's console.
fn console(
    layout: &Layout,
    asked: Backends,
    passkey: DevelopmentPasskey,
) -> anyhow::Result<Router> {
    let person = passkey.person().clone();
    let data = layout.root().join("consoles").join(person.as_str());

    // The same passkey signs in and decides. It never prompts, so a user could not tell two apart.
    let enrolled = EnrolledPerson {
        person: person.clone(),
        sign_in: vec![passkey.enrolled()],
        decide: vec![passkey.enrolled()],
    };
    write_people(&data, &[enrolled])?;

    let config = ConsoleConfig {
        name: name(&format!("console-{person}")),
        serves: asked.serves,
        socket: asked.socket,
        packages: asked.packages,
        certificates: Some(crate::mailbox::folder(layout).join("certificates")),
        data,
        origin: layout.ports().console_origin(),
        listen: format!("127.0.0.1:{}", layout.ports().console()),
        idle_minutes: IDLE_MINUTES,
        tls: None,
        log: LogSection::default(),
        base: format!("/{person}"),
    };

    let key_holder = KeyHolder::Socket(config.socket.clone());
    let console = Console::open(config, Some(Arc::new(passkey)))?;
    console.set_own_routes(bailiwick_review_routes::console::router(key_holder));
    Ok(console.router())
}

#[cfg(test)]
mod tests {
    use bailiwick_keyholder::config::ApproverConfig;

    use super::*;
    use crate::create::create;

    /// A folder made by an earlier version has neither console sockets nor passkeys.
    #[test]
    fn in_a_folder_of_an_earlier_build_reviewers_can_read() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let root = folder.path().join("cluster");
        let layout = create(&root, 7400, bailiwick_client::now())?;
        let config = root.join("workflow-1/workflow-1.toml");
        let socket = ApproverConfig::load(&config)?.console;
        assert!(socket.is_some());

        let mut earlier: toml::Table = toml::from_str(&std::fs::read_to_string(&config)?)?;
        earlier.remove("console").context("a section")?;
        std::fs::write(&config, toml::to_string(&earlier)?)?;
        std::fs::remove_file(root.join("keys/anna.passkey"))?;

        // The second call must change nothing.
        for _ in 0..2 {
            add_sockets(&layout)?;
            assert_eq!(ApproverConfig::load(&config)?.console, socket);
        }

        let trust = read_trust(&root.join("trust.toml"))?;
        assert!(!is_trusted(&trust, &layout.passkey("anna")?));
        assert!(is_trusted(&trust, &layout.passkey("ben")?));
        Ok(())
    }
}
