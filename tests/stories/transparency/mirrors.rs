//! Tests an auditor's mirror of a log with 10,000 leaves. Any change to a single leaf must be
//! detected and identified.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_client::mirror::{
    Finding, LogFolder, MirrorError, Mirrored, Source, Verdict, check, mirror,
};
use bailiwick_tests::published::{
    ORIGIN, WITNESSES, checkpoint, leaves, policy, policy_text, publish, serve, write_entries,
};
use bailiwick_tests::scrape::promised;
use bailiwick_tlog::{
    Change, Checkpoint, ForkProof, LogPolicy, SignedCheckpoint, TreeEdge, leaf_hash,
    sign_checkpoint,
};
use rustix::process::{Pid, Signal, kill_process};

#[cfg(feature = "tools")]
use super::second_implementation::second_implementation;

const LEAVES: u64 = 10_000;
const NOON: u64 = 1_800_000_000;

async fn look(log: &Path, copy: &Path) -> anyhow::Result<Result<Mirrored, MirrorError>> {
    look_at(&log.display().to_string(), copy).await
}

async fn look_at(place: &str, copy: &Path) -> anyhow::Result<Result<Mirrored, MirrorError>> {
    let source = Source::open(place)?;
    Ok(mirror(&source, &LogFolder::new(copy), &policy()?, NOON).await)
}

fn copy_folder(from: &Path, to: &Path) -> anyhow::Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let to = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_folder(&entry.path(), &to)?
        } else {
            std::fs::copy(entry.path(), to)?;
        }
    }
    Ok(())
}

/// Returns the leaves with one leaf edited, removed, inserted or exchanged, each with the finding
/// that an auditor should get.
fn changed(honest: &[Vec<u8>], at: usize, with: usize) -> Vec<(Vec<Vec<u8>>, Finding)> {
    let index = at as u64;
    let mut edited = honest.to_vec();
    edited[at] = b"another".to_vec();

    let mut removed = honest.to_vec();
    removed.remove(at);
    let mut inserted = honest.to_vec();
    inserted.insert(at, b"another".to_vec());

    let mut exchanged = honest.to_vec();
    exchanged.swap(at, with);
    let first = at.min(with) as u64;
    let second = at.max(with) as u64;

    vec![
        (edited, Finding::Leaves(Change::Edited { index })),
        (removed, Finding::Leaves(Change::Removed { index })),
        (inserted, Finding::Leaves(Change::Inserted { index })),
        (
            exchanged,
            Finding::Leaves(Change::Exchanged { first, second }),
        ),
    ]
}

