//! Records what clerks say about an e-mail: what it contains, which orders it is about, and that it
//! is done.

use bailiwick_casework::mail::changes::{ChangeStatement, Content};
use bailiwick_types::{Digest, Name};

use super::Work;
use crate::reading::{Reading, ReadingState};
use crate::{Case, Refused};

impl Case {
    pub(super) fn set_reading_state(&mut self, state: ReadingState) {
        // A clerk's word counts for more than the e-mail's header.
        self.mail.is_auto_reply &= state != ReadingState::Change;

        if let Some(reading) = &mut self.mail.reading {
            reading.state = state;
            if state != ReadingState::Closed {
                reading.given_up_by = None;
            }
        }
    }

    /// Closes this e-mail. A mere match with a case no longer counts, but a clerk's mark does.
    fn close_reading(&mut self) {
        self.set_reading_state(ReadingState::Closed);
        let mut links = std::mem::take(&mut self.mail.other_cases);
        links.retain(|link| link.is_read || self.is_marked_for(link.case));
        self.mail.other_cases = links;
    }

    /// Returns the case that this reply is in only because it matches it.
    fn matched_home(&self) -> Option<Digest> {
        self.mail.reply_to.filter(|home| !self.is_marked_for(*home))
    }

    /// Returns whether nothing has been done with this arrival as an order.
    fn is_unused(&self) -> bool {
        let versions = &self.mail.versions;
        self.entries.is_empty()
            && self.plan.is_empty()
            && self.confirm_holds_by.is_none()
            && self.holds.is_empty()
            && versions.count() == 0
            && !versions.is_withdrawn()
    }
}

impl Work<'_> {
    pub(super) fn state(
        &mut self,
        id: Digest,
        statement: ChangeStatement,
        by: Name,
    ) -> Result<(), Refused> {
        let reading = self
            .get(id)?
            .mail
            .reading
            .clone()
            .ok_or(Refused::NOT_ASKED)?;

        let now = self.now;
        match statement {
            ChangeStatement::Read { content } => self.read(id, content, &reading),
            ChangeStatement::Mark { changed, cleared } => self.mark(id, &changed, cleared),
            _ if reading.state != ReadingState::Change => Err(Refused::NOT_ASKED),
            ChangeStatement::Close { note } if note.trim().is_empty() => {
                if reading.changed.is_empty() {
                    return Err(Refused::UNEXPLAINED);
                }
                self.finish(id, &reading)
            }
            ChangeStatement::Close { note } => {
                self.try_update(id, |mail| {
                    mail.comment(&note, by, now)
                        .map_err(|_| Refused::NOTE_LENGTH)
                })?;
                self.finish(id, &reading)
            }
        }
    }

    fn read(&mut self, id: Digest, content: Content, reading: &Reading) -> Result<(), Refused> {
        if matches!(content, Content::NewOrder | Content::Neither) {
            check_unchanged(reading)?;
        }
        if matches!(content, Content::NewOrder | Content::Both) {
            self.check_unused_in_home(id)?;
        }

        let now = self.now;
        self.update(id, |mail| match content {
            Content::NewOrder => {
                if let Some(home) = mail.matched_home() {
                    mail.take_out(home);
                }
                mail.close_reading();
                mail.make_order();
            }
            Content::Both => {
                mail.set_reading_state(ReadingState::Change);
                mail.make_order();
            }
            Content::Change => {
                mail.set_reading_state(ReadingState::Change);
                mail.mail.is_aside |= mail.is_unused();
            }
            Content::Neither => {
                mail.close_reading();
                if let Some(home) = mail.matched_home() {
                    mail.mark_read(home, now);
                } else if mail.mail.reply_to.is_none() && mail.is_unused() {
                    mail.discard(now);
                }
            }
        })
    }

    /// Closes a change, and files it if it is nothing more.
    fn finish(&mut self, id: Digest, reading: &Reading) -> Result<(), Refused> {
        let mail = self.get(id)?;
        let now = self.now;
        let is_order = |case: &Digest| {
            self.cases
                .get(*case)
                .is_some_and(|case| !case.mail.is_aside)
        };

        let is_loose =
            mail.mail.is_aside && mail.mail.reply_to.is_none() && mail.entries.is_empty();
        let home = reading.changed.iter().copied().find(is_order);
        if is_loose && let Some(home) = home {
            self.move_message(id, home)?;
        }

        self.update(id, |mail| {
            mail.close_reading();
            if let Some(reading) = &mut mail.mail.reading {
                reading.done_at.get_or_insert(now);
            }

            if let Some(home) = mail.matched_home() {
                mail.mark_read(home, now);
            } else if is_loose && home.is_none() {
                mail.discard(now);
            }
        })
    }

    /// Records that the e-mail `id` is about the `changed` cases, and not about the orders that are
    /// `cleared`.
    fn mark(
        &mut self,
        id: Digest,
        changed: &[Digest],
        mut cleared: Vec<Digest>,
    ) -> Result<(), Refused> {
        for case in changed {
            if *case == id || self.cases.get(*case).is_none_or(|case| case.mail.is_aside) {
                return Err(Refused::NO_CASE);
            }
            self.stop_answers(*case)?;
        }

        // A page may show a version of an order that has since been replaced.
        let cases = self.cases;
        let present = cases.collect(|id, case| {
            let is_candidate = !cleared.is_empty() && !case.entries.is_empty();
            if is_candidate {
                cases.clearance(id)
            } else {
                None
            }
        });
        cleared.retain(|clearance| present.contains(clearance));

        self.update(id, |mail| {
            for case in changed {
                // An unread e-mail still needs its question, because it may also have a new order.
                if !mail.is_unread() {
                    mail.set_reading_state(ReadingState::Change);
                }
                mail.mark(*case);
            }

            if let Some(reading) = &mut mail.mail.reading {
                reading.cleared.extend(cleared);
            }
        })
    }

    pub(super) fn compare(
        &mut self,
        id: Digest,
        shown: &[Digest],
        changed: &[Digest],
    ) -> Result<(), Refused> {
        let cleared = shown
            .iter()
            .filter_map(|case| self.cases.standing_order(*case)?.clearance);
        self.mark(id, changed, cleared.collect())
    }

    /// Returns whether sorting the arrival `id` is all the reading that it needs.
    pub(super) fn is_harmless(&self, id: Digest) -> bool {
        self.get(id).is_ok_and(|mail| {
            mail.is_unread() && (self.cases.is_unattended || !self.cases.can_hold(id, mail))
        })
    }
}

/// A clerk who finds no change does not overrule a colleague who has found one.
fn check_unchanged(reading: &Reading) -> Result<(), Refused> {
    if !reading.changed.is_empty() {
        Err(Refused::HAS_CHANGED)
    } else if reading.state == ReadingState::Change {
        Err(Refused::NOT_ASKED)
    } else {
        Ok(())
    }
}
