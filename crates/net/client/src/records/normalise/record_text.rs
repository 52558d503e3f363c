//! Reads the usual record in one pass, as texts that point into the call's body.
//!
//! The usual record has exactly the API's types. Any other is read by
//! [`super::parse_record`], which accepts more forms and explains each fault, and is then
//! converted.

use std::borrow::Cow;
use std::ops::Deref;

use bailiwick_api::edge::{
    BATCH_RECORDS, BODY_BYTES, BackendRecord, FieldError, RecordInput, Whole,
};
use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use bailiwick_types::{RecordId, Timestamp};
use serde::Deserialize;
use zeroize::Zeroize;

use super::{NormalisedRecord, RECORD_BYTES, Rules, parse_batch, parse_record};

/// The size of a short record's JSON, for estimating the number of records in a body.
const SHORT_RECORD_BYTES: usize = 128;

/// A [`BackendRecord`] that has not been validated yet, and that borrows its texts where it can.
#[derive(Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct RecordText<'a> {
    #[serde(borrow)]
    pub(super) id: Option<Text<'a>>,
    pub(super) account: Text<'a>,
    pub(super) residence: Option<Text<'a>>,
    pub(super) phone: Option<PhoneText<'a>>,
    pub(super) ip: Option<IpText<'a>>,
    pub(super) former_custody: Option<Text<'a>>,
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub(super) struct PhoneText<'a> {
    #[serde(borrow)]
    pub(super) number: Text<'a>,
    pub(super) confirmed_at: Text<'a>,
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub(super) struct IpText<'a> {
    #[serde(borrow)]
    pub(super) address: Text<'a>,
    pub(super) port: Option<Whole>,
    pub(super) transport: TransportProtocol,
    pub(super) event: IpEvent,
    pub(super) seen_at: Text<'a>,
    pub(super) accuracy_ms: Option<Whole>,
}

/// A JSON string. It is a copy only if it had escapes or was converted, and is then zeroed on drop.
#[derive(Deserialize, PartialEq, Eq)]
#[serde(transparent)]
pub(super) struct Text<'a>(#[serde(borrow)] Cow<'a, str>);

impl<'a> RecordText<'a> {
    /// Reads the usual record at the start of `json`, and returns it with its length in bytes.
    pub fn read_usual(json: &'a [u8]) -> Option<(Self, usize)> {
        let json = &json[..json.len().min(RECORD_BYTES)];
        let mut values = serde_json::Deserializer::from_slice(json).into_iter();
        Some((values.next()?.ok()?, values.byte_offset()))
    }

    /// Parses the body of `POST /v1/record`.
    ///
    /// # Errors
    /// As [`parse_record`].
    pub fn parse(body: &'a [u8]) -> Result<Self, FieldError> {
        match Self::read_usual(body) {
            Some((record, length))
                if body.len() <= RECORD_BYTES && skip_space(&body[length..]).is_empty() =>
            {
                Ok(record)
            }
            _ => parse_record(body).map(Self::from),
        }
    }

    /// Parses the body of `POST /v1/records`.
    ///
    /// # Errors
    /// As [`parse_batch`].
    pub fn parse_batch(body: &'a [u8]) -> Result<Vec<Result<Self, FieldError>>, FieldError> {
        if let Some(records) = Self::read_usual_batch(body) {
            return Ok(records);
        }
        Ok(parse_batch(body)?
            .into_iter()
            .map(|record| record.map(Self::from))
            .collect())
    }

    /// Reads a body in which every record is usual.
    fn read_usual_batch(body: &'a [u8]) -> Option<Vec<Result<Self, FieldError>>> {
        if body.len() > BODY_BYTES {
            return None;
        }

        let mut rest = skip_space(body);
        for token in ["{", "\"records\"", ":", "["] {
            rest = after(rest, token)?;
        }

        let mut records = Vec::with_capacity((body.len() / SHORT_RECORD_BYTES).min(BATCH_RECORDS));
        while records.len() < BATCH_RECORDS {
            let (record, length) = Self::read_usual(rest)?;
            records.push(Ok(record));
            rest = skip_space(&rest[length..]);
            match after(rest, ",") {
                Some(next) => rest = next,
                None => return after(after(rest, "]")?, "}")?.is_empty().then_some(records),
            }
        }

        None
    }

    /// Validates the record. Returns the caller's id, if any, and the record with an all-zero id.
    ///
    /// # Errors
    /// As [`super::normalise`].
    pub fn validate(
        &self,
        rules: &Rules,
        now: Timestamp,
    ) -> Result<(Option<RecordId>, NormalisedRecord), FieldError> {
        super::validate(self, rules, now)
    }

