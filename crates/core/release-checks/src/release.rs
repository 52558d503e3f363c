//! Carries out a release once every check has passed. The release order in this module is the only
//! way to make a *partial*, the message in which an approver sends its shares to the recipient.
//!
//! ```text
//! Checks (all values of section 8's steps 1 to 7) -> ApprovableRelease -> signed intent -> leaf
//!   -> ReleaseLogged -> ReleaseOrder -> execute -> sealed partials
//! ```
//! Each step consumes the result of the one before, and executing an order consumes it. The steps
//! before the leaf need a tree that the member has folded. The steps after it need a tree that
//! others have cosigned.

pub mod accounting;
pub mod denial;
#[cfg(feature = "full")]
pub mod dispute;
pub mod evidence;
pub mod refusal;
pub mod release_state;
pub mod sealed;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Signature;
use bailiwick_envelope::certificate::{CertificateBody, VerifiedCertificate};
use bailiwick_envelope::header::SealedPart;
use bailiwick_envelope::hold::CapsulePlace;
use bailiwick_envelope::release::{
    PartialBody, PartialPlace, RecordValues, ReleaseIntent, SealedPartial,
};
use bailiwick_envelope::selection::Selection;
use bailiwick_threshold::{
    MemberPart, PreparedPartial, SealToError, open_capsule, open_part, open_sealed_part,
};
use bailiwick_types::limits::PARTIAL_CHUNK_RECORDS;
use bailiwick_types::{Digest, HoldId, KeyId, SessionId, ShardId, Threshold, Timestamp};
use rand_core::CryptoRng;

use crate::capsules::KeptCapsules;
use crate::checks::{
    CheckpointReference, FoldedCheckpoint, LoggedRequest, NotFrozen, OwnReviewerApproved,
    PolicyPassed, QuorumCertificate, ReleaseLogged, SessionEvidence, VerifiedLabels,
    VerifiedRecord, VerifiedSelection,
};
use crate::follower::LogFollower;
use crate::keys::MemberKeys;
use crate::refusal::ReleaseRefusal;
use crate::sealed::{ReleasePremises, SealedRelease};
use crate::subjects::SubjectsConfirmed;
use crate::trust::Seat;

/// The results of all checks that must pass before a release is logged. Each field can only come
/// from its check, and a struct literal that omits one does not compile.
#[derive(Debug)]
#[cfg_attr(test, derive(Clone))]
pub struct Checks {
    /// Step 1: the tree of the audit log against which the checks were made. Cosignatures are
    /// checked later.
    pub checkpoint: FoldedCheckpoint,
    /// Step 2: the request is logged and still open.
    pub request: LoggedRequest,
    /// Step 3: enough reviewers of both committees have approved.
    pub quorum: QuorumCertificate,
    /// Step 3: the jurisdiction is not frozen.
    pub not_frozen: NotFrozen,
    /// Step 4: one of this approver's own reviewers has approved.
    pub own_reviewer: OwnReviewerApproved,
    /// Step 5: the request's subjects are those of the order.
    pub subjects: SubjectsConfirmed,
    /// Step 5: the policies and budgets allow the release.
    pub policy: PolicyPassed,
    /// Step 6: the selection is logged and complete.
    pub selection: VerifiedSelection,
    /// Step 7: every selected record is genuine and in scope.
    pub labels: VerifiedLabels,
}

/// Some checks were made for different requests, selections, checkpoints or members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the check of the {check} belongs to another request than the others")]
pub struct MismatchError {
    /// The check that differs.
    pub check: &'static str,
}

/// A release that has passed all checks before its leaf, for one request and this member.
#[derive(Debug)]
pub struct ApprovableRelease {
    checks: Checks,
    seat: Seat,
    intent: ReleaseIntent,
    stored_material: StoredMaterial,
    /// The approver's parts of the sessions' keys, decrypted before the intent was signed.
    /// [`ReleaseOrder::execute`] consumes them.
    sources: ShareSources,
    /// The first partial, if [`ApprovableRelease::begin_partial`] has prepared it.
    prepared_partial: Option<Box<PreparedPartial>>,
}

