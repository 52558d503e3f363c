//! Formats a request and its history for display on the command line.

pub(crate) mod case;

use bailiwick_casework::custody::{self, Custodies};
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::review::views;
use bailiwick_casework::same_case::is_stated_withdrawn;
use bailiwick_casework::standing::Stage;
use bailiwick_casework::tasks::{Duty, RequestStanding, request_tasks};
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::assessment::CaseTerms;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::arrival::wait_shortened_by;
use bailiwick_policy::next_step;
use bailiwick_types::{RequestState, Role, Timestamp};

use crate::caller::Caller;
use crate::output::{Output, counted, listed};

/// Returns display fields that summarise a request and its selection. Reviewers see these too.
pub fn summary(view: &RequestView) -> Vec<(&'static str, String)> {
    let request = &view.request;
    let mut fields = vec![
        ("next", describe_next_step(view)),
        ("request", view.id.to_string()),
        ("state", view.state.as_str().to_owned()),
        (
            "custody, forum",
            format!("{}, {}", request.jurisdiction, request.forum),
        ),
        (
            "authority",
            format!("{}, {}", request.authority, request.reference),
        ),
        ("legal basis", request.legal_basis.clone()),
        ("purpose", purpose_word(request.purpose).to_owned()),
    ];

    let is_search = request.purpose == Purpose::Search;
    for line in &request.scope {
        let kinds: Vec<_> = line.categories.iter().map(|kind| kind.as_str()).collect();
        let kinds = kinds.join(" and ");
        let subject = &line.subject.to_string()[..8];
        let asked = if is_search {
            format!("who used {kinds} {subject}, in records dated")
        } else {
            format!("{kinds} of subject {subject},")
        };

        let from = line.from;
        let to = line.to;
        let scope = if is_search && from.0 == 0 {
            format!("{asked} at any time before {to}")
        } else {
            format!("{asked} from {from} until before {to}")
        };
        fields.push(("scope", scope));
    }

    if let keys @ 2.. = request.pseudonym_keys() {
        let note = format!("{keys}, so each account has {keys} subjects above");
        fields.push(("pseudonym keys", note));
    }

    let count = view.selection.count;
    let phones = view.selection.phones;
    let ips = count.saturating_sub(phones);
    let cap = request.cap;
    let found = if is_search {
        let sessions = counted(count, "session", "sessions");
        format!("{sessions} to search (limit {cap}); no record is opened")
    } else {
        format!("{} (limit {cap})", found_records(phones, ips))
    };
    fields.push(("found", found));

    if count == 0 && view.state.is_open() {
        let effect = "nothing will be released here; if the request passes and no other jurisdiction has records for the order, the authority is told that nothing was found";
        fields.push(("no data", effect.to_owned()));
    }

    if ips > 0 && !is_search {
        // Whether an IP address was stored with its source port shows only after the records are
        // opened, so this is a neutral remark and not a warning.
        let ports =
            "encrypted, like the addresses; the answer marks each address whose port is unknown";
        fields.push(("ports", ports.to_owned()));
    }

    fields.extend([
        (
            "recipient",
            format!(
                "{} (key {})",
                request.recipient.name,
                recipient_key(request)
            ),
        ),
        ("entered by", request.entered_by.to_string()),
        ("lapses", request.not_after.to_string()),
    ]);

    fields.extend(deadline(view).map(|words| ("deadline", words)));
    let terms = view.case.as_ref().and_then(|case| case.terms);
    fields.extend(
        terms
            .and_then(shortened_wait)
            .map(|words| ("arrival", words)),
    );

    fields
}

/// Warns that the clerk's time of arrival shortens the wait for the enforcing authority. Reviewers
/// who sign on the command line do not see the findings of the rules.
fn shortened_wait(terms: CaseTerms) -> Option<String> {
    let minutes = wait_shortened_by(&terms)?.as_secs() / 60;
    Some(format!(
        "the stated arrival shortens the wait for the enforcing authority by {} h {} min; reviewers must compare it with the original (R03)",
        minutes / 60,
        minutes % 60
    ))
}

