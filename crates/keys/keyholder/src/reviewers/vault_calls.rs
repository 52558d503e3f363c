//! Passes a console's calls on to the vaults, under this approver's certificate.
//!
//! # Security
//! That certificate also fetches records and logs releases, so only the calls below are passed on.
//! Each of them reads what a reviewer's pages show, or hands in a reviewer's own signature.

use bailiwick_api::hold::{DecideHoldByPasskey, ReadHolds, WhichHolds};
use bailiwick_api::order::{EndOrder, ReadFilePart};
use bailiwick_api::request::{Decide, FindRequests, LookAgain};
use bailiwick_calls::proxy::{self, ProxiedCall, ProxiedReply};
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_transport::Procedure;
use bailiwick_types::{Jurisdiction, Name, ShardId, codec};

use super::ReviewService;
use super::protocol::Fault;

/// The calls that a reviewer may make in their own jurisdictions. Each request begins with its
/// shard.
const IN_OWN_JURISDICTION: [Procedure; 21] = [
    Procedure::Decide,
    Procedure::DecideHoldByPasskey,
    Procedure::DecideRetraction,
    Procedure::EndOrder,
    Procedure::FindRequests,
    Procedure::HasEarlierOwner,
    Procedure::ListRequests,
    Procedure::LookAgain,
    Procedure::ReadDeclaredLoss,
    Procedure::ReadDoubtfulEndings,
    Procedure::ReadExtensions,
    Procedure::ReadHistory,
    Procedure::ReadHolds,
    Procedure::ReadLayout,
    Procedure::ReadLosses,
    Procedure::ReadOpenHolds,
    Procedure::ReadRequest,
    Procedure::ReadRetractions,
    Procedure::ReviewQueue,
    Procedure::ReviewRetraction,
    Procedure::SearchCases,
];

impl ReviewService {
    /// Makes a call for a person who is a reviewer in `places`, if that person may make it.
    pub(super) async fn forward(
        &self,
        person: &Name,
        places: &[Jurisdiction],
        call: ProxiedCall,
    ) -> Result<ProxiedReply, Fault> {
        if !is_allowed(&call, places) {
            tracing::warn!(%person, procedure = call.procedure, "refusing a call that a console may not make");
            return Ok(ProxiedReply::NotAuthorised);
        }
        let Ok(entry) = access_entry(&call) else {
            return Ok(ProxiedReply::Malformed);
        };
        if let Some((action, object)) = entry {
            self.record(person, action, object).await?;
        }
        Ok(proxy::forward(&self.cluster, call).await)
    }
}

fn is_allowed(call: &ProxiedCall, places: &[Jurisdiction]) -> bool {
    // A vault acts on the shard in the request, and not on the one that the call was routed by.
    let is_own = call.shard.is_some_and(|shard| {
        places.contains(&shard.jurisdiction)
            && codec::encode(&shard).is_ok_and(|start| call.payload.starts_with(&start))
    });
    match Procedure::from_code(call.procedure) {
        Some(Procedure::Directory) => true,
        // A case's page shows the requests for the same order in other jurisdictions.
        Some(Procedure::FindRequests) if !is_own => {
            codec::decode::<FindRequests>(&call.payload).is_ok_and(|find| find.subjects.is_empty())
        }
        // No file is long enough to have the last part, in which the desk keeps its note to
        // reviewers.
        Some(Procedure::ReadFilePart) if is_own => {
            codec::decode::<ReadFilePart>(&call.payload).is_ok_and(|read| read.part == u8::MAX)
        }
        Some(procedure) => is_own && IN_OWN_JURISDICTION.contains(&procedure),
        None => false,
    }
}

