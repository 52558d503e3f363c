//! The values derived from a session key: its commitment, its ratchet chain, the block keys and the
//! search key (docs/explanation/cryptography.md sections 5 and 6).
//!
//! ```text
//! z   = H("ctx", kid, nonce, R, A)            R and A are 0 for kap_rho
//! c   = mac(kap, com, z)       ch(0)   = mac(kap, root, z)
//! p(b) = mac(ch(b), blk, 0)    ch(b+1) = mac(ch(b), next, 0)
//! f   = mac(kap, search, z)
//! ```

use bailiwick_envelope::{Decoder, Encoder, HashTag, MacTag, hash};
#[cfg(feature = "full")]
use bailiwick_hashing::SecretDigests;
use bailiwick_types::{Digest, KeyId, Role, SessionNonce, Slot, SlotMask, Threshold};
#[cfg(feature = "full")]
use rand_core::CryptoRng;
use zeroize::{Zeroize, Zeroizing};

use crate::prf::Prf;

/// `kap`: a key that an edge draws for one session. Zeroed on drop.
pub(crate) struct SessionKey(pub(crate) Zeroizing<[u8; 32]>);

impl SessionKey {
    /// Creates a key from its bytes.
    pub(crate) fn new(key: [u8; 32]) -> Self {
        Self(Zeroizing::new(key))
    }

    /// Generates a random key.
    #[cfg(feature = "full")]
    pub(crate) fn generate(rng: &mut impl CryptoRng) -> Self {
        let mut key = Zeroizing::new([0; 32]);
        rng.fill_bytes(key.as_mut());
        Self(key)
    }

    /// Computes the commitment `c = mac(kap, com, z)`.
    pub(crate) fn commitment(&self, context: &Digest) -> [u8; 32] {
        Prf::new(&self.0).mac(MacTag::Commitment, &context.0)
    }

    /// Starts the ratchet chain at `ch(0) = mac(kap, root, z)`.
    pub(crate) fn start_chain(&self, context: &Digest) -> Chain {
        let root = Prf::new(&self.0).mac(MacTag::Root, &context.0);
        Chain(Zeroizing::new(root))
    }

    /// Returns the PRF keyed with `f = mac(kap, search, z)`, which derives search tokens (section
    /// 14). Neither the chain nor a block key can be derived from it.
    pub(crate) fn search_key(&self, context: &Digest) -> Prf {
        let key = Zeroizing::new(Prf::new(&self.0).mac(MacTag::Search, &context.0));
        Prf::new(&key)
    }
}

/// Computes the hash `z` that binds a session key to its period, session, committee and set of
/// approvers. Pass `None` for the key `kap_rho`, which the edge gives to no approver.
pub(crate) fn context_hash(
    kid: &KeyId,
    nonce: &SessionNonce,
    key: Option<(Role, SlotMask)>,
) -> Digest {
    let (role, holders) = key.map_or((0, 0), |(role, holders)| (role.code(), holders.0));
    hash(HashTag::Context, |e| {
        e.bytes(&kid.0).bytes(&nonce.0).u8(role).u8(holders);
    })
}

/// Returns the holder sets that contain `slot`, in ascending order. A holder set is a subset of a
/// committee whose approvers all get the same session key.
pub(crate) fn holder_sets_with(threshold: Threshold, slot: Slot) -> Vec<SlotMask> {
    let mut sets = threshold.holder_sets();
    sets.retain(|set| set.contains(slot));
    sets
}

/// Encodes session keys or shares as `E((A, k) ..)`, each with the set `A` of approvers that have
/// it.
pub(crate) fn encode_sets<'a>(
    keys: impl Iterator<Item = (SlotMask, &'a [u8; 32])>,
) -> Zeroizing<Vec<u8>> {
    // An approver has at most 20 keys per session. Reserve enough, because reallocating would leave
    // a copy of the keys in memory.
    let mut encoder = Encoder::with_capacity(20 * (5 + 36));
    for (holders, key) in keys {
        encoder.u8(holders.0).bytes(key);
    }
    Zeroizing::new(encoder.finish())
}

