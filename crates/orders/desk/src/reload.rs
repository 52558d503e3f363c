//! Puts a new version of the trust file into force while the desk runs.
//!
//! The desk builds a new [`Desk`] from its files. Everything that changes at run time, such as the
//! inbox, is shared with the previous one.

use std::sync::Arc;

use bailiwick_api::desk::{ARRIVAL_BODY_BYTES, DESK_BODY_BYTES};
use bailiwick_client::leaders::LeaderWatch;
use bailiwick_daemon::access::TrustedPeople;
use bailiwick_daemon::current::Current;
use bailiwick_daemon::service;
use bailiwick_daemon::trust_source::Version;
use bailiwick_service::http::{self, Switch};
use bailiwick_types::Jurisdiction;
use tokio::task::spawn_blocking;

use super::{Desk, DeskConfig, InboxKeys, custodies, policies, recipients, register, routes};

/// The desk's routes for programs, and for its console.
pub(super) struct Routes {
    pub(super) programs: Switch,
    pub(super) console: Switch,
}

impl Routes {
    pub(super) fn new(desk: &Arc<Desk>) -> Self {
        let [programs, console] = Self::routers(desk).map(Switch::new);
        Self { programs, console }
    }

    fn set(&self, desk: &Arc<Desk>) {
        let [programs, console] = Self::routers(desk);
        self.programs.set(programs);
        self.console.set(console);
    }

    fn routers(desk: &Arc<Desk>) -> [axum::Router; 2] {
        [DESK_BODY_BYTES, ARRIVAL_BODY_BYTES]
            .map(|limit| http::router(routes::routes(), limit, desk.clone()))
    }
}

/// Runs the desk's background tasks, and applies each new version of the trust file.
pub(super) async fn run(current: Arc<Current<Desk>>, routes: Routes) {
    let source = current.get().source.clone();
    let mut updates = source.updates();
    loop {
        // The tasks are aborted when this set is dropped, and started again for the next state.
        let _tasks = current.get().start_tasks();
        let (next, version) = loop {
            let version = updates.next().await;
            let before = current.get();
            let built = spawn_blocking(move || anyhow::Ok((before.reloaded(&version)?, version)));
            match built.await.unwrap_or_else(|error| Err(error.into())) {
                Ok((next, version)) => break (Arc::new(next), version),
                Err(error) => source.refuse(&error),
            }
        };

        routes.set(&next);
        current.replace(next);
        source.confirm(&version);
    }
}

impl Desk {
    /// Builds the state for a new version of the trust file, with the jurisdictions, callers,
    /// recipients and seeds that the configuration file names now.
    fn reloaded(&self, version: &Version) -> anyhow::Result<Self> {
        let mut config = self.config.clone();
        if let Some(file) = &self.config.file {
            let on_disk = DeskConfig::load(file)?;
            config.backends = on_disk.backends;
            config.callers = on_disk.callers;
            config.panel_key = on_disk.panel_key;
            config.policies = on_disk.policies;
            config.pseudonym_keys = on_disk.pseudonym_keys;
            config.recipients = on_disk.recipients;
            config.register = on_disk.register;
            config.seeds = on_disk.seeds;
        }

        let policies = policies(&config)?;
        let custodies = custodies(&config)?;
        let sealed: Vec<Jurisdiction> = custodies.keys().copied().collect();
        let mut inbox_keys = InboxKeys::load(&config, custodies.values())?;
        inbox_keys.keep(&self.inbox.keys());

        let next = Self {
            trust: service::check_trust(version.text(), &sealed)?,
            recipients: recipients(&config)?,
            register: register(&config)?,
            leaders: LeaderWatch::start(self.cluster.clone(), policies.keys().copied().collect()),
            cluster: self.cluster.clone(),
            statement_key: self.statement_key.clone(),
            served: self.served.load_full().into(),
            source: self.source.clone(),
            trust_comparison: self.trust_comparison.clone(),
            people: TrustedPeople::from_source(self.source.clone()),
            access_log: self.access_log.clone(),
            inbox: self.inbox.clone(),
            last_views: self.last_views.clone(),
            sending_extension: self.sending_extension.clone(),
            mailroom: self.mailroom.clone(),
            turns: self.turns.clone(),
            others: self.others.clone(),
            backup: self.backup.clone(),
            console: self.console.clone(),
            config,
            policies,
            custodies,
        };

        inbox_keys.save(self.inbox.unreadable)?;
        self.source.save(version)?;
        self.cluster.set_seeds(next.config.seeds.clone());
        self.cluster.trust_voters(&next.trust);
        self.inbox.set_keys(inbox_keys.all());
        Ok(next)
    }
}
