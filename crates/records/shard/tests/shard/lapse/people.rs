//! The people and machines on each day of the three-year simulation. Reviewers, an authority's
//! officers and operators come and go, and the machines of an edge, a vault and an approver are
//! replaced. The approvers' trust file is kept up to date, as operators would do.

use std::assert_matches;
use std::collections::BTreeMap;

use bailiwick_envelope::hold::HoldOrder;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::roster::{Departure, RosterUpdate};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_envelope::{IdentityKey, SigningKey, sha256};
use bailiwick_release_checks::{JurisdictionTrust, TrustFile};
use bailiwick_shard::{CommandBody, Entry, Outcome};
use bailiwick_types::{Digest, Name, Role, Slot};

use super::Lapse;
use crate::changes::{confirm, enrolment, entry, propose};
use crate::rosters::{ENOUGH, signed};
use crate::world::*;

/// The number of days after which the edge is replaced. The next constants do the same for an
/// officer, a vault and an approver. An approver's slot changes hands once in the life of a
/// certificate's keys, and a reviewer leaves with each certificate.
const EDGE_STAYS: u32 = 90;
const OFFICER_STAYS: u32 = 46;
const VAULT_STAYS: u32 = 200;
const MEMBER_STAYS: u32 = 250;
/// The authority whose officers ask for holds.
const AUTHORITY: &str = "tribunal-paris";

/// A person or a machine with its key.
pub struct Signer {
    pub name: Name,
    pub key: SigningKey,
}

impl Signer {
    fn new(text: &str) -> Self {
        Self {
            name: name(text),
            key: SigningKey::from_bytes(&sha256(text.as_bytes()).0),
        }
    }
}

pub struct People {
    /// The identity key of each approver's machine.
    machines: BTreeMap<(Role, Slot), SigningKey>,
    /// The reviewer who decides for each approver.
    reviewers: BTreeMap<(Role, Slot), Signer>,
    /// The two voting vaults, of which the first is the leader.
    pub voters: [Signer; 2],
    /// The trust file's entries for approvers and reviewers that have left.
    former: String,
    pub edge: String,
    /// The authority's officers so far, with the current one last.
    officers: Vec<String>,
    /// The number of people and machines that have joined since the start.
    newcomers: u32,
}

impl People {
    pub fn begin() -> Self {
        let decides = |(role, at): (Role, Slot)| {
            let person = Signer {
                name: name(&format!("person-{role}-{at}")),
                key: reviewer(role, at),
            };
            ((role, at), person)
        };

        let machine = |(role, at): (Role, Slot)| ((role, at), identity(role, at));
        Self {
            machines: members().into_iter().map(machine).collect(),
            reviewers: members().into_iter().map(decides).collect(),
            voters: ["vault-1", "vault-2"].map(Signer::new),
            former: String::new(),
            edge: "edge-1".to_owned(),
            officers: Vec::new(),
            newcomers: 0,
        }
    }

    pub fn machine(&self, role: Role, at: Slot) -> &SigningKey {
        &self.machines[&(role, at)]
    }

    pub fn reviewer(&self, role: Role, at: Slot) -> &Signer {
        &self.reviewers[&(role, at)]
    }

    fn newcomer(&mut self) -> Signer {
        self.newcomers += 1;
        Signer::new(&format!("newcomer-{}", self.newcomers))
    }

    pub fn replace_reviewer(&mut self, seat: (Role, Slot)) {
        let next = self.newcomer();
        let left = self.reviewers.insert(seat, next).unwrap();
        self.former += &former_member(seat, &self.machines[&seat], &left, "retired");
    }

    /// Replaces an approver's machine, and keeps its reviewer.
    fn replace_machine(&mut self, seat: (Role, Slot)) {
        let next = self.newcomer().key;
        let lost = self.machines.insert(seat, next).unwrap();
        self.former += &former_member(seat, &lost, &self.reviewers[&seat], "lost");
    }

    fn replace_leader(&mut self) {
        let next = self.newcomer();
        self.voters.swap(0, 1);
        self.voters[1] = next;
    }

    /// Builds the approvers' current trust file.
    pub fn trust(&self) -> JurisdictionTrust {
        let mut text =
            "[[jurisdictions]]\njurisdiction = \"FR\"\norigin = \"bailiwick.example/FR\"\n\
                        budget = { records_per_request = 1, records_per_day = 1 }\n"
                .to_owned();
        for voter in &self.voters {
            let name = &voter.name;
            let key = IdentityKey::of(&voter.key);
            text += &format!("[[jurisdictions.voters]]\nname = \"{name}\"\nkey = \"{key}\"\n");
        }

        for committee in Role::ALL {
            text += &format!("[jurisdictions.roster.{committee}]\nneeded = 2\n");
            for (role, at) in members().into_iter().filter(|(role, _)| *role == committee) {
                let seated = member((role, at), self.machine(role, at), self.reviewer(role, at));
                text += &format!("[[jurisdictions.roster.{role}.members]]\n{seated}");
            }
        }

        text += &self.former;
        let file = TrustFile::parse(&text).unwrap();
        file.jurisdiction(jurisdiction()).unwrap().clone()
    }
}

