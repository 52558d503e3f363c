//! Plays a thief of the backend's certificate, who hides German numbers and frames innocent users,
//! and the operators who then declare the theft.

use anyhow::Result;
use serde_json::{Value, json};

use crate::backend::Backend;
use crate::generator::{Event, Route};
use crate::time::{MINUTE, Time, iso};
use crate::timeline::Stage;
use crate::world::{Holding, Login, Place};

/// How many accounts get a false ending, or a false number at home or abroad.
const VICTIMS: usize = 5;
/// How many logins of each rush are copied to another account.
const COPIES: usize = 4;

impl Backend<'_> {
    pub(crate) fn steal_and_declare(&mut self) -> Result<()> {
        let mut events = self.forge_ends();
        events.extend(self.forge_logins());
        self.send(&events)?;
        let since = iso(self.story.world.during(Stage::Theft).from - MINUTE);
        // A leader that has just taken over does not know the backends' names yet.
        let options = format!("--backend backend-1 --since {since} --accept unknown-name --yes");
        for code in ["DE", "FR", "US"] {
            for operator in ["operator-1", "operator-2"] {
                let command = format!("operator stolen {code} {options}");
                self.cluster.run(operator, &command)?.checked()?;
            }
        }
        Ok(())
    }

    /// Ends or replaces numbers that are in use, with a date in the past.
    fn forge_ends(&mut self) -> Vec<Event> {
        let mut candidates: Vec<usize> = (0..self.story.world.accounts.len()).collect();
        self.random.shuffle(&mut candidates);
        let mut events = Vec::new();
        for index in candidates {
            let moment = *self.random.pick(&self.story.moments);
            let account = &mut self.story.world.accounts[index];
            let has_stayed = account.holdings.iter().all(|holding| holding.place == "DE");

            let Some(holding) = account
                .current_mut()
                .filter(|holding| holding.place == "DE")
            else {
                continue;
            };

            let at = moment.max(holding.last_confirmation() + 2 * MINUTE);
            let place = match events.len() % 3 {
                0 => None,
                2 if has_stayed => Some("FR"),
                _ => Some("DE"),
            };

            if place == Some("FR") {
                holding.forged_move = Some(at);
            } else {
                holding.forged_end = Some(at);
            }

            events.push(if let Some(place) = place {
                let number = format!("+491715000{index:03}");
                let holding = Holding::new(&number, place, at, Stage::Theft);
                account.holdings.push(holding);
                let body = json!({"phone": {"number": number, "confirmed_at": iso(at)}});
                self.forge(index, place, at, Route::Records, body)
            } else {
                self.forge(
                    index,
                    "DE",
                    at,
                    Route::Endings,
                    json!({"ended_at": iso(at)}),
                )
            });

            if events.len() == VICTIMS {
                break;
            }
        }

        events
    }

    /// Gives other accounts logins with the address, port and second of real ones.
    fn forge_logins(&mut self) -> Vec<Event> {
        let mut events = Vec::new();
        for rush in self.story.rushes.clone() {
            let mut logins: Vec<Login> = rush.logins(&self.story.world).cloned().collect();
            self.random.shuffle(&mut logins);
            for login in logins.into_iter().take(COPIES) {
                let index = self.random.index(self.story.world.accounts.len());
                let account = &mut self.story.world.accounts[index];
                if login.at <= account.erased_until.max(account.erased_today)
                    || account.logins.iter().any(|own| own.at == login.at)
                {
                    continue;
                }

                let at = login.at;
                let body = login.report(iso(login.at).into());
                account.logins.push(Login {
                    place: "DE",
                    stored: Stage::Theft,
                    ..login
                });
                events.push(self.forge(index, "DE", at, Route::Records, body));
            }
        }

        events
    }

    fn forge(
        &mut self,
        index: usize,
        place: Place,
        at: Time,
        route: Route,
        mut body: Value,
    ) -> Event {
        let account = &mut self.story.world.accounts[index];
        body["residence"] = place.into();
        account
            .history
            .push((at, format!("the thief sends {body}")));
        body["account"] = account.spelling(body["ip"].is_object()).into();
        Event {
            account: index,
            at,
            stage: Stage::Theft,
            route,
            ends_in: (route == Route::Endings).then_some(place),
            body,
        }
    }
}
