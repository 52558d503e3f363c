//! Recognises the placeholders and decorations that programs put into a record's values. The edge
//! and the import both use these functions, so that they read a value in the same way.

use std::borrow::Cow;
use std::net::{Ipv4Addr, Ipv6Addr};

/// Placeholders that programs write for a missing value. They are matched regardless of case.
const MISSING: [&str; 19] = [
    "null",
    "(null)",
    "<null>",
    "[null]",
    "\\N",
    "none",
    "nil",
    "nan",
    "nat",
    "<na>",
    "n/a",
    "#n/a",
    // `#N/A` in German and Spanish spreadsheets.
    "#nv",
    "#n/d",
    "undefined",
    "-",
    // SQL Server writes this for an empty string.
    "\0",
    // MySQL writes these for an empty date.
    "0000-00-00",
    "0000-00-00 00:00:00",
];
/// A further placeholder for a missing value, which is also Namibia's country code.
const NAMIBIA: &str = "NA";

/// Returns whether a text is a placeholder for a missing value. `NA` is one only if the value is
/// not a country.
pub fn is_placeholder(text: &str, is_country: bool) -> bool {
    let text = text.trim();
    let is = |word: &str| text.eq_ignore_ascii_case(word);
    MISSING.into_iter().any(is) || (!is_country && is(NAMIBIA))
}

/// Removes the scheme of a `tel:` URI (RFC 3966) from a phone number.
pub fn bare_number(text: &str) -> &str {
    match text.trim_start().split_at_checked(4) {
        Some((scheme, number)) if scheme.eq_ignore_ascii_case("tel:") => number,
        _ => text,
    }
}

/// Removes the slash that Java writes before an address, and the prefix length that PostgreSQL
/// writes after a single one, as in `203.0.113.7/32`. An IPv6 address with `/128` cannot end in a
/// port, so it gets the brackets that say so.
pub fn bare_address(text: &str) -> Cow<'_, str> {
    let text = text.trim_start().strip_prefix('/').unwrap_or(text);
    match text.trim().rsplit_once('/') {
        Some((address, "32")) if address.parse::<Ipv4Addr>().is_ok() => address.into(),
        Some((address, "128")) if address.parse::<Ipv6Addr>().is_ok() => {
            format!("[{address}]").into()
        }
        _ => text.into(),
    }
}
