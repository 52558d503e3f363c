//! The desk's HTTP handlers that enter all requests of an order in one call. The plan is saved
//! first, so the desk finishes an interrupted entry by itself. `bailiwick_case` says what is to be
//! sent next.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, Weak};
use std::time::{Duration, Instant};

use bailiwick_api::desk::{Nothing, OfArrival};
use bailiwick_case::plan::Step;
use bailiwick_case::{Change, Effect, Event, kept_call, planned_call};
use bailiwick_casework::entry_plan::{EntryPlan, MAX_PERIODS, Period, PlannedRequest};
use bailiwick_casework::tasks::{Duty, request_tasks};
use bailiwick_client::intake::{find_request, list_requests};
use bailiwick_daemon::access::Post;
use bailiwick_daemon::{clock, files};
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_service::access::forbidden;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, RequestId};
use futures::future::join_all;
use tokio::sync::OwnedMutexGuard;

use super::Desk;
use super::entering::{EnterIn, Preparation};
use super::entry_reply::{EntryOutcome, EntryOutcomes, EntryReply, read_order, unavailable};
use super::found::enter_people;
use super::preservations::own_case;

/// The pause before an unfinished plan is tried again. It doubles after each failure, up to the
/// longest.
const PAUSE: Duration = Duration::from_secs(10);
const LONGEST_PAUSE: Duration = Duration::from_mins(10);
/// How far the clocks of the desk and the vaults may differ, and how late a call may reach the
/// vaults.
const SLACK: Duration = Duration::from_mins(2);
/// The number of requests that are listed at a time.
const PAGE: u32 = 1000;

/// Lets only one task at a time work on a case's plan.
#[derive(Default)]
pub(super) struct Turns(Mutex<BTreeMap<Digest, Weak<tokio::sync::Mutex<()>>>>);

impl Turns {
    fn for_case(&self, id: Digest) -> Arc<tokio::sync::Mutex<()>> {
        let mut turns = lock(&self.0);
        turns.retain(|_, turn| turn.strong_count() > 0);
        let turn = turns.get(&id).and_then(Weak::upgrade).unwrap_or_default();
        turns.insert(id, Arc::downgrade(&turn));
        turn
    }

    async fn wait_for(&self, id: Digest) -> OwnedMutexGuard<()> {
        self.for_case(id).lock_owned().await
    }
}

fn not_a_clerk() -> Problem {
    forbidden("you are not a clerk in this jurisdiction")
}

fn needs_one_body() -> Problem {
    Problem::input(
        "requests",
        "malformed",
        "each needs either `request` or `found`",
    )
}

pub(super) async fn enter(
    desk: Call<Desk>,
    asked: OfArrival,
    plan: EntryPlan,
) -> Result<EntryOutcomes, Problem> {
    let id = asked.arrival;
    let caller = &*desk.caller;
    let clerk = plan.clerk.as_ref();
    let jurisdictions: BTreeSet<Jurisdiction> =
        plan.requests.iter().map(|call| call.jurisdiction).collect();
    if jurisdictions.is_empty() || jurisdictions.len() < plan.requests.len() {
        let reason = "expected at least one, and at most one for each jurisdiction";
        return Err(Problem::input("requests", "length", reason));
    }

    let mut steps = Vec::new();
    for call in &plan.requests {
        steps.push(desk.plan_step(call, caller, clerk)?);
    }

    if steps.iter().any(|step| step.order != steps[0].order) {
        return Err(Problem::input(
            "requests",
            "other_order",
            "they are not all for the same order",
        ));
    }

    let _turn = desk.turns.wait_for(id).await;

    // Nothing is entered if one of several requests would be refused, and no running plan is
    // replaced.
    let has_plan = desk.inbox.get(id).is_some_and(|case| !case.plan.is_empty());
    let check = (steps.len() > 1 || has_plan).then_some(Preparation::Check);
    let announcement = (steps.len() > 1).then_some(Preparation::Announce);
    for only in check.into_iter().chain(announcement) {
        for (step, call) in steps.iter().zip(&plan.requests) {
            desk.service()
                .make_call(id, step, call.clone(), Some(only))
                .await?;
        }
    }

    desk.save_calls(id, &steps, plan.requests).await?;
    desk.change(id, Change::Planned(steps)).await?;

    // A colleague's steps for the same text go on too, but are not the caller's to see.
    let mut outcomes = desk.service().carry_out_plan(id).await?;
    outcomes
        .requests
        .retain(|outcome| jurisdictions.contains(&outcome.jurisdiction));
    Ok(outcomes)
}

