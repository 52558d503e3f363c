//! Seals the written reason for a reviewer's objection to the rights panel, together with the
//! order.

use bailiwick_calls::orders::read_request;
use bailiwick_daemon::http::{Denial, StatusCode};
use bailiwick_daemon::review::objection::{Objection, SendError, refusal_with};
use bailiwick_types::RequestId;

use super::protocol::Fault;
use super::{ReviewService, Reviewer, check_author};

/// The maximum size of a signed checklist text in bytes. It allows for 14 notes of 1,000 characters
/// and a reason of 4,000, at four bytes a character.
const ANSWERS_BYTES: usize = 128 << 10;

impl ReviewService {
    /// Sends `answers` to the panel, if the reviewer's logged objection has their digest.
    pub(super) async fn send_objection(
        &self,
        reviewer: &Reviewer<'_>,
        request: RequestId,
        answers: String,
    ) -> Result<(), Fault> {
        if answers.len() > ANSWERS_BYTES {
            return Err(Denial::input("answers", "length", "more than 128 KiB").into());
        }

        let trust = reviewer.trust;
        let view = read_request(&self.cluster, trust.jurisdiction(), request).await?;
        let refusal =
            refusal_with(&view, &answers).ok_or_else(|| to_fault(SendError::NotLogged))?;
        let seat = (refusal.statement.role, refusal.statement.slot);
        check_author(
            seat,
            &refusal.reviewer,
            trust.roster(),
            self.seat(),
            reviewer.person,
        )?;

        // The reason is worth sending even if this approver cannot open the order at the moment.
        let opened = self.fetch_order_document(trust, request).await.ok();
        let case = opened.as_ref().and_then(|(_, order)| order.case.as_ref());
        Objection::new(answers, case)
            .send(&self.cluster, &view, trust.panel_key())
            .await
            .map_err(to_fault)
    }
}

fn to_fault(error: SendError) -> Fault {
    match error {
        SendError::Call(failure) => failure.into(),
        error => Denial::new(
            StatusCode::CONFLICT,
            "answers",
            "unsent",
            &error.to_string(),
        )
        .into(),
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use bailiwick_api::Refusal;
    use bailiwick_calls::CallFailure;

    use super::*;

    #[test]
    fn the_console_learns_why_the_reason_for_an_objection_was_not_sent() {
        let unanswered = CallFailure::Deadline {
            outcome_unknown: true,
            last: "closed".to_owned(),
        };
        for (error, status, code) in [
            (SendError::NotLogged, StatusCode::CONFLICT, "unsent"),
            (SendError::NoKey, StatusCode::CONFLICT, "unsent"),
            (
                unanswered.into(),
                StatusCode::SERVICE_UNAVAILABLE,
                "outcome_unknown",
            ),
        ] {
            let reason = error.to_string();
            let Fault::Denied(denial) = to_fault(error) else {
                panic!("the vaults have refused nothing: {reason}");
            };
            assert_eq!((denial.status(), &*denial.code), (status, code));
            assert_eq!(denial.reason, reason);
        }

        let refused = to_fault(CallFailure::Refused(Refusal::Store).into());
        assert_matches!(refused, Fault::Refused(Refusal::Store));
    }
}
