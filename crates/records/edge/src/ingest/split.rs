//! Splits a shipper's body into the texts of its records, without validating them.
//!
//! A body is JSON Lines, a list of records, or an object with such a list in `records`. Shippers
//! build these by joining log lines, so a single broken line can make the whole body invalid JSON.
//! From the first such fault on, the body is therefore cut at each line end, or in a list before
//! each record, and the pieces are read on their own. The time is linear in the body's length.

use bailiwick_client::normalise::record_text::RecordText;
use serde::de::IgnoredAny;

/// The error for a body with more than the allowed number of records.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct TooMany;

/// One JSON object of a body, or malformed text between two.
pub(super) struct Piece<'a> {
    pub(super) text: &'a [u8],
    /// The text as a record, if it is a usual one. It is read while its end is sought.
    pub(super) record: Option<RecordText<'a>>,
}

/// Passes the text of each JSON record in an HTTP body to `take`. Malformed text between records is
/// passed on too, so that it can be refused.
pub(super) fn split<'a>(
    body: &'a [u8],
    limit: usize,
    mut take: impl FnMut(Piece<'a>),
) -> Result<(), TooMany> {
    let mut room = limit;
    let mut keep = |text: &'a [u8], record: Option<RecordText<'a>>| {
        room = room.checked_sub(1).ok_or(TooMany)?;
        take(Piece { text, record });
        Ok(())
    };

    let text = body
        .strip_prefix(b"\xef\xbb\xbf")
        .unwrap_or(body)
        .trim_ascii();
    let is_list = is_list(text);

    let mut rest = objects(text, &mut keep)?;
    while !rest.is_empty() {
        let (piece, after) = rest.split_at(piece_length(rest, is_list));
        let unread = objects(piece, &mut keep)?;
        if !unread.is_empty() {
            keep(unread, None)?;
        }
        rest = after;
    }

    Ok(())
}

/// Passes each JSON object at the start of `text` to `keep`, and returns the rest of the text from
/// the first syntax error on.
fn objects<'a>(
    mut text: &'a [u8],
    keep: &mut impl FnMut(&'a [u8], Option<RecordText<'a>>) -> Result<(), TooMany>,
) -> Result<&'a [u8], TooMany> {
    loop {
        let is_between = |byte: &&u8| byte.is_ascii_whitespace() || b",]}\0".contains(byte);
        text = &text[text.iter().take_while(is_between).count()..];
        if let Some(inside) = inside_list(text) {
            text = inside;
            continue;
        }
        if !text.starts_with(b"{") {
            return Ok(text);
        }

        let mut values = serde_json::Deserializer::from_slice(text).into_iter::<IgnoredAny>();
        let (record, length) = match RecordText::read_usual(text) {
            Some((record, length)) => (Some(record), length),
            None if matches!(values.next(), Some(Ok(_))) => (None, values.byte_offset()),
            None => return Ok(text),
        };

        let (object, rest) = text.split_at(length);
        keep(object, record)?;
        text = rest;
    }
}

/// Returns the text after the opening of a list of records, if `text` begins with one.
fn inside_list(text: &[u8]) -> Option<&[u8]> {
    let after = |tokens: &[&str]| {
        tokens.iter().try_fold(text, |rest, token| {
            rest.trim_ascii_start().strip_prefix(token.as_bytes())
        })
    };
    after(&["["]).or_else(|| after(&["{", "\"records\"", ":", "["]))
}

/// Returns whether an HTTP body is a JSON list of records. A leading bracket is not enough, because
/// a plain log line may also begin with one.
fn is_list(text: &[u8]) -> bool {
    inside_list(text).is_some_and(|inside| {
        text.starts_with(b"{")
            || text.ends_with(b"]")
            || inside.trim_ascii_start().starts_with(b"{")
    })
}

/// Returns the length of the text up to where the next record may begin.
fn piece_length(text: &[u8], is_list: bool) -> usize {
    if !is_list {
        let end = text.iter().position(|byte| matches!(byte, b'\n' | b'\r'));
        return end.map_or(text.len(), |at| at + 1);
    }
    (1..text.len())
        .find(|at| begins_record(text.split_at(*at)))
        .unwrap_or(text.len())
}

/// Returns whether the next record of a JSON list begins at the boundary between `before` and
/// `after`. This is never the case inside a JSON string, where a quote is either escaped or
/// followed by punctuation.
fn begins_record((before, after): (&[u8], &[u8])) -> bool {
    let Some([b'"', first, ..]) = after.strip_prefix(b"{").map(<[u8]>::trim_ascii_start) else {
        return false;
    };
    let (previous, gap) = before.split_at(before.trim_ascii_end().len());
    (first.is_ascii_alphanumeric() || b"_@$".contains(first))
        && (previous.ends_with(b",") || gap.contains(&b'\n'))
}

#[cfg(test)]
mod tests {
    use super::*;

    const RECORD: &str = r#"{"account":"a,{b]","ip":{"address":"192.0.2.5","seen_at":1795503600}}"#;
    const USUAL_RECORD: &str = r#"{"account":"a,{b]","phone":{"number":"+1","confirmed_at":"-"}}"#;

    /// Splits a body in which `R` stands for a record. The result has `R` for each record, and `x`
    /// for every other piece.
    fn pieces(body: &str) -> String {
        let [bare, usual] = [RECORD, USUAL_RECORD].map(|record| {
            let body = body.replace('R', record);
            let mut pieces = Vec::new();
            split(body.as_bytes(), 10, |piece| pieces.push(piece)).expect("a few");

            let letter = |piece: &Piece<'_>| {
                assert_eq!(
                    piece.record.is_some(),
                    piece.text == USUAL_RECORD.as_bytes()
                );

                if piece.text == record.as_bytes() {
                    'R'
                } else {
                    'x'
                }
            };

            pieces.iter().map(letter).collect::<String>()
        });
        assert_eq!(bare, usual, "{body}");
        usual
    }

    #[test]
    fn every_framing_gives_the_same_records() {
        for body in [
            "R\nR\n",
            "\u{feff}R\r\n\r\nR",
            "RR",
            "[R,R]",
            "[\n  R,\n  R,\n]\n",
            "[R]\n[R]",
            r#"{"records":[R,R]}"#,
            "{ \"records\" :\n [R, R] }",
        ] {
            assert_eq!(pieces(body), "RR", "{body}");
        }
        assert_eq!(pieces(" [ ]\n"), "");
    }

    #[test]
    fn a_broken_record_does_not_take_others_with_it() {
        for (body, expected) in [
            ("R\n-- restarted --\nR", "RxR"),
            ("[12:00] restarted\nR\nR", "xRR"),
            ("R\n{\"account\":\"a\",\"ip\":\nR\nR", "RxRR"),
            ("{\"account\":\"cut of\nR", "xR"),
            ("R\nerror: got 1,R\nR", "RxR"),
            ("[12:00] stopped\nR\n[12:01] started [ok]", "xRx"),
            ("[R,7,R]", "RxR"),
            ("[restarted,R]", "xR"),
            ("[R,{\"account\":\"cut of,R,R]", "RxRR"),
            ("[R,R,{\"acc", "RRx"),
            (r#"{"records":[R,-- restarted --,R]}"#, "RxR"),
        ] {
            assert_eq!(pieces(body), expected, "{body}");
        }
    }

    #[test]
    fn nesting_and_numbers_are_bounded() {
        assert_eq!(pieces(&"{\"records\":[".repeat(100_000)), "");
        assert_eq!(pieces(&"{\"a\":".repeat(100_000)), "x");
        assert!(split("x\n".repeat(11).as_bytes(), 10, drop).is_err());
    }
}
