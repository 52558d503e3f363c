//! Tests that keys handed out by a rogue directory or a rogue operator are refused. Wherever a key
//! certificate comes from, the verifier checks it against its own trust file.

use std::assert_matches;
use std::sync::{Arc, Mutex};

use anyhow::{Context, ensure};
use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{
    CallForKeys, Certificates, LoggedCertificate, OfferKeys, SignCertificate,
};
use bailiwick_client::certificates::{CertificatesError, live_certificate};
use bailiwick_commands::key::certify::plan;
use bailiwick_devcluster::layout::OPERATOR;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::certificate::{
    CertificateBody, CertificateError, Committee, KeyCertificate, Member, MemberSignature, Period,
    TrustRoster, TrustedCommittee, TrustedMember, TrustedReviewer,
};
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::{IdentityKey, SUITE, SigningKey};
use bailiwick_tests::lying_vault::LyingVault;
use bailiwick_tests::{NOTHING, PATIENCE, cluster_at, eventually, failed};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_transport::Procedure;
use bailiwick_types::{
    CommandKey, Digest, Jurisdiction, Name, PeerRole, Role, ShardId, Slot, Threshold, Timestamp,
    codec,
};

use super::story;

fn key(seed: u8) -> SigningKey {
    SigningKey::from_bytes(&[seed; 32])
}

fn name(text: &str) -> Name {
    text.parse().expect("a name")
}

fn seed(role: Role, slot: u8) -> u8 {
    role.code() * 32 + slot
}

fn member(role: Role, slot: u8, identity: &SigningKey) -> Member {
    let fresh = || DecapsulationKey::generate(&mut rand::rng()).1;
    Member {
        slot: Slot::new(slot).expect("a slot"),
        organisation: name(&format!("{role}-org")),
        name: name(&format!("{role}-{slot}")),
        identity: IdentityKey::of(identity),
        reviewers: vec![IdentityKey::of(&key(seed(role, slot) + 16))],
        documents: fresh(),
        periods: vec![fresh()],
    }
}

/// Builds a key certificate for a day in 1970, whose approvers have these identity keys.
fn certificate(identity: impl Fn(Role, u8) -> SigningKey, needed: u8) -> KeyCertificate {
    let day = (Timestamp::from_seconds(0), Timestamp::from_seconds(86_400));
    certificate_of(day, identity, needed)
}

/// Builds a key certificate with one key period, from `from` to `to`.
fn certificate_of(
    (from, to): (Timestamp, Timestamp),
    identity: impl Fn(Role, u8) -> SigningKey,
    needed: u8,
) -> KeyCertificate {
    let committee = |role| Committee {
        threshold: Threshold::new(needed, 3).expect("a threshold"),
        members: (1..=3)
            .map(|slot| member(role, slot, &identity(role, slot)))
            .collect(),
    };
    let body = CertificateBody {
        suite: SUITE,
        jurisdiction: "FR".parse().expect("a code"),
        not_before: from,
        not_after: to,
        periods: vec![Period {
            not_before: from,
            not_after: to,
            erase_by: to,
        }],
        workflow: committee(Role::Workflow),
        legal_review: committee(Role::LegalReview),
    };

    let signatures = Role::ALL
        .into_iter()
        .flat_map(|role| (1..=3).map(move |slot| (role, slot)))
        .map(|(role, slot)| MemberSignature {
            role,
            slot: Slot::new(slot).expect("a slot"),
            signature: body.sign(&identity(role, slot)),
        })
        .collect();
    KeyCertificate { body, signatures }
}

/// Returns the verifier's own roster: the real approvers, with a quorum of two of three.
fn trust() -> TrustRoster {
    let committee = |role: Role| TrustedCommittee {
        needed: 2,
        members: (1..=3)
            .map(|slot| TrustedMember {
                slot: Slot::new(slot).expect("a slot"),
                name: name(&format!("{role}-{slot}")),
                organisation: name(&format!("{role}-org")),
                identity: IdentityKey::of(&key(seed(role, slot))),
                reviewers: vec![TrustedReviewer {
                    person: name(&format!("person-{}-{slot}", role.code())),
                    key: IdentityKey::of(&key(seed(role, slot) + 16)),
                }],
            })
            .collect(),
    };

    TrustRoster {
        workflow: committee(Role::Workflow),
        legal_review: committee(Role::LegalReview),
    }
}

