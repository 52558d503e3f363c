//! Lets all tests of a file take turns with one cluster, because starting thirteen processes takes
//! longer than most tests.
//!
//! The cluster lives as long as a test uses it or waits for it, so its processes and folder go away
//! with the last test. A failed test may leave the cluster in any state, such as frozen, so the
//! next test gets a new one.
//!
//! Sharing relies on test threads waiting at the same time. With a single test thread every test
//! gets its own cluster, which is slower but equally correct.

use std::path::Path;
use std::sync::{Arc, Weak};

use anyhow::Context;
use tokio::sync::Mutex;

use crate::{Running, Size, cluster_of};

/// A function that changes a cluster's folder before anything runs.
type Prepare = fn(&Path) -> anyhow::Result<()>;

/// The cluster that the tests of one file share.
pub struct Shared {
    running: Mutex<Weak<Mutex<Option<Running>>>>,
    size: Size,
    prepare: Prepare,
}

impl Shared {
    /// Creates the holder. The first test starts the cluster.
    pub const fn new() -> Self {
        Self::prepared(Size::Full, |_| Ok(()))
    }

    /// Creates the holder of a cluster whose folder `prepare` changes before anything runs.
    pub const fn prepared(size: Size, prepare: Prepare) -> Self {
        Self {
            running: Mutex::const_new(Weak::new()),
            size,
            prepare,
        }
    }

    /// Waits for its turn with the cluster, starts it if necessary, and runs `tell` on it.
    ///
    /// # Errors
    /// Fails if the cluster does not come up, or with the error of `tell`.
    pub async fn story(
        &self,
        binary: &str,
        tell: impl AsyncFnOnce(&mut Running) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let mut place = self.place().await.lock_owned().await;
        crate::places::take_one();
        let mut running = match place.take() {
            Some(running) => running,
            None => cluster_of(self.size, binary, self.prepare).await?,
        };
        tell(&mut running)
            .await
            .with_context(|| running.where_it_was())?;
        *place = Some(running);
        Ok(())
    }

    async fn place(&self) -> Arc<Mutex<Option<Running>>> {
        let mut known = self.running.lock().await;
        if let Some(place) = known.upgrade() {
            return place;
        }
        let place = Arc::new(Mutex::new(None));
        *known = Arc::downgrade(&place);
        place
    }
}

impl Default for Shared {
    fn default() -> Self {
        Self::new()
    }
}
