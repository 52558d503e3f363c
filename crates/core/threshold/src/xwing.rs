//! Implements X-Wing (draft-connolly-cfrg-xwing-kem) as KEM 0x647a for the `hpke` crate, on top of
//! two libraries.
//!
//! Members decapsulate once for every session and document that they open, so speed matters. AWS-LC
//! has processor-specific code for ML-KEM decapsulation and X25519, and accepts an already expanded
//! key. The `hpke` crate's own X-Wing expands the key for each message, and takes about four times
//! as long. ML-KEM key generation and encapsulation come from `ml-kem`, because `aws-lc-rs` accepts
//! neither a seed nor caller-supplied randomness.
//!
//! Only the hash that combines both secrets is implemented here. `tests/threshold/hpke.rs` checks
//! the result against the published vectors. Unlike `hpke`, this module rejects points of low
//! order.
//!
//! `libcrux` is faster still, but is not used because its 0.0 versions had several security
//! advisories within a year.

use std::sync::Arc;

use ::hpke::hybrid_array::typenum::U32;
use ::hpke::kem::{SharedSecret, XWing as Library};
use ::hpke::{Deserializable, HpkeError, Kem, Serializable};
use aws_lc_rs::agreement::{self, UnparsedPublicKey, X25519};
use aws_lc_rs::kem::{DecapsulationKey, ML_KEM_768};
use ml_kem::kem::KeyExport;
use ml_kem::{EncapsulationKey, FromSeed, MlKem768};
use rand_core::CryptoRng;
use sha3::Sha3_256;
use sha3::digest::{ExtendableOutputReset, FixedOutputReset, Update};
use shake::Shake256;
use subtle::{Choice, ConstantTimeEq};
use zeroize::Zeroizing;

/// The constant `XWingLabel` from section 5.3 of the draft.
const LABEL: &[u8; 6] = br"\.//^\";
/// The length in bytes of an ML-KEM-768 encapsulation key. In an X-Wing key, an X25519 public key
/// follows it.
const ML_KEM_KEY: usize = 1184;
/// The length in bytes of an ML-KEM-768 ciphertext. In an X-Wing ciphertext, an X25519 public key
/// follows it.
const ML_KEM_CIPHERTEXT: usize = 1088;

type EncappedKey = <Library as Kem>::EncappedKey;

pub(crate) struct XWing;

/// An X-Wing public key, which is 1,216 bytes when encoded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PublicKey {
    ml_kem: Box<EncapsulationKey<MlKem768>>,
    x25519: [u8; 32],
}

impl Serializable for PublicKey {
    type OutputSize = <<Library as Kem>::PublicKey as Serializable>::OutputSize;

    fn write_exact(&self, into: &mut [u8]) {
        let (ml_kem, x25519) = into.split_at_mut(ML_KEM_KEY);
        ml_kem.copy_from_slice(&self.ml_kem.to_bytes());
        x25519.copy_from_slice(&self.x25519);
    }
}

impl Deserializable for PublicKey {
    fn from_bytes(bytes: &[u8]) -> Result<Self, HpkeError> {
        let (ml_kem, x25519) = bytes.split_at_checked(ML_KEM_KEY).ok_or(INVALID)?;
        let ml_kem = ml_kem.try_into().map_err(|_| INVALID)?;
        Ok(Self {
            ml_kem: Box::new(EncapsulationKey::new(ml_kem).map_err(|_| INVALID)?),
            x25519: x25519.try_into().map_err(|_| INVALID)?,
        })
    }
}

impl PublicKey {
    /// Returns whether messages can be sealed to this key. They cannot if its X25519 point has low
    /// order.
    pub(crate) fn takes_messages(&self) -> bool {
        let other = UnparsedPublicKey::new(&X25519, &self.x25519);
        x25519_key(&[1; 32])
            .is_some_and(|(any, _)| agreement::agree(&any, other, (), |_| Ok(())).is_ok())
    }
}

const INVALID: HpkeError = HpkeError::ValidationError;

/// An expanded X-Wing private key.
///
/// # Security
/// The libraries zero their keys when the last clone is dropped, and the type has no `Debug`. The
/// stack that `ml-kem` uses during key generation is not zeroed. It holds only the ML-KEM half of
/// the key, which decrypts nothing by itself.
#[derive(Clone)]
pub(crate) struct PrivateKey(Arc<ExpandedKey>);

struct ExpandedKey {
    seed: Zeroizing<[u8; 32]>,
    ml_kem: DecapsulationKey,
    x25519: agreement::PrivateKey,
    public: PublicKey,
}

