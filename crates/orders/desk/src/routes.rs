//! The table of the desk's HTTP calls, from which both the router and the OpenAPI document are
//! built.

use std::sync::Arc;

use bailiwick_api::desk::ARRIVAL_BODY_BYTES;
use bailiwick_service::http::{Route, get, post};

use super::Desk;
use super::{
    accounts, arrivals, assignments, authorities, call_backs, cases, entry_plan, erasures, found,
    holds, letters, mail, objections, office, order_case, orders, own_register, pending, reports,
    requests, signers, todo, user_notice, yearly_report,
};

type Routes = Vec<Route<Arc<Desk>>>;

/// Returns all of the desk's routes.
pub(super) fn routes() -> Routes {
    let groups = [
        searching,
        arriving,
        whole_orders,
        notices,
        correspondence,
        checking,
        entering,
        deciding,
        office_work,
        preserving,
        reporting,
        registering,
    ];
    groups.iter().flat_map(|group| group()).collect()
}

fn searching() -> Routes {
    vec![
        get(
            "/v1/queue",
            "readQueue",
            "What waits for people, the most urgent first.",
            requests::queue,
        ),
        get(
            "/v1/cases",
            "searchCases",
            "Search all requests by case number, reference, authority and state, the newest first.",
            cases::search,
        ),
        post(
            "/v1/cases/read",
            "readRequests",
            "Read several requests at once.",
            cases::read_several,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/history",
            "readHistory",
            "List who did what with a request, the oldest event first.",
            cases::read_history,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/call",
            "planCall",
            "List the other requests that the call-back for this one can cover.",
            call_backs::plan,
        ),
    ]
}

fn arriving() -> Routes {
    vec![
        post(
            "/v1/arrivals",
            "addArrival",
            "Keep the files that an authority has sent, and start their deadline; sent twice, they are one arrival.",
            arrivals::add,
        )
        .with_body_bytes(ARRIVAL_BODY_BYTES),
        get(
            "/v1/arrivals",
            "listArrivals",
            "List the arrivals for which nothing has been entered yet, the most urgent first.",
            arrivals::list,
        ),
        get(
            "/v1/arrivals/{arrival}",
            "readArrival",
            "Read an arrival.",
            arrivals::read,
        ),
        get(
            "/v1/arrivals/{arrival}/files/{file}",
            "readArrivalFile",
            "Read a file of an arrival.",
            arrivals::file,
        ),
        post(
            "/v1/arrivals/{arrival}/notes",
            "noteArrival",
            "Keep what is known of an arrival, from which its deadline follows.",
            arrivals::note,
        ),
        post(
            "/v1/arrivals/{arrival}/time",
            "correctArrivalTime",
            "Correct the time of an arrival, until its order is entered.",
            arrivals::correct_time,
        ),
        get(
            "/v1/arrivals/{arrival}/assignment",
            "readAssignment",
            "Say which clerk has taken the case of an arrival, and which clerks can.",
            assignments::read,
        ),
        post(
            "/v1/arrivals/{arrival}/assignment",
            "handOverCase",
            "Give the case of an arrival to a clerk, or leave it to any clerk.",
            assignments::hand_over,
        ),
    ]
}

fn whole_orders() -> Routes {
    vec![
        post(
            "/v1/arrivals/{arrival}/entry",
            "enterOrder",
            "Enter all requests of an arrival's order. The desk finishes an interrupted entry by itself, and makes no request twice.",
            entry_plan::enter,
        )
        .with_body_bytes(ARRIVAL_BODY_BYTES),
        post(
            "/v1/arrivals/{arrival}/takeover",
            "takeOverEntry",
            "Enter the requests whose transcription is unsigned again, in the caller's name. Only a clerk can, in the console.",
            entry_plan::take_over,
        ),
        post(
            "/v1/arrivals/{arrival}/comments",
            "addComment",
            "Add a comment to a case. Only a clerk can, in the console.",
            mail::clerks::comment,
        ),
        post(
            "/v1/arrivals/{arrival}/passphrase",
            "notePassphraseGiven",
            "Record that the authority has been given its answer's passphrase. Only a clerk can, in the console.",
            mail::clerks::passphrase,
        ),
        post(
            "/v1/arrivals/{arrival}/closed",
            "closeArrival",
            "Take an arrival that needs no request off the list.",
            arrivals::close,
        ),
        get(
            "/v1/arrivals/{arrival}/case",
            "readOrderCase",
            "Read all requests of an arrival's order, with the outline of the one letter that answers it.",
            order_case::read,
        ),
        post(
            "/v1/arrivals/{arrival}/statement",
            "writeStatement",
            "Write all letters that a finished order without opened records calls for, with the names of their files.",
            letters::statement,
        ),
        post(
            "/v1/arrivals/{arrival}/searches",
            "noteSearch",
            "Keep whom one of an order's searches has found, for the letter that answers the order.",
            order_case::note_search,
        )
        .with_body_bytes(ARRIVAL_BODY_BYTES),
        post(
            "/v1/arrivals/{arrival}/missing",
            "settleMissingParts",
            "Leave jurisdictions out of an order's answer on purpose, and repeat the failed look-ups in the others.",
            super::missing_parts::settle,
        ),
    ]
}

