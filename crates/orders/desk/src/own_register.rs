//! The desk's own register of authorities, and the HTTP handler that searches it for the order
//! form. The desk follows changes of the file while it runs. `authorities` reads the cluster's
//! register.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use arc_swap::ArcSwap;
use bailiwick_api::desk::{AuthorityCard, AuthorityCards, CardSearch};
use bailiwick_casework::review::cases::unaccented;
use bailiwick_client::register::read_register_from;
use bailiwick_daemon::register_file;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_locks::lock;
use bailiwick_policy::european::forum_policy;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_policy::{AuthorityEntry, Policy, Register};
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{Jurisdiction, Name};
use futures::future::join_all;

use super::Desk;

/// The register file that the desk's configuration names. Without one, the register is empty.
pub(super) struct OwnRegister {
    path: Option<PathBuf>,
    /// The last valid content of the file.
    last: ArcSwap<Register>,
    index: Mutex<Arc<SearchIndex>>,
}

impl OwnRegister {
    /// Reads the file, which must be valid at first.
    pub(super) fn open(path: Option<PathBuf>) -> anyhow::Result<Self> {
        let first = path.as_deref().map(register_file::read).transpose()?;
        Ok(Self {
            path,
            last: ArcSwap::new(first.unwrap_or_default()),
            index: Mutex::default(),
        })
    }

    /// Returns the register on disk. While the file is damaged, it returns the last valid one.
    pub(super) fn get(&self) -> Arc<Register> {
        if let Some(Ok(register)) = self.path.as_deref().map(register_file::read) {
            self.last.store(register);
        }
        self.last.load_full()
    }

    /// Returns why the file is not used, for the desk's health.
    pub(super) fn fault(&self) -> Option<String> {
        let error = register_file::read(self.path.as_deref()?).err()?;
        Some(format!("{error:#}; the desk keeps its previous register"))
    }

    fn index(&self) -> Arc<SearchIndex> {
        let register = self.get();
        let mut index = lock(&self.index);
        if !Arc::ptr_eq(&index.register, &register) {
            *index = Arc::new(SearchIndex::new(register));
        }
        index.clone()
    }
}

/// A register, with the text by which each authority is found.
#[derive(Default)]
struct SearchIndex {
    register: Arc<Register>,
    /// The searchable text and the id of each authority. Short titles come first, because the typed
    /// words make up more of them.
    texts: Vec<(String, Name)>,
}

impl SearchIndex {
    fn new(register: Arc<Register>) -> Self {
        let text = |entry: &AuthorityEntry| {
            let id = entry.name.as_str();
            let title = register
                .titles()
                .get(&entry.name)
                .map_or(id, String::as_str);
            let parts = [title, id, entry.forum.as_str()].map(unaccented);
            (parts.join(" "), entry.name.clone())
        };
        let mut texts: Vec<_> = register.authorities().map(text).collect();
        texts.sort_by_cached_key(|(text, _)| text.find(' '));
        Self { register, texts }
    }

    /// Returns the authorities whose texts have all the words of `query`.
    fn find(&self, query: &str) -> impl Iterator<Item = &AuthorityEntry> + use<'_> {
        let words: Vec<String> = query.split_whitespace().map(unaccented).collect();
        self.texts
            .iter()
            .filter(move |(text, _)| words.iter().all(|word| text.contains(word)))
            .filter_map(|(_, name)| self.register.authority(name))
    }
}

fn card(register: &Register, entry: &AuthorityEntry) -> AuthorityCard {
    let kind = entry.kind.as_str().to_owned();
    let mut card = AuthorityCard::new(entry.name.clone(), entry.forum, kind);
    card.officers = entry
        .officers
        .iter()
        .filter(|officer| officer.status == AuthorityStatus::Active)
        .map(|officer| officer.name.clone())
        .collect();
    card.seals = entry.seals.iter().copied().collect();
    card.title = register.titles().get(&entry.name).cloned();
    card.language = register.language(&entry.name).map(|code| code.to_string());
    card
}

