//! Seals records under a block's keys (docs/explanation/cryptography.md section 6). This is the hot path of
//! writing.
//!
//! ```text
//! rho = mac(p_rho, rho, H("lp", l, pt'))     alpha = H("alpha", l, rho, pt')     x = H("x", l, alpha)
//! v   = mac(p, prf, x) for every (R, A)      k = HKDF-SHA256(sid, all v, E("rec", x))
//! ct  = AES-256-GCM(k, nonce 0, aad = x, rho || pt')
//! ```
//! `bailiwick-envelope` encodes the label once per block, and each record then patches the fields
//! that differ. A test checks that every hash equals the one from
//! [`bailiwick_envelope::label::Label`].

use std::array;

use aes_gcm::aead::consts::U12;
use aes_gcm::aead::{AeadInOut, Nonce};
use aes_gcm::aes::Aes256Enc;
use aes_gcm::{AesGcm, KeyInit};
use bailiwick_envelope::block::{SEAL_OVERHEAD, SealedRecord};
use bailiwick_envelope::details::{AccountPadding, LOGIN_BYTES};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::search::{SearchToken, TOKEN_BYTES};
use bailiwick_envelope::{Canonical, HashTag, MacTag};
use bailiwick_types::{Category, Digest, Minute, RecordId, SubjectPseudonym};
use zeroize::Zeroizing;

use crate::accounts::append_account;
use crate::prf::{Block, Prf, RecordKdf, pad_in_place, sha256_each};

/// AES-256-GCM. GCM only ever runs AES forwards, so this type skips the round keys for decryption,
/// which matters when every record has its own key.
pub(crate) type Aes256Gcm = AesGcm<Aes256Enc, U12>;

/// The size in bytes of rho, the secret value that blinds the commitment to a record's plaintext.
/// It is encrypted in front of the plaintext.
pub(crate) const RHO: usize = 32;
const INFO: usize = 4 + 3 + 4 + 32;
/// The number of records that are sealed in step, so that the processor can overlap their hashes.
const IN_STEP: usize = 4;

/// Encodes `info = E("rec", x)` for deriving a record's key.
pub(crate) fn record_info(x: &Digest) -> [u8; INFO] {
    let mut info = [0; INFO];
    info[3] = 3;
    info[4..7].copy_from_slice(b"rec");
    info[10] = 32;
    info[11..].copy_from_slice(&x.0);
    info
}

/// The bytes reserved before the label for a hash's leading fields: the longest tag
/// (`bailiwick/v1/alpha`, 22), an index (6) and the label's length (4).
const HEAD: usize = 32;

/// Builds the inputs of the hashes over a block's labels. The label is encoded once and patched in place for
/// each record. A hash's other fields are written around it, so it is never copied. The buffer
/// holds plaintexts, and is zeroed on drop.
pub(crate) struct LabelHashes {
    buffer: Zeroizing<Vec<u8>>,
    /// The offset at which the label ends.
    end: usize,
}

impl LabelHashes {
    /// Creates the buffer from any label of the block.
    pub(crate) fn new(label: &Label) -> Self {
        let label = label.to_bytes();
        let end = HEAD + label.len();
        // Reserve room for the fields that are hashed after the label (two of at most 48 bytes,
        // with their lengths) and for SHA-256's padding. Reallocating would leave a copy of the
        // plaintext in memory.
        let mut buffer = Zeroizing::new(Vec::with_capacity(end + 2 * (4 + 48) + 2 * 64));
        buffer.resize(HEAD, 0);
        buffer.extend_from_slice(&label);
        Self { buffer, end }
    }

    /// Patches the label with one record's fields.
    pub(crate) fn set_record(&mut self, index: u16, fields: &RecordFields) {
        // From the front: sid 4 + 32, block 4 + 2, index 4 + 2. From the back: minute 4 + 4,
        // category 4 + 1, subject 4 + 16, pseudonym version 4 + 2, record 4 + 16.
        let label = &mut self.buffer[HEAD..self.end];
        let end = label.len();
        let mut put = |position: usize, bytes: &[u8]| {
            label[position..position + bytes.len()].copy_from_slice(bytes);
        };
        put(46, &index.to_be_bytes());
        put(end - 4, &fields.minute.0.to_be_bytes());
        put(end - 9, &[fields.category.code()]);
        put(end - 29, &fields.subject.0);
        put(end - 55, &fields.record.0);
    }

