//! Seals records under a block's keys, straight into the rows of its wire form
//! (docs/explanation/cryptography.md section 6). This is the hot path of writing.
//!
//! ```text
//! rho = mac(p_rho, rho, H("lp", l, pt'))     alpha = H("alpha", l, rho, pt')     x = H("x", l, alpha)
//! v   = mac(p, prf, x) for every (R, A)      k = HKDF-SHA256(sid, all v, E("rec", x))
//! ct  = AES-256-GCM(k, nonce 0, aad = x, rho || pt')
//! ```
//! `bailiwick-envelope` encodes the label once per block, and each record then patches the fields
//! that differ. A test checks that every hash equals the one from
//! [`bailiwick_envelope::label::Label`].

use aes_gcm::aead::consts::U12;
use aes_gcm::aead::{AeadInOut, Nonce};
use aes_gcm::aes::Aes256Enc;
use aes_gcm::{AesGcm, KeyInit};
use bailiwick_envelope::block::{BlockPlace, RowSuffix};
use bailiwick_envelope::details::{AccountPadding, LOGIN_BYTES};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::search::SearchToken;
use bailiwick_envelope::{Canonical, HashTag, MacTag, hash_each};
use bailiwick_hashing::SecretDigests;
use bailiwick_types::{Category, Digest, Minute, RecordId, SubjectPseudonym};
use zeroize::Zeroizing;

use crate::accounts::append_account;
use crate::prf::{Prf, RECORDS_AT_ONCE, RecordKdf};
use crate::session::{RecordToSeal, SealError};

/// AES-256-GCM. GCM only ever runs AES forwards, so this type skips the round keys for decryption,
/// which matters when every record has its own key.
pub(crate) type Aes256Gcm = AesGcm<Aes256Enc, U12>;

/// The size in bytes of rho, the secret value that blinds the commitment to a record's plaintext.
/// It is encrypted in front of the plaintext.
pub(crate) const RHO: usize = 32;
const INFO: usize = 4 + 3 + 4 + 32;
/// The length of the longest padded plaintext, which is that of an address.
const PADDED: usize = 48;

/// Encodes `info = E("rec", x)` for deriving a record's key.
pub(crate) fn record_info(x: &Digest) -> [u8; INFO] {
    let mut info = [0; INFO];
    info[3] = 3;
    info[4..7].copy_from_slice(b"rec");
    info[10] = 32;
    info[11..].copy_from_slice(&x.0);
    info
}

/// The keys that seal one block: a key `p(b)` for each session key in canonical order, and the key
/// `p_rho(b)` that blinds the commitments to the plaintexts.
pub(crate) struct BlockKeys {
    pub(crate) values: Vec<Prf>,
    pub(crate) rho: Prf,
}

/// A record with everything that its row has besides the ciphertext.
pub(crate) struct UnsealedRow<'a> {
    pub(crate) record: &'a RecordToSeal,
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

