//! The desk's HTTP handler that erases a user's records, once a clerk has signed the request with
//! their own passkey.

use bailiwick_api::desk::{ErasureReceipts, OfJurisdiction, SignedErasure};
use bailiwick_casework::erasure;
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::account;

use super::Desk;

pub(super) async fn erase(
    desk: Call<Desk>,
    asked: OfJurisdiction,
    request: SignedErasure,
) -> Result<ErasureReceipts, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    account::stored(&request.account)
        .map_err(|error| Problem::input("account", error.code(), &error.to_string()))?;

    let is_signed = desk.trust.jurisdiction(jurisdiction).is_some_and(|trust| {
        erasure::signer(&request, (jurisdiction, &trust.origin), clock::now()).is_some_and(|key| {
            trust
                .caseworkers
                .iter()
                .any(|caseworker| caseworker.person == desk.caller.id && caseworker.key == key)
        })
    });
    if !is_signed {
        let reason = "the signature has expired or is for other jurisdictions, or the desk's trust file does not list this passkey for you among the caseworkers";
        return Err(Problem::input("signed.key", "other_key", reason));
    }

    let key = &desk.custody(jurisdiction)?.pseudonyms;
    let mut receipts = Vec::new();
    erasure::erase(
        &desk.cluster,
        (jurisdiction, key),
        &request.account,
        &mut receipts,
    )
    .await?;

    let mut erased = ErasureReceipts::default();
    erased.letterhead = desk.config.letterhead.clone();
    erased.signatory = desk.config.signatory.clone();
    erased.receipts = receipts
        .iter()
        .map(|receipt| hex::encode(receipt.to_bytes()))
        .collect();

    Ok(erased)
}
