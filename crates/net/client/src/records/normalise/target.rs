//! Reads the target of an order as courts write it: `0171 3920077`, `203.0.113.60, Port 43210`.
//!
//! An order takes any text for an account id, unless it is an international phone number or a bare
//! IP address. Such an account has no records, so the court would be told that no data are held.
//! This module does not change what an order means. Forms use it to write the order's subjects, and
//! other callers to refuse it.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use bailiwick_types::Jurisdiction;
use bailiwick_types::account::{has_mark, number_or_address, plain};

use super::may_be_phone;
use super::numbering::{Plan, dialling_rules, plan_of};

/// The most digits that an area code has with its trunk prefix. A slash after more digits
/// introduces a second number or another ending, and joining the digits would give somebody else's
/// number.
const AREA_DIGITS: usize = 6;
/// The same limit for a number that begins with 00 and a country code.
const INTERNATIONAL_AREA_DIGITS: usize = 9;

/// What the text of a target stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reading {
    /// An order reads the text correctly as it is.
    AsWritten,
    /// A phone number, here in international form.
    Phone(String),
    /// An IP address.
    Address {
        /// The address.
        address: IpAddr,
        /// The source port that was written with it.
        port: Option<u16>,
    },
    /// The text could be an account id, but also a phone number or an IP address.
    Ambiguous {
        /// The number or address that it could be, as an order writes it, if there is a valid one.
        candidate: Option<String>,
    },
}

/// Reads a target. A national phone number is read as one of `country`, the authority's state.
pub fn read_target(text: &str, country: Option<Jurisdiction>) -> Reading {
    let text = plain(text);
    if number_or_address(text).is_some() || has_mark(text) {
        return Reading::AsWritten;
    }
    if let Some((address, port)) = parse_address_and_port(text) {
        return Reading::Address { address, port };
    }

    if let Some(number) = parse_number(text, country) {
        // Many services have account ids that consist only of digits.
        return if text.bytes().all(|byte| byte.is_ascii_digit()) {
            let candidate = Some(number);
            Reading::Ambiguous { candidate }
        } else {
            Reading::Phone(number)
        };
    }

    let candidate = find_among_words(text, country);
    if candidate.is_some() || may_be_phone(text) {
        Reading::Ambiguous { candidate }
    } else {
        Reading::AsWritten
    }
}

/// Returns whether a text that an order takes for an account id has an IP address among its words,
/// as `203.0.113.60, Port 43210` does.
pub fn may_be_address(text: &str) -> bool {
    let text = plain(text);
    let is_address = |word: &str| {
        let word = word.trim_prefix("IP:").trim_prefix("ip:");
        let address = word.split_once('/').map_or(word, |(address, _)| address);
        parse_endpoint(address.trim_suffix('.')).is_some()
    };
    number_or_address(text).is_none() && !has_mark(text) && words(text).any(is_address)
}

/// Finds an address among other words, or a phone number after a label such as `Tel.`.
fn find_among_words(text: &str, country: Option<Jurisdiction>) -> Option<String> {
    let address = words(text).find_map(parse_endpoint);
    address.map(|(address, _)| address.to_string()).or_else(|| {
        let start = text.find(|sign: char| sign.is_ascii_digit() || matches!(sign, '+' | '('))?;
        let (label, number) = text.split_at(start);
        parse_number(number, country).filter(|_| label.ends_with(char::is_whitespace))
    })
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|sign: char| sign.is_whitespace() || matches!(sign, ',' | ';' | '(' | ')'))
        .filter(|word| !word.is_empty())
}

