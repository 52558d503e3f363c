//! Renders the development cluster's start page. It follows one order from the court's e-mail to
//! the mailed answer, and offers the next step.

use std::cmp::Ordering;

use askama::Template;
use bailiwick_answer::Language;
use bailiwick_console::{capitalised, refusal_of};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::next_step::next_step;
use bailiwick_types::{RequestId, RequestState, Role, Threshold};

use super::example::{decision_at, required_reviewers};
use super::steps::Progress;
use crate::court;
use crate::layout::{AUDITOR, CLERK, COLLEAGUE, Layout};
use crate::people::PANEL;
use crate::run::{program, public_log};

/// The steps of the story, as the page numbers them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Mail,
    Typing,
    CallBack,
    Review,
    Sending,
    Answered,
}

impl Stage {
    fn of(progress: &Progress) -> Self {
        let Some(view) = &progress.entered else {
            return progress
                .mailed
                .as_ref()
                .map_or(Self::Mail, |_| Self::Typing);
        };

        let is_transcribed = view
            .case
            .iter()
            .flat_map(|case| &case.statements)
            .any(|statement| statement.what == Stated::Transcribed);
        match view.state {
            _ if progress.answer.is_some() => Self::Answered,
            RequestState::Triage | RequestState::Incomplete if is_transcribed => Self::CallBack,
            RequestState::Triage | RequestState::Incomplete => Self::Typing,
            RequestState::InReview | RequestState::Escalated => Self::Review,
            // A corrected order must be typed again.
            RequestState::Withdrawn | RequestState::Recalled => Self::Typing,
            // A refusal is mailed too.
            _ => Self::Sending,
        }
    }
}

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
    stage: Stage,
    clerk: &'static str,
    colleague: &'static str,
    /// The file number of the order that the court has e-mailed.
    mailed: Option<&'a str>,
    case: Option<CaseLine>,
    reviewers: Vec<ReviewerLine>,
    can_decide: bool,
    /// The headers and the text of the e-mail with the answer.
    answer: Option<String>,
    log: &'a str,
    read_log: &'a str,
    failure: Option<FailureLine>,
}

impl StartPage<'_> {
    /// Returns whether the story is at the step with this number, counted from 1.
    fn is_at(&self, number: u8) -> bool {
        self.stage as u8 + 1 == number
    }

    /// Returns the attribute that marks a step as passed, or as the current one.
    fn mark(&self, number: u8) -> &'static str {
        match (self.stage as u8 + 1).cmp(&number) {
            Ordering::Greater => " class=\"passed\"",
            Ordering::Equal => " aria-current=\"step\"",
            Ordering::Less => "",
        }
    }

    /// Returns a text that changes whenever the page does.
    fn fingerprint(&self) -> String {
        let case = self.case.as_ref().map_or("", |case| case.status.as_str());
        format!("{:?} {case}", self.stage)
    }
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

/// The case that the clerk has entered.
struct CaseLine {
    id: RequestId,
    /// The path of its page, below a clerk's name.
    path: String,
    /// The sentence that says where it stands.
    status: String,
    is_in_review: bool,
    is_held_back: bool,
    /// Whether it has ended without any records being released.
    has_failed: bool,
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
    let entered = progress.entered.as_ref();
    let page = StartPage {
        stage: Stage::of(progress),
        clerk: CLERK,
        colleague: COLLEAGUE,
        mailed: progress.mailed.as_deref(),
        case: entered.map(|view| case_line(view, progress.is_held_back)),
        reviewers: entered.map_or_else(Vec::new, |view| reviewer_lines(around, view)),
        can_decide: around.can_decide,
        answer: progress.answer.as_deref().map(readable),
        log: &around.log,
        read_log: &around.read_log,
        failure: progress.failure.as_ref().map(failure_line),
    };
    page.render()
}

fn case_line(view: &RequestView, is_held_back: bool) -> CaseLine {
    let state = match view.state {
        _ if is_held_back => "held back until the clerk has read an e-mail about it".to_owned(),
        RequestState::Withdrawn | RequestState::Recalled => {
            "stopped. If the court has corrected its order, the clerk enters it again".to_owned()
        }
        RequestState::Disclosed => "ready to open".to_owned(),
        RequestState::Delivered => "opened".to_owned(),
        RequestState::NoData => "without records".to_owned(),
        RequestState::Triage => "being checked".to_owned(),
        state => state.as_str().replace('-', " "),
    };

    let next = next_step(view)
        .filter(|_| view.state.is_pending())
        .map(|step| format!(": it is waiting for {}", step.awaited))
        .unwrap_or_default();

    CaseLine {
        id: view.id,
        path: format!("requests/{}/{}", view.request.jurisdiction, view.id),
        status: format!("Case {} is {state}{next}.", view.request.reference),
        is_in_review: view.state == RequestState::InReview,
        is_held_back,
        has_failed: matches!(
            view.state,
            RequestState::Refused
                | RequestState::NoData
                | RequestState::Recalled
                | RequestState::Lapsed
        ),
    }
}

