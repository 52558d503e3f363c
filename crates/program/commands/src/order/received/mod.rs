//! Reads orders in the formats in which authorities send them, reports missing fields, and converts
//! them into Bailiwick's own JSON order. These commands work locally, and enter no request.

mod words;

use std::convert::Infallible;
use std::fs::OpenOptions;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::str::FromStr;

use bailiwick_casework::correspondence::{account, number_or_address};
use bailiwick_casework::files;
use bailiwick_casework::order_file::not_read;
use bailiwick_casework::profile::{Profile, policies_for};
use bailiwick_casework::search::needs_search;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_envelope::sha256;
use bailiwick_order_files::{
    Aim, Assumption, Document, Draft, Missing, Objection, Part, ReadError, Received, Template,
    assess, template,
};
use bailiwick_policy::european::forum_policy;
use bailiwick_policy::{OrderRefusal, Policy};
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId};
use clap::Args;
use serde::Serialize;

use super::found;
use crate::output::{Output, listed, print};
use words::{assumed_in_words, objection_in_words, parts_in_words, read_in_words, said_in_words};

/// The order's field that lists its subjects.
const SUBJECTS: &str = "scope.subjects";

/// The argument of `order read`: a request or a file.
#[derive(Clone, Debug)]
pub enum Readable {
    /// The order behind a request.
    Request(RequestId),
    /// A file, as an authority sent it or as a clerk typed it.
    File(PathBuf),
}

impl FromStr for Readable {
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let request = text.parse().map(Self::Request);
        Ok(request.unwrap_or_else(|_| Self::File(text.into())))
    }
}

/// What reading a file takes.
#[derive(Clone, Debug, Default, Args)]
pub struct FileOptions {
    /// For a file: the policy to check it against; defaults to the issuing state's, from the
    /// profile's folder.
    #[arg(long, value_name = "FILE")]
    pub policy: Option<PathBuf>,
    /// Write the documents that the file contains, or the files that came with the request's order,
    /// into this folder.
    #[arg(long, value_name = "FOLDER")]
    pub documents: Option<PathBuf>,
}

/// `bailiwick order convert`.
#[derive(Clone, Debug, Args)]
pub struct ConvertOptions {
    /// The file, as an authority sent it or as a clerk typed it.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// A file that came with the order, or the original document if the order was typed in; may be
    /// repeated.
    #[arg(long = "attachment", value_name = "FILE")]
    pub attachments: Vec<PathBuf>,
    /// A field that the file does not state, such as officer=officer-1; may be repeated, also to
    /// name several accounts.
    #[arg(long = "set", value_name = "FIELD=VALUE")]
    pub set: Vec<String>,
    /// Which part to convert, if the file asks for several things; each part becomes an order of
    /// its own.
    #[arg(long, default_value_t = 1)]
    pub part: usize,
    /// The policy to check it against; defaults to the issuing state's, from the profile's folder.
    #[arg(long, value_name = "FILE")]
    pub policy: Option<PathBuf>,
    /// Where the order (JSON) is written, for `order sign`.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
}

/// `bailiwick order template`.
#[derive(Clone, Debug, Args)]
pub struct TemplateOptions {
    /// epoc, epoc-pr, or an instrument of the policy, such as requisition.
    pub kind: String,
    /// The policy that has the instrument.
    #[arg(long, value_name = "FILE")]
    pub policy: Option<PathBuf>,
}

/// The result of reading an authority's file: its content, missing fields, assumptions and rule
/// results.
#[derive(Serialize)]
struct ReadView<'a> {
    order: &'a Received,
    missing: Vec<Missing>,
    assumed: Vec<Assumption>,
    rules: Option<RuleCheck>,
}

/// The result of checking an order against a policy's rules.
#[derive(Serialize)]
struct RuleCheck {
    policy: Jurisdiction,
    /// The policy rules' objections to the order, or `None` if too many of its fields are missing
    /// to check it.
    objections: Option<Vec<Objection>>,
}

