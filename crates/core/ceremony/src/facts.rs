//! The facts on which both organisations must agree. One list gives both the changes that an
//! organisation is shown and the digest that it compares, so the digest covers no hidden change.
//!
//! Versions, the content of revocation lists, renewed certificates, backends and auditors are left
//! out. They change no trust file, so they need no acceptance.

use std::collections::BTreeSet;

use bailiwick_policy::policy::policy_digest;
use bailiwick_types::Digest;
use serde::Serialize;

use crate::card::{Card, Kind};
use crate::code::{Code, labelled_digest};
use crate::roster::{Member, Roster, Rosters};

/// A description for people, and the digest of all values behind it.
struct Fact {
    text: String,
    digest: Digest,
}

fn new_fact(label: &str, text: String, values: &impl Serialize) -> Fact {
    let digest = labelled_digest(label, values);
    Fact { text, digest }
}

impl Roster {
    fn facts(&self) -> Vec<Fact> {
        let Self {
            organisation,
            committee,
            trust_domain,
            ..
        } = self;

        let (needed, size) = self.quorum();
        let keys = (self.key, &self.encryption, &self.authority, self.record_key);
        let mut facts = vec![
            new_fact(
                "keys",
                format!("organisation {organisation}, with its keys and certificate authority"),
                &(organisation, committee, trust_domain, keys),
            ),
            new_fact(
                "quorum",
                format!("committee {committee}, which needs {needed} of {size}"),
                &(needed, size),
            ),
        ];

        // A roster gets its first list when it is first signed.
        if self.version > 0 && self.revocations.is_none() {
            let text = "no revocation list, so neither organisation can revoke a certificate";
            facts.push(new_fact("no list", text.to_owned(), &()));
        }

        facts.extend(self.jurisdictions.iter().map(|served| {
            let regions: Vec<&str> = served
                .regions
                .iter()
                .map(|region| region.as_str())
                .collect();
            let text = format!(
                "jurisdiction {} in {}, with policy {}",
                served.code,
                regions.join(", "),
                policy_digest(&served.policy)
            );
            let key = self.pseudonym_keys.get(&served.code);
            new_fact("jurisdiction", text, &(served, key))
        }));

        facts.extend(self.pseudonym_successors.iter().map(|key| {
            let text = format!(
                "a new pseudonym key of {}, for records from {} at the earliest",
                key.jurisdiction, key.not_before
            );
            new_fact("pseudonym key", text, key)
        }));
        facts.extend(
            self.members
                .iter()
                .filter(|member| !matches!(member.card.kind, Kind::Backend | Kind::Auditor))
                .map(|member| self.member_fact(member)),
        );

        facts.extend(
            self.clerks
                .iter()
                .map(|name| new_fact("clerk", format!("console clerk {name}"), name)),
        );
        facts.extend(
            self.passkeys
                .iter()
                .map(|passkey| new_fact("passkey", passkey.to_string(), passkey)),
        );

        facts.extend(self.former.iter().map(|former| {
            let people: Vec<&str> = former
                .reviewers
                .iter()
                .map(|reviewer| reviewer.person.as_str())
                .collect();

            let is_present = self
                .members
                .iter()
                .any(|now| now.card.identity == former.identity);
            let text = if is_present {
                format!("former reviewer {} of {}", people.join(", "), former.name)
            } else {
                let departure = former.departure.as_str();
                let people = people.join(", ");
                format!(
                    "former approver {} ({departure}), with {people}",
                    former.name
                )
            };

            new_fact("former", text, former)
        }));

        facts.extend(self.retired_edges().map(|edge| {
            let name = &edge.name;
            let text = match edge.stolen_since {
                None => format!("retired edge {name}, whose records still open"),
                Some(since) => {
                    format!("edge {name}, stolen since {since}, whose records still open")
                }
            };
            new_fact("retired edge", text, edge)
        }));

        facts
    }

    fn member_fact(&self, member: &Member) -> Fact {
        // Trust files go by a reviewer's slot, so show the approver that has this slot.
        let approver = self
            .all(Kind::Approver)
            .find(|other| member.card.kind == Kind::Reviewer && other.slot == member.slot)
            .map(|member| member.card.name.clone());
        let card = Card {
            approver,
            request: String::new(),
            ..member.card.clone()
        };
        let values = (&card, member.node, member.slot, member.certificate);
        if member.card.has_only_passkeys() {
            let text = format!("{card}, with passkeys only");
            return new_fact("passkey reviewer", text, &values);
        }

        new_fact("member", card.to_string(), &values)
    }

    /// Describes the roster, with one line for each fact.
    pub fn lines(&self) -> Vec<String> {
        let others = self
            .all(Kind::Backend)
            .chain(self.all(Kind::Auditor))
            .map(|member| member.card.to_string());
        self.facts()
            .into_iter()
            .map(|fact| fact.text)
            .chain(others)
            .collect()
    }

    /// Describes how this roster differs from an earlier one. Each line begins with `-` or `+`.
    pub fn changes_since(&self, earlier: Option<&Self>) -> Vec<String> {
        let only_in = |sign: char, facts: &[Fact], other_facts: &[Fact]| -> Vec<String> {
            let digests: BTreeSet<Digest> = other_facts.iter().map(|fact| fact.digest).collect();
            facts
                .iter()
                .filter(|fact| !digests.contains(&fact.digest))
                .map(|fact| format!("{sign} {}", fact.text))
                .collect()
        };

        let before = earlier.map(Self::facts).unwrap_or_default();
        let after = self.facts();
        let changes = [only_in('-', &before, &after), only_in('+', &after, &before)].concat();

        // The order matters too. For example, objections are sealed to the first desk.
        let is_same = before
            .iter()
            .map(|fact| fact.digest)
            .eq(after.iter().map(|fact| fact.digest));
        if changes.is_empty() && !is_same {
            return vec!["+ a new order of the same entries".to_owned()];
        }

        changes
    }
}

impl Rosters<'_> {
    /// Returns the digest that the two organisations compare.
    pub fn digest(self) -> Code {
        let facts = self.both().map(|roster| -> Vec<Digest> {
            roster.facts().iter().map(|fact| fact.digest).collect()
        });
        Code::long_from_digest(labelled_digest("rosters", &facts))
    }
}
