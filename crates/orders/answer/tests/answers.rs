//! Tests the documents that an authority receives: refusal letters in every language, the European
//! form, and the answer package.
#![allow(deprecated, reason = "these tests check the writers behind the gate")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap is a failed test")]

use bailiwick_answer::authenticity::CertificateText;
use bailiwick_answer::cover::{AddressSearch, AddressUse, Cover, Lookup, Period};
use bailiwick_answer::grounds::Grounds;
use bailiwick_answer::impossibility::{Certificate, Impossibility};
use bailiwick_answer::letter::Letter;
use bailiwick_answer::package::{AnswerRecord, Manifest, package};
use bailiwick_answer::pdf::{print_letter, text_of};
use bailiwick_answer::{Heading, Language, Reply};
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::search::{GapCause, SearchGap};
use bailiwick_envelope::tags::sha256;
use bailiwick_types::{Category, Digest, Minute, Timestamp};

fn heading() -> Heading {
    let at = |text| Timestamp::parse_rfc3339(text).unwrap();
    Heading {
        sender: vec![
            "Example Messenger SAS".to_owned(),
            "1 rue Exemple, Paris".to_owned(),
        ],
        signatory: vec!["Zoë Example".to_owned(), "Head of Legal".to_owned()],
        authority: "Amtsgericht Berlin".to_owned(),
        reference: "2026/4711".to_owned(),
        case: "2026-0471".to_owned(),
        received_at: at("2026-12-20T10:00:00Z"),
        written_at: at("2026-12-22T10:00:00Z"),
    }
}

/// Returns a letter up to its closing phrase.
fn above_signature(letter: &str) -> &str {
    letter.rsplit_once("\n\n\n___").unwrap().0
}

/// Every refusal code and language gives a complete, distinct letter that names both file numbers.
#[test]
fn every_code_has_its_letter_in_every_language() {
    let mut seen = std::collections::BTreeSet::new();
    for code in RefusalCode::ALL {
        for language in Language::ALL {
            let letter = Letter::Refusal(code).write(&heading(), language);
            assert!(
                letter.contains("2026/4711") && letter.contains("2026-0471"),
                "{letter}"
            );
            assert!(!above_signature(&letter).contains("\n\n\n"), "{letter}");
            assert!(seen.insert(letter), "{} {language}", code.as_str());
        }
    }
}

/// The letter must not speak of the whole order, because the authority may have received records
/// for the other parts.
#[test]
fn a_letter_about_part_of_an_order_speaks_of_that_part() {
    for language in Language::ALL {
        for code in [RefusalCode::Overbroad, RefusalCode::DataNotHeld] {
            let texts = [false, true].map(|is_part| {
                let questions = Vec::new();
                let letter = Reply { code, questions }.letter(true, is_part);
                letter.write(&heading(), language)
            });

            let last = |text: &str| {
                above_signature(text)
                    .rsplit("\n\n")
                    .nth(1)
                    .map(str::to_owned)
            };
            assert_ne!(last(&texts[0]), last(&texts[1]), "{}", texts[1]);
        }
    }
}

#[test]
fn a_letter_that_denies_records_has_the_time_of_its_search() {
    let grounds = Grounds {
        searched_at: Timestamp::parse_rfc3339("2026-12-21T08:15:59Z").ok(),
        ..Grounds::default()
    };
    for language in Language::ALL {
        for (letter, is_denial) in [
            (Letter::NoData, true),
            (Letter::NoDataForPart, true),
            (Letter::NobodyFound, true),
            (Letter::PossiblyLost, true),
            (Letter::Refusal(RefusalCode::DataNotHeld), true),
            (Letter::Refusal(RefusalCode::Overbroad), false),
        ] {
            let text = letter.write_with(&heading(), &grounds, language);
            assert_eq!(text.contains("2026-12-21 08:15 UTC"), is_denial, "{text}");
        }
    }
}

#[test]
fn questions_are_listed_as_they_were_asked() {
    let questions = vec!["Which port?".to_owned(), "Which time zone?".to_owned()];
    let letter = Letter::Questions(questions).write(&heading(), Language::German);
    assert!(
        letter.contains("- Which port?\n- Which time zone?\n\nBis zu Ihrer Antwort"),
        "{letter}"
    );
    assert!(
        letter.contains("Anordnung eingegangen am 20. Dezember 2026"),
        "{letter}"
    );
}

#[test]
fn a_refusal_states_its_reasons_and_its_legal_basis() {
    let national = Grounds {
        issued_at: Timestamp::parse_rfc3339("2026-12-19T09:00:00Z").ok(),
        cited: Some("§ 100g StPO".to_owned()),
        custody: "DE".parse().ok(),
        rules: [15].into(),
        ..Grounds::default()
    };
    let european = |certificate| Grounds {
        certificate: Some(certificate),
        ..national.clone()
    };

    for (grounds, basis) in [
        (
            european(Certificate::Production),
            "2023/1543, Article 10(8) in conjunction with Article 5(2).",
        ),
        (
            european(Certificate::Preservation),
            "2023/1543, Article 11(7) in conjunction with Article 6(2).",
        ),
        (
            national.clone(),
            "2016/679, Article 6(1)). We have examined your order under the provisions that it cites: § 100g StPO.",
        ),
    ] {
        let letter = Letter::Refusal(RefusalCode::Overbroad);
        let letter = letter.write_with(&heading(), &grounds, Language::English);
        for said in [
            basis,
            "order of 19 December 2026",
            "Reason: The order asks for more",
            "The period that it covers is too long",
        ] {
            assert!(letter.contains(said), "{said}: {letter}");
        }
    }
}