/// A leaf of the auditor's own copy is changed. The check needs no network, and identifies the
/// leaf. If the hash tiles were rebuilt too, it names the two checkpoints between which the change
/// lies.
#[tokio::test]
async fn a_changed_leaf_of_a_copy_is_named_without_a_network() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = folder.path().join("log");
    let copy = folder.path().join("copy");
    let honest = leaves(LEAVES);
    for size in [4_000, 7_000, LEAVES] {
        publish(&log, &honest[..size as usize], NOON)?;
        look(&log, &copy).await??;
    }

    let found_in =
        |copy: &Path| anyhow::Ok(check(&LogFolder::new(copy), &policy()?, NOON)?.findings);
    ensure!(
        found_in(&copy)?.is_empty(),
        "the honest copy holds: {:?}",
        found_in(&copy)?
    );

    let cut = folder.path().join("cut");
    copy_folder(&copy, &cut)?;
    let shorter = &honest[..honest.len() - 1];
    write_entries(&LogFolder::new(&cut), shorter)?;
    std::fs::rename(
        cut.join("tile/entries/039.p/15"),
        cut.join("tile/entries/039.p/16"),
    )?;

    let found = LEAVES - 1;
    let signed = LEAVES;
    let findings = found_in(&cut)?;
    ensure!(findings == [Finding::Cut { found, signed }], "{findings:?}");

    let last = honest.len() - 4;
    for (at, with) in [
        (0, 9_999),
        (255, 256),
        (last, 17),
        (rand::random_range(1..last), 0),
    ] {
        for (number, (leaves, expected)) in changed(&honest, at, with).into_iter().enumerate() {
            let spoilt = folder.path().join(format!("spoilt-{at}-{number}"));
            copy_folder(&copy, &spoilt)?;

            // A copy has only the bundles for its size, so leaves that were pushed beyond it are
            // lost.
            let kept = &leaves[..leaves.len().min(honest.len())];
            write_entries(&LogFolder::new(&spoilt), kept)?;

            if kept.len() < honest.len() {
                std::fs::remove_file(spoilt.join("tile/entries/039.p/16"))?;
                std::fs::rename(
                    spoilt.join("tile/entries/039.p/15"),
                    spoilt.join("tile/entries/039.p/16"),
                )?;
            }

            let findings = found_in(&spoilt)?;
            ensure!(
                findings == [expected.clone()],
                "{at}, {expected:?}: {findings:?}"
            );

            // Repeat the change as an attacker who can rebuild the tiles, but has no signing key.
            let first = match expected {
                Finding::Leaves(Change::Edited { index } | Change::Inserted { index }) => index,
                Finding::Leaves(Change::Exchanged { first, .. }) => first,
                _ => continue,
            };

            let note = std::fs::read(spoilt.join("checkpoint"))?;
            publish(&spoilt, kept, NOON)?;
            std::fs::write(spoilt.join("checkpoint"), note)?;

            let findings = found_in(&spoilt)?;
            let [Finding::Between { from, to }] = findings[..] else {
                anyhow::bail!("{at}: {findings:?}");
            };

            ensure!(
                (from..to).contains(&first) && to - from <= 4_000,
                "{first}: {from} to {to}"
            );
            std::fs::remove_dir_all(&spoilt)?;
        }
    }

    Ok(())
}

/// Other log servers compress their bundles, and remove a partial tile once the full one exists. A
/// mirror keeps its own partial tiles until then, because readers at an earlier checkpoint need
/// them.
#[tokio::test]
async fn packed_bundles_and_missing_partial_tiles_are_read() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = folder.path().join("log");
    let honest = leaves(600);
    publish(&log, &honest, NOON)?;

    let place = serve(&log).await?;
    let copies = [folder.path().join("web"), folder.path().join("files")];
    let partial =
        |copy: &Path, width: u64| copy.join(format!("tile/entries/001.p/{width}")).exists();
    for size in [300_u64, 400, 600] {
        let mut tree = TreeEdge::default();
        honest[..size as usize]
            .iter()
            .for_each(|leaf| drop(tree.push(leaf_hash(leaf))));

        // Serve an older checkpoint, as a cache might.
        std::fs::write(
            log.join("checkpoint"),
            checkpoint(&tree, 3, NOON)?.to_text(),
        )?;

        for (copy, place) in copies.iter().zip([&place, &log.display().to_string()]) {
            ensure!(look_at(place, copy).await??.checkpoint.checkpoint().size == size);
            let checked = check(&LogFolder::new(copy), &policy()?, NOON)?;
            ensure!(checked.verdict() == Verdict::Holds, "{size}: {checked:?}");
            let kept = [partial(copy, 44), partial(copy, 144)];
            ensure!(kept == [size < 600, size == 400], "{size}: {kept:?}");
        }
    }

    Ok(())
}

/// A served copy also exposes the tiles of earlier checkpoints, and wider ones. The check must
/// cover those too.
#[cfg(feature = "tools")]
#[tokio::test]
async fn tiles_of_earlier_checkpoints_are_checked() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let at = |name: &str| folder.path().join(name);
    let log = at("log");
    let copy = at("copy");
    let believed = at("policy");
    std::fs::write(&believed, policy_text()?)?;

    let honest = leaves(400);
    for size in [300, 400] {
        publish(&log, &honest[..size], NOON)?;
        look(&log, &copy).await??;
    }

    // An interrupted mirroring run leaves full tiles next to the partial ones.
    publish(&log, &leaves(512), NOON)?;
    let narrower = ["tile/entries/001.p/44", "tile/0/001.p/44"];
    let wider = ["tile/entries/001", "tile/0/001"];
    for name in wider {
        std::fs::copy(log.join(name), copy.join(name))?;
    }

    let (holds, said) = second_implementation(&copy, &believed)?;
    ensure!(holds, "{said}");
    for name in narrower.into_iter().chain(wider) {
        let path = copy.join(name);
        let right = std::fs::read(&path)?;
        let mut spoilt = right.clone();
        spoilt[9] ^= 1;
        std::fs::write(&path, spoilt)?;

        let findings = check(&LogFolder::new(&copy), &policy()?, NOON)?.findings;
        ensure!(findings == [Finding::Tile(name.parse()?)], "{findings:?}");
        let (holds, said) = second_implementation(&copy, &believed)?;
        ensure!(!holds && said.contains(name), "{said}");
        std::fs::write(&path, right)?;
    }

    Ok(())
}

