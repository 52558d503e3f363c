//! Tests the clerk's findings: omitted fields count as unchecked, and findings survive encoding and
//! decoding.

use std::collections::BTreeSet;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::order::attachments_digest;

use crate::vocabulary::{Conflict, ProtectedSubject};
use crate::{IntakeFindings, Order, RuleId};

const FILE: &str = r#"{
  "points": [{"address": "8.8.8.8", "port": 443, "at": "2026-11-24T08:00:00Z", "shared": true},
             {"address": "2a00::1", "port": null}],
  "dual_criminality": {"custody": true, "establishment": false},
  "conflict": "possible", "protected": ["journalist", "lawyer"]}"#;

#[test]
fn findings_survive_encoding() {
    let found = IntakeFindings::parse(FILE).unwrap();
    assert_eq!(found.conflict, Some(Conflict::Possible));
    assert_eq!(found.points.len(), 2);
    assert!(
        found
            .protected
            .as_ref()
            .unwrap()
            .contains(&ProtectedSubject::Lawyer)
    );

    let nothing = IntakeFindings::parse("{}").unwrap();
    assert_eq!(nothing, IntakeFindings::default());

    // "The subject has no protection" must differ from "not checked".
    let nobody = IntakeFindings {
        protected: Some(BTreeSet::new()),
        ..IntakeFindings::default()
    };
    for findings in [&found, &nothing, &nobody] {
        assert_eq!(
            IntakeFindings::from_bytes(&findings.to_bytes()).unwrap(),
            *findings
        );
    }

    assert_ne!(nobody.to_bytes(), nothing.to_bytes());
    for rule in RuleId::ALL {
        assert_eq!(found.answers(rule), rule.finding().is_some(), "{rule}");
        assert!(!nothing.answers(rule), "{rule}");
    }
}

#[test]
fn invalid_findings_are_rejected_by_field() {
    for (from, to, said) in [
        ("\"possible\"", "\"maybe\"", "findings"),
        ("\"conflict\"", "\"conflicts\"", "findings"),
        ("2026-11-24T08:00:00Z", "yesterday", "points.at"),
        ("8.8.8.8", "8.8.8.0/24", "points.address"),
    ] {
        let error = IntakeFindings::parse(&FILE.replacen(from, to, 1)).unwrap_err();
        assert_eq!(error.field, said, "{error}");
        assert!(!error.to_string().contains("8.8.8"), "{error}");
    }
    let bytes = IntakeFindings::parse(FILE).unwrap().to_bytes();
    for cut in 0..bytes.len() {
        assert!(IntakeFindings::from_bytes(&bytes[..cut]).is_err(), "{cut}");
    }
}

/// The sample order and findings in `config/` parse and are complete.
#[test]
fn the_shipped_order_and_findings_are_whole() {
    let order = Order::parse(include_str!("../../../../../config/order.json")).unwrap();
    assert_eq!(order.documents, attachments_digest(&[]));
    let found = IntakeFindings::parse(include_str!("../../../../../config/findings.json")).unwrap();
    let looked = found.dual_criminality.is_some() && found.conflict.is_some();
    assert!(
        looked && found.protected.is_some(),
        "somebody looked at all of it"
    );
}

#[test]
fn the_counts_of_fitting_accounts_are_appended_with_or_without_an_arrival() {
    let fit = crate::findings::TargetFit {
        target: "203.0.113.7".to_owned(),
        chosen_among: 3,
        successive_holders: 0,
        rivals: 1,
    };
    for arrived_at in [None, Some(bailiwick_types::Timestamp(7))] {
        let findings = IntakeFindings {
            arrived_at,
            fits: vec![fit.clone()],
            ..IntakeFindings::default()
        };
        let decoded = IntakeFindings::from_bytes(&findings.to_bytes());
        assert_eq!(decoded.unwrap(), findings);
    }
}

#[test]
fn a_missing_search_is_appended_only_if_there_is_one() {
    let plain = IntakeFindings::parse(FILE).unwrap();
    let findings = IntakeFindings {
        has_missing_search: true,
        ..plain.clone()
    };
    let mut bytes = findings.to_bytes();
    assert!(bytes.starts_with(&plain.to_bytes()));
    assert_eq!(IntakeFindings::from_bytes(&bytes).unwrap(), findings);
    *bytes.last_mut().unwrap() = 0;
    assert!(IntakeFindings::from_bytes(&bytes).is_err());
}
