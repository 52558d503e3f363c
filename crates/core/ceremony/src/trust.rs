//! Builds an organisation's trust file from both rosters and its own settings.

use bailiwick_envelope::statement::Stated;
use bailiwick_policy::Policy;
use bailiwick_types::{Jurisdiction, Name};
#[cfg(feature = "full")]
use serde_json::Map;
use serde_json::{Value, json};

#[cfg(feature = "full")]
use crate::bundle::Bundle;
use crate::card::Kind;
use crate::configuration::BACKUP_KEY;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::own_files::OwnFiles;
use crate::publishing::PUBLISHING_KEY;
#[cfg(feature = "full")]
use crate::publishing::{LIMIT_KEY, format_limit};
use crate::roster::{Member, Roster, Rosters, ServedJurisdiction};
use crate::services::SERVICE_KEYS;

/// The settings with which a new organisation starts.
pub const DEFAULT_SETTINGS: &str = "\
# This organisation's own limits, which go into its trust file. The other organisation cannot change them.
# docs/reference/trust-files.md explains the keys. A table such as [FR.budget] replaces a key for one jurisdiction.
# A table such as [backup.eu] turns on the backups of a region's vaults: see docs/backup.md.
# docs/install.md explains the tables [metrics], [console] and [public], which a production cluster needs too.
# After a change, run `bailiwick org renew` and copy the new bundle to your machines.

second_look = { minutes = 10 }

# The most records that each of your approvers releases, even if more were approved.
[budget]
records_per_request = 10000
records_per_day = 10000

[budget.orders]
requests_per_authority_day = 50
requests_per_officer_day = 10
subjects_per_authority_day = 400
subjects_per_officer_day = 200
";

/// The keys of a trust file that an organisation may set. All others come from the rosters.
const OWN_KEYS: [&str; 9] = [
    "budget",
    "second_look",
    "unfreeze_signers",
    "search",
    "witnesses",
    "cosignatures",
    "origin",
    "continues",
    "indexes_from",
];

/// The setting with which 1.7.0 added the policies of the other states that a jurisdiction answers.
/// Stored settings may still have it. The policies are always listed.
const FOREIGN_POLICIES: &str = "foreign_policies";

/// Returns the text of the trust file. Its paths are those of an unpacked bundle.
pub(crate) fn trust_file(
    rosters: Rosters<'_>,
    own_files: &OwnFiles,
) -> Result<String, CeremonyError> {
    let mut settings = own_files.parsed_settings()?;
    settings.remove(PUBLISHING_KEY);
    settings.retain(|key, _| key != BACKUP_KEY && !SERVICE_KEYS.contains(&key.as_str()));

    let mut tables = Vec::new();
    for served in &rosters.provider.jurisdictions {
        let mut table = jurisdiction_section(rosters, served)?;
        if own_files.register.is_some() {
            table["register"] = json!("register.toml");
        }

        let general = settings.iter().filter(|(key, _)| !is_jurisdiction(key));
        let special = settings
            .get(served.code.as_str())
            .and_then(Value::as_object);
        for (key, value) in general.chain(special.into_iter().flatten()) {
            if key == FOREIGN_POLICIES {
                require!(
                    *value == true || table["policies"] == policy_entries(rosters, served, false)?,
                    "settings: remove `{key}`, because approvers always get the policies of the \
                     states that {} answers; to refuse a state, remove it from that policy",
                    served.code
                );
                continue;
            }

            require!(
                OWN_KEYS.contains(&key.as_str()),
                "settings: unknown key `{key}`; expected a jurisdiction or one of {}; or, outside \
                 a jurisdiction, {BACKUP_KEY}, {}",
                OWN_KEYS.join(", "),
                SERVICE_KEYS.join(", ")
            );
            table[key] = value.clone();
        }

        tables.push(table);
    }

    toml::to_string(&json!({"jurisdictions": tables})).map_err(invalid_input_error)
}

/// Returns whether a trust file is what [`trust_file`] makes from these rosters and some settings.
pub(crate) fn is_made_from(text: &str, rosters: Rosters<'_>) -> Result<bool, CeremonyError> {
    let parse = |text: &str| toml::from_str::<Value>(text).map_err(invalid_input_error);
    let without_settings = |mut file: Value| {
        let sections = file.get_mut("jurisdictions").and_then(Value::as_array_mut);
        for section in sections
            .into_iter()
            .flatten()
            .filter_map(Value::as_object_mut)
        {
            section.retain(|key, _| key != "register" && !OWN_KEYS.contains(&key.as_str()));
        }

        file
    };

    let expected = parse(&trust_file(rosters, &OwnFiles::default())?)?;
    let mut given = parse(text)?;
    // A bundle of 1.7.0 may lack the other states' policies. Its approvers then refuse their orders.
    for (index, served) in rosters.provider.jurisdictions.iter().enumerate() {
        if let Some(policies) = given.pointer_mut(&format!("/jurisdictions/{index}/policies"))
            && *policies == policy_entries(rosters, served, false)?
        {
            *policies = policy_entries(rosters, served, true)?;
        }
    }

    Ok(without_settings(given) == without_settings(expected))
}

