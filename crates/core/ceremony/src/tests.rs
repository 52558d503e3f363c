//! Tests the set-up between two organisations, with honest and with hostile files.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

mod couriers;
mod custody;
mod foreign_policies;
mod later_pseudonym_keys;
mod passkey_reviewers;
mod publishing;
mod stolen_keys;
mod successions;

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::roster::Departure;
use bailiwick_envelope::{IdentityKey, SigningKey, sha256};
use bailiwick_release_checks::TrustFile;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Name, Role, Timestamp};
use rand::SeedableRng;
use rand::rngs::StdRng;
use x509_parser::pem::parse_x509_pem;
use x509_parser::prelude::{CertificateRevocationList, FromDer};

use super::authority::{new_tls_key, signing_request};
use super::*;

const POLICY: &str = include_str!("../../../../config/policies/minimal.toml");

fn now() -> Timestamp {
    Timestamp::from_seconds(1_800_000_000)
}

fn name(text: &str) -> Name {
    text.parse().unwrap()
}

fn identity_key(id: &str) -> SigningKey {
    SigningKey::from_bytes(&sha256(id.as_bytes()).0)
}

fn encryption_key(id: &str) -> DecapsulationKey {
    DecapsulationKey::from_bytes(&sha256(format!("encryption {id}").as_bytes()).0)
}

fn card(kind: Kind, id: &str) -> Card {
    let mut request = signing_request(&new_tls_key().unwrap(), id).unwrap();
    let encryption = || EncryptionKey(encryption_key(id).encapsulation_key());
    if !kind.has_encryption_key() {
        request = encryption().append_to(&request);
    }
    Card {
        region: (kind == Kind::Vault).then(|| name("eu")),
        address: kind.port().map(|port| format!("{id}.example.org:{port}")),
        encryption: kind.has_encryption_key().then(encryption),
        ..Card::new(kind, name(id), IdentityKey::of(&identity_key(id)), request)
    }
}

fn reviewer_card(id: &str, approver: &str) -> Card {
    Card {
        approver: Some(name(approver)),
        ..card(Kind::Reviewer, id)
    }
}

fn served_jurisdiction(jurisdiction: &str) -> ServedJurisdiction {
    ServedJurisdiction {
        code: jurisdiction.parse().unwrap(),
        regions: vec![name("eu")],
        replicas: 3,
        partitions: 1,
        policy: POLICY.replace("\"FR\"", &format!("\"{jurisdiction}\"")),
    }
}

/// An organisation with its own files.
struct TestOrganisation {
    organisation: Organisation,
    own_files: OwnFiles,
    rng: StdRng,
}

impl TestOrganisation {
    /// Creates an organisation with four approvers, `<prefix>-1` and so on, and their reviewers.
    fn new(title: &str, committee: Role, prefix: &str, seed: u64) -> Self {
        let mut rng = StdRng::seed_from_u64(seed);
        let domain = name("example.org");
        let organisation =
            Organisation::create(name(title), committee, domain, None, now(), &mut rng).unwrap();
        let own_files = OwnFiles {
            settings: DEFAULT_SETTINGS.to_owned(),
            ..OwnFiles::default()
        };
        let mut side = Self {
            organisation,
            own_files,
            rng,
        };

        for number in 1..=4 {
            let approver = format!("{prefix}-{number}");
            let person = reviewer_card(&format!("{approver}-person"), &approver);
            side.admit(vec![person, card(Kind::Approver, &approver)]);
        }

        side
    }

    fn provider() -> Self {
        let mut side = Self::new("provider", Role::Workflow, "workflow", 1);
        side.admit(vec![
            card(Kind::Vault, "vault-1"),
            card(Kind::Vault, "vault-2"),
            card(Kind::Vault, "vault-3"),
            card(Kind::Edge, "edge-1"),
            card(Kind::Operator, "olga"),
            card(Kind::Recipient, "answers"),
        ]);
        side.serve("FR");
        side
    }

