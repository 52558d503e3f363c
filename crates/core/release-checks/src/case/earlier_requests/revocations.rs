//! Decides whether two people have revoked an order's ending. A revocation can open records, so the
//! approver checks its signatures by its own trust file.

use std::time::Duration;

use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_types::{Digest, Role};

use crate::case::CaseSources;
use crate::facts::LeafPlace;

/// The time within which the two statements of a revocation must be signed.
const REVOCATION_TIME: Duration = Duration::from_hours(72);
/// How far one signer's clock may be behind another's.
pub(super) const CLOCK_SLACK: Duration = Duration::from_mins(5);

/// Returns whether, after the `ending` of `order` at `place`, a reviewer of the legal-review
/// committee and another reviewer or caseworker have stated that the order stands.
pub(super) fn is_revoked(
    sources: &CaseSources<'_>,
    order: Digest,
    ending: &CaseStatement,
    place: LeafPlace,
) -> bool {
    let trust = sources.trust;
    let is_legal = |statement: &CaseStatement| trust.is_by_reviewer(Role::LegalReview, statement);
    let is_trusted = |statement: &CaseStatement| {
        is_legal(statement)
            || trust.is_by_reviewer(Role::Workflow, statement)
            || trust.is_by_caseworker(statement)
    };

    // Leaves of an earlier log all have the index 0.
    let is_later = |later: &LeafPlace| {
        place.index < later.index || (place.index == 0 && place.logged_at < later.logged_at)
    };

    // A vault could keep the revocation of an earlier ending back, and log it now.
    let ended_at = ending.at.min(place.logged_at);
    let is_fresh = |statement: &CaseStatement| ended_at <= statement.at.plus(CLOCK_SLACK);

    let revocations: Vec<&CaseStatement> = sources
        .follower
        .order_history()
        .endings()
        .iter()
        .filter(|(logged, later)| logged.order() == order && is_later(later))
        .map(|(logged, _)| &logged.statement)
        .filter(|statement| {
            statement.what == Stated::Reinstated
                && is_fresh(statement)
                && is_trusted(statement)
                && statement.verify_in(trust.origin()).is_ok()
        })
        .collect();

    revocations
        .iter()
        .filter(|statement| is_legal(statement))
        .any(|legal| {
            revocations.iter().any(|other| {
                other.by != legal.by
                    && other.key != legal.key
                    && legal.at.max(other.at).since(legal.at.min(other.at)) <= REVOCATION_TIME
            })
        })
}
