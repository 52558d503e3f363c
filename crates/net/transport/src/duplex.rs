//! The connection state that the client and the server both need: the outgoing frame queue, and the
//! table of open streams.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use bailiwick_locks::lock;

use crate::error::StreamError;
use crate::frame::{Frame, FrameError, Kind, call_error};
use crate::stream::{CreditExceeded, StreamState};
use crate::wire::Outbound;

/// One connection's outgoing frame queue and its open streams.
pub(crate) struct Link {
    pub(crate) outbound: Outbound,
    streams: Mutex<Streams>,
}

struct Streams {
    /// Set to `false` when the connection closes, so that no stream can be added afterwards and
    /// miss the closure.
    open: bool,
    by_id: HashMap<u64, Arc<StreamState>>,
}

/// Why a stream cannot be added.
#[derive(Debug)]
pub(crate) enum AddStream {
    Closed,
    Busy,
    Reused,
}

impl Link {
    pub(crate) fn new(outbound: Outbound) -> Arc<Self> {
        Arc::new(Self {
            outbound,
            streams: Mutex::new(Streams {
                open: true,
                by_id: HashMap::new(),
            }),
        })
    }

    pub(crate) fn add_stream(
        &self,
        id: u64,
        state: Arc<StreamState>,
        limit: usize,
    ) -> Result<(), AddStream> {
        let mut streams = lock(&self.streams);
        if !streams.open {
            return Err(AddStream::Closed);
        }
        if streams.by_id.contains_key(&id) {
            return Err(AddStream::Reused);
        }
        if streams.by_id.len() >= limit {
            return Err(AddStream::Busy);
        }
        streams.by_id.insert(id, state);
        Ok(())
    }

    pub(crate) fn stream(&self, id: u64) -> Option<Arc<StreamState>> {
        lock(&self.streams).by_id.get(&id).cloned()
    }

    pub(crate) fn forget_stream(&self, id: u64) {
        let forgotten = lock(&self.streams).by_id.remove(&id);
        // Drop the stream's state after the lock has been released.
        drop(forgotten);
    }

    /// Fails all open streams, and refuses new ones.
    pub(crate) fn close(&self) {
        let streams = {
            let mut streams = lock(&self.streams);
            streams.open = false;
            std::mem::take(&mut streams.by_id)
        };
        for state in streams.into_values() {
            state.fail(StreamError::Closed);
        }
    }

    /// Handles a frame that belongs to a stream. Frames for unknown streams are ignored, because
    /// both sides may end a stream at the same time.
    pub(crate) fn stream_frame(&self, frame: Frame) -> Result<(), StreamFrameError> {
        let Some(state) = self.stream(frame.stream) else {
            return Ok(());
        };

        match frame.kind {
            Kind::Data => state
                .data(frame.payload)
                .map_err(|CreditExceeded| StreamFrameError::Credit)?,
            Kind::End => state.end(),
            Kind::Credit => {
                let bytes = <[u8; 4]>::try_from(&frame.payload[..])
                    .map_err(|_| FrameError::Payload(Kind::Credit))?;
                state.credit(u32::from_be_bytes(bytes));
            }
            Kind::Reset => {
                self.forget_stream(frame.stream);
                state.fail(StreamError::Reset);
            }
            Kind::Error => {
                let error = call_error(&frame.payload)?;
                self.forget_stream(frame.stream);
                state.fail(StreamError::Refused(error));
            }
            kind => return Err(FrameError::Unexpected(kind).into()),
        }

        Ok(())
    }
}

/// A protocol violation in a stream's frame. The peer is at fault, and the connection closes.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StreamFrameError {
    #[error("data beyond the stream's credit")]
    Credit,
    #[error("malformed stream frame")]
    Frame(#[from] FrameError),
}
