//! What the model knows about a retraction, and the commands with which people make and undo one.

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::cluster::Cluster;
use crate::orders::{Order, Target};
use crate::time::{self, DAY, Time, Window};
use crate::world::{Account, Place, World};

/// For this long, retracted records stay stored, and answers about numbers mention the retraction.
pub(crate) const WEEK: i64 = 7 * DAY;

/// A retraction that has taken effect, as its reviewers were shown it.
#[derive(Clone, Debug)]
pub(crate) struct Retraction {
    pub(crate) id: String,
    pub(crate) place: Place,
    pub(crate) has_numbers: bool,
    pub(crate) has_logins: bool,
    /// The records' own dates.
    pub(crate) dates: Window,
    /// The accounts that it names. Without any, it covers all.
    pub(crate) accounts: Vec<String>,
    /// The number of records that it covers.
    pub(crate) records: u64,
    pub(crate) effective_at: Time,
    pub(crate) undone_at: Option<Time>,
}

/// The kinds and dates of the records on which a result rests.
#[derive(Clone, Debug, Default)]
pub(crate) struct Basis {
    has_numbers: bool,
    login_periods: Vec<Window>,
}

impl Basis {
    /// Returns the basis of a target's result. `is_disclosed` says that records were opened for it.
    pub(crate) fn of_target(
        world: &World,
        order: &Order,
        target: &Target,
        is_disclosed: bool,
    ) -> Self {
        let is_address = matches!(target, Target::Address { .. });
        let is_looked_up = is_disclosed || !target.needs_search();

        let mut login_periods = Vec::new();
        if is_address {
            login_periods.push(order.window_of(target).widened());
        }
        if is_looked_up && order.asks_for_logins {
            login_periods.push(order.login_window(world).widened());
        }

        Self {
            has_numbers: is_looked_up || !is_address,
            login_periods,
        }
    }

    /// Returns all that an order asks for.
    pub(crate) fn of_order(world: &World, order: &Order) -> Self {
        let targets = order.targets.iter();
        Self {
            has_numbers: true,
            login_periods: targets
                .flat_map(|target| Self::of_target(world, order, target, true).login_periods)
                .collect(),
        }
    }
}

impl Retraction {
    /// Has a clerk enter a retraction with these options, and both committees agree to it.
    pub(crate) fn make(cluster: &Cluster, place: Place, options: &str) -> Result<Self> {
        let command = format!("enter {options} --reason shifted-rows");
        let entered = run(cluster, "intake-1", place, &command)?;
        let field = |name: &str| {
            let value = entered[name].as_str();
            value.with_context(|| format!("no {name} in {entered}"))
        };
        let date = |name: &str, unlimited: Time| match field(name)? {
            "no limit" => Ok(unlimited),
            text => time::parse(text),
        };

        let records = field("records")?
            .split(' ')
            .find_map(|word| word.parse().ok());
        let id = field("retraction")?;
        decide(cluster, place, &format!("agree {id}"), "in-effect")?;

        Ok(Self {
            id: id.to_owned(),
            place,
            has_numbers: field("kinds")?.contains("phone"),
            has_logins: field("kinds")?.contains("ip"),
            dates: Window {
                from: date("dated_from", 0)?,
                to: date("dated_before", Time::MAX)?,
            },
            accounts: Vec::new(),
            records: records.with_context(|| format!("no number of records in {entered}"))?,
            effective_at: cluster.clock.now(),
            undone_at: None,
        })
    }

    pub(crate) fn undo(&mut self, cluster: &Cluster) -> Result<()> {
        let command = format!("undo {}", self.id);
        decide(cluster, self.place, &command, "undone")?;
        self.undone_at = Some(cluster.clock.now());
        Ok(())
    }

    pub(crate) fn names(&self, account: &Account) -> bool {
        self.accounts.is_empty() || self.accounts.contains(&account.name)
    }

    /// Returns whether it covers a login or a number of the time `at`, if that was stored by then.
    pub(crate) fn covers(&self, account: &Account, place: Place, is_login: bool, at: Time) -> bool {
        let has_kind = if is_login {
            self.has_logins
        } else {
            self.has_numbers
        };
        has_kind
            && self.place == place
            && self.names(account)
            && self.dates.contains(at)
            && at <= self.effective_at
    }

    pub(crate) fn is_undone_late(&self) -> bool {
        self.undone_at
            .is_some_and(|at| self.effective_at + WEEK <= at)
    }

    /// Returns whether it has a result's kinds and dates. A number of any date can end another.
    pub(crate) fn concerns(&self, basis: &Basis) -> bool {
        self.has_numbers && basis.has_numbers || self.concerns_logins(basis)
    }

    fn concerns_logins(&self, basis: &Basis) -> bool {
        let mut periods = basis.login_periods.iter();
        self.has_logins
            && periods.any(|period| period.from < self.dates.to && self.dates.from < period.to)
    }

    /// Returns whether a result of the time `at` must say that it leaves out retracted records.
    pub(crate) fn is_mentioned(&self, basis: &Basis, at: Time) -> bool {
        let is_recent = at < self.effective_at + WEEK;
        self.undone_at.is_none()
            && (is_recent && self.concerns(basis) || self.concerns_logins(basis))
    }
}

/// Runs a verb of `bailiwick retraction`, and returns what it has printed.
pub(crate) fn run(cluster: &Cluster, person: &str, place: Place, verb: &str) -> Result<Value> {
    let command = format!("retraction {verb} --jurisdiction {place}");
    let mut documents = cluster.run(person, &command)?.checked()?.documents();
    documents
        .pop()
        .with_context(|| format!("`{command}` printed nothing"))
}

/// Has a reviewer of each committee sign. Only the second signature may lead to `state`.
fn decide(cluster: &Cluster, place: Place, verb: &str, state: &str) -> Result<()> {
    for (reviewer, is_last) in [("anna", false), ("dora", true)] {
        let decided = run(cluster, reviewer, place, &format!("{verb} --yes"))?;
        ensure!(
            (decided["state"] == state) == is_last,
            "after {reviewer}: {decided}"
        );
    }
    Ok(())
}
