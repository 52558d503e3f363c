//! Chooses the one record that a reply shows for several which state the same fact.
//!
//! # Security
//! A reader distrusts a record that a thief may have sent, or that was stored after an order. If
//! such a record stood for a sound one, sending it would change an answer.

use bailiwick_envelope::origin::RecordOrigin;
use bailiwick_envelope::theft::{DeclaredTheft, Sender};
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::store::{ReadStore, StoreError};

use crate::administration::thefts;
use crate::state::rows::{ManifestRow, Place, SessionRow, read_required};
use crate::state::tables::{block_key, manifests, sessions};

/// Returns the index of the most reliable of a search's matches.
pub(crate) fn choose_match(
    store: &dyn ReadStore,
    places: impl ExactSizeIterator<Item = Place>,
) -> Result<usize, StoreError> {
    most_reliable(store, places, RecordOrigin::is_suspect)
}

/// Returns the index of the most reliable record for a look-up, whose reader distrusts every record
/// of a stolen edge.
pub(crate) fn choose_confirmation(
    store: &dyn ReadStore,
    places: impl ExactSizeIterator<Item = Place>,
) -> Result<usize, StoreError> {
    most_reliable(store, places, |origin, thefts| {
        let from = origin.stored_at.minus(HEADER_CLOCK_SKEW);
        let until = origin.stored_at.plus(HEADER_CLOCK_SKEW);
        thefts.iter().any(|declared| {
            declared.theft.concerns(Sender::Edge, &origin.edge)
                || declared.may_have_stored(&origin.edge, from, until)
        })
    })
}

/// Returns the index of the record that was stored first. A record that a declared thief may have
/// sent counts as later than all others.
fn most_reliable(
    store: &dyn ReadStore,
    places: impl ExactSizeIterator<Item = Place>,
    is_suspect: fn(&RecordOrigin, &[DeclaredTheft]) -> bool,
) -> Result<usize, StoreError> {
    if places.len() < 2 {
        return Ok(0);
    }
    let declared = thefts::declared(store)?;
    let mut ranked = Vec::new();
    for (index, place) in places.enumerate() {
        let origin = read_origin(store, place)?;
        ranked.push((is_suspect(&origin, &declared), origin.stored_at, index));
    }
    Ok(ranked.into_iter().min().map_or(0, |(_, _, index)| index))
}

fn read_origin(
    store: &dyn ReadStore,
    (period, position): Place,
) -> Result<RecordOrigin, StoreError> {
    let key = block_key(position.session, position.block);
    let block: ManifestRow = read_required(store, manifests(period), &key)?;
    let key = position.session.to_be_bytes();
    let session: SessionRow = read_required(store, sessions(period), &key)?;
    Ok(RecordOrigin::new(
        session.edge,
        block.manifest.edge_time,
        session.expires_at,
    ))
}
