//! A vault's view of a sample request, for tests of the documents that are written about requests.

use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use crate::parties::name;
use crate::requests::{in_review, request};

/// Returns the private key of the sample request's recipient.
pub fn recipient() -> DecapsulationKey {
    DecapsulationKey::from_bytes(&[5; 32])
}

/// Builds the view of a German court's request for these subjects' IP addresses.
pub fn view_about(subjects: &[SubjectPseudonym]) -> RequestView {
    let line = |subject: &SubjectPseudonym| ScopeLine {
        subject: *subject,
        categories: vec![Category::Ip],
        from: Minute(0),
        to: Minute(60),
    };
    let mut scope: Vec<_> = subjects.iter().map(line).collect();
    scope.sort();

    let request = DisclosureRequest {
        scope,
        authority: name("amtsgericht-berlin"),
        ..request("DE")
    };

    RequestView {
        logged_at: Timestamp::from_seconds(1_798_000_000),
        awaited: Vec::new(),
        ..in_review(request, Awaited::Correction(Timestamp(0)))
    }
}
