//! Tests the sample policies: they parse, are marked as examples, and contain the documented
//! figures. Invalid variants of their sections are rejected.

use bailiwick_types::limits::SELECTION_RECORDS;

use super::world::{SHIPPED, World, name, shipped};
use crate::vocabulary::{CaseType, DataCategory, IssuerKind, Party};
use crate::{Outcome, Policy, RuleId};

#[test]
fn the_samples_are_illustrative_complete_and_marked() {
    for (name, _) in SHIPPED {
        let policy = shipped(name);
        assert!(
            policy
                .illustrative()
                .is_some_and(|text| text.contains("not legal advice")),
            "{name}"
        );
        assert_eq!(policy.rules().len(), RuleId::ALL.len(), "{name}");
        assert!(policy.quorum().rights_panel.is_some(), "{name}");
        assert!(!policy.unverified().is_empty(), "{name}");
        assert!(!policy.sources().is_empty(), "{name}");

        let law = policy.law().unwrap();
        assert!(
            law.preservation.quorum < policy.quorum().workflow,
            "{name}: preservation is lighter"
        );

        for category in DataCategory::ALL {
            let reached = law
                .instruments
                .values()
                .any(|instrument| instrument.terms(*category).is_some());
            assert!(reached, "{name} {category}");
        }
    }

    assert_eq!(shipped("EU").jurisdiction().as_str(), "DE");
    assert_eq!(shipped("EU").family(), Some("EU"));
    assert_eq!(shipped("GB").jurisdiction().as_str(), "GB");
}

#[test]
fn the_samples_admit_the_longest_history_and_fifty_accounts() {
    for (name, _) in SHIPPED {
        let policy = shipped(name);
        let limits = policy.limits();
        assert_eq!(limits.max_records, SELECTION_RECORDS, "{name}");
        let accounts = policy
            .law()
            .unwrap()
            .instruments
            .values()
            .filter_map(|instrument| instrument.terms(DataCategory::Identification))
            .map(|terms| terms.max_subjects.min(limits.max_subjects))
            .max();
        assert_eq!(accounts, Some(if name == "AE" { 3 } else { 50 }), "{name}");
    }
}

/// Only an instrument for emergencies alone can do without call-backs.
#[test]
fn every_sample_can_answer_an_order_on_paper() {
    let urgent = ["urgent-prosecution-order", "emergency-disclosure"];
    for (sample, text) in SHIPPED {
        let policy = Policy::parse(text).unwrap();
        for (name, instrument) in &policy.law().unwrap().instruments {
            let is_ordinary = !urgent.contains(&name.as_str());
            assert_eq!(
                instrument.accepts_call_backs, is_ordinary,
                "{sample}: {name}"
            );
            assert!(!instrument.emergency_by_call_back, "{sample}: {name}");
        }
    }
}

/// A limit near a month, half a year or a year must admit the longest such period, even if the
/// clocks go back in it.
#[test]
fn the_samples_admit_any_period_of_whole_calendar_months() {
    let months = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
    let installed = include_str!("../../../../../deploy/ansible/inventories/FR.toml");
    let own_data = include_str!("../../../../../config/policies/subject-access.toml");
    for (sample, text) in SHIPPED
        .into_iter()
        .chain([("playbook", installed), ("own", own_data)])
    {
        let policy = Policy::parse(text).unwrap();
        let limits = policy
            .law()
            .unwrap()
            .instruments
            .values()
            .flat_map(|it| DataCategory::ALL.iter().filter_map(|kind| it.terms(*kind)))
            .map(|terms| terms.max_window_minutes)
            .chain([policy.limits().max_window_minutes]);

        for limit in limits.filter(|limit| *limit > 24 * 60) {
            let count = (limit / (30 * 24 * 60)) as usize;
            for first in 0..12 {
                let days: u32 = months.iter().cycle().skip(first).take(count).sum();
                assert!((days * 24 + 1) * 60 <= limit, "{sample}: {days} days");
            }
        }
    }
}

/// This is the claim of docs/reviewers/policies.md, "The samples".
#[test]
fn every_sample_stops_the_offences_that_are_used_against_dissidents() {
    use CaseType::{Defamation, Fraud, HateSpeech, NotSpecified, Other, Terrorism};

    let installed = include_str!("../../../../../deploy/ansible/inventories/FR.toml");
    for (sample, text) in SHIPPED.into_iter().chain([("the playbook's", installed)]) {
        let policy = Policy::parse(text).unwrap();
        let outcome = |offence: &str, kind| {
            let mut world = World::changed(|w| w.case.order.case_type = kind);
            world.offence().code = name(offence);
            world.evaluate_under(&policy).findings()[&RuleId::R12]
                .outcome
                .clone()
        };

        for offence in [
            "insulting-the-state",
            "criticism-of-the-government",
            "apostasy",
            "unlicensed-assembly",
        ] {
            let is_refused = matches!(outcome(offence, Fraud), Outcome::Fail { .. });
            assert!(is_refused, "{sample}: {offence}");
        }

        let offences = [
            "defamation",
            "insult",
            "incitement",
            "hate-speech",
            "terrorism",
            "terrorist-offence",
        ];

        let kinds = [Defamation, HateSpeech, Terrorism, Other, NotSpecified];
        let cases = offences.map(|offence| (offence, Fraud)).into_iter();
        for (offence, kind) in cases.chain(kinds.map(|kind| ("fraud", kind))) {
            let is_for_panel = matches!(outcome(offence, kind), Outcome::NeedsHuman { .. });
            assert!(is_for_panel, "{sample}: {offence}, {kind}");
        }

        for offence in ["fraud", "other"] {
            assert_eq!(
                outcome(offence, Fraud) == Outcome::Pass,
                sample != "AE",
                "{sample}"
            );
        }
    }
}

