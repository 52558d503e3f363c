//! Takes the contents out of an opaque S/MIME signature (RFC 8551), without verifying it.

const INTEGER: u8 = 0x02;
const OCTET_STRING: u8 = 0x04;
const OBJECT_IDENTIFIER: u8 = 0x06;
/// The tag of an `OCTET STRING` that is split into pieces.
const PIECES: u8 = 0x24;
const SEQUENCE: u8 = 0x30;
const SET: u8 = 0x31;
const CONTEXT_0: u8 = 0xa0;
/// The content types of CMS, as encoded object identifiers.
const DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x01";
pub(super) const SIGNED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02";
pub(super) const ENVELOPED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x03";
pub(super) const AUTH_ENVELOPED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x17";
pub(super) const COMPRESSED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x09";

/// Returns the content type of a CMS message.
pub(super) fn content_type(file: &[u8]) -> Option<&[u8]> {
    Ber(file).content_type()
}

/// Returns the signed contents, or `None` if the file is not a signed CMS message that has them.
pub(super) fn signed_contents(file: &[u8]) -> Option<Vec<u8>> {
    let mut ber = Ber(file);
    ber.content_type().filter(|kind| *kind == SIGNED_DATA)?;
    ber.enter(CONTEXT_0)?;
    ber.enter(SEQUENCE)?;
    ber.take(INTEGER)?;
    ber.take(SET)?;
    ber.content_type().filter(|kind| *kind == DATA)?;
    ber.enter(CONTEXT_0)?;

    if ber.0.first() == Some(&OCTET_STRING) {
        return ber.take(OCTET_STRING).map(<[u8]>::to_vec);
    }

    let is_indefinite = ber.0.starts_with(&[PIECES, 0x80]);
    ber.enter(PIECES)?;
    let mut contents = Vec::new();
    while !(ber.0.starts_with(&[0, 0]) || (ber.0.is_empty() && !is_indefinite)) {
        contents.extend_from_slice(ber.take(OCTET_STRING)?);
    }

    Some(contents)
}

/// The BER encoding that remains to be read. The reader only descends, so it needs no stack.
struct Ber<'a>(&'a [u8]);

impl<'a> Ber<'a> {
    /// Enters a `SEQUENCE`, and returns the object identifier with which it begins.
    fn content_type(&mut self) -> Option<&'a [u8]> {
        self.enter(SEQUENCE)?;
        self.take(OBJECT_IDENTIFIER)
    }

    /// Continues within the next element, whose length may be indefinite.
    fn enter(&mut self, tag: u8) -> Option<()> {
        self.0 = match self.0.strip_prefix(&[tag, 0x80]) {
            Some(rest) => rest,
            None => self.take(tag)?,
        };
        Some(())
    }

    /// Returns the contents of the next element, whose length must be definite.
    fn take(&mut self, tag: u8) -> Option<&'a [u8]> {
        let (first, rest) = self.0.strip_prefix(&[tag])?.split_first()?;
        let (length, rest) = match *first {
            0..=0x7f => (usize::from(*first), rest),
            0x81..=0x84 => {
                let (digits, rest) = rest.split_at_checked(usize::from(first - 0x80))?;
                let add = |length: usize, digit: &u8| (length << 8) | usize::from(*digit);
                (digits.iter().fold(0, add), rest)
            }
            _ => return None,
        };
        let (contents, rest) = rest.split_at_checked(length)?;
        self.0 = rest;
        Some(contents)
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    fn element(tag: u8, contents: &[u8]) -> Vec<u8> {
        let length = u16::try_from(contents.len()).expect("a short element");
        [&[tag, 0x82][..], &length.to_be_bytes(), contents].concat()
    }

    fn message(wrap: fn(u8, &[u8]) -> Vec<u8>, octets: &[u8]) -> Vec<u8> {
        let typed = |kind: &[u8], contents: &[u8]| {
            wrap(
                SEQUENCE,
                &[element(OBJECT_IDENTIFIER, kind), wrap(CONTEXT_0, contents)].concat(),
            )
        };
        let signed = [
            &[INTEGER, 1, 1, SET, 0][..],
            &typed(DATA, octets),
            &[SET, 0],
        ]
        .concat();
        typed(SIGNED_DATA, &wrap(SEQUENCE, &signed))
    }

    /// Returns a signed message with indefinite lengths, and with its contents in pieces.
    pub(in crate::mail) fn streamed(contents: &[u8]) -> Vec<u8> {
        let wrap = |tag: u8, contents: &[u8]| [&[tag, 0x80], contents, &[0, 0]].concat();
        let pieces = contents
            .chunks(5)
            .flat_map(|piece| element(OCTET_STRING, piece));
        message(wrap, &wrap(PIECES, &pieces.collect::<Vec<u8>>()))
    }

    #[test]
    fn the_contents_are_read_in_both_encodings_and_never_in_part() {
        let contents = b"An order.\0\0 Its end.";
        for file in [
            message(element, &element(OCTET_STRING, contents)),
            streamed(contents),
        ] {
            assert_eq!(signed_contents(&file).expect("contents"), contents);
            for end in 0..file.len() {
                assert!(
                    signed_contents(&file[..end]).is_none_or(|read| read == contents),
                    "{end}"
                );
            }
        }
    }
}
