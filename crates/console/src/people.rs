//! Who may sign in, and by which passkeys: `people.toml` in the data folder, and the invitations beside it.
//!
//! ```text
//! people.toml               each person with both kinds of passkey; whoever is deleted there is signed out at once
//! invitations/<hash>        of a code: for whom, and until when. Whoever deletes the file has used the code.
//! ```
//! A passkey in here decides nothing by itself: whose decisions count is what trust files say.

use std::io::ErrorKind;
use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use anyhow::Context;
use bailiwick_api::moment::Moment;
use bailiwick_envelope::passkey::Credential;
use bailiwick_envelope::sha256;
use bailiwick_service::{clock, files};
use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::ceremony::PasskeyUse;

/// Most passkeys of each kind that a person has; one more takes the place of the oldest.
const PASSKEYS: usize = 8;
/// Signs of an invitation's code: none that is taken for another one.
const LETTERS: &[u8; 24] = b"abcdefghijkmnpqrstuvwxyz";
/// Letters of a code: 73 bits.
const CODE: usize = 16;
/// How long an invitation can be used.
const INVITATION: Duration = Duration::from_secs(24 * 60 * 60);

/// A person who may sign in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EnrolledPerson {
    /// Their id, as in trust files and certificates.
    pub person: Name,
    /// Passkeys that sign in, and never decide.
    #[serde(default)]
    pub sign_in: Vec<EnrolledPasskey>,
    /// Passkeys that decide: trust files name them.
    #[serde(default)]
    pub decide: Vec<EnrolledPasskey>,
}

/// A passkey with the id by which its browser finds it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EnrolledPasskey {
    /// The credential's id, base64url.
    pub id: String,
    /// The passkey.
    pub credential: Credential,
}

impl EnrolledPerson {
    /// The passkeys for a use.
    pub(crate) fn passkeys(&self, use_of: PasskeyUse) -> &[EnrolledPasskey] {
        match use_of {
            PasskeyUse::SignIn => &self.sign_in,
            PasskeyUse::Decide => &self.decide,
        }
    }
}

/// `people.toml`.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct PeopleFile {
    #[serde(default)]
    people: Vec<EnrolledPerson>,
}

/// Writes `people.toml` of a console whose people exist already: for development clusters.
///
/// # Errors
/// When the folder cannot be written.
pub fn write_people(data: &Path, people: &[EnrolledPerson]) -> anyhow::Result<()> {
    files::create_private_folder(data).with_context(|| format!("create {}", data.display()))?;
    let file = PeopleFile {
        people: people.to_vec(),
    };
    let path = data.join("people.toml");
    files::replace(&path, toml::to_string(&file)?.as_bytes())
        .with_context(|| format!("write {}", path.display()))
}

/// When a file was written, and which one it is: two within an instant may have the same length.
type Stamp = Option<(SystemTime, u64, u64)>;

/// The people of a running console.
pub(crate) struct People {
    data: PathBuf,
    read: Mutex<(Stamp, Arc<[EnrolledPerson]>)>,
}

impl People {
    /// # Errors
    /// When `people.toml` is there and cannot be read.
    pub(crate) fn open(data: &Path) -> anyhow::Result<Self> {
        let stamp = stamp(data);
        Ok(Self {
            read: Mutex::new((stamp, read(data)?)),
            data: data.to_owned(),
        })
    }

    /// Everybody who may sign in now.
    pub(crate) fn now(&self) -> Arc<[EnrolledPerson]> {
        self.known().1.clone()
    }

