//! Creates the cluster and edge clients that a profile describes.

use std::time::Duration;

use bailiwick_casework::profile::{Profile, missing};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_client::{Cluster, ClusterOptions, TrustFile};
use bailiwick_daemon::config::is_for_production;
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_daemon::revocations;
use bailiwick_transport::TlsIdentity;
use bailiwick_types::PeerRole;

/// How long a command looks for a leader before it gives up.
pub const DEADLINE: Duration = Duration::from_secs(20);
/// The timeout for one call to an edge.
const EDGE_DEADLINE: Duration = Duration::from_secs(20);

/// Creates a client for the profile's cluster, without connecting yet.
///
/// # Errors
/// [`Failure`] (usage) when the profile's TLS files or trust file are invalid, or it has no seeds.
pub fn cluster(profile: &Profile) -> Result<Cluster, Failure> {
    if profile.seeds.is_empty() {
        return Err(missing("seeds", "addresses of vault nodes"));
    }
    let seeds = profile.seeds.clone();
    let deadline = DEADLINE;
    let cluster = Cluster::new(ClusterOptions {
        seeds,
        tls: identity(profile)?,
        deadline,
    });
    trust_voters(&cluster, profile)?;
    Ok(match profile.signing_key()? {
        Some(key) => cluster.with_signing_key(key),
        None => cluster,
    })
}

/// Limits a client to the regions of the voters in the profile's trust file. An operator is exempt,
/// because a freeze must reach a group wherever it is.
///
/// # Errors
/// [`Failure`] (usage) when the trust file cannot be used. Outside development, a profile must have
/// one that lists every jurisdiction's voters.
pub(crate) fn trust_voters(cluster: &Cluster, profile: &Profile) -> Result<(), Failure> {
    let is_required = is_for_production(&profile.trust_domain);
    if cluster.tls().identity().role == PeerRole::Operator
        || (profile.trust.is_none() && !is_required)
    {
        return Ok(());
    }

    let trust = profile.trust_file()?;
    if is_required {
        ensure_voters(&trust)?;
    }
    cluster.trust_voters(&trust);
    Ok(())
}

/// Fails if a trust file lists no voters for one of its jurisdictions.
pub(crate) fn ensure_voters(trust: &TrustFile) -> Result<(), Failure> {
    match trust
        .jurisdictions
        .iter()
        .find(|section| section.voters.is_empty())
    {
        Some(section) => Err(Failure::usage(
            format!("the trust file has no voters for {}", section.jurisdiction),
            "a vault of any region could get that jurisdiction's calls",
            "list its vaults under [[jurisdictions.voters]], as in config/trust.toml",
        )),
        None => Ok(()),
    }
}

/// Creates a client for the profile's edge, without connecting yet.
///
/// # Errors
/// [`Failure`] (usage) when the profile has no edge, or its address is not of the form
/// `https://host:port`.
pub fn edge(profile: &Profile) -> Result<EdgeClient, Failure> {
    let url = profile
        .edge
        .as_ref()
        .ok_or_else(|| missing("edge", "an edge"))?;
    let address = https_address(url).ok_or_else(|| {
        let why = "an edge's address is https://host:port";
        Failure::usage(
            format!("invalid edge address: {url}"),
            why,
            "correct `edge` in the profile",
        )
    })?;

    Ok(EdgeClient::new(
        address.to_owned(),
        identity(profile)?,
        EDGE_DEADLINE,
    ))
}

/// Returns the `host:port` in the address of an edge or a desk.
pub(crate) fn https_address(url: &str) -> Option<&str> {
    url.strip_prefix("https://")
        .map(|rest| rest.trim_end_matches('/'))
        .filter(|address| address.contains(':') && !address.contains('/'))
}

/// Loads the profile's TLS identity, with the newest revocation lists that its vaults or its edge
/// have.
///
/// # Errors
/// Returns a usage [`Failure`] that names the invalid file.
pub fn identity(profile: &Profile) -> Result<std::sync::Arc<TlsIdentity>, Failure> {
    let mut servers = profile.seeds.clone();
    servers.extend(
        profile
            .edge
            .as_deref()
            .and_then(https_address)
            .map(str::to_owned),
    );
    revocations::load_for_command(&profile.tls, &profile.trust_domain, &servers).or_usage(
        "invalid TLS files in the profile",
        "correct the [tls] section; the certificate needs exactly one spiffe:// name",
    )
}

/// Refuses a command that needs the whole audit log if the profile is a recipient's. Vaults show a
/// recipient only the leaves of its own requests, so the log would appear to have been tampered
/// with.
///
/// # Errors
/// [`Failure`] (refused) for a recipient's profile, (usage) when its TLS files are invalid.
pub fn check_reads_log(profile: &Profile, what: impl Into<String>) -> Result<(), Failure> {
    match identity(profile)?.identity().role {
        PeerRole::Recipient => Err(Failure::refused(
            what,
            "this needs the whole log, but a recipient may read only the leaves of its own \
             requests",
            "ask an auditor to run this; anybody with a trust file can verify the result",
        )),
        _ => Ok(()),
    }
}
