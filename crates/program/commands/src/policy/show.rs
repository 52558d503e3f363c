//! `bailiwick policy show|check`: displays a policy field by field, and checks that it can permit
//! any request at all.

use std::path::Path;

use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_policy::difference::values;
use bailiwick_policy::law::CategoryTerms;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_policy::{Policy, RuleId, Search};
use bailiwick_types::Category;
use serde::Serialize;

use super::load;
use crate::output::Output;
use crate::setup::check_new_retention;

/// The suffix shown after a value that the policy lists as unverified.
const MARK: &str = " (unverified)";

/// A table row that describes one field of a policy.
#[derive(Serialize)]
struct PolicyField {
    field: String,
    value: String,
    unverified: bool,
}

/// Shows a policy.
///
/// # Errors
/// [`Failure`] (usage) when the file is not a policy.
pub(super) fn run(path: &Path, output: Output) -> Result<(), Failure> {
    let (text, policy) = load(path)?;
    let table: toml::Table = text
        .parse()
        .map_err(|error: toml::de::Error| Failure::file(path, &error))?;
    let mut shown = fields(&policy, table);
    shown.push(PolicyField {
        field: "digest".to_owned(),
        value: policy.digest().to_string(),
        unverified: false,
    });

    output.list(
        &shown,
        &[
            ("field", |row| row.field.clone()),
            ("value", |row| {
                let mark = if row.unverified { MARK } else { "" };
                format!("{}{mark}", row.value)
            }),
        ],
    );

    if let Some(notice) = policy.illustrative() {
        output.say(&format!("\nILLUSTRATIVE: {notice}"));
    }

    Ok(())
}

