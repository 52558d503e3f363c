//! Connects a profile to its cluster and to its edge.

use std::time::Duration;

use bailiwick_casework::profile::{Profile, missing};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_service::failure::{Failure, WithRemedy};
use bailiwick_transport::TlsIdentity;
use bailiwick_types::PeerRole;

pub use bailiwick_service::failure::calls::{
    disclosure_failure, edge_failure, review_failure, search_failure, verification_failure,
};

/// How long a command looks for a leader before it gives up.
pub const DEADLINE: Duration = Duration::from_secs(20);
/// How long one call of an edge may take.
const EDGE_DEADLINE: Duration = Duration::from_secs(20);

/// The cluster of a profile. This does not connect yet.
///
/// # Errors
/// [`Failure`] (usage) when the profile's TLS files are invalid, or it has no seeds.
pub fn cluster(profile: &Profile) -> Result<Cluster, Failure> {
    if profile.seeds.is_empty() {
        return Err(missing("seeds", "addresses of vault nodes"));
    }
    let (seeds, deadline) = (profile.seeds.clone(), DEADLINE);
    Ok(Cluster::new(ClusterOptions {
        seeds,
        tls: identity(profile)?,
        deadline,
    }))
}

/// The edge of a profile. This does not connect yet.
///
/// # Errors
/// [`Failure`] (usage) when the profile has none, or it is not of the form `https://host:port`.
pub fn edge(profile: &Profile) -> Result<EdgeClient, Failure> {
    let url = profile
        .edge
        .as_ref()
        .ok_or_else(|| missing("edge", "an edge"))?;
    let address = url
        .strip_prefix("https://")
        .map(|rest| rest.trim_end_matches('/'))
        .filter(|address| address.contains(':') && !address.contains('/'))
        .ok_or_else(|| {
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

/// The TLS identity of a profile.
///
/// # Errors
/// [`Failure`] (usage) names the file.
pub fn identity(profile: &Profile) -> Result<std::sync::Arc<TlsIdentity>, Failure> {
    TlsIdentity::load(profile.tls.clone(), profile.trust_domain.clone()).or_usage(
        "invalid TLS files in the profile",
        "correct the [tls] section; the certificate needs exactly one spiffe:// name",
    )
}

/// Refuses recipients what takes a whole log. Vaults show them the leaves of their own requests alone, so
/// that a log would look as if somebody had changed it.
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
