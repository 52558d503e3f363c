//! The people around the committees of a development cluster: the rights panel, and every authority
//! with an officer, with the register that lists them.

use std::fmt::Write as _;

use bailiwick_console::capitalised;
use bailiwick_envelope::IdentityKey;
use bailiwick_types::Name;

use super::layout::name;
use super::policies::authorities;

/// The rights panel, by seat. Its persons have a certificate, a profile, a key and a passkey as reviewers have.
pub const PANEL: [(u8, &str); 3] = [(1, "gina"), (2, "hugo"), (3, "iris")];

/// The contact that a call-back to any authority rings.
pub const CALLBACK_CONTACT: &str = "+33 1 99 00 12 34";

/// The officer who signs the orders of an authority; the key lies in `keys/` under this name.
pub fn officer(authority: &str) -> Name {
    name(&format!("officer-{authority}"))
}

/// What people call an authority of the layout: `Amtsgericht Berlin`.
pub(super) fn title(authority: &str) -> String {
    authority
        .split('-')
        .map(capitalised)
        .collect::<Vec<_>>()
        .join(" ")
}

/// The register of all authorities; `key` finds the public key of an authority or officer.
pub(super) fn register(
    key: impl Fn(&Name) -> anyhow::Result<IdentityKey>,
) -> anyhow::Result<String> {
    let mut text = String::new();
    for (code, authority) in authorities() {
        let (own, officer) = (name(authority), officer(authority));
        let (own_key, officer_key) = (key(&own)?, key(&officer)?);
        write!(
            text,
            r#"[[authorities]]
name = "{authority}"
title = "{}"
forum = "{code}"
kind = "court"
competences = ["subscriber", "identification", "traffic"]
status = "active"
keys = ["{own_key}"]
callback_contact = "{CALLBACK_CONTACT}"

[[authorities.officers]]
name = "{officer}"
key = "{officer_key}"
status = "active"
valid_from = "2026-01-01T00:00:00Z"
valid_until = "2036-01-01T00:00:00Z"

"#,
            title(authority)
        )?;
    }
    Ok(text)
}
