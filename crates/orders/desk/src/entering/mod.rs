//! Sends one request to the vaults, and records it in its case.
//!
//! ```text
//! elsewhere   the look-ups in other jurisdictions that follow
//! ```

mod elsewhere;

use std::sync::Arc;

use axum::http::StatusCode;
use bailiwick_api::desk::{EnterFound, EnterRequest, RequestDetail};
use bailiwick_api::schema::{Described, Object, Schemas, words};
use bailiwick_case::{Case, Change, EnteredOrder, Entry, PartChange, kept_call};
use bailiwick_casework::entry::{Entered, read_package};
use bailiwick_casework::entry_plan::PlannedRequest;
use bailiwick_casework::further_parts::OrderPart;
use bailiwick_casework::reading::wait_for_checks;
use bailiwick_casework::review::views;
use bailiwick_casework::submission::{
    Duplicates, NamesakeCheck, Options, Submission, Warning, adapt_lead, add_arrival, submit,
};
use bailiwick_daemon::access::Access;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::{IntakeFindings, Order};
use bailiwick_service::access::{AccessRole, Service};
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Identity, Jurisdiction, Name};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Desk;
use crate::access::{PERSON, attributed};
use crate::entry_reply::{EntryReply, WarningLine, submission_problem, warning_lines};
use crate::missing_parts::EntryPlaces;
use elsewhere::PartSearch;

/// The field of an arrival's notes in which a clerk types the order's subjects.
const TYPED_SUBJECTS: &str = "scope.subjects";
/// The JSON of findings in which the clerk has answered no question.
const NO_FINDINGS: &str = "{}";

/// The parameters of a call that enters a request.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct EntryPlace {
    jurisdiction: Jurisdiction,
    arrival: Option<Digest>,
    clerk: Option<Name>,
}

impl From<EntryPlace> for EnterIn {
    fn from(place: EntryPlace) -> Self {
        Self {
            jurisdiction: place.jurisdiction,
            arrival: place.arrival,
            only: None,
            clerk: place.clerk,
        }
    }
}

/// The parameters of an entry or, with `only`, of its preparation.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct EnterIn {
    pub(crate) jurisdiction: Jurisdiction,
    pub(crate) arrival: Option<Digest>,
    pub(crate) only: Option<Preparation>,
    pub(crate) clerk: Option<Name>,
}

/// A step that comes before entering an order in several jurisdictions.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Preparation {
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

impl EntryPlace {
    fn fields(schemas: &mut Schemas) -> Object {
        let arrival = "The arrival that has the order's files. Once the order is entered, the arrival is no longer listed.";
        let clerk = "For a scanned order, the caseworker who signs its transcription. The request is entered in \
                     that person's name, who can then neither call the authority back nor review. An order \
                     with its authority's electronic seal needs no transcription, and is entered in the caller's name.";
        Object::new("Where to enter a request, and the arrival that it comes from.")
            .field::<Jurisdiction>(schemas, "jurisdiction", "The jurisdiction.", false)
            .field::<Option<Digest>>(schemas, "arrival", arrival, false)
            .field::<Option<Name>>(schemas, "clerk", clerk, false)
    }
}

impl Described for EntryPlace {
    const NAME: Option<&'static str> = Some("EntryPlace");

    fn schema(schemas: &mut Schemas) -> Value {
        Self::fields(schemas).finish(true)
    }
}

impl Described for EnterIn {
    const NAME: Option<&'static str> = Some("EnterIn");

    fn schema(schemas: &mut Schemas) -> Value {
        let only = "By default, the request is only checked. With `announce`, the arrival's case also stays \
                    open until the request is entered.";
        EntryPlace::fields(schemas)
            .field::<Option<Preparation>>(schemas, "only", only, false)
            .finish(true)
    }
}

