//! Tests that the inbox keeps its cases, reports damage, and reads what earlier releases stored.

use std::path::Path;
use std::time::Duration;

use bailiwick_case::RequestKey;
use bailiwick_case::part::{PAST_YEARS, Part, SENDER_KEPT};
use bailiwick_testkit::parties::name;

use super::load::HEADER;
use super::testing::{MONDAY, enter, open_at};
use super::*;

const KEPT_AFTER_CLOSING: Duration = Duration::from_hours(30 * 24);
const YEAR: Duration = Duration::from_hours(366 * 24);

fn open(data: &Path, seeds: &[u8]) -> Inbox {
    let keys = seeds
        .iter()
        .map(|seed| DecapsulationKey::from_bytes(&[*seed; 32]));
    Inbox::open(data, keys.collect(), 3 * CASE_BYTES).expect("an inbox")
}

fn add(inbox: &Inbox, file: &[u8]) -> Option<Digest> {
    inbox
        .add(String::new(), MONDAY, &[file.to_vec()])
        .expect("a disk")
}

#[test]
fn closed_arrivals_take_room_until_they_are_deleted() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let scan = vec![7; CASE_BYTES as usize];
    let inbox = open(data.path(), &[1]);
    let id = add(&inbox, &scan).expect("room");
    inbox.update(id, |arrival| arrival.closed_at = Some(MONDAY))?;
    assert_eq!(add(&inbox, b"another"), None);

    let inbox = open(data.path(), &[1]);
    assert_eq!(add(&inbox, b"another"), None, "after a restart");
    assert_eq!(add(&inbox, &scan), Some(id), "known files need no room");
    inbox.update(id, |arrival| arrival.closed_at = Some(MONDAY))?;
    inbox.forget_closed(KEPT_AFTER_CLOSING, MONDAY.plus(KEPT_AFTER_CLOSING))?;
    assert!(add(&inbox, b"another").is_some());
    Ok(())
}

#[test]
fn an_arrival_survives_a_restart_and_is_unreadable_without_the_key() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let files = [b"account-4711".to_vec(), b"a map".to_vec()];
    let id = open(data.path(), &[1])
        .add("account-4711".to_owned(), MONDAY, &files)?
        .expect("room");
    for entry in std::fs::read_dir(data.path().join(format!("inbox/{id}")))? {
        let stored = std::fs::read(entry?.path())?;
        assert!(!String::from_utf8_lossy(&stored).contains("account-4711"));
    }

    let stranger = open(data.path(), &[2]);
    assert!(stranger.get(id).is_none() && stranger.unreadable == 1);

    let inbox = open(data.path(), &[2, 1]);
    assert_eq!(inbox.file(id, &sha256(&files[1]))?, files[1]);
    let swapped = [files[1].clone(), files[0].clone()];
    assert_eq!(
        inbox.add(String::new(), MONDAY.plus(KEPT_AFTER_CLOSING), &swapped)?,
        Some(id)
    );
    assert_eq!(
        inbox.get(id).map(|arrival| arrival.received_at),
        Some(MONDAY)
    );
    Ok(())
}

#[test]
fn originals_stay_when_their_case_file_is_lost() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let inbox = open(data.path(), &[1]);
    let [lost, half_deleted] = [b"one", b"two"].map(|file| add(&inbox, file).expect("room"));
    inbox.mark_unwanted(half_deleted)?;
    for id in [lost, half_deleted] {
        inbox.remove_file(id, CASE)?;
    }
    let inbox = open(data.path(), &[1]);
    assert_eq!(
        (inbox.read(lost, "0")?, inbox.unreadable),
        (b"one".to_vec(), 1)
    );
    assert!(inbox.read(half_deleted, "0").is_err());
    Ok(())
}

#[test]
fn an_earlier_time_of_arrival_corrects_a_waiting_arrival() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let inbox = open(data.path(), &[1]);
    let id = add(&inbox, b"one").expect("room");
    let earlier = Timestamp(MONDAY.0 - 1);
    inbox.add(String::new(), earlier, &[b"one".to_vec()])?;
    assert_eq!(inbox.get(id).expect("an arrival").received_at, earlier);
    Ok(())
}

