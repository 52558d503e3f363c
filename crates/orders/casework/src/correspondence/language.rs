//! Looks up an authority's language in the register, where it takes precedence over the language of
//! the authority's order and of its state.

use bailiwick_answer::Language;
use bailiwick_policy::Register;
use bailiwick_policy::register::AuthorityEntry;
use bailiwick_types::Name;

/// Returns the language that the register sets for an authority.
pub fn registered_language(register: &Register, authority: &Name) -> Option<Language> {
    Language::spoken(register.language(authority)?.as_str())
}

/// Returns the language of e-mails to an authority: the registered one, or else that of its state.
pub fn mail_language(register: &Register, entry: &AuthorityEntry) -> Language {
    registered_language(register, &entry.name).unwrap_or(Language::of_state(entry.forum))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = include_str!("../../../../../config/register.toml");

    fn sample_with(code: &str) -> String {
        SAMPLE.replace("# language = \"en\"", &format!("language = \"{code}\""))
    }

    #[test]
    fn the_registered_language_replaces_that_of_the_state() {
        let court: Name = "tribunal-paris".parse().expect("a name");
        let plain = Register::parse(SAMPLE).expect("a register");
        let entry = plain.authority(&court).expect("the court");
        assert_eq!(mail_language(&plain, entry), Language::French);
        for language in [Language::English, Language::French, Language::German] {
            let register = Register::parse(&sample_with(&language.to_string())).expect("valid");
            assert_eq!(mail_language(&register, entry), language);
            assert_eq!(register.authority(&court), Some(entry));
        }
    }

    #[test]
    fn a_register_with_an_unknown_language_is_refused() {
        let error = Register::parse(&sample_with("nl")).expect_err("no letters are in Dutch");
        assert!(error.to_string().contains("`en`, `fr`, `de`"), "{error}");
    }
}
