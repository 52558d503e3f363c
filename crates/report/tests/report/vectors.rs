//! docs/vectors/report, a small report as this code makes it, and docs/vectors/report-8ef5708, one as release 8ef5708
//! made it: its leaves name cases and users. Both are what their logs say.
#![allow(clippy::unwrap_used, reason = "a failed unwrap is a failed test")]

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::step::{CaseStep, CountedStep};
use bailiwick_envelope::tally::{
    AskedCategory, CaseClass, CaseEvent as Event, CaseEvents, OpenCases,
};
use bailiwick_envelope::ticket::{DRILL, TicketPriority};
use bailiwick_envelope::total::{CROWD, Disclosed, QuarterTotal};
use bailiwick_report::tables::Rules;
use bailiwick_report::{Checked, Openings, Part, Tables, check, check_totals};
use bailiwick_tlog::{
    Checkpoint, LogPolicy, MerkleTree, NoteVerifier, SignedCheckpoint, cosign, leaf_hash,
    sign_checkpoint,
};
use bailiwick_types::{Digest, Quarter};
use ed25519_dalek::SigningKey;

/// Set, it writes the vectors again: a change of them is a change of the format.
const WRITE: &str = "BAILIWICK_TESTS_WRITE_VECTORS";
const ORIGIN: &str = "log.example/FR";
/// Two of them must cosign.
const WITNESSES: [&str; 3] = ["first.example", "second.example", "third.example"];

fn vectors(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../docs/vectors")
        .join(name)
}

fn quarter() -> Quarter {
    "2026-Q4".parse().unwrap()
}

fn key(number: u8) -> SigningKey {
    SigningKey::from_bytes(&[number; 32])
}

/// The text of the policy that believes the log.
fn policy() -> String {
    let log = NoteVerifier::ed25519(ORIGIN, key(1).verifying_key()).unwrap();
    let mut text = format!("log {log}\n");
    for (number, name) in (2..).zip(WITNESSES) {
        let witness = NoteVerifier::cosigner(name, key(number).verifying_key()).unwrap();
        text += &format!("witness {name} {witness}\n");
    }
    let names = WITNESSES.join(" ");
    text + &format!("group all-three 2 {names}\nquorum all-three\n")
}

fn class(forum: &str, instrument: &str) -> CaseClass {
    CaseClass {
        forum: forum.parse().unwrap(),
        instrument: Some(instrument.parse().unwrap()),
        category: Some(AskedCategory::Identification),
        priority: Some(TicketPriority::High),
    }
}

fn step(class: &CaseClass, events: &[Event], minutes: u32) -> CountedStep {
    let refusal = events
        .contains(&Event::Refused)
        .then_some(RefusalCode::Overbroad);
    CountedStep::new(class.clone(), CaseEvents::of(events), refusal, minutes)
}

/// A quarter: twelve French orders of which eleven are answered, about ten users, a German one, and a drill.
fn log() -> Vec<OpenedLeaf> {
    let (france, germany, drill) = (
        class("FR", "requisition"),
        class("DE", "order"),
        class("FR", DRILL),
    );
    let mut steps = vec![(step(&germany, &[Event::Received, Event::Refused], 600), 1)];
    steps.push((step(&france, &[Event::Received], 0), CROWD + 2));
    for (minutes, times) in [(5, 1), (95, CROWD)] {
        steps.push((
            step(&france, &[Event::Authenticated, Event::Approved], minutes),
            times,
        ));
    }
    steps.push((step(&france, &[Event::Disclosed], 0), CROWD + 1));
    steps.push((
        step(
            &drill,
            &[Event::Received, Event::Approved, Event::Disclosed],
            61,
        ),
        1,
    ));

    let mut contents = vec![
        LeafContent::Genesis {
            origin: ORIGIN.to_owned(),
        },
        LeafContent::ReportPeriod(quarter()),
    ];
    for (case, (counted, times)) in (0..).zip(&steps) {
        let is_disclosed = counted.events.contains(Event::Disclosed);
        let (records, users) = if is_disclosed { (3, 1) } else { (0, 0) };
        let step = CaseStep {
            case,
            counted: counted.clone(),
            records,
            users,
        };
        let each = vec![LeafContent::CaseStep(Box::new(step)); *times as usize];
        contents.extend(each);
    }
    let row = |class: &CaseClass, (pending, untold), disclosed| QuarterTotal::Class {
        class: class.clone(),
        open: OpenCases {
            pending,
            untold,
            preserved: 0,
        },
        disclosed,
    };
    let disclosed = Disclosed {
        users: u64::from(CROWD) + 1,
        records: 3 * (u64::from(CROWD) + 1),
    };
    let mut totals: Vec<_> = steps
        .into_iter()
        .map(|(step, times)| QuarterTotal::Steps { step, times })
        .collect();
    totals.extend([
        row(&germany, (0, 0), None),
        row(&france, (1, CROWD + 1), Some(disclosed)),
        row(&drill, (0, 1), None),
        QuarterTotal::Country {
            forum: france.forum,
            users: CROWD,
        },
    ]);
    let leaves = totals.len() as u32;
    totals.insert(0, QuarterTotal::Begin { leaves });
    contents.extend(
        totals
            .into_iter()
            .map(|total| LeafContent::QuarterTotal(Box::new(total))),
    );
    contents.push(LeafContent::ReportPeriod(quarter().next()));
    let leaf = |(number, content)| OpenedLeaf::new(quarter().begin(), content, &[9; 32], number);
    (0..).zip(contents).map(leaf).collect()
}

