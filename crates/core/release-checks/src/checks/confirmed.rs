//! Part of step 6 of a release: other voters must have frozen the same list of records.
//!
//! Each replica finds a request's records in its own copy and freezes that list. An approver
//! follows only one voter's log, and that voter could omit records. The approver therefore asks
//! every other voter for its list over a separate connection (docs/decisions/0014).
//!
//! A voter that disagrees is asked to show a record that the logged list lacks. One such record
//! outweighs all voters together. Without one, more voters must agree than disagree. A single lying
//! voter can therefore neither omit a record nor block the release, and two liars lose against one
//! voter that shows what they omitted.

use std::collections::BTreeSet;

use bailiwick_types::{Name, RequestId, SelectionId};

use crate::checks::labels::VerifiedLabels;
use crate::checks::omitted::OmittedRecord;
use crate::trust::JurisdictionTrust;

/// The number of voters that must agree, if the trust file lists that many.
pub(super) const VOTERS: usize = 2;

/// A voting vault's selection for a request, as received directly from that vault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoterAnswer {
    /// The voter, as its certificate names it.
    pub voter: Name,
    /// The partition that the voter was asked about.
    pub partition: u16,
    /// The id of the selection that the vault has fixed, or of this partition's part of it.
    pub selection: SelectionId,
    /// A record that the voter has shown and that the logged list lacks.
    pub omitted: Option<OmittedRecord>,
}

/// Proof that enough voting vaults have selected the same records for a request. Only
/// [`ConfirmedSelection::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct ConfirmedSelection {
    request: RequestId,
    parts: Vec<(u16, SelectionId)>,
}

/// The reason that a selection is not accepted as complete.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConfirmationRefusal {
    /// A voter has shown a genuine record that is in scope but missing from the logged list. The
    /// vault that logged the list has omitted or lost it. This is an alarm.
    #[error("voter {voter} shows a record of partition {partition} that the logged list lacks")]
    Omitted {
        /// The voter that has the record.
        voter: Name,
        /// The partition.
        partition: u16,
    },
    /// A voting vault has selected other records than the logged selection has, and the vaults that
    /// agree with the log are not in the majority. One vault is lying or has a damaged disk. This
    /// is an alarm.
    #[error(
        "voter {voter} has frozen a different list of partition {partition} than the logged one"
    )]
    Contradicted {
        /// The voter that disagrees.
        voter: Name,
        /// The partition.
        partition: u16,
    },
    /// Too few voters have answered.
    #[error(
        "only {confirmed} of {needed} voters have confirmed the frozen list of partition \
         {partition}"
    )]
    TooFew {
        /// The partition.
        partition: u16,
        /// The number of voters that agree.
        confirmed: usize,
        /// The number that must agree.
        needed: usize,
    },
}

impl ConfirmedSelection {
    /// Compares every part of a selection with the voters' answers. `leader` is the voter whose log
    /// the member follows, and that log counts as its answer.
    ///
    /// # Errors
    /// Returns [`ConfirmationRefusal`] with the partition, and the voter that disagrees if there is
    /// one.
    pub fn verify(
        labels: &VerifiedLabels,
        answers: &[VoterAnswer],
        leader: &Name,
        trust: &JurisdictionTrust,
    ) -> Result<Self, ConfirmationRefusal> {
        let is_trusted = |voter: &Name| {
            trust
                .voters()
                .iter()
                .any(|trusted| trusted.name() == voter.as_str())
        };
        for (partition, selection) in labels.parts() {
            let partition = *partition;
            let is_about_part =
                |answer: &&VoterAnswer| answer.partition == partition && is_trusted(&answer.voter);
            let answers = || answers.iter().filter(is_about_part);

            let is_omitted = |answer: &&VoterAnswer| {
                let record = answer.omitted.as_ref();
                record.is_some_and(|record| record.belongs_to(labels.request(), partition))
            };
            if let Some(answer) = answers().find(is_omitted) {
                let voter = answer.voter.clone();
                return Err(ConfirmationRefusal::Omitted { voter, partition });
            }

            let agrees = |answer: &&VoterAnswer| answer.selection == *selection;
            let (agreeing, disagreeing): (Vec<_>, Vec<_>) = answers().partition(agrees);
            let mut agreeing: BTreeSet<&Name> =
                agreeing.iter().map(|answer| &answer.voter).collect();
            if partition == 0 && is_trusted(leader) {
                agreeing.insert(leader);
            }

            // Count only voters that answered, because the trust file may list some that have left
            // the group.
            let disagreeing: BTreeSet<&Name> =
                disagreeing.iter().map(|answer| &answer.voter).collect();
            if let Some(voter) = disagreeing.first()
                && agreeing.len() <= disagreeing.len()
            {
                let voter = (*voter).clone();
                return Err(ConfirmationRefusal::Contradicted { voter, partition });
            }

            let needed = VOTERS.min(trust.voters().len());
            if agreeing.len() < needed {
                let confirmed = agreeing.len();
                return Err(ConfirmationRefusal::TooFew {
                    partition,
                    confirmed,
                    needed,
                });
            }
        }

        Ok(Self {
            request: labels.request(),
            parts: labels.parts().to_vec(),
        })
    }

    /// Returns whether `labels` belongs to the request, and to the selections of each partition,
    /// that the vaults confirmed.
    pub(crate) fn matches_labels(&self, labels: &VerifiedLabels) -> bool {
        self.request == labels.request() && self.parts == labels.parts()
    }
}
