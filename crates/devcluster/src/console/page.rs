//! Renders the development cluster's start page, which shows the example's progress and the next
//! step.

use askama::Template;
use bailiwick_answer::Language;
use bailiwick_api::request::{RequestState, RequestView};
use bailiwick_casework::disclose::opened::DisclosedRecord;
use bailiwick_console::{capitalised, refusal_of};
use bailiwick_envelope::approval::Decision;
use bailiwick_policy::next_step::next_step;
use bailiwick_service::failure::Failure;
use bailiwick_types::{Role, Threshold};

use super::example::{decision_at, required_reviewers};
use super::steps::Progress;
use crate::court;
use crate::layout::{AUDITOR, CLERK, COLLEAGUE, Layout, quorums};
use crate::people::{PANEL, title};
use crate::run::{program, public_log};

/// The label of the console button that signs without prompting.
const DEVELOPMENT: &str = "Sign with the development passkey";
/// The explanation of the button that approves for all remaining reviewers.
const OTHERS: &str = "One decision is enough to see how it is done. This button signs for all \
                      others with their keys, which only a development cluster has in one place.";

/// The facts on the start page that do not change while the cluster runs.
pub(super) struct Surroundings {
    /// The size and quorum of each committee.
    committee: Threshold,
    /// Whether the trust files list the reviewers' passkeys.
    can_decide: bool,
    /// The URL of the published audit log.
    log: String,
    /// The command that prints the content of the log's leaves.
    read_log: String,
}

impl Surroundings {
    pub(super) fn from_layout(layout: &Layout, can_decide: bool) -> Self {
        let jurisdiction = court::jurisdiction();
        let program = program();
        let auditor = layout.profile(AUDITOR);
        Self {
            committee: layout.committee(),
            can_decide,
            log: public_log(layout),
            read_log: format!(
                "{program} --profile {} log tail {jurisdiction}",
                auditor.display()
            ),
        }
    }
}

#[derive(Template)]
#[template(path = "start.html")]
struct StartPage<'a> {
    clerk: &'static str,
    colleague: &'static str,
    request: Option<RequestLine>,
    reviewers: Vec<ReviewerLine>,
    can_decide: bool,
    development: &'static str,
    others: &'static str,
    answer: &'a [DisclosedRecord],
    log: &'a str,
    read_log: &'a str,
    /// The people whose consoles list the clerk's case.
    lists: Vec<&'static str>,
    /// The case that the clerk has entered.
    entered: Option<RequestLine>,
    /// The path at which the clerk opens the answer, once both committees have approved.
    clerks_answer: Option<String>,
    failure: Option<FailureLine>,
}

struct FailureLine {
    what: String,
    why: String,
}

#[derive(Template)]
#[template(path = "starting.html")]
struct StartingPage<'a> {
    done: &'a str,
}

struct RequestLine {
    authority: String,
    reference: String,
    records: u32,
    state: String,
    next: Option<String>,
    /// Whether the request is waiting for reviewers.
    is_in_review: bool,
    /// Whether the request's records have yet to be opened, and still can be.
    is_unread: bool,
    /// Whether to offer the button that opens the answer, or tries to.
    can_open: bool,
    /// The sentence that describes the state of the answer.
    hint: &'static str,
}

struct ReviewerLine {
    name: &'static str,
    committee: &'static str,
    case: String,
    decision: Option<String>,
}

/// Renders the page shown while the cluster starts. `done` describes the last completed setup step.
///
/// # Errors
/// Fails in the same cases as [`start`].
pub(super) fn starting(done: &str) -> askama::Result<String> {
    StartingPage { done }.render()
}

/// Renders the start page for the current progress.
///
/// # Errors
/// Returns the template's error. No case is known in which it fails.
pub(super) fn start(around: &Surroundings, progress: &Progress) -> askama::Result<String> {
    let request = progress.request.as_ref();
    let reviewers = request.map(|view| reviewer_lines(around, view));
    let page = StartPage {
        clerk: CLERK,
        colleague: COLLEAGUE,
        request: request.map(request_line),
        reviewers: reviewers.unwrap_or_default(),
        can_decide: around.can_decide,
        development: DEVELOPMENT,
        others: OTHERS,
        answer: &progress.answer,
        log: &around.log,
        read_log: &around.read_log,
        lists: people_who_see_case(around, progress.entered.as_ref()),
        entered: progress.entered.as_ref().map(request_line),
        clerks_answer: progress.entered.as_ref().and_then(clerks_answer),
        failure: progress.failure.as_ref().map(failure_line),
    };
    page.render()
}

