//! Pictures of pages for the documentation, and whether they still show what the pages do.
//!
//! ```text
//! docs/pictures/queue.png   the page
//! docs/pictures/queue.txt   its text, without what is another one each time
//! ```
//! `BAILIWICK_TESTS_WRITE_PICTURES=1 cargo test -p bailiwick-tests --features tools console` writes them. Only texts are compared: no two
//! machines draw letters alike.

use anyhow::Context;
use bailiwick_tests::browser::{Browser, WINDOW};
use bailiwick_tests::pages::repository;
use serde_json::json;

/// Set to write them.
const WRITE: &str = "BAILIWICK_TESTS_WRITE_PICTURES";
/// The page's text, and where the page ends: a window may be higher.
const SEEN: &str = "
const { bottom } = document.body.getBoundingClientRect();
return [document.body.innerText, Math.ceil(bottom + scrollY)];";
/// Pixels of the highest one.
const HEIGHT: u64 = 1400;
/// What passes, and is written in letters.
const PASSING: [&str; 18] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec", "day",
    "days", "hour", "hours", "minute", "minutes",
];
/// Letters in a row that are a digest and not a word, if they all are digits of it.
const DIGEST: usize = 8;

/// Writes the picture of the page that the browser shows, if that is asked for; else says whether there is an older one that
/// shows something else.
pub(crate) async fn stale(browser: &Browser, name: &str) -> anyhow::Result<Option<String>> {
    let seen = browser.script(SEEN, json!([])).await?;
    let text = masked(seen[0].as_str().context("a text")?);
    let folder = repository().join("docs/pictures");
    let path = folder.join(format!("{name}.txt"));
    if std::env::var_os(WRITE).is_some() {
        let height = seen[1].as_u64().context("a height")?.min(HEIGHT);
        let height = u32::try_from(height)?;
        let picture = browser.screenshot(WINDOW.0, height, false).await?;
        std::fs::create_dir_all(&folder)?;
        std::fs::write(folder.join(format!("{name}.png")), picture)?;
        std::fs::write(&path, &text)?;
        return Ok(None);
    }
    match std::fs::read_to_string(&path) {
        Ok(shown) if shown == text => Ok(None),
        Ok(shown) => Ok(Some(format!(
            "docs/pictures/{name}.png is of an older page, and {WRITE}=1 makes a new one: {}",
            difference(&shown, &text)
        ))),
        Err(error) => Err(error).with_context(|| path.display().to_string()),
    }
}

/// The first line that is another one.
fn difference(shown: &str, text: &str) -> String {
    let lines = text.lines().map(Some).chain([None]);
    let mut known = shown.lines();
    for line in lines {
        let before = known.next();
        if before != line {
            return format!("it has {before:?} and not {line:?}");
        }
    }
    String::new()
}

/// A text without numbers, times and digests.
fn masked(text: &str) -> String {
    let ends = |one: char| !one.is_alphanumeric();
    let lines = text.lines().map(|line| {
        let words = line.trim_end().split_inclusive(ends).map(|word| {
            let bare = word.trim_end_matches(ends);
            match passes(bare) {
                true => format!("#{}", &word[bare.len()..]),
                false => word.to_owned(),
            }
        });
        words.collect::<String>() + "\n"
    });
    lines.collect()
}

fn passes(word: &str) -> bool {
    let is_digest = word.len() >= DIGEST && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_digest || word.bytes().any(|byte| byte.is_ascii_digit()) || PASSING.contains(&word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_picture_is_stale_when_words_change_and_not_with_the_time() {
        let text = "Due 23 Nov 2026, 09:00 UTC (2 days left)\nRequest deadbeef, case 1a2b\n";
        let later = "Due 4 Dec 2026, 17:30 UTC (1 hour left)\nRequest 00c0ffee, case 77\n";
        assert_eq!(masked(text), masked(later));
        assert_eq!(
            masked(text),
            "Due # # #, #:# UTC (# # left)\nRequest #, case #\n"
        );
        assert_ne!(masked(text), masked(&text.replace("left", "over")));
        assert_eq!(
            difference("a\nb\n", "a\nc\n"),
            r#"it has Some("b") and not Some("c")"#
        );
    }
}
