//! Finds problems in a trust file that is syntactically valid. It reports entries that would
//! prevent records from being encrypted, and approvers or reviewers who have left one jurisdiction
//! but not another. Given a profile, it also reports the cluster's key certificates that the file
//! would not accept.

use std::collections::BTreeMap;
use std::path::Path;

use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::{TrustRoster, TrustedMember};
use bailiwick_envelope::departed_members::{
    FormerMember, members_without_reviewers, unknown_members,
};
use bailiwick_envelope::passkey::is_for_development;
use bailiwick_release_checks::{JurisdictionTrust, TrustFile};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Name, Role};

use crate::caller::Caller;
use crate::key::sealing_keys::SealingKeys;

/// A jurisdiction with its current and former approvers, as a trust file lists them.
pub(crate) type Members<'a> = (Jurisdiction, &'a TrustRoster, &'a [FormerMember]);

fn people(trust: &JurisdictionTrust) -> Members<'_> {
    (trust.jurisdiction(), trust.roster(), trust.former())
}

/// Returns the reasons why no records could be encrypted with this trust file, regardless of the
/// cluster's key certificates.
pub fn sealing_obstacles(trust: &TrustFile) -> Vec<String> {
    let of = |(jurisdiction, roster, former): Members<'_>| {
        members_without_reviewers(roster, former)
            .into_iter()
            .map(move |line| format!("{jurisdiction}: {line}"))
    };
    trust.jurisdictions().map(people).flat_map(of).collect()
}

/// Returns warnings about settings that are allowed but probably mistakes.
pub fn warnings(trust: &TrustFile) -> Vec<String> {
    let without_voters = trust
        .jurisdictions()
        .filter(|section| section.voters().is_empty())
        .map(|section| {
            let jurisdiction = section.jurisdiction();
            format!(
                "{jurisdiction}: `voters` is missing: an approver that uses this file cannot follow the \
                 log, confirm sessions or release records"
            )
        });

    let without_wait = trust
        .jurisdictions()
        .filter(|section| section.second_look().duration().is_zero() && !is_for_development(section.origin()))
        .map(|section| {
            let jurisdiction = section.jurisdiction();
            format!(
                "{jurisdiction}: `second_look` is 0 minutes: if a page tricks a reviewer into signing a wrong \
                 decision, the records are released before anybody can take it back"
            )
        });

    let without_budget = trust
        .jurisdictions()
        .filter(|section| section.budget().orders.allows_none())
        .map(|section| {
            let jurisdiction = section.jurisdiction();
            format!(
                "{jurisdiction}: the budget of orders is missing or 0: an approver that uses this file never \
                 releases records for an order; set the limits in `[jurisdictions.budget.orders]`"
            )
        });

    let people: Vec<Members<'_>> = trust.jurisdictions().map(people).collect();
    without_voters
        .chain(without_budget)
        .chain(without_wait)
        .chain(partial_departures(&people))
        .collect()
}

/// Returns a warning for each audit log whose origin is reserved for development clusters.
pub fn development_logs(trust: &TrustFile) -> Vec<String> {
    trust
        .jurisdictions()
        .filter(|section| is_for_development(section.origin()))
        .map(|section| {
            format!(
                "{}: the log's name, {}, is for development clusters, in which passkeys also count on pages \
                 without TLS: use a name under your own domain",
                section.jurisdiction(),
                section.origin()
            )
        })
        .collect()
}

fn members(roster: &TrustRoster) -> impl Iterator<Item = &TrustedMember> {
    let members = |role: Role| roster.committee(role).members.iter();
    Role::ALL.into_iter().flat_map(members)
}

