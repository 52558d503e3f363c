//! Enters orders that identify a person by phone number or IP address. This takes two requests: a
//! search for the subjects who used the number or address, and then a request about those subjects.
//! The policy must allow searches, and both committees must approve each request.
//!
//! The recipient runs the search itself, in `bailiwick_client::search`.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::desk::EnterRequest;
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::intake::scope_line;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::findings::{AddressMatches, TargetFit};
use bailiwick_policy::{ErrorCause, IntakeFindings, Order, OrderRefusal, Policy};
use bailiwick_service::http::Problem;
use bailiwick_threshold::{Identifier, named_pseudonym};
use bailiwick_types::account::AccountError;
use bailiwick_types::limits::{SCOPE_LINES, SELECTION_RECORDS};
use bailiwick_types::{Category, Jurisdiction, Minute, Name, SubjectPseudonym, Timestamp};

use super::entry::{
    CAP, Entered, Entry, RequestOptions, accounts, kinds, no_account, refuse, reversed_window,
    window,
};
use super::found::{AccountCounts, SearchTotals};
use super::missing_searches::MissingSearches;

/// The maximum lifetime of a search request, in days.
pub const DAYS: u64 = super::entry::SEARCH_DAYS;

/// Returns whether `subjects` includes a phone number or IP address, so that a search must precede
/// the request. `policies` are those of the jurisdictions that could be searched.
///
/// # Errors
/// Returns [`OrderRefusal`] if none of the policies allows the search. The order must then name
/// accounts.
pub fn needs_search<'a>(
    subjects: &[String],
    policies: impl IntoIterator<Item = &'a Policy>,
) -> Result<bool, OrderRefusal> {
    let kinds = kinds(subjects);
    let Some(first) = kinds.first() else {
        return Ok(false);
    };

    let mut refused = kinds.clone();
    for policy in policies {
        if kinds.iter().all(|kind| policy.allows_search(*kind)) {
            return Ok(true);
        }
        refused.retain(|kind| !policy.allows_search(*kind));
    }

    let reason = AccountError::of_identifier(*refused.first().unwrap_or(first));
    Err(no_account(&reason.to_string()))
}

/// Returns the jurisdictions whose policies allow the order's forum to search for its phone numbers
/// and IP addresses.
pub fn search_places<'a>(
    order: &Order,
    policies: impl IntoIterator<Item = &'a Policy>,
) -> Vec<Jurisdiction> {
    let has_identifiers = !kinds(&order.scope.subjects).is_empty();
    policies
        .into_iter()
        .filter(|policy| has_identifiers && order.check_subjects(policy).is_ok())
        .filter(|policy| policy.reach().accepts(order.forum, Some(&order.instrument)))
        .map(Policy::jurisdiction)
        .collect()
}

/// Returns whether the searches for the `earlier` version of an order also serve the `later` one.
pub fn is_same_search(earlier: &Order, later: &Order) -> bool {
    let searched = |order: &Order| -> BTreeMap<Identifier, Option<(Minute, Minute)>> {
        let with_window = |identifier: Identifier| match identifier {
            Identifier::Ip(address) => (identifier, order.scope.address_minutes(address)),
            Identifier::Phone(_) => (identifier, None),
        };
        order
            .scope
            .subjects
            .iter()
            .filter_map(|subject| Identifier::parse(subject))
            .map(with_window)
            .collect()
    };
    (&earlier.authority, &earlier.reference) == (&later.authority, &later.reference)
        && searched(earlier) == searched(later)
}

/// Rejects a recipient that may not receive search results. The approvers would refuse such a
/// search too, but only after it was entered.
pub fn check_recipient(trust: &JurisdictionTrust, recipient: &Name) -> Result<(), Problem> {
    let reason = "may not receive searches, by the desk's trust file: choose another one, or have `searches = true` added to \
                  its entry in this file and every member's";
    if trust.may_receive_searches(recipient) {
        Ok(())
    } else {
        Err(Problem::input("recipient", "not_for_searches", reason))
    }
}