fn request_line(view: &RequestView) -> RequestLine {
    RequestLine {
        authority: title(view.request.authority.as_str()),
        reference: view.request.reference.clone(),
        records: view.selection.count,
        state: match view.state {
            RequestState::Disclosed => "ready to open".to_owned(),
            RequestState::Delivered => "opened".to_owned(),
            state => state.as_str().replace('-', " "),
        },
        next: next_step(view).map(|step| match view.state {
            RequestState::Escalated => {
                format!("{} ({})", step.awaited, awaited_panel(view).join(", "))
            }
            _ => step.awaited,
        }),
        is_in_review: view.state == RequestState::InReview,
        is_unread: view.state.is_open(),
        can_open: view.state.is_open() || view.state == RequestState::Disclosed,
        hint: answer_hint(view.state),
    }
}

/// Returns whether both committees have approved, and the answer has not been opened yet.
fn awaits_opening(state: RequestState) -> bool {
    matches!(
        state,
        RequestState::Approved | RequestState::Releasing | RequestState::Disclosed
    )
}

fn clerks_answer(view: &RequestView) -> Option<String> {
    let jurisdiction = view.request.jurisdiction;
    let id = view.id;
    awaits_opening(view.state).then(|| format!("/{CLERK}/requests/{jurisdiction}/{id}"))
}

fn answer_hint(state: RequestState) -> &'static str {
    match state {
        state if awaits_opening(state) => {
            "Both committees have approved: the answer can be opened, once."
        }
        RequestState::Delivered | RequestState::Closed => {
            "The answer has been opened, which is possible only once. Enter another order to see one."
        }
        state if state.is_open() => "Try it before everybody has approved: nothing opens.",
        _ => "This order gets no answer.",
    }
}

/// Turns a failure into a headline and a sentence. Both need capitalising, because they are written
/// in lower case for the command line.
fn failure_line(failure: &Failure) -> FailureLine {
    FailureLine {
        what: capitalised(&failure.what),
        why: capitalised(&failure.why),
    }
}

/// Returns the people whose consoles list the clerk's case.
fn people_who_see_case(around: &Surroundings, entered: Option<&RequestView>) -> Vec<&'static str> {
    let reviewers = match entered {
        Some(view) if view.state == RequestState::Escalated => return awaited_panel(view),
        Some(view) => required_reviewers(around.committee, view),
        None => quorums(around.committee).collect(),
    };
    reviewers.into_iter().map(|(_, _, name)| name).collect()
}

/// Returns a line for each person who has decided or still must: first the committees' reviewers,
/// then the rights panel.
fn reviewer_lines(around: &Surroundings, view: &RequestView) -> Vec<ReviewerLine> {
    let jurisdiction = view.request.jurisdiction;
    let id = view.id;
    let reviewer = |(role, slot, name): (Role, u8, &'static str)| ReviewerLine {
        name,
        committee: match role {
            Role::Workflow => "workflow",
            Role::LegalReview => "legal review",
        },
        case: format!("/{name}/cases/{jurisdiction}/{id}"),
        decision: decision_at(view, role, slot).map(|decision| in_words(decision, "approved")),
    };
    let panel = PANEL
        .into_iter()
        .map(|(seat, name)| ReviewerLine {
            name,
            committee: "rights panel",
            case: format!("/{name}/requests/{jurisdiction}/{id}"),
            decision: panel_decision(view, seat).map(|decision| in_words(decision, "let it go on")),
        })
        .filter(|line| line.decision.is_some() || view.state == RequestState::Escalated);
    required_reviewers(around.committee, view)
        .into_iter()
        .map(reviewer)
        .chain(panel)
        .collect()
}

fn in_words(decision: Decision, approval: &str) -> String {
    match decision {
        Decision::Approve => approval.to_owned(),
        Decision::Refuse(code) => format!("refused: {}", refusal_of(Language::English, code)),
    }
}

/// Returns the decision of the rights panel's member in `seat`, if any.
fn panel_decision(view: &RequestView, seat: u8) -> Option<Decision> {
    view.case
        .iter()
        .flat_map(|case| &case.panel)
        .find(|decided| decided.seat.number() == seat)
        .map(|decided| decided.decision)
}

