//! `bailiwick review decisions|confirm|take-back`: a reviewer checks which decisions were signed in
//! their name, and confirms them or takes them back.
//!
//! These commands do not rely on the console on which the passkey signed. They read each decision
//! from the audit log, and its details from the request whose hash was signed.

use std::cmp::Reverse;
use std::time::Duration;

use bailiwick_casework::profile::{ReviewerSection, missing};
use bailiwick_client::auditor::VerifiedLog;
use bailiwick_client::named::RequestName;
use bailiwick_client::reviewer::ReviewError;
use bailiwick_client::{JurisdictionTrust, TrustFile};
use bailiwick_console::second_look::{DecisionStatus, LoggedDecision};
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::second_look::{LookAction, SecondLook};
use bailiwick_service::failure::calls::review_failure;
use bailiwick_types::limits::CHECKPOINT_AGE;
use bailiwick_types::{Jurisdiction, Name, Timestamp};
use clap::Args;
use futures::future::join_all;
use serde::Serialize;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout_at};

use super::ensure_signed;
use crate::caller::Caller;
use crate::display::{approvals, summary};
use crate::log::read_whole;
use crate::lookup::{read, read_named};
use crate::output::{counted, note_fields};

/// How many days of decisions are shown by default. The page of `review look` states the same
/// number.
pub(super) const DAYS: u32 = 30;
/// The timeout for reading all requests that one log's decisions refer to. A decision can be taken
/// back even if its request was not read.
const VIEWS_DEADLINE: Duration = Duration::from_secs(10);
/// The number of requests that are read concurrently. At 100 ms each, 1,600 can be read before the
/// timeout.
const VIEWS_AT_ONCE: usize = 16;

/// `bailiwick review decisions`.
#[derive(Clone, Debug, Args)]
pub struct DecisionsOptions {
    /// Only this custody jurisdiction; may be repeated. Defaults to all of your trust file.
    #[arg(long = "jurisdiction", value_name = "CODE")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// How far back to look.
    #[arg(long, default_value_t = DAYS)]
    pub days: u32,
}

/// `bailiwick review confirm` and `take-back`.
#[derive(Clone, Debug, Args)]
pub struct LookOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Sign without asking.
    #[arg(long)]
    pub yes: bool,
}

/// A table row that describes one decision signed in the reviewer's name.
#[derive(Clone, Debug, Serialize)]
struct DecisionLine {
    logged_at: String,
    jurisdiction: Jurisdiction,
    /// `approved`, or the code of a refusal.
    decision: String,
    /// A summary of the request that the signature actually covers.
    about: String,
    /// Whether the decision counts, is still waiting, or was taken back.
    status: String,
    request: String,
}

/// Lists the decisions that the audit logs record for the profile's reviewer, newest first.
///
/// # Errors
/// [`Failure`] when the profile has no reviewer, or a log cannot be read or is invalid.
pub(super) async fn list(caller: &Caller, options: &DecisionsOptions) -> Result<(), Failure> {
    let section = caller
        .profile
        .reviewer
        .as_ref()
        .ok_or_else(|| missing("reviewer", "a reviewer"))?;

    let trust = caller.profile.trust_file()?;
    let mut found: Vec<LoggedDecision> = Vec::new();
    for known in &trust.jurisdictions {
        let jurisdiction = known.jurisdiction;
        let wanted = &options.jurisdictions;
        if wanted.is_empty() || wanted.contains(&jurisdiction) {
            let own = read_own_decisions(caller, &trust, known, section, options.days);
            let (own, warning) = Box::pin(own).await?;
            found.extend(own);
            if let Some(warning) = warning {
                note(&warning);
            }
        }
    }

    found.sort_by_key(|decision| Reverse(decision.logged_at));
    let lines: Vec<DecisionLine> = found.iter().map(line).collect();
    caller.output.list(
        &lines,
        &[
            ("logged at", |line| line.logged_at.clone()),
            ("custody", |line| line.jurisdiction.to_string()),
            ("decision", |line| line.decision.clone()),
            ("about", |line| line.about.clone()),
            ("status", |line| line.status.clone()),
            ("request", |line| line.request.clone()),
        ],
    );

    let next = if lines.is_empty() {
        "No decisions were made in your name in that time. Use --days to look further back."
    } else {
        "If you did not decide one of these, take it back: `bailiwick review take-back REQUEST`."
    };
    caller.output.say(next);
    Ok(())
}

