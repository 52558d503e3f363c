//! Checks the table on a letter's first page: the result of each target, the records that it
//! quotes, and that it has exactly the reservations that apply.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, bail};

use crate::cells::{format_use, joined, parse_end, parse_login_time, parse_period, parse_port};
use crate::orders::{Fit, Link, Target, Use};
use crate::record::{Doubt, Fact, Record, StatedEnd, User};
use crate::records::{Judge, Links};
use crate::retraction::{Basis, Retraction};
use crate::sentences::{Claim, Notes, Sentence};
use crate::tally::{Case, Class};
use crate::time::{self, DAY, MINUTE, Time, iso, long_date, minute};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, Place, RETENTION, World};

/// What has been read of the table so far.
#[derive(Default)]
pub(crate) struct Results {
    /// The jurisdictions that the letter covers.
    pub(crate) places: Vec<Place>,
    /// The jurisdictions whose search must have its time and its cut-off below the table.
    pub(crate) dated_below: BTreeSet<Place>,
    /// The first cell of the current row.
    target: String,
    notes: Notes,
    /// The results of each target.
    labels: BTreeMap<String, Vec<String>>,
    /// The claims about each target, with the account that each follows.
    claims: BTreeMap<String, Vec<(String, Claim)>>,
    /// The facts of the phone numbers that the table quotes, with their accounts.
    numbers: Vec<(String, Fact)>,
    pub(crate) links: Links,
}

/// One row, and the jurisdiction, account, user and number or address that its latest sentences
/// have introduced.
struct Row<'a, 'b> {
    judge: &'a mut Judge<'b>,
    results: &'a mut Results,
    /// The records of `records.json`.
    enclosed: &'a [Record],
    target: &'b Target,
    place: Place,
    account: String,
    user: User,
    value: String,
}

impl Results {
    pub(crate) fn covering(places: &[Place]) -> Self {
        Self {
            places: places.to_vec(),
            ..Self::default()
        }
    }

    /// Checks a row, or a further tier of it. `is_early` says that the reviewers had not yet
    /// decided.
    pub(crate) fn check_row(
        &mut self,
        judge: &mut Judge<'_>,
        enclosed: &[Record],
        [target, label, details]: [&str; 3],
        is_early: bool,
    ) -> Result<()> {
        let world = judge.world;
        let order = judge.order;
        let is_new_row = !target.is_empty();
        if is_new_row {
            target.clone_into(&mut self.target);
        }

        let target = self.target.clone();
        let text = format!("the letter: {target} | {label} | {details}");
        let (subject, ports) = target.split_once(',').unwrap_or((&target, ""));
        let target = order.target(&joined(subject))?;
        if let Target::Address { uses, .. } = target {
            let printed = ports.split([' ', ',']).filter_map(|word| word.parse().ok());
            let ordered: BTreeSet<u16> = uses.iter().filter_map(|used| used.port).collect();
            judge.check_target(ordered == printed.collect(), Class::Summary, target, &text);
        }

        let labels = self.labels.entry(target.subject()).or_default();

        // A target has one row, in which "Not held" follows no other result.
        let must_be_first = is_new_row || label == "Not held";
        judge.require(
            !must_be_first || labels.is_empty(),
            Class::Contradiction,
            &[],
            &text,
        );

        labels.push(label.to_owned());
        let is_true = match label {
            "Disclosed" | "Not held" => true,
            "No records" | "Not attributed" => target.needs_search(),
            // A jurisdiction that does not answer the court refuses too, but only if it was asked.
            "Refused" => {
                let mut named = order
                    .targets
                    .iter()
                    .filter_map(|named| world.account(&named.subject()));

                let is_abroad = |account: &Account| {
                    account
                        .holdings
                        .iter()
                        .any(|holding| !order.places.contains(&holding.place))
                        || account
                            .logins
                            .iter()
                            .any(|login| !order.places.contains(&login.place))
                };
                order.is_refused && !is_early
                    || order.has_refused_search(target)
                    || named.any(is_abroad)
            }
            "Still open" => is_early,
            "Not searched" => self.has_rest(target),
            // Every package is enclosed.
            "Not enclosed" => false,
            _ => bail!("the test does not know this result"),
        };

        judge.check_target(is_true, Class::Outcome, target, &text);
        let sentences = self.notes.read(details)?;

        let mut row = Row {
            judge,
            results: self,
            enclosed,
            target,
            place: order.forum,
            account: String::new(),
            user: User::default(),
            value: String::new(),
        };

        for sentence in sentences
            .iter()
            .filter(|sentence| sentence.claim != Claim::Remark)
        {
            let (is_true, class) = row.evaluate(sentence)?;
            let text = format!("`{}` in {text}", sentence.text);
            row.judge.check_target(is_true, class, target, &text);
            let claims = row.results.claims.entry(target.subject()).or_default();
            claims.push((row.account.clone(), sentence.claim));
        }

        Ok(())
    }

