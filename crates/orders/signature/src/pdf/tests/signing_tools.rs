//! Tests what signing tools add besides a signature: metadata, blank appearances, and longer lists
//! of fields.

use super::*;

fn check_update(signed: &Objects, update: &[(u32, String)]) -> Result<(usize, usize), Addition> {
    let signed = Sample::new().save(signed);
    check_additions(&signed, &signed.clone().save(update))
}

#[test]
fn new_metadata_must_be_a_stream_that_refers_to_nothing() {
    let stream = |keys: &str| text_stream("<x/>").replace("/Length", &format!("{keys} /Length"));
    let check = |value: &str, object: String| {
        let catalogue = format!("<< {CATALOGUE} {FORM} /Metadata {value} >>");
        check_update(&order_objects(""), &[(1, catalogue), (30, object)])
    };
    assert_eq!(check("30 0 R", stream("/Type /Metadata")), Ok((0, 0)));

    for (value, object) in [
        ("30 0 R", stream("/Type /EmbeddedFile")),
        ("30 0 R", stream("/Type /Metadata /Next 4 0 R")),
        ("30 0 R", "<< /Type /Metadata >>".to_owned()),
        ("4 0 R", stream("/Type /Metadata")),
        ("(4712)", stream("/Type /Metadata")),
    ] {
        let refused = Err(Addition::Catalogue("Metadata".to_owned()));
        assert_eq!(check(value, object.clone()), refused, "{value} {object}");
    }
}

#[test]
fn new_extensions_must_refer_to_nothing() {
    let check = |value: &str| {
        let catalogue = format!("<< {CATALOGUE} {FORM} /Extensions {value} >>");
        check_update(&order_objects(""), &[(1, catalogue)])
    };
    assert_eq!(check("<< /ESIC << /ExtensionLevel 2 >> >>"), Ok((0, 0)));
    for value in ["4 0 R", "<< /ESIC 4 0 R >>"] {
        let refused = Err(Addition::Catalogue("Extensions".to_owned()));
        assert_eq!(check(value), refused, "{value}");
    }
}

#[test]
fn new_document_information_must_refer_to_nothing() {
    let signed = Sample::new().save(&order_objects(""));
    let check = |information: &str| {
        let mut file = signed.clone().save(&[(30, information)]);
        let text = String::from_utf8(file.bytes).unwrap();
        file.bytes = text.replace("/Prev", "/Info 30 0 R /Prev").into_bytes();
        check_additions(&signed, &file)
    };
    assert_eq!(check("<< /Producer (Signer) >>"), Ok((0, 0)));
    assert_eq!(check("<< /Title 4 0 R >>"), Err(Addition::Object(30)));
}

#[test]
fn the_appearance_of_a_later_signature_must_be_blank() {
    let check = |appearance: &str, stream: String| {
        let form = FORM.replace("8 0 R", "8 0 R 40 0 R");
        let keys = format!("/AP << {appearance} >> /Lock << /Action /All >> /T ");
        let update = [
            (1, format!("<< {CATALOGUE} {form} >>")),
            (40, invisible_field("officer", 41).replace("/T ", &keys)),
            (41, placeholder_signature("Sig")),
            (42, stream),
        ];
        check_update(&order_objects(""), &update)
    };
    let blank = text_stream("% DSBlank\n");
    assert_eq!(check("/N 42 0 R", blank.clone()), Ok((0, 0)));

    for (appearance, stream) in [
        ("/N 42 0 R", text_stream("BT (4712) Tj ET")),
        ("/N 42 0 R", text_stream("% DSBlank\rBT (4712) Tj ET")),
        ("/N 42 0 R", text_stream(&" ".repeat(4097))),
        ("/N 42 0 R", blank.replace("/Length", "/Ref 4 0 R /Length")),
        ("/N 42 0 R /R 4 0 R", blank.clone()),
        ("/N << /On 42 0 R >>", blank.clone()),
        ("/N 4 0 R", blank.clone()),
    ] {
        let refused = check(appearance, stream.clone());
        assert_eq!(refused, Err(Addition::Form), "{appearance} {stream}");
    }
}

/// The page keeps its annotations in object 9.
#[test]
fn a_list_may_grow_in_place_only_if_nothing_else_refers_to_it() {
    let check = |more: &str, annotations: &str| {
        let mut signed = order_objects(more);
        signed[2].1 = format!("<< {PAGE} /Annots 9 0 R >>");
        signed.push((9, "[6 0 R 8 0 R]".to_owned()));

        let form = FORM.replace("8 0 R", "8 0 R 40 0 R");
        let update = [
            (1, format!("<< {CATALOGUE} {form} {more} >>")),
            (9, annotations.to_owned()),
            (40, invisible_field("officer", 41)),
            (41, placeholder_signature("Sig")),
        ];
        check_update(&signed, &update)
    };

    let longer = "[6 0 R 8 0 R 40 0 R]";
    assert_eq!(check("", longer), Ok((0, 0)));
    assert_eq!(check("/Threads 9 0 R", longer), Err(Addition::Annotation));
    assert_eq!(check("", "[6 0 R 40 0 R]"), Err(Addition::Annotation));
}
