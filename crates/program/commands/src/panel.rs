//! `bailiwick panel`: a member of the rights panel signs a decision, with a key that never leaves
//! their device. The panel either passes a request on to the reviewers or refuses it. It never
//! approves a disclosure.

use std::path::{Path, PathBuf};

use bailiwick_casework::letter::decision_code;
use bailiwick_client::case::PanelPerson;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::read_secret;
use bailiwick_daemon::review::objection::read_objections;
use bailiwick_envelope::approval::Decision;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::review_failure;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Jurisdiction, RequestState};
use clap::Subcommand;

use crate::caller::Caller;
use crate::display::{details, show};
use crate::lookup::read_named;
use crate::options::GlobalOptions;
use crate::output::note_fields;
use crate::review::checklist::{KeptAnswers, answers};
use crate::review::referral::reasons;
use crate::review::{ReviewOptions, ensure_signed};

/// `bailiwick panel`.
#[derive(Debug, Subcommand)]
pub enum PanelVerb {
    /// Let the reviewers decide. The panel itself never approves a disclosure.
    Clear(ReviewOptions),
    /// Refuse the request.
    Refuse {
        /// Options of all decisions.
        #[command(flatten)]
        review: ReviewOptions,
        /// The refusal's code, such as `political_offence`; see docs/reference/legal-process.md.
        #[arg(long)]
        code: String,
    },
    /// Show the written reasons for the reviewers' objections to a request.
    Objections {
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        request: RequestName,
        /// The custody jurisdiction; by default the request is looked for in all.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// The file with the rights panel's private key.
        #[arg(long, value_name = "FILE")]
        key: PathBuf,
    },
}

/// Runs `bailiwick panel`.
///
/// # Errors
/// [`Failure`] when the user does not confirm, or the cluster refuses or does not answer.
pub fn run(verb: &PanelVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        let (options, decision) = match verb {
            PanelVerb::Clear(options) => (options, Decision::Approve),
            PanelVerb::Refuse { review, code } => (review, Decision::Refuse(decision_code(code)?)),
            PanelVerb::Objections {
                request,
                jurisdiction,
                key,
            } => {
                return Box::pin(show_objections(caller, request, *jurisdiction, key)).await;
            }
        };

        let (seat, key) = caller.profile.panel()?;
        let view = read_named(caller, &options.request, options.jurisdiction).await?;
        if view.state != RequestState::Escalated {
            return Err(Failure::refused(
                "nothing was signed",
                format!("the request is {}", view.state.as_str()),
                "the panel decides only on escalated requests",
            ));
        }

        let trust = caller.profile.trust_of(view.request.jurisdiction).ok();
        note_fields(&reasons(caller, &view).await?);
        note_fields(&details(&view, trust.as_ref()));
        let deed = match decision {
            Decision::Approve => "let the reviewers decide".to_owned(),
            Decision::Refuse(code) => {
                format!("refuse the request as {}, which is final", code.as_str())
            }
        };

        let question = format!(
            "{} signs for seat {seat} of the rights panel: {deed}.",
            caller.profile.name
        );
        ensure_signed(options.yes, &question)?;

        let kept = KeptAnswers::of(global.profile.as_deref(), view.id);
        let file = options.checklist.as_deref();
        let checklist = kept.salt(&answers(file, options.yes, decision, &kept)?);
        let after = PanelPerson::new(caller.cluster.clone(), seat, key)
            .decide(&view, decision, &checklist)
            .await
            .map_err(|error| review_failure(&error))?;
        kept.delete();
        show(&after, caller.output);

        Ok(())
    })
}

async fn show_objections(
    caller: &Caller,
    request: &RequestName,
    jurisdiction: Option<Jurisdiction>,
    key: &Path,
) -> Result<(), Failure> {
    let secret = read_secret(key).for_file(key)?;
    let key = DecapsulationKey::from_bytes(&secret);
    let view = read_named(caller, request, jurisdiction).await?;
    let trust = caller.profile.trust_of(view.request.jurisdiction).ok();
    let list = read_objections(&caller.cluster, &view, trust.as_ref(), Some(&key))
        .await
        .or_fail("could not read the objections")?;
    if caller.output.is_json() {
        caller.output.document(&list, String::new);
        return Ok(());
    }

    let mut fields = vec![("objections", list.objections.len().to_string())];
    for objection in &list.objections {
        fields.push((
            "objection",
            format!(
                "{} by {} {}",
                objection.code, objection.role, objection.slot
            ),
        ));

        let missing = "no reason was sent, or it is sealed to another key";
        let answers = objection.answers.as_deref().unwrap_or(missing);
        fields.extend(answers.lines().map(|line| ("signed", line.to_owned())));
    }

    fields.extend(list.order.map(|order| ("order", order)));
    caller.output.fields(&fields);
    Ok(())
}