/// Selects the cards of the authorities for which `is_offered` holds.
fn select(
    index: &SearchIndex,
    asked: &CardSearch,
    is_offered: impl Fn(&AuthorityEntry) -> bool,
) -> AuthorityCards {
    let register = &index.register;
    let matches: Box<dyn Iterator<Item = &AuthorityEntry>> = match &asked.q {
        Some(query) => Box::new(index.find(query)),
        None => Box::new(register.authorities()),
    };

    let mut matches = matches.filter(|entry| is_offered(entry));
    let limit = asked.limit.map_or(usize::MAX, |limit| limit as usize);
    let mut entries: Vec<_> = matches.by_ref().take(limit).collect();
    for name in asked.authority.iter().chain(&asked.validator) {
        if entries.iter().all(|entry| entry.name != *name) {
            entries.extend(register.authority(name).filter(|entry| is_offered(entry)));
        }
    }

    let mut cards = AuthorityCards::default();
    cards.more = matches.next().is_some();
    cards.authorities = entries.iter().map(|entry| card(register, entry)).collect();
    cards
}

/// Returns whether rule R01 needs an authority's entry in the log of the jurisdiction with the
/// policy `custody`. That is so if both policies accept the authority, and not both list it.
fn needs_logged_entry(entry: &AuthorityEntry, forum: &Policy, custody: &Policy) -> bool {
    let reaches = [forum.reach(), custody.reach()];
    let mut unlisted = reaches
        .into_iter()
        .filter(|reach| !reach.authorities.contains(&entry.name))
        .peekable();
    custody.reach().accepts(entry.forum, None)
        && unlisted.peek().is_some()
        && unlisted.all(|reach| reach.admits(&entry.name, entry.forum, entry.kind))
}

impl Desk {
    fn own_policy(&self, jurisdiction: Jurisdiction) -> Option<&Policy> {
        self.policies.get(&jurisdiction).map(|file| &file.policy)
    }

    /// Returns the policy that defines the instruments of `forum`, for a request in `custody`.
    pub(crate) fn forum_policy(
        &self,
        forum: Jurisdiction,
        custody: Option<Jurisdiction>,
    ) -> Option<&Policy> {
        let policies = self.policies.values().map(|file| &file.policy);
        forum_policy(policies, forum, custody)
    }

    /// Returns the jurisdictions whose approvers would refuse an authority only because its entry
    /// has not taken effect there. It leaves out those that do not answer, because it only guides
    /// the clerk.
    async fn awaited_in(&self, entry: &AuthorityEntry) -> Vec<Jurisdiction> {
        let jurisdictions: Vec<Jurisdiction> = self
            .custodies
            .keys()
            .copied()
            .filter(|jurisdiction| {
                self.forum_policy(entry.forum, Some(*jurisdiction))
                    .zip(self.own_policy(*jurisdiction))
                    .is_some_and(|(forum, custody)| needs_logged_entry(entry, forum, custody))
            })
            .collect();
        let reads: Vec<_> = jurisdictions
            .iter()
            .map(|jurisdiction| read_register_from(&self.cluster, *jurisdiction, &entry.name))
            .collect();

        let own = entry.to_bytes();
        jurisdictions
            .into_iter()
            .zip(join_all(reads).await)
            .filter_map(|(jurisdiction, page)| {
                let first = page.ok()?.authorities.into_iter().next();
                first
                    .is_none_or(|logged| logged.entry != own)
                    .then_some(jurisdiction)
            })
            .collect()
    }
}