/// Returns a reviewer's decisions of the last `days` days from one audit log, and a warning if
/// later decisions may be missing.
///
/// # Errors
/// [`Failure`] when the log cannot be read or is invalid.
pub(super) async fn read_own_decisions(
    caller: &Caller,
    trust: &TrustFile,
    known: &JurisdictionTrust,
    section: &ReviewerSection,
    days: u32,
) -> Result<(Vec<LoggedDecision>, Option<String>), Failure> {
    let jurisdiction = known.jurisdiction;
    let now = bailiwick_client::now();
    let since = now.minus(Duration::from_secs(u64::from(days) * 24 * 60 * 60));
    let VerifiedLog { checkpoint, leaves } = read_whole(caller, trust, jurisdiction).await?;
    let mut recent: Vec<(&OpenedLeaf, &Approval)> = decisions(&leaves, known, section)
        .filter(|(leaf, _)| leaf.logged_at >= since)
        .collect();

    // Read the newest requests first, because they matter most if the timeout is reached.
    recent.reverse();
    let reads = recent
        .iter()
        .map(|(_, approval)| read(&caller.cluster, jurisdiction, approval.statement.request));
    let views = read_views(reads, VIEWS_DEADLINE).await;
    let found = recent
        .into_iter()
        .zip(views)
        .map(|((leaf, approval), view)| LoggedDecision {
            jurisdiction,
            logged_at: leaf.logged_at,
            approval: approval.clone(),
            about: matching_request(view, &approval.statement),
            standing: decision_status(leaf, approval, &leaves, known, now),
        })
        .collect();

    Ok((
        found,
        stale_log_warning(jurisdiction, checkpoint.cosigned_at(), now),
    ))
}

/// Reads requests concurrently, with one deadline for all. The results are in the order of `reads`.
async fn read_views(
    reads: impl Iterator<Item = impl Future<Output = Result<RequestView, Failure>>>,
    limit: Duration,
) -> Vec<Result<RequestView, Failure>> {
    let deadline = Instant::now() + limit;
    let turns = &Semaphore::new(VIEWS_AT_ONCE);
    let in_time = reads.map(|reading| async move {
        let in_turn = async move {
            let _turn = turns.acquire().await;
            reading.await
        };

        timeout_at(deadline, in_turn).await.unwrap_or_else(|_| {
            Err(Failure::new(
                FailureKind::Unreachable,
                "could not read the request",
                "the vaults did not answer in time",
                "try again",
            ))
        })
    });
    join_all(in_time).await
}

/// Returns a warning if the log's checkpoint is so old that the latest decisions could be missing.
/// Approvers normally cosign each log every few minutes.
fn stale_log_warning(
    jurisdiction: Jurisdiction,
    signed_at: Timestamp,
    now: Timestamp,
) -> Option<String> {
    (now.since(signed_at) > CHECKPOINT_AGE).then(|| {
        format!(
            "The latest decisions of {jurisdiction} may be missing: the vaults show its log as of {signed_at}. \
             Look again in a few minutes. If nothing has changed, tell the operators of the vaults."
        )
    })
}

fn line(decided: &LoggedDecision) -> DecisionLine {
    let statement = &decided.approval.statement;
    DecisionLine {
        logged_at: decided.logged_at.to_string(),
        jurisdiction: decided.jurisdiction,
        decision: word(statement.decision).to_owned(),
        about: match &decided.about {
            Ok(view) => summarise_request(view),
            Err(why) => format!("not shown: {why}"),
        },
        status: status(decided.standing),
        request: statement.request.to_string()[..8].to_owned(),
    }
}