/// The signatures of every checkpoint in a copy are verified. Only checkpoints that the log has
/// signed count as evidence against it.
#[tokio::test]
async fn checkpoints_of_a_copy_are_verified_one_by_one() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = folder.path().join("log");
    let copy = folder.path().join("copy");
    let honest = leaves(900);
    for size in [400, 900] {
        publish(&log, &honest[..size], NOON)?;
        look(&log, &copy).await??;
    }

    let spoilt = folder.path().join("spoilt");
    let with = |changes: &[(&str, String)]| {
        copy_folder(&copy, &spoilt)?;
        for (name, text) in changes {
            LogFolder::new(&spoilt).write(name, text.as_bytes())?;
        }
        let checked = check(&LogFolder::new(&spoilt), &policy()?, NOON)?;
        std::fs::remove_dir_all(&spoilt)?;
        anyhow::Ok(checked)
    };

    let honest_one = with(&[])?;
    ensure!(
        honest_one.findings.is_empty() && honest_one.unsigned == 0,
        "{honest_one:?}"
    );

    let old = "checkpoints/400";

    // A different tree of that size proves a fork if the log signed it, and otherwise nothing.
    let mut tree = TreeEdge::default();
    (0..400_u32).for_each(|index| drop(tree.push(leaf_hash(&index.to_be_bytes()))));

    let forked = checkpoint(&tree, 3, NOON)?;
    let found = with(&[(old, forked.to_text())])?.findings;
    ensure!(found == [Finding::Remembered { size: 400 }], "{found:?}");

    let stranger = ed25519_dalek::SigningKey::from_bytes(&[99; 32]);
    let unsigned = sign_checkpoint("stranger", &stranger, forked.checkpoint())?;
    let unsigned = SignedCheckpoint::new(forked.checkpoint().clone(), unsigned)?;
    let checked = with(&[(old, unsigned.to_text())])?;
    ensure!(
        checked.findings == [Finding::Unsigned(old.to_owned())],
        "{checked:?}"
    );
    ensure!(checked.unsigned == 1 && checked.verdict() == Verdict::Unproven);

    // If the copy's own tree is unsigned, an earlier checkpoint shows that the copy was changed,
    // without blaming the log.
    let mut other = honest[..900].to_vec();
    other[500] = b"another".to_vec();

    let rebuilt = folder.path().join("rebuilt");
    copy_folder(&copy, &rebuilt)?;
    let note = publish(&rebuilt, &other, NOON)?;
    let stranger_signs = |note: &SignedCheckpoint| -> anyhow::Result<String> {
        let line = sign_checkpoint("stranger", &stranger, note.checkpoint())?;
        Ok(SignedCheckpoint::new(note.checkpoint().clone(), line)?.to_text())
    };
    std::fs::write(rebuilt.join("checkpoint"), stranger_signs(&note)?)?;

    let checked = check(&LogFolder::new(&rebuilt), &policy()?, NOON)?;
    let between = Finding::Between { from: 400, to: 900 };
    ensure!(checked.findings.contains(&between), "{checked:?}");
    ensure!(checked.verdict() == Verdict::Changed, "{checked:?}");

    // If no checkpoint has a valid signature, the verdict is that the log policy does not match.
    std::fs::remove_dir_all(rebuilt.join("checkpoints"))?;
    let checked = check(&LogFolder::new(&rebuilt), &policy()?, NOON)?;
    ensure!(checked.verdict() == Verdict::OtherPolicy, "{checked:?}");

    // An unreadable checkpoint file is reported, and the rest is still checked.
    let found = with(&[(old, "nothing\n".to_owned())])?.findings;
    ensure!(found == [Finding::Unreadable(old.to_owned())], "{found:?}");

    // The copy has no leaves for larger checkpoints, so they are compared with each other.
    let mut first_fork = TreeEdge::default();
    let mut second_fork = TreeEdge::default();
    for index in 0..950_u32 {
        first_fork.push(leaf_hash(&index.to_be_bytes()));
        second_fork.push(leaf_hash(&index.to_le_bytes()));
    }

    let [first_fork, second_fork] = [
        checkpoint(&first_fork, 3, NOON)?,
        checkpoint(&second_fork, 3, NOON)?,
    ];
    let checked = with(&[("offered/950-a", first_fork.to_text())])?;
    ensure!(
        checked.findings.is_empty() && checked.unseen == [950],
        "{checked:?}"
    );

    let found = with(&[
        ("offered/950-a", first_fork.to_text()),
        ("offered/950-b", second_fork.to_text()),
    ])?;
    ensure!(
        found.findings == [Finding::Remembered { size: 950 }],
        "{found:?}"
    );

    let checked = with(&[("checkpoints/950", first_fork.to_text())])?;
    ensure!(checked.verdict() == Verdict::Behind, "{checked:?}");

    // One cosignature is invalid, but enough others are valid.
    let present = std::fs::read_to_string(copy.join("checkpoint"))?;
    let other = forked.to_text();
    let line = |text: &str| text.lines().last().unwrap_or_default().to_owned();
    let bad = present.replace(&line(&present), &line(&other));
    std::fs::write(log.join("checkpoint"), &bad)?;

    let mirrored = look(&log, &folder.path().join("fresh")).await??;
    ensure!(mirrored.falsely_signed == [WITNESSES[2]], "{mirrored:?}");
    let found = with(&[("checkpoint", bad)])?.findings;
    let signer = WITNESSES[2].to_owned();
    let file = "checkpoint".to_owned();
    ensure!(
        found == [Finding::BadSignature { file, signer }],
        "{found:?}"
    );

    // Saved evidence of a fork is verified: it either proves a fork or is reported as no evidence.
    let held = std::fs::read_to_string(copy.join(old))?;
    let evidence = |offered: String| [("fork/held", held.clone()), ("fork/offered", offered)];
    let found = with(&evidence(forked.to_text()))?.findings;
    ensure!(
        found == [Finding::Forked { sizes: (400, 400) }],
        "{found:?}"
    );

    for nothing in [unsigned.to_text(), held.clone()] {
        let found = with(&evidence(nothing))?.findings;
        ensure!(found == [Finding::NoEvidence], "{found:?}");
    }

    Ok(())
}

