//! Splits the details of a letter's first table into the sentences that the test knows. Any other
//! sentence is a failure, so that a new kind of statement cannot go unchecked.

use std::collections::BTreeMap;

use anyhow::{Context, Result};

/// What a sentence states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Claim {
    Disclosed,
    ResultsFor,
    UserUntil,
    UserAfter,
    UserBetween,
    Number,
    Confirmed,
    ConfirmedTwice,
    NoNumber,
    NoCurrentNumber,
    NothingCurrent,
    Address,
    LastAddress,
    LatestUse,
    MatchingUse,
    ClosestUse,
    FurtherAddresses,
    NoAddress,
    LastUse,
    NoLastUse,
    LastUseNotAsked,
    NoRecords,
    NobodyFound,
    SomebodyFound,
    Users,
    Matches,
    OrderedUse,
    PeriodSearched,
    OtherPorts,
    NoneFits,
    NoneFitsAnywhere,
    FormerHolder,
    Unconfirmed,
    ForgedEnd,
    ConfirmedAgain,
    ForgedResult,
    ForgedLink,
    StoredAfterOrder,
    LateEnd,
    LateMove,
    NothingSearched,
    RestNotSearched,
    UnnamedLateEnd,
    UnnamedDoubtfulEnd,
    Unmatched,
    UnnamedLateLink,
    UnnamedForgedLink,
    DoubtfulLink,
    FitCount,
    TwoPlaces,
    MissingSearch,
    Rivals,
    RivalsElsewhere,
    CountedSeparately,
    KeptAddresses,
    KeptNumbers,
    DifferentPeople,
    Loss,
    LossEffect,
    Retracted,
    UndoneLate,
    TwoNumbers,
    /// Something has gone wrong that never does in the test, such as a gap in a search.
    Failure,
    /// An explanation that states nothing about the world.
    Remark,
}

pub(crate) const RETRACTED: &str = "We have retracted some stored records of the requested kinds, \
    because we found them to be wrong. This answer leaves such records out. That does not mean that \
    any of them concerned your order. ";
pub(crate) const UNDONE_LATE: &str = "We had retracted some stored records of the requested kinds, \
    and have since reversed that. Some may have been deleted in the meantime. This answer may \
    therefore be incomplete, and a phone number may have ended earlier than it shows. That does not \
    mean that any of them concerned your order. ";
pub(crate) const TWO_NUMBERS: &str = "Our records give this account more than one phone number for \
    the same time. At least one of them may be wrong or out of date, and we cannot say which. ";

/// The sentences that give a result. `{}` stands for any words within the sentence.
#[rustfmt::skip]
const RESULTS: &[(&str, Claim)] = &[
    ("Account: {}. Records kept in {}: {}. ", Claim::Disclosed),
    ("See annex {}. ", Claim::Remark),
    ("Results for {}: ", Claim::ResultsFor),
    ("The results for {} are given above. ", Claim::ResultsFor),
    ("User {}of this account id, until its deletion at {}: ", Claim::UserUntil),
    ("User {}of this account id, after its deletion at {}: ", Claim::UserAfter),
    ("User {}of this account id, between its deletions at {} and {}: ", Claim::UserBetween),
    ("Phone number: {} ", Claim::Number),
    ("Reported for {}; last reported in this annex for {}; {}. ", Claim::ConfirmedTwice),
    ("Reported for {}; {}. ", Claim::Confirmed),
    ("Our search {}found no phone number in {} for the period of annex {}. ", Claim::NoNumber),
    ("Our search {}found no current phone number in {}. Our search {}found no last address of this account in {}. ", Claim::NothingCurrent),
    ("Our search {}found no current phone number in {}. ", Claim::NoCurrentNumber),
    ("IP address: {} ", Claim::Address),
    ("IP address, last on record in {}: {} ", Claim::LastAddress),
    ("Last used: {} UTC{}, port {}. ", Claim::LastUse),
    ("Last used in this annex: {} UTC{}, port {}. ", Claim::LatestUse),
    ("Matching use: {} UTC{}, port {}. ", Claim::MatchingUse),
    ("Closest use: {} UTC{}, port {}. ", Claim::ClosestUse),
    ("Further IP addresses in the annex: {}. ", Claim::FurtherAddresses),
    ("Our search {}found no IP address in {} for the period of annex {}. ", Claim::NoAddress),
    ("Our search {}found no last address of this account in {}. ", Claim::NoLastUse),
    ("Our search of {} UTC found no such records in {} {}. ", Claim::NoRecords),
    ("Our search of {} UTC found no account for it in {} for the period concerned. ", Claim::NobodyFound),
    ("We could search only some or none of the records in {}, and they lead to nobody. We cannot say that we hold no such data. ", Claim::NothingSearched),
    ("We have looked up only some of the kinds of record or some of the period {}. ", Claim::RestNotSearched),
    ("Our search led to an account{}. ", Claim::SomebodyFound),
    ("We looked up the records of all of them. The following applies {}. ", Claim::Remark),
    ("Accounts that used this address: {}. ", Claim::Users),
    ("None of their uses has a port that your order names, so we name nobody. ", Claim::OtherPorts),
    ("Our records do not show that any of them used it {}. ", Claim::NoneFits),
    ("Records in more than one jurisdiction have this address. They do not show that any account used it {}. ", Claim::NoneFitsAnywhere),
    ("Accounts that match: {}. ", Claim::Matches),
    ("Your order does not single one out, so we name nobody. ", Claim::Remark),
    ("Records in more than one jurisdiction have this number or address, and {}. ", Claim::TwoPlaces),
    ("They had this number one after another. Our rules {}. ", Claim::Remark),
    ("We have not named every account that matches, {}. ", Claim::Remark),
    ("Your order names: {}. ", Claim::OrderedUse),
    ("We searched for this address in the period {} UTC. ", Claim::PeriodSearched),
    ("Please {}. ", Claim::Remark),
    ("An account was on record with {}, but our service reported a number of that account again for {}, before the period of your order. We therefore {}. ", Claim::FormerHolder),
    ("We have not finished our work on this target. ", Claim::Remark),
    ("We do not carry out the order for this target. See the reasons below. ", Claim::Remark),
    ("Beyond that, we do not carry out the order for this target. See the reasons below. ", Claim::Remark),
];

