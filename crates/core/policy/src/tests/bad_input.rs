//! Tests each kind of bad input to this crate, and the refusal that it gets. The first table in
//! `bad_input.md` must match this test's output exactly.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Digest, RequestState, Role, Timestamp};

use super::world::{
    DAY, HOUR, NOON, SHIPPED, World, jurisdiction, line, name, shipped, without_urgent_traffic,
};
use crate::case::AttributionPoint;
use crate::replay::parse_past_requests;
use crate::vocabulary::{AuthorityStatus, IssuerKind};
use crate::{Order, Outcome, Policy, RuleId as R};

const DOCUMENT: &str = include_str!("../../../../../docs/reference/legal-process.md");
const REFUSALS: &str = include_str!("bad_input.md");

const ORDER: &str = r#"{
  "forum": "DE", "instrument": "european-production-order",
  "legal_basis": "Regulation (EU) 2023/1543", "authority": "amtsgericht-berlin",
  "officer": "officer-weber", "issuer": "court", "validator": null, "reference": "2026/1",
  "offence": {"code": "fraud", "label": "sold phones", "maximum_years": 5},
  "case_type": "fraud", "subject_role": "suspect", "terms_violation": true,
  "priority": "routine", "threat": null, "issued_at": "2026-11-24T08:00:00Z",
  "valid_from": "2026-11-24T08:00:00Z", "valid_until": "2026-12-24T08:00:00Z", "gag_until": null,
  "documents": "0505050505050505050505050505050505050505050505050505050505050505",
  "scope": {"subjects": ["account-1"], "kinds": ["ip"], "purpose": "identify",
    "from": "2026-11-23T08:00:00Z", "to": "2026-11-23T08:10:00Z"}
}"#;

/// Replaces `from` with `to` in the order, and returns its refusal under a policy that allows no
/// searches.
fn order(from: &str, to: &str) -> String {
    let text = ORDER.replacen(from, to, 1);
    assert_ne!(text, ORDER, "{from}");
    let checked = Order::parse(&text).and_then(|order| order.check_subjects(&shipped("EU")));
    checked.unwrap_err().to_string()
}

/// Applies `change` to a lawful request, and returns the objection of `rule`.
fn rule(rule: R, change: impl FnOnce(&mut World)) -> String {
    of(rule, &World::changed(change))
}

fn of(rule: R, world: &World) -> String {
    assert!(!world.evaluate().permits());
    match world.outcome(rule) {
        Outcome::Fail { code, reason } => format!("{rule}: {reason} ({})", code.as_str()),
        Outcome::NeedsHuman { reason } => format!("{rule}: {reason} (needs a human)"),
        other => panic!("{rule}: {other:?}"),
    }
}

fn emergency(change: impl FnOnce(&mut World)) -> String {
    let mut world = World::emergency();
    change(&mut world);
    of(R::R21, &world)
}

fn traffic(rule: R, change: impl FnOnce(&mut World)) -> String {
    let mut world = World::traffic();
    change(&mut world);
    of(rule, &world)
}

fn point(address: &str, port: Option<u16>, shared: Option<bool>) -> String {
    let address = address.parse().unwrap();
    rule(R::R15, |w| {
        let at = Some(NOON);
        w.case.points = vec![AttributionPoint {
            address,
            port,
            at,
            shared,
        }];
    })
}

fn other_policy_at_the_verifier() -> String {
    // The request pins the earlier version; the verifier holds the later one.
    let later = SHIPPED[0].1.replace("version = 2\n", "version = 3\n");
    let mut world = World::new();
    world.pins = Some(Policy::parse(&later).unwrap().digest());
    of(R::R28, &world)
}

fn time(text: &str) -> String {
    order(
        "\"issued_at\": \"2026-11-24T08:00:00Z\"",
        &format!("\"issued_at\": \"{text}\""),
    )
}

fn country(text: &str) -> String {
    order("\"DE\"", &format!("\"{text}\""))
}

