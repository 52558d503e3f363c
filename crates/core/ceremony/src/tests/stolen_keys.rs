//! Offers a machine every sequence of honest and forged bundles, with the key of either
//! organisation stolen. The thief must never change the organisation whose key it lacks, the owner
//! must always get the machine back, and no recovery may take effect before the machine has waited.

use bailiwick_testkit::search::{Model, explore};

use super::successions::{Candidate, hand_over, signing_key};
use super::*;
use crate::succession::{Endorsement, Quorum};
use crate::validity::days;

/// Does what a service does with the file of a bundle that has no recovery.
fn accept(text: &str, accepted: &Bundle) -> Result<Bundle, CeremonyError> {
    let bundle = Bundle::verify(text, None)?;
    bundle.check_content()?;
    bundle.check_replaces(accepted, now())?;
    Ok(bundle)
}

fn copy(side: &TestOrganisation) -> TestOrganisation {
    let keys = side.organisation.keys();
    let authority = keys.authority.as_ref().map(|authority| {
        Authority::load(authority.certificate(), &authority.private_key()).unwrap()
    });
    let keys = OrganisationKeys {
        signing: keys.signing.clone(),
        encryption: DecapsulationKey::from_bytes(&keys.encryption.to_bytes()),
        authority,
    };
    TestOrganisation {
        organisation: Organisation::restore(keys, side.organisation.state().clone()).unwrap(),
        own_files: side.own_files.clone(),
        rng: StdRng::seed_from_u64(9),
    }
}

/// A bundle that can reach the machine.
struct Offer {
    title: &'static str,
    /// The bundle, unless it fails the checks that need no accepted one.
    bundle: Option<Bundle>,
    /// Whether its key may come into force, as far as the consents go.
    is_rightful: bool,
}

/// One machine, and all bundles that can reach it. A state is the position of the accepted bundle.
#[derive(Default)]
struct Machine {
    /// The first is accepted at the start, and the last is the owner's recovery.
    offers: Vec<Offer>,
    /// The rosters that the other organisation has really signed.
    genuine_rosters: Vec<Roster>,
}

impl Machine {
    fn add(
        &mut self,
        title: &'static str,
        bundle: &Bundle,
        signer: &TestOrganisation,
        is_rightful: bool,
    ) {
        let text = bundle.sign(&signing_key(signer)).unwrap();
        let bundle = Bundle::verify(&text, None)
            .ok()
            .filter(|bundle| bundle.check_content().is_ok());
        self.offers.push(Offer {
            title,
            bundle,
            is_rightful,
        });
    }

    /// Lets the other organisation sign a roster, and the owner accept it.
    fn send_roster(&mut self, other: &mut TestOrganisation, owner: &mut TestOrganisation) {
        owner.accept(&other.publish_roster());
        self.genuine_rosters
            .push(other.organisation.roster().clone());
    }

    /// Adds the owner's recovery from `base`, to which the approvers of `base` consent.
    fn add_recovery(&mut self, base: Bundle, other: &mut TestOrganisation) {
        let mut owner = Candidate::new(base, None, 6);
        let mut members = owner.side.approvers();
        members.extend(
            owner
                .side
                .organisation
                .roster()
                .is_provider()
                .then(|| "edge-1".to_owned()),
        );

        let members: Vec<&str> = members.iter().map(String::as_str).collect();
        owner.take_over(&members, &[&*other]).unwrap();
        other.accept(&owner.side.publish_roster());
        self.send_roster(other, &mut owner.side);
        self.add(
            "the owner's recovery",
            &owner.side.publish_bundle(),
            &owner.side,
            true,
        );
    }

    /// The thief has the key of the machine's own organisation. If the other one `is_deceived`, it
    /// consents to the thief's new key, and accepts its first roster.
    fn with_own_key_stolen(
        mut owner: TestOrganisation,
        mut other: TestOrganisation,
        is_deceived: bool,
    ) -> Self {
        let mut machine = Self::default();
        machine.send_roster(&mut other, &mut owner);
        machine.add("the first bundle", &owner.publish_bundle(), &owner, true);

        let mut outdated = copy(&owner);
        machine.send_roster(&mut other, &mut owner);
        let last = owner.publish_bundle();
        machine.add(
            "a new roster of the other organisation",
            &last,
            &owner,
            true,
        );

        outdated.organisation.state.roster.version += 2000;
        machine.add("an older roster", &outdated.publish_bundle(), &owner, true);

        let mut thief = copy(&owner);
        thief.organisation.state.roster.version += 1000;
        machine.add_forgeries_of_the_other(&mut thief, &other);
        thief.replace_approvers("accomplice");

        let packed = thief.publish_bundle();
        machine.add("the thief's own approvers", &packed, &thief, true);
        let stranger = Candidate::new(packed, None, 5);
        let terms = stranger.request.terms;
        let (_, taken) = stranger.forge(terms, &[signing_key(&thief)]);
        machine.add("the thief's new key", &taken, &stranger.side, false);

        // The other organisation's consent does not make the thief's approvers a quorum.
        let mut keys: Vec<SigningKey> = thief
            .approvers()
            .iter()
            .map(|id| identity_key(id))
            .collect();
        keys.push(signing_key(&other));

        for endorsement in [None, stranger.endorsement(&other)] {
            let (_, taken) = stranger.forge_endorsed(terms, &keys, endorsement);
            machine.add(
                "a recovery by the thief's approvers",
                &taken,
                &stranger.side,
                false,
            );
        }

        if is_deceived {
            let mut incoming = hand_over(&mut copy(&owner), &other, 7);
            other.accept(&incoming.publish_roster());
            machine.send_roster(&mut other, &mut incoming);
            machine.add(
                "the thief's new key, with consent",
                &incoming.publish_bundle(),
                &incoming,
                true,
            );

            incoming.replace_approvers("accomplice");
            machine.add(
                "that new key's own approvers",
                &incoming.publish_bundle(),
                &incoming,
                true,
            );
        }

        machine.add_recovery(last, &mut other);
        machine
    }

