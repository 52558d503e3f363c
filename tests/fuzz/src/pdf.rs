//! Reads the revisions of a signed PDF. In the product, only a PDF with a matching signature gets
//! that far, so this target also calls the private reader directly.
//!
//! An input that starts with `%PDF` is a whole file. Most changes to a file break its offsets, so
//! any other input is a list of objects, which the target saves with correct offsets:
//!
//! ```text
//! input    = revision (<part> revision)*
//! revision = 'P' for object streams, or any other byte for a table | (0x1e | number u8 | text)*
//! ```

#[allow(dead_code, unreachable_pub, unused_imports, reason = "a part is used")]
#[path = "../../../crates/orders/signature/src/pdf/mod.rs"]
mod reader;
#[allow(dead_code, unexpected_cfgs, reason = "a part is used")]
#[path = "../../../crates/orders/signature/src/pdf/tests/sample.rs"]
mod sample;

use bailiwick_signature::{earlier_revisions, verify};

use crate::cms::{TRUSTED, received_at};
use reader::{Additions, find_signatures};
use sample::Sample;

const END: &[u8] = b"%%EOF\n";
/// The most revisions that are saved, so that the target's own work stays small.
const REVISIONS: usize = 8;

/// Returns whether the later revisions only add validation data to the first one.
pub fn accepts(input: &[u8]) -> bool {
    if input.starts_with(b"%PDF") {
        let _ = verify(input, None, &TRUSTED[0], received_at());
        earlier_revisions(input, &TRUSTED[0], received_at());
        read(input)
    } else {
        let revisions = crate::parts(input).into_iter().take(REVISIONS);
        read(&revisions.fold(Sample::new(), save).bytes)
    }
}

fn save(file: Sample, revision: &[u8]) -> Sample {
    let objects: Vec<(u32, &[u8])> = revision
        .split(|byte| *byte == 0x1e)
        .skip(1)
        .filter_map(<[u8]>::split_first)
        .map(|(number, text)| (u32::from(*number), text))
        .take(u16::MAX.into())
        .collect();
    if revision.starts_with(b"P") {
        file.save_packed(&objects)
    } else {
        file.save(&objects)
    }
}

fn read(file: &[u8]) -> bool {
    let mut additions = Additions::new(file);
    for signature in find_signatures(file) {
        let _ = additions.check_after(signature.covered_bytes);
    }
    let first_end = file.windows(END.len()).position(|window| window == END);
    first_end
        .map(|start| start + END.len())
        .is_some_and(|signed| signed < file.len() && additions.check_after(signed).is_ok())
}