/// Describes the legal deadline, and marks an emergency. The deadline is shown even after the
/// decision, because the audit log does not record whether the authority has been answered.
fn deadline(view: &RequestView) -> Option<String> {
    let case = view.case.as_ref()?;
    let urgency = if case.ticket.priority == TicketPriority::Emergency {
        "EMERGENCY: "
    } else {
        ""
    };
    Some(format!(
        "{urgency}the answer or refusal is due by {}",
        case.decide_by?
    ))
}

fn found_records(phones: u32, ips: u32) -> String {
    let both = [
        (phones, "phone number record", "phone number records"),
        (ips, "IP address record", "IP address records"),
    ];
    let known: Vec<String> = both
        .into_iter()
        .filter(|(count, ..)| *count > 0)
        .map(|(count, singular, many)| counted(count, singular, many))
        .collect();
    if known.is_empty() {
        "no records".to_owned()
    } else {
        known.join(" and ")
    }
}

/// Describes the request's next step, who must take it, and by when.
fn describe_next_step(view: &RequestView) -> String {
    let Some(step) = next_step::next_step(view) else {
        return after_the_end(view);
    };

    let is_delivered = matches!(view.state, RequestState::Delivered | RequestState::Closed);
    let urgency = if step.is_emergency && !is_delivered {
        "EMERGENCY: "
    } else {
        ""
    };
    let due = step.due.map(|due| {
        let left = time_left(due, bailiwick_client::now());
        format!(", by {due} ({left})")
    });
    let awaited = if view.state == RequestState::Failed {
        "do what the members say who have not released it"
    } else {
        &step.awaited
    };
    format!("{urgency}{awaited}{}", due.unwrap_or_default())
}

/// Describes the remaining work for a request that has ended. The audit log does not record whether
/// the authority has been informed, so the text can only suggest doing so.
fn after_the_end(view: &RequestView) -> String {
    let state = view.state;
    let request = &view.id.to_string()[..8];
    let standing = RequestStanding {
        unsent: Some(true),
        ..RequestStanding::from(&views::detail(view))
    };
    let tasks = request_tasks(&standing, bailiwick_client::now());
    let has = |duty| tasks.iter().any(|task| task.duty == duty);
    if has(Duty::EnterAgain) {
        return "the clerk must enter the order again: members refused the way it was entered"
            .to_owned();
    }

    // No letter is suggested for a search, which may still find a subject in another jurisdiction.
    let needs_letter = has(Duty::Letter) && view.request.purpose != Purpose::Search;
    if !needs_letter {
        return format!("nothing: the request is {state}");
    }
    if is_stated_withdrawn(view) {
        return "nothing: the authority has withdrawn the order".to_owned();
    }

    let letter = format!("bailiwick request letter {request}");
    let other_parts = "with --whole-order if the order has other parts";
    match Stage::of(view, &[], false, bailiwick_client::now()) {
        Some(Stage::Unchecked) => format!(
            "the clerk must enter the order again with --generation {}: it has not had all its checks",
            view.request.generation.saturating_add(1)
        ),
        Some(Stage::Uncompared) => format!(
            "a colleague must compare the order's targets with its original, before any letter: bailiwick request state {request} transcribed"
        ),
        // Only the order shows whether the request has asked for all of it.
        Some(Stage::Denial) if view.case.is_some() => format!(
            "write to the authority, unless that was done ({other_parts}): {letter} --order ORDER"
        ),
        _ => format!("write to the authority, unless that was done ({other_parts}): {letter}"),
    }
}

/// Returns display fields for a request and its history. `trust` supplies the names of reviewers
/// who refused.
pub(crate) fn details(
    view: &RequestView,
    trust: Option<&JurisdictionTrust>,
) -> Vec<(&'static str, String)> {
    let mut fields = summary(view);
    fields.push(("approved by", approvals(view)));
    fields.extend(objections(view, trust));

    let released: Vec<String> = view
        .releases
        .iter()
        .map(|(role, slot, leaf)| format!("{role} {slot} (leaf {leaf})"))
        .collect();
    if !released.is_empty() {
        fields.push(("released by", released.join(", ")));
    }

    for (role, slot, reason) in &view.member_refusals {
        fields.push(("not released by", format!("{role} {slot}: {reason}")));
    }

    if let Some(code) = view.refusal {
        fields.push(("refused", code.as_str().to_owned()));
    }
    if let Some(case) = &view.case {
        fields.extend(case::fields(case));
    }
    if !view.awaited.is_empty() {
        fields.push(("waits for", describe_awaited(view)));
    }

    fields.push(("logged at", view.logged_at.to_string()));
    fields
}

