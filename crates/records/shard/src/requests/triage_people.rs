//! Handles people's input to a case: their unencrypted statements, and the decisions of the rights
//! panel, which is a third quorum beside the two committees.
//!
//! The shard accepts a statement only from a person who has a role in the jurisdiction and whom the
//! root allows to make it. Before it releases, each approver judges that again by its own trust
//! file.

use std::collections::BTreeSet;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::signers::{Grant, Right};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::OrderValidation;
use bailiwick_policy::emergency::{PAPER_VALIDATION_PEOPLE, called_contact, is_unsigned_emergency};
use bailiwick_policy::lifecycle::{Event, next_state};
use bailiwick_policy::register::AuthorityEntry;
use bailiwick_policy::vocabulary::{AuthorityStatus, IssuerKind};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, RequestState, Timestamp};

use super::triage::{advance, case_outcome, check_pending, illegal_event, load, load_any};
use super::{empty, endings, intake_notes, order_endings, recall, triage_row, unanswered};
use crate::administration::authorities;
use crate::administration::enrolment::{Kind, find, panel_seat, panel_seats};
use crate::administration::root::root;
use crate::cases::case_row::{CaseRow, LoggedPanelDecision, LoggedStatement};
use crate::cases::request_rows::has_entered;
use crate::compat::{Feature, StatementRules, has_feature};
use crate::keys::certificates::member;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{CaseRejection, Rejection, SignerRejection};
use crate::requests;
use crate::state::rows::RequestRow;

/// The maximum number of statements about one request. A case normally has only a few call-backs,
/// notifications and validations.
pub(crate) const STATEMENTS: usize = 64;
/// The maximum number of one person's statements about one request.
const STATEMENTS_PER_PERSON: usize = 16;

/// The effect of a statement on its request.
enum Effect {
    /// The statement adds a fact for the approvers to assess.
    Fact,
    /// The statement moves the request to this state, regardless of any assessments or decisions.
    Moves(RequestState),
}

