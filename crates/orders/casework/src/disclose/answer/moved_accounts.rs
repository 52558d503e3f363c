//! Completes an answer for accounts that confirmed a phone number in another jurisdiction, and
//! keeps the former holders of an order's numbers out of its package.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_answer::cover::{Cover, Lookup};
use bailiwick_answer::elsewhere::{Elsewhere, FormerHolder};
use bailiwick_answer::found_by::{self, SearchTarget};
use bailiwick_answer::package::AnswerRecord;
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::letter_case::is_uuid;
use bailiwick_types::{Category, Minute};

use super::{Answer, Kept};
use crate::confirmations::{ConfirmationLookup, Confirmations, ask_for_traces, period};
use crate::correspondence::accounts::{subjects, unnamed};
use crate::custody::own_keys;
use crate::disclose::confirmed_again::{CheckedAccount, minute};
use crate::disclose::opened::DisclosedRecord;
use crate::profile::Profile;

impl Answer {
    /// Adds to freshly opened records whether their accounts confirmed a number again elsewhere,
    /// and removes the numbers that were replaced before the request's window. The records must
    /// name their accounts. This looks up the accounts for which intake has no complete result, and
    /// the traces of all, because an ending may have arrived since.
    pub async fn add_later_confirmations(
        &self,
        profile: &Profile,
        cluster: &Cluster,
        view: &RequestView,
        records: &mut Vec<DisclosedRecord>,
    ) {
        let concerned: BTreeSet<String> = records
            .iter()
            .filter(|record| {
                record.kind == Category::Phone.as_str()
                    || !self.numbers_leading_to(&record.account).is_empty()
            })
            .map(|record| record.account.clone())
            .collect();

        let mut results = self.confirmations.clone();
        let is_open = |name: &&String| {
            let known = results.get(*name);
            known.is_none_or(|known| !known.is_complete || known.split.is_unknown)
        };
        let open: Vec<&String> = concerned.iter().filter(is_open).collect();

        let mut outdated = concerned.clone();
        for (name, found) in self.look_up(profile, cluster, view, &open).await {
            if self.has_id(&name) && !found.split.is_unknown {
                outdated.remove(&name);
            }

            match results.get_mut(&name) {
                Some(known) => known.update(found),
                None => {
                    results.insert(name, found);
                }
            }
        }

        self.renew_traces(profile, cluster, view, &outdated, &mut results)
            .await;

        let ordered = self.cover.ordered.map(|period| (period.from, period.to));
        let start = view
            .request
            .scope
            .iter()
            .filter(|line| line.categories.contains(&Category::Phone))
            .map(|line| line.from)
            .min();

        for name in &concerned {
            let mut confirmations = results.remove(name).unwrap_or_default();
            for other in &mut confirmations.elsewhere {
                other.mark(&self.thefts.earlier);
            }

            let period = period(&view.request, ordered);
            if let Some(issued_at) = self.cover.issued_at
                && self
                    .links
                    .early_holders(issued_at)
                    .any(|holder| self.account(&unnamed(holder)) == *name)
            {
                confirmations.ignore_late(issued_at, period.start);
            }

            let account = CheckedAccount {
                name,
                found_by: self.numbers_leading_to(name),
                confirmations: &confirmations,
                start: start.unwrap_or(Minute(0)),
                period,
            };
            account.apply(records);
        }

        for record in records {
            self.blank_former_holder(record);
        }
    }

    /// Empties a former holder's record that no package will have. The letter needs only its mark,
    /// and its kind shows that no login is missing from the saved records.
    pub(super) fn blank_former_holder(&self, record: &mut DisclosedRecord) {
        let former = &record.elsewhere.former_holder;
        let (Some(first), Some((pseudonym, person))) =
            (former.first(), self.person(&record.account))
        else {
            return;
        };

        if other_targets(person.targets(), former).is_none()
            && !self.named.contains(&record.account)
        {
            // The pseudonym stands for the account, so that `disclose package` does not ask for its
            // id.
            record.account.clone_from(pseudonym);
            record.subject = Some(pseudonym.clone());
        } else if !is_replaced(record.kind, &record.at, first) {
            return;
        }

        *record = DisclosedRecord {
            index: record.index,
            record: String::new(),
            kind: record.kind,
            value: String::new(),
            port: None,
            circumstances: None,
            at: String::new(),
            in_force: None,
            elsewhere: Elsewhere {
                former_holder: former.clone(),
                ..Elsewhere::default()
            },
            doubt: None,
            storage: None,
            account_deleted_at: None,
            earlier_account_deleted_at: None,
            account: std::mem::take(&mut record.account),
            subject: record.subject.take(),
        };
    }

    /// Looks up the accounts with these names. One whose id is unknown has no result, unless the
    /// cluster has no other jurisdiction.
    async fn look_up(
        &self,
        profile: &Profile,
        cluster: &Cluster,
        view: &RequestView,
        names: &[&String],
    ) -> BTreeMap<String, Confirmations> {
        if names.is_empty() {
            return BTreeMap::new();
        }

        let own_keys = own_keys(profile);
        let no_trust = TrustFile {
            jurisdictions: Vec::new(),
        };
        let lookup = ConfirmationLookup {
            cluster,
            trust: &profile.trust_file().unwrap_or(no_trust),
            keys: &own_keys
                .iter()
                .map(|(jurisdiction, key)| (*jurisdiction, key))
                .collect(),
            case: &self.lookup_case(),
        };

        let here = view.request.jurisdiction;
        let is_alone = lookup.others(here).await.is_some_and(|all| all.is_empty());
        let mut accounts: Vec<String> = names.iter().map(|name| (*name).clone()).collect();
        accounts.retain(|name| is_alone || self.has_id(name));

        let found = lookup.find(here, &accounts).await;
        accounts.into_iter().zip(found).collect()
    }

