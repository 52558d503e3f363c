//! Tells a reviewer what the desk knows about the order's sender, and that a message is unread.

use bailiwick_answer::Language;
use bailiwick_casework::mail::messages::SenderCheck;
use bailiwick_casework::mail::note::MailNote;

use crate::words::office::mail as w;

/// The data for `templates/mail_banner.html`.
pub(super) struct MailBanner {
    /// The CSS class and the text of each paragraph.
    pub(super) lines: Vec<(&'static str, &'static str)>,
}

impl MailBanner {
    pub(super) fn new(language: Language, note: MailNote) -> Self {
        let sender_class = if note.sender.is_doubtful() {
            "note"
        } else {
            "soft"
        };

        let is_mailed = note.sender != SenderCheck::Uploaded;
        let lines = [
            (note.has_unread, "problem", w::REVIEWER_UNREAD),
            (note.is_unknown, "note", w::REVIEWER_UNKNOWN),
            (note.is_corrected, "note", w::REVIEWER_CORRECTED),
            (is_mailed, sender_class, w::sender(note.sender)),
        ];

        Self {
            lines: lines
                .into_iter()
                .filter(|(is_so, ..)| *is_so)
                .map(|(_, class, text)| (class, language.of(text)))
                .collect(),
        }
    }
}