/// Formats an approver's entry for a trust file.
fn member((role, at): (Role, Slot), machine: &SigningKey, reviewer: &Signer) -> String {
    let person = &reviewer.name;
    let key = IdentityKey::of(&reviewer.key);
    let identity = IdentityKey::of(machine);
    format!(
        "slot = {at}\nname = \"{role}-{at}\"\norganisation = \"org-{role}-{at}\"\nidentity = \"{identity}\"\n\
         reviewers = [{{ person = \"{person}\", key = \"{key}\" }}]\n"
    )
}

fn former_member(
    seat: (Role, Slot),
    machine: &SigningKey,
    reviewer: &Signer,
    departure: &str,
) -> String {
    let role = seat.0;
    let left = member(seat, machine, reviewer);
    format!("[[jurisdictions.former]]\nrole = \"{role}\"\ndeparture = \"{departure}\"\n{left}")
}

impl Lapse {
    /// Replaces the people and machines whose time is up on this day.
    pub fn change_people(&mut self, day: u32) {
        let ends = |stays: u32| day > 0 && day.is_multiple_of(stays);
        if ends(EDGE_STAYS) {
            self.replace_edge(day);
        }
        if day % OFFICER_STAYS == 1 {
            self.replace_officer(day);
        }
        if ends(VAULT_STAYS) {
            self.people.replace_leader();
            self.disk.queue(|disk| *disk = disk.replaced());
            self.believe();
        }
        if ends(MEMBER_STAYS) {
            self.replace_member();
        }
    }

    /// Restarts the approvers with the current trust file.
    pub fn believe(&mut self) {
        let trust = self.people.trust();
        for approver in &mut self.approvers {
            approver.believe(&trust);
        }
    }

    fn replace_edge(&mut self, day: u32) {
        let next = format!("edge-of-day-{day}");
        self.world.enrol(&next);
        let edge = name(&std::mem::replace(&mut self.people.edge, next));
        let revoked = self.world.by("operator", CommandBody::RevokeEdge { edge });
        assert_eq!(revoked, Outcome::Accepted);
    }

    /// Has two operators enter the authority's new officer. The operators are different people each
    /// time too.
    fn replace_officer(&mut self, day: u32) {
        let officer = format!("officer-of-day-{day}");
        let change = enrolment(&self.world, &entry(AUTHORITY, &officer));
        let [first, other] = [day, day + 1].map(|number| format!("operator-{number}"));
        let proposed = propose(&mut self.world, &first, &change);
        assert_matches!(proposed, Outcome::ChangeProposed { .. });
        let confirmed = confirm(&mut self.world, &other, &change);
        assert_matches!(confirmed, Outcome::ChangeConfirmed { .. });
        self.people.officers.push(officer);
    }

    /// Enters a hold from the authority, and checks that only its current officer can ask for one.
    pub fn hold_by_authority(&mut self, hold: &mut HoldOrder) {
        hold.authority = name(AUTHORITY);
        let last = self.people.officers.len() - 1;
        for at in last.saturating_sub(1)..=last {
            let officer = self.people.officers[at].clone();
            let unsigned = OrderTicket {
                forum: jurisdiction(),
                instrument: name("preservation"),
                authority: hold.authority.clone(),
                officer: name(&officer),
                order: Digest(hold.id().0),
                priority: TicketPriority::Routine,
                signature: None,
            };
            let ticket = unsigned.sign(&edge_key(&officer), self.world.now);
            let entry = Entry::Hold {
                order: Box::new(hold.clone()),
                origin: HoldOrigin::Authority(Box::new(ticket)),
            };

            let taken = self.world.by("intake-1", CommandBody::Enter(entry));
            let is_taken = matches!(taken, Outcome::HoldChanged { .. });
            assert_eq!(is_taken, at == last, "{officer}: {taken:?}");
        }
    }

    /// Simulates the loss of an approver's machine. Both committees give its slot to a successor,
    /// in all certificates whose keys may still exist.
    fn replace_member(&mut self) {
        let role = Role::Workflow;
        let at = slot(3);
        self.people.replace_machine((role, at));
        self.believe();

        let now = self.world.now;
        self.certificates
            .retain(|(_, erase_by)| now < erase_by.plus(DAY));

        for (certificate, _) in self.certificates.clone() {
            let update = RosterUpdate {
                certificate,
                number: 1,
                previous: Digest([0; 32]),
                role,
                slot: at,
                departure: Departure::Lost,
                successor: Some(self.member(role, at)),
            };
            let changed = self.world.by("operator", signed(&update, &ENOUGH));
            assert_matches!(changed, Outcome::RosterChanged { .. });
        }
    }
}
