//! The desk's HTTP handlers for clerks' work other than entering orders: call-backs, letters,
//! notifications, the rights panel's cases, and previews of the records that an order would match.
//!
//! Statements about a case are signed by the person who makes them, and are handled in `requests`
//! and `signers`.

use axum::http::StatusCode;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::reply::is_wrongly_entered;
use bailiwick_answer::{Heading, Reply};
use bailiwick_api::desk::{
    AskedHoldings, EnteredRequest, LetterKind, LetterPart, LetterText, Nothing, OfJurisdiction,
    OfRequest, OfficeDetail, OfficePart, Task, TaskKind, TaskList,
};
use bailiwick_api::moment::Moment;
use bailiwick_api::order::PendingStep;
use bailiwick_api::queue::{QueueEntry, Urgency};
use bailiwick_api::request::{RequestState, RequestView};
use bailiwick_casework::comparison::{NOT_COMPARED, awaits_comparison};
use bailiwick_casework::confirmations::ConfirmationLookup;
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::coverage::Coverage;
use bailiwick_casework::letter::Draft;
use bailiwick_casework::lookup::{LookupReply, Spellings};
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::mail::is_mail;
use bailiwick_casework::reading::{NOT_READ, wait_for_reading};
use bailiwick_casework::review::views;
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::intake::{Intake, read_request, scope_line};
use bailiwick_client::office_queue::office_queue;
use bailiwick_client::search::search_gaps;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::{ErrorCause, Policy, Register};
use bailiwick_service::access::Post;
use bailiwick_service::clock;
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::named_pseudonym;
use bailiwick_types::limits::{SCOPE_LINES, TEXT_BYTES};
use bailiwick_types::{Jurisdiction, Name, Timestamp};

use super::Desk;
use super::access::attributed;
use super::others_requests::records_wait;

/// The maximum number of one jurisdiction's requests that appear in the clerks' to-do list, most
/// urgent first. The rights panel has a separate limit of the same size.
pub(super) const MAX_TASKS: u32 = 200;
/// The maximum number of requests in progress that are shown next to the clerks' to-do list.
const MAX_LISTED_REQUESTS: usize = 100;

pub(super) async fn office(desk: Call<Desk>, part: OfficePart) -> Result<OfficeDetail, Problem> {
    let as_clerk = desk.reach(&desk.caller, Post::Clerk)?;
    Ok(OfficeDetail {
        name: desk.config.name.clone(),
        jurisdictions: desk
            .custodies
            .keys()
            .copied()
            .filter(|jurisdiction| as_clerk.covers(*jurisdiction))
            .collect(),
        recipients: desk.recipients.keys().cloned().collect(),
        authorities: match part.titles {
            Some(false) => Vec::new(),
            _ => views::titles(&desk.register.get()),
        },
    })
}

impl Desk {
    /// Returns an authority's call-back contact from the desk's register. An order also gives a
    /// number, but a forger would supply a false one.
    pub(super) fn contact(&self, forum: Jurisdiction, authority: &Name) -> Option<String> {
        let register = self.register.get();
        let known = register.authority(authority)?;
        (known.forum == forum).then(|| known.callback_contact.clone())
    }

    /// Returns the to-do items, such as a call-back, that people have to carry out for an open
    /// request.
    fn tasks_of(&self, entry: &QueueEntry, now: Timestamp) -> Vec<Task> {
        let task = |step: &PendingStep| {
            let (kind, by) = TaskKind::for_step(step)?;
            let mut due = by.unwrap_or(entry.due);
            // The time allowed for the enforcing authority to object, or for another authority to
            // validate the order, is not shortened by the provider's own deadline for the arrival.
            if !matches!(kind, TaskKind::Clearance | TaskKind::Validation) {
                due = self
                    .due_since_arrival(entry.jurisdiction, entry.id, due.0)
                    .into();
            }
            Some(Task {
                kind,
                jurisdiction: entry.jurisdiction,
                request: entry.id,
                forum: entry.forum,
                authority: entry.authority.clone(),
                reference: entry.reference.clone(),
                due,
                overdue: due.0 <= now,
                emergency: entry.priority == Some(Urgency::Emergency),
                contact: needs_contact(kind)
                    .then(|| self.contact(entry.forum, &entry.authority))
                    .flatten(),
            })
        };
        entry.steps().iter().filter_map(task).collect()
    }

