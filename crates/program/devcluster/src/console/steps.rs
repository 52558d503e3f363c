//! Performs the actions of the start page's buttons.
//!
//! The futures of commands are not `Send`, but a web server's handlers must be. So a handler only
//! sends a message, and the task that supervises the cluster does the work:
//!
//! ```text
//! browser -> handler -- Act ------> Steps::run
//!         <- page    <- Progress --
//! ```

use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use futures::future::LocalBoxFuture;
use tokio::sync::{mpsc, oneshot, watch};

use super::{entered, example};
use crate::layout::{CLERK, Layout};
use crate::mail::MailedOrder;
use crate::mailbox;

/// The capacity of the queue of actions requested from the start page. Further HTTP handlers wait
/// until there is room.
const QUEUE_CAPACITY: usize = 16;

/// An action that the start page's HTTP handlers ask the cluster to perform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Act {
    /// Only read the current state.
    Look,
    /// Have the court e-mail a new order, which starts the story again.
    Mail,
    /// Do the same with an order for one user's last address.
    MailLastAddress,
    /// Sign the approvals that the clerk's case still lacks.
    Approve,
}

/// The state of the story after an action.
#[derive(Debug, Default)]
pub(super) struct Progress {
    /// The file number of the order that the court has e-mailed.
    pub(super) mailed: Option<String>,
    /// The clerk's case.
    pub(super) entered: Option<RequestView>,
    /// Whether an unread e-mail holds that case's released records back.
    pub(super) is_held_back: bool,
    /// The e-mail with the answer to the clerk's case.
    pub(super) answer: Option<String>,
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
        let done = match act {
            Act::Look => Ok(()),
            Act::Mail | Act::MailLastAddress => self.mail(act == Act::MailLastAddress).await,
            Act::Approve => self.approve().await,
        };

        let seen = self.refresh().await;
        let answer = self
            .entered
            .as_ref()
            .and_then(|view| mailbox::find_answer(self.layout, &view.request.reference));
        let is_held_back = match &self.entered {
            Some(view) if view.state.is_disclosed() && answer.is_none() => {
                entered::is_held_back(self.layout, view).await
            }
            _ => false,
        };

        Progress {
            mailed: example::last_mailed(self.layout).map(|(reference, _)| reference),
            entered: self.entered.clone(),
            is_held_back,
            answer,
            failure: done.and(seen).err(),
        }
    }

    async fn refresh(&mut self) -> Result<(), Failure> {
        let known = match &self.entered {
            Some(known) => Some(known.clone()),
            None => example::saved_request(self.layout).await,
        };

        // An earlier version saved the id of an order that no clerk had entered.
        let known = known.filter(|view| view.request.entered_by.as_str() == CLERK);

        // Cases from before the court's last e-mail are not shown.
        let since = example::last_mailed(self.layout).map(|(_, at)| at);
        self.entered = entered::read_newest_case(self.layout, known.as_ref())
            .await?
            .filter(|view| since.is_none_or(|since| view.logged_at >= since));

        match &self.entered {
            Some(view) if known.as_ref().is_none_or(|known| known.id != view.id) => {
                example::remember(self.layout, view.id)
            }
            _ => Ok(()),
        }
    }

    async fn mail(&self, is_for_last_address: bool) -> Result<(), Failure> {
        let order = MailedOrder {
            is_for_last_address,
            ..example::mailed(self.layout).await?
        };
        mailbox::deliver(self.layout, &order)?;
        example::remember_mailed(self.layout, &order.reference, bailiwick_client::now())
    }

    async fn approve(&mut self) -> Result<(), Failure> {
        self.refresh().await?;
        match &self.entered {
            Some(request) => example::approve(self.layout, request).await,
            None => Ok(()),
        }
    }
}
