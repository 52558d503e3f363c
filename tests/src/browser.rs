//! Drives a real Chromium browser through WebDriver (w3.org/TR/webdriver2). Its virtual
//! authenticator holds any passkey that a test gives it (Web Authentication Level 3, section 11).
//! `.ci/tools` installs the required programs.
//!
//! Assertions about the pages' content belong in the tests.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use bailiwick_devcluster::passkeys::DevelopmentPasskey;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine as _};
use bytes::Bytes;
use http_body_util::{BodyExt as _, Full};
use hyper::client::conn::http1::handshake;
use hyper::header::HOST;
use hyper::{Method, Request};
use hyper_util::rt::TokioIo;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpStream;

use crate::namespace::is_root;
use crate::pages::repository;
use crate::{Group, ending, eventually};

/// The timeout for ChromeDriver to start listening, and for an element to appear.
const PATIENCE: Duration = Duration::from_secs(90);
/// How long the driver itself looks for an element before it answers, in milliseconds.
const ELEMENT_TIMEOUT_MS: u32 = 10_000;
/// The timeout for scripts and page loads, in milliseconds.
const SCRIPT_TIMEOUT_MS: u32 = 120_000;
/// How often Tab is pressed on a page before a control counts as unreachable. Each part of a date
/// field is a stop, and so is each control of a PDF viewer, which also misses keys while it is
/// busy.
pub const MAX_TABS: usize = 400;
/// How often Tab is pressed between two looks at the controls that it has not reached yet.
const MORE_TABS: usize = 4;
/// The size of the window, in pixels.
pub const WINDOW: (u32, u32) = (1280, 900);
/// Chromium's arguments: no window, and no background traffic to unrelated servers. The debugging
/// pipe makes the browser exit with its driver.
const ARGUMENTS: [&str; 13] = [
    "--headless=new",
    "--remote-debugging-pipe",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-quic",
    "--disable-sync",
    "--disable-component-update",
    "--disable-background-networking",
    "--no-first-run",
    "--hide-scrollbars",
    // The toolbar, its pop-ups and the spare processes would take half the time of each page load.
    "--kiosk",
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,\
     PreloadTopChromeWebUI,BackForwardCache,RenderDocument,SpareRendererForSitePerProcess,\
     Translate,OptimizationHints",
    "--disable-smooth-scrolling",
];
/// The JSON key under which WebDriver returns an element's id.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";
/// WebDriver's code for the Tab key.
pub const TAB: &str = "\u{e004}";
/// WebDriver's code for the Enter key.
pub const ENTER: &str = "\u{e007}";

