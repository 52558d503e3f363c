//! `bailiwick review`: a reviewer signs a decision, with a key that never leaves this device.
//!
//! Before signing, the reviewer sees the subject, kinds, time window, record count and recipient,
//! all derived locally from the request itself. The signature covers the request, its selection,
//! the reviewer's committee and slot, and every roster involved.

pub mod checklist;
pub mod enrol;
pub mod look;
pub(crate) mod objection;
pub mod queue;
pub(crate) mod referral;
pub mod second_look;

use std::path::PathBuf;

use bailiwick_casework::letter::decision_code;
use bailiwick_casework::profile::ReviewerSection;
use bailiwick_casework::review::doubts::Doubts;
use bailiwick_casework::review::earlier_owner::EarlierOwner;
use bailiwick_casework::review::findings::has_findings;
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::{CaseView, RequestView};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::second_look::LookAction;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::review_failure;
use bailiwick_types::{Jurisdiction, RequestState};
use clap::{Args, Subcommand};

use crate::caller::Caller;
use crate::confirmation::ensure_yes;
use crate::display::case::{panel_votes, related_requests};
use crate::display::{approvals, details, objections, summary};
use crate::lookup::read_named;
use crate::options::GlobalOptions;
use crate::output::note_fields;
use checklist::{KeptAnswers, answers, check_findings_answered, with_reason};
use enrol::EnrolOptions;
use look::PageOptions;
use objection::{check_undecided, consequences, send_reason};
use queue::QueueOptions;
use second_look::{DecisionsOptions, LookOptions};

/// `bailiwick review`.
#[derive(Debug, Subcommand)]
pub enum ReviewVerb {
    /// List the requests of all jurisdictions that wait for a decision, the most urgent first.
    Queue(QueueOptions),
    /// Show what a request asks for, why it is waiting, and who else asked for the same.
    Show {
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        request: RequestName,
        /// The custody jurisdiction; by default the request is looked for in all.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
    },
    /// Approve exactly this request and its frozen selection.
    Approve(ReviewOptions),
    /// Object: the rights panel decides first, unless it has already let the request continue. Your
    /// objection is logged with its code, and final: you cannot approve the request afterwards.
    Escalate {
        /// Options of all decisions.
        #[command(flatten)]
        review: ReviewOptions,
        /// The code of the objection; see docs/reference/legal-process.md.
        #[arg(long, default_value = "fundamental_rights")]
        code: String,
        /// The written reason for the rights panel, which is sealed to the panel's key.
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
    },
    /// Show what trust files say of a reviewer's passkey, and the digits that the reviewer and the
    /// keeper of the files compare by phone. Nothing is changed.
    Enrol(EnrolOptions),
    /// Open a page in your browser that shows what was decided in your name, as the logs have it.
    /// You can take a decision back there, or confirm it. Do this on another device than the one
    /// where you decide.
    Look(PageOptions),
    /// List what was decided in your name, as the logs have it, and what each request really asks
    /// for. Do this on another device than the one where you decide in a browser.
    Decisions(DecisionsOptions),
    /// Confirm an approval that you signed with a passkey, so that approvers do not wait for it.
    Confirm(LookOptions),
    /// Take back a decision that was signed with a passkey, before the records are released.
    TakeBack(LookOptions),
    /// Refuse the request.
    Refuse {
        /// Options of all decisions.
        #[command(flatten)]
        review: ReviewOptions,
        /// The refusal's code, such as `overbroad`; see docs/reference/legal-process.md.
        #[arg(long)]
        code: String,
        /// The written reason for the rights panel, which is sealed to the panel's key.
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
    },
}

/// What all decisions need.
#[derive(Clone, Debug, Args)]
pub struct ReviewOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The answers to the checklist, each on the line of its question, as in config/checklist.txt.
    /// A no blocks an approval. By default you are asked one by one. Only a salted digest is signed
    /// and logged.
    #[arg(long, value_name = "FILE")]
    pub checklist: Option<PathBuf>,
    /// Sign without asking. An approval then needs --checklist.
    #[arg(long)]
    pub yes: bool,
}

