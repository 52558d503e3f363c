//! Tests imports that are interrupted, that are repeated, or that must wait for the edge.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::fmt::Write;
use std::path::{Path, PathBuf};

use super::super::fake_edge::{FakeEdge, import, import_as};
use super::*;

fn file(folder: &tempfile::TempDir, records: usize) -> PathBuf {
    let path = folder.path().join("records.csv");
    let mut text = "account,residence,phone,confirmed_at\n".to_owned();
    for number in 0..records {
        let phone = if number == 5 {
            "12".to_owned()
        } else {
            format!("+336{number:08}")
        };
        writeln!(text, "a{number},FR,{phone},2026-12-21T08:00:00Z").unwrap();
    }
    std::fs::write(&path, text).unwrap();
    path
}

fn refused_beside(path: &Path) -> PathBuf {
    path.with_extension("csv.refused.csv")
}

/// Creates a working edge that has all records of the `stopped` one.
fn restarted(stopped: &FakeEdge) -> Arc<FakeEdge> {
    let stored = std::mem::take(&mut *stopped.stored.lock().unwrap());
    Arc::new(FakeEdge {
        stored: stored.into(),
        ..FakeEdge::default()
    })
}

#[tokio::test]
async fn an_interrupted_import_goes_on_and_stores_nothing_twice() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 5500);
    let stopped = Arc::new(FakeEdge {
        stop_after: Some(3),
        ..FakeEdge::default()
    });
    let failure = import(&stopped, &path).await.unwrap_err();
    assert_eq!(failure.kind, FailureKind::Unknown, "some rows are stored");

    let edge = restarted(&stopped);
    let summary = import(&edge, &path).await.unwrap();
    assert!(summary.skipped > 0, "answered rows are not sent again");
    assert_eq!(
        (summary.refused, summary.unknown),
        (1, 0),
        "the refused row was tried again"
    );
    assert_eq!(edge.count(), 5499);

    let again = import(&edge, &path).await.unwrap();
    assert_eq!((again.stored, again.duplicate, again.refused), (0, 5499, 1));
}

/// The rows of the first run are skipped, but a retraction must still select them.
#[tokio::test]
async fn a_continued_import_has_the_dates_of_the_whole_file() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 5500);
    let text = std::fs::read_to_string(&path).unwrap();
    std::fs::write(&path, text.replacen("2026-12-21", "2026-12-01", 1)).unwrap();
    let stopped = Arc::new(FakeEdge {
        stop_after: Some(3),
        ..FakeEdge::default()
    });
    import(&stopped, &path).await.unwrap_err();

    let summary = import(&restarted(&stopped), &path).await.unwrap();
    assert!(summary.skipped > 0);
    let (first, last) = summary.dates.unwrap();
    assert_eq!(first, parse_instant("2026-12-01T08:00:00Z").unwrap());
    assert_eq!(last, parse_instant("2026-12-21T08:00:00Z").unwrap());
}

/// Most programs write a JSON array on one line, so the line number says nothing about the
/// progress.
#[tokio::test]
async fn records_on_one_line_are_all_stored() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records.json");
    let record = |number: usize| {
        format!(
            r#"{{"account":"a{number}","residence":"FR","phone":"+336{number:08}","confirmed_at":"2026-12-21T08:00:00Z"}}"#
        )
    };
    let records: Vec<String> = (0..5500).map(record).collect();
    std::fs::write(&path, format!("[{}]", records.join(","))).unwrap();

    let summary = import(&Arc::new(FakeEdge::default()), &path).await.unwrap();
    assert_eq!((summary.stored, summary.skipped), (5500, 0));
    let stopped = Arc::new(FakeEdge {
        stop_after: Some(3),
        ..FakeEdge::default()
    });
    assert!(import(&stopped, &path).await.is_err());

    let edge = restarted(&stopped);
    import(&edge, &path).await.unwrap();
    assert_eq!(edge.count(), 5500);
}

