//! Measures how fast the reviewer's console, the clerk's console and the start page respond on the
//! development cluster while many cases are open.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example console [-- COUNT]
//! ```
//! Most of the run, which takes minutes, is spent entering the cases. Pages are requested as a
//! browser requests them, each over a new connection. The figures do not include rendering. A
//! missed goal is printed, but does not fail the run.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_benches::measured::measured_with;
use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_devcluster::console::{self, clerk, example};
use bailiwick_devcluster::layout::{CLERK, Layout};
use bailiwick_devcluster::supervise::Fleet;
use bailiwick_tests::queue::open_requests;
use bailiwick_tests::{cluster, failed};
use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// The number of open cases for which the goal is stated.
const COUNT: usize = 10_000;
/// The goal for each page's median response time.
const GOAL: Duration = Duration::from_millis(100);
/// How many times each page is requested.
const SAMPLES_PER_PAGE: usize = 21;
const REVIEWER: &str = "anna";
const FORM: &str = "application/x-www-form-urlencoded";

fn main() -> ExitCode {
    measured_with(COUNT, measure)
}

async fn measure(count: usize) -> anyhow::Result<()> {
    let binary = std::env::current_exe().context("find this program")?;
    let binary = binary.to_str().context("a path that is text")?;
    let cluster = cluster(binary, &[]).await?;
    let layout = cluster.stage.layout.clone();
    let steps = console::serve(&layout).await.map_err(failed)?;
    let desk = clerk::desk(&layout)?;
    let mut fleet = Fleet::new(&layout.logs())?;
    fleet.start(desk.name.as_str(), &desk.arguments())?;

    wait_ready("the clerk's desk", desk.health, "/readyz")
        .await
        .map_err(failed)?;
    open_requests(&cluster, count).await?;
    println!("{count} open cases; at most {GOAL:?} are wanted for each page (median):");

    tokio::select! {
        measured = measure_pages(&layout) => measured,
        () = steps.run() => Ok(()),
        () = clerk::hand_out_answers(&layout) => Ok(()),
    }
}

/// Measures every page.
async fn measure_pages(layout: &Layout) -> anyhow::Result<()> {
    let anna = Visitor::sign_in(layout, REVIEWER).await?;
    let clerk = Visitor::sign_in(layout, CLERK).await?;

    // This adds an order that its officer has signed. The orders of the other open cases are
    // unsigned.
    let signed = example::enter(layout).await.map_err(failed)?;
    let signed = format!("{}/{}", signed.request.jurisdiction, signed.id);
    let file = example::file(layout).await.map_err(failed)?;
    let order = clerk.drop_file(&file).await?;
    let list = format!("GET /{REVIEWER}?show=all");
    let list = anna.call(&list, FORM, "").await?.body;
    let after = text_between(&list, "after=", "\"").unwrap_or_default();

    let open = text_between(&list, &format!("/{REVIEWER}/cases/FR/"), "\"")?;

    anna.time_page("the start page", "GET /", "").await?;
    for (name, path) in [
        ("a reviewer's list", String::new()),
        ("its second page", format!("?after={after}")),
        ("a case", format!("/cases/FR/{open}")),
        ("a case with a signed order", format!("/cases/{signed}")),
    ] {
        let line = format!("GET /{REVIEWER}{path}");
        anna.time_page(name, &line, "").await?;
    }

    let line = format!("POST /{REVIEWER}/cases/{signed}/review");
    let refuse = "decision=refuse&reason=overbroad";
    anna.time_page("the page that asks for a signature", &line, refuse)
        .await?;

    for (name, path) in [
        ("a clerk's list (To do)", String::new()),
        ("an order from its file", order),
        ("a request at the desk", format!("/requests/{signed}")),
    ] {
        let line = format!("GET /{CLERK}{path}");
        clerk.time_page(name, &line, "").await?;
    }

    Ok(())
}

/// A person who is signed in to their console through a plain HTTP client.
struct Visitor {
    port: u16,
    cookie: String,
}

/// The headers and body of an HTTP response.
struct HttpResponse {
    head: String,
    body: String,
}