fn notices() -> Routes {
    vec![
        get(
            "/v1/arrivals/{arrival}/notice",
            "readNotice",
            "Say whether and when the users of an arrival's order are to be told.",
            user_notice::read,
        ),
        post(
            "/v1/arrivals/{arrival}/notice",
            "confirmNotice",
            "Confirm that the users are told now. Only a clerk can, in the console.",
            user_notice::confirm,
        ),
        post(
            "/v1/arrivals/{arrival}/secrecy",
            "extendSecrecy",
            "Record that an order stays secret for longer, and stop its notices.",
            user_notice::extend,
        ),
        post(
            "/v1/arrivals/{arrival}/secrecy/cancellation",
            "cancelExtension",
            "Cancel an extension of secrecy. Only a second clerk can, in the console.",
            user_notice::cancel_extension,
        ),
        post(
            "/v1/arrivals/{arrival}/checked",
            "checkRestoredCase",
            "Let a restored case's notices and answers go out again. Only a clerk can, in the console.",
            user_notice::restored::check,
        ),
        get(
            "/v1/user-notices",
            "listUserNotices",
            "List the confirmed notices that the backend is to deliver to users.",
            user_notice::fetch,
        ),
        post(
            "/v1/user-notices/{notice}/delivery",
            "reportUserNotice",
            "Report that a notice was delivered, or never can be. It then leaves the list.",
            user_notice::report,
        ),
    ]
}

fn correspondence() -> Routes {
    vec![
        get(
            "/v1/arrivals/{arrival}/messages",
            "readMessages",
            "Read an arrival's messages, with its corrections and its withdrawal.",
            mail::messages::read,
        ),
        post(
            "/v1/arrivals/{arrival}/filing",
            "fileMessage",
            "Mark a message as read, move or discard it, or record that it corrects or withdraws an order.",
            mail::messages::file,
        ),
        post(
            "/v1/arrivals/{arrival}/changes",
            "stateChanges",
            "Say what an e-mail contains, which orders it is about, or that its changes have been made.",
            mail::messages::state,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/unread",
            "readUnreadMail",
            "Say whether an e-mail holds a request's records back.",
            mail::messages::unread,
        ),
        get(
            "/v1/mail",
            "listMail",
            "List the e-mails that a clerk has yet to sort.",
            mail::clerks::mailbox,
        ),
        post(
            "/v1/mail/{arrival}",
            "sortMail",
            "Take an e-mail as a new order, or take it off the list.",
            mail::clerks::sort,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/mail",
            "readCaseMail",
            "Read the correspondence of a request's case.",
            mail::clerks::read,
        ),
        post(
            "/v1/requests/{jurisdiction}/{request}/mail",
            "sendMail",
            "Send a letter or an encrypted answer to the authority's address in the register.",
            mail::clerks::send,
        ),
        get(
            "/v1/arrivals/{arrival}/letter",
            "readStationery",
            "Read the heading and the address for a letter about an order that is not entered yet.",
            mail::interim::read,
        ),
        post(
            "/v1/arrivals/{arrival}/letter",
            "sendInterimLetter",
            "Send such a letter to the authority's address in the register.",
            mail::interim::send,
        ),
        post(
            "/v1/arrivals/{arrival}/coverage",
            "readHoldCoverage",
            "Say which subjects of an order to preserve records are protected by its holds.",
            super::preservations::coverage,
        ),
        post(
            "/v1/arrivals/{arrival}/confirmation",
            "confirmHolds",
            "Record that the authority has been told what is preserved.",
            super::preservations::confirm,
        ),
    ]
}

fn checking() -> Routes {
    vec![
        get(
            "/v1/register",
            "listRegister",
            "List or search the active authorities of the desk's own register, with their officers.",
            own_register::search,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/order",
            "readOrder",
            "Read the order of a request that was entered from an arrival.",
            arrivals::order,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/files/{file}",
            "readOrderFile",
            "Read a file that came with that order.",
            arrivals::order_file,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/objections",
            "readObjections",
            "Read why the rights panel is asked, and the written reasons for reviewers' objections. Only the rights panel can, in its console.",
            objections::read,
        ),
        post(
            "/v1/orders/check",
            "checkOrder",
            "Read an order and say what is wrong with it. Nothing is kept.",
            orders::check,
        ),
        get(
            "/v1/policies",
            "listPolicies",
            "List the policies that the desk works with.",
            orders::policies,
        ),
        get(
            "/v1/policies/{jurisdiction}",
            "readPolicy",
            "Read a state's policy, or else one that admits its European orders.",
            orders::policy,
        ),
    ]
}

