//! Computes record ids as earlier releases did, from the file's digest and the line number. An
//! import that such a release started keeps using these ids, so that records already stored are
//! recognised. In all other imports, the edge derives the id from the content, or a
//! [salt](super::salt) takes the place of the digest.

use bailiwick_envelope::sha256;
use bailiwick_types::Digest;

/// Computes the id of the record on `line` of a file, as 16 bytes in the form of a lower-case UUID.
pub fn record_id(file: &Digest, line: u64) -> String {
    let mut input = Vec::with_capacity(40);
    input.extend_from_slice(&file.0);
    input.extend_from_slice(&line.to_be_bytes());
    let text = hex::encode(&sha256(&input).0[..16]);
    let parts = [
        &text[..8],
        &text[8..12],
        &text[12..16],
        &text[16..20],
        &text[20..],
    ];
    parts.join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_those_of_earlier_releases() {
        let file = Digest([1; 32]);
        assert_eq!(record_id(&file, 7), "0bd4f521-4813-8952-712e-9584ef9db8e5");
        assert_ne!(record_id(&file, 7), record_id(&file, 8));
        assert_ne!(record_id(&file, 7), record_id(&Digest([2; 32]), 7));
    }
}
