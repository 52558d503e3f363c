//! Trust policies in the format of C2SP `tlog-policy`. A policy says whose signatures a checkpoint
//! needs.
//!
//! ```text
//! log <vkey> [<url>]                          any key of a log signs; it is named as the log's origin
//! witness <name> <vkey> [<url>]
//! group <name> all|any|<k> <member>..         witnesses or groups named before, each in one group only
//! quorum <name>|none
//! ```
//! A policy must list at least one log, and may list several. A checkpoint's origin selects the
//! log, and only that log's keys count. A log's key may be a cosigner key, because C2SP
//! `tlog-checkpoint` lets logs use "any note signature algorithm".
//!
//! Keys of unsupported kinds, such as ML-DSA-44, are skipped. Their witnesses never count, and a
//! policy whose quorum depends on them is rejected. URLs are ignored, because this crate makes no
//! network calls.
//!
//! The caller decides whether cosignatures are fresh enough, using the time that
//! [`LogPolicy::verify`] returns.

use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use thiserror::Error;

use crate::cosignature::{MAX_TIME_SECONDS, verify_cosignature};
use crate::note::{KeyType, NoteVerifier, NoteVerifierError};
use crate::signed::SignedCheckpoint;

/// The maximum number of lines of each kind in a log policy: logs, witnesses and groups of
/// witnesses. The specification requires support for at least 32.
pub const MAX_POLICY_LINES: usize = 64;

/// Cosignatures dated later than this many seconds ahead of the caller's clock do not count.
pub const FUTURE_SECONDS: u64 = 60;

/// A witness that a policy lists, with its name and key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyWitness {
    /// The witness's name within the policy.
    pub name: String,
    /// The witness's cosigner key.
    pub verifier: NoteVerifier,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Member {
    Witness(usize),
    Group(usize),
    /// A witness whose key is of a kind that is not supported.
    Unsupported,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Group {
    name: String,
    needed: usize,
    members: Vec<Member>,
}

/// A log policy, which says whose signatures a checkpoint needs. Only [`LogPolicy::parse`] creates
/// this type.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogPolicy {
    logs: Vec<NoteVerifier>,
    witnesses: Vec<PolicyWitness>,
    unsupported: Vec<String>,
    groups: Vec<Group>,
    quorum: Option<Member>,
}

/// An error in the text of a policy.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("line {line}: {reason}")]
pub struct PolicyError {
    /// Number of the line, from 1; 0 for the whole text.
    pub line: usize,
    /// The problem with that line.
    pub reason: PolicyFault,
}

/// A problem with a line of a log policy's file.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum PolicyFault {
    /// The line starts with an unknown keyword, or has the wrong number of words.
    #[error("expected a log, witness, group or quorum line")]
    Form,
    /// The line has a control character.
    #[error("the line has a control character")]
    Character,
    /// A key does not parse.
    #[error("invalid key: {0}")]
    Key(#[from] NoteVerifierError),
    /// A witness's key is not a cosigner key.
    #[error("the key is of the wrong kind")]
    KeyType,
    /// A public key appears twice among the logs or among the witnesses, even if under different
    /// names.
    #[error("duplicate key")]
    DuplicateKey,
    /// A name appears twice, or is `none`.
    #[error("duplicate name")]
    Name,
    /// A group of witnesses names a witness or group that has not been defined yet, or that is
    /// already in a group.
    #[error("{0:?} is not defined yet, or already in a group")]
    Member(String),
    /// The number of cosignatures that a group of witnesses requires is not between 1 and the
    /// number of its members.
    #[error("the group's threshold must be between 1 and its number of members")]
    Needed,
    /// More than [`MAX_POLICY_LINES`] of a kind.
    #[error("more than {MAX_POLICY_LINES} lines of one kind")]
    TooMany,
    /// No `log` line, or not exactly one `quorum` line.
    #[error("a policy needs a log and exactly one quorum")]
    Missing,
    /// The log or the quorum depends on keys of an unsupported kind.
    #[error("{0} cannot be verified: the keys are of a kind that is not supported")]
    Unsupported(&'static str),
}

/// The reason that a checkpoint does not satisfy a policy.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum NotTrusted {
    /// The checkpoint is of a log that the policy does not list.
    #[error(
        "the checkpoint belongs to log {offered:?}, but the policy is for {}",
        quote_and_join(expected)
    )]
    OtherOrigin {
        /// The policy's logs.
        expected: Vec<String>,
        /// The checkpoint's origin.
        offered: String,
    },
    /// The checkpoint has no signature from any of the policy's keys. The policy is outdated or
    /// belongs to another log, or another party signed the checkpoint.
    #[error("none of the policy's keys has signed the checkpoint")]
    OtherKeys,
    /// The checkpoint has signature lines for some of the policy's keys, but no valid signature
    /// from the log.
    #[error("none of the log's keys has signed the checkpoint")]
    NotSigned,
    /// Fewer witnesses than the log policy requires have cosigned the checkpoint.
    #[error(
        "the quorum has not cosigned the checkpoint{}",
        describe_missing_witnesses(missing, ahead)
    )]
    TooFew {
        /// Witnesses without a valid cosignature.
        missing: Vec<String>,
        /// Witnesses whose cosignature is dated ahead of the caller's clock: one of the two clocks
        /// is wrong.
        ahead: Vec<String>,
    },
}

