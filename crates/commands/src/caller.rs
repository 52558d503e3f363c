//! Who runs a command: the profile, the cluster as it is reached with it, and where results go.

use std::path::Path;

use bailiwick_casework::profile::{Profile, ReviewerSection, recipient_key};
use bailiwick_client::Cluster;
use bailiwick_client::operator::Operator;
use bailiwick_client::recipient::Recipient;
use bailiwick_client::reviewer::Reviewer;
use bailiwick_service::failure::Failure;

use crate::connect;
use crate::output::Output;

/// What a command needs that calls a cluster.
pub struct Caller {
    /// Who it is, with their keys and files.
    pub profile: Profile,
    /// The cluster, as this profile reaches it.
    pub cluster: Cluster,
    /// Where results go, and in which form.
    pub output: Output,
}

impl Caller {
    /// This does not connect yet.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile's TLS files are invalid, or it has no seeds.
    pub fn new(profile: Profile, output: Output) -> Result<Self, Failure> {
        let cluster = connect::cluster(&profile)?;
        Ok(Self {
            profile,
            cluster,
            output,
        })
    }

    /// Whoever has this profile, with results for people.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile cannot be used.
    pub fn load(profile: &Path) -> Result<Self, Failure> {
        Self::new(Profile::load(profile)?, Output::default())
    }

    /// The cluster for an operator.
    pub fn operator(&self) -> Operator {
        Operator::new(self.cluster.clone())
    }

    /// The profile's reviewer, with their key.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile has no reviewer, or the key file is invalid.
    pub fn reviewer(&self) -> Result<(&ReviewerSection, Reviewer), Failure> {
        let (section, key) = self.profile.reviewer()?;
        let reviewer = Reviewer::new(self.cluster.clone(), section.role, section.slot, key);
        Ok((section, reviewer))
    }

    /// The profile's recipient, with its key.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile has no recipient or no trust file, or one is invalid.
    pub fn recipient(&self) -> Result<Recipient, Failure> {
        let (trust, key) = (self.profile.trust_file()?, recipient_key(&self.profile)?);
        Ok(Recipient::new(self.cluster.clone(), trust, key))
    }
}
