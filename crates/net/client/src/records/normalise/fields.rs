//! Reads a JSON record field by field, if it does not have exactly the API's types.
//!
//! A value is accepted in every unambiguous form, as an import accepts it: an account or a time as
//! a number, a port as text, or a value in one of MongoDB's wrappers. If the record is invalid, the
//! error lists every fault that can be found without the edge's settings and clock.

use std::fmt;

use bailiwick_api::edge::{BackendRecord, EndingInput, FieldError, IpInput, PhoneInput, Whole};
use bailiwick_api::number_rows::NumberInput;
use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use bailiwick_types::Timestamp;
use bailiwick_types::account::plain;
use serde::Deserialize;
use serde::de::{DeserializeOwned, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::address::{PORT_RANGE, RangePolicy, parse_record_endpoint, source_port};
use super::written_value::bare_number;
use super::{Code, account, custody, fault, given_id, instant, is_given, parse_phone};

/// The maximum length of an unknown field's name that a message repeats.
const NAME_BYTES: usize = 64;
/// The maximum number of faults that one error lists.
const LISTED_FAULTS: usize = 12;
/// A time far in the future. Passed as the current time, it lets a timestamp's format be checked
/// without a clock.
const DISTANT: Timestamp = Timestamp(u64::MAX / 2);

/// Reads a record.
pub(super) fn record(raw: &RawValue) -> Result<BackendRecord, FieldError> {
    let mut faults = Faults::default();
    let known = [
        "id",
        "account",
        "residence",
        "phone",
        "ip",
        "former_custody",
    ];
    let Some(object) = faults.object("", raw, &known) else {
        return Err(faults.into_error());
    };

    // MongoDB's document id is not a record id.
    let is_document =
        |(name, value): &(String, &RawValue)| name == "id" && value.get().contains("$oid");
    let id = faults
        .text(&object, "id")
        .filter(|id| is_given(id, false) && !object.pairs.iter().any(is_document));
    faults.check(id.as_deref().map(given_id));

    let account = faults.account(&object);
    let residence = faults
        .text(&object, "residence")
        .filter(|text| is_given(text, true));
    faults.check(
        residence
            .as_deref()
            .map(|text| custody::parse_residence(plain(text))),
    );

    let mut record = BackendRecord::default();
    (record.id, record.account, record.residence) = (id, account, residence);
    record.phone = object.get("phone").and_then(|raw| faults.phone(raw));
    record.ip = object.get("ip").and_then(|raw| faults.ip(raw));
    record.former_custody = faults.text(&object, "former_custody");
    faults.finish(record)
}

/// Reads a backend's JSON report that an account no longer has its phone number.
pub(super) fn ending(raw: &RawValue) -> Result<EndingInput, FieldError> {
    let mut faults = Faults::default();
    let known = ["account", "residence", "ended_at", "number", "id"];
    let Some(object) = faults.object("", raw, &known) else {
        return Err(faults.into_error());
    };

    let mut ending = EndingInput::default();
    ending.account = faults.account(&object);
    ending.number = faults.text(&object, "number");
    ending.residence = match ending.number {
        Some(_) => faults
            .text(&object, "residence")
            .filter(|text| is_given(text, true)),
        None => faults.required(&object, "residence"),
    };

    ending.ended_at = faults.time(&object, "ended_at");
    ending.id = faults.text(&object, "id");
    faults.finish(ending)
}

/// Reads a row of `POST /v1/numbers`. Its `number` must be present, because `null` ends a number.
pub(super) fn number_row(raw: &RawValue) -> Result<NumberInput, FieldError> {
    let mut faults = Faults::default();
    let known = ["account", "residence", "number", "since", "former_custody"];
    let Some(object) = faults.object("", raw, &known) else {
        return Err(faults.into_error());
    };
    if !object.pairs.iter().any(|(name, _)| name == "number") {
        let message = "missing field: give the number, or null if the account no longer has one";
        faults.add("number", Code::Missing, message);
    }

    let account = faults.account(&object);
    let residence = faults.required(&object, "residence");
    if residence.as_ref().is_some_and(|text| !is_given(text, true)) {
        let message = "missing value: give the user's country of residence";
        faults.add("residence", Code::Missing, message);
    }

    let mut row = NumberInput::new(
        account,
        residence.unwrap_or_default(),
        faults.text(&object, "number"),
        faults.time(&object, "since"),
    );
    row.former_custody = faults
        .text(&object, "former_custody")
        .filter(|text| is_given(text, true));

    faults.finish(row)
}

/// A JSON object within a record.
struct Object<'a> {
    /// The name of the record's field that contains this JSON object, such as `ip`. Empty if the
    /// object is the record itself.
    within: &'static str,
    pairs: Vec<(String, &'a RawValue)>,
}

impl<'a> Object<'a> {
    /// Returns a field's value, unless it is absent or null.
    fn get(&self, name: &str) -> Option<&'a RawValue> {
        let (_, value) = self.pairs.iter().find(|(key, _)| key == name)?;
        Some(strip_type_wrappers(value)).filter(|value| value.get() != "null")
    }

    fn path(&self, name: &str) -> String {
        match self.within {
            "" => name.to_owned(),
            within => format!("{within}.{name}"),
        }
    }
}

