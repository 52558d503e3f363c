//! Tests how a new key takes over an organisation, with and without the old key, and each refusal.

use super::*;
use crate::succession::{Endorsement, Terms};
use crate::validity::days;

const LEGAL: [&str; 3] = ["legal-1", "legal-2", "legal-3"];

/// A new key that has not taken over yet, and the bundle from which it was made.
pub(super) struct Candidate {
    pub(super) side: TestOrganisation,
    pub(super) request: SuccessionRequest,
    base: Bundle,
}

impl Candidate {
    pub(super) fn new(base: Bundle, last_roster: Option<String>, seed: u64) -> Self {
        let mut rng = StdRng::seed_from_u64(seed);
        let (organisation, text) =
            Organisation::succeed(&base, last_roster, now(), &mut rng).unwrap();
        let own_files = base.own_files().unwrap();
        Self {
            side: TestOrganisation {
                organisation,
                own_files,
                rng,
            },
            request: SuccessionRequest::verify(&text).unwrap(),
            base,
        }
    }

    /// Asks a member for its consent, `waited` after its operator first agreed.
    fn ask_member(&self, id: &str, waited: Duration) -> Result<String, CeremonyError> {
        let wait = Wait::start(&self.request, now());
        let keys = (&identity_key(id), &encryption_key(id));
        let rng = &mut StdRng::seed_from_u64(0);
        self.base.consent(
            &self.request,
            &wait,
            &name(id),
            keys,
            now().plus(waited),
            rng,
        )
    }

    pub(super) fn take_over(
        &mut self,
        members: &[&str],
        sides: &[&TestOrganisation],
    ) -> Result<(), CeremonyError> {
        let rng = &mut StdRng::seed_from_u64(0);
        let files = members
            .iter()
            .map(|id| self.ask_member(id, days(RECOVERY_DAYS)))
            .chain(
                sides
                    .iter()
                    .map(|side| side.organisation.consent(&self.request, rng)),
            )
            .map(|text| ConsentFile::verify(&text.unwrap()).unwrap())
            .collect();
        self.side.organisation.take_over(files, false, rng)
    }

    /// Returns the other organisation's endorsement for this request.
    pub(super) fn endorsement(&self, other: &TestOrganisation) -> Option<Endorsement> {
        let text = other
            .organisation
            .consent(&self.request, &mut StdRng::seed_from_u64(0));
        ConsentFile::verify(&text.unwrap()).unwrap().endorsement
    }

    /// Signs a roster and a bundle with the consents of these keys, without any check.
    pub(super) fn forge(&self, terms: Terms, keys: &[SigningKey]) -> (String, Bundle) {
        self.forge_endorsed(terms, keys, None)
    }

    pub(super) fn forge_endorsed(
        &self,
        terms: Terms,
        keys: &[SigningKey],
        endorsement: Option<Endorsement>,
    ) -> (String, Bundle) {
        let consents = keys.iter().map(|key| terms.sign(key)).collect();
        let text = self.side.forge_roster(|roster| {
            let terms = self.request.terms;
            roster.successions = vec![Succession {
                terms,
                consents,
                endorsement,
            }];
        });
        let own = Roster::verify(&text).unwrap();

        (
            text,
            Bundle {
                own,
                ..self.base.clone()
            },
        )
    }
}

pub(super) fn signing_key(side: &TestOrganisation) -> SigningKey {
    side.organisation.keys().signing.clone()
}

/// Lets the old key and the other organisation name a new key, and returns it.
pub(super) fn hand_over(
    old: &mut TestOrganisation,
    other: &TestOrganisation,
    seed: u64,
) -> TestOrganisation {
    let mut candidate = Candidate::new(old.publish_bundle(), None, seed);
    assert_refused(candidate.take_over(&[], &[old]), "the other organisation");
    candidate.take_over(&[], &[old, other]).unwrap();
    candidate.side
}

pub(super) fn assert_refused<T: std::fmt::Debug>(outcome: Result<T, CeremonyError>, reason: &str) {
    let message = outcome.unwrap_err().to_string();
    assert!(
        message.contains(reason),
        "expected `{reason}` in: {message}"
    );
}

