//! Changes the settings of a development cluster: to those of a new installation, or for a country that
//! is added later. They take effect at the cluster's next start.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};

use crate::cluster::Cluster;
use crate::generator::{Route, Story};

const EDGE: &str = "dev/edge-1/edge-1.toml";
/// The country whose users DE keeps at first. A development cluster cannot get a further jurisdiction,
/// so it is later given to US, as a territory.
const LATER_COUNTRY: &str = "PR";

/// Gives approvers and the edge the values that `org init` writes. The budgets for orders stay, because
/// a world's two officers issue all its orders on one day, and so does the wait for a second look.
pub(crate) fn use_those_of_an_installation(cluster: &Cluster) -> Result<()> {
    let init = "org init provider --committee workflow --domain example.org --dir installation";
    cluster.run("operator-1", init)?.checked()?;
    let settings = fs::read_to_string(cluster.path("installation/settings.toml"))?;
    let line_of = |key: &str| {
        (settings.lines().find(|line| has_key(line, key)))
            .with_context(|| format!("a new installation has no `{key}`"))
    };
    let mut changed = 0;
    for folder in fs::read_dir(cluster.path("dev"))? {
        let trust = folder?.path().join("trust.toml");
        if trust.exists() {
            replace(&trust, line_of("records_per_request")?)?;
            replace(&trust, line_of("records_per_day")?)?;
            changed += 1;
        }
    }
    ensure!(changed > 0, "no approver has a trust file");
    let edge = cluster.path(EDGE);
    replace(&edge, line_of("unserved")?)?;
    let text = fs::read_to_string(&edge)?;
    Ok(fs::write(edge, format!("opaque_accounts = true\n{text}"))?)
}

/// Has DE keep all countries without a jurisdiction, and lets every third of its users live in one.
pub(crate) fn keep_later_country(cluster: &Cluster, story: &mut Story) -> Result<()> {
    for line in ["unknown = \"DE\"", "unserved = \"unknown\""] {
        replace(&cluster.path(EDGE), line)?;
    }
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

/// Adds that country. The backend's remaining numbers are older, so it names the custody that they had.
/// Its endings and former custodies still name the country, and must reach the numbers in DE.
pub(crate) fn add_later_country(cluster: &Cluster, story: &mut Story) -> Result<()> {
    let tables = format!(
        "\n[territories]\n{LATER_COUNTRY} = \"US\"\n\
         [[earlier_custody]]\ncountry = \"{LATER_COUNTRY}\"\nkept_in = \"DE\"\n"
    );
    let edge = cluster.path(EDGE);
    fs::write(&edge, fs::read_to_string(&edge)? + &tables)?;
    let mut endings = 0;
    let events = story.events.iter_mut();
    for event in events.filter(|event| event.body["residence"] == LATER_COUNTRY) {
        match event.route {
            Route::Records => event.body["residence"] = "DE".into(),
            _ => endings += 1,
        }
    }
    ensure!(endings > 0, "no number ends in the later country");
    Ok(())
}

fn has_key(line: &str, key: &str) -> bool {
    line.split_once(" = ").is_some_and(|(own, _)| own == key)
}

/// Puts a line in place of all those in a file that have the same key.
fn replace(file: &Path, new: &str) -> Result<()> {
    let (key, _) = new.split_once(" = ").context("not a setting")?;
    let text = fs::read_to_string(file)?;
    let is_present = text.lines().any(|line| has_key(line, key));
    ensure!(is_present, "{} has no `{key}`", file.display());
    let lines = (text.lines()).map(|line| if has_key(line, key) { new } else { line });
    Ok(fs::write(
        file,
        lines.collect::<Vec<_>>().join("\n") + "\n",
    )?)
}
