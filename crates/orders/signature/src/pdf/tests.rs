//! Tests which additions after the signed part of a PDF are accepted, and which are rejected.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

pub(crate) mod sample;
mod signing_tools;
mod syntax;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;

use super::document::Document;
use super::{Addition, Additions, find_signatures};
use sample::{Sample, invisible_field, placeholder_signature, stream_object};

const CATALOGUE: &str = "/Type /Catalog /Pages 2 0 R";
const FORM: &str = "/AcroForm << /Fields [6 0 R 8 0 R] /SigFlags 3 >>";
const PAGE: &str =
    "/Type /Page /Parent 2 0 R /Contents [4 0 R 20 0 R] /Resources << /Font << /F 5 0 R >> >>";
const SEAL: &str = "/Type /Annot /Subtype /Widget /FT /Sig /T (seal) /Rect [50 50 200 90] /V 7 0 R";
const NAME: &str = "/Type /Annot /Subtype /Widget /FT /Tx /T (name) /Rect [50 90 200 99]";

type Objects = Vec<(u32, String)>;

fn text_stream(line: &str) -> String {
    String::from_utf8(stream_object(line.as_bytes())).unwrap()
}

/// Returns the objects of a one-page order with a form and a visible signature. The page also
/// refers to object 20, which does not exist.
fn order_objects(more: &str) -> Objects {
    vec![
        (1, format!("<< {CATALOGUE} {FORM} {more} >>")),
        (2, "<< /Type /Pages /Kids [3 0 R] /Count 1 >>".to_owned()),
        (3, format!("<< {PAGE} /Annots [6 0 R 8 0 R] >>")),
        (4, text_stream("BT /F 12 Tf (Account 4711) Tj ET")),
        (
            5,
            "<< /Type /Font /Subtype /Type1 /BaseFont /Courier >>".to_owned(),
        ),
        (6, format!("<< {SEAL} >>")),
        (7, "<< /Type /Sig /Contents <00> >>".to_owned()),
        (8, format!("<< {NAME} /V (Anna) >>")),
    ]
}

/// Returns the objects of a security store with a certificate and a revocation list.
fn security_store_objects() -> Objects {
    let store = "<< /Type /DSS /Certs [30 0 R] /CRLs 32 0 R /VRI << /0A << /Cert [30 0 R] >> >> >>";
    vec![
        (30, text_stream("certificate")),
        (31, text_stream("list")),
        (32, "[31 0 R]".to_owned()),
        (33, store.to_owned()),
        (1, format!("<< {CATALOGUE} {FORM} /DSS 33 0 R >>")),
    ]
}

/// Returns the objects of a time-stamp, in a field that the page lists.
fn time_stamp_objects() -> Objects {
    let form = FORM.replace("8 0 R", "8 0 R 40 0 R");
    vec![
        (
            40,
            invisible_field("time", 41).replace("/T ", "/TU (Time) /T "),
        ),
        (41, placeholder_signature("DocTimeStamp")),
        (3, format!("<< {PAGE} /Annots [6 0 R 8 0 R 40 0 R] >>")),
        (1, format!("<< {CATALOGUE} {form} /DSS 33 0 R >>")),
    ]
}

/// Checks the additions in `file` after `signed`, and returns the numbers of certificates and
/// revocation lists in them.
fn check_additions(signed: &Sample, file: &Sample) -> Result<(usize, usize), Addition> {
    let mut additions = Additions::new(&file.bytes);
    let proof = additions.check_after(signed.bytes.len())?;
    Ok((proof.certificates.len(), proof.lists.len()))
}

/// The hash does not fix the message's position in the signed bytes, so the message must follow
/// `/Contents`.
#[test]
fn message_must_follow_the_contents_key() {
    for (key, count) in [("/Contents ", 1), ("(Account 4711) ", 0)] {
        let start = "%PDF-1.7 /ByteRange [0 60 64 2]";
        let file = format!("{start:<45}{key:>15}<00>>>");
        assert_eq!(find_signatures(file.as_bytes()).len(), count, "{key}");
    }
}