fn form(code: RefusalCode) -> Impossibility {
    Impossibility {
        certificate: Certificate::Production,
        issued_at: Timestamp::parse_rfc3339("2026-12-19T09:00:00Z").ok(),
        validated_by: None,
        validating_reference: None,
        enforcing_authority: Some("Parquet de Paris".to_owned()),
        enforcing_reference: None,
        code,
        grounds: Grounds::default(),
        explanation: String::new(),
        questions: Vec::new(),
        is_preserved: Some(true),
    }
}

#[test]
fn the_box_about_traffic_data_is_ticked_only_for_the_offence_threshold() {
    for (rule, ticked) in [
        (10, "[x] the European Production Order to obtain traffic"),
        (11, "[x] Other reason"),
        (13, "[x] Other reason"),
    ] {
        let mut form = form(RefusalCode::OffenceNotCovered);
        form.grounds.rules.insert(rule);
        let text = form.write(&heading(), Language::English);
        assert!(text.contains(ticked), "{text}");
    }
}

#[test]
fn the_european_form_has_every_section_and_a_reason_for_every_code() {
    for code in RefusalCode::ALL {
        let text = form(code).write(&heading(), Language::English);
        let sections: Vec<&str> = text.split("\nSECTION ").skip(1).collect();
        let letters: String = sections.iter().map(|section| &section[..1]).collect();
        assert_eq!(letters, "ABCDEFGH");

        let ticks: Vec<usize> = sections
            .iter()
            .map(|section| section.matches("[x]").count())
            .collect();
        assert_eq!(ticks, [1, 0, 0, 1, 0, 0, 1, 0], "{text}");
        assert!(sections[1].contains("Date of issue of the EPOC/EPOC-PR: 19 December 2026"));
        assert!(sections[3].contains("Legal basis: Regulation (EU) 2023/1543, Article 1"));

        let is_for_a_lawyer = sections[4].contains("______");
        assert_eq!(
            is_for_a_lawyer,
            code == RefusalCode::ConflictOfLaw,
            "{text}"
        );
    }

    let mut heading = heading();
    heading
        .sender
        .extend(["Tel Aviv", "Tel.: +33 1 99 00 12 14", "legal@example.org"].map(str::to_owned));

    let text = form(RefusalCode::Overbroad).write(&heading, Language::English);
    for said in [
        "[x] Other reason, not listed under point (a):\n    The order asks for more data",
        "for its purpose. Please limit it to the persons, the period and the kinds of data that the case requires.\n\nSECTION G",
        "Address: 1 rue Exemple, Paris, Tel Aviv\nTel. No: +33 1 99 00 12 14\nFax No: ______\nEmail: legal@example.org\n",
    ] {
        assert!(text.contains(said), "{said}: {text}");
    }
}

/// With `BAILIWICK_TESTS_LETTERS` set to a folder, this test also saves the PDFs there.
#[test]
fn every_kind_of_letter_is_printed_in_any_script() {
    let heading = Heading {
        authority: "Εισαγγελία Πρωτοδικών Αθηνών, Τμήμα Διεθνούς Δικαστικής Συνδρομής και Ηλεκτρονικού Εγκλήματος\n\
                    Πρώην Σχολή Ευελπίδων, Κτίριο 16\n101 71 Αθήνα"
            .to_owned(),
        reference: "ΑΒΜ 12/Дело-7/令和8年(わ)第123号".to_owned(),
        ..heading()
    };

    let grounds = Grounds {
        issued_at: Timestamp::parse_rfc3339("2026-12-19T09:00:00Z").ok(),
        cited: Some("§ 100g Abs. 1 und § 101a StPO".to_owned()),
        custody: "DE".parse().ok(),
        rules: [15, 16].into(),
        ..Grounds::default()
    };

    let questions: Vec<String> = [
        "يرجى تحديد الحساب المقصود والفترة الزمنية المطلوبة بدقة، مع ذكر المنطقة الزمنية ورقم المنفذ لكل عنوان من العناوين الواردة في الأمر رقم 4711. ",
        "请说明该命令涉及的具体账户和时间段，并提供每个地址的准确时间、时区和源端口。",
        "영장이 대상으로 하는 계정과 기간을 정확히 알려 주시기 바랍니다. ",
        "कृपया स्पष्ट करें कि आदेश किस खाते और किस अवधि से संबंधित है। ",
        "โปรดระบุบัญชีและช่วงเวลาที่คำสั่งนี้เกี่ยวข้องให้ชัดเจนพร้อมเขตเวลา",
        "ہائی کورٹ / ঢাকা / சென்னை / አዲስ አበባ / ភ្នំពេញ / ရန်ကုန် / თბილისი / ירושלים ",
    ]
    .map(|sentence| sentence.repeat(2))
    .into();

    let gap = SearchGap::new(
        Category::Ip,
        GapCause::NoTokens,
        Minute(29_900_000),
        Minute(29_910_000),
    );
    let letters = [
        Letter::Refusal(RefusalCode::Overbroad),
        Letter::RefusalOfPart(RefusalCode::NotReachableUseMla),
        Letter::Questions(questions),
        Letter::NoData,
        Letter::NoDataForPart,
        Letter::NotSearched(vec![gap]),
    ];

    for language in Language::ALL {
        let forms = [RefusalCode::Overbroad, RefusalCode::ConflictOfLaw].map(form);
        let texts = letters
            .iter()
            .map(|letter| letter.write_with(&heading, &grounds, language))
            .chain(forms.iter().map(|form| form.write(&heading, language)));
        for (number, text) in texts.enumerate() {
            let printed = print_letter(&text);
            let read = text_of(&printed.bytes).unwrap();
            assert!(printed.escaped.is_empty(), "{read}");
            assert!(read.contains("令和8年") && !read.contains("==="), "{read}");

            if let Some(folder) = std::env::var_os("BAILIWICK_TESTS_LETTERS") {
                let name = format!("{number}-{language}.pdf");
                std::fs::write(std::path::Path::new(&folder).join(name), printed.bytes).unwrap();
            }
        }
    }
}

