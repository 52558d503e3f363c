//! The command line options of an answer.

use std::path::PathBuf;

use bailiwick_answer::Language;
use clap::Args;

/// What an answer says beside its records.
#[derive(Clone, Debug, Default, Args)]
pub struct AnswerOptions {
    /// The order as the authority sent it, or as it was typed in. It is needed only if the request
    /// has no cover note, because an earlier release entered it: the authority's name, language and
    /// certificate are taken from it, and the account if there is only one.
    #[arg(long, value_name = "FILE")]
    pub order: Option<PathBuf>,
    /// Which account each subject is: the file that intake made with `request accounts`.
    #[arg(long, value_name = "FILE")]
    pub accounts: Option<PathBuf>,
    /// The language of the package: en, fr or de. Defaults to the authority's.
    #[arg(long)]
    pub language: Option<Language>,
    /// Encrypt each file of the package to this certificate of the authority (PEM or DER). Only the
    /// authority can open them then.
    ///
    /// It does so with its program for encrypted e-mail, or with
    /// `openssl cms -decrypt -binary -inform DER -in answer.pdf.p7m -inkey KEY -out answer.pdf`.
    #[arg(long, value_name = "CERTIFICATE")]
    pub encrypt_to: Option<PathBuf>,
    /// Write the package in clear text although the order asks for encryption. By default it is
    /// encrypted to the certificate that came with the order.
    #[arg(long, conflicts_with = "encrypt_to")]
    pub unencrypted: bool,
    /// How the package reaches the authority, for its manifest, such as "upload to the court's
    /// portal". Defaults to the profile's `delivery`.
    #[arg(long, value_name = "MEANS")]
    pub delivery: Option<String>,
    /// Whether the package is kept for a console: in clear text, with the encrypted files in a
    /// folder of their own.
    #[arg(skip)]
    pub is_served: bool,
    /// Whether to write no answer if an account that a search found stays unknown.
    #[arg(skip)]
    pub needs_accounts: bool,
}
