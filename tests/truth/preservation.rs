//! Preserves some accounts, which their users then delete. A later order must still get their
//! records, with the deletion as the end of the number.

use anyhow::{Context, Result};
use serde_json::json;

use crate::backend;
use crate::browser::Browser;
use crate::cluster::Cluster;
use crate::generator::{Event, Route, Story};
use crate::random::Random;
use crate::tally::{Class, Tally};
use crate::time::{MINUTE, iso};
use crate::world::End;

/// Returns the accounts that were preserved in DE and then deleted. The police ask for one, and a
/// moderator for another.
pub(crate) fn preserve_and_delete(
    cluster: &Cluster,
    story: &mut Story,
    random: &mut Random,
    tally: &mut Tally,
) -> Result<Vec<usize>> {
    let world = &story.world;
    let mut chosen: Vec<usize> = (0..world.accounts.len())
        .filter(|index| {
            let account = &world.accounts[*index];
            let holdings = &account.holdings;
            holdings
                .iter()
                .all(|holding| holding.place == "DE" && !matches!(holding.end, End::Unreported(_)))
                && holdings
                    .iter()
                    .any(|holding| world.must_keep_holding(account, holding))
        })
        .collect();
    random.shuffle(&mut chosen);
    // UUIDs come first, because they can be written in the other letter case.
    chosen.sort_by_key(|index| world.accounts[*index].name.starts_with("user-"));
    chosen.truncate(2);
    for (position, index) in chosen.iter().enumerate() {
        let written = story.world.accounts[*index].in_other_case();
        let reference = format!("{}-{position}", story.seed);
        let hold = if position == 0 {
            type_request(cluster, &written, &reference, tally)?
        } else {
            place_hold(cluster, &written, &reference, tally)?
        };
        let Some(hold) = hold else {
            continue;
        };
        cluster
            .run(
                "anna",
                &format!("hold agree {hold} --jurisdiction DE --yes"),
            )?
            .checked()?;
        change_number_unseen(story, *index, position == 0);
        backend::delete(cluster, story, *index, random.percent(50))?;
    }
    Ok(chosen)
}

/// Lets an account that has a number take a new one, at home or abroad. The backend sends it only after
/// the deletion, so it is refused, but it has still ended the old one.
fn change_number_unseen(story: &mut Story, index: usize, is_abroad: bool) {
    let at = story.world.now - 3 * MINUTE;
    let account = &mut story.world.accounts[index];
    let is_latest = account.history.iter().all(|(time, _)| *time < at);
    let last = account.holdings.last_mut();
    let Some(holding) = last.filter(|holding| is_latest && holding.end == End::Open) else {
        return;
    };
    let number;
    (number, holding.end) = if is_abroad {
        ("+33698765432", End::Moved(at))
    } else {
        ("+491715987654", End::Between(at, at))
    };
    account
        .history
        .push((at, format!("confirms {number}, which is sent late")));
    story.events.push(Event {
        account: index,
        at,
        route: Route::Records,
        body: json!({"account": account.name, "phone": {"number": number, "confirmed_at": iso(at)}}),
    });
}

/// Places a hold for a moderation case on the command line. Returns its id, if it found the account.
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

/// Types the police's request, which also has a misspelt account, into the console. Returns the id of
/// the hold, if the page found the account.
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
