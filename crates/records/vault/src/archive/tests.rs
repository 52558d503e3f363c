//! Tests the choice of routes and chains, the encrypted parts, and expiry. The story of the
//! installation guide covers real vaults.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use bailiwick_consensus::{Agreement, OtherReplica};
use bailiwick_daemon::clock;
use bailiwick_service::backup_key::{self, BackupKey};
use bailiwick_service::config::BackupSection;
use bailiwick_types::{ClusterId, GroupId, NodeId, ShardId, Timestamp};
use bytes::Bytes;

use super::chain::{Chain, continuable};
use super::expiry::expired;
use super::name::{ObjectName, Route, part_name};
use super::objects::{PART_BYTES, Uploader, download};
use super::progress::GroupBackup;
use super::target::tests::{BUSY, start_bucket};
use super::writer::is_base_due;
use super::{DAY_SECONDS, Scope, Source};

pub(super) fn shard(code: &str) -> Option<ShardId> {
    Some(ShardId::home(code.parse().expect("a code")))
}

pub(super) fn base(chain: u64, time: u64, index: u64) -> ObjectName {
    ObjectName {
        time,
        index,
        term: 2,
        after: None,
        chain,
        node: NodeId(1),
        cluster: ClusterId([7; 16]),
        group: GroupId(3),
        shard: shard("FR"),
    }
}

pub(super) fn increment(chain: u64, time: u64, after: u64, index: u64) -> ObjectName {
    ObjectName {
        after: Some(after),
        ..base(chain, time, index)
    }
}

/// Returns the times of the objects on the furthest route.
fn route_times(objects: &[ObjectName], limits: &[(ObjectName, u64)]) -> Vec<u64> {
    let limits: BTreeMap<_, _> = limits.iter().copied().collect();
    Route::furthest(objects, &limits)
        .into_iter()
        .flat_map(|route| [vec![route.base], route.increments].concat())
        .map(|object| object.time)
        .collect()
}

#[test]
fn a_route_takes_the_newest_base_and_stops_at_a_gap() {
    let objects = [
        increment(1, 99, 5, 5),
        base(1, 100, 10),
        increment(1, 101, 5, 20),
        increment(1, 102, 20, 20),
        // A former leader's increment overlaps the next one.
        increment(1, 103, 20, 25),
        increment(1, 104, 20, 30),
        base(1, 105, 35),
        increment(1, 106, 30, 40),
        increment(1, 107, 40, 40),
        increment(1, 108, 40, 40),
    ];

    let without = |times: &[u64]| {
        let mut rest = objects.to_vec();
        rest.retain(|object| !times.contains(&object.time));
        route_times(&rest, &[])
    };
    assert_eq!(without(&[]), [105, 106, 108]);
    assert_eq!(without(&[105]), [100, 101, 104, 106, 108]);
    assert_eq!(without(&[105, 104]), [100, 101, 103]);
    assert_eq!(without(&[106]), [105]);
    assert!(without(&[100, 105]).is_empty());

    let limited = route_times(&objects, &[(objects[6], 40)]);
    assert_eq!(limited, [100, 101, 104, 106, 108]);
}

#[test]
fn the_histories_before_and_after_a_restore_are_never_mixed() {
    // The restored cluster has used the indexes after 20 again.
    let mut objects = vec![
        base(1, 100, 10),
        increment(1, 101, 10, 20),
        increment(2, 200, 20, 30),
    ];
    assert_eq!(route_times(&objects, &[]), [100, 101]);

    let route = Route::furthest(&objects, &BTreeMap::new()).expect("a route");
    let continued = |node, has_applied: bool| {
        continuable(&route, &objects[..2], &[NodeId(node)], |_| has_applied, 3)
            .map(|own| (own.id, own.index))
    };
    assert_eq!(continued(1, true), Some((1, 20)));
    assert_eq!((continued(11, true), continued(1, false)), (None, None));

    let abandoned = continuable(&route, &objects, &[NodeId(1)], |_| true, 3);
    assert_eq!(abandoned, None, "a later leader has begun another chain");

    objects.extend([increment(1, 102, 20, 90), base(2, 199, 21)]);
    assert_eq!(route_times(&objects, &[]), [199, 200]);
}

#[test]
fn an_earlier_leaders_chain_ends_once_a_replica_differs() {
    let route = Route::furthest(&[base(1, 100, 10)], &BTreeMap::new()).expect("a route");
    let inherited = continuable(&route, &[], &[NodeId(1)], |_| true, 3).expect("a chain");
    let own = Chain {
        is_inherited: false,
        ..inherited
    };
    for (agreement, differs_at, is_suspect) in [
        (Agreement::Agrees, None, false),
        (Agreement::Agrees, Some(9), true),
        (Agreement::Differs { index: 9 }, None, true),
    ] {
        let others = [OtherReplica {
            node: NodeId(1),
            agreement,
            differs_at,
            compared: 10,
            content: None,
        }];
        assert_eq!(inherited.is_suspect(&others), is_suspect, "{others:?}");
        assert!(!own.is_suspect(&others), "one new base is enough");
    }
}

