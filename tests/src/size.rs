//! Makes a development cluster smaller, because every vault and every group costs processor time.

use bailiwick_devcluster::layout::Layout;
use toml::Value;

use crate::{files, rewrite};

/// The part of a development cluster that a story runs.
#[derive(Clone, Copy, Debug)]
pub enum Size {
    /// France, on three vaults.
    France,
    /// France and Germany, on three vaults.
    Europe,
    /// Three jurisdictions, on six vaults in two regions. Stories of residency or isolation need
    /// it.
    Full,
}

impl Size {
    /// Removes the other jurisdictions and vaults from a new cluster's layout and files.
    pub(crate) fn apply(self, layout: &mut Layout) -> anyhow::Result<()> {
        let served = match self {
            Self::France => 1,
            Self::Europe => 2,
            Self::Full => return Ok(()),
        };
        layout.keep_jurisdictions(served);

        let vaults = layout.vaults().count();
        let lists = [
            ("seeds", vaults),
            ("nodes", vaults),
            ("jurisdictions", served),
        ];
        for path in files(layout.root())? {
            if path.extension().is_none_or(|end| end != "toml") {
                continue;
            }

            rewrite(&path, |file| {
                for (name, kept) in lists {
                    if let Some(Value::Array(list)) = file.get_mut(name) {
                        list.truncate(kept);
                    }
                }

                if let Some(Value::Table(keys)) = file.get_mut("pseudonym_keys") {
                    keys.retain(|key, _| layout.jurisdictions().any(|(code, ..)| key == code));
                }

                Ok(())
            })?;
        }

        Ok(())
    }
}
