//! The texts of the desk's pages. Those of a table, such as what to do about a request, are in [`tables`].

pub(super) mod english;
pub(crate) mod facts;
pub(super) mod french;
pub(super) mod german;
pub(crate) mod tables;

/// Pages of an intake desk.
#[derive(Debug)]
pub(crate) struct DeskWords {
    /// The name of the links between pages.
    pub(crate) parts: &'static str,
    pub(crate) tasks: &'static str,
    pub(crate) panel: &'static str,
    pub(crate) orders: &'static str,
    pub(crate) answers: &'static str,

    pub(crate) task: &'static str,
    pub(crate) contact: &'static str,
    pub(crate) no_tasks: &'static str,
    pub(crate) no_panel: &'static str,
    pub(crate) panel_hint: &'static str,
    pub(crate) more: &'static str,
    /// Requests that were entered here and go on.
    pub(crate) going_on: &'static str,
    /// Tasks, and how many of them are overdue.
    pub(crate) counts: fn(usize, usize) -> String,

    pub(crate) drop: &'static str,
    pub(crate) drop_again: &'static str,
    pub(crate) unreadable: &'static str,
    /// What can be read instead.
    pub(crate) readable: &'static str,
    pub(crate) files: &'static str,
    pub(crate) files_hint: &'static str,
    pub(crate) read: &'static str,

    pub(crate) other_file: &'static str,
    /// An order that names no authority.
    pub(crate) an_order: &'static str,
    pub(crate) ready: &'static str,
    pub(crate) ready_hint: &'static str,
    pub(crate) not_ready: &'static str,
    pub(crate) missing: fn(usize) -> String,
    pub(crate) unsigned: &'static str,
    pub(crate) other_files: &'static str,
    pub(crate) no_paper: &'static str,
    pub(crate) other_case: &'static str,
    pub(crate) no_policy: fn(&str) -> String,
    pub(crate) refused: &'static str,

    pub(crate) said: &'static str,
    pub(crate) asked_data: &'static str,
    pub(crate) found: &'static str,
    pub(crate) remarks: &'static str,
    pub(crate) untried: &'static str,
    pub(crate) no_objection: fn(&str) -> String,
    pub(crate) objections: fn(&str) -> String,
    pub(crate) would_refuse: &'static str,
    pub(crate) would_ask: &'static str,
    pub(crate) found_in: fn(&str) -> String,
    pub(crate) none_in: fn(&str) -> String,
    pub(crate) unknown_in: fn(&str) -> String,
    pub(crate) not_looked: &'static str,

    pub(crate) next: &'static str,
    pub(crate) fill_in: &'static str,
    pub(crate) fill_in_hint: &'static str,
    pub(crate) check: &'static str,
    pub(crate) to_sign: &'static str,
    pub(crate) to_sign_hint: &'static str,
    pub(crate) take_order: &'static str,

    pub(crate) enter: &'static str,
    pub(crate) enter_hint: &'static str,
    /// Of an order that names somebody by a phone number or an IP address.
    pub(crate) search: &'static str,
    pub(crate) search_hint: &'static str,
    /// Of a number or an address, a jurisdiction, and how many people were found there.
    pub(crate) people_found: fn(&str, &str, usize) -> String,
    /// Before a command.
    pub(crate) nobody_found: &'static str,
    /// Where several people had the same number or address, which follows in the hint.
    pub(crate) meant: &'static str,
    pub(crate) meant_hint: fn(&str) -> String,
    /// Somebody's records, and the minutes of the first and the last one.
    pub(crate) records_from: fn(u32, &str, &str) -> String,
    pub(crate) place: &'static str,
    pub(crate) place_hint: &'static str,
    pub(crate) recipient: &'static str,
    pub(crate) recipient_hint: &'static str,
    /// The same of a search.
    pub(crate) searcher: &'static str,
    pub(crate) searcher_hint: &'static str,
    pub(crate) dual: &'static str,
    pub(crate) conflict: &'static str,
    pub(crate) protected: &'static str,
    /// What is left out counts as unchecked.
    pub(crate) unchecked_hint: &'static str,
    pub(crate) less: &'static str,
    pub(crate) less_hint: &'static str,
    pub(crate) cap: &'static str,
    pub(crate) cap_hint: &'static str,

