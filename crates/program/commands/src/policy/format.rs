//! `bailiwick policy fmt`: formats a policy file. Only whitespace changes, so comments are kept.
//! Nothing is written unless the result parses to the same values.

use std::path::Path;

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_policy::Policy;

use super::load;
use crate::output::{self, Output};

/// Runs `bailiwick policy fmt`.
///
/// # Errors
/// [`Failure`] when the file is not a policy, cannot be written, or is not formatted under
/// `--check`.
pub(super) fn run(path: &Path, write: bool, check: bool, output: Output) -> Result<(), Failure> {
    let (text, policy) = load(path)?;
    let formatted = format(&text);
    let after = Policy::parse(&formatted).for_file(path)?;

    if parse_toml(&text) != parse_toml(&formatted) {
        return Err(Failure::refused(
            format!("could not format {}", path.display()),
            "formatting would change its meaning: this is a bug",
            "report it with the file",
        ));
    }

    if check {
        return if formatted == text {
            output.fields(&[("layout", "kept".to_owned())]);
            Ok(())
        } else {
            Err(Failure::refused(
                format!("{} is not formatted", path.display()),
                "it differs from the standard layout",
                "run `bailiwick policy fmt --write` before the policy is set",
            ))
        };
    }

    if !write {
        output::print(formatted.trim_end());
        return Ok(());
    }
    if formatted != text {
        std::fs::write(path, &formatted).for_file(path)?;
    }

    output.fields(&[
        ("file", path.display().to_string()),
        ("digest before", policy.digest().to_string()),
        ("digest after", after.digest().to_string()),
    ]);
    if after.digest() != policy.digest() {
        output.say("The digest has changed: if the policy is in force, set it again.");
    }

    Ok(())
}

/// Parses `text` as TOML, so that two texts can be compared regardless of layout.
fn parse_toml(text: &str) -> Option<toml::Table> {
    text.parse().ok()
}

/// Formats TOML text with one space around `=`, no trailing spaces, one empty line before each
/// table, and a single final newline.
fn format(text: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    let mut quoted = false;
    for line in text.lines() {
        let toggles = line.matches("\"\"\"").count() + line.matches("'''").count();
        if quoted || toggles > 0 {
            // Whitespace inside a multi-line string is significant, so copy the line unchanged.
            lines.push(line.to_owned());
            quoted ^= toggles % 2 == 1;
            continue;
        }

        let line = space_assignment(line.trim_end());
        if line.starts_with('[') && !line.starts_with("[\"") {
            separate_table(&mut lines);
        }

        let empty_before = lines.last().is_none_or(String::is_empty);
        if !(line.is_empty() && empty_before) {
            lines.push(line);
        }
    }

    while lines.last().is_some_and(String::is_empty) {
        lines.pop();
    }

    lines.join("\n") + "\n"
}

/// Puts one empty line before a table's heading and the comments above it.
fn separate_table(lines: &mut Vec<String>) {
    let comments = lines
        .iter()
        .rev()
        .take_while(|line| line.starts_with('#'))
        .count();
    let place = lines.len() - comments;
    if place > 0 && !lines[place - 1].is_empty() {
        lines.insert(place, String::new());
    }
}

/// Puts one space on each side of the first `=` of a `key=value` line. Other lines are returned
/// unchanged.
fn space_assignment(line: &str) -> String {
    let Some((key, value)) = line.split_once('=') else {
        return line.to_owned();
    };
    let bare = key.trim();
    let is_key = !bare.is_empty()
        && bare
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
    if is_key {
        format!("{bare} = {}", value.trim_start())
    } else {
        line.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_layout_keeps_comments_and_meaning() {
        let untidy =
            "# top\na=1   \n\n\n\nb   =  \"x = y\"\n# over t\n[t]\nc = [\n  \"d=e\",\n]\n\n\n";
        let tidy = "# top\na = 1\n\nb = \"x = y\"\n\n# over t\n[t]\nc = [\n  \"d=e\",\n]\n";
        assert_eq!(format(untidy), tidy);
        assert_eq!(format(tidy), tidy);
        assert_eq!(parse_toml(untidy), parse_toml(tidy));
        let several = "a = \"\"\"\n x=1  \n\n\n\"\"\"\n";
        assert_eq!(format(several), several);
    }

    #[test]
    fn every_shipped_policy_has_the_layout() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config/policies");
        let files = std::fs::read_dir(folder).map(|files| files.flatten().collect::<Vec<_>>());
        let mut count = 0;
        for file in files.unwrap_or_default() {
            let path = file.path();
            if path
                .extension()
                .is_some_and(|extension| extension == "toml")
            {
                let text = std::fs::read_to_string(&path).unwrap_or_default();
                assert_eq!(format(&text), text, "{}", path.display());
                count += 1;
            }
        }
        assert!(count >= 6, "{count} policies");
    }
}
