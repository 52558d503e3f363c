//! Plays the backend: it sends events to the edge late, twice and out of order, on every route, and
//! sometimes more endings than the day's budget allows.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::cluster::Cluster;
use crate::generator::{Event, Route, Story};
use crate::import;
use crate::random::Random;
use crate::tally::{Class, Tally};
use crate::time::{Window, iso};
use crate::timeline::Stage;
use crate::world::{Place, World};

/// More endings than one group of vaults accepts in a day.
pub(crate) const FLOOD: usize = 1_100;

/// An event that the edge refused, and the reason.
pub(crate) type Refusal<'a> = (&'a Event, String);

pub(crate) struct Backend<'a> {
    pub(crate) cluster: &'a Cluster,
    pub(crate) story: &'a mut Story,
    pub(crate) random: &'a mut Random,
    pub(crate) tally: &'a mut Tally,
    /// The jurisdictions whose budgets for endings are used up today.
    pub(crate) exhausted: Vec<Place>,
}

impl Backend<'_> {
    /// Sends the events of a stage. Refusing a valid one is a fault. If a jurisdiction and a
    /// number are given, it gets so many further endings on the way.
    pub(crate) fn deliver(
        &mut self,
        stage: Stage,
        mut flood: Option<(Place, usize)>,
    ) -> Result<()> {
        let mut queue = self.story.events.clone();
        queue.retain(|event| event.stage == stage);
        let earlier = self
            .story
            .events
            .iter()
            .filter(|event| event.stage <= stage);
        queue.extend(earlier.filter(|_| self.random.percent(8)).cloned());
        queue.retain(|event| !self.story.is_overtaken(event));
        self.random.shuffle(&mut queue);

        for event in &queue {
            if stage == Stage::Late && event.stage < stage && event.route == Route::Records {
                let account = &mut self.story.world.accounts[event.account];
                account.sent_again.push(event.at);
            }
        }

        let after_flood = queue.len() * 2 / 3;
        while !queue.is_empty() {
            if let Some((place, count)) = flood.take_if(|_| queue.len() <= after_flood) {
                self.exhaust_budget(place, count)?;
            }
            let size = *self.random.pick(&[1, 10, 30, 40]);
            self.send(&queue.split_off(queue.len().saturating_sub(size)))?;
        }

        Ok(())
    }

    /// Sends events on one of the routes.
    pub(crate) fn send(&mut self, events: &[Event]) -> Result<()> {
        let batch: Vec<&Event> = events.iter().collect();
        if batch.is_empty() {
            return Ok(());
        }

        let refusals = match self.random.index(10) {
            0..4 => ship(self.cluster, &batch)?,
            4..6 => {
                let (rows, others): (Vec<&Event>, Vec<&Event>) =
                    batch.iter().partition(|event| import::fits_a_row(event));
                let mut refusals =
                    import::send(self.cluster, &self.story.world, &rows, self.random)?;
                refusals.extend(post(self.cluster, &others)?);
                refusals
            }
            _ => post(self.cluster, &batch)?,
        };

        let is_over_budget = |event: &Event| {
            event
                .ends_in
                .is_some_and(|place| self.exhausted.contains(&place))
        };

        let world = &mut self.story.world;
        for event in events.iter().filter(|event| is_over_budget(event)) {
            let account = &mut world.accounts[event.account];
            account.endings_over_budget.push(event.at);
            let text = "(this ending was sent over the budget)".to_owned();
            account.history.push((event.at, text));
        }

        for (event, reason) in refusals {
            if event.body["phone"].is_object() {
                world.accounts[event.account]
                    .unmatched_reports
                    .push(event.at);
            }

            let is_allowed = match reason.as_str() {
                "over_budget" => is_over_budget(event),
                reason => may_refuse(world, event, reason),
            };

            self.tally.require(is_allowed, Class::RefusedEvent, || {
                let second = Window {
                    from: event.at,
                    to: event.at + 1,
                };
                let history = world.history(&world.accounts[event.account].name, &[second]);
                format!("{} was refused: {reason}\n{history}", event.body)
            });
        }

        Ok(())
    }

    /// Ends the numbers of many accounts outside the world, as a migration does.
    fn exhaust_budget(&mut self, place: Place, count: usize) -> Result<()> {
        let ended_at = iso(self.cluster.clock.now());
        let lines: String = (0..count)
            .map(|index| json!({"account": format!("migrated-{index}"), "residence": place, "ended_at": ended_at}))
            .map(|ending| format!("{ending}\n"))
            .collect();
        let (status, reply) = self.cluster.post_to_edge("/v1/ingest", &lines)?;
        ensure!(
            status == 200 && reply["refused"] == 0,
            "the migration's endings were answered with {status}: {reply}"
        );
        self.exhausted.push(place);
        Ok(())
    }
}