    /// Requires a result for every target of the order.
    pub(crate) fn require_results(&self, judge: &mut Judge<'_>, is_partial: bool) {
        let order = judge.order;
        let is_open = self
            .labels
            .values()
            .flatten()
            .any(|label| label == "Still open");

        let text = "the title does not say whether the answer is partial";
        judge.require(is_partial == is_open, Class::Outcome, &[], text);
        if order.is_refused {
            let kinds: BTreeSet<&Vec<String>> = self.labels.values().collect();
            let text = format!("the results show who has records: {:?}", self.labels);
            judge.require(kinds.len() <= 1, Class::Excess, &[], &text);
            return;
        }

        for target in &order.targets {
            let labels = self
                .labels
                .get(&target.subject())
                .map_or(&[][..], Vec::as_slice);

            // A refusal abroad is stated for every target, and does not replace the result at home.
            let is_at_home = labels.iter().any(|label| label != "Refused");
            let has_data = order
                .places
                .iter()
                .any(|place| judge.has_data(target, place));
            let is_answered = is_at_home || !labels.is_empty() && !has_data;
            let text = format!("the letter has only {labels:?} for {target:?}");
            judge.require(is_answered, Class::Letters, &[], &text);

            if order.has_refused_search(target) {
                let is_stated = labels.iter().any(|label| label == "Refused");
                judge.require(is_stated, Class::Withheld, &[], &text);
                judge.meet(Case::RefusedSearch, &target.subject());
            }

            // Every order asks for numbers, which any loss can affect.
            if is_at_home && judge.world.is_restored() {
                let is_stated = self.says(target, None, Claim::Loss);
                let text = format!("the letter does not mention the loss, for {target:?}");
                judge.require(is_stated, Class::Withheld, &[], &text);
                judge.meet(Case::Restored, "");
            }

            let kept_from = judge.world.during(Stage::Orders).from - RETENTION;
            if is_at_home && order.forum == "DE" && order.window_of(target).from < kept_from {
                let claims = [Claim::KeptAddresses, Claim::KeptNumbers];
                let is_stated = claims.iter().any(|claim| self.says(target, None, *claim));
                let text =
                    format!("the letter does not say how long records are kept, for {target:?}");
                judge.require(is_stated, Class::Withheld, &[], &text);
            }
        }
    }

