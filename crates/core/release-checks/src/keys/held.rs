//! Makes an approver's capsules of held records, before it destroys a period's keys
//! (docs/explanation/cryptography.md section 11).
//!
//! The approver runs steps 1, 2 and 6 to 8 of a release on the held records. The hold's own, lower
//! quorum replaces the quorum of a release, because no share leaves the approver.
//!
//! ```text
//! CosignedCheckpoint -> LoggedHold -> HeldRecords (of one closed period) -> MemberKeys::make_capsules
//!     -> CapsuleStatement
//! ```
//! Only its own check can create each of these values. This module releases no shares. A release
//! from capsules needs its own request, which must pass every check of section 8.

use std::collections::BTreeMap;

use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::closing::HeldInPeriod;
use bailiwick_envelope::evidence::EvidenceRecord;
use bailiwick_envelope::header::{HeaderError, SealedPart, SessionHeader, VerifiedHeader};
use bailiwick_envelope::hold::{
    Capsule, CapsuleStatement, HoldAction, HoldError, HoldQuorum, HoldStatement,
    SignedHoldDecision, VerifiedHold,
};
use bailiwick_envelope::keys::SignatureError;
use bailiwick_envelope::label::Label;
use bailiwick_envelope::numbers::CarriedNumbers;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_threshold::{CapsuleError, HoldKey, seal_capsules};
use bailiwick_tlog::{Hash, MerkleTree, VerifyError};
use bailiwick_types::{Digest, HoldId, KeyId, Name, SessionId, Timestamp};

use crate::checks::{CosignedCheckpoint, SignedRetractions};
use crate::evidence::{EvidenceBlock, EvidencePage, PAGE_RECORDS};
use crate::key_lifecycle::KeyLifecycle;
use crate::keys::{KeysError, MemberKeys};
use crate::trust::JurisdictionTrust;

/// Proof that a hold is active, and that it and its decisions are in the audit log. Only
/// [`LoggedHold::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct LoggedHold(VerifiedHold);

