//! Generates the command reference from clap's description of the command line: an index, and one
//! page for each group of `--help`.

use std::collections::BTreeMap;

use clap::{Arg, Command};

use super::cell;
use crate::help::{self, GROUPS};

/// The folder of the groups' pages. The index is beside it, and has the same name.
pub(super) const FOLDER: &str = "docs/reference/commands";

/// An argument is described once if at least this many commands of a page give it the same
/// description.
const MIN_SHARED_USES: usize = 3;

const INTRODUCTION: &str = "\
# Command reference
These pages list every command of `bailiwick`, with the same text that its `--help` prints. [The tutorial](../start/tutorial.md) shows
the most common commands in use.
";

const SEE_ALSO: &str = "\
See also the [options and exit codes of all commands](../commands.md#options-and-exit-codes-of-all-commands).
";

const SHARED_INTRODUCTION: &str = "\
## Shared arguments
A description here applies only to the commands that list the argument as shared.
";

/// Returns the text of every page, by its path in the repository.
pub(super) fn pages() -> BTreeMap<String, String> {
    let mut root = help::command();
    root.build();
    for name in subcommands(&root).map(Command::get_name) {
        assert!(
            GROUPS.iter().any(|(_, names)| names.contains(&name)),
            "`{name}` has no reader; add it to `help::GROUPS`"
        );
    }
    let mut pages = BTreeMap::from([(format!("{FOLDER}.md"), index(&root))]);
    for (title, names) in GROUPS {
        let path = format!("{FOLDER}/{}", file_name(title));
        pages.insert(path, group_page(&root, title, names));
    }
    pages
}

fn file_name(title: &str) -> &'static str {
    match title {
        "Try it out" => "newcomers.md",
        "For backend engineers" => "backends.md",
        "For clerks and recipients" => "clerks.md",
        "For reviewers" => "reviewers.md",
        "For policy authors" => "policy-authors.md",
        "For auditors and the public" => "auditors.md",
        "For operators" => "operators.md",
        "Services" => "services.md",
        _ => panic!("the group {title:?} has no page"),
    }
}

fn index(root: &Command) -> String {
    let mut page = format!("{INTRODUCTION}\n| Page | Commands |\n|---|---|\n");
    for (title, names) in GROUPS {
        let file = file_name(title);
        let links: Vec<String> = names
            .iter()
            .map(|name| format!("[`{name}`](commands/{file}#bailiwick-{name})"))
            .collect();
        page += &format!("| [{title}](commands/{file}) | {} |\n", links.join(", "));
    }
    page += "\n## Options and exit codes of all commands\n";
    let global = root.get_arguments().filter(|option| option.is_global_set());
    page += &table(global.map(row));
    page += &closing_text(root);
    page
}

fn group_page(root: &Command, title: &str, names: &[&str]) -> String {
    let commands: Vec<&Command> = names
        .iter()
        .map(|name| root.find_subcommand(name).expect("a command"))
        .collect();
    let shared = shared_rows(&commands);
    let mut page = format!("# Commands: {}\n{SEE_ALSO}", title.to_lowercase());
    for command in commands {
        page += &section(command, "bailiwick", "##", &shared);
    }
    if !shared.is_empty() {
        page += &format!("\n{SHARED_INTRODUCTION}\n{}", table(shared.into_iter()));
    }
    page
}

/// Returns the table rows of the arguments that these commands, and those below them, share. Only
/// an argument's most common description is shared, so that its name identifies one row.
fn shared_rows(commands: &[&Command]) -> Vec<String> {
    let mut uses: BTreeMap<String, BTreeMap<String, usize>> = BTreeMap::new();
    let mut pending = commands.to_vec();
    while let Some(command) = pending.pop() {
        pending.extend(subcommands(command));
        for argument in arguments(command) {
            let rows = uses.entry(argument.to_string()).or_default();
            *rows.entry(row(argument)).or_default() += 1;
        }
    }
    uses.into_values()
        .filter_map(|rows| rows.into_iter().max_by_key(|(_, count)| *count))
        .filter(|(_, count)| *count >= MIN_SHARED_USES)
        .map(|(text, _)| text)
        .collect()
}

/// Describes a command and all commands below it. An argument whose row is in `shared` is only
/// named.
fn section(command: &Command, parent: &str, level: &str, shared: &[String]) -> String {
    let path = format!("{parent} {}", command.get_name());
    let about = command.get_long_about().or(command.get_about());
    let about = with_full_stop(&about.map(ToString::to_string).unwrap_or_default());
    let mut text = format!("\n{level} {path}\n{about}\n");
    let (named, own): (Vec<&Arg>, Vec<&Arg>) =
        arguments(command).partition(|argument| shared.contains(&row(argument)));
    if !own.is_empty() || !named.is_empty() || !command.has_subcommands() {
        text += &format!("\n```text\n{}\n```\n", command.clone().render_usage());
    }
    if !own.is_empty() {
        text += &format!("\n{}", table(own.into_iter().map(row)));
    }

    if !named.is_empty() {
        let names: Vec<String> = named.iter().map(|name| format!("`{name}`")).collect();
        let names = names.join(", ");
        text += &format!("\n[Shared arguments](#shared-arguments): {names}.\n");
    }

    text += &closing_text(command);
    text.extend(subcommands(command).map(|verb| section(verb, &path, "###", shared)));
    text
}

/// Returns the visible commands directly below a command.
fn subcommands(command: &Command) -> impl Iterator<Item = &Command> {
    command
        .get_subcommands()
        .filter(|verb| !verb.is_hide_set() && verb.get_name() != "help")
}

/// Returns a command's visible arguments, without those that all commands take.
fn arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    command
        .get_arguments()
        .filter(|argument| !argument.is_global_set() && !argument.is_hide_set())
        .filter(|argument| !["help", "version"].contains(&argument.get_id().as_str()))
}

/// Returns the text that follows the options in a command's help, such as an example.
fn closing_text(command: &Command) -> String {
    command
        .get_after_long_help()
        .or(command.get_after_help())
        .map(|text| format!("\n```text\n{text}\n```\n"))
        .unwrap_or_default()
}

fn table(rows: impl Iterator<Item = String>) -> String {
    let rows: String = rows.collect();
    format!("| Argument | Description |\n|---|---|\n{rows}")
}

fn row(argument: &Arg) -> String {
    let help = argument.get_long_help().or(argument.get_help());
    let mut text = with_full_stop(&help.map(ToString::to_string).unwrap_or_default());
    if argument.get_action().takes_values() {
        let values: Vec<String> = argument
            .get_possible_values()
            .iter()
            .filter(|value| !value.is_hide_set())
            .map(|value| format!("`{}`", value.get_name()))
            .collect();
        if !values.is_empty() {
            text += &format!(" One of {}.", values.join(", "));
        }
        if let Some(default) = argument.get_default_values().first() {
            text += &format!(" Default: `{}`.", default.display());
        }
    }

    if let Some(variable) = argument.get_env() {
        text += &format!(" Environment variable: `{}`.", variable.display());
    }

    format!("| `{}` | {} |\n", cell(&argument.to_string()), cell(&text))
}

/// Restores the full stop that clap removes from a short help text.
fn with_full_stop(text: &str) -> String {
    format!("{}.", text.trim_end().trim_end_matches('.'))
}
