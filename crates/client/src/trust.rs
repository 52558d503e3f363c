//! The caller's own trust file: which members it believes, jurisdiction by jurisdiction. It has the
//! same form as an approver's, of which a client needs origin, roster and the voters' names, an edge what can be searched
//! for, and intake the people around the committees and who may receive searches.

use std::collections::BTreeSet;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::continuation::LogBefore;
use bailiwick_envelope::departed_members::{FormerMember, check_former};
use bailiwick_envelope::people::{Caseworker, PanelMember};
use bailiwick_envelope::second_look::SecondLookWait;
use bailiwick_envelope::trust_table::{TrustReader, TrustTable};
use bailiwick_types::{Category, Jurisdiction, Name, Role, Slot};
use serde::Deserialize;
use serde::de::IgnoredAny;

/// What is believed, by jurisdiction.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TrustFile {
    /// The jurisdictions. If there are none, nobody is trusted.
    #[serde(default)]
    pub jurisdictions: Vec<JurisdictionTrust>,
}

/// What is believed about one jurisdiction.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "TrustTable<Client>")]
#[non_exhaustive]
pub struct JurisdictionTrust {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// Its log's origin line.
    pub origin: String,
    /// The log that it goes on from, if it does.
    pub continues: Option<LogBefore>,
    /// Its committees.
    pub roster: TrustRoster,
    /// Members that have left their slots.
    pub former: Vec<FormerMember>,
    /// The vaults that may lead its groups. Where none is listed, any vault's word counts.
    pub voters: Vec<TrustedVoter>,
    /// How long the members wait before they count an approval by passkey: each by its own trust file.
    pub second_look: SecondLookWait,
    /// The keys of the rights panel.
    pub panel: Vec<PanelMember>,
    /// Who may state what about a case, and with which keys.
    pub caseworkers: Vec<Caseworker>,
    /// By which kinds of identifier records can be found: edges add search tokens to these. None by default.
    pub search: BTreeSet<Category>,
    /// Who may receive what is released.
    pub recipients: Vec<TrustedRecipient>,
}

/// A client skips the keys that only approvers need, and does not require them.
struct Client;

impl TrustReader for Client {
    type Budget = Option<IgnoredAny>;
    type Voter = TrustedVoter;
    type Recipient = TrustedRecipient;
    type Witnesses = IgnoredAny;
    type Cosignatures = IgnoredAny;
    type Edges = IgnoredAny;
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
            caseworkers: table.caseworkers,
            search: table.search,
            recipients: table.recipients,
        }
    }
}

/// A vault that may lead a jurisdiction's groups.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TrustedVoter {
    /// Its name, as its certificate has it.
    pub name: Name,
    /// Its note key, which only approvers look at.
    #[serde(rename = "key")]
    _key: IgnoredAny,
}

/// A recipient, of which only approvers look at the rest.
#[derive(Debug, Clone, Deserialize)]
pub struct TrustedRecipient {
    /// Its name, as its certificate has it.
    pub name: Name,
    /// On whose behalf it may receive, if that is said.
    #[serde(default)]
    pub authorities: Option<BTreeSet<Name>>,
    /// Whether it may learn by a search whose a phone number or an IP address is.
    #[serde(default)]
    pub searches: bool,
}

/// A trust file that would count one key twice.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TrustFileError {
    /// A jurisdiction stands twice.
    #[error("jurisdictions: duplicate {0}")]
    Repeated(Jurisdiction),
    /// A quorum below 2, or above the number of members.
    #[error("{0}, {1}: needed must be between 2 and the number of members")]
    Quorum(Jurisdiction, Role),
    /// A member's key stands twice.
    #[error("{0}: duplicate identity key")]
    Key(Jurisdiction),
    /// A member that left did not.
    #[error("{0}, former: {1}")]
    Former(Jurisdiction, &'static str),
}

impl JurisdictionTrust {
    /// Whose signature may stand under what was logged for a slot, and whether it counts: its member's, and those
    /// of who sat there before. The keys of who was removed for cause, or whose keys were stolen, may sign anything.
    pub fn identities(&self, role: Role, slot: Slot) -> impl Iterator<Item = (&IdentityKey, bool)> {
        let present = self.roster.committee(role).member(slot).into_iter();
        let former = self
            .former
            .iter()
            .filter(move |one| (one.role, one.slot) == (role, slot))
            .map(|one| (&one.identity, !one.departure.lowers_the_threshold()));
        present.map(|member| (&member.identity, true)).chain(former)
    }

    /// The person behind a key that decides for a slot, or did, and whether its word counts, as above.
    pub fn reviewer_at(&self, role: Role, slot: Slot, key: &IdentityKey) -> Option<(&Name, bool)> {
        if let Some(present) = self.roster.reviewer(role, slot, key) {
            return Some((present, true));
        }
        self.former
            .iter()
            .filter(|one| (one.role, one.slot) == (role, slot))
            .flat_map(|one| {
                let counts = !one.departure.lowers_the_threshold();
                one.reviewers.iter().map(move |reviewer| (reviewer, counts))
            })
            .find(|(reviewer, _)| reviewer.key == *key)
            .map(|(reviewer, counts)| (&reviewer.person, counts))
    }

    /// Whether a recipient may receive searches: not if this file names it without `searches = true`. The members' files, which
    /// decide, most likely say the same; about one that it does not name, only they can tell.
    pub fn may_receive_searches(&self, recipient: &Name) -> bool {
        self.recipients
            .iter()
            .find(|one| one.name == *recipient)
            .is_none_or(|one| one.searches)
    }

    /// Whether a recipient may receive records on behalf of an authority, likewise.
    pub fn may_receive_for(&self, recipient: &Name, authority: &Name) -> bool {
        self.recipients
            .iter()
            .find(|one| one.name == *recipient)
            .and_then(|one| one.authorities.as_ref())
            .is_none_or(|authorities| authorities.contains(authority))
    }

    /// The person behind a reviewer's key, whatever the slot.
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
    /// Checks what the form cannot.
    ///
    /// # Errors
    /// [`TrustFileError`] names the first fault.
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

    /// What is believed about a jurisdiction, if anything.
    pub fn jurisdiction(&self, jurisdiction: Jurisdiction) -> Option<&JurisdictionTrust> {
        self.jurisdictions
            .iter()
            .find(|trust| trust.jurisdiction == jurisdiction)
    }

    /// The same, or this error about the jurisdiction.
    pub(crate) fn trusted<Error>(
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
        let sample = include_str!("../../../config/trust.toml");
        let table = "\n[[jurisdictions]]\n";
        assert!(sample.contains(table));
        toml::from_str(&sample.replacen(table, &format!("{table}{line}\n"), 1))
    }

    /// A runbook tells operators to add this key to each trust file, and clients read the same files.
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
