//! Detects IP addresses whose last part a privacy setting has replaced with zero. Such an address
//! belongs to a stranger, or to nobody.
//!
//! One real IPv4 address in 256 ends in zero too. Each address therefore counts once, however many
//! rows have it.

use std::collections::HashSet;
use std::net::IpAddr;

use bailiwick_client::normalise::written_value::bare_address;
use bailiwick_client::normalise::{RangePolicy, parse_endpoint};

use super::Doubt;

/// How many different addresses are judged together. This limits the memory, and finds a setting
/// that was on for only a part of the file.
const SAMPLE: usize = 4096;

/// The addresses of a file. A server may shorten only one version of IP.
#[derive(Default)]
pub(super) struct Addresses {
    ipv4: Sample,
    ipv6: Sample,
    /// The first shortened address in a full sample that had too many.
    line: Option<u64>,
}

#[derive(Default)]
struct Sample {
    addresses: HashSet<IpAddr>,
    /// How many of them end in zero.
    shortened: usize,
    /// The line of the first that does.
    line: Option<u64>,
}

impl Sample {
    /// Returns the first line with a shortened address, if a quarter of the addresses and two more
    /// end in zero. Chance gives that in less than one sample of a million.
    fn doubted_line(&self) -> Option<u64> {
        self.line
            .filter(|_| self.shortened >= self.addresses.len().div_ceil(4) + 2)
    }
}

impl Addresses {
    pub(super) fn add(&mut self, line: u64, text: &str) {
        let any = RangePolicy {
            allow_documentation: true,
        };
        let Ok(endpoint) = parse_endpoint("address", &bare_address(text), any) else {
            return;
        };

        let (sample, ends_in_zero) = match endpoint.address {
            IpAddr::V4(address) => (&mut self.ipv4, address.octets()[3] == 0),
            IpAddr::V6(address) => (&mut self.ipv6, address.segments()[7] == 0),
        };
        if sample.addresses.insert(endpoint.address) && ends_in_zero {
            sample.shortened += 1;
            sample.line.get_or_insert(line);
        }
        if sample.addresses.len() == SAMPLE {
            let full = std::mem::take(sample);
            self.line = self.line.or(full.doubted_line());
        }
    }

    pub(super) fn doubt(&self) -> Option<Doubt> {
        let lines = [
            self.line,
            self.ipv4.doubted_line(),
            self.ipv6.doubted_line(),
        ];
        Some(Doubt {
            line: lines.into_iter().flatten().min()?,
            cause: "seems to have shortened addresses: far more of them end in zero than chance \
                    explains. They would point to other people",
            remedy: "export the whole addresses, or leave out the rows that a privacy setting has \
                     shortened",
        })
    }
}
