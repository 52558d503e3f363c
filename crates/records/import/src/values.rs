//! Reads an import file that is JSON. It may have one object per line, or a sequence or array of
//! objects spread over any number of lines.
//!
//! Each object is either a record as in the edge's API, or has a table's columns as its fields:
//! `{"account": .., "phone": "+33..", "confirmed_at": ..}`. Values may be written as databases
//! export them, such as numbers in strings, MongoDB's `{"$date": ..}`, or Firestore's
//! `{"_seconds": .., "_nanoseconds": ..}`.

use std::io::BufRead;

use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordInput};
use bailiwick_client::normalise::{RecordRow, parse_record};
use serde::de::IgnoredAny;
use serde_json::{Map, Value};

use super::columns::{Column, Field, Mapping};
use super::fault::FileFault;
use super::outcome::{Heading, Outcome};
use super::source::{Line, Written};
use super::written_value::{is_missing, plain_value, saved_as_fraction, unmarked};

/// The maximum size of an object in bytes. A record has at most 1 KiB, and the rest allows for
/// verbose formatting.
pub const OBJECT_BYTES: usize = 8 * 1024;
/// The maximum length of a field name that an error message repeats.
const NAME_BYTES: usize = 64;

/// How the objects of a file are separated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// One per line: an error affects only its line.
    Lines,
    /// Objects may begin and end anywhere, in an array or not.
    Anyhow,
}

impl Order {
    /// Recognises the layout of a file from its start; `None` if it is not JSON.
    pub fn find(head: &str) -> Option<Self> {
        let first = head.lines().map(str::trim).find(|line| !line.is_empty())?;
        match first.as_bytes() {
            [b'{', .., b'}'] if !is_call(first) && !has_several(first) => Some(Self::Lines),
            [b'{' | b'[', ..] => Some(Self::Anyhow),
            _ => None,
        }
    }
}

/// Returns whether a line begins like the body of an API call.
fn is_call(line: &str) -> bool {
    let rest = line.strip_prefix('{').map(str::trim_start);
    rest.is_some_and(|rest| rest.starts_with("\"records\"") || rest.starts_with("\"numbers\""))
}

/// Returns whether more text follows the first JSON value on a line.
fn has_several(line: &str) -> bool {
    let mut objects = serde_json::Deserializer::from_str(line).into_iter::<IgnoredAny>();
    matches!(objects.next(), Some(Ok(_))) && objects.byte_offset() < line.len()
}

/// An iterator over the JSON objects of a text.
pub struct Objects<R> {
    text: R,
    order: Order,
    mapping: Mapping,
    /// The line that is read next.
    line: u64,
    /// The starting line of each array that is still open.
    open: Vec<u64>,
    /// Whether the open arrays are inside the body of an API call, whose closing brace follows
    /// them.
    is_body: bool,
    is_over: bool,
}

impl<R: BufRead> Objects<R> {
    /// Creates an iterator over the objects of a whole file's text.
    pub fn new(text: R, order: Order, mapping: Mapping) -> Self {
        Self {
            text,
            order,
            mapping,
            line: 1,
            open: Vec::new(),
            is_body: false,
            is_over: false,
        }
    }

    /// Reads the next non-empty line, and returns it with its number.
    fn next_line(&mut self) -> std::io::Result<Option<(u64, Vec<u8>)>> {
        loop {
            let number = self.line;
            let mut bytes = Vec::new();
            loop {
                let available = self.text.fill_buf()?;
                let end = available.iter().position(|byte| *byte == b'\n');
                let taken = end.map_or(available.len(), |end| end + 1);
                let room = (OBJECT_BYTES + 1).saturating_sub(bytes.len());
                bytes.extend_from_slice(&available[..taken.min(room)]);
                self.text.consume(taken);

                if end.is_some() || taken == 0 {
                    self.line += 1;
                    if taken == 0 && bytes.is_empty() {
                        return Ok(None);
                    }
                    break;
                }
            }

            if !bytes.iter().all(u8::is_ascii_whitespace) {
                return Ok(Some((number, bytes)));
            }
        }
    }

