//! Compares the rules for notices with an independent model over seeded random histories. The model
//! knows what happened at the vaults, counts time in whole days, and shares no code with the desk.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;
use std::time::Duration;

use bailiwick_api::desk::{ExtendSecrecy, NoticeStage};
use bailiwick_case::findings::{CasePart, Findings, Users};
use bailiwick_case::lost::DisclosureCopy;
use bailiwick_case::notice::{Addressee, NoticeRecord};
use bailiwick_case::plan::EntryPlaces;
use bailiwick_case::{Case, Cases, Change, Effect, EnteredOrder, Entry, Event, Refused, apply};
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::sha256;
use bailiwick_policy::Policy;
use bailiwick_testkit::parties::{name, slot};
use bailiwick_testkit::views::view_about;
use bailiwick_threshold::{DecapsulationKey, PseudonymKey, pseudonym};
use bailiwick_types::{Category, Digest, RequestId, RequestState, Role, Timestamp};
use serde_json::json;

use crate::inbox::Inbox;

const DAY: Duration = Duration::from_hours(24);
const NOTICE_DAYS: u32 = 3;
const KEPT_DAYS: u32 = 6;
const ARRIVAL: Digest = Digest([7; 32]);
const ACCOUNTS: [&str; 3] = ["ada", "bob", "cyd"];
const CLERKS: [&str; 2] = ["mila", "noah"];

/// A request about each account. Building one generates a key, which is slow.
static VIEWS: LazyLock<BTreeMap<&str, RequestView>> =
    LazyLock::new(|| BTreeMap::from(ACCOUNTS.map(|id| (id, view_about(&[pseudonym(&key(), id)])))));

fn time(day: u32) -> Timestamp {
    Timestamp::from_seconds(1_800_000_000).plus(DAY * day)
}

fn key() -> PseudonymKey {
    PseudonymKey::new(1, [1; 32])
}

struct Dice(Digest);

impl Dice {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 = sha256(&self.0.0);
        usize::from(self.0.0[0]) % sides
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fate {
    InReview,
    Refused,
    Searched,
    Answered,
    /// Answered, and annulled afterwards.
    Annulled,
}

/// A request, as it really is.
#[derive(Clone, Debug)]
struct Request {
    entered: u32,
    account: &'static str,
    gag: Option<u32>,
    fate: Fate,
    is_settled: bool,
}

impl Request {
    fn is_disclosed(&self) -> bool {
        matches!(self.fate, Fate::Answered | Fate::Annulled)
    }

    /// Returns the request as the desk would read it. Every order names all the accounts.
    fn part(&self, today: u32) -> CasePart<'static> {
        let gag = self.gag.map(|day| time(day).to_string());
        let order =
            json!({"instrument": "warrant", "gag_until": gag, "scope": {"subjects": ACCOUNTS}});
        let mut view = VIEWS[self.account].clone();
        view.logged_at = time(self.entered);
        view.state = match self.fate {
            Fate::InReview => RequestState::InReview,
            Fate::Refused => RequestState::Refused,
            Fate::Annulled => RequestState::Recalled,
            Fate::Answered if self.is_settled => RequestState::Closed,
            Fate::Answered | Fate::Searched => RequestState::Delivered,
        };

        match self.fate {
            Fate::Searched => view.request.purpose = Purpose::Search,
            Fate::Annulled => view.releases.push((Role::Workflow, slot(1), 1)),
            Fate::Answered => view.awaited.extend(
                self.gag
                    .filter(|end| today < *end)
                    .map(|end| Awaited::Secrecy(time(end))),
            ),
            Fate::InReview | Fate::Refused => {}
        }

        CasePart {
            order: serde_json::from_value(order).expect("an order"),
            view: Some(view),
            law: None,
            is_lost: false,
            is_settled_in_history: self.is_settled && self.fate == Fate::Annulled,
        }
    }
}

#[derive(Debug, Default)]
struct Model {
    today: u32,
    requests: Vec<Request>,
    /// The end of each extension, its author, and whether it is in force.
    extensions: Vec<(u32, &'static str, bool)>,
    /// Whether a clerk has confirmed the notice since the last extension or request.
    is_confirmed: bool,
    reported: BTreeSet<String>,
    /// The day since which the desk has known that nothing remains to be done.
    finished: Option<u32>,
}

impl Model {
    fn extended(&self) -> u32 {
        let in_force = self.extensions.iter().filter(|it| it.2);
        in_force.map(|it| it.0).max().unwrap_or(0)
    }

