//! Converts a `Received` order into a draft in Bailiwick's own format. Values that the file states
//! are copied. Values that can be inferred are recorded as assumptions, each with a reason. The
//! scope is never wider than the authority asked.

use std::time::Duration;

use bailiwick_envelope::order::attachments_digest;
use bailiwick_policy::vocabulary::{CaseType, IssuerKind, Priority, SubjectRole};
use bailiwick_types::account::escaped;
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::{Category, Digest, Name, Timestamp};
use unicode_normalization::UnicodeNormalization;

use crate::draft::{Draft, UNSTATED};
use crate::received::{Data, Identifier, Part, Received};

const SPELLING: &str = "its name in the register's spelling: compare it with the register";
const JUDICIAL: &str = "the form does not distinguish judges, courts and investigating judges";

impl Received {
    /// Drafts an order in Bailiwick's own format for one part of the received order, a set of
    /// subjects, data and times chosen by the index `part`. It uses the values in the file and
    /// those that the clerk typed in. `documents` are the SHA-256 hashes of the order's files, in
    /// the order in which they will be attached. Returns `None` if there is no such part.
    pub fn draft(&self, part: usize, documents: &[Digest]) -> Option<Draft> {
        let part = self.parts.get(part)?;
        let mut draft = Draft::default();
        self.state_who(&mut draft);
        self.state_why(&mut draft);
        self.state_when(&mut draft);
        if !documents.is_empty() {
            draft.state("documents", Some(attachments_digest(documents)));
        }
        state_scope(part, &mut draft);
        draft.adopt_offsets(self.said.iter().map(|said| said.value.as_str()));
        Some(draft.with(&self.given).with_case_type())
    }

    fn state_who(&self, draft: &mut Draft) {
        draft.state("forum", self.forum);
        draft.state("instrument", self.instrument.as_ref());
        draft.state("legal_basis", self.legal_basis.as_ref());
        draft.state("reference", self.reference.as_ref());
        let spelled = |name: &Option<String>| name.as_deref().and_then(spelling);
        draft.assume("authority", spelled(&self.issuing.name), SPELLING);
        state_kind("issuer", self.issuing.kind, draft);
        if let Some(validating) = &self.validating {
            state_kind("validator.kind", validating.kind, draft);
            draft.assume("validator.authority", spelled(&validating.name), SPELLING);
        }
    }

    fn state_why(&self, draft: &mut Draft) {
        draft.state("offence.label", self.offence.as_ref());
        let least = "the order says that it is at least this long";
        draft.assume("offence.maximum_years", self.offence_years, least);

        let unknown = Some(CaseType::NotSpecified);
        let kind = self.case_type.filter(|kind| Some(*kind) != unknown);
        draft.state_or_assume("case_type", kind, unknown, UNSTATED);

        let unstated = Some(SubjectRole::Unstated);
        draft.state_or_assume("subject_role", self.subject_role, unstated, UNSTATED);
        let priority = Some(self.priority)
            .filter(|priority| *priority != Priority::Routine || self.has_priority);
        draft.state_or_assume("priority", priority, Some(Priority::Routine), UNSTATED);
        if self.priority == Priority::Emergency {
            let why = "the kind of emergency that the order names";
            draft.assume("threat.victim", self.victim, why);
            draft.state("threat.statement", self.threat.as_ref());
        }
    }

    fn state_when(&self, draft: &mut Draft) {
        let issued = self.issued_at.or(self.valid_from);
        let why = "the start of its validity, because the order names no date of issue";
        draft.state_or_assume("issued_at", self.issued_at, self.valid_from, why);
        draft.set_issued_offset(self.issued_offset);
        let why = "from the day of issue, because the order names no other day";
        draft.state_or_assume("valid_from", self.valid_from, issued, why);
        let longest = issued.map(|issued| issued.plus(REQUEST_LIFETIME));
        let why = "the order names no end, so as long as a request can last";
        draft.state_or_assume("valid_until", self.valid_until, longest, why);
    }
}

fn state_kind(key: &'static str, kind: Option<IssuerKind>, draft: &mut Draft) {
    match kind {
        Some(IssuerKind::Court) => draft.assume(key, kind, JUDICIAL),
        _ => draft.state(key, kind),
    }
}

fn state_scope(part: &Part, draft: &mut Draft) {
    let account = |identifier: &Identifier| match identifier {
        Identifier::Account(account) => Some(escaped(account)),
        _ => None,
    };

    // If any identifier is not an account, leave the whole list for the clerk to fill in. Otherwise
    // that subject would be dropped unnoticed.
    let accounts: Option<Vec<String>> = part.identifiers.iter().map(account).collect();
    draft.state_all("scope.subjects", accounts.unwrap_or_default());

    let asks = |data| part.data.contains(&data);
    let kinds: Vec<String> = [
        (asks(Data::Subscriber), Category::Phone),
        (
            asks(Data::Identification) || asks(Data::Traffic),
            Category::Ip,
        ),
    ]
    .iter()
    .filter(|(asked, _)| *asked)
    .map(|(_, kind)| kind.to_string())
    .collect();

    let purpose = if asks(Data::Traffic) {
        "history"
    } else {
        "identify"
    };
    draft.state("scope.purpose", (!kinds.is_empty()).then_some(purpose));
    draft.state_all("scope.kinds", kinds);

    match (part.from, part.to, part.at.as_slice()) {
        // Infer a window only from a single instant. A window around several would also cover the
        // time between them.
        (None, None, [at]) => {
            let why = "the minute of the only time that the order names";
            let minute = Timestamp::from_seconds(at.seconds() / 60 * 60);
            draft.assume("scope.from", Some(minute), why);
            draft.assume("scope.to", Some(minute.plus(Duration::from_mins(1))), why);
        }
        (from, to, _) => {
            draft.state("scope.from", from);
            draft.state("scope.to", to);
        }
    }
}

/// Converts an authority's name to the form of an id in the register: `Landgericht München I`
/// becomes `landgericht-muenchen-i`. Returns `None` for a name in a non-Latin script.
fn spelling(name: &str) -> Option<Name> {
    let mut plain = String::new();
    for letter in name.to_lowercase().chars() {
        match letter {
            'ä' => plain.push_str("ae"),
            'ö' => plain.push_str("oe"),
            'ü' => plain.push_str("ue"),
            'ß' => plain.push_str("ss"),
            letter => plain.extend(std::iter::once(letter).nfd().filter(|c| !is_accent(*c))),
        }
    }

    if plain.chars().any(|c| c.is_alphabetic() && !c.is_ascii()) {
        return None;
    }

    let words: Vec<&str> = plain
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    words.join("-").parse().ok()
}

fn is_accent(c: char) -> bool {
    ('\u{300}'..='\u{36f}').contains(&c)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_spelled_as_in_a_register() {
        let spelled = |name| spelling(name).map(String::from);
        for (name, expected) in [
            ("Amtsgericht Berlin", "amtsgericht-berlin"),
            ("Landgericht München I", "landgericht-muenchen-i"),
            ("Tribunal judiciaire d'Évry", "tribunal-judiciaire-d-evry"),
        ] {
            assert_eq!(spelled(name).as_deref(), Some(expected));
        }
        assert_eq!(spelled("Πρωτοδικείο Αθηνών"), None);
        assert_eq!(spelled("-"), None);
    }
}
