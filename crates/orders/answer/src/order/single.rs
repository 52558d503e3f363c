//! Describes the package of one request as an order with one part, so that its letter reads like
//! the one that answers a whole order.

use std::collections::BTreeSet;

use bailiwick_types::{Category, RequestId};

use super::{Enclosure, Outline, Part, Status, Target};
use crate::cover::Cover;
use crate::heading::Heading;
use crate::language::Language;
use crate::readable::ListedFile;
use crate::record::AnswerRecord;

/// The jurisdiction of the only part if the cover names none. The letter has a blank in its place.
const STAND_IN: &str = "AQ";
/// The id that links the outline's only part to its enclosure. It is never printed.
const ONLY_PART: RequestId = RequestId([0; 32]);

/// Returns the outline of a package, and its only enclosure.
pub(super) fn describe(
    heading: &Heading,
    cover: &Cover,
    language: Language,
    records: &[AnswerRecord],
    files: &[ListedFile],
) -> (Outline, Enclosure) {
    let targets = targets(cover, records);
    let jurisdiction = cover.custody.or_else(|| STAND_IN.parse().ok());
    let part = jurisdiction.map(|jurisdiction| Part {
        jurisdiction,
        request: ONLY_PART,
        is_search: false,
        targets: (0..targets.len()).collect(),
        is_narrowed: false,
        is_narrower_repeat: false,
        is_unmentioned: false,
        // Both committees have released the request, whichever of its accounts have records.
        is_compared: true,
        retention: Vec::new(),
        searched_at: None,
        last_address: None,
        unasked: Default::default(),
        status: Status::Opened,
    });

    let outline = Outline {
        heading: heading.clone(),
        language,
        legal_basis: cover.legal_basis.clone().unwrap_or_default(),
        issued_at: cover.issued_at,
        order_date: cover.order_date,
        period: cover.ordered,
        targets,
        parts: part.into_iter().collect(),
        may_lack_records: false,
        has_retractions: false,
        has_late_undoing: false,
        has_unchecked_retractions: false,
        losses: Vec::new(),
        unsearched_before: cover.unsearched_before,
        leaves_out_places: false,
    };

    let mut cover = cover.clone();
    if cover.custody.is_none() {
        // A limit of retention is stated with its jurisdiction.
        cover.retention.clear();
    }

    let enclosure = Enclosure {
        request: ONLY_PART,
        cover,
        records: records.to_vec(),
        files: files.to_vec(),
    };
    (outline, enclosure)
}

/// Lists the numbers and addresses that led to accounts, after the accounts to which none led.
fn targets(cover: &Cover, records: &[AnswerRecord]) -> Vec<Target> {
    let is_found = |account: &String| {
        let mut searches = cover.addresses.iter();
        let mut records = records.iter();
        searches.any(|search| search.accounts.contains(account))
            || records.any(|record| record.account == *account && record.found_by.is_some())
    };

    let asked = cover.asked.iter().map(|lookup| &lookup.account);
    let mut accounts: Vec<&String> = asked.collect();
    accounts.sort();
    accounts.dedup();
    accounts.retain(|account| !is_found(account));

    let named = records.iter().filter(|record| record.found_by.is_none());
    accounts.extend(named.map(|record| &record.account));
    accounts.sort();
    accounts.dedup();

    let addresses = cover
        .addresses
        .iter()
        .map(|search| (search.address.to_string(), Category::Ip));
    let numbers = cover
        .former_holders
        .iter()
        .map(|holder| (holder.number.clone(), Category::Phone));
    let identifiers: BTreeSet<(String, Category)> = records
        .iter()
        .flat_map(AnswerRecord::targets)
        .map(|target| (target.name.to_owned(), target.kind()))
        .chain(addresses)
        .chain(numbers)
        .collect();

    let account = |name: &String| Target {
        name: name.clone(),
        kind: None,
        ports: Vec::new(),
    };

    let identifier = |(name, kind): (String, Category)| {
        let mut ports: Vec<u16> = cover
            .addresses
            .iter()
            .filter(|search| search.address.to_string() == name)
            .flat_map(|search| &search.ordered)
            .filter_map(|used| used.port)
            .collect();
        ports.sort_unstable();
        ports.dedup();

        let kind = Some(kind);
        Target { name, kind, ports }
    };

    let accounts = accounts.into_iter().map(account);
    accounts
        .chain(identifiers.into_iter().map(identifier))
        .collect()
}
