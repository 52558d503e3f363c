//! Makes a new phone number end the account's old one in its other *places* within the same
//! jurisdiction: the other letter case of a UUID, and the other pseudonym keys
//! (docs/explanation/cryptography.md section 15). No other jurisdiction hears of the number.
//!
//! ```text
//! a number is stored -> ask whether the account may have one in another place (nearly always: no)
//!   -> tell that place of the confirmation, which ends its earlier number
//!   -> if that place has a later event, end the new number at that time
//! ```
//! A backend's ending travels in the same way. A place under a later key or in the other letter
//! case also gets the record's id, and returns the unconfirmed ending that has overtaken the
//! record, if there is one.
//!
//! A number is refused if it is too old, is in an invalid row, or arrives after its account's
//! deletion. It still puts the account's earlier number in doubt, which a hold or the law may keep.
//!
//! The event is stored before the question is asked, so the result does not depend on the order of
//! arrival. If a step fails, the outbox keeps the event, and the backend's call succeeds.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::edge::{FieldErrorCode, RecordResult, RecordStatus};
use bailiwick_client::calls;
use bailiwick_envelope::ending::{Ending, EndingKind, Successor, WaitingEnding};
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Jurisdiction, Name, RecordId, ShardId, SubjectPseudonym, Timestamp};
use futures::future::join_all;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use super::Edge;
use super::endings::AddressedEnding;
use super::key_choice::Event;
use super::number_lookups::Topic;
use super::thefts::lacks_theft;
use super::timed_event::{BackendEvent, TimedEvent};

/// How long a backend's call waits for the other places.
const PATIENCE: Duration = Duration::from_secs(3);

/// A jurisdiction, with an account's pseudonym there.
pub(super) type Place = (Jurisdiction, SubjectPseudonym);

/// A confirmation, addressed to one of its account's places.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Confirmation {
    backend: Option<Name>,
    /// The place that has stored the number.
    stored_in: Place,
    /// The place to tell. It is in another jurisdiction only in an entry that release 1.1.0 has
    /// left in the outbox.
    other: Place,
    at: Timestamp,
    /// The number's tag. Only an entry that 1.7.0 has left in the outbox has one.
    tag: NumberTag,
    /// The same tag under the spelling of the account that `other` stands for.
    other_tag: NumberTag,
    /// The record's id, if `other` is under a later key or in the other letter case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    record: Option<RecordId>,
    /// The record's id, unless its number has a tag. An ending names that in place of the tag.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    concealed: Option<RecordId>,
}

/// A stored event that one other place must hear of.
#[derive(Clone, Serialize, Deserialize)]
pub(super) enum PlaceUpdate {
    Confirmation(Confirmation),
    /// The copy of a backend's ending.
    Ending(AddressedEnding),
    /// The effect of a number that was refused because its account is erased. It is sent without
    /// the question.
    Refused(AddressedEnding),
    /// The copy of an ending that was over the budget, or the effect of a number that was refused
    /// by the edge.
    Kept(AddressedEnding),
}

impl PlaceUpdate {
    fn destination(&self) -> Place {
        match self {
            Self::Confirmation(confirmation) => confirmation.other,
            Self::Ending((jurisdiction, _, ending))
            | Self::Refused((jurisdiction, _, ending))
            | Self::Kept((jurisdiction, _, ending)) => (*jurisdiction, ending.subject),
        }
    }
}

impl BackendEvent for PlaceUpdate {
    fn jurisdiction(&self) -> Jurisdiction {
        self.destination().0
    }

    fn backend(&self) -> Option<&Name> {
        match self {
            Self::Confirmation(Confirmation { backend, .. })
            | Self::Ending((_, backend, _))
            | Self::Refused((_, backend, _))
            | Self::Kept((_, backend, _)) => backend.as_ref(),
        }
    }

    fn remove_backend(&mut self) {
        let (Self::Confirmation(Confirmation { backend, .. })
        | Self::Ending((_, backend, _))
        | Self::Refused((_, backend, _))
        | Self::Kept((_, backend, _))) = self;
        *backend = None;
    }
}

