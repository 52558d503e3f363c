//! The JSON schemas of an order and of a clerk's findings. The desk publishes them, and they name
//! the wrong field of a text that the parser has refused. They never decide whether a text is
//! accepted.

use std::marker::PhantomData;

use bailiwick_api::moment::Moment;
use bailiwick_api::schema::{Described, Fault, Object, Schemas, words};
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::{OrderRefusal, vocabulary};
use bailiwick_types::limits::ORDER_BYTES;
use bailiwick_types::{Category, Digest, Jurisdiction, Name};
use serde_json::Value;

/// A field that may be left out, but may not be `null`.
struct Defaulted<T>(PhantomData<T>);

impl<T: Described> Described for Defaulted<T> {
    const OPTIONAL: bool = true;

    fn schema(schemas: &mut Schemas) -> Value {
        schemas.of::<T>()
    }
}

macro_rules! schemas {
    ($($(#[doc = $doc:literal])* $visibility:vis $name:ident = |$schemas:pat_param| $schema:expr;)+) => {$(
        $(#[doc = $doc])*
        #[derive(Clone, Copy, Debug)]
        $visibility enum $name {}

        impl Described for $name {
            const NAME: Option<&'static str> = Some(stringify!($name));

            fn schema($schemas: &mut Schemas) -> Value {
                $schema
            }
        }
    )+};
}

macro_rules! object {
    ($schemas:ident, $about:literal: $($field:ident: $kind:ty = $text:literal,)+) => {
        Object::new($about)$(.field::<$kind>($schemas, stringify!($field), $text, false))+.finish(true)
    };
}

schemas! {
    /// The schema of an order.
    pub Order = |schemas| object! { schemas, "An authority's order. It is sent as a JSON text.":
        forum: Jurisdiction = "The state that issued the order.",
        instrument: Name = "The type of order, as the forum's policy names it.",
        legal_basis: String = "The law that the order cites.",
        law: Option<String> = "The policy's name of that law, if the citation spells it differently.",
        authority: Name = "The issuing authority's id in the register.",
        officer: Name = "The officer's id in the register, or `not-listed` if an unsigned order's officer has none.",
        issuer: OrderIssuer = "The role in which the authority issued the order.",
        validator: Option<OrderValidator> = "The authority that validated the order.",
        reference: String = "The authority's case reference.",
        offence: Option<OrderOffence> = "The offence that the order names.",
        case_type: OrderCaseType = "The type of case.",
        subject_role: OrderSubjectRole = "The user's role in the case.",
        terms_violation: bool = "Whether the conduct breaks the provider's terms of service.",
        priority: OrderPriority = "The order's urgency.",
        threat: Option<OrderThreat> = "The threat to life, which an emergency must state.",
        issued_at: Moment = "When the order was issued.",
        valid_from: Moment = "The first instant at which the order is valid.",
        valid_until: Moment = "The first instant at which it is no longer valid.",
        gag_until: Option<Moment> = "The time until which the user must not be told.",
        documents: Digest = "SHA-256 of the files' SHA-256 hashes, which are joined as bytes in the order of an arrival's `files`.",
        scope: OrderScope = "What the order asks for.",
    };
    OrderScope = |schemas| object! { schemas, "The users, records and period that an order asks for.":
        subjects: Vec<String> = "1 to 256 account ids, phone numbers or IP addresses.",
        connections: Defaulted<Vec<OrderConnection>> = "The ports and times that the order names with its IP addresses.",
        kinds: Vec<Category> = "The kinds of record, at least one.",
        purpose: OrderPurpose = "Whether the order is to identify a user, or to obtain a history.",
        from: Option<Moment> = "The start of the period. An order for the current phone number or the last address has none.",
        to: Option<Moment> = "The first instant after the period.",
        last_address: Defaulted<bool> = "Whether the order asks for the last IP address before it was issued.",
        day_end: Option<Moment> = "The end of the day of issue, if an order for the last address has only a date.",
        extent: Option<OrderExtent> = "How the original describes the period. The default is `stated`.",
    };
    OrderConnection = |schemas| object! { schemas, "One use of an IP address.":
        address: String = "The address, which is one of the subjects.",
        port: Option<u16> = "The source port.",
        at: Option<String> = "The time in RFC 3339. Without seconds, it means the whole minute.",
    };
    OrderOffence = |schemas| object! { schemas, "An offence.":
        code: Name = "Its code in the forum's policy, or `other`.",
        label: String = "A description of the conduct.",
        maximum_years: Option<u32> = "The maximum sentence, if the order states it.",
    };
    OrderValidator = |schemas| object! { schemas, "An authority that validated an order.":
        kind: OrderIssuer = "The role in which it acted.",
        authority: Name = "Its id in the register.",
    };
    OrderThreat = |schemas| object! { schemas, "A threat to life.":
        victim: OrderVictim = "Whose life is threatened.",
        statement: String = "A description of the threat.",
    };
    /// The schema of a clerk's findings.
    pub Findings = |schemas| object! { schemas, "The facts that a clerk has checked. They are sent as a JSON text, and one that is left out counts as unchecked.":
        dual_criminality: Option<FindingsDualCriminality> = "Whether the conduct is also an offence outside the issuing state.",
        conflict: Option<FindingsConflict> = "Whether a third country's law forbids the disclosure.",
        protected: Option<Vec<FindingsProtected>> = "The protected groups to which the user belongs. An empty list means none.",
        points: Defaulted<Vec<FindingsPoint>> = "The IP addresses that the order attributes to a user.",
    };
    FindingsDualCriminality = |schemas| object! { schemas, "Where else the conduct is an offence.":
        custody: bool = "Whether it is one where the records are kept.",
        establishment: bool = "Whether it is one where the provider is established.",
    };
    FindingsPoint = |schemas| object! { schemas, "An IP address that an order attributes to a user.":
        address: String = "The address.",
        port: Option<u16> = "The source port.",
        at: Option<Moment> = "The time.",
        shared: Option<bool> = "Whether several users shared the address.",
    };
    OrderIssuer = |_| words(vocabulary::IssuerKind::ALL);
    OrderCaseType = |_| words(vocabulary::CaseType::ALL);
    OrderSubjectRole = |_| words(vocabulary::SubjectRole::ALL);
    OrderPriority = |_| words(vocabulary::Priority::ALL);
    OrderPurpose = |_| words(&[Purpose::Identify, Purpose::History]);
    OrderExtent = |_| words(vocabulary::Extent::ALL);
    OrderVictim = |_| words(vocabulary::VictimClass::ALL);
    FindingsConflict = |_| words(vocabulary::Conflict::ALL);
    FindingsProtected = |_| words(vocabulary::ProtectedSubject::ALL);
}

/// Returns the first fault of a `text` with the schema `T`, if its parser's `refusal` names no
/// field. The fault's field is empty if it concerns the whole text.
pub fn locate<T: Described>(text: &str, refusal: &OrderRefusal) -> Option<Fault> {
    let is_unread = text.len() > ORDER_BYTES || text.starts_with('\u{feff}');
    if is_unread || !matches!(refusal.field, "json" | "findings") {
        return None;
    }
    let reason = match serde_json::from_str::<Value>(text) {
        Ok(value) if value.is_object() => return Schemas::fault::<T>(&value),
        Ok(_) => "expected a JSON object".to_owned(),
        Err(error) => format!(
            "invalid JSON at line {} column {}",
            error.line(),
            error.column()
        ),
    };
    let field = String::new();
    Some(Fault { field, reason })
}

/// Puts the result of [`locate`] into the refusal's reason.
pub(crate) fn explain<T: Described>(text: &str, mut refusal: OrderRefusal) -> OrderRefusal {
    match locate::<T>(text, &refusal) {
        Some(Fault { field, reason }) if field.is_empty() => refusal.reason = reason,
        Some(Fault { field, reason }) => refusal.reason = format!("{field}: {reason}"),
        None => {}
    }
    refusal
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use bailiwick_policy::IntakeFindings;
    use serde_json::json;

    use super::*;

    const PRIVATE: &str = "Erika +491713920001";

    fn full_order() -> Value {
        let mut order: Value =
            serde_json::from_str(include_str!("../../../../config/order.json")).expect("JSON");
        order["validator"] = json!({"kind": "judge", "authority": "landgericht-berlin"});
        order["threat"] = json!({"victim": "child", "statement": "missing since Monday"});
        order["scope"]["subjects"] = json!(["203.0.113.7"]);
        order["scope"]["connections"] = json!([{"address": "203.0.113.7", "port": 52002}]);
        order
    }

    fn refusal_of(text: &str) -> Option<String> {
        let refusal = bailiwick_policy::Order::parse(text).err()?;
        Some(explain::<Order>(text, refusal).to_string())
    }

    /// Lists the JSON pointer of every value in `value`.
    fn pointers(value: &Value, at: &str) -> Vec<String> {
        let inner: Vec<(String, &Value)> = match value {
            Value::Object(fields) => fields.iter().map(|(key, it)| (key.clone(), it)).collect(),
            Value::Array(items) => items.iter().map(|it| ("0".to_owned(), it)).collect(),
            _ => Vec::new(),
        };
        let below = |(key, value): (String, &Value)| {
            let at = format!("{at}/{key}");
            [pointers(value, &at), vec![at]].concat()
        };
        inner.into_iter().flat_map(below).collect()
    }

    #[test]
    fn every_wrong_value_is_named_by_its_field_and_never_repeated() {
        let order = full_order();
        assert_eq!(refusal_of(&order.to_string()), None);
        assert_eq!(Schemas::fault::<Order>(&order), None);

        for pointer in pointers(&order, "") {
            let field = pointer[1..].replace("/0", "[0]").replace('/', ".");
            for wrong in [json!(-1), json!({PRIVATE: PRIVATE}), json!(PRIVATE)] {
                let mut order = order.clone();
                *order.pointer_mut(&pointer).expect("a value") = wrong.clone();
                let Some(said) = refusal_of(&order.to_string()) else {
                    assert!(wrong.is_string(), "{field}");
                    continue;
                };

                let outer = field.split('[').next().expect("a part");
                let named = if wrong.is_string() { outer } else { &field };
                assert!(said.contains(named), "{field}: {said}");
                assert!(!said.contains("Erika") && !said.contains("4917"), "{said}");
            }
        }
    }

    #[test]
    fn an_error_lists_the_allowed_words_and_hides_a_private_key() {
        let order = full_order().to_string();
        for (text, expected) in [
            (
                order.replace("routine", "soon"),
                "priority: expected one of: routine, high, emergency",
            ),
            (
                order.replacen('{', r#"{"+4917":1,"#, 1),
                "?: an unknown field",
            ),
            (
                r#"{"+4917":1,"#.to_owned(),
                "invalid JSON at line 1 column 11",
            ),
            ("[]".to_owned(), "expected a JSON object"),
        ] {
            let expected = format!("json: {expected} (manifest_errors)");
            assert_eq!(refusal_of(&text), Some(expected));
        }

        let text = r#"{"protected": ["Erika"]}"#;
        let refusal = IntakeFindings::parse(text).expect_err("an unknown word");
        let said = explain::<Findings>(text, refusal).reason;
        assert!(
            said.starts_with("protected[0]: expected one of: journalist"),
            "{said}"
        );
    }

    /// The parsers' types are private, so their fields are read from the source.
    #[test]
    fn the_schemas_have_exactly_the_fields_of_the_parsers() {
        let source = [
            include_str!("../../../core/policy/src/order.rs"),
            include_str!("../../../core/policy/src/connection.rs"),
            include_str!("../../../core/policy/src/findings.rs"),
        ]
        .concat();

        let mut schemas = Schemas::default();
        schemas.of::<Order>();
        schemas.of::<Findings>();

        let schemas = schemas.into_components();
        for (schema, parser) in [
            ("Order", "OrderFile"),
            ("OrderScope", "ScopeFile"),
            ("OrderConnection", "ConnectionEntry"),
            ("OrderOffence", "OffenceFile"),
            ("OrderValidator", "Validator"),
            ("OrderThreat", "Threat"),
            ("Findings", "FindingsFile"),
            ("FindingsPoint", "PointEntry"),
        ] {
            let (_, rest) = source
                .split_once(&format!("struct {parser} {{"))
                .expect(parser);
            let lines = rest.lines().take_while(|line| *line != "}");
            let parsed: BTreeSet<&str> = lines
                .filter(|line| !line.trim().starts_with(['/', '#']))
                .filter_map(|line| line.split_once(':')?.0.split_whitespace().last())
                .collect();

            let fields = schemas[schema]["properties"].as_object().expect(schema);
            assert_eq!(
                parsed,
                fields.keys().map(String::as_str).collect(),
                "{schema}"
            );
        }
    }
}
