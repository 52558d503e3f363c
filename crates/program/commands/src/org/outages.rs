//! Finds the changes of a roster that stop a part of the service, or that put stored records at
//! risk. Each administrator must accept such a change by the name of its consequence.
//!
//! The `org` commands may have no network, so these checks use only the rosters and the times at
//! which approvers have left.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_casework::files::parse;
use bailiwick_ceremony::{Kind, Roster};
use bailiwick_daemon::config::is_for_production;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_types::{Name, Role, Slot, Timestamp};
use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use super::folder::write_public;
use crate::output::listed;
use crate::setup::is_too_small;

/// How long a successor needs to get its slot's keys for older records.
const RESUPPLY: Duration = Duration::from_hours(48);

/// A consequence that an administrator must accept by name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Outage {
    /// No record can be stored.
    NoEdge,
    /// No order can be entered.
    NoIntake,
    /// No record can be opened.
    NoRecipient,
    /// No command that needs two operators can be given.
    OneOperator,
    /// A jurisdiction may lose most of its vaults.
    LostVaults,
    /// Too few approvers may have the keys of stored records.
    LostKeys,
    /// Orders wait until the theft of an edge is declared.
    OrdersWait,
    /// Machines that lack the last bundles of a succession are cut off.
    CutOff,
    /// A committee loses every record if it loses two disks.
    SmallCommittee,
    /// A stolen certificate cannot be revoked.
    NoRevocation,
}

impl Outage {
    /// Returns the value of `--accept`.
    pub(super) fn word(self) -> String {
        let value = self.to_possible_value();
        value.map_or_else(String::new, |value| value.get_name().to_owned())
    }
}

/// An outage that a change causes, with a sentence that describes it.
pub(super) type Finding = (Outage, String);

/// Returns the risks of a new cluster that come from one organisation's roster.
pub(super) fn risks(roster: &Roster) -> Vec<Finding> {
    if !is_for_production(&roster.trust_domain) {
        return Vec::new();
    }

    let name = &roster.organisation;
    let (needed, size) = roster.quorum();
    let small_committee = is_too_small(needed, size).then(|| {
        let sentence = format!(
            "the committee of {name} needs {needed} of {size} approvers, so two lost disks lose \
             every record; 4 of 6 survives that"
        );
        (Outage::SmallCommittee, sentence)
    });
    let no_revocation = roster.revocations.is_none().then(|| {
        let sentence =
            format!("no certificate can be revoked, because {name} has no revocations.pem");
        (Outage::NoRevocation, sentence)
    });
    small_committee.into_iter().chain(no_revocation).collect()
}

/// Returns the risks that a change of a roster adds.
pub(super) fn new_risks(before: &Roster, after: &Roster) -> Vec<Finding> {
    let known = risks(before);
    let mut added = risks(after);
    added.retain(|(risk, _)| known.iter().all(|(old, _)| old != risk));
    added
}

/// Returns an outage for each role of which too few members are left.
pub(super) fn missing_roles(before: &Roster, after: &Roster) -> Vec<Finding> {
    let rules: [(Outage, &[Kind], usize, &str); 4] = [
        (
            Outage::NoEdge,
            &[Kind::Edge],
            1,
            "no edge is left, so no record can be stored until one is admitted",
        ),
        (
            Outage::NoIntake,
            &[Kind::Desk, Kind::Clerk],
            1,
            "no desk and no clerk with a card is left, so no order can be entered until one is \
             admitted",
        ),
        (
            Outage::NoRecipient,
            &[Kind::Recipient],
            1,
            "no recipient is left, so no record can be opened until one is admitted",
        ),
        (
            Outage::OneOperator,
            &[Kind::Operator],
            2,
            "only one operator is left, so commands that need two, such as the declaration of a \
             theft, cannot be given until another is admitted",
        ),
    ];

    let count =
        |roster: &Roster, kinds: &[Kind]| kinds.iter().flat_map(|kind| roster.all(*kind)).count();
    rules
        .into_iter()
        .filter(|(_, kinds, least, _)| {
            count(before, kinds) >= *least && count(after, kinds) < *least
        })
        .map(|(outage, _, _, sentence)| (outage, sentence.to_owned()))
        .collect()
}