    fn counsel() -> Self {
        Self::new("counsel", Role::LegalReview, "legal", 2)
    }

    fn admit(&mut self, cards: Vec<Card>) {
        self.organisation
            .admit(cards, now(), &mut self.rng)
            .unwrap();
    }

    fn serve(&mut self, code: &str) {
        self.organisation
            .serve(served_jurisdiction(code), None, &mut self.rng)
            .unwrap();
    }

    fn remove(&mut self, id: &str, departure: Departure) {
        self.organisation
            .remove(&name(id), departure, now())
            .unwrap();
    }

    /// Replaces all approvers with `<prefix>-1` and so on.
    fn replace_approvers(&mut self, prefix: &str) {
        for (number, id) in (1..).zip(self.approvers()) {
            self.remove(&id, Departure::Retired);
            self.admit(vec![card(Kind::Approver, &format!("{prefix}-{number}"))]);
        }
    }

    fn approvers(&self) -> Vec<String> {
        let approvers = self.organisation.roster().all(Kind::Approver);
        approvers
            .map(|member| member.card.name.to_string())
            .collect()
    }

    fn publish(&mut self) -> Result<Publication, CeremonyError> {
        self.organisation
            .publish(&self.own_files, now(), &mut self.rng)
    }

    fn publish_roster(&mut self) -> String {
        self.publish().unwrap().roster
    }

    fn publish_bundle(&mut self) -> Bundle {
        self.publish().unwrap().bundle.unwrap()
    }

    fn accept(&mut self, roster: &str) -> Proposal {
        let proposal = self.organisation.examine(roster).unwrap();
        self.organisation.accept(proposal.clone());
        proposal
    }

    /// Signs a changed roster without any check, as a hostile organisation could.
    fn forge_roster(&self, change: impl FnOnce(&mut Roster)) -> String {
        let mut roster = self.organisation.roster().clone();
        roster.version += 1;
        change(&mut roster);
        roster
            .sign(self.organisation.peer(), &self.organisation.keys().signing)
            .unwrap()
    }

    fn refusal_message(&self, roster: &str) -> String {
        self.organisation.examine(roster).unwrap_err().to_string()
    }
}

/// Returns the provider and its counsel after a complete set-up.
fn set_up_both_organisations() -> (TestOrganisation, TestOrganisation) {
    let mut provider = TestOrganisation::provider();
    let mut counsel = TestOrganisation::counsel();
    provider.accept(&counsel.publish_roster());
    counsel.accept(&provider.publish_roster());
    (provider, counsel)
}

fn unpack(bundle: &Bundle, id: &str) -> Result<Vec<UnpackedFile>, CeremonyError> {
    let member = bundle.member(&name(id), IdentityKey::of(&identity_key(id)))?;
    bundle.unpack(member, Some(&encryption_key(id)))
}

fn unpacked_file(bundle: &Bundle, id: &str, path: &str) -> Option<String> {
    let files = unpack(bundle, id).unwrap();
    let file = files.iter().find(|file| file.path == path)?;
    Some(file.content.as_str().to_owned())
}

#[test]
fn a_recipient_serves_admitted_authorities_unless_its_card_names_some() {
    let provider = TestOrganisation::provider();
    let recipient = provider.organisation.roster().all(Kind::Recipient).next();
    let mut member = recipient.unwrap().clone();
    let closed = include_str!("../../../../config/policies/EU.toml");
    let open = closed.replace("# registered =", "registered =");
    for (policy, named, listed, is_any) in [
        (closed, vec![], 3, false),
        (closed, vec![name("landgericht-kiel")], 0, false),
        (&open, vec![], 3, true),
        (&open, vec![name("landgericht-kiel")], 1, false),
    ] {
        member.card.authorities = named;
        let policy = bailiwick_policy::Policy::parse(policy).unwrap();
        let entry = crate::trust::recipient_entry(&member, &policy).unwrap();
        assert_eq!(entry["authorities"].as_array().unwrap().len(), listed);
        assert_eq!(entry.get("any_authority").is_some(), is_any);
    }
}

