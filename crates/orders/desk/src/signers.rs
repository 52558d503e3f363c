//! Checks against the desk's trust file who may sign statements and rights panel decisions with a
//! passkey. This only saves people from signing in vain, because vaults and approvers check every
//! signature themselves.

use std::collections::BTreeSet;

use bailiwick_api::desk::{OfJurisdiction, SignerDetail};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::people::{Caseworker, PanelMember};
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::Jurisdiction;

use super::Desk;

pub(super) async fn read(desk: Call<Desk>, asked: OfJurisdiction) -> Result<SignerDetail, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let states: BTreeSet<&String> = desk
        .caseworkers(jurisdiction)
        .filter(|caseworker| caseworker.is_passkey && caseworker.person == desk.caller.id)
        .flat_map(|caseworker| &caseworker.states)
        .collect();
    Ok(SignerDetail {
        ready: true,
        seat: desk
            .panel(jurisdiction)
            .find(|member| member.is_passkey && member.person == desk.caller.id)
            .map(|member| member.seat),
        states: states.into_iter().cloned().collect(),
    })
}

impl Desk {
    pub(super) fn caseworkers(
        &self,
        jurisdiction: Jurisdiction,
    ) -> impl Iterator<Item = &Caseworker> {
        self.trust
            .jurisdiction(jurisdiction)
            .into_iter()
            .flat_map(|trust| &trust.caseworkers)
    }

    fn panel(&self, jurisdiction: Jurisdiction) -> impl Iterator<Item = &PanelMember> {
        self.trust
            .jurisdiction(jurisdiction)
            .into_iter()
            .flat_map(|trust| &trust.panel)
    }

    /// Refuses a statement whose passkey is not allowed to make it. Otherwise approvers would
    /// ignore the statement, and its signer would never find out.
    pub(super) fn check_statement(
        &self,
        jurisdiction: Jurisdiction,
        statement: &CaseStatement,
    ) -> Result<(), Problem> {
        let signer = (&statement.by, &statement.key);
        let is_allowed_caseworker = self.caseworkers(jurisdiction).any(|caseworker| {
            (&caseworker.person, &caseworker.key) == signer && caseworker.may_state(&statement.what)
        });
        check_named(is_allowed_caseworker || !statement.is_by_passkey())
    }

    /// Refuses a rights panel decision whose passkey the trust file does not list for that seat.
    pub(super) fn check_panel_decision(
        &self,
        jurisdiction: Jurisdiction,
        decision: &PanelDecision,
    ) -> Result<(), Problem> {
        let is_panel_member = self
            .panel(jurisdiction)
            .any(|member| (member.seat, member.key) == (decision.seat, decision.key));
        check_named(is_panel_member || !decision.is_by_passkey())
    }
}

fn check_named(is_named: bool) -> Result<(), Problem> {
    let reason = "the desk's trust file does not name this passkey for it";
    if is_named {
        Ok(())
    } else {
        Err(Problem::input("signed.key", "other_key", reason))
    }
}
