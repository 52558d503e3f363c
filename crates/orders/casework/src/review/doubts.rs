//! Tells reviewers, before any record opens, that a phone number of a request's subjects has a
//! reported end which the selection ignores, or is left out on intake's word.

use bailiwick_answer::Language;
use bailiwick_answer::doubt::DoubtfulEnd;
use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_client::Cluster;
use bailiwick_client::extensions::read_extensions;
use bailiwick_client::numbers::doubtful_endings;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use futures::future::try_join;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::losses::READ_TIMEOUT;

/// The doubtful ends of the numbers that a request's subjects may have had in its period.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Doubts {
    /// The doubtful ends.
    pub ends: Vec<DoubtfulEnd>,
    /// Whether the request leaves out a number, because intake has found that it was replaced in
    /// another jurisdiction.
    #[serde(default)]
    pub has_replaced_number: bool,
    /// Whether the vaults did not answer in time.
    pub unknown: bool,
}

impl Doubts {
    /// Asks the vaults. A search and a request that is no longer open have no doubtful ends.
    pub async fn read(cluster: &Cluster, view: &RequestView) -> Self {
        if !view.state.is_open() || view.request.purpose == Purpose::Search {
            return Self::default();
        }

        let reading = try_join(
            doubtful_endings(cluster, view.request.jurisdiction, view.id),
            read_extensions(cluster, &view.request),
        );
        match tokio::time::timeout(READ_TIMEOUT, Box::pin(reading)).await {
            Ok(Ok((endings, extensions))) => Self {
                ends: endings.iter().map(DoubtfulEnd::from).collect(),
                has_replaced_number: extensions
                    .is_some_and(|list| !list.carry_rules().replaced.is_empty()),
                unknown: false,
            },
            _ => Self {
                unknown: true,
                ..Self::default()
            },
        }
    }

    /// Returns whether there is nothing to tell.
    pub fn is_empty(&self) -> bool {
        self.ends.is_empty() && !self.has_replaced_number && !self.unknown
    }

    /// Returns the fields for the command line.
    pub fn fields(&self) -> Vec<(&'static str, String)> {
        let describe = |end: &DoubtfulEnd| {
            let mark = end.mark(Language::English);
            format!("an account may have given up its phone number: {mark}")
        };

        let mut texts: Vec<String> = self.ends.iter().map(describe).collect();
        if self.has_replaced_number {
            let text = "a number is left out, because intake says that its account confirmed one \
                        in another jurisdiction before the period";
            texts.push(text.to_owned());
        }
        if self.unknown {
            texts.push("could not be checked".to_owned());
        }

        texts
            .into_iter()
            .map(|text| ("doubtful end", text))
            .collect()
    }
}

impl Described for Doubts {
    fn schema(schemas: &mut Schemas) -> Value {
        let end = Object::new("A reported end of a phone number that is not relied on.")
            .field::<String>(schemas, "doubtful_end", "The reported minute.", false)
            .field::<String>(
                schemas,
                "doubtful_because",
                "`unconfirmed`, `theft` or `unmatched`.",
                false,
            )
            .field::<String>(schemas, "ended_by", "A later end that is certain.", true)
            .finish(false);

        let mut schema = Object::new("The doubtful ends of the accounts' phone numbers.")
            .field::<bool>(
                schemas,
                "has_replaced_number",
                "True if a number is left out because it was replaced in another jurisdiction.",
                false,
            )
            .field::<bool>(
                schemas,
                "unknown",
                "True if the vaults did not answer.",
                false,
            )
            .finish(false);
        schema["properties"]["ends"] = json!({ "type": "array", "items": end });

        schema
    }
}
