//! Compares a file of search results with an order: whom the order can mean, and which records
//! prove that. The `holders` and `logins` modules have the rules for numbers and for addresses.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Canonical;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_policy::Order;
use bailiwick_threshold::{Identifier, PseudonymKey};
use bailiwick_types::{Minute, SubjectPseudonym};

use super::{FoundError, FoundFile, FoundPerson, Searched, choice};
use crate::connections::address_span;

impl FoundFile {
    /// Returns a proof for each subject behind the order's phone numbers and IP addresses, or
    /// behind only those in `asked`. If an identifier matches several subjects, `chosen` selects
    /// among them by the first digits of their pseudonyms, or as [`super::choice_for`] writes them.
    ///
    /// # Errors
    /// Returns [`FoundError`], in particular [`FoundError::Choice`] if a choice is needed and was
    /// not made.
    pub fn proofs(
        &self,
        order: &Order,
        asked: Option<&[String]>,
        key: &PseudonymKey,
        chosen: &[String],
    ) -> Result<Vec<(String, FoundRecord)>, FoundError> {
        let asked: Option<Vec<_>> = asked.map(|asked| {
            asked
                .iter()
                .map(|subject| Identifier::parse(subject))
                .collect()
        });
        let is_asked = |subject: &str| {
            let named = Identifier::parse(subject);
            asked.as_ref().is_none_or(|asked| asked.contains(&named))
        };

        choice::check_targets(chosen, &order.scope.subjects)?;
        let mut results = self.people_of(order, key)?;
        results.retain(|(subject, _)| is_asked(subject));

        let mut proofs = Vec::new();
        for (subject, searched) in &results {
            let searched = Searched {
                target: Some(subject.clone()),
                ..searched.clone()
            };
            for person in searched.choose_people(&choice::of_target(chosen, subject, &results)?)? {
                let records = self.links_of(&person, order)?;
                proofs.extend(records.into_iter().map(|record| (subject.clone(), record)));
            }
        }

        Ok(proofs)
    }

    /// Returns the records that prove the link to a person in a result of [`Self::people_of`].
    pub(crate) fn links_of(
        &self,
        person: &FoundPerson,
        order: &Order,
    ) -> Result<Vec<FoundRecord>, FoundError> {
        if !person.logins.is_empty() {
            return person.login_proofs(&self.sessions);
        }
        let issued_at = if person.is_doubtful {
            None
        } else {
            Some(order.issued_at)
        };
        Ok(vec![person.proof(order.scope.minutes().1, issued_at)?])
    }

    /// Returns the subjects who had each of an order's phone numbers and IP addresses during its
    /// window and fit it best. Identifiers that the search did not cover are skipped.
    ///
    /// # Errors
    /// Returns [`FoundError::OtherOrder`] if the search covered none of them, so that a wrong file
    /// never leads to a "no records" answer.
    pub fn people_of(
        &self,
        order: &Order,
        key: &PseudonymKey,
    ) -> Result<Vec<(String, Searched)>, FoundError> {
        let mut listed = self.searched.iter().flat_map(|searched| &searched.people);
        if listed.any(|person| person.key > Some(key.count())) {
            let reason = "it needs a newer pseudonym key: give this machine the newest bundle";
            return Err(FoundError::Damaged(reason.to_owned()));
        }

        let people: Vec<(String, Searched)> = order
            .scope
            .subjects
            .iter()
            .filter_map(|subject| Some((subject.clone(), self.meant_by(order, subject, key)?)))
            .collect();
        if people.is_empty() {
            Err(FoundError::OtherOrder)
        } else {
            Ok(people)
        }
    }

    /// Returns the subjects whom an order can mean by one of its numbers or addresses.
    pub(super) fn meant_by(
        &self,
        order: &Order,
        subject: &str,
        key: &PseudonymKey,
    ) -> Option<Searched> {
        let own = self.searched_for(subject, key)?;
        Some(match self.elsewhere.get(subject) {
            Some(others) => self.best_of_all(own, others, order, subject),
            None => self.best_of(&own, order, subject),
        })
    }

