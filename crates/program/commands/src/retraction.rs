//! `bailiwick retraction`: takes wrong records out of answers, and then deletes them. A clerk
//! enters a retraction, and a reviewer of each committee signs it on their own device.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::custody::own_keys;
use bailiwick_casework::gate::{Ask, say};
use bailiwick_casework::losses;
use bailiwick_casework::profile::{policies_for, pseudonym_key};
use bailiwick_casework::retractions::Retractions;
use bailiwick_casework::retractions::answers::complete_from;
use bailiwick_casework::retractions::review::{Reader, Review};
use bailiwick_casework::sources::Sources;
use bailiwick_client::named::RequestName;
use bailiwick_client::{calls, now};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::hold::{HoldDecision, SignedHoldDecision};
use bailiwick_envelope::letter_case::all_spellings;
use bailiwick_envelope::retraction::{
    AccountHash, RETRACTED_ACCOUNTS, RETRACTION_DELAY, RecordFilter, Retraction, RetractionAction,
    RetractionPhase, RetractionState,
};
use bailiwick_envelope::retraction_review::Protection;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::pseudonym;
use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, ShardId, SubjectPseudonym, Timestamp,
};
use clap::{Args, Subcommand};
use serde::Serialize;

use crate::caller::Caller;
use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::desk::case_id;
use crate::lookup::read_named;
use crate::options::{GlobalOptions, instant};
use crate::output::Column;

/// `bailiwick retraction`.
#[derive(Debug, Subcommand)]
pub enum RetractionVerb {
    /// Enter a retraction, and count its records; it has no effect until reviewers have agreed.
    Enter(Box<EnterRetraction>),
    /// Agree to a retraction, and sign that on this device.
    Agree(RetractionDecision),
    /// Refuse a retraction that is waiting, and sign that on this device.
    Refuse(RetractionDecision),
    /// Sign that the records of a retraction count again, as far as they are still stored.
    Undo(RetractionDecision),
    /// List retractions.
    List {
        /// The custody jurisdiction; defaults to the one in the profile.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
    },
    /// Show a retraction and everybody who signed it.
    Show {
        /// Which retraction.
        #[command(flatten)]
        name: RetractionName,
        /// Fail unless it names exactly the accounts in this file; this needs the pseudonym key.
        #[arg(long, value_name = "FILE")]
        accounts: Option<PathBuf>,
    },
    /// List the delivered answers that may be wrong because of a retraction.
    Answers(RetractionName),
    /// Write the letter which says that an earlier answer may be wrong.
    Letter {
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        request: RequestName,
        /// The custody jurisdiction; defaults to the one that has the request.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
    },
}

/// An existing retraction.
#[derive(Clone, Debug, Args)]
pub struct RetractionName {
    /// The retraction's id, or at least 8 digits of it.
    pub retraction: String,
    /// The custody jurisdiction; defaults to the one in the profile.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
}

/// A reviewer's decision about a retraction.
#[derive(Clone, Debug, Args)]
pub struct RetractionDecision {
    /// Which retraction.
    #[command(flatten)]
    pub name: RetractionName,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// `bailiwick retraction enter`.
#[derive(Clone, Debug, Args)]
pub struct EnterRetraction {
    /// The earliest time at which the records were stored (RFC 3339).
    #[arg(long, value_name = "TIME")]
    pub stored_from: String,
    /// The latest time at which they were stored (RFC 3339); it must not be in the future.
    #[arg(long, value_name = "TIME")]
    pub stored_until: String,
    /// The earliest of the records' own dates (RFC 3339); by default there is no limit.
    #[arg(long, value_name = "TIME")]
    pub from: Option<String>,
    /// The latest of their own dates (RFC 3339), with the rest of its minute; by default there is
    /// no limit.
    #[arg(long, value_name = "TIME")]
    pub to: Option<String>,
    /// A kind of record, `phone` or `ip`; may be repeated; defaults to all kinds.
    #[arg(long = "kind")]
    pub kinds: Vec<Category>,
    /// A file with one account id on each line; by default the records of all accounts are meant.
    #[arg(long, value_name = "FILE")]
    pub accounts: Option<PathBuf>,
    /// Why the records are wrong. The reviewers read this, and it is kept, so name no user in it.
    #[arg(long)]
    pub reason: String,
    /// The custody jurisdiction; defaults to the one in the profile.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
}

/// Runs `bailiwick retraction`.
///
/// # Errors
/// [`Failure`] when an input is wrong, the user does not confirm, or the cluster refuses or does
/// not answer.
pub fn run(verb: &RetractionVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        let state = match verb {
            RetractionVerb::Enter(options) => enter(caller, options).await?,
            RetractionVerb::Agree(of) => return decide(caller, of, RetractionAction::Agree).await,
            RetractionVerb::Refuse(of) => {
                return decide(caller, of, RetractionAction::Refuse).await;
            }
            RetractionVerb::Undo(of) => return decide(caller, of, RetractionAction::Undo).await,
            RetractionVerb::Show { name, accounts } => {
                let state = find(caller, name).await?;
                if let Some(file) = accounts {
                    check_accounts(caller, &state.retraction, file)?;
                }
                state
            }
            RetractionVerb::List { jurisdiction } => return list(caller, *jurisdiction).await,
            RetractionVerb::Answers(name) => return answers(caller, name).await,
            RetractionVerb::Letter {
                request,
                jurisdiction,
            } => {
                let view = read_named(caller, request, *jurisdiction).await?;
                return Box::pin(letter(caller, view)).await;
            }
        };

        let review = review(caller, &state).await?;
        caller.output.fields(&fields(&state, review));
        Ok(())
    })
}

