//! The rules about where a jurisdiction's groups may be stored, and the events by which they change
//! (docs/decisions/0009-reconciler.md).

use std::fmt;

use bailiwick_types::{Name, Region};
use serde::{Deserialize, Serialize};

use crate::encoding::Encoder;

/// The rules that each group of a jurisdiction keeps for itself, whatever the directory says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Residency {
    /// The regions whose vaults may have the group, ascending.
    pub regions: Vec<Region>,
    /// The number of voters.
    pub replicas: u8,
    /// Whether the jurisdiction accepts nothing new.
    pub is_retired: bool,
}

impl Residency {
    /// Creates the rules. The order of the regions does not matter.
    pub fn new(mut regions: Vec<Region>, replicas: u8, is_retired: bool) -> Self {
        regions.sort();
        regions.dedup();
        Self {
            regions,
            replicas,
            is_retired,
        }
    }

    /// Returns whether a change from the `present` rules to these takes two operators and a day.
    pub fn needs_consent(&self, present: &Self) -> bool {
        self.regions.iter().any(|it| !present.regions.contains(it))
            || self.replicas < present.replicas
            || self.is_retired != present.is_retired
    }

    pub(crate) fn encode<'a>(&self, e: &'a mut Encoder) -> &'a mut Encoder {
        let regions = |e: &mut Encoder| {
            for region in &self.regions {
                e.text(region.as_str());
            }
        };
        e.text("residency")
            .list(regions)
            .u8(self.replicas)
            .u8(u8::from(self.is_retired))
    }
}

impl fmt::Display for Residency {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let regions: Vec<&str> = self.regions.iter().map(Name::as_str).collect();
        let regions = regions.join(", ");
        let replicas = self.replicas;
        let retired = if self.is_retired { "; retired" } else { "" };
        write!(formatter, "regions {regions}; replicas {replicas}{retired}")
    }
}

/// What happened to a group's rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ResidencyAct {
    /// The group took its first rules, or new ones before it had keys.
    Adopts,
    /// The first operator signed a change.
    Proposes,
    /// The second operator signed it.
    Confirms,
    /// A freeze or another change ended it.
    Cancels,
    /// A change took effect.
    Applies,
    /// The replicas have left the former regions.
    Completes,
}

impl ResidencyAct {
    /// Returns the verb, such as `proposes`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Adopts => "adopts",
            Self::Proposes => "proposes",
            Self::Confirms => "confirms",
            Self::Cancels => "cancels",
            Self::Applies => "applies",
            Self::Completes => "completes the move to",
        }
    }
}

/// An event of a group's rules. The audit log has its hash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ResidencyEvent {
    /// The operator, or the group's leader.
    pub by: Name,
    /// What they did.
    pub act: ResidencyAct,
    /// The rules to which they did it.
    pub rules: Residency,
}

impl ResidencyEvent {
    /// Creates an event.
    pub fn new(by: Name, act: ResidencyAct, rules: Residency) -> Self {
        Self { by, act, rules }
    }
}

impl fmt::Display for ResidencyEvent {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let act = self.act.as_str();
        write!(formatter, "{} {act}: {}", self.by, self.rules)
    }
}
