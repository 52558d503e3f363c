//! Fuzzes the reader of signed PDFs. In the product, only a PDF with a matching signature gets this
//! far, so these targets call the reader directly.

use bailiwick_testkit::fuzz::Target;

use super::sample::Sample;
use super::{
    Additions, Objects, find_signatures, order_objects, security_store_objects, time_stamp_objects,
};

const WORDS: &[&[u8]] = &[
    b"<<",
    b">>",
    b"[",
    b"]",
    b"(",
    b")",
    b"<",
    b"\\",
    b"#",
    b"%",
    b"/A",
    b" null ",
    b" 1 0 R ",
    b" 3 0 R ",
    b" 33 0 R ",
    b" 40 0 R ",
    b"<< /A ",
    b" 9 0 obj ",
    b"endobj\n",
    b"stream\n",
    b"endstream\n",
    b"xref\n",
    b"trailer\n",
    b"startxref\n",
    b"%%EOF\n",
    b"/Prev 0",
    b"/Length 4 0 R",
    b"/XRefStm 9",
    b"/Kids [2 0 R]",
    b"/Parent 40 0 R",
    b"/Filter /FlateDecode",
    b"/W [0 0 0]",
    b"/Index [0 99999]",
    b"/Columns 0",
    b"/ByteRange [0 9 13 1]",
    b"/Contents <00>",
];

/// Separates the objects in an input of [`fuzz_pdf_objects`].
const SEPARATOR: u8 = 0x1e;

fn read(file: &[u8], signed: usize) -> Result<(), String> {
    let mut additions = Additions::new(file);
    for signature in find_signatures(file) {
        let _ = additions.check_after(signature.covered_bytes);
    }
    additions
        .check_after(signed)
        .map(drop)
        .map_err(|addition| addition.to_string())
}

/// Mutates whole files, which mostly exercises the cross-reference tables and streams.
#[test]
fn fuzz_pdf_files() {
    let signed = Sample::new().save(&order_objects(""));
    let length = signed.bytes.len();
    Target {
        name: "pdf-files",
        samples: vec![
            signed
                .clone()
                .save(&security_store_objects())
                .save(&time_stamp_objects())
                .bytes,
            signed
                .save_packed(&security_store_objects())
                .save_packed(&time_stamp_objects())
                .bytes,
        ],
        words: WORDS,
    }
    .fuzz(move |file| read(file, length.min(file.len())));
}

/// Mutates the objects of three revisions, and then saves them with correct offsets. This gets past
/// the file's structure to the comparison of the revisions.
#[test]
fn fuzz_pdf_objects() {
    let revisions: [Objects; 3] = [
        order_objects(""),
        security_store_objects(),
        time_stamp_objects(),
    ];
    let texts: Vec<&[u8]> = revisions
        .iter()
        .flatten()
        .map(|(_, text)| text.as_bytes())
        .collect();
    Target {
        name: "pdf-objects",
        samples: vec![texts.join(&SEPARATOR)],
        words: WORDS,
    }
    .fuzz(move |input| {
        let mut texts = input.split(|byte| *byte == SEPARATOR);
        let [first, second, third] = revisions.each_ref().map(|objects| {
            let numbers = objects.iter().map(|(number, _)| *number);
            numbers.zip(texts.by_ref()).collect::<Vec<_>>()
        });
        let signed = Sample::new().save(&first);
        let length = signed.bytes.len();
        read(&signed.save(&second).save(&third).bytes, length)
    });
}