async fn enter(caller: &Caller, options: &EnterRetraction) -> Result<RetractionState, Failure> {
    let profile = &caller.profile;
    let jurisdiction = profile.jurisdiction_or(options.jurisdiction)?;
    let mut filter = RecordFilter::new(
        instant("stored-from", &options.stored_from)?,
        instant("stored-until", &options.stored_until)?,
    );
    if let Some(from) = &options.from {
        filter.from = instant("from", from)?.minute();
    }
    if let Some(to) = &options.to {
        filter.to = Minute(instant("to", to)?.minute().0.saturating_add(1));
    }

    if !options.kinds.is_empty() {
        filter.kinds = options.kinds.iter().copied().collect();
    }

    let reason = options.reason.clone();
    let clerk = profile.name.clone();
    let mut retraction = Retraction::new(jurisdiction, filter, reason, clerk, now());
    let mut subjects = BTreeSet::new();
    if let Some(file) = &options.accounts {
        subjects = read_accounts(caller, jurisdiction, file)?;
        retraction.accounts = subjects.iter().map(AccountHash::of).collect();

        // An empty list would mean all accounts.
        if !(1..=RETRACTED_ACCOUNTS).contains(&retraction.accounts.len()) {
            return Err(Failure::usage(
                format!("invalid list of accounts in {}", file.display()),
                format!(
                    "it must have 1 to {RETRACTED_ACCOUNTS} accounts, and an account counts once for each \
                     letter case of a UUID and for each pseudonym key"
                ),
                "enter the retraction in parts, or leave --accounts out",
            ));
        }
    }

    let home = ShardId::home(jurisdiction);
    let message = (home, retraction, subjects);
    caller
        .cluster
        .send(home, calls::ENTER_NAMED_RETRACTION, &message)
        .await
        .or_fail("could not enter the retraction")
}

/// Reads the size of a retraction, and for a reviewer also what protects its records.
async fn review(caller: &Caller, state: &RetractionState) -> Result<Review, Failure> {
    let mut reader = Reader::Other;
    if caller.profile.reviewer.is_some() {
        let (section, key) = caller.profile.reviewer()?;
        let enquiry = state.retraction.enquiry();
        let signed = HoldDecision::sign(enquiry, section.role, section.slot, &key);
        reader = Reader::Reviewer(Box::new(signed.into()));
    }
    Ok(Review::read(&caller.cluster, state, reader).await)
}

fn read_accounts(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    file: &Path,
) -> Result<BTreeSet<SubjectPseudonym>, Failure> {
    let text = std::fs::read_to_string(file).map_err(|error| Failure::file(file, &error))?;
    let key = pseudonym_key(&caller.profile, jurisdiction)?;
    Ok(text
        .trim_start_matches('\u{feff}')
        .lines()
        .filter(|line| !line.trim().is_empty())
        .flat_map(all_spellings)
        .flat_map(|account| key.all_pseudonyms(pseudonym(&key, &account)))
        .collect())
}

fn check_accounts(caller: &Caller, retraction: &Retraction, file: &Path) -> Result<(), Failure> {
    let subjects = read_accounts(caller, retraction.jurisdiction, file)?;
    let listed: BTreeSet<AccountHash> = subjects.iter().map(AccountHash::of).collect();
    if !listed.is_empty() && listed == retraction.accounts {
        return Ok(());
    }
    Err(Failure::refused(
        "the accounts differ",
        format!(
            "the retraction does not name exactly the accounts in {}",
            file.display()
        ),
        "have a reviewer refuse it, unless the file is wrong",
    ))
}

