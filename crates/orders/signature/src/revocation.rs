//! Checks whether the certificates behind a signature were revoked, using only the revocation lists
//! (RFC 5280, section 5) that are locally available. No server is queried, so every verifier gets
//! the same result at any time.
//!
//! ```text
//! a list of the operator names a certificate                          revoked, whoever signed the list
//! a list that came with the document, signed by the issuer,
//!     names a certificate since before the document arrived           revoked, even if the list has expired
//! the issuer's list, current then, does not name the signer           not revoked
//! no such list                                                        unknown
//! ```

use bailiwick_types::Timestamp;
use bailiwick_types::seal::Revocation;
use x509_parser::prelude::FromDer;
use x509_parser::time::ASN1Time;

use crate::algorithm::has_signed;
use crate::ber::{
    BOOLEAN, CONTEXT_0, CONTEXT_4, Element, Elements, GENERALIZED_TIME, INTEGER, OBJECT_IDENTIFIER,
    OCTET_STRING, SEQUENCE, UTC_TIME, without_zeros,
};
use crate::path::{Certificate, DistrustReason, is_same_name};

/// The maximum number of a document's revocation lists that are checked. It allows two for each
/// issuer in a chain, and some for other signers.
const LISTS: usize = 32;
/// The extensions `deltaCRLIndicator`, `issuingDistributionPoint`, `certificateIssuer` and
/// `cRLDistributionPoints`: 2.5.29.27, 28, 29 and 31.
const DELTA: &[u8] = b"\x55\x1d\x1b";
const SCOPE: &[u8] = b"\x55\x1d\x1c";
const ENTRY_ISSUER: &[u8] = b"\x55\x1d\x1d";
const DISTRIBUTION_POINTS: &[u8] = b"\x55\x1d\x1f";
/// The BER tags of the fields that limit a revocation list to issuers' certificates, to some
/// revocation reasons, or to attribute certificates.
const LIMITS: [u8; 3] = [0x82, 0x83, 0x85];

/// Checks a certificate chain, which starts with the signer's certificate, against the operator's
/// revocation lists and those that came with a document that arrived at time `at`.
///
/// # Errors
/// Returns [`DistrustReason::Revoked`] or [`DistrustReason::RevokedSince`] if a certificate was
/// revoked.
pub(crate) fn check(
    path: &[&Certificate<'_>],
    given: &[Vec<u8>],
    attached: &[&[u8]],
    at: Timestamp,
) -> Result<Revocation, DistrustReason> {
    let given = given.iter().map(|list| (list.as_slice(), true));
    let attached = attached.iter().take(LISTS).map(|list| (*list, false));
    let mut is_cleared = false;
    let mut is_named = false;
    for (list, is_given) in given.chain(attached) {
        let Some(list) = RevocationList::read(list) else {
            continue;
        };

        for (place, certificate) in path.iter().enumerate() {
            let issuer = path.get(place + 1);
            let is_genuine = || issuer.is_some_and(|issuer| list.is_from(issuer));
            match list.revoked_at(certificate) {
                Some(since) if since <= at && (is_given || is_genuine()) => {
                    return Err(DistrustReason::Revoked);
                }
                Some(_) if is_given => return Err(DistrustReason::RevokedSince),
                Some(_) => is_named = true,
                None => {
                    is_cleared |= place == 0 && list.would_list(certificate, at) && is_genuine()
                }
            }
        }
    }

    Ok(if is_cleared && !is_named {
        Revocation::NotRevoked
    } else {
        Revocation::Unknown
    })
}

/// A parsed revocation list whose signature has not been verified. Its entries stay encoded,
/// because a list can have millions.
pub(crate) struct RevocationList<'a> {
    der: &'a [u8],
    issuer: &'a [u8],
    next_update: Option<Timestamp>,
    entries: Elements<'a>,
    extensions: Option<Element<'a>>,
}

impl<'a> RevocationList<'a> {
    /// Parses a revocation list in DER. Returns `None` if it is damaged, or only lists the changes
    /// since another list.
    pub(crate) fn read(der: &'a [u8]) -> Option<Self> {
        let whole = Elements(der).next_if_tagged(SEQUENCE)?;
        let mut parts = whole.children().next_if_tagged(SEQUENCE)?.children();
        let _version = parts.next_if_tagged(INTEGER);
        let _algorithm = parts.next_if_tagged(SEQUENCE)?;
        let issuer = parts.next_if_tagged(SEQUENCE)?.encoding;
        let _this_update = read_time(&mut parts)?;
        let next_update = read_time(&mut parts);

        let entries = Elements(
            parts
                .next_if_tagged(SEQUENCE)
                .map_or(&[][..], |all| all.value),
        );

        let extensions = parts
            .next_if_tagged(CONTEXT_0)
            .and_then(|all| all.children().next_if_tagged(SEQUENCE));

        // A damaged entry would hide all those after it.
        let mut rest = entries.clone();
        let is_whole = rest.all(|element| Entry::read(element).is_some()) && rest.0.is_empty();
        let is_delta = Extension::parse_all(extensions).any(|extension| extension.name == DELTA);

        (is_whole && parts.0.is_empty() && !is_delta).then_some(Self {
            der,
            issuer,
            next_update,
            entries,
            extensions,
        })
    }

