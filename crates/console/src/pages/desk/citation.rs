//! Recognises a policy's legal basis in a citation that is written in another language or style.
//!
//! Rule R08 looks for the policy's exact spelling. The order form therefore adds that spelling to
//! the authority's own words, and the clerk and the reviewers see both.

use std::collections::BTreeSet;

/// The words for an EU regulation in English, French and German.
const REGULATION: [&str; 5] = ["regulation", "règlement", "reglement", "verordnung", "vo"];
/// The names of the French Code of Criminal Procedure.
const CPP: [&str; 3] = [
    "cpp",
    "code de procédure pénale",
    "code de procedure penale",
];
/// The words that do not affect which provision a citation means.
const FILLERS: [&str; 6] = ["art", "article", "du", "n", "no", "nr"];

/// Returns `cited` followed by the policy's spelling in brackets. Returns `None` if it already has
/// that spelling, or if it cites none of `bases`.
pub(super) fn with_listed_spelling(cited: &str, bases: &BTreeSet<String>) -> Option<String> {
    if bases.iter().any(|basis| cited.contains(basis.as_str())) {
        return None;
    }
    let text = format!(" {} ", words(cited));
    let basis = bases.iter().find(|basis| {
        spellings(&words(basis))
            .iter()
            .any(|spelling| text.contains(&format!(" {spelling} ")))
    })?;
    Some(format!("{cited} [{basis}]"))
}

/// Reduces a citation to its words in lower case. A number such as `77-1-1` stays one word.
fn words(citation: &str) -> String {
    let mut text = String::new();
    for letter in citation.to_lowercase().chars() {
        let is_in_number =
            matches!(letter, '-' | '/') && text.ends_with(|last: char| last.is_ascii_digit());
        text.push(if letter.is_alphanumeric() || is_in_number {
            letter
        } else {
            ' '
        });
    }
    text.split_whitespace()
        .filter(|word| !FILLERS.contains(word))
        .collect::<Vec<_>>()
        .join(" ")
}

/// Returns the ways to cite a legal basis, which is given as its [`words`].
fn spellings(basis: &str) -> Vec<String> {
    if let Some(number) = basis.strip_prefix("regulation eu ") {
        REGULATION
            .iter()
            .flat_map(|act| {
                [
                    format!("{act} eu {number}"),
                    format!("{act} ue {number}"),
                    format!("eu {act} {number}"),
                ]
            })
            .collect()
    } else if let Some(article) = basis.strip_prefix("cpp ") {
        CPP.iter()
            .flat_map(|code| [format!("{code} {article}"), format!("{article} {code}")])
            .collect()
    } else {
        Vec::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EU: &str = "Regulation (EU) 2023/1543";

    #[test]
    fn only_a_citation_of_the_same_law_gets_the_listed_spelling() {
        let bases = [EU, "CPP 60-1", "CPP 77-1-1"].map(str::to_owned).into();
        for (cited, basis) in [
            ("Verordnung (EU) 2023/1543", Some(EU)),
            ("Art. 5 Abs. 3 der VO (EU) Nr. 2023/1543.", Some(EU)),
            ("EU-Verordnung 2023/1543", Some(EU)),
            ("article 5 du Règlement (UE)\u{a0}n° 2023/1543", Some(EU)),
            ("REGULATION (EU) No 2023/1543", Some(EU)),
            ("article 60-1 du code de procédure pénale", Some("CPP 60-1")),
            ("CPP, art. 77-1-1", Some("CPP 77-1-1")),
            ("Article 5 of Regulation (EU) 2023/1543", None),
            ("Verordnung (EU) 2023/1544", None),
            ("Verordnung (EU) 2023/15430", None),
            ("Richtlinie (EU) 2023/1543", None),
            ("Verordnung 2023/1543 des Landes Berlin", None),
            ("Verordnung (EU) 2016/679, Az. 2023/1543", None),
            ("article 60-1 du code pénal", None),
            ("article 60-1-1 du code de procédure pénale", None),
            ("article 160-1 du CPP", None),
        ] {
            let expected = basis.map(|basis| format!("{cited} [{basis}]"));
            assert_eq!(with_listed_spelling(cited, &bases), expected, "{cited}");
        }
        let french = ["CPP 60-1".to_owned()].into();
        assert_eq!(with_listed_spelling("VO (EU) 2023/1543", &french), None);
    }
}
