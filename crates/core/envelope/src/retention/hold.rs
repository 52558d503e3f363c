//! Holds, which protect records from deletion, with the reviewers' decisions on them and the
//! approvers' capsules of the held records (docs/explanation/cryptography.md section 11). A hold
//! never enables decryption by itself.
//!
//! ```text
//! hold id   = H("holdorder", order)
//! decision  = Sig(reviewer, "hold", hold id, place | extend | release | refuse, until, root, R, m)
//! capsule   = AES-256-GCM(mac(K_hold, hold, H("hold", hold id, kid, R, m, x)), v)
//! statement = Sig(m, "capsules", hold id, kid, R, m, count, root over all x)
//! ```

use std::collections::BTreeMap;

use bailiwick_types::limits::SCOPE_LINES;
use bailiwick_types::{
    Digest, HoldId, Jurisdiction, KeyId, Name, Role, Slot, Timestamp, worded_enum,
};

pub use super::hold_signature::SignedHoldDecision;
use crate::certificate::TrustRoster;
use crate::encoding::Canonical;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::label::Label;
use crate::request::{ScopeLine, is_scope};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{canonical_fields, canonical_serde};

/// The longest time that a single decision can give a hold: one year.
pub const HOLD_LIFETIME: std::time::Duration = std::time::Duration::from_hours(366 * 24);

/// The terms of a hold: which records to protect from deletion, for how long, and at whose request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HoldOrder {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The records to protect, as 1 to 256 scope lines, ascending and distinct.
    pub scope: Vec<ScopeLine>,
    /// The authority that asks for the hold, or the provider's own desk.
    pub authority: Name,
    /// The law or case on which the hold is based.
    pub basis: String,
    /// The person who entered the hold.
    pub entered_by: Name,
    /// The time at which the hold was placed.
    pub placed_at: Timestamp,
    /// The time at which the hold ends, unless it is extended.
    pub expires_at: Timestamp,
    /// 32 random bytes.
    pub salt: [u8; 32],
}

impl HoldOrder {
    /// Computes the hold's id, `H("holdorder", order)`.
    pub fn id(&self) -> HoldId {
        HoldId(hash(HashTag::HoldOrder, |e| self.encode(e)).0)
    }

    /// Returns whether a record's label is in the hold's jurisdiction and within a line of its
    /// scope.
    pub fn covers(&self, label: &Label) -> bool {
        let covers = |line: &ScopeLine| line.covers(&label.subject, label.category, label.minute);
        label.jurisdiction == self.jurisdiction && self.scope.iter().any(covers)
    }

    /// Returns whether the hold may keep a record. The record must be in its scope, or be a phone
    /// number that may have been in force when one of its windows began.
    pub fn may_keep(&self, label: &Label) -> bool {
        let may_carry = self.scope.iter().any(|line| line.may_carry(label));
        self.covers(label) || (label.jurisdiction == self.jurisdiction && may_carry)
    }
}

canonical_fields!(
    HoldOrder as "hold":
    jurisdiction, scope[SCOPE_LINES], authority, basis, entered_by, placed_at, expires_at, salt;
    "scope", "empty, repeated or out of order": |order| is_scope(&order.scope)
);

worded_enum! {
    /// The action that a reviewer decides on for a hold.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
    #[repr(u8)]
    pub enum HoldAction {
        /// The hold begins.
        Place = 1 => "places",
        /// The hold lasts until a later time.
        Extend = 2 => "extends",
        /// The hold is lifted, and protects no records from now on.
        Release = 3 => "releases",
        /// The hold is refused, and never begins.
        Refuse = 4 => "refuses",
    }
}

/// The content of a reviewer's decision on a hold. Decisions count towards the same quorum only if
/// all of these fields are equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HoldStatement {
    /// The hold.
    pub hold: HoldId,
    /// The action to take on the hold.
    pub action: HoldAction,
    /// The hold's new end. For a decision to lift the hold, it is the time of the decision.
    pub until: Timestamp,
    /// The Merkle root over the key inputs `x` of the held records, in order, or zeros if the
    /// records are not chosen yet.
    pub root: Digest,
}

canonical_fields!(HoldStatement as "hold": hold, action, until, root);

/// A reviewer's signed decision about a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldDecision {
    /// The content of the decision.
    pub statement: HoldStatement,
    /// The committee that the reviewer decides for.
    pub role: Role,
    /// The slot that the reviewer decides for.
    pub slot: Slot,
    /// The reviewer's key.
    pub reviewer: IdentityKey,
    /// The reviewer's signature, `Sig(reviewer, "hold", statement, R, m)`.
    pub signature: Signature,
}

impl HoldDecision {
    /// Signs a decision.
    pub fn sign(statement: HoldStatement, role: Role, slot: Slot, key: &SigningKey) -> Self {
        let mut decision = Self {
            statement,
            role,
            slot,
            reviewer: IdentityKey::of(key),
            signature: Signature::MISSING,
        };
        decision.signature = sign(key, SignatureTag::Hold, |e| decision.signed(e));
        decision
    }