fn identity() -> Vec<(&'static str, String)> {
    vec![
        (
            "unknown authority",
            rule(R::R01, |w| w.request.authority = name("ministry-of-truth")),
        ),
        (
            "suspended authority",
            rule(R::R01, |w| {
                w.case.authority.as_mut().unwrap().status = AuthorityStatus::Suspended;
            }),
        ),
        (
            "look-alike authority",
            rule(R::R01, |w| w.request.authority = name("amtsger1cht-berlin")),
        ),
        (
            "another authority's key",
            rule(R::R02, |w| {
                w.case.officer.as_mut().unwrap().authority = name("polizei-berlin");
            }),
        ),
        ("unsigned order", rule(R::R02, |w| w.case.document = None)),
        (
            "replayed order",
            rule(R::R20, |w| {
                let earlier = crate::case::EarlierFact {
                    authority: w.request.authority.clone(),
                    reference: w.request.reference.clone(),
                    scope: w.request.scope.clone(),
                    answered: true,
                    is_for_last_address: false,
                    may_be_repeated: false,
                    ending: None,
                    documents: w.request.documents,
                };
                w.case.earlier = Some(vec![earlier]);
            }),
        ),
        (
            "signature over another document, digest mismatch",
            rule(R::R07, |w| {
                w.case.document.as_mut().unwrap().digest = Digest([1; 32]);
            }),
        ),
        (
            "expired certificate",
            rule(R::R07, |w| {
                w.case.document.as_mut().unwrap().certificate_until = Timestamp(NOON.0 - 2 * DAY);
            }),
        ),
        (
            "quorum of one role only",
            rule(R::R26, |w| w.decisions.retain(|d| d.role == Role::Workflow)),
        ),
    ]
}

fn order_itself() -> Vec<(&'static str, String)> {
    vec![
        (
            "no legal basis",
            order("\"Regulation (EU) 2023/1543\"", "\"\""),
        ),
        (
            "unknown instrument",
            rule(R::R04, |w| w.case.order.instrument = name("a-letter")),
        ),
        (
            "prosecutor asks traffic",
            traffic(R::R06, |w| w.set_issuer(IssuerKind::Prosecutor)),
        ),
        (
            "validator missing",
            rule(R::R06, |w| w.set_issuer(IssuerKind::Police)),
        ),
        (
            "emergency for traffic",
            emergency(|w| {
                w.request.purpose = Purpose::History;
                w.policy = without_urgent_traffic();
            }),
        ),
        (
            "emergency without threat",
            emergency(|w| w.case.order.threat = None),
        ),
        (
            "emergency without call-back",
            emergency(|w| w.case.callback = None),
        ),
        (
            "not yet valid",
            rule(R::R07, |w| {
                w.case.order.valid_from = Timestamp(NOON.0 + HOUR)
            }),
        ),
        ("expired", rule(R::R07, |w| w.case.order.valid_until = NOON)),
        (
            "validity ends before it starts",
            order("2026-12-24T08:00:00Z", "2026-11-23T08:00:00Z"),
        ),
        (
            "window ends before it starts",
            order("2026-11-23T08:10:00Z", "2026-11-23T07:10:00Z"),
        ),
        (
            "window in the future",
            rule(R::R15, |w| w.request.scope[0].to.0 += 600),
        ),
        (
            "window unbounded",
            order(", \"to\": \"2026-11-23T08:10:00Z\"", ""),
        ),
        (
            "window of ten years",
            traffic(R::R15, |w| w.request.scope = vec![line(1, 5_256_000)]),
        ),
        ("10,000 subjects", {
            let many: Vec<String> = (0..10_000).map(|n| format!("\"{n:x}\"")).collect();
            order("\"account-1\"", &many.join(","))
        }),
        ("CIDR subject", order("account-1", "8.8.8.0/24")),
        ("wildcard subject", order("account-1", "account-*")),
        (
            "phone number as subject",
            order("account-1", "+33612345678"),
        ),
        ("address as subject", order("account-1", "8.8.8.8")),
        (
            "duplicate subject",
            order("\"account-1\"", "\"account-1\", \"account-1\""),
        ),
        ("purpose missing", order("\"purpose\": \"identify\",", "")),
        (
            "offence such as insulting the state",
            rule(R::R12, |w| {
                w.offence().code = name("insulting-the-state");
            }),
        ),
        (
            "forum that does not reach",
            rule(R::R18, |w| {
                w.request.forum = jurisdiction("US");
            }),
        ),
        (
            "conflicting forums",
            rule(R::R19, |w| {
                w.case.conflict = Some(crate::vocabulary::Conflict::Confirmed)
            }),
        ),
    ]
}

