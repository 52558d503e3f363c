//! Tracks what the campaign's clients know: every record sent and whether it was acknowledged,
//! every finished disclosure, and every leaf seen in the audit log. Any answer that contradicts
//! this knowledge is a violation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use bailiwick_client::auditor::VerifiedLog;
use bailiwick_types::{Digest, Jurisdiction, RequestId};

/// An account, together with the jurisdiction that stores its records.
pub(super) type Account = (Jurisdiction, String);

/// The ids of an account's records, in the form that the cluster prints.
#[derive(Clone, Default)]
pub(super) struct Records {
    /// The records that were sent, and so may be stored.
    pub(super) sent: BTreeSet<String>,
    /// The records that were acknowledged, and so must be stored.
    pub(super) acknowledged: BTreeSet<String>,
}

impl Records {
    /// Compares the cluster's list of this account's records with what is known. Describes any
    /// missing, duplicate or unknown records.
    pub(super) fn wrong(&self, listed: &[String]) -> Option<String> {
        let all: BTreeSet<&String> = listed.iter().collect();
        let missing = self
            .acknowledged
            .iter()
            .filter(|id| !all.contains(id))
            .count();
        let unknown = all.iter().filter(|id| !self.sent.contains(**id)).count();
        let twice = listed.len() - all.len();
        let known = self.acknowledged.len();
        (missing + unknown + twice > 0).then(|| {
            format!("of {known} acknowledged records {missing} are missing; {twice} are there twice, {unknown} nobody sent")
        })
    }
}

#[derive(Default)]
struct Observations {
    accounts: BTreeMap<Account, Records>,
    /// The times at which records were acknowledged, by jurisdiction.
    answers: BTreeMap<Jurisdiction, Vec<Instant>>,
    finished: Vec<RequestId>,
    interrupted: usize,
    /// The audit log's leaves, each identified by its unique salt.
    leaves: Vec<Digest>,
    violations: Vec<String>,
}

/// The knowledge that all of the campaign's clients share.
#[derive(Default)]
pub(super) struct Memory {
    known: Mutex<Observations>,
}

impl Memory {
    fn observations(&self) -> MutexGuard<'_, Observations> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes that these records are about to be sent.
    pub(super) fn send(&self, account: &Account, ids: impl Iterator<Item = String>) {
        let mut known = self.observations();
        known
            .accounts
            .entry(account.clone())
            .or_default()
            .sent
            .extend(ids);
    }

    /// Notes that these records have just been acknowledged.
    pub(super) fn acknowledge(&self, account: &Account, ids: impl Iterator<Item = String>) {
        let now = Instant::now();
        let mut known = self.observations();
        let records = known.accounts.entry(account.clone()).or_default();
        records.acknowledged.extend(ids);
        known.answers.entry(account.0).or_default().push(now);
    }

    /// Prints and records a violation, which makes the campaign fail.
    pub(super) fn violation(&self, what: String) {
        println!("VIOLATION: {what}");
        self.observations().violations.push(what);
    }

    /// Returns all violations so far.
    pub(super) fn violations(&self) -> Vec<String> {
        self.observations().violations.clone()
    }

    /// Returns all accounts with their records.
    pub(super) fn accounts(&self) -> BTreeMap<Account, Records> {
        self.observations().accounts.clone()
    }

    /// Returns the current knowledge of one account's records.
    pub(super) fn records(&self, account: &Account) -> Records {
        self.observations()
            .accounts
            .get(account)
            .cloned()
            .unwrap_or_default()
    }

    /// Returns an account of this jurisdiction that was written to recently.
    pub(super) fn latest_account(&self, of: Jurisdiction) -> Option<(Account, Records)> {
        let known = self.observations();
        known
            .accounts
            .iter()
            .rfind(|((jurisdiction, _), _)| *jurisdiction == of)
            .map(|(account, records)| (account.clone(), records.clone()))
    }

    /// Notes that a disclosure was opened and acknowledged.
    pub(super) fn finish(&self, request: RequestId) {
        self.observations().finished.push(request);
    }

