//! The format of the frames that are sent over a connection.
//!
//! The payloads' formats are defined by this crate's users. Integers are big-endian.
//!
//! ```text
//!  0        4      5           7        15            19
//!  | length | kind | operation | stream | deadline_ms | payload ... |
//!  | u32    | u8   | u16       | u64    | u32         | length - 15 |
//!
//!  kind      operation  stream        deadline_ms  payload
//!  1 hello   oldest     0             0            protocol u16 | 0, or 1 and cluster [16]
//!  2 call    its code   caller's id   above 0      request
//!  3 reply   0          caller's id   0            reply
//!  4 error   0          id, or 0      0            class u8 | code u16 | message
//!  5 open    its code   caller's id   0            header
//!  6 data    0          stream's id   0            one message
//!  7 end     0          stream's id   0            empty: no more data from this side
//!  8 credit  0          stream's id   0            bytes u32; on stream 0 a sign of life
//!  9 reset   0          id, or 0      0            empty: given up; on 0: takes no new calls
//! ```
//! The client's hello gives the range of protocol versions that it supports. `protocol` is the
//! newest and `oldest` the oldest, where 0 means that it supports only `protocol`. The server
//! answers with the newest version that both support, which the connection then uses.
//!
//! The client assigns ids from 1 upward, and never reuses one on a connection. A frame longer than
//! [`FRAME_BYTES`] closes the connection before its payload is read.

use bailiwick_types::ClusterId;
use bytes::{Buf, BufMut, Bytes, BytesMut};

use crate::error::CallError;
#[cfg(feature = "full")]
use crate::error::Refusal;
#[cfg(feature = "full")]
use crate::limits::REFUSAL_BYTES;
use crate::limits::{FRAME_BYTES, HEADER_BYTES, HELLO_BYTES};

/// The newest protocol version that this release supports.
pub const PROTOCOL: u16 = 2;
/// The oldest protocol version that this release supports. Release 1.7.0 speaks it, and runs beside
/// this one during a rolling upgrade.
pub const OLDEST_PROTOCOL: u16 = 1;

/// The type of a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Kind {
    /// The first frame from each side, with its protocol versions and cluster.
    Hello = 1,
    /// A request that expects one reply.
    Call = 2,
    /// The reply to a call.
    Reply = 3,
    /// A call or stream failed.
    Error = 4,
    /// Opens a stream.
    Open = 5,
    /// One message of a stream.
    Data = 6,
    /// The sender has finished sending on a stream.
    End = 7,
    /// Flow control: the receiver has room for more bytes on a stream. On stream 0 it is a
    /// keepalive.
    Credit = 8,
    /// Aborts a stream. On stream 0 it means that the server takes no new calls.
    Reset = 9,
}

impl Kind {
    fn from_code(code: u8) -> Option<Self> {
        Some(match code {
            1 => Self::Hello,
            2 => Self::Call,
            3 => Self::Reply,
            4 => Self::Error,
            5 => Self::Open,
            6 => Self::Data,
            7 => Self::End,
            8 => Self::Credit,
            9 => Self::Reset,
            _ => return None,
        })
    }
}

/// One protocol message on a connection: a header and a payload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The frame's type.
    pub kind: Kind,
    /// The operation's code in `Call` and `Open` frames, the oldest protocol version in a `Hello`,
    /// and otherwise 0.
    pub operation: u16,
    /// The id of the call or stream, or 0 for the connection itself.
    pub stream: u64,
    /// A call's deadline in milliseconds from its arrival. It is 0 in other frames.
    pub deadline_ms: u32,
    /// The payload.
    pub payload: Bytes,
}

impl Frame {
    /// Creates a frame whose operation and deadline are 0.
    pub fn new(kind: Kind, stream: u64, payload: Bytes) -> Self {
        Self {
            kind,
            operation: 0,
            stream,
            deadline_ms: 0,
            payload,
        }
    }

    pub(crate) fn credit(stream: u64, bytes: u32) -> Self {
        Self::new(
            Kind::Credit,
            stream,
            Bytes::copy_from_slice(&bytes.to_be_bytes()),
        )
    }