    /// Returns the padded input of `H(tag, [index,] l, first, second)`. It is always inlined, so that
    /// the fields are copied with known lengths.
    #[inline(always)]
    fn padded_input(
        &mut self,
        tag: HashTag,
        index: Option<u16>,
        first: &[u8],
        second: &[u8],
    ) -> &[Block] {
        const PREFIX: &[u8] = b"bailiwick/v1/";
        let text = tag.as_str().as_bytes();
        let mut start = HEAD;
        let mut before = |bytes: &[u8]| {
            self.buffer[start - bytes.len()..start].copy_from_slice(bytes);
            start -= bytes.len();
        };
        before(&((self.end - HEAD) as u32).to_be_bytes());
        if let Some(index) = index {
            before(&index.to_be_bytes());
            before(&2u32.to_be_bytes());
        }
        before(text);
        before(PREFIX);
        before(&((PREFIX.len() + text.len()) as u32).to_be_bytes());
        self.buffer.truncate(self.end);
        for field in [first, second] {
            if !field.is_empty() {
                let length = field.len() as u32;
                self.buffer.extend_from_slice(&length.to_be_bytes());
                self.buffer.extend_from_slice(field);
            }
        }
        pad_in_place(&mut self.buffer, start)
    }
}

/// The label fields that differ between the records of a block.
pub(crate) struct RecordFields {
    pub(crate) record: RecordId,
    pub(crate) subject: SubjectPseudonym,
    pub(crate) category: Category,
    pub(crate) minute: Minute,
}

/// The keys that seal one block: a key `p(b)` for each session key in canonical order, and the key
/// `p_rho(b)` that blinds the commitments to the plaintexts.
pub(crate) struct BlockKeys {
    pub(crate) values: Vec<Prf>,
    pub(crate) rho: Prf,
}

/// A record that is ready to be sealed.
pub(crate) struct UnsealedRecord<'a> {
    /// The record's number within its block.
    pub(crate) index: u16,
    pub(crate) fields: RecordFields,
    /// The padded plaintext.
    pub(crate) padded: &'a [u8],
    pub(crate) token: Option<SearchToken>,
    /// The details, which only a record with a token can have.
    pub(crate) details: Option<UnsealedDetails<'a>>,
}

/// The details that follow a record's search token.
pub(crate) struct UnsealedDetails<'a> {
    /// The port and second of an IP record, already encrypted.
    pub(crate) login: Option<[u8; LOGIN_BYTES]>,
    /// The account id, which fits `padding`.
    pub(crate) account: &'a str,
    pub(crate) padding: AccountPadding,
}

/// Seals the records of one block. Its buffers hold plaintexts and values and are zeroed on drop.
pub(crate) struct BlockSealer<'a> {
    keys: &'a BlockKeys,
    kdf: RecordKdf,
    labels: [LabelHashes; IN_STEP],
    values: [Zeroizing<Vec<u8>>; IN_STEP],
}

impl<'a> BlockSealer<'a> {
    /// Creates a sealer for the block that `label` belongs to.
    pub(crate) fn new(keys: &'a BlockKeys, label: &Label) -> Self {
        let value_bytes = 32 * keys.values.len() + 2 * 64;
        Self {
            keys,
            kdf: RecordKdf::new(&label.sid.0),
            labels: array::from_fn(|_| LabelHashes::new(label)),
            values: array::from_fn(|_| Zeroizing::new(Vec::with_capacity(value_bytes))),
        }
    }

