//! Applies a clerk's choice among the people who fit an order's numbers and addresses.
//!
//! A choice is the first digits of a person's pseudonym, and counts for one target. If the person
//! can be chosen for several, it must name its own: `1a2b3c4d@203.0.113.7`.

use bailiwick_threshold::Identifier;

use super::{FoundError, FoundPerson, Searched};

/// The minimum number of pseudonym digits that a user must give to choose a subject.
const DIGITS: usize = 8;
/// The character between the digits and the target.
const SEPARATOR: char = '@';

/// Returns the choice of a person for one number or address.
pub fn choice_for(digits: &str, target: &str) -> String {
    format!("{digits}{SEPARATOR}{target}")
}

/// Refuses a choice for a target that is not among the order's `subjects`.
pub(super) fn check_targets(choices: &[String], subjects: &[String]) -> Result<(), FoundError> {
    let ordered: Vec<Identifier> = subjects
        .iter()
        .filter_map(|text| Identifier::parse(text))
        .collect();
    let is_known = choices
        .iter()
        .filter_map(|choice| choice.split_once(SEPARATOR))
        .all(|(_, named)| Identifier::parse(named).is_some_and(|named| ordered.contains(&named)));
    if !is_known {
        return Err(FoundError::UnknownTarget);
    }
    Ok(())
}

/// Returns the digits of those among the `choices` that count for `target`. `results` has the
/// people of every target that is being entered.
pub(super) fn of_target(
    choices: &[String],
    target: &str,
    results: &[(String, Searched)],
) -> Result<Vec<String>, FoundError> {
    let mut own = Vec::new();
    for choice in choices {
        if let Some((digits, named)) = choice.split_once(SEPARATOR) {
            if Identifier::parse(named) == Identifier::parse(target) {
                own.push(digits.to_owned());
            }
            continue;
        }

        let targets: Vec<String> = results
            .iter()
            .filter(|(_, searched)| searched.offers(choice))
            .map(|(target, _)| target.clone())
            .collect();
        match &targets[..] {
            [only] if only != target => {}
            [] | [_] => own.push(choice.clone()),
            _ => return Err(FoundError::SeveralTargets(choice.clone(), targets)),
        }
    }

    Ok(own)
}

impl FoundPerson {
    fn has_digits(&self, digits: &str) -> bool {
        digits.len() >= DIGITS
            && self
                .pseudonyms()
                .any(|subject| subject.to_string().starts_with(digits))
    }
}

impl Searched {
    /// Returns whether the person with these digits counts only if the clerk chooses them.
    fn offers(&self, digits: &str) -> bool {
        let has_digits = |person: &FoundPerson| person.has_digits(digits);
        (self.needs_choice() && self.people.iter().any(has_digits))
            || self.rivals.iter().any(has_digits)
    }

    /// Returns the people whom a request is about, if the clerk has chosen these digits.
    pub(super) fn choose_people(self, chosen: &[String]) -> Result<Vec<FoundPerson>, FoundError> {
        let is_chosen =
            |person: &FoundPerson| chosen.iter().any(|digits| person.has_digits(digits));
        let has_chosen = self.people.iter().any(is_chosen);
        let is_open = self.needs_choice();
        let has_chosen_other = self
            .rivals
            .iter()
            .chain(&self.comparison.people)
            .any(is_chosen);
        let is_barred = |person: &FoundPerson| self.barred.contains(&person.subject);
        if is_open && !has_chosen && !has_chosen_other {
            if self.people.iter().all(is_barred) {
                return Err(FoundError::Incomplete);
            }
            return Err(FoundError::Choice(Box::new(self)));
        }

        let people: Vec<FoundPerson> = self
            .people
            .into_iter()
            .filter(|person| is_chosen(person) || !(is_open || has_chosen))
            .chain(self.rivals.into_iter().filter(is_chosen))
            .collect();
        if people.iter().any(is_barred) {
            return Err(FoundError::Incomplete);
        }
        Ok(people)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::found::tests::searched;

    const TARGETS: [&str; 3] = ["203.0.113.7", "2001:db8::1", "+33199001214"];

    #[test]
    fn a_choice_counts_for_one_target() {
        // Person 1 fits both addresses. Persons 2 and 4 had the number one after another.
        let mut holders = searched(&[2, 4]);
        holders.is_settled = true;

        let found = [searched(&[1, 2]), searched(&[1, 3]), holders];
        let results: Vec<_> = TARGETS.map(str::to_owned).into_iter().zip(found).collect();
        let counts_for = |choice: &str| -> Result<Vec<usize>, FoundError> {
            let choices = [choice.to_owned()];
            let count = |target: &&str| Ok(of_target(&choices, target, &results)?.len());
            TARGETS.iter().map(count).collect()
        };
        assert_eq!(counts_for("02020202"), Ok(vec![1, 0, 0]));
        assert_eq!(counts_for("01010101@2001:DB8:0::1"), Ok(vec![0, 1, 0]));
        assert_eq!(counts_for("04040404"), Ok(vec![1, 1, 1]));

        let addresses = TARGETS[..2].iter().map(|it| (*it).to_owned()).collect();
        let unclear = FoundError::SeveralTargets("01010101".to_owned(), addresses);
        assert_eq!(counts_for("01010101"), Err(unclear));

        let check = |choice: &str| check_targets(&[choice.to_owned()], &TARGETS.map(str::to_owned));
        assert_eq!(check("01010101@203.0.113.7"), Ok(()));
        assert_eq!(
            check("01010101@203.0.113.8"),
            Err(FoundError::UnknownTarget)
        );
    }
}
