//! States what weakens a search's links to accounts of which the answer has no records.
//!
//! No committee may have released anything about those accounts, so the sentences name neither an
//! account nor a time. The `links` module has those about the accounts that an answer names.

use serde::{Deserialize, Serialize};

use crate::cover::Cover;
use crate::language::Language;
use crate::texts::links as text;

/// The doubts about the accounts to which one phone number or IP address has led.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LinkDoubts {
    /// The linking records that were stored after the order was issued.
    pub late_links: usize,
    /// The linking records that a thief may have sent.
    pub suspect_links: usize,
    /// Whether an account has an unconfirmed or possibly forged ending before the end of the
    /// period.
    pub has_doubtful_end: bool,
    /// The accounts that are not ruled out only because the end of their number was stored after
    /// the order.
    pub late_ends: usize,
    /// The further accounts that fit only by late or suspect records.
    pub rivals: u32,
    /// Whether there are such records whose accounts cannot be told from those of another
    /// jurisdiction.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_uncounted_rivals: bool,
}

impl LinkDoubts {
    /// Returns whether nothing is in doubt.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Subtracts the doubts that [`crate::links::reservations`] states about a named account.
    pub(crate) fn without_stated(mut self, cover: &Cover, link: (&str, &str)) -> Self {
        for record in &cover.links.records {
            if (record.target.as_str(), record.account.as_str()) == link {
                let is_after_order = cover.issued_at.is_some_and(|at| record.origin.is_after(at));
                self.late_links = self.late_links.saturating_sub(is_after_order.into());
                self.suspect_links = self.suspect_links.saturating_sub(record.is_suspect.into());
            }
        }
        let has_late_end = cover
            .links
            .ignored_ends
            .iter()
            .any(|end| (end.target.as_str(), end.account.as_str()) == link);
        self.late_ends = self.late_ends.saturating_sub(has_late_end.into());
        self
    }

    /// Returns the reservations about the links from `target`.
    pub(crate) fn reservations(self, target: &str, language: Language) -> Vec<String> {
        let sentences = [
            (self.rivals > 0).then(|| text::rivals(language, target, self.rivals)),
            self.has_uncounted_rivals
                .then(|| text::uncounted_rivals(language, target)),
            (self.late_links > 0).then(|| text::unnamed_late(language, target)),
            (self.suspect_links > 0).then(|| text::unnamed_suspect(language, target)),
            self.has_doubtful_end
                .then(|| text::unnamed_end(language, target)),
            (self.late_ends > 0).then(|| text::unnamed_ignored_end(language, target)),
        ];
        sentences.into_iter().flatten().collect()
    }
}
