//! Packs the files of an answer into a ZIP archive, so that a browser can download them together.
//!
//! ```text
//! (local header, name, bytes) for each file, (central header, name) for each file, end        APPNOTE.TXT 4.3
//! ```
//! Files have no timestamp, so the same files always give the same archive.

use std::io::Write;

use flate2::write::DeflateEncoder;
use flate2::{Compression, Crc};

/// The ZIP version needed to extract the archive.
const VERSION: u16 = 20;
/// The method of a compressed file.
const DEFLATE_METHOD: u16 = 8;
/// Files from this size on are compressed, so that a long history fits into an e-mail. Smaller ones
/// are not, because the length of an encrypted answer would then say more about its few values.
const COMPRESSED_FROM_BYTES: usize = 1 << 20;
/// The ZIP version, the method and the flag of a file that is encrypted with AES.
const AES_VERSION: u16 = 51;
const AES_METHOD: u16 = 99;
const ENCRYPTED: u16 = 0x0001;
/// The extra field of such a file: WinZip's AE-2 with a key of 256 bits, around a stored file.
const AES_FIELD: &[u8] = b"\x01\x99\x07\0\x02\0AE\x03\0\0";
/// The bytes that AE-2 adds to a file: a salt, a check of the passphrase, and a tag.
const AES_OVERHEAD: u32 = 16 + 2 + 10;
/// The flag that marks file names as UTF-8.
const FLAGS: u16 = 0x0800;
/// The placeholder date of every file: 1 January 1980, the earliest that ZIP can express.
const DATE: u16 = 0x0021;

/// A file to put into an archive.
#[derive(Clone, Copy, Debug)]
pub struct Entry<'a> {
    /// The file's name.
    pub name: &'a str,
    /// The file's contents.
    pub bytes: &'a [u8],
}

