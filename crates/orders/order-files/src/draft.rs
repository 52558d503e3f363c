//! A draft of an order in Bailiwick's own format. Each field is read from the authority's file,
//! typed in by a clerk, or assumed with a stated reason. Missing fields can be listed, each with a
//! hint.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use bailiwick_policy::connection::Connection;
use bailiwick_policy::vocabulary::{
    CaseType, Extent, IssuerKind, Priority, SubjectRole, VictimClass,
};
use bailiwick_policy::{Order, OrderRefusal, UtcOffset};
use bailiwick_types::{Category, Digest, Jurisdiction, Name};
use serde::Serialize;
use serde_json::Value;

use crate::value::{date, one_of, valid};

/// The type of value that a field accepts.
enum Shape {
    Text,
    Name,
    Flag,
    Number,
    Country,
    Instant,
    Digest,
    /// Any number of accounts.
    Accounts,
    Word(fn() -> Vec<&'static str>),
    /// Any number of words.
    Words(fn() -> Vec<&'static str>),
}

struct Field {
    key: &'static str,
    shape: Shape,
    /// The hint that is shown if the field is missing.
    hint: &'static str,
    /// A placeholder value, used while this field of an order is missing so that the policy's rules
    /// can check the other fields. Empty if any placeholder would affect those rules.
    stand_in: &'static str,
}

/// Builds the table of an order's fields, with one field per row.
macro_rules! fields {
    ($($key:literal: $shape:expr, $hint:literal, $stand_in:expr;)+) => {
        [$(Field { key: $key, shape: $shape, hint: $hint, stand_in: $stand_in }),+]
    };
}

macro_rules! words {
    ($kind:ident) => {
        || $kind::ALL.iter().map(|word| word.as_str()).collect()
    };
}

/// The fields of `bailiwick_policy::Order`, in the same sequence as in the sample order. Fields of
/// the same group are adjacent.
static FIELDS: [Field; 32] = fields! {
    "forum": Shape::Country, "the state that issued the order, such as DE", "";
    "instrument": Shape::Name, "the instrument, as the policy names it", "";
    "legal_basis": Shape::Text, "the law that the order cites", "";
    "law": Shape::Text, "that law as the policy names it", "";
    "authority": Shape::Name, "the issuing authority, as enrolled", "";
    "officer": Shape::Name, "the officer who signs for the authority, as enrolled", "officer";
    "issuer": Shape::Word(words!(IssuerKind)), "the role in which the authority acts", "";
    "validator.kind": Shape::Word(words!(IssuerKind)), "the role in which the order was validated", "";
    "validator.authority": Shape::Name, "the validating authority, as enrolled", "";
    "reference": Shape::Text, "the authority's file number", "-";
    "offence.code": Shape::Name, "the offence in the policy's words, such as fraud", "offence";
    "offence.label": Shape::Text, "the conduct in words", "-";
    "offence.maximum_years": Shape::Number, "its maximum sentence in years", "";
    "case_type": Shape::Word(words!(CaseType)), "what kind of case it is", "fraud";
    "subject_role": Shape::Word(words!(SubjectRole)), "the person's role in the case", "suspect";
    "terms_violation": Shape::Flag, "whether the conduct breaks your terms of service", "true";
    "priority": Shape::Word(words!(Priority)), "how urgent it is", "routine";
    "threat.victim": Shape::Word(words!(VictimClass)), "whose life is threatened", "public";
    "threat.statement": Shape::Text, "what threatens it", "-";
    "issued_at": Shape::Instant, "when the order was issued", "";
    "valid_from": Shape::Instant, "when the order becomes valid", "";
    "valid_until": Shape::Instant, "when the order expires", "";
    "gag_until": Shape::Instant, "until when the order is secret", "";
    "documents": Shape::Digest, "the file that came from the authority", NO_DIGEST;
    "scope.subjects": Shape::Accounts, "the accounts that the order is about", "account";
    "scope.kinds": Shape::Words(words!(Category)), "what the order asks for: phone, ip", "";
    "scope.purpose": Shape::Word(|| vec!["identify", "history"]), "what for", "";
    "scope.last_address": Shape::Flag, "whether the order asks only for the last IP address", "";
    "scope.day_end": Shape::Instant, "when the day of issue ends, if such an order has only a date", "";
    "scope.extent": Shape::Word(words!(Extent)), "how the original describes the window", "";
    "scope.from": Shape::Instant, "when the window begins", "";
    "scope.to": Shape::Instant, "when the window ends", "";
};

/// The reason for assuming a value where the order has none.
pub(crate) const UNSTATED: &str = "the order does not say";

/// The times that keep their offset if it differs from that of the time of issue.
const WITH_OWN_OFFSET: [&str; 4] = ["scope.from", "scope.to", "valid_until", "gag_until"];

const NO_DIGEST: &str = "0000000000000000000000000000000000000000000000000000000000000000";

/// A required field of the order that has no value yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Missing {
    /// The field's name.
    pub field: &'static str,
    /// A hint that describes the value to enter.
    pub hint: &'static str,
}

/// The kind of input control that a form shows for a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// A single line of text.
    Text,
    /// A date and time.
    Instant,
    /// A list of texts.
    Texts,
    /// One of these words.
    Choice(Vec<&'static str>),
    /// Any number of these words.
    Choices(Vec<&'static str>),
}

/// Returns the input control for the field `key`, or `None` if an order has no such field.
pub fn input(key: &str) -> Option<Input> {
    let field = FIELDS.iter().find(|field| field.key == key)?;
    Some(match field.shape {
        Shape::Text | Shape::Name | Shape::Number | Shape::Country | Shape::Digest => Input::Text,
        Shape::Instant => Input::Instant,
        Shape::Accounts => Input::Texts,
        Shape::Flag => Input::Choice(vec!["true", "false"]),
        Shape::Word(words) => Input::Choice(words()),
        Shape::Words(words) => Input::Choices(words()),
    })
}

/// A value that was inferred, because the file does not state it explicitly.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Assumption {
    /// The field's name.
    pub field: &'static str,
    /// The assumed value.
    pub value: String,
    /// The reason for the assumption.
    pub why: &'static str,
}

/// The reason why a typed-in value was rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DraftError {
    /// An order has no such field.
    #[error("{0}: an order has no such field; the fields are {known}", known = known_fields())]
    Unknown(String),
    /// The field takes a single value, and already has one.
    #[error("{0}: stated twice")]
    Repeated(&'static str),
    /// The field does not accept this value.
    #[error("{field}: {reason}")]
    Value {
        /// The field's name.
        field: &'static str,
        /// The problem with the value.
        reason: String,
    },
}

fn known_fields() -> String {
    let keys: Vec<_> = FIELDS.iter().map(|field| field.key).collect();
    keys.join(", ")
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Entry {
    values: Vec<String>,
    assumed: Option<&'static str>,
    /// The offset with which the original writes a time. The value itself is in UTC.
    offset: Option<UtcOffset>,
}

/// An incomplete order in Bailiwick's own format, built up field by field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    entries: BTreeMap<&'static str, Entry>,
    /// Whether the order asks for the current phone number, and so needs no period.
    is_current: bool,
    /// Whether the citation alone does not show which of the policy's laws it means.
    needs_law: bool,
    /// The ports and times that the order names with its IP addresses.
    connections: Vec<Connection>,
    /// The offset with which the order states `issued_at`. All entries have their times in UTC.
    issued_offset: UtcOffset,
}

impl Draft {
    /// Sets a field, such as `offence.code`. For a list, each call appends one value.
    ///
    /// # Errors
    /// Returns [`DraftError`] if there is no such field, or it does not accept the value.
    pub fn set(&mut self, key: &str, value: &str) -> Result<(), DraftError> {
        let field = FIELDS
            .iter()
            .find(|field| field.key == key)
            .ok_or_else(|| DraftError::Unknown(key.to_owned()))?;
        let offset = UtcOffset::stated_in(value);

        let value = field
            .shape
            .check(value.trim())
            .map_err(|reason| DraftError::Value {
                field: field.key,
                reason,
            })?;

        let entry = self.entries.entry(field.key).or_default();
        if !entry.values.is_empty() && !field.shape.is_list() {
            return Err(DraftError::Repeated(field.key));
        }

        entry.values.push(value);
        if key == "issued_at" {
            self.issued_offset = offset.unwrap_or_default();
        } else if WITH_OWN_OFFSET.contains(&key) {
            entry.offset = offset;
        }

        Ok(())
    }

