//! Ranks are stored, so every release must derive the same ones.

use bailiwick_client::normalise::RecordKey;
use bailiwick_envelope::rank::Rank;
use bailiwick_envelope::{HashTag, MacTag, hash, mac};
use bailiwick_types::{SubjectPseudonym, Timestamp};

#[test]
fn a_rank_is_derived_as_with_the_reference_hmac() {
    let key = [7; 32];
    let subject = SubjectPseudonym([9; 16]);
    for second in [0, 31, 59] {
        let time = Timestamp::from_seconds(1_800_000_000 + u64::from(second));
        let draw = |index: u8| {
            let mut input = hash(HashTag::Record, |e| {
                e.text("").text("rank").bytes(&subject.0).u32(30_000_000);
            });
            input.0[31] = index;
            mac(&key, MacTag::Record, &input.0)
        };

        let secret: Vec<u8> = (60..=70).flat_map(draw).collect();
        let secret = secret.try_into().expect("11 times 32 bytes");
        let [a, b, c, d, ..] = draw(second);
        let expected = Rank::new([1, 1], &secret, u32::from_be_bytes([a, b, c, d]), time);
        let derived = RecordKey::new(key).event_time(&subject, time).rank;
        assert_eq!(derived.as_bytes()[2..], expected.as_bytes()[2..]);
    }
}
