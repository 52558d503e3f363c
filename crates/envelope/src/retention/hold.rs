//! Preservation (docs/cryptography.md section 11): a hold, who decides about it, and what a member
//! says of the capsules that it keeps. A hold never enables decryption by itself.
//!
//! ```text
//! hold id   = H("holdorder", order)
//! decision  = Sig(reviewer, "hold", hold id, R, m, place | extend | release | refuse, until, selection root)
//! capsule   = AES-256-GCM(mac(K_hold, hold, H("hold", hold id, kid, R, m, x)), v)
//! statement = Sig(m, "capsules", hold id, kid, R, m, count, root over all x)
//! ```

use std::collections::BTreeMap;

use bailiwick_types::limits::SCOPE_LINES;
use bailiwick_types::{
    Digest, HoldId, Jurisdiction, KeyId, Name, Role, Slot, Timestamp, worded_enum,
};

use crate::certificate::TrustRoster;
use crate::encoding::Canonical;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::label::Label;
use crate::request::{ScopeLine, is_scope};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{canonical_fields, canonical_serde};

/// Longest time that one decision may give a hold, in seconds: a year.
pub const HOLD_LIFETIME: std::time::Duration = std::time::Duration::from_secs(366 * 86_400);

/// What is to be kept from deletion, for how long, on whose word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HoldOrder {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// What is held; 1 to 256 lines, ascending and distinct.
    pub scope: Vec<ScopeLine>,
    /// The authority that asks, or the provider's own desk.
    pub authority: Name,
    /// The law or the case that it rests on.
    pub basis: String,
    /// Who entered it.
    pub entered_by: Name,
    /// When it was placed.
    pub placed_at: Timestamp,
    /// When it ends, unless it is extended.
    pub expires_at: Timestamp,
    /// 32 random bytes.
    pub salt: [u8; 32],
}

impl HoldOrder {
    /// `H("holdorder", order)`.
    pub fn id(&self) -> HoldId {
        HoldId(hash(HashTag::HoldOrder, |e| self.encode(e)).0)
    }

    /// Whether a label lies inside the jurisdiction and one line of the scope.
    pub fn covers(&self, label: &Label) -> bool {
        let covers = |line: &ScopeLine| line.covers(&label.subject, label.category, label.minute);
        label.jurisdiction == self.jurisdiction && self.scope.iter().any(covers)
    }

    /// Whether the hold may keep a record: it lies inside, or is a number that may have been in force when a window began.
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
    /// What a reviewer decides about a hold.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
    #[repr(u8)]
    pub enum HoldAction {
        /// It begins.
        Place = 1 => "places",
        /// It lasts until a later instant.
        Extend = 2 => "extends",
        /// It ends now.
        Release = 3 => "releases",
        /// It never begins.
        Refuse = 4 => "refuses",
    }
}

/// What is decided: two decisions count together only when all of it is equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HoldStatement {
    /// The hold.
    pub hold: HoldId,
    /// What happens to it.
    pub action: HoldAction,
    /// When the hold ends from now on; of a release, the instant of the decision.
    pub until: Timestamp,
    /// Merkle root over all x that are held, in order; zeros where the records are not chosen yet.
    pub root: Digest,
}

canonical_fields!(HoldStatement as "hold": hold, action, until, root);

/// A reviewer's signed decision about a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldDecision {
    /// What is decided.
    pub statement: HoldStatement,
    /// For which role.
    pub role: Role,
    /// For which slot.
    pub slot: Slot,
    /// The reviewer's key.
    pub reviewer: IdentityKey,
    /// `Sig(reviewer, "hold", statement, R, m)`.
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

/// How many slots of each role must decide about a hold: fewer than for a disclosure, since nothing
/// leaves a member, but never none. Criminals forge freeze requests too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldQuorum {
    workflow: u8,
    legal_review: u8,
    /// Of both roles together.
    persons: u8,
}

impl HoldQuorum {
    /// At least one slot of each role; `None` for fewer.
    pub fn new(workflow: u8, legal_review: u8) -> Option<Self> {
        (workflow >= 1 && legal_review >= 1).then_some(Self {
            workflow,
            legal_review,
            persons: 0,
        })
    }

    /// So many persons, whichever role they are of, as a policy's preservation terms ask; `None` for
    /// nobody. What ends a hold lets records go for good, and takes one of each role all the same.
    pub fn persons(persons: u8) -> Option<Self> {
        (persons >= 1).then_some(Self {
            workflow: 0,
            legal_review: 0,
            persons,
        })
    }

    fn of(&self, role: Role, action: HoldAction) -> u8 {
        let needed = match role {
            Role::Workflow => self.workflow,
            Role::LegalReview => self.legal_review,
        };
        needed.max(u8::from(action == HoldAction::Release))
    }
}

/// Why a hold is not what it claims.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HoldError {
    /// The decision is about another hold, or not of the kind that is asked for.
    #[error("the decision is about another hold or another action")]
    OtherStatement,
    /// It was released: its capsules' keys are destroyed, and no decision brings them back.
    #[error("the hold was released before")]
    Released,
    /// It ends before it begins, or lasts longer than a year.
    #[error("the hold ends before it begins, or lasts over a year")]
    Lifetime,
    /// Too few slots of a role decided the same.
    #[error("{counted} {role} slots decided this, {needed} are needed")]
    TooFew {
        /// The role.
        role: Role,
        /// How many distinct slots count.
        counted: usize,
        /// How many are needed.
        needed: usize,
    },
    /// Too few persons decided the same.
    #[error("{counted} persons decided this, {needed} are needed")]
    TooFewPersons {
        /// How many count.
        counted: usize,
        /// How many are needed.
        needed: usize,
    },
    /// One person stands behind the decisions of two slots, or entered the hold.
    #[error("one person decided twice, or decided about a hold that they entered")]
    SamePerson,
}