async fn decide(
    caller: &Caller,
    options: &RetractionDecision,
    action: RetractionAction,
) -> Result<(), Failure> {
    let (section, key) = caller.profile.reviewer()?;
    let state = find(caller, &options.name).await?;
    check_way_to_stop(&state, action)?;

    let consequences = match action {
        RetractionAction::Agree => {
            "Once a reviewer of each committee has agreed, answers leave these records out, and they are \
             deleted after seven days"
        }
        RetractionAction::Undo => {
            "If a reviewer of each committee signs within seven days, the records that are still \
             stored count again. After `deleted_from`, every answer for these kinds and dates gets \
             a reservation"
        }
        _ => "The retraction then never takes effect",
    };

    let review = review(caller, &state).await?;
    let facts: Vec<String> = fields(&state, review)
        .into_iter()
        .map(|(name, value)| format!("{name}: {}", crate::output::printable(&value)))
        .collect();
    let person = &section.person;
    let verb = action.as_str();
    let question = format!(
        "{person} signs `{verb}` ({}). {consequences}",
        facts.join("; ")
    );
    if !confirm_or_fail(options.confirm, &question, caller.output)? {
        return Ok(());
    }

    let statement = state.retraction.statement_at(action, now());
    let decision = HoldDecision::sign(statement, section.role, section.slot, &key);
    let home = ShardId::home(state.retraction.jurisdiction);
    let message = (home, SignedHoldDecision::from(decision));
    let decided = caller
        .cluster
        .send(home, calls::DECIDE_RETRACTION, &message);
    let state = decided.await.or_fail("could not record the decision")?;
    caller.output.fields(&fields(&state, review));

    Ok(())
}

/// Checks that a reviewer who wants to stop a retraction has chosen the command that does so in its
/// present state.
fn check_way_to_stop(state: &RetractionState, action: RetractionAction) -> Result<(), Failure> {
    let phase = state.phase_at(now());
    let (who, verb) = match action {
        RetractionAction::Refuse if phase.hides_records() => {
            ("a reviewer of each committee", "undo")
        }
        RetractionAction::Undo if phase == RetractionPhase::Waiting => ("one reviewer", "refuse"),
        _ => return Ok(()),
    };

    Err(Failure::refused(
        "nothing was signed",
        format!("the retraction's state is {}", phase.as_str()),
        format!(
            "to stop it, {who} signs `bailiwick retraction {verb} {} --jurisdiction {}`",
            state.retraction.id().short(),
            state.retraction.jurisdiction
        ),
    ))
}

async fn read(caller: &Caller, named: Option<Jurisdiction>) -> Result<Retractions, Failure> {
    let jurisdiction = caller.profile.jurisdiction_or(named)?;
    Retractions::read(&caller.cluster, jurisdiction)
        .await
        .or_fail(format!("could not read the retractions of {jurisdiction}"))
}

/// Finds a retraction by the id that its own content gives, because people sign what they were
/// shown.
async fn find(caller: &Caller, name: &RetractionName) -> Result<RetractionState, Failure> {
    let jurisdiction = caller.profile.jurisdiction_or(name.jurisdiction)?;
    let retractions = read(caller, Some(jurisdiction)).await?;
    choose(retractions.0, &name.retraction, jurisdiction)
}

/// Chooses the one of a jurisdiction's retractions whose id begins with `id`.
fn choose(
    mut states: Vec<RetractionState>,
    id: &str,
    jurisdiction: Jurisdiction,
) -> Result<RetractionState, Failure> {
    let start = id.to_ascii_lowercase();
    states.retain(|state| state.retraction.id().to_string().starts_with(&start));

    let cause = match states.len() {
        _ if start.len() < 8 => "at least 8 digits of its id are needed".to_owned(),
        0 => format!("{jurisdiction} has no retraction with this id"),
        1 => return Ok(states.remove(0)),
        _ => format!("several ids in {jurisdiction} begin with these digits"),
    };
    Err(Failure::usage(
        format!("could not find retraction {id}"),
        cause,
        "name its jurisdiction with --jurisdiction, and see `bailiwick retraction list`",
    ))
}

