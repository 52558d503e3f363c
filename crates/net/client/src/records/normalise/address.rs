//! Parses a record's IP address and port into canonical form. Only addresses that are routed on the
//! public internet are accepted (IANA special-purpose registries, RFC 6890).
//!
//! An address may include its port, as in server logs: `192.0.2.1:443`, `[2001:db8::7]:443`. In a
//! record, text that is a valid IPv6 address is always that address, so a port needs the brackets.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use bailiwick_api::edge::FieldError;
use bailiwick_types::account::plain;
use serde::{Deserialize, Serialize};

use super::written_value::bare_address;
use super::{Code, both, fault};

/// The address ranges to accept in addition to the public ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RangePolicy {
    /// Whether to accept 192.0.2.0/24, 198.51.100.0/24, 203.0.113.0/24, 2001:db8::/32 and
    /// 3fff::/20, for demonstrations and tests. It is off by default, because no subscriber has
    /// such an address.
    #[serde(default)]
    pub allow_documentation: bool,
}

/// An address and the port that was written with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Endpoint {
    /// The address. An IPv4 address embedded in IPv6 is converted to IPv4.
    pub address: IpAddr,
    /// The source port, if one was given.
    pub port: Option<u16>,
}

/// The maximum length of an address in text form: IPv6 with an embedded IPv4 part, brackets and a
/// port.
const TEXT_BYTES: usize = 53;

/// Parses an address. IPv4-mapped IPv6 (`::ffff:0:0/96`) and NAT64 (`64:ff9b::/96`, RFC 6052)
/// become the IPv4 address that they carry.
///
/// # Errors
/// Returns a [`FieldError`] for `field` if the address is malformed, or lies in a reserved range
/// that `policy` refuses.
pub fn parse_address(field: &str, text: &str, policy: RangePolicy) -> Result<IpAddr, FieldError> {
    let endpoint = read_endpoint(field, text, policy)?;
    match endpoint.port {
        None => Ok(endpoint.address),
        Some(_) => Err(fault(
            field,
            Code::WithPort,
            "expected an address without a port",
        )),
    }
}

/// Parses an address with or without its port.
///
/// # Errors
/// As [`parse_address`]; `ambiguous` for IPv6 whose last group may be a port.
pub fn parse_endpoint(
    field: &str,
    text: &str,
    policy: RangePolicy,
) -> Result<Endpoint, FieldError> {
    match may_end_in_port(plain(text)) {
        Some(_) => Err(ambiguous_error(field)),
        None => read_endpoint(field, text, policy),
    }
}

/// Parses a record's address together with its separate port field.
pub(super) fn parse_record_endpoint(
    text: &str,
    port: Option<u32>,
    policy: RangePolicy,
) -> Result<Endpoint, FieldError> {
    let text = &bare_address(plain(text));
    let Some(port) = port else {
        return read_endpoint("ip.address", text, policy);
    };
    let (port, written) = both(source_port(port), read_endpoint("ip.address", text, policy))?;
    if written.port.is_some_and(|written| written != port) {
        let message = "the port differs from the one after the address";
        return Err(fault("ip.port", Code::TwoPorts, message));
    }
    Ok(Endpoint {
        address: written.address,
        port: Some(port),
    })
}

/// The message for a number that is not a port.
pub(super) const PORT_RANGE: &str = "a port must be 1 to 65535; leave it out if it is unknown";

/// Checks the number in a record's port field.
pub(super) fn source_port(port: u32) -> Result<u16, FieldError> {
    if port == 0 {
        return Err(fault("ip.port", Code::Zero, PORT_RANGE));
    }
    u16::try_from(port).map_err(|_| fault("ip.port", Code::OutOfRange, PORT_RANGE))
}

fn read_endpoint(field: &str, text: &str, policy: RangePolicy) -> Result<Endpoint, FieldError> {
    let text = plain(text);
    let Some((address, port)) = split(text) else {
        return Err(malformed_error(field, text));
    };

    let address = match address {
        IpAddr::V6(v6) => embedded_ipv4(v6).map_or(address, IpAddr::V4),
        IpAddr::V4(_) => address,
    };

    let special = match address {
        IpAddr::V4(v4) => special_v4(v4),
        IpAddr::V6(v6) => special_v6(v6),
    };

    match special {
        None => Ok(Endpoint { address, port }),
        Some((Code::Documentation, _)) if policy.allow_documentation => {
            Ok(Endpoint { address, port })
        }
        Some((code, message)) => Err(fault(field, code, message)),
    }
}

