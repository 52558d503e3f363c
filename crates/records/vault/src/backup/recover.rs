//! Recovers groups that have lost their quorum, working offline on one stopped surviving vault.
//!
//! The survivor with the longest Raft log becomes the group's only voter. All entries in its log
//! count as committed, which preserves the most data. Writes that the lost majority acknowledged
//! but sent to no survivor are gone, and the shard remembers the time of that loss. An audit log
//! that is shorter than its last cosigned size is refused.
//!
//! If several voters survive, their reports are compared, because only the longest log is sure to
//! have everything that any survivor showed to a client.

use std::collections::BTreeMap;
use std::path::PathBuf;

use bailiwick_consensus::{GroupKind, OfflineError, OfflineNode, Survey};
use bailiwick_daemon::data_lock::{DataLock, DataLockError};
use bailiwick_envelope::continuation::{Continuation, TreeHead};
use bailiwick_service::config::VaultConfig;
use bailiwick_shard::{CommandBody, Feature, directory, query, rosters};
use bailiwick_topology::GroupEntry;
use bailiwick_types::store::StoreError;
use bailiwick_types::{Digest, GroupId, Jurisdiction, NodeId, ShardId, Timestamp};
use serde::{Deserialize, Serialize};

use super::abandoned_nodes::abandon;
use super::checkpoint::{KnownCheckpoints, LogFault};
use super::new_origin;
use super::restore::{is_unfinished, list};

/// The operator's inputs to a recovery.
#[derive(Clone, Debug, Default)]
pub struct RecoveryOptions {
    /// The vaults that are permanently lost.
    pub lost: Vec<NodeId>,
    /// The jurisdictions to recover, in addition to the directory. An empty list means all.
    pub jurisdictions: Vec<Jurisdiction>,
    /// The reports of the other surviving vaults on their groups.
    pub others: Vec<NodeReport>,
    /// The known cosigned checkpoints of the audit logs.
    pub checkpoints: KnownCheckpoints,
    /// Whether to recover a log for which no cosigned checkpoint is known.
    pub without_checkpoint: bool,
    /// The jurisdictions whose logs have lost cosigned leaves, and are to continue under a new
    /// origin.
    pub new_origins: Vec<Jurisdiction>,
}

/// A stopped vault's report on its groups, for comparison with the other survivors.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeReport {
    /// The vault's node number.
    pub node: NodeId,
    /// The reports on the vault's groups.
    pub groups: Vec<GroupReport>,
}

/// The state of one group on a stopped vault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GroupReport {
    /// The group.
    pub group: GroupId,
    /// The group's name: `directory`, or the shard.
    pub subject: String,
    /// The term of the last entry in the Raft log.
    pub term: u64,
    /// The index of the last entry in the Raft log.
    pub index: u64,
    /// The voters, according to the last membership entry in the Raft log.
    pub voters: Vec<NodeId>,
    /// The size of the audit log once the whole Raft log is applied, or 0 for the directory.
    pub leaves: u64,
    /// The action that the recovery will take for this group.
    pub verdict: Verdict,
}

/// The action that a recovery will take for a group, or the reason why it takes none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "verdict", rename_all = "snake_case")]
pub enum Verdict {
    /// A majority of the group's voters has survived, so no recovery is needed.
    HasQuorum,
    /// The operator did not select this group's jurisdiction.
    NotAskedFor,
    /// This vault is not a voter of the group.
    NoVoter,
    /// This vault becomes the group's only voter.
    TakeOver,
    /// This vault becomes the group's only voter, and the audit log, which has lost cosigned
    /// leaves, continues under a new origin.
    BeginAnew,
    /// Another voter of the group has survived, and its report was not supplied.
    NotCompared {
        /// The surviving voter whose report is missing.
        other: NodeId,
    },
    /// The group must be recovered on another survivor, which has a longer Raft log, or an equal
    /// log and a lower node number.
    Behind {
        /// The survivor on which to recover the group.
        other: NodeId,
    },
    /// The audit log would be shorter than its cosigned state or differ from it, or no checkpoint
    /// is known.
    Refused {
        /// The machine-readable name of the fault.
        code: String,
        /// A description of the fault.
        reason: String,
    },
}