/// The store is renewed after the time-stamp, as archives do (level B-LTA).
#[test]
fn proof_may_follow() {
    let renewed = [
        (50, text_stream("list")),
        (33, "<< /CRLs [31 0 R 50 0 R] >>".to_owned()),
    ];
    for signed in [
        Sample::new().save(&order_objects("")),
        Sample::new().save_packed(&order_objects("")),
    ] {
        assert_eq!(check_additions(&signed, &signed), Ok((0, 0)));
        let [stored, packed] = [
            signed.clone().save(&security_store_objects()),
            signed.clone().save_packed(&security_store_objects()),
        ];
        assert_eq!(check_additions(&signed, &stored), Ok((1, 1)));
        assert_eq!(check_additions(&signed, &packed), Ok((1, 1)));

        for file in [
            stored.save(&time_stamp_objects()),
            packed.save_packed(&time_stamp_objects()),
        ] {
            assert_eq!(check_additions(&signed, &file.save(&renewed)), Ok((1, 2)));
        }
    }
}

/// Returns a sample in which the last occurrence of `old` is replaced by text of the same length.
fn with_last_replaced(mut file: Sample, old: &str, new: &str) -> Sample {
    let mut windows = file.bytes.windows(old.len());
    let offset = windows.rposition(|text| text == old.as_bytes()).unwrap();
    file.bytes[offset..offset + old.len()].copy_from_slice(new.as_bytes());
    file
}

#[test]
fn a_stream_may_have_its_length_in_another_object() {
    let signed = Sample::new().save(&order_objects(""));
    let with_length = |number: u32, length: &str| {
        let mut objects = security_store_objects();
        objects[0].1 = format!("<< /Length {number} 0 R >>\nstream\ncertificate\nendstream");
        objects.push((number, length.to_owned()));
        check_additions(&signed, &signed.clone().save(&objects))
    };
    assert_eq!(with_length(34, "11"), Ok((1, 1)));
    for wrong in ["5", "60", "(11)"] {
        assert_eq!(with_length(34, wrong), Err(Addition::Unreadable), "{wrong}");
    }
    // The page refers to object 20.
    assert_eq!(with_length(20, "11"), Err(Addition::Pages));
}

#[test]
fn an_offset_may_point_at_the_line_end_before_its_object() {
    let signed = Sample::new().save(&order_objects(""));
    let start = signed.bytes.len();
    let moved = |bytes: usize| {
        let [old, new] = [start, start - bytes].map(|offset| format!("{offset:010} 00000 n"));
        check_additions(
            &signed,
            &with_last_replaced(signed.clone().save(&security_store_objects()), &old, &new),
        )
    };
    assert_eq!(moved(1), Ok((1, 1)));
    assert_eq!(moved(2), Err(Addition::Unreadable));
}

#[test]
fn a_catalogue_with_a_new_number_is_compared_with_the_old_one() {
    let signed = Sample::new().save(&order_objects(""));
    let renumbered = |old: &str, new: &str| {
        let mut objects = security_store_objects();
        objects[4] = (9, objects[4].1.replace(old, new));
        let file = signed.clone().save(&objects);
        check_additions(
            &signed,
            &with_last_replaced(file, "/Root 1 0 R", "/Root 9 0 R"),
        )
    };
    assert_eq!(renumbered("/DSS", "/DSS"), Ok((1, 1)));
    let pages = Addition::Catalogue("Pages".to_owned());
    assert_eq!(renumbered("/Pages 2", "/Pages 3"), Err(pages));
    assert_eq!(renumbered("6 0 R 8 0 R", "6 0 R"), Err(Addition::Form));
}