    /// Builds the task of writing to the authority about a request that has ended.
    fn letter_about(&self, view: &RequestView, now: Timestamp) -> Task {
        let request = &view.request;
        let case = view.case.as_ref();
        let due = self.reply_due(&views::unsignable(view));
        Task {
            kind: TaskKind::Letter,
            jurisdiction: request.jurisdiction,
            request: view.id,
            forum: request.forum,
            authority: request.authority.clone(),
            reference: request.reference.clone(),
            due: due.into(),
            overdue: due <= now,
            emergency: case.is_some_and(|case| case.ticket.priority == Urgency::Emergency),
            contact: self.contact(request.forum, &request.authority),
        }
    }

    /// Reads the details of a request's order from the inbox. If the order was entered elsewhere,
    /// they stay blank for the clerk to fill in.
    pub(super) async fn order_said(&self, of: OfRequest) -> Result<OrderSaid, Problem> {
        let Some((id, arrival, entry)) = self.inbox.of_request(of.jurisdiction, of.request) else {
            return Ok(OrderSaid::default());
        };
        let mut said = self
            .in_inbox(move |inbox| {
                let files = arrival.files.iter();
                let files = files.filter_map(|digest| inbox.file(id, digest).ok());
                // The mail service has extracted the attachments, so the desk need not parse e-mails.
                let files = files.filter(|file| !(arrival.is_mailed() && is_mail(file)));
                Ok(OrderSaid::of_kept(&entry.order, files))
            })
            .await?;
        if let Some(id) = said
            .validated_by
            .as_ref()
            .and_then(|id| id.parse::<Name>().ok())
        {
            said.validated_by = Some(title(&self.register.get(), &id));
        }
        Ok(said)
    }

    /// Builds the heading of a letter about a request.
    pub(super) fn heading(&self, view: &RequestView) -> Heading {
        Heading {
            sender: self.config.letterhead.clone(),
            signatory: self.config.signatory.clone(),
            authority: title(&self.register.get(), &view.request.authority),
            reference: view.request.reference.clone(),
            case: self.case_number(view.request.jurisdiction, view.id),
            received_at: self
                .inbox
                .of_request(view.request.jurisdiction, view.id)
                .map_or(view.logged_at, |(_, arrival, _)| arrival.received_at),
            written_at: clock::now(),
        }
    }
}

/// Returns an authority's display name, or its id if the register has no display name for it.
pub(super) fn title(register: &Register, authority: &Name) -> String {
    register
        .titles()
        .get(authority)
        .cloned()
        .unwrap_or_else(|| authority.to_string())
}

/// Converts an entry of the review queue to a line of the desk's list of requests.
fn queued_line(entry: &QueueEntry) -> EnteredRequest {
    EnteredRequest {
        jurisdiction: entry.jurisdiction,
        request: entry.id,
        authority: entry.authority.clone(),
        reference: entry.reference.clone(),
        state: entry.state,
        lapses: entry.lapses,
        purpose: Some(entry.purpose),
        due: Some(entry.due),
        emergency: Some(entry.priority == Some(Urgency::Emergency)),
    }
}

/// Converts a request that has left the review queue to a line of the desk's list of requests.
pub(super) fn approved_line(view: &RequestView) -> EnteredRequest {
    let request = &view.request;
    let case = view.case.as_ref();
    let due = case.and_then(|case| case.decide_by);
    EnteredRequest {
        jurisdiction: request.jurisdiction,
        request: view.id,
        authority: request.authority.clone(),
        reference: request.reference.clone(),
        state: view.state,
        lapses: request.not_after.into(),
        purpose: Some(request.purpose),
        due: Some(
            due.map_or(request.not_after, |due| due.min(request.not_after))
                .into(),
        ),
        emergency: Some(case.is_some_and(|case| case.ticket.priority == Urgency::Emergency)),
    }
}

/// Returns whether this kind of item on the clerks' to-do list requires contacting the issuing
/// authority.
fn needs_contact(kind: TaskKind) -> bool {
    matches!(
        kind,
        TaskKind::CallBack | TaskKind::Correction | TaskKind::Signature | TaskKind::Validation
    )
}

