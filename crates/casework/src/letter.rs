//! The letter that refuses an order or asks questions about it, and the form of Annex III of Regulation (EU) 2023/1543.
//!
//! [`Draft`] writes the text for both the intake desk and the command line. [`write()`] first decides what to say, from
//! the state of the request and from what a clerk has stated.

use bailiwick_answer::grounds::Grounds;
use bailiwick_answer::heading::BLANK;
use bailiwick_answer::impossibility::{Certificate, Impossibility};
use bailiwick_answer::letter::{self, only_for_part};
use bailiwick_answer::reply::{is_unsearchable, is_wrongly_entered};
use bailiwick_answer::{Heading, Language, Reply, unsearched};
use bailiwick_api::desk::LetterText;
use bailiwick_api::request::{RequestState, RequestView};
use bailiwick_client::related::was_answered;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_service::failure::Failure;
use bailiwick_types::{Category, Name, Timestamp};

use super::correspondence::coverage::Coverage;
use super::correspondence::{OrderSaid, scope_words};
use crate::letter_case::other_cases;
use crate::limits::RequestPolicies;
use crate::profile::Profile;

/// The clerk's options for a letter. Everything else is derived from the order and the request.
#[derive(Clone, Debug, Default)]
pub struct LetterRequest {
    /// The language; defaults to the authority's.
    pub language: Option<Language>,
    /// The code for why the order is not carried out; defaults to the code with which the request was refused.
    pub code: Option<String>,
    /// Questions for the authority; default to questions about what an incomplete request lacks.
    pub questions: Vec<String>,
    /// Whether to write the form of Annex III instead of a letter.
    pub annex_iii: bool,
    /// A further explanation of the reason. Used only in the Annex III form.
    pub explanation: Option<String>,
    /// Whether a hold preserves the data. Used only in the Annex III form.
    pub preserved: bool,
    /// When the order arrived; defaults to when it was entered, or to today.
    pub received: Option<Timestamp>,
    /// The records that the request could not look at, if it is a search.
    pub gaps: Vec<SearchGap>,
}

