//! Checks the two ways in which a request can be revised: by narrowing it, or by correcting it
//! after it was sent back. Either creates the next generation of the request for the same order,
//! and all decisions must be made again.

use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};

/// The reason why a request cannot replace an earlier one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RevisionError {
    /// The generation is not exactly one higher than the earlier request's.
    #[error("generation: must be one higher than the earlier request's")]
    Generation,
    /// The order, recipient, jurisdiction or policy differs from the earlier request's.
    #[error("{0}: differs from the earlier request's")]
    Differs(&'static str),
    /// A request that is meant to narrow an earlier one asks for more than it.
    #[error("{0}: the request asks for more than the earlier one")]
    Wider(&'static str),
    /// A request that is meant to narrow an earlier one asks for exactly as much.
    #[error("scope, cap: the request asks for as much as the earlier one")]
    Unchanged,
}

/// Checks that `later` asks strictly less than `earlier`, for the same order.
///
/// # Errors
/// [`RevisionError`] names the field.
pub fn check_narrowing(
    earlier: &DisclosureRequest,
    later: &DisclosureRequest,
) -> Result<(), RevisionError> {
    check_correction(earlier, later)?;
    let policies = |request: &DisclosureRequest| (request.forum_policy, request.custody_policy);
    same("recipient", &earlier.recipient, &later.recipient)?;
    same("purpose", &earlier.purpose, &later.purpose)?;
    same("policies", &policies(earlier), &policies(later))?;

    let is_inside = |line: &ScopeLine| earlier.scope.iter().any(|wide| contains(wide, line));
    if !later.scope.iter().all(is_inside) {
        return Err(RevisionError::Wider("scope"));
    }
    if later.cap > earlier.cap {
        return Err(RevisionError::Wider("cap"));
    }
    if later.not_after > earlier.not_after {
        return Err(RevisionError::Wider("not_after"));
    }
    if later.scope == earlier.scope && later.cap == earlier.cap {
        return Err(RevisionError::Unchanged);
    }

    Ok(())
}

/// Checks that `later` is a correction of `earlier`. It must be the next generation for the same
/// order and jurisdiction. All other fields may differ, because the request is evaluated afresh.
///
/// # Errors
/// [`RevisionError`] names the field.
pub fn check_correction(
    earlier: &DisclosureRequest,
    later: &DisclosureRequest,
) -> Result<(), RevisionError> {
    if Some(later.generation) != earlier.generation.checked_add(1) {
        return Err(RevisionError::Generation);
    }
    same("jurisdiction", &earlier.jurisdiction, &later.jurisdiction)?;
    same("forum", &earlier.forum, &later.forum)?;
    same("authority", &earlier.authority, &later.authority)?;
    same("reference", &earlier.reference, &later.reference)
}

fn same<T: PartialEq>(field: &'static str, earlier: &T, later: &T) -> Result<(), RevisionError> {
    if earlier == later {
        Ok(())
    } else {
        Err(RevisionError::Differs(field))
    }
}

/// Returns whether the scope line `wide` covers all of `line`.
pub fn contains(wide: &ScopeLine, line: &ScopeLine) -> bool {
    wide.subject == line.subject
        && line
            .categories
            .iter()
            .all(|category| wide.categories.contains(category))
        && wide.from <= line.from
        && line.to <= wide.to
}
