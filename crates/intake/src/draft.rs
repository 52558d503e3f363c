//! Our own order while it is being made: its fields by name, each from the file, from somebody who typed it, or assumed with a reason.
//! What is missing is listed with what to say.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use bailiwick_policy::vocabulary::{CaseType, IssuerKind, Priority, SubjectRole, VictimClass};
use bailiwick_policy::{Order, OrderRefusal};
use bailiwick_types::{Category, Digest, Jurisdiction, Name};
use serde::Serialize;
use serde_json::Value;

use crate::value::{date, one_of, valid};

/// What a field takes.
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
    /// What to say where it is missing.
    hint: &'static str,
    /// What rules are tried with as long as it is missing; it changes none that looks at other fields. Empty where it would.
    stand_in: &'static str,
}

/// The fields of an order, one a row.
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

/// The fields of `bailiwick_policy::Order`, in the order in which its sample has them. Those of a group lie together.
static FIELDS: [Field; 28] = fields! {
    "forum": Shape::Country, "the state that issued the order, such as DE", "";
    "instrument": Shape::Name, "the instrument, as the policy names it", "";
    "legal_basis": Shape::Text, "the law that the order cites", "";
    "authority": Shape::Name, "the issuing authority, as enrolled", "";
    "officer": Shape::Name, "the officer who signs for the authority, as enrolled", "officer";
    "issuer": Shape::Word(words!(IssuerKind)), "the role in which the authority acts", "";
    "validator.kind": Shape::Word(words!(IssuerKind)), "the role in which the order was validated", "";
    "validator.authority": Shape::Name, "the validating authority, as enrolled", "";
    "reference": Shape::Text, "the authority's file number", "-";
    "offence.code": Shape::Name, "the offence in the policy's words, such as fraud", "offence";
    "offence.label": Shape::Text, "the conduct in words", "-";
    "offence.maximum_years": Shape::Number, "its maximum sentence in years", "100";
    "case_type": Shape::Word(words!(CaseType)), "what kind of case it is", "not-specified";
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
    "scope.from": Shape::Instant, "when the window begins", "";
    "scope.to": Shape::Instant, "when the window ends", "";
};

const NO_DIGEST: &str = "0000000000000000000000000000000000000000000000000000000000000000";

/// A field of our own order that nobody has stated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Missing {
    /// The field.
    pub field: &'static str,
    /// What to state.
    pub hint: &'static str,
}

/// How a form asks for a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// A text on one line.
    Text,
    /// An instant.
    Instant,
    /// Any number of texts.
    Texts,
    /// One of these words.
    Choice(Vec<&'static str>),
    /// Some of these words.
    Choices(Vec<&'static str>),
}

/// How a form asks for a field; `None`: an order has no such field.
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

/// A value that the file does not state in so many words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Assumption {
    /// The field.
    pub field: &'static str,
    /// What was taken for it.
    pub value: String,
    /// Why.
    pub why: &'static str,
}

/// Why a value is not taken: the fault of who typed it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DraftError {
    /// An order has no such field.
    #[error("{0}: an order has no such field; the fields are {known}", known = known_fields())]
    Unknown(String),
    /// One value was stated already.
    #[error("{0}: stated twice")]
    Repeated(&'static str),
    /// The field does not accept this value.
    #[error("{field}: {reason}")]
    Value {
        /// The field.
        field: &'static str,
        /// What is wrong.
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
}

/// An order of ours that is being made. See the module's words.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    entries: BTreeMap<&'static str, Entry>,
    /// Whether the order asks for the current phone number, and so needs no period.
    is_current: bool,
}

impl Draft {
    /// States a field, such as `offence.code`. Lists take one value at a time.
    ///
    /// # Errors
    /// [`DraftError`] when there is no such field, or it does not take the value.
    pub fn set(&mut self, key: &str, value: &str) -> Result<(), DraftError> {
        let field = FIELDS
            .iter()
            .find(|field| field.key == key)
            .ok_or_else(|| DraftError::Unknown(key.to_owned()))?;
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
        Ok(())
    }

