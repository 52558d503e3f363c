//! Chooses the jurisdiction that keeps a record. The subject's residence decides first, then the
//! country of the phone number, and finally the jurisdiction configured as `unknown`. IP
//! geolocation is never used.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::edge::{CustodyBasis, FieldError};
use bailiwick_types::account::plain;
use bailiwick_types::{Jurisdiction, ParseJurisdictionError};
use serde::{Deserialize, Serialize};

use super::address::RangePolicy;
use super::phone::E164;
use super::{Code, fault};

/// How to treat a record whose jurisdiction the cluster does not serve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Unserved {
    /// Refuse the record.
    #[default]
    Refuse,
    /// Store the record in the jurisdiction configured as `unknown`.
    Unknown,
}

/// How to treat a phone number that is in no known numbering plan, either because its range is new
/// or because it does not exist.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unplanned {
    /// Refuse the number.
    Refuse,
    /// Accept the number if custody is clear, from the residence or from a calling code that only
    /// one country uses.
    #[default]
    WithCustody,
    /// Always accept the number. If custody is not clear, store it in the jurisdiction configured
    /// as `unknown`.
    Unknown,
}

/// The settings for validating records and choosing their jurisdiction.
#[derive(Clone, Debug, Default)]
pub struct Rules {
    /// The special address ranges to accept.
    pub ranges: RangePolicy,
    /// The jurisdictions that the cluster serves, according to the directory. An empty set serves
    /// none.
    pub served: BTreeSet<Jurisdiction>,
    /// The jurisdiction for subjects whose country follows neither from a residence nor from a
    /// phone number. This is where the provider is established. If it is not set, such records are
    /// refused.
    pub unknown: Option<Jurisdiction>,
    /// How to treat records of jurisdictions that are not served.
    pub unserved: Unserved,
    /// How to treat phone numbers that are in no known numbering plan.
    pub unplanned: Unplanned,
    /// Maps each territory that has its own country code to the state that keeps its records.
    pub territories: BTreeMap<Jurisdiction, Jurisdiction>,
}

/// A phone number's country, and whether the number is in a known numbering plan.
#[derive(Clone, Copy, Debug)]
pub(super) struct Origin {
    region: Option<Jurisdiction>,
    pub(super) is_planned: bool,
}

impl Origin {
    pub(super) fn from_number(number: &E164) -> Self {
        Self {
            region: number.region,
            is_planned: number.is_planned,
        }
    }
}

/// A record's custody jurisdiction, and the basis on which it was chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Custody {
    pub(super) jurisdiction: Jurisdiction,
    pub(super) basis: CustodyBasis,
    pub(super) territory: Option<Jurisdiction>,
    /// The country that the residence or the number shows.
    pub(super) country: Option<Jurisdiction>,
}

impl Rules {
    /// Chooses a record's custody jurisdiction from its residence and, for a phone record, the
    /// number's origin.
    pub(super) fn custody(
        &self,
        residence: Option<&str>,
        number: Option<Origin>,
    ) -> Result<Custody, FieldError> {
        let (named, field, basis) = match residence.map(plain) {
            None | Some("") => {
                let region = number.and_then(|number| number.region);
                (region, "phone.number", CustodyBasis::PhoneRegion)
            }
            Some(text) => (
                Some(parse_residence(text)?),
                "residence",
                CustodyBasis::Residence,
            ),
        };

        let is_unplanned = number.is_some_and(|number| !number.is_planned);
        if is_unplanned {
            self.check_unplanned(named.is_some())?;
        }

        let Some(named) = named else {
            return self.unknown(if is_unplanned {
                CustodyBasis::Unplanned
            } else {
                CustodyBasis::Unknown
            });
        };

        let state = self.territories.get(&named).copied();
        let jurisdiction = state.unwrap_or(named);
        if self.served.contains(&jurisdiction) {
            return Ok(Custody {
                jurisdiction,
                basis,
                territory: state.map(|_| named),
                country: Some(named),
            });
        }

        match self.unserved {
            Unserved::Refuse => {
                let message = format!("this cluster does not serve {jurisdiction}");
                Err(fault(field, Code::Unserved, &message))
            }
            Unserved::Unknown => Ok(Custody {
                country: Some(named),
                ..self.unknown(CustodyBasis::Unserved)?
            }),
        }
    }

    fn check_unplanned(&self, is_named: bool) -> Result<(), FieldError> {
        let message = match self.unplanned {
            Unplanned::Unknown => return Ok(()),
            Unplanned::WithCustody if is_named => return Ok(()),
            Unplanned::WithCustody => {
                "this number's range is in no numbering plan, and nothing else shows its country: \
                 give the subject's residence"
            }
            Unplanned::Refuse => "this number's range is in no numbering plan",
        };
        Err(fault("phone.number", Code::Unplanned, message))
    }

    fn unknown(&self, basis: CustodyBasis) -> Result<Custody, FieldError> {
        let Some(jurisdiction) = self.unknown else {
            let message = "neither the residence nor the number shows a jurisdiction, and no \
                           default is configured: give the subject's residence";
            return Err(fault("residence", Code::NoCustody, message));
        };
        if !self.served.contains(&jurisdiction) {
            let message = "this cluster does not serve the jurisdiction that is configured for \
                           unknown countries";
            return Err(fault("residence", Code::Unserved, message));
        }

        Ok(Custody {
            jurisdiction,
            basis,
            territory: None,
            country: None,
        })
    }
}

/// Parses an ISO 3166-1 alpha-2 code, in upper or lower case.
pub(super) fn parse_residence(text: &str) -> Result<Jurisdiction, FieldError> {
    use ParseJurisdictionError as Reason;
    // Nearly every code is in capitals already, and then needs no allocation.
    if let Ok(country) = text.parse() {
        return Ok(country);
    }

    let upper = text.to_ascii_uppercase();
    upper.parse().map_err(|reason: Reason| {
        let (code, message) = match (&reason, upper.as_str()) {
            (Reason::European, _) => (Code::EuropeanUnion, reason.to_string()),
            (Reason::UnitedKingdom, _) => (Code::UnitedKingdom, reason.to_string()),
            (Reason::Unassigned, "T1") => (Code::Unassigned, not_a_country("the Tor network")),
            (Reason::Unassigned, "XX" | "ZZ") => {
                (Code::Unassigned, not_a_country("an unknown place"))
            }
            (Reason::Unassigned, _) => {
                let message = "not a country's code: use one of ISO 3166-1 alpha-2, such as DE";
                (Code::Unassigned, message.to_owned())
            }
        };
        fault("residence", code, &message)
    })
}

/// Describes a code that geolocation services write in place of a country.
fn not_a_country(meaning: &str) -> String {
    format!("this code stands for {meaning}, not for a country: give the user's own residence")
}