/// Reads an authority's file, and prints the order that it contains.
///
/// # Errors
/// [`Failure`] when the file cannot be read or is not an order.
pub fn read(
    file: &Path,
    options: &FileOptions,
    profile: Option<&Path>,
    output: Output,
) -> Result<(), Failure> {
    let bytes = std::fs::read(file).map_err(|error| match error.kind() {
        ErrorKind::NotFound => Failure::usage(
            format!("no such file: {}", file.display()),
            "it is not a request's id either: that has 64 hexadecimal digits",
            "correct the file's name, or give the whole id",
        ),
        _ => Failure::file(file, &error),
    })?;

    if bailiwick_signature::unpack(&bytes).is_some() {
        return Err(Failure::usage(
            format!("cannot read {} as an order", file.display()),
            "this is a .p7m file, which has the order and its signature inside",
            "write the order out with `bailiwick order verify --out FILE`, and read that",
        ));
    }

    let received = match bailiwick_order_files::read(&bytes) {
        Err(ReadError::Own) => {
            return super::import(file, options.policy.as_deref(), profile, output);
        }
        received => received.map_err(|error| not_read(file, &error))?,
    };
    if let Some(folder) = &options.documents {
        write_documents(&received.documents, folder)?;
    }

    show(
        &received,
        &bytes,
        options.policy.as_deref(),
        profile,
        output,
    )
}

/// Prints the order in an authority's file. Returns `None` if the caller should read the file as an
/// order in Bailiwick's own format instead.
pub fn import(file: &Path, profile: Option<&Path>, output: Output) -> Option<Result<(), Failure>> {
    let bytes = std::fs::read(file).ok()?;
    let is_xml = bytes.trim_ascii_start().starts_with(b"<");
    match bailiwick_order_files::read(&bytes) {
        Err(ReadError::Own) => None,
        Err(ReadError::Unreadable(_)) if !is_xml => None,
        Err(error) => Some(Err(not_read(file, &error))),
        Ok(received) => Some(show(&received, &bytes, None, profile, output)),
    }
}

fn show(
    received: &Received,
    bytes: &[u8],
    policy: Option<&Path>,
    profile: Option<&Path>,
    output: Output,
) -> Result<(), Failure> {
    let originals = if received.typed {
        Vec::new()
    } else {
        vec![sha256(bytes)]
    };

    let draft = received.draft(0, &originals).unwrap_or_default();
    let mut named = draft.clone();
    if let (Aim::Disclose, Some(part)) = (received.aim, received.parts.first()) {
        name_people(&mut named, part, &found::policies_at_hand(policy, profile)?);
    }

    let view = ReadView {
        order: received,
        missing: named.missing(),
        assumed: draft.assumptions(),
        rules: try_rules(received, &draft, policy, profile)?,
    };
    output.document(&view, || read_in_words(&view));
    if named != draft {
        found::note_search("ORDER");
    }

    Ok(())
}

