//! A roster: the hosts and people for which one organisation vouches, and the rules on what each
//! organisation may claim.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::roster::Departure;
use bailiwick_policy::Policy;
use bailiwick_threshold::hpke::check_recipient;
use bailiwick_types::{
    Digest, Identity, Jurisdiction, Minute, Name, NodeId, Region, Role, Slot, Threshold, VaultNode,
};
use serde::{Deserialize, Serialize};

use crate::authority::{certificate_subjects, check_lists};
use crate::card::{Card, EncryptionKey, Kind, Passkey};
use crate::code::{Code, labelled_digest};
use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::succession::Succession;

/// The maximum length of each list in a roster.
pub(crate) const ENTRIES: usize = 4096;

/// Everything for which one organisation vouches.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Roster {
    /// The organisation's name.
    pub organisation: Name,
    /// The organisation's committee.
    pub committee: Role,
    /// The trust domain of the cluster.
    pub trust_domain: Name,
    /// The number of times that the organisation has signed its roster.
    pub version: u64,
    /// The committee's quorum. If it is not set, [`Roster::quorum`] chooses one.
    pub needed: Option<u8>,
    /// The key that signs the organisation's rosters, bundles and trust files.
    pub key: IdentityKey,
    /// The key to which shared keys are sealed for the organisation.
    pub encryption: EncryptionKey,
    /// The organisation's certificate authorities, as PEM.
    pub authority: String,
    /// The revocation lists of those authorities, as PEM.
    pub revocations: Option<String>,
    /// The digest of the edges' record key.
    pub record_key: Option<Digest>,
    /// The pseudonym keys, sealed to the other organisation once its roster is accepted.
    pub sealed_keys: Option<String>,
    /// The digest of each pseudonym key. It stays when its jurisdiction is removed.
    #[serde(default)]
    pub pseudonym_keys: BTreeMap<Jurisdiction, Digest>,
    /// The clerks who use only a desk's console, and so have no card.
    #[serde(default)]
    pub clerks: Vec<Name>,
    /// The jurisdictions, in the order in which they were added.
    #[serde(default)]
    pub jurisdictions: Vec<ServedJurisdiction>,
    /// The hosts and people, in the order in which they were admitted.
    #[serde(default)]
    pub members: Vec<Member>,
    /// The passkeys of reviewers, clerks and the rights panel.
    #[serde(default)]
    pub passkeys: Vec<Passkey>,
    /// The approvers and reviewers that have left, as trust files list them.
    #[serde(default)]
    pub former: Vec<FormerMember>,
    /// All members that have left.
    #[serde(default)]
    pub departed: Vec<DepartedMember>,
    /// The changes of the organisation's key, oldest first. A roster without any lacks the field.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub successions: Vec<Succession>,
    /// The later pseudonym keys, oldest first. A roster without any lacks the field too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pseudonym_successors: Vec<PseudonymSuccessor>,
}

/// A host or person that an organisation has admitted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Member {
    /// A vault's number.
    pub node: Option<NodeId>,
    /// The slot of an approver and of its reviewers, or a seat on the rights panel.
    pub slot: Option<Slot>,
    /// The digest of the member's first certificate, by which requests name a recipient.
    pub certificate: Digest,
    /// The member's card.
    pub card: Card,
}

/// A member that has left. Its card cannot be admitted again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DepartedMember {
    /// The member's role.
    pub kind: Kind,
    /// The member's id.
    pub name: Name,
    /// The member's identity key.
    pub identity: IdentityKey,
    /// The reason that it left.
    pub departure: Departure,
    /// For a stolen edge whose records still open, the earliest time at which the thief may have
    /// acted. Other entries lack the key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stolen_since: Option<bailiwick_types::Timestamp>,
}

/// A later pseudonym key of a jurisdiction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PseudonymSuccessor {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The key's digest.
    pub digest: Digest,
    /// The earliest minute whose events may be stored under it.
    pub not_before: Minute,
}