/// Returns the scope lines that open the logins by which people were found. Each reaches from a
/// person's first proof of an address to their last.
fn matched_logins(found: &FoundAccounts) -> Vec<ScopeLine> {
    let mut spans = BTreeMap::new();
    for (address, record) in &found.records {
        let label = &record.label;
        if label.category == Category::Ip {
            let minute = label.minute;
            let (first, last) = spans
                .entry((label.subject, address))
                .or_insert((minute, minute));
            (*first, *last) = (minute.min(*first), minute.max(*last));
        }
    }

    let spans: BTreeSet<_> = spans
        .into_iter()
        .map(|((subject, _), span)| (subject, span))
        .collect();

    let mut lines: Vec<ScopeLine> = Vec::new();
    for (subject, (from, last)) in spans {
        let to = Minute(last.0.saturating_add(1));
        match lines.last_mut() {
            // A request must not ask for the same minute twice.
            Some(line) if line.subject == subject && from < line.to => line.to = line.to.max(to),
            _ => lines.push(ScopeLine {
                subject,
                categories: vec![Category::Ip],
                from,
                to,
            }),
        }
    }

    lines
}

impl Entered {
    /// Notes what the searches have found about the request's subjects. This changes the request's
    /// id.
    #[must_use]
    pub fn with_totals(mut self, totals: SearchTotals) -> Self {
        let mut late_ends = totals.late_ends;
        late_ends.retain(|late| {
            self.document.accounts.contains(&late.target)
                && self
                    .request
                    .scope
                    .iter()
                    .any(|line| line.subject == late.subject)
        });
        self.late_ends = late_ends;
        self.elsewhere = totals.elsewhere;
        self.with_counts(totals.counts).with_fits(totals.fits)
    }

    /// Notes for the reviewers and for the answer whether the people found could not be compared
    /// with those of every other jurisdiction. This changes the request's id. For an order's lead,
    /// [`crate::submission::adapt_lead`] removes the reviewers' part again.
    #[must_use]
    pub fn with_missing(mut self, missing: &MissingSearches) -> Self {
        if self.found.is_none() || !missing.has_other_than(self.request.jurisdiction) {
            return self;
        }
        for (target, _) in self.found.iter().flat_map(|found| &found.records) {
            let counts = self.elsewhere.entry(target.clone()).or_default();
            counts.has_missing_search = true;
        }
        if let Some(case) = &mut self.document.case
            && let Ok(mut findings) = IntakeFindings::from_bytes(&case.findings)
        {
            findings.has_missing_search = true;
            case.findings = findings.to_bytes();
            self.request.documents = self.document.digest();
        }
        self
    }

    /// Notes how many accounts the searches found, for the reviewers and for the answer. This
    /// changes the request's id.
    #[must_use]
    pub fn with_counts(mut self, counts: AccountCounts) -> Self {
        if let Some(case) = &mut self.document.case
            && let Ok(mut findings) = IntakeFindings::from_bytes(&case.findings)
        {
            let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
            findings.searches = counts
                .iter()
                .map(|(address, count)| AddressMatches {
                    address: *address,
                    accounts: number(count.found),
                    other_ports: number(count.other_ports),
                })
                .collect();
            case.findings = findings.to_bytes();
            self.request.documents = self.document.digest();
        }

        self.account_counts = counts;
        self
    }

    /// Notes how many accounts fitted the request's numbers and addresses, for the reviewers and
    /// for the answer. This changes the request's id.
    #[must_use]
    pub fn with_fits(mut self, mut fits: Vec<TargetFit>) -> Self {
        fits.retain(|fit| self.document.accounts.contains(&fit.target));
        if let Some(case) = &mut self.document.case
            && let Ok(findings) = IntakeFindings::from_bytes(&case.findings)
        {
            case.findings = IntakeFindings { fits, ..findings }.to_bytes();
            self.request.documents = self.document.digest();
        }
        self
    }
}