    /// Adds the ways in which `thief` may try to put Eve into the other committee.
    fn add_forgeries_of_the_other(
        &mut self,
        thief: &mut TestOrganisation,
        other: &TestOrganisation,
    ) {
        let genuine = thief.publish_bundle();
        let approver = &genuine.peer.all(Kind::Approver).next().unwrap().card;
        let mut forged = genuine.clone();
        forged.trust = genuine
            .trust
            .replace(&approver.identity.to_string(), &eve().to_string());
        assert_ne!(forged.trust, genuine.trust);

        self.add("an approver only in the trust file", &forged, thief, true);
        for member in &mut forged.peer.members {
            if member.card.name == approver.name {
                member.card.identity = eve();
            }
        }

        self.add("an approver in the roster too", &forged, thief, true);
        forged.peer_file = None;
        self.add(
            "an approver in a bundle of the old form",
            &forged,
            thief,
            true,
        );

        let invented_key = identity_key("invented");
        forged.peer.key = IdentityKey::of(&invented_key);
        forged.peer_file = Some(forged.peer.sign(None, &invented_key).unwrap());
        self.add("an invented organisation", &forged, thief, true);

        let stranger = Candidate::new(copy(other).publish_bundle(), None, 8);
        let (text, _) = forge_recovery(&stranger, thief, &["eve", "eve-2", "eve-3"], None);
        let mut forged = genuine;
        forged.peer = Roster::verify(&text).unwrap();
        forged.peer_file = Some(text);
        self.add(
            "a recovery of the other by invented approvers",
            &forged,
            thief,
            true,
        );
    }

    /// The thief has the other organisation's key, and the keys of the owner's former approvers.
    fn with_other_key_stolen(mut owner: TestOrganisation, mut other: TestOrganisation) -> Self {
        let mut machine = Self::default();
        let thief = copy(&other);
        let former = owner.approvers();
        owner.replace_approvers("present");
        other.accept(&owner.publish_roster());
        machine.send_roster(&mut other, &mut owner);

        let first = owner.publish_bundle();
        machine.add("the first bundle", &first, &owner, true);

        let stranger = Candidate::new(first.clone(), None, 5);
        let terms = stranger.request.terms;
        let mut keys: Vec<SigningKey> = former.iter().map(|id| identity_key(id)).collect();
        keys.push(signing_key(&thief));

        let (_, taken) = stranger.forge_endorsed(terms, &keys, stranger.endorsement(&thief));
        machine.add(
            "a recovery by former approvers",
            &taken,
            &stranger.side,
            false,
        );

        for signer in [None, Some(identity_key("invented"))] {
            let (_, taken) = forge_recovery(&stranger, &thief, &["eve", "eve-2", "eve-3"], signer);
            machine.add(
                "a recovery by invented approvers",
                &taken,
                &stranger.side,
                false,
            );
        }

        let (_, taken) = stranger.forge(terms, &[signing_key(&thief)]);
        machine.add("the thief's consent alone", &taken, &stranger.side, false);
        machine.add_recovery(first, &mut other);
        machine
    }
}

fn eve() -> IdentityKey {
    IdentityKey::of(&identity_key("eve"))
}

/// Signs a recovery by invented approvers, whom `endorser` endorses, and whose quorum `signer`
/// signs.
fn forge_recovery(
    stranger: &Candidate,
    endorser: &TestOrganisation,
    approvers: &[&str],
    signer: Option<SigningKey>,
) -> (String, Bundle) {
    let terms = stranger.request.terms;
    let mut keys: Vec<SigningKey> = approvers.iter().map(|id| identity_key(id)).collect();
    let mut quorum = Quorum {
        key: signer.as_ref().map_or(terms.from, IdentityKey::of),
        version: 1 << 40,
        needed: 2,
        approvers: keys.iter().map(IdentityKey::of).collect(),
    };
    quorum.approvers.sort();

    let endorsement = Endorsement {
        owner: signer.map(|key| quorum.sign(&key)),
        endorser: quorum.endorse(&terms, &signing_key(endorser)),
        quorum,
    };
    keys.push(signing_key(endorser));
    stranger.forge_endorsed(terms, &keys, Some(endorsement))
}

