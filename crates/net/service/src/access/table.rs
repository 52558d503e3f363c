//! The tables of who may use which route and page. A route that is not listed here is refused to
//! every caller. docs/reference/access.md shows the same rows, and a test compares the two.

use super::rule::{AccessRole, Condition, Rule, Table};

/// Declares a table. Each row has the action, the roles, the condition, and optionally the name
/// under which the access log records the action.
macro_rules! table {
    ($(#[$doc:meta])* $name:ident = $title:literal:
        $($action:literal, $($role:ident)|+, $condition:ident $(, $logged:literal)?;)+
    ) => {
        $(#[$doc])*
        pub const $name: Table = Table {
            title: $title,
            rules: &[$(Rule {
                action: $action,
                roles: &[$(AccessRole::$role),+],
                condition: Condition::$condition,
                logged: table!(@logged $($logged)?),
            }),+],
        };
    };
    (@logged) => { None };
    (@logged $logged:literal) => { Some($logged) };
}

/// All tables, in the order of the manual.
pub const ALL: &[Table] = &[
    EDGE,
    DESK,
    APPROVER,
    ANSWERS,
    SHARED_PAGES,
    REVIEWER_PAGES,
    DESK_PAGES,
];

table! {
    /// The edge's HTTPS API.
    EDGE = "The edge":
    "POST /v1/record", Backend | Shipper, Always;
    "POST /v1/records", Backend | Shipper, Always;
    "POST /v1/records/check", Backend | Shipper, Always;
    "POST /v1/numbers", Backend, Always;
    "POST /v1/numbers/check", Backend, Always;
    "POST /v1/endings", Backend, Always;
    "POST /v1/endings/check", Backend, Always;
    "POST /v1/deletions", Backend, Always;
    "POST /v1/ingest", Backend | Shipper, Always;
}

table! {
    /// The intake desk's HTTPS API, and the socket for its console.
    DESK = "The intake desk":
    "GET /v1/access", SignedIn, Always;
    "GET /v1/office", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/tasks", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/todo", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/arrivals/{arrival}/tasks", Program | Clerk, Jurisdiction;
    "GET /v1/requests/{jurisdiction}/{request}/tasks", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/queue", Program, Always;
    "GET /v1/cases", Program | Clerk, Jurisdiction;
    "POST /v1/cases/read", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/requests/{jurisdiction}/{request}/history", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/signers/{jurisdiction}", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/register", Program | Clerk, Always;
    "GET /v1/policies", Program | Clerk, Always;
    "GET /v1/policies/{jurisdiction}", Program | Clerk, Always;
    "GET /v1/arrivals", Program | Clerk, Always;
    "POST /v1/arrivals", Program | Clerk, Always, "add-arrival";
    "GET /v1/arrivals/{arrival}", Program | Clerk, Always, "read-arrival";
    "GET /v1/arrivals/{arrival}/files/{file}", Program | Clerk, Always, "read-original";
    "POST /v1/arrivals/{arrival}/notes", Program | Clerk, Always, "change-arrival";
    "POST /v1/arrivals/{arrival}/time", Program | Clerk, Always, "correct-arrival-time";
    "GET /v1/arrivals/{arrival}/assignment", Program | Clerk, Always;
    "POST /v1/arrivals/{arrival}/assignment", Program | Clerk, Jurisdiction, "hand-over";
    "POST /v1/arrivals/{arrival}/entry", Program | Clerk, RegisteredKey, "enter-request";
    "POST /v1/arrivals/{arrival}/takeover", Clerk, RegisteredKey, "enter-request";
    "POST /v1/arrivals/{arrival}/comments", Clerk, Jurisdiction, "comment";
    "POST /v1/arrivals/{arrival}/passphrase", Clerk, Jurisdiction, "give-passphrase";
    "POST /v1/arrivals/{arrival}/closed", Program | Clerk, Always, "close-arrival";
    "GET /v1/arrivals/{arrival}/case", Program | Clerk, Jurisdiction, "read-case";
    "POST /v1/arrivals/{arrival}/statement", Program | Clerk, Jurisdiction, "write-letter";
    "POST /v1/arrivals/{arrival}/searches", Program | Clerk, Jurisdiction, "note-search";
    "POST /v1/arrivals/{arrival}/missing", Program | Clerk, Jurisdiction, "settle-missing";
    "GET /v1/arrivals/{arrival}/notice", Program | Clerk, Jurisdiction, "read-notice";
    "POST /v1/arrivals/{arrival}/notice", Clerk, Jurisdiction, "confirm-notice";
    "POST /v1/arrivals/{arrival}/secrecy", Program | Clerk, Jurisdiction, "extend-secrecy";
    "POST /v1/arrivals/{arrival}/secrecy/cancellation", Clerk, Jurisdiction, "cancel-extension";
    "POST /v1/arrivals/{arrival}/checked", Clerk, Jurisdiction, "check-restored";
    "GET /v1/user-notices", Program | Backend, Always, "fetch-notices";
    "POST /v1/user-notices/{notice}/delivery", Program | Backend, Always, "report-notice";
    "GET /v1/arrivals/{arrival}/letter", Clerk, Always;
    "POST /v1/arrivals/{arrival}/letter", Clerk, Always, "send-mail";
    "POST /v1/arrivals/{arrival}/coverage", Clerk, Jurisdiction, "read-hold";
    "POST /v1/arrivals/{arrival}/confirmation", Clerk, Always, "mark-sent";
    "GET /v1/requests/{jurisdiction}/{request}/call", Clerk, Jurisdiction;
    "GET /v1/arrivals/{arrival}/messages", Clerk, Always;
    "POST /v1/arrivals/{arrival}/filing", Clerk, Jurisdiction, "file-message";
    "POST /v1/arrivals/{arrival}/changes", Clerk, Jurisdiction, "state-changes";
    "GET /v1/requests/{jurisdiction}/{request}/unread", Program | Recipient, Always;
    "GET /v1/mail", Clerk, Always;
    "POST /v1/mail/{arrival}", Clerk, Always, "sort-mail";
    "GET /v1/requests/{jurisdiction}/{request}/mail", Clerk, Jurisdiction;
    "POST /v1/requests/{jurisdiction}/{request}/mail", Clerk, Jurisdiction, "send-mail";
    "POST /v1/orders/check", Program | Clerk, RegisteredKey;
    "POST /v1/holdings/{jurisdiction}", Program | Clerk, Jurisdiction, "look-up";
    "POST /v1/found/{jurisdiction}", Program | Clerk, Jurisdiction, "read-found";
    "POST /v1/found/{jurisdiction}/holds", Program | Clerk, Jurisdiction, "place-hold";
    "POST /v1/found/{jurisdiction}/requests", Program | Clerk, RegisteredKey, "enter-request";
    "POST /v1/found/{jurisdiction}/preparations", Program | Clerk, RegisteredKey, "prepare-request";
    "POST /v1/preparations/{jurisdiction}", Program | Clerk, RegisteredKey, "prepare-request";
    "POST /v1/requests/{jurisdiction}", Program | Clerk, RegisteredKey, "enter-request";
    "GET /v1/requests/{jurisdiction}", Program | Clerk, Jurisdiction;
    "GET /v1/requests/{jurisdiction}/{request}", Program | Clerk | Panel, Jurisdiction;
    "GET /v1/requests/{jurisdiction}/{request}/order", Program | Clerk | Panel, BeforePanel, "read-order";
    "GET /v1/requests/{jurisdiction}/{request}/files/{file}", Program | Clerk | Panel, BeforePanel, "read-original";
    "GET /v1/requests/{jurisdiction}/{request}/objections", Panel, BeforePanel, "read-objections";
    "POST /v1/requests/{jurisdiction}/{request}/accounts", Clerk, Jurisdiction, "name-accounts";
    "POST /v1/requests/{jurisdiction}/{request}/withdrawal", Program | Clerk, Jurisdiction, "withdraw";
    "POST /v1/requests/{jurisdiction}/{request}/statements", Program | Clerk, Jurisdiction, "state";
    "POST /v1/requests/{jurisdiction}/{request}/panel-decisions", Program | Panel, Jurisdiction, "decide";
    "POST /v1/requests/{jurisdiction}/{request}/decisions", Program, Always, "decide";
    "POST /v1/letters/{jurisdiction}/{request}", Program | Clerk, Jurisdiction, "write-letter";
    "POST /v1/letters/{jurisdiction}/{request}/sent", Program | Clerk, Jurisdiction, "mark-sent";
    "POST /v1/letters/{jurisdiction}/{request}/nobody-found", Clerk, Jurisdiction, "write-letter";
    "GET /v1/retractions/{jurisdiction}/{retraction}", Clerk, Jurisdiction;
    "GET /v1/corrections/{jurisdiction}/{request}", Clerk, Jurisdiction, "write-letter";
    "POST /v1/corrections/{jurisdiction}/{request}/sent", Clerk, Jurisdiction, "mark-corrected";
    "GET /v1/holds/{jurisdiction}", Program | Clerk, Jurisdiction;
    "POST /v1/holds/{jurisdiction}", Program | Clerk, Jurisdiction, "place-hold";
    "GET /v1/holds/{jurisdiction}/{hold}", Program | Clerk, Jurisdiction;
    "POST /v1/holds/{jurisdiction}/{hold}/decisions", Program, Always, "decide-hold";
    "POST /v1/holds/{jurisdiction}/{hold}/link", Program | Clerk, Jurisdiction, "link-hold";
    "POST /v1/holds/{jurisdiction}/{hold}/cancellation", Clerk, Jurisdiction, "cancel-hold";
    "GET /v1/preservations", Clerk, Jurisdiction, "list-holds";
    "GET /v1/preservations/{jurisdiction}/{hold}", Clerk, Jurisdiction, "read-hold";
    "GET /v1/pending", Clerk | Panel, Jurisdiction;
    "POST /v1/erasures/{jurisdiction}", Clerk, Jurisdiction, "erase";
    "GET /v1/reports/{quarter}", Clerk, Jurisdiction, "build-report";
    "POST /v1/yearly-reports", Program | Clerk, Jurisdiction, "build-report";
    "GET /v1/register/{jurisdiction}", Clerk | Panel, Jurisdiction, "read-register";
    "GET /v1/authorities/{jurisdiction}", Program | Clerk, Jurisdiction;
    "GET /v1/changes/{jurisdiction}", Program, Always;
    "POST /v1/changes/{jurisdiction}", Program | Panel, Jurisdiction, "propose-change";
    "POST /v1/changes/{jurisdiction}/{change}/confirmations", Program | Panel, Jurisdiction, "confirm-change";
}

table! {
    /// The socket on which an approver answers its console.
    APPROVER = "An approver":
    "GET /v1/access", SignedIn, Always;
    "GET /v1/seat", Reviewer, Always;
    "GET /v1/authorities", Reviewer, Always;
    "GET /v1/queue", Reviewer, Jurisdiction;
    "GET /v1/cases", Reviewer, Jurisdiction;
    "GET /v1/cases/{jurisdiction}/{request}/history", Reviewer, Jurisdiction;
    "GET /v1/cases/{jurisdiction}/{request}", Reviewer, Jurisdiction, "read-order";
    "GET /v1/cases/{jurisdiction}/{request}/files/{file}", Reviewer, Jurisdiction, "read-original";
    "POST /v1/cases/{jurisdiction}/{request}/prepared", Reviewer, Jurisdiction;
    "POST /v1/cases/{jurisdiction}/{request}/decisions", Reviewer, Jurisdiction, "decide";
    "POST /v1/cases/{jurisdiction}/{request}/objection", Reviewer, Jurisdiction, "send-objection";
    "GET /v1/cases/{jurisdiction}/{request}/second-look", Reviewer, Jurisdiction;
    "POST /v1/cases/{jurisdiction}/{request}/second-look", Reviewer, Jurisdiction, "take-back";
    "POST /v1/cases/{jurisdiction}/{request}/statements", Reviewer, Jurisdiction, "reinstate";
    "GET /v1/pending", Reviewer, Jurisdiction;
    "GET /v1/preservations", Reviewer, Jurisdiction, "list-holds";
    "GET /v1/preservations/{jurisdiction}/{hold}", Reviewer, Jurisdiction, "read-hold";
    "POST /v1/preservations/{jurisdiction}/{hold}/decisions", Reviewer, Jurisdiction, "decide-hold";
    "GET /v1/retractions/{jurisdiction}/{retraction}", Reviewer, Jurisdiction;
    "POST /v1/retractions/{jurisdiction}/{retraction}/decisions", Reviewer, Jurisdiction, "decide-retraction";
}

table! {
    /// The socket of `bailiwick disclose serve`.
    ANSWERS = "The service for answers":
    "GET /v1/access", SignedIn, Always;
    "GET /v1/packages", AnswerClerk, Jurisdiction;
    "POST /v1/packages", AnswerClerk, NotStopped;
    "GET /v1/packages/{request}", AnswerClerk, NotStopped, "download-answer";
    "POST /v1/answers", AnswerClerk, NotStopped;
    "POST /v1/searches/{jurisdiction}/{request}", AnswerClerk, NotStopped, "open-search";
}

table! {
    /// The pages that both kinds of console have.
    SHARED_PAGES = "Pages of every console":
    "GET /sign-in", Anyone, Always;
    "POST /sign-in", Anyone, Always;
    "POST /sign-out", Anyone, Always;
    "GET /enrol", Anyone, Always;
    "POST /enrol", Anyone, Always;
    "POST /enrol/made", Anyone, Always;
    "POST /enrol/tried", Anyone, Always;
    "POST /language", Anyone, Always;
    "GET /assets/{name}", Anyone, Always;
    "POST /development/assertion", Anyone, Always;
}

table! {
    /// The pages of an approver's console. The approver checks the conditions.
    REVIEWER_PAGES = "Pages of an approver's console":
    "GET /", Reviewer, Jurisdiction;
    "GET /cases", Reviewer, Jurisdiction;
    "GET /cases/{jurisdiction}/{request}", Reviewer, Jurisdiction;
    "GET /cases/{jurisdiction}/{request}/original", Reviewer, Jurisdiction;
    "GET /cases/{jurisdiction}/{request}/original/{file}/{item}", Reviewer, Jurisdiction;
    "GET /cases/{jurisdiction}/{request}/answers", Reviewer, Always;
    "POST /cases/{jurisdiction}/{request}/answers", Reviewer, Always;
    "POST /cases/{jurisdiction}/{request}/review", Reviewer, Jurisdiction;
    "POST /cases/{jurisdiction}/{request}/take-back", Reviewer, Jurisdiction;
    "POST /cases/{jurisdiction}/{request}/reinstate", Reviewer, Jurisdiction;
    "POST /cases/{jurisdiction}/{request}/decide", Reviewer, Jurisdiction;
    "POST /cases/{jurisdiction}/{request}/again", Reviewer, Jurisdiction;
    "GET /holds", Reviewer, Jurisdiction;
    "GET /holds/{jurisdiction}/{hold}", Reviewer, Jurisdiction;
    "POST /holds/{jurisdiction}/{hold}/review", Reviewer, Jurisdiction;
    "POST /holds/{jurisdiction}/{hold}/decide", Reviewer, Jurisdiction;
    "GET /retractions", Reviewer, Jurisdiction;
    "GET /retractions/{jurisdiction}/{retraction}", Reviewer, Jurisdiction;
    "POST /retractions/{jurisdiction}/{retraction}/review", Reviewer, Jurisdiction;
    "POST /retractions/{jurisdiction}/{retraction}/decide", Reviewer, Jurisdiction;
}

table! {
    /// The pages of a desk's console. The desk or the service for answers checks the conditions.
    DESK_PAGES = "Pages of a desk's console":
    "GET /", Clerk | Panel, Jurisdiction;
    "GET /cases", Clerk, Jurisdiction;
    "GET /overview", Clerk, Jurisdiction;
    "GET /orders", Clerk, Always;
    "POST /orders", Clerk, Always;
    "GET /orders/{order}", Clerk, Always;
    "POST /orders/{order}", Clerk, Always;
    "GET /orders/{order}/order.json", Clerk, Always;
    "GET /orders/{order}/original", Clerk, Always;
    "GET /orders/{order}/original/{file}/{item}", Clerk, Always;
    "POST /orders/{order}/enter", Clerk, RegisteredKey;
    "POST /orders/{order}/preserve", Clerk, Jurisdiction;
    "POST /orders/{order}/arrived", Clerk, Always;
    "POST /orders/{order}/hand-over", Clerk, Jurisdiction;
    "POST /orders/{order}/takeover", Clerk, RegisteredKey;
    "POST /orders/{order}/comments", Clerk, Jurisdiction;
    "POST /orders/{order}/passphrase", Clerk, Jurisdiction;
    "POST /orders/{order}/close", Clerk, Always;
    "GET /orders/{order}/case", Clerk, Jurisdiction;
    "GET /orders/{order}/answer", Clerk, NotStopped;
    "POST /orders/{order}/sent", Clerk, Jurisdiction;
    "POST /orders/{order}/missing", Clerk, Jurisdiction;
    "GET /orders/{order}/notice", Clerk, Jurisdiction;
    "POST /orders/{order}/notice", Clerk, Jurisdiction;
    "POST /orders/{order}/secrecy", Clerk, Jurisdiction;
    "POST /orders/{order}/checked", Clerk, Jurisdiction;
    "POST /orders/{order}/mail", Clerk, NotStopped;
    "POST /requests/{jurisdiction}/{request}/mail", Clerk, Jurisdiction;
    "GET /orders/{order}/authorities", Clerk, Always;
    "GET /orders/{order}/waiting", Clerk, Always;
    "POST /orders/{order}/waiting", Clerk, Always;
    "POST /orders/{order}/waiting/mail", Clerk, Always;
    "GET /orders/{order}/question", Clerk, Always;
    "POST /orders/{order}/question/mail", Clerk, Always;
    "GET /orders/{order}/confirmation", Clerk, Jurisdiction;
    "POST /orders/{order}/confirmation", Clerk, Always;
    "POST /orders/{order}/confirmation/mail", Clerk, Always;
    "GET /mail", Clerk, Always;
    "POST /mail", Clerk, Always;
    "GET /mail/{message}", Clerk, Always;
    "POST /mail/{message}", Clerk, Jurisdiction;
    "GET /requests/{jurisdiction}/{request}", Clerk | Panel, Jurisdiction;
    "GET /requests/{jurisdiction}/{request}/original", Clerk | Panel, BeforePanel;
    "GET /requests/{jurisdiction}/{request}/original/{file}/{item}", Clerk | Panel, BeforePanel;
    "POST /requests/{jurisdiction}/{request}/withdraw", Clerk, Jurisdiction;
    "POST /requests/{jurisdiction}/{request}/renew", Clerk, Jurisdiction;
    "POST /requests/{jurisdiction}/{request}/letter", Clerk, Jurisdiction;
    "POST /letter.pdf", Clerk, Always;
    "POST /requests/{jurisdiction}/{request}/sent", Clerk, Jurisdiction;
    "POST /requests/{jurisdiction}/{request}/state", Clerk, Jurisdiction;
    "GET /requests/{jurisdiction}/{request}/answers", Panel, Always;
    "POST /requests/{jurisdiction}/{request}/answers", Panel, Always;
    "POST /requests/{jurisdiction}/{request}/review", Panel, Jurisdiction;
    "POST /requests/{jurisdiction}/{request}/decide", Clerk | Panel, Jurisdiction;
    "POST /requests/{jurisdiction}/{request}/again", Clerk | Panel, Jurisdiction;
    "POST /requests/{jurisdiction}/{request}/answer", AnswerClerk, NotStopped;
    "POST /requests/{jurisdiction}/{request}/send", AnswerClerk, NotStopped;
    "GET /requests/{jurisdiction}/{request}/accounts", AnswerClerk, Always;
    "POST /requests/{jurisdiction}/{request}/accounts", AnswerClerk, NotStopped;
    "GET /packages", AnswerClerk, Jurisdiction;
    "GET /packages/{request}", AnswerClerk, NotStopped;
    "POST /requests/{jurisdiction}/{request}/search", AnswerClerk, NotStopped;
    "GET /holds", Clerk, Jurisdiction;
    "GET /holds/{jurisdiction}/{hold}", Clerk, Jurisdiction;
    "POST /holds/{jurisdiction}/{hold}/link", Clerk, Jurisdiction;
    "POST /holds/{jurisdiction}/{hold}/cancel", Clerk, Jurisdiction;
    "GET /retractions", Clerk, Jurisdiction;
    "GET /retractions/{jurisdiction}/{retraction}", Clerk, Jurisdiction;
    "GET /corrections/{jurisdiction}/{request}", Clerk, Jurisdiction;
    "POST /corrections/{jurisdiction}/{request}/sent", Clerk, Jurisdiction;
    "GET /moderation", Clerk, Jurisdiction;
    "POST /moderation", Clerk, Jurisdiction;
    "GET /authorities", Clerk | Panel, Jurisdiction;
    "GET /authorities/{jurisdiction}/{authority}", Clerk | Panel, Jurisdiction;
    "GET /authorities/{jurisdiction}/{authority}/entry.toml", Clerk | Panel, Jurisdiction;
    "GET /register/{jurisdiction}", Panel, Jurisdiction;
    "POST /register/{jurisdiction}", Panel, Jurisdiction;
    "POST /register/{jurisdiction}/decide", Panel, Jurisdiction;
    "GET /changes/{jurisdiction}/{change}", Clerk | Panel, Jurisdiction;
    "GET /changes/{jurisdiction}/{change}/entry.toml", Clerk | Panel, Jurisdiction;
    "POST /changes/{jurisdiction}/{change}/review", Panel, Jurisdiction;
    "POST /changes/{jurisdiction}/{change}/decide", Panel, Jurisdiction;
    "GET /erasure", Clerk, Jurisdiction;
    "POST /erasure", Clerk, Jurisdiction;
    "POST /erasure/decide", Clerk, Jurisdiction;
    "GET /report", Clerk, Jurisdiction;
    "GET /report/yearly", Clerk, Jurisdiction;
    "GET /report/{quarter}", Clerk, Jurisdiction;
}
