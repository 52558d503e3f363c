//! Takes the manual's screenshots of console pages, and checks that they are up to date.
//!
//! ```text
//! docs/pictures/queue.png   the screenshot
//! docs/pictures/queue.txt   the page's text, with the parts that vary between runs masked
//! ```
//!
//! `BAILIWICK_TESTS_WRITE_PICTURES=1 cargo test -p bailiwick-tests --features tools console` writes
//! them. Only the texts are compared, because fonts render differently on every machine. A text's
//! last line is a hash of the text and its screenshot, so neither can change without the other.
//! `docs/pictures/readme.py` takes the README's two pictures.
//!
//! With `BAILIWICK_TESTS_SCREENSHOTS=FOLDER`, the tests also save every page that they inspect, at
//! the width of a desktop and of a phone, for a person to look through.

use std::path::PathBuf;

use anyhow::Context;
use bailiwick_envelope::sha256;
use bailiwick_tests::browser::{Browser, WINDOW};
use bailiwick_tests::pages::repository;
use serde_json::json;

/// The environment variable that makes the test write new screenshots.
const WRITE: &str = "BAILIWICK_TESTS_WRITE_PICTURES";
/// The environment variable that names a folder for screenshots of all pages.
const ALL: &str = "BAILIWICK_TESTS_SCREENSHOTS";
/// The width of a common phone's screen, in pixels.
const PHONE: u32 = 390;
/// A script that returns the page's text and the height of its content, which may be less than the
/// window's.
const SEEN: &str = "
const { bottom } = document.body.getBoundingClientRect();
return [document.body.innerText, Math.ceil(bottom + scrollY)];";
/// A script that scrolls to the signature on a case's page, and returns whether there is one.
const TO_SIGNATURE: &str = "
const form = document.querySelector('#signing form');
form?.scrollIntoView({ block: 'end' });
scrollBy(0, form ? 16 : -scrollY);
return form !== null;";
/// The maximum height of a screenshot, in pixels.
const HEIGHT: u64 = 2200;
/// The words in dates and durations, which vary between runs.
const VARYING_WORDS: [&str; 18] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec", "day",
    "days", "hour", "hours", "minute", "minutes",
];
/// The minimum length at which a run of hexadecimal digits counts as a digest and not as a word.
const DIGEST: usize = 8;
/// The start of a text file's last line.
const HASH_LABEL: &str = "SHA-256 of the lines above and the picture: ";

/// Writes the current page's screenshot if `WRITE` is set. Otherwise returns a message if the saved
/// screenshot's text differs from the page.
pub(crate) async fn stale(browser: &Browser, name: &str) -> anyhow::Result<Option<String>> {
    let seen = browser.script(SEEN, json!([])).await?;
    let text = masked(seen[0].as_str().context("a text")?);
    let folder = repository().join("docs/pictures");
    let path = folder.join(format!("{name}.txt"));
    if std::env::var_os(WRITE).is_some() {
        let height = seen[1].as_u64().context("a height")?.min(HEIGHT);
        let is_signing = browser.script(TO_SIGNATURE, json!([])).await? == true;
        let height = if is_signing {
            WINDOW.1
        } else {
            u32::try_from(height)?
        };

        let picture = browser.screenshot(WINDOW.0, height, false).await?;
        std::fs::create_dir_all(&folder)?;
        std::fs::write(&path, with_hash(&text, &picture))?;
        std::fs::write(path.with_extension("png"), picture)?;
        return Ok(None);
    }

    let named = || path.display().to_string();
    let saved = std::fs::read_to_string(&path).with_context(named)?;
    let picture = std::fs::read(path.with_extension("png")).with_context(named)?;
    let expected = with_hash(&text, &picture);
    Ok((saved != expected).then(|| {
        format!(
            "docs/pictures/{name}.png is of an older page, and {WRITE}=1 makes a new one: {}",
            difference(&saved, &expected)
        )
    }))
}

/// Returns the contents of a picture's text file.
fn with_hash(text: &str, picture: &[u8]) -> String {
    let hash = sha256(&[text.as_bytes(), picture].concat());
    format!("{text}{HASH_LABEL}{hash}\n")
}

/// Saves the text and screenshots of the whole current page, if `ALL` names a folder for them.
pub(crate) async fn save(browser: &Browser, name: &str) -> anyhow::Result<()> {
    let Some(folder) = std::env::var_os(ALL).map(PathBuf::from) else {
        return Ok(());
    };
    std::fs::create_dir_all(&folder)?;

    let name = name.replace(|letter: char| !letter.is_alphanumeric(), "-");
    let seen = browser.script(SEEN, json!([])).await?;
    let text = masked(seen[0].as_str().context("a text")?);
    std::fs::write(folder.join(format!("{name}.txt")), text)?;

    for width in [WINDOW.0, PHONE] {
        browser.resize(width, WINDOW.1).await?;
        let seen = browser.script(SEEN, json!([])).await?;
        let height = u32::try_from(seen[1].as_u64().context("a height")?)?;
        let picture = browser.screenshot(width, height, false).await?;
        std::fs::write(folder.join(format!("{name}-{width}.png")), picture)?;
    }

    Ok(())
}

/// Describes the first line in which two texts differ.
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

/// Returns `text` with numbers, times and digests replaced by `#`.
fn masked(text: &str) -> String {
    let ends = |character: char| !character.is_alphanumeric();
    let lines = text.lines().map(|line| {
        let words = line.trim_end().split_inclusive(ends).map(|word| {
            let bare = word.trim_end_matches(ends);
            if varies_between_runs(bare) {
                format!("#{}", &word[bare.len()..])
            } else {
                word.to_owned()
            }
        });
        words.collect::<String>() + "\n"
    });
    lines.collect()
}

fn varies_between_runs(word: &str) -> bool {
    let is_digest = word.len() >= DIGEST && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_digest || word.bytes().any(|byte| byte.is_ascii_digit()) || VARYING_WORDS.contains(&word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_cannot_be_changed_without_its_picture() {
        let saved = with_hash("Old words\n", b"old picture");
        assert_ne!(saved, with_hash("Old words\n", b"another picture"));
        assert_ne!(
            saved.replace("Old", "New"),
            with_hash("New words\n", b"old picture")
        );
    }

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
