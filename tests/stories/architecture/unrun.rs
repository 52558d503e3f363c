//! Every command, option, route and form appears in a test, unless `tests/unrun.txt` says why not.
//!
//! This reads the tests and runs none, so it can only find what is certainly missing. It sees the
//! string literals of tests, the scripts that CI runs, and the commands of the guides that stories
//! follow. It ignores comments, expected messages, fixtures and the command reference.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use bailiwick_service::access::table;
use bailiwick_tests::files;

use super::root;

const EXCEPTIONS: &str = "tests/unrun.txt";

/// The files and folders with tests, and with scripts, units and playbooks that tests run.
const RUN: [&str; 12] = [
    ".ci/demo",
    "crates",
    "deploy/ansible",
    "deploy/clients",
    "deploy/local",
    "deploy/systemd",
    "tests/clients",
    "tests/src",
    "tests/stories",
    "tests/synapse",
    "tests/truth",
    "tests/upgrade",
];

/// The guides whose commands a story runs, and folders of them.
const FOLLOWED: [&str; 10] = [
    "README.md",
    "deploy/ansible/README.md",
    "docs/backends/case-system.md",
    "docs/backends/connect.md",
    "docs/backup.md",
    "docs/install.md",
    "docs/operators",
    "docs/reference/signed-commands.md",
    "docs/runbooks.md",
    "docs/start",
];

/// The guides in those folders that no story follows.
const NOT_FOLLOWED: [&str; 4] = ["drill.md", "invitations.md", "mail.md", "sizing.md"];

/// A string that follows one of these is compared with some output, or explains a failure.
const BEFORE_MESSAGES: [&str; 6] = [
    "contains(",
    "contains(&format!(",
    "ends_with(",
    "starts_with(",
    "context(",
    "expect(",
];

/// What one file may pass to the product.
struct Input {
    /// Its words in order, each between two spaces.
    words: String,
    /// Its words that contain a slash.
    paths: Vec<String>,
}

impl Input {
    fn new(text: &str) -> Self {
        let is_in_word = |c: char| c.is_alphanumeric() || "-_".contains(c);
        let words = text
            .split(|c| !is_in_word(c))
            .filter(|word| !word.is_empty());
        let paths = text
            .split(|c| !is_in_word(c) && !"/{}.".contains(c))
            .filter(|word| word.contains('/'));
        Self {
            words: format!(" {} ", Vec::from_iter(words).join(" ")),
            paths: paths.map(str::to_owned).collect(),
        }
    }

    fn has_words(&self, words: &str) -> bool {
        self.words.contains(&format!(" {words} "))
    }

    /// A test often adds the first of three words, such as `operator`, in a helper.
    fn has_command(&self, command: &str) -> bool {
        match command.split_once(' ') {
            Some((_, rest)) if rest.contains(' ') => self.has_words(rest),
            _ => self.has_words(command),
        }
    }

    fn has_route(&self, route: &str) -> bool {
        self.paths.iter().any(|path| leads_to(path, route))
    }
}

/// Returns whether a test's path fits a route. The path may be only the route's end, as in
/// `{case}/comments`, or in the selector `[action$='/comments']` of a form.
fn leads_to(path: &str, route: &str) -> bool {
    let (start, end) = path.split_once('/').unwrap();
    let given = Vec::from_iter(end.split('/'));
    let parts = Vec::from_iter(route.split('/').skip(1));
    let Some(skipped) = parts.len().checked_sub(given.len()) else {
        return false;
    };

    let has_start = if start.is_empty() {
        skipped == 0 || parts[0] != "v1"
    } else {
        start.ends_with('}') || parts[..skipped].ends_with(&[start])
    };
    let compared = || parts[skipped..].iter().zip(&given);
    has_start
        && compared().all(|(part, given)| part == given || part.starts_with('{'))
        && compared().any(|(part, _)| !part.starts_with('{'))
}

/// Returns the string literals of Rust code, except for messages.
fn literals(code: &str) -> String {
    let mut found = Vec::new();
    let mut rest = code;
    while let Some(at) = rest.find(['"', '/', '\'']) {
        let (before, from) = rest.split_at(at);
        if let Some(string) = from.strip_prefix('"') {
            let (literal, after) = string.split_at(literal_length(before, string));
            let call = String::from_iter(before.split_whitespace());
            if !BEFORE_MESSAGES.iter().any(|start| call.ends_with(start)) {
                found.push(literal.replace("\\n", " "));
            }
            rest = &after[1..];
        } else if from.starts_with("//") {
            rest = from.split_once('\n').map_or("", |(_, after)| after);
        } else {
            let quotes = ["'\"'", "'\\\"'"];
            let after_quote = quotes.iter().find_map(|quote| from.strip_prefix(quote));
            rest = after_quote.unwrap_or(&from[1..]);
        }
    }

    // Advice puts its commands between backticks.
    let without_advice = |literal: &String| String::from_iter(literal.split('`').step_by(2));
    Vec::from_iter(found.iter().map(without_advice)).join(" ")
}

