//! Decides what may be said about an order: which jurisdictions it still needs, whether its answer
//! is final or held back, and whether a denial may be written. [The gate](crate::gate), the planner
//! and the desk's tasks all obey [`standing`]. Nothing here uses a clock, a disk or the network.
//!
//! ```text
//! part         how far one request has come
//! whereabouts  what look-ups have shown about the jurisdictions without a request
//! ```
//!
//! # Security
//! "No data" tells an authority something about a user. No decision here reads how many records an
//! unfinished or refused request has selected. Those of a withdrawn one count only beside a result.

mod part;
#[cfg(test)]
pub(crate) mod tests;
mod whereabouts;

use bailiwick_answer::order::{Outcome, Outline, outcomes};
use bailiwick_types::{Jurisdiction, RequestId};

use crate::comparison::NOT_COMPARED;
use crate::reading::NOT_READ;

pub use part::{PartStanding, Stage, is_denial};
pub(crate) use part::{refusal_of, repeats};
pub use whereabouts::{Cause, Finding, MissingChoice, MissingPart, Whereabouts};

/// What may be said about an order at present.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Standing {
    parts: Vec<PartStanding>,
    missing: Vec<MissingPart>,
    left_out: Vec<MissingPart>,
    has_unread_mail: bool,
}

/// The reason why an authority cannot be told that no data are held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Obstacle {
    /// The request has not passed its checks, whether or not it has records.
    #[error("the request has not been decided yet")]
    Undecided,
    /// The request was refused or stopped, whether or not it has records.
    #[error("the request was not carried out, so nothing may be said about its records")]
    Refused,
    /// See [`Stage::Unread`].
    #[error("{NOT_READ}")]
    Unread,
    /// See [`Stage::Unchecked`].
    #[error("the request ended before its order had passed all checks")]
    Unchecked,
    /// A retraction has outdated the request's result.
    #[error(
        "since the request was entered, records that it may concern have been retracted or restored"
    )]
    Retracted,
    /// The order has ended since the request was entered.
    #[error("the order has been withdrawn, annulled or objected to")]
    Ended,
    /// See [`Stage::Uncompared`].
    #[error("{NOT_COMPARED}")]
    Uncompared,
    /// The order needs a request in this jurisdiction.
    #[error("the order may concern records in {0}, and has not been entered there")]
    Missing(Jurisdiction),
    /// The order's part in this jurisdiction is unfinished or refused. A denial for the others
    /// would show where the records are.
    #[error("the order's request in {0} is unfinished or refused")]
    OtherPart(Jurisdiction),
    /// An e-mail may correct or withdraw the order.
    #[error("the desk has an unread e-mail, which may correct or withdraw the order")]
    UnreadMail,
    /// No request is known, so nobody has checked the order.
    #[error("the order has not been entered, so it has passed no checks")]
    NotEntered,
    /// The order's request in its lead jurisdiction is missing, or has not been cleared.
    #[error("the order has not been cleared in {0}, which is its lead jurisdiction")]
    Lead(Jurisdiction),
    /// The rights panel of this jurisdiction has refused a part. A denial for the rest would show
    /// where the records are.
    #[error("the rights panel has refused the order's request in {0}")]
    Panel(Jurisdiction),
    /// Only the order's entered text shows whether a request has asked for all of it.
    #[error("the order's text, as it was entered, is not at hand")]
    NoOrderText,
    /// Only the result of this released search shows whom it has found.
    #[error("the result of the order's search {} is not at hand", &.0.to_string()[..8])]
    NoSearchResult(RequestId),
    /// The result of the search contradicts the denial.
    #[error("the search has found somebody")]
    FoundSomebody,
    /// The request's own answer contradicts the denial.
    #[error("the request has disclosed records of each of its accounts and kinds")]
    HasRecords,
    /// A fact is missing.
    #[error("the order's look-ups, or the policies that choose its lead, are not at hand")]
    Unknown,
}

/// Decides what may be said about an order that has these `parts`.
pub fn standing(
    whereabouts: &Whereabouts,
    parts: &[PartStanding],
    has_unread_mail: bool,
) -> Standing {
    let (announced, entered): (Vec<PartStanding>, Vec<PartStanding>) =
        parts.iter().partition(|part| part.stage == Stage::Missing);
    let (left_out, needed): (Vec<MissingPart>, Vec<MissingPart>) = whereabouts
        .needs(&entered)
        .partition(|need| whereabouts.left_out.contains(&need.jurisdiction));

    let announced = announced.iter().map(|part| MissingPart {
        jurisdiction: part.jurisdiction,
        is_search: part.is_search,
        cause: Cause::Announced,
    });
    let mut missing: Vec<MissingPart> = announced.chain(needed).collect();
    missing.sort_by_key(|part| (part.jurisdiction, part.is_search));
    missing.dedup_by_key(|part| (part.jurisdiction, part.is_search));

    Standing {
        parts: entered,
        missing,
        left_out,
        has_unread_mail,
    }
}