    /// A file that was changed is read again; one with a mistake in it changes nothing.
    fn known(&self) -> MutexGuard<'_, (Stamp, Arc<[EnrolledPerson]>)> {
        let mut known = self.read.lock().unwrap_or_else(PoisonError::into_inner);
        let stamp = stamp(&self.data);
        if stamp != known.0 {
            match read(&self.data) {
                Ok(people) => known.1 = people,
                Err(error) => {
                    let error = format!("{error:#}");
                    tracing::error!(
                        error,
                        "people.toml is not used: the people stay as they were"
                    );
                }
            }
            known.0 = stamp;
        }
        known
    }

    /// Adds passkeys that were made with an invitation's code. The code works no more.
    ///
    /// # Errors
    /// When the code was used before, or the folder cannot be written.
    pub(crate) fn enrol(&self, code: &str, made: &EnrolledPerson) -> anyhow::Result<()> {
        // Until the file is written, nobody else adds to what it was.
        let known = self.known();
        std::fs::remove_file(invitation(&self.data, code)).context("the code was used before")?;
        let mut people = known.1.to_vec();
        match people.iter_mut().find(|one| one.person == made.person) {
            None => people.push(made.clone()),
            Some(person) => {
                add(&mut person.sign_in, &made.sign_in);
                add(&mut person.decide, &made.decide);
            }
        }
        write_people(&self.data, &people)
    }

    /// The invitation with a code, if it works.
    pub(crate) fn invited(&self, code: &str) -> Option<Invitation> {
        let read = std::fs::read_to_string(invitation(&self.data, code));
        let text = read.inspect_err(|error| {
            if error.kind() != ErrorKind::NotFound {
                tracing::error!(%error, "an invitation cannot be read");
            }
        });
        let invitation: Invitation = toml::from_str(&text.ok()?).ok()?;
        (clock::now() < invitation.until.0).then_some(invitation)
    }
}

fn add(passkeys: &mut Vec<EnrolledPasskey>, made: &[EnrolledPasskey]) {
    passkeys.extend_from_slice(made);
    let surplus = passkeys.len().saturating_sub(PASSKEYS);
    passkeys.drain(..surplus);
}

fn stamp(data: &Path) -> Stamp {
    let file = std::fs::metadata(data.join("people.toml")).ok()?;
    Some((file.modified().ok()?, file.ino(), file.len()))
}

fn read(data: &Path) -> anyhow::Result<Arc<[EnrolledPerson]>> {
    let path = data.join("people.toml");
    let text = match std::fs::read_to_string(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Arc::default()),
        text => text.with_context(|| format!("read {}", path.display()))?,
    };
    let file: PeopleFile =
        toml::from_str(&text).with_context(|| format!("{} is not valid", path.display()))?;
    Ok(file.people.into())
}

/// For whom a code is.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Invitation {
    pub(crate) person: Name,
    until: Moment,
    /// Whether the person makes the passkey that decides, which everybody does at an approver's console.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) signs: bool,
}

/// Where the invitation with a code is, however people have typed the code.
fn invitation(data: &Path, code: &str) -> PathBuf {
    let letters: String = code
        .to_lowercase()
        .chars()
        .filter(char::is_ascii_lowercase)
        .collect();
    let hash = sha256(letters.as_bytes()).to_string();
    data.join("invitations").join(hash)
}

/// Invites a person to enrol their passkeys with the console that has this data folder; the result is the code. `signs`: at a
/// desk, too, they make the one that decides.
///
/// # Errors
/// When the folder cannot be written.
pub fn invite(data: &Path, person: &Name, signs: bool) -> anyhow::Result<String> {
    let folder = data.join("invitations");
    files::create_private_folder(&folder)
        .with_context(|| format!("create {}", folder.display()))?;
    forget_expired(&folder, clock::now()).with_context(|| format!("read {}", folder.display()))?;
    let letters: Vec<u8> = std::iter::repeat_with(|| rand::random::<u8>() & 31)
        .filter_map(|at| LETTERS.get(usize::from(at)).copied())
        .take(CODE)
        .collect();
    let groups: Vec<_> = letters.chunks(4).map(String::from_utf8_lossy).collect();
    let code = groups.join("-");
    let invited = Invitation {
        person: person.clone(),
        until: clock::now().plus(INVITATION).into(),
        signs,
    };
    let path = invitation(data, &code);
    files::replace(&path, toml::to_string(&invited)?.as_bytes())
        .with_context(|| format!("write {}", path.display()))?;
    // An operator may run this as root; the console must read it.
    let owner = std::fs::metadata(data)?;
    for path in [&folder, &path] {
        if std::fs::metadata(path)?.uid() != owner.uid() {
            chown(path, Some(owner.uid()), Some(owner.gid()))
                .with_context(|| format!("hand {} to the console's user", path.display()))?;
        }
    }
    Ok(code)
}

