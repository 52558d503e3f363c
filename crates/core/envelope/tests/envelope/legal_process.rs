//! Tests the signed objects of the legal process. Each has exactly one encoding, a signature that
//! covers every field, and its own domain tag.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::approval::{
    Approval, ApprovalStatement, Decision, DecisionSignature, RefusalCode,
};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms, ReviewQuorum};
use bailiwick_envelope::change::{
    AuthorityChange, EnteredFor, LoggedOrder, PolicyChange, PreservationChange, PreservationPhase,
    SubjectErasure,
};
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::hold::CapsuleStatement;
use bailiwick_envelope::index::{PeriodIndex, Tombstones};
use bailiwick_envelope::leaf::{LeafContent, LeafKind, OpenedLeaf};
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::order::{CaseDocument, FINDINGS_BYTES, OrderDocument};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::tally::CaseEvent;
use bailiwick_envelope::ticket::{
    OrderTicket, OrderValidation, TicketError, TicketPriority, order_digest,
};
use bailiwick_envelope::{
    Canonical, DecodeError, Encoder, HashTag, HpkeTag, IdentityKey, MacTag, Signature,
    SignatureTag, SigningKey,
};
use bailiwick_types::limits::ORDER_BYTES;
use bailiwick_types::{
    Category, Digest, HoldId, KeyId, Minute, Name, RequestId, Role, SelectionId, Slot, Timestamp,
};

const ORDER: &[u8] = br#"{"reference":"2026/1"}"#;
const SALT: [u8; 32] = [0x51; 32];
const AT: Timestamp = Timestamp(1_764_000_000_000_000);

fn key(seed: u8) -> SigningKey {
    SigningKey::from_bytes(&[seed; 32])
}

fn name(text: &str) -> Name {
    text.parse().expect("a name")
}

fn slot(number: u8) -> Slot {
    Slot::new(number).expect("1 to 7")
}

fn unsigned_ticket() -> OrderTicket {
    OrderTicket {
        forum: "FR".parse().expect("France"),
        instrument: name("epoc"),
        authority: name("parquet-paris"),
        officer: name("officer-1"),
        order: order_digest(ORDER, &SALT),
        priority: TicketPriority::Routine,
        signature: None,
    }
}

fn validation() -> OrderValidation {
    OrderValidation::sign(name("court-paris"), unsigned_ticket().order, AT, &key(2))
}

fn statement(stated: Stated) -> CaseStatement {
    CaseStatement::sign(RequestId([1; 32]), stated, name("intake-1"), AT, &key(3))
}

fn assessment(disposition: AssessedDisposition) -> Assessment {
    let unsigned = Assessment {
        request: RequestId([1; 32]),
        role: Role::LegalReview,
        slot: slot(2),
        disposition,
        findings: Digest([9; 32]),
        terms: CaseTerms {
            panel: 2,
            ..CaseTerms::default()
        },
        quorum: ReviewQuorum::default(),
        notice: NoticeTerms::default(),
        at: AT,
        signature: Signature([0; 64]),
    };
    Assessment::sign(unsigned, &key(4))
}

fn panel_decision(decision: Decision) -> PanelDecision {
    let unsigned = PanelDecision {
        request: RequestId([1; 32]),
        selection: SelectionId([2; 32]),
        seat: slot(1),
        decision,
        checklist: Digest([3; 32]),
        at: AT,
        key: IdentityKey([0; 32]),
        signature: DecisionSignature::MISSING,
    };
    PanelDecision::sign(unsigned, &key(5))
}

fn document(case: Option<CaseDocument>) -> OrderDocument {
    OrderDocument {
        reference: "2026/1".to_owned(),
        pseudonym_version: 1,
        accounts: vec!["account-1".to_owned()],
        attachments: vec![Digest([7; 32])],
        salt: [8; 32],
        case,
    }
}

fn case() -> CaseDocument {
    CaseDocument {
        order: ORDER.to_vec(),
        order_salt: SALT,
        ticket: unsigned_ticket().sign(&key(1), AT),
        validation: Some(validation()),
        findings: vec![1, 2, 3],
    }
}

