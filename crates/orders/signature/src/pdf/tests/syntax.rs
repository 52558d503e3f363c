//! Tests the less common ways to write a PDF's values and cross-references.

use super::*;
use crate::pdf::value::{Reader, Value};

fn parse(text: &str) -> Option<Value> {
    Reader::new(text.as_bytes(), 0).read_value()
}

#[test]
fn escapes_in_names_and_strings_are_decoded() {
    assert_eq!(parse("/#4a#4A#53"), Some(Value::Name(b"JJS".to_vec())));
    for (written, meant) in [
        ("(a(b)c)", "a(b)c"),
        (r"(\n\r\t\b\f\)\\\q)", "\n\r\t\x08\x0c)\\q"),
        ("(4\\\r\n7\\\r1\\\n1)", "4711"),
        (r"(\0611\61\18)", "111\x018"),
    ] {
        assert_eq!(
            parse(written),
            Some(Value::String(meant.into())),
            "{written}"
        );
    }

    for malformed in ["/#4", "/#4g", r"(\400)", "(a(b)", r"(a\)"] {
        assert_eq!(parse(malformed), None, "{malformed}");
    }
}

#[test]
fn an_escaped_name_does_not_hide_a_script() {
    let signed = Sample::new().save(&order_objects("/OpenAction << /#4a#53 (show) >>"));
    let file = signed.clone().save(&security_store_objects());
    assert_eq!(check_additions(&signed, &file), Err(Addition::Program));
}

/// Returns object 2 of a hybrid file, whose cross-reference stream puts it at offset 9.
fn hidden_object(table_entry: &str) -> Result<Value, Addition> {
    let mut file = "%PDF-1.7\n2 0 obj 4711 endobj\n".to_owned();
    let stream = file.len();
    file += "3 0 obj << /Type /XRef /W [1 1 1] /Index [2 1] /Length 3 >>\n";
    file += "stream\n\x01\x09\x00\nendstream endobj\n";

    let table = file.len();
    file += &format!("xref\n{table_entry}\ntrailer << /Size 4 /XRefStm {stream} >>\n");
    file += &format!("startxref\n{table}\n%%EOF\n");
    Ok(Document::read(file.as_bytes())?
        .parse_object(2)
        .unwrap()
        .value)
}

#[test]
fn the_table_and_the_stream_of_a_hybrid_file_must_agree() {
    for entry in ["0 0", "2 1 0 1 f", "2 1 9 0 n"] {
        assert_eq!(hidden_object(entry), Ok(Value::Number(4711.0)), "{entry}");
    }
    for entry in ["2 1 29 0 n", "2 1 9 1 n", "2 1 9 0 n 2 1 9 0 n"] {
        assert_eq!(hidden_object(entry), Err(Addition::Unreadable), "{entry}");
    }
}