fn record(account: &str, value: &str, port: Option<u16>) -> AnswerRecord {
    AnswerRecord {
        account: account.to_owned(),
        unidentified_subject: None,
        found_by: None,
        kind: if value.starts_with('+') {
            "phone"
        } else {
            "ip"
        }
        .to_owned(),
        value: value.to_owned(),
        port,
        transport: None,
        event: None,
        at: "2026-12-01T08:00:00Z".to_owned(),
        accuracy_ms: None,
        from: None,
        until: None,
        at_least_until: None,
        elsewhere: bailiwick_answer::elsewhere::Elsewhere::default(),
        doubt: None,
        stored_from: None,
        stored_until: None,
        suspect: false,
        record: "0b1c".to_owned(),
        last_confirmation: None,
        account_deleted_at: None,
        earlier_account_deleted_at: None,
    }
}

#[test]
fn a_package_says_whose_each_record_is_and_can_be_made_again() {
    let records = vec![
        record("zoe", "192.0.2.7", None),
        record("=alice", "+33199001214", None),
        record("zoe", "2001:db8::7", None),
    ];
    let make = |salt: u8, records: Vec<AnswerRecord>| {
        let salt = Digest([salt; 32]);
        package(
            &heading(),
            &Cover::default(),
            Language::French,
            "25388b61",
            &salt,
            records,
        )
        .unwrap()
        .files
    };

    let files = make(1, records.clone());
    assert_eq!(make(1, records.iter().rev().cloned().collect()).len(), 4);
    assert_eq!(make(1, records.clone()), files, "the same bytes");

    // The salt changes the manifest, so guessing records is not enough to match the hash in the
    // audit log.
    let salted = make(2, records);
    assert_eq!(salted[..3], files[..3]);
    assert_ne!(salted[3], files[3]);

    let file = |name: &str| &files.iter().find(|file| file.name == name).unwrap().bytes;
    let table = std::str::from_utf8(file("records.csv")).unwrap();
    assert!(table.contains("'=alice,phone,'+33199001214"), "{table}");

    let read: Vec<AnswerRecord> = serde_json::from_slice(file("records.json")).unwrap();
    assert_eq!(read[0].account, "=alice");
    let manifest: Manifest = serde_json::from_slice(file("manifest.json")).unwrap();
    for listed in &manifest.files {
        assert_eq!(listed.sha256, sha256(file(&listed.name)).to_string());
    }

    assert_eq!(manifest.files.len(), 3);
    assert_eq!(manifest.sender, heading().sender);
    assert_eq!(manifest.recipient.join("\n"), heading().authority);
    assert_eq!(manifest.available_from, heading().written_at.to_string());
    assert!(manifest.delivery.contains("sent by the provider"));

    let earlier = r#"{"format":"","request":"","reference":"4711","salt":"","files":[]}"#;
    assert_eq!(
        serde_json::from_str::<Manifest>(earlier).unwrap().reference,
        "4711"
    );

    let page = text_of(file("answer.pdf")).unwrap();
    let row = "\n192.0.2.7\n2026-12-01 08:00:00\ninconnu\ninconnu\ninconnu\ninconnu\n";
    assert!(page.contains("\nzoe\n") && page.contains(row), "{page}");
}

/// The authority already knows the phone number and is asking for the account. The answer must not
/// present the number as the account.
#[test]
fn found_subject_lists_account_and_search_identifier() {
    let found = |account: &str, number: &str| AnswerRecord {
        found_by: Some(number.to_owned()),
        ..record(account, number, None)
    };
    let records = vec![
        found("alice", "+33199001214"),
        found("not known (subject 0b1c)", "+33199001215"),
    ];

    let salt = Digest([1; 32]);
    let files = package(
        &heading(),
        &Cover::default(),
        Language::German,
        "25388b61",
        &salt,
        records,
    )
    .unwrap()
    .files;
    let text = |at: usize| String::from_utf8_lossy(&files[at].bytes).into_owned();
    let table = text(0);
    assert!(table.contains(",record,found_by\n"), "{table}");
    assert!(table.contains("\nalice,phone,'+33199001214,"), "{table}");
    assert!(
        table.ends_with("0b1c,'+33199001215\n") && !table.contains("\n'+33"),
        "{table}"
    );

    let page = text_of(&files[2].bytes).unwrap();
    for said in ["\nalice\n", "\nKonto nicht bekannt (subject 0b1c)\n"] {
        assert!(page.contains(said), "{said}");
    }
}

#[test]
fn a_package_says_if_it_covers_only_a_part_of_the_period() {
    let months = |[from, to]: [u8; 2]| {
        let start =
            |month| Timestamp::parse_rfc3339(&format!("2026-{month:02}-01T00:00:00Z")).unwrap();
        Period {
            from: start(from),
            to: start(to),
        }
    };

    for (searched, is_partial) in [([1, 7], false), ([1, 4], true), ([4, 7], true)] {
        let cover = Cover {
            ordered: Some(months([1, 7])),
            asked: vec![Lookup {
                account: "ada".to_owned(),
                kind: Category::Ip,
                period: months(searched),
            }],
            ..Cover::default()
        };

        let records = vec![record("ada", "192.0.2.7", Some(40123))];
        let request = "25388b61".repeat(8);
        let salt = Digest([1; 32]);
        let package = package(
            &heading(),
            &cover,
            Language::English,
            &request,
            &salt,
            records,
        )
        .unwrap();
        let text = text_of(&package.files[2].bytes).unwrap();
        assert_eq!(text.contains("covers only a part"), is_partial, "{text}");
    }
}