pub(super) async fn tasks(desk: Call<Desk>, _: Nothing) -> Result<TaskList, Problem> {
    let now = clock::now();
    let own = desk.last_views.still_open(&desk.inbox);
    let queue = office_queue(&desk.cluster, MAX_TASKS, &own).await?;
    let entries = queue.entries.iter();
    let mut list = TaskList {
        tasks: entries
            .clone()
            .flat_map(|entry| desk.tasks_of(entry, now))
            .collect(),
        more: queue.more,
        more_panel: queue.more_panel,
        missing: queue.missing,
        entered: entries
            .filter(|entry| desk.inbox.is_due((entry.jurisdiction, entry.id)))
            .map(queued_line)
            .collect(),
    };
    for view in desk
        .last_views
        .beyond(&desk.cluster, &desk.inbox, &queue.waiting)
        .await
    {
        if view.state.is_end() {
            list.tasks.push(desk.letter_about(&view, now))
        } else {
            list.entered.push(approved_line(&view))
        }
    }
    list.entered.extend(desk.others.to_open(&desk.inbox));
    let as_clerk = desk.reach(&desk.caller, Post::Clerk)?;
    let on_panel = desk.reach(&desk.caller, Post::Panel)?;
    list.entered
        .retain(|request| as_clerk.covers(request.jurisdiction));
    list.tasks.retain(|task| {
        as_clerk.covers(task.jurisdiction)
            || (task.kind == TaskKind::Panel && on_panel.covers(task.jurisdiction))
    });
    list.tasks.sort_by_key(|task| (!task.emergency, task.due));
    for request in &mut list.entered {
        let since_arrival = |due: Moment| {
            desk.due_since_arrival(request.jurisdiction, request.request, due.0)
                .into()
        };
        request.due = request.due.map(since_arrival);
    }
    list.more |= shorten(&mut list.entered, now);
    Ok(list)
}

/// Sorts the requests by urgency, and truncates the list. Emergencies come first, then requests
/// whose records or answers are waiting. Requests whose records were not opened in time come last.
/// Returns whether any waiting request was cut off.
fn shorten(entered: &mut Vec<EnteredRequest>, now: Timestamp) -> bool {
    let is_missed = |request: &EnteredRequest| {
        request.state == RequestState::Disclosed && request.lapses.0 <= now
    };
    let waits = |request: &EnteredRequest| request.state.is_disclosed() && !is_missed(request);
    entered.sort_by_key(|request| {
        let due = request.due.unwrap_or(request.lapses);
        (
            request.emergency != Some(true),
            is_missed(request),
            !waits(request),
            due,
        )
    });
    let more = entered.get(MAX_LISTED_REQUESTS).is_some_and(waits);
    entered.truncate(MAX_LISTED_REQUESTS);
    more
}

pub(super) async fn letter(
    desk: Call<Desk>,
    asked: OfRequest,
    part: LetterPart,
) -> Result<LetterText, Problem> {
    write_letter(&desk, asked, &part, Reply::about).await
}

/// Only the recipient sees a search's result, so the desk takes the clerk's word that it is empty.
pub(super) async fn nobody_found(
    desk: Call<Desk>,
    asked: OfRequest,
    part: LetterPart,
) -> Result<LetterText, Problem> {
    write_letter(&desk, asked, &part, Reply::nobody_found).await
}

async fn write_letter(
    desk: &Call<Desk>,
    asked: OfRequest,
    part: &LetterPart,
    reply: fn(&RequestView, bailiwick_answer::Language) -> Option<Reply>,
) -> Result<LetterText, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let order = desk.order_said(asked).await?;
    if awaits_comparison(&view, &order.targets) {
        let reason = format!("{NOT_COMPARED}: a colleague states that on the request's page");
        return Err(Problem::new(
            StatusCode::CONFLICT,
            "request",
            "not_compared",
            &reason,
        ));
    }
    let (view, is_unread) = wait_for_reading(&desk.cluster, view).await;
    if is_unread {
        return Err(Problem::new(
            StatusCode::CONFLICT,
            "request",
            "no_letter",
            NOT_READ,
        ));
    }
    let language = match &part.language {
        None => order.language(None, Some(&view)),
        Some(code) => code
            .parse()
            .map_err(|_| Problem::input("language", "unknown", "neither en, fr nor de"))?,
    };
    let reply = reply(&view, language).ok_or_else(|| {
        let reason = if is_wrongly_entered(&view) {
            "members refused how the request was entered, and not the order: enter it again"
        } else {
            "nothing in its state is for the authority to be told"
        };
        Problem::new(StatusCode::CONFLICT, "request", "no_letter", reason)
    })?;
    let places: Vec<Jurisdiction> = desk.custodies.keys().copied().collect();
    let custody = desk.custodies.get(&asked.jurisdiction);
    let key = custody.map(|custody| &custody.pseudonyms);
    let coverage = Coverage::find(&desk.cluster, &view, &order, key, &places).await?;
    let gaps = search_gaps(&desk.cluster, &view).await?;
    let policies: Vec<&Policy> = desk.policies.values().map(|file| &file.policy).collect();
    let draft = Draft {
        heading: desk.heading(&view),
        language,
        reply,
        order: &order,
        view: Some(&view),
        coverage: &coverage,
        gaps: &gaps,
        policies: &policies,
    };
    let other_users = desk.other_users(asked, language);
    Ok(match part.kind {
        LetterKind::Letter => draft.letter_with(&other_users),
        LetterKind::AnnexIii => {
            let explanation = (!other_users.is_empty()).then(|| other_users.join(" "));
            draft.form(certificate(&view)?, explanation.as_deref(), false)
        }
    })
}

