//! What users do while the test runs: they delete their accounts, ask for erasure, come back and
//! change their numbers. Holds protect the earlier records of some of them.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;

use crate::backend::Backend;
use crate::generator::{Event, Route};
use crate::time::{DAY, MINUTE, Time, Window, iso};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, Place};

impl Backend<'_> {
    /// Lets the users act, and returns their accounts.
    pub(crate) fn act_today(&mut self) -> Result<Vec<usize>> {
        let preserved = self.story.preserved.clone();
        let accounts = &self.story.world.accounts;
        let others: Vec<usize> = (0..accounts.len())
            .filter(|index| !preserved.contains(index))
            .filter(|index| {
                let current = accounts[*index].current();
                current.is_some_and(|holding| holding.stored < Stage::Late)
            })
            .take(2)
            .collect();

        let mut returning = Vec::new();
        for (position, index) in preserved.iter().copied().enumerate() {
            let place = *self.random.pick(&["DE", "FR"]);
            if position < 3 {
                if position > 0 {
                    self.move_unreported(index)?;
                } else if self.random.percent(60) {
                    self.change_number_unseen(index, place);
                }
                let is_dated = self.random.percent(50);
                self.delete(index, is_dated)?;
            } else {
                self.erase(index)?;
            }

            match position {
                0 => returning.push(index),
                1 | 2 => {}
                // The backend's clock is a little ahead, so the erasure does not cover this.
                _ => self.confirm_in(2 * MINUTE, index, place)?,
            }
        }

        for (position, index) in others.iter().copied().enumerate() {
            self.confirm_in(0, index, "DE")?;
            self.delete(index, false)?;
            returning.extend((position == 0).then_some(index));
        }

        // A deletion covers its whole second.
        std::thread::sleep(Duration::from_secs(1));
        for index in returning {
            self.confirm_in(0, index, "DE")?;
        }

        Ok([preserved, others].concat())
    }

    /// Deletes an account, with or without stating the time, and then repeats its earlier events.
    fn delete(&mut self, index: usize, is_dated: bool) -> Result<()> {
        let account = &mut self.story.world.accounts[index];
        let earliest = self.cluster.clock.now();
        let mut deletion = json!({"account": account.name});
        if is_dated {
            deletion["deleted_at"] = iso(earliest).into();
        }

        let (status, reply) = self
            .cluster
            .post_to_edge("/v1/deletions", &deletion.to_string())?;
        ensure!(
            status == 200,
            "{deletion} was answered with {status}: {reply}"
        );

        account.erased_today = self.cluster.clock.now();
        let latest = if is_dated {
            earliest
        } else {
            account.erased_today
        };

        account.deletions.push(Window {
            from: earliest,
            to: latest + 1,
        });

        let text = format!("deletion {deletion}");
        account.history.push((earliest, text));
        if let Some(holding) = account.current_mut() {
            holding.end = End::Between(earliest, latest);
        }

        self.send_earlier(index)
    }

    /// Sends all of an account's events so far. Those that its deletion has overtaken are new.
    fn send_earlier(&mut self, index: usize) -> Result<()> {
        let mut earlier = self.story.events.clone();
        earlier.retain(|event| event.account == index && event.stage <= Stage::Present);
        self.send(&earlier)
    }

    /// Has a clerk erase an account's records at the user's request. That does not end its number.
    fn erase(&mut self, index: usize) -> Result<()> {
        let account = &mut self.story.world.accounts[index];
        let name = &account.name;
        let command = format!("erase request --subject {name} --jurisdiction DE --yes");
        self.cluster.run("intake-1", &command)?.checked()?;
        // An erasure covers its whole minute.
        let now = self.cluster.clock.now();
        account.erased_today = now + MINUTE;
        account.history.push((now, "erasure".to_owned()));
        self.send_earlier(index)
    }

    /// Lets an account that has a number take a new one. The backend sends it only after the
    /// deletion, so it is refused, but it has still ended the old one.
    fn change_number_unseen(&mut self, index: usize, place: Place) {
        let at = self.story.world.now - 3 * MINUTE;
        let account = &self.story.world.accounts[index];
        if account.current().is_some() && account.history.iter().all(|(time, _)| *time < at) {
            let names_custody = self.random.percent(50);
            let event = self.change_number(index, Stage::Present, place, at, names_custody);
            self.story.events.push(event);
        }
    }

    /// Lets an account that has a number move to FR some time ago, without telling DE. The hold
    /// does not cover FR, so the account's deletion removes the only record of the move.
    fn move_unreported(&mut self, index: usize) -> Result<()> {
        let now = self.story.world.now;
        let mut events = self.story.events.clone();
        events.retain(|event| event.account == index && !event.body["ip"].is_object());
        let times = events.iter().map(|event| event.at + 2 * MINUTE);
        let at = times.fold(now - 100 * DAY, Time::max);
        if self.story.world.accounts[index].current().is_some() && at < now {
            let event = self.change_number(index, Stage::Present, "FR", at, false);
            self.send(std::slice::from_ref(&event))?;
            self.story.events.push(event);
        }
        Ok(())
    }

    /// Lets an account confirm a new number in so many seconds, by the backend's clock.
    pub(crate) fn confirm_in(&mut self, seconds: i64, index: usize, place: Place) -> Result<()> {
        let names_custody = self.random.percent(50);
        let at = self.cluster.clock.now() + seconds;
        let is_late = self.story.world.during(Stage::Late).contains(at);
        let stage = if is_late { Stage::Late } else { Stage::Present };
        let event = self.change_number(index, stage, place, at, names_custody);
        self.send(std::slice::from_ref(&event))?;
        self.story.events.push(event);
        Ok(())
    }

    /// Gives an account a new number, and returns the backend's report of it.
    pub(crate) fn change_number(
        &mut self,
        index: usize,
        stage: Stage,
        place: Place,
        at: Time,
        names_custody: bool,
    ) -> Event {
        let account = &mut self.story.world.accounts[index];
        let number = next_number(account, index, place);
        let mut body =
            json!({"account": account.name, "phone": {"number": number, "confirmed_at": iso(at)}});

        let mut ends_in = None;
        if let Some(holding) = account.current_mut() {
            ends_in = Some(holding.place).filter(|former| *former != place && names_custody);
            holding.end = if holding.place == place || names_custody {
                End::Between(at, at)
            } else {
                End::Moved(at)
            };
        }

        if let Some(former) = ends_in {
            body["former_custody"] = former.into();
        }

        account
            .history
            .push((at, format!("confirms {body} [{stage:?}]")));

        let holding = Holding::new(&number, place, at, stage);
        account.holdings.push(holding);
        Event {
            account: index,
            at,
            stage,
            route: Route::Records,
            ends_in,
            body,
        }
    }
}

/// Returns the number that the account at `index` gets at its next change.
pub(crate) fn next_number(account: &Account, index: usize, place: Place) -> String {
    let prefix = if place == "DE" { "+491714" } else { "+33613" };
    format!("{prefix}{index:03}{:03}", account.holdings.len())
}