fn forget_expired(folder: &Path, now: Timestamp) -> std::io::Result<()> {
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        let until = toml::from_str(&text).map(|invited: Invitation| invited.until.0);
        if until.is_ok_and(|until| until <= now) {
            std::fs::remove_file(&path)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{ORIGIN, passkey};

    fn person(name: &str, ids: &[&str]) -> EnrolledPerson {
        let passkey = |id: &&str| EnrolledPasskey {
            id: (*id).to_owned(),
            credential: passkey(ORIGIN),
        };
        EnrolledPerson {
            person: name.parse().expect("a name"),
            sign_in: ids.iter().map(passkey).collect(),
            decide: Vec::new(),
        }
    }

    fn names(people: &People) -> Vec<String> {
        people
            .now()
            .iter()
            .map(|one| one.person.to_string())
            .collect()
    }

    #[test]
    fn an_invitation_works_once_however_it_is_typed() {
        let folder = tempfile::tempdir().expect("a folder");
        let people = People::open(folder.path()).expect("nobody yet");
        let ada = person("ada", &["first"]);
        let code = invite(folder.path(), &ada.person, false).expect("a code");
        assert_eq!(code.len(), "abcd-efgh-ijkm-npqr".len());
        let typed = code.to_uppercase().replace('-', " ");
        let invited = |code: &str| people.invited(code).map(|one| one.person);
        assert_eq!(invited(&typed), Some(ada.person.clone()));
        assert_eq!(invited("abcd-abcd-abcd-abcd"), None);
        people.enrol(&typed, &ada).expect("enrolled");
        assert_eq!(people.now().to_vec(), std::slice::from_ref(&ada));
        assert_eq!(invited(&code), None);
        assert!(people.enrol(&code, &ada).is_err());
    }

    #[test]
    fn an_old_invitation_is_forgotten() {
        let folder = tempfile::tempdir().expect("a folder");
        let ada = "ada".parse().expect("a name");
        invite(folder.path(), &ada, false).expect("a code");
        let invitations = folder.path().join("invitations");
        let count = || std::fs::read_dir(&invitations).expect("a folder").count();
        let in_time = clock::now().plus(INVITATION - Duration::from_secs(60));
        forget_expired(&invitations, in_time).expect("read");
        assert_eq!(count(), 1);
        forget_expired(&invitations, clock::now().plus(INVITATION)).expect("read");
        assert_eq!(count(), 0);
    }

    #[test]
    fn a_new_passkey_takes_the_place_of_the_oldest() {
        let folder = tempfile::tempdir().expect("a folder");
        let people = People::open(folder.path()).expect("nobody yet");
        for at in 0..=PASSKEYS {
            let made = person("ada", &[&at.to_string()]);
            let code = invite(folder.path(), &made.person, false).expect("a code");
            people.enrol(&code, &made).expect("enrolled");
        }
        let known = people.now();
        assert_eq!(known.len(), 1);
        let ids = known[0].sign_in.iter().map(|passkey| passkey.id.as_str());
        assert!(ids.eq(["1", "2", "3", "4", "5", "6", "7", "8"]));
    }

    /// An operator who mistypes something must not lock everybody out.
    #[test]
    fn a_changed_file_is_read_again_unless_it_is_broken() {
        let folder = tempfile::tempdir().expect("a folder");
        let both = [person("ada", &["first"]), person("ben", &[])];
        write_people(folder.path(), &both).expect("written");
        let people = People::open(folder.path()).expect("two");
        assert_eq!(names(&people), ["ada", "ben"]);
        write_people(folder.path(), &both[1..]).expect("written");
        assert_eq!(names(&people), ["ben"]);
        std::fs::write(folder.path().join("people.toml"), "[[people]]").expect("written");
        assert_eq!(names(&people), ["ben"]);
        assert!(People::open(folder.path()).is_err());
    }
}
