//! Shows the files that an authority sent, in a frame next to the fields that were typed from them.
//!
//! Anyone can send such a file, so none is ever served as a web page. A file's type is determined
//! from its bytes, never from its name or its sender. Only PDFs and raster images are
//! displayed by the browser. Text, HTML and SVG are shown as escaped text, and all other files are
//! downloads. No response of this module may run a script or load from another origin. E-mails,
//! structured messages and faxes are parsed in the sandbox.

mod fax;
mod kind;
mod recent;
mod unpacked;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use askama::Template;
use axum::Router;
use axum::http::HeaderValue;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use bailiwick_api::desk::{OfRequest, OrderFile};
use bailiwick_envelope::order::ATTACHMENTS;
use bailiwick_envelope::sha256;
use bailiwick_order_files::{Mail, TextMark, UnreadFormat};
use bailiwick_types::{Digest, Jurisdiction, RequestId};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;

use self::fax::{FaxRoom, ShownPage};
use self::kind::{Kind, as_text};
use self::recent::Fetch;
pub(crate) use self::recent::RecentFiles;
use self::unpacked::{File, Unpacked};
use super::case::facts::{Fact, fact, instant};
use super::{Shell, page};
use crate::Console;
use crate::page_error::PageError;
use crate::visit::{PathParameters, Visit};
use crate::words::{self, arrival};

/// The content security policy of the page inside the frame.
const FRAME_CSP: &str = "default-src 'none'; style-src 'self'; img-src 'self' data:; frame-src 'self'; form-action 'none'; \
                     base-uri 'none'; frame-ancestors 'self'";
/// The content security policy of a served file. `sandbox` gives the file its own origin, with no
/// access to the console.
const FILE: &str = "sandbox; default-src 'none'; frame-ancestors 'self'";
/// The maximum number of characters shown from a text file.
const MAX_TEXT_CHARS: usize = 50_000;
/// Returns the routes that show the files as the authority sent them, below the route of an order,
/// a request or a case.
pub(crate) fn routes(below: &str) -> Router<Arc<Console>> {
    Router::new()
        .route(&format!("{below}/original"), get(show))
        .route(&format!("{below}/original/{{file}}/{{item}}"), get(take))
}

/// The URL parameters that identify an order or request, and one of its files.
#[derive(Deserialize)]
struct FileLocation {
    order: Option<Digest>,
    jurisdiction: Option<Jurisdiction>,
    request: Option<RequestId>,
    #[serde(default)]
    file: usize,
    /// Which part of an authority's file is meant: 0 is the file itself, and files embedded in it
    /// are numbered from 1.
    #[serde(default)]
    item: usize,
}

impl FileLocation {
    /// Returns the upstream service's path of the arrival or request that has the files.
    fn upstream(&self, visit: &Visit) -> Result<String, PageError> {
        match (self.order, self.jurisdiction, self.request) {
            (Some(arrival), ..) => Ok(format!("/v1/arrivals/{arrival}")),
            (None, Some(jurisdiction), Some(request)) => Ok(visit.upstream_path(&OfRequest {
                jurisdiction,
                request,
            })),
            _ => Err(PageError::NotFound),
        }
    }
}

/// Fetches one file from the upstream service. Returns the total number of files, and this file's
/// content if the service has it.
pub(super) async fn fetch(
    visit: &Visit,
    path: &str,
    file: usize,
) -> Result<(usize, Option<Vec<u8>>), PageError> {
    let read: OrderFile = visit.get(&format!("{path}/files/{file}")).await?;
    let contents = read.contents.map(|text| BASE64_STANDARD.decode(text));
    Ok((
        read.count as usize,
        contents.transpose().map_err(|_| PageError::Away)?,
    ))
}

/// Fetches one file like [`fetch`], takes it apart, and keeps the result for a short time.
async fn fetch_unpacked(
    visit: &Visit,
    path: &str,
    file: usize,
) -> Result<(usize, Option<Arc<Unpacked>>), PageError> {
    let (count, contents) = fetch(visit, path, file).await?;
    let Some(contents) = contents else {
        return Ok((count, None));
    };

    let unpacked = tokio::task::spawn_blocking(move || Arc::new(Unpacked::new(contents)));
    let unpacked = unpacked.await.map_err(|_| PageError::Malformed)?;
    if !unpacked.has_failed {
        let fetched = Fetch {
            person: visit.person.clone(),
            path: path.to_owned(),
            file,
            count,
        };
        visit.console.recent_files.keep(fetched, unpacked.clone());
    }
    Ok((count, Some(unpacked)))
}

