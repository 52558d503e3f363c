//! Finds phone numbers that share their 16 bits under a cluster's record key, as one pair in 65,536
//! does (docs/explanation/cryptography.md section 6).

use std::collections::{HashMap, HashSet};
use std::fs;

use anyhow::{Context, Result, ensure};
use aws_lc_rs::{digest, hmac};
use serde_json::json;

use crate::cluster::Cluster;
use crate::generator::Story;
use crate::time::iso;
use crate::world::Place;

/// The countries, each with the start of numbers that the generator does not use.
const COUNTRIES: [(Place, &str); 2] = [("DE", "+491716"), ("FR", "+33614")];
/// How many numbers of each country are tried. Nine in ten numbers then have a twin.
const CANDIDATES: u32 = 150_000;

/// Numbers that nobody has yet, by their country and their 16 bits.
pub(crate) struct Twins {
    key: hmac::Key,
    unused: HashMap<(Place, [u8; 2]), String>,
}

fn keyed(key: &hmac::Key, tag: &str, field: &str) -> hmac::Tag {
    let mut message = Vec::new();
    for part in [&format!("bailiwick/v1/{tag}"), field] {
        message.extend((part.len() as u32).to_be_bytes());
        message.extend(part.bytes());
    }
    let hash = digest::digest(&digest::SHA256, &message);
    hmac::sign(key, &[b"record\0\0", hash.as_ref()].concat())
}

impl Twins {
    /// Derives the record key from the edge's signing key, and checks that the edge confuses a
    /// pair.
    pub(crate) fn find(cluster: &Cluster) -> Result<Self> {
        let config: toml::Table =
            fs::read_to_string(cluster.path("dev/edge-1/edge-1.toml"))?.parse()?;
        let file = config["signing_key"].as_str().context("no signing key")?;
        let secret =
            hex::decode(fs::read_to_string(cluster.path("dev/edge-1").join(file))?.trim())?;
        let key = |bytes: &[u8]| hmac::Key::new(hmac::HMAC_SHA256, bytes);
        let mut twins = Self {
            key: key(keyed(&key(&secret), "record", "edge-1").as_ref()),
            unused: HashMap::new(),
        };

        let mut pair = None;
        for (place, prefix) in COUNTRIES {
            for number in (0..CANDIDATES).map(|index| format!("{prefix}{index:06}")) {
                let bits = twins.bits(&number);
                let other = twins.unused.insert((place, bits), number.clone());
                pair = pair.or(other.map(|other| [other, number]));
            }
        }

        let at = iso(cluster.clock.now());
        let mut statuses = Vec::new();
        for number in pair.into_iter().flatten() {
            twins.take(&number, "DE");
            let record =
                json!({"account": "twins", "phone": {"number": number, "confirmed_at": at}});
            statuses.push(cluster.post_to_edge("/v1/record", &record.to_string())?.0);
        }

        ensure!(statuses.last() == Some(&200), "two twins got {statuses:?}");
        Ok(twins)
    }

    pub(crate) fn bits(&self, number: &str) -> [u8; 2] {
        let hash = keyed(&self.key, "identifier", &number[1..]);
        [hash.as_ref()[0], hash.as_ref()[1]]
    }

    /// Replaces every other new number with one that collides with its account's previous number.
    pub(crate) fn hand_out(&mut self, story: &mut Story) {
        let mut seen = HashSet::new();
        for account in 0..story.world.accounts.len() {
            for index in 0..story.world.accounts[account].holdings.len() {
                let holdings = &story.world.accounts[account].holdings;
                let number = holdings[index].number.clone();
                let country = COUNTRIES
                    .iter()
                    .find(|(_, prefix)| number[..3] == prefix[..3]);
                if seen.insert(number.clone())
                    && seen.len().is_multiple_of(2)
                    && let Some(((place, _), previous)) = country.zip(holdings[..index].last())
                    && let Some(twin) = self.take(&previous.number, place)
                {
                    replace_number(story, &number, &twin);
                    seen.remove(&number);
                    seen.insert(twin);
                }
            }
        }
    }

    /// Returns a new number of a country with the bits of `number`, if there is one.
    fn take(&mut self, number: &str, place: Place) -> Option<String> {
        let bits = self.bits(number);
        self.unused.remove(&(place, bits))
    }
}

fn replace_number(story: &mut Story, old: &str, new: &str) {
    for account in &mut story.world.accounts {
        for holding in &mut account.holdings {
            holding.number = holding.number.replace(old, new);
        }
        for (_, text) in &mut account.history {
            *text = text.replace(old, new);
        }
    }

    for event in &mut story.events {
        for pointer in ["/phone/number", "/number"] {
            if let Some(number) = event.body.pointer_mut(pointer)
                && number
                    .as_str()
                    .is_some_and(|text| text.replace(' ', "") == old)
            {
                *number = new.into();
            }
        }
    }
}
