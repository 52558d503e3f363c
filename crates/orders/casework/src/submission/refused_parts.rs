//! Stops the further parts of an order once a rights panel has refused one of its parts.
//!
//! # Security
//! The order's lead is always entered, because it must not learn of other parts. So is a request that
//! rule R25 takes back to the panel that refused, because that is how the panel can relent.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_policy::lead::Leads;
use bailiwick_types::{Jurisdiction, RequestState};
use futures::future::{BoxFuture, try_join_all};
use tokio::time::timeout;

use super::{Options, SubmissionError};
use crate::same_case::{is_refused_by_panel, requests_of_case, shares_subject};

/// How long an entry waits for a jurisdiction that is not known to have a part of its order. One
/// that is down must not stop all the others, or any emergency.
const PATIENCE: Duration = Duration::from_secs(2);

/// Checks that no rights panel stands against entering `request`. It asks `jurisdictions`, and
/// those that are known to have a part of the order.
pub(super) fn check<'a>(
    cluster: &'a Cluster,
    request: &'a DisclosureRequest,
    ticket: &'a OrderTicket,
    options: &'a Options<'a>,
    mut jurisdictions: BTreeSet<Jurisdiction>,
) -> BoxFuture<'a, Result<(), SubmissionError>> {
    Box::pin(async move {
        let topology = cluster.describe().await.map_err(SubmissionError::Lookup)?;
        let leads = Leads::new(options.policies.iter().copied(), topology.jurisdictions());
        if leads.of_request(request, Some(ticket)) == Some(request.jurisdiction) {
            return Ok(());
        }

        let is_urgent = ticket.priority == TicketPriority::Emergency;
        let look = |place: Jurisdiction| async move {
            let reading = read_parts(cluster, place, request);
            if !is_urgent && options.entered_in.contains(&place) {
                return reading
                    .await
                    .map_err(|failure| SubmissionError::PanelSilent(place, failure));
            }
            let reply = timeout(PATIENCE, reading).await;
            Ok(reply.ok().and_then(Result::ok).unwrap_or_default())
        };

        jurisdictions.extend(options.entered_in);
        let looks: Vec<_> = jurisdictions.into_iter().map(look).collect();
        let parts = try_join_all(looks).await?;
        match opposed_by(request, ticket, &parts.concat()) {
            Some(place) => Err(SubmissionError::PanelRefused(place)),
            None => Ok(()),
        }
    })
}

/// Reads the requests of the same case in a jurisdiction, if any of them was refused.
async fn read_parts(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: &DisclosureRequest,
) -> Result<Vec<RequestView>, CallFailure> {
    let list = requests_of_case(cluster, jurisdiction, request).await?;
    let mut parts = Vec::new();
    if list
        .requests
        .iter()
        .any(|summary| summary.state == RequestState::Refused)
    {
        for summary in list.requests {
            parts.push(read_request(cluster, jurisdiction, summary.id).await?);
        }
    }
    Ok(parts)
}

