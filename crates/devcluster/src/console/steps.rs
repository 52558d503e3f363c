//! Performs the actions of the start page's buttons.
//!
//! The futures of commands are not `Send`, but a web server's handlers must be. So a handler only
//! sends a message, and the task that supervises the cluster does the work:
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

/// The capacity of the queue of actions requested from the start page. Further HTTP handlers wait
/// until there is room.
const QUEUE_CAPACITY: usize = 16;

/// The case that is to be approved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Case {
    /// The example order that the start page has entered.
    Example,
    /// The case that the clerk has entered.
    Clerks,
}

/// An action that the start page's HTTP handlers ask the cluster to perform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Act {
    /// Only read the current state.
    Look,
    /// Enter a new example order.
    Enter,
    /// Make an example order as a court's e-mail, for the clerk to enter.
    File,
    /// Sign the approvals that a case still lacks.
    Approve(Case),
    /// Decrypt the records disclosed for the start page's example order.
    Open,
}

/// The state of the start page after an action.
#[derive(Debug, Default)]
pub(super) struct Progress {
    /// The request for the example order.
    pub(super) request: Option<RequestView>,
    /// The e-mail that `Act::File` has made.
    pub(super) file: Option<String>,
    /// The disclosed records, once the answer has been opened.
    pub(super) answer: Vec<DisclosedRecord>,
    /// The clerk's case.
    pub(super) entered: Option<RequestView>,
    /// The reason why the action failed.
    pub(super) failure: Option<Failure>,
}

/// An action, and the channel for its result.
type StepJob = (Act, oneshot::Sender<Progress>);

/// The handle with which HTTP handlers send actions to `Steps`.
pub(super) struct StepSender {
    acts: mpsc::Sender<StepJob>,
    starting: watch::Receiver<Option<String>>,
}

impl StepSender {
    /// Requests an action and waits for its result. Returns `None` if the cluster is stopping.
    pub(super) async fn ask(&self, act: Act) -> Option<Progress> {
        let (done, progress) = oneshot::channel();
        self.acts.send((act, done)).await.ok()?;
        progress.await.ok()
    }

    /// Returns the last completed startup step, or `None` once the cluster is running.
    pub(super) fn starting(&self) -> Option<String> {
        self.starting.borrow().clone()
    }
}

/// The worker that performs the start page's actions against the cluster.
pub struct Steps<'a> {
    layout: &'a Layout,
    acts: mpsc::Receiver<StepJob>,
    starting: watch::Sender<Option<String>>,
    /// The last known state of the request for the start page's example order.
    request: Option<RequestView>,
    /// The records disclosed for the start page's example order. They are kept because they can be
    /// opened only once.
    answer: Vec<DisclosedRecord>,
    /// The last known state of the clerk's case.
    entered: Option<RequestView>,
}

impl<'a> Steps<'a> {
    /// Creates the worker and its handle, for a cluster that is still starting.
    pub(super) fn new(layout: &'a Layout) -> (Self, StepSender) {
        let (asked, acts) = mpsc::channel(QUEUE_CAPACITY);
        let (starting, told) = watch::channel(Some(String::new()));
        let steps = Self {
            layout,
            acts,
            starting,
            request: None,
            answer: Vec::new(),
            entered: None,
        };
        let asking = StepSender {
            acts: asked,
            starting: told,
        };
        (steps, asking)
    }

    /// Shows `line` on the start page as the last completed startup step.
    pub fn tell(&self, line: &str) {
        self.starting.send_replace(Some(line.to_owned()));
    }

    /// Marks the cluster as running, and performs actions one at a time. The future never
    /// completes.
    pub fn run(mut self) -> LocalBoxFuture<'a, ()> {
        Box::pin(async move {
            self.starting.send_replace(None);
            while let Some((act, done)) = self.acts.recv().await {
                // The browser may have gone away. It will see the result when it next loads the
                // page.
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
        let seen = self.refresh().await;
        Progress {
            request: self.request.clone(),
            file,
            answer: self.answer.clone(),
            entered: self.entered.clone(),
            failure: done.and(seen).err(),
        }
    }

    async fn refresh(&mut self) -> Result<(), Failure> {
        self.request = match &self.request {
            Some(known) => Some(example::look(self.layout, known).await?),
            None => example::saved_request(self.layout).await,
        };
        self.entered = entered::read_newest_case(self.layout, self.entered.as_ref()).await?;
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
        self.refresh().await?;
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
        self.refresh().await?;
        if let Some(request) = &self.request
            && self.answer.is_empty()
        {
            self.answer = example::open(self.layout, request).await?;
        }
        Ok(())
    }
}
