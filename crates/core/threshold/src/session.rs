//! An edge's side of the construction (docs/explanation/cryptography.md sections 5 and 6). It opens
//! a session and seals blocks of records, erasing each block's keys as it goes.
//!
//! The client and the node send headers and blocks, wait for acknowledgements, and open the next
//! session in advance.

use std::fmt;
use std::time::Duration;

use bailiwick_envelope::block::{BatchManifest, BorrowedBlock, SealedBlock, root_of_leaves};
use bailiwick_envelope::certificate::{Period, VerifiedCertificate};
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::header::{
    Commitment, HeaderBody, SealedPart, SessionHeader, edge_certificate_hash,
};
use bailiwick_envelope::record::Plaintext;
use bailiwick_envelope::{DecodeError, IdentityKey, SUITE, Signature, SigningKey};
use bailiwick_types::limits::{BLOCK_RECORDS, SESSION_BLOCKS, SESSION_LIFETIME_CEILING};
use bailiwick_types::{
    Digest, Jurisdiction, KeyId, Name, RecordId, Role, SessionId, SessionNonce, ShardId, Slot,
    SlotMask, SubjectPseudonym, Timestamp,
};
use rand_core::CryptoRng;

use crate::hpke::{self, SealToError};
use crate::keys::{Chain, SessionKey, context_hash, encode_sets};
use crate::member::part_info;
use crate::prf::Prf;
use crate::sealing::{BlockKeys, UnsealedDetails, UnsealedRow, seal_rows};
use crate::search::{SearchKeys, TokenRequest};
use crate::stack::{BLOCK_STACK_BYTES, SESSION_STACK_BYTES, with_wiped_stack};

/// The inputs with which an edge opens a session.
pub struct SessionParameters<'a> {
    /// The certificate, verified against the edge's own trust file.
    pub certificate: &'a VerifiedCertificate,
    /// The index of the period within the certificate; it must cover `now`.
    pub period: usize,
    /// The latest `not_before` of any period under which this edge has sealed in this jurisdiction.
    /// An older period is rejected. The edge must keep this value across restarts.
    pub high_water: Option<Timestamp>,
    /// The shard that the session writes to.
    pub shard: ShardId,
    /// The edge's id.
    pub edge: Name,
    /// The edge's signing key.
    pub edge_key: &'a SigningKey,
    /// The current time by the edge's clock.
    pub now: Timestamp,
    /// The session's lifetime, at most an hour. It is shortened if the key period ends sooner.
    pub lifetime: Duration,
    /// The maximum number of blocks in the session, from 1 to 4,096.
    pub max_block: u16,
}

/// The reason why a session cannot be opened.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SessionError {
    /// The certificate has no such period.
    #[error("the certificate has no period {0}")]
    NoSuchPeriod(usize),
    /// The period does not include the current time.
    #[error("the period does not cover the edge's clock")]
    OutsidePeriod,
    /// The edge has sealed under a later period already.
    #[error("the period begins before one that this edge has already used")]
    OlderPeriod,
    /// The certificate is for a different jurisdiction than the shard.
    #[error("the certificate is for another jurisdiction than the shard")]
    Jurisdiction,
    /// The lifetime is zero or longer than an hour.
    #[error("the lifetime is zero or over an hour")]
    Lifetime,
    /// `max_block` is not between 1 and 4,096.
    #[error("max_block {0} is outside 1 to 4096")]
    Blocks(u16),
    /// A member's certified key is invalid.
    #[error("invalid period key for {role} slot {slot}")]
    MemberKey {
        /// The member's role.
        role: Role,
        /// The member's slot.
        slot: Slot,
    },
}

impl SessionParameters<'_> {
    fn check(&self) -> Result<(KeyId, Period), SessionError> {
        let body = self.certificate.body();
        let missing = SessionError::NoSuchPeriod(self.period);
        let kid = self.certificate.kid(self.period).ok_or(missing.clone())?;
        let period = *body.periods.get(self.period).ok_or(missing)?;
        if body.jurisdiction != self.shard.jurisdiction {
            return Err(SessionError::Jurisdiction);
        }
        if self.now < period.not_before || self.now >= period.not_after {
            return Err(SessionError::OutsidePeriod);
        }
        if self.high_water.is_some_and(|mark| period.not_before < mark) {
            return Err(SessionError::OlderPeriod);
        }

        if self.lifetime.as_micros() == 0 || self.lifetime > SESSION_LIFETIME_CEILING {
            return Err(SessionError::Lifetime);
        }
        if !(1..=SESSION_BLOCKS).contains(&self.max_block) {
            return Err(SessionError::Blocks(self.max_block));
        }

        Ok((kid, period))
    }
}