impl UnsealedRow<'_> {
    fn category(&self) -> Category {
        self.record.plaintext.category()
    }

    fn minute(&self) -> Minute {
        self.record.plaintext.observed_at().minute()
    }

    fn suffix(&self) -> RowSuffix {
        match (&self.details, self.token) {
            (Some(details), _) => RowSuffix::Details(details.padding),
            (None, Some(_)) => RowSuffix::Token,
            (None, None) => RowSuffix::None,
        }
    }

    /// Writes this record's fields into the encoding of another label of its block.
    fn patch_label(&self, label: &mut [u8], index: u16) {
        // From the front: sid 4 + 32, block 4 + 2, index 4 + 2. From the back: minute 4 + 4,
        // category 4 + 1, subject 4 + 16, pseudonym version 4 + 2, record 4 + 16.
        let end = label.len();
        let mut put = |position: usize, bytes: &[u8]| {
            label[position..position + bytes.len()].copy_from_slice(bytes);
        };
        put(46, &index.to_be_bytes());
        put(end - 4, &self.minute().0.to_be_bytes());
        put(end - 9, &[self.category().code()]);
        put(end - 29, &self.record.subject.0);
        put(end - 55, &self.record.record.0);
    }

    /// Appends the fields that precede the ciphertext.
    fn write_head(&self, wire: &mut Vec<u8>, alpha: &[u8; 32]) {
        wire.push(self.suffix().row_code(self.category()));
        wire.extend_from_slice(&self.record.record.0);
        wire.extend_from_slice(&self.record.subject.0);
        wire.extend_from_slice(&self.minute().0.to_be_bytes());
        wire.extend_from_slice(alpha);
    }

    /// Appends `AES-256-GCM(k, nonce 0, aad = x, rho || pt')`, the search token and the details.
    /// The fixed nonce is safe because each key seals only one record: the key is derived from `x`,
    /// which commits to the label and the plaintext.
    fn encrypt(&self, wire: &mut Vec<u8>, key: &[u8; 32], x: &Digest, rho: &[u8], padded: &[u8]) {
        let start = wire.len();
        wire.extend_from_slice(rho);
        wire.extend_from_slice(padded);

        let cipher = Aes256Gcm::new(key.into());
        let nonce = Nonce::<Aes256Gcm>::default();
        let tag = cipher
            .encrypt_inout_detached(&nonce, &x.0, (&mut wire[start..]).into())
            .expect("a padded plaintext is far below the AEAD's limit");
        wire.extend_from_slice(&tag);
        if let Some(token) = &self.token {
            wire.extend_from_slice(&token.0);
        }

        if let Some(details) = &self.details {
            if let Some(login) = &details.login {
                wire.extend_from_slice(login);
            }
            append_account(wire, &cipher, x, details.account, details.padding);
        }
    }
}

