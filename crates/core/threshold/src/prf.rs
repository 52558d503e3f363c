//! The construction's two uses of HMAC-SHA256: the pseudorandom function `mac`, and the derivation
//! of a record's key (docs/explanation/cryptography.md sections 3 and 6).
//!
//! [`bailiwick_envelope::mac`] and the crate `hkdf` are the reference implementations, and tests
//! check that they agree with this module.

use bailiwick_envelope::MacTag;
#[cfg(feature = "full")]
use bailiwick_hashing::SecretDigests;
use bailiwick_hashing::{HmacKey, hmac_each};
#[cfg(feature = "full")]
use zeroize::Zeroizing;
use zeroize::{Zeroize, ZeroizeOnDrop};

/// The number of records whose intermediate values are in memory together. They fit the processor's
/// first cache.
#[cfg(feature = "full")]
pub(crate) const RECORDS_AT_ONCE: usize = 64;

/// An HMAC-SHA256 key of 32 bytes, ready to use.
#[derive(Zeroize, ZeroizeOnDrop)]
pub struct Prf(pub(crate) HmacKey);

impl Prf {
    /// Creates the PRF for `key`.
    pub fn new(key: &[u8; 32]) -> Self {
        Self(HmacKey::new(key))
    }

    /// Creates the PRF for each key.
    #[cfg(feature = "full")]
    pub(crate) fn new_each(keys: &[[u8; 32]]) -> Vec<Self> {
        // The keys are cloned, because moving them would leave copies in the freed list.
        HmacKey::new_each(keys).iter().cloned().map(Self).collect()
    }

    /// Copies the key. The type is not `Clone`, so that every copy is deliberate.
    #[cfg(feature = "full")]
    pub(crate) fn copy(&self) -> Self {
        Self(self.0.clone())
    }

    /// Computes `mac(k, t, x) = HMAC-SHA256(k, t || x)`.
    pub fn mac(&self, tag: MacTag, input: &[u8; 32]) -> [u8; 32] {
        self.0.mac(&[&tag.bytes(), input])
    }

    /// Computes [`Prf::mac`] of each input.
    pub fn mac_each<const N: usize>(&self, tag: MacTag, inputs: &[[u8; 32]; N]) -> [[u8; 32]; N] {
        let mut macs = [[0; 32]; N];
        self.mac_into(tag, inputs, &mut macs);
        macs
    }

    /// Computes [`Prf::mac`] of each input, several at once, and writes the results to `macs`.
    ///
    /// # Panics
    /// Panics if `macs` is shorter than `inputs`.
    pub fn mac_into(&self, tag: MacTag, inputs: &[[u8; 32]], macs: &mut [[u8; 32]]) {
        Self::mac_under_each(std::slice::from_ref(self), tag, inputs, macs);
    }

    /// Computes [`Prf::mac`] of each input under each key. It writes the values of the first input
    /// to the start of `macs`, in the order of the keys, then those of the second, and so on.
    pub(crate) fn mac_under_each(
        keys: &[Self],
        tag: MacTag,
        inputs: &[[u8; 32]],
        macs: &mut [[u8; 32]],
    ) {
        let tag = tag.bytes();
        // Dividing 32-bit numbers is faster, and no list here has 2^32 values.
        let count = keys.len() as u32;
        hmac_each(
            &mut macs[..keys.len() * inputs.len()],
            &|index| &keys[(index as u32 % count) as usize].0,
            &mut |index, message| {
                message
                    .raw(&tag)
                    .raw(&inputs[(index as u32 / count) as usize]);
            },
        );
    }

    /// Computes the HMAC-SHA256 of the concatenation of `parts`.
    pub(crate) fn mac_concatenated(&self, parts: &[&[u8]]) -> [u8; 32] {
        self.0.mac(parts)
    }
}

/// HKDF-SHA256 (RFC 5869) of one session: the salt is its id, which is public.
#[cfg(feature = "full")]
pub(crate) struct RecordKdf(HmacKey);

