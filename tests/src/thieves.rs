//! Simulates a thief with stolen disks, who combines a vault's records and sessions with approvers'
//! private keys, and guesses any missing shares.
//!
//! Records are opened with the recipient's real code. Enough keys therefore do open them, so a test
//! that expects nothing to open is able to fail.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, ensure};
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_devcluster::layout::{EDGE, name};
use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::certificate::{
    KeyCertificate, MemberSignature, TrustRoster, TrustedCommittee, TrustedMember, TrustedReviewer,
    VerifiedCertificate, kid,
};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::release::{PartialBody, PartialPlace, RecordValues};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{Canonical, IdentityKey, SigningKey};
use bailiwick_keyholder::wrapping::{KeyFolder, MasterSource, Wrapping};
use bailiwick_release_checks::{JurisdictionTrust, TrustFile};
use bailiwick_shard::query;
use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions, StoreView};
use bailiwick_threshold::{
    DecapsulationKey, OpeningError, SelectedRecord, open_part, open_partial, open_records,
    seal_partial,
};
use bailiwick_types::store::ReadStore;
use bailiwick_types::{
    Digest, Jurisdiction, KeyId, RequestId, Role, SessionId, ShardId, Slot, SlotMask,
};

use crate::files;

/// The private keys found on each approver's disk, by committee and slot.
pub type Keys = BTreeMap<(Role, u8), Vec<[u8; 32]>>;

/// The shares that stolen keys yield, by record index, committee and holder set.
pub type Known = BTreeMap<(u32, Role, SlotMask), [u8; 32]>;

/// The copy of one shard on a stolen disk.
pub struct StolenShard {
    /// The shard's id.
    pub shard: ShardId,
    /// The number of records in the shard.
    pub records: u64,
    /// The selection of every request, approved or not, because a clerk can enter a request at any
    /// time.
    pub loot: Vec<Loot>,
}

/// A request's selection as read from a stolen disk. These are the records that the thief tries to
/// open.
pub struct Loot {
    /// The request's jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request's id.
    pub request: RequestId,
    /// The selected records that are still on the disk.
    pub records: Vec<SelectedRecord>,
    /// The sessions that sealed these records.
    pub sessions: BTreeMap<SessionId, SessionHeader>,
    selection: Selection,
    certificates: Vec<VerifiedCertificate>,
    edge_key: IdentityKey,
}

/// Reads every shard, with all its requests, from a vault's data folder. The vault must be stopped,
/// or the folder must be a copy.
///
/// # Errors
/// Fails if the folder is not a vault's, or the trust file lacks one of its jurisdictions.
pub fn steal(data: &Path, trust: &Path) -> anyhow::Result<Vec<StolenShard>> {
    let trust = TrustFile::parse(&std::fs::read_to_string(trust)?)?;
    let mut stolen = Vec::new();
    for entry in std::fs::read_dir(data.join("groups"))? {
        let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(entry?.path()));
        let store = RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default())?;
        let view = store.read();

        // The directory group has no shard.
        let Some(info) = query::shard_info(&view)? else {
            continue;
        };

        let now = bailiwick_client::now();
        let (requests, more) = query::requests(&view, None, 100, false, now)?;
        ensure!(!more, "all requests are read");

        let jurisdiction = info.shard.jurisdiction;
        let trust = trust.jurisdiction(jurisdiction).context("its trust")?;
        let ciphertexts = ciphertexts(&view)?;
        let loot = requests
            .into_iter()
            .map(|found| Loot::read(&view, &ciphertexts, trust, jurisdiction, found.selection));
        stolen.push(StolenShard {
            shard: info.shard,
            records: info.records,
            loot: loot.collect::<Result<_, _>>()?,
        });
    }

    Ok(stolen)
}

