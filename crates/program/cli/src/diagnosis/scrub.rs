//! Removes IP addresses and phone numbers from log text before it is shared.
//!
//! Services write no identifiers to their logs, and tests enforce that. This module is a second
//! safeguard, for lines that other programs wrote to the same file. It cannot recognise account
//! names.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

/// The text that replaces an IP address.
const ADDRESS: &str = "[address]";
/// The text that replaces a phone number.
const NUMBER: &str = "[number]";
/// The lengths at which a run of digits is treated as a phone number. E.164 allows at most 15
/// digits.
const NUMBER_DIGITS: std::ops::RangeInclusive<usize> = 8..=15;

/// Removes IP addresses and phone numbers from text, but keeps the cluster's own addresses.
#[derive(Clone, Debug, Default)]
pub struct Scrubber {
    own: BTreeSet<IpAddr>,
}

impl Scrubber {
    /// Creates a scrubber that leaves the given addresses (`host:port`) unchanged.
    pub fn sparing<'a>(addresses: impl IntoIterator<Item = &'a str>) -> Self {
        Self {
            own: addresses.into_iter().filter_map(address_of).collect(),
        }
    }

    /// Returns `text` with phone numbers and all but the cluster's own IP addresses replaced by
    /// placeholders.
    pub fn scrub(&self, text: &str) -> String {
        let mut clean = String::with_capacity(text.len());
        let mut word = String::new();
        for character in text.chars() {
            if is_part(character) {
                word.push(character);
            } else {
                self.flush_word(&mut word, &mut clean);
                clean.push(character);
            }
        }
        self.flush_word(&mut word, &mut clean);
        clean
    }

    fn flush_word(&self, word: &mut String, clean: &mut String) {
        // Surrounding punctuation, such as a full stop, is not part of an address.
        let inner = word.trim_matches(['.', ':']);
        match address_of(inner) {
            Some(address) if !self.own.contains(&address) => {
                clean.push_str(&word.replace(inner, ADDRESS));
            }
            None if is_number(inner) => clean.push_str(&word.replace(inner, NUMBER)),
            _ => clean.push_str(word),
        }
        word.clear();
    }
}

fn is_part(character: char) -> bool {
    character.is_alphanumeric() || matches!(character, '.' | ':' | '_' | '+' | '%')
}

fn address_of(word: &str) -> Option<IpAddr> {
    let plain = word.split_once('%').map_or(word, |(address, _)| address);
    let address = plain.parse::<IpAddr>().ok();
    address.or_else(|| plain.parse::<SocketAddr>().ok().map(|socket| socket.ip()))
}

/// Returns whether `word` is a run of digits as long as a phone number, with an optional leading
/// `+`.
fn is_number(word: &str) -> bool {
    let digits = word.trim_prefix('+');
    NUMBER_DIGITS.contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scrubbed(text: &str) -> String {
        Scrubber::sparing(["127.0.0.1:7411", "vault-1.eu.example:7411"]).scrub(text)
    }

    #[test]
    fn foreign_addresses_and_phone_numbers_are_removed() {
        for text in [
            "from 192.0.2.7, again",
            "from 192.0.2.7:4443.",
            "from [2001:db8::7]:443",
            "{\"ip\":\"2001:db8::7\"}",
            "at fe80::1%eth0 now",
            "called +33612345678 twice",
            "called 33612345678",
        ] {
            let clean = scrubbed(text);
            for secret in ["192.0.2", "2001:db8", "fe80", "33612345678"] {
                assert!(!clean.contains(secret), "{text}: {clean}");
            }
        }
    }

    #[test]
    fn timestamps_ids_and_own_addresses_are_kept() {
        for text in [
            "2026-11-24T12:30:45.123456Z INFO bailiwick_vault: up listen=127.0.0.1:7411",
            "{\"group\":3,\"term\":12,\"took_us\":15233}",
            "request 7f3a9c00112233445566778899aabbccddeeff00112233445566778899aabbcc",
            "spiffe://bailiwick.example/vault/eu/vault-1",
            "at vault-1.eu.example:7411: std::io::Error, de::Error",
        ] {
            assert_eq!(scrubbed(text), text);
        }
    }
}