#[test]
fn both_organisations_compute_one_digest_and_keep_their_own_budgets() {
    let mut provider = TestOrganisation::provider();
    let mut counsel = TestOrganisation::counsel();
    let first = provider.publish_roster();
    let digest = provider.accept(&counsel.publish_roster()).digest;
    assert_eq!(counsel.accept(&first).digest, digest);
    assert!(digest.matches(&digest.to_string().to_lowercase().replace('-', " ")));

    // The provider sends the pseudonym key only after it has accepted the other roster.
    assert!(counsel.publish().unwrap().bundle.is_none());
    let second = counsel.accept(&provider.publish_roster());
    assert_eq!((second.digest, second.changes), (digest, Vec::new()));

    counsel.own_files.settings += "[FR.budget]\nrecords_per_request = 7\nrecords_per_day = 7\n";
    for (side, budget) in [(&mut provider, 10_000), (&mut counsel, 7)] {
        let trust = TrustFile::parse(&side.publish_bundle().trust).unwrap();
        let france = trust.jurisdictions().next().unwrap();
        assert_eq!(france.budget().records_per_request, budget);
        assert_eq!(france.roster().legal_review.needed, 3);
        assert_eq!(france.voters().len(), 3);
        assert_eq!(france.recipients()[0].authorities, [name("tribunal-paris")]);
    }

    counsel.own_files.settings = "voters = []".to_owned();
    let refused = counsel.publish().unwrap_err().to_string();
    assert!(refused.contains("unknown key `voters`"), "{refused}");
}

#[test]
fn backup_settings_reach_only_their_regions_vaults_and_keep_the_digest() {
    use crate::configuration::{Generator, Paths};

    let (mut provider, mut counsel) = set_up_both_organisations();
    let mut abroad = card(Kind::Vault, "vault-4");
    abroad.region = Some("us".parse().unwrap());
    provider.admit(vec![abroad]);

    let before = provider.publish_bundle();
    let key = provider.organisation.keys().signing.clone();
    assert!(!before.sign(&key).unwrap().contains("[backups]"));

    let settings = "[backup.eu]\nkey = 'backup.writer'\n[backup.eu.bucket]\nname = 'b'\n";
    provider.own_files.settings += settings;
    let bundle = Bundle::verify(&provider.publish_bundle().sign(&key).unwrap(), None).unwrap();
    assert_eq!(bundle.rosters().digest(), before.rosters().digest());
    assert_eq!(bundle.trust, before.trust);

    let paths = &Paths {
        data: "data".into(),
        unpacked: "bundle".into(),
        identity_key: "identity.key".into(),
        encryption_key: "encryption.key".into(),
        wrapping_key: "wrapping.key".into(),
        tls_key: "key.pem".into(),
        own_certificate: "certificate.pem".into(),
    };

    let section = |bundle: &Bundle, id: &str| {
        let member = bundle.own.member(&name(id)).unwrap();
        let generator = Generator {
            bundle,
            member,
            paths,
        };
        generator.configuration().unwrap().remove("backup")
    };

    let expected = "key = 'backup.writer'\nregion = 'eu'\nbucket = { name = 'b' }";
    let expected = toml::Value::Table(expected.parse().unwrap());
    assert_eq!(section(&bundle, "vault-1"), Some(expected));
    assert_eq!(section(&bundle, "vault-4"), None);
    assert_eq!(section(&bundle, "edge-1"), None);
    assert_eq!(section(&before, "vault-1"), None);

    for (wrong, reason) in [
        ("[backup.ue]", "provider has no vault in the region ue"),
        ("[backup.eu]\nregion = 'us'", "must be in eu"),
        ("[backup]\nfolder = '/mnt'", "[backup.REGION]"),
    ] {
        provider.own_files.settings = wrong.to_owned();
        let refused = provider.publish().unwrap_err().to_string();
        assert!(refused.contains(reason), "{refused}");
    }

    counsel.own_files.settings += settings;
    let refused = counsel.publish().unwrap_err().to_string();
    assert!(refused.contains("counsel has no vault"), "{refused}");
}

