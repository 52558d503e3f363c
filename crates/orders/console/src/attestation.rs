//! Finds the public key of a new passkey. Most browsers hand it over ready to use. For the others,
//! this module reads it from the attestation object (Web Authentication Level 3, section 6.5). The
//! attestation itself is not verified, because the trial signature proves possession of the key.
//!
//! ```text
//! attestation = CBOR { "fmt": .., "attStmt": .., "authData": data }
//! data        = 37 bytes | model 16 | length of id u16 | id | COSE key | extensions
//! ```

use bailiwick_envelope::passkey::PasskeyKey;

use crate::words::enrolment::EnrolmentError;

/// The maximum nesting depth of CBOR maps and lists in the data that describes a new passkey (its
/// WebAuthn attestation object). Real ones have three levels.
const DEPTH: u8 = 8;
/// The number of bytes in `authData` before the length of the credential's id.
const BEFORE_ID: usize = 37 + 16;
/// The numbers of the algorithms in the COSE registry.
const ES256: i64 = -7;
const EDDSA: i64 = -8;
const RS256: i64 = -257;

/// Returns a new passkey's public key from the result of the browser's `getPublicKey()`, or else
/// from the WebAuthn attestation object. Either may be empty.
pub(crate) fn public_key(spki: &[u8], attestation: &[u8]) -> Result<PasskeyKey, EnrolmentError> {
    if let Ok(key) = PasskeyKey::from_spki(spki) {
        return Ok(key);
    }
    match cose_key(attestation) {
        None if spki.is_empty() => Err(EnrolmentError::NoKey),
        key => key
            .as_ref()
            .and_then(convert)
            .ok_or(EnrolmentError::OtherKey),
    }
}

fn cose_key(mut attestation: &[u8]) -> Option<Item<'_>> {
    let object = Item::read(&mut attestation, DEPTH)?;
    let data = object.bytes(&Item::Text(b"authData"))?;
    let (length, rest) = data.get(BEFORE_ID..)?.split_first_chunk::<2>()?;
    let mut key = rest.get(usize::from(u16::from_be_bytes(*length))..)?;
    Item::read(&mut key, DEPTH)
}

/// Converts a COSE key (RFC 9053, section 7, and RFC 8230, section 4), and checks that it is valid.
fn convert(key: &Item<'_>) -> Option<PasskeyKey> {
    let bytes = |label: i64| key.bytes(&Item::Number(label));
    let number = |label: i64| match key.entry(&Item::Number(label))? {
        Item::Number(number) => Some(*number),
        _ => None,
    };

    // Label 3 is the algorithm. The negative labels are the curve, x and y, or else n and e.
    let key = match (number(3)?, number(-1)) {
        (ES256, Some(1)) => {
            let point = [&[4][..], bytes(-2)?, bytes(-3)?].concat();
            PasskeyKey::Es256(point.try_into().ok()?)
        }
        (EDDSA, Some(6)) => PasskeyKey::EdDsa(bytes(-2)?.try_into().ok()?),
        (RS256, None) if bytes(-2)? == [1, 0, 1] => {
            let modulus = bytes(-1)?;
            PasskeyKey::Rs256(modulus.trim_prefix(&[0]).to_vec())
        }
        _ => return None,
    };

    PasskeyKey::from_spki(&key.to_spki()).ok()
}

/// A CBOR item (RFC 8949), reduced to the cases that a key needs.
#[derive(PartialEq)]
enum Item<'a> {
    Number(i64),
    Bytes(&'a [u8]),
    Text(&'a [u8]),
    Map(Vec<(Item<'a>, Item<'a>)>),
    Other,
}

impl<'a> Item<'a> {
    /// Reads one CBOR value from the start of `input`. CBOR tags and indefinite lengths are not
    /// supported, because passkey authenticators may not write them.
    fn read(input: &mut &'a [u8], depth: u8) -> Option<Self> {
        let depth = depth.checked_sub(1)?;
        let first = input.split_off(..1)?[0];
        let argument = match first & 0x1f {
            small @ 0..24 => u64::from(small),
            size @ 24..28 => input
                .split_off(..1_usize << (size - 24))?
                .iter()
                .fold(0, |number, byte| (number << 8) | u64::from(*byte)),
            _ => return None,
        };

        Some(match first >> 5 {
            0 => Self::Number(i64::try_from(argument).ok()?),
            1 => Self::Number(-1 - i64::try_from(argument).ok()?),
            2 => Self::Bytes(input.split_off(..usize::try_from(argument).ok()?)?),
            3 => Self::Text(input.split_off(..usize::try_from(argument).ok()?)?),
            4 => {
                (0..argument).try_for_each(|_| Self::read(input, depth).map(drop))?;
                Self::Other
            }
            5 => Self::Map(
                (0..argument)
                    .map(|_| Some((Self::read(input, depth)?, Self::read(input, depth)?)))
                    .collect::<Option<_>>()?,
            ),
            7 => Self::Other,
            _ => return None,
        })
    }

    fn entry(&self, label: &Self) -> Option<&Self> {
        let Self::Map(entries) = self else {
            return None;
        };
        let (_, value) = entries.iter().find(|(key, _)| key == label)?;
        Some(value)
    }

    fn bytes(&self, label: &Self) -> Option<&'a [u8]> {
        match self.entry(label)? {
            Self::Bytes(bytes) => Some(*bytes),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The generator of P-256, which is a valid public key.
    const X: &str = "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296";
    const Y: &str = "4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5";

    /// Builds an attestation with a statement, for a key in hexadecimal that an extension follows.
    fn attestation(key: &str) -> Vec<u8> {
        let key = hex::decode(key).expect("hexadecimal");
        let data = [&[0; BEFORE_ID][..], b"\0\x02id", &key, b"\xa1\x61x\xf5"].concat();
        let length = u16::try_from(data.len()).expect("short").to_be_bytes();
        let start = b"\xa3\x63fmt\x66packed\x67attStmt\xa1\x63x5c\x81\x41\0\x68authData\x59";
        [&start[..], &length, &data].concat()
    }

    #[test]
    fn the_key_is_read_from_the_attestation() {
        let modulus = "c1".repeat(256);
        let ed25519 = format!("58{}", "66".repeat(31));
        for (key, algorithm, bytes) in [
            (
                format!("a5010203262001215820{X}225820{Y}"),
                "ES256",
                format!("04{X}{Y}"),
            ),
            (
                format!("a4010103272006215820{ed25519}"),
                "EdDSA",
                ed25519.clone(),
            ),
            (
                format!("a401030339010020590100{modulus}2143010001"),
                "RS256",
                modulus.clone(),
            ),
        ] {
            let attestation = attestation(&key);
            let key = public_key(&[], &attestation).expect("a key");
            assert_eq!(
                (key.algorithm(), hex::encode(key.as_bytes())),
                (algorithm, bytes)
            );

            for length in 0..attestation.len() {
                assert_eq!(
                    public_key(&[], &attestation[..length]),
                    Err(EnrolmentError::NoKey)
                );
            }
        }

        let off_the_curve = attestation(&format!("a5010203262001215820{X}225820{X}"));
        assert_eq!(
            public_key(&[], &off_the_curve),
            Err(EnrolmentError::OtherKey)
        );

        for hostile in [&[0x81; 4096][..], &[0xbb; 64], &[0x9b; 64]] {
            assert_eq!(public_key(&[], hostile), Err(EnrolmentError::NoKey));
        }
    }
}
