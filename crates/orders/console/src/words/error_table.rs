//! The translated explanations of the errors with which a desk, an approver or a vault refuses a
//! call.

use bailiwick_policy::ErrorCause;

use super::Text;
use super::office::accounts;
use crate::texts::service_error::*;

/// Returns the explanation of an error's specific cause.
pub(super) fn for_cause(cause: ErrorCause) -> Text {
    match cause {
        ErrorCause::AccountCount => ACCOUNT_COUNT,
        ErrorCause::EndBeforeStart => END_BEFORE_START,
        ErrorCause::UnregisteredKey => UNREGISTERED_KEY,
        ErrorCause::Unsigned => UNSIGNED,
        ErrorCause::BeyondOrder => BEYOND_ORDER,
        ErrorCause::NoEnd => NO_END,
        ErrorCause::SearchTooLong => SEARCH_TOO_LONG,
        ErrorCause::WildcardOrRange => WILDCARD_OR_RANGE,
        ErrorCause::NotAnAccount => NOT_AN_ACCOUNT,
        ErrorCause::InvalidAccount => INVALID_ACCOUNT,
        ErrorCause::DuplicateSubject => DUPLICATE_SUBJECT,
        ErrorCause::Missing => MISSING,
        ErrorCause::UnusableCertificate => UNUSABLE_CERTIFICATE,
        ErrorCause::UnreadableRecords => UNREADABLE_RECORDS,
        ErrorCause::NoAccountColumn => accounts::NO_COLUMN,
    }
}

/// Returns the explanation of an error that has no specific cause. `field` is the whole path.
pub(super) fn for_code(code: &str, field: &str) -> Option<Text> {
    let last_part = field.rsplit('.').next().unwrap_or(field);
    Some(match (code, last_part) {
        ("mailed_before", _) => CODE_MAILED_BEFORE,
        ("being_sent", _) => crate::texts::case_mail::BEING_SENT,
        ("other_address", _) => CODE_OTHER_ADDRESS,
        ("not_logged", _) => crate::texts::case_mail::NOT_LOGGED,
        ("no_case", _) => crate::texts::case_mail::NO_CASE,
        ("not_in_case", _) => crate::texts::case_mail::NOT_IN_CASE,
        ("not_asked", "changes") => crate::texts::case_mail::NOT_ASKED,
        ("has_changed", "changes") => crate::texts::case_mail::HAS_CHANGED,
        ("not_unsigned", _) => crate::texts::case_page::NOT_UNSIGNED,
        ("length", "text") => crate::texts::case_page::COMMENT_LENGTH,
        ("unexplained", "note") => crate::texts::case_mail::UNEXPLAINED,
        ("message_in_use", _) => crate::texts::case_mail::IN_USE,
        ("several_orders", _) => crate::texts::case_mail::SEVERAL_ORDERS,
        ("order_changed", "found") => crate::texts::found::NEW_SEARCH,
        ("incomplete", "found") => crate::texts::search::HAS_MORE,
        ("order_changed", _) => crate::texts::case_mail::ORDER_CHANGED,
        ("restored", _) => CODE_RESTORED,
        ("secret", "notice") => CODE_SECRET_NOTICE,
        ("not_due", "notice") => CODE_NOT_DUE_NOTICE,
        ("vaults_not_told", _) => CODE_VAULTS_NOT_TOLD,
        ("unread_reply", "notice") => CODE_UNREAD_REPLY_NOTICE,
        ("inbox_full", _) => CODE_INBOX_FULL,
        ("part_open", _) => CODE_PART_OPEN,
        ("lead_open", _) => CODE_LEAD_OPEN,
        ("conflict", "file") | ("unread_mail", _) => crate::texts::case_mail::UNREAD,
        ("conflict", "from") => CODE_CONFLICT_FROM,
        ("conflict", "received_at") => CODE_CONFLICT_RECEIVED_AT,
        ("future", "received_at") => CODE_FUTURE_RECEIVED_AT,
        ("length", "files") => CODE_LENGTH_FILES,
        ("length", "q") => CODE_LENGTH_Q,
        ("length", "reason") => CODE_LENGTH_REASON,
        ("length", _) if field == "enter.subjects" => CODE_LENGTH,
        ("length" | "incomplete", "kinds") => CODE_LENGTH_KINDS,
        ("manifest_errors", "json") => CODE_INVALID_FILE,
        ("manifest_errors", "last_address") => CODE_INVALID_LAST_ADDRESS,
        ("manifest_errors", "connections") => CODE_INVALID_CONNECTIONS,
        ("manifest_errors", "legal_basis" | "reference" | "label" | "statement") => CODE_SHORTEN,
        ("range", "days") => CODE_RANGE_DAYS,
        ("authenticity", "ticket" | "validation") => CODE_AUTHENTICITY_TICKET,
        ("overbroad", "subjects") => CODE_OVERBROAD_SUBJECTS,
        ("insufficient_information", "subjects") => CODE_INSUFFICIENT_INFORMATION_SUBJECTS,
        ("service_not_covered", "subjects") => CODE_SERVICE_NOT_COVERED_SUBJECTS,
        ("length" | "too_long" | "text", _) => CODE_LENGTH_TEXT_EMPTY_TOO,
        ("request-over-cap" | "request-cap", _) => CODE_REQUEST_OVER_CAP,
        ("request-lapsed" | "request-lifetime", _) => CODE_REQUEST_LAPSED,
        ("request-recipient" | "request-not-recipient" | "not_for_searches", _) => {
            CODE_REQUEST_RECIPIENT
        }
        ("panel_refused", _) => crate::texts::desk::PANEL_REFUSED_PART,
        ("second_minute", _) => CODE_SECOND_MINUTE,
        ("needs_time_of_issue", _) => CODE_NEEDS_TIME_OF_ISSUE,
        ("later_address", _) => CODE_LATER_ADDRESS,
        _ => return for_request(code, last_part),
    })
}