/// Asserts that a value decodes from its encoding, and that no shorter, longer or altered encoding
/// decodes to the same value.
fn one_encoding<T: Canonical + PartialEq + std::fmt::Debug>(value: &T) {
    let bytes = value.to_bytes();
    assert_eq!(T::from_bytes(&bytes).as_ref(), Ok(value));
    for length in 0..bytes.len() {
        assert!(
            T::from_bytes(&bytes[..length]).is_err(),
            "{value:?} at {length}"
        );
    }
    let longer = [bytes.as_slice(), &[0]].concat();
    assert!(T::from_bytes(&longer).is_err());
    for offset in 0..bytes.len() {
        let mut changed = bytes.clone();
        changed[offset] ^= 1;
        assert_ne!(T::from_bytes(&changed).as_ref(), Ok(value), "byte {offset}");
    }
}

fn all_statement_kinds() -> Vec<Stated> {
    vec![
        Stated::CalledBack {
            contact: Digest([4; 32]),
            confirmed: true,
        },
        Stated::Notified,
        Stated::EnforcingCleared,
        Stated::EnforcingObjected,
        Stated::Validated(Box::new(validation())),
        Stated::Annulled,
        Stated::NoticeSettled,
        Stated::Withdrawn,
    ]
}

fn all_dispositions() -> Vec<AssessedDisposition> {
    vec![
        AssessedDisposition::Review,
        AssessedDisposition::Escalate { rule: 12 },
        AssessedDisposition::HoldForAuthority,
        AssessedDisposition::Incomplete { rule: 7 },
        AssessedDisposition::Refuse {
            rule: 0,
            code: RefusalCode::Authenticity,
        },
    ]
}

#[test]
fn each_object_has_one_encoding() {
    one_encoding(&unsigned_ticket());
    one_encoding(&unsigned_ticket().sign(&key(1), AT));
    one_encoding(&validation());
    one_encoding(&document(None));
    one_encoding(&document(Some(case())));

    for stated in all_statement_kinds() {
        one_encoding(&statement(stated));
    }

    for disposition in all_dispositions() {
        one_encoding(&assessment(disposition));

        // Default terms are not encoded, so older assessments still verify as they were signed.
        let mut larger = assessment(disposition);
        let length = larger.to_bytes().len();
        larger.quorum.legal_review = 3;
        one_encoding(&larger);
        assert_eq!(larger.to_bytes().len(), length + 10);

        larger
            .verify(&IdentityKey::of(&key(4)))
            .expect_err("another quorum was signed");

        let mut secret = assessment(disposition);
        secret.notice.secret_until = AT;
        one_encoding(&secret);
        secret
            .verify(&IdentityKey::of(&key(4)))
            .expect_err("another end of secrecy was signed");
        secret.quorum.workflow = 3;
        one_encoding(&secret);
    }

    for decision in [Decision::Approve, Decision::Refuse(RefusalCode::Overbroad)] {
        one_encoding(&panel_decision(decision));
    }
}

/// Returns sample leaves with simple fields, each with its kind's code and the request that it is
/// about.
fn plain_leaves() -> Vec<(u8, LeafContent, Option<RequestId>)> {
    let request = RequestId([1; 32]);
    let digest = Digest([2; 32]);
    let by = || name("anna");
    let text = || "a text".to_owned();
    let recall = LeafContent::Recall {
        request,
        reason: text(),
        by: by(),
    };

    let freeze = LeafContent::Freeze {
        reason: text(),
        by: by(),
    };
    let lookup = LeafContent::Lookup {
        by: by(),
        case: text(),
    };

    let code = RefusalCode::Overbroad;
    vec![
        (1, LeafContent::Genesis { origin: text() }, None),
        (2, LeafContent::Enrolment { digest }, None),
        (4, LeafContent::Request { request }, Some(request)),
        (8, LeafContent::Refusal { request, code }, Some(request)),
        (9, recall, Some(request)),
        (
            10,
            LeafContent::Delivery { request, count: 1 },
            Some(request),
        ),
        (11, freeze, None),
        (12, LeafContent::Unfreeze { by: by() }, None),
        (32, LeafContent::Partitions { count: 2 }, None),
        (34, LeafContent::Block { manifest: digest }, None),
        (72, LeafContent::Padding, None),
        (73, lookup, None),
    ]
}