/// Returns the members of the rights panel who have not decided yet.
fn awaited_panel(view: &RequestView) -> Vec<&'static str> {
    PANEL
        .into_iter()
        .filter(|(seat, _)| panel_decision(view, *seat).is_none())
        .map(|(_, name)| name)
        .collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::approval::{Approval, ApprovalStatement, RefusalCode};
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, Slot, SubjectPseudonym};

    use super::*;
    use crate::layout::usual_committee;

    fn shown(progress: &Progress) -> String {
        let around = Surroundings {
            committee: usual_committee(),
            can_decide: true,
            log: "http://localhost:7451/log/DE".to_owned(),
            read_log: "bailiwick log tail DE".to_owned(),
        };
        start(&around, progress).expect("a page")
    }

    #[test]
    fn each_reviewer_is_led_to_the_case_in_their_own_console() {
        assert!(!shown(&Progress::default()).contains("/anna/cases/"));
        let view = view_about(&[SubjectPseudonym([1; 16])]);
        let id = view.id;
        let page = shown(&Progress {
            request: Some(view),
            ..Progress::default()
        });
        for person in ["anna", "dora"] {
            let link = format!("href=\"/{person}/cases/DE/{id}\"");
            assert!(page.contains(&link), "{page}");
        }
    }

    #[test]
    fn the_clerks_case_leads_from_the_reviewers_lists_to_the_clerks_answer() {
        let path = format!("href=\"/{CLERK}/requests/DE/");
        let parts = [
            "href=\"/anna\"",
            "action=\"/approvals/clerk\"",
            path.as_str(),
        ];
        for (state, expected) in [
            (None, [true, false, false]),
            (Some(RequestState::Triage), [true, false, false]),
            (Some(RequestState::InReview), [true, true, false]),
            (Some(RequestState::Disclosed), [true, false, true]),
            (Some(RequestState::Refused), [true, false, false]),
        ] {
            let entered = state.map(|state| RequestView {
                state,
                ..view_about(&[SubjectPseudonym([1; 16])])
            });
            let page = shown(&Progress {
                entered,
                ..Progress::default()
            });
            let seen = parts.map(|part| page.contains(part));
            assert_eq!(seen, expected, "{state:?}: {page}");
        }
    }

    #[test]
    fn a_failure_is_text() {
        let failure = Failure::refused("nothing was opened", "<script>", "try again");
        let page = shown(&Progress {
            failure: Some(failure),
            ..Progress::default()
        });
        assert!(page.contains("Nothing was opened"), "{page}");
        assert!(!page.contains("<script>"), "{page}");
    }

    #[test]
    fn answer_hint_matches_request_state() {
        let unread = "Nobody can read them yet";
        let early = "Try it before everybody";
        for (state, expected) in [
            (RequestState::InReview, [true, true, true]),
            (RequestState::Approved, [true, false, true]),
            (RequestState::Disclosed, [false, false, true]),
            (RequestState::Delivered, [false, false, false]),
            (RequestState::Refused, [false, false, false]),
        ] {
            let mut view = view_about(&[SubjectPseudonym([1; 16])]);
            view.state = state;
            let page = shown(&Progress {
                request: Some(view),
                ..Progress::default()
            });
            let seen = [unread, early, "action=\"/answer\""].map(|text| page.contains(text));
            assert_eq!(seen, expected, "{state}: {page}");
        }
    }

    #[test]
    fn an_objection_leads_to_the_panel_and_then_to_the_next_reviewer() {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        let page_of = |view: &RequestView| {
            shown(&Progress {
                request: Some(view.clone()),
                entered: Some(view.clone()),
                ..Progress::default()
            })
        };
        let page = page_of(&view);
        assert!(!page.contains("fay") && !page.contains("/gina"), "{page}");

        let objection = ApprovalStatement {
            request: view.id,
            selection: view.selection.id(),
            role: Role::LegalReview,
            slot: Slot::new(1).expect("a slot"),
            rosters: Vec::new(),
            decision: Decision::Refuse(RefusalCode::FundamentalRights),
            checklist: Digest([0; 32]),
            decided_at: view.logged_at,
        };
        view.decisions = vec![Approval::sign(objection, &SigningKey::from_bytes(&[1; 32]))];
        view.state = RequestState::Escalated;
        view.awaited = vec![Awaited::Panel(2)];
        let page = page_of(&view);
        for text in [
            "refused: it endangers fundamental rights",
            "to decide (gina, hugo, iris)",
            "Decide as gina",
            "href=\"/hugo/requests/DE/",
            "href=\"/iris\"",
        ] {
            assert!(page.contains(text), "{text}: {page}");
        }

        // The panel has allowed the request to continue, and dora's refusal still counts.
        view.state = RequestState::InReview;
        view.awaited = vec![Awaited::Approvals(Role::LegalReview, 2)];
        let page = page_of(&view);
        for text in ["See the case as dora", "Decide as fay", "href=\"/fay\""] {
            assert!(page.contains(text), "{text}: {page}");
        }
        assert!(!page.contains("/gina") && !page.contains("chloe"), "{page}");
    }
}