    /// Looks up the traces of the accounts with these names, by the pseudonyms that intake has
    /// noted or else by those in the request. That needs no pseudonym key, and involves no other
    /// jurisdiction.
    async fn renew_traces(
        &self,
        profile: &Profile,
        cluster: &Cluster,
        view: &RequestView,
        names: &BTreeSet<String>,
        results: &mut BTreeMap<String, Confirmations>,
    ) {
        if names.is_empty() {
            return;
        }

        let here = view.request.jurisdiction;
        let mut accounts = Vec::new();
        for name in names {
            let mut pseudonyms = results.entry(name.clone()).or_default().pseudonyms.clone();
            pseudonyms.extend(
                subjects(view)
                    .into_iter()
                    .filter(|subject| self.account(&unnamed(subject)) == *name),
            );
            accounts.push(pseudonyms);
        }

        let found = ask_for_traces(cluster, &self.lookup_case(), here, &accounts).await;

        // A recipient without the pseudonym key knows of later keys only from the request.
        let has_later_keys = !self.aliases.is_empty()
            || self.has_unmatched_aliases
            || own_keys(profile)
                .get(&here)
                .is_some_and(|key| key.count() > 1);
        for (index, name) in names.iter().enumerate() {
            let known = results.entry(name.clone()).or_default();
            let is_partial = known.pseudonyms.is_empty() && (has_later_keys || is_uuid(name));
            known.update_traces(found.as_ref().map(|all| &all[index][..]), is_partial);
        }
    }

    /// Returns the case for the audit logs.
    fn lookup_case(&self) -> String {
        format!("request {}", &self.request[..8])
    }

    fn has_id(&self, name: &str) -> bool {
        self.person(name)
            .is_some_and(|(_, person)| person.account.is_some())
    }

    /// Returns the order's phone numbers that led to the subject whose name or account is `called`.
    pub(super) fn numbers_leading_to(&self, called: &str) -> Vec<&str> {
        self.person(called)
            .into_iter()
            .flat_map(|(_, person)| person.targets())
            .filter(|target| target.kind() == Category::Phone)
            .map(|target| target.name)
            .collect()
    }

    /// Moves the marks of former holders from the records to the cover, and removes their links to
    /// the order's numbers. An account to which nothing else leads is removed altogether.
    pub(super) fn remove_former_holders(&self, cover: &mut Cover, records: &mut Vec<AnswerRecord>) {
        let mut marks = BTreeMap::new();
        let mut removed = BTreeSet::new();
        records.retain_mut(|record| {
            let former = std::mem::take(&mut record.elsewhere.former_holder);
            let Some(first) = former.first() else {
                return true;
            };

            let is_kept = !record.value.is_empty() && !is_replaced(&record.kind, &record.at, first);
            record.found_by = other_targets(record.targets(), &former);
            marks.insert(record.account.clone(), former);
            if record.found_by.is_none() && !self.named.contains(&record.account) {
                removed.insert(record.account.clone());
                return false;
            }

            is_kept
        });

        for (account, former) in &marks {
            for holder in former {
                let links = &mut cover.links;
                links
                    .records
                    .retain(|link| (&link.account, &link.target) != (account, &holder.number));
                if let Some(fits) = links.fits.get_mut(&holder.number) {
                    // The count applies only to two holders or more.
                    let rest = fits.successive_holders.saturating_sub(1);
                    fits.successive_holders = if rest > 1 { rest } else { 0 };
                }
            }
        }

        cover.former_holders = marks.into_values().flatten().collect();

        // The order must not depend on the accounts' ids, which saved records lack.
        cover
            .former_holders
            .sort_by_key(|holder| (holder.confirmed_again.clone(), holder.number.clone()));
        cover
            .asked
            .retain(|lookup| !removed.contains(&lookup.account));
    }

    /// Refuses an earlier package's records if it may have left out a former holder. A new package
    /// would list that account as a holder without records.
    pub(super) fn check_has_holders(
        &self,
        kept: &Kept<'_>,
        asked: &[Lookup],
        records: &[AnswerRecord],
    ) -> Result<(), Failure> {
        let logins = records
            .iter()
            .filter(|record| record.kind == Category::Ip.as_str())
            .count();
        let lacks_logins = logins < self.logins;
        let may_be_left_out = |lookup: &Lookup| {
            (lookup.kind == Category::Phone || lacks_logins)
                && records
                    .iter()
                    .all(|record| record.account != lookup.account)
                && self
                    .targets(&lookup.account)
                    .iter()
                    .any(|target| target.kind() == Category::Phone)
        };

        if kept.is_from_package() && asked.iter().any(may_be_left_out) {
            return Err(Failure::usage(
                format!("cannot write the answer again from {}", kept.file.display()),
                "it has no record of an account that was found by a phone number, so the earlier \
                 package may have left that account out as a former holder",
                "give --records the file that `bailiwick disclose open --out` wrote; if there is \
                 none, use the earlier package",
            ));
        }

        Ok(())
    }
}

/// Returns the `found_by` with those `targets` of which the account is not a former holder.
fn other_targets<'a>(
    targets: impl Iterator<Item = SearchTarget<'a>>,
    former: &[FormerHolder],
) -> Option<String> {
    found_by::join(
        targets.filter(|target| former.iter().all(|holder| holder.number != target.name)),
    )
}

/// Returns whether a record is of a number that was confirmed before the account left.
fn is_replaced(kind: &str, at: &str, holder: &FormerHolder) -> bool {
    kind == Category::Phone.as_str() && minute(at) < minute(&holder.confirmed_again)
}
