//! Gets new keys for `bailiwick key rotate`. If all approvers answer, each makes fresh keys.
//! Otherwise the others certify the keys that the absent ones have in reserve.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use bailiwick_api::services::ConnectedService;
use bailiwick_api::session::{CallForKeys, CertificateDraft, Certificates};
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::operator::Operator;
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::certificate::TrustedMember;
use bailiwick_envelope::reserve::{AbsentMember, PeriodKind, ReserveSummary, signers_needed};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Name, PeerRole, Role, Slot, Timestamp};
use tokio::time::sleep;

use super::DAY;
use super::certify::{certify, missing_members, watch};
use crate::output::listed;
use crate::setup::command_key;

/// How long an approver may be disconnected before its reserve is used, which is enough for a
/// restart.
const RESTART_TIME: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// An approver that refuses to sign counts as absent once the keys end within this time. Until then
/// the failure tells the operator of the disagreement.
const URGENT: Duration = Duration::from_secs(3 * DAY);

/// The approvers whose reserves take their place.
struct Absence {
    members: Vec<AbsentMember>,
    names: Vec<Name>,
    kind: PeriodKind,
    /// The time that needs keys, as far as all these reserves reach.
    time: Range<Timestamp>,
}

/// The renewal of one jurisdiction's keys.
pub(super) struct Renewal<'a> {
    operator: &'a Operator,
    trust: &'a JurisdictionTrust,
    wait: Duration,
    /// The approvers whose reserves have been used.
    without: BTreeSet<Name>,
}

impl<'a> Renewal<'a> {
    pub(super) fn new(
        operator: &'a Operator,
        trust: &'a JurisdictionTrust,
        wait: Duration,
    ) -> Self {
        Self {
            operator,
            trust,
            wait,
            without: BTreeSet::new(),
        }
    }

    /// Describes a successful renewal.
    pub(super) fn outcome(&self) -> String {
        if self.without.is_empty() {
            "certified".to_owned()
        } else {
            format!("certified without {}", listed(&self.without, ""))
        }
    }

    /// Gets the keys of `call`, or else keys of the same kind for the time `needed`. Returns the
    /// end of the new keys.
    ///
    /// # Errors
    /// [`Failure`] if the cluster refuses, or an approver neither answers nor has a reserve.
    pub(super) async fn obtain(
        &mut self,
        call: &CallForKeys,
        needed: Range<Timestamp>,
    ) -> Result<Timestamp, Failure> {
        if let Some(absence) = self.lasting_absence(call, &needed).await {
            return self.use_reserves(call, absence).await;
        }

        // Reserves can become usable during the wait, for example once a successor has started.
        let becomes_usable = async {
            loop {
                sleep(POLL_INTERVAL).await;
                if let Some(absence) = self.lasting_absence(call, &needed).await {
                    break absence;
                }
            }
        };
        let absence = tokio::select! {
            absence = Box::pin(becomes_usable) => Ok(absence),
            asked = Box::pin(self.ask_everybody(call)) => match asked {
                Ok(()) => return Ok(call.not_after),
                Err(failure) => Err(failure),
            },
        };

        let absence = match absence {
            Ok(absence) => absence,
            Err(mut failure) => {
                let silent = self.silent_members(call, needed.start).await;
                if silent.is_empty() {
                    return Err(failure);
                }

                self.check_reserves(call, &silent, &needed)
                    .await
                    .map_err(|obstacle| {
                        failure.why = format!("{}; {}", failure.why, obstacle.why);
                        failure
                    })?
            }
        };

        self.use_reserves(call, absence).await
    }

    async fn read_certificates(&self) -> Result<Certificates, Failure> {
        let jurisdiction = self.trust.jurisdiction;
        self.operator
            .certificates(jurisdiction)
            .await
            .or_fail(format!("could not read the certificates of {jurisdiction}"))
    }

