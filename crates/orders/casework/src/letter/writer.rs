//! Writes the text of a letter or of the Annex III form about one request.
//!
//! # Security
//! A [`Writer`] has no `RequestView`, because that carries the number of records. It learns what a
//! request has found only from [`Clearance`], which the gate allows for a denial that has passed
//! its checks.
#![allow(deprecated, reason = "the gate writes its letters here")]

use std::collections::BTreeSet;

use bailiwick_answer::grounds::Grounds;
use bailiwick_answer::heading::BLANK;
use bailiwick_answer::impossibility::{Certificate, Impossibility};
use bailiwick_answer::letter::Letter;
use bailiwick_answer::{Heading, Language, Reply, unsearched};
use bailiwick_api::desk::LetterText;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::CaseView;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_types::{Category, RequestState, Timestamp};

use crate::correspondence::{OrderSaid, scope_words};
use crate::holds::confirmation::preserved_until;
use crate::holds::coverage::Preserved;
use crate::limits::RequestPolicies;

/// The choices for the form of Annex III.
#[derive(Clone, Copy, Debug)]
pub struct Form {
    /// The type of European order.
    pub certificate: Certificate,
    /// Whether a clerk states that a hold protects the data.
    pub is_preserved: bool,
    /// What the holds show.
    pub holds: Preserved,
}

/// What a writer may know of a request. It lacks the selection, which shows the number of records.
#[derive(Clone, Copy)]
pub(super) struct RequestFacts<'a> {
    pub(super) request: &'a DisclosureRequest,
    pub(super) state: RequestState,
    pub(super) case: Option<&'a CaseView>,
    pub(super) was_answered: bool,
}

/// What a denial may say about the records.
#[derive(Default)]
pub(super) struct Clearance<'a> {
    /// Whether the reply says that records do not exist, or that none were found.
    pub(super) denies_records: bool,
    /// When the request looked for records, if it did so without opening any.
    pub(super) searched_at: Option<Timestamp>,
    /// Whether the request looked for records and selected none. The reply may still be a refusal.
    pub(super) has_no_data: bool,
    /// Whether the request is a search that was run, and the reply says that it found nobody.
    pub(super) found_nobody: bool,
    /// Whether a restore or a recovery may have lost records that the order asks for.
    pub(super) may_be_lost: bool,
    /// The records that a search which found nothing could not look at.
    pub(super) gaps: &'a [SearchGap],
    /// The sentences that name the jurisdiction and the period.
    pub(super) where_looked: Vec<String>,
    pub(super) reservations: Vec<String>,
    /// One paragraph for each target that the reply does not deny, because it may be misspelt.
    pub(super) odd_spellings: Vec<String>,
}

pub(super) struct Writer<'a> {
    pub(super) heading: Heading,
    pub(super) language: Language,
    pub(super) reply: Reply,
    pub(super) order: &'a OrderSaid,
    pub(super) policies: &'a [&'a Policy],
    pub(super) facts: Option<RequestFacts<'a>>,
    /// The codes of the people who refused the request, unless a clerk has given another reason.
    pub(super) voted: BTreeSet<RefusalCode>,
    /// The default says nothing about the records.
    pub(super) clearance: Clearance<'a>,
    /// Whether the reply must not speak of the whole order.
    pub(super) is_part: bool,
    /// This field and the next three are those of the request's `Coverage`. A denial lacks the
    /// targets that may be misspelt.
    pub(super) targets: Vec<String>,
    pub(super) has_other_targets: bool,
    pub(super) has_unchecked_places: bool,
    pub(super) is_only_reply: bool,
}

