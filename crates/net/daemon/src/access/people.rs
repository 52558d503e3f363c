//! Reads the people of a trust file at every call, so that a person who is removed from the file
//! loses access at once.
//!
//! Only the names are parsed. A mistake elsewhere in the file therefore neither locks people out
//! nor keeps a removed person in. Keys take effect through `crate::trust_source`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use bailiwick_locks::lock;
use bailiwick_types::{Jurisdiction, Name, Role, Slot};
use hyper::StatusCode;
use serde::Deserialize;

use crate::http::Denial;
use crate::publishing::confirmation;
use crate::trust_source::TrustSource;

/// A position for which a trust file lists people.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Post {
    /// A reviewer of the approver in this committee and slot.
    Reviewer(Role, Slot),
    /// A member of the rights panel.
    Panel,
    /// A clerk or a caseworker.
    Clerk,
}

/// The people that a trust file lists.
#[derive(Debug, Default, Deserialize)]
pub struct People {
    #[serde(default)]
    jurisdictions: Vec<Staff>,
}

#[derive(Debug, Deserialize)]
struct Staff {
    jurisdiction: Jurisdiction,
    #[serde(default)]
    roster: Roster,
    #[serde(default)]
    panel: Vec<Entry>,
    #[serde(default)]
    caseworkers: Vec<Entry>,
    #[serde(default)]
    clerks: Vec<Name>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
struct Roster {
    workflow: Committee,
    legal_review: Committee,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Committee {
    members: Vec<Member>,
}

#[derive(Debug, Deserialize)]
struct Member {
    slot: Slot,
    #[serde(default)]
    reviewers: Vec<Entry>,
}

#[derive(Debug, Deserialize)]
struct Entry {
    person: Name,
}

impl People {
    /// Returns the jurisdictions in which the trust file lists a person in the given position, such
    /// as clerk or reviewer.
    pub fn places(&self, person: &Name, post: Post) -> BTreeSet<Jurisdiction> {
        self.jurisdictions
            .iter()
            .filter(|staff| staff.lists_person(person, post))
            .map(|staff| staff.jurisdiction)
            .collect()
    }

    /// Returns whether the trust file lists a person in the given position in the jurisdiction
    /// `place`, or in any jurisdiction if that is `None`.
    pub fn has(&self, person: &Name, post: Post, place: Option<Jurisdiction>) -> bool {
        self.places(person, post)
            .into_iter()
            .any(|listed| place.is_none_or(|place| place == listed))
    }

    /// Returns the people who are clerks or caseworkers in any jurisdiction.
    pub fn clerks(&self) -> BTreeSet<&Name> {
        self.jurisdictions
            .iter()
            .flat_map(|staff| {
                let caseworkers = staff.caseworkers.iter().map(|entry| &entry.person);
                caseworkers.chain(&staff.clerks)
            })
            .collect()
    }

    /// Returns whether the trust file lists a person in the given position in all of its
    /// jurisdictions.
    pub fn has_everywhere(&self, person: &Name, post: Post) -> bool {
        !self.jurisdictions.is_empty()
            && self
                .jurisdictions
                .iter()
                .all(|staff| staff.lists_person(person, post))
    }
}

impl Staff {
    fn lists_person(&self, person: &Name, post: Post) -> bool {
        let lists = |entries: &[Entry]| entries.iter().any(|entry| entry.person == *person);
        match post {
            Post::Panel => lists(&self.panel),
            Post::Clerk => lists(&self.caseworkers) || self.clerks.contains(person),
            Post::Reviewer(role, slot) => {
                let committee = match role {
                    Role::Workflow => &self.roster.workflow,
                    Role::LegalReview => &self.roster.legal_review,
                };
                committee
                    .members
                    .iter()
                    .any(|member| member.slot == slot && lists(&member.reviewers))
            }
        }
    }
}

/// A trust file on disk, as the source of who has access.
#[derive(Debug)]
pub struct TrustedPeople {
    source: Arc<TrustSource>,
    /// The text that was parsed last, and its people.
    parsed: Mutex<(Arc<str>, Arc<People>)>,
}

impl TrustedPeople {
    /// Follows the trust file at `path`, which need not be signed. The file is not read yet.
    pub fn new(path: PathBuf) -> Self {
        // Only a signed file is compared with a copy in a data folder.
        Self::from_source(TrustSource::open(&path, Path::new(""), None))
    }

