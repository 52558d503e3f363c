//! Tests that a vault of one region cannot supply another region's backup.

use std::collections::BTreeSet;
use std::path::Path;

use bailiwick_service::backup_key::{self, BackupKey};
use bailiwick_service::config::BackupSection;
use bailiwick_topology::{ClusterView, GroupEntry, JurisdictionEntry, JurisdictionState};
use bailiwick_types::{Digest, GroupId, NodeId, Region, Timestamp};

use super::catalog::Catalog;
use super::name::ObjectName;
use super::objects::Uploader;
use super::tests::{base, increment, shard};
use crate::backup::SnapshotHeader;

fn regions(names: &[&str]) -> Vec<Region> {
    names
        .iter()
        .map(|name| name.parse().expect("a region"))
        .collect()
}

/// Returns the target of `region`, with the writer key of `key_region`.
fn section(folder: &Path, region: &str, key_region: &str) -> BackupSection {
    let key = folder.join(format!("{key_region}.writer"));
    let target = folder.join(region);
    toml::from_str(&format!(
        "key = {key:?}\nfolder = {target:?}\nregion = '{region}'"
    ))
    .expect("a section")
}

/// Stores an increment under a name of FR. Its header is that of `code`, in the `allowed` regions.
async fn write(section: BackupSection, time: u64, code: &str, allowed: &[&str]) -> ObjectName {
    let name = increment(1, time, 10, 20);
    let header = SnapshotHeader {
        program: String::new(),
        cluster: name.cluster,
        trust_domain: "example.org".parse().expect("a name"),
        group: name.group,
        jurisdiction: code.parse().ok(),
        partition: 0,
        allowed_regions: regions(allowed),
        node: name.node,
        taken_at: String::new(),
        linearizable: true,
        term: name.term,
        index: name.index,
        log_time: Timestamp(0),
        records: 0,
        leaves: 0,
        root: Digest([0; 32]),
        checkpoint: None,
    };

    let pieces = super::increment::encode(&header, std::iter::empty()).expect("encoded");
    let uploader = Uploader::open(section).expect("opened");
    uploader.upload(name, 0, pieces).await.expect("stored");
    name
}

fn directory(allowed: &[&str], leaving: &[&str]) -> ClusterView {
    ClusterView {
        cluster: base(1, 0, 0).cluster,
        trust_domain: "example.org".parse().expect("a name"),
        version: 1,
        nodes: Vec::new(),
        standings: Vec::new(),
        removed: Vec::new(),
        directory_voters: vec![NodeId(1)],
        directory_members: Vec::new(),
        jurisdictions: vec![JurisdictionEntry {
            jurisdiction: "FR".parse().expect("a code"),
            allowed_regions: regions(allowed),
            replicas: 3,
            partitions: 1,
            policy: Digest([0; 32]),
            leaving_regions: regions(leaving),
            state: JurisdictionState::Serving,
            version: 1,
        }],
        groups: Vec::new(),
        autopilot: Default::default(),
    }
}

#[tokio::test]
async fn another_region_can_neither_supply_a_group_nor_allow_itself_to() -> anyhow::Result<()> {
    let temporary = tempfile::tempdir()?;
    let folder = temporary.path();
    let key = BackupKey::from_seed(&[1; 32]);
    let [eu, us] = ["eu", "us"].map(|name| name.parse::<Region>().expect("a region"));
    for region in [&eu, &us] {
        backup_key::derive(&key, region, &folder.join(format!("{region}.key")))?;
    }

    assert!(
        Uploader::open(section(folder, "eu", "us"))?
            .check_key(&eu)
            .is_err()
    );

    let genuine = write(section(folder, "eu", "eu"), 100, "FR", &["eu"]).await;

    // An American vault writes to both targets.
    write(section(folder, "eu", "us"), 101, "FR", &["eu", "us"]).await;
    let forged = write(section(folder, "us", "us"), 102, "FR", &["eu", "us"]).await;
    let misnamed = write(section(folder, "us", "us"), 103, "DE", &["us"]).await;

    let sections = [section(folder, "eu", "eu"), section(folder, "us", "us")];
    let list = async || {
        let mut catalog = Catalog::open(&sections, &key, None)?;
        catalog.list(genuine.cluster, shard("FR")).await?;
        anyhow::Ok(catalog)
    };
    let catalog = list().await?;
    let [own, foreign] = [&eu, &us]
        .map(|wanted| catalog.select(|name, region| name.group == GroupId(3) && region == wanted));
    assert!(own.keys().eq([&genuine]) && foreign.keys().eq([&forged, &misnamed]));
    assert!(catalog.fetch_increment(forged, &foreign).await?.is_some());
    assert!(catalog.fetch_increment(misnamed, &foreign).await?.is_none());

    let france = "FR".parse()?;
    let only_eu = BTreeSet::from([eu.clone()]);
    let both = BTreeSet::from([eu, us]);
    let widened = directory(&["eu", "us"], &[]);

    for view in [directory(&["eu"], &[]), directory(&["eu"], &["us"])] {
        assert_eq!(catalog.regions_of(&view, france, false).await?, only_eu);
    }

    let refusal = catalog
        .regions_of(&widened, france, false)
        .await
        .expect_err("forged");
    assert!(
        refusal.to_string().contains("allows FR in the region us"),
        "{refusal}"
    );
    assert_eq!(catalog.regions_of(&widened, france, true).await?, both);

    let mut catalog = Catalog::open(&sections, &key, None)?;
    catalog.survey(103).await?;
    let home = shard("FR").expect("a shard");
    for (allowed, is_listed, is_omitted) in
        [("eu", true, false), ("us", true, true), ("eu", false, true)]
    {
        let mut view = directory(&[allowed], &[]);
        view.groups
            .extend(is_listed.then(|| GroupEntry::new(genuine.group, home, Vec::new())));
        let omitted = catalog.omitted_groups(&view).await?;
        assert_eq!(omitted.contains(&home), is_omitted, "{allowed} {is_listed}");
    }

    write(section(folder, "eu", "eu"), 104, "FR", &["eu", "us"]).await;
    assert_eq!(
        list().await?.regions_of(&widened, france, false).await?,
        both
    );
    Ok(())
}
