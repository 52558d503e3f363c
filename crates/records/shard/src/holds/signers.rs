//! Decides who may sign a decision about a hold, with a key file or a passkey.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::hold::{HoldAction, SignedHoldDecision};
use bailiwick_envelope::signers::Right;
use bailiwick_types::store::{ReadStore, StoreError};

use super::DECISION_LIMIT;
use crate::administration::root::root;
use crate::cases::hold_rows::{HoldRow, LoggedHoldDecision};
use crate::cases::request_rows::has_entered;
use crate::compat::Feature;
use crate::keys::certificates::member;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::HoldRejection;
use crate::state::rows::{read, write};
use crate::state::tables::HOLD_PASSKEYS;

/// Records a decision by passkey in the name of the person to whom the root gives that passkey.
pub(crate) fn decide_by_passkey(
    machine: &mut Machine<'_>,
    decision: SignedHoldDecision,
) -> Result<Outcome, Stop> {
    let role = decision.role;
    let slot = decision.slot;
    machine.by = root(machine.reader())?
        .and_then(|root| {
            root.signers
                .owner(Right::Reviewer, &decision.reviewer)
                .cloned()
        })
        .ok_or(HoldRejection::NotReviewer { role, slot })?;
    super::decide(machine, decision)
}

/// Keeps a decision by passkey, whose signature does not fit into the hold's row.
pub(super) fn store_passkey_decision(
    machine: &mut Machine<'_>,
    decision: &SignedHoldDecision,
) -> Result<(), StoreError> {
    let id = decision.statement.hold;
    let mut kept: Vec<SignedHoldDecision> =
        read(machine.reader(), HOLD_PASSKEYS, &id.0)?.unwrap_or_default();
    kept.push(decision.clone());
    write(machine.store, HOLD_PASSKEYS, &id.0, &kept)
}

/// Returns all decisions about a hold with their signatures, in log order.
pub(crate) fn signed_decisions(
    store: &dyn ReadStore,
    row: &HoldRow,
) -> Result<Vec<SignedHoldDecision>, StoreError> {
    let kept: Vec<SignedHoldDecision> =
        read(store, HOLD_PASSKEYS, &row.order.id().0)?.unwrap_or_default();
    let with_signature = |known: &LoggedHoldDecision| {
        let by_passkey = kept.iter().find(|stored| stored.listed() == known.decision);
        by_passkey.cloned().unwrap_or_else(|| known.decision.into())
    };
    Ok(row.decisions.iter().map(with_signature).collect())
}

/// Checks that the signer of a decision about a hold is a reviewer in the newest key certificate,
/// has not already signed the same decision, and did not enter the hold.
pub(super) fn check_person(
    machine: &Machine<'_>,
    row: &HoldRow,
    decision: &SignedHoldDecision,
) -> Result<(), Stop> {
    let role = decision.role;
    let slot = decision.slot;
    let newest = machine.state.certificates;
    let member = member(machine.reader(), newest, role, slot, machine.stamp)?;
    if !member.is_some_and(|member| member.reviewers.contains(&decision.reviewer)) {
        return Err(HoldRejection::NotReviewer { role, slot }.into());
    }

    decision
        .verify_in(&machine.state.origin)
        .map_err(|_| HoldRejection::Signature)?;

    let by = machine.by.clone();

    // A reviewer may have both a key file and a passkey.
    let root = if machine.has(Feature::OfficePasskeys)? {
        root(machine.reader())?
    } else {
        None
    };

    let person = |key: &IdentityKey| root.as_ref()?.signers.owner(Right::Reviewer, key);
    let signer = person(&decision.reviewer);
    let has_decided = |known: &LoggedHoldDecision| {
        let earlier = &known.decision.reviewer;
        let is_same_person = known.by == by
            || *earlier == decision.reviewer
            || signer.is_some_and(|signer| *signer == known.by || Some(signer) == person(earlier));
        let earlier_statement = known.decision.statement;
        let statement = decision.statement;

        // A reviewer cannot both agree to a hold and refuse it.
        let contradicts = are_opposite(earlier_statement.action, statement.action);
        is_same_person && (earlier_statement == statement || contradicts)
    };

    let id = row.order.id().0;
    let entered = has_entered(machine.reader(), &id, &row.order.entered_by, &by)?;
    if entered || row.decisions.iter().any(has_decided) {
        return Err(HoldRejection::SamePerson(by).into());
    }

    if row.decisions.len() < DECISION_LIMIT {
        Ok(())
    } else {
        Err(HoldRejection::TooMany {
            limit: DECISION_LIMIT,
        }
        .into())
    }
}

fn are_opposite(action: HoldAction, other: HoldAction) -> bool {
    use HoldAction::{Place, Refuse};
    matches!((action, other), (Place, Refuse) | (Refuse, Place))
}