#[test]
fn a_name_counts_only_with_the_tag_of_its_key() {
    let [own, other] = [1, 2].map(|byte| BackupKey::from_seed(&[byte; 32]));
    let directory = ObjectName {
        shard: None,
        ..increment(u64::MAX, 100, 0, 20)
    };
    for name in [base(1, 100, 10), directory] {
        let text = name.text(own.writer());
        assert_eq!(ObjectName::parse(&text, own.writer()), Some(name));
        assert_eq!(ObjectName::parse(&text, other.writer()), None);

        let later = text.replace("/100-", "/900-");
        let renamed = text
            .replace(".base", ".other")
            .replace(".increment", ".base");
        for changed in [later, renamed, part_name(&text, 0)] {
            assert_eq!(ObjectName::parse(&changed, own.writer()), None, "{changed}");
        }
    }
}

pub(super) fn uploader_in(folder: &Path) -> (Uploader, BackupKey) {
    let private = folder.join("backup.key");
    backup_key::generate(&private).expect("generated");
    let path = folder.join("backup.toml");
    let text = "[backup]\nkey = 'backup.writer'\nfolder = '.'\nregion = 'eu'\n";
    std::fs::write(&path, text).expect("written");
    let uploader = Uploader::open(BackupSection::load(&path).expect("valid"));
    let key = BackupKey::read(&private).expect("read");
    (uploader.expect("opened"), key)
}

#[tokio::test]
async fn an_object_comes_back_only_with_all_its_parts_in_order() {
    let folder = tempfile::tempdir().expect("a folder");
    let (uploader, key) = uploader_in(folder.path());
    let name = base(1, 100, 10);
    let pieces = [1, 2].map(|byte| Bytes::from(vec![byte; PART_BYTES]));
    let all = pieces.clone().into_iter().map(Ok);
    uploader.upload(name, 0, all).await.expect("stored");

    let read = async || {
        let mut output = Vec::new();
        let is_sound = download(&uploader.target, &key, name, &mut output).await;
        is_sound.expect("the folder answers").then_some(output)
    };
    assert!(read().await == Some(pieces.concat()));

    let part = |number| {
        folder
            .path()
            .join(part_name(&name.text(key.writer()), number))
    };
    std::fs::rename(part(1), part(0)).expect("moved");
    assert!(read().await.is_none(), "a part is in the wrong place");

    std::fs::remove_file(part(0)).expect("removed");
    assert!(read().await.is_none(), "a part is missing");

    // Neither a source that fails halfway nor an object that does not fit leaves a file.
    let listed = async || uploader.target.list("").await.expect("listed").len();
    let before = listed().await;
    let failing = [Ok(pieces[0].clone()), Err(std::io::Error::other("damaged"))];
    let failed = uploader.upload(base(1, 101, 10), 0, failing.into_iter());
    assert!(failed.await.is_err());

    let huge = uploader.upload(base(1, 102, 10), u64::MAX / 2, std::iter::empty());
    let refused = huge.await.expect_err("too large");
    assert!(refused.to_string().contains("no room"), "{refused}");
    assert_eq!(listed().await, before);
}

#[tokio::test]
async fn a_base_outlasts_more_refusals_than_one_request_does() {
    let folder = tempfile::tempdir().expect("a folder");
    let (mut uploader, key) = uploader_in(folder.path());
    let credentials = folder.path().join("credentials");
    uploader.target = start_bucket("eu", &credentials).await.0;

    let busy = uploader.target.put(BUSY, Bytes::from_static(b"four"));
    busy.await.expect("stored");
    let name = base(1, 100, 10);
    let content = || std::iter::once(Ok(Bytes::from_static(b"content")));
    uploader.upload(name, 0, content()).await.expect("stored");

    let mut output = Vec::new();
    let is_sound = download(&uploader.target, &key, name, &mut output).await;
    assert!(is_sound.expect("the bucket answers") && output == b"content");

    // Waiting does not help against wrong credentials.
    let wrong = "access_key_id = 'old'\nsecret_access_key = 'hush'";
    std::fs::write(&credentials, wrong).expect("written");

    let refused = uploader.upload(base(1, 101, 10), 0, content());
    let refused = tokio::time::timeout(std::time::Duration::from_mins(1), refused).await;
    assert!(refused.expect("no long wait").is_err());
}