    /// Requires every enclosed number, and the reservations about the records and links.
    pub(crate) fn require_reservations(
        &self,
        judge: &mut Judge<'_>,
        enclosed: &[Record],
    ) -> Result<()> {
        let world = judge.world;
        let order = judge.order;
        for record in enclosed {
            let Fact::Number { end, .. } = record.fact else {
                let has = |claim| {
                    self.claims
                        .values()
                        .flatten()
                        .any(|said| *said == (record.account.clone(), claim))
                };
                let is_stated = match order.last_address {
                    Some(_) => has(Claim::LastAddress) && has(Claim::LastUse),
                    None => {
                        has(Claim::LatestUse) || has(Claim::MatchingUse) || has(Claim::ClosestUse)
                    }
                };

                let text = format!("the first page quotes no use beside {}", record.text);
                judge.require(is_stated, Class::Withheld, &[&record.account], &text);
                continue;
            };

            let claim = match end {
                StatedEnd::Doubtful {
                    cause: Doubt::Unconfirmed,
                    ..
                } => Claim::Unconfirmed,
                StatedEnd::Doubtful {
                    cause: Doubt::MayBeForged,
                    ..
                } => Claim::ForgedEnd,
                StatedEnd::Doubtful {
                    cause: Doubt::Unmatched,
                    ..
                } => Claim::Unmatched,
                _ => Claim::Number,
            };

            let has = |claim| {
                self.claims
                    .values()
                    .flatten()
                    .any(|said| *said == (record.account.clone(), claim))
            };
            let is_stated = self
                .numbers
                .contains(&(record.account.clone(), record.fact.clone()))
                && has(claim)
                && (!record.may_be_forged || has(Claim::ForgedResult));

            let text = format!(
                "the first page lacks the number or a reservation of {}",
                record.text
            );
            judge.require(is_stated, Class::Withheld, &[&record.account], &text);
        }

        for (subject, name, place) in &self.links {
            let target = order.target(subject)?;
            let Some(account) = world.account(name) else {
                continue;
            };

            let mut links = order.all_links(world, account, target);
            links.retain(|link| link.place == *place);
            let all = |test: &dyn Fn(&Link) -> bool| !links.is_empty() && links.iter().all(test);
            let says = |claim| self.says(target, Some(name), claim);
            let is_late = all(&|link| world.during(link.stored).from > order.issued_at);
            let is_forged = all(&|link| link.stored == Stage::Theft);
            let is_shared = order.is_shared(world, target);

            let mut own = account
                .holdings
                .iter()
                .filter(|held| (&held.number, held.place) == (subject, *place));
            let has_confirmation = self.numbers.iter().any(|(owner, fact)| {
                let Fact::Number { end, .. } = fact else {
                    return false;
                };

                owner == name
                    && matches!(
                        end,
                        StatedEnd::Doubtful {
                            cause: Doubt::ConfirmedAgain,
                            ..
                        }
                    )
            });

            let has_known_minute = own.clone().any(|held| moved_in_known_minute(account, held))
                && (has_confirmation || says(Claim::ConfirmedAgain));
            let has_late_end = own.clone().any(|held| order.ignores_end(world, held))
                && !own.any(|held| {
                    minute(order.window.from) <= held.until() || account.may_be_unconfirmed(held)
                });
            for (is_due, is_stated, subject) in [
                (
                    is_late,
                    says(Claim::StoredAfterOrder),
                    "the link was stored after the order",
                ),
                (
                    order.has_refused_search(target),
                    says(Claim::MissingSearch),
                    "a search was refused",
                ),
                (is_forged, says(Claim::ForgedLink), "the link may be forged"),
                (
                    all(&|link| link.fit != Fit::Exact),
                    says(Claim::DoubtfulLink),
                    "the link is doubtful",
                ),
                (
                    has_late_end,
                    says(Claim::LateEnd) || says(Claim::LateMove) || has_known_minute,
                    "an end was stored after the order",
                ),
                (
                    is_shared,
                    says(Claim::FitCount) || says(Claim::TwoPlaces),
                    "several accounts fit",
                ),
            ] {
                let text = format!("the first page does not say that {subject}, for {target:?}");
                judge.require(is_stated || !is_due, Class::Withheld, &[name], &text);
            }
        }

        Ok(())
    }

    /// Requires the notes about retractions and late undoings beside each result.
    pub(crate) fn require_retraction_notes(&self, judge: &mut Judge<'_>) -> Result<()> {
        let world = judge.world;
        let order = judge.order;
        for (subject, labels) in &self.labels {
            let has = |wanted: &str| labels.iter().any(|label| label == wanted);
            let results = ["Disclosed", "Not held", "No records", "Not attributed"];
            if !results.into_iter().any(has) {
                continue;
            }

            let target = order.target(subject)?;
            let basis = Basis::of_target(world, order, target, has("Disclosed"));
            for claim in [Claim::Retracted, Claim::UndoneLate] {
                let is_stated =
                    self.says(target, None, claim) || !self.has_cause(world, claim, &basis);
                let text = format!("the letter lacks the note {claim:?}, for {target:?}");
                judge.require(is_stated, Class::Retraction, &[], &text);
            }

            let says = |claim| self.says(target, None, claim);
            if says(Claim::UndoneLate) {
                judge.meet(Case::UndoneLate, "");
            } else if self.retractions(world).any(Retraction::is_undone_late) {
                judge.meet(Case::BesideLateUndoing, "");
            }

            let is_in_force = |retraction: &Retraction| {
                retraction.undone_at.is_none() && retraction.concerns(&basis)
            };
            if !says(Claim::Retracted) && self.retractions(world).any(is_in_force) {
                judge.meet(Case::ExpiredNote, "");
            }
        }

        Ok(())
    }

    /// Returns the retractions in the jurisdictions that the letter covers.
    fn retractions<'a>(&'a self, world: &'a World) -> impl Iterator<Item = &'a Retraction> {
        let all = world.retractions.iter();
        all.filter(|retraction| self.places.contains(&retraction.place))
    }