/// Checks and logs a person's statement about a case. `service` is the intake service that forwards
/// it for one of its staff.
pub(crate) fn record_statement(
    machine: &mut Machine<'_>,
    statement: CaseStatement,
    service: Option<Name>,
    rules: StatementRules,
) -> Result<Outcome, Stop> {
    if statement.what.ends_order()
        && let Some((row, Some(case))) =
            requests::load_at(machine.reader(), &statement.request, machine.stamp)?
        && endings::is_late(machine, &statement.what, row.state)?
    {
        check_speaker(machine, &case, &statement, service.as_ref())?;

        // An intake service may state a withdrawal too, because it can recall any request.
        let as_service = Grant::new(Right::Intake, statement.by.clone(), statement.key);
        let is_service = statement.what == Stated::Withdrawn
            && root(machine.reader())?
                .is_some_and(|root| root.signers.grants.contains(&as_service));
        if !is_service {
            check_allowed(machine.reader(), &case, &statement)?;
        }
        return endings::record_late(machine, row, case, statement);
    }

    // Subjects must also be informed of disclosures without a ticket, so this is the only other
    // statement allowed for such a request.
    let (mut row, mut case) = match statement.what {
        Stated::NoticeSettled => load_any(machine, &statement.request)?,
        _ => load(machine, &statement.request)?,
    };

    let is_known = |known: &&LoggedStatement| statement.repeats(&known.statement);
    if let Some(known) = case.statements.iter().find(is_known) {
        return Ok(case_outcome(known.leaf_index, &row));
    }

    check_speaker(machine, &case, &statement, service.as_ref())?;
    check_allowed(machine.reader(), &case, &statement)?;
    if statement.what == Stated::NoticeSettled
        && let Some(until) =
            intake_notes::extended_until(machine.reader(), &row.request, machine.stamp)?
    {
        let until = until.max(case.notice.secret_until);
        return Err(CaseRejection::Secret { until }.into());
    }

    if statement.what == Stated::NoticeSettled && unanswered::is_unanswered(machine, &row)? {
        return unanswered::settle(machine, row, case, statement);
    }
    if statement.what == Stated::Transcribed && is_comparison(machine, &row, &statement.by)? {
        // A comparison replaces no call-back.
        check_other(machine.reader(), &row, &statement.by)?;
        return record_without_effect(machine, &row, case, statement);
    }
    if statement.what == Stated::MailboxChecked {
        order_endings::check_signed_now(machine, &statement)?;
        return record_without_effect(machine, &row, case, statement);
    }

    if let Stated::Validated(validation) = &statement.what
        && called_contact(validation).is_some()
        && machine.has(Feature::PaperValidations)?
    {
        let validation = OrderValidation::clone(validation);
        return record_paper_validation(machine, row, case, statement, &validation);
    }

    match &statement.what {
        Stated::Validated(validation) => check_validator(machine, &row, validation, rules)?,
        Stated::CalledBack { .. } => check_other(machine.reader(), &row, &statement.by)?,
        Stated::Transcribed if statement.by != row.request.entered_by => {
            return Err(CaseRejection::Person(statement.by).into());
        }
        Stated::EnforcingCleared => {
            if rules.restricts_speakers {
                check_clearer(machine.reader(), &row, &case, &statement.by)?;
            }
            if machine.has(Feature::NotificationBeforeClearance)? {
                check_notified(&row, &case, rules)?;
            }
        }
        Stated::Notified if case.notice.notified_with_order => {
            return Err(CaseRejection::AuthorityNotifies.into());
        }
        Stated::NoticeSettled if case.notice.is_secret(machine.stamp) => {
            let until = case.notice.secret_until;
            return Err(CaseRejection::Secret { until }.into());
        }
        _ => {}
    }

    let is_early_annulment = statement.what == Stated::Annulled
        && row.state.is_open()
        && machine.has(Feature::OrderEndings)?;
    let effect = if is_early_annulment {
        Effect::Moves(RequestState::Withdrawn)
    } else {
        apply_statement(&row, &mut case, &statement, rules, machine.stamp)?
    };
    let what = statement.what.as_str();
    let ending = Some(statement.what.clone()).filter(Stated::ends_order);
    let leaf_index = machine.log(LeafContent::Statement(Box::new(statement.clone())))?;
    case.statements.push(LoggedStatement {
        statement,
        leaf_index,
    });

    let request = row.request.id();
    match effect {
        Effect::Fact => advance(machine, &mut row, &mut case)?,
        Effect::Moves(RequestState::Closed) => row.state = RequestState::Closed,
        Effect::Moves(RequestState::Refused) => {
            let code = RefusalCode::EnforcingAuthority;
            machine.log(LeafContent::Refusal { request, code })?;
            (row.state, row.refusal) = (RequestState::Refused, Some(code));
        }
        Effect::Moves(ended) => {
            recall::log(machine, request, what)?;
            row.state = ended;
        }
    }

    let order = case.ticket.as_ref().map(|ticket| ticket.order);
    requests::save_with(machine, &row, case)?;
    if let Some(ending) = ending {
        order_endings::stop_requests(machine, order, &ending)?;
    }
    Ok(case_outcome(leaf_index, &row))
}

/// Returns whether a person's transcription is a second person's comparison. While an empty request
/// is open, the clerk who entered it signs the transcription itself.
fn is_comparison(machine: &Machine<'_>, row: &RequestRow, by: &Name) -> Result<bool, StoreError> {
    if row.state == RequestState::NoData {
        return machine.has(Feature::SecondTranscription);
    }
    Ok(row.is_empty()
        && (row.state.is_open() || row.state == RequestState::Refused)
        && *by != row.request.entered_by
        && machine.has(Feature::OpenEmptyRequests)?)
}