/// The material, besides its keys, that a member has stored and can release with.
#[derive(Debug, Default)]
pub struct StoredMaterial {
    /// The member's parts of sessions that were dealt to its predecessor, as re-supplied by other
    /// members. They are checked against the same commitments as dealt parts.
    pub parts: BTreeMap<SessionId, SealedPart>,
    /// Capsules of held records, for periods whose keys are destroyed.
    pub capsules: KeptCapsules,
}

/// A session that was dealt to an earlier member of this member's slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PredecessorSession {
    /// The session.
    pub sid: SessionId,
    /// The session's key period.
    pub kid: KeyId,
    /// The session's shard.
    pub shard: ShardId,
}

impl ApprovableRelease {
    /// Calls [`Self::with_stored_material`] without stored material, for a member that was dealt
    /// every session itself and still has the keys.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::with_stored_material`].
    pub fn new(checks: Checks, keys: &MemberKeys) -> Result<Self, ReleaseRefusal> {
        Self::with_stored_material(checks, StoredMaterial::default(), keys)
    }

    /// Consumes the checks, opens the member's part of every session (step 8), and signs the intent
    /// that must be logged before any value is computed. A member that can neither open a part nor
    /// use capsules logs no release, because it would count towards t without contributing values.
    ///
    /// # Errors
    /// Returns [`MismatchError`] if a check was made for something else, or [`ReleaseError`] if a
    /// part does not open.
    ///
    /// # Security
    /// The opened parts stay in memory until the release is carried out or dropped, and are zeroed
    /// then. Before destroying a period's keys, the caller must drop every `ApprovableRelease`, so
    /// that no key material outlives an attested erasure.
    pub fn with_stored_material(
        checks: Checks,
        material: StoredMaterial,
        keys: &MemberKeys,
    ) -> Result<Self, ReleaseRefusal> {
        check_together(&checks)?;
        let seat = checks.own_reviewer.seat();
        let identity = keys.identity();
        let holds_seat = checks.quorum.certificates().values().all(|certificate| {
            let member = certificate.body().committee(seat.role).member(seat.slot);
            member.is_some_and(|member| member.identity == identity)
        });
        if !holds_seat {
            let check = "own reviewer";
            return Err(MismatchError { check }.into());
        }

        let sources = checks.open_parts(seat, &material, keys)?;
        let unsigned = ReleaseIntent {
            request: checks.request.id(),
            selection: checks.selection.id(),
            role: seat.role,
            slot: seat.slot,
            count: checks.selection.count(),
            recipient: checks.request.request().recipient.key.recipient_hash(),
            signature: Signature([0; 64]),
        };
        let intent = ReleaseIntent::sign(unsigned, keys.signing_key());

        Ok(Self {
            checks,
            seat,
            intent,
            stored_material: material,
            sources,
            prepared_partial: None,
        })
    }

    /// Prepares the first partial while other members cosign the release leaf. It needs that leaf's
    /// index, so it does nothing until the leaf has been folded. No value is computed. Returns
    /// whether it did any work.
    pub fn begin_partial(&mut self, follower: &LogFollower, rng: &mut impl CryptoRng) -> bool {
        let leaf = follower
            .facts()
            .request(self.checks.request.id())
            .and_then(|history| {
                let mut own_releases = history.releases_of(self.seat);
                own_releases.find(|release| release.intent == self.intent)
            });

        let kid = self.sources.values().map(|session| session.kid).min();
        let (None, Some(leaf), Some(kid)) = (&self.prepared_partial, leaf, kid) else {
            return false;
        };

        let place = PartialPlace {
            request: self.checks.request.id(),
            leaf_index: leaf.place.index,
            kid,
            role: self.seat.role,
            slot: self.seat.slot,
            chunk: 0,
        };

        let recipient = &self.checks.request.request().recipient.key;

        // If the recipient's key is invalid, the same error comes up again when the values are
        // sealed.
        self.prepared_partial = PreparedPartial::new(rng, recipient, place)
            .ok()
            .map(Box::new);
        true
    }

