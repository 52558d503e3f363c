//! `bailiwick log mirror|check|policy`: copies and verifies a published audit log. Anyone can run
//! these commands. They need no profile or certificate, only a log policy file that lists the keys
//! to trust.

use std::path::{Path, PathBuf};

use bailiwick_casework::files;
use bailiwick_client::mirror::{
    Checked, FolderError, LogFolder, MirrorError, Mirrored, Source, SourceError, Verdict, check,
    mirror,
};
use bailiwick_client::now;
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile, WithRemedy, chain};
use bailiwick_release_checks::{JurisdictionTrust, TrustFile};
use bailiwick_tlog::{LogPolicy, NotTrusted, NoteSignature, NoteVerifier, SignedCheckpoint};
use bailiwick_types::{Digest, Jurisdiction, Role, Timestamp};
use clap::Args;
use futures::future::LocalBoxFuture;

use crate::output::{Output, listed, print};

/// A log and its copy.
#[derive(Clone, Debug, Args)]
pub struct CopyOptions {
    /// Where the log is: `https://host/log/FR`, or a folder with its files.
    #[arg(value_name = "SOURCE")]
    pub source: String,
    /// The folder of the copy; created if it does not exist.
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// Whose signatures to trust (C2SP tlog-policy; `bailiwick log policy` writes one).
    #[arg(long, value_name = "FILE")]
    pub policy: PathBuf,
}

/// Updates the local copy of a published log.
///
/// # Errors
/// [`Failure`], with its own exit codes for a fork, missing cosignatures and a stale log.
pub(super) async fn run(copy: &CopyOptions, output: Output) -> Result<(), Failure> {
    let mirrored = LogCopy::open(copy)?.update().await?;
    output.fields(&fields(&mirrored));
    invalid_signatures(&mirrored).map_or(Ok(()), Err)
}

/// Verifies the local copy of a log, offline.
///
/// # Errors
/// As [`run`].
pub(super) fn check_copy(folder: &Path, policy: &Path, output: Output) -> Result<(), Failure> {
    let policy = read_policy(policy)?;
    let checked = check(&LogFolder::new(folder), &policy, now().seconds())
        .map_err(|error| folder_failure(folder, &error))?;
    report_check(folder, &policy, &checked, output)
}

/// Prints the log policy that a trust file implies for a jurisdiction's audit log.
///
/// # Errors
/// [`Failure`] (usage) when the file is wrong, or says nothing about the jurisdiction.
pub(super) fn print_policy(jurisdiction: Jurisdiction, trust: &Path) -> Result<(), Failure> {
    let parsed = files::parse(trust, TrustFile::parse)?;
    let believed = parsed.jurisdiction(jurisdiction).ok_or_else(|| {
        Failure::usage(
            format!("cannot make a log policy from {}", trust.display()),
            format!("it does not list {jurisdiction}"),
            "give another trust file",
        )
    })?;
    print(policy_of(believed)?.trim_end());
    Ok(())
}

/// A published log, the folder of its local copy, and the log policy with which to verify it.
pub struct LogCopy {
    source: Source,
    folder: LogFolder,
    policy: LogPolicy,
}

impl LogCopy {
    /// Opens the source, folder and log policy given on the command line.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the source or the log policy is invalid.
    pub fn open(options: &CopyOptions) -> Result<Self, Failure> {
        let source = Source::open(&options.source).or_usage(
            format!("cannot read {}", options.source),
            "give an http(s) address or a folder",
        )?;
        Ok(Self {
            source,
            folder: LogFolder::new(&options.folder),
            policy: read_policy(&options.policy)?,
        })
    }

    /// Returns the log's origin. If the log policy lists several logs, the local copy determines
    /// which one is meant. Without a copy, returns all origins, separated by commas.
    pub fn origin(&self) -> String {
        let policy = self
            .folder
            .checkpoint()
            .ok()
            .flatten()
            .map(|held| self.policy.of_log(&held.checkpoint().origin));
        policy.as_ref().unwrap_or(&self.policy).origins().join(", ")
    }

