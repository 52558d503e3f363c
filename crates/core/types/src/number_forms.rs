//! The forms under which one subscriber's phone number may have been stored.
//!
//! Some countries dial mobiles with an extra digit, and others have renumbered them. A record keeps
//! the form that the service sent, so a search has to try every form. Mexico's 1 is not listed
//! here, because records and orders both drop it ([`crate::account::without_mobile_mark`]).

/// Two ways of writing the same range of phone numbers, such as before and after a renumbering. In
/// `lead` and `rest`, `x` stands for any digit and `[12]` for one of several.
struct NumberForms {
    /// The calling code, and any digits before those that differ.
    lead: &'static str,
    /// The digits that differ.
    alternatives: [&'static str; 2],
    /// The digits that follow.
    rest: &'static str,
}

const fn forms(lead: &'static str, either: [&'static str; 2], rest: &'static str) -> NumberForms {
    NumberForms {
        lead,
        alternatives: either,
        rest,
    }
}

const FORMS: &[NumberForms] = &[
    // Argentina: mobiles are dialled from abroad with a 9, which is often left out.
    forms("54", ["", "9"], "[123]xxxxxxxxx"),
    // Brazil: mobiles got a ninth digit between 2012 and 2016.
    forms("55xx", ["", "9"], "[6789]xxxxxxx"),
    // Côte d'Ivoire, 2021: mobiles got a prefix that depends on their operator.
    forms("225", ["", "01"], "[0457][0123]xxxxxx"),
    forms("225", ["", "05"], "[0456789][456]xxxxxx"),
    forms("225", ["", "07"], "[0456789][789]xxxxxx"),
    // Benin, 2024: numbers got the prefix 01.
    forms("229", ["", "01"], "[24569]xxxxxxx"),
    // Mauritius, 2013: mobiles got a leading 5.
    forms("230", ["", "5"], "[79]xxxxxx"),
    // Cameroon, 2014: mobiles got a leading 6.
    forms("237", ["", "6"], "[5679]xxxxxxx"),
    // Vietnam, 2018: mobiles lost their eleventh digit.
    forms("84", ["16", "3"], "[23456789]xxxxxxx"),
    forms("84", ["120", "70"], "xxxxxxx"),
    forms("84", ["121", "79"], "xxxxxxx"),
    forms("84", ["122", "77"], "xxxxxxx"),
    forms("84", ["126", "76"], "xxxxxxx"),
    forms("84", ["128", "78"], "xxxxxxx"),
    forms("84", ["12", "8"], "[345]xxxxxxx"),
    forms("84", ["127", "81"], "xxxxxxx"),
    forms("84", ["129", "82"], "xxxxxxx"),
    forms("84", ["18", "5"], "[68]xxxxxxx"),
    forms("84", ["199", "59"], "xxxxxxx"),
];

/// Returns the other form of a number, if its country has used one. Both are E.164 digits without
/// the plus.
pub fn other_form(digits: &str) -> Option<String> {
    FORMS.iter().find_map(|forms| {
        let national = strip_pattern(digits, forms.lead)?;
        let lead = digits.strip_suffix(national)?;
        let [first, second] = forms.alternatives;
        [(first, second), (second, first)]
            .into_iter()
            .find_map(|(given, other)| {
                let rest = national.strip_prefix(given)?;
                let is_whole = strip_pattern(rest, forms.rest)?.is_empty();
                is_whole.then(|| format!("{lead}{other}{rest}"))
            })
    })
}

/// Returns the digits that follow the pattern, or `None` if they do not begin with it.
fn strip_pattern<'a>(mut digits: &'a str, mut pattern: &str) -> Option<&'a str> {
    while !pattern.is_empty() {
        let (allowed, rest) = match pattern.strip_prefix('[') {
            Some(class) => class.split_once(']')?,
            None => pattern.split_at(1),
        };
        let fits =
            |digit: char| digit.is_ascii_digit() && (allowed == "x" || allowed.contains(digit));
        digits = digits.strip_prefix(fits)?;
        pattern = rest;
    }
    Some(digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_form_leads_to_the_other() {
        for [first, other] in [
            ["541123456789", "5491123456789"],
            ["553188887777", "5531988887777"],
            ["553198887777", "5531998887777"],
            ["22507123456", "2250707123456"],
            ["22505123456", "2250505123456"],
            ["22541123456", "2250141123456"],
            ["22997123456", "2290197123456"],
            ["2307123456", "23057123456"],
            ["23777123456", "237677123456"],
            ["841621234567", "84321234567"],
            ["841201234567", "84701234567"],
            ["841241234567", "84841234567"],
        ] {
            assert_eq!(other_form(first).as_deref(), Some(other));
            assert_eq!(other_form(other).as_deref(), Some(first));
        }
    }

    /// These numbers must not get a second form, because it would be another subscriber's number.
    #[test]
    fn landlines_and_newer_ranges_have_one_form() {
        for number in [
            "553133334444",
            "5531933334444",
            "2250705123456",
            "84912345678",
            "4915112345678",
            "54112345678",
        ] {
            assert_eq!(other_form(number), None, "{number}");
        }
    }
}