/// Returns sample leaves of most kinds, each with its kind's code and the request that it is about.
fn leaves() -> Vec<(u8, LeafContent, Option<RequestId>)> {
    let preservation = PreservationChange {
        preservation: HoldId([6; 32]),
        phase: PreservationPhase::Linked,
        until: AT,
        request: Some(RequestId([1; 32])),
    };

    let authority = AuthorityChange {
        authority: name("court-paris"),
        digest: Digest([1; 32]),
    };
    let policy = PolicyChange {
        jurisdiction: "FR".parse().expect("France"),
        version: 2,
        digest: Digest([2; 32]),
        in_force: AT,
    };

    let order = LoggedOrder {
        request: RequestId([1; 32]),
        subjects: 1,
        ticket: unsigned_ticket(),
    };

    let erasure = SubjectErasure {
        receipt: Digest([3; 32]),
        records: 4,
        refused: true,
    };

    let entered = EnteredFor {
        entry: Digest([1; 32]),
        person: name("anna"),
        service: name("desk-1"),
    };

    let held_in_period = |hold| HeldInPeriod {
        hold: HoldId([hold; 32]),
        count: 2,
        root: Digest([5; 32]),
    };
    let closed = PeriodClosed {
        kid: KeyId([4; 32]),
        holds: vec![held_in_period(1), held_in_period(2)],
        others: 0,
    };

    let refusal = SignedRefusal {
        request: RequestId([1; 32]),
        role: Role::Workflow,
        slot: Slot::new(1).expect("the first slot"),
        check: "quorum".to_owned(),
        reason: "1 of 2 have approved".to_owned(),
        refused_at: AT,
        signature: Signature([0; 64]),
    };

    let shredded = LeafContent::Shredded {
        kid: KeyId([4; 32]),
        records: 3,
    };
    let swept = LeafContent::Swept {
        kid: KeyId([4; 32]),
        records: 3,
    };

    let stored = LeafContent::Stored {
        count: 7,
        digest: Digest([7; 32]),
    };
    let index = LeafContent::PeriodIndex(PeriodIndex {
        kid: KeyId([4; 32]),
        category: Category::Phone,
        from: Minute(1),
        to: Minute(2),
        until: AT,
        records: 3,
        depth: 40,
        root: Digest([7; 32]),
    });

    let tombstones = LeafContent::Tombstones(Tombstones {
        records: 3,
        root: Digest([7; 32]),
    });
    let capsule_statement = CapsuleStatement {
        hold: HoldId([1; 32]),
        kid: KeyId([4; 32]),
        role: Role::Workflow,
        slot: Slot::new(2).expect("a slot"),
        count: 2,
        root: Digest([5; 32]),
        signature: Signature([6; 64]),
    };

    let answer = LeafContent::Answer {
        request: RequestId([1; 32]),
        by: "desk-1".parse().expect("a name"),
        manifest: Digest([2; 32]),
    };

    let look = SecondLookStatement {
        request: RequestId([1; 32]),
        role: Role::Workflow,
        slot: slot(1),
        decision: Digest([2; 32]),
        action: LookAction::TakeBack,
        at: AT,
    };
    let look = LeafContent::SecondLook(Box::new(SecondLook::sign(look, &key(1))));

    let request = Some(RequestId([1; 32]));
    let statement_leaf = LeafContent::Statement(Box::new(statement(Stated::Notified)));
    let assessed = LeafContent::Assessment(assessment(AssessedDisposition::Review));
    let decided = LeafContent::Panel(Box::new(panel_decision(Decision::Approve)));
    let mut leaves = vec![
        (26, statement_leaf, request),
        (27, assessed, request),
        (28, decided, request),
        (29, LeafContent::AuthorityChange(authority), None),
        (30, LeafContent::PolicyChange(policy), None),
        (31, LeafContent::Preservation(preservation), request),
        (45, LeafContent::Order(Box::new(order)), request),
        (46, LeafContent::SubjectErasure(erasure), None),
        (60, LeafContent::EnteredFor(Box::new(entered)), None),
        (56, LeafContent::PeriodClosed(closed), None),
        (51, LeafContent::MemberRefusal(Box::new(refusal)), request),
        (52, shredded, None),
        (53, swept, None),
        (57, LeafContent::Capsules(capsule_statement), None),
        (62, stored, None),
        (63, index, None),
        (64, tombstones, None),
        (74, answer, request),
        (75, look, request),
    ];
    leaves.extend(plain_leaves());

    leaves
}

