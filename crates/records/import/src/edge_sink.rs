//! Sends the batches of an import to an edge.

use std::sync::Mutex;

use bailiwick_api::edge::{EndingInput, PutEndings, PutRecords, RecordInput, RecordResult};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::calls::edge_failure;

use super::number_rows;
use super::transfer::Sink;

/// The edge that an import sends to, with a pool of connections: one for each batch that is sent at
/// the same time.
pub struct EdgeSink {
    first: EdgeClient,
    idle: Mutex<Vec<EdgeClient>>,
    has_endings: bool,
    has_numbers: bool,
}

impl EdgeSink {
    /// Creates a sink that sends to `edge`.
    pub fn new(edge: EdgeClient) -> Self {
        Self {
            first: edge,
            idle: Mutex::default(),
            has_endings: false,
            has_numbers: false,
        }
    }

    /// Sets whether each row reports that an account no longer has its phone number
    /// ([`crate::columns::Mapping::with_endings`]).
    #[must_use]
    pub fn with_endings(self, has_endings: bool) -> Self {
        Self {
            has_endings,
            ..self
        }
    }

    /// Sets whether each row states an account's number
    /// ([`crate::columns::Mapping::with_numbers`]).
    #[must_use]
    pub fn with_numbers(self, has_numbers: bool) -> Self {
        Self {
            has_numbers,
            ..self
        }
    }

    fn lock_idle_clients(&self) -> std::sync::MutexGuard<'_, Vec<EdgeClient>> {
        self.idle
            .lock()
            .expect("nothing panics while it holds the idle connections")
    }
}

impl Sink for EdgeSink {
    async fn put(&self, records: Vec<RecordInput>) -> Result<Vec<RecordResult>, Failure> {
        let kept = self.lock_idle_clients().pop();
        let edge = kept.unwrap_or_else(|| self.first.clone());
        let put = if self.has_numbers {
            let reply = edge.put_numbers(&number_rows::call(records)).await;
            reply.map(|reply| reply.results.into_iter().map(number_rows::result).collect())
        } else if self.has_endings {
            let reply = edge.end_numbers(&endings(records)).await;
            reply.map(|reply| reply.results)
        } else {
            let reply = edge.put(&PutRecords { records }).await;
            reply.map(|reply| reply.results)
        };
        self.lock_idle_clients().push(edge);
        put.map_err(|error| edge_failure(&error))
    }
}

/// Converts rows to the body of a call that ends phone numbers.
pub(crate) fn endings(rows: Vec<RecordInput>) -> PutEndings {
    let mut call = PutEndings::default();
    call.records = rows.into_iter().map(ending).collect();
    call
}

/// Converts a row to a report that an account no longer has its phone number. The edge refuses it
/// if a value is missing.
pub(crate) fn ending(row: RecordInput) -> EndingInput {
    let mut ending = EndingInput::default();
    (ending.account, ending.residence) = (row.account, row.residence);
    if let Some(phone) = row.phone {
        ending.number = Some(phone.number).filter(|number| !number.is_empty());
        ending.ended_at = phone.confirmed_at;
    }
    // An exported table may have a key of its own in this column, which names no record.
    let is_uuid =
        |id: &String| hex::decode(id.trim().replace('-', "")).is_ok_and(|id| id.len() == 16);
    ending.id = row.id.filter(|id| ending.number.is_none() && is_uuid(id));
    ending
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use serde_json::{Value, json};

    use super::*;
    use crate::columns::Mapping;
    use crate::source::{Reading, Source};

    const AT: &str = "2026-12-21T08:00:00Z";
    const ID: &str = "0bd4f521-4813-8952-712e-9584ef9db8e5";

    /// Returns each row of a file as the edge gets it, or the field for which the row is refused.
    fn sent(text: &str) -> Result<Vec<Value>, Failure> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), text).unwrap();
        let reading = Reading {
            mapping: Mapping::default().with_endings(true),
            ..Reading::default()
        };
        let rows = Source::open_as(file.path(), &reading)?.map(|line| match line.unwrap().record {
            Ok(row) => json!(ending(row)),
            Err(error) => json!(error.field),
        });
        Ok(rows.collect())
    }

    #[test]
    fn an_ending_keeps_its_number_in_every_form_of_file() {
        let named =
            json!({"account": "a", "residence": "DE", "ended_at": AT, "number": "+493023125102"});
        for text in [
            format!("account,residence,phone,ended_at\na,DE,+493023125102,{AT}\n"),
            format!("Ended At;Number;Account;Residence\n{AT};+493023125102;a;DE\n"),
            format!(
                "id,account,residence,ended_at,phone,confirmed_at\n\
                 7,a,DE,{AT},+493023125102,2020-01-01T00:00:00Z\n"
            ),
            named.to_string(),
        ] {
            assert_eq!(sent(&text).unwrap(), std::slice::from_ref(&named), "{text}");
        }
    }

    #[test]
    fn an_ending_without_a_number_names_its_record_or_nothing() {
        let text = format!("account,residence,phone,id,ended_at\na,DE,,{ID},{AT}\na,DE,,7,{AT}\n");
        let expected = [
            json!({"account": "a", "residence": "DE", "ended_at": AT, "id": ID}),
            json!({"account": "a", "residence": "DE", "ended_at": AT}),
        ];
        assert_eq!(sent(&text).unwrap(), expected);
    }

    /// An exported history also has the numbers that are still in use.
    #[test]
    fn a_confirmation_is_never_taken_for_an_ending() {
        let row = format!("a,DE,+493023125102,{AT}");
        let text = format!("account,residence,phone,confirmed_at,ended_at\n{row},\n");
        assert_eq!(sent(&text).unwrap(), [json!("ended_at")]);
        let failure = sent(&format!("account,residence,phone,confirmed_at\n{row}\n")).unwrap_err();
        assert!(format!("{failure:?}").contains("no column ended_at"));
    }
}
