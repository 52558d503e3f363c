//! Preserves some accounts, for the police and for moderators. A later order must get their
//! records, although their users have had them deleted, and although their retention has passed.

use anyhow::{Context, Result};

use crate::browser::Browser;
use crate::cluster::Cluster;
use crate::generator::Story;
use crate::tally::{Class, Tally};

/// Places a hold in DE on each of the story's preserved accounts. Returns the id of the police's
/// hold, which still waits for its reviewer.
pub(crate) fn preserve(
    cluster: &Cluster,
    story: &mut Story,
    tally: &mut Tally,
) -> Result<Option<String>> {
    let mut waiting = None;
    for (position, index) in story.preserved.iter().enumerate() {
        let account = &mut story.world.accounts[*index];
        let written = account.in_other_case();
        let reference = format!("case-{position}");
        let hold = if position == 0 {
            type_request(cluster, &written, &reference, tally)?
        } else {
            place_hold(cluster, &written, &reference, tally)?
        };

        if let Some(hold) = hold {
            if position == 0 {
                waiting = Some(hold);
            } else {
                agree(cluster, &hold)?;
            }
            account.is_held = true;
            account
                .history
                .push((cluster.clock.now(), "hold".to_owned()));
        }
    }

    Ok(waiting)
}

/// Has a reviewer agree to a hold.
pub(crate) fn agree(cluster: &Cluster, hold: &str) -> Result<()> {
    let command = format!("hold agree {hold} --jurisdiction DE --yes");
    cluster.run("anna", &command)?.checked()?;
    Ok(())
}

/// Places a hold for a moderation case on the command line. Returns its id, if it found the
/// account.
fn place_hold(
    cluster: &Cluster,
    account: &str,
    reference: &str,
    tally: &mut Tally,
) -> Result<Option<String>> {
    let command = format!(
        "hold place --subject {account} --basis terms-of-service --case moderation-{reference} --yes"
    );
    let holds = cluster.run("intake-1", &command)?.documents();
    let hold = holds.first().filter(|hold| hold["records in"] == "DE");
    tally.check(hold.is_some(), Class::NoData, || {
        format!("the hold does not say that {account} has records only in DE: {holds:?}")
    });
    Ok(hold
        .and_then(|hold| hold["hold"].as_str())
        .map(str::to_owned))
}

/// Types the police's request, which also has a misspelt account, into the console. Returns the id
/// of the hold, if the page found the account.
fn type_request(
    cluster: &Cluster,
    account: &str,
    reference: &str,
    tally: &mut Tally,
) -> Result<Option<String>> {
    let mut mila = Browser::sign_in(cluster.console_port(), "mila")?;
    let case = mila.drop_original(&format!("An invented request, {reference}"))?;
    mila.submit(
        &case,
        "",
        &[("aim", "preserve"), ("authority", "polizei-berlin")],
    )?;

    let fields = [
        ("officer", "not-listed"),
        ("reference", reference),
        ("legal_basis", "Regulation (EU) 2023/1543"),
        ("scope.subjects", &format!("{account}\n{account}x")),
        ("scope.kinds", "phone"),
        ("scope.kinds", "ip"),
    ];
    mila.submit(&case, "", &fields)?;

    let lines = [
        format!("{account} has records in DE."),
        format!("{account}x has no such records."),
    ];
    for line in &lines {
        tally.check(mila.page.contains(line), Class::NoData, || {
            format!(
                "the preservation's page does not say `{line}`: {}",
                mila.text()
            )
        });
    }

    if !mila.page.contains(&lines[0]) {
        return Ok(None);
    }

    mila.submit("/preserve", "", &[])?;
    let link = mila
        .links("/holds/DE/")
        .pop()
        .with_context(|| mila.text())?;
    Ok(link.rsplit('/').next().map(str::to_owned))
}