#[test]
fn an_addition_to_an_encrypted_file_is_refused_as_such() {
    let signed = Sample::new().save(&order_objects(""));
    let signed = with_last_replaced(signed, "/Size 9 /Root 1 0 R  ", "/Root 1 0 R/Encrypt 9");
    let file = signed.clone().save(&security_store_objects());
    assert_eq!(check_additions(&signed, &file), Err(Addition::Encrypted));
}

/// Further officers may sign, in a new field or an existing empty one, as long as their signatures
/// are invisible.
#[test]
fn invisible_signatures_may_follow() {
    let form = FORM.replace("8 0 R", "8 0 R 40 0 R");
    let field = invisible_field("officer", 41);
    let empty = field.replace("/V 41 0 R", "");
    let signed = Sample::new().save(&order_objects(""));
    let waiting = signed
        .clone()
        .save(&[(40, empty), (1, format!("<< {CATALOGUE} {form} >>"))]);
    let twice = waiting
        .clone()
        .save(&[(40, field), (41, placeholder_signature("Sig"))]);
    for earlier in [signed, waiting] {
        assert_eq!(check_additions(&earlier, &twice), Ok((0, 0)));
    }
}

/// Some tools add fonts to the form when they sign. That is harmless if the form has only signature
/// fields.
#[test]
fn fonts_may_follow_where_nothing_is_written() {
    let fonts = |fields: &str| {
        let form = format!("/Fields [{fields}] /SigFlags 3 /DA (/Helv 0 Tf) /DR 30 0 R");
        vec![
            (1, format!("<< {CATALOGUE} /AcroForm << {form} >> >>")),
            (30, "<< /Font << /Helv 31 0 R >> >>".to_owned()),
            (
                31,
                "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>".to_owned(),
            ),
        ]
    };

    let with_text = Sample::new().save(&order_objects(""));
    let written = with_text.clone().save(&fonts("6 0 R 8 0 R"));
    assert_eq!(check_additions(&with_text, &written), Err(Addition::Form));

    let mut objects = order_objects("");
    for (_, text) in &mut objects {
        *text = text.replace("[6 0 R 8 0 R]", "[6 0 R]");
    }

    let signatures_only = Sample::new().save(&objects);
    let file = signatures_only.clone().save(&fonts("6 0 R"));
    assert_eq!(check_additions(&signatures_only, &file), Ok((0, 0)));

    let mut changed = fonts("6 0 R");
    changed[2].1 = changed[2].1.replace(
        "/Helvetica",
        "/Helvetica /Encoding << /Differences [49 /two] >>",
    );

    let file = signatures_only.clone().save(&changed);
    assert_eq!(
        check_additions(&signatures_only, &file),
        Err(Addition::Form)
    );
}