/// Returns the action and the object with which the access log records a call, if it does.
fn access_entry(call: &ProxiedCall) -> Result<Option<(&'static str, String)>, codec::CodecError> {
    let Some((procedure, shard)) = Procedure::from_code(call.procedure).zip(call.shard) else {
        return Ok(None);
    };

    let place = shard.jurisdiction;
    Ok(Some(match procedure {
        Procedure::Decide => {
            let Decide { approval, .. } = codec::decode(&call.payload)?;
            ("decide", format!("{place}/{}", approval.statement.request))
        }
        Procedure::LookAgain => {
            let LookAgain { look, .. } = codec::decode(&call.payload)?;
            ("take-back", format!("{place}/{}", look.statement.request))
        }
        Procedure::EndOrder => {
            let EndOrder { ending, .. } = codec::decode(&call.payload)?;
            ("reinstate", format!("{place}/{}", ending.order()))
        }
        Procedure::DecideHoldByPasskey => {
            let DecideHoldByPasskey { decision, .. } = codec::decode(&call.payload)?;
            (
                "decide-hold",
                format!("{place}/{}", decision.statement.hold),
            )
        }
        Procedure::DecideRetraction => {
            let (_, decision): (ShardId, SignedHoldDecision) = codec::decode(&call.payload)?;
            (
                "decide-retraction",
                format!("{place}/{}", decision.statement.hold),
            )
        }
        Procedure::ReadHolds => match codec::decode::<ReadHolds>(&call.payload)?.which {
            WhichHolds::One(hold) => ("read-hold", format!("{place}/{hold}")),
            WhichHolds::After(_) => ("list-holds", place.to_string()),
        },
        Procedure::ReadOpenHolds => ("list-holds", place.to_string()),
        _ => return Ok(None),
    }))
}

#[cfg(test)]
mod tests {
    use bailiwick_api::order::ReadOrder;
    use bailiwick_types::{Digest, HoldId, RequestId, SubjectPseudonym};
    use serde::Serialize;

    use super::*;

    fn shards() -> [ShardId; 2] {
        ["FR", "DE"].map(|code| ShardId::home(code.parse().expect("a state")))
    }

    fn call(procedure: Procedure, shard: ShardId, request: &impl Serialize) -> ProxiedCall {
        ProxiedCall {
            shard: Some(shard),
            procedure: procedure.code(),
            payload: codec::encode(request).expect("a request").into(),
        }
    }

    #[test]
    fn a_console_cannot_act_as_its_approver_or_read_another_jurisdiction() {
        let [french, german] = shards();
        let passes = |call: ProxiedCall| is_allowed(&call, &[french.jurisdiction]);
        for procedure in IN_OWN_JURISDICTION {
            assert!(passes(call(procedure, french, &french)), "{procedure}");
            assert!(!passes(call(procedure, german, &german)), "{procedure}");
            assert!(!passes(call(procedure, french, &german)), "{procedure}");
        }

        for procedure in [
            Procedure::LookUpAccounts,
            Procedure::ReadEvidence,
            Procedure::ReadOrder,
            Procedure::SubmitObjection,
        ] {
            assert!(!passes(call(procedure, french, &french)), "{procedure}");
        }

        for (shard, part, is_passed) in [
            (french, 255, true),
            (french, 0, false),
            (german, 255, false),
        ] {
            let request = RequestId([1; 32]);
            let read = ReadFilePart::new(ReadOrder { shard, request }, 0, part);
            assert_eq!(
                passes(call(Procedure::ReadFilePart, shard, &read)),
                is_passed
            );
        }

        let mut find = FindRequests {
            shard: german,
            subjects: Vec::new(),
            order: Some(Digest([1; 32])),
        };
        assert!(passes(call(Procedure::FindRequests, german, &find)));

        find.subjects.push(SubjectPseudonym(Default::default()));
        assert!(!passes(call(Procedure::FindRequests, german, &find)));
    }

    #[test]
    fn a_console_cannot_read_holds_or_decide_without_an_entry_in_the_access_log() {
        let [shard, _] = shards();
        let hold = HoldId(Default::default());
        for (which, expected) in [
            (WhichHolds::One(hold), ("read-hold", format!("FR/{hold}"))),
            (
                WhichHolds::After(Some(hold)),
                ("list-holds", "FR".to_owned()),
            ),
        ] {
            let read = call(Procedure::ReadHolds, shard, &ReadHolds { shard, which });
            assert_eq!(access_entry(&read).expect("a request"), Some(expected));
        }

        let open = access_entry(&call(Procedure::ReadOpenHolds, shard, &shard));
        assert_eq!(open.expect("a request"), Some(("list-holds", "FR".into())));
        for procedure in [
            Procedure::Decide,
            Procedure::DecideHoldByPasskey,
            Procedure::EndOrder,
            Procedure::LookAgain,
        ] {
            assert!(
                access_entry(&call(procedure, shard, &shard)).is_err(),
                "{procedure}"
            );
        }
    }
}
