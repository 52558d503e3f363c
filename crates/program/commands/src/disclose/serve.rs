//! `bailiwick disclose serve`: runs on the machine that has the recipient's key, and provides
//! answer packages to the clerks' console. Its HTTP routes and files are:
//!
//! ```text
//! GET  /v1/packages              list the available answers
//! POST /v1/packages              open a released request, and write its package (`?arrival=` names its case)
//! GET  /v1/packages/{request}    download a package as one ZIP file
//! POST /v1/answers               print the one letter that answers a whole order, or pack that whole answer
//! POST /v1/searches/{jurisdiction}/{request}    run an approved search
//!
//! FOLDER/<request>/              a package, as `disclose open --package` writes it
//! FOLDER/<request>/revised-*/    the same package, written again after a theft was declared
//! FOLDER/<request>.order         the request's order, while the request is being opened
//! FOLDER/<request>.accounts      the account of each subject, likewise
//! FOLDER/<request>.certificate   the encryption certificate that a clerk supplied, likewise
//! FOLDER/<request>.received      marks a delivery that has yet to be acknowledged
//! FOLDER/<request>.found         the result of a search, which names people only by pseudonym
//! FOLDER/access-log/             who opened and who downloaded which answer
//! ```
//!
//! Records can be opened only once, so the delivery is acknowledged only after the package is on
//! disk. The console states which signed-in person makes each call. The vaults are asked before
//! every download, so an answer is withheld as soon as its request is recalled.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{DefaultBodyLimit, Path as InPath, Query, State};
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use bailiwick_answer::order::Outline;
use bailiwick_answer::package::MANIFEST;
use bailiwick_api::desk::OfRequest;
use bailiwick_api::packages::{
    AnswerFile, AskedAnswer, OrderAnswer, PackageLine, PackageList, SearchOutcome, ToOpen,
};
use bailiwick_casework::disclose::answer::{AnswerOptions, current_package};
use bailiwick_casework::disclose::deliveries::{self, acknowledge_noted};
use bailiwick_casework::disclose::file_list::NamedFile;
use bailiwick_casework::disclose::handout::Handout;
use bailiwick_casework::disclose::kept_packages::{self, delete_old, delete_unfinished, packages};
use bailiwick_casework::mail::MAILED_FILE_BYTES;
use bailiwick_casework::profile::{Profile, missing};
use bailiwick_casework::same_case::is_ended;
use bailiwick_casework::whole_order::enclosures::{LETTER, OrderLetter};
use bailiwick_client::intake::read_request;
use bailiwick_client::recipient::{acknowledge_later, log_answer};
use bailiwick_client::{CallFailure, Cluster, ClusterOptions};
use bailiwick_daemon::access::{ACCESS_LOG, Access, AccessLog, People, Post, TrustedPeople};
use bailiwick_daemon::config::ConsoleSection;
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile};
use bailiwick_daemon::files::{create_private_folder, replace};
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::ErrorCause;
use bailiwick_service::access::{AccessRole, Service, Table, forbidden, guard, table};
use bailiwick_service::http::Problem;
use bailiwick_service::http::local::{LocalCaller, serve_local};
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, PeerRole, RequestId};
use base64::prelude::{BASE64_STANDARD, Engine};
use clap::Args;
use futures::future::{join_all, select_ok};
use tokio::sync::{Mutex, mpsc, oneshot};
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;

use super::OpenOptions;
use super::access::check_not_stopped;
use crate::caller::Caller;
use crate::connect::{DEADLINE, identity, trust_voters};

