//! The rules as pure functions (docs/reference/legal-process.md, "Rules"). Each returns evidence of
//! the facts it examined, without naming a person or an identifier.
//!
//! A rule about the order reads [`CaseFacts`], and fails if the verifier has none. A rule about the
//! forum's law is not applicable under the policy of a different custody jurisdiction, because the
//! forum's own policy is evaluated as well. A policy counts as the forum's for the
//! [European orders](crate::european) that it admits.

mod order;
mod process;
mod request;
mod safeguards;

pub use process::is_same_reference;

use std::collections::BTreeSet;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::ticket::SUBJECT_ACCESS;
use bailiwick_types::Name;

use crate::case::CaseFacts;
use crate::emergency::allows_victim_exception;
use crate::evaluation::Finding;
use crate::facts::{RequestFacts, Stage};
use crate::law::{CategoryTerms, Instrument, Law};
use crate::policy::Policy;
use crate::reason::Reason;
use crate::rule::{Outcome, RuleId};
use crate::vocabulary::{DataCategory, Priority};

/// The input to every rule: the policy, the facts, and values derived from them once.
pub(crate) struct Context<'a> {
    policy: &'a Policy,
    facts: &'a RequestFacts<'a>,
    category: DataCategory,
    instrument: Option<&'a Instrument>,
    /// Whether the policy sets the terms of the order's instrument.
    is_forum: bool,
    /// Whether the order is an emergency about a victim, for which both policies make an exception.
    has_victim_exception: bool,
}

impl<'a> Context<'a> {
    pub(crate) fn new(policy: &'a Policy, other: &Policy, facts: &'a RequestFacts<'a>) -> Self {
        let request = facts.request;
        let order = facts.case.map(|case| &case.order);
        let named = order.map(|order| &order.instrument);
        let is_forum = policy.sets_terms_for(request.forum, named);
        let instruments = policy.law().map(|law| &law.instruments);

        Self {
            policy,
            facts,
            category: policy.category_of(request, order),
            instrument: named
                .zip(instruments)
                .and_then(|(name, instruments)| instruments.get(name))
                .filter(|_| is_forum),
            is_forum,
            has_victim_exception: order.is_some_and(|order| {
                let allows = |it| allows_victim_exception(it, request.forum, &order.instrument);
                order.is_victim_emergency() && allows(policy) && allows(other)
            }),
        }
    }

    /// Returns the conditions that the order's instrument sets for the requested category of data.
    /// Returns `None` if this policy is not the forum's, has no instruments, or does not let this
    /// instrument ask for the category (rule R04).
    ///
    /// # Errors
    /// Returns a failed finding if the policy has instruments and the verifier does not have the
    /// order.
    fn terms(&self) -> Result<Option<&'a CategoryTerms>, Finding> {
        if self.policy.law().is_none() || !self.is_forum {
            return Ok(None);
        }
        self.case()?;
        let instrument = self.instrument;
        Ok(instrument.and_then(|instrument| instrument.terms(self.category)))
    }

    /// Returns the inputs of a rule about the forum's law: the policy's legal sections, the
    /// instrument's conditions for the requested data, and the facts about the order.
    ///
    /// # Errors
    /// Returns a "not applicable" finding under another state's policy, or if R04 fails. Returns a
    /// failed finding if the case or the law is missing.
    fn forum(&self) -> Result<Forum<'a>, Finding> {
        if !self.is_forum {
            let evidence = "the forum's own policy says";
            return Err(finding(Outcome::NotApplicable, evidence));
        }
        let case = self.case()?;
        let law = self.law()?;
        // Skipping the rule is safe. If the instrument may not ask for this category of data, rule
        // R04 fails, and every policy with instruments must enable R04.
        let terms = self
            .terms()?
            .ok_or_else(|| finding(Outcome::NotApplicable, "no terms apply; R04 says"))?;
        Ok(Forum { case, law, terms })
    }

    fn case(&self) -> Result<&'a CaseFacts, Finding> {
        self.facts
            .case
            .ok_or_else(|| unknown(Reason::OrderUnknown, "none"))
    }

    fn law(&self) -> Result<&'a Law, Finding> {
        self.policy
            .law()
            .ok_or_else(|| unknown(Reason::PolicyWithoutInstruments, "no instruments"))
    }

    /// Returns whether the request comes from one of the provider's own offices, which pass on
    /// users' requests for their own data, instead of from an authority.
    fn is_from_own_office(&self) -> bool {
        let authority = &self.facts.request.authority;
        self.policy
            .law()
            .is_some_and(|law| law.is_own_office(authority))
    }

    /// Returns whether the order uses the instrument for users who ask for their own data.
    fn claims_subject_access(&self) -> bool {
        self.facts
            .case
            .is_some_and(|case| case.order.instrument.as_str() == SUBJECT_ACCESS)
    }

    /// Returns whether the provider's own office passes on a user's request for their own data.
    fn is_subject_access(&self) -> bool {
        self.claims_subject_access() && self.is_from_own_office()
    }

    fn is_emergency(case: &CaseFacts) -> bool {
        case.order.priority == Priority::Emergency
    }

    /// Returns whether a quorum of distinct rights panel members approved, and none of them entered
    /// the request or decided on it for a committee.
    fn panel_cleared(&self) -> bool {
        let Some(needed) = self.policy.quorum().rights_panel else {
            return false;
        };

        let panel: BTreeSet<&Name> = self
            .facts
            .case
            .map_or(&[][..], |case| &case.panel)
            .iter()
            .collect();

        let decided: BTreeSet<&Name> = self
            .facts
            .decisions
            .iter()
            .filter_map(|decision| {
                self.facts
                    .roster
                    .reviewer(decision.role, decision.slot, &decision.key)
            })
            .chain([&self.facts.request.entered_by])
            .collect();
        needed >= 2 && panel.is_disjoint(&decided) && panel.len() >= usize::from(needed)
    }

    /// Returns the ruling for an issue that only the rights panel can decide. It passes if the
    /// panel has approved, and otherwise needs a human.
    fn escalated(&self, reason: Reason, evidence: impl Into<String>) -> Ruling {
        if self.panel_cleared() {
            passed(evidence)
        } else {
            needs_human(reason, evidence)
        }
    }

    /// Returns the ruling for an order that lacks an offence or a breach of the terms of service.
    /// It fails with `code` and `reason`, unless the exception for an emergency about a victim
    /// applies.
    ///
    /// # Security
    /// Stalkers forge such orders, and an order states one role for all its subjects. The rights
    /// panel must therefore clear the request, and the reviewers then judge the same finding.
    fn failed_unless_victim(&self, code: RefusalCode, reason: Reason, evidence: &str) -> Ruling {
        if !self.has_victim_exception {
            failed(code, reason, evidence)
        } else if self.panel_cleared() {
            self.reviewed(Reason::VictimCleared, evidence)
        } else {
            needs_human(Reason::VictimForPanel, evidence)
        }
    }

    /// Returns the ruling for an issue that the reviewers decide. It passes at the release stage if
    /// both quorums have approved, and otherwise needs a human.
    fn reviewed(&self, reason: Reason, evidence: impl Into<String>) -> Ruling {
        let quorums = || apply(RuleId::R26, self).outcome;
        if self.facts.stage == Stage::Release && quorums() == Outcome::Pass {
            passed(evidence)
        } else {
            needs_human(reason, evidence)
        }
    }
}

