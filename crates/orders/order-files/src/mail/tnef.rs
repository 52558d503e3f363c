//! Takes the files and the plain text out of Outlook's `winmail.dat` (TNEF, `[MS-OXTNEF]`).
//!
//! Formatted text and embedded Outlook items are not read.

use bailiwick_envelope::order::ATTACHMENTS;
use mail_parser::decoders::charsets::charset_decoder;

use super::part::guess_text;

/// The bytes with which the format begins.
pub(super) const SIGNATURE: &[u8] = b"\x78\x9f\x3e\x22";
/// The identifiers of attributes, without the half that gives their type.
const BODY: u16 = 0x800c;
const FILE_CONTENTS: u16 = 0x800f;
const FILE_TITLE: u16 = 0x8010;
const FILE_START: u16 = 0x9002;
const FILE_PROPERTIES: u16 = 0x9005;
const CODE_PAGE: u16 = 0x9007;
/// The beginning of the property that holds a file's full name, in UTF-16 and in a code page.
const WIDE_NAME: &[u8] = b"\x1f\x00\x07\x37\x01\x00\x00\x00";
const NARROW_NAME: &[u8] = b"\x1e\x00\x07\x37\x01\x00\x00\x00";
/// The beginning of the property that holds an attachment: a file, or an embedded Outlook item.
const BINARY_DATA: &[u8] = b"\x02\x01\x01\x37\x01\x00\x00\x00";
const OBJECT_DATA: &[u8] = b"\x0d\x00\x01\x37\x01\x00\x00\x00";

/// What could be read from a `winmail.dat`.
#[derive(Default)]
pub(super) struct Winmail<'a> {
    pub(super) text: String,
    pub(super) files: Vec<File<'a>>,
    /// The number of attachments that are damaged, embedded Outlook items, or beyond the limit.
    pub(super) left_out: usize,
}

pub(super) struct File<'a> {
    pub(super) name: String,
    pub(super) contents: &'a [u8],
}

/// Reads a `winmail.dat` up to its first damaged attribute. Returns `None` for any other file.
pub(super) fn read(file: &[u8]) -> Option<Winmail<'_>> {
    let mut rest = file.strip_prefix(SIGNATURE)?.get(2..)?;
    let mut winmail = Winmail::default();
    let mut current: Option<(String, Option<&[u8]>)> = None;
    let mut code_page = 0;
    while let Some((id, value, after)) = attribute(rest) {
        rest = after;
        match (id, &mut current) {
            (CODE_PAGE, _) => {
                code_page = value
                    .first_chunk()
                    .map_or(0, |bytes| u32::from_le_bytes(*bytes))
            }
            (BODY, _) => winmail.text = narrow(value, code_page),
            (FILE_START, _) => winmail.add(current.replace((String::new(), None))),
            (FILE_CONTENTS, Some((_, contents))) => *contents = Some(value),
            (FILE_TITLE, Some((name, _))) if name.is_empty() => *name = narrow(value, code_page),
            // The properties within an embedded item would be mistaken for the attachment's own.
            (FILE_PROPERTIES, Some((name, contents))) if property(value, OBJECT_DATA).is_none() => {
                *contents = contents.or_else(|| property(value, BINARY_DATA));
                if let Some(full) = full_name(value, code_page) {
                    *name = full;
                }
            }
            _ => {}
        }
    }

    winmail.add(current);
    if !rest.trim_ascii().is_empty() {
        winmail.left_out = winmail.left_out.max(1);
    }

    Some(winmail)
}