    /// Takes the session parts that were decrypted earlier, if the approver still has all the
    /// period keys involved. Otherwise decrypts them again, which fails for a destroyed key whose
    /// records have no capsules.
    fn take_sources(&mut self, keys: &MemberKeys) -> Result<ShareSources, ReleaseError> {
        let jurisdiction = self.checks.checkpoint.reference().jurisdiction;
        let sources = std::mem::take(&mut self.sources);
        let is_held = |session: &SessionSource| match &session.source {
            ShareSource::Part(_) => keys.has_period_key(jurisdiction, session.kid),
            ShareSource::Capsules(_) => true,
        };
        if sources.values().all(is_held) {
            Ok(sources)
        } else {
            self.checks
                .open_parts(self.seat, &self.stored_material, keys)
        }
    }

    /// Returns the holds whose capsules provide values, each with the period of its records.
    fn capsules_used(&self) -> BTreeSet<(HoldId, KeyId)> {
        let hold_of = |record: &VerifiedRecord| {
            let SessionSource { kid, source } = self.sources.get(&record.position.sid)?;
            match source {
                ShareSource::Part(_) => None,
                ShareSource::Capsules(_) => {
                    let (hold, ..) = self.stored_material.capsules.find(*kid, record.x)?;
                    Some((hold, *kid))
                }
            }
        };
        self.checks
            .labels
            .records()
            .iter()
            .filter_map(hold_of)
            .collect()
    }

    /// Returns the signed intent to log. The same checks always give the same bytes.
    pub fn intent(&self) -> &ReleaseIntent {
        &self.intent
    }

    /// Returns the member's seat.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Returns the checkpoint under which the checks were made.
    pub fn checkpoint(&self) -> CheckpointReference {
        self.checks.checkpoint.reference()
    }

    /// Returns the verified request.
    pub fn request(&self) -> &LoggedRequest {
        &self.checks.request
    }

    /// Returns the quorum certificate.
    pub fn quorum(&self) -> &QuorumCertificate {
        &self.checks.quorum
    }

    pub(crate) fn policy(&self) -> &PolicyPassed {
        &self.checks.policy
    }

    /// Returns the verified labels.
    pub fn labels(&self) -> &VerifiedLabels {
        &self.checks.labels
    }
}

/// Checks that all results are for the same request, selection, checkpoint and member. Otherwise
/// valid results for two requests could be combined.
fn check_together(checks: &Checks) -> Result<(), MismatchError> {
    let reference = checks.checkpoint.reference();
    let request = checks.request.id();
    let selection = checks.selection.id();
    let consistency_checks = [
        ("request", checks.request.checkpoint() == reference),
        (
            "quorum",
            checks.quorum.checkpoint() == reference
                && checks.quorum.request() == request
                && checks.quorum.selection().id() == selection,
        ),
        ("freeze", checks.not_frozen.checkpoint() == reference),
        (
            "own reviewer",
            checks.own_reviewer.request() == request
                && checks.own_reviewer.selection() == selection,
        ),
        (
            "policy",
            checks.policy.request() == request
                && checks.policy.selection() == selection
                && checks.policy.seat() == checks.own_reviewer.seat(),
        ),
        (
            "subjects",
            checks.subjects.request() == request
                && checks.subjects.seat() == checks.own_reviewer.seat(),
        ),
        (
            "selection",
            checks.selection.request() == request && checks.selection.checkpoint() == reference,
        ),
        (
            "labels",
            checks.labels.request() == request
                && Selection::of(request, checks.labels.inputs()).id() == selection
                && checks
                    .labels
                    .certificates()
                    .all(|id| checks.quorum.certificates().contains_key(&id)),
        ),
    ];

    match consistency_checks.into_iter().find(|(_, holds)| !holds) {
        Some((check, _)) => Err(MismatchError { check }),
        None => Ok(()),
    }
}

/// A release that is logged and may be carried out once.
#[derive(Debug)]
pub struct ReleaseOrder {
    approvable: ApprovableRelease,
    logged: ReleaseLogged,
}