/// Converts an authority's file into an order in Bailiwick's own format.
///
/// # Errors
/// Returns a [`Failure`] that names the missing or invalid field.
pub fn convert(
    options: &ConvertOptions,
    profile: Option<&Path>,
    output: Output,
) -> Result<(), Failure> {
    let file = &options.file;
    let bytes = std::fs::read(file).for_file(file)?;
    let received = bailiwick_order_files::read(&bytes).map_err(|error| not_read(file, &error))?;
    let files: Vec<&PathBuf> = (!received.typed)
        .then_some(file)
        .into_iter()
        .chain(&options.attachments)
        .collect();

    // An order to preserve records (a hold) cannot use a search, so pass no policies that could
    // allow one.
    let policies = match received.aim {
        Aim::Disclose => found::policies_of(profile),
        Aim::Preserve => Vec::new(),
    };

    let draft = draft_of(options, &received, &files, &policies)?;
    let refused = |refusal: OrderRefusal| {
        Failure::refused(
            format!("cannot make a valid order from {}", file.display()),
            refusal.to_string(),
            "state the field with --set FIELD=VALUE, or refuse the order with that code",
        )
    };

    let (order, json) = draft.order().map_err(refused)?;
    let subjects = &order.scope.subjects;
    let needs_search = needs_search(subjects, &policies).map_err(refused)?;
    let rules = try_rules(&received, &draft, options.policy.as_deref(), profile)?;
    std::fs::write(&options.out, json + "\n").for_file(&options.out)?;

    let attach: Vec<_> = files
        .iter()
        .map(|path| format!("--attachment {}", path.display()))
        .collect();

    let enter = if needs_search {
        "request search --order"
    } else {
        "order enter"
    };

    let next = match received.aim {
        Aim::Disclose => format!("order sign, then {enter} .. {}", attach.join(" ")),
        Aim::Preserve => "order sign, then hold place --ticket".to_owned(),
    };

    let mut fields = vec![("order", options.out.display().to_string()), ("next", next)];
    if received.parts.len() > 1 {
        let parts = parts_in_words(&received.parts);
        fields.push((
            "part",
            format!(
                "{} of {parts}; each part becomes an order of its own",
                options.part
            ),
        ));
    }

    for assumption in &draft.assumptions() {
        fields.push(("assumed", assumed_in_words(assumption)));
    }

    for objection in rules
        .into_iter()
        .filter_map(|tried| tried.objections)
        .flatten()
    {
        fields.push(("rule", objection_in_words(&objection)));
    }

    for doubt in &received.doubts {
        fields.push(("look at", format!("{}: {}", doubt.field, doubt.reason)));
    }

    for unread in &received.unread {
        fields.push(("not understood", said_in_words(unread)));
    }

    output.fields(&fields);
    Ok(())
}

/// Builds a draft order from an authority's file, and fails if a required field is missing. If the
/// file asks for several things, `--part` selects one.
fn draft_of(
    options: &ConvertOptions,
    received: &Received,
    files: &[&PathBuf],
    policies: &[Policy],
) -> Result<Draft, Failure> {
    let file = options.file.display();
    let digests = files
        .iter()
        .map(|path| {
            std::fs::read(path)
                .for_file(path)
                .map(|bytes| sha256(&bytes))
        })
        .collect::<Result<Vec<Digest>, _>>()?;
    let mut draft = options
        .part
        .checked_sub(1)
        .and_then(|part| received.draft(part, &digests))
        .ok_or_else(|| {
            let why = format!("{file} has {}", parts_in_words(&received.parts));
            let what = format!("no such part: {}", options.part);
            Failure::usage(what, why, "name one of them with --part")
        })?
        .with(&draft_from_settings(&options.set)?)
        .with_case_type();
    name_people(&mut draft, &received.parts[options.part - 1], policies);

    let missing: Vec<_> = draft
        .missing()
        .iter()
        .map(|field| format!("{} ({})", field.field, field.hint))
        .collect();
    if missing.is_empty() {
        Ok(draft)
    } else {
        Err(Failure::usage(
            format!("{file} lacks information that an order needs"),
            format!("missing: {}", missing.join("; ")),
            "state each field with --set FIELD=VALUE, and give scanned papers with --attachment",
        ))
    }
}

/// Uses the phone numbers and IP addresses in an authority's file as the subjects of the draft
/// order, if it has no subjects yet and a policy allows searching for them. Otherwise the clerk
/// must supply the accounts.
fn name_people(draft: &mut Draft, part: &Part, policies: &[Policy]) {
    let is_missing = |field: &Missing| field.field == SUBJECTS;
    if !draft.missing().iter().any(is_missing) {
        return;
    }

    let named = |identifier| account(identifier).or_else(|| number_or_address(identifier));
    let Some(named) = part
        .identifiers
        .iter()
        .map(named)
        .collect::<Option<Vec<String>>>()
    else {
        return;
    };

    if needs_search(&named, policies) == Ok(true) {
        for subject in &named {
            // If the draft order rejects this subject, its list of subjects is later reported as
            // missing.
            let _ = draft.set(SUBJECTS, subject);
        }
    }
}

