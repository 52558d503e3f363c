//! The desk's HTTP handlers that check an order, enter it as a request, and read the policies that
//! apply to orders.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use bailiwick_api::desk::{
    Elsewhere, EnterRequest, Nothing, OfJurisdiction, OrderPackage, OrderSummary, PolicyLine,
    PolicyList, PolicyText, RecordPlaces, RequestDetail,
};
use bailiwick_api::schema::{Described, Object, Schemas, words};
use bailiwick_casework::entry::{Entered, Entry, read_package};
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::mail::messages::OrderChange;
use bailiwick_casework::order_summary;
use bailiwick_casework::plan::Demand;
use bailiwick_casework::reading::wait_for_checks;
use bailiwick_casework::review::views;
use bailiwick_casework::search::{check_recipient, needs_search};
use bailiwick_casework::standing::MissingPart;
use bailiwick_casework::submission::{
    Duplicates, NamesakeCheck, Options, Warning, adapt_lead, add_arrival, submit,
};
use bailiwick_client::holdings::{AskedAccounts, look_for_records};
use bailiwick_client::intake::find_requests;
use bailiwick_daemon::access::Access;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_policy::{IntakeFindings, Order, OrderRefusal, Policy};
use bailiwick_service::access::{AccessRole, Service};
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::{PseudonymKey, named_pseudonym};
use bailiwick_types::{Digest, Identity, Jurisdiction, Name};
use hmac::{Hmac, KeyInit, Mac};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::Sha256;

use super::access::{PERSON, attributed};
use super::case::{Case, EnteredOrder};
use super::entry_reply::{
    EntryPreparation, EntryReply, WarningLine, findings_problem, read_order, submission_problem,
    warning_lines,
};
use super::missing_parts::EntryPlaces;
use super::{Custody, Desk};

/// How long to wait for other jurisdictions' related requests, and in an emergency also for their
/// records. It is short because the request has already been entered.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);
/// The field of an arrival's notes in which a clerk types the order's subjects.
const TYPED_SUBJECTS: &str = "scope.subjects";
/// The JSON of findings in which the clerk has answered no question.
const NO_FINDINGS: &str = "{}";

/// The parameters of a call that enters a request.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EnterIn {
    pub(super) jurisdiction: Jurisdiction,
    pub(super) arrival: Option<Digest>,
    pub(super) only: Option<Preparation>,
    pub(super) clerk: Option<Name>,
}

/// A step that comes before entering an order in several jurisdictions.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Preparation {
    /// Find out whether the desk would refuse the request.
    Check,
    /// Also record that the case lacks the request, until it is entered.
    Announce,
}

impl Described for Preparation {
    fn schema(_: &mut Schemas) -> Value {
        words(&[Self::Check, Self::Announce])
    }
}

impl Described for EnterIn {
    const NAME: Option<&'static str> = Some("EnterIn");

    fn schema(schemas: &mut Schemas) -> Value {
        let arrival = "The arrival that has the order's files. Once the order is entered, the arrival is no longer listed.";
        let only = "Enter nothing, and reply with an `EntryPreparation` unless the desk would refuse the request. \
                    With `announce`, the arrival's case also stays open until the request is entered.";
        let clerk = "For a scanned order, the caseworker who signs its transcription. The request is entered in \
                     that person's name, who can then neither call the authority back nor review. An order \
                     with its authority's electronic seal needs no transcription, and is entered in the caller's name.";
        Object::new("Where to enter a request, and the arrival that it comes from.")
            .field::<Jurisdiction>(schemas, "jurisdiction", "The jurisdiction.", false)
            .field::<Option<Digest>>(schemas, "arrival", arrival, false)
            .field::<Option<Preparation>>(schemas, "only", only, false)
            .field::<Option<Name>>(schemas, "clerk", clerk, false)
            .finish(true)
    }
}

