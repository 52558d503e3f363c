//! The layout of `--help`: long lists of commands in groups, and examples for the commands that
//! people use most.

use clap::{Command, CommandFactory};

use crate::commands::Arguments;

/// The top-level commands, grouped by the kind of user.
pub(crate) const GROUPS: [(&str, &[&str]); 8] = [
    ("Try it out", &["dev", "demo"]),
    ("For backend engineers", &["record", "openapi"]),
    (
        "For clerks and recipients",
        &[
            "order",
            "request",
            "hold",
            "erase",
            "retraction",
            "disclose",
        ],
    ),
    ("For reviewers", &["review", "panel"]),
    ("For policy authors", &["policy", "authority"]),
    (
        "For auditors and the public",
        &["log", "report", "receipt", "dispute"],
    ),
    (
        "For operators",
        &[
            "status",
            "org",
            "node",
            "operator",
            "key",
            "roster",
            "config",
            "completions",
        ],
    ),
    (
        "Services",
        &[
            "vault", "approver", "edge", "desk", "mail", "console", "witness",
        ],
    ),
];

/// The commands of `bailiwick operator`, grouped by task.
const OPERATOR_GROUPS: [(&str, &[&str]); 6] = [
    (
        "Set up",
        &[
            "bootstrap",
            "init",
            "jurisdiction",
            "policy",
            "enrol",
            "revoke",
            "signers",
        ],
    ),
    (
        "Add, remove and replace vaults",
        &["members", "join", "update", "drain", "remove", "replace"],
    ),
    (
        "Leaders and replicas",
        &[
            "step-down",
            "transfer",
            "raft",
            "autopilot",
            "placement",
            "replicas",
        ],
    ),
    (
        "Backups and recovery",
        &["snapshot", "recover", "lost", "restore-desk"],
    ),
    (
        "Attacks and thefts",
        &["freeze", "unfreeze", "stolen", "endings"],
    ),
    ("Checks", &["diagnose", "drill", "debug"]),
];

/// The examples shown in `--help`: each command's path, and typical arguments for it.
const EXAMPLES: &[(&str, &str)] = &[
    ("dev", "--data ./my-cluster --port 8400"),
    (
        "record put",
        "--account account-4711 --residence DE \\\n    --phone +4915112345678 --at 2026-11-24T08:00:00Z",
    ),
    ("order import", "signed.json"),
    (
        "order sign",
        "order.json --key officer.key --out signed.json",
    ),
    (
        "order enter",
        "signed.json --recipient desk-1.card.toml \\\n    --findings findings.json",
    ),
    (
        "order correct",
        "signed.json --replaces 25388b61 \\\n    --recipient desk-1.card.toml --findings findings.json",
    ),
    ("request show", "2026/4711"),
    ("request watch", "2026/4711 --until in-review"),
    (
        "request search",
        "--order signed.json --recipient desk-1.card.toml \\\n    --findings findings.json",
    ),
    (
        "request state",
        "2026/4711 called-back --contact +33199001234",
    ),
    (
        "request letter",
        "--order signed.json --code overbroad --out letter.pdf",
    ),
    (
        "hold place",
        "--subject account-4711 --basis terms-of-service \\\n    --case moderation-17",
    ),
    ("erase request", "--subject account-4711"),
    (
        "disclose open",
        "2026/4711 --order signed.json --package answer",
    ),
    ("review approve", "2026/4711"),
    ("review refuse", "2026/4711 --code overbroad"),
    ("policy check", "config/policies/EU.toml"),
    (
        "log mirror",
        "https://logs.bailiwick.example/log/FR copy \\\n    --policy fr.policy",
    ),
    ("report build", "--period 2026-Q4 --out report"),
    ("receipt verify", "receipt.json --trust trust.toml"),
    ("status", "--profile operator-1.toml --jurisdiction FR"),
    (
        "org init",
        "counsel --committee legal-review --domain example.org",
    ),
    ("org admit", "legal-1.card dora.card"),
    ("org trust", "provider.roster"),
    ("org renew", "vault-1.renewal"),
    (
        "node init",
        "vault vault-1 --region eu --address vault-1.example.org",
    ),
    ("node join", "provider.bundle --start"),
    ("operator init", "--nodes nodes.toml"),
    (
        "operator jurisdiction create",
        "FR --region eu --replicas 3 \\\n    --policy policies/FR.toml",
    ),
    (
        "operator replace",
        "vault-3 vault-4 --address vault-4.example:7411",
    ),
    ("operator freeze", "FR --reason incident-17"),
    ("operator snapshot save", "--out /mnt/backups/bailiwick"),
    ("key generate", "identity --out identity.key"),
    ("key rotate", "--dry-run"),
    ("config check", "vault.toml"),
];