/// Returns whether the letter of an outline says anything about records.
pub(crate) fn has_result(outline: &Outline) -> bool {
    let is_result = |said: &Outcome| {
        !matches!(
            said,
            Outcome::Open | Outcome::Refused | Outcome::NotSearched
        )
    };
    outcomes(outline, &[]).iter().flatten().any(is_result)
}

impl Standing {
    /// Describes an order whose `missing` requests are already known.
    pub(crate) fn new(
        parts: Vec<PartStanding>,
        missing: Vec<MissingPart>,
        has_unread_mail: bool,
    ) -> Self {
        Self {
            parts,
            missing,
            left_out: Vec::new(),
            has_unread_mail,
        }
    }

    /// Works like [`standing`] for a caller who has only the outline, with its missing parts.
    pub fn of_outline(outline: &Outline, has_unread_mail: bool) -> Self {
        let parts = PartStanding::all_of(outline);
        standing(&Whereabouts::default(), &parts, has_unread_mail)
    }

    /// Returns the requests that have yet to be entered.
    pub fn missing(&self) -> &[MissingPart] {
        &self.missing
    }

    /// Returns the requests that would be missing, had a clerk not left them out on purpose.
    pub fn left_out(&self) -> &[MissingPart] {
        &self.left_out
    }

    /// Adds the parts that [`PartStanding::taken_back`] has found to the missing ones.
    pub fn add_taken_back(&mut self, parts: &[PartStanding]) {
        for part in parts {
            if !self
                .missing
                .iter()
                .any(|known| known.jurisdiction == part.jurisdiction)
            {
                self.missing.push(MissingPart {
                    jurisdiction: part.jurisdiction,
                    is_search: part.is_search,
                    cause: Cause::Records,
                });
            }
        }
    }

    /// Adds the missing requests to the outline of the letter, which makes it a partial answer.
    ///
    /// # Security
    /// Until the letter states a result, a part that is missing only because of its records is not
    /// mentioned. The letter about a refusal would otherwise be partial only if there are records.
    pub fn complete(&self, outline: &mut Outline) {
        let has_result = has_result(outline);
        for part in &self.missing {
            outline.add_missing(part.jurisdiction, part.is_search);
            if let Some(added) = outline.parts.last_mut() {
                added.is_unmentioned = part.cause == Cause::Records && !has_result;
            }
        }
    }

    /// Returns whether no part is missing or unfinished.
    pub fn is_final(&self) -> bool {
        self.missing.is_empty() && self.parts.iter().all(|part| part.stage.is_finished())
    }

    /// Returns whether the answer gives or denies records, and must wait until a clerk has read an
    /// e-mail.
    pub fn is_held_back(&self) -> bool {
        self.has_unread_mail && self.parts.iter().any(|part| part.stage.has_result())
    }

    /// Checks that a letter about the part `own` may say that no data are held. Without a part,
    /// nothing shows that the order was cleared, so the check fails.
    ///
    /// # Errors
    /// Returns the first [`Obstacle`].
    pub fn check_denial(&self, own: Option<PartStanding>) -> Result<(), Obstacle> {
        let own = own.ok_or(Obstacle::NotEntered)?;
        let is_released = match own.stage {
            Stage::Missing | Stage::Waiting => return Err(Obstacle::Undecided),
            Stage::Refusal => return Err(Obstacle::Refused),
            Stage::Unread => return Err(Obstacle::Unread),
            Stage::Unchecked => return Err(Obstacle::Unchecked),
            Stage::Uncompared => return Err(Obstacle::Uncompared),
            Stage::Released => true,
            Stage::Denial => false,
        };

        // A letter about a request whose records were opened always says that it concerns only a
        // part.
        let is_about_part = is_released && !own.is_search;
        if !is_about_part && let Some(part) = self.missing.first() {
            return Err(Obstacle::Missing(part.jurisdiction));
        }

        // A part that lacks only its comparison has no records either.
        let may_have_records = |part: &&PartStanding| {
            part.jurisdiction != own.jurisdiction
                && !part.stage.has_result()
                && part.stage != Stage::Uncompared
        };
        match self.parts.iter().find(may_have_records) {
            Some(part) if !is_released => Err(Obstacle::OtherPart(part.jurisdiction)),
            _ if self.has_unread_mail => Err(Obstacle::UnreadMail),
            _ => Ok(()),
        }
    }
}
