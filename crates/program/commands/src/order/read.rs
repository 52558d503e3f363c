//! `bailiwick order read`: shows a reviewer the order behind a request. It runs on the machine of
//! the reviewer's approver, and decrypts the order with that approver's keys. The order is printed,
//! not stored.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_casework::custody::list;
use bailiwick_casework::files::write_new;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_daemon::files::create_private_folder;
use bailiwick_daemon::review::account_records::AccountRecords;
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::{CheckedOrder, PolicyResult};
use bailiwick_policy::vocabulary::Extent;
use bailiwick_policy::{Order, WrittenOffsets};
use bailiwick_review_routes::{find_order, read_order_with_request};
use bailiwick_types::Jurisdiction;
use clap::Args;

use super::received::{FileOptions, Readable};
use crate::output::{Output, yes_or_no};

/// `bailiwick order read`.
#[derive(Clone, Debug, Args)]
pub struct ReadOptions {
    /// The request (its id, at least 8 digits of it, or the case reference of its order), or the
    /// file.
    #[arg(value_name = "REQUEST|FILE")]
    pub what: Readable,
    /// For a request: the configuration of your approver, whose keys open its
    /// copy.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The custody jurisdiction; defaults to all that the approver serves.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Options for reading a file.
    #[command(flatten)]
    pub file: FileOptions,
}

/// Decrypts and prints the order behind a request.
///
/// # Errors
/// [`Failure`] when the configuration is wrong, or the approver cannot read the order.
pub async fn run(name: RequestName, options: &ReadOptions, output: Output) -> Result<(), Failure> {
    let file = options.config.as_deref().ok_or_else(|| {
        Failure::usage(
            "no configuration was given",
            "only a member's own keys can open the order behind a request",
            "give the configuration of your member's approver: --config FILE",
        )
    })?;
    let config = ApproverConfig::load(file).or_usage(
        format!("cannot read orders with {}", file.display()),
        "give the configuration of your member's approver",
    )?;

    let request = match name {
        RequestName::Id(request) => request,
        name => find_order(&config, &name, options.jurisdiction)
            .await
            .or_refused(
                "could not find the request",
                "give more digits of its id, or --jurisdiction",
            )?,
    };

    let (read, request) = read_order_with_request(&config, request, options.jurisdiction)
        .await
        .or_refused(
            "could not read the order",
            "run it on the approver's own machine, as the user that the approver runs as",
        )?;
    if let Some(folder) = &options.file.documents {
        write_files(&read, folder)?;
    }

    output.document(&read, || describe(&read, &request));
    Ok(())
}

/// Writes the order's attachments into `folder`. The file names are generated, because a request
/// keeps only the files' contents.
fn write_files(read: &CheckedOrder, folder: &Path) -> Result<(), Failure> {
    create_private_folder(folder).for_file(folder)?;
    for (place, contents) in &read.contents {
        let ending = match contents.trim_ascii_start() {
            [b'%', b'P', b'D', b'F', ..] => "pdf",
            [b'<', ..] => "xml",
            [b'{', ..] => "json",
            // A CMS message, which is a detached signature of another file.
            [0x30, 0x80 | 0x82 | 0x83, ..] => "p7s",
            _ => "bin",
        };

        write_new(
            &folder.join(format!("file-{}.{ending}", place + 1)),
            contents,
        )?;
    }

    Ok(())
}