impl Entry<'_> {
    /// Builds the search request that finds the subjects behind the order's phone numbers and IP
    /// addresses.
    ///
    /// # Errors
    /// Returns [`OrderRefusal`] with the refusal code to send to the authority.
    pub fn prepare_search(self, ask: &EnterRequest) -> Result<Entered, OrderRefusal> {
        let order = self.read(ask)?;
        let named = accounts(&order, ask)?;
        let searched: Vec<(&String, Identifier)> = named
            .iter()
            .filter_map(|subject| Some((subject, Identifier::parse(subject)?)))
            .collect();
        if searched.is_empty() {
            let reason = "no phone number or IP address: `bailiwick order enter` enters the order";
            return Err(refuse(RefusalCode::Incomplete, "scope.subjects", reason));
        }

        let mut scope = searched
            .iter()
            .flat_map(|(_, identifier)| identifier.forms())
            .map(|form| self.search_line(&order, ask, &form))
            .collect::<Result<Vec<_>, _>>()?;
        scope.sort();
        scope.dedup();
        if scope.len() > SCOPE_LINES {
            let reason = "with their other forms, there are too many numbers for one search: enter it in parts";
            return Err(refuse(RefusalCode::Overbroad, "scope.subjects", reason));
        }

        let asked = RequestOptions {
            accounts: searched.iter().map(|(text, _)| (*text).clone()).collect(),
            scope,
            purpose: Purpose::Search,
            // For a search, the request's `cap` limits the number of edge sessions examined, rather
            // than the number of records.
            cap: SELECTION_RECORDS,
            found: None,
        };
        self.enter(order, ask, asked)
    }

    /// Builds the scope line for one phone number or IP address, with the window in which to look
    /// for matching records.
    fn search_line(
        &self,
        order: &Order,
        ask: &EnterRequest,
        identifier: &Identifier,
    ) -> Result<ScopeLine, OrderRefusal> {
        let (from, to) = match identifier {
            Identifier::Ip(address) => self.address_window(order, ask, *address)?,
            Identifier::Phone(_) => self.number_window(ask)?,
        };

        let subject = identifier.pseudonym(self.pseudonyms);
        let line = scope_line(subject, vec![identifier.category()], from, to);
        let search = self.custody.search();
        let most = search.map_or(0, |search| search.max_minutes);
        if identifier.category() == Category::Ip && line.to.0 - line.from.0 > most {
            let reason = format!(
                "the policy lets people look for an IP address over {most} minutes: name the time with --from and --to"
            );
            let refusal = refuse(RefusalCode::Overbroad, "from, to", &reason);
            return Err(refusal.because(ErrorCause::SearchTooLong));
        }

        Ok(line)
    }

    /// Returns the search window for an IP address. If the request's window is too long for a
    /// search, and the order gives a time for each use of the address, it is the longest allowed
    /// window around those times.
    fn address_window(
        &self,
        order: &Order,
        ask: &EnterRequest,
        address: std::net::IpAddr,
    ) -> Result<(Timestamp, Timestamp), OrderRefusal> {
        let (from, to) = if order.scope.is_current {
            self.window_around_times(order, address)?
        } else {
            window(order, ask, self.now)?
        };

        let most = self.custody.search().map_or(0, |search| search.max_minutes);
        let (start, end) = Minute::around(from, to);
        let minutes: Option<BTreeSet<u32>> = order
            .scope
            .connections_from(address)
            .map(|connection| {
                connection
                    .at
                    .filter(|at| (from..to).contains(at))
                    .map(|at| at.minute().0)
            })
            .collect();

        let minutes = minutes.unwrap_or_default();
        let (Some(first), Some(last)) = (minutes.first(), minutes.last()) else {
            return Ok((from, to));
        };
        if end.0 - start.0 <= most {
            return Ok((from, to));
        }

        let margin = most.saturating_sub(last + 1 - first) / 2;
        let earliest = Minute(first.saturating_sub(margin)).start();
        let latest = Minute(last + 1 + margin)
            .start()
            .min(self.now.max(Minute(last + 1).start()));
        Ok((from.max(earliest), to.min(latest)))
    }

    /// Returns the window of an address in an order without a period.
    fn window_around_times(
        &self,
        order: &Order,
        address: std::net::IpAddr,
    ) -> Result<(Timestamp, Timestamp), OrderRefusal> {
        let field = "scope.connections";
        let Some((from, to)) = order.scope.address_minutes(address) else {
            let reason = "an IP address has neither a time nor a period: the order must give a period, or times that \
                          are at most an hour apart";
            let refusal = refuse(RefusalCode::InsufficientInformation, field, reason);
            return Err(refusal.because(ErrorCause::Missing));
        };
        if from.start() >= self.now {
            return Err(refuse(
                RefusalCode::ManifestErrors,
                field,
                "a time is in the future",
            ));
        }
        Ok((from.start(), to.start().min(self.now)))
    }

    /// Returns the search window for a phone number. By default it covers everything that was ever
    /// stored, because the number may have been confirmed long before the order's window, or
    /// imported after it.
    fn number_window(&self, ask: &EnterRequest) -> Result<(Timestamp, Timestamp), OrderRefusal> {
        let from = ask.from.map_or(Timestamp(0), |from| from.0);
        let to = ask.to.map_or(self.now, |to| to.0);
        if from < to {
            Ok((from, to))
        } else {
            Err(reversed_window())
        }
    }

    /// Builds the request for the order's accounts and for the subjects that a search found by its
    /// phone numbers and IP addresses. Numbers and addresses without a match are omitted.
    ///
    /// # Errors
    /// Returns [`OrderRefusal`] with the refusal code to send to the authority.
    pub fn prepare_found(
        self,
        ask: &EnterRequest,
        mut found: FoundAccounts,
    ) -> Result<Entered, OrderRefusal> {
        let order = self.read(ask)?;
        let mut named = Vec::new();
        let mut subjects = Vec::new();
        let mut by_person = self.pseudonyms.by_first_pseudonyms(&found);
        for subject in accounts(&order, ask)? {
            let people = self.people(&subject, &by_person);
            if !people.is_empty() {
                subjects.extend(people);
                named.push(subject);
            }
        }

        found.records.retain(|(subject, _)| named.contains(subject));
        by_person
            .records
            .retain(|(subject, _)| named.contains(subject));
        if found.records.is_empty() {
            let reason = "nobody was found by its numbers and addresses";
            return Err(refuse(RefusalCode::DataNotHeld, "scope.subjects", reason));
        }

        let has_ports = |text: &str| {
            text.parse()
                .is_ok_and(|address| order.scope.ports(address).is_some())
        };
        self.check_people(by_person.most_people_by_port(|text, _| has_ports(text)))?;

        let mut scope = self.scope(&order, ask, subjects.into_iter())?;
        if order.scope.opens_matched_logins() {
            scope.extend(matched_logins(&by_person));
            scope.sort();
        }

        let asked = RequestOptions {
            scope,
            accounts: named,
            purpose: order.scope.purpose,
            cap: CAP,
            found: Some(found),
        };
        self.enter(order, ask, asked)
    }

    /// Rejects a phone number or IP address that matches more subjects than the policy allows.
    /// Every approver would refuse it too.
    fn check_people(&self, people: u32) -> Result<(), OrderRefusal> {
        if let Some(search) = self.custody.search()
            && people > search.max_people
        {
            let reason = format!(
                "one number or address means {people} people, and the policy allows {}: ask the authority whom it means, or for one order for each time",
                search.max_people
            );
            let code = RefusalCode::InsufficientInformation;
            return Err(refuse(code, "scope.subjects", &reason));
        }
        Ok(())
    }

    /// Returns the pseudonyms behind one identifier in the order: the account's own, or those that
    /// the search found.
    fn people(&self, subject: &str, found: &FoundAccounts) -> Vec<SubjectPseudonym> {
        if Identifier::parse(subject).is_none() {
            return vec![named_pseudonym(self.pseudonyms, subject)];
        }
        found
            .records
            .iter()
            .filter(|(listed, _)| listed == subject)
            .map(|(_, record)| record.label.subject)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::moment::Moment;
    use bailiwick_client::TrustFile;
    use bailiwick_threshold::PseudonymKey;

    use super::*;
    use crate::entry::tests::{ORDER, POLICY, ask, entry};

    /// Returns the sample order with `subject` as its subject.
    fn order(subject: &str) -> String {
        ORDER.replace("account-4711", subject)
    }

    /// Prepares a search for `subject` under the sample policy, with `sections` appended to the
    /// policy.
    fn searched(sections: &str, subject: &str) -> Result<Entered, OrderRefusal> {
        let policy = Policy::parse(&format!("{POLICY}{sections}")).expect("a policy");
        let key = PseudonymKey::new(1, [1; 32]);
        entry(&policy, &key).prepare_search(&ask(order(subject), Vec::new()))
    }

    #[test]
    fn a_search_is_for_the_orders_own_numbers_and_addresses() {
        let allowed = "\n[search]\nkinds = [\"phone\", \"ip\"]\nmax_minutes = 60\n";
        let key = PseudonymKey::new(1, [1; 32]);

        // A phone number may have been confirmed long ago, while an address must have been used
        // within the order's window.
        // The entry is made on 24 November 2026 at 08:00.
        let since_1970 = (20_781 * 24 + 8) * 60;
        for (subject, minutes) in [("+33612345678", since_1970), ("203.0.113.7", 60)] {
            let entered = searched(allowed, subject).expect("a search");
            let named = Identifier::parse(subject).expect("no account");
            assert_eq!(entered.document.accounts, [subject]);
            assert_eq!(entered.request.purpose, Purpose::Search);
            assert_eq!(entered.request.cap, 100_000);

            let [line] = &entered.request.scope[..] else {
                panic!("{subject}: not one line");
            };
            assert_eq!(line.subject, named.pseudonym(&key), "{subject}");
            assert_eq!(line.categories, [named.category()], "{subject}");
            assert_eq!(line.to.0 - line.from.0, minutes, "{subject}");

            // The order is valid for a month, but the search expires sooner. It cannot find records
            // whose keys are destroyed during its lifetime.
            let end = entered.request.not_after.to_string();
            assert_eq!(end, "2026-12-08T00:00:00Z");
        }

        let nothing = searched(allowed, "account-4711");
        let refused = nothing.err().expect("an account needs no search");
        assert!(refused.reason.contains("order enter"), "{refused}");

        let shorter = allowed.replace("60", "59");
        let refused = searched(&shorter, "203.0.113.7").err().expect("too long");
        assert_eq!(refused.code, RefusalCode::Overbroad);
    }

    /// Returns an order for the current number of the user of an address, with these `connections`.
    fn without_period(connections: &str) -> String {
        let (head, _) = ORDER.split_once("\"scope\"").expect("a scope");
        format!(
            r#"{head}"scope": {{"subjects": ["203.0.113.7"], "kinds": ["phone"], "purpose": "identify",
                "connections": [{connections}]}}}}"#
        )
    }

    #[test]
    fn without_a_period_an_address_is_searched_at_its_own_time() {
        let section = "\n[search]\nkinds = [\"ip\"]\nmax_minutes = 60\n";
        let policy = Policy::parse(&format!("{POLICY}{section}")).expect("a policy");
        let key = PseudonymKey::new(1, [1; 32]);
        let window = |used: &str| {
            let order = without_period(&format!(r#"{{"address": "203.0.113.7", {used}}}"#));
            let entered = entry(&policy, &key).prepare_search(&ask(order, Vec::new()));
            let line = entered
                .map_err(|refusal| refusal.code)?
                .request
                .scope
                .remove(0);
            Ok(format!("{} {}", line.from, line.to))
        };

        for (used, expected) in [
            (
                r#""at": "2026-11-20T18:14:50Z""#,
                Ok("2026-11-20T18:12:00Z 2026-11-20T18:17:00Z"),
            ),
            (
                r#""at": "2026-11-24T07:59:00Z""#,
                Ok("2026-11-24T07:57:00Z 2026-11-24T08:00:00Z"),
            ),
            (
                r#""at": "2026-11-25T08:00:00Z""#,
                Err(RefusalCode::ManifestErrors),
            ),
            (
                r#""port": 52002"#,
                Err(RefusalCode::InsufficientInformation),
            ),
        ] {
            assert_eq!(window(used), expected.map(str::to_owned), "{used}");
        }
    }

    #[test]
    fn a_search_serves_a_changed_order_with_the_same_addresses_and_times() {
        let text = without_period(
            r#"{"address": "203.0.113.7", "port": 1, "at": "2026-11-20T18:14:50Z"}"#,
        );
        let earlier = Order::parse(&text).expect("an order");
        for (typed, retyped, is_same) in [
            ("\"port\": 1", "\"port\": 2", true),
            ("[\"203.0.113.7\"]", "[\"203.0.113.7\", \"ada\"]", true),
            ("18:14:50", "18:41:50", false),
            ("203.0.113.7", "203.0.113.1", false),
        ] {
            let later = Order::parse(&text.replace(typed, retyped)).expect("an order");
            assert_eq!(is_same_search(&earlier, &later), is_same, "{retyped}");
        }
    }

    #[test]
    fn a_search_is_made_where_the_orders_state_is_answered() {
        let allowed = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 60\n";
        let german = Policy::parse(&format!("{POLICY}{allowed}")).expect("a policy");
        let foreign = POLICY.replace("forums = [\"DE\"]", "forums = []") + allowed;
        let foreign = Policy::parse(&foreign).expect("a policy");
        let silent = Policy::parse(POLICY).expect("a policy");
        for (subject, places) in [
            ("+33612345678", &["DE"][..]),
            ("203.0.113.7", &[][..]),
            ("account-4711", &[][..]),
        ] {
            let order = Order::parse(&order(subject)).expect("an order");
            let found = search_places(&order, [&foreign, &silent, &german]);
            let found: Vec<&str> = found.iter().map(Jurisdiction::as_str).collect();
            assert_eq!(found, places, "{subject}");
        }
    }

    /// A recipient that is not in the trust file passes this check, and is left for the approvers
    /// to judge.
    #[test]
    fn search_recipient_must_be_allowed_by_the_trust_file() {
        let sample = include_str!("../../../../config/trust.toml");
        for (line, recipient, is_marked) in [
            ("# searches = true", "desk-1", false),
            ("searches = true", "desk-1", true),
            ("# searches = true", "desk-9", true),
        ] {
            let text = sample.replace("# searches = true", line);
            let file: TrustFile = toml::from_str(&text).expect("the sample");
            let recipient = recipient.parse().expect("a name");
            match check_recipient(&file.jurisdictions[0], &recipient) {
                Ok(()) => assert!(is_marked),
                Err(problem) => {
                    let words = format!("{problem:?}");
                    assert!(!is_marked && words.contains("not_for_searches"), "{words}");
                }
            }
        }
    }

    /// A request about more subjects per IP address than the policy allows could not be approved,
    /// because every approver checks that limit too.
    #[test]
    fn an_address_means_no_more_people_than_the_policy_says() {
        let key = PseudonymKey::new(1, [1; 32]);
        for (most, section) in [(1, ""), (3, "max_people = 3\n")] {
            let search = "\n[search]\nkinds = [\"ip\"]\nmax_minutes = 60\n";
            let policy = Policy::parse(&format!("{POLICY}{search}{section}")).expect("a policy");
            let entry = entry(&policy, &key);
            assert!(entry.check_people(most).is_ok());
            let refused = entry.check_people(most + 1).expect_err("one too many");
            assert_eq!(refused.code, RefusalCode::InsufficientInformation);
            assert!(refused.reason.contains("ask the authority"), "{refused}");
        }
    }

    /// If the policy has no `[search]` section, the refusal does not mention that searches exist.
    #[test]
    fn a_policy_that_is_silent_allows_no_search() {
        for (subject, reason) in [
            ("+33612345678", "a phone number is not an account id"),
            ("203.0.113.7", "an IP address is not an account id"),
        ] {
            let refused = searched("", subject).err().expect("nobody allowed it");
            let said = (refused.code, refused.field, refused.reason.as_str());
            let expected = (RefusalCode::ServiceNotCovered, "scope.subjects", reason);
            assert_eq!(said, expected);
            assert_eq!(refused.cause, Some(ErrorCause::NotAnAccount));
        }
    }

    #[test]
    fn a_search_looks_for_both_forms_of_a_number() {
        let allowed = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 60\n";
        let key = PseudonymKey::new(1, [1; 32]);
        let entered = searched(allowed, "+5531988887777").expect("a search");
        let mut forms = ["5531988887777", "553188887777"]
            .map(|digits| Identifier::Phone(digits.to_owned()).pseudonym(&key));
        forms.sort();
        let asked: Vec<_> = entered
            .request
            .scope
            .iter()
            .map(|line| line.subject)
            .collect();
        assert_eq!(asked, forms);
        assert_eq!(entered.document.accounts, ["+5531988887777"]);
    }

    #[test]
    fn a_clerks_window_must_end_after_it_starts() {
        let allowed = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 60\n";
        let policy = Policy::parse(&format!("{POLICY}{allowed}")).expect("a policy");
        let key = PseudonymKey::new(1, [1; 32]);
        let at = |minute: u8| {
            let text = format!("2026-11-20T18:{minute}:00Z");
            Moment(Timestamp::parse_rfc3339(&text).expect("an instant"))
        };

        for (to, is_refused) in [(29, true), (30, true), (31, false)] {
            let narrowed = |subject| EnterRequest {
                from: Some(at(30)),
                to: Some(at(to)),
                ..ask(order(subject), Vec::new())
            };
            for entered in [
                entry(&policy, &key).prepare(&narrowed("ada")),
                entry(&policy, &key).prepare_search(&narrowed("+33612345678")),
            ] {
                let refusal = entered.err().map(|refusal| (refusal.code, refusal.field));
                let expected = is_refused.then_some((RefusalCode::ManifestErrors, "to"));
                assert_eq!(refusal, expected, "until minute {to}");
            }
        }
    }
}