/// The sentences of the numbered notes.
#[rustfmt::skip]
const RESERVATIONS: &[(&str, Claim)] = &[
    ("Our service reported that this account gave up a phone number or moved at {} UTC. That report is waiting {}. ", Claim::Unconfirmed),
    ("We received a report that this account gave up or replaced a phone number, or moved, at {} UTC. It may be forged{}. ", Claim::ForgedEnd),
    ("Our service reported that this account gave up or had a phone number at {} UTC. We cannot establish which number {}. ", Claim::Unmatched),
    ("It may have got this number, or given it up, earlier than stated. ", Claim::Failure),
    ("The account may {}. ", Claim::Remark),
    ("That our search led to an account does not prove {}. ", Claim::Remark),
    ("Our service reported a number of this account again for {}. The account may not have had {}. ", Claim::ConfirmedAgain),
    ("This result may be forged. The records {}. ", Claim::ForgedResult),
    ("A report that account {} before the period was stored at {} UTC, {}. ", Claim::LateEnd),
    ("A later report of a number is dated before the period, but was stored on or after the order's date. ", Claim::LateMove),
    ("A report that an account {} before the period was stored on or after the order's date. ", Claim::UnnamedLateEnd),
    ("An account to which {} led is reported {} before the end of the period. That report is waiting for confirmation, may be forged, or may concern another number. The account may no longer have had the number. ", Claim::UnnamedDoubtfulEnd),
    ("We therefore did not rule the account out. ", Claim::Remark),
    ("A record that links {} to an account was stored on or after the order's date. ", Claim::UnnamedLateLink),
    ("A record that links {} to an account may be forged. It may {}. ", Claim::UnnamedForgedLink),
    ("One or more of this account's uses of this address may be forged. They may {}. ", Claim::ForgedLink),
    ("A record that links {} may be forged. It may {}. ", Claim::ForgedLink),
    ("A record that links {} was stored at {} UTC, {}. ", Claim::StoredAfterOrder),
    ("Our records do not prove that this is the user whom your order means. ", Claim::DoubtfulLink),
    ("This account used the port in your order, but {}. ", Claim::DoubtfulLink),
    ("This answer does not establish that this account used a port that your order names. ", Claim::DoubtfulLink),
    ("Accounts that fit {} equally well: {}. Our records {}. ", Claim::FitCount),
    ("Accounts that may fit {}: {}. Others used {}. ", Claim::FitCount),
    ("Accounts that had {} one after another, and may have had it in the period: {}. An account's records {}. ", Claim::FitCount),
    ("Further accounts that fit {} only by records that were stored on or after the order's date, or that may be forged: {}. ", Claim::Rivals),
    ("Further records fit {}, but were stored on or after the order's date or may be forged. They may belong to another account. ", Claim::RivalsElsewhere),
    ("We count the accounts for {} in each jurisdiction separately. ", Claim::CountedSeparately),
    ("In {} we keep IP addresses for {} days. At the time of our search, that meant from {} UTC. ", Claim::KeptAddresses),
    ("In {} we keep a phone number for {} days after its end. At the time of our search, that meant ends from {} UTC. ", Claim::KeptNumbers),
    ("Older ones are deleted unless they have been preserved. ", Claim::Remark),
    ("The id of a deleted account can be used again. Before and after {}. ", Claim::DifferentPeople),
    ("For some IPv4 addresses the source port is not known. Other people {}. ", Claim::Remark),
    ("Records in more than one jurisdiction have {}. They do not show {}. ", Claim::TwoPlaces),
    ("A later use of this account may be on record in {}. We looked for its last address {}. ", Claim::LastUseNotAsked),
    ("Our search in another jurisdiction {}. An account there {}. ", Claim::MissingSearch),
    ("After a failure of our systems, we may have lost data that they stored {} (UTC). Those data can also concern earlier dates. This answer may therefore be incomplete. Where it says {}. ", Claim::Loss),
    ("A new phone number, or the end of one, may be among the lost data. The start and the end of a number are therefore uncertain, {}. ", Claim::LossEffect),
    ("Our search for a phone number or an IP address may have missed an account, {}. ", Claim::LossEffect),
    ("A deletion may have been lost too, {}. ", Claim::LossEffect),
    ("We could not {}. ", Claim::Failure),
    ("Our search may not have examined {}. ", Claim::Failure),
    ("If you can name the account, {}. ", Claim::Remark),
    (RETRACTED, Claim::Retracted),
    (UNDONE_LATE, Claim::UndoneLate),
    (TWO_NUMBERS, Claim::TwoNumbers),
];