impl Writer<'_> {
    /// Returns whether the reply denies nothing, because each of its targets may be misspelt.
    fn has_only_odd_spellings(&self) -> bool {
        self.targets.is_empty() && !self.clearance.odd_spellings.is_empty()
    }

    /// Returns the sentences that say what the reply is about. Those of a refusal depend neither on
    /// the records nor on the jurisdiction.
    fn scope_sentences(&self) -> Vec<String> {
        let denies_records = self.clearance.denies_records;

        // If the request was answered, only the clerk knows which of its targets the reply is
        // about.
        if self.facts.is_none_or(|facts| facts.was_answered) || !(self.is_part || denies_records) {
            return Vec::new();
        }

        let language = self.language;
        let mut sentences = Vec::new();
        if !self.has_only_odd_spellings() {
            sentences.push(scope_words::name_targets(&self.targets, language));
            sentences.extend_from_slice(&self.clearance.where_looked);
            sentences.extend_from_slice(&self.clearance.odd_spellings);
        }

        let is_refusal = !denies_records && self.reply.questions.is_empty();
        if is_refusal {
            sentences.push(language.of(scope_words::NO_INFERENCE).to_owned());
        }
        if self.is_part && !self.is_only_reply {
            sentences.push(language.of(scope_words::SAME_TARGETS).to_owned());
        }
        if self.has_other_targets {
            sentences.push(language.of(scope_words::OTHER_TARGETS).to_owned());
        }

        sentences
    }

    /// Returns the reservation that a search which has found nobody for an address concerns only
    /// the order's port.
    fn port_reservation(&self) -> Option<String> {
        let scope = &self.facts?.request.scope;
        let has_address = scope
            .iter()
            .any(|line| line.categories.contains(&Category::Ip));
        (self.clearance.found_nobody && has_address)
            .then(|| self.language.of(scope_words::ONLY_NAMED_PORT).to_owned())
    }

    /// Collects the facts from which the reasons and the legal basis of a refusal are written.
    pub(super) fn grounds(&self) -> Grounds {
        let case = self.facts.and_then(|facts| facts.case);
        let entered = case.map(|case| &case.ticket.instrument);
        let assessments = || case.into_iter().flat_map(|case| &case.assessments);
        let rules = assessments().filter_map(|said| match said.disposition {
            AssessedDisposition::Refuse { rule, code } if code == self.reply.code => Some(rule),
            _ => None,
        });

        let request = self.facts.map(|facts| facts.request);
        let applied = request
            .and_then(|request| Some((RequestPolicies::find(request, self.policies)?, request)));
        let was_incomplete = assessments()
            .any(|said| matches!(said.disposition, AssessedDisposition::Incomplete { .. }));

        Grounds {
            issued_at: self.order.issued_locally(),
            cited: request.map(|request| request.legal_basis.clone()),
            offence: self.order.offence.clone(),
            certificate: entered
                .or(self.order.instrument.as_ref())
                .and_then(Certificate::of),
            // Citing the law of the custody jurisdiction would reveal where the records are.
            custody: None,
            searched_at: self.clearance.searched_at,
            rules: rules.collect(),
            voted: self.voted.clone(),
            limits: applied
                .as_ref()
                .map(|(applied, request)| applied.limits(request, case))
                .unwrap_or_default(),
            is_for_identity: applied.as_ref().is_some_and(|(applied, request)| {
                request.purpose == Purpose::Identify
                    && applied.category(request) != DataCategory::Traffic
            }),
            // A request also lapses if its order is not corrected or validated in time. It has then
            // been found incomplete, or has ended before its own expiry.
            is_unfinished: self.facts.is_some_and(|facts| {
                facts.state == RequestState::Lapsed
                    && (was_incomplete || self.heading.written_at < facts.request.not_after)
            }),
            is_only_reply: self.is_only_reply,
        }
    }

    /// Writes the letter, with further sentences after those about its scope.
    pub(super) fn letter(mut self, sentences: &[String]) -> LetterText {
        if let Some(address) = &self.order.address {
            self.heading.authority = format!("{}\n{address}", self.heading.authority);
        }

        let grounds = self.grounds();
        let mut scope = self.scope_sentences();
        scope.extend_from_slice(sentences);

        let port_reservation = self.port_reservation();
        let has_only_odd_spellings = self.has_only_odd_spellings();
        let clearance = self.clearance;
        scope.extend(clearance.reservations);

        // A letter must not claim more than is known. Records that were not searched, and then
        // records that may be lost, therefore take precedence over a plain denial.
        let found_nothing = clearance.has_no_data || clearance.found_nobody;
        let letter = if has_only_odd_spellings {
            Letter::OddSpellings(clearance.odd_spellings)
        } else if !clearance.gaps.is_empty() {
            Letter::NotSearched(clearance.gaps.to_vec())
        } else if found_nothing && clearance.denies_records && clearance.may_be_lost {
            // Only this branch needs `denies_records`. A request without records may get a refusal,
            // which must not show that nothing was found. Gaps and `found_nobody` imply a denial,
            // and `Reply::letter` checks the reply's code itself.
            Letter::PossiblyLost
        } else if clearance.found_nobody && !self.is_part {
            // This letter speaks of the whole order.
            Letter::NobodyFound
        } else {
            self.reply.letter(found_nothing, self.is_part)
        };

        // That letter has the reservation in its body.
        if letter != Letter::NobodyFound {
            scope.extend(port_reservation);
        }

        let is_silent_about_part = matches!(
            letter,
            Letter::Questions(_)
                | Letter::NotSearched(_)
                | Letter::OddSpellings(_)
                | Letter::PossiblyLost
        );
        if self.is_part && is_silent_about_part {
            scope.insert(0, grounds.about_part(self.language));
        }

        let text = letter.write_with(&self.heading, &grounds, self.language);
        let (mut body, ending) = split_after_body(&text);

        // The last paragraph of a refusal says that nothing was disclosed on the whole order.
        if self.has_unchecked_places && matches!(letter, Letter::Refusal(_)) {
            body = without_last_paragraph(body);
        }

        let text = if scope.is_empty() {
            format!("{body}{ending}")
        } else {
            format!("{body}\n\n{}{ending}", scope.join(" "))
        };

        LetterText {
            subject: letter.subject(self.language).to_owned(),
            text,
        }
    }

    /// Returns whether the data are being preserved, as far as the request shows. An open request
    /// protects its records, and data that the provider does not have cannot be preserved. In other
    /// cases a hold may protect them, which the request does not show.
    fn is_preserved(&self) -> Option<bool> {
        match self.facts.map(|facts| facts.state) {
            Some(state) if state.is_open() => Some(true),
            // A refused request may have records, whichever code its reviewers chose.
            Some(RequestState::Refused) => None,
            // Another part of the order may have records.
            _ if self.is_part => None,
            _ => (self.reply.code == RefusalCode::DataNotHeld).then_some(false),
        }
    }

    /// Writes the form, whose explanation begins with `sentences`.
    pub(super) fn form(mut self, form: Form, sentences: &[String]) -> LetterText {
        let language = self.language;
        let mut explanation = sentences.to_vec();
        let is_refused = self.facts.is_some_and(|facts| {
            facts.state == RequestState::Refused && facts.request.purpose != Purpose::Search
        });
        let is_preserved = match form.holds {
            _ if form.is_preserved => Some(true),
            Preserved::Until(until) if is_refused => {
                explanation.push(preserved_until(until, language));
                Some(true)
            }
            // Another part of the order may be preserved.
            Preserved::No if is_refused && !self.is_part => Some(false),
            _ => None,
        };

        if self.has_only_odd_spellings() {
            self.reply.code = RefusalCode::InsufficientInformation;
            explanation.extend_from_slice(&self.clearance.odd_spellings);
        }
        if !self.clearance.gaps.is_empty() {
            self.reply.code = RefusalCode::InsufficientInformation;
            explanation.push(unsearched::paragraphs(self.clearance.gaps, language).join("\n"));
        }

        let grounds = self.grounds();
        if self.is_part {
            explanation.push(grounds.about_part(language));
        }
        explanation.extend(self.scope_sentences());
        explanation.extend_from_slice(&self.clearance.reservations);
        explanation.extend(self.port_reservation());

        let form = Impossibility {
            certificate: form.certificate,
            issued_at: self.order.issued_locally(),
            validated_by: self.order.validated_by.clone(),
            validating_reference: self.order.validating_reference.clone(),
            enforcing_authority: self.order.enforcing_authority.clone(),
            enforcing_reference: self.order.enforcing_reference.clone(),
            code: self.reply.code,
            grounds,
            explanation: explanation.join(" "),
            is_preserved: is_preserved.or(self.is_preserved()),
            questions: self.reply.questions,
        };

        let text = form.write(&self.heading, language);
        let subject = text.lines().next().unwrap_or_default().to_owned();
        LetterText { subject, text }
    }
}

/// Returns a text without its last paragraph.
fn without_last_paragraph(text: &str) -> &str {
    text.trim_end()
        .rsplit_once("\n\n")
        .map_or(text, |(rest, _)| rest)
}

/// Splits a letter after its body. The rest is the closing phrase, the line for the signature, and
/// the signatory.
fn split_after_body(text: &str) -> (&str, &str) {
    let signature = text.rfind(&BLANK.repeat(5)).unwrap_or(text.len());
    text.split_at(without_last_paragraph(&text[..signature]).len())
}