    /// Returns the time of a certificate's revocation, if this revocation list names it.
    fn revoked_at(&self, certificate: &Certificate<'_>) -> Option<Timestamp> {
        let serial = without_zeros(certificate.read.raw_serial());
        let mut issuer = self.issuer;
        let mut entries = self.entries.clone().filter_map(Entry::read);
        let entry = entries.find(|entry| {
            issuer = entry.issuer.unwrap_or(issuer);
            entry.serial == serial && is_same_name(issuer, certificate.read.issuer().as_raw())
        })?;
        Some(entry.since)
    }

    /// Returns whether `issuer` signed this revocation list, and may do so.
    fn is_from(&self, issuer: &Certificate<'_>) -> bool {
        let usage = issuer.read.key_usage();
        usage.is_ok_and(|usage| usage.is_none_or(|usage| usage.value.crl_sign()))
            && is_same_name(self.issuer, issuer.read.subject().as_raw())
            && has_signed(issuer.key(), self.der) == Some(true)
    }

    /// Returns whether this revocation list would name a signer's certificate, had it been revoked
    /// by `at`.
    fn would_list(&self, signer: &Certificate<'_>, at: Timestamp) -> bool {
        self.next_update.is_some_and(|next| at < next)
            && Extension::parse_all(self.extensions).all(|extension| match extension.name {
                SCOPE => is_in_scope(signer, extension.value),
                _ => !extension.is_critical,
            })
    }
}

/// Returns whether a signer's certificate falls under a list's `issuingDistributionPoint`. Large
/// issuers split their lists, and each certificate names its own.
fn is_in_scope(signer: &Certificate<'_>, scope: &[u8]) -> bool {
    let Some(scope) = Elements(scope).next_if_tagged(SEQUENCE) else {
        return false;
    };

    let points = signer
        .read
        .extensions()
        .iter()
        .find(|extension| extension.oid.as_bytes() == DISTRIBUTION_POINTS);
    let is_own = |name: Element<'_>| {
        points.is_none_or(|points| {
            let mut windows = points.value.windows(name.encoding.len());
            windows.any(|window| window == name.encoding)
        })
    };

    scope.children().all(|field| match field.tag {
        CONTEXT_0 => field
            .children()
            .next_if_tagged(CONTEXT_0)
            .is_some_and(|names| names.children().any(is_own)),
        tag => !LIMITS.contains(&tag),
    })
}

/// A revoked certificate.
struct Entry<'a> {
    serial: &'a [u8],
    since: Timestamp,
    /// The issuer of this and the following entries, in a list that serves several issuers.
    issuer: Option<&'a [u8]>,
}

impl<'a> Entry<'a> {
    fn read(entry: Element<'a>) -> Option<Self> {
        let mut parts = entry.children();
        let serial = without_zeros(parts.next_if_tagged(INTEGER)?.value);
        let since = read_time(&mut parts)?;
        let issuer = Extension::parse_all(parts.next_if_tagged(SEQUENCE))
            .filter(|extension| extension.name == ENTRY_ISSUER)
            .filter_map(|extension| Elements(extension.value).next_if_tagged(SEQUENCE))
            .find_map(|names| names.children().find(|name| name.tag == CONTEXT_4))
            .map(|name| name.value);
        Some(Self {
            serial,
            since,
            issuer,
        })
    }
}

/// An X.509 extension of a revocation list, or of one of its entries.
struct Extension<'a> {
    name: &'a [u8],
    is_critical: bool,
    value: &'a [u8],
}

impl<'a> Extension<'a> {
    fn parse_all(extensions: Option<Element<'a>>) -> impl Iterator<Item = Self> {
        Elements(extensions.map_or(&[][..], |all| all.value)).filter_map(|element| {
            let mut parts = element.children();
            Some(Self {
                name: parts.next_if_tagged(OBJECT_IDENTIFIER)?.value,
                is_critical: parts
                    .next_if_tagged(BOOLEAN)
                    .is_some_and(|flag| flag.value != [0]),
                value: parts.next_if_tagged(OCTET_STRING)?.value,
            })
        })
    }
}

/// Consumes the next element if it is a time.
fn read_time(parts: &mut Elements<'_>) -> Option<Timestamp> {
    let time = parts
        .next_if_tagged(UTC_TIME)
        .or_else(|| parts.next_if_tagged(GENERALIZED_TIME))?;
    let (_, time) = ASN1Time::from_der(time.encoding).ok()?;
    let seconds = u64::try_from(time.timestamp()).unwrap_or_default();
    Some(Timestamp::from_seconds(seconds))
}
