//! The web pages of the public logs, written for readers who are not engineers. They are plain HTML
//! without scripts, can be saved, and look like the quarterly report.
//!
//! A page shows a log's size and who has signed it. It proves nothing by itself, but names the
//! files and commands that do.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_service::config::PublicSection;
use bailiwick_tlog::cosignature::claimed_time;
use bailiwick_tlog::{NoteSignature, SignedCheckpoint};
use bailiwick_types::{Digest, Jurisdiction, Timestamp};

/// The style sheet of all public pages. Extra rules are added here instead of in the report's
/// sheets, because published reports are checked byte by byte.
const STYLE: &str = concat!(
    include_str!("../../../../core/report/assets/base.css"),
    include_str!("../../../../core/report/assets/public.css"),
    "a:focus-visible { outline-color: var(--ink); }\n"
);

/// Renders the page that lists all logs published on this vault.
pub(super) fn index(
    logs: &BTreeMap<Jurisdiction, Arc<SignedCheckpoint>>,
    public: Option<&PublicSection>,
) -> String {
    let place = public.map_or("", place);
    let rows: String = logs
        .iter()
        .map(|(jurisdiction, note)| {
            let leaves = note.checkpoint().size;
            format!(
                "<tr><td><a href=\"{place}/log/{jurisdiction}\">{jurisdiction}</a></td><td>{leaves}</td></tr>\n",
                place = escape_html(place)
            )
        })
        .collect();

    let logs = if rows.is_empty() {
        "<p>Nothing is published yet.</p>\n".to_owned()
    } else {
        format!("<table>\n<tr><th>Log</th><th>Entries</th></tr>\n{rows}</table>\n")
    };

    let about = "<p>When an authority asks for data about users, each step of its request is recorded in a public log \
                 before it takes effect. There is one log for each jurisdiction. Anybody can copy a log, and prove it if \
                 something in it is changed or removed later.</p>\n";
    render_page("Disclosure logs", place, &format!("{about}{logs}"))
}

/// Returns the configured base URL of the logs, so that links in a saved page lead back there. If
/// none is configured, returns an empty string, and links are relative to the server.
fn place(public: &PublicSection) -> &str {
    public
        .url
        .as_deref()
        .unwrap_or_default()
        .trim_end_matches('/')
}

/// Renders the page of one log. `host` is the host name that the browser used.
pub(crate) fn log(
    jurisdiction: Jurisdiction,
    note: &SignedCheckpoint,
    public: &PublicSection,
    host: &str,
) -> String {
    let checkpoint = note.checkpoint();
    let origin = escape_html(&checkpoint.origin);
    let leaves = checkpoint.size;
    let root = Digest(checkpoint.root);
    let signers: String = note
        .signatures()
        .iter()
        .map(|line| signer(line, &checkpoint.origin))
        .collect();

    let place = place(public);
    let address = match place {
        "" => format!("http://{host}"),
        place => place.to_owned(),
    };

    let address = escape_html(&format!("{address}/log/{jurisdiction}"));
    let source = match &public.policy_url {
        Some(url) => format!(
            "It is published at <a href=\"{0}\">{0}</a>.",
            escape_html(url)
        ),
        None => "Ask one of those who have signed, or the service itself.".to_owned(),
    };

    let body = format!(
        "<p>When an authority asks for user data that are kept in {jurisdiction}, each step of its request \
         is recorded here before it takes effect: the request, each approval or refusal, each \
         release. Each entry is sealed, so that it names nobody. It can be opened later, and then \
         it shows what was recorded at the time.</p>\n\
         <h2>Size of the log</h2>\n\
         <p>The log <code>{origin}</code> has {leaves} entries. Its fingerprint is \
         <code>{root}</code>. Everybody must see the same fingerprint for the same number of \
         entries: compare yours with what others see.</p>\n\
         <h2>Who has signed this fingerprint</h2>\n\
         <table>\n\
         <tr><th>Name</th><th>When</th></tr>\n\
         {signers}</table>\n\
         <p>This page does not prove these signatures. The check below does.</p>\n\
         <h2>Check it yourself</h2>\n\
         <p>You need the program <code>bailiwick</code> and a policy: a small file that says \
         whose signatures you believe. {source} Compare its keys with what the signers publish \
         themselves. Then copy the log and check the copy:</p>\n\
         <pre>bailiwick log mirror {address} copy --policy {jurisdiction}.policy\n\
         bailiwick log check copy --policy {jurisdiction}.policy</pre>\n\
         <p>The log has the format of <a href=\"https://c2sp.org/tlog-tiles\">C2SP \
         tlog-tiles</a>, so that other programs read it, too: it begins with the file <a \
         href=\"{}/log/{jurisdiction}/checkpoint\">checkpoint</a>.</p>\n\
         ",
        escape_html(place)
    );
    render_page(&format!("Disclosure log {jurisdiction}"), place, &body)
}

