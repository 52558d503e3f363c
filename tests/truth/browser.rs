//! Uses the clerk's pages as a browser does: it keeps cookies, follows redirects and sends forms.

use std::collections::BTreeMap;
use std::sync::Mutex;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::cluster::{Response, connect, exchange};

pub(crate) type Fields = Vec<(String, String)>;

type Cookies = BTreeMap<String, String>;

/// Each person's cookies, which all threads share as a browser's tabs do. A fifth sign-in ends a
/// person's oldest session, so one for every order would sign out a thread that is still working on
/// a long order.
static SESSIONS: Mutex<BTreeMap<&str, Cookies>> = Mutex::new(BTreeMap::new());

/// The session of one person.
pub(crate) struct Browser {
    port: u16,
    pub(crate) person: &'static str,
    cookies: Cookies,
    /// The path of the page that was loaded last.
    pub(crate) path: String,
    pub(crate) page: String,
}

impl Browser {
    pub(crate) fn sign_in(port: u16, person: &'static str) -> Result<Self> {
        let mut browser = Self {
            port,
            person,
            cookies: BTreeMap::new(),
            path: String::new(),
            page: String::new(),
        };

        let mut sessions = SESSIONS.lock().expect("no thread has panicked");
        if let Some(cookies) = sessions.get(person).cloned() {
            browser.cookies = cookies;
            browser.load(&format!("/{person}/"))?;
            if !browser.path.contains("/sign-in") {
                return Ok(browser);
            }
        }

        browser.load(&format!("/{person}/sign-in"))?;
        browser.sign("/sign-in")?;
        sessions.insert(person, browser.cookies.clone());
        Ok(browser)
    }

    /// Sends a request, and follows redirects. `body` has a content type and the bytes to post.
    pub(crate) fn fetch(&mut self, path: &str, body: Option<(&str, &[u8])>) -> Result<Response> {
        let host = format!("localhost:{}", self.port);
        let cookies: Vec<String> = self
            .cookies
            .iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect();

        let (method, content) = body.map_or(("GET", String::new()), |(kind, _)| {
            ("POST", format!("Content-Type: {kind}\r\n"))
        });
        let head = format!(
            "{method} {path} HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}\r\nAccept-Language: en\r\nCookie: {}\r\n{content}",
            cookies.join("; ")
        );
        let response = exchange(
            connect(self.port)?,
            &head,
            body.map_or(&[], |(_, bytes)| bytes),
        )?;

        let set = response
            .headers("set-cookie")
            .filter_map(|cookie| cookie.split(';').next()?.split_once('='));
        self.cookies
            .extend(set.map(|(name, value)| (name.to_owned(), value.to_owned())));

        let next = response
            .headers("location")
            .next()
            .map(|next| next.replace(&format!("http://{host}"), ""));
        match next {
            Some(next) => self.fetch(next.split('#').next().unwrap_or_default(), None),
            None => {
                self.path = path.to_owned();
                Ok(response)
            }
        }
    }

    fn show(&mut self, response: &Response) -> Result<()> {
        self.page = response.text();
        ensure!(
            response.status < 400,
            "{} answered {}: {}",
            self.path,
            response.status,
            self.text()
        );
        Ok(())
    }

    pub(crate) fn load(&mut self, path: &str) -> Result<()> {
        let response = self.fetch(path, None)?;
        self.show(&response)
    }

    /// Drops an authority's file on the clerk's page, and returns the path of its case.
    pub(crate) fn drop_original(&mut self, text: &str) -> Result<String> {
        let path = format!("/{}/orders", self.person);
        self.upload(&path, &vec![("files".to_owned(), text.to_owned())])?;
        Ok(self.path.clone())
    }

    /// Posts a multipart form. The field `files` is uploaded as a file.
    fn upload(&mut self, path: &str, fields: &Fields) -> Result<()> {
        let mut body = String::new();
        for (name, value) in fields {
            let file = match name.as_str() {
                "files" if value.is_empty() => "; filename=\"\"",
                "files" => "; filename=\"upload.txt\"",
                _ => "",
            };
            body += &format!(
                "--cut\r\nContent-Disposition: form-data; name=\"{name}\"{file}\r\n\r\n{value}\r\n"
            );
        }

        body += "--cut--\r\n";
        let response = self.fetch(
            path,
            Some(("multipart/form-data; boundary=cut", body.as_bytes())),
        )?;
        self.show(&response)
    }

