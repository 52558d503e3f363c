//! Offers a machine every sequence of honest and forged bundles, with one organisation's key stolen.
//! The thief must never change the other organisation, and the owner must always get the machine back.

use bailiwick_testkit::search::{Model, explore};

use super::successions::{Candidate, hand_over, signing_key};
use super::*;

/// Does what a service does with the file of a bundle.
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

/// One machine, and all bundles that can reach it. A state is the position of the accepted bundle.
struct Machine {
    /// The description and the file of each bundle. The first is accepted at the start.
    offers: Vec<(&'static str, String)>,
    /// The rosters that the other organisation has really signed, the oldest first.
    genuine_rosters: Vec<Roster>,
    /// The stolen key, and the successor on which both organisations agree.
    rightful_keys: [IdentityKey; 2],
    eve: IdentityKey,
}

impl Machine {
    fn new(mut owner: TestOrganisation, mut other: TestOrganisation) -> Self {
        let key = signing_key(&owner);
        let eve = IdentityKey::of(&identity_key("eve"));
        let mut offers = Vec::new();
        let mut offer = |title, bundle: &Bundle, key: &SigningKey| {
            offers.push((title, bundle.sign(key).unwrap()));
        };
        let first = owner.publish_bundle();
        offer("the first bundle", &first, &key);
        let mut outdated = copy(&owner);
        owner.accept(&other.publish_roster());
        let second = owner.publish_bundle();
        offer("a new roster of the other organisation", &second, &key);

        let mut thief = copy(&owner);
        thief.organisation.state.roster.version += 1000;
        outdated.organisation.state.roster.version += 2000;
        offer("an older roster", &outdated.publish_bundle(), &key);
        let genuine = thief.publish_bundle();
        let approver = genuine.peer.all(Kind::Approver).next().unwrap();
        let mut forged = genuine.clone();
        forged.trust = forged
            .trust
            .replace(&approver.card.identity.to_string(), &eve.to_string());
        assert_ne!(forged.trust, genuine.trust);
        offer("an approver only in the trust file", &forged, &key);
        for member in &mut forged.peer.members {
            if member.card.name == approver.card.name {
                member.card.identity = eve;
            }
        }
        offer("an approver in the roster too", &forged, &key);
        forged.peer_file = None;
        offer("an approver in a bundle of the old form", &forged, &key);
        let invented_key = identity_key("invented");
        forged.peer.key = IdentityKey::of(&invented_key);
        forged.peer_file = Some(Document::Roster.sign(&forged.peer, &invented_key).unwrap());
        offer("an invented organisation", &forged, &key);

        let stranger = Candidate::new(genuine.clone(), None, 5);
        let (_, taken) = stranger.forge(stranger.request.terms, std::slice::from_ref(&key));
        offer(
            "the thief's successor",
            &taken,
            &signing_key(&stranger.side),
        );
        let own_approver = genuine.own.all(Kind::Approver).next().unwrap();
        let accomplice = reviewer_card("accomplice", own_approver.card.name.as_str());
        thief.admit(vec![accomplice]);
        offer("the thief's own reviewer", &thief.publish_bundle(), &key);

        let mut successor = hand_over(&mut owner, &other, 6);
        let recovered = successor.publish_bundle();
        offer(
            "the owner's successor",
            &recovered,
            &signing_key(&successor),
        );
        Self {
            offers,
            genuine_rosters: vec![first.peer, second.peer],
            rightful_keys: [first.own.key, recovered.own.key],
            eve,
        }
    }

    fn bundle(&self, position: usize) -> Bundle {
        Bundle::verify(&self.offers[position].1, None).unwrap()
    }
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
        let titles = self.offers.iter().map(|(title, _)| *title);
        titles.enumerate().collect()
    }

    fn apply(&mut self, accepted: &usize, (offer, _): &Self::Step) -> Result<usize, &'static str> {
        let before = self.bundle(*accepted);
        let Ok(after) = accept(&self.offers[*offer].1, &before) else {
            if *offer == self.offers.len() - 1 {
                return Err("the owner is locked out");
            }
            return Ok(*accepted);
        };
        if !self.genuine_rosters.contains(&after.peer)
            || after.peer.version < before.peer.version
            || after.trust.contains(&self.eve.to_string())
        {
            return Err("the thief has changed the other organisation");
        }
        if !self.rightful_keys.contains(&after.own.key) {
            return Err("the machine follows the thief's successor");
        }
        Ok(*offer)
    }
}

#[test]
fn one_stolen_key_neither_changes_the_other_organisation_nor_locks_out_its_owner() {
    let (provider, counsel) = set_up_both_organisations();
    for (owner, other) in [(&provider, &counsel), (&counsel, &provider)] {
        let mut machine = Machine::new(copy(owner), copy(other));
        // The three honest bundles, and the thief's two that leave the other organisation alone.
        assert_eq!(explore(&mut machine, 0).unwrap(), 5);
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
fn machines_follow_the_other_organisations_successor() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let before = provider.publish_bundle();
    let mut successor = hand_over(&mut counsel, &provider, 3);
    provider.accept(&successor.publish_roster());
    let text = provider.publish_bundle().sign(&signing_key(&provider));
    let after = accept(&text.unwrap(), &before).unwrap();
    assert_eq!(after.peer.key, successor.organisation.roster().key);
}
