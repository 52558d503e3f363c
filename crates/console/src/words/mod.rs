//! All texts of the console's pages, in each language. A missing translation is a compile error.
//! Texts are plain text, which the templates escape.
//!
//! Sentences that contain values are functions. Texts for enumerated values are in [`codes`],
//! [`rules`] and [`reasons`], and error messages are in [`troubles`] and [`errors`].

/// Defines a struct of texts, and a function that fills it for one language, from a table that has
/// each text in English, French and German.
macro_rules! texts {
    ($words:ident, $function:ident: $($name:ident: $texts:expr,)+) => {
        /// The texts of this module, in one language.
        pub(crate) struct $words {
            $(pub(crate) $name: &'static str,)+
        }

        pub(crate) fn $function(language: Language) -> $words {
            $words {
                $($name: language.of($texts),)+
            }
        }
    };
}

pub(crate) mod arrival;
pub(crate) mod cases;
pub(crate) mod codes;
pub(crate) mod desk;
mod english;
pub(crate) mod enrolment;
mod error_table;
pub(crate) mod errors;
mod french;
mod german;
pub(crate) mod limits;
pub(crate) mod offences;
pub(crate) mod office;
pub(crate) mod reasons;
pub(crate) mod remarks;
pub(crate) mod rules;
pub(crate) mod troubles;

use bailiwick_answer::Language;

use desk::DeskWords;

/// All texts of one language.
#[derive(Debug)]
pub(crate) struct Words {
    pub(crate) shell: ShellWords,
    pub(crate) queue: QueueWords,
    pub(crate) case: CaseWords,
    pub(crate) decide: DecideWords,
    pub(crate) second_look: SecondLookWords,
    pub(crate) desk: DeskWords,
    pub(crate) sign_in: SignInWords,
    pub(crate) enrol: EnrolWords,
    pub(crate) passkey: PasskeyWords,
}

/// The texts of the layout around every page, and of the error page.
#[derive(Debug)]
pub(crate) struct ShellWords {
    pub(crate) skip: &'static str,
    pub(crate) signed_in: &'static str,
    pub(crate) sign_out: &'static str,
    pub(crate) languages: &'static str,
    /// Formats the line on printouts, from the user's name and the time.
    pub(crate) printed: fn(&str, &str) -> String,
    pub(crate) send_again: &'static str,
    pub(crate) home: &'static str,
}

/// The texts of the reviewer's queue.
#[derive(Debug)]
pub(crate) struct QueueWords {
    pub(crate) title: &'static str,
    pub(crate) title_all: &'static str,
    pub(crate) next: &'static str,
    pub(crate) open: &'static str,
    pub(crate) emergency: &'static str,
    pub(crate) mine: &'static str,
    pub(crate) all: &'static str,
    pub(crate) due: &'static str,
    pub(crate) case: &'static str,
    pub(crate) wanted: &'static str,
    pub(crate) found: &'static str,
    pub(crate) more: &'static str,
    pub(crate) none: &'static str,
    pub(crate) none_own: &'static str,
    /// Formats the notice that the listed jurisdictions do not answer.
    pub(crate) missing: fn(&str) -> String,
    /// Formats the number of open cases, and how many of them are overdue.
    pub(crate) counts: fn(u32, u32) -> String,
    pub(crate) records: fn(u32) -> String,
}

/// The texts of a case's page.
#[derive(Debug)]
pub(crate) struct CaseWords {
    pub(crate) title: &'static str,
    pub(crate) back: &'static str,
    pub(crate) due: &'static str,
    pub(crate) logged: &'static str,
    pub(crate) logged_hint: &'static str,
    pub(crate) taken_back: &'static str,
    pub(crate) taken_back_hint: &'static str,
    pub(crate) other_order: &'static str,
    pub(crate) order_fault: &'static str,

    pub(crate) who: &'static str,
    pub(crate) authority: &'static str,
    pub(crate) reference: &'static str,
    pub(crate) legal_basis: &'static str,
    pub(crate) instrument: &'static str,
    pub(crate) officer: &'static str,
    pub(crate) signature: &'static str,
    pub(crate) unsigned: &'static str,
    pub(crate) issued_by: &'static str,
    pub(crate) validated_by: &'static str,
    pub(crate) issued_at: &'static str,
    pub(crate) valid_until: &'static str,

    pub(crate) whom: &'static str,
    pub(crate) accounts: &'static str,
    /// The label for subjects that an order names by phone number or IP address.
    pub(crate) numbers: &'static str,
    pub(crate) not_shown: &'static str,
    pub(crate) part: &'static str,

    pub(crate) what_for: &'static str,
    pub(crate) purpose: &'static str,
    pub(crate) offence: &'static str,
    /// Formats an offence from the conduct, the offence's code, and the maximum sentence in years.
    pub(crate) offence_of: fn(&str, &str, u32) -> String,
    pub(crate) case_type: &'static str,
    pub(crate) urgency: &'static str,
    pub(crate) threat: &'static str,
    pub(crate) secret: &'static str,
    pub(crate) secret_hint: &'static str,

    pub(crate) which: &'static str,
    pub(crate) found: &'static str,
    /// Formats the numbers of IP address records and phone number records.
    pub(crate) records_of: fn(u32, u32) -> String,
    pub(crate) recipient: &'static str,
    pub(crate) from: &'static str,
    pub(crate) to: &'static str,
    pub(crate) days: &'static str,
    pub(crate) day: &'static str,
    pub(crate) records: &'static str,

    pub(crate) rules: &'static str,
    pub(crate) unchecked: &'static str,
    pub(crate) policy_of: fn(&str) -> String,
    pub(crate) met: fn(usize) -> String,

    /// Formats the number of approvals that a committee still needs.
    pub(crate) needed: fn(&str, u8) -> String,
    pub(crate) approved: &'static str,
    pub(crate) refused: fn(&str) -> String,
    pub(crate) panel_seat: fn(u8) -> String,

    pub(crate) earlier: &'static str,
    pub(crate) first: &'static str,
    pub(crate) order: &'static str,
    pub(crate) files: &'static str,

    pub(crate) checklist: &'static str,
    pub(crate) checklist_hint: &'static str,
    pub(crate) skip_answers: &'static str,
    /// The translations of `bailiwick_policy::checklist::QUESTIONS`. The English text is signed
    /// regardless of the page's language.
    pub(crate) questions: [&'static str; 14],
    pub(crate) kept: &'static str,
    pub(crate) lost: &'static str,
    pub(crate) keep: &'static str,
    pub(crate) problem: &'static str,
    pub(crate) unanswered: &'static str,
    pub(crate) open_questions: fn(usize) -> String,

    pub(crate) decision: &'static str,
    pub(crate) approve: &'static str,
    pub(crate) refuse: &'static str,
    pub(crate) reason: &'static str,
    pub(crate) choose: &'static str,
    pub(crate) choose_error: &'static str,
    pub(crate) refusal_final: &'static str,
    pub(crate) refusal_to_panel: &'static str,
    /// The hint that a reviewer can have an order corrected or narrowed by choosing one of the
    /// first refusal reasons.
    pub(crate) correction: &'static str,
    /// The text that precedes the time from which an approval counts.
    pub(crate) counts_from: &'static str,
    pub(crate) counts_sooner: &'static str,
    pub(crate) look_again: &'static str,
    pub(crate) take_back: &'static str,
    pub(crate) answers: &'static str,
    pub(crate) keep_answers: &'static str,
    pub(crate) yes: &'static str,
    pub(crate) no: &'static str,
    pub(crate) add_note: &'static str,
    pub(crate) contradicts: &'static str,
    pub(crate) contradicted: &'static str,
    pub(crate) objection: &'static str,
    pub(crate) objection_hint: &'static str,
    pub(crate) objection_error: &'static str,
    pub(crate) reason_unsent: &'static str,
    pub(crate) reason_unsent_hint: &'static str,
    pub(crate) download_answers: &'static str,
    pub(crate) objections: &'static str,
    pub(crate) no_written_reason: &'static str,
}

/// The details of a request that a signing prompt mentions.
pub(crate) struct DecisionSummary<'a> {
    pub(crate) authority: &'a str,
    pub(crate) reference: &'a str,
    pub(crate) recipient: &'a str,
    /// The records to be disclosed, for example `2 IP addresses`.
    pub(crate) records: &'a str,
    pub(crate) accounts: usize,
}

/// The texts of the page that asks for a signature.
#[derive(Debug)]
pub(crate) struct DecideWords {
    pub(crate) title: &'static str,
    pub(crate) approve: fn(&DecisionSummary<'_>) -> String,
    /// Formats the prompt for approving a search.
    pub(crate) approve_search: fn(&DecisionSummary<'_>) -> String,
    pub(crate) refuse: fn(&DecisionSummary<'_>, &str) -> String,
    pub(crate) is_final: &'static str,
    pub(crate) to_panel: &'static str,
    /// Formats the effect of a refusal, from the approvals that the reviewer's committee still
    /// needs and the number of approvers that could give one.
    pub(crate) others: fn(u8, u8) -> String,
    pub(crate) take_back_title: &'static str,
    /// Formats the prompt for taking a decision back, from the authority and its reference.
    pub(crate) take_back: fn(&str, &str) -> String,
    pub(crate) taken_back: &'static str,
    pub(crate) answers: &'static str,
    pub(crate) sign: &'static str,
    pub(crate) rule: &'static str,
    pub(crate) back: &'static str,
}

/// The texts of the page on which reviewers check the decisions signed in their name.
#[derive(Debug)]
pub(crate) struct SecondLookWords {
    pub(crate) title: &'static str,
    pub(crate) lead: &'static str,
    pub(crate) none: &'static str,
    pub(crate) not_shown: &'static str,
    pub(crate) by_key_file: &'static str,
    pub(crate) by_passkey: &'static str,
    pub(crate) confirmed: &'static str,
    pub(crate) confirm: &'static str,
    pub(crate) confirm_hint: &'static str,
    pub(crate) sent: &'static str,
}

/// The texts of the sign-in page.
#[derive(Debug)]
pub(crate) struct SignInWords {
    pub(crate) title: &'static str,
    pub(crate) hint: &'static str,
    pub(crate) button: &'static str,
    pub(crate) rule: &'static str,
    pub(crate) new: &'static str,
    pub(crate) enrol: &'static str,
}

/// The texts of the pages for enrolling passkeys.
#[derive(Debug)]
pub(crate) struct EnrolWords {
    pub(crate) title: &'static str,
    pub(crate) begin: &'static str,
    pub(crate) unknown_code: &'static str,
    pub(crate) code: &'static str,
    pub(crate) next: &'static str,
    /// The instructions for creating and for testing the sign-in passkey.
    pub(crate) first: [&'static str; 2],
    /// The instructions for creating and for testing the decision passkey.
    pub(crate) second: [&'static str; 2],
    /// The introduction for users who need only a sign-in passkey. `only` and `made_one` are their
    /// instructions and their closing text.
    pub(crate) begin_one: &'static str,
    pub(crate) only: [&'static str; 2],
    pub(crate) made_one: &'static str,
    pub(crate) make: &'static str,
    pub(crate) try_it: &'static str,
    pub(crate) made: &'static str,
    pub(crate) send: &'static str,
    pub(crate) compare: &'static str,
    pub(crate) wait: &'static str,
    pub(crate) sign_in: &'static str,
}

/// The messages that the page's script shows about passkeys, mostly for errors in the browser.
#[derive(Debug)]
pub(crate) struct PasskeyWords {
    pub(crate) cancelled: &'static str,
    pub(crate) address: &'static str,
    pub(crate) unable: &'static str,
    pub(crate) failed: &'static str,
    pub(crate) script: &'static str,
    pub(crate) development: &'static str,
}

/// Returns the texts of a language.
pub(crate) fn words(language: Language) -> &'static Words {
    match language {
        Language::English => &english::ENGLISH,
        Language::French => &french::FRENCH,
        Language::German => &german::GERMAN,
    }
}

/// Returns `words` with its first letter in upper case.
pub fn capitalised(words: &str) -> String {
    let mut letters = words.chars();
    letters
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(letters)
        .collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::checklist::QUESTIONS;

    use super::*;

    /// The texts that are legitimately identical in two languages.
    const SAME: [&str; 1] = ["Signature"];

    /// Returns a language's texts in the order of their fields.
    fn texts(language: Language) -> Vec<String> {
        format!("{:#?}", words(language))
            .lines()
            .filter_map(|line| line.split('"').nth(1))
            .map(str::to_owned)
            .collect()
    }

    #[test]
    fn every_text_is_translated() {
        let english = texts(Language::English);
        assert!(english.len() > 100, "{} texts", english.len());
        for language in [Language::French, Language::German] {
            let other = texts(language);
            assert_eq!(other.len(), english.len());
            for (text, translated) in english.iter().zip(&other) {
                let is_translated = text != translated || SAME.contains(&text.as_str());
                assert!(is_translated, "{language}: {text}");
            }
        }
    }

    /// French puts a space before some punctuation marks. It must be a no-break space (U+00A0).
    #[test]
    fn no_line_begins_with_a_sign() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/src/words");
        let files = [folder, &format!("{folder}/desk")]
            .map(|folder| std::fs::read_dir(folder).expect("a folder"))
            .into_iter()
            .flatten()
            .map(|file| file.expect("a file").path())
            .filter(|path| path.is_file());
        for path in files {
            let text = std::fs::read_to_string(&path).expect("text");
            let letters: Vec<char> = text.chars().collect();
            let breaks = letters
                .windows(2)
                .filter(|pair| matches!(pair, [' ', ':' | ';' | '?' | '»'] | ['«', ' ']));
            assert_eq!(breaks.count(), 0, "{}", path.display());
        }
    }

    /// The questions on the English page must be exactly those that are signed.
    #[test]
    fn the_english_questions_are_those_that_are_signed() {
        assert_eq!(words(Language::English).case.questions, QUESTIONS);
    }

    #[test]
    fn numbers_have_their_words() {
        let said = |language| {
            let w = words(language);
            let records = w.case.records_of;
            [
                records(1, 0),
                records(2, 1),
                records(0, 0),
                (w.queue.counts)(1, 0),
                (w.case.open_questions)(1),
                (w.decide.others)(2, 1),
            ]
        };
        assert_eq!(
            said(Language::English),
            [
                "1 IP address",
                "2 IP addresses and 1 phone number",
                "none",
                "1 case is open.",
                "An approval needs an answer to every question. 1 is missing.",
                "Your committee can then no longer approve the case: it is refused at once.",
            ]
        );
        let mut all = Language::ALL.map(said).concat();
        let count = all.len();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), count, "each language has its own");
    }
}