/// Scans all tables for records, and returns their ciphertexts by commitment.
fn ciphertexts(store: &StoreView) -> anyhow::Result<BTreeMap<Digest, Vec<u8>>> {
    let mut found = BTreeMap::new();
    for table in store.tables()? {
        let mut from = Bound::Unbounded;
        let mut last: Vec<u8>;
        loop {
            let rows = store.scan(table, (from, Bound::Unbounded), 1000)?;
            for (_, value) in &rows {
                if let Ok(record) = SealedRecord::from_row(value) {
                    found
                        .entry(record.alpha)
                        .or_insert(record.sealed().to_vec());
                }
            }

            match rows.last() {
                Some((key, _)) => last = key.clone(),
                None => break,
            }

            from = Bound::Excluded(&last[..]);
        }
    }

    Ok(found)
}

/// Returns the private keys for one jurisdiction that an approver's data folder, or a copy of it,
/// contains: unencrypted ones, and those that `master` unwraps.
///
/// # Errors
/// Fails if the folder cannot be read, or has no record of being wrapped by this master key.
pub fn private_keys(
    data: &Path,
    of: Jurisdiction,
    master: Option<&MasterSource>,
) -> anyhow::Result<Vec<[u8; 32]>> {
    let wrapping = master
        .map(|master| Wrapping::open(data, master, &mut rand::rng()))
        .transpose()?;
    let wrapped = KeyFolder::new(data, of);

    let mut found = Vec::new();
    for path in files(&data.join(of.as_str()))? {
        let kind = path.extension().unwrap_or_default();
        if kind != "keys" && kind != "certificate" {
            continue;
        }

        // A running approver may create and delete files at any time.
        let bytes = std::fs::read(&path).unwrap_or_default();
        if kind == "keys" {
            // A draft's file is a plain list of 32-byte seeds only if it is not wrapped.
            if let (seeds, []) = bytes.as_chunks::<32>() {
                found.extend_from_slice(seeds);
            }
        } else if let Some(wrapping) = &wrapping {
            let body = KeyCertificate::from_bytes(&bytes)?.body;
            let id = body.id();
            for period in 0..body.periods.len() as u16 {
                // Skip keys that cannot be unwrapped.
                let seed = wrapped.read(wrapping, Digest(kid(&id, period).0));
                if let Ok(Some(seed)) = seed {
                    found.push(*seed);
                }
            }
        }
    }

    // Erased keys have been overwritten with zeros.
    found.retain(|seed| *seed != [0; 32]);
    Ok(found)
}

impl Loot {
    fn read(
        view: &StoreView,
        ciphertexts: &BTreeMap<Digest, Vec<u8>>,
        trust: &JurisdictionTrust,
        jurisdiction: Jurisdiction,
        selection: Selection,
    ) -> anyhow::Result<Self> {
        let request = selection.request;
        let page = query::evidence(view, request, 0, 1000)?.context("the selection's evidence")?;
        let sessions: BTreeMap<_, _> = page
            .sessions
            .into_iter()
            .map(|header| (header.id(), header))
            .collect();

        let mut records = Vec::new();
        for record in page.records {
            let ciphertext = ciphertexts.get(&record.alpha);
            records.push(SelectedRecord {
                index: record.index,
                kid: sessions[&record.label.sid].body.kid,
                ciphertext: ciphertext.context("a ciphertext")?.clone(),
                label: record.label,
                alpha: record.alpha,
            });
        }

        let mut certificates = Vec::new();
        for logged in query::certificates(view)? {
            let certificate = logged.certificate.verify(trust.roster())?;
            let is_needed = records
                .iter()
                .any(|record: &SelectedRecord| certificate.period_of(&record.kid).is_some());
            if is_needed {
                certificates.push(certificate);
            }
        }

        Ok(Self {
            jurisdiction,
            request,
            records,
            selection,
            sessions,
            certificates,
            edge_key: *trust.edge(&name(EDGE)).context("the edge's key")?,
        })
    }

