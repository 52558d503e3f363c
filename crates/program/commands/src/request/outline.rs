//! `bailiwick request letter --whole-order`: finds all requests of an order, and writes the outline
//! of the one letter that answers it.

use std::collections::BTreeMap;
use std::path::Path;

use bailiwick_casework::files::write_new;
use bailiwick_casework::gate::{Ask, say, waits_for_mail};
use bailiwick_casework::profile::{policies_for, pseudonym_key};
use bailiwick_casework::same_case::{is_stated_withdrawn, refusing_places, silent_places};
use bailiwick_casework::sources::{Omissions, Sources};
use bailiwick_casework::standing::{Cause, Obstacle, Standing};
use bailiwick_casework::whole_order::WholeOrder;
use bailiwick_client::related::was_answered;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Policy;
use bailiwick_service::failure::OrFail;
use bailiwick_types::RequestState;

use super::denial::{check_addressee, explain};
use super::letter::LetterOptions;
use super::letter_order::LetterOrder;
use crate::caller::Caller;
use crate::desk::{has_unread_mail, held_back};
use crate::options::instant;
use crate::order::requests::{NOT_FOUND, requests_of};

/// Tells the clerk where the order has yet to be entered.
fn report_missing(standing: &Standing) {
    let partial = "The letter is therefore a partial answer, unless it only refuses";
    let silent = "With --jurisdiction, the letter leaves that part out";
    for (parts, effect) in [(standing.missing(), partial), (standing.left_out(), silent)] {
        for part in parts {
            let place = part.jurisdiction;
            note(&match &part.cause {
                Cause::Search => format!(
                    "{place} allows this search too, but `bailiwick request search` has not entered it there. {effect}"
                ),
                Cause::Records => format!(
                    "the order also concerns records in {place}, but `bailiwick order enter` has not entered it there. {effect}"
                ),
                Cause::FailedLookup(why) => format!(
                    "the order may also concern records in {place}, where the look-up has failed: {why}. {effect}"
                ),
                Cause::Announced => {
                    format!("{place} does not answer, so the letter is a partial answer")
                }
            });
        }
    }
}

/// Writes the outline to `out`, or the letter without any records if that is a PDF.
pub(super) async fn run(
    caller: &Caller,
    options: &LetterOptions,
    view: &RequestView,
    order: &LetterOrder,
    out: &Path,
) -> Result<(), Failure> {
    let profile = &caller.profile;
    let said = &order.said;

    // The letter lists the order's targets even if it only refuses them.
    if said.targets.is_empty() {
        return Err(explain(Obstacle::NoOrderText, Some(view)));
    }
    check_addressee(caller, said, view)?;

    let policies = policies_for(profile, view.request.forum);
    let refusing = refusing_places(&policies, view);
    let places = profile.keyed_jurisdictions().collect();
    let silent = silent_places(&caller.cluster, view, places).await;
    let views = requests_of(caller, view, &silent).await?;
    for view in &views {
        check_not_withdrawn(view)?;
    }

    let mut keys = BTreeMap::new();
    for jurisdiction in views.iter().map(|view| view.request.jurisdiction) {
        keys.insert(jurisdiction, pseudonym_key(profile, jurisdiction)?);
    }

    let policies: Vec<&Policy> = policies.iter().collect();
    let sources = Sources {
        cluster: &caller.cluster,
        policies: &policies,
        keys: keys.iter().map(|(place, key)| (*place, key)).collect(),
        order: said,
    };

    let mut requests = Vec::new();
    for view in &views {
        let jurisdiction = view.request.jurisdiction;
        let is_closed = views.iter().any(|later| {
            later.request.jurisdiction == jurisdiction
                && later.request.purpose != Purpose::Search
                && later.logged_at > view.logged_at
        });
        let request = sources.request(view.clone(), &keys[&jurisdiction], is_closed);
        requests.push(request.await.or_fail(NOT_FOUND)?);
    }

    let mut facts = sources
        .for_answer(&requests, None)
        .await
        .or_fail(NOT_FOUND)?;
    facts.silent.clone_from(&silent);
    facts.searches.clone_from(&order.searches);

    let (dispensable, silent): (Vec<_>, Vec<_>) = silent
        .into_iter()
        .partition(|place| refusing.contains(place));
    for place in dispensable {
        note(&format!(
            "{place} does not answer, and does not accept this order. If it was entered there, the letter lacks that refusal"
        ));
    }

    let omissions = Omissions {
        only: options.jurisdiction,
        silent: &silent,
        ..Omissions::default()
    };
    let (mut notes, standing) = sources.look_up(profile, &facts, view, omissions).await?;
    facts.notes = Some(notes.clone());

    let first = views.iter().find(|view| facts.check_heard(view).is_ok());
    let mut heading = said.heading(profile, first)?;
    if let Some(received) = &options.received {
        heading.received_at = instant("received", received)?;
    }

    let whole = WholeOrder {
        heading,
        language: said.letter_language(profile, options.language, Some(view))?,
        order: said,
        requests: &requests,
        searches: &order.searches,
        policies: &policies,
    };
    let mut outline = whole.outline(&facts);
    outline.add_unasked(|_| options.unasked());

    let is_pdf = out
        .extension()
        .is_some_and(|ending| ending.eq_ignore_ascii_case("pdf"));

    // The recipient asks the desk itself before it adds records to an outline.
    if waits_for_mail(&outline) && (is_pdf || outline.opened().next().is_none()) {
        notes.has_unread_mail = has_unread_mail(caller, view).await?;
        facts.notes = Some(notes);
    }

    let (name, ask) = if is_pdf {
        ("letter", Ask::Answer(&outline))
    } else {
        ("outline", Ask::Outline(&outline))
    };

    let statement = say(&facts, ask).map_err(|obstacle| match obstacle {
        Obstacle::UnreadMail => held_back("the answer is held back"),
        _ => explain(obstacle, Some(view)),
    })?;
    report_missing(&standing);
    write_new(out, &statement.into_bytes())?;
    caller.output.fields(&[(name, out.display().to_string())]);
    Ok(())
}

/// Refuses a withdrawn order whose released records were recalled. The letter would call it refused.
fn check_not_withdrawn(view: &RequestView) -> Result<(), Failure> {
    if is_stated_withdrawn(view) && view.state == RequestState::Recalled && was_answered(view) {
        return Err(Failure::refused(
            "no letter was written",
            "the authority has withdrawn the order after its records were released",
            "a withdrawn order needs no further answer",
        ));
    }
    Ok(())
}
