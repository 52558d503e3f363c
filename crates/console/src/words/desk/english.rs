//! The English texts of an intake desk's pages.

use super::DeskWords;
use crate::words::english::counted;

pub(in crate::words) const ENGLISH: DeskWords = DeskWords {
    parts: "Sections of the console",
    tasks: "To do",
    panel: "Rights panel",
    orders: "Enter an order",
    answers: "Answers",

    task: "What to do",
    contact: "Contact in the register",
    no_tasks: "There is nothing to do.",
    no_panel: "Nothing waits for the rights panel.",
    panel_hint: "Each member opens the request here, reads the order and decides. If the order was not entered in this console, a reviewer shows it to you.",
    more: "This list shows only the most urgent tasks. There are more.",
    going_on: "Requests in progress",
    counts: |tasks, overdue| {
        let tasks = counted(tasks as u32, "task", "tasks");
        match overdue {
            0 => format!("{tasks}."),
            _ => format!("{tasks}, {overdue} overdue."),
        }
    },

    drop: "Drop the file that the authority sent, with everything that came with it.",
    drop_again: "Drop the order of this request again, or the corrected one. Then choose what is still asked for.",
    unreadable: "These files contain no order that this program can read",
    readable: "It reads messages in the format ETSI TS 103 120 (XML or JSON), orders that an officer has signed with this program (JSON), and forms that somebody has filled in (TOML or JSON). If the order came on paper or as a PDF, drop the scan or the PDF, and type in what it says.",
    files: "The order, and the files that came with it",
    files_hint: "An e-mail (.eml), a PDF, a scan or an ETSI message, up to 32 MB in all. The files are kept as a case, and its deadline runs.",
    read: "Read the files",

    other_file: "Drop another file",
    an_order: "An order",
    ready: "This order can be entered",
    ready_hint: "Its officer has signed it, and nothing is missing.",
    not_ready: "This order cannot be entered yet",
    missing: |count| match count {
        1 => "1 detail is missing: fill it in.".to_owned(),
        _ => format!("{count} details are missing: fill them in."),
    },
    unsigned: "The authority's officer has not signed it, and the policy accepts nothing that came with it instead. Send it back to be signed, then drop the signed file here.",
    other_files: "It lists other files than those that you dropped. Drop it again with everything that came with it.",
    no_paper: "Drop the scan or the PDF of the order, too: a digest of it is part of what is entered.",
    other_case: "It belongs to another case than the request that you are replacing.",
    no_policy: |code| format!("It comes from {code}, for which this desk has no policy."),

    said: "What it says",
    asked_data: "Asks for",
    found: "What would be found",
    remarks: "Check this before you go on",
    untried: "No rules have been checked yet: too much is missing.",
    no_objection: |code| {
        format!("Judging by the order alone, no rule of {code} stands in its way.")
    },
    objections: |code| format!("Under the rules of {code}, it would not pass as it is:"),
    would_refuse: "Would be refused",
    would_ask: "A person decides",
    found_in: |codes| format!("There are records in {codes}."),
    none_in: |codes| format!("There are no records in {codes}."),
    unknown_in: |codes| format!("No answer from {codes}: there may be records there, too."),
    not_looked: "Not looked up yet: that is done once the order can be entered.",

    next: "What to do next",
    fill_in: "Fill in what is missing",
    fill_in_hint: "Also check what was taken from the file.",
    check: "Check again",
    to_sign: "Have the order signed",
    to_sign_hint: "The authority's officer signs this file on their own device, and sends it back:",
    take_order: "Download the order to sign",

    enter: "Enter the order",
    enter_hint: "You cannot decide on a request that you have entered.",
    search: "Search for the person first",
    search_hint: "The order names somebody by a phone number or an IP address. Both committees decide whether you may find out whose it is. After that, the page of the request leads you on to the order.",
    people_found: |subject, code, count| match count {
        0 => format!("{subject} ({code}): nobody was found."),
        1 => format!("{subject} ({code}): 1 account was found."),
        _ => format!("{subject} ({code}): {count} accounts were found."),
    },
    nobody_found: "The search has found nobody. This command writes the letter to the authority, and names any records that could not be searched:",
    meant: "Whom does the order mean?",
    meant_hint: |subject| {
        format!(
            "Several accounts have used {subject}. If you cannot tell which one is meant, ask the authority for the exact time."
        )
    },
    records_from: |count, first, last| match count {
        1 => format!("1 record, {first}"),
        _ => format!("{count} records, {first} – {last}"),
    },
    place: "In which jurisdictions",
    place_hint: "A request is entered in each of them, and decided separately.",
    recipient: "Who receives the records",
    recipient_hint: "Only this recipient's key opens them.",
    searcher: "Who makes the search",
    searcher_hint: "Only this recipient's key shows who was found.",
    dual: "Where else is the conduct an offence?",
    conflict: "Does another state's law forbid the disclosure?",
    protected: "Is the person specially protected?",
    unchecked_hint: "If you leave this open, it counts as not checked, and the order comes back as incomplete.",
    less: "Ask for less than the order does",
    less_hint: "Remove what is not needed.",
    cap: "Maximum number of records",
    cap_hint: "If more are found, the order is not entered.",

    entered: "The order has been entered",
    entered_again: "This order was entered before",
    search_entered: "The search has been entered",
    search_entered_again: "This search was entered before",
    not_entered: "It was not entered here.",
    entered_before: |person| format!("{person} has already entered it: this is the same request."),
    entered_yourself: "You have already entered it: this is the same request.",
    asked_elsewhere: |count| match count {
        1 => "1 request elsewhere concerns the same accounts or the same order.".to_owned(),
        _ => {
            format!("{count} requests elsewhere concern the same accounts or the same order.")
        }
    },
    see_request: "See the request",
    back_to_order: "Back to the order",

    nothing_to_do: "There is nothing for you to do.",
    findings: "Answer what was left open",
    findings_hint: "The checks need an answer that was left open when this was entered. If you entered it here, choose “Ask for less, or correct it”, drop the order again, and answer. If a command entered it, run that command again with --findings.",
    by_file: "Your passkey cannot sign this. Somebody with the right key file can, on their own device:",
    by_file_yet: "Passkeys cannot sign this until every server has been updated. Until then, sign it with a key file on your own device:",
    called: "Contact that you called",
    validation: "The file from the validating authority",
    state: "State what has happened",
    sign_statement: "Sign your statement",
    you_state: |authority, reference, fact| {
        format!("For the request from {authority} ({reference}), you state: “{fact}.”")
    },
    ends: "After that, nothing more is disclosed for this request.",
    unread: "No committee member has read this order. Check in the order itself that it is no longer secret: once you have signed, anybody may learn of it.",
    look_again: "No records are released in the first minutes after you sign. Use this time to ask a reviewer to check on another device: their page of this request shows what was signed. If that is not what you meant to sign, withdraw the request.",
    stated: "Your statement is logged",
    stated_hint: "This page shows what follows from it.",
    clear: "Let the request go on",
    panel_clears: |authority, reference| {
        format!(
            "As a member of the rights panel, you let the request from {authority} ({reference}) go on to the reviewers."
        )
    },
    panel_refuses: |authority, reference, reason| {
        format!(
            "As a member of the rights panel, you refuse the request from {authority} ({reference}). Your reason: {reason}."
        )
    },
    panel_final: "You can decide only once: this decision cannot be changed.",
    acts: "What you can do",
    call: |contact| {
        format!(
            "Call {contact}. Never use a number from the order: whoever forges an order puts their own number in it."
        )
    },
    answer: "Get the answer",
    answer_order: "Further files (rarely needed)",
    answer_hint: "Records open only once. Add the authority's certificate if it sent one after the order.",
    open_answer: "Open the records",
    find: "Find out whose it is",
    find_hint: "Whoever has the recipient's key runs this command, and gives you the file that it writes. Drop that file here, with the order: then you can enter the order about the person who was found.",
    found_hint: "The search has been made. Ask whoever has the recipient's key for the file with its result. Drop that file here, with the order: then you can enter the order about the person who was found.",
    by_recipient: "On the recipient's device:",
    found_files: "The file from the search, and the order with everything that came with it",
    letter: "Write to the authority",
    letter_kind: "Type of letter",
    plain_letter: "A letter",
    annex: "The European form (Annex III)",
    own_language: "The authority's language",
    write: "Write the letter",
    letter_text: "Text of the letter",
    letter_edit_hint: "Correct the text where needed, and fill in any blanks (______). A line of === makes the line above it a heading, and [x] is a ticked box. Your changes are not saved here, so keep the PDF.",
    download_pdf: "Download as PDF",
    unprintable: "The PDF cannot show these characters. Remove them, or download it again to have their codes printed instead:",
    sent_hint: "The case stays under “To do”, with its deadline, until you record that the authority has been sent its answer or the refusal.",
    answer_due: "Answer the authority by",
    send_answer: "Send the answer",
    send_answer_hint: "Download it under “Answers”, send it to the authority, and then mark it as sent.",
    sent: "Mark as sent",
    enter_again: "Enter the order again",
    enter_again_hint: "The committee members refused how this request was entered, and not the order: there is nothing to tell the authority. Correct what they object to, and drop the order again.",
    done: "Mark as done",
    replace: "Ask for less, or correct it",
    replace_hint: "A new request takes the place of this one, and everybody decides again.",
    withdraw: "Withdraw the request",
    withdraw_reason: "Reason",
    withdraw_hint: "It appears in the log, so do not name anybody.",
    back_to_request: "Back to the request",

    no_answers: "There are no answers here at the moment. To get one, open the records of a request: “To do” lists those that are ready.",
    encrypted_to: "Encrypted to the authority's certificate:",
    has_escapes: "The PDF cannot show some characters, and has their Unicode code points instead.",
    answers_hint: "Each holds the records, a letter and a list of its files.",
    made_at: "Created",
    kept_until: "Kept until",
    file: "File",
};
