//! Lists the cases that a caller may see, each with its phase and tasks.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_case::reading::ReadingState;
use bailiwick_case::{Case, CaseState, Cases, Reader, Seen, phase, phase_of_request};
use bailiwick_casework::tasks::{Actor, CaseTasks, Urgency};
use bailiwick_daemon::access::Post;
use bailiwick_policy::Policy;
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, Timestamp};
use serde::Deserialize;

use super::OpenRequest;
use crate::Desk;
use crate::access::{PERSON, Reach};
use crate::inbox::Inbox;
use crate::order_case::covers;

/// The caller for whom tasks are listed.
pub(crate) struct Viewer {
    pub(super) as_clerk: Reach,
    pub(super) on_panel: Reach,
    pub(super) reader: Reader,
}

impl Viewer {
    /// The desk itself, which sees every case.
    pub(crate) const DESK: Self = Self::clerk(Reach::EVERYWHERE);

    pub(crate) const fn clerk(as_clerk: Reach) -> Self {
        Self {
            as_clerk,
            on_panel: Reach::NOWHERE,
            reader: Reader::Person,
        }
    }

    pub(super) fn is_clerk_in(&self, jurisdiction: Jurisdiction) -> bool {
        self.as_clerk.covers(jurisdiction)
    }

    /// Any clerk may see a case until it is entered.
    fn may_see(&self, case: &Case) -> bool {
        (case.entries.is_empty() && !self.as_clerk.is_empty())
            || case
                .entries
                .iter()
                .any(|entry| self.is_clerk_in(entry.jurisdiction))
    }
}

impl Desk {
    pub(super) fn viewer(&self, caller: &Identity) -> Result<Viewer, Problem> {
        Ok(Viewer {
            as_clerk: self.reach(caller, Post::Clerk)?,
            on_panel: self.reach(caller, Post::Panel)?,
            reader: if caller.role == PERSON {
                Reader::Person
            } else {
                Reader::Program
            },
        })
    }
}

/// The cases to list.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    /// All that have a task, or whose authority waits.
    Open,
    /// This one, to which all given requests belong.
    Case(Digest),
}

/// The fields by which an order names its case.
#[derive(Deserialize)]
struct CaseName {
    authority: Name,
    #[serde(default)]
    reference: String,
}

/// Everything that listing cases needs, apart from their requests.
pub(super) struct Listing<'a> {
    pub(super) inbox: &'a Inbox,
    pub(super) policies: Vec<&'a Policy>,
    /// The time allowed for telling users.
    pub(super) notice_time: Duration,
    pub(super) viewer: &'a Viewer,
    pub(super) now: Timestamp,
}

