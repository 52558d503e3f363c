//! `bailiwick request letter`: writes a letter that refuses an order or asks the authority
//! questions, or fills in the form of Annex III of Regulation (EU) 2023/1543. The result is a
//! draft, which the signer may edit.

use std::path::PathBuf;

use bailiwick_answer::last_address::Unasked;
use bailiwick_answer::{Language, pdf};
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::coverage::Coverage;
use bailiwick_casework::custody::own_keys;
use bailiwick_casework::files::write_new;
use bailiwick_casework::gate::{Ask, say};
use bailiwick_casework::letter::{LetterRequest, content};
use bailiwick_casework::profile::policies_for;
use bailiwick_casework::sources::{LetterFacts, Sources};
use bailiwick_casework::standing::Obstacle;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_policy::Policy;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;
use clap::Args;
use serde_json::json;

use super::denial;
use super::letter_order::LetterOrder;
use crate::caller::Caller;
use crate::lookup::read_named;
use crate::options::instant;

/// `bailiwick request letter`.
#[derive(Clone, Debug, Default, Args)]
pub struct LetterOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order. Leave it out
    /// for an order that was never entered. Its letter cannot say that no data are held.
    pub request: Option<RequestName>,
    /// The custody jurisdiction; by default the request is looked for in all. The letter then
    /// leaves the other jurisdictions out.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The order as it was entered, which a denial or a result needs unless the desk has it. For a
    /// refusal or a question, the authority's own file is enough.
    #[arg(long, value_name = "FILE")]
    pub order: Option<PathBuf>,
    /// The authority's own file, if --order is the entered text. It adds the authority's address
    /// and language, and the other authorities of Annex III.
    #[arg(long, value_name = "FILE", requires = "order")]
    pub original: Option<PathBuf>,
    /// The language: en, fr or de. Defaults to the authority's.
    #[arg(long)]
    pub language: Option<Language>,
    /// The code for why the order is not carried out, such as `overbroad`; see
    /// docs/reference/legal-process.md. Defaults to the code with which the request was refused.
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
    /// Answer all requests of the order in one letter. Unless --out ends in .pdf, this writes the
    /// outline for `disclose package --outline`, which adds the records.
    #[arg(long, requires_all = ["request", "out"], conflicts_with_all = ["code", "questions", "annex_iii"])]
    pub whole_order: bool,
    /// The result of a search; may be repeated. A denial or a result needs that of each released
    /// search, unless the desk has it.
    #[arg(long, value_name = "FILE")]
    pub found: Vec<PathBuf>,
    /// A jurisdiction that could not be asked for the last address when the order was entered; may
    /// be repeated. A letter that finds no address then names it.
    #[arg(long, value_name = "JURISDICTION", requires = "request")]
    pub unasked: Vec<Jurisdiction>,
}

impl LetterOptions {
    /// Returns the jurisdictions of `--unasked`, which apply to every account.
    pub(super) fn unasked(&self) -> Unasked {
        Unasked {
            named: self.unasked.clone(),
            found: self.unasked.clone(),
        }
    }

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

/// Asks the gate for the letter. The look-ups are logged, so they are made only if it needs them.
async fn write(
    caller: &Caller,
    options: &LetterOptions,
    sources: &Sources<'_>,
    request: &LetterRequest,
    known: Option<&LetterFacts>,
) -> Result<String, Failure> {
    let unentered = Coverage::default();
    let view = known.map(|known| &known.view);
    let coverage = known.map_or(&unentered, |known| &known.coverage);
    let profile = &caller.profile;
    let order = sources.order;
    let ask = || content(profile, request, order, view, coverage, sources.policies);
    let mut facts = known.map(|known| known.facts.clone()).unwrap_or_default();
    let (first, warnings) = ask()?;
    let mut said = say(&facts, Ask::Letter(first));
    if let (Err(Obstacle::Unknown), Some(known)) = (&said, known) {
        facts.notes = Some(denial::notes(caller, options, sources, known).await?);
        said = say(&facts, Ask::Letter(ask()?.0));
    }

    let statement = said.map_err(|obstacle| denial::explain(obstacle, view))?;
    if let Some(place) = facts.unanswered_place() {
        terminal::note(&format!(
            "{place} may have records too, so the letter speaks only of a part of the order. To have that checked, leave out --jurisdiction"
        ));
    }

    for warning in warnings {
        terminal::note(warning);
    }

    Ok(statement.into_letter().text)
}

/// Writes a letter or the Annex III form to a file or to standard output.
pub(super) async fn run(caller: &Caller, options: &LetterOptions) -> Result<(), Failure> {
    let given = options
        .order
        .as_deref()
        .map(OrderSaid::read)
        .transpose()?
        .unwrap_or_default();

    let is_stated_denial = options.code.as_deref() == Some(RefusalCode::DataNotHeld.as_str());
    let view = match &options.request {
        Some(name) => Some(read_named(caller, name, options.jurisdiction).await?),
        None if is_stated_denial => {
            Some(Box::pin(denial::request_of(caller, &given, options.jurisdiction)).await?)
        }
        None => None,
    };

    let order = Box::pin(LetterOrder::gather(caller, options, given, view.as_ref())).await?;
    if options.whole_order
        && let (Some(view), Some(out)) = (&view, &options.out)
    {
        return Box::pin(super::outline::run(caller, options, view, &order, out)).await;
    }

    let forum = view.as_ref().map(|view| view.request.forum);
    let policies = forum.map_or_else(Vec::new, |forum| policies_for(&caller.profile, forum));
    let keys = own_keys(&caller.profile);
    let policies: Vec<&Policy> = policies.iter().collect();
    let sources = Sources {
        cluster: &caller.cluster,
        policies: &policies,
        keys: keys.iter().map(|(place, key)| (*place, key)).collect(),
        order: &order.said,
    };

    let mut request = options.request()?;
    let mut known = None;
    if let Some(view) = view {
        let mut letter = sources
            .for_letter(view, &options.unasked, None)
            .await
            .or_fail("could not find out whether the letter is about the whole order")?;
        letter.facts.searches.clone_from(&order.searches);
        letter.coverage.unasked = options.unasked();
        request.gaps.clone_from(&letter.gaps);
        known = Some(letter);
    }

    let text = Box::pin(write(caller, options, &sources, &request, known.as_ref())).await?;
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
            terminal::note(&warning);
        }
        printed.bytes
    } else {
        text.into_bytes()
    };

    write_new(path, &bytes)?;
    output.fields(&[("letter", path.display().to_string())]);
    Ok(())
}
