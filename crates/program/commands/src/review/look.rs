//! `bailiwick review look`: serves a local web page with the functions of `review decisions`,
//! `take-back` and `confirm`, for reviewers who do not use a terminal. Only the system user who
//! runs it can connect, and it drops the signing key after a period of inactivity.

use std::cell::RefCell;
use std::cmp::Reverse;
use std::future::pending;
use std::net::Ipv4Addr;
use std::process::Stdio;
use std::time::Duration;

use anyhow::Context;
use bailiwick_client::reviewer::Reviewer;
use bailiwick_console::capitalised;
use bailiwick_console::second_look::{Call, DecisionList, LoggedDecision, pages};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::second_look::LookAction;
use bailiwick_service::http::serve_own_user;
use bailiwick_types::Jurisdiction;
use clap::Args;
use futures::future::join_all;
use futures::{StreamExt, stream};
use tokio::net::TcpListener;
use tokio::process::Command;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::second_look::{DAYS, look_failure, nothing_signed, read_own_decisions};
use crate::caller::Caller;

/// The number of browser calls that are handled concurrently, and also the number that can be
/// queued.
const MAX_CONCURRENT_CALLS: usize = 16;
/// The period of inactivity after which the local web page for a reviewer's second look expires. A
/// timeout is needed because the browser does not report that the tab was closed.
const IDLE: Duration = Duration::from_mins(30);
/// The timeout for reading one jurisdiction's audit log. It suffices for a long log, and is a tenth
/// of the time in which an approval can be taken back.
const LOG_DEADLINE: Duration = Duration::from_mins(1);

/// A reviewer's decisions from one audit log, and a warning if later decisions may be missing.
type LogResult = Result<(Vec<LoggedDecision>, Option<String>), Failure>;

/// `bailiwick review look`.
#[derive(Clone, Debug, Args)]
pub struct PageOptions {
    /// Only print the page's address, and do not open the browser.
    #[arg(long)]
    pub no_browser: bool,
}

/// Serves the local web page for a reviewer's second look until the process is stopped.
///
/// # Errors
/// [`Failure`] when the profile has no reviewer or no trust file, or no port is free.
pub(super) async fn run(caller: &Caller, options: &PageOptions) -> Result<(), Failure> {
    let (section, reviewer) = caller.reviewer()?;
    let trust = caller.profile.trust_file()?;
    let listener = TcpListener::bind((new_host(), 0))
        .await
        .context("listen on this machine")?;
    let host = listener.local_addr().context("find the page's port")?;
    let (calls, called) = mpsc::channel(MAX_CONCURRENT_CALLS);
    let (address, router) = pages(&format!("http://{host}"), calls);
    serve_own_user(listener, router);
    caller.output.fields(&[("page", address.clone())]);

    caller.output.say(
        "Only you can open it, on this computer. It expires when you have not used it for half an hour. Close its tab before you press Ctrl-C.",
    );
    if !options.no_browser {
        open(&address);
    }

    let trust = &trust;
    let read = async || {
        let logs = trust.jurisdictions.iter().map(|jurisdiction_trust| {
            (
                jurisdiction_trust.jurisdiction,
                read_own_decisions(caller, trust, jurisdiction_trust, section, DAYS),
            )
        });
        read_logs(logs, LOG_DEADLINE).await
    };

    let sign_with_key = async move |seen: Option<LoggedDecision>, action: LookAction| {
        sign(&reviewer, seen, action).await
    };
    serve(called, IDLE, read, sign_with_key).await;
    Ok(())
}

/// Answers calls from the second-look page until it is idle, then drops `sign` and its signing key,
/// and never returns. The process must keep listening on its address, because the browser tab may
/// still be open and another local user could otherwise serve a forged page there.
async fn serve(
    called: mpsc::Receiver<Call>,
    idle: Duration,
    read: impl AsyncFn() -> (Vec<LoggedDecision>, Vec<String>),
    sign: impl AsyncFn(Option<LoggedDecision>, LookAction) -> Result<(), Failure>,
) {
    answer_calls(called, idle, read, sign).await;
    pending::<()>().await;
}