    /// Reads the next object by matching its braces, and returns it with the line on which it
    /// begins.
    fn next_object(&mut self) -> std::io::Result<Option<(u64, Vec<u8>)>> {
        let mut bytes = Vec::new();
        let mut begin = self.line;
        let mut depth = 0_u32;
        let mut quoted = false;

        let mut escaped = false;
        loop {
            let available = self.text.fill_buf()?;
            if available.is_empty() {
                return match (depth, self.open.first()) {
                    (0, None) => Ok(None),
                    (0, Some(line)) => Err(truncated_file_fault(
                        *line,
                        "an array opens here and never ends",
                    )
                    .into()),
                    _ => Err(
                        truncated_file_fault(begin, "an object begins here and never ends").into(),
                    ),
                };
            }

            for (at, &byte) in available.iter().enumerate() {
                let line = self.line;
                self.line += u64::from(byte == b'\n');
                if depth == 0 {
                    match byte {
                        b'{' => (begin, depth) = (line, 1),
                        b'[' => self.open.push(line),
                        b']' if self.open.pop().is_some() => {}
                        b'}' if self.open.is_empty() && std::mem::take(&mut self.is_body) => {}
                        b',' | b' ' | b'\t' | b'\n' => {}
                        _ => {
                            let cause =
                                "this is not a JSON object: a JSON file may contain only records";
                            return Err(FileFault::new(
                                line,
                                cause,
                                "remove the text between the records",
                            )
                            .into());
                        }
                    }

                    if depth == 0 {
                        continue;
                    }
                } else if quoted {
                    (quoted, escaped) = (escaped || byte != b'"', !escaped && byte == b'\\');
                } else {
                    match byte {
                        b'"' => quoted = true,
                        b'{' => depth += 1,
                        b'}' => depth -= 1,
                        // This is the `records` array of an API call's body, so read its elements
                        // as the objects.
                        b'[' if depth == 1 && is_body(&bytes) => {
                            if std::mem::replace(&mut self.is_body, true) {
                                let cause = "a list of records begins inside another one";
                                let remedy = "export the records as one list";
                                return Err(FileFault::new(line, cause, remedy).into());
                            }

                            self.open.push(line);
                            bytes.clear();
                            depth = 0;
                            continue;
                        }
                        _ => {}
                    }
                }

                if bytes.len() <= OBJECT_BYTES {
                    bytes.push(byte);
                }
                if depth == 0 {
                    self.text.consume(at + 1);
                    return Ok(Some((begin, bytes)));
                }
            }

            let read = available.len();
            self.text.consume(read);
        }
    }
}

impl<R: BufRead> Iterator for Objects<R> {
    type Item = Result<Line, FileFault>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.is_over {
            return None;
        }

        let next = match self.order {
            Order::Lines => self.next_line(),
            Order::Anyhow => self.next_object(),
        };
        self.is_over = !matches!(next, Ok(Some(_)));

        match next {
            Ok(Some((number, bytes))) => {
                let record = read(&bytes, &self.mapping);
                Some(Ok(Line {
                    number,
                    outcome: outcome(&bytes, &record, &self.mapping),
                    record,
                    written: Written::Json(bytes),
                }))
            }
            Ok(None) => None,
            Err(error) => Some(Err(FileFault::of_read(&error, self.line))),
        }
    }
}

fn truncated_file_fault(line: u64, cause: &str) -> FileFault {
    FileFault::new(
        line,
        cause,
        "the file may have been cut off: export it again",
    )
}

/// Returns whether the start of an object looks like the body of an API call.
fn is_body(bytes: &[u8]) -> bool {
    let dense = || bytes.iter().filter(|byte| !byte.is_ascii_whitespace());
    dense().eq(b"{\"records\":") || dense().eq(b"{\"numbers\":")
}