/// The capacity of the queue of requests to open. Further calls wait until there is room.
const OPEN_QUEUE_CAPACITY: usize = 16;
/// The maximum size of a call's body, which may hold an order and its documents as a JSON string.
const CALL_BYTES: usize = 24 << 20;
/// How long to wait for the approvers' shares. The console's own timeout is longer.
const WAIT_SECONDS: u64 = 15;
/// How often to delete expired packages and retry pending acknowledgements.
const MAINTENANCE_INTERVAL: Duration = Duration::from_mins(1);
/// How long a clerk's call waits for the delivery to be acknowledged. After that the answer is
/// returned anyway, and the acknowledgement is retried later.
const ACKNOWLEDGEMENT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to wait for the vaults to say which requests were recalled, when the available answers
/// are listed for a clerk.
const LIST_TIMEOUT: Duration = Duration::from_secs(3);
/// The number of requests that are read from the vaults at once when the available answers are
/// listed for a clerk.
const LIST_BATCH: usize = 16;
const DAY: Duration = Duration::from_hours(24);

/// `bailiwick disclose serve`.
#[derive(Clone, Debug, Args)]
pub struct ServeOptions {
    /// The socket on which the console asks; `packages` in its configuration names the same.
    #[arg(long, value_name = "FILE")]
    pub socket: PathBuf,
    /// The console's system user, by number: nobody else is answered. Left out, it is this
    /// command's own user.
    #[arg(long, value_name = "NUMBER")]
    pub user: Option<u32>,
    /// Give answers only to this person; may be repeated. By default every clerk and caseworker in
    /// the profile's trust file may have answers. A person who is named here must also be in that
    /// file.
    #[arg(long = "person", value_name = "NAME")]
    pub people: Vec<Name>,
    /// Where packages are written and kept.
    #[arg(long, value_name = "FOLDER")]
    pub folder: PathBuf,
    /// After how many days a package is deleted.
    #[arg(long, default_value_t = 7, value_parser = clap::value_parser!(u16).range(1..))]
    pub keep_days: u16,
    /// Stop when standard input closes, for a process that must not outlive its parent.
    #[arg(long, hide = true)]
    pub exit_with_parent: bool,
}

/// The desk's case of a request, whose number the package's letter quotes.
#[derive(Clone, Copy, serde::Deserialize)]
struct OfCase {
    arrival: Option<Digest>,
}

/// A request to open, its case, and the channel on which to report the result.
type OpenJob = (ToOpen, OfCase, oneshot::Sender<Result<(), Failure>>);
/// A search to run, and the channel on which to report the result.
type SearchJob = (OfRequest, oneshot::Sender<Result<SearchOutcome, Failure>>);

/// The state that the HTTP handlers share. The future that opens a request is not `Send`, so
/// handlers queue that work for a separate task.
struct ServerState {
    profile: Profile,
    folder: PathBuf,
    kept: Duration,
    /// The people named with `--person`.
    people: Vec<Name>,
    trusted: TrustedPeople,
    access_log: AccessLog,
    cluster: Cluster,
    asked: mpsc::Sender<OpenJob>,
    searches: mpsc::Sender<SearchJob>,
    /// Keeps two calls from writing the same package again after a theft.
    revising: Mutex<()>,
}

/// Serves the console until `stop`.
///
/// # Errors
/// [`Failure`] when the profile, the folder or the socket cannot be used.
pub async fn run(
    caller: &Caller,
    options: &ServeOptions,
    stop: CancellationToken,
) -> Result<(), Failure> {
    run_with_profile_file(caller, None, options, stop).await
}

