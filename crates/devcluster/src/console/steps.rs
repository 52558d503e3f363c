//! Does what the start page's buttons ask for.
//!
//! Commands are not `Send`, and a web server's handlers must be. So a handler only asks, and the task that watches the cluster
//! does it:
//!
//! ```text
//! browser -> handler -- Act ------> Steps::run
//!         <- page    <- Progress --
//! ```

use bailiwick_api::request::RequestView;
use bailiwick_casework::disclose::opened::DisclosedRecord;
use bailiwick_service::failure::Failure;
use futures::future::LocalBoxFuture;
use tokio::sync::{mpsc, oneshot, watch};

use super::{entered, example};
use crate::layout::Layout;

/// Clicks that wait for earlier ones; whoever sends more waits, too.
const WAITING: usize = 16;

/// Whose approval is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Case {
    /// The example.
    Example,
    /// What the clerk has entered.
    Clerks,
}

/// What a handler asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Act {
    /// How things stand.
    Look,
    /// A new example order.
    Enter,
    /// Another one as a court's e-mail, for a clerk to enter.
    File,
    /// The approvals that a case still lacks.
    Approve(Case),
    /// The example's answer.
    Open,
}

/// How far the example is.
#[derive(Debug, Default)]
pub(super) struct Progress {
    /// The order's request.
    pub(super) request: Option<RequestView>,
    /// An order as its court sends it.
    pub(super) file: Option<String>,
    /// The answer, once it is open.
    pub(super) answer: Vec<DisclosedRecord>,
    /// The clerk's case.
    pub(super) entered: Option<RequestView>,
    /// Why what was asked for was not done.
    pub(super) failure: Option<Failure>,
}

/// An act, and who waits for what comes of it.
type Asked = (Act, oneshot::Sender<Progress>);

/// The handlers' side.
pub(super) struct Asking {
    acts: mpsc::Sender<Asked>,
    starting: watch::Receiver<Option<String>>,
}

impl Asking {
    /// Has something done; `None` when the cluster is stopping.
    pub(super) async fn ask(&self, act: Act) -> Option<Progress> {
        let (done, progress) = oneshot::channel();
        self.acts.send((act, done)).await.ok()?;
        progress.await.ok()
    }

    /// What was done last to start the cluster; `None` once it runs.
    pub(super) fn starting(&self) -> Option<String> {
        self.starting.borrow().clone()
    }
}

/// The cluster's side.
pub struct Steps<'a> {
    layout: &'a Layout,
    acts: mpsc::Receiver<Asked>,
    starting: watch::Sender<Option<String>>,
    /// As it was last seen.
    request: Option<RequestView>,
    /// Kept here, as it opens only once.
    answer: Vec<DisclosedRecord>,
    /// The clerk's case, as it was last seen.
    entered: Option<RequestView>,
}

impl<'a> Steps<'a> {
    /// Both sides, for a cluster that is starting.
    pub(super) fn new(layout: &'a Layout) -> (Self, Asking) {
        let (asked, acts) = mpsc::channel(WAITING);
        let (starting, told) = watch::channel(Some(String::new()));
        let steps = Self {
            layout,
            acts,
            starting,
            request: None,
            answer: Vec::new(),
            entered: None,
        };
        let asking = Asking {
            acts: asked,
            starting: told,
        };
        (steps, asking)
    }

    /// Tells whoever looks what was done last to start the cluster.
    pub fn tell(&self, line: &str) {
        self.starting.send_replace(Some(line.to_owned()));
    }

    /// Does what is asked from now on, one thing after the other. It does not end by itself.
    pub fn run(mut self) -> LocalBoxFuture<'a, ()> {
        Box::pin(async move {
            self.starting.send_replace(None);
            while let Some((act, done)) = self.acts.recv().await {
                // Whoever has closed the page misses nothing: the next look shows it.
                let _ = done.send(self.perform(act).await);
            }
            std::future::pending().await
        })
    }

    async fn perform(&mut self, act: Act) -> Progress {
        let mut file = None;
        let done = match act {
            Act::Look => Ok(()),
            Act::Enter => self.enter().await,
            Act::File => example::mailed(self.layout)
                .await
                .map(|order| file = Some(order.mail())),
            Act::Approve(case) => self.approve(case).await,
            Act::Open => self.open().await,
        };
        let seen = self.look().await;
        Progress {
            request: self.request.clone(),
            file,
            answer: self.answer.clone(),
            entered: self.entered.clone(),
            failure: done.and(seen).err(),
        }
    }

    async fn look(&mut self) -> Result<(), Failure> {
        self.request = match &self.request {
            Some(known) => Some(example::look(self.layout, known).await?),
            None => example::remembered(self.layout).await,
        };
        self.entered = entered::look(self.layout, self.entered.as_ref()).await?;
        Ok(())
    }

    async fn enter(&mut self) -> Result<(), Failure> {
        let entered = example::enter(self.layout).await?;
        let id = entered.id;
        self.request = Some(entered);
        self.answer.clear();
        example::remember(self.layout, id)
    }

    async fn approve(&mut self, case: Case) -> Result<(), Failure> {
        self.look().await?;
        let request = match case {
            Case::Example => &self.request,
            Case::Clerks => &self.entered,
        };
        match request {
            Some(request) => example::approve(self.layout, request).await,
            None => Ok(()),
        }
    }

    async fn open(&mut self) -> Result<(), Failure> {
        self.look().await?;
        if let Some(request) = &self.request
            && self.answer.is_empty()
        {
            self.answer = example::open(self.layout, request).await?;
        }
        Ok(())
    }
}
