//! Generates JSON schemas from the external API's types, and validates values against them. The
//! OpenAPI documents and the services' validation use the same schemas, so they cannot disagree.
//!
//! The schemas use a small subset of JSON Schema 2020-12, the dialect of OpenAPI 3.1: `type`,
//! `properties`, `required`, `additionalProperties`, `items`, `anyOf`, `oneOf`, `enum`, `minimum`,
//! `maximum`, `minLength`, `maxLength`, `minItems`, `maxItems` and `$ref`. Each custom format is
//! validated by the parser of its Rust type.

use bailiwick_envelope::request::Purpose;
use bailiwick_types::{
    Category, Digest, HoldId, Jurisdiction, Name, RequestId, Role, Slot, Timestamp,
};
use serde_json::{Map, Value, json};

use crate::moment::Moment;
use crate::request::RequestState;

/// A type that has a JSON schema.
pub trait Described {
    /// The name of the schema in an OpenAPI document. With `None`, the schema is inlined wherever
    /// it is used.
    const NAME: Option<&'static str> = None;
    /// Whether a field of this type may be left out.
    const OPTIONAL: bool = false;

    /// Builds the type's schema, adding any named schemas that it refers to to `schemas`.
    fn schema(schemas: &mut Schemas) -> Value;
}

/// The named schemas of an OpenAPI document.
#[derive(Clone, Debug, Default)]
pub struct Schemas(Map<String, Value>);

impl Schemas {
    /// Returns the schema of `T`. If `T` has a name, this registers the schema and returns a
    /// reference to it.
    pub fn of<T: Described>(&mut self) -> Value {
        let Some(name) = T::NAME else {
            return T::schema(self);
        };
        if !self.0.contains_key(name) {
            // Insert a placeholder first, because a type's schema may refer to itself.
            self.0.insert(name.to_owned(), Value::Null);
            let schema = T::schema(self);
            self.0.insert(name.to_owned(), schema);
        }
        json!({ "$ref": format!("{COMPONENTS}{name}") })
    }

    /// Builds the schema of an object in which exactly one of several fields is set, as a separate
    /// schema for each choice. Client generators turn each into a type. Most of them cannot handle
    /// `oneOf` next to an object's own fields, or a field whose only type is `null`. The other
    /// fields therefore stay optional, and an object that sets two is invalid because it matches
    /// two choices.
    pub fn one_of(&mut self, object: &Value, choices: &[(&str, &str)]) -> Value {
        let variants: Vec<Value> = choices
            .iter()
            .map(|(chosen, name)| {
                let mut variant = object.clone();
                let property = &mut variant["properties"][*chosen];
                let description = property["description"].take();
                *property = property["anyOf"][0].take();
                property["description"] = description;
                if let Some(required) = variant["required"].as_array_mut() {
                    required.push((*chosen).into());
                }

                self.0.insert((*name).to_owned(), variant);
                json!({ "$ref": format!("{COMPONENTS}{name}") })
            })
            .collect();
        json!({ "description": object["description"], "oneOf": variants })
    }

    /// Returns all named schemas as the value of `components.schemas`.
    pub fn into_components(self) -> Value {
        Value::Object(self.0)
    }

    /// Validates `value` against the schema of `T`. Returns the first fault, or `None` if the value
    /// is valid.
    pub fn fault<T: Described>(value: &Value) -> Option<Fault> {
        let mut schemas = Self::default();
        let schema = schemas.of::<T>();
        fault(&schema, &schemas.into_components(), value, "")
    }
}

/// The prefix of a reference to a named schema.
const COMPONENTS: &str = "#/components/schemas/";

/// A builder for an object's schema, used by `shapes!`.
#[derive(Debug)]
pub struct Object {
    description: String,
    properties: Map<String, Value>,
    required: Vec<Value>,
}

impl Object {
    /// Creates an object without fields.
    pub fn new(description: &str) -> Self {
        Self {
            description: description.trim().to_owned(),
            properties: Map::new(),
            required: Vec::new(),
        }
    }

    /// Adds a field.
    #[must_use]
    pub fn field<T: Described>(
        mut self,
        schemas: &mut Schemas,
        name: &str,
        description: &str,
        has_default: bool,
    ) -> Self {
        let mut schema = schemas.of::<T>();
        if let Value::Object(schema) = &mut schema {
            schema.insert("description".to_owned(), description.trim().into());
        }
        self.properties.insert(name.to_owned(), schema);
        if !(T::OPTIONAL || has_default) {
            self.required.push(name.into());
        }
        self
    }

    /// Returns the finished schema. If `closed` is true, the schema rejects unknown fields.
    pub fn finish(self, closed: bool) -> Value {
        let mut schema = json!({
            "type": "object",
            "description": self.description,
            "properties": self.properties,
        });
        if !self.required.is_empty() {
            schema["required"] = self.required.into();
        }
        if closed {
            schema["additionalProperties"] = false.into();
        }
        schema
    }
}