impl PrivateKey {
    /// Expands a seed into a key pair, as `expandDecapsulationKey` in section 5.2 of the draft.
    fn expand(seed: &[u8; 32]) -> Result<Self, HpkeError> {
        let mut expanded = Zeroizing::new([0; 96]);
        let mut hash = Shake256::default();
        hash.update(seed);
        hash.finalize_xof_reset_into(expanded.as_mut());

        let (of_ml_kem, of_x25519) = expanded.split_at(64);
        let (ml_kem, public) = ml_kem_key(of_ml_kem.try_into().map_err(|_| INVALID)?)?;
        let (x25519, x25519_public) = x25519_key(of_x25519).ok_or(INVALID)?;
        Ok(Self(Arc::new(ExpandedKey {
            seed: Zeroizing::new(*seed),
            ml_kem,
            x25519,
            public: PublicKey {
                ml_kem: Box::new(public),
                x25519: x25519_public,
            },
        })))
    }
}

/// Derives an ML-KEM key pair from a seed. The private key is converted through its expanded
/// encoding, the only one that AWS-LC's interface accepts.
fn ml_kem_key(
    seed: &ml_kem::Seed,
) -> Result<(DecapsulationKey, EncapsulationKey<MlKem768>), HpkeError> {
    #[expect(deprecated, reason = "the library advises against it for keys at rest")]
    use ml_kem::ExpandedKeyEncoding;
    let (private, public) = MlKem768::from_seed(seed);
    #[expect(deprecated, reason = "the same")]
    let long = Zeroizing::new(private.to_expanded_bytes());
    let private = DecapsulationKey::new(&ML_KEM_768, &long).map_err(|_| INVALID)?;
    Ok((private, public))
}

/// Derives an X25519 key pair from a 32-byte private key.
fn x25519_key(private: &[u8]) -> Option<(agreement::PrivateKey, [u8; 32])> {
    let private = agreement::PrivateKey::from_private_key(&X25519, private).ok()?;
    let public = private
        .compute_public_key()
        .ok()?
        .as_ref()
        .try_into()
        .ok()?;
    Some((private, public))
}

/// Performs the X25519 agreement, and applies `Combiner` from section 5.3 of the draft. That hashes
/// the ML-KEM secret, the X25519 secret, the ephemeral public key and the recipient's public key.
///
/// A public key of low order would make the X25519 secret all zeros. It is rejected, as RFC 9180
/// requires for plain X25519.
fn combine_secrets(
    of_ml_kem: &[u8],
    private: &agreement::PrivateKey,
    other: &[u8],
    encapsulated: &[u8],
    recipient: &[u8],
    error: HpkeError,
) -> Result<SharedSecret<XWing>, HpkeError> {
    let other = UnparsedPublicKey::new(&X25519, other);
    agreement::agree(private, other, error, |agreed| {
        let mut hash = Sha3_256::default();
        for part in [of_ml_kem, agreed, encapsulated, recipient, LABEL] {
            hash.update(part);
        }
        let mut secret = SharedSecret::default();
        hash.finalize_into_reset(&mut secret.0);
        Ok(secret)
    })
}

impl Serializable for PrivateKey {
    type OutputSize = U32;

    fn write_exact(&self, into: &mut [u8]) {
        into.copy_from_slice(self.0.seed.as_ref());
    }
}

impl Deserializable for PrivateKey {
    fn from_bytes(bytes: &[u8]) -> Result<Self, HpkeError> {
        let length = HpkeError::IncorrectInputLength(32, bytes.len());
        Self::expand(bytes.try_into().map_err(|_| length)?)
    }
}

impl ConstantTimeEq for PrivateKey {
    fn ct_eq(&self, other: &Self) -> Choice {
        self.0.seed.ct_eq(other.0.seed.as_ref())
    }
}

impl Kem for XWing {
    type PublicKey = PublicKey;
    type PrivateKey = PrivateKey;
    type EncappedKey = EncappedKey;
    type NSecret = <Library as Kem>::NSecret;

    const KEM_ID: u16 = Library::KEM_ID;

    fn sk_to_pk(key: &PrivateKey) -> PublicKey {
        key.0.public.clone()
    }

    fn derive_keypair(material: &[u8]) -> (PrivateKey, PublicKey) {
        let (private, _) = Library::derive_keypair(material);
        let private =
            PrivateKey::from_bytes(&private.to_bytes()).expect("every 32 bytes are a seed");
        let public = Self::sk_to_pk(&private);
        (private, public)
    }

    /// Implements `Decapsulate` from section 5.5 of the draft.
    fn decap(
        key: &PrivateKey,
        sender: Option<&PublicKey>,
        encapsulated: &EncappedKey,
    ) -> Result<SharedSecret<Self>, HpkeError> {
        authenticates_nobody(sender, HpkeError::DecapError)?;
        let encapsulated = encapsulated.to_bytes();
        let key = &key.0;
        let (ciphertext, ephemeral) = encapsulated.split_at(ML_KEM_CIPHERTEXT);
        let of_ml_kem = key
            .ml_kem
            .decapsulate(ciphertext.into())
            .map_err(|_| HpkeError::DecapError)?;

        combine_secrets(
            of_ml_kem.as_ref(),
            &key.x25519,
            ephemeral,
            ephemeral,
            &key.public.x25519,
            HpkeError::DecapError,
        )
    }

