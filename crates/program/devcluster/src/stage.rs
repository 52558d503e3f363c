//! Controls a development cluster's processes, and provides a client for each participant. The
//! demonstration and the tests drive the cluster through it.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bailiwick_api::edge::{PutRecords, RecordInput, RecordStatus};
use bailiwick_casework::profile::Profile;
use bailiwick_client::Cluster;
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_client::normalise::format_record_id;
use bailiwick_client::operator::Operator;
use bailiwick_client::recipient::{DiscloseError, Disclosure, Recipient};
use bailiwick_client::sealing::random_record_id;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::connect::edge;
use bailiwick_commands::lookup::read;
use bailiwick_commands::request::new::{NewRequestOptions, PurposeWord, enter};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::{edge_failure, review_failure};
use bailiwick_types::time::MICROS_PER_MINUTE;
use bailiwick_types::{Category, Jurisdiction, RequestId, ShardId, Threshold, Timestamp};
use futures::future::LocalBoxFuture;

use super::layout::{
    BACKEND, INTAKE, JURISDICTIONS, Layout, OPERATOR, RECIPIENT, jurisdiction, name,
    usual_committee,
};
use super::renewal::renew_running;
use super::run::{prepare, set_up, start};
use super::supervise::Fleet;

/// The time window for which an order asks for records.
#[derive(Clone, Copy, Debug)]
pub struct Window {
    /// The start of the window, inclusive.
    pub from: Timestamp,
    /// The end of the window, exclusive.
    pub to: Timestamp,
}

impl Window {
    /// Returns the hour that ended half an hour before `now`.
    pub fn recent(now: Timestamp) -> Self {
        let minute = |ago: u64| Timestamp((now.0 / MICROS_PER_MINUTE - ago) * MICROS_PER_MINUTE);
        Self {
            from: minute(90),
            to: minute(30),
        }
    }
}

/// The recipient that tried to open a request, and the result of the attempt.
pub type Opened = (Recipient, Result<Disclosure, DiscloseError>);

/// The number of records in one call to the edge.
const BATCH: usize = 1000;
/// The timeout for a group to have a leader.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(30);
/// How often to ask for the leader during an election.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A development cluster on one machine: its folder and its processes.
pub struct Stage {
    /// The cluster's folder.
    pub layout: Layout,
    fleet: Fleet,
    temporary: Option<PathBuf>,
    keep: bool,
}

impl Stage {
    /// Creates the cluster's folder, or a temporary one if `data` is `None`, without starting
    /// anything. `binary` is the program whose subcommands run the services.
    ///
    /// # Errors
    /// Returns a [`Failure`] if a port is taken or the folder cannot be created.
    pub fn build(
        data: Option<PathBuf>,
        port: u16,
        keep: bool,
        binary: PathBuf,
    ) -> Result<Self, Failure> {
        Self::build_with(usual_committee(), data, port, keep, binary)
    }

    /// Creates the cluster's folder as `build` does, with committees of the given size.
    ///
    /// # Errors
    /// Fails in the same cases as [`Stage::build`].
    pub fn build_with(
        committee: Threshold,
        data: Option<PathBuf>,
        port: u16,
        keep: bool,
        binary: PathBuf,
    ) -> Result<Self, Failure> {
        let temporary = match &data {
            Some(_) => None,
            None => {
                let folder = format!("bailiwick-{}-{port}", std::process::id());
                Some(std::env::temp_dir().join(folder))
            }
        };

        let layout = prepare(
            &data.or_else(|| temporary.clone()).unwrap_or_default(),
            port,
            committee,
        )?;
        let fleet = Fleet::with_binary(binary, &layout.logs())?;

        Ok(Self {
            layout,
            fleet,
            temporary,
            keep,
        })
    }