#[test]
fn shared_keys_travel_sealed_and_only_to_those_who_need_them() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let ours = provider.publish_bundle();
    let theirs = counsel.publish_bundle();
    let path = "keys/pseudonym-FR.key";
    let key = unpacked_file(&ours, "edge-1", path).unwrap();
    assert_eq!(unpacked_file(&theirs, "legal-2", path).as_ref(), Some(&key));

    let record = unpacked_file(&ours, "edge-1", "keys/record.key").unwrap();
    assert_eq!(unpacked_file(&ours, "workflow-1", "keys/record.key"), None);
    for id in ["vault-1", "olga", "answers", "workflow-1-person"] {
        assert_eq!(unpacked_file(&ours, id, path), None, "{id}");
    }

    let signed = ours.sign(&provider.organisation.keys().signing).unwrap();
    let state = toml::to_string(provider.organisation.state()).unwrap();
    for text in [signed, state, provider.publish_roster()] {
        assert!(!text.contains(key.trim()) && !text.contains(record.trim()));
    }

    let member = ours.own.member(&name("edge-1")).unwrap();
    assert!(ours.unpack(member, Some(&encryption_key("thief"))).is_err());
}

#[test]
fn a_forged_card_is_refused() {
    let genuine = reviewer_card("dora", "legal-1");
    let text = genuine.sign(&identity_key("dora")).unwrap();
    let mailed = format!("\u{feff}{}\r\n", text.replace('\n', "\r\n"));
    assert_eq!(Card::verify(&mailed).as_ref(), Ok(&genuine));

    let changed = Err(CeremonyError::Signature(Document::Card));
    assert_eq!(Card::verify(&text.replace("legal-1", "legal-2")), changed);
    let by_thief = genuine.sign(&identity_key("thief")).unwrap();
    assert_eq!(Card::verify(&by_thief), changed);

    // A thief can sign a card of their own in Dora's name, but its code differs.
    let impostor = Card {
        identity: IdentityKey::of(&identity_key("thief")),
        ..genuine.clone()
    };
    assert!(!impostor.code().matches(&genuine.code().to_string()));

    for length in (0..text.len() - 1).step_by(37) {
        assert!(Card::verify(&text[..length]).is_err(), "{length}");
    }

    let hostile = Card {
        address: Some("a\u{1b}[2J:1".to_owned()),
        ..card(Kind::Edge, "edge-1")
    };
    assert!(hostile.check().is_err());
}

#[test]
fn a_changed_roster_is_refused() {
    let (provider, mut counsel) = set_up_both_organisations();
    let roster = counsel.publish_roster();
    let lowered = roster.replace("needed = 3", "needed = 2");
    assert_eq!(
        provider.refusal_message(&lowered),
        "the roster was changed after it was signed"
    );

    // An attacker who signs a whole roster gets another digest at first, and is refused later.
    let mut attacker = TestOrganisation::new("counsel", Role::LegalReview, "legal", 3);
    let fresh = TestOrganisation::provider().organisation;
    assert_ne!(
        fresh.examine(&attacker.publish_roster()).unwrap().digest,
        fresh.examine(&roster).unwrap().digest
    );

    let forged = attacker.forge_roster(|roster| roster.version = 99);
    assert_eq!(
        provider.organisation.examine(&forged).unwrap_err(),
        CeremonyError::OtherSigner(Document::Roster)
    );
}