/// Parses one object, either as a record of the API or as a flat row with a table's columns.
fn read(bytes: &[u8], mapping: &Mapping) -> Result<RecordInput, FieldError> {
    if bytes.len() > OBJECT_BYTES {
        return Err(FieldError::new(
            "record",
            FieldErrorCode::TooLong,
            "this object is longer than 8 KiB: each record must be an object of its own, without \
             another object around them",
        ));
    }

    let parsed = parse_record(bytes).and_then(|record| match record.split() {
        (record, None) => Ok(record),
        (_, Some(_)) => Err(FieldError::new(
            "record",
            FieldErrorCode::UnknownField,
            "unknown field former_custody",
        )),
    });
    match &parsed {
        Ok(record) if mapping.is_plain() => {
            plain_value(Field::Account, record.account.clone())?;
            return parsed;
        }
        Err(error) if error.code == FieldErrorCode::DuplicateField => return parsed,
        // The object is an API record that lacks a field. Keep this error, because it names the
        // field's path.
        Err(error) if error.code == FieldErrorCode::Missing && mapping.is_plain() => return parsed,
        _ => {}
    }

    let Ok(object) = serde_json::from_slice::<Map<String, Value>>(bytes) else {
        return parsed.map_err(|error| FieldError::new("record", error.code, "not a JSON object"));
    };

    let has_list = object.values().any(is_list);
    let leaves = leaves(object, mapping);
    let is_account = |leaf: &Leaf| leaf.column == Column::Holds(Field::Account);
    if !leaves.iter().any(is_account) {
        return Err(no_account(has_list));
    }

    let mut row = RecordRow::default();
    let mut known = Vec::new();
    for Leaf {
        column,
        path,
        value,
    } in leaves
    {
        let Column::Holds(field) = column else {
            return Err(unknown_field_error(&path, mapping));
        };

        let mut text = text_of(field, value)?;
        if mapping.apostrophes().is_some() {
            text = unmarked(field, &text, mapping.apostrophes()).to_owned();
        }
        if is_missing(field, &text) && !mapping.keeps_empty(field) {
            continue;
        }

        if known.contains(&field) {
            let message = "two fields contain it: ignore one of them with --map 'NAME='";
            return Err(FieldError::new(
                field.name(),
                FieldErrorCode::DuplicateField,
                message,
            ));
        }

        known.push(field);
        field.put(&mut row, plain_value(field, text)?);
    }

    mapping.read(row)
}

/// Reads what an object's other fields say about its `record`.
fn outcome(bytes: &[u8], record: &Result<RecordInput, FieldError>, mapping: &Mapping) -> Outcome {
    // Without options, an object that has other fields is refused.
    if mapping.is_plain() {
        return Outcome::default();
    }
    let Ok(object) = serde_json::from_slice::<Map<String, Value>>(bytes) else {
        return Outcome::default();
    };

    let mut values = Vec::new();
    let mut unread = Vec::from_iter(object);
    while let Some((path, value)) = unread.pop() {
        match without_type_wrappers(value) {
            Value::Object(inner) => {
                unread.extend(
                    inner
                        .into_iter()
                        .map(|(name, value)| (format!("{path}.{name}"), value)),
                );
            }
            Value::Array(_) => {}
            Value::String(text) => values.push((Heading::new(&path, mapping), text)),
            other => values.push((Heading::new(&path, mapping), other.to_string())),
        }
    }

    let values = values
        .iter()
        .map(|(heading, text)| (heading, text.as_str()));
    Outcome::read(values, record, mapping)
}

/// Returns whether a value may be a list of records.
fn is_list(value: &Value) -> bool {
    let is_record = |value: &Value| value.is_object() || value.is_array();
    value
        .as_array()
        .and_then(|values| values.first())
        .is_some_and(is_record)
}

