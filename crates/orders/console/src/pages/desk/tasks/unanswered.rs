//! The orders for whose answer an authority waits. The overview counts them, and the lists of cases
//! in progress show them, so the pages agree.

use std::cmp::Reverse;

use bailiwick_api::moment::Moment;
use bailiwick_casework::tasks::{Actor, CaseTasks, Duty, Phase, TodoList, Urgency};
use bailiwick_daemon::clock;
use bailiwick_types::{Name, Timestamp};

use super::filter::has_words;
use super::rows::{authority_of, is_own_mail, searched_text, task_link, title_of};
use crate::pages::cases::{case_number, query};
use crate::pages::jurisdiction_sentence;
use crate::pages::standing::{Deadline, duty_name};
use crate::visit::Visit;
use crate::words::office::mail;
use crate::words::{cases, overview, todo};

/// An unanswered order, or an open e-mail that may be one.
pub(in crate::pages) struct UnansweredOrder<'a> {
    pub(super) case: &'a CaseTasks,
    pub(super) step: Step,
    pub(super) clerk: Clerk<'a>,
    /// The legal deadline, or the time by which an e-mail must be read if that is the next step.
    pub(super) due: Timestamp,
}

/// What happens next in a case.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    Task(Duty),
    /// The case is an e-mail whose changes are unfinished.
    Change,
    /// The answer is on its way.
    Sending,
    Vaults,
}

/// Who is in charge of a case.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Clerk<'a> {
    /// The clerk who has taken the case, or else the one who has entered it.
    Named(&'a Name),
    Anybody,
    /// The clerk who has entered a request that the desk has not read in full.
    Unknown,
}

/// The data for a row of `templates/desk/order_rows.html`.
pub(in crate::pages) struct OrderRow {
    pub(in crate::pages) link: String,
    pub(in crate::pages) title: String,
    pub(in crate::pages) number: String,
    pub(in crate::pages) authority: String,
    pub(in crate::pages) is_emergency: bool,
    pub(in crate::pages) step: &'static str,
    pub(in crate::pages) due: Deadline,
    pub(in crate::pages) clerk: String,
}

impl Step {
    fn for_case(case: &CaseTasks) -> Self {
        let next = case.tasks.first();
        if case.is_open_change == Some(true) && next.is_some_and(|task| is_own_mail(case, task)) {
            return Self::Change;
        }
        if case.phase == Some(Phase::ToSend) && case.next_for(Actor::Clerk).is_none() {
            return Self::Sending;
        }

        match next.map(|task| task.duty) {
            // The two committees decide side by side, and their tasks have one name.
            Some(Duty::ApproveLegal) => Self::Task(Duty::ApproveWorkflow),
            Some(duty) => Self::Task(duty),
            None => Self::Vaults,
        }
    }

    /// Returns the step's value in a URL.
    pub(super) fn word(self) -> String {
        let duty = match self {
            Self::Task(duty) => duty,
            Self::Change => return "finish-change".to_owned(),
            Self::Sending => return "sending".to_owned(),
            Self::Vaults => return "vaults".to_owned(),
        };
        let word = serde_json::json!(duty);
        word.as_str().unwrap_or_default().to_owned()
    }

    pub(super) fn name(self, visit: &Visit) -> &'static str {
        match self {
            Self::Task(Duty::ReadMessage) => visit.say(todo::READ_MAIL),
            Self::Task(duty) => duty_name(visit.language, duty),
            Self::Change => visit.say(todo::FINISH_CHANGE),
            Self::Sending => visit.say(mail::DELIVERY_WAITING),
            Self::Vaults => visit.say(overview::AT_THE_VAULTS),
        }
    }
}

impl<'a> Clerk<'a> {
    fn for_case(case: &'a CaseTasks) -> Self {
        let entered_by = case.requests.first().map(|request| &request.entered_by);
        let has_request =
            case.tasks.is_empty() || case.tasks.iter().any(|task| task.request.is_some());
        match case.assignee.as_ref().or(entered_by) {
            Some(name) => Self::Named(name),
            None if has_request => Self::Unknown,
            None => Self::Anybody,
        }
    }

