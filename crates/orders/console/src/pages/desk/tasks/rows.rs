//! Builds the rows of the to-do list from the desk's tasks.

use std::collections::BTreeMap;

use bailiwick_api::desk::RequestDetail;
use bailiwick_api::packages::PackageLine;
use bailiwick_casework::tasks::{
    CaseTask, CaseTasks, Duty, LISTED_MAILS, Phase, TodoList, Urgency,
};
use bailiwick_daemon::clock;
use bailiwick_types::{Jurisdiction, Name, Slot, Timestamp};

use crate::pages::desk::assignment::BarredClerks;
use crate::pages::desk::office::reminders::Reminder;
use crate::pages::desk::office::user_notice;
use crate::pages::desk::packages;
use crate::pages::standing::{Deadline, NextStep, Reader};
use crate::visit::Visit;
use crate::words::office::mail;
use crate::words::{Text, todo};
use crate::{compat, moments};

/// The visitor's seat on the rights panel of each jurisdiction.
pub(super) type Seats = BTreeMap<Jurisdiction, Slot>;

/// One row of the to-do list.
pub(super) struct Row {
    pub(super) link: String,
    /// The authority's reference, or what else the case is known by.
    pub(super) title: String,
    /// The authority's name, or an empty text while it is not known.
    pub(super) authority: String,
    /// The case number, or the jurisdiction of a hold or a register.
    pub(super) number: String,
    pub(super) task: &'static str,
    pub(super) contact: String,
    /// The URL of the next e-mail for which the case waits, and a text with the number of those.
    /// Without one, it leads to the case's own e-mail, if that is open.
    pub(super) next_mail: Option<(String, String)>,
    /// The URL and the name of each package with the case's records.
    pub(super) downloads: Vec<(String, String)>,
    pub(super) in_charge: String,
    pub(super) due: Option<Deadline>,
    /// The urgency and the deadline of the case's most pressing task.
    pub(super) rank: (Urgency, Timestamp),
    /// All of the case's duties on this list.
    pub(super) duties: Vec<Duty>,
    /// Whether the visitor can do the task, and no colleague has taken the case.
    pub(super) is_mine: bool,
    /// The words by which a search finds the row.
    pub(super) searched: String,
}

impl Row {
    pub(super) fn is_emergency(&self) -> bool {
        self.rank.0 == Urgency::Emergency
    }
}

/// Lists tasks for one visitor.
pub(super) struct Lister<'a> {
    pub(super) visit: &'a Visit,
    pub(super) seats: Seats,
    pub(super) barred: BarredClerks,
    /// Whether the list is the rights panel's.
    pub(super) is_panel: bool,
}

fn request_of<'c>(case: &'c CaseTasks, task: &CaseTask) -> Option<&'c RequestDetail> {
    let request_ref = task.request?;
    case.requests
        .iter()
        .find(|detail| detail.id == request_ref.request)
}

/// Returns the URL of the page on which a task is done.
pub(in crate::pages::desk) fn task_link(
    visit: &Visit,
    case: &CaseTasks,
    task: &CaseTask,
) -> String {
    let is_unentered = case
        .tasks
        .iter()
        .any(|other| matches!(other.duty, Duty::Enter | Duty::Preserve));
    let path = match (task.request, case.arrival, task.duty) {
        (Some(request_ref), ..) => {
            return visit.case_link(request_ref.jurisdiction, request_ref.request);
        }
        (_, None, _) | (.., Duty::SortMail) => "/mail".to_owned(),
        (_, Some(id), Duty::TellUsers | Duty::ChaseNotice | Duty::SettleNotice) => {
            user_notice::path(id)
        }
        // This page asks what the e-mail contains, and has the order's form afterwards.
        (_, Some(id), _) if task.message == Some(id) && case.phase == Some(Phase::Unread) => {
            format!("/orders/{id}")
        }
        (_, Some(id), _) if task.message == Some(id) => format!("/mail/{id}"),
        (_, Some(id), Duty::ConfirmHolds) => format!("/orders/{id}/confirmation"),
        (_, Some(id), _) if is_unentered => format!("/orders/{id}"),
        (_, Some(id), _) => format!("/orders/{id}/case"),
    };

    visit.console.address(&path)
}

/// Returns a case's authority, as far as it is known.
pub(super) fn authority_of(case: &CaseTasks) -> Option<&Name> {
    case.authority
        .as_ref()
        .or(case.typed_authority.as_ref())
        .or(case.sender.as_ref())
}

/// Returns the reference of an entered order. Until then, the subject of its e-mail counts too.
pub(super) fn title_of(visit: &Visit, case: &CaseTasks) -> String {
    let title = match (&case.typed_reference, compat::subject(case)) {
        _ if case.authority.is_some() => case.reference.clone(),
        (Some(reference), subject) if !subject.contains(reference.as_str()) => {
            format!("{reference} · {subject}")
        }
        (_, subject) => subject.to_owned(),
    };

    if title.trim().is_empty() {
        moments::at(visit.language, case.received_at.0)
    } else {
        title
    }
}

