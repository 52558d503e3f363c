//! The targets of log lines, which stay the same when code moves between crates.
//!
//! `tracing` uses a module's path as the target of its events. Operators name targets in
//! `log.filter` and in their queries, so the targets have fixed names: `bailiwick_node::..` and
//! `bailiwick_cli::..`.

use std::io::{self, Write};

use tracing::Metadata;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::fmt::MakeWriter;

/// Maps module paths to the names (`tracing` targets) that their log messages carry, which stay the
/// same when code moves. The first match counts.
const TARGETS: [(&str, &str); 13] = [
    ("bailiwick_keyholder::wrapping", "bailiwick_node::wrapping"),
    ("bailiwick_keyholder", "bailiwick_node::approver"),
    ("bailiwick_review_routes", "bailiwick_node::approver"),
    ("bailiwick_vault", "bailiwick_node::vault"),
    ("bailiwick_edge", "bailiwick_node::edge"),
    ("bailiwick_desk", "bailiwick_node::desk"),
    ("bailiwick_witness", "bailiwick_node::witness"),
    ("bailiwick_service", "bailiwick_node"),
    ("bailiwick_daemon", "bailiwick_node"),
    ("bailiwick_calls", "bailiwick_client"),
    ("bailiwick_sandbox_client", "bailiwick_sandbox"),
    ("bailiwick_commands", "bailiwick_cli::commands"),
    ("bailiwick_casework", "bailiwick_cli::commands"),
];

/// Extends a log filter so that a directive for an old module path, which log messages still carry
/// as their target, also applies to the modules where that code now lives.
pub(super) fn translate_filter(filter: &str) -> String {
    let mut directives: Vec<(&str, &str)> = filter.split(',').map(split_directive).collect();

    // Of two directives for one module, the later one counts. That must be the more specific one.
    directives.sort_by_key(|(target, _)| target.len());
    let mut translated = Vec::new();
    for (target, rest) in directives {
        for (module, stable) in TARGETS {
            if target.is_empty() {
                if !rest.is_empty() && !rest.starts_with('[') {
                    translated.push(format!("{module}={rest}"));
                }
            } else if stable.starts_with(target) {
                translated.push(format!("{module}{rest}"));
            } else if let Some(below) = target.strip_prefix(stable) {
                translated.push(format!("{module}{below}{rest}"));
            }
        }
    }

    translated.push(filter.to_owned());
    translated.join(",")
}

/// Splits `target[span]=level` after its target. A level alone has an empty target.
fn split_directive(directive: &str) -> (&str, &str) {
    let directive = directive.trim();
    if directive.parse::<LevelFilter>().is_ok() {
        return ("", directive);
    }
    directive.split_at(directive.find(['[', '=']).unwrap_or(directive.len()))
}

/// Wraps the writer of log messages. It replaces the module path in each line with its fixed
/// target, which operators' queries rely on.
pub(super) struct StableTargets<W>(pub(super) W);

impl<'a, W: MakeWriter<'a>> MakeWriter<'a> for StableTargets<W> {
    type Writer = Line<W::Writer>;

    fn make_writer(&'a self) -> Self::Writer {
        Line {
            writer: self.0.make_writer(),
            target: None,
        }
    }

    fn make_writer_for(&'a self, event: &Metadata<'_>) -> Self::Writer {
        Line {
            writer: self.0.make_writer_for(event),
            target: TARGETS
                .into_iter()
                .find(|(module, _)| event.target().starts_with(module)),
        }
    }
}

/// Writes one event. The formatter passes the whole line in one call.
pub(super) struct Line<W> {
    writer: W,
    target: Option<(&'static str, &'static str)>,
}

impl<W: Write> Write for Line<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let Some((module, stable)) = self.target.take() else {
            return self.writer.write(line);
        };
        let text = String::from_utf8_lossy(line);
        // JSON has the target after the message, which may contain the same word. Text has it
        // before the message.
        let key = r#""target":""#;
        let start = if text.starts_with('{') {
            text.rfind(key)
        } else {
            None
        };
        let (head, tail) = text.split_at(start.unwrap_or(0));
        let renamed = format!("{head}{}", tail.replacen(module, stable, 1));
        self.writer.write_all(renamed.as_bytes())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }
}
