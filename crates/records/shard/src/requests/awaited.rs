//! Works out which parties must act next on a request.

use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{RequestState, Role, Timestamp};

use super::decisions::{highest_threshold, slots_that};
use super::triage::approvals_asked;
use super::triage_people::panel_missing;
use crate::cases::case_row::CaseRow;
use crate::state::rows::{PeriodRow, RequestRow};

/// Returns the parties that must act at `now`, starting with those that block progress. The list is
/// empty if the request has ended.
pub(crate) fn awaited_parties(
    row: &RequestRow,
    case: Option<&CaseRow>,
    certificates: &[PeriodRow],
    now: Timestamp,
) -> Vec<Awaited> {
    use RequestState as State;

    // A committee has at most 7 slots.
    let shortfall = |asked: usize, done: usize| asked.saturating_sub(done).min(7) as u8;
    let missing = |role, done| shortfall(highest_threshold(certificates, role), done);
    let asked = |role| match case {
        Some(case) => approvals_asked(case, certificates, role),
        None => highest_threshold(certificates, role),
    };

    let is_search = row.request.purpose == Purpose::Search;
    let mut awaited = match (row.state, case) {
        (State::Triage, Some(case)) => case
            .pending_assessors(row.state)
            .into_iter()
            .map(|asked| Awaited::Assessment(asked.role, asked.slot))
            .collect(),
        (State::Incomplete, Some(case)) => {
            vec![Awaited::Correction(
                case.correct_by().unwrap_or(row.request.not_after),
            )]
        }
        (State::HeldForAuthority, Some(case)) => vec![match case.notified_at {
            None => Awaited::Notification,
            Some(_) => {
                Awaited::EnforcingAuthority(case.window_until().unwrap_or(row.request.not_after))
            }
        }],
        (State::Escalated, Some(case)) => vec![Awaited::Panel(panel_missing(case))],
        (State::InReview, _) => for_each_role(|role| {
            let more = shortfall(asked(role), slots_that(row, role, true));
            (more > 0).then_some(Awaited::Approvals(role, more))
        }),
        (State::Approved | State::Releasing | State::Failed, _) => for_each_role(|role| {
            let released = row
                .releases
                .iter()
                .filter(|(seat_role, _, _)| *seat_role == role)
                .count();
            let more = missing(role, released);
            (more > 0).then_some(Awaited::Releases(role, more))
        }),
        (State::Disclosed, _) => vec![Awaited::Recipient],
        // A search discloses nothing outside the provider, so no user needs to be notified.
        (State::Delivered, _) if is_search => Vec::new(),
        (State::Delivered, Some(case)) if case.notice.is_secret(now) => Vec::new(),
        (State::Delivered, Some(case)) => vec![if case.notice.authority_informs {
            Awaited::AuthorityNotice
        } else {
            Awaited::Notice
        }],
        _ => Vec::new(),
    };

    let may_owe_notice = matches!(row.state, State::Disclosed | State::Delivered) && !is_search;
    if let Some(case) = case
        && may_owe_notice
        && case.notice.is_secret(now)
    {
        awaited.push(Awaited::Secrecy(case.notice.secret_until));
    }
    if !row.state.is_end() {
        let validation = case.and_then(|case| case.validate_by(row));
        awaited.extend(validation.map(Awaited::Validation));
    }

    awaited
}

fn for_each_role(awaited_from: impl Fn(Role) -> Option<Awaited>) -> Vec<Awaited> {
    Role::ALL.into_iter().filter_map(awaited_from).collect()
}