    /// Has every member sign. An earlier run may have requested the same keys already.
    async fn ask_everybody(&self, call: &CallForKeys) -> Result<(), Failure> {
        let mut tell = |line: String| note(&line);
        match find_draft(&self.read_certificates().await?, call) {
            Some(draft) => watch(self.operator, call, draft.draft, self.wait, &mut tell).await?,
            None => certify(self.operator, call, self.wait, tell).await?,
        };
        Ok(())
    }

    fn members(&self) -> impl Iterator<Item = (Role, &'a TrustedMember)> {
        let roster = &self.trust.roster;
        Role::ALL.into_iter().flat_map(move |role| {
            roster
                .committee(role)
                .members
                .iter()
                .map(move |member| (role, member))
        })
    }

    /// Returns the members that stay disconnected for a few seconds, if their reserves can be used.
    async fn lasting_absence(
        &self,
        call: &CallForKeys,
        needed: &Range<Timestamp>,
    ) -> Option<Absence> {
        self.current_absence(call, needed).await?;
        sleep(RESTART_TIME.min(self.wait)).await;
        self.current_absence(call, needed).await
    }

    /// Returns the members that no vault is connected to, if their reserves can be used.
    async fn current_absence(
        &self,
        call: &CallForKeys,
        needed: &Range<Timestamp>,
    ) -> Option<Absence> {
        let services = self.operator.services().await?;
        let disconnected: Vec<(Role, Slot)> = self
            .members()
            .filter(|(role, member)| find_service(&services.connected, *role, member).is_none())
            .map(|(role, member)| (role, member.slot))
            .collect();
        if disconnected.is_empty() {
            return None;
        }
        self.check_reserves(call, &disconnected, needed).await.ok()
    }

    /// Returns the members for which the draft of `call` still waits. It returns none if one of
    /// them refuses to sign, and there is time left before the keys end at `end`.
    async fn silent_members(&self, call: &CallForKeys, end: Timestamp) -> Vec<(Role, Slot)> {
        let Ok(certificates) = self.read_certificates().await else {
            return Vec::new();
        };

        let missing: Vec<(Role, Slot)> = find_draft(&certificates, call)
            .into_iter()
            .flat_map(missing_members)
            .map(|(role, member)| (role, member.slot))
            .collect();

        let services = self.operator.services().await.unwrap_or_default();
        let is_refused = self
            .members()
            .filter(|(role, member)| missing.contains(&(*role, member.slot)))
            .filter_map(|(role, member)| find_service(&services.connected, role, member))
            .filter_map(|service| service.in_jurisdiction(self.trust.jurisdiction))
            .any(|report| report.refused_keys.is_some());
        if is_refused && bailiwick_client::now().plus(URGENT) < end {
            return Vec::new();
        }

        missing
    }

    /// Checks that the others can certify the reserves of these members, from the start of `needed`
    /// on.
    async fn check_reserves(
        &self,
        call: &CallForKeys,
        absent: &[(Role, Slot)],
        needed: &Range<Timestamp>,
    ) -> Result<Absence, Failure> {
        let jurisdiction = self.trust.jurisdiction;
        let what = format!("no keys were requested for {jurisdiction}");
        let refused = |why: String| {
            Failure::new(
                FailureKind::Unknown,
                &what,
                why,
                "start the absent approvers",
            )
        };

        let kind = call
            .certificate_periods()
            .first()
            .map(PeriodKind::of)
            .ok_or_else(|| refused("the request has no periods".to_owned()))?;

        for (role, plan) in [
            (Role::Workflow, &call.workflow),
            (Role::LegalReview, &call.legal_review),
        ] {
            let needed = signers_needed(plan.threshold);
            let count = absent.iter().filter(|(of, _)| *of == role).count();
            if count > usize::from(plan.threshold.members() - needed) {
                return Err(refused(format!(
                    "even with reserves, {needed} {role} approvers must sign"
                )));
            }
        }

        let reserves = self.operator.reserves(jurisdiction).await.or_fail(&what)?;
        let certificates = self.read_certificates().await?;
        let mut end = needed.end;
        let mut members = Vec::new();

        let mut names = Vec::new();
        for (role, member) in self.members() {
            let name = &member.name;
            let reserve = find_reserve(&reserves, member);
            if !absent.contains(&(role, member.slot)) {
                // An approver of an earlier release would sign, but could not use the certificate.
                if reserve.is_none() && is_in_newest(&certificates, member) {
                    return Err(refused(format!(
                        "no reserve of keys can be used until {name} is upgraded"
                    )));
                }
                continue;
            }

            let until = reserve.map_or(needed.start, |reserve| {
                reserve.covers_until(kind, needed.start)
            });
            if until == needed.start {
                return Err(refused(format!(
                    "{name} has no keys in reserve from {until} on that fit the policy"
                )));
            }

            end = end.min(until);
            let reviewers = member
                .reviewers
                .iter()
                .map(|reviewer| reviewer.key)
                .collect();
            members.push(AbsentMember::new(role, member.slot, reviewers));
            names.push(name.clone());
        }

        Ok(Absence {
            members,
            names,
            kind,
            time: needed.start..end,
        })
    }