    /// Returns the length and header of this frame, if `further_bytes` more follow its payload.
    pub(crate) fn header(&self, further_bytes: usize) -> [u8; 4 + HEADER_BYTES] {
        let length = u32::try_from(HEADER_BYTES + self.payload.len() + further_bytes)
            .expect("payloads are checked against MESSAGE_BYTES when they enter");
        let mut header = [0; 4 + HEADER_BYTES];
        let mut fields = &mut header[..];
        fields.put_u32(length);
        fields.put_u8(self.kind as u8);
        fields.put_u16(self.operation);
        fields.put_u64(self.stream);
        fields.put_u32(self.deadline_ms);
        header
    }

    /// Writes length and header, without the payload.
    pub fn encode_header(&self, buffer: &mut BytesMut) {
        buffer.put_slice(&self.header(0));
    }

    /// Writes the whole frame.
    pub(crate) fn encode_whole(&self, buffer: &mut BytesMut) {
        self.encode_header(buffer);
        buffer.put_slice(&self.payload);
    }
}

/// Why received bytes are not a valid frame. The peer is at fault, and the connection closes.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FrameError {
    /// The length is over the limit.
    #[error("frame of {length} bytes exceeds the limit of {limit}")]
    TooLong {
        /// The length claimed.
        length: usize,
        /// The limit that applies at this point of the connection.
        limit: usize,
    },
    /// The length is shorter than a header.
    #[error("frame of {length} bytes is shorter than its header")]
    TooShort {
        /// The length claimed.
        length: usize,
    },
    /// The kind is unknown.
    #[error("unknown frame kind {0}")]
    Kind(u8),
    /// The payload is malformed for this kind of frame.
    #[error("malformed payload of a {0:?} frame")]
    Payload(Kind),
    /// This kind is not expected from this side or at this point.
    #[error("unexpected {0:?} frame")]
    Unexpected(Kind),
    /// The client reused a stream id.
    #[error("stream id {0} was used again")]
    Reused(u64),
}

/// Removes the next frame from `buffer` and decodes it, or returns `None` if it is incomplete.
///
/// # Errors
/// Returns a [`FrameError`] if the length or the header is invalid.
pub fn decode(buffer: &mut BytesMut, limit: usize) -> Result<Option<Frame>, FrameError> {
    let Some(field) = buffer.first_chunk() else {
        return Ok(None);
    };
    let length = decode_length(*field, limit)?;
    if buffer.len() < 4 + length {
        return Ok(None);
    }
    buffer.advance(4);
    decode_body(buffer.split_to(length).freeze()).map(Some)
}

/// Returns the number of bytes that follow a frame's length field.
pub(crate) fn decode_length(field: [u8; 4], limit: usize) -> Result<usize, FrameError> {
    let length = usize::try_from(u32::from_be_bytes(field)).unwrap_or(usize::MAX);
    let limit = limit.min(FRAME_BYTES);
    if length > limit {
        return Err(FrameError::TooLong { length, limit });
    }
    if length < HEADER_BYTES {
        return Err(FrameError::TooShort { length });
    }
    Ok(length)
}

/// Decodes the bytes that follow a valid length field. The payload shares their memory.
pub(crate) fn decode_body(mut body: Bytes) -> Result<Frame, FrameError> {
    let kind = body.get_u8();
    Ok(Frame {
        kind: Kind::from_code(kind).ok_or(FrameError::Kind(kind))?,
        operation: body.get_u16(),
        stream: body.get_u64(),
        deadline_ms: body.get_u32(),
        payload: body,
    })
}

/// The first message from each side of a connection: its cluster and protocol versions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Hello {
    /// The sender's cluster, or `None` if it does not know it yet. `None` matches any cluster.
    pub cluster: Option<ClusterId>,
    /// The newest protocol version that the sender supports. In a server's answer, it is the
    /// version that the connection will use.
    pub protocol: u16,
    /// The oldest protocol version that the sender supports, at most `protocol`.
    pub oldest: u16,
}

impl Default for Hello {
    fn default() -> Self {
        Self {
            cluster: None,
            protocol: PROTOCOL,
            oldest: OLDEST_PROTOCOL,
        }
    }
}