#[test]
fn the_sample_trust_file_has_the_digest_of_its_policy() {
    let policy =
        Policy::parse(include_str!("../../../../../config/policies/minimal.toml")).unwrap();
    let digest = policy.digest().to_string();
    let trust = include_str!("../../../../../config/trust.toml");
    assert!(trust.contains(&digest), "the digest is {digest}");
}

/// Fields that could not be verified in the samples' legal sources are listed as `unverified`.
#[test]
fn unverified_facts_are_marked() {
    for (name, paths) in [
        ("EU", &["notice.gag_max_days"][..]),
        (
            "FR",
            &[
                "instruments.requisition.identification.issuers",
                "instruments.requisition.legal_bases",
            ],
        ),
        (
            "US",
            &[
                "instruments.subpoena.identification.issuers",
                "instruments.subpoena.identification.deadline_hours",
                "preservation",
                "notice.gag_max_days",
                "report.band",
            ],
        ),
        ("IN", &["preservation", "retention"]),
        ("BR", &["instruments.registration-request.subscriber"]),
        ("DE", &["instruments.identification-request"]),
        ("GB", &["preservation", "retention"]),
        (
            "AE",
            &[
                "instruments.court-order.identification.issuers",
                "instruments.court-order.traffic.deadline_hours",
                "retention",
                "preservation",
            ],
        ),
    ] {
        let policy = shipped(name);
        for path in paths {
            assert!(policy.unverified().contains(*path), "{name}: {path}");
        }
    }
}

/// The European sample has the figures that its legal source specifies.
#[test]
fn the_european_figures() {
    let policy = shipped("EU");
    let law = policy.law().unwrap();
    let order = law.instruments.values().next().unwrap();
    let identification = order.terms(DataCategory::Identification).unwrap();
    let traffic = order.terms(DataCategory::Traffic).unwrap();
    assert_eq!(identification.deadline_hours, 10 * 24);
    assert_eq!(identification.emergency_hours, Some(8));
    assert_eq!(identification.validate_within_hours, Some(48));
    assert!(identification.issuers.contains(&IssuerKind::Prosecutor));
    assert!(!traffic.issuers.contains(&IssuerKind::Prosecutor));
    assert_eq!(traffic.minimum_offence_years, Some(3));

    let notify = traffic.notify.unwrap();
    assert_eq!((notify.window_hours, notify.objection_hours), (240, 96));
    assert_eq!(
        (notify.by, notify.confirmations()),
        (Party::IssuingAuthority, 2)
    );
    assert_eq!(traffic.emergency_hours, Some(8));
    assert_eq!(traffic.validate_within_hours, None);
    assert!(identification.notify.is_none());

    let name = "european-production-order".parse().unwrap();
    assert_eq!(law.informs(&name), Party::IssuingAuthority);
    assert_eq!(
        (
            law.preservation.initial_days,
            law.preservation.extension_days
        ),
        (60, 30)
    );
    assert_eq!(policy.in_force().to_string(), "2026-08-18T00:00:00Z");

    let kept = shipped("FR").retention().unwrap();
    assert_eq!((kept.ip.min_days, kept.phone.min_days), (365, 5 * 365));
    assert!(shipped("AE").law().unwrap().safeguards.escalate_every_case);
}

