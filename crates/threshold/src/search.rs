//! Computes search tokens (docs/explanation/cryptography.md section 14). An edge stores a token with each
//! record. The recipient of a search recomputes the same tokens from the committees' values, to
//! find the subjects who used a phone number or an IP address.
//!
//! Vaults look up records by token. `bailiwick-disclosure` decides whether a member may release
//! values for a search, as it does for records.

use std::collections::BTreeMap;

use bailiwick_envelope::MacTag;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::search::{SearchToken, SearchValue, search_input};
use bailiwick_envelope::selection::Selection;
use bailiwick_types::{Category, KeyId, RequestId, Role, SessionId, SubjectPseudonym};
use zeroize::Zeroizing;

use crate::opening::{OpeningError, UnfitPartial, collect_answers};
use crate::partial::VerifiedPartial;
use crate::prf::Prf;
use crate::subsets::CommitteeShares;

/// A session's keys `f` for computing search tokens, by which vaults look up records. They are in
/// canonical order, and are zeroed on drop.
pub(crate) struct SearchKeys(Vec<Prf>);

impl SearchKeys {
    pub(crate) fn new(keys: Vec<Prf>) -> Self {
        Self(keys)
    }

    /// Computes the values that make the search token of a phone number or IP address in this
    /// session, in canonical order.
    pub(crate) fn values(
        &self,
        sid: &SessionId,
        category: Category,
        identifier: &SubjectPseudonym,
    ) -> Zeroizing<Vec<[u8; 32]>> {
        let input = search_input(sid, category, identifier);
        Prf::mac_under_each(&self.0, MacTag::Value, &input.0)
    }
}

/// One entry of a search's selection: a phone number or IP address to look for in one session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchedSession {
    /// The session's id.
    pub sid: SessionId,
    /// The session's key period.
    pub kid: KeyId,
    /// Whether the search is for a phone number or an IP address.
    pub category: Category,
    /// The identifier's pseudonym, from [`Identifier::pseudonym`](crate::Identifier::pseudonym).
    pub identifier: SubjectPseudonym,
}

/// A search token (a lookup key for the vaults) computed from approvers' shares. The records of one
/// phone number or IP address in one session have this token, unless an approver lied.
#[derive(Clone, PartialEq, Eq)]
pub struct FoundToken {
    /// The entry's index in the selection, from 0.
    pub index: u32,
    /// The token.
    pub token: SearchToken,
    /// The approvers' shares from which the search token was computed, in canonical order.
    pub values: Vec<SearchValue>,
}

impl std::fmt::Debug for FoundToken {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "FoundToken({}, redacted)", self.index)
    }
}

/// Computes the tokens for a search's selection from the members' partials. Each entry gives one
/// token, or several if the members' answers differ. Entries for which too few members have
/// answered are skipped.
///
/// # Errors
/// Returns [`OpeningError`] if `entries` does not match the selection, or if no token can be
/// computed.
pub fn find_tokens(
    certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
    request: RequestId,
    selection: &Selection,
    entries: &[SearchedSession],
    partials: &[VerifiedPartial],
) -> Result<Vec<FoundToken>, OpeningError> {
    let inputs = entries.iter().map(|entry| {
        let input = search_input(&entry.sid, entry.category, &entry.identifier);
        (input, entry.category)
    });
    if selection.request != request || Selection::of(request, inputs) != *selection {
        return Err(OpeningError::NotTheSelection);
    }
    let mut unfit: Vec<UnfitPartial> = Vec::new();
    let answers = collect_answers(certificates, selection, partials, &mut unfit);
    let mut tokens = Vec::with_capacity(entries.len());
    let mut first_error = None;
    for (index, entry) in (0..).zip(entries) {
        let missing = OpeningError::UnknownPeriod { index };
        let Some(certificate) = certificates.get(&entry.kid) else {
            first_error.get_or_insert(missing);
            continue;
        };
        let sides = Role::ALL.map(|role| {
            let threshold = certificate.body().committee(role).threshold;
            let given = threshold.slots().filter_map(|slot| {
                let member = answers.get(&(entry.kid, role, slot))?;
                Some((slot, member.get(index)?.0))
            });
            CommitteeShares::new(threshold, given)
        });
        let enough = Role::ALL
            .into_iter()
            .zip(&sides)
            .try_for_each(|(role, side)| side.check_enough(index, role));
        match enough {
            Ok(()) => tokens.extend(tokens_from_shares(index, &sides)),
            Err(error) => {
                first_error.get_or_insert(error);
            }
        }
    }
    match first_error {
        Some(error) if tokens.is_empty() => Err(error),
        _ => Ok(tokens),
    }
}

/// Computes a search token (a lookup key for the vaults) for each distinct combination of the
/// approvers' shares. There is only one if all approvers agree.
fn tokens_from_shares(
    index: u32,
    [workflow, legal_review]: &[CommitteeShares<'_>; 2],
) -> Vec<FoundToken> {
    let rights = legal_review.all_values(Role::LegalReview);
    workflow
        .all_values(Role::Workflow)
        .into_iter()
        .flat_map(|left| rights.iter().map(move |right| [&left[..], right].concat()))
        .map(|values| FoundToken {
            index,
            token: SearchToken::of_values(values.iter().map(|(_, _, value)| value)),
            values,
        })
        .collect()
}
