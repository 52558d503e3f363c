//! Checks, before a jurisdiction gets its first keys, that the vaults know the policy terms that
//! they must enforce themselves.
//!
//! `operator jurisdiction create` gives the vaults only the digest of the policy file. Without the
//! terms they neither preserve nor delete records, and a request without an order can be approved
//! even if the policy requires one. A single operator can set the terms until the first keys are
//! certified. After that it takes two people and a new version of the policy.

use bailiwick_api::register::RegisterPage;
use bailiwick_client::register;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;

use crate::caller::Caller;

/// Refuses to request a jurisdiction's first keys while the vaults lack its policy terms. If the
/// jurisdiction already has keys, only warns, because without new keys it would soon stop accepting
/// records.
///
/// # Errors
/// Returns a [`Failure`] that names the command that sets the terms.
pub(super) async fn ensure_terms_stated(
    caller: &Caller,
    jurisdiction: Jurisdiction,
) -> Result<(), Failure> {
    let policy = caller.profile.policy(jurisdiction, None)?;
    let what = format!("no keys were requested for {jurisdiction}");
    let page = register::read_register_page(&caller.cluster, jurisdiction, None)
        .await
        .or_fail(&what)?;
    if has_terms(&page, &policy.statement()) {
        return Ok(());
    }

    let why =
        "the cluster does not have the policy's terms for retention, preservation and orders yet";
    let certificates = caller
        .operator()
        .certificates(jurisdiction)
        .await
        .or_fail(&what)?;
    if certificates.valid.is_empty() {
        let remedy =
            format!("run `bailiwick operator policy set {jurisdiction} FILE`, then run this again");
        return Err(Failure::refused(what, why, remedy));
    }

    terminal::note(&format!(
        "{jurisdiction}: {why}. They take effect with the policy's next version, which two people must \
         agree to: `bailiwick policy propose`"
    ));
    Ok(())
}

/// Returns `false` if the vaults have this policy's digest but not its terms, the rules that they
/// enforce themselves, such as retention. If they have a different policy, there is nothing to
/// compare, and the result is `true`.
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
    fn policy_digest_without_its_terms_is_detected() {
        let statement = |text: &str| Policy::parse(text).expect("a shipped policy").statement();
        let european = statement(include_str!("../../../../../config/policies/EU.toml"));
        let minimal = statement(include_str!("../../../../../config/policies/minimal.toml"));

        let page = |digest: Digest, terms: PolicyTerms| RegisterPage {
            policy: Some((digest, 1)),
            terms,
            changes: Vec::new(),
            authorities: Vec::new(),
            more: false,
        };

        let created = |policy: &PolicyStatement| page(policy.digest, PolicyTerms::default());
        assert!(!has_terms(&created(&european), &european));
        let without_terms = PolicyStatement {
            terms: PolicyTerms::default(),
            ..minimal
        };
        assert!(has_terms(&created(&minimal), &without_terms), "it has none");

        let stated = page(european.digest, european.terms);
        assert!(has_terms(&stated, &european));
        assert!(has_terms(&created(&minimal), &european), "another one's");
    }
}