/// Returns the kind of European order that a request is for.
fn certificate(view: &RequestView) -> Result<Certificate, Problem> {
    view.case
        .as_ref()
        .and_then(|case| Certificate::of(&case.ticket.instrument))
        .ok_or_else(|| {
            let reason = "Annex III applies only to European orders: send a letter instead";
            Problem::input("kind", "no_form", reason)
        })
}

/// The meaning of marking a request's last task as done.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Completion {
    /// The authority has been sent the request's answer or refusal.
    Reply,
    /// The request has no reply of its own, because it is a search or must be entered again.
    NoReply,
}

impl Completion {
    /// Returns `None` for a request that is open, or whose records can still be opened.
    pub(super) fn of(view: &RequestView, now: Timestamp) -> Option<Self> {
        let is_searched = view.request.purpose == Purpose::Search && view.state.is_disclosed();
        if view.state.is_open() || records_wait(view.state, view.request.not_after, now) {
            None
        } else if is_searched || is_wrongly_entered(view) {
            Some(Self::NoReply)
        } else {
            Some(Self::Reply)
        }
    }
}

pub(super) async fn mark_sent(
    desk: Call<Desk>,
    asked: OfRequest,
    _: Nothing,
) -> Result<Nothing, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let completion = Completion::of(&view, clock::now());
    let request = (asked.jurisdiction, asked.request);
    if completion.is_none() || !desk.inbox.is_due(request) {
        return Err(Problem::missing("request", "no letter about it is due"));
    }
    let by = desk.caller.id.clone();
    desk.in_inbox(move |inbox| match completion {
        Some(Completion::Reply) => inbox.note_sent(request, &by, clock::now()),
        _ => inbox.settle(request),
    })
    .await?;
    desk.refresh_notice_of(asked).await;
    Ok(Nothing {})
}

pub(super) async fn holdings(
    desk: Call<Desk>,
    asked: OfJurisdiction,
    ask: AskedHoldings,
) -> Result<LookupReply, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let spellings = Spellings::new(&ask.accounts).map_err(|error| {
        Problem::input("accounts", error.code(), &error.to_string())
            .because(ErrorCause::from(error))
    })?;
    let lines = desk.lines(jurisdiction, &ask, &spellings)?;
    let case = attributed(&ask.reference, &desk.caller.id);
    let looked = Intake::new(desk.cluster.clone())
        .accounts_with_records_under(
            (jurisdiction, &desk.custody(jurisdiction)?.pseudonyms),
            &lines,
            &case,
        )
        .await;
    Ok(match looked {
        Ok(found) => {
            let inquiry = Inquiry::of_lookup(&lines);
            let lookup = ConfirmationLookup {
                cluster: &desk.cluster,
                trust: &desk.trust,
                keys: &desk.pseudonym_keys(),
                case: &case,
            };
            let asked = AskedAccounts {
                accounts: &spellings.ids().map(str::to_owned).collect::<Vec<_>>(),
                line: &lines[0],
                case: &case,
            };
            let replaced = lookup
                .only_replaced_numbers(jurisdiction, asked, &found)
                .await;
            LookupReply {
                replaced: spellings.fully_replaced(&found, &replaced),
                may_be_lost: inquiry.is_doubtful(&desk.cluster, jurisdiction).await,
                ..spellings.reply(jurisdiction, &found)
            }
        }
        Err(_) => LookupReply::unknown(jurisdiction),
    })
}