#[cfg(feature = "full")]
impl Bundle {
    /// Rebuilds the files from which the organisation made this bundle, for its new administrator.
    ///
    /// # Errors
    /// Fails if the trust file or a section on backups cannot be parsed.
    pub fn own_files(&self) -> Result<OwnFiles, CeremonyError> {
        let parse = |text: &str| toml::from_str::<Value>(text).map_err(invalid_input_error);
        let rosters = self.rosters();
        let trust = parse(&self.trust)?;
        let sections = trust["jurisdictions"].as_array().into_iter().flatten();

        let mut tables = Vec::new();
        for (served, section) in rosters.provider.jurisdictions.iter().zip(sections) {
            let generated = jurisdiction_section(rosters, served)?;
            let table: Map<String, Value> = OWN_KEYS
                .into_iter()
                .filter(|key| section.get(key) != generated.get(key))
                .filter_map(|key| Some((key.to_owned(), section.get(key)?.clone())))
                .collect();
            tables.push((served.code.to_string(), table));
        }

        let mut settings = Map::new();

        // Limits that all jurisdictions share must also hold for a jurisdiction that is added
        // later.
        for key in ["budget", "second_look", "unfreeze_signers", "cosignatures"] {
            if tables
                .array_windows()
                .all(|[(_, first), (_, next)]| first.get(key) == next.get(key))
            {
                settings.extend(
                    tables
                        .iter_mut()
                        .filter_map(|(_, table)| table.remove_entry(key)),
                );
            }
        }

        tables.retain(|(_, table)| !table.is_empty());
        settings.extend(tables.into_iter().map(|(code, table)| (code, table.into())));
        if let Value::Object(tables) = json!(self.services) {
            settings.extend(tables);
        }
        if let Some(seconds) = self.confirm_within_seconds {
            let table = json!({LIMIT_KEY: format_limit(seconds)});
            settings.insert(PUBLISHING_KEY.to_owned(), table);
        }

        let mut settings = Value::Object(settings);
        for (region, text) in &self.backups {
            let mut table = parse(text)?[BACKUP_KEY]
                .as_object()
                .cloned()
                .unwrap_or_default();
            table.remove("region");
            settings[BACKUP_KEY][region.as_str()] = table.into();
        }

        Ok(OwnFiles {
            settings: toml::to_string(&settings).map_err(invalid_input_error)?,
            register: self.register.clone(),
            revocations: self
                .own
                .revocations
                .clone()
                .filter(|_| self.certificates.is_empty()),
        })
    }
}

fn is_jurisdiction(key: &str) -> bool {
    key.parse::<Jurisdiction>()
        .is_ok_and(|jurisdiction| jurisdiction.as_str() == key)
}

/// Machines compare a bundle's trust file with this result, so it must stay the same for all
/// rosters that a release has accepted. A new key may appear only for something new in a roster.
fn jurisdiction_section(
    rosters: Rosters<'_>,
    served: &ServedJurisdiction,
) -> Result<Value, CeremonyError> {
    let Rosters { provider, counsel } = rosters;
    let jurisdiction = served.code;
    let policy = served.parsed_policy()?;
    let name_and_key =
        |member: &Member| json!({"name": member.card.name, "key": member.card.identity});

    let is_placed = |vault: &&Member| {
        served
            .regions
            .iter()
            .any(|region| vault.card.region.as_ref() == Some(region))
    };

    let retired = provider.retired_edges().map(|edge| {
        let mut entry = json!({"name": edge.name, "key": edge.identity, "retired": true});
        if let Some(since) = edge.stolen_since {
            entry["stolen_since"] = json!(since.to_string());
        }
        entry
    });
    let lists: [(&str, Vec<Value>); 9] = [
        (
            "voters",
            provider
                .all(Kind::Vault)
                .filter(is_placed)
                .map(name_and_key)
                .collect(),
        ),
        (
            "edges",
            provider
                .all(Kind::Edge)
                .map(name_and_key)
                .chain(retired)
                .collect(),
        ),
        (
            "intakes",
            provider
                .all(Kind::Desk)
                .chain(provider.all(Kind::Clerk))
                .map(name_and_key)
                .collect(),
        ),
        (
            "operators",
            provider
                .all(Kind::Operator)
                .flat_map(|member| person_entries(provider, member))
                .collect(),
        ),
        (
            "recipients",
            provider
                .all(Kind::Recipient)
                .filter_map(|member| recipient_entry(member, &policy))
                .collect(),
        ),
        ("panel", panel_entries(provider)),
        ("caseworkers", caseworker_entries(rosters)),
        (
            "clerks",
            provider
                .clerks
                .iter()
                .filter(|clerk| provider.passkeys_of(clerk).next().is_none())
                .map(|clerk| json!(clerk))
                .collect(),
        ),
        (
            "former",
            provider
                .former
                .iter()
                .chain(&counsel.former)
                .map(|former| json!(former))
                .collect(),
        ),
    ];

    let mut table = json!({
        "jurisdiction": jurisdiction,
        "origin": format!("{}/{jurisdiction}", provider.trust_domain),
        "roster": {"workflow": committee_section(provider), "legal-review": committee_section(counsel)},
        "policies": policy_entries(rosters, served, true)?,
    });
    for (key, list) in lists.into_iter().filter(|(_, list)| !list.is_empty()) {
        table[key] = Value::Array(list);
    }

    // The reasons for objections are sealed to the first desk, whose console the rights panel uses.
    if let Some(key) = provider
        .all(Kind::Desk)
        .find_map(|desk| desk.card.encryption.as_ref())
    {
        table["panel_key"] = json!(hex::encode(key.0.as_bytes()));
    }

    if let Some(search) = policy.search() {
        table["search"] = json!(search.kinds);
    }

    Ok(table)
}

