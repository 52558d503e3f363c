//! Reads the BER elements of CMS messages, keys and revocation lists. A DER parser is not enough,
//! because signing tools write the outer elements of a message with indefinite lengths.

use x509_parser::asn1_rs::{Any, FromBer};

pub(crate) const BOOLEAN: u8 = 0x01;
pub(crate) const INTEGER: u8 = 0x02;
pub(crate) const BIT_STRING: u8 = 0x03;
pub(crate) const OCTET_STRING: u8 = 0x04;
pub(crate) const OBJECT_IDENTIFIER: u8 = 0x06;
pub(crate) const UTC_TIME: u8 = 0x17;
pub(crate) const GENERALIZED_TIME: u8 = 0x18;
/// The tag of an `OCTET STRING` that is split into pieces.
const PIECES: u8 = 0x24;
pub(crate) const SEQUENCE: u8 = 0x30;
pub(crate) const SET: u8 = 0x31;
/// The tags of constructed values with context-specific numbers.
pub(crate) const CONTEXT_0: u8 = 0xA0;
pub(crate) const CONTEXT_1: u8 = 0xA1;
pub(crate) const CONTEXT_2: u8 = 0xA2;
pub(crate) const CONTEXT_4: u8 = 0xA4;

/// A parsed BER element.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Element<'a> {
    /// The element's tag byte.
    pub(crate) tag: u8,
    /// The element's contents, without tag and length.
    pub(crate) value: &'a [u8],
    /// The element's complete encoding, including tag and length.
    pub(crate) encoding: &'a [u8],
}

impl<'a> Element<'a> {
    /// Iterates over the children of a constructed element.
    pub(crate) fn children(&self) -> Elements<'a> {
        Elements(self.value)
    }

    /// Returns the contents of an `OCTET STRING`, which tools that stream write in pieces.
    pub(crate) fn octets(&self) -> Option<Vec<u8>> {
        match self.tag {
            OCTET_STRING => Some(self.value.to_vec()),
            PIECES => {
                let mut pieces = self.children();
                let mut octets = Vec::with_capacity(self.value.len());
                while let Some(piece) = pieces.next_if_tagged(OCTET_STRING) {
                    octets.extend_from_slice(piece.value);
                }
                pieces.0.is_empty().then_some(octets)
            }
            _ => None,
        }
    }
}

/// An iterator over consecutive BER elements. It ends at the first element that cannot be parsed.
#[derive(Clone, Debug)]
pub(crate) struct Elements<'a>(pub(crate) &'a [u8]);

impl<'a> Elements<'a> {
    /// Consumes and returns the next element if it has this tag. Otherwise consumes nothing.
    pub(crate) fn next_if_tagged(&mut self, tag: u8) -> Option<Element<'a>> {
        match self.0.first() {
            Some(first) if *first == tag => self.next(),
            _ => None,
        }
    }
}

impl<'a> Iterator for Elements<'a> {
    type Item = Element<'a>;

    fn next(&mut self) -> Option<Element<'a>> {
        let all = self.0;
        let tag = *all.first()?;
        let (rest, read) = Any::from_ber(all).ok()?;
        self.0 = rest;
        Some(Element {
            tag,
            value: read.data,
            encoding: &all[..all.len() - rest.len()],
        })
    }
}

/// Returns the contents of an `INTEGER` without leading zeros, which some issuers add or omit.
pub(crate) fn without_zeros(integer: &[u8]) -> &[u8] {
    let zeros = integer.iter().take_while(|byte| **byte == 0).count();
    &integer[zeros..]
}
