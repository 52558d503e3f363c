//! `bailiwick request letter`: writes a letter that refuses an order or asks the authority
//! questions, or fills in the form of Annex III of Regulation (EU) 2023/1543. The result is a
//! draft, which the signer may edit.

use std::path::PathBuf;

use bailiwick_answer::{Language, pdf};
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::coverage::Coverage;
use bailiwick_casework::files::write_new;
use bailiwick_casework::letter::{Letter, LetterRequest, write};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::named::RequestName;
use bailiwick_client::search::search_gaps;
use bailiwick_service::failure::{Failure, OrFail};
use bailiwick_types::Jurisdiction;
use clap::Args;
use serde_json::json;

use crate::caller::Caller;
use crate::lookup::read_named;
use crate::options::instant;
use crate::output;

/// `bailiwick request letter`.
#[derive(Clone, Debug, Default, Args)]
pub struct LetterOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order. Leave it out for
    /// an order that was never entered.
    pub request: Option<RequestName>,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The order as the authority sent it, or as it was typed in: the authority's name, address,
    /// file number and language are taken from it.
    #[arg(long, value_name = "FILE")]
    pub order: Option<PathBuf>,
    /// The language: en, fr or de. Defaults to the authority's.
    #[arg(long)]
    pub language: Option<Language>,
    /// The code for why the order is not carried out, such as `overbroad`; see
    /// docs/legal-process.md. Defaults to the code with which the request was refused.
    #[arg(long)]
    pub code: Option<String>,
    /// A question for the authority; may be repeated. Defaults to questions about what an
    /// incomplete request lacks.
    #[arg(long = "question", value_name = "TEXT")]
    pub questions: Vec<String>,
    /// Write the form of Annex III, with which a provider reports that it cannot carry out a
    /// European order.
    #[arg(long)]
    pub annex_iii: bool,
    /// In the form: an explanation of the reason.
    #[arg(long, value_name = "TEXT", requires = "annex_iii")]
    pub explanation: Option<String>,
    /// In the form: say that a hold preserves the data. For an open request, the form says so
    /// anyway.
    #[arg(long, requires = "annex_iii")]
    pub preserved: bool,
    /// When the order arrived (RFC 3339); defaults to when it was entered, or to today.
    #[arg(long, value_name = "TIME")]
    pub received: Option<String>,
    /// The new file: a PDF if its name ends in .pdf, else text. Without this option the letter is
    /// printed.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

impl LetterOptions {
    /// Converts the command line options into a description of the letter's content.
    fn request(&self) -> Result<LetterRequest, Failure> {
        let received = self.received.as_deref();
        Ok(LetterRequest {
            gaps: Vec::new(),
            language: self.language,
            code: self.code.clone(),
            questions: self.questions.clone(),
            annex_iii: self.annex_iii,
            explanation: self.explanation.clone(),
            preserved: self.preserved,
            received: received.map(|text| instant("received", text)).transpose()?,
        })
    }
}

/// Writes a letter or the Annex III form to a file or to standard output.
pub(super) async fn run(caller: &Caller, options: &LetterOptions) -> Result<(), Failure> {
    let order = options
        .order
        .as_deref()
        .map(OrderSaid::read)
        .transpose()?
        .unwrap_or_default();
    let view = match &options.request {
        Some(name) => Some(read_named(caller, name, options.jurisdiction).await?),
        None => None,
    };
    let places: Vec<Jurisdiction> = caller.profile.keyed_jurisdictions().collect();
    let coverage = match &view {
        Some(view) => {
            let key = pseudonym_key(&caller.profile, view.request.jurisdiction).ok();
            Coverage::find(&caller.cluster, view, &order, key.as_ref(), &places)
                .await
                .or_fail("could not find out whether the letter is about the whole order")?
        }
        None => Coverage::default(),
    };
    let mut request = options.request()?;
    if let Some(view) = &view {
        request.gaps = search_gaps(&caller.cluster, view)
            .await
            .or_fail("could not find out which records the search covered")?;
    }
    let Letter { text, warnings } =
        write(&caller.profile, &request, &order, view.as_ref(), &coverage)?;
    for warning in warnings {
        output::note(warning);
    }
    let output = caller.output;
    let Some(path) = &options.out else {
        output.document(&json!({ "letter": text }), || text.trim_end().to_owned());
        return Ok(());
    };
    let is_pdf = path
        .extension()
        .is_some_and(|extension| extension.eq_ignore_ascii_case("pdf"));
    let bytes = if is_pdf {
        let printed = pdf::print_letter(&text);
        if let Some(warning) = pdf::warning(&printed.escaped) {
            output::note(&warning);
        }
        printed.bytes
    } else {
        text.into_bytes()
    };
    write_new(path, &bytes)?;
    output.fields(&[("letter", path.display().to_string())]);
    Ok(())
}
