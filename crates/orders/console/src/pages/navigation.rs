//! Lists the sections of a console that the signed-in person may use.

use crate::Serves;
use crate::visit::Visit;
use crate::words::office::{erasure, holds, register, report};
use crate::words::{cases, desk, overview, queue};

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
        "overview" => "/overview",
        "orders" => "/orders",
        "holds" | "moderation" | "retractions" => "/holds",
        "erasure" => "/erasure",
        "authorities" | "register" | "changes" => "/authorities",
        "report" => "/report",
        _ => "",
    }
}

/// Returns the sections, with the one at the path `here` marked.
pub(crate) fn tabs(visit: &Visit, here: &str) -> Vec<Tab> {
    let console = &visit.console;
    let all_cases = visit.say(cases::TITLE);
    let is_clerk = visit.is_clerk();
    let sections = match console.config.serves {
        Serves::Approver => vec![
            ("/", visit.say(queue::MINE), true),
            ("/?show=all", visit.say(queue::ALL), true),
            ("/cases", all_cases, true),
            ("/holds", visit.say(holds::HOLDS), true),
        ],
        Serves::Desk => vec![
            ("/", visit.say(desk::TASKS), true),
            ("/?show=panel", visit.say(desk::PANEL), true),
            ("/overview", visit.say(overview::TITLE), is_clerk),
            ("/cases", all_cases, is_clerk),
            ("/orders", visit.say(desk::ORDERS), is_clerk),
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