/// The reason that an approver makes no capsules for a hold.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HeldRefusal {
    /// The approver has not read the log up to the checkpoint, or the checkpoint belongs to another
    /// jurisdiction.
    #[error(
        "the checkpoint belongs to another log, or this member has not followed the log that far"
    )]
    Checkpoint,
    /// The log has no such hold.
    #[error("hold {0} is not logged")]
    NotLogged(HoldId),
    /// The hold has too few valid decisions.
    #[error("the hold is invalid")]
    Hold(#[from] HoldError),
    /// The hold has ended.
    #[error("hold {0} has ended")]
    Ended(HoldId),
    /// A page has too many records, sessions or blocks.
    #[error("a page of {0} is too long")]
    Page(usize),
    /// The session's edge is not in the approver's trust file.
    #[error("edge {0} is not in the trust file")]
    UnknownEdge(Name),
    /// A session's header is refused.
    #[error("the header of session {sid} is refused")]
    Header {
        /// The session.
        sid: SessionId,
        /// The reason that the header is refused.
        source: HeaderError,
    },
    /// A session belongs to a different key period than the closed one.
    #[error("session {0} belongs to another period")]
    OtherPeriod(SessionId),
    /// A session belongs to an unknown key certificate, or to another jurisdiction.
    #[error("session {0} does not belong to a known certificate of this jurisdiction")]
    Certificate(SessionId),
    /// A block's manifest lacks a valid signature by the edge.
    #[error("the manifest of block {block} of session {sid} is refused")]
    Manifest {
        /// The session.
        sid: SessionId,
        /// The block.
        block: u16,
        /// The reason that the signature is refused.
        source: SignatureError,
    },
    /// A record's session or block was not sent.
    #[error("the session or block of record {0} was not sent")]
    NoBlock(usize),
    /// A record's label lies outside the hold, or names a different edge than its session.
    #[error("the label of record {0} lies outside the hold")]
    OutOfHold(usize),
    /// A record is listed twice or out of order.
    #[error("record {0} is listed twice or out of order")]
    Order(usize),
    /// A record differs from what the edge wrote.
    #[error("record {index} differs from the one in its block")]
    NotWritten {
        /// The record's index in the list, counted from 0.
        index: usize,
        /// The reason that the inclusion proof fails.
        source: VerifyError,
    },
    /// The held records that the vault sent differ from those that the audit log listed for this
    /// hold when the period's keys became due.
    #[error("the records are not the ones that the log names")]
    OtherRecords,
    /// The approver has no seat, or lacks a period's key.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// A capsule could not be made.
    #[error(transparent)]
    Capsule(#[from] CapsuleError),
}

impl LoggedHold {
    /// Checks that a hold is active, and that it is in the audit log with enough decisions (steps 1
    /// and 2 of a release). The log must have been read up to a recently cosigned checkpoint.
    ///
    /// Extensions and the hold's release are applied in log order. A hold that is linked to a
    /// request lasts as long as the log says. `root` is the Merkle root of the records that the
    /// reviewers decided on, or zeros if they do not choose records.
    ///
    /// # Errors
    /// [`HeldRefusal`] names the first check that fails.
    pub fn verify(
        checkpoint: &CosignedCheckpoint,
        lifecycle: &KeyLifecycle,
        trust: &JurisdictionTrust,
        quorum: HoldQuorum,
        (id, root): (HoldId, Digest),
        now: Timestamp,
    ) -> Result<Self, HeldRefusal> {
        let is_same_log = checkpoint.reference().jurisdiction == trust.jurisdiction();
        if !is_same_log || lifecycle.size() < checkpoint.size() {
            return Err(HeldRefusal::Checkpoint);
        }

        let (order, decisions) = lifecycle.hold(id).ok_or(HeldRefusal::NotLogged(id))?;
        let roster = trust.roster();

        // A passkey of a page without TLS counts only in a development cluster.
        let decisions: Vec<SignedHoldDecision> = decisions
            .iter()
            .filter(|decision| {
                !decision.is_by_passkey() || decision.verify_in(trust.origin()).is_ok()
            })
            .cloned()
            .collect();
        let mut hold = VerifiedHold::place(order.clone(), root, &decisions, roster, quorum)?;

        let mut followed: Vec<HoldStatement> = Vec::new();
        for decision in &decisions {
            let statement = decision.statement;
            if statement.action == HoldAction::Place || followed.contains(&statement) {
                continue;
            }

            // If too few reviewers have signed this statement, the hold stays unchanged.
            if hold.follow(&statement, &decisions, roster, quorum).is_ok() {
                followed.push(statement);
            }
        }

        if let Some(until) = lifecycle.hold_ends_at(id) {
            hold.last_until(until);
        }
        if hold.order().jurisdiction != trust.jurisdiction() || !hold.is_live(now) {
            return Err(HeldRefusal::Ended(id));
        }

        Ok(Self(hold))
    }

    /// Returns the verified hold.
    pub fn hold(&self) -> &VerifiedHold {
        &self.0
    }
}

/// A session with held records.
#[derive(Clone, Debug)]
struct HeldSession {
    header: VerifiedHeader,
    certificate: VerifiedCertificate,
    edge_key: IdentityKey,
    records: Vec<(Label, Digest)>,
}

/// A hold's records in one closed key period, each verified as written by a trusted edge. Only
/// [`HeldRecords::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct HeldRecords {
    hold: HoldId,
    sessions: BTreeMap<SessionId, HeldSession>,
}

/// The state for verifying a hold's records page by page.
struct HeldRecordsVerifier<'a> {
    hold: &'a VerifiedHold,
    kid: KeyId,
    trust: &'a JurisdictionTrust,
    certificates: &'a [VerifiedCertificate],
    sessions: BTreeMap<SessionId, HeldSession>,
    blocks: BTreeMap<(SessionId, u16), BatchManifest>,
    carried: CarriedNumbers,
    thefts: &'a [DeclaredTheft],
    retractions: &'a SignedRetractions,
    inputs: Vec<Hash>,
    last: Option<RecordPosition>,
}

impl HeldRecords {
    /// Verifies a hold's records (steps 6 and 7 of a release). Each must lie within the hold, be
    /// sealed in the period, and be covered by a trusted edge's header and manifest. Together they
    /// must be exactly the records that the log names. Phone numbers from before a window must all
    /// be from one minute, because only the last of them was still in force.
    ///
    /// A number is also accepted if only retracted records, or records from one of `thefts`, have
    /// replaced it.
    ///
    /// # Errors
    /// [`HeldRefusal`] names the first check that fails.
    pub fn verify(
        logged: &LoggedHold,
        trust: &JurisdictionTrust,
        certificates: &[VerifiedCertificate],
        held: (KeyId, &HeldInPeriod),
        pages: &[EvidencePage],
        thefts: &[DeclaredTheft],
        retractions: &SignedRetractions,
    ) -> Result<Self, HeldRefusal> {
        let (kid, summary) = held;
        let mut verifier = HeldRecordsVerifier {
            hold: logged.hold(),
            kid,
            trust,
            certificates,
            sessions: BTreeMap::new(),
            blocks: BTreeMap::new(),
            carried: CarriedNumbers::default(),
            thefts,
            retractions,
            inputs: Vec::new(),
            last: None,
        };

        for page in pages {
            verifier.verify_page(page)?;
        }

        let count = verifier.inputs.len() as u32;
        let root = Digest(MerkleTree::from_leaves(verifier.inputs).root());
        if (logged.hold().id(), count, root) != (summary.hold, summary.count, summary.root) {
            return Err(HeldRefusal::OtherRecords);
        }

        let mut sessions = verifier.sessions;
        sessions.retain(|_, session| !session.records.is_empty());
        Ok(Self {
            hold: logged.hold().id(),
            sessions,
        })
    }