/// Returns the URL of the next e-mail for which a case waits, and a text with the number of those.
fn next_mail(visit: &Visit, case: &CaseTasks) -> Option<(String, String)> {
    let id = case.arrival?;
    let mut mails = case
        .tasks
        .iter()
        .filter_map(|task| task.message.filter(|mail| *mail != id));
    let path = format!("/mail/{}?case={id}", mails.next()?);
    let text = match mails.count() + 1 {
        // The desk may have left some out.
        LISTED_MAILS.. => visit.say(todo::WAITS_FOR_MANY_MAILS).to_owned(),
        count => todo::waits_for_mail(visit.language, count),
    };
    Some((visit.console.address(&path), text))
}

/// Returns the URL and the task of a case's own open e-mail, unless that is the `shown` task
/// already.
fn own_mail(visit: &Visit, case: &CaseTasks, shown: &CaseTask) -> Option<(String, String)> {
    let task = case.tasks.iter().find(|task| is_own_mail(case, task))?;
    let text = visit.say(own_mail_task(case)).to_owned();
    (task != shown).then(|| (task_link(visit, case, task), text))
}

pub(super) fn is_own_mail(case: &CaseTasks, task: &CaseTask) -> bool {
    task.message.is_some() && task.message == case.arrival
}

/// Names the task of a case's own open e-mail.
fn own_mail_task(case: &CaseTasks) -> Text {
    if case.is_open_change == Some(true) {
        todo::FINISH_CHANGE
    } else {
        todo::READ_MAIL
    }
}

/// Returns the words by which a search finds a case.
pub(super) fn searched_text(visit: &Visit, case: &CaseTasks) -> String {
    let authority = authority_of(case);
    [
        case.number.as_str(),
        &case.title,
        &case.reference,
        case.typed_reference.as_deref().unwrap_or_default(),
        authority.map_or("", Name::as_str),
        &authority
            .map(|id| visit.console.authority(id))
            .unwrap_or_default(),
        case.assignee.as_ref().map_or("", Name::as_str),
    ]
    .join(" ")
}

