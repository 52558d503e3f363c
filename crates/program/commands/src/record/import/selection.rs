//! Tells the user how a clerk can retract everything that an import has changed.
//!
//! The times come from the edge, because the vaults never see the importer's clock.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use bailiwick_api::edge::{CheckReply, EndingInput, PutEndings};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_daemon::terminal;
use bailiwick_import::journal::{Journal, Trace};
use bailiwick_import::survey::Survey;
use bailiwick_import::transfer::Summary;
use bailiwick_types::{Jurisdiction, Timestamp};
use serde::Serialize;
use tokio::time::timeout;

/// How long the end of an import waits for each further answer of the edge.
const PATIENCE: Duration = Duration::from_secs(5);

/// The options and jurisdictions with which a retraction covers all that an import has changed.
#[derive(Serialize)]
pub(super) struct Selection {
    /// Its options, without the jurisdiction.
    #[serde(rename = "selection")]
    options: String,
    /// The jurisdictions in which it must be entered.
    #[serde(rename = "selection_in")]
    jurisdictions: BTreeSet<String>,
}

impl Selection {
    /// Returns the sentence for the user. It ends with the options, so that they are easy to copy.
    pub(super) fn advice(&self) -> String {
        let mut jurisdictions = Vec::from_iter(self.jurisdictions.iter().map(String::as_str));
        if jurisdictions.is_empty() {
            jurisdictions.push("each jurisdiction");
        }

        format!(
            "if these records turn out to be wrong, `bailiwick retraction enter` selects them in {} with: {}",
            jurisdictions.join(" and "),
            self.options
        )
    }
}

/// What is known when a run is about to send its first row.
pub(super) struct Start {
    /// The cluster's latest time at `begun`.
    time: Timestamp,
    begun: Instant,
    /// Whether an earlier run was interrupted.
    is_continued: bool,
    /// The option that names the file's kind of record, unless it has both.
    kind: Option<&'static str>,
    /// The jurisdictions that end numbers without being named in a row or its result.
    earlier_custodies: Vec<Jurisdiction>,
}

impl Start {
    /// Saves and prints the start of the import, so that it is known even if the run is killed.
    pub(super) fn save(
        edge: &CheckReply,
        survey: &Survey,
        journal: &mut Journal,
    ) -> std::io::Result<Self> {
        let is_continued = journal.trace().is_some();
        if !is_continued && journal.answered() > 0 {
            terminal::note(
                "an earlier release began this import, so a retraction must start at that time, and not at the one below",
            );
        }
        if edge.earliest_time.is_none() {
            terminal::note(
                "the edge runs an earlier release, so the times for a retraction come from this machine's clock",
            );
        }

        let own_time = bailiwick_client::now();
        let stored_from = journal.begin(edge.earliest_time.map_or(own_time, |time| time.0))?;
        terminal::note(&format!(
            "this import stores records from {stored_from} on. If it does not finish, a retraction needs \
             that time as `--stored-from`, in each jurisdiction that the file concerns"
        ));

        let kind = match (survey.has_numbers, survey.has_addresses) {
            (true, true) => None,
            (false, true) => Some("ip"),
            (_, false) => Some("phone"),
        };
        let mut earlier_custodies = Vec::new();
        if survey.has_numbers {
            earlier_custodies.clone_from(&edge.earlier_custodies);
        }

        Ok(Self {
            time: edge.latest_time.map_or(own_time, |time| time.0),
            begun: Instant::now(),
            is_continued,
            kind,
            earlier_custodies,
        })
    }

    /// Returns the selection for all runs of the import, unless they have changed nothing.
    pub(super) async fn finish(
        self,
        edge: &EdgeClient,
        summary: &Summary,
        journal: &Journal,
    ) -> Option<Selection> {
        // A number that is too old, or whose account is deleted, still ends the one before it.
        let changes = summary.stored + summary.unknown + summary.past_retention + summary.erased;
        if changes == 0 && !self.is_continued {
            return None;
        }

        let trace = journal.trace()?;
        let described = timeout(PATIENCE, edge.describe()).await;
        let stored_until = described
            .ok()
            .and_then(|reply| reply.ok()?.latest_time)
            .map_or_else(|| self.estimate_now(), |time| time.0);

        let named = trace.jurisdictions.iter().chain(&self.earlier_custodies);
        let mut jurisdictions: BTreeSet<String> = named.map(ToString::to_string).collect();
        jurisdictions.extend(custodies(edge, &summary.former_custodies, stored_until).await);

        Some(Selection {
            options: self.options(trace, summary, stored_until),
            jurisdictions,
        })
    }

    /// Estimates the cluster's time for an edge that does not tell it.
    fn estimate_now(&self) -> Timestamp {
        self.time.plus(self.begun.elapsed())
    }

    fn options(&self, trace: &Trace, summary: &Summary, stored_until: Timestamp) -> String {
        let stored_from = trace.stored_from;
        let mut options = format!("--stored-from {stored_from} --stored-until {stored_until}");
        if trace.has_other_readings {
            return options;
        }

        if let Some((from, to)) = summary.dates {
            options += &format!(" --from {from} --to {to}");
        }
        if let Some(kind) = self.kind {
            options += &format!(" --kind {kind}");
        }

        options
    }
}

/// Asks the edge which jurisdictions keep the numbers of these `countries`. If it does not answer,
/// the countries stand for them.
async fn custodies(
    edge: &EdgeClient,
    countries: &BTreeSet<String>,
    now: Timestamp,
) -> BTreeSet<String> {
    if countries.is_empty() {
        return BTreeSet::new();
    }

    let mut trial = PutEndings::default();
    for country in countries {
        let mut ending = EndingInput::default();
        ending.account = "trial".to_owned();
        ending.residence = Some(country.clone());
        ending.ended_at = now.to_string();
        trial.records.push(ending);
    }

    match timeout(PATIENCE, edge.check_endings(&trial)).await {
        Ok(Ok(reply)) => reply
            .results
            .iter()
            .filter_map(|result| Some(result.custody?.to_string()))
            .collect(),
        _ => countries.clone(),
    }
}
