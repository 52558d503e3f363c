//! The checks before a recipient hands out an answer, and the record of who read records on the
//! command line.

use std::path::PathBuf;

use bailiwick_casework::profile::Profile;
use bailiwick_casework::same_case::is_ended;
use bailiwick_client::recipient::DiscloseError;
use bailiwick_client::{Cluster, calls};
use bailiwick_daemon::access::{ACCESS_LOG, Access, AccessLog};
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{RequestState, ShardId};

/// Refuses the answer to a request that was recalled, whose order has ended, or whose jurisdiction
/// is frozen.
///
/// # Errors
/// Returns the refusal, or the failure to ask the vaults.
pub(super) async fn check_not_stopped(
    cluster: &Cluster,
    view: &RequestView,
) -> Result<(), Failure> {
    let what = "the answer is withheld";
    let remedy = "do not send this answer, and delete any copy of it";
    if view.state.is_end() {
        let why = format!("the request has ended as {}", view.state);
        return Err(Failure::refused(what, why, remedy));
    }
    if is_ended(view, &[]) {
        return Err(Failure::refused(what, "the order has ended", remedy));
    }

    check_not_frozen(cluster, view, what).await
}

/// Names a freeze if that is why the approvers' shares are missing. They release nothing during one,
/// and the vaults withhold their earlier shares, so waiting for the reviewers would not help.
///
/// # Errors
/// Returns the refusal, or the failure to ask the vaults.
pub(super) async fn blame_freeze(
    cluster: &Cluster,
    view: &RequestView,
    error: &DiscloseError,
    what: &str,
) -> Result<(), Failure> {
    let may_still_open = view.state.is_open() || view.state == RequestState::Disclosed;
    if may_still_open && matches!(error, DiscloseError::NotReleased { .. }) {
        check_not_frozen(cluster, view, what).await?;
    }
    Ok(())
}

/// Refuses to go on with a request whose jurisdiction is frozen. `what` names the consequence.
async fn check_not_frozen(
    cluster: &Cluster,
    view: &RequestView,
    what: &str,
) -> Result<(), Failure> {
    let jurisdiction = view.request.jurisdiction;
    let home = ShardId::home(jurisdiction);
    let is_frozen = cluster
        .send(home, calls::READ_FREEZE, &home)
        .await
        .or_fail("could not find out whether the jurisdiction is frozen")?;
    if is_frozen {
        let remedy = "try again after an operator has ended the freeze";
        return Err(Failure::refused(
            what,
            format!("{jurisdiction} is frozen"),
            remedy,
        ));
    }
    Ok(())
}

/// Records in the profile's access log that the person who runs this command takes `action`.
///
/// # Errors
/// Fails if the entry cannot be written.
pub(super) fn record(profile: &Profile, action: &str, view: &RequestView) -> Result<(), Failure> {
    let remedy = "name a folder that this user may write to as `access_log` in the profile";
    let folder = profile
        .access_log
        .clone()
        .or_else(default_folder)
        .ok_or("this user has no home folder")
        .or_refused("cannot write the access log", remedy)?;

    let what = format!("cannot write the access log in {}", folder.display());
    let object = format!("{}/{}", view.request.jurisdiction, view.id);
    AccessLog::new(folder)
        .record(Access::by_login(action, &object))
        .or_refused(what, remedy)
}

/// Returns the access log's folder in the user's own state folder.
fn default_folder() -> Option<PathBuf> {
    let state = std::env::var_os("XDG_STATE_HOME")
        .map(PathBuf::from)
        .filter(|path| path.is_absolute())
        .or_else(|| Some(std::env::home_dir()?.join(".local/state")))?;
    Some(state.join("bailiwick").join(ACCESS_LOG))
}