    /// Returns whether one of the two notes about retractions applies to these kinds and dates.
    fn has_cause(&self, world: &World, note: Claim, basis: &Basis) -> bool {
        let now = world.during(Stage::Orders).from;
        self.retractions(world).any(|retraction| match note {
            Claim::Retracted => retraction.is_mentioned(basis, now),
            _ => retraction.is_undone_late() && retraction.concerns(basis),
        })
    }

    /// Returns whether the letter says that nobody fits an address in a part of the order's period.
    fn has_rest(&self, target: &Target) -> bool {
        let says = |claim| self.says(target, None, claim);
        says(Claim::PeriodSearched)
            && (says(Claim::NobodyFound)
                || says(Claim::OtherPorts)
                || says(Claim::NoneFits)
                || says(Claim::NoneFitsAnywhere))
    }

    /// Returns whether the table makes one of these claims about any target.
    pub(crate) fn says_any(&self, claims: &[Claim]) -> bool {
        self.claims
            .values()
            .flatten()
            .any(|(_, said)| claims.contains(said))
    }

    fn says(&self, target: &Target, account: Option<&str>, claim: Claim) -> bool {
        let mut claims = self.claims.get(&target.subject()).into_iter().flatten();
        claims.any(|(about, said)| *said == claim && account.is_none_or(|name| name == about))
    }
}

