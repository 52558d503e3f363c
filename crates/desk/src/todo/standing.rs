//! Gathers the facts about cases from the inbox, as far as a caller may see them. A list passes over
//! the inbox a fixed number of times, however many cases it has.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_casework::tasks::{
    Actor, CaseStanding, CaseTask, CaseTasks, Duty, UnenteredOrder, UnreadMessage, Urgency,
};
use bailiwick_daemon::access::Post;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::{Order, Policy};
use bailiwick_service::http::Problem;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, RequestId, RequestState, Timestamp};
use serde::Deserialize;

use super::OpenRequest;
use crate::Desk;
use crate::access::Reach;
use crate::arrivals::due_of;
use crate::case::Case;
use crate::inbox::Inbox;
use crate::order_case::covers;

/// The caller for whom tasks are listed.
pub(crate) struct Viewer {
    pub(super) as_clerk: Reach,
    pub(super) on_panel: Reach,
}

impl Viewer {
    /// The desk itself, which sees every case.
    pub(crate) const DESK: Self = Self::clerk(Reach::EVERYWHERE);

    pub(crate) const fn clerk(as_clerk: Reach) -> Self {
        Self {
            as_clerk,
            on_panel: Reach::NOWHERE,
        }
    }

    pub(super) fn is_clerk_in(&self, jurisdiction: Jurisdiction) -> bool {
        self.as_clerk.covers(jurisdiction)
    }

    /// Any clerk may see a case until it is entered.
    fn may_see(&self, case: &Case) -> bool {
        let mut places = case.entries.iter().map(|entry| entry.jurisdiction);
        (case.entries.is_empty() && !self.as_clerk.is_empty())
            || places.any(|place| self.is_clerk_in(place))
    }
}

