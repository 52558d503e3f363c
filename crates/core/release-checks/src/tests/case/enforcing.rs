//! Tests that no single person or vault can give consent on behalf of the enforcing authority,
//! which may object to an order.

use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::case::EnforcingAnswer;
use bailiwick_types::{Role, Timestamp};

use super::super::world::{NOON, france, name, seat};
use super::story::{HOUR, POLICY, Story};
use crate::assess::Judgement;
use crate::checks::PolicyRefusal;
use crate::refusal::ReleaseRefusal;
use crate::trust::TrustFile;

/// Attack: the person who entered an order, or who notified the enforcing authority, is the only
/// one to state that the authority consents.
#[test]
fn the_enforcing_authoritys_consent_takes_another_person() {
    let answer = |entered_by: &str, statements: [(&str, Stated); 2]| {
        let mut story = Story::new();
        let mut filing = story.filing(1);
        filing.request.entered_by = name(entered_by);

        let case = story.submit_filing(filing);
        for (person, stated) in statements {
            story.log_statement(&case, person, stated);
        }

        story.world.sync();
        let (_, known_case) = story
            .world
            .assemble_case(&case, seat(Role::Workflow, 1))
            .unwrap();
        let notification = known_case.facts().unwrap().notification;
        notification.map(|notification| notification.answer)
    };

    let by = |notifies, clears| {
        let notified = Stated::Notified;
        let cleared = Stated::EnforcingCleared;
        [(notifies, notified), (clears, cleared)]
    };
    assert_eq!(
        answer("clerk", by("vera", "otto")),
        Some(EnforcingAnswer::Cleared)
    );
    assert_eq!(
        answer("otto", by("vera", "otto")),
        Some(EnforcingAnswer::None)
    );
    assert_eq!(
        answer("clerk", by("otto", "otto")),
        Some(EnforcingAnswer::None)
    );

    // The notification is from a person who is not in the trust file, so the time to object has not
    // begun and consent does not count.
    assert_eq!(answer("otto", by("mallory", "otto")), None);
    assert_eq!(answer("clerk", by("mallory", "otto")), None);

    let [notified, cleared] = by("vera", "otto");
    assert_eq!(
        answer("clerk", [cleared, notified]),
        Some(EnforcingAnswer::None)
    );
}

/// If the issuing authority notifies the enforcing authority, the time to object runs from the
/// order's receipt. Reviewers can decide meanwhile, but the release waits, and a single person
/// cannot end the wait.
#[test]
fn a_window_from_receipt_holds_back_the_release() {
    let released = |clearing: &[&str], hours: u32| {
        let mut story = Story::new();
        let trust = story
            .world
            .trust_text
            .replace("[\"notified\"]", "[\"notified\", \"enforcing-cleared\"]");
        let trust = TrustFile::parse(&trust).unwrap();
        story.world.trust = trust.jurisdiction(france()).unwrap().clone();

        let of_addresses = "max_window_minutes = 60\n";
        let notify = "[instruments.requisition.identification.notify]\n\
                      by = \"issuing-authority\"\nwindow_hours = 2\nobjection_hours = 4\n";
        let notified = format!("{of_addresses}\n{notify}");
        story
            .world
            .use_policy(|_| POLICY.replace(of_addresses, &notified));

        let mut filing = story.filing(1);
        let secret = "\"gag_until\": \"2026-12-01T00:00:00Z\", \"issued_at\"";
        filing.order = filing.order.replace("\"issued_at\"", secret);

        let case = story.submit_filing(filing);
        assert_eq!(story.assess(&case), AssessedDisposition::Review);
        let (_, known_case) = story
            .world
            .assemble_case(&case, seat(Role::Workflow, 1))
            .unwrap();

        let sources = story.world.case_sources();
        let now = story.world.now;
        let judgement = Judgement::evaluate(&known_case, &case.request, &sources, now).unwrap();
        let terms = NoticeTerms {
            notified_with_order: true,
            confirmations: 2,
            authority_informs: false,
            secret_until: Timestamp::parse_rfc3339("2026-12-01T00:00:00Z").unwrap(),
        };
        assert_eq!(judgement.notice(), terms);

        story.approve(&case);
        for person in clearing {
            story.log_statement(&case, person, Stated::EnforcingCleared);
        }

        story.world.now = NOON.plus(hours * HOUR);
        story.run_release_checks(&case)
    };

    let waiting = ReleaseRefusal::Policy(PolicyRefusal::EnforcingAuthority(france()));
    assert!(waiting.may_pass_later());
    assert_eq!(released(&[], 1), Err(waiting.clone()));
    assert_eq!(released(&["otto", "otto", "mallory"], 1), Err(waiting));
    assert_eq!(released(&["otto", "vera"], 1), Ok(()));
    assert_eq!(released(&[], 2), Ok(()));
}

#[test]
fn an_approver_counts_the_deadline_from_the_sealed_arrival() {
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.arrived_at = Some(story.world.now.minus(3 * HOUR));
    let case = story.submit_filing(filing);
    story.world.sync();
    let world = &mut story.world;
    let (_, known_case) = world.assemble_case(&case, seat(Role::Workflow, 1)).unwrap();
    let judgement =
        Judgement::evaluate(&known_case, &case.request, &world.case_sources(), world.now).unwrap();
    assert_eq!(judgement.terms().decide_within_s, 237 * 3600);
}