    /// Fetches and verifies the new leaves of the log, and adds them to the copy.
    ///
    /// # Errors
    /// Returns a [`Failure`] that describes the problem with the log, its source or the copy.
    pub fn update(&self) -> LocalBoxFuture<'_, Result<Mirrored, Failure>> {
        Box::pin(async move {
            mirror(&self.source, &self.folder, &self.policy, now().seconds())
                .await
                .map_err(|error| match error {
                    MirrorError::NotTrusted(
                        why @ (NotTrusted::OtherOrigin { .. } | NotTrusted::OtherKeys),
                    ) if !self.is_policy_proven() => other_policy("could not mirror the log", &why),
                    error => mirror_failure(&error),
                })
        })
    }

    /// Returns whether the mirror's checkpoint was signed with a key that the log policy lists for
    /// the log itself. If so, a later mismatch means that the log has changed, not that the user
    /// gave the wrong log policy.
    fn is_policy_proven(&self) -> bool {
        let held = self.folder.checkpoint().ok().flatten();
        held.is_some_and(|held| self.policy.is_signed(&held))
    }
}

fn read_policy(path: &Path) -> Result<LogPolicy, Failure> {
    let text = std::fs::read_to_string(path).for_file(path)?;
    LogPolicy::parse(&text).or_usage(
        format!("{} is not a log policy", path.display()),
        "write one with `bailiwick log policy CODE --trust trust.toml`; the format is C2SP \
             tlog-policy",
    )
}

/// Builds the failure for a log policy that does not match this log, or no longer does. This is a
/// usage error, and no evidence against the log.
fn other_policy(what: &str, why: &NotTrusted) -> Failure {
    Failure::usage(
        format!("{what}: this policy does not fit the log"),
        why.to_string(),
        "check the policy and the address; write a policy from the log's current trust file \
         with `bailiwick log policy`",
    )
}

/// Returns a failure if the checkpoint has an invalid signature, even though it also has enough
/// valid ones.
pub(super) fn invalid_signatures(mirrored: &Mirrored) -> Option<Failure> {
    let signers = &mirrored.falsely_signed;
    (!signers.is_empty()).then(|| {
        Failure::new(
            FailureKind::Uncosigned,
            "the log was mirrored, but a signature on its checkpoint is invalid",
            format!("signed in the name of {}", signers.join(", ")),
            "ask the named signers, and compare their keys with the policy's",
        )
    })
}

/// Builds the failure for a copy that could not be read, and so was not checked.
fn folder_failure(folder: &Path, error: &FolderError) -> Failure {
    match error {
        FolderError::Damaged(file) => Failure::new(
            FailureKind::Uncosigned,
            format!("cannot check {}", folder.display()),
            format!("the file {file} is damaged: it contains no checkpoint"),
            "mirror the log again, into another folder",
        ),
        error => Failure::file(folder, error),
    }
}

/// Returns display fields for the result of updating a mirror of an audit log.
pub(super) fn fields(mirrored: &Mirrored) -> Vec<(&'static str, String)> {
    let checkpoint = mirrored.checkpoint.checkpoint();
    let cosigned = mirrored.cosigned_at.map(Timestamp::from_seconds);
    vec![
        ("log", checkpoint.origin.clone()),
        ("leaves", checkpoint.size.to_string()),
        ("new", (checkpoint.size - mirrored.before).to_string()),
        ("root", Digest(checkpoint.root).to_string()),
        (
            "cosigned at",
            cosigned.map_or("not asked for".to_owned(), |time| time.to_string()),
        ),
        ("missing cosignatures", listed(&mirrored.missing, "none")),
    ]
}

