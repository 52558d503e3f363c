//! The test data that implementations of RFC 6962 share: eight leaves, the
//! roots of their prefixes, and proofs.

use bailiwick_tlog::{
    Hash, MerkleTree, empty_root, leaf_hash, prove_consistency, prove_inclusion, root,
    verify_consistency, verify_inclusion,
};

use crate::support::MapLog;

const LEAVES: [&str; 8] = [
    "",
    "00",
    "10",
    "2021",
    "3031",
    "40414243",
    "5051525354555657",
    "606162636465666768696a6b6c6d6e6f",
];

const ROOTS: [&str; 9] = [
    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
    "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
    "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
    "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
    "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
    "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
    "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
    "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
    "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328",
];

fn parse_hash(text: &str) -> Hash {
    hex::decode(text).unwrap().try_into().unwrap()
}

fn known_leaves() -> Vec<Hash> {
    LEAVES
        .iter()
        .map(|leaf| leaf_hash(&hex::decode(leaf).unwrap()))
        .collect()
}

#[test]
fn known_roots() {
    let log = MapLog::from_leaves(&known_leaves());
    assert_eq!(empty_root(), parse_hash(ROOTS[0]));
    for (size, expected) in ROOTS.iter().enumerate() {
        assert_eq!(
            root(&log, size as u64).unwrap(),
            parse_hash(expected),
            "size {size}"
        );
        let tree = MerkleTree::from_leaves(known_leaves()[..size].to_vec());
        assert_eq!(tree.root(), parse_hash(expected), "size {size}");
    }
}

#[test]
fn known_inclusion_proof() {
    let log = MapLog::from_leaves(&known_leaves());
    let expected = [
        "96a296d224f285c67bee93c30f8a309157f0daa35dc5b87e410b78630a09cfc7",
        "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
        "6b47aaf29ee3c2af9af889bc1fb9254dabd31177f16232dd6aab035ca39bf6e4",
    ]
    .map(parse_hash);
    assert_eq!(prove_inclusion(&log, 0, 8).unwrap(), expected);
    verify_inclusion(&leaf_hash(b""), 0, 8, &parse_hash(ROOTS[8]), &expected).unwrap();
}

#[test]
fn known_consistency_proofs() {
    let log = MapLog::from_leaves(&known_leaves());
    let cases: [(u64, u64, &[&str]); 2] = [
        (
            6,
            8,
            &[
                "0ebc5d3437fbe2db158b9f126a1d118e308181031d0a949f8dededebc558ef6a",
                "ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0",
                "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
            ],
        ),
        (
            2,
            5,
            &[
                "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
                "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b",
            ],
        ),
    ];

    for (old, new, proof) in cases {
        let proof: Vec<Hash> = proof.iter().map(|text| parse_hash(text)).collect();
        assert_eq!(
            prove_consistency(&log, old, new).unwrap(),
            proof,
            "{old} to {new}"
        );

        let roots = (
            parse_hash(ROOTS[old as usize]),
            parse_hash(ROOTS[new as usize]),
        );
        verify_consistency(old, &roots.0, new, &roots.1, &proof).unwrap();
    }
}
