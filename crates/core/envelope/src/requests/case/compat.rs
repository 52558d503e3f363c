//! The English sentences in which released programs exchange a request's steps and the reasons for
//! its recall. Those programs parse the sentences, so a change of wording would break a rolling
//! upgrade. No other module parses them.

use std::fmt;

use bailiwick_types::{Name, Role, Slot, Timestamp};

use super::{Awaited, Correction, PendingStep, RecallReason};

/// The words between a correction and its deadline.
const DEADLINE: &str = " by ";

impl PendingStep {
    /// The text of [`Self::Comparison`].
    pub const COMPARISON: &'static str = "a second person to compare the order with its original";

    /// Parses the `Display` text. Returns `None` for a step that this release does not know.
    pub fn from_words(words: &str) -> Option<Self> {
        if words == Self::COMPARISON {
            return Some(Self::Comparison);
        }
        match Correction::from_words(words) {
            Some((needed, by)) => Some(Self::Correction(needed, by)),
            None => Awaited::from_words(words).map(Self::from),
        }
    }
}

impl fmt::Display for PendingStep {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Correction(needed, by) => write!(formatter, "{needed}{DEADLINE}{by}"),
            Self::Comparison => formatter.write_str(Self::COMPARISON),
            Self::Action(action) => action.fmt(formatter),
        }
    }
}

impl Awaited {
    /// Parses the `Display` text, which is the form in which services exchange these values.
    /// Returns `None` for any text that this release would not write.
    pub fn from_words(words: &str) -> Option<Self> {
        let parts = || words.split([' ', ';']);
        let by = parts()
            .find_map(|part| Timestamp::parse_rfc3339(part).ok())
            .unwrap_or_default();
        let role = parts()
            .find_map(|part| part.parse().ok())
            .unwrap_or(Role::Workflow);

        let number: u8 = parts()
            .find_map(|part| part.parse().ok())
            .unwrap_or_default();
        let slot = Slot::new(number).ok();

        [
            Self::Correction(by),
            Self::Notification,
            Self::EnforcingAuthority(by),
            Self::Panel(number),
            Self::Approvals(role, number),
            Self::Releases(role, number),
            Self::Recipient,
            Self::Validation(by),
            Self::Notice,
            Self::Secrecy(by),
            Self::AuthorityNotice,
        ]
        .into_iter()
        .chain(slot.map(|slot| Self::Assessment(role, slot)))
        .find(|candidate| candidate.to_string() == words)
    }
}

impl fmt::Display for Awaited {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Assessment(role, slot) => write!(formatter, "{role} {slot} to assess"),
            Self::Correction(by) => write!(formatter, "the authority to correct it by {by}"),
            Self::Notification => formatter.write_str("somebody to notify the enforcing authority"),
            Self::EnforcingAuthority(by) => {
                write!(formatter, "the enforcing authority, until {by}")
            }
            Self::Panel(more) => write!(formatter, "{more} of the rights panel"),
            Self::Approvals(role, more) => write!(formatter, "{more} {role} reviewers"),
            Self::Releases(role, more) => write!(formatter, "{more} {role} members to release"),
            Self::Recipient => formatter.write_str("the recipient"),
            Self::Validation(by) => write!(formatter, "the order's validation by {by}"),
            Self::Notice => formatter.write_str("notice to the subject"),
            Self::Secrecy(until) => write!(
                formatter,
                "the end of secrecy at {until}; nobody may tell the subject before"
            ),
            Self::AuthorityNotice => formatter.write_str(
                "the issuing authority to inform the subject; the provider must not do so",
            ),
        }
    }
}

impl Correction {
    /// Parses the text that describes a needed correction and its deadline.
    pub fn from_words(words: &str) -> Option<(Self, Timestamp)> {
        let (subject, by) = words.rsplit_once(DEADLINE)?;
        let by = Timestamp::parse_rfc3339(by).ok()?;
        // Vaults of earlier releases end this sentence differently.
        if subject.starts_with("the authority to sign the order") {
            return Some((Self::Signature, by));
        }
        let names = subject
            .split(' ')
            .filter_map(|word| word.parse::<Name>().ok());
        names
            .flat_map(|name| [Self::CallBack(name.clone()), Self::Transcription(name)])
            .chain([Self::Signature, Self::OrderOrCallBack, Self::Order])
            .find(|candidate| candidate.to_string() == subject)
            .map(|candidate| (candidate, by))
    }
}

