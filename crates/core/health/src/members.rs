//! Gives each expected member of a jurisdiction its state, and says what an operator must know of
//! it.

use bailiwick_api::compat::WARNING;
use bailiwick_api::services::ConnectedService;
use bailiwick_types::{Jurisdiction, Name, PeerRole, Role, worded_enum};
use serde::{Deserialize, Serialize};

use crate::margin::KeyState;
use crate::observation::{Observation, Sighting};

/// The largest difference from the other members' clocks that is no problem.
const CLOCK_TOLERANCE_MS: u64 = 60_000;
const REPLACEMENT: &str = "docs/operators/replace-an-approver.md";

worded_enum! {
    /// The job of a member.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum MemberKind {
        /// An approver of the workflow committee.
        Workflow => "workflow",
        /// An approver of the legal-review committee.
        LegalReview => "legal-review",
        /// An edge.
        Edge => "edge",
        /// An intake desk.
        Desk => "desk",
        /// A voter of the home group.
        Vault => "vault",
    }
}

impl MemberKind {
    pub(crate) fn of(role: Role) -> Self {
        match role {
            Role::Workflow => Self::Workflow,
            Role::LegalReview => Self::LegalReview,
        }
    }

    /// Returns the role in such a member's TLS certificate.
    pub fn peer_role(self) -> PeerRole {
        match self {
            Self::Workflow => PeerRole::ApproverWorkflow,
            Self::LegalReview => PeerRole::ApproverLegalReview,
            Self::Edge => PeerRole::Edge,
            Self::Desk => PeerRole::Intake,
            Self::Vault => PeerRole::Vault,
        }
    }
}

worded_enum! {
    /// The state of a member. If several hold, it has the first.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum MemberState {
        /// It is not connected.
        Down => "down",
        /// Its disk lacks keys of stored records, or it cannot get its wrapping key.
        LacksKeys => "lacks-keys",
        /// It cannot do its work.
        NotReady => "not-ready",
        /// Its clock differs from those of the other members.
        WrongClock => "wrong-clock",
        /// It works, but needs an operator.
        Degraded => "degraded",
        /// It is a successor that does not have the older keys yet. This is only a warning.
        AwaitsKeys => "awaits-keys",
        /// It has not reported a check of its keys yet.
        Unknown => "unknown",
        /// Nothing is wrong with it.
        Ready => "ready",
    }
}

/// An expected member of a jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Member {
    /// Its name.
    pub name: Name,
    /// Its job.
    pub role: MemberKind,
    /// Its state.
    pub state: MemberState,
    /// How far its clock is ahead of the median of the members' clocks, if that is known.
    pub clock_offset_ms: Option<i64>,
    /// Whether it reports that it can work in the jurisdiction.
    #[serde(skip)]
    pub is_ready: bool,
    /// Whether it lacks the policy in force.
    #[serde(skip)]
    pub lacks_policy: bool,
    /// Each state that holds, with the line that explains it.
    #[serde(skip)]
    pub(crate) findings: Vec<(MemberState, String)>,
}

impl Member {
    /// Judges a member. `keys` is `None` unless it is an approver whose key is known.
    pub(crate) fn judge(
        observation: &Observation,
        role: MemberKind,
        name: &Name,
        keys: Option<KeyState>,
    ) -> Self {
        let mut member = Self {
            name: name.clone(),
            role,
            state: MemberState::Ready,
            clock_offset_ms: None,
            is_ready: false,
            lacks_policy: false,
            findings: Vec::new(),
        };

        let Some(seen) = observation.sighting(role.peer_role(), name) else {
            let line = match role {
                MemberKind::Vault => format!("{name} is down, or a leader cannot reach it"),
                _ => format!("{name} is down, or cannot reach any vault"),
            };
            member.state = MemberState::Down;
            member.findings.push((MemberState::Down, line));
            return member;
        };

        let jurisdiction = observation.needs.jurisdiction;
        member.is_ready = is_ready(&seen.service, jurisdiction);
        member.read_report(observation, seen);
        member.read_clock(observation, seen);
        member.read_keys(jurisdiction, keys);
        member
    }

    fn note(&mut self, state: MemberState, text: &str) {
        self.state = self.state.min(state);
        self.findings
            .push((state, format!("{}: {text}", self.name)));
    }