fn report_check(
    folder: &Path,
    policy: &LogPolicy,
    checked: &Checked,
    output: Output,
) -> Result<(), Failure> {
    let checkpoint = checked.checkpoint.checkpoint();
    let findings: Vec<String> = checked.findings.iter().map(ToString::to_string).collect();
    let state = if findings.is_empty() {
        "every leaf, tile, checkpoint and signature is valid".to_owned()
    } else {
        findings.join("; ")
    };

    let (aliases, strangers): (Vec<&NoteSignature>, Vec<&NoteSignature>) = checked
        .checkpoint
        .signatures()
        .iter()
        .filter(|line| !policy.keys().any(|key| line.claims(key)))
        .partition(|line| is_by_log_key(line, &checked.checkpoint, policy));

    let names = |lines: &[&NoteSignature]| listed(lines.iter().map(|line| line.name()), "none");
    let mut fields = vec![
        ("log", checkpoint.origin.clone()),
        ("leaves", checkpoint.size.to_string()),
        ("root", Digest(checkpoint.root).to_string()),
        ("signed by", listed(&checked.signers, "none")),
        ("a key of the log also signed as", names(&aliases)),
        ("by keys not in the policy", names(&strangers)),
        ("checkpoints", checked.remembered.to_string()),
        (
            "of these, not signed by this policy's keys",
            checked.unsigned.to_string(),
        ),
    ];
    if !checked.unseen.is_empty() {
        let sizes: Vec<String> = checked.unseen.iter().map(u64::to_string).collect();
        fields.push(("signed sizes without their leaves", sizes.join(", ")));
    }

    if !policy.unsupported().is_empty() {
        fields.push((
            "keys that cannot be verified",
            listed(policy.unsupported(), "none"),
        ));
    }

    fields.push(("state", state.clone()));
    output.fields(&fields);
    let folder = folder.display();
    let (kind, what, remedy) = match checked.verdict() {
        Verdict::Holds => return Ok(()),
        Verdict::OtherPolicy => (
            FailureKind::Usage,
            format!("this policy does not fit the log in {folder}"),
            "check the policy; write one from the log's trust file with `bailiwick log policy`",
        ),
        Verdict::Changed => (
            FailureKind::Forked,
            format!("the copy in {folder} is not the log that was signed"),
            "keep the folder as evidence, and mirror the log again into another one",
        ),
        Verdict::Unproven => (
            FailureKind::Uncosigned,
            format!("signatures in {folder} are missing or wrong"),
            "check the policy; then mirror the log again into another folder, and compare",
        ),
        Verdict::Behind => (
            FailureKind::Stale,
            format!("the copy in {folder} has lost part of the log"),
            "mirror the log again",
        ),
    };

    Err(Failure::new(kind, what, state, remedy))
}

/// Returns whether a signature is valid under one of the log's keys, regardless of the signer's
/// name. The leader signs under its own node name, whereas a log policy lists the same key under
/// the log's origin.
fn is_by_log_key(line: &NoteSignature, note: &SignedCheckpoint, policy: &LogPolicy) -> bool {
    policy
        .keys()
        .filter(|key| key.name() == note.checkpoint().origin)
        .filter_map(|key| NoteVerifier::ed25519(line.name(), *key.public_key()).ok())
        .any(|key| line.claims(&key) && note.verify_by(&key).is_ok())
}

