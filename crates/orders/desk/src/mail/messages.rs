//! The desk's HTTP handlers with which a clerk reads a case's messages and files them.

use std::io;

use bailiwick_api::desk::{Nothing, OfArrival, OfRequest};
use bailiwick_case::correspondence::MailRecord;
use bailiwick_case::{Case, Cases, Change, Decision, Refused};
use bailiwick_casework::mail::UnreadMail;
use bailiwick_casework::mail::changes::ChangeStatement;
use bailiwick_casework::mail::messages::{Conversation, Filing, FilingAction, FilingResult};
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::order::ORIGINALS_BYTES;
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_order_files::superseded;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Timestamp};

use super::Mailroom;
use crate::Desk;
use crate::access::{Reach, out_of_reach};
use crate::arrivals::no_such_arrival;
use crate::inbox::{Inbox, problem};
use crate::order_case::covers;

impl Inbox {
    /// Returns the SHA-256 of each file of a case's present order, with that of its wrapped form. A
    /// damaged or oversized file is left out, because it must not prevent a correction.
    fn wrap_order(&self, id: Digest) -> Vec<(Digest, Digest)> {
        let wrap = |file: &Digest| {
            let wrapped = superseded::wrap(&self.file(id, file).ok()?);
            (wrapped.len() <= ORIGINALS_BYTES).then(|| (*file, sha256(&wrapped)))
        };
        let case = self.get(id);
        let files = case.iter().flat_map(Case::order_files);
        files.filter_map(wrap).collect()
    }
}

impl Mailroom {
    /// Carries out a decision about the message `id`. For a correction, it adds the files that are
    /// superseded.
    pub(super) fn file(
        &self,
        id: Digest,
        mut decision: Decision,
        now: Timestamp,
    ) -> io::Result<()> {
        let _state = lock(&self.state);
        if decision.action == FilingAction::Correct {
            decision.superseded = self.inbox.wrap_order(decision.case.unwrap_or(id));
        }
        self.inbox.change(id, Change::Filed(decision), now)
    }

    /// Starts a case for a further order in the message `id`, and returns it. A case that nobody
    /// has typed into is returned again, so that a second click adds none. Returns `None` if the
    /// inbox is full.
    pub(super) fn start_further_case(&self, id: Digest) -> io::Result<Option<Digest>> {
        let _state = lock(&self.state);
        let message = self.inbox.get(id).ok_or(io::ErrorKind::NotFound)?;
        let came_with = Some(message.mail.came_with.unwrap_or(id));
        let untouched = self.inbox.collect(|other, case| {
            let is_untouched = case.is_waiting() && case.notes.typed.is_empty();
            (other != id && case.mail.came_with == came_with && is_untouched).then_some(other)
        });
        if let Some(case) = untouched.first() {
            return Ok(Some(*case));
        }

        let files: Vec<Vec<u8>> = (0..message.files.len())
            .map(|number| self.inbox.read(id, &number.to_string()))
            .collect::<io::Result<_>>()?;
        let case = Digest(bailiwick_random::bytes());
        let title = if message.is_mailed() {
            format!("[{}] {}", case.short(), message.subject())
        } else {
            message.title
        };

        let mail = message.mail;
        let record = MailRecord {
            is_explained: true,
            came_with,
            fingerprint: mail.fingerprint,
            thread_id: mail.thread_id,
            sender: mail.sender,
            authorities: mail.authorities,
            address: mail.address,
            check: mail.check,
            is_urgent: mail.is_urgent,
            ..MailRecord::default()
        };

        let at = message.received_at;
        let has_room = self.inbox.add_copy(case, title, at, &files, record)?;
        Ok(has_room.then_some(case))
    }
}

/// Refuses a clerk who does not work in every jurisdiction in which one of `cases` has a request.
pub(super) fn check_reach(
    desk: &Call<Desk>,
    cases: impl IntoIterator<Item = Digest>,
) -> Result<(), Problem> {
    let reach = desk.reach(&desk.caller, Post::Clerk)?;
    let mut cases = cases.into_iter().filter_map(|id| desk.inbox.get(id));
    if cases.all(|case| covers(&reach, &case)) {
        return Ok(());
    }
    Err(out_of_reach())
}

