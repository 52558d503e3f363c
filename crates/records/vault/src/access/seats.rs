//! Determines which approver may act for each seat of a jurisdiction's committees. Every call from
//! an approver needs this information, and it comes from key certificates of up to 700 KB each. It
//! is therefore cached until the log, a draft certificate or the time may have changed it.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard};

use bailiwick_api::Refusal;
use bailiwick_daemon::clock;
use bailiwick_shard::query;
use bailiwick_shard::view::DraftView;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Identity, Name, RejectionCode, Role, ShardId, Slot, Timestamp};

use crate::cosigning::cosigners::{committee_changed, cosigners_at, roster_updates};
use crate::proposals::refuse_unless;
use crate::queries::read_inline;
use crate::{Vault, lock};

/// The committee, slot and name of every approver that may act in a jurisdiction.
pub(crate) type Seats = BTreeSet<(Role, Slot, Name)>;

/// A cache of one jurisdiction's seats.
#[derive(Default)]
pub(crate) struct SeatCache(Mutex<Option<CachedSeats>>);

impl SeatCache {
    /// Returns the approvers that may currently act for each seat. They include those that may
    /// cosign, those named in a draft of a key certificate, and the successors in roster updates.
    /// The latter two must offer keys before any certificate lists them.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub(crate) fn read(
        &self,
        store: &dyn ReadStore,
        now: Timestamp,
    ) -> Result<Arc<Seats>, StoreError> {
        let Some(info) = query::shard_info(store)? else {
            return Ok(Arc::default());
        };

        let drafts = query::drafts(store)?;
        let ids: Vec<Digest> = drafts.iter().map(|draft| draft.draft).collect();
        let known = self.lock_cache().clone();
        let (seats, until) = match known {
            Some(known)
                if known.origin == info.origin
                    && known.size <= info.leaves
                    && known.drafts == ids
                    && known.until.is_none_or(|at| now < at)
                    && !committee_changed(store, known.size, info.leaves)? =>
            {
                (known.seats, known.until)
            }
            // This reads all certificates, which is slow if there are many.
            _ => tokio::task::block_in_place(|| read_seats(store, &drafts, now))?,
        };

        *self.lock_cache() = Some(CachedSeats {
            seats: seats.clone(),
            origin: info.origin,
            size: info.leaves,
            drafts: ids,
            until,
        });

        Ok(seats)
    }

    fn lock_cache(&self) -> MutexGuard<'_, Option<CachedSeats>> {
        lock(&self.0)
    }
}

#[derive(Clone)]
struct CachedSeats {
    seats: Arc<Seats>,
    /// The origin of the log that the seats were read from. They are valid up to its size in
    /// `size`.
    origin: String,
    size: u64,
    drafts: Vec<Digest>,
    /// The time at which the next roster update comes into force.
    until: Option<Timestamp>,
}

impl Vault {
    /// Returns the seats of a shard, according to the leader's applied state.
    async fn seats(&self, shard: ShardId) -> Result<Arc<Seats>, Refusal> {
        let view = self.leader_view(shard).await?;
        let cosigning = self.cosigning(shard);
        read_inline(|| cosigning.seats.read(&view, clock::now()))
    }

    /// Refuses an approver that is neither on the jurisdiction's committees nor named as a future
    /// member.
    pub(super) async fn check_member(
        &self,
        peer: &Identity,
        shard: ShardId,
    ) -> Result<(), Refusal> {
        check_any_seat(&*self.seats(shard).await?, peer, shard)
    }

    /// Refuses an approver that acts for another approver's slot. Approvers also sign their
    /// messages, so this check only keeps one from blocking another's slot.
    pub(crate) async fn check_seat(
        &self,
        peer: &Identity,
        shard: ShardId,
        role: Role,
        slot: Slot,
    ) -> Result<(), Refusal> {
        let seats = self.seats(shard).await?;
        // There are no seats before the first draft of a key certificate.
        let may_act = seats.is_empty() || seats.contains(&(role, slot, peer.id.clone()));
        refuse_unless(may_act, RejectionCode::OtherSeat, || {
            let member = &peer.id;
            format!("slot: {role} slot {slot} belongs to another member than {member}")
        })
    }
}

/// Refuses an approver that has none of these seats. All approvers are accepted while there are no
/// seats yet.
pub(crate) fn check_any_seat(
    seats: &Seats,
    peer: &Identity,
    shard: ShardId,
) -> Result<(), Refusal> {
    let is_own = |(role, _, name): &(Role, Slot, Name)| {
        peer.role.committee() == Some(*role) && *name == peer.id
    };
    let may_act = seats.is_empty() || seats.iter().any(is_own);
    refuse_unless(may_act, RejectionCode::NoMember, || {
        let member = &peer.id;
        let jurisdiction = shard.jurisdiction;
        format!("{member} is not a member of the committees of {jurisdiction}")
    })
}