#[test]
fn only_an_arrival_that_was_closed_a_month_ago_is_deleted() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let inbox = open(data.path(), &[1]);
    let waiting = add(&inbox, b"one").expect("room");
    let closed = add(&inbox, b"two").expect("room");
    inbox.update(closed, |arrival| arrival.closed_at = Some(MONDAY))?;
    inbox.forget_closed(KEPT_AFTER_CLOSING, MONDAY.plus(KEPT_AFTER_CLOSING / 2))?;
    assert!(inbox.get(closed).is_some());
    inbox.forget_closed(KEPT_AFTER_CLOSING, MONDAY.plus(KEPT_AFTER_CLOSING))?;
    let inbox = open(data.path(), &[1]);
    assert!(inbox.get(closed).is_none() && inbox.get(waiting).is_some());
    Ok(())
}

fn reopen(data: &Path) -> io::Result<Inbox> {
    open_at(data, 1, MONDAY.plus(YEAR))
}

#[test]
fn a_failed_write_changes_no_reply() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let inbox = reopen(data.path())?;
    let (id, request) = enter(&inbox, 1, false)?;
    // A folder in place of the temporary file makes every write fail.
    std::fs::create_dir(data.path().join(format!("inbox/{id}/case.new")))?;
    assert!(inbox.note_sent(request, &name("mila"), MONDAY).is_err());
    assert!(inbox.is_due(request) && reopen(data.path())?.is_due(request));
    Ok(())
}

#[test]
fn only_the_parts_outlive_a_case_and_not_for_ever() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let inbox = reopen(data.path())?;
    let (id, request) = enter(&inbox, 1, true)?;
    let part = inbox.part(request);
    assert!(
        inbox
            .get(id)
            .expect("the case")
            .parts
            .keys()
            .eq([&request.1])
    );

    inbox.remove(id)?;
    let inbox = reopen(data.path())?;
    assert_eq!((inbox.measure(|_| true).0, inbox.part(request)), (0, part));
    assert!(!data.path().join(format!("inbox/{id}")).exists());

    for (later, has_sender, has_line) in [
        (YEAR, true, true),
        (SENDER_KEPT, false, true),
        (YEAR * (PAST_YEARS + 1), false, true),
        (YEAR * (PAST_YEARS + 2), false, false),
    ] {
        inbox.forget_closed(KEPT_AFTER_CLOSING, MONDAY.plus(later))?;
        let part = reopen(data.path())?.part(request);
        let replied_at = part.facts.and_then(|facts| facts.replied_at);
        let found = (part.sent.is_some(), replied_at);
        assert_eq!(found, (has_sender, has_line.then_some(MONDAY)));
    }

    assert!(!inbox.part_path(request).exists());
    assert!(reopen(data.path())?.faults().is_empty());
    Ok(())
}

#[test]
fn a_part_returns_to_a_case_that_can_be_read_again() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let (id, request) = enter(&open_at(data.path(), 1, MONDAY)?, 1, false)?;
    let later = MONDAY.plus(YEAR);
    let stranger = open_at(data.path(), 2, later)?;
    assert_eq!(stranger.complete_since(later), later);
    stranger.note_sent(request, &name("noah"), later)?;
    let inbox = reopen(data.path())?;
    let part = &inbox.get(id).expect("the case").parts[&request.1];
    assert!(!part.is_due && part.sent_at() == Some(later) && part.facts.is_some());
    assert!(inbox.look(|cases| cases.lone().is_empty()) && inbox.faults().is_empty());
    assert_eq!(inbox.complete_since(later), MONDAY);
    Ok(())
}

#[test]
fn every_loss_is_reported_until_an_operator_has_dealt_with_it() -> io::Result<()> {
    for loss in ["part", "changed part", "case", "inbox", "header"] {
        let folder = tempfile::tempdir()?;
        let data = folder.path();
        let inbox = open_at(data, 1, MONDAY)?;
        let (expired, lone) = enter(&inbox, 1, true)?;
        let (id, _) = enter(&inbox, 2, false)?;
        inbox.remove(expired)?;

        let part = inbox.part_path(lone);
        match loss {
            "part" => std::fs::remove_file(part)?,
            "changed part" => {
                let changed = std::fs::read_to_string(&part)?.replace("mila", "milo");
                std::fs::write(part, changed)?;
            }
            "case" => std::fs::remove_dir_all(data.join(format!("inbox/{id}")))?,
            "inbox" => std::fs::remove_dir_all(data.join("inbox"))?,
            _ => std::fs::remove_file(data.join(HEADER))?,
        }

        reopen(data)?;
        let inbox = reopen(data)?;
        assert_eq!(inbox.complete_since(MONDAY), MONDAY.plus(YEAR), "{loss}");
        assert_eq!(inbox.is_due(lone), loss == "changed part", "{loss}");

        let [fault] = &inbox.faults()[..] else {
            panic!("not one fault for the {loss}");
        };
        std::fs::remove_file(fault.split_once("delete ").expect("a path").1)?;
        assert!(reopen(data)?.faults().is_empty(), "{loss}");
    }

    Ok(())
}

