//! A seeded mutation fuzzer for the parsers of outside input. It changes valid samples at random, and
//! fails if a parser panics, overflows its stack or takes too long.
//!
//! ```text
//! BAILIWICK_FUZZ_SECONDS   how long each target runs; without it, a target gets 300 inputs
//! BAILIWICK_FUZZ_SEED      the seed; 1 by default
//! ```
//! The fuzzer does not measure coverage. Instead it keeps every input that gives a new error message
//! as a further sample. Each input is written to `bailiwick-fuzz-TARGET-PROCESS` in the temporary
//! folder before it is parsed, so it is still there after a stack overflow has ended the process.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

/// The number of inputs of a target in an ordinary test run.
const QUICK_INPUTS: u64 = 300;
/// The maximum size of an input. Quadratic time can stay below [`TIME_LIMIT`] at this size, so look
/// at the slowest input of a long run too.
const INPUT_BYTES: usize = 256 << 10;
/// The time that one input may take, without optimisation and on a busy machine.
const TIME_LIMIT: Duration = Duration::from_secs(20);
/// The stack size of the services' worker threads, on which the parsers run in production.
const STACK_BYTES: usize = 2 << 20;
/// The maximum number of samples, and the maximum size of an input that becomes one.
const SAMPLES: usize = 512;
const SAMPLE_BYTES: usize = 16 << 10;

/// Numbers at the limits of integer types, of calendars and of clocks.
const NUMBERS: &str = "0 -1 13 32 60 256 9999 65536 2147483648 4294967295 4294967296 1e999 0.5 \
                       9223372036854775807 -9223372036854775808 18446744073709551615 \
                       99999999999999999999999999";
/// Characters that take several bytes, change their length with their case, or end a line.
const CHARACTERS: &[&str] = &[
    "é", "€", "😀", "İ", "\u{feff}", "\u{2028}", "\0", "\r", "\n", " ",
];

/// A parser's input format.
pub struct Target {
    /// The name in reports and in the file with the current input.
    pub name: &'static str,
    /// Inputs that the parser accepts.
    pub samples: Vec<Vec<u8>>,
    /// Keywords and delimiters of the format, which mutations insert.
    pub words: &'static [&'static [u8]],
}

impl Target {
    /// Feeds mutated samples to `parse`, which returns its error message if it refuses an input.
    ///
    /// # Panics
    /// Panics if `parse` refuses a sample, panics or exceeds the time limit. The message names the
    /// file with the input.
    #[allow(clippy::print_stderr, reason = "a long run reports what it did")]
    pub fn fuzz(self, parse: impl Fn(&[u8]) -> Result<(), String> + Send + 'static) {
        let name = self.name;
        let parser = Parser::start(name, parse);
        for (number, sample) in self.samples.iter().enumerate() {
            assert_eq!(parser.parse(sample), Ok(()), "sample {number} of {name}");
        }
        let duration = number_from_environment("BAILIWICK_FUZZ_SECONDS").map(Duration::from_secs);
        let mut mutator = Mutator {
            state: number_from_environment("BAILIWICK_FUZZ_SEED").unwrap_or(1),
            valid: self.samples.len(),
            target: self,
        };
        let mut messages = BTreeSet::new();
        let mut inputs = 0;
        let mut accepted = 0_u64;
        let mut slowest = (Duration::ZERO, Vec::new());
        let started_at = Instant::now();
        while duration.map_or(inputs < QUICK_INPUTS, |limit| started_at.elapsed() < limit) {
            let input = mutator.next_input();
            let sent = Instant::now();
            let result = parser.parse(&input);
            if sent.elapsed() > slowest.0 {
                slowest = (sent.elapsed(), input.clone());
            }
            inputs += 1;
            accepted += u64::from(result.is_ok());
            let samples = &mut mutator.target.samples;
            if result.is_err_and(|message| messages.insert(error_kind(&message)))
                && samples.len() < SAMPLES
                && input.len() <= SAMPLE_BYTES
            {
                samples.push(input);
            }
        }
        assert!(!messages.is_empty(), "{name} refused no input");
        if duration.is_none() {
            return std::fs::remove_file(&parser.file).expect("the input file exists");
        }
        let (time, input) = slowest;
        std::fs::write(&parser.file, input).expect("the temporary folder is writable");
        eprintln!(
            "{name}: {inputs} inputs, {accepted} accepted, {} kinds of refusal; the slowest took \
             {time:.1?} and is in {}",
            messages.len(),
            parser.file.display()
        );
    }
}

fn number_from_environment(variable: &str) -> Option<u64> {
    let value = std::env::var(variable).ok()?.parse();
    Some(value.unwrap_or_else(|_| panic!("{variable} must be a whole number")))
}

/// Reduces an error message to its last letters, which drops most of the input that it quotes.
fn error_kind(message: &str) -> String {
    message
        .chars()
        .rev()
        .filter(char::is_ascii_alphabetic)
        .take(24)
        .collect()
}

/// A parser on a thread of its own, so that the fuzzer can notice when it hangs.
struct Parser {
    file: std::path::PathBuf,
    inputs: mpsc::Sender<Vec<u8>>,
    results: mpsc::Receiver<Result<(), String>>,
}

impl Parser {
    fn start(name: &str, parse: impl Fn(&[u8]) -> Result<(), String> + Send + 'static) -> Self {
        let (inputs, received) = mpsc::channel::<Vec<u8>>();
        let (answers, results) = mpsc::channel();
        std::thread::Builder::new()
            .name(format!("fuzz {name}"))
            .stack_size(STACK_BYTES)
            .spawn(move || {
                received
                    .iter()
                    .try_for_each(|input| answers.send(parse(&input)))
            })
            .expect("a thread starts");
        let file = format!("bailiwick-fuzz-{name}-{}", std::process::id());
        Self {
            file: std::env::temp_dir().join(file),
            inputs,
            results,
        }
    }

