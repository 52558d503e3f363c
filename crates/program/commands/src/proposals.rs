//! Submits changes that take two people: one proposes, and another confirms. The register of
//! authorities and the policies are both changed in this way.

use bailiwick_api::register::{ChangeConfirmed, ChangeProposed};
use bailiwick_client::register;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::proposal::Change;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Jurisdiction};
use futures::future::LocalBoxFuture;

use crate::caller::Caller;

/// Proposes a change of policy or register, and prints the result. The caller must already have
/// asked the user for confirmation.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer.
pub fn propose(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    change: Change,
) -> LocalBoxFuture<'_, Result<(), Failure>> {
    Box::pin(async move {
        let ChangeProposed {
            change,
            confirm_before,
        } = register::propose_change(&caller.cluster, jurisdiction, change)
            .await
            .or_fail("could not propose the change")?;
        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("change", change.to_string()),
            ("state", "proposed".to_owned()),
            ("confirm before", confirm_before.to_string()),
            (
                "next",
                "another person confirms it; until then nothing changes".to_owned(),
            ),
        ]);

        Ok(())
    })
}

/// Confirms a change of policy or register that another person proposed, and prints the result. The
/// caller must already have asked the user for confirmation.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer.
pub fn confirm_change(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    change: Digest,
) -> LocalBoxFuture<'_, Result<(), Failure>> {
    Box::pin(async move {
        let ChangeConfirmed { takes_effect_at } =
            register::confirm_change(&caller.cluster, jurisdiction, change)
                .await
                .or_fail("could not confirm the change")?;
        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("change", change.to_string()),
            ("state", "confirmed".to_owned()),
            ("takes effect", takes_effect_at.to_string()),
        ]);
        Ok(())
    })
}