fn addresses_and_words() -> Vec<(&'static str, String)> {
    vec![
        (
            "address ::ffff:8.8.8.8",
            point("::ffff:8.8.8.8", Some(1), None),
        ),
        ("address 10.0.0.1", point("10.0.0.1", Some(1), None)),
        ("address 100.64.0.1", point("100.64.0.1", Some(1), None)),
        ("address 192.0.2.1", point("192.0.2.1", Some(1), None)),
        ("address 2001:db8::1", point("2001:db8::1", Some(1), None)),
        (
            "shared address without port",
            point("8.8.8.8", None, Some(true)),
        ),
        ("port 0", point("8.8.8.8", Some(0), None)),
        ("time without offset", time("2026-11-24T08:00:00")),
        ("leap second", time("2026-12-31T23:59:60Z")),
        ("year 0000", time("0000-01-01T00:00:00Z")),
        ("offset +14:01", time("2026-11-24T08:00:00+14:01")),
        ("country EU", country("EU")),
        ("country UK", country("UK")),
        ("country XK", country("XK")),
        ("country xx", country("xx")),
    ]
}

fn json_and_system() -> Vec<(&'static str, String)> {
    let past = |address: &str| {
        let text = include_str!("../../../../../config/policies/past-requests.json");
        let points = format!("\"points\": [{{\"address\": \"{address}\"}}], \"protected\": []");
        let text = text.replacen("\"protected\": []", &points, 1);
        parse_past_requests(&text).unwrap_err().to_string()
    };

    let place = |text: String| text.split(" at line").next().unwrap_or_default().to_owned();
    vec![
        ("address 010.0.0.1", place(past("010.0.0.1"))),
        ("address 256.0.0.1", place(past("256.0.0.1"))),
        ("address fe80::1%eth0", place(past("fe80::1%eth0"))),
        (
            "port 65536",
            place({
                let text = include_str!("../../../../../config/policies/past-requests.json");
                let points =
                    "\"points\": [{\"address\": \"8.8.8.8\", \"port\": 65536}], \"protected\": []";
                parse_past_requests(&text.replacen("\"protected\": []", points, 1))
                    .unwrap_err()
                    .to_string()
            }),
        ),
        (
            "JSON duplicate key",
            place(order(
                "\"issuer\": \"court\"",
                "\"issuer\": \"court\", \"issuer\": \"court\"",
            )),
        ),
        (
            "JSON deep nesting",
            place(order(
                "\"threat\": null",
                &format!("\"threat\": {}", "[".repeat(200)),
            )),
        ),
        (
            "JSON NaN",
            place(order("\"maximum_years\": 5", "\"maximum_years\": NaN")),
        ),
        ("JSON byte-order mark", order("{", "\u{feff}{")),
        (
            "JSON unknown field",
            place(order("\"forum\"", "\"vip\": true, \"forum\"")),
        ),
        (
            "JSON string of 64 KiB",
            order("sold phones", &"x".repeat(64 * 1024)),
        ),
        ("policy change in flight", other_policy_at_the_verifier()),
        (
            "policy quorum of one",
            Policy::parse(&SHIPPED[0].1.replace("workflow = 2", "workflow = 1"))
                .unwrap_err()
                .to_string(),
        ),
    ]
}

/// The first table in `bad_input.md` matches the actual refusals, line by line.
#[test]
fn the_table_of_refusals_is_what_the_code_says() {
    let mut table = String::from("| input | refusal |\n|---|---|\n");
    for (input, refusal) in identity()
        .into_iter()
        .chain(order_itself())
        .chain(addresses_and_words())
        .chain(json_and_system())
    {
        assert!(!refusal.is_empty(), "{input}");
        table.push_str(&format!("| {input} | {refusal} |\n"));
    }

    let begin = "<!-- bad input -->\n";
    let stated = REFUSALS
        .split_once(begin)
        .and_then(|(_, rest)| rest.split_once("<!-- end -->"))
        .map(|(table, _)| table)
        .unwrap_or_default();
    assert_eq!(
        stated, table,
        "the first table of bad_input.md must be:\n{table}"
    );
}