impl Hello {
    /// Returns the newest protocol version that both sides support, or `None` if there is none.
    pub fn common(&self, other: &Self) -> Option<u16> {
        let newest = self.protocol.min(other.protocol);
        (newest >= self.oldest && newest >= other.oldest).then_some(newest)
    }

    pub(crate) fn frame(&self) -> Frame {
        let mut payload = BytesMut::with_capacity(HELLO_BYTES);
        payload.put_u16(self.protocol);
        match &self.cluster {
            None => payload.put_u8(0),
            Some(cluster) => {
                payload.put_u8(1);
                payload.put_slice(cluster.as_bytes());
            }
        }
        let mut frame = Frame::new(Kind::Hello, 0, payload.freeze());
        frame.operation = self.oldest;
        frame
    }

    pub(crate) fn decode(frame: &Frame) -> Result<Self, FrameError> {
        let malformed = FrameError::Payload(Kind::Hello);
        let (protocol, rest) = frame
            .payload
            .split_first_chunk::<2>()
            .ok_or(malformed.clone())?;
        let cluster = match rest {
            [0] => None,
            [1, cluster @ ..] => Some(ClusterId(
                cluster.try_into().map_err(|_| malformed.clone())?,
            )),
            _ => return Err(malformed),
        };

        let protocol = u16::from_be_bytes(*protocol);
        let oldest = match frame.operation {
            0 => protocol,
            oldest if oldest <= protocol => oldest,
            _ => return Err(malformed),
        };

        Ok(Self {
            cluster,
            protocol,
            oldest,
        })
    }

    /// Returns whether the two sides' clusters are equal, or either is unknown.
    pub(crate) fn same_cluster(&self, other: &Self) -> bool {
        match (&self.cluster, &other.cluster) {
            (Some(ours), Some(theirs)) => ours == theirs,
            _ => true,
        }
    }
}

/// The classes of an error frame.
#[cfg(feature = "full")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum ErrorClass {
    Refused = 1,
    NotAuthorised = 2,
    NotServed = 3,
    NoDeadline = 4,
    Deadline = 5,
    ReplyTooLarge = 6,
    Busy = 7,
    Internal = 8,
    /// Refuses the connection because there is no common protocol version. The code is the server's
    /// version.
    Protocol = 9,
    /// Refuses the connection because the client belongs to another cluster.
    Cluster = 10,
}

/// Builds an error frame that has a class and a code, but no message.
#[cfg(feature = "full")]
pub(crate) fn error_frame(stream: u64, class: ErrorClass, code: u16) -> Frame {
    let mut payload = BytesMut::with_capacity(3);
    payload.put_u8(class as u8);
    payload.put_u16(code);
    Frame::new(Kind::Error, stream, payload.freeze())
}

/// Builds the error frame for a handler's refusal. A message over `REFUSAL_BYTES` is omitted.
#[cfg(feature = "full")]
pub(crate) fn refusal_frame(stream: u64, refusal: &Refusal) -> Frame {
    let mut payload = BytesMut::with_capacity(3 + refusal.message.len().min(REFUSAL_BYTES));
    payload.put_u8(ErrorClass::Refused as u8);
    payload.put_u16(refusal.code);
    if refusal.message.len() <= REFUSAL_BYTES {
        payload.put_slice(&refusal.message);
    }
    Frame::new(Kind::Error, stream, payload.freeze())
}

/// Splits an error frame's payload into class, code and message.
pub(crate) fn split_error(payload: &Bytes) -> Result<(u8, u16, Bytes), FrameError> {
    match payload.split_first_chunk::<3>() {
        Some((head, _)) => Ok((
            head[0],
            u16::from_be_bytes([head[1], head[2]]),
            payload.slice(3..),
        )),
        None => Err(FrameError::Payload(Kind::Error)),
    }
}

