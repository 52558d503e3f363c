//! The findings that a clerk checks before an order can be assessed. They may identify the subject,
//! so they are encrypted to each approver together with the order (docs/explanation/cryptography.md
//! section 7).
//!
//! ```text
//! findings = E([point], dual criminality, conflict, protected, [search], arrival, [fit], marks)
//! marks    = 1 if a search is missing, plus 2 if another policy demands the rights panel
//! fit      = E(number or address, accounts chosen among, successive holders, rivals)
//! search   = E(address, accounts, accounts with other ports)
//! point    = E(address, port, instant, shared)      an unknown value is encoded as 0
//! ```
//! The last four fields are left out from the end, as far as they are empty or not stated.
//!
//! In a file, the findings are one JSON object. An omitted field counts as unchecked:
//! `{"dual_criminality": {"custody": true, "establishment": true}, "conflict": "none", "protected":
//! []}`
//!
//! Facts that a verifier establishes by itself, from its register or the audit log, are not
//! findings.

use std::collections::BTreeSet;
use std::net::IpAddr;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::{Canonical, DecodeError, Decoder, Encoder, Field, canonical_fields};
use bailiwick_types::Timestamp;
use bailiwick_types::limits::{ACCOUNT_BYTES, ORDER_BYTES, SCOPE_LINES};
use serde::Deserialize;

use crate::case::{AttributionPoint, DualCriminalityFact};
use crate::order::{OrderRefusal, describe};
use crate::rule::RuleId;
use crate::vocabulary::{Conflict, ProtectedSubject};

/// The facts that a clerk has checked for an order. `None` means unchecked, and no rule treats that
/// as a pass.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IntakeFindings {
    /// Up to 256 IP addresses that the order attributes to a user.
    pub points: Vec<AttributionPoint>,
    /// Whether the conduct is also an offence outside the issuing state.
    pub dual_criminality: Option<DualCriminalityFact>,
    /// Whether a third country's law forbids the disclosure.
    pub conflict: Option<Conflict>,
    /// The protected groups to which the subject belongs, such as journalists.
    pub protected: Option<BTreeSet<ProtectedSubject>>,
    /// What the searches for the order's IP addresses found. Intake adds this, not the clerk.
    pub searches: Vec<AddressMatches>,
    /// When the order reached the provider. The desk adds this from its inbox.
    pub arrived_at: Option<Timestamp>,
    /// The numbers and addresses that do not lead to exactly one account. Intake adds this.
    pub fits: Vec<TargetFit>,
    /// Whether the order's search in another jurisdiction has given no complete result. Intake adds
    /// this.
    pub has_missing_search: bool,
    /// Whether another accepting jurisdiction's policy demands the rights panel. Intake adds this
    /// for an order's lead, whether or not that jurisdiction has records.
    pub needs_panel_elsewhere: bool,
}

/// How many accounts fit a phone number or an IP address. Approvers cannot verify these numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TargetFit {
    /// The number or address, as the order has it.
    pub target: String,
    /// The accounts that fit, if the order singles none out and the clerk has to choose.
    /// Otherwise 0.
    pub chosen_among: u32,
    /// The accounts that had the number one after another, if there are several. Otherwise 0.
    pub successive_holders: u32,
    /// The accounts that fit only by records that were stored after the order, or may be forged.
    pub rivals: u32,
}

impl Canonical for TargetFit {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .text(&self.target)
            .u32(self.chosen_among)
            .u32(self.successive_holders)
            .u32(self.rivals);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            target: decoder.text("fits.target", ACCOUNT_BYTES)?,
            chosen_among: decoder.u32("fits.chosen_among")?,
            successive_holders: decoder.u32("fits.successive_holders")?,
            rivals: decoder.u32("fits.rivals")?,
        })
    }
}

/// How many accounts a search found for an IP address. Approvers cannot verify these numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AddressMatches {
    /// The address.
    pub address: IpAddr,
    /// The accounts that used it in the order's window.
    pub accounts: u32,
    /// Those of them that used only other ports than the order names.
    pub other_ports: u32,
}

canonical_fields!(AddressMatches as "searches": address, accounts, other_ports);

#[derive(Deserialize, Default)]
#[serde(deny_unknown_fields, default)]
struct FindingsFile {
    points: Vec<PointEntry>,
    dual_criminality: Option<DualCriminalityFact>,
    conflict: Option<Conflict>,
    protected: Option<BTreeSet<ProtectedSubject>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PointEntry {
    address: String,
    port: Option<u64>,
    at: Option<String>,
    shared: Option<bool>,
}

impl PointEntry {
    /// Converts the entry to an `AttributionPoint`. On failure, returns the invalid field and the
    /// reason.
    pub(crate) fn point(self) -> Result<AttributionPoint, (&'static str, String)> {
        let at = self.at.as_deref().map(Timestamp::parse_rfc3339);
        let no_address = |_| ("points.address", "not an IP address".to_owned());
        let no_port = |_| ("points.port", "more than 65535".to_owned());
        Ok(AttributionPoint {
            address: self.address.parse().map_err(no_address)?,
            port: self.port.map(u16::try_from).transpose().map_err(no_port)?,
            at: at
                .transpose()
                .map_err(|error| ("points.at", error.to_string()))?,
            shared: self.shared,
        })
    }
}

impl IntakeFindings {
    /// Returns whether these findings include the one that `rule` needs.
    pub fn answers(&self, rule: RuleId) -> bool {
        match rule {
            RuleId::R11 => self.dual_criminality.is_some(),
            RuleId::R19 => self.conflict.is_some(),
            RuleId::R25 => self.protected.is_some(),
            _ => false,
        }
    }

