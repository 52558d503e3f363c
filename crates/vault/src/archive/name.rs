//! The names of bases and increments. A listing alone tells a vault how far a backup reaches, so a
//! vault needs no right to read from its target.
//!
//! ```text
//! <cluster>/<subject>/<time>-<chain>-<group>-<node>-<after>-<term>-<index>-<tag>.<base|increment>
//! <cluster>/parts/<subject>/<the same file name>.<number>
//! ```
//! The tag authenticates the rest of the name, so that names from strangers and from other keys are
//! ignored.

use std::collections::BTreeMap;

use bailiwick_service::backup_key::WriterKey;
use bailiwick_types::{ClusterId, GroupId, NodeId, ShardId};

use crate::backup::SnapshotHeader;
use crate::snapshots::folder::parse_shard;
use crate::snapshots::schedule::subject;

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
        let tag = key.tag(format!("{stem}.{kind}").as_bytes());
        format!("{stem}-{}.{kind}", hex::encode(&tag.0[..16]))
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
            after: Some(next()?).filter(|_| text.ends_with(".increment")),
            term: next()?,
            index: next()?,
        };
        (name.text(key) == text).then_some(name)
    }
}

/// Returns the prefix of the names of a group's bases and increments.
pub(super) fn folder_of(cluster: ClusterId, shard: Option<ShardId>) -> String {
    format!("{cluster}/{}/", subject(shard))
}

/// Returns the name of a part, other than the last, of the object with the name `object`.
pub(super) fn part_name(object: &str, number: u32) -> String {
    format!("{}.{number}", object.replacen('/', "/parts/", 1))
}

/// For the name of a part, returns a name that sorts directly after all parts of its cluster.
pub(super) fn name_after_parts(name: &str) -> Option<String> {
    let (cluster, rest) = name.split_once('/')?;
    // The digit 0 is the character after the slash.
    rest.starts_with("parts/")
        .then(|| format!("{cluster}/parts0"))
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
        let rest = rest.strip_prefix("parts/").unwrap_or(rest);
        let (subject, name) = rest.split_once('/')?;
        Some(Self {
            cluster: cluster.parse().ok()?,
            shard: match subject {
                "directory" => None,
                _ => Some(parse_shard(subject)?),
            },
            time: name.split_once('-')?.0.parse().ok()?,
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