/// For each session, its key period and where the approver's shares come from: its part of the
/// session, or capsules.
type ShareSources = BTreeMap<SessionId, SessionSource>;

/// One session's key period, and the source of the approver's shares for its records.
#[derive(Debug)]
struct SessionSource {
    kid: KeyId,
    source: ShareSource,
}

/// The source of the approver's shares for one session's records.
#[derive(Debug)]
enum ShareSource {
    /// The member's part of the session, opened with the period's key.
    Part(MemberPart),
    /// The member's capsules, because the period's key is destroyed. Opening them needs the role's
    /// threshold.
    Capsules(Threshold),
}

/// The reason that a release was not carried out. No partial was made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReleaseError {
    /// The member has no key for a period, because it never adopted it or has erased it, and lacks
    /// a capsule for at least one record.
    #[error("no private key for period {0}")]
    NoKey(KeyId),
    /// The member's part of a session does not open or does not match its commitments.
    #[error("this member's part of session {0} is unusable")]
    Part(SessionId),
    /// The recipient's key is not a valid X-Wing key.
    #[error("nothing can be encrypted to the recipient's key")]
    Recipient(#[from] SealToError),
}

impl ReleaseOrder {
    /// Combines a checked release with the proof that its leaf is logged.
    ///
    /// # Errors
    /// [`MismatchError`] when the leaf is of another request.
    pub fn new(
        approvable: ApprovableRelease,
        logged: ReleaseLogged,
    ) -> Result<Self, MismatchError> {
        if logged.request() != approvable.request().id() {
            let check = "release leaf";
            return Err(MismatchError { check });
        }
        Ok(Self { approvable, logged })
    }

    /// Carries out the release by advancing the ratchet (step 8) and computing the values (step
    /// 10). Each key period's values are split into chunks of at most 1,024 records, and each chunk
    /// is signed and sealed to the request's recipient.
    ///
    /// All parts are opened before any value is computed. The parts from
    /// `ApprovableRelease::with_stored_material` are reused, unless one of their keys has been
    /// destroyed since.
    ///
    /// # Errors
    /// [`ReleaseError`]; no partial was made.
    ///
    /// # Security
    /// This is the only function that makes partials.
    pub fn execute(
        mut self,
        keys: &MemberKeys,
        rng: &mut impl CryptoRng,
    ) -> Result<Vec<SealedPartial>, ReleaseError> {
        let mut sources = self.approvable.take_sources(keys)?;
        let prepared = self.approvable.prepared_partial.take();
        let mut chunks = Chunks::new(&self, prepared, keys);
        let labels = self.approvable.labels();
        let records: Vec<_> = (0u32..).zip(labels.records()).collect();

        let block_of =
            |record: &(u32, &VerifiedRecord)| (record.1.position.sid, record.1.position.block);
        for block in records.chunk_by(|a, b| block_of(a) == block_of(b)) {
            let (sid, number) = block_of(&block[0]);
            let SessionSource { kid, source } =
                sources.get_mut(&sid).ok_or(ReleaseError::Part(sid))?;
            for piece in block.chunks(PARTIAL_CHUNK_RECORDS) {
                let inputs: Vec<(u32, Digest)> = piece
                    .iter()
                    .map(|(index, record)| (*index, record.x))
                    .collect();
                let values = match source {
                    ShareSource::Part(part) => part.values(number, &inputs),
                    ShareSource::Capsules(threshold) => {
                        self.open_capsules(*kid, *threshold, &inputs)?
                    }
                };
                chunks.add(*kid, values, rng)?;
            }
        }

        chunks.finish(rng)
    }