impl Desk {
    pub(super) fn viewer(&self, caller: &Identity) -> Result<Viewer, Problem> {
        Ok(Viewer {
            as_clerk: self.reach(caller, Post::Clerk)?,
            on_panel: self.reach(caller, Post::Panel)?,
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

/// The unread messages of each case, the oldest first.
type Unread = BTreeMap<Digest, Vec<UnreadMessage>>;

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

/// Returns how urgent an e-mail is by its own word.
fn urgency_of(message: &Case) -> Urgency {
    if message.mail.is_emergency() {
        Urgency::Emergency
    } else if message.mail.is_urgent {
        Urgency::Claimed
    } else {
        Urgency::Routine
    }
}

fn as_unread(id: Digest, message: &Case) -> UnreadMessage {
    UnreadMessage {
        id,
        received_at: message.received_at,
        urgency: urgency_of(message),
    }
}

impl Listing<'_> {
    /// Lists cases with their tasks, in no particular order.
    pub(super) fn cases<'r>(
        &self,
        requests: impl IntoIterator<Item = &'r OpenRequest>,
        scope: Scope,
    ) -> Vec<CaseTasks> {
        let mut cases = Vec::new();
        let mut parts: BTreeMap<Digest, Vec<&OpenRequest>> = BTreeMap::new();
        for request in requests {
            let (jurisdiction, id) = request.key();
            let arrival = match scope {
                Scope::Case(case) => Some(case),
                Scope::Open => self.inbox.entered_from(id).into_iter().next(),
            };
            match arrival.filter(|_| self.viewer.is_clerk_in(jurisdiction)) {
                Some(case) => parts.entry(case).or_default().push(request),
                None => cases.push(self.lone_case(request)),
            }
        }
        let unread = self.unread_messages();
        let later = self.later_mail(|id| parts.contains_key(&id));
        // The hold on a restored case also covers the other arrivals of its order.
        let is_held = matches!(scope, Scope::Case(id) if self.inbox.unchecked_since(id).is_some());
        cases.extend(self.inbox.collect(|id, case| {
            let is_wanted = scope == Scope::Open || scope == Scope::Case(id);
            if !is_wanted || !self.viewer.may_see(case) {
                return None;
            }
            let parts = parts.get(&id).map_or(&[][..], Vec::as_slice);
            let mut standing = self.standing(case, parts, &unread);
            // The follow-ups of a message in a case are tasks of that case.
            if !case.mail.is_aside || case.mail.reply_to.is_none() {
                standing.unread = unread.get(&id).cloned().unwrap_or_default();
            }
            standing.is_unchecked |= is_held;
            let mut listed = self.listed(&standing, parts, case.received_at);
            // Later mail becomes the case's task only when its records are about to be used or denied.
            let denies = parts
                .iter()
                .any(|part| part.standing.state == RequestState::NoData);
            let uses_records = |duty| {
                matches!(duty, Duty::Find | Duty::Open | Duty::Send)
                    || (denies && duty == Duty::Letter)
            };
            if listed.tasks.iter().any(|task| uses_records(task.duty))
                && let Some(later) = later.get(&id)
            {
                standing.unread.extend(later);
                listed = self.listed(&standing, parts, case.received_at);
            }
            // A note can stay open for days, so the work on its e-mail's own order comes first.
            if case.note().is_some_and(|note| note.closed_at.is_none()) {
                let mut task = CaseTask::new(Duty::ReadMessage, Urgency::Routine, None);
                task.message = Some(id);
                listed.tasks.push(task);
            }
            (scope != Scope::Open || is_open(&listed)).then(|| {
                name(&mut listed, id, case);
                listed
            })
        }));
        cases.retain(|case| scope != Scope::Open || is_open(case));
        cases
    }

    /// Builds the case of a request that was entered without the inbox, or that the viewer sees only
    /// as a member of the rights panel.
    pub(super) fn lone_case(&self, request: &OpenRequest) -> CaseTasks {
        let (jurisdiction, id) = request.key();
        let standing = CaseStanding {
            requests: vec![request.standing.clone()],
            ..CaseStanding::default()
        };
        let mut listed = self.listed(&standing, &[request], request.received_at.0);
        let arrival = self.inbox.entered_from(id).into_iter().next();
        listed.number = arrival.unwrap_or(Digest(id.0)).short();
        if !self.viewer.is_clerk_in(jurisdiction) {
            let is_on_panel = self.viewer.on_panel.covers(jurisdiction);
            listed
                .tasks
                .retain(|task| is_on_panel && task.duty.actor() == Actor::Panel);
            listed.due = listed.due.filter(|_| !listed.tasks.is_empty());
        }
        listed
    }

    /// Returns the later e-mails for which the records of the wanted cases wait.
    fn later_mail(&self, is_wanted: impl Fn(Digest) -> bool) -> Unread {
        let orders = self.inbox.collect(|id, case| {
            if !is_wanted(id) {
                return None;
            }
            Some((id, case.standing_order(id)?))
        });
        let holds = self.inbox.collect(|id, mail| {
            // An urgent e-mail has its own row, and makes no emergency of the cases that wait for it.
            let unread = UnreadMessage {
                urgency: Urgency::Routine,
                ..as_unread(id, mail)
            };
            let held = orders.iter().filter(|(_, order)| mail.holds(order));
            Some(Vec::from_iter(held.map(|(case, _)| (*case, unread))))
        });
        let mut holds = holds.concat();
        holds.sort_by_key(|(_, mail)| mail.received_at);
        let mut later = Unread::new();
        for (case, mail) in holds {
            later.entry(case).or_default().push(mail);
        }
        later
    }

    fn unread_messages(&self) -> Unread {
        let messages = self.inbox.collect(|id, message| {
            let unread = as_unread(id, message);
            Some((unread, message.unread_in())).filter(|(_, cases)| !cases.is_empty())
        });
        let mut unread = Unread::new();
        for (message, cases) in messages {
            for case in cases {
                unread.entry(case).or_default().push(message);
            }
        }
        unread.retain(|case, _| self.inbox.has(*case));
        for messages in unread.values_mut() {
            messages.sort_by_key(|message| message.received_at);
        }
        unread
    }

    fn standing(&self, case: &Case, parts: &[&OpenRequest], unread: &Unread) -> CaseStanding {
        let notice_due = case
            .notice_due(self.notice_time, self.now)
            .filter(|_| covers(&self.viewer.as_clerk, case));
        let is_over = case.closed_at.is_some() && parts.is_empty();
        // The vaults may not have stopped the requests of a corrected or withdrawn order yet.
        let versions = &case.mail.versions;
        let requests = parts
            .iter()
            .filter(|part| !versions.is_withdrawn() && !versions.is_replaced(part.key().1))
            .map(|part| part.standing.clone());
        CaseStanding {
            unentered: self.unentered(case, unread),
            requests: requests.collect(),
            empty_searches: empty_searches(case, parts),
            unread: Vec::new(),
            mail_failed_at: case.open_failures().map(|mail| mail.changed_at).max(),
            is_unchecked: case.restored_from.is_some() && !case.entries.is_empty() && !is_over,
            confirm_holds_by: case.confirm_holds_by,
            notice: notice_due.map(|due| (case.notice_stage(self.now), due)),
        }
    }

    /// An unread message is a task of the case that it is about, unless that case is missing.
    fn unentered(&self, case: &Case, unread: &Unread) -> Option<UnenteredOrder> {
        let is_in_case = || {
            case.mail.reply_to.is_some()
                && case.unread_in().iter().any(|id| unread.contains_key(id))
        };
        let needs_entry = case.is_waiting() || case.is_partly_entered();
        let duty = if needs_entry && case.notes.preservation {
            Duty::Preserve
        } else if needs_entry {
            Duty::Enter
        } else if case.is_unsorted() && !is_in_case() {
            Duty::SortMail
        } else {
            return None;
        };
        // Once a clerk has typed the order, its e-mail's word no longer counts.
        let urgency = match urgency_of(case) {
            _ if case.notes.emergency => Urgency::Emergency,
            Urgency::Claimed if case.notes.typed.is_empty() => Urgency::Claimed,
            _ => Urgency::Routine,
        };
        let due = due_of(case, self.policies.iter().copied());
        Some(UnenteredOrder { duty, urgency, due })
    }

    fn listed(&self, standing: &CaseStanding, parts: &[&OpenRequest], at: Timestamp) -> CaseTasks {
        let mut listed = CaseTasks::new(at.into());
        listed.set_tasks(standing, self.now);
        for task in &mut listed.tasks {
            let part = parts
                .iter()
                .find(|part| task.request == Some(part.standing.of));
            task.contact = part
                .filter(|_| task.duty.needs_contact())
                .and_then(|part| part.contact.clone());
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
}

/// Returns the searches that have found nobody, unless they must lead on to the order's accounts.
fn empty_searches(case: &Case, parts: &[&OpenRequest]) -> Vec<RequestId> {
    let names_accounts = || {
        let order = case
            .entries
            .last()
            .and_then(|entry| Order::parse(&entry.order).ok());
        let mut subjects = order.iter().flat_map(|order| &order.scope.subjects);
        subjects.any(|subject| number_or_address(subject).is_none())
    };
    let has_only_searches = !parts.is_empty()
        && parts
            .iter()
            .all(|part| part.standing.purpose == Purpose::Search);
    case.searches
        .iter()
        .filter(|search| search.is_empty() && !(has_only_searches && names_accounts()))
        .map(|search| search.request)
        .collect()
}

/// The vaults' wait for a notice can last for years, and does not keep a case on the list.
fn is_open(case: &CaseTasks) -> bool {
    case.due.is_some() || case.tasks.iter().any(|task| task.duty != Duty::Notice)
}

/// Adds what people know the case `id` by.
fn name(listed: &mut CaseTasks, id: Digest, case: &Case) {
    listed.arrival = Some(id);
    listed.number = id.short();
    listed.title.clone_from(&case.title);
    listed.assignee.clone_from(&case.assignee);
    listed.sender = case.mail.sole_sender();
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