/// Checks a draft order against the rules of the forum's policy, if that is available. Orders that
/// only ask to preserve records have no rules to check.
fn try_rules(
    received: &Received,
    draft: &Draft,
    policy: Option<&Path>,
    profile: Option<&Path>,
) -> Result<Option<RuleCheck>, Failure> {
    if received.aim == Aim::Preserve {
        return Ok(None);
    }
    let policy = policy_of(received.forum, policy, profile)?;
    Ok(policy.map(|policy| RuleCheck {
        policy: policy.jurisdiction(),
        objections: assess(draft, &policy, bailiwick_client::now()),
    }))
}

/// Prints an empty form.
///
/// # Errors
/// [`Failure`] (usage) when there is no such form.
pub fn print_template(options: &TemplateOptions) -> Result<(), Failure> {
    let policy = match &options.policy {
        Some(file) => Some(files::parse(file, Policy::parse)?),
        None => None,
    };

    let instrument: Option<Name> = options.kind.parse().ok();
    let kind = match (options.kind.as_str(), &policy, &instrument) {
        ("epoc", ..) => Some(Template::Production),
        ("epoc-pr", ..) => Some(Template::Preservation),
        (_, Some(policy), Some(instrument)) => Some(Template::National { policy, instrument }),
        _ => None,
    };

    let form = kind.and_then(template).ok_or_else(|| {
        let known = policy.as_ref().map(|policy| {
            let names = policy
                .law()
                .into_iter()
                .flat_map(|law| law.instruments.keys());
            format!("the policy has {}", listed(names, "no instruments"))
        });

        Failure::usage(
            format!("no such form: {}", options.kind),
            known.unwrap_or_else(|| {
                "the forms are epoc, epoc-pr, and one for each instrument of a policy".to_owned()
            }),
            "name one of them; for an instrument, also give --policy FILE",
        )
    })?;
    print(form.trim_end());

    Ok(())
}

/// Loads the policy file `named`, or else the profile's policy for the issuing state, if there is
/// one.
fn policy_of(
    forum: Option<Jurisdiction>,
    named: Option<&Path>,
    profile: Option<&Path>,
) -> Result<Option<Policy>, Failure> {
    if let Some(named) = named {
        return files::parse(named, Policy::parse).map(Some);
    }
    let profile = profile.map(Profile::load).transpose()?;
    Ok(profile.zip(forum).and_then(|(profile, forum)| {
        forum_policy(&policies_for(&profile, forum), forum, None).cloned()
    }))
}

/// Parses the `--set FIELD=VALUE` options into a draft order.
fn draft_from_settings(set: &[String]) -> Result<Draft, Failure> {
    let mut draft = Draft::default();
    for setting in set {
        let wrong = |why: String| {
            let what = format!("cannot use --set {setting}");
            Failure::usage(what, why, "write it like this: --set officer=officer-1")
        };
        let (field, value) = setting
            .split_once('=')
            .ok_or_else(|| wrong("it has no equals sign".to_owned()))?;
        draft
            .set(field.trim(), value)
            .map_err(|error| wrong(error.to_string()))?;
    }
    Ok(draft)
}

