//! Defines the people of a development cluster outside its committees: the rights panel, and each
//! authority with its officer. It also builds the register that lists the authorities.

use std::fmt::Write as _;

use bailiwick_console::capitalised;
use bailiwick_envelope::IdentityKey;
use bailiwick_types::Name;

use super::layout::name;
use super::policies::authorities;

/// The seat and name of each member of the rights panel. Like reviewers, each has a TLS
/// certificate, a profile, a key and a passkey.
pub const PANEL: [(u8, &str); 3] = [(1, "gina"), (2, "hugo"), (3, "iris")];
/// The name of the key that opens the reasons for objections.
pub const PANEL_KEY: &str = "rights-panel";

/// The phone number for call-backs, which all authorities share except [`MAILING_COURT`].
pub const CALLBACK_CONTACT: &str = "+33 1 99 00 12 34";

/// The police force that asks for records to be preserved. It has no key, and writes by e-mail.
pub const POLICE: &str = "polizei-berlin";

/// The prosecutor's office, which has no key either. It may also ask whose number or address to
/// preserve.
pub const PROSECUTOR: &str = "staatsanwaltschaft-berlin";

/// The prosecutor's e-mail address.
pub const PROSECUTORS_ADDRESS: &str = "poststelle@sta.example.org";

/// The id and the e-mail address of the court in the start page's story. It has no key, and gets
/// its letters in English.
pub const MAILING_COURT: (&str, &str) = (
    "amtsgericht-musterstadt",
    "poststelle@musterstadt.example.org",
);

/// That court's phone number, which is reserved for films.
const MAILING_COURTS_PHONE: &str = "+49 69 90009 123";

/// A court that is in no register file, for trying a first order. The policy names it and the
/// vaults have [its entry](NEW_COURTS_ENTRY), so that registering it does not take a day.
pub const NEW_COURT: &str = "amtsgericht-potsdam";

/// The entry of [`NEW_COURT`], as a section of a register file.
pub const NEW_COURTS_ENTRY: &str = r#"
[[authorities]]
name = "amtsgericht-potsdam"
forum = "DE"
kind = "court"
competences = ["subscriber", "identification"]
status = "active"
keys = []
callback_contact = "+49 331 2017 000, poststelle@ag.example.org"
"#;

/// Returns the name of the officer who signs an authority's orders. The officer's key is stored in
/// `keys/` under this name.
pub fn officer(authority: &str) -> Name {
    name(&format!("officer-{authority}"))
}

/// Returns an authority's display name, such as `Amtsgericht Berlin`.
pub(super) fn title(authority: &str) -> String {
    authority
        .split('-')
        .map(capitalised)
        .collect::<Vec<_>>()
        .join(" ")
}

/// Returns the text of the register of all authorities. `key` looks up the public key of an
/// authority or officer.
pub(super) fn register(
    key: impl Fn(&Name) -> anyhow::Result<IdentityKey>,
) -> anyhow::Result<String> {
    let mut text = String::new();
    for (jurisdiction, authority) in authorities() {
        let own = name(authority);
        let officer = officer(authority);
        let own_key = key(&own)?;

        let kind = if authority == super::policies::PRIVACY_OFFICE {
            "agency"
        } else {
            "court"
        };

        let officer_key = key(&officer)?;
        write!(
            text,
            r#"[[authorities]]
name = "{authority}"
title = "{}"
forum = "{jurisdiction}"
kind = "{kind}"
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

    for (authority, kind, competences, contact) in [
        (
            PROSECUTOR,
            "prosecutor",
            r#""subscriber", "identification""#,
            format!("{CALLBACK_CONTACT}, {PROSECUTORS_ADDRESS}"),
        ),
        (POLICE, "police", "", CALLBACK_CONTACT.to_owned()),
        (
            MAILING_COURT.0,
            "court",
            r#""subscriber", "identification", "traffic""#,
            format!("{MAILING_COURTS_PHONE}, {}", MAILING_COURT.1),
        ),
    ] {
        let language = if authority == MAILING_COURT.0 {
            "language = \"en\"\n"
        } else {
            ""
        };

        write!(
            text,
            r#"[[authorities]]
name = "{authority}"
title = "{}"
forum = "DE"
kind = "{kind}"
competences = [{competences}]
status = "active"
keys = []
callback_contact = "{contact}"
{language}
"#,
            title(authority)
        )?;
    }

    Ok(text)
}
