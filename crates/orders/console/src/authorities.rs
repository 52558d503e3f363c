//! Caches the display titles of authorities, which come from the register of the console's approver
//! or intake desk. An authority without a title is shown by its id in words.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bailiwick_api::console::AuthorityTitles;
use bailiwick_api::desk::AuthorityCard;
use bailiwick_casework::display_name::{checked_name, display_name};
use bailiwick_locks::lock;
use bailiwick_types::Name;

use crate::page_error::PageError;
use crate::{Console, Serves};

/// How long the display names of authorities are cached. The register seldom changes.
const TITLE_CACHE_LIFETIME: Duration = Duration::from_mins(5);

/// The cache of authorities' titles.
#[derive(Default)]
pub(crate) struct Authorities(Mutex<TitleCache>);

#[derive(Default)]
struct TitleCache {
    /// When the display names of authorities were last requested.
    asked: Option<Instant>,
    titles: BTreeMap<Name, String>,
}

impl Authorities {
    fn lock_cache(&self) -> MutexGuard<'_, TitleCache> {
        lock(&self.0)
    }
}

impl Console {
    /// Fetches the authorities' titles from the upstream service if the cache has expired.
    pub(crate) async fn learn_titles(&self, person: &Name) {
        {
            let mut known = self.authorities.lock_cache();
            if known
                .asked
                .is_some_and(|asked| asked.elapsed() < TITLE_CACHE_LIFETIME)
            {
                return;
            }

            // Record the time before fetching the authorities' display names, so that concurrent
            // page loads do not fetch them too.
            known.asked = Some(Instant::now());
        }

        // An intake desk has no separate route for the authorities' display names. It returns them
        // from `/v1/office`.
        let path = match self.config.serves {
            Serves::Approver => "/v1/authorities",
            Serves::Desk => "/v1/office",
        };

        let read: Result<AuthorityTitles, PageError> = self.upstream.get(person, path).await;
        let mut known = self.authorities.lock_cache();
        match read {
            Ok(read) => {
                known.titles = read
                    .authorities
                    .into_iter()
                    .map(|entry| (entry.authority, entry.title))
                    .collect();
            }
            // The service is unreachable or refuses this person, so retry on the next page load.
            Err(PageError::Away | PageError::Refused { .. }) => known.asked = None,
            Err(_) => {}
        }
    }

    /// Adds the titles of authorities that may be newer than the cache.
    pub(crate) fn add_titles(&self, cards: &[AuthorityCard]) {
        let titles = cards
            .iter()
            .filter_map(|card| Some((card.authority.clone(), card.title.clone()?)));
        self.authorities.lock_cache().titles.extend(titles);
    }

    /// Returns an authority's name for pages.
    pub(crate) fn authority(&self, id: &Name) -> String {
        let known = self.authorities.lock_cache();
        checked_name(id, known.titles.get(id).map(String::as_str))
    }

    /// Returns an authority's name for letters.
    pub(crate) fn addressee(&self, id: &Name) -> String {
        let known = self.authorities.lock_cache();
        display_name(id, known.titles.get(id).map(String::as_str))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::desk::AuthorityTitle;

    use crate::testing::{CASE, World, name};

    #[tokio::test]
    async fn pages_call_an_authority_as_the_register_does() {
        let world = World::new();
        let title = AuthorityTitle {
            authority: name("amtsgericht-berlin"),
            title: "Landgericht Berlin".to_owned(),
        };
        *world.approver.titles.lock().expect("unpoisoned") = vec![title];
        let ada = world.cookie();
        for path in ["/", CASE] {
            let page = world.get(path, &ada).await.text;
            assert!(
                page.contains("Landgericht Berlin [amtsgericht-berlin], 2026/"),
                "{page}"
            );
        }
    }
}