/// Parses an address whose port, if any, follows after a colon or after a word such as `Port`.
fn parse_address_and_port(text: &str) -> Option<(IpAddr, Option<u16>)> {
    let mut words = words(text);
    let (address, attached_port) = parse_endpoint(words.next()?)?;
    let rest = words.collect::<String>().to_lowercase();
    if rest.is_empty() {
        return Some((address, attached_port));
    }
    let digits = ["portsource", "sourceport", "quellport", "port"]
        .into_iter()
        .find_map(|label| rest.strip_prefix(label))?
        .trim_start_matches(':');
    // The digits must be one word, or `Port 44 3` would be read as port 443.
    let is_one_word = text.trim_end_matches(')').ends_with(digits);
    let port = parse_port(digits).filter(|_| is_one_word && attached_port.is_none())?;
    Some((address, Some(port)))
}

fn parse_endpoint(word: &str) -> Option<(IpAddr, Option<u16>)> {
    if let Ok(socket) = word.parse::<SocketAddr>() {
        let port = Some(socket.port()).filter(|port| *port != 0)?;
        return Some((socket.ip().to_canonical(), Some(port)));
    }
    let bare = word
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'));
    if let Ok(address) = bare.unwrap_or(word).parse::<IpAddr>() {
        return Some((address.to_canonical(), None));
    }
    match word.split_once(':') {
        Some((address, port)) => Some((parse_padded(address)?, Some(parse_port(port)?))),
        None => Some((parse_padded(word)?, None)),
    }
}

/// Parses an IPv4 address whose parts are filled with zeros to three decimal digits each. Other
/// leading zeros could mean octal numbers.
fn parse_padded(text: &str) -> Option<IpAddr> {
    let octets: Vec<u8> = text
        .split('.')
        .map(|part| {
            let is_padded = part.len() == 3 && part.bytes().all(|byte| byte.is_ascii_digit());
            part.parse().ok().filter(|_| is_padded)
        })
        .collect::<Option<_>>()?;
    Some(Ipv4Addr::from(<[u8; 4]>::try_from(octets).ok()?).into())
}

fn parse_port(digits: &str) -> Option<u16> {
    let is_number = digits.bytes().all(|byte| byte.is_ascii_digit());
    digits.parse().ok().filter(|port| is_number && *port != 0)
}