    /// Returns the hold's id.
    pub fn hold(&self) -> HoldId {
        self.hold
    }

    /// Returns the sessions in which the records are sealed.
    pub fn sessions(&self) -> Vec<SessionId> {
        self.sessions.keys().copied().collect()
    }

    /// Returns the key periods in which the records are sealed.
    pub fn periods(&self) -> Vec<KeyId> {
        let mut kids: Vec<KeyId> = self
            .sessions
            .values()
            .map(|session| session.header.body().kid)
            .collect();
        kids.sort_unstable();
        kids.dedup();
        kids
    }
}

impl HeldRecordsVerifier<'_> {
    fn verify_page(&mut self, page: &EvidencePage) -> Result<(), HeldRefusal> {
        let longest = page
            .sessions
            .len()
            .max(page.blocks.len())
            .max(page.records.len());
        if longest > PAGE_RECORDS {
            return Err(HeldRefusal::Page(longest));
        }

        for header in &page.sessions {
            self.verify_session(header)?;
        }

        self.blocks.clear();
        for block in &page.blocks {
            self.verify_block(block)?;
        }

        page.records
            .iter()
            .try_for_each(|record| self.verify_record(record))
    }

    fn verify_session(&mut self, header: &SessionHeader) -> Result<(), HeldRefusal> {
        let sid = header.id();
        let body = &header.body;
        if self.sessions.contains_key(&sid) {
            return Ok(());
        }
        if body.kid != self.kid {
            return Err(HeldRefusal::OtherPeriod(sid));
        }

        let edge_key = *self
            .trust
            .edge(&body.edge)
            .ok_or_else(|| HeldRefusal::UnknownEdge(body.edge.clone()))?;
        let jurisdiction = self.trust.jurisdiction();
        if body.shard.jurisdiction != jurisdiction {
            return Err(HeldRefusal::Certificate(sid));
        }
        let certificate = self
            .certificates
            .iter()
            .find(|certificate| certificate.period_of(&body.kid).is_some())
            .filter(|certificate| certificate.body().jurisdiction == jurisdiction)
            .ok_or(HeldRefusal::Certificate(sid))?;

        let verified = header.clone().verify_under(certificate.body(), &edge_key);
        let session = HeldSession {
            header: verified.map_err(|source| HeldRefusal::Header { sid, source })?,
            certificate: certificate.clone(),
            edge_key,
            records: Vec::new(),
        };
        self.sessions.insert(sid, session);

        Ok(())
    }

    fn verify_block(&mut self, block: &EvidenceBlock) -> Result<(), HeldRefusal> {
        let manifest = &block.manifest;
        let sid = manifest.sid;
        let number = manifest.block;

        // Reject block numbers beyond the session's limit, because such a number could select the
        // keys used for searches.
        let session = self
            .sessions
            .get(&sid)
            .filter(|session| number < session.header.body().max_block)
            .ok_or(HeldRefusal::NoBlock(self.inputs.len()))?;
        manifest
            .verify(&session.edge_key, &block.signature)
            .map_err(|source| HeldRefusal::Manifest {
                sid,
                block: number,
                source,
            })?;
        self.blocks.insert((sid, number), manifest.clone());

        Ok(())
    }

    fn verify_record(&mut self, record: &EvidenceRecord) -> Result<(), HeldRefusal> {
        let label = &record.label;
        let index = self.inputs.len();
        let missing = HeldRefusal::NoBlock(index);
        let session = self.sessions.get_mut(&label.sid).ok_or(missing.clone())?;
        let manifest = self.blocks.get(&(label.sid, label.block)).ok_or(missing)?;
        let body = session.header.body();
        let order = self.hold.order();

        let is_suspect = self.thefts.iter().any(|theft| theft.may_mark_session(body))
            || self.retractions.cover(label, manifest.edge_time);
        let is_held = order.may_keep(label) && self.carried.admits(&order.scope, label, is_suspect);
        if !is_held || label.edge != body.edge {
            return Err(HeldRefusal::OutOfHold(index));
        }

        let position = label.position(body.shard.partition);
        if self.last.is_some_and(|last| last >= position) {
            return Err(HeldRefusal::Order(index));
        }

        let leaf = label.manifest_leaf(&record.alpha, &record.ciphertext_hash);
        manifest
            .includes(label.index, &leaf, &record.proof)
            .map_err(|source| HeldRefusal::NotWritten { index, source })?;
        self.last = Some(position);
        self.inputs.push(label.record_input(&record.alpha).0);
        session.records.push((label.clone(), record.alpha));

        Ok(())
    }
}

