//! Parses phone numbers, IP addresses and times as senders write them, and converts them to a
//! canonical form.

use std::fmt::Display;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::str::FromStr;

use bailiwick_types::{Category, Timestamp, account};

/// The error text for an invalid phone number.
pub(crate) const NO_PHONE: &str =
    "not an international phone number: it must begin with a country code, such as +49 30 1234567";
/// The error text for an invalid IP address.
pub(crate) const NO_ADDRESS: &str = "not an IP address: write 203.0.113.7 or 203.0.113.7:40123, \
                                     then a space and the time, such as 2026-12-20T18:03:00+01:00";

/// The maximum number of digits in a country code, a trunk prefix `0` and an area code together.
const AREA_DIGITS: usize = 8;

/// Converts a phone number from an ETSI message, which has no leading `+`, to E.164. Also accepts
/// informal spellings, because senders copy numbers from forms.
pub(crate) fn international(text: &str) -> Option<String> {
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        typed_phone(&format!("+{text}"))
    } else {
        typed_phone(text)
    }
}

/// Converts a typed phone number to E.164. It may contain spaces, hyphens and the trunk prefix
/// `(0)`, and must start with `+` or `00`.
pub(crate) fn typed_phone(text: &str) -> Option<String> {
    let text = account::plain(text).trim_start_matches('(');
    let written = match text.strip_prefix("00") {
        Some(international) => format!("+{international}"),
        None => text.to_owned(),
    };
    if is_followed(&written) {
        return None;
    }
    match account::number_or_address(&written)? {
        (Category::Phone, number) => Some(number),
        (Category::Ip, _) => None,
    }
}

/// Returns whether a slash follows a complete number, and so introduces a second number or an
/// alternative ending. Joining the digits would give another person's number. A slash after an area
/// code is only a separator.
fn is_followed(written: &str) -> bool {
    let before = written.rsplit_once('/').map_or("", |(before, _)| before);
    before.chars().filter(char::is_ascii_digit).count() > AREA_DIGITS
}

/// Parses an IP address from an ETSI message. IPv6 is written in full. IPv4 may have leading zeros,
/// and is still decimal.
pub(crate) fn etsi_address(text: &str) -> Option<IpAddr> {
    text.parse()
        .ok()
        .or_else(|| parse_padded_address(text))
        .map(|address: IpAddr| address.to_canonical())
}

fn parse_padded_address(text: &str) -> Option<IpAddr> {
    let part = |part: &str| {
        let digits = (1..=3).contains(&part.len()) && part.bytes().all(|b| b.is_ascii_digit());
        digits.then(|| part.parse::<u8>().ok()).flatten()
    };
    let parts: Option<Vec<u8>> = text.split('.').map(part).collect();
    <[u8; 4]>::try_from(parts?)
        .ok()
        .map(|parts| Ipv4Addr::from(parts).into())
}

/// Parses a typed IP address with an optional port.
pub(crate) fn typed_address(text: &str) -> Option<(IpAddr, Option<u16>)> {
    if let Ok(address) = text.parse::<IpAddr>() {
        return Some((address.to_canonical(), None));
    }
    let socket: SocketAddr = text.parse().ok()?;
    (socket.port() != 0).then(|| (socket.ip().to_canonical(), Some(socket.port())))
}

/// Parses a typed date and time. A space may replace the `T`, and seconds are optional. The UTC
/// offset is required.
pub(crate) fn instant(text: &str) -> Result<Timestamp, String> {
    time(text).map(|(at, _)| at)
}

/// Works like [`instant`], and also returns whether the seconds were missing.
pub(crate) fn time(text: &str) -> Result<(Timestamp, bool), String> {
    bailiwick_policy::connection::parse_time(&text.trim().replacen(' ', "T", 1))
}

/// Parses either a date, which means midnight UTC, or a date with a time.
pub(crate) fn date(text: &str) -> Result<Timestamp, String> {
    let text = text.trim();
    match text.len() {
        10 => instant(&format!("{text}T00:00:00Z"))
            .map_err(|_| "not a date: write it like this: 2026-12-21".to_owned()),
        _ => instant(text),
    }
}

/// Returns the text if it parses as a `T`, and otherwise the parser's error message.
pub(crate) fn valid<T: FromStr<Err: Display>>(text: &str) -> Result<String, String> {
    match text.parse::<T>() {
        Ok(_) => Ok(text.to_owned()),
        Err(error) => Err(error.to_string()),
    }
}

/// Returns the text if it is in `words`, and otherwise a message that lists them.
pub(crate) fn one_of(words: &[&str], text: &str) -> Result<String, String> {
    if words.contains(&text) {
        Ok(text.to_owned())
    } else {
        Err(format!("one of {}", words.join(", ")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_get_their_plus() {
        for written in ["442079460223", "+442079460223", "+44 (0)20 7946 0223"] {
            assert_eq!(
                international(written).as_deref(),
                Some("+442079460223"),
                "{written}"
            );
        }

        for none in ["02079460223", "192.0.2.23", "20 7946 0223", ""] {
            assert_eq!(international(none), None, "{none}");
        }

        for typed in [
            "+49 30 1234567",
            "0049 30/123-4567",
            "+49 (0)30 1234567",
            "+49.30.1234567",
            "+49/30/1234567",
            "(+49) 30 1234567",
            // Text copied from a PDF has non-breaking spaces and hyphens.
            "+49\u{202f}30\u{a0}123\u{2011}4567",
        ] {
            assert_eq!(
                typed_phone(typed).as_deref(),
                Some("+49301234567"),
                "{typed}"
            );
        }

        for none in [
            "030 1234567",
            "112",
            "+4930123456789012",
            "+49 30 CALL",
            "+49 30 1234567/68",
            "+49 30 1234567 / 7654321",
            "+49 30/1234567/8",
            "",
            "+",
        ] {
            assert_eq!(typed_phone(none), None, "{none}");
        }
    }

    #[test]
    fn addresses_get_our_spelling() {
        let read = |text| etsi_address(text).map(|address| address.to_string());
        assert_eq!(read("192.000.002.023").as_deref(), Some("192.0.2.23"));
        assert_eq!(
            read("2001:0db8:0000:0000:0000:0000:0000:0001").as_deref(),
            Some("2001:db8::1")
        );
        assert_eq!(
            read("0000:0000:0000:0000:0000:ffff:c000:0217").as_deref(),
            Some("192.0.2.23")
        );

        for none in [
            "192.0.2",
            "192.0.2.256",
            "192.0.2.+1",
            "fe80::1%eth0",
            "192.0.2.0/24",
        ] {
            assert_eq!(etsi_address(none), None, "{none}");
        }

        let port = typed_address("[2001:db8::1]:443").map(|(_, port)| port);
        assert_eq!(port, Some(Some(443)));
        assert_eq!(typed_address("192.0.2.1:0"), None);
    }

    #[test]
    fn times_keep_their_offset() {
        let utc = Timestamp::parse_rfc3339("2026-12-20T17:03:00Z").expect("an instant");
        for typed in ["2026-12-20T18:03:00+01:00", "2026-12-20 18:03+01:00"] {
            assert_eq!(instant(typed), Ok(utc), "{typed}");
        }
        assert!(instant("2026-12-20T18:03:00").is_err(), "without an offset");
        assert!(date("2026-13-01").is_err());
        assert_eq!(
            date("2026-12-20").map(|day| day.to_string()).as_deref(),
            Ok("2026-12-20T00:00:00Z")
        );
    }
}