#[test]
fn a_roster_that_is_played_back_is_refused() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    counsel.admit(vec![reviewer_card("gus", "legal-1")]);
    let with_gus = counsel.publish_roster();
    assert_eq!(
        provider.accept(&with_gus).changes,
        ["+ reviewer gus for legal-1"]
    );

    counsel.remove("gus", Departure::RemovedForCause);
    let earlier_roster = counsel.publish_roster();
    assert_eq!(
        provider.accept(&earlier_roster).changes,
        [
            "- reviewer gus for legal-1",
            "+ former reviewer gus of legal-1"
        ]
    );
    assert_eq!(
        provider.refusal_message(&with_gus),
        "the roster has version 2, but version 3 was already accepted"
    );
    assert!(provider.accept(&earlier_roster).changes.is_empty());

    // His old card cannot be played back either.
    counsel.admit(vec![reviewer_card("gus", "legal-1")]);
    let refused = counsel.publish().unwrap_err().to_string();
    assert!(refused.contains("removed earlier"), "{refused}");
}

#[test]
fn a_roster_cannot_claim_the_other_organisations_roles_or_names() {
    let (provider, mut counsel) = set_up_both_organisations();
    counsel.admit(vec![reviewer_card("gus", "legal-1")]);
    counsel.remove("gus", Departure::Retired);

    let own_roster = provider.organisation.roster();
    let copied = |id: &str| own_roster.member(&name(id)).unwrap().clone();
    let rename = |roster: &mut Roster, to: &str| roster.members[1].card.name = name(to);
    let mut olgas_key = counsel.organisation.roster().members.clone();
    olgas_key[1].card.identity = copied("olga").card.identity;

    for (roster, reason) in [
        (
            counsel.forge_roster(|roster| {
                roster.committee = Role::Workflow;
                roster.former.clear();
            }),
            "both rosters claim the committee workflow",
        ),
        (
            counsel.forge_roster(|roster| roster.members.push(copied("vault-1"))),
            "cannot vouch for vault vault-1",
        ),
        (
            counsel.forge_roster(|roster| roster.members.push(copied("olga"))),
            "cannot vouch for operator olga",
        ),
        (
            counsel.forge_roster(|roster| roster.jurisdictions.push(served_jurisdiction("US"))),
            "cannot add jurisdictions",
        ),
        (
            counsel.forge_roster(|roster| rename(roster, "workflow-1-person")),
            "both rosters have the name workflow-1-person",
        ),
        (
            counsel.forge_roster(|roster| roster.former[0].reviewers[0].person = name("olga")),
            "both rosters have the name olga",
        ),
        (
            counsel.forge_roster(|roster| roster.members = olgas_key),
            "and olga have the same key",
        ),
        (
            counsel.forge_roster(|roster| {
                roster.organisation = name("provider");
                roster.former.clear();
            }),
            "both organisations are named provider",
        ),
        (
            counsel.forge_roster(|roster| roster.trust_domain = name("other.example")),
            "different trust domains",
        ),
        (
            counsel.forge_roster(|roster| roster.revocations.clone_from(&own_roster.revocations)),
            "a revocation list is not signed",
        ),
        (
            counsel.forge_roster(|roster| roster.needed = Some(1)),
            "a quorum from 2 to 3",
        ),
    ] {
        let refused = provider.refusal_message(&roster);
        assert!(refused.contains(reason), "{refused}");
    }

    let rekeyed = provider.forge_roster(|roster| {
        roster
            .pseudonym_keys
            .insert(served_jurisdiction("FR").code, sha256(b"other"));
    });
    let refused = counsel.refusal_message(&rekeyed);
    assert!(refused.contains("changes the pseudonym key"), "{refused}");
}