    pub(crate) entered: &'static str,
    pub(crate) entered_again: &'static str,
    /// The same of a search.
    pub(crate) search_entered: &'static str,
    pub(crate) search_entered_again: &'static str,
    pub(crate) not_entered: &'static str,
    pub(crate) entered_before: fn(&str) -> String,
    pub(crate) entered_yourself: &'static str,
    pub(crate) asked_elsewhere: fn(usize) -> String,
    pub(crate) see_request: &'static str,
    pub(crate) back_to_order: &'static str,

    pub(crate) nothing_to_do: &'static str,
    /// What to do where the clerk has left an answer open that members need.
    pub(crate) findings: &'static str,
    pub(crate) findings_hint: &'static str,
    /// Before the commands for whose passkey cannot sign something, and while no passkey can.
    pub(crate) by_file: &'static str,
    pub(crate) by_file_yet: &'static str,
    pub(crate) called: &'static str,
    pub(crate) validation: &'static str,
    pub(crate) state: &'static str,
    pub(crate) sign_statement: &'static str,
    /// Of an authority, its reference, and what is stated.
    pub(crate) you_state: fn(&str, &str, &str) -> String,
    /// Of a statement after which nothing more is disclosed.
    pub(crate) ends: &'static str,
    /// Before the secrecy of an order ends that no member has read.
    pub(crate) unread: &'static str,
    /// Of what lets the request go on.
    pub(crate) look_again: &'static str,
    pub(crate) stated: &'static str,
    pub(crate) stated_hint: &'static str,
    pub(crate) clear: &'static str,
    /// Of an authority, and its reference.
    pub(crate) panel_clears: fn(&str, &str) -> String,
    /// The same with a reason.
    pub(crate) panel_refuses: fn(&str, &str, &str) -> String,
    pub(crate) panel_final: &'static str,
    pub(crate) acts: &'static str,
    pub(crate) call: fn(&str) -> String,
    pub(crate) answer: &'static str,
    pub(crate) answer_order: &'static str,
    pub(crate) answer_hint: &'static str,
    pub(crate) open_answer: &'static str,
    /// What a search is for, and how it is made; then a sentence before the command, and what is dropped afterwards.
    pub(crate) find: &'static str,
    pub(crate) find_hint: &'static str,
    /// The same once it has been made.
    pub(crate) found_hint: &'static str,
    pub(crate) by_recipient: &'static str,
    pub(crate) found_files: &'static str,
    pub(crate) letter: &'static str,
    pub(crate) letter_kind: &'static str,
    pub(crate) plain_letter: &'static str,
    pub(crate) annex: &'static str,
    pub(crate) own_language: &'static str,
    pub(crate) write: &'static str,
    pub(crate) letter_hint: &'static str,
    pub(crate) sent: &'static str,
    pub(crate) sent_hint: &'static str,
    pub(crate) answer_due: &'static str,
    pub(crate) send_answer: &'static str,
    pub(crate) send_answer_hint: &'static str,
    /// Where members refused how a request was entered, and not the order.
    pub(crate) enter_again: &'static str,
    pub(crate) enter_again_hint: &'static str,
    pub(crate) done: &'static str,
    pub(crate) replace: &'static str,
    pub(crate) replace_hint: &'static str,
    pub(crate) withdraw: &'static str,
    pub(crate) withdraw_reason: &'static str,
    pub(crate) withdraw_hint: &'static str,
    pub(crate) back_to_request: &'static str,

    pub(crate) no_answers: &'static str,
    pub(crate) answers_hint: &'static str,
    pub(crate) encrypted_to: &'static str,
    pub(crate) has_escapes: &'static str,
    pub(crate) made_at: &'static str,
    pub(crate) kept_until: &'static str,
    pub(crate) file: &'static str,
}
