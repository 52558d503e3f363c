//! Opens the written reasons for reviewers' objections, for members of the rights panel only.

use bailiwick_api::desk::OfRequest;
use bailiwick_api::objection::ObjectionList;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::files::read_secret;
use bailiwick_daemon::review::objection::read_objections;
use bailiwick_service::access::forbidden;
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::DecapsulationKey;

use super::Desk;
use super::access::is_before_panel;
use super::config::DeskConfig;

pub(super) async fn read(desk: Call<Desk>, asked: OfRequest) -> Result<ObjectionList, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    if !is_before_panel(&view) {
        return Err(forbidden(
            "this request has not come before the rights panel",
        ));
    }
    let trust = desk.trust.jurisdiction(asked.jurisdiction);
    let key = panel_key(&desk.config);
    Ok(read_objections(&desk.cluster, &view, trust, key.as_ref()).await?)
}

/// Reads the panel's private key. Without it the panel still sees who objected, and can decide.
fn panel_key(config: &DeskConfig) -> Option<DecapsulationKey> {
    let secret = read_secret(config.panel_key.as_ref()?)
        .inspect_err(|error| tracing::warn!(%error, "cannot read panel_key"))
        .ok()?;
    Some(DecapsulationKey::from_bytes(&secret))
}