/// Writes an order's embedded documents into `folder`. The file names are generated, because the
/// original names come from the sender and are not trusted.
fn write_documents(documents: &[Document], folder: &Path) -> Result<(), Failure> {
    std::fs::create_dir_all(folder).for_file(folder)?;
    for (index, document) in documents.iter().enumerate() {
        let ending = match document.media_type.as_deref() {
            Some("application/pdf") => "pdf",
            Some("text/plain") => "txt",
            Some("application/xml" | "text/xml") => "xml",
            _ => "bin",
        };

        let path = folder.join(format!("document-{}.{ending}", index + 1));
        OpenOptions::new()
            .write(true)
            .create_new(true)
            .open(&path)
            .and_then(|mut file| file.write_all(&document.contents))
            .for_file(&path)?;
    }

    Ok(())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::assert_matches;

    use bailiwick_casework::entry::{read_package, sign_order};
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::order::attachments_digest;

    use super::*;
    use crate::output::OutputForm;

    const CERTIFICATE: &str = r#"
form = "epoc"
authority = { state = "DE", issuing = "Amtsgericht Berlin", issuing_file = "2026/4711" }
identifiers = { users = ["account-4711"], from = 2026-12-01, to = 2026-12-02 }
data = { traffic = true }
case = { offence = "Fraud, section 263 of the Criminal Code", threshold = ["three-years"] }
issuing = { kind = "court", date = 2026-12-21 }
"#;

    fn options(folder: &Path, set: &[&str]) -> ConvertOptions {
        ConvertOptions {
            file: folder.join("certificate.toml"),
            attachments: vec![folder.join("certificate.pdf")],
            set: set.iter().map(|setting| (*setting).to_owned()).collect(),
            part: 1,
            policy: None,
            out: folder.join("order.json"),
        }
    }

    #[test]
    fn a_paper_that_was_typed_in_becomes_an_order_that_an_officer_signs() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        std::fs::write(folder.join("certificate.toml"), CERTIFICATE).unwrap();
        std::fs::write(folder.join("certificate.pdf"), "%PDF-1.7").unwrap();

        let output = Output::new(OutputForm::Json);

        let refused = convert(&options(folder, &["officer=officer-1"]), None, output).unwrap_err();
        assert!(
            refused
                .why
                .starts_with("missing: offence.code (the offence"),
            "{refused}"
        );

        let set = [
            "officer=officer-1",
            "offence.code=fraud",
            "terms_violation=true",
        ];
        convert(&options(folder, &set), None, output).unwrap();

        let order = std::fs::read_to_string(folder.join("order.json")).unwrap();
        let now = bailiwick_client::now();
        let signed = sign_order(&order, [3; 32], &SigningKey::from_bytes(&[1; 32]), now);
        let (order, signed) = read_package(&signed.unwrap()).unwrap();
        assert!(signed);
        assert_eq!(order.documents, attachments_digest(&[sha256(b"%PDF-1.7")]));
        assert_eq!(order.scope.subjects, ["account-4711"]);
        assert_eq!(order.authority.as_str(), "amtsgericht-berlin");
    }

    /// The clerk is not asked for accounts that a search can find.
    #[test]
    fn phone_number_becomes_a_subject_if_searches_are_allowed() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("certificate.toml");
        let users = r#"users = ["account-4711"]"#;
        let number = r#"phone_numbers = ["+49 30 1234567"]"#;
        std::fs::write(&file, CERTIFICATE.replace(users, number)).unwrap();

        let received = bailiwick_order_files::read(&std::fs::read(&file).unwrap()).unwrap();
        let policy = include_str!("../../../../../../config/policies/EU.toml");
        let search = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 10\n";
        for (section, is_missing) in [("", true), (search, false)] {
            let policy = Policy::parse(&format!("{policy}{section}")).unwrap();
            let mut draft = received.draft(0, &[]).unwrap();
            name_people(&mut draft, &received.parts[0], &[policy]);

            let missing = draft.missing();
            assert_eq!(
                missing.iter().any(|entry| entry.field == SUBJECTS),
                is_missing
            );
        }
    }

    #[test]
    fn input_formats_are_distinguished() {
        let folder = tempfile::tempdir().unwrap();
        let keep = |name: &str, text: &str| {
            let file = folder.path().join(name);
            std::fs::write(&file, text).unwrap();
            file
        };

        let output = Output::new(OutputForm::Json);
        let typed = keep("typed", CERTIFICATE);
        let own = keep("own", include_str!("../../../../../../config/order.json"));
        let message = keep("message", "<HI1Message/>");

        for file in [&typed, &own] {
            read(file, &FileOptions::default(), None, output).unwrap();
        }

        assert!(
            import(&own, None, output).is_none(),
            "the reader of our own orders has it"
        );
        assert!(import(&typed, None, output).unwrap().is_ok());

        let refused = import(&message, None, output).unwrap().unwrap_err();
        assert!(
            refused.why.contains("not a message of ETSI TS 103 120"),
            "{refused}"
        );

        let id = "ab".repeat(32);
        assert_matches!(id.parse(), Ok(Readable::Request(_)));
        assert_matches!(id[1..].parse(), Ok(Readable::File(_)));
    }
}
