//! Handles the calls that read and change a jurisdiction's register of authorities and its policy.
//! A change to either is proposed by one person and confirmed by another.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, ChangePolicy};
use bailiwick_api::register::{
    ChangeByPasskey, ChangeConfirmed, ChangeProposed, ConfirmChange, HandInChange, ProposeChange,
    ReadRegister, RegisterPage, RegisteredAuthority, WaitingChange,
};
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::consent::ChangeStep;
use bailiwick_envelope::proposal::PolicyTerms;
use bailiwick_shard::rejection::ChangeRejection;
use bailiwick_shard::{
    AuthorityRow, CONFIRM_WITHIN, ChangeRow, CommandBody, Outcome, Proof, query,
};
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::{CommandKey, Digest, Identity, RejectionCode, Timestamp};

use super::signers::as_person;
use crate::Vault;
use crate::proposals::{CallContext, shard_rejection, unexpected_outcome};

/// The maximum number of authorities on a page.
const PAGE: usize = 256;
/// The size of the entries at which a page ends. An authority takes up to 64 KiB, the waiting
/// changes take up to 2 MiB, and a message is limited to 4 MiB.
const PAGE_BYTES: usize = 1 << 20;

impl Vault {
    /// Sets a jurisdiction's first policy. A policy without terms is proposed as the older
    /// `SetPolicy` command, which every build can apply. This vault then checks that it is the
    /// first policy, because replicas do so only with `Feature::SignedCommands`.
    pub(crate) async fn change_policy(
        &self,
        call: &CallContext<'_>,
        message: ChangePolicy,
    ) -> Result<Accepted, Refusal> {
        let shard = message.shard;
        let policy = message.policy;
        let digest = policy.digest;
        let version = policy.version;
        let body = if policy.terms == PolicyTerms::default() {
            let (known, certified) = self
                .query(shard, |store| {
                    let info = query::shard_info(store)?;
                    let certified = !query::certificates(store)?.is_empty();
                    Ok((info.and_then(|info| info.policy), certified))
                })
                .await?;
            if certified && known != Some((digest, version)) {
                return Err(shard_rejection(&ChangeRejection::TwoPersons.into()));
            }

            CommandBody::SetPolicy { digest, version }
        } else {
            CommandBody::StatePolicy(policy)
        };

        self.propose(call, shard, body).await?;
        Ok(Accepted)
    }

