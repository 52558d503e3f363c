//! Determines which jurisdiction each entry in a vault's write-ahead log belongs to.
//!
//! An entry's group number proves nothing, because an attacker who plants an entry can choose it.
//! An entry that names a jurisdiction must name that of its group. A block of records names its
//! session, which the same group must have opened, according to an earlier entry or to its store.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::placement::Violation;
use bailiwick_consensus::command_of_record;
use bailiwick_shard::ownership::{CommandOwner, owner_of_command, owner_of_directory_command};
use bailiwick_types::{GroupId, Jurisdiction, SessionId, ShardId};

/// The shard or jurisdiction that an entry of the write-ahead log names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum EntryOwner {
    Shard(ShardId),
    Jurisdiction(Jurisdiction),
}

/// A summary of the entries in all segments of a write-ahead log.
#[derive(Debug, Default)]
pub(super) struct Contents {
    /// The number of entries that name each shard or jurisdiction, by file and group.
    named: BTreeMap<(String, GroupId, EntryOwner), u64>,
    /// The number of blocks of each session, by file and group.
    blocks: BTreeMap<(String, GroupId, SessionId), u64>,
    /// The edge sessions that are known to have been started in each group.
    opened: BTreeSet<(GroupId, SessionId)>,
    /// The number of entries that are not valid commands, by file and group.
    malformed: BTreeMap<(String, GroupId), u64>,
}

impl Contents {
    /// Adds one entry of a segment to the summary.
    pub(super) fn take(&mut self, file: &str, group: GroupId, record: &[u8]) {
        let owner = match command_of_record(record) {
            Ok(Some(command)) if group == GroupId::DIRECTORY => {
                owner_of_directory_command(&command)
            }
            Ok(Some(command)) => owner_of_command(&command),
            Ok(None) => CommandOwner::Nobody,
            Err(_) => CommandOwner::Malformed,
        };

        let file = file.to_owned();
        let named = match owner {
            CommandOwner::Shard(shard) => EntryOwner::Shard(shard),
            CommandOwner::Opens(sid, shard) => {
                self.opened.insert((group, sid));
                EntryOwner::Shard(shard)
            }
            CommandOwner::Jurisdiction(jurisdiction) => EntryOwner::Jurisdiction(jurisdiction),
            CommandOwner::Block(sid) => {
                *self.blocks.entry((file, group, sid)).or_default() += 1;
                return;
            }
            CommandOwner::Blocks(sessions) => {
                for sid in sessions {
                    *self.blocks.entry((file.clone(), group, sid)).or_default() += 1;
                }
                return;
            }
            CommandOwner::Malformed => {
                *self.malformed.entry((file, group)).or_default() += 1;
                return;
            }
            CommandOwner::Nobody | CommandOwner::Directory => return,
        };

        *self.named.entry((file, group, named)).or_default() += 1;
    }

    /// Returns the sessions that have blocks in a group's write-ahead log, but no entry there that
    /// starts them. They must be looked up in the group's store.
    pub(super) fn unopened(&self) -> BTreeSet<(GroupId, SessionId)> {
        self.blocks
            .keys()
            .map(|(_, group, sid)| (*group, *sid))
            .filter(|block| !self.opened.contains(block))
            .collect()
    }

    /// Returns the groups in which this session is known to have been started.
    pub(super) fn openers(&self, sid: SessionId) -> impl Iterator<Item = GroupId> {
        self.opened
            .iter()
            .filter(move |(_, opened)| *opened == sid)
            .map(|(group, _)| *group)
    }

    /// Records that a group's store has this session.
    pub(super) fn known(&mut self, group: GroupId, sid: SessionId) {
        self.opened.insert((group, sid));
    }

    /// Reports the entries that are not valid commands, once for each file and group.
    pub(super) fn malformed(&self) -> impl Iterator<Item = Violation> {
        self.malformed.iter().map(|((file, group), count)| {
            let reason = format!("{count} malformed entries of group {group}");
            violation(file, reason)
        })
    }

    /// Reports the entries that do not belong to the shard that the directory assigns to their
    /// group. Groups that the directory does not list are left to the caller, because they are
    /// misplaced in any case.
    pub(super) fn misplaced(&self, groups: &BTreeMap<GroupId, ShardId>) -> Vec<Violation> {
        let mut findings = Vec::new();
        for ((file, group, named), count) in &self.named {
            let (own, name) = match (named, groups.get(group)) {
                (EntryOwner::Shard(shard), placed) => (placed == Some(shard), shard.to_string()),
                (EntryOwner::Jurisdiction(jurisdiction), placed) => {
                    let own = placed.is_some_and(|placed| placed.jurisdiction == *jurisdiction);
                    (own, jurisdiction.to_string())
                }
            };

            if !own && (*group == GroupId::DIRECTORY || groups.contains_key(group)) {
                let place = place(groups, *group);
                let reason = format!("{count} entries of {name} in the log of {place}");
                findings.push(violation(file, reason));
            }
        }

        for ((file, group, sid), count) in &self.blocks {
            if self.opened.contains(&(*group, *sid)) {
                continue;
            }

            let owners: Vec<String> = self
                .openers(*sid)
                .map(|owner| place(groups, owner))
                .collect();
            let whose = if owners.is_empty() {
                "that no log here has opened".to_owned()
            } else {
                format!("of {}", owners.join(", "))
            };

            let place = place(groups, *group);
            let reason = format!(
                "{count} blocks of records in the log of {place}, under session {sid} {whose}"
            );
            findings.push(violation(file, reason));
        }

        findings
    }
}

pub(super) fn violation(file: &str, reason: impl Into<String>) -> Violation {
    let file = file.to_owned();
    let reason = reason.into();
    Violation { file, reason }
}

fn place(groups: &BTreeMap<GroupId, ShardId>, group: GroupId) -> String {
    match groups.get(&group) {
        _ if group == GroupId::DIRECTORY => "the directory".to_owned(),
        Some(shard) => format!("group {group}, {shard}"),
        None => format!("group {group}, which the directory does not list"),
    }
}
