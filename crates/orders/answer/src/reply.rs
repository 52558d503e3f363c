//! Derives the reply to an authority from the state of a request: either the reason why nothing is
//! disclosed, or the questions that it must answer first.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{RequestState, Role};

use crate::language::Language;
use crate::letter::Letter;
use crate::questions::question;

/// The numbers of the rules that check how a request was entered: under which policies, and for
/// which recipient.
const ENTRY_RULES: RangeInclusive<u8> = 28..=30;

/// The reason why no records are disclosed, or none yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reply {
    /// The reason.
    pub code: RefusalCode,
    /// The questions for the authority. Empty if the reason is final.
    pub questions: Vec<String>,
}

impl Reply {
    /// Returns the reply for the request's current state, or `None` if there is no reason or
    /// question to send to the authority.
    pub fn about(view: &RequestView, language: Language) -> Option<Self> {
        let because = |code| Self {
            code,
            questions: Vec::new(),
        };
        match view.state {
            RequestState::Refused if is_wrongly_entered(view) => None,
            // A refused request may have records, whichever code its reviewers chose.
            RequestState::Refused if view.refusal == Some(RefusalCode::DataNotHeld) => {
                Some(because(RefusalCode::DeFactoImpossibility))
            }
            RequestState::Refused => view.refusal.map(because),
            RequestState::Lapsed => Some(because(RefusalCode::Expired)),
            // Otherwise only orders about people with records would be refused, and a refusal would
            // show that.
            RequestState::NoData if view.rosters.is_empty() && refusal_by_rule(view).is_some() => {
                refusal_by_rule(view).map(because)
            }
            // Do not tell the authority that the provider has no data, because records may exist
            // that a search cannot find.
            RequestState::NoData if view.request.purpose == Purpose::Search => {
                Some(because(RefusalCode::InsufficientInformation))
            }
            RequestState::NoData => Some(because(RefusalCode::DataNotHeld)),
            RequestState::Incomplete => {
                let questions = open_questions(view, language);
                let code = RefusalCode::Incomplete;
                (!questions.is_empty()).then_some(Self { code, questions })
            }
            _ => None,
        }
    }

    /// Returns the reply for a search that has found nobody, or `None` if the request is not a
    /// search that has been run.
    pub fn nobody_found(view: &RequestView, _: Language) -> Option<Self> {
        (view.request.purpose == Purpose::Search && view.state.is_disclosed()).then(|| Self {
            code: RefusalCode::DataNotHeld,
            questions: Vec::new(),
        })
    }

    /// Converts the reply into a letter.
    ///
    /// `has_no_data` means that the order was carried out and no records matched. `is_part` means
    /// that another request for the same order was answered, or still may be, so the letter must
    /// not speak of the whole order.
    pub fn letter(self, has_no_data: bool, is_part: bool) -> Letter {
        match (self.code, is_part) {
            _ if !self.questions.is_empty() => Letter::Questions(self.questions),
            (RefusalCode::DataNotHeld, false) if has_no_data => Letter::NoData,
            (RefusalCode::DataNotHeld, true) if has_no_data => Letter::NoDataForPart,
            (code, false) => Letter::Refusal(code),
            (code, true) => Letter::RefusalOfPart(code),
        }
    }
}

/// Returns whether a request is a search that the vaults have refused because it could examine none
/// of the stored records. If anybody has refused its order, it must read as it would with records.
pub fn is_unsearchable(view: &RequestView) -> bool {
    let code = RefusalCode::InsufficientInformation;
    let by_rule = view.case.iter().flat_map(|case| &case.assessments).any(|said| {
        matches!(said.disposition, AssessedDisposition::Refuse { code: given, .. } if given == code)
    });
    let by_people = decisions(view).any(|decision| decision == Decision::Refuse(code));
    // A request without a roster has ended at its entry.
    let is_by_vaults =
        view.rosters.is_empty() || (view.refusal == Some(code) && !by_rule && !by_people);
    view.state == RequestState::Refused
        && view.request.purpose == Purpose::Search
        && view.selection.count == 0
        && is_by_vaults
}