/// Describes the order, followed by the result of each policy's rules.
fn describe(read: &CheckedOrder, request: &DisclosureRequest) -> String {
    let seat = format!("{} {}", read.role, read.slot);
    let mut lines = vec![
        line("request", &read.request.to_string()),
        line("read by", &format!("{seat} in {}", read.jurisdiction)),
        line("reference", &read.reference),
    ];

    let mut offsets = WrittenOffsets::default();
    match &read.order {
        None => lines.push(line("order", "none came with this request")),
        Some(json) => match Order::parse(&json.to_string()) {
            Ok(order) => {
                offsets = order.offsets;
                lines.extend(order_lines(&order));
                let connections = order.scope.connections.iter();
                lines.extend(connections.map(|used| line("connection", &used.to_string())));
            }
            Err(refusal) => lines.push(line("order", &refusal.to_string())),
        },
    }

    lines.extend(request_lines(&request.scope, offsets));
    lines.extend(read.accounts.iter().map(|account| line("account", account)));
    lines.extend(read.records.iter().map(records_line));
    if read.may_be_lost {
        let warning = "a system failure may have lost records that concern this request";
        lines.push(line("records", warning));
    }

    lines.extend(read.searches.iter().map(|search| {
        let address = search.address;
        let accounts = search.accounts;
        let others = search.other_ports;
        line(
            "matched",
            &format!("{address}: accounts found: {accounts}; of these, with other ports: {others}"),
        )
    }));

    for link in &read.links {
        let findings = link.findings();
        let target = &link.target;
        lines.extend(
            findings
                .iter()
                .map(|finding| line("finding", &format!("{target}: {finding}"))),
        );
        if findings.is_empty() {
            let text = "the audit log covered the linking records before the order's date";
            lines.push(line("linked", &format!("{target}: {text}")));
        }
    }

    lines.extend(read.files.iter().enumerate().map(|(place, digest)| {
        let kept = read.contents.iter().any(|(kept, _)| *kept == place);
        let outside = if kept {
            ""
        } else {
            ", not kept with the request"
        };
        line("file", &format!("SHA-256 {digest}{outside}"))
    }));

    if let Some(refusal) = &read.refusal {
        lines.push(line("refused", refusal));
    }

    lines.extend(read.policies.iter().flat_map(rule_lines));
    lines.join("\n")
}

fn records_line(records: &AccountRecords) -> String {
    let mut text = if records.found.is_empty() {
        format!(
            "none found for {}: compare its spelling with the original",
            records.account
        )
    } else {
        format!("in {} for {}", list(&records.found), records.account)
    };
    if !records.unknown.is_empty() {
        text.push_str(&format!("; not looked in {}", list(&records.unknown)));
    }
    line("records", &text)
}

fn line(name: &str, value: &str) -> String {
    format!("{name:12}  {value}")
}

/// Lists each different period that the request asks for, in the zone of its order.
fn request_lines(scope: &[ScopeLine], offsets: WrittenOffsets) -> BTreeSet<String> {
    let describe = |asked: &ScopeLine| {
        let kinds: Vec<_> = asked.categories.iter().map(|kind| kind.as_str()).collect();
        let kinds = kinds.join(" and ");
        let to = offsets.to.format(asked.to.start());
        let start = match asked.from.0 {
            0 => "at any time".to_owned(),
            _ => format!("from {} until", offsets.from.format(asked.from.start())),
        };
        line("this request", &format!("{kinds}, {start} before {to}"))
    };
    scope.iter().map(describe).collect()
}

/// Says which time an order asks about. Without a period, its `from` and `to` only bound the time
/// at which it may be entered.
pub(super) fn describe_window(order: &Order) -> String {
    let scope = &order.scope;
    let offsets = order.offsets;
    let Some(cutoff) = scope.last_address else {
        if scope.is_current && scope.addresses().next().is_some() {
            return "no period: the current number, and each address at its own time".to_owned();
        }
        if scope.is_current {
            return "no period: the current number".to_owned();
        }

        let from = offsets.from.format(scope.from);
        let to = offsets.to.format(scope.to);
        return format!("from {from} until before {to}");
    };
    let at = |instant| order.issued_offset.format(instant);
    match cutoff.day_end().map(at) {
        Some(end) => format!("only the last address up to the first entry, and before {end}"),
        None => format!("only the last address up to {}", at(cutoff.issued_at())),
    }
}