#[test]
fn counsel_sees_what_a_policy_changes_and_refuses_an_older_version() {
    let (provider, mut counsel) = set_up_both_organisations();
    let with_policy = |roster_version: u64, version: u32, subjects: u32| {
        provider.forge_roster(|roster| {
            roster.version += roster_version;
            roster.jurisdictions[0].policy = POLICY
                .replace("version = 1", &format!("version = {version}"))
                .replace("max_subjects = 5", &format!("max_subjects = {subjects}"));
        })
    };

    assert_eq!(
        counsel.accept(&with_policy(0, 5, 50)).details,
        [
            r#"In the policy of FR, limits.max_subjects was "5" and is now "50"."#,
            r#"In the policy of FR, version was "1" and is now "5"."#
        ]
    );

    let refused = counsel.refusal_message(&with_policy(1, 5, 60));
    assert!(refused.contains("accepted version 5"), "{refused}");

    // Removing the jurisdiction in between does not make counsel forget its policy.
    let serving = |roster_version: u64, jurisdiction: &str| {
        provider.forge_roster(|roster| {
            roster.version += roster_version;
            roster
                .pseudonym_keys
                .insert(served_jurisdiction("BE").code, sha256(b"BE"));
            roster.jurisdictions = vec![served_jurisdiction(jurisdiction)];
        })
    };
    counsel.accept(&serving(1, "BE"));

    let refused = counsel.refusal_message(&serving(2, "FR"));
    assert!(refused.contains("accepted version 5"), "{refused}");
}

#[test]
fn counsel_is_shown_the_code_of_a_new_recipient() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    let court = card(Kind::Recipient, "court");
    let code = court.code().to_string();
    provider.admit(vec![court]);
    let details = counsel.accept(&provider.publish_roster()).details;
    assert_matches!(&details[..], [line] if line.contains(&code), "{details:?}");
    assert!(
        counsel
            .accept(&provider.publish_roster())
            .details
            .is_empty()
    );
}

#[test]
fn dropping_the_list_or_changing_the_order_needs_an_acceptance() {
    let (provider, counsel) = set_up_both_organisations();
    let digest = provider.organisation.rosters().unwrap().digest();
    for (roster, change) in [
        (
            counsel.forge_roster(|roster| roster.revocations = None),
            "+ no revocation list, so neither organisation can revoke a certificate",
        ),
        (
            counsel.forge_roster(|roster| roster.members.swap(0, 1)),
            "+ a new order of the same entries",
        ),
    ] {
        let proposal = provider.organisation.examine(&roster).unwrap();
        assert_eq!(proposal.changes, [change]);
        assert_ne!(proposal.digest, digest);
    }
}

#[test]
fn a_roster_cannot_hide_a_list_or_an_authority_from_its_checks() {
    let (mut provider, counsel) = set_up_both_organisations();
    let ours = provider.publish_bundle().own;

    // The checks would see only the second block, and services would read only the first.
    let hide = |hidden: &str, shown: &str, label: &str| {
        let hidden = hidden.replace('\n', "\r");
        format!("#\r{hidden}\n{}", shown.replace(label, "OTHER"))
    };

    let theirs = counsel.organisation.roster();
    let own_list = theirs.revocations.as_deref().unwrap();
    let list = hide(ours.revocations.as_deref().unwrap(), own_list, "X509 CRL");
    let authority = hide(&ours.authority, &theirs.authority, "CERTIFICATE");

    let padded = "#\n".repeat(1 << 19) + own_list;
    for (roster, reason) in [
        (
            counsel.forge_roster(|roster| roster.revocations = Some(list)),
            "no others",
        ),
        (
            counsel.forge_roster(|roster| roster.authority = authority),
            "no others",
        ),
        (
            counsel.forge_roster(|roster| roster.revocations = Some(padded)),
            "more than 1048576 bytes",
        ),
    ] {
        let refused = provider.refusal_message(&roster);
        assert!(refused.contains(reason), "{refused}");
    }

    let commented = format!("# Our list\n{own_list}").replace('\n', "\r\n");
    let roster = counsel.forge_roster(|roster| roster.revocations = Some(commented));
    assert!(provider.organisation.examine(&roster).is_ok());
}

