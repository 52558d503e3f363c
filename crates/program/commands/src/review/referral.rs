//! Tells a member of the rights panel why the panel is asked about a request.

use bailiwick_answer::Language;
use bailiwick_casework::review::history::Signers;
use bailiwick_casework::review::referral;
use bailiwick_console::referral_sentences;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_types::RequestState;

use crate::caller::Caller;

/// Returns a field for each reason for which the panel is asked, while it has yet to decide.
pub(crate) async fn reasons(
    caller: &Caller,
    view: &RequestView,
) -> Result<Vec<(&'static str, String)>, Failure> {
    if view.state != RequestState::Escalated {
        return Ok(Vec::new());
    }

    let trust = caller.profile.trust_of(view.request.jurisdiction).ok();
    let signers = trust
        .map(|trust| Signers::new(&trust.roster, &trust.panel))
        .unwrap_or_default();
    let referral = referral::read(&caller.cluster, view, &signers, None)
        .await
        .or_fail("could not read why the panel is asked")?;
    let sentences = referral_sentences(Language::English, &referral, ToString::to_string);
    Ok(sentences
        .into_iter()
        .map(|sentence| ("why the panel", sentence))
        .collect())
}
