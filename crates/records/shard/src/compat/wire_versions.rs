//! The version that every vault must support before a shard's command may be proposed.

use bailiwick_envelope::approval::DecisionSignature;
use bailiwick_envelope::assessment::ReviewQuorum;
use bailiwick_envelope::certificate::Period;
use bailiwick_envelope::ending::EndingKind;
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::intake_note::IntakeNote;

use super::Feature;
use super::wire::CommandBody;
use crate::command_version::CommandVersion;
use crate::payloads::Entry;

impl CommandBody {
    /// Returns the version that introduced this command with this content.
    pub fn version(&self) -> CommandVersion {
        let feature = self
            .content_feature()
            .unwrap_or_else(|| self.variant_feature());
        match self {
            Self::Adopt(adopted) => feature.version().max(*adopted),
            _ => feature.version(),
        }
    }

    /// Returns the feature that the content needs, if earlier builds know the variant but cannot
    /// read this content, or treat it differently. The newest features come first.
    fn content_feature(&self) -> Option<Feature> {
        Some(match self {
            Self::NoteRequest(_, IntakeNote::FurtherPart) => Feature::OrdersCountedOnce,
            Self::ReportEndings { endings, .. } | Self::KeepEndings { endings, .. }
                if endings
                    .iter()
                    .any(|ending| matches!(ending.kind, EndingKind::KeptUntil(..))) =>
            {
                Feature::EarlierCustodies
            }
            _ if self.freezes_search() => Feature::PartitionedSearches,
            Self::CallForKeys(plan) if plan.periods.iter().any(Period::is_lasting) => {
                Feature::NumbersInUse
            }
            Self::StatePolicy(policy) if policy.terms.keeps_numbers_in_use() => {
                Feature::NumbersInUse
            }
            Self::ProposeChange(change) if matches!(&**change, Change::Policy(policy) if policy.terms.keeps_numbers_in_use()) => {
                Feature::NumbersInUse
            }
            Self::StateCase { statement }
            | Self::Vouch { statement }
            | Self::StateByPasskey { statement, .. }
                if statement.what == Stated::MailboxChecked =>
            {
                Feature::MailboxChecks
            }
            _ if self.has_newer_passkey() => Feature::NewerPasskeys,
            Self::StateCase { statement }
            | Self::Vouch { statement }
            | Self::StateByPasskey { statement, .. }
                if statement.what == Stated::Transcribed =>
            {
                Feature::Transcriptions
            }
            Self::Assess { assessment, .. } | Self::RefuseRequest { assessment }
                if assessment.notice != NoticeTerms::default() =>
            {
                Feature::NoticeTerms
            }
            Self::Enter(Entry::Correction(_)) => Feature::Corrections,
            Self::RecordErasure {
                step: ErasureStep::Kept(_),
            } => Feature::Capsules,
            Self::Assess { assessment, .. } if assessment.quorum != ReviewQuorum::default() => {
                Feature::ReviewQuorums
            }
            Self::DecideHold { decision } if decision.statement.action == HoldAction::Refuse => {
                Feature::Refusals
            }
            Self::StateCase { statement } if statement.what == Stated::NoticeSettled => {
                Feature::LateNotices
            }
            _ => return None,
        })
    }