/// docs/reference/legal-process.md lists every refusal code and request state, and mentions only
/// rules that exist.
#[test]
fn the_document_names_every_code_and_state_and_only_known_rules() {
    let is_rule = |word: &&str| {
        let number = word.strip_prefix('R').unwrap_or_default();
        number.len() == 2 && number.parse::<u8>().is_ok()
    };
    let rules: Vec<&str> = DOCUMENT
        .split(|letter: char| !letter.is_ascii_alphanumeric())
        .filter(is_rule)
        .collect();
    assert!(!rules.is_empty());

    for rule in rules {
        assert!(rule.parse::<R>().is_ok(), "there is no rule {rule}");
    }

    let (_, section) = DOCUMENT.split_once("## Refusal codes").unwrap();
    let (section, _) = section.split_once("\n## ").unwrap();
    let mut codes: Vec<&str> = section
        .split('`')
        .skip(1)
        .step_by(2)
        .filter(|code| !code.contains(char::is_whitespace))
        .collect();
    codes.sort_unstable();

    let mut known = RefusalCode::ALL.map(RefusalCode::as_str);
    known.sort_unstable();
    assert_eq!(codes, known);

    for state in RequestState::ALL {
        assert!(DOCUMENT.contains(&format!("`{state}`")), "{state}");
    }
}

/// The second table in `bad_input.md` names the tests for input that other crates reject. Those
/// tests must exist.
#[test]
fn tests_elsewhere_that_the_table_names_exist() {
    let begin = "<!-- elsewhere -->\n";
    let (_, rest) = REFUSALS.split_once(begin).unwrap();
    let (rows, _) = rest.split_once("<!-- end -->").unwrap();
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");

    let mut count = 0;
    for row in rows.lines().filter(|row| row.contains('`')) {
        let mut quoted = row.split('`').skip(1).step_by(2);
        let file = quoted.next().unwrap();
        let function = quoted.next().unwrap();
        let text = std::fs::read_to_string(root.join(file)).unwrap_or_default();
        assert!(
            text.contains(&format!("fn {function}(")),
            "{file} has no {function}"
        );
        count += 1;
    }

    assert!(count >= 5, "{count} rows");
}

#[test]
fn only_an_order_for_the_phone_number_needs_no_period() {
    let (start, _) = ORDER.split_once(r#""kinds""#).unwrap();
    let without_period = |kinds| {
        Order::parse(&format!(
            r#"{start}"kinds": [{kinds}], "purpose": "identify"}}}}"#
        ))
    };
    let refused = without_period(r#""phone", "ip""#).unwrap_err();
    assert_eq!(
        (refused.field, refused.code),
        ("scope.from", RefusalCode::Incomplete)
    );

    let order = without_period(r#""phone""#).unwrap();
    let entered = Timestamp(order.issued_at.0 + 3 * DAY);
    assert_eq!(
        order.scope.window_at(entered),
        (entered, Timestamp(entered.0 + 1))
    );
    assert_eq!(order.scope.window_at(Timestamp(0)).0, order.issued_at);
    assert_eq!(
        order.scope.window_at(Timestamp(u64::MAX)).1,
        order.valid_until
    );

    let bounded = Order::parse(ORDER).unwrap().scope;
    assert_eq!(bounded.window_at(entered), (bounded.from, bounded.to));
}

#[test]
fn an_unknown_value_is_not_repeated_and_the_allowed_ones_are_named() {
    let sample = include_str!("../../../../../config/order.json");
    for value in ["alice", "alice`, expected alice"] {
        let text = sample.replace("\"routine\"", &format!("\"{value}\""));
        let said = Order::parse(&text).unwrap_err().to_string();
        assert!(!said.contains("alice"), "{said}");
        assert!(
            said.contains("emergency") && said.contains("line"),
            "{said}"
        );
    }
}
