//! Checks the wording in `locales`, and that no translation is written in Rust code.
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot read its own workspace must fail"
)]

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement};

/// The English texts that are legitimately the same in another language.
const SAME: &[&str] = &[
    "April",
    "August",
    "Date",
    "Message",
    "November",
    "September",
    "Signature",
    "Status",
    "Total",
    "in …",
    "message",
    "minute",
    "minutes",
    "… minute\n… minutes\n",
    "port",
    "session",
];

/// The crates whose texts are in `locales`.
const CRATES: &[&str] = &["answer", "casework", "console", "desk"];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..")
}

fn files_below(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files.extend(files_below(&path));
        } else {
            files.push(path);
        }
    }
    files
}

/// Returns the words of each text in a Fluent file, by its id.
fn texts(path: &Path) -> BTreeMap<String, String> {
    let resource = fluent_syntax::parser::parse(std::fs::read_to_string(path).unwrap()).unwrap();
    let texts = resource.body.into_iter().filter_map(|entry| match entry {
        Entry::Message(message) => Some((message.id.name, words(&message.value?))),
        _ => None,
    });
    texts.collect()
}

/// Returns the words of a text and of all its variants, with `…` in place of each value.
fn words(pattern: &Pattern<String>) -> String {
    let parts = pattern.elements.iter().map(|element| match element {
        PatternElement::TextElement { value } => value.clone(),
        PatternElement::Placeable { expression } => match expression {
            Expression::Inline(InlineExpression::StringLiteral { value }) => value.clone(),
            Expression::Inline(_) => "…".to_owned(),
            Expression::Select { variants, .. } => variants
                .iter()
                .map(|variant| words(&variant.value) + "\n")
                .collect(),
        },
    });
    parts.collect()
}

#[test]
fn every_text_is_translated() {
    let english = root().join("crates/orders/texts/locales/en");
    let mut copies = Vec::new();
    let mut count = 0;
    for path in files_below(&root().join("crates/orders/texts/locales")) {
        if path.starts_with(&english) {
            continue;
        }

        let originals = texts(&english.join(path.file_name().unwrap()));
        for (id, text) in texts(&path) {
            let has_words = text.contains(char::is_alphabetic);
            if has_words && text == originals[&id] && !SAME.contains(&text.as_str()) {
                copies.push((id, text));
            }
            count += 1;
        }
    }

    assert!(copies.is_empty(), "not translated: {copies:?}");
    assert!(count > 2000, "the files were read: {count} texts");
}

/// French puts a space before some punctuation marks. It must be a no-break space (U+00A0).
#[test]
fn no_line_of_a_french_page_begins_with_a_sign() {
    let mut texts = texts(&root().join("crates/orders/texts/locales/fr/console.ftl"));
    assert!(texts.len() > 1000, "the file was read");
    // These texts were released with ordinary spaces.
    let released = ["accounts-intro", "accounts-list-hint", "accounts-no-column"];
    let pairs = [" :", " ;", " ?", " »", "« "];
    texts.retain(|id, text| {
        !released.contains(&id.as_str()) && pairs.iter().any(|pair| text.contains(pair))
    });
    assert!(texts.is_empty(), "use U+00A0 in {texts:#?}");
}

/// Returns the content of the string literal at the start of `code`, and the code after it.
fn split_literal(code: &str) -> Option<(&str, &str)> {
    let inside = code.trim_start().strip_prefix('"')?;
    let mut is_escaped = false;
    let (content, rest) = inside.split_once(|letter: char| {
        let is_end = letter == '"' && !is_escaped;
        is_escaped = letter == '\\' && !is_escaped;
        is_end
    })?;
    Some((content, rest.trim_start().trim_start_matches(',')))
}

/// Returns the arrays of three strings that are not all codes, and the `match` arms for French.
fn translations_in(code: &str) -> Vec<&str> {
    let is_code = |text: &str| {
        let has_one_case = text == text.to_lowercase() || text == text.to_uppercase();
        text.is_ascii() && !text.contains(' ') && has_one_case
    };
    let arrays = code.match_indices('[').filter_map(|(start, _)| {
        let (first, rest) = split_literal(&code[start + 1..])?;
        let (second, rest) = split_literal(rest)?;
        let (third, rest) = split_literal(rest)?;
        let is_prose = ![first, second, third].into_iter().all(is_code);
        (is_prose && rest.trim_start().starts_with(']')).then_some(first)
    });

    let arms = code.lines().filter(|line| {
        line.split_once("=>")
            .is_some_and(|(pattern, _)| pattern.contains("::French"))
    });
    arrays.chain(arms).collect()
}

#[test]
fn translations_in_code_are_recognised() {
    let code = r#"
        say(["A \"b\"", "c", "d",]);
        let fields = ["name", "officer_key", "kind"];
        let four = ["A", "B", "C", "D"];
Language::French => format!("le {day}"),
"#;
    let arm = r#"Language::French => format!("le {day}"),"#;
    assert_eq!(translations_in(code), [r#"A \"b\""#, arm]);
}

#[test]
fn no_translation_is_written_in_rust() {
    // This array lists the spellings in which orders cite a French code.
    let spellings = ["cpp"];
    let mut found = Vec::new();
    let mut count = 0;
    for name in CRATES {
        let folder = root().join("crates/orders").join(name).join("src");
        for path in files_below(&folder) {
            let name = path.strip_prefix(&folder).unwrap().to_str().unwrap();
            if !name.ends_with(".rs") || name.contains("test") {
                continue;
            }

            let source = std::fs::read_to_string(&path).unwrap();
            let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
            for text in translations_in(code) {
                if !spellings.contains(&text) {
                    found.push(format!("{}: {text}", path.display()));
                }
            }

            count += 1;
        }
    }

    assert!(found.is_empty(), "move these to `locales`: {found:#?}");
    assert!(count > 100, "the sources were read: {count} files");
}
