//! The draft of an order that a clerk is entering. It combines the fields that were read from the
//! authority's files with those that the clerk has typed.

use std::sync::Arc;

use bailiwick_api::desk::{ArrivalDetail, OfHold, OfRequest, OrderPackage};
use bailiwick_casework::search::is_same_search;
use bailiwick_casework::time_zone::{Zone, is_ambiguous};
use bailiwick_daemon::clock;
use bailiwick_envelope::order::{FILES_BYTES, attachments_digest};
use bailiwick_envelope::sha256;
use bailiwick_order_files::{Aim, Draft, Input, Missing, ReadError, Received, input};
use bailiwick_policy::vocabulary::{CaseType, Extent, Priority};
use bailiwick_policy::{IntakeFindings, Order, OrderRefusal, UtcOffset};
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};

use super::applies;
use super::authority_search::is_search;
use super::compat;
use super::extent::{self, EXTENT, Issue};
use super::lists::{Lists, imply};
use super::lookup::Lookup;
use super::preservation;
use super::targets::{DATE_ORDER, SUBJECTS, TypedTarget, scope_of};
use super::until;
use super::zones::{self, ZONE_MEANING};
use crate::pages::case::facts::NOT_LISTED;

/// The form field that says whether the authority asks for a disclosure or a preservation. It is
/// not part of the order itself.
pub(super) const AIM: &str = "aim";
/// The form field with the time zone of the typed times. The order itself has them in UTC.
pub(super) const ZONE: &str = "zone";
/// The form field with the deadline that the order sets itself. Only the desk needs it.
pub(super) const ANSWER_BY: &str = "answer_by";
/// The field of an order that says that it asks only for the last IP address.
pub(super) const LAST_ADDRESS: &str = "scope.last_address";
/// The value of the form field `AIM` if the authority asks for records to be preserved rather than
/// disclosed.
pub(super) const PRESERVE: &str = "preserve";

/// An upper bound on the bytes that are added to a file when it is encrypted to the approvers.
const SEALING_BYTES: usize = 2048;
/// The maximum number of characters kept for display from each value in a file. Embedded documents
/// are not kept at all.
const MAX_VALUE_CHARS: usize = 200;

/// Returns whether a field of the form is not a field of the order.
pub(super) fn is_only_in_form(key: &str) -> bool {
    [AIM, ZONE, ZONE_MEANING, ANSWER_BY, DATE_ORDER].contains(&key) || is_search(key)
}

/// An order that a clerk is in the process of entering.
#[derive(Clone, Default)]
pub(crate) struct OrderDraft {
    pub(super) source: Arc<Source>,
    /// The order's arrival in the desk's inbox.
    pub(super) arrival: Option<ArrivalDetail>,
    /// The authorities and the policy from which the form's choices come.
    pub(super) lists: Arc<Lists>,
    /// The SHA-256 digest of each file of the arrival.
    pub(super) dropped: Vec<Digest>,
    /// The order's files that are small enough to send to the approvers, who can then verify an
    /// authority's electronic signature on them.
    pub(super) small: Arc<Vec<Vec<u8>>>,
    /// The parse error, if a structured message was unreadable and must be typed in by hand.
    pub(super) fault: Option<ReadError>,
    /// The SHA-256 digests of the order's attachments, in the sequence in which the order lists
    /// them.
    pub(super) files: Vec<Digest>,
    /// The fields that the clerk has typed, as name-value pairs.
    pub(super) typed: Vec<(String, String)>,
    /// When a clerk first entered the order, if that has ended its period.
    pub(super) first_entry: Option<Timestamp>,
    /// The request that this order will replace, if any.
    pub(super) replaces: Option<ReplacedRequest>,
    /// The hold that this order follows, if it was uploaded on that hold's page.
    pub(super) follows: Option<OfHold>,
    /// The jurisdictions in which the accounts have records, once they have been looked up.
    pub(super) lookup: Option<Lookup>,
    /// The results of searches for the order's phone numbers and IP addresses: each jurisdiction
    /// with the text of its result file.
    pub(super) found: Arc<Vec<(Jurisdiction, String)>>,
    /// The findings with which those searches, or the voided request, were entered.
    pub(super) findings: IntakeFindings,
}

