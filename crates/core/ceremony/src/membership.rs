//! The changes that an organisation makes to its own roster. [`Organisation::publish`] checks the
//! result as a whole, so that one command can remove a member and admit its replacement.

use std::collections::BTreeSet;

use bailiwick_envelope::certificate::TrustedReviewer;
use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::roster::Departure;
use bailiwick_envelope::theft::{Sender, Theft};
use bailiwick_types::{Identity, Jurisdiction, Name, NodeId, Slot, Timestamp};
use rand_core::CryptoRng;

use crate::card::{Card, Kind, Passkey};
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::organisation::Organisation;
use crate::roster::{DepartedMember, Member, Roster, ServedJurisdiction};

impl Organisation {
    /// Admits cards whose codes were compared with their owners, and issues their certificates. A
    /// card that is already in the roster is skipped. A member's new card with the same keys
    /// replaces the old one, so that its address or its rights can change.
    ///
    /// # Errors
    /// Fails if a reviewer's approver is unknown, or no slot is free.
    pub fn admit(
        &mut self,
        mut cards: Vec<Card>,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        // Reviewers come last, because they need the slots of their approvers.
        cards.sort_by_key(|card| card.kind == Kind::Reviewer);
        for card in cards {
            require!(
                card.name.as_str() != Identity::COURIER,
                "{card}: this name is reserved"
            );

            let roster = self.roster();
            if roster.has(&card) {
                continue;
            }
            if let Some(position) = roster.position_of_owner(&card) {
                self.issue_certificate(&card, now, rng)?;
                self.state.roster.members[position].card = card;
                continue;
            }

            let slot = match (&card.approver, card.kind) {
                (Some(approver), _) => {
                    let member = roster
                        .all(Kind::Approver)
                        .find(|member| member.card.name == *approver);
                    let unknown =
                        || invalid_input_error(format!("{card}: the roster has no such approver"));
                    member.ok_or_else(unknown)?.slot
                }
                (None, Kind::Approver | Kind::Panel) => Some(roster.free_slot(card.kind)?),
                (None, _) => None,
            };

            let node = (card.kind == Kind::Vault).then(|| {
                self.state.last_node += 1;
                NodeId(self.state.last_node)
            });
            let certificate = self.issue_certificate(&card, now, rng)?;
            self.state.roster.members.push(Member {
                node,
                slot,
                certificate,
                card,
            });
        }

        Ok(())
    }

    /// Admits a clerk who uses only a desk's console.
    pub fn admit_clerk(&mut self, name: Name) {
        if !self.roster().clerks.contains(&name) {
            self.state.roster.clerks.push(name);
        }
    }

    /// Admits a passkey. It replaces the person's earlier passkey for the same page.
    ///
    /// # Errors
    /// Fails if the passkey was removed earlier.
    pub fn admit_passkey(&mut self, new: Passkey) -> Result<(), CeremonyError> {
        let roster = &mut self.state.roster;
        if roster.passkeys.contains(&new) {
            return Ok(());
        }

        let key = new.passkey.identity();
        require!(
            roster
                .former
                .iter()
                .flat_map(|former| &former.reviewers)
                .all(|old| old.key != key),
            "this {new} was removed earlier, and cannot be admitted again"
        );

        let replaced: Vec<TrustedReviewer> = roster
            .passkeys
            .extract_if(.., |old| {
                old.person == new.person && old.passkey.origin() == new.passkey.origin()
            })
            .map(|old| TrustedReviewer {
                key: old.passkey.identity(),
                person: old.person,
            })
            .collect();

        for old in &replaced {
            roster.replace_passkey_on_card(old.key, key);
        }

        if let Some(member) = roster.member(&new.person).cloned() {
            roster.retire_reviewer_keys(&member, replaced);
        }

        roster.passkeys.push(new);
        Ok(())
    }

    /// Sets the committee's quorum.
    pub fn set_quorum(&mut self, needed: u8) {
        self.state.roster.needed = Some(needed);
    }

