//! Calls that read and change rosters. Do not trust the updates that the cluster returns until
//! [`roster`] has checked their signatures against a verified certificate.

use bailiwick_api::roster::{ChangeRoster, ReadRosters, RosterChanged, RosterPage};
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::offer::LoggedUpdate;
use bailiwick_envelope::roster::{Roster, SignedRosterUpdate};
use bailiwick_types::{Jurisdiction, ShardId, Timestamp};
use futures::TryFutureExt;
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// Submits an update that a quorum has signed, and returns the time at which it comes into force.
///
/// # Errors
/// [`CallFailure`].
pub fn change_roster(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    signed: SignedRosterUpdate,
) -> BoxFuture<'_, Result<Timestamp, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let signed = Box::new(signed);
    let message = ChangeRoster { shard, signed };
    let changed = cluster.ask_shard(shard, calls::CHANGE_ROSTER, &message);
    Box::pin(changed.map_ok(|changed: RosterChanged| changed.takes_effect_at))
}

/// Reads every logged update of a jurisdiction's rosters, ordered by certificate and number.
///
/// # Errors
/// [`CallFailure`].
pub fn read_updates(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Vec<LoggedUpdate>, CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        let mut all = Vec::new();
        let mut after = None;
        loop {
            let read = ReadRosters { shard, after };
            let mut page: RosterPage = cluster.ask_shard(shard, calls::READ_ROSTERS, &read).await?;
            all.append(&mut page.updates);
            match page.next.filter(|next| Some(*next) > after) {
                Some(next) => after = Some(next),
                None => return Ok(all),
            }
        }
    })
}

/// Works out which approver has each slot of a key certificate, by applying the roster updates in
/// `updates`. An update that does not verify is ignored with a warning, and so are the updates that
/// build on it.
pub fn roster(certificate: &VerifiedCertificate, updates: &[LoggedUpdate]) -> Roster {
    let mut roster = Roster::new(certificate.clone());
    let id = certificate.id();
    for logged in updates
        .iter()
        .filter(|logged| logged.signed.update.certificate == id)
    {
        if let Err(error) = roster.admit(logged.signed.clone(), logged.logged_at) {
            tracing::warn!(certificate = %id, %error, "ignoring a roster update that does not verify");
        }
    }
    roster
}
