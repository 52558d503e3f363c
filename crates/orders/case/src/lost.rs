//! Keeps a copy of each disclosure. A restore under a new origin removes all requests from the
//! vaults, but their users still have to be told.

use bailiwick_api::desk::NoticeStage;
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_types::{RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::findings::CasePart;
use crate::notice::NoticeRecord;
use crate::{Case, Refused};

/// A disclosure, as the vaults last showed it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureCopy {
    view: RequestView,
    is_settled: bool,
    is_lost: bool,
}

impl DisclosureCopy {
    /// An order that is entered again can get its old id, so the time is compared too.
    fn is_of(&self, view: &RequestView) -> bool {
        (self.view.id, self.view.logged_at) == (view.id, view.logged_at)
    }

    /// Copies the disclosures among a case's parts.
    pub fn of_parts(parts: &[CasePart<'_>]) -> Vec<Self> {
        let copy = |part: &CasePart<'_>| {
            Some(Self {
                view: part.disclosure()?.clone(),
                is_settled: part.is_settled(),
                is_lost: part.is_lost,
            })
        };
        parts.iter().filter_map(copy).collect()
    }
}

impl NoticeRecord {
    /// Stores the copies, and returns whether any of them is new or has changed.
    pub(crate) fn keep_copies(&mut self, copies: Vec<DisclosureCopy>) -> bool {
        let before = self.copies.clone();
        for mut copy in copies {
            match self.copies.iter_mut().find(|known| known.is_of(&copy.view)) {
                Some(known) => {
                    copy.is_settled |= known.is_settled;
                    *known = copy;
                }
                None => self.copies.push(copy),
            }
        }
        self.copies != before
    }

    /// Returns the disclosures under an id that the vaults no longer have. `current` is what they
    /// have under that id now.
    pub fn lost_parts<'a>(
        &self,
        id: RequestId,
        current: &CasePart<'a>,
        now: Timestamp,
    ) -> Vec<CasePart<'a>> {
        let is_lost = |copy: &&DisclosureCopy| {
            copy.view.id == id && !current.view.as_ref().is_some_and(|view| copy.is_of(view))
        };
        let part = |copy: &DisclosureCopy| {
            let mut view = copy.view.clone();

            // The copy may show a secrecy that has ended, or an extension that has been cancelled.
            let assessed = view.case.as_ref().and_then(|case| case.secret_until());
            view.awaited.retain_mut(|awaited| match awaited {
                Awaited::Secrecy(until) => {
                    *until = assessed.unwrap_or_default().min(*until);
                    now < *until
                }
                _ => true,
            });

            CasePart {
                order: current.order.clone(),
                view: Some(view),
                law: current.law,
                is_settled_in_history: copy.is_settled,
                is_lost: true,
            }
        };

        self.copies.iter().filter(is_lost).map(part).collect()
    }
}

impl Case {
    /// Records that the users of the lost disclosures have been told, in place of `notice-settled`.
    pub(crate) fn settle_lost(&mut self, now: Timestamp) -> Result<(), Refused> {
        let findings = self
            .findings()
            .filter(|findings| !findings.lost.is_empty())
            .cloned();
        match (self.notice_stage(now), findings) {
            (NoticeStage::Secret, _) => Err(Refused::SECRET),
            (NoticeStage::Due | NoticeStage::Reported, Some(mut findings)) => {
                for copy in &mut self.notice.copies {
                    copy.is_settled |= copy.is_lost;
                }
                findings.lost.clear();
                self.note_findings(findings, now);
                Ok(())
            }
            _ => {
                let reason = "the case has no lost disclosure that can be settled now";
                Err(Refused::conflict("notice", "not_due", reason))
            }
        }
    }
}
