//! Defines the top-level commands of `bailiwick`, and [`run`], which dispatches each to its module.
//!
//! Commands that start a service or work on its machine are implemented in this crate. All others
//! are in `bailiwick-commands`.

mod completions;
pub mod config;
pub mod console;
#[cfg(test)]
mod documented_options_tests;
mod mail;
mod manual_pages;
pub mod openapi;
pub mod operator;
pub mod service;

use bailiwick_commands::authority::{self, AuthorityVerb};
use bailiwick_commands::disclose::{self, DiscloseVerb};
use bailiwick_commands::dispute::{self, DisputeVerb};
use bailiwick_commands::erase::{self, EraseVerb};
use bailiwick_commands::hold::{self, HoldVerb};
use bailiwick_commands::key::{self, KeyVerb};
use bailiwick_commands::log::{self, LogVerb};
use bailiwick_commands::node::{self, NodeVerb};
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::order::{self, OrderVerb};
use bailiwick_commands::org::{self, OrgOptions};
use bailiwick_commands::panel::{self, PanelVerb};
use bailiwick_commands::policy::{self, PolicyFileVerb};
use bailiwick_commands::receipt::{self, ReceiptVerb};
use bailiwick_commands::record::{self, RecordVerb};
use bailiwick_commands::report::{self, ReportVerb};
use bailiwick_commands::request::{self, RequestVerb};
use bailiwick_commands::retraction::{self, RetractionVerb};
use bailiwick_commands::review::{self, ReviewVerb};
use bailiwick_commands::roster::{self, RosterVerb};
use bailiwick_commands::serving::ServiceOptions;
use bailiwick_commands::status;
use bailiwick_daemon::failure::{EXIT_CODES, Failure};
use bailiwick_devcluster::demo::liar::LiarOptions;
use bailiwick_devcluster::demo::{self, DemoOptions};
use bailiwick_devcluster::run::DevOptions;
use bailiwick_mail::MailOptions;
use bailiwick_types::{Jurisdiction, Role};
use clap::{Parser, Subcommand};

use config::ConfigVerb;
use console::ConsoleOptions;
use openapi::HttpService;
use operator::OperatorVerb;

/// Keeps phone numbers and IP addresses encrypted, by jurisdiction, and discloses them only for a
/// logged request that both committees have approved.
#[derive(Debug, Parser)]
#[command(name = "bailiwick", version, after_help = EXIT_CODES, propagate_version = true)]
#[command(arg_required_else_help = true)]
pub struct Arguments {
    /// Options of all commands.
    #[command(flatten)]
    pub global: GlobalOptions,
    /// The command.
    #[command(subcommand)]
    pub verb: Verb,
}

/// The commands.
#[derive(Debug, Subcommand)]
pub enum Verb {
    /// Run a vault, which stores encrypted records.
    Vault(ServiceOptions),
    /// Run an approver, which holds a share of the keys.
    Approver {
        /// The service's options.
        #[command(flatten)]
        service: ServiceOptions,
        /// The committee; must match the configuration.
        #[arg(long)]
        role: Option<Role>,
    },
    /// Run an edge, which receives and encrypts records.
    Edge(ServiceOptions),
    /// Run an intake desk, which takes orders over HTTP.
    Desk(ServiceOptions),
    /// Connect an intake desk to your mail system.
    ///
    /// Reads a Maildir, and sends through a sendmail command. It listens on no port.
    Mail(MailOptions),
    /// Run an outside witness of an audit log.
    ///
    /// A witness cosigns a checkpoint only if it extends the one before.
    Witness(ServiceOptions),
    /// Run the web pages for reviewers or clerks.
    Console(ConsoleOptions),
    /// Print the OpenAPI document of a service's HTTP API.
    Openapi {
        /// The service.
        #[arg(value_enum, default_value = "desk")]
        service: HttpService,
    },
    /// Show the state of the whole system.
    ///
    /// Lists vaults, committees, edges, keys and certificates. The exit code is 1 if a group does
    /// not work.
    Status {
        /// Only this jurisdiction.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// Exit with 1 if anything needs an operator, not only if a group does not work.
        #[arg(long)]
        check: bool,
    },
    /// Run an organisation: its roster, certificates and trust file.
    Org(OrgOptions),
    /// Make this host's or person's keys, and join an organisation.
    #[command(subcommand)]
    Node(NodeVerb),
    /// Set up and change a cluster, and restore its backups.
    #[command(subcommand)]
    Operator(OperatorVerb),
    /// Certify, show, verify and generate keys.
    #[command(subcommand)]
    Key(KeyVerb),
    /// Store records, and list what is stored about a subject.
    #[command(subcommand)]
    Record(RecordVerb),
    /// Read, sign and enter authorities' orders.
    #[command(subcommand)]
    Order(OrderVerb),
    /// Enter and follow requests for disclosure.
    #[command(subcommand)]
    Request(RequestVerb),
    /// Decide on a request as a reviewer.
    ///
    /// You sign with your own key on this device.
    #[command(subcommand)]
    Review(ReviewVerb),
    /// Decide on a request as a member of the rights panel.
    ///
    /// You sign with your own key on this device.
    #[command(subcommand)]
    Panel(PanelVerb),
    /// Receive disclosed records.
    #[command(subcommand)]
    Disclose(DiscloseVerb),
    /// Read, mirror and verify a jurisdiction's audit log.
    #[command(subcommand)]
    Log(LogVerb),
    /// Check configuration files before they are used.
    #[command(subcommand)]
    Config(ConfigVerb),
    /// Write, test and change a jurisdiction's policy.
    #[command(subcommand)]
    Policy(PolicyFileVerb),
    /// Build and verify the quarterly transparency report.
    #[command(subcommand)]
    Report(ReportVerb),
    /// Create and verify the receipt of a disclosure.
    #[command(subcommand)]
    Receipt(ReceiptVerb),
    /// Find out whether a contradicted approver lied or was framed.
    #[command(subcommand)]
    Dispute(DisputeVerb),
    /// Manage the register of authorities and their officers.
    ///
    /// Every change takes two people.
    #[command(subcommand)]
    Authority(AuthorityVerb),
    /// Preserve records from deletion. A hold discloses nothing.
    #[command(subcommand)]
    Hold(HoldVerb),
    /// Erase a user's records, and show which keys are due.
    #[command(subcommand)]
    Erase(EraseVerb),
    /// Take wrong records out of answers, and delete them.
    ///
    /// A reviewer of each committee must agree.
    #[command(subcommand)]
    Retraction(RetractionVerb),
    /// Replace approvers that have left a committee.
    ///
    /// Also shows what their keys can still open.
    #[command(subcommand)]
    Roster(RosterVerb),
    /// Print the completions for a shell.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
    /// Write a manual page for every command.
    #[command(hide = true)]
    ManualPages {
        /// The folder for the pages.
        folder: std::path::PathBuf,
    },
    /// Run a whole cluster on this machine, for development only.
    Dev(DevOptions),
    /// Run a demonstration from the first record to the receipt.
    ///
    /// The demonstration checks every step.
    Demo(DemoOptions),
    /// An approver that returns wrong values; part of the demonstration.
    #[command(hide = true)]
    DemoLiar(LiarOptions),
}