/// Parses text into an address and an optional port. Returns `None` if the text is malformed.
fn split(text: &str) -> Option<(IpAddr, Option<u16>)> {
    if let Some(bracketed) = text.strip_prefix('[') {
        let (address, rest) = bracketed.split_once(']')?;
        let address = address.parse::<Ipv6Addr>().ok()?;
        let port = match rest {
            "" => None,
            rest => Some(port_of(rest.strip_prefix(':')?)?),
        };
        return Some((address.into(), port));
    }
    if let Ok(address) = text.parse() {
        return Some((address, None));
    }
    let (address, port) = text.split_once(':')?;
    let address = address.parse::<Ipv4Addr>().ok()?;
    Some((address.into(), Some(port_of(port)?)))
}

/// Parses the port that follows an address. It must be 1 to 65535, without leading zeros.
fn port_of(text: &str) -> Option<u16> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_digit()) && !text.starts_with('0');
    is_plain.then(|| text.parse().ok()).flatten()
}

/// Extracts the IPv4 address from an IPv4-mapped or NAT64 address.
fn embedded_ipv4(address: Ipv6Addr) -> Option<Ipv4Addr> {
    let [a, b, c, d] = match address.segments() {
        [0x64, 0xff9b, 0, 0, 0, 0, high, low] => {
            let ([a, b], [c, d]) = (high.to_be_bytes(), low.to_be_bytes());
            [a, b, c, d]
        }
        _ => return address.to_ipv4_mapped(),
    };
    Some(Ipv4Addr::new(a, b, c, d))
}

/// Returns the last group of an IPv6 text if it might really be a client's port. That is the case
/// if the group has four decimal digits, and the text is a valid address both with and without it.
/// Only a text with `::` and without brackets can be ambiguous in this way.
fn may_end_in_port(text: &str) -> Option<u16> {
    let (address, last) = text.rsplit_once(':')?;
    let port = port_of(last).filter(|_| last.len() == 4)?;
    let is_subscribers =
        |address| matches!(special_v6(address), None | Some((Code::Documentation, _)));
    let is_both = address.parse().is_ok_and(is_subscribers) && text.parse::<Ipv6Addr>().is_ok();
    is_both.then_some(port)
}

fn ambiguous_error(field: &str) -> FieldError {
    let message = "this may be an address alone, or an address with a port at its end: write \
                   [address]:port, or [address] if there is no port";
    fault(field, Code::Ambiguous, message)
}

/// Builds the error for a text that failed to parse, with the most specific reason for the caller's
/// log.
fn malformed_error(field: &str, text: &str) -> FieldError {
    let (code, message) = if text.is_empty() {
        (Code::Empty, "missing address")
    } else if is_list(text) {
        let message = "there is more text after the address, such as a second address: give only \
                       the subscriber's address";
        (Code::List, message)
    } else if text.len() > TEXT_BYTES && !text.contains('%') {
        (Code::TooLong, "longer than any address")
    } else if text.contains('%') {
        (
            Code::Zone,
            "zone ids are not accepted, because they are valid on one machine only",
        )
    } else if text.contains('/') {
        (Code::Range, "expected one address, not a range or a URL")
    } else if has_bad_port(text) {
        let message = "invalid port after the address: write 192.0.2.1:443 or [2001:db8::7]:443";
        (Code::WithPort, message)
    } else {
        malformed_octets(text)
    };

    fault(field, code, message)
}

/// Returns whether the text is an address followed by a separator and more text, as in
/// `X-Forwarded-For`.
fn is_list(text: &str) -> bool {
    text.split_once([',', ';', ' '])
        .is_some_and(|(first, _)| split(first).is_some())
}

/// Returns whether the text is an address followed by a port that is invalid, or that needs
/// brackets around the address.
fn has_bad_port(text: &str) -> bool {
    let Some((address, port)) = text.rsplit_once(':') else {
        return false;
    };
    address.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
        && port.bytes().all(|byte| byte.is_ascii_digit())
}