    /// Verifies the reviewer's signature; [`HoldQuorum`] checks whether that key may decide.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this decision.
    pub fn verify(&self) -> Result<(), SignatureError> {
        self.reviewer
            .verify(SignatureTag::Hold, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(HoldDecision as "hold": statement as fields, role, slot | reviewer, signature);

/// The number of reviewers who must agree on a decision about a hold. It can be lower than for a
/// disclosure, because approvers release nothing. It is never zero, because criminals forge
/// preservation requests too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldQuorum {
    workflow: u8,
    legal_review: u8,
    /// The number of people needed from both committees together.
    persons: u8,
}

impl HoldQuorum {
    /// Creates a quorum with a number of slots for each committee. Returns `None` if either is
    /// zero.
    pub fn new(workflow: u8, legal_review: u8) -> Option<Self> {
        (workflow >= 1 && legal_review >= 1).then_some(Self {
            workflow,
            legal_review,
            persons: 0,
        })
    }

    /// Creates a quorum of `persons` people from either committee, as a policy's preservation terms
    /// require. Returns `None` for zero. Releasing a hold can delete records for good, so it still
    /// needs a person from each committee.
    pub fn persons(persons: u8) -> Option<Self> {
        (persons >= 1).then_some(Self {
            workflow: 0,
            legal_review: 0,
            persons,
        })
    }

    fn approvals_needed(&self, role: Role, action: HoldAction) -> u8 {
        let needed = match role {
            Role::Workflow => self.workflow,
            Role::LegalReview => self.legal_review,
        };
        needed.max(u8::from(action == HoldAction::Release))
    }
}

/// The reason that a hold, or a decision on it, is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HoldError {
    /// The decision is about another hold, or has the wrong action.
    #[error("the decision is about another hold or another action")]
    OtherStatement,
    /// The hold was already lifted. The keys of its capsules are destroyed, so no decision can
    /// restore it.
    #[error("the hold was released before")]
    Released,
    /// The hold ends before it begins, or lasts longer than a year.
    #[error("the hold ends before it begins, or lasts over a year")]
    Lifetime,
    /// Too few slots of a committee made the same decision.
    #[error("{counted} {role} slots decided this, {needed} are needed")]
    TooFew {
        /// The committee.
        role: Role,
        /// The number of distinct slots that made the decision.
        counted: usize,
        /// The number required.
        needed: usize,
    },
    /// Too few people made the same decision.
    #[error("{counted} persons decided this, {needed} are needed")]
    TooFewPersons {
        /// The number of people who made the decision.
        counted: usize,
        /// The number required.
        needed: usize,
    },
    /// One person decided for two slots, or decided on a hold that they entered.
    #[error("one person decided twice, or decided about a hold that they entered")]
    SamePerson,
}

/// A hold that enough reviewers have approved. Only [`VerifiedHold::place`] creates this type.
#[derive(Clone, Debug)]
pub struct VerifiedHold {
    order: HoldOrder,
    id: HoldId,
    root: Digest,
    until: Timestamp,
    released: bool,
}

impl VerifiedHold {
    /// Verifies that enough reviewers have decided to place a hold on the records with the Merkle
    /// root `root`.
    ///
    /// # Errors
    /// [`HoldError`] names the first check that fails.
    pub fn place(
        order: HoldOrder,
        root: Digest,
        decisions: &[SignedHoldDecision],
        trust: &TrustRoster,
        quorum: HoldQuorum,
    ) -> Result<Self, HoldError> {
        let id = order.id();
        let until = order.expires_at;
        check_lifetime(order.placed_at, until)?;

        let statement = HoldStatement {
            hold: id,
            action: HoldAction::Place,
            until,
            root,
        };
        check_hold_quorum(&statement, &order.entered_by, decisions, trust, quorum)?;

        Ok(Self {
            order,
            id,
            root,
            until,
            released: false,
        })
    }

    /// Applies an extension or a release to the hold, if enough reviewers have decided on it.
    ///
    /// # Errors
    /// Returns [`HoldError`], and leaves the hold unchanged.
    pub fn follow(
        &mut self,
        statement: &HoldStatement,
        decisions: &[SignedHoldDecision],
        trust: &TrustRoster,
        quorum: HoldQuorum,
    ) -> Result<(), HoldError> {
        if statement.hold != self.id || statement.root != self.root {
            return Err(HoldError::OtherStatement);
        }
        if self.released {
            return Err(HoldError::Released);
        }

        match statement.action {
            HoldAction::Place | HoldAction::Refuse => return Err(HoldError::OtherStatement),
            // Measure from the current end, so that the same extension cannot be applied twice.
            HoldAction::Extend => check_lifetime(self.until, statement.until)?,
            HoldAction::Release => {}
        }

        check_hold_quorum(statement, &self.order.entered_by, decisions, trust, quorum)?;
        self.released = statement.action == HoldAction::Release;
        self.until = match statement.action {
            HoldAction::Release => self.until.min(statement.until),
            _ => statement.until,
        };
        Ok(())
    }

