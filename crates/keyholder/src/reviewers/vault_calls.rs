//! Passes a console's calls on to the vaults, under this approver's certificate.
//!
//! # Security
//! That certificate also fetches records and logs releases, so only the calls below are passed on.
//! Each of them reads what a reviewer's pages show, or hands in a reviewer's own signature.

use bailiwick_client::Cluster;
use bailiwick_client::proxy::{self, ProxiedCall, ProxiedReply};
use bailiwick_transport::Procedure;
use bailiwick_types::{Jurisdiction, codec};

/// The calls that a reviewer may make in their own jurisdictions. Each request begins with its shard.
const IN_OWN_JURISDICTION: [Procedure; 13] = [
    Procedure::Decide,
    Procedure::DecideHoldByPasskey,
    Procedure::LookAgain,
    Procedure::ReadDoubtfulEndings,
    Procedure::ReadExtensions,
    Procedure::ReadHistory,
    Procedure::ReadHolds,
    Procedure::ReadLayout,
    Procedure::ReadLosses,
    Procedure::ReadOpenHolds,
    Procedure::ReadRequest,
    Procedure::ReviewQueue,
    Procedure::SearchCases,
];

/// The calls that find the requests for the same order in other jurisdictions.
const ANYWHERE: [Procedure; 2] = [Procedure::Directory, Procedure::FindRequests];

/// Makes a call for a person who is a reviewer in `places`, if that person may make it.
pub(super) async fn forward(
    cluster: &Cluster,
    places: &[Jurisdiction],
    call: ProxiedCall,
) -> ProxiedReply {
    if !is_allowed(&call, places) {
        tracing::warn!(
            procedure = call.procedure,
            "refusing a call that a console may not make"
        );
        return ProxiedReply::NotAuthorised;
    }
    proxy::forward(cluster, call).await
}

fn is_allowed(call: &ProxiedCall, places: &[Jurisdiction]) -> bool {
    // A vault acts on the shard in the request, and not on the one that the call was routed by.
    let is_own = call.shard.is_some_and(|shard| {
        places.contains(&shard.jurisdiction)
            && codec::encode(&shard).is_ok_and(|start| call.payload.starts_with(&start))
    });
    Procedure::from_code(call.procedure).is_some_and(|procedure| {
        ANYWHERE.contains(&procedure) || is_own && IN_OWN_JURISDICTION.contains(&procedure)
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_types::ShardId;

    use super::*;

    #[test]
    fn a_console_cannot_act_as_its_approver_or_read_another_jurisdiction() {
        let [french, german] =
            ["FR", "DE"].map(|code| ShardId::home(code.parse().expect("a state")));
        let passes = |procedure: Procedure, routed: ShardId, named: ShardId| {
            let call = ProxiedCall {
                shard: Some(routed),
                procedure: procedure.code(),
                payload: codec::encode(&named).expect("a shard").into(),
            };
            is_allowed(&call, &[french.jurisdiction])
        };
        for procedure in IN_OWN_JURISDICTION {
            assert!(passes(procedure, french, french), "{procedure}");
            assert!(!passes(procedure, german, german), "{procedure}");
            assert!(!passes(procedure, french, german), "{procedure}");
        }
        for procedure in [
            Procedure::LookUpAccounts,
            Procedure::ReadEvidence,
            Procedure::ReadOrder,
            Procedure::SubmitObjection,
        ] {
            assert!(!passes(procedure, french, french), "{procedure}");
        }
    }
}