impl<'a, 'b> Row<'a, 'b> {
    /// Returns whether a sentence is true, and the class of the fault if it is not.
    fn evaluate(&mut self, sentence: &Sentence) -> Result<(bool, Class)> {
        let world = self.judge.world;
        let order = self.judge.order;
        let target = self.target;
        let values: Vec<&str> = sentence.values.iter().map(String::as_str).collect();
        let time = |text: &str| time::parse(text).map(Some);
        let is_searched =
            |at: &str| anyhow::Ok(world.during(Stage::Orders).contains(time::parse(at)?));

        Ok(match (sentence.claim, &values[..]) {
            (Claim::Disclosed, [names, place, count]) => {
                (self.place, self.user) = (order.place(place)?, User::default());
                let is_true = self.disclose(&joined(names)) == count.parse::<usize>()?;
                (is_true, Class::Summary)
            }
            (Claim::ResultsFor, [name]) => {
                (self.account, self.user) = (joined(name), User::default());
                (self.records().next().is_some(), Class::Contradiction)
            }
            (Claim::UserUntil, [_, until]) => self.introduce(None, time(until)?),
            (Claim::UserAfter, [_, after]) => self.introduce(time(after)?, None),
            (Claim::UserBetween, [_, after, until]) => self.introduce(time(after)?, time(until)?),
            (Claim::Number | Claim::Address, [value]) => {
                (*value).clone_into(&mut self.value);
                (self.quoted().next().is_some(), Class::Contradiction)
            }
            (Claim::Confirmed, [first @ last, end])
            | (Claim::ConfirmedTwice, [first, last, end]) => {
                let end = &self.judge.without_mark_of_loss(end);
                let on_record = format!("on record in {} ", self.place);
                let end = end
                    .strip_prefix(&on_record)
                    .map_or(end.clone(), |end| end.replacen("until ", "", 1));
                let fact = Fact::Number {
                    number: self.value.clone(),
                    from: minute(time::parse(first)?),
                    last_confirmed: time::parse(last)?,
                    end: parse_end(&end)?,
                };
                let is_true = self.quoted().any(|record| record.fact == fact);
                self.results.numbers.push((self.account.clone(), fact));

                (is_true, Class::Contradiction)
            }
            (Claim::LastAddress, [place, value]) => {
                (*value).clone_into(&mut self.value);
                self.results.dated_below.insert(self.place);
                let own = newest_login(self.quoted());
                let is_newest = own.is_some() && own == newest_login(self.records());

                (
                    is_newest && *place == self.place && order.last_address.is_some(),
                    Class::Contradiction,
                )
            }
            (
                claim
                @ (Claim::LastUse | Claim::LatestUse | Claim::MatchingUse | Claim::ClosestUse),
                [at, error, port],
            ) => {
                let at = parse_login_time(&format!("{at}{error}"))?;
                (
                    self.has_use(claim, at, parse_port(port)?)?,
                    Class::Contradiction,
                )
            }
            (Claim::FurtherAddresses, [count]) => {
                let own = self.records().filter(|record| record.user == self.user);
                let addresses: BTreeSet<String> = own
                    .filter(|record| record.fact.is_login())
                    .map(|record| record.fact.value())
                    .collect();

                (
                    count.parse::<usize>()? + 3 == addresses.len(),
                    Class::Summary,
                )
            }
            (claim @ (Claim::NoNumber | Claim::NoCurrentNumber), [date, place, ..]) => {
                let is_asked = order.is_current == (claim == Claim::NoCurrentNumber);
                (self.lacks(date, place, false)? && is_asked, Class::NoData)
            }
            (Claim::NoAddress, [date, place, _]) => (
                self.lacks(date, place, true)? && order.last_address.is_none(),
                Class::NoData,
            ),
            (Claim::NoLastUse, [date, place]) => {
                self.results.dated_below.insert(order.place(place)?);
                (self.lacks(date, place, true)?, Class::NoData)
            }
            (Claim::NothingCurrent, [date, place, second_date, second_place]) => {
                self.results.dated_below.insert(order.place(second_place)?);
                let is_true = self.lacks(date, place, false)?
                    && self.lacks(second_date, second_place, true)?
                    && (place != second_place || self.has_account_without(place, &[false, true]));
                (is_true, Class::NoData)
            }
            // An account that a search found has no known pseudonym elsewhere.
            (Claim::LastUseNotAsked, [other, _]) => (
                target.needs_search() && order.place(other).is_ok(),
                Class::Outcome,
            ),
            (Claim::SomebodyFound, _) => (!order.possible(world, target).is_empty(), Class::Person),
            (Claim::NoRecords, [at, place, _]) => {
                let is_true = self.has_account_without(place, &[false, true]);
                (is_true && is_searched(at)?, Class::NoData)
            }
            (Claim::NobodyFound, [at, place]) => {
                let place = order.place(place)?;
                let is_used = matches!(target, Target::Address { .. })
                    && !order.users(world, target, &[place]).contains(&0);
                let is_true = order.searched.contains(&place)
                    && !is_used
                    && !self.judge.has_data(target, place);
                (is_true && is_searched(at)?, Class::NoData)
            }
            (Claim::NoneFitsAnywhere, _) => {
                if order.has_user_in_two_places(world, target) {
                    self.judge
                        .meet(Case::UserInTwoJurisdictions, &target.subject());
                }
                let is_true =
                    order.is_in_two_places(world, target) && !order.is_clear(world, target);
                (is_true, Class::NoData)
            }
            (Claim::Users, [count]) => {
                let users = order.users(world, target, &self.results.places);
                (users.contains(&count.parse()?), Class::Summary)
            }
            // Each jurisdiction counts its own accounts.
            (Claim::Matches, [count]) | (Claim::FitCount, [_, count, _]) => {
                let count = count.parse()?;
                let is_true = self
                    .results
                    .places
                    .iter()
                    .any(|place| order.fits(world, target, place).contains(&count));
                (is_true && count > 0, Class::Summary)
            }
            (Claim::TwoPlaces, _) => (order.is_in_two_places(world, target), Class::Summary),
            (Claim::OrderedUse, [stated]) => {
                let mut uses = target.uses().iter();
                (
                    uses.any(|used| format_use(*used) == *stated),
                    Class::Summary,
                )
            }
            (Claim::PeriodSearched, [period]) => {
                let period = parse_period(period)?;
                let ordered = order.window_of(target).widened();
                let has_times = target
                    .uses()
                    .iter()
                    .all(|used| used.at.is_some_and(|at| period.contains(at.from)));
                let is_within = ordered.from <= period.from && period.to <= ordered.to;
                (has_times && is_within, Class::Summary)
            }
            (Claim::OtherPorts, []) => {
                let mut uses = target.uses().iter().map(|used| Use { at: None, ..*used });
                let is_used = uses.any(|used| {
                    let mut links = world
                        .accounts
                        .iter()
                        .flat_map(|account| order.links(world, account, target, used));
                    links.any(|link| link.is_certain && self.results.places.contains(&link.place))
                });
                (!is_used, Class::NoData)
            }
            (Claim::NoneFits, _) => (!order.is_clear(world, target), Class::NoData),
            (Claim::FormerHolder, [number, at, _]) => {
                let at = time::parse(at)?;
                let is_true = world.accounts.iter().any(|account| {
                    let mut own = account
                        .holdings
                        .iter()
                        .filter(|holding| holding.number == *number);
                    own.any(|holding| holding.start() < at && holding.until() < at + MINUTE)
                        && has_confirmed(account, at)
                });
                (is_true && at < order.window.from, Class::End)
            }
            // Every record of these worlds can be searched.
            (Claim::NothingSearched, _) => (false, Class::Outcome),
            (Claim::RestNotSearched, _) => (self.results.has_rest(target), Class::Outcome),
            _ => self.evaluate_reservation(sentence.claim, &values)?,
        })
    }

