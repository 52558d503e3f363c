//! Finds the approvers whose shares open one record, even if others sent wrong shares
//! (docs/explanation/cryptography.md section 9).
//!
//! It tries pairs of quorums, one from each committee, among the approvers that answered. There are
//! at most 35 x 35 pairs, and the last successful pair is tried first. For each pair it derives the
//! key, decrypts, and accepts the result only if it matches alpha, the commitment to the plaintext.
//! Quorums that give the same shares are tried only once, so honest answers need a single try.

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::details::SealedDetails;
use bailiwick_envelope::release::RecordValues;
use bailiwick_envelope::search::SearchValue;
use bailiwick_types::{Digest, Role, Slot, SlotMask, Threshold};
use subtle::ConstantTimeEq;
use zeroize::Zeroizing;

use crate::accounts::open_account;
use crate::opening::{OpeningError, SelectedRecord};
use crate::prf::RecordKdf;
use crate::sealing::{RHO, decrypt, record_info};

/// All of one committee's shares for a record in canonical order, 32 bytes each.
pub(crate) type RoleValues = Zeroizing<Vec<u8>>;

/// The shares that one committee's approvers have sent for one record.
pub(crate) struct CommitteeShares<'a> {
    threshold: Threshold,
    sets: Vec<SlotMask>,
    /// The well-formed answers: those with exactly one share for each session key that the approver
    /// has.
    answers: Vec<(Slot, &'a RecordValues)>,
}

impl<'a> CommitteeShares<'a> {
    pub(crate) fn new(
        threshold: Threshold,
        answers: impl Iterator<Item = (Slot, &'a RecordValues)>,
    ) -> Self {
        let sets = threshold.holder_sets();
        let whole = |(slot, values): &(Slot, &RecordValues)| {
            let own_sets = sets.iter().copied().filter(|set| set.contains(*slot));
            values.values.iter().map(|(set, _)| *set).eq(own_sets)
        };
        let answers = answers.filter(whole).collect();
        Self {
            threshold,
            sets,
            answers,
        }
    }

    pub(crate) fn check_enough(&self, index: u32, role: Role) -> Result<(), OpeningError> {
        // The cast is safe, because a committee has at most seven slots.
        let have = self.answers.len() as u8;
        let need = self.threshold.needed();
        if have >= need {
            return Ok(());
        }
        Err(OpeningError::NotEnough {
            index,
            role,
            have,
            need,
        })
    }

    pub(crate) fn all_answered(&self) -> bool {
        self.answers.len() == usize::from(self.threshold.members())
    }

    /// Returns whether an approver's answer differs anywhere from the shares that opened the
    /// record.
    pub(crate) fn contradicts(&self, answer: &RecordValues, slot: Slot, good: &RoleValues) -> bool {
        let own_shares = self
            .sets
            .iter()
            .zip(good.as_chunks::<32>().0)
            .filter(|(set, _)| set.contains(slot));
        let given = answer.values.iter().map(|(set, value)| (set, value));
        !own_shares.eq(given)
    }

    /// Returns the distinct lists of shares that quorums of the answering approvers give, starting
    /// with the quorum `first`.
    fn candidate_share_lists(&self, first: Option<SlotMask>) -> Vec<(SlotMask, RoleValues)> {
        let answered: SlotMask = self.answers.iter().map(|(slot, _)| *slot).collect();
        let subset =
            |mask: &SlotMask| mask.count() == self.threshold.needed() && mask.0 & !answered.0 == 0;
        let all = (1..=answered.0).map(SlotMask).filter(subset);
        let mut candidates: Vec<(SlotMask, RoleValues)> = Vec::new();
        for mask in first.filter(subset).into_iter().chain(all) {
            let values = self.shares_from_subset(mask);
            if !candidates.iter().any(|(_, seen)| *seen == values) {
                candidates.push((mask, values));
            }
        }
        candidates
    }

    /// Returns the distinct lists of shares that quorums of the answering approvers give. Each
    /// share comes with the set of approvers that can compute it.
    pub(crate) fn all_values(&self, role: Role) -> Vec<Vec<SearchValue>> {
        let to_values = |(_, values): (SlotMask, RoleValues)| {
            let values = values.as_chunks::<32>().0.iter().copied();
            self.sets
                .iter()
                .copied()
                .zip(values)
                .map(|(set, value)| (role, set, value))
                .collect()
        };
        self.candidate_share_lists(None)
            .into_iter()
            .map(to_values)
            .collect()
    }

    /// Collects one share for each of the committee's session keys, from the lowest slot in
    /// `subset` that has that key.
    fn shares_from_subset(&self, subset: SlotMask) -> RoleValues {
        let mut values = Zeroizing::new(Vec::with_capacity(32 * self.sets.len()));
        for set in &self.sets {
            let chosen = SlotMask(set.0 & subset.0);
            let (_, value) = self
                .answers
                .iter()
                .find(|(slot, _)| chosen.contains(*slot))
                .and_then(|(_, answer)| answer.values.iter().find(|(given, _)| given == set))
                .expect("any t slots meet every set, and answers are whole");
            values.extend_from_slice(value);
        }
        values
    }
}

/// The quorums of approvers and the shares that opened a record.
pub(crate) struct WorkingShares {
    /// The quorum of each committee whose shares opened the record, workflow first.
    pub(crate) subsets: [SlotMask; 2],
    /// Each committee's shares that opened the record, workflow first.
    pub(crate) values: [RoleValues; 2],
    /// The decrypted bytes: the blinding value rho, followed by the padded plaintext.
    pub(crate) opened: Zeroizing<Vec<u8>>,
    /// The account id, if the record has a genuine one.
    pub(crate) account: Option<String>,
}

/// An attempt to find a combination of approvers' shares that opens one record.
pub(crate) struct Search<'a> {
    pub(crate) x: Digest,
    pub(crate) record: &'a SelectedRecord,
}

