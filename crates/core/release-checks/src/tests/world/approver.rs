//! Simulates an honest approver in tests: it makes the checks of a release, logs its intent, and
//! checks again before computing shares.

use std::time::Duration;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::DisclosureRequest;

use super::{Case, SecondVoter, World, name};
use crate::checks::{
    ConfirmedSelection, FoldedCheckpoint, IndexVerifier, LabelVerifier, ListComparison,
    ListedRecords, LoggedRequest, NotFrozen, OmittedRecord, OwnReviewerApproved, PolicyPassed,
    QuorumCertificate, ReleaseLogged, SignedRetractions, TouchedPartitions, VerifiedLabels,
    VerifiedSelection, VoterAnswer,
};
use crate::evidence::EvidencePage;
use crate::refusal::ReleaseRefusal;
use crate::release::{ApprovableRelease, Checks, ReleaseOrder};
use crate::trust::Seat;

/// The number of records that a vault shows in each page.
const SHOWN_RECORDS: usize = 2;

impl World {
    pub(crate) fn logged_request(
        &self,
        checkpoint: impl Into<FoldedCheckpoint>,
        request: &DisclosureRequest,
    ) -> Result<LoggedRequest, ReleaseRefusal> {
        let bytes = request.to_bytes();
        let checkpoint = checkpoint.into();
        let logged =
            LoggedRequest::verify(&bytes, &checkpoint, &self.follower, &self.trust, self.now)?;
        Ok(logged)
    }

    pub(crate) fn verify_quorum(
        &self,
        checkpoint: impl Into<FoldedCheckpoint>,
        case: &Case,
    ) -> Result<QuorumCertificate, ReleaseRefusal> {
        let checkpoint = checkpoint.into();
        let request = self.logged_request(checkpoint, &case.request)?;
        let certificates = std::slice::from_ref(&self.certificate);
        let quorum = QuorumCertificate::verify(
            &checkpoint,
            &self.follower,
            &request,
            case.selection.id(),
            (certificates, &Default::default(), &Default::default()),
            &self.trust,
            self.now,
        )?;
        Ok(quorum)
    }

    /// Verifies every label of the case's selection.
    pub(crate) fn verify_labels(
        &self,
        case: &Case,
        checkpoint: &FoldedCheckpoint,
        request: &LoggedRequest,
        quorum: &QuorumCertificate,
    ) -> Result<VerifiedLabels, ReleaseRefusal> {
        let trust = &self.trust;
        let follower = &self.follower;
        let now = self.now;
        let touched = TouchedPartitions::verify(checkpoint, follower, request)?;
        let dated = (now, follower.key_lifecycle().kept_periods(now));
        let mut verifier = LabelVerifier::new(request, quorum, &touched, trust, dated)?
            .with_doubtful(self.doubtful.clone());
        for page in &case.pages {
            match &case.part {
                Some((partition, part)) => verifier.part_page(*partition, part, page)?,
                None => verifier.verify_page(page)?,
            }
        }
        let retractions = SignedRetractions::verify(self.retractions.clone(), trust);
        Ok(verifier.finish()?.with_retractions(retractions))
    }

    /// Returns the logged selection, for comparison with another vault's list.
    pub(crate) fn listed_records(&mut self, case: &Case) -> ListedRecords {
        let checkpoint = self.folded_checkpoint();
        let request = self.logged_request(checkpoint, &case.request).unwrap();
        let quorum = self.verify_quorum(checkpoint, case).unwrap();
        let labels = self
            .verify_labels(case, &checkpoint, &request, &quorum)
            .unwrap();
        let trust = &self.trust;
        let follower = &self.follower;
        let policies = &self.policies;
        let listed = ListedRecords::new((&labels, 0), &request, follower, trust, policies);
        listed.unwrap()
    }

    /// Reads the second vault's list to its end, and returns a record that the logged selection
    /// lacks.
    fn find_omitted_record(&self, mut listed: ListedRecords) -> Option<OmittedRecord> {
        let page = self.second_vault_page.as_ref()?;
        loop {
            let records = page.records.iter().skip(listed.next_index() as usize);
            let page = EvidencePage {
                records: records.take(SHOWN_RECORDS).cloned().collect(),
                ..page.clone()
            };
            match listed.compare(Some(&page), Duration::ZERO) {
                ListComparison::Unfinished => {}
                ListComparison::Omitted(record) => return Some(record),
                ListComparison::Complete | ListComparison::TimedOut => return None,
            }
        }
    }

