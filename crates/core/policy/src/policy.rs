//! Parses a policy: one TOML file for each jurisdiction and version. Unknown keys, unknown rules
//! and quorums below two are rejected. An empty list permits nothing.
//!
//! ```text
//! jurisdiction = "FR"
//! version = 1
//! in_force = "2026-01-01T00:00:00Z"
//! illustrative = "not legal advice"
//! sources = ["..."]
//! rules = ["R14", "R15", "R16", "R17", "R26", "R28", "R29", "R30"]
//! kinds = ["phone", "ip"]
//! [quorum]   workflow = 2              legal-review = 2
//! [limits]   max_subjects = 5          max_window_minutes = 525600     max_records = 10000
//! [reach]    forums = ["FR"]           authorities = ["tribunal-paris"]
//!            registered = { FR = ["court", "prosecutor"] }   european = ["NL"]
//! [search]   kinds = ["phone", "ip"]   max_minutes = 10          max_people = 1
//! ```
//! Without `[search]`, an order must name accounts. The digest is `H("policy", the file's bytes)`.
//! [`crate::retention`] describes `[retention]`, and [`crate::law`] lists the additional sections
//! of a policy with instruments.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::limits::{SCOPE_LINES, SELECTION_RECORDS, TEXT_BYTES};
use bailiwick_types::{Category, Digest, Jurisdiction, Name, Role, Slot, Timestamp};
use serde::Deserialize;

use crate::european::check_european;
use crate::law::{Instrument, Intake, Law, Notice, Preservation, Report, Safeguards};
use crate::order::Order;
use crate::retention::Retention;
use crate::rule::RuleId;
use crate::vocabulary::{DataCategory, Extent, IssuerKind};

/// The maximum size of a policy file in bytes. It leaves ample room for 256 authorities with
/// 64-character names, and for the sources.
pub const POLICY_BYTES: usize = 64 * 1024;

/// The upper bound for `search.max_people`, the number of subjects that one phone number or IP
/// address may match. Thousands of users can share an address.
pub const SEARCH_PEOPLE: u32 = 16;
/// The default for `search.max_people`. An order normally concerns one person.
const SEARCH_PEOPLE_DEFAULT: u32 = 1;

/// The number of approvals that a request needs from each committee.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Quorum {
    /// The quorum of the workflow committee, from 2 to 7.
    pub workflow: u8,
    /// The quorum of the legal-review committee, from 2 to 7.
    pub legal_review: u8,
    /// The quorum of the rights panel, from 2 to 7. If absent, a request that needs the panel is
    /// never disclosed.
    pub rights_panel: Option<u8>,
}

impl Quorum {
    /// Returns the quorum of a committee.
    pub fn of(&self, role: Role) -> u8 {
        match role {
            Role::Workflow => self.workflow,
            Role::LegalReview => self.legal_review,
        }
    }

    /// Returns whether the quorums of both committees, and of the rights panel if set, are between
    /// 2 and 7. A quorum of 0 or 1 is never valid.
    pub fn is_quorum(&self) -> bool {
        let bounds = 2..=Slot::LIMIT;
        bounds.contains(&self.workflow)
            && bounds.contains(&self.legal_review)
            && self
                .rights_panel
                .is_none_or(|panel| bounds.contains(&panel))
    }
}

/// Upper bounds on the size of one request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Limits {
    /// The maximum number of distinct subjects.
    pub max_subjects: u32,
    /// The maximum window of one scope line, in minutes.
    pub max_window_minutes: u32,
    /// The maximum number of records that one request may disclose.
    pub max_records: u32,
    /// The longest window of IP records that still counts as identification, in minutes. A longer
    /// one is a history, and a request for it with the purpose `identify` is flagged for the
    /// reviewers. Defaults to `max_window_minutes`.
    pub max_identify_minutes: Option<u32>,
    /// The category of an account's last IP address, however old it is: `identification` or
    /// `traffic`. Without it, an order for the last address is refused.
    pub last_address: Option<DataCategory>,
}

/// The states and authorities that may ask for records. An empty list allows none.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reach {
    /// Forums whose orders reach this custody jurisdiction directly.
    pub forums: BTreeSet<Jurisdiction>,
    /// States whose [European orders](crate::european) reach this jurisdiction directly. They need
    /// no policy of their own.
    #[serde(default)]
    pub european: BTreeSet<Jurisdiction>,
    /// Authorities that may ask.
    pub authorities: BTreeSet<Name>,
    /// Forums whose orders are never answered, not even through mutual legal assistance. A forum in
    /// no list is referred to mutual legal assistance.
    #[serde(default)]
    pub never: BTreeSet<Jurisdiction>,
    /// For each state, the kinds of registered authority that may ask without being listed in
    /// `authorities`.
    #[serde(default)]
    pub registered: BTreeMap<Jurisdiction, BTreeSet<IssuerKind>>,
}