/// Builds the program's command line with its grouped help and its examples.
pub(crate) fn command() -> Command {
    static VERSION: std::sync::LazyLock<String> = std::sync::LazyLock::new(version);
    let command = Arguments::command()
        .long_version(VERSION.as_str())
        .mut_subcommand("operator", |verb| with_groups(verb, &OPERATOR_GROUPS));
    with_examples(with_groups(command, &GROUPS), "")
}

/// Builds the text of `--version`. It includes the age of the built-in phone numbering plans, which
/// go out of date.
fn version() -> String {
    let (release, date) = bailiwick_client::normalise::numbering_plans();
    let days = bailiwick_types::Timestamp::parse_rfc3339(&format!("{date}T00:00:00Z"))
        .map_or(0, |released| {
            bailiwick_client::now().since(released).as_secs() / 86_400
        });
    format!(
        "{}\ntime zones: {}\nnumbering plans: libphonenumber {release}, released on {date} ({days} days old)",
        env!("CARGO_PKG_VERSION"),
        bailiwick_import::zone::Database::in_use(),
    )
}

/// Makes the help list the subcommands in groups, which clap cannot do itself.
///
/// The groups stay below the one heading `Commands:`, and only commands are indented by two spaces,
/// so that scripts which read the list of commands keep working.
fn with_groups(command: Command, groups: &[(&str, &[&str])]) -> Command {
    let names = command.get_subcommands().map(Command::get_name);
    let width = names.map(str::len).max().unwrap_or_default();
    let header = command.get_styles().get_header();
    let literal = command.get_styles().get_literal();
    let groups: Vec<String> = groups
        .iter()
        .map(|(title, names)| {
            let rows: String = names
                .iter()
                .filter_map(|name| command.find_subcommand(name))
                .map(|verb| {
                    let name = verb.get_name();
                    let about = verb.get_about().cloned().unwrap_or_default();
                    format!("  {literal}{name:<width$}{literal:#}  {about}\n")
                })
                .collect();
            format!(" {title}\n{rows}")
        })
        .collect();

    let template = format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{header}Commands:{header:#}\n{}\n\
         Add --help to a command to see its options.\n\n\
         {header}Options:{header:#}\n{{options}}{{after-help}}",
        groups.join("\n")
    );
    command.help_template(template)
}

/// Adds the examples to the subcommands of the command at `path`.
fn with_examples(command: Command, path: &str) -> Command {
    command.mut_subcommands(|verb| {
        let path = format!("{path} {}", verb.get_name());
        let path = path.trim_start();
        match EXAMPLES.iter().find(|(known, _)| *known == path) {
            Some((_, rest)) => verb.after_help(format!("Example:\n  bailiwick {path} {rest}")),
            None => with_examples(verb, path),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_lists_every_visible_command_once() {
        let mut root = command();
        check_list(&mut root.clone(), "dev");
        check_list(
            root.find_subcommand_mut("operator").expect("the command"),
            "bootstrap",
        );
    }

    fn check_list(command: &mut Command, first: &str) {
        let mut visible: Vec<String> = command
            .get_subcommands()
            .filter(|verb| !verb.is_hide_set())
            .map(|verb| verb.get_name().to_owned())
            .collect();

        let help = command.render_help().to_string();
        let (_, list) = help.split_once("\nCommands:\n").expect("the heading");
        let mut listed: Vec<&str> = list
            .lines()
            .take_while(|line| line.is_empty() || line.starts_with(' '))
            .filter_map(|line| line.strip_prefix("  ")?.split(' ').next())
            .collect();
        assert_eq!(listed[0], first);

        listed.sort_unstable();
        visible.sort_unstable();
        assert_eq!(listed, visible, "every command needs a group");
    }

    #[test]
    fn every_example_is_a_valid_command_and_appears_in_its_help() {
        let mut command = command().term_width(80);
        for (path, rest) in EXAMPLES {
            let example = format!("bailiwick {path} {rest}");
            let words = example.split_whitespace().filter(|word| *word != "\\");
            if let Err(error) = command.try_get_matches_from_mut(words) {
                panic!("{example}: {error}");
            }
            let help = command
                .try_get_matches_from_mut(format!("bailiwick {path} --help").split(' '))
                .expect_err("clap returns the help as an error")
                .to_string();
            assert!(help.contains(&example), "{path}: {help}");
        }
    }

    #[test]
    fn the_version_shows_the_age_of_zones_and_plans() {
        let shown = command().render_long_version();
        let lines: Vec<&str> = shown.lines().collect();
        assert_eq!(lines[0], concat!("bailiwick ", env!("CARGO_PKG_VERSION")));
        assert!(lines[1].starts_with("time zones: 20"), "{shown}");
        assert!(
            lines[2].starts_with("numbering plans: libphonenumber 9."),
            "{shown}"
        );
        assert!(lines[2].contains("released on 20"), "{shown}");
    }
}