impl Lister<'_> {
    /// Returns the tasks of a case that belong on this list.
    pub(super) fn steps<'c>(&self, case: &'c CaseTasks) -> Vec<(&'c CaseTask, NextStep)> {
        let describe = |task: &'c CaseTask| {
            let seat = task
                .request
                .and_then(|request_ref| self.seats.get(&request_ref.jurisdiction));
            let reader = Reader::new(self.visit, seat.copied());
            let mut step = NextStep::new(&reader, task, request_of(case, task));
            self.barred
                .assign(self.visit, &mut step, case.assignee.as_ref());
            if is_own_mail(case, task) {
                step.name = self.visit.say(own_mail_task(case));
            }

            (task, step)
        };

        let is_listed = |step: &NextStep| {
            if self.is_panel {
                step.duty == Duty::Panel
            } else {
                step.is_yours
            }
        };

        case.tasks
            .iter()
            .map(describe)
            .filter(|(_, step)| is_listed(step))
            .collect()
    }

    /// Returns whether the visitor can take a step, and no colleague who can has taken its case.
    pub(super) fn is_mine(&self, case: &CaseTasks, step: &NextStep) -> bool {
        let person = &self.visit.person;
        let is_able = |clerk: &Name| !self.barred.bars(clerk, step.duty);
        let is_taken = case
            .assignee
            .as_ref()
            .is_some_and(|clerk| clerk != person && is_able(clerk));
        step.can_take && is_able(person) && !(is_taken && step.duty.can_be_assigned())
    }

    /// Builds a row for each case with a task on this list. All strangers' e-mails share one row.
    pub(super) fn rows(&self, list: &TodoList, kept: &[PackageLine]) -> Vec<Row> {
        let (strangers, mut rows): (Vec<Row>, Vec<Row>) = list
            .cases
            .iter()
            .filter_map(|case| self.row(case, kept))
            .partition(|row| row.duties == [Duty::SortMail]);
        let title = format!("{} ({})", self.visit.say(mail::TITLE), strangers.len());
        let texts: Vec<&str> = strangers.iter().map(|row| row.searched.as_str()).collect();
        let searched = texts.join(" ");

        let most_urgent = strangers.into_iter().min_by_key(|row| row.rank);
        rows.extend(most_urgent.map(|row| Row {
            title,
            authority: String::new(),
            number: String::new(),
            searched,
            ..row
        }));

        rows
    }

    fn row(&self, case: &CaseTasks, kept: &[PackageLine]) -> Option<Row> {
        let visit = self.visit;
        let language = self.visit.language;
        let steps = self.steps(case);
        let (task, step) = steps
            .iter()
            .find(|(_, step)| step.can_take)
            .or(steps.first())?;
        let (urgency, due) = steps.iter().map(|(task, _)| task.rank()).min()?;

        let has_deadline = steps.iter().any(|(task, _)| task.due.is_some());
        let is_kept = |line: &&PackageLine| {
            case.tasks.iter().any(|task| {
                task.request
                    .is_some_and(|request_ref| request_ref.request == line.request)
            })
        };

        let download = |line: &PackageLine| {
            let link = visit
                .console
                .address(&format!("/packages/{}", line.request));
            (link, packages::name(&line.request))
        };

        Some(Row {
            link: task_link(visit, case, task),
            title: title_of(visit, case),
            authority: authority_of(case)
                .map(|id| visit.console.authority(id))
                .unwrap_or_default(),
            number: case.number.clone(),
            task: step.name,
            contact: task.contact.clone().unwrap_or_default(),
            next_mail: if self.is_panel {
                None
            } else {
                next_mail(visit, case).or_else(|| own_mail(visit, case, task))
            },
            downloads: kept.iter().filter(is_kept).map(download).collect(),
            in_charge: step.in_charge.clone(),
            due: has_deadline.then(|| Deadline::new(language, due, clock::now())),
            rank: (urgency, due),
            duties: steps.iter().map(|(task, _)| task.duty).collect(),
            is_mine: self.is_mine(case, step),
            searched: format!("{} {}", searched_text(visit, case), step.in_charge),
        })
    }

    /// Builds the row for a hold or a change to the register.
    pub(super) fn reminder_row(&self, reminder: Reminder) -> Row {
        Row {
            link: reminder.link,
            searched: format!("{} {}", reminder.authority, reminder.reference),
            // A change to the register has only its jurisdiction as a reference.
            title: if reminder.reference == reminder.jurisdiction.as_str() {
                reminder.authority.clone()
            } else {
                reminder.reference
            },
            authority: reminder.authority,
            number: reminder.jurisdiction.to_string(),
            task: reminder.task,
            contact: String::new(),
            next_mail: None,
            downloads: Vec::new(),
            in_charge: reminder.in_charge,
            due: Some(Deadline::new(
                self.visit.language,
                reminder.due,
                clock::now(),
            )),
            rank: (Urgency::Routine, reminder.due),
            duties: Vec::new(),
            is_mine: true,
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Digest;

    use super::*;
    use crate::testing::{World, name};

    #[tokio::test]
    async fn a_row_names_its_authority_and_leads_to_the_next_e_mail() {
        let id = Digest([1; 32]);
        let reading = |byte| CaseTask {
            message: Some(Digest([byte; 32])),
            ..CaseTask::new(Duty::ReadMessage, Urgency::Routine, None)
        };
        let case = CaseTasks {
            arrival: Some(id),
            number: id.short(),
            title: format!("[{}] AG <post@court.example>: Order 7", id.short()),
            sender: Some(name("amtsgericht-berlin")),
            typed_reference: Some("1 Gs 8/26".to_owned()),
            tasks: [2, 3, 1].map(reading).into(),
            ..CaseTasks::new(clock::now().into())
        };

        let desk = crate::testing::desk::Desk::default();
        let change = CaseTasks {
            arrival: Some(Digest([4; 32])),
            tasks: vec![reading(4)],
            is_open_change: Some(true),
            ..CaseTasks::new(clock::now().into())
        };
        let unentered = CaseTasks {
            arrival: Some(Digest([5; 32])),
            tasks: vec![
                CaseTask::new(Duty::Enter, Urgency::Routine, None),
                reading(5),
            ],
            ..change.clone()
        };

        let unread = CaseTasks {
            arrival: Some(Digest([6; 32])),
            tasks: vec![reading(6)],
            is_open_change: Some(false),
            ..change.clone()
        };

        let flooded = CaseTasks {
            arrival: Some(Digest([7; 32])),
            tasks: (100..).take(LISTED_MAILS).map(reading).collect(),
            ..change.clone()
        };
        *desk.listed.lock().expect("unpoisoned") = vec![case, change, unentered, unread, flooded];

        let world = World::at(&std::sync::Arc::new(desk));
        let page = world.get("/", &world.cookie()).await.text;
        let next = format!("/mail/{}?case={id}\">Waits for 2 e-mails", Digest([2; 32]));
        let row = page.split("<tr>").find(|row| row.contains(&next));
        for text in [">1 Gs 8/26 · Order 7</a>", "<td>Amtsgericht Berlin</td>"] {
            assert!(row.is_some_and(|row| row.contains(text)), "{text}: {page}");
        }

        for (task, count) in [
            ("Read the message", 2),
            ("Read the e-mail</b>", 1),
            ("Finish the change</b>", 1),
            ("Finish the change</a>", 1),
            ("Waits for many e-mails", 1),
        ] {
            assert_eq!(page.matches(task).count(), count, "{task}: {page}");
        }
    }
}
