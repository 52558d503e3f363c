//! The new administrator's side: it rebuilds the organisation from its last bundle, with new keys,
//! and then changes over to its own certificate authority.
//!
//! ```text
//! step        trusted authorities   members' certificates
//! take over   new and former        from the former one
//! switch      new and former        from the new one
//! finish      new                   from the new one
//! ```
//! Machines that are one step apart accept each other, so bundles may arrive in any order.

use std::collections::BTreeMap;

use bailiwick_types::{Name, Timestamp};
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};

use super::Organisation;
use crate::authority::{Authority, certificate_validity};
use crate::bundle::Bundle;
use crate::card::Kind;
use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::roster::Roster;
use crate::shared_keys::SharedKeys;
use crate::succession::{Succession, Terms};
use crate::succession_request::{ConsentFile, SuccessionRequest};
use crate::succession_rule::SuccessionRule;
use crate::validity::{AUTHORITY_DAYS, validity_for_days};

/// What an organisation remembers while machines still trust its former certificate authority.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Changeover {
    /// The certificate of the new authority, as PEM.
    pub(super) authority: String,
    /// The last revocation lists of the former authorities, as PEM.
    pub(super) former_lists: String,
    /// The former authority's certificates that members still get in their bundles.
    pub(super) certificates: BTreeMap<Name, String>,
}

impl Changeover {
    /// Forgets the certificates that have expired, so that their members get new ones.
    pub(super) fn drop_expired(&mut self, now: Timestamp) {
        self.certificates.retain(|_, certificate| {
            certificate_validity(certificate).is_ok_and(|validity| now < validity.end)
        });
    }
}