#[tokio::test]
async fn a_refused_row_is_mended_where_it_was_kept() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 10);
    let edge = Arc::new(FakeEdge::default());
    let summary = import(&edge, &path).await.unwrap();
    assert_eq!((summary.stored, summary.refused), (9, 1));
    assert_eq!(summary.reasons[0].first_line, 7);
    let kept = std::fs::read_to_string(refused_beside(&path)).unwrap();
    assert!(
        kept.starts_with("refused,account,residence,phone,confirmed_at\n\"line 7, phone.number: "),
        "{kept}"
    );
    let mended = folder.path().join("mended.csv");
    std::fs::write(&mended, kept.replace(",12,", ",+33600000005,")).unwrap();
    let summary = import(&edge, &mended).await.unwrap();
    assert_eq!((summary.stored, summary.refused, edge.count()), (1, 0, 10));
}

/// A user has started to correct the refused rows, and then imports the original again. The
/// corrections must survive, and the new file gets another name.
#[tokio::test]
async fn corrections_outlast_another_import() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 10);
    let edge = Arc::new(FakeEdge::default());
    let first = refused_beside(&path);

    let second = path.with_extension("csv.refused-2.csv");
    for _ in 0..2 {
        import(&edge, &path).await.unwrap();
        assert!(first.exists() && !second.exists(), "nobody has changed it");
    }

    let kept = std::fs::read_to_string(&first).unwrap();
    let mended = kept.replace(",12,", ",+33600000005,");
    std::fs::write(&first, &mended).unwrap();

    for _ in 0..2 {
        import(&edge, &path).await.unwrap();
        assert_eq!(std::fs::read_to_string(&first).unwrap(), mended);
        assert_eq!(std::fs::read_to_string(&second).unwrap(), kept);
    }

    assert_eq!(import(&edge, &first).await.unwrap().stored, 1);
    assert_eq!(import(&edge, &path).await.unwrap().refused, 1);
}

/// If refused rows are refused again and again, the file names must stay short and no file may be
/// lost.
#[tokio::test]
async fn rows_that_are_refused_again_go_to_the_next_file() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 10);
    let edge = Arc::new(FakeEdge::default());
    let first = refused_beside(&path);
    let [second, third] = [2, 3].map(|at| path.with_extension(format!("csv.refused-{at}.csv")));
    import(&edge, &path).await.unwrap();

    for _ in 0..2 {
        assert_eq!(import(&edge, &first).await.unwrap().refused, 1);
        assert!(first.exists() && second.exists() && !third.exists());
    }

    assert_eq!(import(&edge, &second).await.unwrap().refused, 1);
    assert!(third.exists());
    import(&edge, &path).await.unwrap();

    let files = std::fs::read_dir(folder.path()).unwrap().count();
    assert_eq!(
        files, 10,
        "the original, three files with their checksums, and the salts of three imports"
    );
}

#[tokio::test]
async fn the_same_file_goes_into_every_cluster() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 5);
    let edges = ["a", "b"].map(|cluster| (cluster, Arc::new(FakeEdge::default())));
    for stored in [5, 0] {
        for (cluster, edge) in &edges {
            let summary = import_as(edge, &path, Default::default(), cluster)
                .await
                .unwrap();
            assert_eq!(summary.stored, stored, "{cluster}");
        }
    }
}

#[tokio::test]
async fn a_lost_answer_is_asked_for_again() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 900);
    let edge = Arc::new(FakeEdge {
        lose_first_answer: true,
        ..FakeEdge::default()
    });
    let summary = import(&edge, &path).await.unwrap();
    assert_eq!(
        (summary.stored, summary.duplicate, summary.refused),
        (0, 899, 1)
    );
}

/// An import survives a freeze or a restore, which take minutes, but soon gives up on a wrong edge.
#[tokio::test]
async fn an_edge_that_took_records_is_waited_for_and_no_other() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(&folder, 5500);
    let edge = Arc::new(FakeEdge {
        takes_nothing: 3..11,
        ..FakeEdge::default()
    });

    let begun = Instant::now();
    let summary = import(&edge, &path).await.unwrap();
    assert_eq!((summary.unknown, summary.stored), (0, 5499));
    assert!(begun.elapsed() > Duration::from_millis(600), "it waited");

    let wrong = Arc::new(FakeEdge {
        takes_nothing: 0..u32::MAX,
        ..FakeEdge::default()
    });
    let failure = import(&wrong, &file(&folder, 1)).await.unwrap_err();
    assert_eq!(failure.kind, FailureKind::Unreachable, "nothing was sent");
}