/// Returns the addressee, the subject and the text of an e-mail that the mail service has written.
fn readable(mail: &str) -> String {
    let headers: Vec<&str> = mail
        .lines()
        .take_while(|line| !line.is_empty())
        .filter(|line| line.starts_with("To: ") || line.starts_with("Subject: "))
        .collect();
    let text = mail
        .split_once("8bit\n\n")
        .and_then(|(_, rest)| rest.split("\n--").next())
        .unwrap_or_default();
    format!("{}\n\n{}", headers.join("\n"), text.trim_end())
}

/// Turns a failure into a headline and a sentence. Both need capitalising, because they are written
/// in lower case for the command line.
fn failure_line(failure: &Failure) -> FailureLine {
    FailureLine {
        what: capitalised(&failure.what),
        why: capitalised(&failure.why),
    }
}

/// Returns a line for each person who has decided or still must: first the committees' reviewers,
/// then the rights panel. While the panel decides, the reviewers who must wait for it are left out.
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
        .filter(|line| line.decision.is_some() || view.state != RequestState::Escalated)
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

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::approval::{Approval, ApprovalStatement, RefusalCode};
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, Slot, SubjectPseudonym};

    use super::*;
    use crate::layout::usual_committee;
    use crate::mail::MailedOrder;

    fn shown(progress: &Progress) -> String {
        let around = Surroundings {
            committee: usual_committee(),
            can_decide: true,
            log: "http://localhost:7451/log/DE".to_owned(),
            read_log: "bailiwick log tail DE".to_owned(),
        };
        start(&around, progress).expect("a page")
    }

    fn case(state: RequestState) -> Progress {
        let view = RequestView {
            state,
            ..view_about(&[SubjectPseudonym([1; 16])])
        };
        Progress {
            entered: Some(view),
            ..Progress::default()
        }
    }

    #[test]
    fn each_step_of_the_story_offers_only_its_own_action() {
        let mailed = Progress {
            mailed: Some(MailedOrder::new(7, bailiwick_client::now()).reference),
            ..Progress::default()
        };
        let mail = "To: post@court.example\nDate: today\n\n--b\nContent-Transfer-Encoding: 8bit\n\nAnbei <7>\n\n--b\n\nUEsD\n";
        let answered = Progress {
            answer: Some(mail.to_owned()),
            ..case(RequestState::Delivered)
        };

        let actions = [
            "<button>Send the court",
            "href=\"/mila\"",
            "Finish it as mila",
            "href=\"/dora/cases/DE/",
            "Send the answer as mila",
            "To: post@court.example\n\nAnbei &#60;7&#62;</pre>",
        ];

        let stages = [
            Progress::default(),
            mailed,
            case(RequestState::Incomplete),
            case(RequestState::InReview),
            case(RequestState::Disclosed),
            answered,
        ];

        for (progress, expected) in stages.iter().zip(actions) {
            let page = shown(progress);
            let offered: Vec<&str> = actions
                .into_iter()
                .filter(|text| page.contains(text))
                .collect();
            assert_eq!(offered, [expected], "{page}");
            assert_eq!(page.matches("aria-current").count(), 1);
        }
    }

    #[test]
    fn a_held_or_corrected_case_offers_no_answer() {
        let held = Progress {
            is_held_back: true,
            ..case(RequestState::Disclosed)
        };
        for (progress, action) in [
            (held, "Read the e-mail as mila"),
            (case(RequestState::Recalled), "Finish it as mila"),
            (case(RequestState::Withdrawn), "Finish it as mila"),
        ] {
            let page = shown(&progress);
            assert!(page.contains(action), "{page}");
            assert!(!page.contains("Send the answer") && !page.contains("ready to open"));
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
    fn an_objection_leads_to_the_panel_and_then_to_the_next_reviewer() {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        let page_of = |view: &RequestView| {
            shown(&Progress {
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
            "Decide as gina",
            "href=\"/hugo/requests/DE/",
        ] {
            assert!(page.contains(text), "{text}: {page}");
        }

        // The panel has allowed the request to continue, and dora's refusal still counts.
        view.state = RequestState::InReview;
        view.awaited = vec![Awaited::Approvals(Role::LegalReview, 2)];

        let page = page_of(&view);
        for text in ["See the case as dora", "Decide as fay"] {
            assert!(page.contains(text), "{text}: {page}");
        }

        assert!(!page.contains("/gina") && !page.contains("chloe"), "{page}");
    }
}