/// Works like [`run`], and takes new seeds from the profile's file every [`MAINTENANCE_INTERVAL`].
pub(super) async fn run_with_profile_file(
    caller: &Caller,
    profile_file: Option<&Path>,
    options: &ServeOptions,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let profile = caller.profile.clone();
    let trust = profile
        .trust
        .clone()
        .ok_or_else(|| missing("trust", "a trust file"))?;

    let tls = identity(&profile)?;
    if let Some(path) = profile_file
        && let Some(member) = bailiwick_daemon::joined::MemberFolder::from_config(path)?
    {
        bailiwick_daemon::watcher::set_member(member);
    }

    bailiwick_daemon::service::keep_current(&tls);
    let caller = Caller {
        cluster: Cluster::new(ClusterOptions {
            seeds: profile.seeds.clone(),
            tls,
            deadline: DEADLINE,
        }),
        profile,
        output: caller.output,
    };
    trust_voters(&caller.cluster, &caller.profile)?;
    bailiwick_daemon::revocations::follow_cluster(&caller.cluster, stop.clone());
    create_private_folder(&options.folder).for_file(&options.folder)?;

    let (asked, mut waiting) = mpsc::channel(OPEN_QUEUE_CAPACITY);
    let (searches, mut waiting_searches) = mpsc::channel(OPEN_QUEUE_CAPACITY);
    if let Some(fingerprint) = Handout::new(&caller.profile, None)?.fingerprint() {
        tracing::info!(%fingerprint, "the lists of answers' files are signed with this certificate");
    }

    let state = ServerState {
        profile: caller.profile.clone(),
        folder: options.folder.clone(),
        kept: DAY * u32::from(options.keep_days),
        people: options.people.clone(),
        trusted: TrustedPeople::new(trust),
        access_log: AccessLog::new(options.folder.join(ACCESS_LOG)),
        cluster: caller.cluster.clone(),
        asked,
        searches,
        revising: Mutex::new(()),
    };

    let kept = state.kept;
    let section = ConsoleSection {
        socket: options.socket.clone(),
        user: options.user,
    };

    let person = LocalCaller {
        role: PeerRole::Recipient,
        trust_domain: caller.profile.trust_domain.clone(),
    };
    serve_local(&section, person, router(Arc::new(state)), stop.clone())
        .for_file(&options.socket)?;

    let acknowledge = async |jurisdiction: Jurisdiction, request: RequestId| {
        acknowledge_later(&caller.cluster, jurisdiction, request).await
    };
    let mut look = tokio::time::interval(MAINTENANCE_INTERVAL);
    look.set_missed_tick_behavior(MissedTickBehavior::Delay);

    // The requests of which a clerk has been told that they have unreadable records.
    let mut warned = BTreeSet::new();
    loop {
        delete_old(&options.folder, kept, bailiwick_client::now());
        delete_unfinished(&options.folder);
        tokio::select! {
            Some((asked, case, done)) = waiting.recv() => {
                let is_warned = warned.contains(&asked.request);
                let opened = open(&caller, &options.folder, &asked, case, is_warned).await;
                let cause = opened.as_ref().err().and_then(|failure| failure.cause);
                if cause == Some(ErrorCause::UnreadableRecords) {
                    warned.insert(asked.request);
                }
                let acknowledged = acknowledge_noted(&options.folder, &acknowledge);
                let _ = tokio::time::timeout(ACKNOWLEDGEMENT_TIMEOUT, acknowledged).await;
                // Sending the result fails if the clerk has closed the page. The package still
                // appears in the console's list of answers.
                let _ = done.send(opened);
            }
            Some((of, done)) = waiting_searches.recv() => {
                let search = super::served_search::run(&caller, &options.folder, of, WAIT_SECONDS);
                let _ = done.send(Box::pin(search).await);
            }
            _ = look.tick() => {
                if let Some(path) = profile_file {
                    reload_seeds(&caller.cluster, path);
                }
                acknowledge_noted(&options.folder, &acknowledge).await;
            }
            () = stop.cancelled() => return Ok(()),
        }
    }
}

/// Gives `cluster` the seeds and voters that the profile, or its newest bundle, names now.
fn reload_seeds(cluster: &Cluster, profile_file: &Path) {
    match Profile::load(profile_file) {
        Ok(profile) if profile.seeds.is_empty() => tracing::warn!("the profile has no seeds"),
        Ok(profile) => match trust_voters(cluster, &profile) {
            Ok(()) => cluster.set_seeds(profile.seeds),
            Err(failure) => tracing::warn!(why = failure.why, "cannot read the trust file again"),
        },
        Err(failure) => tracing::warn!(why = failure.why, "cannot read the profile again"),
    }
}