/// A call that enters one request.
#[derive(Clone, Copy)]
pub(crate) struct EntryCall<'a> {
    pub(crate) caller: &'a Identity,
    pub(crate) parameters: &'a EnterIn,
    pub(crate) ask: &'a EnterRequest,
    /// The whole body, if the request is about the people whom searches have found.
    pub(crate) found: Option<&'a EnterFound>,
}

/// An entry that has passed its checks.
struct CheckedEntry<'a> {
    call: EntryCall<'a>,
    order: Order,
    is_signed: bool,
    is_search: bool,
    /// Whether the approvers would accept a signed transcription.
    takes_transcription: bool,
    /// The case as it was before the request was sent.
    case: Option<Case>,
    /// The number of corrections that the case had when the call began.
    corrections: usize,
}

impl CheckedEntry<'_> {
    fn typed_subjects(&self) -> &str {
        self.case
            .iter()
            .flat_map(|case| &case.notes.typed)
            .find(|field| field.name == TYPED_SUBJECTS)
            .map_or("", |field| field.value.as_str())
    }

    /// Returns the warnings about the case. They depend only on what is stored, so a call that
    /// follows an announcement or a lost reply gets them too.
    fn warnings(&self) -> Vec<WarningLine> {
        let EntryCall {
            parameters, ask, ..
        } = self.call;
        let mut warnings = Vec::new();
        if parameters.only != Some(Preparation::Check)
            && let Some(case) = &self.case
        {
            for request in &case.mail.versions.retyped {
                warnings.push(WarningLine::replaces_request(*request));
            }
            if case.has_other_order(&self.order) {
                warnings.push(WarningLine::shares_case());
            }
        }

        let needs_files = !self.is_signed || self.order.documents != attachments_digest(&[]);
        if parameters.arrival.is_some() && needs_files && ask.attachments.is_empty() {
            warnings.push(WarningLine::attachments_missing());
        }

        warnings
    }
}

/// The vaults' answer to an entry.
struct SentRequest {
    submission: Submission,
    /// Whether the request has this call's text. If an earlier call created it, it may have
    /// another.
    has_own_text: bool,
    /// Whether it has this call's scope.
    has_own_scope: bool,
    accounts: Vec<String>,
    /// The digest by which the order's ticket names it.
    order: Option<Digest>,
    /// Whether the order has a seal, and so was not entered in the name of the call's clerk.
    is_sealed: bool,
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
    /// Enters a request, and looks for related requests in other jurisdictions.
    pub(crate) async fn enter(
        self: &Arc<Self>,
        call: EntryCall<'_>,
        entered: Entered,
    ) -> Result<EntryReply, Problem> {
        let entry = self.check_entry(call, &entered).await?;
        if call.parameters.only.is_some() {
            return Ok(EntryReply {
                detail: None,
                warnings: entry.warnings(),
            });
        }

        let sent = Box::pin(self.send_request(&entry, entered)).await?;
        let submission = &sent.submission;
        let view = &sent.submission.view;
        let mut warnings = warning_lines(&submission.warnings)?;
        warnings.extend(self.note_clerk(&entry, &sent).await?);

        let places = EntryPlaces::new(
            self,
            &entry.order,
            call.ask,
            view,
            &submission.unasked.named,
        )
        .await;

        warnings.extend(self.repetition_warnings(&entry, &sent));
        warnings.extend(entry.warnings());
        let lead = self
            .missing_lead(&entry.order, view, entry.case.as_ref())
            .await;
        warnings.extend(lead.map(WarningLine::lead_missing));
        self.record_entry(&entry, &sent, &places).await?;

        let accounts = &sent.accounts;
        let names_accounts = !entry.is_search && call.found.is_none();
        let search = PartSearch {
            caller: call.caller.clone(),
            arrival: call.parameters.arrival,
            view: view.clone(),
            places,
            without_records: (view.selection.count == 0 && names_accounts)
                .then(|| accounts.clone()),
            unasked: submission.unasked.named.clone(),
        };
        let part = OrderPart::Request(Box::new(view.clone()));
        let (found, elsewhere, latest, ()) = tokio::join!(
            Box::pin(self.find_parts(search, entry.order.priority)),
            self.elsewhere(call.parameters.jurisdiction, accounts, sent.order),
            wait_for_checks(&self.cluster, view.clone()),
            self.count_order_once(part, Some(entry.order.scope.clone())),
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

    /// Checks an entry against its case, and prepares the case for it.
    async fn check_entry<'a>(
        &self,
        call: EntryCall<'a>,
        entered: &Entered,
    ) -> Result<CheckedEntry<'a>, Problem> {
        let (order, is_signed) = read_package(&call.ask.package)?;
        let mut entry = CheckedEntry {
            call,
            order,
            is_signed,
            is_search: entered.request.purpose == Purpose::Search,
            takes_transcription: self.takes_transcription(entered),
            case: None,
            corrections: 0,
        };
        let here = call.parameters.jurisdiction;
        let Some(id) = call.parameters.arrival else {
            return Ok(entry);
        };

        entry.corrections = self
            .inbox
            .get(id)
            .map_or(0, |case| case.mail.versions.count());
        self.check_version(id, &call.ask.attachments).await?;
        self.replace_outdated(id, &entry).await?;
        entry.case = self.inbox.get(id);

        let is_announced = match call.parameters.only {
            Some(step) => step == Preparation::Announce,
            // If this call fails, the other jurisdictions' requests must not pass for the whole
            // order.
            None => entry
                .case
                .iter()
                .flat_map(Case::current_entries)
                .any(|other| other.jurisdiction != here),
        };

        if is_announced {
            self.change(id, Change::Announced(here, entry.is_search))
                .await?;
        }

        Ok(entry)
    }

