//! Tests that a leader finds each missing or changed file of its chain, and what follows from that.

use std::path::{Path, PathBuf};

use bytes::Bytes;

use super::DAY_SECONDS;
use super::chain::Chain;
use super::checker::{keep_rehearsal, note_findings, pause_after};
use super::inspection::{Depth, Findings, Inspection, is_bad_sector, is_refusal};
use super::name::{ObjectName, Rehearsal};
use super::objects::{PART_BYTES, Uploader};
use super::progress::GroupBackup;
use super::target::tests::{OPAQUE_ETAGS, start_bucket};
use super::tests::{base, increment, uploader_in};
use super::writer::is_base_due;

const NOW: u64 = 1_800_000_000;
const CHAIN: Chain = Chain {
    id: 1,
    term: 2,
    index: 30,
    time: NOW + 2,
    base_time: Some(NOW),
    is_inherited: false,
};

/// Stores the base and the two increments of [`CHAIN`].
async fn write_chain(uploader: &Uploader, base_bytes: usize) -> [ObjectName; 3] {
    let names = [
        base(1, NOW, 10),
        increment(1, NOW + 1, 10, 20),
        increment(1, NOW + 2, 20, 30),
    ];
    for (name, bytes) in names.into_iter().zip([base_bytes, 10, 10]) {
        let pieces = std::iter::once(Ok(Bytes::from(vec![7; bytes])));
        uploader.upload(name, 0, pieces).await.expect("stored");
    }
    names
}

async fn inspect(uploader: &Uploader, chain: Chain, depth: Depth) -> Findings {
    let ObjectName {
        cluster,
        group,
        shard,
        ..
    } = base(1, NOW, 10);
    let inspection = Inspection {
        uploader,
        cluster,
        group,
        shard,
        chain,
        depth,
        had_receipts: false,
    };
    inspection.run().await.expect("the target answers")
}

async fn reach_of_defect(uploader: &Uploader, depth: Depth) -> Option<u64> {
    Some(inspect(uploader, CHAIN, depth).await.defect?.reach)
}

async fn stored_files(uploader: &Uploader, folder: &Path) -> Vec<PathBuf> {
    let prefix = format!("{}/", base(1, NOW, 10).cluster);
    let names = uploader.target.list(&prefix).await.expect("listed");
    names.iter().map(|name| folder.join(name)).collect()
}

#[tokio::test]
async fn every_missing_cut_or_changed_file_of_a_folder_is_found() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let (uploader, _) = uploader_in(folder.path());
    write_chain(&uploader, PART_BYTES).await;

    let files = stored_files(&uploader, folder.path()).await;
    assert_eq!(
        files.len(),
        7,
        "three objects, their receipts, and one part"
    );
    assert!(
        inspect(&uploader, CHAIN, Depth::Listing)
            .await
            .needs_reading
    );
    assert_eq!(reach_of_defect(&uploader, Depth::Reading).await, None);

    for path in &files {
        let name = path.display().to_string();
        let reach = [(NOW + 1, NOW), (NOW + 2, NOW + 1)]
            .into_iter()
            .find(|(time, _)| name.contains(&format!("/{time}-")))
            .map_or(0, |(_, before)| before);

        let sound = std::fs::read(path)?;
        std::fs::remove_file(path)?;
        assert_eq!(
            reach_of_defect(&uploader, Depth::Listing).await,
            Some(reach),
            "{name}"
        );

        if !name.contains(".receipt-") {
            std::fs::write(path, &sound[1..])?;
            assert_eq!(
                reach_of_defect(&uploader, Depth::Listing).await,
                Some(reach),
                "{name}"
            );

            let mut changed = sound.clone();
            changed[sound.len() / 2] ^= 1;
            std::fs::write(path, changed)?;
            assert_eq!(
                reach_of_defect(&uploader, Depth::Reading).await,
                Some(reach),
                "{name}"
            );
        }

        std::fs::write(path, sound)?;
    }

    // An earlier release wrote no receipts, which calls for a new base but for no alarm.
    for path in files
        .iter()
        .filter(|path| path.display().to_string().contains(".receipt-"))
    {
        std::fs::remove_file(path)?;
    }

    let inherited = Chain { term: 3, ..CHAIN };
    let findings = inspect(&uploader, inherited, Depth::Listing).await;
    let mut backup = GroupBackup {
        chain: Some(inherited),
        ..GroupBackup::default()
    };
    note_findings(&mut backup, inherited, Depth::Listing, &findings, NOW);
    assert!(is_base_due(&backup, inherited, 1000, NOW) && backup.damaged_at == 0);
    Ok(())
}

