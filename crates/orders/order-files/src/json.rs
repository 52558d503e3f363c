//! Parses JSON into a tree of elements. A list becomes several elements with the same name, as in
//! XML. Duplicate keys are rejected, because different parsers would pick different values.
//!
//! Tools that convert XML to JSON keep namespace prefixes. As in XML, a declaration applies to the
//! object that contains it and to all its descendants. The standard's own prefixes need no
//! declaration.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::de::{DeserializeSeed, Error, MapAccess, SeqAccess, Visitor};

use crate::element::{Count, Element};
use crate::error::ReadError;
use crate::xml::{MESSAGE, is_local_name, short_name};

/// 2^53, the magnitude from which floating-point parsing rounds integers. A rounded account id
/// would name a different account.
const MAX_EXACT_NUMBER: f64 = 9_007_199_254_740_992.0;

/// Parses JSON text into a tree of elements.
///
/// # Errors
/// Returns [`ReadError::Unreadable`] with the position and the reason.
pub(crate) fn parse(text: &str) -> Result<Element, ReadError> {
    let count = Count::default();
    let node = Node {
        name: "",
        count: &count,
    };

    let mut reader = serde_json::Deserializer::from_str(text);
    let root = node
        .deserialize(&mut reader)
        .and_then(|elements| reader.end().map(|()| elements))
        .map_err(|error| unreadable_json(&error))?
        .into_iter()
        .next()
        .ok_or_else(|| ReadError::Unreadable("expected a JSON object".to_owned()))?;

    let nothing = Scope {
        declared: BTreeMap::new(),
        around: None,
    };
    resolve(root, &nothing, &count).map_err(|reason| unreadable_json(&reason))
}

fn unreadable_json(reason: &dyn fmt::Display) -> ReadError {
    ReadError::Unreadable(format!("invalid JSON: {reason}"))
}

/// The namespace declarations of an object, linked to those of the enclosing objects. Each declared
/// prefix maps to the normalised prefix of its namespace. The default namespace has the empty
/// prefix.
struct Scope<'a> {
    declared: BTreeMap<String, String>,
    around: Option<&'a Scope<'a>>,
}

impl Scope<'_> {
    fn find(&self, prefix: &str) -> Option<&str> {
        match self.declared.get(prefix) {
            Some(beginning) => Some(beginning.as_str()),
            None => self.around?.find(prefix),
        }
    }

    /// Returns the normalised form of a name. Attributes, malformed names, and names with an
    /// undeclared prefix are returned unchanged.
    fn name(&self, written: &str) -> String {
        let (prefix, local) = written.split_once(':').unwrap_or(("", written));
        let is_name = written.starts_with(|first: char| first.is_alphabetic() || first == '_');
        match self.find(prefix) {
            Some(beginning) if is_name && is_local_name(local) => format!("{beginning}{local}"),
            _ => written.to_owned(),
        }
    }
}

/// Returns the prefix that an element declares, if it is an `@xmlns` attribute.
fn declared_prefix(value: &Element) -> Option<&str> {
    let prefix = match value.name.strip_prefix("@xmlns")? {
        "" => "",
        rest => rest.strip_prefix(':')?,
    };
    value.children().is_empty().then_some(prefix)
}

