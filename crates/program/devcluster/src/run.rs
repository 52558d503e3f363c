//! Runs a development cluster. It creates or reopens the folder, prints the start page's address,
//! starts and sets up all processes, prints usage examples, and stops everything at the end.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_commands::output;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::{runtime, terminal};
use bailiwick_types::{Threshold, Timestamp};
use clap::Args;
use futures::future::LocalBoxFuture;

use super::ceremony::{self, wait_ready};
use super::console::{self, clerk};
use super::court;
use super::create::create_searching;
use super::layout::{INTAKE, JURISDICTIONS, Layout, RECIPIENT, quorums};
use super::mailbox;
use super::renewal::{Renewal, is_due, keep_renewing};
use super::supervise::Fleet;
use crate::layout::usual_committee;

/// `bailiwick dev`.
#[derive(Clone, Debug, Args)]
pub struct DevOptions {
    /// The folder for the cluster; created if it does not exist, otherwise the cluster continues
    /// with its data.
    #[arg(long, default_value = "./bailiwick-dev", value_name = "DIR")]
    pub data: PathBuf,
    /// The first port; the cluster uses this and the 59 after it, on loopback.
    #[arg(long, default_value_t = 7400, value_parser = clap::value_parser!(u16).range(1024..=65_000))]
    pub port: u16,
    /// How many approvers of each committee must act, and how many there are, such as 3-of-5. This
    /// cannot be changed once the folder exists.
    #[arg(long, default_value_t = usual_committee(), value_parser = committee, value_name = "T-of-N")]
    pub committee: Threshold,
    /// Let France answer German orders too, under the European policy, so that they are searched in
    /// two jurisdictions. This cannot be changed once the folder exists.
    #[arg(long)]
    pub search_abroad: bool,
}

/// How often to check whether a child process has exited.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Runs `bailiwick dev` until a signal stops it.
///
/// # Errors
/// Returns a [`Failure`] if a port is taken, or a process or setup step fails.
pub fn run(options: &DevOptions) -> Result<(), Failure> {
    let layout = prepare_searching(
        options.search_abroad,
        &options.data,
        options.port,
        options.committee,
    )?;
    let mut fleet = Fleet::new(&layout.logs())?;
    let ended = runtime::block_on(async {
        tokio::select! {
            biased;
            () = runtime::shutdown_signal(false) => Ok(()),
            served = serve(&layout, &mut fleet) => served,
        }
    });

    terminal::note("stopping");
    for name in fleet.stop_all() {
        terminal::note(&format!("{name} did not stop in time and was killed"));
    }

    ended
}

/// Opens the cluster's folder, or creates it with committees of this size, and checks that its
/// ports are free.
///
/// # Errors
/// Returns a usage [`Failure`] that names the unusable folder or port.
pub fn prepare(data: &Path, port: u16, committee: Threshold) -> Result<Layout, Failure> {
    prepare_searching(false, data, port, committee)
}

fn prepare_searching(
    searches_abroad: bool,
    data: &Path,
    port: u16,
    committee: Threshold,
) -> Result<Layout, Failure> {
    let now = bailiwick_client::now();
    if let Some(mut layout) = Layout::open(data)? {
        layout.ports().check_free()?;
        if is_due(&layout, now) {
            Renewal::begin(&layout, now)?.finish(&mut layout)?;
        }

        if layout.ports().base() != port {
            let base = layout.ports().base();
            terminal::note(&format!(
                "the cluster in {} keeps its first port, {base}",
                data.display()
            ));
        }

        if layout.committee() != committee {
            let kept = layout.committee();
            terminal::note(&format!(
                "the cluster in {} keeps its committees of {kept}",
                data.display()
            ));
        }

        if searches_abroad {
            terminal::note(&format!(
                "the cluster in {} keeps its policies",
                data.display()
            ));
        }

        return Ok(layout);
    }

    super::ports::Ports::from_base(port).check_free()?;
    Ok(create_searching(
        searches_abroad,
        committee,
        data,
        port,
        now,
    )?)
}

async fn serve(layout: &Layout, fleet: &mut Fleet) -> Result<(), Failure> {
    let steps = console::serve(layout).await?;

    // This is the first line that a newcomer sees. The page is available at once, and shows the
    // progress of the start.
    output::print(&format!(
        "Open {} in a browser: there you can take an example order through both committees.",
        layout.ports().console_origin()
    ));
    start(layout, fleet, &[]).await?;
    mailbox::start_with_desk(layout, fleet)?;

    // Scripts call the desk as soon as the cluster is ready. All else works without it.
    let desk = tokio::select! {
        ready = wait_ready("clerk", layout.ports().clerk_health(), "/readyz") => ready,
        failure = first_end(fleet) => Err(failure),
    };
    if let Err(failure) = desk {
        terminal::note(&failure.to_string());
    }

    Box::pin(super::investigators::register(layout)).await?;
    set_up(layout, &mut |line| {
        steps.tell(&line);
        terminal::note(&line);
    })
    .await?;
    output::print(&usage(layout));
    tokio::select! {
        () = watch(fleet) => {}
        () = keep_renewing(layout.clone()) => {}
        () = steps.run() => {}
        () = clerk::hand_out_answers(layout) => {}
    }

    Ok(())
}