impl Reach {
    /// Returns whether an authority of this state and kind may ask once it is registered. The
    /// authority for drills must always be listed.
    pub fn admits(&self, authority: &Name, forum: Jurisdiction, kind: IssuerKind) -> bool {
        authority.as_str() != DRILL
            && self
                .registered
                .get(&forum)
                .is_some_and(|kinds| kinds.contains(&kind))
    }
}

/// The terms for searches, which find the subjects behind a phone number or IP address that an
/// order names instead of an account.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Search {
    /// The kinds of identifier that may be searched for, at least one.
    pub kinds: BTreeSet<Category>,
    /// The maximum window of a search for an IP address, in minutes. A longer window matches more
    /// users. This does not limit a search for a phone number, which may cover all stored records.
    pub max_minutes: u32,
    /// The maximum number of subjects that one phone number or IP address may match in the request
    /// that follows a search, from 1 to [`SEARCH_PEOPLE`].
    #[serde(default = "default_people")]
    pub max_people: u32,
}

fn default_people() -> u32 {
    SEARCH_PEOPLE_DEFAULT
}

/// One jurisdiction's validated policy. It can be created only by [`Policy::parse`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Policy {
    /// The parsed file, minus the sections that were moved into `law`.
    file: PolicyFile,
    in_force: Timestamp,
    rules: BTreeSet<RuleId>,
    law: Option<Law>,
    digest: Digest,
}

/// The raw contents of a policy file.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PolicyFile {
    jurisdiction: Jurisdiction,
    family: Option<String>,
    version: u32,
    in_force: String,
    illustrative: Option<String>,
    sources: Vec<String>,
    rules: Vec<String>,
    kinds: BTreeSet<Category>,
    pub(crate) quorum: Quorum,
    limits: Limits,
    reach: Reach,
    search: Option<Search>,
    #[serde(default)]
    unverified: BTreeSet<String>,
    pub(crate) intake: Option<Intake>,
    #[serde(default)]
    pub(crate) instruments: BTreeMap<Name, Instrument>,
    pub(crate) preservation: Option<Preservation>,
    pub(crate) safeguards: Option<Safeguards>,
    pub(crate) notice: Option<Notice>,
    pub(crate) retention: Option<Retention>,
    pub(crate) report: Option<Report>,
}

/// The reason why a policy file is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyError {
    /// The file is longer than [`POLICY_BYTES`].
    #[error("policy: {0} bytes are too many for a policy file")]
    TooLong(usize),
    /// The file is not TOML, or a field is missing, unknown or of the wrong type.
    #[error("policy: {0}")]
    Form(String),
    /// A field's value is not allowed.
    #[error("policy field {field}: {reason}")]
    Field {
        /// The field's path.
        field: &'static str,
        /// The problem with the field's value.
        reason: String,
    },
}

impl Policy {
    /// Parses a policy file.
    ///
    /// # Errors
    /// [`PolicyError`] names the field and the reason.
    pub fn parse(text: &str) -> Result<Self, PolicyError> {
        if text.len() > POLICY_BYTES {
            return Err(PolicyError::TooLong(text.len()));
        }

        let mut file: PolicyFile = toml::from_str(text)
            .map_err(|error| PolicyError::Form(describe_toml_error(text, &error)))?;
        let in_force = Timestamp::parse_rfc3339(&file.in_force)
            .map_err(|error| field("in_force", error.to_string()))?;
        check_texts(&file)?;
        if !file.quorum.is_quorum() {
            return Err(field("quorum", "each role must need 2 to 7 approvals"));
        }

        check_limits(&file.limits)?;
        check_reach(&file.reach)?;
        if let Some(search) = &file.search {
            check_search(search, &file.limits)?;
        }

        if let Some(retention) = &file.retention {
            retention.check()?;
        }

        check_unverified(text, &file.unverified)?;
        let law = Law::from_sections(&mut file)?;
        check_european(&file.reach, law.as_ref())?;
        if law.is_none() && !file.reach.registered.is_empty() {
            let reason =
                "needs [instruments], without which no order is compared with the register";
            return Err(field("reach.registered", reason));
        }
        if law.is_some() && file.limits.max_identify_minutes.is_none() {
            let reason = "missing beside [instruments]: it separates identification from traffic";
            return Err(field("limits.max_identify_minutes", reason));
        }

        Ok(Self {
            in_force,
            rules: parse_rules(&file.rules)?,
            law,
            digest: policy_digest(text),
            file,
        })
    }

    /// Returns the jurisdiction that this policy governs.
    pub fn jurisdiction(&self) -> Jurisdiction {
        self.file.jurisdiction
    }