/// The inputs to a rule about the forum's law.
struct Forum<'a> {
    case: &'a CaseFacts,
    law: &'a Law,
    terms: &'a CategoryTerms,
}

/// Applies one rule.
pub(crate) fn apply(rule: RuleId, context: &Context<'_>) -> Finding {
    let policy = context.policy;
    let facts = context.facts;
    let found = match rule {
        RuleId::R10 | RuleId::R11 | RuleId::R12 | RuleId::R13 if context.is_subject_access() => {
            not_applicable("the user asks for their own data")
        }
        RuleId::R01 => order::authority_known(context),
        RuleId::R02 => order::sender_is_officer(context),
        RuleId::R03 => order::in_force_at_receipt(context),
        RuleId::R04 => order::instrument_for_category(context),
        RuleId::R05 => order::issuer_allowed(context),
        RuleId::R06 => order::validator_present(context),
        RuleId::R07 => order::document_valid(context),
        RuleId::R08 => order::legal_basis_cited(context),
        RuleId::R09 => order::reference_and_offence(context),
        RuleId::R10 => safeguards::offence_threshold(context),
        RuleId::R11 => safeguards::dual_criminality(context),
        RuleId::R12 => safeguards::speech_or_political(context),
        RuleId::R13 => safeguards::subject_is_suspect(context),
        RuleId::R14 => request::identifiers_unique(facts),
        RuleId::R15 => request::window_bounded(context),
        RuleId::R16 => request::subjects_and_records(context),
        RuleId::R17 => request::kinds_allowed(context),
        RuleId::R18 => request::forum_reaches(context),
        RuleId::R19 => safeguards::no_conflict(context),
        RuleId::R20 => process::not_answered_before(context),
        RuleId::R21 => process::emergency_stated(context),
        RuleId::R22 => process::validation_timed(context),
        RuleId::R23 => process::enforcing_authority_notified(context),
        RuleId::R24 => process::notice_recorded(context),
        RuleId::R25 => safeguards::protected_subject(context),
        RuleId::R26 => request::separate_persons(policy, facts),
        RuleId::R27 => process::hold_placed(context),
        RuleId::R28 => request::policies_pinned(policy, facts),
        RuleId::R29 => request::logged_and_included(facts),
        RuleId::R30 => request::recipient_belongs(facts),
    };

    // A rule that exits early, because it is inapplicable or lacks its facts, still has an ordinary
    // outcome.
    found.unwrap_or_else(|early| early)
}

fn finding(outcome: Outcome, evidence: impl Into<String>) -> Finding {
    Finding {
        outcome,
        evidence: evidence.into(),
    }
}

/// Builds the outcome of a rule whose facts are unchecked or unavailable. It is a failure, and a
/// reviewer's approval cannot override it.
fn unknown(reason: Reason, evidence: &str) -> Finding {
    let code = RefusalCode::InsufficientInformation;
    finding(Outcome::Fail { code, reason }, evidence)
}

/// A rule's outcome and evidence. `Err` has the same meaning as `Ok`, and lets `?` exit early from
/// a rule that is inapplicable or lacks its facts.
type Ruling = Result<Finding, Finding>;

fn passed(evidence: impl Into<String>) -> Ruling {
    Ok(finding(Outcome::Pass, evidence))
}

fn failed(code: RefusalCode, reason: Reason, evidence: impl Into<String>) -> Ruling {
    Ok(finding(Outcome::Fail { code, reason }, evidence))
}

fn not_applicable(evidence: impl Into<String>) -> Ruling {
    Ok(finding(Outcome::NotApplicable, evidence))
}

fn needs_human(reason: Reason, evidence: impl Into<String>) -> Ruling {
    Ok(finding(Outcome::NeedsHuman { reason }, evidence))
}
