//! A sample request and a vault's view of it, for tests of code that processes requests.

use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient};
use bailiwick_envelope::selection::Selection;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, RequestState, Timestamp};

/// Builds a request from a court in this jurisdiction, with an empty scope.
pub fn request(jurisdiction: &str) -> DisclosureRequest {
    let code = jurisdiction.parse().expect("a state");
    DisclosureRequest {
        jurisdiction: code,
        forum: code,
        scope: Vec::new(),
        purpose: Purpose::History,
        legal_basis: "a law".to_owned(),
        authority: "court-1".parse().expect("a name"),
        reference: "2026/4711".to_owned(),
        entered_by: "clerk-1".parse().expect("a name"),
        documents: Digest([0; 32]),
        recipient: Recipient {
            name: "desk-1".parse().expect("a name"),
            key: DecapsulationKey::from_bytes(&[5; 32]).encapsulation_key(),
            certificate: Digest([0; 32]),
        },
        cap: 10,
        not_after: Timestamp::from_seconds(3600),
        forum_policy: Digest([0; 32]),
        custody_policy: Digest([0; 32]),
        generation: 1,
        salt: [3; 32],
    }
}

/// Builds a vault's view of a request that is in review and waits for `awaited`.
pub fn in_review(request: DisclosureRequest, awaited: Awaited) -> RequestView {
    let id = request.id();
    RequestView {
        selection: Selection::of(id, std::iter::empty()),
        request,
        id,
        state: RequestState::InReview,
        logged_at: Timestamp(0),
        rosters: Vec::new(),
        decisions: Vec::new(),
        releases: Vec::new(),
        member_refusals: Vec::new(),
        refusal: None,
        case: None,
        awaited: vec![awaited],
    }
}