    /// Runs steps 1 to 7 of a release as an honest approver does, before others have cosigned the
    /// leaves.
    pub(crate) fn run_checks(&mut self, case: &Case, seat: Seat) -> Result<Checks, ReleaseRefusal> {
        let checkpoint = self.folded_checkpoint();
        let request = self.logged_request(checkpoint, &case.request)?;
        let quorum = self.verify_quorum(checkpoint, case)?;
        let not_frozen = NotFrozen::verify(&checkpoint, &self.follower)?;
        let own_reviewer = OwnReviewerApproved::verify(&quorum, seat)?;
        let (subjects, known_case) = self.assemble_case(case, seat)?;
        let policies = &self.policies;
        let trust = &self.trust;

        let follower = &self.follower;
        let now = self.now;
        let policy = PolicyPassed::verify(
            policies,
            trust,
            follower,
            &request,
            &quorum,
            &known_case,
            now,
        )?;

        let labels = self.verify_labels(case, &checkpoint, &request, &quorum)?;
        let leader = name("vault-1");
        let omitted = ListedRecords::new((&labels, 0), &request, follower, trust, policies)
            .and_then(|listed| self.find_omitted_record(listed));
        let answers = self.voter_answers(&labels, omitted);
        let confirmed = ConfirmedSelection::verify(&labels, &answers, &leader, trust)?;
        let own_sources = (trust, policies);
        let mut indexed =
            IndexVerifier::new((&checkpoint, follower), &request, &labels, own_sources, now)?;

        while !indexed.next_subjects().is_empty() {
            indexed.verify_page(&self.indexed)?;
        }

        while !indexed.next_retracted().is_empty() {
            indexed.verify_retracted(&self.find(&case.request).pages[0], trust)?;
        }

        let compared = (&confirmed, &indexed.finish()?);
        let selection =
            VerifiedSelection::verify(&checkpoint, follower, &request, &labels, compared)?;
        Ok(Checks {
            checkpoint,
            request,
            quorum,
            not_frozen,
            own_reviewer,
            subjects,
            policy,
            selection,
            labels,
        })
    }

    /// Returns each vault's answer about its frozen selection, with any omitted record that the
    /// second vault shows.
    pub(crate) fn voter_answers(
        &self,
        labels: &VerifiedLabels,
        omitted: Option<OmittedRecord>,
    ) -> Vec<VoterAnswer> {
        let mut answers = Vec::new();
        for (partition, logged) in labels.parts().iter().copied() {
            let mut say = |voter, selection| {
                answers.push(VoterAnswer {
                    voter: name(voter),
                    partition,
                    selection,
                    omitted: omitted.filter(|_| selection != logged),
                });
            };
            say("vault-1", logged);

            match self.second_voter {
                SecondVoter::Agrees => say("vault-2", logged),
                SecondVoter::Found(other) => say("vault-2", other),
                SecondVoter::Outvoted(other) => {
                    say("vault-2", other);
                    say("vault-3", logged);
                }
                SecondVoter::Silent => {}
            }
        }

        answers
    }

    pub(crate) fn approvable(
        &mut self,
        case: &Case,
        seat: Seat,
    ) -> Result<ApprovableRelease, ReleaseRefusal> {
        let checks = self.run_checks(case, seat)?;
        ApprovableRelease::new(checks, &self.member(seat).keys)
    }

    /// Logs the intent, repeats the final checks, and returns the release order.
    pub(crate) fn release_order(
        &mut self,
        approvable: ApprovableRelease,
    ) -> Result<ReleaseOrder, ReleaseRefusal> {
        self.log_leaf(LeafContent::Release(*approvable.intent()));
        let logged = self.release_logged(&approvable)?;
        Ok(ReleaseOrder::new(approvable, logged)?)
    }

    pub(crate) fn release_logged(
        &mut self,
        approvable: &ApprovableRelease,
    ) -> Result<ReleaseLogged, ReleaseRefusal> {
        let later = self.checkpoint();
        let follower = &self.follower;
        let trust = &self.trust;
        Ok(ReleaseLogged::verify(
            approvable, &later, follower, trust, self.now,
        )?)
    }

    /// Returns an approver's refusal to release this case, from whichever check fails.
    pub(crate) fn release_refusal(&mut self, case: &Case, seat: Seat) -> ReleaseRefusal {
        self.approvable(case, seat).expect_err("a refusal")
    }
}