    fn evaluate_reservation(&mut self, claim: Claim, values: &[&str]) -> Result<(bool, Class)> {
        let world = self.judge.world;
        let order = self.judge.order;
        let target = self.target;
        let links = || Ok::<_, anyhow::Error>(order.all_links(world, self.truth()?, target));

        Ok(match (claim, values) {
            (Claim::ConfirmedAgain, [at, _]) => {
                (has_confirmed(self.truth()?, time::parse(at)?), Class::End)
            }
            (Claim::Unconfirmed, [at, _]) => {
                let at = time::parse(at)?;
                let mut endings = self.truth()?.endings_over_budget.iter();
                (endings.any(|ended| minute(*ended) == at), Class::End)
            }
            (Claim::Unmatched, [at, _]) => {
                let at = time::parse(at)?;
                let account = self.truth()?;
                let mut reports = account.unmatched_reports.iter();
                let is_reported = reports.any(|reported| minute(*reported) == at);
                (is_reported || account.has_ended_abroad(at), Class::End)
            }
            (Claim::ForgedEnd, [at, _]) => {
                let at = time::parse(at)?;
                let mut holdings = self.truth()?.holdings.iter();
                (
                    holdings.any(|holding| holding.forged_end.map(minute) == Some(at)),
                    Class::Forgery,
                )
            }
            (Claim::LateEnd, values) => {
                let mut is_true = order.has_late_end(world, self.truth()?);
                if let [_, stored, issued] = values {
                    is_true &= world.during(Stage::Late).contains(time::parse(stored)?)
                        && *issued == order.since_issue();
                }
                (is_true, Class::Storage)
            }
            (Claim::LateMove, _) => (order.has_late_move(world, self.truth()?), Class::Storage),
            (Claim::UnnamedLateEnd, _) => {
                let mut accounts = order.possible(world, target).into_iter();
                (
                    accounts.any(|(account, _)| order.has_late_end(world, account)),
                    Class::Storage,
                )
            }
            (Claim::UnnamedDoubtfulEnd, _) => {
                let is_true = order
                    .possible(world, target)
                    .into_iter()
                    .any(|(account, _)| {
                        let forged = account
                            .holdings
                            .iter()
                            .filter_map(|holding| holding.forged_end);
                        let waiting = account.endings_over_budget.iter().copied();

                        forged
                            .chain(waiting)
                            .chain(account.unmatched_reports.iter().copied())
                            .any(|at| at < order.window.widened().to)
                    });
                (is_true, Class::End)
            }
            (claim @ (Claim::UnnamedLateLink | Claim::UnnamedForgedLink), _) => {
                let mut links = order
                    .possible(world, target)
                    .into_iter()
                    .flat_map(|(account, _)| order.all_links(world, account, target));
                let is_true = links.any(|link| match claim {
                    Claim::UnnamedLateLink => world.during(link.stored).from > order.issued_at,
                    _ => link.stored == Stage::Theft,
                });
                (is_true, Class::Storage)
            }
            (Claim::ForgedResult, _) => (
                self.records().any(|record| record.may_be_forged),
                Class::Forgery,
            ),
            (Claim::ForgedLink, _) => {
                let is_opened = self
                    .records()
                    .any(|record| record.may_be_forged && record.fact.value() == target.subject());
                (
                    is_opened || links()?.iter().any(|link| link.stored == Stage::Theft),
                    Class::Forgery,
                )
            }
            (Claim::StoredAfterOrder, [_, stored, issued]) => {
                let stored = time::parse(stored)?;
                let is_true = links()?
                    .iter()
                    .any(|link| world.during(link.stored).contains(stored));

                (
                    is_true && *issued == order.since_issue() && order.issued_at < stored,
                    Class::Storage,
                )
            }
            (Claim::DoubtfulLink, _) => {
                let account = self.truth()?;
                let is_proven = target.uses().iter().all(|used| {
                    let mut links = order.links(world, account, target, *used).into_iter();
                    used.port.is_some()
                        && links.any(|link| {
                            link.is_certain
                                && link.fit == Fit::Exact
                                && !order.doubts(world, link.stored)
                        })
                });
                (!is_proven || !order.is_clear(world, target), Class::Outcome)
            }
            (Claim::Rivals, [_, count]) => {
                let rivals = world.accounts.iter().filter(|account| {
                    order
                        .all_links(world, account, target)
                        .into_iter()
                        .any(|link| order.doubts(world, link.stored))
                });

                (
                    (1..=rivals.count()).contains(&count.parse()?),
                    Class::Summary,
                )
            }
            (Claim::RivalsElsewhere, _) => {
                let mut links = world
                    .accounts
                    .iter()
                    .flat_map(|account| order.all_links(world, account, target));
                let has_rival = links.any(|link| order.doubts(world, link.stored));

                (
                    has_rival && order.is_in_two_places(world, target),
                    Class::Summary,
                )
            }
            (Claim::CountedSeparately, _) => (order.searched.len() > 1, Class::Summary),
            (Claim::KeptAddresses | Claim::KeptNumbers, [_, days, from]) => {
                let searched = world.during(Stage::Orders);
                let is_true = (searched.from..searched.to)
                    .step_by(MINUTE as usize)
                    .any(|at| {
                        let kept = at - RETENTION;
                        *from == format!("{}, {}", long_date(kept), &iso(kept)[11..16])
                    });

                (
                    is_true && days.parse() == Ok(RETENTION / DAY),
                    Class::Summary,
                )
            }
            (Claim::DifferentPeople, _) => (!self.truth()?.deletions.is_empty(), Class::User),
            (Claim::MissingSearch, _) => (order.has_refused_search(target), Class::Outcome),
            (Claim::Loss, [periods, _]) => (is_time_of_loss(world, periods)?, Class::Storage),
            (Claim::LossEffect, _) => (world.is_restored(), Class::Outcome),
            (Claim::Retracted | Claim::UndoneLate, _) => {
                let basis = Basis::of_order(world, order);
                (
                    self.results.has_cause(world, claim, &basis),
                    Class::Retraction,
                )
            }
            // Once the wrong records are retracted, every account has one number at a time.
            (Claim::TwoNumbers, _) => (false, Class::Value),
            (Claim::Failure, _) => (false, Class::Outcome),
            _ => bail!("the test cannot check {claim:?} with {values:?}"),
        })
    }