/// A request that a later one replaces.
#[derive(Clone)]
pub(super) struct ReplacedRequest {
    pub(super) request_ref: OfRequest,
    pub(super) generation: u32,
    pub(super) reference: String,
    /// Whether a change of policy is the reason.
    pub(super) is_voided: bool,
    /// Whether the voided request may have asked for less than its order.
    pub(super) is_partial: bool,
}

/// The format in which an order arrived.
#[derive(Default)]
pub(super) enum Source {
    /// A scan, or another file that cannot be parsed. The clerk types in every field.
    #[default]
    Paper,
    /// An order in Bailiwick's own format, usually signed by its officer.
    Own(OrderPackage),
    /// A structured message or form from an authority.
    Received(Box<Received>),
}

impl Source {
    /// Wraps an order that was parsed from an authority's file, after dropping its embedded
    /// documents' contents and shortening long values to save memory.
    pub(super) fn from_received(mut received: Received) -> Self {
        for document in &mut received.documents {
            document.contents = Vec::new();
        }
        for said in received.said.iter_mut().chain(&mut received.unread) {
            if let Some((end, _)) = said.value.char_indices().nth(MAX_VALUE_CHARS) {
                said.value.truncate(end);
            }
        }
        Self::Received(Box::new(received))
    }
}

/// The state of completion of an order draft.
pub(super) struct DraftStatus {
    /// The order's fields that the authority's files state, or `None` if the order is already in
    /// Bailiwick's own format.
    pub(super) stated: Option<Draft>,
    /// All known fields of the order: those that its files state, those that the clerk typed, and
    /// those that follow from them.
    pub(super) filled: Draft,
    /// The fields that were typed incorrectly, each with the reason.
    pub(super) wrong: Vec<(String, String)>,
    /// The subjects that the clerk has typed, and how each was read.
    pub(super) targets: Vec<TypedTarget>,
    /// Whether the period ends at the present minute, and so grows until the order is entered.
    pub(super) ends_now: bool,
    /// The finished order and its JSON text, or `None` while fields are missing.
    pub(super) order: Option<Result<(Order, String), OrderRefusal>>,
}

impl DraftStatus {
    pub(super) fn whole(&self) -> Option<&Order> {
        self.order.as_ref()?.as_ref().ok().map(|(order, _)| order)
    }

    /// Returns the state that issued the order, if it is known.
    pub(super) fn forum(&self) -> Option<Jurisdiction> {
        self.whole()
            .map(|order| order.forum)
            .or_else(|| self.filled.value("forum")?.parse().ok())
    }

    /// Returns the id of the order's authority, if it is known.
    pub(super) fn authority(&self) -> Option<&str> {
        self.whole()
            .map(|order| order.authority.as_str())
            .or(self.id("authority"))
    }

    /// Returns the value of a field that names an authority, if it is a valid id.
    pub(super) fn id(&self, key: &str) -> Option<&str> {
        self.filled
            .value(key)
            .filter(|id| id.parse::<Name>().is_ok())
    }

    /// Returns whether the clerk has said that the register does not have the order's authority.
    pub(super) fn is_unregistered(&self) -> bool {
        self.filled.value("authority") == Some(NOT_LISTED)
    }

    pub(super) fn instrument(&self) -> Option<Name> {
        self.whole()
            .map(|order| order.instrument.clone())
            .or_else(|| self.filled.value("instrument")?.parse().ok())
    }

    pub(super) fn is_emergency(&self) -> bool {
        self.whole()
            .is_some_and(|order| order.priority == Priority::Emergency)
            || self.filled.value("priority") == Some(Priority::Emergency.as_str())
    }
}

impl OrderDraft {
    /// Creates a draft for an order that the clerk will type in from `files`.
    pub(super) fn of_paper(files: &[Vec<u8>]) -> Self {
        let digests: Vec<Digest> = files.iter().map(|file| sha256(file)).collect();
        let mut room = FILES_BYTES;
        let fits = |file: &&Vec<u8>| {
            let left = room.checked_sub(file.len() + SEALING_BYTES);
            room = left.unwrap_or(room);
            left.is_some()
        };
        Self {
            small: Arc::new(files.iter().filter(fits).cloned().collect()),
            dropped: digests.clone(),
            files: digests,
            ..Self::default()
        }
    }

    /// Creates a draft to be typed in by hand, for a structured message that could not be parsed.
    pub(super) fn unreadable(files: &[Vec<u8>], error: &ReadError) -> Self {
        Self {
            fault: Some(error.clone()),
            ..Self::of_paper(files)
        }
    }

