//! The content of a refusal, of questions or of a denial about one request, and what its writer may
//! see of it.

use std::slice;

use bailiwick_answer::caveats::{Denials, NOT_INCLUDED};
use bailiwick_answer::grounds::Grounds;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::letter::{MAY_LACK_RECORDS, RETRACTED, RETRACTIONS_UNCHECKED, UNDONE_LATE};
use bailiwick_answer::order::Outcome;
use bailiwick_answer::reply::{is_unsearchable, voted_codes};
use bailiwick_answer::spelling::OddSpelling;
use bailiwick_answer::{Heading, Language, Reply, loss, unsearched};
use bailiwick_api::desk::LetterText;
use bailiwick_client::related::was_answered;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::Extent;
use bailiwick_types::{Category, RequestState};

use super::writer::{Clearance, Form, RequestFacts, Writer};
use crate::answer_limits::retention_of;
use crate::correspondence::coverage::Coverage;
use crate::correspondence::{OrderSaid, scope_words};
use crate::holds::coverage::Preserved;
use crate::standing::is_denial;

/// The content of a reply to an authority, before it is written as a letter or as the form.
pub struct Draft<'a> {
    /// The sender, the authority and the file numbers.
    pub heading: Heading,
    /// The language.
    pub language: Language,
    /// The reason for the refusal, and the questions.
    pub reply: Reply,
    /// The details of the order, as far as they are known.
    pub order: &'a OrderSaid,
    /// The request, if the order was entered.
    pub view: Option<&'a RequestView>,
    /// The part of the order that the request covers.
    pub coverage: &'a Coverage,
    /// The records that the request could not look at, if it is a search.
    pub gaps: &'a [SearchGap],
    /// The writer's policies. A refusal states its limit if the request was entered under them.
    pub policies: &'a [&'a Policy],
}

/// Returns whether a request has looked for records without opening any.
fn has_looked(view: &RequestView) -> bool {
    let is_search = view.request.purpose == Purpose::Search;
    view.state == RequestState::NoData || (is_search && view.state.is_disclosed())
}

impl<'a> Draft<'a> {
    /// Returns whether the reply says that nothing was found, although some records were not
    /// searched.
    fn is_incomplete_search(&self) -> bool {
        let found_nothing = matches!(
            self.reply.code,
            RefusalCode::DataNotHeld | RefusalCode::InsufficientInformation
        );
        let is_refused = self
            .view
            .is_some_and(|view| view.state == RequestState::Refused && !is_unsearchable(view));
        found_nothing && !is_refused && self.reply.questions.is_empty() && !self.gaps.is_empty()
    }

    /// Returns whether the reply says that records do not exist, or that none were found.
    fn denies_records(&self) -> bool {
        let is_not_held =
            self.reply.code == RefusalCode::DataNotHeld && self.reply.questions.is_empty();
        is_not_held || self.is_incomplete_search()
    }

    /// Returns the sentences that say where and for which time a denial's request has looked.
    fn where_looked(&self, view: &RequestView) -> Vec<String> {
        if !self.denies_records() {
            return Vec::new();
        }

        let request = &view.request;
        let language = self.language;
        let is_search = request.purpose == Purpose::Search;
        let scope = self.order.scope.as_ref();
        let has_stated_period =
            scope.is_some_and(|scope| scope.is_current || scope.extent == Extent::Stated);

        let mut sentences = vec![scope_words::name_jurisdiction(
            request.jurisdiction,
            language,
        )];
        if self.coverage.is_narrowed || !has_stated_period {
            // The window of a search for a phone number is a time of storage, and not of use.
            let line = request
                .scope
                .iter()
                .find(|line| !is_search || line.categories.contains(&Category::Ip));
            sentences.extend(line.map(|line| scope_words::name_period(line, language)));
        } else if let Some(scope) = scope.filter(|scope| scope.is_current && !is_search) {
            // An order for the current number that is entered again keeps its first minute.
            let mut kept: Vec<String> = request
                .scope
                .iter()
                .filter(|line| line.categories == [Category::Phone])
                .filter(|line| !scope.asks_for_present(slice::from_ref(line), view.logged_at))
                .map(|line| scope_words::name_period(line, language))
                .collect();
            kept.sort();
            kept.dedup();
            sentences.extend(kept);
        }

        sentences
    }

