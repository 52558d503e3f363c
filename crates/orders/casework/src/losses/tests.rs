//! Tests which losses a letter mentions.

use bailiwick_testkit::views::view_about;
use bailiwick_types::Minute;

use super::*;
use crate::correspondence::OrderSaid;
use crate::entry::tests::ORDER;

fn at(minute: u32) -> Timestamp {
    Minute(minute).start()
}

/// The loss lasts from minute 100 to minute 200.
#[test]
fn a_loss_affects_earlier_logins_and_every_later_phone_number() {
    use Category::{Ip, Phone};

    let half = Duration::from_secs(30);
    let losses = [Loss::new(at(100).plus(half), Some(at(199).plus(half)))];
    let period = Period {
        from: at(100),
        to: at(200),
    };
    for (kind, from, logged_at, target, ordered_from, is_affected) in [
        (Ip, 150, 900, "ada", 150, true),
        (Ip, 10, 900, "ada", 10, true),
        (Ip, 300, 900, "ada", 10, false),
        (Phone, 300, 900, "ada", 300, true),
        (Phone, 10, 50, "ada", 10, false),
        // The search that led to the account may have been wrong.
        (Ip, 300, 900, "+491713920077", 300, true),
        (Ip, 300, 900, "192.0.2.1", 150, true),
        (Ip, 300, 900, "192.0.2.1", 300, false),
    ] {
        let mut request = view_about(&[SubjectPseudonym([1; 16])]).request;
        let line = &mut request.scope[0];
        (line.categories, line.from, line.to) = (vec![kind], Minute(from), Minute(from + 5));

        let inquiry = Inquiry::of_request(&request, at(logged_at))
            .with_targets(&[target.to_owned()], Some(at(ordered_from)));
        let expected = Vec::from_iter(is_affected.then_some(period));
        assert_eq!(inquiry.select(&losses, at(999)), expected, "{inquiry:?}");

        // A search can find people in any partition.
        assert_eq!(inquiry.subjects.is_some(), target == "ada");
    }
}

#[test]
fn only_an_order_for_later_logins_of_an_account_is_safe_from_a_loss() {
    use Category::{Ip, Phone};

    let losses = [Loss::new(at(100), Some(at(200)))];
    let is_affected = |order: &OrderSaid| {
        let inquiry = Inquiry {
            asked_at: at(900),
            ..Inquiry::of_order(order)
        };
        !inquiry.select(&losses, at(999)).is_empty()
    };
    assert!(is_affected(&OrderSaid::default()), "the scope is unknown");

    for (kind, from, target, expected) in [
        (Ip, 300, "ada", false),
        (Ip, 150, "ada", true),
        (Phone, 300, "ada", true),
        (Ip, 300, "+491713920077", true),
        (Ip, 300, "192.0.2.1", false),
    ] {
        let mut order = OrderSaid::of_kept(ORDER, []);
        order.targets = vec![target.to_owned()];
        let scope = order.scope.as_mut().expect("a valid order");
        scope.subjects = order.targets.clone();
        (scope.kinds, scope.from, scope.to) = ([kind].into(), at(from), at(from + 5));
        assert_eq!(is_affected(&order), expected, "{kind} {from} {target}");
    }
}