    pub(crate) async fn propose_change(
        &self,
        call: &CallContext<'_>,
        message: ProposeChange,
        proof: Option<Proof>,
    ) -> Result<ChangeProposed, Refusal> {
        let body = CommandBody::propose_change(message.change).with_proof(proof);
        match self.propose(call, message.shard, body).await? {
            Outcome::ChangeProposed {
                change,
                confirm_before,
            } => Ok(ChangeProposed {
                change,
                confirm_before,
            }),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    pub(crate) async fn confirm_change(
        &self,
        call: &CallContext<'_>,
        message: ConfirmChange,
        proof: Option<Proof>,
    ) -> Result<ChangeConfirmed, Refusal> {
        let change = message.change;
        let body = CommandBody::ConfirmChange { change }.with_proof(proof);
        match self.propose(call, message.shard, body).await? {
            Outcome::ChangeConfirmed { takes_effect_at } => Ok(ChangeConfirmed { takes_effect_at }),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Accepts a signed proposal or confirmation of a change to the policy or register, which an
    /// intake desk forwards. It is attributed to the signer, not the desk. The signer must be on
    /// the rights panel, because a shard knows no other person's key.
    pub(crate) async fn hand_in_change(
        &self,
        call: &CallContext<'_>,
        message: HandInChange,
    ) -> Result<Timestamp, Refusal> {
        let shard = message.shard;
        let change = message.change;
        let consent = message.consent;
        self.check_enrolled(call.peer, shard).await?;

        let named = self
            .panel_member(shard, consent.key)
            .await?
            .ok_or_else(|| {
                invalid_consent(
                    RejectionCode::ChangePerson,
                    "the signer is not a member of the rights panel",
                )
            })?;

        if consent.jurisdiction != shard.jurisdiction || consent.verify().is_err() {
            return Err(invalid_consent(
                RejectionCode::ChangeSignature,
                "the signature does not match the key that it names",
            ));
        }

        let now = clock::now();
        if consent.at > now.plus(HEADER_CLOCK_SKEW) || consent.at.plus(CONFIRM_WITHIN) < now {
            return Err(invalid_consent(
                RejectionCode::ChangeTime,
                "dated in the future, or expired: sign again",
            ));
        }

        let peer = &as_person(call.peer, named);
        let call = &CallContext { peer, ..*call };
        let key = CommandKey([0; 16]);
        let proof = Some(Proof::Consent(consent));

        match (consent.step, change) {
            (ChangeStep::Propose, Some(change)) if change.id() == consent.change => {
                let proposal = ProposeChange { key, shard, change };
                Ok(self
                    .propose_change(call, proposal, proof)
                    .await?
                    .confirm_before)
            }
            (ChangeStep::Confirm, None) => {
                let change = consent.change;
                let confirmation = ConfirmChange { key, shard, change };
                Ok(self
                    .confirm_change(call, confirmation, proof)
                    .await?
                    .takes_effect_at)
            }
            _ => Err(invalid_consent(
                RejectionCode::ChangeOther,
                "the signature is for another step or change",
            )),
        }
    }

    /// Accepts a change of the register that is signed with a passkey. The replicas verify the
    /// signature, and find out who made it.
    pub(crate) async fn change_by_passkey(
        &self,
        call: &CallContext<'_>,
        message: ChangeByPasskey,
    ) -> Result<Timestamp, Refusal> {
        self.check_enrolled(call.peer, message.shard).await?;
        let body = CommandBody::ChangeByPasskey {
            change: message.change.map(Box::new),
            consent: Box::new(message.consent),
        };
        match self.propose(call, message.shard, body).await? {
            Outcome::ChangeProposed { confirm_before, .. } => Ok(confirm_before),
            Outcome::ChangeConfirmed { takes_effect_at } => Ok(takes_effect_at),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    pub(crate) async fn read_register(
        &self,
        peer: &Identity,
        read: ReadRegister,
    ) -> Result<RegisterPage, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        self.query(read.shard, move |store| {
            let info = query::shard_info(store)?;
            let (rows, more) = query::authorities(store, read.after.as_ref(), PAGE)?;
            let count = rows.len();
            let mut bytes = 0;
            let authorities: Vec<_> = rows
                .into_iter()
                .map(registered_authority)
                .take_while(|authority| {
                    bytes += authority.entry.len();
                    bytes <= PAGE_BYTES
                })
                .collect();

            let terms = query::policy(store)?
                .map(|policy| policy.terms)
                .unwrap_or_default();
            Ok(RegisterPage {
                policy: info.and_then(|info| info.policy),
                terms,
                changes: query::changes(store)?
                    .into_iter()
                    .map(|(id, row)| waiting_change(id, row))
                    .collect(),
                more: more || authorities.len() < count,
                authorities,
            })
        })
        .await
    }
}

fn waiting_change(id: Digest, row: ChangeRow) -> WaitingChange {
    WaitingChange {
        id,
        due_at: row.due_at(),
        change: row.change,
        proposed_by: row.proposed_by,
        proposed_at: row.proposed_at,
        confirmed_by: row.confirmed.map(|confirmation| confirmation.by),
    }
}

fn registered_authority(row: AuthorityRow) -> RegisteredAuthority {
    RegisteredAuthority {
        entry: row.entry.to_bytes().into(),
        callback: row.callback,
        proposed_by: row.proposed_by,
        confirmed_by: row.confirmed_by,
        since: row.since,
    }
}

fn invalid_consent(code: RejectionCode, reason: &str) -> Refusal {
    Refusal::Rejected {
        code,
        message: format!("signed: {reason}"),
    }
}