    /// Extends the hold to `until`, because the log says that a linked request keeps it that long.
    /// A released hold is not extended.
    pub fn last_until(&mut self, until: Timestamp) {
        if !self.released {
            self.until = self.until.max(until);
        }
    }

    /// Returns the hold's id.
    pub fn id(&self) -> HoldId {
        self.id
    }

    /// Returns the hold's terms.
    pub fn order(&self) -> &HoldOrder {
        &self.order
    }

    /// Returns the Merkle root over the key inputs `x` of the held records.
    pub fn root(&self) -> Digest {
        self.root
    }

    /// Returns the time at which the hold ends.
    pub fn until(&self) -> Timestamp {
        self.until
    }

    /// Returns whether the hold protects its records at `now`. Once it does not, the key of its
    /// capsules is destroyed.
    pub fn is_live(&self, now: Timestamp) -> bool {
        now < self.until
    }
}

fn check_lifetime(from: Timestamp, until: Timestamp) -> Result<(), HoldError> {
    if from < until && until.since(from) <= HOLD_LIFETIME {
        Ok(())
    } else {
        Err(HoldError::Lifetime)
    }
}

fn check_hold_quorum(
    statement: &HoldStatement,
    entered_by: &Name,
    decisions: &[SignedHoldDecision],
    trust: &TrustRoster,
    quorum: HoldQuorum,
) -> Result<(), HoldError> {
    let mut seats: BTreeMap<(Role, Slot), &Name> = BTreeMap::new();
    for decision in decisions.iter().filter(|d| d.statement == *statement) {
        let role = decision.role;
        let slot = decision.slot;
        let person = trust.reviewer(role, slot, &decision.reviewer);
        if let Some(person) = person.filter(|_| decision.verify().is_ok()) {
            seats.entry((role, slot)).or_insert(person);
        }
    }

    let mut persons: Vec<&&Name> = seats.values().collect();
    persons.sort_unstable();
    let has_duplicate = persons.array_windows().any(|[first, next]| first == next);
    if has_duplicate || persons.iter().any(|person| **person == entered_by) {
        return Err(HoldError::SamePerson);
    }

    for role in Role::ALL {
        let counted = seats
            .keys()
            .filter(|(seat_role, _)| *seat_role == role)
            .count();

        let needed = usize::from(quorum.approvals_needed(role, statement.action));
        if counted < needed {
            return Err(HoldError::TooFew {
                role,
                counted,
                needed,
            });
        }
    }

    let counted = persons.len();
    let needed = usize::from(quorum.persons);
    if counted >= needed {
        Ok(())
    } else {
        Err(HoldError::TooFewPersons { counted, needed })
    }
}

/// Identifies a capsule by its hold, key period, approver and record. The capsule's encryption
/// binds all of these fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CapsulePlace {
    /// The hold.
    pub hold: HoldId,
    /// The key period of the record.
    pub kid: KeyId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The record's key input `x`.
    pub x: Digest,
}

impl CapsulePlace {
    /// Computes `H("hold", hold id, kid, R, m, x)`, from which the capsule's key is derived.
    pub fn hash(&self) -> Digest {
        hash(HashTag::Hold, |e| self.encode(e))
    }
}

canonical_fields!(CapsulePlace as "capsule": hold, kid, role, slot, x);

/// An approver's encrypted shares of one held record. A capsule never leaves its approver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Capsule {
    /// The hold, period, approver and record that the capsule belongs to.
    pub place: CapsulePlace,
    /// The ciphertext and authentication tag of the approver's shares of the record. The plaintext
    /// is `E(A, v) ..`: each share `v` with the set of slots `A` that have its session key, in
    /// ascending order of `A`.
    pub sealed: Vec<u8>,
}

canonical_fields!(Capsule as "capsule": place, sealed);

/// An approver's signed statement that it keeps capsules of all of a hold's records in one key
/// period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CapsuleStatement {
    /// The hold.
    pub hold: HoldId,
    /// The period.
    pub kid: KeyId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The number of records.
    pub count: u32,
    /// The Merkle root over the records' key inputs `x`, in order.
    pub root: Digest,
    /// The approver's signature, `Sig(m, "capsules", ..)`, over the fields above.
    pub signature: Signature,
}

impl CapsuleStatement {
    /// Signs a statement.
    ///
    /// # Security
    /// Call this only after the capsules are durable.
    pub fn sign(mut unsigned: Self, key: &SigningKey) -> Self {
        unsigned.signature = sign(key, SignatureTag::Capsules, |e| unsigned.signed(e));
        unsigned
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this statement.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(SignatureTag::Capsules, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(CapsuleStatement as "capsules": hold, kid, role, slot, count, root | signature);

canonical_serde!(
    HoldOrder,
    HoldDecision,
    HoldStatement,
    Capsule,
    CapsuleStatement
);