/// Checks the exit codes that docs/auditors/audit.md lists: for a valid copy, an invalid
/// cosignature among enough valid ones, a proven fork, another log's policy, and a file that is not
/// a policy.
#[tokio::test]
async fn a_check_ends_with_the_code_of_what_it_found() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let at = |name: &str| folder.path().join(name);
    let now = bailiwick_client::now().seconds();
    let note = publish(&at("log"), &leaves(300), now)?;
    let source = Source::open(&at("log").display().to_string())?;
    mirror(&source, &LogFolder::new(&at("copy")), &policy()?, now).await?;
    std::fs::write(at("policy"), policy_text()?)?;

    let other = other_policy("other.example/FR")?;
    std::fs::write(at("other"), &other)?;
    let several = other.replace("quorum none\n", &policy_text()?);
    std::fs::write(at("several"), several)?;
    std::fs::write(at("none"), "[[jurisdictions]]\n")?;

    let ended = |policy: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
        command.args(["log", "check"]).arg(at("copy"));
        let ended = command.arg("--policy").arg(at(policy)).output()?;
        let said = [ended.stdout, ended.stderr].concat();
        anyhow::Ok((ended.status.code(), String::from_utf8(said)?))
    };

    let expect = |policy: &str, code: i32, word: &str| {
        let (ended, said) = ended(policy)?;
        ensure!(
            ended == Some(code) && said.contains(word),
            "{policy}: {ended:?}: {said}"
        );
        anyhow::Ok(())
    };
    expect("policy", 0, "signature is valid")?;
    expect("policy", 0, "first.example, second.example, third.example")?;
    expect("several", 0, "signature is valid")?;
    expect("other", 2, "this policy does not fit")?;
    expect("none", 2, "is not a log policy")?;

    // A vault also signs with one of the log's keys under its own name. That must not be reported
    // as an unknown key.
    let mut signed = note.clone();
    for (name, seed) in [("vault-3", 1), ("stranger", 98)] {
        let key = ed25519_dalek::SigningKey::from_bytes(&[seed; 32]);
        signed.add_signature(sign_checkpoint(name, &key, note.checkpoint())?)?;
    }

    std::fs::write(at("copy/checkpoint"), signed.to_text())?;
    let (code, said) = ended("policy")?;
    let words = said.split_whitespace().collect::<Vec<_>>().join(" ");
    let expected = "also signed as vault-3 by keys not in the policy stranger checkpoints";
    ensure!(code == Some(0) && words.contains(expected), "{said}");

    let mut other = TreeEdge::default();
    (0..300_u32).for_each(|index| drop(other.push(leaf_hash(&index.to_be_bytes()))));
    let other = checkpoint(&other, 3, now)?.to_text();
    let line = |text: &str| text.lines().last().unwrap_or_default().to_owned();
    let bad = note
        .to_text()
        .replace(&line(&note.to_text()), &line(&other));
    std::fs::write(at("copy/checkpoint"), bad)?;

    expect(
        "policy",
        11,
        "the signature of third.example in checkpoint does not verify",
    )?;
    std::fs::write(at("copy/checkpoint"), note.to_text())?;
    LogFolder::new(&at("copy")).write("fork/held", note.to_text().as_bytes())?;
    std::fs::write(at("copy/fork/offered"), other)?;

    expect("policy", 10, "proves a fork")
}