#[test]
fn an_answer_restates_its_order_and_says_what_was_not_found() {
    let at = |text| Timestamp::parse_rfc3339(text).unwrap();
    let period = Period {
        from: at("2026-11-01T00:00:00Z"),
        to: at("2026-12-02T18:30:00Z"),
    };
    let asked = |account: &str| {
        Category::ALL.map(|kind| Lookup {
            account: account.to_owned(),
            kind,
            period,
        })
    };

    let cover = Cover {
        legal_basis: Some("§ 100j StPO".to_owned()),
        issued_at: Some(at("2026-12-19T09:00:00Z")),
        ordered: Some(period),
        is_current: false,
        custody: "DE".parse().ok(),
        asked: ["Иван", "Петр", "محمد", "Łukasz", "王伟𓀀"]
            .map(asked)
            .concat(),
        left_out: vec!["Νίκος".to_owned()],
        forum: "DE".parse().ok(),
        ..Cover::default()
    };

    let heading = Heading {
        reference: "ΑΒΜ 12/Дело-7/قضية".to_owned(),
        ..heading()
    };
    let records = vec![
        record("Иван", "+4915112345622", None),
        record("Иван", "192.0.2.7", Some(40123)),
        record("Иван", "2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff", None),
        record("محمد", "+4915112345623", None),
        record("Łukasz", "+48512345678", None),
        record("王伟𓀀", "192.0.2.8", None),
    ];

    let request = "25388b61".repeat(8);
    let make = |language| {
        let salt = Digest([1; 32]);
        package(&heading, &cover, language, &request, &salt, records.clone()).unwrap()
    };
    let package = make(Language::English);
    assert_eq!(package.escaped, ['𓀀'].into());

    let text = text_of(&package.files[2].bytes).unwrap();
    let searched = "2026-11-01 00:00 – 2026-12-02 18:30";
    for said in [
        "Example Messenger SAS\n1 rue Exemple, Paris\nAmtsgericht Berlin\n",
        "Your reference:\nΑΒΜ 12/Дело-7/ةيضق\n",
        "Order issued on\n19 December 2026\nLegal basis:\n§ 100j StPO\n",
        &format!("Period considered (UTC):\n{searched}\n"),
        &format!("Иван\nIP addresses\n{searched}\n2\n"),
        &format!("Петр\nPhone numbers\n{searched}\nnone\n"),
        "Our search found no such records",
        "does not cover:\nΝίκος\n",
        "\nŁukasz\nPhone number\n",
        "\nدمحم\nPhone number\n",
        "\n王伟[U+13000]\nIP address\n",
        "printed as Unicode code points",
        "Certificate of authenticity",
        &format!("records.csv\n{}\n", sha256(&package.files[0].bytes)),
    ] {
        assert!(text.contains(said), "{said}: {text}");
    }

    assert_eq!(text.matches("Zoë Example\nHead of Legal\n").count(), 2);
    for language in Language::ALL {
        let other = make(language);
        assert_eq!(other.escaped, package.escaped, "our own texts need none");
        if let Some(folder) = std::env::var_os("BAILIWICK_TESTS_LETTERS") {
            let path = std::path::Path::new(&folder).join(format!("answer-{language}.pdf"));
            std::fs::write(path, &other.files[2].bytes).unwrap();
        }
    }
}

#[test]
fn a_number_is_listed_once_with_its_start_and_end() {
    let number = |value, from: &str, until: Option<&str>| AnswerRecord {
        from: Some(from.to_owned()),
        until: until.map(str::to_owned),
        ..record("zoe", value, None)
    };

    let [start, change] = ["2021-03-01T10:00:00Z", "2026-05-02T11:30:00Z"];
    let current = number("+33199001215", change, None);
    let records = vec![
        number("+33199001214", start, Some(change)),
        current.clone(),
        current,
    ];

    let salt = Digest([1; 32]);
    let files = package(
        &heading(),
        &Cover::default(),
        Language::English,
        "25388b61",
        &salt,
        records,
    )
    .unwrap()
    .files;
    let table = String::from_utf8_lossy(&files[0].bytes);
    assert_eq!(table.lines().count(), 3, "{table}");
    assert!(
        table.contains(",record,from,until,at_least_until\n"),
        "{table}"
    );
    assert!(table.contains(&format!(",{start},{change},\n")), "{table}");

    let text = text_of(&files[2].bytes).unwrap();
    let rows = "+33199001214 2021-03-01 10:00 2026-12-01 08:00:00 2026-05-02 11:30 unknown \
                +33199001215 2026-05-02 11:30 2026-12-01 08:00:00 no end was reported";
    assert!(text.replace('\n', " ").contains(rows), "{text}");
}

#[test]
fn a_later_confirmation_is_stated_in_place_of_an_end() {
    let mut number = record("zoe", "+33199001214", None);
    number.from = Some("2026-05-02T11:30:00Z".to_owned());
    let [table, text] = csv_and_text(&Cover::default(), Language::English, vec![number.clone()]);
    assert!(
        text.contains("no end was reported in this jurisdiction"),
        "{text}"
    );
    assert!(
        !table.contains("again") && !text.contains("could not ask"),
        "{table}"
    );

    number.elsewhere.confirmed_again = Some("2026-12-02T09:41:00Z".to_owned());
    number.elsewhere.not_asked_elsewhere = true;
    let [table, text] = csv_and_text(&Cover::default(), Language::English, vec![number]);
    assert!(
        table.contains(",confirmed_again,not_asked_elsewhere\n"),
        "{table}"
    );
    assert!(
        table.ends_with(":00Z,2026-12-02T09:41:00Z,true\n"),
        "{table}"
    );

    for sentence in [
        "a number was reported again for 2026-12-02 09:41.",
        "We could not ask every other jurisdiction",
    ] {
        assert!(text.contains(sentence), "{sentence}: {text}");
    }

    assert!(!text.contains("no end was reported"), "{text}");
}

