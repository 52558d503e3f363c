//! Tests growing both committees from two of three to three of five. Records sealed before the
//! change open with two of the original approvers, and the new approvers have no say in them.
//! Records sealed afterwards need three.

use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::EDGE;
use bailiwick_tests::{failed, files, rewrite};
use bailiwick_types::RequestState;

use super::{Story, USUAL_MEMBERS};

/// The initial size of each committee. `FIRST_NEEDED` is its initial quorum.
const FIRST: usize = 3;
const FIRST_NEEDED: i64 = 2;
const COME_LATER: [&str; 4] = ["workflow-4", "workflow-5", "legal-4", "legal-5"];
/// The reviewers of two original approvers per committee. `THIRD` are those of the third ones, and
/// `LATER` those of one new approver per committee.
const TWO_OF_EACH: [&str; 4] = ["anna", "ben", "dora", "emil"];
const THIRD: [&str; 2] = ["chloe", "fay"];
const LATER: [&str; 2] = ["jonas", "nora"];

/// The file extension under which each trust file's later version is kept while the committees are
/// small.
const GROWN: &str = "grown";

/// Reduces every trust file to the original approvers.
fn begin_small(root: &Path) -> anyhow::Result<()> {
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

/// Grows the committees as docs/operators/committees.md says: adds the new approvers to every trust
/// file, restarts approvers and edges, and certifies new keys.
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

    // A request for both old and new records can be decided only by approvers that hold shares of
    // both.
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
