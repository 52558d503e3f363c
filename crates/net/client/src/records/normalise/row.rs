//! A record as a row of text values, such as a file's columns or a form's fields. A row is
//! converted to the same [`RecordInput`] as JSON is, so both go through the same checks.

use bailiwick_api::edge::{FieldError, IpInput, PhoneInput, RecordInput};
use bailiwick_types::account::plain;

use super::{Code, both, fault};

/// One record as text values. An empty value counts as absent. `Debug` hides the content.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct RecordRow {
    /// The record's id.
    pub id: Option<String>,
    /// The account id.
    pub account: Option<String>,
    /// The declared or verified residence.
    pub residence: Option<String>,
    /// A phone number.
    pub phone: Option<String>,
    /// The time at which the phone number was confirmed.
    pub confirmed_at: Option<String>,
    /// An IP address.
    pub address: Option<String>,
    /// The source port used with the IP address.
    pub port: Option<String>,
    /// `tcp`, `udp` or `unknown`, which is the default.
    pub transport: Option<String>,
    /// The event: `login`, `session`, `message` or `unknown`, which is the default.
    pub event: Option<String>,
    /// When the address was seen.
    pub seen_at: Option<String>,
    /// How far the clock may have been off, in milliseconds.
    pub accuracy_ms: Option<String>,
}

bailiwick_types::debug_as!(RecordRow: "RecordRow(redacted)");

impl RecordRow {
    /// Converts the row to a record. This only parses the values; [`super::normalise`] validates
    /// them.
    ///
    /// # Errors
    /// Returns a [`FieldError`] that names the first invalid column. Its message lists the others.
    pub fn read(self) -> Result<RecordInput, FieldError> {
        let phone = match non_empty(self.phone) {
            Some(number) => required("confirmed_at", self.confirmed_at).map(|confirmed_at| {
                Some(PhoneInput {
                    number,
                    confirmed_at,
                })
            }),
            None => Ok(None),
        };

        let ip = match non_empty(self.address) {
            Some(address) => both(
                both(number("port", self.port), word("transport", self.transport)),
                both(
                    word("event", self.event),
                    both(
                        required("seen_at", self.seen_at),
                        number("accuracy_ms", self.accuracy_ms),
                    ),
                ),
            )
            .map(|((port, transport), (event, (seen_at, accuracy_ms)))| {
                Some(IpInput {
                    address,
                    port,
                    transport,
                    event,
                    seen_at,
                    accuracy_ms: accuracy_ms.unwrap_or_default(),
                })
            }),
            None => Ok(None),
        };

        let ((phone, ip), account) = both(both(phone, ip), required("account", self.account))?;
        Ok(RecordInput {
            id: non_empty(self.id),
            account,
            residence: non_empty(self.residence),
            phone,
            ip,
        })
    }
}

fn non_empty(text: Option<String>) -> Option<String> {
    text.filter(|text| !plain(text).is_empty())
}

fn required(field: &str, text: Option<String>) -> Result<String, FieldError> {
    non_empty(text).ok_or_else(|| {
        fault(
            field,
            Code::Missing,
            "missing value: this column is required",
        )
    })
}

/// Parses a whole number. It also accepts `51234.0`, which spreadsheets write when other rows of
/// the column are empty.
fn number(field: &str, text: Option<String>) -> Result<Option<u32>, FieldError> {
    let parse = |text: String| {
        let text = plain(&text);
        let digits = text
            .split_once(['.', ','])
            .filter(|(_, rest)| rest.bytes().all(|byte| byte == b'0'))
            .map_or(text, |(whole, _)| whole);
        digits
            .parse()
            .map_err(|_| fault(field, Code::Malformed, "expected a whole number"))
    };
    non_empty(text).map(parse).transpose()
}

fn word<T: serde::de::DeserializeOwned>(
    field: &str,
    text: Option<String>,
) -> Result<T, FieldError> {
    let word =
        non_empty(text).map_or_else(|| "unknown".to_owned(), |text| plain(&text).to_lowercase());
    serde_json::from_value(serde_json::Value::String(word)).map_err(|_| {
        let message = match field {
            "transport" => "expected tcp, udp or unknown",
            _ => "expected login, session, message or unknown",
        };
        fault(field, Code::UnknownWord, message)
    })
}
