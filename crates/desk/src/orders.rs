//! The desk's HTTP handlers that check an order, enter it as a request, and read the policies that
//! apply to orders.

use std::time::Duration;

use axum::http::StatusCode;
use bailiwick_api::desk::{
    AskedFound, Elsewhere, EnterFound, EnterIn, EnterRequest, FoundBy, FoundPeople, Nothing,
    OfJurisdiction, OrderPackage, OrderSummary, PersonFound, PolicyLine, PolicyList, PolicyText,
    RecordPlaces, RequestDetail,
};
use bailiwick_api::request::{RequestState, RequestView};
use bailiwick_casework::cover_note::CoverNote;
use bailiwick_casework::custody::check_marks;
use bailiwick_casework::entered_before::{EnteredBefore, complete, withdraw_unsigned};
use bailiwick_casework::entry::{Entered, Entry, read_package};
use bailiwick_casework::found::{FoundError, FoundFile, FoundPerson, accounts_of};
use bailiwick_casework::order_summary;
use bailiwick_casework::review::views;
use bailiwick_casework::search::{check_recipient, needs_search, search_places};
use bailiwick_client::CallFailure;
use bailiwick_client::holdings::{AskedAccounts, look_for_records};
use bailiwick_client::intake::{
    Intake, find_requests, seal_files, seal_files_and_proofs, seal_large_files,
};
use bailiwick_client::large_files::submit_large_file;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::{OrderRefusal, Policy};
use bailiwick_service::clock;
use bailiwick_service::failure::FailureKind;
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::named_pseudonym;
use bailiwick_types::{Digest, Identity, Jurisdiction, Timestamp};
use hmac::{Hmac, KeyInit, Mac};
use serde::Serialize;
use sha2::Sha256;

use super::access::attributed;
use super::inbox::EnteredOrder;
use super::{Custody, Desk};

/// How long to wait for other jurisdictions' related requests. It is short because the request has
/// already been entered.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) async fn check(
    desk: Call<Desk>,
    _: Nothing,
    package: OrderPackage,
) -> Result<OrderSummary, Problem> {
    let (order, signed) = read_package(&package)?;
    desk.check_officer(&desk.caller, &package).await?;
    let policies = desk.policies.values().map(|file| &file.policy);
    let mut search = search_places(&order, policies);
    search.retain(|code| desk.custodies.contains_key(code));
    if search.is_empty() {
        needs_search(&order.scope.subjects, [])?;
    }
    Ok(OrderSummary {
        search,
        ..order_summary(&order, signed)
    })
}

fn line(policy: &Policy) -> PolicyLine {
    PolicyLine {
        jurisdiction: policy.jurisdiction(),
        version: policy.version(),
        digest: policy.digest(),
    }
}

pub(super) async fn policies(desk: Call<Desk>, _: Nothing) -> Result<PolicyList, Problem> {
    let policies = desk.policies.values().map(|file| line(&file.policy));
    Ok(PolicyList {
        policies: policies.collect(),
    })
}

pub(super) async fn policy(desk: Call<Desk>, asked: OfJurisdiction) -> Result<PolicyText, Problem> {
    let file = desk.policies.get(&asked.jurisdiction).ok_or_else(|| {
        let reason = "the desk has no policy of it";
        Problem::new(StatusCode::NOT_FOUND, "jurisdiction", "not_found", reason)
    })?;
    let PolicyLine {
        jurisdiction,
        version,
        digest,
    } = line(&file.policy);
    Ok(PolicyText {
        jurisdiction,
        version,
        digest,
        text: file.text.clone(),
    })
}

/// Derives a request's salts from the call and the caller. Repeating a call therefore gives the
/// same request, and a digest reveals nothing about the call without the desk's key.
pub(super) fn salts<Ask: Serialize>(
    custody: &Custody,
    caller: &Identity,
    ask: &Ask,
) -> Result<[[u8; 32]; 2], Problem> {
    let unwritable = |_| Problem::input("body", "malformed", "not writable as JSON");
    let asked = serde_json::to_vec(ask).map_err(unwritable)?;
    let salt = |what: u8| {
        let mut mac = <Hmac<Sha256> as KeyInit>::new_from_slice(custody.salts.as_slice())
            .expect("HMAC takes a key of any length");
        mac.update(&[what]);
        mac.update(&bailiwick_envelope::sha256(caller.to_string().as_bytes()).0);
        mac.update(&asked);
        mac.finalize().into_bytes().into()
    };
    Ok([salt(1), salt(2)])
}