    /// Returns the first value of a field, if it has any.
    pub fn value(&self, key: &str) -> Option<&str> {
        self.texts(key).first().map(String::as_str)
    }

    /// Returns the first value of a field, unless it is only assumed.
    pub fn stated(&self, key: &str) -> Option<&str> {
        let entry = self.entries.get(key)?;
        self.value(key).filter(|_| entry.assumed.is_none())
    }

    /// Assumes the kind of case that follows from the offence, unless a kind is stated. This
    /// replaces an earlier assumption.
    #[must_use]
    pub fn with_case_type(mut self) -> Self {
        if self.stated("case_type").is_none() {
            let unknown = self.value("case_type").map(|_| CaseType::NotSpecified);
            match self.value("offence.code").and_then(CaseType::of_offence) {
                None => self.assume("case_type", unknown, UNSTATED),
                kind => self.assume("case_type", kind, "it follows from the offence"),
            }
        }
        self
    }

    /// Returns all values of a field.
    pub fn texts(&self, key: &str) -> &[String] {
        self.entries.get(key).map_or(&[], |entry| &entry.values)
    }

    /// Overrides this draft's fields with those that are set in `other`.
    #[must_use]
    pub fn with(mut self, other: &Self) -> Self {
        self.entries.extend(other.entries.clone());
        if other.entries.contains_key("issued_at") {
            self.issued_offset = other.issued_offset;
        }
        if !other.connections.is_empty() {
            self.connections.clone_from(&other.connections);
        }
        self
    }