#[test]
fn nothing_else_may_follow() {
    let catalogue = |more: &str| (1, format!("<< {CATALOGUE} {FORM} {more} >>"));
    let page = |more: &str| format!("<< {PAGE} {more} >>");
    let with_field = |field: String| {
        let form = FORM.replace("8 0 R", "8 0 R 30 0 R");
        let form = (1, format!("<< {CATALOGUE} {form} >>"));
        vec![(30, field), (31, "<< >>".to_owned()), form]
    };

    let other = || text_stream("BT /F 12 Tf (Account 4712) Tj ET");
    let catalogue_change = |entry: &str| Addition::Catalogue(entry.to_owned());
    let cases: Vec<(&str, Objects, Addition)> = vec![
        ("other contents", vec![(4, other())], Addition::Pages),
        (
            "contents that were missing",
            vec![(20, other())],
            Addition::Pages,
        ),
        (
            "missing contents as proof",
            vec![(20, other()), catalogue("/DSS << /Certs [20 0 R] >>")],
            catalogue_change("DSS"),
        ),
        (
            "a turned page",
            vec![(3, page("/Annots [6 0 R 8 0 R] /Rotate 180"))],
            Addition::Pages,
        ),
        (
            "another font",
            vec![(5, "<< /Type /Font /Subtype /Type3 >>".to_owned())],
            Addition::Pages,
        ),
        (
            "a second page",
            vec![
                (
                    2,
                    "<< /Type /Pages /Kids [3 0 R 30 0 R] /Count 2 >>".to_owned(),
                ),
                (30, page("")),
            ],
            Addition::Pages,
        ),
        (
            "a page that nobody sees",
            vec![(30, page(""))],
            Addition::Object(30),
        ),
        (
            "a comment",
            vec![
                (
                    30,
                    "<< /Type /Annot /Subtype /FreeText /Contents (4712) >>".to_owned(),
                ),
                (3, page("/Annots [6 0 R 8 0 R 30 0 R]")),
            ],
            Addition::Annotation,
        ),
        ("no annotations", vec![(3, page(""))], Addition::Annotation),
        (
            "another entry in a field",
            vec![(8, format!("<< {NAME} /V (Ben) >>"))],
            Addition::Form,
        ),
        (
            "another appearance of a signature",
            vec![(6, format!("<< {SEAL} /AP << /N 4 0 R >> >>"))],
            Addition::Form,
        ),
        (
            "a field for text",
            with_field(invisible_field("text", 31).replace("/Sig", "/Tx")),
            Addition::Form,
        ),
        (
            "a note that passes for a signature",
            with_field(invisible_field("Account 4712", 31).replace("/Widget", "/Text")),
            Addition::Form,
        ),
        (
            "a visible signature",
            with_field(invisible_field("stamp", 31).replace("0 0 0 0", "9 9 99 99")),
            Addition::VisibleSignature,
        ),
        (
            "other pages",
            vec![
                (1, format!("<< /Type /Catalog /Pages 30 0 R {FORM} >>")),
                (30, page("")),
            ],
            catalogue_change("Pages"),
        ),
        (
            "an action",
            vec![catalogue("/OpenAction [3 0 R /Fit]")],
            catalogue_change("OpenAction"),
        ),
        (
            "a name in the store",
            vec![catalogue("/DSS << /Names 4 0 R >>")],
            catalogue_change("DSS"),
        ),
        (
            "a list of words",
            vec![(30, "[(4712)]".to_owned())],
            Addition::Object(30),
        ),
        (
            "a file",
            vec![(
                30,
                other().replace("/Length", "/Type /EmbeddedFile /Length"),
            )],
            Addition::Object(30),
        ),
    ];

    let signed = Sample::new().save(&order_objects(""));
    for (name, objects, addition) in cases {
        for file in [
            signed.clone().save(&objects),
            signed.clone().save_packed(&objects),
        ] {
            assert_eq!(
                check_additions(&signed, &file),
                Err(addition.clone()),
                "{name}"
            );
        }
    }

    let runs = Sample::new().save(&order_objects("/Names << /JavaScript << /JS (show) >> >>"));
    let stored = runs.clone().save(&[(30, "[1]")]);
    assert_eq!(check_additions(&runs, &stored), Err(Addition::Program));
}