/// Seals the records of the block at `place`, which are at most 4,096, and appends their rows to
/// `wire`.
pub(crate) fn seal_rows(
    keys: &BlockKeys,
    place: &BlockPlace,
    rows: &[UnsealedRow<'_>],
    wire: &mut Vec<u8>,
) -> Result<(), SealError> {
    // Records are encrypted in place, so reallocating would leave a plaintext in memory.
    let row_length = |row: &UnsealedRow<'_>| row.suffix().row_length(row.category());
    wire.reserve_exact(rows.iter().map(row_length).sum());

    let kdf = RecordKdf::new(&place.sid.0);
    let most = rows.len().min(RECORDS_AT_ONCE);
    let template = label_template(place);
    let mut labels = template.repeat(most);
    let mut plaintexts = Zeroizing::new(Vec::with_capacity(most * PADDED));

    let mut buffers = [(); 4].map(|()| SecretDigests::new(most));
    for (first, rows) in (0..)
        .step_by(RECORDS_AT_ONCE)
        .zip(rows.chunks(RECORDS_AT_ONCE))
    {
        plaintexts.clear();
        for (offset, row) in rows.iter().enumerate() {
            let index = first + offset;
            let label = &mut labels[offset * template.len()..][..template.len()];
            row.patch_label(label, index as u16);
            let written = row.record.plaintext.write_padded(&mut plaintexts);
            written.map_err(|source| SealError::Plaintext { index, source })?;
            plaintexts.resize((offset + 1) * PADDED, 0);
        }

        let label = |at: usize| &labels[at * template.len()..][..template.len()];
        let padded = |at: usize| &plaintexts[at * PADDED..][..rows[at].category().padded_length()];
        let [secrets, rhos, alphas, xs] = buffers.each_mut().map(|all| &mut all[..rows.len()]);
        hash_each(HashTag::LabelPlaintext, secrets, |at, message| {
            message.field(label(at)).field(padded(at));
        });
        keys.rho.mac_into(MacTag::Rho, secrets, rhos);
        hash_each(HashTag::Alpha, alphas, |at, message| {
            message.field(label(at)).field(&rhos[at]).field(padded(at));
        });

        hash_each(HashTag::RecordInput, xs, |at, message| {
            message.field(label(at)).field(&alphas[at]);
        });
        kdf.derive_keys(&keys.values, xs, secrets);

        for (at, row) in rows.iter().enumerate() {
            row.write_head(wire, &alphas[at]);
            row.encrypt(wire, &secrets[at], &Digest(xs[at]), &rhos[at], padded(at));
        }
    }

    Ok(())
}

/// Encodes a label of the block at `place`, with blanks for a record's own fields.
fn label_template(place: &BlockPlace) -> Vec<u8> {
    let label = Label {
        sid: place.sid,
        block: place.block,
        index: 0,
        jurisdiction: place.jurisdiction,
        edge: place.edge.clone(),
        record: RecordId([0; 16]),
        pseudonym_version: place.pseudonym_version,
        subject: SubjectPseudonym([0; 16]),
        category: Category::Phone,
        minute: Minute(0),
    };
    label.to_bytes()
}

/// Decrypts a record, without its search token. Returns the blinding value rho, followed by the
/// record's padded plaintext.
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
    use bailiwick_envelope::block::SealedRecord;
    use bailiwick_envelope::record::{
        IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol,
    };
    use bailiwick_types::{SessionId, Timestamp};
    use proptest::prelude::*;

    use super::*;
    use crate::accounts::open_account;
    use crate::world::by_hand;

    fn keys(seed: u8) -> BlockKeys {
        BlockKeys {
            values: (0..6).map(|index| Prf::new(&[seed ^ index; 32])).collect(),
            rho: Prf::new(&[seed; 32]),
        }
    }

    fn plaintext(is_phone: bool, value: u32, seconds: u32) -> Plaintext {
        let at = Timestamp::from_seconds(seconds.into());
        if is_phone {
            return Plaintext::Phone(PhoneRecord {
                digits: value.to_string(),
                confirmed_at: at,
            });
        }
        Plaintext::Ip(IpRecord {
            address: value.to_be_bytes().into(),
            port: Some(443),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: at,
            accuracy_ms: value,
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(24))]

        /// For any records and block, the optimised path gives the same rows as the definitions in
        /// `bailiwick-envelope`. The records fill up to two steps, with a rest, and differ in kind
        /// and in having a search token.
        #[test]
        fn the_fast_path_equals_the_definitions(
            seed in any::<u8>(),
            block in any::<u16>(),
            edge in "[a-z][a-z0-9-]{0,63}",
            version in any::<u16>(),
            drawn in proptest::collection::vec(
                any::<([u8; 16], [u8; 16], bool, u32, u32, Option<[u8; 16]>)>(),
                1..3 * RECORDS_AT_ONCE,
            ),
        ) {
            let records: Vec<RecordToSeal> = drawn
                .iter()
                .map(|&(record, subject, is_phone, value, seconds, _)| RecordToSeal {
                    record: RecordId(record),
                    subject: SubjectPseudonym(subject),
                    plaintext: plaintext(is_phone, value, seconds),
                })
                .collect();
            let mut rows = Vec::new();
            for (record, (_, _, is_phone, _, _, token)) in records.iter().zip(drawn) {
                rows.push(UnsealedRow {
                    record,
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
            let mut wire = Vec::new();
            seal_rows(&keys, &place, &rows, &mut wire).expect("valid records");
            prop_assert_eq!(wire.len(), wire.capacity(), "the buffer was allocated once");

            let mut rest = &wire[..];
            for (index, given) in (0..).zip(&rows) {
                let record = SealedRecord::read_row(&mut rest).expect("a row");
                prop_assert_eq!(
                    (record.record, record.subject, record.category, record.minute),
                    (given.record.record, given.record.subject, given.category(), given.minute())
                );
                let label = record.label(&place, index);
                let padded = given.record.plaintext.to_padded().expect("valid");
                let rho = keys.rho.mac(MacTag::Rho, &label.plaintext_hash(&padded).0);
                prop_assert_eq!(record.alpha, label.alpha(&rho, &padded));
                let x = label.record_input(&record.alpha);
                let values: Vec<u8> =
                    keys.values.iter().flat_map(|key| key.mac(MacTag::Value, &x.0)).collect();
                let key = by_hand::record_key(&place.sid, &values, &x);
                let expected = by_hand::encrypt(&key, &x, &[&rho[..], &padded[..]].concat());
                prop_assert_eq!(record.sealed(), &expected[..]);
                prop_assert_eq!(record.search_token(), given.token);
                let opened = record.details().map(|details| (details.login, open_account(&key, &x, details.account)));
                let details = given.details.as_ref();
                prop_assert_eq!(opened, details.map(|details| (details.login, Some(details.account.to_owned()))));
            }
            prop_assert!(rest.is_empty());
        }
    }
}