/// Returns a jurisdiction whose panel has refused a part of the order with this ticket, and has not
/// consented to a later request for it. There is none if `request` goes back to such a panel.
fn opposed_by(
    request: &DisclosureRequest,
    ticket: &OrderTicket,
    parts: &[RequestView],
) -> Option<Jurisdiction> {
    let is_of_order = |view: &&RequestView| {
        view.case
            .as_ref()
            .is_some_and(|case| case.ticket.order == ticket.order)
    };
    let has_relented = |refused: &RequestView| {
        parts.iter().filter(is_of_order).any(|later| {
            shares_subject(&later.request, &refused.request)
                && later.logged_at > refused.logged_at
                && later
                    .case
                    .iter()
                    .any(|case| !case.panel.is_empty() && !case.has_panel())
        })
    };

    let refused: Vec<&DisclosureRequest> = parts
        .iter()
        .filter(is_of_order)
        .filter(|view| is_refused_by_panel(view) && !has_relented(view))
        .map(|view| &view.request)
        .collect();
    if refused.iter().any(|part| shares_subject(part, request)) {
        return None;
    }
    refused.first().map(|part| part.jurisdiction)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::approval::{Decision, DecisionSignature, RefusalCode};
    use bailiwick_envelope::assessment::CaseTerms;
    use bailiwick_envelope::case::{Awaited, CaseView};
    use bailiwick_envelope::panel::PanelDecision;
    use bailiwick_envelope::{IdentityKey, SigningKey};
    use bailiwick_testkit::parties::name;
    use bailiwick_testkit::requests::{in_review, request};
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, Slot, SubjectPseudonym, Timestamp};

    use super::*;

    const REFUSE: Decision = Decision::Refuse(RefusalCode::PressOrExpression);

    fn ticket(order: u8) -> OrderTicket {
        let unsigned = OrderTicket {
            forum: "DE".parse().expect("a state"),
            instrument: name("order"),
            authority: name("court"),
            officer: name("officer"),
            order: Digest([order; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };
        unsigned.sign(&SigningKey::from_bytes(&[1; 32]), Timestamp(0))
    }

    fn about(place: &str, subject: u8) -> DisclosureRequest {
        DisclosureRequest {
            scope: view_about(&[SubjectPseudonym([subject; 16])]).request.scope,
            ..request(place)
        }
    }

    /// Builds a part that was entered at `at`, and on which two members of the panel agree.
    fn part(place: &str, at: u64, decision: Decision) -> RequestView {
        let mut view = in_review(about(place, 1), Awaited::Recipient);
        let vote = |seat| PanelDecision {
            request: view.id,
            selection: view.selection.id(),
            seat: Slot::new(seat).expect("a seat"),
            decision,
            checklist: Digest([0; 32]),
            at: Timestamp(at),
            key: IdentityKey([0; 32]),
            signature: DecisionSignature::MISSING,
        };
        let panel = vec![vote(1), vote(2)];
        view.case = Some(CaseView {
            ticket: ticket(1),
            terms: Some(CaseTerms {
                panel: 2,
                ..CaseTerms::default()
            }),
            assessments: Vec::new(),
            statements: Vec::new(),
            panel,
            decide_by: None,
        });

        view.logged_at = Timestamp(at);
        if decision == REFUSE {
            view.state = RequestState::Refused;
        }
        view
    }

    fn opposed(here: &str, order: u8, parts: &[RequestView]) -> Option<String> {
        opposed_by(&about(here, 1), &ticket(order), parts).map(|place| place.to_string())
    }

    #[test]
    fn a_refusal_stops_other_parts_until_the_same_panel_relents() {
        let france = Some("FR".to_owned());
        let refused = part("FR", 2, REFUSE);
        let mut parts = vec![part("FR", 1, Decision::Approve), refused];
        assert_eq!(opposed("NL", 1, &parts), france);
        assert_eq!(opposed("NL", 2, &parts), None, "another order");
        assert_eq!(opposed("FR", 1, &parts), None, "the same panel");
        let other_person = opposed_by(&about("FR", 2), &ticket(1), &parts);
        assert!(other_person.is_some(), "that panel would not be asked");

        parts.push(part("DE", 3, Decision::Approve));
        assert_eq!(opposed("NL", 1, &parts), france, "another panel");
        parts.push(part("FR", 3, Decision::Approve));
        assert_eq!(opposed("NL", 1, &parts), None);
    }

    #[test]
    fn a_refusal_does_not_stop_another_typed_order_of_the_case() {
        let typed = |order| OrderTicket {
            signature: None,
            ..ticket(order)
        };
        let mut refused = part("FR", 1, REFUSE);
        refused.case.as_mut().expect("an order").ticket = typed(1);

        let parts = [refused];
        assert!(opposed_by(&about("NL", 2), &typed(1), &parts).is_some());
        assert_eq!(opposed_by(&about("NL", 2), &typed(2), &parts), None);
    }

    #[test]
    fn two_panels_that_have_refused_can_both_be_asked_again() {
        let parts = [part("FR", 1, REFUSE), part("NL", 1, REFUSE)];
        assert_eq!(opposed("FR", 1, &parts), None);
        assert_eq!(opposed("NL", 1, &parts), None);
        assert!(opposed("BE", 1, &parts).is_some());
    }
}
