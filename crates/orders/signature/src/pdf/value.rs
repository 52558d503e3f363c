//! Parses the values and objects of a PDF (ISO 32000-2, section 7.3). Syntax that viewers interpret
//! differently, such as a duplicate key, is rejected.

use std::collections::BTreeMap;

/// The maximum nesting depth of arrays and dictionaries.
const NESTING: usize = 32;

/// The value of a key that is missing from a dictionary.
pub(super) static NULL: Value = Value::Null;
static EMPTY: Dictionary = Dictionary::new();

/// A PDF dictionary. Keys with a null value are omitted.
pub(super) type Dictionary = BTreeMap<Vec<u8>, Value>;

/// A PDF value.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Value {
    Null,
    Boolean(bool),
    Number(f64),
    String(Vec<u8>),
    Name(Vec<u8>),
    Array(Vec<Value>),
    Dictionary(Dictionary),
    /// A reference to the object with this number.
    Reference(u32),
}

/// An indirect object: a numbered value that other objects can refer to.
#[derive(Clone, Debug)]
pub(super) struct Object<'a> {
    pub(super) number: u32,
    pub(super) value: Value,
    /// The stream's bytes, if the object is a stream. After `Reader::read_object`, the slice may
    /// extend beyond the end of the stream.
    pub(super) body: Option<&'a [u8]>,
}

/// Returns the value for `key`, or null if the dictionary does not have it.
pub(super) fn entry_or_null<'a>(dictionary: &'a Dictionary, key: &[u8]) -> &'a Value {
    dictionary.get(key).unwrap_or(&NULL)
}

impl Value {
    pub(super) fn as_dictionary(&self) -> Option<&Dictionary> {
        match self {
            Self::Dictionary(entries) => Some(entries),
            _ => None,
        }
    }

    /// Returns the entries of a dictionary, treating null as an empty dictionary.
    pub(super) fn entries_or_empty(&self) -> Option<&Dictionary> {
        match self {
            Self::Null => Some(&EMPTY),
            _ => self.as_dictionary(),
        }
    }

    /// Returns the items of an array, treating null as an empty array.
    pub(super) fn items_or_empty(&self) -> Option<&[Self]> {
        match self {
            Self::Array(items) => Some(items),
            Self::Null => Some(&[]),
            _ => None,
        }
    }

    /// Returns the value as a non-negative integer, if it is one.
    pub(super) fn as_integer(&self) -> Option<usize> {
        match self {
            // Stay below 2^53, so that every integer is represented exactly.
            Self::Number(number) if number.fract() == 0.0 && (0.0..9e15).contains(number) => {
                Some(*number as usize)
            }
            _ => None,
        }
    }

    pub(super) fn is_name(&self, name: &[u8]) -> bool {
        matches!(self, Self::Name(written) if written.as_slice() == name)
    }

    /// Calls `visit` on this value and, recursively, on every value within it.
    pub(super) fn visit_recursively(&self, visit: &mut dyn FnMut(&Self)) {
        visit(self);
        match self {
            Self::Array(items) => {
                for item in items {
                    item.visit_recursively(visit);
                }
            }
            Self::Dictionary(entries) => {
                for value in entries.values() {
                    value.visit_recursively(visit);
                }
            }
            _ => {}
        }
    }

    /// Returns whether the value contains no references to other objects.
    pub(super) fn is_plain(&self) -> bool {
        let mut is_plain = true;
        self.visit_recursively(&mut |value| is_plain &= !matches!(value, Self::Reference(_)));
        is_plain
    }
}

impl Object<'_> {
    /// Returns the null object that stands for a missing object number.
    pub(super) fn null(number: u32) -> Self {
        Self {
            number,
            value: Value::Null,
            body: None,
        }
    }

    /// Returns whether the object is a stream whose `Type` is `kind`.
    pub(super) fn is_stream(&self, kind: &[u8]) -> bool {
        self.value
            .as_dictionary()
            .filter(|_| self.body.is_some())
            .is_some_and(|entries| entry_or_null(entries, b"Type").is_name(kind))
    }

    /// Returns the object's value, or null for a stream, whose dictionary does not represent its
    /// contents.
    pub(super) fn value_unless_stream(&self) -> &Value {
        match self.body {
            None => &self.value,
            Some(_) => &NULL,
        }
    }
}

