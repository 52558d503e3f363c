//! Limits how many stories (end-to-end tests) run a cluster at the same time.
//!
//! Each test has a thread of its own, and keeps its place until that thread ends. A story takes a
//! place when it asks for ports or for a shared cluster, so most have nothing to do. A story that
//! measures time calls [`take_all`] first, and one with a browser calls [`take_browser`]. Stories
//! get their places in the order in which they asked.

use std::cell::{OnceCell, RefCell};
use std::io::Write;
use std::sync::LazyLock;
use std::time::Instant;

use tokio::sync::{Semaphore, SemaphorePermit};

/// The environment variable that sets how many clusters may run at once.
const CLUSTERS: &str = "BAILIWICK_TESTS_CLUSTERS";

/// The environment variable that names a file for the seconds during which each story had a place.
const TIMES: &str = "BAILIWICK_TESTS_TIMES";

/// The number of places. By default there is one more than there are processors, and at most six.
static COUNT: LazyLock<u32> = LazyLock::new(|| {
    if let Ok(count) = std::env::var(CLUSTERS) {
        let count = count.parse().ok().filter(|count| *count > 0);
        return count.unwrap_or_else(|| panic!("{CLUSTERS} must be a number above 0"));
    }
    let processors = std::thread::available_parallelism().map_or(1, usize::from);
    processors.min(5) as u32 + 1
});
static PLACES: LazyLock<Semaphore> = LazyLock::new(|| Semaphore::new(*COUNT as usize));

/// The turns for stories with a browser, which get a third of the places.
static BROWSERS: LazyLock<Semaphore> = LazyLock::new(|| Semaphore::new(max_browsers() as usize));

thread_local! {
    static BROWSER: OnceCell<Option<SemaphorePermit<'static>>> = const { OnceCell::new() };
    static TAKEN: RefCell<Option<Taken>> = const { RefCell::new(None) };
}

/// The places that one story has. The test runner's own time for a story includes the wait for
/// them.
struct Taken {
    places: SemaphorePermit<'static>,
    story: String,
    since: Instant,
}

impl Drop for Taken {
    fn drop(&mut self) {
        let Some(path) = std::env::var_os(TIMES) else {
            return;
        };
        let line = format!("{} {}\n", self.since.elapsed().as_secs(), self.story);
        let file = std::fs::File::options()
            .create(true)
            .append(true)
            .open(path);
        // A missing time must not fail a story.
        let _ = file.and_then(|mut file| file.write_all(line.as_bytes()));
    }
}

/// Blocks until this test has a place. Returns at once if it already has one.
pub fn take_one() {
    take(1);
}

/// Blocks until no other story runs a cluster, and keeps the others waiting until this test ends.
pub fn take_all() {
    take(*COUNT);
}

/// Blocks until this test may run a browser, and then until it has a place. Call it before
/// anything else takes a place, which would stay unused during the wait.
///
/// Such a story keeps a processor busy, whereas most others mainly wait. Several at once slow each
/// other down, and their clusters and reloading pages use the processors for that much longer.
pub fn take_browser() {
    BROWSER.with(|turn| {
        turn.get_or_init(|| acquire(&BROWSERS, 1));
    });
    take_one();
}

fn max_browsers() -> u32 {
    COUNT.div_ceil(3)
}

fn acquire(semaphore: &'static Semaphore, count: u32) -> Option<SemaphorePermit<'static>> {
    // The thread may be inside a Tokio task, whose budget must not make this future yield.
    let permits = tokio::task::unconstrained(semaphore.acquire_many(count));
    futures::executor::block_on(permits).ok()
}

fn take(count: u32) {
    TAKEN.with_borrow_mut(|taken| {
        if taken
            .as_ref()
            .is_some_and(|taken| taken.places.num_permits() >= count as usize)
        {
            return;
        }

        // A test gives its place back before it waits for more. Otherwise two tests could wait for
        // each other.
        *taken = None;

        *taken = acquire(&PLACES, count).map(|places| Taken {
            places,
            story: std::thread::current()
                .name()
                .unwrap_or("a thread")
                .to_owned(),
            since: Instant::now(),
        });
    });
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};
    use std::time::Duration;

    use super::*;

    #[test]
    fn stories_share_the_places_and_a_measuring_story_runs_alone() {
        let running = AtomicU32::new(0);
        let most = AtomicU32::new(0);
        let story = |measures: bool| {
            take_one();
            if measures {
                take_all();
            }

            most.fetch_max(running.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
            std::thread::sleep(Duration::from_millis(50));
            let beside = running.fetch_sub(1, Ordering::SeqCst) - 1;
            assert!(!measures || beside == 0, "{beside} ran beside it");
        };

        std::thread::scope(|scope| {
            for number in 0..*COUNT * 4 {
                scope.spawn(move || story(number % 5 == 4));
            }
        });
        assert!(most.into_inner() <= *COUNT);
    }

    #[test]
    fn stories_with_a_browser_take_turns() {
        let running = AtomicU32::new(0);
        let story = || {
            take_browser();
            // A second call must not wait for the test's own turn.
            take_browser();

            let count = running.fetch_add(1, Ordering::SeqCst) + 1;
            std::thread::sleep(Duration::from_millis(50));
            running.fetch_sub(1, Ordering::SeqCst);
            assert!(count <= max_browsers(), "{count} ran at once");
        };

        std::thread::scope(|scope| {
            for _ in 0..*COUNT * 2 {
                scope.spawn(story);
            }
        });
    }
}