/// Decodes an error frame's payload into the caller's `CallError`.
pub(crate) fn call_error(payload: &Bytes) -> Result<CallError, FrameError> {
    let (class, code, message) = split_error(payload)?;
    Ok(match class {
        1 => CallError::Refused { code, message },
        2 => CallError::NotAuthorised,
        3 => CallError::NotServed,
        4 => CallError::NoDeadline,
        5 => CallError::Deadline,
        6 => CallError::ReplyTooLarge,
        7 => CallError::Busy,
        _ => CallError::Internal,
    })
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    fn encode(frame: &Frame) -> BytesMut {
        let mut buffer = BytesMut::new();
        frame.encode_header(&mut buffer);
        buffer.extend_from_slice(&frame.payload);
        buffer
    }

    #[test]
    fn golden_frame() {
        let frame = Frame {
            kind: Kind::Call,
            operation: 0x0301,
            stream: 7,
            deadline_ms: 1500,
            payload: Bytes::from_static(b"ab"),
        };
        let mut buffer = encode(&frame);
        assert_eq!(
            &buffer[..],
            [
                0, 0, 0, 17, 2, 3, 1, 0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 5, 220, b'a', b'b'
            ]
        );
        assert_eq!(decode(&mut buffer, FRAME_BYTES), Ok(Some(frame)));
        assert!(buffer.is_empty());
    }

    #[test]
    fn malformed_frames_are_typed_errors() {
        let mut long = BytesMut::from(&u32::MAX.to_be_bytes()[..]);
        assert_matches!(
            decode(&mut long, FRAME_BYTES),
            Err(FrameError::TooLong { .. })
        );

        let mut short = BytesMut::from(&[0u8, 0, 0, 3][..]);
        assert_eq!(
            decode(&mut short, FRAME_BYTES),
            Err(FrameError::TooShort { length: 3 })
        );

        let mut unknown = encode(&Frame::new(Kind::End, 1, Bytes::new()));
        unknown[4] = 99;
        assert_eq!(decode(&mut unknown, FRAME_BYTES), Err(FrameError::Kind(99)));

        for payload in [&[][..], &[0, 1], &[0, 1, 1, 9], &[0, 1, 0, 9], &[0, 1, 2]] {
            let hello = Frame::new(Kind::Hello, 0, Bytes::copy_from_slice(payload));
            assert!(Hello::decode(&hello).is_err(), "{payload:?}");
        }
    }

    /// A hello with 0 in `oldest` supports only the version in `protocol`.
    #[test]
    fn hello_without_a_range_means_version_one() {
        let bytes = [&[0, 0, 0, 18, 1][..], &[0; 14], &[0, 1, 0]].concat();
        let mut buffer = BytesMut::from(&bytes[..]);
        let frame = decode(&mut buffer, FRAME_BYTES)
            .expect("a frame")
            .expect("whole");
        let before = Hello::decode(&frame).expect("a hello");
        assert_eq!((before.oldest, before.protocol), (1, 1));
        assert_eq!(Hello::default().common(&before), Some(1));
    }

    #[test]
    fn the_newest_common_version_is_used_and_none_is_refused() {
        let range = |oldest, protocol| Hello {
            cluster: None,
            protocol,
            oldest,
        };
        for (ours, theirs, common) in [
            (range(1, 1), range(1, 1), Some(1)),
            (range(1, 2), range(1, 1), Some(1)),
            (range(1, 2), range(2, 3), Some(2)),
            (range(2, 3), range(1, 5), Some(3)),
            (range(2, 3), range(1, 1), None),
        ] {
            assert_eq!(ours.common(&theirs), common, "{ours:?} {theirs:?}");
            assert_eq!(theirs.common(&ours), common, "{ours:?} {theirs:?}");
        }

        let mut turned = range(1, 2).frame();
        turned.operation = 3;
        assert!(Hello::decode(&turned).is_err(), "oldest above newest");
    }

    #[test]
    fn hellos_round_trip_and_unknown_clusters_match_any() {
        let known = Hello {
            cluster: Some(ClusterId([7; 16])),
            protocol: 3,
            oldest: 2,
        };
        let other = Hello {
            cluster: Some(ClusterId([8; 16])),
            ..known
        };
        for hello in [known, Hello::default()] {
            assert_eq!(Hello::decode(&hello.frame()), Ok(hello));
        }
        assert!(known.same_cluster(&Hello::default()));
        assert!(!known.same_cluster(&other));
    }
}