#[test]
fn a_number_that_ended_and_came_back_within_a_minute_is_listed_twice() {
    let minute = "2026-05-02T11:30:00Z";
    let number = |at: &str, until: Option<&str>| AnswerRecord {
        at: at.to_owned(),
        from: Some(minute.to_owned()),
        until: until.map(str::to_owned),
        ..record("zoe", "+33199001214", None)
    };
    let records = vec![
        number("2026-05-02T11:30:29.700Z", None),
        number("2026-05-02T11:30:29Z", Some(minute)),
    ];
    let [table, _] = csv_and_text(&Cover::default(), Language::English, records);
    let ended = format!(",{minute},{minute},");
    let has_end = table.lines().skip(1).map(|line| line.contains(&ended));
    assert_eq!(Vec::from_iter(has_end), [true, false], "{table}");
}

/// Builds an answer, and returns its CSV file and the text of its PDF on one line.
fn csv_and_text(cover: &Cover, language: Language, records: Vec<AnswerRecord>) -> [String; 2] {
    let salt = Digest([1; 32]);
    let files = package(&heading(), cover, language, "25388b61", &salt, records)
        .unwrap()
        .files;
    let text = text_of(&files[2].bytes).unwrap();
    // A page's foot can interrupt a sentence.
    let lines: Vec<&str> = text
        .lines()
        .filter(|line| *line != heading().reference && !line.contains(" / "))
        .collect();
    [
        String::from_utf8(files[0].bytes.clone()).unwrap(),
        lines.join(" "),
    ]
}

/// Returns a login of 1 December at 08:00 that was stored between these times of that month.
fn stored_login(from: &str, until: &str) -> AnswerRecord {
    AnswerRecord {
        stored_from: Some(format!("2026-12-{from}:00Z")),
        stored_until: Some(format!("2026-12-{until}:00Z")),
        ..record("zoe", "192.0.2.7", Some(4711))
    }
}

/// Gives each login its own port, because identical logins are listed once.
fn distinct(mut logins: Vec<AnswerRecord>) -> Vec<AnswerRecord> {
    for (port, login) in (5000..).zip(&mut logins) {
        login.port = Some(port);
    }
    logins
}

#[test]
fn a_login_that_was_stored_several_times_is_listed_once() {
    let copy = |id: &str, until: &str| AnswerRecord {
        record: id.to_owned(),
        ..stored_login("01T07:58", until)
    };
    let changed = |id: &str, change: fn(&mut AnswerRecord)| {
        let mut login = copy(id, "01T08:05");
        change(&mut login);
        login
    };
    let records = vec![
        copy("retry", "01T09:10"),
        changed("forged", |login| login.suspect = true),
        copy("first", "01T08:10"),
        changed("port", |login| login.port = Some(4712)),
        changed("address", |login| login.value = "192.0.2.8".to_owned()),
        changed("account", |login| login.account = "zora".to_owned()),
    ];

    let [csv, text] = csv_and_text(&Cover::default(), Language::English, records);
    let ids: Vec<_> = csv
        .lines()
        .filter_map(|line| line.split(',').nth(8))
        .collect();
    assert_eq!(ids, ["record", "first", "port", "address", "account"]);
    assert!(text.contains("Number of records: 4 "), "{text}");
}

#[test]
fn only_a_record_that_was_stored_at_once_is_certified_as_contemporaneous() {
    let claims = ["at or near", "were stored later", "does not show how soon"];
    for (record, claim, cell) in [
        (
            stored_login("01T07:58", "01T08:10"),
            0,
            "2026-12-01 07:58 – 08:10",
        ),
        (
            stored_login("01T09:00", "01T10:00"),
            0,
            "2026-12-01 09:00 – 10:00",
        ),
        (
            stored_login("01T09:01", "01T10:01"),
            1,
            "09:01 – 10:01 (stored later)",
        ),
        (
            stored_login("20T23:55", "21T00:05"),
            1,
            "23:55 – 2026-12-21 00:05 (stored later)",
        ),
        (
            record("zoe", "192.0.2.7", Some(4711)),
            2,
            "4711 unknown unknown",
        ),
    ] {
        let [_, text] = csv_and_text(&Cover::default(), Language::English, vec![record]);
        assert!(text.contains(cell), "{cell}: {text}");
        assert_eq!(text.contains("(stored later)"), claim == 1, "{text}");
        for (index, words) in claims.iter().enumerate() {
            assert_eq!(text.contains(words), index == claim, "{words}: {text}");
        }
    }
}

#[test]
fn a_record_from_the_time_of_a_theft_is_marked_and_not_certified() {
    let forged = AnswerRecord {
        suspect: true,
        ..stored_login("01T07:58", "01T08:10")
    };
    let [table, text] = csv_and_text(&Cover::default(), Language::English, vec![forged]);
    assert!(
        table.contains(",suspect\n") && table.ends_with(",true\n"),
        "{table}"
    );
    assert!(text.contains("08:10 (may be forged)"), "{text}");
    assert!(
        text.contains("unauthorised") && !text.contains("at or near"),
        "{text}"
    );
}

/// A mark covers a whole session, or an unknown time, so the record can be from before the theft.
#[test]
fn a_marked_record_is_not_said_to_be_from_the_time_of_the_theft() {
    let forged = AnswerRecord {
        suspect: true,
        stored_from: None,
        ..stored_login("01T07:58", "01T08:10")
    };
    let [_, text] = csv_and_text(&Cover::default(), Language::English, vec![forged]);
    assert!(text.contains("unknown (may be forged)"), "{text}");
    assert!(text.contains("Records that may have been stored"), "{text}");
}