/// The codes of leaf kinds are part of the format, because the quarterly report counts by them.
#[test]
fn leaves_have_fixed_kinds_and_one_encoding() {
    for (kind, content, request) in leaves() {
        assert_eq!(content.kind() as u8, kind);
        assert_eq!(content.request(), request, "{}", content.kind().as_str());
        one_encoding(&content);
        one_encoding(&OpenedLeaf::new(AT, content, &[1; 32], 0));
    }
}

/// The signature covers every field, because an attacker could change any field that it omitted.
#[test]
fn a_changed_field_is_not_what_was_signed() {
    let signed = unsigned_ticket().sign(&key(1), AT);
    signed.verify().expect("as signed");
    let changes: [fn(&mut OrderTicket); 7] = [
        |ticket| ticket.forum = "DE".parse().expect("Germany"),
        |ticket| ticket.instrument = "letter".parse().expect("a name"),
        |ticket| ticket.authority = "parquet-lyon".parse().expect("a name"),
        |ticket| ticket.officer = "officer-2".parse().expect("a name"),
        |ticket| ticket.order = Digest([0; 32]),
        |ticket| ticket.priority = TicketPriority::Emergency,
        |ticket| {
            let signature = ticket.signature.as_mut().expect("signed");
            signature.signed_at = Timestamp(AT.0 + 1);
        },
    ];

    for change in changes {
        let mut changed = signed.clone();
        change(&mut changed);
        assert_matches!(changed.verify(), Err(TicketError::Signature(_)));
    }

    assert_eq!(unsigned_ticket().verify(), Err(TicketError::Unsigned));

    let mut other = validation();
    other.order = Digest([0; 32]);
    assert!(other.verify().is_err());

    let mut objection = statement(Stated::EnforcingObjected);
    objection.verify().expect("as signed");
    objection.what = Stated::EnforcingCleared;
    assert!(objection.verify().is_err());

    let member = IdentityKey::of(&key(4));
    let mut assessed = assessment(AssessedDisposition::Escalate { rule: 12 });
    assessed.verify(&member).expect("as signed");
    assessed.disposition = AssessedDisposition::Review;
    assert!(assessed.verify(&member).is_err());

    let mut decided = panel_decision(Decision::Refuse(RefusalCode::PressOrExpression));
    decided.verify().expect("as signed");
    decided.decision = Decision::Approve;
    assert!(decided.verify().is_err());
}

/// A reviewer's signature is not valid as a panel decision, even for the same person, request and
/// selection.
#[test]
fn reviewer_signature_is_not_valid_for_the_panel() {
    let approval = Approval::sign(
        ApprovalStatement {
            request: RequestId([1; 32]),
            selection: SelectionId([2; 32]),
            role: Role::Workflow,
            slot: slot(1),
            rosters: Vec::new(),
            decision: Decision::Approve,
            checklist: Digest([3; 32]),
            decided_at: AT,
        },
        &key(5),
    );

    let mut forged = panel_decision(Decision::Approve);
    forged.signature = approval.signature;
    assert!(forged.verify().is_err());
}

