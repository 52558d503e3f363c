//! The sections of a policy that describe the law: who may order which category of data with which
//! instrument, the deadlines, and the safeguards for the subject. A policy without them checks only
//! scope and quorums. A policy that has instruments must have all of these sections.
//!
//! ```text
//! [intake]            correct_within_hours  emergencies_per_officer_day
//! [instruments.NAME]  label channel route legal_bases reach informs accepts_seals accepts_call_backs
//!                     emergency_by_seal emergency_by_call_back emergency_for_victims offices
//! [instruments.NAME.subscriber|identification|traffic]
//!                     kinds purposes issuers validated_others minimum_offence_years
//!                     listed_offences deadline_hours emergency_hours validate_within_hours
//!                     max_subjects max_window_minutes
//! [instruments.NAME.CATEGORY.notify]   by confirmations window_hours objection_hours
//! [preservation]      initial_days extension_days extensions quorum
//! [safeguards]        escalate_every_case escalate_case_types speech_offences refused_offences
//!                     dual_criminality require_suspect require_terms_violation
//! [notice]            inform_subject gag_max_days
//! [report]            band suppress_below
//! ```
//! Periods run from the log time of receipt, except that those of `notify` run from the
//! notification if the provider sends it. The deadline for the decision and the enforcing
//! authority's window count from the order's [arrival](crate::arrival). A number that grants a
//! permission must not be zero.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::SUBJECT_ACCESS;
use bailiwick_types::limits::{SCOPE_LINES, TEXT_BYTES};
use bailiwick_types::{Category, Jurisdiction, Name, Slot};
use serde::Deserialize;

use crate::policy::{PolicyError, PolicyFile, field};
use crate::vocabulary::{CaseType, DataCategory, IssuerKind, Party, Route};

/// The maximum number of instruments in a policy.
pub const INSTRUMENTS: usize = 32;
/// The longest period that a policy may set, in hours. It is ten years, so that timestamps never
/// overflow.
pub const PERIOD_HOURS: u32 = 24 * 3660;

/// The `[intake]` section: limits on corrections and emergencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Intake {
    /// An incomplete request lapses when it is not corrected within this many hours.
    pub correct_within_hours: u32,
    /// The maximum number of emergency orders that one officer may send per UTC day. It also
    /// limits each authority's emergency orders that no officer signed.
    pub emergencies_per_officer_day: u32,
}

/// The terms for notifying the enforcing authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Notify {
    /// The party that notifies the enforcing authority. By default that is the provider, and the
    /// review waits for the answer. If it is the issuing authority, the notification is sent with
    /// the order: all periods run from receipt, the review goes ahead, and only the release waits.
    #[serde(default)]
    pub by: Party,
    /// The number of people who must state that the enforcing authority has cleared the request,
    /// not counting the person who notified it. Defaults to one, or to two if the issuing authority
    /// notifies.
    confirmations: Option<u8>,
    /// How many hours the request waits for the enforcing authority, unless that clears it earlier.
    pub window_hours: u32,
    /// How many hours after its notification the enforcing authority may object to an emergency,
    /// which does not wait for it.
    pub objection_hours: u32,
}

impl Notify {
    /// Returns how many people must state that the enforcing authority has cleared a request.
    pub fn confirmations(&self) -> u8 {
        self.confirmations.unwrap_or(self.fewest_confirmations())
    }

    /// Returns the minimum number of people who must confirm that the enforcing authority has
    /// cleared a request. Two people must vouch for its answer, and a caseworker who notified it
    /// counts as one of them.
    fn fewest_confirmations(&self) -> u8 {
        match self.by {
            Party::Provider => 1,
            Party::IssuingAuthority => 2,
        }
    }
}

/// The conditions under which an instrument may ask for one category of data.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CategoryTerms {
    /// The kinds of records that may be requested. If empty, none may.
    pub kinds: BTreeSet<Category>,
    /// The purposes that may be stated. If empty, none may.
    pub purposes: BTreeSet<Purpose>,
    /// The kinds of authority that may issue the order without validation. If empty, none may.
    pub issuers: BTreeSet<IssuerKind>,
    /// Whether other authorities may issue the order if one of `issuers` validates it.
    pub validated_others: bool,
    /// The lower limit for the offence's maximum sentence, in years. If absent, any offence
    /// qualifies.
    pub minimum_offence_years: Option<u32>,
    /// The offences that are exempt from the minimum sentence and from dual criminality.
    #[serde(default)]
    pub listed_offences: BTreeSet<Name>,
    /// The terms for notifying the enforcing authority. If absent, it is not notified.
    pub notify: Option<Notify>,
    /// The decision is due this many hours after receipt.
    pub deadline_hours: u32,
    /// In an emergency, the decision is due this many hours after receipt. If absent, this category
    /// allows no emergencies.
    pub emergency_hours: Option<u32>,
    /// The number of hours after receipt within which an emergency order must be validated, or else
    /// be recalled. If absent, an unvalidated order is refused even in an emergency.
    pub validate_within_hours: Option<u32>,
    /// The maximum number of distinct subjects.
    pub max_subjects: u32,
    /// The maximum window of one scope line, in minutes.
    pub max_window_minutes: u32,
}