#[test]
fn spoilt_sections_are_refused_with_field_and_reason() {
    let text = SHIPPED[0].1;
    for (from, to, expected) in [
        ("rights-panel = 2", "rights-panel = 1", "quorum"),
        ("rights-panel = 2", "rights-panel = 0", "quorum"),
        (
            "deadline_hours = 240",
            "deadline_hours = 0",
            "subscriber.deadline_hours",
        ),
        (
            "emergency_hours = 8",
            "emergency_hours = 241",
            "emergency_hours",
        ),
        ("emergency_hours = 8\n", "", "validate_within_hours"),
        ("window_hours = 240", "window_hours = 0", "notify"),
        (
            "confirmations = 2",
            "confirmations = 1",
            "notify.confirmations",
        ),
        (
            "confirmations = 2",
            "confirmations = 8",
            "notify.confirmations",
        ),
        ("by = \"issuing-authority\"", "by = \"post\"", "post"),
        (
            "max_subjects = 5\n",
            "max_subjects = 0\n",
            "traffic.max_subjects",
        ),
        (
            "max_window_minutes = 266400",
            "max_window_minutes = 0",
            "max_window_minutes",
        ),
        (
            "minimum_offence_years = 3",
            "minimum_offence_years = 0",
            "minimum_offence_years",
        ),
        (
            "correct_within_hours = 120",
            "correct_within_hours = 0",
            "intake",
        ),
        (
            "emergencies_per_officer_day = 2",
            "emergencies_per_officer_day = 0",
            "intake",
        ),
        ("initial_days = 60", "initial_days = 0", "preservation"),
        ("\nquorum = 1", "\nquorum = 0", "preservation.quorum"),
        ("max_days = 180", "max_days = 0", "retention.ip"),
        ("band = 1", "band = 0", "report.band"),
        ("gag_max_days = 365", "gag_max_days = 4294967295", "notice"),
        ("\"prosecutor\"]", "\"sheriff\"]", "sheriff"),
        ("\"political_offence\"", "\"because\"", "because"),
        ("never = []", "never = [\"DE\"]", "reach.never"),
        ("[report]", "[reports]", "reports"),
        ("max_identify_minutes = 60\n", "", "max_identify_minutes"),
        (
            "  \"notice.gag_max_days\",",
            "  \"notice.gag_max\",",
            "unverified",
        ),
        (
            "[notice]\ninform_subject = false\ngag_max_days = 365\n",
            "",
            "notice",
        ),
        (
            "label = \"European Production Order\"",
            "label = \" \"",
            "instruments",
        ),
    ] {
        let spoilt = text.replacen(from, to, 1);
        assert_ne!(spoilt, text, "{from}");
        let error = Policy::parse(&spoilt).unwrap_err().to_string();
        assert!(error.contains(expected), "{from} -> {to}: {error}");
    }

    let minimal = include_str!("../../../../../config/policies/minimal.toml");
    assert!(Policy::parse(minimal).unwrap().law().is_none());
    let alone = format!("{minimal}\n[report]\nband = 1\nsuppress_below = 0\n");
    assert!(
        Policy::parse(&alone)
            .unwrap_err()
            .to_string()
            .contains("report")
    );
}

/// A policy written before the keys `informs`, `by` and `confirmations` existed keeps its original
/// meaning.
#[test]
fn older_policy_files_keep_their_meaning() {
    let text = ["informs = ", "by = ", "confirmations = "]
        .into_iter()
        .fold(SHIPPED[0].1.to_owned(), |text, key| {
            let kept = text.lines().filter(|line| !line.starts_with(key));
            kept.map(|line| format!("{line}\n")).collect()
        });
    let earlier = Policy::parse(&text).unwrap();
    let law = earlier.law().unwrap();
    let (name, order) = law.instruments.first_key_value().unwrap();
    let notify = order.traffic.as_ref().unwrap().notify.unwrap();
    assert_eq!((notify.by, notify.confirmations()), (Party::Provider, 1));
    assert_eq!(law.informs(name), Party::IssuingAuthority);
    let informing = text.replace("inform_subject = false", "inform_subject = true");
    let informing = Policy::parse(&informing).unwrap();
    assert_eq!(informing.law().unwrap().informs(name), Party::Provider);
}

/// An empty list in a policy permits nothing.
#[test]
fn empty_lists_deny() {
    use super::world::World;

    let text = SHIPPED[0].1;
    for (from, to) in [
        (
            "kinds = [\"phone\", \"ip\"]\npurposes = [\"identify\"]",
            "kinds = []\npurposes = [\"identify\"]",
        ),
        (
            "kinds = [\"phone\", \"ip\"]\npurposes = [\"identify\"]",
            "kinds = [\"phone\", \"ip\"]\npurposes = []",
        ),
        (
            "legal_bases = [\"Regulation (EU) 2023/1543\"]",
            "legal_bases = []",
        ),
        ("reach = [\"DE\", \"FR\"]", "reach = []"),
        ("forums = [\"DE\"]", "forums = []"),
        (
            "authorities = [\"staatsanwaltschaft-berlin\", \"amtsgericht-berlin\", \"polizei-berlin\"]",
            "authorities = []",
        ),
        ("\nkinds = [\"phone\", \"ip\"]\n\n#", "\nkinds = []\n\n#"),
    ] {
        let emptied = text.replace(from, to);
        assert_ne!(emptied, text, "{from}");
        let policy = Policy::parse(&emptied).unwrap();
        let evaluation = World::new().evaluate_under(&policy);
        assert!(!evaluation.permits(), "{to}");
    }

    let issuers = text.replace("issuers = [\"judge\", \"court\", \"investigating-judge\", \"prosecutor\"]\nvalidated_others = true", "issuers = []\nvalidated_others = true");
    let policy = Policy::parse(&issuers).unwrap();
    assert!(!World::new().evaluate_under(&policy).permits());
}
