//! The state of a case's notice, which is stored with its arrival, and the rules that change it.
//! They use no clock, disk or network.
//!
//! # Security
//! Telling a user too early breaks a court's order. A notice leaves the desk only through
//! [`Cases::offered`](crate::Cases::offered), which needs a confirmation and checks the secrecy
//! again. An extension or a further request voids the confirmation, so a notice never goes out just
//! because time has passed.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_api::desk::{ExtendSecrecy, NoticeStage, SecrecyExtension};
use bailiwick_envelope::sha256;
use bailiwick_types::limits::{NOTICE_AWAITED, TEXT_BYTES};
use bailiwick_types::{Category, Digest, Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::findings::{Disclosure, Findings, Users};
use crate::lost::DisclosureCopy;
use crate::{Case, Refused};

/// The maximum number of extensions of one order: one a month for twenty years.
const MAX_EXTENSIONS: usize = 240;

/// What the desk knows about the notice to a case's users.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeRecord {
    findings: Option<Findings>,
    /// The copies of the case's disclosures.
    pub copies: Vec<DisclosureCopy>,
    /// The extensions of the secrecy, oldest first.
    pub extensions: Vec<SecrecyExtension>,
    /// The decision to tell the users, while it is valid.
    pub confirmation: Option<Confirmation>,
    /// Every notice that was ever confirmed, with the backend's report on whether it was delivered.
    pub reports: BTreeMap<Digest, Option<bool>>,
}

/// A clerk's decision that the users are told now.
#[derive(Clone, Serialize, Deserialize)]
pub struct Confirmation {
    /// The clerk.
    pub by: Name,
    /// The time of the decision.
    pub at: Timestamp,
    /// The order of which the users are told.
    pub order: Disclosure,
    /// The notices without a report. The desk forgets an account once the backend has reported.
    pub waiting: Vec<Addressee>,
    /// The number of users whose accounts are unknown.
    pub skipped: usize,
}

/// The user to whom one notice goes.
#[derive(Clone, Serialize, Deserialize)]
pub struct Addressee {
    /// The notice's id.
    pub notice: Digest,
    /// The user's account.
    pub account: String,
    /// The kinds of record that were disclosed.
    pub kinds: Vec<Category>,
}

impl NoticeRecord {
    /// Returns the end of the latest extension that has not been cancelled.
    pub fn extended_until(&self) -> Option<Timestamp> {
        self.extensions
            .iter()
            .filter(|extension| extension.cancelled_by.is_none())
            .map(|extension| extension.until.0)
            .max()
    }

    /// Returns the confirmed notices on which the backend has not reported.
    pub fn waiting(&self) -> &[Addressee] {
        self.confirmation
            .as_ref()
            .map_or(&[], |confirmation| &confirmation.waiting)
    }

    /// Forgets the findings and the confirmation, because the case has a further request or
    /// extension.
    pub(crate) fn reopen(&mut self) {
        self.findings = None;
        self.confirmation = None;
    }
}

impl Case {
    /// Returns the findings, if they cover all of the case's requests.
    pub fn findings(&self) -> Option<&Findings> {
        self.notice
            .findings
            .as_ref()
            .filter(|findings| findings.entries == self.entries.len())
    }

    /// Returns the end of the secrecy, with its extensions.
    pub fn secret_until(&self) -> Option<Timestamp> {
        let ordered = self.findings().and_then(|findings| findings.secret_until);
        ordered.max(self.notice.extended_until())
    }

    /// A case whose requests the desk has not read counts as secret.
    fn is_secret(&self, now: Timestamp) -> bool {
        self.findings()
            .is_none_or(|findings| findings.is_secret_in_log)
            || self.secret_until().is_some_and(|until| now < until)
    }