/// A type of order that a forum's law provides for.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Instrument {
    /// The instrument's display name.
    pub label: String,
    /// A description of how such orders arrive.
    pub channel: String,
    /// Whether such orders come directly, or through mutual legal assistance.
    pub route: Route,
    /// The legal provisions of which an order must cite at least one. If empty, no order qualifies.
    pub legal_bases: BTreeSet<String>,
    /// The custody jurisdictions that the instrument claims to reach directly. If empty, it reaches
    /// none.
    pub reach: BTreeSet<Jurisdiction>,
    /// The party that informs the subject of a disclosure. If absent, `notice.inform_subject`
    /// decides.
    pub informs: Option<Party>,
    /// Whether the authority's electronic signature or seal on one of the order's files can replace
    /// the officer's signature. Defaults to `false`.
    #[serde(default)]
    pub accepts_seals: bool,
    /// Whether a call-back can replace the officer's signature. The clerk then signs the
    /// transcription of the original, and a second person calls the authority and signs a statement
    /// of the call. Defaults to `false`.
    #[serde(default)]
    pub accepts_call_backs: bool,
    /// Whether a seal is accepted in an emergency too, together with a call-back. It needs
    /// `accepts_seals`, and defaults to `false`.
    #[serde(default)]
    pub emergency_by_seal: bool,
    /// Whether a call-back is accepted in an emergency too, if the rights panel clears the request.
    /// It needs `accepts_call_backs` and a rights panel, and defaults to `false`.
    #[serde(default)]
    pub emergency_by_call_back: bool,
    /// Whether an emergency about a victim needs neither an offence nor a breach of the terms of
    /// service, if the rights panel clears it. It needs a rights panel, and defaults to `false`.
    #[serde(default)]
    pub emergency_for_victims: bool,
    /// The provider's own offices that pass on users' requests for their own data. Only the
    /// instrument `subject-access` has them. They alone may use it, and they may use no other.
    #[serde(default)]
    pub offices: BTreeSet<Name>,
    /// The terms for subscriber data. If absent, the instrument cannot ask for them.
    pub subscriber: Option<CategoryTerms>,
    /// The terms for identification data. If absent, the instrument cannot ask for them.
    pub identification: Option<CategoryTerms>,
    /// The terms for traffic data. If absent, the instrument cannot ask for them.
    pub traffic: Option<CategoryTerms>,
}

impl Instrument {
    /// Returns the terms for a category, or `None` if the instrument cannot ask for it.
    pub fn terms(&self, category: DataCategory) -> Option<&CategoryTerms> {
        match category {
            DataCategory::Subscriber => self.subscriber.as_ref(),
            DataCategory::Identification => self.identification.as_ref(),
            DataCategory::Traffic => self.traffic.as_ref(),
        }
    }
}

/// The terms for holds. A hold is quick to place, needs no key, decrypts nothing, and expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Preservation {
    /// The initial duration of a hold, in days.
    pub initial_days: u32,
    /// The duration of each extension, in days.
    pub extension_days: u32,
    /// The maximum number of extensions.
    pub extensions: u32,
    /// The number of people who must agree to a hold, at least one.
    pub quorum: u8,
}

/// The safeguards for the subject. An optional switch that is omitted defaults to the protective
/// setting.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Safeguards {
    /// Whether every case goes to the rights panel.
    pub escalate_every_case: bool,
    /// Case types that go to the rights panel.
    pub escalate_case_types: BTreeSet<CaseType>,
    /// Offences of speech or politics, which go to the rights panel.
    pub speech_offences: BTreeSet<Name>,
    /// The offences for which nothing is disclosed, each with its refusal code.
    pub refused_offences: BTreeMap<Name, RefusalCode>,
    /// Whether the conduct must also be an offence in the custody jurisdiction and where the
    /// provider is established. Listed offences are exempt.
    #[serde(default = "protects")]
    pub dual_criminality: bool,
    /// Whether the subject must be a suspect.
    #[serde(default = "protects")]
    pub require_suspect: bool,
    /// Whether the conduct must break the provider's terms of service.
    #[serde(default = "protects")]
    pub require_terms_violation: bool,
}

fn protects() -> bool {
    true
}