fn authorities(roster: &Roster) -> usize {
    roster.authority.matches("BEGIN CERTIFICATE").count()
}

#[test]
fn the_old_key_names_a_new_key_and_then_counts_no_more() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let first = counsel.publish_bundle();
    let text = first.sign(&signing_key(&counsel)).unwrap();
    assert!(!text.contains("succession"), "earlier releases can read it");

    let mut rival = hand_over(&mut counsel, &provider, 4);
    let mut incoming = hand_over(&mut counsel, &provider, 3);
    let proposal = provider.accept(&incoming.publish_roster());
    let code = incoming.organisation.roster().code();
    assert!(proposal.details[0].contains(&format!("{code}, named by its old key")));
    assert_eq!(
        incoming.accept(&provider.publish_roster()).digest,
        proposal.digest
    );

    // A machine needs only the key that it has pinned, and at first keeps its certificate.
    let text = incoming
        .publish_bundle()
        .sign(&signing_key(&incoming))
        .unwrap();
    let taken_over = Bundle::verify(&text, Some(first.own.key)).unwrap();
    taken_over.check_succeeds(&first).unwrap();
    assert_eq!(
        (&taken_over.trust, &taken_over.certificates),
        (&first.trust, &first.certificates)
    );

    let pseudonym_key = |bundle| unpacked_file(bundle, "legal-1", "keys/pseudonym-FR.key").unwrap();
    assert_eq!(pseudonym_key(&taken_over), pseudonym_key(&first));

    assert_refused(
        incoming.organisation.finish_succession(),
        "--switch comes first",
    );

    incoming.organisation.switch_certificates().unwrap();
    let switched = incoming.publish_bundle();
    assert!(
        switched
            .certificates
            .iter()
            .all(|(id, new)| *new != first.certificates[id])
    );

    incoming.organisation.finish_succession().unwrap();
    let finished = incoming.publish_bundle();
    assert_eq!(
        [&taken_over, &switched, &finished].map(|bundle| authorities(&bundle.own)),
        [2, 2, 1]
    );
    assert!(!finished.own.authority.contains(&first.own.authority));
    assert_refused(incoming.organisation.switch_certificates(), "no change");

    // A thief of the old key gets ahead neither with a high version nor with another new key.
    let late = counsel.forge_roster(|roster| roster.version = 1 << 60);
    assert_refused(provider.organisation.examine(&late), "has been replaced");

    let mut late = counsel.publish_bundle();
    late.own.version = 1 << 60;
    assert_refused(late.check_follows(&finished, now()), "has been replaced");
    assert_refused(
        provider.organisation.examine(&rival.publish_roster()),
        "another organisation",
    );
    assert_refused(
        rival.publish_bundle().check_follows(&finished, now()),
        "another organisation",
    );

    // A machine that has missed a whole succession follows the chain.
    let mut third = hand_over(&mut incoming, &provider, 5);
    let text = third.publish_bundle().sign(&signing_key(&third)).unwrap();
    let newest = Bundle::verify(&text, Some(first.own.key)).unwrap();
    newest.check_succeeds(&first).unwrap();
}

#[test]
fn a_new_key_keeps_the_settings_the_shared_keys_and_the_vault_numbers() {
    let (mut provider, counsel) = set_up_both_organisations();
    provider.serve("BE");
    provider.admit(vec![card(Kind::Vault, "vault-4")]);
    provider.remove("vault-4", Departure::Retired);
    provider.own_files.register = Some("# A register.".to_owned());
    provider.own_files.settings += "[FR]\norigin = 'example.org/FR-2'\nsecond_look = { minutes = 3 }\n\
                                    [backup.eu]\nkey = 'backup.writer'\n";

    let old = provider.publish_bundle();
    let mut incoming = hand_over(&mut provider, &counsel, 3);
    let new = incoming.publish_bundle();
    assert_eq!(
        (&new.trust, &new.register, &new.backups),
        (&old.trust, &old.register, &old.backups)
    );

    for path in ["keys/record.key", "keys/pseudonym-BE.key"] {
        let key = |bundle| unpacked_file(bundle, "edge-1", path).unwrap();
        assert_eq!(key(&new), key(&old));
    }

    incoming.admit(vec![card(Kind::Vault, "vault-5")]);
    incoming.serve("NL");
    let newest = incoming.publish_bundle();
    assert_eq!(newest.own.vaults().last().unwrap().id.0, 5);
    assert_eq!(newest.trust.matches("records_per_day = 10000").count(), 3);
}