/// Returns a file that the visitor has just fetched, or else fetches it. Either way, the upstream
/// service authorises and logs the view.
async fn find_unpacked(visit: &Visit, path: &str, file: usize) -> Result<Arc<Unpacked>, PageError> {
    if let Some((known_count, unpacked)) =
        visit.console.recent_files.find(&visit.person, path, file)
    {
        // No order has a file with this number, so the service sends only the count.
        let (count, _) = fetch(visit, path, ATTACHMENTS).await?;
        if count == known_count {
            return Ok(unpacked);
        }
    }

    let (_, unpacked) = fetch_unpacked(visit, path, file).await?;
    unpacked.ok_or(PageError::NotFound)
}

#[derive(Template)]
#[template(path = "original.html")]
struct OriginalPage {
    shell: Shell,
    items: Vec<Item>,
}

/// A file as it is displayed on the page.
#[derive(Default)]
struct Item {
    name: String,
    /// The file's URL, or empty if the file is missing.
    link: String,
    /// The sender, subject and date, if the file is an e-mail.
    facts: Vec<Fact>,
    text: Option<String>,
    is_pdf: bool,
    is_picture: bool,
    is_superseded: bool,
    /// The pages, if the file is a fax.
    pages: Vec<ShownPage>,
    note: Option<&'static str>,
    /// The name of the file's format, if the page cannot show it properly.
    format: Option<&'static str>,
}

impl Item {
    /// Returns the key that sorts a page's files. The order itself is usually a PDF or a fax, so
    /// those come before their e-mail. Pictures, which are often logos, follow it. Earlier versions
    /// come last.
    fn rank(&self) -> (bool, bool, bool) {
        let is_document = self.is_pdf || !self.pages.is_empty();
        (self.is_superseded, !is_document, self.facts.is_empty())
    }

    fn new(visit: &Visit, file: &File, mail: Option<&Mail>) -> Self {
        let contents = &file.contents[..];
        let mut item = Self::default();
        let text = match mail {
            Some(mail) => {
                item.facts = vec![
                    fact(visit.say(arrival::SENDER), mail.sender.as_str()),
                    fact(visit.say(arrival::SUBJECT), mail.subject.as_str()),
                ];
                item.facts.extend(
                    mail.sent_at
                        .map(|at| fact(visit.say(arrival::SENT), instant(visit.language, at))),
                );
                item.note = (mail.left_out > 0).then_some(visit.say(arrival::SHORTENED));

                Some(Cow::Owned(explain_marks(visit, &mail.text)))
            }
            None if file.kind.is_displayed() => {
                item.is_pdf = file.kind == Kind::PDF;
                item.is_picture = !item.is_pdf;
                return item;
            }
            None => as_text(contents),
        };

        let format = UnreadFormat::of(contents);
        item.format = format.map(|format| format.name);
        match &text {
            _ if format.is_some_and(|format| format.is_encrypted) => {
                item.note = Some(visit.say(words::mail::ENCRYPTED))
            }
            None => item.note = Some(visit.say(arrival::NOT_SHOWN)),
            Some(text) if text.chars().nth(MAX_TEXT_CHARS).is_some() => {
                item.note = Some(visit.say(arrival::SHORTENED))
            }
            Some(_) if format.is_some() => item.note = Some(visit.say(arrival::NOT_SHOWN)),
            Some(_) => {}
        }

        item.text = text.map(|text| text.chars().take(MAX_TEXT_CHARS).collect());
        item
    }
}

/// Replaces the signs of each mark in an e-mail's text with words.
fn explain_marks(visit: &Visit, text: &str) -> String {
    TextMark::ALL
        .into_iter()
        .fold(text.to_owned(), |text, mark| {
            let words = visit.say(match mark {
                TextMark::StruckOut => words::mail::STRUCK_OUT,
                TextMark::Hidden => words::mail::HIDDEN,
                TextMark::LostFormat => words::mail::LOST_FORMAT,
            });
            text.replace(mark.start(), &format!("{}{words}", TextMark::BEGIN))
        })
}

/// Calls each file without a name `word`. If there are several, they are numbered in the order in
/// which the page shows them.
fn name_the_unnamed<'a>(items: impl IntoIterator<Item = &'a mut Item>, word: &str) {
    let unnamed: Vec<&mut Item> = items
        .into_iter()
        .filter(|item| item.name.is_empty())
        .collect();
    let is_alone = unnamed.len() == 1;
    for (at, item) in unnamed.into_iter().enumerate() {
        item.name = if is_alone {
            word.to_owned()
        } else {
            format!("{word} {}", at + 1)
        };
    }
}