#[test]
fn the_certificate_counts_prompt_and_late_records_separately() {
    let late = stored_login("20T10:00", "20T10:10");
    let records = distinct(vec![
        stored_login("01T08:00", "01T08:10"),
        late.clone(),
        late,
    ]);
    for language in Language::ALL {
        let [table, text] = csv_and_text(&Cover::default(), language, records.clone());
        let prompt = language.of(["two hours: 1.", "deux heures : 1.", "zwei Stunden: 1."]);
        let late = language.of(["system: 2.", "système : 2.", "System: 2."]);
        assert!(text.contains(prompt) && text.contains(late), "{text}");
        assert!(
            table.contains(",record,stored_from,stored_until\n"),
            "{table}"
        );
        assert!(
            table.ends_with(",2026-12-20T10:00:00Z,2026-12-20T10:10:00Z\n"),
            "{table}"
        );
    }
}

fn found_by_address(record: AnswerRecord) -> AnswerRecord {
    AnswerRecord {
        found_by: (record.account == "zoe").then(|| "192.0.2.7".to_owned()),
        ..record
    }
}

/// Returns the cover of an order that names port 52002 of an address that two accounts used.
fn shared_address(at: &str) -> Cover {
    Cover {
        addresses: vec![AddressSearch {
            other_ports: 0,
            other_logins: Vec::new(),
            address: "192.0.2.7".parse().unwrap(),
            ordered: vec![AddressUse {
                port: Some(52002),
                at: Timestamp::parse_rfc3339(at).ok(),
                is_whole_minute: false,
            }],
            accounts_found: Some(2),
            accounts: vec!["zoe".to_owned()],
        }],
        ..Cover::default()
    }
}

#[test]
fn an_address_is_attributed_with_a_warning_if_the_login_may_be_forged() {
    for suspect in [false, true] {
        let login = AnswerRecord {
            suspect,
            ..found_by_address(record("zoe", "192.0.2.7", Some(52002)))
        };
        let cover = shared_address("2026-12-01T08:00:00Z");
        let [_, text] = csv_and_text(&cover, Language::English, vec![login]);
        let warning = "uses of this address may be forged";
        assert_eq!(text.contains(warning), suspect, "{text}");
    }
}

#[test]
fn the_letter_compares_the_login_that_matched_with_the_order() {
    let warnings = [
        "differs from the one in your order",
        "does not establish",
        "at the time in your order",
    ];

    let login = |port| record("zoe", "192.0.2.7", port);
    let same_second = "2026-12-01T08:00:00.7Z";
    let mut busy = vec![login(Some(41001)); 6];
    busy.push(login(Some(52002)));

    let others = vec![
        record("zoe", "+33199001214", None),
        record("zoe", "192.0.2.8", Some(52002)),
        record("alice", "192.0.2.7", Some(52002)),
    ];
    for (at, records, row, warning) in [
        (
            same_second,
            vec![login(Some(52002))],
            "2026-12-01 08:00:00 52002 unknown same port, same second",
            None,
        ),
        (
            same_second,
            busy,
            "your order 2026-12-01 08:00:00 52002 unknown same port",
            None,
        ),
        (
            same_second,
            vec![login(Some(41001))],
            "08:00:00 41001 unknown different port, same second",
            Some(0),
        ),
        (
            same_second,
            vec![login(None)],
            "08:00:00 unknown unknown port not compared",
            Some(1),
        ),
        (
            same_second,
            others,
            "We do not know the port or the second",
            Some(1),
        ),
        (
            same_second,
            Vec::new(),
            "We do not know the port or the second",
            Some(1),
        ),
        (
            "2026-12-01T08:00:01Z",
            vec![login(Some(52002))],
            "52002 unknown same port, different time",
            Some(2),
        ),
    ] {
        let records = records.into_iter().map(found_by_address).collect();
        let [_, text] = csv_and_text(&shared_address(at), Language::English, records);
        let (letter, annex) = text.split_once("Zoë Example").unwrap();
        for said in [
            row,
            "Your order names: port 52002, 2026-12-01 08:00:0",
            "Accounts found: 2 Of these, in this answer: 1",
        ] {
            assert!(annex.contains(said), "{said}: {annex}");
        }

        for (index, words) in warnings.iter().enumerate() {
            assert_eq!(
                letter.contains(words),
                warning == Some(index),
                "{words}: {letter}"
            );
        }
    }
}

#[test]
fn the_letter_says_what_is_not_known_about_an_address() {
    let mut cover = shared_address("");
    cover.addresses[0].ordered.clear();
    cover.addresses[0].accounts_found = None;

    let records = vec![found_by_address(record("zoe", "192.0.2.7", Some(41001)))];
    for language in Language::ALL {
        let [_, text] = csv_and_text(&cover, language, records.clone());
        for said in [
            ["found: unknown", "trouvés : inconnu", "Konten: unbekannt"],
            [
                "41001 unknown port not compared",
                "41001 inconnu port non comparé",
                "41001 unbekannt Port nicht verglichen",
            ],
            [
                "does not establish",
                "n'établit pas que ce compte",
                "belegt nicht",
            ],
        ] {
            assert!(text.contains(language.of(said)), "{text}");
        }
    }
}