impl Desk {
    /// Validates a call that asks whether some accounts have records, and builds a `ScopeLine` with
    /// each account's pseudonym, kinds and window.
    fn lines(
        &self,
        jurisdiction: Jurisdiction,
        ask: &AskedHoldings,
        spellings: &Spellings,
    ) -> Result<Vec<ScopeLine>, Problem> {
        let custody = self.custody(jurisdiction)?;
        if ask.kinds.is_empty() {
            return Err(Problem::input("kinds", "length", "none"));
        }
        if ask.from >= ask.to {
            let reason = "the window ends before it starts";
            return Err(Problem::input("to", "range", reason).because(ErrorCause::EndBeforeStart));
        }
        if !(1..=TEXT_BYTES).contains(&ask.reference.len()) {
            let reason = "outside 1 to 1,024 bytes";
            return Err(Problem::input("reference", "length", reason));
        }
        if !(1..=SCOPE_LINES).contains(&spellings.covered) {
            return Err(Problem::input("accounts", "length", "outside 1 to 256")
                .because(ErrorCause::AccountCount));
        }
        let line = |account: &str| {
            let subject = named_pseudonym(&custody.pseudonyms, account);
            scope_line(subject, ask.kinds.clone(), ask.from.0, ask.to.0)
        };
        Ok(spellings.ids().map(line).collect())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use bailiwick_envelope::case::Awaited;
    use bailiwick_envelope::request::DisclosureRequest;
    use bailiwick_policy::next_step::progress;
    use bailiwick_shard::office_queue::due_at_office;
    use bailiwick_testkit::requests::{in_review, request};
    use bailiwick_types::{Role, Slot};

    use super::*;

    const SOON: Timestamp = Timestamp(1_800_000_000_000_000);

    /// Builds an unsigned request that is waiting for `awaited`.
    fn waiting(awaited: Awaited) -> RequestView {
        let request = DisclosureRequest {
            not_after: SOON,
            ..request("DE")
        };
        in_review(request, awaited)
    }

    #[test]
    fn a_letter_is_addressed_to_the_authority_by_its_name() {
        let sample = include_str!("../../../config/register.toml");
        let register = Register::parse(sample).expect("the sample");
        for (id, name) in [
            ("tribunal-paris", "Tribunal judiciaire de Paris"),
            ("amtsgericht-hamburg", "amtsgericht-hamburg"),
        ] {
            let id = id.parse().expect("a name");
            assert_eq!(title(&register, &id), name);
        }
    }

    #[test]
    fn records_that_nobody_has_opened_in_time_hide_no_others() {
        let entered = |state, lapses: Timestamp| EnteredRequest {
            state,
            lapses: lapses.into(),
            ..approved_line(&waiting(Awaited::Recipient))
        };
        let hour = Duration::from_secs(3600);
        let [late, ready] =
            [SOON, SOON.plus(hour)].map(|lapses| entered(RequestState::Disclosed, lapses));
        let approved = entered(RequestState::Approved, SOON);
        let mut list = vec![late.clone(); MAX_LISTED_REQUESTS];
        list.extend([approved.clone(), ready.clone()]);
        assert!(!shorten(&mut list, SOON), "those are late");
        assert_eq!(list[..3], [ready.clone(), approved, late]);
        list.extend(vec![ready; MAX_LISTED_REQUESTS]);
        assert!(shorten(&mut list, SOON), "another one waits");
        assert_eq!(list.len(), MAX_LISTED_REQUESTS);
        let emergency = EnteredRequest {
            emergency: Some(true),
            ..entered(RequestState::Delivered, SOON.plus(hour))
        };
        list.push(emergency.clone());
        shorten(&mut list, SOON);
        assert_eq!(list[0], emergency);
    }

    /// Vaults use separate code to choose the requests to list. This test fails if that code or the
    /// desk's tasks change without the other.
    #[test]
    fn vaults_list_exactly_the_requests_that_have_a_task() {
        let role = Role::Workflow;
        let slot = Slot::new(1).expect("a slot");
        for (awaited, kind) in [
            (Awaited::Correction(SOON), Some(TaskKind::Signature)),
            (Awaited::Notification, Some(TaskKind::Notification)),
            (Awaited::EnforcingAuthority(SOON), Some(TaskKind::Clearance)),
            (Awaited::Panel(2), Some(TaskKind::Panel)),
            (Awaited::Validation(SOON), Some(TaskKind::Validation)),
            (Awaited::Assessment(role, slot), None),
            (Awaited::Approvals(role, 2), None),
            (Awaited::Recipient, None),
            (Awaited::AuthorityNotice, None),
        ] {
            let task = TaskKind::for_step(&progress(&waiting(awaited)).steps[0]);
            assert_eq!(task.map(|(kind, _)| kind), kind, "{awaited:?}");
            let has_own_deadline = matches!(
                awaited,
                Awaited::Correction(_) | Awaited::EnforcingAuthority(_) | Awaited::Validation(_)
            );
            let due = task.and_then(|(_, due)| due);
            assert_eq!(due, has_own_deadline.then_some(SOON.into()), "{awaited:?}");
            let is_listed = due_at_office(&awaited, SOON).is_some();
            assert_eq!(is_listed, kind.is_some(), "{awaited:?}");
        }
    }
}
