//! Changes the settings of a development cluster: to those of a new installation, or for a country
//! that is added later. They take effect at the cluster's next start.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::json;

use crate::backend::Backend;
use crate::cluster::Cluster;
use crate::generator::{Event, Route, Story};
use crate::orders::Order;
use crate::time::{MINUTE, iso};
use crate::timeline::Stage;
use crate::world::{Holding, Place};

const EDGE: &str = "dev/edge-1/edge-1.toml";
/// The country whose users DE keeps until the edge serves its own jurisdiction.
const LATER_COUNTRY: Place = "US";
const LATER_KEY: &str = "US = \"../keys/pseudonym-US.key\"\n";
const ORDER_BUDGETS: [&str; 4] = [
    "requests_per_authority_day",
    "requests_per_officer_day",
    "subjects_per_authority_day",
    "subjects_per_officer_day",
];

/// Gives approvers and the edge the values that `org init` writes, except the wait for a second
/// look.
pub(crate) fn use_those_of_an_installation(cluster: &Cluster) -> Result<()> {
    let init = "org init provider --committee workflow --domain example.org --dir installation";
    cluster.run("operator-1", init)?.checked()?;
    let settings = fs::read_to_string(cluster.path("installation/settings.toml"))?;
    let line_of = |key: &str| {
        settings
            .lines()
            .find(|line| has_key(line, key))
            .with_context(|| format!("a new installation has no `{key}`"))
    };

    for key in ["records_per_request", "records_per_day"]
        .into_iter()
        .chain(ORDER_BUDGETS)
    {
        tell_approvers(cluster, line_of(key)?)?;
    }

    let edge = cluster.path(EDGE);
    replace(&edge, line_of("unserved")?)?;
    let text = fs::read_to_string(&edge)?;
    Ok(fs::write(edge, format!("opaque_accounts = true\n{text}"))?)
}

/// Takes out each officer's first order about accounts. An installation's budgets must answer
/// those, but they are too small for all that a world's officers issue on one day.
pub(crate) fn take_first_of_each_officer(orders: &mut Vec<Order>) -> Vec<Order> {
    let mut officers = BTreeSet::new();
    let is_first =
        |order: &mut Order| !order.needs_search() && officers.insert((order.forum, order.is_typed));
    orders.extract_if(.., is_first).collect()
}

/// Raises the budgets for orders, as the administrators do when the officers have used theirs up.
pub(crate) fn raise_order_budgets(cluster: &Cluster) -> Result<()> {
    for key in ORDER_BUDGETS {
        tell_approvers(cluster, &format!("{key} = 1000"))?;
    }
    cluster.restart()
}

fn tell_approvers(cluster: &Cluster, line: &str) -> Result<()> {
    let mut changed = 0;
    for folder in fs::read_dir(cluster.path("dev"))? {
        let trust = folder?.path().join("trust.toml");
        if trust.exists() {
            replace(&trust, line)?;
            changed += 1;
        }
    }
    ensure!(changed > 0, "no approver has a trust file");
    Ok(())
}

/// Has DE keep all countries that the edge does not serve, and lets every third of its users live
/// in one.
pub(crate) fn keep_later_country(cluster: &Cluster, story: &mut Story) -> Result<()> {
    let edge = cluster.path(EDGE);
    for line in ["unknown = \"DE\"", "unserved = \"unknown\""] {
        replace(&edge, line)?;
    }

    let text = fs::read_to_string(&edge)?;
    ensure!(text.contains(LATER_KEY), "the edge lacks {LATER_KEY}");
    fs::write(&edge, text.replace(LATER_KEY, ""))?;
    story.world.awaits_country = true;

    let events = story.events.iter_mut();
    for event in events.filter(|event| event.account % 3 == 0 && event.body["ip"].is_null()) {
        for field in ["residence", "former_custody"] {
            if event.body[field] == "DE" {
                event.body[field] = LATER_COUNTRY.into();
            }
        }
    }

    Ok(())
}

/// Adds that country's jurisdiction. The backend sends its remaining numbers with the custody that
/// they had. The endings of earlier ones and the former custodies still name the country, and must
/// reach DE.
pub(crate) fn add_later_country(cluster: &Cluster, story: &mut Story) -> Result<()> {
    const KEYS: &str = "[pseudonym_keys]\n";
    let edge = cluster.path(EDGE);
    let until = cluster.clock.now();
    let text = fs::read_to_string(&edge)?.replace(KEYS, &format!("{KEYS}{LATER_KEY}"));
    let table = format!("country = \"{LATER_COUNTRY}\"\nkept_in = \"DE\"\nuntil = {until}");
    fs::write(&edge, format!("{text}\n[[earlier_custody]]\n{table}\n"))?;
    story.world.awaits_country = false;

    let mut endings = 0;
    let events = story.events.iter_mut();
    for event in events.filter(|event| event.body["residence"] == LATER_COUNTRY) {
        let mut confirmations = story.world.accounts[event.account]
            .holdings
            .iter()
            .flat_map(|holding| &holding.confirmations);
        if event.route == Route::Records || confirmations.any(|at| (until..event.at).contains(at)) {
            event.body["residence"] = "DE".into();
        } else {
            endings += 1;
        }
    }

    ensure!(endings > 0, "no number ends in the later country");
    Ok(())
}

impl Backend<'_> {
    /// Lets some of the later country's users confirm a number there, with or without a former
    /// custody. Those who have confirmed one in DE since the country was added get a late ending of
    /// their former one, which names nothing and must not end the new one.
    pub(crate) fn use_later_country(&mut self) {
        let added = self.story.world.during(Stage::History).to;
        let at = self.story.moments[1];
        for index in 0..self.story.world.accounts.len() {
            let account = &mut self.story.world.accounts[index];
            let current = account
                .current()
                .filter(|holding| holding.place == "DE" && holding.stored < Stage::Late);
            let Some(confirmed) = current.map(Holding::last_confirmation) else {
                continue;
            };

            if confirmed > added {
                let at = confirmed + MINUTE;
                account.unmatched_reports.push(at);
                account
                    .history
                    .push((at, format!("ending in {LATER_COUNTRY}")));

                let body = json!({"account": account.name, "residence": LATER_COUNTRY, "ended_at": iso(at)});
                self.story.events.push(Event {
                    account: index,
                    at,
                    stage: Stage::Present,
                    route: Route::Endings,
                    ends_in: Some("DE"),
                    body,
                });
            } else if index % 3 == 0 && !account.is_held && self.random.percent(50) {
                let names_custody = self.random.percent(50);
                let mut event =
                    self.change_number(index, Stage::Present, LATER_COUNTRY, at, names_custody);
                event.body["residence"] = LATER_COUNTRY.into();
                self.story.events.push(event);
            }
        }
    }
}

fn has_key(line: &str, key: &str) -> bool {
    line.split_once(" = ").is_some_and(|(own, _)| own == key)
}

/// Puts a line in place of all those in a file that have the same key.
pub(crate) fn replace(file: &Path, new: &str) -> Result<()> {
    let (key, _) = new.split_once(" = ").context("not a setting")?;
    let text = fs::read_to_string(file)?;
    let is_present = text.lines().any(|line| has_key(line, key));
    ensure!(is_present, "{} has no `{key}`", file.display());
    let lines = text
        .lines()
        .map(|line| if has_key(line, key) { new } else { line });
    Ok(fs::write(
        file,
        lines.collect::<Vec<_>>().join("\n") + "\n",
    )?)
}
