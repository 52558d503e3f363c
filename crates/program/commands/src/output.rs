//! Prints the output of commands: tables for people, JSON for programs, prompts and progress.
//!
//! Results go to standard output. Failures, prompts and progress go to standard error. The
//! services' log messages do not use this module, but `tracing`.
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, IsTerminal, Write};
use std::os::fd::AsFd;
use std::sync::OnceLock;

use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use comfy_table::presets::NOTHING;
use comfy_table::{ContentArrangement, Table};
use serde::Serialize;

/// The first error of a write to standard output.
static WRITE_ERROR: OnceLock<io::Error> = OnceLock::new();

/// The output format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum OutputForm {
    /// For people.
    #[default]
    Table,
    /// For programs: one JSON document, or one per line for long lists.
    Json,
}

/// A table column: its heading, and a function that formats a value's cell.
pub type Column<T> = (&'static str, fn(&T) -> String);

/// Prints a command's results to standard output, as text or as JSON.
#[derive(Clone, Copy, Debug, Default)]
pub struct Output {
    form: OutputForm,
}

impl Output {
    /// Creates an `Output` for the given format.
    pub fn new(form: OutputForm) -> Self {
        Self { form }
    }

    /// Returns whether results are printed as JSON.
    pub fn is_json(self) -> bool {
        self.form == OutputForm::Json
    }

    /// Prints a list, as a table with the given columns or as a JSON array.
    pub fn list<T: Serialize>(self, values: &[T], columns: &[Column<T>]) {
        if self.is_json() {
            print_json(values);
        } else {
            print(&table(values, columns).to_string());
        }
    }

    /// Prints one item, as one line per field or as a JSON object. In JSON, the values of a
    /// repeated field are joined.
    pub fn fields(self, fields: &[(&str, String)]) {
        if self.is_json() {
            print_json(&object(fields));
            return;
        }

        let width = fields
            .iter()
            .map(|(name, _)| name.len())
            .max()
            .unwrap_or_default();
        let lines: Vec<String> = fields
            .iter()
            .map(|(name, value)| format!("{name:width$}  {value}"))
            .collect();
        if !lines.is_empty() {
            print(&lines.join("\n"));
        }
    }

    /// Prints `document` in JSON mode, and otherwise the result of `text`.
    pub fn document<T: Serialize>(self, document: &T, text: impl FnOnce() -> String) {
        if self.is_json() {
            print_json(document);
        } else {
            print(&text());
        }
    }

    /// Prints one entry of a long list: `value` as a line of NDJSON in JSON mode, and otherwise the
    /// result of `text`.
    pub fn line<T: Serialize>(self, value: &T, text: impl FnOnce() -> String) {
        if self.is_json() {
            match serde_json::to_string(value) {
                Ok(json) => print(&json),
                Err(error) => note(&format!("could not write a result as JSON: {error}")),
            }
        } else {
            print(&text());
        }
    }

    /// Prints what the command would do without `--dry-run`, as a sentence or as the JSON field
    /// `dry_run`.
    pub fn dry_run(self, consequences: &str) {
        if self.is_json() {
            self.fields(&[("dry_run", consequences.to_owned())]);
        } else {
            print(&format!("This would happen: {consequences}"));
        }
    }

    /// Prints a sentence, except in JSON mode.
    pub fn say(self, sentence: &str) {
        if !self.is_json() {
            print(sentence);
        }
    }
}

fn object<'a>(fields: &'a [(&str, String)]) -> BTreeMap<&'a str, String> {
    let mut object: BTreeMap<&str, String> = BTreeMap::new();
    for (name, value) in fields {
        let known = object.entry(name).or_default();
        if !known.is_empty() {
            known.push_str("; ");
        }
        known.push_str(value);
    }
    object
}

fn table<T>(values: &[T], columns: &[Column<T>]) -> Table {
    let mut table = Table::new();
    table
        .load_style(NOTHING)
        .set_content_arrangement(ContentArrangement::Disabled);
    table.set_header(columns.iter().map(|(heading, _)| heading.to_uppercase()));
    for value in values {
        table.add_row(columns.iter().map(|(_, cell)| cell(value)));
    }
    table
}

fn print_json<T: Serialize + ?Sized>(value: &T) {
    match serde_json::to_string_pretty(value) {
        Ok(json) => print(&json),
        Err(error) => note(&format!("could not write a result as JSON: {error}")),
    }
}

/// Prints a text to standard output. If that fails, the command goes on, and [`check_printed`] or
/// [`secure_printed`] reports the error.
pub fn print(text: &str) {
    // With one write, a reader that needs only the first line cannot close the pipe in between.
    if let Err(error) = io::stdout().write_all(format!("{text}\n").as_bytes()) {
        WRITE_ERROR.get_or_init(|| {
            if error.kind() != io::ErrorKind::BrokenPipe {
                note(&format!("could not write to standard output: {error}"));
            }
            error
        });
    }
}