    fn secret_until(&self) -> u32 {
        let gags = self.requests.iter().filter_map(|it| it.gag);
        gags.fold(self.extended(), u32::max)
    }

    fn disclosures(&self) -> impl Iterator<Item = &Request> {
        self.requests.iter().filter(|it| it.is_disclosed())
    }

    fn is_decided(&self) -> bool {
        self.requests.iter().all(|it| it.fate != Fate::InReview)
    }

    fn may_tell(&self) -> bool {
        self.is_decided() && self.disclosures().count() > 0 && self.today >= self.secret_until()
    }

    /// Returns the accounts that the backend may see.
    fn visible(&self) -> BTreeSet<String> {
        self.disclosures()
            .map(|it| it.account.to_owned())
            .filter(|it| self.is_confirmed && self.may_tell() && !self.reported.contains(it))
            .collect()
    }

    fn is_done(&self) -> bool {
        let is_settled = self.may_tell()
            && self.disclosures().all(|it| it.is_settled)
            && self.visible().is_empty();
        let owes_nothing = self.is_decided() && self.disclosures().count() == 0;
        (is_settled || owes_nothing) && self.today >= self.extended()
    }

    fn due(&self) -> Option<u32> {
        let approved = self.disclosures().last()?.entered;
        (self.is_decided() && !self.is_done())
            .then(|| approved.max(self.secret_until()) + NOTICE_DAYS)
    }
}

/// A case at the desk, next to its model.
struct History {
    model: Model,
    arrival: Case,
    dice: Dice,
    /// Every notice that the backend has ever fetched.
    fetched: BTreeMap<String, Digest>,
}

/// Returns an arrival as the previous release stored it.
fn arrival() -> Case {
    let stored = json!({
        "title": "", "received_at": time(0), "files": [], "entries": [], "closed_at": null,
        "notes": {"typed": [], "emergency": false, "preservation": false},
    });
    serde_json::from_value(stored).expect("an arrival")
}

/// Returns an inbox that has only `arrival`.
fn alone(arrival: &Case) -> Cases {
    let mut cases = Cases::default();
    cases.insert(ARRIVAL, arrival.clone());
    cases
}

/// Applies an event to `arrival`.
fn change(arrival: &mut Case, change: Change, now: Timestamp) -> Result<(), Refused> {
    for effect in apply(&alone(arrival), Event::Case(ARRIVAL, change), now)? {
        if let Effect::Save(_, saved) = effect {
            *arrival = *saved;
        }
    }
    Ok(())
}

fn entry(number: usize, order: String) -> Change {
    let request = (
        "DE".parse().expect("a state"),
        RequestId([number as u8; 32]),
    );

    Change::Entered(Box::new(Entry {
        request,
        order: Some(EnteredOrder {
            order_id: None,
            jurisdiction: request.0,
            request: request.1,
            order,
            typed_subjects: String::new(),
            findings: None,
            files: Vec::new(),
            is_search: false,
        }),
        corrections: 0,
        is_search: false,
        is_signed: false,
        clerk: None,
        places: EntryPlaces::default(),
    }))
}

fn enter(arrival: &mut Case, today: u32) {
    let entered = entry(arrival.entries.len(), String::new());
    change(arrival, entered, time(today)).expect("an entry");
}

/// Takes note of what the vaults have for a case.
fn review(arrival: &mut Case, parts: &[CasePart<'_>], now: Timestamp) {
    let reviewed = Change::Reviewed(Findings::new(parts, now), DisclosureCopy::of_parts(parts));
    change(arrival, reviewed, now).expect("a review");
}

fn confirm(arrival: &mut Case, users: Users, clerk: &str, now: Timestamp) -> Result<(), Refused> {
    let seen = arrival.findings().cloned().unwrap_or_default();
    change(
        arrival,
        Change::NoticeConfirmed(seen, users, name(clerk)),
        now,
    )
}

/// Returns the users whom the backend may see.
fn offered(arrival: &Case, now: Timestamp) -> Vec<Addressee> {
    alone(arrival)
        .offered(now)
        .into_iter()
        .flat_map(|it| it.waiting)
        .collect()
}

fn has_expired(arrival: &Case, kept: Duration, now: Timestamp) -> bool {
    let effects = apply(&alone(arrival), Event::Expired(kept), now).expect("no refusal");
    effects
        .iter()
        .any(|effect| matches!(effect, Effect::Delete(_)))
}

impl History {
    fn enter(&mut self) {
        let today = self.model.today;
        let gag = today + self.dice.roll(12) as u32;
        self.model.requests.push(Request {
            entered: today,
            account: ACCOUNTS[self.dice.roll(3)],
            gag: (self.dice.roll(2) == 0).then_some(gag),
            fate: Fate::InReview,
            is_settled: false,
        });
        (self.model.is_confirmed, self.model.finished) = (false, None);
        enter(&mut self.arrival, today);
    }

    /// Lets the desk read the vaults, and compares the task with the model's.
    fn refresh(&mut self, is_hourly: bool) -> Users {
        let model = &mut self.model;
        let key = key();
        let now = time(model.today);
        let parts: Vec<_> = model
            .requests
            .iter()
            .map(|it| it.part(model.today))
            .collect();
        if !is_hourly || self.arrival.needs_findings(now) {
            review(&mut self.arrival, &parts, now);
        }

        model.finished = model
            .is_done()
            .then(|| model.finished.unwrap_or(model.today));

        let is_unsettled = model.disclosures().any(|it| !it.is_settled);
        assert_eq!(
            self.arrival.notice_stage(now) == NoticeStage::Due,
            model.may_tell() && is_unsettled && !model.is_confirmed,
            "the task: {model:?}"
        );

        let due = self.arrival.notice_due(DAY * NOTICE_DAYS, now);
        assert_eq!(due, model.due().map(time), "the due date: {model:?}");
        Users::new(&parts, |_| Some(&key))
    }

    fn step(&mut self) {
        let now = time(self.model.today);
        let clerk = CLERKS[self.dice.roll(2)];
        let chosen = self.dice.roll(self.model.requests.len());
        let model = &mut self.model;

        let arrival = &mut self.arrival;
        match self.dice.roll(32) {
            // Without limits on requests and extensions, few cases would ever end.
            0 if model.requests.len() < 3 => self.enter(),
            1..=7 => model.today += 1,
            8..=13 => {
                let request = &mut model.requests[chosen];
                request.fate = match (request.fate, self.dice.roll(6)) {
                    (Fate::InReview, 0) => Fate::Refused,
                    (Fate::InReview, 1) => Fate::Searched,
                    (Fate::InReview, _) => Fate::Answered,
                    (Fate::Answered, 0) => Fate::Annulled,
                    (fate, _) => fate,
                };
            }
            // The statement goes straight to the vaults, which know only this request's own gag.
            14 | 15 => {
                let request = &mut model.requests[chosen];
                let is_free = request.gag.is_none_or(|end| end <= model.today);
                request.is_settled |= request.is_disclosed() && is_free;
            }
            16 | 17 if model.extensions.len() < 4 => {
                let until = model.today + self.dice.roll(8) as u32;
                let basis = format!("decision {}", model.extensions.len());
                let asked = ExtendSecrecy::new(time(until).into(), basis);
                let is_valid = until > model.today;
                for _ in 0..2 {
                    let extended = change(
                        arrival,
                        Change::SecrecyExtended(asked.clone(), name(clerk)),
                        now,
                    );
                    assert_eq!(extended.is_ok(), is_valid);
                }

                if is_valid {
                    model.extensions.push((until, clerk, true));
                    (model.is_confirmed, model.finished) = (false, None);
                }
            }
            18 => {
                let place = self.dice.roll(model.extensions.len() + 1);
                let extension = model.extensions.get_mut(place).filter(|it| it.1 != clerk);
                let cancelled =
                    change(arrival, Change::ExtensionCancelled(place, name(clerk)), now);
                assert_eq!(cancelled.is_ok(), extension.is_some());

                if let Some(extension) = extension {
                    extension.2 = false;
                }
            }
            19..=22 => {
                let users = self.refresh(false);
                let confirmed = confirm(&mut self.arrival, users, clerk, now);
                let model = &mut self.model;
                let is_allowed = model.may_tell() && !model.is_confirmed;
                assert_eq!(confirmed.is_ok(), is_allowed, "confirming: {model:?}");

                if is_allowed {
                    (model.is_confirmed, model.finished) = (true, None);
                }
            }
            23 | 24 => {
                let account = ACCOUNTS[self.dice.roll(3)];
                if let Some(notice) = self.fetched.get(account) {
                    let report = Change::NoticeReported(*notice, self.dice.roll(4) > 0);
                    change(arrival, report, now).expect("a report");
                    model.reported.insert(account.to_owned());
                }
            }
            25 => {
                let stored = serde_json::to_vec(arrival).expect("JSON");
                *arrival = serde_json::from_slice(&stored).expect("an arrival");
            }
            _ => drop(self.refresh(true)),
        }
    }

    /// Checks what the backend sees and whether the files have expired. Returns both.
    fn check(&mut self) -> (usize, bool) {
        let model = &self.model;
        let now = time(model.today);
        let mut seen = BTreeSet::new();
        for user in offered(&self.arrival, now) {
            let first = self.fetched.entry(user.account.clone());
            assert_eq!(*first.or_insert(user.notice), user.notice, "an id changed");
            assert!(seen.insert(user.account.clone()), "a notice is doubled");
        }

        assert_eq!(seen, model.visible(), "the backend sees: {model:?}");
        let has_expired = has_expired(&self.arrival, DAY * KEPT_DAYS, now);
        let expected = model
            .finished
            .is_some_and(|day| day + KEPT_DAYS <= model.today);
        assert_eq!(has_expired, expected, "the files: {model:?}");
        assert!(!has_expired || model.is_done(), "too early: {model:?}");
        (seen.len(), has_expired)
    }
}

#[test]
fn random_histories_agree_with_the_model() {
    let mut offered = 0;
    let mut stopped = 0;
    let mut deleted = 0;
    for seed in 0..400_u32 {
        let mut history = History {
            model: Model::default(),
            arrival: arrival(),
            dice: Dice(sha256(&seed.to_be_bytes())),
            fetched: BTreeMap::new(),
        };
        history.enter();

        let mut before = 0;
        for _ in 0..150 {
            history.step();
            let (seen, has_expired) = history.check();
            offered += usize::from(seen > before);
            stopped += usize::from(before > 0 && !history.model.is_confirmed);
            before = seen;
            if has_expired {
                deleted += 1;
                break;
            }
        }
    }

    let reached = [offered, stopped, deleted];
    assert!(reached.iter().all(|count| *count >= 40), "{reached:?}");
}

fn answered() -> CasePart<'static> {
    let request = Request {
        entered: 0,
        account: "ada",
        gag: None,
        fate: Fate::Answered,
        is_settled: false,
    };
    request.part(0)
}

fn view<'a>(part: &'a mut CasePart<'_>) -> &'a mut RequestView {
    part.view.as_mut().expect("a view")
}

fn stage(part: CasePart<'_>) -> NoticeStage {
    let mut arrival = arrival();
    enter(&mut arrival, 0);
    review(&mut arrival, &[part], time(9));
    let stage = arrival.notice_stage(time(9));
    let confirmed = confirm(&mut arrival, Users::default(), "mila", time(9));
    assert_eq!(confirmed.is_ok(), stage == NoticeStage::Due);
    stage
}

#[test]
fn the_provider_does_not_tell_users_if_the_authority_does() {
    assert_eq!(stage(answered()), NoticeStage::Due);
    let mut by_vaults = answered();
    view(&mut by_vaults).awaited = vec![Awaited::AuthorityNotice];
    assert_eq!(stage(by_vaults), NoticeStage::ByAuthority);

    for (text, expected) in [
        (
            include_str!("../../../../../config/policies/EU.toml"),
            NoticeStage::ByAuthority,
        ),
        (
            include_str!("../../../../../config/policies/FR.toml"),
            NoticeStage::Due,
        ),
    ] {
        let policy = Policy::parse(text).expect("a policy");
        let part = CasePart {
            law: policy.law(),
            ..answered()
        };
        assert_eq!(stage(part), expected);
    }
}

#[test]
fn a_fast_clock_at_the_desk_does_not_end_an_orders_secrecy() {
    let mut part = answered();
    view(&mut part).awaited = vec![Awaited::Secrecy(time(5))];
    assert_eq!(stage(part), NoticeStage::Secret);
}

#[test]
fn released_records_that_were_not_opened_are_due_once_the_request_has_lapsed() {
    for (lapses, expected) in [(9, NoticeStage::Due), (10, NoticeStage::Open)] {
        let mut part = answered();
        view(&mut part).state = RequestState::Disclosed;
        view(&mut part).request.not_after = time(lapses);
        assert_eq!(stage(part), expected);
    }
}

#[test]
fn a_case_that_an_earlier_release_closed_is_kept_if_its_notice_is_owed() {
    let mut arrival = arrival();
    enter(&mut arrival, 0);
    arrival.closed_at = Some(time(0));
    let now = time(99);
    assert!(!has_expired(&arrival, DAY, now) && arrival.needs_findings(now));
    review(&mut arrival, &[answered()], now);
    assert_eq!(arrival.closed_at, None);
}

#[test]
fn each_user_is_told_once_and_only_of_their_own_kinds() {
    let key = key();
    let uuid = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    let [found, lower, upper] = ["found", uuid, &uuid.to_uppercase()].map(|id| pseudonym(&key, id));
    let mut request = view_about(&[found, lower, upper]);
    request.state = RequestState::Delivered;

    let place = request.request.jurisdiction;
    for line in &mut request.request.scope {
        if line.subject == found {
            line.categories = vec![Category::Phone];
        }
    }

    let subjects = [uuid, "+4915112345678", "left-out"];
    let order = json!({"instrument": "warrant", "scope": {"subjects": subjects}});
    let part = CasePart {
        order: serde_json::from_value(order).expect("an order"),
        view: Some(request),
        ..answered()
    };
    let mut users = Users::new(&[part], |_| Some(&key));
    assert_eq!(Vec::from_iter(users.unnamed.keys()), [&(place, found)]);

    users.name(place, [(found, "found".to_owned())].into());
    let expected = [(uuid, Category::Ip), ("found", Category::Phone)]
        .map(|(account, kind)| (account.to_owned(), BTreeSet::from([kind])));
    assert_eq!(users.named, expected.into());
    assert!(users.unnamed.is_empty());
}

#[test]
fn an_extension_stops_the_notices_of_the_cases_other_arrivals() -> std::io::Result<()> {
    let data = tempfile::tempdir()?;
    let keys = vec![DecapsulationKey::from_bytes(&[1; 32])];
    let inbox = Inbox::open(data.path(), keys, u64::MAX)?;
    let mut ids = Vec::new();
    for (authority, reference) in [
        ("a", "Gs 7/26"),
        ("a", "gs 7/26"),
        ("a", "8"),
        ("b", "Gs 7/26"),
    ] {
        let order = json!({"authority": authority, "reference": reference}).to_string();
        let id = inbox
            .add(String::new(), time(0), &[order.clone().into_bytes()])?
            .expect("room");
        let key = key();
        let findings = Findings::new(&[answered()], time(1));

        let users = Users::new(&[answered()], |_| Some(&key));
        for change in [
            entry(ids.len(), order),
            Change::Reviewed(findings.clone(), Vec::new()),
            Change::NoticeConfirmed(findings, users, name("mila")),
        ] {
            inbox.change(id, change, time(1))?;
        }

        ids.push(id);
    }

    let offered = |day| inbox.look(|cases| cases.offered(time(day)).len());
    assert_eq!(offered(1), 4);
    let unaware = inbox.get(ids[1]).expect("a case");
    let asked = ExtendSecrecy::new(time(5).into(), "a decision".to_owned());
    inbox.change(
        ids[0],
        Change::SecrecyExtended(asked, name("mila")),
        time(1),
    )?;
    assert_eq!(offered(5), 2, "it needs a confirmation");

    // The desk may crash before it has saved the second arrival.
    inbox.update(ids[1], |arrival| *arrival = unaware)?;
    let elsewhere: Vec<_> = ids
        .iter()
        .map(|id| inbox.look(|cases| cases.extended_elsewhere(*id)))
        .collect();
    assert_eq!(elsewhere, [None, Some(time(5)), None, None]);
    assert_eq!(offered(1), 2);

    let ends: Vec<_> = ids
        .iter()
        .map(|id| inbox.look(|cases| cases.extended_until(*id)))
        .collect();
    assert_eq!(ends, [Some(time(5)), Some(time(5)), None, None]);

    // An e-mail about one copy of the order may extend the secrecy of both.
    let reply = inbox.add(String::new(), time(1), &[b"a reply".to_vec()])?;
    inbox.update(reply.expect("room"), |arrival| {
        arrival.mail.is_aside = true;
        arrival.mail.reply_to = Some(ids[1]);
    })?;

    let unread: Vec<_> = ids
        .iter()
        .map(|id| inbox.look(|cases| cases.has_unread_reply(*id)))
        .collect();
    assert_eq!(unread, [true, true, false, false]);
    Ok(())
}

#[test]
fn no_user_gets_the_text_of_another_order() {
    let mut other = answered();
    view(&mut other).request.reference.push('1');
    for (second, is_allowed) in [(answered(), true), (other, false)] {
        let mut arrival = arrival();
        enter(&mut arrival, 0);
        enter(&mut arrival, 0);
        review(&mut arrival, &[answered(), second], time(1));
        assert_eq!(arrival.confirmable(time(1)).is_ok(), is_allowed);
    }
}

/// Takes note of what the vaults have for a case's only entry, and restarts the desk.
fn refresh(arrival: &mut Case, current: CasePart<'_>, today: u32) -> Users {
    let now = time(today);
    let mut parts = arrival.notice.lost_parts(VIEWS["ada"].id, &current, now);
    parts.push(current);
    review(arrival, &parts, now);
    *arrival = serde_json::from_slice(&serde_json::to_vec(arrival).expect("JSON")).expect("a case");
    let key = key();
    Users::new(&parts, |_| Some(&key))
}

#[test]
fn a_lost_disclosure_stays_secret_and_is_then_told_and_settled() {
    let request = Request {
        entered: 0,
        account: "ada",
        gag: Some(5),
        fate: Fate::Answered,
        is_settled: false,
    };
    let again = Request {
        entered: 2,
        fate: Fate::Refused,
        ..request.clone()
    };

    for is_entered_again in [false, true] {
        let restored = || {
            let mut part = again.part(2);
            part.view = part.view.filter(|_| is_entered_again);
            part
        };

        let mut arrival = arrival();
        enter(&mut arrival, 0);
        refresh(&mut arrival, request.part(1), 1);

        // Only the copies outlive the findings.
        let copies = std::mem::take(&mut arrival.notice.copies);
        arrival.notice = NoticeRecord::default();
        arrival.notice.copies = copies;
        refresh(&mut arrival, restored(), 4);
        assert_eq!(arrival.notice_stage(time(4)), NoticeStage::Secret);
        assert!(change(&mut arrival, Change::LostSettled, time(4)).is_err());

        let users = refresh(&mut arrival, restored(), 5);
        assert_eq!(arrival.notice_stage(time(5)), NoticeStage::Due);
        confirm(&mut arrival, users, "mila", time(5)).expect("it is due");

        let user = offered(&arrival, time(5)).remove(0);
        assert_eq!(user.account, "ada");
        let report = Change::NoticeReported(user.notice, true);
        change(&mut arrival, report, time(5)).expect("a report");
        change(&mut arrival, Change::LostSettled, time(5)).expect("the user was told");
        refresh(&mut arrival, restored(), 6);
        assert_eq!(arrival.notice_stage(time(6)), NoticeStage::Settled);
        assert_eq!(arrival.closed_at, Some(time(5)));
    }
}

#[test]
fn a_disclosure_that_the_vaults_have_needs_a_signed_statement() {
    let mut arrival = arrival();
    enter(&mut arrival, 0);
    for day in [1, 2] {
        refresh(&mut arrival, answered(), day);
        assert_eq!(arrival.notice_stage(time(day)), NoticeStage::Due);
        assert!(change(&mut arrival, Change::LostSettled, time(day)).is_err());
    }
}