    fn read_report(&mut self, observation: &Observation, seen: &Sighting) {
        let jurisdiction = observation.needs.jurisdiction;
        let Some(report) = &seen.service.report else {
            return;
        };

        for (state, lines) in [
            (MemberState::NotReady, &report.missing),
            (MemberState::Degraded, &report.degraded),
        ] {
            for line in lines {
                if applies_to(line, jurisdiction) && !line.starts_with(WARNING) {
                    self.note(state, line);
                }
            }
        }

        let Some(own) = seen.service.in_jurisdiction(jurisdiction) else {
            // A desk may serve only some of the jurisdictions in which it is enrolled.
            if !matches!(self.role, MemberKind::Desk | MemberKind::Vault) {
                let text = format!("{jurisdiction}: it does not serve this jurisdiction");
                self.note(MemberState::NotReady, &text);
            }
            return;
        };

        let policy = observation.needs.policy;
        self.lacks_policy = self.role != MemberKind::Edge
            && policy.is_some_and(|policy| !own.policies.contains(&policy));

        let faults = [
            self.lacks_policy
                .then(|| "it does not have the policy in force".to_owned()),
            own.refused_keys
                .as_ref()
                .map(|reason| format!("it refuses to sign new keys: {reason}")),
            own.waiting.first().map(|(_, reason)| {
                format!("approved requests wait ({}): {reason}", own.waiting.len())
            }),
        ];

        for fault in faults.into_iter().flatten() {
            self.note(MemberState::Degraded, &format!("{jurisdiction}: {fault}"));
        }
    }

    fn read_clock(&mut self, observation: &Observation, seen: &Sighting) {
        let Some(own) = seen.clock_offset_ms else {
            self.state = self.state.min(MemberState::Unknown);
            return;
        };

        // The leader's clock may be the wrong one, so each clock is compared with the median.
        let mut offsets: Vec<i64> = observation
            .sightings
            .iter()
            .filter_map(|seen| seen.clock_offset_ms)
            .collect();
        offsets.sort_unstable();

        let offset = own.saturating_sub(offsets[offsets.len() / 2]);
        self.clock_offset_ms = Some(offset);
        if offset.unsigned_abs() > CLOCK_TOLERANCE_MS {
            let side = if offset > 0 { "ahead of" } else { "behind" };
            let text = format!(
                "its clock is about {} min {side} those of the other members: see \
                 docs/operators/wrong-clock.md",
                offset.unsigned_abs().saturating_add(30_000) / 60_000
            );
            self.note(MemberState::WrongClock, &text);
        }
    }

    fn read_keys(&mut self, jurisdiction: Jurisdiction, keys: Option<KeyState>) {
        let (state, text) = match keys {
            None | Some(KeyState::Sound) => return,
            Some(KeyState::Unknown) => {
                self.state = self.state.min(MemberState::Unknown);
                return;
            }
            Some(KeyState::Locked) => (
                MemberState::LacksKeys,
                "its keys are only in its memory, because it cannot get its wrapping key. Do not \
                 restart it: see docs/operators/wrapping-key.md"
                    .to_owned(),
            ),
            Some(KeyState::Lost) => (
                MemberState::LacksKeys,
                format!(
                    "its disk lacks keys of stored records, which `key certify` does not bring \
                     back. Replace this approver: see {REPLACEMENT}"
                ),
            ),
            Some(KeyState::Forged) => (
                MemberState::Degraded,
                "its report is not signed with the key that the roster lists for it".to_owned(),
            ),
            Some(KeyState::Awaited) => (
                MemberState::AwaitsKeys,
                format!(
                    "it does not have the keys of older records yet. The replacement ends with \
                     steps 2 and 3 of {REPLACEMENT}"
                ),
            ),
        };

        self.note(state, &format!("{jurisdiction}: {text}"));
    }
}

/// Returns the jurisdiction that a line of a service's report is about, or `None` if it is about
/// all. Such a line begins with the jurisdiction's code or the name of one of its groups.
pub fn jurisdiction_of(line: &str) -> Option<Jurisdiction> {
    line.split([':', '/']).next()?.parse().ok()
}

/// Returns whether a line of a service's report applies to this jurisdiction.
pub fn applies_to(line: &str, jurisdiction: Jurisdiction) -> bool {
    jurisdiction_of(line).is_none_or(|named| named == jurisdiction)
}

/// Returns whether a service is ready for a jurisdiction. A connected service that sends no report
/// counts as ready.
pub fn is_ready(service: &ConnectedService, jurisdiction: Jurisdiction) -> bool {
    service.report.as_ref().is_none_or(|report| {
        let mut missing = report.missing.iter();
        service.in_jurisdiction(jurisdiction).is_some()
            && !missing.any(|line| applies_to(line, jurisdiction))
    })
}
