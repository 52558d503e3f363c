//! Checks which files the generator accepts, and what it says about the others.

use crate::{catalogue, rust};

/// Returns the code for these English, French and German files, or their mistakes.
fn generate(sources: [&str; 3]) -> Result<String, Vec<String>> {
    match catalogue::read(&sources.map(str::to_owned)) {
        Ok(texts) => Ok(rust::generate(&texts)),
        Err(errors) => Err(errors.iter().map(ToString::to_string).collect()),
    }
}

#[test]
fn a_text_without_values_becomes_a_constant() {
    let sources = [
        "sign_in-two-lines =\n    One\n\n    two\n",
        "sign_in-two-lines = {\" \"}et{\"\\u0020\"}\n",
        "sign_in-two-lines = \"und\" {\"{\"}\n",
    ];
    let code = generate(sources).expect("valid files");
    let constant = r#"const TWO_LINES: [&str; 3] = ["One\n\ntwo", " et ", "\"und\" {"];"#;
    assert!(code.contains(constant), "{code}");
    assert!(code.contains("mod sign_in {"), "{code}");
}

#[test]
fn parameters_follow_the_declaration_and_plurals_follow_the_language() {
    let text = "a-b = { $count ->\n [one] { $place }\n *[other] { $count } { $place }\n}\n";
    let english = format!("# Values: $place, $count (number)\n{text}");
    let code = generate([&english, text, text]).expect("valid files");
    for expected in [
        "fn b(language: super::Language, place: &str, count: impl ",
        r#"English => format!("{}", match count.try_into() { Ok(_n) if [1].contains"#,
        r#"French => format!("{}", match count.try_into() { Ok(_n) if [0, 1].contains"#,
        r#"=> format!("{place}"), _ => format!("{count} {place}") })"#,
    ] {
        assert!(code.contains(expected), "{expected} in {code}");
    }
}

#[test]
fn a_mistake_in_a_translation_names_the_language_and_the_text() {
    let english = "# Values: $name\na-b = Hello { $name }\n";
    for (french, expected) in [
        ("", "fr: a-b is missing"),
        ("a-b = Salut", "fr: a-b lacks the value $name"),
        ("a-b = { $name } { $age }", "fr: a-b uses $age: add it"),
        ("a-b = { $name }\na-c = x", "fr: a-c is not in the English"),
        (
            "a-b = { $name }\na-b = { $name }",
            "fr: a-b is defined twice",
        ),
        ("a-b = { $name }\n\nsalut\n", "fr, line 3: "),
        ("a-b = { $name } { a-c }", "fr: a-b uses a term, "),
        ("a-b = { $name }\n  .title = x", "fr: a-b uses a term, "),
        (
            "a-b = { $name ->\n *[other] { $name }\n}",
            "fr: a-b selects by $name, which is not declared as a number",
        ),
        (
            "a-b = { $name ->\n [few] x\n *[other] { $name }\n}",
            "fr: a-b has the variant [few]",
        ),
        (
            "a-b = { $name ->\n *[one] x\n [other] { $name }\n}",
            "fr: a-b has the variant [other]",
        ),
    ] {
        let errors = generate([english, french, english]).expect_err(french);
        assert_eq!(errors.len(), 1, "{errors:?}");
        assert!(errors[0].starts_with(expected), "{errors:?}");
    }
}

#[test]
fn a_translation_may_not_show_a_number_by_which_english_only_selects() {
    let english = "# Values: $count (number)\na-b = { $count ->\n [one] day\n *[other] days\n}\n";
    let errors = generate([english, "a-b = jours", "a-b = { $count } Tage"]);
    let expected = "de: a-b shows $count, which the English text does not show";
    assert_eq!(errors, Err(vec![expected.to_owned()]));
}

#[test]
fn a_mistake_in_an_id_or_a_declaration_is_reported_for_english() {
    for (source, expected) in [
        ("title = x", "en: title is not a valid id"),
        ("a-Title = x", "en: a-Title is not a valid id"),
        ("a-b = { $name }", "en: a-b uses $name: add it"),
        (
            "# Values: $name\na-b = x",
            "en: a-b declares $name, which no",
        ),
        (
            "# Values: name\na-b = x",
            "en: a-b declares \"name\": write",
        ),
    ] {
        let errors = generate([source; 3]).expect_err(source);
        assert!(errors[0].starts_with(expected), "{errors:?}");
    }
}
