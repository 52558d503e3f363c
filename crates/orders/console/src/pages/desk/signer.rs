//! Finds out which statements and panel decisions the visitor may sign. The desk derives this from
//! the roles that its trust file gives the visitor's passkey.

use bailiwick_api::desk::SignerDetail;
use bailiwick_types::Jurisdiction;

use crate::page_error::PageError;
use crate::visit::Visit;

/// Asks the desk which statements and decisions the visitor may sign in a jurisdiction.
///
/// # Errors
/// [`PageError`] when the desk refuses or does not answer.
pub(super) async fn signer(
    visit: &Visit,
    jurisdiction: Jurisdiction,
) -> Result<SignerDetail, PageError> {
    let nothing = |ready| SignerDetail {
        ready,
        seat: None,
        states: Vec::new(),
    };
    let named: Result<SignerDetail, PageError> =
        visit.get(&format!("/v1/signers/{jurisdiction}")).await;
    match named {
        Ok(signer) if visit.can_sign() => Ok(signer),
        Ok(signer) => Ok(nothing(signer.ready)),
        // A desk of an earlier release lacks this route, and accepts no passkey signatures.
        Err(PageError::NotFound) => Ok(nothing(false)),
        Err(page_error) => Err(page_error),
    }
}
