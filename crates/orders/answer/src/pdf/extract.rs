//! Reads the text back from a PDF that this crate wrote, through the fonts' Unicode maps as a
//! viewer does. Tests use it to check answers and letters without another program. It cannot read
//! other PDFs.

use std::collections::BTreeMap;
use std::io::Read;

use flate2::read::ZlibDecoder;

/// Returns a line for each line of text and each cell, in the order in which they are drawn.
/// Right-to-left text comes back as it looks, with its last letter first. Returns `None` for a file
/// that this crate did not write.
pub fn text_of(pdf: &[u8]) -> Option<String> {
    const START: &[u8] = b"\nstream\n";
    let streams: Vec<String> = (0..pdf.len())
        .filter_map(|at| pdf[at..].strip_prefix(START))
        .filter_map(inflate)
        .collect();
    let maps: Vec<BTreeMap<u16, String>> = streams
        .iter()
        .filter(|stream| stream.contains("begincmap"))
        .map(|stream| stream.lines().filter_map(parse_mapping).collect())
        .collect();
    let mut map = maps.first()?;

    let mut text = String::new();
    for line in streams.iter().flat_map(|stream| stream.lines()) {
        if let Some(font) = line.strip_prefix("/F") {
            map = maps.get(font.split(' ').next()?.parse::<usize>().ok()?)?;
        } else if let Some(shown) = line.strip_suffix(" Tj") {
            let bytes = parse_string(shown)?;
            let codes = bytes.as_chunks().0.iter().copied().map(u16::from_be_bytes);
            text.extend(codes.filter_map(|code| map.get(&code)).map(String::as_str));
        } else if line == "ET" {
            text.push('\n');
        }
    }

    Some(text)
}

/// Decompresses a PDF stream into text. Returns `None` for binary streams, such as embedded fonts.
fn inflate(stream: &[u8]) -> Option<String> {
    let mut text = String::new();
    ZlibDecoder::new(stream).read_to_string(&mut text).ok()?;
    Some(text)
}

/// Parses a line of a PDF font's Unicode map, such as `<0001> <0418>`, into a character code and
/// its text.
fn parse_mapping(line: &str) -> Option<(u16, String)> {
    let (code, text) = line.split_once(' ')?;
    let units: Vec<u16> = parse_string(text)?
        .as_chunks()
        .0
        .iter()
        .copied()
        .map(u16::from_be_bytes)
        .collect();
    let code = u16::from_be_bytes(parse_string(code)?.try_into().ok()?);
    Some((code, String::from_utf16(&units).ok()?))
}

/// Reads a hexadecimal or a literal string (ISO 32000-1, section 7.3.4).
fn parse_string(written: &str) -> Option<Vec<u8>> {
    if let Some(digits) = written.strip_prefix('<') {
        let digits = digits.strip_suffix('>')?;
        return (0..digits.len())
            .step_by(2)
            .map(|at| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok())
            .collect();
    }

    let mut rest = written.strip_circumfix('(', ')')?.bytes();
    let mut bytes = Vec::new();
    while let Some(byte) = rest.next() {
        if byte != b'\\' {
            bytes.push(byte);
            continue;
        }

        bytes.push(match rest.next()? {
            b'n' => b'\n',
            b'r' => b'\r',
            b't' => b'\t',
            b'b' => 8,
            b'f' => 12,
            first @ b'0'..=b'3' => (first & 7) << 6 | (rest.next()? & 7) << 3 | (rest.next()? & 7),
            other => other,
        });
    }

    Some(bytes)
}