#[derive(Clone, Debug)]
pub(crate) struct Sentence {
    pub(crate) claim: Claim,
    /// The words that stand for each `{}`.
    pub(crate) values: Vec<String>,
    pub(crate) text: String,
}

/// The notes that a letter has printed so far, by their numbers.
#[derive(Default)]
pub(crate) struct Notes(BTreeMap<String, Vec<Sentence>>);

impl Notes {
    /// Returns the sentences of a cell. Those of an earlier note take the place of a reference to
    /// it.
    pub(crate) fn read(&mut self, details: &str) -> Result<Vec<Sentence>> {
        let details = format!("{details} ");
        let mut rest = details.as_str();
        let mut sentences = Vec::new();
        while !rest.is_empty() {
            let cited = take(&mut rest, "Note {} also applies. ")
                .or_else(|| take(&mut rest, "Notes {} also apply. "));
            if let Some(cited) = cited {
                for number in cited[0].split(", ") {
                    let note = self.0.get(number);
                    sentences
                        .extend_from_slice(note.context("a note is cited before it is given")?);
                }
            } else if let Some(number) = take(&mut rest, "Note {}: ") {
                let note: Vec<_> =
                    std::iter::from_fn(|| take_any(&mut rest, RESERVATIONS)).collect();
                sentences.extend_from_slice(&note);
                self.0.insert(number[0].clone(), note);
            } else {
                let sentence = take_any(&mut rest, RESULTS);
                sentences
                    .push(sentence.with_context(|| format!("the test does not know `{rest}`"))?);
            }
        }

        Ok(sentences)
    }
}

fn take_any(text: &mut &str, patterns: &[(&str, Claim)]) -> Option<Sentence> {
    let whole = *text;
    patterns.iter().find_map(|(pattern, claim)| {
        Some(Sentence {
            values: take(text, pattern)?,
            claim: *claim,
            text: whole[..whole.len() - text.len()].to_owned(),
        })
    })
}

/// Removes the start of `text` if it has this pattern, and returns the words for each `{}`.
pub(crate) fn take(text: &mut &str, pattern: &str) -> Option<Vec<String>> {
    let mut literals = pattern.split("{}");
    let mut rest = text.strip_prefix(literals.next()?)?;
    let mut values = Vec::new();
    for literal in literals {
        let (value, after) = rest.split_once(literal)?;
        if value.contains(". ") {
            return None;
        }
        values.push(value.to_owned());
        rest = after;
    }
    *text = rest;
    Some(values)
}