/// Converts a number as it is dialled in `country` to international form. Returns `None` unless the
/// result is in a numbering plan.
fn parse_number(text: &str, country: Option<Jurisdiction>) -> Option<String> {
    let is_separator = |sign: char| {
        sign.is_whitespace()
            || matches!(sign, '-' | '.' | '/' | '(' | ')' | '\u{2010}'..='\u{2013}')
    };
    let compact = |text: &str| text.replace(is_separator, "");

    // A zero in brackets is dialled only within the country.
    let abroad = compact(&text.replace("(0)", ""));
    let international = abroad.strip_prefix('+').or(abroad.strip_prefix("00"));
    let (before_slash, _) = text.rsplit_once('/').unwrap_or_default();
    let area_digits = international.map_or(AREA_DIGITS, |_| INTERNATIONAL_AREA_DIGITS);
    if before_slash.chars().filter(char::is_ascii_digit).count() > area_digits {
        return None;
    }

    let digits = if let Some(digits) = international {
        digits.to_owned()
    } else {
        let dialled = compact(text);
        let (calling_code, trunk_prefix) = dialling_rules(country?)?;

        // North Americans usually leave out their trunk prefix.
        let national = dialled
            .strip_prefix(trunk_prefix)
            .or((calling_code == "1").then_some(dialled.as_str()))?;
        format!("{calling_code}{national}")
    };

    let (_, number) = number_or_address(&format!("+{digits}"))?;
    let plan = plan_of(number.trim_start_matches('+'));
    matches!(
        plan,
        Plan::Number {
            is_planned: true,
            ..
        }
    )
    .then_some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, country: &str) -> Reading {
        read_target(text, country.parse().ok())
    }

    #[test]
    fn a_national_number_is_read_by_the_authoritys_country() {
        for (text, country, number) in [
            ("0171 3920077", "DE", "+491713920077"),
            ("0171/3920077", "DE", "+491713920077"),
            ("(030) 23125-010", "DE", "+493023125010"),
            ("0049 171 3920077", "FR", "+491713920077"),
            ("0049 (0)171 3920077", "", "+491713920077"),
            ("(+49) 171 3920077", "", "+491713920077"),
            ("01 99 00 12 14", "FR", "+33199001214"),
            ("01.99.00.12.14", "FR", "+33199001214"),
            ("(202) 555-0123", "US", "+12025550123"),
            ("1-202-555-0123", "US", "+12025550123"),
            // The zero belongs to an Italian number, and Hungary's trunk prefix is 06.
            ("02 1234 5678", "IT", "+390212345678"),
            ("06 20 123 4567", "HU", "+36201234567"),
        ] {
            assert_eq!(
                read(text, country),
                Reading::Phone(number.to_owned()),
                "{text}"
            );
        }
    }

    #[test]
    fn an_address_among_other_words_may_be_no_account() {
        for (text, expected) in [
            ("203.0.113.60, Port 43210", true),
            ("IP 2001:db8::1", true),
            ("203.0.113.60", false),
            ("IP:203.0.113.60", true),
            ("203.0.113.60/43210", true),
            ("IP 203.0.113.60.", true),
            ("account(203.0.113.60)", false),
            ("@ada:203.0.113.60", false),
            ("0171 3920077", false),
            ("ada lovelace", false),
        ] {
            assert_eq!(may_be_address(text), expected, "{text}");
        }
    }

    #[test]
    fn an_address_is_read_with_its_port() {
        for (text, address, port) in [
            ("203.0.113.60, Port 43210", "203.0.113.60", Some(43210)),
            (
                "203.0.113.60 (port source : 43210)",
                "203.0.113.60",
                Some(43210),
            ),
            ("203.0.113.60:43210", "203.0.113.60", Some(43210)),
            ("203.000.113.060", "203.0.113.60", None),
            ("203.000.113.060:443", "203.0.113.60", Some(443)),
            ("[2001:db8::1]:443", "2001:db8::1", Some(443)),
            ("[2001:db8::1]", "2001:db8::1", None),
            ("2001:db8::1, Quellport 443", "2001:db8::1", Some(443)),
            ("[::ffff:203.0.113.60]:443", "203.0.113.60", Some(443)),
        ] {
            let address = address.parse().expect("an address");
            assert_eq!(
                read(text, "DE"),
                Reading::Address { address, port },
                "{text}"
            );
        }
    }

    #[test]
    fn text_that_could_be_two_kinds_is_not_guessed_at() {
        let address = Some("203.0.113.60");
        for (text, country, candidate) in [
            ("01713920077", "DE", Some("+491713920077")),
            ("2025550123", "US", Some("+12025550123")),
            ("Tel. 0171 3920077", "DE", Some("+491713920077")),
            ("0171 3920077", "", None),
            ("0171 39200", "DE", None),
            ("491713920077", "DE", None),
            ("030 23125010/11", "DE", None),
            ("203.0.113.060", "DE", None),
            ("IP 203.0.113.60", "DE", address),
            ("203.0.113.60, Port 43210, 21:14:50 MEZ", "DE", address),
            ("203.0.113.60, Port 70000", "DE", address),
            ("203.0.113.60, Port 44 3", "DE", address),
            ("203.0.113.60:1, Port 2", "DE", address),
        ] {
            let candidate = candidate.map(str::to_owned);
            assert_eq!(
                read(text, country),
                Reading::Ambiguous { candidate },
                "{text}"
            );
        }
    }

    #[test]
    fn text_that_an_order_reads_correctly_is_left_alone() {
        for text in [
            "account-4711",
            "4711",
            "458304698827669536",
            "user01713920077",
            "Иван 2",
            "alice@203.0.113.60",
            "0e3f5a1c-9d2b-4c6e-8f70-123456789abc",
            "+49 171 3920077",
            "2001:db8::7:5100",
            "account(203.0.113.60)",
            "",
        ] {
            assert_eq!(read(text, "DE"), Reading::AsWritten, "{text}");
        }
    }
}