/// A jurisdiction that the cluster serves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ServedJurisdiction {
    /// The jurisdiction's code.
    pub code: Jurisdiction,
    /// The regions whose vaults may store its records.
    pub regions: Vec<Region>,
    /// The number of replicas with which it is created.
    pub replicas: u8,
    /// The number of partitions with which it is created.
    pub partitions: u16,
    /// The text of its policy.
    pub policy: String,
}

impl ServedJurisdiction {
    /// Parses the jurisdiction's policy.
    ///
    /// # Errors
    /// Fails if the policy is invalid, or belongs to another jurisdiction.
    pub fn parsed_policy(&self) -> Result<Policy, CeremonyError> {
        let jurisdiction = self.code;
        let policy = Policy::parse(&self.policy).map_err(|error| {
            invalid_input_error(format!("the policy of {jurisdiction}: {error}"))
        })?;
        let owner = policy.jurisdiction();
        require!(
            owner == jurisdiction,
            "{jurisdiction} has the policy of {owner}"
        );
        Ok(policy)
    }
}

impl Roster {
    /// Parses a roster's file, and checks it by itself.
    ///
    /// # Errors
    /// Fails if the file is not a roster, was changed, or claims what its organisation may not.
    pub fn verify(text: &str) -> Result<Self, CeremonyError> {
        let roster: Self = Document::Roster.verify(text, |roster: &Self| roster.key)?;
        roster.check()?;
        Ok(roster)
    }

    /// Returns the code by which the organisation's machines recognise its key.
    pub fn code(&self) -> Code {
        organisation_code(self.key)
    }

    /// Returns whether this is the provider's roster.
    pub fn is_provider(&self) -> bool {
        self.committee == Role::Workflow
    }

    /// Returns the member with this id.
    pub fn member(&self, name: &Name) -> Option<&Member> {
        self.members.iter().find(|member| member.card.name == *name)
    }

    /// Iterates over the members that have a role.
    pub fn all(&self, kind: Kind) -> impl Iterator<Item = &Member> {
        self.members
            .iter()
            .filter(move |member| member.card.kind == kind)
    }

    /// Iterates over the reviewers of an approver.
    pub(crate) fn approver_reviewers(&self, approver: &Member) -> impl Iterator<Item = &Member> {
        let slot = approver.slot;
        self.all(Kind::Reviewer)
            .filter(move |member| member.slot == slot)
    }

    /// Iterates over a person's passkeys.
    pub fn passkeys_of(&self, person: &Name) -> impl Iterator<Item = &Passkey> {
        self.passkeys
            .iter()
            .filter(move |passkey| passkey.person == *person)
    }

    /// Returns the vaults.
    pub fn vaults(&self) -> Vec<VaultNode> {
        self.all(Kind::Vault)
            .filter_map(|member| {
                Some(VaultNode {
                    id: member.node?,
                    name: member.card.name.clone(),
                    region: member.card.region.clone()?,
                    address: member.card.address.clone()?,
                })
            })
            .collect()
    }

    /// Returns the name that a member's TLS certificate must have.
    pub fn identity_of(&self, card: &Card) -> Identity {
        Identity {
            trust_domain: self.trust_domain.clone(),
            role: card.kind.peer_role(self.committee),
            region: card.region.clone(),
            id: card.name.clone(),
        }
    }

    /// Returns the committee's quorum and size. By default, any two quorums share two approvers if
    /// the size allows it, so that one liar cannot hide a recall. That is 3 of 4.
    pub fn quorum(&self) -> (u8, u8) {
        let size = u8::try_from(self.all(Kind::Approver).count()).unwrap_or(u8::MAX);
        let usual = (size.div_ceil(2) + 1).min(size.saturating_sub(1));
        (self.needed.unwrap_or(usual), size)
    }