/// The path of the axe-core accessibility checker, which `.ci/tools` installs.
const AXE: &str = "target/tools/node/node_modules/axe-core/axe.min.js";
/// A script that runs axe-core on the whole page, including collapsed `details` elements.
const RUN_AXE: &str = "
const folded = [...document.querySelectorAll('details:not([open])')];
folded.forEach((details) => (details.open = true));
return axe.run(document, { resultTypes: ['violations'], ...arguments[0] }).then(({ violations }) => {
  folded.forEach((details) => (details.open = false));
  return violations
    .filter(({ impact }) => ['serious', 'critical'].includes(impact))
    .flatMap(({ help, nodes }) => nodes.map(({ target }) => `${help}: ${target.join(' ')}`));
});";
/// A script that tracks which controls receive the keyboard focus with a clearly visible outline
/// (Web Content Accessibility Guidelines 2.2, 1.4.11).
///
/// The script returns the number of controls, counting a group of radio buttons once.
const WATCH_FOCUS: &str = r#"
const luminance = (colour) => {
  const [red, green, blue] = colour.match(/[\d.]+/g).map((channel) => {
    const part = channel / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
};
const back = luminance(getComputedStyle(document.body).backgroundColor);
const isSeen = ({ outlineStyle, outlineColor }) => {
  const ratio = luminance(outlineColor) / back;
  return outlineStyle !== 'none' && Math.max(ratio, 1 / ratio) >= 3;
};
const all = document.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex="0"]');
window.unreached = new Set([...all].filter((control) => !control.disabled && control.type !== 'hidden' && control.checkVisibility()));
addEventListener('focusin', ({ target }) => {
  // Tab stops once in a group of radio buttons, and the arrow keys reach the others.
  const group = target.type === 'radio' ? document.getElementsByName(target.name) : [target];
  if (isSeen(getComputedStyle(target))) group.forEach((control) => unreached.delete(control));
});
return new Set([...unreached].map((control) => (control.type === 'radio' ? control.name : control))).size;"#;
const UNREACHED: &str = "return [...unreached].map((one) => one.outerHTML.slice(0, 100));";
/// A script that keeps the frames with PDFs empty, which are the frames within a frame. Chromium's
/// viewer takes several times the processor time of the page around it.
const DEFER_PDFS: &str = "
if (parent !== window && location.protocol.startsWith('http')) new MutationObserver((changes) => {
  for (const node of changes.flatMap((change) => [...change.addedNodes])) {
    if (node.localName === 'iframe' && node.src.includes('#navpanes')) node.srcdoc = '';
  }
}).observe(document, { childList: true, subtree: true });";
/// A script that waits for the page, and then loads those frames.
const SHOW_PDFS: &str = "
const loaded = (target) => new Promise((resolve) => target.addEventListener('load', () => resolve()));
if (document.readyState !== 'complete') await loaded(window);
for (const outer of document.querySelectorAll('iframe')) {
  for (const frame of outer.contentDocument?.querySelectorAll('iframe[srcdoc]') ?? []) {
    frame.removeAttribute('srcdoc');
    await loaded(frame);
  }
}";

/// A running browser with one page. Dropping it ends the browser.
pub struct Browser {
    session: Arc<Session>,
}

/// An element of a page. It is valid until the browser leaves that page.
pub struct Element {
    session: Arc<Session>,
    id: String,
}

/// A simulated security key, or a laptop's built-in authenticator.
pub struct VirtualAuthenticator {
    session: Arc<Session>,
    id: String,
}

/// A WebDriver session, together with the driver's process and temporary folder.
struct Session {
    port: u16,
    id: String,
    _driver: Group,
    _folder: TempDir,
}

impl Session {
    async fn post(&self, path: &str, body: Value) -> anyhow::Result<Value> {
        self.call(Method::POST, path, body).await
    }

    async fn get(&self, path: &str) -> anyhow::Result<Value> {
        self.call(Method::GET, path, Value::Null).await
    }

    async fn call(&self, method: Method, path: &str, body: Value) -> anyhow::Result<Value> {
        let path = format!("/session/{}/{path}", self.id);
        call(self.port, method, &path, body).await
    }

    /// Sends a Chrome DevTools Protocol command, for features that WebDriver lacks.
    async fn chromium(&self, command: &str, parameters: Value) -> anyhow::Result<Value> {
        let body = json!({"cmd": command, "params": parameters});
        self.post("goog/cdp/execute", body).await
    }
}

impl Browser {
    /// Starts a browser with an empty page.
    ///
    /// # Errors
    /// Fails if Chromium or ChromeDriver is missing or does not start.
    pub async fn start() -> anyhow::Result<Self> {
        let folder = tempfile::tempdir()?;
        let log = folder.path().join("driver.log");
        let mut command = ending("chromedriver");

        // Keep all temporary files in this folder, and fix the language and time zone so that pages
        // look the same on every machine.
        command
            .arg("--port=0")
            .env("TMPDIR", folder.path())
            .env("LANGUAGE", "en")
            .env("TZ", "UTC");

        let driver = Group::start(command, &log)?;
        let said = || std::fs::read_to_string(&log);
        let port = eventually("ChromeDriver", PATIENCE, || async { Ok(port_in(&said()?)) })
            .await
            .with_context(|| format!("run .ci/tools first: {}", said().unwrap_or_default()))?;
        let session = call(port, Method::POST, "/session", wanted()?).await?;
        let id = text(&session["sessionId"])?;
        let browser = Self {
            session: Arc::new(Session {
                port,
                id,
                _driver: driver,
                _folder: folder,
            }),
        };
        browser.resize(WINDOW.0, WINDOW.1).await?;

        // Tab can move the focus out of the page, and passkeys sign only for a page that has the
        // focus.
        let command = "Emulation.setFocusEmulationEnabled";
        let focused = browser.session.chromium(command, json!({"enabled": true}));
        focused.await?;

        let command = "Page.addScriptToEvaluateOnNewDocument";
        browser
            .session
            .chromium(command, json!({"source": DEFER_PDFS}))
            .await?;
        Ok(browser)
    }

    /// Starts the viewers of the page's PDFs, whose frames are empty until then.
    ///
    /// # Errors
    /// Fails if a frame does not load.
    pub async fn show_pdfs(&self) -> anyhow::Result<()> {
        self.script(SHOW_PDFS, json!([])).await.map(drop)
    }

    /// Opens a URL, and waits until the page has loaded.
    ///
    /// # Errors
    /// Fails if no server answers at that URL.
    pub async fn open(&self, url: &str) -> anyhow::Result<()> {
        self.session.post("url", json!({"url": url})).await?;
        Ok(())
    }

    /// Returns the first element that matches a CSS selector, and waits for it to appear.
    ///
    /// # Errors
    /// Fails if no element matches.
    pub async fn find(&self, css: &str) -> anyhow::Result<Element> {
        let body = json!({"using": "css selector", "value": css});
        // The driver also gives up if one page replaces another while it looks.
        let found = eventually(css, PATIENCE, || async {
            self.session.post("element", body.clone()).await.map(Some)
        })
        .await?;
        Ok(Element {
            session: Arc::clone(&self.session),
            id: text(&found[ELEMENT])?,
        })
    }

    /// Runs `body` as a JavaScript function with the array `arguments`. Returns its result, and
    /// awaits it if it is a promise.
    ///
    /// # Errors
    /// Fails if the script throws.
    pub async fn script(&self, body: &str, arguments: Value) -> anyhow::Result<Value> {
        let body = json!({"script": body, "args": arguments});
        self.session.post("execute/sync", body).await
    }

    /// Presses these keys one after the other in the focused element.
    ///
    /// # Errors
    /// Fails if the browser rejects the input.
    pub async fn press(&self, keys: &str) -> anyhow::Result<()> {
        let strokes: Vec<Value> = keys
            .chars()
            .flat_map(|key| ["keyDown", "keyUp"].map(|kind| json!({"type": kind, "value": key})))
            .collect();
        let actions = json!([{"type": "key", "id": "keyboard", "actions": strokes}]);
        let body = json!({"actions": actions});
        self.session.post("actions", body).await?;
        Ok(())
    }

    /// Connects an empty virtual authenticator. `verifies` sets whether its user verification
    /// succeeds.
    ///
    /// # Errors
    /// Fails if the browser rejects the authenticator.
    pub async fn authenticator(&self, verifies: bool) -> anyhow::Result<VirtualAuthenticator> {
        let body = json!({
            "protocol": "ctap2", "transport": "internal", "hasResidentKey": true,
            "hasUserVerification": true, "isUserVerified": verifies,
        });
        let id = self.session.post("webauthn/authenticator", body).await?;
        Ok(VirtualAuthenticator {
            session: Arc::clone(&self.session),
            id: text(&id)?,
        })
    }

    /// Deletes the cookies of the page that is shown, which ends its session.
    ///
    /// # Errors
    /// Fails if the browser refuses.
    pub async fn delete_cookies(&self) -> anyhow::Result<()> {
        let deleted = self.session.call(Method::DELETE, "cookie", Value::Null);
        deleted.await.map(drop)
    }

    /// Sets the size of the viewport, in pixels.
    ///
    /// # Errors
    /// Fails if the browser refuses.
    pub async fn resize(&self, width: u32, height: u32) -> anyhow::Result<()> {
        let size =
            json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false});
        let command = "Emulation.setDeviceMetricsOverride";
        self.session.chromium(command, size).await?;
        Ok(())
    }

    /// Sets the browser's time zone, such as `Asia/Tokyo`, for all pages opened from now on.
    ///
    /// # Errors
    /// Fails if there is no such zone.
    pub async fn live_in(&self, zone: &str) -> anyhow::Result<()> {
        let command = "Emulation.setTimezoneOverride";
        let zone = json!({"timezoneId": zone});
        self.session.chromium(command, zone).await?;
        Ok(())
    }

    /// Switches between the print and the screen styles of pages.
    ///
    /// # Errors
    /// Fails if the browser refuses.
    pub async fn print(&self, printed: bool) -> anyhow::Result<()> {
        let medium = if printed { "print" } else { "" };
        let command = "Emulation.setEmulatedMedia";
        let medium = json!({"media": medium});
        self.session.chromium(command, medium).await?;
        Ok(())
    }

    /// Sets the preferred colour scheme to dark or light.
    async fn darken(&self, dark: bool) -> anyhow::Result<()> {
        let value = if dark { "dark" } else { "light" };
        let features = json!({"features": [{"name": "prefers-color-scheme", "value": value}]});
        let command = "Emulation.setEmulatedMedia";
        self.session.chromium(command, features).await?;
        Ok(())
    }

    /// Takes a PNG screenshot of the page at the given size.
    ///
    /// # Errors
    /// Fails if the browser cannot take it.
    pub async fn screenshot(&self, width: u32, height: u32, dark: bool) -> anyhow::Result<Vec<u8>> {
        self.resize(width, height).await?;
        self.darken(dark).await?;
        let picture = text(&self.session.get("screenshot").await?)?;
        self.darken(false).await?;
        self.resize(WINDOW.0, WINDOW.1).await?;
        Ok(BASE64_STANDARD.decode(picture)?)
    }

    /// Returns the serious and critical accessibility problems that axe-core finds on the page, in
    /// the light and the dark colour scheme.
    ///
    /// # Errors
    /// Fails if axe-core cannot be run.
    pub async fn serious_findings(&self) -> anyhow::Result<Vec<String>> {
        let path = repository().join(AXE);
        let axe = std::fs::read_to_string(&path)
            .with_context(|| format!("{}: run .ci/tools first", path.display()))?;
        // Inject axe-core through the driver, because the page's content security policy would
        // block it.
        let judge = format!("{axe}\n{RUN_AXE}");
        let mut findings = list(&self.script(&judge, json!([{}])).await?)?;
        self.darken(true).await?;
        // Only the contrast can differ in the dark colour scheme.
        let contrast = json!([{"runOnly": {"type": "rule", "values": ["color-contrast"]}}]);
        findings.extend(list(&self.script(RUN_AXE, contrast).await?)?);
        self.darken(false).await?;
        Ok(findings)
    }

    /// Returns the controls on the page that the keyboard cannot reach, or reaches without a
    /// visible focus outline.
    ///
    /// # Errors
    /// Fails if the browser does not answer.
    pub async fn beyond_keyboard(&self) -> anyhow::Result<Vec<String>> {
        let count = self
            .script(WATCH_FOCUS, json!([]))
            .await?
            .as_u64()
            .context("a number")?;
        let mut presses = usize::try_from(count)?;
        self.press(&TAB.repeat(presses)).await?;
        loop {
            let unreached = list(&self.script(UNREACHED, json!([])).await?)?;
            if unreached.is_empty() || presses >= MAX_TABS {
                return Ok(unreached);
            }
            self.press(&TAB.repeat(MORE_TABS)).await?;
            presses += MORE_TABS;
        }
    }
}

