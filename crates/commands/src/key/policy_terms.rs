//! Before a jurisdiction's first keys: does its shard know the terms of its policy that the cluster
//! applies by itself?
//!
//! `operator jurisdiction create` gives a shard only the digest of the policy file. Without the
//! terms nothing is preserved or deleted, and a request without an order is approved where the
//! policy judges orders. One operator can set them until keys are certified; after that it takes
//! two persons and the policy's next version.

use bailiwick_api::register::RegisterPage;
use bailiwick_client::register;
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_service::failure::{Failure, OrFail};
use bailiwick_types::Jurisdiction;

use crate::caller::Caller;
use crate::output;

/// Refuses the first keys of a shard that does not know its policy's terms. If the shard already
/// has keys, this only warns: without new keys it would soon accept no records.
///
/// # Errors
/// [`Failure`] names the command that sets them.
pub(super) async fn ensure_terms_stated(
    caller: &Caller,
    code: Jurisdiction,
) -> Result<(), Failure> {
    // With --keep-days there may be no policy to compare with.
    let Ok(policy) = caller.profile.policy(code, None) else {
        return Ok(());
    };
    let what = format!("no keys were requested for {code}");
    let page = register::read_register_page(&caller.cluster, code, None)
        .await
        .or_fail(&what)?;
    if has_terms(&page, &policy.statement()) {
        return Ok(());
    }
    let why =
        "the cluster does not have the policy's terms for retention, preservation and orders yet";
    let certificates = caller.operator().certificates(code).await.or_fail(&what)?;
    if certificates.valid.is_empty() {
        let remedy =
            format!("run `bailiwick operator policy set {code} FILE`, then run this again");
        return Err(Failure::refused(what, why, remedy));
    }
    output::note(&format!(
        "{code}: {why}. They take effect with the policy's next version, which two people must \
         agree to: `bailiwick policy propose`"
    ));
    Ok(())
}

/// Whether a shard under exactly this policy knows its terms.
fn has_terms(page: &RegisterPage, policy: &PolicyStatement) -> bool {
    let is_same = page
        .policy
        .is_some_and(|(digest, _)| digest == policy.digest);
    !is_same || page.terms == policy.terms
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::proposal::PolicyTerms;
    use bailiwick_policy::Policy;
    use bailiwick_types::Digest;

    use super::*;

    #[test]
    fn a_digest_alone_is_no_policy_with_instruments() {
        let statement = |text: &str| Policy::parse(text).expect("a shipped policy").statement();
        let european = statement(include_str!("../../../../config/policies/EU.toml"));
        let minimal = statement(include_str!("../../../../config/policies/minimal.toml"));
        let page = |digest: Digest, terms: PolicyTerms| RegisterPage {
            policy: Some((digest, 1)),
            terms,
            changes: Vec::new(),
            authorities: Vec::new(),
            more: false,
        };
        let created = |policy: &PolicyStatement| page(policy.digest, PolicyTerms::default());
        assert!(!has_terms(&created(&european), &european));
        assert!(has_terms(&created(&minimal), &minimal), "it has none");
        let stated = page(european.digest, european.terms);
        assert!(has_terms(&stated, &european));
        assert!(has_terms(&created(&minimal), &european), "another one's");
    }
}
