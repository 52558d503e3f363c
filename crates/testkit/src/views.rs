//! A request as a vault shows it, for tests of what is written about one.

use bailiwick_api::request::{RequestState, RequestView};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::selection::Selection;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Category, Digest, Minute, SubjectPseudonym, Timestamp};

/// The key of the request's recipient.
pub fn recipient() -> DecapsulationKey {
    DecapsulationKey::from_bytes(&[5; 32])
}

/// A request of a German court about these people.
pub fn view_about(subjects: &[SubjectPseudonym]) -> RequestView {
    let code = "DE".parse().expect("a state");
    let line = |subject: &SubjectPseudonym| ScopeLine {
        subject: *subject,
        categories: vec![Category::Ip],
        from: Minute(0),
        to: Minute(60),
    };
    let mut scope: Vec<_> = subjects.iter().map(line).collect();
    scope.sort();
    let request = DisclosureRequest {
        jurisdiction: code,
        forum: code,
        scope,
        purpose: Purpose::History,
        legal_basis: "a law".to_owned(),
        authority: "amtsgericht-berlin".parse().expect("a name"),
        reference: "2026/4711".to_owned(),
        entered_by: "clerk-1".parse().expect("a name"),
        documents: Digest([0; 32]),
        recipient: Recipient {
            name: "desk-1".parse().expect("a name"),
            key: recipient().encapsulation_key(),
            certificate: Digest([0; 32]),
        },
        cap: 10,
        not_after: Timestamp::from_seconds(3600),
        forum_policy: Digest([0; 32]),
        custody_policy: Digest([0; 32]),
        generation: 1,
        salt: [3; 32],
    };
    let id = request.id();
    RequestView {
        selection: Selection::of(id, std::iter::empty()),
        request,
        id,
        state: RequestState::InReview,
        logged_at: Timestamp::from_seconds(1_798_000_000),
        rosters: Vec::new(),
        decisions: Vec::new(),
        releases: Vec::new(),
        member_refusals: Vec::new(),
        refusal: None,
        case: None,
        awaited: Vec::new(),
    }
}
