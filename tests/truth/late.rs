//! Plays a backend that reports the ends of German numbers with old dates, after most orders have
//! been issued. A provider could do that to keep a number's holder out of an answer.

use anyhow::Result;
use serde_json::json;

use crate::backend::Backend;
use crate::generator::{Event, Route};
use crate::retraction::WEEK;
use crate::time::{MINUTE, Time, iso};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, RETENTION, World};

/// How many numbers end in this way.
const LATE_ENDS: usize = 4;

impl Backend<'_> {
    /// Ends numbers by an ending, by a new number, or by a move, of which DE may not be told.
    pub(crate) fn report_late_ends(&mut self) -> Result<()> {
        let world = &self.story.world;
        let mut candidates: Vec<usize> = (0..world.accounts.len())
            .filter(|index| may_end_late(world, &world.accounts[*index]))
            .collect();
        self.random.shuffle(&mut candidates);

        // A number that a late record gives to another account comes first.
        candidates.sort_by_key(|index| world.accounts[*index].current().is_some());
        let is_within_week = world.pause < WEEK;
        let mut events = Vec::new();
        for index in candidates.into_iter().take(LATE_ENDS) {
            let mut moment = *self.random.pick(&self.story.moments);

            // In half of the worlds, the ends are dated further back than the retention if they can
            // be.
            if self.story.seed % 4 < 2 {
                moment -= RETENTION;
            }
            let Some(holding) = self.story.world.accounts[index].holdings.last_mut() else {
                continue;
            };
            holding.has_late_end = true;

            holding.has_separate_end = is_within_week
                && self.story.events.iter().any(|event| {
                    (event.account, event.at, event.stage)
                        == (index, holding.last_confirmation(), Stage::History)
                        && event.body["phone"].is_object()
                });

            let at = match std::mem::take(&mut holding.end) {
                End::Unreported(at) => at,
                _ => moment.max(holding.last_confirmation() + 2 * MINUTE),
            };

            events.push(match *self.random.pick(&[None, Some("DE"), Some("FR")]) {
                None => self.end_number(index, at),
                Some(place) => {
                    let names_custody = self.random.percent(30);
                    self.change_number(index, Stage::Late, place, at, names_custody)
                }
            });
        }

        self.send(&events)
    }

    fn end_number(&mut self, index: usize, at: Time) -> Event {
        let account = &mut self.story.world.accounts[index];
        if let Some(holding) = account.current_mut() {
            holding.end = End::Between(at, at);
        }
        account.history.push((at, "ending in DE [Late]".to_owned()));
        Event {
            account: index,
            at,
            stage: Stage::Late,
            route: Route::Endings,
            ends_in: Some("DE"),
            body: json!({"account": account.name, "residence": "DE", "ended_at": iso(at)}),
        }
    }
}

/// Returns whether DE has an account's last number, and knew of no end when the first orders were
/// issued.
fn may_end_late(world: &World, account: &Account) -> bool {
    let Some(holding) = account.holdings.last() else {
        return false;
    };
    let is_taken_late = |next: &Holding| {
        holding.end == End::Unreported(next.start())
            && (&next.number, next.stored) == (&holding.number, Stage::Late)
    };
    let mut holdings = world.accounts.iter().flat_map(|other| &other.holdings);
    holding.place == "DE"
        && holding.stored < Stage::Late
        && account.erased_today == 0
        && (holding.is_open() || holdings.any(is_taken_late))
}
