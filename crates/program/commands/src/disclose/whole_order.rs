//! `bailiwick disclose package --outline`: writes the one letter that answers a whole order, beside
//! the package of each of its requests.

use std::path::{Path, PathBuf};

use bailiwick_answer::Language;
use bailiwick_answer::order::{Outline, Status};
use bailiwick_casework::disclose::answer::{Answer, AnswerOptions, Kept};
use bailiwick_casework::disclose::handout::Handout;
use bailiwick_casework::files::{parse, write_new};
use bailiwick_casework::whole_order::enclosures::OrderLetter;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::{Failure, ForFile};

use super::{PackageOptions, access, write_package};
use crate::caller::Caller;
use crate::desk;
use crate::lookup::read_named;

/// Parses a value of `--part`.
pub(super) fn parse_part(text: &str) -> Result<(RequestName, PathBuf), String> {
    let (request, file) = text.split_once('=').ok_or("expected REQUEST=FILE")?;
    let request = request
        .parse::<RequestName>()
        .map_err(|error| error.to_string())?;
    Ok((request, file.into()))
}

/// Changes the letter's language. An outline has the reasons for its refusals only as finished
/// text, so one with a refusal keeps its language.
fn set_language(outline: &mut Outline, language: Language) -> Result<(), Failure> {
    let has_refusal = outline
        .parts
        .iter()
        .any(|part| matches!(part.status, Status::Refused(_)));
    if has_refusal && language != outline.language {
        return Err(Failure::usage(
            "no answer was written",
            format!(
                "the outline has the reasons for a refusal only in the language {}",
                outline.language
            ),
            format!(
                "leave out --language, or have intake write the outline again with `--language {language}`"
            ),
        ));
    }

    outline.language = language;
    Ok(())
}

pub(super) async fn run(
    caller: &Caller,
    options: &PackageOptions,
    outline: &Path,
) -> Result<(), Failure> {
    let mut outline: Outline = parse(outline, |text| serde_json::from_str(text))?;
    if let Some(language) = options.answer.language {
        set_language(&mut outline, language)?;
    }
    let wanted = AnswerOptions {
        language: Some(outline.language),
        ..options.answer.clone()
    };

    let mut letter = OrderLetter::new(&outline);
    let mut beside = Vec::new();
    let mut authority = None;
    let further = options.parts.iter().map(|(name, file)| (name, None, file));

    let first = (&options.request, options.jurisdiction, &options.records);
    for (name, jurisdiction, file) in [first].into_iter().chain(further) {
        let text = std::fs::read_to_string(file).for_file(file)?;
        let view = read_named(caller, name, jurisdiction).await?;
        access::check_not_stopped(&caller.cluster, &view).await?;
        desk::check_mail(caller, &view).await?;
        access::record(&caller.profile, "write-answer", &view)?;

        let mut answer = Answer::load(&caller.profile, &caller.cluster, &view, &wanted).await?;
        let kept = Kept { file, text: &text };
        answer.add_kept_accounts(&kept)?;

        let package = answer.make(&kept)?;
        letter.enclose(&package, file)?;
        let number = &view.id.to_string()[..8];
        beside.extend(package.data_files(number));
        write_package(caller, &view, &answer, &options.out.join(number), &kept).await?;
        authority = Some(view.request.authority);
    }

    let handout = Handout::new(&caller.profile, authority.as_ref())?;
    let files = letter.files(&handout, &beside)?;
    for (name, bytes) in &files {
        write_new(&options.out.join(name), bytes)?;
    }

    let path = options.out.join(&files[0].0);
    caller
        .output
        .fields(&[("letter", path.display().to_string())]);
    Ok(())
}
