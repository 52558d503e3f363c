//! Tables of cells, rendered as CSV and JSON. The same numbers always give the same bytes.

use std::fmt;

/// One cell.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cell {
    /// A word, or a number that is shown as a band.
    Text(String),
    /// A number.
    Count(u64),
    /// A number of tenths: hours with one decimal.
    Tenths(u64),
    /// An empty cell, for a value that is unknown or not shown.
    Nothing,
}

impl Cell {
    /// Creates a text cell.
    pub fn text(text: impl fmt::Display) -> Self {
        Self::Text(text.to_string())
    }

    /// Returns the cell's value if it is a `Count`.
    pub fn count(&self) -> Option<u64> {
        match self {
            Self::Count(count) => Some(*count),
            _ => None,
        }
    }

    /// Formats the cell as JSON.
    fn to_json(&self) -> String {
        match self {
            Self::Text(text) => serde_json::Value::from(text.as_str()).to_string(),
            Self::Nothing => "null".to_owned(),
            number => number.to_string(),
        }
    }

    /// Parses a cell in a numeric column.
    pub(crate) fn parse_number(text: &str) -> Self {
        let tenths = |(whole, tenth): (&str, &str)| {
            let whole: u64 = whole.parse().ok()?;
            let tenth: u64 = tenth.parse().ok().filter(|_| tenth.len() == 1)?;
            Some(Self::Tenths(whole.checked_mul(10)? + tenth))
        };
        let count = || text.parse().ok().map(Self::Count);
        let parsed = count().or_else(|| text.split_once('.').and_then(tenths));
        match parsed.filter(|parsed| parsed.to_string() == text) {
            Some(parsed) => parsed,
            None if text.is_empty() => Self::Nothing,
            None => Self::text(text),
        }
    }
}

impl fmt::Display for Cell {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(text) => formatter.write_str(text),
            Self::Count(count) => write!(formatter, "{count}"),
            Self::Tenths(tenths) => write!(formatter, "{}.{}", tenths / 10, tenths % 10),
            Self::Nothing => Ok(()),
        }
    }
}

/// A policy's rule for displaying counts (`[report]`, docs/reference/legal-process.md).
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DisplayRule {
    /// Width of the bands; 1 shows exact counts.
    pub band: u32,
    /// Counts below this are not shown; zeros always are.
    pub suppress_below: u32,
}

impl Default for DisplayRule {
    fn default() -> Self {
        Self {
            band: 1,
            suppress_below: 0,
        }
    }
}

impl DisplayRule {
    /// Returns the cell that displays `count` under this rule.
    pub fn show(self, count: u64) -> Cell {
        let band = u64::from(self.band.max(1));
        let least = u64::from(self.suppress_below);
        if count > 0 && count < least {
            return Cell::Text(format!("<{least}"));
        }
        match (count, band) {
            (0, _) | (_, 1) => Cell::Count(count),
            _ => {
                let from = (count / band * band).max(1);
                Cell::Text(format!("{from}-{}", count / band * band + band - 1))
            }
        }
    }

    /// Returns whether this rule ever hides an exact count.
    pub fn hides(self) -> bool {
        self.band > 1 || self.suppress_below > 1
    }
}

/// A table. Column names and text cells must not contain commas or line breaks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    /// The columns' names.
    pub columns: Vec<&'static str>,
    /// The rows; each has a cell for each column.
    pub rows: Vec<Vec<Cell>>,
}

impl Table {
    /// Returns the index of the named column.
    pub fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| *column == name)
    }

    /// Returns a row's cell in the named column, or an empty cell if there is no such column.
    pub fn cell<'a>(&self, row: &'a [Cell], name: &str) -> &'a Cell {
        self.column(name)
            .and_then(|index| row.get(index))
            .unwrap_or(&Cell::Nothing)
    }

    /// Formats the table as CSV with a header row.
    pub fn csv(&self) -> String {
        let mut text = self.columns.join(",");
        text.push('\n');
        for row in &self.rows {
            let cells: Vec<String> = row.iter().map(Cell::to_string).collect();
            text.push_str(&cells.join(","));
            text.push('\n');
        }
        text
    }

    /// Formats the rows as JSON objects, one per line.
    pub(crate) fn json_rows(&self) -> String {
        let field = |(column, cell): (&&str, &Cell)| format!("\"{column}\":{}", cell.to_json());
        let object = |row: &Vec<Cell>| {
            let fields: Vec<String> = self.columns.iter().zip(row).map(field).collect();
            format!("{{{}}}", fields.join(","))
        };
        let objects: Vec<String> = self.rows.iter().map(object).collect();
        objects.join(",\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_are_shown_as_the_policy_says() {
        let rule = DisplayRule {
            band: 10,
            suppress_below: 5,
        };
        let cells = [0, 1, 4, 5, 9, 10, 27].map(|count| rule.show(count).to_string());
        assert_eq!(cells, ["0", "<5", "<5", "1-9", "1-9", "10-19", "20-29"]);
        assert_eq!(DisplayRule::default().show(3), Cell::Count(3));
        assert!(rule.hides() && !DisplayRule::default().hides());
    }

    #[test]
    fn numbers_are_read_as_they_are_written() {
        let cells = [
            Cell::Count(12),
            Cell::Tenths(35),
            Cell::Tenths(0),
            Cell::Nothing,
        ];
        for cell in cells {
            assert_eq!(Cell::parse_number(&cell.to_string()), cell);
        }
        for text in ["<5", "10-19", "007", "1.25", "+3"] {
            assert_eq!(Cell::parse_number(text), Cell::text(text));
        }
    }
}
