//! Holds the state of a running service, which is replaced as a whole when its trust file changes.
//!
//! Each call works with one state from start to finish, so it never sees parts of two trust files.

use std::sync::Arc;

use bailiwick_api::services::JurisdictionReport;
use bailiwick_envelope::key_check::KeyCheck;
use bailiwick_types::{Jurisdiction, Name};
use futures::future::BoxFuture;
use tokio::sync::watch;

use crate::health::{Health, ServiceKind};
use crate::reporting::{Reporting, TrustComparison};

/// The current state of a service, through which health checks and reports reach it.
pub struct Current<T> {
    state: watch::Sender<Arc<T>>,
    name: Name,
    listen: Option<String>,
    trust_comparison: TrustComparison,
}

impl<T: Reporting> Current<T> {
    /// Starts with the state `first`. Later states must have the same name and address, and a clone
    /// of its [`TrustComparison`].
    pub fn new(first: Arc<T>) -> Arc<Self> {
        Arc::new(Self {
            name: first.name().clone(),
            listen: first.listen().map(str::to_owned),
            trust_comparison: first.trust_comparison().clone(),
            state: watch::Sender::new(first),
        })
    }

    /// Returns the current state.
    pub fn get(&self) -> Arc<T> {
        self.state.borrow().clone()
    }

    /// Makes `next` the current state, and returns the previous one.
    pub fn replace(&self, next: Arc<T>) -> Arc<T> {
        self.state.send_replace(next)
    }
}

impl<T: Reporting> Health for Current<T> {
    fn kind(&self) -> ServiceKind {
        self.get().kind()
    }

    fn name(&self) -> &Name {
        &self.name
    }

    fn listen(&self) -> Option<&str> {
        self.listen.as_deref()
    }

    fn missing(&self) -> Vec<String> {
        self.get().missing()
    }

    fn serves_in_part(&self) -> bool {
        self.get().serves_in_part()
    }

    fn degraded(&self) -> Vec<String> {
        self.get().degraded()
    }

    fn before_scrape(&self) {
        self.get().before_scrape();
    }
}

impl<T: Reporting> Reporting for Current<T> {
    fn jurisdictions(&self) -> Vec<JurisdictionReport> {
        self.get().jurisdictions()
    }

    fn trust_comparison(&self) -> &TrustComparison {
        &self.trust_comparison
    }

    fn warnings(&self) -> Vec<String> {
        self.get().warnings()
    }

    fn key_checks<'a>(&'a self, reports: &'a [JurisdictionReport]) -> BoxFuture<'a, Vec<KeyCheck>> {
        Box::pin(async move { self.get().key_checks(reports).await })
    }

    fn certificate_added(self: Arc<Self>, jurisdiction: Jurisdiction) {
        self.get().certificate_added(jurisdiction);
    }
}