    /// Returns the reservations of a reply that denies records which may have been deleted, hidden
    /// or lost.
    fn reservations(&self) -> Vec<String> {
        if !self.denies_records() {
            return Vec::new();
        }

        let mut reservations = Vec::new();

        // Only a reply that names its jurisdiction may state that jurisdiction's retention.
        if let Some(view) = self.view.filter(|view| has_looked(view)) {
            let request = &view.request;
            let ordered = self.order.scope.as_ref();
            let limits = retention_of(self.policies, request, ordered, view.logged_at);
            reservations.extend(
                limits
                    .iter()
                    .map(|limit| limit.describe(request.jurisdiction, self.language)),
            );

            if request.last_address_lines().next().is_some() {
                let unasked = &self.coverage.unasked;
                reservations.extend(unasked.reservation(false, self.language));
                if unasked.found != unasked.named {
                    reservations.extend(unasked.reservation(true, self.language));
                }
            }

            let start = ordered.and_then(|scope| scope.unsearched_before());
            reservations.extend(start.map(|start| unsearched::before(start, self.language)));
            let is_of_number = request
                .scope
                .iter()
                .any(|line| line.categories.contains(&Category::Phone));
            let denials = Denials {
                records: true,
                number: is_of_number,
                current_number: is_of_number && ordered.is_none_or(|scope| scope.is_current),
                last_address: request.last_address_lines().next().is_some(),
            };
            reservations.push(denials.caveats(self.language));
        } else {
            reservations.push(self.language.of(NOT_INCLUDED).to_owned());
        }

        let coverage = self.coverage;
        for (applies, text) in [
            (coverage.may_lack_records, MAY_LACK_RECORDS),
            (coverage.has_retractions, RETRACTED),
            (coverage.has_late_undoing, UNDONE_LATE),
            (coverage.has_unchecked_retractions, RETRACTIONS_UNCHECKED),
        ] {
            if applies {
                reservations.push(self.language.of(text).to_owned());
            }
        }
        reservations.extend(loss::reservation(&coverage.losses, self.language));
        reservations
    }

    /// Returns a paragraph for each target that a denial must leave out, because it may be misspelt.
    fn odd_spellings(&self) -> Vec<String> {
        if !self.denies_records() || self.view.is_some_and(was_answered) {
            return Vec::new();
        }

        let label = Outcome::OddSpelling.label(self.language);
        let explain = |target: &String| {
            let reason = OddSpelling::of(target)?.not_searched(target, self.language);
            Some(format!("{label}. {reason}"))
        };
        self.coverage.targets.iter().filter_map(explain).collect()
    }

    /// Returns whether the reply says anything about the request's records, so that it needs the
    /// checks of a denial.
    pub(crate) fn is_denial(&self) -> bool {
        let is_result = |view: &RequestView| {
            let is_own_reply = Reply::about(view, self.language).as_ref() == Some(&self.reply);
            (is_denial(view) && is_own_reply) || (has_looked(view) && self.is_incomplete_search())
        };
        self.reply.code == RefusalCode::DataNotHeld || self.view.is_some_and(is_result)
    }

    /// Returns what the request has found.
    fn clearance(&self) -> Clearance<'a> {
        let nobody_found = self
            .view
            .and_then(|view| Reply::nobody_found(view, self.language));
        let looked = self.view.filter(|view| has_looked(view));

