//! Finds an order's authority or validator by its name. A large register is never sent to the
//! browser: the form's list has only the matches of what the clerk types into the field above it.

use axum::Json;
use axum::extract::Query;
use bailiwick_api::desk::{AuthorityCard, AuthorityCards};
use bailiwick_casework::display_name::checked_name;
use serde::Deserialize;

use crate::page_error::PageError;
use crate::pages::cases::query;
use crate::visit::Visit;

/// The form field with the name of the order's authority, as the clerk has typed it.
pub(super) const AUTHORITY_NAME: &str = "authority_name";
/// The same field for the validating authority.
pub(super) const VALIDATOR_NAME: &str = "validator_name";
/// Each field of an order that names an authority, and the form field that searches for it.
pub(super) const SEARCHES: [(&str, &str); 2] = [
    ("authority", AUTHORITY_NAME),
    ("validator.authority", VALIDATOR_NAME),
];
/// The maximum number of matches that a list shows.
const MATCHES: &str = "20";
/// The number of typed characters that are searched for.
const QUERY_CHARS: usize = 200;

/// Returns whether a form field is a search, and so is not part of the order.
pub(super) fn is_search(key: &str) -> bool {
    SEARCHES.iter().any(|(_, search)| key == *search)
}

/// Returns the text of an authority's option.
pub(super) fn label(card: &AuthorityCard) -> String {
    let title = checked_name(&card.authority, card.title.as_deref());
    format!("{title} ({})", card.forum)
}

/// Asks the desk for the authorities that best match some words.
pub(super) async fn find(visit: &Visit, words: &str) -> Result<Vec<AuthorityCard>, PageError> {
    let words: String = words.trim().chars().take(QUERY_CHARS).collect();
    if words.is_empty() {
        return Ok(Vec::new());
    }
    let search = query(&[("q", &words), ("limit", MATCHES)]);
    let cards: AuthorityCards = visit.get(&format!("/v1/register{search}")).await?;
    Ok(cards.authorities)
}

/// The query of a search while the clerk types.
#[derive(Deserialize)]
pub(crate) struct TypedName {
    q: String,
}

/// `GET /orders/{order}/authorities`: returns the value and the text of each match, for the page's
/// script.
pub(crate) async fn options(
    visit: Visit,
    Query(typed): Query<TypedName>,
) -> Result<Json<Vec<[String; 2]>>, PageError> {
    let cards = find(&visit, &typed.q).await?;
    let option = |card: &AuthorityCard| [card.authority.to_string(), label(card)];
    Ok(Json(cards.iter().map(option).collect()))
}