/// Returns a log policy whose key is not the log's.
fn other_policy(origin: &str) -> anyhow::Result<String> {
    let key = ed25519_dalek::SigningKey::from_bytes(&[98; 32]).verifying_key();
    let key = bailiwick_tlog::NoteVerifier::ed25519(origin, key)?;
    Ok(format!("log {key}\nquorum none\n"))
}

/// A checkpoint can claim any size, whether or not it is signed. Checking and mirroring must stop
/// where the files end.
#[tokio::test]
async fn a_size_without_files_is_not_walked() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = folder.path().join("log");
    let copy = folder.path().join("copy");
    let note = publish(&log, &leaves(256), NOON)?;
    let found = 256;
    let signed = 1_u64 << 62;
    let key = ed25519_dalek::SigningKey::from_bytes(&[98; 32]);
    let claimed = Checkpoint::new(ORIGIN, signed, note.checkpoint().root)?;
    let signature = sign_checkpoint(ORIGIN, &key, &claimed)?;
    let claimed = SignedCheckpoint::new(claimed, signature)?;
    std::fs::write(log.join("checkpoint"), claimed.to_text())?;

    let of_signer = LogPolicy::parse(&other_policy(ORIGIN)?)?;
    let checked = check(&LogFolder::new(&log), &of_signer, NOON)?;
    ensure!(
        checked.findings.contains(&Finding::Cut { found, signed }),
        "{checked:?}"
    );
    ensure!(checked.verdict() == Verdict::Changed, "{checked:?}");

    let checked = check(&LogFolder::new(&log), &policy()?, NOON)?;
    ensure!(checked.verdict() != Verdict::Holds, "{checked:?}");

    // A damaged bundle makes the mirror remove what it has fetched.
    std::fs::write(log.join("tile/entries/001"), b"no bundle")?;
    let source = Source::open(&log.display().to_string())?;
    let mirrored = mirror(&source, &LogFolder::new(&copy), &of_signer, NOON).await;
    ensure!(mirrored.is_err(), "{mirrored:?}");
    ensure!(!copy.join("tile/entries/000").exists(), "a bundle was kept");
    Ok(())
}