impl Organisation {
    /// Recreates the organisation that signed `bundle` with new keys, and returns it with the file
    /// of its request. `last_roster` is the old key's last roster, if that is newer than the
    /// bundle. The new key can sign nothing until it has [taken over](Self::take_over).
    ///
    /// # Errors
    /// Fails if `last_roster` has another key, or a roster breaks a rule.
    pub fn succeed(
        bundle: &Bundle,
        last_roster: Option<String>,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<(Self, String), CeremonyError> {
        let old = match &last_roster {
            Some(text) => Roster::verify(text)?,
            None => bundle.own.clone(),
        };

        require!(
            old.key == bundle.own.key && !bundle.own.is_newer_than(&old),
            "the roster is older than the bundle, or has another key"
        );

        let issuer = Some(old.authority.clone());
        let name = old.organisation.clone();
        let domain = old.trust_domain.clone();
        let mut incoming = Self::create(name, old.committee, domain, issuer, now, rng)?;
        let terms = Terms {
            from: old.key,
            to: incoming.roster().key,
            version: old.version,
        };
        let request = SuccessionRequest {
            last_roster,
            encryption: incoming.roster().encryption.clone(),
            terms,
        };

        let state = &mut incoming.state;
        state.sealed_keys = None;
        state.last_node = old.last_node();
        state.peer = Some(bundle.peer.clone());
        state.peer_file.clone_from(&bundle.peer_file);
        state.roster = Roster {
            key: terms.to,
            encryption: request.encryption.clone(),
            ..old
        };

        state.roster.successions.push(Succession {
            terms,
            consents: Vec::new(),
            endorsement: None,
        });

        // An organisation with an issuer of its own has no certificates in its bundle, and keeps
        // that issuer.
        if !bundle.certificates.is_empty() {
            incoming.create_next_authority(bundle, now, rng)?;
        }

        incoming.roster().check()?;
        let text = Document::Succession.sign(&request, &incoming.keys.signing)?;
        Ok((incoming, text))
    }

    fn create_next_authority(
        &mut self,
        bundle: &Bundle,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        let roster = &mut self.state.roster;

        // TLS finds an authority's revocation list by its name, so each authority needs its own.
        let title = format!("Bailiwick {} authority {}", roster.committee, roster.code());
        let authority = Authority::create(&title, validity_for_days(now, AUTHORITY_DAYS))?;
        let mut changeover = Changeover {
            authority: authority.certificate().to_owned(),
            former_lists: roster.revocations.clone().unwrap_or_default(),
            certificates: bundle.certificates.clone(),
        };
        changeover
            .certificates
            .retain(|name, _| roster.member(name) == bundle.own.member(name));

        roster.authority.insert_str(0, &changeover.authority);
        self.keys.authority = Some(authority);
        self.state.has_own_issuer = false;

        for member in self.roster().members.clone() {
            self.issue_certificate(&member.card, now, rng)?;
        }

        self.state.changeover = Some(changeover);
        Ok(())
    }

    /// Puts the new key in office. With `new_record_key`, the provider draws a new record key if no
    /// consent has the old one.
    ///
    /// # Errors
    /// Fails if a consent is for another request, or if a needed consent or a shared key is
    /// missing.
    pub fn take_over(
        &mut self,
        files: Vec<ConsentFile>,
        new_record_key: bool,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        let (Some(terms), Some(rosters)) = (self.awaited_terms(), self.rosters()) else {
            return Err(invalid_input_error("this folder waits for no consents"));
        };

        let own = self.roster();
        let mut keys = SharedKeys::default();
        let mut consents = Vec::new();
        let mut endorsement = None;
        for file in files {
            require!(file.terms == terms, "a consent is for another request");
            let name = &own.organisation;
            keys.extend(SharedKeys::open(
                &file.sealed_keys,
                name,
                &self.keys.encryption,
            )?);
            consents.push(file.consent);
            endorsement = file.endorsement.or(endorsement);
        }

        let succession = self.check_succession(Succession {
            terms,
            consents,
            endorsement,
        })?;

        let provider = rosters.provider;
        for served in &provider.jurisdictions {
            let digest = provider.pseudonym_keys.get(&served.code);
            require!(
                digest.is_some_and(|digest| keys.key(digest).is_ok())
                    && provider
                        .pseudonym_successors_of(served.code)
                        .all(|key| keys.key(&key.digest).is_ok()),
                "no consent has the pseudonym key of {}",
                served.code
            );
        }

        let roster = &mut self.state.roster;

        // The key of a removed jurisdiction is gone if the other organisation never received it.
        roster
            .pseudonym_keys
            .retain(|_, digest| keys.key(digest).is_ok());

        for key in &roster.pseudonym_successors {
            if keys.key(&key.digest).is_err() {
                roster.pseudonym_keys.remove(&key.jurisdiction);
            }
        }

        roster
            .pseudonym_successors
            .retain(|key| roster.pseudonym_keys.contains_key(&key.jurisdiction));

        if roster
            .record_key
            .is_some_and(|digest| keys.key(&digest).is_err())
        {
            require!(
                new_record_key,
                "no consent has the record key: add the consent of an edge, or --new-record-key if \
                 no edge is left"
            );
            roster.record_key = Some(keys.generate(rng));
        }

        roster.successions.pop();
        roster.successions.push(succession);
        let name = &roster.organisation;
        let to = &roster.encryption;
        self.state.sealed_keys = Some(keys.seal(&keys.digests(), name, to, rng)?);
        Ok(())
    }

    /// Checks the awaited succession as the organisation's machines will. It is a recovery only if
    /// the old key has not consented, or if a quorum has too.
    fn check_succession(&self, mut succession: Succession) -> Result<Succession, CeremonyError> {
        let has_quorum = succession.endorsement.as_ref().is_some_and(|endorsement| {
            succession.consents_among(&endorsement.quorum) >= usize::from(endorsement.quorum.needed)
        });
        if succession.is_planned() && !has_quorum {
            succession.endorsement = None;
        }

        let peer = self
            .peer()
            .ok_or_else(|| invalid_input_error("this folder waits for no consents"))?;
        let mut old = self.roster().clone();
        old.successions.pop();

        let mut new = old.clone();
        new.successions.push(succession.clone());
        old.key = succession.terms.from;

        // This comes first, because only the other organisation can say which approvers count.
        succession.check_agreed(&old.organisation, &[peer.key])?;
        SuccessionRule::for_own(&old, peer, self.state.peer_file.as_deref())
            .check(&new, Document::Roster)?;
        Ok(succession)
    }

    /// Gives all members the new authority's certificates in the next bundle.
    ///
    /// # Security
    /// A machine of either organisation that lacks a bundle with the new authority refuses them.
    ///
    /// # Errors
    /// Fails if no change of the authority is under way.
    pub fn switch_certificates(&mut self) -> Result<(), CeremonyError> {
        self.changeover()?.certificates.clear();
        Ok(())
    }

    /// Removes the former certificate authorities from the roster.
    ///
    /// # Errors
    /// Fails if no change of the authority is under way, or members still get the former
    /// certificates.
    pub fn finish_succession(&mut self) -> Result<(), CeremonyError> {
        let changeover = self.changeover()?;
        require!(
            changeover.certificates.is_empty(),
            "your members still have the former authority's certificates, so --switch comes first"
        );
        self.state.roster.authority = changeover.authority.clone();
        self.state.changeover = None;
        Ok(())
    }

    /// Takes the steps that a later bundle of this organisation has taken, for a restored folder.
    pub(crate) fn follow_changeover(&mut self, bundle: &Bundle) {
        let state = &mut self.state;
        if let Some(changeover) = &mut state.changeover {
            changeover
                .certificates
                .retain(|name, former| bundle.certificates.get(name) == Some(former));
            if bundle.own.authority == changeover.authority {
                state.roster.authority.clone_from(&bundle.own.authority);
                state.changeover = None;
            }
        }
    }

    /// Describes the next step of an unfinished succession.
    pub fn next_succession_step(&self) -> Option<&'static str> {
        if self.awaited_terms().is_some() {
            return Some("collect the consents, and give them to `bailiwick org succeed`");
        }
        Some(if self.state.changeover.as_ref()?.certificates.is_empty() {
            "once all your machines have their new certificates, run `bailiwick org succeed \
             --finish`; until then the former authority's certificates stay valid"
        } else {
            "once all machines of both organisations have this digest, run `bailiwick org succeed \
             --switch`; the former authority's certificates cannot be revoked here"
        })
    }

    /// Checks that this is not a new key that still waits for its consents.
    pub(crate) fn check_in_office(&self) -> Result<(), CeremonyError> {
        require!(
            self.awaited_terms().is_none(),
            "this key has not taken over yet; give the consents to `bailiwick org succeed` first"
        );
        Ok(())
    }

    fn awaited_terms(&self) -> Option<Terms> {
        let last = self.roster().successions.last()?;
        last.consents.is_empty().then_some(last.terms)
    }

    fn changeover(&mut self) -> Result<&mut Changeover, CeremonyError> {
        self.check_in_office()?;
        self.state.changeover.as_mut().ok_or_else(|| {
            invalid_input_error("no change of the certificate authority is under way")
        })
    }
}

impl Roster {
    /// Returns the highest number that a vault has had. Each admitted vault took the next number,
    /// and is either a member or has departed.
    pub(crate) fn last_node(&self) -> u64 {
        let departed = self
            .departed
            .iter()
            .filter(|member| member.kind == Kind::Vault);
        (self.all(Kind::Vault).count() + departed.count()) as u64
    }
}
