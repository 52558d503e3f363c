//! Compares the references that authorities give their cases.

/// Returns the form in which a search compares a case reference or a name: only its letters and
/// digits, in upper case.
pub fn searchable(text: &str) -> String {
    text.chars()
        .filter(|letter| letter.is_alphanumeric())
        .flat_map(char::to_uppercase)
        .collect()
}
