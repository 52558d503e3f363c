//! The console: a web server through which people work in a browser.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! An approver's console lets that approver's reviewers see waiting requests, read a case, and sign
//! a decision with their own passkey. An intake desk's console lets clerks enter orders from files
//! and sign statements, and also serves the rights panel.
//!
//! ```text
//! browser --https--> console --socket--------> the approver          --> vaults
//! browser --https--> console --socket, JSON--> the intake desk       --> vaults
//!                            --socket, JSON--> `bailiwick disclose serve`, which has the recipient's key
//! ```
//!
//! The console holds none of the approver's keys and decides nothing. Every passkey signature is
//! verified by the approver, by the vaults and by all other approvers. A dishonest console could
//! display one decision and have another signed. It runs on the approver's own machine, so the
//! threat model treats that as misbehaviour by the approver (see docs/explanation/threat-model.md).
//!
//! The rules for a case are in `bailiwick-policy`, and the approver's API is in
//! `bailiwick_api::console`.

mod access;
mod attestation;
mod authorities;
mod ceremony;
mod challenges;
mod compat;
mod config;
mod guard;
mod heartbeat;
mod moments;
mod page_error;
mod pages;
mod people;
mod server;
mod session;
mod site;
#[cfg(test)]
mod testing;
mod texts;
mod tickets;
mod unsent;
mod upstream;
mod visit;
mod words;

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context;
use axum::Router;
use axum::middleware::from_fn_with_state;
use axum::routing::{get, post};
use bailiwick_daemon::{CancellationToken, files, service};
use futures::future::BoxFuture;
use tokio::net::TcpListener;
use tokio::task::JoinSet;

use authorities::Authorities;
use challenges::Challenges;
use pages::enrol::{Enrolment, EnrolmentCommand};
use pages::sign::{LoggedStatement, PendingStatement, SignedStatement};
use people::People;
use session::Sessions;
use site::Site;
use tickets::Tickets;
use unsent::UnsentAnswers;
use upstream::Upstream;

pub use ceremony::{Authenticator, PasskeyUse};
pub use config::{BrowserTls, ConsoleConfig, Serves};
pub use guard::is_from_own_page;
pub use pages::assets::STYLE;
pub use pages::second_look;
pub use people::{EnrolledPasskey, EnrolledPerson, invite, remove, write_people};
pub use words::capitalised;
pub use words::codes::refusal_of;
pub use words::referral::referral_sentences;

/// How often to drop abandoned order drafts from memory.
const DRAFT_CLEANUP_INTERVAL: Duration = Duration::from_mins(10);

/// The shared state of a running console.
pub struct Console {
    config: ConsoleConfig,
    site: Arc<Site>,
    upstream: Upstream,
    /// The connection to `bailiwick disclose serve`, from which clerks download answers.
    packages: Option<Upstream>,
    people: People,
    authorities: Authorities,
    sessions: Sessions,
    sign_ins: Challenges,
    /// The passkey enrolments that are in progress.
    enrolments: Tickets<Enrolment>,
    /// The statements that are waiting for a signature.
    prepared: Tickets<PendingStatement>,
    /// The signed statements whose delivery has not been confirmed.
    signed: Tickets<SignedStatement>,
    /// The statements that were logged, by the token of the form that sent each.
    logged: Tickets<LoggedStatement>,
    /// The last page of each finished enrolment, by the token of its last form.
    enrolled: Tickets<Option<EnrolmentCommand>>,
    /// The answers that were sent after their session had ended.
    unsent: Tickets<UnsentAnswers>,
    office: pages::desk::office::OfficeTickets,
    recent_files: pages::original::RecentFiles,
    /// Locked while an order's typed fields are read, merged and saved, so that two clerks who save
    /// at the same moment do not overwrite each other.
    typing: tokio::sync::Mutex<()>,
    authenticator: Option<Arc<dyn Authenticator>>,
}

impl Console {
    /// Creates a console from its configuration. `authenticator` signs in place of a browser's
    /// passkeys, and only development clusters pass one.
    ///
    /// # Errors
    /// When the data folder cannot be used.
    pub fn open(
        config: ConsoleConfig,
        authenticator: Option<Arc<dyn Authenticator>>,
    ) -> anyhow::Result<Arc<Self>> {
        let data = &config.data;
        files::create_private_folder(data).with_context(|| format!("create {}", data.display()))?;
        Ok(Arc::new(Self {
            site: Site::new(&config.origin, &config.base),
            upstream: Upstream::new(config.socket.clone()),
            packages: config.packages.clone().map(Upstream::recipient),
            people: People::open(data)?,
            authorities: Authorities::default(),
            sessions: Sessions::new(config.idle_minutes),
            sign_ins: Challenges::new(Instant::now()),
            enrolments: Tickets::default(),
            prepared: Tickets::default(),
            signed: Tickets::default(),
            logged: Tickets::default(),
            enrolled: Tickets::default(),
            unsent: Tickets::default(),
            office: Default::default(),
            recent_files: Default::default(),
            typing: tokio::sync::Mutex::default(),
            authenticator,
            config,
        }))
    }