#[test]
fn out_of_range_values_are_refused() {
    for (rule, code) in [(31, 1), (12, 99)] {
        let mut bytes = assessment(AssessedDisposition::Refuse {
            rule: 12,
            code: RefusalCode::Authenticity,
        })
        .to_bytes();

        // The encoding has 36 bytes for the request's id, and then one-byte fields that each follow
        // a four-byte length.
        bytes[36 + 3 * 5 + 4] = rule;
        bytes[36 + 4 * 5 + 4] = code;
        assert!(Assessment::from_bytes(&bytes).is_err(), "{rule} {code}");
    }

    for (order, findings) in [(ORDER_BYTES + 1, 0), (1, FINDINGS_BYTES + 1)] {
        let mut long = case();
        long.order = vec![b' '; order];
        long.findings = vec![0; findings];
        assert!(CaseDocument::from_bytes(&long.to_bytes()).is_err());
    }

    for (files, is_read) in [(64, true), (65, false)] {
        let many = OrderDocument {
            attachments: vec![Digest([7; 32]); files],
            ..document(None)
        };
        let read = OrderDocument::from_bytes(&many.to_bytes());
        assert_eq!(read.is_ok(), is_read, "{files} files");
    }

    let mut twice = document(Some(case())).to_bytes();
    let start = document(None).to_bytes().len() - 4;
    let list = twice.split_off(start);
    let length = (2 * (list.len() - 4)) as u32;
    twice.extend(length.to_be_bytes());
    twice.extend(&list[4..]);
    twice.extend(&list[4..]);
    assert!(OrderDocument::from_bytes(&twice).is_err());
}

/// A vault that knows an order's whole text, but not its salt, cannot recognise its digest. `Debug`
/// output does not show an order's content.
#[test]
fn the_order_hides_behind_its_salt() {
    assert_ne!(order_digest(ORDER, &SALT), order_digest(ORDER, &[0; 32]));
    assert_eq!(case().order_digest(), case().ticket.order);
    let printed = format!("{:?} {:?}", case(), document(Some(case())));
    assert!(!printed.contains("2026") && !printed.contains("account-1"));
}

/// Returns the text of docs/explanation/cryptography.md, the specification for independent
/// implementations.
fn specification_text() -> String {
    let page = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../docs/explanation/cryptography.md"
    );
    std::fs::read_to_string(page).expect("the page")
}

/// Splits a text at each separator that is not inside brackets.
fn split_outside_brackets(text: &str, separator: char) -> Vec<&str> {
    let mut depth = 0;
    text.split(|letter: char| {
        match letter {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth -= 1,
            _ => {}
        }
        depth == 0 && letter == separator
    })
    .map(str::trim)
    .collect()
}

/// Parses the specification's table of leaves into each kind's code, name and fields.
fn documented_leaves(page: &str) -> Vec<(u8, &str, &str)> {
    let (_, leaves) = page.split_once("### Leaves").expect("a section");
    let (leaves, _) = leaves.split_once("\n###").expect("another section");
    let mut pieces = Vec::new();
    for row in leaves.lines().filter_map(|line| line.strip_prefix("| ")) {
        let (kinds, fields) = row
            .strip_suffix(" |")
            .expect("a whole row")
            .split_once(" | ")
            .expect("two columns");
        let kinds = split_outside_brackets(kinds, ',');
        let fields = split_outside_brackets(fields, ';');

        // A row lists either one set of fields for all of its kinds, or one set for each.
        let has_own = fields.len() >= kinds.len();
        for (place, kind) in kinds.into_iter().enumerate() {
            let fields = fields[if has_own { place } else { 0 }];
            if let Some((number, name)) = kind.split_once(' ')
                && let Ok(number) = number.parse()
            {
                pieces.push((number, name, fields));
            }
        }
    }

    pieces
}

/// docs/explanation/cryptography.md must list every kind of leaf by code and name, for independent
/// implementations.
#[test]
fn every_kind_of_leaf_is_documented() {
    let page = specification_text();
    let documented = documented_leaves(&page);
    for (number, name, _) in &documented {
        let kind: LeafKind = serde_json::from_value((*name).into()).expect("a kind's name");
        assert_eq!((kind as u8, kind.as_str()), (*number, *name));
    }

    let is_known = |kind: &u8| {
        let mut encoder = Encoder::new();
        encoder.u8(*kind);
        let unknown = DecodeError::value("leaf.kind", "unknown kind");
        LeafContent::from_bytes(encoder.as_bytes()) != Err(unknown)
    };
    let known_codes: BTreeSet<u8> = (0..=u8::MAX).filter(is_known).collect();
    assert_eq!(
        documented
            .iter()
            .map(|leaf| leaf.0)
            .collect::<BTreeSet<_>>(),
        known_codes
    );
}

