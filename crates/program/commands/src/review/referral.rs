//! Tells a member of the rights panel why the panel is asked about a request.

use bailiwick_answer::Language;
use bailiwick_api::referral::Referral;
use bailiwick_casework::review::history::Signers;
use bailiwick_casework::review::referral;
use bailiwick_console::referral_sentences;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_types::RequestState;

use crate::caller::Caller;
use crate::desk;

/// Returns a field for each reason for which the panel is asked, while it has yet to decide.
pub(crate) async fn reasons(
    caller: &Caller,
    view: &RequestView,
) -> Result<Vec<(&'static str, String)>, Failure> {
    if view.state != RequestState::Escalated {
        return Ok(Vec::new());
    }

    let from_desk = Box::pin(desk::referral(&caller.profile, view)).await;
    if let Err(error) = &from_desk {
        terminal::note(&format!(
            "warning: could not ask the desk why the panel is asked: {error:#}"
        ));
    }
    let referral = match from_desk {
        Ok(Some(referral)) => referral,
        _ => read_from_vaults(caller, view).await?,
    };

    let sentences = referral_sentences(Language::English, &referral, ToString::to_string);
    Ok(sentences
        .into_iter()
        .map(|sentence| ("why the panel", sentence))
        .collect())
}

/// Reads the reasons that the log shows. They lack the order and the clerk's findings, and say so.
async fn read_from_vaults(caller: &Caller, view: &RequestView) -> Result<Referral, Failure> {
    let trust = caller.profile.trust_of(view.request.jurisdiction).ok();
    let signers = trust
        .map(|trust| Signers::new(&trust.roster, &trust.panel))
        .unwrap_or_default();
    referral::read(&caller.cluster, view, &signers, None)
        .await
        .or_fail("could not read why the panel is asked")
}
