//! Jurisdictions, shards and regions. A jurisdiction is a state with an ISO 3166-1 alpha-2 code,
//! and a region is a node's location. The directory records which regions each jurisdiction allows.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// All officially assigned ISO 3166-1 alpha-2 codes, in order. `EU`, `UK` and `XK` are not among
/// them, because the EU is not a state, the United Kingdom's code is `GB`, and Kosovo has none.
const ISO_3166: &str = "AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ \
BL BM BN BO BQ BR BS BT BV BW BY BZ CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ \
DK DM DO DZ EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GS GT \
GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN KP KR KW KY \
KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV MW MX \
MY MZ NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY QA RE RO RS \
RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG TH TJ TK TL TM TN \
TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI VN VU WF WS YE YT ZA ZM ZW";

/// For each first letter, a bit mask of the second letters that form an assigned code. The lookup
/// must be fast, because every message contains codes.
const ASSIGNED: [u32; 26] = {
    let codes = ISO_3166.as_bytes();
    let mut assigned = [0; 26];
    let mut offset = 0;
    while offset < codes.len() {
        assigned[(codes[offset] - b'A') as usize] |= 1 << (codes[offset + 1] - b'A');
        offset += 3;
    }
    assigned
};

fn is_assigned(first: u8, second: u8) -> bool {
    let with_first = first
        .checked_sub(b'A')
        .map(usize::from)
        .and_then(|first| ASSIGNED.get(first));
    let is_letter = second.is_ascii_uppercase();
    with_first.is_some_and(|seconds| is_letter && seconds >> (second - b'A') & 1 == 1)
}

/// A state, identified by its ISO 3166-1 alpha-2 code. It names the jurisdiction that keeps a
/// record, or the one that issues an order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct Jurisdiction([u8; 2]);

impl Jurisdiction {
    /// Returns the code as two upper-case letters.
    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.0).unwrap_or("??")
    }

    /// Returns the code as two bytes, as in canonical encodings.
    pub fn as_bytes(&self) -> &[u8; 2] {
        &self.0
    }
}

/// The text is not an assigned ISO 3166-1 alpha-2 code.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ParseJurisdictionError {
    /// The text is `EU`, which is not a state. European orders are issued by its member states.
    #[error("EU is not a jurisdiction: name the member state")]
    European,
    /// The text is `UK`, but the United Kingdom's code is `GB`.
    #[error("UK is not an ISO 3166 code: the United Kingdom is GB")]
    UnitedKingdom,
    /// The text is some other unassigned code.
    #[error("not an assigned ISO 3166-1 alpha-2 code in upper case")]
    Unassigned,
}

impl FromStr for Jurisdiction {
    type Err = ParseJurisdictionError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "EU" => return Err(ParseJurisdictionError::European),
            "UK" => return Err(ParseJurisdictionError::UnitedKingdom),
            _ => {}
        }
        match text.as_bytes() {
            [first, second] if is_assigned(*first, *second) => Ok(Self([*first, *second])),
            _ => Err(ParseJurisdictionError::Unassigned),
        }
    }
}

crate::as_text!(Jurisdiction);

impl Serialize for Jurisdiction {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl fmt::Display for Jurisdiction {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

impl fmt::Debug for Jurisdiction {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

/// The id of a shard, which is the part of a jurisdiction's data that one Raft group replicates. It
/// is written like `FR/0`. Partition 0 is the home group, which also has the requests, decisions,
/// holds and audit log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ShardId {
    /// The jurisdiction that keeps the records.
    pub jurisdiction: Jurisdiction,
    /// The partition's number, from 0. Subjects are assigned to partitions by hash.
    pub partition: u16,
}

impl ShardId {
    /// Returns the shard of a jurisdiction's home group.
    pub fn home(jurisdiction: Jurisdiction) -> Self {
        Self {
            jurisdiction,
            partition: 0,
        }
    }
}

impl fmt::Display for ShardId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}/{}", self.jurisdiction, self.partition)
    }
}

impl fmt::Debug for ShardId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{self}")
    }
}

/// A node's location, as stated in its certificate: a [`crate::Name`] such as `eu-west`.
pub type Region = crate::ids::Name;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iso_codes_only() {
        let codes: Vec<&str> = ISO_3166.split_ascii_whitespace().collect();
        assert_eq!(codes.len(), 249);
        let letters = || ' '..='~';
        let parsed = letters()
            .flat_map(|first| letters().map(move |second| (first, second)))
            .map(|(first, second)| format!("{first}{second}"))
            .filter(|pair| pair.parse::<Jurisdiction>().is_ok());
        assert!(parsed.eq(codes));

        for good in ["FR", "DE", "US", "GB", "AE"] {
            assert_eq!(
                good.parse::<Jurisdiction>().map(|code| code.to_string()),
                Ok(good.into())
            );
        }

        assert_eq!(
            "EU".parse::<Jurisdiction>(),
            Err(ParseJurisdictionError::European)
        );
        assert_eq!(
            "UK".parse::<Jurisdiction>(),
            Err(ParseJurisdictionError::UnitedKingdom)
        );

        for bad in ["XK", "xx", "fr", "", "FRA", "F", " FR"] {
            assert_eq!(
                bad.parse::<Jurisdiction>(),
                Err(ParseJurisdictionError::Unassigned),
                "{bad}"
            );
        }
    }
}