pub(super) async fn search(desk: Call<Desk>, asked: CardSearch) -> Result<AuthorityCards, Problem> {
    if asked
        .q
        .as_ref()
        .is_some_and(|query| query.len() > TEXT_BYTES)
    {
        return Err(Problem::input("q", "length", "longer than 1,024 bytes"));
    }

    let index = desk.register.index();
    let mut cards = select(&index, &asked, |entry| {
        let law = desk.own_policy(entry.forum).and_then(Policy::law);
        entry.status == AuthorityStatus::Active
            && entry.name.as_str() != DRILL
            && !law.is_some_and(|law| law.is_own_office(&entry.name))
    });

    if let Some(name) = &asked.authority
        && let Some(entry) = index.register.authority(name)
        && let Some(card) = cards
            .authorities
            .iter_mut()
            .find(|card| card.authority == *name)
    {
        card.awaited_in = desk.awaited_in(entry).await;
    }

    Ok(cards)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::time::Instant;

    use super::*;

    fn station(number: usize) -> String {
        let town = ["Pune", "Créteil", "Köln"][number % 3];
        format!(
            "[[authorities]]\nname = \"ps-{number}\"\ntitle = \"Police Station {town} {number}\"\n\
             forum = \"DE\"\nkind = \"police\"\ncompetences = [\"subscriber\"]\nstatus = \"active\"\n\
             keys = []\ncallback_contact = \"+49 30 {number}, post@ps-{number}.example\"\n\n"
        )
    }

    fn ids(own: &OwnRegister, query: &str, authority: &str) -> (Vec<String>, bool) {
        let mut asked = CardSearch::default();
        (asked.q, asked.limit) = (Some(query.to_owned()), Some(3));
        asked.authority = authority.parse().ok();
        let cards = select(&own.index(), &asked, |it| it.name.as_str() != "ps-13");
        let ids = cards.authorities.iter().map(|it| it.authority.to_string());
        (ids.collect(), cards.more)
    }

    /// With `--nocapture`, this test prints how long loading and searching take.
    #[test]
    #[allow(clippy::print_stdout, reason = "it reports a measurement")]
    fn one_of_50_000_authorities_is_found_by_typing() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("register.toml");
        std::fs::write(&path, (0..50_000).map(station).collect::<String>()).unwrap();

        let start = Instant::now();
        let own = OwnRegister::open(Some(path)).unwrap();
        let loaded = start.elapsed();
        let index = own.index();
        let indexed = start.elapsed() - loaded;
        let start = Instant::now();
        assert_eq!(index.find("station koln 49997").count(), 1);

        let searched = start.elapsed();
        println!("loaded in {loaded:?}, indexed in {indexed:?}, searched in {searched:?}");

        let (found, more) = ids(&own, "CRETEIL, police 4999", "");
        assert_eq!((found[0].as_str(), found.len(), more), ("ps-4999", 3, true));
        assert_eq!(ids(&own, "lyon", "ps-7"), (vec!["ps-7".to_owned()], false));

        let (found, _) = ids(&own, "créteil 13", "ps-13");
        assert_eq!(found, ["ps-130", "ps-133", "ps-136"]);
    }

    #[test]
    fn the_desk_follows_its_file_and_outlasts_a_damaged_one() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("register.toml");
        std::fs::write(&path, station(0)).unwrap();
        let own = OwnRegister::open(Some(path.clone())).unwrap();
        assert!(ids(&own, "köln", "").0.is_empty());
        std::fs::write(&path, station(0) + &station(2)).unwrap();
        assert_eq!(ids(&own, "köln", "").0, ["ps-2"]);
        assert_eq!(own.fault(), None);
        std::fs::write(&path, "[[authorities]]").unwrap();
        assert_eq!(ids(&own, "köln", "").0, ["ps-2"]);
        assert!(own.fault().unwrap().contains("missing field"));
        assert!(OwnRegister::open(Some(path)).is_err());
    }

    #[test]
    fn only_an_admitted_authority_waits_for_the_clusters_register() {
        let sample = include_str!("../../../../config/policies/EU.toml");
        let admitting = sample.replace("# registered =", "registered =");
        let listing = sample.replace("polizei-berlin", "ps-0");
        let [closed, admitting, listing] =
            [sample, &admitting, &listing].map(|text| Policy::parse(text).unwrap());
        let register = Register::parse(&station(0)).unwrap();
        let entry = register.authorities().next().unwrap();

        for (forum, custody, waits) in [
            (&admitting, &admitting, true),
            (&listing, &admitting, true),
            (&admitting, &listing, true),
            (&listing, &listing, false),
            (&admitting, &closed, false),
        ] {
            assert_eq!(needs_logged_entry(entry, forum, custody), waits);
        }
    }
}
