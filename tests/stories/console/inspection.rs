//! The checks that every console page must pass. It is accessible to people with limited sight,
//! without a mouse and on a small screen. It is small enough for a slow connection, and leaves no
//! subject's identity in the browser's history.

use anyhow::Context;
use bailiwick_devcluster::console::example::NUMBER;
use bailiwick_tests::browser::{Browser, WINDOW};
use serde_json::json;

/// The size limit for a page, including its style sheet and script.
const PAGE_BYTES: u64 = 100_000;
/// The width of the narrowest phone screen, in pixels.
const PHONE: u32 = 320;
const LOADED: &str =
    "return performance.getEntries().reduce((sum, one) => sum + (one.decodedBodySize || 0), 0);";
const WIDTH: &str = "return document.documentElement.scrollWidth;";
/// A script that returns the words in headings, labels and buttons that are broken across lines
/// without a hyphen.
const BROKEN_WORDS: &str = "
const broken = [];
for (const element of document.querySelectorAll('h2, h3, thead th, dt, label, summary, button, .tag')) {
  if (getComputedStyle(element).hyphens === 'auto' || !element.checkVisibility()) continue;
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    for (const word of texts.currentNode.data.matchAll(/\\p{L}+/gu)) {
      const range = new Range();
      range.setStart(texts.currentNode, word.index);
      range.setEnd(texts.currentNode, word.index + word[0].length);
      if (new Set([...range.getClientRects()].filter((box) => box.width).map((box) => box.top)).size > 1) broken.push(word[0]);
    }
  }
}
return broken;";
/// The prefix of the example accounts' ids.
const ACCOUNT: &str = "example-";
/// A script that returns what a browser's history would keep: the page's title, its URL, and the
/// URLs that it leads to.
const HISTORY: &str = "
const { href } = location;
const links = [...document.querySelectorAll('a, form')].map((element) => element.getAttribute('href') ?? element.getAttribute('action'));
return [document.title, href, ...links].join('\\n');";

/// Returns the defects of the page that the browser shows.
pub(crate) async fn faults(browser: &Browser, page: &str) -> anyhow::Result<Vec<String>> {
    super::pictures::save(browser, page).await?;
    let mut faults = browser.serious_findings().await?;
    let beyond = browser.beyond_keyboard().await?;
    faults.extend(
        beyond
            .iter()
            .map(|control| format!("the keyboard does not reach {control}")),
    );

    let bytes = browser.script(LOADED, json!([])).await?;
    if bytes.as_u64().is_none_or(|bytes| bytes >= PAGE_BYTES) {
        faults.push(format!("{bytes} bytes are loaded"));
    }

    faults.extend(find_exposed_identifier(browser).await?);
    faults.extend(find_broken_words(browser).await?);
    browser.resize(PHONE, WINDOW.1).await?;
    faults.extend(find_broken_words(browser).await?);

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

async fn find_broken_words(browser: &Browser) -> anyhow::Result<Option<String>> {
    let broken = browser.script(BROKEN_WORDS, json!([])).await?;
    Ok((broken != json!([])).then(|| format!("words are broken across lines: {broken}")))
}

/// Reports a URL or title on the page that contains an account id or phone number.
async fn find_exposed_identifier(browser: &Browser) -> anyhow::Result<Option<String>> {
    let history = browser.script(HISTORY, json!([])).await?;
    let history = history.as_str().context("a text")?;
    let is_named = |line: &&str| line.contains(ACCOUNT) || line.contains(&NUMBER[1..]);
    let named = history.lines().find(is_named);
    Ok(named.map(|line| format!("the browser's history names somebody: {line}")))
}