/// Enters the requests whose transcription is unsigned again, in the caller's name.
pub(super) async fn take_over(
    desk: Call<Desk>,
    asked: OfArrival,
    _: Nothing,
) -> Result<EntryOutcomes, Problem> {
    let id = asked.arrival;
    let caller = &*desk.caller;
    let _turn = desk.turns.wait_for(id).await;
    let case = own_case(&desk, id)?;

    let mut unsigned = Vec::new();
    let mut calls = Vec::new();
    let mut steps = Vec::new();
    for (jurisdiction, request) in case.due_requests().collect::<Vec<_>>() {
        let view = find_request(&desk.cluster, jurisdiction, request).await?;
        let is_unsigned = view
            .filter(|view| view.request.entered_by != caller.id)
            .is_some_and(|view| {
                let tasks = request_tasks(&desk.open_request(&view).standing, clock::now());
                tasks.iter().any(|task| task.duty == Duty::Transcription)
            });
        if !is_unsigned {
            continue;
        }
        if !desk.can_transcribe(jurisdiction, &caller.id) {
            return Err(forbidden(
                "the trust file does not let you sign this order's transcription",
            ));
        }

        unsigned.push((jurisdiction, request));

        // A stored entry may lack its call. The clerk then enters the order from its form.
        if let Some(call) = desk.read_call(id, kept_call(request)).await? {
            steps.push(desk.plan_step(&call, caller, None)?);
            calls.push(call);
        }
    }

    desk.save_calls(id, &steps, calls).await?;
    for step in case.planned() {
        desk.check_may_enter(caller, step.jurisdiction)?;
        let by = caller.clone();
        let at = clock::now();
        steps.push(Step {
            by,
            at,
            clerk: None,
            ..step.clone()
        });
    }

    let by = caller.id.clone();
    desk.change(
        id,
        Change::TakenOver {
            unsigned,
            by,
            steps,
        },
    )
    .await?;

    desk.service().carry_out_plan(id).await
}

impl Desk {
    /// Returns whether the caller may enter requests in a jurisdiction. The desk may send a request
    /// long after the call, so it checks this each time.
    fn may_enter(&self, caller: &Identity, jurisdiction: Jurisdiction) -> Result<bool, Problem> {
        let is_caller = self.config.callers.contains(&caller.id);
        Ok(is_caller && self.reach(caller, Post::Clerk)?.covers(jurisdiction))
    }

    fn check_may_enter(
        &self,
        caller: &Identity,
        jurisdiction: Jurisdiction,
    ) -> Result<(), Problem> {
        if !self.may_enter(caller, jurisdiction)? {
            return Err(not_a_clerk());
        }
        Ok(())
    }

    fn plan_step(
        &self,
        call: &PlannedRequest,
        by: &Identity,
        clerk: Option<&Name>,
    ) -> Result<Step, Problem> {
        self.check_may_enter(by, call.jurisdiction)?;
        let ask = call.ask().ok_or_else(needs_one_body)?;
        let (order, _) = read_order(&ask.package)?;
        let divide = |count| {
            let policy = self.forum_policy(order.forum, Some(call.jurisdiction))?;
            let period = Period::of(&order, ask, policy)?;
            period.divide(count)
        };

        let reason =
            "expected 1 to 12, for a request with a period that is long enough to be divided so";
        let periods = match call.periods {
            Some(count) => {
                divide(count).ok_or_else(|| Problem::input("periods", "range", reason))?
            }
            None => Vec::new(),
        };

        Ok(Step {
            jurisdiction: call.jurisdiction,
            is_search: ask.search == Some(true),
            call: sha256(&serde_json::to_vec(call).map_err(|_| needs_one_body())?),
            order: sha256(ask.package.order.as_bytes()),
            reference: order.reference,
            by: by.clone(),
            clerk: clerk.cloned(),
            at: clock::now(),
            periods,
            halvings: call.periods.map_or(0, |count| MAX_PERIODS - count),
            cancelled: None,
        })
    }

