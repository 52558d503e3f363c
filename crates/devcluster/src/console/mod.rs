//! What a development cluster shows in a browser: a start page for newcomers, and the console of each reviewer, of the clerk and
//! of each member of the rights panel.
//!
//! ```text
//! http://localhost:7404/          the start page: enter an example order, decide, open the answer
//! http://localhost:7404/anna/..   anna's console, which asks anna's approver alone
//! http://localhost:7404/mila/..   the clerk's, which asks an intake desk; gina's and the other panel members' ask it, too
//! ```
//! All of them run in the process of `bailiwick dev`. Elsewhere `bailiwick console` serves one member's reviewers, or one desk.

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
use bailiwick_service::config::LogSection;
use bailiwick_service::failure::Failure;
use bailiwick_service::files;
use futures::future::LocalBoxFuture;
use tokio::net::TcpListener;

use super::layout::{CONSOLE_SOCKET, Layout, approver, name, reviewers};
use super::passkeys::DevelopmentPasskey;
use page::Surroundings;
use site::Site;
use steps::Steps;

/// Minutes until an idle person is signed out: as many as a console takes.
const IDLE_MINUTES: u16 = 480;

/// Serves the start page and all consoles for as long as the runtime lives. Call it before the approvers start. What the start
/// page asks for is done by the steps that it returns.
///
/// # Errors
/// [`Failure`] when the folder cannot be read or written, or the port is taken.
pub fn serve(layout: &Layout) -> LocalBoxFuture<'_, Result<Steps<'_>, Failure>> {
    Box::pin(async move {
        add_sockets(layout)?;
        let trust = read_trust(&layout.root().join("trust.toml"))?;
        let (mut consoles, mut can_decide) = (BTreeMap::new(), true);
        for (role, slot, person) in reviewers(layout.committee()) {
            let passkey = layout.passkey(person)?;
            can_decide &= is_trusted(&trust, &passkey);
            let approver = layout.root().join(approver(role, slot).as_str());
            let asked = Asked {
                serves: Serves::Approver,
                socket: approver.join(CONSOLE_SOCKET),
                packages: None,
            };
            consoles.insert(person, console(layout, asked, passkey)?);
        }
        for person in clerk::PEOPLE {
            let passkey = layout.passkey(person)?;
            let asked = clerk::asked(layout, person);
            consoles.insert(person, console(layout, asked, passkey)?);
        }
        let (steps, asking) = Steps::new(layout);
        let site = Site {
            origin: layout.ports().console_origin(),
            consoles,
            around: Surroundings::of(layout, can_decide),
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

/// Has approvers answer consoles in a folder that an earlier build made.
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

/// Whether all committees let this passkey decide. Those of earlier builds know key files only.
fn is_trusted(trust: &TrustFile, passkey: &DevelopmentPasskey) -> bool {
    let identity = passkey.credential().identity();
    trust
        .jurisdictions
        .iter()
        .all(|one| one.reviewer(&identity).is_some())
}

/// The services that a console asks.
struct Asked {
    serves: Serves,
    socket: PathBuf,
    packages: Option<PathBuf>,
}

/// The pages of one person.
fn console(layout: &Layout, asked: Asked, passkey: DevelopmentPasskey) -> anyhow::Result<Router> {
    let person = passkey.person().clone();
    let data = layout.root().join("consoles").join(person.as_str());
    // One passkey does for both uses: it asks for nothing by which people could tell two apart.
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
        data,
        origin: layout.ports().console_origin(),
        listen: format!("127.0.0.1:{}", layout.ports().console()),
        idle_minutes: IDLE_MINUTES,
        tls: None,
        log: LogSection::default(),
        base: format!("/{person}"),
    };
    Ok(Console::open(config, Some(Arc::new(passkey)))?.router())
}

#[cfg(test)]
mod tests {
    use bailiwick_approver::config::ApproverConfig;

    use super::*;
    use crate::create::create;

    /// What such a build left has neither sockets nor passkeys.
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

        // The second time there is nothing left to do.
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