/// A hold that enough slots of both roles have placed. Only [`VerifiedHold::place`] makes one.
#[derive(Clone, Debug)]
pub struct VerifiedHold {
    order: HoldOrder,
    id: HoldId,
    root: Digest,
    until: Timestamp,
    released: bool,
}

impl VerifiedHold {
    /// Counts the decisions to place a hold whose records have the Merkle root `root`.
    ///
    /// # Errors
    /// [`HoldError`] names what is missing.
    pub fn place(
        order: HoldOrder,
        root: Digest,
        decisions: &[HoldDecision],
        trust: &TrustRoster,
        quorum: HoldQuorum,
    ) -> Result<Self, HoldError> {
        let (id, until) = (order.id(), order.expires_at);
        check_lifetime(order.placed_at, until)?;
        let statement = HoldStatement {
            hold: id,
            action: HoldAction::Place,
            until,
            root,
        };
        count(&statement, &order.entered_by, decisions, trust, quorum)?;
        Ok(Self {
            order,
            id,
            root,
            until,
            released: false,
        })
    }

    /// Counts the decisions of a later statement: an extension, or the hold's end.
    ///
    /// # Errors
    /// [`HoldError`]; the hold stays as it was.
    pub fn follow(
        &mut self,
        statement: &HoldStatement,
        decisions: &[HoldDecision],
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
            // From where it ends now: two extensions of one statement are one.
            HoldAction::Extend => check_lifetime(self.until, statement.until)?,
            HoldAction::Release => {}
        }
        count(statement, &self.order.entered_by, decisions, trust, quorum)?;
        self.released = statement.action == HoldAction::Release;
        self.until = match statement.action {
            HoldAction::Release => self.until.min(statement.until),
            _ => statement.until,
        };
        Ok(())
    }

    /// A request was linked to the hold, and the log says that it lasts longer for that. Nothing is kept
    /// any longer once it was released.
    pub fn last_until(&mut self, until: Timestamp) {
        if !self.released {
            self.until = self.until.max(until);
        }
    }

    /// The hold.
    pub fn id(&self) -> HoldId {
        self.id
    }

    /// What was asked.
    pub fn order(&self) -> &HoldOrder {
        &self.order
    }

    /// Merkle root over all x that are held.
    pub fn root(&self) -> Digest {
        self.root
    }

    /// When it ends.
    pub fn until(&self) -> Timestamp {
        self.until
    }

    /// Whether it protects anything now. Its capsules' key is destroyed when it does not.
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

fn count(
    statement: &HoldStatement,
    entered_by: &Name,
    decisions: &[HoldDecision],
    trust: &TrustRoster,
    quorum: HoldQuorum,
) -> Result<(), HoldError> {
    let mut seats: BTreeMap<(Role, Slot), &Name> = BTreeMap::new();
    for decision in decisions.iter().filter(|d| d.statement == *statement) {
        let (role, slot) = (decision.role, decision.slot);
        let person = trust.reviewer(role, slot, &decision.reviewer);
        if let Some(person) = person.filter(|_| decision.verify().is_ok()) {
            seats.entry((role, slot)).or_insert(person);
        }
    }
    let mut persons: Vec<&&Name> = seats.values().collect();
    persons.sort_unstable();
    let twice = persons.windows(2).any(|pair| pair[0] == pair[1]);
    if twice || persons.iter().any(|person| **person == entered_by) {
        return Err(HoldError::SamePerson);
    }
    for role in Role::ALL {
        let counted = seats.keys().filter(|(of, _)| *of == role).count();
        let needed = usize::from(quorum.of(role, statement.action));
        if counted < needed {
            return Err(HoldError::TooFew {
                role,
                counted,
                needed,
            });
        }
    }
    let (counted, needed) = (persons.len(), usize::from(quorum.persons));
    match counted >= needed {
        true => Ok(()),
        false => Err(HoldError::TooFewPersons { counted, needed }),
    }
}

/// What a capsule is bound to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CapsulePlace {
    /// The hold.
    pub hold: HoldId,
    /// The period whose keys the values come from.
    pub kid: KeyId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The record's `x`.
    pub x: Digest,
}

impl CapsulePlace {
    /// `H("hold", hold id, kid, R, m, x)`.
    pub fn hash(&self) -> Digest {
        hash(HashTag::Hold, |e| self.encode(e))
    }
}

canonical_fields!(CapsulePlace as "capsule": hold, kid, role, slot, x);

/// A member's sealed values of one held record. It never leaves the member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Capsule {
    /// What it is bound to.
    pub place: CapsulePlace,
    /// Ciphertext and tag over `E(A, v) ..` for all A with the slot, ascending.
    pub sealed: Vec<u8>,
}

canonical_fields!(Capsule as "capsule": place, sealed);

/// A member says that it keeps capsules of all of a hold's records of one period.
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
    /// How many records.
    pub count: u32,
    /// Merkle root over their x, in order.
    pub root: Digest,
    /// `Sig(m, "capsules", ..)` over the fields above.
    pub signature: Signature,
}

impl CapsuleStatement {
    /// Signs a statement.
    ///
    /// # Security
    /// Call it after the capsules are durable, never before.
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
