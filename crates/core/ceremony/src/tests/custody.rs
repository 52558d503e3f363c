//! Tests which jurisdiction keeps each country's records, and what a change of that leaves behind.

use super::*;
use crate::configuration::{Generator, Paths};

const KEEPS: &str = "unserved = 'unknown'\n";

/// Returns the provider's bundle with these jurisdictions and settings.
fn bundle(jurisdictions: &str, settings: &str) -> Result<Bundle, CeremonyError> {
    let mut provider = TestOrganisation::provider();
    let mut counsel = TestOrganisation::counsel();
    for code in jurisdictions.split(' ') {
        provider.serve(code);
    }
    provider.accept(&counsel.publish_roster());
    provider.own_files.settings = settings.to_owned();
    Ok(provider.publish()?.bundle.unwrap())
}

fn edge_configuration(bundle: &Bundle) -> toml::Table {
    let path = std::path::PathBuf::new;
    let paths = Paths {
        data: path(),
        unpacked: path(),
        identity_key: path(),
        encryption_key: path(),
        wrapping_key: path(),
        tls_key: path(),
        own_certificate: path(),
    };
    let generator = Generator {
        bundle,
        member: bundle.own.member(&name("edge-1")).unwrap(),
        paths: &paths,
    };
    generator.configuration().unwrap()
}

#[test]
fn the_settings_on_custody_reach_the_edge() {
    let earlier = "[[earlier_custody]]\ncountry = 'BR'\nkept_in = 'FR'\nuntil = 60";
    let territories = "territories = { RE = 'FR' }";
    for (settings, expected) in [
        (String::new(), "unknown = 'FR'".to_owned()),
        (KEEPS.to_owned(), format!("{KEEPS}unknown = 'FR'")),
        (
            format!("{KEEPS}[edge]\nunserved = 'refuse'\nunknown = 'BR'\n{territories}\n{earlier}"),
            format!("unserved = 'refuse'\nunknown = 'BR'\n{territories}\n{earlier}"),
        ),
    ] {
        let bundle = bundle("FR BR", &settings).unwrap();
        let mut generated = edge_configuration(&bundle);
        let keys = ["unknown", "unserved", "territories", "earlier_custody"];
        generated.retain(|key, _| keys.contains(&key));
        assert_eq!(generated, expected.parse::<toml::Table>().unwrap());
        assert!(bundle.has_settings_of(&bundle.own_files().unwrap()));
    }
}

#[test]
fn the_settings_on_concealment_of_an_earlier_release_reach_no_edge() {
    let settings = "[edge]\nconceal_addresses = false\nconceal_numbers = true";
    let generated = edge_configuration(&bundle("FR", settings).unwrap());
    assert!(generated.keys().all(|key| !key.contains("conceal")));
}

#[test]
fn the_table_of_an_earlier_release_gets_no_further_key() {
    for text in ["conceal_addresses = true", "conceal_addresses = false"] {
        let services = bundle("FR", &format!("[edge]\n{text}")).unwrap().services;
        assert_eq!(
            toml::to_string(&services).unwrap(),
            format!("[edge]\n{text}\n")
        );
    }
}

#[test]
fn settings_that_name_the_wrong_jurisdiction_are_refused() {
    for (settings, reason) in [
        ("unserved = 'keep'", "unserved: unknown variant `keep`"),
        ("edge.unknown = 'DE'", "`unknown` names DE"),
        ("edge.territories.PR = 'US'", "gives PR to US"),
        ("edge.territories.BR = 'FR'", "has BR, which has a policy"),
        ("[[earlier_custody]]\nkept_in = 'DE'", "names DE"),
    ] {
        let error = bundle("FR BR", settings).unwrap_err().to_string();
        assert!(error.contains(reason), "{settings}: {error}");
    }
}

#[test]
fn every_change_of_a_countrys_custody_is_found() {
    let foreign = "store_foreign_numbers = true\n";
    let once = "[[earlier_custody]]\nkept_in = 'FR'";
    let puerto_rico = format!("{KEEPS}edge.territories.PR = 'US'");
    let reunion = "edge.territories.RE = 'FR'";

    let moved = format!("{KEEPS}edge.unknown = 'BE'");
    for (before, after, expected) in [
        (("FR", KEEPS), ("FR BE", KEEPS), "BE:FR"),
        (("FR BE", KEEPS), ("FR BE", KEEPS), ""),
        // France has never accepted Belgian records.
        (("FR", ""), ("FR BE", KEEPS), ""),
        (("FR BE", foreign), ("FR BE DE", foreign), ""),
        (("FR", foreign), ("FR BE", foreign), "*:FR BE:FR"),
        (("FR", KEEPS), ("FR", ""), "*:FR"),
        (("FR", once), ("FR BE", once), "BE:FR"),
        (("FR", reunion), ("FR RE", ""), "RE:FR"),
        (("FR", KEEPS), ("FR", &format!("{KEEPS}{reunion}")), ""),
        (("FR US", KEEPS), ("FR US", &puerto_rico), "PR:FR"),
        (("FR US", &puerto_rico), ("FR US", KEEPS), "PR:US"),
        (("FR BE", KEEPS), ("FR BE", &moved), "*:FR"),
        // A jurisdiction that is removed has no records left.
        (("FR BE", KEEPS), ("FR", KEEPS), ""),
    ] {
        let [old, new] = [before, after].map(|(codes, settings)| bundle(codes, settings).unwrap());
        let left = new.custodies_left_since(&old);
        let found: Vec<String> = left
            .iter()
            .map(|earlier| {
                let country = earlier.country.map_or("*".to_owned(), |it| it.to_string());
                format!("{country}:{}", earlier.kept_in)
            })
            .collect();
        assert_eq!(found.join(" "), expected, "{before:?} to {after:?}");

        let tables: String = left.iter().map(|earlier| earlier.to_settings()).collect();
        let completed = bundle(after.0, &format!("{}{tables}", after.1)).unwrap();
        assert!(completed.custodies_left_since(&old).is_empty());
    }
}