/// What the look-ups in other jurisdictions need to know about an entry.
struct PartSearch {
    caller: Identity,
    arrival: Option<Digest>,
    view: RequestView,
    places: EntryPlaces,
    /// The request's accounts, if it has found no records.
    without_records: Option<Vec<String>>,
    /// The jurisdictions that have just failed to answer.
    unasked: Vec<Jurisdiction>,
}

pub(super) async fn check(
    desk: Call<Desk>,
    _: Nothing,
    package: OrderPackage,
) -> Result<OrderSummary, Problem> {
    let (order, signed) = read_order(&package)?;
    desk.check_officer(&desk.caller, &package).await?;
    let search = desk.searchable(&order);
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
    mut ask: EnterRequest,
) -> Result<EntryReply, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let (order, _) = read_order(&ask.package)?;
    desk.attach_files(&mut ask, asked.arrival, order.documents);
    let is_search = ask.search == Some(true);
    desk.check_officer(&desk.caller, &ask.package).await?;
    let entered = desk.prepare(&asked, &desk.caller, &ask, &ask, |entry| {
        if is_search {
            entry.prepare_search(&ask)
        } else {
            entry.prepare(&ask)
        }
    })?;
    if let Some(trust) = desk.trust.jurisdiction(jurisdiction).filter(|_| is_search) {
        check_recipient(trust, &ask.recipient)?;
    }
    desk.service()
        .enter(&desk.caller, entered, &ask, &asked)
        .await
}

/// Does what [`enter`] does with `only`, under a path whose reply has its own type.
pub(super) async fn prepare(
    desk: Call<Desk>,
    mut asked: EnterIn,
    ask: EnterRequest,
) -> Result<EntryPreparation, Problem> {
    asked.only.get_or_insert(Preparation::Check);
    Ok(EntryPreparation(enter(desk, asked, ask).await?))
}

/// Returns whether a repeated entry has findings, and they differ from those that were entered.
fn changes_findings(entered: Option<&str>, repeated: Option<&str>) -> bool {
    let parse = |json: Option<&str>| IntakeFindings::parse(json?).ok();
    parse(entered)
        .zip(parse(repeated))
        .is_some_and(|(entered, repeated)| {
            repeated != entered && repeated != IntakeFindings::default()
        })
}

impl Desk {
    /// Returns the keys with which the desk enters requests in a jurisdiction.
    pub(super) fn custody(&self, jurisdiction: Jurisdiction) -> Result<&Custody, Problem> {
        self.custodies.get(&jurisdiction).ok_or_else(|| {
            let reason = "the desk has no pseudonym key of it";
            Problem::input("jurisdiction", "not_served", reason)
        })
    }

