//! Lets invented courts correspond with the desk of a development cluster, and compares the desk
//! with a model after every step. `courts/play.py` does the work, and tests/README.md describes it.

use std::fs;
use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_devcluster::mailbox;
use bailiwick_policy::Policy;
use bailiwick_tests::development::Development;
use bailiwick_tests::pages::repository;
use bailiwick_tests::{PATIENCE, ending, eventually, files, process_with_argument, signal};

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");

#[test]
fn the_models_rule_answers_no_changed_order_on_a_busy_day() -> anyhow::Result<()> {
    let played = ending("python3")
        .arg("-B")
        .arg(repository().join("tests/stories/courts/busy_day.py"))
        .status()
        .context("run python3 (apt-get install python3)")?;
    ensure!(played.success(), "the model's rule is wrong");
    Ok(())
}

/// The conversations of many days take place on one, which would exceed the daily limit on
/// emergencies.
fn allow_many_emergencies(root: &Path) -> anyhow::Result<()> {
    let usual = fs::read_to_string(root.join("policies/DE.toml"))?;
    let changed = usual.replace(
        "emergencies_per_officer_day = 2",
        "emergencies_per_officer_day = 200",
    );

    let old = Policy::parse(&usual)?.digest();
    let new = Policy::parse(&changed)?.digest();
    ensure!(old != new, "the policy has another limit");

    for path in files(root)? {
        if path.ends_with("policies/DE.toml") {
            fs::write(&path, &changed)?;
        } else if path.ends_with("trust.toml") {
            let trust = fs::read_to_string(&path)?;
            fs::write(&path, trust.replace(&old.to_string(), &new.to_string()))?;
        }
    }

    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_desk_follows_every_conversation_as_the_model_does() -> anyhow::Result<()> {
    let cluster = Development::start_changed(BINARY, allow_many_emergencies).await?;
    let root = cluster.layout.root();

    // A second authority with an e-mail address can write about the cases of the first.
    cluster.register_new_court()?;

    // The script starts and kills the desk and its mail service by itself.
    let outbox = mailbox::folder(&cluster.layout).join("outbox");
    for argument in [
        format!("--outbox={}", outbox.display()),
        root.join("clerk/clerk.toml").display().to_string(),
    ] {
        signal("-TERM", process_with_argument(&argument)?)?;
        eventually("the end of a service", PATIENCE, || async {
            Ok(process_with_argument(&argument).is_err().then_some(()))
        })
        .await?;
    }

    for script in ["play.py", "rare_steps.py"] {
        let played = ending("python3")
            .arg("-B")
            .arg(repository().join("tests/stories/courts").join(script))
            .arg(BINARY)
            .arg(root)
            .arg(&cluster.address)
            .status()
            .context("run python3 (apt-get install python3)")?;
        ensure!(played.success(), "{script} has failed");
    }
    Ok(())
}
