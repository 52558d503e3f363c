//! Decides whether a caseworker's check of the mailbox stands in for a desk that cannot be asked
//! about unread e-mails.

use std::time::Duration;

use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::people::Caseworker;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_types::{Name, Timestamp};

/// How long a check counts. That is enough to open the records and to write the answer.
const LIFETIME: Duration = Duration::from_hours(1);
/// How far the signer's clock may be ahead.
const CLOCK_TOLERANCE: Duration = Duration::from_mins(5);

/// Returns the person among `caseworkers` who has recently stated that the mailbox has no e-mail
/// that changes the order of `view`.
pub fn checked_by<'a>(
    view: &'a RequestView,
    caseworkers: &[Caseworker],
    now: Timestamp,
) -> Option<&'a Name> {
    let is_allowed = |statement: &CaseStatement| {
        caseworkers.iter().any(|known| {
            (&known.person, known.key) == (&statement.by, statement.key)
                && known.may_state(&statement.what)
        })
    };
    let recent = now.minus(LIFETIME)..=now.plus(CLOCK_TOLERANCE);

    let statements = &view.case.as_ref()?.statements;
    let check = statements.iter().rfind(|statement| {
        statement.what == Stated::MailboxChecked
            && statement.request == view.id
            && recent.contains(&statement.at)
            && is_allowed(statement)
            && statement.verify().is_ok()
    })?;
    Some(&check.by)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::{IdentityKey, SigningKey};
    use bailiwick_testkit::parties::name;
    use bailiwick_types::{RequestId, RequestState};

    use super::*;
    use crate::standing::tests::request;

    #[test]
    fn only_a_recent_check_of_this_request_by_a_caseworker_counts() {
        let view = request(
            "DE".parse().expect("a state"),
            "ada",
            RequestState::Disclosed,
        );
        let [own_key, other_key] = [1, 2].map(|seed| SigningKey::from_bytes(&[seed; 32]));
        let now = Timestamp::from_seconds(1_800_000_000);
        let sign =
            |request, what, at, key| CaseStatement::sign(request, what, name("mila"), at, key);
        let check = |at| sign(view.id, Stated::MailboxChecked, at, &own_key);
        let counts = |statement: CaseStatement, permission: &str| {
            let mila = Caseworker {
                person: name("mila"),
                key: IdentityKey::of(&own_key),
                is_passkey: false,
                states: [permission.to_owned()].into(),
            };
            let mut view = view.clone();
            view.case
                .as_mut()
                .expect("an order")
                .statements
                .push(statement);
            checked_by(&view, &[mila], now) == Some(&name("mila"))
        };

        assert!(counts(
            check(now.minus(Duration::from_mins(59))),
            "withdrawn"
        ));
        assert!(!counts(check(now), "called-back"));

        let redated = CaseStatement {
            at: now,
            ..check(Timestamp(0))
        };
        for statement in [
            check(now.minus(Duration::from_mins(61))),
            check(now.plus(Duration::from_hours(1))),
            redated,
            sign(view.id, Stated::MailboxChecked, now, &other_key),
            sign(RequestId([7; 32]), Stated::MailboxChecked, now, &own_key),
            sign(view.id, Stated::Withdrawn, now, &own_key),
        ] {
            assert!(!counts(statement.clone(), "withdrawn"), "{statement:?}");
        }
    }
}