/// Answers calls from the second-look page until none has arrived for `idle`. Calls are handled
/// concurrently, so that a slow read of an audit log cannot delay a signature.
async fn answer_calls(
    called: mpsc::Receiver<Call>,
    idle: Duration,
    read: impl AsyncFn() -> (Vec<LoggedDecision>, Vec<String>),
    sign: impl AsyncFn(Option<LoggedDecision>, LookAction) -> Result<(), Failure>,
) {
    let page = &PageState::default();
    let read = &read;
    let sign = &sign;
    let calls = stream::unfold(called, move |mut called| async move {
        let call = timeout(idle, called.recv()).await.ok().flatten()?;
        Some((call, called))
    });

    let respond = move |call: Call| async move {
        match call {
            Call::Show(answer) => page.show(answer, read()).await,
            Call::Sign(id, action, done) => {
                let seen = page.decision(&id);
                let signed = sign(seen, action).await;
                page.note(signed);
                let _ = done.send(());
            }
        }
    };

    calls
        .for_each_concurrent(MAX_CONCURRENT_CALLS, respond)
        .await;
}

/// The state that is kept between calls from the second-look page.
#[derive(Default)]
struct PageState {
    /// The reviewer's decisions, as most recently read from the audit logs.
    decisions: RefCell<Vec<LoggedDecision>>,
    /// The results of signing attempts that have not been displayed yet.
    outcomes: RefCell<Vec<Result<(), Failure>>>,
}

impl PageState {
    /// Sends the decisions that `reading` yields to the browser, unless it disconnects first.
    async fn show(
        &self,
        mut answer: oneshot::Sender<DecisionList>,
        reading: impl Future<Output = (Vec<LoggedDecision>, Vec<String>)>,
    ) {
        // Copy the results of signing attempts before reading the audit logs. Otherwise a page that
        // was already loading in another tab could report, and so consume, results that belong to a
        // later page.
        let outcomes = self.outcomes.borrow().clone();
        let (decisions, warnings) = tokio::select! {
            found = reading => found,
            () = answer.closed() => return,
        };
        self.decisions.borrow_mut().clone_from(&decisions);

        let failures = outcomes.iter().filter_map(|outcome| outcome.as_ref().err());
        let list = DecisionList {
            decisions,
            is_sent: outcomes.iter().any(Result::is_ok),
            problems: failures.map(problem).chain(warnings).collect(),
        };

        // Forget the results of signing attempts only if they reached the page. Otherwise the next
        // page load shows them.
        if answer.send(list).is_ok() {
            self.outcomes
                .borrow_mut()
                .retain(|outcome| !outcomes.contains(outcome));
        }
    }

    fn decision(&self, id: &str) -> Option<LoggedDecision> {
        let decisions = self.decisions.borrow();
        decisions
            .iter()
            .find(|decision| decision.id() == id)
            .cloned()
    }

    fn note(&self, outcome: Result<(), Failure>) {
        self.outcomes.borrow_mut().push(outcome);
    }
}

/// Reads the reviewer's decisions from all audit logs, newest first, and returns them with any
/// warnings. A log that cannot be read within `limit` only yields a warning, so that decisions in
/// the other logs can still be taken back.
async fn read_logs(
    logs: impl Iterator<Item = (Jurisdiction, impl Future<Output = LogResult>)>,
    limit: Duration,
) -> (Vec<LoggedDecision>, Vec<String>) {
    let in_time =
        logs.map(|(jurisdiction, log)| async move { (jurisdiction, timeout(limit, log).await) });
    let mut decisions: Vec<LoggedDecision> = Vec::new();
    let mut warnings = Vec::new();
    for (jurisdiction, read) in join_all(in_time).await {
        match read {
            Ok(Ok((found, warning))) => {
                decisions.extend(found);
                warnings.extend(warning);
            }
            Ok(Err(failure)) => warnings.push(problem(&failure)),
            Err(_) => warnings.push(format!(
                "Your decisions in {jurisdiction} are not shown: its log could not be read in time. Load the page again, \
                 or run “bailiwick review decisions --jurisdiction {jurisdiction}”, which waits longer."
            )),
        }
    }

    decisions.sort_by_key(|line| Reverse(line.logged_at));
    (decisions, warnings)
}

/// Picks a random loopback address, so that the page gets a fresh origin. On `127.0.0.1`, another
/// program may have used the same port and left state in the browser, such as a service worker that
/// could answer in place of this page.
fn new_host() -> Ipv4Addr {
    let [second, third, last]: [u8; 3] = bailiwick_random::bytes();
    // Avoid 127.255.255.255, the broadcast address, and 127.0.0.0, which used to be one.
    Ipv4Addr::new(127, second, third, last.clamp(1, 254))
}

