//! Determines which approvers may cosign a jurisdiction's audit log, from its key certificates,
//! their drafts and the roster updates.

use std::collections::BTreeMap;

use bailiwick_api::approver::EVENT_LEAVES;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::leaf::{LeafKind, OpenedLeaf};
use bailiwick_envelope::offer::LoggedUpdate;
use bailiwick_envelope::reserve::signers_needed;
use bailiwick_envelope::roster::RosterUpdate;
use bailiwick_shard::query;
use bailiwick_shard::rosters;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, Role, Slot, Threshold, Timestamp};

/// The approvers that may cosign a jurisdiction's log, as named by its key certificates or their
/// drafts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cosigners {
    /// The threshold of each committee.
    pub(crate) thresholds: BTreeMap<Role, Threshold>,
    /// The members' names and identity keys.
    pub(crate) members: BTreeMap<(Role, Slot), (Name, IdentityKey)>,
    /// The time at which the next roster update takes effect.
    pub(crate) until: Option<Timestamp>,
}

impl Cosigners {
    /// Returns how many members of a committee must cosign: its threshold, but at least a majority.
    /// Returns `None` while the committee has no members.
    pub(crate) fn quorum(&self, role: Role) -> Option<usize> {
        let threshold = self.thresholds.get(&role)?;
        Some(signers_needed(*threshold).into())
    }
}

/// Reads the leaves between two sizes of the log. Returns `None` if there are too many to examine.
pub(super) fn new_leaves(
    store: &dyn ReadStore,
    from: u64,
    to: u64,
) -> Result<Option<Vec<OpenedLeaf>>, StoreError> {
    match to.saturating_sub(from) as usize {
        0 => Ok(Some(Vec::new())),
        grown if grown <= EVENT_LEAVES => query::leaves(store, from, grown).map(Some),
        _ => Ok(None),
    }
}

/// Returns whether any of the audit log's new leaves matches `is_such`. Returns `true` if they were
/// not read.
pub(super) fn may_contain(new: Option<&[OpenedLeaf]>, is_such: fn(LeafKind) -> bool) -> bool {
    new.is_none_or(|new| new.iter().any(|leaf| is_such(leaf.content.kind())))
}

pub(super) fn changes_committee(kind: LeafKind) -> bool {
    matches!(kind, LeafKind::Certificate | LeafKind::Roster)
}

/// Returns whether a committee may have changed between two sizes of the log. Every call from an
/// approver uses this to avoid reading the large certificates again.
pub(crate) fn committee_changed(
    store: &dyn ReadStore,
    from: u64,
    to: u64,
) -> Result<bool, StoreError> {
    let new = new_leaves(store, from, to)?;
    Ok(may_contain(new.as_deref(), changes_committee))
}

/// Returns the approvers that may cosign at `now`, considering all certificates. A certificate's
/// committee overrides a draft's, and a successor replaces its predecessor once the roster update
/// is in force.
pub(crate) fn cosigners_at(
    store: &dyn ReadStore,
    updates: &[LoggedUpdate],
    now: Timestamp,
) -> Result<Cosigners, StoreError> {
    let changes = updates.iter().map(LoggedUpdate::in_force_at);
    let mut cosigners = Cosigners {
        until: changes.filter(|at| now < *at).min(),
        ..Cosigners::default()
    };
    for draft in query::drafts(store)? {
        for role in Role::ALL {
            let committee = draft.plan.committee(role);
            cosigners.thresholds.insert(role, committee.threshold);
            for member in &committee.members {
                let who = (member.name.clone(), member.identity);
                cosigners.members.insert((role, member.slot), who);
            }
        }
    }

    let in_force: Vec<&RosterUpdate> = updates
        .iter()
        .filter(|update| update.in_force_at() <= now)
        .map(|update| &update.signed.update)
        .collect();
    for found in query::certificates(store)? {
        for role in Role::ALL {
            let committee = found.certificate.body.committee(role);
            cosigners.thresholds.insert(role, committee.threshold);
            for member in &committee.members {
                let who = (member.name.clone(), member.identity);
                cosigners.members.insert((role, member.slot), who);
            }
        }

        if in_force.is_empty() {
            continue;
        }

        let id = found.certificate.body.id();
        for update in in_force.iter().filter(|update| update.certificate == id) {
            let place = (update.role, update.slot);
            match &update.successor {
                Some(member) => {
                    let who = (member.name.clone(), member.identity);
                    cosigners.members.insert(place, who)
                }
                None => cosigners.members.remove(&place),
            };
        }
    }

    Ok(cosigners)
}

pub(crate) fn roster_updates(store: &dyn ReadStore) -> Result<Vec<LoggedUpdate>, StoreError> {
    Ok(rosters::page(store, None, usize::MAX)?
        .into_iter()
        .map(|(_, update)| update)
        .collect())
}
