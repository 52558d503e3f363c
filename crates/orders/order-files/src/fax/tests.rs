//! Tests of faxes. Their rows are coded by hand from the tables of ITU-T T.4.

use std::io::Read;

use flate2::read::ZlibDecoder;

use super::*;

/// The page that all codings below contain.
const PAGE: &str = "..###... ...##...";
const EOL: &str = "000000000001";
/// The two rows as runs of white, black and white pixels.
const FIRST: &str = "0111 10 1000";
const SECOND: &str = "1000 11 1000";
/// The second row as its differences from the first.
const DIFFERENCES: &str = "011 1 1";
const GROUP_4: &str = "001 0111 10 1  011 1 1";

/// Packs binary digits into bytes, and fills the last byte with zeros.
fn bits(digits: &str) -> Vec<u8> {
    let digits: Vec<u8> = digits.bytes().filter(|digit| *digit != b' ').collect();
    let pack = |digits: &[u8]| {
        (0..8).fold(0, |byte, at| {
            (byte << 1) | u8::from(digits.get(at) == Some(&b'1'))
        })
    };
    digits.chunks(8).map(pack).collect()
}

/// A page's strips, and the fields in which it differs from a Group 4 page of 8 by 2 pixels.
type Page<'a> = (Vec<Vec<u8>>, &'a [(Tag, u32)]);

fn write(pages: &[Page<'_>], is_big_endian: bool) -> Vec<u8> {
    let integer = |number: usize, length: usize| {
        let mut bytes = number.to_le_bytes()[..length].to_vec();
        if is_big_endian {
            bytes.reverse();
        }
        bytes
    };

    let mut file = if is_big_endian { b"MM\0*" } else { b"II*\0" }.to_vec();
    for (strips, changes) in pages {
        let link = file.len();
        file.extend([0; 4]);
        let mut offsets = Vec::new();
        for strip in strips {
            offsets.push(file.len());
            file.extend(strip);
        }

        let usual = [
            (Tag::ImageWidth, 8),
            (Tag::ImageLength, 2),
            (Tag::Compression, 4),
        ];
        let fields = changes
            .iter()
            .chain(&usual)
            .map(|(tag, value)| (*tag, vec![*value as usize]))
            .chain([
                (Tag::StripOffsets, offsets),
                (Tag::StripByteCounts, strips.iter().map(Vec::len).collect()),
            ]);

        let mut entries = Vec::new();
        for (tag, values) in fields {
            let (kind, mut bytes) = match tag {
                Tag::XResolution | Tag::YResolution => {
                    (5, [integer(values[0], 4), integer(1, 4)].concat())
                }
                Tag::ImageWidth => (4, integer(values[0], 4)),
                _ => (3, values.iter().flat_map(|it| integer(*it, 2)).collect()),
            };

            if bytes.len() > 4 {
                let offset = integer(file.len(), 4);
                file.extend(std::mem::replace(&mut bytes, offset));
            }

            bytes.resize(4, 0);
            let count = integer(values.len(), 4);
            entries.push([integer(tag as usize, 2), integer(kind, 2), count, bytes].concat());
        }

        let offset = integer(file.len(), 4);
        file[link..link + 4].copy_from_slice(&offset);
        file.extend(integer(entries.len(), 2));
        file.extend(entries.concat());
    }

    file.extend([0; 4]);
    file
}

/// Returns a fax with a page of Group 4, and a page of Group 3 in two strips.
fn two_pages() -> Vec<u8> {
    let fields = [
        (Tag::Compression, 3),
        (Tag::RowsPerStrip, 1),
        (Tag::XResolution, 204),
        (Tag::YResolution, 196),
    ];
    let strips = [SECOND, FIRST].map(|row| bits(&format!("{EOL}{row}")));
    write(&[group_4(&[]), (strips.to_vec(), &fields)], false)
}

fn group_4(fields: &[(Tag, u32)]) -> Page<'_> {
    (vec![bits(GROUP_4)], fields)
}

/// Describes a page by its rows, with `#` for a black pixel.
fn describe(page: &FaxPage) -> String {
    let Some(png) = page.picture() else {
        return "unreadable".to_owned();
    };

    let width = usize::from(png[19]);
    let zero = png[41];
    let mut bytes = Vec::new();
    let mut decoder = ZlibDecoder::new(&png[59..]);
    decoder.read_to_end(&mut bytes).expect("compressed rows");

    let rows = bytes.chunks(1 + width.div_ceil(8)).map(|row| {
        let is_black = |x: usize| (row[1 + x / 8] & (0x80 >> (x % 8)) == 0) == (zero == 0);
        String::from_iter((0..width).map(|x| if is_black(x) { '#' } else { '.' }))
    });
    assert_eq!(rows.len(), usize::from(png[23]));
    assert!(png.ends_with(b"IEND\xae\x42\x60\x82"));

    let mark = matches!(page, FaxPage::Damaged(_)).then(|| "damaged".to_owned());
    Vec::from_iter(mark.into_iter().chain(rows)).join(" ")
}

fn pages_of(file: &[u8]) -> Vec<String> {
    Fax::draw(file, 10).pages.iter().map(describe).collect()
}

