//! Keeps a jurisdiction's calls within the regions of the vaults that the caller's trust file lists
//! for it.
//!
//! Any vault can describe the cluster falsely, or name a false leader. A client therefore goes by
//! certificates: it calls a listed vault, or one whose region is that of a listed vault. The second
//! rule lets a replacement serve before every trust file has it.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::{Identity, Jurisdiction, Name, Region};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{CONNECT, Cluster, SendError, decode_reply, encode_request};
#[cfg(feature = "full")]
use crate::TrustFile;
use crate::calls::Call;
use crate::lock;

/// The vaults that a trust file lists for one jurisdiction.
pub(super) struct Voters {
    names: BTreeSet<Name>,
    /// The regions that their certificates have shown so far.
    regions: BTreeSet<Region>,
}

impl Voters {
    /// Returns whether a vault may be called, and remembers its region if it is listed.
    fn admit(&mut self, vault: &Identity) -> bool {
        let region = vault.region.as_ref();
        if self.names.is_empty() || region.is_some_and(|region| self.regions.contains(region)) {
            return true;
        }
        let is_listed = self.names.contains(&vault.id);
        if is_listed {
            self.regions.extend(region.cloned());
        }
        is_listed
    }
}

impl Cluster {
    /// Makes this client and its clones send each jurisdiction's calls only to the regions of its
    /// `voters` in the trust file. A jurisdiction without voters is not limited.
    #[cfg(feature = "full")]
    pub fn trust_voters(&self, trust: &TrustFile) {
        for section in &trust.jurisdictions {
            let names = section.voters.iter().map(|voter| voter.name.clone());
            self.set_voters(section.jurisdiction, names.collect());
        }
    }

    /// Works like [`Cluster::trust_voters`], for one jurisdiction.
    #[doc(hidden)]
    pub fn set_voters(&self, jurisdiction: Jurisdiction, names: BTreeSet<Name>) {
        let regions = BTreeSet::new();
        lock(&self.inner.voters).insert(jurisdiction, Voters { names, regions });
    }

    /// Works like [`Cluster::send_to_node_within`], but only if that vault may get the calls of all
    /// these jurisdictions.
    #[doc(hidden)]
    pub async fn send_to_member_of<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        jurisdictions: &[Jurisdiction],
        address: &str,
        call: Call<Request, Reply>,
        request: &Request,
        deadline: Duration,
    ) -> Result<Reply, SendError> {
        let procedure = call.procedure();
        let payload = encode_request(procedure, request).map_err(SendError::Failed)?;
        self.call_once(jurisdictions, address, procedure, payload, deadline)
            .await
            .map_err(|error| error.into_failure(procedure, address))
            .and_then(|(_, reply)| decode_reply(procedure, &reply))
            .map_err(SendError::new)
    }

    /// Makes a call to every vault, and returns whether one whose certificate has one of these
    /// names gives a reply that `is_wanted` accepts.
    #[cfg(feature = "full")]
    #[doc(hidden)]
    pub async fn any_voter_replies<Reply: DeserializeOwned>(
        &self,
        voters: &BTreeSet<Name>,
        call: Call<(), Reply>,
        is_wanted: impl Fn(Reply) -> bool,
    ) -> bool {
        let addresses = self.addresses();
        let procedure = call.procedure();
        let mut asked = FuturesUnordered::new();
        for address in &addresses {
            asked.push(self.call_once(&[], address, procedure, bytes::Bytes::new(), CONNECT));
        }
        while let Some(answer) = asked.next().await {
            if let Ok((vault, reply)) = answer
                && voters.contains(&vault)
                && decode_reply(procedure, &reply).is_ok_and(&is_wanted)
            {
                return true;
            }
        }
        false
    }

    /// Returns whether a vault may get a jurisdiction's calls. If it is not listed, this connects
    /// to the other vaults to see their certificates.
    pub(super) async fn may_serve(
        &self,
        jurisdiction: Jurisdiction,
        vault: &Identity,
        deadline: Duration,
    ) -> bool {
        if self.admit(jurisdiction, vault) {
            return true;
        }

        let addresses = self.addresses();
        let mut connecting = FuturesUnordered::new();
        for address in &addresses {
            connecting.push(self.connect(address, deadline.min(CONNECT)));
        }

        while let Some(connected) = connecting.next().await {
            if connected.is_ok_and(|other| self.admit(jurisdiction, other.peer()))
                && self.admit(jurisdiction, vault)
            {
                return true;
            }
        }

        false
    }

    fn admit(&self, jurisdiction: Jurisdiction, vault: &Identity) -> bool {
        lock(&self.inner.voters)
            .get_mut(&jurisdiction)
            .is_none_or(|voters| voters.admit(vault))
    }
}