    fn post(&mut self, path: &str, fields: &Fields) -> Result<Response> {
        let encode =
            |text: &str| -> String { text.bytes().map(|byte| format!("%{byte:02X}")).collect() };
        let pairs: Vec<String> = fields
            .iter()
            .map(|(name, value)| format!("{}={}", encode(name), encode(value)))
            .collect();
        self.fetch(
            path,
            Some((
                "application/x-www-form-urlencoded",
                pairs.join("&").as_bytes(),
            )),
        )
    }

    /// Returns the form whose action ends in `action`, and which contains `marker`.
    pub(crate) fn form(&self, action: &str, marker: &str) -> Option<&str> {
        let mut forms = self
            .page
            .split("<form")
            .skip(1)
            .filter_map(|rest| rest.split("</form>").next());
        forms.find(|form| {
            attribute(form, "action").is_some_and(|path| path.ends_with(action))
                && form.contains(marker)
        })
    }

    /// Sends a form with `given`, and with the page's own values for all other fields.
    pub(crate) fn submit(
        &mut self,
        action: &str,
        marker: &str,
        given: &[(&str, &str)],
    ) -> Result<()> {
        let form = self.form(action, marker).with_context(|| {
            format!(
                "{} has no form {action} {marker}: {}",
                self.path,
                self.text()
            )
        })?;
        let path = attribute(form, "action").unwrap_or_default();

        let mut fields = default_values(form);
        fields.retain(|(name, _)| given.iter().all(|(other, _)| other != name));
        fields.extend(
            given
                .iter()
                .map(|(name, value)| ((*name).to_owned(), (*value).to_owned())),
        );
        if form.contains("multipart/form-data") {
            return self.upload(&path, &fields);
        }

        let response = self.post(&path, &fields)?;
        self.show(&response)
    }

    /// Answers the page's challenge with the person's development passkey, and sends the form.
    pub(crate) fn sign(&mut self, action: &str) -> Result<()> {
        let challenge = attribute(&self.page, "data-challenge")
            .with_context(|| format!("nothing to sign: {}", self.text()))?;
        let path = format!("/{}/development/assertion", self.person);
        let assertion: BTreeMap<String, Value> = serde_json::from_slice(
            &self
                .post(&path, &vec![("challenge".to_owned(), challenge)])?
                .body,
        )?;
        let given: Vec<(&str, &str)> = assertion
            .iter()
            .filter_map(|(name, value)| Some((name.as_str(), value.as_str()?)))
            .collect();
        self.submit(action, "", &given)
    }

    /// Returns the page's links that contain `part`.
    pub(crate) fn links(&self, part: &str) -> Vec<String> {
        let links = self
            .page
            .split("<a")
            .filter_map(|tag| attribute(tag.split('>').next()?, "href"));
        links.filter(|link| link.contains(part)).collect()
    }

    pub(crate) fn text(&self) -> String {
        let main = self.page.split("<main").last().unwrap_or_default();
        let words = main
            .split('<')
            .filter_map(|piece| piece.split_once('>'))
            .flat_map(|(_, text)| text.split_whitespace());
        unescape(&words.take(250).collect::<Vec<_>>().join(" "))
    }
}

pub(crate) fn attribute(html: &str, name: &str) -> Option<String> {
    let (_, rest) = html.split_once(&format!(" {name}=\""))?;
    Some(unescape(rest.split('"').next()?))
}

fn unescape(html: &str) -> String {
    [
        ("&#34;", "\""),
        ("&quot;", "\""),
        ("&#39;", "'"),
        ("&#60;", "<"),
        ("&#62;", ">"),
        ("&#38;", "&"),
        ("&amp;", "&"),
    ]
    .iter()
    .fold(html.to_owned(), |text, (entity, character)| {
        text.replace(entity, character)
    })
}

/// Returns what a browser sends for a form that the user has not changed.
fn default_values(form: &str) -> Fields {
    let mut fields = Fields::new();
    for (tag, text) in form.split('<').filter_map(|piece| piece.split_once('>')) {
        let name = attribute(tag, "name");
        let value = attribute(tag, "value");
        let is_chosen = tag.contains(" checked") || tag.contains(" selected");
        let needs_choice = matches!(
            attribute(tag, "type").as_deref(),
            Some("checkbox" | "radio")
        );

        match (tag.split_whitespace().next(), name) {
            (Some("input"), Some(name)) if is_chosen || !needs_choice => {
                fields.push((name, value.unwrap_or_default()))
            }
            (Some("textarea"), Some(name)) => fields.push((name, unescape(text))),
            (Some("select"), Some(name)) => fields.push((name, "\0".to_owned())),
            (Some("option"), _) => {
                if let Some((_, current)) = fields
                    .last_mut()
                    .filter(|(_, current)| is_chosen || current == "\0")
                {
                    *current = value.unwrap_or_default();
                }
            }
            _ => {}
        }
    }

    fields
}