impl Edge {
    /// Returns a number's confirmation once for each of its account's places. `stored` has the
    /// pseudonym and the id of its record, unless the edge has refused it.
    pub(super) fn confirmations_for_places(
        &self,
        number: &Event<'_>,
        stored: Option<(SubjectPseudonym, RecordId)>,
    ) -> Vec<Confirmation> {
        let Some(served) = self.custodies.get(&number.custody) else {
            return Vec::new();
        };

        let key = &served.pseudonym_key;
        let other_cases = Zeroizing::new(other_cases(number.account));

        // If the number is stored under no pseudonym, only the other half of a confirmation is
        // used.
        let (stored_as, id) = stored.unzip();
        let stored_as = stored_as.unwrap_or(SubjectPseudonym([0; 16]));
        let confirmation = |subject, gets_note: bool| Confirmation {
            backend: None,
            stored_in: (number.custody, stored_as),
            other: (number.custody, subject),
            at: number.at,
            tag: NumberTag::NONE,
            other_tag: NumberTag::NONE,
            record: id.filter(|_| gets_note),
            concealed: id,
        };

        // Most accounts have only the place that stores the number, whose values are known.
        if key.count() == 1 && other_cases.is_empty() && stored.is_some() {
            return vec![confirmation(stored_as, false)];
        }

        let mut confirmations = Vec::new();
        let mut gets_note = false;
        for account in std::iter::once(number.account).chain(other_cases.iter().map(String::as_str))
        {
            for subject in key.all_pseudonyms(pseudonym(key, account)) {
                confirmations.push(confirmation(subject, gets_note));
                gets_note |= subject == stored_as;
            }
        }

        confirmations
    }

