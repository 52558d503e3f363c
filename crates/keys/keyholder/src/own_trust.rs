//! Reads the approver's trust file, and checks that the approver can work with it. The file is
//! compared with the approver's stored key certificates before it is taken into use
//! (`bailiwick_daemon::trust_in_use`).

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use bailiwick_daemon::clock;
use bailiwick_daemon::trust_in_use::keep_policies;
use bailiwick_daemon::trust_source::TrustSource;
use bailiwick_envelope::departed_members::{members_without_reviewers, unknown_members};
use bailiwick_release_checks::TrustFile;
use bailiwick_types::{Digest, Jurisdiction, Timestamp};

use super::keys::keystore::Keystore;
use super::{beside_trust, policy_copies};
use crate::config::ApproverConfig;

/// Returns the approver's trust file on disk.
pub(super) fn trust_source(config: &ApproverConfig) -> Arc<TrustSource> {
    TrustSource::open(&config.trust, &config.data, config.trust_signer)
}

/// Reads the trust file as it is on disk now, for commands that run outside the approver's process.
///
/// # Errors
/// Fails if the file cannot be read or parsed, or lacks the signature that it needs.
#[cfg(feature = "full")]
pub(super) fn read_trust_file(config: &ApproverConfig) -> anyhow::Result<TrustFile> {
    let text = trust_source(config)
        .read()
        .context("cannot use the trust file")?;
    TrustFile::parse(&text).context("cannot parse the trust file")
}

/// Reads the trust file when the approver starts.
///
/// # Errors
/// Fails if the file is unusable and there is no earlier one to fall back on.
pub(super) fn read(
    config: &ApproverConfig,
    source: &TrustSource,
    keystore: &Keystore,
) -> anyhow::Result<TrustFile> {
    let read = source.load(
        |text| Ok(TrustFile::parse(text)?),
        |trust| find_trust_problems(config, Some(keystore), trust, clock::now()),
    )?;
    if read.fault.is_none() {
        keep_policy_copies(config, &read.trust)?;
    }
    Ok(read.trust)
}

/// Checks that a running approver can work with a new version of its trust file.
///
/// # Errors
/// Fails with every reason why it cannot.
pub(super) fn check(
    config: &ApproverConfig,
    keystore: &Keystore,
    trust: &TrustFile,
) -> anyhow::Result<()> {
    let problems = find_trust_problems(config, Some(keystore), trust, clock::now());
    anyhow::ensure!(problems.is_empty(), "{}", problems.join("; "));
    Ok(())
}

/// Saves copies of the policies that an adopted trust file pins.
///
/// # Errors
/// Fails if the data folder cannot be written.
pub(super) fn keep_policy_copies(config: &ApproverConfig, trust: &TrustFile) -> anyhow::Result<()> {
    let policies: Vec<(PathBuf, Digest)> = trust
        .jurisdictions()
        .flat_map(|section| section.policies())
        .map(|policy| (beside_trust(config, &policy.path), policy.digest))
        .collect();
    keep_policies(&config.data, &policies)
}

/// Returns one line for each reason why the approver could not work with this trust file.
///
/// # Errors
/// Fails if the approver's data folder cannot be read.
pub fn trust_obstacles(config: &ApproverConfig, trust: &TrustFile) -> anyhow::Result<Vec<String>> {
    // Do not create the data folder here, because the caller may be a different user than the one
    // that runs the approver.
    let keystore = config
        .data
        .is_dir()
        .then(|| Keystore::open(&config.data, None))
        .transpose()
        .context("cannot open the key store")?;
    Ok(find_trust_problems(
        config,
        keystore.as_ref(),
        trust,
        clock::now(),
    ))
}

fn find_trust_problems(
    config: &ApproverConfig,
    keystore: Option<&Keystore>,
    trust: &TrustFile,
    now: Timestamp,
) -> Vec<String> {
    let certificates = |jurisdiction: Jurisdiction| {
        let has_some = config.data.join(jurisdiction.as_str()).is_dir();
        // A damaged certificate is ignored here, and reported when the keys are loaded.
        keystore
            .filter(|_| has_some)
            .map(|keystore| keystore.read_certificates(jurisdiction))
            .and_then(Result::ok)
            .unwrap_or_default()
    };

    let mut problems = Vec::new();
    for jurisdiction in &config.jurisdictions {
        let Some(section) = trust.jurisdiction(*jurisdiction) else {
            problems.push(format!(
                "it does not list {jurisdiction}, which this approver serves"
            ));
            continue;
        };

        let roster = section.roster();
        let former = section.former();
        problems.extend(
            members_without_reviewers(roster, former)
                .into_iter()
                .map(|line| format!("{jurisdiction}: {line}")),
        );
        if let Err(error) = policy_copies(config, section) {
            problems.push(format!("{jurisdiction}: {error:#}"));
        }

        for (_, certificate) in certificates(*jurisdiction) {
            let body = &certificate.body;
            let opens_until = body.periods.iter().map(|period| period.erase_by).max();
            let unknown = unknown_members(body, roster, former)
                .into_iter()
                .filter(|_| opens_until.is_some_and(|until| now < until));
            problems.extend(unknown.map(|stranger| format!("{jurisdiction}: {stranger}")));
        }
    }

    // Several certificates may report the same missing person.
    problems.sort();
    problems.dedup();
    problems
}