/// Builds a ZIP archive of `files`. Returns `None` if they exceed the format's limits of 65,535
/// files or 4 GiB.
pub fn archive(files: &[Entry<'_>]) -> Option<Vec<u8>> {
    write(files, false)
}

/// Works like [`archive`], for files that the caller has encrypted as WinZip's AE-2 prescribes.
pub fn archive_of_encrypted(files: &[Entry<'_>]) -> Option<Vec<u8>> {
    write(files, true)
}

/// Returns whether `file` begins as the result of [`archive_of_encrypted`] does.
pub fn is_encrypted_archive(file: &[u8]) -> bool {
    file.starts_with(b"PK\x03\x04") && file.get(8..10) == Some(&AES_METHOD.to_le_bytes()[..])
}

fn write(files: &[Entry<'_>], is_encrypted: bool) -> Option<Vec<u8>> {
    let extra = if is_encrypted { AES_FIELD } else { &[] };
    let count = u16::try_from(files.len()).ok()?;
    let mut archive = Vec::new();
    let mut directory = Vec::new();
    for file in files {
        let begin = u32::try_from(archive.len()).ok()?;
        let is_compressible = !is_encrypted && file.bytes.len() >= COMPRESSED_FROM_BYTES;
        let compressed = is_compressible.then(|| compress(file.bytes)).flatten();
        let header = header(file, compressed.as_deref(), is_encrypted)?;
        archive.extend_from_slice(b"PK\x03\x04");
        archive.extend_from_slice(&header);
        archive.extend_from_slice(file.name.as_bytes());
        archive.extend_from_slice(extra);
        archive.extend_from_slice(compressed.as_deref().unwrap_or(file.bytes));

        directory.extend_from_slice(b"PK\x01\x02");
        directory.extend_from_slice(&VERSION.to_le_bytes());
        directory.extend_from_slice(&header);

        // The entry has no comment, is on the first disk, and has no attributes.
        directory.extend_from_slice(&[0; 10]);
        directory.extend_from_slice(&begin.to_le_bytes());
        directory.extend_from_slice(file.name.as_bytes());
        directory.extend_from_slice(extra);
    }

    let begin = archive.len();
    let length = directory.len();
    archive.append(&mut directory);
    archive.extend_from_slice(b"PK\x05\x06\0\0\0\0");
    archive.extend_from_slice(&count.to_le_bytes());
    archive.extend_from_slice(&count.to_le_bytes());
    archive.extend_from_slice(&u32::try_from(length).ok()?.to_le_bytes());
    archive.extend_from_slice(&u32::try_from(begin).ok()?.to_le_bytes());
    archive.extend_from_slice(&[0; 2]);

    Some(archive)
}

/// Compresses a file, or returns `None` if that does not make it smaller.
fn compress(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes).ok()?;
    let compressed = encoder.finish().ok()?;
    (compressed.len() < bytes.len()).then_some(compressed)
}

/// Encodes the fields that a file's local header and central header have in common.
fn header(file: &Entry<'_>, compressed: Option<&[u8]>, is_encrypted: bool) -> Option<Vec<u8>> {
    let length = u32::try_from(file.bytes.len()).ok()?;
    let name = u16::try_from(file.name.len()).ok()?;
    let time = 0_u16;

    // An encrypted file has no checksum, which would tell something about its content.
    let (kind, sizes, extra) = if is_encrypted {
        let sizes = [0, length, length.checked_sub(AES_OVERHEAD)?];
        let extra = u16::try_from(AES_FIELD.len()).ok()?;
        ([AES_VERSION, FLAGS | ENCRYPTED, AES_METHOD], sizes, extra)
    } else {
        let mut crc = Crc::new();
        crc.update(file.bytes);
        let (method, packed) = match compressed {
            Some(bytes) => (DEFLATE_METHOD, u32::try_from(bytes.len()).ok()?),
            None => (0, length),
        };
        ([VERSION, FLAGS, method], [crc.sum(), packed, length], 0)
    };

    let mut header = Vec::new();
    for number in kind.into_iter().chain([time, DATE]) {
        header.extend_from_slice(&number.to_le_bytes());
    }

    for number in sizes {
        header.extend_from_slice(&number.to_le_bytes());
    }

    for number in [name, extra] {
        header.extend_from_slice(&number.to_le_bytes());
    }

    Some(header)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_file_is_compressed() {
        let text = "203.0.113.7,session\n".repeat(60_000);
        let name = "records.csv";
        let bytes = text.as_bytes();
        let archive = archive(&[Entry { name, bytes }]).expect("an archive");
        let [packed, length] = [18, 22].map(|at| {
            u32::from_le_bytes(archive[at..at + 4].try_into().expect("four bytes")) as usize
        });
        assert_eq!((archive[8], length), (8, text.len()));
        assert!(archive.len() < length / 10);
        let (file, rest) = archive[30 + name.len()..].split_at(packed);
        assert!(rest.starts_with(b"PK\x01\x02"));
        let unpacked = std::io::read_to_string(flate2::read::DeflateDecoder::new(file));
        assert!(unpacked.is_ok_and(|unpacked| unpacked == text));
    }

    /// Reads the archive as ZIP tools do: from the end record to the central directory, and from
    /// there to each file.
    #[test]
    fn every_file_is_found_from_the_end() {
        let files = [("records.csv", &b"123456789"[..]), ("größe.txt", &b""[..])];
        let entries = files.map(|(name, bytes)| Entry { name, bytes });
        let archive = archive(&entries).expect("a small archive");
        let number = |at: usize| {
            let bytes: [u8; 4] = archive[at..at + 4].try_into().expect("four bytes");
            u32::from_le_bytes(bytes) as usize
        };

        let end = archive.len() - 22;
        assert_eq!(archive[end..end + 4], *b"PK\x05\x06");
        assert_eq!(number(end + 12) + number(end + 16), end);

        let mut at = number(end + 16);
        for (name, bytes) in files {
            assert_eq!(archive[at..at + 4], *b"PK\x01\x02");
            assert_eq!(archive[at + 46..][..name.len()], *name.as_bytes());
            let file = number(at + 42);
            assert_eq!(archive[file..file + 4], *b"PK\x03\x04");
            assert_eq!(archive[file + 30 + name.len()..][..bytes.len()], *bytes);
            at += 46 + name.len();
        }

        assert_eq!(at, end);

        // This is the standard CRC-32 check value, the checksum of `123456789`.
        assert_eq!(number(14), 0xcbf4_3926);
    }
}