#[tokio::test]
async fn a_bucket_is_checked_by_its_listing_and_damage_brings_a_new_base() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let (target, objects) = start_bucket("eu", &folder.path().join("credentials")).await;
    let uploader = Uploader {
        target,
        ..uploader_in(folder.path()).0
    };
    let [first, _, last] = write_chain(&uploader, 10).await;
    let yesterday = base(1, NOW - 86_400, 5);
    uploader.upload(yesterday, 0, std::iter::empty()).await?;

    let rehearsal = Rehearsal {
        passed: NOW - 90_000,
        stored: NOW - 90_000,
        cluster: first.cluster,
        shard: first.shard,
    };
    uploader
        .target
        .put(&rehearsal.text(&uploader.key), Bytes::new())
        .await?;

    let mut backup = GroupBackup {
        chain: Some(CHAIN),
        reach: CHAIN.time,
        ..GroupBackup::default()
    };
    backup.leading_since = Some(NOW);

    let findings = inspect(&uploader, CHAIN, Depth::Listing).await;
    assert_eq!(findings.names_listed, 7, "the history is not listed");
    note_findings(&mut backup, CHAIN, Depth::Listing, &findings, NOW + 5);
    assert_eq!(
        (backup.checked_at, backup.rehearsed_at),
        (NOW + 5, rehearsal.passed)
    );
    assert!(!backup.needs_reading && backup.fault(NOW + 5).is_none());

    let name = last.text(&uploader.key);
    let sound = uploader.target.get(&name).await?.expect("stored");
    let store = |name: &str, bytes: Bytes| {
        objects
            .lock()
            .expect("not poisoned")
            .insert(name.to_owned(), bytes)
    };
    store(&name, vec![0; sound.len()].into());

    let findings = inspect(&uploader, CHAIN, Depth::Listing).await;
    note_findings(&mut backup, CHAIN, Depth::Listing, &findings, NOW + 6);
    assert_eq!((backup.reach, backup.damaged_at), (NOW + 1, NOW + 6));
    assert!(
        backup
            .fault(NOW + 6)
            .is_some_and(|fault| fault.contains(&name))
    );
    assert!(is_base_due(
        &backup,
        backup.chain.expect("kept"),
        1000,
        NOW + 6
    ));

    // A bucket that encrypts with a key service lists other tags, so its objects are read.
    store(OPAQUE_ETAGS, Bytes::new());
    let findings = inspect(&uploader, CHAIN, Depth::Listing).await;
    assert!(findings.needs_reading && findings.defect.is_none());
    assert_eq!(
        reach_of_defect(&uploader, Depth::Reading).await,
        Some(NOW + 1)
    );

    store(&name, sound);
    assert_eq!(reach_of_defect(&uploader, Depth::Reading).await, None);
    Ok(())
}

#[test]
fn a_larger_backup_is_checked_less_often_but_twice_a_day() {
    let pause = |names_listed, bytes_read, depth| {
        let findings = Findings {
            names_listed,
            bytes_read,
            ..Findings::default()
        };
        pause_after(&findings, depth, 60)
    };
    assert_eq!(pause(10, 0, Depth::Listing), 120);
    assert_eq!(pause(2880, 0, Depth::Listing), 14 * 60);
    assert_eq!(pause(1_000_000, 0, Depth::Listing), 6 * 3600);
    assert_eq!(pause(50_000, 370 << 30, Depth::Reading), 12 * 3600);
}

#[tokio::test]
async fn the_record_of_a_rehearsal_is_renewed_after_half_its_lifetime() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let (uploader, _) = uploader_in(folder.path());
    let ObjectName { cluster, shard, .. } = base(1, NOW, 10);
    let rehearsal = Rehearsal {
        passed: NOW - 9,
        stored: NOW,
        cluster,
        shard,
    };
    let due = NOW + u64::from(uploader.section.keep_days) * DAY_SECONDS / 2;

    for early in [NOW - 1, due - 1] {
        keep_rehearsal(&uploader, rehearsal, early).await;
        assert!(stored_files(&uploader, folder.path()).await.is_empty());
    }

    keep_rehearsal(&uploader, rehearsal, due).await;
    let renewed = Rehearsal {
        stored: due,
        ..rehearsal
    };
    assert_eq!(
        stored_files(&uploader, folder.path()).await,
        [folder.path().join(renewed.text(&uploader.key))]
    );
    Ok(())
}

#[tokio::test]
async fn a_refusal_and_a_bad_sector_are_told_from_other_failures() -> anyhow::Result<()> {
    let kind = |error: &anyhow::Error| (is_refusal(error), is_bad_sector(error));
    let of_disk = |code| anyhow::Error::from(std::io::Error::from_raw_os_error(code));
    let [unreadable_sector, too_many_files] = [5, 24].map(of_disk);
    assert_eq!(kind(&unreadable_sector.context("a part")), (false, true));
    assert_eq!(kind(&too_many_files), (false, false));

    let folder = tempfile::tempdir()?;
    let credentials = folder.path().join("credentials");
    let target = start_bucket("eu", &credentials).await.0;
    let wrong = "access_key_id = 'old'\nsecret_access_key = 'hush'";
    std::fs::write(&credentials, wrong)?;
    let refused = target.get("object").await.expect_err("wrong credentials");
    assert_eq!(kind(&refused), (true, false), "{refused:#}");
    Ok(())
}