    /// Returns the jurisdiction of the account's previous number, as the backend has written it.
    pub fn former_custody(&self) -> Option<&str> {
        self.former_custody.as_deref()
    }
}

impl From<RecordInput> for RecordText<'_> {
    fn from(input: RecordInput) -> Self {
        Self {
            id: input.id.map(Text::from),
            account: input.account.into(),
            residence: input.residence.map(Text::from),
            phone: input.phone.map(|phone| PhoneText {
                number: phone.number.into(),
                confirmed_at: phone.confirmed_at.into(),
            }),
            ip: input.ip.map(|ip| IpText {
                address: ip.address.into(),
                port: ip.port.map(Whole),
                transport: ip.transport,
                event: ip.event,
                seen_at: ip.seen_at.into(),
                accuracy_ms: Some(Whole(ip.accuracy_ms)),
            }),
            former_custody: None,
        }
    }
}

impl From<BackendRecord> for RecordText<'_> {
    fn from(record: BackendRecord) -> Self {
        let (input, former_custody) = record.split();
        Self {
            former_custody: former_custody.map(Text::from),
            ..input.into()
        }
    }
}

impl From<String> for Text<'_> {
    fn from(text: String) -> Self {
        Self(text.into())
    }
}

impl Deref for Text<'_> {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl Drop for Text<'_> {
    fn drop(&mut self) {
        if let Cow::Owned(copy) = &mut self.0 {
            copy.zeroize();
        }
    }
}

/// Returns the text after `token` and the white space that follows it.
fn after<'a>(text: &'a [u8], token: &str) -> Option<&'a [u8]> {
    text.strip_prefix(token.as_bytes()).map(skip_space)
}

fn skip_space(text: &[u8]) -> &[u8] {
    let is_space = |byte: &&u8| matches!(byte, b' ' | b'\t' | b'\n' | b'\r');
    &text[text.iter().take_while(is_space).count()..]
}

#[cfg(test)]
mod tests {
    use super::*;

    const RECORD: &str = r#"{"account":"4711","phone":{"number":"+33612345678","confirmed_at":"2026-11-24T07:00:00Z"}}"#;
    const LOGIN: &str = r#"{"id":"x","account":"a","residence":"DE","ip":{"address":"192.0.2.1","port":443.0,"transport":"udp","event":"message","seen_at":"-","accuracy_ms":7},"former_custody":"FR"}"#;

    fn body(records: &[&str]) -> String {
        format!("{{\"records\":[{}]}}", records.join(","))
    }

    #[test]
    fn the_single_pass_accepts_usual_bodies_and_changes_no_result() {
        let padded = |length: usize| {
            let space = " ".repeat(length - RECORD.len());
            RECORD.replacen('{', &format!("{{{space}"), 1)
        };

        let single = body(&[RECORD]);
        for (body, is_usual) in [
            (single.clone(), true),
            (body(&[RECORD; BATCH_RECORDS]), true),
            (
                format!(" {{\r\n\t\"records\" : [ {RECORD} ,\n{RECORD} ] }}\n"),
                true,
            ),
            (body(&[LOGIN, &RECORD.replace('+', "\\u002B")]), true),
            (body(&[&LOGIN.replace("443.0", "\"443\"")]), false),
            (body(&[&LOGIN.replace("port", "gate")]), false),
            (body(&[&padded(RECORD_BYTES)]), true),
            (body(&[&padded(RECORD_BYTES + 1)]), false),
            (body(&[RECORD; BATCH_RECORDS + 1]), false),
            (body(&[]), false),
            (body(&[RECORD, ""]), false),
            (body(&[RECORD, "{}", RECORD]), false),
            (body(&[&RECORD.repeat(2)]), false),
            (format!("{single}{single}"), false),
            (format!("\u{a0}{single}"), false),
            (single.replace("]}", "],\"more\":1}"), false),
            (single.replace("]}", "]"), false),
        ] {
            let general = parse_batch(body.as_bytes()).map(|records| {
                let converted = records
                    .into_iter()
                    .map(|record| record.map(RecordText::from));
                converted.collect::<Vec<_>>()
            });
            assert!(
                RecordText::parse_batch(body.as_bytes()) == general,
                "{body}"
            );

            let fast = RecordText::read_usual_batch(body.as_bytes());
            assert_eq!(fast.is_some(), is_usual, "{body}");
        }
    }
}