impl Visitor {
    /// Signs in with the same requests as the button for the development passkey.
    async fn sign_in(layout: &Layout, person: &str) -> anyhow::Result<Self> {
        let mut visitor = Self {
            port: layout.ports().console(),
            cookie: String::new(),
        };
        let line = format!("GET /{person}/sign-in");
        let page = visitor.call(&line, FORM, "").await?.body;
        let challenge = text_between(&page, "data-challenge=\"", "\"")?;
        let ticket = text_between(&page, "name=\"ticket\" value=\"", "\"")?;

        let line = format!("POST /{person}/development/assertion");
        let signed = visitor
            .call(&line, FORM, &format!("challenge={challenge}"))
            .await?;
        let signed: Value = serde_json::from_str(&signed.body)?;
        let field = |name: &str| signed[name].as_str().unwrap_or_default();
        let form = format!(
            "ticket={ticket}&credential={}&authenticator_data=&client_data=&signature={}",
            field("credential"),
            field("signature")
        );

        let line = format!("POST /{person}/sign-in");
        let answer = visitor.call(&line, FORM, &form).await?;
        visitor.cookie = text_between(&answer.head, "set-cookie: ", ";")?.to_owned();
        Ok(visitor)
    }

    /// Uploads an order's file to the intake desk. Returns the path of the page that shows the
    /// order.
    async fn drop_file(&self, order: &str) -> anyhow::Result<String> {
        let body = format!(
            "--edge\r\ncontent-disposition: form-data; name=\"files\"; filename=\"order.json\"\r\n\r\n{order}\r\n--edge--\r\n"
        );
        let line = format!("POST /{CLERK}/orders");
        let kind = "multipart/form-data; boundary=edge";
        let answer = self.call(&line, kind, &body).await?;
        let address = format!("location: /{CLERK}");
        Ok(text_between(&answer.head, &address, "\r\n")?.to_owned())
    }

    /// Requests a page repeatedly, and prints the median and the longest response time.
    async fn time_page(&self, name: &str, line: &str, form: &str) -> anyhow::Result<()> {
        let mut durations = Vec::new();
        for _ in 0..SAMPLES_PER_PAGE {
            let started_at = Instant::now();
            let page = self.call(line, FORM, form).await?;
            durations.push(started_at.elapsed());
            ensure!(page.body.contains("</html>"), "{name}: {}", page.head);
        }
        durations.sort();
        let median = durations[SAMPLES_PER_PAGE / 2];
        let longest = durations[SAMPLES_PER_PAGE - 1];
        let missed = if median > GOAL { " MISSED" } else { "" };
        println!("  {name}: {median:.1?}, at most {longest:.1?}{missed}");
        Ok(())
    }

    async fn call(&self, line: &str, kind: &str, body: &str) -> anyhow::Result<HttpResponse> {
        let port = self.port;
        let cookie = &self.cookie;
        let length = body.len();
        let call = format!(
            "{line} HTTP/1.1\r\nhost: localhost:{port}\r\nconnection: close\r\ncookie: {cookie}\r\n\
             sec-fetch-site: same-origin\r\ncontent-type: {kind}\r\ncontent-length: {length}\r\n\r\n{body}"
        );

        let mut stream = TcpStream::connect(("127.0.0.1", port)).await?;
        stream.write_all(call.as_bytes()).await?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer).await?;

        let (head, body) = answer.split_once("\r\n\r\n").context("an HTTP answer")?;
        let is_done = ["200", "303"].map(|status| head.starts_with(&format!("HTTP/1.1 {status}")));
        ensure!(is_done.contains(&true), "{line}: {head}");

        Ok(HttpResponse {
            head: head.to_owned(),
            body: body.to_owned(),
        })
    }
}

/// Returns the text between `before` and the next `end`, or all text after `before` if no `end`
/// follows.
fn text_between<'a>(text: &'a str, before: &str, end: &str) -> anyhow::Result<&'a str> {
    let (_, rest) = text.split_once(before).with_context(|| before.to_owned())?;
    Ok(rest.split(end).next().unwrap_or(rest))
}
