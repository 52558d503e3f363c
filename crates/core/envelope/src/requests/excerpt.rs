//! Excerpts, which prove the last fields of a disclosure request while hiding the first ones. An
//! excerpt shows the request's policies and limits, but not its subjects
//! (docs/explanation/cryptography.md section 13).
//!
//! ```text
//! rd = SHA-256(hidden blocks || rest)      excerpt = state after the hidden blocks, their length, rest
//! ```
//! SHA-256 processes its input block by block. Given its state after the first blocks, a verifier
//! can finish the digest from the remaining bytes without seeing those blocks. Forging another
//! state and rest with the same digest would require a preimage of the compression function.

use bailiwick_types::{Digest, RequestId, Timestamp};
use serde::{Deserialize, Serialize};
use sha2::block_api::compress256;

use crate::encoding::{Canonical, Decoder};
use crate::request::DisclosureRequest;
use crate::tags::{HashTag, SHA256_INITIAL, hash_input};

const BLOCK: usize = 64;
/// The encoded size of a request's last fields, with their length prefixes: cap, `not_after`, both
/// policies' digests, generation and salt.
const TAIL: usize = 8 + 12 + 36 + 36 + 8 + 36;
/// The maximum length of the visible bytes: a recipient with its key, and the fields around it.
const REST: usize = 4096;

/// The last bytes of a request, with the hash state needed to recompute the request's id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RequestExcerpt {
    /// SHA-256's state after the hidden blocks: a digest of scope, purpose, authority and case.
    pub scope: Digest,
    /// The number of hidden bytes, which is a whole number of SHA-256 blocks.
    pub hidden: u64,
    /// The bytes of the encoded request that follow its hidden beginning, in hexadecimal.
    pub rest: String,
}

/// The fields of a request that an excerpt proves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShownRequest {
    /// The request's id, recomputed from the excerpt.
    pub id: RequestId,
    /// The maximum number of records that the request may disclose.
    pub cap: u32,
    /// The time at which the request lapses.
    pub not_after: Timestamp,
    /// The digest of the issuing state's policy.
    pub forum_policy: Digest,
    /// The digest of the custody jurisdiction's policy.
    pub custody_policy: Digest,
    /// The request's generation, which increases each time its scope is narrowed or corrected.
    pub generation: u32,
}

impl RequestExcerpt {
    /// Creates an excerpt that hides the request's fields up to and including `entered_by`.
    pub fn of(request: &DisclosureRequest) -> Self {
        let whole = hash_input(HashTag::Request, |e| request.encode(e));
        let particulars = hash_input(HashTag::Request, |e| request.encode_particulars(e));
        // Hide a whole number of SHA-256 blocks. Rounding up does not reach the fields to be shown,
        // because the recipient's key comes before them and is longer than a block.
        let hidden = particulars.len().next_multiple_of(BLOCK);
        let mut state = SHA256_INITIAL;
        compress256(&mut state, whole[..hidden].as_chunks::<BLOCK>().0);
        Self {
            scope: state_to_digest(state),
            hidden: hidden as u64,
            rest: hex::encode(&whole[hidden..]),
        }
    }

    /// Decodes the visible fields and recomputes the request's id. The caller must check that the
    /// log contains a request with that id.
    ///
    /// Returns `None` if the excerpt is malformed.
    pub fn show(&self) -> Option<ShownRequest> {
        let rest = hex::decode(&self.rest).ok()?;
        let whole_blocks = self.hidden > 0 && self.hidden.is_multiple_of(BLOCK as u64);
        let is_plain = hex::encode(&rest) == self.rest;
        if !whole_blocks || !is_plain || !(TAIL..=REST).contains(&rest.len()) {
            return None;
        }

        let mut decoder = Decoder::new(&rest[rest.len() - TAIL..]);
        let shown_request = ShownRequest {
            id: RequestId(self.finish(&rest)?.0),
            cap: decoder.u32("request.cap").ok()?,
            not_after: Timestamp(decoder.u64("request.not_after").ok()?),
            forum_policy: decoder.digest("request.forum_policy").ok()?,
            custody_policy: decoder.digest("request.custody_policy").ok()?,
            generation: decoder.u32("request.generation").ok()?,
        };
        let _: [u8; 32] = decoder.array("request.salt").ok()?;

        decoder.finish().ok().map(|()| shown_request)
    }