    /// Returns how far the notice to the users has come.
    pub fn notice_stage(&self, now: Timestamp) -> NoticeStage {
        let Some(findings) = self.findings().filter(|findings| findings.is_over) else {
            return NoticeStage::Open;
        };

        let is_waiting = !self.notice.waiting().is_empty();
        if findings.disclosed.is_none() {
            NoticeStage::NotOwed
        } else if findings.authority_informs {
            NoticeStage::ByAuthority
        } else if self.is_secret(now) {
            NoticeStage::Secret
        } else if is_waiting {
            NoticeStage::Confirmed
        } else if findings.unsettled.is_empty() && findings.lost.is_empty() {
            NoticeStage::Settled
        } else if self.notice.confirmation.is_some() {
            NoticeStage::Reported
        } else {
            NoticeStage::Due
        }
    }

    /// Returns when the users should have been told: `allowed` after the approval, or after the
    /// end of the secrecy if that is later.
    pub fn notice_due(&self, allowed: Duration, now: Timestamp) -> Option<Timestamp> {
        use NoticeStage::{Confirmed, Due, Reported, Secret};
        let approved_at = self.findings()?.disclosed.as_ref()?.approved_at;
        let start = approved_at.max(self.secret_until().unwrap_or_default());
        matches!(self.notice_stage(now), Secret | Due | Confirmed | Reported)
            .then(|| start.plus(allowed))
    }

    /// Returns whether the case's files are no longer needed for its notice. They also stay during
    /// an extension, because the desk keeps its record.
    pub(crate) fn is_notice_over(&self, now: Timestamp) -> bool {
        use NoticeStage::{ByAuthority, NotOwed, Settled};
        matches!(self.notice_stage(now), NotOwed | ByAuthority | Settled)
            && self
                .notice
                .extended_until()
                .is_none_or(|until| until <= now)
    }

    /// Returns whether the vaults may have news that affects the case's notice or its files.
    pub fn needs_findings(&self, now: Timestamp) -> bool {
        let is_asleep = self.notice_stage(now) == NoticeStage::Secret
            && self.secret_until().is_some_and(|until| now < until);
        let is_closed = self.closed_at.is_some() && self.is_notice_over(now);
        !(self.entries.is_empty() || is_asleep || is_closed)
    }

    /// Stores new findings, and closes the case if nothing remains to be done. Findings are
    /// ignored if a clerk has entered another request in the meantime.
    pub(crate) fn note_findings(&mut self, findings: Findings, now: Timestamp) {
        if findings.entries == self.entries.len() {
            self.notice.findings = Some(findings);
            self.closed_at = self
                .is_notice_over(now)
                .then(|| self.closed_at.unwrap_or(now));
        }
    }

    /// Records an extension of the secrecy, and stops the notices that have not been delivered.
    /// Repeating the call has no further effect.
    pub(crate) fn extend_secrecy(
        &mut self,
        asked: ExtendSecrecy,
        by: Name,
        now: Timestamp,
    ) -> Result<(), Refused> {
        if asked.basis.trim().is_empty() || asked.basis.len() > TEXT_BYTES {
            let reason = "outside 1 to 1,024 bytes";
            return Err(Refused::input("basis", "length", reason));
        }
        if asked.until.0 <= now || asked.until.0 > now.plus(NOTICE_AWAITED) {
            let reason = "it is in the past, or more than ten years ahead";
            return Err(Refused::input("until", "range", reason));
        }

        let extensions = &mut self.notice.extensions;
        let is_known = extensions.iter().any(|known| {
            known.cancelled_by.is_none() && known.until == asked.until && known.basis == asked.basis
        });
        if !is_known {
            if extensions.len() >= MAX_EXTENSIONS {
                let reason = "the order has 240 extensions, which is the limit";
                return Err(Refused::conflict("until", "too_many", reason));
            }
            extensions.push(SecrecyExtension::new(asked, by, now.into()));
        }

        self.notice.confirmation = None;
        self.closed_at = None;
        Ok(())
    }

    /// Cancels an extension. This shortens the secrecy, so it takes a second person.
    pub(crate) fn cancel_extension(&mut self, index: usize, by: Name) -> Result<(), Refused> {
        let extension = self
            .notice
            .extensions
            .get_mut(index)
            .ok_or(Refused::missing("extension", "the case does not have it"))?;
        if extension.by == by {
            let reason = "you recorded this extension, so a colleague has to cancel it";
            return Err(Refused::conflict("extension", "own_extension", reason));
        }
        extension.cancelled_by.get_or_insert(by);
        Ok(())
    }