/// Opens a request and writes its package, unless that was done before.
async fn open(
    caller: &Caller,
    folder: &Path,
    asked: &ToOpen,
    case: OfCase,
    without_unreadable: bool,
) -> Result<(), Failure> {
    let package = folder.join(asked.request.to_string());
    let manifest = package.join(MANIFEST);
    if manifest.try_exists().for_file(&manifest)? {
        // The records may be impossible to open again, so keep the package even if its list of
        // contents is unreadable.
        return match kept_packages::line(&package, Duration::ZERO) {
            // The vaults may not have been told that the records were delivered, because earlier
            // versions of Bailiwick tried to tell them only once.
            Some(_) => deliveries::note(folder, asked.request, asked.jurisdiction),
            None => Err(Failure::refused(
                "the request was not opened again",
                format!(
                    "the manifest of its answer is damaged: {}",
                    manifest.display()
                ),
                "look at the answer's other files before you delete its folder",
            )),
        };
    }

    deliveries::note(folder, asked.request, asked.jurisdiction)?;
    let keep = |ending: &str, bytes: Option<&[u8]>| -> Result<Option<PathBuf>, Failure> {
        let Some(bytes) = bytes else {
            return Ok(None);
        };
        let beside = folder.join(format!("{}.{ending}", asked.request));
        replace(&beside, bytes).for_file(&beside)?;
        Ok(Some(beside))
    };

    let certificate = asked
        .certificate
        .as_ref()
        .map(hex::decode)
        .transpose()
        .for_file(Path::new("certificate"))?;
    let answer = AnswerOptions {
        encrypt_to: keep("certificate", certificate.as_deref())?,
        is_served: true,
        needs_accounts: asked.accounts.is_none(),
        order: keep("order", asked.order.as_deref().map(str::as_bytes))?,
        accounts: keep(
            "accounts",
            asked
                .accounts
                .as_deref()
                .filter(|file| !file.is_empty())
                .map(str::as_bytes),
        )?,
        ..AnswerOptions::default()
    };

    let kept = [
        answer.order.clone(),
        answer.accounts.clone(),
        answer.encrypt_to.clone(),
    ];

    let options = OpenOptions {
        request: asked.request.into(),
        jurisdiction: Some(asked.jurisdiction),
        out: None,
        package: Some(package),
        answer,
        wait_seconds: WAIT_SECONDS,
        no_acknowledgement: true,
        without_unreadable,
    };

    // The HTTP handler has already written to the access log which person asked for the records.
    let opened = super::open(caller, &options, case.arrival, |_| Ok(())).await;
    for beside in kept.into_iter().flatten() {
        std::fs::remove_file(&beside).for_file(&beside)?;
    }

    opened
}

fn router(state: Arc<ServerState>) -> Router {
    let routes = Router::new()
        .route("/v1/packages", get(list).post(ask))
        .route("/v1/packages/{request}", get(download))
        .route("/v1/answers", post(answer_order))
        .route("/v1/searches/{jurisdiction}/{request}", post(search));
    guard(routes, &state)
        .layer(DefaultBodyLimit::max(CALL_BYTES))
        .with_state(state)
}

impl Service for ServerState {
    const ACCESS: &'static Table = &table::ANSWERS;

    fn roles(
        &self,
        caller: &Identity,
        place: Option<Jurisdiction>,
    ) -> Result<Vec<AccessRole>, Problem> {
        caller_roles(&self.people, &*self.trusted.now()?, &caller.id, place)
    }

    fn access_log(&self) -> Option<&AccessLog> {
        Some(&self.access_log)
    }
}

/// Returns a person's roles. Only the trust file makes somebody a clerk. If `named` is not empty,
/// all other people are refused.
fn caller_roles(
    named: &[Name],
    trusted: &People,
    person: &Name,
    place: Option<Jurisdiction>,
) -> Result<Vec<AccessRole>, Problem> {
    if !named.is_empty() && !named.contains(person) {
        let reason = format!(
            "{person} may not have answers: the operator of `bailiwick disclose serve` can allow it \
             with --person"
        );
        let status = StatusCode::FORBIDDEN;
        return Err(Problem::new(status, "person", "not_a_caller", &reason));
    }
    let mut roles = vec![AccessRole::SignedIn];
    if trusted.has(person, Post::Clerk, place) {
        roles.push(AccessRole::AnswerClerk);
    }
    Ok(roles)
}