/// Normalises the names of an element and its descendants, and removes the namespace declarations.
///
/// # Errors
/// Returns a description of the problem if a key or prefix is ambiguous, or the names are too long.
fn resolve(mut element: Element, around: &Scope<'_>, count: &Count) -> Result<Element, String> {
    let mut scope = Scope {
        declared: BTreeMap::new(),
        around: Some(around),
    };

    let mut children = Vec::new();
    for child in element.take_children() {
        let Some(prefix) = declared_prefix(&child) else {
            children.push(child);
            continue;
        };

        let beginning = short_name(child.peek(), "");
        let other = scope.declared.insert(prefix.to_owned(), beginning);
        if other.is_some() {
            return Err("one prefix stands for two namespaces".to_owned());
        }
    }

    // A JSON root has no name, so its default namespace identifies it as an ETSI message.
    let is_message = scope.declared.get("").is_some_and(String::is_empty);
    element.name = if element.name.is_empty() && is_message {
        MESSAGE.to_owned()
    } else {
        scope.name(&element.name)
    };
    element.kind = element.kind.map(|kind| type_name(&kind, &scope));

    let names = [Some(&element.name), element.kind.as_ref()];
    for name in names.into_iter().flatten() {
        count.add_name(name).map_err(|much| much.to_string())?;
    }

    let mut written: BTreeMap<String, String> = BTreeMap::new();
    for child in children {
        let key = child.name.clone();
        let child = resolve(child, &scope, count)?;
        if *written.entry(child.name.clone()).or_insert(key.clone()) != key {
            return Err("a key is there twice, with different prefixes".to_owned());
        }
        element.push(child);
    }

    Ok(element)
}

/// Deserialises the value of one key into elements: one for a single value, and several for a list.
#[derive(Clone, Copy)]
struct Node<'a> {
    name: &'a str,
    count: &'a Count,
}

impl Node<'_> {
    fn element<E: Error>(self, text: impl Into<String>) -> Result<Element, E> {
        self.count.add(self.name).map_err(E::custom)?;
        Ok(Element::new(self.name, text))
    }

    fn leaf<E: Error>(self, text: impl Into<String>) -> Result<Vec<Element>, E> {
        self.element(text).map(|element| vec![element])
    }
}