/// Checks an encoding against its documented fields: their number, including in nested lists, and
/// their lengths where the specification states them.
fn check_fields(description: &str, documented: &[&str], mut encoding: &[u8]) {
    for field in documented {
        let Some((length, rest)) = encoding.split_first_chunk::<4>() else {
            panic!("{description}: there is no {field}");
        };

        let (bytes, rest) = rest.split_at(u32::from_be_bytes(*length) as usize);
        encoding = rest;
        let fields = field
            .strip_prefix('[')
            .and_then(|list| list.strip_suffix(']'))
            .map(|list| split_outside_brackets(list, ','))
            .unwrap_or_default();

        // A single word stands for a structure that the specification describes elsewhere.
        if fields.len() > 1 {
            check_fields(description, &fields, bytes);
        }

        let documented_size = field
            .strip_suffix(')')
            .and_then(|field| field.rsplit_once('('));
        if let Some(Ok(documented_size)) =
            documented_size.map(|(_, documented_size)| documented_size.parse::<usize>())
        {
            assert_eq!(
                bytes.len(),
                documented_size,
                "{description}: bytes of {field}"
            );
        }
    }

    assert!(
        encoding.is_empty(),
        "{description}: more than {documented:?}"
    );
}

/// Each kind of leaf must have the fields that docs/explanation/cryptography.md lists for it.
#[test]
fn leaves_have_the_fields_that_the_page_lists() {
    let page = specification_text();
    let documented = documented_leaves(&page);
    for (kind, content, _) in leaves() {
        let (_, name, fields) = documented
            .iter()
            .find(|leaf| leaf.0 == kind)
            .expect("it is documented");
        let fields = match *fields {
            "nothing" => Vec::new(),
            fields => split_outside_brackets(fields, ','),
        };
        // Skip the kind, which is one byte after a four-byte length.
        check_fields(name, &fields, &content.to_bytes()[5..]);
    }
}

/// docs/explanation/cryptography.md must name every tag for hashes, signatures, MACs and HPKE, and
/// no hash tag that does not exist.
#[test]
fn every_tag_is_documented() {
    let page = specification_text();
    let hashes: BTreeSet<&str> = HashTag::ALL.iter().map(|tag| tag.as_str()).collect();
    let documented_tags: BTreeSet<&str> = page
        .split("H(\"")
        .skip(1)
        .filter_map(|rest| rest.split('"').next())
        .filter(|tag| !tag.starts_with("sig/"))
        .collect();
    assert_eq!(documented_tags, hashes);

    // In the specification, the tag is the second argument, after the signer or key.
    let second = |call: &str, tag: &str| {
        page.split(call)
            .filter_map(|rest| rest.split_once(", "))
            .any(|(_, rest)| rest.starts_with(tag))
    };
    for tag in SignatureTag::ALL {
        assert!(second("Sig(", &format!("\"{}\"", tag.as_str())), "{tag:?}");
    }

    for tag in MacTag::ALL {
        assert!(second("mac(", &format!("{},", tag.as_str())), "{tag:?}");
    }

    for tag in HpkeTag::ALL {
        let info = format!("info = E(\"{}\"", tag.as_str());
        assert!(page.contains(&info), "{tag:?}");
    }
}

/// Refusal codes and case events are logged as numbers, so docs/explanation/cryptography.md must
/// list both in their numeric order.
#[test]
fn codes_and_events_stand_in_the_order_of_the_page() {
    let page = specification_text()
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    let codes: Vec<&str> = RefusalCode::ALL.iter().map(|code| code.as_str()).collect();
    let events: Vec<&str> = CaseEvent::ALL.iter().map(|event| event.as_str()).collect();
    for words in [codes, events] {
        let list = format!(": {}.", words.join(", "));
        assert!(page.contains(&list), "{list}");
    }
    assert!(
        (1..)
            .zip(RefusalCode::ALL)
            .all(|(number, code)| code as u8 == number)
    );
}
