//! Checks the quotes of a CSV file before the parser sees them. Every quote must be closed, and
//! spaces that some programs write around quoted cells are removed.
//!
//! A CSV parser would read everything from a stray quote to the next quote as one value, and
//! silently lose whole rows. This reader refuses the file instead, and reports the line of the
//! opening quote.

use std::io::Read;

use super::cells::CellForm;
use super::fault::FileFault;

/// The maximum size of a row in bytes. Without a limit, one stray quote would pull a large file
/// into memory.
const ROW_BYTES: usize = 8 << 20;

const REMEDY: &str = "remove the stray quote, or double it where it belongs to the value";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    /// At the start of a cell.
    Begin,
    /// Within a cell without quotes.
    Plain,
    /// Between quotes.
    Quoted,
    /// After a quote that either ends the cell or is the first of a doubled quote.
    Closing,
    /// After a quoted cell and a blank.
    Closed,
}

/// A reader that passes text on while its quotes are valid.
pub(super) struct Quotes<R> {
    text: R,
    form: CellForm,
    place: Place,
    line: u64,
    /// The line of the last opening quote.
    opened: u64,
    /// The number of bytes read in the current row.
    row: usize,
    /// The previous byte.
    last: u8,
    /// Whether the last quote has a backslash before it.
    is_escaped: bool,
    /// A fault to report once the valid text before it has been read.
    fault: Option<FileFault>,
}

impl<R: Read> Quotes<R> {
    /// Creates a reader for text that begins at `line` of its file.
    pub(super) fn new(text: R, form: CellForm, line: u64) -> Self {
        Self {
            text,
            form,
            place: Place::Begin,
            line,
            opened: line,
            row: 0,
            last: b'\n',
            is_escaped: false,
            fault: None,
        }
    }

    /// Processes one byte, and returns whether to pass it on to the parser.
    fn step(&mut self, byte: u8) -> Result<bool, FileFault> {
        let is_quote = byte == self.form.quote;
        let is_blank = byte == b' ';
        let ends = byte == self.form.separator || byte == b'\n';
        let last = std::mem::replace(&mut self.last, byte);
        let mut is_kept = true;
        self.place = match self.place {
            Place::Begin if is_quote => {
                self.opened = self.line;
                Place::Quoted
            }
            Place::Quoted if is_quote => {
                self.is_escaped = last == b'\\';
                Place::Closing
            }
            Place::Closing if is_quote => Place::Quoted,
            Place::Quoted => Place::Quoted,
            _ if ends => Place::Begin,
            Place::Begin if is_blank => {
                is_kept = false;
                Place::Begin
            }
            Place::Closing | Place::Closed if is_blank => {
                is_kept = false;
                Place::Closed
            }
            Place::Closing | Place::Closed => return Err(self.not_closed()),
            Place::Begin | Place::Plain => Place::Plain,
        };

        self.row += 1;
        if byte == b'\n' {
            self.line += 1;
            if self.place == Place::Begin {
                self.row = 0;
            }
        }

        if self.row > ROW_BYTES {
            Err(self.too_long())
        } else {
            Ok(is_kept)
        }
    }

    fn not_closed(&self) -> FileFault {
        if self.is_escaped {
            FileFault::new(
                self.opened,
                "a quoted value contains a quote that is escaped with a backslash",
                "export the file with such quotes doubled: ESCAPED BY '\"' in MySQL, escape='\"' in Spark",
            )
        } else {
            let cause = "a quoted value begins here, and other text follows its closing quote";
            FileFault::new(self.opened, cause, REMEDY)
        }
    }

    fn too_long(&self) -> FileFault {
        match self.place {
            Place::Quoted => {
                let cause = "a quoted value begins here and does not end within 8 MiB";
                FileFault::new(self.opened, cause, REMEDY)
            }
            _ => FileFault::new(
                self.line,
                "the row is longer than 8 MiB",
                "export the file with a line end after each row, and only with the columns that are needed",
            ),
        }
    }
}

impl<R: Read> Read for Quotes<R> {
    fn read(&mut self, into: &mut [u8]) -> std::io::Result<usize> {
        if let Some(fault) = self.fault.take() {
            return Err(fault.into());
        }

        let mut kept = 0;
        while kept == 0 && !into.is_empty() {
            let read = self.text.read(into)?;
            if read == 0 && self.place == Place::Quoted {
                let cause = "a quoted value begins here and never ends";
                return Err(FileFault::new(self.opened, cause, REMEDY).into());
            }
            if read == 0 {
                break;
            }

            for at in 0..read {
                let byte = into[at];
                match self.step(byte) {
                    Ok(true) => {
                        into[kept] = byte;
                        kept += 1;
                    }
                    Ok(false) => {}
                    // Pass on the valid text first, and report the fault on the next read.
                    Err(fault) if kept > 0 => {
                        self.fault = Some(fault);
                        return Ok(kept);
                    }
                    Err(fault) => return Err(fault.into()),
                }
            }
        }

        Ok(kept)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORM: CellForm = CellForm {
        separator: b',',
        quote: b'"',
    };

    fn read(text: &str) -> Result<String, FileFault> {
        let mut passed = String::new();
        match Quotes::new(text.as_bytes(), FORM, 1).read_to_string(&mut passed) {
            Ok(_) => Ok(passed),
            Err(error) => Err(FileFault::of_read(&error, 0)),
        }
    }

    #[test]
    fn a_stray_quote_is_found_where_it_opens() {
        let long = format!("a,b\n\"c,d\n{}", "e,f\n".repeat(ROW_BYTES / 4));
        for (text, line) in [
            ("a,b\nc,d\n\"e,f\ng,h\n", 3),
            ("a,b\n\"c,d\ne,f\n\"g,h\n", 2),
            ("a,\"b\"c\n", 1),
            ("a,\"b\" \"c\"\n", 1),
            (&long[..], 2),
        ] {
            assert_eq!(read(text).map_err(|fault| fault.line), Err(line));
        }
    }

    #[test]
    fn quotes_in_order_pass() {
        for text in [
            "\"a\",\"b \"\"c\"\"\"\n",
            "5\" pipe,b\n",
            "\"a\nb\",c\n",
            "\"\",\"\"\n",
            "\"a\"",
            "\"C:\\\",b\n",
        ] {
            assert_eq!(read(text).as_deref(), Ok(text));
        }
    }

    #[test]
    fn blanks_around_a_cell_are_left_out() {
        let text = "\"a\" , \"b, c\", d e\n";
        assert_eq!(read(text).as_deref(), Ok("\"a\",\"b, c\",d e\n"));
    }

    /// If the error only mentioned a stray quote, the user would look for one that does not exist.
    #[test]
    fn quotes_with_backslashes_are_named() {
        let fault = read("a\n\"5\\\" pipe\"\n").expect_err("refused");
        assert!(fault.line == 2 && fault.cause.contains("backslash"));
    }
}