/// A session key with its committee, the set of approvers that get it, and the hash that binds it
/// to its session.
struct DealtKey {
    role: Role,
    holders: SlotMask,
    key: SessionKey,
    context: Digest,
}

/// Opens a session: generates its keys, encrypts each member's part, and signs the header.
///
/// The session keys `kap` and the chain roots are erased before this returns, as
/// docs/explanation/cryptography.md section 5 requires. The caller must commit the header to the
/// shard before it acknowledges any record of the session.
///
/// # Errors
/// Returns a [`SessionError`] for the first check that fails.
pub fn open_session(
    rng: &mut impl CryptoRng,
    parameters: SessionParameters<'_>,
) -> Result<(SessionHeader, Sealer), SessionError> {
    let (header, sealer, _) = with_wiped_stack::<SESSION_STACK_BYTES, _>(|| open(rng, parameters))?;
    Ok((header, sealer))
}

/// Opens a session like [`open_session`], and also keeps the keys for search tokens. Use it if the
/// jurisdiction allows searches by phone number or IP address (docs/explanation/cryptography.md
/// section 14).
///
/// # Errors
/// The same as for [`open_session`].
///
/// # Security
/// Until the session ends, an attacker who reads the edge's memory can test guesses for the phone
/// numbers and addresses that have a search token in this session.
pub fn open_searchable_session(
    rng: &mut impl CryptoRng,
    parameters: SessionParameters<'_>,
) -> Result<(SessionHeader, Sealer), SessionError> {
    let (header, mut sealer, search) =
        with_wiped_stack::<SESSION_STACK_BYTES, _>(|| open(rng, parameters))?;
    sealer.search = Some(search);
    Ok((header, sealer))
}

fn open(
    rng: &mut impl CryptoRng,
    parameters: SessionParameters<'_>,
) -> Result<(SessionHeader, Sealer, SearchKeys), SessionError> {
    let (kid, period) = parameters.check()?;
    let mut nonce = SessionNonce([0; 16]);
    rng.fill_bytes(&mut nonce.0);

    let dealt = draw_keys(rng, parameters.certificate, &kid, &nonce);
    let commitments = dealt.iter().map(|key| Commitment {
        role: key.role,
        holders: key.holders,
        value: key.key.commitment(&key.context),
    });

    let edge = parameters.edge;
    let body = HeaderBody {
        suite: SUITE,
        kid,
        shard: parameters.shard,
        edge_certificate: edge_certificate_hash(&edge, &IdentityKey::of(parameters.edge_key)),
        edge,
        nonce,
        opened_at: parameters.now,
        expires_at: parameters
            .now
            .plus(parameters.lifetime)
            .min(period.not_after),
        max_block: parameters.max_block,
        commitments: commitments.collect(),
    };

    let parts = deal_parts(
        rng,
        parameters.certificate,
        parameters.period,
        &body,
        &dealt,
    )?;

    let rho = SessionKey::generate(rng).start_chain(&context_hash(&kid, &nonce, None));
    let ratchet = Ratchet::enter_first(&dealt, rho);
    let search = SearchKeys::new(
        dealt
            .iter()
            .map(|key| key.key.search_key(&key.context))
            .collect(),
    );

    drop(dealt);
    let header = SessionHeader::sign(body, parts, parameters.edge_key);
    let sealer = Sealer::new(&header, parameters.period, parameters.edge_key, ratchet);
    Ok((header, sealer, search))
}

/// Generates a session's independent 32-byte keys `kap`, in canonical order: one for each holder
/// set of each committee. A holder set is a subset of the committee whose approvers all get that
/// key.
fn draw_keys(
    rng: &mut impl CryptoRng,
    certificate: &VerifiedCertificate,
    kid: &KeyId,
    nonce: &SessionNonce,
) -> Vec<DealtKey> {
    let mut dealt = Vec::with_capacity(70);
    for role in Role::ALL {
        let sets = certificate.body().committee(role).threshold.holder_sets();
        dealt.extend(sets.into_iter().map(|holders| DealtKey {
            role,
            holders,
            key: SessionKey::generate(rng),
            context: context_hash(kid, nonce, Some((role, holders))),
        }));
    }
    dealt
}

