//! The search and the filters of the to-do list.

use bailiwick_casework::review::cases::unaccented;
use bailiwick_casework::tasks::Duty;
use serde::Deserialize;

use super::rows::Row;
use crate::pages::cases::query;
use crate::visit::Visit;
use crate::words::{Text, todo};

/// The query parameters that select tasks.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct TaskQuery {
    /// `panel` for the rights panel's list. Any other value selects the clerks' list.
    pub(super) show: String,
    pub(super) q: String,
    pub(super) filter: Filter,
    /// The cursor of the list's page.
    pub(super) after: String,
}

/// A part of the to-do list.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Filter {
    #[default]
    All,
    Mine,
    Emergencies,
    Overdue,
    Mail,
    Orders,
    Calls,
    Answers,
}

/// A link to a part of the to-do list.
pub(super) struct View {
    /// The filter's value in a URL.
    pub(super) word: &'static str,
    pub(super) query: String,
    pub(super) label: &'static str,
    pub(super) count: usize,
    pub(super) is_current: bool,
}

/// Each filter with its value in a URL and its label.
const FILTERS: [(Filter, &str, Text); 8] = [
    (Filter::All, "all", todo::ALL),
    (Filter::Mine, "mine", todo::MINE),
    (Filter::Emergencies, "emergencies", todo::EMERGENCIES),
    (Filter::Overdue, "overdue", todo::OVERDUE),
    (Filter::Mail, "mail", todo::MAIL),
    (Filter::Orders, "orders", todo::ORDERS),
    (Filter::Calls, "calls", todo::CALLS),
    (Filter::Answers, "answers", todo::ANSWERS),
];

impl Filter {
    pub(super) fn includes(self, row: &Row) -> bool {
        let has = |wanted: &[Duty]| row.duties.iter().any(|duty| wanted.contains(duty));
        match self {
            Self::All => true,
            Self::Mine => row.is_mine,
            Self::Emergencies => row.is_emergency(),
            Self::Overdue => row.due.as_ref().is_some_and(|due| due.is_overdue),
            Self::Mail => has(&[Duty::ReadMessage, Duty::MailFailed, Duty::SortMail]),
            Self::Orders => has(&[
                Duty::Enter,
                Duty::Preserve,
                Duty::EnterAgain,
                Duty::Findings,
                Duty::Transcription,
                Duty::Compare,
                Duty::Find,
            ]),
            Self::Calls => has(&[
                Duty::CallBack,
                Duty::Correction,
                Duty::Signature,
                Duty::Validation,
                Duty::Notification,
                Duty::Clearance,
            ]),
            Self::Answers => has(&[
                Duty::Open,
                Duty::Send,
                Duty::Letter,
                Duty::ConfirmHolds,
                Duty::GivePassphrase,
            ]),
        }
    }
}

/// Returns whether `text` has every word of a search. Letter case and accents are ignored.
pub(in crate::pages::desk) fn has_words(text: &str, search: &str) -> bool {
    if search.trim().is_empty() {
        return true;
    }
    let text = unaccented(text);
    search
        .split_whitespace()
        .all(|word| text.contains(&unaccented(word)))
}

impl TaskQuery {
    /// Returns whether the search finds `text`.
    pub(super) fn finds(&self, text: &str) -> bool {
        has_words(text, &self.q)
    }

    /// Returns the query for another page of the same list.
    pub(super) fn page(&self, after: &str) -> String {
        let filter = FILTERS.iter().find(|(filter, ..)| *filter == self.filter);
        query(&[
            ("show", &self.show),
            ("q", self.q.trim()),
            ("filter", filter.map_or("", |(_, word, _)| word)),
            ("after", after),
        ])
    }

    /// Lists the filters, each with the number of `rows` that it includes.
    pub(super) fn views(&self, visit: &Visit, rows: &[Row]) -> Vec<View> {
        let view = |(filter, word, label): (Filter, &'static str, Text)| View {
            word,
            query: query(&[("q", self.q.trim()), ("filter", word)]),
            label: visit.say(label),
            count: rows.iter().filter(|row| filter.includes(row)).count(),
            is_current: filter == self.filter,
        };
        FILTERS.map(view).into()
    }
}