    /// Seals records, and returns them with their manifest leaves. A leaf also covers the search
    /// token and the details.
    pub(crate) fn seal(
        mut self,
        records: &[UnsealedRecord<'_>],
    ) -> (Vec<SealedRecord>, Vec<[u8; 32]>) {
        let mut sealed = Vec::with_capacity(records.len());
        let mut leaves = Vec::with_capacity(records.len());
        let (groups, rest) = records.as_chunks::<IN_STEP>();
        for group in groups {
            leaves.extend(self.seal_each(group, &mut sealed));
        }
        for record in rest {
            leaves.extend(self.seal_each(array::from_ref(record), &mut sealed));
        }
        (sealed, leaves)
    }

    /// Seals up to [`IN_STEP`] records, appends them to `sealed`, and returns their leaves.
    fn seal_each<const N: usize>(
        &mut self,
        records: &[UnsealedRecord<'_>; N],
        sealed: &mut Vec<SealedRecord>,
    ) -> [[u8; 32]; N] {
        let labels: &mut [LabelHashes; N] = self.labels.first_chunk_mut().expect("N <= IN_STEP");
        let values: &mut [Zeroizing<Vec<u8>>; N] =
            self.values.first_chunk_mut().expect("N <= IN_STEP");
        for (label, record) in labels.iter_mut().zip(records) {
            label.set_record(record.index, &record.fields);
        }
        let plaintext_hashes = hash_each(labels, |label, index| {
            label.padded_input(HashTag::LabelPlaintext, None, records[index].padded, &[])
        });
        let rhos = Zeroizing::new(self.keys.rho.mac_each(MacTag::Rho, &plaintext_hashes));
        let alphas = hash_each(labels, |label, index| {
            label.padded_input(HashTag::Alpha, None, &rhos[index], records[index].padded)
        });
        let xs = hash_each(labels, |label, index| {
            label.padded_input(HashTag::RecordInput, None, &alphas[index], &[])
        });

        values.iter_mut().for_each(|list| list.clear());
        for key in &self.keys.values {
            for (list, value) in values.iter_mut().zip(&key.mac_each(MacTag::Value, &xs)) {
                list.extend_from_slice(value);
            }
        }
        let infos = xs.map(|x| record_info(&Digest(x)));
        let keys = self.kdf.key_each(
            values.each_mut().map(|list| &mut **list),
            infos.each_ref().map(|info| &info[..]),
        );

        let mut ciphertexts: [Vec<u8>; N] = array::from_fn(|index| {
            encrypt(
                &keys[index],
                &Digest(xs[index]),
                &rhos[index],
                &records[index],
            )
        });
        let lengths = ciphertexts.each_ref().map(Vec::len);
        let ciphertext_hashes = hash_each(&mut ciphertexts, |bytes, _| pad_in_place(bytes, 0));
        for (index, mut ciphertext) in ciphertexts.into_iter().enumerate() {
            ciphertext.truncate(lengths[index]);
            let fields = &records[index].fields;
            sealed.push(SealedRecord {
                record: fields.record,
                subject: fields.subject,
                category: fields.category,
                minute: fields.minute,
                alpha: Digest(alphas[index]),
                ciphertext,
            });
        }
        hash_each(labels, |label, position| {
            let index = Some(records[position].index);
            label.padded_input(
                HashTag::Leaf,
                index,
                &alphas[position],
                &ciphertext_hashes[position],
            )
        })
    }
}

/// Computes one SHA-256 for each buffer. `input` gets a buffer and its position, and returns the
/// padded message.
#[inline]
fn hash_each<T, const N: usize>(
    buffers: &mut [T; N],
    input: impl Fn(&mut T, usize) -> &[Block],
) -> [[u8; 32]; N] {
    let mut messages: [&[Block]; N] = [&[]; N];
    for (index, buffer) in buffers.iter_mut().enumerate() {
        messages[index] = input(buffer, index);
    }
    sha256_each(messages)
}

/// Computes `AES-256-GCM(k, nonce 0, aad = x, rho || pt')`, and appends the record's search token
/// and details. The fixed nonce is safe because each key seals only one record: the key is derived
/// from `x`, which commits to the label and the plaintext.
fn encrypt(key: &[u8; 32], x: &Digest, rho: &[u8], record: &UnsealedRecord<'_>) -> Vec<u8> {
    let padded = record.padded;
    let details = record.details.as_ref();
    let detail_bytes = details.map_or(0, |details| LOGIN_BYTES + details.padding.bytes() + 16);
    // Leave room for the padding with which the result is hashed.
    let hashed = padded.len() + SEAL_OVERHEAD + TOKEN_BYTES + detail_bytes + 9;
    let mut sealed = Vec::with_capacity(hashed.next_multiple_of(64));
    sealed.extend_from_slice(rho);
    sealed.extend_from_slice(padded);
    let cipher = Aes256Gcm::new(key.into());
    let tag = cipher
        .encrypt_inout_detached(
            &Nonce::<Aes256Gcm>::default(),
            &x.0,
            sealed.as_mut_slice().into(),
        )
        .expect("a padded plaintext is far below the AEAD's limit");
    sealed.extend_from_slice(&tag);
    if let Some(token) = record.token {
        sealed.extend_from_slice(&token.0);
    }
    if let Some(details) = details {
        sealed.extend(details.login.into_iter().flatten());
        append_account(&mut sealed, &cipher, x, details.account, details.padding);
    }
    sealed
}

/// Decrypts a record, without its search token. Returns the blinding value rho, followed by the record's
/// padded plaintext.
pub(crate) fn decrypt(key: &[u8; 32], x: &Digest, sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let (body, tag) = sealed.split_last_chunk::<16>()?;
    let mut opened = Zeroizing::new(body.to_vec());
    Aes256Gcm::new(key.into())
        .decrypt_inout_detached(
            &Nonce::<Aes256Gcm>::default(),
            &x.0,
            opened.as_mut_slice().into(),
            tag.into(),
        )
        .ok()?;
    Some(opened)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::block::{BlockPlace, block_leaves, block_root};
    use bailiwick_types::SessionId;
    use proptest::prelude::*;

    use super::*;
    use crate::accounts::open_account;
    use crate::merkle;
    use crate::world::by_hand;

    fn keys(seed: u8) -> BlockKeys {
        BlockKeys {
            values: (0..6).map(|index| Prf::new(&[seed ^ index; 32])).collect(),
            rho: Prf::new(&[seed; 32]),
        }
    }

    proptest! {
        /// For any records and block, the optimised path gives the same hashes, ciphertexts and
        /// leaves as the definitions in `bailiwick-envelope`. The records fill up to two groups
        /// that are sealed in step, with a rest, and differ in kind and in having a search token.
        #[test]
        fn the_fast_path_equals_the_definitions(
            seed in any::<u8>(),
            block in any::<u16>(),
            edge in "[a-z][a-z0-9-]{0,63}",
            version in any::<u16>(),
            drawn in proptest::collection::vec(
                any::<(u16, [u8; 16], [u8; 16], u32, [u8; 32], bool, Option<[u8; 16]>)>(),
                1..3 * IN_STEP,
            ),
        ) {
            let plaintexts: Vec<Vec<u8>> = drawn.iter().map(|drawn| drawn.4.repeat(2)).collect();
            let mut unsealed = Vec::new();
            for (drawn, plaintext) in drawn.into_iter().zip(&plaintexts) {
                let (index, record, subject, minute, _, is_phone, token) = drawn;
                let category = if is_phone { Category::Phone } else { Category::Ip };
                unsealed.push(UnsealedRecord {
                    index,
                    fields: RecordFields {
                        record: RecordId(record),
                        subject: SubjectPseudonym(subject),
                        category,
                        minute: Minute(minute),
                    },
                    padded: &plaintext[..category.padded_length()],
                    token: token.map(SearchToken),
                    details: token.filter(|token| token[0] > 80).map(|token| UnsealedDetails {
                        login: (!is_phone).then_some([token[1]; LOGIN_BYTES]),
                        account: "alice",
                        padding: if token[0] > 160 { AccountPadding::Long } else { AccountPadding::Short },
                    }),
                });
            }
            let place = BlockPlace {
                sid: SessionId([seed; 32]),
                block,
                jurisdiction: "FR".parse().expect("assigned"),
                edge: edge.parse().expect("a name"),
                pseudonym_version: version,
            };
            let keys = keys(seed);
            let other = SealedRecord {
                record: RecordId([0; 16]),
                subject: SubjectPseudonym([0; 16]),
                category: Category::Phone,
                minute: Minute(0),
                alpha: Digest([0; 32]),
                ciphertext: Vec::new(),
            };
            let (sealed, leaves) = BlockSealer::new(&keys, &other.label(&place, 0)).seal(&unsealed);
            prop_assert_eq!([sealed.len(), leaves.len()], [unsealed.len(); 2]);

            for ((given, record), leaf) in unsealed.iter().zip(&sealed).zip(leaves) {
                let label = record.label(&place, given.index);
                prop_assert_eq!(label.record, given.fields.record);
                let rho = keys.rho.mac(MacTag::Rho, &label.plaintext_hash(given.padded).0);
                prop_assert_eq!(record.alpha, label.alpha(&rho, given.padded));
                let x = label.record_input(&record.alpha);
                let values: Vec<u8> =
                    keys.values.iter().flat_map(|key| key.mac(MacTag::Value, &x.0)).collect();
                let key = by_hand::record_key(&place.sid, &values, &x);
                let expected = by_hand::encrypt(&key, &x, &[&rho[..], given.padded].concat());
                prop_assert_eq!(record.sealed(), &expected[..]);
                prop_assert_eq!(record.search_token(), given.token);
                let account = record.details().and_then(|details| open_account(&key, &x, details.account));
                prop_assert_eq!(account.as_deref(), given.details.as_ref().map(|details| details.account));
                prop_assert_eq!(leaf, label.manifest_leaf_of(&record.alpha, &record.ciphertext).0);
            }
        }
    }

    #[test]
    fn the_root_equals_the_definition_at_every_size() {
        let place = BlockPlace {
            sid: SessionId([1; 32]),
            block: 0,
            jurisdiction: "FR".parse().expect("assigned"),
            edge: "edge-1".parse().expect("a name"),
            pseudonym_version: 1,
        };
        let record = |number: usize| SealedRecord {
            record: RecordId([number as u8; 16]),
            subject: SubjectPseudonym([0; 16]),
            category: Category::Phone,
            minute: Minute(number as u32),
            alpha: Digest([0; 32]),
            ciphertext: vec![0; 80],
        };
        let records: Vec<SealedRecord> = (0..70).map(record).collect();
        for size in 1..=records.len() {
            let leaves = block_leaves(&place, &records[..size]);
            let expected = block_root(&place, &records[..size]);
            assert_eq!(Digest(merkle::root(leaves)), expected, "{size}");
        }
    }
}