/// Returns the decisions in the log that were signed with one of the reviewer's keys.
fn decisions<'a>(
    log: &'a [(u64, OpenedLeaf)],
    trust: &'a JurisdictionTrust,
    section: &'a ReviewerSection,
) -> impl Iterator<Item = (&'a OpenedLeaf, &'a Approval)> {
    log.iter()
        .filter_map(|(_, leaf)| match &leaf.content {
            LeafContent::Decision(approval) => Some((leaf, &**approval)),
            _ => None,
        })
        .filter(move |(_, approval)| is_signed_by_reviewer(approval, trust, section))
}

/// Returns whether a decision is validly signed with a key that the user's trust file lists under
/// the name of the profile's reviewer.
fn is_signed_by_reviewer(
    approval: &Approval,
    trust: &JurisdictionTrust,
    section: &ReviewerSection,
) -> bool {
    let role = approval.statement.role;
    let slot = approval.statement.slot;
    let person = trust.reviewer_at(role, slot, &approval.reviewer);
    person.is_some_and(|(person, _)| *person == section.person)
        && approval.verify_in(&trust.origin).is_ok()
}

fn word(decision: Decision) -> &'static str {
    match decision {
        Decision::Approve => "approved",
        Decision::Refuse(code) => code.as_str(),
    }
}

/// Returns whether the hashes of `view`'s request and selection match the signed decision. A vault
/// could send any request, so this must be checked.
fn is_shown(view: &RequestView, decided: &ApprovalStatement) -> bool {
    (view.request.id(), view.selection.id()) == (decided.request, decided.selection)
}

/// Returns the request if it matches the decision, and otherwise the reason why it cannot be shown.
fn matching_request(
    view: Result<RequestView, Failure>,
    decided: &ApprovalStatement,
) -> Result<RequestView, String> {
    match view {
        Ok(view) if is_shown(&view, decided) => Ok(view),
        Ok(_) => Err("the vault has sent something else".to_owned()),
        Err(failure) => Err(failure.why),
    }
}

/// Summarises a request in one line.
fn summarise_request(view: &RequestView) -> String {
    let request = &view.request;
    let asked = match request.purpose {
        Purpose::Search => "whose a number or an address is,".to_owned(),
        Purpose::Identify | Purpose::History => format!(
            "{} of {}",
            counted(view.selection.count, "record", "records"),
            counted(request.subject_count() as u64, "account", "accounts")
        ),
    };
    format!(
        "{asked} for {}, as {} asks ({})",
        request.recipient.name, request.authority, request.reference
    )
}

/// Determines from the trust file and the audit log whether a decision counts, is still waiting, or
/// was taken back.
fn decision_status(
    leaf: &OpenedLeaf,
    decision: &Approval,
    log: &[(u64, OpenedLeaf)],
    trust: &JurisdictionTrust,
    now: Timestamp,
) -> DecisionStatus {
    if !decision.is_by_passkey() {
        return DecisionStatus::Final;
    }

    let role = decision.statement.role;
    let slot = decision.statement.slot;
    let person = |key: &IdentityKey| Some(trust.reviewer_at(role, slot, key)?.0);

    // Approvers accept only a second look that the same person signed. A dishonest leader could log
    // others, so ignore them here too.
    let is_own = |look: &SecondLook| {
        look.is_about(decision)
            && look.is_allowed_for(decision)
            && person(&look.reviewer) == person(&decision.reviewer)
            && look.verify_in(&trust.origin).is_ok()
    };
    let looks: Vec<&SecondLook> = log
        .iter()
        .filter_map(|(_, leaf)| match &leaf.content {
            LeafContent::SecondLook(look) if is_own(look) => Some(&**look),
            _ => None,
        })
        .collect();

    let until = leaf.logged_at.plus(trust.second_look.duration());
    let waits = decision.statement.decision == Decision::Approve && now < until;
    match (looks.iter().any(|look| look.takes_back()), looks.len()) {
        (true, _) => DecisionStatus::TakenBack,
        (false, 0) if waits => DecisionStatus::CountsFrom(until),
        (false, 0) => DecisionStatus::ByPasskey,
        (false, _) => DecisionStatus::Confirmed,
    }
}

fn status(standing: DecisionStatus) -> String {
    match standing {
        DecisionStatus::Final => "final, by your key file".to_owned(),
        DecisionStatus::TakenBack => "taken back".to_owned(),
        DecisionStatus::CountsFrom(until) => format!("by a passkey; counts from {until}"),
        DecisionStatus::ByPasskey => "by a passkey".to_owned(),
        DecisionStatus::Confirmed => "by a passkey, and confirmed".to_owned(),
    }
}