/// Returns an outage for each jurisdiction that may lose the majority of a group's replicas.
pub(super) fn lost_vaults(before: &Roster, after: &Roster) -> Vec<Finding> {
    let remaining = after.vaults();
    let mut gone = before.vaults();
    gone.retain(|vault| remaining.iter().all(|other| other.id != vault.id));
    after
        .jurisdictions
        .iter()
        .filter_map(|served| {
            let names: Vec<&Name> = gone
                .iter()
                .filter(|vault| served.regions.contains(&vault.region))
                .map(|vault| &vault.name)
                .collect();
            let is_majority = 2 * names.len() >= usize::from(served.replicas);

            let sentence = format!(
                "this change removes {}. Unless their replicas have already moved to other vaults, \
                 {} stops until it is restored from a backup",
                listed(names, ""),
                served.code
            );
            is_majority.then_some((Outage::LostVaults, sentence))
        })
        .collect()
}

/// Returns an outage for each new theft of an edge whose records still open.
pub(super) fn undeclared_thefts(before: &Roster, after: &Roster) -> Vec<Finding> {
    after.edge_thefts()
        .filter(|theft| before.edge_thefts().all(|known| known != *theft))
        .map(|theft| {
            let name = theft.name;
            let since = theft.since;
            let sentence = format!(
                "the records of {name} still open, but no order is answered until two operators have \
                 run `bailiwick operator stolen CODE --edge {name} --since {since}` for each \
                 jurisdiction. Answers then mark the records that the thief may have stored"
            );
            (Outage::OrdersWait, sentence)
        })
        .collect()
}

/// The approvers that have left so recently that their successors may lack the keys of older
/// records.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RecentDepartures {
    approvers: Vec<ApproverDeparture>,
    #[serde(skip)]
    path: PathBuf,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ApproverDeparture {
    committee: Role,
    slot: Option<Slot>,
    name: Name,
    at: Timestamp,
}

impl RecentDepartures {
    /// Reads the file at `path`, which may be missing, and adds the approvers that leave with a
    /// change. Returns `None` if none leaves.
    pub(super) fn with_change(
        path: &Path,
        before: &Roster,
        after: &Roster,
        now: Timestamp,
    ) -> Result<Option<Self>, Failure> {
        let leaving: Vec<ApproverDeparture> = before
            .all(Kind::Approver)
            .filter(|old| {
                after
                    .members
                    .iter()
                    .all(|new| new.card.identity != old.card.identity)
            })
            .map(|old| ApproverDeparture {
                committee: before.committee,
                slot: old.slot,
                name: old.card.name.clone(),
                at: now,
            })
            .collect();
        if leaving.is_empty() {
            return Ok(None);
        }

        let mut recent = if path.try_exists().for_file(path)? {
            parse(path, |text| toml::from_str(text))?
        } else {
            Self::default()
        };

        // A slot counts once, however often its approver is replaced.
        recent.approvers.retain(|old| {
            now < old.at.plus(RESUPPLY)
                && leaving
                    .iter()
                    .all(|new| (new.committee, new.slot) != (old.committee, old.slot))
        });
        recent.approvers.extend(leaving);
        path.clone_into(&mut recent.path);

        Ok(Some(recent))
    }

    /// Returns an outage if fewer than a quorum of the committee of `before` may have the old keys.
    pub(super) fn lost_keys(&self, before: &Roster) -> Option<Finding> {
        let (needed, size) = before.quorum();
        let committee = before.committee;
        let names: Vec<&Name> = self
            .approvers
            .iter()
            .filter(|departure| departure.committee == committee)
            .map(|departure| &departure.name)
            .collect();
        let kept = usize::from(size).saturating_sub(names.len());
        let sentence = format!(
            "with {} gone within two days, only {kept} of the {committee} approvers may have the keys \
             of stored records, and {needed} are needed. Those records would never open again. \
             Replace one approver at a time, with all steps of \
             docs/operators/replace-an-approver.md. If their keys are gone already, see \
             docs/operators/lost-quorum.md",
            listed(names, "")
        );
        (kept < usize::from(needed)).then_some((Outage::LostKeys, sentence))
    }

    pub(super) fn write(&self) -> Result<(), Failure> {
        write_public(&self.path, &toml::to_string(self).for_file(&self.path)?)
    }
}
