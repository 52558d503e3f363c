//! Lets one telephone call cover several requests. The page of a request names the others that wait
//! for the same call, and the next of them opens after each signature.

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::call_back::{CallPlan, EarlierCall};

use super::request::kept_order;
use crate::moments;
use crate::pages::cases::case_number;
use crate::visit::Visit;
use crate::words::{Text, call_back as w, queue};

/// What a request's page adds to the form for its call-back.
#[derive(Default)]
pub(super) struct CallNotes {
    /// The CSS class and the text of a note about an earlier call for the same order.
    pub(super) earlier: Option<(&'static str, String)>,
    /// Whether the visitor made that call, and need not repeat it.
    pub(super) is_made: bool,
    /// Whether the authority denied the order in that call.
    pub(super) is_denied: bool,
    /// The URL and the label of each request that the same call can cover.
    pub(super) waiting: Vec<(String, String)>,
}

/// Reads the plan of a request's call. Without it the request only needs a call of its own.
async fn read_plan(visit: &Visit, request_ref: &OfRequest) -> CallPlan {
    let path = format!("{}/call", visit.upstream_path(request_ref));
    visit.optional(visit.get(&path).await).unwrap_or_default()
}

pub(super) async fn notes(visit: &Visit, request_ref: &OfRequest) -> CallNotes {
    let CallPlan { earlier, waiting } = read_plan(visit, request_ref).await;
    let is_own = |call: &EarlierCall| call.confirmed && call.by == visit.person;
    let note = |call: &EarlierCall| {
        let language = visit.language;
        let person = call.by.as_str();
        let time = moments::at(language, call.at);
        match call.confirmed {
            false => ("problem", w::denied(language, &time, person)),
            true if is_own(call) => ("note", w::confirmed_to_you(language, &time)),
            true => ("note", w::confirmed_to_colleague(language, person, &time)),
        }
    };

    let mut links = Vec::new();
    for call in waiting {
        let jurisdiction = call.jurisdiction;
        let request = call.request;
        let kept = kept_order(
            visit,
            &OfRequest {
                jurisdiction,
                request,
            },
        )
        .await;
        let number = visit
            .optional(kept)
            .map(|kept| kept.map_or_else(|| case_number(request), |kept| kept.arrival.short()));
        let mut details = Vec::from_iter(number);
        details.push(jurisdiction.to_string());

        if call.is_same_order {
            details.push(visit.say(w::SAME_ORDER).to_owned());
        }
        if call.is_emergency {
            details.push(visit.say(queue::EMERGENCY).to_owned());
        }

        let label = format!("{} ({})", call.reference, details.join(", "));
        links.push((visit.case_link(jurisdiction, request), label));
    }

    CallNotes {
        is_made: earlier.as_ref().is_some_and(is_own),
        earlier: earlier.as_ref().map(note),
        is_denied: earlier.as_ref().is_some_and(|call| !call.confirmed),
        waiting: links,
    }
}

/// Returns the request to open after the call-back for `request_ref`, and the sentence that
/// introduces it.
/// Call this before the statement is logged, because the request may then wait for another contact.
pub(in crate::pages) async fn next_in_call(
    visit: &Visit,
    request_ref: &OfRequest,
) -> Option<(OfRequest, Text)> {
    let next = read_plan(visit, request_ref)
        .await
        .waiting
        .into_iter()
        .next()?;
    let sentence = if next.is_same_order {
        w::NEXT_PART
    } else {
        w::NEXT_ORDER
    };
    let next = OfRequest {
        jurisdiction: next.jurisdiction,
        request: next.request,
    };
    Some((next, sentence))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_api::desk::SignerDetail;
    use bailiwick_casework::call_back::WaitingCall;
    use bailiwick_envelope::statement::Stated;
    use bailiwick_policy::register::typed_contact_digest;
    use bailiwick_types::{RequestId, Timestamp};

    use super::*;
    use crate::testing::desk::Desk;
    use crate::testing::{World, name};

    fn path(byte: u8) -> String {
        format!("/requests/DE/{}", RequestId([byte; 32]))
    }

    fn desk(plan: CallPlan) -> Arc<Desk> {
        let desk = Desk::default();
        *desk.signer.lock().expect("unpoisoned") = Some(SignerDetail {
            ready: true,
            seat: None,
            states: vec!["called-back".to_owned()],
        });
        *desk.call.lock().expect("unpoisoned") = plan;
        Arc::new(desk)
    }

    #[tokio::test]
    async fn one_signature_states_one_call_back_and_opens_the_next_request() {
        for (is_same_order, sentence) in [(true, "another request of"), (false, "different order")]
        {
            let waiting = [9, 10].map(|byte| WaitingCall {
                jurisdiction: "DE".parse().expect("a state"),
                request: RequestId([byte; 32]),
                reference: format!("2026/{byte}"),
                is_same_order,
                is_emergency: false,
            });
            let desk = desk(CallPlan {
                earlier: None,
                waiting: waiting.into(),
            });
            let world = World::at(&desk);
            let ada = world.cookie();
            let page = world.get(&path(1), &ada).await;
            assert!(page.text.contains(&path(10)), "{}", page.text);

            let fields = [("contact", "+49 30 1234567"), ("what", "confirmed")];
            let form = format!("{}/state", path(1));
            let page = world.upload(&form, &fields, &[], &ada).await;
            let signed = world.sign_here(&path(1), &page, &ada).await;
            assert_eq!(signed.location(), path(9));

            let page = world.get(&path(9), &ada).await;
            assert!(page.text.contains(sentence), "{}", page.text);
            let taken = desk.statements.lock().expect("unpoisoned").clone();
            let requests: Vec<_> = taken.iter().map(|statement| statement.request).collect();
            assert_eq!(requests, [RequestId([1; 32])]);
        }
    }

    /// The plan can say that the authority has denied the order.
    #[tokio::test]
    async fn a_page_says_that_earlier_calls_could_not_be_read() {
        for is_silent in [false, true] {
            let desk = desk(CallPlan::default());
            *desk.is_call_silent.lock().expect("unpoisoned") = is_silent;
            let world = World::at(&desk);
            let page = world.get(&path(1), &world.cookie()).await.text;
            assert_eq!(page.contains("may be incomplete"), is_silent, "{page}");
        }
    }

    #[tokio::test]
    async fn only_the_person_who_heard_the_confirmation_is_spared_the_call() {
        for (by, confirmed, note, must_call) in [
            ("ada", true, "You need not call again", false),
            ("ben", true, "this same order to ben", true),
            ("ada", false, "may be forged", true),
        ] {
            let earlier = EarlierCall {
                by: name(by),
                at: Timestamp(1),
                confirmed,
            };
            let desk = desk(CallPlan {
                earlier: Some(earlier),
                waiting: Vec::new(),
            });
            let world = World::at(&desk);
            let ada = world.cookie();
            let shown = world.get(&path(1), &ada).await;
            let page = &shown.text;
            assert!(page.contains(note), "{page}");
            assert_eq!(page.contains("Take the number from"), must_call, "{note}");
            assert_eq!(page.contains("data-passkey"), confirmed, "{note}");

            if confirmed {
                world.sign_here(&path(1), &shown, &ada).await;
                let taken = desk.statements.lock().expect("unpoisoned").pop();
                let contact = typed_contact_digest("+49 30 1234567");
                let expected = Stated::CalledBack { contact, confirmed };
                assert_eq!(taken.map(|taken| taken.what), Some(expected));
            }
        }
    }
}
