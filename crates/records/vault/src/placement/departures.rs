//! Confirms that a group has left a region, or was deleted, before that region's backups and
//! snapshots of it are deleted. The directory's word is not enough, and its list of vaults may be
//! false too.
//!
//! A replica gives up a region only on an operator's command, and is itself deleted only with two
//! operators' consent or once others have its data. The files therefore stay while any replica
//! admits the region.

use std::collections::BTreeMap;

use bailiwick_api::Refusal;
use bailiwick_client::cluster::CallFailure;
use bailiwick_shard::ResidencyStatus;
use bailiwick_topology::ClusterView;
use bailiwick_types::{Region, ShardId};
use futures::future::join_all;

use crate::Vault;
use crate::calls::READ_RESIDENCY;

/// The number of seeds in this vault's region that may be silent. One may have been replaced since
/// this vault read its configuration.
const SILENT_NEIGHBOURS: usize = 1;

/// A vault's answer to the question whether a group has left a region.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Answer {
    Agrees,
    Objects,
    Silent,
}

impl Answer {
    fn new(reply: Result<ResidencyStatus, Refusal>, region: &Region) -> Self {
        match reply {
            Ok(ResidencyStatus {
                has_keys: true,
                row,
            }) if row
                .as_ref()
                .is_none_or(|row| row.admitted().contains(region)) =>
            {
                Self::Objects
            }
            Ok(_) | Err(Refusal::NoSuchShard(_)) => Self::Agrees,
            Err(_) => Self::Silent,
        }
    }
}

/// Returns whether the other vaults' answers, each with whether it is a neighbour's, allow the
/// deletion.
fn is_confirmed(answers: &[(bool, Answer)]) -> bool {
    let silent = answers
        .iter()
        .filter(|answer| **answer == (true, Answer::Silent));
    silent.count() <= SILENT_NEIGHBOURS
        && answers.iter().all(|(_, answer)| *answer != Answer::Objects)
}

impl Vault {
    /// Asks this vault, its seeds and the directory's vaults whether a group has left a region.
    pub(crate) async fn has_left(
        &self,
        view: &ClusterView,
        shard: ShardId,
        region: &Region,
    ) -> bool {
        if Answer::new(self.read_residency(shard).await, region) != Answer::Agrees {
            return false;
        }

        let mut vaults = BTreeMap::new();
        for node in &view.nodes {
            vaults.insert(node.address.clone(), false);
        }

        for seed in &self.config.seeds {
            vaults.insert(seed.address.clone(), seed.region == self.config.region);
        }

        let asked = vaults
            .into_iter()
            .map(|(address, is_neighbour)| async move {
                let reply = self
                    .peers
                    .send_to_node(&address, READ_RESIDENCY, &shard)
                    .await
                    .map_err(|error| match CallFailure::from(error) {
                        CallFailure::Refused(refusal) => refusal,
                        _ => Refusal::Unavailable,
                    });
                (is_neighbour, Answer::new(reply, region))
            });
        is_confirmed(&join_all(asked).await)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::residency::Residency;
    use bailiwick_shard::ResidencyRow;

    use super::*;

    #[test]
    fn files_stay_while_a_replica_admits_their_region() -> anyhow::Result<()> {
        let eu: Region = "eu".parse()?;
        let us: Region = "us".parse()?;
        let replica = |region: &Region, leaving| {
            let row = Some(ResidencyRow {
                rules: Residency::new(vec![region.clone()], 3, false),
                leaving,
                revision: 0,
                waiting: None,
                is_inherited: false,
            });

            Answer::new(
                Ok(ResidencyStatus {
                    has_keys: true,
                    row,
                }),
                &eu,
            )
        };

        let moved = (false, replica(&us, Vec::new()));
        let gone = Refusal::NoSuchShard(ShardId::home("DE".parse()?));
        let gone = (true, Answer::new(Err(gone), &eu));
        let silent = (true, Answer::new(Err(Refusal::Unavailable), &eu));
        assert!(is_confirmed(&[moved, gone, gone, silent]));
        assert!(!is_confirmed(&[moved, gone, silent, silent]));

        for honest in [replica(&eu, Vec::new()), replica(&us, vec![eu.clone()])] {
            assert!(!is_confirmed(&[moved, moved, gone, (false, honest)]));
        }

        Ok(())
    }
}
