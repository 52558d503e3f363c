//! The steps of a whole case that take one button: giving an answer's passphrase, and entering an
//! order in the place of a colleague who has not signed it.

use bailiwick_api::desk::RequestDetail;
use bailiwick_casework::tasks::{CaseTasks, Duty};
use bailiwick_types::Digest;

use super::parts::WholeCase;
use crate::pages::desk::office::case_mail::PASSPHRASE_BUTTON;
use crate::pages::standing::{Reader, RequestStatus};
use crate::visit::Visit;
use crate::words::office::mail;
use crate::words::{case_page as w, desk};

/// The data for `templates/desk/case_errands.html`.
pub(super) struct Errand {
    /// The id of the button.
    pub(super) id: &'static str,
    pub(super) task: &'static str,
    pub(super) how: String,
    pub(super) action: String,
    pub(super) button: &'static str,
}

impl Errand {
    /// Returns the step that gives the passphrase of the case `id`, if that is open.
    pub(super) fn passphrase(
        visit: &Visit,
        id: Digest,
        case: &CaseTasks,
        whole: Option<&WholeCase>,
    ) -> Option<Self> {
        if case
            .tasks
            .iter()
            .all(|task| task.duty != Duty::GivePassphrase)
        {
            return None;
        }

        let mail = whole.and_then(|whole| whole.mail.as_ref());
        let contact = mail
            .map(|mail| &mail.contact)
            .filter(|contact| !contact.is_empty());
        let call = contact.map(|contact| desk::call(visit.language, contact) + " ");
        let [open, lost] = [mail::PASSPHRASE_OPEN, mail::SHOWN_ONCE].map(|text| visit.say(text));

        Some(Self {
            id: PASSPHRASE_BUTTON,
            task: visit.say(mail::CALL),
            how: format!("{open} {}{lost}", call.unwrap_or_default()),
            action: visit.console.address(&format!("/orders/{id}/passphrase")),
            button: visit.say(mail::PASSPHRASE_GIVEN),
        })
    }

    /// Returns the step that takes the case `id` over, if a request waits for a colleague's
    /// transcription.
    pub(super) fn takeover(
        visit: &Visit,
        id: Digest,
        case: Option<&CaseTasks>,
        requests: &[RequestDetail],
    ) -> Option<Self> {
        let reader = Reader::new(visit, None);
        let is_unsigned = |detail: &RequestDetail| {
            detail.entered_by != visit.person
                && RequestStatus::in_case(&reader, detail, case).asks(Duty::Transcription)
        };
        requests.iter().any(is_unsigned).then(|| Self {
            id: "take-over",
            task: visit.say(w::UNSIGNED),
            how: visit.say(w::TAKE_OVER_HINT).to_owned(),
            action: visit.console.address(&format!("/orders/{id}/takeover")),
            button: visit.say(w::TAKE_OVER),
        })
    }
}
