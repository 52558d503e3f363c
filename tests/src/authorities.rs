//! Adds authorities to a jurisdiction's replicated register, which takes two operators. The change
//! takes effect at once before the first key certificate, and after a day otherwise.

use anyhow::Context;
use bailiwick_client::register::{confirm_change, propose_change};
use bailiwick_devcluster::layout::{OPERATOR, SECOND_OPERATOR, name};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::proposal::{AuthorityStatement, CallBack, Change};
use bailiwick_policy::Register;
use bailiwick_types::Jurisdiction;

use crate::{Running, failed};

/// Adds the named authorities, with their entries from the cluster's `register.toml`.
///
/// # Errors
/// Fails if an authority is not in that file, or the cluster refuses.
pub async fn enrol(
    cluster: &Running,
    jurisdiction: Jurisdiction,
    authorities: &[&str],
) -> anyhow::Result<()> {
    let [first, second] = [OPERATOR, SECOND_OPERATOR].map(|who| cluster.stage.cluster(who));
    let first = first.map_err(failed)?;
    let second = second.map_err(failed)?;
    let register = std::fs::read_to_string(cluster.root().join("register.toml"))?;
    let register = Register::parse(&register)?;
    for authority in authorities {
        let entry = register
            .authority(&name(authority))
            .context("every authority is in the register")?;
        let callback = CallBack {
            by: name(OPERATOR),
            at: bailiwick_client::now(),
            contact: entry.contact_digest(),
            finding: "the switchboard read the keys out".to_owned(),
        };
        let change = Change::Authority(AuthorityStatement {
            name: entry.name.clone(),
            entry: entry.to_bytes(),
            replaces: None,
            callback: Some(callback),
        });
        let proposed = propose_change(&first, jurisdiction, change).await?;
        confirm_change(&second, jurisdiction, proposed.change).await?;
    }

    Ok(())
}
