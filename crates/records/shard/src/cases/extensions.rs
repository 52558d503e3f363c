//! Checks and stores the [extensions](bailiwick_envelope::extensions) of requests. They are kept
//! with the order's files, and are deleted with them.

use bailiwick_envelope::extensions::{CarryRules, RequestExtensions, RequestProperties};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::RequestId;
use bailiwick_types::store::{ReadStore, StoreError};

use super::order_files::PARTS_MARK;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::rejection::Rejection;
use crate::state::rows::{read, write};
use crate::state::tables::FILES;

/// The byte that follows the request's id in the key of its list.
const EXTENSIONS_MARK: u8 = PARTS_MARK + 2;

fn key(id: &RequestId) -> Vec<u8> {
    [&id.0[..], &[EXTENSIONS_MARK]].concat()
}

/// Returns a request's list of extensions, if it has one.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn request_extensions(
    store: &dyn ReadStore,
    id: RequestId,
) -> Result<Option<RequestExtensions>, StoreError> {
    read(store, FILES, &key(&id))
}

/// Rejects a request that comes without its own list, or has an unknown critical extension.
/// Returns its carry rules.
pub(crate) fn check(
    machine: &Machine<'_>,
    request: &DisclosureRequest,
    extensions: Option<&RequestExtensions>,
) -> Result<CarryRules, Stop> {
    if request.has_last_address_mark() && !machine.has(Feature::LastAddress)? {
        // Replicas that do not know the mark take it for random bytes, which no list can match.
        return match extensions {
            Some(_) => Err(Rejection::Malformed.into()),
            None => Ok(CarryRules::default()),
        };
    }

    if extensions.is_some() || machine.has(Feature::Extensions)? {
        RequestProperties::verify(request, extensions).map_err(|_| Rejection::Malformed)?;
    }
    Ok(extensions
        .map(RequestExtensions::carry_rules)
        .unwrap_or_default())
}

/// Stores the list of a request that has been entered, or whose part this partition has fixed.
pub(crate) fn keep(
    machine: &mut Machine<'_>,
    id: &RequestId,
    extensions: Option<&RequestExtensions>,
) -> Result<(), StoreError> {
    extensions.map_or(Ok(()), |list| write(machine.store, FILES, &key(id), list))
}

/// Deletes a request's list, if it has one.
pub(crate) fn forget(machine: &mut Machine<'_>, id: &RequestId) -> Result<(), StoreError> {
    if machine.store.get(FILES, &key(id))?.is_some() {
        machine.store.delete(FILES, &key(id))?;
    }
    Ok(())
}