/// Returns whether a deletion or an erasure of its account may cover an event.
pub(crate) fn may_be_erased(world: &World, event: &Event) -> bool {
    let account = &world.accounts[event.account];
    event.at <= account.erased_until.max(account.erased_today)
}

/// Returns whether the manual allows this refusal.
fn may_refuse(world: &World, event: &Event, reason: &str) -> bool {
    let account = &world.accounts[event.account];
    let is_too_old = |at| world.is_past_retention(at, Stage::Orders);
    match reason {
        "erased" => may_be_erased(world, event),
        "past_retention" if event.body["ip"].is_object() => is_too_old(event.at),
        "past_retention" => account.holdings.iter().any(|holding| {
            let next = holding.confirmations.iter().find(|at| **at > event.at);
            holding.confirmations.contains(&event.at)
                && is_too_old(next.copied().unwrap_or(holding.until()))
        }),
        // A development cluster has that jurisdiction's empty group from the start. The others have
        // deleted the account.
        _ if world.awaits_country && event.route == Route::Deletions => {
            let reply: Value = serde_json::from_str(reason).unwrap_or_default();
            let results = reply["jurisdictions"].as_array().into_iter().flatten();
            let missed = results.filter(|result| result["status"] != "accepted");
            let causes = missed.map(|result| (&result["jurisdiction"], &result["error"]["code"]));

            // A shipper's line gets only one error.
            reply["code"] == "unserved" || causes.eq([(&json!("US"), &json!("unserved"))])
        }
        _ => false,
    }
}

/// Returns the code of an error that the manual allows for valid events, or else the whole error.
fn reason(error: &Value) -> String {
    match error["code"].as_str() {
        Some(code @ ("erased" | "past_retention" | "over_budget")) => code.to_owned(),
        _ => error.to_string(),
    }
}

/// Sends events as a log shipper does, and returns those that were refused.
fn ship<'a>(cluster: &Cluster, batch: &[&'a Event]) -> Result<Vec<Refusal<'a>>> {
    let lines: String = batch
        .iter()
        .map(|event| format!("{}\n", event.body))
        .collect();
    let (status, reply) = cluster.post_to_edge("/v1/ingest", &lines)?;
    ensure!(
        matches!(status, 200 | 422),
        "/v1/ingest answered {status}: {reply}"
    );

    let refusals = reply["refusals"].as_array().into_iter().flatten();
    refusals
        .map(|refusal| {
            let line = refusal["record"]
                .as_u64()
                .context("a refusal names no line")?;
            Ok((batch[line as usize - 1], reason(&refusal["error"])))
        })
        .collect()
}

/// Sends each event to the route for its kind, and returns those that were refused.
fn post<'a>(cluster: &Cluster, batch: &[&'a Event]) -> Result<Vec<Refusal<'a>>> {
    let mut refusals = Vec::new();
    for (route, path) in [
        (Route::Endings, "/v1/endings"),
        (Route::Records, "/v1/records"),
    ] {
        let events: Vec<&Event> = batch
            .iter()
            .copied()
            .filter(|event| event.route == route)
            .collect();
        let bodies: Vec<&Value> = events.iter().map(|event| &event.body).collect();
        if events.is_empty() {
            continue;
        }

        let (status, reply) =
            cluster.post_to_edge(path, &json!({"records": bodies}).to_string())?;
        let results = reply["results"]
            .as_array()
            .filter(|results| results.len() == events.len());
        for (event, result) in events
            .into_iter()
            .zip(results.with_context(|| format!("{path} answered {status}: {reply}"))?)
        {
            if result["status"] == "refused" {
                refusals.push((event, reason(&result["error"])));
            }
        }
    }

    for event in batch.iter().filter(|event| event.route == Route::Deletions) {
        let (status, reply) = cluster.post_to_edge("/v1/deletions", &event.body.to_string())?;
        if status != 200 {
            refusals.push((event, reply.to_string()));
        }
    }

    Ok(refusals)
}
