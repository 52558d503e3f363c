//! Parses and checks `clientDataJSON`, in which the browser reports the page's origin and the
//! challenge.
//!
//! Browsers order the fields freely and add their own, so the text must be parsed as JSON. This
//! file has its own parser, because replicas on two builds would diverge if a library changed what
//! it accepts. Numbers and literals are not validated, since only `false` and `null` matter.
//!
//! The accepted syntax, length and nesting depth all affect the replicated state. Changing them
//! needs a new command version (docs/decisions/0011-versions-of-commands.md).
use std::collections::BTreeMap;

use bailiwick_types::Digest;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};

use super::assertion::AssertionError;

/// The maximum nesting depth of objects and lists. Browsers are known to use at most two levels.
const DEPTH: u8 = 4;
/// A byte order mark, which verifiers must strip (Web Authentication Level 3, section 7.2).
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// Checks that a page of `origin` asked for `challenge` to be signed, and that it was not framed by
/// another origin.
pub(super) fn check(
    client_data: &[u8],
    challenge: &Digest,
    origin: &str,
) -> Result<(), AssertionError> {
    let fields = read(client_data).ok_or(AssertionError::ClientData)?;
    let field_equals = |name: &str, expected: &str| matches!(fields.get(name), Some(Value::Text(text)) if text == expected);
    if !field_equals("type", "webauthn.get") {
        return Err(AssertionError::Type);
    }
    if !field_equals("challenge", &BASE64_URL_SAFE_NO_PAD.encode(challenge.0)) {
        return Err(AssertionError::Challenge);
    }
    if !field_equals("origin", origin) {
        return Err(AssertionError::Origin);
    }

    let is_same_origin = matches!(
        fields.get("crossOrigin"),
        None | Some(Value::False | Value::Null)
    ) && matches!(fields.get("topOrigin"), None | Some(Value::Null));
    if is_same_origin {
        Ok(())
    } else {
        Err(AssertionError::CrossOrigin)
    }
}

/// Returns whether a passkey's `clientDataJSON` starts with a byte order mark, or has `null` for
/// `crossOrigin` or `topOrigin`. Vaults refuse these forms before version 15 of their commands.
pub(super) fn is_unusual(client_data: &[u8]) -> bool {
    let fields = read(client_data).unwrap_or_default();
    let is_null = |name: &str| fields.get(name) == Some(&Value::Null);
    client_data.starts_with(BYTE_ORDER_MARK) || is_null("crossOrigin") || is_null("topOrigin")
}

/// A JSON value, reduced to the cases that the checks distinguish.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Value {
    Text(String),
    False,
    Null,
    Other,
}

/// Parses a JSON object into its fields. Returns `None` for any other input, or if a field is
/// repeated.
fn read(text: &[u8]) -> Option<BTreeMap<String, Value>> {
    std::str::from_utf8(text).ok()?;
    let mut reader = Reader {
        rest: text.trim_prefix(BYTE_ORDER_MARK),
    };
    let fields = reader.read_object(DEPTH)?;
    reader.rest.trim_ascii().is_empty().then_some(fields)
}

struct Reader<'a> {
    rest: &'a [u8],
}