    /// Starts all services that are not named in `except`.
    ///
    /// # Errors
    /// Returns a [`Failure`] if a service does not come up.
    pub fn start<'a>(
        &'a mut self,
        except: &'a [&'a str],
    ) -> LocalBoxFuture<'a, Result<(), Failure>> {
        start(&self.layout, &mut self.fleet, except)
    }

    /// Starts one service with its configuration from the folder.
    ///
    /// # Errors
    /// Returns a [`Failure`] if the process cannot be started.
    pub fn start_one(&mut self, name: &str) -> Result<(), Failure> {
        let service = self
            .layout
            .service_of(name)
            .ok_or_else(|| missing_failure(name))?;
        Ok(self.fleet.start(name, &service.arguments())?)
    }

    /// Starts the approver `name` as one that sends wrong shares.
    ///
    /// # Errors
    /// Returns a [`Failure`] if the process cannot be started.
    pub fn start_liar(&mut self, name: &str) -> Result<(), Failure> {
        let service = self
            .layout
            .service_of(name)
            .ok_or_else(|| missing_failure(name))?;
        let card = self.layout.recipient_card().display().to_string();
        let mut arguments = service.arguments();
        "demo-liar".clone_into(&mut arguments[0]);
        arguments.extend(["--recipient".to_owned(), card]);
        Ok(self.fleet.start(name, &arguments)?)
    }

    /// Sets the cluster up, and waits until every service is ready. `tell` gets a progress message
    /// after each setup step.
    pub async fn set_up(&mut self, mut tell: impl FnMut(String)) -> Result<(), Failure> {
        set_up(&self.layout, &mut tell).await
    }

    /// Kills a process at once (SIGKILL).
    pub fn kill(&mut self, name: &str) -> Result<(), Failure> {
        Ok(self.fleet.kill(name)?)
    }

    /// Stops a process gracefully.
    pub fn stop(&mut self, name: &str) -> Result<(), Failure> {
        self.fleet.stop(name)?;
        Ok(())
    }

    /// Renews all TLS certificates as of `now`, which may come from a moved clock.
    ///
    /// # Errors
    /// Returns a [`Failure`] if the folder cannot be written.
    pub async fn renew_certificates(&mut self, now: Timestamp) -> Result<(), Failure> {
        Ok(renew_running(&mut self.layout, now).await?)
    }

    /// Returns whether the named process is running.
    pub fn is_running(&self, name: &str) -> bool {
        self.fleet.runs(name)
    }

    /// Returns the number of running services.
    pub fn processes(&self) -> usize {
        self.layout
            .services()
            .iter()
            .filter(|service| self.fleet.runs(service.name.as_str()))
            .count()
    }

    /// Stops all processes, and removes the folder if it is temporary and not to be kept.
    pub fn end(&mut self) {
        self.fleet.stop_all();
        if let Some(folder) = self.temporary.as_ref().filter(|_| !self.keep) {
            // If the removal fails, the operating system's clean-up of temporary files takes care
            // of it.
            let _ = std::fs::remove_dir_all(folder);
        }
    }

    /// Returns the cluster's folder if it is kept after the cluster ends.
    pub fn kept(&self) -> Option<&Path> {
        (self.temporary.is_none() || self.keep).then(|| self.layout.root())
    }

    /// Loads a participant's profile.
    ///
    /// # Errors
    /// Returns a [`Failure`] if there is no such profile.
    pub fn profile(&self, who: &str) -> Result<Profile, Failure> {
        Profile::load(&self.layout.profile(who))
    }

    /// Returns a participant's profile together with their client of the cluster.
    pub fn caller(&self, who: &str) -> Result<Caller, Failure> {
        Caller::load(&self.layout.profile(who))
    }

    /// Returns a client of the cluster that authenticates as `who`.
    pub fn cluster(&self, who: &str) -> Result<Cluster, Failure> {
        Ok(self.caller(who)?.cluster)
    }

    /// Returns the operator's client.
    pub fn operator(&self) -> Result<Operator, Failure> {
        Ok(self.caller(OPERATOR)?.operator())
    }

    /// Sends records to the edge over `lanes` connections. Returns how many were stored.
    pub fn put(
        &self,
        records: Vec<RecordInput>,
        lanes: usize,
    ) -> LocalBoxFuture<'_, Result<usize, Failure>> {
        Box::pin(async move {
            let client = Arc::new(edge(&self.profile(BACKEND)?)?);
            let mut waiting = records.chunks(BATCH).map(|batch| PutRecords {
                records: batch.to_vec(),
            });
            let mut stored = 0;

            let mut running = tokio::task::JoinSet::new();
            loop {
                while running.len() < lanes.max(1)
                    && let Some(batch) = waiting.next()
                {
                    let client = EdgeClient::clone(&client);
                    running.spawn(async move { put_batch(&client, &batch).await });
                }

                match running.join_next().await {
                    Some(Ok(done)) => stored += done?,
                    Some(Err(error)) => return Err(anyhow::Error::from(error).into()),
                    None => return Ok(stored),
                }
            }
        })
    }

    /// Builds an order for a subject's phone numbers and IP addresses in `window`. It comes from
    /// the authority of the jurisdiction at index `place` in [`JURISDICTIONS`].
    pub fn order(
        &self,
        place: usize,
        subject: &str,
        window: Window,
        reference: &str,
    ) -> NewRequestOptions {
        let (code, _, authority) = JURISDICTIONS[place];
        NewRequestOptions {
            subject: subject.to_owned(),
            jurisdiction: Some(jurisdiction(code)),
            forum: None,
            kinds: vec![Category::Phone, Category::Ip],
            from: window.from.to_string(),
            to: window.to.to_string(),
            purpose: PurposeWord::History,
            legal_basis: "an example".to_owned(),
            authority: name(authority),
            reference: reference.to_owned(),
            recipient: self.layout.recipient_card(),
            accounts_as_written: true,
            again: true,
            cap: 100,
            valid_hours: 1,
            custody_policy: None,
            forum_policy: None,
            document: None,
        }
    }

    /// Enters an order for a subject's phone numbers and IP addresses in the window.
    pub fn request<'a>(
        &'a self,
        subject: &'a str,
        window: Window,
        reference: &'a str,
    ) -> LocalBoxFuture<'a, Result<RequestView, Failure>> {
        Box::pin(async move {
            let order = self.order(0, subject, window, reference);
            enter(&self.caller(INTAKE)?, &order, home()).await
        })
    }

    /// Approves a request as the reviewer `person`.
    pub fn approve<'a>(
        &'a self,
        person: &'a str,
        request: RequestId,
    ) -> LocalBoxFuture<'a, Result<RequestView, Failure>> {
        Box::pin(async move {
            let caller = self.caller(person)?;
            let (_, reviewer) = caller.reviewer()?;
            let view = read(&caller.cluster, home(), request).await?;
            reviewer
                .decide(&view, Decision::Approve, "an example")
                .await
                .map_err(|error| review_failure(&error))
        })
    }

    /// Tries to open a request as the recipient, waiting up to `patience` for the shares.
    pub fn open(
        &self,
        request: RequestId,
        patience: Duration,
        everybody: bool,
    ) -> LocalBoxFuture<'_, Result<Opened, Failure>> {
        Box::pin(async move {
            let recipient = self.caller(RECIPIENT)?.recipient()?;
            let opened = recipient.open(home(), request, patience, everybody).await;
            Ok((recipient, opened))
        })
    }

    /// Returns the name of the vault that leads the first jurisdiction's home group. During an
    /// election, this waits for the winner.
    pub fn leader(&self) -> LocalBoxFuture<'_, Result<String, Failure>> {
        Box::pin(async move {
            let operator = self.operator()?;
            let until = Instant::now() + ELECTION_TIMEOUT;
            loop {
                let is_last = Instant::now() >= until;
                let nodes = operator
                    .status()
                    .await
                    .or_fail("could not read the status")?;

                // A follower may still name a former leader, and so may that leader itself.
                let claims = nodes.iter().filter_map(|(node, status)| {
                    let groups = &status.as_ref().ok()?.groups;
                    let group = groups
                        .iter()
                        .find(|group| group.shard == Some(ShardId::home(home())))?;
                    (group.leader == Some(node.id)).then_some((group.term, &node.name))
                });
                if let Some((_, name)) = claims.max_by_key(|(term, _)| *term) {
                    return Ok(name.to_string());
                }
                if is_last {
                    return Err(missing_failure("a leader of the first jurisdiction"));
                }

                tokio::time::sleep(POLL_INTERVAL).await;
            }
        })
    }
}

/// Draws the id for a record.
pub fn random_id() -> String {
    format_record_id(&random_record_id())
}

pub(super) async fn put_batch(client: &EdgeClient, batch: &PutRecords) -> Result<usize, Failure> {
    let reply = client
        .put(batch)
        .await
        .map_err(|error| edge_failure(&error))?;

    let mut stored = 0;
    for result in reply.results {
        match (result.status, result.error) {
            (RecordStatus::Stored | RecordStatus::Duplicate, _) => stored += 1,
            (status, error) => {
                let why = error.map_or_else(|| format!("{status:?}"), |error| error.to_string());
                return Err(Failure::refused(
                    "a record was not stored",
                    why,
                    "see the edge's log",
                ));
            }
        }
    }

    Ok(stored)
}

/// Returns the jurisdiction in which [`Stage::request`] enters its orders.
pub fn home() -> Jurisdiction {
    jurisdiction(JURISDICTIONS[0].0)
}

fn missing_failure(what: &str) -> Failure {
    Failure::refused(
        format!("{what} was not found"),
        "the layout has it",
        "report this as a bug",
    )
}
