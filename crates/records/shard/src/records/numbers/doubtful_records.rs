//! Works out which numbers an account may have had if some of its phone records are doubtful
//! (docs/explanation/cryptography.md section 15).
//!
//! A record is *doubtful* if a declared thief may have sent it, or if it was stored after a cutoff.
//! It may be true, so it is selected like any other. It may also be false, so it ends no number.
//! Each record is therefore judged in the history that has only that record and the *sound* ones.
//!
//! ```text
//! confirmed    A        B        C?       D?
//! window                                       [-------)
//! carried               B        C        D
//! ```

use bailiwick_envelope::numbers::StoredEnd;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Minute, SubjectPseudonym, Timestamp};

use super::NumberPeriod;
use super::examined::ExaminedSessions;
use super::history::{Confirmation, History};
use super::reports::{self, Report};
use crate::administration::thefts;
use crate::compat::{Feature, has_feature};
use crate::records::retracted::{Retracted, ids_in_effect};
use crate::state::rows::{ManifestRow, Place, read_required};
use crate::state::tables::{block_key, manifests};

/// One of the rules by which a [`History`] finds the minute that is carried into a window.
pub(super) type CarryRule = fn(&History, Minute) -> Option<Minute>;

/// One account's phone records, sorted into sound and doubtful ones, and its endings.
pub(super) struct SortedRecords<'a> {
    store: &'a dyn ReadStore,
    sound: Vec<Confirmation>,
    /// The doubtful records, oldest first.
    doubtful: Vec<Confirmation>,
    /// The endings that no thief has sent, and that had arrived by the cutoff.
    reports: Vec<Report>,
}

impl<'a> SortedRecords<'a> {
    /// Reads a subject's records and endings up to and including the minute `last`.
    pub(super) fn read(
        store: &'a dyn ReadStore,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
        cutoff: Option<Timestamp>,
    ) -> Result<Self, StoreError> {
        let mut sorted = Self {
            store,
            sound: Vec::new(),
            doubtful: Vec::new(),
            reports: Vec::new(),
        };

        let records = History::read_records(store, periods, subject, last)?;
        if records.is_empty() {
            return Ok(sorted);
        }

        let mut declared = Vec::new();
        if has_feature(store, Feature::DoubtfulRecords)? {
            declared = thefts::declared(store)?;
        }

        let is_late = |at: Timestamp| cutoff.is_some_and(|cutoff| at.seconds() > cutoff.seconds());
        for record in records {
            if thefts::is_suspect(store, &declared, record.place())?
                || (cutoff.is_some() && is_late(sealed_at(store, record.place())?))
            {
                sorted.doubtful.push(record);
            } else {
                sorted.sound.push(record);
            }
        }

        sorted.reports = reports::read(store, subject, last)?;
        sorted.reports.retain(|report| !is_late(report.stored_at));
        Ok(sorted)
    }

    /// Adds the retracted records as doubtful ones, because a hold must keep them too.
    pub(super) fn add_retracted(
        &mut self,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
    ) -> Result<(), StoreError> {
        if !ids_in_effect(self.store)?.is_empty() {
            let none = Retracted::default();
            let mut others = History::read_except(self.store, periods, subject, last, &none)?;
            others.retain(|record| self.sound.iter().all(|own| own.place() != record.place()));
            self.doubtful = others;
        }
        Ok(())
    }

    /// Reads a subject's records and endings for a search. See [`History::trust_tokens`].
    pub(super) fn read_for_search(
        store: &'a dyn ReadStore,
        periods: &[NumberPeriod],
        subject: &SubjectPseudonym,
        last: Minute,
        search: &ExaminedSessions,
    ) -> Result<Self, StoreError> {
        let mut sorted = Self::read(store, periods, subject, last, None)?;
        search.mark(store, &mut sorted.sound)?;
        Ok(sorted)
    }

    /// Returns the history in which only sound records and endings can end the record at `place`.
    pub(super) fn history_for(&self, place: Place) -> Result<History, StoreError> {
        let own = self.doubtful.iter().find(|record| record.place() == place);
        self.history_with(own)
    }

    fn history_with(&self, doubtful: Option<&Confirmation>) -> Result<History, StoreError> {
        let records = self.sound.iter().chain(doubtful).copied().collect();
        History::of(self.store, records, &self.reports)
    }

    /// Returns the earliest minute with a number that may be in force when the window `from`
    /// begins.
    pub(super) fn carried(
        &self,
        rule: CarryRule,
        from: Minute,
    ) -> Result<Option<Minute>, StoreError> {
        let sound = self.history_with(None)?;
        if let Some(minute) = rule(&sound, from) {
            return Ok(Some(minute));
        }
        let last_sound = sound.last_before(from).first().map(|record| record.minute);
        for record in &self.doubtful {
            if last_sound <= Some(record.minute)
                && record.minute < from
                && rule(&self.history_with(Some(record))?, from) == Some(record.minute)
            {
                return Ok(Some(record.minute));
            }
        }
        Ok(None)
    }

    /// Returns how the end of the record at `place` became known: each report that made it earlier,
    /// in the order of their arrival.
    pub(super) fn ends(&self, place: Place) -> Result<Vec<StoredEnd>, StoreError> {
        let mut records = self.sound.iter().chain(&self.doubtful);
        let Some(own) = records.find(|record| record.place() == place).copied() else {
            return Ok(Vec::new());
        };

        let end_by = |records: Vec<Confirmation>, reports: &[Report]| {
            let spans = History::of(self.store, records, reports)?
                .without_doubts()
                .stated_spans(true);
            Ok::<_, StoreError>(spans.get(&place).and_then(|(span, _)| span.end.minute()))
        };
        let mut events = vec![(Timestamp(0), end_by(vec![own], &[])?)];

        for next in &self.sound {
            if own.minute <= next.minute
                && next.place() != place
                && let Some(end) = end_by(vec![own, *next], &[])?
            {
                events.push((sealed_at(self.store, next.place())?, Some(end)));
            }
        }

        for report in &self.reports {
            let end = end_by(vec![own], std::slice::from_ref(report))?;
            events.push((report.stored_at, end));
        }

        events.sort();
        let mut ends: Vec<StoredEnd> = Vec::new();
        for (stored_at, end) in events {
            if let Some(minute) = end
                && ends.last().is_none_or(|known| minute < known.minute)
            {
                ends.push(StoredEnd::new(minute, stored_at));
            }
        }

        Ok(ends)
    }
}

/// Returns the time that the edge signed with a record's block.
fn sealed_at(store: &dyn ReadStore, (period, position): Place) -> Result<Timestamp, StoreError> {
    let key = block_key(position.session, position.block);
    let row: ManifestRow = read_required(store, manifests(period), &key)?;
    Ok(row.manifest.edge_time)
}