        Clearance {
            denies_records: self.denies_records(),
            searched_at: looked.map(|view| view.logged_at),
            has_no_data: looked.is_some_and(|view| view.state == RequestState::NoData),
            found_nobody: nobody_found.as_ref() == Some(&self.reply),
            may_be_lost: !self.coverage.losses.is_empty(),
            gaps: if self.is_incomplete_search() {
                self.gaps
            } else {
                &[]
            },
            where_looked: looked
                .map(|view| self.where_looked(view))
                .unwrap_or_default(),
            reservations: self.reservations(),
            odd_spellings: self.odd_spellings(),
        }
    }

    /// Returns the writer. It knows nothing about the records unless the order `is_cleared`.
    fn writer(self, is_cleared: bool) -> Writer<'a> {
        let clearance = if is_cleared {
            self.clearance()
        } else {
            Clearance::default()
        };

        let coverage = self.coverage;
        let mut targets = coverage.targets.clone();
        if !clearance.odd_spellings.is_empty() {
            targets.retain(|target| OddSpelling::of(target).is_none());
        }

        // A denial that leaves out a target is about a part of the order, but no other reply follows.
        let is_part =
            self.view.is_some_and(was_answered) || coverage.is_part(clearance.denies_records);
        let is_cut = !is_part && (1..coverage.targets.len()).contains(&targets.len());
        let has_own_reply = |view: &&RequestView| {
            Reply::about(view, self.language).as_ref() == Some(&self.reply)
                || (view.refusal == Some(self.reply.code) && self.reply.questions.is_empty())
        };
        let voted = self.view.filter(has_own_reply).map(voted_codes);
        Writer {
            voted: voted.unwrap_or_default(),
            heading: self.heading,
            language: self.language,
            reply: self.reply,
            order: self.order,
            policies: self.policies,
            facts: self.view.map(|view| RequestFacts {
                request: &view.request,
                state: view.state,
                case: view.case.as_ref(),
                was_answered: was_answered(view),
            }),
            is_part: is_part || is_cut,
            clearance,
            targets,
            has_other_targets: coverage.has_other_targets,
            has_unchecked_places: coverage.has_unchecked_places,
            is_only_reply: coverage.is_only_reply() || is_cut,
        }
    }

    /// Returns the facts from which the reasons and the legal basis of a refusal are written.
    pub(crate) fn grounds(self) -> Grounds {
        self.writer(false).grounds()
    }

    /// Writes the reply as a letter, without the gate's checks.
    #[deprecated(note = "use `gate::say`")]
    pub fn letter(self) -> LetterText {
        self.writer(true).letter(&[])
    }

    /// Writes the letter, with further sentences after those about its scope.
    #[deprecated(note = "use `gate::say`")]
    pub fn letter_with(self, sentences: &[String]) -> LetterText {
        self.writer(true).letter(sentences)
    }

    /// Writes the reply as the form of Annex III. `is_preserved` says that a hold is known to
    /// protect the data.
    #[deprecated(note = "use `gate::say`")]
    pub fn form(
        self,
        certificate: Certificate,
        explanation: Option<&str>,
        is_preserved: bool,
    ) -> LetterText {
        let form = Form {
            certificate,
            is_preserved,
            holds: Preserved::Unclear,
        };
        let sentences = Vec::from_iter(explanation.map(str::to_owned));
        self.writer(true).form(form, &sentences)
    }

    /// Writes the form, and fills in Section G from what the holds show.
    #[deprecated(note = "use `gate::say`")]
    pub fn form_with(
        self,
        certificate: Certificate,
        explanation: Option<&str>,
        preserved: Preserved,
    ) -> LetterText {
        let form = Form {
            certificate,
            is_preserved: false,
            holds: preserved,
        };
        let sentences = Vec::from_iter(explanation.map(str::to_owned));
        self.writer(true).form(form, &sentences)
    }
}

/// A letter or a form that the gate is asked for.
pub struct Content<'a> {
    /// What it says.
    pub draft: Draft<'a>,
    /// The clerk's explanation. The gate adds the results of a search that has been released.
    pub sentences: Vec<String>,
    /// The choices for the form, unless it is a letter.
    pub form: Option<Form>,
}