impl Element {
    /// Clicks the element, and waits for any page that this loads.
    ///
    /// # Errors
    /// Fails if the element cannot be clicked.
    pub async fn click(&self) -> anyhow::Result<()> {
        self.post("click", json!({})).await
    }

    /// Types text into the element.
    ///
    /// # Errors
    /// Fails if the element does not accept text.
    pub async fn write(&self, text: &str) -> anyhow::Result<()> {
        self.post("value", json!({"text": text})).await
    }

    /// Returns the element's visible text.
    ///
    /// # Errors
    /// Fails if the element no longer exists.
    pub async fn text(&self) -> anyhow::Result<String> {
        let path = format!("element/{}/text", self.id);
        text(&self.session.get(&path).await?)
    }

    async fn post(&self, what: &str, body: Value) -> anyhow::Result<()> {
        let path = format!("element/{}/{what}", self.id);
        self.session.post(&path, body).await?;
        Ok(())
    }
}

impl VirtualAuthenticator {
    /// Adds a passkey to the authenticator.
    ///
    /// # Errors
    /// Fails if the browser rejects the passkey.
    pub async fn add(&self, passkey: &DevelopmentPasskey) -> anyhow::Result<()> {
        let credential = json!({
            "credentialId": passkey.id(),
            "isResidentCredential": true,
            "rpId": passkey.credential().rp_id(),
            "privateKey": BASE64_URL_SAFE_NO_PAD.encode(passkey.private_key()),
            "userHandle": BASE64_URL_SAFE_NO_PAD.encode(passkey.person().as_str()),
            "signCount": 0,
        });
        self.post("credential", credential).await
    }