/// Tests the verification alone, without a cluster: a key is never accepted just because the
/// directory supplied it.
#[test]
fn a_certificate_of_other_members_is_refused() {
    let honest = |role, slot| key(seed(role, slot));
    assert!(
        certificate(honest, 2).verify(&trust()).is_ok(),
        "the control: the true one verifies"
    );

    // The attacker holds all keys, and its own approvers have signed correctly.
    let rogue = certificate(|role, slot| key(seed(role, slot) + 100), 2);
    assert!(rogue.check_signed_by_its_members().is_ok(), "it is whole");

    let refused = rogue.verify(&trust()).expect_err("not the trusted members");
    assert_matches!(refused, CertificateError::NotTrusted { .. }, "{refused}");

    // One of the attacker's approvers sits among the real ones, in either committee.
    for role in Role::ALL {
        let single_member = certificate(
            |of, slot| {
                if (of, slot) == (role, 3) {
                    key(200)
                } else {
                    honest(of, slot)
                }
            },
            2,
        );
        let refused = single_member
            .verify(&trust())
            .expect_err("one member is not trusted");
        let slot = Some(Slot::new(3).expect("a slot"));
        assert_eq!(refused, CertificateError::NotTrusted { role, slot });
    }

    // The body is genuine, but one real approver's signature is forged.
    let mut unsigned = certificate(honest, 2);
    unsigned.signatures[4].signature = unsigned.body.sign(&key(200));

    let refused = unsigned
        .verify(&trust())
        .expect_err("one signature is forged");
    assert_matches!(refused, CertificateError::Signature { .. }, "{refused}");
}

/// The quorums also come from the verifier's trust file, so a certificate with a lower quorum is
/// refused.
#[test]
fn a_certificate_with_a_lower_threshold_is_refused() {
    let mut strict = trust();
    strict.legal_review.needed = 3;
    let offered = certificate(|role, slot| key(seed(role, slot)), 2);
    let refused = offered
        .verify(&strict)
        .expect_err("two of three is fewer than three");
    let role = Role::LegalReview;
    assert_eq!(refused, CertificateError::BelowTrustedThreshold { role });
}

/// A lying vault sends an edge a different key certificate over TLS, or a roster that includes the
/// attacker's approver. The edge's own verification refuses every variant.
#[tokio::test(flavor = "multi_thread")]
async fn the_directory_cannot_hand_out_its_own_keys() -> anyhow::Result<()> {
    story(async |cluster| {
        type Forge = Arc<dyn Fn(&mut LoggedCertificate) + Send + Sync>;
        let forge: Arc<Mutex<Option<Forge>>> = Arc::default();
        let forged = forge.clone();
        let lie = move |operation, reply: bytes::Bytes| {
            let forge = forged.lock().expect("nothing panics here").clone();
            match (operation, forge) {
                (Procedure::ReadCertificate, Some(forge)) => {
                    let mut read: Certificates = codec::decode(&reply).expect("a vault's answer");
                    read.valid.iter_mut().for_each(|found| forge(found));
                    codec::encode(&read).expect("encodes").into()
                }
                _ => reply,
            }
        };

        let liar = LyingVault::start(cluster, &["edge-1"], Arc::new(lie)).await?;
        let reach = cluster_at(vec![liar.address.clone()], cluster.tls("edge-1")?);
        let trust = cluster
            .stage
            .profile(OPERATOR)
            .map_err(failed)?
            .trust_file()
            .map_err(failed)?;
        let read = || async {
            let now = bailiwick_client::now();
            live_certificate(&reach, &trust, home(), now).await
        };

        let tell = |lie: Forge| *forge.lock().expect("nothing panics here") = Some(lie);

        // Control: the real leader's answer is accepted, although it passes through the lying
        // vault.
        read().await.context("the true certificate")?;

        // The attacker's own certificate, which is consistent and signed by all of its approvers.
        tell(Arc::new(|found| {
            let body = &found.certificate.body;
            let lasts = (body.not_before, body.not_after);
            found.certificate = certificate_of(lasts, |role, slot| key(seed(role, slot) + 100), 2);
        }));

        let refused = read().await.err().context("a rogue certificate")?;
        let source = match &refused {
            CertificatesError::Certificate { source, .. } => Some(source),
            _ => None,
        };

        // Untrusted approvers must be the only reason for the refusal.
        ensure!(
            matches!(source, Some(CertificateError::NotTrusted { .. })),
            "{refused}"
        );

        // The attacker replaces one approver. Only that approver's signature is valid for the new
        // body.
        tell(Arc::new(|found| {
            let body = &mut found.certificate.body;
            let thief = key(200);
            body.legal_review.members[2].identity = IdentityKey::of(&thief);
            let signature = body.sign(&thief);
            found.certificate.signatures[5].signature = signature;
        }));

        let refused = read().await.err().context("a rogue member")?;
        ensure!(
            matches!(refused, CertificatesError::Certificate { .. }),
            "{refused}"
        );

        // The attacker replaces only one key period's public key, and keeps the real signatures.
        tell(Arc::new(|found| {
            let fresh = DecapsulationKey::generate(&mut rand::rng()).1;
            found.certificate.body.workflow.members[0].periods[0] = fresh;
        }));

        let refused = read().await.err().context("a rogue period key")?;
        ensure!(
            matches!(refused, CertificatesError::Certificate { .. }),
            "{refused}"
        );

        // The certificate is genuine, but the claimed leaf under the checkpoint is a different one.
        tell(Arc::new(|found| found.leaf_index += 1));
        let refused = read().await.err().context("another leaf")?;
        ensure!(
            matches!(refused, CertificatesError::Checkpoint(_)),
            "{refused}"
        );
        Ok(())
    })
    .await
}