/// The `[notice]` section: who informs the subject, and how long an order may stay secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Notice {
    /// Whether the provider itself informs the subject, where the instrument does not say who does.
    pub inform_subject: bool,
    /// The maximum duration of a gag, in days from the order's issue. A gag without an end is
    /// refused.
    pub gag_max_days: u32,
}

/// How the quarterly report shows counts of this forum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Report {
    /// Counts are shown in bands of this width; 1 shows exact counts.
    pub band: u32,
    /// Counts below this are shown as suppressed; 0 suppresses none. Zeros are always published.
    pub suppress_below: u32,
}

/// The instruments of a policy, with all the sections that must accompany them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Law {
    /// The limits on corrections and emergencies.
    pub intake: Intake,
    /// The instruments by name.
    pub instruments: BTreeMap<Name, Instrument>,
    /// The terms for holds.
    pub preservation: Preservation,
    /// The safeguards for the subject.
    pub safeguards: Safeguards,
    /// The terms for informing the subject.
    pub notice: Notice,
    /// How the report shows counts.
    pub report: Report,
}

impl Law {
    /// Returns whether any instrument accepts a call-back in place of the officer's signature.
    pub fn accepts_call_backs(&self) -> bool {
        self.instruments
            .values()
            .any(|instrument| instrument.accepts_call_backs)
    }

    /// Returns whether this authority is one of the provider's own offices, which pass on users'
    /// requests for their own data.
    pub fn is_own_office(&self, authority: &Name) -> bool {
        self.instruments
            .values()
            .any(|instrument| instrument.offices.contains(authority))
    }

    /// Returns the party that informs the subject of a disclosure under this instrument.
    pub fn informs(&self, instrument: &Name) -> Party {
        self.instruments
            .get(instrument)
            .and_then(|instrument| instrument.informs)
            .unwrap_or(if self.notice.inform_subject {
                Party::Provider
            } else {
                Party::IssuingAuthority
            })
    }

    /// Takes the sections that describe the law, such as `[instruments]` and `[notice]`, out of
    /// a policy file and validates them. Returns `None` if the file has no instruments. A file must
    /// have all of these sections or none.
    pub(crate) fn from_sections(file: &mut PolicyFile) -> Result<Option<Self>, PolicyError> {
        if file.instruments.is_empty() {
            return check_absent(file).map(|()| None);
        }

        let missing = |name| field(name, "missing beside [instruments]");
        let law = Self {
            intake: file.intake.ok_or_else(|| missing("intake"))?,
            instruments: std::mem::take(&mut file.instruments),
            preservation: file.preservation.ok_or_else(|| missing("preservation"))?,
            safeguards: file
                .safeguards
                .take()
                .ok_or_else(|| missing("safeguards"))?,
            notice: file.notice.ok_or_else(|| missing("notice"))?,
            report: file.report.ok_or_else(|| missing("report"))?,
        };
        if file.retention.is_none() {
            let reason = "missing beside [instruments]: say how long records are kept, as the \
                          section [retention] of each sample policy does";
            return Err(field("retention", reason));
        }
        law.check()?;

        for (name, instrument) in &law.instruments {
            check_emergency_evidence(name, instrument, file.quorum.rights_panel.is_some())?;
        }

        Ok(Some(law))
    }

    fn check(&self) -> Result<(), PolicyError> {
        if self.instruments.len() > INSTRUMENTS {
            let reason = format!("there can be at most {INSTRUMENTS}");
            return Err(field("instruments", reason));
        }

        period(
            "intake.correct_within_hours",
            self.intake.correct_within_hours,
        )?;
        if self.intake.emergencies_per_officer_day == 0 {
            let reason = "must be at least 1; to allow no emergencies, leave emergency_hours out";
            return Err(field("intake.emergencies_per_officer_day", reason));
        }

        for (name, instrument) in &self.instruments {
            check_instrument(name, instrument)?;
        }

        let kept = self.preservation;
        period(
            "preservation.initial_days",
            kept.initial_days.saturating_mul(24),
        )?;
        period(
            "preservation.extension_days",
            kept.extension_days.saturating_mul(24),
        )?;

        if kept.quorum == 0 {
            return Err(field("preservation.quorum", "must be at least 1"));
        }

        period(
            "notice.gag_max_days",
            self.notice.gag_max_days.saturating_mul(24),
        )?;

        if self.report.band == 0 {
            return Err(field(
                "report.band",
                "must be at least 1, which shows exact counts",
            ));
        }

        Ok(())
    }
}

