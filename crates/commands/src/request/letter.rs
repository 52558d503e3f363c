//! `bailiwick request letter`: writes a letter that refuses an order or asks the authority
//! questions, or fills in the form of Annex III of Regulation (EU) 2023/1543. The result is a
//! draft, which the signer may edit.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_answer::last_address::Unasked;
use bailiwick_answer::{Language, pdf};
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::coverage::Coverage;
use bailiwick_casework::correspondence::found::not_entered;
use bailiwick_casework::files::write_new;
use bailiwick_casework::found::FoundFile;
use bailiwick_casework::letter::{Letter, LetterRequest, write};
use bailiwick_casework::order_file::read_order;
use bailiwick_casework::profile::{Profile, policies, pseudonym_key};
use bailiwick_casework::reading::wait_for_reading;
use bailiwick_casework::same_case::{refusing_places, silent_places};
use bailiwick_casework::standing::is_denial;
use bailiwick_casework::whole_order::SearchSummary;
use bailiwick_client::named::RequestName;
use bailiwick_client::search::search_gaps;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;
use clap::Args;
use serde_json::json;

use super::denial;
use crate::caller::Caller;
use crate::lookup::read_named;
use crate::options::instant;
use crate::order::found::load_compared;
use crate::output;

/// `bailiwick request letter`.
#[derive(Clone, Debug, Default, Args)]
pub struct LetterOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order. Leave it out for
    /// an order that was never entered. Its letter cannot say that no data are held.
    pub request: Option<RequestName>,
    /// The custody jurisdiction; by default the request is looked for in all. The letter then leaves
    /// the other jurisdictions out.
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
    /// Answer all requests of the order in one letter. Unless --out ends in .pdf, this writes the outline for `disclose
    /// package --outline`, which adds the records.
    #[arg(long, requires_all = ["request", "order", "out"], conflicts_with_all = ["code", "questions", "annex_iii"])]
    pub whole_order: bool,
    /// The result of a search, so that the letter can say whom it did not find; may be repeated.
    #[arg(long, value_name = "FILE", requires = "order")]
    pub found: Vec<PathBuf>,
    /// A jurisdiction that could not be asked for the last address when the order was entered; may be
    /// repeated. A letter that finds no address then names it.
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

    /// Returns the jurisdictions that the letter need not speak for. `--jurisdiction` leaves out all others.
    pub(super) async fn left_out(
        &self,
        caller: &Caller,
    ) -> Result<BTreeSet<Jurisdiction>, Failure> {
        let Some(chosen) = self.jurisdiction else {
            return Ok(BTreeSet::new());
        };
        let cluster = caller.cluster.describe().await;
        let all = cluster
            .or_fail("could not list the jurisdictions")?
            .jurisdictions();
        Ok(all.into_iter().filter(|place| *place != chosen).collect())
    }

    /// Summarises the results of `--found` for the order in `file`.
    pub(super) fn searches(
        &self,
        profile: &Profile,
        file: &Path,
    ) -> Result<Vec<SearchSummary>, Failure> {
        if self.found.is_empty() {
            return Ok(Vec::new());
        }
        let order = read_order(file)?;
        let results = load_compared(profile, &self.found, &order)?;
        let summarise = |(path, result): (&PathBuf, FoundFile)| {
            let key = pseudonym_key(profile, result.jurisdiction)?;
            SearchSummary::new(&result, &order, &key).map_err(|error| not_entered(path, error))
        };
        self.found.iter().zip(results).map(summarise).collect()
    }

    /// Converts the command line options into a description of the letter's content.
    fn request(&self) -> Result<LetterRequest, Failure> {
        let received = self.received.as_deref();
        Ok(LetterRequest {
            gaps: Vec::new(),
            other_users: Vec::new(),
            later_users: Vec::new(),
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
    let is_stated_denial = options.code.as_deref() == Some(RefusalCode::DataNotHeld.as_str());
    let view = match &options.request {
        Some(name) => Some(read_named(caller, name, options.jurisdiction).await?),
        None if is_stated_denial => {
            Some(Box::pin(denial::request_of(caller, &order, options.jurisdiction)).await?)
        }
        None => None,
    };
    let (view, is_unread) = match view {
        Some(view) => {
            let (view, is_unread) = wait_for_reading(&caller.cluster, view).await;
            (Some(view), is_unread)
        }
        None => (None, false),
    };
    if options.whole_order
        && let (Some(view), Some(file), Some(out)) = (&view, &options.order, &options.out)
    {
        return Box::pin(super::outline::run(
            caller,
            options,
            view,
            [file.as_path(), out.as_path()],
        ))
        .await;
    }
    let (mut coverage, others) = match &view {
        Some(view) => {
            let mut places: Vec<Jurisdiction> = caller.profile.keyed_jurisdictions().collect();
            let mut dispensable = refusing_places(&policies(&caller.profile), view);
            dispensable.extend(&options.unasked);
            let silent = silent_places(&caller.cluster, view, dispensable).await;
            places.retain(|place| !silent.contains(place));
            let key = pseudonym_key(&caller.profile, view.request.jurisdiction).ok();
            Coverage::find_with_others(&caller.cluster, view, &order, key.as_ref(), &places)
                .await
                .or_fail("could not find out whether the letter is about the whole order")?
        }
        None => Default::default(),
    };
    coverage.unasked = options.unasked();
    let mut request = options.request()?;
    // A question, or a refusal for another reason, does not say that no data are held.
    let denies_records = match &request.code {
        Some(_) => is_stated_denial,
        None => request.questions.is_empty() && view.as_ref().is_some_and(is_denial),
    };
    if denies_records {
        let own = view.as_ref().map(|view| (view, is_unread));
        if let Some(place) = Box::pin(denial::check(caller, options, &order, own, &others)).await? {
            coverage.leave_out_jurisdiction();
            output::note(&format!(
                "{place} may have records too, so the letter speaks only of a part of the order. To have that checked, give --order without --jurisdiction"
            ));
        }
    }
    if let Some(view) = &view {
        request.gaps = search_gaps(&caller.cluster, view)
            .await
            .or_fail("could not find out which records the search covered")?;
    }
    for (found, order) in options.found.iter().zip(options.order.iter().cycle()) {
        let found = bailiwick_casework::correspondence::found::load(found)?;
        let key = pseudonym_key(&caller.profile, found.jurisdiction)?;
        let order = read_order(order)?;
        let counts = bailiwick_casework::found::count_accounts(&[found], &order, &key);
        request.later_users.extend(
            counts
                .iter()
                .filter(|(_, count)| count.is_only_other_times)
                .map(|(address, count)| (*address, count.found)),
        );
        request.other_users.extend(
            counts
                .into_iter()
                .filter(|(_, count)| count.is_only_other_ports())
                .map(|(address, count)| (address, count.other_ports)),
        );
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