#[test]
fn a_quorum_and_the_other_organisation_replace_a_lost_key() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let old = counsel.publish_bundle();
    let mut candidate = Candidate::new(old.clone(), None, 3);
    assert_refused(candidate.side.publish(), "has not taken over");

    let almost = days(RECOVERY_DAYS) - Duration::from_secs(1);
    assert_refused(
        candidate.ask_member("legal-1", almost),
        "waits for the recovery",
    );
    assert_refused(
        candidate.ask_member("legal-1-person", days(8)),
        "only an approver or an edge",
    );
    assert_refused(
        candidate.take_over(&LEGAL[..2], &[&provider]),
        "3 of its approvers (it has 2)",
    );
    assert_refused(candidate.take_over(&LEGAL, &[]), "the other organisation");

    // The other organisation has meanwhile changed its own key, which counsel's machines do not
    // know.
    let mut provider = hand_over(&mut provider, &counsel, 4);
    candidate.take_over(&LEGAL, &[&provider]).unwrap();

    let proposal = provider.accept(&candidate.side.publish_roster());
    assert!(proposal.details[0].contains("legal-1, legal-2, legal-3, without its old key"));
    candidate.side.accept(&provider.publish_roster());

    let new = candidate.side.publish_bundle();
    new.check_succeeds(&old).unwrap();
    assert_eq!(new.trust, old.trust);

    let shared = candidate
        .side
        .organisation
        .open_shared_keys()
        .unwrap()
        .unwrap();
    assert_eq!(shared.digests().len(), 1, "counsel gets no record key");

    // Without an accepted bundle, a machine cannot know who the approvers were.
    let text = new.sign(&signing_key(&candidate.side)).unwrap();
    assert_refused(
        Bundle::verify(&text, Some(old.own.key)),
        "another organisation",
    );
}

#[test]
fn the_providers_new_key_gets_the_record_key_from_an_edge() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let old = provider.publish_bundle();
    let mut candidate = Candidate::new(old.clone(), None, 3);
    let members = ["workflow-1", "workflow-2", "workflow-3", "edge-1"];
    assert_refused(
        candidate.take_over(&members[1..], &[&counsel]),
        "(it has 2)",
    );
    assert_refused(
        candidate.take_over(&members[..3], &[&counsel]),
        "no consent has the record key",
    );

    candidate.take_over(&members, &[&counsel]).unwrap();
    counsel.accept(&candidate.side.publish_roster());
    counsel.publish_bundle();

    let record_key = |bundle: &Bundle| unpacked_file(bundle, "edge-1", "keys/record.key").unwrap();
    assert_eq!(
        record_key(&candidate.side.publish_bundle()),
        record_key(&old)
    );
}