/// Prints a request and its history.
pub fn show(view: &RequestView, output: Output) {
    output.fields(&details(view, None));
}

/// Lists the slots that approved a request, for example as `workflow 1, 3; legal-review 2`.
pub fn approvals(view: &RequestView) -> String {
    let slots = |role: Role| {
        let approvals = view
            .decisions
            .iter()
            .map(|decision| &decision.statement)
            .filter(|statement| statement.role == role && statement.decision == Decision::Approve);
        listed(approvals.map(|statement| statement.slot), "none")
    };
    format!(
        "workflow {}; legal-review {}",
        slots(Role::Workflow),
        slots(Role::LegalReview)
    )
}

/// Describes the people or findings that a request is still waiting for.
pub(super) fn describe_awaited(view: &RequestView) -> String {
    let awaited = || next_step::waits_for(view).join(", ");
    next_step::wanted_findings(view).unwrap_or_else(awaited)
}

fn recipient_key(request: &DisclosureRequest) -> String {
    request.recipient.key.recipient_hash().short()
}

fn purpose_word(purpose: Purpose) -> &'static str {
    match purpose {
        Purpose::Identify => "identify",
        Purpose::History => "history",
        Purpose::Search => "search: find out who used a number or an address",
    }
}

/// Returns a display field for each reviewer's refusal, with its code. `trust` supplies the
/// reviewers' names.
pub(crate) fn objections(
    view: &RequestView,
    trust: Option<&JurisdictionTrust>,
) -> Vec<(&'static str, String)> {
    let objection = |approval: &Approval| {
        let statement = &approval.statement;
        let Decision::Refuse(code) = statement.decision else {
            return None;
        };

        let role = statement.role;
        let slot = statement.slot;
        let person = trust.and_then(|trust| trust.reviewer_at(role, slot, &approval.reviewer));
        let who = match person {
            Some((person, _)) => format!("{person} ({role} {slot})"),
            None => format!("{role} {slot}"),
        };

        let code = code.as_str();
        let at = statement.decided_at;
        Some(("objection", format!("{code} by {who}, {at}")))
    };

    view.decisions.iter().filter_map(objection).collect()
}

/// Formats the time until a deadline in the largest useful unit, for example as `in 3 h` or
/// `overdue 2 d`.
pub(crate) fn time_left(due: Timestamp, now: Timestamp) -> String {
    let minutes = due.0.abs_diff(now.0) / bailiwick_types::time::MICROS_PER_MINUTE;
    let length = match minutes {
        0..120 => format!("{minutes} min"),
        120..2880 => format!("{} h", minutes / 60),
        _ => format!("{} d", minutes / 1440),
    };
    if due <= now {
        format!("overdue {length}")
    } else {
        format!("in {length}")
    }
}