/// Opens the second-look page in a browser if there is a desktop. Otherwise the user opens the
/// printed address. The browser gets its own process group, so that it outlives this program.
fn open(address: &str) {
    let _ = Command::new("xdg-open")
        .arg(address)
        .process_group(0)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn();
}

/// Formats a failure as a sentence for the second-look page.
fn problem(failure: &Failure) -> String {
    let Failure {
        what, why, remedy, ..
    } = failure;
    capitalised(&format!("{what}: {why}; {remedy}."))
}

/// Signs a confirmation or take-back of exactly the logged decision that the page displayed.
async fn sign(
    reviewer: &Reviewer,
    seen: Option<LoggedDecision>,
    action: LookAction,
) -> Result<(), Failure> {
    let seen = seen
        // A decision can be confirmed only if its request could be displayed.
        .filter(|line| action == LookAction::TakeBack || line.about.is_ok())
        .ok_or_else(|| {
            nothing_signed(
                "the page no longer shows it".to_owned(),
                "load the page again",
            )
        })?;
    reviewer
        .look_again(seen.jurisdiction, &seen.approval, action)
        .await
        .map(drop)
        .map_err(|error| look_failure(&error, action))
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::rc::Rc;

    use super::*;

    const SOON: Duration = Duration::from_millis(20);
    /// A timeout that only a failing test reaches.
    const PATIENCE: Duration = Duration::from_secs(10);

    /// Attack: the vaults of one jurisdiction stall until an approval in another one counts.
    #[tokio::test]
    async fn a_stalled_log_hides_no_other() {
        let logs = ["DE", "FR"].into_iter().map(|jurisdiction| {
            let log = async move {
                if jurisdiction == "DE" {
                    pending::<()>().await;
                }
                LogResult::Ok((Vec::new(), Some(format!("{jurisdiction} was read"))))
            };
            (jurisdiction.parse::<Jurisdiction>().expect("a code"), log)
        });
        let read = timeout(PATIENCE, read_logs(logs, SOON)).await;
        let (_, problems) = read.expect("it ends");
        assert!(problems[0].contains("DE are not shown"), "{problems:?}");
        assert_eq!(problems[1], "FR was read");
    }

    #[tokio::test]
    async fn a_signature_does_not_wait_for_the_logs() {
        let (calls, called) = mpsc::channel(MAX_CONCURRENT_CALLS);
        let (answer, _loading) = oneshot::channel();
        let (done, signed) = oneshot::channel();
        let take_back = Call::Sign("DE-00".to_owned(), LookAction::TakeBack, done);
        for call in [Call::Show(answer), take_back] {
            assert!(calls.send(call).await.is_ok());
        }
        let read = async || pending::<(Vec<LoggedDecision>, Vec<String>)>().await;
        let sign = async |_: Option<LoggedDecision>, _: LookAction| Ok::<(), Failure>(());
        tokio::select! {
            () = answer_calls(called, IDLE, read, sign) => panic!("the page has ended"),
            signed = timeout(PATIENCE, signed) => assert_matches!(signed, Ok(Ok(()))),
        }
    }

    /// Attack: another user of the machine waits for the address of a tab that was left open.
    #[tokio::test]
    async fn an_idle_page_drops_the_key_and_keeps_running() {
        let (calls, called) = mpsc::channel(MAX_CONCURRENT_CALLS);
        let key = Rc::new(());
        let held = Rc::downgrade(&key);
        let read = async || pending::<(Vec<LoggedDecision>, Vec<String>)>().await;
        let sign = async move |_: Option<LoggedDecision>, _: LookAction| {
            assert_eq!(Rc::strong_count(&key), 1);
            Ok::<(), Failure>(())
        };
        let mut serving = Box::pin(serve(called, SOON, read, sign));
        assert_eq!(held.strong_count(), 1);

        tokio::select! {
            biased;
            () = &mut serving => panic!("the address is free for others"),
            closed = timeout(PATIENCE, calls.closed()) => closed.expect("the page expires"),
        }
        assert_eq!(held.strong_count(), 0);
    }
}
