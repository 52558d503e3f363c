//! Decides which regions each jurisdiction gets from the `--region` options of `org admit`.

use std::collections::{BTreeMap, BTreeSet};
use std::str::FromStr;

use bailiwick_ceremony::ServedJurisdiction;
use bailiwick_types::{Jurisdiction, Region};

/// One `--region`: either `DE=eu`, or only `eu`.
#[derive(Clone, Debug)]
pub struct RegionOption {
    jurisdiction: Option<Jurisdiction>,
    region: Region,
}

impl FromStr for RegionOption {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let (jurisdiction, region) = match text.split_once('=') {
            Some((code, region)) => (Some(code.parse()?), region),
            None => (None, text),
        };
        Ok(Self {
            jurisdiction,
            region: region.parse()?,
        })
    }
}

/// Returns the regions of each jurisdiction to which the options apply. `admitted` has the
/// jurisdictions of the command's policies, and `served` those of the roster.
///
/// A region without a code applies to all policies, so it is refused where that may not be
/// intended.
pub(super) fn assign(
    options: &[RegionOption],
    admitted: &[Jurisdiction],
    served: &[ServedJurisdiction],
) -> Result<BTreeMap<Jurisdiction, Vec<Region>>, String> {
    let entry_of = |code: Jurisdiction| served.iter().find(|entry| entry.code == code);
    let has_codes = options.iter().any(|option| option.jurisdiction.is_some());
    let distinct: BTreeSet<&Region> = options.iter().map(|option| &option.region).collect();
    let is_ambiguous = admitted.len() > 1 && distinct.len() > 1;

    let mut assigned: BTreeMap<Jurisdiction, Vec<Region>> = BTreeMap::new();
    for option in options {
        let region = &option.region;
        let codes = match option.jurisdiction {
            Some(code) if admitted.contains(&code) || entry_of(code).is_some() => vec![code],
            Some(code) => {
                return Err(format!(
                    "--region names {code}, which has no --policy and is not in your roster"
                ));
            }
            None if has_codes || is_ambiguous || admitted.is_empty() => {
                return Err(format!(
                    "--region {region} does not say which jurisdiction it is for"
                ));
            }
            None => admitted.to_vec(),
        };

        for &code in &codes {
            let is_changed = entry_of(code)
                .is_some_and(|entry| entry.regions.iter().collect::<BTreeSet<_>>() != distinct);
            if codes.len() > 1 && is_changed {
                return Err(format!(
                    "--region {region} applies to every policy, and would change the regions of {code}"
                ));
            }

            let regions = assigned.entry(code).or_default();
            if !regions.contains(region) {
                regions.push(region.clone());
            }
        }
    }

    Ok(assigned)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    fn words<T: FromStr<Err: std::fmt::Debug>>(text: &str) -> Vec<T> {
        text.split_whitespace()
            .map(|word| word.parse().unwrap())
            .collect()
    }

    /// Assigns regions for a roster that has FR in `eu`, and writes the result as options.
    fn outcome(policies: &str, regions: &str) -> Result<String, String> {
        let france = ServedJurisdiction {
            code: "FR".parse().unwrap(),
            regions: words("eu"),
            replicas: 3,
            partitions: 1,
            policy: String::new(),
        };
        let pairs: Vec<String> = assign(&words(regions), &words(policies), &[france])?
            .iter()
            .flat_map(|(code, regions)| regions.iter().map(move |name| format!("{code}={name}")))
            .collect();
        Ok(pairs.join(" "))
    }

    #[test]
    fn each_jurisdiction_gets_only_its_own_regions() {
        for (policies, regions, expected) in [
            ("DE US", "US=us DE=eu DE=ch", "DE=eu DE=ch US=us"),
            ("FR US", "US=us", "US=us"),
            ("", "FR=ch", "FR=ch"),
            ("DE", "eu ch", "DE=eu DE=ch"),
            ("FR", "ch", "FR=ch"),
            ("DE FR", "eu eu", "DE=eu FR=eu"),
            ("DE FR", "", ""),
        ] {
            assert_eq!(outcome(policies, regions).unwrap(), expected);
        }
    }

    #[test]
    fn a_region_that_may_belong_to_another_policy_is_refused() {
        for (policies, regions, reason) in [
            ("DE US", "eu us", "does not say which"),
            ("DE US", "US=us us", "does not say which"),
            ("", "eu", "does not say which"),
            ("FR US", "us", "would change the regions of FR"),
            ("DE", "DK=eu", "names DK"),
        ] {
            let error = outcome(policies, regions).unwrap_err();
            assert!(error.contains(reason), "{regions}: {error}");
        }
    }
}