pub(super) async fn enter(
    desk: Call<Desk>,
    asked: EnterIn,
    ask: EnterRequest,
) -> Result<RequestDetail, Problem> {
    let code = asked.jurisdiction;
    desk.home_shard(code).await?;
    let is_search = ask.search == Some(true);
    desk.check_officer(&desk.caller, &ask.package).await?;
    let entered = desk.prepare(asked, &desk.caller, (&ask, &ask), |entry| {
        if is_search {
            entry.prepare_search(&ask)
        } else {
            entry.prepare(&ask)
        }
    })?;
    if let Some(trust) = desk.trust.jurisdiction(code).filter(|_| is_search) {
        check_recipient(trust, &ask.recipient)?;
    }
    desk.enter(&desk.caller, entered, &ask, asked.arrival).await
}

pub(super) async fn found(
    desk: Call<Desk>,
    asked: OfJurisdiction,
    ask: AskedFound,
) -> Result<FoundPeople, Problem> {
    let (order, _) = read_package(&ask.package)?;
    let custody = desk.custody(asked.jurisdiction)?;
    let mut searched = Vec::new();
    for file in found_files(asked.jurisdiction, &ask.found)? {
        for (subject, one) in file.people_of(&order, &custody.pseudonyms)? {
            let people = one.people.iter().map(person).collect::<Result<_, _>>()?;
            searched.push(FoundBy { subject, people });
        }
    }
    Ok(FoundPeople { searched })
}

pub(super) async fn enter_found(
    desk: Call<Desk>,
    asked: EnterIn,
    ask: EnterFound,
) -> Result<RequestDetail, Problem> {
    let code = asked.jurisdiction;
    let enter = &ask.enter;
    desk.home_shard(code).await?;
    let (order, _) = read_package(&enter.package)?;
    let key = &desk.custody(code)?.pseudonyms;
    let subjects = enter.subjects.as_deref();
    let mut proofs = Vec::new();
    let searches = found_files(code, &ask.found)?;
    for file in &searches {
        proofs.extend(file.proofs(&order, subjects, key, &ask.people)?);
    }
    let found = accounts_of(proofs)?;
    desk.check_officer(&desk.caller, &enter.package).await?;
    let entered = desk.prepare(asked, &desk.caller, (enter, &ask), |entry| {
        entry.prepare_found(enter, found)
    })?;
    let detail = desk
        .enter(&desk.caller, entered, enter, asked.arrival)
        .await?;
    // The new request now has the order's deadline, so the searches that preceded it need no reply
    // of their own.
    for search in searches {
        desk.letters.settle(code, search.request);
    }
    Ok(detail)
}

/// Parses the result files of searches, and checks that they belong to this jurisdiction.
fn found_files(code: Jurisdiction, texts: &[String]) -> Result<Vec<FoundFile>, Problem> {
    let mut files = Vec::new();
    for text in texts {
        let file = FoundFile::parse(text)?;
        if file.jurisdiction != code {
            let reason = "it is what was found in another jurisdiction";
            return Err(Problem::input("found", "other_jurisdiction", reason));
        }
        files.push(file);
    }
    Ok(files)
}

fn person(found: &FoundPerson) -> Result<PersonFound, FoundError> {
    let minute = |text: &str| {
        Timestamp::parse_rfc3339(text).map_err(|error| FoundError::Damaged(error.to_string()))
    };
    Ok(PersonFound {
        person: found.subject.to_string(),
        records: u32::try_from(found.records).unwrap_or(u32::MAX),
        first: minute(&found.first)?.into(),
        last: minute(&found.last)?.into(),
    })
}

impl Desk {
    /// Returns the keys with which the desk enters requests in a jurisdiction.
    pub(super) fn custody(&self, code: Jurisdiction) -> Result<&Custody, Problem> {
        self.custodies.get(&code).ok_or_else(|| {
            let reason = "the desk has no pseudonym key of it";
            Problem::input("jurisdiction", "not_served", reason)
        })
    }