    /// Lists what the organisation must still add before a cluster can work.
    pub fn missing(&self) -> Vec<String> {
        let mut missing = Vec::new();
        let (needed, size) = self.quorum();
        if size < 3 {
            missing.push(format!("3 or more approvers (it has {size})"));
        } else if Threshold::new(needed, size).is_err() {
            missing.push(format!("a quorum from 2 to {} (it has {needed})", size - 1));
        }

        for approver in self.all(Kind::Approver) {
            if self.approver_reviewers(approver).next().is_none() {
                missing.push(format!("a reviewer for {}", approver.card.name));
            }
        }

        let taken: BTreeSet<_> = self.all(Kind::Approver).map(|member| member.slot).collect();
        let has_gap = taken.iter().flatten().any(|slot| slot.number() > size);
        if has_gap
            || self
                .all(Kind::Reviewer)
                .any(|member| !taken.contains(&member.slot))
        {
            missing.push("a successor for the approver that left".to_owned());
        }

        if !self.is_provider() {
            return missing;
        }
        if self.all(Kind::Operator).next().is_none() {
            missing.push("an operator".to_owned());
        }
        if self.jurisdictions.is_empty() {
            missing.push("a jurisdiction".to_owned());
        }

        let vaults = self.vaults();
        for served in &self.jurisdictions {
            let ServedJurisdiction {
                code: jurisdiction,
                replicas,
                ..
            } = served;

            let count = vaults
                .iter()
                .filter(|vault| served.regions.contains(&vault.region))
                .count();
            if count < usize::from(*replicas) {
                missing.push(format!(
                    "{replicas} vaults for {jurisdiction} (it has {count})"
                ));
            }
        }

        missing
    }

    pub(crate) fn check_complete(&self) -> Result<(), CeremonyError> {
        let missing = self.missing();
        if missing.is_empty() {
            return Ok(());
        }
        Err(CeremonyError::Incomplete {
            organisation: self.organisation.clone(),
            missing,
        })
    }

    /// Checks that the roster is consistent, and claims only what its organisation may.
    pub(crate) fn check(&self) -> Result<(), CeremonyError> {
        let lengths = [
            self.members.len(),
            self.clerks.len(),
            self.passkeys.len(),
            self.former.len(),
            self.departed.len(),
        ];
        require!(
            lengths.iter().all(|length| *length <= ENTRIES),
            "a list in the roster has more than {ENTRIES} entries"
        );

        self.check_claims()?;
        self.check_chain()?;
        check_recipient(&self.encryption.0).map_err(invalid_input_error)?;
        certificate_subjects(&self.authority)?;
        if let Some(lists) = &self.revocations {
            check_lists(lists, &self.authority)?;
        }

        self.check_members()?;
        self.check_later_pseudonym_keys()?;
        let mut jurisdictions = BTreeSet::new();
        for served in &self.jurisdictions {
            let jurisdiction = served.code;
            require!(
                jurisdictions.insert(jurisdiction),
                "{jurisdiction} is listed twice"
            );
            require!(
                self.pseudonym_keys.contains_key(&jurisdiction),
                "{jurisdiction} has no pseudonym key"
            );
            served.parsed_policy()?;
        }

        Ok(())
    }

    fn check_claims(&self) -> Result<(), CeremonyError> {
        let Self {
            organisation,
            committee,
            ..
        } = self;
        require!(
            self.former
                .iter()
                .all(|former| former.role == *committee && former.organisation == *organisation),
            "{organisation} lists a former approver of another committee"
        );

        if self.is_provider() {
            return Ok(());
        }

        let present = self
            .members
            .iter()
            .map(|member| (member.card.kind, &member.card.name));
        for (kind, name) in present.chain(
            self.departed
                .iter()
                .map(|departed| (departed.kind, &departed.name)),
        ) {
            require!(
                matches!(kind, Kind::Approver | Kind::Reviewer),
                "{organisation} runs the committee {committee}, so it cannot vouch for {kind} {name}"
            );
        }

        require!(
            self.jurisdictions.is_empty()
                && self.clerks.is_empty()
                && self.pseudonym_keys.is_empty()
                && self.record_key.is_none(),
            "{organisation} runs the committee {committee}, so it cannot add jurisdictions or clerks"
        );

        Ok(())
    }