impl ServerState {
    /// Returns the jurisdictions in which the trust file lists the caller as a clerk.
    fn places(&self, caller: &Identity) -> Result<BTreeSet<Jurisdiction>, Problem> {
        Ok(self.trusted.now()?.places(&caller.id, Post::Clerk))
    }

    /// Reads a request from whichever of the jurisdictions in `places` has it. Returns `None` if
    /// none has.
    async fn find(
        &self,
        places: &BTreeSet<Jurisdiction>,
        request: RequestId,
    ) -> Result<Option<RequestView>, CallFailure> {
        let reads: Vec<_> = places
            .iter()
            .map(|jurisdiction| read_request(&self.cluster, *jurisdiction, request))
            .collect();
        if reads.is_empty() {
            return Ok(None);
        }
        match select_ok(reads).await {
            Ok((view, _)) => Ok(Some(view)),
            Err(CallFailure::Refused(refusal)) if !refusal.is_transient() => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// Refuses unless the request is in one of the jurisdictions in `places`, and its answer may
    /// still be handed out.
    async fn check(
        &self,
        places: &BTreeSet<Jurisdiction>,
        request: RequestId,
    ) -> Result<RequestView, Problem> {
        let view = self.find(places, request).await?.ok_or_else(no_answer)?;
        check_not_stopped(&self.cluster, &view)
            .await
            .map_err(|failure| problem(&failure, "stopped"))?;
        Ok(view)
    }

    /// Returns the folder of a request's package, in the version that takes all declared thefts
    /// into account.
    async fn package(&self, view: &RequestView) -> Result<PathBuf, Problem> {
        let kept = self.folder.join(view.id.to_string());
        let _revising = self.revising.lock().await;
        Box::pin(current_package(&self.cluster, view, &kept))
            .await
            .map_err(|failure| problem(&failure, "not_opened"))
    }
}

fn no_answer() -> Problem {
    let reason = "there is no answer to this request here: it was never made, or it has expired";
    Problem::missing("request", reason)
}

fn problem(failure: &Failure, code: &str) -> Problem {
    let status = match failure.kind {
        FailureKind::Unreachable | FailureKind::Unknown => StatusCode::SERVICE_UNAVAILABLE,
        _ => StatusCode::CONFLICT,
    };
    let reason = format!("{}: {}; {}", failure.what, failure.why, failure.remedy);
    Problem::new(status, "request", code, &reason).because(failure.cause)
}

/// Lists the answers in the calling clerk's jurisdictions, except those to recalled requests. If
/// the vaults do not return an answer's request in time, its jurisdiction is unknown. Only a clerk
/// of all jurisdictions then sees that answer.
async fn list(
    State(state): State<Arc<ServerState>>,
    Extension(caller): Extension<Arc<Identity>>,
) -> Result<Json<PackageList>, Problem> {
    let places = state.places(&caller)?;
    let sees_all = state.trusted.now()?.has_everywhere(&caller.id, Post::Clerk);
    let kept: Vec<PackageLine> = packages(&state.folder, state.kept)
        .into_iter()
        .map(|(_, line)| line)
        .collect();

    let until = tokio::time::Instant::now() + LIST_TIMEOUT;
    let mut packages = Vec::new();
    for lines in kept.chunks(LIST_BATCH) {
        let mut reads = Vec::new();
        for line in lines {
            let read = state.find(&places, line.request);
            reads.push(tokio::time::timeout_at(until, read));
        }

        for (line, found) in lines.iter().zip(join_all(reads).await) {
            let is_listed = match found {
                Ok(Ok(view)) => {
                    view.is_some_and(|view| !view.state.is_end() && !is_ended(&view, &[]))
                }
                _ => sees_all,
            };
            if is_listed {
                packages.push(line.clone());
            }
        }
    }

    Ok(Json(PackageList { packages }))
}

async fn ask(
    State(state): State<Arc<ServerState>>,
    Extension(caller): Extension<Arc<Identity>>,
    Query(case): Query<OfCase>,
    Json(asked): Json<ToOpen>,
) -> Result<Json<PackageList>, Problem> {
    let jurisdiction = asked.jurisdiction;
    if !state.places(&caller)?.contains(&jurisdiction) {
        let reason = format!(
            "the trust file does not list {} in {jurisdiction}",
            caller.id
        );
        return Err(forbidden(&reason));
    }

    state
        .check(&BTreeSet::from([jurisdiction]), asked.request)
        .await?;

    // Record the access here. The layer that checks every HTTP call cannot log which disclosure
    // request is meant, because its id is in the call's body.
    let object = format!("{jurisdiction}/{}", asked.request);
    let role = AccessRole::AnswerClerk.as_str();
    let access = Access::new(caller.id.as_str(), role, "open-answer", &object);
    state.access_log.record_call(access).await?;

    let (done, opened) = oneshot::channel();
    state
        .asked
        .send((asked, case, done))
        .await
        .map_err(|_| stopping())?;
    opened
        .await
        .map_err(|_| stopping())?
        .map_err(|failure| problem(&failure, "not_opened"))?;

    list(State(state), Extension(caller)).await
}

async fn search(
    State(state): State<Arc<ServerState>>,
    InPath(of): InPath<OfRequest>,
) -> Result<Json<SearchOutcome>, Problem> {
    state
        .check(&BTreeSet::from([of.jurisdiction]), of.request)
        .await?;
    let (done, searched) = oneshot::channel();
    state
        .searches
        .send((of, done))
        .await
        .map_err(|_| stopping())?;
    searched
        .await
        .map_err(|_| stopping())?
        .map(Json)
        .map_err(|failure| problem(&failure, "not_opened"))
}

fn stopping() -> Problem {
    let reason = "the service is stopping: try again in a minute";
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "call", "stopping", reason)
}

/// Runs work that reads files and encrypts them.
async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Problem> {
    let done = tokio::task::spawn_blocking(work).await;
    done.map_err(|_| stopping())?
        .map_err(|failure| problem(&failure, "not_opened"))
}

/// Packs a request's package, and logs its manifest if that is a new one.
async fn archive(
    state: &Arc<ServerState>,
    view: &RequestView,
    package: PathBuf,
    has_letter: bool,
) -> Result<Option<Vec<u8>>, Problem> {
    let own = state.clone();
    let authority = view.request.authority.clone();
    let pack = move || Handout::new(&own.profile, Some(&authority))?.archive(&package, has_letter);
    let Some(archive) = blocking(pack).await? else {
        return Ok(None);
    };
    if let Some(manifest) = archive.new_manifest {
        log_answer(&state.cluster, view.request.jurisdiction, view.id, manifest).await?;
    }
    Ok(Some(archive.bytes))
}

async fn download(
    State(state): State<Arc<ServerState>>,
    Extension(caller): Extension<Arc<Identity>>,
    InPath(request): InPath<RequestId>,
) -> Result<Response, Problem> {
    let places = state.places(&caller)?;
    let view = state.check(&places, request).await?;
    let package = state.package(&view).await?;
    let bytes = archive(&state, &view, package, true)
        .await?
        .ok_or_else(no_answer)?;
    Ok(([(CONTENT_TYPE, "application/zip")], bytes).into_response())
}

/// Decodes a form that the console adds to an answer. Its name must not pass for that of records.
fn decode_form(file: &AnswerFile) -> Result<NamedFile, Problem> {
    let number = file
        .name
        .strip_prefix("annex-iii-")
        .and_then(|rest| rest.strip_suffix(".pdf"));
    let contents = BASE64_STANDARD.decode(&file.contents).ok();
    contents
        .filter(|_| number.is_some_and(|number| hex::decode(number).is_ok()))
        .map(|contents| (file.name.clone(), contents))
        .ok_or_else(|| Problem::input("forms", "malformed", "not annex-iii-NUMBER.pdf in base64"))
}

/// Prints the letter of an outline. Each package that it encloses is checked and logged like a
/// download.
async fn answer_order(
    State(state): State<Arc<ServerState>>,
    Extension(caller): Extension<Arc<Identity>>,
    Json(asked): Json<AskedAnswer>,
) -> Result<Json<OrderAnswer>, Problem> {
    let outline: Outline = serde_json::from_str(&asked.outline)
        .map_err(|_| Problem::input("outline", "malformed", "not an outline that a desk wrote"))?;
    let places = state.places(&caller)?;
    let forms: Vec<NamedFile> = asked
        .forms
        .iter()
        .flatten()
        .map(decode_form)
        .collect::<Result<_, _>>()?;

    // The letter and the forms are signed on the console's word, so the log names the clerk.
    if asked.forms.is_some() {
        let role = AccessRole::AnswerClerk.as_str();
        let case: String = outline.heading.case.chars().take(64).collect();
        let access = Access::new(caller.id.as_str(), role, "sign-answer", &case);
        state.access_log.record_call(access).await?;
    }

    let mut packages = Vec::new();
    let mut beside = Vec::new();
    let mut authority = None;
    let opened: Vec<_> = outline
        .opened()
        .map(|part| (part.jurisdiction, part.request))
        .collect();

    for (jurisdiction, request) in opened {
        let place = places
            .iter()
            .copied()
            .filter(|place| *place == jurisdiction)
            .collect();
        let view = state.check(&place, request).await?;
        let object = format!("{jurisdiction}/{request}");
        let role = AccessRole::AnswerClerk.as_str();
        let access = Access::new(caller.id.as_str(), role, "download-answer", &object);
        state.access_log.record_call(access).await?;

        let package = state.package(&view).await?;
        if asked.forms.is_some()
            && let Some(records) = archive(&state, &view, package.clone(), false).await?
        {
            beside.push((
                format!("records-{}.zip", &request.to_string()[..8]),
                records,
            ));
        }

        packages.push(package);
        authority = Some(view.request.authority);
    }

    beside.extend(forms);
    if beside.iter().map(|(_, file)| file.len()).sum::<usize>() > MAILED_FILE_BYTES {
        let reason = "the answer has more than 16 MiB: download each package instead";
        return Err(Problem::input("forms", "too_large", reason));
    }

    let mut files: Vec<AnswerFile> = blocking(move || {
        let mut letter = OrderLetter::new(&outline);
        for package in &packages {
            letter.enclose_kept(package)?;
        }

        let mut files =
            letter.files(&Handout::new(&state.profile, authority.as_ref())?, &beside)?;
        files.extend(beside);
        Ok(files)
    })
    .await?
    .into_iter()
    .map(|(name, bytes)| AnswerFile::new(name, BASE64_STANDARD.encode(bytes)))
    .collect();

    let mut answer = OrderAnswer::default();
    answer.is_encrypted = files[0].name != LETTER;
    match asked.forms {
        Some(_) => answer.files = files,
        None => answer.file = files.swap_remove(0).contents,
    }

    Ok(Json(answer))
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::parties::name;

    use super::*;

    #[test]
    fn the_trust_files_clerks_have_answers_unless_some_are_named() {
        let trusted: People =
            toml::from_str("[[jurisdictions]]\njurisdiction = 'DE'\nclerks = ['mila', 'noah']")
                .expect("a trust file");
        let has_answers = |named: &[Name], person: &str, place: &str| {
            caller_roles(named, &trusted, &name(person), place.parse().ok())
                .is_ok_and(|roles| roles.contains(&AccessRole::AnswerClerk))
        };
        assert!(has_answers(&[], "mila", "DE") && has_answers(&[], "noah", "DE"));
        assert!(!has_answers(&[], "zoe", "DE") && !has_answers(&[], "mila", "FR"));
        let named = [name("mila"), name("zoe")];
        assert!(has_answers(&named, "mila", "DE"));
        assert!(!has_answers(&named, "noah", "DE") && !has_answers(&named, "zoe", "DE"));
    }
}