    /// Builds the order from all fields that are known so far, and reports its state of completion.
    pub(super) fn status(&self) -> DraftStatus {
        self.status_with(&self.lists)
    }

    /// Builds the order and reports its state of completion like `status`, but takes the
    /// authorities and the policy from `lists`.
    pub(super) fn status_with(&self, lists: &Lists) -> DraftStatus {
        let status = self.build(lists);
        match status.order {
            Some(_) => status,
            None => compat::as_entered(self, lists, &status).unwrap_or(status),
        }
    }

    /// Builds the order from exactly the fields that this draft has.
    pub(super) fn build(&self, lists: &Lists) -> DraftStatus {
        let stated = match &*self.source {
            Source::Own(package) => {
                let text = package.order.clone();
                let order = Order::parse(&text).map(|order| (order, text));
                return DraftStatus {
                    stated: None,
                    filled: Draft::default(),
                    wrong: Vec::new(),
                    targets: Vec::new(),
                    ends_now: false,
                    order: Some(order),
                };
            }
            // An authority's message can make several separate demands, but an order makes only
            // one. The console enters the first.
            Source::Received(received) => received.draft(0, &self.files).unwrap_or_default(),
            Source::Paper => self.scan_only(),
        };

        let (typed, mut wrong) = self.typed(&stated);
        let known = self.prefilled().with(&stated).with(&typed);
        let mut filled = lists.complete(known.with_case_type());
        let forum = filled.value("forum").and_then(|forum| forum.parse().ok());
        let zone = self.zone();
        let issue = self.issue(&filled, zone.as_ref());
        let mut ends_now = false;

        let contradictions = applies::contradictions(&filled, &typed);
        if !contradictions.is_empty() {
            let refuse = |key: &str| (key.to_owned(), "it does not apply".to_owned());
            wrong.extend(contradictions.into_iter().map(refuse));
        } else if filled.extent() == Extent::Other && !filled.asks_for_last_address() {
            wrong.push((EXTENT.to_owned(), "it gives no period".to_owned()));
        } else if let Some(issue) = issue {
            // An entry before the issue was that of an order with a mistyped date.
            let first_entry = self.first_entry.filter(|entry| *entry >= issue.at);
            let entry = first_entry.unwrap_or_else(clock::now);
            if let Some(period) = extent::period(&filled, lists, issue, entry) {
                filled = filled.with(&period.fields);
                ends_now = period.ends_at_entry && first_entry.is_none();
            }
        }

        if self.typed_text(ANSWER_BY).is_some()
            && self.own_deadline().is_none()
            && !self.has_unread_zone()
        {
            wrong.push((ANSWER_BY.to_owned(), "not a time".to_owned()));
        }

        let choices = [DATE_ORDER, ZONE_MEANING].map(|key| self.typed_text(key));
        let instant = |key| Timestamp::parse_rfc3339(filled.value(key)?).ok();
        let period = instant(until::PERIOD_START).zip(instant(until::PERIOD_END));
        let targets: Vec<TypedTarget> = typed
            .texts(SUBJECTS)
            .iter()
            .map(|text| TypedTarget::read(text, forum, zone.as_ref(), period, choices))
            .collect();
        if targets.iter().any(TypedTarget::is_ambiguous) {
            wrong.push((SUBJECTS.to_owned(), "a subject is ambiguous".to_owned()));
        }
        if targets.iter().any(TypedTarget::awaits_reading) {
            wrong.push((DATE_ORDER.to_owned(), "a date is ambiguous".to_owned()));
        }

        let mut filled = filled.with(&scope_of(&targets));
        if let Some(issue) = issue
            && issue.has_only_date
            && filled.asks_for_last_address()
        {
            // A clerk who has typed the field keeps her value.
            let _ = filled.set("scope.day_end", &issue.day_end.to_string());
        }

        // A preservation becomes an order only so that its numbers and addresses can be searched
        // for.
        let is_order = !self.is_preservation() || preservation::needs_search(&filled);
        let has_authority = filled.value("authority") != Some(NOT_LISTED);
        let is_whole = filled.missing().is_empty() && wrong.is_empty() && is_order && has_authority;

        self.with_open_questions(DraftStatus {
            order: is_whole.then(|| self.finish(&filled)),
            stated: Some(stated),
            filled,
            wrong,
            targets,
            ends_now,
        })
    }