    /// Returns the offset with which the order states its time of issue.
    pub fn issued_offset(&self) -> UtcOffset {
        self.issued_offset
    }

    /// Sets the offset with which the order states its time of issue. The instant stays the same.
    pub fn set_issued_offset(&mut self, offset: UtcOffset) {
        self.issued_offset = offset;
    }

    /// Gives each time the offset of the first of the `written` values that is the same instant. A
    /// time that is not among them loses its offset.
    pub fn adopt_offsets<'a>(&mut self, written: impl Iterator<Item = &'a str> + Clone) {
        for key in WITH_OWN_OFFSET {
            if let Some(entry) = self.entries.get_mut(key) {
                let is_same =
                    |text: &&str| date(text).is_ok_and(|at| entry.values == [at.to_string()]);
                entry.offset = written.clone().find(is_same).map(UtcOffset::of_time);
            }
        }
    }

    /// Adds a use of an IP address that is among the order's subjects.
    pub fn add_connection(&mut self, connection: Connection) {
        if !self.connections.contains(&connection) {
            self.connections.push(connection);
        }
    }

    /// Marks the draft as an order for the current phone number, which needs no period.
    #[must_use]
    pub fn without_period(mut self) -> Self {
        self.is_current = true;
        self
    }

    /// Requires the field `law`, unless the citation has the exact spelling of one of the
    /// instrument's laws. A choice that only repeats the citation is dropped, because approvers
    /// that do not know the field would refuse the order.
    #[must_use]
    pub fn under_laws(mut self, laws: &BTreeSet<String>) -> Self {
        let Some(citation) = self.value("legal_basis") else {
            return self;
        };

        let chosen = self.value("law");

        // "CPP 60-1-1" is another law than "CPP 60-1".
        let is_cited = |law: &str| {
            citation
                .split(law)
                .skip(1)
                .any(|rest| !rest.starts_with(|next: char| next.is_alphanumeric() || next == '-'))
        };
        let is_evident = laws
            .iter()
            .any(|law| is_cited(law) && chosen.is_none_or(|chosen| chosen == law));
        self.needs_law = !is_evident;

        if is_evident {
            self.entries.remove("law");
        }

        self
    }