    /// Returns the order of which the users would be told, if a clerk may confirm that now.
    /// `notice-settled` can also mean that users may be told, so it does not rule this out.
    pub fn confirmable(&self, now: Timestamp) -> Result<&Disclosure, Refused> {
        let disclosed = self
            .findings()
            .and_then(|findings| findings.disclosed.as_ref());
        match (self.notice_stage(now), disclosed) {
            (NoticeStage::Secret, _) => Err(Refused::SECRET),
            _ if self.restored_from.is_some() => Err(Refused::UNCHECKED),
            _ if self.findings().is_some_and(|findings| findings.is_mixed) => {
                let reason = "the case has several orders: tell each one's users yourself, and \
                              state `notice-settled`";
                Err(Refused::conflict("notice", "conflict", reason))
            }
            (NoticeStage::Due | NoticeStage::Settled, Some(order))
                if self.notice.confirmation.is_none() =>
            {
                Ok(order)
            }
            _ => {
                let reason = "no notice of this case waits for a confirmation";
                Err(Refused::conflict("notice", "not_due", reason))
            }
        }
    }

    /// Confirms the notice for the arrival `id`. A user who has already had the same notice does
    /// not get it again.
    pub(crate) fn confirm_notice(
        &mut self,
        id: Digest,
        users: Users,
        by: Name,
        now: Timestamp,
    ) -> Result<(), Refused> {
        let order = self.confirmable(now)?.clone();
        let mut waiting = Vec::new();
        for (account, kinds) in users.named {
            let codes: Vec<u8> = kinds.iter().map(|kind| kind.code()).collect();
            let notice = sha256(&[&id.0[..], &codes, &[0], account.as_bytes()].concat());
            if self.notice.reports.entry(notice).or_default().is_none() {
                waiting.push(Addressee {
                    notice,
                    account,
                    kinds: kinds.into_iter().collect(),
                });
            }
        }

        self.notice.confirmation = Some(Confirmation {
            by,
            at: now,
            order,
            waiting,
            skipped: users.unnamed.len(),
        });
        self.closed_at = None;

        Ok(())
    }

    /// Returns the notices that the backend may see now.
    pub(crate) fn offered(&self, now: Timestamp) -> Option<&Confirmation> {
        let confirmation = self.notice.confirmation.as_ref()?;
        (self.notice_stage(now) == NoticeStage::Confirmed).then_some(confirmation)
    }

    /// Records the backend's report on a notice, even on one that has been stopped since the
    /// backend fetched it. A delivery cannot be taken back.
    pub(crate) fn note_delivery(&mut self, notice: Digest, is_delivered: bool) {
        if let Some(report) = self.notice.reports.get_mut(&notice) {
            *report = (*report).max(Some(is_delivered));
        }
        if let Some(confirmation) = &mut self.notice.confirmation {
            confirmation
                .waiting
                .retain(|addressee| addressee.notice != notice);
        }
    }

    /// Marks an arrival from the backup of `taken_at`, and stops its undelivered notices.
    pub(crate) fn hold_for_check(&mut self, taken_at: Timestamp) {
        self.restored_from.get_or_insert(taken_at);
        self.notice
            .confirmation
            .take_if(|confirmed| !confirmed.waiting.is_empty());
    }

    /// Ends the hold. If the case has any extension, the desk then sends that to the vaults again,
    /// so it first adopts a longer secrecy that they know, with this `basis`.
    pub(crate) fn note_check(
        &mut self,
        basis: Option<String>,
        by: Name,
        now: Timestamp,
    ) -> Result<(), Refused> {
        let longer = self
            .secret_until()
            .filter(|until| now < *until && Some(*until) > self.notice.extended_until());
        if self.restored_from.is_some()
            && let Some((until, basis)) = longer.zip(basis)
        {
            self.extend_secrecy(ExtendSecrecy::new(until.into(), basis), by, now)?;
        }
        self.restored_from = None;
        Ok(())
    }
}
