//! Counts the records that go to the edge's fallback jurisdiction, and explains why they do.

use std::collections::BTreeSet;

use bailiwick_api::edge::{CustodyBasis, RecordInput};
use bailiwick_client::normalise::parse_phone;
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::plain;
use serde::Serialize;

/// The records in the jurisdiction that the edge's configuration calls `unknown`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Fallback {
    /// Their number.
    #[serde(rename = "fallback")]
    records: u64,
    /// How many of them are from a country that the cluster does not serve.
    #[serde(rename = "fallback_unserved")]
    unserved: u64,
    /// Those countries.
    #[serde(rename = "fallback_countries")]
    countries: BTreeSet<Jurisdiction>,
    /// How many of them have only a phone number that is in no numbering plan.
    #[serde(rename = "fallback_unplanned")]
    unplanned: u64,
}

impl Fallback {
    /// Counts a record if the edge has placed it on a `basis` that leads to the fallback.
    pub(super) fn add(&mut self, basis: Option<CustodyBasis>, record: &RecordInput) {
        match basis {
            None | Some(CustodyBasis::Residence | CustodyBasis::PhoneRegion) => return,
            Some(CustodyBasis::Unknown) => {}
            Some(CustodyBasis::Unplanned) => self.unplanned += 1,
            Some(CustodyBasis::Unserved) => {
                self.unserved += 1;
                self.countries.extend(country(record));
            }
        }
        self.records += 1;
    }

    /// Adds the records of another batch.
    pub(super) fn merge(&mut self, other: &Self) {
        self.records += other.records;
        self.unserved += other.unserved;
        self.unplanned += other.unplanned;
        self.countries.extend(&other.countries);
    }

    /// Returns each reason that applies, with its number of records.
    pub fn reasons(&self) -> Vec<(u64, String)> {
        let countries: Vec<&str> = self.countries.iter().map(Jurisdiction::as_str).collect();
        let mut reasons = vec![
            (
                self.unserved,
                format!("the cluster has no policy for {}", countries.join(", ")),
            ),
            (
                self.unplanned,
                "they have no residence, and their phone numbers are in no numbering plan".into(),
            ),
            (
                self.records - self.unserved - self.unplanned,
                "no residence or phone number places them".into(),
            ),
        ];
        reasons.retain(|(records, _)| *records > 0);
        reasons
    }
}

/// Returns the country that a record's residence shows, or else its phone number.
fn country(record: &RecordInput) -> Option<Jurisdiction> {
    match record.residence.as_deref().map(plain) {
        None | Some("") => {
            parse_phone("phone", &record.phone.as_ref()?.number)
                .ok()?
                .region
        }
        Some(residence) => residence.to_ascii_uppercase().parse().ok(),
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::edge::PhoneInput;

    use super::*;

    #[test]
    fn each_reason_has_its_own_count() {
        let mut all = Fallback::default();
        for (basis, residence, number) in [
            (CustodyBasis::Residence, Some("FR"), "+33199001201"),
            (CustodyBasis::Unserved, Some("us"), "+33199001201"),
            (CustodyBasis::Unserved, Some("US"), "+12025550142"),
            (CustodyBasis::Unserved, None, "+493023125102"),
            (CustodyBasis::Unknown, None, "+88812345678"),
        ] {
            let record = RecordInput {
                id: None,
                account: "a".to_owned(),
                residence: residence.map(str::to_owned),
                phone: Some(PhoneInput {
                    number: number.to_owned(),
                    confirmed_at: "2026-12-21T08:00:00Z".to_owned(),
                }),
                ip: None,
            };
            let mut batch = Fallback::default();
            batch.add(Some(basis), &record);
            all.merge(&batch);
        }

        let expected = [
            (3, "the cluster has no policy for DE, US".to_owned()),
            (1, "no residence or phone number places them".to_owned()),
        ];
        assert_eq!(all.reasons(), expected);
    }
}