fn quote_and_join(names: &[String]) -> String {
    names
        .iter()
        .map(|name| format!("{name:?}"))
        .collect::<Vec<String>>()
        .join(", ")
}

fn describe_missing_witnesses(missing: &[String], ahead: &[String]) -> String {
    let listed = |label: &str, names: &[String]| match names {
        [] => String::new(),
        names => format!("; {label}: {}", names.join(", ")),
    };
    listed("missing", missing) + &listed("dated later than this machine's clock", ahead)
}

impl LogPolicy {
    /// Parses a policy.
    ///
    /// # Errors
    /// [`PolicyError`] names the line.
    pub fn parse(text: &str) -> Result<Self, PolicyError> {
        let mut parser = Parser::default();
        for (number, line) in text.lines().enumerate() {
            let line_number = number + 1;
            let error_on_line = |reason| PolicyError {
                line: line_number,
                reason,
            };
            if line.chars().any(|c| c.is_ascii_control() && c != '\t') {
                return Err(error_on_line(PolicyFault::Character));
            }

            let words: Vec<&str> = line
                .split([' ', '\t'])
                .filter(|word| !word.is_empty())
                .collect();
            if words.first().is_some_and(|word| !word.starts_with('#')) {
                parser.parse_line(&words).map_err(error_on_line)?;
            }
        }

        let whole = |reason| PolicyError { line: 0, reason };
        let quorum = parser.quorum.ok_or(whole(PolicyFault::Missing))?;
        let policy = Self {
            logs: parser.logs,
            witnesses: parser.witnesses,
            unsupported: parser.unsupported,
            groups: parser.groups,
            quorum,
        };
        let all = vec![Some(0); policy.witnesses.len()];
        let is_reachable = quorum.is_none_or(|quorum| policy.witnessed_at(quorum, &all).is_some());

        match (policy.logs.is_empty(), parser.has_log) {
            (true, false) => Err(whole(PolicyFault::Missing)),
            (true, true) => Err(whole(PolicyFault::Unsupported("the log"))),
            (false, _) if !is_reachable => Err(whole(PolicyFault::Unsupported("the quorum"))),
            (false, _) => Ok(policy),
        }
    }

    /// Returns the origin of the policy's log, or of its first log if it has several.
    #[must_use]
    pub fn origin(&self) -> &str {
        self.logs.first().map_or("", NoteVerifier::name)
    }

    /// Returns the distinct origins of the policy's logs, sorted.
    #[must_use]
    pub fn origins(&self) -> Vec<String> {
        let names: BTreeSet<&str> = self.logs.iter().map(NoteVerifier::name).collect();
        names.into_iter().map(str::to_owned).collect()
    }

    /// Returns the policy restricted to the log `origin`. If the policy does not list that log, it
    /// is returned unchanged and accepts none of that log's checkpoints.
    #[must_use]
    pub fn of_log(&self, origin: &str) -> Self {
        let mut policy = self.clone();
        policy.logs.retain(|log| log.name() == origin);
        if policy.logs.is_empty() {
            self.clone()
        } else {
            policy
        }
    }

    /// Returns the keys of all logs. Each key's name is its log's origin.
    #[must_use]
    pub fn logs(&self) -> &[NoteVerifier] {
        &self.logs
    }

    /// Returns whether the checkpoint has a valid signature from a key of the log that it names.
    #[must_use]
    pub fn is_signed(&self, note: &SignedCheckpoint) -> bool {
        self.logs
            .iter()
            .any(|key| key.name() == note.checkpoint().origin && note.verify_by(key).is_ok())
    }