    async fn save_calls(
        &self,
        id: Digest,
        steps: &[Step],
        calls: Vec<PlannedRequest>,
    ) -> Result<(), Problem> {
        let names: Vec<String> = steps.iter().map(|step| planned_call(step.call)).collect();
        self.in_inbox(move |inbox| {
            names
                .iter()
                .zip(calls)
                .try_for_each(|(name, call)| inbox.write(id, name, &serde_json::to_vec(&call)?))
        })
        .await
    }

    async fn read_call(&self, id: Digest, name: String) -> Result<Option<PlannedRequest>, Problem> {
        self.in_inbox(move |inbox| {
            let json = files::optional(inbox.read(id, &name))?;
            Ok(json.map(|json| serde_json::from_slice(&json)).transpose()?)
        })
        .await
    }

    /// Does what the call for a single request does, so both give the same request.
    async fn make_call(
        self: &Arc<Self>,
        id: Digest,
        step: &Step,
        call: PlannedRequest,
        only: Option<Preparation>,
    ) -> Result<EntryReply, Problem> {
        let parameters = EnterIn {
            jurisdiction: step.jurisdiction,
            arrival: Some(id),
            only,
            clerk: step.clerk.clone(),
        };
        match (call.request, call.found) {
            (Some(ask), None) => Box::pin(self.enter_request(&step.by, &parameters, ask)).await,
            (None, Some(ask)) => Box::pin(enter_people(self, &step.by, &parameters, ask)).await,
            _ => Err(needs_one_body()),
        }
    }

    /// Carries out the plan of the case `id`, until only those jurisdictions remain that have just
    /// failed. The caller must have its turn.
    async fn carry_out_plan(self: &Arc<Self>, id: Digest) -> Result<EntryOutcomes, Problem> {
        let mut requests = Vec::new();
        let mut silent = BTreeSet::new();
        loop {
            // A jurisdiction that has yet to stop a request gets no new one.
            let _ = self.stop_requests(id).await;
            let tick = Event::Case(id, Change::Tick);
            let effects = self
                .in_inbox(move |inbox| inbox.apply(tick, clock::now()))
                .await?;

            let mut sending = Vec::new();
            let mut has_traced = false;
            for effect in effects {
                match effect {
                    Effect::Submit(step) if !silent.contains(&step.jurisdiction) => {
                        sending.push(self.send_step(id, step))
                    }
                    Effect::Trace(step) if !silent.contains(&step.jurisdiction) => {
                        has_traced = true;
                        if self.trace(id, &step).await.is_err() {
                            silent.insert(step.jurisdiction);
                        }
                    }
                    _ => {}
                }
            }

            if sending.is_empty() && !has_traced {
                break;
            }

            for outcome in join_all(sending).await {
                let Some(outcome) = outcome? else {
                    continue;
                };
                if outcome.is_pending() {
                    silent.insert(outcome.jurisdiction);
                }
                requests.push(outcome);
            }
        }

        let case = self.inbox.get(id);
        for step in case.iter().flat_map(|case| case.planned()) {
            if !requests
                .iter()
                .any(|outcome| outcome.is_pending() && outcome.jurisdiction == step.jurisdiction)
            {
                let reason = "the vaults have yet to stop an earlier request: the desk enters this one when they have";
                requests.push(EntryOutcome::new(step, Err(unavailable(reason))));
            }
        }

        Ok(EntryOutcomes { requests })
    }