    /// Implements `EncapsulateDerand` from section 5.4 of the draft, with 64 random bytes.
    fn encap_with_rng(
        to: &PublicKey,
        sender: Option<(&PrivateKey, &PublicKey)>,
        rng: &mut impl CryptoRng,
    ) -> Result<(SharedSecret<Self>, EncappedKey), HpkeError> {
        authenticates_nobody(sender, HpkeError::EncapError)?;
        let mut random = Zeroizing::new([[0; 32]; 2]);
        rng.fill_bytes(random.as_flattened_mut());

        let [of_ml_kem, of_x25519] = &*random;
        let (ciphertext, secret) = to.ml_kem.encapsulate_deterministic(of_ml_kem.into());
        let secret = Zeroizing::new(secret);
        let (private, ephemeral) = x25519_key(of_x25519).ok_or(HpkeError::EncapError)?;
        let combined = combine_secrets(
            &secret,
            &private,
            &to.x25519,
            &ephemeral,
            &to.x25519,
            HpkeError::EncapError,
        )?;
        let encapsulated = [&ciphertext[..], &ephemeral].concat();
        Ok((combined, EncappedKey::from_bytes(&encapsulated)?))
    }
}

/// Rejects a sender's key, because X-Wing has no authenticated mode.
fn authenticates_nobody<T>(sender: Option<T>, error: HpkeError) -> Result<(), HpkeError> {
    sender.map_or(Ok(()), |_| Err(error))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret<K: Kem>(secret: &SharedSecret<K>) -> &[u8] {
        &secret.0
    }

    /// Compares with the `hpke` crate's X-Wing. This includes ML-KEM's implicit rejection, where a
    /// corrupted ciphertext gives a pseudorandom secret.
    #[test]
    fn another_implementation_agrees() {
        let mut rng = rand::rng();
        for _ in 0..20 {
            let (their_key, their_public) = Library::gen_keypair_with_rng(&mut rng);
            let key = PrivateKey::from_bytes(&their_key.to_bytes()).expect("a seed");
            assert_eq!(key.to_bytes(), their_key.to_bytes());

            let public = XWing::sk_to_pk(&key);
            assert_eq!(public.to_bytes(), their_public.to_bytes());
            assert_eq!(
                PublicKey::from_bytes(&public.to_bytes()),
                Ok(public.clone())
            );

            let (sent_secret, encapsulated) =
                XWing::encap_with_rng(&public, None, &mut rng).expect("encapsulates");
            let theirs = Library::decap(&their_key, None, &encapsulated).expect("decapsulates");
            assert_eq!(secret(&sent_secret), secret(&theirs));

            let (_, encapsulated) =
                Library::encap_with_rng(&their_public, None, &mut rng).expect("encapsulates");
            for changed in [false, true] {
                let mut bytes = encapsulated.to_bytes();
                bytes[7] ^= u8::from(changed);
                let encapsulated = EncappedKey::from_bytes(&bytes).expect("as long as before");
                let received_secret =
                    XWing::decap(&key, None, &encapsulated).expect("decapsulates");
                let theirs = Library::decap(&their_key, None, &encapsulated).expect("decapsulates");
                assert_eq!(
                    secret(&received_secret),
                    secret(&theirs),
                    "changed: {changed}"
                );
            }
        }
    }

    #[test]
    fn private_keys_are_equal_only_if_their_whole_seeds_are() {
        let key = |last| {
            let mut seed = [7; 32];
            seed[31] = last;
            PrivateKey::from_bytes(&seed).expect("a seed")
        };
        assert!(bool::from(key(0).ct_eq(&key(0))));
        assert!(!bool::from(key(0).ct_eq(&key(1))));
    }

    /// Attack: a low-order point forces the X25519 secret to be all zeros.
    #[test]
    fn a_point_of_low_order_is_refused() {
        let mut rng = rand::rng();
        let (key, public) = XWing::gen_keypair_with_rng(&mut rng);
        let (_, encapsulated) = XWing::encap_with_rng(&public, None, &mut rng).expect("sound");
        for low in [0, 1] {
            let mut point = [0; 32];
            point[0] = low;
            let mut bytes = encapsulated.to_bytes();
            bytes[ML_KEM_CIPHERTEXT..].copy_from_slice(&point);

            let encapsulated = EncappedKey::from_bytes(&bytes).expect("as long as before");
            let opened = XWing::decap(&key, None, &encapsulated);
            assert_eq!(opened.err(), Some(HpkeError::DecapError));

            let mut to = public.clone();
            assert!(to.takes_messages());
            to.x25519 = point;
            assert!(!to.takes_messages());

            let sealed = XWing::encap_with_rng(&to, None, &mut rng);
            assert_eq!(sealed.err(), Some(HpkeError::EncapError));
        }
    }
}