/// Returns the intruder's key offer, which is valid in every respect except the signer's identity.
fn stranger_offer(draft: Digest, call: &CallForKeys, identity: &SigningKey) -> OfferKeys {
    let planned = &call.legal_review.members[2];
    let fresh = || DecapsulationKey::generate(&mut rand::rng()).1;
    let member = Member {
        slot: planned.slot,
        organisation: planned.organisation.clone(),
        name: planned.name.clone(),
        identity: planned.identity,
        reviewers: vec![IdentityKey::of(&key(201))],
        documents: fresh(),
        periods: call.periods.iter().map(|_| fresh()).collect(),
    };
    OfferKeys {
        shard: call.shard,
        offer: KeyOffer::sign(draft, Role::LegalReview, member, identity),
    }
}

/// A rogue operator calls for keys with an approver of their own in the committee, and that
/// approver offers keys and signs. No real approver signs, so the draft never becomes a
/// certificate.
#[tokio::test(flavor = "multi_thread")]
async fn members_sign_no_certificate_with_a_stranger_among_them() -> anyhow::Result<()> {
    story(async |cluster| {
        let operator = cluster.stage.operator().map_err(failed)?;
        let profile = cluster.stage.profile(OPERATOR).map_err(failed)?;
        let america: Jurisdiction = "US".parse()?;
        let shard = ShardId::home(america);
        let trust = profile.trust_of(america).map_err(failed)?;
        let day = |seconds: u64| Timestamp::from_seconds(seconds / 86_400 * 86_400);
        let tomorrow = day(bailiwick_client::now().seconds() + 86_400);
        let call = |key: u8| {
            plan(
                &trust,
                tomorrow,
                2,
                bailiwick_envelope::schedule::DAY * 30,
                CommandKey([key; 16]),
            )
            .map_err(failed)
        };

        // The rogue plan has five real approvers and an intruder. All of them offer keys, because
        // the real ones do not yet know who else takes part.
        let (tls, _) = cluster.stranger(PeerRole::ApproverLegalReview, "legal-9")?;
        let stranger = cluster.as_peer(tls);
        let identity = key(200);
        let mut rogue = call(1)?;
        rogue.legal_review.members[2].name = name("legal-9");
        rogue.legal_review.members[2].identity = IdentityKey::of(&identity);

        let draft = operator.call_for_keys(rogue.clone()).await?;
        let offer = stranger_offer(draft, &rogue, &identity);
        let _: Accepted = stranger
            .call(Some(shard), Procedure::OfferKeys, &offer)
            .await?;

        let body = eventually("the rogue certificate's body", PATIENCE, || async {
            let found = operator
                .certificates(america)
                .await?
                .drafts
                .into_iter()
                .find(|found| found.draft == draft);
            Ok(found.and_then(|found| found.body))
        })
        .await?;
        let signature = MemberSignature {
            role: Role::LegalReview,
            slot: Slot::new(3)?,
            signature: body.sign(&identity),
        };

        let certificate = body.id();
        let signing = SignCertificate {
            shard,
            certificate,
            signature,
        };
        let _: Accepted = stranger
            .call(Some(shard), Procedure::SignCertificate, &signing)
            .await?;

        // Control: a later call for the real committee yields a certificate promptly.
        operator.call_for_keys(call(2)?).await?;
        let read = eventually("the true committee's certificate", PATIENCE, || async {
            let read = operator.certificates(america).await?;
            let begins = |found: &LoggedCertificate| found.certificate.body.not_before == tomorrow;
            Ok(read.valid.iter().any(begins).then_some(read))
        })
        .await?;

        tokio::time::sleep(NOTHING).await;
        let strangers = |found: &LoggedCertificate| found.certificate.body == body;
        ensure!(!read.valid.iter().any(strangers), "it is no certificate");

        let signed = operator
            .certificates(america)
            .await?
            .drafts
            .into_iter()
            .find(|found| found.draft == draft)
            .context("the rogue draft still waits")?
            .signed;
        ensure!(
            signed == [(Role::LegalReview, Slot::new(3)?)],
            "nobody but the stranger signed: {signed:?}"
        );
        Ok(())
    })
    .await
}
