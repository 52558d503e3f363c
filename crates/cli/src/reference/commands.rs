//! Generates the command reference, docs/reference/commands.md, from clap's description of the command line.

use clap::{Arg, Command};

use super::cell;
use crate::help::{self, GROUPS};

const INTRODUCTION: &str = "\
# Command reference
This page lists every command of `bailiwick`, with the same text that its `--help` prints. [The tutorial](../start/tutorial.md) shows
the most common commands in use.
";

/// Returns the text of docs/reference/commands.md.
pub(super) fn page() -> String {
    let mut root = help::command();
    root.build();
    let mut page = format!("{INTRODUCTION}\n| Group | Commands |\n|---|---|\n");
    for (title, names) in GROUPS {
        let links: Vec<String> = names
            .iter()
            .map(|name| format!("[`{name}`](#bailiwick-{name})"))
            .collect();
        page += &format!("| {title} | {} |\n", links.join(", "));
    }
    page += "\n## Options and exit codes of all commands\n";
    page += &table(root.get_arguments().filter(|option| option.is_global_set()));
    page += &closing_text(&root);
    for name in GROUPS.iter().flat_map(|(_, names)| names.iter()) {
        let command = root.find_subcommand(name).expect("a command");
        page += &section(command, "bailiwick", "##");
    }
    page
}

/// Describes a command and all commands below it.
fn section(command: &Command, parent: &str, level: &str) -> String {
    let path = format!("{parent} {}", command.get_name());
    let about = command.get_long_about().or(command.get_about());
    let about = sentence(&about.map(ToString::to_string).unwrap_or_default());
    let mut text = format!("\n{level} {path}\n{about}\n");
    let own: Vec<&Arg> = command
        .get_arguments()
        .filter(|argument| !argument.is_global_set() && !argument.is_hide_set())
        .filter(|argument| !["help", "version"].contains(&argument.get_id().as_str()))
        .collect();
    if !own.is_empty() || !command.has_subcommands() {
        text += &format!("\n```text\n{}\n```\n", command.clone().render_usage());
    }
    if !own.is_empty() {
        text += &format!("\n{}", table(own.into_iter()));
    }
    text += &closing_text(command);
    text.extend(
        command
            .get_subcommands()
            .filter(|verb| !verb.is_hide_set() && verb.get_name() != "help")
            .map(|verb| section(verb, &path, "###")),
    );
    text
}

/// Returns the text that follows the options in a command's help, such as an example.
fn closing_text(command: &Command) -> String {
    command
        .get_after_long_help()
        .or(command.get_after_help())
        .map(|text| format!("\n```text\n{text}\n```\n"))
        .unwrap_or_default()
}

fn table<'a>(arguments: impl Iterator<Item = &'a Arg>) -> String {
    let rows: String = arguments.map(row).collect();
    format!("| Argument | Description |\n|---|---|\n{rows}")
}

fn row(argument: &Arg) -> String {
    let help = argument.get_long_help().or(argument.get_help());
    let mut text = sentence(&help.map(ToString::to_string).unwrap_or_default());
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
fn sentence(text: &str) -> String {
    format!("{}.", text.trim_end().trim_end_matches('.'))
}