/// Rejects sections such as `[safeguards]` and `[notice]` in a policy without instruments,
/// because they would appear to apply but have no effect.
fn check_absent(file: &PolicyFile) -> Result<(), PolicyError> {
    let stated = [
        ("intake", file.intake.is_some()),
        ("preservation", file.preservation.is_some()),
        ("safeguards", file.safeguards.is_some()),
        ("notice", file.notice.is_some()),
        ("report", file.report.is_some()),
    ];
    match stated.into_iter().find(|(_, stated)| *stated) {
        Some((name, _)) => Err(field(name, "has no effect without [instruments]")),
        None => Ok(()),
    }
}

fn period(name: &'static str, hours: u32) -> Result<(), PolicyError> {
    if hours == 0 || hours > PERIOD_HOURS {
        return Err(field(name, format!("must be 1 to {PERIOD_HOURS} hours")));
    }
    Ok(())
}

fn check_instrument(name: &Name, instrument: &Instrument) -> Result<(), PolicyError> {
    let long = |text: &String| text.trim().is_empty() || text.len() > TEXT_BYTES;
    let texts = [&instrument.label, &instrument.channel];
    if texts.into_iter().chain(&instrument.legal_bases).any(long) {
        let reason = format!("{name}: a text is empty or too long");
        return Err(field("instruments", reason));
    }

    let has_offices = !instrument.offices.is_empty();
    if has_offices && name.as_str() != SUBJECT_ACCESS {
        let reason = format!("{name}.offices: only the instrument {SUBJECT_ACCESS} has offices");
        return Err(field("instruments", reason));
    }

    let mut reached = false;
    for category in DataCategory::ALL {
        if let Some(terms) = instrument.terms(*category) {
            reached = true;
            check_terms(name, *category, terms)?;
            if has_offices && terms.max_subjects > 1 {
                let reason = format!("{name}.{category}.max_subjects: must be 1");
                return Err(field("instruments", reason));
            }
        }
    }

    if reached {
        return Ok(());
    }

    let reason = format!("{name}: it has no category of data");
    Err(field("instruments", reason))
}

fn check_emergency_evidence(
    name: &Name,
    instrument: &Instrument,
    has_panel: bool,
) -> Result<(), PolicyError> {
    let reason = if instrument.emergency_by_seal && !instrument.accepts_seals {
        "emergency_by_seal: needs accepts_seals"
    } else if instrument.emergency_by_call_back && !instrument.accepts_call_backs {
        "emergency_by_call_back: needs accepts_call_backs"
    } else if instrument.emergency_by_call_back && !has_panel {
        "emergency_by_call_back: needs quorum.rights-panel"
    } else if instrument.emergency_for_victims && !has_panel {
        "emergency_for_victims: needs quorum.rights-panel"
    } else {
        return Ok(());
    };
    Err(field("instruments", format!("{name}.{reason}")))
}

fn check_terms(
    name: &Name,
    category: DataCategory,
    terms: &CategoryTerms,
) -> Result<(), PolicyError> {
    let wrong = |key: &str, reason: &str| {
        Err(field(
            "instruments",
            format!("{name}.{category}.{key}: {reason}"),
        ))
    };

    let within = |hours: u32| (1..=PERIOD_HOURS).contains(&hours);
    if terms.purposes.contains(&Purpose::Search) {
        return wrong("purposes", "`search` is not a purpose of an order");
    }
    if !within(terms.deadline_hours) {
        return wrong("deadline_hours", "zero or too long");
    }

    if terms
        .emergency_hours
        .is_some_and(|hours| hours == 0 || hours > terms.deadline_hours)
    {
        return wrong(
            "emergency_hours",
            "must be at least 1, and not longer than the ordinary deadline",
        );
    }

    match (terms.emergency_hours, terms.validate_within_hours) {
        (None, Some(_)) => {
            return wrong(
                "validate_within_hours",
                "has no effect without emergency_hours",
            );
        }
        (_, Some(hours)) if !within(hours) => {
            return wrong("validate_within_hours", "zero or too long");
        }
        _ => {}
    }

    if let Some(notify) = terms.notify
        && !(within(notify.window_hours) && within(notify.objection_hours))
    {
        return wrong("notify", "a period is zero or too long");
    }

    if let Some(notify) = terms.notify
        && !(notify.fewest_confirmations()..=Slot::LIMIT).contains(&notify.confirmations())
    {
        let reason = "must be 1 to 7, and at least 2 if the issuing authority notifies";
        return wrong("notify.confirmations", reason);
    }

    if terms.max_subjects == 0 || terms.max_subjects > SCOPE_LINES as u32 {
        return wrong("max_subjects", "zero or too many");
    }
    if terms.max_window_minutes == 0 {
        return wrong("max_window_minutes", "must be at least 1");
    }

    if terms.minimum_offence_years == Some(0) {
        return wrong(
            "minimum_offence_years",
            "must be at least 1; to accept any offence, leave it out",
        );
    }

    Ok(())
}
