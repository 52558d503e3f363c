//! Remembers which reviewers each committee had in the past, to find the change that leaves older
//! records without a quorum.
//!
//! A reviewer can decide only on records whose key certificate names that reviewer. The `org`
//! commands do not ask the cluster, so they assume that records were stored under every earlier team
//! of reviewers, and that all of them still exist.

use std::path::Path;

use bailiwick_casework::files::parse;
use bailiwick_ceremony::{Kind, Member, Roster};
use bailiwick_envelope::IdentityKey;
use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_types::{Name, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use super::folder::write_public;

/// The earlier teams of both committees, oldest first.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReviewerHistory {
    teams: Vec<Team>,
}

/// A committee's approvers and reviewers between two changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Team {
    committee: Role,
    /// The time of the change that ended this team.
    until: Timestamp,
    needed: u8,
    seats: Vec<Seat>,
}

/// The approver that has one slot's keys for a team's records, and the reviewers who may decide on
/// those records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Seat {
    slot: Option<Slot>,
    approver: IdentityKey,
    reviewers: Vec<IdentityKey>,
}

/// The effects of one change of a committee on older records.
#[derive(Debug, Default)]
pub(crate) struct ReviewerEffects {
    /// The day of the change before which the stored records lose their quorum.
    pub(super) closed_before: Option<String>,
    pub(crate) warnings: Vec<String>,
}

impl ReviewerHistory {
    /// Reads the history, which is empty if its file does not exist.
    pub(super) fn read(path: &Path) -> Result<Self, Failure> {
        if !path.try_exists().for_file(path)? {
            return Ok(Self::default());
        }
        parse(path, |text| toml::from_str(text))
    }

    pub(super) fn write(&self, path: &Path) -> Result<(), Failure> {
        write_public(path, &toml::to_string(self).for_file(path)?)
    }

    /// Adds a change of one organisation's roster. Returns `None` if its committee stays the same.
    pub(crate) fn add_change(
        &mut self,
        before: &Roster,
        after: &Roster,
        now: Timestamp,
    ) -> Option<ReviewerEffects> {
        let ended = Team::of(before, now);
        if ended == Team::of(after, now) {
            return None;
        }
        let committee = ended.committee;
        if self.teams.iter().all(|team| team.committee != committee) {
            self.teams.extend(ended.assumed_predecessor(before));
        }
        self.teams.push(ended);
        let (mut closed, mut at_risk) = (None, None);
        for team in (self.teams.iter_mut()).filter(|team| team.committee == committee) {
            let needed = usize::from(team.needed);
            let had_quorum = team.reviewers_in_office(before).len() >= needed;
            team.seat_successors(after);
            let slots = team.reviewers_in_office(after);
            let day = team.last_day();
            let records = format!("the records that were stored before the change of {day}");
            if had_quorum && slots.len() < needed {
                let warning = format!(
                    "{records} will no longer open, even if they are held, except for phone numbers \
                     under lasting keys. The {committee} committee needs {needed} approvers with a \
                     reviewer from that time, and will have {}",
                    slots.len()
                );
                closed = Some((day, warning));
            } else if slots.len() == needed {
                let sole: Vec<&str> = (slots.iter().filter(|people| people.len() == 1))
                    .map(|people| people[0].as_str())
                    .collect();
                if !sole.is_empty() {
                    at_risk.get_or_insert(format!(
                        "one more departure would close {records}: they depend on each of {}",
                        sole.join(", ")
                    ));
                }
            }
        }
        let (closed_before, warning) = closed.unzip();
        Some(ReviewerEffects {
            closed_before,
            warnings: warning.into_iter().chain(at_risk).collect(),
        })
    }
}

impl Team {
    fn of(roster: &Roster, until: Timestamp) -> Self {
        Self {
            committee: roster.committee,
            until,
            needed: roster.quorum().0,
            seats: (roster.all(Kind::Approver))
                .map(|approver| Seat::of(roster, approver))
                .collect(),
        }
    }

    /// Returns the team that may have come before this one, if reviewers left before the history
    /// began. A roster does not say when people joined, so this assumes the worst: the present
    /// reviewers of such a slot came after those who left.
    fn assumed_predecessor(&self, roster: &Roster) -> Option<Self> {
        let mut team = self.clone();
        for seat in &mut team.seats {
            let departed: Vec<IdentityKey> = (roster.former.iter())
                .filter(|former| former.identity == seat.approver)
                .flat_map(|former| &former.reviewers)
                .filter(|reviewer| {
                    roster
                        .departed
                        .iter()
                        .any(|gone| gone.identity == reviewer.key)
                })
                .map(|reviewer| reviewer.key)
                .collect();
            if !departed.is_empty() {
                seat.reviewers = departed;
            }
        }
        (team != *self).then_some(team)
    }

    /// Gives the slot of each replaced approver to its successor. The roster update that seats a
    /// successor in older certificates names the reviewers that it has at that time.
    fn seat_successors(&mut self, roster: &Roster) {
        for seat in &mut self.seats {
            let successor = roster.all(Kind::Approver).find(|approver| {
                approver.slot == seat.slot && approver.card.identity != seat.approver
            });
            if let Some(successor) = successor {
                *seat = Seat::of(roster, successor);
            }
        }
    }

    /// Returns the team's reviewers who are in `roster`, with one list for each slot that has any.
    fn reviewers_in_office<'a>(&self, roster: &'a Roster) -> Vec<Vec<&'a Name>> {
        let names = |seat: &Seat| -> Vec<&'a Name> {
            (roster.all(Kind::Reviewer))
                .filter(|reviewer| seat.reviewers.contains(&reviewer.card.identity))
                .map(|reviewer| &reviewer.card.name)
                .collect()
        };
        (self.seats.iter().map(names))
            .filter(|people| !people.is_empty())
            .collect()
    }

    /// Returns the UTC day on which the team ended, as `2027-03-01`.
    fn last_day(&self) -> String {
        self.until.to_string().chars().take(10).collect()
    }
}

impl Seat {
    fn of(roster: &Roster, approver: &Member) -> Self {
        Self {
            slot: approver.slot,
            approver: approver.card.identity,
            reviewers: (roster.all(Kind::Reviewer))
                .filter(|reviewer| reviewer.slot == approver.slot)
                .map(|reviewer| reviewer.card.identity)
                .collect(),
        }
    }
}