/// Encrypts each member's part of the session keys: `part = HPKE(ek; info = E("part", H("hb", hb),
/// R, m); E((A, kap) for all A with m))`.
fn deal_parts(
    rng: &mut impl CryptoRng,
    certificate: &VerifiedCertificate,
    period: usize,
    body: &HeaderBody,
    dealt: &[DealtKey],
) -> Result<Vec<SealedPart>, SessionError> {
    let body_hash = body.hash();
    let mut parts = Vec::new();
    for (role, member) in certificate.body().members() {
        let slot = member.slot;
        let own_keys = dealt
            .iter()
            .filter(|key| key.role == role && key.holders.contains(slot))
            .map(|key| (key.holders, &*key.key.0));
        let plaintext = encode_sets(own_keys);
        let to = &member.periods[period];
        let sealed = hpke::seal(rng, to, &part_info(&body_hash, role, slot), &plaintext)
            .map_err(|SealToError| SessionError::MemberKey { role, slot })?;
        parts.push(SealedPart { role, slot, sealed });
    }
    Ok(parts)
}

/// The key ratchet of a session. On entering block `b`, it derives the block keys and the next
/// chain keys, and erases `ch(b)` (docs/explanation/cryptography.md section 6).
struct Ratchet {
    /// The keys `ch(b+1)` from which the next block's keys are derived: one for each session key in
    /// canonical order, followed by the one for blinding the commitments to plaintexts.
    chains: Vec<Chain>,
    /// The current block's keys `p(b)`, or `None` once the last block is sealed.
    keys: Option<BlockKeys>,
}

impl Ratchet {
    fn enter_first(dealt: &[DealtKey], rho: Chain) -> Self {
        let mut chains = Vec::with_capacity(dealt.len() + 1);
        chains.extend(dealt.iter().map(|key| key.key.start_chain(&key.context)));
        chains.push(rho);
        let mut ratchet = Self { chains, keys: None };
        ratchet.derive_block_keys();
        ratchet
    }

    fn derive_block_keys(&mut self) {
        let mut values = Chain::step_each(&mut self.chains);
        // Popping the last key would leave a copy of it in the list's spare capacity.
        let rho = values.last().map(Prf::copy);
        values.truncate(values.len().saturating_sub(1));
        self.keys = rho.map(|rho| BlockKeys { values, rho });
    }

    fn destroy_keys(&mut self) {
        self.keys = None;
        self.chains.clear();
    }
}

/// A record to be sealed.
#[derive(Debug)]
pub struct RecordToSeal {
    /// The record's id.
    pub record: RecordId,
    /// The pseudonym of the record's subject.
    pub subject: SubjectPseudonym,
    /// The phone number or IP address data to encrypt.
    pub plaintext: Plaintext,
}

/// A record of a block, with the values that make it searchable.
#[derive(Clone, Copy)]
pub struct BlockRecord<'a> {
    /// The record.
    pub record: &'a RecordToSeal,
    /// The pseudonym of its phone number or IP address. Without it, the record gets no search
    /// token.
    pub identifier: Option<SubjectPseudonym>,
    /// Its account id. Without it, or without a token, the record gets no details.
    pub account: Option<&'a str>,
}

/// A sealed block in its wire form.
#[derive(Debug)]
pub struct WireBlock {
    /// The manifest, which the bytes begin with.
    pub manifest: BatchManifest,
    /// The wire form.
    pub bytes: Vec<u8>,
    /// Whether any record has a search token.
    pub has_tokens: bool,
}

/// The account ids that are sealed with the searchable records of a block.
#[derive(Clone, Copy)]
pub struct AccountsToSeal<'a> {
    /// The id of each record's account, in order. A record without one gets no details.
    pub ids: &'a [Option<&'a str>],
    /// The length to which all ids are padded.
    pub padding: AccountPadding,
}

/// The reason why a block cannot be sealed. After an error, nothing has been sealed and the next
/// block number is unchanged.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    /// There are no records, or more than fit in a block.
    #[error("a block must have 1 to 4096 records, not {0}")]
    Count(usize),
    /// The caller did not supply exactly one (optional) search pseudonym for each record.
    #[error("expected one identifier for each record")]
    Identifiers,
    /// The session has expired, or has used all of its blocks.
    #[error("the session is exhausted")]
    Exhausted,
    /// A plaintext is invalid.
    #[error("record {index}: the plaintext is invalid")]
    Plaintext {
        /// The record's index in the input.
        index: usize,
        /// The problem with the plaintext.
        source: DecodeError,
    },
}