/// Checks that a command which has succeeded could also print its results. A closed pipe, as with
/// `head`, is not an error.
///
/// # Errors
/// Returns a [`Failure`] if a write to standard output has failed for another reason.
pub fn check_printed() -> Result<(), Failure> {
    match WRITE_ERROR.get() {
        Some(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(not_printed(
            error,
            "the command has taken effect, but its output is incomplete",
            "make room for the output, and repeat the command only if it changes nothing",
        )),
        _ => Ok(()),
    }
}

/// Makes sure that standard output has taken all that was printed, and syncs it if it is a file.
/// Call this when the output is the only copy of something.
///
/// # Errors
/// Returns a [`Failure`] with `what` and `remedy` after any error, including a closed pipe.
pub fn secure_printed(what: &str, remedy: &str) -> Result<(), Failure> {
    if let Some(error) = WRITE_ERROR.get() {
        return Err(not_printed(error, what, remedy));
    }
    sync_stream(io::stdout().lock()).map_err(|error| not_printed(&error, what, remedy))
}

fn sync_stream(mut stream: impl Write + AsFd) -> io::Result<()> {
    stream.flush()?;
    let mut file = File::from(stream.as_fd().try_clone_to_owned()?);
    // `Stdout` hides the error of a descriptor that is not open for writing, but a `File` does not.
    let _nothing = file.write(&[])?;
    if file.metadata()?.is_file() {
        file.sync_all()?;
    }
    Ok(())
}

fn not_printed(error: &io::Error, what: &str, remedy: &str) -> Failure {
    let why = format!("could not write to standard output: {error}");
    Failure::refused(what, why, remedy)
}

/// Removes control characters from a text that another service wrote, so that it cannot control the
/// terminal or forge lines.
pub(crate) fn printable(text: &str) -> String {
    text.replace(char::is_control, "")
}

/// Prints a failure to standard error.
pub fn print_failure(failure: &Failure) {
    note(&failure.to_string());
}

/// Prints fields to standard error, a line each.
pub(crate) fn note_fields(fields: &[(&str, String)]) {
    for (name, value) in fields {
        note(&format!("{name:14}  {value}"));
    }
}

/// Returns whether standard error is a terminal.
pub fn is_terminal() -> bool {
    io::stderr().is_terminal()
}

/// Prints a question to standard error and reads the answer. Returns `true` only for `yes`.
///
/// # Errors
/// [`Failure`] when standard input is not a terminal.
pub fn confirm(question: &str) -> Result<bool, Failure> {
    if !io::stdin().is_terminal() {
        return Err(Failure::usage(
            "this command asks for confirmation",
            "standard input is not a terminal, so you cannot answer",
            "check what would happen, then run it again with --yes",
        ));
    }
    let mut stream = io::stderr().lock();
    let _ = write!(stream, "{question} Type yes to continue: ").and_then(|()| stream.flush());
    drop(stream);
    let mut answer = String::new();
    match io::stdin().lock().read_line(&mut answer) {
        Ok(_) => Ok(answer.trim() == "yes"),
        Err(_) => Ok(false),
    }
}

/// Joins `words` with commas, or returns `none` if the list is empty.
pub fn listed(words: impl IntoIterator<Item = impl ToString>, none: &str) -> String {
    let words: Vec<String> = words.into_iter().map(|word| word.to_string()).collect();
    if words.is_empty() {
        none.to_owned()
    } else {
        words.join(", ")
    }
}

/// Formats a boolean as `yes` or `no`.
pub fn yes_or_no(holds: bool) -> String {
    if holds {
        "yes".to_owned()
    } else {
        "no".to_owned()
    }
}

/// Formats a count with its singular or plural noun: `1 record`, `2 records`.
pub fn counted(count: impl Into<u64>, singular: &str, many: &str) -> String {
    match count.into() {
        1 => format!("1 {singular}"),
        count => format!("{count} {many}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_output_joins_repeated_fields() {
        let fields = [
            ("scope", "a".to_owned()),
            ("by", "b".to_owned()),
            ("scope", "c".to_owned()),
        ];
        let object = object(&fields);
        assert_eq!(
            (object["scope"].as_str(), object["by"].as_str()),
            ("a; c", "b")
        );
    }

    #[test]
    fn only_a_stream_that_takes_writes_can_be_synced() -> io::Result<()> {
        let file = tempfile::NamedTempFile::new()?;
        sync_stream(file.as_file())?;
        let (_reader, writer) = io::pipe()?;
        sync_stream(writer)?;
        assert!(sync_stream(File::open(file.path())?).is_err());
        Ok(())
    }
}
