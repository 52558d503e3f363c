//! Reads the facts that services of earlier releases report only in their messages.

/// Returns whether a line of an earlier vault's health report is about a damaged replica.
pub(crate) fn reports_damage(line: &str) -> bool {
    line.contains(" damaged")
}
