//! Tells members of the rights panel why they are asked, and opens the written reasons for
//! reviewers' objections. Nobody else may read either.

use bailiwick_api::desk::OfRequest;
use bailiwick_api::referral::{PanelFile, Referral};
use bailiwick_casework::review::history::Signers;
use bailiwick_casework::review::referral::{self, EnteredOrder};
use bailiwick_client::intake::read_request;
use bailiwick_daemon::files::read_secret;
use bailiwick_daemon::review::objection::read_objections;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::{IntakeFindings, Order, Policy};
use bailiwick_service::access::forbidden;
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::RequestState;

use super::Desk;
use super::access::is_before_panel;
use super::config::DeskConfig;

pub(super) async fn read(desk: Call<Desk>, asked: OfRequest) -> Result<PanelFile, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    if !is_before_panel(&view) {
        return Err(forbidden(
            "this request has not come before the rights panel",
        ));
    }
    let trust = desk.trust.jurisdiction(asked.jurisdiction);
    let key = panel_key(&desk.config);
    let list = read_objections(&desk.cluster, &view, trust, key.as_ref()).await?;

    Ok(PanelFile {
        objections: list.objections,
        order: list.order,
        referral: match view.state {
            RequestState::Escalated => Some(read_referral(&desk, &view).await?),
            _ => None,
        },
    })
}

/// Finds the reasons for which the panel is asked, with the order and the findings that were
/// entered at this desk.
async fn read_referral(desk: &Desk, view: &RequestView) -> Result<Referral, Problem> {
    let request = &view.request;
    let parsed = desk
        .inbox
        .of_request(request.jurisdiction, view.id)
        .and_then(|(_, case, entry)| {
            let findings = IntakeFindings::parse(entry.findings.as_deref()?).ok()?;
            let withdrawn_at = case.withdrawals().last().map(|last| last.change.at);
            Some((Order::parse(&entry.order).ok()?, findings, withdrawn_at))
        });
    let policies: Vec<&Policy> = [request.jurisdiction, request.forum]
        .iter()
        .filter_map(|place| Some(&desk.policies.get(place)?.policy))
        .collect();
    let entered = parsed
        .as_ref()
        .map(|(order, findings, withdrawn_at)| EnteredOrder {
            order,
            findings,
            policies: &policies,
            withdrawn_at: *withdrawn_at,
        });

    let signers = desk
        .trust
        .jurisdiction(request.jurisdiction)
        .map(|trust| Signers::new(&trust.roster, &trust.panel))
        .unwrap_or_default();
    Ok(referral::read(&desk.cluster, view, &signers, entered).await?)
}

/// Reads the panel's private key. Without it the panel still sees who objected, and can decide.
fn panel_key(config: &DeskConfig) -> Option<DecapsulationKey> {
    let secret = read_secret(config.panel_key.as_ref()?)
        .inspect_err(|error| tracing::warn!(%error, "cannot read panel_key"))
        .ok()?;
    Some(DecapsulationKey::from_bytes(&secret))
}