fn no_account(has_list: bool) -> FieldError {
    if has_list {
        let message = "this object contains a list but no account: if the list has the \
                           records, export only the list";
        FieldError::new("record", FieldErrorCode::Form, message)
    } else {
        let message = "missing value: if another field contains it, name that field with \
                           --map 'NAME=account'";
        FieldError::new("account", FieldErrorCode::Missing, message)
    }
}

/// Describes where an unknown field is. It repeats a key only if that looks like a field name, and
/// not the keys inside an unknown object, because some files use people's ids or numbers as keys.
fn shown_path(path: &str) -> Option<String> {
    let is_of_name = |byte: u8| byte.is_ascii_alphabetic() || b"_$".contains(&byte);
    let is_name = |name: &&str| name.len() <= NAME_BYTES && name.bytes().all(is_of_name);
    let mut keys = path.split('.');
    match (keys.next().filter(is_name)?, keys.next()) {
        (within @ ("ip" | "phone"), Some(name)) if is_name(&name) => {
            Some(format!("in {within} ({name})"))
        }
        (within @ ("ip" | "phone"), Some(_)) => Some(format!("in {within}")),
        (name, _) => Some(name.to_owned()),
    }
}

/// Builds the error for an unknown field.
fn unknown_field_error(path: &str, mapping: &Mapping) -> FieldError {
    let mut outer = path
        .match_indices('.')
        .map(|(end, _)| mapping.column(&path[..end]));
    // Only `phone` may be an object, as it is in the API.
    if let Some(Column::Holds(field)) =
        outer.find(|column| matches!(column, Column::Holds(field) if *field != Field::Phone))
    {
        let message = "expected a text or a number, not an object: name the value inside it with \
                       --map 'OUTER.INNER=FIELD'";
        return FieldError::new(field.name(), FieldErrorCode::WrongType, message);
    }

    let name = shown_path(path).map_or_else(String::new, |shown| format!(" {shown}"));
    let message = format!(
        "unknown field{name}: ignore it with --ignore-unknown, or say what it contains with --map \
         'NAME=FIELD'"
    );
    FieldError::new("record", FieldErrorCode::UnknownField, &message)
}

fn text_of(field: Field, value: Value) -> Result<String, FieldError> {
    match value {
        Value::String(text) => Ok(text),
        Value::Null => Ok(String::new()),
        Value::Number(number) if field == Field::Account && number.is_f64() => {
            Err(saved_as_fraction())
        }
        Value::Number(number) => Ok(number.to_string()),
        _ => Err(FieldError::new(
            field.name(),
            FieldErrorCode::WrongType,
            "expected a text or a number",
        )),
    }
}

/// A value in a JSON object, at any depth of nesting.
pub(super) struct Leaf {
    /// The meaning of the value's path as a column.
    pub(super) column: Column,
    /// The value's key, joined to the keys of the enclosing objects, such as `phone.number`.
    pub(super) path: String,
    /// The value. It is no object, and is null only for an account without a number.
    pub(super) value: Value,
}

/// Returns a JSON object's text without the fields for which `is_left_out` is true.
pub(super) fn without(bytes: &[u8], is_left_out: fn(Field) -> bool, mapping: &Mapping) -> Vec<u8> {
    let Ok(Value::Object(object)) = serde_json::from_slice(bytes) else {
        return bytes.to_vec();
    };
    let is_kept = |leaf: &Leaf| !matches!(leaf.column, Column::Holds(field) if is_left_out(field));
    let kept: Map<String, Value> = leaves(object, mapping)
        .into_iter()
        .filter(is_kept)
        .map(|leaf| (leaf.path, leaf.value))
        .collect();
    Value::Object(kept).to_string().into_bytes()
}

/// Flattens an object into its values, without nulls and ignored fields.
pub(super) fn leaves(object: Map<String, Value>, mapping: &Mapping) -> Vec<Leaf> {
    let mut leaves = Vec::new();
    add_leaves(&mut leaves, "", object, mapping);
    leaves
}