/// Lists a jurisdiction's own policy, and optionally those of the other served states that it
/// answers. Approvers judge such a state's order under both policies.
fn policy_entries(
    rosters: Rosters<'_>,
    served: &ServedJurisdiction,
    has_foreign: bool,
) -> Result<Value, CeremonyError> {
    let policy = served.parsed_policy()?;
    let foreign = rosters.provider.jurisdictions.iter().filter(|other| {
        has_foreign && other.code != served.code && policy.reach().accepts(other.code, None)
    });
    let mut entries = Vec::new();
    for listed in std::iter::once(served).chain(foreign) {
        entries.push(json!({
            "jurisdiction": listed.code,
            "path": format!("policies/{}.toml", listed.code),
            "digest": listed.parsed_policy()?.digest(),
        }));
    }
    Ok(Value::Array(entries))
}

fn committee_section(roster: &Roster) -> Value {
    let mut approvers: Vec<&Member> = roster.all(Kind::Approver).collect();
    approvers.sort_by_key(|member| member.slot);
    let members: Vec<Value> = approvers
        .into_iter()
        .map(|approver| {
            let reviewers: Vec<Value> = roster
                .approver_reviewers(approver)
                .flat_map(|member| person_entries(roster, member))
                .collect();

            json!({
                "slot": approver.slot,
                "name": approver.card.name,
                "organisation": roster.organisation,
                "identity": approver.card.identity,
                "reviewers": reviewers,
            })
        })
        .collect();
    json!({"needed": roster.quorum().0, "members": members})
}

/// Returns one entry for a person's key file, if there is one, and one for each passkey.
fn person_entries(roster: &Roster, member: &Member) -> Vec<Value> {
    let person = &member.card.name;
    member
        .card
        .file_key()
        .into_iter()
        .map(|key| json!({"person": person, "key": key}))
        .chain(roster.passkeys_of(person).map(|passkey| json!(passkey)))
        .collect()
}

fn panel_entries(provider: &Roster) -> Vec<Value> {
    let mut panel = Vec::new();
    for member in provider.all(Kind::Panel) {
        for mut entry in person_entries(provider, member) {
            entry["seat"] = json!(member.slot);
            panel.push(entry);
        }
    }
    panel
}

/// Lists the clerks who can sign, and the reviewers who are also caseworkers. Such a reviewer makes
/// statements on the command line, so the reviewer's passkeys are not listed.
fn caseworker_entries(rosters: Rosters<'_>) -> Vec<Value> {
    let Rosters { provider, counsel } = rosters;
    provider
        .members
        .iter()
        .chain(&counsel.members)
        .filter(|member| member.card.caseworker)
        .map(|member| json!({"person": member.card.name, "key": member.card.identity}))
        .chain(
            provider
                .all(Kind::Clerk)
                .flat_map(|member| person_entries(provider, member)),
        )
        .chain(
            provider
                .clerks
                .iter()
                .flat_map(|clerk| provider.passkeys_of(clerk))
                .map(|passkey| json!(passkey)),
        )
        .map(|mut entry| {
            entry["states"] = json!(Stated::KNOWN_WORDS);
            entry
        })
        .collect()
}

pub(crate) fn recipient_entry(member: &Member, policy: &Policy) -> Option<Value> {
    let card = &member.card;
    let reachable = &policy.reach().authorities;
    let admits_others = !policy.reach().registered.is_empty();
    let authorities: Vec<&Name> = if card.authorities.is_empty() {
        reachable.iter().collect()
    } else {
        card.authorities
            .iter()
            .filter(|authority| admits_others || reachable.contains(*authority))
            .collect()
    };

    let key = hex::encode(card.encryption.as_ref()?.0.as_bytes());
    let mut entry = json!({
        "name": card.name,
        "key": key,
        "certificate": member.certificate,
        "authorities": authorities,
        "searches": card.searches && policy.search().is_some(),
    });

    // The key is written only where it is needed.
    if admits_others && card.authorities.is_empty() {
        entry["any_authority"] = json!(true);
    }

    Some(entry)
}
