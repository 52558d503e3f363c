//! Tests the details that follow a search token: the port and second of a login, and the account
//! id.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::collections::BTreeMap;

use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_threshold::{
    AccountsToSeal, SealError, SelectedRecord, open_records_and_accounts, open_searchable_session,
};
use bailiwick_types::SubjectPseudonym;

use crate::world::{FixedRng, World, address, phone, selected_records};

/// Seals the second block of the test vectors with these account ids.
fn seal(
    ids: [&str; 3],
    padding: AccountPadding,
) -> Result<(World, VerifiedHeader, SealedBlock), SealError> {
    let mut world = World::new();
    let mut rng = std::mem::replace(&mut world.rng, FixedRng::new(0));
    let (header, mut sealer) = open_searchable_session(&mut rng, world.parameters()).unwrap();
    world.seal(&mut sealer, &[phone(1, "33612345678")]);

    let records = [
        address(2, "203.0.113.9"),
        phone(3, "4915112345678"),
        address(4, "2001:db8::7"),
    ];

    let accounts = AccountsToSeal {
        ids: &ids.map(Some),
        padding,
    };
    let identifiers = [Some(SubjectPseudonym([7; 16])); 3];
    let block = sealer.seal_with_details(&records, &identifiers, accounts, 1, world.now)?;
    let header = world.verify(header).unwrap();
    Ok((world, header, block))
}

/// The vectors come from the second implementation.
#[test]
fn details_match_the_vectors() {
    let vectors: serde_json::Value =
        serde_json::from_str(include_str!("../../../../../docs/vectors/details.json")).unwrap();
    let ids = [0, 1, 2].map(|index| vectors["accounts"][index].as_str().unwrap());
    let (_, _, block) = seal(ids, AccountPadding::Short).unwrap();
    for (index, record) in block.records.iter().enumerate() {
        let suffix = hex::encode(&record.ciphertext[record.sealed().len()..]);
        assert_eq!(vectors["suffixes"][index], suffix, "record {index}");
    }
}

#[test]
fn an_account_id_opens_with_its_record_unless_it_was_altered() {
    let long = "x".repeat(128);
    let ids = ["b", &long, "b"];
    assert!(seal(ids, AccountPadding::Short).is_err());

    let (mut world, header, block) = seal(ids, AccountPadding::Long).unwrap();
    let mut records = selected_records(&header, &block, 0);
    let partials = world.partials(&header, &records, [&[1, 2], &[2, 3]]);
    let open = |records: &[SelectedRecord]| {
        let certificates = BTreeMap::from([(header.body().kid, &world.certificate)]);
        let selection = world.selection(records);
        let (opening, accounts) =
            open_records_and_accounts(&certificates, world.request, &selection, records, &partials)
                .unwrap();
        assert_eq!(opening.records.len(), 3);

        accounts
            .iter()
            .map(|(_, account)| account.to_owned())
            .collect::<Vec<_>>()
    };

    assert_eq!(open(&records), [long.as_str(), "b"]);
    let position = records[1].ciphertext.len() - 20;
    records[1].ciphertext[position] ^= 1;
    assert_eq!(open(&records), ["b"]);
}
