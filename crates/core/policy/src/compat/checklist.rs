//! The checklist of earlier releases.

/// The [questions](crate::checklist::QUESTIONS) as earlier releases worded them. Files of answers
/// to these remain valid. Where the wording differs, neither yes nor no is known to contradict an
/// approval.
pub(crate) const EARLIER_QUESTIONS: [&str; 14] = [
    "Is the order authentic?",
    "Is the authority competent for this?",
    "Does the legal basis really cover it?",
    "Is it necessary and proportionate, or can it be narrowed?",
    "Is conduct described, and not only a label?",
    "Would the offence exist without the speech in it?",
    "Is there a political, religious, ethnic, orientation or asylum angle?",
    "Does the subject have a protected profession?",
    "Is there a risk of torture, the death penalty or an unfair trial?",
    "Does a third country's law stand against it?",
    "If the subject may not be told, is that lawful and limited in time?",
    "Would a less intrusive category of data be enough?",
    "Are other people caught by it?",
    "Does it form a pattern with this authority's earlier requests?",
];