/// Declares structs of the external API together with their schemas. Field names, descriptions and
/// optional fields all come from the declaration.
///
/// A field has the schema of its type, or of the type after `as`, which adds limits to a text or a
/// number. `one of` names fields of which exactly one must be set. A struct that extends an earlier
/// one has that one's name after `as`, because generated clients name their types after the
/// schemas.
macro_rules! shapes {
    ($(
        $(#[$($meta:tt)*])*
        pub struct $name:ident $(as $earlier:ident)? $(one of ($($choice:ident: $variant:ident),+))? {
            $($(#[$($field_meta:tt)*])* pub $field:ident: $kind:ty $(as $shown:ty)?,)*
        }
    )*) => {$(
        $(#[$($meta)*])*
        pub struct $name {
            $($(#[$($field_meta)*])* pub $field: $kind,)*
        }

        impl $crate::schema::Described for $name {
            const NAME: Option<&'static str> = Some([$(stringify!($earlier),)? stringify!($name)][0]);

            fn schema(schemas: &mut $crate::schema::Schemas) -> serde_json::Value {
                let description = concat!($($crate::schema::said!($($meta)*),)* "");
                let object = $crate::schema::Object::new(description);
                // Avoid an unused-variable warning for objects without fields.
                let _ = &schemas;
                $(
                    let description = concat!($($crate::schema::said!($($field_meta)*),)* "");
                    let has_default = [$($crate::schema::defaults!($($field_meta)*)),*];
                    let object = object.field::<$crate::schema::shown!($kind $(, $shown)?)>(
                        schemas,
                        stringify!($field),
                        description,
                        has_default.contains(&true),
                    );
                )*
                let object = object.finish([$($crate::schema::closes!($($meta)*)),*].contains(&true));
                $(
                    let choices = [$((stringify!($choice), stringify!($variant))),+];
                    let object = schemas.one_of(&object, &choices);
                )?
                object
            }
        }
    )*};
}
pub(crate) use shapes;

/// Expands to the type whose schema describes a field.
macro_rules! shown {
    ($kind:ty) => {
        $kind
    };
    ($kind:ty, $shown:ty) => {
        $shown
    };
}
pub(crate) use shown;

/// Expands to the text of a `doc` attribute, or to an empty string for any other attribute.
macro_rules! said {
    (doc = $text:literal) => {
        $text
    };
    ($($other:tt)*) => {
        ""
    };
}
pub(crate) use said;

/// Expands to whether an attribute makes a field optional.
macro_rules! defaults {
    (serde(default $($more:tt)*)) => {
        true
    };
    ($($other:tt)*) => {
        false
    };
}
pub(crate) use defaults;

/// Expands to whether an attribute rejects unknown fields.
macro_rules! closes {
    (serde(deny_unknown_fields)) => {
        true
    };
    ($($other:tt)*) => {
        false
    };
}
pub(crate) use closes;

impl Described for String {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "string" })
    }
}

impl Described for bool {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "boolean" })
    }
}

macro_rules! integers {
    ($($kind:ty),+) => {$(
        impl Described for $kind {
            fn schema(_: &mut Schemas) -> Value {
                json!({ "type": "integer", "minimum": 0, "maximum": <$kind>::MAX })
            }
        }
    )+};
}
integers!(u8, u16);

impl Described for u32 {
    // Without a format, client generators choose a signed type of 32 bits, which the maximum
    // overflows.
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "integer", "format": "int64", "minimum": 0, "maximum": Self::MAX })
    }
}

impl<T: Described> Described for Option<T> {
    const OPTIONAL: bool = true;

    fn schema(schemas: &mut Schemas) -> Value {
        let some = schemas.of::<T>();
        json!({ "anyOf": [some, { "type": "null" }] })
    }
}

impl<T: Described> Described for Vec<T> {
    fn schema(schemas: &mut Schemas) -> Value {
        json!({ "type": "array", "items": schemas.of::<T>() })
    }
}

/// Implements `Described` for string types whose own parser validates the format.
macro_rules! texts {
    ($($kind:ty, $format:literal, $pattern:literal;)+) => {
        $(
            impl Described for $kind {
                fn schema(_: &mut Schemas) -> Value {
                    json!({ "type": "string", "format": $format, "pattern": $pattern })
                }
            }
        )+

        /// Returns the error if `text` does not have the named format. The error never repeats the
        /// text.
        fn format_error(format: &str, text: &str) -> Option<String> {
            match format {
                "date-time" => Timestamp::parse_rfc3339(text).err().map(|e| e.to_string()),
                $($format => text.parse::<$kind>().err().map(|error| error.to_string()),)+
                _ => None,
            }
        }
    };
}
texts! {
    Jurisdiction, "jurisdiction", "^[A-Z]{2}$";
    Name, "name", "^[a-z0-9][a-z0-9._-]{0,63}$";
    RequestId, "request-id", "^[0-9a-f]{64}$";
    HoldId, "hold-id", "^[0-9a-f]{64}$";
    Digest, "digest", "^[0-9a-f]{64}$";
}

