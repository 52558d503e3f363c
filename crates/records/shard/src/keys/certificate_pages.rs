//! Reads a shard's valid key certificates in pages. Certificates are never deleted, because old
//! records are opened under them. A jurisdiction with daily keys makes a dozen a year, of 200 to
//! 500 KiB each, so they soon outgrow a single message.

use bailiwick_types::Timestamp;
use bailiwick_types::limits::MESSAGE_BYTES;
use bailiwick_types::store::{ReadStore, StoreError};

use super::{certificates, live_periods};
use crate::log::leaf;
use crate::state::rows::{CertificateRow, corrupt, parse, tail_u32};
use crate::state::tables::{CERTIFICATES, LEAVES};
use crate::view::CertificateView;

/// The approximate size limit of a page, which is half a message. A single certificate takes at
/// most 800 KiB: 14 approvers with 41 keys and 64 reviewers each.
const PAGE_BYTES: usize = MESSAGE_BYTES / 2;
/// The bytes reserved for the data that is sent with each certificate: its leaf, and a proof of at
/// most 64 hashes.
const LEAF_AND_PROOF_BYTES: usize = 4096;

/// Returns the valid certificates whose numbers follow `after`, oldest first and each with its
/// number, and whether there are more. A page fills up to half a message.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn certificate_page(
    store: &dyn ReadStore,
    after: u32,
) -> Result<(Vec<(u32, CertificateView)>, bool), StoreError> {
    let mut page = Vec::new();
    let mut bytes = 0;
    for number in after.saturating_add(1)..=newest_certificate_number(store)? {
        let (length, row) = load(store, number)?;
        bytes += length;
        if bytes > PAGE_BYTES && !page.is_empty() {
            return Ok((page, true));
        }
        page.push((number, certificate_view(store, row)?));
    }
    Ok((page, false))
}

/// Returns as many of the newest valid certificates as fit in half a message, oldest first. The
/// newest certificate that covers `now` is always included, however many later ones exist, because
/// an edge cannot seal records without it. Lasting certificates are left out, because an older edge
/// would seal IP addresses under them.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn newest_certificates(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Vec<CertificateView>, StoreError> {
    newest_among(store, 1..=newest_certificate_number(store)?, false, now)
}

/// Works like [`newest_certificates`], but returns the lasting certificates that have not ended.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn lasting_certificates(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Vec<CertificateView>, StoreError> {
    let numbers = live_periods::all(store)?
        .into_iter()
        .filter(|(_, live)| live.is_lasting() && now < live.not_after)
        .map(|(period, _)| Ok(certificates::period(store, period)?.certificate_number))
        .collect::<Result<Vec<u32>, StoreError>>()?;
    newest_among(store, numbers.into_iter(), true, now)
}

/// Returns the newest lasting or ordinary certificates among these ascending `numbers`.
fn newest_among(
    store: &dyn ReadStore,
    numbers: impl DoubleEndedIterator<Item = u32>,
    is_lasting: bool,
    now: Timestamp,
) -> Result<Vec<CertificateView>, StoreError> {
    let mut found = Vec::new();
    let mut bytes = 0;
    let mut has_current = false;
    for number in numbers.rev() {
        let (length, row) = load(store, number)?;
        if row.certificate.body.is_lasting() != is_lasting {
            continue;
        }

        bytes += length;
        let fits = bytes <= PAGE_BYTES;
        let body = &row.certificate.body;
        let has_expired = body.not_after <= now;
        let is_current = body.not_before <= now && !has_expired;

        // Certificates that are older than an expired one cannot cover `now`.
        if !fits && (has_current || has_expired) {
            break;
        }
        if fits || is_current {
            found.push(certificate_view(store, row)?);
        }

        has_current |= is_current;
    }

    found.reverse();
    Ok(found)
}

/// Returns the number of the newest certificate, or 0 if there is none. Certificates are numbered
/// from 1 without gaps.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn newest_certificate_number(store: &dyn ReadStore) -> Result<u32, StoreError> {
    match store.last(CERTIFICATES)? {
        Some((key, _)) => tail_u32(CERTIFICATES, &key),
        None => Ok(0),
    }
}

/// Reads a certificate, and returns it with the number of bytes that it takes in a response.
fn load(store: &dyn ReadStore, number: u32) -> Result<(usize, CertificateRow), StoreError> {
    let row = store
        .get(CERTIFICATES, &number.to_be_bytes())?
        .ok_or_else(|| corrupt(CERTIFICATES))?;
    Ok((row.len() + LEAF_AND_PROOF_BYTES, parse(CERTIFICATES, &row)?))
}