    /// Sets whether the authenticator's user verification succeeds from now on.
    ///
    /// # Errors
    /// Fails if the authenticator no longer exists.
    pub async fn verifies(&self, yes: bool) -> anyhow::Result<()> {
        self.post("uv", json!({"isUserVerified": yes})).await
    }

    /// Disconnects the authenticator. With two connected, the browser would have to ask which to
    /// use.
    ///
    /// # Errors
    /// Fails if the authenticator no longer exists.
    pub async fn remove(self) -> anyhow::Result<()> {
        let path = format!("webauthn/authenticator/{}", self.id);
        let removed = self.session.call(Method::DELETE, &path, Value::Null);
        removed.await.map(drop)
    }

    async fn post(&self, what: &str, body: Value) -> anyhow::Result<()> {
        let path = format!("webauthn/authenticator/{}/{what}", self.id);
        self.session.post(&path, body).await?;
        Ok(())
    }
}

/// Sends one request to the driver, and returns the `value` of its response.
async fn call(port: u16, method: Method, path: &str, body: Value) -> anyhow::Result<Value> {
    let body = match body {
        Value::Null => Bytes::new(),
        body => Bytes::from(serde_json::to_vec(&body)?),
    };

    let stream = TcpStream::connect(("127.0.0.1", port)).await?;
    let (mut sender, connection) = handshake(TokioIo::new(stream)).await?;

    // This task ends with the response. Its errors also make the request below fail.
    tokio::spawn(connection);
    let request = Request::builder()
        .method(method)
        .uri(path)
        .header(HOST, "localhost")
        .body(Full::new(body))?;
    let answer = sender.send_request(request).await?;
    let is_done = answer.status().is_success();

    let answer = answer.into_body().collect().await?.to_bytes();
    let mut answer: Value = serde_json::from_slice(&answer)?;
    let value = answer.get_mut("value").map(Value::take).unwrap_or_default();
    if !is_done {
        let message = value["message"].as_str().unwrap_or_default();
        bail!("{path}: {}", message.lines().next().unwrap_or_default());
    }

    Ok(value)
}