impl Described for Moment {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "string", "format": "date-time" })
    }
}

impl Described for Slot {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "integer", "minimum": 1, "maximum": Self::LIMIT })
    }
}

/// Builds the schema of an enum from the serialised names of its values.
pub fn words<T: serde::Serialize>(values: &[T]) -> Value {
    json!({ "type": "string", "enum": values })
}

/// Implements `Described` for enums from a list of all their values. An enum that is given a name
/// becomes a named schema.
macro_rules! enumerations {
    ($($kind:ty $(as $name:literal)?: $values:expr;)+) => {$(
        impl $crate::schema::Described for $kind {
            $(const NAME: Option<&'static str> = Some($name);)?

            fn schema(_: &mut $crate::schema::Schemas) -> serde_json::Value {
                $crate::schema::words(&$values)
            }
        }
    )+};
}
pub(crate) use enumerations;

enumerations! {
    Role: Role::ALL;
    Category: Category::ALL;
    Purpose: [Purpose::Identify, Purpose::History, Purpose::Search];
    RequestState: RequestState::ALL;
}

/// A validation error in a value that the caller sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The field's path, such as `scope.from`; `body` for the value itself.
    pub field: String,
    /// The reason that the field is invalid. It never includes the value.
    pub reason: String,
}

/// Validates `value` against `schema`, and returns the first fault. `components` holds the named
/// schemas, and `at` is the path of `value`.
pub fn fault(schema: &Value, components: &Value, value: &Value, at: &str) -> Option<Fault> {
    if let Some(name) = schema["$ref"].as_str() {
        let name = name.trim_start_matches(COMPONENTS);
        return fault(&components[name], components, value, at);
    }

    let wrong = |reason: String| {
        let field = if at.is_empty() { "body" } else { at };
        Some(Fault {
            field: field.to_owned(),
            reason,
        })
    };

    if let Some(choices) = schema["anyOf"].as_array() {
        let mut faults = Vec::new();
        for choice in choices {
            faults.push(fault(choice, components, value, at)?);
        }
        return faults.into_iter().next();
    }

    if let Some(choices) = schema["oneOf"].as_array() {
        let faults: Vec<Fault> = choices
            .iter()
            .filter_map(|choice| fault(choice, components, value, at))
            .collect();
        return match choices.len() - faults.len() {
            1 => None,
            // Report the alternative that matched deepest, which the sender most likely intended.
            0 => faults
                .into_iter()
                .rev()
                .max_by_key(|fault| fault.field.matches('.').count()),
            _ => wrong("matches more than one of the possible forms".to_owned()),
        };
    }

    if let Some(known) = schema["enum"].as_array()
        && !known.contains(value)
    {
        let known = known
            .iter()
            .filter_map(Value::as_str)
            .collect::<Vec<_>>()
            .join(", ");
        return wrong(format!("expected one of: {known}"));
    }

    let expected = schema["type"].as_str().unwrap_or_default();
    match (expected, value) {
        ("string", Value::String(text)) => {
            let format = schema["format"].as_str().unwrap_or_default();
            violated_bounds(schema, ["minLength", "maxLength"], text.chars().count())
                .map(|bounds| format!("expected {bounds} characters"))
                .or_else(|| format_error(format, text))
                .and_then(wrong)
        }
        ("integer", Value::Number(number)) => {
            let low = schema["minimum"].as_u64();
            let high = schema["maximum"].as_u64();
            let within = |number| {
                low.is_none_or(|low| number >= low) && high.is_none_or(|high| number <= high)
            };
            if number.as_u64().is_some_and(within) {
                None
            } else {
                wrong(format!(
                    "expected a whole number from {} to {}",
                    low.unwrap_or_default(),
                    high.unwrap_or(u64::MAX)
                ))
            }
        }
        ("array", Value::Array(items)) => {
            let count = violated_bounds(schema, ["minItems", "maxItems"], items.len());
            let fault_of = |(index, item)| {
                let at = format!("{at}[{index}]");
                fault(&schema["items"], components, item, &at)
            };
            count
                .and_then(|bounds| wrong(format!("expected {bounds} items")))
                .or_else(|| items.iter().enumerate().find_map(fault_of))
        }
        ("object", Value::Object(fields)) => object_fault(schema, components, fields, at),
        ("boolean", Value::Bool(_)) | ("null", Value::Null) => None,
        _ => wrong(format!("expected a value of type {expected}")),
    }
}

