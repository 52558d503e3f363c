//! Decides whether a letter may say that no data are held for the targets of a request.
//!
//! A misspelt account has no records either. So a second person must have compared the targets with
//! the original.

use bailiwick_client::normalise::target::{Reading, read_target};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::Stated;
use bailiwick_types::RequestState;

/// The reason why a letter cannot be written yet.
pub const NOT_COMPARED: &str = "no records were found, and no second person has compared the order's targets with its original";

/// Returns whether a second person has seen the targets of a request. `targets` are the order's
/// subjects, as far as the caller knows them.
///
/// That person is a reviewer who decided on the request, a colleague who stated the transcription
/// or made the call-back, or the officer who signed the order. A request without an order has no
/// original to compare.
pub fn is_compared(view: &RequestView, targets: &[String]) -> bool {
    let Some(case) = &view.case else {
        return true;
    };

    let is_stated = case.statements.iter().any(|statement| {
        let has_seen = match statement.what {
            Stated::CalledBack { confirmed, .. } => confirmed,
            ref what => *what == Stated::Transcribed,
        };
        has_seen && statement.by != view.request.entered_by
    });

    // An officer cannot tell that `0171 3920077` is taken for an account id.
    let is_misread =
        |target: &String| read_target(target, Some(view.request.forum)) != Reading::AsWritten;
    let is_signed = case.ticket.signature.is_some() && !targets.iter().any(is_misread);
    is_stated || is_signed || !view.decisions.is_empty()
}

/// Returns whether a request found no records, and its letter must wait for a second person.
pub fn awaits_comparison(view: &RequestView, targets: &[String]) -> bool {
    view.state == RequestState::NoData && !is_compared(view, targets)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::case::CaseView;
    use bailiwick_envelope::statement::CaseStatement;
    use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, Name, Timestamp};

    use super::*;

    fn name(text: &str) -> Name {
        text.parse().expect("a name")
    }

    fn without_records(is_signed: bool) -> RequestView {
        let mut view = view_about(&[]);
        view.state = RequestState::NoData;
        view.request.forum = "DE".parse().expect("a state");

        let mut ticket = OrderTicket {
            forum: view.request.forum,
            instrument: name("order"),
            authority: name("court"),
            officer: name("officer"),
            order: Digest([5; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };
        if is_signed {
            ticket = ticket.sign(&SigningKey::from_bytes(&[9; 32]), Timestamp(1));
        }

        view.case = Some(CaseView {
            ticket,
            terms: None,
            assessments: Vec::new(),
            statements: Vec::new(),
            panel: Vec::new(),
            decide_by: None,
        });

        view
    }

    #[test]
    fn a_typed_order_waits_for_somebody_other_than_its_clerk() {
        let mut view = without_records(false);
        assert!(awaits_comparison(&view, &[]));
        for (by, waits) in [
            (view.request.entered_by.clone(), true),
            (name("colleague"), false),
        ] {
            let statement = CaseStatement::unsigned(view.id, Stated::Transcribed, by, Timestamp(1));
            view.case
                .as_mut()
                .expect("an order")
                .statements
                .push(statement);
            assert_eq!(awaits_comparison(&view, &[]), waits);
        }
    }

    #[test]
    fn only_a_confirmed_call_back_counts_as_the_comparison() {
        for confirmed in [false, true] {
            let mut view = without_records(false);
            let contact = Digest([1; 32]);
            let call = Stated::CalledBack { contact, confirmed };
            let statement = CaseStatement::unsigned(view.id, call, name("colleague"), Timestamp(1));
            view.case.as_mut().expect("an order").statements = vec![statement];
            assert_eq!(is_compared(&view, &[]), confirmed);
        }
    }

    #[test]
    fn a_signed_order_waits_only_if_a_target_may_have_been_misread() {
        for (target, waits) in [
            ("account-4711", false),
            ("4711", false),
            ("01713920077", true),
            ("0171 3920077", true),
            ("203.0.113.60, Port 43210", true),
        ] {
            let view = without_records(true);
            assert_eq!(
                awaits_comparison(&view, &[target.to_owned()]),
                waits,
                "{target}"
            );
        }
    }
}