    fn check_members(&self) -> Result<(), CeremonyError> {
        let mut names = BTreeSet::new();
        for name in self.member_names() {
            require!(names.insert(name), "the name {name} is already taken");
        }

        let mut keys = BTreeSet::from([self.key]);
        let mut places = BTreeSet::new();
        for member in &self.members {
            let Card { kind, name, .. } = &member.card;
            self.check_card(&member.card)?;
            require!(
                keys.insert(member.card.identity),
                "{name} has the key of another member"
            );

            let has_slot = matches!(kind, Kind::Approver | Kind::Reviewer | Kind::Panel);
            require!(
                member.slot.is_some() == has_slot
                    && member.node.is_some() == (*kind == Kind::Vault),
                "{name} has the wrong kind of number for its role"
            );

            let is_exclusive = matches!(kind, Kind::Approver | Kind::Vault | Kind::Panel);
            require!(
                !is_exclusive || places.insert((kind.as_str(), member.slot, member.node)),
                "{name} has the number of another {kind}"
            );
        }

        for DepartedMember { name, identity, .. } in &self.departed {
            require!(
                !keys.contains(identity),
                "the key of {name} was removed earlier, and cannot be admitted again"
            );
        }

        self.check_passkeys()
    }

    fn check_card(&self, card: &Card) -> Result<(), CeremonyError> {
        if !card.has_only_passkeys() {
            return card.check();
        }
        let name = &card.name;
        require!(
            self.passkeys_of(name)
                .any(|own| own.passkey.identity() == card.identity),
            "{name} has neither a key file nor the passkey that the card names"
        );
        require!(
            !card.caseworker,
            "{name} has no key file, and so cannot be a caseworker"
        );
        card.check_fields()
    }

    fn check_passkeys(&self) -> Result<(), CeremonyError> {
        let mut keys: BTreeSet<IdentityKey> = self
            .members
            .iter()
            .filter_map(|member| member.card.file_key())
            .chain([self.key])
            .collect();
        for Passkey { person, passkey } in &self.passkeys {
            let signs = self.member(person).is_some_and(|member| {
                matches!(member.card.kind, Kind::Reviewer | Kind::Clerk | Kind::Panel)
            });
            require!(
                signs || self.clerks.contains(person),
                "{person} has a passkey, but is not a reviewer, a clerk or on the rights panel"
            );
            require!(
                keys.insert(passkey.identity()),
                "the passkey of {person} is listed twice"
            );
        }

        Ok(())
    }

    /// Iterates over the ids in use. A retired edge keeps its id, because its records carry it.
    fn member_names(&self) -> impl Iterator<Item = &Name> {
        self.members
            .iter()
            .map(|member| &member.card.name)
            .chain(&self.clerks)
            .chain(self.retired_edges().map(|edge| &edge.name))
    }

    /// Iterates over the ids of former approvers and reviewers, which trust files still list.
    fn former_names(&self) -> impl Iterator<Item = &Name> {
        self.former.iter().flat_map(|former| {
            let people = former.reviewers.iter().map(|reviewer| &reviewer.person);
            people.chain([&former.name])
        })
    }

    /// Iterates over the present and retired edges, whose records approvers release.
    pub fn trusted_edges(&self) -> impl Iterator<Item = (&Name, IdentityKey)> {
        self.all(Kind::Edge)
            .map(|edge| (&edge.card.name, edge.card.identity))
            .chain(self.retired_edges().map(|edge| (&edge.name, edge.identity)))
    }