    /// Stops the requests that were entered from the case `id` for another text of its order. A
    /// mere check stops nothing.
    async fn replace_outdated(&self, id: Digest, entry: &CheckedEntry<'_>) -> Result<(), Problem> {
        let EntryCall {
            caller,
            parameters,
            ask,
            found,
        } = entry.call;

        let outdated = self.inbox.get(id).map_or(Vec::new(), |case| {
            case.outdated_by(&entry.order, entry.is_search, entry.is_signed)
        });
        if found.is_some() && outdated.iter().any(|(_, was_search)| *was_search) {
            let reason = "the order has been changed, and needs a new search";
            return Err(Problem::new(
                StatusCode::CONFLICT,
                "found",
                "order_changed",
                reason,
            ));
        }

        if outdated.is_empty() || parameters.only == Some(Preparation::Check) {
            return Ok(());
        }

        // A later generation is entered in one jurisdiction only, so the case then lacks the
        // others.
        let only_in = ask
            .generation
            .filter(|number| *number > 1)
            .map(|_| parameters.jurisdiction);

        let by = caller.id.clone();
        self.change(
            id,
            Change::Retyped {
                outdated,
                by,
                only_in,
            },
        )
        .await?;

        self.stop_requests(id).await
    }

    async fn send_request(
        &self,
        entry: &CheckedEntry<'_>,
        mut entered: Entered,
    ) -> Result<SentRequest, Problem> {
        let EntryCall {
            caller,
            parameters,
            ask,
            ..
        } = entry.call;
        let case = entry.case.as_ref();
        let files = self.order_files(parameters.arrival, ask).await?;
        let named_clerk = parameters
            .clerk
            .as_ref()
            .filter(|clerk| **clerk != caller.id);

        // A sealed order would go on without the clerk's signature, so it must not bear her name.
        let is_sealed = named_clerk.is_some() && self.is_sealed(&entered, &files).await?;
        if is_sealed {
            entered.request.entered_by = caller.id.clone();
        } else if let Some((clerk, id)) = named_clerk.zip(parameters.arrival) {
            let role = AccessRole::Program.as_str();
            let object = format!("{id}/{clerk}");
            let access = Access::new(caller.id.as_str(), role, "name-clerk", &object);
            self.record_access(access).await?;
        }

        let arrived_at = case.map(Case::version_received_at);

        // The answered request of an earlier version must not stand in for the corrected one.
        let is_again = ask.again == Some(true)
            || case.is_some_and(|case| case.mail.versions.has_answered_request);
        let policies: Vec<_> = self.policies.values().map(|file| &file.policy).collect();
        let entered = add_arrival(entered, arrived_at);
        let mut own = adapt_lead(&self.cluster, entered, policies.clone()).await?;

        // Approvers would otherwise take a correction with a later date for a new order.
        if own.ordered_last_address().is_some() {
            let version = case.map_or(1, |case| case.generation_of(&own));
            own.request.generation = own.request.generation.max(version);
        }

        let entered_in: Vec<_> = case
            .into_iter()
            .flat_map(Case::standing_entries)
            .map(|part| part.jurisdiction)
            .collect();
        let options = Options {
            trust: &self.trust,
            pseudonyms: &self.custody(parameters.jurisdiction)?.pseudonyms,
            all_pseudonyms: &self.pseudonym_keys(),
            forum_policy: self.forum_policy(own.request.forum, Some(own.request.jurisdiction)),
            policies: &policies,
            files: &files,
            received_at: arrived_at,
            entered_in: &entered_in,
            duplicates: Duplicates::from_again(is_again),
            namesake_check: Some(NamesakeCheck {
                keys: self.pseudonym_keys(),
                case: &attributed(&own.request.reference, &caller.id),
            }),
        };

        let document = own.document.digest();
        let scope = own.request.scope.clone();
        let accounts = own.document.accounts.clone();
        let order = own.ticket.as_ref().map(|ticket| ticket.order);
        let submitted = submit(&self.cluster, own.with_reach(policies.clone()), options).await;
        let submission = submitted.map_err(submission_problem)?;

        Ok(SentRequest {
            has_own_text: submission.view.request.documents == document,
            has_own_scope: submission.view.request.scope == scope,
            submission,
            accounts,
            order,
            is_sealed,
        })
    }

