//! Notes in the settings that a country's records go to another jurisdiction than before, so that
//! the edges send its endings to both.

use std::path::Path;

use bailiwick_ceremony::Bundle;
use bailiwick_daemon::clock;
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_daemon::terminal::note;

use super::folder::read_optional;

/// Compares a new bundle with the one in the file `last`. Adds the custodies that it leaves behind
/// to the bundle and to the settings, and returns whether there are any.
pub(super) fn record(
    last: &Path,
    bundle: &mut Bundle,
    settings: &mut String,
) -> Result<bool, Failure> {
    let Some(text) = read_optional(last)?.filter(|_| bundle.own.is_provider()) else {
        return Ok(false);
    };

    let Ok(before) = Bundle::verify(&text, None) else {
        note(&format!(
            "warning: {} is damaged; if a country's jurisdiction changes now, add its \
             [[earlier_custody]] to settings.toml yourself",
            last.display()
        ));
        return Ok(false);
    };

    let left = bundle.custodies_left_since(&before);
    for mut earlier in left.iter().copied() {
        earlier.until = Some(clock::now().seconds());
        note(&format!(
            "{earlier}. If an edge gets this bundle much later, raise that table's `until` in settings.toml"
        ));
        settings.push_str(&earlier.to_settings());
        bundle.services.earlier_custody.push(earlier);
    }

    settings.parse::<toml::Table>().or_usage(
        "nothing was changed",
        "write each entry of `earlier_custody` in settings.toml as a table [[earlier_custody]]",
    )?;
    Ok(!left.is_empty())
}