/// Seals the blocks of one session. It holds the keys for the next block, but not for any earlier
/// one.
///
/// # Security
/// The type is not `Clone`, and keys are zeroed once they have been used. An attacker who copies
/// the edge's memory can decrypt the session's later blocks, but none of the earlier ones.
pub struct Sealer {
    sid: SessionId,
    kid: KeyId,
    period: usize,
    jurisdiction: Jurisdiction,
    edge: Name,
    edge_key: SigningKey,
    next_block: u16,
    max_block: u16,
    expires_at: Timestamp,
    previous: Digest,
    ratchet: Ratchet,
    /// The keys for search tokens, present only in a searchable session.
    search: Option<SearchKeys>,
}

impl Sealer {
    fn new(header: &SessionHeader, period: usize, edge_key: &SigningKey, ratchet: Ratchet) -> Self {
        let body = &header.body;
        Self {
            sid: header.id(),
            kid: body.kid,
            period,
            jurisdiction: body.shard.jurisdiction,
            edge: body.edge.clone(),
            edge_key: edge_key.clone(),
            next_block: 0,
            max_block: body.max_block,
            expires_at: body.expires_at,
            previous: Digest::default(),
            ratchet,
            search: None,
        }
    }

    /// Returns the session's id.
    pub fn sid(&self) -> SessionId {
        self.sid
    }

    /// Returns the id of the key period.
    pub fn kid(&self) -> KeyId {
        self.kid
    }

    /// Returns the index of the key period within its certificate.
    pub fn period(&self) -> usize {
        self.period
    }

    /// Returns the number of the next block.
    pub fn next_block(&self) -> u16 {
        self.next_block
    }

    /// Returns the first instant at which the session has expired.
    pub fn expires_at(&self) -> Timestamp {
        self.expires_at
    }

    /// Returns whether the session has expired or used all of its blocks.
    pub fn is_exhausted(&self, now: Timestamp) -> bool {
        self.next_block >= self.max_block || now >= self.expires_at
    }

    /// Seals 1 to 4,096 records as the session's next block, and erases the block's keys.
    ///
    /// # Errors
    /// Returns [`SealError`], in which case nothing was sealed.
    pub fn seal(
        &mut self,
        records: &[RecordToSeal],
        pseudonym_version: u16,
        now: Timestamp,
    ) -> Result<SealedBlock, SealError> {
        let identifiers = vec![None; records.len()];
        self.seal_searchable(records, &identifiers, pseudonym_version, now)
    }

    /// Seals a block like [`Sealer::seal`], and adds search tokens. A record gets a token if
    /// `identifiers` has its identifier's pseudonym ([`Identifier::pseudonym`]) and the session was
    /// opened with [`open_searchable_session`].
    ///
    /// [`Identifier::pseudonym`]: crate::Identifier::pseudonym
    ///
    /// # Errors
    /// Returns [`SealError`], in which case nothing was sealed.
    pub fn seal_searchable(
        &mut self,
        records: &[RecordToSeal],
        identifiers: &[Option<SubjectPseudonym>],
        pseudonym_version: u16,
        now: Timestamp,
    ) -> Result<SealedBlock, SealError> {
        let accounts = AccountsToSeal {
            ids: &vec![None; records.len()],
            padding: AccountPadding::Short,
        };
        self.seal_with_details(records, identifiers, accounts, pseudonym_version, now)
    }

    /// Seals a block like [`Sealer::seal_searchable`]. Each record that gets a token and has an
    /// account id also gets details: that id, and the port and second of a login.
    ///
    /// # Errors
    /// Returns [`SealError`], in which case nothing was sealed.
    pub fn seal_with_details(
        &mut self,
        records: &[RecordToSeal],
        identifiers: &[Option<SubjectPseudonym>],
        accounts: AccountsToSeal<'_>,
        pseudonym_version: u16,
        now: Timestamp,
    ) -> Result<SealedBlock, SealError> {
        if [identifiers.len(), accounts.ids.len()] != [records.len(); 2] {
            return Err(SealError::Identifiers);
        }
        let records: Vec<BlockRecord<'_>> = (0..records.len())
            .map(|index| BlockRecord {
                record: &records[index],
                identifier: identifiers[index],
                account: accounts.ids[index],
            })
            .collect();
        let block = self.seal_to_wire(&records, accounts.padding, pseudonym_version, now)?;
        Ok(SealedBlock::from_wire(&block.bytes).expect("a sealer writes valid blocks"))
    }