fn add_leaves(leaves: &mut Vec<Leaf>, within: &str, object: Map<String, Value>, mapping: &Mapping) {
    for (name, value) in object {
        let path = match within {
            "" => name,
            _ => format!("{within}.{name}"),
        };

        let column = mapping.column(&path);

        // MongoDB's document id is not a record id, so ignore it.
        let is_document_id = column == Column::Holds(Field::Id) && value.get("$oid").is_some();
        match without_type_wrappers(value) {
            _ if is_document_id || mapping.leaves_out(&path) => {}
            Value::Object(object) => match unix_time(&object) {
                Some(time) if matches!(column, Column::Holds(field) if field.is_time()) => {
                    leaves.push(Leaf {
                        column,
                        path,
                        value: time.into(),
                    });
                }
                _ => add_leaves(leaves, &path, object, mapping),
            },
            Value::Null if !matches!(column, Column::Holds(field) if mapping.keeps_empty(field)) => {
            }
            _ if column == Column::LeftOut => {
                mapping.note_ignored(&path, || match shown_path(&path) {
                    Some(shown) => format!("the field {shown}"),
                    None => "a field whose name is not shown".to_owned(),
                })
            }
            value => leaves.push(Leaf {
                column,
                path,
                value,
            }),
        }
    }
}

/// Converts a time that has its seconds and nanoseconds in two fields, as in Firestore and Protocol
/// Buffers, to a Unix time with a fraction.
fn unix_time(object: &Map<String, Value>) -> Option<String> {
    let mut seconds = None;
    let mut nanoseconds = 0;
    for (name, value) in object {
        let number = || value.as_u64().or_else(|| value.as_str()?.parse().ok());
        match name.trim_start_matches('_') {
            "seconds" => seconds = Some(number()?),
            "nanoseconds" | "nanos" => nanoseconds = number().filter(|n| *n < 1_000_000_000)?,
            _ => return None,
        }
    }
    Some(format!("{}.{nanoseconds:09}", seconds?))
}

