//! Keeps a stall of the machine out of a test that depends on the product's short timeouts.
//!
//! After a stall, a timeout rightly fires although every party has answered at once. The test has
//! then missed its case, so it starts again before it looks at the result.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::Poll;
use std::time::{Duration, Instant};

use bailiwick_locks::lock;

/// The longest pause that is no stall. It is shorter than every election timeout in the tests.
const LONGEST_PAUSE: Duration = Duration::from_millis(300);
const BEAT: Duration = Duration::from_millis(20);
/// How often a test starts again. After that, it runs to its end whatever the machine does.
const RESTARTS: usize = 4;

/// Runs a test, and starts it again if the machine stalls meanwhile. A failure is never repeated or
/// hidden: whether a run counts depends only on the machine, and a panic ends the test at once.
pub async fn undisturbed(test: impl AsyncFn()) {
    for _ in 0..RESTARTS {
        if until_stall(Box::pin(test())).await {
            return;
        }
    }
    Box::pin(test()).await;
}

/// Polls a test until it ends or the machine stalls. Returns whether it has ended.
async fn until_stall(mut test: Pin<Box<impl Future<Output = ()>>>) -> bool {
    // The thread stops at the first stall, so the last beat stays too old from then on.
    let last_beat = Arc::new(Mutex::new(Instant::now()));
    let shared = Arc::downgrade(&last_beat);
    std::thread::spawn(move || {
        while shared.upgrade().is_some_and(|last_beat| beat(&last_beat)) {
            std::thread::sleep(BEAT);
        }
    });

    poll_fn(|context| {
        let last_beat = *lock(&last_beat);
        if last_beat.elapsed() > LONGEST_PAUSE {
            return Poll::Ready(false);
        }
        test.as_mut().poll(context).map(|()| true)
    })
    .await
}

/// Notes the present time, unless the machine has stalled since the last beat. Returns whether it
/// did.
fn beat(last_beat: &Mutex<Instant>) -> bool {
    let mut last_beat = lock(last_beat);
    let now = Instant::now();
    let is_steady = now - *last_beat <= LONGEST_PAUSE;
    if is_steady {
        *last_beat = now;
    }
    is_steady
}
