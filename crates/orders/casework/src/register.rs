//! Builds the change that enters an authority in a jurisdiction's register, for the command line
//! and the console.

use bailiwick_envelope::Canonical;
use bailiwick_envelope::proposal::{AuthorityStatement, CallBack, Change};
use bailiwick_policy::AuthorityEntry;
use bailiwick_policy::vocabulary::EncryptionForm;
use bailiwick_types::{Name, Timestamp};

/// Builds the change that replaces `before`, if there is such an entry, with `entry`. `called_back`
/// says who called the entry's contact, when, and what the authority confirmed.
pub fn change(
    entry: &AuthorityEntry,
    before: Option<&AuthorityEntry>,
    called_back: Option<(Name, Timestamp, String)>,
) -> Change {
    Change::Authority(AuthorityStatement {
        name: entry.name.clone(),
        entry: entry.to_bytes(),
        replaces: before.map(AuthorityEntry::digest),
        callback: called_back.map(|(by, at, finding)| CallBack {
            by,
            at,
            contact: entry.contact_digest(),
            finding,
        }),
    })
}

/// Works like [`file_section`], with the keys that are not part of the logged entry. The default
/// form of encryption is left out.
pub fn file_section_with(entry: &AuthorityEntry, title: &str, form: EncryptionForm) -> String {
    let mut head = "[[authorities]]\n".to_owned();
    if !title.is_empty() {
        head.push_str(&format!("title = {}\n", toml::Value::from(title)));
    }
    if form != EncryptionForm::Oaep {
        head.push_str(&format!("encryption = \"{form}\"\n"));
    }
    file_section(entry).replacen("[[authorities]]\n", &head, 1)
}

/// Formats an entry as a section of the register file that each approver and desk keeps.
pub fn file_section(entry: &AuthorityEntry) -> String {
    let list = |items: Vec<String>| toml::Value::from(items).to_string();
    let mut text = format!(
        "[[authorities]]\nname = \"{}\"\nforum = \"{}\"\nkind = \"{}\"\ncompetences = {}\nstatus = \"{}\"\n\
         keys = {}\nseals = {}\ncallback_contact = {}\n",
        entry.name,
        entry.forum,
        entry.kind.as_str(),
        list(
            entry
                .competences
                .iter()
                .map(|competence| competence.as_str().to_owned())
                .collect()
        ),
        entry.status.as_str(),
        list(entry.keys.iter().map(ToString::to_string).collect()),
        list(entry.seals.iter().map(ToString::to_string).collect()),
        toml::Value::from(entry.callback_contact.as_str()),
    );

    for officer in &entry.officers {
        text.push_str(&format!(
            "\n[[authorities.officers]]\nname = \"{}\"\nkey = \"{}\"\nstatus = \"{}\"\nvalid_from = \"{}\"\n\
             valid_until = \"{}\"\n",
            officer.name,
            officer.key,
            officer.status.as_str(),
            officer.valid_from,
            officer.valid_until,
        ));
    }

    text
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::Register;

    use super::*;

    /// An approver treats an authority as suspended unless its own entry has the logged digest.
    #[test]
    fn a_file_section_gives_the_same_entry() {
        let sample =
            Register::parse(include_str!("../../../../config/register.toml")).expect("the sample");
        let mut entry = sample.authorities().next().expect("an authority").clone();
        entry.callback_contact = "Geschäftsstelle \"Nord\" \\ +49 30 1234".to_owned();
        assert!(!entry.officers.is_empty());
        let read = Register::parse(&file_section(&entry)).expect("a register");
        assert_eq!(read.authority(&entry.name), Some(&entry));
    }
}
