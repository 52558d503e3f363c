//! The client's trust file, which lists the approvers that the client trusts in each jurisdiction.
//!
//! It has the same format as an approver's trust file, but a client reads only parts of it. Every
//! client needs the log's origin, the roster and the voters' names. An edge also needs the
//! searchable kinds of record. Intake also needs the rights panel, the caseworkers, and the
//! recipients that may receive searches. Intake and recipients need the edges' keys.

use std::collections::BTreeSet;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::continuation::LogBefore;
use bailiwick_envelope::departed_members::{FormerMember, check_former};
use bailiwick_envelope::people::{Caseworker, PanelKey, PanelMember, TrustedOperator};
use bailiwick_envelope::second_look::SecondLookWait;
use bailiwick_envelope::trust_table::{TrustReader, TrustTable};
use bailiwick_types::{Category, Jurisdiction, Name, Role, Slot};
use serde::Deserialize;
use serde::de::IgnoredAny;

/// A client's trust file, with one entry for each jurisdiction.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TrustFile {
    /// The jurisdictions. An empty list trusts none.
    #[serde(default)]
    pub jurisdictions: Vec<JurisdictionTrust>,
}

/// The keys and settings that a client trusts for one jurisdiction.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "TrustTable<Client>")]
#[non_exhaustive]
pub struct JurisdictionTrust {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The origin line of the jurisdiction's audit log.
    pub origin: String,
    /// The earlier audit log that this one continues, if any.
    pub continues: Option<LogBefore>,
    /// The jurisdiction's two committees.
    pub roster: TrustRoster,
    /// The approvers that have left their slots.
    pub former: Vec<FormerMember>,
    /// The vaults that may lead the jurisdiction's groups. If the list is empty, any vault is
    /// accepted.
    pub voters: Vec<TrustedVoter>,
    /// How long approvers wait before they count an approval that a passkey signed. Each approver
    /// applies the value in its own trust file.
    pub second_look: SecondLookWait,
    /// The keys of the rights panel.
    pub panel: Vec<PanelMember>,
    /// The key to which objections are sealed for the rights panel.
    pub panel_key: Option<PanelKey>,
    /// The people who may sign statements about a case, with their keys and the kinds of statement
    /// that they may make.
    pub caseworkers: Vec<Caseworker>,
    /// The kinds of record that can be searched by phone number or IP address. Edges add search
    /// tokens, the keyed hashes by which a search finds them, to these records. The default is
    /// none.
    pub search: BTreeSet<Category>,
    /// The recipients to which records may be released.
    pub recipients: Vec<TrustedRecipient>,
    /// The present and retired edges, whose signatures prove that a record was stored.
    pub edges: Vec<TrustedEdge>,
    /// The operators who may sign commands.
    pub operators: Vec<TrustedOperator>,
}

/// Reads a trust file as a client, which ignores the settings that only approvers need and does not
/// require them.
struct Client;

impl TrustReader for Client {
    type Budget = Option<IgnoredAny>;
    type Voter = TrustedVoter;
    type Recipient = TrustedRecipient;
    type Witnesses = IgnoredAny;
    type Cosignatures = IgnoredAny;
    type Edges = Vec<TrustedEdge>;
    type Policies = IgnoredAny;
    type Register = IgnoredAny;
}

impl From<TrustTable<Client>> for JurisdictionTrust {
    fn from(table: TrustTable<Client>) -> Self {
        Self {
            jurisdiction: table.jurisdiction,
            origin: table.origin,
            continues: table.continues,
            roster: table.roster,
            former: table.former,
            voters: table.voters,
            second_look: table.second_look,
            panel: table.panel,
            panel_key: table.panel_key,
            caseworkers: table.caseworkers,
            search: table.search,
            recipients: table.recipients,
            edges: table.edges,
            operators: table.operators,
        }
    }
}