    fn parse(&self, input: &[u8]) -> Result<(), String> {
        // Truncating a file makes some file systems flush it, so a new one is written each time.
        let _ = std::fs::remove_file(&self.file);
        std::fs::write(&self.file, input).expect("the temporary folder is writable");
        self.inputs.send(input.to_vec()).expect("the parser runs");
        self.results
            .recv_timeout(TIME_LIMIT)
            .unwrap_or_else(|error| {
                let fault = match error {
                    RecvTimeoutError::Timeout => "takes too long",
                    RecvTimeoutError::Disconnected => "panics",
                };
                panic!(
                    "the parser {fault} with the input in {}",
                    self.file.display()
                )
            })
    }
}

/// Makes inputs from a target's samples. The same seed gives the same inputs.
struct Mutator {
    state: u64,
    /// The number of valid samples, which come before those that the fuzzer has added.
    valid: usize,
    target: Target,
}

impl Mutator {
    /// Returns a number below `limit`, or 0 if `limit` is 0, from the generator SplitMix64.
    fn random_below(&mut self, limit: usize) -> usize {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = (self.state ^ (self.state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) as usize % limit.max(1)
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random_below(choices.len())]
    }

    /// Returns a sample, which is usually a valid one, because those get furthest into a parser.
    fn random_sample(&mut self) -> Vec<u8> {
        let count = self.pick(&[
            self.valid,
            self.valid,
            self.valid,
            self.target.samples.len(),
        ]);
        let index = self.random_below(count);
        self.target.samples[index].clone()
    }

    /// Returns a range within `bytes`, which is usually short.
    fn random_range(&mut self, bytes: &[u8]) -> Range<usize> {
        let start = self.random_below(bytes.len());
        let longest = self.pick(&[2, 8, 32, 256]);
        start..bytes.len().min(start + 1 + self.random_below(longest))
    }

    fn next_input(&mut self) -> Vec<u8> {
        let mut input = self.random_sample();
        for _ in 0..self.pick(&[1, 1, 2, 3, 6]) {
            let (range, replacement) = self.random_mutation(&input);
            input = [&input[..range.start], &replacement[..], &input[range.end..]].concat();
        }
        input.truncate(INPUT_BYTES);
        input
    }

    /// Returns a range of the input, and the bytes that replace it.
    fn random_mutation(&mut self, input: &[u8]) -> (Range<usize>, Vec<u8>) {
        let range = self.random_range(input);
        let start = range.start;
        let word = self.pick(self.target.words);
        // Formats with lengths and offsets survive only mutations that keep the size.
        let overwritten = |bytes: &[u8]| {
            let end = input.len().min(start + bytes.len());
            (start..end, bytes.to_vec())
        };
        match self.random_below(13) {
            0 => {
                let byte = input.get(start).copied().unwrap_or_default();
                overwritten(&[byte ^ (1 << self.random_below(8))])
            }
            1 => overwritten(&[self.random_below(256) as u8]),
            2 => overwritten(word),
            3 => (start..start, word.to_vec()),
            4 => (range, Vec::new()),
            5 => (start..start, self.pick(CHARACTERS).as_bytes().to_vec()),
            6 => {
                let other = self.random_sample();
                (range, other[self.random_range(&other)].to_vec())
            }
            7 => {
                let digits = next_digits(input, start);
                let digit = |_| b'0' + self.random_below(10) as u8;
                (digits.clone(), digits.map(digit).collect())
            }
            8 => {
                let numbers: Vec<&str> = NUMBERS.split(' ').collect();
                let number = self.pick(&numbers);
                (next_digits(input, start), number.as_bytes().to_vec())
            }
            9 => (line_at(input, start), Vec::new()),
            10 => {
                let other = self.random_sample();
                let line = line_at(&other, self.random_below(other.len()));
                let offset = line_at(input, start).start;
                (offset..offset, other[line].to_vec())
            }
            11 => (start..input.len(), Vec::new()),
            _ => self.random_repetition(input, range, word),
        }
    }

    /// Repeats a word, a range or a line, which makes deep nesting and long lists.
    fn random_repetition(
        &mut self,
        input: &[u8],
        range: Range<usize>,
        word: &[u8],
    ) -> (Range<usize>, Vec<u8>) {
        let line = line_at(input, range.start);
        let (offset, piece) = self.pick(&[
            (range.start, word),
            (range.start, &input[range.clone()]),
            (line.start, &input[line.clone()]),
        ]);
        let room = INPUT_BYTES.saturating_sub(input.len()) / piece.len().max(1);
        let times = self.pick(&[2, 2, 3, 20, 20, 70, 300, room]).min(room);
        (offset..offset, piece.repeat(times))
    }
}

/// Returns the first run of digits at or after `start`. It is empty if there is none.
fn next_digits(input: &[u8], start: usize) -> Range<usize> {
    let count = |from: usize, wanted: bool| {
        input[from..]
            .iter()
            .take_while(|byte| byte.is_ascii_digit() == wanted)
            .count()
    };
    let first = start + count(start, false);
    first..first + count(first, true)
}

/// Returns the line that contains the offset `offset`, with its line break.
fn line_at(input: &[u8], offset: usize) -> Range<usize> {
    let is_break = |byte: &u8| *byte == b'\n';
    let start = input[..offset].iter().rposition(is_break);
    let end = input[offset..].iter().position(is_break);
    start.map_or(0, |start| start + 1)..end.map_or(input.len(), |end| offset + end + 1)
}