    /// Keeps those of the people who fit a number or an address of the order best.
    pub(super) fn best_of(&self, searched: &Searched, order: &Order, subject: &str) -> Searched {
        let Ok(address) = subject.parse() else {
            return searched.match_holders(order, self.most_people);
        };
        // An address that has neither a time nor a period means nobody.
        let window = order.scope.address_minutes(address).unwrap_or_default();
        let mut searched = searched.within_window(window.0, window.1);
        searched
            .people
            .retain_mut(|person| person.keep_logins_within(window));
        searched.match_logins(order, address, self.is_whole());
        searched
    }

    /// Reduces the file to the minimum needed to enter `order`: the subjects who had an identifier
    /// before the order's window ended, with up to three proofs each.
    #[must_use]
    pub fn brief(mut self, order: &Order) -> Self {
        let (_, end) = order.scope.minutes();
        let logins = address_span(&order.scope);
        let ports: BTreeSet<u16> = order
            .scope
            .connections
            .iter()
            .filter_map(|connection| connection.port)
            .collect();

        for searched in &mut self.searched {
            // Keep subjects who had the number before the order's window. Some numbers can be
            // written in two forms, and such a subject may have taken the number over from an
            // account that had it in the other form.
            *searched = searched.within_window(Minute(0), end);
            searched
                .people
                .retain_mut(|person| person.keep_logins_within(logins));

            for person in &mut searched.people {
                person.drop_needless_proofs(&ports);

                // Keep damaged proofs unchanged. They are reported when the order is entered.
                if let (Ok(earlier), Ok(last)) = (
                    person.proof(end, Some(order.issued_at)),
                    person.proof(end, None),
                ) {
                    // A repetition can use only a confirmation from before its first minute.
                    let mut kept = vec![earlier, last];
                    if order.scope.is_current
                        && let Some(first) = person.first_proof()
                        && !kept.contains(&first)
                    {
                        kept.push(first);
                    }

                    person.proofs = kept
                        .iter()
                        .map(|proof| hex::encode(proof.to_bytes()))
                        .collect();
                    person.proofs.dedup();
                }
            }
        }

        self
    }

    /// Maps each subject that was found to the order's phone numbers and IP addresses that led to
    /// it.
    pub fn found_by(
        &self,
        subjects: &[String],
        key: &PseudonymKey,
    ) -> BTreeMap<SubjectPseudonym, String> {
        let mut found = BTreeMap::new();
        for subject in subjects {
            for person in self
                .searched_for(subject, key)
                .into_iter()
                .flat_map(|searched| searched.people)
            {
                found
                    .entry(person.subject)
                    .and_modify(|known: &mut String| known.push_str(&format!(", {subject}")))
                    .or_insert_with(|| subject.clone());
            }
        }
        found
    }

    /// Returns the results for one identifier of an order, or `None` if it is an account or was not
    /// searched for. The results for all forms of a phone number are merged into one list, which
    /// has each person once, by their first pseudonym.
    pub(super) fn searched_for(&self, subject: &str, key: &PseudonymKey) -> Option<Searched> {
        let mut forms = Identifier::parse(subject)?.forms().filter_map(|form| {
            let identifier = form.pseudonym(key);
            self.searched
                .iter()
                .find(|searched| searched.identifier == identifier)
        });
        let first = forms.next()?;
        let mut searched = Searched::new(first.identifier, first.kind, Vec::new());

        let mut positions = BTreeMap::<SubjectPseudonym, usize>::new();
        for person in std::iter::once(first)
            .chain(forms)
            .flat_map(|form| &form.people)
        {
            let person = person.by_first_pseudonym(key);
            let next = searched.people.len();
            let position = *positions.entry(person.subject).or_insert(next);
            match searched.people.get_mut(position) {
                Some(known) => known.add(&person),
                None => searched.people.push(person),
            }
        }

        Some(searched)
    }
}
