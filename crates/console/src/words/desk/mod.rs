//! The texts of an intake desk's pages. Texts for enumerated values, such as kinds of task, are in
//! [`tables`].

pub(super) mod english;
pub(crate) mod facts;
pub(super) mod french;
pub(super) mod german;
pub(crate) mod tables;

/// The texts of an intake desk's pages, in one language.
#[derive(Debug)]
pub(crate) struct DeskWords {
    /// The accessible name of the navigation tabs.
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
    /// The heading of the list of requests in progress.
    pub(crate) going_on: &'static str,
    /// Formats the number of tasks, and how many of them are overdue.
    pub(crate) counts: fn(usize, usize) -> String,

    pub(crate) drop: &'static str,
    pub(crate) drop_again: &'static str,
    pub(crate) unreadable: &'static str,
    /// The description of the file formats that the console can read.
    pub(crate) readable: &'static str,
    pub(crate) files: &'static str,
    pub(crate) files_hint: &'static str,
    pub(crate) read: &'static str,

    pub(crate) other_file: &'static str,
    /// The headline of an order whose authority is not known yet.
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
    /// The title of the search that an order needs if it names a phone number or IP address.
    pub(crate) search: &'static str,
    pub(crate) search_hint: &'static str,
    /// Formats a search result from the number or address, the jurisdiction, and the number of
    /// people found.
    pub(crate) people_found: fn(&str, &str, usize) -> String,
    /// The notice that a search found no subject, which is followed by a command.
    pub(crate) nobody_found: &'static str,
    /// The label of the choice among several people who used the same number or address. The hint
    /// names that number or address.
    pub(crate) meant: &'static str,
    pub(crate) meant_hint: fn(&str) -> String,
    /// Formats the number of a person's records, and the times of the first and the last.
    pub(crate) records_from: fn(u32, &str, &str) -> String,
    pub(crate) place: &'static str,
    pub(crate) place_hint: &'static str,
    pub(crate) recipient: &'static str,
    pub(crate) recipient_hint: &'static str,
    /// The label of the recipient field for a search.
    pub(crate) searcher: &'static str,
    pub(crate) searcher_hint: &'static str,
    pub(crate) dual: &'static str,
    pub(crate) conflict: &'static str,
    pub(crate) protected: &'static str,
    /// The hint that an unanswered finding counts as not checked.
    pub(crate) unchecked_hint: &'static str,
    pub(crate) less: &'static str,
    pub(crate) less_hint: &'static str,
    pub(crate) cap: &'static str,
    pub(crate) cap_hint: &'static str,

    pub(crate) entered: &'static str,
    pub(crate) entered_again: &'static str,
    /// The heading that confirms that a search was entered.
    pub(crate) search_entered: &'static str,
    pub(crate) search_entered_again: &'static str,
    pub(crate) not_entered: &'static str,
    pub(crate) entered_before: fn(&str) -> String,
    pub(crate) entered_yourself: &'static str,
    pub(crate) asked_elsewhere: fn(usize) -> String,
    pub(crate) see_request: &'static str,
    pub(crate) back_to_order: &'static str,

    pub(crate) nothing_to_do: &'static str,
    /// The to-do text that is shown if the clerk left a finding unanswered that the approvers need.
    pub(crate) findings: &'static str,
    pub(crate) findings_hint: &'static str,
    /// The text that introduces the shell commands for signing a statement, shown to a user whose
    /// passkey may not sign it. `by_file_yet` is used instead while the servers accept no passkeys
    /// at all.
    pub(crate) by_file: &'static str,
    pub(crate) by_file_yet: &'static str,
    pub(crate) called: &'static str,
    pub(crate) validation: &'static str,
    pub(crate) state: &'static str,
    pub(crate) sign_statement: &'static str,
    /// Formats the signing prompt from the authority, its reference, and the stated fact.
    pub(crate) you_state: fn(&str, &str, &str) -> String,
    /// The warning for a statement that stops any further disclosure.
    pub(crate) ends: &'static str,
    /// The warning before a user ends the secrecy of an order that no approver has read.
    pub(crate) unread: &'static str,
    /// The advice to check a signed statement on another device (a second look), shown for a
    /// statement that lets the request proceed.
    pub(crate) look_again: &'static str,
    pub(crate) stated: &'static str,
    pub(crate) stated_hint: &'static str,
    pub(crate) clear: &'static str,
    /// Formats the prompt for letting a request proceed, from the authority and its reference.
    pub(crate) panel_clears: fn(&str, &str) -> String,
    /// Formats the prompt for a panel's refusal, from the authority, its reference and the reason.
    pub(crate) panel_refuses: fn(&str, &str, &str) -> String,
    pub(crate) panel_final: &'static str,
    pub(crate) acts: &'static str,
    pub(crate) call: fn(&str) -> String,
    pub(crate) answer: &'static str,
    pub(crate) answer_order: &'static str,
    pub(crate) answer_hint: &'static str,
    pub(crate) open_answer: &'static str,
    /// The to-do text for running an approved search. The following fields explain how to run it,
    /// introduce the command, and name the files to upload afterwards.
    pub(crate) find: &'static str,
    pub(crate) find_hint: &'static str,
    /// The explanation that replaces `find_hint` once the search has been run.
    pub(crate) found_hint: &'static str,
    pub(crate) by_recipient: &'static str,
    pub(crate) found_files: &'static str,
    pub(crate) letter: &'static str,
    pub(crate) letter_kind: &'static str,
    pub(crate) plain_letter: &'static str,
    pub(crate) annex: &'static str,
    pub(crate) own_language: &'static str,
    pub(crate) write: &'static str,
    pub(crate) letter_text: &'static str,
    pub(crate) letter_edit_hint: &'static str,
    pub(crate) download_pdf: &'static str,
    pub(crate) unprintable: &'static str,
    pub(crate) sent: &'static str,
    pub(crate) sent_hint: &'static str,
    pub(crate) answer_due: &'static str,
    pub(crate) send_answer: &'static str,
    pub(crate) send_answer_hint: &'static str,
    /// The to-do text that is shown if the approvers refused a request because of how it was
    /// entered.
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