    /// Records the program that has entered a request in a clerk's name, or returns what is wrong
    /// with the name.
    async fn note_clerk(
        &self,
        entry: &CheckedEntry<'_>,
        sent: &SentRequest,
    ) -> Result<Option<WarningLine>, Problem> {
        let EntryCall {
            caller, parameters, ..
        } = entry.call;
        let view = &sent.submission.view;
        let named = parameters
            .clerk
            .as_ref()
            .filter(|clerk| **clerk != caller.id && !sent.is_sealed);

        let is_callers = view.request.entered_by == caller.id;
        let needs_clerk = caller.role != PERSON && entry.takes_transcription;
        Ok(
            if named.is_some_and(|clerk| *clerk != view.request.entered_by) {
                Some(WarningLine::clerk_not_applied())
            } else if named.is_some() && sent.has_own_text {
                let typed = PartChange::TypedBy(caller.id.clone());
                self.change_part((parameters.jurisdiction, view.id), typed)
                    .await?;
                None
            } else if sent.is_sealed && is_callers {
                Some(WarningLine::clerk_not_needed())
            } else {
                let cannot_sign = !self.can_transcribe(parameters.jurisdiction, &caller.id);
                (needs_clerk && is_callers && cannot_sign).then(WarningLine::clerk_missing)
            },
        )
    }