/// The worst case: the log itself is rewritten, and all signers sign the new version. The mirrored
/// and the new checkpoint contradict each other, and together they prove the fork to any third
/// party.
#[tokio::test]
async fn a_rewritten_log_is_a_fork_with_both_checkpoints_as_evidence() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let honest = leaves(LEAVES);
    let at = rand::random_range(1..honest.len() - 20);
    for (number, (mut rewritten, expected)) in changed(&honest, at, at + 7).into_iter().enumerate()
    {
        let log = folder.path().join("log");
        let copy = folder.path().join(format!("{number}"));
        publish(&log, &honest, NOON)?;
        look(&log, &copy).await??;
        rewritten.extend(leaves(LEAVES + 50).split_off(honest.len()));
        std::fs::remove_dir_all(&log)?;
        publish(&log, &rewritten, NOON + 60)?;

        let Err(MirrorError::Forked(fork)) = look(&log, &copy).await? else {
            anyhow::bail!("{at}, {expected:?}: the fork was not seen");
        };

        let changes: Vec<Finding> = fork.changes.iter().copied().map(Finding::Leaves).collect();
        ensure!(changes == [expected], "{at}: {changes:?}");

        let read = |name: &str| {
            std::fs::read_to_string(copy.join("fork").join(name)).context(name.to_owned())
        };
        let held = SignedCheckpoint::parse(&read("held")?)?;
        let offered = SignedCheckpoint::parse(&read("offered")?)?;
        policy()?.verify(&held, NOON + 60)?;
        policy()?.verify(&offered, NOON + 60)?;

        let proof = ForkProof::parse(&read("proof")?).context("a proof")?;
        ensure!(proof.holds(&held, &offered), "it proves the fork");
        ensure!(!proof.holds(&offered, &offered), "and nothing else");

        // Mirroring stays blocked until a person has dealt with the evidence, even if the real log
        // returns.
        std::fs::remove_dir_all(&log)?;
        publish(&log, &honest, NOON + 60)?;
        ensure!(matches!(
            look(&log, &copy).await?,
            Err(MirrorError::ForkKept)
        ));

        std::fs::rename(copy.join("fork"), copy.join("seen"))?;
        ensure!(
            look(&log, &copy).await??.before == LEAVES,
            "the copy is what it was"
        );
    }

    Ok(())
}

/// A vault that was restored from an old copy shows a shorter log than before, and its mirrors
/// notice.
#[tokio::test]
async fn an_old_copy_and_a_cut_log_are_seen() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = folder.path().join("log");
    let copy = folder.path().join("copy");
    let honest = leaves(LEAVES);
    publish(&log, &honest, NOON)?;
    look(&log, &copy).await??;

    for size in [honest.len() - 1, 300] {
        publish(&log, &honest[..size], NOON + 60)?;
        let shorter = look(&log, &copy).await?;
        let Err(MirrorError::Shorter { held, offered }) = shorter else {
            anyhow::bail!("{size}: {shorter:?}");
        };
        ensure!((held, offered) == (LEAVES, size as u64));
    }

    // The log continues differently from there, and is still shorter than the mirror.
    let mut other = honest[..500].to_vec();
    other[499] = b"another".to_vec();
    std::fs::remove_dir_all(&log)?;
    publish(&log, &other, NOON + 60)?;

    let Err(MirrorError::Forked(fork)) = look(&log, &copy).await? else {
        anyhow::bail!("the fork was not seen");
    };

    ensure!(
        fork.changes == [Change::Edited { index: 499 }],
        "{:?}",
        fork.changes
    );

    let proof = std::fs::read_to_string(copy.join("fork/proof"))?;
    let proof = ForkProof::parse(&proof).context("a proof")?;
    ensure!(proof.holds(&fork.held, &fork.offered));
    Ok(())
}

