//! Loads a file of search results, and describes its contents and errors to the user. Matching the
//! results to an order is done in `crate::found`.

use std::path::Path;

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_types::Category;

use super::accounts::unnamed;
use crate::found::{FoundError, FoundPerson, Searched, choice_for};

pub use crate::found::FoundFile;

/// Reads a file of search results.
///
/// # Errors
/// Returns a usage [`Failure`] if the file is unreadable or does not contain search results.
pub fn load(path: &Path) -> Result<FoundFile, Failure> {
    let text = std::fs::read_to_string(path).for_file(path)?;
    FoundFile::parse(&text).map_err(|error| match error {
        FoundError::Damaged(_) => Failure::file(path, &error),
        other => not_entered(path, other),
    })
}

/// Converts a `FoundError` into a `Failure` that explains why the order cannot be entered with this
/// results file.
pub fn not_entered(path: &Path, error: FoundError) -> Failure {
    let what = "nothing was entered";
    match error {
        FoundError::Damaged(why) => Failure::usage(
            "the file with the search results is damaged",
            why,
            "ask the recipient to run `bailiwick disclose search` again",
        ),
        FoundError::Version => Failure::usage(
            format!("cannot read the search results in {}", path.display()),
            error.to_string(),
            "use the same version of bailiwick as the recipient who searched",
        ),
        FoundError::OtherOrder => Failure::usage(
            what,
            format!("{} was written for another order", path.display()),
            "give the file that `bailiwick disclose search` wrote for this order",
        ),
        FoundError::Choice(searched) => Failure::refused(
            what,
            candidates(&searched),
            "answer \"Not attributed\" with `bailiwick request letter SEARCH --order ORDER \
             --whole-order --found FOUND --out LETTER.pdf`, after entering any other targets with \
             --subject; or find out whom the authority means, and choose with --person and the \
             digits after `subject`",
        ),
        FoundError::SeveralTargets(digits, targets) => {
            let option = |target: &String| format!("--person {}", choice_for(&digits, target));
            let options: Vec<String> = targets.iter().map(option).collect();
            Failure::refused(
                what,
                format!("--person {digits} can be chosen for several numbers or addresses"),
                format!(
                    "give each of these that the order means: {}",
                    options.join(", ")
                ),
            )
        }
        FoundError::UnknownTarget => Failure::usage(
            what,
            error.to_string(),
            "write --person as DIGITS@TARGET, with the target as the order has it",
        ),
        FoundError::OtherTimes => Failure::refused(
            what,
            error.to_string(),
            "answer \"Not attributed\" with `bailiwick request letter SEARCH --order ORDER \
             --whole-order --found FOUND --out LETTER.pdf`",
        ),
        FoundError::OtherPorts => Failure::refused(
            what,
            error.to_string(),
            "tell the authority that others used the address: `bailiwick request letter SEARCH \
             --order ORDER --code data_not_held --found FOUND`",
        ),
        FoundError::Incomplete => Failure::refused(
            what,
            error.to_string(),
            "ask the recipient to run `bailiwick disclose search` again. If the result stays \
             incomplete, tell the authority with `bailiwick request letter SEARCH --order ORDER \
             --whole-order --found FOUND --out LETTER.pdf`",
        ),
        FoundError::Outranked => Failure::refused(
            what,
            error.to_string(),
            "enter the order in that jurisdiction, by leaving out --jurisdiction",
        ),
        FoundError::TooMany(_) => Failure::refused(
            what,
            error.to_string(),
            "enter it in parts, each for some of its phone numbers and IP addresses (--subject)",
        ),
    }
}

