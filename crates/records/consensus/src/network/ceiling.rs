//! Limits the regions that any group can gain to those of its jurisdiction in the provider's
//! roster. A replica gets its rows and its list from other vaults, so neither proves anything about
//! a new replica.
//!
//! The directory says which jurisdiction a group belongs to. A replica keeps the first answer,
//! because another name would give its data another ceiling.

use std::collections::BTreeMap;
use std::io;

use bailiwick_storage::Disk;
use bailiwick_types::{GroupId, Jurisdiction, Region};

use crate::group::group_directory;

/// The start of the name of an empty file in a group's folder. The jurisdiction's code follows.
pub const JURISDICTION_PREFIX: &str = "jurisdiction-";

/// The regions with which this node may share each jurisdiction's groups.
pub(super) struct Ceiling {
    pub(super) roster: BTreeMap<Jurisdiction, Vec<Region>>,
    /// This node's region. Data that stays in it crosses no border, so a jurisdiction that is newer
    /// than this node's roster can start there.
    pub(super) own: Option<Region>,
}

impl Ceiling {
    /// Returns the regions for a jurisdiction, or for a group whose jurisdiction is not known yet.
    pub(super) fn regions(&self, code: Option<Jurisdiction>) -> impl Iterator<Item = &Region> {
        let listed = code.and_then(|code| self.roster.get(&code));
        listed.into_iter().flatten().chain(&self.own)
    }
}

/// Returns the jurisdiction under which a group was first opened with a ceiling.
pub(super) fn load_jurisdiction(disk: &dyn Disk, id: GroupId) -> io::Result<Option<Jurisdiction>> {
    let directory = group_directory(id);
    if !disk.exists(&directory)? {
        return Ok(None);
    }
    let parse = |name: &String| name.strip_prefix(JURISDICTION_PREFIX)?.parse().ok();
    Ok(disk.list(&directory)?.iter().find_map(parse))
}

pub(super) fn save_jurisdiction(
    disk: &dyn Disk,
    id: GroupId,
    code: Jurisdiction,
) -> io::Result<()> {
    let directory = group_directory(id);
    let path = format!("{directory}/{JURISDICTION_PREFIX}{code}");
    if !disk.exists(&path)? {
        disk.create(&path)?.sync_data()?;
    }
    disk.sync_directory(&directory)
}
