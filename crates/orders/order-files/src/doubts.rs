//! Finds contradictions within a European order, and reports them as doubts for the clerk. These
//! checks cover the boxes of the form that the policy's rules do not see.

use bailiwick_policy::vocabulary::{IssuerKind, Priority};

use crate::received::{Aim, Authority, Data, Received};
use crate::remark::Remark;

impl Received {
    /// Adds a warning for the clerk if the order asks for content data, which Bailiwick never
    /// stores.
    pub(crate) fn check_held(&mut self) {
        if self
            .parts
            .iter()
            .any(|part| part.data.contains(&Data::Content))
        {
            self.doubt("content", Remark::AsksForContent);
        }
    }

    /// Adds a warning for the clerk if the order's deadline disagrees with whether it names an
    /// enforcing authority. `waits` says whether the deadline is the kind that waits for that
    /// authority.
    pub(crate) fn check_notified(&mut self, field: &str, waits: bool) {
        if self.priority != Priority::Emergency && waits != self.enforcing.is_some() {
            self.doubt(field, Remark::NotificationUnclear);
        }
    }

    /// Adds a warning for the clerk if an order for traffic or content data was neither issued nor
    /// validated by a judge or court, as Article 4(2) of Regulation (EU) 2023/1543 requires.
    pub(crate) fn check_competence(&mut self, field: &str) {
        let strict = |data: &Data| matches!(data, Data::Traffic | Data::Content);
        let strict = self.parts.iter().any(|part| part.data.iter().any(strict));
        let judicial = |authority: &Authority| {
            let judges = [
                IssuerKind::Judge,
                IssuerKind::Court,
                IssuerKind::InvestigatingJudge,
            ];
            authority.kind.is_some_and(|kind| judges.contains(&kind))
        };
        let judged = judicial(&self.issuing) || self.validating.as_ref().is_some_and(judicial);
        if self.aim == Aim::Disclose && strict && !judged {
            self.doubt(field, Remark::NoJudge);
        }
    }
}