fn entering() -> Routes {
    vec![
        get(
            "/v1/requests/{jurisdiction}",
            "listRequests",
            "List a jurisdiction's requests in the order in which they came.",
            requests::list,
        ),
        post(
            "/v1/requests/{jurisdiction}",
            "enterRequest",
            "Enter a request for what an order asks for, or for less; sent twice, it is one request.",
            orders::enter,
        ),
        post(
            "/v1/found/{jurisdiction}",
            "readFound",
            "Say whom an order's phone numbers and IP addresses mean, by what searches have found. Nothing is kept.",
            found::read_people,
        )
        .with_body_bytes(ARRIVAL_BODY_BYTES),
        post(
            "/v1/found/{jurisdiction}/holds",
            "holdFound",
            "Ask for the records of accounts, and of the people whom searches have found, to be kept from deletion.",
            holds::place_found,
        )
        .with_body_bytes(ARRIVAL_BODY_BYTES),
        post(
            "/v1/found/{jurisdiction}/requests",
            "enterFound",
            "Enter a request about whoever was found by an order's phone numbers and IP addresses.",
            found::enter,
        )
        .with_body_bytes(ARRIVAL_BODY_BYTES),
        post(
            "/v1/found/{jurisdiction}/preparations",
            "prepareFound",
            "Check such a request without entering it, or announce it with `only=announce`.",
            found::prepare,
        )
        .with_body_bytes(ARRIVAL_BODY_BYTES),
        post(
            "/v1/preparations/{jurisdiction}",
            "prepareRequest",
            "Check a request without entering it, or announce it with `only=announce`.",
            orders::prepare,
        ),
    ]
}

fn deciding() -> Routes {
    vec![
        get(
            "/v1/requests/{jurisdiction}/{request}",
            "readRequest",
            "Read a request; with `unless`, wait until it has left that state.",
            requests::read,
        ),
        post(
            "/v1/requests/{jurisdiction}/{request}/accounts",
            "nameAccounts",
            "Find a released request's accounts in a list, and seal them to its recipient. The list is not kept.",
            accounts::name,
        ),
        post(
            "/v1/requests/{jurisdiction}/{request}/withdrawal",
            "withdrawRequest",
            "Withdraw a request: nothing more is released for it.",
            requests::withdraw,
        ),
        post(
            "/v1/requests/{jurisdiction}/{request}/decisions",
            "handInDecision",
            "Hand in a decision that its reviewer signed on their own device.",
            requests::decide,
        ),
        post(
            "/v1/requests/{jurisdiction}/{request}/statements",
            "handInStatement",
            "Hand in what a person signed about the case: a call-back, a notification, a validation.",
            requests::state,
        ),
        post(
            "/v1/requests/{jurisdiction}/{request}/panel-decisions",
            "handInPanelDecision",
            "Hand in a decision that a person of the rights panel signed on their own device.",
            requests::decide_panel,
        ),
    ]
}

fn office_work() -> Routes {
    vec![
        get(
            "/v1/office",
            "readOffice",
            "Say in which jurisdictions the desk enters requests, and for whom.",
            office::office,
        ),
        get(
            "/v1/tasks",
            "listTasks",
            "List the most urgent of what people have to do: calls, letters, notifications, the rights panel.",
            todo::by_request::list,
        ),
        get(
            "/v1/todo",
            "listOpenCases",
            "List the open cases with their tasks, by urgency and then by deadline.",
            todo::list,
        ),
        get(
            "/v1/arrivals/{arrival}/tasks",
            "readCaseTasks",
            "List what remains to be done in a case, with the next step first.",
            todo::of_arrival,
        ),
        get(
            "/v1/requests/{jurisdiction}/{request}/tasks",
            "readRequestTasks",
            "List the same for the case to which a request belongs.",
            todo::of_request,
        ),
        get(
            "/v1/signers/{jurisdiction}",
            "readSigner",
            "Say what the caller can sign with a passkey: statements, and decisions of the rights panel.",
            signers::read,
        ),
        post(
            "/v1/holdings/{jurisdiction}",
            "lookForRecords",
            "Say whether accounts have records there, before a request is entered. The log names the case.",
            office::holdings,
        ),
        post(
            "/v1/letters/{jurisdiction}/{request}",
            "writeLetter",
            "Write the letter that a refused, incomplete, expired or empty request calls for.",
            letters::letter,
        ),
        post(
            "/v1/letters/{jurisdiction}/{request}/sent",
            "noteLetterSent",
            "Record that the answer or the refusal was sent. The request then leaves the list of tasks.",
            office::mark_sent,
        ),
    ]
}