    /// Notes that a fault kept a disclosure from finishing.
    pub(super) fn interrupt(&self) {
        self.observations().interrupted += 1;
    }

    /// Returns all finished disclosures, and the number of interrupted ones.
    pub(super) fn disclosures(&self) -> (Vec<RequestId>, usize) {
        let known = self.observations();
        (known.finished.clone(), known.interrupted)
    }

    /// Compares a complete audit log with the longest seen so far. A prefix of it is fine, but a
    /// changed leaf is a violation.
    pub(super) fn see(&self, log: &VerifiedLog) {
        let seen: Vec<Digest> = log
            .leaves
            .iter()
            .map(|(_, leaf)| leaf.report_salt)
            .collect();

        let mut known = self.observations();
        let other = known
            .leaves
            .iter()
            .zip(&seen)
            .position(|(left, right)| left != right);
        if let Some(index) = other {
            known
                .violations
                .push(format!("leaf {index} of the log has changed"));
        } else if seen.len() > known.leaves.len() {
            known.leaves = seen;
        }
    }

    /// Returns the number of leaves in the longest audit log seen.
    pub(super) fn leaves(&self) -> usize {
        self.observations().leaves.len()
    }

    /// Returns the number of acknowledged records.
    pub(super) fn acknowledged(&self) -> usize {
        let known = self.observations();
        known
            .accounts
            .values()
            .map(|records| records.acknowledged.len())
            .sum()
    }

    /// Returns when a record of this jurisdiction was last acknowledged.
    pub(super) fn last_answer(&self, of: Jurisdiction) -> Option<Instant> {
        self.observations()
            .answers
            .get(&of)
            .and_then(|answers| answers.last().copied())
    }

    /// Returns the longest gap between `since` and now in which no record of this jurisdiction was
    /// acknowledged.
    pub(super) fn longest_pause(&self, of: Jurisdiction, since: Instant) -> Duration {
        let known = self.observations();
        let answers = known
            .answers
            .get(&of)
            .map(Vec::as_slice)
            .unwrap_or_default();
        let later = &answers[answers.partition_point(|at| *at < since)..];
        let begins = std::iter::once(since).chain(later.iter().copied());
        let ends = later.iter().copied().chain([Instant::now()]);
        begins
            .zip(ends)
            .map(|(begin, end)| end.saturating_duration_since(begin))
            .max()
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(ids: &[&str]) -> BTreeSet<String> {
        ids.iter().map(|id| (*id).to_owned()).collect()
    }

    /// Shows that the check can fail. Otherwise a campaign without violations would prove nothing.
    #[test]
    fn missing_duplicate_and_unsent_records_are_detected() {
        let records = Records {
            sent: set(&["a", "b", "c"]),
            acknowledged: set(&["a", "b"]),
        };
        let wrong = |listed: &[&str]| {
            let listed: Vec<String> = listed.iter().map(|id| (*id).to_owned()).collect();
            records.wrong(&listed).is_some()
        };
        assert!(!wrong(&["a", "b"]));
        assert!(!wrong(&["c", "b", "a"]), "an unanswered write may be there");
        assert!(wrong(&["a", "c"]), "missing");
        assert!(wrong(&["a", "b", "b"]), "twice");
        assert!(wrong(&["a", "b", "d"]), "never sent");
    }

    #[test]
    fn a_pause_counts_from_the_fault_and_until_now() {
        let memory = Memory::default();
        let jurisdiction = "FR".parse().expect("a code");
        let begun = Instant::now();
        std::thread::sleep(Duration::from_millis(30));
        assert!(memory.longest_pause(jurisdiction, begun) >= Duration::from_millis(30));
        memory.acknowledge(
            &(jurisdiction, "anna".to_owned()),
            ["a".to_owned()].into_iter(),
        );
        assert!(memory.longest_pause(jurisdiction, begun) >= Duration::from_millis(30));
        let later = Instant::now();
        assert!(memory.longest_pause(jurisdiction, later) <= later.elapsed());
    }
}