#[test]
fn every_coding_gives_the_same_page() {
    let group_3 = (Tag::Compression, 3);
    for (coded, fields) in [
        ("00111000 00011000".to_owned(), &[(Tag::Compression, 1)][..]),
        (format!("{FIRST} 000000 {SECOND}"), &[(Tag::Compression, 2)]),
        (format!("{EOL}{FIRST}{EOL}{SECOND}"), &[group_3]),
        (format!("{EOL}{FIRST}{}{SECOND}", EOL.repeat(7)), &[group_3]),
        (GROUP_4.to_owned(), &[(Tag::StripByteCounts, 0)]),
        (
            format!("0000{EOL}{FIRST}00{EOL}{SECOND}{}", EOL.repeat(6)),
            &[group_3, (Tag::T4Options, 4)],
        ),
        (
            format!("{EOL}1{FIRST}{EOL}0{DIFFERENCES}"),
            &[group_3, (Tag::T4Options, 1)],
        ),
        (format!("{GROUP_4}{EOL}{EOL}"), &[]),
    ] {
        let file = write(&[(vec![bits(&coded)], fields)], true);
        assert_eq!(pages_of(&file), [PAGE], "{coded}");
        let reversed = bits(&coded).into_iter().map(u8::reverse_bits).collect();
        let fields = [fields, &[(Tag::FillOrder, 2)]].concat();
        let file = write(&[(vec![reversed], &fields)], false);
        assert_eq!(pages_of(&file), [PAGE], "{coded}");
    }
}

#[test]
fn a_page_is_shown_upright_in_its_colours_and_proportions() {
    let resolution = |down| vec![(Tag::XResolution, 204), (Tag::YResolution, down)];
    let turned = |orientation| vec![(Tag::Orientation, orientation)];
    for (fields, expected) in [
        (resolution(98), "..###... ..###... ...##... ...##..."),
        (resolution(196), PAGE),
        (resolution(391), "....######...... ......####......"),
        (resolution(0), PAGE),
        (
            vec![(Tag::PhotometricInterpretation, 1)],
            "##...### ###..###",
        ),
        (turned(2), "...###.. ...##..."),
        (turned(3), "...##... ...###.."),
        (turned(4), "...##... ..###..."),
        (turned(5), ".. .. #. ## ## .. .. .."),
        (turned(6), ".. .. .# ## ## .. .. .."),
        (turned(7), ".. .. .. ## ## .# .. .."),
        (turned(8), ".. .. .. ## ## #. .. .."),
    ] {
        assert_eq!(pages_of(&write(&[group_4(&fields)], false)), [expected]);
    }
}

#[test]
fn a_page_that_cannot_be_drawn_keeps_its_place() {
    for fields in [
        &[(Tag::Compression, 7)][..],
        &[(Tag::BitsPerSample, 8)],
        &[(Tag::PhotometricInterpretation, 3)],
        &[(Tag::RowsPerStrip, 0)],
        &[(Tag::ImageWidth, 0)],
        &[(Tag::ImageWidth, u32::MAX)],
        &[(Tag::ImageWidth, 20_000), (Tag::ImageLength, 2_001)],
    ] {
        let thumbnail = group_4(&[(Tag::NewSubfileType, 1)]);
        let file = write(&[thumbnail, group_4(fields), group_4(&[])], false);
        assert_eq!(pages_of(&file), ["unreadable", PAGE]);
    }
}

#[test]
fn a_page_with_a_spoilt_or_missing_row_is_marked() {
    let noisy = bits(&format!("00000000111{EOL}{SECOND}"));
    let short = group_4(&[(Tag::ImageLength, 3)]);
    let lacks_strip = group_4(&[(Tag::ImageLength, 3), (Tag::RowsPerStrip, 2)]);
    let pages = [
        (vec![noisy], &[(Tag::Compression, 3)][..]),
        short,
        lacks_strip,
    ];
    let incomplete = format!("damaged {PAGE} ........");
    assert_eq!(
        pages_of(&write(&pages, false)),
        ["damaged ........ ...##...", &incomplete, &incomplete]
    );
}

#[test]
fn a_fax_that_is_cut_off_or_endless_never_looks_complete() {
    let file = two_pages();
    assert_eq!(pages_of(&file), [PAGE, "...##... ..###..."]);
    for end in 4..file.len() {
        let pages = pages_of(&file[..end]);
        assert_eq!(pages.last().expect("a page"), "unreadable", "{end}");
    }
    let endless = [&file[..file.len() - 4], &file[4..8]].concat();
    assert_eq!(pages_of(&endless)[2..], ["unreadable"]);
    for (limit, has_more) in [(0, true), (1, true), (2, false)] {
        let fax = Fax::draw(&file, limit);
        assert_eq!((fax.pages.len(), fax.has_more), (limit, has_more));
    }
}

#[test]
fn no_changed_bit_causes_a_panic() {
    let file = two_pages();
    let changed = (0..file.len() * 8).filter(|bit| {
        let mut other = file.clone();
        other[bit / 8] ^= 1 << (bit % 8);
        Fax::draw(&other, 10) != Fax::draw(&file, 10)
    });
    assert!(changed.count() > 500);
}
