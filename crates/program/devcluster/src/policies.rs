//! Defines a development cluster's policies, and the authorities that may issue orders under them,
//! including the authority for drills. One jurisdiction also allows searches by phone number or IP
//! address.

use bailiwick_envelope::ticket::DRILL;

use super::layout::JURISDICTIONS;
use super::people::{MAILING_COURT, NEW_COURT};

/// The jurisdiction whose policy and register allow drills, which are practice disclosures about an
/// invented account.
pub const DRILLED: &str = "DE";
/// The jurisdiction in which an order may identify its subject by a phone number or an IP address.
pub const SEARCHED: &str = DRILLED;

/// The jurisdiction that also answers the authorities of [`SEARCHED`], with `dev --search-abroad`.
pub(crate) const ABROAD: &str = "FR";

/// The shipped European policy, which checks the content of orders. The other jurisdictions'
/// policies only set quorums, limits and retention.
const EUROPEAN: &str = include_str!("../../../../config/policies/EU.toml");

/// The retention of the jurisdictions that do not have the European policy. It has the same periods.
pub const RETENTION: &str = r#"[retention]
phone_counts_from = "end"
ip = { min_days = 0, max_days = 180 }
phone = { min_days = 0, max_days = 180 }
"#;

/// The provider's own office, which passes on users' requests for their own data in [`DRILLED`].
pub const PRIVACY_OFFICE: &str = "privacy-office";

/// The shipped policy for users' requests for their own data. Its last section defines the
/// instrument for them.
const SUBJECT_ACCESS: &str = include_str!("../../../../config/policies/subject-access.toml");

/// The policy sections that `bailiwick operator drill` needs. The drill authority must also be
/// listed in `reach.authorities`.
const DRILLS: &str = r#"
[instruments.drill]
label = "A drill about an invented account"
channel = "bailiwick operator drill"
route = "direct"
legal_bases = ["a drill"]
reach = ["DE"]

[instruments.drill.subscriber]
kinds = ["phone"]
purposes = ["identify"]
issuers = ["court"]
validated_others = false
deadline_hours = 24
max_subjects = 1
max_window_minutes = 60
"#;

/// The policy section that allows searches by phone number or IP address, if both committees
/// approve.
const SEARCH: &str = r#"
[search]
kinds = ["phone", "ip"]
max_minutes = 60
"#;

/// Returns the country code and name of every authority.
pub fn authorities() -> impl Iterator<Item = (&'static str, &'static str)> + Clone {
    JURISDICTIONS
        .iter()
        .map(|(jurisdiction, _, authority)| (*jurisdiction, *authority))
        .chain([(DRILLED, DRILL), (DRILLED, PRIVACY_OFFICE)])
}

/// Returns the policy with which [`ABROAD`] answers its own `authority` and those of [`SEARCHED`].
pub(crate) fn policy_abroad(authority: &str) -> String {
    let own = |code: &str| format!("jurisdiction = \"{code}\"");
    let forums = "forums = [";
    let listed = "authorities = [";
    policy(SEARCHED, authority)
        .replacen(&own(SEARCHED), &own(ABROAD), 1)
        .replacen(forums, &format!("{forums}\"{ABROAD}\", "), 1)
        .replacen(listed, &format!("{listed}\"{authority}\", "), 1)
}

/// Returns the text of the policy for the jurisdiction `code`, in which `authority` may issue
/// orders.
pub(super) fn policy(code: &str, authority: &str) -> String {
    if code == DRILLED {
        let listed = "authorities = [";
        let (court, _) = MAILING_COURT;
        let drills =
            format!("{listed}\"{DRILL}\", \"{PRIVACY_OFFICE}\", \"{NEW_COURT}\", \"{court}\", ");
        let european = EUROPEAN
            .replacen(listed, &drills, 1)
            .replacen("# registered =", "registered =", 1)
            .replacen("# accepts_seals", "accepts_seals", 1)
            .replace("# emergency_", "emergency_");

        let start = SUBJECT_ACCESS
            .find("\n[instruments.")
            .expect("the sample has an instrument");
        return european + &SUBJECT_ACCESS[start..] + DRILLS + SEARCH;
    }

    format!(
        r#"jurisdiction = "{code}"
version = 1
in_force = "2026-01-01T00:00:00Z"
illustrative = "for a development cluster; not legal advice and no state's law"
sources = ["docs/reference/legal-process.md"]
rules = ["R01", "R03", "R08", "R14", "R15", "R16", "R17", "R18", "R26", "R28", "R29", "R30"]
kinds = ["phone", "ip"]

[quorum]
workflow = 2
legal-review = 2

[limits]
max_subjects = 5
max_window_minutes = 528480
max_records = 100000
last_address = "identification"

{RETENTION}
[reach]
forums = ["{code}"]
authorities = ["{authority}"]
"#
    )
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_policy::Policy;

    use super::*;

    #[test]
    fn every_jurisdiction_keeps_numbers_while_they_are_in_use() {
        for (code, _, authority) in JURISDICTIONS {
            let policy = Policy::parse(&policy(code, authority)).unwrap();
            assert!(policy.statement().terms.keeps_numbers_in_use(), "{code}");
        }
    }

    #[test]
    fn the_drilled_policy_is_the_shipped_one_and_knows_drills() {
        let shipped = Policy::parse(EUROPEAN).unwrap();
        let drilled = Policy::parse(&policy(DRILLED, "nobody")).unwrap();
        let drill = DRILL.parse().unwrap();
        assert!(drilled.reach().authorities.contains(&drill));
        assert!(shipped.search().is_none(), "off unless somebody wants it");
        assert!(drilled.search().is_some());
        assert!(shipped.reach().registered.is_empty() && !drilled.reach().registered.is_empty());

        let shipped = shipped.law().unwrap();
        let drilled = drilled.law().unwrap();
        assert!(drilled.instruments.contains_key(&drill));
        assert!(drilled.accepts_call_backs() && shipped.accepts_call_backs());

        let european = "european-production-order".parse().unwrap();
        for (law, is_on) in [(drilled, true), (shipped, false)] {
            let instrument = &law.instruments[&european];
            assert_eq!(instrument.emergency_by_seal, is_on);
            assert_eq!(instrument.emergency_by_call_back, is_on);
            assert_eq!(instrument.emergency_for_victims, is_on);
        }

        assert_eq!(drilled.instruments.len(), shipped.instruments.len() + 2);
        assert!(drilled.is_own_office(&PRIVACY_OFFICE.parse().unwrap()));
    }
}
