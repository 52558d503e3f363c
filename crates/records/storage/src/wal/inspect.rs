//! Scans a segment file without opening the log, to find out which groups have data in it.
//!
//! Unlike recovery, this repairs nothing, and it also finds records after damaged bytes. A group's
//! data is on the disk whether or not a node would read it.

use std::collections::BTreeMap;

use bailiwick_types::{GroupId, NodeId};

use super::format::{self, HEADER_BYTES, Kind};

/// A summary of the records found in one segment file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SegmentContents {
    /// The node that wrote the segment.
    pub node: NodeId,
    /// For each group, the number of records that contain its data.
    pub groups: BTreeMap<GroupId, u64>,
    /// The number of non-zero bytes that belong to no valid record.
    pub foreign_bytes: u64,
}

/// Scans the bytes of a segment, and calls `entry` with the group and payload of every entry.
/// Returns `None` if the bytes do not start with a segment header.
pub fn inspect_entries<'a>(
    bytes: &'a [u8],
    mut entry: impl FnMut(GroupId, &'a [u8]),
) -> Option<SegmentContents> {
    let header = format::decode_header(bytes)?;
    let mut contents = SegmentContents {
        node: header.node,
        groups: BTreeMap::new(),
        foreign_bytes: 0,
    };

    let mut offset = HEADER_BYTES;
    while offset < bytes.len() {
        // Check the kind byte first, which avoids nearly all checksum computations.
        let record = match bytes.get(offset + 12) {
            Some(1..=9) => format::decode_record(&bytes[offset..]),
            _ => None,
        };

        let Some(record) = record else {
            contents.foreign_bytes += u64::from(bytes[offset] != 0);
            offset += 1;
            continue;
        };

        // A group's removal record contains none of its data. The markers for the start of a batch
        // and for the oldest needed segment belong to no group.
        if !matches!(record.kind, Kind::Remove | Kind::Batch | Kind::Floor) {
            *contents.groups.entry(record.group).or_default() += 1;
        }
        if matches!(record.kind, Kind::Entry | Kind::Moved) {
            entry(record.group, record.payload);
        }

        offset += record.length();
    }

    Some(contents)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_are_found_behind_damage_and_removals_count_for_nothing() {
        let mut bytes = format::encode_header(NodeId(4), 1).to_vec();
        format::encode_record(&mut bytes, GroupId(0), Kind::Batch, 1, b"");
        format::encode_record(&mut bytes, GroupId(2), Kind::Entry, 1, b"one");
        format::encode_record(&mut bytes, GroupId(9), Kind::Remove, 0, b"");
        bytes.extend(*b"torn");
        bytes.extend([0; 40]);
        format::encode_record(&mut bytes, GroupId(7), Kind::Moved, 5, b"planted");

        let mut entries = Vec::new();
        let contents = inspect_entries(&bytes, |group, payload| entries.push((group, payload)))
            .expect("a segment");
        assert_eq!(
            entries,
            [(GroupId(2), &b"one"[..]), (GroupId(7), &b"planted"[..])]
        );
        assert_eq!(contents.node, NodeId(4));
        assert_eq!(contents.groups, [(GroupId(2), 1), (GroupId(7), 1)].into());
        assert_eq!(contents.foreign_bytes, 4);
        assert_eq!(
            inspect_entries(b"no segment at all, nor anything like it", |_, _| {}),
            None
        );
    }
}
