//! What each page is held to: nobody is kept out by eyes, hands or a small screen, a slow line carries it, and the browser's
//! history names nobody.

use anyhow::Context;
use bailiwick_cli::dev::console::example::NUMBER;
use bailiwick_tests::browser::{Browser, WINDOW};
use serde_json::json;

/// Bytes of a page with its style and script.
const PAGE_BYTES: u64 = 100_000;
/// Pixels of the narrowest phone.
const PHONE: u32 = 320;
const LOADED: &str =
    "return performance.getEntries().reduce((sum, one) => sum + (one.decodedBodySize || 0), 0);";
const WIDTH: &str = "return document.documentElement.scrollWidth;";
/// How the accounts of examples begin.
const ACCOUNT: &str = "example-";
/// What browsers keep of a page, and of those that it leads to.
const HISTORY: &str = "
const { href } = location;
const links = [...document.querySelectorAll('a, form')].map((one) => one.getAttribute('href') ?? one.getAttribute('action'));
return [document.title, href, ...links].join('\\n');";

/// What is wrong with the page that the browser shows.
pub(crate) async fn faults(browser: &Browser, page: &str) -> anyhow::Result<Vec<String>> {
    let mut faults = browser.serious_findings().await?;
    let beyond = browser.beyond_keyboard().await?;
    faults.extend(
        beyond
            .iter()
            .map(|one| format!("the keyboard does not reach {one}")),
    );

    let bytes = browser.script(LOADED, json!([])).await?;
    if bytes.as_u64().is_none_or(|bytes| bytes >= PAGE_BYTES) {
        faults.push(format!("{bytes} bytes are loaded"));
    }
    faults.extend(named(browser).await?);
    browser.resize(PHONE, WINDOW.1).await?;
    let width = browser.script(WIDTH, json!([])).await?;
    browser.resize(WINDOW.0, WINDOW.1).await?;
    if width.as_u64().is_none_or(|width| width > u64::from(PHONE)) {
        faults.push(format!("a phone shows {PHONE} of {width} pixels"));
    }
    Ok(faults
        .iter()
        .map(|fault| format!("{page}: {fault}"))
        .collect())
}

/// An address or a title that names somebody.
async fn named(browser: &Browser) -> anyhow::Result<Option<String>> {
    let history = browser.script(HISTORY, json!([])).await?;
    let history = history.as_str().context("a text")?;
    let is_named = |line: &&str| line.contains(ACCOUNT) || line.contains(&NUMBER[1..]);
    let named = history.lines().find(is_named);
    Ok(named.map(|line| format!("the browser's history names somebody: {line}")))
}