/// Says whether a hold or an open request covers any of a retraction's records.
fn protection_fields(protection: Protection) -> [(&'static str, String); 2] {
    let describe = |is_covered: bool, warning: &str| {
        if is_covered {
            warning.to_owned()
        } else if protection.is_incomplete {
            "could not be checked; are all vaults running and upgraded?".to_owned()
        } else {
            "none".to_owned()
        }
    };

    let held = "some of these records are under a hold; tell nobody";
    let requested = "an open request asks for some of these records";
    [
        ("holds", describe(protection.by_hold, held)),
        ("open_requests", describe(protection.by_request, requested)),
    ]
}

fn fields(state: &RetractionState, review: Review) -> Vec<(&'static str, String)> {
    let retraction = &state.retraction;
    let filter = &retraction.filter;
    let kinds: Vec<String> = filter.kinds.iter().map(ToString::to_string).collect();
    let signed: Vec<String> = state
        .decisions_at(now())
        .filter_map(|(decision, by)| {
            let action = retraction.action_of(decision)?.as_str();
            Some(format!("{by} ({}): {action}", decision.role))
        })
        .collect();

    let limit = |minute: Minute, none: u32| {
        if minute.0 == none {
            "no limit".to_owned()
        } else {
            minute.start().to_string()
        }
    };

    let mut fields = vec![
        ("retraction", retraction.id().to_string()),
        ("jurisdiction", retraction.jurisdiction.to_string()),
        ("state", state.phase_at(now()).as_str().to_owned()),
        ("records", review.size.records.to_string()),
        ("endings", review.size.endings.to_string()),
        ("stored_from", filter.stored_from.to_string()),
        ("stored_until", filter.stored_until.to_string()),
        ("dated_from", limit(filter.from, 0)),
        ("dated_before", limit(filter.to, u32::MAX)),
        ("kinds", kinds.join(", ")),
        (
            "accounts",
            match retraction.accounts.len() {
                0 => "all".to_owned(),
                count => format!("{count} pseudonyms"),
            },
        ),
        ("reason", retraction.reason.clone()),
        ("entered_by", retraction.entered_by.to_string()),
        ("signed", signed.join(", ")),
    ];

    if let Some(protection) = review.protection {
        fields.extend(protection_fields(protection));
    }

    let effective_at = state.effective_at.filter(|_| state.phase.hides_records());
    fields.extend(effective_at.map(|at| ("deleted_from", at.plus(RETRACTION_DELAY).to_string())));
    fields
}

/// One line of a list. `about` is a retraction's reason, or a request's authority and reference.
#[derive(Serialize)]
struct Line {
    id: String,
    state: String,
    entered_at: String,
    about: String,
}

const COLUMNS: [Column<Line>; 4] = [
    ("ID", |line| line.id[..8].to_owned()),
    ("STATE", |line| line.state.clone()),
    ("ENTERED", |line| line.entered_at.clone()),
    ("ABOUT", |line| line.about.clone()),
];

async fn list(caller: &Caller, jurisdiction: Option<Jurisdiction>) -> Result<(), Failure> {
    let line = |state: &RetractionState| Line {
        id: state.retraction.id().to_string(),
        state: state.phase_at(now()).as_str().to_owned(),
        entered_at: state.retraction.entered_at.to_string(),
        about: state.retraction.reason.clone(),
    };
    let jurisdiction = caller.profile.jurisdiction_or(jurisdiction)?;
    let lines: Vec<Line> = read(caller, Some(jurisdiction))
        .await?
        .0
        .iter()
        .map(line)
        .collect();
    caller.output.list(&lines, &COLUMNS);

    if lines.is_empty() {
        note(&format!(
            "note: {jurisdiction} has no retractions; --jurisdiction lists those of another"
        ));
    }
    Ok(())
}

async fn answers(caller: &Caller, name: &RetractionName) -> Result<(), Failure> {
    let state = find(caller, name).await?;
    let jurisdiction = state.retraction.jurisdiction;
    let losses = losses::read(&caller.cluster, ShardId::home(jurisdiction))
        .await
        .or_fail(format!(
            "could not find out whether {jurisdiction} has lost requests"
        ))?;
    let complete_from = complete_from(&state, &losses, now());
    let answers = Retractions(vec![state])
        .wrong_answers(&caller.cluster, jurisdiction)
        .await
        .or_fail(format!("could not read the requests of {jurisdiction}"))?;

    let line = |view: &RequestView| Line {
        id: view.id.to_string(),
        state: view.state.to_string(),
        entered_at: view.logged_at.to_string(),
        about: format!("{}, {}", view.request.authority, view.request.reference),
    };
    let lines: Vec<Line> = answers.delivered.iter().map(line).collect();
    caller.output.list(&lines, &COLUMNS);

    if let Some(from) = complete_from {
        note(&format!(
            "warning: this list is complete only from {from} on, because earlier requests have \
             been deleted, or were lost in a restore; look for earlier answers in your own files"
        ));
    }
    for view in &answers.unacknowledged {
        note(&format!(
            "note: request {} was released, but no delivery is logged; it needs the letter only \
             if it was opened with --no-acknowledgement and sent",
            view.id
        ));
    }
    Ok(())
}

async fn letter(caller: &Caller, view: RequestView) -> Result<(), Failure> {
    let profile = &caller.profile;
    let order = OrderSaid::default();
    let policies = policies_for(profile, view.request.forum);
    let keys = own_keys(profile);
    let sources = Sources {
        cluster: &caller.cluster,
        policies: &Vec::from_iter(&policies),
        keys: keys.iter().map(|(place, key)| (*place, key)).collect(),
        order: &order,
    };
    let known = sources
        .for_letter(view.clone(), &[], None)
        .await
        .or_fail("could not read the order's other requests")?;

    let mut heading = order.heading(profile, Some(&view))?;
    let case = case_id(profile, &view).await;
    let mut warnings = Vec::from_iter(quote_case(&mut heading.case, case));
    let retractions = read(caller, Some(view.request.jurisdiction)).await?;
    warnings.extend(waiting_warnings(&retractions.0, now()));

    let language = order.letter_language(profile, None, Some(&view))?;
    let statement =
        say(&known.facts, Ask::Correction(&heading, language, &view)).map_err(|why| {
            let remedy = "only an answer that the authority has received needs this letter";
            Failure::refused("no letter was written", why.to_string(), remedy)
        })?;
    let text = statement.into_letter().text;
    let document = serde_json::json!({ "letter": text });
    caller
        .output
        .document(&document, || text.trim_end().to_owned());

    for warning in warnings {
        note(&warning);
    }
    Ok(())
}

/// Replaces a request's own `number` with that of its `case`, which a desk's answer has quoted.
/// Returns a warning if the case is not known.
fn quote_case(number: &mut String, case: Option<Digest>) -> Option<String> {
    let Some(case) = case else {
        return Some(format!(
            "warning: no desk has named the request's case, so the letter gives {number} as our \
             case. If the answer has another number, use that one, or the console's letter"
        ));
    };
    *number = case.short();
    None
}

fn waiting_warnings(states: &[RetractionState], now: Timestamp) -> Vec<String> {
    let warning = |state: &RetractionState| {
        format!(
            "warning: retraction {} still waits for reviewers; if this letter is about it, do not \
             send it yet",
            state.retraction.id().short()
        )
    };
    states
        .iter()
        .filter(|state| state.phase_at(now) == RetractionPhase::Waiting)
        .map(warning)
        .collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::retraction::RetractedCount;

    use super::*;

    fn waiting() -> RetractionState {
        let retraction = Retraction::new(
            "FR".parse().expect("a code"),
            RecordFilter::new(Timestamp(0), Timestamp(1)),
            "a wrong import".to_owned(),
            "clerk".parse().expect("a name"),
            Timestamp(1),
        );
        RetractionState::new(retraction, RetractedCount::default())
    }

    #[test]
    fn a_letter_quotes_the_desks_case_or_warns() {
        let mut number = "17929bd4".to_owned();
        assert!(quote_case(&mut number, None).is_some());
        assert_eq!(number, "17929bd4");

        assert_eq!(quote_case(&mut number, Some(Digest([0xcf; 32]))), None);
        assert_eq!(number, "cfcfcfcf");
    }

    #[test]
    fn a_letter_has_a_warning_while_a_retraction_waits() {
        let mut states = [waiting()];
        assert_eq!(waiting_warnings(&states, Timestamp(2)).len(), 1);

        states[0].phase = RetractionPhase::InEffect;
        states[0].effective_at = Some(Timestamp(2));
        assert_eq!(waiting_warnings(&states, Timestamp(2)), [""; 0]);
    }

    #[test]
    fn a_missing_retraction_names_the_jurisdiction_that_was_searched() {
        let id = waiting().retraction.id().to_string();
        let germany = "DE".parse().expect("a code");
        let failure = |id: &str, states| format!("{:?}", choose(states, id, germany).err());

        assert!(choose(vec![waiting()], &id[..8], germany).is_ok());
        assert!(failure(&id, Vec::new()).contains("DE has no retraction with this id"));
        assert!(failure(&id[..7], vec![waiting()]).contains("at least 8"));
    }
}
