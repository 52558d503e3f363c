//! Sets up the cluster for the legal process test. Its jurisdictions use the shipped policies
//! unchanged, and every approver's register lists the authorities that the test needs.
//!
//! No policy has a deadline shorter than hours, so the test moves the wall clocks of all processes.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_casework::keys::generate_signing_key;
use bailiwick_commands::setup::NodesFile;
use bailiwick_daemon::files::write_secret;
use bailiwick_devcluster::ceremony::{create, settle};
use bailiwick_devcluster::layout::{JURISDICTIONS, OPERATOR};
use bailiwick_policy::{Policy, Register};
use bailiwick_tests::authorities::enrol;
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::{Running, failed, files, prepared_blank_cluster, rewrite};
use toml::{Table, Value};

use super::countries::{COUNTRIES, Country};

/// The region of the added jurisdictions. Their groups use the same vaults as the French one.
const REGION: &str = "eu";
/// The name of every authority's officer.
pub(crate) const OFFICER: &str = "officer";

/// Starts and sets up the cluster, and returns it with its clock.
pub(crate) async fn start(binary: &str) -> anyhow::Result<(Running, Clocks)> {
    let (clocks, program) = Clocks::around(binary)?;
    let mut cluster = prepared_blank_cluster(&program, prepare).await?;
    let operator = cluster.stage.operator().map_err(failed)?;
    let nodes = NodesFile::load(&cluster.root().join("nodes.toml")).map_err(failed)?;
    operator.initialise(nodes.nodes).await?;

    let reach = cluster.stage.cluster(OPERATOR).map_err(failed)?;
    for country in &COUNTRIES {
        let known = JURISDICTIONS
            .iter()
            .find(|(code, ..)| *code == country.code);
        let region = known.map_or(REGION, |(_, region, _)| region);
        let layout = &cluster.stage.layout;
        create(layout, &reach, &operator, country.code, region)
            .await
            .map_err(failed)?;

        let code = country.code.parse()?;

        // Before the first key certificate this takes effect at once. Later it would take a day.
        let authorities = country.authorities();
        let names: Vec<&str> = authorities.iter().map(|authority| authority.name).collect();
        enrol(&cluster, code, &names).await?;
        if known.is_none() {
            settle(layout, &operator, code).await.map_err(failed)?;
        }
    }

    cluster.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok((cluster, clocks))
}

/// Returns whether a development cluster lacks this country's jurisdiction.
fn is_new(country: &Country) -> bool {
    JURISDICTIONS
        .iter()
        .all(|(code, _, _)| *code != country.code)
}

/// Writes the policies, the register and the trust files before anything runs.
fn prepare(root: &Path) -> anyhow::Result<()> {
    for country in &COUNTRIES {
        let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("../config/policies");
        let policy = std::fs::read(shipped.join(format!("{}.toml", country.file)))?;
        for path in files(root)? {
            if path.ends_with("policies/FR.toml") {
                let own = path.with_file_name(format!("{}.toml", country.code));
                std::fs::write(own, &policy)?;
            }
        }

        if is_new(country) {
            let key = root.join(format!("keys/pseudonym-{}.key", country.code));
            write_secret(&key, &bailiwick_random::bytes::<32>())?;
        }
    }

    let register = register(root)?;
    for path in files(root)? {
        if path.ends_with("register.toml") {
            std::fs::write(&path, &register)?;
        } else if path.ends_with("trust.toml") {
            rewrite(&path, |trust| believe(trust, root))?;
        } else if path
            .extension()
            .is_some_and(|extension| extension == "toml")
        {
            rewrite(&path, serve)?;
        }
    }

    Ok(())
}

/// Extends a configuration's pseudonym keys and served jurisdictions to all countries.
fn serve(config: &mut Table) -> anyhow::Result<()> {
    if let Some(Value::Table(keys)) = config.get_mut("pseudonym_keys") {
        for country in &COUNTRIES {
            let path = format!("../keys/pseudonym-{}.key", country.code);
            keys.insert(country.code.to_owned(), path.into());
        }
    }
    if let Some(Value::Array(served)) = config.get_mut("jurisdictions") {
        *served = COUNTRIES
            .iter()
            .map(|country| country.code.into())
            .collect();
    }
    Ok(())
}

/// Rewrites a trust file so that every country trusts the same people, with its own policy.
fn believe(trust: &mut Table, root: &Path) -> anyhow::Result<()> {
    let listed = trust["jurisdictions"].as_array().context("a list")?;
    let of = |code: &str| {
        listed
            .iter()
            .filter_map(Value::as_table)
            .find(|entry| entry["jurisdiction"].as_str() == Some(code))
    };

    let mut all = Vec::new();
    for country in &COUNTRIES {
        let code = country.code;
        let path = format!("policies/{}.toml", country.code);
        let mut own = of(code).or(of("FR")).context("a pattern")?.clone();
        let digest = Policy::parse(&std::fs::read_to_string(root.join(&path))?)?.digest();
        let (domain, _) = own["origin"]
            .as_str()
            .context("an origin")?
            .rsplit_once('/')
            .context("a domain")?;
        let origin = format!("{domain}/{code}");

        let policy = [
            ("jurisdiction", code.to_owned()),
            ("path", path),
            ("digest", digest.to_string()),
        ];
        let policy: Table = policy
            .into_iter()
            .map(|(key, value)| (key.to_owned(), value.into()))
            .collect();

        own.insert("jurisdiction".to_owned(), code.into());
        own.insert("origin".to_owned(), origin.into());
        own.insert("policies".to_owned(), Value::Array(vec![policy.into()]));

        let authorities: Value = country
            .authorities()
            .into_iter()
            .map(|authority| Value::from(authority.name))
            .collect::<Vec<_>>()
            .into();
        own["recipients"][0]["authorities"] = authorities;
        all.push(Value::Table(own));
    }

    trust.insert("jurisdictions".to_owned(), Value::Array(all));
    Ok(())
}

/// Returns a register with every authority and one officer each. Their keys are generated in
/// `keys`.
fn register(root: &Path) -> anyhow::Result<String> {
    let mut text = String::new();
    for country in &COUNTRIES {
        for authority in country.authorities() {
            let name = authority.name;
            let kind = authority.kind;
            let code = country.code;
            let own = generate_signing_key(&root.join(format!("keys/own.{name}.key")))?;
            let officer = generate_signing_key(&officer_key(root, name))?;
            write!(
                text,
                r#"[[authorities]]
name = "{name}"
forum = "{code}"
kind = "{kind}"
competences = ["subscriber", "identification", "traffic"]
status = "active"
keys = ["{own}"]
callback_contact = "switchboard of {name}"

[[authorities.officers]]
name = "{OFFICER}"
key = "{officer}"
status = "active"
valid_from = "2026-01-01T00:00:00Z"
valid_until = "2036-01-01T00:00:00Z"

"#
            )?;
        }
    }

    let known = Register::parse(&text)?.authorities().count();
    ensure!(known > COUNTRIES.len(), "{known} authorities");
    Ok(text)
}

/// Returns the path of the key of an authority's officer.
pub(crate) fn officer_key(root: &Path, authority: &str) -> PathBuf {
    root.join(format!("keys/officer.{authority}.key"))
}