#[cfg(feature = "full")]
impl RecordKdf {
    /// Creates the KDF for a session.
    pub(crate) fn new(sid: &[u8; 32]) -> Self {
        Self(HmacKey::new(sid))
    }

    /// Derives a record's 32-byte key from its concatenated shares, `values`, and from `info`.
    pub(crate) fn key(&self, values: &[u8], info: &[u8]) -> Zeroizing<[u8; 32]> {
        let extracted = Zeroizing::new(self.0.mac(&[values]));
        Zeroizing::new(HmacKey::new(&extracted).mac(&[info, &[1]]))
    }

    /// Derives the key of the record for each input `x`:
    /// `k = HKDF-SHA256(sid, all v, E("rec", x))`, with `v = mac(p, prf, x)` for each of
    /// `value_keys`. The caller must zero `keys`.
    pub(crate) fn derive_keys(&self, value_keys: &[Prf], xs: &[[u8; 32]], keys: &mut [[u8; 32]]) {
        let count = value_keys.len();
        let mut values = SecretDigests::new(count * xs.len().min(RECORDS_AT_ONCE));
        for (xs, keys) in xs
            .chunks(RECORDS_AT_ONCE)
            .zip(keys[..xs.len()].chunks_mut(RECORDS_AT_ONCE))
        {
            Prf::mac_under_each(value_keys, MacTag::Value, xs, &mut values);
            hmac_each(keys, &|_| &self.0, &mut |index, message| {
                message.raw(values[index * count..][..count].as_flattened());
            });
            let extracted = HmacKey::new_each(keys);
            hmac_each(keys, &|index| &extracted[index], &mut |index, message| {
                message.field(b"rec").field(&xs[index]).raw(&[1]);
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::{Encoder, mac, sha256};
    use hkdf::Hkdf;
    use sha2::Sha256;

    use super::*;

    fn draw(kind: u8, count: usize) -> Vec<[u8; 32]> {
        (0..count)
            .map(|index| sha256(&[kind, index as u8]).0)
            .collect()
    }

    #[test]
    fn macs_equal_the_definition() {
        let key = [7; 32];
        let inputs = draw(0, 11);
        for tag in MacTag::ALL {
            let mut macs = [[0; 32]; 11];
            Prf::new(&key).mac_into(*tag, &inputs, &mut macs);
            let first_two = Prf::new(&key).mac_each(*tag, &[inputs[0], inputs[1]]);
            assert_eq!(first_two, macs[..2]);

            for (input, value) in inputs.iter().zip(macs) {
                assert_eq!(value, mac(&key, *tag, input));
                assert_eq!(value, Prf::new(&key).mac(*tag, input));
            }
        }
    }

    /// The largest committees have 70 session keys.
    #[test]
    fn record_keys_equal_hkdf() {
        let sid = [9; 32];
        let kdf = RecordKdf::new(&sid);
        for (key_count, records) in [(2, 1), (6, RECORDS_AT_ONCE + 3), (70, 9)] {
            let secrets = draw(1, key_count);
            let value_keys: Vec<Prf> = secrets.iter().map(Prf::new).collect();
            let xs = draw(2, records);
            let mut keys = vec![[0; 32]; records];
            kdf.derive_keys(&value_keys, &xs, &mut keys);

            for (x, key) in xs.iter().zip(keys) {
                let value = |secret| mac(secret, MacTag::Value, x);
                let values: Vec<u8> = secrets.iter().flat_map(value).collect();
                let mut info = Encoder::new();
                info.text("rec").bytes(x);

                let mut expected = [0; 32];
                Hkdf::<Sha256>::new(Some(&sid), &values)
                    .expand(info.as_bytes(), &mut expected)
                    .expect("32 bytes are not too many");
                assert_eq!(key, expected);
                assert_eq!(*kdf.key(&values, info.as_bytes()), expected);
            }
        }
    }
}
