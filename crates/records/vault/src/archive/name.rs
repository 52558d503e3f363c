//! The names of bases and increments. A listing alone tells a vault how far a backup reaches, so a
//! vault needs no right to read from its target.
//!
//! ```text
//! <cluster>/<subject>/<time>-<chain>-<group>-<node>-<after>-<term>-<index>-<tag>.<base|increment>
//! <cluster>/parts/<subject>/<the same file name>.<number>
//! <cluster>/<subject>/rehearsal-<time>-<time at which it passed>-<tag>
//! ```
//! The tag authenticates the rest of the name, so that names from strangers and from other keys are
//! ignored.

use std::collections::BTreeMap;
use std::fmt::Display;

use bailiwick_service::backup_key::WriterKey;
use bailiwick_types::{ClusterId, GroupId, NodeId, ShardId};

use crate::backup::SnapshotHeader;
use crate::snapshots::folder::parse_shard;
use crate::snapshots::schedule::subject;

/// The start of a rehearsal's file name. It sorts after all times, so that every listing of a
/// group's latest objects has it.
const REHEARSAL: &str = "rehearsal-";

/// The name of a base or an increment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ObjectName {
    /// The Unix time by which every acknowledged write is included.
    pub(super) time: u64,
    /// The index of the last Raft log entry that is included.
    pub(super) index: u64,
    /// The term of that entry.
    pub(super) term: u64,
    /// For an increment, the index before its first entry. `None` for a base.
    pub(super) after: Option<u64>,
    /// The chain's random id.
    pub(super) chain: u64,
    /// The vault that wrote the object.
    pub(super) node: NodeId,
    pub(super) cluster: ClusterId,
    pub(super) group: GroupId,
    pub(super) shard: Option<ShardId>,
}

impl ObjectName {
    /// Returns the name of the object that leads to the state that `header` describes.
    pub(super) fn new(
        header: &SnapshotHeader,
        chain: u64,
        after: Option<u64>,
    ) -> anyhow::Result<Self> {
        Ok(Self {
            time: bailiwick_types::Timestamp::parse_rfc3339(&header.taken_at)?.seconds(),
            index: header.index,
            term: header.term,
            after,
            chain,
            node: header.node,
            cluster: header.cluster,
            group: header.group,
            shard: header.shard(),
        })
    }

    /// Returns the name in the target.
    pub(super) fn text(&self, key: &WriterKey) -> String {
        let Self {
            time,
            index,
            term,
            chain,
            node,
            group,
            ..
        } = self;
        let folder = folder_of(self.cluster, self.shard);
        let after = self.after.unwrap_or(0);
        let stem = format!("{folder}{time}-{chain}-{group}-{node}-{after}-{term}-{index}");
        let kind = self.after.map_or("base", |_| "increment");
        let tag = short_tag(key, &format!("{stem}.{kind}"));
        format!("{stem}-{tag}.{kind}")
    }

    /// Returns whether a header belongs to the group that the name says.
    pub(super) fn is_of_group(&self, header: &SnapshotHeader) -> bool {
        (self.cluster, self.group, self.shard) == (header.cluster, header.group, header.shard())
    }

    /// Parses a name. Returns `None` unless a holder of `key` has made it.
    pub(super) fn parse(text: &str, key: &WriterKey) -> Option<Self> {
        let file = StoredFile::parse(text)?;
        let mut numbers = file.name.split('-').skip(1);
        let mut next = || numbers.next()?.parse::<u64>().ok();
        let name = Self {
            time: file.time,
            cluster: file.cluster,
            shard: file.shard,
            chain: next()?,
            group: GroupId(next()?.try_into().ok()?),
            node: NodeId(next()?),
            after: text.ends_with(".increment").then_some(next()?),
            term: next()?,
            index: next()?,
        };
        (name.text(key) == text).then_some(name)
    }
}

/// The name of an empty file, which records that a rehearsal has restored a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rehearsal {
    /// The Unix time at which the rehearsal passed.
    pub(super) passed: u64,
    /// The Unix time at which the file was stored, by which it expires.
    pub(super) stored: u64,
    pub(super) cluster: ClusterId,
    pub(super) shard: Option<ShardId>,
}