pub(crate) fn certificate_view(
    store: &dyn ReadStore,
    row: CertificateRow,
) -> Result<CertificateView, StoreError> {
    let leaf = leaf(store, row.leaf_index)?.ok_or_else(|| corrupt(LEAVES))?;
    Ok(CertificateView {
        certificate: row.certificate,
        leaf,
        leaf_index: row.leaf_index,
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::certificate::{
        CertificateBody, Committee, KeyCertificate, Member, Period,
    };
    use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
    use bailiwick_envelope::{Canonical, EncapsulationKey, IdentityKey, SUITE};
    use bailiwick_types::store::{MemoryStore, WriteStore};
    use bailiwick_types::{Role, Threshold, codec};

    use super::*;
    use crate::state::rows::write;
    use crate::state::tables::LEAVES;

    const PERIODS: usize = 28;

    fn committee(role: Role) -> Committee {
        let threshold = Threshold::new(5, 7).expect("5 of 7");
        let key = EncapsulationKey::new(&[7; EncapsulationKey::LENGTH]).expect("a key's length");
        let member = |slot| Member {
            slot,
            organisation: format!("{role}-{slot}").parse().expect("a name"),
            name: format!("{role}-{slot}").parse().expect("a name"),
            identity: IdentityKey([1; 32]),
            reviewers: vec![IdentityKey([2; 32])],
            documents: key.clone(),
            periods: vec![key.clone(); PERIODS],
        };
        Committee {
            threshold,
            members: threshold.slots().map(member).collect(),
        }
    }

    /// Builds a store with five years of daily keys for the largest possible committees.
    /// Certificate n covers the timestamp n - 1.
    fn store() -> MemoryStore {
        let mut store = MemoryStore::default();
        let origin = "example/FR".to_owned();
        let leaf = OpenedLeaf::new(Timestamp(0), LeafContent::Genesis { origin }, &[0; 32], 0);
        let put = store.put(LEAVES, &0u64.to_be_bytes(), &leaf.to_bytes());
        put.expect("memory");

        let period = Period {
            not_before: Timestamp(0),
            not_after: Timestamp(1),
            erase_by: Timestamp(2),
        };
        let mut row = CertificateRow {
            certificate: KeyCertificate {
                body: CertificateBody {
                    suite: SUITE,
                    jurisdiction: "FR".parse().expect("a code"),
                    not_before: Timestamp(0),
                    not_after: Timestamp(1),
                    periods: vec![period; PERIODS],
                    workflow: committee(Role::Workflow),
                    legal_review: committee(Role::LegalReview),
                },
                signatures: Vec::new(),
            },
            leaf_index: 0,
            first_period: 1,
        };

        for number in 1..=64u32 {
            let end = u64::from(number);
            row.certificate.body.not_before = Timestamp(end - 1);
            row.certificate.body.not_after = Timestamp(end);
            let key = number.to_be_bytes();
            write(&mut store, CERTIFICATES, &key, &row).expect("memory");
        }

        store
    }

    fn bytes<'a>(views: impl Iterator<Item = &'a CertificateView>) -> usize {
        let length = |view: &CertificateView| {
            let certificate = codec::encode(&view.certificate).expect("encodes");
            certificate.len() + LEAF_AND_PROOF_BYTES
        };
        views.map(length).sum()
    }

    fn number(view: &CertificateView) -> u64 {
        view.certificate.body.not_after.0
    }

    /// The certificates take 30 MB in total. Paging must return each of them once and in order.
    #[test]
    fn sixty_four_certificates_are_read_in_messages() {
        let store = store();
        let mut after = 0;
        let mut more = true;
        let mut read = Vec::new();

        let mut pages = 0;
        while more {
            let (page, left) = certificate_page(&store, after).expect("memory");
            assert!(bytes(page.iter().map(|(_, view)| view)) <= PAGE_BYTES);
            after = page.last().expect("a page has one at least").0;
            read.extend(page.iter().map(|(_, view)| number(view)));
            assert_eq!(read.last(), Some(&u64::from(after)));
            (more, pages) = (left, pages + 1);
        }

        assert_eq!(read, (1..=64).collect::<Vec<u64>>());
        assert!(pages > 10, "{pages}");
        let end = certificate_page(&store, 64).expect("memory");
        assert_eq!(end, (Vec::new(), false));
    }

    /// An edge fetches only the newest certificates, so they must include the one that it has to
    /// seal with now.
    #[test]
    fn newest_certificates_include_the_current_one() {
        let store = store();
        let newest = |now| -> Vec<u64> {
            let found = newest_certificates(&store, Timestamp(now)).expect("memory");
            assert!(bytes(found.iter()) <= PAGE_BYTES + PAGE_BYTES / 2);
            found.iter().map(number).collect()
        };
        assert_eq!(newest(63), [61, 62, 63, 64]);
        assert_eq!(newest(9), [10, 61, 62, 63, 64], "54 were made ahead");
        assert_eq!(newest(99), [61, 62, 63, 64], "nothing covers it");
        let none = newest_certificates(&MemoryStore::default(), Timestamp(0));
        assert!(none.expect("memory").is_empty());
    }
}