/// Starts every service that is not named in `except`, and waits until the vaults are live.
///
/// # Errors
/// Returns a [`Failure`] that names the failed service and its log.
pub fn start<'a>(
    layout: &'a Layout,
    fleet: &'a mut Fleet,
    except: &'a [&'a str],
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        let services: Vec<_> = layout
            .services()
            .into_iter()
            .filter(|service| !except.contains(&service.name.as_str()))
            .collect();
        for service in &services {
            fleet.start(service.name.as_str(), &service.arguments())?;
        }

        for service in services.iter().filter(|service| service.verb == "vault") {
            tokio::select! {
                lives = wait_ready(service.name.as_str(), service.health, "/livez") => lives?,
                failure = first_end(fleet) => return Err(failure),
            }
        }

        Ok(())
    })
}

/// Waits until a child process exits by itself, and returns a failure that describes it.
async fn first_end(fleet: &mut Fleet) -> Failure {
    loop {
        if let Some(child) = fleet.ended().into_iter().next() {
            let status = child.status;
            let log = fleet.log_of(&child.name);
            return Failure::refused(
                format!("{} has ended", child.name),
                format!("{status}; its log is {}", log.display()),
                "read that log; the usual cause is a port in use or a full disk",
            );
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Performs the setup steps that have not been done yet, and waits until every service is ready.
///
/// # Errors
/// Returns the [`Failure`] of the first step that fails.
pub fn set_up<'a>(
    layout: &'a Layout,
    tell: &'a mut dyn FnMut(String),
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        ceremony::set_up(layout, tell).await?;
        for service in layout.services() {
            wait_ready(service.name.as_str(), service.health, "/readyz").await?;
        }
        let mark = layout.ceremony_mark();
        std::fs::write(&mark, "").for_file(&mark)?;
        tell("all services are ready".to_owned());
        Ok(())
    })
}

async fn watch(fleet: &mut Fleet) {
    loop {
        for child in fleet.ended() {
            let log = fleet.log_of(&child.name);
            terminal::note(&child.describe(&log));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns the path of this executable, for printed commands that must work in any folder.
pub(super) fn program() -> String {
    std::env::current_exe().map_or("bailiwick".to_owned(), |path| path.display().to_string())
}

/// Returns the URL of the published audit log that contains the start page's example.
pub(super) fn public_log(layout: &Layout) -> String {
    let jurisdiction = court::jurisdiction();
    let port = layout.ports().vault_public(1);
    format!("http://localhost:{port}/log/{jurisdiction}")
}

/// Returns the greeting. Its indented lines are commands, ready to be pasted into bash.
fn usage(layout: &Layout) -> String {
    let root = layout.root().display();
    let program = program();
    let edge = layout.ports().edge();
    let start = layout.ports().console_origin();
    let forum = court::jurisdiction();
    let log = public_log(layout);
    // Only this jurisdiction's policy never demands an order.
    let (jurisdiction, _, authority) = JURISDICTIONS[2];
    let reviewers: Vec<&str> = quorums(layout.committee())
        .map(|(_, _, person)| person)
        .collect();
    let reviewers = reviewers.join(" ");

    // The request asks for the current number, which must be from before it.
    let earlier = bailiwick_client::now().minus(Duration::from_mins(10));
    let since = Timestamp::from_seconds(earlier.seconds());

    format!(
        r#"
A development cluster is running in {root}.

To store a phone number and read it again, paste this into bash:
  DEV='{root}'
  as() {{ '{program}' --profile "$DEV/profiles/$1.toml" "${{@:2}}"; }}
  curl --cacert "$DEV/tls/authority.pem" --cert "$DEV/tls/backend-1.pem" \
    --key "$DEV/tls/backend-1.key" -H 'content-type: application/json' \
    https://127.0.0.1:{edge}/v1/numbers -d '{{"numbers": [{{"account": "alice",
    "residence": "{jurisdiction}", "number": "+12025550143", "since": "{since}"}}]}}'
  as {INTAKE} request new --subject alice --kind phone --purpose identify --reference case-1 \
    --forum {jurisdiction} --authority {authority} --legal-basis 'an example' \
    --recipient "$DEV/keys/{RECIPIENT}.card.toml"

Then answer each reviewer's questions, and open the record:
  for who in {reviewers}; do as $who review approve case-1; done
  as {RECIPIENT} disclose open case-1
With --out FILE, a request opens only once. To try it again, replace case-1 with a new reference.

To try the desk, post $DEV/mail/records.json to /v1/records, and copy $DEV/mail/example.eml
into $DEV/mail/Maildir/new. The desk's replies appear in $DEV/mail/outbox.
The public log of {forum} is at {log}
The start page is {start}. Ctrl-C stops the cluster; its data is kept.
"#
    )
}

/// Parses a committee's quorum and size in its printed form, such as `3-of-5`.
fn committee(text: &str) -> Result<Threshold, String> {
    let (needed, members) = text
        .split_once("-of-")
        .ok_or("write it like this: 3-of-5")?;
    let number = |text: &str| text.parse::<u8>().map_err(|_| "not a number".to_owned());
    Threshold::new(number(needed)?, number(members)?).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_committee_is_written_as_it_is_printed() {
        let printed = committee("3-of-5").map(|size| size.to_string());
        assert_eq!(printed.as_deref(), Ok("3-of-5"));
        for wrong in ["3", "of", "3-of-", "5-of-3", "1-of-3", "3-of-8"] {
            assert!(committee(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn the_addresses_of_the_public_log_and_the_edge_are_printed() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let root = folder.path().join("cluster");
        let layout = create_searching(
            false,
            usual_committee(),
            &root,
            7400,
            bailiwick_client::now(),
        )?;
        let printed = usage(&layout);
        for address in ["localhost:7451/log/DE", "127.0.0.1:7400/v1/numbers"] {
            assert!(printed.contains(address), "{printed}");
        }
        Ok(())
    }
}