    /// Returns all witnesses, whether or not the quorum needs them.
    #[must_use]
    pub fn witnesses(&self) -> &[PolicyWitness] {
        &self.witnesses
    }

    /// Returns the names of witnesses whose keys are of an unsupported kind. They never count.
    #[must_use]
    pub fn unsupported(&self) -> &[String] {
        &self.unsupported
    }

    /// Iterates over the policy's keys that are named by an invalid signature on the checkpoint.
    /// C2SP `signed-note` says that "clients SHOULD reject the whole note" in that case, even if
    /// enough other signatures are valid.
    pub fn falsely_signed<'a>(
        &'a self,
        note: &'a SignedCheckpoint,
    ) -> impl Iterator<Item = &'a NoteVerifier> {
        self.keys()
            .filter(|key| note.signature_of(key).is_ok() && note.verify_by(key).is_err())
    }

    /// Iterates over the keys of all logs, then those of all witnesses.
    pub fn keys(&self) -> impl Iterator<Item = &NoteVerifier> {
        let witnesses = self.witnesses.iter().map(|witness| &witness.verifier);
        self.logs.iter().chain(witnesses)
    }

    /// Verifies that the log signed a checkpoint and that the quorum cosigned it. Returns the
    /// latest time, in seconds since 1970, at or after which a full quorum cosigned. Returns `None`
    /// if the policy requires no quorum.
    ///
    /// # Errors
    /// [`NotTrusted`].
    pub fn verify(
        &self,
        note: &SignedCheckpoint,
        now_seconds: u64,
    ) -> Result<Option<u64>, NotTrusted> {
        let expected = self.origins();
        let offered = note.checkpoint().origin.clone();
        if !expected.contains(&offered) {
            return Err(NotTrusted::OtherOrigin { expected, offered });
        }

        if !self.is_signed(note) {
            return Err(if self.keys().any(|key| note.signature_of(key).is_ok()) {
                NotTrusted::NotSigned
            } else {
                NotTrusted::OtherKeys
            });
        }

        let Some(quorum) = self.quorum else {
            return Ok(None);
        };

        let times = self.cosignature_times(note, now_seconds);
        match self.witnessed_at(quorum, &times) {
            Some(time) => Ok(Some(time)),
            None => {
                let early = self.missing(note, now_seconds);
                let missing = self.missing(note, MAX_TIME_SECONDS);
                let ahead = early
                    .into_iter()
                    .filter(|name| !missing.contains(name))
                    .collect();
                Err(NotTrusted::TooFew { ahead, missing })
            }
        }
    }

    /// Returns the witnesses without a valid cosignature on a checkpoint, even if the quorum is met
    /// without them.
    #[must_use]
    pub fn missing(&self, note: &SignedCheckpoint, now_seconds: u64) -> Vec<String> {
        let times = self.cosignature_times(note, now_seconds);
        self.witnesses
            .iter()
            .zip(times)
            .filter(|(_, time)| time.is_none())
            .map(|(witness, _)| witness.name.clone())
            .collect()
    }

    fn cosignature_times(&self, note: &SignedCheckpoint, now_seconds: u64) -> Vec<Option<u64>> {
        let latest = now_seconds.saturating_add(FUTURE_SECONDS);
        let time = |witness: &PolicyWitness| {
            verify_cosignature(&witness.verifier, note)
                .ok()
                .filter(|time| *time <= latest)
        };
        self.witnesses.iter().map(time).collect()
    }

    /// Returns the time at which a witness cosigned. For a group that needs k members, this is the
    /// k-th latest of its members' times.
    fn witnessed_at(&self, member: Member, times: &[Option<u64>]) -> Option<u64> {
        match member {
            Member::Unsupported => None,
            Member::Witness(index) => times[index],
            Member::Group(index) => {
                let group = &self.groups[index];
                let mut cosigned_times: Vec<u64> = group
                    .members
                    .iter()
                    .filter_map(|member| self.witnessed_at(*member, times))
                    .collect();
                cosigned_times.sort_unstable_by(|a, b| b.cmp(a));
                cosigned_times.get(group.needed - 1).copied()
            }
        }
    }
}