    /// Gathers the policies, keys and recipient for an order, and calls `make` to build its
    /// request. The salts are derived from `asked`, so the same call gives the same request.
    fn prepare<Asked: Serialize>(
        &self,
        place: EnterIn,
        caller: &Identity,
        (ask, asked): (&EnterRequest, &Asked),
        make: impl FnOnce(Entry<'_>) -> Result<Entered, OrderRefusal>,
    ) -> Result<Entered, Problem> {
        let missing = |field, reason| Problem::input(field, "not_served", reason);
        let code = place.jurisdiction;
        let custody = self.custody(code)?;
        let policy = |code| self.policies.get(&code).map(|file| &file.policy);
        let own = policy(code).ok_or(missing("jurisdiction", "the desk has no policy of it"))?;
        let (order, _) = read_package(&ask.package)?;
        let forum =
            policy(order.forum).ok_or(missing("order.forum", "the desk has no policy of it"))?;
        let recipient = self
            .recipients
            .get(&ask.recipient)
            .ok_or(missing("recipient", "the desk has no card of it"))?;
        let entry = Entry {
            custody: own,
            forum,
            pseudonyms: &custody.pseudonyms,
            entered_by: caller.id.clone(),
            recipient: recipient.clone(),
            now: clock::now(),
            salts: salts(custody, caller, asked)?,
            sends_files: place.arrival.is_some(),
        };
        Ok(make(entry)?)
    }

    /// Enters a request, and looks for related requests in other jurisdictions.
    async fn enter(
        &self,
        caller: &Identity,
        entered: Entered,
        ask: &EnterRequest,
        arrival: Option<Digest>,
    ) -> Result<RequestDetail, Problem> {
        let code = entered.request.jurisdiction;
        let names_accounts = entered.request.purpose != Purpose::Search && entered.found.is_none();
        let digest = entered.ticket.as_ref().map(|ticket| ticket.order);
        let accounts = entered.document.accounts.clone();
        let keys = self
            .custodies
            .iter()
            .map(|(code, custody)| (*code, &custody.pseudonyms))
            .collect();
        let case = attributed(&entered.request.reference, &caller.id);
        check_marks(&self.cluster, &keys, &entered, &case)
            .await
            .map_err(|failure| {
                let reason = format!("{}: {}", failure.why, failure.remedy);
                let field = "order.scope.subjects";
                if failure.kind == FailureKind::Unreachable {
                    Problem::new(
                        StatusCode::SERVICE_UNAVAILABLE,
                        field,
                        "unavailable",
                        &reason,
                    )
                } else {
                    Problem::input(field, "ambiguous", &reason)
                }
            })?;
        let document = entered.document.digest();
        let files = match arrival {
            None => Vec::new(),
            Some(id) => {
                let wanted = ask.attachments.clone();
                self.in_inbox(move |inbox| wanted.iter().map(|file| inbox.file(id, file)).collect())
                    .await?
            }
        };
        let received_at = arrival.and_then(|id| Some(self.inbox.get(id)?.received_at));
        let (view, is_known) = self
            .submit(entered, (&files, received_at), ask.again == Some(true))
            .await?;
        if let Some(id) = arrival {
            // If an earlier call created the request, its order may have different text. Do not
            // keep this text as that request's order.
            let entry = (view.request.documents == document).then(|| EnteredOrder {
                jurisdiction: code,
                request: view.id,
                order: ask.package.order.clone(),
                files: ask.attachments.clone(),
            });
            self.in_inbox(move |inbox| {
                inbox.update(id, |arrival| arrival.note_entry(entry, clock::now()))
            })
            .await?;
        }
        // Only the console needs a list of the requests that still await a reply. A case management
        // system keeps its own.
        if self.config.console.is_some() {
            self.letters.note(code, view.id);
        }
        let elsewhere = self.elsewhere(code, &accounts, digest).await;
        let records = match view.state {
            RequestState::NoData if names_accounts => {
                self.record_places(caller, &accounts, &view).await
            }
            _ => None,
        };
        Ok(RequestDetail {
            elsewhere: Some(elsewhere),
            records,
            entered_before: Some(is_known),
            ..views::detail(&view)
        })
    }

    /// Encrypts an order to the approvers, and submits its request. An order that any caller has
    /// already entered is not entered a second time, unless `again` is true. Also returns whether
    /// the request already existed.
    async fn submit(
        &self,
        mut entered: Entered,
        (files, received_at): (&[Vec<u8>], Option<Timestamp>),
        again: bool,
    ) -> Result<(RequestView, bool), Problem> {
        let key = &self.custody(entered.request.jurisdiction)?.pseudonyms;
        let note = CoverNote::attach(&mut entered, key, files, received_at);
        let own = entered.request.id();
        let is_signed = entered.ticket.is_some();
        let before = EnteredBefore::find(&self.cluster, &entered.request, is_signed).await?;
        let is_known = before.same.as_ref().is_some_and(|view| view.id == own);
        let same = before.same.filter(|view| !again && view.id != own);
        if let Some(view) = same
            && !complete(&mut entered, &view)
        {
            return Ok((view, true));
        }
        let intake = Intake::new(self.cluster.clone());
        let code = entered.request.jurisdiction;
        let sealed = intake
            .seal(&self.trust, code, &entered.document)
            .await
            .map_err(|error| {
                let status = StatusCode::SERVICE_UNAVAILABLE;
                Problem::new(status, "certificate", "not_sealed", &error.to_string())
            })?;
        let small = match &entered.found {
            None => seal_files(&entered.document, files),
            Some(found) => {
                seal_files_and_proofs(&entered.document, files, found).ok_or_else(|| {
                    let reason = "the proofs of whom the order means do not fit into 1 MiB: enter it several times, \
                                  each time for some of its numbers and addresses";
                    Problem::input("enter.subjects", "length", reason)
                })?
            }
        };
        let large = seal_large_files(&entered.document, files, &small);
        let (view, _) = intake
            .submit_with_files(entered.request, entered.ticket, sealed, small)
            .await?;
        if let Some(note) = note
            && let Some(warning) = note.submit(&self.cluster, &view).await
        {
            tracing::warn!("{warning}");
        }
        for file in large.iter().filter(|_| view.state.is_open()) {
            match submit_large_file(&self.cluster, code, view.id, file).await {
                // The request has just ended, or a vault runs an earlier release. Reviewers will be
                // told that the file is missing.
                Err(CallFailure::Refused(refusal)) => {
                    tracing::warn!(%refusal, "a large file is not kept with its request")
                }
                sent => sent?,
            }
        }
        intake.recall_earlier(&view.request).await?;
        withdraw_unsigned(&intake, code, &before.unsigned).await?;
        Ok((view, is_known))
    }

    /// Looks up where the accounts have records, after their request found none. Only jurisdictions
    /// whose pseudonym keys the desk has can be checked.
    async fn record_places(
        &self,
        caller: &Identity,
        accounts: &[String],
        view: &RequestView,
    ) -> Option<RecordPlaces> {
        let keys = self
            .custodies
            .iter()
            .map(|(code, custody)| (*code, &custody.pseudonyms));
        let case = attributed(&view.request.reference, &caller.id);
        let asked = AskedAccounts {
            accounts,
            line: view.request.scope.first()?,
            case: &case,
        };
        let keys = keys.collect();
        let holdings = look_for_records(&self.cluster, &keys, asked)
            .await
            .ok()?
            .without(view.request.jurisdiction);
        Some(RecordPlaces {
            found: holdings.found(),
            empty: holdings.empty(),
            unknown: holdings.unknown.into_keys().collect(),
        })
    }

    /// Finds requests for the same accounts or the same order in other jurisdictions, because an
    /// authority that is refused in one may try the next. Pseudonyms differ between jurisdictions,
    /// so this needs each jurisdiction's pseudonym key.
    async fn elsewhere(
        &self,
        here: Jurisdiction,
        accounts: &[String],
        order: Option<Digest>,
    ) -> Elsewhere {
        let asked = self
            .custodies
            .iter()
            .filter(|(code, _)| **code != here)
            .map(|(code, custody)| async move {
                let subjects = accounts
                    .iter()
                    .map(|account| named_pseudonym(&custody.pseudonyms, account));
                let found = find_requests(&self.cluster, *code, subjects.collect(), order);
                (*code, tokio::time::timeout(LOOKUP_TIMEOUT, found).await)
            });
        let mut elsewhere = Elsewhere {
            requests: Vec::new(),
            missing: Vec::new(),
        };
        for (code, found) in futures::future::join_all(asked).await {
            match found {
                Ok(Ok(list)) => elsewhere
                    .requests
                    .extend(list.requests.into_iter().map(views::elsewhere)),
                _ => elsewhere.missing.push(code),
            }
        }
        elsewhere
    }
}