/// A vault that may lead a jurisdiction's groups.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TrustedVoter {
    /// The vault's name, as it appears in its certificate.
    pub name: Name,
    /// The vault's note key, which tells it from an earlier vault of the same name.
    key: String,
}

/// An edge's entry in the trust file.
#[derive(Debug, Clone, Deserialize)]
#[non_exhaustive]
pub struct TrustedEdge {
    /// The edge's name, as it appears in its certificate.
    pub name: Name,
    /// The key with which the edge signs its sessions and blocks.
    pub key: IdentityKey,
    /// The time since which a thief may have had that key, in RFC 3339.
    pub stolen_since: Option<String>,
}

/// A recipient's entry in the trust file, without the fields that only approvers use.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "RecipientForm")]
pub struct TrustedRecipient {
    /// The recipient's name, as it appears in its certificate.
    pub name: Name,
    /// The authorities on whose behalf the recipient may receive records, if the file restricts
    /// them.
    pub authorities: Option<BTreeSet<Name>>,
    /// Whether the recipient may receive searches, which reveal the subject behind a phone number
    /// or IP address.
    pub searches: bool,
}

#[derive(Deserialize)]
struct RecipientForm {
    name: Name,
    authorities: Option<BTreeSet<Name>>,
    #[serde(default)]
    any_authority: bool,
    #[serde(default)]
    searches: bool,
}

impl From<RecipientForm> for TrustedRecipient {
    fn from(form: RecipientForm) -> Self {
        Self {
            name: form.name,
            authorities: form.authorities.filter(|_| !form.any_authority),
            searches: form.searches,
        }
    }
}

/// The reason that a trust file is inconsistent.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TrustFileError {
    /// A jurisdiction is listed twice.
    #[error("jurisdictions: duplicate {0}")]
    Repeated(Jurisdiction),
    /// A committee's quorum is below 2, or above its number of members.
    #[error("{0}, {1}: needed must be between 2 and the number of members")]
    Quorum(Jurisdiction, Role),
    /// An approver's identity key is listed twice.
    #[error("{0}: duplicate identity key")]
    Key(Jurisdiction),
    /// The list of former members is inconsistent with the roster.
    #[error("{0}, former: {1}")]
    Former(Jurisdiction, &'static str),
}

impl JurisdictionTrust {
    /// Returns the keys that may have signed logged entries for a slot: that of its current
    /// approver, and those of its former ones. Each comes with whether its signature counts. It
    /// does not count if the approver was removed for cause or its keys were stolen, because such a
    /// key could sign anything.
    pub fn identities(&self, role: Role, slot: Slot) -> impl Iterator<Item = (&IdentityKey, bool)> {
        let present = self.roster.committee(role).member(slot).into_iter();
        let former = self
            .former
            .iter()
            .filter(move |entry| (entry.role, entry.slot) == (role, slot))
            .map(|entry| (&entry.identity, !entry.is_distrusted(&self.former)));
        present.map(|member| (&member.identity, true)).chain(former)
    }

    /// Returns the current or former reviewer of a slot who owns `key`, and whether that reviewer's
    /// decisions count. They do not count if the reviewer's approver was removed for cause or its
    /// keys were stolen.
    pub fn reviewer_at(&self, role: Role, slot: Slot, key: &IdentityKey) -> Option<(&Name, bool)> {
        if let Some(present) = self.roster.reviewer(role, slot, key) {
            return Some((present, true));
        }
        self.former
            .iter()
            .filter(|entry| (entry.role, entry.slot) == (role, slot))
            .flat_map(|entry| {
                let counts = !entry.departure.lowers_the_threshold();
                entry
                    .reviewers
                    .iter()
                    .map(move |reviewer| (reviewer, counts))
            })
            .find(|(reviewer, _)| reviewer.key == *key)
            .map(|(reviewer, counts)| (&reviewer.person, counts))
    }