/// Returns the schema's bounds as text if `count` is outside them.
fn violated_bounds(schema: &Value, [least, most]: [&str; 2], count: usize) -> Option<String> {
    let least = schema[least].as_u64();
    let most = schema[most].as_u64();
    let low = least.unwrap_or(0);
    let high = most.unwrap_or(u64::MAX);
    let is_within = (low..=high).contains(&(count as u64));
    (!is_within).then(|| match most {
        Some(high) => format!("{low} to {high}"),
        None => format!("at least {low}"),
    })
}

fn object_fault(
    schema: &Value,
    components: &Value,
    fields: &Map<String, Value>,
    at: &str,
) -> Option<Fault> {
    let path = |name: &str| match at {
        "" => name.to_owned(),
        at => format!("{at}.{name}"),
    };
    let missing = schema["required"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .find(|name| !fields.contains_key(*name));
    if let Some(name) = missing {
        let field = path(name);
        let reason = "missing".to_owned();
        return Some(Fault { field, reason });
    }

    for (name, value) in fields {
        match schema["properties"].get(name) {
            Some(known) => {
                if let Some(fault) = fault(known, components, value, &path(name)) {
                    return Some(fault);
                }
            }
            None if schema["additionalProperties"] == Value::Bool(false) => {
                // The sender chose this key, so repeat it only if it looks like a field name.
                let plain = |byte: u8| byte.is_ascii_lowercase() || byte == b'_';
                let shown = name.len() <= 64 && name.bytes().all(plain);
                let (field, reason) = if shown {
                    (path(name), "unknown field".to_owned())
                } else {
                    (path("?"), "an unknown field".to_owned())
                };
                return Some(Fault { field, reason });
            }
            None => {}
        }
    }

    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::edge::PutRecords;

    #[test]
    fn an_extended_struct_keeps_the_name_of_its_schema() {
        let mut schemas = Schemas::default();
        schemas.of::<crate::desk::MatchedPeople>();
        for name in ["FoundPeople", "FoundBy"] {
            assert!(schemas.0.contains_key(name), "{name}");
        }
    }

    fn wrong(text: &str) -> Option<(String, String)> {
        let value = serde_json::from_str(text).expect("JSON");
        Schemas::fault::<PutRecords>(&value).map(|fault| (fault.field, fault.reason))
    }

    #[test]
    fn a_fault_names_the_field_and_never_the_value() {
        let good = r#"{"records":[{"account":"a","ip":{"address":"::1","transport":"tcp",
            "event":"login","seen_at":"2026-01-02T03:04:05Z"}}]}"#;
        assert_eq!(wrong(good), None);

        let with = |field: &str| format!("{},{field}}}", good.trim_end_matches('}'));
        for (text, field, reason) in [
            ("{}", "records", "missing"),
            (
                r#"{"records":{}}"#,
                "records",
                "expected a value of type array",
            ),
            (r#"{"records":[]}"#, "records", "expected 1 to 1000 items"),
            (&*with(r#""more":1"#), "more", "unknown field"),
            (&*with(r#""+33 6":1"#), "?", "an unknown field"),
            (r#"{"records":[{}]}"#, "records[0].account", "missing"),
            (
                r#"{"records":[{"account":"a","ip":{"address":"::1","transport":"sctp",
                    "event":"login","seen_at":"2026-01-02T03:04:05Z"}}]}"#,
                "records[0].ip.transport",
                "expected one of: tcp, udp, unknown",
            ),
            ("[]", "body", "expected a value of type object"),
            (
                r#"{"records":[{"account":"a","ip":{"address":"::1","transport":"tcp",
                    "event":"login","seen_at":"2026-01-02T03:04:05Z"},
                    "phone":{"number":"+33612345678","confirmed_at":"2026-01-02T03:04:05Z"}}]}"#,
                "records[0]",
                "matches more than one of the possible forms",
            ),
        ] {
            assert_eq!(
                wrong(text),
                Some((field.to_owned(), reason.to_owned())),
                "{text}"
            );
        }
    }

    #[test]
    fn every_format_is_its_types_own_parser() {
        for (format, good, bad) in [
            ("jurisdiction", "FR", "EU"),
            ("name", "edge-1", "Edge"),
            ("request-id", &*"0a".repeat(32), "0a"),
            ("date-time", "2026-01-02T03:04:05Z", "2026-01-02T03:04:05"),
        ] {
            assert_eq!(format_error(format, good), None, "{format}");
            let said = format_error(format, bad).expect(format);
            assert!(format != "name" || !said.contains("Edge"), "{said}");
        }
    }
}
