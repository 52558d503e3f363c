//! Compares measured rates with the design's performance goals, and prints one line per goal next
//! to Criterion's output.
//!
//! A missed goal is not an assertion failure, because a busy machine can miss a goal that the
//! program normally reaches. The figure is the median of Criterion's own samples.
#![allow(clippy::print_stdout, reason = "the line is what a goal is for")]

use std::time::Duration;

/// A target rate, together with the rates measured for it.
#[derive(Debug)]
pub struct Goal {
    title: &'static str,
    records_per_second: f64,
    rates: Vec<f64>,
}

impl Goal {
    /// Creates a goal in records per second.
    pub fn new(title: &'static str, records_per_second: f64) -> Self {
        Self {
            title,
            records_per_second,
            rates: Vec::new(),
        }
    }

    /// Adds a sample in which `records` records took the time `took`.
    pub fn note(&mut self, records: usize, took: Duration) {
        self.rates.push(records as f64 / took.as_secs_f64());
    }

    /// Returns the report line: the name, median, goal and verdict, followed by the samples. The
    /// samples are listed in order because a store gets slower as it fills.
    pub fn line(&self) -> String {
        let Self {
            title,
            records_per_second: goal,
            rates,
        } = self;
        let Some(median) = median(rates) else {
            return format!("goal: {title}: not measured in this run");
        };

        let verdict = if median >= *goal { "reached" } else { "MISSED" };
        let build = if cfg!(debug_assertions) {
            ", unoptimised build: says nothing"
        } else {
            ""
        };

        let samples: Vec<String> = rates.iter().map(|rate| format!("{rate:.0}")).collect();
        format!(
            "goal: {title}: median {median:.0} records/s, goal {goal:.0}: {verdict}{build}; in order: {}",
            samples.join(" "),
        )
    }

    /// Prints the report line.
    pub fn print(&self) {
        println!("{}", self.line());
    }
}

/// Returns the median. For an even number of values, it is the higher of the two middle ones.
pub fn median(values: &[f64]) -> Option<f64> {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted.get(sorted.len() / 2).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_goal_is_held_against_the_median() {
        let mut goal = Goal::new("seal", 1000.0);
        assert!(goal.line().ends_with("not measured in this run"));
        for millis in [100, 10, 200] {
            goal.note(100, Duration::from_millis(millis));
        }
        let line = goal.line();
        assert!(
            line.starts_with("goal: seal: median 1000 records/s, goal 1000: reached"),
            "{line}"
        );
        assert!(line.ends_with("in order: 1000 10000 500"), "{line}");
        goal.note(100, Duration::from_millis(200));
        goal.note(100, Duration::from_millis(200));
        assert!(goal.line().contains("MISSED"));
    }
}