impl Verdict {
    fn takes_over(&self) -> bool {
        matches!(self, Self::TakeOver | Self::BeginAnew)
    }
}

impl std::fmt::Display for Verdict {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::HasQuorum => formatter.write_str("keeps its quorum; nothing to do"),
            Self::NotAskedFor => formatter.write_str("not selected; left unchanged"),
            Self::NoVoter => formatter.write_str("this node does not vote in it; left unchanged"),
            Self::TakeOver => formatter.write_str("this node becomes its only voter"),
            Self::BeginAnew => formatter.write_str(
                "this node becomes its only voter, and its log continues under a new origin",
            ),
            Self::NotCompared { other } => {
                write!(
                    formatter,
                    "refused: node {other} votes too, and was not compared"
                )
            }
            Self::Behind { other } => {
                write!(formatter, "left unchanged: recover it on node {other}")
            }
            Self::Refused { reason, .. } => write!(formatter, "refused: {reason}"),
        }
    }
}

/// The reason why a recovery cannot run on this vault.
#[derive(Debug, thiserror::Error)]
pub enum RecoverError {
    /// Another process has locked the data folder.
    #[error(transparent)]
    Lock(#[from] DataLockError),
    /// A restore into the folder was interrupted.
    #[error("a restore into {} was interrupted: there is nothing to recover from", .0.display())]
    Unfinished(PathBuf),
    /// This vault is itself in the list of lost vaults.
    #[error("node {0} is this node, so it is not lost")]
    Itself(NodeId),
    /// The data folder does not contain a cluster's directory.
    #[error("{} does not contain the directory of a cluster", .0.display())]
    Blank(PathBuf),
    /// Reading or writing the groups' files failed.
    #[error(transparent)]
    Offline(#[from] OfflineError),
    /// The list of lost vaults could not be saved, so no group was taken over.
    #[error("cannot save the list of lost nodes in {}", data.display())]
    Sever {
        /// The data folder.
        data: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
}

/// The writes that a recovery may lose in one shard.
#[derive(Clone, Debug)]
pub struct PlannedLoss {
    /// The shard.
    pub shard: ShardId,
    /// The time after which its writes may be lost.
    pub from: Timestamp,
    /// Whether the cluster may still have vaults of a release that does not remember losses.
    pub needs_upgrade: bool,
}

impl PlannedLoss {
    /// Reads the state after the committed entries. The end of the Raft log may come from a
    /// deposed leader, and be later than writes that the others committed instead.
    fn read(node: &OfflineNode, entry: &GroupEntry) -> Result<Self, OfflineError> {
        node.read_committed(entry.id, &GroupKind::Shard(entry.shard), |rows| {
            Ok(Self {
                shard: entry.shard,
                from: query::shard_info(rows)?.map_or(Timestamp(0), |info| info.last_stamp),
                needs_upgrade: !Feature::Losses.is_in(query::adopted_version(rows)?),
            })
        })
    }
}

/// A planned recovery of a stopped survivor. The data folder stays locked until this is dropped.
#[derive(Debug)]
pub struct Recovery {
    /// The state of each group, and the action planned for it.
    pub report: NodeReport,
    /// For each audit log that has lost cosigned leaves, the statement by which it continues under
    /// a new origin.
    pub continuations: Vec<(GroupId, Continuation)>,
    /// The possible loss of each shard that this vault takes over.
    pub losses: BTreeMap<GroupId, PlannedLoss>,
    /// Warnings for the operator about missing checkpoints.
    pub warnings: Vec<String>,
    kinds: BTreeMap<GroupId, GroupKind>,
    lost: Vec<NodeId>,
    data: PathBuf,
    node: OfflineNode,
    _lock: DataLock,
}

/// Examines a stopped vault, and plans its recovery without changing anything.
///
/// # Errors
/// [`RecoverError`].
pub fn plan_recovery(
    config: &VaultConfig,
    options: &RecoveryOptions,
) -> Result<Recovery, RecoverError> {
    if options.lost.contains(&config.node) {
        return Err(RecoverError::Itself(config.node));
    }
    if is_unfinished(&config.data) {
        return Err(RecoverError::Unfinished(config.data.clone()));
    }
    if !config.data.join("groups").exists() {
        return Err(RecoverError::Blank(config.data.clone()));
    }

    let lock = DataLock::take(&config.data)?;
    let node = OfflineNode::open(config.node, config.data.clone())?;
    if !node.holds(GroupId::DIRECTORY)? {
        return Err(RecoverError::Blank(config.data.clone()));
    }

    let kind = GroupKind::Directory;
    let (survey, view) = node.survey(GroupId::DIRECTORY, &kind, |rows| {
        directory::description(rows)
    })?;
    let view = view.ok_or_else(|| RecoverError::Blank(config.data.clone()))?;

    let mut groups = vec![plan_from_surveys(
        config.node,
        options,
        None,
        &survey,
        Ok(()),
        0,
    )];

    let mut kinds = BTreeMap::from([(GroupId::DIRECTORY, kind)]);
    let mut continuations = Vec::new();
    let mut losses = BTreeMap::new();
    let mut warnings = Vec::new();
    for entry in &view.groups {
        if node.has_opened(entry.id)? {
            let (report, continuation) =
                examine_group(config.node, options, &node, entry, &mut warnings)?;
            if report.verdict.takes_over() {
                losses.insert(entry.id, PlannedLoss::read(&node, entry)?);
            }

            groups.push(report);
            continuations.extend(continuation.map(|continuation| (entry.id, continuation)));
            kinds.insert(entry.id, GroupKind::Shard(entry.shard));
        }
    }

    Ok(Recovery {
        report: NodeReport {
            node: config.node,
            groups,
        },
        continuations,
        losses,
        warnings,
        kinds,
        lost: options.lost.clone(),
        data: config.data.clone(),
        node,
        _lock: lock,
    })
}

/// Examines one shard's group on the stopped vault, and decides which action to take for it.
fn examine_group(
    id: NodeId,
    options: &RecoveryOptions,
    node: &OfflineNode,
    entry: &GroupEntry,
    warnings: &mut Vec<String>,
) -> Result<(GroupReport, Option<Continuation>), RecoverError> {
    let kind = GroupKind::Shard(entry.shard);
    let shard = Some(entry.shard);
    let (survey, facts) = node.survey(entry.id, &kind, |rows| log_facts(rows, options))?;
    let leaves = facts.as_ref().map_or(0, |facts| facts.leaves);

    let known = &options.checkpoints;
    let log = match (&facts, entry.shard.partition) {
        (Some(facts), 0) => known.check(&facts.origin, facts.leaves, facts.root_then),
        // There is nothing to check, because a blank shard has no log yet and only a home group has
        // a cosigned log.
        _ => Ok(()),
    };

    let mut report = plan_from_surveys(id, options, shard, &survey, log.clone(), leaves);
    let refused = matches!(report.verdict, Verdict::Refused { .. });
    let jurisdiction = entry.shard.jurisdiction;
    let asked = refused && options.new_origins.contains(&jurisdiction);
    if let (Some(facts), 0) = (&facts, entry.shard.partition)
        && (asked || report.verdict.takes_over())
    {
        warnings.extend(known.warn_if_too_few(&facts.origin, facts.approvers));
    }
    let (Some(facts), Err(LogFault::BelowCosigned { .. }), true) = (facts, log, asked) else {
        return Ok((report, None));
    };

    let Some(cosigned) = known.of(&facts.origin) else {
        return Ok((report, None));
    };

    report.verdict = Verdict::BeginAnew;
    let lost = list(&options.lost);
    let reason = format!("recovered on node {id} after the loss of {lost}");
    let continuation = new_origin::continuation(jurisdiction, cosigned, facts.kept, reason);
    Ok((report, Some(continuation)))
}

struct LogFacts {
    origin: String,
    leaves: u64,
    root_then: Option<Digest>,
    kept: TreeHead,
    approvers: usize,
}

fn log_facts(
    rows: &dyn bailiwick_types::store::ReadStore,
    options: &RecoveryOptions,
) -> Result<Option<LogFacts>, StoreError> {
    let Some(info) = query::shard_info(rows)? else {
        return Ok(None);
    };

    let cosigned = options.checkpoints.of(&info.origin);
    let root_then = match cosigned {
        Some(cosigned) => query::log_root(rows, cosigned.size)?.map(Digest),
        None => None,
    };

    let root = query::log_root(rows, info.leaves)?.unwrap_or_default();
    Ok(Some(LogFacts {
        kept: TreeHead {
            leaves: info.leaves,
            root: Digest(root),
        },
        origin: info.origin,
        leaves: info.leaves,
        root_then,
        approvers: rosters::approver_count(rows)?,
    }))
}

fn plan_from_surveys(
    node: NodeId,
    options: &RecoveryOptions,
    shard: Option<ShardId>,
    survey: &Survey,
    log: Result<(), LogFault>,
    leaves: u64,
) -> GroupReport {
    let subject = shard.map_or("directory".to_owned(), |shard| shard.to_string());
    GroupReport {
        group: survey.group,
        subject,
        term: survey.last.0,
        index: survey.last.1,
        voters: survey.voters.clone(),
        leaves,
        verdict: verdict(node, options, shard, survey, log),
    }
}

fn verdict(
    node: NodeId,
    options: &RecoveryOptions,
    shard: Option<ShardId>,
    survey: &Survey,
    log: Result<(), LogFault>,
) -> Verdict {
    let voters = &survey.voters;
    let left: Vec<NodeId> = voters
        .iter()
        .filter(|voter| !options.lost.contains(voter))
        .copied()
        .collect();
    if left.len() > voters.len() / 2 {
        return Verdict::HasQuorum;
    }

    let asked = options.jurisdictions.is_empty()
        || shard.is_none_or(|shard| options.jurisdictions.contains(&shard.jurisdiction));
    if !asked {
        return Verdict::NotAskedFor;
    }
    if !voters.contains(&node) {
        return Verdict::NoVoter;
    }

    for other in left.into_iter().filter(|other| *other != node) {
        let theirs = options
            .others
            .iter()
            .find(|report| report.node == other)
            .and_then(|report| {
                report
                    .groups
                    .iter()
                    .find(|group| group.group == survey.group)
            });
        let Some(theirs) = theirs else {
            return Verdict::NotCompared { other };
        };

        // If the logs are equal, the lower node number wins, so that only one vault takes over.
        let ours = survey.last;
        let theirs = (theirs.term, theirs.index);
        if theirs > ours || (theirs == ours && other < node) {
            return Verdict::Behind { other };
        }
    }

    match log {
        Err(LogFault::Unknown { .. }) if options.without_checkpoint => Verdict::TakeOver,
        Err(fault) => Verdict::Refused {
            code: fault.code().to_owned(),
            reason: fault.to_string(),
        },
        Ok(()) => Verdict::TakeOver,
    }
}

impl Recovery {
    /// Returns the groups that this vault will take over.
    pub fn taken_over(&self) -> impl Iterator<Item = &GroupReport> {
        self.report
            .groups
            .iter()
            .filter(|group| group.verdict.takes_over())
    }

    /// Returns whether another survivor will take over one of this vault's groups. This vault must
    /// then also stop talking to the lost vaults.
    pub fn is_behind(&self) -> bool {
        self.report
            .groups
            .iter()
            .any(|group| matches!(group.verdict, Verdict::Behind { .. }))
    }

    /// Carries out the recovery. All changes are durable when this returns, and repeating it is
    /// harmless. From then on this vault permanently ignores the lost vaults, because they may only
    /// have been cut off.
    ///
    /// # Errors
    /// [`RecoverError::Sever`], or [`RecoverError::Offline`], in which case the groups before the
    /// failing one have been recovered.
    pub fn execute(self) -> Result<(), RecoverError> {
        abandon(&self.data, &self.lost).map_err(|source| RecoverError::Sever {
            data: self.data.clone(),
            source,
        })?;

        for group in self.taken_over() {
            let loss = self.losses.get(&group.group).map(|loss| {
                // A shard does not remember this command's key.
                let body = CommandBody::RecordLoss { from: loss.from };
                new_origin::operator_command(Digest::default(), body)
            });

            let ending = self
                .continuations
                .iter()
                .find(|(id, _)| *id == group.group)
                .map(|(_, continuation)| new_origin::command(continuation));
            let commands = loss
                .into_iter()
                .chain(ending)
                .collect::<Result<Vec<_>, _>>()
                .map_err(|error| OfflineError::Storage {
                    group: group.group,
                    reason: error.to_string(),
                })?;
            if let Some(kind) = self.kinds.get(&group.group) {
                self.node.take_over(group.group, kind, commands)?;
            }
        }

        self.node.close();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(ids: &[u64]) -> Vec<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    fn survey(last: (u64, u64), voters: &[u64]) -> Survey {
        Survey {
            group: GroupId(1),
            last,
            applied: last.1,
            voters: nodes(voters),
        }
    }

    fn report(node: u64, last: (u64, u64), voters: &[u64]) -> NodeReport {
        let node = NodeId(node);
        let options = RecoveryOptions::default();
        let group = plan_from_surveys(node, &options, shard(), &survey(last, voters), Ok(()), 0);
        NodeReport {
            node,
            groups: vec![group],
        }
    }

    fn shard() -> Option<ShardId> {
        Some(ShardId::home("FR".parse().expect("a code")))
    }

    fn plan_for(node: u64, lost: &[u64], others: Vec<NodeReport>, last: (u64, u64)) -> Verdict {
        let options = RecoveryOptions {
            lost: nodes(lost),
            others,
            ..RecoveryOptions::default()
        };
        let survey = survey(last, &[1, 2, 3, 4, 5]);
        verdict(NodeId(node), &options, shard(), &survey, Ok(()))
    }

    #[test]
    fn only_the_survivor_with_the_furthest_log_takes_over_and_only_without_a_quorum() {
        let five = [1, 2, 3, 4, 5];
        assert_eq!(plan_for(1, &[4, 5], Vec::new(), (2, 9)), Verdict::HasQuorum);
        let other = NodeId(2);
        let alone = plan_for(1, &[3, 4, 5], Vec::new(), (2, 9));
        assert_eq!(alone, Verdict::NotCompared { other });

        for (theirs, expected) in [
            ((2, 8), Verdict::TakeOver),
            ((2, 9), Verdict::TakeOver),
            ((2, 10), Verdict::Behind { other }),
            ((3, 1), Verdict::Behind { other }),
        ] {
            let others = vec![report(2, theirs, &five)];
            assert_eq!(
                plan_for(1, &[3, 4, 5], others, (2, 9)),
                expected,
                "{theirs:?}"
            );
        }

        // Of two survivors with equal logs, exactly one takes over.
        let others = vec![report(1, (2, 9), &five)];
        let other = NodeId(1);
        assert_eq!(
            plan_for(2, &[3, 4, 5], others, (2, 9)),
            Verdict::Behind { other }
        );
        assert_eq!(
            plan_for(6, &[3, 4, 5], Vec::new(), (2, 9)),
            Verdict::NoVoter
        );
    }

    #[test]
    fn short_log_is_refused_and_missing_checkpoint_needs_an_option() {
        let node = NodeId(1);
        let survey = survey((2, 9), &[1, 2, 3]);
        let mut options = RecoveryOptions {
            lost: nodes(&[2, 3]),
            ..RecoveryOptions::default()
        };

        let below = LogFault::BelowCosigned {
            origin: "a/FR".to_owned(),
            leaves: 3,
            cosigned: 4,
        };

        let unknown = LogFault::Unknown {
            origin: "a/FR".to_owned(),
        };
        let refused = |options: &RecoveryOptions, fault: &LogFault| {
            let verdict = verdict(node, options, shard(), &survey, Err(fault.clone()));
            matches!(verdict, Verdict::Refused { .. })
        };
        assert!(refused(&options, &below) && refused(&options, &unknown));

        options.without_checkpoint = true;
        assert!(refused(&options, &below) && !refused(&options, &unknown));
    }

    #[test]
    fn a_report_is_read_back() {
        let report = report(2, (2, 9), &[1, 2, 3]);
        let text = serde_json::to_string(&report).expect("encodes");
        let back: NodeReport = serde_json::from_str(&text).expect("decodes");
        assert_eq!(back, report);
    }
}
