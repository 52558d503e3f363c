//! Writes backups of a desk, loses its data, and restores them.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_case::PartChange;
use bailiwick_envelope::sha256;
use bailiwick_service::backup_key::{self, BackupKey};
use tempfile::TempDir;

use super::writer::Writer;
use super::*;
use crate::config::DeskBackupSection;
use crate::inbox::Inbox;
use crate::inbox::testing::{MONDAY, enter, open, open_at};

const DAY: Duration = Duration::from_hours(24);

/// A backup's folder and keys, and the data folders `old` and `new`.
struct Site(TempDir);

impl Site {
    fn new() -> anyhow::Result<Self> {
        let site = Self(tempfile::tempdir()?);
        for folder in ["backup", "old", "new"] {
            std::fs::create_dir(site.path(folder))?;
        }
        backup_key::generate(&site.path("desk.key"))?;
        Ok(site)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn writer(&self, data: &str, inbox: &Arc<Inbox>) -> Writer {
        let section = DeskBackupSection {
            key: self.path("desk.writer"),
            folder: self.path("backup"),
            every_seconds: 60,
            keep_days: 2,
        };
        Writer::new(section, self.path(data), inbox.clone())
    }

    fn backup(&self, now: Timestamp) -> anyhow::Result<DeskBackup> {
        let key = BackupKey::read(&self.path("desk.key"))?;
        DeskBackup::open(&self.path("backup"), key, None, now)
    }

    fn restore(&self, data: &str, key: u8) -> anyhow::Result<usize> {
        let now = MONDAY.plus(DAY);
        let inbox = open_at(&self.path(data), key, now)?;
        self.backup(now)?.restore_into(&self.path(data), inbox)
    }
}

#[test]
fn a_desk_with_other_keys_gets_every_case_and_duty_back() -> anyhow::Result<()> {
    let site = Site::new()?;
    let old = open(&site.path("old"), 1)?;
    let mut writer = site.writer("old", &old);
    let (_, answered) = enter(&old, 1, true)?;
    writer.update(MONDAY)?;

    let (case, due) = enter(&old, 2, false)?;
    let (expired, lone) = enter(&old, 3, false)?;
    old.remove(expired)?;
    writer.update(MONDAY)?;

    for file in files::entries(&site.path("backup").join(day_of(MONDAY)))? {
        assert!(!String::from_utf8_lossy(&std::fs::read(file)?).contains("order"));
    }

    // The new desk is started too early, and must leave the backup alone.
    let early = Arc::new(open_at(&site.path("new"), 2, MONDAY.plus(DAY))?);
    early.change_part(answered, PartChange::Due)?;

    let refused = site
        .writer("new", &early)
        .update(MONDAY)
        .expect_err("a foreign folder");
    assert!(format!("{refused:#}").contains("restore-desk"));

    assert_eq!((site.restore("new", 2)?, site.restore("new", 2)?), (2, 0));
    let new = open(&site.path("new"), 2)?;
    assert_eq!(new.due_replies(), [due, lone].into());

    for request in [answered, due, lone] {
        assert_eq!(new.part(request), old.part(request));
    }

    assert_eq!(
        (
            new.complete_since(MONDAY.plus(DAY)),
            new.look(|cases| cases.lone().len())
        ),
        (MONDAY, 1)
    );
    assert_eq!(new.file(case, &sha256(b"order 2"))?, b"order 2");
    assert_eq!(new.measure(|case| case.restored_from == Some(MONDAY)).0, 2);
    site.writer("new", &new).update(MONDAY)
}

#[test]
fn a_restore_mends_damage_and_keeps_newer_work() -> anyhow::Result<()> {
    let site = Site::new()?;
    let old = open(&site.path("old"), 1)?;
    let (damaged, _) = enter(&old, 1, false)?;
    let (sound, settled) = enter(&old, 2, false)?;
    let mut writer = site.writer("old", &old);
    writer.update(MONDAY)?;
    old.change_part(settled, PartChange::Settled)?;
    std::fs::write(site.path(&format!("old/inbox/{sound}/0")), "?")?;

    let refused = writer
        .update(MONDAY.plus(DAY))
        .expect_err("a damaged original");
    assert!(format!("{refused:#}").contains("lacks 1 originals"));

    std::fs::write(site.path(&format!("old/inbox/{damaged}/case")), "?")?;

    assert_eq!(site.restore("old", 1)?, 1);
    let mended = open(&site.path("old"), 1)?;
    assert_eq!((mended.unreadable, mended.due_replies().len()), (0, 1));

    let is_held = |id| mended.get(id).map(|case| case.restored_from.is_some());
    assert_eq!([damaged, sound].map(is_held), [Some(true), Some(false)]);

    std::fs::remove_dir_all(site.path("backup").join(day_of(MONDAY)))?;
    assert_eq!(
        site.backup(MONDAY.plus(DAY))?.incomplete_arrivals(),
        [sound]
    );
    Ok(())
}

#[test]
fn a_desk_with_damage_takes_no_case_out_of_its_backup() -> anyhow::Result<()> {
    type Loss = fn(&Path, Digest) -> io::Result<()>;
    let losses: [Loss; 4] = [
        |data, case| std::fs::write(data.join(format!("inbox/{case}/case")), "?"),
        |data, case| std::fs::remove_file(data.join(format!("inbox/{case}/case"))),
        |data, case| std::fs::remove_dir_all(data.join(format!("inbox/{case}"))),
        |data, _| {
            std::fs::remove_file(data.join("inbox-header"))?;
            std::fs::remove_dir_all(data.join("inbox"))
        },
    ];

    for lose in losses {
        let site = Site::new()?;
        let data = site.path("old");

        // Three runs of the desk on one day each back up a new case, which is then lost.
        let mut cases = Vec::new();
        for number in 1..=3 {
            let inbox = open(&data, 1)?;
            let (case, _) = enter(&inbox, number, false)?;
            let now = MONDAY.plus(Duration::from_secs(number.into()));
            site.writer("old", &inbox).update(now)?;
            lose(&data, case)?;
            cases.push(case);
        }

        // The desk runs with the damage for longer than it keeps a sound backup.
        let mut writer = site.writer("old", &open(&data, 1)?);
        for day in 1..=3 {
            writer.update(MONDAY.plus(DAY * day))?;
        }

        // A damaged state in the backup does not hide the others.
        let broken = site.path("backup").join(day_of(MONDAY)).join("state-0");
        std::fs::write(broken, "?")?;

        let backup = site.backup(MONDAY.plus(DAY * 3))?;
        assert_eq!(backup.skipped().len(), 1);
        assert_eq!(backup.restore_into(&data, open_at(&data, 1, MONDAY)?)?, 3);

        let mended = open(&data, 1)?;
        for (number, case) in (1..).zip(cases) {
            let original = format!("order {number}").into_bytes();
            assert_eq!(mended.file(case, &sha256(&original))?, original);
        }

        assert_eq!(mended.due_replies().len(), 3);
    }

    Ok(())
}

#[test]
fn an_update_writes_only_what_has_changed() -> anyhow::Result<()> {
    let site = Site::new()?;
    let inbox = open(&site.path("old"), 1)?;
    let minute = |count: u64| MONDAY.plus(Duration::from_secs(60 * count));
    let state = site.path("backup").join(day_of(MONDAY)).join(STATE);

    let mut cases = Vec::new();
    for number in 1..=10 {
        cases.push(enter(&inbox, number, false)?);
    }
    let mut writer = site.writer("old", &inbox);
    writer.update(minute(0))?;
    let whole = std::fs::read(&state)?;
    let changes = changes_path(&state, sha256(&whole));
    let empty = std::fs::read(&changes)?;
    writer.update(minute(1))?;
    assert!(std::fs::read(&changes)? == empty, "an idle desk writes");

    inbox.remove(cases[0].0)?;
    writer.update(minute(2))?;
    inbox.change_part(cases[1].1, PartChange::Settled)?;
    writer.update(minute(3))?;
    let changed = std::fs::read(&changes)?;
    assert!(std::fs::read(&state)? == whole && changed.len() < whole.len() / 3);

    let read = || -> anyhow::Result<_> {
        let backup = site.backup(minute(9))?;
        Ok((backup.taken_at(), backup.arrivals(), backup.skipped().len()))
    };
    assert_eq!(read()?, (minute(3), 9, 0));
    site.restore("new", 2)?;
    let restored = open(&site.path("new"), 2)?;
    assert_eq!(restored.due_replies(), inbox.due_replies());

    // Damaged and lost changes are reported, and lost ones are written again.
    std::fs::write(&changes, "?")?;
    assert_eq!(read()?, (minute(0), 10, 1));
    std::fs::remove_file(&changes)?;
    assert_eq!(read()?, (minute(0), 10, 1));
    writer.update(minute(4))?;
    assert_eq!(read()?, (minute(4), 9, 0));

    // A crash can leave the changes of an earlier state beside a new one.
    site.writer("old", &inbox).update(minute(5))?;
    assert!(!changes.exists());
    std::fs::write(&changes, changed)?;
    assert_eq!(read()?, (minute(5), 9, 0));

    let present = changes_path(&state, sha256(&std::fs::read(&state)?));
    std::fs::rename(changes, present)?;
    assert_eq!(read()?, (minute(5), 9, 1));
    Ok(())
}

#[test]
fn a_failed_update_loses_no_change() -> anyhow::Result<()> {
    let site = Site::new()?;
    let inbox = open(&site.path("old"), 1)?;
    let mut writer = site.writer("old", &inbox);
    writer.update(MONDAY)?;

    let state = site.path("backup").join(day_of(MONDAY)).join(STATE);
    let changes = changes_path(&state, sha256(&std::fs::read(&state)?));
    std::fs::remove_file(&changes)?;
    std::fs::create_dir(&changes)?;
    enter(&inbox, 1, false)?;
    writer.update(MONDAY).expect_err("a folder is in the way");

    std::fs::remove_dir(&changes)?;
    writer.update(MONDAY)?;
    assert_eq!(site.backup(MONDAY)?.arrivals(), 1);
    Ok(())
}

#[test]
fn a_new_key_gets_a_whole_copy() -> anyhow::Result<()> {
    let site = Site::new()?;
    let inbox = open(&site.path("old"), 1)?;
    enter(&inbox, 1, false)?;
    let mut writer = site.writer("old", &inbox);
    writer.update(MONDAY)?;

    for file in ["desk.key", "desk.writer"] {
        std::fs::remove_file(site.path(file))?;
    }
    backup_key::generate(&site.path("desk.key"))?;
    writer.update(MONDAY)?;

    let backup = site.backup(MONDAY)?;
    assert_eq!(backup.arrivals(), 1);
    assert!(backup.skipped().is_empty() && backup.incomplete_arrivals().is_empty());
    Ok(())
}

#[test]
fn copies_expire_except_for_the_last() -> anyhow::Result<()> {
    let site = Site::new()?;
    let mut writer = site.writer("old", &open(&site.path("old"), 1)?);
    let time = |day: u32| MONDAY.plus(DAY * day);
    for (today, kept) in [
        (0, &[0][..]),
        (1, &[0, 1]),
        (2, &[1, 2]),
        (9, &[2, 9]),
        (9, &[9]),
    ] {
        writer.update(time(today))?;
        let kept: Vec<String> = kept.iter().map(|day| day_of(time(*day))).collect();
        assert_eq!(days(&site.path("backup"))?, kept);
    }

    writer.update(time(3))?;
    assert_eq!(
        site.backup(time(4))?.taken_at(),
        time(3),
        "the clock was ahead"
    );
    Ok(())
}

#[test]
fn a_key_of_the_vaults_is_refused() -> anyhow::Result<()> {
    let site = Site::new()?;
    let path = backup_key::generate_for_region(&site.path("vaults.key"), &"eu".parse()?)?;
    std::fs::rename(path, site.path("desk.writer"))?;
    let mut writer = site.writer("old", &open(&site.path("old"), 1)?);
    let refused = writer.update(MONDAY).expect_err("a region's key");
    assert!(refused.to_string().contains("a key of the vaults"));
    Ok(())
}