    /// Leaves the order unfinished while the meaning of a time zone or the spelling of a target is
    /// open. An order that a release has entered without asking stays as it is.
    fn with_open_questions(&self, mut status: DraftStatus) -> DraftStatus {
        let entered = self
            .arrival
            .as_ref()
            .and_then(|arrival| arrival.entered_order);
        let is_entered = !self.has_unread_zone()
            && matches!(&status.order, Some(Ok((_, json))) if entered == Some(sha256(json.as_bytes())));
        let is_open = |word: &&str| self.meaning_of(word).is_none();
        if !is_entered && self.abbreviations(&status).iter().any(is_open) {
            let reason = "a time zone is ambiguous".to_owned();
            status.wrong.push((ZONE_MEANING.to_owned(), reason));
            status.order = None;
        }

        let is_asked = status.wrong.iter().any(|(key, _)| key == SUBJECTS);
        if !is_entered
            && !is_asked
            && status
                .targets
                .iter()
                .any(|target| target.odd_spelling().is_some())
        {
            let reason = "a subject has an unusual character".to_owned();
            status.wrong.push((SUBJECTS.to_owned(), reason));
            status.order = None;
        }
        status
    }

    /// Lists the typed time zones whose meaning the clerk must choose, or has chosen.
    pub(super) fn abbreviations<'a>(&'a self, status: &'a DraftStatus) -> Vec<&'a str> {
        let own = self
            .typed_zone()
            .filter(|word| is_ambiguous(word, status.forum()) || self.meaning_of(word).is_some());
        let of_lines = status
            .targets
            .iter()
            .filter_map(|target| target.abbreviation.as_deref());
        own.into_iter().chain(of_lines).collect()
    }

    fn meaning_of(&self, word: &str) -> Option<&str> {
        zones::meaning_of(word, self.typed_text(ZONE_MEANING))
    }

    /// Returns the order's time zone, if the clerk has typed a valid one.
    fn zone(&self) -> Option<Zone> {
        let typed = self.typed_zone()?;
        Zone::parse(self.meaning_of(typed).unwrap_or(typed))
    }

    /// Returns whether the clerk has typed a time zone that is unknown, or whose meaning is open.
    fn has_unread_zone(&self) -> bool {
        self.typed_zone().is_some() && self.zone().is_none()
    }

    /// Returns the voided request that this order will replace.
    pub(super) fn voided(&self) -> Option<OfRequest> {
        let earlier = self.replaces.as_ref()?;
        earlier.is_voided.then_some(earlier.request_ref)
    }

    /// Returns the deadline that the order sets itself. A day alone means its last minute.
    pub(super) fn own_deadline(&self) -> Option<Timestamp> {
        let text = self.typed_text(ANSWER_BY)?;
        let time = until::parse_start(&format!("{text}T23:59")).or(until::parse_start(text))?;
        if self.typed_zone().is_some() && until::is_local(text) {
            self.zone()?.instant(time)
        } else {
            Some(time)
        }
    }

    /// Returns when the order was issued. If it has only a date, the form has midnight as its time.
    fn issue(&self, order: &Draft, zone: Option<&Zone>) -> Option<Issue> {
        let at = Timestamp::parse_rfc3339(order.value("issued_at")?).ok()?;
        let offset = order.issued_offset();
        let local = offset.local(at);
        let midnight = until::parse_end(local.to_string().get(..10)?, None)?;

        // Only a zone knows whether the clocks change during the day.
        let is_local = self.typed_text("issued_at").is_some_and(until::is_local);
        let end_in_zone = match zone {
            Some(zone) if is_local => zone.instant(midnight),
            _ => None,
        };
        let day_end = end_in_zone.unwrap_or(at.plus(midnight.since(local)));
        Some(Issue {
            at,
            day_end,
            has_only_date: offset.is_midnight(at),
        })
    }

    /// Builds the order from all its fields. An order that an earlier release entered keeps its
    /// bytes: 1.3.0 wrote the time of issue in UTC, and 1.4.0 left a message's kind of case
    /// unspecified. Both wrote all other times in UTC.
    fn finish(&self, filled: &Draft) -> Result<(Order, String), OrderRefusal> {
        let entered = self
            .arrival
            .as_ref()
            .and_then(|arrival| arrival.entered_order);
        let mut unspecified = Draft::default();
        if filled.stated("case_type").is_none() {
            imply(&mut unspecified, "case_type", CaseType::NotSpecified);
        }

        for mut earlier in [filled.clone(), filled.clone().with(&unspecified)] {
            earlier.adopt_offsets(std::iter::empty());
            for offset in [filled.issued_offset(), UtcOffset::default()] {
                earlier.set_issued_offset(offset);
                if let Ok((order, json)) = earlier.order()
                    && entered == Some(sha256(json.as_bytes()))
                {
                    return Ok((order, json));
                }
            }
        }

        filled.order()
    }

