//! Lists the sections of a console that the signed-in person may use.

use crate::Serves;
use crate::visit::Visit;
use crate::words::cases::case_words;
use crate::words::office::{erasure, holds, register, report};
use crate::words::words;

/// A link to one section of a console.
pub(crate) struct Tab {
    pub(crate) link: String,
    pub(crate) text: &'static str,
    pub(crate) is_here: bool,
}

/// Returns the path of the section to which a page belongs.
pub(crate) fn section_of(path: &str) -> &'static str {
    match path.split('/').nth(1).unwrap_or_default() {
        "" => "/",
        "cases" | "requests" => "/cases",
        "orders" => "/orders",
        "packages" => "/packages",
        "holds" | "moderation" => "/holds",
        "erasure" => "/erasure",
        "authorities" | "register" | "changes" => "/authorities",
        "report" => "/report",
        _ => "",
    }
}

/// Returns the sections, with the one at the path `here` marked.
pub(crate) fn tabs(visit: &Visit, here: &str) -> Vec<Tab> {
    let console = &visit.console;
    let w = words(visit.language);
    let all_cases = case_words(visit.language).title;
    let is_clerk = visit.is_clerk();
    let sections = match console.config.serves {
        Serves::Approver => vec![
            ("/", w.queue.mine, true),
            ("/?show=all", w.queue.all, true),
            ("/cases", all_cases, true),
            ("/holds", visit.say(holds::HOLDS), true),
        ],
        Serves::Desk => vec![
            ("/", w.desk.tasks, true),
            ("/?show=panel", w.desk.panel, true),
            ("/cases", all_cases, is_clerk),
            ("/orders", w.desk.orders, is_clerk),
            (
                "/packages",
                w.desk.answers,
                is_clerk && console.packages.is_some(),
            ),
            ("/holds", visit.say(holds::HOLDS), is_clerk),
            ("/erasure", visit.say(erasure::ERASURE), is_clerk),
            ("/authorities", visit.say(register::AUTHORITIES), true),
            ("/report", visit.say(report::REPORT), is_clerk),
        ],
    };
    sections
        .into_iter()
        .filter(|(_, _, is_shown)| *is_shown)
        .map(|(path, text, _)| Tab {
            link: match path.strip_prefix("/?") {
                Some(query) => format!("{}?{query}", console.address("/")),
                None => console.address(path),
            },
            text,
            is_here: path == here,
        })
        .collect()
}
