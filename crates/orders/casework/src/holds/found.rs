//! The call with which a console preserves the records of the people whom a search has found.

use bailiwick_api::desk::{AskedFound, PlaceHold};
use bailiwick_api::schema::{Described, Object, Schemas};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A hold, with the searches for its phone numbers and IP addresses. It has no `Debug`, because it
/// names people.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HoldFound {
    /// The hold. Its subjects are the order's accounts, and may be empty.
    pub hold: PlaceHold,
    /// The order under which the searches were made, and their results.
    pub searches: AskedFound,
}

impl Described for HoldFound {
    const NAME: Option<&'static str> = Some("HoldFound");

    fn schema(schemas: &mut Schemas) -> Value {
        Object::new("A hold, with the searches for its phone numbers and IP addresses.")
            .field::<PlaceHold>(
                schemas,
                "hold",
                "The hold. Its subjects may be empty.",
                false,
            )
            .field::<AskedFound>(
                schemas,
                "searches",
                "The searches' order and results.",
                false,
            )
            .finish(true)
    }
}
