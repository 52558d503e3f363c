//! Builds the observations that the tests assess.

use bailiwick_api::services::{
    ConnectedService, JurisdictionNeeds, JurisdictionReport, ServiceReport,
};
use bailiwick_envelope::key_check::{CertificateKeys, Holding, KeyCheck};
use bailiwick_envelope::{IdentityKey, SigningKey, sha256};
use bailiwick_health::{Approver, Committee, Observation, Sighting, StoredPeriod};
use bailiwick_types::{
    CertificateId, Digest, Jurisdiction, PeerRole, Role, Slot, Threshold, Timestamp,
};

pub(crate) const NOW: Timestamp = Timestamp(1 << 50);
pub(crate) const CERTIFICATE: CertificateId = CertificateId([255; 32]);

pub(crate) fn france() -> Jurisdiction {
    "FR".parse().unwrap()
}

pub(crate) fn key_of(name: &str) -> SigningKey {
    SigningKey::from_bytes(&sha256(name.as_bytes()).0)
}

pub(crate) fn committee(role: Role, needed: u8, names: &[&str]) -> Committee {
    let approver = |(slot, name): (u8, &&str)| Approver {
        slot: Slot::new(slot).unwrap(),
        name: name.parse().unwrap(),
        identity: IdentityKey::of(&key_of(name)),
    };
    let members = (1..).zip(names).map(approver).collect();
    Committee {
        role,
        needed,
        members,
    }
}

pub(crate) fn service(role: PeerRole, name: &str) -> Sighting {
    let mut report = ServiceReport::default();
    report.jurisdictions = vec![JurisdictionReport::new(france(), Digest([1; 32]))];
    let report = (role != PeerRole::Vault).then_some(report);
    Sighting {
        clock_offset_ms: Some(0),
        ..ConnectedService::new(role, name.parse().unwrap(), report).into()
    }
}

pub(crate) fn approver(role: Role, name: &str, certificates: Vec<CertificateKeys>) -> Sighting {
    let mut check = KeyCheck::new(france(), NOW, false, certificates);
    check.sign(&[], &key_of(name));
    Sighting {
        key_check: Some(check),
        ..service(PeerRole::approver(role), name)
    }
}

/// Returns a sound jurisdiction with committees of 2 of 3, and records in one key period.
pub(crate) fn sound() -> Observation {
    let mut observation = Observation::new(JurisdictionNeeds::new(france(), Timestamp(1 << 51)));
    for (role, names) in Role::ALL
        .into_iter()
        .zip([["w1", "w2", "w3"], ["l1", "l2", "l3"]])
    {
        observation.committees.push(committee(role, 2, &names));
        let keys = CertificateKeys::new(CERTIFICATE, [Holding::Held]);
        let seen = names.map(|name| approver(role, name, vec![keys]));
        observation.sightings.extend(seen);
    }

    for (role, name, expected) in [
        (PeerRole::Edge, "edge", &mut observation.needs.edges),
        (PeerRole::Intake, "desk", &mut observation.desks),
        (PeerRole::Vault, "vault", &mut observation.vaults),
    ] {
        expected.push(name.parse().unwrap());
        observation.sightings.push(service(role, name));
    }

    observation.periods.push(StoredPeriod {
        certificate: CERTIFICATE,
        index: 0,
        thresholds: [Threshold::new(2, 3).unwrap(); 2],
    });
    observation
}
