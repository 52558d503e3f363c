//! The desk's HTTP handler that says which requests one call to an authority can cover.

use bailiwick_api::desk::OfRequest;
use bailiwick_api::queue::Urgency;
use bailiwick_casework::call_back::{CallPlan, WaitingCall, earlier_call, needs_call_by};
use bailiwick_client::intake::read_request;
use bailiwick_daemon::access::Post;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::RuleId;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Jurisdiction, RequestId};
use futures::future::try_join_all;

use super::Desk;

/// The maximum number of waiting requests in a plan. Further ones appear as these are done.
const MAX_WAITING: usize = 20;

impl Desk {
    /// Returns the contact to call for a request. It is the validating authority's once the
    /// approvers lack only that authority's word.
    pub(super) fn contact_to_call(&self, view: &RequestView) -> Option<String> {
        let lacks_validator = AssessedDisposition::Incomplete {
            rule: RuleId::R06 as u8,
        };
        let needs_validator = view
            .case
            .iter()
            .flat_map(|case| &case.assessments)
            .any(|assessment| assessment.disposition == lacks_validator);
        if needs_validator {
            self.validator_contact(view.request.jurisdiction, view.id)
        } else {
            self.contact(view.request.forum, &view.request.authority)
        }
    }

    /// Returns the other requests that were entered from the same files with the same text. A
    /// corrected order is a different one, because the authority has not heard it.
    fn other_parts(&self, asked: OfRequest) -> Vec<(Jurisdiction, RequestId)> {
        let Some((_, case, own)) = self.inbox.of_request(asked.jurisdiction, asked.request) else {
            return Vec::new();
        };
        case.current_entries()
            .filter(|entry| entry.request != own.request && entry.order == own.order)
            .map(|entry| (entry.jurisdiction, entry.request))
            .collect()
    }

    async fn read_all(
        &self,
        requests: impl Iterator<Item = (Jurisdiction, RequestId)>,
    ) -> Result<Vec<RequestView>, Problem> {
        let reads: Vec<_> = requests
            .map(|(jurisdiction, request)| read_request(&self.cluster, jurisdiction, request))
            .collect();
        Ok(try_join_all(reads).await?)
    }
}

pub(super) async fn plan(desk: Call<Desk>, asked: OfRequest) -> Result<CallPlan, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let Some(contact) = desk.contact_to_call(&view) else {
        return Ok(CallPlan::default());
    };

    let as_clerk = desk.reach(&desk.caller, Post::Clerk)?;
    let mut parts = desk.other_parts(asked);
    parts.retain(|(jurisdiction, _)| as_clerk.covers(*jurisdiction));
    let is_part = |request: RequestId| parts.iter().any(|part| part.1 == request);

    let queue = desk.office_queue().await?;
    let mut entries = queue.entries;
    entries.retain(|entry| {
        entry.id != asked.request
            && (entry.forum, &entry.authority) == (view.request.forum, &view.request.authority)
            && as_clerk.covers(entry.jurisdiction)
            && needs_call_by(&entry.steps(), &desk.caller.id)
    });

    entries.sort_by_key(|entry| {
        let is_emergency = entry.priority == Some(Urgency::Emergency);
        (!is_part(entry.id), !is_emergency, entry.due)
    });
    entries.truncate(MAX_WAITING);

    let wanted: Vec<_> = entries
        .iter()
        .map(|entry| (entry.jurisdiction, entry.id))
        .collect();
    let views = desk.read_all(wanted.into_iter()).await?;
    let waiting = entries
        .into_iter()
        .zip(views)
        .filter(|(_, view)| desk.contact_to_call(view).as_ref() == Some(&contact))
        .map(|(entry, _)| WaitingCall {
            jurisdiction: entry.jurisdiction,
            request: entry.id,
            is_same_order: is_part(entry.id),
            is_emergency: entry.priority == Some(Urgency::Emergency),
            reference: entry.reference,
        })
        .collect();

    let mut views = desk.read_all(parts.iter().copied()).await?;

    // The caller may skip the call because of a confirmation, so the vaults' word is not enough.
    for ((jurisdiction, request), view) in parts.iter().zip(&mut views) {
        if let Some(case) = &mut view.case {
            case.statements.retain(|statement| {
                let is_trusted = desk.caseworkers(*jurisdiction).any(|caseworker| {
                    caseworker.person == statement.by && caseworker.key == statement.key
                });
                is_reliable(statement, *request, is_trusted)
            });
        }
    }

    let earlier = earlier_call(&views, &contact);
    Ok(CallPlan { earlier, waiting })
}

/// Returns whether a caller may rely on a statement. A denial can only make the caller more
/// careful.
fn is_reliable(statement: &CaseStatement, request: RequestId, is_trusted: bool) -> bool {
    matches!(
        statement.what,
        Stated::CalledBack {
            confirmed: false,
            ..
        }
    ) || (is_trusted && statement.request == request && statement.verify().is_ok())
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_testkit::parties::name;
    use bailiwick_types::{Digest, Timestamp};

    use super::*;

    #[test]
    fn an_earlier_confirmation_needs_a_trusted_signature_for_its_request() {
        let request = RequestId([1; 32]);
        let [confirmation, mut denial] = [true, false].map(|confirmed| {
            let what = Stated::CalledBack {
                contact: Digest([2; 32]),
                confirmed,
            };
            let key = SigningKey::from_bytes(&[3; 32]);
            CaseStatement::sign(request, what, name("noah"), Timestamp(1), &key)
        });
        assert!(is_reliable(&confirmation, request, true));
        assert!(!is_reliable(&confirmation, request, false));
        assert!(!is_reliable(&confirmation, RequestId([4; 32]), true));
        assert!(is_reliable(&denial, request, false));
        denial.what = confirmation.what;
        assert!(!is_reliable(&denial, request, true), "it was changed");
    }
}
