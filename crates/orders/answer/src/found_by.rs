//! The phone numbers and IP addresses of an order that led a search to an account. Files store them
//! as one text, `found_by`, and only this module takes that text apart.

use std::net::IpAddr;

use bailiwick_types::Category;

use crate::record::AnswerRecord;

const SEPARATOR: &str = ", ";

/// A phone number or an IP address that led to an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchTarget<'a> {
    /// The number or the address, as the order names it.
    pub name: &'a str,
    /// The address, or `None` for a phone number.
    pub address: Option<IpAddr>,
}

impl SearchTarget<'_> {
    /// Returns the kind of record in which the target was found.
    pub fn kind(self) -> Category {
        match self.address {
            Some(_) => Category::Ip,
            None => Category::Phone,
        }
    }
}

/// Returns the targets in a stored `found_by`.
pub fn targets(found_by: Option<&str>) -> impl Iterator<Item = SearchTarget<'_>> {
    found_by
        .unwrap_or_default()
        .split_terminator(SEPARATOR)
        .map(|name| SearchTarget {
            name,
            address: name.parse().ok(),
        })
}

/// Returns the `found_by` that stores these targets, or `None` if there are none.
pub fn join<'a>(targets: impl Iterator<Item = SearchTarget<'a>>) -> Option<String> {
    let names: Vec<&str> = targets.map(|target| target.name).collect();
    (!names.is_empty()).then(|| names.join(SEPARATOR))
}

impl AnswerRecord {
    /// Returns the numbers and addresses that led to the record's account.
    pub fn targets(&self) -> impl Iterator<Item = SearchTarget<'_>> {
        targets(self.found_by.as_deref())
    }

    /// Returns whether the record's own number or address led to its account.
    pub fn is_of_target(&self) -> bool {
        self.targets().any(|target| target.name == self.value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_targets_have_their_kinds_and_are_stored_again_unchanged() {
        let stored = Some("+33199001214, 192.0.2.7, 2001:db8::7");
        let kinds: Vec<Category> = targets(stored).map(SearchTarget::kind).collect();
        assert_eq!(kinds, [Category::Phone, Category::Ip, Category::Ip]);
        assert_eq!(join(targets(stored)).as_deref(), stored);
        assert_eq!(join(targets(None)), None);
    }
}