    /// Iterates over the edges that have left, but whose records can still be opened.
    pub(crate) fn retired_edges(&self) -> impl Iterator<Item = &DepartedMember> {
        self.departed.iter().filter(|departed| {
            departed.kind == Kind::Edge
                && (departed.stolen_since.is_some() || !departed.departure.lowers_the_threshold())
        })
    }

    /// Iterates over every key that the roster brings into a trust file, with its owner.
    fn keys_with_owners(&self) -> impl Iterator<Item = (IdentityKey, &Name)> {
        let former = self.former.iter().flat_map(|former| {
            former
                .reviewers
                .iter()
                .map(|reviewer| (reviewer.key, &reviewer.person))
                .chain([(former.identity, &former.name)])
        });

        self.members
            .iter()
            .map(|member| (member.card.identity, &member.card.name))
            .chain(
                self.passkeys
                    .iter()
                    .map(|passkey| (passkey.passkey.identity(), &passkey.person)),
            )
            .chain(self.retired_edges().map(|edge| (edge.identity, &edge.name)))
            .chain(former)
            .chain([(self.key, &self.organisation)])
    }
}

/// Returns the code of an organisation's key.
pub(crate) fn organisation_code(key: IdentityKey) -> Code {
    Code::short_from_digest(labelled_digest("organisation", &key))
}

/// The rosters of both organisations.
#[derive(Clone, Copy, Debug)]
pub struct Rosters<'a> {
    /// The roster of the workflow committee's organisation.
    pub provider: &'a Roster,
    /// The roster of the legal-review committee's organisation.
    pub counsel: &'a Roster,
}

impl<'a> Rosters<'a> {
    /// Puts two rosters in order.
    pub fn new(own_roster: &'a Roster, peer: &'a Roster) -> Self {
        let (provider, counsel) = if own_roster.is_provider() {
            (own_roster, peer)
        } else {
            (peer, own_roster)
        };
        Self { provider, counsel }
    }

    /// Returns both rosters, the provider's first.
    pub fn both(self) -> [&'a Roster; 2] {
        [self.provider, self.counsel]
    }

    /// Returns a jurisdiction's policy if it accepts only registered authorities.
    #[cfg(feature = "full")]
    pub fn policy_with_register(self, jurisdiction: Jurisdiction) -> Option<Policy> {
        self.provider
            .jurisdictions
            .iter()
            .find(|served| served.code == jurisdiction)
            .and_then(|served| served.parsed_policy().ok())
            .filter(|policy| policy.law().is_some())
    }

    /// Checks that the rosters are complete, belong to one cluster, and have no committee, name or
    /// key in common.
    pub(crate) fn check(self) -> Result<(), CeremonyError> {
        let Self { provider, counsel } = self;
        require!(
            provider.committee != counsel.committee,
            "both rosters claim the committee {}",
            provider.committee
        );
        require!(
            provider.organisation != counsel.organisation,
            "both organisations are named {}",
            provider.organisation
        );

        require!(
            provider.trust_domain == counsel.trust_domain,
            "the rosters are for different trust domains, {} and {}",
            provider.trust_domain,
            counsel.trust_domain
        );

        let taken: BTreeSet<&Name> = provider
            .member_names()
            .chain(provider.former_names())
            .collect();
        for name in counsel.member_names().chain(counsel.former_names()) {
            require!(!taken.contains(name), "both rosters have the name {name}");
        }

        let taken: BTreeMap<IdentityKey, &Name> = provider.keys_with_owners().collect();
        for (key, name) in counsel.keys_with_owners() {
            if let Some(other) = taken.get(&key) {
                return Err(invalid_input_error(format!(
                    "{name} and {other} have the same key"
                )));
            }
        }

        let taken = certificate_subjects(&provider.authority)?;
        require!(
            certificate_subjects(&counsel.authority)?
                .iter()
                .all(|subject| !taken.contains(subject)),
            "both organisations have a certificate authority of the same name"
        );
        provider.check_complete()?;

        counsel.check_complete()
    }
}