/// A parser at a position in a PDF. Its methods return `None` for damaged or unusual syntax.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reader<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> Reader<'a> {
    pub(super) fn new(bytes: &'a [u8], offset: usize) -> Self {
        Self { bytes, at: offset }
    }

    pub(super) fn position(&self) -> usize {
        self.at
    }

    pub(super) fn remaining_bytes(&self) -> &'a [u8] {
        self.bytes.get(self.at..).unwrap_or_default()
    }

    /// Skips white space and comments.
    pub(super) fn skip_blank(&mut self) {
        let mut is_comment = false;
        let blank = self.remaining_bytes().iter().take_while(|byte| {
            is_comment = match byte {
                b'%' => true,
                b'\r' | b'\n' => false,
                _ => is_comment,
            };
            is_comment || is_space(**byte)
        });
        self.at += blank.count();
    }

    /// Consumes the next token, up to whitespace or a delimiter.
    fn read_token(&mut self) -> &'a [u8] {
        let rest = self.remaining_bytes();
        let end = rest
            .iter()
            .position(|byte| is_space(*byte) || b"()<>[]{}/%".contains(byte));
        let token = &rest[..end.unwrap_or(rest.len())];
        self.at += token.len();
        token
    }

    /// Consumes `word` if it is the next token, and returns whether it was.
    pub(super) fn consume_word(&mut self, word: &[u8]) -> bool {
        let mut lookahead = *self;
        lookahead.skip_blank();
        let is_next = lookahead.read_token() == word;
        if is_next {
            *self = lookahead;
        }
        is_next
    }

    /// Consumes and returns the next token if it is a non-negative integer.
    pub(super) fn read_integer(&mut self) -> Option<usize> {
        let mut lookahead = *self;
        lookahead.skip_blank();
        let number = parse_unsigned(lookahead.read_token())?;
        *self = lookahead;
        Some(number)
    }

    pub(super) fn read_value(&mut self) -> Option<Value> {
        self.read_nested_value(NESTING)
    }

    /// Parses an indirect object such as `5 0 obj .. endobj`. For a stream, it stops at the first
    /// byte of the data. Objects with a non-zero generation number are rejected.
    pub(super) fn read_object(&mut self) -> Option<Object<'a>> {
        let number = u32::try_from(self.read_integer()?).ok()?;
        if self.read_integer()? != 0 || !self.consume_word(b"obj") {
            return None;
        }

        let value = self.read_value()?;
        if !self.consume_word(b"stream") {
            let body = None;
            return self.consume_word(b"endobj").then_some(Object {
                number,
                value,
                body,
            });
        }

        let body = match self.remaining_bytes() {
            [b'\r', b'\n', body @ ..] | [b'\n', body @ ..] => body,
            _ => return None,
        };
        self.at = self.bytes.len() - body.len();

        Some(Object {
            number,
            value,
            body: Some(body),
        })
    }

    /// Consumes `length` bytes of stream data, and the `endstream` and `endobj` that must follow.
    pub(super) fn read_stream_data(&mut self, length: usize) -> Option<&'a [u8]> {
        let bytes = self.remaining_bytes().get(..length)?;
        self.at += length;
        self.at += match self.remaining_bytes() {
            [b'\r', b'\n', ..] => 2,
            [b'\r' | b'\n', ..] => 1,
            _ => 0,
        };
        let has_end_keywords = self.remaining_bytes().starts_with(b"endstream")
            && self.consume_word(b"endstream")
            && self.consume_word(b"endobj");
        has_end_keywords.then_some(bytes)
    }

    /// Consumes the delimiter `mark` if it comes next, and returns whether it did.
    fn consume_delimiter(&mut self, mark: &[u8]) -> bool {
        let is_next = self.remaining_bytes().starts_with(mark);
        if is_next {
            self.at += mark.len();
        }
        is_next
    }

    fn read_nested_value(&mut self, depth: usize) -> Option<Value> {
        let depth = depth.checked_sub(1)?;
        self.skip_blank();
        if self.consume_delimiter(b"<<") {
            self.read_dictionary(depth)
        } else if self.consume_delimiter(b"[") {
            self.read_array(depth)
        } else if self.consume_delimiter(b"/") {
            self.name().map(Value::Name)
        } else if self.consume_delimiter(b"(") {
            self.read_literal_string().map(Value::String)
        } else if self.consume_delimiter(b"<") {
            self.read_hex_string().map(Value::String)
        } else {
            self.read_simple_value()
        }
    }

    fn read_dictionary(&mut self, depth: usize) -> Option<Value> {
        let mut entries = Dictionary::new();
        loop {
            self.skip_blank();
            if self.consume_delimiter(b">>") {
                entries.retain(|_, value| *value != Value::Null);
                return Some(Value::Dictionary(entries));
            }
            if !self.consume_delimiter(b"/") {
                return None;
            }

            let key = self.name()?;
            if entries
                .insert(key, self.read_nested_value(depth)?)
                .is_some()
            {
                return None;
            }
        }
    }

    fn read_array(&mut self, depth: usize) -> Option<Value> {
        let mut items = Vec::new();
        loop {
            self.skip_blank();
            if self.consume_delimiter(b"]") {
                return Some(Value::Array(items));
            }
            items.push(self.read_nested_value(depth)?);
        }
    }

    fn name(&mut self) -> Option<Vec<u8>> {
        let mut written = self.read_token().iter().copied();
        let mut name = Vec::new();
        while let Some(byte) = written.next() {
            name.push(match byte {
                b'#' => 16 * hex_digit_value(written.next()?)? + hex_digit_value(written.next()?)?,
                other => other,
            });
        }
        Some(name)
    }

    /// Parses a literal string. The opening parenthesis has already been consumed.
    fn read_literal_string(&mut self) -> Option<Vec<u8>> {
        let mut written = self.remaining_bytes().iter().copied().peekable();
        let mut string = Vec::new();
        let mut open = 1;
        let start = written.len();
        loop {
            let byte = written.next()?;
            match byte {
                b'(' => open += 1,
                b')' => open -= 1,
                _ => {}
            }

            if open == 0 {
                self.at += start - written.len();
                return Some(string);
            }
            if byte != b'\\' {
                string.push(byte);
                continue;
            }

            match written.next()? {
                b'n' => string.push(b'\n'),
                b'r' => string.push(b'\r'),
                b't' => string.push(b'\t'),
                b'b' => string.push(8),
                b'f' => string.push(12),
                // A backslash before a line break continues the line.
                b'\r' => {
                    let _: Option<u8> = written.next_if_eq(&b'\n');
                }
                b'\n' => {}
                first @ b'0'..=b'7' => {
                    let mut code = u32::from(first - b'0');
                    for _ in 0..2 {
                        let next = written.next_if(|byte| (b'0'..=b'7').contains(byte));
                        code = next.map_or(code, |next| 8 * code + u32::from(next - b'0'));
                    }
                    string.push(u8::try_from(code).ok()?);
                }
                other => string.push(other),
            }
        }
    }

    /// Parses a hexadecimal string. The opening `<` has already been consumed.
    fn read_hex_string(&mut self) -> Option<Vec<u8>> {
        let rest = self.remaining_bytes();
        let end = rest.iter().position(|byte| *byte == b'>')?;
        self.at += end + 1;
        let mut digits: Vec<u8> = rest[..end]
            .iter()
            .copied()
            .filter(|byte| !is_space(*byte))
            .collect();
        if digits.len() % 2 == 1 {
            digits.push(b'0');
        }
        hex::decode(digits).ok()
    }

    /// Parses a number, a reference, or one of `true`, `false` and `null`.
    fn read_simple_value(&mut self) -> Option<Value> {
        let token = self.read_token();
        if let Some(number) = parse_unsigned(token) {
            let mut lookahead = *self;
            if let Some(generation) = lookahead.read_integer()
                && lookahead.consume_word(b"R")
            {
                *self = lookahead;
                let number = u32::try_from(number).ok()?;
                return (generation == 0).then_some(Value::Reference(number));
            }
        }

        match token {
            b"true" => Some(Value::Boolean(true)),
            b"false" => Some(Value::Boolean(false)),
            b"null" => Some(Value::Null),
            // Rust would parse `inf` and `1e9`, but they are not PDF numbers.
            _ if token.iter().any(u8::is_ascii_alphabetic) => None,
            _ => std::str::from_utf8(token)
                .ok()?
                .parse::<f64>()
                .ok()
                .map(Value::Number),
        }
    }
}

fn is_space(byte: u8) -> bool {
    matches!(byte, b'\0' | b'\t' | b'\n' | b'\x0c' | b'\r' | b' ')
}

/// Returns the value of a hexadecimal digit.
fn hex_digit_value(byte: u8) -> Option<u8> {
    u8::try_from(char::from(byte).to_digit(16)?).ok()
}

fn parse_unsigned(token: &[u8]) -> Option<usize> {
    if token.iter().all(u8::is_ascii_digit) {
        std::str::from_utf8(token).ok()?.parse().ok()
    } else {
        None
    }
}