    /// Carries out the release like [`ReleaseOrder::execute`], and stores the facts that it relied
    /// on with the partials. They are checked again whenever the partials are sent.
    ///
    /// # Errors
    /// [`ReleaseError`]; no partial was made.
    pub fn seal(
        self,
        keys: &MemberKeys,
        rng: &mut impl CryptoRng,
        now: Timestamp,
    ) -> Result<SealedRelease, ReleaseError> {
        let approvable = &self.approvable;
        let is_opened = |session: &&SessionSource| matches!(session.source, ShareSource::Part(_));
        let opened = approvable.sources.values().filter(is_opened);
        let premises = ReleasePremises {
            request: approvable.request().request().clone(),
            intent: *approvable.intent(),
            policy: approvable.policy().clone(),
            leaf_index: self.logged.leaf_index(),
            ends: approvable.labels().period_erasure_times(),
            opened: opened.map(|session| session.kid).collect(),
            capsules: approvable.capsules_used(),
            sealed_at: now,
        };
        let partials = self.execute(keys, rng)?;
        Ok(SealedRelease::new(premises, partials))
    }

    /// Reads from capsules the values of records whose keys are destroyed. Each input is a record's
    /// index and `x`. Such a release has passed all the same checks as any other.
    fn open_capsules(
        &self,
        kid: KeyId,
        threshold: Threshold,
        inputs: &[(u32, Digest)],
    ) -> Result<Vec<RecordValues>, ReleaseError> {
        let Seat { role, slot } = self.approvable.seat;
        let open = |(index, x): &(u32, Digest)| {
            let (hold, key, capsule) = self.approvable.stored_material.capsules.find(kid, *x)?;
            let place = CapsulePlace {
                hold,
                kid,
                role,
                slot,
                x: *x,
            };
            open_capsule(key, &place, capsule, threshold, *index).ok()
        };

        inputs
            .iter()
            .map(open)
            .collect::<Option<_>>()
            .ok_or(ReleaseError::NoKey(kid))
    }
}

impl Checks {
    /// Returns the sessions that were dealt to this member's predecessors. Their parts must be
    /// re-supplied before anything can be released.
    ///
    /// Sessions of a period whose key the member lacks are not included, because no part could be
    /// opened. [`ApprovableRelease::with_stored_material`] refuses those unless there are capsules.
    pub fn dealt_to_another(&self, keys: &MemberKeys) -> Vec<PredecessorSession> {
        let seat = self.own_reviewer.seat();
        let own_identity = Some(keys.identity());
        let jurisdiction = self.checkpoint.reference().jurisdiction;
        let identity = |body: &CertificateBody| {
            let member = body.committee(seat.role).member(seat.slot);
            member.map(|member| member.identity)
        };

        // A member that is not in the slot at all must not wait for re-supply. It fails with a
        // mismatch instead.
        let is_successor = |certificate: &VerifiedCertificate| {
            identity(certificate.body()) == own_identity
                && identity(&certificate.certificate().body) != own_identity
        };

        let certificates = self.quorum.certificates();
        let dealt = self.labels.sessions().iter().filter(|(_, session)| {
            let certificate = certificates.get(&session.certificate);
            certificate.is_some_and(is_successor) && keys.has_period_key(jurisdiction, session.kid)
        });

        let predecessor_session =
            |(sid, session): (&SessionId, &SessionEvidence)| PredecessorSession {
                sid: *sid,
                kid: session.kid,
                shard: session.header.body().shard,
            };
        dealt.map(predecessor_session).collect()
    }

    /// Opens the member's part of every session, and checks every commitment. If a period's key is
    /// destroyed, every record of that period must have a capsule.
    fn open_parts(
        &self,
        seat: Seat,
        material: &StoredMaterial,
        keys: &MemberKeys,
    ) -> Result<ShareSources, ReleaseError> {
        let jurisdiction = self.checkpoint.reference().jurisdiction;
        let mut parts = BTreeMap::new();
        for (sid, session) in self.labels.sessions() {
            let SessionEvidence {
                header,
                certificate,
                kid,
                ..
            } = session;
            let certificate = self
                .quorum
                .certificates()
                .get(certificate)
                .ok_or(ReleaseError::Part(*sid))?;

            let Some(key) = keys.period_key(jurisdiction, *kid) else {
                let lacks_capsule = |record: &VerifiedRecord| {
                    record.position.sid == *sid && material.capsules.find(*kid, record.x).is_none()
                };
                if self.labels.records().iter().any(lacks_capsule) {
                    return Err(ReleaseError::NoKey(*kid));
                }

                let threshold = certificate.body().committee(seat.role).threshold;
                let source = ShareSource::Capsules(threshold);
                parts.insert(*sid, SessionSource { kid: *kid, source });
                continue;
            };

            let part = match material.parts.get(sid) {
                Some(supplied) => {
                    if (supplied.role, supplied.slot) != (seat.role, seat.slot) {
                        return Err(ReleaseError::Part(*sid));
                    }
                    open_sealed_part(header, certificate, supplied, key)
                }
                None => open_part(header, certificate, seat.role, seat.slot, key),
            };

            let part = part.map_err(|_| ReleaseError::Part(*sid))?;
            let source = ShareSource::Part(part);
            parts.insert(*sid, SessionSource { kid: *kid, source });
        }

        Ok(parts)
    }
}