/// Runs a parsed command line by dispatching to the command's module, which matches on its own
/// subcommands. Both matches are exhaustive, so an unhandled new command is a compile error.
///
/// # Errors
/// Returns a [`Failure`], which carries a three-line message and the exit code.
pub fn run(arguments: &Arguments) -> Result<(), Failure> {
    let global = &arguments.global;
    match &arguments.verb {
        Verb::Vault(options) => service::vault(options),
        Verb::Approver { service, role } => service::approver(service, *role),
        Verb::Edge(options) => service::edge(options),
        Verb::Desk(options) => service::desk(options),
        Verb::Mail(options) => mail::run(options),
        Verb::Witness(options) => service::witness(options),
        Verb::Console(options) => console::run(options, global),
        Verb::Openapi { service } => openapi::run(*service),
        Verb::Status {
            jurisdiction,
            check,
        } => status::run(*jurisdiction, *check, global),
        Verb::Org(options) => org::run(options, global.output()),
        Verb::Node(verb) => node::run(verb, global.output()),
        Verb::Operator(verb) => operator::run(verb, global),
        Verb::Key(verb) => key::run(verb, global),
        Verb::Record(verb) => record::run(verb, global),
        Verb::Order(verb) => order::run(verb, global),
        Verb::Request(verb) => request::run(verb, global),
        Verb::Review(verb) => review::run(verb, global),
        Verb::Panel(verb) => panel::run(verb, global),
        Verb::Disclose(verb) => disclose::run(verb, global),
        Verb::Log(verb) => log::run(verb, global),
        Verb::Config(verb) => config::run(verb, global),
        Verb::Policy(verb) => policy::run(verb, global),
        Verb::Report(verb) => report::run(verb, global),
        Verb::Receipt(verb) => receipt::run(verb, global),
        Verb::Dispute(verb) => dispute::run(verb, global),
        Verb::Authority(verb) => authority::run(verb, global),
        Verb::Hold(verb) => hold::run(verb, global),
        Verb::Retraction(verb) => retraction::run(verb, global),
        Verb::Erase(verb) => erase::run(verb, global),
        Verb::Roster(verb) => roster::run(verb, global),
        Verb::ManualPages { folder } => manual_pages::run(folder),
        Verb::Completions { shell } => completions::run(*shell),
        Verb::Dev(options) => bailiwick_devcluster::run::run(options),
        Verb::Demo(options) => demo::run(options),
        Verb::DemoLiar(options) => demo::liar::run(options),
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use bailiwick_commands::review::ReviewVerb;
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn the_help_documents_every_exit_code() {
        let help = Arguments::command().render_long_help().to_string();
        for code in [
            "0  done",
            "1  refused",
            "2  usage",
            "3  unreachable",
            "4  outcome unknown",
        ] {
            assert!(help.contains(code), "{code} is missing");
        }
    }

    /// A user who starts the program from the desktop entry would never see an error about a wrong
    /// option, so this test parses the entry's command line.
    #[test]
    fn the_desktop_entry_opens_the_page() {
        let entry = include_str!("../../../../../deploy/desktop/bailiwick.desktop");
        let line = entry.lines().find_map(|line| line.strip_prefix("Exec="));
        let words = line.expect("a command").split(' ');
        let arguments = Arguments::try_parse_from(words).expect("a valid command");
        assert_matches!(arguments.verb, Verb::Review(ReviewVerb::Look(_)));
    }
}