    fn certificate(&self, kid: &KeyId) -> anyhow::Result<&VerifiedCertificate> {
        self.certificates
            .iter()
            .find(|certificate| certificate.period_of(kid).is_some())
            .context("a period's certificate")
    }

    /// Computes all shares that `keys` yield, by trying each of an approver's keys on each of its
    /// session parts.
    ///
    /// # Errors
    /// Fails if a session on the disk was not signed by the trusted edge.
    pub fn derive(&self, keys: &Keys) -> anyhow::Result<Known> {
        let mut known = Known::new();
        for (sid, header) in &self.sessions {
            let certificate = self.certificate(&header.body.kid)?;
            let body = certificate.body();
            let workflow = body.workflow.threshold;
            let legal = body.legal_review.threshold;
            let header = header.clone().verify(&self.edge_key, workflow, legal)?;
            for ((role, number), seeds) in keys {
                let slot = Slot::new(*number)?;
                let Some(mut part) = seeds.iter().find_map(|seed| {
                    let key = DecapsulationKey::from_bytes(seed);
                    open_part(&header, certificate, *role, slot, &key).ok()
                }) else {
                    continue;
                };

                let all = self
                    .records
                    .iter()
                    .filter(|record| record.label.sid == *sid);
                for record in all {
                    let x = record.label.record_input(&record.alpha);
                    for values in part.values(record.label.block, &[(record.index, x)]) {
                        for (set, value) in &values.values {
                            known.insert((record.index, *role, *set), *value);
                        }
                    }
                }
            }
        }

        Ok(known)
    }

    /// Tries to open the records with forged partials, in which `value` supplies the share for each
    /// record, committee and holder set. An approver's partial omits a record if `value` lacks one
    /// of that approver's holder sets.
    ///
    /// # Errors
    /// The outer error means that the simulation itself failed. The inner result has the opened
    /// values, or the reason why nothing opened.
    pub fn open(
        &self,
        value: impl Fn(u32, Role, SlotMask) -> Option<[u8; 32]>,
    ) -> anyhow::Result<Result<Vec<String>, OpeningError>> {
        let thief = DecapsulationKey::generate(&mut rand::rng());
        let mut masked = BTreeMap::new();
        let mut partials = Vec::new();
        let periods: BTreeSet<KeyId> = self.records.iter().map(|record| record.kid).collect();
        for kid in periods {
            let (certificate, identities) = mask(self.certificate(&kid)?)?;
            for ((role, slot), key) in &identities {
                let own: Vec<_> = certificate
                    .body()
                    .committee(*role)
                    .threshold
                    .holder_sets()
                    .into_iter()
                    .filter(|set| set.contains(*slot))
                    .collect();
                let records = self
                    .records
                    .iter()
                    .filter(|record| record.kid == kid)
                    .filter_map(|record| {
                        let index = record.index;
                        let values = own
                            .iter()
                            .map(|set| Some((*set, value(index, *role, *set)?)));

                        Some(RecordValues {
                            index,
                            values: values.collect::<Option<Vec<_>>>()?,
                        })
                    });

                let place = PartialPlace {
                    request: self.request,
                    leaf_index: 0,
                    kid,
                    role: *role,
                    slot: *slot,
                    chunk: 0,
                };
                let body = PartialBody {
                    place,
                    selection: self.selection.id(),
                    roster: 0,
                    records: records.collect(),
                };
                let sealed = seal_partial(&mut rand::rng(), &thief.1, &body, key)?;
                partials.push(open_partial(&thief.0, &sealed, &IdentityKey::of(key))?);
            }

            masked.insert(kid, certificate);
        }

        let certificates = masked.iter().map(|(kid, mask)| (*kid, mask)).collect();
        let opened = open_records(
            &certificates,
            self.request,
            &self.selection,
            &self.records,
            &partials,
        );
        Ok(opened.map(|opening| disclosed(&opening).into_iter().map(|r| r.value).collect()))
    }