    /// Tells each account's places of the numbers that a backend has sent. Each confirmation comes
    /// with the index of its record's result. `refused` has the numbers that the edge has refused.
    pub(super) async fn announce(
        self: &Arc<Self>,
        backend: &Name,
        confirmations: Vec<(usize, Confirmation)>,
        results: &[RecordResult],
        refused: &[Event<'_>],
    ) {
        let mut updates = Vec::new();
        for number in refused {
            for mut confirmation in self.confirmations_for_places(number, None) {
                confirmation.backend = Some(backend.clone());
                let ending = self.forward(&PlaceUpdate::Confirmation(confirmation));
                updates.push(TimedEvent::now(PlaceUpdate::Kept(ending)));
            }
        }

        for (index, mut confirmation) in confirmations {
            let result = &results[index];
            let is_own = confirmation.other == confirmation.stored_in;
            confirmation.backend = Some(backend.clone());

            // A duplicate counts too, because its first call may have ended before this step.
            let is_stored = matches!(
                result.status,
                RecordStatus::Stored | RecordStatus::Duplicate
            );

            let code = result.error.as_ref().map(|error| error.code.as_str());
            if is_stored && !is_own {
                updates.push(TimedEvent::now(PlaceUpdate::Confirmation(confirmation)));
            } else if code == Some(FieldErrorCode::ERASED) {
                let ending = self.forward(&PlaceUpdate::Confirmation(confirmation));
                updates.push(TimedEvent::now(PlaceUpdate::Refused(ending)));
            }
        }

        self.propagate(updates).await;
    }

    /// Delivers updates, now or through the outbox.
    pub(super) async fn propagate(self: &Arc<Self>, updates: Vec<TimedEvent<PlaceUpdate>>) {
        let mut by_jurisdiction = BTreeMap::<Jurisdiction, Vec<TimedEvent<PlaceUpdate>>>::new();
        for update in updates {
            let (jurisdiction, _) = update.event.destination();
            by_jurisdiction
                .entry(jurisdiction)
                .or_default()
                .push(update);
        }
        // Each is a task, so that it finishes even if the backend closes its connection.
        let tasks: Vec<_> = by_jurisdiction
            .into_iter()
            .map(|(other, updates)| tokio::spawn(self.clone().propagate_to(other, updates)))
            .collect();
        join_all(tasks).await;
    }

    async fn propagate_to(
        self: Arc<Self>,
        other: Jurisdiction,
        updates: Vec<TimedEvent<PlaceUpdate>>,
    ) {
        if !self.leaders.without_leader().contains(&other) {
            let attempt = tokio::time::timeout(PATIENCE, self.reconcile(&updates));
            if matches!(attempt.await, Ok(Ok(()))) {
                return;
            }
        }
        if let Err(error) = self.defer(other, updates).await {
            tracing::error!(
                jurisdiction = %other, %error,
                "new phone numbers and endings will not end the accounts' numbers under other pseudonyms: send them again later"
            );
        }
    }

    /// Asks the vaults about each place.
    pub(super) async fn ask_about(
        &self,
        topic: Topic,
        places: &[Place],
    ) -> anyhow::Result<Vec<bool>> {
        let mut by_shard = BTreeMap::<ShardId, Vec<usize>>::new();
        for (index, (jurisdiction, subject)) in places.iter().enumerate() {
            by_shard
                .entry(self.known_shard(*jurisdiction, subject)?)
                .or_default()
                .push(index);
        }

        let mut known = vec![true; places.len()];
        for (shard, asked) in by_shard {
            let subjects = asked.iter().map(|index| places[*index].1).collect();
            let answers = self
                .lookups
                .ask(&self.cluster, (shard, topic), subjects)
                .await?;
            for (index, answer) in asked.into_iter().zip(answers) {
                known[index] = answer;
            }
        }

        Ok(known)
    }

    /// Returns the updates whose subject may have a phone record or an ending at their destination.
    /// The vaults get nothing but the pseudonym for all others.
    async fn with_numbers<'a>(
        &self,
        updates: &'a [PlaceUpdate],
    ) -> anyhow::Result<Vec<&'a PlaceUpdate>> {
        let places: Vec<Place> = updates.iter().map(PlaceUpdate::destination).collect();
        let known = self.ask_about(Topic::Endable, &places).await?;
        Ok(updates
            .iter()
            .zip(known)
            .filter_map(|(update, is_known)| is_known.then_some(update))
            .collect())
    }

    /// Ends the numbers that each update ends at its destination, and ends a confirmed number
    /// itself if its destination has a later event. Updates that a thief may have sent are skipped.
    pub(super) async fn reconcile(
        &self,
        updates: &[TimedEvent<PlaceUpdate>],
    ) -> anyhow::Result<()> {
        let (refused, updates): (Vec<PlaceUpdate>, Vec<PlaceUpdate>) = updates
            .iter()
            .filter_map(|update| update.to_send(&self.stolen))
            .partition(|update| matches!(update, PlaceUpdate::Refused(_)));
        let known = self.with_numbers(&updates).await?;
        let (kept, mut known): (Vec<&PlaceUpdate>, Vec<&PlaceUpdate>) = known
            .into_iter()
            .partition(|update| matches!(update, PlaceUpdate::Kept(_)));

        // This precedes the replies that it judges, because a partition may catch up at any time.
        let thefts = self.read_partition_thefts(&known).await?;

        // This comes first, so that the question below finds the endings that name a record's id.
        let waiting = self.note_records(&known).await?;
        let mut is_postponed = false;
        let mut may_copy = |confirmation: &Confirmation| {
            let must_wait_for_theft = thefts
                .get(&confirmation.other)
                .zip(thefts.get(&confirmation.stored_in))
                .is_some_and(|(source, destination)| lacks_theft(source, destination));
            is_postponed |= must_wait_for_theft;
            !must_wait_for_theft
        };

        let mut copies = Vec::new();
        for (confirmation, ending) in waiting {
            if may_copy(confirmation) {
                let (jurisdiction, _, copy) = self.back(confirmation, ending.event);
                copies.push((jurisdiction, ending.backend, copy));
            }
        }

        self.keep_all(&copies).await?;
        known.extend(&refused);
        let forward: Vec<_> = known.iter().map(|update| self.forward(update)).collect();
        let receipts = self.report_all(&forward).await?;

        let mut back = Vec::new();
        for (update, receipt) in known.into_iter().zip(receipts) {
            // One jurisdiction's reply must never end another's number.
            if let (PlaceUpdate::Confirmation(confirmation), Some(next_event)) =
                (update, receipt.successor)
                && confirmation.other.0 == confirmation.stored_in.0
                && may_copy(confirmation)
            {
                back.push(self.back(confirmation, next_event));
            }
        }

        self.report_all(&back).await?;
        let kept: Vec<_> = kept.iter().map(|update| self.forward(update)).collect();
        self.keep_all(&kept).await?;
        anyhow::ensure!(
            !is_postponed,
            "a partition lacks a declared theft: repeat `bailiwick operator stolen`"
        );
        Ok(())
    }

    /// Reads the thefts that are declared in both places of each confirmation that spans two
    /// partitions.
    async fn read_partition_thefts(
        &self,
        updates: &[&PlaceUpdate],
    ) -> anyhow::Result<BTreeMap<Place, Vec<DeclaredTheft>>> {
        let mut by_shard = BTreeMap::<ShardId, Vec<Place>>::new();
        for update in updates {
            if let PlaceUpdate::Confirmation(Confirmation {
                stored_in, other, ..
            }) = update
                && stored_in.0 == other.0
            {
                let own_shard = self.known_shard(stored_in.0, &stored_in.1)?;
                let other_shard = self.known_shard(other.0, &other.1)?;
                if own_shard != other_shard {
                    by_shard.entry(own_shard).or_default().push(*stored_in);
                    by_shard.entry(other_shard).or_default().push(*other);
                }
            }
        }

        let mut thefts = BTreeMap::new();
        for (shard, places) in by_shard {
            let declared = self.cluster.send(shard, calls::READ_THEFTS, &shard).await?;
            thefts.extend(places.into_iter().map(|place| (place, declared.clone())));
        }

        Ok(thefts)
    }

    /// Tells the places under later keys and in the other letter case of the records in `updates`.
    /// Returns the unconfirmed endings of their numbers that are waiting there.
    async fn note_records<'a>(
        &self,
        updates: &[&'a PlaceUpdate],
    ) -> anyhow::Result<Vec<(&'a Confirmation, WaitingEnding)>> {
        let mut confirmations = Vec::new();
        let mut notes = Vec::new();
        for &update in updates {
            if let PlaceUpdate::Confirmation(confirmation) = update
                && let Some(id) = confirmation.record
            {
                let (jurisdiction, backend, mut note) = self.forward(update);
                note.kind = EndingKind::EarlierRecord(id, confirmation.other_tag);
                confirmations.push(confirmation);
                notes.push((jurisdiction, backend, note));
            }
        }

        let waiting = self.keep_all(&notes).await?;

        Ok(waiting
            .into_iter()
            .map(|(index, ending)| (confirmations[index], ending))
            .collect())
    }

    /// Returns the ending that an update's destination gets.
    fn forward(&self, update: &PlaceUpdate) -> AddressedEnding {
        match update {
            PlaceUpdate::Ending(copy) | PlaceUpdate::Refused(copy) | PlaceUpdate::Kept(copy) => {
                copy.clone()
            }
            PlaceUpdate::Confirmation(confirmation) => {
                let (jurisdiction, subject) = confirmation.other;
                let at = self.record_key.event_time(&subject, confirmation.at);
                let kind = EndingKind::ConfirmedElsewhere(confirmation.other_tag);
                let mut ending = Ending::new(subject, at, kind);
                ending.is_other_case = jurisdiction == confirmation.stored_in.0;
                (jurisdiction, confirmation.backend.clone(), ending)
            }
        }
    }

    /// Returns the ending of a confirmed number that has a later event in another place.
    fn back(&self, confirmation: &Confirmation, next_event: Successor) -> AddressedEnding {
        let (jurisdiction, subject) = confirmation.stored_in;
        let at = self
            .record_key
            .event_time(&subject, earliest_time(next_event, confirmation.at));

        let tag = if next_event.is_certain {
            confirmation.tag
        } else {
            NumberTag::NONE
        };

        let ending = if next_event.is_ending {
            let named = confirmation.concealed.filter(|_| next_event.is_certain);
            let kind = named.map_or(EndingKind::Number(tag), EndingKind::Record);
            Ending::new(subject, at, kind).for_other_case()
        } else {
            Ending::new(subject, at, EndingKind::ReplacedElsewhere(tag))
        };
        (jurisdiction, confirmation.backend.clone(), ending)
    }
}

/// Returns the earliest time that the event after a confirmation can have. The vaults name only its
/// minute, which is all that an answer states.
fn earliest_time(next_event: Successor, confirmed_at: Timestamp) -> Timestamp {
    let start = next_event.minute.start().0 + u64::from(next_event.is_inside_minute);
    Timestamp(start.max(confirmed_at.0 + 1))
}