    /// Returns how the original describes the period.
    pub fn extent(&self) -> Extent {
        self.value("scope.extent")
            .and_then(Extent::from_word)
            .unwrap_or(Extent::Stated)
    }

    /// Returns whether the order asks only for the last IP address, and so needs no period.
    pub fn asks_for_last_address(&self) -> bool {
        self.value("scope.last_address") == Some("true")
    }

    /// Sets a field to a value that the file states explicitly.
    pub(crate) fn state(&mut self, key: &'static str, value: Option<impl ToString>) {
        self.put(key, value, None);
    }

    /// Sets a field to an inferred value, and records `why` it was assumed.
    pub(crate) fn assume(
        &mut self,
        key: &'static str,
        value: Option<impl ToString>,
        why: &'static str,
    ) {
        self.put(key, value, Some(why));
    }

    /// Sets a field to the `stated` value if there is one, and otherwise to the `assumed` value.
    pub(crate) fn state_or_assume<T: ToString>(
        &mut self,
        key: &'static str,
        stated: Option<T>,
        assumed: Option<T>,
        why: &'static str,
    ) {
        match stated {
            Some(_) => self.state(key, stated),
            None => self.assume(key, assumed, why),
        }
    }

    pub(crate) fn state_all(&mut self, key: &'static str, values: Vec<String>) {
        if !values.is_empty() {
            self.entries.insert(
                key,
                Entry {
                    values,
                    ..Entry::default()
                },
            );
        }
    }

    fn put(
        &mut self,
        key: &'static str,
        value: Option<impl ToString>,
        assumed: Option<&'static str>,
    ) {
        if let Some(value) = value {
            let values = vec![value.to_string()];
            let offset = None;
            self.entries.insert(
                key,
                Entry {
                    values,
                    assumed,
                    offset,
                },
            );
        }
    }

    /// Lists the required fields that have no value yet.
    pub fn missing(&self) -> Vec<Missing> {
        FIELDS
            .iter()
            .filter(|field| !self.entries.contains_key(field.key))
            .filter(|field| match field.key.split_once('.') {
                Some(("scope", "from" | "to")) => !self.is_current && !self.asks_for_last_address(),
                Some(
                    ("scope", "last_address" | "day_end" | "extent") | ("offence", "maximum_years"),
                ) => false,
                Some(("scope", _)) => true,
                Some((group, _)) => self.has_group(group),
                None if field.key == "law" => self.needs_law,
                None => field.key != "gag_until",
            })
            .map(|field| Missing {
                field: field.key,
                hint: field.hint,
            })
            .collect()
    }

    /// Returns whether the fields of `group` are required. The offence always is, and so is the
    /// threat in an emergency. Any other group, such as the validator, is required in full once one
    /// of its fields is set.
    fn has_group(&self, group: &str) -> bool {
        let urgent = self
            .entries
            .get("priority")
            .is_some_and(|entry| entry.values == [Priority::Emergency.as_str()]);
        let of_group = |key: &&str| key.split_once('.').is_some_and(|(head, _)| head == group);
        group == "offence" || (urgent && group == "threat") || self.entries.keys().any(of_group)
    }

    /// Lists the assumed values, each with its reason.
    pub fn assumptions(&self) -> Vec<Assumption> {
        FIELDS
            .iter()
            .filter_map(|field| Some((field.key, self.entries.get(field.key)?)))
            .filter_map(|(field, entry)| {
                Some(Assumption {
                    field,
                    value: entry.values.join(", "),
                    why: entry.assumed?,
                })
            })
            .collect()
    }