/// Builds a data folder as release 1.1.0 wrote it. Returns its requests with their parts and future
/// files: one whose reply is due, one that was answered, and one whose case has been deleted.
fn folder_of_1_1_0(data: &Path) -> io::Result<Vec<(RequestKey, Part, PathBuf)>> {
    let inbox = open_at(data, 1, MONDAY)?;
    let [mut letters, mut sent] = [String::new(), String::new()];
    let mut book = format!("\n{}", serde_json::json!({ "began": MONDAY }));
    let mut parts = Vec::new();
    for number in 1..=3 {
        let (id, (place, request)) = enter(&inbox, number, number > 1)?;
        let part = inbox.part((place, request));
        if part.is_due {
            letters += &format!("{place} {request}\n");
        } else {
            sent += &format!("{place} {request} {MONDAY} mila\n");
        }

        book += &format!(
            "\n{}",
            serde_json::json!({ "request": [request, part.facts] })
        );

        let mut case = serde_json::json!(inbox.get(id));
        case.as_object_mut().expect("a case").remove("parts");
        inbox.write(id, CASE, case.to_string().as_bytes())?;

        let mut file = data.join(format!("inbox/{id}/{CASE}"));
        if number == 3 {
            std::fs::remove_dir_all(data.join(format!("inbox/{id}")))?;
            file = inbox.part_path((place, request));
        }

        parts.push(((place, request), part, file));
    }

    std::fs::remove_file(data.join(HEADER))?;
    for (name, text) in [("letters", letters), ("sent", sent), ("order-book", book)] {
        std::fs::write(data.join(name), text)?;
    }

    Ok(parts)
}

#[test]
fn the_old_lists_move_into_the_cases_wherever_a_crash_interrupts_that() -> io::Result<()> {
    const LISTS: [&str; 3] = ["letters", "sent", "order-book"];
    for step in 0..6 {
        let folder = tempfile::tempdir()?;
        let data = folder.path();
        let parts = folder_of_1_1_0(data)?;
        let lists = LISTS.map(|name| std::fs::read(data.join(name)).expect("a list"));
        if let Some((_, _, file)) = parts.get(step) {
            // The migration fails when it comes to this request.
            std::fs::create_dir(file.with_added_extension("new"))?;
            assert!(reopen(data).is_err(), "step {step}");
            std::fs::remove_dir(file.with_added_extension("new"))?;
        } else {
            // The migration has deleted only some of the lists.
            reopen(data)?;
            for (name, list) in LISTS.iter().zip(&lists).skip(step - parts.len()) {
                std::fs::write(data.join(name), list)?;
            }
        }

        reopen(data)?;
        assert!(LISTS.iter().all(|name| !data.join(name).exists()));
        let inbox = reopen(data)?;
        for (request, part, _) in &parts {
            assert_eq!(inbox.part(*request), *part, "step {step}");
        }

        assert_eq!(inbox.due_replies(), [parts[0].0].into());
        assert_eq!(
            (inbox.began_at, inbox.look(|cases| cases.lone().len())),
            (MONDAY, 1)
        );
        assert!(inbox.faults().is_empty(), "step {step}");
    }

    Ok(())
}

#[test]
fn damaged_old_lists_are_reported_and_lose_no_duty() -> io::Result<()> {
    let folder = tempfile::tempdir()?;
    let data = folder.path();
    let parts = folder_of_1_1_0(data)?;
    std::fs::write(data.join("letters"), "\0\0")?;
    std::fs::rename(data.join("sent"), data.join("sent.written"))?;

    let book = std::fs::read(data.join("order-book"))?;
    std::fs::write(data.join("order-book"), &book[..book.len() - 9])?;
    for _ in 0..2 {
        let inbox = reopen(data)?;
        assert_eq!(inbox.due_replies(), [parts[0].0].into());
        assert_eq!(inbox.part(parts[1].0).facts, parts[1].1.facts);
        assert_eq!(
            (inbox.began_at, inbox.faults().len()),
            (MONDAY.plus(YEAR), 3)
        );
    }

    Ok(())
}

#[test]
fn a_later_format_is_left_alone() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let header = data.path().join(HEADER);
    checked::write(&header, &serde_json::json!({ "version": 4 }))?;
    let written = std::fs::read(&header)?;
    let error = reopen(data.path()).err().expect("an error");
    assert!(error.to_string().contains("has format version 4"));
    assert_eq!(std::fs::read(header)?, written);
    Ok(())
}