impl Content<'_> {
    pub(crate) fn write(self, is_cleared: bool) -> LetterText {
        let writer = self.draft.writer(is_cleared);
        match self.form {
            Some(form) => writer.form(form, &self.sentences),
            None => writer.letter(&self.sentences),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(deprecated, reason = "these tests check the writers behind the gate")]
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, Role, Slot, SubjectPseudonym, Timestamp};

    use super::*;
    use crate::holds::confirmation::preserved_until;

    fn heading() -> Heading {
        Heading {
            sender: Vec::new(),
            signatory: Vec::new(),
            authority: "Amtsgericht".to_owned(),
            reference: "2026/4711".to_owned(),
            case: "01010101".to_owned(),
            received_at: Timestamp(0),
            written_at: Timestamp(0),
        }
    }

    /// Returns the letter and the form about a request that reviewers refused with these codes.
    fn refused_with(codes: &[RefusalCode]) -> [String; 2] {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.state = RequestState::Refused;
        view.refusal = codes.last().copied();
        for (slot, code) in (1..).zip(codes) {
            let statement = ApprovalStatement {
                request: view.id,
                selection: view.selection.id(),
                role: Role::Workflow,
                slot: Slot::new(slot).expect("a slot"),
                rosters: Vec::new(),
                decision: Decision::Refuse(*code),
                checklist: Digest([0; 32]),
                decided_at: Timestamp(0),
            };
            let key = SigningKey::from_bytes(&[slot; 32]);
            view.decisions.push(Approval::sign(statement, &key));
        }

        let language = Language::English;
        let (order, coverage) = (OrderSaid::default(), Coverage::default());
        let draft = || Draft {
            heading: heading(),
            language,
            reply: Reply::about(&view, language).expect("a refusal"),
            order: &order,
            view: Some(&view),
            coverage: &coverage,
            gaps: &[],
            policies: &[],
        };
        let form = draft().form(Certificate::Production, None, false);
        [draft().letter().text, form.text]
    }

    #[test]
    fn a_refusal_gives_every_code_and_a_final_one_invites_no_new_order() {
        let codes = [
            RefusalCode::PressOrExpression,
            RefusalCode::InsufficientInformation,
        ];
        let texts = refused_with(&codes);
        assert_eq!(texts, refused_with(&[codes[1], codes[0]]));

        let reasons = "The order appears to affect the freedom of the press or of expression. The \
                       information in the order is not sufficient for us to carry it out.";
        for text in &texts {
            assert!(text.contains(reasons), "{text}");
            assert!(!text.contains("Please describe"), "{text}");
        }

        let ticks = |form: &str| form.matches("[x]").count();
        assert_eq!(ticks(&texts[1]), ticks(&refused_with(&codes[..1])[1]) + 1);
    }

    #[test]
    fn a_request_for_more_information_says_what_the_order_lacks() {
        let facts = (
            RefusalCode::InsufficientInformation,
            "describe the alleged conduct",
        );
        let formalities = (RefusalCode::Incomplete, "state the legal basis");
        for asked in [&[facts][..], &[formalities], &[facts, formalities]] {
            let codes: Vec<RefusalCode> = asked.iter().map(|(code, _)| *code).collect();
            for text in refused_with(&codes) {
                for item in [facts, formalities] {
                    assert_eq!(text.contains(item.1), asked.contains(&item), "{text}");
                }
                assert!(!text.contains("find the data") && !text.contains("their account"));
            }
        }
    }

    #[test]
    fn a_refusal_has_the_clerks_sentences_and_its_form_says_until_when_a_hold_lasts() {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.state = RequestState::Refused;
        view.refusal = Some(RefusalCode::Overbroad);

        let language = Language::English;
        let (order, coverage) = (OrderSaid::default(), Coverage::default());
        let draft = || Draft {
            heading: heading(),
            language,
            reply: Reply::about(&view, language).expect("a refusal"),
            order: &order,
            view: Some(&view),
            coverage: &coverage,
            gaps: &[],
            policies: &[],
        };

        let sentence = "Please name a shorter period.";
        let letter = draft().letter_with(&[sentence.to_owned()]).text;
        assert_eq!(letter.matches(sentence).count(), 1, "{letter}");

        let form = |holds| draft().form_with(Certificate::Production, Some(sentence), holds);
        let plain_form = draft().form(Certificate::Production, Some(sentence), false);
        assert_eq!(form(Preserved::Unclear).text, plain_form.text);
        assert_ne!(form(Preserved::No).text, plain_form.text);

        let until = Timestamp::from_seconds(1_800_000_000);
        let text = form(Preserved::Until(until)).text;
        let explanation = format!("{sentence} {}", preserved_until(until, language));
        assert!(text.contains(&explanation), "{text}");
    }
}