    /// Sets the routes that this process runs if the service behind the socket is a key holder.
    pub fn set_own_routes(&self, routes: Router) {
        self.upstream.set_own_routes(routes);
    }

    /// Returns the router for all pages. They are below `config.base`, which is empty except in a
    /// development cluster.
    pub fn router(self: &Arc<Self>) -> Router {
        let gate = from_fn_with_state(self.clone(), access::admit);
        self.site.router(self.routes().route_layer(gate))
    }

    /// Returns the routes of all pages, without the middleware that checks the user's roles.
    fn routes(self: &Arc<Self>) -> Router {
        let own = match self.config.serves {
            Serves::Approver => reviewer_routes(),
            Serves::Desk => pages::desk::routes(),
        };

        let mut routes = own
            .route("/cases", get(pages::cases::show))
            .route(
                "/sign-in",
                get(pages::sign_in::show).post(pages::sign_in::sign_in),
            )
            .route("/sign-out", post(pages::sign_in::sign_out))
            .route("/enrol", get(pages::enrol::show).post(pages::enrol::begin))
            .route("/enrol/made", post(pages::enrol::receive_passkey))
            .route("/enrol/tried", post(pages::enrol::verify_trial));
        if self.authenticator.is_some() {
            routes = routes.route("/development/assertion", post(ceremony::pretend));
        }

        self.site.with_shared(routes.with_state(self.clone()))
    }
}

/// Returns the routes of an approver's console.
fn reviewer_routes() -> Router<Arc<Console>> {
    Router::new()
        .route("/", get(pages::queue::show))
        .route(CASE, get(pages::case::show))
        .merge(pages::original::routes(CASE))
        .merge(pages::desk::office::reviewer_routes())
        .route(
            &case_route("answers"),
            get(pages::signed_answers::download).post(pages::case::keep_answers),
        )
        .route(&case_route("review"), post(pages::decide::review))
        .route(&case_route("take-back"), post(pages::decide::take_back))
        .route(
            &case_route("reinstate"),
            post(pages::desk::statement::reinstate),
        )
        .route(&case_route("decide"), post(pages::sign::decide))
        .route(&case_route("again"), post(pages::sign::again))
}

/// The route of a case's page.
const CASE: &str = "/cases/{jurisdiction}/{request}";

/// Returns the route to which one of a case's forms is submitted.
fn case_route(form: &str) -> String {
    format!("{CASE}/{form}")
}

/// Runs a console until `stop` is cancelled.
///
/// # Errors
/// Fails if the console cannot start because of its configuration, certificate, data folder or
/// listening socket.
pub fn run(
    config: ConsoleConfig,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    run_with(config, None, stop)
}

/// Works like [`run`]. If the service behind the socket is a key holder, the console answers its
/// own calls with `own_routes`.
///
/// # Errors
/// As [`run`].
pub fn run_with(
    config: ConsoleConfig,
    own_routes: Option<Router>,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&config.log)?;
        let name = config.name.clone();
        let listen = config.listen.clone();
        let certificate = config
            .tls
            .clone()
            .map(server::Certificate::load)
            .transpose()?;

        let console = Console::open(config, None)?;
        if let Some(routes) = own_routes {
            console.set_own_routes(routes);
        }

        let listener = TcpListener::bind(&listen)
            .await
            .with_context(|| format!("listen on {listen}"))?;

        // The console's background tasks are aborted when this `JoinSet` is dropped.
        let mut background = JoinSet::new();
        background.spawn(forget_orders(console.clone()));
        let socket = console.config.socket.clone();
        background.spawn(heartbeat::run(socket, certificate.clone()));
        if let Some(certificate) = certificate.clone() {
            background.spawn(async move { certificate.watch().await });
        }

        tracing::info!(%name, listen, origin = console.config.origin, "console is up");
        server::serve(listener, certificate, console.router(), stop).await;
        Ok(())
    })
}

/// Periodically drops from memory the draft orders that clerks have abandoned.
async fn forget_orders(console: Arc<Console>) {
    loop {
        tokio::time::sleep(DRAFT_CLEANUP_INTERVAL).await;
        console.sessions.forget_orders(Instant::now());
    }
}
