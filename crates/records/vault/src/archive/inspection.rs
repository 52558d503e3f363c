//! Compares the objects that a restore of a group would use with their receipts. It lists only the
//! names since the chain's newest base, and decrypts nothing.

use std::collections::BTreeMap;
use std::io;

use anyhow::Context;
use bailiwick_types::{ClusterId, GroupId, ShardId};

use super::MAX_LEAD_SECONDS;
use super::chain::Chain;
use super::name::{ObjectName, Rehearsal, Route, folder_of, part_name, parts_path};
use super::objects::Uploader;
use super::receipt::{RECEIPT_CONTENT, Receipt, digest};
use super::target::{Entry, LastingFault};

/// The least number of bytes that reading one file counts for.
const REQUEST_BYTES: u64 = 256 << 10;
/// The operating system's code for a sector that cannot be read.
const EIO: i32 = 5;

/// How closely objects are checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Depth {
    /// By their names and sizes, and by their digests if the target lists those.
    Listing,
    /// Also by reading those whose digests the target does not list.
    Reading,
}

/// The check of one group's chain.
#[derive(Clone, Copy)]
pub(super) struct Inspection<'a> {
    pub(super) uploader: &'a Uploader,
    pub(super) cluster: ClusterId,
    pub(super) group: GroupId,
    pub(super) shard: Option<ShardId>,
    pub(super) chain: Chain,
    pub(super) depth: Depth,
    /// Whether the objects of earlier leaders are known to have had receipts.
    pub(super) had_receipts: bool,
}

/// The first object on a route that is missing or changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Defect {
    /// The time that the route reaches before that object, or 0 if it is the base.
    pub(super) reach: u64,
    pub(super) description: String,
}

/// The result of an inspection.
#[derive(Debug, Default)]
pub(super) struct Findings {
    pub(super) defect: Option<Defect>,
    /// Whether an earlier leader's object has no receipt.
    pub(super) lacks_receipts: bool,
    /// Whether the target lists no digest for some object.
    pub(super) needs_reading: bool,
    /// The newest recorded rehearsal.
    pub(super) rehearsal: Option<Rehearsal>,
    pub(super) names_listed: u64,
    pub(super) bytes_read: u64,
}