/// Returns the position of the quote that ends a literal. `before` precedes its opening quote.
fn literal_length(before: &str, string: &str) -> usize {
    let without_hashes = before.trim_end_matches('#');
    if without_hashes.ends_with('r') {
        let hashes = &before[without_hashes.len()..];
        return string.find(&format!("\"{hashes}")).unwrap();
    }

    let mut is_escaped = false;
    let is_end = |c: char| {
        let is_end = c == '"' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        is_end
    };
    string.find(is_end).unwrap()
}

/// Returns a script without its comments and Python's docstrings.
fn without_comments(script: &str) -> String {
    let mut kept = String::new();
    let mut pieces = script.split("\"\"\"");
    while let Some(code) = pieces.next() {
        kept += code;
        let string = pieces.next().unwrap_or_default();
        let is_docstring = code.rsplit('\n').next().unwrap().trim().is_empty();
        if !is_docstring {
            kept += string;
        }
    }

    let lines = kept
        .lines()
        .filter(|line| !line.trim_start().starts_with('#'));
    Vec::from_iter(lines.map(|line| line.split("  # ").next().unwrap())).join("\n")
}

/// Returns a guide's `sh` blocks, and the lines of its `console` blocks that a person types.
fn typed_commands(page: &str) -> String {
    let mut typed = Vec::new();
    for block in page.split("```").skip(1).step_by(2) {
        let is_typed = |line: &&str| {
            let prompt = line.split_whitespace().next().unwrap_or_default();
            prompt.ends_with(['$', '#', '>']) || prompt.starts_with("--")
        };
        if block.starts_with("sh") {
            typed.extend(block.lines());
        } else if block.starts_with("console") {
            typed.extend(block.lines().filter(is_typed));
        }
    }
    without_comments(&typed.join("\n"))
}

/// Returns the part of a Rust file that only tests use.
fn test_code<'a>(name: &str, code: &'a str) -> &'a str {
    if name.contains("tests/") || name.ends_with("tests.rs") {
        return code;
    }
    code.split_once("mod tests {")
        .map_or("", |(_, tests)| tests)
}

/// Reads the given files and folders, by each file's path in the repository.
fn read_all(places: &[&str]) -> BTreeMap<String, String> {
    let mut texts = BTreeMap::new();
    for place in places.iter().map(|place| root().join(place)) {
        let paths = if place.is_dir() {
            files(&place).unwrap()
        } else {
            vec![place]
        };
        for path in paths {
            let name = path.strip_prefix(root()).unwrap().display().to_string();
            let bytes = std::fs::read(&path).unwrap();
            texts.insert(name, String::from_utf8_lossy(&bytes).into_owned());
        }
    }
    texts
}

fn inputs() -> Vec<Input> {
    let mut inputs = Vec::new();
    for (name, text) in read_all(&RUN) {
        let only_reads = [
            "tests/stories/architecture",
            "crates/program/cli/src/reference",
        ];
        if only_reads.iter().any(|start| name.starts_with(start)) {
            continue;
        }

        match Path::new(&name).extension().and_then(|end| end.to_str()) {
            Some("rs") => inputs.push(Input::new(&literals(test_code(&name, &text)))),
            _ if name.starts_with("crates/") => {}
            None | Some("py" | "sh" | "yml" | "service") => {
                inputs.push(Input::new(&without_comments(&text)));
            }
            _ => {}
        }
    }

    for (name, page) in read_all(&FOLLOWED) {
        if !NOT_FOLLOWED.contains(&name.rsplit('/').next().unwrap()) {
            inputs.push(Input::new(&typed_commands(&page)));
        }
    }
    inputs
}

/// Returns the long options in a text.
fn options(text: &str) -> impl Iterator<Item = &str> {
    text.split([' ', '`']).filter(|word| word.starts_with("--"))
}

