//! The console: pages in a browser for the reviewers of one member. They see what waits for them, read a case, and decide by
//! a click that their own passkey signs. Or for the people of an intake desk, who enter orders from their files and sign what
//! they state, and for the rights panel.
//!
//! ```text
//! browser --https--> console --socket, JSON--> the member's approver --> vaults
//! browser --https--> console --socket, JSON--> the intake desk       --> vaults
//!                            --socket, JSON--> `bailiwick disclose serve`, which has the recipient's key
//! ```
//! It holds no key of the member and decides nothing: what a passkey has signed is verified by the approver, by the vaults
//! and by every other member. One that lies can show words for one decision and have another signed. It is the member's own
//! machine, so that this counts as the member's own doing (docs/threat-model.md).
//!
//! Not here: what a case may be (`bailiwick-policy`), and what the approver answers (`bailiwick_api::console`).

mod authorities;
mod ceremony;
mod config;
mod guard;
mod moments;
mod pages;
mod people;
mod rate_limit;
mod server;
mod session;
mod site;
#[cfg(test)]
mod testing;
mod tickets;
mod trouble;
mod upstream;
mod visit;
mod words;

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context;
use axum::Router;
use axum::routing::{get, post};
use bailiwick_service::{CancellationToken, files, service};
use bailiwick_types::Digest;
use futures::future::BoxFuture;
use tokio::net::TcpListener;
use tokio::task::JoinSet;

use authorities::Authorities;
use pages::enrol::Enrolment;
use pages::sign::{Signed, ToSign};
use people::People;
use rate_limit::RateLimit;
use session::Sessions;
use site::Site;
use tickets::Tickets;
use upstream::Upstream;

pub use ceremony::{Authenticator, PasskeyUse};
pub use config::{BrowserTls, ConsoleConfig, Serves};
pub use guard::is_from_own_page;
pub use pages::assets::STYLE;
pub use pages::second_look;
pub use people::{EnrolledPasskey, EnrolledPerson, invite, write_people};
pub use words::capitalised;
pub use words::codes::refusal_of;

/// How often orders are looked at that nobody enters any more.
const FORGET: Duration = Duration::from_secs(10 * 60);

/// A console.
pub struct Console {
    config: ConsoleConfig,
    site: Arc<Site>,
    upstream: Upstream,
    /// Where a desk's people take answers.
    packages: Option<Upstream>,
    people: People,
    authorities: Authorities,
    sessions: Sessions,
    attempts: RateLimit,
    /// Challenges for signing in.
    sign_ins: Tickets<Digest>,
    /// People who are making their passkeys.
    enrolments: Tickets<Enrolment>,
    /// Statements that wait for a signature.
    prepared: Tickets<ToSign>,
    /// What was signed, and whose arrival nobody has confirmed.
    signed: Tickets<Signed>,
    authenticator: Option<Arc<dyn Authenticator>>,
}

impl Console {
    /// A console with this configuration. `authenticator`: what signs in place of a browser's; only a development cluster
    /// has one.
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
            packages: config.packages.clone().map(Upstream::new),
            people: People::open(data)?,
            authorities: Authorities::default(),
            sessions: Sessions::new(config.idle_minutes),
            attempts: RateLimit::new(Instant::now()),
            sign_ins: Tickets::default(),
            enrolments: Tickets::default(),
            prepared: Tickets::default(),
            signed: Tickets::default(),
            authenticator,
            config,
        }))
    }

    /// All pages, below `config.base`: nothing but in a development cluster.
    pub fn router(self: &Arc<Self>) -> Router {
        let own = match self.config.serves {
            Serves::Approver => of_reviewers(),
            Serves::Desk => pages::desk::routes(),
        };
        let mut routes = own
            .route(
                "/sign-in",
                get(pages::sign_in::show).post(pages::sign_in::sign_in),
            )
            .route("/sign-out", post(pages::sign_in::sign_out))
            .route("/enrol", get(pages::enrol::show).post(pages::enrol::begin))
            .route("/enrol/made", post(pages::enrol::made))
            .route("/enrol/tried", post(pages::enrol::tried));
        if self.authenticator.is_some() {
            routes = routes.route("/development/assertion", post(ceremony::pretend));
        }
        self.site.router(routes.with_state(self.clone()))
    }
}

/// The pages of an approver's console.
fn of_reviewers() -> Router<Arc<Console>> {
    Router::new()
        .route("/", get(pages::queue::show))
        .route(CASE, get(pages::case::show))
        .merge(pages::original::routes(CASE))
        .route(&of_case("answers"), post(pages::case::keep_answers))
        .route(&of_case("review"), post(pages::decide::review))
        .route(&of_case("take-back"), post(pages::decide::take_back))
        .route(&of_case("decide"), post(pages::sign::decide))
        .route(&of_case("again"), post(pages::sign::again))
}

/// A case's address.
const CASE: &str = "/cases/{jurisdiction}/{request}";

/// Where one of its forms goes.
fn of_case(form: &str) -> String {
    format!("{CASE}/{form}")
}

/// Runs a console until `stop`.
///
/// # Errors
/// When the configuration, the certificate, the data folder or a socket does not allow it to start.
pub fn run(
    config: ConsoleConfig,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&config.log)?;
        let (name, listen) = (config.name.clone(), config.listen.clone());
        let certificate = config
            .tls
            .clone()
            .map(server::Certificate::load)
            .transpose()?;
        let console = Console::open(config, None)?;
        let listener = TcpListener::bind(&listen)
            .await
            .with_context(|| format!("listen on {listen}"))?;
        // They end with the set.
        let mut beside = JoinSet::new();
        beside.spawn(forget_orders(console.clone()));
        if let Some(certificate) = certificate.clone() {
            beside.spawn(async move { certificate.watch().await });
        }
        tracing::info!(%name, listen, origin = console.config.origin, "console is up");
        server::serve(listener, certificate, console.router(), stop).await;
        Ok(())
    })
}

/// Looks again and again for orders that nobody enters any more.
async fn forget_orders(console: Arc<Console>) {
    loop {
        tokio::time::sleep(FORGET).await;
        console.sessions.forget_orders(Instant::now());
    }
}
