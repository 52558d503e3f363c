//! Tests what operators are told about the reviewers who may decide under each key certificate.
//! The tests are here because `health` cannot make certificates.

use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::{TrustRoster, TrustedReviewer, VerifiedCertificate};
use bailiwick_envelope::roster::Roster;
use bailiwick_envelope::schedule::DAY;
use bailiwick_health::{KeyHistory, Reviewers};
use bailiwick_types::{Role, Timestamp};

use crate::tests::world::{NOON, World, certify_as, name, signing_key};

const MOMENT: Duration = Duration::from_micros(1);

/// Two certificates. The second was logged at noon, begins two days later, and adds Gus as a
/// reviewer of workflow slot 1.
struct Certificates {
    first: VerifiedCertificate,
    second: VerifiedCertificate,
    in_office: TrustRoster,
}

impl Certificates {
    fn new() -> Self {
        let mut world = World::without_records();
        world.trust.roster.workflow.members[0]
            .reviewers
            .push(TrustedReviewer {
                person: name("gus"),
                key: IdentityKey::of(&signing_key("gus")),
            });

        let second = certify_as(&mut world.rng, &mut world.members, &world.trust, |body| {
            let period = &mut body.periods[0];
            period.not_before = NOON.plus(2 * DAY);
            period.not_after = NOON.plus(4 * DAY);
            (body.not_before, body.not_after) = (period.not_before, period.not_after);
        });

        Self {
            first: world.certificate,
            second,
            in_office: world.trust.roster,
        }
    }

    fn history_at(&self, now: Timestamp) -> KeyHistory {
        let mut history = KeyHistory::new(now);
        history.add(&Roster::new(self.first.clone()), NOON.minus(DAY));
        history.add(&Roster::new(self.second.clone()), NOON);
        history
    }
}

fn has_gus(approvers: &Reviewers) -> bool {
    approvers[&name("workflow-1")].contains(&name("gus"))
}

#[test]
fn a_certificate_is_the_newest_at_once_but_needs_reviewers_only_when_it_has_begun() {
    let certificates = Certificates::new();
    let (first, second) = (certificates.first.id(), certificates.second.id());
    let start = NOON.plus(2 * DAY);

    for (now, begun) in [
        (start.minus(MOMENT), &[first][..]),
        (start, &[first, second]),
        (start.plus(MOMENT), &[first, second]),
    ] {
        let history = certificates.history_at(now);
        assert_eq!(history.newest().map(VerifiedCertificate::id), Some(second));

        let listed: Vec<_> = history
            .staffing(&certificates.in_office, true)
            .iter()
            .map(|staff| {
                (
                    staff.certificate,
                    staff.role,
                    staff.needed,
                    staff.approvers.len(),
                )
            })
            .collect();
        let expected: Vec<_> = begun
            .iter()
            .flat_map(|id| Role::ALL.map(|role| (*id, role, 2, 3)))
            .collect();
        assert_eq!(listed, expected, "{now}");
    }
}

#[test]
fn a_later_reviewer_is_announced_for_a_day_and_then_listed_if_the_vaults_admit_one() {
    let certificates = Certificates::new();
    let admitted = NOON.plus(DAY);

    for (now, admits_later, is_listed, expected) in [
        (admitted.minus(MOMENT), true, false, vec![(admitted, true)]),
        (admitted, true, true, vec![]),
        (admitted.minus(MOMENT), false, false, vec![]),
        (admitted, false, false, vec![]),
    ] {
        let staffing = certificates
            .history_at(now)
            .staffing(&certificates.in_office, admits_later);

        let coming: Vec<_> = staffing[0]
            .coming
            .iter()
            .map(|(from, approvers)| (*from, has_gus(approvers)))
            .collect();
        assert_eq!(
            (has_gus(&staffing[0].approvers), coming),
            (is_listed, expected),
            "{now} {admits_later}"
        );
    }
}

#[test]
fn the_next_change_is_when_a_certificate_admits_its_reviewers_or_begins() {
    let certificates = Certificates::new();
    let (admitted, start) = (NOON.plus(DAY), NOON.plus(2 * DAY));

    for (now, next) in [
        (admitted.minus(MOMENT), Some(admitted)),
        (admitted, Some(start)),
        (start.minus(MOMENT), Some(start)),
        (start, None),
    ] {
        assert_eq!(certificates.history_at(now).next_change(), next, "{now}");
    }
}