/// Prints a newly entered request, and the jurisdictions in which its accounts have records. If the
/// request matched no records, first checks all other jurisdictions.
pub(crate) async fn show_entered(
    caller: &Caller,
    custodies: &Custodies,
    asked: AskedAccounts<'_>,
    view: &RequestView,
) {
    let mut shown = details(view, None);
    let looked = match &custodies.holdings {
        Some(holdings) => Some(Ok(holdings.clone())),
        None if view.selection.count == 0 => {
            Some(custody::look(&caller.profile, &caller.cluster, asked).await)
        }
        None => None,
    };

    let places = match &looked {
        Some(Ok(holdings)) => holdings.looked.keys().copied().collect(),
        _ => vec![view.request.jurisdiction],
    };

    match looked {
        Some(Ok(holdings)) if view.selection.count == 0 => {
            shown.extend(custody::fields(
                &holdings.without(view.request.jurisdiction),
            ));
        }
        Some(Ok(holdings)) => shown.extend(custody::fields(&holdings)),
        Some(Err(failure)) => shown.push(("not looked in", format!("others: {}", failure.why))),
        None => {}
    }

    let inquiry = Inquiry::of_lookup(&view.request.scope);
    shown.extend(custody::loss_field(&caller.cluster, &inquiry, places).await);
    caller.output.fields(&shown);
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::approval::RefusalCode;
    use bailiwick_envelope::case::CaseView;
    use bailiwick_envelope::selection::Selection;
    use bailiwick_envelope::statement::{CaseStatement, Stated};
    use bailiwick_envelope::ticket::OrderTicket;
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Category, Digest, SubjectPseudonym};

    use super::*;

    #[test]
    fn refused_request_suggests_a_letter_to_the_authority() {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.state = RequestState::Refused;
        view.refusal = Some(RefusalCode::Overbroad);
        let command = format!("bailiwick request letter {}", &view.id.to_string()[..8]);
        assert!(
            describe_next_step(&view).ends_with(&command),
            "{}",
            describe_next_step(&view)
        );
        view.state = RequestState::Recalled;
        assert_eq!(
            describe_next_step(&view),
            "nothing: the request is recalled"
        );
    }

    #[test]
    fn a_denial_is_not_suggested_before_it_can_be_written_or_after_a_withdrawal() {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.state = RequestState::NoData;
        view.decisions.clear();
        view.case = Some(CaseView {
            ticket: OrderTicket {
                forum: view.request.forum,
                instrument: "order".parse().expect("a name"),
                authority: view.request.authority.clone(),
                officer: "martin".parse().expect("a name"),
                order: Digest([1; 32]),
                priority: TicketPriority::Routine,
                signature: None,
            },
            terms: None,
            assessments: Vec::new(),
            statements: Vec::new(),
            panel: Vec::new(),
            decide_by: None,
        });
        let id = view.id.to_string();
        let compare = format!("bailiwick request state {} transcribed", &id[..8]);
        assert!(after_the_end(&view).ends_with(&compare));

        let mut advice_after = |what| {
            let by = "colleague".parse().expect("a name");
            let statement = CaseStatement::unsigned(view.id, what, by, Timestamp(0));
            let case = view.case.as_mut().expect("an order");
            case.statements.push(statement);
            after_the_end(&view)
        };
        let letter = format!("bailiwick request letter {} --order ORDER", &id[..8]);
        assert!(advice_after(Stated::Transcribed).ends_with(&letter));
        assert!(advice_after(Stated::Withdrawn).starts_with("nothing"));
    }

    #[test]
    fn records_are_counted_by_kind() {
        assert_eq!(found_records(0, 1), "1 IP address record");
        assert_eq!(
            found_records(1, 2),
            "1 phone number record and 2 IP address records"
        );
        assert_eq!(found_records(0, 0), "no records");
    }

    /// A warning that appears next to every address would be ignored.
    #[test]
    fn summary_does_not_warn_about_unknown_ports() {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        let ports = |view: &RequestView| {
            summary(view)
                .into_iter()
                .find(|(name, _)| *name == "ports")
                .map(|(_, said)| said)
        };
        assert_eq!(ports(&view), None, "there is no address");
        let address = (Digest([2; 32]), Category::Ip);
        view.selection = Selection::of(view.id, [address]);
        let said = ports(&view).expect("there is one");
        assert!(
            said.starts_with("encrypted") && !said.contains("without"),
            "{said}"
        );
    }

    #[test]
    fn a_shortened_wait_is_pointed_out() {
        let terms = |window_s, objection_s| CaseTerms {
            window_s,
            objection_s,
            ..CaseTerms::default()
        };
        assert_eq!(shortened_wait(terms(864_000, 0)), None);
        let warning = shortened_wait(terms(518_340, 864_000)).expect("a warning");
        assert!(warning.contains("by 96 h 1 min"), "{warning}");
    }

    #[test]
    fn a_deadline_is_said_in_the_unit_that_matters() {
        let at = |minutes: u64| Timestamp(minutes * bailiwick_types::time::MICROS_PER_MINUTE);
        let now = at(100_000);
        assert_eq!(time_left(at(100_030), now), "in 30 min");
        assert_eq!(time_left(at(100_180), now), "in 3 h");
        assert_eq!(time_left(at(114_400), now), "in 10 d");
        assert_eq!(time_left(at(99_700), now), "overdue 5 h");
        assert_eq!(time_left(now, now), "overdue 0 min");
    }
}