    /// Returns the warnings about an order that has been entered before.
    fn repetition_warnings(
        &self,
        entry: &CheckedEntry<'_>,
        sent: &SentRequest,
    ) -> Vec<WarningLine> {
        let ask = entry.call.ask;
        let view = &sent.submission.view;
        let mut warnings = Vec::new();
        for warning in &sent.submission.warnings {
            if let Warning::BeforeRestore(since) = warning {
                let answered = self.inbox.answered_before(view, *since);
                warnings.extend(answered.map(WarningLine::answered_before));
            }
        }

        let order = Order::parse(&ask.package.order);

        // The period of an order for current data depends on the moment of entry.
        let is_current = order.as_ref().is_ok_and(|order| order.scope.is_current);
        let is_same_scope = is_current || sent.has_own_scope;

        let is_same_order = match self.inbox.of_request(view.request.jurisdiction, view.id) {
            Some((_, _, kept)) => {
                Order::parse(&kept.order) == order
                    && (kept.typed_subjects.is_empty()
                        || kept.typed_subjects == entry.typed_subjects())
                    && !changes_findings(kept.findings.as_deref(), ask.findings.as_deref())
            }
            None => sent.has_own_text,
        };
        if sent.submission.was_entered_before && !(is_same_order && is_same_scope) {
            warnings.push(WarningLine::not_applied());
        }

        warnings
    }

    /// Records the request in its case, and in the yearly figures.
    async fn record_entry(
        &self,
        entry: &CheckedEntry<'_>,
        sent: &SentRequest,
        places: &EntryPlaces,
    ) -> Result<(), Problem> {
        let EntryCall {
            caller,
            parameters,
            ask,
            ..
        } = entry.call;
        let view = &sent.submission.view;
        let request = (parameters.jurisdiction, view.id);
        let arrival = parameters.arrival;
        let is_empty = view.selection.count == 0;

        if is_empty {
            let unasked = sent.submission.unasked.clone();
            self.change_part(request, PartChange::Unasked(unasked))
                .await?;
        }

        if let Some(id) = arrival {
            if sent.has_own_text && entry.takes_transcription {
                self.keep_call(id, entry.call, view).await?;
            }

            let order = sent.has_own_text.then(|| EnteredOrder {
                order_id: sent.order,
                jurisdiction: request.0,
                request: request.1,
                order: ask.package.order.clone(),
                typed_subjects: entry.typed_subjects().to_owned(),
                findings: Some(ask.findings.as_deref().unwrap_or(NO_FINDINGS).to_owned()),
                files: ask.attachments.clone(),
                is_search: entry.is_search,
            });
            let entered = Entry {
                request,
                order,
                corrections: entry.corrections,
                is_search: entry.is_search,
                is_signed: entry.is_signed,
                clerk: (caller.role == PERSON).then(|| caller.id.clone()),
                places: places.for_case(),
            };
            self.change(id, Change::Entered(Box::new(entered))).await?;
        }

        // Only the console needs a list of the requests that still await a reply. A case management
        // system keeps its own.
        let is_due = self.config.console.is_some();
        let view = view.clone();
        let order = Order::parse(&ask.package.order).ok();

        self.in_inbox(move |inbox| {
            inbox.note_request(&view, order.as_ref(), arrival, is_due, clock::now())
        })
        .await
    }

    /// Keeps the call of a request, so that a colleague can repeat it if its clerk does not sign
    /// the transcription.
    async fn keep_call(
        &self,
        id: Digest,
        call: EntryCall<'_>,
        view: &RequestView,
    ) -> Result<(), Problem> {
        if self.config.console.is_none() {
            return Ok(());
        }
        let kept = PlannedRequest {
            jurisdiction: call.parameters.jurisdiction,
            request: call.found.is_none().then(|| call.ask.clone()),
            found: call.found.cloned(),
            periods: None,
        };
        let name = kept_call(view.id);
        self.in_inbox(move |inbox| inbox.write(id, &name, &serde_json::to_vec(&kept)?))
            .await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// If `only` were ignored, a call that means to check a request would enter it.
    #[test]
    fn only_a_preparation_takes_the_parameter_only() {
        let mut parameters = serde_json::json!({"jurisdiction": "DE"});
        assert!(EntryPlace::deserialize(&parameters).is_ok());

        parameters["only"] = "check".into();
        assert!(EntryPlace::deserialize(&parameters).is_err());
        assert!(EnterIn::deserialize(&parameters).is_ok());
    }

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
