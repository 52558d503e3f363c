//! The routine orders from which the samples start. Their numbers and addresses are reserved for
//! examples.

use super::*;
use crate::last_address::{LastAddressSearch, Unasked};

pub(super) const ACCOUNT: &str = "kestrel42";
/// The time at which each request selected its records.
pub(super) const SEARCHED_AT: &str = "2026-12-20T10:05:30Z";

/// An order, with the cover and the records of its first request.
#[derive(Clone)]
pub(super) struct Answer {
    pub(super) outline: Outline,
    pub(super) cover: Cover,
    pub(super) records: Vec<AnswerRecord>,
}

/// Returns the period between two minutes of 2026, each written like `11-01T00:00`.
pub(super) fn between(from: &str, to: &str) -> Period {
    let [from, to] = [from, to].map(|minute| at(&format!("2026-{minute}:00Z")));
    Period { from, to }
}

pub(super) fn november() -> Period {
    between("11-01T00:00", "12-01T00:00")
}

/// Returns the account's confirmation of its number, with further fields.
pub(super) fn number(further: Value) -> AnswerRecord {
    record(ACCOUNT, NUMBER, "07-12", further)
}

fn login(day: &str, port: u16) -> AnswerRecord {
    record(ACCOUNT, ADDRESS, day, json!({ "port": port }))
}

fn november_cover(kinds: &[Category]) -> Cover {
    let mut cover = Cover {
        legal_basis: Some("§§ 100j, 100k StPO".to_owned()),
        ordered: Some(november()),
        searched_at: Some(at(SEARCHED_AT)),
        ..cover(&[ACCOUNT], kinds)
    };
    for lookup in &mut cover.asked {
        lookup.period = november();
    }
    cover
}

impl Answer {
    fn new(cover: Cover, records: Vec<AnswerRecord>) -> Self {
        let heading = Heading {
            signatory: Vec::new(),
            ..heading()
        };
        let (outline, _) = single::describe(&heading, &cover, Language::English, &records, &[]);
        Self {
            outline,
            cover,
            records,
        }
    }

    /// The order asks for an account's numbers and addresses in November.
    pub(super) fn about_account() -> Self {
        let records = vec![
            number(json!({})),
            login("11-09", 49822),
            login("11-23", 51234),
        ];
        Self::new(november_cover(&Category::ALL), records)
    }

    /// The order has no period, and asks for an account's current number and last address.
    pub(super) fn about_last_address() -> Self {
        let mut cover = Cover {
            ordered: None,
            is_current: true,
            last_address: Some(LastAddressSearch {
                searched_at: at(SEARCHED_AT),
                unasked: Unasked::default(),
            }),
            ..november_cover(&Category::ALL)
        };

        for lookup in &mut cover.asked {
            lookup.period = match lookup.kind {
                Category::Phone => between("12-20T10:05", "12-20T10:06"),
                Category::Ip => between("12-17T10:00", "12-19T09:01"),
            };
        }

        Self::new(cover, vec![number(json!({})), login("12-17", 51234)])
    }

    /// The order asks who used an address with a given port at a given second.
    pub(super) fn about_address() -> Self {
        let mut cover = november_cover(&[Category::Phone]);
        cover.addresses.push(AddressSearch {
            address: ADDRESS.parse().unwrap(),
            ordered: vec![AddressUse {
                port: Some(51234),
                at: Some(at("2026-11-23T10:00:30Z")),
                is_whole_minute: false,
            }],
            accounts_found: Some(1),
            accounts: vec![ACCOUNT.to_owned()],
            other_ports: 0,
            other_logins: Vec::new(),
        });

        let mut records = vec![number(json!({})), login("11-23", 51234)];
        for record in &mut records {
            record.found_by = Some(ADDRESS.to_owned());
        }

        Self::new(cover, records)
    }

    /// The order asks who had a number in November.
    pub(super) fn about_number() -> Self {
        let records = vec![number(json!({ "found_by": NUMBER }))];
        Self::new(november_cover(&[Category::Phone]), records)
    }

    /// Returns the first request's package. The letter leaves it out unless that request is opened.
    pub(super) fn enclosures(&self) -> [Enclosure; 1] {
        [Enclosure {
            request: self.outline.parts[0].request,
            cover: self.cover.clone(),
            records: printed("sample", &self.cover, Language::English, &self.records).records,
            files: Vec::new(),
        }]
    }

    /// Ends the first request without a release, because it has selected no record.
    pub(super) fn find_no_records(&mut self) {
        let part = &mut self.outline.parts[0];
        part.searched_at = Some(at(SEARCHED_AT));
        part.status = Status::NoData {
            kinds: Category::ALL.into(),
            period: november(),
        };
    }

    /// Replaces the first request with a search that leads to no request.
    pub(super) fn end_with_search(&mut self, matches: Matches, period: Option<Period>) {
        let searches = self.cover.addresses.iter();
        let scope = SearchScope {
            uses: searches.flat_map(|search| search.ordered.clone()).collect(),
            period,
            is_complete: true,
        };

        let part = &mut self.outline.parts[0];
        part.is_search = true;
        part.is_narrowed = period.is_some();
        part.searched_at = Some(at(SEARCHED_AT));
        part.status = Status::Searched(SearchReport {
            matches: [(0, matches)].into(),
            is_whole: true,
            scopes: [(0, scope)].into(),
            ..SearchReport::default()
        });
    }

    /// Adds a request in France about the same targets.
    pub(super) fn add_french_part(&mut self, status: Status) {
        let has_no_data = matches!(status, Status::NoData { .. });
        self.outline.parts.push(Part {
            jurisdiction: "FR".parse().unwrap(),
            request: RequestId([2; 32]),
            searched_at: has_no_data.then(|| at(SEARCHED_AT)),
            status,
            ..self.outline.parts[0].clone()
        });
    }
}