/// Runs a subcommand of `bailiwick review`.
///
/// # Errors
/// [`Failure`] when the user does not confirm, or the cluster refuses or does not answer.
pub fn run(verb: &ReviewVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    if let ReviewVerb::Enrol(options) = verb {
        return enrol::run(options, output);
    }

    global.with_caller(async |caller| {
        let (options, decision, reason) = match verb {
            // `review enrol` was handled before connecting, because it needs no cluster.
            ReviewVerb::Enrol(_) => return Ok(()),
            ReviewVerb::Queue(options) => {
                return Box::pin(queue::run(caller, options)).await;
            }
            ReviewVerb::Look(options) => return Box::pin(look::run(caller, options)).await,
            ReviewVerb::Decisions(options) => {
                return Box::pin(second_look::list(caller, options)).await;
            }
            ReviewVerb::Confirm(options) => {
                return Box::pin(second_look::look_again(
                    caller,
                    options,
                    LookAction::Confirm,
                ))
                .await;
            }
            ReviewVerb::TakeBack(options) => {
                return Box::pin(second_look::look_again(
                    caller,
                    options,
                    LookAction::TakeBack,
                ))
                .await;
            }
            ReviewVerb::Show {
                request,
                jurisdiction,
            } => return show(caller, request, *jurisdiction).await,
            ReviewVerb::Approve(options) => (options, Decision::Approve, None),
            ReviewVerb::Refuse {
                review,
                code,
                reason,
            }
            | ReviewVerb::Escalate {
                review,
                code,
                reason,
            } => (
                review,
                Decision::Refuse(decision_code(code)?),
                reason.as_deref(),
            ),
        };

        let (section, reviewer) = caller.reviewer()?;
        let view = read_named(caller, &options.request, options.jurisdiction).await?;
        check_state(&view, decision)?;
        check_undecided(&view, section.role, section.slot)?;
        if matches!(verb, ReviewVerb::Escalate { .. }) {
            check_panel(&view)?;
        }

        let trust = caller.profile.trust_of(view.request.jurisdiction).ok();
        note_fields(&Doubts::read(&caller.cluster, &view).await.fields());
        let earlier_owner = EarlierOwner::read(&caller.cluster, &view).await;
        if let Some(answer) = earlier_owner.filter(|answer| *answer != EarlierOwner::No) {
            note_fields(&[answer.field()]);
        }

        let must_explain = decision == Decision::Approve
            && Box::pin(has_findings(&caller.cluster, &view))
                .await
                .or_fail("could not find out whether the request has findings")?;
        if must_explain {
            note("There are findings about how the person was found. Read them with `bailiwick order read`.");
        }

        confirm_decision(&view, trust.as_ref(), section, decision, options.yes)?;
        let kept = KeptAnswers::of(global.profile.as_deref(), view.id);
        let file = options.checklist.as_deref();
        let mut checklist = answers(file, options.yes, decision, &kept)?;
        if must_explain {
            check_findings_answered(&checklist)?;
        }

        let objects = decision != Decision::Approve && has_panel(view.case.as_ref());
        if objects || reason.is_some() {
            checklist = with_reason(&checklist, reason, options.yes)?;
        }

        let checklist = kept.salt(&checklist);
        let after = reviewer
            .decide(&view, decision, &checklist)
            .await
            .map_err(|error| review_failure(&error))?;
        kept.delete();

        if objects {
            Box::pin(send_reason(
                &caller.cluster,
                &after,
                trust.as_ref(),
                checklist,
            ))
            .await;
        }

        caller.output.fields(&[
            ("request", after.id.to_string()),
            ("state", after.state.as_str().to_owned()),
            ("approved by", approvals(&after)),
        ]);
        Ok(())
    })
}

async fn show(
    caller: &Caller,
    request: &RequestName,
    jurisdiction: Option<Jurisdiction>,
) -> Result<(), Failure> {
    let view = read_named(caller, request, jurisdiction).await?;
    let trust = caller.profile.trust_of(view.request.jurisdiction).ok();
    let mut fields = match caller.profile.panel {
        Some(_) => referral::reasons(caller, &view).await?,
        None => Vec::new(),
    };
    fields.extend(details(&view, trust.as_ref()));
    fields.extend(Doubts::read(&caller.cluster, &view).await.fields());
    let earlier_owner = EarlierOwner::read(&caller.cluster, &view).await;
    fields.extend(earlier_owner.map(EarlierOwner::field));
    fields.extend(related_requests(&caller.cluster, &view).await);
    caller.output.fields(&fields);
    Ok(())
}