    /// Notes the accounts that the row names, and returns how many of their records are enclosed.
    fn disclose(&mut self, names: &str) -> usize {
        let subject = self.target.subject();
        for name in names.split(',') {
            self.judge.check_link(&subject, name, self.place);
            if self.target.needs_search() {
                self.results
                    .links
                    .insert((subject.clone(), name.to_owned(), self.place));
            }
            name.clone_into(&mut self.account);
        }
        let is_named = |record: &&Record| {
            record.place == self.place && names.split(',').any(|name| name == record.account)
        };
        self.enclosed.iter().filter(is_named).count()
    }

    /// Returns whether the target may mean an account that lacks these kinds of record in a
    /// jurisdiction. `true` stands for logins, and `false` for numbers.
    fn has_account_without(&self, place: &str, kinds: &[bool]) -> bool {
        let Judge { world, order, .. } = *self.judge;
        let lacks = |account: &Account| {
            kinds
                .iter()
                .all(|logins| !self.judge.must_have(account, place, *logins))
        };
        match self.target {
            Target::Account(name) => world.account(name).is_none_or(lacks),
            target => order
                .possible(world, target)
                .into_iter()
                .any(|(account, at)| at == place && lacks(account)),
        }
    }

    fn introduce(&mut self, after: Option<Time>, until: Option<Time>) -> (bool, Class) {
        self.user = User { after, until };
        let is_true = self.records().any(|record| record.user == self.user);
        (is_true, Class::Contradiction)
    }