/// Lists the fields of a policy file, plus the search limit that applies by default if the file
/// omits it.
fn fields(policy: &Policy, mut table: toml::Table) -> Vec<PolicyField> {
    if let Some((search, toml::Value::Table(section))) =
        policy.search().zip(table.get_mut("search"))
    {
        section.insert("max_people".to_owned(), search.max_people.into());
    }

    table.remove("unverified");
    let is_unverified = |field: &str| {
        policy.unverified().iter().any(|mark| {
            let rest = field.strip_prefix(mark.as_str());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    };
    let mut shown: Vec<PolicyField> = values("", &toml::Value::Table(table))
        .into_iter()
        .map(|(field, value)| PolicyField {
            unverified: is_unverified(&field),
            field,
            value,
        })
        .collect();
    shown.extend(policy.search().map(|search| PolicyField {
        field: "search".to_owned(),
        value: search_in_words(search),
        unverified: false,
    }));

    shown
}

/// Describes how an order may identify a subject in a search, and how many people it may match.
fn search_in_words(search: &Search) -> String {
    let minutes = search.max_minutes;
    let ways: Vec<String> = search
        .kinds
        .iter()
        .map(|kind| match kind {
            Category::Phone => "a phone number".to_owned(),
            Category::Ip => format!("an IP address and a time window of at most {minutes} minutes"),
        })
        .collect();
    let people = match search.max_people {
        1 => "must match exactly one person".to_owned(),
        most => format!("may match up to {most} people"),
    };
    let ways = ways.join(", or by ");
    format!("an order can identify somebody by {ways}, which {people}")
}

/// Checks a policy beyond its syntax: a valid file may still permit nothing.
///
/// # Errors
/// [`Failure`] (usage) when the file is not a policy, (refused) when it can never permit anything,
/// or does not state its retention.
pub(super) fn check(path: &Path, output: Output) -> Result<(), Failure> {
    let (_, policy) = load(path)?;
    let blocks = missing_elements(&policy);
    if !blocks.is_empty() {
        return Err(Failure::refused(
            format!("{} permits nothing", path.display()),
            format!("it lacks {}", blocks.join("; ")),
            "add what is missing, or leave it as it is to refuse everything",
        ));
    }

    check_new_retention(&policy).map_err(|why| {
        let what = format!("{} cannot be put into force", path.display());
        Failure::refused(what, why, "correct `retention`")
    })?;

    output.fields(&[
        ("file", path.display().to_string()),
        ("jurisdiction", policy.jurisdiction().to_string()),
        ("version", policy.version().to_string()),
        ("in force", policy.in_force().to_string()),
        ("digest", policy.digest().to_string()),
        (
            "instruments",
            policy
                .law()
                .map_or(0, |law| law.instruments.len())
                .to_string(),
        ),
        (
            "searches",
            policy.search().map_or_else(
                || "none; an order must name accounts".to_owned(),
                search_in_words,
            ),
        ),
        ("phone numbers", number_retention(&policy)),
        ("unverified facts", policy.unverified().len().to_string()),
        (
            "illustrative",
            policy.illustrative().unwrap_or("no").to_owned(),
        ),
    ]);

    Ok(())
}

/// Describes when phone numbers are deleted under a policy, and the drawback of that rule.
fn number_retention(policy: &Policy) -> String {
    let describe = |terms: RetentionTerms| {
        let days = terms.phone.max;
        if terms.keeps_numbers_in_use {
            format!(
                "kept while the account has them, and deleted {days} days after they end. Their keys stay, so both \
                 committees together could still open a deleted number from an older backup"
            )
        } else {
            format!(
                "deleted {days} days after they were confirmed, even if the account still has the number"
            )
        }
    };
    policy
        .statement()
        .terms
        .retention
        .map(describe)
        .unwrap_or_default()
}

/// Lists the missing elements that prevent a policy from permitting any request.
fn missing_elements(policy: &Policy) -> Vec<String> {
    let demanded: &[RuleId] = match policy.law() {
        Some(_) => &RuleId::ALL,
        None => &RuleId::MANDATORY,
    };

    let missing = |rule: &&RuleId| !policy.rules().contains(rule) && !RuleId::ALWAYS.contains(rule);
    let mut blocks: Vec<String> = demanded
        .iter()
        .filter(missing)
        .map(|rule| format!("rule {rule}"))
        .collect();
    for (list, empty) in [
        ("any kind in kinds", policy.kinds().is_empty()),
        (
            "any forum in reach.forums",
            policy.reach().forums.is_empty() && policy.reach().european.is_empty(),
        ),
        (
            "any authority in reach.authorities",
            policy.reach().authorities.is_empty() && policy.reach().registered.is_empty(),
        ),
    ] {
        if empty {
            blocks.push(list.to_owned());
        }
    }

    if let Some(law) = policy.law() {
        let dead = |terms: &CategoryTerms| {
            terms.kinds.is_empty() || terms.purposes.is_empty() || terms.issuers.is_empty()
        };
        let usable = law.instruments.values().any(|instrument| {
            let reached = DataCategory::ALL
                .iter()
                .filter_map(|category| instrument.terms(*category));
            !instrument.legal_bases.is_empty()
                && !instrument.reach.is_empty()
                && !reached.clone().all(dead)
        });
        if !usable {
            blocks.push(
                "an instrument with legal bases, reach, kinds, purposes and issuers".to_owned(),
            );
        }
    }

    blocks
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    const EUROPEAN: &str = include_str!("../../../../../config/policies/EU.toml");

    #[test]
    fn the_check_states_when_numbers_are_deleted_and_what_keeping_them_costs() {
        let said = |text: &str| number_retention(&Policy::parse(text).unwrap());
        let kept = said(EUROPEAN);
        assert!(
            kept.contains("180 days after they end") && kept.contains("older backup"),
            "{kept}"
        );
        let lost = said(&EUROPEAN.replace("from = \"end\"", "from = \"confirmation\""));
        assert!(
            lost.starts_with("deleted 180 days after they were confirmed"),
            "{lost}"
        );
    }

    #[test]
    fn a_search_is_put_into_words() {
        let said = |kinds: &[Category], max_people| {
            search_in_words(&Search {
                kinds: kinds.iter().copied().collect(),
                max_minutes: 10,
                max_people,
            })
        };

        let address = "an IP address and a time window of at most 10 minutes";
        let expected = format!(
            "an order can identify somebody by a phone number, or by {address}, which must match \
             exactly one person"
        );
        assert_eq!(said(&Category::ALL, 1), expected);

        let expected =
            format!("an order can identify somebody by {address}, which may match up to 4 people");
        assert_eq!(said(&[Category::Ip], 4), expected);
    }

    #[test]
    fn max_people_is_shown_even_if_the_file_omits_it() {
        let said = |section: &str| {
            let text = format!("{EUROPEAN}{section}");
            let policy = Policy::parse(&text).unwrap();
            fields(&policy, text.parse().unwrap())
                .into_iter()
                .find(|row| row.field == "search.max_people")
                .map(|row| row.value)
        };
        assert_eq!(said(""), None);
        let section = "\n[search]\nkinds = [\"ip\"]\nmax_minutes = 10\n";
        let several = format!("{section}max_people = 4\n");
        for (section, most) in [(section, "1"), (&several[..], "4")] {
            assert_eq!(said(section).as_deref(), Some(most));
        }
    }
}