/// Logs a statement that changes neither the request's state nor what the approvers assess.
fn record_without_effect(
    machine: &mut Machine<'_>,
    row: &RequestRow,
    mut case: CaseRow,
    statement: CaseStatement,
) -> Result<Outcome, Stop> {
    let leaf_index = machine.log(LeafContent::Statement(Box::new(statement.clone())))?;
    case.statements.push(LoggedStatement {
        statement,
        leaf_index,
    });
    requests::save_with(machine, row, case)?;
    Ok(case_outcome(leaf_index, row))
}

/// Logs a person's statement that an authority has validated the order on paper, and has confirmed
/// this at its registered contact. The order counts as validated once enough people have stated it.
///
/// Only an unsigned emergency can be validated in this way. The shard has no policy, but approvers
/// accept such an order only if their policies allow evidence on paper.
fn record_paper_validation(
    machine: &mut Machine<'_>,
    mut row: RequestRow,
    mut case: CaseRow,
    statement: CaseStatement,
    validation: &OrderValidation,
) -> Result<Outcome, Stop> {
    let authority = &validation.authority;
    let is_of_order = case
        .ticket
        .as_ref()
        .is_some_and(|ticket| ticket.order == validation.order && is_unsigned_emergency(ticket));

    let is_confirmed = |entry: &AuthorityEntry| {
        entry.forum == row.request.forum
            && entry.status == AuthorityStatus::Active
            && called_contact(validation).is_some_and(|contact| entry.is_contact(&contact))
    };
    let validator = authorities::find(machine.reader(), authority)?
        .map(|known| known.entry)
        .filter(|entry| is_of_order && is_confirmed(entry))
        .ok_or(CaseRejection::Validation)?;

    let issuer = authorities::find(machine.reader(), &row.request.authority)?;
    if !may_validate(validator.kind, issuer.map(|issuer| issuer.entry.kind)) {
        return Err(CaseRejection::Validator(authority.clone()).into());
    }

    let people: BTreeSet<&Name> = case.validations_by(authority).map(|(by, _)| by).collect();
    let is_known = people.contains(&statement.by) || case.is_validated_by(authority);
    let is_awaited = row.state.is_pending() || case.validate_by(&row).is_some();
    if row.state.is_end() || is_known || !is_awaited {
        return Err(illegal_event(row.state, statement.what.as_str()).into());
    }
    if people.len() + 1 >= PAPER_VALIDATION_PEOPLE {
        case.validated = true;
        case.ask_again();
    }

    let leaf_index = machine.log(LeafContent::Statement(Box::new(statement.clone())))?;
    case.statements.push(LoggedStatement {
        statement,
        leaf_index,
    });
    advance(machine, &mut row, &mut case)?;
    requests::save_with(machine, &row, case)?;
    Ok(case_outcome(leaf_index, &row))
}

/// Checks that the sender signed the statement and may speak about the case. The sender must be an
/// intake service or one of its staff, a reviewer in the order's certificate, or a member of the
/// rights panel.
fn check_speaker(
    machine: &Machine<'_>,
    case: &CaseRow,
    statement: &CaseStatement,
    service: Option<&Name>,
) -> Result<(), Stop> {
    let by = &machine.by;
    if statement.by != *by || statement.verify_in(&machine.state.origin).is_err() {
        return Err(CaseRejection::Signature(by.clone()).into());
    }

    let mut may_speak = find(machine.reader(), Kind::Intake, service.unwrap_or(by))?.is_some();
    may_speak |= panel_seat(machine.reader(), by, &statement.key)?.is_some();

    if may_speak || is_by_reviewer(machine, case, statement)? {
        Ok(())
    } else {
        Err(CaseRejection::Person(by.clone()).into())
    }
}

