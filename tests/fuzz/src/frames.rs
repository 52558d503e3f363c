//! Cuts a stream of bytes into messages: into the frames of a connection between two services, and
//! into the records of a log shipper's body, as the edge does.

#[allow(dead_code, unreachable_pub, unexpected_cfgs, reason = "a part is used")]
#[path = "../../../crates/net/transport/src/frame.rs"]
pub(crate) mod frame;
#[allow(dead_code, unreachable_pub, reason = "a part is used")]
#[path = "../../../crates/net/transport/src/limits.rs"]
pub(crate) mod limits;
#[path = "../../../crates/records/edge/src/ingest/split.rs"]
mod split;
#[allow(dead_code, unexpected_cfgs, reason = "a part is used")]
#[path = "../../../crates/net/transport/src/wire.rs"]
mod wire;

use std::time::Duration;

use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_client::normalise::{Rules, parse_record};
use bailiwick_types::Timestamp;
use bytes::BytesMut;

use frame::{Hello, Kind};
use limits::FRAME_BYTES;

/// Returns whether the input is a sequence of valid frames or of valid records.
pub fn accepts(input: &[u8]) -> bool {
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_time().build().expect("a runtime");
    !input.is_empty() && (runtime.block_on(has_frames(input)) || has_records(input))
}

/// Checks that both readers of frames agree, and that each frame is written as it was read.
async fn has_frames(input: &[u8]) -> bool {
    let mut reader = wire::FrameReader::new(input);
    let mut buffer = BytesMut::from(input);
    let mut written = BytesMut::new();
    let mut is_valid = true;
    loop {
        let frame = reader.next(FRAME_BYTES, Duration::from_mins(1)).await.ok();
        let decoded = frame::decode(&mut buffer, FRAME_BYTES).ok().flatten();
        assert_eq!(frame, decoded);

        let Some(frame) = frame else { break };
        frame.encode_whole(&mut written);
        is_valid &= match frame.kind {
            Kind::Hello => Hello::decode(&frame).is_ok(),
            Kind::Error => frame::call_error(&frame.payload).is_ok(),
            _ => true,
        };
    }

    assert!(input.starts_with(&written));
    is_valid && written == input
}

/// Checks that the quick reader of usual records agrees with the general one.
fn has_records(body: &[u8]) -> bool {
    let mut rules = Rules::default();
    rules.ranges.allow_documentation = true;
    rules.served = ["DE".parse().expect("a jurisdiction")].into();

    let now = Timestamp::parse_rfc3339("2026-12-22T12:00:00Z").expect("a time");
    let mut is_valid = true;
    let split = split::split(body, 1000, |piece| {
        let general = parse_record(piece.text).map(RecordText::from);
        if let (Some(usual), Ok(general)) = (&piece.record, &general) {
            let validate = |text: &RecordText<'_>| {
                let (id, record) = text.validate(&rules, now).ok()?;
                Some((id, record.custody, record.to_input()))
            };
            assert!(validate(usual) == validate(general), "the readers differ");
        }

        is_valid &= general.is_ok();
    });
    split.is_ok() && is_valid
}
