//! Reads strangers' signed files, e-mails and faxes in a child process, so that a fault in a parser
//! cannot reach the keys of an approver or a console, or stop the service.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! The child is a fresh start of the same program, or of the small program `bailiwick-sandbox` for
//! a key holder. `child` confines it, and `bailiwick-sandbox-client` starts it.
//!
//! # Security
//! A file that takes over the child can make it report a seal or a page that is not there. It
//! cannot affect another order, because each child answers one question. A program whose `main`
//! does not call [`serve_if_asked`] cannot start a child, and parses the files itself.

mod child;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_order_files::{Attachment, Fax, Mail};
use bailiwick_sandbox_client::{ARGUMENT, FIND_SEAL, Reader, SealAnswer, SealQuestion, set_reader};
use bailiwick_signature::{TrustedCertificates, find_signed};
use bailiwick_types::seal::{Revocation, SealFailure, VerifiedSignature};
use bailiwick_types::{Digest, Timestamp, codec};
use bytes::Bytes;

/// The processor time of a child. An ordinary seal takes a few milliseconds.
const PROCESSOR_SECONDS: u64 = 10;
/// The first byte of a question about the document in a `.p7m` file. The file follows.
const UNPACK: u8 = 2;
/// The first byte of a question about a fax. A byte with the maximum number of pages follows, and
/// then the file.
const DRAW_FAX: u8 = 3;
/// The first byte of a question about the files within an e-mail or an order. The file follows.
const OPEN_MESSAGE: u8 = 4;

/// An e-mail without its attachments, and the name and contents of each file within a message.
type MessageAnswer = (Option<Mail>, Vec<(String, Bytes)>);

/// Answers one question and exits, if this process was started as the child. Call it first in
/// `main`.
pub fn serve_if_asked() {
    if std::env::args_os()
        .nth(1)
        .is_some_and(|first| first == ARGUMENT)
    {
        child::serve(PROCESSOR_SECONDS, answer);
    }
    set_reader(Reader::ThisProgram);
}

/// Parses files in this process from now on, unless `main` has called [`serve_if_asked`].
pub fn read_here_by_default() {
    set_reader(Reader::ThisProcess(answer));
}

/// Works like [`bailiwick_sandbox_client::find_seal`], also in a program that cannot start a child.
///
/// # Errors
/// [`SealFailure`].
pub fn find_seal(
    files: &[&[u8]],
    signers: &BTreeSet<Digest>,
    received_at: Timestamp,
    patience: Duration,
) -> Result<Option<(usize, VerifiedSignature)>, SealFailure> {
    read_here_by_default();
    bailiwick_sandbox_client::find_seal(files, signers, received_at, patience)
}

/// Returns the document inside a `.p7m` file, as [`bailiwick_signature::unpack`] does. Returns
/// `None` also if the child fails, which is logged. Blocks until the child has ended.
pub fn unpack(file: &[u8]) -> Option<Vec<u8>> {
    let question = [&[UNPACK][..], file].concat();
    let document = ask(&question, file.len()).ok()?;
    (!document.is_empty()).then_some(document)
}

/// Returns the files within an e-mail or an authority's structured message. For an e-mail, it also
/// returns the e-mail without its attachments. Any other file has neither. Returns `None` if the
/// child fails, which is logged. Blocks until the child has ended.
pub fn open_message(file: &[u8]) -> Option<(Option<Mail>, Vec<Attachment>)> {
    let question = [&[OPEN_MESSAGE][..], file].concat();
    // Text grows by UTF-8 and by its marks, and an attached e-mail is listed along with its contents.
    let reply = ask(&question, 8 * file.len() + (64 << 10)).ok()?;
    let (mail, files): MessageAnswer = codec::decode_file(&reply).ok()?;
    let attachments = files.into_iter().map(|(name, contents)| Attachment {
        name,
        contents: contents.into(),
    });
    Some((mail, attachments.collect()))
}

fn parse_message(file: &[u8]) -> MessageAnswer {
    let mut mail = Mail::parse(file);
    let files = match &mut mail {
        Some(mail) => mail
            .attachments
            .drain(..)
            .map(|attachment| (attachment.name, attachment.contents.into()))
            .collect(),
        None => bailiwick_order_files::read(file)
            .into_iter()
            .flat_map(|message| message.documents)
            .map(|document| (document.name.unwrap_or_default(), document.contents.into()))
            .collect(),
    };
    (mail, files)
}

/// The maximum size of an encoded [`Fax`]: its pictures, and a few bytes for each of 255 pages.
const FAX_ANSWER_BYTES: usize = Fax::MAX_BYTES + (16 << 10);

/// Draws the pages of a TIFF file, as [`Fax::draw`] does. Returns `None` if the child fails, which
/// is logged. Blocks until the child has ended.
pub fn draw_fax(file: &[u8], max_pages: u8) -> Option<Fax> {
    let question = [&[DRAW_FAX, max_pages][..], file].concat();
    let fax: Fax = codec::decode_file(&ask(&question, FAX_ANSWER_BYTES).ok()?).ok()?;
    (fax.pages.len() <= usize::from(max_pages)).then_some(fax)
}

/// Has a new child answer a question, with at most `answer_bytes` bytes.
fn ask(question: &[u8], answer_bytes: usize) -> Result<Vec<u8>, SealFailure> {
    read_here_by_default();
    bailiwick_sandbox_client::ask(question, answer_bytes)
}

/// Parses the files in a question. Returns `None` if the question itself is malformed.
fn answer(question: &[u8]) -> Option<Vec<u8>> {
    match question.split_first()? {
        (&UNPACK, file) => Some(bailiwick_signature::unpack(file).unwrap_or_default()),
        (&OPEN_MESSAGE, file) => codec::encode_file(&parse_message(file)).ok(),
        (&DRAW_FAX, [max_pages, file @ ..]) => {
            codec::encode_file(&Fax::draw(file, usize::from(*max_pages))).ok()
        }
        (&FIND_SEAL, rest) => {
            let (files, signers, received_at): SealQuestion = codec::decode_file(rest).ok()?;
            let files: Vec<&[u8]> = files.iter().map(Vec::as_slice).collect();
            let trusted = TrustedCertificates::from_signers(signers);
            let seal: SealAnswer =
                find_signed(&files, &trusted, received_at).map(|(place, seal)| {
                    (
                        place,
                        (seal.signer, seal.organization, seal.certificate),
                        (seal.signed_at, seal.valid_from, seal.valid_until),
                        seal.revocation == Revocation::NotRevoked,
                    )
                });
            codec::encode(&seal).ok()
        }
        _ => None,
    }
}
