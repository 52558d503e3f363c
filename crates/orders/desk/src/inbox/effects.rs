//! Hands events to the state machine, and stores their effects. Nothing else changes a case on disk
//! or in memory.

use std::{fmt, io};

use axum::http::StatusCode;
use bailiwick_case::part::Part;
use bailiwick_case::{
    Case, Cases, Change, Effect, Event, PartChange, RefusalKind, Refused, RequestKey,
};
use bailiwick_daemon::{clock, files};
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Timestamp};

use super::{CASE, Inbox, UNREAD, UNWANTED, checked};

/// The state machine's refusal, as the cause of an [`io::Error`].
#[derive(Debug)]
struct Refusal(Refused);

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.0.field, self.0.reason)
    }
}

impl std::error::Error for Refusal {}

/// Returns the reply to a call that the state machine has refused.
#[allow(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
pub(crate) fn problem(refused: Refused) -> Problem {
    let Refused { field, code, .. } = refused;
    match refused.kind {
        RefusalKind::Input => Problem::input(field, code, &refused.reason),
        RefusalKind::Missing => Problem::missing(field, &refused.reason),
        RefusalKind::Conflict => Problem::new(StatusCode::CONFLICT, field, code, &refused.reason),
    }
}

/// Returns the reply to a call whose change was refused, or could not be saved.
pub(crate) fn not_saved(error: io::Error) -> Problem {
    match error.downcast::<Refusal>() {
        Ok(Refusal(refused)) => problem(refused),
        Err(error) if error.kind() == io::ErrorKind::NotFound => problem(Refused::NO_ARRIVAL),
        Err(error) => {
            let reason =
                format!("the desk cannot use its inbox, so repeat the call later: {error}");
            Problem::new(StatusCode::SERVICE_UNAVAILABLE, "arrival", "disk", &reason)
        }
    }
}

impl Inbox {
    /// Applies an event, and stores its changes in their order. Returns the effects that need the
    /// vaults. [`not_saved`] turns any error into a reply.
    pub(crate) fn apply(&self, event: Event, now: Timestamp) -> io::Result<Vec<Effect>> {
        let mut cases = self.lock();
        let effects = bailiwick_case::apply(&cases, event, now).map_err(|refused| {
            let is_missing = refused == Refused::NO_ARRIVAL;
            let kind = if is_missing {
                io::ErrorKind::NotFound
            } else {
                io::ErrorKind::Other
            };
            io::Error::new(kind, Refusal(refused))
        })?;

        let mut remaining = Vec::new();
        for effect in effects {
            match effect {
                Effect::Save(id, case) => self.store(&mut cases, id, *case)?,
                Effect::SaveLone(request, part) => {
                    self.store_lone(&mut cases, request, part.map(|part| *part))?
                }
                Effect::Delete(id) => self.delete(&mut cases, id)?,
                Effect::Discard(id, name) => self.remove_file(id, &name)?,
                Effect::Stop(..) | Effect::Trace(_) | Effect::Submit(_) => remaining.push(effect),
            }
        }

        Ok(remaining)
    }

    /// Applies an event to the case `id`. [`Change::Tick`] brings back any effect that needs the
    /// vaults.
    pub(crate) fn change(&self, id: Digest, change: Change, now: Timestamp) -> io::Result<()> {
        self.apply(Event::Case(id, change), now).map(drop)
    }

    /// Applies an event to a request.
    pub(crate) fn change_part(&self, request: RequestKey, change: PartChange) -> io::Result<()> {
        self.apply(Event::Part(request, change), clock::now())
            .map(drop)
    }

    /// Puts a case into a state that a test needs.
    #[cfg(test)]
    pub(crate) fn update(&self, id: Digest, change: impl FnOnce(&mut Case)) -> io::Result<()> {
        let mut cases = self.lock();
        let mut case = cases.get(id).ok_or(io::ErrorKind::NotFound)?.clone();
        change(&mut case);
        self.store(&mut cases, id, case)
    }

    /// Writes a case to disk, and then puts it into `cases`.
    fn store(&self, cases: &mut Cases, id: Digest, case: Case) -> io::Result<()> {
        let unread_in = case.unread_in();
        let before = cases.get(id).map(Case::unread_in);

        self.mark_unread(id, &unread_in)?;
        self.write(id, CASE, &serde_json::to_vec(&case)?)?;
        cases.insert(id, case);
        self.changed().cases.insert(id);
        if before.is_none() {
            self.note_growth(cases);
        }

        // A mark is removed only after the case has been saved, so that a crash cannot lose one.
        before
            .iter()
            .flatten()
            .filter(|case| !unread_in.contains(case))
            .try_for_each(|case| self.remove_file(id, &format!("{UNREAD}{case}")))
    }

    pub(super) fn mark_unread(&self, message: Digest, cases: &[Digest]) -> io::Result<()> {
        cases
            .iter()
            .map(|case| self.folder.join(format!("{message}/{UNREAD}{case}")))
            .filter(|mark| !mark.exists())
            .try_for_each(|mark| files::replace(&mark, &[]))
    }

    fn store_lone(
        &self,
        cases: &mut Cases,
        request: RequestKey,
        part: Option<Part>,
    ) -> io::Result<()> {
        let known = cases.lone().get(&request.1);
        if known == part.as_ref() {
            return Ok(());
        }

        let is_new = known.is_none();
        let path = self.part_path(request);
        if let Some(part) = &part {
            checked::write(&path, part)?;
        } else {
            self.write_header(cases.count() - 1)?;
            files::optional(std::fs::remove_file(&path))?;
            files::sync_parent(&path)?;
        }

        cases.set_lone(request, part);
        self.changed().parts.insert(request.1);
        if is_new {
            self.note_growth(cases);
        }

        Ok(())
    }

    fn delete(&self, cases: &mut Cases, id: Digest) -> io::Result<()> {
        self.write_header(cases.count().saturating_sub(1))?;

        // After these two steps, the next start deletes the rest.
        self.mark_unwanted(id)?;
        self.remove_file(id, CASE)?;
        cases.remove(id);
        self.changed().cases.insert(id);

        let folder = self.folder.join(id.to_string());
        for entry in std::fs::read_dir(&folder)? {
            let entry = entry?;
            if entry.file_name() != UNWANTED {
                std::fs::remove_file(entry.path())?;
            }
        }
        std::fs::remove_dir_all(folder)
    }
}