impl<'de> DeserializeSeed<'de> for Node<'_> {
    type Value = Vec<Element>;

    fn deserialize<D: serde::Deserializer<'de>>(self, reader: D) -> Result<Self::Value, D::Error> {
        reader.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Node<'_> {
    type Value = Vec<Element>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a value")
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<Self::Value, E> {
        self.leaf(value.to_string())
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<Self::Value, E> {
        self.leaf(value.to_string())
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<Self::Value, E> {
        self.leaf(value.to_string())
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<Self::Value, E> {
        if value.abs() < MAX_EXACT_NUMBER {
            self.leaf(value.to_string())
        } else {
            Err(E::custom("a number is too long: put it in quotes"))
        }
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<Self::Value, E> {
        self.leaf(value.trim())
    }

    fn visit_unit<E: Error>(self) -> Result<Self::Value, E> {
        self.leaf("")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
        let mut elements = Vec::new();
        while let Some(more) = list.next_element_seed(self)? {
            elements.extend(more);
        }
        Ok(elements)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut element = self.element("")?;
        let mut keys = BTreeSet::new();
        while let Some(key) = map.next_key::<String>()? {
            if key == "@xsi:type" {
                element.kind = Some(map.next_value()?);
            } else {
                let name = key.as_str();
                let count = self.count;
                map.next_value_seed(Node { name, count })?
                    .into_iter()
                    .for_each(|child| element.push(child));
            }

            if !keys.insert(key) {
                return Err(A::Error::custom("a key is there twice"));
            }
        }

        Ok(vec![element])
    }
}

/// Normalises a type name, written either with a prefix or as `{namespace}Name`, the form that TS
/// 103 120 uses in JSON.
fn type_name(text: &str, scope: &Scope<'_>) -> String {
    let qualified = text.strip_prefix('{').and_then(|rest| rest.split_once('}'));
    match qualified {
        Some((namespace, local)) if is_local_name(local) => short_name(namespace, local),
        _ => scope.name(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::element::ELEMENTS;

    #[test]
    fn a_list_is_several_values_of_one_name() {
        let root = parse(r#"{"@xmlns:x": "x", "a": ["1", 2, true, null], "b": {"c": []}}"#)
            .and_then(|root| root.placed('/'))
            .expect("JSON");
        let values: Vec<_> = root
            .all("a")
            .map(|element| (&*element.path, element.peek()))
            .collect();
        assert_eq!(
            values,
            [("a[1]", "1"), ("a[2]", "2"), ("a[3]", "true"), ("a[4]", "")]
        );
        let (said, unread) = root.values();
        let unread: Vec<_> = unread.iter().map(|value| &*value.field).collect();
        assert!(said.is_empty(), "nothing was read");
        assert_eq!(unread, ["a[1]", "a[2]", "a[3]", "b"], "null says nothing");
    }

    /// A declaration in the file overrides a standard prefix, so an element from a foreign
    /// namespace cannot pass for an ETSI element.
    #[test]
    fn no_prefix_makes_one_name_pass_for_another() {
        let task = "http://uri.etsi.org/03120/common/2020/09/Task";
        let text = format!(
            r#"{{"other": {{"@xmlns:task": "urn:x", "task:Value": "1"}}, "task:Value": "2",
                "HI1Object": {{"@xmlns": "urn:x", "CountryCode": "DE"}},
                "object": {{"@xmlns:task": "urn:x", "@xsi:type": "{{{task}}}LITaskObject"}}}}"#
        );
        let root = parse(&text).expect("JSON");

        let names = |of: &Element| -> Vec<String> {
            of.children()
                .iter()
                .map(|child| child.name.clone())
                .collect()
        };
        assert_eq!(
            names(&root),
            ["other", "task:Value", "{urn:x}HI1Object", "object"]
        );

        let [other, _, object, typed] = root.children() else {
            panic!("{root:?}");
        };
        assert_eq!(names(other), ["{urn:x}Value"]);
        assert_eq!(names(object), ["{urn:x}CountryCode"]);
        assert_eq!(typed.kind.as_deref(), Some("task:LITaskObject"));
    }

    #[test]
    fn a_second_colon_does_not_lead_into_another_namespace() {
        let core = "http://uri.etsi.org/03120/common/2019/10/Core";
        let kind = format!("{{{core}}}task:LDTaskObject");
        let text =
            format!(r#"{{"@xmlns:c": "{core}", "c:task:Value": {{"@xsi:type": "{kind}"}}}}"#);
        let root = parse(&text).expect("JSON");

        let [value] = root.children() else {
            panic!("{root:?}");
        };
        assert_eq!(value.name, "c:task:Value");
        assert_eq!(value.kind, Some(kind));
    }

    #[test]
    fn ambiguous_or_oversized_json_is_rejected() {
        let deep = format!("{}{}", "[".repeat(200), "]".repeat(200));
        let many = format!("{{\"a\": [{}0]}}", "0,".repeat(ELEMENTS));
        let long = "k".repeat(4096);
        let list = format!("[{}0]", "0,".repeat(10_000));
        let large = format!("{{\"{long}\": {list}}}");
        for (text, reason) in [
            (r#"{"a": 1, "a": 2}"#, "a key is there twice"),
            (r#"{"a": NaN}"#, "line 1"),
            (r#"{"a": 1} {}"#, "trailing"),
            (r#"{"@xmlns:a": ["urn:x", "urn:y"]}"#, "two namespaces"),
            (
                r#"{"@xmlns:a": "http://uri.etsi.org/03120/common/2020/09/Task",
                    "a:Value": "1", "task:Value": "2"}"#,
                "with different prefixes",
            ),
            // Without the check, this would be read as 123456789012345680000000.
            (r#"{"a": 123456789012345678901234}"#, "put it in quotes"),
            (&deep, "recursion"),
            (&many, "more than 20000"),
            (&large, "names with more than"),
            ("[]", "expected a JSON object"),
        ] {
            let refused = parse(text).expect_err(reason).to_string();
            assert!(refused.contains(reason), "{refused}");
        }

        // The long name occurs only once in the file, but is repeated in the path of every value
        // below it.
        let below = format!("{{\"{long}\": {{\"a\": {list}}}}}");
        let refused = parse(&below)
            .expect("short names")
            .placed('/')
            .expect_err("long paths")
            .to_string();
        assert!(refused.contains("names with more than"), "{refused}");
    }
}