/// Returns a warning for each approver or reviewer who has left one jurisdiction but is still
/// listed in another. This is easy to miss, because each jurisdiction has its own roster.
pub(crate) fn partial_departures(all: &[Members<'_>]) -> Vec<String> {
    let mut lines = Vec::new();
    for (jurisdiction, roster, former) in all {
        let elsewhere = |stays: &dyn Fn(&TrustRoster) -> bool| {
            let codes: Vec<&str> = all
                .iter()
                .filter(|(other, ..)| other != jurisdiction)
                .filter(|(_, roster, _)| stays(roster))
                .map(|(other, ..)| other.as_str())
                .collect();
            (!codes.is_empty()).then(|| codes.join(", "))
        };

        let mut tell = |who: &Name, why: &str, others: Option<String>| {
            lines.extend(others.map(|others| {
                format!(
                    "{who} has left the committees of {jurisdiction} ({why}), but this file still lists \
                     them in {others}"
                )
            }));
        };

        for departed in *former {
            let why = departed.departure.as_str();
            let has_left = departed.has_left(roster);
            if has_left {
                let sits =
                    |roster: &TrustRoster| members(roster).any(|m| m.identity == departed.identity);
                tell(&departed.name, why, elsewhere(&sits));
            }

            // If an approver was merely lost or retired, its reviewers continue with the successor.
            if has_left && !departed.departure.lowers_the_threshold() {
                continue;
            }

            for gone in &departed.reviewers {
                let decides = |roster: &TrustRoster| is_reviewer_key(roster, &gone.key);
                tell(&gone.person, why, elsewhere(&decides));
            }
        }
    }

    // A person who has both a key file and a passkey would otherwise be listed twice.
    lines.dedup();
    lines
}

/// Returns a reminder that names the other jurisdictions that the same approvers have left, because
/// each roster must be changed separately.
pub(crate) fn departures_elsewhere(
    trust: &bailiwick_client::TrustFile,
    jurisdiction: Jurisdiction,
) -> Option<String> {
    let gone = |section: &bailiwick_client::JurisdictionTrust| -> BTreeMap<IdentityKey, Name> {
        section
            .former
            .iter()
            .filter(|left| left.has_left(&section.roster))
            .map(|left| (left.identity, left.name.clone()))
            .collect()
    };

    let here = gone(trust.jurisdiction(jurisdiction)?);
    let same: Vec<String> = trust
        .jurisdictions
        .iter()
        .filter(|section| section.jurisdiction != jurisdiction)
        .filter_map(|section| {
            let names: Vec<String> = gone(section)
                .into_iter()
                .filter(|(identity, _)| here.contains_key(identity))
                .map(|(_, name)| name.to_string())
                .collect();
            (!names.is_empty()).then(|| format!("{} ({})", section.jurisdiction, names.join(", ")))
        })
        .collect();

    (!same.is_empty()).then(|| {
        format!(
            "This changes {jurisdiction} only. The trust file says that the same members have left \
             other jurisdictions: repeat `roster propose`, `sign` and `apply` there, with \
             --jurisdiction: {}.",
            same.join(", ")
        )
    })
}

fn is_reviewer_key(roster: &TrustRoster, key: &IdentityKey) -> bool {
    members(roster)
        .flat_map(|member| &member.reviewers)
        .any(|reviewer| reviewer.key == *key)
}

/// The result of comparing a trust file with the cluster's key certificates.
#[derive(Debug, Default)]
pub struct Comparison {
    /// The certified approvers that the file does not list. A user of this file cannot open records
    /// that were encrypted to them.
    pub unknown: Vec<String>,
    /// Remarks on the consequences of differences between the trust file and the key certificates,
    /// and on comparisons that could not be made.
    pub notes: Vec<String>,
}

/// Compares a trust file with the certificates of the cluster that a profile names.
pub async fn compare(profile: &Path, trust: &TrustFile) -> Comparison {
    let mut compared = Comparison::default();
    if let Err(failure) = compare_all(profile, trust, &mut compared).await {
        let why = format!("{}: {}", failure.what, failure.why);
        compared.notes.push(format!(
            "not compared with the cluster's key certificates: {why}"
        ));
    }
    compared
}

async fn compare_all(
    profile: &Path,
    trust: &TrustFile,
    compared: &mut Comparison,
) -> Result<(), Failure> {
    let operator = Caller::load(profile)?.operator();
    let now = bailiwick_client::now();
    for (jurisdiction, roster, former) in trust.jurisdictions().map(people) {
        let certificates = operator
            .all_certificates(jurisdiction)
            .await
            .or_fail(format!("could not read the certificates of {jurisdiction}"))?;
        compared.unknown.extend(
            certificates
                .valid
                .iter()
                .map(|logged| &logged.certificate.body)
                .filter(|body| body.periods.iter().any(|period| now < period.erase_by))
                .flat_map(|body| unknown_members(body, roster, former))
                .map(|stranger| format!("{jurisdiction}: {stranger}")),
        );

        let seals = |roster| SealingKeys::new(&certificates, roster).at(now).is_some();
        if seals(None) && !seals(Some(roster)) {
            compared.notes.push(format!(
                "{jurisdiction}: the current keys were made for different members than this file lists. \
                 Once approvers and edges use this file, nothing is sealed until `bailiwick key \
                 rotate` has made new keys"
            ));
        }
    }

    // The same approver is usually missing from several certificates.
    compared.unknown.sort();
    compared.unknown.dedup();
    Ok(())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    const SAMPLE: &str = include_str!("../../../../config/trust.toml");
    /// Public keys without a private key.
    const FIRST: &str = "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c";
    const SECOND: &str = "fc51cd8e6218a1a38da47ed00230f0580816ed13ba3303ac5deb911548908025";

    /// Builds a `former` entry for the first slot of the legal-review committee, in the form in
    /// which it is written by hand.
    fn entry(identity: &str, reviewers: &str, why: &str) -> String {
        format!(
            "\n\
             [[jurisdictions.former]]\n\
             role = \"legal-review\"\n\
             slot = 1\n\
             name = \"legal-1\"\n\
             organisation = \"outside-counsel\"\n\
             identity = \"{identity}\"\n\
             reviewers = {reviewers}\n\
             departure = \"{why}\"\n"
        )
    }

    #[test]
    fn a_log_with_a_name_for_development_is_named() {
        let said = |text: &str| development_logs(&TrustFile::parse(text).unwrap());
        let told = said(SAMPLE);
        assert_eq!(told.len(), 1, "{told:?}");
        assert!(told[0].starts_with("FR: the log's name, bailiwick.example/FR"));
        let owned = SAMPLE.replace("bailiwick.example/FR", "log.example.org/FR");
        assert_eq!(said(&owned), Vec::<String>::new());
    }

    #[test]
    fn a_file_without_a_budget_of_orders_is_named() {
        let without: Vec<&str> = SAMPLE
            .lines()
            .filter(|line| !line.contains("_per_authority_day"))
            .collect();
        let told = warnings(&TrustFile::parse(&without.join("\n")).unwrap());
        assert_eq!(told.len(), 1, "{told:?}");
        assert!(told[0].starts_with("FR: the budget of orders is missing or 0"));
    }

    #[test]
    fn a_file_without_a_second_look_is_named() {
        let said = |text: &str| warnings(&TrustFile::parse(text).unwrap());
        let at_once = SAMPLE.replace("minutes = 10", "minutes = 0");
        assert_eq!(said(&at_once), Vec::<String>::new());
        let owned = at_once.replace("bailiwick.example/FR", "log.example.org/FR");
        let told = said(&owned);
        assert_eq!(told.len(), 1, "{told:?}");
        assert!(told[0].starts_with("FR: `second_look` is 0 minutes"));
    }

    #[test]
    fn an_entry_that_names_nobody_would_stop_all_sealing() {
        let parse = |text: &str| TrustFile::parse(text).unwrap();
        assert_eq!(sealing_obstacles(&parse(SAMPLE)), Vec::<String>::new());
        let guess = format!("{SAMPLE}{}", entry(FIRST, "[]", "lost"));
        let found = sealing_obstacles(&parse(&guess));
        assert_eq!(found.len(), 1, "{found:?}");

        let names = "FR: former, legal-review slot 1: `reviewers` of legal-1 is empty";
        assert!(found[0].starts_with(names), "{found:?}");
        let zoe = format!("[{{ person = \"zoe\", key = \"{SECOND}\" }}]");
        let whole = format!("{SAMPLE}{}", entry(FIRST, &zoe, "lost"));
        assert_eq!(sealing_obstacles(&parse(&whole)), Vec::<String>::new());

        let dora = SAMPLE
            .lines()
            .find(|line| line.contains("\"dora\""))
            .unwrap();
        let nobody = SAMPLE.replace(dora, "");
        let found = sealing_obstacles(&parse(&nobody));
        assert!(
            found[0].starts_with("FR: roster, legal-review slot 1"),
            "{found:?}"
        );
    }

    /// The reviewer `dora` leaves `legal-1` in France, but the entry for Germany is not updated.
    #[test]
    fn departed_reviewer_still_listed_elsewhere_is_reported() {
        let dora = SAMPLE
            .lines()
            .find(|line| line.contains("\"dora\""))
            .unwrap();
        let legal_1 = "470174c0d4d1918d463237305c4e1eb2c987e9332ce033497aa8c0c4e8ebb5cb";
        let left = entry(
            legal_1,
            &format!("[{}]", dora.trim().trim_end_matches(',')),
            "retired",
        );

        let ines = format!("  {{ person = \"ines\", key = \"{FIRST}\" }},");
        let france = SAMPLE.replace(dora, &ines) + &left;
        let germany = |text: &str| {
            text.replace("\"FR\"", "\"DE\"")
                .replace("example/FR", "example/DE")
        };

        let said = |text: &str| warnings(&TrustFile::parse(text).unwrap());
        assert_eq!(
            said(&format!("{france}\n{}", germany(SAMPLE))),
            ["dora has left the committees of FR (retired), but this file still lists them in DE"]
        );
        assert_eq!(
            said(&format!("{france}\n{}", germany(&france))),
            Vec::<String>::new()
        );
    }

    #[test]
    fn a_change_of_roster_names_the_other_jurisdictions() {
        let zoe = format!("[{{ person = \"zoe\", key = \"{SECOND}\" }}]");
        let france = format!("{SAMPLE}{}", entry(FIRST, &zoe, "lost"));
        let germany = france
            .replace("\"FR\"", "\"DE\"")
            .replace("example/FR", "example/DE");
        let said = |text: &str| {
            let trust: bailiwick_client::TrustFile = toml::from_str(text).unwrap();
            departures_elsewhere(&trust, "FR".parse().unwrap())
        };
        assert_eq!(said(&france), None);
        let both = said(&format!("{france}\n{germany}")).unwrap();
        assert!(both.starts_with("This changes FR only."), "{both}");
        assert!(both.ends_with("--jurisdiction: DE (legal-1)."), "{both}");
    }
}