#[test]
fn removal_revokes_every_certificate_and_keeps_old_records_readable() {
    let (mut provider, _) = set_up_both_organisations();
    provider.admit(vec![
        reviewer_card("gus", "workflow-1"),
        card(Kind::Edge, "edge-2"),
    ]);

    let first = provider.publish_bundle().certificates[&name("gus")].clone();
    let later = now().plus(Duration::from_hours(200 * 24));
    let TestOrganisation {
        organisation,
        own_files,
        rng,
    } = &mut provider;
    let renewed = organisation
        .publish(own_files, later, rng)
        .unwrap()
        .bundle
        .unwrap();

    let second = renewed.certificates[&name("gus")].clone();
    assert_ne!(first, second);

    provider.remove("gus", Departure::Retired);
    provider.remove("edge-1", Departure::Retired);
    let bundle = provider.publish_bundle();
    let (_, list) = parse_x509_pem(bundle.own.revocations.as_ref().unwrap().as_bytes()).unwrap();
    let (_, list) = CertificateRevocationList::from_der(&list.contents).unwrap();
    for certificate in [first, second] {
        let (_, block) = parse_x509_pem(certificate.as_bytes()).unwrap();
        let serial = block.parse_x509().unwrap().serial.clone();
        assert!(
            list.iter_revoked_certificates()
                .any(|revoked| *revoked.serial() == serial)
        );
    }

    assert!(unpack(&bundle, "gus").is_err());
    let trusts_edge = |bundle: &Bundle| {
        let trust = TrustFile::parse(&bundle.trust).unwrap();
        let france = trust.jurisdictions().next().unwrap();
        assert_eq!(france.former()[0].reviewers[0].person, name("gus"));
        france.edge(&name("edge-1")).is_some()
    };
    assert!(trusts_edge(&bundle));

    provider.remove("edge-1", Departure::Stolen);
    assert!(!trusts_edge(&provider.publish_bundle()));
}

#[test]
fn a_successor_takes_the_slot_and_a_committee_is_never_left_short() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    counsel.remove("legal-2", Departure::Stolen);
    assert_matches!(counsel.publish(), Err(CeremonyError::Incomplete { .. }));

    counsel.admit(vec![
        card(Kind::Approver, "legal-5"),
        reviewer_card("nora", "legal-5"),
    ]);

    let changes = provider.accept(&counsel.publish_roster()).changes;
    assert!(
        changes.contains(&"+ former approver legal-2 (stolen), with legal-2-person".to_owned())
    );

    let trust = TrustFile::parse(&provider.publish_bundle().trust).unwrap();
    let france = trust.jurisdictions().next().unwrap();
    let second = &france.roster().legal_review.members[1];
    assert_eq!(
        (second.name.as_str(), second.reviewers.len()),
        ("legal-5", 1)
    );
}

#[test]
fn a_new_jurisdiction_takes_one_acceptance_and_a_backend_takes_none() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    provider.admit(vec![card(Kind::Backend, "backend-1")]);
    assert!(
        counsel
            .accept(&provider.publish_roster())
            .changes
            .is_empty()
    );

    let before = unpacked_file(
        &counsel.publish_bundle(),
        "legal-1",
        "keys/pseudonym-FR.key",
    );
    provider.serve("BE");
    assert_eq!(counsel.accept(&provider.publish_roster()).changes.len(), 1);

    let bundle = counsel.publish_bundle();
    assert_eq!(
        unpacked_file(&bundle, "legal-1", "keys/pseudonym-FR.key"),
        before
    );

    let belgian = unpacked_file(&bundle, "legal-1", "keys/pseudonym-BE.key");
    assert!(belgian.is_some() && belgian != before);
}

#[test]
fn the_number_of_partitions_changes_only_before_the_rosters_are_swapped() {
    let repartition = |side: &mut TestOrganisation| {
        let mut france = served_jurisdiction("FR");
        france.partitions = 4;
        side.organisation.serve(france, None, &mut side.rng)
    };
    repartition(&mut TestOrganisation::provider()).unwrap();
    let refusal = repartition(&mut set_up_both_organisations().0)
        .unwrap_err()
        .to_string();
    assert!(refusal.contains("FR was set up with 1"), "{refusal}");
}