#[test]
fn neither_organisation_can_take_over_the_others_committee() {
    let (provider, mut counsel) = set_up_both_organisations();
    let candidate = Candidate::new(counsel.publish_bundle(), None, 3);
    let terms = candidate.request.terms;
    let with_provider = |ids: &[&str]| -> Vec<SigningKey> {
        ids.iter()
            .map(|id| identity_key(id))
            .chain([signing_key(&provider)])
            .collect()
    };

    let check = |(roster, bundle): (String, Bundle), reason: &str| {
        assert_refused(provider.organisation.examine(&roster), reason);
        assert_refused(bundle.check_follows(&candidate.base, now()), reason);
    };
    for (ids, reason) in [
        (&[][..], "(it has 0)"),
        (&["workflow-1", "workflow-2", "workflow-3"], "(it has 0)"),
        (&["legal-1", "legal-2", "legal-3-person"], "(it has 2)"),
        (&["legal-1", "legal-1", "legal-1"], "(it has 1)"),
    ] {
        check(candidate.forge(terms, &with_provider(ids)), reason);
    }

    let own_approvers = LEGAL.map(identity_key);
    for keys in [own_approvers.to_vec(), vec![signing_key(&counsel)]] {
        check(candidate.forge(terms, &keys), "the other organisation");
    }

    // Consents count only for the key and the version that they name.
    let to = IdentityKey::of(&identity_key("another successor"));
    for signed in [
        Terms { to, ..terms },
        Terms {
            version: 0,
            ..terms
        },
    ] {
        check(
            candidate.forge(signed, &with_provider(&LEGAL)),
            "(it has 0)",
        );
        check(
            candidate.forge(signed, &[signing_key(&counsel)]),
            "(it has 0)",
        );
    }

    // The new roster's own approvers and quorum decide nothing.
    let endorsed = |ids: &[&str]| {
        candidate.forge_endorsed(terms, &with_provider(ids), candidate.endorsement(&provider))
    };
    let (_, mut bundle) = endorsed(&["legal-1", "legal-2", "eve"]);
    bundle.own.needed = Some(2);
    bundle.own.members[3].card.identity = IdentityKey::of(&identity_key("eve"));
    assert_refused(
        bundle.check_follows(&candidate.base, now()),
        "3 of its approvers (it has 2)",
    );

    // Valid consents serve neither another key nor another committee.
    let (roster, mut bundle) = endorsed(&LEGAL);
    provider.organisation.examine(&roster).unwrap();
    bundle.check_succeeds(&candidate.base).unwrap();
    bundle.own.committee = Role::Workflow;
    assert_refused(
        bundle.check_succeeds(&candidate.base),
        "must keep its name, committee",
    );

    bundle.own.key = to;
    let text = bundle.sign(&identity_key("another successor")).unwrap();
    assert_refused(Bundle::verify(&text, None), "not one chain");
}

#[test]
fn the_old_keys_objection_alerts_everybody_and_blocks_nothing() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let first = counsel.publish_bundle();
    let mut candidate = Candidate::new(first.clone(), None, 3);
    let wait = Wait::start(&candidate.request, now());
    assert!(!wait.alert(&first).unwrap().contains("objects"));

    let objection = counsel.publish().unwrap();
    candidate.base = objection.bundle.unwrap();
    provider.accept(&objection.roster);

    let providers_bundle = provider.publish_bundle();
    for accepted in [&candidate.base, &providers_bundle] {
        assert!(wait.alert(accepted).unwrap().contains("objects"));
    }

    candidate.take_over(&LEGAL, &[&provider]).unwrap();
    let proposal = provider.accept(&candidate.side.publish_roster());
    assert!(
        proposal.details[1].contains("objects"),
        "{:?}",
        proposal.details
    );

    let recovered = candidate.side.publish_bundle();
    recovered.check_replaces(&candidate.base, now()).unwrap();
    assert_eq!(wait.alert(&recovered), None);

    // A request cannot hide the objection by claiming a version that the old key has not signed.
    candidate.request.terms.version = 1 << 60;
    assert_refused(
        candidate.ask_member("legal-4", days(8)),
        "give it the bundle",
    );

    candidate.request.last_roster = Some(provider.forge_roster(|roster| roster.version = 1 << 60));
    assert_refused(
        candidate.ask_member("legal-4", days(8)),
        "give it the bundle",
    );
}