    /// Parses a JSON file of findings.
    ///
    /// # Errors
    /// Returns an [`OrderRefusal`] that names the invalid field.
    pub fn parse(text: &str) -> Result<Self, OrderRefusal> {
        let refuse =
            |field, reason: String| OrderRefusal::new(RefusalCode::ManifestErrors, field, reason);
        if text.len() > ORDER_BYTES {
            return Err(refuse("findings", format!("more than {ORDER_BYTES} bytes")));
        }

        let file: FindingsFile =
            serde_json::from_str(text).map_err(|error| refuse("findings", describe(&error)))?;
        if file.points.len() > SCOPE_LINES {
            return Err(refuse("points", format!("more than {SCOPE_LINES}")));
        }

        let points: Result<Vec<_>, _> = file.points.into_iter().map(PointEntry::point).collect();
        Ok(Self {
            points: points.map_err(|(field, reason)| refuse(field, reason))?,
            dual_criminality: file.dual_criminality,
            conflict: file.conflict,
            protected: file.protected,
            searches: Vec::new(),
            arrived_at: None,
            fits: Vec::new(),
            has_missing_search: false,
            needs_panel_elsewhere: false,
        })
    }
}

canonical_fields!(AttributionPoint as "points": address, port, at, shared);

impl Canonical for IntakeFindings {
    fn encode(&self, encoder: &mut Encoder) {
        encoder.items(&self.points);
        let dual = self.dual_criminality;
        dual.map(|dual| dual.custody).put(encoder);
        dual.map(|dual| dual.establishment).put(encoder);
        encoder.text(self.conflict.map_or("", Conflict::as_str));
        encoder.list(|list| self.protected.iter().for_each(|known| known.put(list)));

        let marks = u8::from(self.has_missing_search) + 2 * u8::from(self.needs_panel_elsewhere);
        let has_fits = !self.fits.is_empty() || marks > 0;
        let has_arrival = self.arrived_at.is_some() || has_fits;
        if !self.searches.is_empty() || has_arrival {
            encoder.items(&self.searches);
        }
        if has_arrival {
            encoder.u64(self.arrived_at.unwrap_or_default().0);
        }
        if has_fits {
            encoder.items(&self.fits);
        }

        if marks > 0 {
            encoder.u8(marks);
        }
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let points = decoder.items("findings.points", SCOPE_LINES)?;
        let field = "findings.dual_criminality";
        let custody = Field::take(decoder, field)?;
        let dual_criminality = match (custody, Field::take(decoder, field)?) {
            (None, None) => None,
            (Some(custody), Some(establishment)) => Some(DualCriminalityFact {
                custody,
                establishment,
            }),
            _ => return Err(DecodeError::value(field, "half an answer")),
        };

        let said = decoder.text("findings.conflict", 16)?;
        let conflict = Conflict::from_word(&said);
        if conflict.is_none() && !said.is_empty() {
            return Err(DecodeError::value("findings.conflict", "unknown word"));
        }

        let field = "findings.protected";
        let mut looked = decoder.list(field)?;
        let protected = (!looked.is_empty())
            .then(|| Field::take(&mut looked, field))
            .transpose()?;
        looked.finish()?;

        let mut searches = Vec::new();
        let mut arrived_at = None;
        if !decoder.is_empty() {
            searches = decoder.items("findings.searches", SCOPE_LINES)?;
            if !decoder.is_empty() {
                arrived_at = Some(Timestamp(decoder.u64("findings.arrived_at")?));
            } else if searches.is_empty() {
                return Err(DecodeError::value("findings.searches", "empty"));
            }
        }

        let mut fits = Vec::new();
        let mut marks = 0;
        if !decoder.is_empty() {
            fits = decoder.items("findings.fits", SCOPE_LINES)?;
            if !decoder.is_empty() {
                marks = decoder.u8("findings.marks")?;
                if !(1..=3).contains(&marks) {
                    return Err(DecodeError::value("findings.marks", "not 1, 2 or 3"));
                }
            } else if fits.is_empty() {
                return Err(DecodeError::value("findings.fits", "empty"));
            }

            arrived_at = arrived_at.filter(|at| at.0 != 0);
        }

        Ok(Self {
            points,
            dual_criminality,
            conflict,
            protected,
            searches,
            arrived_at,
            fits,
            has_missing_search: marks & 1 != 0,
            needs_panel_elsewhere: marks & 2 != 0,
        })
    }
}