    /// Adds a jurisdiction, or replaces the entry of one. A new jurisdiction gets `pseudonym_key`,
    /// or else a random key.
    ///
    /// # Errors
    /// Fails if this is not the provider, or the change would replace a pseudonym key or the number
    /// of partitions, or would replace the policy without raising its version.
    pub fn serve(
        &mut self,
        served: ServedJurisdiction,
        pseudonym_key: Option<&[u8; 32]>,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        let jurisdiction = served.code;
        require!(
            self.roster().is_provider(),
            "only the organisation of the workflow committee adds jurisdictions"
        );

        let mut keys = self.open_shared_keys()?.unwrap_or_default();
        let roster = &mut self.state.roster;
        let given = pseudonym_key.map(|key| keys.insert(key));
        let digest = *roster
            .pseudonym_keys
            .entry(jurisdiction)
            .or_insert_with(|| given.unwrap_or_else(|| keys.generate(rng)));
        require!(
            given.is_none_or(|given| given == digest),
            "{jurisdiction} already has another pseudonym key"
        );

        let version = served.parsed_policy()?.version();
        let is_in_use = self.peer().is_some();
        let roster = &mut self.state.roster;
        match roster
            .jurisdictions
            .iter_mut()
            .find(|served| served.code == jurisdiction)
        {
            Some(existing) => {
                let present = existing.parsed_policy()?.version();
                require!(
                    !is_in_use || existing.policy == served.policy || version > present,
                    "a new policy of {jurisdiction} needs a version above {present}"
                );

                let partitions = existing.partitions;
                require!(
                    !is_in_use || served.partitions == partitions,
                    "{jurisdiction} was set up with {partitions} as its number of partitions, which cannot be changed \
                     here: raise it with `bailiwick operator jurisdiction change {jurisdiction} --partitions`"
                );
                *existing = served;
            }
            None => roster.jurisdictions.push(served),
        }

        self.keep_shared_keys(&keys, rng)
    }

    /// Removes a jurisdiction. Its pseudonym key is kept, so that it can be added again.
    ///
    /// # Errors
    /// Fails if the roster does not have the jurisdiction.
    pub fn stop_serving(&mut self, jurisdiction: Jurisdiction) -> Result<(), CeremonyError> {
        let served = &mut self.state.roster.jurisdictions;
        require!(
            served.iter().any(|entry| entry.code == jurisdiction),
            "{jurisdiction} is not in your roster"
        );
        served.retain(|entry| entry.code != jurisdiction);
        Ok(())
    }

    /// Removes a host or person, and revokes its certificates. An approver that is no longer
    /// trusted takes its reviewers with it. For an edge that has already left, this corrects the
    /// reason, and so closes its records or opens them again.
    ///
    /// # Errors
    /// Fails if the roster does not have the name.
    pub fn remove(
        &mut self,
        name: &Name,
        departure: Departure,
        now: Timestamp,
    ) -> Result<(), CeremonyError> {
        let roster = &mut self.state.roster;
        let Some(member) = roster.member(name).cloned() else {
            return roster.remove_without_card(name, departure);
        };

        let mut leaving = vec![member.clone()];
        if member.card.kind == Kind::Approver {
            let reviewers = roster
                .approver_reviewers(&member)
                .flat_map(|member| roster.reviewer_keys(member))
                .collect();
            if departure.lowers_the_threshold() {
                leaving.extend(roster.approver_reviewers(&member).cloned());
            }

            roster.add_former(&member, reviewers, departure);
        } else {
            let keys = roster.reviewer_keys(&member);
            roster.retire_reviewer_keys(&member, keys);
        }

        for Member { card, .. } in leaving {
            self.revoke(&card.name, now);
            let roster = &mut self.state.roster;
            roster
                .members
                .retain(|member| member.card.name != card.name);
            roster
                .passkeys
                .retain(|passkey| passkey.person != card.name);

            roster.departed.push(DepartedMember {
                kind: card.kind,
                name: card.name,
                identity: card.identity,
                departure,
                stolen_since: None,
            });
        }

        Ok(())
    }

    /// Gives the theft of an edge a time, after [`Self::remove`] has removed it as stolen. Its
    /// records then still open, once the operators have declared that theft.
    ///
    /// # Errors
    /// Fails if the name is not that of a stolen edge, or the time is in the future.
    pub fn date_theft(
        &mut self,
        name: &Name,
        since: Timestamp,
        now: Timestamp,
    ) -> Result<(), CeremonyError> {
        require!(since <= now, "the time of the theft is in the future");
        let edge = self
            .state
            .roster
            .departed
            .iter_mut()
            .rfind(|departed| departed.name == *name)
            .filter(|edge| edge.kind == Kind::Edge && edge.departure == Departure::Stolen)
            .ok_or_else(|| {
                invalid_input_error(format!(
                    "only an edge with the departure `stolen` can have a time of theft, and {name} \
                     is not one"
                ))
            })?;
        edge.stolen_since = Some(since);

        Ok(())
    }
}