/// The faults that have been found in a record so far.
#[derive(Default)]
struct Faults {
    /// Faults that keep the record from being read.
    of_form: Vec<FieldError>,
    /// Errors in a record's values, as opposed to its JSON structure. They are reported here only
    /// if the structure has an error too. Otherwise normalisation finds them later.
    of_value: Vec<FieldError>,
}

impl Faults {
    fn add(&mut self, field: &str, code: Code, message: &str) {
        self.of_form.push(fault(field, code, message));
    }

    fn check<T>(&mut self, checked: Option<Result<T, FieldError>>) {
        self.of_value.extend(checked.and_then(Result::err));
    }

    fn finish<T>(self, read: T) -> Result<T, FieldError> {
        if self.of_form.is_empty() {
            Ok(read)
        } else {
            Err(self.into_error())
        }
    }

    /// Returns the first fault, with the others appended to its message.
    fn into_error(self) -> FieldError {
        let join = |first: FieldError, next| FieldError {
            message: format!("{}; {next}", first.message),
            ..first
        };
        let faults = self
            .of_form
            .into_iter()
            .chain(self.of_value)
            .take(LISTED_FAULTS);
        faults.reduce(join).expect("the caller has found a fault")
    }

    fn object<'a>(
        &mut self,
        within: &'static str,
        raw: &'a RawValue,
        known: &[&str],
    ) -> Option<Object<'a>> {
        let own = if within.is_empty() { "record" } else { within };
        let Ok(Pairs(pairs)) = serde_json::from_str(raw.get()) else {
            self.add(own, Code::WrongType, "expected an object");
            return None;
        };

        let object = Object { within, pairs };
        for (index, (name, _)) in object.pairs.iter().enumerate() {
            if !known.contains(&name.as_str()) {
                let shown = if is_field_name(name) {
                    name.as_str()
                } else {
                    ""
                };

                self.add(
                    own,
                    Code::UnknownField,
                    format!("unknown field {shown}").trim_end(),
                );
            } else if object.pairs[..index]
                .iter()
                .any(|(earlier, _)| earlier == name)
            {
                self.add(&object.path(name), Code::DuplicateField, "duplicate field");
            }
        }

        Some(object)
    }

    /// Reads a string, or a number with all its digits.
    fn text(&mut self, object: &Object<'_>, name: &str) -> Option<String> {
        let value = object.get(name)?;
        let text = string_or_number(value);
        if text.is_none() {
            self.add(&object.path(name), Code::WrongType, "expected a string");
        }
        text
    }

    fn required(&mut self, object: &Object<'_>, name: &str) -> Option<String> {
        if object.get(name).is_none() {
            self.add(&object.path(name), Code::Missing, "missing field");
        }
        self.text(object, name)
    }

    fn account(&mut self, object: &Object<'_>) -> String {
        let is_fraction =
            |value: &RawValue| is_number(value) && value.get().contains(['.', 'e', 'E']);
        if object.get("account").is_some_and(is_fraction) {
            let message = "this number was saved as a fraction, such as 4711.0, which loses digits \
                           of long numbers: write it as text";
            self.add("account", Code::Rounded, message);
            return String::new();
        }
        let account = self.required(object, "account");
        self.check(account.as_deref().map(account::parse_account));
        account.unwrap_or_default()
    }

    fn time(&mut self, object: &Object<'_>, name: &str) -> String {
        let time = self.required(object, name);
        self.check(
            time.as_deref()
                .map(|time| instant::parse_past(&object.path(name), time, DISTANT)),
        );
        time.unwrap_or_default()
    }

    /// Reads an optional whole number, which may be written as text. `expected` describes its
    /// range.
    fn number(&mut self, object: &Object<'_>, name: &str, expected: &str) -> Option<u32> {
        let value = object.get(name)?;
        let text = serde_json::from_str::<String>(value.get()).ok();
        if text.as_deref().is_some_and(|text| !is_given(text, false)) {
            return None;
        }

        // In a string, `51.000` may also mean 51000, because some countries use a dot to separate
        // thousands.
        if text
            .as_deref()
            .is_some_and(|text| plain(text).ends_with(".000"))
        {
            self.add(
                &object.path(name),
                Code::Ambiguous,
                "write the number without a point",
            );
            return None;
        }

        let digits = text.as_deref().map_or(value.get(), plain);
        let whole = serde_json::from_str(digits)
            .ok()
            .map(|Whole(number)| number)
            .or_else(|| digits.parse().ok());
        if whole.is_none() {
            let code = if is_number(value) {
                Code::OutOfRange
            } else {
                Code::WrongType
            };
            self.add(&object.path(name), code, expected);
        }

        whole
    }

    /// Reads an optional word, in upper or lower case.
    fn word<T: DeserializeOwned>(
        &mut self,
        object: &Object<'_>,
        name: &str,
        words: &str,
    ) -> Option<T> {
        let text = self
            .text(object, name)
            .filter(|text| is_given(text, false))?;
        let word = serde_json::from_value(plain(&text).to_lowercase().into()).ok();
        if word.is_none() {
            self.add(
                &object.path(name),
                Code::UnknownWord,
                &format!("expected one of: {words}"),
            );
        }
        word
    }

    fn phone(&mut self, raw: &RawValue) -> Option<PhoneInput> {
        let object = self.object("phone", raw, &["number", "confirmed_at"])?;
        let number = self.required(&object, "number");
        self.check(
            number
                .as_deref()
                .map(|text| parse_phone("phone.number", bare_number(text))),
        );
        Some(PhoneInput {
            number: number.unwrap_or_default(),
            confirmed_at: self.time(&object, "confirmed_at"),
        })
    }

    fn ip(&mut self, raw: &RawValue) -> Option<IpInput> {
        let known = [
            "address",
            "port",
            "transport",
            "event",
            "seen_at",
            "accuracy_ms",
        ];
        let object = self.object("ip", raw, &known)?;
        let address = self.required(&object, "address");

        let port = self.number(&object, "port", PORT_RANGE);
        let any = RangePolicy {
            allow_documentation: true,
        };
        match &address {
            Some(address) => self.check(Some(parse_record_endpoint(address, port, any))),
            None => self.check(port.map(source_port)),
        }

        let transport = self.word(&object, "transport", "tcp, udp, unknown");
        let event = self.word(&object, "event", "login, session, message, unknown");
        let seen_at = self.time(&object, "seen_at");
        let accuracy = self.number(
            &object,
            "accuracy_ms",
            "expected a whole number from 0 to 4294967295",
        );

        Some(IpInput {
            address: address.unwrap_or_default(),
            port,
            transport: transport.unwrap_or(TransportProtocol::Unknown),
            event: event.unwrap_or(IpEvent::Unknown),
            seen_at,
            accuracy_ms: accuracy.unwrap_or_default(),
        })
    }
}