#[test]
fn an_own_issuer_gets_no_certificates_and_no_key_is_published() {
    let mut rng = StdRng::seed_from_u64(4);
    let issuer =
        Authority::create("Own issuer", now()..now().plus(Duration::from_secs(9))).unwrap();
    let mut create = |issuer: String| {
        let domain = name("example.org");
        let role = Role::LegalReview;
        Organisation::create(name("counsel"), role, domain, Some(issuer), now(), &mut rng)
    };

    let with_key = issuer.certificate().to_owned() + &issuer.private_key();
    assert!(create(with_key).is_err());

    let mut counsel = TestOrganisation::counsel();
    let cards = counsel
        .organisation
        .roster()
        .members
        .iter()
        .map(|member| member.card.clone())
        .collect();

    counsel.organisation = create(issuer.certificate().to_owned()).unwrap();
    counsel.admit(cards);
    let mut provider = TestOrganisation::provider();
    provider.accept(&counsel.publish_roster());
    counsel.accept(&provider.publish_roster());

    let bundle = counsel.publish_bundle();
    assert_eq!(
        unpacked_file(&bundle, "legal-1", "tls/certificate.pem"),
        None
    );

    let trusted_authority = unpacked_file(
        &provider.publish_bundle(),
        "vault-1",
        "tls/legal-review.pem",
    );
    assert_eq!(trusted_authority.as_deref(), Some(issuer.certificate()));
}

/// Signs the provider's next bundle while its clock shows `at`.
fn bundle_at(side: &mut TestOrganisation, at: Timestamp) -> Bundle {
    let published = side
        .organisation
        .publish(&side.own_files, at, &mut side.rng);
    published.unwrap().bundle.unwrap()
}

#[test]
fn a_bundle_from_a_wrong_clock_is_refused_and_the_next_one_repairs_it() {
    let wrong_by = Duration::from_hours(400 * 24);
    for (clock, reason) in [
        (now().plus(wrong_by), "is not valid before"),
        (now().plus(Duration::from_hours(2)), "is in the future"),
        (now().minus(wrong_by), "expired at"),
    ] {
        let (mut provider, _) = set_up_both_organisations();
        provider.remove("answers", Departure::Stolen);
        let accepted = provider.publish_bundle();
        let wrong = bundle_at(&mut provider, clock);
        let why = wrong.check_dates(Some(&accepted), now()).unwrap_err();
        assert!(why.to_string().contains(reason), "{why}");

        let repaired = provider.publish_bundle();
        repaired.check_dates(Some(&accepted), now()).unwrap();
        let (_, list) =
            parse_x509_pem(repaired.own.revocations.as_ref().unwrap().as_bytes()).unwrap();
        let (_, list) = CertificateRevocationList::from_der(&list.contents).unwrap();
        assert_eq!(list.iter_revoked_certificates().count(), 1);
    }
}

/// An order can need a search and a request, each with two spellings of every subject.
#[test]
fn the_default_budgets_fit_the_largest_order_of_the_sample_policies() {
    let settings: toml::Table = crate::trust::DEFAULT_SETTINGS.parse().unwrap();
    let budget = |key: &str| settings["budget"]["orders"][key].as_integer().unwrap();
    let samples = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../config/policies");
    let subjects = |file: std::path::PathBuf| {
        let text = std::fs::read_to_string(file).unwrap();
        let policy: toml::Table = text.parse().unwrap();
        policy["limits"]["max_subjects"].as_integer().unwrap()
    };

    let largest = std::fs::read_dir(samples)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|file| file.extension().is_some_and(|end| end == "toml"))
        .map(subjects)
        .max();
    for party in ["officer", "authority"] {
        assert!(budget(&format!("requests_per_{party}_day")) >= 2);
        assert!(budget(&format!("subjects_per_{party}_day")) >= 4 * largest.unwrap());
    }
}