    /// Returns the registered authority that sent the order, if the mail server has verified that.
    pub(super) fn sender(&self) -> Option<&Name> {
        self.arrival.as_ref()?.sender.as_ref()
    }

    /// Returns whether the e-mail calls itself urgent, and the clerk has yet to say how urgent the
    /// unfinished order is. The form then suggests no urgency.
    pub(super) fn awaits_urgency(&self, status: &DraftStatus) -> bool {
        let is_stated = |stated: &Draft| stated.stated("priority").is_some();
        self.arrival
            .as_ref()
            .is_some_and(|arrival| arrival.announced_as_urgent == Some(true))
            && self.typed_text("priority").is_none()
            && !status.stated.as_ref().is_some_and(is_stated)
            && !self.missing(status).is_empty()
    }

    /// Returns the fields that are known from the way in which the order arrived.
    fn prefilled(&self) -> Draft {
        let mut draft = Draft::default();
        if let Some(sender) = self.sender() {
            draft
                .set("authority", sender.as_str())
                .expect("an order takes an authority's id");
        }
        draft
    }

    /// Returns the draft of a paper order, in which only the digest of its scans is known.
    fn scan_only(&self) -> Draft {
        let mut draft = Draft::default();
        if !self.files.is_empty() {
            let documents = attachments_digest(&self.files).to_string();
            draft
                .set("documents", &documents)
                .expect("an order takes a digest");
        }
        draft
    }

    /// Returns the text of the time zone field, unless it is empty.
    pub(super) fn typed_zone(&self) -> Option<&str> {
        self.typed_text(ZONE)
    }

    /// Returns the text of a form field, unless it is empty.
    pub(super) fn typed_text(&self, name: &str) -> Option<&str> {
        let (_, text) = self.typed.iter().find(|(key, _)| key == name)?;
        Some(text)
    }

    /// Parses the typed fields into a draft, and also returns the invalid fields with their errors.
    fn typed(&self, stated: &Draft) -> (Draft, Vec<(String, String)>) {
        let start = self
            .typed
            .iter()
            .find(|(key, _)| key == until::PERIOD_START)
            .map(|(_, text)| text.as_str())
            .or(stated.value(until::PERIOD_START))
            .and_then(until::parse_start);

        let mut draft = Draft::default();
        let mut wrong = Vec::new();
        let zone = self.zone();
        let awaits_meaning = |word| is_ambiguous(word, None) && self.meaning_of(word).is_none();
        if self.has_unread_zone() && !self.typed_zone().is_some_and(awaits_meaning) {
            wrong.push((ZONE.to_owned(), "not a time zone".to_owned()));
        }

        for (key, text) in self.typed.iter().filter(|(key, _)| !is_only_in_form(key)) {
            let is_local = matches!(input(key), Some(Input::Instant)) && until::is_local(text);
            for mut value in values(key, text, start) {
                if is_local && let Some(zone) = &zone {
                    let Some((local, instant)) = until::parse_start(value.trim_end_matches('Z'))
                        .and_then(|local| Some((local, zone.instant(local)?)))
                    else {
                        wrong.push((
                            key.clone(),
                            "a clock change skipped or repeated this time".to_owned(),
                        ));
                        continue;
                    };
                    value = UtcOffset::between(local, instant).format(instant);
                    value = value.replace('Z', "+00:00");
                }

                if let Err(error) = draft.set(key, &value) {
                    wrong.push((key.clone(), error.to_string()));
                }
            }
        }

        (draft, wrong)
    }

    /// Returns the order's fields that are still missing. An order to preserve records needs fewer
    /// than an order to disclose them.
    pub(super) fn missing(&self, status: &DraftStatus) -> Vec<Missing> {
        let mut missing = status.filled.missing();
        missing.retain(|gap| !self.is_preservation() || preservation::FIELDS.contains(&gap.field));
        missing
    }