impl Model for Machine {
    type State = usize;
    type Key = usize;
    type Step = (usize, &'static str);
    type Violation = &'static str;

    fn key(&self, accepted: &usize) -> usize {
        *accepted
    }

    fn steps(&self, _: &usize) -> Vec<Self::Step> {
        self.offers
            .iter()
            .map(|offer| offer.title)
            .enumerate()
            .collect()
    }

    fn apply(
        &mut self,
        accepted: &usize,
        (position, _): &Self::Step,
    ) -> Result<usize, &'static str> {
        let offer = &self.offers[*position];
        let is_recovery = position + 1 == self.offers.len();
        let before = self.offers[*accepted].bundle.as_ref().unwrap();
        let passed = offer
            .bundle
            .as_ref()
            .filter(|bundle| bundle.check_replaces(before, now()).is_ok());

        let Some(after) = passed else {
            return if is_recovery {
                Err("the owner is locked out")
            } else {
                Ok(*accepted)
            };
        };

        if !self.genuine_rosters.contains(&after.peer)
            || after.peer.version < before.peer.version
            || after.trust.contains(&eve().to_string())
        {
            return Err("the thief has changed the other organisation");
        }

        if !offer.is_rightful {
            return Err("the machine follows the thief's new key");
        }

        if is_recovery && position != accepted {
            let mut waits = Vec::new();
            let end = now().plus(days(RECOVERY_DAYS));
            let times = [now(), end.minus(Duration::from_secs(1)), end];
            if times.map(|at| after.check_waits(before, &mut waits, at).is_ok())
                != [false, false, true]
            {
                return Err("the machine does not wait for exactly seven days");
            }
        }

        Ok(*position)
    }
}

#[test]
fn one_stolen_key_neither_changes_the_other_organisation_nor_locks_out_its_owner() {
    let (provider, counsel) = set_up_both_organisations();
    for (owner, other) in [(&provider, &counsel), (&counsel, &provider)] {
        // The three honest bundles, and the thief's that leave the other organisation alone.
        for (is_deceived, states) in [(false, 5), (true, 7)] {
            let mut machine = Machine::with_own_key_stolen(copy(owner), copy(other), is_deceived);
            assert_eq!(explore(&mut machine, 0).unwrap(), states);
        }
    }
}

#[test]
fn the_other_organisations_key_and_former_approvers_take_over_no_machine() {
    let (provider, counsel) = set_up_both_organisations();
    for (owner, other) in [(&provider, &counsel), (&counsel, &provider)] {
        let mut machine = Machine::with_other_key_stolen(copy(owner), copy(other));
        assert_eq!(explore(&mut machine, 0).unwrap(), 2);
    }
}

#[test]
fn bundles_of_the_old_form_count_until_one_encloses_the_roster() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let key = signing_key(&provider);
    provider.organisation.state.peer_file = None;

    let first = provider.publish_bundle();
    let old_form = provider.publish_bundle();
    accept(&old_form.sign(&key).unwrap(), &first).unwrap();

    // Even the old form pins the other organisation's key.
    let mut invented = old_form.clone();
    invented.peer.key = IdentityKey::of(&identity_key("invented"));

    let refusal = accept(&invented.sign(&key).unwrap(), &first).unwrap_err();
    assert!(refusal.to_string().contains("replaces counsel"));

    provider.accept(&counsel.publish_roster());
    let text = provider.publish_bundle().sign(&key).unwrap();
    let new_form = accept(&text, &old_form).unwrap();
    let mut inflated = old_form.clone();
    inflated.peer.version = 1 << 60;
    accept(&text, &inflated).unwrap();

    let mut stripped = provider.publish_bundle();
    stripped.peer_file = None;
    let refusal = accept(&stripped.sign(&key).unwrap(), &new_form).unwrap_err();
    assert!(refusal.to_string().contains("lacks the signed roster"));

    // Earlier releases refuse unknown keys, but skip the enclosure.
    let keys = |text: &str| Vec::from_iter(text.parse::<toml::Table>().unwrap().keys().cloned());
    assert_eq!(keys(&text), keys(&old_form.sign(&key).unwrap()));
}

#[test]
fn machines_follow_the_other_organisations_new_key() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let before = provider.publish_bundle();
    let mut incoming = hand_over(&mut counsel, &provider, 3);
    provider.accept(&incoming.publish_roster());
    let text = provider.publish_bundle().sign(&signing_key(&provider));
    let after = accept(&text.unwrap(), &before).unwrap();
    assert_eq!(after.peer.key, incoming.organisation.roster().key);
}
