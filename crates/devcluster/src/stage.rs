//! A development cluster's processes, and a client for everybody who takes part. The demonstration
//! and the tests act through it.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::edge::{PutRecords, RecordInput, RecordStatus};
use bailiwick_api::request::RequestView;
use bailiwick_casework::profile::Profile;
use bailiwick_client::Cluster;
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_client::operator::Operator;
use bailiwick_client::recipient::{DiscloseError, Disclosure, Recipient};
use bailiwick_commands::caller::Caller;
use bailiwick_commands::connect::edge;
use bailiwick_commands::lookup::read;
use bailiwick_commands::request::new::{NewRequestOptions, PurposeWord, enter};
use bailiwick_envelope::approval::Decision;
use bailiwick_service::failure::calls::{edge_failure, review_failure};
use bailiwick_service::failure::{Failure, OrFail};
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

/// An order's window of data.
#[derive(Clone, Copy, Debug)]
pub struct Window {
    /// Its begin, inclusive.
    pub from: Timestamp,
    /// Its end, exclusive.
    pub to: Timestamp,
}

impl Window {
    /// An hour that ended half an hour ago.
    pub fn recent(now: Timestamp) -> Self {
        let minute = |ago: u64| Timestamp((now.0 / MICROS_PER_MINUTE - ago) * MICROS_PER_MINUTE);
        Self {
            from: minute(90),
            to: minute(30),
        }
    }
}

/// The recipient that tried to open a request, and what came of it.
pub type Opened = (Recipient, Result<Disclosure, DiscloseError>);

/// Records of one call to the edge.
const BATCH: usize = 1000;

/// A cluster on one machine.
pub struct Stage {
    /// Its folder.
    pub layout: Layout,
    fleet: Fleet,
    temporary: Option<PathBuf>,
    keep: bool,
}

impl Stage {
    /// Makes the folder, a temporary one when none is given; nothing runs yet. `binary` is the program
    /// that the services are verbs of.
    ///
    /// # Errors
    /// [`Failure`] when a port is taken or the folder cannot be made.
    pub fn build(
        data: Option<PathBuf>,
        port: u16,
        keep: bool,
        binary: PathBuf,
    ) -> Result<Self, Failure> {
        Self::build_with(usual_committee(), data, port, keep, binary)
    }

    /// The same, with committees of this size.
    ///
    /// # Errors
    /// As [`Stage::build`].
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

    /// Starts all processes but those named.
    ///
    /// # Errors
    /// [`Failure`] when one does not come up.
    pub fn start<'a>(
        &'a mut self,
        except: &'a [&'a str],
    ) -> LocalBoxFuture<'a, Result<(), Failure>> {
        start(&self.layout, &mut self.fleet, except)
    }

    /// Starts one process, as it is configured.
    ///
    /// # Errors
    /// [`Failure`] when it cannot be started.
    pub fn start_one(&mut self, name: &str) -> Result<(), Failure> {
        let service = self.layout.service_of(name).ok_or_else(|| missing(name))?;
        Ok(self.fleet.start(name, &service.arguments())?)
    }

    /// Starts an approver that returns wrong values.
    ///
    /// # Errors
    /// [`Failure`] when it cannot be started.
    pub fn start_liar(&mut self, name: &str) -> Result<(), Failure> {
        let service = self.layout.service_of(name).ok_or_else(|| missing(name))?;
        let card = self.layout.recipient_card().display().to_string();
        let mut arguments = service.arguments();
        "demo-liar".clone_into(&mut arguments[0]);
        arguments.extend(["--recipient".to_owned(), card]);
        Ok(self.fleet.start(name, &arguments)?)
    }

    /// Holds the ceremony.
    pub async fn set_up(&mut self, mut tell: impl FnMut(String)) -> Result<(), Failure> {
        set_up(&self.layout, &mut tell).await
    }

    /// Kills a process at once (SIGKILL).
    pub fn kill(&mut self, name: &str) -> Result<(), Failure> {
        Ok(self.fleet.kill(name)?)
    }

    /// Stops a process in order.
    pub fn stop(&mut self, name: &str) -> Result<(), Failure> {
        self.fleet.stop(name)?;
        Ok(())
    }

    /// Renews everybody's certificates as of `now`, which may be a moved clock's.
    ///
    /// # Errors
    /// [`Failure`] when the folder cannot be written.
    pub async fn renew_certificates(&mut self, now: Timestamp) -> Result<(), Failure> {
        Ok(renew_running(&mut self.layout, now).await?)
    }

    /// Processes that run.
    pub fn processes(&self) -> usize {
        self.layout
            .services()
            .iter()
            .filter(|service| self.fleet.runs(service.name.as_str()))
            .count()
    }

    /// Ends all processes and removes a temporary folder.
    pub fn end(&mut self) {
        self.fleet.stop_all();
        if let Some(folder) = self.temporary.as_ref().filter(|_| !self.keep) {
            // What cannot be removed from the temporary folder is the system's to remove.
            let _ = std::fs::remove_dir_all(folder);
        }
    }

    /// The folder, when it is still there.
    pub fn kept(&self) -> Option<&Path> {
        (self.temporary.is_none() || self.keep).then(|| self.layout.root())
    }

    /// The profile of somebody who takes part.
    ///
    /// # Errors
    /// [`Failure`] when there is none.
    pub fn profile(&self, who: &str) -> Result<Profile, Failure> {
        Profile::load(&self.layout.profile(who))
    }

    /// Somebody who takes part, with the cluster as they reach it.
    pub fn caller(&self, who: &str) -> Result<Caller, Failure> {
        Caller::load(&self.layout.profile(who))
    }

    /// A cluster as this identity reaches it.
    pub fn cluster(&self, who: &str) -> Result<Cluster, Failure> {
        Ok(self.caller(who)?.cluster)
    }

    /// The operator.
    pub fn operator(&self) -> Result<Operator, Failure> {
        Ok(self.caller(OPERATOR)?.operator())
    }

    /// Hands records to the edge over `lanes` connections; returns how many were stored.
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

    /// An order for a subject's phone numbers and IP addresses in the window, from the authority of the
    /// jurisdiction with this place among [`JURISDICTIONS`].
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

    /// A person approves what is shown.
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

    /// The desk tries to open a request, waiting up to `patience`.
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

    /// The vault node that leads the first jurisdiction's home group.
    pub fn leader(&self) -> LocalBoxFuture<'_, Result<String, Failure>> {
        Box::pin(async move {
            let nodes = self
                .operator()?
                .status()
                .await
                .or_fail("could not read the status")?;
            for (_, status) in &nodes {
                let Ok(status) = status else { continue };
                let group = status
                    .groups
                    .iter()
                    .find(|g| g.shard == Some(ShardId::home(home())));
                if let Some(leader) = group.and_then(|group| group.leader)
                    && let Some((node, _)) = nodes.iter().find(|(node, _)| node.id == leader)
                {
                    return Ok(node.name.to_string());
                }
            }
            Err(missing("a leader of the first jurisdiction"))
        })
    }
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

/// The jurisdiction that [`Stage::request`]'s orders are about.
pub fn home() -> Jurisdiction {
    jurisdiction(JURISDICTIONS[0].0)
}

fn missing(what: &str) -> Failure {
    Failure::refused(
        format!("{what} was not found"),
        "the layout has it",
        "report this as a bug",
    )
}