/// Returns the content of a JSON string, or a number with all its digits.
pub(super) fn string_or_number(value: &RawValue) -> Option<String> {
    let json = value.get();
    if !is_number(value) {
        return serde_json::from_str(json).ok();
    }
    // Java writes a time in seconds as 1.7955036E9.
    let expanded = json
        .parse::<f64>()
        .ok()
        .filter(|_| json.contains(['e', 'E']));
    Some(expanded.map_or_else(|| json.to_owned(), |number| number.to_string()))
}

fn is_number(value: &RawValue) -> bool {
    value
        .get()
        .starts_with(|c: char| c == '-' || c.is_ascii_digit())
}

/// Returns whether a key looks like the name of a field, and may therefore be repeated in a
/// message. Some systems use ids, phone numbers or addresses as keys.
fn is_field_name(name: &str) -> bool {
    let is_name_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"_-.$".contains(&byte);
    name.len() <= NAME_BYTES
        && name
            .strip_prefix('@')
            .unwrap_or(name)
            .bytes()
            .all(is_name_byte)
        && name.bytes().filter(u8::is_ascii_digit).count() <= 2
}

/// Removes MongoDB's type wrappers from a value, as in
/// `{"$date": {"$numberLong": "1797753600000"}}`. They are at most two deep.
pub(super) fn strip_type_wrappers(mut value: &RawValue) -> &RawValue {
    for _ in 0..2 {
        if value.get().starts_with('{')
            && let Ok(Pairs(pairs)) = serde_json::from_str(value.get())
            && let [(name, inner)] = &pairs[..]
            && name.starts_with('$')
        {
            value = *inner;
        }
    }
    value
}

/// A JSON object's fields in order, including duplicates. The size limit of a record or body
/// bounds their number.
pub(super) struct Pairs<'a>(pub(super) Vec<(String, &'a RawValue)>);

impl<'de: 'a, 'a> Deserialize<'de> for Pairs<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Fields;
        impl<'de> Visitor<'de> for Fields {
            type Value = Pairs<'de>;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Pairs<'de>, A::Error> {
                let mut pairs = Vec::new();
                while let Some(pair) = map.next_entry::<String, &RawValue>()? {
                    pairs.push(pair);
                }
                Ok(Pairs(pairs))
            }
        }

        deserializer.deserialize_map(Fields)
    }
}