    /// Returns whether a denial of logins or numbers is true. `date` is empty, or `of TIME UTC `.
    fn lacks(&mut self, date: &str, place: &str, logins: bool) -> Result<bool> {
        let place = self.judge.order.place(place)?;
        if date.is_empty() {
            self.results.dated_below.insert(place);
        } else {
            let at = time::parse(date.trim_start_matches("of ").trim_end_matches(" UTC "))?;
            if !self.judge.world.during(Stage::Orders).contains(at) {
                return Ok(false);
            }
        }

        if self.account.is_empty() {
            return Ok(self.has_account_without(place, &[logins]));
        }

        let is_enclosed = self.enclosed.iter().any(|record| {
            record.account == self.account
                && record.place == place
                && record.fact.is_login() == logins
        });
        Ok(self.judge.may_deny(&self.account, place, logins) && !is_enclosed)
    }

    /// Returns whether the address has a record with this time, error of the clock, port and event,
    /// and whether that record is what the claim calls it.
    fn has_use(&self, claim: Claim, stated: (Time, i64), stated_port: Option<u16>) -> Result<bool> {
        let order = self.judge.order;
        let Some(record) = self.quoted().find(|record| {
            matches!(&record.fact, Fact::Login { at, clock_error, port, .. }
                if (*at, *clock_error) == stated && *port == stated_port)
        }) else {
            return Ok(false);
        };

        if matches!(claim, Claim::LastUse | Claim::LatestUse) {
            let is_worded = order.last_address.is_some() == (claim == Claim::LastUse);
            return Ok(is_worded && newest_login(self.quoted()) == Some(stated.0));
        }

        let uses = order.target(&self.value)?.uses();
        let is_match = |record: &Record| uses.iter().any(|used| is_match(*used, &record.fact));
        Ok(match claim {
            Claim::MatchingUse => is_match(record),
            _ => !self.quoted().any(is_match),
        })
    }

    fn truth(&self) -> Result<&'b Account> {
        let account = self.judge.world.account(&self.account);
        account.with_context(|| format!("there is no account `{}`", self.account))
    }

    /// Returns the enclosed records of the account.
    fn records(&self) -> impl Iterator<Item = &'a Record> {
        self.enclosed
            .iter()
            .filter(|record| record.account == self.account && record.place == self.place)
    }

    /// Returns the user's enclosed records of the number or address.
    fn quoted(&self) -> impl Iterator<Item = &'a Record> {
        self.records()
            .filter(|record| record.user == self.user && record.fact.value() == self.value)
    }
}

/// Returns whether each period includes the loss of the vaults, and begins after the stage before.
fn is_time_of_loss(world: &World, periods: &str) -> Result<bool> {
    let Some(lost_at) = world.lost_at else {
        return Ok(false);
    };

    for period in periods.split(", ") {
        let times = period.trim_start_matches("between ");
        let (from, to) = times.split_once(" and ").context("not a period")?;
        let possible = world.during(Stage::Theft).from..=lost_at;
        if !possible.contains(&time::parse(from)?) || time::parse(to)? < lost_at {
            return Ok(false);
        }
    }
    Ok(true)
}

fn newest_login<'a>(records: impl Iterator<Item = &'a Record>) -> Option<Time> {
    records
        .filter(|record| record.fact.is_login())
        .map(|record| record.fact.time())
        .max()
}

/// Returns whether a login has the port of an ordered use, and its time if the order gives one.
pub(crate) fn is_match(used: Use, login: &Fact) -> bool {
    let Fact::Login {
        at,
        clock_error,
        port,
        ..
    } = *login
    else {
        return false;
    };
    port.is_some()
        && port == used.port
        && used
            .at
            .is_none_or(|ordered| ordered.from - clock_error <= at && at < ordered.to + clock_error)
}

/// Returns whether an account confirmed any number in the minute `at`.
fn has_confirmed(account: &Account, at: Time) -> bool {
    let mut times = account
        .holdings
        .iter()
        .flat_map(|holding| &holding.confirmations);
    times.any(|time| minute(*time) == at)
}

/// Returns whether a holding ended with a late move in a minute for which both jurisdictions
/// already had a confirmation. Jurisdictions tell each other only minutes, so the late record
/// changes nothing in an answer.
fn moved_in_known_minute(account: &Account, holding: &Holding) -> bool {
    let End::Moved(moved) = holding.end else {
        return false;
    };
    let is_known = |other: &Holding| {
        let mut times = other.confirmations.iter();
        other.place != holding.place
            && other.stored < Stage::Late
            && times.any(|at| minute(*at) == minute(moved))
    };
    holding.has_late_end
        && minute(holding.last_confirmation()) == minute(moved)
        && account.holdings.iter().any(is_known)
}