    /// Seals 1 to 4,096 records into the wire form of the session's next block, and erases the
    /// block's keys. Records get search tokens only in a session from [`open_searchable_session`].
    ///
    /// # Errors
    /// Returns [`SealError`], in which case nothing was sealed.
    pub fn seal_to_wire(
        &mut self,
        records: &[BlockRecord<'_>],
        padding: AccountPadding,
        pseudonym_version: u16,
        now: Timestamp,
    ) -> Result<WireBlock, SealError> {
        if self.is_exhausted(now) {
            return Err(SealError::Exhausted);
        }
        if records.is_empty() || records.len() > BLOCK_RECORDS {
            return Err(SealError::Count(records.len()));
        }
        check_accounts(records, padding)?;
        with_wiped_stack::<BLOCK_STACK_BYTES, _>(|| {
            let rows = self.add_tokens(records, padding);
            self.seal_block(&rows, pseudonym_version, now)
        })
    }

    /// Computes the search token and the details of each record that gets them.
    fn add_tokens<'a>(
        &self,
        records: &[BlockRecord<'a>],
        padding: AccountPadding,
    ) -> Vec<UnsealedRow<'a>> {
        let bare_row = |given: &BlockRecord<'a>| UnsealedRow {
            record: given.record,
            token: None,
            details: None,
        };
        let mut rows: Vec<UnsealedRow<'a>> = records.iter().map(bare_row).collect();
        let Some(keys) = &self.search else {
            return rows;
        };

        let mut requests = Vec::with_capacity(records.len());
        requests.extend((0..).zip(records).filter_map(|(index, given)| {
            Some(TokenRequest {
                index,
                category: given.record.plaintext.category(),
                identifier: given.identifier?,
                login: match &given.record.plaintext {
                    Plaintext::Ip(ip) if given.account.is_some() => Some(ip),
                    _ => None,
                },
            })
        }));

        let tokens = keys.tokens(&self.sid, self.next_block, &requests);
        for (request, (token, login)) in requests.iter().zip(tokens) {
            let index = usize::from(request.index);
            rows[index].token = Some(token);
            rows[index].details = records[index].account.map(|account| UnsealedDetails {
                login,
                account,
                padding,
            });
        }

        rows
    }

    fn seal_block(
        &mut self,
        rows: &[UnsealedRow<'_>],
        pseudonym_version: u16,
        now: Timestamp,
    ) -> Result<WireBlock, SealError> {
        let keys = self.ratchet.keys.as_ref().ok_or(SealError::Exhausted)?;

        // The root and the signature depend on the rows, so the head is written again at the end.
        let mut head = SealedBlock {
            manifest: BatchManifest {
                sid: self.sid,
                block: self.next_block,
                count: rows.len() as u16,
                root: Digest::default(),
                previous: self.previous,
                edge_time: now,
            },
            signature: Signature([0; 64]),
            pseudonym_version,
            records: Vec::new(),
        };

        let place = head.place(self.jurisdiction, &self.edge);
        let mut bytes = head.to_wire();
        let head_length = bytes.len();
        seal_rows(keys, &place, rows, &mut bytes)?;

        let sealed = BorrowedBlock::from_wire(&bytes).expect("a sealer writes valid rows");
        head.manifest.root = root_of_leaves(&sealed.leaves(&place));
        self.leave_block(&head.manifest);
        head.signature = head.manifest.sign(&self.edge_key);
        bytes[..head_length].copy_from_slice(&head.to_wire());

        Ok(WireBlock {
            manifest: head.manifest,
            bytes,
            has_tokens: rows.iter().any(|row| row.token.is_some()),
        })
    }

    /// Advances to the next block. This erases the sealed block's keys before the block is sent
    /// (docs/explanation/cryptography.md section 6).
    fn leave_block(&mut self, manifest: &BatchManifest) {
        self.previous = manifest.hash();
        self.next_block += 1;
        if self.next_block < self.max_block {
            self.ratchet.derive_block_keys();
        } else {
            self.ratchet.destroy_keys();
        }
    }
}

/// Checks that each account id fits the padding, and can be told apart from it.
fn check_accounts(records: &[BlockRecord<'_>], padding: AccountPadding) -> Result<(), SealError> {
    let is_invalid = |id: &str| id.is_empty() || id.len() > padding.bytes() || id.contains('\0');
    let has_invalid_id = |record: &BlockRecord<'_>| record.account.is_some_and(is_invalid);
    match records.iter().position(has_invalid_id) {
        None => Ok(()),
        Some(index) => Err(SealError::Plaintext {
            index,
            source: DecodeError::Value {
                field: "account",
                reason: "empty, too long for its padding, or has a zero byte",
            },
        }),
    }
}

impl fmt::Debug for Sealer {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "Sealer({:?}, next block {}, redacted)",
            self.sid, self.next_block
        )
    }
}

#[cfg(test)]
mod tests;