#[test]
fn the_other_organisation_and_its_machines_leave_a_thiefs_new_key_for_the_quorums() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let last = counsel.publish_bundle();
    let mut thief = hand_over(&mut counsel, &provider, 3);
    provider.accept(&thief.publish_roster());

    let deceived = provider.publish_bundle();

    // The approvers have followed the thief too.
    let mut owner = Candidate::new(last, None, 4);
    owner.base = thief.publish_bundle();
    owner.take_over(&LEGAL, &[&provider]).unwrap();

    let proposal = provider.accept(&owner.side.publish_roster());
    assert!(proposal.details[1].contains("has named another new key"));
    assert_refused(
        provider.organisation.examine(&thief.publish_roster()),
        "another organisation",
    );

    let recovered = provider.publish_bundle();
    recovered.check_replaces(&deceived, now()).unwrap();
    let mut waits = Vec::new();
    assert_refused(
        recovered.check_waits(&deceived, &mut waits, now()),
        "waits for the recovery",
    );

    recovered
        .check_waits(&deceived, &mut waits, now().plus(days(RECOVERY_DAYS)))
        .unwrap();

    assert!(owner.side.organisation.awaits_endorsement());
    owner.side.accept(&provider.publish_roster());
    assert!(!owner.side.organisation.awaits_endorsement());

    // From now on, the stolen key's consent is worth nothing for a new key of the provider.
    let stranger = Candidate::new(provider.publish_bundle(), None, 5);
    let keys = [signing_key(&provider), signing_key(&counsel)];
    let (roster, _) = stranger.forge(stranger.request.terms, &keys);
    assert_refused(
        owner.side.organisation.examine(&roster),
        "the other organisation",
    );
}

#[test]
fn successions_of_release_1_1_stay_valid() {
    let (provider, mut counsel) = set_up_both_organisations();
    let candidate = Candidate::new(counsel.publish_bundle(), None, 3);
    let old_form = Bundle {
        peer_file: None,
        ..candidate.base.clone()
    };

    let mut recoverers = LEGAL.map(identity_key).to_vec();
    recoverers.push(signing_key(&provider));
    for keys in [recoverers, vec![signing_key(&counsel)]] {
        let (_, completed) = candidate.forge(candidate.request.terms, &keys);
        assert_refused(
            completed.check_succeeds(&candidate.base),
            "the other organisation",
        );

        completed.check_succeeds(&old_form).unwrap();
        let mut next = completed.clone();
        next.own.version += 1;
        next.check_replaces(&completed, now()).unwrap();
        next.check_waits(&completed, &mut Vec::new(), now())
            .unwrap();
        assert_eq!(next.own.bundle_version().generation, 1);
    }
}

#[test]
fn a_roster_cannot_drop_the_signature_on_its_quorum() {
    let (provider, mut counsel) = set_up_both_organisations();
    counsel.publish_roster();
    let stripped = Document::Roster.sign(counsel.organisation.roster(), &signing_key(&counsel));
    assert_refused(
        provider.organisation.examine(&stripped.unwrap()),
        "lacks the signature on its quorum",
    );
}

#[test]
fn a_recovery_starts_from_a_roster_whose_bundle_was_lost() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    counsel.admit(vec![reviewer_card("gus", "legal-1")]);
    let old = counsel.publish_bundle();
    counsel.remove("gus", Departure::Retired);
    let last = counsel.publish_roster();
    provider.accept(&last);
    let mut candidate = Candidate::new(old.clone(), Some(last), 3);
    candidate.take_over(&LEGAL, &[&provider]).unwrap();
    provider.accept(&candidate.side.publish_roster());
    let new = candidate.side.publish_bundle();
    new.check_succeeds(&old).unwrap();
    assert!(new.own.member(&name("gus")).is_none());
}

#[test]
fn a_wait_counts_only_for_its_own_request() {
    let (_, mut counsel) = set_up_both_organisations();
    let [first, second] = [3, 4].map(|seed| Candidate::new(counsel.publish_bundle(), None, seed));
    let wait = Wait::start(&first.request, now());
    assert!(wait.is_for(&first.request, now()));
    assert!(!wait.is_for(&first.request, now().minus(days(1))));
    let keys = (&identity_key("legal-1"), &encryption_key("legal-1"));
    let id = name("legal-1");
    let later = wait.ends();
    let outcome = second
        .base
        .consent(&second.request, &wait, &id, keys, later, &mut counsel.rng);
    assert_refused(outcome, "has not begun to wait");
}

