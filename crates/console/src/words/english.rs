//! The English texts of the console's pages.

use super::{
    CaseWords, DecideWords, EnrolWords, PasskeyWords, QueueWords, SecondLookWords, ShellWords,
    SignInWords, Words,
};

/// Formats a count with its singular or plural noun: `1 case`, `2 cases`.
pub(super) fn counted(count: u32, one: &str, many: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { many })
}

fn records_of(addresses: u32, phones: u32) -> String {
    let addresses = (addresses > 0).then(|| counted(addresses, "IP address", "IP addresses"));
    let phones = (phones > 0).then(|| counted(phones, "phone number", "phone numbers"));
    match (addresses, phones) {
        (Some(addresses), Some(phones)) => format!("{addresses} and {phones}"),
        (Some(one), None) | (None, Some(one)) => one,
        (None, None) => "none".to_owned(),
    }
}

pub(super) static ENGLISH: Words = Words {
    shell: ShellWords {
        skip: "Skip to main content",
        signed_in: "Signed in as",
        sign_out: "Sign out",
        languages: "Language",
        printed: |person, at| format!("Printed for {person}, as of {at}."),
        send_again: "Send it again",
        home: "Back to the home page",
    },
    queue: QueueWords {
        title: "Cases for you to decide",
        title_all: "All open cases",
        next: "Next",
        open: "Open the case",
        emergency: "Emergency",
        mine: "To decide",
        all: "Open cases",
        due: "Due",
        case: "Authority and case",
        wanted: "Data requested",
        found: "Found",
        more: "More cases",
        none: "No cases are open.",
        none_own: "Nothing is waiting for you.",
        missing: |codes| {
            format!("No answer from {codes} at the moment: cases there are missing from this list.")
        },
        counts: |open, overdue| {
            let open = counted(open, "case is open", "cases are open");
            match overdue {
                0 => format!("{open}."),
                _ => format!("{open}, {overdue} overdue."),
            }
        },
        records: |count| counted(count, "record", "records"),
    },
    case: CaseWords {
        title: "Case",
        back: "Back to the list",
        due: "Decide by",
        logged: "Your decision is logged",
        logged_hint: "You have nothing else to decide in this case.",
        taken_back: "Your decision has been taken back",
        taken_back_hint: "It no longer counts.",
        other_order: "The order does not match this request",
        order_fault: "The order cannot be shown at the moment",

        who: "Who is asking, and under which law",
        authority: "Authority",
        reference: "Case reference",
        legal_basis: "Legal basis",
        instrument: "Kind of order",
        officer: "Officer",
        signature: "Signature",
        unsigned: "None: the order came unsigned",
        issued_by: "Issued by",
        validated_by: "Validated by",
        issued_at: "Issued",
        valid_until: "Valid until",

        whom: "Who it is about",
        accounts: "Accounts",
        numbers: "Phone numbers and IP addresses",
        not_shown: "Not shown",
        part: "Their role in the case",

        what_for: "What it is for",
        purpose: "Purpose",
        offence: "Offence",
        offence_of: |conduct, code, years| {
            let years = counted(years, "year", "years");
            format!("{conduct} ({code}, up to {years} in prison)")
        },
        case_type: "Kind of case",
        urgency: "Urgency",
        threat: "Threat to life",
        secret: "Secret until",
        secret_hint: "Until then, nobody may tell the person.",

        which: "Which records it covers",
        found: "Records",
        records_of,
        recipient: "Who receives them",
        from: "Period begins",
        to: "Period ends",
        days: "Records by day (UTC)",
        day: "Day",
        records: "Records",

        rules: "What the rules found",
        unchecked: "No rules were checked: there is no order that can be read.",
        policy_of: |code| format!("Policy of {code}"),
        met: |count| match count {
            1 => "1 rule raises no objection".to_owned(),
            _ => format!("{count} rules raise no objection"),
        },

        needed: |committee, more| {
            let more = counted(more.into(), "more approval", "more approvals");
            format!("{committee}: {more} needed.")
        },
        approved: "approved",
        refused: |reason| format!("refused: {reason}"),
        panel_seat: |seat| format!("Rights panel, seat {seat}"),

        earlier: "Earlier requests",
        first: "Nobody has asked about these accounts before.",
        order: "The order as the authority wrote it",
        files: "Files that came with it (SHA-256):",

        checklist: "Checklist",
        checklist_hint: "An approval needs a yes to every question. Answer yes if a question does not apply. Your answers are saved as you go.",
        skip_answers: "You can refuse without any answers: go to your decision.",
        questions: bailiwick_policy::checklist::QUESTIONS,
        kept: "Your answers are saved.",
        lost: "Your answers are not being saved at the moment. Do not close this page.",
        keep: "Save my answers",
        problem: "There is a problem",
        unanswered: "Answer this question.",
        open_questions: |missing| {
            let missing = counted(missing as u32, "is missing", "are missing");
            format!("An approval needs an answer to every question. {missing}.")
        },

        decision: "Your decision",
        approve: "Approve",
        refuse: "Refuse",
        reason: "Reason for refusal",
        choose: "Choose a reason",
        choose_error: "A refusal needs a reason.",
        refusal_final: "A refusal that ends the case cannot be taken back.",
        refusal_to_panel: "A refusal goes to the rights panel first. One that ends the case cannot be taken back.",
        correction: "If the order must be corrected or asks for too much, choose one of the first two reasons. Whoever entered the request can then enter a corrected or smaller one, and everybody decides again.",
        counts_from: "Your approval counts from",
        counts_sooner: "In an emergency, confirm it with your key file (“bailiwick review confirm”): it then counts at once.",
        look_again: "Look again on another device that has your key file: its Bailiwick icon, or “bailiwick review look”, opens a page with what was signed in your name. If you did not decide something, take it back there. If you have no such device, ask whoever runs your organisation's server to look for you.",
        take_back: "Take my decision back",
        answers: "Your answers",
        keep_answers: "The log has only a salted digest of them. If you wrote a note or a reason, download them now: this console then keeps no copy for an audit.",
        yes: "Yes",
        no: "No",
        add_note: "Add a note",
        contradicts: "You cannot approve while this answer is no.",
        contradicted: "You answered no to a question. Refuse the request, or correct the answer.",
        objection: "Why do you object?",
        objection_hint: "Only needed for a refusal. Your reason and your answers are encrypted for the rights panel. Clerks and the authority cannot read them.",
        objection_error: "Write your reason for the rights panel, in at most 4,000 characters.",
        reason_unsent: "Your objection is logged, but its reason was not sent",
        reason_unsent_hint: "Download your answers and give them to the rights panel yourself. Tell the person who runs this console.",
        download_answers: "Download your answers",
        objections: "Objections",
        no_written_reason: "The written reason has not arrived, or cannot be opened here. Ask the reviewer for it.",
    },
    decide: DecideWords {
        title: "Sign your decision",
        approve: |asked| {
            let accounts = counted(asked.accounts as u32, "account", "accounts");
            format!(
                "You approve the disclosure of {} of {accounts} to {}, as requested by {} ({}).",
                asked.records, asked.recipient, asked.authority, asked.reference
            )
        },
        approve_search: |asked| {
            format!(
                "You approve that {} finds out who used the phone numbers and IP addresses in the order from {} ({}). No records are disclosed.",
                asked.recipient, asked.authority, asked.reference
            )
        },
        refuse: |asked, reason| {
            let authority = asked.authority;
            let reference = asked.reference;
            format!("You refuse the request from {authority} ({reference}). Your reason: {reason}.")
        },
        is_final: "You can take a decision back until the records are released or the case is refused. After that it is final.",
        to_panel: "The rights panel decides first whether the case goes on.",
        others: |needed, left| {
            if left < needed {
                "Your committee can then no longer approve the case: it is refused at once."
                    .to_owned()
            } else {
                let more = counted(needed.into(), "more approval", "more approvals");
                let members = counted(left.into(), "member", "members");
                format!("Your committee then needs {more}. {members} can still give one.")
            }
        },
        take_back_title: "Take your decision back",
        take_back: |authority, reference| {
            format!("You take back your decision on the request from {authority} ({reference}).")
        },
        taken_back: "It then no longer counts. To make the same decision again, you need your key file (“bailiwick review”).",
        answers: "Your answers: you sign a digest of them",
        sign: "Sign with your passkey",
        rule: "If your security key is asked for at any other time, stop and call us.",
        back: "Back to the case, without signing",
    },
    second_look: SecondLookWords {
        title: "Signed in your name",
        lead: "These are your decisions of the last 30 days, as the log has them. This computer has verified them, and has not asked the page on which you signed. If you did not decide one of them, take it back.",
        none: "The log has no decision of yours from the last 30 days.",
        not_shown: "The vaults do not show what it was about. If that surprises you, call whoever runs your organisation's server.",
        by_key_file: "Signed with your key file, and final",
        by_passkey: "Signed with your passkey",
        confirmed: "Signed with your passkey, and confirmed",
        confirm: "Confirm my approval",
        confirm_hint: "It then counts at once. Do this only if you decided exactly what is written here.",
        sent: "Signed and sent. The log shows it in a moment: load this page again.",
    },
    desk: super::desk::english::ENGLISH,
    sign_in: SignInWords {
        title: "Sign in",
        hint: "Use the passkey on this computer, with your fingerprint, your face or a PIN.",
        button: "Sign in with your passkey",
        rule: "Your security key is for decisions only. If it is asked for here, stop and call us.",
        new: "No passkey yet?",
        enrol: "Use your invitation",
    },
    enrol: EnrolWords {
        title: "Create your passkeys",
        begin: "Enter the code from your invitation. You then create two passkeys: one to sign in, and one to sign your decisions.",
        unknown_code: "This code does not work. It can be used once, within 24 hours: ask for a new one.",
        code: "Code",
        next: "Continue",
        first: [
            "Step 1 of 4: create the passkey that signs you in. Save it on this computer.",
            "Step 2 of 4: try the passkey that signs you in.",
        ],
        second: [
            "Step 3 of 4: create the passkey that signs your decisions. Have your security key ready.",
            "Step 4 of 4: try the passkey that signs your decisions.",
        ],
        begin_one: "Enter the code from your invitation. You then create the passkey that signs you in.",
        only: [
            "Step 1 of 2: create your passkey. Save it on this computer.",
            "Step 2 of 2: try your passkey.",
        ],
        made_one: "Your passkey is ready. You can sign in now.",
        make: "Create the passkey",
        try_it: "Try it",
        made: "Your passkeys are ready. The second one counts as soon as the trust files name it.",
        send: "Send this line to whoever keeps your organisation's trust file:",
        compare: "They run it and call you. Read these digits and letters to each other over the phone:",
        wait: "If they are the same, your passkey is entered. You will be told when it counts.",
        sign_in: "Sign in",
    },
    passkey: PasskeyWords {
        cancelled: "Nothing was done: you cancelled, or it took too long. Try again.",
        address: "Passkeys do not work at this address. Open the console at its usual one.",
        unable: "This browser does not support passkeys. Use an up-to-date one.",
        failed: "That did not work. Try again, or call us.",
        script: "Scripts are turned off in your browser. Passkeys need them.",
        development: "Sign with the development passkey",
    },
};