    /// Finishes the SHA-256 computation from the saved state, with `rest` and the padding.
    fn finish(&self, rest: &[u8]) -> Option<Digest> {
        let mut state = [0; 8];
        for (word, bytes) in state.iter_mut().zip(self.scope.0.as_chunks::<4>().0) {
            *word = u32::from_be_bytes(*bytes);
        }
        let bits = self.hidden.checked_add(rest.len() as u64)?.checked_mul(8)?;
        let mut padded = rest.to_vec();
        padded.push(0x80);
        padded.resize((rest.len() + 9).next_multiple_of(BLOCK) - 8, 0);
        padded.extend_from_slice(&bits.to_be_bytes());
        compress256(&mut state, padded.as_chunks::<BLOCK>().0);
        Some(state_to_digest(state))
    }
}

fn state_to_digest(state: [u32; 8]) -> Digest {
    let mut bytes = [0; 32];
    for (bytes, word) in bytes.as_chunks_mut::<4>().0.iter_mut().zip(state) {
        *bytes = word.to_be_bytes();
    }
    Digest(bytes)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Category, Minute, SubjectPseudonym};

    use super::*;
    use crate::keys::EncapsulationKey;
    use crate::request::{Purpose, Recipient, ScopeLine};

    fn request(reference: &str) -> DisclosureRequest {
        let name = |text: &str| text.parse().expect("a name");
        let state = "FR".parse().expect("a state");
        DisclosureRequest {
            jurisdiction: state,
            forum: state,
            scope: vec![ScopeLine {
                subject: SubjectPseudonym([7; 16]),
                categories: vec![Category::Ip],
                from: Minute(1),
                to: Minute(9),
            }],
            purpose: Purpose::History,
            legal_basis: "CPP 60-1".to_owned(),
            authority: name("parquet-paris"),
            reference: reference.to_owned(),
            entered_by: name("intake-1"),
            documents: Digest([1; 32]),
            recipient: Recipient {
                name: name("desk"),
                key: EncapsulationKey::new(&[3; 1216]).expect("of its length"),
                certificate: Digest([9; 32]),
            },
            cap: 100,
            not_after: Timestamp(77),
            forum_policy: Digest([5; 32]),
            custody_policy: Digest([6; 32]),
            generation: 2,
            salt: [8; 32],
        }
    }

    /// Tries every offset within a SHA-256 block at which the hidden fields can end.
    #[test]
    fn an_excerpt_leads_to_the_request_and_hides_whom_it_is_about() {
        for length in 1..=BLOCK {
            let request = request(&"r".repeat(length));
            let excerpt = RequestExcerpt::of(&request);
            let shown_request = excerpt.show().expect("an end of a request");
            assert_eq!(shown_request.id, request.id());
            assert_eq!((shown_request.cap, shown_request.generation), (100, 2));
            assert_eq!(shown_request.custody_policy, request.custody_policy);
            for hidden in ["intake-1", "parquet-paris", "rr"] {
                assert!(!excerpt.rest.contains(&hex::encode(hidden)), "{hidden}");
            }
        }
    }

    #[test]
    fn changed_excerpt_does_not_yield_the_request_id() {
        let request = request("case 1");
        let excerpt = RequestExcerpt::of(&request);
        let leads = |change: &dyn Fn(&mut RequestExcerpt)| {
            let mut changed = excerpt.clone();
            change(&mut changed);
            changed
                .show()
                .is_some_and(|shown_request| shown_request.id == request.id())
        };
        assert!(!leads(&|e| e.scope.0[0] ^= 1));
        assert!(!leads(&|e| e.hidden += 64));
        assert!(!leads(&|e| e.hidden = 0));

        for offset in 0..excerpt.rest.len() {
            assert!(!leads(&|e| {
                let other = if &e.rest[offset..=offset] == "0" {
                    "1"
                } else {
                    "0"
                };
                e.rest.replace_range(offset..=offset, other);
            }));
        }
    }
}