    /// Returns the order in the form that the desk accepts, or `None` if it is not complete.
    pub(super) fn package(&self) -> Option<OrderPackage> {
        if let Source::Own(package) = &*self.source {
            return Some(package.clone());
        }
        let (_, order) = self.status().order?.ok()?;
        Some(OrderPackage {
            order,
            ..OrderPackage::default()
        })
    }

    /// Returns the texts of the search result files for one jurisdiction.
    pub(super) fn found_in(&self, jurisdiction: Jurisdiction) -> Vec<String> {
        self.found
            .iter()
            .filter(|(searched, _)| *searched == jurisdiction)
            .map(|(_, file)| file.clone())
            .collect()
    }

    /// Returns the files of one jurisdiction, followed by those with which they are compared. A
    /// preservation compares none, because it covers the best matches of each.
    pub(super) fn found_for(&self, jurisdiction: Jurisdiction) -> Vec<String> {
        let others = self
            .found
            .iter()
            .filter(|(searched, _)| *searched != jurisdiction && !self.is_preservation());
        let mut files = self.found_in(jurisdiction);
        files.extend(others.map(|(_, file)| file.clone()));
        files
    }

    /// Returns whether a search that was entered for `searched` serves the order as it is typed
    /// now.
    pub(super) fn is_served_by(&self, searched: &Order) -> bool {
        let status = self.status();
        status
            .whole()
            .is_some_and(|typed| is_same_search(searched, typed))
    }

    /// Returns whether the authority asks for records to be preserved rather than disclosed.
    pub(super) fn is_preservation(&self) -> bool {
        match self.typed.iter().find(|(key, _)| key == AIM) {
            Some((_, aim)) => aim == PRESERVE,
            None => {
                matches!(&*self.source, Source::Received(received) if received.aim == Aim::Preserve)
            }
        }
    }
}