/// Checks that the request can take this decision: it is in review, or it is approved and the
/// decision is a further approval.
fn check_state(view: &RequestView, decision: Decision) -> Result<(), Failure> {
    // An approver releases only if its own reviewer has approved. Even after a quorum has released,
    // a further approval may be needed if one of those approvers sent wrong shares.
    let approved = [
        // A request can wait for the enforcing authority and still take approvals. If the order's
        // issuer notifies that authority, only the release waits for it, not the review.
        RequestState::HeldForAuthority,
        RequestState::Approved,
        RequestState::Releasing,
        RequestState::Failed,
        RequestState::Disclosed,
    ];
    let may_approve = decision == Decision::Approve && approved.contains(&view.state);

    if view.state != RequestState::InReview && !may_approve {
        return Err(Failure::refused(
            "nothing was signed",
            format!("the request is {}", view.state.as_str()),
            "only a request in review can be decided; an approved one takes more approvals",
        ));
    }

    Ok(())
}

/// Returns whether an objection to this case would go to a rights panel first.
fn has_panel(case: Option<&CaseView>) -> bool {
    case.is_some_and(CaseView::has_panel)
}

/// Checks that an objection would reach a rights panel. Without a panel it would act as a refusal.
fn check_panel(view: &RequestView) -> Result<(), Failure> {
    if has_panel(view.case.as_ref()) {
        return Ok(());
    }
    Err(Failure::refused(
        "nothing was signed",
        "the policy has no rights panel, or the panel has already let this request continue",
        "decide yourself, with `review approve` or `review refuse`",
    ))
}

fn confirm_decision(
    view: &RequestView,
    trust: Option<&JurisdictionTrust>,
    section: &ReviewerSection,
    decision: Decision,
    yes: bool,
) -> Result<(), Failure> {
    note_fields(&[summary(view), objections(view, trust)].concat());
    if let Some(case) = &view.case {
        note_fields(&panel_votes(case));
    }
    if matches!(decision, Decision::Refuse(_)) && has_panel(view.case.as_ref()) {
        note(&consequences(view, section.role, trust));
    }

    let deed = match decision {
        Decision::Approve if view.request.purpose == Purpose::Search => {
            "approve the search, which discloses nothing".to_owned()
        }
        Decision::Approve => "approve the disclosure".to_owned(),
        Decision::Refuse(code) if has_panel(view.case.as_ref()) => {
            format!(
                "object to the request as {}; the rights panel decides first",
                code.as_str()
            )
        }
        Decision::Refuse(code) => {
            format!("refuse the request as {}, which is final", code.as_str())
        }
    };

    let question = format!(
        "{} signs for {} slot {}: {deed}.",
        section.person, section.role, section.slot
    );
    ensure_signed(yes, &question)
}

/// Asks the user to confirm before signing, unless `yes` is set.
pub(super) fn ensure_signed(yes: bool, question: &str) -> Result<(), Failure> {
    let remedy = "run it again when you have decided";
    ensure_yes(yes, question, "nothing was signed", remedy)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::IdentityKey;
    use bailiwick_envelope::approval::DecisionSignature;
    use bailiwick_envelope::assessment::CaseTerms;
    use bailiwick_envelope::panel::PanelDecision;
    use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
    use bailiwick_types::{Digest, RequestId, SelectionId, Slot, Timestamp};

    use super::*;

    fn clears(seat: u8) -> PanelDecision {
        PanelDecision {
            request: RequestId([1; 32]),
            selection: SelectionId([2; 32]),
            seat: Slot::new(seat).expect("1 to 7"),
            decision: Decision::Approve,
            checklist: Digest([3; 32]),
            at: Timestamp(0),
            key: IdentityKey([4; 32]),
            signature: DecisionSignature::MISSING,
        }
    }

    /// The reviewer must be told the real effect of an objection, and a request goes to the panel
    /// only once.
    #[test]
    fn an_objection_reaches_the_panel_until_it_has_decided() {
        let name = |text: &str| text.parse().expect("a name");
        let mut case = CaseView {
            ticket: OrderTicket {
                forum: "DE".parse().expect("a state"),
                instrument: name("order"),
                authority: name("court"),
                officer: name("officer"),
                order: Digest([5; 32]),
                priority: TicketPriority::Routine,
                signature: None,
            },
            terms: Some(CaseTerms {
                panel: 2,
                ..CaseTerms::default()
            }),
            assessments: Vec::new(),
            statements: Vec::new(),
            panel: vec![clears(1)],
            decide_by: None,
        };
        assert!(has_panel(Some(&case)));

        case.panel.push(clears(2));
        assert!(!has_panel(Some(&case)));
        case.panel.clear();
        case.terms = Some(CaseTerms::default());
        assert!(!has_panel(Some(&case)), "the policy has none");
        assert!(!has_panel(None));
    }
}
