//! Validates an ending, which is a backend's statement that an account no longer has its phone
//! number.

use bailiwick_api::edge::{CustodyBasis, EndingInput, FieldError};
use bailiwick_types::account::plain;
use bailiwick_types::{Jurisdiction, Minute, Timestamp};
use zeroize::Zeroizing;

use super::{Code, Rules, account, both, fault, instant};

/// A validated statement that an account no longer has its phone number. `Debug` hides the account.
#[non_exhaustive]
pub struct NormalisedEnding {
    /// The account id, zeroed on drop; it never leaves the edge.
    pub account: Zeroizing<String>,
    /// The jurisdiction that keeps the number's records.
    pub custody: Jurisdiction,
    /// The basis on which the custody jurisdiction was chosen.
    pub basis: CustodyBasis,
    /// The first minute in which the account no longer had the number.
    pub minute: Minute,
}

bailiwick_types::debug_as!(NormalisedEnding as ending: "NormalisedEnding({}, redacted)", ending.custody);

/// Validates a backend's report that an account no longer has its phone number, and chooses the
/// jurisdiction that the report belongs to.
///
/// # Errors
/// Returns a [`FieldError`] that names the first invalid field. Its message lists the others.
pub fn normalise_ending(
    input: EndingInput,
    rules: &Rules,
    now: Timestamp,
) -> Result<NormalisedEnding, FieldError> {
    let custody = if plain(&input.residence).is_empty() {
        let message = "missing value: give the country under which the number was stored";
        Err(fault("residence", Code::Missing, message))
    } else {
        rules.custody(Some(&input.residence), None)
    };
    let account = account::parse_account(&Zeroizing::new(input.account));
    let ended_at = instant::parse_past("ended_at", &input.ended_at, now);
    let ((account, custody), ended_at) = both(both(account, custody), ended_at)?;
    Ok(NormalisedEnding {
        account,
        custody: custody.jurisdiction,
        basis: custody.basis,
        minute: ended_at.minute(),
    })
}
