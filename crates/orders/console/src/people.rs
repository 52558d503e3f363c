//! Stores the people who may sign in to the console, their passkeys, and open invitations, in the
//! data folder:
//!
//! ```text
//! people.toml          each person's passkeys; deleting one signs its browsers out at once
//! invitations/<hash>   an invitation's person and expiry, under its code's hash; deleted on use
//! ```
//!
//! Listing a passkey here gives it no authority. Only trust files determine who may read, and
//! whose decisions count.

use std::fs::File;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, SystemTime};

use anyhow::Context;
use bailiwick_api::moment::Moment;
use bailiwick_daemon::{clock, files};
use bailiwick_envelope::passkey::Credential;
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::ceremony::PasskeyUse;

/// The maximum number of passkeys of each kind per person. Adding another removes the oldest.
const MAX_PASSKEYS: usize = 8;
/// The alphabet of invitation codes, which omits letters that are easily confused.
const LETTERS: &[u8; 24] = b"abcdefghijkmnpqrstuvwxyz";
/// The number of letters in an invitation code, which gives 73 bits of entropy.
const CODE: usize = 16;
/// How long an invitation can be used.
const INVITATION_LIFETIME: Duration = Duration::from_hours(24);

/// A person who may sign in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EnrolledPerson {
    /// The person's id, as in trust files and certificates.
    pub person: Name,
    /// The passkeys for signing in, which never sign decisions.
    #[serde(default)]
    pub sign_in: Vec<EnrolledPasskey>,
    /// The passkeys for signing decisions, which trust files list.
    #[serde(default)]
    pub decide: Vec<EnrolledPasskey>,
}

/// A passkey, with the id by which the browser finds it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EnrolledPasskey {
    /// The credential's id, base64url.
    pub id: String,
    /// The passkey's public key and origin.
    pub credential: Credential,
}

impl EnrolledPerson {
    /// Returns the person's passkeys for one purpose.
    pub(crate) fn passkeys(&self, purpose: PasskeyUse) -> &[EnrolledPasskey] {
        match purpose {
            PasskeyUse::SignIn => &self.sign_in,
            PasskeyUse::Decide => &self.decide,
        }
    }
}

/// The content of `people.toml`.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct PeopleFile {
    #[serde(default)]
    people: Vec<EnrolledPerson>,
}

/// Writes `people.toml` with the given people. Development clusters use this to create users
/// without enrolment.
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
        .and_then(|()| files::give_to_folder_owner(&path))
        .with_context(|| format!("write {}", path.display()))
}

/// Locks the data folder until the result is dropped, so that the console and a command do not
/// overwrite each other's changes.
fn lock_folder(data: &Path) -> anyhow::Result<File> {
    File::open(data)
        .and_then(|folder| folder.lock().map(|()| folder))
        .with_context(|| format!("lock {}", data.display()))
}

/// Removes a person's passkeys and open invitations, which also signs the person out. Returns the
/// number of passkeys and the number of invitations.
///
/// # Errors
/// When the folder cannot be read or written.
pub fn remove(data: &Path, person: &Name) -> anyhow::Result<(usize, usize)> {
    if !data.try_exists()? {
        return Ok((0, 0));
    }

    let _lock = lock_folder(data)?;
    let folder = data.join("invitations");
    let invitations = forget(&folder, |invited| invited.person == *person)
        .with_context(|| format!("read {}", folder.display()))?;
    let (removed, others): (Vec<_>, Vec<_>) = read(data)?
        .iter()
        .cloned()
        .partition(|enrolled| enrolled.person == *person);
    if !removed.is_empty() {
        write_people(data, &others)?;
    }

    let passkeys = removed
        .iter()
        .map(|enrolled| enrolled.sign_in.len() + enrolled.decide.len())
        .sum();
    Ok((passkeys, invitations))
}

/// A file's modification time, inode and length, for detecting changes. The inode distinguishes two
/// versions with the same time and length.
type Stamp = Option<(SystemTime, u64, u64)>;

/// The users of a running console, cached from `people.toml`.
pub(crate) struct People {
    data: PathBuf,
    cache: Mutex<PeopleCache>,
}

/// The last valid list of people, and the stamp of the last file that was read.
struct PeopleCache {
    stamp: Stamp,
    people: Arc<[EnrolledPerson]>,
}

impl People {
    /// Loads the users from the data folder.
    ///
    /// # Errors
    /// When `people.toml` exists but cannot be read.
    pub(crate) fn open(data: &Path) -> anyhow::Result<Self> {
        let stamp = stamp(data);
        Ok(Self {
            cache: Mutex::new(PeopleCache {
                stamp,
                people: read(data)?,
            }),
            data: data.to_owned(),
        })
    }

    /// Returns all people who may currently sign in.
    pub(crate) fn now(&self) -> Arc<[EnrolledPerson]> {
        self.lock_cache().people.clone()
    }

    /// Locks the cache, and reloads the file if it has changed. If the new file is invalid, the
    /// previous list stays in use.
    fn lock_cache(&self) -> MutexGuard<'_, PeopleCache> {
        let mut known = lock(&self.cache);
        let stamp = stamp(&self.data);
        if stamp != known.stamp {
            match read(&self.data) {
                Ok(people) => known.people = people,
                Err(error) => {
                    let error = format!("{error:#}");
                    tracing::error!(
                        error,
                        "people.toml is not used: the people stay as they were"
                    );
                }
            }

            known.stamp = stamp;
        }