    /// Gathers the policies, keys and recipient for an order, and calls `make` to build its
    /// request. The salts are derived from `asked`, so the same call gives the same request.
    pub(super) fn prepare<Asked: Serialize>(
        &self,
        place: &EnterIn,
        caller: &Identity,
        ask: &EnterRequest,
        asked: &Asked,
        make: impl FnOnce(Entry<'_>) -> Result<Entered, OrderRefusal>,
    ) -> Result<Entered, Problem> {
        let missing = |field, reason| Problem::input(field, "not_served", reason);
        let jurisdiction = place.jurisdiction;
        let custody = self.custody(jurisdiction)?;
        let policy = |jurisdiction| self.policies.get(&jurisdiction).map(|file| &file.policy);
        let own =
            policy(jurisdiction).ok_or(missing("jurisdiction", "the desk has no policy of it"))?;
        let (order, is_signed) = read_package(&ask.package)?;
        let forum =
            policy(order.forum).ok_or(missing("order.forum", "the desk has no policy of it"))?;
        let recipient = self
            .recipients
            .get(&ask.recipient)
            .ok_or(missing("recipient", "the desk has no card of it"))?;
        // A correction can have the same text as an earlier version, whose request has been stopped.
        let case = place.arrival.and_then(|id| self.inbox.get(id));
        let is_search = ask.search == Some(true);
        let salts = match case.map_or((0, 0), |case| case.version_of(&order, is_search, is_signed))
        {
            (0, 0) => salts(custody, caller, asked)?,
            (corrections, 0) => salts(custody, caller, &(asked, corrections))?,
            version => salts(custody, caller, &(asked, version))?,
        };
        let entry = Entry {
            custody: own,
            forum,
            pseudonyms: &custody.pseudonyms,
            entered_by: place.clerk.as_ref().unwrap_or(&caller.id).clone(),
            recipient: recipient.clone(),
            now: clock::now(),
            salts,
            sends_files: place.arrival.is_some(),
        };
        let entered = make(entry).map_err(|refusal| findings_problem(ask, refusal))?;
        self.check_clerk(caller, &entered)?;
        Ok(entered)
    }

    /// Reads the files that came with an order, if it arrived through the inbox.
    pub(super) async fn order_files(
        &self,
        arrival: Option<Digest>,
        ask: &EnterRequest,
    ) -> Result<Vec<Vec<u8>>, Problem> {
        let Some(id) = arrival else {
            return Ok(Vec::new());
        };
        let wanted = ask.attachments.clone();
        self.in_inbox(move |inbox| wanted.iter().map(|file| inbox.file(id, file)).collect())
            .await
    }

    /// Records that the case `id` lacks a request in a jurisdiction. The flag marks a search.
    async fn note_missing(&self, id: Digest, request: (Jurisdiction, bool)) -> Result<(), Problem> {
        self.in_inbox(move |inbox| {
            inbox.update(id, |case| {
                case.mail.versions.missing.insert(request);
            })
        })
        .await
    }

    /// Stops the requests that were entered from the case `id` for another text of its order. A mere
    /// check stops nothing.
    async fn replace_outdated(
        &self,
        id: Digest,
        clerk: &Name,
        entered: &Entered,
        ask: &EnterRequest,
        place: &EnterIn,
    ) -> Result<(), Problem> {
        let (order, is_signed) = read_package(&ask.package)?;
        let is_search = entered.request.purpose == Purpose::Search;
        let case = self.inbox.get(id);
        let outdated = case.map_or(Vec::new(), |case| {
            case.outdated_by(&order, is_search, is_signed)
        });
        if entered.found.is_some() && outdated.iter().any(|(_, was_search)| *was_search) {
            let reason = "the order has been changed, and needs a new search";
            return Err(Problem::new(
                StatusCode::CONFLICT,
                "found",
                "order_changed",
                reason,
            ));
        }
        if outdated.is_empty() || place.only == Some(Preparation::Check) {
            return Ok(());
        }
        let change = OrderChange {
            message: id,
            by: clerk.clone(),
            at: clock::now(),
        };
        // A later generation is entered in one jurisdiction only, so the case then lacks the others.
        let only_in = ask
            .generation
            .filter(|number| *number > 1)
            .map(|_| place.jurisdiction);
        let mailroom = self.mailroom.clone();
        self.in_inbox(move |_| mailroom.retype(&outdated, &change, only_in))
            .await?;
        self.stop_requests(id).await
    }

    /// Enters a request, and looks for related requests in other jurisdictions.
    pub(super) async fn enter(
        self: &Arc<Self>,
        caller: &Identity,
        mut entered: Entered,
        ask: &EnterRequest,
        place: &EnterIn,
    ) -> Result<EntryReply, Problem> {
        let arrival = place.arrival;
        let corrections = arrival
            .and_then(|id| self.inbox.get(id))
            .map_or(0, |case| case.mail.versions.count());
        if let Some(id) = arrival {
            self.check_version(id, &ask.attachments).await?;
            self.replace_outdated(id, &caller.id, &entered, ask, place)
                .await?;
        }
        let kept = arrival.and_then(|id| self.inbox.get(id));
        let meant = (
            place.jurisdiction,
            entered.request.purpose == Purpose::Search,
        );
        let is_announced = match place.only {
            Some(step) => step == Preparation::Announce,
            // If this call fails, the other jurisdictions' requests must not pass for the whole order.
            None => kept
                .iter()
                .flat_map(|case| case.current_entries())
                .any(|entry| entry.jurisdiction != place.jurisdiction),
        };
        if let Some(id) = arrival.filter(|_| is_announced) {
            self.note_missing(id, meant).await?;
        }
        let (asked_order, is_signed) = read_package(&ask.package)?;
        let mut about_case = kept
            .as_ref()
            .filter(|_| place.only != Some(Preparation::Check))
            .map_or_else(Vec::new, |case| case.entry_warnings(&asked_order));
        let needs_files = !is_signed || asked_order.documents != attachments_digest(&[]);
        if arrival.is_some() && needs_files && ask.attachments.is_empty() {
            about_case.push(WarningLine::attachments_missing());
        }
        if place.only.is_some() {
            return Ok(EntryReply {
                detail: None,
                warnings: about_case,
            });
        }
        let files = self.order_files(arrival, ask).await?;
        let mut named_clerk = place.clerk.as_ref().filter(|clerk| **clerk != caller.id);
        // A sealed order would go on without the clerk's signature, so it must not bear her name.
        let is_sealed = named_clerk.is_some() && self.is_sealed(&entered, &files).await?;
        if is_sealed {
            named_clerk = None;
            entered.request.entered_by = caller.id.clone();
        }
        if let Some((clerk, id)) = named_clerk.zip(arrival) {
            let (role, object) = (AccessRole::Program.as_str(), format!("{id}/{clerk}"));
            let access = Access::new(caller.id.as_str(), role, "name-clerk", &object);
            self.record_access(access).await?;
        }
        let needs_clerk = caller.role != PERSON && self.takes_transcription(&entered);
        let arrived_at = kept.as_ref().map(|kept| kept.version_received_at());
        // The answered request of an earlier version must not stand in for the corrected one.
        let is_again = ask.again == Some(true)
            || kept
                .iter()
                .any(|kept| kept.mail.versions.has_answered_request);
        let policies: Vec<_> = self.policies.values().map(|file| &file.policy).collect();
        let entered = add_arrival(&self.cluster, entered, arrived_at).await?;
        let mut entered = adapt_lead(&self.cluster, entered, policies.clone()).await?;
        // Approvers would otherwise take a correction with a later date for a new order.
        if entered.ordered_last_address().is_some() {
            let version = kept.as_ref().map_or(1, |case| case.generation_of(&entered));
            entered.request.generation = entered.request.generation.max(version);
        }
        let jurisdiction = entered.request.jurisdiction;
        let names_accounts = entered.request.purpose != Purpose::Search && entered.found.is_none();
        let digest = entered.ticket.as_ref().map(|ticket| ticket.order);
        let accounts = entered.document.accounts.clone();
        let document = entered.document.digest();
        let scope = entered.request.scope.clone();
        let case = attributed(&entered.request.reference, &caller.id);
        let forum = self.policies.get(&entered.request.forum);
        let typed = kept
            .iter()
            .flat_map(|kept| &kept.notes.typed)
            .find(|field| field.name == TYPED_SUBJECTS)
            .map_or("", |field| field.value.as_str());
        let options = Options {
            trust: &self.trust,
            pseudonyms: &self.custody(jurisdiction)?.pseudonyms,
            all_pseudonyms: &self.pseudonym_keys(),
            forum_policy: forum.map(|file| &file.policy),
            files: &files,
            received_at: arrived_at,
            duplicates: Duplicates::from_again(is_again),
            namesake_check: Some(NamesakeCheck {
                keys: self.pseudonym_keys(),
                case: &case,
            }),
        };
        let submitted = submit(&self.cluster, entered.with_reach(policies), options).await;
        let submission = submitted.map_err(submission_problem)?;
        let mut warnings = warning_lines(&submission.warnings)?;
        let view = submission.view;
        if named_clerk.is_some_and(|clerk| *clerk != view.request.entered_by) {
            warnings.push(WarningLine::clerk_not_applied());
        } else if named_clerk.is_some() && view.request.documents == document {
            let (request, program) = ((jurisdiction, view.id), Some(caller.id.clone()));
            self.in_inbox(move |inbox| inbox.update_part(request, |part| part.typed_by = program))
                .await?;
        } else if is_sealed && view.request.entered_by == caller.id {
            warnings.push(WarningLine::clerk_not_needed());
        } else if needs_clerk
            && view.request.entered_by == caller.id
            && !self.can_transcribe(jurisdiction, &caller.id)
        {
            warnings.push(WarningLine::clerk_missing());
        }
        let is_empty = view.selection.count == 0;
        let places =
            EntryPlaces::new(self, &asked_order, ask, &view, &submission.unasked.named).await;
        // An entry that is interrupted during its look-ups must not leave a final denial.
        if arrival.is_none() && (is_empty || meant.1) {
            let (request, needs) = ((jurisdiction, view.id), places.possible_needs());
            self.in_inbox(move |inbox| inbox.update_part(request, |part| part.needs.extend(needs)))
                .await?;
        }
        if is_empty {
            let (request, unasked) = ((jurisdiction, view.id), submission.unasked.clone());
            self.in_inbox(move |inbox| inbox.update_part(request, |part| part.unasked = unasked))
                .await?;
        }
        for warning in &submission.warnings {
            if let Warning::BeforeRestore(since) = warning {
                let answered = self.inbox.answered_before(&view, *since);
                warnings.extend(answered.map(WarningLine::answered_before));
            }
        }
        let order = Order::parse(&ask.package.order);
        // The period of an order for current data depends on the moment of entry.
        let is_current = order.as_ref().is_ok_and(|order| order.scope.is_current);
        let is_same_scope = is_current || view.request.scope == scope;
        let is_same_order = match self.inbox.of_request(jurisdiction, view.id) {
            Some((_, _, kept)) => {
                Order::parse(&kept.order) == order
                    && (kept.typed_subjects.is_empty() || kept.typed_subjects == typed)
                    && !changes_findings(kept.findings.as_deref(), ask.findings.as_deref())
            }
            None => view.request.documents == document,
        };
        if submission.was_entered_before && !(is_same_order && is_same_scope) {
            warnings.push(WarningLine::not_applied());
        }
        warnings.extend(about_case);
        let lead = self.missing_lead(&asked_order, &view, kept.as_ref()).await;
        warnings.extend(lead.map(WarningLine::lead_missing));
        if let Some(id) = arrival {
            // If an earlier call created the request, its order may have different text. Do not
            // keep this text as that request's order.
            let entry = (view.request.documents == document).then(|| EnteredOrder {
                jurisdiction,
                request: view.id,
                order: ask.package.order.clone(),
                typed_subjects: typed.to_owned(),
                findings: Some(ask.findings.as_deref().unwrap_or(NO_FINDINGS).to_owned()),
                files: ask.attachments.clone(),
                is_search: meant.1,
            });
            let clerk = (caller.role == PERSON).then(|| caller.id.clone());
            let entered_as = view.id;
            let has_console = self.config.console.is_some();
            let places = places.clone();
            self.in_inbox(move |inbox| {
                inbox.update(id, |arrival| {
                    if arrival.entries.is_empty() && arrival.assignee.is_none() {
                        arrival.assignee = clerk;
                    }
                    let request = entry.as_ref().map(|entry| (jurisdiction, entry.request));
                    arrival.mail.requests.insert(entered_as);
                    if is_signed {
                        arrival.mail.versions.signed.insert(entered_as);
                    }
                    if !has_console {
                        arrival.waive_comparison();
                    }
                    arrival.mail.versions.note_entry(corrections, request);
                    arrival.note_entry(entry, clock::now());
                    if arrival.mail.versions.count() == corrections && !arrival.notes.preservation {
                        places.add_to(&mut arrival.mail.versions.whereabouts);
                    }
                    // The letter knows nothing of a request that was entered outside the case.
                    if arrival.request_keys().contains(&(jurisdiction, entered_as)) {
                        arrival.mail.versions.missing.remove(&meant);
                    }
                })
            })
            .await?;
        }
        // Only the console needs a list of the requests that still await a reply. A case management
        // system keeps its own.
        let is_due = self.config.console.is_some();
        let (logged, order) = (view.clone(), order.ok());
        let mailroom = self.mailroom.clone();
        self.in_inbox(move |inbox| {
            inbox.note_request(&logged, order.as_ref(), arrival, is_due, clock::now())?;
            arrival.map_or(Ok(()), |id| mailroom.link_later_mail(id, clock::now()))
        })
        .await?;
        let search = PartSearch {
            caller: caller.clone(),
            arrival,
            view: view.clone(),
            places,
            without_records: (is_empty && names_accounts).then(|| accounts.clone()),
            unasked: submission.unasked.named,
        };
        let records = self.find_parts(search, asked_order.priority);
        let (found, elsewhere, latest) = tokio::join!(
            Box::pin(records),
            self.elsewhere(jurisdiction, &accounts, digest),
            wait_for_checks(&self.cluster, view.clone()),
        );
        let (records, missing) = found?;
        warnings.extend(missing.iter().filter_map(WarningLine::part_missing));
        let detail = RequestDetail {
            elsewhere: Some(elsewhere),
            records,
            entered_before: Some(submission.was_entered_before),
            ..views::detail(&latest)
        };
        Ok(EntryReply {
            detail: Some(detail),
            warnings,
        })
    }

    /// Returns the lead of an order with accounts, unless `view` is there, or its case has or expects
    /// a request there. A search needs no such check, because the order lacks every allowed one.
    async fn missing_lead(
        &self,
        order: &Order,
        view: &RequestView,
        case: Option<&Case>,
    ) -> Option<Jurisdiction> {
        let lead = self.leads().await.ok()?.of_order(order)?;
        let is_entered = lead == view.request.jurisdiction
            || case.is_some_and(|case| {
                let mut entries = case.current_entries();
                entries.any(|entry| entry.jurisdiction == lead && !entry.is_search)
                    || case.mail.versions.missing.contains(&(lead, false))
            });
        let accounts = Demand::disclosure(order.forum, &order.scope.subjects).accounts;
        let is_needed = !accounts.is_empty() && view.request.purpose != Purpose::Search;
        (is_needed && !is_entered).then_some(lead)
    }

    /// Returns where an entered order's accounts have records, and the requests that it lacks. The reply to
    /// an emergency does not wait for a slow jurisdiction, which stays missing until its look-up succeeds.
    async fn find_parts(
        self: &Arc<Self>,
        search: PartSearch,
        priority: Priority,
    ) -> Result<(Option<RecordPlaces>, Vec<MissingPart>), Problem> {
        let (desk, arrival, here) = (
            self.clone(),
            search.arrival,
            search.view.request.jurisdiction,
        );
        let unfinished = search.without_records.is_some().then(|| RecordPlaces {
            unknown: self
                .custodies
                .keys()
                .copied()
                .filter(|place| *place != here)
                .collect(),
            ..RecordPlaces::default()
        });
        let looking = tokio::spawn(async move {
            let PartSearch {
                caller,
                view,
                places,
                unasked,
                ..
            } = &search;
            let records = match &search.without_records {
                Some(accounts) => desk.record_places(caller, accounts, view, unasked).await,
                None => None,
            };
            let looking = desk.look_for_parts(caller, arrival, view, places, records.as_ref());
            let missing = Box::pin(looking).await.inspect_err(|problem| {
                tracing::warn!(
                    ?problem,
                    "cannot finish the look-ups in other jurisdictions"
                );
            })?;
            Ok((records, missing))
        });
        let patience = match priority {
            Priority::Emergency => LOOKUP_TIMEOUT,
            Priority::Routine | Priority::High => Duration::MAX,
        };
        if let Ok(found) = tokio::time::timeout(patience, looking).await {
            let reason =
                "the look-ups in other jurisdictions were interrupted: send the same call again";
            return found.map_err(|_| {
                Problem::new(
                    StatusCode::SERVICE_UNAVAILABLE,
                    "call",
                    "unavailable",
                    reason,
                )
            })?;
        }
        let case = arrival
            .and_then(|id| self.inbox.get(id))
            .filter(Case::is_partly_entered);
        Ok((
            unfinished,
            case.map_or_else(Vec::new, |case| case.missing_parts()),
        ))
    }

    /// Returns the pseudonym key of each jurisdiction in which the desk enters requests.
    pub(super) fn pseudonym_keys(&self) -> BTreeMap<Jurisdiction, &PseudonymKey> {
        self.custodies
            .iter()
            .map(|(jurisdiction, custody)| (*jurisdiction, &custody.pseudonyms))
            .collect()
    }

    /// Looks up where the accounts have records, after their request found none. Only jurisdictions
    /// whose pseudonym keys the desk has can be checked. One that may have lost such records counts
    /// as unknown, and so do the `unasked` ones.
    async fn record_places(
        &self,
        caller: &Identity,
        accounts: &[String],
        view: &RequestView,
        unasked: &[Jurisdiction],
    ) -> Option<RecordPlaces> {
        let case = attributed(&view.request.reference, &caller.id);
        let asked = AskedAccounts {
            accounts,
            line: &view.request.lookup_line()?,
            case: &case,
        };
        let mut keys = self.pseudonym_keys();
        keys.retain(|place, _| !unasked.contains(place));
        let holdings = look_for_records(&self.cluster, &keys, asked)
            .await
            .ok()?
            .without(view.request.jurisdiction);
        let (found, mut empty) = (holdings.found(), holdings.empty());
        let inquiry = Inquiry::of_lookup(&view.request.scope);
        let mut unknown = inquiry.doubtful_places(&self.cluster, empty.clone()).await;
        empty.retain(|place| !unknown.contains(place));
        unknown.extend(holdings.unknown.into_keys());
        Some(RecordPlaces {
            found,
            empty,
            unknown,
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
            .filter(|(jurisdiction, _)| **jurisdiction != here)
            .map(|(jurisdiction, custody)| async move {
                let subjects = accounts
                    .iter()
                    .map(|account| named_pseudonym(&custody.pseudonyms, account));
                let found = find_requests(&self.cluster, *jurisdiction, subjects.collect(), order);
                (
                    *jurisdiction,
                    tokio::time::timeout(LOOKUP_TIMEOUT, found).await,
                )
            });
        let mut elsewhere = Elsewhere {
            requests: Vec::new(),
            missing: Vec::new(),
        };
        for (jurisdiction, found) in futures::future::join_all(asked).await {
            match found {
                Ok(Ok(list)) => elsewhere
                    .requests
                    .extend(list.requests.into_iter().map(views::elsewhere)),
                _ => elsewhere.missing.push(jurisdiction),
            }
        }
        elsewhere
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_entry_with_other_findings_is_a_change() {
        let nobody = Some(r#"{"protected": []}"#);
        let lawyer = Some(r#"{"protected": ["lawyer"]}"#);
        for (entered, repeated, is_change) in [
            (nobody, lawyer, true),
            (Some(NO_FINDINGS), lawyer, true),
            (lawyer, Some(r#"{"protected":["lawyer"]}"#), false),
            (lawyer, Some(NO_FINDINGS), false),
            (lawyer, None, false),
        ] {
            let found = changes_findings(entered, repeated);
            assert_eq!(found, is_change, "{entered:?} {repeated:?}");
        }
    }
}