impl fmt::Display for Correction {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Signature => {
                formatter.write_str("the authority to sign the order; then enter the signed one")
            }
            Self::CallBack(entered_by) => write!(
                formatter,
                "somebody other than {entered_by} to call the authority back"
            ),
            Self::OrderOrCallBack => {
                formatter.write_str("the authority to correct it, or somebody else to call it back")
            }
            Self::Order => formatter.write_str("the authority to correct it"),
            Self::Transcription(clerk) => write!(formatter, "{clerk} to sign the transcription"),
        }
    }
}

impl RecallReason {
    /// The text of [`Self::NotValidated`].
    pub const NOT_VALIDATED: &'static str = "not validated in time";
    const SUPERSEDED: &'static str = "superseded by generation ";

    /// Parses the reason of a recall. Returns `None` for any other text.
    pub fn from_words(words: &str) -> Option<Self> {
        match words.strip_prefix(Self::SUPERSEDED) {
            Some(generation) => generation.parse().ok().map(Self::Superseded),
            None => (words == Self::NOT_VALIDATED).then_some(Self::NotValidated),
        }
    }
}

impl fmt::Display for RecallReason {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotValidated => formatter.write_str(Self::NOT_VALIDATED),
            Self::Superseded(generation) => write!(formatter, "{}{generation}", Self::SUPERSEDED),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOON: Timestamp = Timestamp(1_800_000_000_000_000);

    /// Returns every kind of step with the sentence that release 1.1.0 writes for it.
    fn released() -> Vec<(PendingStep, String)> {
        let role = Role::LegalReview;
        let slot = Slot::new(2).expect("a slot");
        let name = |name: &str| name.parse::<Name>().expect("a name");
        let corrections = [
            (
                Correction::Signature,
                "the authority to sign the order; then enter the signed one",
            ),
            (
                Correction::CallBack(name("anna")),
                "somebody other than anna to call the authority back",
            ),
            (
                Correction::CallBack(name("by")),
                "somebody other than by to call the authority back",
            ),
            (
                Correction::Transcription(name("the")),
                "the to sign the transcription",
            ),
            (
                Correction::OrderOrCallBack,
                "the authority to correct it, or somebody else to call it back",
            ),
            (Correction::Order, "the authority to correct it"),
        ]
        .map(|(needed, words)| {
            (
                PendingStep::Correction(needed, SOON),
                format!("{words} by {SOON}"),
            )
        });

        let actions = [
            (Awaited::Assessment(role, slot), "legal-review 2 to assess"),
            (
                Awaited::Notification,
                "somebody to notify the enforcing authority",
            ),
            (
                Awaited::EnforcingAuthority(SOON),
                "the enforcing authority, until TIME",
            ),
            (Awaited::Panel(2), "2 of the rights panel"),
            (Awaited::Approvals(role, 3), "3 legal-review reviewers"),
            (
                Awaited::Releases(role, 3),
                "3 legal-review members to release",
            ),
            (Awaited::Recipient, "the recipient"),
            (Awaited::Validation(SOON), "the order's validation by TIME"),
            (Awaited::Notice, "notice to the subject"),
            (
                Awaited::Secrecy(SOON),
                "the end of secrecy at TIME; nobody may tell the subject before",
            ),
            (
                Awaited::AuthorityNotice,
                "the issuing authority to inform the subject; the provider must not do so",
            ),
        ]
        .map(|(action, words)| (action.into(), words.replace("TIME", &SOON.to_string())));

        let comparison = "a second person to compare the order with its original";
        let mut steps = vec![(PendingStep::Comparison, comparison.to_owned())];
        steps.extend(corrections.into_iter().chain(actions));
        steps
    }

    #[test]
    fn every_step_is_read_back_whatever_its_wording() {
        for (step, _) in released() {
            assert_eq!(PendingStep::from_words(&step.to_string()), Some(step));
        }
        assert_eq!(PendingStep::from_words("3 judges"), None);
    }

    #[test]
    fn the_sentences_are_those_of_released_programs() {
        for (step, words) in released() {
            assert_eq!(step.to_string(), words);
        }
        let earlier =
            format!("the authority to sign the order, which nobody can approve without by {SOON}");
        assert_eq!(
            PendingStep::from_words(&earlier),
            Some(PendingStep::Correction(Correction::Signature, SOON))
        );
    }
}