    /// Returns a copy with harmless placeholders in the missing fields, so that the rules can check
    /// the other fields. Returns `None` if a missing field has no placeholder.
    pub(crate) fn with_stand_ins(&self) -> Option<Self> {
        let mut whole = self.clone();

        // The sentence is optional, but it may still come with the rest of the offence.
        if self
            .value("offence.code")
            .or(self.value("offence.maximum_years"))
            .is_none()
        {
            whole.put("offence.maximum_years", Some(u32::MAX), None);
        }

        // So may the kind of case.
        if self
            .value("offence.code")
            .or(self.stated("case_type"))
            .is_none()
        {
            whole.put("case_type", Some(CaseType::Fraud), None);
        }

        for missing in self.missing() {
            let field = FIELDS.iter().find(|field| field.key == missing.field)?;
            let stand_in = (!field.stand_in.is_empty()).then_some(field.stand_in);
            whole.put(field.key, Some(stand_in?), None);
        }

        Some(whole)
    }

    /// Returns the finished order, and its JSON as input for `bailiwick order sign`.
    ///
    /// # Errors
    /// Returns an [`OrderRefusal`] that names the missing or invalid field.
    pub fn order(&self) -> Result<(Order, String), OrderRefusal> {
        let json = self.to_json();
        Order::parse(&json).map(|order| (order, json))
    }

    /// Formats the draft as JSON like the sample order, with one line for each field or group.
    fn to_json(&self) -> String {
        let mut text = String::from("{");
        let mut group = "";
        for field in FIELDS.iter() {
            let Some(entry) = self.entries.get(field.key) else {
                continue;
            };

            // Approvers that do not know the key would refuse an order that has it.
            if (field.key == "scope.last_address" && !self.asks_for_last_address())
                || (field.key == "scope.extent" && self.extent() == Extent::Stated)
            {
                continue;
            }

            let (head, key) = match field.key.split_once('.') {
                Some((head, key)) => (head, key),
                None => ("", field.key),
            };

            let begins = text.len() == 1;
            if head != group && !group.is_empty() {
                text.push('}');
            }

            let lead = match (head == group && !head.is_empty(), begins) {
                (true, _) => ", ".to_owned(),
                (false, true) => "\n  ".to_owned(),
                (false, false) => ",\n  ".to_owned(),
            };
            text.push_str(&lead);
            if head != group && !head.is_empty() {
                let _ = write!(text, "\"{head}\": {{");
            }

            group = head;
            let mut value = field.shape.json(&entry.values);
            if let Some(Ok(at)) = value.as_str().map(date) {
                if field.key == "issued_at" {
                    value = self.issued_offset.format(at).into();
                } else if let Some(own) = entry.offset.filter(|own| *own != self.issued_offset) {
                    value = own.format(at).replace('Z', "+00:00").into();
                }
            }

            let _ = write!(text, "\"{key}\": {value}");
            if field.key == "scope.subjects" && !self.connections.is_empty() {
                let entries: Vec<String> =
                    self.connections.iter().map(Connection::to_json).collect();
                let _ = write!(text, ", \"connections\": [{}]", entries.join(", "));
            }
        }

        if !group.is_empty() {
            text.push('}');
        }

        text + "\n}"
    }
}

impl Shape {
    fn is_list(&self) -> bool {
        matches!(self, Self::Accounts | Self::Words(_))
    }

    /// Validates a value for this type of field. Returns its normalised form, or a description of
    /// the problem.
    fn check(&self, value: &str) -> Result<String, String> {
        if value.is_empty() {
            return Err("the value is empty".to_owned());
        }

        match self {
            Self::Text | Self::Accounts => Ok(value.to_owned()),
            Self::Name => valid::<Name>(value),
            Self::Country => valid::<Jurisdiction>(value),
            Self::Digest => valid::<Digest>(value),
            Self::Instant => date(value).map(|at| at.to_string()),
            Self::Flag => match value {
                "true" | "false" => Ok(value.to_owned()),
                _ => Err("expected true or false".to_owned()),
            },
            Self::Number => match value.parse::<u32>() {
                Ok(number) => Ok(number.to_string()),
                Err(_) => Err("a whole number".to_owned()),
            },
            Self::Word(words) | Self::Words(words) => one_of(&words(), value),
        }
    }

