//! Compares the records that link an order's numbers and addresses to accounts with the order's
//! date (docs/explanation/cryptography.md section 14).
//!
//! [`crate::found`] shows that an edge stored such a record. A provider that knows the order could
//! have had it stored afterwards, to choose whose records the order opens. An import or a slow
//! shipper looks the same, so the approver does not refuse. It gives its reviewers a finding, and
//! it releases only after one of them has approved.

use std::collections::BTreeMap;

use bailiwick_envelope::coverage::{BlockProof, BlocksRoot};
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_policy::Order;
use bailiwick_policy::connection::{Fit, SeenLogin};
use bailiwick_tlog::{Hash, leaf_hash, verify_inclusion};
use bailiwick_types::{SubjectPseudonym, Timestamp};

use crate::follower::LogFollower;
use crate::trust::JurisdictionTrust;

/// A root of one partition's blocks that the approver's own copy of the audit log had by a given
/// time. Only [`EarlierBlocks::verify`] creates this type.
#[derive(Clone, Copy, Debug)]
pub struct EarlierBlocks(BlocksRoot);

impl EarlierBlocks {
    /// Verifies that `proven` is in the followed log, was logged by `until`, and has the root of
    /// this partition's blocks. Its proof must refer to the follower's size.
    pub fn verify(
        follower: &LogFollower,
        proven: &ProvenLeaf,
        partition: u16,
        until: Timestamp,
    ) -> Option<Self> {
        let path: Vec<Hash> = proven.proof.iter().map(|hash| hash.0).collect();
        let leaf = leaf_hash(&proven.leaf.data());
        verify_inclusion(
            &leaf,
            proven.index,
            follower.size(),
            &follower.root(),
            &path,
        )
        .ok()?;

        if proven.leaf.logged_at > until {
            return None;
        }
        BlocksRoot::in_leaf(&proven.leaf.content, partition).map(Self)
    }

    /// Returns the size of the tree, to which a block's proof must refer.
    pub fn size(&self) -> u64 {
        self.0.size
    }

    /// Returns whether `proof` shows that the record's block is among these.
    pub fn covers(&self, record: &FoundRecord, proof: &BlockProof) -> bool {
        self.0.covers(&record.manifest.hash(), proof)
    }
}

/// What an approver has found about the records that link one number or address to accounts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LinkCheck {
    /// When the last of them was stored, by its edge's clock.
    pub stored_at: Timestamp,
    /// Whether that is after the order's date.
    pub is_after_order: bool,
    /// Whether nothing proves that the audit log covered all of them by the order's date.
    pub is_uncovered: bool,
    /// Whether a thief may have sent one of them.
    pub is_suspect: bool,
    /// Whether none of one account's records fits a port and a time that the order names.
    pub is_other_time: bool,
}

/// Checks the links of each number and address in `found`. `is_covered` says whether
/// [`EarlierBlocks::covers`] has accepted a record for the order's date.
pub fn check_links(
    order: &Order,
    found: &FoundAccounts,
    trust: &JurisdictionTrust,
    declared: &[DeclaredTheft],
    is_covered: impl Fn(&FoundRecord) -> bool,
) -> BTreeMap<String, LinkCheck> {
    // The trust file's thefts count even if the vaults keep quiet about them.
    let thefts: Vec<DeclaredTheft> = trust
        .edge_thefts
        .iter()
        .map(|theft| DeclaredTheft::new(theft.clone(), theft.since))
        .chain(declared.iter().cloned())
        .collect();

    let mut checks = BTreeMap::<String, LinkCheck>::new();
    let mut is_in_time = BTreeMap::<(&String, SubjectPseudonym), bool>::new();
    for (target, record) in &found.records {
        let origin = record.origin();
        let check = checks.entry(target.clone()).or_default();
        check.stored_at = check.stored_at.max(origin.stored_at);
        check.is_after_order |= origin.is_after(order.issued_at);
        check.is_uncovered |= !is_covered(record);
        check.is_suspect |= origin.is_suspect(&thefts);

        if let Ok(address) = target.parse() {
            let login = SeenLogin::of_record(record);
            let uses = order.scope.uses(address);
            *is_in_time
                .entry((target, record.label.subject))
                .or_default() |= uses.iter().map(|used| used.fit(&login)).any(Fit::is_match);
        }
    }

    for ((target, _), is_in_time) in is_in_time {
        checks.entry(target.clone()).or_default().is_other_time |= !is_in_time;
    }

    checks
}