/// Decodes the output of [`encode_sets`]. Returns `None` unless it has exactly `sets`, in order.
pub(crate) fn decode_sets<T>(
    plaintext: &[u8],
    sets: &[SlotMask],
    key: impl Fn([u8; 32]) -> T,
) -> Option<Vec<(SlotMask, T)>> {
    let mut decoder = Decoder::new(plaintext);
    let mut keys = Vec::with_capacity(sets.len());
    for set in sets {
        if decoder.u8("holders").ok()? != set.0 {
            return None;
        }
        keys.push((*set, key(decoder.array("key").ok()?)));
    }
    decoder.finish().ok()?;
    Some(keys)
}

/// The current key `ch(b)` of a one-way chain that advances with each block of a session. Zeroed on
/// drop.
pub(crate) struct Chain(Zeroizing<[u8; 32]>);

impl Chain {
    /// Returns the PRF keyed with the block key `p(b) = mac(ch(b), blk, 0)`.
    pub(crate) fn block_key(&self) -> Prf {
        let key = Zeroizing::new(Prf::new(&self.0).mac(MacTag::Block, &[0; 32]));
        Prf::new(&key)
    }

    /// Replaces `ch(b)` by `ch(b+1)`.
    pub(crate) fn advance(&mut self) {
        let mut next = Prf::new(&self.0).mac(MacTag::Next, &[0; 32]);
        self.0.copy_from_slice(&next);
        next.zeroize();
    }

    /// Returns [`Chain::block_key`] of each chain, and advances them all. It hashes for all chains
    /// at once.
    #[cfg(feature = "full")]
    pub(crate) fn step_each(chains: &mut [Self]) -> Vec<Prf> {
        let mut secrets = SecretDigests::new(chains.len());
        for (secret, chain) in secrets.iter_mut().zip(&*chains) {
            *secret = *chain.0;
        }
        let keys = Prf::new_each(&secrets);
        Prf::mac_under_each(&keys, MacTag::Next, &[[0; 32]], &mut secrets);
        for (secret, chain) in secrets.iter().zip(chains) {
            *chain.0 = *secret;
        }
        Prf::mac_under_each(&keys, MacTag::Block, &[[0; 32]], &mut secrets);
        Prf::new_each(&secrets)
    }

    /// Copies the key chain at its current position. Only approvers need this, because they keep
    /// the chain's first key to restart from it.
    pub(crate) fn duplicate(&self) -> Self {
        Self(self.0.clone())
    }

    /// Returns the raw key, for tests that simulate an attacker reading memory.
    #[cfg(test)]
    pub(crate) fn bytes(&self) -> [u8; 32] {
        *self.0
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Attack: what is public, the commitment, is used to get at the chain, or one context's key
    /// material at another's. Every use of a session key has its own tag and context, so that no
    /// two derived values are equal, and a chain cannot be computed from a commitment taken as key.
    #[test]
    fn commitment_and_chain_independent() {
        let kid = KeyId([1; 32]);
        let nonce = SessionNonce([2; 16]);
        let sets = [0b011, 0b101, 0b110].map(SlotMask);
        let mut contexts = vec![context_hash(&kid, &nonce, None)];
        for role in Role::ALL {
            contexts.extend(sets.map(|set| context_hash(&kid, &nonce, Some((role, set)))));
        }

        let first = Some((Role::Workflow, sets[0]));
        contexts.push(context_hash(&KeyId([3; 32]), &nonce, first));
        contexts.push(context_hash(&kid, &SessionNonce([3; 16]), first));

        let key = SessionKey(Zeroizing::new([7; 32]));
        let mut derived = BTreeSet::new();
        let mut count = 0;
        for context in &contexts {
            let commitment = key.commitment(context);
            let from_commitment = SessionKey(Zeroizing::new(commitment)).start_chain(context);
            let mut chain = key.start_chain(context);
            derived.extend([commitment, from_commitment.bytes(), context.0]);

            for _ in 0..3 {
                derived.insert(chain.bytes());
                derived.insert(Prf::new(&chain.bytes()).mac(MacTag::Block, &[0; 32]));
                chain.advance();
            }

            count += 9;
        }

        assert_eq!(derived.len(), count);
    }
}