impl Rehearsal {
    /// Returns the name in the target.
    pub(super) fn text(&self, key: &WriterKey) -> String {
        let folder = folder_of(self.cluster, self.shard);
        let stem = format!("{folder}{REHEARSAL}{}-{}", self.stored, self.passed);
        format!("{stem}-{}", short_tag(key, &stem))
    }

    /// Parses a name. Returns `None` unless a holder of `key` has made it.
    pub(super) fn parse(text: &str, key: &WriterKey) -> Option<Self> {
        let file = StoredFile::parse(text).filter(|file| file.name.starts_with(REHEARSAL))?;
        let rehearsal = Self {
            passed: file.name.split('-').nth(2)?.parse().ok()?,
            stored: file.time,
            cluster: file.cluster,
            shard: file.shard,
        };
        (rehearsal.text(key) == text).then_some(rehearsal)
    }
}

/// Returns the first 16 bytes of a text's tag, in hexadecimal.
pub(super) fn short_tag(key: &WriterKey, text: &str) -> String {
    hex::encode(&key.tag(text.as_bytes()).0[..16])
}

/// Returns the prefix of the names of a group's bases and increments.
pub(super) fn folder_of(cluster: ClusterId, shard: Option<ShardId>) -> String {
    format!("{cluster}/{}/", subject(shard))
}

/// Returns the name of a part, other than the last, of the object with the name `object`.
pub(super) fn part_name(object: &str, number: impl Display) -> String {
    format!("{}.{number}", parts_path(object))
}

/// Returns the path among the parts that corresponds to a group's folder or object.
pub(super) fn parts_path(path: &str) -> String {
    path.replacen('/', "/parts/", 1)
}

/// Any file of a backup, including parts and unfinished files. Its name is not authenticated.
#[derive(Clone, Copy, Debug)]
pub(super) struct StoredFile<'a> {
    pub(super) cluster: ClusterId,
    pub(super) shard: Option<ShardId>,
    pub(super) time: u64,
    name: &'a str,
}

impl<'a> StoredFile<'a> {
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let (cluster, rest) = text.split_once('/')?;
        let rest = rest.trim_prefix("parts/");
        let (subject, name) = rest.split_once('/')?;
        Some(Self {
            cluster: cluster.parse().ok()?,
            shard: match subject {
                "directory" => None,
                _ => Some(parse_shard(subject)?),
            },
            time: name
                .trim_start_matches(REHEARSAL)
                .split_once('-')?
                .0
                .parse()
                .ok()?,
            name,
        })
    }
}

/// A base, and the increments to apply to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Route {
    pub(super) base: ObjectName,
    pub(super) increments: Vec<ObjectName>,
}

impl Route {
    /// Returns the route through one group's objects that reaches the latest time, and of several
    /// such routes the one with the newest base. A base that is in `limits` is continued only with
    /// increments that end before that index.
    pub(super) fn furthest(
        objects: &[ObjectName],
        limits: &BTreeMap<ObjectName, u64>,
    ) -> Option<Self> {
        let (bases, mut increments): (Vec<ObjectName>, Vec<ObjectName>) =
            objects.iter().partition(|object| object.after.is_none());
        increments.sort_by_key(|increment| increment.after);
        bases
            .into_iter()
            .map(|base| Self::from_base(base, &increments, limits.get(&base).copied()))
            .max_by_key(|route| (route.end().time, route.end().index, route.base))
    }

    /// Follows a base's chain. `increments` are sorted by their start. They may overlap, because a
    /// former leader's upload can arrive late.
    fn from_base(base: ObjectName, increments: &[ObjectName], limit: Option<u64>) -> Self {
        let mut route = Self {
            base,
            increments: Vec::new(),
        };
        let position = |object: &ObjectName| (object.index, object.time, *object);

        let mut rest = increments
            .iter()
            .filter(|next| next.chain == base.chain && limit.is_none_or(|end| next.index < end))
            .peekable();
        loop {
            let end = route.end();
            let fitting = std::iter::from_fn(|| rest.next_if(|next| next.after <= Some(end.index)));
            match fitting.max_by_key(|next| position(next)) {
                Some(next) if (next.index, next.time) > (end.index, end.time) => {
                    route.increments.push(*next);
                }
                _ => return route,
            }
        }
    }

    /// Returns the route's last object.
    pub(super) fn end(&self) -> ObjectName {
        self.increments.last().copied().unwrap_or(self.base)
    }
}
