//! Finds the changes of a roster that close records or stop the service, so that the administrators
//! of both organisations read about them before anything is written.

use bailiwick_ceremony::{Kind, Roster};
use bailiwick_envelope::IdentityKey;
use bailiwick_service::failure::Failure;
use bailiwick_types::Name;

use crate::output::note;

/// The effects of a change of the provider's roster on stored records.
#[derive(Default)]
pub(super) struct Consequences {
    /// The edges whose records will no longer open.
    closed: Vec<Name>,
    /// The edges whose closed records will open again.
    opened: Vec<Name>,
    warnings: Vec<String>,
}

impl Consequences {
    /// Compares two versions of one organisation's roster.
    pub(super) fn between(before: &Roster, after: &Roster) -> Self {
        let mut found = Self::default();
        for (name, key) in before.trusted_edges() {
            if trusts(after, name, key) {
                continue;
            }
            let way_back = if after.member(name).is_some() {
                "This cannot be taken back, because a new member takes its name".to_owned()
            } else {
                format!(
                    "The provider can take this back with `bailiwick org remove {name} --departure \
                     retired`, as long as no other member has that name"
                )
            };
            found.warnings.push(format!(
                "every record that {name} has stored will no longer open, even if it is held, and \
                 approvers will refuse every request that selects one. {way_back}"
            ));
            found.closed.push(name.clone());
        }
        for edge in &before.departed {
            let name = &edge.name;
            if !trusts(before, name, edge.identity) && trusts(after, name, edge.identity) {
                found.warnings.push(format!(
                    "the records of {name} will open again, including any that a thief has signed \
                     with its key"
                ));
                found.opened.push(name.clone());
            }
        }
        let has_edge = |roster: &Roster| roster.all(Kind::Edge).next().is_some();
        if has_edge(before) && !has_edge(after) {
            let warning = "no edge is left, so no record can be stored until one is admitted";
            found.warnings.push(warning.to_owned());
        }
        for code in before.jurisdictions.iter().map(|served| served.code) {
            if after.jurisdictions.iter().all(|served| served.code != code) {
                found.warnings.push(format!(
                    "approvers will stop serving {code}, so its records cannot be opened, and its \
                     keys are not destroyed, until its policy is admitted again"
                ));
            }
        }
        found
    }

    /// Prints a warning for each consequence.
    pub(super) fn show(&self) {
        for warning in &self.warnings {
            note(&format!("warning: {warning}"));
        }
    }

    /// Returns a sentence for each edge whose records close, to put before a question.
    pub(super) fn closing_sentences(&self) -> String {
        let sentence = |name| format!("The records of {name} will no longer open. ");
        self.closed
            .iter()
            .map(sentence)
            .collect::<Vec<_>>()
            .concat()
    }

    /// Fails unless `confirmed` names every edge whose closed records open again. `remedy` says how
    /// to open them.
    pub(super) fn ensure_opening_confirmed(
        &self,
        confirmed: &[Name],
        what: &str,
        remedy: impl FnOnce(&Name) -> String,
    ) -> Result<(), Failure> {
        match self.opened.iter().find(|name| !confirmed.contains(name)) {
            None => Ok(()),
            Some(name) => {
                let why = format!("the records of {name} would open again");
                Err(Failure::refused(what, why, remedy(name)))
            }
        }
    }

    /// Fails unless `confirmed` names every edge whose records close. It serves the commands whose
    /// question is about a code or a digest, so that `--yes` says nothing about records.
    pub(super) fn ensure_confirmed(&self, confirmed: &[Name], what: &str) -> Result<(), Failure> {
        match self.closed.iter().find(|name| !confirmed.contains(name)) {
            None => Ok(()),
            Some(name) => Err(Failure::refused(
                what,
                format!("the records of {name} would no longer open"),
                format!(
                    "to close them, add --close-records {name}; to keep them, the provider gives \
                     the departure `lost`, which also revokes the edge's certificates"
                ),
            )),
        }
    }
}

fn trusts(roster: &Roster, name: &Name, key: IdentityKey) -> bool {
    roster.trusted_edges().any(|edge| edge == (name, key))
}
