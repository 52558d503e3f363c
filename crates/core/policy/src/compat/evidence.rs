//! Writes and parses a [`Measurement`] as the evidence of a finding.
//!
//! The texts are part of the findings that an approver signs, so stored findings contain them.
//! Never change a text. Add a new variant instead.

use std::fmt;

use bailiwick_types::Timestamp;

use crate::measurement::Measurement;

impl Measurement {
    /// Parses a finding's evidence. Returns `None` if it is not the text of a measurement.
    pub fn parse(evidence: &str) -> Option<Self> {
        let instants: Vec<Timestamp> = evidence
            .split(' ')
            .filter_map(|word| Timestamp::parse_rfc3339(word).ok())
            .collect();
        let numbers: Vec<u32> = evidence
            .split([' ', ','])
            .filter_map(|word| word.parse().ok())
            .collect();

        let candidates = match (&instants[..], &numbers[..]) {
            (&[from, until], []) => vec![
                Self::Validity { from, until },
                Self::Arrival {
                    arrived_at: from,
                    wait_until: until,
                },
            ],
            ([], &[limit]) => vec![
                Self::OffenceThreshold { years: limit },
                Self::ValidationPeriod { hours: limit },
                Self::GagLimit { days: limit },
            ],
            ([], &[value, limit]) => vec![
                Self::Window {
                    minutes: value,
                    max_minutes: limit,
                },
                Self::People {
                    people: value,
                    max_people: limit,
                },
            ],
            ([], &[subjects, max_subjects, cap, max_records, ..]) => vec![Self::RequestSize {
                subjects,
                max_subjects,
                cap,
                max_records,
                selected: numbers.get(4).copied(),
            }],
            _ => return None,
        };

        // Comparing the texts keeps the wording in one place.
        candidates
            .into_iter()
            .find(|candidate| candidate.to_string() == evidence)
    }
}

impl fmt::Display for Measurement {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Arrival {
                arrived_at,
                wait_until,
            } => write!(
                formatter,
                "arrived {arrived_at} and waits until {wait_until}"
            ),
            Self::Validity { from, until } => write!(formatter, "valid {from} to {until}"),
            Self::OffenceThreshold { years } => write!(formatter, "at least {years} years"),
            Self::Window {
                minutes,
                max_minutes,
            } => write!(formatter, "{minutes} minutes; the limit is {max_minutes}"),
            Self::RequestSize {
                subjects,
                max_subjects,
                cap,
                max_records,
                selected,
            } => {
                let selected = selected.map_or("none yet".to_owned(), |count| count.to_string());
                write!(
                    formatter,
                    "{subjects} of {max_subjects} subjects, cap {cap} of {max_records} records, {selected} selected"
                )
            }
            Self::People { people, max_people } => write!(
                formatter,
                "{people} people by one number or address, {max_people} allowed"
            ),
            Self::ValidationPeriod { hours } => {
                write!(formatter, "within {hours} hours of receipt")
            }
            Self::GagLimit { days } => write!(formatter, "gag of at most {days} days"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signed_texts_of_earlier_releases_are_written_and_parsed() {
        let size = |selected| Measurement::RequestSize {
            subjects: 12,
            max_subjects: 10,
            cap: 100,
            max_records: 1000,
            selected,
        };

        for (measurement, text) in [
            (
                Measurement::Validity {
                    from: Timestamp::from_seconds(60),
                    until: Timestamp::from_seconds(3600),
                },
                "valid 1970-01-01T00:01:00Z to 1970-01-01T01:00:00Z",
            ),
            (
                Measurement::OffenceThreshold { years: 3 },
                "at least 3 years",
            ),
            (
                Measurement::Window {
                    minutes: 11,
                    max_minutes: 10,
                },
                "11 minutes; the limit is 10",
            ),
            (
                size(Some(4000)),
                "12 of 10 subjects, cap 100 of 1000 records, 4000 selected",
            ),
            (
                size(None),
                "12 of 10 subjects, cap 100 of 1000 records, none yet selected",
            ),
            (
                Measurement::People {
                    people: 2,
                    max_people: 1,
                },
                "2 people by one number or address, 1 allowed",
            ),
            (
                Measurement::ValidationPeriod { hours: 48 },
                "within 48 hours of receipt",
            ),
            (Measurement::GagLimit { days: 90 }, "gag of at most 90 days"),
        ] {
            assert_eq!(measurement.to_string(), text);
            assert_eq!(Measurement::parse(text), Some(measurement));
        }

        for text in [
            "",
            "3 scope lines",
            "11 of 10 minutes",
            "at least 3 years or more",
        ] {
            assert_eq!(Measurement::parse(text), None, "{text}");
        }
    }
}