    /// Returns the family of instruments that the policy belongs to, such as `EU`, if any.
    pub fn family(&self) -> Option<&str> {
        self.file.family.as_deref()
    }

    /// Returns the policy's version number, which starts at 1.
    pub fn version(&self) -> u32 {
        self.file.version
    }

    /// Returns the instant at which the policy comes into force.
    pub fn in_force(&self) -> Timestamp {
        self.in_force
    }

    /// Returns the disclaimer that the policy is only an example, if it has one.
    pub fn illustrative(&self) -> Option<&str> {
        self.file.illustrative.as_deref()
    }

    /// Returns the legal sources on which the policy is based.
    pub fn sources(&self) -> &[String] {
        &self.file.sources
    }

    /// Returns the enabled rules. If there are none, no request is permitted.
    pub fn rules(&self) -> &BTreeSet<RuleId> {
        &self.rules
    }

    /// Returns the kinds of records that may be requested. If empty, none may.
    pub fn kinds(&self) -> &BTreeSet<Category> {
        &self.file.kinds
    }

    /// Returns the quorums of the committees and the rights panel.
    pub fn quorum(&self) -> Quorum {
        self.file.quorum
    }

    /// Returns the upper bounds on the size of a request.
    pub fn limits(&self) -> &Limits {
        &self.file.limits
    }

    /// Returns the states and authorities that may ask for records.
    pub fn reach(&self) -> &Reach {
        &self.file.reach
    }

    /// Returns the terms for searches by phone number or IP address, or `None` if they are not
    /// allowed.
    pub fn search(&self) -> Option<&Search> {
        self.file.search.as_ref()
    }

    /// Returns whether a search for an identifier of this kind is allowed.
    pub fn allows_search(&self, kind: Category) -> bool {
        self.file
            .search
            .as_ref()
            .is_some_and(|search| search.kinds.contains(&kind))
    }

    /// Returns how long records are kept, or `None` if they stay until their keys are destroyed.
    pub fn retention(&self) -> Option<Retention> {
        self.file.retention
    }

    /// Returns the instruments and their accompanying sections, or `None` if the policy checks only
    /// scope and quorums.
    pub fn law(&self) -> Option<&Law> {
        self.law.as_ref()
    }

    /// Returns the paths of the fields that the author marked as based on unverified facts, such as
    /// `instruments.requisition.traffic.deadline_hours`.
    pub fn unverified(&self) -> &BTreeSet<String> {
        &self.file.unverified
    }

    /// Returns the longest window that counts as identification, in minutes. A longer window is a
    /// history.
    pub fn identify_minutes(&self) -> u32 {
        let limits = &self.file.limits;
        limits
            .max_identify_minutes
            .unwrap_or(limits.max_window_minutes)
    }

    /// Returns the legal category of the data that a request asks for.
    pub fn category_of(&self, request: &DisclosureRequest, order: Option<&Order>) -> DataCategory {
        let is_for_last_address = request.asks_for_last_address()
            || order.is_some_and(|order| order.scope.last_address.is_some());
        let identify_minutes = match self.file.limits.last_address {
            _ if order.is_some_and(|order| order.scope.extent == Extent::All) => 0,
            _ if !is_for_last_address => self.identify_minutes(),
            Some(DataCategory::Identification) => u32::MAX,
            _ => 0,
        };
        DataCategory::of_request(request, order, identify_minutes)
    }

    /// Returns the policy's digest, `H("policy", the file's bytes as read)`.
    pub fn digest(&self) -> Digest {
        self.digest
    }

    /// Returns a copy that is in force no later than `instant`, so that a draft can be tested
    /// against past requests.
    #[cfg(feature = "full")]
    pub(crate) fn as_in_force_by(&self, instant: Timestamp) -> Self {
        Self {
            in_force: self.in_force.min(instant),
            ..self.clone()
        }
    }

    /// Returns a copy with a different quorum and rules. Tests use it to show that evaluation also
    /// denies under policies that [`Policy::parse`] would reject.
    #[cfg(test)]
    pub(crate) fn with(&self, quorum: Quorum, rules: &[RuleId]) -> Self {
        let mut policy = self.clone();
        policy.file.quorum = quorum;
        policy.rules = rules.iter().copied().collect();
        policy
    }
}

/// Computes the digest of a policy file, `H("policy", bytes)`.
pub fn policy_digest(text: &str) -> Digest {
    hash(HashTag::Policy, |e| {
        e.bytes(text.as_bytes());
    })
}

fn check_texts(file: &PolicyFile) -> Result<(), PolicyError> {
    if file.version == 0 {
        return Err(field("version", "must be at least 1"));
    }
    let long = |text: &String| text.trim().is_empty() || text.len() > TEXT_BYTES;
    if file.illustrative.as_ref().is_some_and(long) {
        return Err(field("illustrative", "empty or too long"));
    }
    if file.family.as_ref().is_some_and(long) {
        return Err(field("family", "empty or too long"));
    }
    if file.sources.iter().any(long) {
        return Err(field("sources", "a text is empty or too long"));
    }
    Ok(())
}