fn preserving() -> Routes {
    vec![
        get(
            "/v1/holds/{jurisdiction}",
            "listHolds",
            "List a jurisdiction's preservations.",
            holds::list,
        ),
        post(
            "/v1/holds/{jurisdiction}",
            "placeHold",
            "Ask for records to be kept from deletion, for an authority or a moderation case.",
            holds::place,
        ),
        get(
            "/v1/holds/{jurisdiction}/{hold}",
            "readHold",
            "Read a preservation.",
            holds::read,
        ),
        post(
            "/v1/holds/{jurisdiction}/{hold}/decisions",
            "handInHoldDecision",
            "Hand in what a reviewer signed about a preservation: it begins or is refused, lasts longer, or ends.",
            holds::decide,
        ),
        post(
            "/v1/holds/{jurisdiction}/{hold}/link",
            "linkHold",
            "Link a preservation to a request about the same accounts.",
            holds::link,
        ),
        post(
            "/v1/holds/{jurisdiction}/{hold}/cancellation",
            "cancelHold",
            "Cancel a preservation that reviewers have not agreed to yet.",
            holds::cancel,
        ),
        get(
            "/v1/preservations",
            "listPreservations",
            "List the preservations of all the clerk's jurisdictions.",
            holds::list_cases,
        ),
        get(
            "/v1/preservations/{jurisdiction}/{hold}",
            "readPreservation",
            "Read a preservation with the requests about its accounts.",
            holds::read_case,
        ),
    ]
}

fn reporting() -> Routes {
    vec![
        get(
            "/v1/pending",
            "listPending",
            "List the preservations and changes of a register that may need attention.",
            pending::read,
        ),
        post(
            "/v1/letters/{jurisdiction}/{request}/nobody-found",
            "writeThatNobodyWasFound",
            "Draft the letter which says that a search has found nobody, and names what it could not search.",
            letters::nobody_found,
        ),
        get(
            "/v1/retractions/{jurisdiction}/{retraction}",
            "readRetraction",
            "Read a retraction of wrong records, with its numbers of records and endings.",
            super::corrections::read_retraction,
        ),
        get(
            "/v1/corrections/{jurisdiction}/{request}",
            "writeCorrection",
            "Draft the letter which says that an earlier answer may be wrong.",
            letters::correction,
        ),
        post(
            "/v1/corrections/{jurisdiction}/{request}/sent",
            "markCorrectionSent",
            "Record that this letter was sent. The answer then leaves the list of corrections.",
            super::corrections::mark_sent,
        ),
        post(
            "/v1/erasures/{jurisdiction}",
            "eraseAccount",
            "Erase a user's records, with the signature of the clerk's passkey.",
            erasures::erase,
        ),
        get(
            "/v1/reports/{quarter}",
            "buildReport",
            "Build a quarter's transparency report from the audit logs.",
            reports::build,
        ),
        post(
            "/v1/yearly-reports",
            "buildYearlyReport",
            "Build a year's sheet on member states' orders, for the Digital Services Act.",
            yearly_report::build,
        ),
    ]
}

fn registering() -> Routes {
    vec![
        get(
            "/v1/register/{jurisdiction}",
            "readRegister",
            "Read a jurisdiction's register or a part of it, with the changes that wait.",
            authorities::read_register,
        ),
        get(
            "/v1/authorities/{jurisdiction}",
            "listAuthorities",
            "List the authorities that a jurisdiction knows.",
            authorities::list_authorities,
        ),
        get(
            "/v1/changes/{jurisdiction}",
            "listChanges",
            "List the changes of authorities and of the policy that are on their way.",
            authorities::list_changes,
        ),
        post(
            "/v1/changes/{jurisdiction}",
            "proposeChange",
            "Propose a change of an authority or of the policy, with the person's signed word.",
            authorities::propose,
        ),
        post(
            "/v1/changes/{jurisdiction}/{change}/confirmations",
            "confirmChange",
            "Confirm a change, with the signed word of another person than proposed it.",
            authorities::confirm,
        ),
    ]
}

#[cfg(test)]
mod tests {
    use bailiwick_service::access::table;

    use super::*;

    #[test]
    fn every_route_of_the_desk_has_a_rule() {
        let routed = routes().into_iter().map(|route| route.action());
        let differences = table::DESK.differences(routed);
        assert!(differences.is_empty(), "{differences:#?}");
    }
}