impl Roster {
    /// Iterates over the thefts of edges whose records still open. Approvers release nothing until
    /// the operators have declared each of them.
    pub fn edge_thefts(&self) -> impl Iterator<Item = Theft> {
        self.retired_edges().filter_map(|edge| {
            Some(Theft::new(
                Sender::Edge,
                edge.name.clone(),
                edge.stolen_since?,
            ))
        })
    }

    /// Returns the names of the present and former backends, or of the edges.
    pub fn senders(&self, sender: Sender) -> BTreeSet<Name> {
        let wanted = match sender {
            Sender::Edge => Kind::Edge,
            _ => Kind::Backend,
        };
        let cards = self.members.iter().map(|member| &member.card);
        cards
            .map(|card| (card.kind, &card.name))
            .chain(
                self.departed
                    .iter()
                    .map(|former| (former.kind, &former.name)),
            )
            .filter(|(kind, _)| *kind == wanted)
            .map(|(_, name)| name.clone())
            .collect()
    }

    /// Returns whether this card was admitted, possibly with an earlier signing request.
    pub fn has(&self, card: &Card) -> bool {
        self.member(&card.name).is_some_and(|member| {
            let request = card.request.clone();
            *card
                == Card {
                    request,
                    ..member.card.clone()
                }
        })
    }

    /// Finds the member that has this card's name, role, keys and place.
    fn position_of_owner(&self, card: &Card) -> Option<usize> {
        self.members
            .iter()
            .position(|Member { card: admitted, .. }| {
                (admitted.kind, &admitted.name, admitted.identity)
                    == (card.kind, &card.name, card.identity)
                    && admitted.encryption == card.encryption
                    && admitted.region == card.region
                    && admitted.approver == card.approver
            })
    }

    fn free_slot(&self, kind: Kind) -> Result<Slot, CeremonyError> {
        (1..=u8::MAX)
            .map_while(|number| Slot::new(number).ok())
            .find(|slot| self.all(kind).all(|member| member.slot != Some(*slot)))
            .ok_or_else(|| invalid_input_error(format!("all places for the role {kind} are taken")))
    }

    /// Returns a person's key file and passkeys, as trust files list them.
    fn reviewer_keys(&self, member: &Member) -> Vec<TrustedReviewer> {
        let person = &member.card.name;
        member
            .card
            .file_key()
            .into_iter()
            .chain(
                self.passkeys_of(person)
                    .map(|passkey| passkey.passkey.identity()),
            )
            .map(|key| TrustedReviewer {
                person: person.clone(),
                key,
            })
            .collect()
    }

    /// Lists a reviewer's keys as former, so that the key certificates that name them stay valid.
    /// Does nothing for other roles.
    fn retire_reviewer_keys(&mut self, member: &Member, keys: Vec<TrustedReviewer>) {
        let approver = self
            .all(Kind::Approver)
            .find(|other| member.card.kind == Kind::Reviewer && other.slot == member.slot)
            .cloned();
        if let Some(approver) = approver.filter(|_| !keys.is_empty()) {
            // A reviewer holds no share of any key, so no departure of one lowers the threshold.
            self.add_former(&approver, keys, Departure::Retired);
        }
    }

    fn add_former(
        &mut self,
        approver: &Member,
        reviewers: Vec<TrustedReviewer>,
        departure: Departure,
    ) {
        if reviewers.is_empty() {
            // The reviewers have left before. Their entries must now carry the approver's
            // departure.
            let is_own = |former: &&mut FormerMember| former.identity == approver.card.identity;
            for earlier in self.former.iter_mut().filter(is_own) {
                earlier.departure = departure;
            }
        } else if let Some(slot) = approver.slot {
            self.former.push(FormerMember {
                role: self.committee,
                slot,
                name: approver.card.name.clone(),
                organisation: self.organisation.clone(),
                identity: approver.card.identity,
                reviewers,
                departure,
            });
        }
    }

    /// Removes a console clerk, or changes the reason for which an edge has left.
    fn remove_without_card(
        &mut self,
        name: &Name,
        departure: Departure,
    ) -> Result<(), CeremonyError> {
        let is_clerk = self.clerks.contains(name);
        let edge = self
            .departed
            .iter_mut()
            .rfind(|departed| departed.kind == Kind::Edge && departed.name == *name)
            .filter(|edge| {
                !is_clerk
                    && (departure.lowers_the_threshold() || edge.departure.lowers_the_threshold())
            });
        if let Some(edge) = edge {
            edge.departure = departure;
            edge.stolen_since = None;
            return Ok(());
        }

        require!(is_clerk, "{name} is not in your roster");
        self.clerks.retain(|clerk| clerk != name);
        self.passkeys.retain(|passkey| passkey.person != *name);
        Ok(())
    }
}