/// Confirms a decision that a passkey signed for this profile's reviewer, or takes it back.
///
/// # Errors
/// [`Failure`] when there is no such decision, the user does not confirm, or the cluster refuses or
/// does not answer.
pub(super) async fn look_again(
    caller: &Caller,
    options: &LookOptions,
    action: LookAction,
) -> Result<(), Failure> {
    let (section, reviewer) = caller.reviewer()?;
    let view = read_named(caller, &options.request, options.jurisdiction).await?;
    let jurisdiction = view.request.jurisdiction;
    let decision = own_decision(
        &view,
        &caller.profile.trust_of(jurisdiction)?,
        section,
        action,
    )?;

    note_fields(&summary(&view));
    let question = question(&section.person, decision.statement.decision, action);
    ensure_signed(options.yes, &question)?;

    let after = reviewer
        .look_again(jurisdiction, decision, action)
        .await
        .map_err(|error| look_failure(&error, action))?;
    caller.output.fields(&[
        ("request", after.id.to_string()),
        ("state", after.state.as_str().to_owned()),
        ("approved by", approvals(&after)),
    ]);

    Ok(())
}

/// Builds the prompt that is shown before a second look is signed.
fn question(person: &Name, decided: Decision, action: LookAction) -> String {
    let decided = match decided {
        Decision::Approve => "approved this request".to_owned(),
        Decision::Refuse(code) => format!("refused this request as {}", code.as_str()),
    };
    let deed = match action {
        LookAction::Confirm => "If you confirm that, it counts at once.",
        LookAction::TakeBack => {
            "If you take that back, it no longer counts, and the same decision needs your key file."
        }
    };
    format!("A passkey of {person} {decided}. {deed}")
}

pub(super) fn look_failure(error: &ReviewError, action: LookAction) -> Failure {
    let what = match action {
        LookAction::Confirm => "could not confirm the decision",
        LookAction::TakeBack => "could not take the decision back",
    };
    Failure {
        what: what.to_owned(),
        ..review_failure(error)
    }
}

/// Returns the decision of the profile's slot, if this reviewer may apply `action` to it.
fn own_decision<'a>(
    view: &'a RequestView,
    trust: &JurisdictionTrust,
    section: &ReviewerSection,
    action: LookAction,
) -> Result<&'a Approval, Failure> {
    let role = section.role;
    let slot = section.slot;
    let is_own =
        |approval: &&Approval| (approval.statement.role, approval.statement.slot) == (role, slot);
    let Some(decision) = view.decisions.iter().find(is_own) else {
        let why =
            format!("{role} slot {slot} has no decision on this request, or it was taken back");
        return Err(nothing_signed(
            why,
            "`bailiwick review decisions` lists what was decided in your name",
        ));
    };

    if !decision.is_by_passkey() {
        return Err(nothing_signed(
            "a key file signed this decision".to_owned(),
            "it is final; if that was not you, have intake recall the request, and get a new key file",
        ));
    }

    if !is_signed_by_reviewer(decision, trust, section) {
        let why = format!(
            "according to your trust file, {} did not make this decision",
            section.person
        );
        return Err(nothing_signed(
            why,
            "let the person who decided look at it again",
        ));
    }

    if action == LookAction::Confirm && !is_shown(view, &decision.statement) {
        return Err(nothing_signed(
            "the vault does not show what was approved".to_owned(),
            "do not confirm it, and tell the operators of the vaults",
        ));
    }

    if action == LookAction::Confirm && decision.statement.decision != Decision::Approve {
        return Err(nothing_signed(
            "it is a refusal, which needs no confirmation".to_owned(),
            "if you did not refuse the request, run `bailiwick review take-back`",
        ));
    }

    Ok(decision)
}

