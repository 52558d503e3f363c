//! What one telephone call to an authority can cover: the other requests that wait for the same
//! call, and an earlier call about the same order.
//!
//! This only guides the caller. Approvers still demand a signed statement for each request.

use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_envelope::case::{Correction, PendingStep, RequestView};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::register::{contact_digest, typed_contact_digest};
use bailiwick_types::{Jurisdiction, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The context of the call-back for one request.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct CallPlan {
    /// The latest call about another request of the same order.
    pub earlier: Option<EarlierCall>,
    /// The other requests for which the reader can call the same contact. Those of the same order
    /// come first.
    pub waiting: Vec<WaitingCall>,
}

/// A call-back that is in the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierCall {
    /// The person who called.
    pub by: Name,
    /// The time at which they signed their statement.
    pub at: Timestamp,
    /// Whether the authority confirmed the order.
    pub confirmed: bool,
}

/// A request that waits for a call-back.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WaitingCall {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request.
    pub request: RequestId,
    /// The authority's file number.
    pub reference: String,
    /// Whether the request has the same order as the one for which the plan was made.
    pub is_same_order: bool,
    /// Whether its order is an emergency.
    pub is_emergency: bool,
}

impl Described for CallPlan {
    const NAME: Option<&'static str> = Some("CallPlan");

    fn schema(_: &mut Schemas) -> Value {
        Object::new("Only the console uses this message.").finish(false)
    }
}

/// Returns whether a request with these steps needs a call-back that `caller` may make.
pub fn needs_call_by(steps: &[PendingStep], caller: &Name) -> bool {
    steps.iter().any(|step| {
        matches!(step, PendingStep::Correction(Correction::CallBack(clerk), _) if clerk != caller)
    })
}

/// Returns the call that a caller of `contact` must know about, given the other requests of an
/// order.
///
/// A denial counts wherever it was heard, and no confirmation hides it. A confirmation counts only
/// at `contact`, so not if it came from the order's other authority, or the register has changed
/// since.
pub fn earlier_call(parts: &[RequestView], contact: &str) -> Option<EarlierCall> {
    let cases = parts.iter().filter_map(|view| view.case.as_ref());
    latest_call(cases.flat_map(|case| &case.statements), contact)
}

fn latest_call<'a>(
    statements: impl Iterator<Item = &'a CaseStatement>,
    contact: &str,
) -> Option<EarlierCall> {
    let digests = [contact_digest(contact), typed_contact_digest(contact)];
    statements
        .filter_map(|statement| match statement.what {
            Stated::CalledBack { contact, confirmed }
                if !confirmed || digests.contains(&contact) =>
            {
                Some(EarlierCall {
                    by: statement.by.clone(),
                    at: statement.at,
                    confirmed,
                })
            }
            _ => None,
        })
        .max_by_key(|call| (!call.confirmed, call.at))
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONTACT: &str = "+49 30 1234567, post@court.example";

    fn name(text: &str) -> Name {
        text.parse().expect("a name")
    }

    #[test]
    fn a_confirmation_counts_only_at_the_contact_and_without_a_denial() {
        let call = |by, at, contact, confirmed| {
            let contact = typed_contact_digest(contact);
            let what = Stated::CalledBack { contact, confirmed };
            CaseStatement::unsigned(RequestId([1; 32]), what, name(by), Timestamp(at))
        };
        let calls = [
            call("elsewhere", 5, "+49 30 666666", true),
            call("second", 3, CONTACT, true),
            call("first", 2, CONTACT, true),
            call("denied", 1, "+49 30 1234567", false),
        ];
        let latest = |count: usize| {
            latest_call(calls[..count].iter(), CONTACT).map(|call| (call.by, call.confirmed))
        };
        assert_eq!(latest(1), None);
        assert_eq!(latest(3), Some((name("second"), true)));
        assert_eq!(latest(4), Some((name("denied"), false)));
    }

    #[test]
    fn the_clerk_who_entered_a_request_is_not_asked_to_call() {
        let steps = |needed| [PendingStep::Correction(needed, Timestamp(1_000_000))];
        let call = steps(Correction::CallBack(name("mila")));
        assert!(needs_call_by(&call, &name("noah")));
        assert!(!needs_call_by(&call, &name("mila")));
        let transcription = steps(Correction::Transcription(name("mila")));
        assert!(!needs_call_by(&transcription, &name("noah")));
    }
}