/// A checkpoint over all of a log, with every signature that it can have.
fn checkpoint(log: &[OpenedLeaf]) -> String {
    let tree: MerkleTree = log.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
    let checkpoint = Checkpoint::new(ORIGIN, tree.len(), tree.root()).unwrap();
    let signature = sign_checkpoint(ORIGIN, &key(1), &checkpoint).unwrap();
    let mut note = SignedCheckpoint::new(checkpoint.clone(), signature).unwrap();
    for (number, name) in (2..).zip(WITNESSES) {
        let cosignature = cosign(name, &key(number), &checkpoint, 1_800_000_000).unwrap();
        note.add_signature(cosignature).unwrap();
    }
    note.to_text()
}

/// What opened leaves count, under the checkpoint that they name.
fn part(openings: &Openings) -> Part {
    let note = SignedCheckpoint::parse(&openings.heading.checkpoint).unwrap();
    let (size, root) = (note.checkpoint().size, note.checkpoint().root);
    let (log_size, log_root) = openings.tree(size, &Digest(root)).unwrap();
    Part {
        counts: openings.counts().unwrap(),
        log_size,
        log_root,
    }
}

fn made() -> BTreeMap<String, String> {
    let (log, whose) = (log(), ("FR".parse().unwrap(), quarter()));
    assert_eq!(check_totals(&log), Ok(()));
    let mut openings = Openings::of_log(whose, (ORIGIN, &checkpoint(&log)), &log).unwrap();
    let tables = Tables::of(quarter(), &[part(&openings)], &Rules::new());
    openings.withhold(&BTreeSet::new());
    let mut files: BTreeMap<String, String> = tables
        .files()
        .into_iter()
        .map(|(name, text)| (name.to_owned(), text))
        .collect();
    files.insert("openings/FR.jsonl".to_owned(), openings.to_text());
    files.insert("policy".to_owned(), policy());
    files
}

/// Reads a committed report, and verifies its checkpoint as `bailiwick report verify` does.
fn published(folder: &Path) -> (Openings, BTreeMap<String, String>) {
    let read = |name: &str| std::fs::read_to_string(folder.join(name)).unwrap();
    let openings = Openings::parse(&read("openings/FR.jsonl")).unwrap();
    let policy = LogPolicy::parse(&read("policy")).unwrap();
    let note = SignedCheckpoint::parse(&openings.heading.checkpoint).unwrap();
    policy.verify(&note, 1_800_000_000).unwrap();
    let files = ["report.csv", "report.json", "short.csv", "index.html"]
        .map(|name| (name.to_owned(), read(name)));
    (openings, files.into())
}

fn checked(folder: &Path) -> (Openings, Checked) {
    let (openings, files) = published(folder);
    let checked = check(&files, &[part(&openings)]).unwrap();
    (openings, checked)
}

#[test]
fn committed_vectors_are_what_the_code_makes() {
    let folder = vectors("report");
    for (name, text) in made() {
        let path = folder.join(name);
        if std::env::var_os(WRITE).is_some() {
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(&path, &text).unwrap();
        }
        let committed = std::fs::read_to_string(&path).unwrap_or_default();
        assert_eq!(
            committed,
            text,
            "{}: set {WRITE} to write it",
            path.display()
        );
    }
    let (openings, checked) = checked(&folder);
    assert!(!openings.has_tags() && checked.auditors_only.is_empty());
}

/// A report that was published by the first release is verified as long as there are reports.
#[test]
fn a_released_report_is_verified_as_before() {
    let (openings, checked) = checked(&vectors("report-8ef5708"));
    assert!(openings.has_tags() && checked.auditors_only.is_empty());
    let short = checked.tables.short.csv();
    assert!(short.contains("France,2026-Q4,2,2\n"), "{short}");
}

/// Its page had another look, and later ones of that look name another command. A number that is changed on one is found.
#[test]
fn a_published_page_is_checked_as_it_was_drawn() {
    let (openings, mut files) = published(&vectors("report-8ef5708"));
    let parts = [part(&openings)];
    let mut change = |from: &str, to: &str| {
        let page = files.get_mut("index.html").unwrap();
        assert!(page.contains(from), "{from}");
        *page = page.replacen(from, to, 1);
        check(&files, &parts).map(drop)
    };
    let later = "verify . --trust trust.toml</code> in the folder of this report. The file trust.toml says whose \
                 signatures you believe: ask the committees for theirs.";
    assert_eq!(change("verify FOLDER</code>", later), Ok(()));
    let changed = change("<b>2</b>answered", "<b>1</b>answered").unwrap_err();
    assert_eq!(changed.row, "line 13");
}
