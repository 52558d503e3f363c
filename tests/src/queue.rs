//! Fills the review queue with many requests that wait for their reviewers.

use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_devcluster::stage::home;
use bailiwick_threshold::pseudonym;

use crate::{Running, failed, inside, ip, window};

/// The number of requests that are entered concurrently.
const AT_ONCE: usize = 50;

/// Enters one request with a valid order, and `many` more that are each about a different account.
///
/// # Errors
/// Fails if a request is not accepted.
pub async fn open_requests(cluster: &Running, many: usize) -> anyhow::Result<()> {
    let at = inside(window(), 3);
    let account = |number: usize| format!("queue-{number}");
    let records = (0..many)
        .map(|number| ip(&account(number), "FR", "192.0.2.7", 4711, &at))
        .collect();
    cluster.put(records).await?;

    let mut request = cluster.request(&account(0), "queue").await?.request;

    // All other requests share one order document, because the approvers' check of it is not being
    // measured.
    let copies = cluster.seal(&mut request, &[account(0)]).await?;
    let profile = cluster.stage.profile(INTAKE).map_err(failed)?;
    let key = pseudonym_key(&profile, home()).map_err(failed)?;

    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    let enter = |number: usize| {
        let mut request = request.clone();
        request.reference = format!("queue-{number}");
        request.salt = rand::random();
        for line in &mut request.scope {
            line.subject = pseudonym(&key, &account(number));
        }
        intake.submit(request, None, copies.clone())
    };

    for begin in (0..many).step_by(AT_ONCE) {
        let batch = (begin..many.min(begin + AT_ONCE)).map(enter);
        futures::future::try_join_all(batch).await?;
    }

    Ok(())
}