fn check_limits(limits: &Limits) -> Result<(), PolicyError> {
    let lines = SCOPE_LINES as u32;
    if limits.max_subjects == 0 || limits.max_subjects > lines {
        return Err(field(
            "limits.max_subjects",
            format!("must be 1 to {lines}"),
        ));
    }

    if limits.max_window_minutes == 0 {
        return Err(field("limits.max_window_minutes", "must be at least 1"));
    }

    if limits.last_address == Some(DataCategory::Subscriber) {
        return Err(field(
            "limits.last_address",
            "must be identification or traffic",
        ));
    }

    if limits.max_records == 0 || limits.max_records > SELECTION_RECORDS {
        let reason = format!("must be 1 to {SELECTION_RECORDS}");
        return Err(field("limits.max_records", reason));
    }

    Ok(())
}

fn check_reach(reach: &Reach) -> Result<(), PolicyError> {
    for (forum, kinds) in &reach.registered {
        let reason = if kinds.is_empty() {
            "has no kind of authority"
        } else if reach.never.contains(forum) {
            "is listed in `never` too"
        } else {
            continue;
        };
        return Err(field("reach.registered", format!("{forum} {reason}")));
    }

    match reach.forums.intersection(&reach.never).next() {
        Some(both) => Err(field(
            "reach.never",
            format!("{both} is listed in `forums` too"),
        )),
        None => Ok(()),
    }
}

fn check_search(search: &Search, limits: &Limits) -> Result<(), PolicyError> {
    if search.kinds.is_empty() {
        return Err(field(
            "search.kinds",
            "empty: to allow no searches, leave [search] out",
        ));
    }

    if search.max_minutes == 0 {
        return Err(field("search.max_minutes", "must be at least 1"));
    }
    if search.max_minutes > limits.max_window_minutes {
        let reason = "more than limits.max_window_minutes";
        return Err(field("search.max_minutes", reason));
    }

    if (1..=SEARCH_PEOPLE).contains(&search.max_people) {
        Ok(())
    } else {
        Err(field(
            "search.max_people",
            format!("must be 1 to {SEARCH_PEOPLE}"),
        ))
    }
}

/// Checks that each path in `unverified` exists in the file. A wrong path would leave the intended
/// field unmarked.
fn check_unverified(text: &str, paths: &BTreeSet<String>) -> Result<(), PolicyError> {
    if paths.is_empty() {
        return Ok(());
    }

    let root: toml::Table = text
        .parse()
        .map_err(|error| PolicyError::Form(describe_toml_error(text, &error)))?;
    for path in paths {
        let mut keys = path.split('.');
        let first = keys.next().and_then(|key| root.get(key));
        if keys.fold(first, |value, key| value?.get(key)).is_none() {
            return Err(field(
                "unverified",
                format!("this file has no field {path:?}"),
            ));
        }
    }

    Ok(())
}

fn parse_rules(texts: &[String]) -> Result<BTreeSet<RuleId>, PolicyError> {
    let mut rules = BTreeSet::new();
    for text in texts {
        let rule: RuleId = text
            .parse()
            .map_err(|error| field("rules", format!("{text:?} is {error}")))?;
        if !rules.insert(rule) {
            return Err(field("rules", format!("{rule} is listed twice")));
        }
    }
    Ok(rules)
}

pub(crate) fn field(field: &'static str, reason: impl Into<String>) -> PolicyError {
    let reason = reason.into();
    PolicyError::Field { field, reason }
}

/// Formats a TOML error on one line, with the line number and field but without the parser's source
/// excerpt.
pub fn describe_toml_error(text: &str, error: &toml::de::Error) -> String {
    let reason = error.message().replace('\n', " ");
    let Some(span) = error.span() else {
        return reason;
    };
    let (Some(before), Some(at)) = (text.get(..span.start), text.get(span)) else {
        return reason;
    };

    let line = before.matches('\n').count() + 1;
    let begun = before.rsplit('\n').next().unwrap_or(before);
    let key_byte = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.');

    // The error's span is either a value, which follows its key and `=`, or a key.
    let field = match begun.rsplit_once('=') {
        Some((left, _)) => {
            let left = left.trim_end();
            left.rsplit(|c| !key_byte(c)).next().unwrap_or(left)
        }
        None if at.chars().all(key_byte) => at,
        None => "",
    };

    if field.is_empty() {
        format!("line {line}: {reason}")
    } else {
        format!("line {line}, field {field}: {reason}")
    }
}