impl<'a> Winmail<'a> {
    fn add(&mut self, attachment: Option<(String, Option<&'a [u8]>)>) {
        match attachment {
            Some((name, Some(contents))) if self.files.len() < ATTACHMENTS => {
                self.files.push(File { name, contents });
            }
            Some(_) => self.left_out += 1,
            None => {}
        }
    }
}

/// Returns the identifier and the value of the first attribute, and the bytes after its checksum.
fn attribute(bytes: &[u8]) -> Option<(u16, &[u8], &[u8])> {
    let (&[_level, low, high, _, _], rest) = bytes.split_first_chunk::<5>()?;
    let (value, rest) = counted(rest)?;
    Some((u16::from_le_bytes([low, high]), value, rest.get(2..)?))
}

/// Splits off a value that is preceded by its length.
fn counted(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk::<4>()?;
    rest.split_at_checked(usize::try_from(u32::from_le_bytes(*length)).ok()?)
}

/// Finds a file's full name among its properties. The title may be shortened to eight letters.
fn full_name(properties: &[u8], code_page: u32) -> Option<String> {
    property(properties, WIDE_NAME)
        .map(wide)
        .or_else(|| property(properties, NARROW_NAME).map(|name| narrow(name, code_page)))
}

/// Returns the value of the first property that begins with these bytes.
fn property<'a>(properties: &'a [u8], start: &[u8]) -> Option<&'a [u8]> {
    let at = properties
        .windows(start.len())
        .position(|window| window == start)?;
    Some(counted(&properties[at + start.len()..])?.0)
}

fn wide(bytes: &[u8]) -> String {
    let units = bytes
        .chunks(2)
        .filter_map(|pair| pair.try_into().ok())
        .map(u16::from_le_bytes);
    String::from_utf16_lossy(&units.take_while(|unit| *unit != 0).collect::<Vec<_>>())
}

/// Decodes a text in one of the code pages of Windows.
fn narrow(bytes: &[u8], code_page: u32) -> String {
    let bytes = bytes.split(|byte| *byte == 0).next().unwrap_or_default();
    let charset = match code_page {
        932 => "shift_jis".to_owned(),
        936 => "gbk".to_owned(),
        949 => "euc-kr".to_owned(),
        950 => "big5".to_owned(),
        _ => format!("windows-{code_page}"),
    };
    charset_decoder(charset.as_bytes()).map_or_else(|| guess_text(bytes), |decode| decode(bytes))
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Returns a `winmail.dat` with a text, two files, and an embedded item between them.
    pub(in crate::mail) fn winmail() -> Vec<u8> {
        let counted = |value: &[u8]| {
            let length = u32::try_from(value.len()).expect("a short value");
            [&length.to_le_bytes(), value].concat()
        };
        let name: Vec<u8> = "Beschluß.pdf\0"
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        let properties = [b"\x01\0\0\0", WIDE_NAME, &counted(&name)].concat();

        let binary = [BINARY_DATA, &counted(b"a;b")].concat();
        let item = [OBJECT_DATA, &counted(&binary)].concat();
        let mut file = [SIGNATURE, b"\x01\0"].concat();
        for (id, value) in [
            (BODY, &b"Gr\xfc\xdfe\0"[..]),
            (FILE_START, b""),
            (FILE_TITLE, b"BESCHL~1.PDF\0"),
            (FILE_CONTENTS, b"%PDF-1.7"),
            (FILE_PROPERTIES, &properties),
            (FILE_START, b""),
            (FILE_PROPERTIES, &item),
            (FILE_START, b""),
            (FILE_TITLE, b"B.CSV\0"),
            (FILE_PROPERTIES, &binary),
        ] {
            file.extend(
                [
                    &[2][..],
                    &id.to_le_bytes(),
                    &[6, 0],
                    &counted(value),
                    &[0, 0],
                ]
                .concat(),
            );
        }

        file
    }

    #[test]
    fn text_is_read_in_the_files_code_page() {
        let whole = winmail();
        let cyrillic = b"\x01\x07\x90\x06\0\x08\0\0\0\xe3\x04\0\0\0\0\0\0\xe7\0";
        let file = [&whole[..6], cyrillic, &whole[6..]].concat();
        assert_eq!(read(&file).expect("a winmail.dat").text, "GrьЯe");
        assert_eq!(narrow(b"\xbc\xad\xbf\xef\0", 949), "서울");
    }

    #[test]
    fn a_file_that_is_cut_off_is_never_offered() {
        let whole = winmail();
        for end in 6..whole.len() {
            let files = read(&whole[..end]).expect("a winmail.dat").files;
            assert!(
                files.iter().all(|file| file.contents == b"%PDF-1.7"),
                "{end}"
            );
        }
    }
}