impl Inspection<'_> {
    /// Checks the chain. An error means that the target has failed, and says nothing about the
    /// objects.
    pub(super) async fn run(&self) -> anyhow::Result<Findings> {
        let Uploader { target, key, .. } = self.uploader;
        let base_time = self.chain.base_time.unwrap_or(0);
        let folder = folder_of(self.cluster, self.shard);

        // The increment that continues a base may be dated before it, by another vault's clock.
        let since = base_time
            .min(self.chain.time)
            .saturating_sub(MAX_LEAD_SECONDS)
            .to_string();

        // An object is stored after its parts, so it is listed before them.
        let mut listed = target.list_since(&folder, &since).await?;
        let is_on_chain = |object: &ObjectName| {
            (object.group, object.chain) == (self.group, self.chain.id)
                && (object.after.is_some() || object.time >= base_time)
        };
        let objects: Vec<_> = listed
            .iter()
            .filter_map(|entry| ObjectName::parse(&entry.name, key))
            .filter(is_on_chain)
            .collect();

        let rehearsal = listed
            .iter()
            .filter_map(|entry| Rehearsal::parse(&entry.name, key))
            .max();
        listed.extend(target.list_since(&parts_path(&folder), &since).await?);

        let mut findings = Findings {
            rehearsal,
            names_listed: listed.len() as u64,
            ..Findings::default()
        };

        let listed: BTreeMap<_, _> = listed
            .into_iter()
            .map(|entry| (entry.name.clone(), entry))
            .collect();
        let route = Route::furthest(&objects, &BTreeMap::new());
        findings.defect = self.follow(route, &listed, &mut findings).await?;
        Ok(findings)
    }

    async fn follow(
        &self,
        route: Option<Route>,
        listed: &BTreeMap<String, Entry>,
        findings: &mut Findings,
    ) -> anyhow::Result<Option<Defect>> {
        let defect = |reach, description| Ok(Some(Defect { reach, description }));
        let Some(route) = route else {
            return defect(0, "its base is missing".to_owned());
        };
        let mut reach = 0;
        for name in [vec![route.base], route.increments.clone()].concat() {
            if let Some(description) = self.check_object(name, listed, findings).await? {
                return defect(reach, description);
            }
            reach = name.time;
        }
        if route.end().index < self.chain.index {
            return defect(reach, "an increment is missing".to_owned());
        }
        Ok(None)
    }

    /// Describes what is wrong with an object, if anything is.
    async fn check_object(
        &self,
        name: ObjectName,
        listed: &BTreeMap<String, Entry>,
        findings: &mut Findings,
    ) -> anyhow::Result<Option<String>> {
        let key = &self.uploader.key;
        let object = name.text(key);
        let Some((receipt, receipt_entry)) = find_receipt(listed, &object) else {
            let is_lost = self.had_receipts || name.term == self.chain.term;
            findings.lacks_receipts = true;
            return Ok(is_lost.then(|| format!("the receipt of {object} is missing")));
        };

        let mut parts = Vec::new();
        for number in 0..receipt.count {
            let part = part_name(&object, number);
            match listed.get(&part) {
                Some(entry) => parts.push(entry),
                None => return Ok(Some(format!("{part} is missing"))),
            }
        }

        parts.extend(listed.get(&object));
        let changed = Some(format!("{object} has changed"));
        let sizes: Option<Vec<u64>> = parts.iter().map(|part| part.bytes).collect();
        let sizes = sizes.context("the target's listing has no sizes")?;
        if !receipt.has_sizes(key, &object, &sizes) {
            return Ok(changed);
        }

        let digests = match listed_digests(receipt_entry, &parts) {
            Some(digests) => digests,
            None if self.depth == Depth::Listing => {
                findings.needs_reading = true;
                return Ok(None);
            }
            None => {
                findings.bytes_read += sizes.iter().sum::<u64>().max(REQUEST_BYTES);
                match self.read_digests(&parts).await {
                    Ok(digests) => digests,
                    Err(error) if is_bad_sector(&error) => return Ok(Some(format!("{error:#}"))),
                    Err(error) => return Err(error),
                }
            }
        };

        Ok(changed.filter(|_| !receipt.has_digests(key, &object, &digests)))
    }

    async fn read_digests(&self, parts: &[&Entry]) -> anyhow::Result<Vec<String>> {
        let mut digests = Vec::new();
        for part in parts {
            let bytes = self
                .uploader
                .target
                .get(&part.name)
                .await?
                .unwrap_or_default();
            digests.push(tokio::task::spawn_blocking(move || digest(&bytes)).await?);
        }
        Ok(digests)
    }
}

/// Returns whether an inspection has failed because the vault may not read objects.
pub(super) fn is_refusal(error: &anyhow::Error) -> bool {
    error.is::<LastingFault>()
}

pub(super) fn is_bad_sector(error: &anyhow::Error) -> bool {
    error
        .downcast_ref::<io::Error>()
        .and_then(io::Error::raw_os_error)
        == Some(EIO)
}

fn find_receipt<'a>(
    listed: &'a BTreeMap<String, Entry>,
    object: &str,
) -> Option<(Receipt, &'a Entry)> {
    let prefix = Receipt::prefix(object);
    listed
        .range(prefix.clone()..)
        .map_while(|(name, entry)| Some((name.strip_prefix(&prefix)?, entry)))
        .find_map(|(rest, entry)| Some((Receipt::parse(rest)?, entry)))
}

/// Returns the parts' entity tags if they are MD5 digests. They are not if a bucket encrypts with a
/// key service, or stores an object in pieces.
fn listed_digests(receipt: &Entry, parts: &[&Entry]) -> Option<Vec<String>> {
    let known = digest(RECEIPT_CONTENT);
    if receipt.etag.as_ref() != Some(&known) {
        return None;
    }
    parts
        .iter()
        .map(|part| part.etag.clone().filter(|etag| etag.len() == known.len()))
        .collect()
}