fn signer(line: &NoteSignature, origin: &str) -> String {
    let name = if line.name() == origin {
        "the log itself".to_owned()
    } else {
        escape_html(line.name())
    };
    let time = claimed_time(line)
        .map(Timestamp::from_seconds)
        .map_or(String::new(), |time| time.to_string());
    format!("<tr><td>{name}</td><td>{time}</td></tr>\n")
}

fn render_page(title: &str, place: &str, body: &str) -> String {
    let home = escape_html(place);
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>{title}</title>\n\
         <style>\n{STYLE}</style>\n</head>\n<body>\n\
         <header class=\"bar\"><span class=\"home\">Bailiwick</span> <a href=\"{home}/\">All disclosure logs</a></header>\n\
         <main>\n<h1>{title}</h1>\n{body}</main>\n</body>\n</html>\n"
    )
}

fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_tlog::{Checkpoint, cosign, sign_checkpoint};

    use super::*;

    fn note() -> SignedCheckpoint {
        let origin = "example/FR";
        let key = SigningKey::from_bytes(&[7; 32]);
        let checkpoint = Checkpoint::new(origin, 1_234, [9; 32]).expect("valid");
        let line = sign_checkpoint(origin, &key, &checkpoint).expect("signs");
        let mut note = SignedCheckpoint::new(checkpoint.clone(), line).expect("valid");
        let line = cosign("<b>w1", &key, &checkpoint, 1_800_000_000).expect("signs");
        note.add_signature(line).expect("another name");
        note
    }

    #[test]
    fn a_page_says_how_far_a_log_is_and_how_to_check_it() {
        let jurisdiction: Jurisdiction = "FR".parse().expect("a code");
        let mut public = PublicSection {
            listen: "127.0.0.1:1".to_owned(),
            period_seconds: 1,
            size_step: 0,
            url: None,
            policy_url: None,
        };
        let html = log(jurisdiction, &note(), &public, "\"><script>");

        for part in [
            "user data that are kept in FR",
            "has 1234 entries",
            "<td>the log itself</td>",
            "<td>&lt;b&gt;w1</td><td>2027-01-15T08:00:00",
            "log mirror http://&quot;&gt;&lt;script&gt;/log/FR copy",
            "Ask one of those who have signed",
        ] {
            assert!(html.contains(part), "{part}: {html}");
        }

        assert!(!html.contains("<script"), "{html}");
        public.url = Some("https://logs.example/".to_owned());
        public.policy_url = Some("https://example.org/policies".to_owned());

        let html = log(jurisdiction, &note(), &public, "other");
        assert!(html.contains("log mirror https://logs.example/log/FR copy"));
        assert!(html.contains("<a href=\"https://example.org/policies\">"));

        let logs = BTreeMap::from([(jurisdiction, Arc::new(note()))]);
        let shown = |public: Option<&PublicSection>| index(&logs, public);
        assert!(shown(None).contains("<a href=\"/log/FR\">FR</a></td><td>1234</td>"));

        let saved = shown(Some(&public));
        assert!(
            saved.contains("<a href=\"https://logs.example/log/FR\">"),
            "{saved}"
        );
        assert!(index(&BTreeMap::new(), None).contains("Nothing is published yet."));
    }
}