/// Viewers interpret or repair such files in different ways.
#[test]
fn an_unusual_structure_is_refused() {
    let signed = Sample::new().save(&order_objects(""));
    let trailer = format!("/Size 9 /Root 1 0 R /Prev {}", signed.start);
    let table = |entries: &str, trailer: &str| {
        let start = signed.bytes.len();
        let table = format!("xref\n{entries}trailer\n<< {trailer} >>\nstartxref\n{start}\n%%EOF\n");
        signed.clone().add(table.as_bytes())
    };
    assert_eq!(
        check_additions(&signed, &table("0 0\n", &trailer)),
        Ok((0, 0))
    );

    let hidden = text_stream("4 0 obj << >> endobj");
    let between = text_stream("4\x0b0\x0bobj << >> endobj");
    let without = text_stream("4 0obj << >> endobj");
    let nested = format!("{}{}", "[".repeat(33), "]".repeat(33));
    let saved_too_often = (0..65).fold(signed.clone(), |file, _| {
        file.save(&security_store_objects())
    });

    for (name, file) in [
        (
            "no table",
            signed.clone().add(b"4 0 obj << >> endobj\n%%EOF\n"),
        ),
        (
            "an earlier object",
            table("4 1\n0000000009 00000 n \n", &trailer),
        ),
        ("no object", table("4 1\n0000000000 00001 f \n", &trailer)),
        (
            "another catalogue",
            table("0 0\n", &trailer.replace("1 0 R", "2 0 R")),
        ),
        (
            "fewer objects",
            table("0 0\n", &trailer.replace("/Size 9", "/Size 4")),
        ),
        ("no earlier objects", table("0 0\n", "/Size 9 /Root 1 0 R")),
        (
            "an object in a comment",
            signed
                .clone()
                .add(b"%4 0 obj << >>\n")
                .save(&security_store_objects()),
        ),
        (
            "an object in a stream",
            signed.clone().save(&[(30, hidden)]),
        ),
        (
            "an object with other white space",
            signed.clone().save(&[(30, between)]),
        ),
        (
            "an object with less white space",
            signed.clone().save(&[(30, without)]),
        ),
        ("deep nesting", signed.clone().save(&[(30, nested)])),
        (
            "a key that stands twice",
            signed.clone().save(&[(30, "<< /TU 1 /TU 2 >>")]),
        ),
        ("many revisions", saved_too_often),
    ] {
        assert_eq!(
            check_additions(&signed, &file),
            Err(Addition::Unreadable),
            "{name}"
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 256, rng_seed: RngSeed::Fixed(31), failure_persistence: None, ..ProptestConfig::default() })]

    /// If the appended bytes are corrupted, the file is either rejected or still displays exactly
    /// the signed content.
    #[test]
    fn damage_shows_nothing_else(damage in vec((any::<Index>(), any::<u8>()), 1..4), is_packed: bool) {
        let signed = Sample::new().save(&order_objects(""));
        let mut file = if is_packed {signed.clone().save_packed(&security_store_objects()).save_packed(&time_stamp_objects())} else {signed.clone().save(&security_store_objects()).save(&time_stamp_objects())};
        let start = signed.bytes.len();
        for (place, byte) in damage {
            let added = &mut file.bytes[start..];
            added[place.index(added.len())] = byte;
        }
        if check_additions(&signed, &file).is_ok() {
            let before = Document::read(&signed.bytes).unwrap();
            let after = Document::read(&file.bytes).unwrap();
            for number in [2, 4, 5, 6, 7, 8, 20] {
                let [was, now] = [&before, &after].map(|document| document.parse_object(number).unwrap());
                prop_assert_eq!((was.value, was.body), (now.value, now.body));
            }
        }
    }

    /// A truncated file is rejected, even if only part of its last line is missing.
    #[test]
    fn truncated_file_is_rejected(cut: Index, is_packed: bool) {
        let signed = Sample::new().save(&order_objects(""));
        let mut file = if is_packed {signed.clone().save_packed(&security_store_objects())} else {signed.clone().save(&security_store_objects())};
        let start = signed.bytes.len();
        let whole = file.bytes.len();
        file.bytes.truncate(start + 1 + cut.index(whole - start - 2));
        prop_assert_eq!(check_additions(&signed, &file), Err(Addition::Unreadable));
    }

    /// Arbitrary bytes are rejected, wherever the signed part is said to end.
    #[test]
    fn noise_is_refused(noise in vec(any::<u8>(), 2..300), end: Index) {
        let file = [b"%PDF-", &noise[..], b"!"].concat();
        let signed = end.index(file.len() - 1);
        prop_assert!(Additions::new(&file).check_after(signed).is_err());
    }
}
