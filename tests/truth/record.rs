//! A record as an answer states it, in `records.json` or in a table of the letter.

use std::net::IpAddr;

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

use crate::time::{self, Time, Window};
use crate::world::Place;

/// What an answer says about the end of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StatedEnd {
    At(Time),
    AtLeast(Time),
    NotReported,
    /// The number may have ended `at`, and is on record until the second time at the latest.
    Doubtful {
        cause: Doubt,
        at: Time,
        ended_by: Option<Time>,
        /// The minute of a doubtful ending that follows a confirmation in another jurisdiction.
        later_doubt: Option<Time>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// The ending was reported after the day's budget was used up.
    Unconfirmed,
    /// A thief may have reported the end.
    MayBeForged,
    /// The account confirmed a number in another jurisdiction.
    ConfirmedAgain,
    /// A thief may have sent such a confirmation.
    MayHaveMoved,
    /// A report may concern another number.
    Unmatched,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    Number {
        number: String,
        from: Time,
        last_confirmed: Time,
        end: StatedEnd,
    },
    Login {
        address: IpAddr,
        at: Time,
        clock_error: i64,
        port: Option<u16>,
        transport: String,
        event: String,
    },
}

impl Fact {
    pub(crate) fn is_login(&self) -> bool {
        matches!(self, Self::Login { .. })
    }

    /// Returns the number or the address.
    pub(crate) fn value(&self) -> String {
        match self {
            Self::Number { number, .. } => number.clone(),
            Self::Login { address, .. } => address.to_string(),
        }
    }

    /// Returns the time of the login, or of the number's last confirmation.
    pub(crate) fn time(&self) -> Time {
        match self {
            Self::Number { last_confirmed, .. } => *last_confirmed,
            Self::Login { at, .. } => *at,
        }
    }
}

/// The user of an account id to whom a record belongs, by the deletions of that id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct User {
    /// The deletion before the record.
    pub(crate) after: Option<Time>,
    /// The deletion after the record.
    pub(crate) until: Option<Time>,
}

#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub(crate) account: String,
    pub(crate) place: Place,
    pub(crate) fact: Fact,
    pub(crate) may_be_forged: bool,
    /// The period of storage, if the record is from `records.json`.
    pub(crate) stored: Option<Window>,
    /// The minute before which a confirmation abroad may have interrupted the number.
    pub(crate) unbroken_from: Option<Time>,
    /// Whether the answer says that the number may be on record from an earlier time.
    pub(crate) may_start_earlier: bool,
    pub(crate) user: User,
    /// The answer's own words, for the report of a failure.
    pub(crate) text: String,
}

impl Record {
    pub(crate) fn from_json(record: &Value, place: Place) -> Result<Self> {
        let text = |field: &str| {
            record[field]
                .as_str()
                .with_context(|| format!("no {field} in {record}"))
        };
        let time = |field: &str| time::parse(text(field)?);
        let fact = if record["kind"] == "phone" {
            let ended_by = time("ended_by").or_else(|_| time("at_most_until")).ok();
            let doubtful = |cause, at| StatedEnd::Doubtful {
                cause,
                at,
                ended_by,
                later_doubt: time("confirmed_again").and(time("doubtful_end")).ok(),
            };

            let end = match (time("confirmed_again"), record["doubtful_because"].as_str()) {
                (Ok(at), _) => {
                    let last = time("last_confirmed_at").or_else(|_| time("at"))?;
                    ensure!(
                        time("at_least_until")? == time::minute(last) && record["until"].is_null(),
                        "the number is not said to last until its last confirmation: {record}"
                    );

                    if record["confirmed_again_suspect"] == true {
                        doubtful(Doubt::MayHaveMoved, at)
                    } else {
                        doubtful(Doubt::ConfirmedAgain, at)
                    }
                }
                (_, Some("unconfirmed")) => doubtful(Doubt::Unconfirmed, time("doubtful_end")?),
                (_, Some("theft")) => doubtful(Doubt::MayBeForged, time("doubtful_end")?),
                (_, Some("unmatched")) => doubtful(Doubt::Unmatched, time("doubtful_end")?),
                (_, Some(other)) => bail!("the test does not know the doubt `{other}`"),
                (_, None) => time("until")
                    .map(StatedEnd::At)
                    .or_else(|_| time("at_least_until").map(StatedEnd::AtLeast))
                    .unwrap_or(StatedEnd::NotReported),
            };

            Fact::Number {
                number: text("value")?.to_owned(),
                from: time("from")?,
                last_confirmed: time("last_confirmed_at").or_else(|_| time("at"))?,
                end,
            }
        } else {
            Fact::Login {
                address: text("value")?.parse()?,
                at: time("at")?,
                clock_error: record["accuracy_ms"].as_i64().unwrap_or(0) / 1000,
                port: record["port"].as_u64().map(u16::try_from).transpose()?,
                transport: text("transport")?.to_owned(),
                event: text("event")?.to_owned(),
            }
        };

        let user = User {
            after: time("earlier_account_deleted_at").ok(),
            until: time("account_deleted_at").ok(),
        };

        Ok(Self {
            account: text("account")?.to_owned(),
            place,
            fact,
            may_be_forged: record["suspect"] == true,
            stored: time("stored_from")
                .ok()
                .zip(time("stored_until").ok())
                .map(|(from, to)| Window { from, to }),
            unbroken_from: time("unbroken_from").ok(),
            may_start_earlier: record["may_start_earlier"] == true,
            user,
            text: format!("records.json of {place}: {record}"),
        })
    }
}