impl Listing<'_> {
    /// Lists cases with their tasks, in no particular order.
    pub(super) fn cases<'r>(
        &self,
        requests: impl IntoIterator<Item = &'r OpenRequest>,
        scope: Scope,
    ) -> Vec<CaseTasks> {
        let mut listed = Vec::new();
        let mut parts: BTreeMap<Digest, Vec<&OpenRequest>> = BTreeMap::new();
        for request in requests {
            let (jurisdiction, id) = request.key();
            let arrival = match scope {
                Scope::Case(case) => Some(case),
                Scope::Open => self.inbox.entered_from(id).into_iter().next(),
            };

            if let Some(case) = arrival
                && self.viewer.is_clerk_in(jurisdiction)
            {
                parts.entry(case).or_default().push(request);
            } else {
                let lone = self.lone_case(request);
                if lone.is_open || scope != Scope::Open {
                    listed.push(lone.case);
                }
            }
        }

        let parts = |id| parts.get(&id).map_or(&[][..], Vec::as_slice);
        self.inbox.look(|cases| match scope {
            Scope::Open => {
                listed.extend(cases.collect(|id, _| self.case(cases, id, parts(id), scope)))
            }
            Scope::Case(id) => listed.extend(self.case(cases, id, parts(id), scope)),
        });

        listed
    }

    fn case(
        &self,
        cases: &Cases,
        id: Digest,
        parts: &[&OpenRequest],
        scope: Scope,
    ) -> Option<CaseTasks> {
        let case = cases.get(id).filter(|case| self.viewer.may_see(case))?;
        let seen = Seen {
            requests: &Vec::from_iter(parts.iter().map(|part| part.standing.clone())),
            policies: &self.policies,
            notice_time: covers(&self.viewer.as_clerk, case).then_some(self.notice_time),
            // The hold on a restored case also covers the other arrivals of its order.
            is_unchecked: scope != Scope::Open && cases.unchecked_since(id).is_some(),
            reader: self.viewer.reader,
        };
        let state = phase(cases, id, &seen, self.now)
            .filter(|state| state.is_open() || scope != Scope::Open)?;
        let mut listed = describe(state, parts, case.received_at);
        add_names(&mut listed, id, case);
        Some(listed)
    }

    /// Builds the case of a request that was entered without the inbox, or that the viewer sees
    /// only as a member of the rights panel.
    pub(super) fn lone_case(&self, request: &OpenRequest) -> LoneCase {
        let (jurisdiction, id) = request.key();
        let mut state = phase_of_request(&request.standing, self.now);
        if !self.viewer.is_clerk_in(jurisdiction) {
            let is_on_panel = self.viewer.on_panel.covers(jurisdiction);
            state
                .tasks
                .retain(|task| is_on_panel && task.duty.actor() == Actor::Panel);
            if state.tasks.is_empty() {
                state.due = None;
            }
        }

        let is_open = state.is_open();
        let mut listed = describe(state, &[request], request.received_at.0);
        let arrival = self.inbox.entered_from(id).into_iter().next();
        listed.number = arrival.unwrap_or(Digest(id.0)).short();
        if !self.viewer.is_clerk_in(jurisdiction) {
            listed.phase = None;
        }

        LoneCase {
            case: listed,
            is_open,
        }
    }
}

/// A request that is shown as a case of its own.
pub(super) struct LoneCase {
    pub(super) case: CaseTasks,
    /// Whether it belongs on the viewer's list.
    is_open: bool,
}

/// Converts a case's state for the reply, and adds the details of its requests.
fn describe(state: CaseState, parts: &[&OpenRequest], at: Timestamp) -> CaseTasks {
    let mut listed = CaseTasks::new(at.into());
    listed.phase = Some(state.phase);
    listed.due = state.due.map(Into::into);
    listed.urgency = state
        .tasks
        .iter()
        .map(|task| task.urgency)
        .min()
        .unwrap_or(Urgency::Routine);

    listed.tasks = state.tasks;
    for task in &mut listed.tasks {
        let part = parts
            .iter()
            .find(|part| task.request == Some(part.standing.of));
        task.contact = if task.duty.needs_contact() {
            part.and_then(|part| part.contact.clone())
        } else {
            None
        };
    }

    if let Some(latest) = parts.iter().max_by_key(|part| part.received_at) {
        listed.authority = Some(latest.authority.clone());
        listed.reference.clone_from(&latest.reference);
    }

    listed.requests = parts
        .iter()
        .filter_map(|part| part.detail.clone())
        .collect();
    listed
}

/// Adds the number, the title and the other details by which people recognise the case `id`.
fn add_names(listed: &mut CaseTasks, id: Digest, case: &Case) {
    listed.arrival = Some(id);
    listed.number = id.short();
    listed.title.clone_from(&case.title);
    listed.assignee.clone_from(&case.assignee);
    listed.sender = case.mail.sole_sender();
    listed.is_open_change = Some(case.reading_state() == Some(ReadingState::Change));

    let typed = |name: &str| {
        let field = case.notes.typed.iter().find(|field| field.name == name);
        field.map(|field| field.value.trim())
    };
    let authority = typed("authority").filter(|id| *id != "not-listed");
    listed.typed_authority = authority.and_then(|id| id.parse().ok());
    listed.typed_reference = typed("reference").map(str::to_owned);

    if listed.authority.is_none()
        && let Some(entry) = case.entries.last()
        && let Ok(order) = serde_json::from_str::<CaseName>(&entry.order)
    {
        listed.authority = Some(order.authority);
        listed.reference = order.reference;
    }
}