/// Splits a form field's text into its values: none, one, or one per line for a list field.
/// `start` is the start of the order's period.
fn values(key: &str, text: &str, start: Option<Timestamp>) -> Vec<String> {
    let own_start = if key == until::PERIOD_END {
        start
    } else {
        None
    };
    if until::FIELDS.contains(&key)
        && let Some(end) = until::parse_end(text, own_start)
    {
        return vec![end.to_string()];
    }

    let is_given = |value: &&str| !value.is_empty();
    match input(key) {
        Some(Input::Texts) => text
            .lines()
            .map(str::trim)
            .filter(is_given)
            .map(str::to_owned)
            .collect(),
        // Browsers submit a time without an offset. It is in UTC unless the form has a zone.
        Some(Input::Instant) if matches!(text.len(), 16 | 19) && !text.ends_with('Z') => {
            vec![format!("{text}Z")]
        }
        _ => Some(text.trim())
            .filter(is_given)
            .map(str::to_owned)
            .into_iter()
            .collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pages::desk::tests::FORM;

    fn pairs(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
        let owned = |(key, value): &(&str, &str)| ((*key).to_owned(), (*value).to_owned());
        pairs.iter().map(owned).collect()
    }

    /// The fields of the sample order, as a clerk would type them from paper.
    const TYPED: [(&str, &str); 22] = [
        ("forum", "DE"),
        ("instrument", "european-production-order"),
        ("legal_basis", "Regulation (EU) 2023/1543"),
        ("authority", "amtsgericht-berlin"),
        ("officer", "officer-amtsgericht-berlin"),
        ("issuer", "court"),
        ("reference", "2026/4711"),
        ("offence.code", "fraud"),
        ("offence.label", "sold goods that never existed"),
        ("offence.maximum_years", "5"),
        ("case_type", "fraud"),
        ("subject_role", "suspect"),
        ("terms_violation", "true"),
        ("priority", "routine"),
        ("issued_at", "2026-11-23T09:00"),
        ("valid_from", "2026-11-23T09:00"),
        ("valid_until", "2026-12-23T09:00"),
        ("scope.subjects", "account-4711\r\n\r\naccount-4712\r\n"),
        ("scope.kinds", "ip"),
        ("scope.purpose", "history"),
        ("scope.from", "2026-11-20T18:00"),
        ("scope.to", "2026-11-20T19:00"),
    ];

    #[test]
    fn a_paper_that_was_typed_in_is_an_order() {
        let mut draft = OrderDraft {
            files: vec![Digest([1; 32])],
            ..OrderDraft::default()
        };
        let status = draft.status();
        assert!(status.order.is_none() && status.filled.missing().len() > 15);

        draft.typed = pairs(&TYPED);
        let status = draft.status();
        assert_eq!(status.wrong, []);

        let (order, json) = status.order.expect("whole").expect("accepted");
        assert_eq!(order.scope.subjects, ["account-4711", "account-4712"]);
        assert_eq!(order.documents, attachments_digest(&draft.files));
        assert_eq!(Order::parse(&json), Ok(order));

        draft
            .typed
            .push(("scope.to".to_owned(), "tomorrow".to_owned()));

        let status = draft.status();
        assert!(status.order.is_none());
        assert_eq!(status.wrong[0].0, "scope.to");
    }

    #[test]
    fn the_kind_of_case_follows_from_the_offence_unless_it_is_typed() {
        for (typed, kind) in [
            (&[("offence.code", "fraud")][..], Some("fraud")),
            (&[("offence.code", "terrorist-offence")], Some("terrorism")),
            (&[("offence.code", "insult")], None),
            (
                &[("offence.code", "other"), ("case_type", "theft")],
                Some("theft"),
            ),
        ] {
            let draft = OrderDraft {
                typed: pairs(typed),
                ..OrderDraft::default()
            };
            assert_eq!(draft.status().filled.value("case_type"), kind);
        }
    }

    #[test]
    fn an_order_for_the_last_address_needs_no_period_and_may_have_only_a_date() {
        let order = |further: &[(&str, &str)]| {
            let mut typed = pairs(&TYPED);
            typed.retain(|(key, _)| {
                !["issued_at", "scope.from", "scope.to"].contains(&key.as_str())
            });
            typed.extend(pairs(further));

            let draft = OrderDraft {
                files: vec![Digest([1; 32])],
                typed,
                ..OrderDraft::default()
            };
            draft.status().order.expect("whole").expect("accepted")
        };

        for (issued, day_end) in [
            ("2026-11-23T09:00", None),
            ("2026-11-23T00:00", Some("2026-11-23T23:00:00Z")),
            ("2026-11-23T00:00:00+05:30", Some("2026-11-23T18:30:00Z")),
            ("2026-11-23T19:00:00-05:00", None),
        ] {
            let (order, _) = order(&[
                (ZONE, "Europe/Berlin"),
                ("issued_at", issued),
                (LAST_ADDRESS, "true"),
            ]);
            let end = order.scope.last_address.expect("a cut-off").day_end();
            assert_eq!(end.map(|end| end.to_string()).as_deref(), day_end);
        }

        let [issued, from, to] = [TYPED[14], TYPED[20], TYPED[21]];
        let (_, declined) = order(&[issued, from, to, (LAST_ADDRESS, "false")]);
        assert_eq!(declined, order(&[issued, from, to]).1);
    }

    #[test]
    fn a_typed_order_keeps_its_own_date() {
        for (zone, time, shown) in [
            (
                "Europe/Berlin",
                "2026-11-23T00:00",
                "23 Nov 2026 (UTC+01:00)",
            ),
            ("Pacific/Auckland", "2026-11-23", "23 Nov 2026 (UTC+13:00)"),
            ("PST", "2026-11-23T17:30", "23 Nov 2026, 17:30 UTC-08:00"),
        ] {
            let mut typed = pairs(&TYPED);
            typed.retain(|(key, _)| key != "issued_at");
            typed.extend(pairs(&[(ZONE, zone), ("issued_at", time)]));

            let draft = OrderDraft {
                files: vec![Digest([1; 32])],
                typed,
                ..OrderDraft::default()
            };
            let (order, _) = draft.status().order.expect("whole").expect("accepted");
            let english = bailiwick_answer::Language::English;
            let value =
                crate::pages::case::facts::issued(english, order.issued_at, order.issued_offset);
            assert_eq!(value.text, shown);
        }
    }

    #[test]
    fn an_order_until_23_59_includes_that_minute() {
        let mut typed = pairs(&TYPED);
        typed.retain(|(key, _)| !until::FIELDS.contains(&key.as_str()));
        typed.extend(pairs(&until::FIELDS.map(|key| (key, "2026-12-31T23:59"))));

        let draft = OrderDraft {
            files: vec![Digest([1; 32])],
            typed,
            ..OrderDraft::default()
        };
        let (order, _) = draft.status().order.expect("whole").expect("accepted");
        let midnight = Timestamp::parse_rfc3339("2027-01-01T00:00:00Z").ok();
        assert_eq!(
            [
                Some(order.scope.to),
                Some(order.valid_until),
                order.gag_until
            ],
            [midnight; 3]
        );
    }

    #[test]
    fn times_are_read_in_the_zone_of_the_order() {
        let mut typed = pairs(&TYPED);
        typed.retain(|(key, _)| ![SUBJECTS, "scope.from", "scope.to"].contains(&key.as_str()));
        typed.extend(pairs(&[
            (ZONE, "Europe/Berlin"),
            (
                SUBJECTS,
                "0171 3920077\n203.0.113.70, Port 52002, 21:14:50\nada\n203.0.113.70:443",
            ),
            ("scope.from", "2026-11-20T21:14:30"),
            ("scope.to", "2026-11-20"),
        ]));

        let draft = OrderDraft {
            files: vec![Digest([1; 32])],
            typed,
            ..OrderDraft::default()
        };
        let status = draft.status();
        let reading = status.targets[1].explanation(bailiwick_answer::Language::English);
        assert!(
            reading
                .expect("an address")
                .contains("2026-11-20 20:14:50 (UTC)")
        );

        let (order, _) = status.order.expect("whole").expect("accepted");
        assert_eq!(
            order.scope.subjects,
            ["+491713920077", "203.0.113.70", "ada"]
        );

        let uses: Vec<_> = order
            .scope
            .connections
            .iter()
            .map(|used| (used.port, used.at))
            .collect();

        let at = Timestamp::parse_rfc3339("2026-11-20T20:14:50Z").ok();
        assert_eq!(uses, [(Some(52002), at), (Some(443), None)]);
        assert_eq!(order.scope.from.to_string(), "2026-11-20T20:14:30Z");
        assert_eq!(order.scope.to.to_string(), "2026-11-20T23:00:00Z");
    }

    #[test]
    fn a_message_without_a_kind_of_case_takes_it_from_the_offence() {
        use crate::pages::desk::fields::OrderForm;

        let received = bailiwick_order_files::read(FORM.as_bytes()).expect("a form");
        let policy = include_str!("../../../../../../config/policies/EU.toml");
        let mut draft = OrderDraft {
            source: Arc::new(Source::from_received(received)),
            files: vec![Digest([1; 32])],
            lists: Arc::new(Lists {
                policy: bailiwick_policy::Policy::parse(policy).ok(),
                ..Lists::default()
            }),
            ..OrderDraft::default()
        };

        // A browser would send a prefilled kind back as if the clerk had typed it.
        for (offence, kind, is_asked) in [
            (None, "not-specified", false),
            (Some("insult"), "not-specified", true),
            (Some("hate-speech"), "hate-speech", false),
        ] {
            draft.typed = pairs(offence.map(|code| ("offence.code", code)).as_slice());
            let status = draft.status();
            assert_eq!(status.filled.value("case_type"), Some(kind));

            let form = OrderForm {
                language: bailiwick_answer::Language::English,
                draft: &draft,
                status: &status,
            };
            let fields = form.fields();
            assert_eq!(
                fields.iter().any(|field| field.name == "case_type"),
                is_asked
            );
        }

        // An order that 1.4.0 entered keeps its text.
        draft.typed.extend(pairs(&[TYPED[4], TYPED[8], TYPED[12]]));
        let text = |draft: &OrderDraft| draft.package().expect("whole").order;
        let old = text(&draft).replace(r#"type": "hate-speech"#, r#"type": "not-specified"#);
        assert_ne!(old, text(&draft));

        let now = clock::now().into();
        let mut arrival = ArrivalDetail::new(Digest([1; 32]), String::new(), now, now, Vec::new());
        arrival.entered_order = Some(sha256(old.as_bytes()));
        draft.arrival = Some(arrival);
        assert_eq!(text(&draft), old);
    }

    #[test]
    fn a_message_is_kept_without_its_documents() {
        let received = bailiwick_order_files::read(FORM.as_bytes()).expect("a form");
        let Source::Received(kept) = Source::from_received(received) else {
            panic!("it was received");
        };

        assert!(
            kept.documents
                .iter()
                .all(|document| document.contents.is_empty())
        );

        let draft = OrderDraft {
            source: Arc::new(Source::Received(kept)),
            ..OrderDraft::default()
        };
        let missing = draft.status().filled.missing();
        let is_missing = |field| missing.iter().any(|gap| gap.field == field);
        assert!(is_missing("officer") && !is_missing("forum"));
    }
}