/// Returns whether a statement has the key of a reviewer in the order's certificate.
fn is_by_reviewer(
    machine: &Machine<'_>,
    case: &CaseRow,
    statement: &CaseStatement,
) -> Result<bool, Stop> {
    for (role, slot) in &case.members {
        let found = member(
            machine.reader(),
            case.certificate,
            *role,
            *slot,
            machine.stamp,
        )?;
        if found.is_some_and(|member| member.reviewers.contains(&statement.key)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Checks that the root allows this person to make the statement, and that the request has not
/// reached its limit of statements.
///
/// With [`Feature::StatementLimitPerPerson`], statements that the root does not allow do not count
/// towards the limit, and each person has a lower limit of their own. A statement that ends or
/// settles the case is exempt, because it succeeds only once.
fn check_allowed(
    store: &dyn ReadStore,
    case: &CaseRow,
    statement: &CaseStatement,
) -> Result<(), Stop> {
    let root = root(store)?;
    let is_allowed = |candidate: &CaseStatement| {
        let grant = Grant::new(
            Right::States(candidate.what.permission()),
            candidate.by.clone(),
            candidate.key,
        );
        root.as_ref()
            .is_none_or(|root| root.signers.grants.contains(&grant))
    };

    if !is_allowed(statement) {
        let by = statement.by.clone();
        let what = statement.what.as_str().to_owned();
        return Err(SignerRejection::Statement { by, what }.into());
    }

    let counted: Vec<&CaseStatement> = case
        .statements
        .iter()
        .map(|known| &known.statement)
        .filter(|known| is_allowed(known))
        .collect();

    let too_many = |limit: usize| CaseRejection::TooMany {
        limit: limit as u32,
    };
    if has_feature(store, Feature::StatementLimitPerPerson)? {
        if matches!(
            statement.what,
            Stated::Withdrawn
                | Stated::Annulled
                | Stated::EnforcingObjected
                | Stated::NoticeSettled
        ) {
            return Ok(());
        }

        let own_statements = counted
            .iter()
            .filter(|earlier| earlier.by == statement.by)
            .count();
        if own_statements >= STATEMENTS_PER_PERSON {
            return Err(too_many(STATEMENTS_PER_PERSON).into());
        }
    }

    if counted.len() >= STATEMENTS {
        return Err(too_many(STATEMENTS).into());
    }

    Ok(())
}

/// Checks that this person did not enter the request. Otherwise the forger of an order could also
/// confirm it by a call-back.
fn check_other(store: &dyn ReadStore, row: &RequestRow, by: &Name) -> Result<(), Stop> {
    let request = &row.request;
    if has_entered(store, &request.id().0, &request.entered_by, by)? {
        Err(CaseRejection::OwnRequest(by.clone()).into())
    } else {
        Ok(())
    }
}

/// Checks that the person who states the enforcing authority's consent neither entered the request
/// nor stated its notification. Otherwise one person could both start that authority's time to
/// object and end it.
fn check_clearer(
    store: &dyn ReadStore,
    row: &RequestRow,
    case: &CaseRow,
    by: &Name,
) -> Result<(), Stop> {
    check_other(store, row, by)?;
    if has_notified(case, by) {
        Err(CaseRejection::SamePerson(by.clone()).into())
    } else {
        Ok(())
    }
}

/// Returns whether this person has stated that the enforcing authority was notified.
fn has_notified(case: &CaseRow, by: &Name) -> bool {
    case.statements
        .iter()
        .any(|known| known.statement.what == Stated::Notified && known.statement.by == *by)
}

/// Rejects a clearance by the enforcing authority if that authority has not been notified yet.
fn check_notified(
    row: &RequestRow,
    case: &CaseRow,
    rules: StatementRules,
) -> Result<(), CaseRejection> {
    if may_be_cleared(row.state, rules) && case.notified_at.is_none() {
        Err(CaseRejection::NotNotified)
    } else {
        Ok(())
    }
}

/// Returns whether the approvers may still be waiting for the enforcing authority in this state.
/// They check again before they release, and hold back an approved request if they distrust the
/// person who stated its answer.
fn may_be_cleared(state: RequestState, rules: StatementRules) -> bool {
    if rules.allows_repeats {
        state.is_open()
    } else {
        state.is_pending()
    }
}

/// Returns the reason why a statement that the enforcing authority clears a request should not be
/// proposed, if there is one.
///
/// Without [`Feature::NotificationBeforeClearance`], the shard accepts such a statement from a
/// single person even if the authority was never notified, and approvers of earlier builds would
/// release on it. The proposer therefore runs this check first.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn refused_clearance(
    store: &dyn ReadStore,
    statement: &CaseStatement,
    now: Timestamp,
) -> Result<Option<Rejection>, StoreError> {
    let Some((row, Some(case))) = requests::load_at(store, &statement.request, now)? else {
        return Ok(None);
    };

    let is_known = case
        .statements
        .iter()
        .any(|known| statement.repeats(&known.statement));
    if statement.what != Stated::EnforcingCleared || case.ticket.is_none() || is_known {
        return Ok(None);
    }

    let checked = check_clearer(store, &row, &case, &statement.by).and_then(|()| {
        check_notified(&row, &case, StatementRules::for_proposer()).map_err(Stop::from)
    });
    match checked {
        Ok(()) => Ok(None),
        Err(Stop::Rejected(rejection)) => Ok(Some(rejection)),
        Err(Stop::Store(error)) => Err(error),
    }
}

/// Returns whether as many people as the approvers' policies require have stated the enforcing
/// authority's clearance since its notification, counting `by`.
fn is_confirmed(case: &CaseRow, by: &Name) -> bool {
    let notified = |known: &LoggedStatement| known.statement.what == Stated::Notified;
    let since = case.statements.iter().position(notified).unwrap_or(0);
    let people: BTreeSet<&Name> = case.statements[since..]
        .iter()
        .map(|known| &known.statement)
        .filter(|known| known.what == Stated::EnforcingCleared)
        .map(|known| &known.by)
        .chain([by])
        .collect();
    people.len() >= usize::from(case.notice.confirmations)
}

/// Checks that a validation's key belongs to another registered authority of the request's forum.
/// Otherwise any key could stop the timer that recalls an emergency order which was never
/// validated.
fn check_validator(
    machine: &Machine<'_>,
    row: &RequestRow,
    validation: &OrderValidation,
    rules: StatementRules,
) -> Result<(), Stop> {
    let request = &row.request;
    let by = &validation.authority;
    let known = authorities::find(machine.reader(), by)?.map(|known| known.entry);
    let speaks = |entry: &AuthorityEntry| {
        entry.forum == request.forum && entry.speaks(&validation.key, validation.signed_at)
    };
    let Some(entry) = known.filter(|entry| speaks(entry) && *by != request.authority) else {
        return Err(CaseRejection::Validation.into());
    };

    let issuer =
        authorities::find(machine.reader(), &request.authority)?.map(|issuer| issuer.entry.kind);
    if !rules.restricts_speakers || may_validate(entry.kind, issuer) {
        Ok(())
    } else {
        Err(CaseRejection::Validator(by.clone()).into())
    }
}

/// Applies the rules on validation that hold under every policy: the police and agencies cannot
/// validate orders, and neither can an authority of the issuer's own kind.
///
/// The policy has the full rules, but the shard has only its digest. The approvers know the policy,
/// but are not consulted after a disclosure.
fn may_validate(validator: IssuerKind, issuer: Option<IssuerKind>) -> bool {
    !matches!(validator, IssuerKind::Police | IssuerKind::Agency) && issuer != Some(validator)
}

/// Returns a statement's effect in the request's current state, and stores any facts that it adds
/// in `case`.
fn apply_statement(
    row: &RequestRow,
    case: &mut CaseRow,
    statement: &CaseStatement,
    rules: StatementRules,
    now: Timestamp,
) -> Result<Effect, CaseRejection> {
    let state = row.state;
    let word = statement.what.as_str();
    let moves = |event| {
        next_state(state, event)
            .map(Effect::Moves)
            .ok_or_else(|| illegal_event(state, word))
    };

    match &statement.what {
        Stated::CalledBack { .. } => {
            check_pending(row, word)?;
            case.ask_again();
        }
        Stated::Transcribed => {
            check_pending(row, word)?;
            if case
                .ticket
                .as_ref()
                .is_some_and(|ticket| ticket.signature.is_some())
            {
                return Err(illegal_event(state, word));
            }

            case.ask_again();
        }
        Stated::Notified => {
            let may_repeat =
                rules.allows_repeats && state.is_open() && !has_notified(case, &statement.by);
            if state.is_end() || (case.notified_at.is_some() && !may_repeat) {
                return Err(illegal_event(state, word));
            }

            // The time to object runs from the first notification, until the approvers show that
            // they trust only a later one.
            case.notified_at.get_or_insert(now);
            case.ask_again();
        }
        Stated::EnforcingCleared => {
            if !may_be_cleared(state, rules) {
                return Err(illegal_event(state, word));
            }

            // If the approvers keep waiting, they distrusted the first person who stated the
            // enforcing authority's consent. Except under the oldest command versions, another
            // person may then state it.
            if case.authority_cleared && !rules.restricts_speakers {
                return Err(illegal_event(state, word));
            }
            if is_confirmed(case, &statement.by) {
                case.clear_authority();
            }
        }
        Stated::EnforcingObjected => return apply_objection(row, case, now),
        Stated::Validated(validation) => {
            let is_awaited = state.is_pending() || case.validate_by(row).is_some();
            let is_known = if rules.allows_several_validators {
                case.is_validated_by(&validation.authority)
            } else {
                case.validated
            };
            if state.is_end() || is_known || !is_awaited {
                return Err(illegal_event(state, word));
            }

            let is_of_order = case
                .ticket
                .as_ref()
                .is_some_and(|ticket| ticket.order == validation.order);
            if !is_of_order || validation.verify().is_err() {
                return Err(CaseRejection::Validation);
            }

            case.validated = true;
            case.ask_again();
        }
        Stated::Annulled => return moves(Event::Annulled),
        Stated::Withdrawn => return moves(Event::Withdrawn),
        // The subject can still be informed after a recall, or if the recipient never acknowledges
        // the delivery.
        Stated::NoticeSettled if awaits_notice(row, case) => {}
        Stated::NoticeSettled => return moves(Event::NoticeSettled),
        Stated::Reinstated | Stated::MailboxChecked => return Err(illegal_event(state, word)),
    }

    Ok(Effect::Fact)
}

/// Returns whether a request's subjects still have to be informed of a disclosure. This is never so
/// for a search, which discloses nothing.
pub(crate) fn is_notice_owed(store: &dyn ReadStore, row: &RequestRow) -> Result<bool, StoreError> {
    if row.request.purpose == Purpose::Search {
        return Ok(false);
    }
    let is_settled =
        triage_row::load(store, &row.request.id())?.is_none_or(|case| case.is_notice_settled());
    Ok(!is_settled && (row.state.is_disclosed() || row.has_released_records()))
}

/// Returns whether a request has releases but no acknowledged delivery, or was recalled after a
/// release, and its subjects have not been informed yet.
fn awaits_notice(row: &RequestRow, case: &CaseRow) -> bool {
    let released = match row.state {
        RequestState::Disclosed => true,
        RequestState::Recalled => row.has_released_records(),
        _ => false,
    };
    released && !case.is_notice_settled()
}

/// Returns the effect of an objection by the enforcing authority. If it comes in time, it refuses
/// an undisclosed request and recalls a disclosed one. The time limit does not run while the
/// approvers distrust every statement of the notification, because the authority may have been
/// notified all the same.
fn apply_objection(
    row: &RequestRow,
    case: &CaseRow,
    now: Timestamp,
) -> Result<Effect, CaseRejection> {
    let state = row.state;
    let notified = |known: &LoggedStatement| known.statement.what == Stated::Notified;
    let was_notified = case.notified_at.is_some() || case.statements.iter().any(notified);
    let next = match next_state(state, Event::AuthorityObjected) {
        Some(next) if was_notified => next,
        _ => return Err(illegal_event(state, Stated::EnforcingObjected.as_str())),
    };

    let in_time = match case.notified_at {
        Some(_) => case.objection_until().is_some_and(|until| now < until),
        None => state.is_open(),
    };
    if state != RequestState::HeldForAuthority && !in_time {
        return Err(CaseRejection::ObjectionLate);
    }
    Ok(Effect::Moves(next))
}

/// Logs the decision of a member of the rights panel. The panel's quorum only passes the request on
/// to the reviewers, and never approves it.
pub(crate) fn decide(machine: &mut Machine<'_>, decision: PanelDecision) -> Result<Outcome, Stop> {
    let (mut row, mut case) = load(machine, &decision.request)?;
    let seat = decision.seat;
    if let Some(known) = case.panel.iter().find(|known| known.vote.seat == seat) {
        return if known.vote == decision {
            Ok(case_outcome(known.leaf_index, &row))
        } else {
            Err(CaseRejection::SeatDecided { seat }.into())
        };
    }

    if row.state != RequestState::Escalated {
        return Err(illegal_event(row.state, "panel decision").into());
    }

    check_panel_person(machine, &row, &decision)?;
    let leaf_index = machine.log(LeafContent::Panel(Box::new(decision.clone())))?;
    let verdict = decision.decision;
    case.panel.push(LoggedPanelDecision {
        vote: decision,
        by: machine.by.clone(),
        leaf_index,
    });

    let refused = |vote: &PanelDecision| matches!(vote.decision, Decision::Refuse(_));
    let against = case
        .panel
        .iter()
        .filter(|known| refused(&known.vote))
        .count();
    let needed = usize::from(case.terms.map_or(u8::MAX, |terms| terms.panel).max(2));
    let seats = panel_seats(machine.reader())?.max(needed);
    match verdict {
        Decision::Refuse(code) if seats - against.min(seats) < needed => {
            let request = row.request.id();
            machine.log(LeafContent::Refusal { request, code })?;
            row.apply_event(Event::PanelRefused);
            row.refusal = Some(code);
        }
        _ if case.panel.len() - against >= needed => {
            case.panel_cleared = true;
            // No release will follow, so the approvers check the votes by their trust files now.
            if row.is_empty() && !empty::is_reviewed(machine.reader(), &case)? {
                case.ask_again();
            }
            advance(machine, &mut row, &mut case)?;
        }
        _ => {}
    }

    requests::save_with(machine, &row, case)?;
    Ok(case_outcome(leaf_index, &row))
}

/// Checks that the sender is enrolled with this seat and key, did not enter or review the request,
/// and signed a decision about its selection.
fn check_panel_person(
    machine: &Machine<'_>,
    row: &RequestRow,
    decision: &PanelDecision,
) -> Result<(), Stop> {
    let by = &machine.by;
    if panel_seat(machine.reader(), by, &decision.key)? != Some(decision.seat) {
        return Err(CaseRejection::Person(by.clone()).into());
    }
    check_other(machine.reader(), row, by)?;
    if row.decisions.iter().any(|known| known.by == *by) {
        return Err(CaseRejection::OwnRequest(by.clone()).into());
    }
    if decision.selection != row.selection.id() {
        return Err(CaseRejection::Selection.into());
    }
    decision
        .verify_in(&machine.state.origin)
        .map_err(|_| CaseRejection::Signature(by.clone()).into())
}

/// Returns how many more members of the rights panel must agree before a request can go on.
pub(crate) fn panel_missing(case: &CaseRow) -> u8 {
    let approves = |vote: &PanelDecision| vote.decision == Decision::Approve;
    let agreed = case
        .panel
        .iter()
        .filter(|known| approves(&known.vote))
        .count();
    let needed = case.terms.map_or(2, |terms| terms.panel.max(2));
    // There are at most 7 seats.
    needed.saturating_sub(agreed as u8)
}