impl Search<'_> {
    /// Returns the combination of shares that opens the record, if any, and the number of pairs of
    /// quorums tried.
    pub(crate) fn run(
        &self,
        workflow: &CommitteeShares<'_>,
        legal_review: &CommitteeShares<'_>,
        first: Option<[SlotMask; 2]>,
    ) -> (Option<WorkingShares>, u64) {
        let kdf = RecordKdf::new(&self.record.label.sid.0);
        let mut lefts = workflow.candidate_share_lists(first.map(|pair| pair[0]));
        let mut rights = legal_review.candidate_share_lists(first.map(|pair| pair[1]));
        let mut tried = 0;

        // Reserve room for both roles' values. Reallocating would leave a copy in memory.
        let sets = workflow.sets.len() + legal_review.sets.len();
        let mut values = Zeroizing::new(Vec::with_capacity(32 * sets));
        for (left_subset, left) in &mut lefts {
            for (right_subset, right) in &mut rights {
                tried += 1;
                values.clear();
                values.extend_from_slice(left);
                values.extend_from_slice(right);

                let key = kdf.key(&values, &record_info(&self.x));
                if let Some(opened) = self.open_with(&key) {
                    let shares = WorkingShares {
                        subsets: [*left_subset, *right_subset],
                        values: [std::mem::take(left), std::mem::take(right)],
                        opened,
                        account: self
                            .details()
                            .and_then(|details| open_account(&key, &self.x, details.account)),
                    };
                    return (Some(shares), tried);
                }
            }
        }

        (None, tried)
    }

    fn details(&self) -> Option<SealedDetails<'_>> {
        SealedDetails::behind(self.record.label.category, &self.record.ciphertext)
    }

    /// Decrypts the record with `key`, and accepts the result only if it matches alpha, the
    /// commitment to the plaintext. The check is needed because AES-GCM does not commit to its key.
    pub(crate) fn open_with(&self, key: &[u8; 32]) -> Option<Zeroizing<Vec<u8>>> {
        let length = SealedRecord::ciphertext_length(self.record.label.category);
        let opened = decrypt(key, &self.x, self.record.ciphertext.get(..length)?)?;
        let (rho, padded) = opened.split_first_chunk::<RHO>()?;
        let alpha = self.record.label.alpha(rho, padded);
        bool::from(alpha.0.ct_eq(&self.record.alpha.0)).then_some(opened)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::SlotMask;

    use super::*;
    use crate::world::{World, by_hand, phone};

    /// Multiplies in GHASH's field, where bit 0 is the highest bit of the first byte (SP 800-38D
    /// section 6.3).
    fn field_multiply(x: u128, y: u128) -> u128 {
        let mut product = 0;
        let mut factor = y;
        for bit in (0..128).rev() {
            if x >> bit & 1 == 1 {
                product ^= factor;
            }
            let carry = factor & 1;
            factor = (factor >> 1) ^ (carry * (0xe1 << 120));
        }
        product
    }

    fn field_power(mut base: u128, mut exponent: u128) -> u128 {
        let mut product = 1 << 127;
        while exponent > 0 {
            if exponent & 1 == 1 {
                product = field_multiply(product, base);
            }
            base = field_multiply(base, base);
            exponent >>= 1;
        }
        product
    }

    fn field_elements(bytes: &[u8]) -> Vec<u128> {
        bytes
            .as_chunks::<16>()
            .0
            .iter()
            .map(|block| u128::from_be_bytes(*block))
            .collect()
    }

    /// An AES-GCM key for building tag collisions, using only the cipher itself. Encrypting zeros
    /// reveals the key stream `E(k, J0), E(k, J0 + 1), ..`, and the tags of two messages that
    /// differ in one block reveal a power of the hash key `H`.
    struct Cipher([u8; 32]);

    impl Cipher {
        fn authentication_tag(&self, x: &Digest, ciphertext: &[u8]) -> u128 {
            let stream = by_hand::encrypt(&self.0, x, &[0; 64]);
            let plain: Vec<u8> = ciphertext.iter().zip(&stream).map(|(a, b)| a ^ b).collect();
            let sealed = by_hand::encrypt(&self.0, x, &plain);
            assert_eq!(&sealed[..64], ciphertext);
            field_elements(&sealed[64..])[0]
        }

        /// Returns the change in the tag when the field element 1 is added to block `position` of a
        /// four-block ciphertext.
        fn tag_change(&self, x: &Digest, position: usize) -> u128 {
            let mut unit_block = [0; 64];
            unit_block[16 * position] = 0x80;
            self.authentication_tag(x, &[0; 64]) ^ self.authentication_tag(x, &unit_block)
        }
    }

    /// Attack: AES-GCM does not commit to its key, so an edge builds one ciphertext that decrypts
    /// under two keys. The plaintext would then depend on which members the recipient asks. The
    /// check of alpha accepts at most one of them.
    #[test]
    fn two_keys_one_ciphertext_rejected() {
        let mut world = World::new();
        let keys = by_hand::keys(&world);
        let header = by_hand::deal(&mut world, &keys, |_, _, _, key| key);
        let plaintext = phone(1, "33611111111").plaintext;
        let mut record = by_hand::seal(&header, &keys, &plaintext);
        let x = record.label.record_input(&record.alpha);
        let mut other_keys = keys.clone();
        other_keys.insert((Role::Workflow, SlotMask(0b011)), [0xee; 32]);

        let key_of = |keys| {
            let values = by_hand::all_values(&header, keys, &x);
            by_hand::record_key(&header.sid(), &values, &x)
        };
        let first = Cipher(key_of(&keys));
        let second = Cipher(key_of(&other_keys));

        // Block 0 is part of rho, which may have any value. Choose it so that both tags are equal.
        let mut body: [u8; 64] = record.ciphertext[..64].try_into().expect("rho and a phone");
        let gap = first.authentication_tag(&x, &body) ^ second.authentication_tag(&x, &body);
        let slope = first.tag_change(&x, 0) ^ second.tag_change(&x, 0);
        let fix = field_multiply(gap, field_power(slope, u128::MAX - 1));
        let changed = field_elements(&body)[0] ^ fix;
        body[..16].copy_from_slice(&changed.to_be_bytes());

        let tag = first.authentication_tag(&x, &body);
        assert_eq!(
            tag,
            second.authentication_tag(&x, &body),
            "one tag for two keys"
        );

        record.ciphertext = [&body[..], &tag.to_be_bytes()].concat();
        let opened = |cipher: &Cipher| by_hand::decrypt(&cipher.0, &x, &record.ciphertext);
        let first_reading = opened(&first).expect("opens");
        let two = opened(&second).expect("opens too");
        assert_ne!(first_reading, two);

        let search = Search { x, record: &record };
        assert!(search.open_with(&first.0).is_none() && search.open_with(&second.0).is_none());

        // If alpha commits to either plaintext, the other is rejected.
        for (kept, refused, reading) in [(&first, &second, &first_reading), (&second, &first, &two)]
        {
            let rho: [u8; 32] = reading[..32].try_into().expect("rho");
            let mut bound = record.clone();
            bound.alpha = bound.label.alpha(&rho, &reading[32..]);
            let search = Search { x, record: &bound };
            assert!(search.open_with(&kept.0).is_some());
            assert!(search.open_with(&refused.0).is_none());
        }
    }
}