/// Every rule that shares its code with another is explained in its own words.
#[test]
fn a_refusal_gives_the_reason_and_the_remedy_of_the_rule_that_failed() {
    use RefusalCode::*;

    let letter = |rule: u8, code: RefusalCode, language: Language| {
        let grounds = Grounds {
            certificate: Some(Certificate::Production),
            rules: [rule].into(),
            ..Grounds::default()
        };
        Letter::Refusal(code).write_with(&heading(), &grounds, language)
    };

    let mut seen = std::collections::BTreeSet::new();
    for (rule, code, said, unsaid) in [
        (
            1,
            InvalidIssuingAuthority,
            "not currently registered",
            "Article 4",
        ),
        (1, Authenticity, "whose identity", "registered channel"),
        (7, Expired, "period of validity", "disagree"),
        (12, PoliticalOffence, "disclosure policy", "Article 5"),
        (2, Authenticity, "electronic signature", "validating"),
        (4, ServiceNotCovered, "type of order cannot", "Article 2"),
        (
            5,
            InvalidIssuingAuthority,
            "order issued by",
            "order validated",
        ),
        (
            6,
            InvalidIssuingAuthority,
            "order validated by",
            "prosecutor",
        ),
        (6, Authenticity, "validating authority", "comes from"),
        (7, Authenticity, "certificate", "comes from"),
        (10, OffenceNotCovered, "seriousness", "terms of service"),
        (
            11,
            OffenceNotCovered,
            "where we are established",
            "Article 5",
        ),
        (
            12,
            OffenceNotCovered,
            "do not disclose data for",
            "Article 5",
        ),
        (13, OffenceNotCovered, "terms of service", "Article 5"),
        (13, NotSuspect, "a victim or a witness", "does not state"),
        (15, Overbroad, "a shorter period", "persons"),
        (16, Overbroad, "too many persons", "too long"),
        (17, ServiceNotCovered, "search by phone number", "Article 2"),
        (21, Authenticity, "emergency order", "registered channel"),
        (22, InvalidIssuingAuthority, "within the time", "prosecutor"),
    ] {
        let text = letter(rule, code, Language::English);
        assert!(text.contains(said), "R{rule}: {text}");
        for claim in [unsaid, "subscriber data"] {
            assert!(!text.contains(claim), "R{rule}: {text}");
        }

        assert_eq!(text.contains("serious"), rule == 10, "{text}");
        for language in Language::ALL {
            let text = letter(rule, code, language);
            assert_ne!(text, letter(0, code, language));
            assert!(seen.insert(text), "R{rule} {language}");
        }
    }
}

#[test]
fn every_refusal_that_rests_on_an_assessment_says_what_the_authority_can_do() {
    use RefusalCode::*;

    for code in RefusalCode::ALL {
        for rule in 0..=30 {
            let grounds = Grounds {
                rules: [rule].into(),
                ..Grounds::default()
            };
            let text = Letter::Refusal(code).write_with(&heading(), &grounds, Language::English);
            let is_fact = matches!(code, DataNotHeld | DeFactoImpossibility);
            assert_eq!(text.to_lowercase().contains("please"), !is_fact, "{text}");
        }
    }
}

#[test]
fn only_a_refusal_about_the_offence_quotes_it() {
    use RefusalCode::*;

    for (rule, code, is_quoted) in [
        (Some(10), OffenceNotCovered, true),
        (Some(11), OffenceNotCovered, true),
        (Some(12), FundamentalRights, true),
        (None, PoliticalOffence, true),
        (Some(15), Overbroad, false),
    ] {
        let grounds = Grounds {
            offence: Some("ü".repeat(301)),
            cited: Some("Regulation (EU) 2016/679, Article 15".to_owned()),
            rules: rule.into_iter().collect(),
            ..Grounds::default()
        };
        let text = Letter::Refusal(code).write_with(&heading(), &grounds, Language::German);
        let quoted = format!("„{}…“.", "ü".repeat(300));
        assert_eq!(text.contains(&quoted), is_quoted, "{text}");
        assert!(text.contains(": Verordnung (EU) 2016/679, Artikel 15."));
    }
}

#[test]
fn the_first_page_of_an_answer_names_the_number_and_the_time_that_were_asked_about() {
    let at = |text| Timestamp::parse_rfc3339(text).unwrap();
    let cover = Cover {
        legal_basis: Some("Regulation (EU) 2023/1543".to_owned()),
        is_current: true,
        asked: vec![Lookup {
            account: "zoe".to_owned(),
            kind: Category::Phone,
            period: Period {
                from: at("2026-12-21T20:43:00Z"),
                to: at("2026-12-21T20:44:00Z"),
            },
        }],
        ..Cover::default()
    };

    let found = AnswerRecord {
        found_by: Some("+33199001214".to_owned()),
        ..record("zoe", "+33199001214", None)
    };
    for language in Language::ALL {
        let salt = Digest([1; 32]);
        let records = vec![found.clone()];
        let made = package(&heading(), &cover, language, "25388b61", &salt, records).unwrap();
        let text = text_of(&made.files[2].bytes).unwrap();
        let (letter, annex) = text.split_once("Zoë Example").unwrap();

        let kind = language.of([
            "Number on record",
            "Numéro enregistré",
            "Hinterlegte Nummer",
        ]);

        let law = language.of(["Regulation (EU)", "règlement (UE)", "Verordnung (EU)"]);
        let lookup = format!("\nzoe\n{kind}\n2026-12-21 20:43\n1\n");
        assert!(annex.contains(&lookup), "{annex}");

        for said in [
            "\n+33199001214\n",
            ": zoe.",
            ": +33199001214\n",
            &format!("\n{law} 2023/1543\n"),
        ] {
            assert!(letter.contains(said), "{said}: {letter}");
        }

        if let Some(folder) = std::env::var_os("BAILIWICK_TESTS_LETTERS") {
            let path = std::path::Path::new(&folder).join(format!("current-{language}.pdf"));
            std::fs::write(path, &made.files[2].bytes).unwrap();
        }
    }
}

