//! Enters the police, the prosecutor and two courts in the vaults' register of a new development
//! cluster, so that they can have records preserved and get e-mails. Once keys are certified, such
//! a change would take a day.

use bailiwick_casework::{files, profile::read_policy, register::change};
use bailiwick_client::register::{confirm_change, propose_change, read_register};
use bailiwick_commands::caller::Caller;
use bailiwick_daemon::failure::Failure;
use bailiwick_policy::Register;
use bailiwick_service::failure::OrFail;

use super::ceremony::initialise_cluster;
use super::layout::{Layout, OPERATOR, SECOND_OPERATOR, name};
use super::people::{MAILING_COURT, NEW_COURTS_ENTRY, POLICE, PROSECUTOR};
use super::policies::ABROAD;

/// Founds the cluster, and has both operators enter the authorities, unless that was done before.
pub(super) async fn register(layout: &Layout) -> Result<(), Failure> {
    let register = layout.root().join("register.toml");
    if layout.ceremony_mark().exists() || !register.exists() {
        return Ok(());
    }

    let register = files::parse(&register, Register::parse)?;
    let mut entries: Vec<_> = [POLICE, PROSECUTOR]
        .map(|authority| register.authority(&name(authority)))
        .into_iter()
        .flatten()
        .collect();
    let Some(jurisdiction) = entries.first().map(|entry| entry.forum) else {
        return Ok(());
    };

    let new_court = Register::parse(NEW_COURTS_ENTRY).expect("the constant is a valid register");
    entries.extend(new_court.authorities());
    entries.extend(register.authority(&name(MAILING_COURT.0)));

    let first = Caller::load(&layout.profile(OPERATOR))?;
    let second = Caller::load(&layout.profile(SECOND_OPERATOR))?;
    initialise_cluster(layout, &first, &mut |_| {}).await?;

    let what = "could not enter the authorities in the register";
    let abroad = super::layout::jurisdiction(ABROAD);
    let policy = read_policy(
        &layout.root().join(format!("policies/{ABROAD}.toml")),
        abroad,
    )?;
    let abroad = policy
        .reach()
        .forums
        .contains(&jurisdiction)
        .then_some(abroad);

    let mut missing = Vec::new();
    for jurisdiction in [jurisdiction].into_iter().chain(abroad) {
        let known = read_register(&first.cluster, jurisdiction)
            .await
            .or_fail(what)?;
        let new = entries.iter().skip(known.authorities.len());
        missing.extend(new.map(|entry| (jurisdiction, *entry)));
    }

    for (jurisdiction, entry) in missing {
        let finding = "an invented authority".to_owned();
        let call = (name(OPERATOR), bailiwick_client::now(), finding);
        let addition = change(entry, None, Some(call));
        let proposed = propose_change(&first.cluster, jurisdiction, addition)
            .await
            .or_fail(what)?;
        confirm_change(&second.cluster, jurisdiction, proposed.change)
            .await
            .or_fail(what)?;
    }

    Ok(())
}
