//! Erases a user's records at their request, for the command line and the intake desk.
//!
//! ```text
//! challenge = passkey challenge of ("command", "erasure request", account, jurisdictions, minute of signing)
//! ```
//! In a console, the clerk signs the request with a passkey. The desk verifies that signature, and
//! only then signs the vaults' command with its own key.

use bailiwick_api::desk::SignedErasure;
use bailiwick_client::erasure::erase_subject;
use bailiwick_client::pseudonym_keys::check_current;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::authorisation::VALID_FOR;
use bailiwick_envelope::letter_case::all_spellings;
use bailiwick_envelope::passkey::{self, Assertion};
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_envelope::{Canonical, IdentityKey, SignatureTag};
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::{Digest, Jurisdiction, Minute, Timestamp};

/// The case reference under which the audit logs record the lookup of the user's records.
pub const CASE: &str = "erasure at the subject's request";

/// Erases an account's records in one jurisdiction, under each spelling and pseudonym key. The
/// receipts are added to `receipts`, so that they survive a later failure.
///
/// # Errors
/// [`CallFailure`] when the cluster refuses or does not answer.
pub async fn erase(
    cluster: &Cluster,
    (jurisdiction, key): (Jurisdiction, &PseudonymKey),
    account: &str,
    receipts: &mut Vec<ErasureReceipt>,
) -> Result<(), CallFailure> {
    check_current(cluster, jurisdiction, key).await?;
    for spelling in all_spellings(account) {
        for subject in key.all_pseudonyms(pseudonym(key, &spelling)) {
            receipts.extend(erase_subject(cluster, jurisdiction, subject).await?);
        }
    }
    Ok(())
}

/// Computes the challenge that a clerk's passkey signs to erase an account.
pub fn challenge(request: &SignedErasure) -> Digest {
    let jurisdictions: Vec<&str> = request
        .jurisdictions
        .iter()
        .map(|code| code.as_str())
        .collect();
    passkey::challenge(SignatureTag::Command, |e| {
        e.text("erasure request")
            .text(&request.account)
            .text(&jurisdictions.join(" "))
            .u32(request.signed_at);
    })
}

/// Returns the identity of the passkey that signed a request, if the request names the jurisdiction
/// `code`, and the signature is valid in the log with origin line `log` and is recent at `now`.
pub fn signer(
    request: &SignedErasure,
    (jurisdiction, log): (Jurisdiction, &str),
    now: Timestamp,
) -> Option<IdentityKey> {
    let assertion = Assertion::from_bytes(&hex::decode(&request.assertion).ok()?).ok()?;
    // The time is that of the page that asked for the signature, which may have been open for a
    // while.
    let at = Minute(request.signed_at).start();
    let is_valid = request.jurisdictions.contains(&jurisdiction)
        && at <= now.plus(VALID_FOR)
        && now <= at.plus(VALID_FOR * 2)
        && assertion.credential().counts_in(log)
        && assertion.verify(&challenge(request)).is_ok();
    is_valid.then(|| assertion.credential().identity())
}