    /// Returns whether a recipient may receive searches. This is false only if the file lists the
    /// recipient without `searches = true`. It is a prediction, because the approvers' own trust
    /// files decide, and only they can judge a recipient that this file does not list.
    pub fn may_receive_searches(&self, recipient: &Name) -> bool {
        self.recipients
            .iter()
            .find(|entry| entry.name == *recipient)
            .is_none_or(|entry| entry.searches)
    }

    /// Returns whether a recipient may receive records on behalf of an authority. This is false
    /// only if the file restricts the recipient to other authorities. The approvers' own trust
    /// files make the final decision.
    pub fn may_receive_for(&self, recipient: &Name, authority: &Name) -> bool {
        self.recipients
            .iter()
            .find(|entry| entry.name == *recipient)
            .and_then(|entry| entry.authorities.as_ref())
            .is_none_or(|authorities| authorities.contains(authority))
    }

    /// Returns the name of the current reviewer who owns `key`, in any slot.
    pub fn reviewer(&self, key: &IdentityKey) -> Option<&Name> {
        Role::ALL
            .map(|role| &self.roster.committee(role).members)
            .into_iter()
            .flatten()
            .flat_map(|member| &member.reviewers)
            .find(|reviewer| reviewer.key == *key)
            .map(|reviewer| &reviewer.person)
    }
}

impl TrustFile {
    /// Checks the consistency rules that parsing alone cannot enforce.
    ///
    /// # Errors
    /// Returns a [`TrustFileError`] for the first violation.
    pub fn check(self) -> Result<Self, TrustFileError> {
        let mut seen = BTreeSet::new();
        for trust in &self.jurisdictions {
            let jurisdiction = trust.jurisdiction;
            if !seen.insert(jurisdiction) {
                return Err(TrustFileError::Repeated(jurisdiction));
            }

            check_former(&trust.roster, &trust.former)
                .map_err(|reason| TrustFileError::Former(jurisdiction, reason))?;
            let mut keys: BTreeSet<IdentityKey> = BTreeSet::new();
            for role in Role::ALL {
                let committee = trust.roster.committee(role);
                let members = committee.members.len();
                if committee.needed < 2 || usize::from(committee.needed) > members {
                    return Err(TrustFileError::Quorum(jurisdiction, role));
                }

                if !committee
                    .members
                    .iter()
                    .all(|member| keys.insert(member.identity))
                {
                    return Err(TrustFileError::Key(jurisdiction));
                }
            }
        }

        Ok(self)
    }

    /// Returns the entry for a jurisdiction, if the file has one.
    pub fn jurisdiction(&self, jurisdiction: Jurisdiction) -> Option<&JurisdictionTrust> {
        self.jurisdictions
            .iter()
            .find(|trust| trust.jurisdiction == jurisdiction)
    }

    /// Returns the entry for a jurisdiction, or the error that `error` builds if there is none.
    #[doc(hidden)]
    pub fn trusted<Error>(
        &self,
        jurisdiction: Jurisdiction,
        error: impl FnOnce(Jurisdiction) -> Error,
    ) -> Result<&JurisdictionTrust, Error> {
        self.jurisdiction(jurisdiction)
            .ok_or_else(|| error(jurisdiction))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses the sample with one more line in the table of its first jurisdiction.
    fn sample_with(line: &str) -> Result<TrustFile, toml::de::Error> {
        let sample = include_str!("../../../../config/trust.toml");
        let table = "\n[[jurisdictions]]\n";
        assert!(sample.contains(table));
        toml::from_str(&sample.replacen(table, &format!("{table}{line}\n"), 1))
    }

    /// A runbook tells operators to add this key to each trust file, and clients read the same
    /// files.
    #[test]
    fn a_key_for_approvers_is_skipped_and_an_unknown_key_is_refused() {
        sample_with("indexes_from = 1000").expect("a key of the trust file");
        let refused = sample_with("index_from = 1000").expect_err("a typing error");
        assert!(
            refused.message().contains("unknown field `index_from`"),
            "{refused}"
        );
    }
}