/// Goes on with the errors about the state of a request, and about who may decide on it.
fn for_request(code: &str, field: &str) -> Option<Text> {
    Some(match (code, field) {
        ("request-policy" | "request-no-policy", _) => CODE_REQUEST_POLICY,
        (
            "request-too-many-open"
            | "request-too-many-with-reference"
            | "request-answers"
            | "hold-too-many"
            | "case-too-many"
            | "change-too-many"
            | "lookups-spent"
            | "erasures-spent"
            | "over_budget",
            _,
        ) => CODE_REQUEST_TOO_MANY_OPEN,
        (
            "request-state"
            | "request-generation"
            | "case-state"
            | "case-turn"
            | "case-selection"
            | "decision-not-in-review"
            | "decision-selection"
            | "decision-rosters"
            | "not-in-review"
            | "not-open"
            | "hold-phase"
            | "change-replaced",
            _,
        ) => CODE_REQUEST_STATE,
        ("own_request" | "own-request" | "decision-own-request" | "case-own-request", _) => {
            CODE_OWN_REQUEST
        }
        ("decided" | "decision-slot-decided" | "case-seat-decided" | "change-confirmed", _) => {
            CODE_DECIDED
        }
        (
            "decision-same-person"
            | "decision-panel-person"
            | "case-same-person"
            | "hold-same-person"
            | "change-same-person"
            | "change-two-persons",
            _,
        ) => CODE_DECISION_SAME_PERSON,
        ("taken-back" | "decision-taken-back", _) => CODE_TAKEN_BACK,
        (
            "other_key"
            | "other_seat"
            | "no-key"
            | "key-too-new"
            | "decision-not-reviewer"
            | "hold-not-reviewer"
            | "case-person"
            | "statement-person"
            | "change-person"
            | "signer-unknown",
            _,
        ) => CODE_OTHER_KEY,
        (
            "decision-signature" | "case-signature" | "hold-signature" | "change-signature"
            | "change-time" | "signature-invalid" | "signature-expired" | "signature-used",
            _,
        ) => CODE_DECISION_SIGNATURE,
        ("authenticity", "signature" | "by") => CODE_AUTHENTICITY_SIGNATURE,
        _ => return for_other(code, field),
    })
}

/// Goes on with the errors about statements, holds, the register and the servers.
fn for_other(code: &str, field: &str) -> Option<Text> {
    Some(match (code, field) {
        ("decision-no-order" | "case-no-order", _) => CODE_DECISION_NO_ORDER,
        ("case-validation" | "case-validator", _) => CODE_CASE_VALIDATION,
        ("case-not-notified", _) => CODE_CASE_NOT_NOTIFIED,
        ("case-objection-late", _) => CODE_CASE_OBJECTION_LATE,
        ("case-secret" | "case-unread", _) => CODE_CASE_SECRET,
        ("hold-authority", _) => CODE_HOLD_AUTHORITY,
        ("hold-other-subjects", _) => CODE_HOLD_OTHER_SUBJECTS,
        ("change-entry", _) => CODE_CHANGE_ENTRY,
        ("hold-no-terms", _) => CODE_HOLD_NO_TERMS,
        ("hold-period" | "hold-until" | "hold-extensions", _) => CODE_HOLD_PERIOD,
        ("hold-replayed", "subjects") => CODE_HOLD_REPLAYED_SUBJECTS,
        ("hold-replayed" | "change-proposed" | "change-unchanged", _) => CODE_HOLD_REPLAYED,
        ("change-expired", _) => CODE_CHANGE_EXPIRED,
        ("change-callback", _) => CODE_CHANGE_CALLBACK,
        ("no_letter", _) => CODE_NO_LETTER,
        ("no_form", _) => CODE_NO_FORM,
        ("frozen" | "stopped", _) => CODE_FROZEN,
        ("not_opened", _) => CODE_NOT_OPENED,
        ("not_allowed" | "not_a_caller", _) => CODE_NOT_ALLOWED,
        ("not_served" | "not_enrolled" | "not_authorised" | "request-not-intake", _) => {
            CODE_NOT_SERVED
        }
        ("ambiguous", "subjects") => CODE_AMBIGUOUS_SUBJECTS,
        ("other_jurisdiction", _) => CODE_OTHER_JURISDICTION,
        ("outcome_unknown", _) => CODE_OUTCOME_UNKNOWN,
        ("unavailable" | "unreachable" | "stopping", _) => CODE_UNAVAILABLE,
        ("disk" | "store" | "unreadable" | "not_sealed" | "other_request", _) => CODE_DISK,
        ("unconfirmed", _) => CODE_UNCONFIRMED,
        ("version" | "upgrade_first", _) => CODE_VERSION,
        ("malformed" | "range" | "unknown", _) => CODE_MALFORMED,
        _ => return None,
    })
}