/// Collects an approver's shares, and signs and encrypts them in chunks, each of which becomes one
/// partial. Each key period has at most one unfinished chunk.
struct Chunks<'a> {
    order: &'a ReleaseOrder,
    /// The partial that was prepared in advance, if any.
    prepared_partial: Option<Box<PreparedPartial>>,
    keys: &'a MemberKeys,
    open: BTreeMap<KeyId, OpenChunk>,
    sealed: Vec<SealedPartial>,
}

/// A key period's unfinished chunk.
#[derive(Default)]
struct OpenChunk {
    /// The chunk's number within its period, counted from 0.
    number: u32,
    records: Vec<RecordValues>,
}

impl<'a> Chunks<'a> {
    fn new(
        order: &'a ReleaseOrder,
        prepared: Option<Box<PreparedPartial>>,
        keys: &'a MemberKeys,
    ) -> Self {
        Self {
            order,
            prepared_partial: prepared,
            keys,
            open: BTreeMap::new(),
            sealed: Vec::new(),
        }
    }

    fn add(
        &mut self,
        kid: KeyId,
        values: Vec<RecordValues>,
        rng: &mut impl CryptoRng,
    ) -> Result<(), ReleaseError> {
        for value in values {
            let records = &mut self.open.entry(kid).or_default().records;
            records.push(value);
            if records.len() == PARTIAL_CHUNK_RECORDS {
                self.seal(kid, rng)?;
            }
        }
        Ok(())
    }

    fn seal(&mut self, kid: KeyId, rng: &mut impl CryptoRng) -> Result<(), ReleaseError> {
        let chunk = self.open.entry(kid).or_default();
        let records = std::mem::take(&mut chunk.records);
        let approvable = &self.order.approvable;
        let roster = approvable
            .quorum()
            .certificates()
            .values()
            .find(|certificate| certificate.period_of(&kid).is_some())
            .map_or(0, VerifiedCertificate::roster);
        let body = PartialBody {
            place: PartialPlace {
                request: approvable.request().id(),
                leaf_index: self.order.logged.leaf_index(),
                kid,
                role: approvable.seat.role,
                slot: approvable.seat.slot,
                chunk: chunk.number,
            },
            selection: approvable.checks.selection.id(),
            roster,
            records,
        };

        chunk.number += 1;
        let recipient = &approvable.request().request().recipient.key;
        let prepared = self
            .prepared_partial
            .take_if(|prepared| prepared.place() == body.place);
        let partial = match prepared {
            Some(prepared) => *prepared,
            None => PreparedPartial::new(rng, recipient, body.place)?,
        };

        let sealed = partial.seal_partial(&body, self.keys.signing_key())?;
        self.sealed.push(sealed);
        Ok(())
    }

    fn finish(mut self, rng: &mut impl CryptoRng) -> Result<Vec<SealedPartial>, ReleaseError> {
        let unfinished: Vec<KeyId> = self
            .open
            .iter()
            .filter(|(_, chunk)| !chunk.records.is_empty())
            .map(|(kid, _)| *kid)
            .collect();
        for kid in unfinished {
            self.seal(kid, rng)?;
        }
        Ok(self.sealed)
    }
}