/// Converts a mirroring error into a failure with the matching exit code and advice.
fn mirror_failure(error: &MirrorError) -> Failure {
    let what = "could not mirror the log";
    let (kind, remedy) = match error {
        MirrorError::Forked(_) | MirrorError::ForkKept => (
            FailureKind::Forked,
            "send the folder `fork` to others who follow this log: it proves the fork",
        ),
        MirrorError::Served(_) => (
            FailureKind::Forked,
            "try another of the log's nodes; if it serves the same, raise an alarm with the \
             copy's folder `offered` as evidence",
        ),
        MirrorError::NotTrusted(NotTrusted::TooFew { ahead, .. }) if !ahead.is_empty() => (
            FailureKind::Uncosigned,
            "check this machine's clock; if it is right, have the named witnesses check theirs",
        ),
        MirrorError::NotTrusted(NotTrusted::TooFew { .. }) => (
            FailureKind::Uncosigned,
            "wait for the next period; if it happens again, ask the committees why they do not \
             cosign",
        ),
        MirrorError::NotTrusted(_) | MirrorError::Note(_) => (
            FailureKind::Uncosigned,
            "check the policy and the address; if both are right, somebody is impersonating the \
             log",
        ),
        MirrorError::Shorter { .. } => (
            FailureKind::Stale,
            "try another of the log's nodes; if all are shorter, raise an alarm",
        ),
        // Do not point the user to the mirror's subfolder `offered` here, because it is written
        // only after a checkpoint has been fetched.
        MirrorError::Source(SourceError::Missing { path, status: 404 }) if path == "checkpoint" => {
            (
                FailureKind::Unreachable,
                "check the address: no log is published there. A log's address looks like \
             https://host/log/FR",
            )
        }
        MirrorError::Source(SourceError::Missing { path, .. }) if path == "checkpoint" => (
            FailureKind::Unreachable,
            "check the address; if it is right, try again later, or try another of the log's nodes",
        ),
        MirrorError::Source(SourceError::Web(_)) => (
            FailureKind::Unreachable,
            "check the address and the network, then run it again: it continues where it stopped",
        ),
        MirrorError::Source(_) => (
            FailureKind::Unreachable,
            "run it again: it continues where it stopped. If it fails again, the copy's folder \
             `offered` has what was signed",
        ),
        MirrorError::OtherLog { .. } => (
            FailureKind::Refused,
            "use a new folder, and keep this one: it has the earlier log",
        ),
        MirrorError::Folder(_) | MirrorError::Own => (
            FailureKind::Refused,
            "run `bailiwick log check` on the copy, or start a new one",
        ),
    };

    Failure::new(kind, what, chain(error), remedy)
}

/// Derives a log policy from a trust file. Any voter may sign in the log's name, and both a quorum
/// and a majority of each committee must cosign.
pub fn policy_of(trust: &JurisdictionTrust) -> Result<String, Failure> {
    let mut text = format!("# The log {}, from a trust file\n", trust.origin());
    for voter in trust.voters() {
        let key = NoteVerifier::ed25519(trust.origin(), *voter.public_key()).map_err(|error| {
            let why = format!("{} cannot be the name of a key: {error}", trust.origin());
            Failure::refused(
                "could not write a log policy",
                why,
                "read the log with another tool",
            )
        })?;
        text += &format!("log {key}\n");
    }

    for cosigner in trust.cosigners() {
        let key = &cosigner.verifier;
        text += &format!("witness {} {key}\n", key.name());
    }

    for role in Role::ALL {
        let committee = trust.roster().committee(role);
        let names: Vec<&str> = committee
            .members
            .iter()
            .map(|member| member.name.as_str())
            .collect();

        let majority = committee.members.len() / 2 + 1;
        let needed = majority.max(usize::from(committee.needed));
        text += &format!("group {role}-committee {needed} {}\n", names.join(" "));
    }

    let groups: Vec<String> = Role::ALL
        .iter()
        .map(|role| format!("{role}-committee"))
        .collect();
    text += &format!(
        "group committees all {}\nquorum committees\n",
        groups.join(" ")
    );

    match LogPolicy::parse(&text) {
        Ok(_) => Ok(text),
        Err(error) => Err(Failure::refused(
            "could not write a log policy",
            format!("the trust file's names do not fit the format: {error}"),
            "write the policy by hand; the format is C2SP tlog-policy",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evidence_is_named_only_once_a_checkpoint_was_fetched() {
        let remedy = |path: &str, status| {
            let path = path.to_owned();
            let failure = mirror_failure(&SourceError::Missing { path, status }.into());
            assert_eq!(failure.kind, FailureKind::Unreachable);
            failure.remedy
        };
        for status in [404, 503] {
            let said = remedy("checkpoint", status);
            assert!(said.starts_with("check the address"), "{said}");
            assert!(!said.contains("`offered`"), "{said}");
        }
        assert!(remedy("tile/entries/000", 404).contains("`offered`"));
    }
}