fn order_lines(order: &Order) -> Vec<String> {
    let scope = &order.scope;
    let kinds: Vec<_> = scope.kinds.iter().map(|kind| kind.as_str()).collect();
    let mut lines = vec![
        line(
            "order",
            &format!(
                "{} of {}, {}",
                order.instrument, order.forum, order.priority
            ),
        ),
        line(
            "issued by",
            &format!(
                "{} ({}), officer {}",
                order.authority, order.issuer, order.officer
            ),
        ),
        line("issued at", &order.issued_offset.format(order.issued_at)),
        line("legal basis", &order.legal_basis),
        line(
            "case",
            &format!("{}, about a {}", order.case_type, order.subject_role),
        ),
        line("breaks terms", &yes_or_no(order.terms_violation)),
        line("asks for", &kinds.join(" and ")),
        line("window", &describe_window(order)),
        line(
            "valid",
            &format!(
                "from {} until before {}",
                order.issued_offset.format(order.valid_from),
                order.offsets.valid_until.format(order.valid_until)
            ),
        ),
    ];
    lines.extend(order.law.as_deref().map(|law| line("law", law)));

    if scope.extent != Extent::Stated {
        lines.push(line("extent", scope.extent.as_str()));
    }
    if let Some(validator) = &order.validator {
        let by = format!("{} ({})", validator.authority, validator.kind);
        lines.push(line("validated by", &by));
    }

    if let Some(offence) = &order.offence {
        let sentence = match offence.stated_years() {
            Some(years) => format!("at most {years} years"),
            None => "maximum sentence not stated".to_owned(),
        };
        lines.push(line("offence", &format!("{}, {sentence}", offence.code)));
        lines.push(line("conduct", &offence.label));
    }

    if let Some(threat) = &order.threat {
        lines.push(line(
            "threat",
            &format!("to a {}: {}", threat.victim, threat.statement),
        ));
    }

    if let Some(until) = order.gag_until {
        lines.push(line("secret until", &order.offsets.gag_until.format(until)));
    }

    lines
}

/// Formats one line per rule of a policy: the reason if the rule did not pass, and the evidence
/// that it checked unless it failed.
fn rule_lines(policy: &PolicyResult) -> Vec<String> {
    let title = format!(
        "\nunder the policy of {}: {}",
        policy.jurisdiction, policy.follows
    );
    let rules = policy.rules.iter().map(|rule| {
        let why = match (&rule.reason, rule.code) {
            (Some(reason), Some(code)) => format!("{reason} ({code})"),
            (Some(reason), None) => format!("{reason} ({})", rule.evidence),
            (None, _) => rule.evidence.clone(),
        };
        format!("{}  {:14}  {}  {why}", rule.rule, rule.outcome, rule.demand)
    });
    std::iter::once(title).chain(rules).collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Category, Minute, SubjectPseudonym};

    use super::*;

    #[test]
    fn both_periods_are_in_the_zone_of_the_order() {
        let sample = include_str!("../../../../../config/order.json");
        let text = sample.replacen("09:00:00Z", "09:00:00+05:30", 1);
        let order = Order::parse(&text).expect("an order");
        assert_eq!(
            describe_window(&order),
            "from 2026-11-20T23:30:00+05:30 until before 2026-11-21T00:30:00+05:30"
        );

        let (_, to) = order.scope.minutes();
        let scope = [1, 2].map(|subject| ScopeLine {
            subject: SubjectPseudonym([subject; 16]),
            categories: vec![Category::Ip],
            from: Minute(to.0 - 10),
            to,
        });
        assert_eq!(
            Vec::from_iter(request_lines(&scope, order.offsets)),
            [
                "this request  ip, from 2026-11-21T00:20:00+05:30 until before 2026-11-21T00:30:00+05:30"
            ]
        );
    }

    #[test]
    fn an_order_without_a_period_is_not_shown_with_one() {
        let sample = include_str!("../../../../../config/order.json");
        let (head, _) = sample.split_once("\"scope\"").expect("a scope");
        let scope = r#"{"subjects": ["alice"], "kinds": ["phone"], "purpose": "identify"}"#;
        let order = Order::parse(&format!("{head}\"scope\": {scope}}}")).expect("an order");
        assert_eq!(describe_window(&order), "no period: the current number");
    }
}