fn malformed_octets(text: &str) -> (Code, &'static str) {
    // Take the dotted IPv4 part, which may also be the end of an IPv6 text.
    let dotted = text.rsplit(':').next().unwrap_or(text);
    let octets: Vec<&str> = dotted.split('.').collect();
    let numeric = octets.len() == 4
        && octets
            .iter()
            .all(|octet| !octet.is_empty() && octet.bytes().all(|byte| byte.is_ascii_digit()));
    if !numeric {
        return (Code::Form, "not an IPv4 or IPv6 address");
    }

    if octets
        .iter()
        .any(|octet| octet.len() > 1 && octet.starts_with('0'))
    {
        return (
            Code::LeadingZero,
            "an octet with a leading zero may be an octal number: write it without the zero",
        );
    }

    if octets
        .iter()
        .any(|octet| octet.len() > 3 || octet.parse::<u16>().is_ok_and(|o| o > 255))
    {
        return (Code::Octet, "an octet must be 0 to 255");
    }

    (Code::Form, "not an IPv4 or IPv6 address")
}

type SpecialRange = Option<(Code, &'static str)>;

const RESERVED: (Code, &str) = (Code::Reserved, "a reserved address: no subscriber has one");
const LOOPBACK: (Code, &str) = (Code::Loopback, "a loopback address");
const LINK_LOCAL: (Code, &str) = (Code::LinkLocal, "a link-local address");
const MULTICAST: (Code, &str) = (Code::Multicast, "a multicast address");
const PRIVATE: (Code, &str) = (
    Code::Private,
    "a private address does not identify a subscriber",
);
const UNSPECIFIED: (Code, &str) = (Code::Unspecified, "the unspecified address");
const DOCUMENTED: (Code, &str) = (
    Code::Documentation,
    "an address for documentation (allow_documentation is off)",
);

fn special_v4(address: Ipv4Addr) -> SpecialRange {
    match address.octets() {
        [0, 0, 0, 0] => Some(UNSPECIFIED),
        [10, ..] | [192, 168, ..] | [172, 16..=31, ..] => Some(PRIVATE),
        [100, 64..=127, ..] => Some((
            Code::Shared,
            "an address of 100.64.0.0/10 is behind a carrier's NAT: give the public address",
        )),
        [127, ..] => Some(LOOPBACK),
        [169, 254, ..] => Some(LINK_LOCAL),
        [192, 0, 2, _] | [198, 51, 100, _] | [203, 0, 113, _] => Some(DOCUMENTED),
        [224..=239, ..] => Some(MULTICAST),
        // "this network", protocol assignments, the 6to4 relay, benchmarks, class E.
        [0, ..] | [192, 0, 0, _] | [192, 88, 99, _] | [198, 18..=19, ..] | [240..=255, ..] => {
            Some(RESERVED)
        }
        _ => None,
    }
}

fn special_v6(address: Ipv6Addr) -> SpecialRange {
    match address.segments() {
        [0, 0, 0, 0, 0, 0, 0, 0] => Some(UNSPECIFIED),
        [0, 0, 0, 0, 0, 0, 0, 1] => Some(LOOPBACK),
        [0xfc00..=0xfdff, ..] => Some(PRIVATE),
        [0xfe80..=0xfebf, ..] => Some(LINK_LOCAL),
        [0xff00..=0xffff, ..] => Some(MULTICAST),
        [0x2001, 0xdb8, ..] | [0x3fff, 0..=0xfff, ..] => Some(DOCUMENTED),
        [0x2001, 0, ..] => Some((
            Code::Reserved,
            "an address of a Teredo tunnel: give the subscriber's public IPv4 address",
        )),
        [0x2002, ..] => Some((
            Code::Reserved,
            "an address of a 6to4 tunnel: give the subscriber's public IPv4 address",
        )),
        // Other protocol assignments, such as ORCHID and benchmarks.
        [0x2001, 1..=0x1ff, ..] => Some(RESERVED),
        [0x2000..=0x3fff, ..] => None,
        // Only 2000::/3 is global unicast.
        _ => Some(RESERVED),
    }
}