/// A finished letter or form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter {
    /// Its text.
    pub text: String,
    /// Warnings that the clerk should read before sending it.
    pub warnings: Vec<&'static str>,
}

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
        let has_looked =
            view.state == RequestState::NoData || (is_search && view.state.is_disclosed());
        if denies_records && has_looked {
            sentences.push(scope_words::name_place(request.jurisdiction, language));
            let targets = &coverage.targets;
            if targets
                .iter()
                .any(|target| !other_cases(target, targets).is_empty())
            {
                sentences.push(language.of(scope_words::LETTER_CASE).to_owned());
            }
            // The window of a search for a phone number is a time of storage, and not of use.
            let line = request
                .scope
                .iter()
                .find(|line| !is_search || line.categories.contains(&Category::Ip))
                .filter(|_| coverage.is_narrowed || self.order.scope.is_none());
            sentences.extend(line.map(|line| scope_words::name_period(line, language)));
        }
        let is_refusal = !denies_records && self.reply.questions.is_empty();
        let remarks = [
            (is_refusal, scope_words::NO_INFERENCE),
            (is_part, scope_words::SAME_TARGETS),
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

    /// Collects the facts from which the reasons and the legal basis of a refusal are written.
    fn grounds(&self) -> Grounds {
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
            issued_at: self.order.issued_at,
            cited: self.view.map(|view| view.request.legal_basis.clone()),
            offence: self.order.offence.clone(),
            certificate: entered
                .or(self.order.instrument.as_ref())
                .and_then(Certificate::of),
            // Citing the law of the custody jurisdiction would reveal where the records are.
            custody: None,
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
    pub fn letter(mut self) -> LetterText {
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
        let grounds = self.grounds();
        let is_part = self.is_part();
        let mut scope = self.scope_sentences();
        let letter = if self.is_incomplete_search() {
            letter::Letter::NotSearched(self.gaps.to_vec())
        } else if found_nobody && !is_part {
            letter::Letter::NobodyFound
        } else {
            self.reply.letter(has_no_data || found_nobody, is_part)
        };
        let is_silent_about_part = matches!(
            letter,
            letter::Letter::Questions(_) | letter::Letter::NotSearched(_)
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
        LetterText {
            subject: letter.subject(self.language).to_owned(),
            text: if scope.is_empty() {
                format!("{body}{ending}")
            } else {
                format!("{body}\n\n{}{ending}", scope.join(" "))
            },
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
        mut self,
        certificate: Certificate,
        explanation: Option<&str>,
        is_preserved: bool,
    ) -> LetterText {
        let is_part = self.is_part();
        let scope = self.scope_sentences();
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
            issued_at: self.order.issued_at,
            validated_by: self.order.validated_by.clone(),
            validating_reference: self.order.validating_reference.clone(),
            enforcing_authority: self.order.enforcing_authority.clone(),
            enforcing_reference: self.order.enforcing_reference.clone(),
            code: self.reply.code,
            grounds: self.grounds(),
            explanation: explanation.join(" "),
            is_preserved: is_preserved.then_some(true).or(self.is_preserved()),
            questions: self.reply.questions,
        };
        let text = form.write(&self.heading, self.language);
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

/// Splits a letter after its body. The rest is the closing phrase, the line for the signature, and the signatory.
fn split_after_body(text: &str) -> (&str, &str) {
    let signature = text.rfind(&BLANK.repeat(5)).unwrap_or(text.len());
    text.split_at(without_last_paragraph(&text[..signature]).len())
}

/// Writes the letter or the form that a clerk asks for.
///
/// # Errors
/// [`Failure`] when the order and the request do not belong together, or there is nothing to tell the authority.
pub fn write(
    profile: &Profile,
    request: &LetterRequest,
    order: &OrderSaid,
    view: Option<&RequestView>,
    coverage: &Coverage,
) -> Result<Letter, Failure> {
    if let Some(view) = view {
        order.check_is_of(view)?;
    }
    let language = order.language(request.language, view);
    let reply = reply(request, view, language)?;
    let mut heading = order.heading(profile, view)?;
    if let Some(received) = request.received {
        heading.received_at = received;
    }
    let policies: Vec<Policy> = view
        .into_iter()
        .flat_map(|view| [view.request.forum, view.request.jurisdiction])
        .filter_map(|jurisdiction| profile.policy(jurisdiction, None).ok())
        .collect();
    let policies: Vec<&Policy> = policies.iter().collect();
    let draft = Draft {
        heading,
        language,
        reply,
        order,
        view,
        coverage,
        gaps: &request.gaps,
        policies: &policies,
    };
    let entered = view
        .and_then(|view| view.case.as_ref())
        .map(|case| &case.ticket.instrument);
    let certificate = certificate(order.instrument.as_ref().or(entered));

    let mut warnings = Vec::new();
    if request.code.is_some() && view.is_some_and(|view| view.state.is_open()) {
        warnings.push("the request has not been refused yet: do not send the letter before it is");
    }
    let written = if request.annex_iii {
        let certificate = certificate?.unwrap_or(Certificate::Production);
        draft.form(
            certificate,
            request.explanation.as_deref(),
            request.preserved,
        )
    } else {
        if matches!(certificate, Ok(Some(_))) {
            warnings
                .push("a European order is answered with the form of Annex III: add --annex-iii");
        }
        draft.letter()
    };
    Ok(Letter {
        text: written.text,
        warnings,
    })
}

/// Returns the type of European order for an instrument, or `None` if the instrument is unknown.
///
/// # Errors
/// Returns a usage [`Failure`] if the instrument is not a European order.
fn certificate(instrument: Option<&Name>) -> Result<Option<Certificate>, Failure> {
    let Some(instrument) = instrument else {
        return Ok(None);
    };
    Certificate::of(instrument).map(Some).ok_or_else(|| {
        Failure::usage(
            "there is no form for this order",
            format!("Annex III is for European orders, and this is a {instrument}"),
            "leave out --annex-iii for a letter",
        )
    })
}

/// Prevents a refusal letter for a request whose records were already disclosed. An Annex III form
/// with an explicit refusal code is still allowed, to report a part that could not be carried out.
fn check_refusable(view: &RequestView, request: &LetterRequest) -> Result<(), Failure> {
    let is_partly_impossible = request.annex_iii && request.code.is_some();
    if was_answered(view) && !is_partly_impossible {
        let remedy = match view.state {
            RequestState::Recalled => {
                "the authority may already have the records: tell it yourself that it must not \
                 use them"
            }
            _ => {
                "`bailiwick disclose open --package` writes the answer and its letter. If a part \
                 of a European order cannot be carried out, say so with --annex-iii and --code"
            }
        };
        return Err(Failure::refused(
            "there is nothing to refuse or to ask about",
            format!("the request is {}", view.state.as_str()),
            remedy,
        ));
    }
    Ok(())
}

/// Builds the reply from the clerk's refusal code or questions. If the clerk gave neither, derives
/// it from the request's state.
fn reply(
    request: &LetterRequest,
    view: Option<&RequestView>,
    language: Language,
) -> Result<Reply, Failure> {
    if let Some(view) = view {
        check_refusable(view, request)?;
    }
    let stated = request.code.as_deref().map(refusal_code).transpose()?;
    let questions = request.questions.clone();
    let asks = (!questions.is_empty()).then_some(RefusalCode::Incomplete);
    if let Some(code) = stated.or(asks) {
        return Ok(Reply { code, questions });
    }
    let remedy = "give the reason for the refusal with --code, or a question with --question";
    let Some(view) = view else {
        let why = "no request, reason or question was given";
        return Err(Failure::usage("there is nothing to write", why, remedy));
    };
    if is_wrongly_entered(view) {
        return Err(Failure::refused(
            "there is nothing to write to the authority",
            "the members refused the way the request was entered, not the order itself",
            "`bailiwick request show` names the rule that failed. Enter the order again with that \
             corrected",
        ));
    }
    let remedy = match view.request.purpose {
        Purpose::Search if view.state.is_disclosed() => {
            "if the search found nobody, say so with --code data_not_held"
        }
        _ => remedy,
    };
    Reply::about(view, language).ok_or_else(|| {
        let why = format!(
            "the request is {}, and nothing in it needs an answer from the authority",
            view.state.as_str()
        );
        Failure::usage("there is nothing to write", why, remedy)
    })
}

/// Parses a refusal code.
///
/// # Errors
/// [`Failure`] (usage) lists the valid codes.
pub fn refusal_code(word: &str) -> Result<RefusalCode, Failure> {
    RefusalCode::from_word(word).ok_or_else(|| {
        let words = RefusalCode::ALL.map(RefusalCode::as_str).join(", ");
        Failure::usage(
            format!("unknown refusal code: {word}"),
            format!("the codes are {words}"),
            "use one of them",
        )
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::path::Path;

    use bailiwick_api::order::CaseView;
    use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
    use bailiwick_envelope::assessment::{Assessment, CaseTerms, ReviewQuorum};
    use bailiwick_envelope::search::GapCause;
    use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
    use bailiwick_envelope::{Signature, SigningKey};
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, Role, Slot, SubjectPseudonym, Timestamp};

    use super::*;
    use crate::correspondence::coverage::OtherParts;

    fn profile() -> Profile {
        let text = "name = \"intake-1\"\ntrust_domain = \"bailiwick.example\"\n\
            letterhead = [\"Example Messenger SAS\", \"Paris\"]\n\
            [tls]\ncertificate = \"a\"\nkey = \"b\"\nauthorities = \"c\"\n";
        Profile::parse(text, Path::new(".")).unwrap()
    }

    /// Writes a letter about the whole order.
    fn write(
        profile: &Profile,
        options: &LetterRequest,
        order: &OrderSaid,
        view: Option<&RequestView>,
    ) -> Result<String, Failure> {
        super::write(profile, options, order, view, &Coverage::default()).map(|letter| letter.text)
    }

    fn order() -> OrderSaid {
        OrderSaid {
            authority: Some("Amtsgericht Berlin".to_owned()),
            address: Some("Beispielstraße 1, Berlin".to_owned()),
            reference: Some("2026-4711".to_owned()),
            language: Some(Language::German),
            ..OrderSaid::default()
        }
    }

    fn view(state: RequestState) -> RequestView {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.state = state;
        view
    }

    /// Returns a request that the approvers found incomplete under these rules.
    fn incomplete(rules: [u8; 2]) -> RequestView {
        let sent_back = rules.map(|rule| AssessedDisposition::Incomplete { rule });
        assessed(RequestState::Incomplete, &sent_back)
    }

    /// Returns a request in `state` with an approver's assessment for each of `dispositions`.
    fn assessed(state: RequestState, dispositions: &[AssessedDisposition]) -> RequestView {
        let mut view = view(state);
        let said = (1..)
            .zip(dispositions)
            .map(|(slot, disposition)| Assessment {
                request: view.id,
                role: Role::Workflow,
                slot: Slot::new(slot).unwrap(),
                disposition: *disposition,
                findings: Digest([2; 32]),
                terms: CaseTerms::default(),
                quorum: ReviewQuorum::default(),
                notice: Default::default(),
                at: Timestamp(0),
                signature: Signature([0; 64]),
            });
        view.case = Some(CaseView {
            ticket: OrderTicket {
                forum: view.request.forum,
                instrument: "european-production-order".parse().unwrap(),
                authority: view.request.authority.clone(),
                officer: "officer-1".parse().unwrap(),
                order: Digest([8; 32]),
                priority: TicketPriority::Routine,
                signature: None,
            },
            terms: None,
            assessments: said.collect(),
            statements: Vec::new(),
            panel: Vec::new(),
            decide_by: None,
        });
        view
    }

    #[test]
    fn a_refusal_needs_nothing_but_the_request_and_the_order() {
        let mut view = view(RequestState::Refused);
        view.refusal = Some(RefusalCode::Overbroad);
        let options = LetterRequest::default();
        let letter = write(&profile(), &options, &order(), Some(&view)).unwrap();
        for said in [
            "Example Messenger SAS\nParis",
            "Amtsgericht Berlin\nBeispielstraße 1, Berlin",
            "Ihr Zeichen: 2026-4711",
            "Ihre Anordnung wird nicht ausgeführt",
            "mehr Daten, als für ihren Zweck erforderlich",
        ] {
            assert!(letter.contains(said), "{said}: {letter}");
        }
        let other = OrderSaid {
            reference: Some("2026/4712".to_owned()),
            ..order()
        };
        let refused = write(&profile(), &options, &other, Some(&view)).unwrap_err();
        assert!(refused.what.contains("do not belong together"), "{refused}");
    }

    #[test]
    fn disclosed_request_gets_no_refusal_letter() {
        let stated = LetterRequest {
            code: Some("overbroad".to_owned()),
            ..LetterRequest::default()
        };
        let disclosed = view(RequestState::Delivered);
        for options in [LetterRequest::default(), stated.clone()] {
            let refused = write(&profile(), &options, &order(), Some(&disclosed)).unwrap_err();
            assert!(refused.why.contains("delivered"), "{refused}");
        }
        let partly = LetterRequest {
            annex_iii: true,
            ..stated
        };
        write(&profile(), &partly, &order(), Some(&disclosed)).unwrap();
    }

    /// The authority still has the records after a disclosed request is recalled. A search, in
    /// contrast, gives it no records.
    #[test]
    fn letter_never_denies_an_earlier_disclosure() {
        let stated = LetterRequest {
            code: Some("data_not_held".to_owned()),
            ..LetterRequest::default()
        };
        let mut recalled = view(RequestState::Recalled);
        let unanswered = write(&profile(), &stated, &order(), Some(&recalled)).unwrap();
        assert!(
            unanswered.contains("keine Daten herausgegeben"),
            "{unanswered}"
        );
        recalled.releases = vec![(Role::Workflow, Slot::new(1).unwrap(), 7)];
        let refused = write(&profile(), &stated, &order(), Some(&recalled)).unwrap_err();
        assert!(refused.remedy.contains("must not use them"), "{refused}");

        let mut search = view(RequestState::Delivered);
        search.request.purpose = Purpose::Search;
        write(&profile(), &stated, &order(), Some(&search)).unwrap();
        let remedy = write(
            &profile(),
            &LetterRequest::default(),
            &order(),
            Some(&search),
        )
        .unwrap_err()
        .remedy;
        assert!(remedy.contains("--code data_not_held"), "{remedy}");
    }

    #[test]
    fn a_letter_about_part_of_an_order_says_nothing_of_the_rest() {
        let mut refused = view(RequestState::Refused);
        refused.refusal = Some(RefusalCode::NotReachableUseMla);
        for view in [refused, view(RequestState::NoData)] {
            let about = |options: &LetterRequest| {
                super::write(&profile(), options, &order(), Some(&view), &part())
                    .unwrap()
                    .text
            };
            let letter = about(&LetterRequest::default());
            assert!(letter.contains("Teil Ihrer Anordnung"), "{letter}");
            for claim in ["keine Daten herausgegeben", "haben Ihre Anordnung"] {
                assert!(!letter.contains(claim), "{letter}");
            }
            let mut form = LetterRequest {
                annex_iii: true,
                ..LetterRequest::default()
            };
            assert!(about(&form).contains("nur einen Teil Ihrer Anordnung"));
            form.explanation = Some("Konto: zoe.".to_owned());
            assert!(about(&form).contains("Konto: zoe. Das betrifft nur einen Teil"));
        }
    }

    /// Returns the coverage of a request for two of an order's accounts, beside an answered request.
    fn part() -> Coverage {
        Coverage {
            targets: vec!["ada".to_owned(), "bob".to_owned()],
            has_other_targets: true,
            other_parts: OtherParts::Answerable,
            ..Coverage::default()
        }
    }

    fn text_about(view: &RequestView, options: &LetterRequest, coverage: &Coverage) -> String {
        super::write(&profile(), options, &order(), Some(view), coverage)
            .unwrap()
            .text
    }

    #[test]
    fn every_letter_about_a_part_names_its_targets() {
        let mut refused = view(RequestState::Refused);
        refused.refusal = Some(RefusalCode::Overbroad);
        let mut search = view(RequestState::NoData);
        search.request.purpose = Purpose::Search;
        let line = &search.request.scope[0];
        let gap = SearchGap::new(Category::Ip, GapCause::NoTokens, line.from, line.to);
        let no_data = view(RequestState::NoData);
        for view in [refused, search, no_data, incomplete([8, 27])] {
            let is_search = view.request.purpose == Purpose::Search;
            for language in Language::ALL {
                for annex_iii in [false, true] {
                    let options = LetterRequest {
                        language: Some(language),
                        annex_iii,
                        gaps: is_search.then_some(gap).into_iter().collect(),
                        ..LetterRequest::default()
                    };
                    let text = text_about(&view, &options, &part());
                    for said in [
                        ": ada, bob.",
                        language.of(scope_words::OTHER_TARGETS),
                        language.of(["part of your", "partie de votre", "Teil Ihrer"]),
                    ] {
                        assert!(text.contains(said), "{said}: {text}");
                    }
                    let closing =
                        language.of([".\n\nYours", ".\n\nVeuillez agr", ".\n\nMit freund"]);
                    let (_, rest) = text.split_once(": ada, bob.").unwrap();
                    assert!(annex_iii || rest.contains(closing), "{text}");
                }
            }
        }
    }

    #[test]
    fn a_refusal_is_the_same_wherever_the_records_are() {
        let [german, american] = [("DE", 1), ("US", 7)].map(|(place, count)| {
            let mut view = view(RequestState::Refused);
            view.refusal = Some(RefusalCode::Overbroad);
            view.request.jurisdiction = place.parse().unwrap();
            view.selection.count = count;
            text_about(&view, &LetterRequest::default(), &part())
        });
        assert_eq!(german, american);
        assert!(german.contains("besagt nicht, ob oder wo"), "{german}");
    }

    #[test]
    fn a_letter_denies_only_what_its_writer_can_know() {
        let options = LetterRequest::default();
        let beside_refusal = Coverage {
            other_parts: OtherParts::Ended,
            ..Coverage::default()
        };
        let text = text_about(&view(RequestState::NoData), &options, &beside_refusal);
        let is_limited = text.contains("einem Teil Ihrer") && text.contains("aufbewahren: DE.");
        assert!(is_limited, "{text}");

        let mut refused = view(RequestState::Refused);
        refused.refusal = Some(RefusalCode::Overbroad);
        let checked = text_about(&refused, &options, &beside_refusal);
        let unchecked = Coverage {
            has_unchecked_places: true,
            ..beside_refusal
        };
        let claim = "Auf diese Anordnung haben wir keine Daten herausgegeben.\n\n";
        assert!(checked.contains(claim), "{checked}");
        assert_eq!(
            text_about(&refused, &options, &unchecked),
            checked.replace(claim, "")
        );
    }

    #[test]
    fn no_data_for_a_uuid_says_that_the_letter_case_matters() {
        use crate::letter_case::tests::{LOWER, UPPER};

        for (targets, is_limited) in [(&[LOWER][..], true), (&[LOWER, UPPER], false)] {
            let coverage = Coverage {
                targets: targets.iter().map(|target| (*target).to_owned()).collect(),
                ..Coverage::default()
            };
            let text = text_about(
                &view(RequestState::NoData),
                &LetterRequest::default(),
                &coverage,
            );
            assert_eq!(text.contains("Kleinschreibung"), is_limited, "{text}");
        }
    }

    /// Records may exist that were stored before searching was supported, and that a search cannot
    /// find.
    #[test]
    fn a_search_without_records_does_not_say_that_there_are_none() {
        let mut search = view(RequestState::NoData);
        search.request.purpose = Purpose::Search;
        let options = LetterRequest::default();
        let letter = write(&profile(), &options, &order(), Some(&search)).unwrap();
        assert!(
            letter.contains("reichen nicht aus, um die Daten zu finden"),
            "{letter}"
        );
    }

    /// The reviewers refused the order as a forgery. One approver also objected to the request's
    /// recipient, but the authority must still get a refusal letter.
    #[test]
    fn an_order_that_people_refuse_is_not_entered_again() {
        let code = RefusalCode::Authenticity;
        let refuses = AssessedDisposition::Refuse { rule: 30, code };
        let mut view = assessed(RequestState::Refused, &[refuses]);
        view.refusal = Some(code);
        let statement = ApprovalStatement {
            request: view.id,
            selection: view.selection.id(),
            role: Role::LegalReview,
            slot: Slot::new(1).unwrap(),
            rosters: Vec::new(),
            decision: Decision::Refuse(code),
            checklist: Digest([0; 32]),
            decided_at: Timestamp(0),
        };
        view.decisions = vec![Approval::sign(statement, &SigningKey::from_bytes(&[1; 32]))];
        let letter = write(&profile(), &LetterRequest::default(), &order(), Some(&view)).unwrap();
        assert!(letter.contains("von Ihrer Behörde stammt"), "{letter}");
    }

    /// The clerk named a recipient who may not receive for this authority. The order itself is
    /// valid.
    #[test]
    fn our_own_mistakes_are_not_blamed_on_the_authority() {
        let code = RefusalCode::Authenticity;
        let refuse = |rule| AssessedDisposition::Refuse { rule, code };
        let refused = |rules: [u8; 2]| {
            let mut view = assessed(RequestState::Refused, &rules.map(refuse));
            view.refusal = Some(code);
            write(&profile(), &LetterRequest::default(), &order(), Some(&view))
        };
        let ours = refused([30, 30]).unwrap_err();
        assert!(ours.remedy.contains("Enter the order again"), "{ours}");
        for theirs in [[2, 2], [30, 2]] {
            let letter = refused(theirs).unwrap();
            let is_explained = letter.contains("von Ihrer Behörde stammt. Sie trägt keine gültige")
                && letter
                    .contains("Rechtsgrundlage: Verordnung (EU) 2023/1543, Artikel 10 Absatz 8.");
            assert!(is_explained, "{letter}");
        }
    }

    #[test]
    fn the_authority_is_asked_for_what_only_it_can_state() {
        let asked = incomplete([8, 27]);
        let options = LetterRequest::default();
        let letter = write(&profile(), &options, &order(), Some(&asked)).unwrap();
        assert!(
            letter.contains("- Auf welche Rechtsvorschriften"),
            "{letter}"
        );
        let form = LetterRequest {
            annex_iii: true,
            language: Some(Language::English),
            ..options.clone()
        };
        let form = write(&profile(), &form, &order(), Some(&asked)).unwrap();
        for said in [
            "[x] a European Production Order",
            "Issuing authority: Amtsgericht Berlin\n",
            "[x] it is incomplete",
            "- On which legal provisions",
            "[x] are being preserved",
        ] {
            assert!(form.contains(said), "{said}: {form}");
        }
        let ours = write(&profile(), &options, &order(), Some(&incomplete([27, 21])));
        assert!(ours.unwrap_err().remedy.contains("--question"));
    }

    #[test]
    fn an_order_that_was_never_entered_is_answered_too() {
        let options = LetterRequest {
            code: Some("manifest_errors".to_owned()),
            received: Some(Timestamp::parse_rfc3339("2026-12-20T10:00:00Z").unwrap()),
            ..LetterRequest::default()
        };
        let letter = write(&profile(), &options, &order(), None).unwrap();
        assert!(
            letter.contains("eingegangen am 20. Dezember 2026"),
            "{letter}"
        );
        let blank = write(&profile(), &options, &OrderSaid::default(), None).unwrap();
        assert!(blank.contains("Your reference: ______"), "{blank}");
        let nothing = write(&profile(), &LetterRequest::default(), &order(), None);
        assert!(nothing.unwrap_err().what.contains("nothing to write"));
        let national = OrderSaid {
            instrument: Some("requisition".parse().unwrap()),
            ..order()
        };
        let form = LetterRequest {
            annex_iii: true,
            ..options
        };
        let refused = write(&profile(), &form, &national, None).unwrap_err();
        assert!(refused.why.contains("this is a requisition"), "{refused}");
    }

    #[test]
    fn an_incomplete_search_names_what_was_not_searched() {
        use bailiwick_types::Minute;

        let gap = SearchGap::new(Category::Ip, GapCause::NoTokens, Minute(60), Minute(120));
        let mut search = view(RequestState::Delivered);
        search.request.purpose = Purpose::Search;
        for annex_iii in [false, true] {
            let options = LetterRequest {
                code: Some("data_not_held".to_owned()),
                language: Some(Language::English),
                annex_iii,
                gaps: vec![gap],
                ..LetterRequest::default()
            };
            let text = write(&profile(), &options, &order(), Some(&search)).unwrap();
            assert!(
                text.contains("- IP addresses seen between 1970-01-01T01:00"),
                "{text}"
            );
            for claim in ["We do not hold", "[x] it does not concern data"] {
                assert!(!text.contains(claim), "{text}");
            }
        }
    }

    #[test]
    fn a_search_that_could_examine_nothing_names_its_gaps() {
        use bailiwick_types::Minute;

        let gap = SearchGap::new(Category::Ip, GapCause::NoTokens, Minute(60), Minute(120));
        let options = LetterRequest {
            language: Some(Language::English),
            gaps: vec![gap],
            ..LetterRequest::default()
        };
        let mut search = view(RequestState::Refused);
        search.request.purpose = Purpose::Search;
        search.refusal = Some(RefusalCode::InsufficientInformation);
        // If a refused search had records to examine, people refused it. The letter then must not
        // give unsearchable records as the reason.
        for count in [0, 1] {
            search.selection.count = count;
            let text = write(&profile(), &options, &order(), Some(&search)).unwrap();
            assert_eq!(text.contains("- IP addresses seen"), count == 0, "{text}");
        }
    }

    #[test]
    fn section_g_is_ticked_only_if_the_answer_is_known() {
        use RefusalCode::{DataNotHeld, PoliticalOffence};
        use RequestState::{Lapsed, NoData, Refused};

        for (state, refusal, preserved, ticked) in [
            (Refused, Some(PoliticalOffence), false, [false, false]),
            (Refused, Some(PoliticalOffence), true, [true, false]),
            (Refused, Some(DataNotHeld), false, [false, false]),
            (Lapsed, None, false, [false, false]),
            (NoData, None, false, [false, true]),
        ] {
            let mut view = view(state);
            view.refusal = refusal;
            let options = LetterRequest {
                annex_iii: true,
                preserved,
                ..LetterRequest::default()
            };
            let text = write(&profile(), &options, &order(), Some(&view)).unwrap();
            let boxes = ["[x] werden gesichert", "[x] werden nicht gesichert"];
            assert_eq!(boxes.map(|label| text.contains(label)), ticked, "{text}");
            assert_eq!(text.contains("ankreuzen"), ticked == [false; 2], "{text}");
        }
    }

    #[test]
    fn a_refusal_for_an_excluded_offence_names_offence_rule_and_recourse() {
        let code = RefusalCode::PoliticalOffence;
        let refuses = AssessedDisposition::Refuse { rule: 12, code };
        let mut view = assessed(RequestState::Refused, &[refuses]);
        view.refusal = Some(code);
        let order = OrderSaid {
            offence: Some("Verunglimpfung\ndes Staates.".to_owned()),
            ..order()
        };
        for language in Language::ALL {
            for annex_iii in [false, true] {
                let options = LetterRequest {
                    language: Some(language),
                    annex_iii,
                    ..LetterRequest::default()
                };
                let text = write(&profile(), &options, &order, Some(&view)).unwrap();
                for said in [
                    "Verunglimpfung des Staates",
                    language.of(["our disclosure policy", "nos règles", "unseren Richtlinien"]),
                    language.of(["in writing", "par écrit", "schriftlich"]),
                ] {
                    assert_eq!(text.matches(said).count(), 1, "{said}: {text}");
                }
            }
        }
    }

    #[test]
    fn a_refusal_names_its_signatory() {
        let mut view = view(RequestState::Refused);
        view.refusal = Some(RefusalCode::Overbroad);
        let mut signed = profile();
        signed.signatory = vec!["Zoë Example".to_owned(), "Head of Legal".to_owned()];
        for (profile, annex_iii, expected) in [
            (&signed, false, "___\nZoë Example\nHead of Legal\n"),
            (&signed, true, "Zoë Example\nFunktion: Head of Legal\n"),
            (&profile(), false, "___\nName und Funktion\n"),
        ] {
            let options = LetterRequest {
                annex_iii,
                ..LetterRequest::default()
            };
            let text = write(profile, &options, &order(), Some(&view)).unwrap();
            assert!(text.contains(expected), "{text}");
        }
    }

    /// Writes the letter about a request, as a desk with the European policy does. With
    /// `BAILIWICK_TESTS_LETTERS` set to a folder, this also saves it there as a PDF.
    fn at_desk(view: &RequestView, reply: Option<Reply>, language: Language) -> String {
        let order = order();
        let policy = european();
        let draft = Draft {
            heading: order.heading(&profile(), Some(view)).unwrap(),
            language,
            reply: reply.or(Reply::about(view, language)).unwrap(),
            order: &order,
            view: Some(view),
            coverage: &Coverage::default(),
            gaps: &[],
            policies: &[&policy],
        };
        let text = draft.letter().text;
        if let Some(folder) = std::env::var_os("BAILIWICK_TESTS_LETTERS") {
            let digest = bailiwick_envelope::sha256(text.as_bytes());
            let name = format!("{}-{language}-{}.pdf", view.state, digest.short());
            let printed = bailiwick_answer::pdf::print_letter(&text);
            std::fs::write(Path::new(&folder).join(name), printed.bytes).unwrap();
        }
        text
    }

    fn european() -> Policy {
        Policy::parse(include_str!("../../../config/policies/EU.toml")).unwrap()
    }

    #[test]
    fn a_refusal_states_the_limit_of_the_policy_that_applied() {
        for (rule, code, said) in [
            (
                10,
                RefusalCode::OffenceNotCovered,
                [
                    "at least 3 years.\n\nAn order limited to subscriber data",
                    "d'au moins 3 ans.",
                    "mindestens 3 Jahre betragen.",
                ],
            ),
            (
                15,
                RefusalCode::Overbroad,
                [
                    "The limit is 182 days and 12 hours.",
                    "La limite est de 182 jours et 12 heures.",
                    "höchstens 182 Tagen und 12 Stunden.",
                ],
            ),
            (
                16,
                RefusalCode::Overbroad,
                [
                    "is 5 persons and 10 records.",
                    "de 5 personnes et 10 enregistrements.",
                    "bei 5 Personen und 10 Datensätzen.",
                ],
            ),
            (
                13,
                RefusalCode::OffenceNotCovered,
                [
                    "terms of service",
                    "conditions d'utilisation",
                    "Nutzungsbedingungen",
                ],
            ),
        ] {
            let refuses = AssessedDisposition::Refuse { rule, code };
            let mut view = assessed(RequestState::Refused, &[refuses]);
            view.refusal = Some(code);
            let under_another_policy = at_desk(&view, None, Language::English);
            assert_eq!(under_another_policy.contains(said[0]), rule == 13);
            view.request.forum_policy = european().digest();
            view.request.custody_policy = european().digest();
            for language in Language::ALL {
                let text = at_desk(&view, None, language);
                assert!(text.contains(language.of(said)), "{text}");
                assert!(rule == 10 || !text.contains("subscriber"), "{text}");
            }
        }
    }

    #[test]
    fn a_search_that_found_nobody_is_answered_and_not_refused() {
        let mut search = view(RequestState::Delivered);
        assert_eq!(Reply::nobody_found(&search, Language::English), None);
        search.request.purpose = Purpose::Search;
        let said = [
            "We have carried out your order and searched our records. They link no account",
            "Nous avons exécuté votre injonction et effectué une recherche",
            "Herren,\n\nwir haben Ihre Anordnung ausgeführt und unsere Daten durchsucht",
        ];
        for language in Language::ALL {
            let text = at_desk(&search, Reply::nobody_found(&search, language), language);
            let subject = letter::Letter::NoData.subject(language);
            let is_answer = text.contains(language.of(said)) && text.contains(subject);
            assert!(is_answer && text.contains(": DE."), "{text}");
        }
        search.state = RequestState::InReview;
        assert_eq!(Reply::nobody_found(&search, Language::English), None);
    }

    #[test]
    fn a_request_that_lapsed_unfinished_does_not_call_its_order_expired() {
        let sent_back = AssessedDisposition::Incomplete { rule: 8 };
        for (assessment, said) in [
            (sent_back, "in the time allowed"),
            (AssessedDisposition::Review, "no longer valid"),
        ] {
            let view = assessed(RequestState::Lapsed, &[assessment]);
            let text = at_desk(&view, None, Language::English);
            assert!(text.contains(said), "{text}");
        }
    }
}
