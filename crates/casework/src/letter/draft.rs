//! Writes the text of a refusal, of questions or of the Annex III form about one request, for both the intake desk and
//! the command line.

use bailiwick_answer::caveats::Denials;
use bailiwick_answer::grounds::Grounds;
use bailiwick_answer::heading::BLANK;
use bailiwick_answer::impossibility::{Certificate, Impossibility};
use bailiwick_answer::letter::{self, MAY_LACK_RECORDS, only_for_part};
use bailiwick_answer::reply::is_unsearchable;
use bailiwick_answer::{Heading, Language, Reply, loss, unsearched};
use bailiwick_api::desk::LetterText;
use bailiwick_client::related::was_answered;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::{DataCategory, Extent};
use bailiwick_types::{Category, RequestState};

use crate::answer_limits::retention_of;
use crate::correspondence::coverage::Coverage;
use crate::correspondence::{OrderSaid, scope_words};
use crate::holds::confirmation::preserved_until;
use crate::holds::coverage::Preserved;
use crate::limits::RequestPolicies;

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

impl Draft<'_> {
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

    /// Returns whether the reply must not speak of the whole order.
    fn is_part(&self) -> bool {
        self.view.is_some_and(was_answered) || self.coverage.is_part(self.denies_records())
    }

    /// Returns the sentences that say what the reply is about. Those of a refusal depend neither on
    /// the records nor on the jurisdiction.
    fn scope_sentences(&self) -> Vec<String> {
        let is_part = self.is_part();
        let denies_records = self.denies_records();
        // If the request was answered, only the clerk knows which of its targets the reply is about.
        let Some(view) = self
            .view
            .filter(|view| !was_answered(view) && (is_part || denies_records))
        else {
            return Vec::new();
        };
        let language = self.language;
        let coverage = self.coverage;
        let request = &view.request;
        let is_search = request.purpose == Purpose::Search;
        let mut sentences = vec![scope_words::name_targets(&coverage.targets, language)];
        if denies_records && has_looked(view) {
            sentences.push(scope_words::name_place(request.jurisdiction, language));
            let scope = self.order.scope.as_ref();
            let has_stated_period =
                scope.is_some_and(|scope| scope.is_current || scope.extent == Extent::Stated);
            // The window of a search for a phone number is a time of storage, and not of use.
            let line = request
                .scope
                .iter()
                .find(|line| !is_search || line.categories.contains(&Category::Ip))
                .filter(|_| coverage.is_narrowed || !has_stated_period);
            sentences.extend(line.map(|line| scope_words::name_period(line, language)));
        }
        let is_refusal = !denies_records && self.reply.questions.is_empty();
        let remarks = [
            (is_refusal, scope_words::NO_INFERENCE),
            (
                is_part && !coverage.is_only_reply(),
                scope_words::SAME_TARGETS,
            ),
            (coverage.has_other_targets, scope_words::OTHER_TARGETS),
        ];
        sentences.extend(
            remarks
                .into_iter()
                .filter(|(applies, _)| *applies)
                .map(|(_, texts)| language.of(texts).to_owned()),
        );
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
            let (request, ordered) = (&view.request, self.order.scope.as_ref());
            let limits = retention_of(self.policies, request, ordered, view.logged_at);
            let place = request.jurisdiction;
            reservations.extend(
                limits
                    .iter()
                    .map(|limit| limit.describe(place, self.language)),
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
                current_number: is_of_number && ordered.is_none_or(|scope| scope.is_current),
                last_address: request.last_address_lines().next().is_some(),
            };
            reservations.push(denials.caveats(self.language));
        }
        let hidden = self.language.of(MAY_LACK_RECORDS).to_owned();
        reservations
            .into_iter()
            .chain(self.coverage.may_lack_records.then_some(hidden))
            .chain(loss::reservation(&self.coverage.losses, self.language))
            .collect()
    }

    /// Collects the facts from which the reasons and the legal basis of a refusal are written.
    pub(crate) fn grounds(&self) -> Grounds {
        let case = self.view.and_then(|view| view.case.as_ref());
        let entered = case.map(|case| &case.ticket.instrument);
        let rules = case
            .into_iter()
            .flat_map(|case| &case.assessments)
            .filter_map(|said| match said.disposition {
                AssessedDisposition::Refuse { rule, code } if code == self.reply.code => Some(rule),
                _ => None,
            });
        let applied = self
            .view
            .and_then(|view| Some((RequestPolicies::find(&view.request, self.policies)?, view)));
        let was_incomplete = case
            .into_iter()
            .flat_map(|case| &case.assessments)
            .any(|said| matches!(said.disposition, AssessedDisposition::Incomplete { .. }));
        Grounds {
            issued_at: self.order.issued_locally(),
            cited: self.view.map(|view| view.request.legal_basis.clone()),
            offence: self.order.offence.clone(),
            certificate: entered
                .or(self.order.instrument.as_ref())
                .and_then(Certificate::of),
            // Citing the law of the custody jurisdiction would reveal where the records are.
            custody: None,
            searched_at: self
                .view
                .filter(|view| has_looked(view))
                .map(|view| view.logged_at),
            rules: rules.collect(),
            limits: applied
                .as_ref()
                .map(|(applied, view)| applied.limits(view))
                .unwrap_or_default(),
            is_for_identity: applied.as_ref().is_some_and(|(applied, view)| {
                view.request.purpose == Purpose::Identify
                    && applied.category(&view.request) != DataCategory::Traffic
            }),
            is_unfinished: self.view.is_some_and(|view| {
                view.state == RequestState::Lapsed
                    && (was_incomplete || self.heading.written_at < view.request.not_after)
            }),
        }
    }

    /// Writes the reply as a letter.
    pub fn letter(self) -> LetterText {
        self.letter_with(&[])
    }

    /// Writes the letter, with further sentences after those about its scope.
    pub fn letter_with(mut self, sentences: &[String]) -> LetterText {
        if let Some(address) = &self.order.address {
            self.heading.authority = format!("{}\n{address}", self.heading.authority);
        }
        let has_no_data = self
            .view
            .is_some_and(|view| view.state == RequestState::NoData);
        let found_nobody = self
            .view
            .and_then(|view| Reply::nobody_found(view, self.language))
            .is_some_and(|reply| reply == self.reply);
        let found_nothing = (has_no_data || found_nobody) && self.denies_records();
        let grounds = self.grounds();
        let is_part = self.is_part();
        let mut scope = self.scope_sentences();
        scope.extend_from_slice(sentences);
        scope.extend(self.reservations());
        let letter = if self.is_incomplete_search() {
            letter::Letter::NotSearched(self.gaps.to_vec())
        } else if found_nothing && !self.coverage.losses.is_empty() {
            letter::Letter::PossiblyLost
        } else if found_nobody && !is_part {
            letter::Letter::NobodyFound
        } else {
            self.reply.letter(has_no_data || found_nobody, is_part)
        };
        let is_silent_about_part = matches!(
            letter,
            letter::Letter::Questions(_)
                | letter::Letter::NotSearched(_)
                | letter::Letter::PossiblyLost
        );
        if is_part && is_silent_about_part {
            scope.insert(0, only_for_part(self.language).to_owned());
        }
        let text = letter.write_with(&self.heading, &grounds, self.language);
        let (mut body, ending) = split_after_body(&text);
        // The last paragraph of a refusal says that nothing was disclosed on the whole order.
        if self.coverage.has_unchecked_places && matches!(letter, letter::Letter::Refusal(_)) {
            body = without_last_paragraph(body);
        }
        let text = if scope.is_empty() {
            format!("{body}{ending}")
        } else {
            format!("{body}\n\n{}{ending}", scope.join(" "))
        };
        LetterText {
            subject: letter.subject(self.language).to_owned(),
            text: without_empty_promise(text, self.coverage, self.language),
        }
    }

    /// Returns whether the data are being preserved, as far as the request shows. An open request
    /// protects its records, and data that the provider does not have cannot be preserved. In other
    /// cases a hold may protect them, which the request does not show.
    fn is_preserved(&self) -> Option<bool> {
        match self.view.map(|view| view.state) {
            Some(state) if state.is_open() => Some(true),
            // A refused request may have records, whichever code its reviewers chose.
            Some(RequestState::Refused) => None,
            // Another part of the order may have records.
            _ if self.is_part() => None,
            _ => (self.reply.code == RefusalCode::DataNotHeld).then_some(false),
        }
    }

    /// Writes the reply as the form of Annex III. `is_preserved` says that a hold is known to protect the data.
    pub fn form(
        self,
        certificate: Certificate,
        explanation: Option<&str>,
        is_preserved: bool,
    ) -> LetterText {
        self.write_form(certificate, explanation, is_preserved.then_some(true))
    }

    /// Works like [`Self::form`], and fills in Section G from what the holds show.
    pub fn form_with(
        self,
        certificate: Certificate,
        explanation: Option<&str>,
        preserved: Preserved,
    ) -> LetterText {
        let is_refused = self.view.is_some_and(|view| {
            view.state == RequestState::Refused && view.request.purpose != Purpose::Search
        });
        match preserved {
            Preserved::Until(until) if is_refused => {
                let until = preserved_until(until, self.language);
                let sentences: Vec<&str> = explanation.into_iter().chain([&*until]).collect();
                self.write_form(certificate, Some(&sentences.join(" ")), Some(true))
            }
            // Another part of the order may be preserved.
            Preserved::No if is_refused && !self.is_part() => {
                self.write_form(certificate, explanation, Some(false))
            }
            _ => self.write_form(certificate, explanation, None),
        }
    }

    fn write_form(
        mut self,
        certificate: Certificate,
        explanation: Option<&str>,
        is_preserved: Option<bool>,
    ) -> LetterText {
        let is_part = self.is_part();
        let mut scope = self.scope_sentences();
        scope.extend(self.reservations());
        let mut unsearched = None;
        if self.is_incomplete_search() {
            self.reply.code = RefusalCode::InsufficientInformation;
            let paragraphs = unsearched::paragraphs(self.gaps, self.language);
            unsearched = Some(paragraphs.join("\n"));
        }
        let explanation: Vec<&str> = explanation
            .into_iter()
            .chain(unsearched.as_deref())
            .chain(is_part.then(|| only_for_part(self.language)))
            .chain(scope.iter().map(String::as_str))
            .collect();
        let form = Impossibility {
            certificate,
            issued_at: self.order.issued_locally(),
            validated_by: self.order.validated_by.clone(),
            validating_reference: self.order.validating_reference.clone(),
            enforcing_authority: self.order.enforcing_authority.clone(),
            enforcing_reference: self.order.enforcing_reference.clone(),
            code: self.reply.code,
            grounds: self.grounds(),
            explanation: without_empty_promise(explanation.join(" "), self.coverage, self.language),
            is_preserved: is_preserved.or(self.is_preserved()),
            questions: self.reply.questions,
        };
        let text = form.write(&self.heading, self.language);
        let subject = text.lines().next().unwrap_or_default().to_owned();
        LetterText { subject, text }
    }
}

/// Removes the promise to answer the rest of the order, if no other reply is due. That promise is the
/// second sentence of [`only_for_part`], and ends every text about a part.
fn without_empty_promise(text: String, coverage: &Coverage, language: Language) -> String {
    match only_for_part(language).split_once(". ") {
        Some((_, promise)) if coverage.is_only_reply() => text.replace(&format!(" {promise}"), ""),
        _ => text,
    }
}

/// Returns a text without its last paragraph.
fn without_last_paragraph(text: &str) -> &str {
    text.trim_end()
        .rsplit_once("\n\n")
        .map_or(text, |(rest, _)| rest)
}

/// Splits a letter after its body. The rest is the closing phrase, the line for the signature, and the signatory.
fn split_after_body(text: &str) -> (&str, &str) {
    let signature = text.rfind(&BLANK.repeat(5)).unwrap_or(text.len());
    text.split_at(without_last_paragraph(&text[..signature]).len())
}