/// Reads the seats from the store, and returns them with the time at which the next roster update
/// takes effect.
fn read_seats(
    store: &dyn ReadStore,
    drafts: &[DraftView],
    now: Timestamp,
) -> Result<(Arc<Seats>, Option<Timestamp>), StoreError> {
    let updates = roster_updates(store)?;
    let cosigners = cosigners_at(store, &updates, now)?;
    let mut seats: Seats = cosigners
        .members
        .into_iter()
        .map(|((role, slot), (name, _))| (role, slot, name))
        .collect();
    seats.extend(updates.into_iter().filter_map(|update| {
        let update = update.signed.update;
        Some((update.role, update.slot, update.successor?.name))
    }));

    for draft in drafts {
        for role in Role::ALL {
            let committee = draft.plan.committee(role);
            seats.extend(
                committee
                    .members
                    .iter()
                    .map(|member| (role, member.slot, member.name.clone())),
            );
        }
    }

    Ok((Arc::new(seats), cosigners.until))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use bailiwick_envelope::certificate::{
        CertificateBody, Committee, KeyCertificate, Member, MemberSignature, Period,
    };
    use bailiwick_envelope::{EncapsulationKey, IdentityKey, SUITE, SigningKey, sha256};
    use bailiwick_shard::{Command, CommandBody, Outcome};
    use bailiwick_types::store::MemoryStore;
    use bailiwick_types::{ClusterId, CommandKey, Jurisdiction, Threshold};

    use super::*;

    const NOW: Timestamp = Timestamp(1_800_000_000_000_000);

    fn france() -> Jurisdiction {
        "FR".parse().expect("a state")
    }

    fn name(people: &str, role: Role, number: u8) -> Name {
        format!("{people}-{role}-{number}").parse().expect("a name")
    }

    fn identity(name: &Name) -> SigningKey {
        SigningKey::from_bytes(&sha256(name.as_str().as_bytes()).0)
    }

    fn member(people: &str, role: Role, number: u8) -> Member {
        let name = name(people, role, number);
        let key = |of: u8| {
            let byte = role.code() * 100 + number * 10 + of;
            EncapsulationKey::new(&[byte; EncapsulationKey::LENGTH]).expect("its length")
        };
        Member {
            slot: Slot::new(number).expect("a slot"),
            organisation: name.clone(),
            identity: IdentityKey::of(&identity(&name)),
            name,
            reviewers: Vec::new(),
            documents: key(0),
            periods: vec![key(1)],
        }
    }

    /// Returns a key certificate with two 2-of-3 committees, whose members' names are derived from
    /// `people`.
    fn certificate(people: &str) -> KeyCertificate {
        let committee = |role| Committee {
            threshold: Threshold::new(2, 3).expect("2-of-3"),
            members: (1..=3).map(|number| member(people, role, number)).collect(),
        };
        let end = NOW.plus(Duration::from_hours(24));
        let body = CertificateBody {
            suite: SUITE,
            jurisdiction: france(),
            not_before: NOW,
            not_after: end,
            periods: vec![Period {
                not_before: NOW,
                not_after: end,
                erase_by: end,
            }],
            workflow: committee(Role::Workflow),
            legal_review: committee(Role::LegalReview),
        };

        let sign = |(role, member): (Role, &Member)| MemberSignature {
            role,
            slot: member.slot,
            signature: body.sign(&identity(&member.name)),
        };
        let signatures = body.members().map(sign).collect();
        KeyCertificate { body, signatures }
    }

    fn apply(store: &mut MemoryStore, number: u8, body: CommandBody) {
        let command = Command {
            key: CommandKey([number; 16]),
            salt: [number; 32],
            by: "vault-1".parse().expect("a name"),
            body,
        }
        .to_bytes()
        .expect("encodes");
        let outcome = bailiwick_shard::apply(store, NOW, &command).expect("memory");
        let outcome = Outcome::from_bytes(&outcome).expect("an outcome");
        assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
    }

    /// Installs a certificate with a single command, as is done in a partition other than the home
    /// group.
    fn install(store: &mut MemoryStore, number: u8, people: &str) {
        let certificate = Box::new(certificate(people));
        apply(
            store,
            number,
            CommandBody::InstallCertificate { certificate },
        );
    }

    /// An approver must lose its slot as soon as a new certificate gives the slot to another
    /// approver.
    #[test]
    fn a_new_certificate_is_seen_by_the_next_check() {
        let mut store = MemoryStore::default();
        let known = SeatCache::default();
        let genesis = CommandBody::Genesis {
            cluster: ClusterId([1; 16]),
            shard: ShardId {
                jurisdiction: france(),
                partition: 1,
            },
            origin: "bailiwick.example/FR".to_owned(),
        };
        apply(&mut store, 1, genesis);
        apply(&mut store, 2, CommandBody::SetPartitions { count: 2 });

        let seats = |store: &MemoryStore| known.read(store, NOW).expect("memory");
        assert!(seats(&store).is_empty());

        install(&mut store, 3, "first");
        let first = seats(&store);
        let seat = |people| {
            let role = Role::Workflow;
            (role, Slot::new(1).expect("a slot"), name(people, role, 1))
        };
        assert!(first.len() == 6 && first.contains(&seat("first")));
        assert!(Arc::ptr_eq(&first, &seats(&store)), "nothing has changed");

        install(&mut store, 4, "second");
        let second = seats(&store);
        assert!(second.len() == 6 && second.contains(&seat("second")));
        assert!(!second.contains(&seat("first")));
    }
}