#[test]
fn the_form_ticks_no_box_whose_words_are_untrue() {
    let mut unregistered = form(RefusalCode::InvalidIssuingAuthority);
    unregistered.grounds.rules.insert(1);
    let mut search = form(RefusalCode::ServiceNotCovered);
    search.grounds.rules.insert(17);
    let mut by_a_reviewer = form(RefusalCode::OffenceNotCovered);
    by_a_reviewer.grounds.is_for_identity = true;
    for form in [unregistered, search, by_a_reviewer] {
        let text = form.write(&heading(), Language::English);
        let is_other = text.contains("[x] Other reason") && text.contains("Article 10(8).");
        assert!(is_other, "{text}");
    }
}

#[test]
fn every_file_of_an_answer_says_that_a_loss_can_affect_it() {
    let at = |text| Timestamp::parse_rfc3339(text).unwrap();
    let from = "2026-12-02T10:00:00Z";
    let until = "2026-12-02T11:30:00Z";
    let cover = Cover {
        losses: vec![Period {
            from: at(from),
            to: at(until),
        }],
        ..Cover::default()
    };

    let login = record("zoe", "192.0.2.7", Some(4711));
    let number = AnswerRecord {
        kind: "phone".to_owned(),
        found_by: Some("+33199001214".to_owned()),
        from: Some("2026-12-01T08:00:00Z".to_owned()),
        ..record("zoe", "+33199001214", None)
    };
    let records = vec![login.clone(), number];

    for (language, said) in [
        (
            Language::English,
            ["and 2026-12-02 11:30", "lost data. The", "the wrong one"],
        ),
        (
            Language::French,
            ["et 2026-12-02 11:30", "donc incertains", "mauvais compte"],
        ),
        (
            Language::German,
            ["und 2026-12-02 11:30", "deshalb unsicher", "falschen Konto"],
        ),
    ] {
        let [table, text] = csv_and_text(&cover, language, records.clone());
        let marks = table.lines().map(|line| line.rsplit(',').next().unwrap());
        assert!(marks.eq(["period_uncertain", "false", "true"]), "{table}");
        for words in said {
            assert_eq!(text.matches(words).count(), 1, "{words}: {text}");
        }
    }

    let [_, text] = csv_and_text(&cover, Language::English, records.clone());
    assert!(text.contains("(uncertain)"), "{text}");
    assert!(text.contains("and are part of this certificate"), "{text}");

    let [table, text] = csv_and_text(&cover, Language::English, vec![login]);
    assert!(text.contains("may have lost") && !text.contains("wrong one"));
    assert!(!table.contains("uncertain") && !text.contains("uncertain"));

    let json = |cover: &Cover| {
        let english = Language::English;
        let salt = Digest([1; 32]);
        let made = package(&heading(), cover, english, "25", &salt, records.clone());
        let files = made.unwrap().files;
        [1, 3].map(|file| serde_json::from_slice::<serde_json::Value>(&files[file].bytes).unwrap())
    };

    let [listed, manifest] = json(&cover);
    assert_eq!(listed[1]["period_uncertain"], true);
    let losses = serde_json::json!([{ "stored_from": from, "stored_until": until }]);
    assert_eq!(manifest["possible_losses"], losses);

    let [listed, manifest] = json(&Cover::default());
    assert!(listed[1]["period_uncertain"].is_null() && manifest["possible_losses"].is_null());
}

fn order_of(state: &str) -> Cover {
    Cover {
        forum: Some(state.parse().unwrap()),
        ..Cover::default()
    }
}

/// Returns one login each that was stored late, at an unknown time, and during a theft.
fn doubtful_logins() -> Vec<AnswerRecord> {
    let forged = AnswerRecord {
        suspect: true,
        ..stored_login("01T07:58", "01T08:10")
    };
    let unknown = record("zoe", "192.0.2.7", Some(4711));
    distinct(vec![stored_login("20T10:00", "20T10:10"), unknown, forged])
}

#[test]
fn only_a_us_order_gets_the_clauses_for_us_courts() {
    let mut records = doubtful_logins();
    records.push(stored_login("01T07:58", "01T08:10"));
    let [_, us] = csv_and_text(&order_of("US"), Language::English, records.clone());
    let [_, british] = csv_and_text(&order_of("GB"), Language::English, records.clone());
    for clause in [
        "4. I am the custodian",
        "6. Records that the provider's systems stored at or near the time",
        "two hours: 1. 7. For the records that statement 6 counts, and for no others",
        "a person with knowledge of those matters",
        "regularly conducted business activity",
        "was a regular practice",
        "duplicates of the stored originals. 8. Records that were stored later",
        "(country), and a false statement in this certificate would subject me to criminal penalty",
        "under penalty of perjury under the laws of the United States of America",
    ] {
        assert!(us.contains(clause), "{clause}: {us}");
        assert!(!british.contains(clause), "{clause}: {british}");
    }

    for language in Language::ALL {
        let [_, text] = csv_and_text(&order_of("US"), language, records.clone());
        let reference = language.of(["statement 6 counts", "au point 6,", "Nummer 6 gezählten"]);
        assert!(text.contains(reference) && !text.contains("[U+"), "{text}");
    }
}

#[test]
fn no_states_text_vouches_for_a_record_that_was_not_stored_promptly() {
    let own = Cover {
        certificate_text: Some(CertificateText {
            prompt_records: vec!["Making them was a regular practice.".to_owned()],
            declaration: vec!["I know the penalty of perjury.".to_owned()],
            ..CertificateText::default()
        }),
        ..order_of("IN")
    };

    for cover in [order_of("US"), own] {
        for records in [doubtful_logins(), Vec::new()] {
            let reservations = records.len();
            let [_, text] = csv_and_text(&cover, Language::English, records);
            assert!(text.contains("penalty of perjury"), "{text}");
            assert!(!text.contains("regular practice"), "{text}");
            assert!(!text.contains("at or near"), "{text}");
            assert_eq!(text.matches("I do not certify").count(), reservations);
        }
    }
}