    /// The first value of a field, if it has any.
    pub fn value(&self, key: &str) -> Option<&str> {
        self.texts(key).first().map(String::as_str)
    }

    /// All values of a field.
    pub fn texts(&self, key: &str) -> &[String] {
        self.entries.get(key).map_or(&[], |entry| &entry.values)
    }

    /// Takes another draft's fields in the place of its own.
    #[must_use]
    pub fn with(mut self, other: &Self) -> Self {
        self.entries.extend(other.entries.clone());
        self
    }

    /// The same as an order for the current phone number, which needs no period.
    #[must_use]
    pub fn without_period(mut self) -> Self {
        self.is_current = true;
        self
    }

    /// A value that the file states.
    pub(crate) fn state(&mut self, key: &'static str, value: Option<impl ToString>) {
        self.put(key, value, None);
    }

    /// A value that follows from the file, if one goes by the reason.
    pub(crate) fn assume(
        &mut self,
        key: &'static str,
        value: Option<impl ToString>,
        why: &'static str,
    ) {
        self.put(key, value, Some(why));
    }

    /// A value that the file states, or else the one that follows from it.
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
            let assumed = None;
            self.entries.insert(key, Entry { values, assumed });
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
            self.entries.insert(key, Entry { values, assumed });
        }
    }

    /// What nobody has stated and an order needs.
    pub fn missing(&self) -> Vec<Missing> {
        FIELDS
            .iter()
            .filter(|field| !self.entries.contains_key(field.key))
            .filter(|field| match field.key.split_once('.') {
                Some(("scope", "from" | "to")) => !self.is_current,
                Some(("scope", _)) => true,
                Some((group, _)) => self.has_group(group),
                None => field.key != "gag_until",
            })
            .map(|field| Missing {
                field: field.key,
                hint: field.hint,
            })
            .collect()
    }

    /// Every order states its offence, and an emergency its threat. A validator is stated in full or not at all.
    fn has_group(&self, group: &str) -> bool {
        let urgent = self
            .entries
            .get("priority")
            .is_some_and(|entry| entry.values == [Priority::Emergency.as_str()]);
        let of_group = |key: &&str| key.split_once('.').is_some_and(|(head, _)| head == group);
        group == "offence" || (urgent && group == "threat") || self.entries.keys().any(of_group)
    }

    /// What was assumed.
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

    /// The draft with something harmless in the place of what is missing, for the rules that look at the rest. `None`
    /// where too much is missing.
    pub(crate) fn with_stand_ins(&self) -> Option<Self> {
        let mut whole = self.clone();
        for missing in self.missing() {
            let field = FIELDS.iter().find(|field| field.key == missing.field)?;
            let stand_in = (!field.stand_in.is_empty()).then_some(field.stand_in);
            whole.put(field.key, Some(stand_in?), None);
        }
        Some(whole)
    }

    /// The order, and its JSON as `bailiwick order sign` takes it.
    ///
    /// # Errors
    /// [`OrderRefusal`] names the field that is missing, or that has a value that it cannot have.
    pub fn order(&self) -> Result<(Order, String), OrderRefusal> {
        let json = self.to_json();
        Order::parse(&json).map(|order| (order, json))
    }

    /// One field a line, a group on one line, as in the sample.
    fn to_json(&self) -> String {
        let mut text = String::from("{");
        let mut group = "";
        for field in FIELDS.iter() {
            let Some(entry) = self.entries.get(field.key) else {
                continue;
            };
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
            let _ = write!(text, "\"{key}\": {}", field.shape.json(&entry.values));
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

    /// The value as the field has it, or what is wrong.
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

    /// Whatever an order has, a draft can state, and the other way round.
    #[test]
    fn a_draft_makes_the_sample_order_again() {
        let sample = include_str!("../../../config/order.json");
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

    /// Whatever a form offers, the field takes.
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
    fn what_is_typed_wrongly_is_refused_by_field() {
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