    /// Returns the clerk's value in a URL. No name has an asterisk.
    pub(super) fn word(self) -> &'a str {
        match self {
            Self::Named(name) => name.as_str(),
            Self::Anybody => "*any",
            Self::Unknown => "*unknown",
        }
    }

    pub(super) fn name(self, visit: &Visit) -> String {
        match self {
            Self::Named(name) => name.to_string(),
            Self::Anybody => visit.say(cases::ANY_CLERK).to_owned(),
            Self::Unknown => visit.say(overview::UNKNOWN_CLERK).to_owned(),
        }
    }
}

impl<'a> UnansweredOrder<'a> {
    pub(super) fn all_of(list: &'a TodoList) -> Vec<Self> {
        list.cases.iter().filter_map(Self::from_case).collect()
    }

    fn from_case(case: &'a CaseTasks) -> Option<Self> {
        // An answer that has left is of no use to the authority without its passphrase.
        let last_due = || case.tasks.iter().find_map(|task| task.due);
        let due = match case.phase {
            Some(Phase::ToSend) => case.due.or_else(last_due),
            _ => case.due,
        };
        let Some(Moment(due)) = due else {
            return Self::open_change(case);
        };

        // Until it has been read, any e-mail may be an emergency.
        let read_by = case
            .tasks
            .first()
            .filter(|task| matches!(task.duty, Duty::ReadMessage | Duty::SortMail))
            .and_then(|task| task.due);

        Some(Self {
            case,
            step: Step::for_case(case),
            clerk: Clerk::for_case(case),
            due: read_by.map_or(due, |read_by| due.min(read_by.0)),
        })
    }

    /// A clerk who is unsure calls an e-mail a change, so it counts until she is done with it.
    fn open_change(case: &'a CaseTasks) -> Option<Self> {
        if case.is_open_change != Some(true) {
            return None;
        }
        let task = case.tasks.iter().find(|task| is_own_mail(case, task))?;
        Some(Self {
            case,
            step: Step::Change,
            clerk: Clerk::for_case(case),
            due: task.due?.0,
        })
    }

    /// Lists the orders that have all the `words`, the newest first.
    pub(in crate::pages) fn search(visit: &Visit, list: &'a TodoList, words: &str) -> Vec<Self> {
        let mut orders = Self::all_of(list);
        orders.retain(|order| !order.is_unsorted());
        if !words.is_empty() {
            orders.retain(|order| has_words(&order.searched(visit), words));
        }
        orders.sort_by_key(|order| Reverse(order.case.received_at));
        orders
    }

    fn searched(&self, visit: &Visit) -> String {
        let requests = self.case.tasks.iter().filter_map(|task| task.request);
        let entering = self.case.requests.iter();
        let mut words = vec![searched_text(visit, self.case)];
        words.extend(requests.map(|request_ref| case_number(request_ref.request)));
        words.extend(entering.map(|request| request.entered_by.to_string()));
        words.join(" ")
    }

    /// Returns whether this is a stranger's e-mail, which does not count as an order.
    pub(super) fn is_unsorted(&self) -> bool {
        self.step == Step::Task(Duty::SortMail)
    }

    fn link(&self, visit: &Visit) -> String {
        let case = self.case;
        let path = match (case.arrival, case.tasks.first()) {
            (Some(id), _) if self.is_unsorted() || self.step == Step::Change => {
                format!("/mail/{id}")
            }
            (_, Some(task)) => return task_link(visit, case, task),
            (Some(id), None) => format!("/orders/{id}/case"),
            (None, None) => format!("/cases{}", query(&[("q", &case.number)])),
        };
        visit.console.address(&path)
    }

    pub(in crate::pages) fn row(&self, visit: &Visit) -> OrderRow {
        OrderRow {
            link: self.link(visit),
            title: title_of(visit, self.case),
            number: self.case.number.clone(),
            authority: authority_of(self.case)
                .map(|id| visit.console.authority(id))
                .unwrap_or_default(),
            is_emergency: self.case.urgency == Urgency::Emergency,
            step: self.step.name(visit),
            due: Deadline::new(visit.language, self.due, clock::now()),
            clerk: self.clerk.name(visit),
        }
    }
}

/// Returns a notice for each reason why the next steps in a list may be wrong.
pub(in crate::pages) fn doubts(visit: &Visit, list: &TodoList) -> Vec<String> {
    let is_cut = list.more || list.more_panel;
    jurisdiction_sentence(visit.language, &list.missing, overview::missing)
        .into_iter()
        .chain(is_cut.then(|| visit.say(overview::MORE).to_owned()))
        .collect()
}
