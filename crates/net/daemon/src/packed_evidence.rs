//! A faster way to encode and decode a page of [`Evidence`], with the same bytes on the wire.
//!
//! serde passes a digest to the codec byte by byte, and a record in a full block has twelve
//! digests. The codec writes integers in little-endian order and at their full width, so two
//! 128-bit integers give the same 32 bytes in two steps. Other formats would tell the two forms
//! apart, which is why [`Digest`] itself does not do this.

use bailiwick_api::evidence::ReadEvidence;
use bailiwick_calls::calls::{Call, READ_EVIDENCE};
use bailiwick_envelope::evidence::{Evidence, EvidenceBlock, EvidenceRecord};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::label::Label;
use bailiwick_types::Digest;
use serde::{Deserialize, Serialize};

/// The call [`READ_EVIDENCE`], with its reply in the faster form.
pub const READ_PACKED_EVIDENCE: Call<ReadEvidence, PackedEvidence> =
    Call::new(READ_EVIDENCE.procedure());

/// A page of evidence, for [`bailiwick_types::codec`] only.
#[derive(Debug, Serialize, Deserialize)]
pub struct PackedEvidence {
    sessions: Vec<SessionHeader>,
    blocks: Vec<EvidenceBlock>,
    records: Vec<PackedRecord>,
}

#[derive(Debug, Serialize, Deserialize)]
struct PackedRecord {
    index: u32,
    label: Label,
    alpha: DigestHalves,
    ciphertext_hash: DigestHalves,
    proof: Vec<DigestHalves>,
}

/// The first and the last 16 bytes of a digest.
type DigestHalves = (u128, u128);

impl From<Evidence> for PackedEvidence {
    fn from(page: Evidence) -> Self {
        let record = |record: EvidenceRecord| PackedRecord {
            index: record.index,
            label: record.label,
            alpha: pack(record.alpha),
            ciphertext_hash: pack(record.ciphertext_hash),
            proof: record.proof.into_iter().map(pack).collect(),
        };
        Self {
            sessions: page.sessions,
            blocks: page.blocks,
            records: page.records.into_iter().map(record).collect(),
        }
    }
}

impl From<PackedEvidence> for Evidence {
    fn from(page: PackedEvidence) -> Self {
        let record = |record: PackedRecord| EvidenceRecord {
            index: record.index,
            label: record.label,
            alpha: unpack(record.alpha),
            ciphertext_hash: unpack(record.ciphertext_hash),
            proof: record.proof.into_iter().map(unpack).collect(),
        };
        Self {
            sessions: page.sessions,
            blocks: page.blocks,
            records: page.records.into_iter().map(record).collect(),
        }
    }
}

fn pack(digest: Digest) -> DigestHalves {
    let (halves, _) = digest.0.as_chunks::<16>();
    (
        u128::from_le_bytes(halves[0]),
        u128::from_le_bytes(halves[1]),
    )
}

fn unpack((first, last): DigestHalves) -> Digest {
    let mut bytes = [0; 32];
    bytes[..16].copy_from_slice(&first.to_le_bytes());
    bytes[16..].copy_from_slice(&last.to_le_bytes());
    Digest(bytes)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::block::BatchManifest;
    use bailiwick_envelope::{Signature, sha256};
    use bailiwick_types::{
        Category, Minute, RecordId, SessionId, SubjectPseudonym, Timestamp, codec,
    };

    use super::*;

    /// Packing must not change the page's encoding, which is part of the protocol.
    #[test]
    fn a_packed_page_has_the_bytes_of_the_page() {
        let sid = SessionId([1; 32]);
        let record = |index: u8| EvidenceRecord {
            index: index.into(),
            label: Label {
                sid,
                block: 2,
                index: index.into(),
                jurisdiction: "FR".parse().expect("a state"),
                edge: "edge-1".parse().expect("a name"),
                record: RecordId([index; 16]),
                pseudonym_version: 1,
                subject: SubjectPseudonym([3; 16]),
                category: Category::Ip,
                minute: Minute(4),
            },
            alpha: sha256(&[index, 0]),
            ciphertext_hash: sha256(&[index, 1]),
            proof: (0..index).map(|step| sha256(&[step])).collect(),
        };

        let block = EvidenceBlock {
            manifest: BatchManifest {
                sid,
                block: 2,
                count: 4,
                root: sha256(b"root"),
                previous: sha256(b"previous"),
                edge_time: Timestamp(5),
            },
            signature: Signature([6; 64]),
        };
        let page = Evidence {
            sessions: Vec::new(),
            blocks: vec![block],
            records: (0..4).map(record).collect(),
        };

        let bytes = codec::encode(&page).expect("encodes");
        let packed = PackedEvidence::from(page.clone());
        assert_eq!(codec::encode(&packed).expect("encodes"), bytes);

        let decoded: PackedEvidence = codec::decode(&bytes).expect("decodes");
        assert_eq!(Evidence::from(decoded), page);
    }
}
