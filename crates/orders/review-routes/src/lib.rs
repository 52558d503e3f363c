//! The parts of an approver that need none of its keys: the routes for its reviewers' console, and
//! the rest of `bailiwick order read`. Everything else is in `bailiwick-keyholder`.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! bailiwick console    (pages, routes) --questions--> bailiwick-keyholder
//! bailiwick console    (pages)         --routes-----> bailiwick approver (routes, key holder)
//! ```

pub mod console;
mod orders;

use std::io;
use std::sync::Arc;

use bailiwick_daemon::config::ConsoleSection;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::reviewers::Questions;
use bailiwick_keyholder::{ApproverOptions, run_with};
use bailiwick_service::http::local::{LocalCaller, serve_local};
use bailiwick_types::{Name, PeerRole};
use futures::future::BoxFuture;
use tokio_util::sync::CancellationToken;

pub use orders::{find_order, read_order, read_order_with_request};

/// Runs a key holder and its console's routes in one process, until `stop` is cancelled.
///
/// # Errors
/// Fails if the approver cannot start because of its configuration, a key, a trust or policy file,
/// or the disk.
pub fn run(
    config: ApproverConfig,
    options: ApproverOptions,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    bailiwick_sandbox::read_here_by_default();
    run_with(config, options, serve_routes, stop)
}

fn serve_routes(
    questions: Arc<Questions>,
    section: &ConsoleSection,
    trust_domain: &Name,
    stop: CancellationToken,
) -> io::Result<()> {
    let caller = LocalCaller {
        role: PeerRole::Reviewer,
        trust_domain: trust_domain.clone(),
    };
    let router = console::router(console::KeyHolder::Here(questions));
    serve_local(section, caller, router, stop)?;
    Ok(())
}