/// A signed checkpoint that is offered without its leaves is kept, and compared once the log is
/// complete again.
#[cfg(feature = "tools")]
#[tokio::test]
async fn a_checkpoint_without_leaves_is_compared_later() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = folder.path().join("log");
    let copy = folder.path().join("copy");
    let honest = leaves(LEAVES + 50);
    publish(&log, &honest[..LEAVES as usize], NOON)?;
    look(&log, &copy).await??;

    let hidden = |history: &[Vec<u8>]| -> anyhow::Result<()> {
        std::fs::remove_dir_all(&log)?;
        publish(&log, history, NOON + 60)?;
        Ok(std::fs::remove_dir_all(log.join("tile"))?)
    };

    let shown = || -> anyhow::Result<()> {
        std::fs::remove_dir_all(&log)?;
        publish(&log, &honest, NOON + 60).map(drop)
    };
    let size = LEAVES as usize + 20;
    hidden(&honest[..size])?;
    ensure!(matches!(
        look(&log, &copy).await?,
        Err(MirrorError::Source(_))
    ));

    let mut other = honest[..size].to_vec();
    other[size - 1] = b"another".to_vec();
    hidden(&other)?;
    ensure!(matches!(
        look(&log, &copy).await?,
        Err(MirrorError::Source(_))
    ));
    ensure!(std::fs::read_dir(copy.join("offered"))?.count() == 2);

    // The two checkpoints contradict each other, even if the source goes back to the checkpoint
    // that the copy has.
    let stuck = folder.path().join("stuck");
    let believed = folder.path().join("policy");
    copy_folder(&copy, &stuck)?;
    std::fs::write(&believed, policy_text()?)?;

    let (holds, said) = second_implementation(&stuck, &believed)?;
    ensure!(
        !holds && said.contains("two trees of 10020 leaves"),
        "{said}"
    );

    std::fs::copy(copy.join("checkpoint"), log.join("checkpoint"))?;
    let looked = look(&log, &stuck).await?;
    ensure!(matches!(looked, Err(MirrorError::Forked(_))), "{looked:?}");

    let findings = check(&LogFolder::new(&stuck), &policy()?, NOON)?.findings;
    let sizes = (LEAVES + 20, LEAVES + 20);
    ensure!(findings == [Finding::Forked { sizes }], "{findings:?}");

    shown()?;
    let Err(MirrorError::Forked(fork)) = look(&log, &copy).await? else {
        anyhow::bail!("the other history was forgotten");
    };

    let proof = ForkProof::parse(&std::fs::read_to_string(copy.join("fork/proof"))?);
    ensure!(proof.context("a proof")?.holds(&fork.held, &fork.offered));
    std::fs::rename(copy.join("fork"), copy.join("seen"))?;
    look(&log, &copy).await??;
    ensure!(std::fs::read_dir(copy.join("offered"))?.count() == 0);
    Ok(())
}

/// An interrupted mirroring run resumes where it stopped, and verifies the files that it had
/// already fetched.
#[tokio::test]
async fn interrupted_mirror_resumes_and_verifies_its_files() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = folder.path().join("log");
    let copy = folder.path().join("copy");
    let honest = leaves(3_000);
    publish(&log, &honest, NOON)?;

    let hidden = log.join("tile/entries/009");
    std::fs::rename(&hidden, folder.path().join("hidden"))?;
    ensure!(
        matches!(look(&log, &copy).await?, Err(MirrorError::Source(_))),
        "a file is missing"
    );
    ensure!(!copy.join("checkpoint").exists(), "nothing is believed yet");

    let first = copy.join("tile/entries/000");
    ensure!(first.exists(), "what was fetched stays");
    std::fs::rename(folder.path().join("hidden"), &hidden)?;
    std::fs::write(&first, b"spoilt meanwhile")?;

    let mirrored = look(&log, &copy).await??;
    ensure!(mirrored.checkpoint.checkpoint().size == 3_000);
    let checked = check(&LogFolder::new(&copy), &policy()?, NOON)?;
    ensure!(checked.findings.is_empty(), "{:?}", checked.findings);

    // The served leaves differ from the signed ones. The leaf is identified, and the copy stays
    // unchanged.
    let more = leaves(4_000);
    publish(&log, &more, NOON + 60)?;

    let mut served = more.clone();
    served[3_500] = b"another".to_vec();
    write_entries(&LogFolder::new(&log), &served)?;

    let Err(MirrorError::Served(changes)) = look(&log, &copy).await? else {
        anyhow::bail!("leaves that were not signed were believed");
    };
    ensure!(changes == [Change::Edited { index: 3_500 }], "{changes:?}");

    let checked = check(&LogFolder::new(&copy), &policy()?, NOON)?;
    ensure!(checked.findings.is_empty() && checked.checkpoint == mirrored.checkpoint);
    Ok(())
}