/// Returns the WebDriver capabilities with which the browser is requested.
fn wanted() -> anyhow::Result<Value> {
    let mut arguments = ARGUMENTS.to_vec();
    if is_root()? {
        // Chromium's sandbox does not work for root. For all other users it stays on.
        arguments.push("--no-sandbox");
    }
    Ok(json!({"capabilities": {"alwaysMatch": {
        "browserName": "chrome",
        "timeouts": {"implicit": ELEMENT_TIMEOUT_MS, "script": SCRIPT_TIMEOUT_MS, "pageLoad": SCRIPT_TIMEOUT_MS},
        "goog:chromeOptions": {"args": arguments},
    }}}))
}

/// Returns the port that ChromeDriver has announced in its output.
fn port_in(said: &str) -> Option<u16> {
    let (_, rest) = said.split_once("started successfully on port ")?;
    let (port, _) = rest.split_once('.')?;
    port.parse().ok()
}

fn text(value: &Value) -> anyhow::Result<String> {
    let text = value.as_str().map(str::to_owned);
    text.with_context(|| format!("{value}: no text"))
}

fn list(value: &Value) -> anyhow::Result<Vec<String>> {
    value
        .as_array()
        .with_context(|| format!("{value}: no list"))?
        .iter()
        .map(text)
        .collect()
}