    /// Opens all records with `keys`, and returns their values.
    ///
    /// # Errors
    /// Fails if the keys do not open every record.
    pub fn opens(&self, keys: &Keys) -> anyhow::Result<Vec<String>> {
        let known = self.derive(keys)?;
        let opened = self
            .open(|index, role, set| known.get(&(index, role, set)).copied())?
            .context("the keys open nothing")?;
        let some = opened.len();
        let all = self.records.len();
        ensure!(some == all, "the keys open {some} of {all} records");
        Ok(opened)
    }

    /// Checks that no record opens with the shares that `keys` yield, even if the missing shares
    /// are guessed. Returns the number of known shares.
    ///
    /// # Errors
    /// Fails if a record opens.
    pub fn opens_nothing(&self, keys: &Keys) -> anyhow::Result<usize> {
        let known = self.derive(keys)?;
        let opened = self.open(|index, role, set| known.get(&(index, role, set)).copied())?;
        ensure!(
            matches!(opened, Err(OpeningError::NotEnough { .. })),
            "what the stolen keys say is not enough: {opened:?}"
        );

        for guess in guesses(&known) {
            let opened = self.open(|index, role, set| {
                Some(known.get(&(index, role, set)).copied().unwrap_or(guess))
            })?;
            ensure!(
                matches!(opened, Err(OpeningError::EdgeFaultOrTooManyLiars { .. })),
                "a guess opens nothing: {opened:?}"
            );
        }

        Ok(known.len())
    }
}

/// Returns the guesses for a missing share: all zeros, all ones, a random value, every known share,
/// and their XOR. The known shares would reveal a key that is used twice, or keys that differ only
/// in name.
fn guesses(known: &Known) -> Vec<[u8; 32]> {
    let mut guesses: Vec<[u8; 32]> = vec![[0; 32], [0xff; 32], rand::random()];
    guesses.extend(known.values());
    let mut all = [0; 32];
    for value in known.values() {
        all.iter_mut()
            .zip(value)
            .for_each(|(sum, byte)| *sum ^= byte);
    }
    guesses.push(all);
    guesses
}

/// A forged key certificate, and the signing key of each approver in it.
type Masks = (VerifiedCertificate, BTreeMap<(Role, Slot), SigningKey>);

/// Forges a key certificate for the same committees, in which the thief holds every approver's
/// identity key. The thief can then sign any partial in any approver's name.
fn mask(certificate: &VerifiedCertificate) -> anyhow::Result<Masks> {
    let mut keys = BTreeMap::new();
    let mut body = certificate.body().clone();
    let mut rosters = Vec::new();
    for role in Role::ALL {
        let committee = match role {
            Role::Workflow => &mut body.workflow,
            Role::LegalReview => &mut body.legal_review,
        };

        let mut members = Vec::new();
        for member in &mut committee.members {
            let key = SigningKey::from_bytes(&rand::random());
            member.identity = IdentityKey::of(&key);
            keys.insert((role, member.slot), key);

            let reviewers = member.reviewers.iter().map(|key| TrustedReviewer {
                person: name("nobody"),
                key: *key,
            });
            members.push(TrustedMember {
                slot: member.slot,
                name: member.name.clone(),
                organisation: member.organisation.clone(),
                identity: member.identity,
                reviewers: reviewers.collect(),
            });
        }

        let needed = committee.threshold.needed();
        rosters.push(TrustedCommittee { needed, members });
    }

    let signatures = keys.iter().map(|((role, slot), key)| MemberSignature {
        role: *role,
        slot: *slot,
        signature: body.sign(key),
    });
    let certificate = KeyCertificate {
        signatures: signatures.collect(),
        body,
    };

    let legal_review = rosters.pop().context("two committees")?;
    let workflow = rosters.pop().context("two committees")?;
    let roster = TrustRoster {
        workflow,
        legal_review,
    };
    Ok((certificate.verify(&roster)?, keys))
}