/// Removes MongoDB's type wrappers from a value, as in
/// `{"$date": {"$numberLong": "1797753600000"}}`.
fn without_type_wrappers(value: Value) -> Value {
    match value {
        Value::Object(object)
            if object.len() == 1 && object.keys().all(|name| name.starts_with('$')) =>
        {
            object
                .into_iter()
                .next()
                .map_or(Value::Null, |(_, value)| without_type_wrappers(value))
        }
        value => value,
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::assert_matches;

    use bailiwick_envelope::record::{IpEvent, TransportProtocol};

    use super::*;

    const NESTED: &str = r#"{"account":"a{","phone":{"number":"+33612345678","confirmed_at":"2026-11-24T08:00:00Z"}}"#;
    const FLAT: &str = r#"{"Account":"a{","phone":"+33612345678","confirmed at":"2026-11-24T08:00:00Z","port":null}"#;

    fn objects(text: &str) -> Vec<Result<Line, FileFault>> {
        let order = Order::find(text).unwrap();
        Objects::new(text.as_bytes(), order, Mapping::default()).collect()
    }

    #[test]
    fn every_order_of_objects_gives_the_same_records() {
        let pretty =
            serde_json::to_string_pretty(&serde_json::from_str::<Value>(NESTED).unwrap()).unwrap();
        for (form, text) in [
            ("lines", format!("{NESTED}\n\n{FLAT}\n")),
            ("an array", format!("[{NESTED},{FLAT}]\n")),
            (
                "an array over lines",
                format!("[\n  {NESTED},\n  {FLAT}\n]\n"),
            ),
            ("one after the other", format!("{pretty}\n{pretty}\n")),
            ("without line ends", format!("{NESTED}{FLAT}")),
            (
                "a call's body",
                format!("{{\"records\": [{NESTED}, {FLAT}]}}\n"),
            ),
        ] {
            let read = objects(&text);
            let records: Vec<_> = read
                .iter()
                .map(|line| line.as_ref().unwrap().record.as_ref().unwrap())
                .collect();
            assert_eq!(records.len(), 2, "{form}");
            assert!(records[0] == records[1], "{form}");
        }
    }

    /// The error must name the field, or the user cannot tell which one to ignore.
    #[test]
    fn a_refusal_says_what_is_wrong_with_an_object() {
        let with = |field: &str| NESTED.replacen('{', &format!("{{{field},"), 1);
        let long = format!("{{\"data\":\"{}\"}}", "a".repeat(OBJECT_BYTES));
        for (text, field, said) in [
            (with("\"notes\":7"), "record", "unknown field notes: "),
            (
                NESTED.replacen("\"number\"", "\"remarks\":1,\"number\"", 1),
                "record",
                "unknown field in phone (remarks): ",
            ),
            (with("\"+33 612\":7"), "record", "unknown field: "),
            (
                with("\"friends\":{\"bob\":7}"),
                "record",
                "unknown field friends: ",
            ),
            (
                format!("{{\"data\":[{NESTED}]}}"),
                "record",
                "export only the list",
            ),
            (
                format!("{{\"user\":{FLAT}}}"),
                "account",
                "--map 'NAME=account'",
            ),
            (
                FLAT.replace("null", "{\"value\":443}"),
                "port",
                "not an object",
            ),
            (long, "record", "an object of its own"),
            (
                "{\"account\": nobody}".to_owned(),
                "record",
                "not a JSON object",
            ),
        ] {
            let error = objects(&text)[0]
                .as_ref()
                .unwrap()
                .record
                .clone()
                .unwrap_err();
            assert_eq!(error.field, field, "{error}");
            assert!(error.message.contains(said), "{error}");
        }
    }

    #[test]
    fn json_records_get_the_same_defaults_as_tables() {
        let ip = r#"{"account":"a","ip":{"address":"192.0.2.7","seen_at":"2026-11-24T08:00:00Z"}}"#;
        let record = objects(ip)[0].as_ref().unwrap().record.clone().unwrap();
        let ip = record.ip.unwrap();
        assert_eq!(
            (ip.transport, ip.event),
            (TransportProtocol::Unknown, IpEvent::Unknown)
        );
    }

    #[test]
    fn a_time_may_have_its_seconds_and_nanoseconds_in_two_fields() {
        for (time, expected) in [
            (
                r#"{"_seconds":1797840060,"_nanoseconds":5000000}"#,
                "1797840060.005000000",
            ),
            (
                r#"{"seconds":"1797840060","nanos":7}"#,
                "1797840060.000000007",
            ),
            (r#"{"_seconds":1797840060}"#, "1797840060.000000000"),
        ] {
            let text = format!(r#"{{"account":"a","address":"192.0.2.7","seen_at":{time}}}"#);
            let record = objects(&text)[0].as_ref().unwrap().record.clone().unwrap();
            assert_eq!(record.ip.unwrap().seen_at, expected);
        }
    }

    #[test]
    fn a_truncated_file_is_refused_whole() {
        let cut = format!("[\n{NESTED},\n{}", &NESTED[..30]);
        assert_eq!(objects(&cut).pop().unwrap().unwrap_err().line, 3);
        let open = format!("[\n{NESTED}\n");
        assert_eq!(objects(&open).pop().unwrap().unwrap_err().line, 1);
        let text = format!("[{NESTED}, 7]");
        assert!(objects(&text).pop().unwrap().is_err());
    }

    #[test]
    fn the_bodies_of_calls_may_follow_each_other_but_not_nest() {
        let nested = "{\"records\":[".repeat(200_000);
        let fault = objects(&nested).pop().unwrap().unwrap_err();
        assert!(fault.to_string().contains("inside another"), "{fault}");
        let empty = "{\"records\":[]}".repeat(50_000);
        let read = objects(&format!("{empty}{{\"records\":[{NESTED}]}}"));
        assert_matches!(&read[..], [Ok(line)] if line.record.is_ok());
    }
}