#[tokio::test]
async fn a_backup_from_the_future_is_not_restored_unasked() {
    let folder = tempfile::tempdir().expect("a folder");
    let (uploader, _) = uploader_in(folder.path());
    let now = clock::now().seconds();
    let [present, future] = [(1, now), (2, now + DAY_SECONDS)].map(|(chain, time)| ObjectName {
        group: GroupId::DIRECTORY,
        shard: None,
        ..base(chain, time, 10)
    });
    let [present, future] = [present, future].map(|name| name.text(&uploader.key));

    for name in [&present, &future] {
        let stored = uploader.target.put(name, Bytes::from_static(b"forged"));
        stored.await.expect("stored");
    }

    let refusal = async |until: Option<u64>| {
        let source = Source {
            sections: vec![uploader.section.clone()],
            key: BackupKey::read(&folder.path().join("backup.key")).expect("read"),
            cluster: None,
            until: until.map(Timestamp::from_seconds),
        };

        let region = "eu".parse().expect("a region");
        let retrieval = source.retrieve(Scope::Region(&region), &[], folder.path());
        format!("{:#}", retrieval.await.expect_err("nothing is sound"))
    };

    let text = refusal(None).await;
    assert!(text.contains("ahead of this machine's clock"), "{text}");
    let text = refusal(Some(now)).await;
    assert!(text.contains(&present) && !text.contains(&future), "{text}");
    assert!(text.contains("1 files are dated in the future"), "{text}");

    let text = refusal(Some(now + DAY_SECONDS)).await;
    assert!(text.contains(&format!("{future} is damaged")), "{text}");
    let text = refusal(Some(now - 1)).await;
    assert!(text.contains("the backup begins after"), "{text}");
}

#[tokio::test]
async fn a_further_region_is_added_only_once() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let (uploader, key) = uploader_in(folder.path());
    let section = |region: &str, target: &str| {
        let path = folder.path().join("other.toml");
        let place = format!("folder = '{target}'\nregion = '{region}'");
        std::fs::write(&path, format!("[backup]\nkey = 'backup.writer'\n{place}\n"))?;
        anyhow::Ok(BackupSection::load(&path)?)
    };
    let mut source = Source {
        sections: vec![uploader.section.clone()],
        key,
        cluster: None,
        until: None,
    };

    // A file cannot be listed, but the target of a known region is not even opened.
    source.add_region(section("eu", "backup.key")?).await?;
    assert_eq!(source.sections.len(), 1);

    for _ in 0..2 {
        source.add_region(section("us", ".")?).await?;
    }
    let regions = Vec::from_iter(source.sections.into_iter().map(|section| section.region));
    assert_eq!(regions, [Some("eu".parse()?), Some("us".parse()?)]);
    Ok(())
}

#[test]
fn old_and_forbidden_files_expire_unless_they_are_the_last_copy() {
    let key = BackupKey::from_seed(&[1; 32]);
    let text = |code, time| {
        let shard = shard(code);
        ObjectName {
            shard,
            ..base(1, time, 10)
        }
        .text(key.writer())
    };

    let listed = [
        part_name(&text("FR", 99), 0),
        text("FR", 99),
        text("US", 100),
        text("FR", 100),
        text("DE", 99),
        "notes.txt".to_owned(),
    ];

    let spared = BTreeSet::from([shard("DE"), shard("US")]);
    let found = expired(&listed, 100, &spared, |of| Some(of) == shard("US"));
    assert_eq!(found, [&listed[1], &listed[2], &listed[0]]);
}

#[test]
fn a_base_waits_for_its_period_and_for_a_working_target() {
    let chain = |base_time| Chain {
        id: 1,
        term: 2,
        index: 10,
        time: 1000,
        base_time,
        is_inherited: false,
    };

    let mut backup = GroupBackup::default();
    let due = |backup: &GroupBackup, base_time| is_base_due(backup, chain(base_time), 500, 1000);
    assert!(due(&backup, None) && due(&backup, Some(500)) && !due(&backup, Some(501)));

    (backup.bases.last_time, backup.bases.failures_in_a_row) = (980, 2);
    assert!(due(&backup, None));
    backup.bases.failures_in_a_row = u32::MAX;
    assert!(!due(&backup, None));

    backup.bases.failures_in_a_row = 0;
    backup.increments.error = Some("unreachable".to_owned());
    assert!(!due(&backup, None));
}

#[test]
fn a_configured_backup_needs_an_operator_after_five_minutes() {
    let mut backup = GroupBackup::default();
    assert_eq!(backup.fault(9000), None, "nothing is configured");
    backup.leading_since = Some(1000);
    assert_eq!(backup.fault(1300), None);
    assert_eq!(backup.fault(1301).as_deref(), Some("it has no backup"));
    backup.reach = 2000;
    backup.increments.error = Some("unreachable".to_owned());
    assert_eq!(backup.fault(2300), None);
    let fault = "its backup is 5 minutes behind: unreachable";
    assert_eq!(backup.fault(2301).as_deref(), Some(fault));
}