    fn json(&self, values: &[String]) -> Value {
        let first = values.first().cloned().unwrap_or_default();
        match self {
            Self::Accounts | Self::Words(_) => values.into(),
            Self::Flag => Value::Bool(first == "true"),
            Self::Number => first.parse::<u32>().map_or(Value::Null, Value::from),
            _ => Value::String(first),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A draft can express every field of the sample order, and produces the same order.
    #[test]
    fn a_draft_makes_the_sample_order_again() {
        let sample = include_str!("../../../../config/order.json");
        let values: serde_json::Map<String, Value> = serde_json::from_str(sample).expect("JSON");
        let mut draft = Draft::default();
        let mut set = |key: &str, value: &Value| {
            let list = value.as_array().cloned();
            for value in list.unwrap_or_else(|| vec![value.clone()]) {
                let text = value.as_str().map_or(value.to_string(), str::to_owned);
                draft.set(key, &text).expect("a field");
            }
        };

        for (key, value) in &values {
            match value.as_object() {
                Some(group) => group
                    .iter()
                    .for_each(|(part, value)| set(&format!("{key}.{part}"), value)),
                None => set(key, value),
            }
        }

        assert_eq!(draft.missing(), []);
        let (order, json) = draft.order().expect("an order");
        assert_eq!(Order::parse(sample), Ok(order));
        assert_eq!(json.parse::<Value>().ok(), sample.parse::<Value>().ok());
    }

    /// Every field has an input control, and accepts each choice that the control offers.
    #[test]
    fn every_field_can_be_asked_for() {
        let nothing = Draft::default().missing();
        assert!(nothing.len() > 15, "{nothing:?}");
        for field in &FIELDS {
            let words = match input(field.key) {
                Some(Input::Choice(words) | Input::Choices(words)) => words,
                asked => {
                    assert!(asked.is_some(), "{}", field.key);
                    continue;
                }
            };
            assert!(words.len() > 1, "{}", field.key);

            for word in words {
                let taken = Draft::default().set(field.key, word);
                assert_eq!(taken, Ok(()), "{} {word}", field.key);
            }
        }

        assert_eq!(input("officers"), None);
    }

    #[test]
    fn invalid_values_are_rejected_with_the_field_name() {
        let mut draft = Draft::default();
        for (key, value, reason) in [
            ("officer", "Frau Beispiel", "officer: a name has"),
            ("issuer", "clerk", "issuer: one of judge, court"),
            ("forum", "EU", "forum: EU is not a jurisdiction"),
            (
                "terms_violation",
                "yes",
                "terms_violation: expected true or false",
            ),
            ("offence.maximum_years", "five", "a whole number"),
            (
                "valid_until",
                "2027-01-01T00:00",
                "valid_until: the time has no UTC offset",
            ),
            ("officers", "a", "officers: an order has no such field"),
            ("legal_basis", " ", "the value is empty"),
        ] {
            let refused = draft.set(key, value).expect_err(reason).to_string();
            assert!(refused.contains(reason), "{refused}");
        }

        draft.set("officer", "anna").expect("a name");
        assert_eq!(
            draft.set("officer", "ben"),
            Err(DraftError::Repeated("officer"))
        );
        assert!(
            draft
                .missing()
                .iter()
                .any(|missing| missing.field == "scope.to")
        );
        assert!(
            draft
                .missing()
                .iter()
                .all(|missing| missing.field != "threat.victim")
        );

        draft.set("priority", "emergency").expect("a word");
        assert!(
            draft
                .missing()
                .iter()
                .any(|missing| missing.field == "threat.victim")
        );
    }
}
