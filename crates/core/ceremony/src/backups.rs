//! Turns the tables `[backup.REGION]` of an organisation's settings into the section `[backup]` of
//! that region's vaults. The settings name files with secrets, but contain none, because a bundle
//! is public. They are in no roster, so they do not change the organisations' digest.

use std::collections::BTreeMap;

use bailiwick_types::Region;
use serde_json::{Value, json};

use crate::configuration::BACKUP_KEY;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::own_files::OwnFiles;
use crate::roster::Roster;

/// Returns a TOML text with the section `[backup]` for each region that has settings. The caller
/// checks the section's keys.
pub(crate) fn backup_sections(
    own: &Roster,
    own_files: &OwnFiles,
) -> Result<BTreeMap<Region, String>, CeremonyError> {
    let unexpected =
        || invalid_input_error("settings: expected tables of the form [backup.REGION]");
    let tables = match own_files.parsed_settings()?.remove(BACKUP_KEY) {
        None => return Ok(BTreeMap::new()),
        Some(Value::Object(tables)) => tables,
        Some(_) => return Err(unexpected()),
    };

    let mut sections = BTreeMap::new();
    for (name, table) in tables {
        let Value::Object(mut table) = table else {
            return Err(unexpected());
        };

        let region = own
            .vaults()
            .into_iter()
            .map(|vault| vault.region)
            .find(|region| region.as_str() == name)
            .ok_or_else(|| {
                invalid_input_error(format!(
                    "settings: [backup.{name}]: {} has no vault in the region {name}",
                    own.organisation
                ))
            })?;
        require!(
            table.insert("region".to_owned(), json!(name)).is_none(),
            "settings: [backup.{name}] may not have the key `region`: its target must be in {name}"
        );

        let text = toml::to_string(&json!({BACKUP_KEY: table})).map_err(invalid_input_error)?;
        sections.insert(region, text);
    }

    Ok(sections)
}