        known
    }

    /// Adds the passkeys that a person created with an invitation code, and invalidates the code.
    ///
    /// # Errors
    /// When the code was used before, or the folder cannot be written.
    pub(crate) fn enrol(&self, code: &str, made: &EnrolledPerson) -> anyhow::Result<()> {
        let _lock = lock_folder(&self.data)?;
        std::fs::remove_file(invitation(&self.data, code)).context("the code was used before")?;
        let mut people = self.now().to_vec();
        match people
            .iter_mut()
            .find(|enrolled| enrolled.person == made.person)
        {
            None => people.push(made.clone()),
            Some(person) => {
                add(&mut person.sign_in, &made.sign_in);
                add(&mut person.decide, &made.decide);
            }
        }
        write_people(&self.data, &people)
    }

    /// Returns the invitation for `code`, if it exists and has not expired.
    pub(crate) fn invitation(&self, code: &str) -> Option<Invitation> {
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
    let surplus = passkeys.len().saturating_sub(MAX_PASSKEYS);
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

/// An invitation to enrol passkeys, as stored on disk.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Invitation {
    pub(crate) person: Name,
    until: Moment,
    /// Whether the person also creates a passkey for decisions. At an approver's console, a user
    /// who has none does so regardless of this flag.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) signs: bool,
}

/// Returns the path of the invitation for `code`, ignoring letter case and separators in the code.
fn invitation(data: &Path, code: &str) -> PathBuf {
    let letters: String = code
        .to_lowercase()
        .chars()
        .filter(char::is_ascii_lowercase)
        .collect();
    let hash = sha256(letters.as_bytes()).to_string();
    data.join("invitations").join(hash)
}

/// Invites a person to enrol passkeys at the console with the data folder `data`, and returns the
/// invitation code. With `signs`, the person also creates a passkey for decisions.
///
/// # Errors
/// When the folder cannot be written.
pub fn invite(data: &Path, person: &Name, signs: bool) -> anyhow::Result<String> {
    let folder = data.join("invitations");
    files::create_private_folder(&folder)
        .with_context(|| format!("create {}", folder.display()))?;
    forget_expired(&folder, clock::now()).with_context(|| format!("read {}", folder.display()))?;

    let letters: Vec<u8> = std::iter::repeat_with(|| bailiwick_random::bytes::<1>()[0] & 31)
        .filter_map(|at| LETTERS.get(usize::from(at)).copied())
        .take(CODE)
        .collect();
    let groups: Vec<_> = letters.chunks(4).map(String::from_utf8_lossy).collect();
    let code = groups.join("-");

    let invited = Invitation {
        person: person.clone(),
        until: clock::now().plus(INVITATION_LIFETIME).into(),
        signs,
    };

    let path = invitation(data, &code);
    files::replace(&path, toml::to_string(&invited)?.as_bytes())
        .with_context(|| format!("write {}", path.display()))?;

    // An operator may run this as root, so hand the files to the console's user.
    for path in [&folder, &path] {
        files::give_to_folder_owner(path)
            .with_context(|| format!("hand {} to the console's user", path.display()))?;
    }

    Ok(code)
}

fn forget_expired(folder: &Path, now: Timestamp) -> std::io::Result<usize> {
    forget(folder, |invited| invited.until.0 <= now)
}

/// Deletes the invitations that `is_void` selects, and returns their number.
fn forget(folder: &Path, is_void: impl Fn(&Invitation) -> bool) -> std::io::Result<usize> {
    let mut count = 0;
    for path in files::entries(folder)? {
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        if toml::from_str(&text).is_ok_and(|invited: Invitation| is_void(&invited)) {
            std::fs::remove_file(&path)?;
            count += 1;
        }
    }
    Ok(count)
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
            .map(|enrolled| enrolled.person.to_string())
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
        let invited = |code: &str| people.invitation(code).map(|invitation| invitation.person);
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
        let in_time = clock::now().plus(INVITATION_LIFETIME - Duration::from_mins(1));
        forget_expired(&invitations, in_time).expect("read");
        assert_eq!(count(), 1);
        forget_expired(&invitations, clock::now().plus(INVITATION_LIFETIME)).expect("read");
        assert_eq!(count(), 0);
    }

    #[test]
    fn a_new_passkey_takes_the_place_of_the_oldest() {
        let folder = tempfile::tempdir().expect("a folder");
        let people = People::open(folder.path()).expect("nobody yet");
        for at in 0..=MAX_PASSKEYS {
            let made = person("ada", &[&at.to_string()]);
            let code = invite(folder.path(), &made.person, false).expect("a code");
            people.enrol(&code, &made).expect("enrolled");
        }
        let known = people.now();
        assert_eq!(known.len(), 1);
        let ids = known[0].sign_in.iter().map(|passkey| passkey.id.as_str());
        assert!(ids.eq(["1", "2", "3", "4", "5", "6", "7", "8"]));
    }

    #[test]
    fn a_removed_person_loses_passkeys_and_invitations() {
        let folder = tempfile::tempdir().expect("a folder");
        let both = [person("ada", &["first", "second"]), person("ben", &["own"])];
        write_people(folder.path(), &both).expect("written");
        let people = People::open(folder.path()).expect("two");
        let [hers, his] = both
            .each_ref()
            .map(|enrolled| invite(folder.path(), &enrolled.person, false).expect("a code"));
        for removed in [(2, 1), (0, 0)] {
            assert_eq!(remove(folder.path(), &both[0].person).ok(), Some(removed));
        }
        assert_eq!(names(&people), ["ben"]);
        assert!(people.enrol(&hers, &both[0]).is_err());
        assert!(people.invitation(&his).is_some());
    }

    /// A typing mistake in the file must not lock all users out.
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