    /// Follows a service's trust file. If the file must be signed, a forged, changed or older one
    /// is ignored.
    pub fn from_source(source: Arc<TrustSource>) -> Self {
        Self {
            source,
            parsed: Mutex::default(),
        }
    }

    /// Returns the people that the file lists now.
    ///
    /// # Errors
    /// Fails with status 503 while the file cannot be read or parsed. An earlier version is not
    /// used instead, because the faulty edit may have been meant to remove a person. It also
    /// fails while the service cannot confirm that its bundle is current.
    pub fn now(&self) -> Result<Arc<People>, Denial> {
        if confirmation::has_lapsed() {
            let reason = "this service cannot confirm that its bundle is current, so no person has \
                          access: your administrator must publish the newest bundle and revocation list";
            let status = StatusCode::SERVICE_UNAVAILABLE;
            return Err(Denial::new(status, "trust", "unconfirmed", reason));
        }

        self.read().map_err(|error| {
            let path = self.source.path().display();
            let error = format!("{error:#}");
            tracing::error!(%path, error, "cannot read the people of the trust file");

            let reason = "the trust file cannot be read, so no person has access: correct the \
                          file, as the service's log describes";
            Denial::new(
                StatusCode::SERVICE_UNAVAILABLE,
                "trust",
                "unreadable",
                reason,
            )
        })
    }

    fn read(&self) -> anyhow::Result<Arc<People>> {
        let text = self.source.read_for_access()?;
        let mut parsed = lock(&self.parsed);
        if parsed.0 != text {
            let people: People = toml::from_str(&text)?;
            *parsed = (text, Arc::new(people));
        }
        Ok(parsed.1.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = include_str!("../../../../../config/trust.toml");

    #[test]
    fn a_post_in_one_jurisdiction_is_not_a_post_in_all() -> anyhow::Result<()> {
        let people: People = toml::from_str(
            "[[jurisdictions]]\njurisdiction = 'FR'\nclerks = ['ada', 'ben']\n\
             [[jurisdictions]]\njurisdiction = 'DE'\nclerks = ['ada']\n",
        )?;
        let ada: Name = "ada".parse()?;
        let ben: Name = "ben".parse()?;
        assert!(people.has_everywhere(&ada, Post::Clerk));
        assert!(!people.has_everywhere(&ben, Post::Clerk));
        assert!(!People::default().has_everywhere(&ada, Post::Clerk));
        Ok(())
    }

    #[test]
    fn access_follows_the_trust_file_on_disk() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let path = folder.path().join("trust.toml");
        let trusted = TrustedPeople::new(path.clone());
        let has = |person: &str, post, place: &str| {
            let person: Name = person.parse().expect("a name");
            let people = trusted.now().ok()?;
            Some(people.has(&person, post, place.parse().ok()))
        };

        let first = Post::Reviewer(Role::Workflow, Slot::new(1)?);
        let legal = Post::Reviewer(Role::LegalReview, Slot::new(1)?);
        assert_eq!(has("anna", first, "FR"), None, "there is no file");

        std::fs::write(&path, SAMPLE)?;
        let posts = [first, legal, Post::Panel, Post::Clerk];
        for (person, own_posts) in [
            ("anna", &[first, Post::Clerk][..]),
            ("dora", &[legal]),
            ("gina", &[Post::Panel]),
            ("jonas", &[Post::Clerk]),
            ("mila", &[Post::Clerk]),
            ("ben", &[]),
            ("zoe", &[]),
        ] {
            for post in posts {
                let expected = Some(own_posts.contains(&post));
                assert_eq!(has(person, post, "FR"), expected, "{person}: {post:?}");
                assert_eq!(has(person, post, "any"), expected, "{person}: {post:?}");
                assert_eq!(has(person, post, "US"), Some(false), "{person}: {post:?}");
            }
        }

        // The edit keeps the file's length, and has a mistake that services refuse at startup.
        let edited = SAMPLE
            .replace("\"anna\"", "\"anne\"")
            .replace("origin =", "oriign =");
        std::fs::write(&path, edited)?;
        assert_eq!(has("anna", first, "FR"), Some(false));
        assert_eq!(has("gina", Post::Panel, "FR"), Some(true));

        std::fs::write(&path, format!("{SAMPLE}\n[["))?;
        assert_eq!(has("gina", Post::Panel, "FR"), None, "it is not TOML");
        Ok(())
    }
}
