//! Rejections of commands that lack the signatures or the consent that they need.

use bailiwick_types::{Name, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::command_version::CommandVersion;

reasons! {
    /// The reason that a command is rejected for lack of authority.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum SignerRejection {
        /// The jurisdiction has a root, and the command is not signed.
        #[error(
            "this needs the signature of {signer}: set `signing_key` in the profile or \
             configuration to a key that the approvers' trust files list"
        )]
        Unsigned { signer: String } => SignatureNeeded,
        /// The root does not give the key a right that the command needs.
        #[error(
            "the signing key is not that of {signer}: a quorum of each committee must list it in \
             their trust files, and a service must also be enrolled"
        )]
        Unknown { signer: String } => SignerUnknown,
        /// The signature does not verify.
        #[error("the signature is not for this command in this log")]
        Invalid => SignatureInvalid,
        /// The signature is too old, or is dated in the future.
        #[error("the signature's time does not fit the log's time {stamp}: sign again")]
        Expired { stamp: Timestamp } => SignatureExpired,
        /// An earlier command carried the same signature.
        #[error("the signature has already been used: sign again")]
        Used => SignatureUsed,
        /// An approver's list of accepted signers is not signed by the slot's approver, is for
        /// another log, or is too long.
        #[error("{role} slot {slot} did not sign this roster for this log, or it is too long")]
        Roster { role: Role, slot: Slot } => SignersInvalid,
        /// An approver's list of accepted signers is older than the stored one, or is dated in the
        /// future.
        #[error("the roster is older than the approver's last one, or dated in the future")]
        RosterTime => SignersOutdated,
        /// The root does not allow this person and key to make this kind of statement.
        #[error(
            "{by} may not state {what} with this key: the approvers' trust files must list that \
             under `caseworkers`"
        )]
        Statement { by: Name, what: String } => CasePerson,
        /// A second look is signed by another person than the decision.
        #[error("only the person who made a decision can take it back or confirm it")]
        OtherReviewer => DecisionNotReviewer,
        /// A new key certificate keeps too few approvers of the previous one.
        #[error(
            "the new keys must keep {needed} {role} approvers of the previous key certificate, \
             but keep {kept}: replace approvers one at a time, and certify keys after each. \
             If the others are lost, see docs/operators/lost-quorum.md"
        )]
        Succession { role: Role, kept: u8, needed: u8 } => CertificateSuccession,
        /// Too few operators have signed the end of a freeze.
        #[error(
            "{signed} of {needed} operators have signed, so the freeze continues: another \
             operator must run the same command within three days"
        )]
        Unfreeze { signed: u8, needed: u8 } => ConsentNeeded,
        /// Fewer than two people have consented to a deletion.
        #[error(
            "{signed} of 2 operators have agreed to the deletion: each must run this command, \
             within three days of each other"
        )]
        Deletion { signed: u8 } => ConsentNeeded,
        /// The delay after the second consent to a deletion has not passed.
        #[error(
            "two operators have agreed, and the data can be deleted from {from}: run this command \
             again then, or unfreeze the jurisdiction to cancel the deletion"
        )]
        DeletionDelay { from: Timestamp } => ConsentNeeded,
        /// A jurisdiction that is not frozen cannot be deleted.
        #[error("the jurisdiction is not frozen")]
        NotFrozen => DeletionRefused,
        /// Holds or requests still need the jurisdiction's records.
        #[error(
            "the records are still needed (open holds: {holds}, open requests: {requests}): \
             these must end first"
        )]
        InUse { holds: u64, requests: u64 } => DeletionRefused,
        /// The leader proposed a command version that this build does not have.
        #[error("command version {0} is not known")]
        Version(CommandVersion) => Malformed,
        /// A further partition has not seen the signatures that end its freeze.
        #[error(
            "this partition has not seen enough operators' signatures since it was frozen: they \
             must unfreeze the jurisdiction again"
        )]
        UnprovenUnfreeze => SignatureNeeded,
        /// A partition has not seen the signatures behind a change of its retention.
        #[error(
            "this partition has not seen two people's signatures on this retention from a day \
             ago: if that does not change, propose the policy again with a higher version"
        )]
        UnprovenPolicy => SignatureNeeded,
    }
}