impl Reader<'_> {
    /// Consumes the next non-whitespace byte if it is `sign`, and returns whether it did.
    fn consume_if(&mut self, sign: u8) -> bool {
        let rest = self.rest.trim_ascii_start().strip_prefix(&[sign]);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    fn read_value(&mut self, depth: u8) -> Option<Value> {
        match self.rest.trim_ascii_start().first()? {
            b'"' => self.read_string().map(Value::Text),
            b'{' => self
                .read_object(depth.checked_sub(1)?)
                .map(|_| Value::Other),
            b'[' => self.read_list(depth.checked_sub(1)?).map(|()| Value::Other),
            _ => self.read_literal(),
        }
    }

    fn read_object(&mut self, depth: u8) -> Option<BTreeMap<String, Value>> {
        let mut fields = BTreeMap::new();
        if !self.consume_if(b'{') {
            return None;
        }
        if self.consume_if(b'}') {
            return Some(fields);
        }

        loop {
            let name = self.read_string()?;
            if !self.consume_if(b':') {
                return None;
            }

            let value = self.read_value(depth)?;
            if fields.insert(name, value).is_some() {
                return None;
            }
            if self.consume_if(b'}') {
                return Some(fields);
            }
            if !self.consume_if(b',') {
                return None;
            }
        }
    }

    fn read_list(&mut self, depth: u8) -> Option<()> {
        if !self.consume_if(b'[') {
            return None;
        }
        if self.consume_if(b']') {
            return Some(());
        }
        loop {
            self.read_value(depth)?;
            if self.consume_if(b']') {
                return Some(());
            }
            if !self.consume_if(b',') {
                return None;
            }
        }
    }

    /// Reads a number or a literal such as `true`.
    fn read_literal(&mut self) -> Option<Value> {
        let rest = self.rest.trim_ascii_start();
        let is_part = |byte: &&u8| byte.is_ascii_alphanumeric() || b"+-.".contains(*byte);
        let (word, rest) = rest.split_at(rest.iter().take_while(is_part).count());
        self.rest = rest;
        match word {
            b"" => None,
            b"false" => Some(Value::False),
            b"null" => Some(Value::Null),
            _ => Some(Value::Other),
        }
    }

    fn read_string(&mut self) -> Option<String> {
        if !self.consume_if(b'"') {
            return None;
        }

        let mut text = Vec::new();
        loop {
            match self.read_byte()? {
                b'"' => return String::from_utf8(text).ok(),
                b'\\' => {
                    let mut buffer = [0; 4];
                    let character = self.read_escape()?;
                    text.extend_from_slice(character.encode_utf8(&mut buffer).as_bytes());
                }
                // JSON allows control characters only as escapes.
                0..0x20 => return None,
                byte => text.push(byte),
            }
        }
    }

    /// Reads the escape after a backslash. Surrogates such as `\ud83d` are rejected, because none
    /// of our names needs one.
    fn read_escape(&mut self) -> Option<char> {
        match self.read_byte()? {
            sign @ (b'"' | b'\\' | b'/') => Some(char::from(sign)),
            b'b' => Some('\u{8}'),
            b'f' => Some('\u{c}'),
            b'n' => Some('\n'),
            b'r' => Some('\r'),
            b't' => Some('\t'),
            b'u' => {
                let (digits, rest) = self.rest.split_at_checked(4)?;
                self.rest = rest;
                let mut code = [0; 2];
                hex::decode_to_slice(digits, &mut code).ok()?;
                char::from_u32(u16::from_be_bytes(code).into())
            }
            _ => None,
        }
    }

    fn read_byte(&mut self) -> Option<u8> {
        let (byte, rest) = self.rest.split_first()?;
        self.rest = rest;
        Some(*byte)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_client_data(text: &str) -> Result<(), AssertionError> {
        let challenge = BASE64_URL_SAFE_NO_PAD.encode([7; 32]);
        let text = text.replace("CHALLENGE", &challenge);
        check(text.as_bytes(), &Digest([7; 32]), "https://example.org")
    }

    /// Browsers and password managers vary the order of fields, add fields and spaces, and escape
    /// slashes. All of these forms must parse.
    #[test]
    fn every_browsers_spelling_is_read() {
        for text in [
            r#"{"type":"webauthn.get","challenge":"CHALLENGE","origin":"https://example.org","crossOrigin":false}"#,
            r#"{"challenge":"CHALLENGE","crossOrigin":false,"origin":"https://example.org","type":"webauthn.get"}"#,
            r#"{"challenge":"CHALLENGE","clientExtensions":{},"hashAlgorithm":"SHA-256","origin":"https://example.org","type":"webauthn.get"}"#,
            r#"{"type":"webauthn.get","challenge":"CHALLENGE","origin":"https:\/\/example.org","androidPackageName":"com.android.chrome"}"#,
            r#"{ "type" : "webauthn.get", "challenge": "CHALLENGE", "origin": "https:\u002f\u002Fexample.org", "tokenBinding": {"status": "supported"} }"#,
            r#"{"type":"webauthn.get","challenge":"CHALLENGE","origin":"https://example.org","more":[1,-2.5e+3,{"a":[true,null]},"é\n"]}"#,
        ] {
            assert_eq!(check_client_data(text), Ok(()), "{text}");
        }
    }

    #[test]
    fn unusual_spellings_are_read_and_marked() {
        let good =
            r#"{"type":"webauthn.get","challenge":"CHALLENGE","origin":"https://example.org"}"#;
        assert!(!is_unusual(good.as_bytes()));
        for text in [
            format!("\u{feff}{good}"),
            good.replace('}', r#","crossOrigin":null}"#),
            good.replace('}', r#","crossOrigin":false,"topOrigin":null}"#),
        ] {
            assert_eq!(check_client_data(&text), Ok(()), "{text}");
            assert!(is_unusual(text.as_bytes()), "{text}");
        }
    }

    #[test]
    fn ambiguous_json_is_refused() {
        let good =
            r#"{"type":"webauthn.get","challenge":"CHALLENGE","origin":"https://example.org"}"#;
        assert_eq!(check_client_data(good), Ok(()));

        let with_extra_field = |more: &str| good.replace('}', &format!(",{more}}}"));
        for text in [
            String::new(),
            "[]".to_owned(),
            format!("{good}{good}"),
            good.replace("\"type\":", "\"type\""),
            good.replace('}', ",}"),
            good.replace('}', ""),
            with_extra_field(r#""type":"webauthn.get""#),
            with_extra_field(r#""t\u0079pe":"webauthn.create""#),
            with_extra_field(r#""more":"\ud83d\ude00""#),
            with_extra_field("\"more\":\"\n\""),
            with_extra_field(r#""more":[[[[[]]]]]"#),
            with_extra_field(r#""more":"#),
        ] {
            assert_eq!(
                check_client_data(&text),
                Err(AssertionError::ClientData),
                "{text}"
            );
        }

        for (more, error) in [
            (r#""crossOrigin":true"#, AssertionError::CrossOrigin),
            (r#""crossOrigin":"false""#, AssertionError::CrossOrigin),
            (
                r#""crossOrigin":false,"topOrigin":"https://example.org""#,
                AssertionError::CrossOrigin,
            ),
        ] {
            assert_eq!(
                check_client_data(&with_extra_field(more)),
                Err(error),
                "{more}"
            );
        }
    }
}
