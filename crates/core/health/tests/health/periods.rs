//! Tests which key periods stop orders, and which need reviewers.

use bailiwick_envelope::closing::{PeriodClosed, PeriodEnd};
use bailiwick_envelope::schedule::LASTING;
use bailiwick_health::{Reviewers, Staffing, Survey};
use bailiwick_types::{KeyId, Role, Timestamp};

use crate::samples::CERTIFICATE;

fn open_period(erase_by: Timestamp) -> PeriodEnd {
    PeriodEnd {
        kid: KeyId([1; 32]),
        certificate: CERTIFICATE,
        not_after: Timestamp(10),
        erase_by,
        closed: None,
        intents: Vec::new(),
        attested: Vec::new(),
        shredded: None,
    }
}

fn close(period: &mut PeriodEnd, others: u8) {
    period.closed = Some(PeriodClosed {
        kid: period.kid,
        holds: Vec::new(),
        others: others.into(),
    });
}

fn survey(periods: &[PeriodEnd], second: u64) -> Survey {
    let staff = Staffing {
        certificate: CERTIFICATE,
        from: Timestamp(0),
        role: Role::Workflow,
        needed: 2,
        approvers: Reviewers::new(),
        coming: Vec::new(),
    };
    let mut survey = Survey::default();
    survey.add_records(periods, vec![staff], Timestamp::from_seconds(second));
    survey
}

#[test]
fn orders_wait_while_due_keys_are_not_closed() {
    let [first, second] = [1000, 2000].map(Timestamp::from_seconds);
    let mut periods = [LASTING, second, first].map(open_period);
    assert_eq!(survey(&periods, 1600).unclosed_since, None);
    assert_eq!(survey(&periods, 9000).unclosed_since, Some(first));

    for (index, next) in [(2, Some(second)), (1, None)] {
        close(&mut periods[index], 0);
        assert_eq!(survey(&periods, 9000).unclosed_since, next);
    }
}

#[test]
fn expired_records_need_reviewers_only_while_they_are_held() {
    let mut periods = [open_period(Timestamp::from_seconds(20))];
    assert_eq!(survey(&periods, 19).staffing.len(), 1);
    assert_eq!(survey(&periods, 20).staffing.len(), 0);

    for others in [0, 1] {
        close(&mut periods[0], others);
        assert_eq!(survey(&periods, 20).staffing.len(), usize::from(others));
    }
}