#[test]
fn the_other_organisation_notices_a_new_key_that_undoes_a_removal() {
    let (provider, mut counsel) = set_up_both_organisations();
    counsel.admit(vec![reviewer_card("gus", "legal-1")]);
    let mut outdated = hand_over(&mut counsel, &provider, 3);
    counsel.remove("gus", Departure::Retired);
    let accepted = counsel.publish_bundle();
    assert_refused(
        outdated.publish_bundle().own.check_continues(&accepted.own),
        "forgets that gus was removed",
    );
    outdated.remove("gus", Departure::Retired);
    outdated
        .publish_bundle()
        .own
        .check_continues(&accepted.own)
        .unwrap();
}

#[test]
fn a_restored_new_key_catches_up_with_each_step() {
    let (provider, mut counsel) = set_up_both_organisations();
    let mut incoming = hand_over(&mut counsel, &provider, 3);
    let taken_over = incoming.publish_bundle();
    let copy = incoming.organisation.state().clone();
    incoming.organisation.switch_certificates().unwrap();

    let switched = incoming.publish_bundle();
    incoming.organisation.finish_succession().unwrap();
    let finished = incoming.publish_bundle();
    for bundle in [&finished, &switched, &taken_over] {
        incoming.organisation.state = copy.clone();
        incoming
            .organisation
            .catch_up(bundle, [], now(), &mut incoming.rng)
            .unwrap();

        let next = incoming.publish_bundle();
        assert_eq!(
            (&next.certificates, &next.own.authority),
            (&bundle.certificates, &bundle.own.authority)
        );
    }

    incoming.organisation.switch_certificates().unwrap();
    assert_eq!(
        incoming.publish_bundle().certificates,
        switched.certificates
    );
}

#[test]
fn a_provider_without_any_edge_can_make_a_new_record_key() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let mut candidate = Candidate::new(provider.publish_bundle(), None, 3);
    let files = ["workflow-1", "workflow-2", "workflow-3"]
        .map(|id| candidate.ask_member(id, days(RECOVERY_DAYS)))
        .into_iter()
        .chain([counsel
            .organisation
            .consent(&candidate.request, &mut counsel.rng)])
        .map(|text| ConsentFile::verify(&text.unwrap()).unwrap())
        .collect();

    let side = &mut candidate.side;
    side.organisation
        .take_over(files, true, &mut side.rng)
        .unwrap();
    counsel.accept(&side.publish_roster());

    let new = side.publish_bundle();
    assert_ne!(new.own.record_key, candidate.base.own.record_key);
    assert_eq!(new.own.pseudonym_keys, candidate.base.own.pseudonym_keys);
    assert!(unpacked_file(&new, "edge-1", "keys/record.key").is_some());
}

#[test]
fn a_new_key_keeps_its_organisations_own_issuer() {
    let mut counsel = TestOrganisation::counsel();
    let cards = counsel
        .organisation
        .roster()
        .members
        .iter()
        .map(|member| member.card.clone())
        .collect();

    let validity = now()..now().plus(days(30));
    let issuer = Authority::create("Own issuer", validity.clone()).unwrap();
    let list = issuer.revocation_list(1, [], validity).unwrap();
    let certificate = Some(issuer.certificate().to_owned());
    let title = name("counsel");
    let domain = name("example.org");
    counsel.organisation = Organisation::create(
        title,
        Role::LegalReview,
        domain,
        certificate,
        now(),
        &mut counsel.rng,
    )
    .unwrap();

    counsel.own_files.revocations = Some(list.clone());
    counsel.admit(cards);
    let mut provider = TestOrganisation::provider();
    provider.accept(&counsel.publish_roster());
    counsel.accept(&provider.publish_roster());

    let mut incoming = hand_over(&mut counsel, &provider, 3);
    provider.accept(&incoming.publish_roster());
    let new = incoming.publish_bundle();
    assert_eq!(new.own.authority, issuer.certificate());
    assert_eq!(new.own.revocations, Some(list));
    assert!(new.certificates.is_empty());
    assert_eq!(incoming.organisation.next_succession_step(), None);
}
