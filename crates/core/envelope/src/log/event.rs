//! The events of the audit log, including those that [`LeafContent`] has no variant for.

use crate::declared_loss::LossDeclaration;
use crate::ending::EndingAcceptance;
use crate::leaf::LeafContent;
use crate::residency::ResidencyEvent;
use crate::retraction::RetractionMarker;
use crate::theft::TheftDeclaration;

/// The start of the case of a look-up that stands for the download of a snapshot. The group follows
/// it.
pub const SNAPSHOT_CASE: &str = "bailiwick:snapshot of ";

/// The event that a leaf records. Unlike [`LeafContent`], this list may grow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LoggedEvent<'a> {
    /// The leaf's content describes the whole event.
    Plain(&'a LeafContent),
    /// An operator declared that a backend or an edge has been stolen.
    Theft(&'a TheftDeclaration),
    /// An operator accepted endings that were over the daily budget.
    EndingsAccepted(&'a EndingAcceptance),
    /// A theft that two operators have declared is in effect.
    TheftMarker,
    /// A group's regions, replicas or retirement had an event, which is given if a vault still has
    /// it.
    Residency(Option<&'a ResidencyEvent>),
    /// A retraction of records was entered, decided on, or became final.
    Retraction(RetractionMarker),
    /// An operator declared, corrected or withdrew the loss of an earlier cluster's records. The
    /// declaration is given if a vault still has it.
    Loss(Option<&'a LossDeclaration>),
}

impl<'a> LoggedEvent<'a> {
    /// Reads a leaf. A vault has supplied `declarations`, but one counts only if the leaf has its
    /// hash.
    pub fn of(content: &'a LeafContent, declarations: &'a [TheftDeclaration]) -> Self {
        if content.theft_marker().is_some() {
            return Self::TheftMarker;
        }
        if let Some(marker) = content.retraction_marker() {
            return Self::Retraction(marker);
        }
        declarations
            .iter()
            .find(|declaration| declaration.leaf() == *content)
            .map_or(Self::Plain(content), Self::Theft)
    }

    /// Recognises the leaf of one of these acceptances, and leaves any other event as it is.
    #[must_use]
    pub fn with_acceptances(self, acceptances: &'a [EndingAcceptance]) -> Self {
        let Self::Plain(content @ LeafContent::Enrolment { .. }) = self else {
            return self;
        };
        acceptances
            .iter()
            .find(|acceptance| acceptance.leaf() == *content)
            .map_or(self, Self::EndingsAccepted)
    }

    /// Recognises a leaf about residency, and leaves any other event as it is.
    #[must_use]
    pub fn with_residency(self, events: &'a [ResidencyEvent]) -> Self {
        match self {
            Self::Plain(content) if content.is_about_residency() => {
                Self::Residency(events.iter().find(|event| event.leaf() == *content))
            }
            other => other,
        }
    }

    /// Recognises a leaf about a declared loss, and leaves any other event as it is.
    #[must_use]
    pub fn with_losses(self, declarations: &'a [LossDeclaration]) -> Self {
        match self {
            Self::Plain(content) if content.is_about_loss() => {
                Self::Loss(declarations.iter().find(|known| known.leaf() == *content))
            }
            other => other,
        }
    }

    /// Returns the name of the event's kind, such as `theft`.
    pub fn kind(self) -> &'static str {
        match self {
            Self::Plain(content) => content.kind().as_str(),
            Self::EndingsAccepted(_) => "endings-accepted",
            Self::Loss(_) => "loss",
            Self::Residency(_) => "residency",
            Self::Retraction(_) => "retraction",
            Self::Theft(_) | Self::TheftMarker => "theft",
        }
    }
}