/// Returns each command and option of the generated reference, and whether a test has it. An option
/// must be in a file that also has its command. One command is enough for a shared option.
fn commands(inputs: &[Input]) -> BTreeMap<String, bool> {
    let mut items = BTreeMap::new();
    for page in read_all(&["docs/reference/commands"]).values() {
        for section in page.split("\n#") {
            let (heading, text) = section.split_once('\n').unwrap_or_default();
            let Some((_, command)) = heading.split_once("# bailiwick ") else {
                continue;
            };

            let users = Vec::from_iter(inputs.iter().filter(|input| input.has_command(command)));
            let is_given = |option| users.iter().any(|input| input.has_words(option));
            items.insert(command.to_owned(), !users.is_empty());

            for line in text.lines() {
                if let Some(row) = line.strip_prefix("| ") {
                    for option in options(row.split(" | ").next().unwrap()) {
                        items.insert(format!("{command} {option}"), is_given(option));
                    }
                } else if line.starts_with("[Shared arguments]") {
                    for option in options(line) {
                        *items.entry(format!("any command {option}")).or_default() |=
                            is_given(option);
                    }
                }
            }
        }
    }
    items
}

/// Returns each route and page of the access tables, and whether a test has its path.
fn routes(inputs: &[Input]) -> BTreeMap<String, bool> {
    let rules = table::ALL.iter().flat_map(|table| table.rules);
    let items = rules.filter_map(|rule| {
        let (_, route) = rule.action.split_once(' ')?;
        let is_used = inputs.iter().any(|input| input.has_route(route));
        Some((rule.action.to_owned(), is_used))
    });
    items.collect()
}

/// Returns the items in the file of exceptions. Each paragraph must begin with its reason.
fn exceptions() -> BTreeSet<String> {
    let text = std::fs::read_to_string(root().join(EXCEPTIONS)).unwrap();
    let mut items = BTreeSet::new();
    for paragraph in text.split("\n\n") {
        assert!(
            paragraph.starts_with("# "),
            "{EXCEPTIONS} gives no reason for:\n{paragraph}"
        );
        let lines = paragraph.lines().filter(|line| !line.starts_with('#'));
        items.extend(lines.map(str::to_owned));
    }
    items
}

#[test]
fn every_command_option_and_route_is_in_a_test() {
    let inputs = inputs();
    let commands = commands(&inputs);
    let routes = routes(&inputs);
    assert!(
        commands.len() > 500 && routes.len() > 200,
        "the lists were not read"
    );

    let mut unrun = BTreeSet::new();
    for (item, is_run) in commands.into_iter().chain(routes) {
        if !is_run {
            unrun.insert(item);
        }
    }

    let exceptions = exceptions();
    let missing = Vec::from_iter(unrun.difference(&exceptions));
    let needless = Vec::from_iter(exceptions.difference(&unrun));
    assert!(
        missing.is_empty() && needless.is_empty(),
        "Write a test for each of these, or give a reason in {EXCEPTIONS}: {missing:#?}\n\
         Delete these from that file: {needless:#?}"
    );
}

#[test]
fn a_mention_does_not_count_as_a_run() {
    let code = r##"
        // run("key one");
        assert!(said.contains("key two"), "run `key three` first");
        let quote = '"';
        run(&["key", "four", r#"--say="a""#]);
    "##;
    let script = "\"\"\"key six\"\"\"\n# key seven\nrun('key eight')  # key nine";
    let page = "key ten\n```console\nolga$ key eleven\nkey twelve\n```";
    let input = Input::new(
        &[
            literals(code),
            without_comments(script),
            typed_commands(page),
        ]
        .join(" "),
    );

    let numbers = "one two three four six seven eight nine ten eleven twelve".split(' ');
    let run = numbers.filter(|number| input.has_command(&format!("key {number}")));
    assert_eq!(Vec::from_iter(run), ["four", "eight", "eleven"]);
    assert!(input.has_words("--say"));
}

#[test]
fn a_path_counts_only_for_the_routes_that_it_fits() {
    for (path, route, fits) in [
        (
            "/v1/holds/FR/{id}/link",
            "/v1/holds/{code}/{hold}/link",
            true,
        ),
        ("{hold}/link", "/v1/holds/{code}/{hold}/link", true),
        ("holds/FR/1/link", "/v1/holds/{code}/{hold}/link", true),
        ("data/link", "/holds/{code}/{hold}/link", false),
        ("/link", "/holds/{code}/{hold}/link", true),
        ("/link", "/v1/holds/{code}/{hold}/link", false),
        ("/cases/FR/1/link", "/holds/{code}/{hold}/link", false),
        ("/v1/holds/FR", "/v1/holds/{code}/{hold}", false),
        ("{folder}/file", "/v1/holds/{code}", false),
    ] {
        assert_eq!(leads_to(path, route), fits, "{path} and {route}");
    }
}