/// Checks the monitor's exit codes, and the metrics that it writes for Prometheus.
#[test]
fn the_monitor_tells_states_apart_by_code_and_metric() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let at = |name: &str| folder.path().join(name).display().to_string();
    std::fs::write(at("policy"), policy_text()?)?;

    let look = |code: i32, state: &str| {
        let ended = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"))
            .args([
                "log",
                "monitor",
                &at("log"),
                &at("copy"),
                "--policy",
                &at("policy"),
            ])
            .args(["--metrics", &at("metrics")])
            .output()?;
        let said = String::from_utf8_lossy(&ended.stderr).into_owned();

        let line = String::from_utf8_lossy(&ended.stdout).into_owned();
        let well = match code {
            0 => "all is well: 600 leaves".to_owned(),
            _ => format!("PROBLEM ({state})"),
        };

        let year = line.starts_with("20") && line.lines().count() == 1;
        ensure!(
            year && line.contains(ORIGIN) && line.contains(&well),
            "{line}"
        );
        ensure!(
            ended.status.code() == Some(code),
            "{state}: {}: {said}",
            ended.status
        );

        let metrics = std::fs::read_to_string(at("metrics"))?;
        let present =
            format!("bailiwick_monitor_state{{log=\"log.example/FR\",state=\"{state}\"}} 1");
        ensure!(
            metrics.lines().any(|line| line == present),
            "{state}: {metrics}"
        );
        Ok(metrics)
    };

    let now = bailiwick_client::now().seconds();
    let honest = leaves(600);
    look(3, "unreachable")?;
    publish(&folder.path().join("log"), &honest, now)?;
    std::fs::write(at("policy"), other_policy(ORIGIN)?)?;
    look(2, "policy")?;
    std::fs::write(at("policy"), policy_text()?)?;

    let metrics = look(0, "ok")?;
    let shown: BTreeMap<String, String> = metrics
        .lines()
        .filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '))
        .map(|(name, kind)| (name.to_owned(), kind.to_owned()))
        .collect();
    ensure!(shown == promised("log monitor")?, "{shown:?}");

    publish(&folder.path().join("log"), &honest, now - 90_000)?;
    look(12, "stale")?;
    for (seconds, code) in [("100000", 0), ("80000", 12)] {
        let ended = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"))
            .current_dir(folder.path())
            .args(["log", "monitor", "log", "copy", "--policy", "policy"])
            .args(["--stale-after", seconds])
            .output()?;
        ensure!(ended.status.code() == Some(code), "{seconds}: {ended:?}");
    }

    let mut tree = TreeEdge::default();
    for leaf in &honest {
        tree.push(leaf_hash(leaf));
    }

    std::fs::write(at("log/checkpoint"), checkpoint(&tree, 1, now)?.to_text())?;
    look(11, "uncosigned")?;
    let mut other = honest;
    other[7] = b"another".to_vec();
    publish(&folder.path().join("log"), &other, now)?;
    look(10, "forked")?;
    look(10, "forked")?;

    Ok(())
}

#[test]
fn the_monitor_stops_after_a_signal_that_arrives_during_a_check() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    std::fs::write(folder.path().join("policy"), policy_text()?)?;
    let server = TcpListener::bind("127.0.0.1:0")?;
    server.set_nonblocking(true)?;

    let url = format!("http://{}", server.local_addr()?);
    let mut monitor = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"))
        .current_dir(folder.path())
        .args(["log", "monitor", &url, "copy"])
        .args(["--policy=policy", "--metrics=metrics", "--every=1"])
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()?;

    let deadline = Instant::now() + Duration::from_secs(90);
    while monitor.try_wait()?.is_none() && Instant::now() < deadline {
        // The first check writes the metrics. A later one lasts until its connection is dropped.
        let connection = server.accept();
        if connection.is_ok() && folder.path().join("metrics").exists() {
            kill_process(Pid::from_child(&monitor), Signal::TERM)?;
        }
        std::thread::sleep(Duration::from_millis(200));
    }

    monitor.kill()?;
    let status = monitor.wait()?;
    ensure!(status.code() == Some(3), "{status}");
    Ok(())
}