    /// Certifies the runs of periods that cover the time of an absence. Returns the end of the
    /// last.
    async fn use_reserves(
        &mut self,
        call: &CallForKeys,
        absence: Absence,
    ) -> Result<Timestamp, Failure> {
        let Absence {
            members,
            names,
            kind,
            time,
        } = absence;

        let jurisdiction = self.trust.jurisdiction;
        let what = format!("no keys were requested for {jurisdiction}");
        note(&format!(
            "{jurisdiction}: using the reserve of {}",
            listed(&names, "")
        ));

        let certificates = self.read_certificates().await?;
        let mut from = time.start;
        while from < time.end {
            let (not_before, not_after) = kind.run_span(from);
            let run = CallForKeys {
                key: command_key()?,
                not_before,
                not_after,
                periods: kind
                    .run_at(from)
                    .iter()
                    .map(|period| (period.not_before, period.not_after, period.erase_by))
                    .collect(),
                ..call.clone()
            };

            let is_same = |draft: &&CertificateDraft| {
                is_for(draft, &run)
                    && members
                        .iter()
                        .all(|member| draft.signed.contains(&(member.role, member.slot)))
            };
            let draft = match certificates.drafts.iter().find(is_same) {
                Some(draft) => draft.draft,
                None => self
                    .operator
                    .call_with_reserves(run.clone(), members.clone())
                    .await
                    .or_fail(&what)?,
            };

            watch(
                self.operator,
                &run,
                draft,
                self.wait,
                &mut |line: String| note(&line),
            )
            .await?;
            from = not_after;
        }

        self.without.extend(names);
        Ok(from)
    }
}

/// Returns an unfinished certificate for exactly the periods and approvers of `call`.
pub(super) fn find_draft<'a>(
    certificates: &'a Certificates,
    call: &CallForKeys,
) -> Option<&'a CertificateDraft> {
    certificates.drafts.iter().find(|draft| is_for(draft, call))
}

fn is_for(draft: &CertificateDraft, call: &CallForKeys) -> bool {
    let key = draft.call.key;
    draft.call
        == CallForKeys {
            key,
            ..call.clone()
        }
}

fn find_service<'a>(
    connected: &'a [ConnectedService],
    role: Role,
    member: &TrustedMember,
) -> Option<&'a ConnectedService> {
    connected
        .iter()
        .find(|service| service.role == PeerRole::approver(role) && service.name == member.name)
}

/// Returns a member's reserve. That of an earlier member of its slot does not count.
pub(crate) fn find_reserve<'a>(
    reserves: &'a [ReserveSummary],
    member: &TrustedMember,
) -> Option<&'a ReserveSummary> {
    reserves
        .iter()
        .find(|reserve| reserve.member.identity == member.identity)
}

fn is_in_newest(certificates: &Certificates, member: &TrustedMember) -> bool {
    certificates.valid.last().is_some_and(|newest| {
        newest
            .certificate
            .body
            .members()
            .any(|(_, entry)| entry.identity == member.identity)
    })
}