pub(crate) async fn read(desk: Call<Desk>, asked: OfArrival) -> Result<Conversation, Problem> {
    let id = asked.arrival;
    let reach = desk.reach(&desk.caller, Post::Clerk)?;
    desk.inbox
        .look(|cases| cases.conversation(id, |case| covers(&reach, case)))
        .ok_or_else(no_such_arrival)
}

/// A request that was not entered from the inbox has no mail.
pub(crate) async fn unread(desk: Call<Desk>, asked: OfRequest) -> Result<UnreadMail, Problem> {
    Ok(UnreadMail {
        has_unread_mail: desk.inbox.look(|cases| cases.holds_back(asked.request)),
    })
}

/// Removes the clearances of the cases that are outside a clerk's `reach`.
pub(super) fn keep_within(reach: &Reach, cases: &Cases, cleared: &mut Vec<Digest>) {
    let hidden = cases.collect(|id, case| (!covers(reach, case)).then(|| cases.clearance(id))?);
    cleared.retain(|clearance| !hidden.contains(clearance));
}

pub(crate) async fn state(
    desk: Call<Desk>,
    asked: OfArrival,
    mut statement: ChangeStatement,
) -> Result<Nothing, Problem> {
    let id = asked.arrival;
    let message = desk.inbox.get(id).ok_or_else(no_such_arrival)?;
    if let ChangeStatement::Mark { changed, cleared } = &mut statement {
        check_reach(&desk, changed.iter().copied())?;
        let reach = desk.reach(&desk.caller, Post::Clerk)?;
        desk.inbox.look(|cases| keep_within(&reach, cases, cleared));
    } else {
        check_reach(&desk, message.mail.reply_to.into_iter().chain([id]))?;
    }

    // A clerk is not shown the orders of other jurisdictions, so she cannot say that the change
    // spares them.
    if matches!(statement, ChangeStatement::Close { .. }) {
        check_reach(&desk, desk.inbox.look(|cases| cases.held_by(id)))?;
    }

    desk.change(id, Change::Stated(statement, desk.caller.id.clone()))
        .await?;
    Ok(Nothing {})
}

pub(crate) async fn file(
    desk: Call<Desk>,
    asked: OfArrival,
    filing: Filing,
) -> Result<FilingResult, Problem> {
    let id = asked.arrival;
    let message = desk.inbox.get(id).ok_or_else(no_such_arrival)?;
    if filing.action == FilingAction::Compare {
        let Filing { shown, changed, .. } = filing;
        check_reach(&desk, shown.iter().chain(&changed).copied())?;
        desk.change(id, Change::Compared { shown, changed }).await?;
        return Ok(FilingResult { case: None });
    }

    let home = if message.mail.is_aside {
        message.mail.reply_to
    } else {
        None
    };
    let case = match filing.case.as_deref().filter(|number| !number.is_empty()) {
        Some(number) => Some(
            desk.inbox
                .look(|cases| cases.find_case(number))
                .map_err(problem)?,
        ),
        None => home,
    };

    let is_leaving = matches!(
        filing.action,
        FilingAction::Move | FilingAction::NewOrder | FilingAction::Discard
    );
    let left = if is_leaving { home } else { None };
    check_reach(&desk, [id].into_iter().chain(case).chain(left))?;

    let stored = desk.inbox.get(case.unwrap_or(id));
    let decision = Decision {
        action: filing.action,
        by: desk.caller.id.clone(),
        case,
        due: stored
            .filter(Case::is_unanswered)
            .map(|case| desk.due(&case)),
        superseded: Vec::new(),
    };

    let mailroom = desk.mailroom.clone();
    desk.in_inbox(move |_| mailroom.file(id, decision, clock::now()))
        .await?;

    if filing.action == FilingAction::FurtherOrder {
        let mailroom = desk.mailroom.clone();
        let case = desk.in_inbox(move |_| mailroom.start_further_case(id));
        return Ok(FilingResult {
            case: Some(case.await?.ok_or_else(|| problem(Refused::INBOX_FULL))?),
        });
    }

    // The decision is stored. If the vaults do not answer, the desk keeps trying and the page says
    // so.
    if desk.stop_requests(case.unwrap_or(id)).await.is_err() {
        tracing::warn!("the requests of a changed order have not been stopped yet");
    }

    Ok(FilingResult { case })
}
