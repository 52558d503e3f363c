//! Finds the changes of a roster that close records or stop the service, so that the administrators
//! of both organisations read about them before anything is written.

use bailiwick_ceremony::{Organisation, Roster};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::IdentityKey;
use bailiwick_types::Name;
use clap::Args;

use super::attendance::{RemainingApprovers, running_approvers};
use super::folder::{OrgFolder, refusal};
use super::outages::{self, Finding, Outage, RecentDepartures};
use crate::options::instant;

/// The file in the organisation's private folder that has the [`RecentDepartures`].
const DEPARTURES: &str = "departures.toml";

/// The option with which an administrator accepts an outage.
#[derive(Clone, Debug, Args)]
pub struct AcceptOptions {
    /// Accept this consequence, at which the command has stopped; may be repeated.
    #[arg(long, value_enum, value_name = "CONSEQUENCE")]
    pub accept: Vec<Outage>,
}

/// The option that gives the theft of an edge a time.
#[derive(Clone, Debug, Args)]
pub struct TheftTimeOptions {
    /// For a stolen edge: the earliest time at which the thief may have acted. Its records then
    /// still open.
    #[arg(long, value_name = "TIME", requires = "departure")]
    pub stolen_since: Option<String>,
}

impl TheftTimeOptions {
    /// Gives the time, if there is one, to a member that has just been removed.
    pub(super) fn apply(
        &self,
        organisation: &mut Organisation,
        name: &Name,
        what: &str,
    ) -> Result<(), Failure> {
        let Some(text) = &self.stolen_since else {
            return Ok(());
        };
        let since = instant("stolen-since", text)?;
        organisation
            .date_theft(name, since, bailiwick_client::now())
            .map_err(refusal(what))
    }
}

/// The effects of a change of a roster on stored records and on the service.
#[derive(Default)]
pub(super) struct Consequences {
    /// The edges whose records will no longer open.
    closed: Vec<Name>,
    /// The edges whose closed records will open again.
    opened: Vec<Name>,
    outages: Vec<Finding>,
    /// The recent departures with those of this change, if an approver leaves.
    departures: Option<RecentDepartures>,
    warnings: Vec<String>,
}

impl Consequences {
    /// Compares two versions of one organisation's roster. Fails if the later one comes from an
    /// older copy of that organisation's folder.
    pub(super) fn between(
        folder: &OrgFolder,
        before: &Roster,
        after: &Roster,
    ) -> Result<Self, Failure> {
        after
            .check_continues(before)
            .map_err(refusal("nothing was changed"))?;

        let mut found = Self::of_edges_and_jurisdictions(before, after);

        // There is no cluster before the organisations have accepted each other.
        if folder.organisation.peer().is_none() {
            return Ok(found);
        }

        let path = folder.private().join(DEPARTURES);
        let now = bailiwick_client::now();
        found.departures = RecentDepartures::with_change(&path, before, after, now)?;

        let lost_keys = found
            .departures
            .as_ref()
            .and_then(|recent| recent.lost_keys(before));
        if found.departures.is_some() && lost_keys.is_none() {
            let remaining = RemainingApprovers::between(before, after);
            match running_approvers(folder) {
                Some(running) => found.outages.extend(remaining.outage(&running)),
                None => found.warnings.push(remaining.warning()),
            }
        }

        found.outages.extend(lost_keys);
        found.outages.extend(outages::missing_roles(before, after));
        found.outages.extend(outages::new_risks(before, after));
        found
            .outages
            .extend(outages::undeclared_thefts(before, after));

        let lost_vaults = outages::lost_vaults(before, after);
        if after.key == folder.organisation.roster().key {
            found.outages.extend(lost_vaults);
        } else {
            // The provider has already revoked those vaults, and a restore needs the new roster.
            found
                .warnings
                .extend(lost_vaults.into_iter().map(|(_, sentence)| sentence));
        }

        Ok(found)
    }

    /// Finds the risks of a cluster whose organisations accept each other for the first time.
    pub(super) fn for_new_cluster(organisation: &Organisation) -> Self {
        let rosters = std::iter::once(organisation.roster()).chain(organisation.peer());
        Self {
            outages: rosters.flat_map(outages::risks).collect(),
            ..Self::default()
        }
    }

    fn of_edges_and_jurisdictions(before: &Roster, after: &Roster) -> Self {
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

        for theft in before.edge_thefts() {
            let name = &theft.name;
            let is_covered = after
                .edge_thefts()
                .any(|new| new.covers(name, None, theft.since));
            if !is_covered && !found.closed.contains(name) {
                found.warnings.push(format!(
                    "{name} will no longer count as stolen since {}. Unless the operators have \
                     declared that theft, answers will certify the thief's records",
                    theft.since
                ));
                found.opened.push(name.clone());
            }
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
        let outages = self.outages.iter().map(|(_, sentence)| sentence);
        for warning in self.warnings.iter().chain(outages) {
            note(&format!("warning: {warning}"));
        }
    }

    /// Fails unless the options name every outage.
    pub(super) fn ensure_accepted(
        &self,
        options: &AcceptOptions,
        what: &str,
    ) -> Result<(), Failure> {
        match self
            .outages
            .iter()
            .find(|(outage, _)| !options.accept.contains(outage))
        {
            None => Ok(()),
            Some((outage, sentence)) => {
                let remedy = format!("if you intend this, add --accept {}", outage.word());
                Err(Failure::refused(what, sentence, remedy))
            }
        }
    }

    /// Remembers the approvers that leave with this change.
    pub(super) fn save(&self) -> Result<(), Failure> {
        self.departures
            .as_ref()
            .map_or(Ok(()), RecentDepartures::write)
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
                    "to close them, add --close-records {name}; to keep them, the provider adds \
                     --stolen-since with the time of the theft, or gives the departure `lost`"
                ),
            )),
        }
    }
}

fn trusts(roster: &Roster, name: &Name, key: IdentityKey) -> bool {
    roster.trusted_edges().any(|edge| edge == (name, key))
}