    /// Returns the feature that introduced the variant. The match lists every variant, so that a
    /// new one does not compile until it has a feature.
    fn variant_feature(&self) -> Feature {
        match self {
            Self::Unused14(none)
            | Self::Unused27(none)
            | Self::Unused28(none)
            | Self::Unused39(none)
            | Self::Unused43(none) => match *none {},
            Self::Genesis { .. }
            | Self::EnrolEdge { .. }
            | Self::RevokeEdge { .. }
            | Self::EnrolRecipient { .. }
            | Self::RevokeRecipient { .. }
            | Self::EnrolIntake { .. }
            | Self::RevokeIntake { .. }
            | Self::SetPolicy { .. }
            | Self::CallForKeys(_)
            | Self::OfferKeys { .. }
            | Self::SignCertificate { .. }
            | Self::OpenSession { .. }
            | Self::AcknowledgeSession { .. }
            | Self::AppendBlock { .. }
            | Self::Decide { .. }
            | Self::RecordRelease { .. }
            | Self::RefuseRelease { .. }
            | Self::RecallRequest { .. }
            | Self::RecordDelivery { .. }
            | Self::Freeze { .. }
            | Self::Unfreeze
            | Self::SetPartitions { .. }
            | Self::MirrorHome(_)
            | Self::InstallCertificate { .. }
            | Self::FreezePart { .. }
            | Self::RecordRoots { .. } => Feature::Basics,
            Self::Assess { .. }
            | Self::StateCase { .. }
            | Self::DecidePanel { .. }
            | Self::PassTime
            | Self::EnrolPanel { .. }
            | Self::RevokePanel { .. }
            | Self::BeginAnew { .. }
            | Self::SignContinuation { .. }
            | Self::ProposeChange(_)
            | Self::ConfirmChange { .. }
            | Self::StatePolicy(_)
            | Self::Settle
            | Self::DecideHold { .. }
            | Self::LinkHold { .. }
            | Self::CancelHold { .. }
            | Self::EraseSubject { .. } => Feature::Casework,
            Self::Enter(_) => Feature::Entries,
            Self::RefuseRequest { .. } | Self::RecordRefusal { .. } => Feature::Refusals,
            Self::KeepRecords { .. } | Self::AllowDeletion { .. } => Feature::PartitionedRetention,
            Self::OpenReportPeriod => Feature::Reports,
            Self::ClosePeriod { .. } | Self::RecordErasure { .. } | Self::ShredPeriod { .. } => {
                Feature::KeyErasure
            }
            Self::ChangeRoster(_) => Feature::RosterChanges,
            Self::EndPeriod { .. } => Feature::PartitionedPeriodEnds,
            Self::Vouch { .. } => Feature::Vouching,
            Self::SweepAndLog | Self::CountBlocks => Feature::LoggedCounts,
            Self::Adopt(_) => Feature::Adoption,
            Self::FreezeLivePart { .. } => Feature::SpentPeriods,
            Self::IndexPeriods => Feature::PeriodIndexes,
            Self::AppendRecords { .. } => Feature::ContentTags,
            Self::Forget => Feature::CaseDeletion,
            Self::Pad { .. } => Feature::Padding,
            Self::LogLookup { .. } => Feature::LoggedLookups,
            Self::LogAnswer { .. } => Feature::LoggedAnswers,
            Self::DecideByPasskey { .. } | Self::LookAgain(_) => Feature::PasskeyDecisions,
            Self::ProposeSeals(_) => Feature::Seals,
            Self::EnterWithFiles(_) => Feature::OrderFiles,
            Self::LogLookups { .. } => Feature::CombinedLookups,
            Self::EnrolPanelPasskey { .. }
            | Self::DecidePanelByPasskey { .. }
            | Self::StateByPasskey { .. } => Feature::PasskeyStatements,
            Self::AppendSearchable { .. } | Self::EnterSearch(_) => Feature::Searches,
            Self::KeepFilePart { .. } => Feature::FileParts,
            Self::AppendNumbers { .. } | Self::EndNumbers { .. } => Feature::NumberStates,
            Self::PublishSigners(_) | Self::Signed { .. } | Self::ConsentToDeletion => {
                Feature::SignedCommands
            }
            Self::DeleteAccount { .. } | Self::PurgeErased => Feature::Tombstones,
            Self::CopyRosterUpdate(_) => Feature::CopiedRosterUpdates,
            Self::ProveHome(_) => Feature::HomeProofs,
            Self::DecideHoldByPasskey(_) | Self::ChangeByPasskey { .. } => Feature::OfficePasskeys,
            Self::AppendRanked { .. }
            | Self::ReportEndings { .. }
            | Self::DeleteAccountAt { .. } => Feature::OrderedEvents,
            Self::KeepEndings { .. } | Self::AcceptEndings(_) | Self::ConfirmEndings => {
                Feature::UnconfirmedEndings
            }
            Self::FreezeExtendedPart { .. } => Feature::DoubtfulRecords,
            Self::AppendBlocks(_) => Feature::BlockLists,
            Self::DeclareTheft(_) => Feature::DeclaredThefts,
            Self::ReserveKeys(_) | Self::CallWithReserves(..) => Feature::KeyReserves,
            Self::Grow { .. } | Self::CopyLayout(_) => Feature::Growth,
            Self::EnterExtended(_) | Self::NoteRequest(..) | Self::PublishExtendedSigners(_) => {
                Feature::Extensions
            }
            Self::RecordLoss { .. } => Feature::Losses,
            Self::EndOrder(_) => Feature::OrderEndings,
            Self::DeclareLoss(_) => Feature::DeclaredLosses,
            Self::Residency(_) => Feature::Residency,
            Self::Retraction(_) => Feature::Retractions,
            Self::EnterRetraction(..) => Feature::RetractionSizes,
            Self::KeepObjection { .. } => Feature::SealedObjections,
        }
    }

    /// Returns whether the command has a passkey's signature that builds without
    /// [`Feature::NewerPasskeys`] reject.
    pub(crate) fn has_newer_passkey(&self) -> bool {
        let signature = match self {
            Self::DecideByPasskey { approval } => &approval.signature,
            Self::DecidePanelByPasskey { decision } => &decision.signature,
            Self::StateByPasskey { statement, .. } => &statement.signature,
            Self::LookAgain(look) => &look.signature,
            _ => return false,
        };
        matches!(signature, DecisionSignature::Passkey(assertion) if assertion.needs_version_15())
    }
}