pub(super) fn nothing_signed(why: String, advice: &str) -> Failure {
    Failure::refused("nothing was signed", why, advice)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::certificate::TrustedReviewer;
    use bailiwick_envelope::second_look::SecondLookStatement;
    use bailiwick_testkit::passkey;
    use bailiwick_types::{Role, Slot};

    use super::super::objection::tests::{objection, trust, view};
    use super::*;

    /// Attack: the log's leader drops a reviewer's take-back, and shows the reviewer a forged one
    /// instead.
    #[test]
    fn only_the_persons_own_look_is_shown() {
        let key = SigningKey::from_bytes(&[1; 32]);
        let mut trust = trust(&key);
        trust.roster.workflow.members[0]
            .reviewers
            .push(TrustedReviewer {
                person: "ada".parse().expect("a name"),
                key: passkey::passkey().identity(),
            });

        let mut decided = objection(&key).statement;
        decided.decision = Decision::Approve;
        let approval = passkey::decide(&decided);
        let leaf = |content| OpenedLeaf::new(Timestamp(0), content, &[0; 32], 0);
        let logged = leaf(LeafContent::Decision(Box::new(approval.clone())));

        let statement = SecondLookStatement::about(&approval, LookAction::TakeBack, Timestamp(0));
        let own = SecondLook::sign(statement, &key);
        let stranger = SecondLook::sign(statement, &SigningKey::from_bytes(&[2; 32]));
        let forged = SecondLook {
            signature: stranger.signature.clone(),
            ..own.clone()
        };

        let shown = |look| {
            let log = [(0, leaf(LeafContent::SecondLook(Box::new(look))))];
            status(decision_status(
                &logged,
                &approval,
                &log,
                &trust,
                Timestamp(0),
            ))
        };

        for other in [stranger, forged] {
            let status = shown(other);
            assert!(status.contains("counts from"), "{status}");
        }

        assert_eq!(shown(own), "taken back");
    }

    /// Attack: a vault shows an old version of the log, from before a console had a decision
    /// signed.
    #[test]
    fn stale_checkpoint_causes_a_warning() {
        let jurisdiction = "DE".parse().expect("a state");
        let signed_at = Timestamp(0);
        let warned =
            |age| stale_log_warning(jurisdiction, signed_at, signed_at.plus(age)).is_some();
        assert!(!warned(CHECKPOINT_AGE));
        assert!(warned(CHECKPOINT_AGE + Duration::from_secs(1)));
    }

    /// A second look shows either the request that was really signed, or no request at all.
    #[test]
    fn request_that_differs_from_the_decision_is_not_shown() {
        let decided = objection(&SigningKey::from_bytes(&[1; 32])).statement;
        let mut view = view(Vec::new(), 2);
        let honest = matching_request(Ok(view.clone()), &decided).expect("it is the same");
        assert!(
            summarise_request(&honest)
                .contains("0 records of 1 account for desk-1, as amtsgericht-berlin")
        );
        view.request.reference = "case 2".to_owned();
        assert!(matching_request(Ok(view), &decided).is_err());
    }

    #[test]
    fn decision_signed_with_a_key_file_is_final() {
        let key = SigningKey::from_bytes(&[1; 32]);
        let section = ReviewerSection {
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            person: "ada".parse().expect("a name"),
            key: "ada.key".into(),
        };
        let why = |decisions| {
            let view = view(decisions, 2);
            let found = own_decision(&view, &trust(&key), &section, LookAction::TakeBack);
            found.expect_err("there is none").why
        };
        assert!(why(vec![objection(&key)]).contains("a key file signed"));
        assert!(why(Vec::new()).contains("has no decision"));
    }

    /// Attack: a vault never answers about some requests, so that the time for taking a decision
    /// back runs out.
    #[tokio::test]
    async fn a_stalled_request_hides_no_other() {
        let reads = [true, false, true].into_iter().map(|stalls| async move {
            if stalls {
                std::future::pending::<()>().await;
            }
            Ok(view(Vec::new(), 2))
        });
        let reading = Box::pin(read_views(reads, Duration::from_millis(20)));
        let views = tokio::time::timeout(Duration::from_secs(10), reading)
            .await
            .expect("it ends");
        let is_read: Vec<bool> = views.iter().map(Result::is_ok).collect();
        assert_eq!(is_read, [false, true, false]);
    }
}