/// Returns the codes with which reviewers and members of the rights panel have refused a request,
/// if they ended it. A refused request may have records, so none of the codes denies them.
pub fn voted_codes(view: &RequestView) -> BTreeSet<RefusalCode> {
    let mut codes: BTreeSet<RefusalCode> = decisions(view)
        .filter_map(|decision| match decision {
            Decision::Refuse(code) => Some(code),
            Decision::Approve => None,
        })
        .collect();
    let is_by_people = view.state == RequestState::Refused
        && view.refusal.is_some_and(|code| codes.contains(&code));
    codes.retain(|code| is_by_people && *code != RefusalCode::DataNotHeld);
    codes
}

/// Iterates over the decisions of a request's reviewers and of its rights panel.
fn decisions(view: &RequestView) -> impl Iterator<Item = Decision> {
    let reviews = view
        .decisions
        .iter()
        .map(|review| review.statement.decision);
    let votes = view.case.iter().flat_map(|case| &case.panel);
    reviews.chain(votes.map(|vote| vote.decision))
}

/// Returns whether approvers refused a request only because of how it was entered. The order itself
/// may be valid, so the clerk enters it again and the authority is not told.
///
/// Returns `false` if a reviewer or panel member refused, because they read the order and may have
/// objected to the order itself.
pub fn is_wrongly_entered(view: &RequestView) -> bool {
    let by_people = decisions(view).any(|decision| matches!(decision, Decision::Refuse(_)));
    let rules: BTreeSet<u8> = view
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter_map(|said| match said.disposition {
            AssessedDisposition::Refuse { rule, code } if Some(code) == view.refusal => Some(rule),
            _ => None,
        })
        .collect();
    view.state == RequestState::Refused
        && !is_unsearchable(view)
        && !by_people
        && !rules.is_empty()
        && rules.iter().all(|rule| ENTRY_RULES.contains(rule))
}

/// Returns the code with which a rule refuses the order of a request, whether or not the request
/// has records.
pub fn refusal_by_rule(view: &RequestView) -> Option<RefusalCode> {
    let mut assessments = view.case.iter().flat_map(|case| &case.assessments);
    let by_rule = assessments.find_map(|said| match said.disposition {
        // Rule 0 stands for an approver that could not apply the rules.
        AssessedDisposition::Refuse { rule, code } if rule != 0 && !ENTRY_RULES.contains(&rule) => {
            Some(code)
        }
        _ => None,
    });
    // Approvers that have no policy for the issuing state refuse all of its orders.
    by_rule.or_else(|| common_refusal(view).filter(|code| *code == RefusalCode::NotReachableUseMla))
}

/// Returns the code with which at least two approvers of each committee have refused a request
/// before they applied any rule. A single approver may be at fault itself.
pub fn common_refusal(view: &RequestView) -> Option<RefusalCode> {
    let refusals = |role: Role| {
        let assessments = view.case.iter().flat_map(|case| &case.assessments);
        assessments.filter_map(move |said| match said.disposition {
            AssessedDisposition::Refuse {
                rule: AssessedDisposition::NO_RULE,
                code,
            } if said.role == role => Some(code),
            _ => None,
        })
    };
    let is_common = |code: &RefusalCode| {
        let agrees = |role| refusals(role).filter(|other| other == code).count() >= 2;
        Role::ALL.into_iter().all(agrees)
    };
    refusals(Role::Workflow).find(is_common)
}

/// Returns a question for each rule that approvers found incomplete and that only the authority can
/// satisfy.
fn open_questions(view: &RequestView, language: Language) -> Vec<String> {
    let rules: BTreeSet<u8> = view
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter_map(|said| match said.disposition {
            AssessedDisposition::Incomplete { rule } => Some(rule),
            _ => None,
        })
        .collect();
    rules
        .into_iter()
        .filter_map(|rule| question(rule, language))
        .map(str::to_owned)
        .collect()
}