/// Describes the subjects among which the user must choose.
fn candidates(searched: &Searched) -> String {
    let fitting = match searched.people.as_slice() {
        own if searched.comparison.is_shared => {
            let people: Vec<String> = own
                .iter()
                .chain(&searched.comparison.people)
                .map(person)
                .collect();
            let people = people.join("; ");
            format!(
                "several jurisdictions have records, and no account fits alone; these may: {people}"
            )
        }
        [only_person] => format!(
            "{} accounts used this address, and none fits for certain; one may: {}",
            searched.accounts_found(),
            person(only_person)
        ),
        _ => in_words(searched),
    };

    let parts: Vec<String> = [fitting].into_iter().chain(rivals(searched)).collect();
    let target = searched.target.as_ref().map(|name| format!("for {name}, "));
    target.unwrap_or_default() + &parts.join("; ")
}

/// Describes the subjects who fit only by records that are later than the order or may be forged.
fn rivals(searched: &Searched) -> Option<String> {
    let people: Vec<String> = searched.rivals.iter().map(person).collect();
    (!people.is_empty()).then(|| {
        format!(
            "further accounts fit only by records that were stored on or after the order's date or may be \
             forged, and are left out unless --person names them: {}",
            people.join("; ")
        )
    })
}

/// Describes in plain words which subjects a search found for one phone number or IP address.
pub fn in_words(searched: &Searched) -> String {
    let did = match searched.kind {
        Category::Phone => "had this number",
        Category::Ip => "used this address",
    };

    match searched.people.as_slice() {
        [] => format!("nobody {did}"),
        [only_person] => format!("one account {did}: {}", person(only_person)),
        several => {
            let people: Vec<String> = several.iter().map(person).collect();
            let count = several.len();
            let people = people.join("; ");
            if searched.mixes_keys() {
                return format!(
                    "up to {count} accounts {did}, because an account has one pseudonym for each \
                     key, and intake will count it once: {people}"
                );
            }

            let meant = match searched.kind {
                Category::Phone => "an order means the one that had it during its period",
                Category::Ip => "only one may be meant",
            };
            format!("{count} accounts {did}, and {meant}: {people}")
        }
    }
}

fn person(found: &FoundPerson) -> String {
    let subject = unnamed(&found.subject);
    let first = &found.first;
    let last = &found.last;
    if let Some((at, port)) = found.only_login() {
        let port = port.map(|port| format!(" with port {port}"));
        format!("{subject}, at {at}{}", port.unwrap_or_default())
    } else if first == last {
        format!("{subject}, at {first}")
    } else {
        format!("{subject}, {} times from {first} to {last}", found.records)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// When a search finds several subjects, the error message lists the first digits of each one's
    /// pseudonym, because the user must type them to choose a subject.
    #[test]
    fn ambiguous_result_lists_the_candidates() {
        let person = |digit: &str, last: &str, logins: &str| {
            let subject = digit.repeat(32);
            let first = "2026-12-01T08:00:00Z";
            format!(
                r#"{{"subject": "{subject}", "records": 2, "first": "{first}", "last": "{last}", "proofs": [],
                    "logins": [{logins}]}}"#
            )
        };

        let login =
            r#"{"minute": 29935200, "second": 50, "port": 50000, "session": 0, "proof": ""}"#;
        let people = [
            person("1", "2026-12-01T08:00:00Z", ""),
            person("2", "2026-12-01T09:00:00Z", ""),
            person("3", "2026-12-01T08:00:00Z", login),
        ]
        .join(", ");

        let request = "0".repeat(64);
        let identifier = "9".repeat(32);
        let text = format!(
            r#"{{"format": "bailiwick-found-1", "request": "{request}", "jurisdiction": "DE",
                "searched": [{{"identifier": "{identifier}", "kind": "ip", "people": [{people}]}}]}}"#
        );
        let found = FoundFile::parse(&text).expect("a file");
        let several = FoundError::Choice(Box::new(found.searched[0].clone()));
        let refused = not_entered(Path::new("found.json"), several);
        assert_eq!(
            refused.why,
            "3 accounts used this address, and only one may be meant: \
             subject 1111111111111111, at 2026-12-01T08:00:00Z; \
             subject 2222222222222222, 2 times from 2026-12-01T08:00:00Z to 2026-12-01T09:00:00Z; \
             subject 3333333333333333, at 2026-12-01T08:00:50Z with port 50000"
        );
    }
}
