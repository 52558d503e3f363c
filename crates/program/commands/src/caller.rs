//! The context of a command that calls a cluster: the user's profile, the cluster client, and the
//! output settings.

use std::path::Path;

use bailiwick_casework::profile::{Profile, ReviewerSection, recipient_key};
use bailiwick_client::Cluster;
use bailiwick_client::operator::Operator;
use bailiwick_client::recipient::Recipient;
use bailiwick_client::reviewer::Reviewer;
use bailiwick_daemon::failure::Failure;

use crate::connect;
use crate::output::Output;

/// The context of a command that calls a cluster.
pub struct Caller {
    /// The user's identity, keys and files.
    pub profile: Profile,
    /// The cluster client, which authenticates with the profile's certificate.
    pub cluster: Cluster,
    /// The destination and format of the command's results.
    pub output: Output,
}

impl Caller {
    /// Creates a caller from a profile, without connecting to the cluster yet.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile's TLS files or trust file are invalid, or it has no
    /// seeds.
    pub fn new(profile: Profile, output: Output) -> Result<Self, Failure> {
        let cluster = connect::cluster(&profile)?;
        Ok(Self {
            profile,
            cluster,
            output,
        })
    }

    /// Creates a caller from a profile file, with human-readable output.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile cannot be used.
    pub fn load(profile: &Path) -> Result<Self, Failure> {
        Self::new(Profile::load(profile)?, Output::default())
    }

    /// Returns a client for operator calls.
    pub fn operator(&self) -> Operator {
        Operator::new(self.cluster.clone())
    }

    /// Returns the profile's reviewer settings, and a client that signs with the reviewer's key.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile has no reviewer, or the key file is invalid.
    pub fn reviewer(&self) -> Result<(&ReviewerSection, Reviewer), Failure> {
        let (section, key) = self.profile.reviewer()?;
        let reviewer = Reviewer::new(self.cluster.clone(), section.role, section.slot, key);
        Ok((section, reviewer))
    }

    /// Returns a client that acts as the profile's recipient, with the recipient's key.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the profile has no recipient or no trust file, or one is invalid.
    pub fn recipient(&self) -> Result<Recipient, Failure> {
        let trust = self.profile.trust_file()?;
        let key = recipient_key(&self.profile)?;
        Ok(Recipient::new(self.cluster.clone(), trust, key))
    }
}
