//! Tests of the letters and forms about one request.
#![allow(deprecated, reason = "these tests check the writers behind the gate")]
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
use std::path::Path;

use bailiwick_answer::letter;
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms, ReviewQuorum};
use bailiwick_envelope::case::CaseView;
use bailiwick_envelope::search::GapCause;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_envelope::{Signature, SigningKey};
use bailiwick_policy::order::OrderScope;
use bailiwick_policy::vocabulary::Extent;
use bailiwick_testkit::views::view_about;
use bailiwick_types::{Category, Digest, Minute, Role, Slot, SubjectPseudonym, Timestamp};

use super::*;
use crate::correspondence::coverage::OtherParts;
use crate::correspondence::scope_words;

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
fn a_denial_of_the_current_number_names_a_minute_that_was_kept_from_an_earlier_entry() {
    let mut view = view(RequestState::NoData);
    let order = OrderSaid {
        scope: Some(OrderScope {
            subjects: vec!["ada".to_owned()],
            connections: Vec::new(),
            kinds: [Category::Phone].into(),
            purpose: Purpose::Identify,
            from: Timestamp(0),
            to: Timestamp(u64::MAX),
            is_current: true,
            last_address: None,
            extent: Extent::Stated,
        }),
        ..order()
    };

    for minutes_ago in [0, 2880] {
        let minute = view.logged_at.minute().0 - minutes_ago;
        let line = &mut view.request.scope[0];
        line.categories = vec![Category::Phone];
        (line.from, line.to) = (Minute(minute), Minute(minute + 1));
        let period = scope_words::name_period(line, Language::German);

        let options = LetterRequest::default();
        let letter = write(&profile(), &options, &order, Some(&view)).unwrap();
        assert_eq!(letter.contains(&period), minutes_ago > 0, "{letter}");
    }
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

                let closing = language.of([".\n\nYours", ".\n\nVeuillez agr", ".\n\nMit freund"]);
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
fn a_rule_refuses_an_order_with_and_without_records_in_the_same_words() {
    let code = RefusalCode::Overbroad;
    let refuses = AssessedDisposition::Refuse { rule: 7, code };
    let [with, without] = [RequestState::Refused, RequestState::NoData].map(|state| {
        let mut view = assessed(state, &[refuses]);
        view.refusal = (state == RequestState::Refused).then_some(code);
        text_about(&view, &LetterRequest::default(), &part())
    });
    assert_eq!(with, without);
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
fn a_denial_that_leaves_a_jurisdiction_out_answers_only_a_part() {
    let mut coverage = Coverage::default();
    let view = view(RequestState::NoData);
    for is_left_out in [false, true] {
        if is_left_out {
            coverage.leave_out_jurisdiction();
        }

        let [letter, form] = [false, true].map(|annex_iii| {
            let options = LetterRequest {
                language: Some(Language::English),
                annex_iii,
                ..LetterRequest::default()
            };
            text_about(&view, &options, &coverage)
        });
        let answers_all = letter.contains("Answer to your order: no data");
        assert_eq!(answers_all, !is_left_out, "{letter}");

        let has_nothing = form.contains("[x] are not being preserved");
        assert_eq!(has_nothing, !is_left_out, "{form}");
    }
}

#[test]
fn a_denial_promises_no_answer_for_a_jurisdiction_that_is_left_out() {
    for (language, word) in [
        (Language::English, "separately"),
        (Language::French, "séparément"),
        (Language::German, "gesondert"),
    ] {
        for (other_parts, is_promised) in
            [(OtherParts::LeftOut, false), (OtherParts::Answerable, true)]
        {
            for annex_iii in [false, true] {
                let options = LetterRequest {
                    language: Some(language),
                    annex_iii,
                    ..LetterRequest::default()
                };

                let coverage = Coverage {
                    other_parts,
                    ..Coverage::default()
                };
                let text = text_about(&view(RequestState::NoData), &options, &coverage);
                assert_eq!(text.contains(word), is_promised, "{text}");
            }
        }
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
        letter.contains("reichen nicht aus, um sie auszuführen"),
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
            && letter.contains("Rechtsgrundlage: Verordnung (EU) 2023/1543, Artikel 10 Absatz 8.");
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
fn a_denial_leaves_out_a_target_with_a_copied_character() {
    let no_data = view(RequestState::NoData);
    let text = |targets: &[&str], annex_iii| {
        let options = LetterRequest {
            language: Some(Language::English),
            annex_iii,
            ..LetterRequest::default()
        };
        let coverage = Coverage {
            targets: targets.iter().map(|target| (*target).to_owned()).collect(),
            ..Coverage::default()
        };
        super::write(&profile(), &options, &order(), Some(&no_data), &coverage)
            .unwrap()
            .text
    };
    let odd = "ada\u{2010}7";
    let reason = format!("Not searched. {odd} contains the look-alike character U+2010");

    for (annex_iii, denial) in [
        (false, "found no data"),
        (true, "[x] it does not concern data"),
    ] {
        assert!(text(&["bob"], annex_iii).contains(denial));
        let alone = text(&[odd], annex_iii);
        assert!(
            alone.contains(&reason) && !alone.contains(denial),
            "{alone}"
        );

        let both = text(&[odd, "bob"], annex_iii);
        let denied = scope_words::name_targets(&["bob".to_owned()], Language::English);
        assert!(both.contains(&reason) && both.contains(&denied), "{both}");
        assert!(both.contains("part of"), "{both}");
    }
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

        for claim in [
            "We do not hold",
            "did not find the requested",
            "[x] it does not concern data",
        ] {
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
    Policy::parse(include_str!("../../../../../config/policies/EU.toml")).unwrap()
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
                "Under our own policy, the limit is 185 days.",
                "Nos propres règles fixent la limite à 185 jours.",
                "höchstens 185 Tagen.",
            ],
        ),
        (
            16,
            RefusalCode::Overbroad,
            [
                "is 5 persons and 10 records.",
                "à 5 personnes et 10 enregistrements.",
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
        "We have carried out your order. Our search of ",
        "Nous avons exécuté votre injonction. Notre recherche du ",
        "Herren,\n\nwir haben Ihre Anordnung ausgeführt. Unsere Suche vom ",
    ];
    for language in Language::ALL {
        let text = at_desk(&search, Reply::nobody_found(&search, language), language);
        let subject = letter::Letter::NoData.subject(language);
        let is_answer = text.contains(language.of(said)) && text.contains(subject);
        assert!(is_answer && text.contains(": DE."), "{text}");
        let erasure = language.of(["or an erasure", "ou un effacement", "ein Löschantrag"]);
        assert!(text.contains(erasure), "{text}");
    }

    search.state = RequestState::InReview;
    assert_eq!(Reply::nobody_found(&search, Language::English), None);
}

#[test]
fn every_denial_of_a_search_for_an_address_says_once_that_it_concerns_only_the_port() {
    let mut search = view(RequestState::Delivered);
    search.request.purpose = Purpose::Search;

    for (kind, expected) in [(Category::Ip, 1), (Category::Phone, 0)] {
        search.request.scope[0].categories = vec![kind];
        for (annex_iii, has_other_targets) in [(false, true), (true, true), (true, false)] {
            let options = LetterRequest {
                code: Some("data_not_held".to_owned()),
                annex_iii,
                ..LetterRequest::default()
            };
            let coverage = Coverage {
                has_other_targets,
                ..Coverage::default()
            };
            let text = text_about(&search, &options, &coverage);
            assert_eq!(text.matches("Quellport").count(), expected, "{text}");
        }
    }

    search.request.scope[0].categories = vec![Category::Ip];
    let language = Language::German;
    let whole = at_desk(&search, Reply::nobody_found(&search, language), language);
    assert_eq!(whole.matches("Quellport").count(), 1, "{whole}");
}

#[test]
fn the_clerk_is_reminded_of_the_targets_that_a_search_leaves_open() {
    let mut search = view(RequestState::NoData);
    search.request.purpose = Purpose::Search;

    for has_other_targets in [true, false] {
        let coverage = Coverage {
            has_other_targets,
            ..Coverage::default()
        };
        let options = LetterRequest::default();
        let letter = super::write(&profile(), &options, &order(), Some(&search), &coverage);
        let warnings = letter.unwrap().warnings.join("\n");
        assert_eq!(warnings.contains("other targets"), has_other_targets);
    }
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

#[test]
fn a_denial_from_the_time_of_a_theft_has_a_reservation() {
    let no_data = view(RequestState::NoData);
    for (may_lack_records, code, has_reservation) in [
        (true, None, true),
        (false, None, false),
        (true, Some("overbroad"), false),
    ] {
        let coverage = Coverage {
            may_lack_records,
            ..Coverage::default()
        };
        for annex_iii in [false, true] {
            let options = LetterRequest {
                code: code.map(str::to_owned),
                annex_iii,
                ..LetterRequest::default()
            };
            let text = text_about(&no_data, &options, &coverage);
            let reservation = Language::German.of(letter::MAY_LACK_RECORDS);
            assert_eq!(text.contains(reservation), has_reservation, "{text}");
        }
    }
}

#[test]
fn a_loss_changes_a_denial_and_no_other_letter() {
    let coverage = Coverage {
        losses: vec![bailiwick_answer::cover::Period {
            from: Timestamp(0),
            to: Timestamp::from_seconds(60),
        }],
        ..Coverage::default()
    };

    let no_data = view(RequestState::NoData);
    for annex_iii in [false, true] {
        let mut options = LetterRequest {
            annex_iii,
            ..LetterRequest::default()
        };
        let text = text_about(&no_data, &options, &coverage);
        assert!(text.contains("Nach einem Ausfall"), "{text}");
        assert!(annex_iii || text.contains("Datenverlust möglich"), "{text}");
        assert!(!text.contains("keine Daten der verlangten Art"), "{text}");

        // A refusal reads the same whether or not records exist or were lost.
        options.code = Some("overbroad".to_owned());
        let [hedged, plain] =
            [&coverage, &Coverage::default()].map(|it| text_about(&no_data, &options, it));
        assert_eq!(hedged, plain);
    }
}