/// An approver's capsules for one hold and key period. They must be stored before the approver
/// states in the log that it has them.
#[derive(Debug)]
pub struct PeriodCapsules {
    /// The key period of the records.
    pub kid: KeyId,
    /// The capsules, in order of the hold's records.
    pub capsules: Vec<Capsule>,
    unsigned: CapsuleStatement,
}

impl PeriodCapsules {
    /// Stores the capsules by calling `write`, and then signs the statement that they exist.
    /// `write` must make them durable, because the period's keys are destroyed on the strength of
    /// that statement.
    ///
    /// # Errors
    /// Returns the error from `write`. No statement is signed then.
    pub fn store_and_attest<E>(
        self,
        keys: &MemberKeys,
        write: impl FnOnce(&[Capsule]) -> Result<(), E>,
    ) -> Result<CapsuleStatement, E> {
        write(&self.capsules)?;
        Ok(CapsuleStatement::sign(self.unsigned, keys.signing_key()))
    }
}

impl MemberKeys {
    /// Makes the capsules of a hold's records, with one result for each key period.
    ///
    /// This decrypts the approver's part of every session and checks every commitment (step 8 of a
    /// release). It then encrypts the records' shares under the hold's key. `supplied` has the
    /// re-supplied parts of sessions that were dealt to the slot's previous holder.
    ///
    /// # Errors
    /// Returns [`HeldRefusal`]. No capsule is made then.
    ///
    /// # Security
    /// No share is exposed. The shares are encrypted inside `bailiwick-threshold`, under a key that
    /// only this approver has.
    pub fn make_capsules(
        &self,
        logged: &LoggedHold,
        held_records: &HeldRecords,
        trust: &JurisdictionTrust,
        hold_key: &HoldKey,
        supplied: &BTreeMap<SessionId, Option<SealedPart>>,
        now: Timestamp,
    ) -> Result<Vec<PeriodCapsules>, HeldRefusal> {
        let hold = logged.hold();
        if held_records.hold() != hold.id() {
            return Err(HeldRefusal::OtherRecords);
        }

        let seat = self.seat(trust)?;
        let mut by_period: BTreeMap<KeyId, Vec<Capsule>> = BTreeMap::new();
        for (sid, session) in &held_records.sessions {
            let kid = session.header.body().kid;
            let key = self
                .period_key(trust.jurisdiction(), kid)
                .ok_or(KeysError::NoKey(kid))?;
            let supplied = supplied.get(sid).and_then(Option::as_ref);
            let dealt = || session.header.header().part(seat.role, seat.slot);
            let part = supplied.or_else(dealt).ok_or(KeysError::OtherCertificate)?;

            let header = &session.header;
            let certificate = &session.certificate;
            let records = &session.records;
            let sealed = seal_capsules(
                hold,
                hold_key,
                header,
                certificate,
                (part, key),
                records,
                now,
            )?;
            by_period.entry(kid).or_default().extend(sealed);
        }

        let period = |(kid, capsules): (KeyId, Vec<Capsule>)| {
            let inputs = capsules.iter().map(|capsule| capsule.place.x.0).collect();
            let unsigned = CapsuleStatement {
                hold: hold.id(),
                kid,
                role: seat.role,
                slot: seat.slot,
                count: capsules.len() as u32,
                root: Digest(MerkleTree::from_leaves(inputs).root()),
                signature: Signature([0; 64]),
            };

            PeriodCapsules {
                kid,
                capsules,
                unsigned,
            }
        };

        Ok(by_period.into_iter().map(period).collect())
    }
}