/// `GET ../original`: shows all of an order's files, one below the other.
async fn show(
    visit: Visit,
    PathParameters(location): PathParameters<FileLocation>,
) -> Result<Response, PageError> {
    let path = location.upstream(&visit)?;
    let shell = Shell::for_visit(&visit, visit.say(arrival::ORIGINAL));
    let mut items: Vec<Item> = Vec::new();
    let mut seen: BTreeMap<Digest, usize> = BTreeMap::new();
    let mut fax_room = FaxRoom::default();

    for file in 0..ATTACHMENTS {
        let (count, unpacked) = fetch_unpacked(&visit, &path, file).await?;
        if let Some(unpacked) = unpacked {
            for (at, attachment) in unpacked.files.iter().enumerate() {
                let link = format!("{}/original/{file}/{at}", shell.here);

                // Small attachments of an e-mail are also stored as separate files, so list each
                // content only once. Only the e-mail has the name, and so the ending of a download.
                let index = *seen
                    .entry(sha256(&attachment.contents))
                    .or_insert(items.len());
                if let Some(known) = items.get_mut(index) {
                    if !attachment.name.is_empty() {
                        known.name.clone_from(&attachment.name);
                        if known.is_superseded == unpacked.is_superseded
                            && !known.is_pdf
                            && !known.is_picture
                        {
                            known.link = link;
                        }
                    }
                } else {
                    let mail = unpacked.mail.as_ref().filter(|_| at == 0);
                    let mut item = Item {
                        name: attachment.name.clone(),
                        is_superseded: unpacked.is_superseded,
                        link,
                        ..Item::new(&visit, attachment, mail)
                    };
                    if unpacked.has_failed && at == 0 {
                        item.note = Some(visit.say(words::mail::NOT_OPENED));
                    }
                    if let Some(fax) = fax_room.draw(attachment.contents.clone()).await {
                        item.pages = ShownPage::all_of(&visit, &fax);
                        item.note = fax.has_more.then(|| visit.say(arrival::SHORTENED));
                    }

                    items.push(item);
                }
            }
        } else if file < count {
            items.push(Item {
                note: Some(visit.say(arrival::NOT_KEPT)),
                ..Item::default()
            });
        }

        if file + 1 >= count {
            break;
        }
    }

    items.sort_by_key(Item::rank);
    let mails = items.iter_mut().filter(|item| !item.facts.is_empty());
    name_the_unnamed(mails, visit.say(arrival::MAIL_TEXT));
    name_the_unnamed(&mut items, visit.say(arrival::FILE));

    let mut shown = page(&OriginalPage { shell, items });
    shown
        .headers_mut()
        .insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static(FRAME_CSP));
    Ok(shown)
}

/// `GET ../original/{file}/{item}`: serves one file unchanged.
async fn take(
    visit: Visit,
    PathParameters(location): PathParameters<FileLocation>,
) -> Result<Response, PageError> {
    let path = location.upstream(&visit)?;
    let unpacked = find_unpacked(&visit, &path, location.file).await?;
    let file = unpacked
        .files
        .get(location.item)
        .ok_or(PageError::NotFound)?;

    let version = if unpacked.is_superseded {
        "superseded"
    } else {
        "original"
    };
    let disposition = if file.kind.is_displayed() {
        "inline"
    } else {
        "attachment"
    };
    let name = format!(
        "{version}-{}-{}.{}",
        location.file + 1,
        location.item,
        file.kind.ending
    );
    let headers = [
        (CONTENT_TYPE, file.kind.media_type.to_owned()),
        (
            CONTENT_DISPOSITION,
            format!("{disposition}; filename=\"{name}\""),
        ),
        (CONTENT_SECURITY_POLICY, FILE.to_owned()),
    ];
    Ok((headers, file.contents.clone()).into_response())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_numbered_only_if_several_have_no_name() {
        for (names, expected) in [
            (
                ["order.pdf", "", "scan.png"],
                ["order.pdf", "File", "scan.png"],
            ),
            (["order.pdf", "", ""], ["order.pdf", "File 1", "File 2"]),
        ] {
            let mut items = names.map(|name| Item {
                name: name.to_owned(),
                ..Item::default()
            });
            name_the_unnamed(&mut items, "File");
            assert_eq!(items.map(|item| item.name), expected);
        }
    }
}
