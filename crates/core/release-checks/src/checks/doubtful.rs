//! Part of step 7 of a release: decides which phone records end no number, so that a selection may
//! also carry the number before them (docs/explanation/cryptography.md section 15).
//!
//! The declared thefts are the vaults' word, and a second voter must have frozen the same
//! selection. The order's date is from the approver's own copy of the order.

use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::extensions::{CarryRules, RequestExtensions, RequestProperties};
use bailiwick_envelope::header::HeaderBody;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_types::SubjectPseudonym;

use crate::subjects::{SubjectRefusal, SubjectsConfirmed};

/// The grounds on which a record is doubtful. By default there are none.
#[derive(Clone, Debug, Default)]
pub struct DoubtfulRecords {
    thefts: Vec<DeclaredTheft>,
    rules: CarryRules,
}

impl DoubtfulRecords {
    /// Compares what intake states in a request's extensions with the order and its linking
    /// records.
    ///
    /// # Errors
    /// Returns [`SubjectRefusal`] if the carry rules have another date than the order, or if the
    /// request does not make reviewers answer for a record that came after the order.
    pub fn verify(
        subjects: &SubjectsConfirmed,
        request: &DisclosureRequest,
        shown: Option<&RequestExtensions>,
    ) -> Result<Self, SubjectRefusal> {
        let properties = RequestProperties::verify(request, shown);
        let has_findings = properties.is_ok_and(|properties| properties.has_findings);
        let rules = shown
            .map(RequestExtensions::carry_rules)
            .unwrap_or_default();

        let has_late_end = !rules.ended_late.is_empty();
        if has_late_end && subjects.issued_at().is_some_and(|at| at != rules.issued_at) {
            return Err(SubjectRefusal::OrderDate);
        }
        if !has_findings && (has_late_end || subjects.has_late_link()) {
            return Err(SubjectRefusal::FindingsNotStated);
        }

        Ok(Self {
            thefts: Vec::new(),
            rules,
        })
    }

    /// Adds the thefts that the vaults have shown.
    pub fn add_thefts(&mut self, thefts: Vec<DeclaredTheft>) {
        self.thefts.extend(thefts);
    }

    /// Returns whether a subject's records in this block are doubtful.
    pub(crate) fn includes(
        &self,
        subject: &SubjectPseudonym,
        session: &HeaderBody,
        block: &BatchManifest,
    ) -> bool {
        let cutoff = self.rules.cutoff(subject);
        cutoff.is_some_and(|cutoff| block.edge_time.seconds() > cutoff.seconds())
            || self
                .thefts
                .iter()
                .any(|theft| theft.may_mark_session(session))
    }
}