#[derive(Default)]
struct Parser {
    logs: Vec<NoteVerifier>,
    witnesses: Vec<PolicyWitness>,
    unsupported: Vec<String>,
    groups: Vec<Group>,
    /// `None` until the `quorum` line has been read, and `Some(None)` for `quorum none`.
    quorum: Option<Option<Member>>,
    /// Whether a `log` line has been read, even one with an unsupported key.
    has_log: bool,
    /// The public keys of logs, and those of witnesses.
    log_keys: BTreeSet<Vec<u8>>,
    witness_keys: BTreeSet<Vec<u8>>,
    grouped: BTreeSet<String>,
}

impl Parser {
    fn parse_line(&mut self, words: &[&str]) -> Result<(), PolicyFault> {
        match words {
            ["log", key] | ["log", key, _] => {
                let verifier = read_key(key, &mut self.log_keys)?;
                self.has_log = true;
                self.logs.extend(verifier);
                check_line_limit(self.logs.len())
            }
            ["witness", name, key] | ["witness", name, key, _] => {
                self.check_name_unused(name)?;
                let name = (*name).to_owned();
                match read_key(key, &mut self.witness_keys)? {
                    Some(verifier) if verifier.key_type() != KeyType::CosignatureV1 => {
                        return Err(PolicyFault::KeyType);
                    }
                    Some(verifier) => self.witnesses.push(PolicyWitness { name, verifier }),
                    None => self.unsupported.push(name),
                }

                check_line_limit(self.witnesses.len() + self.unsupported.len())
            }
            ["group", name, needed, members @ ..] if !members.is_empty() => {
                self.check_name_unused(name)?;
                let needed = match *needed {
                    "all" => members.len(),
                    "any" => 1,
                    number => number.parse().map_err(|_| PolicyFault::Form)?,
                };
                if !(1..=members.len()).contains(&needed) {
                    return Err(PolicyFault::Needed);
                }

                let members = members
                    .iter()
                    .map(|member| {
                        let once = self.grouped.insert((*member).to_owned());
                        self.find_member(member)
                            .filter(|_| once)
                            .ok_or_else(|| PolicyFault::Member((*member).to_owned()))
                    })
                    .collect::<Result<_, _>>()?;
                self.groups.push(Group {
                    name: (*name).to_owned(),
                    needed,
                    members,
                });

                check_line_limit(self.groups.len())
            }
            ["quorum", name] if self.quorum.is_none() => {
                let member = self.find_member(name);
                if member.is_none() && *name != "none" {
                    return Err(PolicyFault::Member((*name).to_owned()));
                }
                self.quorum = Some(member);
                Ok(())
            }
            ["quorum", _] => Err(PolicyFault::Missing),
            _ => Err(PolicyFault::Form),
        }
    }

    fn check_name_unused(&self, name: &str) -> Result<(), PolicyFault> {
        if name == "none" || self.find_member(name).is_some() {
            Err(PolicyFault::Name)
        } else {
            Ok(())
        }
    }

    fn find_member(&self, name: &str) -> Option<Member> {
        let witness = self
            .witnesses
            .iter()
            .position(|witness| witness.name == name);
        let group = || self.groups.iter().position(|group| group.name == name);
        let is_unsupported = || {
            self.unsupported
                .iter()
                .any(|unsupported| unsupported == name)
        };
        witness
            .map(Member::Witness)
            .or_else(|| group().map(Member::Group))
            .or_else(|| is_unsupported().then_some(Member::Unsupported))
    }
}

/// Parses a key and adds it to `seen_keys`, rejecting duplicates. Returns `None` for a key of an
/// unsupported kind.
fn read_key(
    vkey: &str,
    seen_keys: &mut BTreeSet<Vec<u8>>,
) -> Result<Option<NoteVerifier>, PolicyFault> {
    let verifier = match NoteVerifier::parse(vkey) {
        Err(NoteVerifierError::KeyType(_)) => None,
        read => Some(read?),
    };
    // C2SP `tlog-policy`: vkeys are duplicates "if they wrap the same underlying public key, even
    // if they differ by key name and key id". So skip the first byte, which is the key type.
    let encoded = vkey.splitn(3, '+').last().unwrap_or_default();
    let key = BASE64_STANDARD
        .decode(encoded)
        .map_err(|_| NoteVerifierError::Format)?;
    if seen_keys.insert(key.into_iter().skip(1).collect()) {
        Ok(verifier)
    } else {
        Err(PolicyFault::DuplicateKey)
    }
}

fn check_line_limit(lines: usize) -> Result<(), PolicyFault> {
    if lines > MAX_POLICY_LINES {
        Err(PolicyFault::TooMany)
    } else {
        Ok(())
    }
}