    /// Sends the next request of a step. Returns nothing if its period has been halved instead.
    async fn send_step(
        self: &Arc<Self>,
        id: Digest,
        step: Step,
    ) -> Result<Option<EntryOutcome>, Problem> {
        let period = step.periods.first().copied();
        let call = self.read_call(id, planned_call(step.call)).await?;
        let lost =
            || Problem::missing("arrival", "the planned call is lost: enter the order again");

        let is_allowed = self.may_enter(&step.by, step.jurisdiction)?;
        let allowed_call = if is_allowed { call } else { None };
        let Some(mut call) = allowed_call else {
            self.change(id, Change::Abandoned(step.call, step.by.id.clone()))
                .await?;
            let problem = if is_allowed { lost() } else { not_a_clerk() };
            return Ok(Some(EntryOutcome::new(&step, Err(problem))));
        };
        if let Some(period) = period {
            call.narrow(period);
        }

        let reply = self.make_call(id, &step, call, None).await;
        let outcome = EntryOutcome::new(&step, reply);
        if outcome.is_pending() {
            return Ok(Some(outcome));
        }

        let is_too_large = outcome.is_too_large();
        let is_halved = is_too_large && step.halves().is_some();
        self.change(
            id,
            Change::Submitted {
                call: step.call,
                period,
                is_too_large,
            },
        )
        .await?;

        Ok((!is_halved).then_some(outcome))
    }

    /// Reports the requests that a cancelled step may have created. The reference is compared here,
    /// because the jurisdiction may never have got it.
    async fn trace(&self, id: Digest, step: &Step) -> Result<(), Problem> {
        let until = step
            .cancelled
            .as_ref()
            .map_or(step.at, |change| change.at)
            .plus(SLACK);

        let jurisdiction = step.jurisdiction;
        let mut after = None;
        let mut found = Vec::<RequestId>::new();
        loop {
            let page = list_requests(&self.cluster, jurisdiction, after, PAGE, false).await?;
            after = page.requests.last().map(|listed| listed.id);
            for listed in page
                .requests
                .iter()
                .filter(|listed| listed.reference == step.reference && !listed.state.is_end())
            {
                let view = find_request(&self.cluster, jurisdiction, listed.id).await?;

                // The desk knows the order of each request that another of its calls has entered.
                let facts = self.inbox.part((jurisdiction, listed.id)).facts;
                let is_unknown = facts.is_none_or(|facts| facts.case_type.is_none());
                let is_from_this_step = is_unknown
                    && view.is_some_and(|view| {
                        let by = &view.request.entered_by;
                        (*by == step.by.id || Some(by) == step.clerk.as_ref())
                            && view.logged_at.plus(SLACK) >= step.at
                            && view.logged_at <= until
                    });
                if is_from_this_step {
                    found.push(listed.id);
                }
            }

            if !page.more || after.is_none() {
                return self.change(id, Change::Traced(step.call, found)).await;
            }
        }
    }

    /// Continues an interrupted entry in the background. No caller is there to read a refusal, so a
    /// refused request is recorded as missing, which gives the clerks a task.
    async fn resume(self: &Arc<Self>, id: Digest) -> Result<(), Problem> {
        let Ok(_turn) = self.turns.for_case(id).try_lock_owned() else {
            return Ok(());
        };

        let outcomes = self.carry_out_plan(id).await?.requests;
        for outcome in outcomes.iter().filter(|outcome| outcome.is_refused()) {
            let is_withdrawn = self
                .inbox
                .get(id)
                .is_none_or(|case| case.mail.versions.is_withdrawn());
            if !is_withdrawn {
                self.change(
                    id,
                    Change::Announced(outcome.jurisdiction, outcome.is_search),
                )
                .await?;
            }
        }

        Ok(())
    }
}

/// Finishes the interrupted entries, for as long as the desk runs.
pub(super) async fn keep_entering(desk: Arc<Desk>) {
    // The time of each plan's next attempt, and the pause before it.
    let mut attempts: BTreeMap<Digest, (Instant, Duration)> = BTreeMap::new();
    loop {
        let planned = desk
            .inbox
            .collect(|id, case| (!case.plan.is_empty()).then_some(id));
        attempts.retain(|id, _| planned.binary_search(id).is_ok());

        for id in planned {
            let (at, pause) = attempts.entry(id).or_insert((Instant::now(), PAUSE / 2));
            if *at <= Instant::now() {
                if let Err(problem) = desk.resume(id).await {
                    tracing::warn!(?problem, "cannot go on with an entry");
                }
                *pause = LONGEST_PAUSE.min(*pause * 2);
                *at = Instant::now() + *pause;
            }
        }

        tokio::time::sleep(PAUSE).await;
    }
}
