//! Committees of three, of whom two must act, become committees of five, of whom three must. What was sealed before opens
//! by two of those who were there, and nobody who came later has a say in it; what is sealed from then on takes three.

use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_api::request::RequestState;
use bailiwick_cli::dev::layout::EDGE;
use bailiwick_tests::{failed, files, rewrite};

use super::committees::keep_france;
use super::{Story, USUAL_MEMBERS};

/// Members of each committee at first, and how many of them must act.
const FIRST: usize = 3;
const FIRST_NEEDED: i64 = 2;
const COME_LATER: [&str; 4] = ["workflow-4", "workflow-5", "legal-4", "legal-5"];
/// Who decides for two of the first members of each committee, for the third ones, and for two who came later.
const TWO_OF_EACH: [&str; 4] = ["anna", "ben", "dora", "emil"];
const THIRD: [&str; 2] = ["chloe", "fay"];
const LATER: [&str; 2] = ["jonas", "nora"];

/// Beside each trust file while the committees are small: the one of later.
const GROWN: &str = "grown";

/// Every trust file names the first members alone.
fn begin_small(root: &Path) -> anyhow::Result<()> {
    keep_france(root)?;
    for trust in files(root)? {
        if !trust.ends_with("trust.toml") {
            continue;
        }
        std::fs::copy(&trust, trust.with_extension(GROWN))?;
        rewrite(&trust, |trust| {
            let committees = trust["jurisdictions"][0]["roster"]
                .as_table_mut()
                .context("committees")?;
            for (_, committee) in committees {
                committee["needed"] = FIRST_NEEDED.into();
                committee["members"]
                    .as_array_mut()
                    .context("members")?
                    .truncate(FIRST);
            }
            Ok(())
        })?;
    }
    Ok(())
}

/// As docs/operations.md says: the new members stand in every trust file, approvers and edges start again, and keys are
/// certified.
async fn grow(story: &mut Story) -> anyhow::Result<()> {
    for path in files(story.cluster.root())? {
        if path.extension().is_some_and(|end| end == GROWN) {
            std::fs::rename(&path, path.with_extension("toml"))?;
        }
    }
    story.restart(&USUAL_MEMBERS).await?;
    for member in COME_LATER {
        story.cluster.stage.start_one(member).map_err(failed)?;
    }
    story.seal_anew()?;
    for member in COME_LATER {
        story.cluster.ready(member).await?;
    }
    story.cluster.ready(EDGE).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_committee_grows_and_old_records_open_as_before() -> anyhow::Result<()> {
    let mut story = Story::of_five(&COME_LATER, begin_small).await?;
    story.put("before", "192.0.2.1")?;
    story.put("both", "192.0.2.2")?;
    grow(&mut story).await.context("the committees grow")?;
    story.put("after", "192.0.2.3")?;
    story.put("both", "192.0.2.4")?;

    let window = [story.ago(60), story.ago(1)];
    let before = story.request("before", &window, "before")?;
    for person in LATER {
        let later = story.approve(&before, &[person]);
        let why = format!(
            "{:#}",
            later.err().context("they decide about old records")?
        );
        ensure!(why.contains("does not belong to a reviewer of"), "{why}");
    }
    story.approve(&before, &TWO_OF_EACH)?;
    let values = story.cluster.values(before.parse()?).await;
    ensure!(values.context("before")? == ["192.0.2.1"]);

    // Of old and new records together only those decide who were there for both.
    for (account, values, third) in [
        ("after", &["192.0.2.3"][..], LATER),
        ("both", &["192.0.2.2", "192.0.2.4"], THIRD),
    ] {
        let request = story.request(account, &window, account)?;
        story.approve(&request, &TWO_OF_EACH)?;
        let id = request.parse()?;
        let state = story.cluster.view(id).await?.state;
        ensure!(state == RequestState::InReview, "two suffice: {state:?}");
        story.approve(&request, &third)?;
        let opened = story.cluster.values(id).await.context(account)?;
        ensure!(opened == values, "{account}: {opened:?}");
    }
    Ok(())
}
